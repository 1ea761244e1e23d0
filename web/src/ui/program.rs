//! The editor beside the diagram, with its debugger, tests, help and guide, and the gallery.

mod code;
mod gallery;
mod guide;
mod help;
mod panel;
mod processes;
mod testing;
mod thumbnail;
mod variables;

pub(crate) use gallery::Gallery;
pub(crate) use panel::ProgramPanel;
use variables::VariablesView;

use lightcone_model::Model;
use lightcone_model::features::program::current_rejected_edit;
use lightcone_model::page::Page;
use lightcone_model::page::command::Command;
use lightcone_split::split_point;
use yew::prelude::*;

/// Text in which backticks enclose code.
fn render_inline_code(text: &str) -> Html {
    let part = |(i, part): (usize, &str)| {
        if i % 2 == 1 {
            html! {
                <code>{ part }</code>
            }
        } else {
            part.into()
        }
    };
    text.split('`').enumerate().map(part).collect()
}

#[split_point("tools")]
pub(crate) fn view(page: &Page, model: &Model, on_command: &Callback<Command>) -> Html {
    let rejected = current_rejected_edit(page).cloned();
    let tests = page.program.tests.clone();
    html! {
        <ProgramPanel model={model.clone()} {rejected} {tests} {on_command} />
    }
}

#[split_point("program")]
pub(crate) fn variables_view(model: &Model, on_command: &Callback<Command>) -> Html {
    html! {
        <VariablesView model={model.clone()} {on_command} />
    }
}

pub(crate) fn gallery_view(page: &Page, on_command: &Callback<Command>) -> Html {
    html! {
        if let Some(drafts) = &page.program.gallery {
            <Gallery {drafts} theme={page.theme} {on_command} />
        }
    }
}
