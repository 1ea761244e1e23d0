//! Generates the candidate questions for each kind of exercise.

use super::given_events::{GivenEvents, message_name, multicast_names};
use super::report::format_vector;
use super::{ORDER_QUESTION_EVENTS, Question};
use lightcone_base::clock::Relation;
use lightcone_base::random::Rng;
use lightcone_engine::Run;
pub(super) use lightcone_protocol::episodes::join_with_and;
use lightcone_trace::frame::Band;
use lightcone_trace::{NodeId, RecordId, RecordKind, Trace, causality};
use std::collections::{BTreeMap, BTreeSet};

/// A question with more correct orders than this is too easy.
const ORDERS_MAX: usize = 8;
/// Number of random cuts or event sets to try.
const SAMPLES: usize = 40;

fn new_question(subjects: Vec<String>, text: String, accept: Vec<String>) -> Question {
    Question {
        about: subjects,
        text,
        accept,
        ..Question::default()
    }
}

/// A random number in `0..count`. `count` must be positive.
pub(super) fn random_index(rng: &mut Rng, count: usize) -> usize {
    usize::try_from(rng.range(0, count as u64 - 1)).unwrap_or(0)
}

/// Asks for vector clocks, preferably of events that know of other processes.
pub(super) fn clock_questions(trace: &Trace, given: &GivenEvents) -> Vec<Question> {
    let make_question = |id: &RecordId| {
        let name = given.event_names.get(id)?;
        let clock = trace.vector(trace.record(*id))?;
        let process = &given.lanes[usize::from(trace.record(*id).node)].process;
        let text = format!("What is {process}'s vector clock at event {name}?");
        Some(new_question(
            vec![name.clone()],
            text,
            vec![format_vector(&clock)],
        ))
    };
    let knows_others = |id: &&RecordId| {
        let record = trace.record(**id);
        (0..trace.width())
            .any(|other| other != usize::from(record.node) && trace.component(record, other) > 0)
    };
    let informed_events: Vec<RecordId> =
        given.records.iter().filter(knows_others).copied().collect();
    let events = if informed_events.len() < super::QUESTIONS_MAX {
        &given.records
    } else {
        &informed_events
    };
    events.iter().filter_map(make_question).collect()
}

/// Asks for the causal relation of each pair of events on different processes.
pub(super) fn relation_questions(trace: &Trace, given: &GivenEvents) -> Vec<Question> {
    let mut questions = Vec::new();
    for (i, &a) in given.records.iter().enumerate() {
        for &b in &given.records[i + 1..] {
            // The order of two events on one process is obvious.
            if trace.record(a).node == trace.record(b).node {
                continue;
            }
            // Swap some pairs, or the answer would never be ←.
            let (a, b) = if (a ^ b) & 1 == 0 { (a, b) } else { (b, a) };
            let answer = match causality::relation(trace, a, b) {
                Some(Relation::Before) => "→",
                Some(Relation::After) => "←",
                Some(Relation::Concurrent) => "∥",
                Some(Relation::Equal) | None => continue,
            };
            if let (Some(a), Some(b)) = (given.event_names.get(&a), given.event_names.get(&b)) {
                let text = format!("How are {a} and {b} related: →, ← or ∥?");
                questions.push(new_question(
                    vec![a.clone(), b.clone()],
                    text,
                    vec![answer.to_string()],
                ));
            }
        }
    }
    questions
}

/// Asks to order sets of events that have few orders consistent with happened-before.
pub(super) fn order_questions(trace: &Trace, given: &GivenEvents, rng: &mut Rng) -> Vec<Question> {
    let mut questions: Vec<Question> = Vec::new();
    if given.records.len() < ORDER_QUESTION_EVENTS {
        return questions;
    }
    for _ in 0..SAMPLES {
        let mut remaining = given.records.clone();
        let set: Vec<RecordId> = (0..ORDER_QUESTION_EVENTS)
            .map(|_| remaining.swap_remove(random_index(rng, remaining.len())))
            .collect();
        let lanes = BTreeSet::from_iter(set.iter().map(|id| trace.record(*id).node));
        // The order is obvious if the events span too few lanes.
        if lanes.len()
            < 3.min(
                given
                    .lanes
                    .iter()
                    .filter(|lane| !lane.events.is_empty())
                    .count(),
            )
        {
            continue;
        }
        let before =
            |a: RecordId, b: RecordId| causality::relation(trace, a, b) == Some(Relation::Before);
        let mut accepted = Vec::new();
        collect_topological_orders(&mut Vec::new(), &set, &before, &mut accepted);
        if accepted.len() > ORDERS_MAX {
            continue;
        }
        let name = |id: &RecordId| given.event_names[id].clone();
        let subjects: Vec<String> = set.iter().map(name).collect();
        if questions
            .iter()
            .any(|known| subjects.iter().all(|name| known.about.contains(name)))
        {
            continue;
        }
        let text = format!(
            "Put {} in an order that respects happened-before.",
            join_with_and(&subjects)
        );
        let format_order =
            |order: &Vec<RecordId>| order.iter().map(name).collect::<Vec<_>>().join(", ");
        let mut accept: Vec<String> = accepted.iter().map(format_order).collect();
        accept.sort();
        questions.push(new_question(subjects, text, accept));
    }
    questions
}

/// Collects the topological orders of `remaining`, stopping once there are more than `ORDERS_MAX`.
fn collect_topological_orders(
    order: &mut Vec<RecordId>,
    remaining: &[RecordId],
    before: &dyn Fn(RecordId, RecordId) -> bool,
    found: &mut Vec<Vec<RecordId>>,
) {
    if remaining.is_empty() {
        found.push(order.clone());
    }
    for &next in remaining {
        if found.len() > ORDERS_MAX || remaining.iter().any(|&other| before(other, next)) {
            continue;
        }
        let rest: Vec<RecordId> = remaining.iter().copied().filter(|id| *id != next).collect();
        order.push(next);
        collect_topological_orders(order, &rest, before, found);
        order.pop();
    }
}

/// Asks whether random cuts are consistent.
pub(super) fn cut_questions(trace: &Trace, given: &GivenEvents, rng: &mut Rng) -> Vec<Question> {
    let lanes = given.lanes.len();
    let of_lane = |lane: usize| {
        given
            .records
            .iter()
            .copied()
            .filter(move |id| usize::from(trace.record(*id).node) == lane)
    };
    let mut questions: Vec<Question> = Vec::new();
    for _ in 0..SAMPLES {
        let counts: Vec<usize> = (0..lanes)
            .map(|lane| random_index(rng, given.event_count(lane) + 1))
            .collect();
        // The empty cut and the full cut are always consistent.
        let inside: usize = counts.iter().sum();
        if inside == 0 || inside == given.records.len() {
            continue;
        }
        let bound = |lane: usize| of_lane(lane).nth(counts[lane]).unwrap_or(trace.len());
        let bounds: Vec<RecordId> = (0..lanes).map(bound).collect();
        let last = |lane: usize| format!("{}.{}", given.lanes[lane].process, counts[lane]);
        let subjects: Vec<String> = (0..lanes).map(last).collect();
        if questions.iter().any(|known| known.about == subjects) {
            continue;
        }
        // Receipts after the given events are outside the cut.
        let given_only = |id: &RecordId| given.event_names.contains_key(id);
        let cut = causality::cut(trace, &bounds);
        let breaking: BTreeSet<_> = cut
            .backwards
            .iter()
            .filter(|(_, receive)| given_only(receive))
            .map(|(message, _)| *message)
            .collect();
        let accept = if breaking.is_empty() {
            vec!["consistent".into()]
        } else {
            breaking.into_iter().map(message_name).collect()
        };
        let text = cut_question_text(&subjects);
        questions.push(new_question(subjects, text, accept));
    }
    questions
}

/// The question about the cut that ends at these events.
pub(super) fn cut_question_text(subjects: &[String]) -> String {
    // Event 0 means that the cut contains no event of that process.
    let (none, some): (Vec<_>, Vec<_>) = subjects.iter().partition(|event| event.ends_with(".0"));
    let processes = none.iter().map(|event| event.trim_end_matches(".0"));
    let none = if none.is_empty() {
        String::new()
    } else {
        format!(" (with no events from {})", join_with_and(processes))
    };
    format!(
        "Is the cut that ends at {}{none} consistent? If not, name a message that makes it \
         inconsistent.",
        join_with_and(&some)
    )
}

/// The process's next event, or the end of the run. `None` if the next event is at the same
/// instant, which would make "right after" ambiguous.
pub(super) fn end_of_step(trace: &Trace, event: RecordId) -> Option<RecordId> {
    let own = trace.record(event);
    let next = (event + 1..trace.len()).find(|&id| {
        let record = trace.record(id);
        record.node == own.node && causality::is_event(record)
    });
    match next {
        Some(next) if trace.record(next).at_us == own.at_us => None,
        next => Some(next.unwrap_or(trace.len())),
    }
}

/// Asks which multicasts are held back right after each event.
pub(super) fn hold_back_questions(run: &Run, given: &GivenEvents) -> Vec<Question> {
    let names = multicast_names(run);
    let question = |&event: &RecordId| hold_back_question(run, given, &names, event);
    given.records.iter().filter_map(question).collect()
}

fn hold_back_question(
    run: &Run,
    given: &GivenEvents,
    multicasts: &BTreeMap<(NodeId, u64), String>,
    event: RecordId,
) -> Option<Question> {
    let trace = run.trace();
    let node = trace.record(event).node;

    // A multicast is held back from the process's first record of it until its delivery.
    let mut held_back: BTreeSet<&String> = BTreeSet::new();
    for id in (0..end_of_step(trace, event)?).filter(|id| trace.record(*id).node == node) {
        let Some(name) = run
            .application_message(id)
            .and_then(|item| multicasts.get(&item))
        else {
            continue;
        };
        if trace.record(id).kind == RecordKind::Deliver {
            held_back.remove(name);
        } else {
            held_back.insert(name);
        }
    }
    let list: Vec<&str> = held_back.into_iter().map(String::as_str).collect();
    let answer = if list.is_empty() {
        "none".into()
    } else {
        list.join(", ")
    };

    let name = given.event_names.get(&event)?;
    let process = &run.names()[usize::from(node)];
    let text = format!("Which multicasts is {process} holding back right after {name}?");
    Some(new_question(vec![name.clone()], text, vec![answer]))
}

/// The state of a process before a record.
fn state_before(trace: &Trace, node: NodeId, end: RecordId) -> Option<Band> {
    let known = trace
        .bands
        .iter_from(0)
        .take_while(|change| change.record < end);
    known.filter(|change| change.node == node).last()?.band
}

/// The processes that have a role in the run's phases or a given event.
pub(super) fn nodes_with_roles(run: &Run, given: &GivenEvents) -> Vec<NodeId> {
    let has_role = |node: &NodeId| {
        state_before(run.trace(), *node, run.trace().len()).is_some_and(|b| is_role(run, &b))
    };
    (0..run.names().len() as NodeId)
        .filter(|node| has_role(node) || given.event_count(usize::from(*node)) > 0)
        .collect()
}

/// Whether a state is a role in a phase.
fn is_role(run: &Run, band: &Band) -> bool {
    run.scenario()
        .lab
        .spec()
        .phases
        .is_none_or(|phases| phases.is_phase_band(band.word))
}

/// Asks for the state of each event's process right after the event.
pub(super) fn state_questions(run: &Run, given: &GivenEvents) -> Vec<Question> {
    let question = |&event: &RecordId| state_question(run, given, event);
    given.records.iter().filter_map(question).collect()
}

fn state_question(run: &Run, given: &GivenEvents, event: RecordId) -> Option<Question> {
    let trace = run.trace();
    let node = trace.record(event).node;
    let state = state_before(trace, node, end_of_step(trace, event)?)?;
    if !is_role(run, &state) {
        return None;
    }

    let name = given.event_names.get(&event)?;
    let process = &run.names()[usize::from(node)];
    let phase = phase_name(run);
    let text = format!("What are {process}'s role and {phase} right after {name}?");
    Some(new_question(vec![name.clone()], text, vec![state.text()]))
}

/// The lab's word for a phase, such as "term".
fn phase_name(run: &Run) -> &'static str {
    run.scenario()
        .lab
        .spec()
        .phases
        .map_or("phase", |phases| phases.word)
}

/// Asks for the states of `nodes` after each request has been answered.
pub(super) fn turn_state_questions(
    run: &Run,
    given: &GivenEvents,
    nodes: &[NodeId],
) -> Vec<Question> {
    let trace = run.trace();
    let names = join_with_and(nodes.iter().map(|node| &run.names()[usize::from(*node)]));
    let mut questions = Vec::new();
    for (i, event) in given.records.iter().enumerate() {
        // A turn lasts until the next given event, or else the next request or the end of the run.
        let next_given = given.records.get(i + 1).copied();
        let next_request =
            (event + 1..trace.len()).find(|id| trace.record(*id).kind == RecordKind::Request);
        let end = next_given.or(next_request).unwrap_or(trace.len());

        let states: Option<Vec<&str>> = nodes
            .iter()
            .map(|node| Some(state_before(trace, *node, end)?.word))
            .collect();
        if let Some(states) = states
            && let Some(name) = given.event_names.get(event)
        {
            // There is only one cache line, so the question need not name it.
            let text = format!("What is the state of the line in {names} after {name}?");
            questions.push(new_question(
                vec![name.clone()],
                text,
                vec![states.join(", ")],
            ));
        }
    }
    questions
}
