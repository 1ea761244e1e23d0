//! The diagram as it stands after each step. As on the page, the whole run decides its lanes and
//! its axis.

use crate::steps::Step;
use crate::view::ViewSource;
use lightcone_diagram::legend::add_footer;
use lightcone_diagram::scene::{Point, Scene};
use lightcone_diagram::{
    Axis, DetailLevel, DetailRequest, DiagramIndex, DiagramView, Framing, lay_out,
};
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use std::sync::Arc;

/// Where the latest event stands in a diagram that is too long for a page.
const SCROLLED_POSITION: f64 = 0.88;

pub(super) struct DiagramSeries<'a> {
    whole: ViewSource<'a>,
    story: &'a Arc<Story>,
    steps: &'a [Step],
    base: DiagramView,
    /// With all steps closed.
    framing: Framing,
    /// The legend of the whole run. One for each page would vary in height, and move the lanes.
    footer: Scene,
    /// A second run, which knows nothing of later steps.
    run: Run,
    index: DiagramIndex,
}

impl<'a> DiagramSeries<'a> {
    pub(super) fn new(
        whole: ViewSource<'a>,
        story: &'a Arc<Story>,
        steps: &'a [Step],
        detail: Option<DetailLevel>,
        (width, height): Point,
    ) -> DiagramSeries<'a> {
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
        let request = DetailRequest::new(detail.unwrap_or_default(), Vec::new());
        let framing = Framing::with_detail(whole.run, whole.index, base.clone(), story, &request);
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
        add_footer(&mut footer);
        base.height -= footer.height;
        footer
            .items
            .iter_mut()
            .for_each(|item| item.shape.shift(0.0, base.height));
        let run = Run::new(whole.run.scenario().clone());
        DiagramSeries {
            whole,
            story,
            steps,
            base,
            framing,
            footer,
            index: DiagramIndex::of(&run),
            run,
        }
    }

    /// Steps must be taken in their order.
    pub(super) fn advance_to(&mut self, step: usize) -> Scene {
        let now_us = self.steps[step].end_us;
        self.run.seek(self.steps[step].end);
        self.index.update(&self.run);
        let (frame, framing) = (self.run.frame(), self.framing_at(step));
        let cursor_px = framing.scale.as_ref().map_or(0.0, |scale| {
            scale.px_of_cursor(self.run.trace(), frame.event, now_us)
        });
        let mut view = DiagramView {
            seen_us: Some(now_us),
            lit: self.run.cited_records(),
            ..framed(&self.base, &framing, cursor_px)
        };
        view.excerpt.events.truncate(step + 1);
        // Their sentences are gone, so their numbers would only crowd the lanes.
        for earlier in &mut view.excerpt.events[..step] {
            earlier.step.figure = false;
        }
        let mut scene = lay_out(&self.run, &self.index, &view, &frame);
        scene.items.extend(self.footer.items.iter().cloned());
        scene
    }

    /// In an overview the step is open, unless it is a repetition.
    fn framing_at(&self, step: usize) -> Framing {
        let id = self.steps[step].event.id;
        let is_folded = self
            .story
            .step_at(id)
            .is_some_and(|step| self.story.steps[step].is_folded);
        if is_folded
            || !self
                .framing
                .scale
                .as_ref()
                .is_some_and(|scale| scale.is_overview())
        {
            return self.framing.clone();
        }
        let request = DetailRequest::new(DetailLevel::Overview, vec![id]);
        let opened = Framing::with_detail(
            self.whole.run,
            self.whole.index,
            self.base.clone(),
            self.story,
            &request,
        );
        Framing {
            scale: opened.scale,
            ..self.framing.clone()
        }
    }
}

fn framed(base: &DiagramView, framing: &Framing, cursor_px: f64) -> DiagramView {
    let Framing {
        scale,
        axis_px,
        order,
        idle_lanes,
        expanded,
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
        left_out: idle_lanes,
        ..base.clone()
    }
}
