//! Makes buttons of the cluster's processes and messages.

use crate::ui::controls::render_shapes;
use crate::ui::glossary::with_glossary_terms;
use lightcone_base::format::{format_ms, shorten};
use lightcone_diagram::scene::Point;
use lightcone_diagram::svg::format_number;
use lightcone_diagram::{LINK_LAYER, message_style_index};
use lightcone_figures::Drawing;
use lightcone_figures::cluster::{MessageMarker, badge_symbol, message_symbol};
use lightcone_figures::geometry::NodeBox;
use lightcone_model::session::Session;
use lightcone_trace::frame::{BadgeStatus, ProcessFrame};
use lightcone_trace::hints::Hue;
use yew::prelude::*;

const LABEL_CHARS_MAX: usize = 34;

pub(super) fn render_process(
    process: &ProcessFrame,
    node: &NodeBox,
    drawing: &Drawing,
    on_key: Callback<KeyboardEvent>,
) -> Html {
    let description = drawing.alternative.concat();
    let rect = node.rect();
    let [x, y, width, height] = [rect.x, rect.y, rect.w, rect.h].map(format_number);
    html! {
        <g
            key={process.name.clone()}
            class={classes!("node", process.status.name())}
            tabindex="0"
            role="button"
            aria-haspopup="menu"
            aria-label={description.clone()}
            data-node={process.name.clone()}
            onkeydown={on_key}
        >
            <title>{ description }</title>
            { render_shapes(drawing) }
            <rect class="hit" {x} {y} {width} {height} />
        </g>
    }
}

/// The animation gives it its position. `size` is that of the picture.
pub(super) fn render_message(
    s: &Session,
    marker: &MessageMarker,
    path: (Point, Point),
    size: Point,
    is_tab_stop: bool,
    on_key: Callback<KeyboardEvent>,
) -> Html {
    let flight = &marker.flight;
    let key = format!("{:?} {} {}", flight.message, flight.copy, flight.origin);
    let message = if flight.link { None } else { flight.message };
    let Some(message) = message else {
        return html! {
            <g {key} class="token layer">{ render_shapes(&marker.symbol()) }</g>
        };
    };

    let [from, to] = [flight.from, flight.to].map(|node| s.process_name(node));
    let copy = if flight.copy > 1 {
        format!(", copy {}", flight.copy)
    } else {
        String::new()
    };
    let label = s.run().quoted_message_label(message);
    let description = format!(
        "{label} from {from} to {to}{copy}, arrives at {}",
        format_ms(flight.arrive_us)
    );

    // Place the label towards the middle of the picture, judging by where the message starts.
    let ((start_x, start_y), _) = path;
    let (width, height) = size;
    let third = ((start_x / width * 3.0) as usize).min(2);
    let anchor = ["start", "middle", "end"][third];
    let is_in_upper_half = start_y / height < 0.5;

    html! {
        <g
            {key}
            class="token"
            tabindex={if is_tab_stop { "0" } else { "-1" }}
            role="button"
            aria-haspopup="menu"
            aria-label={description}
            data-message={message.to_string()}
            data-copy={flight.copy.to_string()}
            onkeydown={on_key}
        >
            { render_shapes(&marker.directed_symbol(path)) }
            <circle class="hit" r="11" />
            <@{"text"}
                class="says-what"
                y={if is_in_upper_half { "19" } else { "-10" }}
                text-anchor={anchor}
            >
                { shorten(&flight.label, LABEL_CHARS_MAX) }
            </@>
        </g>
    }
}

/// Explains the gestures, shapes and badges.
pub(crate) fn cluster_help(s: &Session) -> Html {
    let kinds = s
        .index()
        .kinds()
        .iter()
        .filter(|kind| !s.detail.hidden_kinds().contains(kind));
    let style = |kind| (kind != LINK_LAYER).then(|| message_style_index(s.run(), s.index(), kind));
    let messages = kinds.map(|&kind| (message_symbol(style(kind), Hue::Grey, false), kind));
    let is_shown = |status: &BadgeStatus| {
        s.frame()
            .processes
            .iter()
            .flat_map(|p| &p.badges)
            .any(|badge| badge.sign == *status)
    };
    let statuses = [
        BadgeStatus::Have,
        BadgeStatus::Coming,
        BadgeStatus::Refused,
        BadgeStatus::Open,
    ];
    let badges = statuses
        .into_iter()
        .filter(is_shown)
        .map(|status| (badge_symbol(status), status.name()));
    html! {
        <>
            { "Click a process, message or link for its options. Drag a process to move it, or \
         Shift-drag a line to partition the network." }
            <span class="legend">
                for (symbol, meaning) in messages.chain(badges) {
                    <span>
                        <svg viewBox="-8 -8 16 16" aria-hidden="true">
                            { render_shapes(&symbol) }
                        </svg>
                        { with_glossary_terms(meaning) }
                    </span>
                }
            </span>
        </>
    }
}
