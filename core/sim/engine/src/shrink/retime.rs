//! Retimes a minimal run for readers, by hill climbing on the clutter of its diagram.
//!
//! Shrinking leaves events on top of each other, and arrows that are vertical next to the waits
//! between them. Retiming changes only times, delays and payloads, so the run keeps its number of
//! actions.

use super::candidate::{
    Candidate, CandidateResult, EXPLICIT_NETWORK_DELAY_US, Trigger, sort_by_time,
};
use lightcone_base::json::Payload;
use lightcone_spec::{Delay, LinkChange, TIME_US_MAX, Value};
use lightcone_trace::frame::InFlightFrame;
use lightcone_trace::{Action, Message, MessageChange, RecordKind};

/// The clutter of a run whose arrows are all vertical. The other weights are relative to it.
const VERTICAL_ARROW_PENALTY: u64 = 1_000;
/// Every input coincides with the one before it on its lane.
const OVERLAP_PENALTY: u64 = 2_000;
/// The contradicting events are very far apart, or the first arrow is very far from the start.
const DISTANCE_PENALTY: u64 = 300;
/// Every arrow passes through an unrelated event.
const GRAZING_PENALTY: u64 = 800;
/// No two arrows cross.
const NO_CROSSING_PENALTY: u64 = 100;
/// Each further request with the default payload, since their arrows have the same label.
const SAME_LABEL_PENALTY: u64 = 50;
/// Each record.
const RECORD_PENALTY: u64 = 5;
/// Smaller gains are not worth giving up round numbers.
const IMPROVEMENT_MIN: u64 = 10;
/// An arrow is slanted enough if this many of it fill the diagram.
const ARROWS_ACROSS: u64 = 4;
/// Only this many of the last arrows are checked for crossings.
const CROSSING_CHECK_ARROWS: usize = 40;
/// Network delays to try.
const DELAYS_US: [u64; 5] = [10_000, 20_000, 30_000, 50_000, 100_000];

/// Whether a run is easier to read than the best one so far.
pub(super) fn is_clearer(new: &CandidateResult, best: &CandidateResult) -> bool {
    new.needed_settling == best.needed_settling
        && clutter_score(new) + IMPROVEMENT_MIN <= clutter_score(best)
}

/// The messages in transit at the end of the scenario.
fn flights_at_end(result: &CandidateResult) -> Vec<InFlightFrame> {
    let mut run = result.run.fork();
    run.seek_time(result.scenario.until_us, u32::MAX);
    run.frame()
        .in_flight
        .into_iter()
        .filter(|flight| !flight.link)
        .collect()
}

/// An end for the scenario at which the arrows are complete, except those that would dwarf the
/// rest.
pub(super) fn readable_end_us(result: &CandidateResult) -> u64 {
    let until_us = result.scenario.until_us;
    let latest_us = (2 * until_us
        + ARROWS_ACROSS * typical_delay_us(result.scenario.network.delay))
    .min(TIME_US_MAX);
    flights_at_end(result)
        .iter()
        .map(|flight| flight.arrive_us)
        .filter(|&us| us <= latest_us)
        .fold(until_us, u64::max)
}

fn clutter_score(result: &CandidateResult) -> u64 {
    let trace = result.run.trace();
    let flights = flights_at_end(result);
    let unit_us = typical_delay_us(result.scenario.network.delay);
    let span_us = flights
        .iter()
        .map(|flight| flight.arrive_us)
        .fold(result.scenario.until_us.max(1), u64::max);
    let end = result.record_count.min(trace.count_until(span_us));
    let records = (0..end).map(|id| trace.record(id));
    let mut arrows: Vec<Message> = trace
        .messages
        .iter_from(0)
        .take_while(|m| m.send < end)
        .copied()
        .collect();
    let received = records
        .clone()
        .filter(|record| record.kind == RecordKind::Receive)
        .map(|record| (record.message, record.at_us));
    for (message, at_us) in flights
        .iter()
        .filter_map(|flight| Some((flight.message?, flight.arrive_us)))
        .chain(received)
    {
        if let Some(arrow) = arrows.get_mut(message as usize) {
            arrow.due_us = at_us;
        }
    }
    let steepness = |m: &Message| {
        VERTICAL_ARROW_PENALTY.saturating_sub(
            VERTICAL_ARROW_PENALTY * ARROWS_ACROSS * (m.due_us - m.sent_us) / span_us,
        )
    };
    let steep = arrows.iter().map(steepness).sum::<u64>() / arrows.len().max(1) as u64;

    let near_us = unit_us / 5;
    let mut last_us = vec![0; trace.width()];
    let mut inputs = 1;
    let mut overlapping = 0;
    let mut refused = 0;
    for record in records {
        refused += u64::from(record.kind == RecordKind::Refused);
        if matches!(
            record.kind,
            RecordKind::Request
                | RecordKind::Receive
                | RecordKind::Crash
                | RecordKind::Restart
                | RecordKind::Pause
        ) {
            let before_us = std::mem::replace(&mut last_us[usize::from(record.node)], record.at_us);
            inputs += 1;
            overlapping += u64::from(record.at_us - before_us < near_us);
        }
    }

    let cited = result
        .violation
        .iter()
        .flat_map(|v| &v.events)
        .map(|&id| trace.record(id).at_us.min(span_us));
    let apart_us = cited.clone().max().unwrap_or(0) - cited.min().unwrap_or(0);
    let distance = |us: u64| DISTANCE_PENALTY * us / (us + ARROWS_ACROSS * unit_us);
    let recent = &arrows[arrows.len().saturating_sub(CROSSING_CHECK_ARROWS)..];
    let grazing = recent
        .iter()
        .filter(|a| recent.iter().any(|b| passes_near_endpoint(a, b)))
        .count() as u64;
    let parallel = !recent
        .iter()
        .any(|a| recent.iter().any(|b| arrows_cross(a, b)));
    steep
        + OVERLAP_PENALTY * overlapping / inputs
        + distance(apart_us)
        + distance(arrows.first().map_or(0, |first| first.sent_us))
        + NO_CROSSING_PENALTY * u64::from(parallel)
        + RECORD_PENALTY * u64::from(end)
        + GRAZING_PENALTY * grazing / recent.len().max(1) as u64
        + OVERLAP_PENALTY * refused
        + SAME_LABEL_PENALTY
            * result
                .scenario
                .acts
                .iter()
                .filter_map(|planned| default_payload(&planned.act))
                .count()
                .saturating_sub(1) as u64
}

/// Whether `b` is sent while `a` is in transit, and either comes the other way or overtakes it.
fn arrows_cross(a: &Message, b: &Message) -> bool {
    let is_opposite = (a.from, a.to) == (b.to, b.from);
    let overtakes = a.to == b.to && b.due_us < a.due_us;
    a.send < b.send && b.sent_us < a.due_us && (is_opposite || overtakes)
}

/// Whether `a` passes close to an end of `b` on a lane between its own two.
fn passes_near_endpoint(a: &Message, b: &Message) -> bool {
    let length_us = a.due_us - a.sent_us;
    let passes_us = |lane: u16| {
        a.sent_us + length_us * u64::from(a.from.abs_diff(lane)) / u64::from(a.from.abs_diff(a.to))
    };
    let between = a.from.min(a.to) + 1..a.from.max(a.to);
    [(b.from, b.sent_us), (b.to, b.due_us)]
        .into_iter()
        .any(|(lane, at_us)| {
            between.contains(&lane) && passes_us(lane).abs_diff(at_us) < length_us / 10
        })
}

/// The length of a typical arrow.
fn typical_delay_us(delay: Delay) -> u64 {
    match delay {
        Delay::Constant(us) if us > 0 => us,
        _ => EXPLICIT_NETWORK_DELAY_US,
    }
}

/// The delay that an action sets.
fn delay_us_mut(action: &mut Action) -> Option<&mut u64> {
    match action {
        Action::Message {
            surgery: MessageChange::DeliverIn(us),
            ..
        }
        | Action::Link {
            change:
                LinkChange {
                    delay: Some(Delay::Constant(us)),
                    ..
                },
            ..
        } => Some(us),
        _ => None,
    }
}

/// Candidates with another network delay, another gap before an action, or another delay set by an
/// action.
pub(super) fn retimed_variants(candidate: &Candidate) -> Vec<Candidate> {
    let unit_us = typical_delay_us(candidate.base.network.delay);
    let lengths = |current_us: u64| {
        [
            unit_us / 2,
            unit_us * 3 / 2,
            unit_us * 3,
            current_us / 2 / unit_us * unit_us,
            current_us + unit_us * 3 / 10,
        ]
    };
    let mut candidates = Vec::new();
    let mut before_us = 0;
    for (i, entry) in candidate.actions.iter().enumerate() {
        if let Trigger::At(at_us) = entry.trigger {
            for gap_us in lengths(at_us.saturating_sub(before_us)) {
                let by_us = (before_us + gap_us).cast_signed() - at_us.cast_signed();
                candidates.extend([
                    with_shifted_actions(candidate, i..candidate.actions.len(), by_us),
                    with_shifted_actions(candidate, i..i + 1, by_us),
                ]);
            }
            before_us = at_us;
        }
        let current_us = delay_us_mut(&mut entry.action.clone()).copied();
        for us in current_us
            .into_iter()
            .flat_map(lengths)
            .filter(|&us| us > 0 && Some(us) < current_us.max(Some(DELAYS_US[4])))
        {
            let mut next = candidate.clone();
            if let Some(delay_us) = delay_us_mut(&mut next.actions[i].action) {
                *delay_us = us;
            }
            candidates.push(next);
        }
    }
    for us in DELAYS_US {
        let mut next = candidate.clone();
        next.base.network.delay = Delay::Constant(us);
        candidates.push(next);
    }
    candidates.push(with_distinct_payloads(candidate));
    candidates.dedup();
    candidates.retain(|next| next.base.until_us <= TIME_US_MAX);
    candidates
}

/// The name of a request's payload if that is left at its default text or number, and whether it is
/// text.
fn default_payload(action: &Action) -> Option<(&'static str, bool)> {
    let Action::Request(request) = action else {
        return None;
    };
    let params = request.operation.args;
    params
        .iter()
        .filter(|param| {
            param.default.is_some() && request.args.explicit_value(param.name).is_none()
        })
        .find_map(|param| {
            let Value::Json(payload) = request.args.value(params, param.name) else {
                return None;
            };
            let is_text = payload.json().starts_with('"');
            (is_text || payload.json().parse::<u64>().is_ok()).then_some((param.name, is_text))
        })
}

/// Numbers the default payloads: "m1", "m2" or 1, 2.
fn with_distinct_payloads(candidate: &Candidate) -> Candidate {
    let mut next = candidate.clone();
    let unnamed = next
        .actions
        .iter_mut()
        .filter_map(|entry| Some((default_payload(&entry.action)?, &mut entry.action)));
    for (n, ((name, is_text), action)) in (1..).zip(unnamed) {
        let json = if is_text {
            format!("\"m{n}\"")
        } else {
            format!("{n}")
        };
        if let (Action::Request(request), Ok(payload)) = (action, Payload::from_json(&json)) {
            request.args.set(name, Value::Json(payload));
        }
    }
    next
}

/// Moves some actions in time. The end of the run moves with the last one.
fn with_shifted_actions(
    candidate: &Candidate,
    range: std::ops::Range<usize>,
    by_us: i64,
) -> Candidate {
    let mut next = candidate.clone();
    if range.end == candidate.actions.len() || by_us > 0 {
        next.base.until_us = next.base.until_us.saturating_add_signed(by_us);
    }
    for entry in &mut next.actions[range] {
        if let Trigger::At(us) = &mut entry.trigger {
            *us = us.saturating_add_signed(by_us);
        }
    }
    sort_by_time(&mut next.actions);
    next
}
