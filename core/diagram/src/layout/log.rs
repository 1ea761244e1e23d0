//! An imported log as a space-time diagram. The axis is logical, since hosts share no clock. Each host has a lane;
//! messages come from the vector clocks, from message ids or from the wording.

mod arrows;
mod axis;
mod bands;
mod cut;

pub use cut::{LogCut, LogCutReport};

use super::super::font::text_width;
use super::super::scene::{
    EventHitbox, GapHitbox, NameHitbox, Point, Rect, Scene, SceneItem, Shape, ShapeOwner, TextAnchor,
};
use super::super::theme::ColourRole;
use crate::label_placer::FORBIDDEN;
use crate::painter::{MarkSpot, NAME_FONT, Painter, SMALL_FONT, TextStyle, truncate_to_width};
use axis::StepAxis;
use lightcone_log_import::{ClockKind, EventOrder, EventPlacement, Execution};
use lightcone_trace::hints::Hue;
use lightcone_trace::{NodeId, RecordKind};
use std::collections::BTreeMap;

/// Default distance between steps.
pub const LOG_STEP_PX: f32 = 34.0;
/// Default distance between lanes.
pub const LOG_LANE_PX: f32 = 64.0;
/// Distance of a collapsed lane from the next one, in pixels.
const COLLAPSED_PX: f32 = 26.0;
/// The margin around the plot.
const MARGIN_PX: f32 = 24.0;
/// Room over the lanes for the numbers of steps, in pixels.
const HEADER_PX: f32 = 34.0;
/// Room between a name and its lane, in pixels.
const GAP_PX: f32 = 16.0;
/// Steps between ticks. A multiple is used if ticks would be closer than `TICK_DISTANCE_PX`.
const TICK_STEPS: u32 = 5;
const TICK_DISTANCE_PX: f32 = 60.0;
const TIME_TICK_DISTANCE_PX: f32 = 130.0;
/// Distance between the lines of text under the lanes.
const CAVEAT_LINE_PX: f32 = 16.0;
/// Maximum width of a name, in pixels and as a fraction of the picture.
const NAME_WIDTH_MAX: f32 = 220.0;
const NAME_SHARE_MAX: f32 = 0.3;
/// Minimum step width at which events are labelled.
const LABELLED_STEP_MIN_PX: f32 = 84.0;
/// Step width of a labelled export, and the maximum total width at which it is used.
pub const LOG_LABELLED_STEP_PX: f32 = 110.0;
const LABELLED_WIDTH_MAX_PX: f32 = 2_400.0;
/// Opacity of events concurrent with the selected one.
const CONCURRENT_ALPHA: f32 = 0.25;

/// The geometry of an execution, computed once. Visible parts are laid out on demand.
#[derive(Clone, Debug)]
pub struct LogGeometry {
    placed: Vec<EventPlacement>,
    /// Event indices sorted by step. `begins` has the offset of each step.
    by_step: Vec<u32>,
    step_offsets: Vec<u32>,
    kinds: Vec<RecordKind>,
    /// Source event, target event, and whether the send itself was logged.
    arrows: Vec<(u32, u32, bool)>,
    /// The colour of each kind of inferred message, by its lower-case name.
    kind_hues: BTreeMap<String, Hue>,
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

impl LogGeometry {
    /// Computes the steps and arrows of an execution.
    pub fn new(execution: &Execution) -> LogGeometry {
        let placed = execution.placements();
        let mut by_step: Vec<u32> = (0..placed.len() as u32).collect();
        by_step.sort_by_key(|n| placed[*n as usize].step);
        let steps = by_step.last().map_or(0, |n| placed[*n as usize].step);
        let step_offsets =
            (0..=steps + 1).map(|step| by_step.partition_point(|n| placed[*n as usize].step < step) as u32);
        let step_offsets = step_offsets.collect();
        let mut arrows = Vec::new();
        let mut sends = vec![false; placed.len()];
        for (n, place) in placed.iter().enumerate() {
            for &(source, exact) in &place.heard {
                sends[source as usize] = true;
                arrows.push((source, n as u32, exact));
            }
        }
        let kinds = placed.iter().zip(sends).map(|(place, sends)| match (place.heard.is_empty(), sends) {
            (false, _) => RecordKind::Receive,
            (true, true) => RecordKind::Send,
            (true, false) => RecordKind::Local,
        });
        let mut kinds: Vec<RecordKind> = kinds.collect();
        for open in arrows::open_arrows(execution) {
            kinds[open.event as usize] = if open.is_send { RecordKind::Send } else { RecordKind::Receive };
        }
        let kind_hues = arrows::kind_hues(execution);
        LogGeometry { placed, by_step, step_offsets, kinds, arrows, kind_hues, axis: StepAxis::even(steps) }
    }

    /// Sets the axis. `Some` folds runs of steps without messages, except those that start at the listed steps. `None`
    /// spaces all steps evenly.
    pub fn set_compression(&mut self, compression: Option<&[u32]>) {
        let Some(expanded) = compression else {
            self.axis = StepAxis::even(self.steps());
            return;
        };
        let mut busy = vec![false; self.steps() as usize + 1];
        for (place, kind) in self.placed.iter().zip(&self.kinds) {
            busy[place.step as usize] |= *kind != RecordKind::Local;
        }
        self.axis = StepAxis::compressed(&busy, expanded);
    }

    /// The first step of the fold that hides an event, if any.
    pub fn gap_hiding(&self, event: u32) -> Option<u32> {
        self.axis.collapsed_gap_at(self.step(event)).map(|gap| gap.from)
    }

    /// Length of the axis in step widths.
    pub fn length(&self) -> f32 {
        self.axis.length()
    }

    /// Position of a step, in step widths from the left.
    pub fn place_of(&self, step: u32) -> f32 {
        self.axis.position(step)
    }

    /// The first step after a position, which is given in step widths.
    pub fn first_step_after(&self, place: f32) -> u32 {
        self.axis.first_step_after(place).min(self.steps())
    }

    /// Number of events in steps `from..=to`.
    fn event_count(&self, from: u32, to: u32) -> u32 {
        let begin = |step: u32| self.step_offsets.get(step as usize).copied().unwrap_or(self.by_step.len() as u32);
        begin(to + 1) - begin(from)
    }

    /// Length of the longest chain of events.
    pub fn steps(&self) -> u32 {
        self.by_step.last().map_or(0, |n| self.placed[*n as usize].step)
    }

    /// The step of an event, counted from 1.
    pub fn step(&self, event: u32) -> u32 {
        self.placed[event as usize].step
    }

    /// The remote events that the host learns of at this event, each with whether it is the send itself.
    pub fn message_sources(&self, event: u32) -> &[(u32, bool)] {
        &self.placed[event as usize].heard
    }

    /// Size of the whole picture in pixels.
    pub fn extent(&self, execution: &Execution, viewport: &LogViewport<'_>) -> (f32, f32) {
        let screen = ScreenGeometry::new(execution, viewport);
        let width = screen.plot.x + self.length() * viewport.step_px + MARGIN_PX;
        let height = screen.lanes.last().copied().unwrap_or(0.0) + viewport.scroll.1 + MARGIN_PX * 1.5;
        (width, height + caveats(execution).len() as f32 * CAVEAT_LINE_PX)
    }

    /// Where the lanes begin, in pixels from the left.
    pub fn left(&self, execution: &Execution, viewport: &LogViewport<'_>) -> f32 {
        ScreenGeometry::new(execution, viewport).plot.x
    }

    /// Position of an event in the whole picture, in pixels.
    pub fn place(&self, execution: &Execution, viewport: &LogViewport<'_>, event: u32) -> Point {
        let whole = LogViewport { scroll: (0.0, 0.0), ..viewport.clone() };
        ScreenGeometry::new(execution, &whole).event_position(self, execution, event)
    }

    /// Lays out the visible part.
    pub fn lay_out(&self, execution: &Execution, viewport: &LogViewport<'_>) -> Scene {
        let screen = ScreenGeometry::new(execution, viewport);
        let scene = Scene {
            width: viewport.size.0,
            height: viewport.size.1,
            lanes: screen.lanes.clone(),
            plot: Some(screen.plot),
            clip: Some(screen.clip),
            ..Scene::default()
        };
        let mut painter = Painter::new(scene, screen.clip, screen.lanes.clone(), viewport.lane_px);
        // Marks and lines may extend into the viewport from outside.
        let place = viewport.scroll.0 / viewport.step_px;
        let first = self.axis.first_step_after(place).saturating_sub(2);
        let last = self.axis.first_step_after(place + screen.plot.w / viewport.step_px + 3.0);
        screen.draw_background(&mut painter.scene, execution, self, first..=last.min(self.steps()));
        let bands = self.band_spans(execution, &screen);
        bands.iter().for_each(|band| painter.draw_band(band));
        let lines = self.arrow_lines(execution, &screen, first..=last);
        let rounds = painter.draw_arrows(&lines);
        let begin = |step: u32| self.step_offsets.get(step as usize).map_or(self.by_step.len(), |n| *n as usize);
        let visible =
            self.by_step[begin(first)..begin(last + 1)].iter().copied().filter(|&n| self.gap_hiding(n).is_none());
        let visible: Vec<u32> =
            visible.filter(|&n| screen.clip.contains(screen.event_position(self, execution, n))).collect();
        for &n in &visible {
            self.draw_event(&mut painter, execution, &screen, n);
        }
        bands.iter().for_each(|band| bands::label_band(&mut painter, band));
        if viewport.step_px >= LABELLED_STEP_MIN_PX {
            visible.iter().for_each(|&n| self.label_event(&mut painter, execution, &screen, n));
        } else {
            painter.label_arrows(&lines, &rounds);
        }
        screen.draw_caveats(&mut painter.scene, execution);
        if let Some(cut) = viewport.cut {
            cut.draw(self, execution, &screen, &mut painter.scene);
        }
        painter.finish()
    }

    fn draw_event(&self, painter: &mut Painter, execution: &Execution, screen: &ScreenGeometry<'_, '_>, n: u32) {
        let (at, lane) = (screen.event_position(self, execution, n), execution.events[n as usize].host as usize);
        let (ink, alpha) = screen.event_style(execution, n);
        let spot = MarkSpot {
            kind: self.kinds[n as usize],
            lane,
            x: at.0,
            at,
            ink,
            alpha,
            is_faint: false,
            chip: None,
            pin: None,
            clock_px: 0.0,
        };
        painter.owner = Some(ShapeOwner::Event(n));
        painter.draw_mark(&spot);
        painter.owner = None;
        painter.placer.reserve(painter.spot_rect(&spot));
        painter.scene.events.push(EventHitbox { id: n, at, folded: false });
        if screen.viewport.chosen.contains(&Some(n)) {
            painter.draw_ring(&spot, 4.0, ColourRole::Accent);
        }
        if screen.viewport.found.binary_search(&n).is_ok() {
            painter.draw_ring(&spot, 7.5, ColourRole::Future);
        }
    }

    fn label_event(&self, painter: &mut Painter, execution: &Execution, screen: &ScreenGeometry<'_, '_>, n: u32) {
        let event = &execution.events[n as usize];
        if !screen.is_collapsed(event.host) {
            // Neighbours take turns above and below the lane, so each has two steps.
            let label = truncate_to_width(&event.text, SMALL_FONT, false, 2.0 * screen.viewport.step_px - 14.0);
            let style = TextStyle {
                ink: ColourRole::Text,
                alpha: screen.event_style(execution, n).1.max(0.5),
                ..TextStyle::MUTED
            };
            painter.write_beside(screen.event_position(self, execution, n), &label, style, FORBIDDEN);
        }
    }
}

/// Lays out a whole execution at its natural size. `compress` folds steps without messages.
pub fn lay_out_log(execution: &Execution, compress: bool) -> Scene {
    let mut geometry = LogGeometry::new(execution);
    geometry.set_compression(compress.then_some(&[]));
    let mut viewport = LogViewport {
        step_px: LOG_STEP_PX,
        lane_px: LOG_LANE_PX,
        scroll: (0.0, 0.0),
        size: (f32::MAX, f32::MAX),
        collapsed: &[],
        chosen: [None; 2],
        found: &[],
        cut: None,
    };
    // A short log has room for event labels.
    if geometry.length() * LOG_LABELLED_STEP_PX <= LABELLED_WIDTH_MAX_PX {
        viewport.step_px = LOG_LABELLED_STEP_PX;
    }
    let (width, height) = geometry.extent(execution, &viewport);
    let caveat_widths =
        caveats(execution).into_iter().map(|caveat| text_width(&caveat, SMALL_FONT, false) + 2.0 * MARGIN_PX);
    viewport.size = (caveat_widths.fold(width, f32::max), height);
    geometry.lay_out(execution, &viewport)
}

/// What a reader must know about a log without clocks. It is part of the picture, so that exports keep it.
fn caveats(execution: &Execution) -> Vec<String> {
    if execution.clocks != ClockKind::Inferred {
        return Vec::new();
    }
    let order = format!("The order across lanes follows {}, and is not causal.", execution.order.source());
    let arrows = (!execution.inferred.is_empty()).then(|| "Dashed arrows are inferred from the text.".into());
    [order].into_iter().chain(arrows).collect()
}

/// The screen geometry of one viewport.
struct ScreenGeometry<'a, 'b> {
    viewport: &'a LogViewport<'b>,
    names: Vec<String>,
    lanes: Vec<f32>,
    plot: Rect,
    /// The part that scrolls.
    clip: Rect,
}

impl<'a, 'b> ScreenGeometry<'a, 'b> {
    fn new(execution: &Execution, viewport: &'a LogViewport<'b>) -> ScreenGeometry<'a, 'b> {
        let available_px = NAME_WIDTH_MAX.min(viewport.size.0 * NAME_SHARE_MAX);
        let names: Vec<String> =
            execution.hosts.iter().map(|name| truncate_to_width(name, NAME_FONT, true, available_px)).collect();
        let names_width = names.iter().map(|name| text_width(name, NAME_FONT, true)).fold(0.0, f32::max);
        let (left, top) = (MARGIN_PX + names_width + GAP_PX, MARGIN_PX + HEADER_PX);
        let mut y = top - viewport.scroll.1;
        let mut lanes = Vec::with_capacity(names.len());
        for host in 0..names.len() as u32 {
            lanes.push(y);
            y += if viewport.collapsed.contains(&host) { COLLAPSED_PX } else { viewport.lane_px };
        }
        let bottom = lanes.last().copied().unwrap_or(top);
        let plot =
            Rect { x: left, y: top, w: (viewport.size.0 - left - MARGIN_PX).max(0.0), h: (bottom - top).max(0.0) };
        let clip = Rect {
            x: left,
            y: top - 30.0,
            w: (viewport.size.0 - left).max(0.0),
            h: (viewport.size.1 - top + 30.0).max(0.0),
        };
        ScreenGeometry { viewport, names, lanes, plot, clip }
    }

    fn is_collapsed(&self, host: u32) -> bool {
        self.viewport.collapsed.contains(&host)
    }

    /// Converts step widths to an x coordinate.
    fn x(&self, place: f32) -> f32 {
        self.plot.x + (place - 0.5) * self.viewport.step_px - self.viewport.scroll.0
    }

    fn event_position(&self, geometry: &LogGeometry, execution: &Execution, event: u32) -> Point {
        (
            self.x(geometry.axis.position(geometry.step(event))),
            self.lanes[execution.events[event as usize].host as usize],
        )
    }

    /// The colour and opacity of an event.
    fn event_style(&self, execution: &Execution, event: u32) -> (ColourRole, f32) {
        let own = ColourRole::Text;
        match self.viewport.chosen[0] {
            None => (own, 1.0),
            Some(selected) if selected == event => (own, 1.0),
            Some(selected) if execution.is_before(event, selected) => (ColourRole::ink(Hue::Blue), 1.0),
            Some(selected) if execution.is_before(selected, event) => (ColourRole::ink(Hue::Green), 1.0),
            Some(_) => (own, CONCURRENT_ALPHA),
        }
    }

    /// Draws each fold with its number of events. Returns the x ranges of the labels.
    fn draw_gaps(&self, scene: &mut Scene, geometry: &LogGeometry) -> Vec<(f32, f32)> {
        let (top, bottom) = (self.clip.y, (self.clip.y + self.clip.h).min(self.plot.y + self.plot.h + 14.0));
        let mut label_ranges: Vec<(f32, f32)> = Vec::new();
        for gap in geometry.axis.gaps() {
            let place = geometry.axis.position(gap.from);
            // An expanded fold keeps a mark at its start, so that it can be collapsed again.
            let x = self.x(if gap.expanded { place - 0.5 } else { place });
            if x < self.plot.x || x > self.viewport.size.0 - MARGIN_PX * 0.5 {
                continue;
            }
            for x in [x - 2.5, x + 2.5] {
                let line = Shape::Line { from: (x, top + 6.0), to: (x, bottom), width: 1.0, dash: Some((3.0, 3.0)) };
                add_unclipped(scene, line, ColourRole::Grid);
            }
            let count = geometry.event_count(gap.from, gap.to);
            let label = if gap.expanded { format!("› {count} ‹") } else { format!("{count} events") };
            let half = text_width(&label, SMALL_FONT, false) / 2.0 + 4.0;
            let rect = Rect { x: x - half, y: 0.0, w: 2.0 * half, h: self.plot.y - 14.0 };
            scene.folds.push(GapHitbox { from_us: u64::from(gap.from), rect });
            if label_ranges.last().is_none_or(|(_, right)| *right <= x - half) {
                add_unclipped(
                    scene,
                    text_shape((x, top - 2.0), SMALL_FONT, false, TextAnchor::Middle, label),
                    ColourRole::Muted,
                );
                label_ranges.push((x - half, x + half));
            }
        }
        label_ranges
    }

    fn draw_caveats(&self, scene: &mut Scene, execution: &Execution) {
        let top = self.lanes.last().copied().unwrap_or(self.plot.y) + MARGIN_PX * 1.25;
        for (line, caveat) in (1_u8..).zip(caveats(execution)) {
            let at = (MARGIN_PX, top + f32::from(line) * CAVEAT_LINE_PX);
            add_unclipped(scene, text_shape(at, SMALL_FONT, false, TextAnchor::Start, caveat), ColourRole::Muted);
        }
    }

    /// Draws step numbers or times, lanes and host names.
    fn draw_background(
        &self,
        scene: &mut Scene,
        execution: &Execution,
        geometry: &LogGeometry,
        steps: std::ops::RangeInclusive<u32>,
    ) {
        let end = (self.x(geometry.length()) + 0.5 * self.viewport.step_px).min(self.viewport.size.0).max(self.plot.x);
        let (top, bottom) = (self.clip.y, self.clip.y + self.clip.h);
        let label_ranges = self.draw_gaps(scene, geometry);
        // The times of a trace come from clocks that may disagree.
        let has_times = execution.order == EventOrder::Times && execution.clocks == ClockKind::Inferred;
        let distance_px = if has_times { TIME_TICK_DISTANCE_PX } else { TICK_DISTANCE_PX };
        let every = TICK_STEPS * (distance_px / (TICK_STEPS as f32 * self.viewport.step_px)).ceil().max(1.0) as u32;
        for step in steps.filter(|step| *step > 0 && step.is_multiple_of(every)) {
            let x = self.x(geometry.axis.position(step));
            let first_event =
                &execution.events[geometry.by_step[geometry.step_offsets[step as usize] as usize] as usize];
            let time = first_event.short_time().filter(|_| has_times);
            let label =
                time.map_or_else(|| step.to_string(), |time| truncate_to_width(time, SMALL_FONT, false, distance_px));
            let half = (text_width(&label, SMALL_FONT, false) / 2.0).max(SMALL_FONT);
            let is_taken = label_ranges.iter().any(|(left, right)| x + half > *left && x - half < *right);
            if x < self.plot.x
                || x + half > self.viewport.size.0
                || is_taken
                || geometry.axis.collapsed_gap_at(step).is_some()
            {
                continue;
            }
            let (from, to) = ((x, top + 6.0), (x, bottom.min(self.plot.y + self.plot.h + 14.0)));
            add_unclipped(scene, Shape::Line { from, to, width: 1.0, dash: None }, ColourRole::Grid);
            let label = text_shape((x, top - 2.0), SMALL_FONT, false, TextAnchor::Middle, label);
            add_unclipped(scene, label, ColourRole::Muted);
        }
        for (n, name) in self.names.iter().enumerate() {
            let y = self.lanes[n];
            if y < top || y > bottom {
                continue;
            }
            let (from, to) = ((self.plot.x, y), (end, y));
            add_unclipped(scene, Shape::Line { from, to, width: 1.2, dash: None }, ColourRole::Lane);
            let label = text_shape((self.plot.x - GAP_PX, y + 4.5), NAME_FONT, true, TextAnchor::End, name.clone());
            add_unclipped(scene, label, ColourRole::Text);
            let rect = Rect { x: MARGIN_PX, y: y - 10.0, w: self.plot.x - MARGIN_PX, h: 20.0 };
            let shortened = *name != execution.hosts[n];
            scene.names.push(NameHitbox { node: n as NodeId, rect, shortened, toggles_group: false });
        }
    }
}

/// Adds a shape that is clipped to the scrolling area.
fn add_clipped(scene: &mut Scene, shape: Shape, ink: ColourRole, alpha: f32, part: Option<ShapeOwner>) {
    scene.items.push(SceneItem { shape, ink, alpha, clipped: true, part });
}

fn add_unclipped(scene: &mut Scene, shape: Shape, ink: ColourRole) {
    scene.items.push(SceneItem { shape, ink, alpha: 1.0, clipped: false, part: None });
}

fn text_shape(at: Point, size: f32, bold: bool, anchor: TextAnchor, text: String) -> Shape {
    Shape::Text { at, size, bold, anchor, text, halo: false, along: None }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::svg;
    use crate::theme::Theme;
    use lightcone_log_import::{LogParser, read_log};

    #[test]
    fn every_event_has_its_mark_and_every_message_runs_to_the_right() {
        let text = "a {\"a\":1}\nsends <x> & y\nb {\"a\":1,\"b\":1}\nreceives\nb {\"a\":1,\"b\":2}\nthinks\na {\"a\":2,\"b\":4}\nreceives\n\
                    b {\"a\":1,\"b\":5}\nrests\n";
        let log = read_log(text, 1, &LogParser::detect(text).expect("a known form"), None);
        let scene = lay_out_log(&log.executions[0], false);
        assert_eq!((scene.events.len(), scene.arrows.len(), scene.lanes.len()), (5, 2, 2));
        assert!(scene.arrows.iter().all(|arrow| arrow.from.0 < arrow.to.0));
        let dashed = |item: &&SceneItem| matches!(item.shape, Shape::Line { dash: Some(_), .. });
        assert_eq!(scene.items.iter().filter(dashed).count(), 1, "the sending of one message is missing");
        let svg = svg::write_log(&scene, &log.executions[0], Theme::Light, "A log");
        assert_eq!(svg.matches("data-event=").count(), 5);
        assert!(svg.contains("sends &lt;x&gt; &amp; y") && svg.contains("data-line=\"1\""), "{svg}");
        assert_eq!(svg.matches("<g ").count(), svg.matches("</g>").count());
    }
}
