//! Previews the arrow that the user is drawing.

pub(super) use lightcone_model::features::diagram::gestures::drag_request::*;

use crate::ui::controls::{svg_circle, svg_line, svg_text};
use lightcone_base::format::format_ms;
use lightcone_diagram::scene::{Point, Scene};
use lightcone_model::session::{Session, requests};
use lightcone_trace::NodeId;
use yew::prelude::*;

/// The room that a caption needs to the right of the arrow's head.
const CAPTION_WIDTH_PX: f32 = 380.0;
/// How far the caption is beside and above the arrow's head.
const CAPTION_GAP_PX: f32 = 12.0;
const CAPTION_RISE_PX: f32 = 10.0;
const HANDLE_RADIUS_PX: f32 = 6.0;

/// The arrow with a label that previews its effect.
pub(super) fn render_arrow_preview(s: &Session, scene: &Scene, drag: &ArrowDrag) -> Html {
    let to = target_lane(scene, drag);
    let head = match to {
        Some(to) => snap_to_lane(scene, drag.pointer, to),
        None => drag.pointer,
    };
    let caption = caption(s, scene, drag, to);

    // The caption moves to the left of the head if the right has too little room, and less than
    // the left.
    let (head_x, head_y) = head;
    let right = scene.plot.map_or(scene.width, |plot| plot.x + plot.w);
    let (anchor, caption_x) = if head_x > (right - CAPTION_WIDTH_PX).max(right / 2.0) {
        ("end", head_x - CAPTION_GAP_PX)
    } else {
        ("start", head_x + CAPTION_GAP_PX)
    };

    html! {
        <>
            { svg_line("moved", drag.start, head) }
            { svg_circle("handle", head, HANDLE_RADIUS_PX) }
            { svg_text(&caption, (caption_x, head_y - CAPTION_RISE_PX), Some(anchor)) }
        </>
    }
}

/// The point on a lane at the same time as `point`.
fn snap_to_lane(scene: &Scene, point: Point, lane: NodeId) -> Point {
    // `along` swaps x and y if time runs downwards. So it converts a point to coordinates along
    // and across the time axis, and also converts them back.
    let (along_time, _) = scene.along(point);
    let across_time = scene.lanes[usize::from(lane)];
    scene.along((along_time, across_time))
}

/// What releasing the arrow on the lane `to` would do.
fn caption(s: &Session, scene: &Scene, drag: &ArrowDrag, to: Option<NodeId>) -> String {
    let names = s.run().display_names();
    let name = |node: NodeId| names.get(usize::from(node)).map_or("", String::as_str);
    let sent = drag
        .start_us
        .map(|us| format!(", sent at {}", format_ms(us as u64)))
        .unwrap_or_default();
    let Some(to) = to else {
        return format!("from {} to another lane{sent}", name(drag.from));
    };

    // Name the request if only one fits; otherwise a menu follows.
    let offers = requests::options_between(s, drag.from, to);
    let request = if let [only] = &*offers {
        format!(": {}", only.label)
    } else {
        String::new()
    };
    let arrives = arrival_us(s, scene, drag)
        .map(|us| format!(", arrives at {}", format_ms(us)))
        .unwrap_or_default();
    format!("{} → {}{request}{sent}{arrives}", name(drag.from), name(to))
}
