//! Previews the arrow that the user is drawing.

pub(super) use lightcone_model::gestures::drag_request::*;

use crate::ui::controls::{svg_circle, svg_line, svg_text};
use lightcone_base::format::format_ms;
use lightcone_diagram::scene::Scene;
use lightcone_model::requests;
use lightcone_model::session::Session;
use lightcone_trace::NodeId;
use yew::prelude::*;

/// The arrow with a label that previews its effect.
pub(super) fn render_arrow_preview(s: &Session, scene: &Scene, drag: &ArrowDrag) -> Html {
    let name = |node: NodeId| {
        s.run()
            .display_names()
            .get(usize::from(node))
            .map_or("", String::as_str)
    };
    let to = target_lane(scene, drag);
    let end = to.map_or(drag.pointer, |to| {
        scene.along((scene.along(drag.pointer).0, scene.lanes[usize::from(to)]))
    });
    let sent_text = drag
        .start_us
        .map(|us| format!(", sent at {}", format_ms(us as u64)))
        .unwrap_or_default();
    let caption = match to {
        Some(to) => {
            // Name the request if only one fits; otherwise a menu follows.
            let offers = requests::options_between(s, drag.from, to);
            let request_text = if let [only] = &*offers {
                format!(": {}", only.label)
            } else {
                String::new()
            };
            let arrives = arrival_us(s, scene, drag)
                .map(|us| format!(", arrives at {}", format_ms(us)))
                .unwrap_or_default();
            format!(
                "{} → {}{request_text}{sent_text}{arrives}",
                name(drag.from),
                name(to)
            )
        }
        None => format!("from {} to another lane{sent_text}", name(drag.from)),
    };
    let right = scene.plot.map_or(scene.width, |p| p.x + p.w);
    let (anchor, x) = if end.0 > (right - 380.0).max(right / 2.0) {
        ("end", end.0 - 12.0)
    } else {
        ("start", end.0 + 12.0)
    };
    html! {
        <>
            { svg_line("moved", drag.start, end) }
            { svg_circle("handle", end, 6.0) }
            { svg_text(&caption, (x, end.1 - 10.0), Some(anchor)) }
        </>
    }
}
