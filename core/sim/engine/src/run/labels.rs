//! Labels, explanations and data of a run's records and messages.

use super::Run;
use lightcone_protocol::{MarkedRequests, MessageFacts, ReplyStatus};
use lightcone_spec::Sample;
use lightcone_trace::frame::Ballot;
use lightcone_trace::{Action, Detail, MessageId, NodeId, Record, RecordId, RecordKind};

const FORCED_TIMER_REASON: &str =
    "An action makes this timer expire now. The process reacts as if its time had run out.";

impl Run {
    pub fn label(&self, id: RecordId) -> String {
        self.store.label(self.store.trace.record(id))
    }

    /// `data` of a record, as JSON.
    pub fn data(&self, id: RecordId) -> String {
        self.store.describe(self.store.trace.record(id)).data_json
    }

    /// The name of the timer in a `timeout` record.
    pub fn timer_of(&self, record: &Record) -> Option<&'static str> {
        match self.store.detail(record)? {
            Detail::Timer(timer, _) => Some(self.store.machine.timer_name(*timer)),
            _ => None,
        }
    }

    /// Whether a record is the expiry of a timer that is no timeout, such as the end of a disk
    /// write.
    pub fn is_plain_timer(&self, record: &Record) -> bool {
        let Some(Detail::Timer(timer, _)) = self.store.detail(record) else {
            return false;
        };
        let name = self.store.machine.timer_name(*timer);
        let timer = self.scenario.lab.spec().timer(name);
        timer.is_some_and(|timer| !timer.is_timeout)
    }

    /// The protocol's clock before and after a record, for display.
    pub fn protocol_clock(&self, id: RecordId) -> Option<(Vec<u32>, Vec<u32>)> {
        self.own_clock(id)
            .or_else(|| self.store.machine.clock_from_past(self.store.records(), id))
    }

    /// The clock before and after a record, if its note has both. The answers of guides and
    /// exercises depend on it.
    pub fn own_clock(&self, id: RecordId) -> Option<(Vec<u32>, Vec<u32>)> {
        let note = self.store.note(self.store.trace.record(id))?;
        self.store
            .machine
            .note_facts(note)
            .own_clock
            .map(|(before, after)| (before.to_vec(), after.to_vec()))
    }

    /// A process's Lamport clock before its first event.
    pub fn initial_lamport(&self, node: NodeId) -> u32 {
        crate::sim::initial_lamport(&*self.store.machine, node)
    }

    /// The observer's vector stamp of a record, offset by the initial values of the lab's clocks.
    pub fn observer_clock(&self, id: RecordId) -> Option<Vec<u32>> {
        let record = self.store.trace.record(id);
        let stamp = self.store.trace.vector(record)?;
        Some(self.store.machine.observed(record.node, stamp))
    }

    /// An explanation of a record, and a literature reference. Timeouts fall back to the timer's
    /// description.
    pub fn rule_for_event(&self, id: RecordId) -> Option<(String, &'static str)> {
        let record = self.store.trace.record(id);
        let note = self.store.note(record);
        note.and_then(|note| self.store.machine.why(record.kind, record.node, note))
            .or_else(|| {
                let name = self.timer_of(record)?;
                let timer = self
                    .scenario()
                    .lab
                    .spec()
                    .timers
                    .iter()
                    .find(|timer| timer.name == name)?;
                let is_forced = record.kind == RecordKind::Timeout && record.code == 1;
                let text = if is_forced {
                    FORCED_TIMER_REASON
                } else {
                    timer.why
                };
                Some((text.into(), timer.source))
            })
    }

    pub(crate) fn reply_status(&self, reply: &Record) -> ReplyStatus {
        let note = self.store.note(reply);
        note.map_or(ReplyStatus::Succeeded, |note| {
            self.store.machine.reply_status(note)
        })
    }

    pub(crate) fn request_marks(&self, record: &Record) -> &[(MarkedRequests, ReplyStatus)] {
        let note = self.store.note(record);
        note.map_or(&[], |note| {
            self.store.machine.note_facts(note).request_marks
        })
    }

    /// The line of the program that produced a record.
    pub fn source_line(&self, id: RecordId) -> Option<u32> {
        self.store
            .machine
            .note_facts(self.store.note(self.store.trace.record(id))?)
            .source_line
    }

    /// The lab's short name for a notable record.
    pub fn milestone(&self, record: &Record) -> Option<&'static str> {
        self.store
            .machine
            .note_facts(self.store.note(record)?)
            .milestone
    }

    /// Explanations of a record, each with the record it belongs to and a literature reference.
    ///
    /// The first is the record's own, or else that of the input that caused it. A receive also gets
    /// the sender's side: that of the send (only if the receiver has none) or, if the send has
    /// none, that of the sender's input.
    pub fn reasons(&self, id: RecordId) -> Vec<(RecordId, String, &'static str)> {
        let record = self.store.trace.record(id);
        let reason = |event: RecordId| {
            self.rule_for_event(event)
                .map(|(text, source)| (event, text, source))
        };
        let input_reason = |event: RecordId| reason(self.own_input(event)?);
        let action_reason = || Some((id, crate::story::explain_action(self, id)?, ""));
        let local_reason = reason(id)
            .or_else(|| input_reason(id))
            .or_else(action_reason);

        let mut reasons = Vec::from_iter(local_reason);
        if record.kind == RecordKind::Receive
            && let Some(send) = record.cause_id()
        {
            match reason(send) {
                // The explanation of a send is generic and adds nothing to the receiver's.
                Some(_) if !reasons.is_empty() => {}
                Some(send_reason) => reasons.push(send_reason),
                None => reasons.extend(input_reason(send)),
            }
        }
        reasons
    }

    /// The cause of a record, if that is on the same process.
    fn own_input(&self, id: RecordId) -> Option<RecordId> {
        let record = self.store.trace.record(id);
        let cause = record.cause_id()?;
        (self.store.trace.record(cause).node == record.node).then_some(cause)
    }

    /// Whether the lab names `key` in a record or in a message that the record sends.
    pub fn mentions_key(&self, id: RecordId, key: &str) -> bool {
        let record = self.store.trace.record(id);
        let fields = self.scenario().lab.script_profile().key_fields;
        if self.store.describe(record).mentions_key(key, fields) {
            return true;
        }
        let mut messages = record.sent_messages();
        messages.any(|message| {
            self.store
                .describe_message(message)
                .mentions_key(key, fields)
        })
    }

    /// The application message of a send, receive or deliver record: origin and sequence number.
    pub fn application_message(&self, id: RecordId) -> Option<(u16, u64)> {
        let record = self.store.trace.record(id);
        match record.kind {
            RecordKind::Send | RecordKind::Receive => {
                self.store.machine.message_facts(record.message).item
            }
            RecordKind::Deliver => {
                self.store
                    .machine
                    .note_facts(self.store.note(record)?)
                    .delivered_item
            }
            _ => None,
        }
    }

    /// Whether a receive discards its application message.
    pub fn discards_item(&self, record: &Record) -> bool {
        self.store
            .note(record)
            .is_some_and(|note| self.store.machine.note_facts(note).discards_item)
    }

    /// A record's samples for the lab's series. Ask in the order of the trace: going back reads all
    /// earlier records again.
    pub fn samples(&self, id: RecordId) -> Vec<Sample> {
        self.store.machine.metered_samples(self.store.records(), id)
    }

    /// All samples up to the cursor with their times, oldest first.
    pub fn timed_samples(&self) -> Vec<(u64, Sample)> {
        let trace = self.trace();
        let now_us = self.now_us();
        let end = self.position().min(trace.len());
        let (samples, open) = self
            .store
            .machine
            .replay_meter(self.store.records(), end, now_us);
        let timed = samples
            .into_iter()
            .map(|(id, sample)| (trace.record(id).at_us, sample));
        timed.chain(open.map(|sample| (now_us, sample))).collect()
    }

    /// The action that an action, request or refusal record refers to.
    pub fn action_of(&self, id: RecordId) -> Option<&Action> {
        self.store.action(self.store.trace.record(id))
    }

    pub fn role(&self, node: NodeId) -> &'static str {
        self.store.machine.roles()[usize::from(node)]
    }

    /// A record as a line of the trace format.
    pub fn json_line(&self, id: RecordId) -> String {
        self.store.json_line(id)
    }

    pub fn message_label(&self, id: MessageId) -> String {
        self.store.message_label(id)
    }

    /// Like [`Run::message_label`], for use in a sentence: text that the user typed is in quotes.
    pub fn quoted_message_label(&self, id: MessageId) -> String {
        self.store.quoted_message_label(id)
    }

    /// Like [`Run::label`], for use in a sentence: message texts that the user typed are in quotes.
    pub fn quoted_label(&self, id: RecordId) -> String {
        self.store.quoted_label(self.trace().record(id))
    }

    /// The message's kind, in one word.
    pub fn message_kind(&self, id: MessageId) -> &'static str {
        self.store.machine.message_facts(id).kind
    }

    /// The message's name in scripts, such as `RequestVote`.
    pub fn message_name(&self, id: MessageId) -> &'static str {
        let facts = self.message_facts(id);
        facts.name.unwrap_or(facts.kind)
    }

    pub fn message_facts(&self, id: MessageId) -> MessageFacts {
        self.store.machine.message_facts(id)
    }

    /// The user's texts in a message, with the most telling one first.
    pub fn message_payloads(&self, id: MessageId) -> Vec<String> {
        self.store.machine.message_payloads(id)
    }

    /// The message's role in an election, if any.
    pub fn ballot(&self, id: MessageId) -> Option<Ballot> {
        self.store.machine.message_facts(id).ballot
    }

    /// The peer of a `link` record.
    pub fn link_peer(&self, id: RecordId) -> Option<NodeId> {
        match self.store.detail(self.trace().record(id))? {
            Detail::Link(note) => Some(note.peer),
            _ => None,
        }
    }

    /// XXH64 of the whole trace, including discarded records.
    pub fn hash(&self) -> u64 {
        let mut hash = self.discarded_hash.clone();
        hash.hash_records_until(&self.store, self.store.trace.len());
        hash.digest()
    }
}
