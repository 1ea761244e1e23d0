//! What the user has marked in the diagram, and the sentences that a figure says about it.

use crate::features::inspector::event_facts::list_events;
use crate::session::CutTool;
use crate::session::Session;
use lightcone_base::clock::Relation;
use lightcone_diagram::Pointer;
use lightcone_diagram::{DiagramIndex, drawn_event_name};
use lightcone_engine::Run;
use lightcone_trace::RecordId;
use lightcone_trace::causality::{is_event, relation};

/// Whether the user has selected an event or drawn a cut.
pub fn has_marks(s: &Session) -> bool {
    s.view.cut.is_some() || !selected_events(s).is_empty()
}

/// The selected records that have a clock.
fn selected_events(s: &Session) -> Vec<RecordId> {
    let trace = s.run().trace();
    let selected = s.view.selection.selected().into_iter().flatten();
    selected
        .filter(|&id| id < trace.len() && is_event(trace.record(id)))
        .collect()
}

/// What the user has marked, for a figure.
pub(super) struct Marks {
    /// The selected events, which get their names. Sorted.
    pub(super) named: Vec<RecordId>,
    pub(super) pointer: Pointer,
    /// What the caption says about them.
    pub(super) remarks: Vec<String>,
}

impl Marks {
    pub(super) fn of(s: &Session, run: &Run, index: &DiagramIndex) -> Marks {
        let mut named = selected_events(s);
        named.sort_unstable();
        named.dedup();
        let mut remarks = Vec::from_iter(describe_events(run, index, &named));

        // A cut refers to the whole run on screen.
        let cut = s.view.cut.as_ref().filter(|_| index.filter().is_none());
        if let Some(cut) = cut {
            let mut verdict = cut.describe(run);
            verdict[..1].make_ascii_lowercase();
            remarks.push(format!("The cut is {verdict}"));
        }
        let pointer = Pointer {
            chosen: [0, 1].map(|place| named.get(place).copied()),
            focus: named.first().copied().filter(|_| named.len() == 1),
            cut: cut.map(CutTool::line),
            draws_proof: true,
            ..Pointer::default()
        };
        Marks {
            named,
            pointer,
            remarks,
        }
    }
}

pub(crate) fn describe_selection(s: &Session) -> Option<String> {
    describe_events(s.run(), s.index(), &selected_events(s))
}

/// How one event relates to the others, or two events to each other.
fn describe_events(run: &Run, index: &DiagramIndex, events: &[RecordId]) -> Option<String> {
    match *events {
        [event] => Some(describe_concurrent(run, index, event)),
        [a, b] => Some(describe_pair(run, index, a.min(b), a.max(b))),
        _ => None,
    }
}

/// Lists the events only if the figure has their names.
fn describe_concurrent(run: &Run, index: &DiagramIndex, event: RecordId) -> String {
    let trace = run.trace();
    let name = drawn_event_name(run, index, event).unwrap_or_default();
    let is_concurrent = |&id: &RecordId| {
        is_event(trace.record(id)) && relation(trace, id, event) == Some(Relation::Concurrent)
    };
    let concurrent = Vec::from_iter(trace.ids().filter(is_concurrent));
    let which = if concurrent.is_empty() {
        "no event".into()
    } else if index.drawn_name(event).is_some() {
        list_events(run, index, &concurrent, event)
    } else if trace.bands.is_empty() {
        "the events between its past and its future".into()
    } else {
        "the faded events".into()
    };
    format!("Concurrent with {name}: {which}.")
}

fn describe_pair(run: &Run, index: &DiagramIndex, earlier: RecordId, later: RecordId) -> String {
    let [a, b] = [earlier, later].map(|id| drawn_event_name(run, index, id).unwrap_or_default());
    match relation(run.trace(), earlier, later) {
        Some(Relation::Before) => format!("{a} happened before {b}, along the highlighted path."),
        _ => format!("{a} and {b} are concurrent: no causal path joins them."),
    }
}
