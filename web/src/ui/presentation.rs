//! Presentation mode, with or without a guide.

mod text_fit;

pub(crate) use text_fit::{TextFit, scroll_to_first_page, scroll_to_next_page};

use crate::ui::controls::send;
use crate::ui::status::notice_view;
use crate::ui::{guide, open_files};
use lightcone_model::command::Command;
use lightcone_model::controllers::presentation::SpeakerCue;
use lightcone_model::guide::{GuideCommand, SlideTarget};
use lightcone_model::page::Page;
use lightcone_split::split_point;
use yew::prelude::*;

/// The slide, a guide's text and the speaker's buttons. `static/speaker.js` mirrors the cue.
#[split_point("teaching")]
pub(crate) fn view(page: &Page, canvas: &NodeRef, on_command: &Callback<Command>) -> Html {
    let SpeakerCue { says, notes, next } = SpeakerCue::current(page);
    let onclick = on_command.filter_reform(|e: MouseEvent| {
        let control = e
            .target_dyn_into::<web_sys::Element>()?
            .closest("button, input, a")
            .ok()?;
        control
            .is_none()
            .then(|| GuideCommand::Slide(SlideTarget::Next).into())
    });
    html! {
        <main
            key="present"
            class="page present"
            onclick={move |e| _ = onclick.emit(e)}
            ondragover={|e: DragEvent| e.prevent_default()}
            ondrop={open_files::drop_handler(page)}
        >
            <h1 class="sr">{ page.store.read().title() }</h1>
            <canvas ref={canvas} id="diagram" role="img" aria-label="Slide" />
            if page.guide.player.is_some() {
                { guide::view(page, &page.store.model(), on_command) }
            } else {
                <h2 class="sr sentence" tabindex="-1" aria-live="polite">{ says }</h2>
            }
            <nav
                class="speaker-controls"
                aria-label="Presentation"
                data-notes={notes}
                data-next={next}
            >
                <button class="to-speaker" onclick={send(on_command, GuideCommand::SpeakerView)}>
                    { "Speaker view" }
                </button>
                <button
                    onclick={send(on_command, GuideCommand::Present { enabled: false })}
                    aria-label="Exit presentation"
                >
                    { "×" }
                </button>
            </nav>
            { notice_view(page, on_command) }
        </main>
    }
}
