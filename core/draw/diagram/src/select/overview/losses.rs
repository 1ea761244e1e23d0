//! Finds the random losses that mattered: those after which a process heard nothing from a peer
//! until a timer expired, if a step tells what the timer did.

use lightcone_engine::Run;
use lightcone_engine::story::{Story, StoryStep};
use lightcone_trace::causality::step_input;
use lightcone_trace::{DropReason, NodeId, RecordId, RecordKind, Trace, drop_reason};
use std::collections::{BTreeMap, BTreeSet};

/// A retry and its reply lie between a timer and what a step tells of it.
const HOPS_MAX: usize = 2;
/// A silence is searched this many records back, which keeps the search linear.
const RECORDS_SEARCHED_MAX: RecordId = 2_000;
/// More losses in a row say nothing new.
const LOSSES_MAX: usize = 3;

/// The `drop` records that explain the steps at these positions, each with its step's position.
pub(crate) fn explaining_losses(
    run: &Run,
    story: &Story,
    positions: impl IntoIterator<Item = usize>,
) -> Vec<(usize, RecordId)> {
    let mut found = Vec::new();
    for position in positions {
        let step = &story.steps[position];
        if !step.is_folded {
            for (timeout, peer) in told_timeouts(run.trace(), story, step) {
                let losses = losses_before(run.trace(), timeout, peer);
                found.extend(losses.into_iter().map(|loss| (position, loss)));
            }
        }
    }
    found
}

/// The timeouts that lead to a step's clauses and episodes, each with the receiver of its retry.
fn told_timeouts(
    trace: &Trace,
    story: &Story,
    step: &StoryStep,
) -> BTreeSet<(RecordId, Option<NodeId>)> {
    let causes = step.episodes.iter().map(|&id| story.log.episode(id).first);
    let cited = step.clauses.iter().map(|clause| clause.record);
    let mut timeouts = BTreeSet::new();
    for mut id in causes.filter(|id| *id >= step.first).chain(cited) {
        let mut peer = None;
        for _ in 0..=HOPS_MAX {
            let Some(input) = step_input(trace, id) else {
                break;
            };
            let record = trace.record(input);
            if record.kind == RecordKind::Receive {
                peer = Some(record.node);
                id = record.cause;
                continue;
            }
            // The user fires timers with another code.
            if record.kind == RecordKind::Timeout && record.code == 0 {
                timeouts.insert((input, peer));
            }
            break;
        }
    }
    timeouts
}

/// The latest losses between a timeout's process and a peer from which nothing has come since.
/// Without a `peer`, it takes the one with most losses.
fn losses_before(trace: &Trace, timeout: RecordId, peer: Option<NodeId>) -> Vec<RecordId> {
    let node = trace.record(timeout).node;
    let mut heard = BTreeSet::new();
    let mut losses: BTreeMap<NodeId, Vec<RecordId>> = BTreeMap::new();
    for id in (timeout.saturating_sub(RECORDS_SEARCHED_MAX)..timeout).rev() {
        let record = trace.record(id);
        let Some(message) = record.message_id().map(|id| trace.message(id)) else {
            continue;
        };
        let other = match node {
            _ if message.to == node => message.from,
            _ if message.from == node => message.to,
            _ => continue,
        };
        if heard.contains(&other) || peer.is_some_and(|peer| peer != other) {
            continue;
        }
        if record.kind == RecordKind::Receive && record.node == node {
            heard.insert(other);
        } else if record.kind == RecordKind::Drop
            && drop_reason(record) == DropReason::Loss
            && record.cause == message.send
        {
            losses.entry(other).or_default().push(id);
        }
    }
    let mut longest = losses
        .into_values()
        .max_by_key(Vec::len)
        .unwrap_or_default();
    longest.truncate(LOSSES_MAX);
    longest
}
