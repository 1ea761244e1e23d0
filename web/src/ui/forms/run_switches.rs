//! The switches that say what a run does by itself, and what it leaves to the user.

use crate::ui::controls::{ControlProps, send};
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::page::command::Command;
use lightcone_model::session::LiveCommand;
use lightcone_model::session::requests::AutomaticRequest;
use yew::prelude::*;

struct RunSwitch {
    label: &'static str,
    hint: Option<&'static str>,
    is_on: bool,
    /// `None` disables the switch. It stays, so that the others do not move.
    toggle: Option<Command>,
}

#[component]
pub(super) fn RunSwitches(ControlProps { model, on_command }: &ControlProps) -> Html {
    let s = model.get();
    let is_holding = s.is_holding();
    let mut switches = vec![RunSwitch {
        label: "Hold messages",
        hint: Some("Choose by hand which message arrives next, and which timer fires"),
        is_on: is_holding,
        toggle: Some(ScriptCommand::Hold(!is_holding).into()),
    }];
    if !s.lab().spec().operations.is_empty() {
        let is_on = s.player.sends_requests() && !is_holding;
        switches.push(RunSwitch {
            label: "Keep sending requests",
            hint: is_holding.then_some("Turn off Hold messages first"),
            is_on,
            toggle: (!is_holding).then(|| LiveCommand::SendRequests(!is_on).into()),
        });
    }
    if let Some(automatic) = AutomaticRequest::of(&s) {
        let value = (!automatic.is_on).to_string();
        switches.push(RunSwitch {
            label: automatic.label,
            hint: None,
            is_on: automatic.is_on,
            toggle: Some(Command::SetSetupField(automatic.setting, value)),
        });
    }

    html! {
        <div class="run-switches">
            for switch in switches {
                <label class="switch" title={switch.hint}>
                    <input
                        type="checkbox"
                        role="switch"
                        checked={switch.is_on}
                        disabled={switch.toggle.is_none()}
                        onchange={switch.toggle.map(|toggle| send(on_command, toggle))}
                    />
                    <span>{ switch.label }</span>
                </label>
            }
            if let Some(halt) = s.player.traffic_halt(&s.document).filter(|_| !is_holding) {
                <p class="note" role="status">
                    { halt.sentence() }
                    { " " }
                    <button class="link" onclick={send(on_command, LiveCommand::RestartTraffic)}>
                        { "Start a fresh run" }
                    </button>
                </p>
            }
        </div>
    }
}
