//! Steps for a run that has none: its most important events, in plain sentences.

use super::KeyEvent;
use crate::DiagramIndex;
use crate::index::sent_messages;
use crate::tooltips::describe_event;
use lightcone_base::format::{capitalised, shorten};
use lightcone_engine::Run;
use lightcone_engine::event_ref::EventRef;
use lightcone_scenario::Step;
use lightcone_trace::hints::Hue;
use lightcone_trace::{Action, NO_NODE, RecordId, RecordKind};
use std::collections::BTreeSet;
use std::ops::Range;

/// More steps than this do not fit beside the diagram.
const STEPS_MAX: usize = 7;
/// Plain sends and receives are added only to reach this many steps.
const STEPS_MIN: usize = 4;
/// Of a long run, only the start and the faults are searched.
const SEARCHED_RECORDS_MAX: usize = 20_000;
const SENTENCE_CHARS_MAX: usize = 160;

/// Why an event might be a step, with the best reason first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Importance {
    Violation,
    Fault,
    /// A process starts to lead or to work.
    Role,
    Request,
    Result,
    /// A process starts to wait, or to stand for election.
    Wait,
    Traffic,
}

/// The steps among `records`. Their number leaves room for `existing` other steps, but is never zero for that reason.
pub fn automatic_steps(run: &Run, index: &DiagramIndex, records: Range<RecordId>, existing: usize) -> Vec<KeyEvent> {
    let landmarks = index.landmarks().iter().copied().filter(|id| records.contains(id)).take(SEARCHED_RECORDS_MAX);
    let searched: BTreeSet<RecordId> = records.clone().take(SEARCHED_RECORDS_MAX).chain(landmarks).collect();
    let mut candidates: Vec<(Importance, RecordId)> =
        searched.into_iter().filter_map(|id| Some((importance(run, index, id)?, id))).collect();
    candidates.sort_unstable();
    let instant = |id: RecordId| (run.trace().record(id).at_us, run.trace().record(id).node);
    let mut chosen: Vec<(Importance, RecordId)> = Vec::new();
    for group in candidates.chunk_by(|a, b| a.0 == b.0) {
        let wanted = match group[0].0 {
            Importance::Violation => 1,
            Importance::Traffic => STEPS_MIN.saturating_sub(existing),
            _ => STEPS_MAX.saturating_sub(existing).max(STEPS_MIN),
        };
        let mut taken: BTreeSet<_> = chosen.iter().map(|(_, id)| instant(*id)).collect();
        let mut states = BTreeSet::new();
        // A process that keeps returning to the same state gets one step for that.
        let mut is_new =
            |id: RecordId| new_band(index, instant(id).1, id).is_none_or(|band| states.insert((instant(id).1, band)));
        let is_state = matches!(group[0].0, Importance::Role | Importance::Wait);
        let fresh: Vec<_> =
            group.iter().filter(|(_, id)| (!is_state || is_new(*id)) && taken.insert(instant(*id))).collect();
        let count = wanted.saturating_sub(chosen.len()).min(fresh.len());
        // Evenly spread, from the first to the last.
        chosen.extend((0..count).map(|n| *fresh[n * (fresh.len() - 1) / (count - 1).max(1)]));
    }
    chosen.sort_unstable_by_key(|(_, id)| *id);
    chosen.into_iter().map(|(_, id)| step_at(run, index, id)).collect()
}

/// A step at an event, with a sentence that describes it.
pub fn step_at(run: &Run, index: &DiagramIndex, id: RecordId) -> KeyEvent {
    let text = shorten(&sentence(run, index, id), SENTENCE_CHARS_MAX);
    let sentence = if text.ends_with(['.', '…']) { text } else { text + "." };
    let event = EventRef::to_record(run, id).to_string();
    KeyEvent { id, step: Step { event, says: sentence, notes: String::new(), figure: true } }
}

fn importance(run: &Run, index: &DiagramIndex, id: RecordId) -> Option<Importance> {
    use RecordKind::{Act, Crash, Deliver, Heal, Local, Network, Partition, Pause, Receive, Reply, Restart, Resume};
    let record = run.trace().record(id);
    match record.kind {
        RecordKind::Violation => return Some(Importance::Violation),
        Crash | Restart | Pause | Resume | Partition | Heal => return Some(Importance::Fault),
        // At time 0, these only set the scene.
        Act | Network => return (record.at_us > 0).then_some(Importance::Fault),
        RecordKind::Boot => return None,
        _ => {}
    }
    // A step at a member would take its group apart.
    if record.node == NO_NODE || index.hints.run.groups.iter().any(|group| group.members.contains(&record.node)) {
        return None;
    }
    let is_bookkeeping = || index.is_routine(id) || index.is_bookkeeping(run.trace(), id);
    match (new_band(index, record.node, id), record.kind) {
        // A single letter, such as a cache line's state, is no role.
        (Some((words, Hue::Green)), _) if words.len() > 1 => Some(Importance::Role),
        (_, RecordKind::Request) => Some(Importance::Request),
        (_, Reply | Deliver) if !is_bookkeeping() => Some(Importance::Result),
        (Some((_, Hue::Amber)), _) => Some(Importance::Wait),
        (_, RecordKind::Send | Receive | Local) if !is_bookkeeping() => Some(Importance::Traffic),
        _ => None,
    }
}

/// The band that starts at a record.
fn new_band(index: &DiagramIndex, node: u16, id: RecordId) -> Option<(&str, Hue)> {
    index.drawn_band(node, id + 1).filter(|band| index.drawn_band(node, id) != Some(*band))
}

fn election_sentence(run: &Run, index: &DiagramIndex, id: RecordId) -> Option<String> {
    let (phases, node) = (run.scenario().lab.spec().phases?, run.trace().record(id).node);
    let band = index.band(node, id).filter(|band| index.band(node, id.saturating_sub(1)) != Some(*band))?;
    let phase = index.phases().iter().rfind(|phase| phase.record <= id)?;
    let name = &run.names()[usize::from(node)];
    match band.word {
        word if word == phases.leads => Some(format!("{name} becomes the {word} in {} {}", phases.word, phase.number)),
        word if phases.stands.contains(&word) => Some(format!("{name} becomes a {word}")),
        _ => None,
    }
}

/// The records of a process from `id` to the end of that instant.
fn same_instant(run: &Run, id: RecordId) -> impl Iterator<Item = RecordId> {
    let (trace, record) = (run.trace(), run.trace().record(id));
    (id..trace.count_until(record.at_us)).filter(move |&other| trace.record(other).node == record.node)
}

/// Names everything that a process delivers in one instant, as its chips do.
fn delivery_sentence(run: &Run, index: &DiagramIndex, id: RecordId) -> String {
    let chip = |other: RecordId| Some(index.hints.record(other)?.chip.as_ref()?.0.as_str());
    let chips = same_instant(run, id).filter_map(chip).collect::<Vec<_>>().join(", then ");
    let name = &run.names()[usize::from(run.trace().record(id).node)];
    match index.hints.run.chip_meaning {
        "Deliver" if !chips.is_empty() => format!("{name} delivers {chips}"),
        "Apply" if !chips.is_empty() => format!("{name} applies {chips}"),
        _ => describe_event(run, id),
    }
}

/// A send or a receive, in the words on its arrow.
fn message_sentence(run: &Run, index: &DiagramIndex, id: RecordId) -> Option<String> {
    let (trace, record) = (run.trace(), run.trace().record(id));
    let words = index.hints.message(record.message)?.wordings.as_ref()?.first()?;
    let (message, name) = (trace.message(record.message), |node: u16| &run.names()[usize::from(node)]);
    match (record.kind, sent_messages(record).len()) {
        (RecordKind::Receive, _) => {
            Some(format!("{} receives “{words}” from {}", name(message.to), name(message.from)))
        }
        (RecordKind::Send, 1) => Some(format!("{} sends “{words}” to {}", name(message.from), name(message.to))),
        (RecordKind::Send, count) => Some(format!("{} sends “{words}” to {count} processes", name(message.from))),
        _ => None,
    }
}

/// What a request makes its process do at once.
fn request_sentence(run: &Run, index: &DiagramIndex, id: RecordId) -> Option<String> {
    same_instant(run, id).find_map(|other| {
        let record = run.trace().record(other);
        let local = || format!("{} has a local event", run.names()[usize::from(record.node)]);
        let heading = index.hints.record(other).and_then(|hints| hints.column.clone());
        heading.or_else(|| match record.kind {
            RecordKind::Send if !index.is_bookkeeping(run.trace(), other) => message_sentence(run, index, other),
            RecordKind::Local if run.scenario().lab.capabilities().drawing => Some(local()),
            _ => None,
        })
    })
}

fn sentence(run: &Run, index: &DiagramIndex, id: RecordId) -> String {
    let record = run.trace().record(id);
    let name = |node: u16| run.names()[usize::from(node)].as_str();
    match (record.kind, run.action_of(id)) {
        (RecordKind::Violation, _) => {
            let rule = run.violations().into_iter().find(|violation| violation.id == id).map_or("", |found| found.rule);
            format!("The rule “{}” is violated", run.scenario().lab.spec().plain_name(rule))
        }
        (RecordKind::Partition, Some(Action::Partition(sides))) => {
            let side = |side: &Vec<u16>| side.iter().map(|node| name(*node)).collect::<Vec<_>>().join(", ");
            match sides.iter().min_by_key(|side| side.len()).filter(|_| sides.len() <= 2) {
                Some(smaller) => format!("A partition separates {} from the others", side(smaller)),
                None => format!("The network splits into {} parts", sides.len()),
            }
        }
        (RecordKind::Heal, _) => "The partition heals".into(),
        (RecordKind::Network, Some(Action::Link { from, to, .. })) => {
            format!("The link from {} to {} changes", name(*from), name(*to))
        }
        (RecordKind::Network, _) => "The network’s settings change".into(),
        (RecordKind::Act, Some(action)) => {
            capitalised(&action.plain_label(run.names(), &|message| run.quoted_message_label(message)))
        }
        _ if record.node == NO_NODE => capitalised(&describe_event(run, id)),
        (RecordKind::Request, Some(Action::Request(request))) => request_sentence(run, index, id)
            .unwrap_or_else(|| format!("{} gets a request: {}", name(record.node), request.plain_label(run.names()))),
        (RecordKind::Deliver, _) => delivery_sentence(run, index, id),
        (RecordKind::Reply, _) => format!("The result at {} is “{}”", name(record.node), run.quoted_label(id)),
        (RecordKind::Crash | RecordKind::Restart | RecordKind::Pause | RecordKind::Resume, _) => {
            describe_event(run, id)
        }
        _ => election_sentence(run, index, id).unwrap_or_else(|| match new_band(index, record.node, id) {
            Some((words, Hue::Green | Hue::Amber)) => format!("The state of {} is now “{words}”", name(record.node)),
            _ => message_sentence(run, index, id).unwrap_or_else(|| describe_event(run, id)),
        }),
    }
}
