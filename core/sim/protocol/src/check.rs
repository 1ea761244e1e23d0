//! Runtime checks of a lab's rules.
//!
//! A check sees every record as it is written and keeps its own state. Unlike a process, it can
//! read every disk and memory. It never affects the run.

use crate::{Context, ProcessView, Protocol};
use dyn_clone::DynClone;
use lightcone_base::shared_vec::LargeSharedVec;
use lightcone_spec::ProgramError;
use lightcone_trace::{Action, Detail, Record, RecordId, RequestAction, Trace};
use std::any::Any;

/// A broken rule, as a check reports it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuleViolation {
    /// One sentence with the values involved.
    pub explain: String,
    /// The records that show it, the offending one last.
    pub events: Vec<RecordId>,
}

/// The data available to a check.
#[derive(Debug)]
pub struct CheckContext<'a, P: Protocol> {
    pub ctx: &'a Context<P>,
    /// Everything so far, the new record included.
    pub history: TypedTrace<'a, P>,
}

/// The trace together with the protocol's typed messages and notes.
#[derive(Clone, Copy, Debug)]
pub struct TypedTrace<'a, P: Protocol> {
    pub trace: &'a Trace,
    /// Message contents, indexed by id.
    pub messages: &'a LargeSharedVec<P::Message>,
    pub(crate) details: &'a LargeSharedVec<Detail>,
    pub(crate) notes: &'a LargeSharedVec<P::Note>,
    /// Whether a table is written to a file.
    pub(crate) is_unabridged: bool,
}

impl<'a, P: Protocol> TypedTrace<'a, P> {
    /// The note attached to a record.
    pub fn note(&self, record: &Record) -> Option<&'a P::Note> {
        Some(
            self.notes
                .at(Detail::for_record(self.details, record)?.note()? as usize),
        )
    }

    /// The request that a `request` record makes.
    pub fn request(&self, record: &Record) -> Option<&'a RequestAction> {
        match Detail::for_record(self.details, record)? {
            Detail::Request(action, _) if let Action::Request(request) = &**action => Some(request),
            _ => None,
        }
    }

    /// The action of a `partition`, `heal`, `network` or `act` record.
    pub fn action(&self, record: &Record) -> Option<&'a Action> {
        match Detail::for_record(self.details, record)? {
            Detail::Act(action) => Some(action),
            _ => None,
        }
    }

    /// The message that a record receives or loses, or the first one that it sends.
    pub fn message(&self, record: &Record) -> Option<&'a P::Message> {
        record
            .message_id()
            .map(|message| self.messages.at(message as usize))
    }
}

/// Checks one rule. Cloned with every snapshot.
pub trait Check<P: Protocol>: DynClone {
    /// Called for each new record. Pure liveness checks can omit it.
    fn observe(
        &mut self,
        _cx: &CheckContext<'_, P>,
        _id: RecordId,
        _record: &Record,
    ) -> Option<RuleViolation> {
        None
    }

    /// Checks liveness (`stuck`, convergence) once faults have ended and only periodic traffic
    /// remains.
    fn settled(
        &mut self,
        _cx: &CheckContext<'_, P>,
        _processes: &[ProcessView<'_, P>],
    ) -> Option<RuleViolation> {
        None
    }

    /// A table that a lab's first check keeps for the others, so that snapshots hold it only once.
    #[doc(hidden)]
    fn shared_table(&self) -> Option<&dyn Any> {
        None
    }

    /// Replaces [`Check::observe`] if the first check has a table. That has seen the record already.
    #[doc(hidden)]
    fn observe_with_table(
        &mut self,
        _table: &dyn Any,
        cx: &CheckContext<'_, P>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        self.observe(cx, id, record)
    }

    /// Replaces [`Check::settled`] if the first check has a table.
    #[doc(hidden)]
    fn settled_with_table(
        &mut self,
        _table: &dyn Any,
        cx: &CheckContext<'_, P>,
        processes: &[ProcessView<'_, P>],
    ) -> Option<RuleViolation> {
        self.settled(cx, processes)
    }

    /// Metrics that only a global observer can count, such as two clients holding the same lock.
    fn counts(&self) -> Vec<(&'static str, u64)> {
        Vec::new()
    }
}

dyn_clone::clone_trait_object!(<P: Protocol> Check<P>);

/// The [`Check::shared_table`] of a lab whose first check keeps a `T`.
pub fn table_as<T: Any>(table: &dyn Any) -> &T {
    table
        .downcast_ref()
        .expect("a lab's checks agree on their table")
}

/// The names of violated rules, each with its evidence.
pub type RuleViolations = Vec<(&'static str, RuleViolation)>;

/// A rule that has not been violated, but cannot be said to hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UncheckedRule {
    pub rule: &'static str,
    /// A clause that follows "not checked: ".
    pub reason: String,
}

/// How a run leaves the conditions under which a protocol promises its rules.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BrokenAssumption {
    pub record: RecordId,
    /// Sentences that name the assumption and what broke it.
    pub explain: String,
    /// Whether it is a kind of fault, which a search leaves out unless it is asked for.
    pub is_fault: bool,
}

/// Checks several rules on the processes' states. It costs more per record than a [`Check`].
pub trait StateCheck<P: Protocol>: DynClone {
    /// Called for each new record.
    fn observe(
        &mut self,
        cx: &CheckContext<'_, P>,
        processes: &[ProcessView<'_, P>],
        id: RecordId,
    ) -> RuleViolations;

    /// Checks liveness once the run has settled.
    fn settled(
        &mut self,
        cx: &CheckContext<'_, P>,
        processes: &[ProcessView<'_, P>],
    ) -> RuleViolations;

    /// The rules that were skipped or could not be applied so far.
    fn unchecked(&self, _ctx: &Context<P>) -> Vec<UncheckedRule> {
        Vec::new()
    }

    /// In the order in which they were broken.
    fn broken_assumptions(&self) -> &[BrokenAssumption] {
        &[]
    }

    /// The first exception in a user's program, unless it was raised in a tests file.
    fn raised_error(&self) -> Option<&ProgramError> {
        None
    }
}

dyn_clone::clone_trait_object!(<P: Protocol> StateCheck<P>);

/// A rule and its check.
#[derive(Clone)]
pub struct RuleCheck<P: Protocol> {
    /// The rule's name, as in the lab's table.
    pub(crate) rule: &'static str,
    pub(crate) check: Box<dyn Check<P>>,
}

impl<P: Protocol> RuleCheck<P> {
    /// Pairs a check with a rule from the lab's table.
    pub fn new(rule: &'static str, check: impl Check<P> + 'static) -> RuleCheck<P> {
        RuleCheck {
            rule,
            check: Box::new(check),
        }
    }
}
