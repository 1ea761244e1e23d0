//! "Is a → b?"

use super::{EventNames, format_vector};
use lightcone_engine::Run;
use lightcone_trace::{RecordId, causality};

/// A causal path with more events than this is abridged.
const PATH_EVENTS_MAX: usize = 12;

/// The event with a name such as `P1.3`, which is the third event of P1.
pub(super) fn find_event(run: &Run, name: &str) -> Option<RecordId> {
    let (process, number) = name.rsplit_once('.')?;
    let node = run.names().iter().position(|known| known == process)?;
    let trace = run.trace();
    let is_own = |id: &RecordId| {
        usize::from(trace.record(*id).node) == node && causality::is_event(trace.record(*id))
    };
    trace
        .ids()
        .filter(is_own)
        .nth(number.parse::<usize>().ok()?.checked_sub(1)?)
}

/// A pair of [event names](super::event_name) with display names: `a → b`.
pub fn format_question(run: &Run, pair: &[String; 2]) -> String {
    let names = EventNames::as_drawn(run);
    let name = |key: &String| find_event(run, key).map_or_else(|| key.clone(), |id| names.name(id));
    pair.each_ref().map(name).join(" → ")
}

/// Whether the first event happened before the second, and why. `None` if the run lacks one of
/// them.
pub fn answer_happened_before(run: &Run, [a, b]: &[String; 2]) -> Option<String> {
    let first = find_event(run, a)?;
    let second = find_event(run, b)?;
    let names = EventNames::as_drawn(run);
    let a = &names.name(first);
    let b = &names.name(second);
    let clock_a = run.observer_clock(first)?;
    let clock_b = run.observer_clock(second)?;
    let va = format_vector(&clock_a);
    let vb = format_vector(&clock_b);
    let trace = run.trace();
    Some(if first == second {
        "No. An event does not happen before itself.".into()
    } else if trace.record(first).node == trace.record(second).node {
        let (verdict, earlier) = if first < second {
            ("Yes", a)
        } else {
            ("No", b)
        };
        format!("{verdict}. Both events happen at the same process, where {earlier} comes first.")
    } else if causality::happened_before(trace, first, second) {
        format!(
            "Yes. There is a causal path: {}. The clocks agree: {va} < {vb}.",
            format_causal_path(run, &names, first, second)
        )
    } else if causality::happened_before(trace, second, first) {
        format!(
            "No, {b} happened before {a}: {}. The clocks agree: {vb} < {va}.",
            format_causal_path(run, &names, second, first)
        )
    } else {
        let [i, j] = [first, second].map(|id| usize::from(trace.record(id).node));
        let p = &run.display_names()[i];
        let q = &run.display_names()[j];
        format!(
            "No, they are concurrent: no causal path leads from either to the other. Compared \
             with {vb}, the clock {va} is larger for {p} and smaller for {q}."
        )
    })
}

/// A causal path, without the events that it only passes on a lane.
fn format_causal_path(
    run: &Run,
    event_names: &EventNames<'_>,
    from: RecordId,
    to: RecordId,
) -> String {
    let all = causality::path(run.trace(), from, to);
    let node = |i: usize| all.get(i).map(|id| run.trace().record(*id).node);
    // Keep only the first and the last event of each stretch on one lane.
    let turns =
        (0..all.len()).filter(|&i| i == 0 || node(i - 1) != node(i) || node(i + 1) != node(i));
    let mut names: Vec<String> = turns.map(|i| event_names.name(all[i])).collect();
    if names.len() > PATH_EVENTS_MAX {
        names.drain(PATH_EVENTS_MAX / 2..names.len() - PATH_EVENTS_MAX / 2);
        names.insert(PATH_EVENTS_MAX / 2, "…".into());
    }
    names.join(" → ")
}
