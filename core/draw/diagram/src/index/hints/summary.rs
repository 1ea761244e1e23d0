//! Applies a lab's [`SummaryHint`]s, and notices when a round trip or a retry must not be folded.

use super::HintTable;
use crate::index::folding::{REDIRECTS, RETRIES};
use crate::index::plumbing::Plumbing;
use crate::index::retries::Retries;
use lightcone_engine::Run;
use lightcone_protocol::SummaryHint;
use lightcone_trace::frame::Status;
use lightcone_trace::{MessageId, RecordId, RecordKind, Trace};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// What a summary may fold or shorten.
#[derive(Clone, Debug, Default)]
pub(crate) struct SummaryTable {
    pub(crate) plumbing: Plumbing,
    plumbing_names: BTreeSet<&'static str>,
    /// The messages that the latest record has marked as plumbing.
    pub(crate) newly_marked: Vec<MessageId>,
    pub(crate) retries: Retries,
    /// The name of the round, for each message of a preliminary one.
    pub(crate) preliminaries: BTreeMap<MessageId, &'static str>,
    /// The text that each letter stands for.
    pub(crate) letters: BTreeMap<String, String>,
    /// The first chip that each short chip has stood for.
    chips: BTreeMap<String, String>,
    /// The short chips that have stood for several.
    pub(crate) ambiguous_chips: Arc<BTreeSet<String>>,
}

impl SummaryTable {
    /// What the run has folded so far, on whatever lanes.
    pub(crate) fn names(&self) -> impl Iterator<Item = &'static str> {
        let retries = (!self.retries.by_attempt.is_empty()).then_some(RETRIES);
        self.plumbing_names.iter().copied().chain(retries)
    }
}

impl HintTable {
    /// Call this once a record's other hints have been applied.
    pub(super) fn add_summary_hints(&mut self, run: &Run, id: RecordId, hints: Vec<SummaryHint>) {
        let trace = run.trace();
        let record = trace.record(id);
        for hint in hints {
            self.apply_summary_hint(trace, id, hint);
        }

        for message in record.sent_messages() {
            self.summary.retries.add_reply(trace, message);
            self.summary.plumbing.note_send(message);
            let receiver = usize::from(trace.message(message).to);
            let trip = self.summary.plumbing.trip_of(message);
            if trip.is_some_and(|trip| trip.stays || self.processes[receiver].status != Status::Up)
            {
                self.keep_round_trip(message);
                self.reveal(message);
            }
        }

        match (record.kind, record.message_id()) {
            (RecordKind::Receive, Some(message)) => {
                self.summary.plumbing.note_end(message);
                if self.is_overtaken_redirect(trace, id) {
                    self.keep_round_trip(message);
                }
            }
            (RecordKind::Drop, Some(message)) => {
                self.summary.plumbing.note_end(message);
                self.keep_round_trip(message);
            }
            (RecordKind::Pause, _) => {
                for message in self.summary.plumbing.in_transit_to(trace, record.node) {
                    self.keep_round_trip(message);
                }
            }
            _ => {}
        }
    }

    fn apply_summary_hint(&mut self, trace: &Trace, id: RecordId, hint: SummaryHint) {
        let table = &mut self.summary;
        match hint {
            SummaryHint::Plumbing {
                message,
                first,
                name,
                request,
            } => {
                if let Some(request) = request {
                    table.plumbing.by_request.insert(request, first);
                }
                table.plumbing.add(trace, message, first, name);
                table.plumbing_names.insert(name);
                table.newly_marked.push(message);
            }
            SummaryHint::Redirect { redirect, request } => {
                for message in [redirect, request] {
                    let trip = table.plumbing.add(trace, message, redirect, REDIRECTS);
                    trip.is_redirect = true;
                }
            }
            SummaryHint::Attempt {
                message,
                stream,
                request,
            } => table.retries.add_attempt(trace, message, stream, request),
            SummaryHint::Preliminary { message, name } => {
                table.preliminaries.insert(message, name);
            }
            SummaryHint::ShortChip(short) => self.add_short_chip(id, short),
            SummaryHint::Letter { letter, text } => {
                table.letters.insert(letter, text);
            }
            _ => {}
        }
    }

    fn add_short_chip(&mut self, id: RecordId, short: String) {
        let hints = self.records.entry(id).or_default();
        let Some((chip, _)) = &hints.chip else { return };
        let table = &mut self.summary;
        let first = table.chips.entry(short.clone());
        if first.or_insert_with(|| chip.clone()) != chip {
            Arc::make_mut(&mut table.ambiguous_chips).insert(short.clone());
        }
        hints.short_chip = Some(short);
    }

    /// Whether a receive ends a redirect, during which another client's request has reached the
    /// right server at once. Without the redirect, the two would seem to be served out of order.
    fn is_overtaken_redirect(&self, trace: &Trace, receive: RecordId) -> bool {
        let plumbing = &self.summary.plumbing;
        let record = trace.record(receive);
        let trip = plumbing.trip_of(record.message);
        let Some(trip) = trip.filter(|trip| trip.is_redirect && trip.messages[0] != record.message)
        else {
            return false;
        };

        let is_server = |node| {
            self.run
                .groups
                .iter()
                .any(|group| group.members.contains(&node))
        };
        let start = trace.message(trip.messages[0]).send;
        (start..receive).map(|id| trace.record(id)).any(|other| {
            other.kind == RecordKind::Receive
                && other.node == record.node
                && !is_server(trace.message(other.message).from)
                && !self.is_hidden(other.message)
                && plumbing.trip_of(other.message).is_none()
        })
    }

    /// Lets a message's round trip stay, with all its messages.
    fn keep_round_trip(&mut self, message: MessageId) {
        for member in self.summary.plumbing.keep(message) {
            self.reveal(member);
        }
    }

    /// Keeps the retries and the round trips that a visible record depends on. `causes` are the
    /// receives that have led to it, latest first.
    pub(crate) fn keep_causes(&mut self, trace: &Trace, effect: RecordId, causes: &[RecordId]) {
        // A further message of a round trip or a retry is no effect of it.
        let sent = || {
            let all = trace.record(effect).sent_messages();
            all.filter(|&message| !self.is_hidden(message))
        };
        let SummaryTable {
            plumbing, retries, ..
        } = &self.summary;
        let own_retry = common(sent().map(|message| retries.first_of(message)));
        let mut passed_trip = common(sent().map(|message| plumbing.first_of(message)));

        for &receive in causes {
            let message = trace.record(receive).message;
            if self.summary.retries.first_of(message) != own_retry {
                self.summary.retries.keep(message);
            }
            // What follows the return of a round trip also follows its start, on the same lane.
            let trip = self.summary.plumbing.first_of(message);
            if self.summary.plumbing.returns(trace, message) {
                passed_trip = trip;
            } else if trip != passed_trip {
                self.keep_round_trip(message);
            }
        }
    }
}

/// The value of all items, if they agree.
fn common(mut items: impl Iterator<Item = Option<MessageId>>) -> Option<MessageId> {
    let first = items.next()?;
    if items.all(|item| item == first) {
        first
    } else {
        None
    }
}
