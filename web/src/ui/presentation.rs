//! Presentation mode, with or without a guide.

mod panel;
mod speaker;
mod text_fit;

pub(crate) use panel::PresentationPanel;
pub(crate) use speaker::speaker_controls;
pub(crate) use text_fit::{TextFit, scroll_to_first_page, scroll_to_next_page};

use lightcone_model::command::Command;
use lightcone_model::guide::{GuideCommand, SlideTarget};
use lightcone_model::page::{Page, PageMode};
use yew::prelude::*;

/// In a presentation, a click outside the controls advances.
pub(crate) fn click_handler(
    page: &Page,
    on_command: &Callback<Command>,
) -> Option<Callback<MouseEvent>> {
    let on_command = on_command.clone();
    (page.mode == PageMode::Presentation).then(|| {
        Callback::from(move |e: MouseEvent| {
            let element = e.target_dyn_into::<web_sys::Element>();
            let is_on_control =
                element.is_some_and(|e| e.closest("button, input, a").ok().flatten().is_some());
            if !is_on_control {
                on_command.emit(GuideCommand::Slide(SlideTarget::Next).into());
            }
        })
    })
}
