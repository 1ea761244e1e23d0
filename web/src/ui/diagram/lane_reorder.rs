//! Previews where a dragged lane goes, and moves lanes with the keyboard.

pub(super) use lightcone_model::features::diagram::gestures::lane_reorder::*;

use crate::ui::controls::{svg_line, svg_text};
use lightcone_diagram::Orientation;
use lightcone_diagram::scene::{Point, Scene};
use lightcone_model::page::command::{MenuTarget, move_lane_command};
use lightcone_model::session::{Session, ViewCommand};
use lightcone_trace::NodeId;
use web_sys::KeyboardEvent;
use yew::prelude::*;

/// Previews where the lane would be dropped.
pub(super) fn render_drop_preview(s: &Session, scene: &Scene, node: NodeId, at: Point) -> Html {
    let (positions, before) = other_lane_positions(s, scene, node, at);
    let (Some(plot), Some(own)) = (scene.plot, scene.lanes.get(usize::from(node))) else {
        return html! {};
    };
    let half = positions
        .iter()
        .map(|position| (position - own).abs())
        .fold(f32::MAX, f32::min)
        / 2.0;
    let drop_position = match (
        before.checked_sub(1).and_then(|i| positions.get(i)),
        positions.get(before),
    ) {
        (Some(a), Some(b)) => (a + b) / 2.0,
        (Some(a), None) => a + half,
        (None, Some(b)) => b - half,
        (None, None) => *own,
    };
    let end = match scene.orientation {
        Orientation::Right => plot.x + plot.w,
        Orientation::Down => plot.y + plot.h,
    };
    let from = scene.along((0.0, drop_position));
    let to = scene.along((end, drop_position));
    let label_position = (plot.x.max(from.0) + 8.0, plot.y.max(from.1 - 6.0));
    let name = s.document.process_name(node);
    html! {
        <>{ svg_line("lane-goal", from, to) }{ svg_text(name, label_position, None) }</>
    }
}

/// Alt with an arrow key moves the focused lane.
pub(super) fn command_for_key(
    s: &Session,
    target: Option<MenuTarget>,
    e: &KeyboardEvent,
) -> Option<ViewCommand> {
    let Some(MenuTarget::Node(node)) = target else {
        return None;
    };
    if !e.alt_key() || e.ctrl_key() || e.meta_key() {
        return None;
    }
    let forward = match e.key().as_str() {
        "ArrowUp" => false,
        "ArrowDown" => true,
        _ => return None,
    };
    let (command, disabled_reason) = move_lane_command(&s.lanes(), node, forward);
    disabled_reason.is_none().then_some(command)
}
