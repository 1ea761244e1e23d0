//! The protocol's whole table as a state machine, with the transitions that the run has taken.

mod accesses;

use super::line_state;
use super::state_diagram::{last_transitions, successor_states};
use crate::presentation::hints::state_hue;
use crate::protocol::{Ctx, Line, Mesi};
use accesses::Accesses;
use lightcone_base::format::{capitalised, pluralize};
use lightcone_coherence::{CacheAction, CacheEvent, LineState, Transaction, supplies_line};
use lightcone_lab_common::display::list_names;
use lightcone_lab_common::user_text::cell_name;
use lightcone_protocol::{ProcessView, TracePrefix};
use lightcone_trace::NodeId;
use lightcone_trace::frame::{Highlight, MachineState, MachineTransition, StateMachine};

/// What the tables of MESI call the transfer of a clean line from one cache to another.
const CLEAN_TRANSFER: &str = "FlushOpt";

/// A transition of one cache's copy of a line.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Edge {
    from: LineState,
    to: LineState,
    event: CacheEvent,
    action: CacheAction,
    /// Whether another cache has the line, if that matters and is known.
    is_shared: Option<bool>,
}

impl Edge {
    /// Whether this edge of the table describes what a cache did.
    fn allows(self, taken: Edge) -> bool {
        let sharing = self.is_shared.zip(taken.is_shared);
        let is_shared = self.is_shared;
        self == Edge { is_shared, ..taken } && sharing.is_none_or(|(a, b)| a == b)
    }

    /// The transaction with which a write goes on, once its miss has fetched the line.
    fn second_transaction(self) -> Option<Transaction> {
        if self.event != CacheEvent::PrWr || self.action != CacheAction::Ask(Transaction::BusRd) {
            return None;
        }
        match self.to {
            LineState::S => Some(Transaction::BusUpd),
            LineState::V => Some(Transaction::BusWr),
            _ => None,
        }
    }

    fn label(self, ctx: &Ctx) -> String {
        let supplies_clean_line =
            !self.from.is_dirty() && supplies_line(ctx.setup.coherence, self.from, self.event);
        let action = match self.action {
            _ if supplies_clean_line => CLEAN_TRANSFER,
            CacheAction::Hit | CacheAction::Nothing => "–",
            CacheAction::Flush => "Flush",
            CacheAction::Supply => "Supply",
            CacheAction::Ask(transaction) => transaction.name(),
        };
        let mut label = format!("{} / {action}", capitalised(self.event.name()));
        if let Some(second) = self.second_transaction() {
            label += &format!(", {}", second.name());
        }
        label
    }

    fn to_transition(self, ctx: &Ctx, states: &[LineState], mark: Highlight) -> MachineTransition {
        let index = |state| {
            let index = states.iter().position(|known| *known == state);
            index.expect("a cache uses only the states of its protocol")
        };
        let condition = |is_shared| {
            if is_shared {
                "if shared"
            } else {
                "if not shared"
            }
        };
        let mut transition =
            MachineTransition::new(index(self.from), index(self.to), self.label(ctx), mark);
        transition.condition = self.is_shared.map(condition);
        transition.is_forced = !matches!(self.event, CacheEvent::PrRd | CacheEvent::PrWr);
        transition
    }
}

fn table_edges(ctx: &Ctx) -> Vec<Edge> {
    let mut edges = Vec::new();
    for &from in ctx.setup.protocol().states() {
        for event in CacheEvent::ALL {
            let Some(entry) = ctx.setup.transition(from, event) else {
                continue;
            };
            let mut successors = successor_states(ctx, from, event);
            successors.dedup();
            edges.extend(successors.iter().map(|&to| Edge {
                from,
                to,
                event,
                action: entry.does,
                // The table's entry assumes that no other cache has the line.
                is_shared: (successors.len() > 1).then_some(to != entry.to),
            }));
        }
    }
    edges
}

fn transitions(
    ctx: &Ctx,
    states: &[LineState],
    taken_edges: Vec<(Option<usize>, Edge)>,
) -> Vec<MachineTransition> {
    let mut edges = table_edges(ctx);
    let untaken = |edge: &Edge| edge.to_transition(ctx, states, Highlight::Plain);
    let mut transitions = Vec::from_iter(edges.iter().map(untaken));

    for (number, taken) in taken_edges {
        let index = match edges.iter().position(|edge| edge.allows(taken)) {
            Some(index) => index,
            // With allocation, a pending BusWr can lose its line. That race is legal.
            None if taken.action == CacheAction::Ask(Transaction::BusWr) => continue,
            None => {
                edges.push(taken);
                transitions.push(taken.to_transition(ctx, states, Highlight::Bad));
                edges.len() - 1
            }
        };
        let transition = &mut transitions[index];
        if transition.mark == Highlight::Plain {
            transition.mark = Highlight::Own;
        }
        // Several caches can take the same edge for one access.
        if transition.numbers.last() != number.as_ref() {
            transition.numbers.extend(number);
        }
    }
    transitions
}

fn note(ctx: &Ctx, machine: &StateMachine, line: Option<&Line>, accesses: &Accesses) -> String {
    let mut note = format!(
        "{}. A label gives the event, then the cache's action on the bus.",
        capitalised(ctx.setup.protocol().name())
    );
    let has_clean_transfer = machine
        .transitions
        .iter()
        .any(|transition| transition.label.ends_with(CLEAN_TRANSFER));
    if has_clean_transfer {
        note += &format!(" {CLEAN_TRANSFER}: one cache may supply its clean copy.");
    }

    if let Some(line) = line {
        note += &format!(
            " Each cache is named in its current state for line {}.",
            cell_name(&line.name)
        );
    }
    if accesses.omits_earlier {
        note += " Only the latest accesses are numbered.";
    }
    note
}

pub(crate) fn state_machine(
    prefix: &TracePrefix<'_, Mesi>,
    processes: &[ProcessView<'_, Mesi>],
) -> StateMachine {
    let ctx = prefix.ctx;
    let caches = &processes[..ctx.setup.caches];
    let latest = last_transitions(caches)
        .into_iter()
        .max_by_key(|(_, last)| last.at_us);
    let line = latest
        .map(|(_, last)| &last.line)
        .or(ctx.setup.shown_line.as_ref());

    let accesses = Accesses::of(prefix);

    let mut machine = machine_of(ctx, caches, line, accesses.taken_edges());
    machine.latest = Some(Box::new(match accesses.latest() {
        Some(latest) => {
            let taken = Vec::from_iter(latest.edges.into_iter().map(|edge| (None, edge)));
            let mut machine = machine_of(ctx, caches, Some(latest.line), taken);
            machine.subject += &format!(": {}", latest.description);
            machine
        }
        None => machine.clone(),
    }));
    machine.inputs = accesses.descriptions();
    machine.note = note(ctx, &machine, line, &accesses);
    machine
}

/// The machine of one line, without a key.
fn machine_of(
    ctx: &Ctx,
    caches: &[ProcessView<'_, Mesi>],
    line: Option<&Line>,
    taken_edges: Vec<(Option<usize>, Edge)>,
) -> StateMachine {
    let describe = |&state: &LineState| {
        let holds = |&cache: &NodeId| line_state(&caches[usize::from(cache)], line) == Some(state);
        let holders = Vec::from_iter((0..ctx.setup.bus()).filter(holds));
        let wordings = match holders.len() as u64 {
            0 => Vec::new(),
            count => vec![
                list_names(ctx, &holders),
                pluralize(count, "cache", "caches"),
            ],
        };
        let name = capitalised(state.name());
        MachineState::new(state.letter(), name, state_hue(state), wordings)
    };
    // In this order, accesses lead to the right, and snoops and evictions to the left.
    let states = Vec::from_iter(ctx.setup.protocol().states().iter().rev().copied());

    let mut machine = StateMachine::default();
    machine.subject = line.map_or_else(String::new, |line| {
        format!("Line {}", cell_name(&line.name))
    });
    machine.states = states.iter().map(describe).collect();
    machine.transitions = transitions(ctx, &states, taken_edges);
    machine.causes = [
        "The cache's own processor",
        "A snooped transaction or an eviction",
    ];
    machine
}
