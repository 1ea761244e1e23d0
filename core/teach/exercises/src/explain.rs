//! Says why an answer is wrong, and why the correct one is right.

use super::given_events::multicast_names;
use super::questions::{end_of_step, join_with_and};
use super::{Event, Exercise, Question, is_inside_cut, normalise_answer, split_event_id};
use lightcone_base::format::pluralize;
use lightcone_engine::Run;
use lightcone_spec::ExerciseKind;
use lightcone_trace::{NodeId, RecordId, RecordKind};
use std::collections::{BTreeMap, VecDeque};

impl Exercise {
    /// Explains the mistake in a wrong answer. For an empty answer, explains the correct one.
    pub fn explain(&self, question: &Question, answer: &str) -> String {
        let answer = normalise_answer(answer, self.kind);
        match self.kind {
            ExerciseKind::Clocks => self.explain_clock(question, &answer),
            ExerciseKind::Order => self.explain_order(question, &answer),
            ExerciseKind::Relation => {
                let a = &question.about[0];
                let b = &question.about[1];
                self.explain_happened_before(a, b)
                    .or_else(|| self.explain_happened_before(b, a))
                    .unwrap_or_else(|| {
                        format!(
                            "No path along lanes and arrows leads from {a} to {b} or back, so \
                             they are concurrent. Being further left is not enough."
                        )
                    })
            }
            ExerciseKind::Cut => self.explain_cut(question, &answer),
            ExerciseKind::HoldBack => self.explain_hold_back_answer(question, &answer),
            ExerciseKind::States if self.is_turn_based() => self.explain_access(question),
            ExerciseKind::States => question.reason.clone(),
        }
    }

    /// A shortest causal path between two events.
    fn causal_path<'a>(&'a self, from: &'a str, to: &str) -> Option<Vec<&'a str>> {
        let mut paths = VecDeque::from([vec![from]]);
        let mut visited = vec![from];
        while let Some(path) = paths.pop_front() {
            let last = path[path.len() - 1];
            if last == to {
                return Some(path);
            }
            let later = self.lanes.iter().flat_map(|lane| {
                lane.events
                    .iter()
                    .map(|e| &e.id)
                    .skip_while(|id| *id != last)
            });
            let receipts = self
                .messages
                .iter()
                .filter(|message| message.sent == last)
                .flat_map(|m| &m.received);
            for next in later.chain(receipts).map(String::as_str) {
                if !visited.contains(&next) {
                    visited.push(next);
                    paths.push_back([&path[..], &[next]].concat());
                }
            }
        }
        None
    }

    fn explain_happened_before(&self, a: &str, b: &str) -> Option<String> {
        Some(format!(
            "{a} happened before {b}: follow the path {}.",
            self.causal_path(a, b)?.join(" → ")
        ))
    }

    /// What every correct order of `events` must satisfy, without what follows by transitivity.
    pub(super) fn order_constraints(&self, events: &[String]) -> Vec<String> {
        let before = |a: &String, b: &String| a != b && self.causal_path(a, b).is_some();
        let pairs = events
            .iter()
            .flat_map(|a| events.iter().map(move |b| (a, b)));
        let direct = pairs
            .filter(|(a, b)| before(a, b) && !events.iter().any(|c| before(a, c) && before(c, b)));
        direct.map(|(a, b)| format!("{a} before {b}")).collect()
    }

    fn explain_clock(&self, question: &Question, answer: &[String]) -> String {
        let correct = normalise_answer(&question.accept[0], self.kind);
        if !answer.is_empty() && answer.len() != correct.len() {
            let names: Vec<String> = self.lanes.iter().map(|lane| lane.process.clone()).collect();
            return format!(
                "The clock needs one number each for {}.",
                join_with_and(&names)
            );
        }

        let mut reasons = Vec::new();
        for (i, component) in correct.iter().enumerate() {
            if answer.get(i) != Some(component) {
                let count = component.parse().unwrap_or(0);
                reasons.push(explain_component(
                    &question.about[0],
                    &self.lanes[i].process,
                    count,
                ));
            }
        }
        reasons.join(" ")
    }

    fn explain_order(&self, question: &Question, answer: &[String]) -> String {
        let subjects = &question.about;
        let position =
            |event: &String| answer.iter().position(|word| *word == event.to_lowercase());
        let is_permutation = answer.len() == subjects.len()
            && subjects.iter().all(|event| position(event).is_some());
        if !answer.is_empty() && !is_permutation {
            return format!("List each of {} exactly once.", join_with_and(subjects));
        }
        let pairs = subjects
            .iter()
            .flat_map(|a| subjects.iter().map(move |b| (a, b)));
        let mistake = pairs
            .filter(|(a, b)| position(a) > position(b))
            .find_map(|(a, b)| self.explain_happened_before(a, b));
        mistake.unwrap_or_else(|| {
            format!(
                "The order must have {}.",
                join_with_and(self.order_constraints(subjects))
            )
        })
    }

    fn explain_cut(&self, question: &Question, answer: &[String]) -> String {
        let cut = &question.about;
        let accept = &question.accept;
        let gives_verdict = answer
            .iter()
            .any(|word| word == "inconsistent" || word == "no");
        if gives_verdict && accept[0] != "consistent" {
            return "The cut is inconsistent. Answer with just the name of a message that makes \
                    it so."
                .into();
        }
        let named = |id: &String| self.messages.iter().find(|message| message.id == *id);
        let wrong = answer.iter().filter(|word| !accept.contains(word));
        let Some(message) = wrong.chain(accept).find_map(named) else {
            return "Every message received inside the cut is also sent inside it, so the cut is \
                    consistent."
                .into();
        };
        let id = &message.id;
        let send = &message.sent;
        let receipt = message.received.iter().find(|id| is_inside_cut(id, cut));
        match (is_inside_cut(send, cut), receipt) {
            (false, Some(receipt)) => {
                format!(
                    "{id} is received inside the cut, at {receipt}, but sent outside it, at \
                     {send}."
                )
            }
            (true, None) => {
                format!(
                    "{id} is sent inside the cut and not received inside it. A consistent cut \
                     allows that."
                )
            }
            (true, Some(_)) => {
                format!("{id} is both sent and received inside the cut, so it does no harm.")
            }
            (false, None) => {
                format!("{id} is neither sent nor received inside the cut, so it does no harm.")
            }
        }
    }

    fn explain_hold_back_answer(&self, question: &Question, answer: &[String]) -> String {
        let subjects = &question.about;
        let reason = &question.reason;
        let (process, _) = split_event_id(&subjects[0]);
        let correct = normalise_answer(&question.accept[0], self.kind);
        let Some(extra) = answer
            .iter()
            .find(|word| !correct.contains(word) && *word != "none")
        else {
            return reason.clone();
        };
        let copies = self
            .messages
            .iter()
            .filter(|message| message.says.as_ref() == Some(extra));
        let events: Vec<&String> = copies
            .flat_map(|message| message.received.iter().chain([&message.sent]))
            .collect();
        if events.is_empty() {
            format!(
                "The figure has no multicast “{extra}”. Answer with letters separated by commas, \
                 or with “none”."
            )
        } else if events.iter().any(|event| is_inside_cut(event, subjects)) {
            format!("{process} has already delivered {extra}. {reason}")
        } else {
            format!("{process} does not have {extra} yet, so it cannot hold it back. {reason}")
        }
    }

    fn explain_access(&self, question: &Question) -> String {
        let cache = split_event_id(&question.about[0]).0;
        let previous = self
            .questions
            .iter()
            .take_while(|other| other.id != question.id)
            .last();
        let is_write = |event: &Event| {
            event
                .says
                .as_ref()
                .is_some_and(|description| description.starts_with("write"))
        };
        let writes = self
            .events()
            .any(|event| event.id == question.about[0] && is_write(event));
        let rule = if writes {
            "writes, so its copy is modified (M) and all others are invalid (I)"
        } else if previous.is_some_and(|previous| previous.accept == question.accept) {
            "reads its own valid copy, so nothing changes"
        } else if question.accept[0].contains('E') {
            "reads and gets the only copy, which is exclusive (E)"
        } else {
            "reads a line that another cache has, so all valid copies are now shared (S)"
        };
        match previous {
            Some(previous) => format!(
                "The states before are {}. {cache} {rule}.",
                previous.accept[0]
            ),
            None => format!("No cache has the line yet. {cache} {rule}."),
        }
    }
}

/// The receipt or timeout that started the step of `node` that contains `record`.
fn triggering_input(run: &Run, node: NodeId, record: RecordId) -> Option<RecordId> {
    (0..=record).rfind(|&id| {
        let record = run.trace().record(id);
        record.node == node && matches!(record.kind, RecordKind::Receive | RecordKind::Timeout)
    })
}

/// Why the vector clock of `event` has `count` in the component for `process`.
fn explain_component(event: &str, process: &str, count: u32) -> String {
    let (own_process, _) = split_event_id(event);
    if process == own_process {
        let events = pluralize(count, "event", "events");
        format!("{process} has had {events}, counting this one.")
    } else if count == 0 {
        format!("No chain of messages leads here from {process}, so its component is 0.")
    } else {
        format!("The last event of {process} that happened before this one is {process}.{count}.")
    }
}

fn sender_name(run: &Run, receipt: RecordId) -> &str {
    let message = run.trace().record(receipt).message;
    &run.names()[usize::from(run.trace().message(message).from)]
}

/// What the multicasts in `answer` wait for after `event`. The rest of the run shows what releases
/// them.
pub(super) fn explain_held_back(run: &Run, event: RecordId, answer: &str) -> String {
    let letters = multicast_names(run);
    let node = run.trace().record(event).node;
    let process = &run.names()[usize::from(node)];
    if answer == "none" {
        return format!(
            "Everything that the multicasts at {process} had to wait for has arrived, so none is \
             held back."
        );
    }

    let reason = |held: &str| {
        let missing = awaited_message(run, &letters, event, held);
        format!("{process} has {held}, but must wait for {missing} before delivering it.")
    };
    answer.split(", ").map(reason).collect::<Vec<_>>().join(" ")
}

/// Describes the message whose arrival lets the process of `event` deliver the multicast `held`.
fn awaited_message(
    run: &Run,
    letters: &BTreeMap<(NodeId, u64), String>,
    event: RecordId,
    held: &str,
) -> String {
    let trace = run.trace();
    let node = trace.record(event).node;
    let letter = |id: RecordId| {
        letters
            .get(&run.application_message(id)?)
            .map(String::as_str)
    };
    let delivers_held = |&id: &RecordId| {
        let record = trace.record(id);
        record.node == node && record.kind == RecordKind::Deliver && letter(id) == Some(held)
    };

    if let Some(delivery) = (event..trace.len()).find(delivers_held)
        && let Some(release) = triggering_input(run, node, delivery)
        && trace.record(release).kind == RecordKind::Receive
    {
        let message = letter(release).unwrap_or("an acknowledgement");
        format!("{message} from {}", sender_name(run, release))
    } else {
        "a message that has not arrived".into()
    }
}

/// What gave a process the role that it has after `event`.
pub(super) fn explain_role(run: &Run, event: RecordId) -> Option<String> {
    let trace = run.trace();
    let node = trace.record(event).node;
    let end = end_of_step(trace, event)?;
    let changes = trace
        .bands
        .iter_from(0)
        .take_while(|change| change.record < end);
    let change = changes.filter(|change| change.node == node).last()?;
    let process = &run.names()[usize::from(node)];
    let role = lightcone_diagram::index::tooltips::band_label(run, change.band?);

    let Some(cause) = triggering_input(run, node, change.record) else {
        return Some(format!(
            "{process} starts as {role}, and nothing has changed that."
        ));
    };

    let input = trace.record(cause);
    let when = match input.kind {
        RecordKind::Timeout => format!("its {} timer expires", run.timer_of(input)?),
        _ => {
            format!(
                "it receives “{}” from {}",
                run.message_label(input.message),
                sender_name(run, cause)
            )
        }
    };
    let since = if cause == event {
        ""
    } else {
        " Nothing up to this event changes that."
    };
    Some(format!("{process} becomes {role} when {when}.{since}"))
}
