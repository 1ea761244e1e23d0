//! Shows the drawings that core lays out.

use super::{SCALES, use_size};
use lightcone_diagram::scene::Point;
use lightcone_diagram::write::svg::{format_number, write_inline};
use lightcone_figures::{Drawing, Hotspot};
use yew::prelude::*;

/// The shapes alone, for use inside an `<svg>` element.
pub(crate) fn render_shapes(drawing: &Drawing) -> Html {
    // The writer escapes all text.
    html! {
        <g class="shapes">{ Html::from_html_unchecked(write_inline(&drawing.items).into()) }</g>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub title: String,
    /// Gets the available width and height.
    pub draw: Callback<Point, Drawing>,
    /// Whether the height is fixed, so that a drawing that is too large has to shrink.
    #[prop_or_default]
    pub shrinks: bool,
    /// Gives the button for a hotspot, if it has one.
    #[prop_or_default]
    pub button: Option<Callback<Hotspot, Html>>,
}

/// The drawing at the largest scale at which it fits, or else at the smallest.
fn draw_to_fit(props: &Props, (width, height): (i32, i32)) -> (Drawing, f32) {
    let room = |scale: f32| ((width - 1) as f32 / scale, (height - 1) as f32 / scale);
    let draw = |scale| (props.draw.emit(room(scale)), scale);
    let fits = |(drawing, scale): &(Drawing, f32)| {
        drawing.width * scale <= width as f32 && drawing.height * scale <= height as f32
    };
    let [larger @ .., smallest] = SCALES;
    let fitting = larger
        .into_iter()
        .map(draw)
        .find(|drawn| !props.shrinks || fits(drawn));
    fitting.unwrap_or_else(|| draw(smallest))
}

/// A drawing that is laid out for the room that it gets.
#[component]
pub(crate) fn FittedDrawing(props: &Props) -> Html {
    let area = use_node_ref();
    let size = use_size(&area);
    let drawing = (size.0 > 0).then(|| draw_to_fit(props, size));
    html! {
        <div
            class="fitted scroll"
            ref={area}
            tabindex="0"
            role="group"
            aria-label={format!("Content of {}", props.title)}
        >
            if let Some((drawing, scale)) = drawing {
                <div>
                    <svg
                        width={format_number(drawing.width * scale)}
                        height={format_number(drawing.height * scale)}
                        viewBox={format!("0 0 {} {}", drawing.width, drawing.height)}
                        role="img"
                        aria-label={props.title.clone()}
                    >
                        { render_shapes(&drawing) }
                    </svg>
                    { for drawing.hotspots.iter().map(|spot| render_hotspot(props, spot, scale)) }
                    <ul class="sr">
                        for line in &drawing.alternative {
                            <li>{ line }</li>
                        }
                    </ul>
                </div>
            }
        </div>
    }
}

/// The area of a hotspot over the drawing, with its button if the drawing has buttons.
fn render_hotspot(props: &Props, hotspot: &Hotspot, scale: f32) -> Html {
    let [x, y, w, h] = [
        hotspot.rect.x,
        hotspot.rect.y,
        hotspot.rect.w,
        hotspot.rect.h,
    ]
    .map(|length| format_number(length * scale));
    let button = props
        .button
        .as_ref()
        .map(|button| button.emit(hotspot.clone()));
    html! {
        <span
            style={format!("left:{x}px;top:{y}px;width:{w}px;height:{h}px")}
            title={hotspot.label.clone()}
        >
            { button }
        </span>
    }
}
