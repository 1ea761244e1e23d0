//! Edits a run as a drawing: events and arrows at fixed times.
//!
//! A drawing is an ordinary script. Each edit reads the requests from the trace, changes one, and
//! writes all commands again, so that no other arrow moves.

use crate::session::completed_run;
use lightcone_base::json::{InputError, Payload, quote};
use lightcone_engine::Run;
use lightcone_script::edit::DrawnAction;
use lightcone_spec::{LinkChange, Value};
use lightcone_trace::{
    Action, MessageChange, NodeId, PlannedAction, RecordId, RecordKind, RequestAction,
};
use std::collections::BTreeMap;

/// Drawn events snap to whole milliseconds.
const GRID_US: u64 = 1_000;
/// A run with more actions cannot be drawn on, because every edit replays the whole run.
const DRAWING_ACTIONS_MAX: usize = 2_000;
/// The argument that has a message's text.
const MESSAGE_TEXT_ARG: &str = "message";

/// A place on a lane. Unlike a record id, it still names the same event after others were edited.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LanePoint {
    pub node: NodeId,
    pub at_us: u64,
}

#[derive(Clone, Debug, PartialEq)]
pub enum DrawCommand {
    /// Starts or stops drawing.
    Toggle,
    AddLocalEvent(LanePoint),
    AddMessage {
        from: LanePoint,
        to: LanePoint,
        text: String,
    },
    /// Moves an event to a time in µs.
    Move(LanePoint, u64),
    /// Changes the text that a send event sends.
    Rename(LanePoint, String),
    /// Deletes a local event, or the message at whose start or end the point is.
    Delete(LanePoint),
}

pub(super) struct Drawing {
    requests: Vec<DrawnRequest>,
    /// The changes of Delay and Loss, which apply to the messages that are not drawn.
    settings: Vec<DrawnAction>,
}

impl Drawing {
    pub(in crate::session) fn of(run: &Run) -> Drawing {
        Drawing {
            requests: drawn_requests(run),
            settings: network_changes(run),
        }
    }

    /// Applies a command. Returns the label for undo, or `None` if nothing has changed.
    pub(super) fn edit(
        &mut self,
        run: &Run,
        command: DrawCommand,
    ) -> Result<Option<&'static str>, InputError> {
        let requests = &mut self.requests;
        let is_gone = |point: LanePoint| usize::from(point.node) >= run.names().len();
        let label = match command {
            DrawCommand::Toggle => return Ok(None),
            // Undo may have removed the lane while the pointer was down.
            DrawCommand::AddLocalEvent(point) if is_gone(point) => return Ok(None),
            DrawCommand::AddMessage { from, to, .. } if is_gone(from) || is_gone(to) => {
                return Ok(None);
            }
            DrawCommand::AddLocalEvent(point) => {
                requests.push(parse_drawn_request(run, point, "local")?);
                "draw a local event"
            }
            DrawCommand::AddMessage { from, to, text } => {
                let operation = format!(
                    "send {} {}",
                    run.names()[usize::from(to.node)],
                    quote(&text)
                );
                let arrivals = vec![(to.node, Some(to.at_us.max(from.at_us + GRID_US)))];
                requests.push(DrawnRequest {
                    arrivals,
                    ..parse_drawn_request(run, from, &operation)?
                });
                "draw a message"
            }
            DrawCommand::Move(point, to_us) => {
                let Some(drawn) = requests.iter_mut().find(|drawn| drawn.has_endpoint(point))
                else {
                    return Ok(None);
                };
                drawn.move_endpoint(point, to_us);
                "move an event"
            }
            DrawCommand::Rename(point, text) => {
                let sends = |drawn: &&mut DrawnRequest| {
                    drawn.start() == point && !drawn.arrivals.is_empty()
                };
                let Some(drawn) = requests.iter_mut().find(sends) else {
                    return Ok(None);
                };
                drawn.request.args.set(
                    MESSAGE_TEXT_ARG,
                    Value::Json(Payload::from_json(&quote(&text))?),
                );
                "rename a message"
            }
            DrawCommand::Delete(point) => {
                let Some(index) = requests.iter().position(|drawn| drawn.has_endpoint(point))
                else {
                    return Ok(None);
                };
                if requests.remove(index).arrivals.is_empty() {
                    "delete an event"
                } else {
                    "delete a message"
                }
            }
        };
        Ok(Some(label))
    }

    /// A held message gets no time of arrival.
    pub(super) fn actions(self) -> Vec<DrawnAction> {
        let action = |mut drawn: DrawnRequest| {
            drawn
                .arrivals
                .retain(|(to, _)| !drawn.held_for.contains(to));
            DrawnAction {
                source: drawn.source,
                at_us: drawn.at_us,
                action: Action::Request(drawn.request),
                arrivals: drawn.arrivals,
            }
        };
        self.settings
            .into_iter()
            .chain(self.requests.into_iter().map(action))
            .collect()
    }
}

/// A request with the messages that it sends.
#[derive(Clone)]
struct DrawnRequest {
    /// Its record, unless it has just been drawn.
    source: Option<RecordId>,
    at_us: u64,
    request: RequestAction,
    /// Each receiver and the time of arrival; `None` if the message is lost.
    arrivals: Vec<(NodeId, Option<u64>)>,
    /// The receivers whose message is still held.
    held_for: Vec<NodeId>,
}

impl DrawnRequest {
    fn start(&self) -> LanePoint {
        LanePoint {
            node: self.request.node,
            at_us: self.at_us,
        }
    }

    fn endpoints(&self) -> Vec<LanePoint> {
        let ends = self.arrivals.iter().filter_map(|&(node, at_us)| {
            Some(LanePoint {
                node,
                at_us: at_us?,
            })
        });
        std::iter::once(self.start()).chain(ends).collect()
    }

    fn has_endpoint(&self, point: LanePoint) -> bool {
        self.endpoints().contains(&point)
    }

    /// Moves one end. A message never arrives before it is sent.
    fn move_endpoint(&mut self, point: LanePoint, to_us: u64) {
        if self.start() == point {
            self.at_us = to_us;
        }
        for (node, arrival) in &mut self.arrivals {
            let Some(at_us) = arrival else { continue };
            let wanted = if (*node, *at_us) == (point.node, point.at_us) {
                to_us
            } else {
                *at_us
            };
            *at_us = if wanted > self.at_us {
                wanted
            } else {
                self.at_us + GRID_US
            };
        }
    }
}

fn drawn_requests(run: &Run) -> Vec<DrawnRequest> {
    let mut run = run.fork();
    // Messages may still be in transit at the planned end.
    while let Some(next_us) = run.next_us() {
        run.seek_time(next_us, u32::MAX);
    }
    let trace = run.trace();
    let mut requests = BTreeMap::new();
    let mut received = BTreeMap::new();
    for (id, record) in trace.iter() {
        if let (RecordKind::Request, Some(Action::Request(request))) =
            (record.kind, run.action_of(id))
        {
            requests.insert(
                id,
                DrawnRequest {
                    source: Some(id),
                    at_us: record.at_us,
                    request: request.clone(),
                    arrivals: Vec::new(),
                    held_for: Vec::new(),
                },
            );
        } else if record.kind == RecordKind::Receive {
            received.insert(record.message, record.at_us);
        }
    }

    // Give each message to the request that has caused it. The run has nothing left to do, so a
    // message that is still in flight is held.
    let held = run.frame().in_flight;
    for id in 0..trace.message_count() {
        let message = trace.message(id);
        if let Some(drawn) = requests.get_mut(&trace.record(message.send).cause) {
            drawn
                .arrivals
                .push((message.to, received.get(&id).copied()));
            if held.iter().any(|flight| flight.carries(id)) {
                drawn.held_for.push(message.to);
            }
        }
    }
    requests.into_values().collect()
}

/// Whether the run consists only of what a drawing can express.
pub fn can_draw(run: &Run) -> bool {
    let scenario = run.scenario();
    let is_drawable = |planned: &PlannedAction| {
        matches!(
            planned.act,
            Action::Request(_)
                | Action::Network(LinkChange {
                    duplicate_ppm: None | Some(0),
                    ..
                })
                | Action::Message {
                    surgery: MessageChange::Drop | MessageChange::DeliverIn(_),
                    ..
                }
        )
    };
    run.scenario().lab.capabilities().drawing
        && scenario.network.duplicate_ppm == 0
        && scenario.acts.len() <= DRAWING_ACTIONS_MAX
        && scenario.acts.iter().all(is_drawable)
}

/// The first grid point from `us` on at which a lane has no event.
pub fn first_free_point(run: &Run, node: NodeId, us: f64) -> LanePoint {
    let trace = run.trace();
    let mut at_us = (us / GRID_US as f64).round().max(1.0) as u64 * GRID_US;
    while (trace.first_at(at_us)..trace.count_until(at_us)).any(|id| trace.record(id).node == node)
    {
        at_us += GRID_US;
    }
    LanePoint { node, at_us }
}

/// Where an event is, if it is part of the drawing.
pub fn lane_point_of(run: &Run, id: RecordId) -> Option<LanePoint> {
    let record = run.trace().record(id);
    let is_drawn = matches!(
        record.kind,
        RecordKind::Request | RecordKind::Local | RecordKind::Send | RecordKind::Receive
    );
    is_drawn.then_some(LanePoint {
        node: record.node,
        at_us: record.at_us,
    })
}

/// The text that a send event sends.
pub fn message_text(run: &Run, send: RecordId) -> Option<String> {
    let Action::Request(request) = run.action_of(run.trace().record(send).cause)? else {
        return None;
    };
    Some(
        request
            .args
            .json(request.operation.args, MESSAGE_TEXT_ARG)
            .display_text(),
    )
}

/// The first of `m1`, `m2`, … that no message has.
pub fn unused_message_text(run: &Run) -> String {
    let used: Vec<String> = (0..run.trace().message_count())
        .map(|id| run.message_label(id))
        .collect();
    (1..=used.len() + 1)
        .map(|n| format!("m{n}"))
        .find(|text| !used.contains(text))
        .unwrap_or_default()
}

fn network_changes(run: &Run) -> Vec<DrawnAction> {
    let run = completed_run(run);
    let change = |id: RecordId| {
        Some(DrawnAction {
            source: Some(id),
            at_us: run.trace().record(id).at_us,
            action: run.action_of(id)?.clone(),
            arrivals: Vec::new(),
        })
    };
    run.trace()
        .ids_of(RecordKind::Network)
        .filter_map(change)
        .collect()
}

fn parse_drawn_request(
    run: &Run,
    point: LanePoint,
    operation: &str,
) -> Result<DrawnRequest, InputError> {
    let line = format!("{} {operation}", run.names()[usize::from(point.node)]);
    let Action::Request(request) = run.scenario().read_line(&line)? else {
        unreachable!("a line that starts with a process is a request")
    };
    Ok(DrawnRequest {
        source: None,
        at_us: point.at_us,
        request,
        arrivals: Vec::new(),
        held_for: Vec::new(),
    })
}
