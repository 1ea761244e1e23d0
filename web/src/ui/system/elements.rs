//! Makes buttons of cards, messages and links, and finds the one that an event is for.

use crate::ui::controls::render_shapes;
use crate::ui::diagram::lane_action_buttons;
use lightcone_diagram::scene::Rect;
use lightcone_diagram::write::svg::format_number;
use lightcone_figures::Drawing;
use lightcone_figures::system::{DrawnCard, DrawnLink, DrawnMessage, Picture};
use lightcone_model::page::command::{Command, MenuTarget};
use lightcone_model::session::Session;
use lightcone_trace::frame::ProcessFrame;
use std::rc::Rc;
use web_sys::Element;
use yew::prelude::*;

/// The smallest target that WCAG 2.2 allows.
const TARGET_MIN_PX: f32 = 24.0;

#[derive(Properties, PartialEq)]
pub(super) struct ShapesProps {
    pub drawing: Rc<Drawing>,
}

/// As a component, a drawing is written out again only when it has changed.
#[component]
pub(super) fn Shapes(props: &ShapesProps) -> Html {
    render_shapes(&props.drawing)
}

/// A card or message that is no button.
pub(super) fn render_plain(drawing: &Rc<Drawing>) -> Html {
    html! {
        <g>
            <Shapes drawing={drawing.clone()} />
        </g>
    }
}

/// The card, message or link on which an event happened.
pub(super) fn target_of(e: &Event) -> Option<MenuTarget> {
    let selector = "[data-index], [data-message], [data-from]";
    let element = e.target_dyn_into::<Element>()?.closest(selector).ok()??;
    let number = |name: &str| element.get_attribute(name)?.parse::<u32>().ok();
    if let Some(index) = number("data-index") {
        return Some(MenuTarget::Node(index as u16));
    }
    if let Some(message) = number("data-message") {
        return Some(MenuTarget::Message(message, number("data-copy")? as u16));
    }
    let [from, to] = [number("data-from")?, number("data-to")?];
    Some(MenuTarget::LinkFaults(from as u16, to as u16))
}

fn hit_area(rect: Rect, radius: f32) -> Html {
    let [x, y, width, height, rx] = [rect.x, rect.y, rect.w, rect.h, radius].map(format_number);
    html! {
        <rect class="hit" {x} {y} {width} {height} {rx} />
    }
}

pub(super) fn render_card(index: usize, card: &DrawnCard, process: &ProcessFrame) -> Html {
    html! {
        <g
            class={classes!("node", process.status.name())}
            tabindex="0"
            role="button"
            aria-haspopup="menu"
            data-node={process.name.clone()}
            data-index={index.to_string()}
        >
            <title>{ &card.description }</title>
            <Shapes drawing={card.drawing.clone()} />
            { hit_area(card.rect, 0.0) }
            { card.bar.map(|bar| hit_area(bar, 0.0)) }
        </g>
    }
}

pub(super) fn render_link(link: &DrawnLink) -> Html {
    let mut points = String::new();
    for (x, y) in &link.points {
        points += &format!("{},{} ", *x as i32, *y as i32);
    }
    let (from, to) = link.ends;
    html! {
        <polyline class="link" {points} data-from={from.to_string()} data-to={to.to_string()} />
    }
}

/// The animation gives it its position.
pub(super) fn render_message(
    message: &DrawnMessage,
    picture: &Picture,
    is_tab_stop: bool,
    is_pointed: bool,
) -> Html {
    let flight = &message.flight;
    let key = format!(
        "{} {} {}",
        flight.key.message, flight.key.copy, flight.key.origin
    );
    let shapes = html! {
        <Shapes drawing={message.drawing.clone()} />
    };
    if !flight.is_in_reach() {
        return html! {
            <g {key} class="resent" aria-hidden="true">{ shapes }</g>
        };
    }

    // A button's name has its visible words, so that speech input finds it.
    let name = match message.text() {
        Some(text) if !flight.description.contains(text) => {
            format!("{text}: {}", flight.description)
        }
        _ => flight.description.clone(),
    };
    let (width, height) = message.size();
    let [width, height] = [width, height].map(|length| (length + 8.0).max(TARGET_MIN_PX));
    html! {
        <g
            {key}
            class={classes!("token", is_pointed.then_some("pointed"))}
            tabindex={if is_tab_stop { "0" } else { "-1" }}
            role="button"
            aria-haspopup="menu"
            aria-label={name}
            data-message={flight.key.message.to_string()}
            data-copy={flight.key.copy.to_string()}
        >
            { hit_area(Rect::around((0.0, 0.0), width, height), height / 2.0) }
            { shapes }
            if is_pointed && message.text().is_none() {
                { render_dot_name(message, picture) }
            }
        </g>
    }
}

/// Writes it towards the middle of the picture.
fn render_dot_name(message: &DrawnMessage, picture: &Picture) -> Html {
    let (x, y) = message.centre(0.0);
    let (width, height) = picture.size;
    let third = ((3.0 * x / width) as usize).min(2);
    html! {
        <@{"text"}
            class="says-what"
            y={if y < height / 2.0 { "26" } else { "-16" }}
            text-anchor={["start", "middle", "end"][third]}
        >
            { &message.flight.wordings[0] }
        </@>
    }
}

/// The buttons of the lanes, on the cards that have room for them.
pub(super) fn render_buttons(
    s: &Session,
    picture: &Picture,
    on_command: &Callback<Command>,
) -> Html {
    let mut rows = Vec::new();
    for (node, card) in (0..).zip(&picture.cards) {
        if let Some(Rect { x, y, w, .. }) = card.buttons {
            let style = format!(
                "left:{}px;top:{}px;width:{}px",
                x as i32, y as i32, w as i32
            );
            rows.push(html! {
                <div class="card-buttons" {style}>{ lane_action_buttons(s, node, on_command) }</div>
            });
        }
    }
    rows.into_iter().collect()
}
