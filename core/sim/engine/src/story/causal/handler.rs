//! The clauses of one handler: the program's own sentences, or else one for each fact.

use crate::Run;
use lightcone_base::format::{capitalised, identifier_to_words, shorten};
use lightcone_protocol::episodes::{Clause, loss_reason, short_list};
use lightcone_trace::{Action, MessageId, NodeId, RecordId, RecordKind};
use std::ops::{Range, RangeInclusive};

const LABEL_CHARS_MAX: usize = 40;
const HEADING_CHARS_MAX: usize = 18;
/// What is said at one record must fit into a step, along with the words for its input.
const INPUT_WORDS_MAX: usize = 33;

pub(super) fn quote(label: &str) -> String {
    let without_json = label.replace(['{', '}', '"'], "");
    let plain = without_json
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ");
    let text = if plain.is_empty() {
        label.trim()
    } else {
        &plain
    };
    format!("“{}”", shorten(text, LABEL_CHARS_MAX))
}

pub(super) fn request_label(run: &Run, id: RecordId) -> String {
    match run.action_of(id) {
        Some(Action::Request(request)) if !run.is_program() => quote(
            &run.store
                .display_request(request)
                .plain_label(run.display_names()),
        ),
        _ => quote(&run.display_label(id)),
    }
}

pub(super) fn operation(run: &Run, request: RecordId) -> &'static str {
    match run.action_of(request) {
        Some(Action::Request(request)) => request.operation.name,
        _ => "",
    }
}

pub(super) fn name(run: &Run, node: NodeId) -> &str {
    &run.display_names()[usize::from(node)]
}

/// An input and its effects.
#[derive(Clone)]
pub(super) struct Handler {
    pub(super) input: RecordId,
    pub(super) last: RecordId,
    /// Its changes, as positions in the trace's bands.
    pub(super) bands: Range<usize>,
    /// The messages that it sends, other than routine ones.
    pub(super) sent: Vec<MessageId>,
    /// Whether its message has arrived before.
    pub(super) is_duplicate: bool,
}

impl Handler {
    pub(super) fn records(&self) -> RangeInclusive<RecordId> {
        self.input..=self.last
    }

    pub(super) fn process<'a>(&self, run: &'a Run) -> &'a str {
        name(run, run.trace().record(self.input).node)
    }

    fn sentences<'a>(&self, run: &'a Run) -> &'a [String] {
        run.narration(self.input)
            .map_or(&[], |narration| &narration.sentences)
    }

    /// What follows the process's name, if the handler says one sentence that begins with it.
    pub(super) fn predicate<'a>(&self, run: &'a Run) -> Option<&'a str> {
        match self.sentences(run) {
            [sentence] if !self.is_duplicate => self.without_subject(run, sentence),
            _ => None,
        }
    }

    fn without_subject<'a>(&self, run: &Run, sentence: &'a str) -> Option<&'a str> {
        let (subject, predicate) = sentence.split_once(' ')?;
        let node = run.trace().record(self.input).node;
        (subject == run.names()[usize::from(node)]).then_some(predicate)
    }

    /// Whether it changes what a reader sees on the lane.
    pub(super) fn has_outcome(&self, run: &Run) -> bool {
        let trace = run.trace();
        let is_narrated = run.narration(self.input).is_some();
        let is_narrated_start = is_narrated && trace.record(self.input).kind == RecordKind::Boot;
        let is_outcome = |id| match trace.record(id).kind {
            RecordKind::Deliver | RecordKind::Reply => true,
            _ => !is_narrated && self.is_note(run, id),
        };
        let changes_state = !self.bands.is_empty() && !is_narrated_start;
        changes_state || self.records().any(is_outcome)
    }

    /// Whether it only starts its process in the same state as the first one.
    pub(super) fn is_plain_start(&self, run: &Run) -> bool {
        let trace = run.trace();
        let is_plain = |id| matches!(trace.record(id).kind, RecordKind::Boot | RecordKind::State);
        let is_usual = |position| trace.bands.at(position).band == trace.bands.at(0).band;
        self.records().all(is_plain)
            && self.bands.clone().all(is_usual)
            && self.sentences(run).is_empty()
    }

    fn is_note(&self, run: &Run, id: RecordId) -> bool {
        match run.trace().record(id).kind {
            // Without bands, a state record's label is all that is known about the state.
            RecordKind::State => self.bands.end == 0 && !run.is_program(),
            kind => kind == RecordKind::Local,
        }
    }

    /// A text that is equal for handlers which repeat each other, given that they have no outcome.
    /// `None` if there is nothing to tell.
    pub(super) fn gist(&self, run: &Run) -> Option<String> {
        if run.trace().record(self.input).kind == RecordKind::Drop {
            return self.input_clause(run).as_ref().map(Clause::text);
        }
        let describe = |&id: &MessageId| {
            let receiver = name(run, run.trace().message(id).to);
            format!("{} to {receiver}", run.display_message_label(id))
        };
        let gist = match run.narration(self.input) {
            Some(narration) => narration.sentences.concat(),
            None => self.sent.iter().map(describe).collect(),
        };
        (!gist.is_empty()).then(|| format!("{}: {gist}", self.process(run)))
    }

    pub(super) fn heading(&self, run: &Run) -> String {
        let record = run.trace().record(self.input);
        let topic = match record.kind {
            RecordKind::Request => operation(run, self.input),
            RecordKind::Timeout => run.timer_of(record).unwrap_or_default(),
            RecordKind::Receive => run.message_kind(record.message),
            RecordKind::Drop => "loss",
            kind @ RecordKind::Restart => kind.name(),
            _ => "start",
        };
        let own = run
            .narration(self.input)
            .and_then(|narration| narration.heading.clone());
        let heading = own.unwrap_or_else(|| identifier_to_words(topic));
        capitalised(&shorten(&heading, HEADING_CHARS_MAX))
    }

    /// The engine tells the input itself if it `is_action`.
    pub(super) fn clauses(&self, run: &Run, is_action: bool) -> Vec<Clause> {
        let sentences = self.sentences(run);
        let mut clauses = Vec::new();
        if !is_action && (sentences.is_empty() || self.is_duplicate) {
            clauses.extend(self.input_clause(run));
        }
        if sentences.is_empty() {
            clauses.extend(self.state_clause(run));
            clauses.extend(self.send_clauses(run));
            clauses.extend(self.records().filter_map(|id| self.output_clause(run, id)));
        }
        clauses.extend(self.own_clauses(run));

        let heading = self.heading(run);
        clauses
            .into_iter()
            .map(|clause| clause.headed(&heading))
            .collect()
    }

    /// The program's sentences cite the last records, one each, so that many can be divided among
    /// steps. Of two in a row that begin with the process's name, the second may say "It".
    fn own_clauses(&self, run: &Run) -> Vec<Clause> {
        let sentences = self.sentences(run);
        let mut clauses = Vec::new();
        let mut was_subject = false;
        let mut word_count = 0;
        for (later_count, sentence) in (0..sentences.len() as RecordId).rev().zip(sentences) {
            let record = self.last.saturating_sub(later_count).max(self.input);
            word_count += sentence.split(' ').count();
            if record == self.input && word_count > INPUT_WORDS_MAX && !clauses.is_empty() {
                clauses.push(Clause::sentence(record, "Further details are left out."));
                was_subject = false;
                continue;
            }

            let mut clause = Clause::sentence(record, run.with_display_names(sentence));
            let predicate = self.without_subject(run, sentence);
            if was_subject && let Some(rest) = predicate {
                clause = clause.briefly(format!("It {}", run.with_display_names(rest)));
            }
            clauses.push(clause);
            was_subject = predicate.is_some();
        }
        clauses.dedup();
        clauses
    }

    fn clause(&self, run: &Run, id: RecordId, verb: &'static str, rest: String) -> Clause {
        Clause::new(id, self.process(run), verb, rest).shared()
    }

    fn input_clause(&self, run: &Run) -> Option<Clause> {
        let id = self.input;
        let trace = run.trace();
        let record = trace.record(id);
        let sender = || name(run, trace.message(record.message).from);
        let kind = || quote(run.message_kind(record.message));
        Some(match record.kind {
            // A program that narrates would have said so if it had done anything.
            RecordKind::Request if id == self.last && run.narration(id).is_some() => {
                let rest = format!("{}, with no visible effect", request_label(run, id));
                Clause::new(id, self.process(run), "call", rest)
            }
            RecordKind::Request => self.clause(run, id, "call", request_label(run, id)),
            RecordKind::Receive => {
                let again = if self.is_duplicate { " again" } else { "" };
                self.clause(
                    run,
                    id,
                    "receive",
                    format!("{} from {}{again}", kind(), sender()),
                )
            }
            RecordKind::Timeout => {
                let label = run.display_label(id);
                let timer = quote(label.strip_suffix(" timeout").or(run.timer_of(record))?);
                Clause::sentence(
                    id,
                    format!("{}'s {timer} timer expires.", self.process(run)),
                )
            }
            RecordKind::Drop => {
                let receiver = name(run, trace.message(record.message).to);
                let copy = if record.count > 1 { "duplicate " } else { "" };
                let message = format!("{}'s {copy}{} to {receiver}", sender(), kind());
                let reason = loss_reason(trace, run.display_names(), record);
                Clause::new(id, message, "be", format!("lost {reason}")).shared()
            }
            _ => return None,
        })
    }

    /// The state in which the handler leaves its process, if that has changed.
    fn state_clause(&self, run: &Run) -> Option<Clause> {
        let bands = &run.trace().bands;
        let change = bands.at(self.bands.clone().next_back()?);

        // If the change ends a band, name the state that the process leaves.
        let changes = (0..self.bands.end).rev().map(|position| bands.at(position));
        let mut own_changes = changes.filter(|other| other.node == change.node);
        let state = own_changes.find_map(|other| other.band)?.text();

        let input_kind = run.trace().record(self.input).kind;
        let (verb, preposition) = if change.band.is_none() {
            ("leave", "")
        } else if matches!(input_kind, RecordKind::Boot | RecordKind::Restart) {
            ("be", "in ")
        } else {
            ("enter", "")
        };
        let rest = format!("{preposition}state {}", quote(&state));
        Some(self.clause(run, change.record, verb, rest))
    }

    /// One clause for each series of messages of the same kind.
    fn send_clauses(&self, run: &Run) -> Vec<Clause> {
        let trace = run.trace();
        let is_same_kind =
            |a: &MessageId, b: &MessageId| run.message_kind(*a) == run.message_kind(*b);

        let mut clauses = Vec::new();
        for alike in self.sent.chunk_by(is_same_kind) {
            let kind = quote(run.message_kind(alike[0]));
            let mut receivers = alike
                .iter()
                .map(|&id| name(run, trace.message(id).to).to_string());
            let rest = format!("{kind} to {}", short_list(&mut receivers));
            let last_send = trace.message(alike[alike.len() - 1]).send;
            clauses.push(self.clause(run, last_send, "send", rest));
        }
        clauses
    }

    fn output_clause(&self, run: &Run, id: RecordId) -> Option<Clause> {
        let record = run.trace().record(id);
        let value = || quote(&run.display_label(id));
        let (verb, rest) = match record.kind {
            RecordKind::Deliver => ("deliver", value()),
            RecordKind::Reply if record.cause == self.input => ("return", value()),
            RecordKind::Reply => (
                "return",
                format!("{} for {}", value(), request_label(run, record.cause)),
            ),
            _ if self.is_note(run, id) => ("report", value()),
            _ => return None,
        };
        Some(self.clause(run, id, verb, rest))
    }
}
