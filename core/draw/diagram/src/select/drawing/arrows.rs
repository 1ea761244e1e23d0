//! Finds the arrows of a drawing: which messages and frames have ended, and on which lanes.

use super::{Drawing, EarlyArrival, Transmission};
use crate::index::causes::trigger_of;
use crate::index::message_kinds::LINK_LAYER;
use crate::index::{Arrow, arrow_ending_at};
use lightcone_base::sort::set_of;
use lightcone_trace::hints::{BandShape, Hue, MessageHint, Stroke};
use lightcone_trace::{DropReason, MessageId, NONE, NodeId, RecordId, RecordKind, drop_reason};
use std::rc::Rc;

impl Drawing<'_> {
    fn arrows_in_range(&self) -> Vec<Arrow> {
        // Search up to the records on either side of the range, so that arrows which only pass
        // through are found too.
        let from_us = self.time_before().map_or(0, |us| us + 1);
        let to_us = self
            .time_of(self.records.end)
            .map_or(u64::MAX, |us| us.saturating_sub(1));
        let from_us = from_us.min(self.time_of(self.records.start).unwrap_or(u64::MAX));

        let Some(candidates) = self.candidates else {
            return self.index.arrows_between(from_us, to_us).copied().collect();
        };

        // Only a candidate, an addition or a record of the tail can end an arrow. An arrow may end
        // after the range, as long as it was sent in time.
        let is_other = |id: &RecordId| candidates.binary_search(id).is_err();
        let later = &candidates[candidates.partition_point(|id| *id < self.records.start)..];
        let known = later
            .iter()
            .copied()
            .take_while(|id| *id < self.trace.len());
        let mut others = set_of(self.additions.iter().copied());
        if let Some(tail_us) = self.tail_start_us() {
            others.extend(self.trace.first_at(tail_us)..self.trace.len());
        }
        known
            .chain(others.into_iter().filter(is_other))
            .filter_map(|id| arrow_ending_at(self.trace, id, self.trace.record(id)))
            .filter(|(sent_us, _)| *sent_us <= to_us)
            .map(|(_, arrow)| arrow)
            .collect()
    }

    pub(super) fn select_arrows(&mut self) {
        let index = self.index;
        let frame_hint = Rc::new(MessageHint::new(Hue::Grey).saying(&[]).faint());
        let bufferings = self.plan.map(|plan| &plan.bufferings);
        for arrow in self.arrows_in_range() {
            if index.excludes(arrow.origin) || index.excludes(arrow.end) {
                continue;
            }

            let hint = if arrow.link {
                self.shows_frame(arrow).then_some(&frame_hint)
            } else if self.shows_message(arrow.message) {
                index.hints.message(arrow.message)
            } else {
                None
            };
            let Some(hint) = hint else { continue };
            let Some(lanes) = self.lanes_of(arrow) else {
                continue;
            };

            let hint = if hint.stroke == Stroke::Faint && self.value_on(arrow.message).is_some() {
                Rc::new(MessageHint {
                    stroke: Stroke::Strong,
                    ..MessageHint::clone(hint)
                })
            } else if self.ends_minor_arrow(arrow.end) {
                Rc::new(MessageHint::clone(hint).faint())
            } else {
                Rc::clone(hint)
            };
            let start = self.start_of(arrow);
            let end = self.trace.record(arrow.end);
            let arrival = match bufferings.and_then(|all| all.get(&(arrow.origin, end.node))) {
                Some(&id) if end.kind != RecordKind::Drop && (start..arrow.end).contains(&id) => {
                    Some(EarlyArrival::Buffered(id))
                }
                _ => self
                    .partition_passed_by(arrow, start)
                    .map(EarlyArrival::BeforePartition),
            };
            self.arrows.push(Transmission {
                arrow,
                start,
                arrival,
                lanes,
                hint,
            });
        }
    }

    /// Whether a link-layer frame is drawn. Pinned frames and evidence always are.
    fn shows_frame(&self, arrow: Arrow) -> bool {
        self.is_evidence(arrow.message, arrow.origin)
            || self.is_pinned(arrow.end)
            || self.is_shown_event(arrow.origin)
            || !self.selection.hidden.contains(&LINK_LAYER)
    }

    /// Whether an arrow explains something. Retransmissions do not, since there can be any number
    /// of them.
    pub(crate) fn is_evidence(&self, message: MessageId, origin: RecordId) -> bool {
        self.pointer.evidence.contains(&message) && self.trace.message(message).send == origin
    }

    pub(crate) fn is_delayed(&self, message: MessageId, copy: u16) -> bool {
        self.index.delayed().contains(&(message, copy))
    }

    /// Why a message is lost. `None` if it is received.
    pub(crate) fn loss_of(&self, drawn: &Transmission) -> Option<DropReason> {
        let end = self.trace.record(drawn.arrow.end);
        (end.kind == RecordKind::Drop).then(|| drop_reason(end))
    }

    /// Whether a send reacts to a message.
    pub(crate) fn is_reaction(&self, send: RecordId) -> bool {
        trigger_of(self.trace, send).is_some()
    }

    /// Whether a request reaches a bus during another's transaction, whose box does not describe it.
    pub(crate) fn ends_in_foreign_box(&self, drawn: &Transmission) -> bool {
        let end = drawn.arrow.end;
        let starts = self.bands_among(drawn.lanes[1], &(end..end + 1));
        let Some(start) = starts.first().filter(|start| start.record < end) else {
            return false;
        };
        (start.band.as_deref()).is_some_and(|band| band.shape == BandShape::Solid)
            && !drawn.arrow.link
            && !self.answers_receiver(drawn, start.record)
    }

    /// Whether a message answers one that its receiver has sent `since` a record. A request that
    /// follows the end of the last transaction does not.
    fn answers_receiver(&self, drawn: &Transmission, since: RecordId) -> bool {
        let trigger = trigger_of(self.trace, drawn.arrow.origin);
        let question = trigger.map(|id| self.trace.message(self.trace.record(id).message));
        let receiver = self.trace.record(drawn.arrow.end).node;
        question.is_some_and(|question| question.from == receiver && question.send >= since)
    }

    fn receiver_of(&self, arrow: Arrow) -> Option<NodeId> {
        if arrow.message == NONE {
            return self.run.link_peer(arrow.origin);
        }
        if arrow.link
            && let Some(node) = self.trace.record(arrow.end).node_id()
        {
            return Some(node);
        }
        Some(self.trace.message(arrow.message).to)
    }

    /// The lanes on which an arrow starts and ends. `None` if either process has no lane.
    fn lanes_of(&self, arrow: Arrow) -> Option<[usize; 2]> {
        let from = self.lanes.of_node(self.trace.record(arrow.origin).node)?;
        let to = self.lanes.of_node(self.receiver_of(arrow)?)?;

        // An end with a mark goes to that mark's track, which need not be the lane's first.
        let track = |id, lane| self.mark_of(id).map_or(lane, |mark| self.marks[mark].lane);
        Some([track(arrow.origin, from), track(arrow.end, to)])
    }

    /// See [`Transmission::start`].
    fn start_of(&self, arrow: Arrow) -> RecordId {
        if !self.selection.folded || self.pointer.cut.is_some() {
            return arrow.origin;
        }
        let retransmission = self.index.retransmissions.of_arrival(arrow.end);
        retransmission.unwrap_or(arrow.origin)
    }
}
