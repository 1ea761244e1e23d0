//! Gives the user time to answer a delivery by hand, as with a consumer's acknowledgement.
//!
//! A request normally plays out, which here includes the timeout that the answer should prevent.

use super::effects::FirstEffect;
use crate::session::Session;
use crate::session::requests::{AutomaticRequest, offered_request};
use lightcone_engine::Run;
use lightcone_engine::story::handler_of;
use lightcone_spec::Operation;
use lightcone_trace::causality::step_input;
use lightcone_trace::{Action, NodeId, RecordId, RecordKind, RequestAction};

/// The most records that are simulated to find a request's reply.
const RECORDS_MAX: u32 = 5_000;

impl Session {
    /// The operation with which the user has to answer deliveries to a process.
    pub(crate) fn manual_operation(&self, node: NodeId) -> Option<&'static Operation> {
        let automatic = AutomaticRequest::of(self).filter(|automatic| !automatic.is_on)?;
        let operation = self.lab().spec().operation(automatic.operation)?;
        operation
            .is_taken_by(self.run().role(node))
            .then_some(operation)
    }

    /// Lets playback stop where the request that was just made brings something to answer.
    pub(crate) fn pause_at_delivery(&mut self, request: &RequestAction) {
        if self.player.playback.is_playing()
            && !self.player.playback.is_live()
            && let Some(delivery) = find_delivery(self, request)
        {
            self.player.playback.await_effect(Some(delivery));
        }
    }

    /// The last record of the selected delivery, if an action is its receiver's reaction to it. A
    /// time would not follow the delivery when the run is edited.
    pub(super) fn answered_delivery(&self, action: &Action) -> Option<RecordId> {
        let [Some(selected), None] = self.view.selection.selected() else {
            return None;
        };
        let record = self.run().trace().record(selected);
        let operation = self.manual_operation(record.node_id()?)?;
        let is_reaction = match action {
            Action::Request(request) => {
                (request.node, request.operation.name) == (record.node, operation.name)
            }
            Action::Crash(node) | Action::Pause(node) => {
                *node == record.node && !self.document.frame.mid_step
            }
            _ => false,
        };
        let is_at_cursor =
            record.kind == RecordKind::Receive && record.at_us == self.player.playback.now_us();
        (is_reaction && is_at_cursor && !self.is_holding())
            .then(|| *handler_of(self.run().trace(), selected).end())
    }
}

fn find_delivery(s: &Session, request: &RequestAction) -> Option<FirstEffect> {
    let node = request.node;
    let operation = s.manual_operation(node)?;
    if operation.name == request.operation.name {
        return None;
    }
    let mut run = s.run().fork();
    run.seek_time(run.scenario().until_us, RECORDS_MAX);
    let reply = find_record(&run, s.run().position(), node, RecordKind::Reply)?;
    let at_us = run.trace().record(reply).at_us;

    // Try the answer. If the request has brought nothing, it ends without a message.
    let answer = offered_request(s, node, operation, None)?;
    run.seek_time(at_us, u32::MAX);
    let first = run.position();
    run.apply_action(answer.action, at_us);
    run.seek_time(run.scenario().until_us, RECORDS_MAX);
    let end = find_record(&run, first, node, RecordKind::Reply).unwrap_or(RecordId::MAX);
    let is_sent = find_record(&run, first, node, RecordKind::Send).is_some_and(|send| send < end);
    is_sent.then(|| FirstEffect {
        at_us,
        record: step_input(run.trace(), reply),
        description: format!(
            "{} can now {}. Press Play to see what happens otherwise.",
            s.document.process_name(node),
            answer.label
        ),
        started_playback: true,
    })
}

/// A process's first record of a kind between `from` and the cursor.
fn find_record(run: &Run, from: RecordId, node: NodeId, kind: RecordKind) -> Option<RecordId> {
    (from..run.position()).find(|&id| {
        let record = run.trace().record(id);
        (record.node, record.kind) == (node, kind)
    })
}
