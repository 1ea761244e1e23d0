//! Groups facts into clauses such as `P2 and P3 deliver “x”`, and clauses into sentences.

use super::Fact;
use crate::Run;
use lightcone_base::format::{capitalised, shorten};
use lightcone_protocol::episodes::{count_in_words, join_with_and, loss_reason};
use lightcone_trace::{Action, NodeId, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};

const LABEL_CHARS_MAX: usize = 40;
/// Longer lists of processes or values are counted.
pub(super) const LISTED_MAX: usize = 4;

pub(super) fn quote(label: &str) -> String {
    let plain = label.replace(['{', '}', '"'], "");
    let plain = plain.split_whitespace().collect::<Vec<_>>().join(" ");
    format!(
        "“{}”",
        shorten(
            if plain.is_empty() {
                label.trim()
            } else {
                &plain
            },
            LABEL_CHARS_MAX
        )
    )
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

/// Names processes. `is_subject` capitalises a count, but never a name.
pub(super) fn list_names(run: &Run, nodes: &BTreeSet<NodeId>, is_subject: bool) -> String {
    let count = match nodes.len() {
        count if count > 2 && count == run.names().len() => "all".into(),
        count if count > LISTED_MAX => count_in_words(count, "", "processes"),
        _ => {
            return join_with_and(
                nodes
                    .iter()
                    .map(|&node| &run.display_names()[usize::from(node)]),
            );
        }
    };
    if is_subject {
        capitalised(&count)
    } else {
        count
    }
}

/// A verb for one subject and for several.
pub(super) type Verb = [&'static str; 2];

const START: Verb = ["starts in state", "start in state"];
const SEND: Verb = ["sends", "send"];

pub(super) const DELIVER: Verb = ["delivers", "deliver"];

/// A process becomes “leader”, but not “balance 90”.
fn verb_for_entering(state: &str) -> Verb {
    if state.len() > 2 && state.chars().all(char::is_alphabetic) {
        ["becomes", "become"]
    } else {
        ["changes to", "change to"]
    }
}

pub(super) struct Clause {
    subjects: BTreeSet<NodeId>,
    verb: Verb,
    object: String,
    receivers: BTreeSet<NodeId>,
}

pub(super) struct Clauses<'a> {
    run: &'a Run,
    list: Vec<Clause>,
}

impl<'a> Clauses<'a> {
    pub(super) fn new(run: &'a Run) -> Clauses<'a> {
        Clauses {
            run,
            list: Vec::new(),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.list.len()
    }

    /// Adds a process to an equal clause, unless that comes before its own last clause or the last
    /// message to it.
    pub(super) fn add(&mut self, node: NodeId, verb: Verb, object: String) -> &mut Clause {
        let own = self
            .list
            .iter()
            .rposition(|clause| clause.subjects.contains(&node));
        let cause = self
            .list
            .iter()
            .rposition(|clause| verb != START && clause.receivers.contains(&node));
        let start = match own {
            // Further messages of a kind only add their receivers.
            Some(own) if verb == SEND => own,
            _ => own.max(cause).map_or(0, |last| last + 1),
        };
        let equal = (start..self.len())
            .find(|&i| self.list[i].verb == verb && self.list[i].object == object);
        let position = equal.unwrap_or(self.len());
        if equal.is_none() {
            self.list.push(Clause {
                subjects: BTreeSet::new(),
                verb,
                object,
                receivers: BTreeSet::new(),
            });
        }
        self.list[position].subjects.insert(node);
        &mut self.list[position]
    }

    /// `request` is one that the text has named already.
    pub(super) fn add_fact(&mut self, fact: Fact, request: Option<RecordId>) {
        let (run, trace) = (self.run, self.run.trace());
        let (id, verb, object) = match fact {
            Fact::Sent(id) => {
                let message = trace.message(id);
                self.add(message.from, SEND, quote(run.message_kind(id)))
                    .receivers
                    .insert(message.to);
                return;
            }
            Fact::State(position) => {
                let change = trace.bands.at(position);
                let mut changes = (0..=position).rev().map(|earlier| trace.bands.at(earlier));
                let state = changes
                    .find_map(|other| other.band.filter(|_| other.node == change.node))
                    .unwrap_or_default()
                    .text();
                let verb = match trace.record(change.record).kind {
                    _ if change.band.is_none() => ["leaves state", "leave state"],
                    RecordKind::Boot | RecordKind::Restart => START,
                    _ => verb_for_entering(&state),
                };
                (change.record, verb, quote(&state))
            }
            Fact::Delivered(id) => (id, DELIVER, quote(&run.display_label(id))),
            Fact::Noted(id) => (id, ["reports", "report"], quote(&run.display_label(id))),
            Fact::Replied(id) => {
                let answered = Some(trace.record(id).cause).filter(|cause| Some(*cause) != request);
                let answered = answered.map(|cause| format!(" for {}", request_label(run, cause)));
                (
                    id,
                    ["returns", "return"],
                    quote(&run.display_label(id)) + &answered.unwrap_or_default(),
                )
            }
            Fact::Lost(_) | Fact::SentToPaused(_) => return,
        };
        self.add(trace.record(id).node, verb, object);
    }

    /// Says what each process delivers, in its order, or how much.
    pub(super) fn add_deliveries(
        &mut self,
        verb: Verb,
        deliveries: impl Iterator<Item = RecordId>,
    ) {
        let mut by_process: BTreeMap<NodeId, Vec<RecordId>> = BTreeMap::new();
        deliveries.for_each(|id| {
            by_process
                .entry(self.run.trace().record(id).node)
                .or_default()
                .push(id)
        });
        for (node, ids) in by_process {
            let object = if ids.len() > LISTED_MAX {
                count_in_words(ids.len(), "", "values")
            } else {
                ids.iter()
                    .map(|&id| quote(&self.run.display_label(id)))
                    .collect::<Vec<_>>()
                    .join(", then ")
            };
            self.add(node, verb, object);
        }
    }

    /// One sentence without its full stop for each run of clauses with the same subjects.
    pub(super) fn sentences(&self) -> Vec<String> {
        let predicate = |clause: &Clause| {
            let text = format!(
                "{} {}",
                clause.verb[usize::from(clause.subjects.len() > 1)],
                clause.object
            );
            // With several on both sides, not every sender need have sent to every receiver.
            if clause.receivers.len().min(clause.subjects.len()) != 1 {
                return text;
            }
            let is_broadcast = clause.receivers.len() > 2
                && clause.receivers.len() + 1 == self.run.names().len()
                && clause.receivers.is_disjoint(&clause.subjects);
            let receivers = if is_broadcast {
                "the others".into()
            } else {
                list_names(self.run, &clause.receivers, false)
            };
            format!("{text} to {receivers}")
        };
        let sentence = |clauses: &[Clause]| {
            format!(
                "{} {}",
                list_names(self.run, &clauses[0].subjects, true),
                join_with_and(clauses.iter().map(predicate))
            )
        };
        self.list
            .chunk_by(|a, b| a.subjects == b.subjects)
            .map(sentence)
            .collect()
    }
}

/// A sentence for each reason why messages are lost or held up.
pub(super) fn describe_losses(run: &Run, facts: &[Fact]) -> Vec<String> {
    let (trace, name) = (run.trace(), |node: NodeId| {
        &run.display_names()[usize::from(node)]
    });
    let mut by_reason: BTreeMap<_, (Fact, Vec<_>)> = BTreeMap::new();
    for &fact in facts {
        let (reason, message) = match fact {
            Fact::Lost(id) => (Some(trace.record(id).code), trace.record(id).message),
            Fact::SentToPaused(message) => (None, message),
            _ => continue,
        };
        by_reason
            .entry((reason, trace.message(message).to))
            .or_insert((fact, Vec::new()))
            .1
            .push(message);
    }
    let mut by_text: BTreeMap<String, Vec<_>> = BTreeMap::new();
    for ((_, to), (fact, messages)) in by_reason {
        let text = match fact {
            Fact::Lost(id) => format!(
                "lost {}",
                loss_reason(trace, run.display_names(), trace.record(id))
            ),
            _ => format!("held up because {} is paused", name(to)),
        };
        by_text.entry(text).or_default().extend(messages);
    }
    let describe = |(reason, messages): (String, Vec<_>)| {
        let kind = run.message_kind(messages[0]);
        let receivers = list_names(
            run,
            &messages.iter().map(|&id| trace.message(id).to).collect(),
            false,
        );
        if let [only] = messages[..] {
            let same_kind = facts
                .iter()
                .filter(|fact| matches!(fact, Fact::Sent(id) if run.message_kind(*id) == kind));
            if same_kind.eq([&Fact::Sent(only)]) {
                return format!("The {} to {receivers} is {reason}", quote(kind));
            }
            return format!(
                "{}'s {} to {receivers} is {reason}",
                name(trace.message(only).from),
                quote(kind)
            );
        }
        let is_uniform = messages.iter().all(|&id| run.message_kind(id) == kind);
        let noun = if is_uniform {
            format!("{} messages", quote(kind))
        } else {
            "messages".into()
        };
        format!(
            "{} to {receivers} are {reason}",
            capitalised(&count_in_words(messages.len(), "", &noun))
        )
    };
    by_text.into_iter().map(describe).collect()
}
