//! The timestamps beside events.

use super::Mark;
use crate::index::DiagramIndex;
use crate::index::names::{display_event_name, drawn_event_name};
use crate::layout::painter::clock::{CLOCK_FONT, Clock};
use crate::layout::view::DiagramView;
use lightcone_base::clock::{format_compact, format_vector};
use lightcone_engine::Run;
use lightcone_spec::ClockLabels;
use lightcone_trace::{RecordId, RecordKind};

/// Font sizes of clocks that are the lab's subject, in a small and in a large diagram.
const LARGE_SIZES: [f32; 2] = [14.0, 18.0];
/// A diagram is large from this width and height on. A figure's height follows from its clocks.
const LARGE_VIEW_PX: (f32, f32) = (700.0, 240.0);
/// Longer vectors are never large, or never get the largest size.
const LARGE_ENTRIES_MAX: usize = 5;
const LARGEST_ENTRIES_MAX: usize = 3;

/// Gives a clock to every mark whose event has one.
pub(super) fn add_clocks(run: &Run, index: &DiagramIndex, view: &DiagramView, marks: &mut [Mark]) {
    let has_names = view.numbers_events || run.has_event_names() || !view.named.is_empty();
    if view.labels == ClockLabels::None && !has_names {
        return;
    }

    let is_featured = index.hints.run.features_clocks && view.folded && !view.numbers_events;
    let has_room = run.names().len() <= LARGE_ENTRIES_MAX;
    let fits_largest = run.names().len() <= LARGEST_ENTRIES_MAX
        && view.step_rows().is_none()
        && view.width >= LARGE_VIEW_PX.0
        && (view.footer || view.height >= LARGE_VIEW_PX.1);
    let size = if is_featured && has_room {
        LARGE_SIZES[usize::from(fits_largest)]
    } else {
        CLOCK_FONT
    };

    for mark in marks.iter_mut().filter(|mark| mark.bar.is_none()) {
        let record = run.trace().record(mark.id);
        // Deliveries and replies do not tick, but they may change the protocol's own clock.
        let changes_own = |id: &RecordId| {
            view.labels == ClockLabels::Own
                && matches!(
                    run.trace().record(*id).kind,
                    RecordKind::Deliver | RecordKind::Reply
                )
                && run
                    .protocol_clock(*id)
                    .is_some_and(|(before, after)| before != after)
        };
        if !(record.kind.ticks() || changes_own(&mark.id)) {
            continue;
        }

        let is_named_by_user = run.event_name(mark.id).is_some();
        let name = if view.numbers_events {
            display_event_name(run, mark.id)
        } else if view.named.binary_search(&mark.id).is_ok() {
            drawn_event_name(run, index, mark.id)
        } else if is_featured || is_named_by_user {
            index.drawn_name(mark.id).map(String::from)
        } else {
            None
        };
        let mut clock = Clock {
            name: name.unwrap_or_default(),
            is_named_by_user,
            size,
            ..Clock::default()
        };

        // If the event has no protocol clock, show that of a record which shares its mark.
        let timed_record = match mark.shared.iter().copied().find(changes_own) {
            Some(shared) if run.protocol_clock(mark.id).is_none() => shared,
            _ => mark.id,
        };
        write_timestamp(run, view, timed_record, is_featured, &mut clock);
        mark.clock = (clock.width() > 0.0).then_some(clock);
    }
}

fn write_timestamp(
    run: &Run,
    view: &DiagramView,
    id: RecordId,
    marks_changes: bool,
    clock: &mut Clock,
) {
    let is_comparable = run.scenario().lab.spec().own_clock.is_none();
    // Finding the protocol's clock may mean searching the past.
    let protocol_clock = if is_comparable || view.labels == ClockLabels::Own {
        run.protocol_clock(id)
    } else {
        None
    };
    let lamport = run.trace().record(id).lamport;
    let vector = run.observer_clock(id).unwrap_or_default();

    let text = match (view.labels, &protocol_clock) {
        (ClockLabels::None, _) | (ClockLabels::Own, None) => return,
        _ if view.veil.is_some_and(|from| id >= from) => {
            return clock.runs.push(("?".into(), true));
        }
        (ClockLabels::Lamport, _) => return clock.runs.push((lamport.to_string(), marks_changes)),
        // A clock is written where it changes, so a receive may share that of its delivery.
        (ClockLabels::Own, Some((before, after))) if view.folded && before == after => return,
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
        Some((before, after)) if marks_changes && view.labels == ClockLabels::Vector => {
            let is_largest = clock.size == LARGE_SIZES[1];
            let separator = if is_largest { ", " } else { "," };
            clock.runs = mark_changes(&before, &after, separator);
        }
        _ => clock.runs.push((text, false)),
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
