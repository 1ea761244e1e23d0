//! Collects the requests, replies, deliveries, message counts, delays and faults that rules can ask
//! for.

use crate::description::{Description, needs_events};
use crate::protocol::Python;
use crate::protocol::note::NoteContent;
use lightcone_base::json::{JsonObject, millis_text};
use lightcone_protocol::CheckContext;
use lightcone_python_rpc::{Observations, ObservedEvent};
use lightcone_trace::{MessageId, NodeId, Record, RecordKind};
use std::collections::BTreeMap;
use std::rc::Rc;

#[derive(Clone, Default)]
pub(crate) struct Observer {
    /// Shared with the snapshots until it grows.
    events: Rc<Vec<ObservedEvent>>,
    delivery_counts: BTreeMap<NodeId, u32>,
    message_counts: BTreeMap<&'static str, u64>,
    longest_delay_us: u64,
    /// When each was sent, if a rule asks for delays.
    in_transit: BTreeMap<MessageId, u64>,
    fault_count: u64,
}

impl Observer {
    pub(crate) fn observe(&mut self, cx: &CheckContext<'_, Python>, record: &Record) {
        let description = cx.ctx.setup.lab.description;
        if record.kind == RecordKind::Send && description.observes("message_count") {
            for message in record.sent_messages() {
                *self
                    .message_counts
                    .entry(cx.history.messages.at(message as usize).kind)
                    .or_default() += 1;
            }
        }
        if description.observes("longest_delay") {
            self.observe_delays(record);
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
        Rc::make_mut(&mut self.events).push(ObservedEvent {
            list: list.into(),
            node: record.node,
            value,
        });
    }

    /// A message counts while it is in transit, since a timeout may expire before it arrives.
    fn observe_delays(&mut self, record: &Record) {
        if let Some((_, sent_us)) = self.in_transit.first_key_value() {
            self.longest_delay_us = self.longest_delay_us.max(record.at_us - sent_us);
        }
        match record.kind {
            RecordKind::Send => self
                .in_transit
                .extend(record.sent_messages().map(|id| (id, record.at_us))),
            RecordKind::Receive | RecordKind::Drop => {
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
            events: needs_events(description).then(|| self.events.to_vec()),
            message_counts: description.observes("message_count").then(counts),
            longest_delay_us: description
                .observes("longest_delay")
                .then_some(self.longest_delay_us),
            fault_count: description
                .observes("fault_count")
                .then_some(self.fault_count),
        }
    }
}
