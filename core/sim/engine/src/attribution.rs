//! Says which action each event belongs to, so that the event can be found again after an edit.
//!
//! An event belongs to the request or fault that has caused it. One that a timer or the start-up has
//! caused belongs to the last action before that, but is still found if another comes in between.

use crate::Run;
use crate::event_pattern::{EventPattern, messages_of};
use lightcone_scenario::{Element, Remark};
use lightcone_split::split_point;
use lightcone_trace::{Action, MessageId, RecordId, RecordKind};

/// The record at which each record's chain of causes begins.
pub struct Attribution<'a> {
    run: &'a Run,
    /// By the record's distance from the trace's first.
    roots: Vec<RecordId>,
    /// The records of requests and faults, in order.
    actions: Vec<RecordId>,
}

impl<'a> Attribution<'a> {
    /// Reads all known records.
    pub fn of(run: &'a Run) -> Attribution<'a> {
        let mut attribution = Attribution {
            run,
            roots: Vec::new(),
            actions: Vec::new(),
        };
        for id in run.trace().ids() {
            let cause = direct_cause(run, id).filter(|cause| *cause >= run.trace().first());
            let root = cause.map_or(id, |cause| attribution.root(cause));
            attribution.roots.push(root);
            if root == id && is_action(run, id) {
                attribution.actions.push(id);
            }
        }
        attribution
    }

    fn root(&self, id: RecordId) -> RecordId {
        self.roots[(id - self.run.trace().first()) as usize]
    }

    /// The record of the action that an event belongs to. `None` in the start-up.
    pub fn action(&self, id: RecordId) -> Option<RecordId> {
        let root = self.root(id);
        // A setting of the network changes events, but leads to none.
        let owns = |action: &RecordId| {
            *action == root || self.run.trace().record(*action).kind != RecordKind::Network
        };
        let earlier = self.actions.partition_point(|action| *action <= root);
        self.actions[..earlier].iter().copied().rfind(owns)
    }

    /// The record of the action from which a chain of causes leads to an event.
    pub fn causing_action(&self, id: RecordId) -> Option<RecordId> {
        self.action(id).filter(|action| *action == self.root(id))
    }

    /// The records from an action on that no other action has caused.
    fn scope(&self, action: Option<RecordId>) -> impl Iterator<Item = RecordId> + Clone {
        let trace = self.run.trace();
        (action.unwrap_or(trace.first())..trace.len()).filter(move |id| {
            let root = self.root(*id);
            Some(root) == action
                || (Some(root) > action && self.actions.binary_search(&root).is_err())
        })
    }

    /// An event's pattern among the events of its action. For `message`, see [`EventPattern::of`].
    pub fn describe(&self, id: RecordId, message: Option<MessageId>) -> EventPattern {
        EventPattern::of(self.run, id, message, self.scope(self.action(id)))
    }

    /// The inverse of [`Attribution::describe`].
    pub fn find(&self, action: Option<RecordId>, pattern: &EventPattern) -> Option<RecordId> {
        pattern.find(self.run, self.scope(action))
    }

    /// An action's pattern among all actions.
    pub fn describe_action(&self, action: RecordId) -> EventPattern {
        EventPattern::of(self.run, action, None, self.actions.iter().copied())
    }

    /// The inverse of [`Attribution::describe_action`].
    pub fn find_action(&self, pattern: &EventPattern) -> Option<RecordId> {
        pattern.find(self.run, self.actions.iter().copied())
    }

    /// The stored patterns of an event's action and of the event.
    fn write(&self, id: RecordId, message: Option<MessageId>) -> (String, String) {
        let action = self.action(id).map(|action| self.describe_action(action));
        let action = action.map(|pattern| pattern.to_stored());
        (
            action.unwrap_or_default(),
            self.describe(id, message).to_stored(),
        )
    }

    /// The inverse of [`Attribution::write`], with the event's pattern.
    #[split_point("script", Attribution)]
    fn read(&self, action: &str, event: &str) -> Option<(RecordId, EventPattern)> {
        let action = match action {
            "" => None,
            text => Some(self.find_action(&EventPattern::from_stored(text)?)?),
        };
        let pattern = EventPattern::from_stored(event)?;
        Some((self.find(action, &pattern)?, pattern))
    }

    /// Ties a remark to an event.
    pub fn attach(&self, remark: &mut Remark, id: RecordId) {
        (remark.action, remark.event) = self.write(id, None);
    }

    /// The event that a remark is tied to, if the run has it.
    pub fn event_of(&self, remark: &Remark) -> Option<RecordId> {
        Some(self.read(&remark.action, &remark.event)?.0)
    }

    /// How a scenario refers to a message that it hides.
    pub fn element_of(&self, id: MessageId) -> Element {
        let (action, event) = self.write(self.run.trace().message(id).send, Some(id));
        Element::Message { action, event }
    }

    /// The inverse of [`Attribution::element_of`], if the run has that message.
    pub fn message_of(&self, element: &Element) -> Option<MessageId> {
        let Element::Message { action, event } = element else {
            return None;
        };
        let (send, pattern) = self.read(action, event)?;
        pattern.messages(self.run, send).next()
    }
}

/// A timeout or a request starts a chain of its own. A change to a message continues that message's.
fn direct_cause(run: &Run, id: RecordId) -> Option<RecordId> {
    let record = run.trace().record(id);
    match record.kind {
        RecordKind::Timeout | RecordKind::Request => None,
        RecordKind::Act => {
            let message = messages_of(run, id).next()?;
            Some(run.trace().message(message).send)
        }
        _ => record.cause_id(),
    }
}

/// Whether a record is that of an action, other than a change to a message.
fn is_action(run: &Run, id: RecordId) -> bool {
    use RecordKind::{Crash, Pause, Restart, Resume, Timeout};
    let record = run.trace().record(id);
    match (record.kind, run.action_of(id)) {
        (Crash | Restart | Pause | Resume, _) => true,
        (Timeout, _) => record.code == 1,
        (_, Some(Action::Message { .. }) | None) => false,
        (_, Some(_)) => true,
    }
}
