//! The buttons at the ends of the lanes.

use crate::ui::controls::send;
use lightcone_base::sort::sort_by_key;

use lightcone_model::features::actions::lane_actions::{LaneAction, lane_actions};
use lightcone_model::page::command::Command;
use lightcone_model::session::Session;
use lightcone_trace::NodeId;
use yew::prelude::*;

/// The smallest target that WCAG 2.2 allows.
const BUTTON_HEIGHT_PX: f32 = 24.0;

/// `None` if the lanes are too close for buttons. The style sheet hides them in a narrow diagram.
pub(super) fn render(
    s: &Session,
    positions: &[f32],
    on_command: &Callback<Command>,
) -> Option<Html> {
    let lanes = own_lanes(s, positions);
    if lanes
        .windows(2)
        .any(|pair| pair[1].1 - pair[0].1 < BUTTON_HEIGHT_PX)
    {
        return None;
    }
    Some(html! {
        <div class="lane-buttons" role="toolbar" aria-label="Lane actions">
            for (node, y) in lanes {
                <div key={node} style={format!("top:{y:.0}px")}>
                    { lane_action_buttons(s, node, on_command) }
                </div>
            }
        </div>
    })
}

pub(crate) fn lane_action_buttons(
    s: &Session,
    node: NodeId,
    on_command: &Callback<Command>,
) -> Html {
    let actions = lane_actions(s, node).into_iter().enumerate();
    actions
        .map(|(place, action)| action_button(place, action, on_command))
        .collect()
}

/// For a lane that has room for only one: the first whose label `fits`. The others are in its menu.
pub(super) fn first_lane_button(
    s: &Session,
    node: NodeId,
    fits: &dyn Fn(&str) -> bool,
    on_command: &Callback<Command>,
) -> Option<Html> {
    let mut actions = lane_actions(s, node).into_iter();
    let action = actions.find(|action| fits(&action.label))?;
    Some(action_button(0, action, on_command))
}

/// The button in a `place` keeps the focus when its action changes, as from Crash to Restart.
fn action_button(place: usize, action: LaneAction, on_command: &Callback<Command>) -> Html {
    let is_request = matches!(action.command, Command::LaneRequest(..));
    html! {
        <button
            key={place}
            class={classes!(is_request.then_some("asks"))}
            aria-label={action.description.clone()}
            title={action.description}
            onclick={send(on_command, action.command)}
        >
            { action.label }
        </button>
    }
}

/// The processes that have a lane to themselves, with its position, from top to bottom.
fn own_lanes(s: &Session, positions: &[f32]) -> Vec<(NodeId, f32)> {
    let mut lanes = Vec::new();
    for node in s.lanes() {
        // The positions may still be those of the previous run.
        let Some(&y) = positions.get(usize::from(node)) else {
            continue;
        };
        let is_shared = positions.iter().filter(|&&other| other == y).count() > 1;
        if y > 0.0 && !is_shared && !s.view.lane_settings.collapsed().contains(&node) {
            lanes.push((node, y));
        }
    }
    sort_by_key(&mut lanes, |&(_, y)| y as u32);
    lanes
}
