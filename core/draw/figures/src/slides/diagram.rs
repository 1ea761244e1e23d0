//! The diagram as it stands after each step. As on the page, the whole run decides its lanes and
//! its axis.

use super::Stop;
use crate::view::ViewSource;
use lightcone_diagram::layout::legend::add_footer_in_words;
use lightcone_diagram::scene::{Point, Scene};
use lightcone_diagram::{
    Axis, DiagramIndex, DiagramView, Framing, Mode, StepHeading, Timeline, lay_out,
};
use lightcone_diagram::{Background, Choices, KeyEvent, plan};
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use std::sync::Arc;

/// Where the latest event stands in a diagram that is too long for a page.
const SCROLLED_POSITION: f64 = 0.88;

pub(super) struct DiagramSeries {
    base: DiagramView,
    framing: Framing,
    /// The legend of the whole run. Legends for single pages would vary in height, which would move
    /// the lanes.
    footer: Scene,
    /// A second run, which knows nothing of later steps.
    run: Run,
    index: DiagramIndex,
}

impl DiagramSeries {
    pub(super) fn new(
        whole: ViewSource<'_>,
        story: &Arc<Story>,
        choices: &Choices,
        (width, height): Point,
    ) -> DiagramSeries {
        let mut base = DiagramView {
            selection: plan(whole.run, whole.index, story, choices),
            axis: Axis::Story,
            height,
            ..DiagramView::whole(width, 0, 0.0, 1.0)
        };
        let framing = Framing::fit(whole.run, whole.index, &base).unwrap_or_else(|| {
            // A run that does not fit one row scrolls from page to page.
            base.mode = Mode::Timeline(numbers_as_headings(&base.selection.excerpt.events));
            base.selection.background = Background::Skipped;
            Timeline::default().extend(whole.run, whole.index, &base, false)
        });
        framing.apply(&mut base);

        // Lay out the whole run once, only to get its legend.
        let complete = lay_out(
            whole.run,
            whole.index,
            &framed(&base, &framing, 0.0),
            &whole.run.frame(),
        );
        let mut footer = Scene {
            width,
            footer: complete.footer,
            ..Scene::default()
        };
        add_footer_in_words(&mut footer, &whole.words());
        base.height -= footer.height;
        for item in &mut footer.items {
            item.shape.shift(0.0, base.height);
        }

        let run = Run::new(whole.run.scenario().clone());
        DiagramSeries {
            base,
            framing,
            footer,
            index: DiagramIndex::of(&run),
            run,
        }
    }

    /// The diagram of a page. Pages have to be drawn in their order.
    pub(super) fn draw(&mut self, stop: &Stop) -> Scene {
        let now_us = stop.end_us;
        let end = stop.end;
        self.run.seek(end);
        self.index.update(&self.run);
        let frame = self.run.frame();

        let framing = &self.framing;
        let cursor_px = framing.scale.as_ref().map_or(0.0, |scale| {
            scale.px_of_cursor(self.run.trace(), frame.event, now_us)
        });
        let mut view = framed(&self.base, framing, cursor_px);
        view.cursor.seen_us = Some(now_us);
        view.selection.lit = self.run.cited_records();
        let excerpt = &mut view.selection.excerpt;
        excerpt.eventual_violation = None;
        excerpt.events.retain(|event| event.id < end);
        if let Mode::Timeline(headings) = &mut view.mode {
            headings.retain(|heading| heading.id < end);
        }
        // Hide the numbers of earlier steps. Without their sentences, they only crowd the lanes.
        for earlier in excerpt
            .events
            .iter_mut()
            .filter(|event| Some(event.id) < stop.event)
        {
            earlier.step.figure = false;
        }

        let mut scene = lay_out(&self.run, &self.index, &view, &frame);
        scene.items.extend(self.footer.items.iter().cloned());
        scene
    }
}

/// The page has the step's sentence, so its heading needs no words.
fn numbers_as_headings(steps: &[KeyEvent]) -> Vec<StepHeading> {
    let heading = |step: &KeyEvent| {
        Some(StepHeading {
            id: step.id,
            number: step.number?,
            text: String::new(),
            short_text: String::new(),
        })
    };
    steps.iter().filter_map(heading).collect()
}

/// The view in a framing, scrolled to show the cursor.
fn framed(base: &DiagramView, framing: &Framing, cursor_px: f64) -> DiagramView {
    let Framing {
        ref scale, axis_px, ..
    } = *framing;
    let (from, to) = scale.as_ref().map_or((base.from, base.to), |scale| {
        let start_px = (cursor_px - SCROLLED_POSITION * axis_px).min(scale.length() - axis_px);
        if start_px <= 1.0 {
            scale.first_window(axis_px)
        } else {
            (scale.units(start_px), scale.units(start_px + axis_px))
        }
    });
    DiagramView {
        from,
        to,
        ..base.clone()
    }
}
