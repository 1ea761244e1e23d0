//! Back, Play, Forward, the time slider and the speed.

use super::scrubber::Scrubber;
use super::{Dropdown, menu_choice, send};
use crate::ui::branches::BranchMenu;
use lightcone_base::format::format_ms;
use lightcone_diagram::write::svg::format_number;
use lightcone_model::Model;
use lightcone_model::page::command::Command;
use lightcone_model::session::{LiveCommand, PACES, PlayerCommand, Session, ViewCommand};
use yew::prelude::*;

const PLAY_ICON: &str = "M6 4.5 15 10l-9 5.5z";
const PAUSE_ICON: &str = "M7 5v10M13 5v10";
pub(crate) const BACK_ICON: &str = "M5 5v10M15 5.5 8.5 10l6.5 4.5z";
pub(crate) const FORWARD_ICON: &str = "M15 5v10M5 5.5l6.5 4.5L5 14.5z";

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    /// False while a guide is open, which has steps of its own.
    pub shows_steps: bool,
    pub on_command: Callback<Command>,
    /// Further buttons, which take the place of the branches' menu.
    #[prop_or_default]
    pub actions: Option<Html>,
}

#[component]
pub(crate) fn PlaybackBar(
    Props {
        model,
        shows_steps,
        on_command,
        actions,
    }: &Props,
) -> Html {
    let s = model.get();
    let (play, command): (&str, Command) = if s.player.playback.is_playing() {
        ("Pause", PlayerCommand::TogglePlay.into())
    } else if s.can_keep_running() {
        ("Keep running", LiveCommand::KeepRunning.into())
    } else if s.is_at_end() {
        ("Replay", PlayerCommand::TogglePlay.into())
    } else {
        ("Play", PlayerCommand::TogglePlay.into())
    };
    // Decimals would flicker during playback.
    let now = if s.player.playback.is_playing() {
        format_ms(s.player.playback.now_us() / 1000 * 1000)
    } else {
        format_ms(s.player.playback.now_us())
    };
    html! {
        <footer class="transport" aria-label="Playback">
            <button
                class="quiet back"
                onclick={send(on_command, PlayerCommand::SeekStep { forward: false })}
                aria-label="Previous step"
                title="Previous step (Page Up)"
            >
                { icon(BACK_ICON) }
            </button>
            <button
                class="primary play"
                onclick={send(on_command, command)}
                title={format!("{play} (Space)")}
            >
                { icon(if s.player.playback.is_playing() { PAUSE_ICON } else { PLAY_ICON }) }
                { play }
            </button>
            { forward_button(&s, actions.is_some(), on_command) }
            if s.has_other_direction() {
                <button
                    class="whole-run"
                    aria-pressed={s.shows_rows().to_string()}
                    onclick={send(on_command, ViewCommand::ToggleRows)}
                >
                    { "Whole run" }
                </button>
            }
            <Scrubber
                model={model.clone()}
                shows_steps={*shows_steps}
                {on_command}
            />
            <b class="now">{ now }</b>
            { speed_menu(&s, on_command) }
            if let Some(actions) = actions {
                { actions.clone() }
            } else if s.document.tree().branches().len() > 1 {
                { deferred!(<BranchMenu model={model.clone()} {on_command} />) }
            }
        </footer>
    }
}

/// At the end there is no next step, so the same button plays the run again. Only on a stage does a
/// paused live run go on by one step.
fn forward_button(s: &Session, is_on_stage: bool, on_command: &Callback<Command>) -> Html {
    if s.can_keep_running() && s.is_at_end() && !(is_on_stage && s.player.has_been_live()) {
        html! {
            <button class="forward replay" onclick={send(on_command, PlayerCommand::TogglePlay)}>
                { "Replay" }
            </button>
        }
    } else {
        html! {
            <button
                class="quiet forward"
                onclick={send(on_command, PlayerCommand::SeekStep { forward: true })}
                aria-label="Next step"
                title="Next step (Page Down)"
            >
                { icon(FORWARD_ICON) }
            </button>
        }
    }
}

fn format_pace(pace: f64) -> String {
    if pace.is_finite() {
        format!("{}×", format_number(pace as f32))
    } else {
        "Fastest".into()
    }
}

fn speed_menu(s: &Session, on_command: &Callback<Command>) -> Html {
    let choice = |pace: f64| {
        menu_choice(
            &format_pace(pace),
            pace == s.player.playback.pace(),
            PlayerCommand::SetPace(pace),
            on_command,
        )
    };
    // These leave the menu open, since they are pressed many times in a row.
    let step = |forward: bool, text: &'static str, key: &'static str| {
        let disabled = !forward && s.frame().position <= s.document.first_position();
        html! {
            <button {disabled} onclick={send(on_command, PlayerCommand::Step { forward })}>
                { text }
                <span aria-hidden="true">{ key }</span>
            </button>
        }
    };
    html! {
        <Dropdown
            class="quiet speed"
            label={format!("Speed: {}", format_pace(s.player.playback.pace()))}
            text={format_pace(s.player.playback.pace())}
        >
            { for PACES.map(choice) }
            <hr />
            { step(false, "One event back", ",") }
            { step(true, "One event forward", ".") }
        </Dropdown>
    }
}

pub(crate) fn icon(path: &'static str) -> Html {
    html! {
        <svg viewBox="0 0 20 20" aria-hidden="true">
            <path d={path} />
        </svg>
    }
}
