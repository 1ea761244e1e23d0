//! The context menu of a process, message, event, step, drawn arrow or link.

use crate::platform;
use crate::ui::controls::send;
use crate::ui::forms::{AtOnceForm, ChangeActionForm, LinkForm};
use crate::ui::script::NameForm;
use lightcone_base::format::{capitalised, format_ms};
use lightcone_model::Model;
use lightcone_model::features::actions::{faults, situation_requests};
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::page::command::{
    Command, MenuRequest, MenuTarget, disabled_reason, move_lane_command,
};
use lightcone_model::session::{
    CommandEdit, DrawnArrow, NameTarget, PlayerCommand, Session, ViewCommand, VisibilityEdit,
    actions_at, message_route, requests,
};
use lightcone_spec::DELAY_US_MIN;
use lightcone_trace::frame::Status;
use lightcone_trace::{Action, MessageChange, MessageSelector};
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::*;

const DELAYS_MS: [u64; 3] = [10, 50, 200];
/// Maximum height of an entry; must match static/styles/system.css.
const ENTRY_HEIGHT_PX: usize = 44;
/// Height of the link form, which is the tallest.
const FORM_HEIGHT_PX: usize = 470;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub menu: MenuRequest,
    pub on_command: Callback<Command>,
}

struct MenuEntry {
    text: String,
    command: Command,
    disabled_reason: Option<&'static str>,
}

impl MenuEntry {
    fn new(text: impl Into<String>, command: impl Into<Command>) -> Self {
        Self {
            text: text.into(),
            command: command.into(),
            disabled_reason: None,
        }
    }

    fn disabled(self, disabled_reason: Option<&'static str>) -> Self {
        Self {
            disabled_reason,
            ..self
        }
    }

    fn from_action(
        text: impl Into<String>,
        action: Action,
        disabled: Option<&'static str>,
    ) -> Self {
        Self::new(text, Command::Action(action)).disabled(disabled)
    }
}

#[component]
pub(crate) fn ContextMenu(props: &Props) -> Html {
    let menu_ref = use_node_ref();
    platform::use_focus(menu_ref.clone(), "button:enabled, select, .name-form input");
    // A long press opens the menu under the finger. Lifting it must not activate an entry.
    let pressed = use_mut_ref(|| false);
    let s = props.model.get();
    if !props.menu.target.exists_in(s.run()) {
        return html! {};
    }
    // The menu starts under the pointer, or the second half of a double click would close it.
    let (x, y) = props.menu.position_px;
    let (title, entries) = title_and_entries(&s, props.menu);
    // Show the time, since a user who clicks a lane's past might expect to act there.
    let is_form = props.menu.target.is_form();
    let is_node = matches!(props.menu.target, MenuTarget::Node(_));
    let now = is_node.then(|| format!("now, at {}", format_ms(s.player.playback.now_us())));
    let height_px = if is_form {
        FORM_HEIGHT_PX
    } else {
        ENTRY_HEIGHT_PX * (entries.len().max(1) + 1)
    };
    let style = format!(
        "left:max(6px, min({x}px - 5px, 100vw - 246px));top:max(6px, min({y}px - 5px, 100vh - \
         {height_px}px))"
    );
    let item = |entry| render_entry(entry, pressed.clone(), props.on_command.clone());
    let press = {
        let pressed = pressed.clone();
        move |e: PointerEvent| {
            e.stop_propagation();
            pressed.replace(true);
        }
    };
    let model = props.model.clone();
    let on_command = &props.on_command;
    let (role, content) = match props.menu.target {
        MenuTarget::Link(from, to) => (
            "dialog",
            html! {
                <LinkForm {model} link={(from, to)} {on_command} />
            },
        ),
        MenuTarget::Name(target) => (
            "dialog",
            html! {
                <NameForm {model} {target} {on_command} />
            },
        ),
        MenuTarget::ChangeAction(record) => {
            let action = actions_at(&s, record)
                .into_iter()
                .find_map(|action| action.changeable);
            let form = action.map(|action| {
                html! {
                    <ChangeActionForm {model} {record} {action} {on_command} />
                }
            });
            ("dialog", form.unwrap_or_default())
        }
        MenuTarget::AtOnce => (
            "dialog",
            html! {
                <AtOnceForm {model} {on_command} />
            },
        ),
        _ => ("menu", entries.into_iter().map(item).collect()),
    };
    html! {
        // Close on press, because the end of a long press also counts as a click.
        <div
            class="veil"
            onpointerdown={send(&props.on_command, Command::Menu(None))}
            oncontextmenu={|e: MouseEvent| e.prevent_default()}
        >
            <div
                class={classes!("context", is_form.then_some("link-form"))}
                {role}
                aria-label={title.clone()}
                {style}
                ref={menu_ref}
                onpointerdown={press}
                ondblclick={rename_on_double_click(props, pressed)}
            >
                <b>
                    { title }
                    if let Some(now) = now {
                        <small>{ format!(" {now}") }</small>
                    }
                </b>
                { content }
            </div>
        </div>
    }
}

fn title_and_entries(s: &Session, menu: MenuRequest) -> (String, Vec<MenuEntry>) {
    match menu.target {
        MenuTarget::Node(node) => node_entries(s, node, menu),
        MenuTarget::Message(id, copy) => {
            let (title, mut entries) = message_entries(s, id, copy);
            entries.extend(action_entries(s, menu));
            if id < s.run().trace().message_count() {
                let edits = [
                    VisibilityEdit::HideMessage(id),
                    VisibilityEdit::HideMessagesLike(id),
                ];
                entries.extend(hiding_entries(s, edits));
            }
            (title, entries)
        }
        MenuTarget::Event(_) | MenuTarget::Step(_) => {
            let mut entries = action_entries(s, menu);
            if entries.is_empty() {
                let reason = Some("The protocol has done this by itself.");
                entries.push(MenuEntry::new("remove", Command::Menu(None)).disabled(reason));
            }
            ("Edit the run".into(), entries)
        }
        MenuTarget::ChangeAction(_) => ("Change the action".into(), Vec::new()),
        MenuTarget::AtOnce => ("Requests at the same instant".into(), Vec::new()),
        MenuTarget::RequestOptions(arrow) => arrow_request_entries(s, arrow),
        MenuTarget::LinkFaults(a, b) => link_entries(s, a, b, menu),
        MenuTarget::Link(..) => ("Link settings".into(), Vec::new()),
        MenuTarget::Name(NameTarget::Process(_)) => ("Name of the process".into(), Vec::new()),
        MenuTarget::Name(NameTarget::Event(_)) => ("Name of the event".into(), Vec::new()),
    }
}

/// The edits of the actions behind an event, an arrow or a step. Each action's removal names it.
fn action_entries(s: &Session, menu: MenuRequest) -> Vec<MenuEntry> {
    let mut entries = Vec::new();
    for action in menu.target.actions(s).unwrap_or_default() {
        let edit = |text: &str, edit| {
            MenuEntry::new(text, ScriptCommand::EditCommand(action.record, edit))
        };
        entries.push(edit(
            &format!("remove “{}”", action.label),
            CommandEdit::Remove,
        ));
        if action.changeable.is_some() {
            let form = MenuTarget::ChangeAction(action.record);
            entries.push(MenuEntry::new(
                "change…",
                Command::open_menu(form, menu.position_px),
            ));
        }
        if action.can_start_with_previous {
            entries.push(edit("start with previous", CommandEdit::StartWithPrevious));
        }
        if action.can_move_before_previous {
            entries.push(edit(
                "move before previous",
                CommandEdit::MoveBeforePrevious,
            ));
        }
    }
    entries
}

/// The entries that hide one arrow or lane, and all like it.
fn hiding_entries(s: &Session, edits: [VisibilityEdit; 2]) -> impl Iterator<Item = MenuEntry> {
    let texts = ["hide this", "hide all like it"].into_iter();
    let possible = texts
        .zip(edits)
        .filter(|(_, edit)| !edit.hides_all_lanes(s));
    possible.map(|(text, edit)| MenuEntry::new(text, Command::EditVisibility(edit)))
}

/// A long press soon after a tap also counts as a double click, but did not begin in the menu.
fn rename_on_double_click(props: &Props, pressed: Rc<RefCell<bool>>) -> Callback<MouseEvent> {
    let menu = props.menu;
    let on_command = props.on_command.clone();
    Callback::from(move |_| {
        if let Some(command) = rename_command(menu)
            && *pressed.borrow()
        {
            on_command.emit(command);
        }
    })
}

/// Turns a process's menu into the field for its name.
fn rename_command(menu: MenuRequest) -> Option<Command> {
    let MenuTarget::Node(node) = menu.target else {
        return None;
    };
    Some(Command::Menu(Some(MenuRequest {
        target: MenuTarget::Name(NameTarget::Process(node)),
        ..menu
    })))
}

fn node_entries(s: &Session, node: u16, menu: MenuRequest) -> (String, Vec<MenuEntry>) {
    let process = &s.frame().processes[usize::from(node)];
    let name = s.document.process_name(node);
    let entry = |action: Action| {
        MenuEntry::from_action(
            action.kind(),
            action.clone(),
            disabled_reason(process.status, action.kind()),
        )
    };
    let faults = [
        Action::Crash(node),
        Action::Restart(node),
        Action::Pause(node),
        Action::Resume(node),
    ];
    let request_disabled = disabled_reason(process.status, "request");
    let mut entries: Vec<MenuEntry> = requests::common_options(s, node, None)
        .into_iter()
        .map(|offer| MenuEntry::from_action(offer.label, offer.action, request_disabled))
        .collect();
    // Adding a server or a broker concerns the processes of the lab's first role.
    if s.run().role(node) == s.run().role(0) {
        let situations = situation_requests(s).into_iter();
        entries.extend(situations.map(|(name, command)| MenuEntry::new(name, command)));
    }
    entries.extend(faults.map(entry));
    let timer_disabled = match process.status {
        Status::Up => None,
        Status::Paused => Some("It is paused."),
        Status::Crashed => Some("It is down."),
    };
    for timer in s.lab().spec().timers.iter().map(|timer| timer.name) {
        // If several timers share a name, the first one fires.
        let Some(armed) = process.timers.iter().find(|t| t.name == timer) else {
            continue;
        };
        let remaining =
            format_ms((armed.due_us as f64 - s.player.playback.view_us()).max(0.0) as u64);
        entries.push(MenuEntry::from_action(
            format!(
                "fire the {} timer (due in {remaining})",
                s.run().timer_name(timer)
            ),
            Action::Timeout { node, timer },
            timer_disabled,
        ));
    }
    let text = if s.view.lane_settings.collapsed().contains(&node) {
        "expand this lane"
    } else {
        "collapse this lane"
    };
    entries.push(MenuEntry::new(text, ViewCommand::ToggleLane(node)));
    entries.extend(hiding_entries(
        s,
        [
            VisibilityEdit::HideLane(node),
            VisibilityEdit::HideLanesLike(node),
        ],
    ));
    let is_vertical = s.shows_rows();
    let is_expanded = s.index().group_of(node).is_some() && s.processes_in_lane(node).len() == 1;
    if is_expanded && s.view.detail.is_summary() {
        entries.push(MenuEntry::new(
            "join its group",
            ViewCommand::ToggleGroup(node),
        ));
    }
    let lanes = s.lanes();
    let directions = [
        (false, ["move lane up", "move lane left"]),
        (true, ["move lane down", "move lane right"]),
    ];
    let count = s.frame().processes.len() as u16;
    if count > 1 {
        for (forward, text) in directions {
            let (command, disabled) = move_lane_command(&lanes, node, forward);
            let entry = MenuEntry::new(text[usize::from(is_vertical)], command);
            entries.push(entry.disabled(disabled));
        }
        let link = MenuTarget::Link(node, (node + 1) % count);
        let open_form = Command::open_menu(link, menu.position_px);
        entries.push(MenuEntry::new("link settings…", open_form));
    }
    entries.extend(rename_command(menu).map(|command| MenuEntry::new("rename…", command)));
    (name.into(), entries)
}

fn link_entries(s: &Session, a: u16, b: u16, menu: MenuRequest) -> (String, Vec<MenuEntry>) {
    let options = faults::link_options(s, a, b).into_iter();
    let mut entries =
        Vec::from_iter(options.map(|option| MenuEntry::new(option.label, option.command)));
    let open_form = Command::open_menu(MenuTarget::Link(a, b), menu.position_px);
    entries.push(MenuEntry::new("link settings…", open_form));
    let title = format!(
        "Link between {} and {}",
        s.document.process_name(a),
        s.document.process_name(b)
    );
    (title, entries)
}

fn message_entries(s: &Session, id: u32, copy: u16) -> (String, Vec<MenuEntry>) {
    let flights = || s.frame().in_flight.iter().filter(move |f| f.carries(id));
    let flight = flights().find(|f| f.copy == copy);
    if flight.is_none() && id < s.run().trace().message_count() {
        return past_message_entries(s, id);
    }
    let disabled = flight.is_none().then_some("It is no longer in transit.");
    // Name the copy only if there are several.
    let selector = if flights().count() > 1 {
        MessageSelector::Copy(id, copy)
    } else {
        MessageSelector::Id(id)
    };
    let entry = |text: String, change| {
        MenuEntry::from_action(
            text,
            Action::Message {
                which: selector,
                surgery: change,
            },
            disabled,
        )
    };
    let mut entries = vec![entry(
        "deliver now".into(),
        MessageChange::DeliverIn(DELAY_US_MIN),
    )];
    if !s.is_holding() {
        for ms in DELAYS_MS.into_iter() {
            let now_us = s.player.playback.now_us();
            let remaining_us = flight.map_or(0, |f| f.arrive_us.saturating_sub(now_us));
            entries.push(entry(
                format!("delay by {ms} ms"),
                MessageChange::DeliverIn(remaining_us + ms * 1000),
            ));
        }
    }
    entries.push(entry("duplicate".into(), MessageChange::Duplicate));
    entries.push(entry("drop".into(), MessageChange::Drop));
    let copy_suffix = if copy > 1 {
        format!(", copy {copy}")
    } else {
        String::new()
    };
    (
        format!(
            "Message {} {}{copy_suffix}",
            s.run().quoted_message_label(id),
            message_route(s.run(), id)
        ),
        entries,
    )
}

/// Entries for a message that is no longer in flight. Each goes back to its send event.
fn past_message_entries(s: &Session, id: u32) -> (String, Vec<MenuEntry>) {
    let message = s.run().trace().message(id);
    let transit_us = message.due_us.saturating_sub(message.sent_us);
    let entry = |text: String, change| MenuEntry::new(text, Command::ChangeSentMessage(id, change));
    let mut entries = vec![entry("go back and drop it".into(), MessageChange::Drop)];
    if !s.run().scenario().setup.is_holding_at(message.sent_us) {
        for ms in DELAYS_MS.into_iter() {
            let later = MessageChange::DeliverIn(transit_us + ms * 1000);
            entries.push(entry(format!("go back and delay it by {ms} ms"), later));
        }
    }
    entries.push(entry(
        "go back and duplicate it".into(),
        MessageChange::Duplicate,
    ));
    let command = Command::Player(PlayerCommand::SeekEvent(message.send));
    entries.push(MenuEntry::new("go to its send event", command));
    (
        format!(
            "Message {} {}",
            s.run().quoted_message_label(id),
            message_route(s.run(), id)
        ),
        entries,
    )
}

/// The requests that fit a drawn arrow.
fn arrow_request_entries(s: &Session, arrow: DrawnArrow) -> (String, Vec<MenuEntry>) {
    let DrawnArrow { from, to, .. } = arrow;
    let name = |node: u16| s.document.process_name(node);
    let request_disabled = disabled_reason(s.document.process_status(usize::from(from)), "request");
    let entry = |offer: requests::RequestOption| {
        MenuEntry::new(offer.label, Command::SendAlongArrow(offer.action, arrow))
            .disabled(request_disabled)
    };
    (
        format!("{} → {}", name(from), name(to)),
        requests::options_reaching(s, from, to)
            .into_iter()
            .map(entry)
            .collect(),
    )
}

fn render_entry(
    entry: MenuEntry,
    pressed: Rc<RefCell<bool>>,
    on_command: Callback<Command>,
) -> Html {
    let reason = entry.disabled_reason;
    let command = entry.command;

    let onclick = Callback::from(move |e: MouseEvent| {
        // Also ignore the second half of a double click that opened the menu.
        let is_single_click = e.detail() == 1 && *pressed.borrow();
        let by_key = e.detail() == 0;
        if by_key || is_single_click {
            on_command.emit(command.clone());
        }
    });
    html! {
        <button role="menuitem" disabled={reason.is_some()} title={reason.unwrap_or("")} {onclick}>
            { capitalised(&entry.text) }
            if let Some(reason) = reason {
                <small>{ reason }</small>
            }
        </button>
    }
}
