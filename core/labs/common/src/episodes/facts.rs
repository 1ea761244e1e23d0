//! What is remembered about items and episodes.

use crate::held_back::ItemId;
use lightcone_protocol::episodes::EpisodeId;
use lightcone_trace::{NodeId, RecordId};

/// An item's position among those of the run.
pub type ItemIndex = u32;

/// A set of a group's members, of which there are at most 32.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NodeSet(u32);

impl NodeSet {
    pub fn of(node: NodeId) -> NodeSet {
        NodeSet(1 << node)
    }

    /// Returns whether the process is new.
    pub fn insert(&mut self, node: NodeId) -> bool {
        let is_new = !self.contains(node);
        self.0 |= 1 << node;
        is_new
    }

    pub fn contains(self, node: NodeId) -> bool {
        self.0
            .checked_shr(node.into())
            .is_some_and(|bits| bits & 1 == 1)
    }

    pub fn without(self, other: NodeSet) -> NodeSet {
        NodeSet(self.0 & !other.0)
    }

    pub fn len(self) -> usize {
        self.0.count_ones() as usize
    }

    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub fn iter(self) -> impl Iterator<Item = NodeId> {
        (0..(u32::BITS - self.0.leading_zeros()) as NodeId).filter(move |&node| self.contains(node))
    }
}

impl FromIterator<NodeId> for NodeSet {
    fn from_iter<I: IntoIterator<Item = NodeId>>(nodes: I) -> NodeSet {
        NodeSet(nodes.into_iter().fold(0, |bits, node| bits | 1 << node))
    }
}

/// A message, multicast or write, and how far it has got.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct TrackedItem {
    /// The record that creates it.
    pub record: RecordId,
    pub recipients: NodeSet,
    pub received: NodeSet,
    pub delivered: NodeSet,
    pub(super) send: Option<RecordId>,
    pub(super) episode: EpisodeId,
    /// The processes that hold another item back for it.
    pub(super) awaited_by: NodeSet,
    /// The recipients that are paused when it is sent.
    pub(super) paused: NodeSet,
}

/// Why a process holds an item back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Blocker {
    /// It has yet to hear from these processes.
    Processes(NodeSet),
    /// Another item is at the head of its queue.
    Behind(ItemIndex),
    /// The dependencies that it lacks.
    Dependencies {
        first: ItemId,
        last: ItemId,
        count: u32,
    },
    /// It needs the item's number from this sequencer.
    OwnNumber(NodeId),
    /// It must first deliver this number.
    Number(u32),
}

impl Blocker {
    /// Takes each origin with the number of its items that a process has, and the number that it
    /// needs.
    pub fn from_counts(counts: impl Iterator<Item = (NodeId, u32, u32)>) -> Option<Blocker> {
        let mut missing = counts
            .filter(|(_, actual, required)| actual < required)
            .peekable();
        let first = missing
            .peek()
            .map(|&(origin, actual, _)| (origin, actual + 1))?;
        let (last, count) = missing.fold((first, 0), |(_, count), (origin, actual, required)| {
            (
                (origin, required),
                (required - actual).saturating_add(count),
            )
        });
        Some(Blocker::Dependencies { first, last, count })
    }
}

/// How a message reaches its receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Route {
    Direct,
    /// It has waited at a paused process, or behind another message on its link.
    Waited,
    /// It has been rescheduled, or overtaken by an item that depends on it.
    Late,
    Resent,
    AntiEntropy,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FactKind {
    Created,
    Lost,
    /// The link layer keeps it until an earlier message has arrived.
    OutOfOrder,
    Received(Route),
    Duplicate,
    Held(Blocker),
    /// With its position among the process's deliveries, from 1.
    Delivered(u32),
    Redelivered,
    /// A control message is about an item but does not carry it. An acknowledgement is one.
    ControlLost,
    ControlReceived(Route),
}

/// Something that happens to an item at a process, or on the way there.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Fact {
    pub kind: FactKind,
    pub item: ItemIndex,
    pub node: NodeId,
    pub record: RecordId,
}
