//! The arrows of a log.

use super::{LogGeometry, LogRow};
use crate::layout::legend::{DiagramNote, LegendSymbol};
use crate::layout::painter::{ArrowEnd, ArrowLine, CONCURRENT_ALPHA, Font, MARK_RADIUS, Sketch};
use crate::layout::placement::Node;
use crate::scene::theme::ColourRole;
use crate::scene::{ArrowHitbox, Point, Scene};
use lightcone_execution::{ClockKind, Execution};
use lightcone_trace::RecordKind;
use lightcone_trace::hints::{Hue, Stroke};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// The pattern of an arrow that the log does not prove.
const UNCERTAIN_DASH: (f32, f32) = (5.0, 4.0);
/// An arrow with one logged end is this many steps long, and stops this share of a lane's distance
/// short of the other.
const OPEN_LENGTH_STEPS: f32 = 0.8;
const OPEN_GAP_LANES: f32 = 0.3;
const LABEL_WIDTH_MAX_PX: f32 = 160.0;
const REPLY_ENDINGS: [&str; 4] = ["_ok", "reply", "response", "resp"];
/// More arrows than this that only pass through a viewport would hide its events.
const PASSING_MAX: usize = 100;
pub(super) const PASSING_ARROWS: &str = "the middle of long arrows";
/// Dots that are closer together leave no way between them.
const ROUTED_STEP_MIN_PX: f32 = 20.0;
/// An arrow also avoids the events this far outside the view, so that it keeps its shape when they come in.
const NEARBY_STEPS: u32 = 24;
/// How far beyond a row's edge an arrow aims if its end is more than a row away. Otherwise it would
/// lie on its lane.
const BEYOND_PX: f32 = 70.0;

#[derive(Clone, Debug)]
pub(super) struct LogArrow {
    /// The send and the receive. The log has at least one.
    pub(super) events: [Option<u32>; 2],
    pub(super) hosts: [u32; 2],
    /// The send, or else the receive.
    origin: u32,
    /// False if it is inferred, or starts at the event before a missing send.
    is_certain: bool,
    is_reply: bool,
    ink: ColourRole,
    label: Option<Box<str>>,
}

impl LogArrow {
    fn is_lost(&self) -> bool {
        self.is_certain && self.events[1].is_none()
    }
}

/// The lower-case kind without an ending that marks a reply, and whether it had one.
fn request_kind(kind: &str) -> (String, bool) {
    let kind = kind.to_lowercase();
    match REPLY_ENDINGS
        .iter()
        .find_map(|ending| kind.strip_suffix(ending))
    {
        Some(request) => (request.trim_end().into(), true),
        None => (kind, false),
    }
}

/// The arrows found so far, and the colour of each kind of request.
struct ArrowList {
    arrows: Vec<LogArrow>,
    hues: BTreeMap<String, Hue>,
}

impl ArrowList {
    /// Adds the arrow of a message, unless the log has neither its send nor its receive.
    fn add(&mut self, events: [Option<u32>; 2], hosts: [u32; 2], is_certain: bool, kind: &str) {
        // A reply has the colour of its request, and needs no label of its own.
        let (request, is_reply) = request_kind(kind);
        let new_hue = if kind == "error" {
            Hue::Red
        } else {
            Hue::of_kind(self.hues.len())
        };
        let ink = if kind.is_empty() {
            ColourRole::Text
        } else {
            ColourRole::ink(*self.hues.entry(request).or_insert(new_hue))
        };
        let label = (!kind.is_empty() && !is_reply)
            .then(|| Font::PLAIN.bold().truncate(kind, LABEL_WIDTH_MAX_PX).into());

        if let Some(origin) = events[0].or(events[1]) {
            self.arrows.push(LogArrow {
                events,
                hosts,
                origin,
                is_certain,
                is_reply,
                ink,
                label,
            });
        }
    }
}

impl LogGeometry {
    /// Collects the arrows, and gives their events a kind and a colour.
    pub(super) fn index_arrows(&mut self, execution: &Execution) {
        let host = |n: u32| execution.events[n as usize].host;
        let mut list = ArrowList {
            arrows: Vec::new(),
            hues: BTreeMap::new(),
        };

        let is_inferred = execution.clocks == ClockKind::Inferred;
        for message in &execution.inferred {
            if is_inferred || message.send.is_none() || message.receive.is_none() {
                let hosts = [
                    message.send.map_or(message.from, host),
                    message.receive.map_or(message.to, host),
                ];
                list.add([message.send, message.receive], hosts, false, &message.kind);
            }
        }
        if !is_inferred {
            for &(from, to, is_exact) in self.arrows.iter() {
                list.add(
                    [Some(from), Some(to)],
                    [host(from), host(to)],
                    is_exact,
                    execution.message_kind(from),
                );
            }
        }
        for &(send, to) in &execution.lost {
            list.add(
                [Some(send), None],
                [host(send), to],
                true,
                execution.message_kind(send),
            );
        }

        // Arrows share a label only if they follow each other in the list.
        let mut arrows = list.arrows;
        arrows.sort_unstable_by_key(|arrow| (self.step(arrow.origin), arrow.events, arrow.hosts));
        for (end, kind) in [RecordKind::Send, RecordKind::Receive]
            .into_iter()
            .enumerate()
        {
            for (number, arrow) in (0..).zip(&arrows) {
                if let Some(event) = arrow.events[end] {
                    self.kinds[event as usize] = kind;
                    self.inks[event as usize] = arrow.ink;
                    self.arrow_ends.push((self.step(event), number));
                }
            }
        }
        self.arrow_ends.sort_unstable();
        self.drawn_arrows = arrows;
    }

    /// For each step, the number of arrows that have started and not ended.
    pub(super) fn arrows_in_transit(&self) -> Vec<i32> {
        let mut counts = vec![0; self.steps() as usize + 1];
        for &(from, to, _) in &self.arrows {
            counts[self.step(from) as usize] += 1;
            counts[self.step(to) as usize] -= 1;
        }
        (1..counts.len()).for_each(|step| counts[step] += counts[step - 1]);
        counts
    }

    /// The sorted indices of the arrows with an end in these steps.
    pub(super) fn arrows_ending_in(&self, steps: &RangeInclusive<u32>) -> Vec<u32> {
        let later = &self.arrow_ends[self
            .arrow_ends
            .partition_point(|(step, _)| step < steps.start())..];
        let mut numbers = Vec::from_iter(
            later
                .iter()
                .take_while(|(step, _)| step <= steps.end())
                .map(|(_, n)| *n),
        );
        numbers.sort_unstable();
        numbers.dedup();
        numbers
    }

    /// Adds the kinds of arrows in a scene to its legend.
    pub(super) fn describe_arrows(&self, execution: &Execution, scene: &mut Scene) {
        let has = |test: fn(&LogArrow) -> bool| {
            scene
                .arrows
                .iter()
                .any(|arrow| test(&self.drawn_arrows[arrow.message as usize]))
        };
        let lacks_send = execution.clocks == ClockKind::Vector && has(|arrow| !arrow.is_certain);
        let entries = [
            has(|arrow| arrow.is_reply).then_some((LegendSymbol::Routine, "Reply")),
            has(LogArrow::is_lost).then_some((LegendSymbol::Event(RecordKind::Drop), "Lost")),
            lacks_send.then_some((LegendSymbol::Notification, "Send not logged")),
        ];
        scene.footer.legend.extend(entries.into_iter().flatten());
    }
}

impl LogRow<'_> {
    /// The arrows in view. A row of a figure has only those with an end in it, so that no arrow is
    /// drawn more than twice.
    pub(super) fn arrow_lines(
        &self,

        steps: &RangeInclusive<u32>,
        note: &mut DiagramNote,
    ) -> Vec<ArrowLine> {
        let mut numbers = Vec::new();
        if !self.is_figure {
            let earlier = (0..)
                .zip(&self.log.drawn_arrows)
                .take_while(|(_, arrow)| self.log.step(arrow.origin) < *steps.start());
            let passing = earlier.filter(|(_, arrow)| {
                arrow.events[1].is_some_and(|end| self.log.step(end) > *steps.end())
            });
            numbers.extend(passing.map(|(n, _)| n).take(PASSING_MAX + 1));
        }
        if numbers.len() > PASSING_MAX {
            numbers.clear();
            note.hidden.push(PASSING_ARROWS.into());
        }
        numbers.extend(self.log.arrows_ending_in(steps));
        let mut lines = Vec::from_iter(numbers.into_iter().map(|n| self.arrow_line(n)));
        lines.retain(|line| {
            let ArrowHitbox { from, to, .. } = line.hitbox;
            from.1.max(to.1) >= self.clip.y && from.1.min(to.1) <= self.clip.bottom()
        });
        lines
    }

    /// Events stand on a grid, so a straight arrow often hits one, and would seem to leave from it.
    pub(super) fn keep_off_events(&self, steps: &RangeInclusive<u32>, sketch: &mut Sketch) {
        sketch.chart.may_curve = self.viewport.step_px >= ROUTED_STEP_MIN_PX;
        // A figure's row has no lanes for the events of other rows.
        let margin = if self.is_figure { 0 } else { NEARBY_STEPS };
        let last = (steps.end() + margin).min(self.log.steps());
        let nearby = steps.start().saturating_sub(margin)..=last;
        for &event in self.log.events_in(&nearby) {
            if self.log.gap_hiding(event).is_none() {
                let (x, y) = self.event_position(event);
                sketch.add_node(Node::disc(y, MARK_RADIUS), x, Some(event));
            }
        }
    }

    fn end_points(&self, arrow: &LogArrow) -> [Point; 2] {
        let at = self.event_position(arrow.origin);
        let plot = self.plot;
        if let [Some(_), Some(end)] = arrow.events {
            return [at, self.event_position(end)].map(|(x, y)| {
                let is_far =
                    self.is_figure && !(plot.x - plot.w..plot.x + 2.0 * plot.w).contains(&x);
                (
                    if is_far {
                        x.clamp(plot.x - BEYOND_PX, plot.right() + BEYOND_PX)
                    } else {
                        x
                    },
                    y,
                )
            });
        }
        // It stops short of the other lane, since no event there is known to belong to it.
        let is_send = arrow.events[0].is_some();
        let lane_y = self.y(arrow.hosts[usize::from(is_send)]);
        let gap = (OPEN_GAP_LANES * self.viewport.lane_px)
            .min((lane_y - at.1).abs() / 2.0)
            .copysign(lane_y - at.1);
        let x = at.0 + OPEN_LENGTH_STEPS * self.viewport.step_px * if is_send { 1.0 } else { -1.0 };
        let open = (
            if self.is_figure {
                x.clamp(plot.x, plot.right())
            } else {
                x
            },
            lane_y - gap,
        );
        if is_send { [at, open] } else { [open, at] }
    }

    fn arrow_line(&self, message: u32) -> ArrowLine {
        let arrow = &self.log.drawn_arrows[message as usize];
        let [from, to] = self.end_points(arrow);
        let origin = arrow.origin;
        let end = arrow.events[1];
        let last = end.unwrap_or(origin);
        let sent = self.event_style(origin);
        let received = self.event_style(last);
        let is_backwards = self
            .viewport
            .cut
            .is_some_and(|cut| cut.is_backwards(self, origin, last));
        let (ink, alpha) = match self.viewport.chosen[0] {
            _ if is_backwards => (ColourRole::Bad, 1.0),
            Some(selected) if selected == origin => received,
            Some(selected) if selected == last || sent == received => sent,
            Some(_) => (ColourRole::Text, CONCURRENT_ALPHA),
            None => (arrow.ink, 1.0),
        };
        ArrowLine {
            hitbox: ArrowHitbox {
                message,
                copy: 1,
                origin,
                end,
                from,
                to,
                in_flight: false,
                link: false,
            },
            bends: Vec::new(),
            end: if arrow.is_lost() {
                ArrowEnd::Lost
            } else {
                ArrowEnd::Head(end.map_or(0.0, |_| MARK_RADIUS + 0.8))
            },
            ink,
            stroke: if arrow.is_reply {
                Stroke::Faint
            } else {
                Stroke::Strong
            },
            alpha,
            dash: (!arrow.is_certain).then_some(UNCERTAIN_DASH),
            is_heavy: is_backwards,
            label: arrow
                .label
                .as_ref()
                .map(ToString::to_string)
                .unwrap_or_default(),
            // An end that is not logged is no event.
            start: arrow.events[0].unwrap_or(u32::MAX - message),
            arrival: end,
            is_reaction: arrow.is_reply,
        }
    }
}
