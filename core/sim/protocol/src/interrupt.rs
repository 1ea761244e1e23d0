//! Lets a protocol that runs users' code stop a run before its end.

use std::cell::{Cell, RefCell};

/// Why a run did not get as far as it was asked to. This is not part of the run: the trace is a
/// prefix of the full one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Interruption {
    pub kind: InterruptionKind,
    /// The line of the program that was running, or 0.
    pub line: u32,
    /// A sentence for the user, without the full stop.
    pub message: String,
}

/// The kinds of [`Interruption`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum InterruptionKind {
    /// The last event is complete, but the application needs the thread. The run can continue at
    /// once.
    Yielded,
    /// The next event is being computed in the background.
    Pending,
    /// The next event waits for the user's consent.
    NotStarted,
    /// The next event exceeds a limit of this machine.
    Stopped,
}

/// The signal from a protocol to the engine. Only new events can be interrupted, never a replay.
#[derive(Clone, Debug, Default)]
pub struct Interrupt {
    is_enabled: Cell<bool>,
    raised: RefCell<Option<Interruption>>,
}

impl Interrupt {
    /// Whether the engine is listening.
    pub fn is_enabled(&self) -> bool {
        self.is_enabled.get()
    }

    /// Interrupts the run. Unless the kind is [`InterruptionKind::Yielded`], the engine undoes the
    /// current event.
    pub fn raise(&self, interruption: Interruption) {
        let mut raised = self.raised.borrow_mut();
        if self.is_enabled()
            && raised
                .as_ref()
                .is_none_or(|earlier| earlier.kind < interruption.kind)
        {
            *raised = Some(interruption);
        }
    }

    /// Whether the engine will undo the current event.
    pub(crate) fn undoes_event(&self) -> bool {
        self.raised
            .borrow()
            .as_ref()
            .is_some_and(|raised| raised.kind != InterruptionKind::Yielded)
    }

    /// Starts listening.
    pub fn enable(&self) {
        self.is_enabled.set(true);
    }

    /// Stops listening, and returns what was raised.
    pub fn disable(&self) -> Option<Interruption> {
        self.is_enabled.set(false);
        self.raised.take()
    }
}
