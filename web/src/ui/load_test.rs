//! Load tests: their form, progress and results.

mod card;
mod form;

pub(crate) use form::LoadTestForm;

use card::LoadTestCard;
use lightcone_model::Model;
use lightcone_model::command::Command;
use lightcone_model::page::Page;
use yew::prelude::*;

pub(crate) fn view(page: &Page, model: &Model, on_command: &Callback<Command>) -> Html {
    if page.store.read().load_test().is_none() {
        return html! {};
    }
    html! { <LoadTestCard model={model.clone()} on_command={on_command.clone()} /> }
}
