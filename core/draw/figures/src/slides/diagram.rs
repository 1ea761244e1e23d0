//! The diagram as it stands after each step. As on the page, the whole run decides its lanes and
//! its axis.

use super::Stop;
use crate::steps::Step;
use crate::view::ViewSource;
use lightcone_diagram::layout::legend::add_footer_in_words;
use lightcone_diagram::scene::{Point, Scene};
use lightcone_diagram::{
    Axis, DetailLevel, DiagramIndex, DiagramView, Framing, Mode, StepHeading, Timeline, lay_out,
};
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
        steps: &[Step],
        detail: Option<DetailLevel>,
        (width, height): Point,
    ) -> DiagramSeries {
        let summary = DiagramView::summary(whole.run, whole.index, Axis::Story);
        let mut base = DiagramView {
            width,
            height,
            folded: detail.is_some(),
            labels: whole.clocks,
            ..summary
        };
        base.excerpt.events = steps.iter().map(|step| step.event.clone()).collect();
        base.excerpt.numbered = true;

        let framing = match Framing::fit(whole.run, whole.index, base.clone(), story) {
            Ok(framing) => framing,
            // A run that does not fit one row scrolls from page to page.
            Err(lanes) => {
                base.mode = Mode::Timeline(numbers_as_headings(steps));
                base.expanded.clone_from(&lanes.expanded);
                base.left_out.clone_from(&lanes.idle);
                Framing {
                    expanded: lanes.expanded,
                    idle_lanes: lanes.idle,
                    ..Timeline::default().extend(whole.run, whole.index, &base, false)
                }
            }
        };
        base.left_out.clone_from(&framing.idle_lanes);

        // Lay out the whole run once, only to get its legend.
        let complete = lay_out(
            whole.run,
            whole.index,
            &framed(&base, &framing, 0.0),
            &whole.run.frame(),
        );
        let mut footer = Scene {
            width,
            legend: complete.legend,
            note: complete.note,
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
    pub(super) fn draw(&mut self, number: usize, stop: &Stop) -> Scene {
        let now_us = stop.end_us;
        let end = stop.end;
        self.run.seek(end);
        self.index.update(&self.run);
        let frame = self.run.frame();

        let framing = &self.framing;
        let cursor_px = framing.scale.as_ref().map_or(0.0, |scale| {
            scale.px_of_cursor(self.run.trace(), frame.event, now_us)
        });
        let mut view = DiagramView {
            seen_us: Some(now_us),
            hides_cursor: false,
            lit: self.run.cited_records(),
            ..framed(&self.base, framing, cursor_px)
        };
        view.excerpt.events.retain(|event| event.id < end);
        if let Mode::Timeline(headings) = &mut view.mode {
            headings.truncate(number);
        }
        // Hide the numbers of earlier steps. Without their sentences, they only crowd the lanes.
        let earlier_count = number.saturating_sub(1);
        for earlier in view.excerpt.events.iter_mut().take(earlier_count) {
            earlier.step.figure = false;
        }

        let mut scene = lay_out(&self.run, &self.index, &view, &frame);
        scene.items.extend(self.footer.items.iter().cloned());
        scene
    }
}

/// The page has the step's sentence, so its heading needs no words.
fn numbers_as_headings(steps: &[Step]) -> Vec<StepHeading> {
    let heading = |(index, step): (usize, &Step)| StepHeading {
        id: step.event.id,
        number: index + 1,
        text: String::new(),
        short_text: String::new(),
    };
    steps.iter().enumerate().map(heading).collect()
}

/// The view in a framing, scrolled to show the cursor.
fn framed(base: &DiagramView, framing: &Framing, cursor_px: f64) -> DiagramView {
    let Framing {
        scale,
        axis_px,
        order,
        expanded,
        ..
    } = framing.clone();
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
        scale,
        order,
        expanded,
        ..base.clone()
    }
}
