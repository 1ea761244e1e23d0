//! Draws a message's focus ring, and its path while its arrowhead is dragged.

pub(super) use lightcone_model::features::diagram::gestures::retime::*;

use crate::ui::controls::{svg_circle, svg_line, svg_text};
use lightcone_base::format::format_ms;
use lightcone_diagram::Orientation;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::write::svg::format_number;
use lightcone_model::page::command::MenuTarget;
use lightcone_model::session::Session;
use lightcone_trace::frame::Status;
use yew::prelude::*;

/// The focus ring and accessible name of a target.
pub(super) fn focus_ring_and_label(
    s: &Session,
    scene: &Scene,
    arrows: &[InFlightArrow],
    target: MenuTarget,
) -> (Html, String) {
    let Some((x, y)) = target_position(scene, arrows, target) else {
        return Default::default();
    };
    let (mark, name) = match target {
        MenuTarget::Node(node) => (
            lane_focus_ring(scene.orientation, x, y),
            s.document.process_name(node).to_string(),
        ),
        MenuTarget::Message(id, _) => (
            svg_circle("key-mark", (x, y), 11.0),
            format!("message {}", s.run().quoted_message_label(id)),
        ),
        MenuTarget::Event(_)
        | MenuTarget::Step(_)
        | MenuTarget::ChangeAction(_)
        | MenuTarget::AtOnce
        | MenuTarget::Link(..)
        | MenuTarget::LinkFaults(..)
        | MenuTarget::Name(_)
        | MenuTarget::RequestOptions(..) => {
            return Default::default();
        }
    };
    (mark, format!("{name}: Enter opens its menu"))
}

/// Describes what will happen on arrival, given the current faults.
fn arrival_description(s: &Session, arrow: &InFlightArrow) -> &'static str {
    let frame = s.frame();
    let flight = frame
        .in_flight
        .iter()
        .find(|f| f.carries(arrow.message) && f.copy == arrow.copy);
    let is_cut = flight.is_some_and(|f| {
        let sides = frame
            .network
            .groups
            .as_ref()
            .map(|groups| (groups[usize::from(f.from)], groups[usize::from(f.to)]));
        sides.is_some_and(|(one, other)| one != other)
            || frame.network.blocked.contains(&(f.from, f.to))
    });
    let is_down =
        flight.is_some_and(|f| s.document.process_status(usize::from(f.to)) == Status::Crashed);
    if is_cut {
        "is blocked"
    } else if is_down {
        "reaches a crashed process"
    } else {
        "arrives"
    }
}

/// A message's remaining path and handle, or their preview during a drag.
pub(super) fn render_remaining_path(
    s: &Session,
    scene: &Scene,
    arrow: &InFlightArrow,
    moved_to: Option<f32>,
) -> Html {
    let right = scene.plot.map_or(scene.width, |p| p.x + p.w);
    let (destination, caption) = match moved_to {
        None => (arrow.destination, None),
        Some(along) => {
            let us = arrival_time_at(s, scene.plot_span(), along);
            let along = time_to_px(s, scene.plot_span(), us).unwrap_or(along);
            let shift_us = us.round() as i64 - arrow.arrive_us as i64;
            let shift = format!(
                "{}{}",
                if shift_us < 0 { "−" } else { "+" },
                format_ms(shift_us.unsigned_abs())
            );
            (
                scene.along((along, scene.along(arrow.destination).1)),
                Some(format!(
                    "{} at {} ({shift})",
                    arrival_description(s, arrow),
                    format_ms(us.round() as u64)
                )),
            )
        }
    };
    let (class, from) = if caption.is_some() {
        ("moved", arrow.from)
    } else {
        ("still-to-go", arrow.tip)
    };
    // Clear of the lane, and inside the picture.
    let side = if arrow.from.1 < destination.1 {
        -12.0
    } else {
        20.0
    };
    let (anchor, at) = if destination.0 > right - 150.0 {
        ("end", destination.0.min(right) - 8.0)
    } else {
        ("start", destination.0 + 8.0)
    };
    html! {
        <>
            { svg_line(class, from, destination) }
            if destination.0 <= right + 6.0 {
                { svg_circle("handle", destination, 6.0) }
            }
            if let Some(caption) = caption {
                { svg_text(&caption, (at, destination.1 + side), Some(anchor)) }
            }
        </>
    }
}

fn lane_focus_ring(orientation: Orientation, x: f32, y: f32) -> Html {
    let rect = match orientation {
        Orientation::Right => [2.0, y - 13.0, x - 6.0, 26.0],
        Orientation::Down => [x - 34.0, 2.0, 68.0, (y - 6.0).max(8.0)],
    };
    let [x, y, width, height] = rect.map(format_number);
    html! {
        <rect class="key-mark" {x} {y} {width} {height} rx="6" />
    }
}
