//! The panel of a guide.

mod panel;
mod programming;
mod question;
mod results;
mod task;

pub(crate) use panel::GuidePanel;

use crate::ui::presentation::PresentationPanel;
use lightcone_model::Model;
use lightcone_model::command::Command;
use lightcone_model::controllers::presentation;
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

#[split_point("tools")]
pub(crate) fn view(page: &Page, model: &Model, on_command: &Callback<Command>) -> Html {
    let present = page.mode == PageMode::Presentation;
    match &page.guide.player {
        Some(player) => {
            html! {
                <GuidePanel
                    model={model.clone()}
                    player={player.clone()}
                    is_presentation={present}
                    {on_command}
                />
            }
        }
        None if present => {
            html! {
                <PresentationPanel model={model.clone()} plan={presentation::current_plan(page)} />
            }
        }
        None => html! {},
    }
}
