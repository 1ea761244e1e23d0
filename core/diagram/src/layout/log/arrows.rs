//! The arrows of a log.

use super::{CONCURRENT_ALPHA, LogGeometry, ScreenGeometry};
use crate::painter::{ArrowEnd, ArrowLine, LABEL_FONT, MARK_RADIUS, truncate_to_width};
use crate::scene::{ArrowHitbox, Point};
use crate::theme::ColourRole;
use lightcone_log_import::{ClockKind, Execution};
use lightcone_trace::hints::{Hue, Stroke};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// The pattern of an arrow that the log does not prove.
const UNCERTAIN_DASH: (f32, f32) = (5.0, 4.0);
/// An arrow with one logged end is this many steps long, and stops this share of a lane's distance short of the other.
const OPEN_LENGTH_STEPS: f32 = 0.8;
const OPEN_GAP_LANES: f32 = 0.3;
const LABEL_WIDTH_MAX_PX: f32 = 160.0;
const REPLY_ENDINGS: [&str; 4] = ["_ok", "reply", "response", "resp"];

/// A message of which only one end is an event.
pub(super) struct OpenArrow<'a> {
    pub(super) event: u32,
    pub(super) is_send: bool,
    other_host: u32,
    kind: &'a str,
    /// Whether it is known not to have arrived.
    is_lost: bool,
}

pub(super) fn open_arrows(execution: &Execution) -> impl Iterator<Item = OpenArrow<'_>> {
    let lost = execution.lost.iter().map(|&(event, other_host)| OpenArrow {
        event,
        is_send: true,
        other_host,
        kind: execution.message_kind(event),
        is_lost: true,
    });
    let one_sided = execution.inferred.iter().filter_map(|message| {
        let (event, is_send, other_host) = match (message.send, message.receive) {
            (Some(send), None) => (send, true, message.to),
            (None, Some(receive)) => (receive, false, message.from),
            _ => return None,
        };
        Some(OpenArrow { event, is_send, other_host, kind: &message.kind, is_lost: false })
    });
    lost.chain(one_sided)
}

/// Gives each kind of message a colour, in the order of their first use. A reply shares the colour of its request.
pub(super) fn kind_hues(execution: &Execution) -> BTreeMap<String, Hue> {
    let sends = execution.messages.iter().chain(&execution.lost).map(|(send, _)| execution.message_kind(*send));
    let kinds = execution.inferred.iter().map(|message| message.kind.as_str()).chain(sends);
    let mut hues = BTreeMap::new();
    for kind in kinds.filter(|kind| !kind.is_empty()) {
        let next = if kind == "error" { Hue::Red } else { Hue::of_kind(hues.len()) };
        hues.entry(request_kind(kind).0).or_insert(next);
    }
    hues
}

/// The lower-case kind without an ending that marks a reply, and whether it had one.
fn request_kind(kind: &str) -> (String, bool) {
    let kind = kind.to_lowercase();
    match REPLY_ENDINGS.iter().find_map(|ending| kind.strip_suffix(ending)) {
        Some(request) => (request.trim_end().into(), true),
        None => (kind, false),
    }
}

impl LogGeometry {
    /// The arrows that touch these steps and the visible lanes.
    pub(super) fn arrow_lines(
        &self,
        execution: &Execution,
        screen: &ScreenGeometry<'_, '_>,
        steps: RangeInclusive<u32>,
    ) -> Vec<ArrowLine> {
        let is_in_view = |from: u32, to: u32| self.step(from) <= *steps.end() && self.step(to) >= *steps.start();
        let mut lines: Vec<ArrowLine> = if execution.clocks == ClockKind::Inferred {
            let pairs =
                execution.inferred.iter().filter_map(|message| Some((message.send?, message.receive?, &message.kind)));
            let visible = pairs.filter(|&(from, to, _)| is_in_view(from, to));
            visible.map(|(from, to, kind)| self.arrow_line(execution, screen, (from, to), false, kind)).collect()
        } else {
            let visible = self.arrows.iter().filter(|&&(from, to, _)| is_in_view(from, to));
            visible
                .map(|&(from, to, exact)| {
                    self.arrow_line(execution, screen, (from, to), exact, execution.message_kind(from))
                })
                .collect()
        };
        let open = open_arrows(execution).filter(|open| is_in_view(open.event, open.event));
        lines.extend(open.map(|open| self.open_arrow_line(execution, screen, &open)));
        lines.retain(|line| {
            let ArrowHitbox { from, to, .. } = line.hitbox;
            from.1.max(to.1) >= screen.clip.y && from.1.min(to.1) <= screen.clip.y + screen.clip.h
        });
        // Arrows share a label only if they follow each other in the list.
        if !self.kind_hues.is_empty() {
            lines.sort_by(|a, b| a.hitbox.from.0.total_cmp(&b.hitbox.from.0));
        }
        lines.iter_mut().zip(0..).for_each(|(line, number)| line.hitbox.message = number);
        lines
    }

    /// A solid arrow in the colour of its kind, with that as its label.
    fn plain_line(&self, origin: u32, end: Option<u32>, [from, to]: [Point; 2], kind: &str) -> ArrowLine {
        let (request, is_reply) = request_kind(kind);
        // A reply has the colour of its request, and needs no label of its own.
        let label =
            (!kind.is_empty() && !is_reply).then(|| truncate_to_width(kind, LABEL_FONT, true, LABEL_WIDTH_MAX_PX));
        ArrowLine {
            hitbox: ArrowHitbox { message: 0, copy: 1, origin, end, from, to, in_flight: false, link: false },
            end: ArrowEnd::Head(MARK_RADIUS + 0.8),
            ink: self.kind_hues.get(&request).map_or(ColourRole::Text, |hue| ColourRole::ink(*hue)),
            stroke: if is_reply { Stroke::Faint } else { Stroke::Strong },
            alpha: 1.0,
            dash: None,
            is_heavy: false,
            wordings: label.into_iter().collect(),
        }
    }

    /// The arrow between two events. It is dashed if it is inferred, or starts at the event before a missing send.
    fn arrow_line(
        &self,
        execution: &Execution,
        screen: &ScreenGeometry<'_, '_>,
        (origin, end): (u32, u32),
        is_exact: bool,
        kind: &str,
    ) -> ArrowLine {
        let ends = [origin, end].map(|event| screen.event_position(self, execution, event));
        let line = self.plain_line(origin, Some(end), ends, kind);
        let (sent, received) = (screen.event_style(execution, origin), screen.event_style(execution, end));
        let is_backwards = screen.viewport.cut.is_some_and(|cut| cut.is_backwards(self, execution, origin, end));
        let (ink, alpha) = match screen.viewport.chosen[0] {
            _ if is_backwards => (ColourRole::Bad, 1.0),
            Some(selected) if selected == origin => received,
            Some(selected) if selected == end || sent == received => sent,
            Some(_) => (ColourRole::Text, CONCURRENT_ALPHA),
            None => (line.ink, 1.0),
        };
        ArrowLine { ink, alpha, dash: (!is_exact).then_some(UNCERTAIN_DASH), is_heavy: is_backwards, ..line }
    }

    /// An arrow between an event and a point just short of another lane, since no event there is known to belong to it.
    fn open_arrow_line(
        &self,
        execution: &Execution,
        screen: &ScreenGeometry<'_, '_>,
        open: &OpenArrow<'_>,
    ) -> ArrowLine {
        let (at, lane_y) = (screen.event_position(self, execution, open.event), screen.lanes[open.other_host as usize]);
        let gap = (OPEN_GAP_LANES * screen.viewport.lane_px).min((lane_y - at.1).abs() / 2.0).copysign(lane_y - at.1);
        let length = OPEN_LENGTH_STEPS * screen.viewport.step_px;
        let ends = if open.is_send { [at, (at.0 + length, lane_y - gap)] } else { [(at.0 - length, lane_y - gap), at] };
        let line = self.plain_line(open.event, (!open.is_send).then_some(open.event), ends, open.kind);
        let end = match (open.is_lost, open.is_send) {
            (true, _) => ArrowEnd::Lost,
            (_, true) => ArrowEnd::Head(0.0),
            _ => line.end,
        };
        let (ink, alpha) =
            screen.viewport.chosen[0].map_or((line.ink, 1.0), |_| screen.event_style(execution, open.event));
        ArrowLine { end, ink, alpha, dash: Some(UNCERTAIN_DASH), ..line }
    }
}
