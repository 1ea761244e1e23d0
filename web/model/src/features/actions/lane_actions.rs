//! The one or two actions at the end of each lane.

use crate::page::command::Command;
use crate::session::Session;
use lightcone_base::format::{capitalised, identifier_to_words};
use lightcone_protocol::LaneRequest;
use lightcone_trace::frame::Status;
use lightcone_trace::{Action, NodeId, RecordKind};

/// More buttons would take too much of the diagram's width.
const ACTIONS_MAX: usize = 2;

#[derive(Clone, Debug, PartialEq)]
pub struct LaneAction {
    pub label: String,
    /// The label with the process, for those who cannot see the lane.
    pub description: String,
    pub command: Command,
}

/// A lab that recommends no requests, such as a program, gets its first operation.
fn lane_requests(s: &Session, node: NodeId) -> Vec<LaneRequest> {
    let mut requests = s.run().lane_requests(node);
    let mut operations = s.lab().spec().operations.iter();
    if requests.is_empty()
        && s.lab().script_profile().menu_operations().next().is_none()
        && let Some(first) = operations.find(|operation| operation.is_taken_by(s.run().role(node)))
    {
        let label = capitalised(&identifier_to_words(first.name));
        requests.push(LaneRequest::new(&label, first.name));
    }
    requests
}

pub fn lane_actions(s: &Session, node: NodeId) -> Vec<LaneAction> {
    let name = s.document.process_name(node);
    let fault = |label: &str, action: Action| LaneAction {
        label: label.into(),
        description: format!("{label} {name}"),
        command: Command::Action(action),
    };
    let request = |request: LaneRequest| LaneAction {
        label: request.label.clone(),
        description: format!("{} at {name}", request.label),
        command: Command::LaneRequest(node, request),
    };
    match s.document.process_status(node.into()) {
        Status::Crashed => vec![fault("Restart", Action::Restart(node))],
        Status::Paused => vec![fault("Resume", Action::Resume(node))],
        Status::Up => {
            let mut actions = Vec::from_iter(lane_requests(s, node).into_iter().map(request));
            // Where only one button fits, a server's is its fault.
            let place = if serves_clients(s, node) {
                0
            } else {
                actions.len()
            };
            actions.insert(place, fault("Crash", Action::Crash(node)));
            actions.truncate(ACTIONS_MAX);
            actions
        }
    }
}

/// Whether the lab's usual requests go to processes of another role.
fn serves_clients(s: &Session, node: NodeId) -> bool {
    let common = s.lab().script_profile().menu_operations();
    let mut operations = common
        .filter_map(|name| s.lab().spec().operation(name))
        .peekable();
    operations.peek().is_some()
        && operations.all(|operation| !operation.is_taken_by(s.run().role(node)))
}

/// The first request of the process that has gone longest without one. A server gets one only if
/// no client can take any.
pub(crate) fn next_request(s: &Session) -> Option<Command> {
    let trace = s.run().trace();
    let latest_request = |node: NodeId| {
        let mut earlier = (trace.first()..s.run().position()).rev();
        earlier.find(|&id| {
            let record = trace.record(id);
            record.kind == RecordKind::Request && record.node == node
        })
    };
    let offer = |node: NodeId| {
        let mut commands = lane_actions(s, node)
            .into_iter()
            .map(|action| action.command);
        Some((
            node,
            commands.find(|command| matches!(command, Command::LaneRequest(..)))?,
        ))
    };
    let offers = (0..s.run().names().len() as NodeId).filter_map(offer);
    let (_, command) =
        offers.min_by_key(|&(node, _)| (serves_clients(s, node), latest_request(node)))?;
    Some(command)
}
