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
        && s.lab().script_profile().common_requests.is_empty()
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
            let requests = lane_requests(s, node).into_iter().map(request);
            requests
                .chain([fault("Crash", Action::Crash(node))])
                .take(ACTIONS_MAX)
                .collect()
        }
    }
}

/// The first request of the process that has gone longest without one.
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
        let command = lane_actions(s, node).into_iter().next()?.command;
        matches!(command, Command::LaneRequest(..)).then_some((node, command))
    };
    let offers = (0..s.run().names().len() as NodeId).filter_map(offer);
    let (_, command) = offers.min_by_key(|&(node, _)| latest_request(node))?;
    Some(command)
}
