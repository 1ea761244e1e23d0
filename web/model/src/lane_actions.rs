//! The one or two actions at the end of each lane. "Keep sending requests" chooses among the same.

use crate::command::Command;
use crate::requests;
use crate::session::Session;
use lightcone_base::format::{capitalised, identifier_to_words};
use lightcone_base::random::{Purpose, random_u64};
use lightcone_protocol::LaneRequest;
use lightcone_trace::frame::Status;
use lightcone_trace::{Action, NodeId};

/// More buttons would take too much of the diagram's width.
const ACTIONS_MAX: usize = 2;
/// One generated request in this many may repeat an operation, so that clients also contend.
const REPEAT_EVERY: usize = 3;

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
    let name = s.process_name(node);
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
    match s.process_status(node.into()) {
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

/// A request for a random process. The operations take turns, so that a queue with more consumers
/// than producers is not always empty.
pub(crate) fn generated_request(s: &Session) -> Option<Action> {
    let mut offers = Vec::new();
    for node in 0..s.run().names().len() as NodeId {
        if s.process_status(node.into()) == Status::Up {
            offers.extend(
                lane_requests(s, node)
                    .into_iter()
                    .map(|request| (node, request)),
            );
        }
    }
    let scenario = s.run().scenario();
    let previous = requests::latest_first(scenario)
        .next()
        .map(|request| request.operation.name);
    let may_repeat = scenario.acts.len().is_multiple_of(REPEAT_EVERY);
    if !may_repeat
        && offers
            .iter()
            .any(|(_, request)| Some(request.operation) != previous)
    {
        offers.retain(|(_, request)| Some(request.operation) != previous);
    }
    let bits = random_u64(
        scenario.seed,
        Purpose::Workload,
        0,
        0,
        scenario.acts.len() as u64,
    );
    let (node, request) = &offers[bits.checked_rem(offers.len() as u64)? as usize];
    requests::from_lane(s, *node, request)
}
