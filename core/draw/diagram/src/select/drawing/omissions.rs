//! Lists what a drawing leaves out, by kind. The user can bring each back.

use super::Drawing;
use crate::index::message_kinds::{LINK_LAYER, listed_kind};
use lightcone_base::format::with_thousands;
use lightcone_scenario::Element;
use lightcone_trace::{DropReason, MessageId, NodeId, RecordId, RecordKind, drop_reason};

/// The list counts more processes than this instead of naming them.
const PROCESSES_NAMED_MAX: usize = 2;

/// What the steps do not tell, although a summary would draw it.
const MINOR_MESSAGES: &str = "minor messages";

/// One entry of the list under a diagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Omission {
    /// Such as "heartbeats (46 of 48)".
    pub(crate) text: String,
    /// What to show so that it is drawn.
    pub(crate) elements: Vec<Element>,
    /// Whether it is about events such as disk writes, and not about messages or lanes.
    pub(crate) is_of_events: bool,
}

impl Omission {
    fn of_kind(kind: &str) -> Omission {
        Omission {
            text: kind.into(),
            elements: vec![Element::Kind(kind.into())],
            is_of_events: false,
        }
    }
}

/// The messages or events of one kind.
#[derive(Default)]
struct Tally {
    kind: String,
    total: u64,
    hidden: u64,
    /// The hidden messages that the network has lost at random. A reader would look for a cross.
    lost: u64,
    elements: Vec<Element>,
}

impl Tally {
    fn add_hidden(&mut self, elements: impl IntoIterator<Item = Element>) {
        self.hidden += 1;
        for element in elements {
            if !self.elements.contains(&element) {
                self.elements.push(element);
            }
        }
    }

    fn into_omission(self, is_of_events: bool) -> Omission {
        let mut count = with_thousands(self.hidden);
        if self.hidden < self.total {
            count += &format!(" of {}", with_thousands(self.total));
        }
        if self.lost > 0 {
            count += &format!(", {} lost", with_thousands(self.lost));
        }
        Omission {
            text: format!("{} ({count})", self.kind),
            elements: self.elements,
            is_of_events,
        }
    }
}

/// Counts one more of a kind, and returns its tally.
fn count<'a>(tallies: &'a mut Vec<Tally>, kind: &str) -> &'a mut Tally {
    let known = tallies.iter().position(|tally| tally.kind == kind);
    let position = known.unwrap_or_else(|| {
        tallies.push(Tally {
            kind: kind.into(),
            ..Tally::default()
        });
        tallies.len() - 1
    });
    tallies[position].total += 1;
    &mut tallies[position]
}

impl Drawing<'_> {
    /// What the whole selection leaves out, even if this drawing is only a part of it.
    pub(crate) fn omissions(&self) -> Vec<Omission> {
        let mut all = self.missing_lanes();
        let hindsight = self.selection.hindsight.as_ref();
        match hindsight.and_then(|known| known.omissions.as_ref()) {
            Some(omissions) => all.extend_from_slice(omissions),
            None if self.selection.skips_background() => all.extend(self.kinds_so_far()),
            None => all.extend(self.count_omissions()),
        }
        all
    }

    /// The kinds that a growing run hides. Counts would change in every frame, and move the lanes
    /// when their line wraps.
    fn kinds_so_far(&self) -> impl Iterator<Item = Omission> {
        let hints = &self.index.hints;
        let own = self.selection.overrides.hidden_kinds.iter();
        let automatic = hints.summary.names().chain(hints.hidden_kinds());
        let automatic = automatic.filter(|kind| !self.selection.overrides.hides_kind(kind));
        own.map(|kind| Omission::of_kind(kind))
            .chain(automatic.map(Omission::of_kind))
    }

    /// The hidden messages and then the hidden events among the drawing's records. A bar or a fold
    /// stands for its own.
    pub(crate) fn count_omissions(&self) -> Vec<Omission> {
        if self.is_dense {
            return Vec::new();
        }
        let mut messages = Vec::new();
        let mut events = Vec::new();
        let is_represented = |id: RecordId| {
            let plan = self.plan;
            plan.is_some_and(|plan| plan.is_in_bar(id) || plan.is_folded(id))
        };
        // The page simulates a little beyond the end, for the messages that are still in transit.
        let scenario_end = self.trace.count_until(self.run.scenario().until_us);
        let end = scenario_end.max(self.selection.story().log.record_count());
        let records = self.records.start..self.records.end.min(end);
        for id in records.filter(|&id| !self.index.excludes(id)) {
            for message in self.trace.record(id).sent_messages() {
                let mut ends = self.index.ends_of(self.trace, message);
                let is_drawn = self.shows_message(message)
                    || self.plan.is_some_and(|plan| plan.is_folded(id))
                    || ends.any(is_represented);
                self.count_message(&mut messages, message, is_drawn);
            }
            if let Some(kind) = self.kind_of_event(id) {
                let tally = count(&mut events, kind);
                let has_own_mark = self
                    .mark_of(id)
                    .is_some_and(|mark| self.marks[mark].id == id);
                if !has_own_mark && !is_represented(id) {
                    tally.add_hidden([Element::Kind(kind.into())]);
                }
            }
        }
        let listed = |tallies: Vec<Tally>, is_of_events| {
            let hidden = tallies.into_iter().filter(|tally| tally.hidden > 0);
            hidden.map(move |tally| tally.into_omission(is_of_events))
        };
        listed(messages, false)
            .chain(listed(events, true))
            .collect()
    }

    fn count_message(&self, tallies: &mut Vec<Tally>, id: MessageId, is_drawn: bool) {
        let message = self.trace.message(id);
        let ends = [message.from, message.to];
        // The list has the lane instead of its messages.
        let [Some(from), Some(to)] = ends.map(|node| self.lanes.of_node(node)) else {
            return;
        };
        if from == to && message.from != message.to {
            let group = self.index.group_of(message.from);
            let plural = group.map_or("processes", |group| group.plural);
            let tally = count(tallies, &format!("messages between {plural}"));
            return tally.add_hidden([self.process_element(self.lanes.all[from].node)]);
        }

        // A lab gives an empty kind to the messages that something else stands for.
        let kind = listed_kind(self.run, self.index, id);
        let overrides = &self.selection.overrides;
        let own_kind = self.run.message_kind(id);
        let is_users = self.is_hidden_by_user(id) || self.selection.hidden.contains(&own_kind);
        let tally = match kind {
            _ if kind == own_kind && !is_users && !is_drawn => count(tallies, MINOR_MESSAGES),
            "" if !is_users => return,
            "" => count(tallies, own_kind),
            _ => count(tallies, kind),
        };
        if is_drawn {
            return;
        }
        tally.add_hidden([match overrides.hidden_messages.get(&id) {
            Some(element) => element.clone(),
            None if kind.is_empty() || overrides.hides_kind(own_kind) => {
                Element::Kind(own_kind.into())
            }
            None => Element::Kind(kind.into()),
        }]);
        let mut ends = self.index.ends_of(self.trace, id);
        tally.lost += u64::from(ends.any(|end| {
            let record = self.trace.record(end);
            record.kind == RecordKind::Drop && drop_reason(record) == DropReason::Loss
        }));
    }

    /// The kind under which a summary hides a record that is no message, such as "disk writes".
    pub(super) fn kind_of_event(&self, id: RecordId) -> Option<&'static str> {
        let record = self.trace.record(id);
        let lane = self.lanes.open(record.node)?;
        let kind = match record.kind {
            _ if !self.selection.folded || self.lanes.all[lane].is_group => return None,
            RecordKind::Link if self.selection.hidden.contains(&LINK_LAYER) => "link-layer frames",
            RecordKind::Local | RecordKind::Deliver => self.index.hints.bookkeeping(id)?,
            RecordKind::Persist => "disk writes",
            RecordKind::Timeout => "timers",
            _ => return None,
        };
        Some(kind).filter(|kind| !kind.is_empty())
    }

    fn process_element(&self, node: NodeId) -> Element {
        Element::Process(self.run.names()[usize::from(node)].clone())
    }

    /// The lanes that the user has hidden, and the idle ones.
    fn missing_lanes(&self) -> Vec<Omission> {
        let all = 0..self.run.names().len() as NodeId;
        let missing = all.filter(|&node| self.lanes.of_node(node).is_none());
        let (hidden, mut idle): (Vec<NodeId>, Vec<NodeId>) =
            missing.partition(|node| self.selection.overrides.hidden_lanes.contains(node));
        if self.index.filter().is_some() {
            idle.clear();
        }
        let entry = |(nodes, adjective): (Vec<NodeId>, &str)| {
            Some(Omission {
                text: self.name_processes(&nodes, adjective)?,
                elements: Vec::from_iter(nodes.iter().map(|&node| self.process_element(node))),
                is_of_events: false,
            })
        };
        let lists = [(hidden, ""), (idle, "idle ")];
        lists.into_iter().filter_map(entry).collect()
    }

    /// Such as "idle clients". `None` if there are no processes.
    fn name_processes(&self, nodes: &[NodeId], adjective: &str) -> Option<String> {
        let role = self.run.role(*nodes.first()?);
        let mut all = 0..self.run.names().len() as NodeId;
        let is_whole_role = nodes.len() > 1
            && all.all(|node| nodes.contains(&node) == (self.run.role(node) == role));
        Some(match nodes.len() {
            _ if is_whole_role && !role.ends_with('s') => {
                format!("{adjective}{}s", role.to_lowercase())
            }
            ..=PROCESSES_NAMED_MAX => {
                let name = |&node: &NodeId| self.run.display_names()[usize::from(node)].as_str();
                let names = Vec::from_iter(nodes.iter().map(name));
                format!("{adjective}{}", names.join(" and "))
            }
            count => format!("{count} {adjective}processes"),
        })
    }
}
