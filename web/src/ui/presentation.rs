//! What only the stage has: its title, the caption, and the speaker's buttons. The pictures and the
//! playback bar are the page's.

mod text_fit;

pub(crate) use text_fit::{TextFit, scroll_to_first_page, scroll_to_next_page};

use crate::ui::controls::{Dropdown, Magnification, menu_choice, send};
use crate::ui::forms::FaultButtons;
use crate::ui::panels::rules_summary;
use crate::ui::screen::{broken_warning, system_button};
use lightcone_model::features::guide::{GuideCommand, SlideTarget};
use lightcone_model::features::presentation::{self, Caption, SpeakerCue};
use lightcone_model::page::Page;
use lightcone_model::page::command::{Command, LayoutCommand};
use lightcone_model::page::panel_layout::MainArea;
use lightcone_model::page::screen::{ScreenCommand, ViewId};
use lightcone_split::split_point;
use yew::prelude::*;

/// That of the diagram, and of the views below it.
pub(crate) fn magnification(page: &Page) -> Magnification {
    if page.is_presenting() {
        Magnification::new(presentation::magnification(page))
    } else {
        Magnification::NONE
    }
}

/// The title and the verdict on the rules. `static/speaker.js` mirrors the cue.
#[split_point("teaching")]
pub(crate) fn header(page: &Page, on_command: &Callback<Command>) -> Html {
    let SpeakerCue { notes, next } = SpeakerCue::current(page);
    let s = page.store.read();
    let (sign, verdict) = rules_summary(s.run());
    html! {
        <header class="stage-title">
            <h1>{ s.stage_title() }</h1>
            { broken_warning(&s) }
            if !s.view.question.hides_explanations() {
                <p class="verdict">
                    <span class={sign} aria-hidden="true" />
                    <span>{ verdict }</span>
                </p>
            }
            <nav
                class="speaker-controls"
                aria-label="Presentation"
                data-notes={notes}
                data-next={next}
            >
                if s.player.is_on_detour(&s.document) {
                    <button
                        class="primary"
                        title="Take back what you did at this step (R)"
                        onclick={send(on_command, GuideCommand::ReturnToTalk)}
                    >
                        { "Back to the talk" }
                    </button>
                }
                <button
                    class="quiet to-speaker"
                    onclick={send(on_command, GuideCommand::SpeakerView)}
                >
                    { "Speaker view" }
                </button>
                <button
                    class="quiet"
                    onclick={send(on_command, GuideCommand::Present { enabled: false })}
                    aria-label="Exit presentation"
                >
                    { "×" }
                </button>
            </nav>
        </header>
    }
}

/// The latest sentence. A click on it goes on, for screens without a keyboard.
#[split_point("teaching")]
pub(crate) fn caption(page: &Page, on_command: &Callback<Command>) -> Html {
    let Caption {
        number,
        text,
        remark,
    } = Caption::current(page);
    let onclick = send(on_command, GuideCommand::Slide(SlideTarget::Next));
    html! {
        <section class="caption" aria-label="Current step" tabindex="-1" {onclick}>
            if let Some(number) = number {
                <i class="number">{ number }</i>
            }
            <div>
                <h2 class="sentence">{ text }</h2>
                if !remark.is_empty() {
                    <p>{ remark }</p>
                }
            </div>
        </section>
    }
}

/// The faults and the choice of the picture, for the playback bar.
#[split_point("teaching")]
pub(crate) fn actions(page: &Page, on_command: &Callback<Command>) -> Html {
    let enlarged = page.enlarged_view();
    let s = page.store.read();
    let choice = |view: ViewId| {
        let is_current = enlarged.as_ref() == Some(&view);
        let title = view.title_among(s.document.panels());
        menu_choice(&title, is_current, ScreenCommand::Enlarge(view), on_command)
    };
    let diagram = LayoutCommand::SetMainArea(MainArea::Diagram);
    html! {
        <div class="stage-actions">
            <FaultButtons model={page.store.model()} {on_command} />
            <button
                class="quiet"
                aria-expanded={page.presentation.shows_controls.to_string()}
                title="Delay, loss, requests and rules"
                onclick={send(on_command, GuideCommand::ToggleStageControls)}
            >
                { "More…" }
            </button>
            { system_button(enlarged == Some(ViewId::System), on_command) }
            <Dropdown class="quiet" text="Picture">
                { menu_choice("Diagram", enlarged.is_none(), diagram, on_command) }
                { for page.offered_views().into_iter().map(choice) }
            </Dropdown>
        </div>
    }
}
