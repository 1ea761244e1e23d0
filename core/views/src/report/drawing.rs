//! The part of a run that a report shows, drawn with a name at every event.

use super::event_name;
use crate::diagram::font::text_width;
use crate::diagram::scene::{Anchor, Part, Rect, Scene, Shape};
use crate::diagram::{Axis, Index, Preset, View, figure, lay_out};
use crate::document::place::{Ground, around};
use crate::document::{Pen, WIDTH};
use crate::export::picture::{add_legend, caption_words};
use lightcone_base::json::millis_text;
use lightcone_engine::Run;
use lightcone_tables::ClockLabels;
use lightcone_trace::RecordId;
use lightcone_trace::causality::is_event;
use std::collections::BTreeSet;
use std::ops::Range;

/// A run with at most this many events is shown whole.
const SMALL_RUN: usize = 80;
/// The most events in a report, and in one of its figures.
const EVENTS_MAX: usize = 200;
const FIGURE_EVENTS_MAX: usize = 48;
/// A figure with this few events is not split, even if names collide.
const FIGURE_EVENTS_MIN: usize = 6;
/// Font size of an event's name, and the radius that it leaves free around a mark.
const NAME: f32 = 10.0;
const MARK: f32 = 5.0;
/// Leaves room for the title and the legend on a page.
const HEIGHT_MAX: f32 = 820.0;

/// Consecutive figures of a run, and the events in them.
#[derive(Debug, Default)]
pub struct Drawing {
    pub figures: Vec<Scene>,
    pub events: BTreeSet<RecordId>,
    /// Says which run this is, and how much of it is shown.
    pub extent: String,
}

impl Drawing {
    /// Draws the records in `range`. Without one, draws a small run whole, and the highlights of any other.
    pub fn of(run: &Run, axis: Axis, labels: ClockLabels, range: Option<Range<RecordId>>) -> Drawing {
        let (trace, index) = (run.trace(), &Index::of(run));
        let is_small = (0..trace.len()).filter(|id| is_event(trace.record(*id))).nth(SMALL_RUN).is_none();
        let mut range = range.or(is_small.then_some(0..trace.len())).unwrap_or_else(|| {
            let view = figure(run, index, axis, Preset::Page, None);
            index.bound_at(axis, trace, view.from)..index.bound_at(axis, trace, view.to)
        });
        let folded = !is_small && axis == Axis::Story;
        let painter = Painter { run, index, axis, labels, folded };
        let limit = painter.events(range.clone()).nth(EVENTS_MAX);
        range.end = limit.unwrap_or(range.end);
        let mut drawing = Drawing { extent: caption_words(run, None), ..Drawing::default() };
        if range.is_empty() {
            drawing.extent += " This part of the run has no events.";
            return drawing;
        }
        painter.draw(range.clone(), &mut drawing);
        drawing.figures.iter_mut().for_each(|figure| add_legend(figure, run));
        if range != (0..trace.len()) {
            let [from, to] = [range.start, range.end - 1].map(|id| millis_text(trace.record(id).at_us));
            drawing.extent += &format!(" Only the part from {from} ms to {to} ms is shown.");
        }
        if folded && range.any(|id| index.is_routine(id)) {
            drawing.extent += " Routine events are counted but not listed.";
        }
        drawing
    }
}

struct Painter<'a> {
    run: &'a Run,
    index: &'a Index,
    axis: Axis,
    labels: ClockLabels,
    /// Whether routine events are only ticks, without names.
    folded: bool,
}

impl Painter<'_> {
    fn events(&self, range: Range<RecordId>) -> impl Iterator<Item = RecordId> {
        range.filter(|&id| is_event(self.run.trace().record(id)) && !(self.folded && self.index.is_routine(id)))
    }

    /// Uses the user's axis if the names fit. Otherwise spaces the events evenly, or else splits the figure in two.
    fn draw(&self, range: Range<RecordId>, drawing: &mut Drawing) {
        let events: Vec<RecordId> = self.events(range.clone()).collect();
        for axis in [self.axis, Axis::Logical].into_iter().filter(|_| events.len() <= FIGURE_EVENTS_MAX) {
            let mut scene = lay_out(self.run, self.index, &self.view(axis, &range), &self.run.frame());
            let (named, fit) = self.name_events(&mut scene);
            if fit && events.iter().all(|id| named.contains(id))
                || axis == Axis::Logical && events.len() <= FIGURE_EVENTS_MIN
            {
                drawing.events.extend(named.into_iter().chain(events));
                drawing.figures.push(scene);
                return;
            }
        }
        let middle = events[events.len() / 2];
        self.draw(range.start..middle, drawing);
        self.draw(middle..range.end, drawing);
    }

    fn view(&self, axis: Axis, range: &Range<RecordId>) -> View {
        let [from, to] = [range.start, range.end - 1].map(|id| self.index.units(axis, self.run.trace(), id));
        let margin = if to > from { (to - from) * 0.03 } else { 500.0 };
        let view = View::whole(WIDTH, self.run.names().len(), from - margin, to + margin);
        View {
            height: view.height.min(HEIGHT_MAX),
            axis,
            folded: self.folded,
            labels: self.labels,
            millimetres: Some(Preset::Page.width_mm()),
            ..view
        }
    }

    /// Writes each event's name beside it. Returns the events, and whether every name has a place of its own.
    fn name_events(&self, scene: &mut Scene) -> (Vec<RecordId>, bool) {
        let (mut ground, mut pen) = (obstacles(scene), Pen::default());
        let marks =
            scene.events.iter().filter(|mark| !mark.folded && scene.plot.is_some_and(|plot| plot.holds(mark.at)));
        let mut names = Vec::new();
        for mark in marks {
            match event_name(self.run, mark.id) {
                Some(name) => {
                    ground.take_mark(mark.at, MARK);
                    names.push((mark, name));
                }
                None => ground.take(around(mark.at, 2.0 * MARK, 2.0 * MARK)),
            }
        }
        for (mark, name) in &names {
            pen.label(ground.beside_mark(mark.at, text_width(name, NAME, true) + 3.0, NAME), true, name.clone());
        }
        scene.items.append(&mut pen.items);
        (names.iter().map(|(mark, _)| mark.id).collect(), ground.misplaced() == 0)
    }
}

/// The texts, flags and arrows of a diagram.
fn obstacles(scene: &Scene) -> Ground {
    let mut ground = Ground::new(Rect { x: 0.0, y: 0.0, w: scene.width, h: scene.height });
    scene.ballots.iter().for_each(|(tag, _)| ground.take(*tag));
    for item in &scene.items {
        match &item.shape {
            Shape::Line { from, to, .. } if matches!(item.part, Some(Part::Arrow(_))) => ground.take_line(*from, *to),
            // Flags reach beyond the radius of a mark.
            Shape::Polygon(points) | Shape::Outline { points, .. } if matches!(item.part, Some(Part::Event(_))) => {
                points.iter().for_each(|corner| ground.take(around(*corner, 1.0, 1.0)));
            }
            Shape::Text { at, size, bold, anchor, text, along, .. } => {
                // Squares along the text also cover a slanted one closely.
                let (width, (dx, dy), side) = (text_width(text, *size, *bold), along.unwrap_or((1.0, 0.0)), 0.8 * size);
                let start = match anchor {
                    Anchor::Start => 0.0,
                    Anchor::Middle => -width / 2.0,
                    Anchor::End => -width,
                };
                let count = (width / side).ceil();
                for i in 0..count as usize {
                    let (forward, up) = (start + width * (i as f32 + 0.5) / count, 0.3 * size);
                    ground.take(around((at.0 + dx * forward + dy * up, at.1 + dy * forward - dx * up), side, side));
                }
            }
            _ => {}
        }
    }
    ground
}
