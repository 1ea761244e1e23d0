//! The Crash, Pause and Partition menus, Heal, and the less common faults.

use super::partition::CustomPartitionForm;
use crate::ui::controls::{ControlProps, Dropdown, menu_item, send};
use lightcone_model::features::actions::faults::{
    FaultOption, crash_options, partition_options, pause_options, timeout_options,
};
use lightcone_model::page::command::{Command, MenuTarget};
use lightcone_model::page::screen::{ScreenCommand, Section};
use lightcone_model::session::{LiveCommand, Session};
use lightcone_protocol::{Situation, SituationSetup};
use lightcone_trace::Action;
use lightcone_trace::frame::Status;
use yew::prelude::*;

/// The first nine situations have number keys.
const NUMBER_KEYS: usize = 9;

#[component]
pub(crate) fn FaultButtons(ControlProps { model, on_command }: &ControlProps) -> Html {
    let s = model.get();
    let items = |options: Vec<FaultOption>, if_none: &'static str| {
        if options.is_empty() {
            html! {
                <p class="says">{ if_none }</p>
            }
        } else {
            options
                .into_iter()
                .map(|o| menu_item(&o.label, &o.note, o.command, on_command))
                .collect()
        }
    };
    let network = &s.frame().network;
    let custom = Command::Screen(ScreenCommand::Expand(Section::Network, true));
    html! {
        <div class="fault-buttons" role="toolbar" aria-label="Faults">
            <Dropdown text="Crash" name="Crash or restart a process">
                { items(crash_options(&s), "") }
            </Dropdown>
            <Dropdown text="Pause" label="Pause a process" name="Pause or resume a process">
                { items(pause_options(&s), "No process is running.") }
            </Dropdown>
            if s.run().names().len() > 1 {
                <Dropdown text="Partition">
                    { items(partition_options(&s), "") }
                    <hr />
                    { menu_item("Other groups or one link…", "", custom, on_command) }
                </Dropdown>
            }
            if s.is_holding() && !s.lab().spec().timers.is_empty() {
                <Dropdown text="Timeout">
                    { items(timeout_options(&s), "No timer is running.") }
                </Dropdown>
            }
            if network.groups.is_some() || !network.blocked.is_empty() {
                <button
                    onclick={send(on_command, Command::Action(Action::Heal))}
                    title="End all partitions"
                >
                    { "Heal" }
                </button>
            }
        </div>
    }
}

/// A process's name, with its status unless it is up.
pub(super) fn process_label(name: &str, status: Status) -> String {
    if status == Status::Up {
        name.to_string()
    } else {
        format!("{name} ({})", status.name())
    }
}

#[component]
pub(super) fn MoreFaults(ControlProps { model, on_command }: &ControlProps) -> Html {
    let s = model.get();
    let link_settings = on_command.reform(|e: MouseEvent| {
        let rect = e
            .target_unchecked_into::<web_sys::Element>()
            .get_bounding_client_rect();
        let position_px = (rect.left() as i32, rect.bottom() as i32);
        Command::open_menu(MenuTarget::Link(0, 1), position_px)
    });
    let has_links = s.run().names().len() > 1;
    html! {
        <>
            <div class="fault-buttons" role="toolbar" aria-label="More faults">
                if has_links {
                    <button
                        onclick={link_settings}
                        aria-haspopup="dialog"
                        title="Set the delay, loss and order of one link, or block it"
                    >
                        { "One link…" }
                    </button>
                }
                { situation_buttons(&s, on_command) }
            </div>
            if has_links {
                <CustomPartitionForm model={model.clone()} {on_command} />
            }
            <button
                class="wide"
                onclick={send(on_command, LiveCommand::Settle)}
                title="Heals the network, stops message loss and new requests, restarts or \
                       resumes every process, then checks liveness"
            >
                { "Clear all faults and run until idle" }
            </button>
        </>
    }
}

/// All of the lab's situations that act on this run, with their keys. The picker has those that
/// open a scenario.
fn situation_buttons(s: &Session, on_command: &Callback<Command>) -> Html {
    s.run()
        .situations()
        .into_iter()
        .enumerate()
        .filter_map(|(index, situation)| situation_button(index, situation, on_command))
        .collect()
}

/// `None` for a situation that opens a scenario.
fn situation_button(
    index: usize,
    situation: Situation,
    on_command: &Callback<Command>,
) -> Option<Html> {
    let key = (index < NUMBER_KEYS).then(|| (index + 1).to_string());
    let (title, disabled) = match (&situation.how, &key) {
        (SituationSetup::Opens(_), _) => return None,
        (SituationSetup::Cannot(reason), _) => (format!("Not available now: {reason}"), true),
        (_, Some(key)) => (format!("{} (key {key})", situation.says), false),
        _ => (situation.says.to_string(), false),
    };
    let onclick = send(on_command, Command::Situation(index));
    Some(html! {
        <button {onclick} {title} {disabled} aria-keyshortcuts={key}>{ situation.name }</button>
    })
}
