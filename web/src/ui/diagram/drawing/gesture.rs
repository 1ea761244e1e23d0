//! What a click or drag means in a drawing.

use super::label::MessageLabel;
use crate::ui::controls::{svg_circle, svg_line, svg_text};
use crate::ui::diagram::retime::{fraction_to_px, px_to_us};
use lightcone_base::format::format_ms;
use lightcone_diagram::scene::{Point, Scene};
use lightcone_model::page::command::Command;
use lightcone_model::session::{
    DrawCommand, LanePoint, Session, ViewCommand, first_free_point, lane_point_of, message_text,
    unused_message_text,
};
use lightcone_trace::{NodeId, RecordId, RecordKind};
use yew::prelude::*;

/// A shorter movement counts as a click.
const DRAG_THRESHOLD_PX: f32 = 6.0;
/// An arrow that leans back by more than this was drawn from its head to its tail.
const BACKWARDS_PX: f32 = 16.0;

/// A pressed pointer.
pub(super) struct DrawGesture {
    /// The picture at the press. Saving a label discards the painted one.
    scene: Scene,
    start: Point,
    pub current: Point,
}

#[derive(Default)]
pub(super) struct GestureOutcome {
    pub command: Option<Command>,
    /// The message whose text the user can now type.
    pub label: Option<MessageLabel>,
}

fn midpoint(a: Point, b: Point) -> Point {
    (a.0.midpoint(b.0), a.1.midpoint(b.1))
}

impl DrawGesture {
    pub(super) fn new(scene: &Scene, at: Point) -> DrawGesture {
        DrawGesture {
            scene: scene.clone(),
            start: at,
            current: at,
        }
    }

    fn is_click(&self) -> bool {
        (self.current.0 - self.start.0).hypot(self.current.1 - self.start.1) < DRAG_THRESHOLD_PX
    }

    fn lane_point(&self, s: &Session, node: NodeId, at: Point) -> LanePoint {
        let (first, length) = self.scene.plot_span();
        first_free_point(
            s.run(),
            node,
            px_to_us(
                s,
                (first, length),
                self.scene.along(at).0.clamp(first, first + length),
            ),
        )
    }

    /// The event under the press. A request's flag stands for the event below it.
    fn pressed_event(&self, s: &Session) -> Option<RecordId> {
        let trace = s.run().trace();
        let id = self
            .scene
            .event_at(self.start)
            .filter(|id| *id < trace.len() && lane_point_of(s.run(), *id).is_some())?;
        Some(
            id + RecordId::from(
                trace.record(id).kind == RecordKind::Request && id + 1 < trace.len(),
            ),
        )
    }

    /// The message or move that the drag would make.
    fn draw_command(&self, s: &Session) -> Option<DrawCommand> {
        let first = self.scene.nearest_lane(self.start)?;
        let last = self.scene.nearest_lane(self.current)?;
        let end = self.lane_point(s, last, self.current);
        if first == last {
            return Some(DrawCommand::Move(
                lane_point_of(s.run(), self.pressed_event(s)?)?,
                end.at_us,
            ));
        }
        let start = self.lane_point(s, first, self.start);
        let is_backwards =
            self.scene.along(self.current).0 < self.scene.along(self.start).0 - BACKWARDS_PX;
        let (from, to) = if is_backwards {
            (end, start)
        } else {
            (start, end)
        };
        Some(DrawCommand::AddMessage {
            from,
            to,
            text: unused_message_text(s.run()),
        })
    }

    pub(super) fn outcome(&self, s: &Session) -> GestureOutcome {
        if self.is_click() {
            self.click_outcome(s)
        } else {
            self.drag_outcome(s)
        }
    }

    /// A drag edits the run. If it does not stand for an edit, it pans.
    fn drag_outcome(&self, s: &Session) -> GestureOutcome {
        let Some(edit) = self.draw_command(s) else {
            let (start, _) = self.scene.along(self.start);
            let (current, _) = self.scene.along(self.current);
            let (_, plot_length) = self.scene.plot_span();
            let pan = ViewCommand::Pan(((start - current) / plot_length).into());
            return GestureOutcome {
                command: Some(Command::View(pan)),
                label: None,
            };
        };

        let label = match &edit {
            DrawCommand::AddMessage { from, text, .. } => Some(MessageLabel {
                send_point: *from,
                at: midpoint(self.start, self.current),
                text: text.clone(),
                can_delete: false,
            }),
            _ => None,
        };
        GestureOutcome {
            command: Some(Command::Draw(edit)),
            label,
        }
    }

    /// A click selects an event, adds one on a lane, or opens the label of an arrow.
    fn click_outcome(&self, s: &Session) -> GestureOutcome {
        let command = |command| GestureOutcome {
            command: Some(command),
            label: None,
        };
        let is_on_plot = self
            .scene
            .plot
            .is_some_and(|plot| plot.contains(self.start));
        let lane = if is_on_plot {
            self.scene.lane_at(self.start)
        } else {
            None
        };
        let arrow = self
            .scene
            .arrow_at(self.start)
            .filter(|arrow| arrow.origin < s.run().trace().len());

        match (self.pressed_event(s), lane, arrow) {
            (None, Some(node), _) => command(Command::Draw(DrawCommand::AddLocalEvent(
                self.lane_point(s, node, self.start),
            ))),
            (None, _, Some(arrow)) => {
                let label =
                    lane_point_of(s.run(), arrow.origin).zip(message_text(s.run(), arrow.origin));
                GestureOutcome {
                    command: None,
                    label: label.map(|(send, text)| MessageLabel {
                        send_point: send,
                        at: self.start,
                        text,
                        can_delete: true,
                    }),
                }
            }
            (event, ..) => command(Command::View(ViewCommand::Select(event))),
        }
    }

    pub(super) fn render_preview(&self, s: &Session) -> Html {
        let name = |lane_point: LanePoint| s.document.process_name(lane_point.node);
        let point = |lane_point: LanePoint| {
            self.scene.along((
                fraction_to_px(
                    self.scene.plot_span(),
                    s.view
                        .viewport
                        .fraction_of_time(s.run(), s.index(), lane_point.at_us as f64),
                ),
                self.scene.lanes[usize::from(lane_point.node)],
            ))
        };
        let (from, to, caption) = match self.draw_command(s) {
            _ if self.is_click() => return html! {},
            Some(DrawCommand::AddMessage { from, to, .. }) => (
                point(from),
                point(to),
                format!("{} → {}", name(from), name(to)),
            ),
            Some(DrawCommand::Move(from, at_us)) => (
                point(from),
                point(LanePoint { at_us, ..from }),
                format_ms(at_us),
            ),
            _ => (self.start, self.current, String::new()),
        };

        html! {
            <>
                { svg_line("moved", from, to) }
                { svg_circle("handle", to, 6.0) }
                { svg_text(&caption, (to.0, to.1 - 14.0), Some("middle")) }
            </>
        }
    }
}
