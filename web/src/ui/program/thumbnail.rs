//! A small picture of a program's first scenario.

use crate::platform;
use gloo_timers::callback::Timeout;
use lightcone_diagram::scene::theme::Theme;
use lightcone_labs::BUILT_IN;
use lightcone_model::features::program::thumbnail::lay_out_first_scenario;
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

/// The size of a picture whose canvas has none yet.
const FALLBACK_SIZE_PX: (i32, i32) = (300, 160);

#[derive(Clone, Properties, PartialEq)]
pub(super) struct Props {
    /// The lab as `labs::find` takes it; `None` until it can run.
    pub lab: Option<String>,
    pub theme: Theme,
    /// Receives the number of messages in the run.
    #[prop_or_default]
    pub on_drawn: Callback<u32>,
}

#[component]
pub(super) fn Thumbnail(props: &Props) -> Html {
    let canvas = use_node_ref();
    let on_drawn = props.on_drawn.clone();
    use_effect_with((props.lab.clone(), props.theme, canvas.clone()), |inputs| {
        let (lab, theme, canvas) = inputs.clone();
        // One task per picture lets the page respond in between.
        let task = Timeout::new(30, move || {
            if let Some(messages) =
                lab.and_then(|lab| draw_first_scenario(&lab, &canvas.cast()?, theme))
            {
                on_drawn.emit(messages);
            }
        });
        move || drop(task)
    });
    html! {
        <canvas class="thumbnail" ref={canvas} aria-hidden="true" />
    }
}

/// Draws a program's first scenario, and returns the number of its messages.
fn draw_first_scenario(lab: &str, canvas: &HtmlCanvasElement, theme: Theme) -> Option<u32> {
    let is_laid_out = canvas.client_width() > 0 && canvas.client_height() > 0;
    let (width, height) = if is_laid_out {
        (canvas.client_width(), canvas.client_height())
    } else {
        FALLBACK_SIZE_PX
    };
    let (scene, message_count) = lay_out_first_scenario(BUILT_IN, lab, width, height)?;
    let (context, scale) = platform::size_canvas(canvas, width.into(), height.into())?;
    platform::paint(&context, &scene, theme, scale);
    Some(message_count)
}
