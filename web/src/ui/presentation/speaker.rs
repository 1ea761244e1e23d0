//! The speaker view. `static/speaker.js` runs in its window and mirrors the cue that is rendered
//! here.

use crate::ui::controls::send;
use lightcone_model::command::Command;
use lightcone_model::controllers::presentation::SpeakerCue;
use lightcone_model::guide::GuideCommand;
use lightcone_model::page::Page;
use lightcone_split::split_point;
use yew::prelude::*;

/// The buttons of a presentation, and the hidden cue.
#[split_point("tools")]
pub(crate) fn speaker_controls(page: &Page, on_command: &Callback<Command>) -> Html {
    let SpeakerCue { notes, next } = SpeakerCue::current(page);
    let on_command = on_command.reform(Command::Guide);
    html! {
        <nav
            class="speaker-controls"
            aria-label="Presentation"
            data-notes={notes}
            data-next={next}
        >
            <button class="to-speaker" onclick={send(&on_command, GuideCommand::SpeakerView)}>
                { "Speaker view" }
            </button>
            <button
                onclick={send(&on_command, GuideCommand::Present { enabled: false })}
                aria-label="Exit presentation"
            >
                { "×" }
            </button>
        </nav>
    }
}
