//! The panels in their released form. The page shows the lab's views instead, but scripts read
//! these through `Run::panels` and `frame().panels`, so their titles, order, kinds, columns and
//! rows must not change.

use super::state_diagram::{LatestTransitions, NAMES_MAX, caches_in_state, describe_transitions};
use super::{caches_panel, counters_panel, states_panel};
use crate::labels::join_cache_names;
use crate::note::ChangeCause;
use crate::{Ctx, LineTransition, Mesi};
use lightcone_coherence::{
    CacheAction, CacheEvent, Counters, LineState, Transaction, lookup_transition,
};
use lightcone_lab_common::former_names::with_former_headings;
use lightcone_protocol::ProcessView;
use lightcone_trace::NodeId;
use lightcone_trace::frame::{GraphEdge, GraphNode, Highlight, Panel, state_tone};

/// The engine appends "Accesses" from the lab's table.
pub(crate) fn panels(ctx: &Ctx, processes: &[ProcessView<'_, Mesi>]) -> Vec<Panel> {
    let counters = Counters::default().named_values_for(ctx.setup.protocol());
    let counter_names: Vec<&str> = counters.iter().map(|(name, _)| *name).collect();
    vec![
        caches_panel(ctx, processes),
        transitions_panel(ctx, processes),
        states_panel(ctx, processes),
        with_former_headings(counters_panel(ctx, processes), &counter_names),
    ]
}

/// The latest transitions of the displayed line. Several caches can snoop a transaction at the same
/// time.
fn latest_transitions<'a>(processes: &'a [ProcessView<'_, Mesi>]) -> LatestTransitions<'a> {
    let up = processes
        .iter()
        .enumerate()
        .filter(|(_, process)| process.state.is_some());
    let all: LatestTransitions<'a> = up
        .filter_map(|(i, process)| {
            Some((
                i as NodeId,
                process.durable.cache_stats.last_transition.as_ref()?,
            ))
        })
        .collect();
    let Some((_, newest)) = all.iter().max_by_key(|(_, transition)| transition.at_us) else {
        return all;
    };
    let same = |transition: &LineTransition| {
        transition.at_us == newest.at_us && transition.line == newest.line
    };
    all.iter()
        .copied()
        .filter(|(_, transition)| same(transition))
        .collect()
}

fn transitions_panel(ctx: &Ctx, processes: &[ProcessView<'_, Mesi>]) -> Panel {
    let caches = &processes[..ctx.setup.caches];
    let latest = latest_transitions(caches);
    let line = latest
        .first()
        .map(|(_, transition)| &transition.line)
        .or(ctx.setup.shown_line.as_ref());
    let states = ctx.setup.protocol().states();
    let holders_of = |state: LineState| {
        line.is_some()
            .then(|| caches_in_state(caches, state, |process| super::line_state(process, line)))
    };
    let node = |state: &LineState| GraphNode {
        why: None,
        label: node_label(ctx, *state, &holders_of(*state).unwrap_or_default()),
        says: String::new(),
        tone: Some(state_tone(*state)),
        mark: if latest.iter().any(|(_, transition)| transition.to == *state) {
            Highlight::Own
        } else {
            Highlight::Plain
        },
        at: Some(grid_position(*state)),
    };
    Panel::Graph {
        title: "Transitions".into(),
        says: describe_transitions(ctx, &latest),
        nodes: states.iter().map(node).collect(),
        edges: edges(ctx, states, &latest),
    }
}

fn node_label(ctx: &Ctx, state: LineState, holders: &[NodeId]) -> String {
    match holders.len() {
        0 => state.letter().into(),
        1..=NAMES_MAX => format!(
            "{}: {}",
            state.letter(),
            join_cache_names(ctx, holders.iter().copied())
        ),
        n => format!("{}: {n} caches", state.letter()),
    }
}

/// Grid positions: M, E, S and I are the corners of a square.
const fn grid_position(state: LineState) -> (u8, u8) {
    match state {
        LineState::M | LineState::V => (0, 0),
        LineState::E => (2, 0),
        LineState::S => (0, 2),
        LineState::I => (2, 2),
        // No edge crosses this position, since MOESI has no transition from M to S.
        LineState::O => (0, 1),
        LineState::F => (1, 3),
    }
}

const fn action_label(action: CacheAction) -> Option<&'static str> {
    match action {
        CacheAction::Hit | CacheAction::Nothing => None,
        CacheAction::Flush => Some("flush"),
        CacheAction::Supply => Some("supply"),
        CacheAction::Ask(Transaction::WriteBack) => Some("write-back"),
        CacheAction::Ask(transaction) => Some(transaction.name()),
    }
}

/// The states that an event can lead to. After a read miss, the state depends on whether the line
/// is shared.
fn successor_states(
    ctx: &Ctx,
    from: LineState,
    event: CacheEvent,
) -> Vec<(LineState, CacheAction)> {
    let protocol = ctx.setup.protocol();
    let Some(table_entry) = lookup_transition(protocol, from, event) else {
        return Vec::new();
    };
    match (from, event) {
        (LineState::I, CacheEvent::PrRd) => {
            let mut successors = vec![
                (protocol.after_read(false), table_entry.does),
                (protocol.after_read(true), table_entry.does),
            ];
            successors.dedup();
            successors
        }
        (LineState::I | LineState::S, CacheEvent::PrWr) if protocol.is_write_update() => {
            vec![
                (table_entry.to, table_entry.does),
                (LineState::S, table_entry.does),
            ]
        }
        // An invalid line ignores snoops and cannot be evicted.
        (LineState::I, _) if event != CacheEvent::PrWr => Vec::new(),
        _ => vec![(table_entry.to, table_entry.does)],
    }
}

fn edges(ctx: &Ctx, states: &[LineState], latest: &LatestTransitions<'_>) -> Vec<GraphEdge> {
    let index = |state: LineState| states.iter().position(|s| *s == state).map(|i| i as u16);
    let mut edges = Vec::new();
    for &from in states {
        for &to in states {
            let causes = CacheEvent::ALL.into_iter().flat_map(|event| {
                successor_states(ctx, from, event)
                    .into_iter()
                    .filter(|(end, _)| *end == to)
                    .map(move |(_, action)| (event, action))
            });
            let causes: Vec<(CacheEvent, CacheAction)> = causes.collect();
            let taken: Vec<_> = latest
                .iter()
                .filter(|(_, m)| (m.from, m.to) == (from, to))
                .collect();
            let (Some(a), Some(b), false) = (
                index(from),
                index(to),
                causes.is_empty() && taken.is_empty(),
            ) else {
                continue;
            };
            let is_in_table = |m: &LineTransition| {
                causes
                    .iter()
                    .any(|(event, _)| m.cause == ChangeCause::Event(*event))
            };
            let (label, mark) = match taken.first() {
                None => (
                    causes
                        .iter()
                        .map(|(event, _)| event.name())
                        .collect::<Vec<_>>()
                        .join(", "),
                    Highlight::Plain,
                ),
                Some((_, m)) => {
                    let cache_names = join_cache_names(ctx, taken.iter().map(|(cache, _)| *cache));
                    let action = causes
                        .iter()
                        .find(|(event, _)| m.cause == ChangeCause::Event(*event))
                        .and_then(|(_, d)| action_label(*d));
                    let action = action.map_or(String::new(), |action| format!(" / {action}"));
                    let mark = if is_in_table(m) {
                        Highlight::Own
                    } else {
                        Highlight::Bad
                    };
                    (format!("{cache_names}: {}{action}", m.cause.name()), mark)
                }
            };
            edges.push(GraphEdge {
                from: a,
                to: b,
                label,
                mark,
            });
        }
    }
    edges
}
