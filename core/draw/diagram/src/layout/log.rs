//! An imported log as a space-time diagram. The axis is logical, since hosts share no clock. Each
//! host has a lane; messages come from the vector clocks, from message ids or from the wording.

mod arrows;
mod axis;
mod bands;
mod clocks;
mod cut;
mod figure;
mod labels;
mod screen;

pub use axis::{StepAxis, StepGap};
pub use cut::{LogCut, LogCutReport};
pub use figure::LogFigure;

use crate::layout::legend::{EVENT_MEANINGS, LegendSymbol};
use crate::layout::painter::{
    BandSpan, Emphasis, MarkSpot, Painter, RIGHT_MARGIN, RULER_HEIGHT, Sketch,
};
use crate::layout::placement::Subject;
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Scene};
use arrows::LogArrow;
use clocks::ShownClocks;
use labels::{LABEL_GAP_PX, LabelSlot, TEXT_MAX_PX};
use lightcone_base::format::pluralize;
use lightcone_execution::{ClockKind, EventPlacement, Execution, LogEvent, UNJOINED_FIELD};
use lightcone_trace::RecordKind;
use screen::{HostLanes, LogRow};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

/// Default distance between steps.
pub const LOG_STEP_PX: f32 = 34.0;
/// Default distance between lanes.
pub const LOG_LANE_PX: f32 = 64.0;
/// A distance between steps at which most labels have room.
pub const LOG_LABELLED_STEP_PX: f32 = 110.0;
/// Below this distance between steps, only arrows have labels.
const LABELLED_STEP_MIN_PX: f32 = 20.0;
/// The bounds on the distance between the lanes of a viewport.
const LANE_PX_MIN: f32 = 54.0;
const LANE_PX_MAX: f32 = 170.0;
/// The number of events whose labels decide the first zoom.
const SAMPLED_EVENTS_MAX: usize = 200;
/// A log is first shown in full if its labels then keep this share of their width.
const SQUEEZE_MIN: f32 = 0.6;

/// The geometry of an execution, computed once. Visible parts are laid out on demand.
#[derive(Clone, Debug, Default)]
pub struct LogGeometry {
    /// The step and the message sources of each event.
    placed: Vec<EventPlacement>,
    /// Event indices sorted by step.
    by_step: Vec<u32>,
    /// For each step, where its events begin in `by_step`.
    step_offsets: Vec<u32>,
    /// The kind of each event's mark.
    kinds: Vec<RecordKind>,
    /// Source event, target event, and whether the send itself was logged.
    arrows: Vec<(u32, u32, bool)>,
    /// The arrows to draw, sorted by their first steps. Unlike `arrows`, they include messages with
    /// only one logged end.
    drawn_arrows: Vec<LogArrow>,
    /// The step of each end of `drawn_arrows`, with the arrow's index. Sorted.
    arrow_ends: Vec<(u32, u32)>,
    /// The colour of each event, which is that of its message.
    inks: Vec<ColourRole>,
    /// Where each event's label goes.
    slots: Vec<LabelSlot>,
    clocks: ShownClocks,
    /// The events with a wrong clock, each with the index of its warning.
    wrong: BTreeMap<u32, usize>,
    files: Vec<(String, usize)>,
    /// A sentence about the lines that have no arrow.
    missing_arrows: Option<String>,
    axis: StepAxis,
}

/// The viewport, zoom and selection of a log diagram.
#[derive(Clone, Debug)]
pub struct LogViewport<'a> {
    pub step_px: f32,
    pub lane_px: f32,
    /// Scroll offset in pixels.
    pub scroll: Point,
    /// Width and height in pixels.
    pub size: (f32, f32),
    /// Indices of the hosts whose lanes are collapsed.
    pub collapsed: &'a [u32],
    /// The selected event, whose light cones are shown, and the event to compare it with.
    pub chosen: [Option<u32>; 2],
    /// Search hits, sorted.
    pub found: &'a [u32],
    pub cut: Option<&'a LogCut>,
}

impl LogViewport<'_> {
    fn plain(step_px: f32, lane_px: f32, size: (f32, f32)) -> Self {
        LogViewport {
            step_px,
            lane_px,
            scroll: (0.0, 0.0),
            size,
            collapsed: &[],
            chosen: [None; 2],
            found: &[],
            cut: None,
        }
    }
}

impl LogGeometry {
    /// Computes the steps and arrows of an execution.
    pub fn new(execution: &Execution) -> LogGeometry {
        let placed = execution.placements();
        let mut by_step: Vec<u32> = (0..placed.len() as u32).collect();
        by_step.sort_by_key(|n| placed[*n as usize].step);
        let steps = by_step.last().map_or(0, |n| placed[*n as usize].step);
        let step_offsets = (0..=steps + 1)
            .map(|step| by_step.partition_point(|n| placed[*n as usize].step < step) as u32);
        let step_offsets = step_offsets.collect();
        let arrows = (0..).zip(&placed).flat_map(|(n, place)| {
            place
                .heard
                .iter()
                .map(move |&(source, exact)| (source, n, exact))
        });
        let mut geometry = LogGeometry {
            arrows: arrows.collect(),
            kinds: execution.events.iter().map(kind_without_arrow).collect(),
            inks: vec![ColourRole::Text; placed.len()],
            missing_arrows: execution.missing_arrows_warning().map(|text| text + "."),
            wrong: clocks::wrong_clocks(execution),
            axis: StepAxis::even(steps),
            placed,
            by_step,
            step_offsets,
            ..LogGeometry::default()
        };
        geometry.index_arrows(execution);
        geometry.slots = geometry.label_slots(execution);
        geometry.set_labels(execution, None);
        geometry
    }

    /// The first view of a log. A small log fills the size, and a long one has room for most labels
    /// and scrolls.
    pub fn fit(&self, execution: &Execution, size: (f32, f32)) -> LogViewport<'static> {
        let lane_px = ((size.1 - RULER_HEIGHT) / execution.hosts.len().max(1) as f32)
            .clamp(LANE_PX_MIN, LANE_PX_MAX);
        // Choose a distance between steps at which four in five of the first labels have room.
        let sample = &self.by_step[..self.by_step.len().min(SAMPLED_EVENTS_MAX)];
        let step_for = |&n: &u32| {
            (self.label(execution, n, TEXT_MAX_PX, lane_px / 2.0).width() + LABEL_GAP_PX)
                / self.label_room(n).max(1.0)
        };
        let mut needed_px: Vec<u32> = sample.iter().map(|n| step_for(n) as u32 + 1).collect();
        needed_px.sort_unstable();
        let wanted_px = needed_px
            .get(needed_px.len() * 4 / 5)
            .map_or(0.0, |px| *px as f32)
            .clamp(LOG_STEP_PX, LOG_LABELLED_STEP_PX);

        let names_px = HostLanes::new(execution, size.0).names.width;
        let whole_px = (size.0 - names_px - RIGHT_MARGIN) / self.length().max(1.0);
        let step_px = if whole_px >= SQUEEZE_MIN * wanted_px {
            whole_px
        } else {
            wanted_px
        };
        LogViewport::plain(step_px, lane_px, size)
    }

    /// Sets the axis. `Some` folds runs of steps without messages, except those that start at the
    /// listed steps. `None` spaces all steps evenly.
    pub fn set_compression(&mut self, compression: Option<&[u32]>) {
        let Some(expanded) = compression else {
            self.axis = StepAxis::even(self.steps());
            return;
        };
        let mut busy = vec![false; self.steps() as usize + 1];
        for (place, kind) in self.placed.iter().zip(&self.kinds) {
            busy[place.step as usize] |= *kind != RecordKind::Local;
        }
        // An event with a wrong clock must stay visible, even if it has no message.
        for &event in self.wrong.keys() {
            busy[self.step(event) as usize] = true;
        }
        self.axis = StepAxis::compressed(&busy, expanded);
    }

    /// The first step of the collapsed gap that hides an event, if any.
    pub fn gap_hiding(&self, event: u32) -> Option<u32> {
        self.axis
            .collapsed_gap_at(self.step(event))
            .map(|gap| gap.from)
    }

    /// Length of the axis in step widths.
    pub fn length(&self) -> f32 {
        self.axis.length
    }

    /// Position of a step, in step widths from the left.
    pub fn place_of(&self, step: u32) -> f32 {
        self.axis.position(step)
    }

    /// The first step after a position, which is given in step widths.
    pub fn first_step_after(&self, place: f32) -> u32 {
        self.axis.first_step_after(place).min(self.steps())
    }

    fn events_in(&self, steps: &RangeInclusive<u32>) -> &[u32] {
        let begin = |step: u32| {
            self.step_offsets
                .get(step as usize)
                .map_or(self.by_step.len(), |n| *n as usize)
        };
        self.by_step
            .get(begin(*steps.start())..begin(steps.end() + 1))
            .unwrap_or_default()
    }

    /// Length of the longest chain of events.
    pub fn steps(&self) -> u32 {
        self.by_step.last().map_or(0, |n| self.step(*n))
    }

    /// The step of an event, counted from 1.
    pub fn step(&self, event: u32) -> u32 {
        self.placed[event as usize].step
    }

    /// The remote events that the host learns of at this event, each with whether it is the send
    /// itself.
    pub fn message_sources(&self, event: u32) -> &[(u32, bool)] {
        &self.placed[event as usize].heard
    }

    /// Size of the whole picture in pixels.
    pub fn extent(&self, execution: &Execution, viewport: &LogViewport<'_>) -> (f32, f32) {
        let lanes = HostLanes::new(execution, viewport.size.0);
        let width = lanes.names.width + self.length() * viewport.step_px + RIGHT_MARGIN;
        (width, LogRow::new(self, &lanes, viewport).full_height)
    }

    /// Where the lanes begin, in pixels from the left.
    pub fn left(&self, execution: &Execution, viewport: &LogViewport<'_>) -> f32 {
        HostLanes::new(execution, viewport.size.0).names.width
    }

    /// Position of an event in the whole picture, in pixels.
    pub fn place(&self, execution: &Execution, viewport: &LogViewport<'_>, event: u32) -> Point {
        let whole = LogViewport {
            scroll: (0.0, 0.0),
            ..viewport.clone()
        };
        LogRow::new(self, &HostLanes::new(execution, whole.size.0), &whole).event_position(event)
    }

    /// Lays out the visible part. As for a run, the scene has a legend and a note, but they are not
    /// drawn.
    pub fn lay_out(&self, execution: &Execution, viewport: &LogViewport<'_>) -> Scene {
        let lanes = HostLanes::new(execution, viewport.size.0);
        let row = LogRow::new(self, &lanes, viewport);
        // Marks and lines may extend into the viewport from outside.
        let place = viewport.scroll.0 / viewport.step_px;
        let first = self.first_step_after(place).saturating_sub(2);
        let last =
            self.first_step_after((place + row.plot.w / viewport.step_px + 3.0).min(self.length()));
        let mut scene = row.draw(&(first..=last));
        self.describe(execution, &mut scene);
        scene
    }

    /// Fills in the legend and the note.
    fn describe(&self, execution: &Execution, scene: &mut Scene) {
        let has_kind = |kind: RecordKind| {
            scene
                .events
                .iter()
                .any(|event| self.kinds[event.id as usize] == kind)
        };
        let marks = EVENT_MEANINGS
            .into_iter()
            .filter(|(kind, _)| has_kind(*kind));
        scene.footer.legend = marks
            .map(|(kind, meaning)| (LegendSymbol::Event(kind), meaning))
            .collect();
        self.describe_arrows(execution, scene);
        if scene
            .events
            .iter()
            .any(|event| self.wrong.contains_key(&event.id))
        {
            scene
                .footer
                .legend
                .push((LegendSymbol::Violation, "Wrong clock"));
        }
        let remarks = &mut scene.footer.note.remarks;
        if execution.clocks == ClockKind::Inferred {
            remarks.push(format!(
                "The order across lanes follows {}, and is not causal.",
                execution.order.source()
            ));
            if !execution.inferred.is_empty() {
                remarks.push("Dashed arrows are inferred from the text.".into());
            }
        }
        remarks.extend(self.missing_arrows.clone());
        remarks.extend(self.explain_clocks(execution));
        if scene.counts.clockless > 0 {
            remarks.push(format!(
                "No room for {}.",
                pluralize(scene.counts.clockless, "clock", "clocks")
            ));
        }
    }
}

/// A send or receive keeps its mark even if its other end is unknown.
fn kind_without_arrow(event: &LogEvent) -> RecordKind {
    match event.fields.iter().find(|(name, _)| name == UNJOINED_FIELD) {
        Some((_, side)) if side == "send" => RecordKind::Send,
        Some(_) => RecordKind::Receive,
        None => RecordKind::Local,
    }
}

/// Lays out a whole execution as a [`LogFigure`]. `compress` folds steps without messages.
pub fn lay_out_log(execution: &Execution, compress: bool) -> Scene {
    LogFigure {
        folds_gaps: compress,
        is_unbounded: true,
        ..LogFigure::default()
    }
    .lay_out(execution)
    .scene
}

impl LogRow<'_> {
    fn draw(&self, steps: &RangeInclusive<u32>) -> Scene {
        let viewport = self.viewport;
        let mut painter = Painter::new(
            viewport.size,
            self.plot,
            self.clip,
            self.lanes.clone(),
            viewport.lane_px,
        );
        self.draw_background(&mut painter, steps);
        let bands = self.band_spans();
        for band in &bands {
            painter.draw_band(band);
        }
        let mut lines = self.arrow_lines(steps, &mut painter.scene.footer.note);
        let mut sketch = Sketch::new(&painter, &|y| bands.iter().any(|band| band.y == y));
        self.keep_off_events(steps, &mut sketch);
        let backdrop_len = painter.scene.items.len();
        let mut with_text = BTreeSet::new();
        for &n in self.log.events_in(steps) {
            if self.log.gap_hiding(n).is_some() || !self.clip.contains(self.event_position(n)) {
                continue;
            }
            self.draw_event(&mut painter, n);
            let has_room = viewport.step_px >= LABELLED_STEP_MIN_PX
                && !self.is_collapsed(self.execution.events[n as usize].host);
            if has_room && self.draw_label(&mut painter, &mut sketch, n) {
                with_text.insert(n);
            }
        }
        // An event's text already names its message, so an arrow needs no label if either end has
        // its text. A figure has room for all texts.
        for line in &mut lines {
            if self.is_figure
                || with_text.contains(&line.hitbox.origin)
                || line.hitbox.end.is_some_and(|end| with_text.contains(&end))
            {
                line.label.clear();
            }
        }
        sketch.add_arrows(&painter, &lines);
        let ends =
            |band: &BandSpan| [band.from, band.to].map(|x| Some(sketch.node_at((x, band.y), None)));
        let spans = Vec::from_iter(bands.iter().map(ends));
        sketch.add_bands(&painter, &bands, &spans);
        let placement = sketch.place(&mut lines);

        // The arrows lie behind the events.
        let item_count = painter.scene.items.len();
        painter.draw_arrows(&lines);
        let arrow_items = painter.scene.items.len() - item_count;
        painter.scene.items[backdrop_len..].rotate_right(arrow_items);
        let lines = Vec::from_iter(&lines);
        for (label, place) in placement.placed(&sketch.chart) {
            painter.write_words(&sketch, label, place, &lines);
        }
        painter.scene.counts.named =
            placement.count(&sketch.chart, |subject| *subject == Subject::Message);
        if let Some(cut) = viewport.cut {
            cut.draw(self, &mut painter);
        }
        painter.finish()
    }

    fn draw_event(&self, painter: &mut Painter, n: u32) {
        let at = self.event_position(n);
        let lane = self.execution.events[n as usize].host as usize;
        // While an event is selected, colours show its light cones instead of the messages.
        let has_selection = self.viewport.chosen[0].is_some();
        let (ink, alpha) = if has_selection {
            self.event_style(n)
        } else {
            (self.log.inks[n as usize], 1.0)
        };
        let spot = MarkSpot {
            alpha,
            ..MarkSpot::new(self.log.kinds[n as usize], lane, at, ink)
        };
        let emphasis = Emphasis {
            is_selected: self.viewport.chosen.contains(&Some(n)),
            is_wrong: self.log.wrong.contains_key(&n),
            is_involved: false,
            is_found: self.viewport.found.binary_search(&n).is_ok(),
        };
        painter.draw_event(n, &spot, emphasis);
    }
}
