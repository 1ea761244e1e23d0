//! The full history of a run, and the rendering of records as labels and JSON.

use lightcone_base::json::{JsonObject, JsonValue, Payload, list, quote};
use lightcone_base::shared_vec::LargeSharedVec;
use lightcone_protocol::erased::{DynProtocol, RecordsView};
use lightcone_spec::{Meaning, Value};
use lightcone_trace::{
    Action, Detail, DropReason, LAYER_LINK, LinkEvent, MessageId, NONE, NodeId, NoteId, Record,
    RecordId, RecordKind, Refusal, RequestAction, Trace, Violation, drop_reason,
};
use std::collections::BTreeMap;
use std::iter;

/// The trace with its details, messages and notes.
#[derive(Clone)]
pub(crate) struct RecordStore {
    pub(crate) trace: Trace,
    pub(crate) details: LargeSharedVec<Detail>,
    pub(crate) machine: Box<dyn DynProtocol>,
    /// The operations of unanswered requests whose records were discarded.
    open_requests: BTreeMap<RecordId, &'static str>,
    /// The number of records that have been searched for open requests.
    scanned_count: RecordId,
}

/// A record in words, and its `data` in an exported trace.
pub(crate) struct RecordDescription {
    pub(crate) label: String,
    pub(crate) data_json: String,
}

impl RecordDescription {
    /// Whether one of the lab's `key_fields` has `key`. Where a lab declares none, as a program
    /// does, the label and any value count.
    pub(crate) fn mentions_key(&self, key: &str, key_fields: &[&str]) -> bool {
        let data = JsonValue::parse(&self.data_json);
        (key_fields.is_empty() && self.label == key)
            || data.is_ok_and(|data| has_key(&data, key, key_fields, false))
    }
}

/// `holds_keys` says whether the value is that of a field for keys.
fn has_key(value: &JsonValue<'_>, key: &str, key_fields: &[&str], holds_keys: bool) -> bool {
    if value.is_string() {
        return holds_keys && value.string().is_ok_and(|text| text == key);
    }
    let Ok(mut object) = value.object() else {
        let items = value.list().unwrap_or_default();
        return items
            .iter()
            .any(|item| has_key(item, key, key_fields, holds_keys));
    };
    object.keys().iter().any(|name| {
        // Only a declared field is known to be a map, and not a record with fields of its own.
        let is_entry = holds_keys && !key_fields.is_empty() && name == key;
        let is_for_keys = key_fields.is_empty() || key_fields.contains(&name.as_str());
        let field = object.take(name);
        is_entry || field.is_some_and(|field| has_key(&field, key, key_fields, is_for_keys))
    })
}

impl RecordStore {
    pub(crate) fn new(machine: Box<dyn DynProtocol>) -> RecordStore {
        RecordStore {
            trace: Trace::new(machine.names().len()),
            details: LargeSharedVec::default(),
            machine,
            open_requests: BTreeMap::new(),
            scanned_count: 0,
        }
    }

    /// Saves requests still open at `before`, since their records will be discarded.
    pub(crate) fn save_open_requests(&mut self, before: RecordId) {
        // Records are discarded in blocks, so some earlier ones remain, but without their details.
        let first = std::mem::replace(&mut self.scanned_count, before);
        for id in first..before {
            let record = self.trace.record(id);
            match record.kind {
                RecordKind::Request if let Some(name) = self.operation_name(id) => {
                    self.open_requests.insert(id, name);
                }
                RecordKind::Reply => {
                    self.open_requests.remove(&record.cause);
                }
                _ => {}
            }
        }
    }

    /// The name of a request's operation.
    fn operation_name(&self, request: RecordId) -> Option<&'static str> {
        if let Some(name) = self.open_requests.get(&request) {
            return Some(name);
        }
        match self.detail(self.trace.record(request))? {
            Detail::Request(action, _) if let Action::Request(request) = &**action => {
                Some(request.operation.name)
            }
            _ => None,
        }
    }

    pub(crate) fn node_name(&self, node: NodeId) -> &str {
        &self.machine.names()[usize::from(node)]
    }

    pub(crate) fn note(&self, record: &Record) -> Option<NoteId> {
        self.detail(record)?.note()
    }

    pub(crate) fn detail(&self, record: &Record) -> Option<&Detail> {
        Detail::for_record(&self.details, record)
    }

    pub(crate) fn records(&self) -> RecordsView<'_> {
        RecordsView {
            trace: &self.trace,
            details: &self.details,
        }
    }

    pub(crate) fn violation(&self, record: &Record) -> Option<&Violation> {
        match self.detail(record)? {
            Detail::Violation(violation) => Some(violation),
            _ => None,
        }
    }

    /// The action that a record refers to.
    pub(crate) fn action(&self, record: &Record) -> Option<&Action> {
        match self.detail(record)? {
            Detail::Act(action) | Detail::Request(action, _) => Some(action),
            Detail::Refused(refusal) => Some(&refusal.act),
            _ => None,
        }
    }

    pub(crate) fn message_label(&self, id: MessageId) -> String {
        self.machine.describe_message(id, &mut JsonObject::new())
    }

    fn display_name(&self, node: NodeId) -> &str {
        &self.machine.display_names()[usize::from(node)]
    }

    /// The label of [`RecordStore::describe`], with the user's names.
    pub(crate) fn display_label(&self, record: &Record) -> String {
        if let Some(label) = self
            .note(record)
            .and_then(|note| self.machine.display_note_label(record.kind, note))
        {
            return label;
        }
        let names = self.machine.display_names();
        let label_message = |id| self.machine.display_message_label(id);
        match (record.kind, self.detail(record)) {
            (RecordKind::Send, _) => {
                self.send_label(record, names, label_message(record.message), &label_message)
            }
            (RecordKind::Receive, _) => label_message(record.message),
            (RecordKind::Drop, _) => drop_label(record, &label_message),
            (RecordKind::Link, _) => self.link_label(record, names, &mut JsonObject::new()),
            (_, Some(Detail::Request(action, _))) if let Action::Request(request) = &**action => {
                self.display_request(request).label(names)
            }
            (_, Some(Detail::Act(action))) => self.action_label(action, names, &label_message),
            (_, Some(Detail::Refused(refusal))) => {
                format!("refused: {}", self.display_reason(refusal))
            }
            _ => self.describe_without_note(record, &mut JsonObject::new()),
        }
    }

    /// A request whose lists of processes have display names. It is good only for labels.
    pub(crate) fn display_request(&self, request: &RequestAction) -> RequestAction {
        let mut shown = request.clone();
        let ids = self.machine.names();
        let names = self.machine.display_names();
        let rename = |item: &JsonValue<'_>| {
            let id = item.string().ok()?;
            Some(quote(&names[ids.iter().position(|known| *known == id)?]))
        };
        let lists = request
            .operation
            .args
            .iter()
            .filter(|param| param.meaning == Some(Meaning::ProcessList));
        for arg in lists.map(|param| param.name) {
            if let Some(Value::Json(given)) = request.args.explicit_value(arg)
                && ids != names
                && let Ok(items) = JsonValue::parse(given.json()).and_then(|doc| doc.list())
                && let Some(renamed) = items.iter().map(rename).collect::<Option<Vec<String>>>()
                && let Ok(payload) = Payload::from_json(&list(renamed))
            {
                shown.args.set(arg, Value::Json(payload));
            }
        }
        shown
    }

    /// The reason is hashed, so it is stored with an id. The simulator names a process only as its
    /// subject.
    pub(crate) fn display_reason(&self, Refusal { reason, .. }: &Refusal) -> String {
        let rename = |(node, id): (NodeId, &String)| {
            let predicate = reason.strip_prefix(id)?;
            let is_subject = [" is ", " has ", " crashed "]
                .iter()
                .any(|verb| predicate.starts_with(verb));
            is_subject.then(|| format!("{}{predicate}", self.display_name(node)))
        };
        (0..)
            .zip(self.machine.names())
            .find_map(rename)
            .unwrap_or_else(|| reason.clone())
    }

    /// The label of a message, with the user's text in quotes.
    pub(crate) fn quoted_message_label(&self, id: MessageId) -> String {
        self.machine.quoted_message_label(id)
    }

    /// The label of a record, with the user's text in quotes.
    pub(crate) fn quoted_label(&self, record: &Record) -> String {
        let note_label = |note| self.machine.quoted_note_label(record.kind, note);
        let names = self.machine.display_names();
        let label_message = |id| self.quoted_message_label(id);
        self.note(record)
            .and_then(note_label)
            .unwrap_or_else(|| match record.kind {
                RecordKind::Send => {
                    self.send_label(record, names, label_message(record.message), &label_message)
                }
                RecordKind::Receive => label_message(record.message),
                RecordKind::Drop
                    if let Some(message) = record.message_id()
                        && record.code & LAYER_LINK == 0 =>
                {
                    describe_loss(record, &label_message(message))
                }
                RecordKind::Drop => drop_label(record, &label_message),
                RecordKind::Act if let Some(action) = self.action(record) => {
                    self.action_label(action, names, &label_message)
                }
                RecordKind::Request if let Some(Action::Request(request)) = self.action(record) => {
                    self.display_request(request).plain_label(names)
                }
                _ => self.display_label(record),
            })
    }

    pub(crate) fn describe(&self, record: &Record) -> RecordDescription {
        let mut data = JsonObject::new();
        RecordDescription {
            label: self.describe_into(record, &mut data),
            data_json: data.end(),
        }
    }

    pub(crate) fn label(&self, record: &Record) -> String {
        self.describe_into(record, &mut JsonObject::unread())
    }

    fn describe_into(&self, record: &Record, data: &mut JsonObject) -> String {
        let label = self.describe_without_note(record, data);
        self.note(record)
            .and_then(|note| self.machine.describe_note(record.kind, note, data))
            .unwrap_or(label)
    }

    fn describe_without_note(&self, record: &Record, data: &mut JsonObject) -> String {
        match record.kind {
            RecordKind::Send => self.send_label(
                record,
                self.machine.names(),
                self.machine.describe_message(record.message, data),
                &|id| self.message_label(id),
            ),
            RecordKind::Receive => {
                let label = self.machine.describe_message(record.message, data);
                let due_us = self.trace.message(record.message).due_us;
                if record.count > 1 {
                    data.int("copy", record.count);
                } else if due_us != record.at_us {
                    data.int("due_us", due_us);
                }
                label
            }
            RecordKind::Reply => {
                data.int("request", record.cause);
                if let Some(operation) = self.operation_name(record.cause) {
                    data.text("op", operation);
                }
                record.kind.name().into()
            }
            RecordKind::Link => self.link_label(record, self.machine.names(), data),
            RecordKind::Drop => {
                data.text("reason", drop_reason(record).name());
                if record.code & LAYER_LINK != 0 {
                    data.text("layer", "link");
                } else {
                    let message = self.trace.message(record.message);
                    data.text("from", self.node_name(message.from))
                        .text("to", self.node_name(message.to));
                    if record.count > 1 {
                        data.int("copy", record.count);
                    }
                }
                drop_label(record, &|id| self.message_label(id))
            }
            _ => self.detail_label(record, data),
        }
    }

    fn link_label(&self, record: &Record, names: &[String], data: &mut JsonObject) -> String {
        let Some(Detail::Link(note)) = self.detail(record) else {
            return "link".into();
        };
        let peer = &names[usize::from(note.peer)];
        let (event, label) = match note.event {
            LinkEvent::Resent => ("resent", format!("resends frame {} to {peer}", note.n)),
            LinkEvent::Duplicate => (
                "duplicate",
                format!("duplicate frame {} from {peer}", note.n),
            ),
            LinkEvent::Early => (
                "early",
                format!("buffers early frame {} from {peer}", note.n),
            ),
            LinkEvent::Ack => (
                "ack",
                format!("acknowledges frames up to {} from {peer}", note.n),
            ),
            LinkEvent::Acked => ("acked", format!("{peer} has all frames up to {}", note.n)),
        };
        data.text("event", event)
            .text("peer", peer)
            .int("n", note.n);
        if note.message != NONE {
            data.int("message", note.message);
        }
        label
    }

    /// `label` is that of the first message, and `label_message` gives the others.
    fn send_label(
        &self,
        record: &Record,
        names: &[String],
        label: String,
        label_message: &dyn Fn(MessageId) -> String,
    ) -> String {
        let ids = record.sent_messages();
        let to: Vec<&str> = ids
            .clone()
            .map(|id| &*names[usize::from(self.trace.message(id).to)])
            .collect();
        let others: Vec<String> = ids.skip(1).map(label_message).collect();
        if others.iter().any(|other| *other != label) {
            // The event sends different messages, so label each one.
            let labels = iter::once(&label).chain(&others);
            return labels
                .zip(to)
                .map(|(label, to)| format!("{label} to {to}"))
                .collect::<Vec<_>>()
                .join(", ");
        }
        if to.len() > 4 && to.len() + 1 == self.trace.width() {
            return format!("{label} to all");
        }
        format!("{label} to {}", to.join(", "))
    }

    /// Describes an action, using `label_message` for messages that exist.
    fn action_label(
        &self,
        action: &Action,
        names: &[String],
        label_message: &dyn Fn(MessageId) -> String,
    ) -> String {
        let label_message = |id| {
            if id < self.trace.message_count() {
                label_message(id)
            } else {
                id.to_string()
            }
        };
        action.label_with(names, &label_message)
    }

    fn detail_label(&self, record: &Record, data: &mut JsonObject) -> String {
        match self.detail(record) {
            Some(Detail::Request(action, _)) if let Action::Request(request) = &**action => {
                request.write_data(self.machine.names(), data);
                request.label(self.machine.names())
            }
            Some(Detail::Timer(timer, _)) => {
                data.text("timer", self.machine.timer_name(*timer));
                if record.code == 1 {
                    data.bool("forced", true);
                }
                timeout_label(self.machine.timer_name(*timer))
            }
            Some(Detail::Act(action)) => {
                data.raw("act", &action.json(self.machine.names()));
                self.action_label(action, self.machine.names(), &|id| self.message_label(id))
            }
            Some(Detail::Refused(refusal)) => {
                let Refusal {
                    act: action,
                    reason,
                } = &**refusal;
                data.raw("act", &action.json(self.machine.names()))
                    .text("reason", &refusal.stable_reason());
                format!("refused: {reason}")
            }
            Some(Detail::Violation(violation)) => {
                let Violation {
                    rule,
                    explain,
                    events,
                } = &**violation;
                data.text("rule", rule).text("explain", explain);
                data.list("events", events.iter().map(u32::to_string));
                format!("{rule} violated")
            }
            Some(Detail::Note(_) | Detail::Link(_) | Detail::Request(..)) | None => {
                record.kind.name().into()
            }
        }
    }

    /// A record as one line of the trace format.
    pub(crate) fn json_line(&self, id: RecordId) -> String {
        let record = self.trace.record(id);
        let RecordDescription {
            label,
            data_json: data,
        } = self.describe(record);
        let mut o = JsonObject::new();
        o.int("id", id).int("at_us", record.at_us);
        o.raw(
            "node",
            &if record.node_id().is_none() {
                "null".into()
            } else {
                quote(self.node_name(record.node))
            },
        );
        o.text("kind", record.kind.name());
        if matches!(record.kind, RecordKind::Receive | RecordKind::Drop)
            && record.message_id().is_some()
        {
            let message = self.trace.message(record.message);
            o.int("message", record.message);
            o.text(
                "peer",
                self.node_name(if record.kind == RecordKind::Receive {
                    message.from
                } else {
                    message.to
                }),
            );
        }
        if let Some(cause_id) = record.cause_id() {
            o.int("cause", cause_id);
        }
        if let Some(vector) = self.trace.vector(record) {
            let mut components = JsonObject::new();
            for (name, value) in self.machine.names().iter().zip(&vector) {
                components.int(name, *value);
            }
            o.int("lamport", record.lamport)
                .raw("vector", &components.end());
        }
        o.text("label", &label).raw("data", &data);
        if record.kind == RecordKind::Send {
            let ids = record.sent_messages();
            o.raw("messages", &list(ids.map(|id| self.message_json(id))));
        }
        o.end()
    }

    pub(crate) fn describe_message(&self, id: MessageId) -> RecordDescription {
        let mut data = JsonObject::new();
        let label = self.machine.describe_message(id, &mut data);
        RecordDescription {
            label,
            data_json: data.end(),
        }
    }

    fn message_json(&self, id: MessageId) -> String {
        let RecordDescription { label, data_json } = self.describe_message(id);
        let mut o = JsonObject::new();
        o.int("id", id)
            .text("to", self.node_name(self.trace.message(id).to))
            .text("label", &label)
            .raw("data", &data_json);
        o.end()
    }
}

const fn drop_reason_text(reason: DropReason) -> &'static str {
    match reason {
        DropReason::Loss => "the link is unreliable",
        DropReason::Partition => "blocked by a partition",
        DropReason::Crashed => "its receiver was down",
        DropReason::Act => "dropped on purpose",
    }
}

pub(crate) fn timeout_label(timer: &str) -> String {
    format!("{timer} timeout")
}

/// Without the quotes, "ok, counter 5 lost" would read like a lost update.
fn describe_loss(record: &Record, label: &str) -> String {
    let (open, close) = if label.starts_with('"') && label.ends_with('"') {
        ("", "")
    } else {
        ("“", "”")
    };
    format!(
        "the message {open}{label}{close} is lost: {}",
        drop_reason_text(drop_reason(record))
    )
}

fn drop_label(record: &Record, label_message: &dyn Fn(MessageId) -> String) -> String {
    let subject = match record.message {
        NONE => "a link acknowledgement".into(),
        id if record.code & LAYER_LINK != 0 => format!("a frame carrying {}", label_message(id)),
        id => label_message(id),
    };
    format!("{subject} lost: {}", drop_reason_text(drop_reason(record)))
}
