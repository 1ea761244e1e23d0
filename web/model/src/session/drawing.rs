//! Edits a run as a drawing: events and arrows at fixed times.
//!
//! A drawing is an ordinary scenario. Each edit reads the strokes from the trace, changes one, and
//! writes all actions again, so that no other arrow moves.

use super::Session;
use lightcone_base::json::{InputError, Payload, quote};
use lightcone_diagram::Axis;
use lightcone_engine::Run;
use lightcone_spec::Value;
use lightcone_trace::{
    Action, ActionTime, MessageChange, MessageSelector, NodeId, PlannedAction, RecordId,
    RecordKind, RequestAction,
};
use std::collections::BTreeMap;

/// Drawn events snap to whole milliseconds.
const GRID_US: u64 = 1_000;
/// Every edit replays the run.
const DRAWING_ACTIONS_MAX: usize = 2_000;
/// The argument that has a message's text.
const MESSAGE_TEXT_ARG: &str = "message";

/// A request with the messages that it sends.
struct DrawnRequest {
    at_us: u64,
    request: RequestAction,
    /// Each receiver and the time of arrival; `None` if the message is lost.
    arrivals: Vec<(NodeId, Option<u64>)>,
    /// The receivers for which it is still held.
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
    let (mut requests, mut received) = (BTreeMap::new(), BTreeMap::new());
    for id in 0..trace.len() {
        let record = trace.record(id);
        if let (RecordKind::Request, Some(Action::Request(request))) =
            (record.kind, run.action_of(id))
        {
            requests.insert(
                id,
                DrawnRequest {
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
    let held = run.frame().in_flight;
    for id in 0..trace.message_count() {
        let message = trace.message(id);
        if let Some(drawn) = requests.get_mut(&trace.record(message.send).cause) {
            drawn
                .arrivals
                .push((message.to, received.get(&id).copied()));
            drawn.held_for.extend(
                held.iter()
                    .any(|flight| flight.carries(id))
                    .then_some(message.to),
            );
        }
    }
    requests.into_values().collect()
}

fn to_planned_actions(mut requests: Vec<DrawnRequest>) -> Vec<PlannedAction> {
    requests.sort_by_key(|drawn| drawn.at_us);
    let (mut actions, mut sent) = (Vec::new(), BTreeMap::new());
    for DrawnRequest {
        at_us,
        request,
        arrivals,
        held_for,
    } in requests
    {
        let (when, from) = (ActionTime::At(at_us), request.node);
        actions.push(PlannedAction {
            when,
            act: Action::Request(request),
        });
        for (to, arrival) in arrivals {
            let n = *sent.entry((from, to)).and_modify(|n| *n += 1).or_insert(1);
            if held_for.contains(&to) {
                continue;
            }
            let change = arrival.map_or(MessageChange::Drop, |us| {
                MessageChange::DeliverIn(us - at_us)
            });
            actions.push(PlannedAction {
                when,
                act: Action::Message {
                    which: MessageSelector::OnLink { from, to, n },
                    surgery: change,
                },
            });
        }
    }
    actions
}

impl Session {
    /// Whether the run consists only of what a drawing can express.
    pub fn can_draw(&self) -> bool {
        let scenario = self.run.scenario();
        let is_drawable = |planned: &PlannedAction| {
            matches!(
                planned.act,
                Action::Request(_)
                    | Action::Message {
                        surgery: MessageChange::Drop | MessageChange::DeliverIn(_),
                        ..
                    }
            )
        };
        self.lab().capabilities().drawing
            && scenario.network.duplicate_ppm == 0
            && scenario.acts.len() <= DRAWING_ACTIONS_MAX
            && scenario.acts.iter().all(is_drawable)
    }

    pub fn is_drawing(&self) -> bool {
        self.drawing
            && self.axis() == Axis::Time
            && self.view_state.cut.is_none()
            && self.can_draw()
    }

    /// The first grid point from `us` on at which a lane has no event.
    pub fn first_free_point(&self, node: NodeId, us: f64) -> LanePoint {
        let trace = self.run.trace();
        let mut at_us = (us / GRID_US as f64).round().max(1.0) as u64 * GRID_US;
        while (trace.first_at(at_us)..trace.count_until(at_us))
            .any(|id| trace.record(id).node == node)
        {
            at_us += GRID_US;
        }
        LanePoint { node, at_us }
    }

    /// Where an event is, if it is part of the drawing.
    pub fn lane_point_of(&self, id: RecordId) -> Option<LanePoint> {
        let record = self.run.trace().record(id);
        let is_drawn = matches!(
            record.kind,
            RecordKind::Request | RecordKind::Local | RecordKind::Send | RecordKind::Receive
        );
        is_drawn.then_some(LanePoint {
            node: record.node,
            at_us: record.at_us,
        })
    }

    /// The command that deletes the event selected last.
    pub fn delete_selected_command(&self) -> Option<DrawCommand> {
        let [first, second] = self.selected();
        self.lane_point_of(second.or(first).filter(|_| self.is_drawing())?)
            .map(DrawCommand::Delete)
    }

    /// The text that a send event sends.
    pub fn message_text(&self, send: RecordId) -> Option<String> {
        let Action::Request(request) = self.run.action_of(self.run.trace().record(send).cause)?
        else {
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
    pub fn unused_message_text(&self) -> String {
        let used: Vec<String> = (0..self.run.trace().message_count())
            .map(|id| self.run.message_label(id))
            .collect();
        (1..=used.len() + 1)
            .map(|n| format!("m{n}"))
            .find(|text| !used.contains(text))
            .unwrap_or_default()
    }

    /// Carries out an edit as one undo step.
    pub(crate) fn handle_draw_command(&mut self, command: DrawCommand) -> Result<(), InputError> {
        if !self.can_draw() {
            return Ok(());
        }
        let mut requests = drawn_requests(&self.run);
        let mut names = self.named_points();
        let label = match command {
            DrawCommand::Toggle => {
                self.toggle_drawing();
                return Ok(());
            }
            DrawCommand::AddLocalEvent(point) => {
                requests.push(self.parse_drawn_request(point, "local")?);
                "draw a local event"
            }
            DrawCommand::AddMessage { from, to, text } => {
                let operation = format!(
                    "send {} {}",
                    self.run.names()[usize::from(to.node)],
                    quote(&text)
                );
                let arrivals = vec![(to.node, Some(to.at_us.max(from.at_us + GRID_US)))];
                requests.push(DrawnRequest {
                    arrivals,
                    ..self.parse_drawn_request(from, &operation)?
                });
                "draw a message"
            }
            DrawCommand::Move(point, to_us) => {
                let Some(drawn) = requests.iter_mut().find(|drawn| drawn.has_endpoint(point))
                else {
                    return Ok(());
                };
                let before = drawn.endpoints();
                drawn.move_endpoint(point, to_us);
                let after = drawn.endpoints();
                for (named, _) in &mut names {
                    *named = before
                        .iter()
                        .position(|end| end == named)
                        .map_or(*named, |i| after[i]);
                }
                "move an event"
            }
            DrawCommand::Rename(point, text) => {
                let sends = |drawn: &&mut DrawnRequest| {
                    drawn.start() == point && !drawn.arrivals.is_empty()
                };
                let Some(drawn) = requests.iter_mut().find(sends) else {
                    return Ok(());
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
                    return Ok(());
                };
                if requests.remove(index).arrivals.is_empty() {
                    "delete an event"
                } else {
                    "delete a message"
                }
            }
        };
        let last_us = requests
            .iter()
            .flat_map(|drawn| &drawn.arrivals)
            .filter_map(|(_, at_us)| *at_us)
            .max();
        let window = self.viewport.window;
        self.replace_actions(to_planned_actions(requests), label.into());
        self.run.extend(last_us.unwrap_or(0));
        self.restore_names(&names);
        self.write_drawing_as_rows();
        self.seek_time(self.branch_end_us());
        // The drawing must not move under the pointer, but rows may have made it longer.
        self.viewport.window = if self.is_ended_by_script() {
            self.default_window()
        } else {
            window
        };
        Ok(())
    }

    /// A name belongs to an event's number on its lane, which an edit can change.
    fn named_points(&self) -> Vec<(LanePoint, String)> {
        (0..self.run.trace().len())
            .filter_map(|id| Some((self.lane_point_of(id)?, self.run.event_name(id)?.into())))
            .collect()
    }

    fn restore_names(&mut self, names: &[(LanePoint, String)]) {
        if names.is_empty() {
            return;
        }
        let (mut scenario, run) = (self.run.scenario().clone(), self.completed_run());
        let trace = run.trace();
        let entry = |(point, name): &(LanePoint, String)| {
            let mut instant = (trace.first_at(point.at_us)..trace.count_until(point.at_us))
                .map(|id| trace.record(id));
            Some((
                (
                    point.node,
                    instant
                        .find(|record| record.node == point.node && record.kind.ticks())?
                        .tick,
                ),
                name.clone(),
            ))
        };
        scenario.set_event_names(names.iter().filter_map(entry).collect());
        self.replay(scenario);
    }

    fn toggle_drawing(&mut self) {
        self.drawing = !self.is_drawing();
        if self.drawing {
            self.view_state.cut = None;
            self.pause();
            self.seek_time(self.branch_end_us());
            self.set_axis(Axis::Time);
        }
    }

    fn parse_drawn_request(
        &self,
        point: LanePoint,
        operation: &str,
    ) -> Result<DrawnRequest, InputError> {
        let line = format!("{} {operation}", self.run.names()[usize::from(point.node)]);
        let Action::Request(request) = self.run.scenario().read_line(&line)? else {
            unreachable!("a line that starts with a process is a request")
        };
        Ok(DrawnRequest {
            at_us: point.at_us,
            request,
            arrivals: Vec::new(),
            held_for: Vec::new(),
        })
    }
}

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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::default_scenario;
    use lightcone_labs::BUILT_IN;
    use lightcone_scenario::Scenario;

    fn point_at_ms(node: NodeId, ms: u64) -> LanePoint {
        LanePoint {
            node,
            at_us: ms * 1_000,
        }
    }

    /// Each received message's text, and when it was sent and received in µs.
    fn arrows(s: &Session) -> Vec<(String, u64, u64)> {
        let trace = s.run.trace();
        let receives = (0..trace.len())
            .map(|id| trace.record(id))
            .filter(|record| record.kind == RecordKind::Receive);
        receives
            .map(|r| {
                (
                    s.run.message_label(r.message),
                    trace.message(r.message).sent_us,
                    r.at_us,
                )
            })
            .collect()
    }

    #[test]
    fn an_edit_changes_only_its_own_arrow() {
        let mut s = Session::new(BUILT_IN, Scenario::empty(default_scenario(BUILT_IN).lab));
        let message = |from, to, text: &str| DrawCommand::AddMessage {
            from: point_at_ms(0, from),
            to: point_at_ms(1, to),
            text: text.into(),
        };
        for command in [
            message(50, 60, "late"),
            // An earlier message on the same link, which the first one overtakes.
            message(10, 90, "early"),
            DrawCommand::Rename(point_at_ms(0, 10), "slow".into()),
            DrawCommand::Move(point_at_ms(1, 60), 70_000),
        ] {
            s.handle_draw_command(command).expect("a valid edit");
        }
        assert_eq!(
            arrows(&s),
            [
                ("late".into(), 50_000, 70_000),
                ("slow".into(), 10_000, 90_000)
            ]
        );
        s.handle_draw_command(DrawCommand::Delete(point_at_ms(1, 90)))
            .expect("a valid edit");
        s.handle_draw_command(DrawCommand::Move(point_at_ms(0, 50), 80_000))
            .expect("a valid edit");
        assert_eq!(arrows(&s), [("late".into(), 80_000, 81_000)]);
        assert_eq!(s.undo().as_deref(), Some("move an event"));
        assert_eq!(s.tree.branches().len(), 1);
    }

    #[test]
    fn drawing_in_a_scenario_keeps_its_arrows() {
        for builtin in default_scenario(BUILT_IN).lab.spec().scenarios {
            let mut s = Session::new(
                BUILT_IN,
                lightcone_labs::parse(&builtin.json()).expect("a scenario"),
            );
            s.seek_time(s.end_us());
            let before = arrows(&s);
            s.handle_draw_command(DrawCommand::AddLocalEvent(s.first_free_point(0, 0.0)))
                .expect("a valid edit");
            assert_eq!(arrows(&s), before, "{}", builtin.id);
        }
    }
}
