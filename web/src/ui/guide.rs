//! The panel of a guide.

mod panel;
mod programming;
mod question;
mod results;
mod task;

pub(crate) use panel::GuidePanel;

use crate::ui::controls::send;
use lightcone_model::Model;
use lightcone_model::features::guide::{GuideCommand, GuidePlayer};
use lightcone_model::page::command::Command;
use lightcone_model::page::{Page, PageMode};
use lightcone_split::split_point;
use yew::prelude::*;

/// A paragraph of HTML from the guide's parser, which escapes all text.
fn html_paragraph(html: &str) -> yew::Html {
    if html.is_empty() {
        yew::Html::default()
    } else {
        yew::Html::from_html_unchecked(format!("<p>{html}</p>").into())
    }
}

#[split_point("teaching")]
pub(crate) fn view(page: &Page, model: &Model, on_command: &Callback<Command>) -> Html {
    let is_presentation = page.mode == PageMode::Presentation;
    html! {
        if let Some(player) = page.guide.player.clone() {
            <GuidePanel model={model.clone()} {player} {is_presentation} {on_command} />
        }
    }
}

/// The button for the panes and sections that a step does not need.
#[split_point("teaching")]
pub(crate) fn controls_button(player: &GuidePlayer, on_command: &Callback<Command>) -> Html {
    let onclick = send(on_command, Command::Guide(GuideCommand::ToggleAllControls));
    html! {
        <button class="link all-controls" {onclick}>
            { if player.shows_all_controls { "Show fewer controls" } else { "Show all controls" } }
        </button>
    }
}
