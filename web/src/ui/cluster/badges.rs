//! Timers, roles and badges of the processes in the cluster.

use super::layout::{LabelPlacer, NodeBox, Point, TIMER_RIM_PX, badge_candidates};
use lightcone_core::diagram::font::text_width;
use lightcone_core::diagram::svg::format_number;
use lightcone_core::trace::frame::{Badge, BadgeStatus, ProcessFrame, Status};
use lightcone_model::session::Session;
use yew::prelude::*;

/// Width of a badge; `BADGE_LABEL_PX` is the height of its label.
const BADGE_WIDTH_PX: f32 = 13.0;
const BADGE_LABEL_PX: f32 = 10.0;
/// Padding around the badges.
const BADGE_PADDING_PX: f32 = 2.0;

/// A process's next timer.
#[derive(Clone, Copy)]
pub(super) struct TimerArc {
    pub process: usize,
    armed_us: u64,
    due_us: u64,
}

/// The next timer of each process that has not crashed.
pub(super) fn timer_arcs(s: &Session) -> Vec<TimerArc> {
    let arc = |(i, p): (usize, &ProcessFrame)| {
        let next = p.timers.iter().min_by_key(|t| t.due_us)?;
        (p.status != Status::Crashed).then_some(TimerArc { process: i, armed_us: next.armed_us, due_us: next.due_us })
    };
    s.frame().processes.iter().enumerate().filter_map(arc).collect()
}

/// The remaining time as a dash pattern for a path of length 100.
pub(super) fn remaining_dash_pattern(arc: TimerArc, now_us: f64) -> String {
    let TimerArc { armed_us, due_us, .. } = arc;
    let duration_us = due_us.saturating_sub(armed_us).max(1) as f64;
    let fraction = ((due_us as f64 - now_us) / duration_us).clamp(0.0, 1.0);
    format!("{} 200", format_number((fraction * 100.0) as f32))
}

/// A timer's outline. Each frame sets its length.
pub(super) fn render_timer_arc(node_box: &NodeBox) -> Html {
    let ((x, y), (hw, hh)) =
        (node_box.centre, (node_box.half_size.0 + TIMER_RIM_PX, node_box.half_size.1 + TIMER_RIM_PX));
    html! {
        <rect x={format_number(x - hw)} y={format_number(y - hh)} width={format_number(2.0 * hw)} height={format_number(2.0 * hh)} rx={format_number(hh)} pathLength="100" />
    }
}

/// A process's badges, if they fit. Returns the connector to draw under the process, and the badges.
pub(super) fn render_badges(
    p: &ProcessFrame,
    node_box: &NodeBox,
    placer: &mut LabelPlacer,
    middle: Point,
) -> (Html, Html) {
    if p.badges.is_empty() {
        return Default::default();
    }
    let widest = p.badges.iter().map(|badge| text_width(&badge.name, BADGE_LABEL_PX, false)).fold(0.0, f32::max);
    let step = BADGE_WIDTH_PX.max(widest + 4.0);
    let (width, height) = (p.badges.len() as f32 * step, BADGE_WIDTH_PX + BADGE_LABEL_PX);
    let (w, h) = (width + 2.0 * BADGE_PADDING_PX, height + 2.0 * BADGE_PADDING_PX);
    let Some((x, y)) = placer.place_box((w, h), badge_candidates(node_box, w, middle)) else {
        return Default::default();
    };
    let offset = (x - node_box.centre.0, y - node_box.centre.1);
    let connector =
        html! { <line class="tail" x1="0" y1="0" x2={format_number(offset.0)} y2={format_number(offset.1)} /> };
    let background = html! {
        <rect class="ground" x={format_number(offset.0 - w / 2.0)} y={format_number(offset.1 - h / 2.0)} width={format_number(w)} height={format_number(h)} rx="5" />
    };
    let render_badge = |(i, badge): (usize, &Badge)| {
        let at = (
            x - width / 2.0 + (i as f32 + 0.5) * step - node_box.centre.0,
            y - (height - BADGE_WIDTH_PX) / 2.0 - node_box.centre.1,
        );
        html! {
            <g transform={format!("translate({} {})", format_number(at.0), format_number(at.1))}>
                <title>{ format!("{}: {}", badge.says, badge.sign.name()) }</title>
                { badge_shape(badge.sign) }
                <@{"text"} y={format_number(BADGE_WIDTH_PX / 2.0 + BADGE_LABEL_PX * 0.8)} font-size={format_number(BADGE_LABEL_PX)} text-anchor="middle">{ &badge.name }</@>
            </g>
        }
    };
    (connector, html! { <g class="signs">{ background }{ for p.badges.iter().enumerate().map(render_badge) }</g> })
}

/// A badge centred on the origin: tick, half disc, empty disc or cross.
fn badge_shape(status: BadgeStatus) -> Html {
    let (class, d) = match status {
        BadgeStatus::Have => ("have", "M-3 0-.8 2.4 3-2.4"),
        BadgeStatus::Coming => ("coming", "M0-5A5 5 0 0 1 0 5z"),
        BadgeStatus::Open => ("open", ""),
        BadgeStatus::Refused => return html! { <path class="refused" d="M-3.6-3.6 3.6 3.6M-3.6 3.6 3.6-3.6" /> },
    };
    html! { <g {class}><circle r="5" /><path {d} /></g> }
}

/// The legend for badges and outlines.
pub(super) fn render_legend(s: &Session) -> Html {
    let is_shown = |status: BadgeStatus| s.frame().processes.iter().flat_map(|p| &p.badges).any(|b| b.sign == status);
    let entry = |status: BadgeStatus| {
        html! { <span class="signs"><svg viewBox="-7 -7 14 14" aria-hidden="true">{ badge_shape(status) }</svg>{ status.name() }</span> }
    };
    let statuses = [BadgeStatus::Have, BadgeStatus::Coming, BadgeStatus::Refused, BadgeStatus::Open]
        .into_iter()
        .filter(|status| is_shown(*status));
    html! { <>{ for statuses.map(entry) }</> }
}

/// Describes timers and badges for screen readers.
pub(super) fn describe_timer_and_badges(p: &ProcessFrame) -> String {
    let mut description = String::new();
    if let Some(timer) = p.timers.iter().min_by_key(|t| t.due_us).filter(|_| p.status != Status::Crashed) {
        description +=
            &format!(", {} timer expires at {} ms", timer.name, lightcone_core::base::json::millis_text(timer.due_us));
    }
    for badge in &p.badges {
        description += &format!(", {}: {}", badge.says, badge.sign.name());
    }
    description
}
