//! Finds in a run what its author has hidden or shown. That outranks every automatic rule.

use lightcone_engine::{Attribution, Run};
use lightcone_scenario::Element;
use lightcone_trace::{MessageId, NodeId};
use std::cell::LazyCell;
use std::collections::BTreeMap;

/// A run's [`Visibility`](lightcone_scenario::Visibility), by the run's own ids.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Overrides {
    pub(crate) hidden_kinds: Vec<String>,
    pub(crate) shown_kinds: Vec<String>,
    pub(crate) hidden_lanes: Vec<NodeId>,
    pub(crate) shown_lanes: Vec<NodeId>,
    pub(crate) hidden_messages: BTreeMap<MessageId, Element>,
}

impl Overrides {
    /// Skips what the run does not have.
    pub fn of(run: &Run) -> Overrides {
        let visibility = run.scenario().visibility();
        let node_of = |id: &str| (0..).zip(run.names()).find(|(_, name)| *name == id);
        let attribution = LazyCell::new(|| Attribution::of(run));

        let mut found = Overrides::default();
        for element in visibility.hidden {
            match &element {
                Element::Kind(kind) => found.hidden_kinds.push(kind.clone()),
                Element::Process(id) => found.hidden_lanes.extend(node_of(id).map(|(n, _)| n)),
                _ => {
                    let message = attribution.message_of(&element);
                    found.hidden_messages.extend(message.zip(Some(element)));
                }
            }
        }
        for element in visibility.shown {
            match element {
                Element::Kind(kind) => found.shown_kinds.push(kind),
                Element::Process(id) => found.shown_lanes.extend(node_of(&id).map(|(n, _)| n)),
                _ => {}
            }
        }

        // An edit may have removed all other processes, and a diagram needs a lane.
        if (0..run.names().len() as NodeId).all(|node| found.hidden_lanes.contains(&node)) {
            found.hidden_lanes.clear();
        }
        found
    }

    pub(crate) fn hides_kind(&self, kind: &str) -> bool {
        self.hidden_kinds.iter().any(|hidden| hidden == kind)
    }

    pub(crate) fn shows_kind(&self, kind: &str) -> bool {
        self.shown_kinds.iter().any(|shown| shown == kind)
    }
}
