//! The System view as the main picture of a deck.

use super::Stop;

use crate::system::{Painter, System};
use crate::view::ViewSource;
use lightcone_diagram::scene::{Point, Scene};
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_trace::RecordId;
use std::sync::Arc;

pub(super) struct SystemSeries {
    /// A copy of the run, whose cursor follows the pages.
    run: Run,
    story: Arc<Story>,
    size: Point,
    /// Keeps the layout from page to page.
    painter: Painter,
    /// The position and the system of the page that was drawn last.
    latest: Option<(RecordId, System)>,
}

impl SystemSeries {
    pub(super) fn new(
        whole: ViewSource<'_>,
        story: Arc<Story>,
        (width, height): Point,
    ) -> SystemSeries {
        SystemSeries {
            run: whole.run.fork(),
            story,
            size: (width.floor(), height.floor()),
            painter: Painter::default(),
            latest: None,
        }
    }

    fn system_at(&mut self, whole: ViewSource<'_>, position: RecordId) -> System {
        if let Some((_, system)) = self.latest.take_if(|(latest, _)| *latest == position) {
            return system;
        }
        self.run.seek(position);
        let run = &self.run;
        System::new(ViewSource { run, ..whole }, &run.frame(), &[])
    }

    pub(super) fn draw(&mut self, whole: ViewSource<'_>, stops: &[Stop], number: usize) -> Scene {
        let stop = &stops[number];
        let previous = self.system_at(whole, stops[number.saturating_sub(1)].end);
        let mut system = self.system_at(whole, stop.end);
        self.latest = Some((stop.end, system.clone()));
        system.mark_changes(&previous);
        self.run.seek(stop.end);
        let at_end = ViewSource {
            run: &self.run,
            ..whole
        };
        system.show_step(at_end, &self.story, stop.event.unwrap_or(stop.end));
        let options = system.still(self.size);
        self.painter.paint_within(&system, &options)
    }
}
