//! Shows the drawings that core lays out.

use crate::platform::ResizeWatcher;
use lightcone_core::diagram::scene::Point;
use lightcone_core::diagram::svg::{format_number, write_inline};
use lightcone_figures::{Drawing, Hotspot};
use web_sys::HtmlElement;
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
    /// Gives the button for a hotspot, if it has one.
    #[prop_or_default]
    pub button: Option<Callback<Hotspot, Html>>,
}

/// A drawing that is laid out for the room that it gets, so its text keeps its size.
#[component]
pub(crate) fn FittedDrawing(props: &Props) -> Html {
    let (area, room) = (use_node_ref(), use_state_eq(|| (0, 0)));
    let set_room = room.setter();
    use_effect_with(area.clone(), move |area| {
        let watcher = area.cast::<HtmlElement>().map(|element| {
            let measured = element.clone();
            // A horizontal scroll bar must not change the layout that has caused it.
            let measure = move || set_room.set((measured.client_width(), measured.offset_height()));
            measure();
            let watcher = ResizeWatcher::new(measure);
            watcher.observe(Some(element.into()));
            watcher
        });
        move || drop(watcher)
    });
    let drawing = (room.0 > 0).then(|| props.draw.emit((room.0 as f32 - 1.0, room.1 as f32 - 1.0)));
    let hotspot = |hotspot: &Hotspot| {
        let [x, y, w, h] = [
            hotspot.rect.x,
            hotspot.rect.y,
            hotspot.rect.w,
            hotspot.rect.h,
        ]
        .map(format_number);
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
    };
    html! {
        <div
            class="fitted scroll"
            ref={area}
            tabindex="0"
            role="group"
            aria-label={format!("Content of {}", props.title)}
        >
            if let Some(drawing) = drawing {
                <div>
                    <svg
                        width={format_number(drawing.width)}
                        height={format_number(drawing.height)}
                        role="img"
                        aria-label={props.title.clone()}
                    >
                        { render_shapes(&drawing) }
                    </svg>
                    { for drawing.hotspots.iter().map(hotspot) }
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
