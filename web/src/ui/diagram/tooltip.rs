//! The tooltip of the hovered event, with its clock before and after.

use super::SceneRef;
use crate::ui::controls::{client_point, local_point};
use lightcone_diagram::index::tooltips::{band_label, describe_event_plainly, format_event_time};
use lightcone_model::Model;
use lightcone_model::session::descriptions::describe_protocol_clock;
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

/// Distance from the event, in pixels.
const OFFSET_PX: f32 = 16.0;
/// Maximum width in pixels; must match static/styles/base.css.
const WIDTH_MAX_PX: f32 = 260.0;

/// The tooltip opens upwards for an event below this fraction of the canvas's height.
const OPENS_ABOVE_FRACTION: f32 = 0.55;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub canvas: NodeRef,
    pub scene: SceneRef,
    /// Whether it belongs to the compared branch.
    pub for_compared_run: bool,
}

#[component]
pub(crate) fn EventTooltip(props: &Props) -> Html {
    let s = props.model.get();
    let scene = props.scene.painted.borrow();

    let (run, index, hover) = match (s.document.comparison(), props.for_compared_run) {
        (None, true) => return html! {},
        (Some(compare), true) => (&compare.run, &compare.index, compare.hover),
        (_, false) => (s.run(), s.index(), s.view.selection.hover()),
    };
    let hitbox = hover.filter(|&id| id < run.trace().len());
    let hitbox = hitbox.and_then(|id| scene.events.iter().find(|e| e.id == id));
    let (Some(hitbox), Some(canvas)) = (hitbox, props.canvas.cast::<HtmlCanvasElement>()) else {
        return html! {};
    };

    let record = run.trace().record(hitbox.id);
    let (x, y) = scene.position_of(hitbox.id).unwrap_or(hitbox.at);
    let shares_mark = |id| scene.position_of(id) == Some((x, y));
    let step = if !props.for_compared_run && !s.view.question.hides_explanations() {
        s.step_text_at(&shares_mark)
    } else {
        None
    };

    // Open to the right of the event and below it, unless the canvas has too little room there.
    let opens_left = x + OFFSET_PX + WIDTH_MAX_PX > scene.width;
    let left = if opens_left {
        (x - OFFSET_PX).max(WIDTH_MAX_PX + 4.0)
    } else {
        x + OFFSET_PX
    };
    let (side, top) = if y > scene.height * OPENS_ABOVE_FRACTION {
        ("above", y - OFFSET_PX)
    } else {
        ("below", y + OFFSET_PX)
    };
    let (canvas_left, canvas_top) = position_in_card(&canvas);
    let left = left + canvas_left;
    let top = canvas_top + top;

    html! {
        <div
            class={classes!("tip", side, opens_left.then_some("before"))}
            style={format!("left:{}px;top:{}px", left as i32, top as i32)}
            aria-hidden="true"
        >
            <b>{ describe_event_plainly(run, hitbox.id) }</b>
            <span>{ format_event_time(run, hitbox.id) }</span>
            if let Some(step) = step {
                <span>{ step }</span>
            }
            if let Some(band) = index.band(record.node, hitbox.id) {
                <span class="band">{ band_label(run, band) }</span>
            }
            if let Some(change) = describe_protocol_clock(&s, run, hitbox.id) {
                <span class="own">{ change }</span>
            }
        </div>
    }
}

/// The canvas's top left corner relative to the card that contains it.
fn position_in_card(canvas: &HtmlCanvasElement) -> (f32, f32) {
    let card = canvas.closest(".card").ok().flatten();
    let corner = client_point(canvas, (0.0, 0.0));
    card.map_or((0.0, 0.0), |card| local_point(&card, corner))
}
