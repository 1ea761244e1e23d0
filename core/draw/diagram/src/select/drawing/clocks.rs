//! The timestamps beside events.

use super::Drawing;
use super::Mark;
use crate::index::names::{display_event_name, drawn_event_name};
use lightcone_base::clock::{format_compact, format_vector};
use lightcone_spec::ClockLabels;
use lightcone_trace::{RecordId, RecordKind};

/// An event's name and timestamp.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Clock {
    pub(crate) name: String,
    /// A user's name is as prominent as the timestamp.
    pub(crate) is_named_by_user: bool,
    /// The timestamp in pieces, each with whether it is bold.
    pub(crate) runs: Vec<(String, bool)>,
    /// The layout sets this.
    pub(crate) size: f32,
    /// Whether the protocol's clock differs from the correct one.
    pub(crate) is_wrong: bool,
}

impl Drawing<'_> {
    /// Whether clocks are the subject, so that each shows what its event has changed.
    pub(crate) fn features_clocks(&self) -> bool {
        let selection = self.selection;
        self.index.hints.run.features_clocks && selection.folded && !selection.numbers_events
    }

    /// Gives a clock to every mark whose event has one.
    pub(super) fn add_clocks(&mut self) {
        let Drawing { run, selection, .. } = *self;
        let has_names =
            selection.numbers_events || run.has_event_names() || !selection.named.is_empty();
        if selection.labels != ClockLabels::None || has_names {
            for position in 0..self.marks.len() {
                self.marks[position].clock = self.clock_of(&self.marks[position]);
            }
        }
    }

    fn clock_of(&self, mark: &Mark) -> Option<Clock> {
        let Drawing {
            run,
            index,
            selection,
            ..
        } = *self;
        // Deliveries and replies do not tick, but they may change the protocol's own clock.
        let changes_own = |&id: &RecordId| {
            selection.labels == ClockLabels::Own
                && matches!(
                    run.trace().record(id).kind,
                    RecordKind::Deliver | RecordKind::Reply
                )
                && run
                    .protocol_clock(id)
                    .is_some_and(|(before, after)| before != after)
        };
        let ticks = run.trace().record(mark.id).kind.ticks();
        if mark.bar.is_some() || !(ticks || changes_own(&mark.id)) {
            return None;
        }

        let is_named_by_user = run.event_name(mark.id).is_some();
        let name = if selection.numbers_events {
            display_event_name(run, mark.id)
        } else if selection.named.binary_search(&mark.id).is_ok() {
            drawn_event_name(run, index, mark.id)
        } else if self.features_clocks() || is_named_by_user {
            index.drawn_name(mark.id).map(String::from)
        } else {
            None
        };
        let mut clock = Clock {
            name: name.unwrap_or_default(),
            is_named_by_user,
            ..Clock::default()
        };

        // If the event has no protocol clock, show that of a record which shares its mark.
        let timed_record = match mark.shared.iter().copied().find(changes_own) {
            Some(shared) if run.protocol_clock(mark.id).is_none() => shared,
            _ => mark.id,
        };
        self.write_timestamp(timed_record, &mut clock);
        let has_text = clock.runs.iter().any(|(text, _)| !text.is_empty());
        (has_text || !clock.name.is_empty()).then_some(clock)
    }

    fn write_timestamp(&self, id: RecordId, clock: &mut Clock) {
        let Drawing { run, selection, .. } = *self;
        let marks_changes = self.features_clocks();
        let is_comparable = run.scenario().lab.spec().own_clock.is_none();
        // Finding the protocol's clock may mean searching the past.
        let protocol_clock = if is_comparable || selection.labels == ClockLabels::Own {
            run.protocol_clock(id)
        } else {
            None
        };
        let lamport = run.trace().record(id).lamport;
        let vector = run.observer_clock(id).unwrap_or_default();

        let text = match (selection.labels, &protocol_clock) {
            (ClockLabels::None, _) | (ClockLabels::Own, None) => return,
            _ if self.pointer.veil.is_some_and(|from| id >= from) => {
                return clock.runs.push(("?".into(), true));
            }
            (ClockLabels::Lamport, _) => {
                return clock.runs.push((lamport.to_string(), marks_changes));
            }
            // A clock is written where it changes, so a receive may share that of its delivery.
            (ClockLabels::Own, Some((before, after))) if selection.folded && before == after => {
                return;
            }
            (ClockLabels::Own, Some((_, after))) => format_compact(after),
            (ClockLabels::Vector, _) => format_vector(&vector),
            (ClockLabels::Both, _) => format!("{lamport} {}", format_vector(&vector)),
        };
        match protocol_clock {
            Some((_, after)) if is_comparable && after != vector => {
                clock.is_wrong = true;
                clock
                    .runs
                    .push((format!("{} ≠ {text}", format_vector(&after)), false));
            }
            Some((before, after)) if marks_changes && selection.labels == ClockLabels::Vector => {
                clock.runs = mark_changes(&before, &after, ",");
            }
            _ => clock.runs.push((text, false)),
        }
    }
}

/// A vector in pieces, with the entries in bold that differ from `before`.
pub fn mark_changes<T: PartialEq + ToString>(
    before: &[T],
    after: &[T],
    separator: &str,
) -> Vec<(String, bool)> {
    let mut runs = Vec::new();
    let mut plain = String::new();
    for (i, entry) in after.iter().enumerate() {
        plain += if i == 0 { "(" } else { separator };
        if before.get(i) == Some(entry) {
            plain += &entry.to_string();
        } else {
            runs.extend([
                (std::mem::take(&mut plain), false),
                (entry.to_string(), true),
            ]);
        }
    }
    runs.push((plain + ")", false));
    runs
}
