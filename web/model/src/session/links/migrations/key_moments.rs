//! Key moments of a run: faults, violations, first occurrences and election results.
//!
//! An *instant* is all records with the same time. A *moment* describes the notable events of one
//! instant. Its *main event* is the one with the highest priority, where the cursor goes.
//!
//! Only links ask for moments. They are therefore not indexed, and each query reads the whole
//! trace.

use super::moments::Moments;
use lightcone_base::sort::sort_by_key;
use lightcone_diagram::index::tooltips::{band_label, describe_event};
use lightcone_diagram::{Phase, changes_status};
use lightcone_engine::Run;
use lightcone_lab_common::migrations::moments::notable_messages;
use lightcone_spec::Phases;
use lightcone_trace::frame::Band;
use lightcone_trace::{BandChange, NodeId, Record, RecordId, RecordKind};
use std::collections::BTreeSet;
use std::ops::Range;

/// Keeps the list short enough to read.
const MOMENTS_MAX: usize = 60;
/// Once a description has this many characters, only the main event is still appended.
const DESCRIPTION_CHARS_MAX: usize = 80;

/// One or more notable events at the same instant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct KeyMoment {
    pub(crate) at_us: u64,
    /// The record of the main event. `None` at time 0, where it stands for the end of the instant.
    pub(crate) record: Option<RecordId>,
    /// The descriptions of the events, separated by semicolons.
    pub(crate) words: String,
}

/// Why a record is notable.
#[derive(Clone, Copy, Debug)]
enum MomentKind {
    /// A fault, the end of one, or a broken rule.
    Fault,
    /// The first event that is called by this noun, such as "timer" or a kind of vote.
    First(&'static str),
    /// The first time a milestone of the lab is reached.
    Milestone(&'static str),
    /// The first time a process's band shows this word.
    BandChange(NodeId, Band),
    /// The outcome of an election.
    ElectionResult(Phase, Phases),
}

/// Collects the notable events among the records and band changes of a run.
#[derive(Default)]
struct EventCollector {
    events: Vec<(RecordId, MomentKind)>,
    /// The number of faults in `events`.
    fault_count: usize,
    /// The milestones and the nouns of [`MomentKind::First`] that have occurred.
    seen_words: BTreeSet<&'static str>,
    /// Each process with each word that its band has shown.
    seen_bands: BTreeSet<(NodeId, &'static str)>,
}

impl EventCollector {
    fn add_record(&mut self, run: &Run, id: RecordId, record: &Record, is_routine: bool) {
        if let Some(word) = run.milestone(record) {
            let is_first = self.seen_words.insert(word);
            if is_first {
                self.events.push((id, MomentKind::Milestone(word)));
            }
        }

        use RecordKind::{Heal, Partition, Violation};
        if changes_status(record.kind) || matches!(record.kind, Partition | Heal | Violation) {
            // A run can have any number of faults, so limit them. First occurrences are few anyway.
            if self.fault_count < MOMENTS_MAX {
                self.fault_count += 1;
                self.events.push((id, MomentKind::Fault));
            }
        } else if !is_routine {
            let noun = match record.kind {
                RecordKind::Timeout => "timer",
                RecordKind::Send => "message",
                RecordKind::Receive => "arrival",
                RecordKind::Deliver => "delivery",
                RecordKind::Reply => "reply",
                _ => return,
            };
            self.add_if_first(id, noun);
            if is_vote(run, record) {
                self.add_if_first(id, run.message_kind(record.message));
            }
        }
    }

    /// Adds an event if a process's band shows a word for the first time.
    fn add_band_change(&mut self, run: &Run, change: &BandChange) {
        let Some(band) = change.band else { return };
        // The bands of leaders and followers are left out, since the phases already cover them.
        let is_leader_or_follower = run.scenario().lab.spec().phases.is_some_and(|phases| {
            phases.is_phase_band(band.word) && !phases.stands.contains(&band.word)
        });
        let is_initial = run.trace().record(change.record).kind == RecordKind::Boot;
        let is_first = self.seen_bands.insert((change.node, band.word));
        if is_first && !is_leader_or_follower && !is_initial {
            self.events
                .push((change.record, MomentKind::BandChange(change.node, band)));
        }
    }

    fn add_if_first(&mut self, id: RecordId, noun: &'static str) {
        if self.seen_words.insert(noun) {
            self.events.push((id, MomentKind::First(noun)));
        }
    }
}

impl MomentKind {
    /// The event with the highest priority in an instant is its main event.
    fn priority(self) -> u8 {
        match self {
            MomentKind::First(_) => 0,
            MomentKind::BandChange(..) => 1,
            MomentKind::Milestone(_) => 2,
            MomentKind::ElectionResult(..) => 3,
            MomentKind::Fault => 4,
        }
    }

    fn describe(self, run: &Run, id: RecordId) -> String {
        match self {
            MomentKind::Fault => describe_event(run, id),
            MomentKind::Milestone(word) => {
                let event = describe_event(run, id);
                if event.contains(word) {
                    event
                } else {
                    format!("{word}: {event}")
                }
            }
            MomentKind::First(noun) => {
                let event = describe_event(run, id);
                // The description may have a more exact word that ends in the noun, such as
                // "prevote" for "vote". If so, use that word.
                let noun = event
                    .split(' ')
                    .find(|word| word.ends_with(noun))
                    .unwrap_or(noun);
                format!("first {noun}: {event}")
            }
            MomentKind::BandChange(node, band) => {
                format!(
                    "{}: {}",
                    run.display_names()[usize::from(node)],
                    band_label(run, band)
                )
            }
            MomentKind::ElectionResult(phase, spec) if phase.leader.is_some() => {
                phase.text(&spec, run.display_names())
            }
            MomentKind::ElectionResult(phase, spec) => {
                format!("{} {}: no winner", spec.word, phase.number)
            }
        }
    }
}

/// Whether a record receives a message of one of the lab's notable kinds. This module calls such
/// messages votes.
fn is_vote(run: &Run, record: &Record) -> bool {
    let kinds = notable_messages(run.scenario().lab.spec().id);
    record.kind == RecordKind::Receive && kinds.contains(&run.message_kind(record.message))
}

impl Moments<'_> {
    /// The records that are both in the trace and indexed.
    fn known_records(&self) -> Range<RecordId> {
        let trace = self.run.trace();
        trace.first()..self.index.indexed_records().min(trace.len())
    }

    /// The last non-routine arrival of a vote in a time range.
    fn last_vote_in(&self, times_us: Range<u64>) -> Option<RecordId> {
        let run = self.run;
        let known = self.known_records();
        let trace = run.trace();
        let start = trace.first_at(times_us.start).max(known.start);
        let end = trace.first_at(times_us.end).min(known.end);
        (start..end).rfind(|&id| !self.index.is_routine(id) && is_vote(run, trace.record(id)))
    }

    /// The record that decides a phase: the one that makes its leader, or the last vote if nobody
    /// wins. `phase` is a position in the index's phases.
    fn deciding_record(&self, phase: usize) -> Option<RecordId> {
        let phases = self.index.phases();
        let current = phases.get(phase)?;
        if current.leader.is_some() {
            // If the run starts with a leader, use the last record at time 0, by which all
            // processes have started.
            let last_at_start = self.run.trace().count_until(0).saturating_sub(1);
            return Some(current.record.max(last_at_start));
        }

        // If the next phase has the same number, the election is decided in that phase.
        let next = phases.get(phase + 1);
        if next.is_some_and(|next| next.number <= current.number) {
            return None;
        }

        // An election raises the number. So none took place in the initial phase, or in one that
        // only lost its leader.
        let previous_number = phase
            .checked_sub(1)
            .map_or(0, |previous| phases[previous].number);
        if previous_number >= current.number {
            return None;
        }

        // The latest phase has no end yet, so use its last vote so far.
        let end_us = next.map_or(u64::MAX, |next| next.from_us);
        self.last_vote_in(current.from_us..end_us)
    }

    /// The known moments of a run, in chronological order.
    pub(super) fn notable_moments(&self) -> Vec<KeyMoment> {
        self.described_moments(DESCRIPTION_CHARS_MAX)
    }

    /// Like [`Self::notable_moments`], but each description lists all events of its instant.
    pub(super) fn unabridged_moments(&self) -> Vec<KeyMoment> {
        self.described_moments(usize::MAX)
    }

    fn described_moments(&self, max_chars: usize) -> Vec<KeyMoment> {
        let run = self.run;
        let at_us = |id: RecordId| run.trace().record(id).at_us;
        let known = self.known_records();
        let mut collector = EventCollector::default();
        for id in known.clone() {
            collector.add_record(run, id, run.trace().record(id), self.index.is_routine(id));
        }
        for change in run.trace().bands.iter_from(0) {
            if known.contains(&change.record) {
                collector.add_band_change(run, change);
            }
        }
        let mut events = collector.events;

        if let Some(spec) = run.scenario().lab.spec().phases {
            let last_vote = self.last_vote_in(0..u64::MAX);
            let mut result_count = 0;
            for (position, phase) in self.index.phases().iter().enumerate() {
                let Some(record) = self.deciding_record(position) else {
                    continue;
                };
                // Links refer to a moment by its position, so this rule must stay: a split
                // vote is listed only if its phase has ended and no later vote follows.
                let has_ended = position + 1 < self.index.phases().len();
                let is_last_split = Some(record) == last_vote && has_ended;
                if phase.leader.is_some() || is_last_split {
                    events.push((record, MomentKind::ElectionResult(*phase, spec)));
                    result_count += 1;
                }
                if result_count == MOMENTS_MAX {
                    break;
                }
            }
        }

        sort_by_key(&mut events, |(id, _)| at_us(*id));
        let instants = events.chunk_by(|(a, _), (b, _)| at_us(*a) == at_us(*b));
        instants
            .filter_map(|instant| merge_instant(run, instant, max_chars))
            .take(MOMENTS_MAX)
            .collect()
    }
}

/// One moment for everything that happens in one instant.
fn merge_instant(
    run: &Run,
    instant: &[(RecordId, MomentKind)],
    max_chars: usize,
) -> Option<KeyMoment> {
    let (main_position, &(main_record, _)) = instant
        .iter()
        .enumerate()
        .max_by_key(|(_, (id, kind))| (kind.priority(), *id))?;
    let mut description = String::new();
    for (i, &(id, kind)) in instant.iter().enumerate() {
        let text = kind.describe(run, id);
        if description.contains(&text) {
            continue;
        }
        if i == main_position || description.chars().count() < max_chars {
            description = if description.is_empty() {
                text
            } else {
                format!("{description}; {text}")
            };
        }
    }
    let at_us = run.trace().record(main_record).at_us;
    // At a record of time 0, some processes may not have started yet. So a moment at that time
    // names no record, and stands for the end of the instant.
    Some(KeyMoment {
        at_us,
        record: (at_us > 0).then_some(main_record),
        words: description,
    })
}
