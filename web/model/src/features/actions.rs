//! Applies the user's actions to the run: requests, faults, situations and drawing.

pub mod faults;
pub mod lane_actions;
pub mod load;

use crate::features::log_viewer::to_sentence;
use crate::features::{branches, script};
use crate::page::command::{Command, MenuRequest, MenuTarget, disabled_reason};
use crate::page::{Message, Page};
use crate::session::{DrawCommand, DrawnArrow, Session, requests};
use lightcone_base::format::format_ms;
use lightcone_base::json::millis_text;
use lightcone_engine::story::is_drawing;
use lightcone_protocol::{LaneRequest, SituationSetup};
use lightcone_spec::{LinkChange, Meaning, ParamType, Value};
use lightcone_split::split_point;
use lightcone_trace::{Action, MessageChange, MessageId, NodeId};

/// The Raft paper recommends an election timeout of this many round trips (§5.6).
const TIMEOUT_ROUND_TRIPS: u64 = 10;

/// Applies an action and continues playback. Tells the user if the action was refused or has
/// created a branch.
pub fn perform(page: &mut Page, action: impl FnOnce(&mut Session)) {
    if script::refuse_if_faulty(page) {
        return;
    }

    // The action may create a branch, and may pause a live run to go back in time.
    let previous_branch = page.store.read().document.tree().current().id;
    let was_live = page.store.read().stays_live();
    page.store.change(action);
    if was_live {
        page.store.change(Session::resume_live);
    }
    page.dialogs.context_menu = None;
    if page.is_presenting() {
        // The step that was playing belongs to the run without this action.
        page.guide.clear_animation_goal();
        page.presentation.has_untold_action = !was_live;
    }

    // Either the script or the simulator can refuse an action.
    let refusal = match page.store.change(|s| s.document.script.take_problem()) {
        Some(problem) => Some(to_sentence(&problem)),
        None => page.store.read().document.refusal(),
    };
    if let Some(refusal) = refusal {
        return page.notices.error(refusal);
    }

    let effect = page.store.change(Session::play_consequences);
    if page.store.read().player.playback.is_live() {
        page.throttle.defer_render();
    }
    // The panels render for this command, so the next frame only has to paint.
    page.throttle.mark_rendered(page.platform.now_ms());
    page.throttle.restart_clock();
    branches::announce_new_branch(page, previous_branch, effect);
}

#[split_point("script")]
pub(crate) fn perform_action(page: &mut Page, action: Action) {
    // The situation records the role, so that a variant of the run crashes its own leader.
    if matches!(action, Action::Crash(_))
        && let Some(index) = situation_of(&page.store.read(), &action)
    {
        return page
            .platform
            .send(Message::Command(Command::Situation(index)));
    }
    // Check a request again, because a setting may have changed since it was offered.
    if matches!(action, Action::Request(_)) {
        let s = page.store.read();
        let json = action.json(s.run().names());
        if let Err(error) = s.run().scenario().read_action(&json) {
            return page.notices.error(error.to_string());
        }
    }
    perform_in_order(page, action);
}

/// Performs several actions at one instant, as one undo step with this name.
#[split_point("script")]
pub(crate) fn perform_all(page: &mut Page, actions: Vec<Action>, name: &str) {
    perform(page, |s| s.apply_actions(actions, name));
}

#[split_point("script")]
pub(crate) fn change_sent_message(page: &mut Page, id: MessageId, change: MessageChange) {
    perform(page, |s| s.change_sent_message(id, change));
}

#[split_point("script")]
pub(crate) fn send_along_arrow(page: &mut Page, request: Action, arrow: DrawnArrow) {
    perform(page, |s| requests::send_along_arrow(s, request, arrow));
}

/// The situation that consists of this action.
fn situation_of(s: &Session, action: &Action) -> Option<usize> {
    s.run().situations().iter().position(|situation| matches!(&situation.how, SituationSetup::Acts(actions) if actions.as_slice() == [action.clone()]))
}

/// Like [`perform`], but a request may first wait for earlier ones.
fn perform_in_order(page: &mut Page, action: Action) {
    perform(page, |s| {
        if matches!(action, Action::Request(_)) {
            s.viewer().finish_earlier_requests();
        }
        s.apply_action(action.clone());
    });
    if let Action::Request(request) = &action
        && page.store.read().manual_operation(request.node).is_some()
    {
        page.store.change(|s| s.pause_at_delivery(request));
    }
}

#[split_point("script")]
pub(crate) fn perform_lane_request(page: &mut Page, node: NodeId, request: &LaneRequest) {
    let action = requests::from_lane(&page.store.read(), node, request);
    match action {
        Some(action) => perform_in_order(page, action),
        None => page.notices.error(format!(
            "“{}” needs arguments here. Enter them in the request form, under More…",
            request.label
        )),
    }
}

#[split_point("script")]
pub(crate) fn perform_json(page: &mut Page, json: &str) {
    let parsed = page.store.read().run().scenario().read_action(json);
    match parsed {
        Ok(action) => perform_in_order(page, action),
        // The menu stays open, so that the text can be corrected.
        Err(error) => page.notices.error(error.to_string()),
    }
}

/// Changes all links from the cursor on. A finished example is replayed from the start instead,
/// because it contains none of the user's work.
#[split_point("script")]
pub(crate) fn set_network(page: &mut Page, change: LinkChange, name: &str) {
    let has_messages = page.store.read().run().trace().message_count() > 0;
    if has_messages && page.store.read().is_finished_example() {
        return replay_with_network(page, change, name);
    }

    perform_all(page, vec![Action::Network(change)], name);

    if change.loss_ppm > Some(0) && is_drawing(page.store.read().run().scenario()) {
        page.notices.info(
            "Loss does not affect the messages that you have drawn. Click an arrow to drop it."
                .into(),
        );
    }
    // This must not replace a notice about a new branch or a refusal.
    if has_messages && page.notices.text().is_none() {
        page.notices.info(format!("The run continues with {name}."));
    }
    offer_longer_timeout(page, change);
}

#[split_point("script")]
pub(crate) fn replay_with_network(page: &mut Page, change: LinkChange, name: &str) {
    let previous_branch = page.store.read().document.tree().current().id;
    if let Err(error) = page.store.change(|s| s.replay_with_network(change, name)) {
        return page.notices.error(to_sentence(&error.message));
    }
    page.throttle.restart_clock();
    let effect = format!("The run plays again with {name}.");
    branches::announce_new_branch(page, previous_branch, Some(effect));
    offer_longer_timeout(page, change);
}

/// Warns if a new delay leaves a candidate too little time to collect its votes.
fn offer_longer_timeout(page: &mut Page, change: LinkChange) {
    let s = page.store.read();
    let (Some(delay), Some(field)) = (
        change.delay,
        s.lab()
            .spec()
            .settings_with(Meaning::ElectionTimeout)
            .next()
            .map(|param| param.name),
    ) else {
        return;
    };
    let round_trip_us = 2 * delay.p95_us();
    let params = s.lab().spec().setup;
    let takes = params
        .iter()
        .find(|param| param.name == field)
        .map(|param| param.takes);
    let (Value::Range(timeout_us, _), Some(ParamType::MillisRange { max_us, .. })) =
        (s.run().scenario().setup.fields.value(params, field), takes)
    else {
        return;
    };
    if round_trip_us <= timeout_us {
        return;
    }

    let [round_trip, timeout] = [round_trip_us, timeout_us].map(format_ms);
    page.notices.error(format!(
        "A round trip takes {round_trip}, but a candidate may wait only {timeout} for its votes."
    ));
    let longest_us = max_us.min(TIMEOUT_ROUND_TRIPS * round_trip_us);
    if longest_us / 2 > round_trip_us {
        let [min, max] = [longest_us / 2, longest_us].map(millis_text);
        let lengthen = Command::SetSetupField(field, format!("[{min},{max}]"));
        page.notices.add_button(("Lengthen the timeout", lengthen));
    }
}

/// Makes the request for a drawn arrow, or returns the menu to open if several fit.
#[split_point("script")]
pub(crate) fn request_from_arrow(
    page: &mut Page,
    arrow: DrawnArrow,
    at_us: Option<f64>,
    menu_position: (i32, i32),
) -> Option<MenuRequest> {
    let DrawnArrow { from, to, .. } = arrow;
    let target = MenuTarget::RequestOptions(arrow);
    if !target.exists_in(page.store.read().run()) {
        return None;
    }

    // Move the cursor to the arrow's start, and back if the sender cannot take a request there.
    let previous_us = page.store.read().player.playback.view_us();
    if let Some(at_us) = at_us {
        page.store.view(|s| s.go_to_action_time(at_us));
    }
    let refusal = request_refusal(&page.store.read(), from);
    if let Some(refusal) = refusal {
        if at_us.is_some() {
            page.store.view(|s| s.go_to_action_time(previous_us));
        }
        page.notices.error(refusal);
        return None;
    }

    let mut options = requests::options_reaching(&page.store.read(), from, to);
    match options.len() {
        0 => {
            let text = no_request_text(&page.store.read(), from, to);
            page.notices.info(text);
            None
        }
        1 => {
            let request = options.remove(0).action;
            send_along_arrow(page, request, arrow);
            None
        }
        _ => Some(MenuRequest {
            target,
            position_px: menu_position,
        }),
    }
}

/// Explains why a process cannot take a request at the cursor. `None` if it can.
fn request_refusal(s: &Session, node: NodeId) -> Option<String> {
    let reason = disabled_reason(s.document.process_status(usize::from(node)), "request")?;
    Some(format!(
        "{} cannot take a request at that time. {reason}",
        s.document.process_name(node)
    ))
}

/// Says that no request leads from `from` to `to`, and where the first request would go instead.
fn no_request_text(s: &Session, from: NodeId, to: NodeId) -> String {
    let text = format!(
        "No request makes {} send a message to {} right now",
        s.document.process_name(from),
        s.document.process_name(to)
    );
    let recipient = requests::options_for_node(s, from)
        .first()
        .and_then(|option| requests::first_recipient(s, from, &option.action));
    match recipient {
        Some(other) if other != to => {
            format!(
                "{text}: it would contact {} instead.",
                s.document.process_name(other)
            )
        }
        _ => format!("{text}."),
    }
}

/// Triggers the lab's situation with index `index`.
#[split_point("details")]
pub(crate) fn trigger_situation(page: &mut Page, index: usize) {
    let situations = page.store.read().run().situations();
    let Some(situation) = situations.into_iter().nth(index) else {
        return;
    };

    match situation.how {
        SituationSetup::Acts(actions) => {
            perform(page, |s| s.apply_situation(actions, situation.name))
        }
        SituationSetup::Command { settings, .. } if !settings.is_empty() => {
            // Replay the run with the settings that the situation needs, and then try again.
            let next = page.store.read().replayed_with_settings(&settings);
            match next {
                Ok(next) => {
                    page.replace_session(next, format!("prepare “{}”", situation.name));
                    trigger_situation(page, index);
                }
                Err(error) => page
                    .notices
                    .error(format!("{}: {}.", situation.name, error.what)),
            }
        }
        SituationSetup::Command { line, .. } => {
            let action = page.store.read().run().scenario().read_line(&line);
            match action {
                Ok(action) => perform_all(page, vec![action], situation.name),
                Err(error) => page
                    .notices
                    .error(format!("{}: {}.", situation.name, error.what)),
            }
        }
        SituationSetup::Opens(id) => {
            let spec = page.store.read().lab().spec();
            page.open_builtin(spec, id);
        }
        SituationSetup::Cannot(reason) => {
            page.notices.error(format!("{}: {reason}.", situation.name))
        }
    }
}

#[split_point("tools")]
pub(crate) fn handle_draw_command(page: &mut Page, command: DrawCommand) {
    if let Err(error) = page.store.change(|s| s.handle_draw_command(command)) {
        page.notices.error(error.what);
    }
}

/// The names and commands of the lab's situations that are requests, such as adding a broker.
pub fn situation_requests(s: &Session) -> Vec<(&'static str, Command)> {
    let mut requests = Vec::new();
    for (index, situation) in s.run().situations().into_iter().enumerate() {
        if matches!(situation.how, SituationSetup::Command { .. }) {
            requests.push((situation.name, Command::Situation(index)));
        }
    }
    requests
}
