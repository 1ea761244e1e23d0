//! Pans and zooms with the mouse wheel.

use super::SceneRef;
use lightcone_diagram::scene::Point;
use lightcone_model::page::command::Command;
use lightcone_model::session::ViewCommand;
use web_sys::WheelEvent;
use yew::TargetCast;

/// Pixels per line of wheel movement.
pub(crate) const WHEEL_LINE_PX: f64 = 20.0;

/// The pan or zoom for a wheel event.
pub(crate) fn wheel_command(scene: &SceneRef, e: &WheelEvent, at: Point) -> Command {
    let scene = scene.painted.borrow();
    let (left, width) = scene.plot_span();
    let unit = if e.delta_mode() == WheelEvent::DOM_DELTA_LINE {
        WHEEL_LINE_PX
    } else {
        1.0
    };
    let (dx, dy) = (e.delta_x() * unit, e.delta_y() * unit);
    if e.shift_key() || dx.abs() > dy.abs() {
        let delta = if dx == 0.0 { dy } else { dx };
        return Command::View(ViewCommand::Pan(delta / f64::from(width)));
    }
    let anchor = f64::from((scene.along(at).0 - left) / width).clamp(0.0, 1.0);
    Command::View(ViewCommand::Zoom {
        factor: wheel_factor(dy),
        centre: anchor,
    })
}

/// By how much a turn of the wheel widens the visible range.
pub(crate) fn wheel_factor(down_px: f64) -> f64 {
    1.0 + (down_px * 0.0016).clamp(-0.33, 0.5)
}

/// Keeps the wheel from scrolling the page, and returns whether it did. An embedded page does so
/// only with Ctrl.
pub(crate) fn capture_wheel(e: &WheelEvent) -> bool {
    let is_embedded = e
        .target_dyn_into::<web_sys::Element>()
        .is_some_and(|t| matches!(t.closest(".embed"), Ok(Some(_))));
    let captures = !is_embedded || e.ctrl_key() || e.meta_key();
    if captures {
        e.prevent_default();
    }
    captures
}
