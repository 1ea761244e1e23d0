//! A line's state diagram for a small pane, built from the transition table. It shows each cache's
//! state and the last transition.

use super::state_machine::state_machine;
use crate::presentation::panels;
use crate::protocol::note::{BusNote, ChangeCause};
use crate::protocol::stats::LineTransition;
use crate::protocol::{Ctx, Mesi, Note};
use lightcone_coherence::{CacheEvent, LineState, Transaction, lookup_transition};
use lightcone_lab_common::display::{list_names, mark_if};
use lightcone_lab_common::user_text::cell_text;
use lightcone_protocol::{ProcessView, TracePrefix};
use lightcone_trace::NodeId;
use lightcone_trace::frame::{GraphEdge, GraphNode, Highlight, Panel, state_tone};

/// More names than this do not fit beside a node.
pub(crate) const NAMES_MAX: usize = 4;

pub(crate) type LatestTransitions<'a> = Vec<(NodeId, &'a LineTransition)>;

/// The latest transition of the displayed line, and the others that its bus transaction has caused.
fn latest_transitions<'a>(
    prefix: &TracePrefix<'_, Mesi>,
    processes: &'a [ProcessView<'_, Mesi>],
) -> LatestTransitions<'a> {
    let all = last_transitions(processes);
    let Some(&(cache, newest)) = all.iter().max_by_key(|(_, transition)| transition.at_us) else {
        return all;
    };
    let since_us = transaction_start_us(prefix, cache, newest).unwrap_or(newest.at_us);
    let is_related = |other: &LineTransition| {
        let snoops_same_transaction = other.at_us > since_us && is_snoop(other);
        other.at_us == newest.at_us || snoops_same_transaction
    };
    all.into_iter()
        .filter(|(_, other)| other.line == newest.line && is_related(other))
        .collect()
}

fn is_snoop(transition: &LineTransition) -> bool {
    let ChangeCause::Event(event) = transition.cause else {
        return false;
    };
    !matches!(
        event,
        CacheEvent::PrRd | CacheEvent::PrWr | CacheEvent::Evict
    )
}

/// When the bus began the transaction behind a cache's transition, if there is one.
fn transaction_start_us(
    prefix: &TracePrefix<'_, Mesi>,
    cache: NodeId,
    transition: &LineTransition,
) -> Option<u64> {
    if transition.transaction.is_none() && !is_snoop(transition) {
        return None;
    }
    prefix.recent().rev().find_map(|(_, record, note)| {
        let Note::Bus(BusNote {
            started: Some(start),
            ..
        }) = note?
        else {
            return None;
        };
        let is_cause =
            start.line == transition.line && (start.requester == cache) != is_snoop(transition);
        (is_cause && record.at_us < transition.at_us).then_some(record.at_us)
    })
}

pub(super) fn panel(prefix: &TracePrefix<'_, Mesi>, processes: &[ProcessView<'_, Mesi>]) -> Panel {
    let ctx = prefix.ctx;
    let caches = &processes[..ctx.setup.caches];
    let latest = latest_transitions(prefix, caches);
    let states = ctx.setup.protocol().states();
    let node = |&state| state_node(ctx, caches, &latest, state);
    Panel::Graph {
        title: "Transitions".into(),
        says: describe_transitions(ctx, &latest),
        nodes: states.iter().map(node).collect(),
        edges: edges(ctx, states, &latest),
        machine: Some(Box::new(state_machine(prefix, processes))),
    }
}

/// The last transition of each running cache.
pub(crate) fn last_transitions<'a>(caches: &'a [ProcessView<'_, Mesi>]) -> LatestTransitions<'a> {
    let up = (0..).zip(caches).filter(|(_, cache)| cache.state.is_some());
    up.filter_map(|(node, cache)| Some((node, cache.durable.cache_stats.last_transition.as_ref()?)))
        .collect()
}

/// A state, with the caches that have the displayed line in it.
pub(crate) fn state_node(
    ctx: &Ctx,
    caches: &[ProcessView<'_, Mesi>],
    latest: &LatestTransitions<'_>,
    state: LineState,
) -> GraphNode {
    let line = latest
        .first()
        .map(|(_, transition)| &transition.line)
        .or(ctx.setup.shown_line.as_ref());
    let is_holder =
        |&cache: &NodeId| panels::line_state(&caches[usize::from(cache)], line) == Some(state);
    let holders = Vec::from_iter((0..ctx.setup.bus()).filter(is_holder));
    let is_entered = latest.iter().any(|(_, transition)| transition.to == state);
    GraphNode {
        why: None,
        label: state.letter().into(),
        says: describe_holders(ctx, &holders),
        tone: Some(state_tone(state)),
        mark: mark_if(is_entered, Highlight::Own),
        at: Some(grid_position(state, ctx.setup.protocol().states())),
    }
}

fn describe_holders(ctx: &Ctx, holders: &[NodeId]) -> String {
    match holders.len() {
        0 => String::new(),
        1..=NAMES_MAX => list_names(ctx, holders),
        n => format!("{n} caches"),
    }
}

/// Grid positions: M, E, S and I are the corners of a square, which is larger if O or F needs room.
fn grid_position(state: LineState, states: &[LineState]) -> (u8, u8) {
    let far_edge = if states
        .iter()
        .any(|state| matches!(state, LineState::O | LineState::F))
    {
        2
    } else {
        1
    };
    // O lies above the square and F below it, where no edge between two corners passes.
    let top = u8::from(states.contains(&LineState::O));
    match state {
        LineState::M | LineState::V => (0, top),
        LineState::E => (far_edge, top),
        LineState::S => (0, top + far_edge),
        LineState::I => (far_edge, top + far_edge),
        LineState::O => (1, 0),
        LineState::F => (1, top + 3),
    }
}

/// Describes the latest transitions in a sentence.
pub(crate) fn describe_transitions(ctx: &Ctx, latest: &LatestTransitions<'_>) -> String {
    let Some((_, transition)) = latest.first() else {
        return "The states of a line and the transitions between them. No running cache has made \
                a transition yet."
            .into();
    };
    let all: Vec<String> = latest
        .iter()
        .map(|(cache, transition)| describe_transition(ctx.name(*cache), transition))
        .collect();
    format!(
        "Latest transitions of line {}: {}.",
        cell_text(&transition.line.name),
        all.join("; ")
    )
}

fn describe_transition(cache_name: &str, transition: &LineTransition) -> String {
    let from = transition.from.letter();
    let to = transition.to.letter();
    let state_change = if transition.from == transition.to {
        format!("stays in {to}")
    } else {
        format!("{from} → {to}")
    };
    let action = if transition.flushed {
        Some("flush")
    } else {
        transition.transaction.map(Transaction::name)
    };
    let suffix = action.map_or(String::new(), |action| format!(", {action}"));
    let cause = transition.cause.name();
    format!("{cache_name} {state_change} on {cause}{suffix}")
}

/// The states that an event can lead to. After a read miss, the state depends on whether the line
/// is shared.
pub(super) fn successor_states(ctx: &Ctx, from: LineState, event: CacheEvent) -> Vec<LineState> {
    let protocol = ctx.setup.protocol();
    let Some(table_entry) = lookup_transition(protocol, from, event) else {
        return Vec::new();
    };
    match (from, event) {
        (LineState::I, CacheEvent::PrRd) => {
            vec![protocol.after_read(false), protocol.after_read(true)]
        }
        (LineState::I | LineState::S, CacheEvent::PrWr) if protocol.is_write_update() => {
            vec![table_entry.to, LineState::S]
        }
        // An invalid line ignores snoops and cannot be evicted.
        (LineState::I, _) if event != CacheEvent::PrWr => Vec::new(),
        _ => vec![table_entry.to],
    }
}

/// The edges between different states.
fn edges(ctx: &Ctx, states: &[LineState], latest: &LatestTransitions<'_>) -> Vec<GraphEdge> {
    let mut edges = Vec::new();
    for (a, &from) in (0..).zip(states) {
        for (b, &to) in (0..).zip(states) {
            let mut causes = events_between(ctx, from, to);
            let taken: Vec<_> = latest
                .iter()
                .filter(|(_, m)| (m.from, m.to) == (from, to))
                .collect();
            let (label, mark) = if let Some((_, transition)) = taken.first() {
                let is_in_table = causes
                    .iter()
                    .any(|event| transition.cause == ChangeCause::Event(*event));
                let caches = describe_holders(
                    ctx,
                    &taken.iter().map(|(cache, _)| *cache).collect::<Vec<_>>(),
                );
                (
                    format!("{caches}: {}", transition.cause.name()),
                    if is_in_table {
                        Highlight::Own
                    } else {
                        Highlight::Bad
                    },
                )
            } else if causes.is_empty() {
                continue;
            } else {
                // Any valid line can be evicted, so the small diagram leaves that out.
                if causes.len() > 1 {
                    causes.retain(|event| *event != CacheEvent::Evict);
                }
                (
                    causes
                        .iter()
                        .map(|event| event.name())
                        .collect::<Vec<_>>()
                        .join(", "),
                    Highlight::Plain,
                )
            };
            // Loops would crowd the picture, so only an illegal one is drawn.
            if a != b || mark == Highlight::Bad {
                edges.push(GraphEdge {
                    from: a,
                    to: b,
                    label,
                    mark,
                });
            }
        }
    }
    edges
}

pub(crate) fn events_between(ctx: &Ctx, from: LineState, to: LineState) -> Vec<CacheEvent> {
    let leads_there = |event: &CacheEvent| successor_states(ctx, from, *event).contains(&to);
    CacheEvent::ALL.into_iter().filter(leads_there).collect()
}
