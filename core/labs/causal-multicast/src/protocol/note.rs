//! The notes that the protocol attaches to events.
//!
//! *V* is a process's vector: for each process, the number of its multicasts delivered so far.

use super::Message;
use borsh::BorshSerialize;
use lightcone_lab_common::peers::Vector;
use lightcone_trace::NodeId;
use std::sync::Arc;

/// A component of V for which a message waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) struct MissingDependency {
    pub(crate) component: NodeId,
    /// The receiver's value of the component.
    pub(crate) actual: u32,
    /// The value that the component must reach before the message can be delivered.
    pub(crate) required: u32,
}

/// What happens to a message when it arrives.
#[derive(Clone, Debug, BorshSerialize)]
pub(crate) enum ArrivalResult {
    Ready,
    /// The message waits in the buffer for these components of V.
    Held(Vec<MissingDependency>),
    Duplicate,
}

#[derive(Clone, Debug, BorshSerialize)]
pub(crate) enum EventKind {
    Local,
    /// A multicast was sent.
    Sent,
    /// A message was sent to a single process.
    SentDirect,
    Received(Arc<Message>, ArrivalResult),
    Delivered(Arc<Message>, DeliveryTiming),
}

/// How a delivery came about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) enum DeliveryTiming {
    /// In the step that received it or, at the sender, in the step that sent it.
    Immediate,
    /// After a wait in the buffer.
    AfterWait,
    /// At the sender, after a crash between the send and the local delivery.
    AfterRestart,
    /// Broken on purpose: a second time.
    Repeated,
}

/// V before and after an event, and what the event was.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Note {
    pub(crate) before: Vector,
    pub(crate) after: Vector,
    pub(crate) event: EventKind,
}
