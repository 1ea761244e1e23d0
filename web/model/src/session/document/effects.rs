//! Finds the first event that an action in the past causes or prevents, to tell the user about it.

use crate::session::unique_records;
use lightcone_base::format::format_ms;
use lightcone_diagram::index::tooltips::describe_event;
use lightcone_engine::Run;
use lightcone_trace::{
    Action, MessageChange, MessageId, MessageSelector, NodeId, RecordId, RecordKind,
};
use std::ops::Range;

/// Records searched after the action.
pub(super) const EFFECT_RECORDS_MAX: u32 = 20_000;

/// The first effect of an action.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::session) struct FirstEffect {
    pub at_us: u64,
    /// `None` for a prevented event.
    pub record: Option<RecordId>,
    pub description: String,
    /// Whether playback was started only to reach it.
    pub started_playback: bool,
}

impl FirstEffect {
    /// `run` has just taken the actions, whose records begin at `first`.
    pub(in crate::session) fn find(
        run: &Run,
        mut without_action: Run,
        actions: &[Action],
        first: RecordId,
        now_us: u64,
    ) -> Option<FirstEffect> {
        // Simulate both futures at least one typical span ahead, because the effect may come after
        // the scenario's end.
        let span_us = run.scenario().lab.spec().diagram.span_us;
        let until_us = run.scenario().until_us.max(now_us + span_us);
        let mut with_action = run.fork();
        with_action.seek_time(until_us, EFFECT_RECORDS_MAX);
        without_action.seek_time(until_us, EFFECT_RECORDS_MAX);

        let futures = RunPair {
            with_action: &with_action,
            without_action: &without_action,
            action_records: first..run.position(),
        };
        futures.first_effect(actions)
    }
}

/// Two futures from the same record on: with the action and without it.
struct RunPair<'a> {
    with_action: &'a Run,
    without_action: &'a Run,
    action_records: Range<RecordId>,
}

impl RunPair<'_> {
    fn first_effect(&self, actions: &[Action]) -> Option<FirstEffect> {
        match actions.last()? {
            Action::Message {
                which: MessageSelector::Id(id) | MessageSelector::Copy(id, _),
                surgery: change,
            } => self.message_change_effect(*id, *change),
            Action::Request(request) => self
                .request_effect(request.node)
                .or_else(|| self.first_unique_record()),
            _ => self.first_unique_record(),
        }
    }

    /// The arrival that a drop prevents, or the new arrival of a delayed or duplicated message.
    fn message_change_effect(&self, id: MessageId, change: MessageChange) -> Option<FirstEffect> {
        let arrival = |run: &Run, from: RecordId| {
            let trace = run.trace();
            (from..trace.len()).find(|&i| {
                trace.record(i).kind == RecordKind::Receive && trace.record(i).message == id
            })
        };
        let old = arrival(self.without_action, self.action_records.start);
        match change {
            MessageChange::Drop => old.map(|id| self.prevented_event(id)),
            MessageChange::DeliverIn(_) => {
                arrival(self.with_action, self.action_records.end).map(|id| self.caused_event(id))
            }
            MessageChange::Duplicate => {
                let first = arrival(self.with_action, self.action_records.end)?;
                Some(self.caused_event(arrival(self.with_action, first + 1).unwrap_or(first)))
            }
        }
    }

    /// The arrival or loss of the request's first message, or its reply.
    fn request_effect(&self, node: NodeId) -> Option<FirstEffect> {
        let trace = self.with_action.trace();
        let requested_us = trace.record(self.action_records.start).at_us;
        let is_from_request = |id: MessageId| {
            let message = trace.message(id);
            message.from == node
                && message.sent_us == requested_us
                && message.send >= self.action_records.start
        };

        let found = (self.action_records.end..trace.len()).find(|&id| {
            let record = trace.record(id);
            match record.kind {
                RecordKind::Receive | RecordKind::Drop => {
                    record.message < trace.message_count() && is_from_request(record.message)
                }
                RecordKind::Reply => record.node == node,
                _ => false,
            }
        });
        found.map(|id| self.caused_event(id))
    }

    /// The first record that only one of the futures has.
    fn first_unique_record(&self) -> Option<FirstEffect> {
        let from = self.action_records.start;
        let is_noticeable = |run: &Run, id: RecordId| {
            !matches!(
                run.trace().record(id).kind,
                RecordKind::Persist | RecordKind::Boot | RecordKind::Link
            )
        };

        let caused = unique_records(self.with_action, self.without_action, from)
            .find(|&id| id >= self.action_records.end && is_noticeable(self.with_action, id));
        let prevented = unique_records(self.without_action, self.with_action, from)
            .find(|&id| is_noticeable(self.without_action, id));

        let caused = caused.map(|id| self.caused_event(id));
        let prevented = prevented.map(|id| self.prevented_event(id));
        match (caused, prevented) {
            (Some(caused), Some(prevented)) if prevented.at_us < caused.at_us => Some(prevented),
            (caused, prevented) => caused.or(prevented),
        }
    }

    fn caused_event(&self, id: RecordId) -> FirstEffect {
        let event = describe_event(self.with_action, id);
        let at_us = self.with_action.trace().record(id).at_us;
        let description = format!("Result at {}: {event}.", format_ms(at_us));
        FirstEffect {
            at_us,
            record: Some(id),
            description,
            started_playback: false,
        }
    }

    fn prevented_event(&self, id: RecordId) -> FirstEffect {
        let record = self.without_action.trace().record(id);
        let event = match record.kind {
            RecordKind::Timeout => {
                format!(
                    "{}'s {}",
                    self.without_action.display_names()[usize::from(record.node)],
                    self.without_action.screen_label(id)
                )
            }
            _ => describe_event(self.without_action, id),
        };
        let at_us = record.at_us;
        let description = format!("No longer happens: {event} at {}.", format_ms(at_us));
        FirstEffect {
            at_us,
            record: None,
            description,
            started_playback: false,
        }
    }
}
