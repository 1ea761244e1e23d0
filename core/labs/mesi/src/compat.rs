//! The panels in their released form. The page shows the lab's views instead, but scripts read
//! these through `Run::panels` and `frame().panels`, so their titles, order, kinds, columns and
//! rows must not change.

use crate::presentation::panels::state_diagram::{
    LatestTransitions, describe_transitions, events_between, last_transitions, state_node,
};
use crate::presentation::panels::{caches_panel, counters_panel, states_panel};
use crate::protocol::note::ChangeCause;
use crate::protocol::stats::LineTransition;
use crate::protocol::{Ctx, Mesi};
use lightcone_coherence::{CacheAction, Counters, LineState, Transaction};
use lightcone_lab_common::display::list_names;
use lightcone_lab_common::former_names::with_former_headings;
use lightcone_protocol::ProcessView;
use lightcone_trace::frame::{GraphEdge, Highlight, Panel};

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
    let all = last_transitions(processes);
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
    let states = ctx.setup.protocol().states();

    let mut nodes = Vec::new();
    for &state in states {
        let mut node = state_node(ctx, caches, &latest, state);
        let holders = std::mem::take(&mut node.says);
        if !holders.is_empty() {
            node.label = format!("{}: {holders}", node.label);
        }
        node.at = Some(grid_position(state));
        nodes.push(node);
    }

    Panel::Graph {
        title: "Transitions".into(),
        says: describe_transitions(ctx, &latest),
        nodes,
        edges: edges(ctx, states, &latest),
    }
}

/// A state's column and row. In the released form, every protocol has the same grid.
const fn grid_position(state: LineState) -> (u8, u8) {
    match state {
        LineState::M | LineState::V => (0, 0),
        LineState::O => (0, 1),
        LineState::S => (0, 2),
        LineState::F => (1, 3),
        LineState::E => (2, 0),
        LineState::I => (2, 2),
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

fn edges(ctx: &Ctx, states: &[LineState], latest: &LatestTransitions<'_>) -> Vec<GraphEdge> {
    let mut edges = Vec::new();
    for (a, &from) in (0..).zip(states) {
        for (b, &to) in (0..).zip(states) {
            let causes = events_between(ctx, from, to);
            let taken: Vec<_> = latest
                .iter()
                .filter(|(_, m)| (m.from, m.to) == (from, to))
                .collect();
            let (label, mark) = if let Some((_, transition)) = taken.first() {
                let caches = list_names(ctx, taken.iter().map(|(cache, _)| cache));
                let event = causes
                    .into_iter()
                    .find(|event| transition.cause == ChangeCause::Event(*event));
                let entry = event.and_then(|event| ctx.setup.transition(from, event));
                let action = entry.and_then(|entry| action_label(entry.does));
                let action = action.map_or(String::new(), |action| format!(" / {action}"));
                let mark = event.map_or(Highlight::Bad, |_| Highlight::Own);
                (
                    format!("{caches}: {}{action}", transition.cause.name()),
                    mark,
                )
            } else if causes.is_empty() {
                continue;
            } else {
                let names = Vec::from_iter(causes.iter().map(|event| event.name()));
                (names.join(", "), Highlight::Plain)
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
