//! Collects the requests, replies, deliveries, message counts, delays and faults that rules can ask
//! for.

use super::assumptions::is_lost_with_sender;
use crate::description::{Description, needs_events};
use crate::protocol::Python;
use crate::protocol::note::NoteContent;
use lightcone_base::json::{JsonObject, millis_text};
use lightcone_base::shared_vec::SharedVec;
use lightcone_protocol::{CheckContext, ProcessView};
use lightcone_python_rpc::{EventHistory, Observations, ObservedEvent, encode};
use lightcone_trace::{Action, DropReason, MessageId, NodeId, Record, RecordKind, drop_reason};
use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;
use xxhash_rust::xxh64::xxh64;

#[derive(Clone, Default)]
pub(crate) struct Observer {
    events: SharedVec<Rc<ObservedEvent>>,
    /// How many of the events the safety rules have seen.
    checked_count: usize,
    delivery_counts: BTreeMap<NodeId, u32>,
    message_counts: BTreeMap<&'static str, u64>,
    longest_delay_us: u64,
    /// `None` until a message has arrived.
    shortest_delay_us: Option<u64>,
    /// When each was sent, if a rule asks for delays.
    in_transit: BTreeMap<MessageId, u64>,
    fault_count: u64,
}

impl Observer {
    pub(crate) fn observe(
        &mut self,
        cx: &CheckContext<'_, Python>,
        processes: &[ProcessView<'_, Python>],
        record: &Record,
    ) {
        let description = cx.ctx.setup.lab.description;
        if record.kind == RecordKind::Send && description.observes("message_count") {
            for message in record.sent_messages() {
                *self
                    .message_counts
                    .entry(cx.history.messages.at(message as usize).kind)
                    .or_default() += 1;
            }
        }
        if description.observes("longest_delay") || description.observes("shortest_delay") {
            self.observe_delays(record, description.has_messages_first);
        }
        if description.observes("faults") && !is_lost_with_sender(cx, processes, record) {
            self.observe_faults(cx, record);
        }
        self.fault_count += u64::from(matches!(
            record.kind,
            RecordKind::Crash | RecordKind::Pause | RecordKind::Drop
        ));
        let Some(note) = cx.history.note(record) else {
            return;
        };
        if !needs_events(description) {
            return;
        }
        let delivery_count = self.delivery_counts.entry(record.node).or_default();
        let (list, value) = match (record.kind, &note.content, &note.request) {
            (RecordKind::Reply, NoteContent::Value(json), _) => ("replies", json.clone()),
            (RecordKind::Deliver, NoteContent::Value(json), _) => {
                *delivery_count += 1;
                ("deliveries", json.clone())
            }
            (_, _, Some(request)) => {
                let mut fields = JsonObject::new();
                fields
                    .text(
                        "process",
                        &cx.ctx.setup.lab.processes[usize::from(record.node)].name,
                    )
                    .text("operation", &request.operation);
                fields
                    .raw("args", &request.args)
                    .raw("time", &millis_text(record.at_us));
                (
                    "requests",
                    fields.int("delivery_count", *delivery_count).end(),
                )
            }
            _ => return,
        };
        let operation = note.request.as_ref().map(|request| &*request.operation);
        self.push_event(list, record.node, operation, value);
    }

    /// Notes the start or end of a fault. A fault of a message belongs to its receiver.
    fn observe_faults(&mut self, cx: &CheckContext<'_, Python>, record: &Record) {
        let message = || cx.history.trace.message(record.message);
        let is_forced = record.code != 0;
        let (node, changes): (_, &[(&str, bool)]) = match record.kind {
            RecordKind::Crash => (record.node, &[("pause", true), ("crash", false)]),
            RecordKind::Restart => (record.node, &[("crash", true)]),
            RecordKind::Pause => (record.node, &[("pause", false)]),
            RecordKind::Resume => (record.node, &[("pause", true)]),
            // A message that is lost with its receiver is no separate fault.
            RecordKind::Drop if drop_reason(record) != DropReason::Crashed => {
                (message().to, &[("loss", false)])
            }
            RecordKind::Timeout if is_forced => (record.node, &[("timeout", false)]),
            _ if let Some(Action::Timer { node, .. }) = cx.history.action(record) => {
                (*node, &[("timeout", false)])
            }
            RecordKind::Receive if record.count > 1 => (message().to, &[("duplication", false)]),
            _ => return,
        };
        for &(kind, is_end) in changes {
            let mut fields = JsonObject::new();
            fields
                .text(
                    "process",
                    &cx.ctx.setup.lab.processes[usize::from(node)].name,
                )
                .raw("time", &millis_text(record.at_us))
                .raw("is_end", &is_end.to_string());
            self.push_event("faults", node, Some(kind), fields.end());
        }
    }

    fn push_event(&mut self, list: &str, node: NodeId, operation: Option<&str>, value: String) {
        let fingerprint = xxh64(
            &encode(&(list, node, operation, &value)),
            self.fingerprint_of_first(self.events.len()),
        );
        self.events.push(Rc::new(ObservedEvent {
            list: list.into(),
            node,
            operation: operation.map(String::from),
            value,
            fingerprint,
        }));
    }

    /// Called once the safety rules and the assumptions have seen the events so far.
    pub(crate) fn mark_checked(&mut self) {
        self.checked_count = self.events.len();
    }

    fn fingerprint_of_first(&self, count: usize) -> u64 {
        let last = count.checked_sub(1);
        last.map_or(0, |position| self.events.at(position).fingerprint)
    }

    fn copy_events(&self, positions: Range<usize>) -> Vec<ObservedEvent> {
        positions
            .map(|position| ObservedEvent::clone(self.events.at(position)))
            .collect()
    }

    /// The events that [`Observer::observations`] leaves out.
    pub(crate) fn earlier_events(&self) -> Vec<ObservedEvent> {
        self.copy_events(0..self.checked_count)
    }

    fn history(&self) -> EventHistory {
        EventHistory {
            earlier_count: self.checked_count as u32,
            earlier_fingerprint: self.fingerprint_of_first(self.checked_count),
            earlier: None,
            new: self.copy_events(self.checked_count..self.events.len()),
        }
    }

    /// A message counts while it is in transit, since a timeout may expire before it arrives.
    fn observe_delays(&mut self, record: &Record, has_messages_first: bool) {
        if let Some((_, sent_us)) = self.in_transit.first_key_value() {
            // If it were due now, it would have come before the timer.
            let is_due_later = has_messages_first && record.kind == RecordKind::Timeout;
            let delay_us = record.at_us - sent_us + u64::from(is_due_later);
            self.longest_delay_us = self.longest_delay_us.max(delay_us);
        }
        match record.kind {
            RecordKind::Send => self
                .in_transit
                .extend(record.sent_messages().map(|id| (id, record.at_us))),
            RecordKind::Receive => {
                if let Some(sent_us) = self.in_transit.remove(&record.message) {
                    let shortest_us = self.shortest_delay_us.get_or_insert(u64::MAX);
                    *shortest_us = (record.at_us - sent_us).min(*shortest_us);
                }
            }
            RecordKind::Drop => {
                self.in_transit.remove(&record.message);
            }
            _ => {}
        }
    }

    pub(crate) fn observations(&self, description: &Description) -> Observations {
        let counts = || {
            self.message_counts
                .iter()
                .map(|(kind, count)| (kind.to_string(), *count))
                .collect()
        };
        Observations {
            events: needs_events(description).then(|| self.history()),
            message_counts: description.observes("message_count").then(counts),
            longest_delay_us: description
                .observes("longest_delay")
                .then_some(self.longest_delay_us),
            shortest_delay_us: description
                .observes("shortest_delay")
                .then(|| self.shortest_delay_us.unwrap_or(u64::MAX)),
            fault_count: description
                .observes("fault_count")
                .then_some(self.fault_count),
        }
    }
}
