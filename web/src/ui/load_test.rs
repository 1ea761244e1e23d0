//! Load tests: their form, progress and results.

mod card;
mod form;

pub(crate) use form::LoadTestForm;

use card::LoadTestCard;
use lightcone_model::Model;
use lightcone_model::command::Command;
use lightcone_split::split_point;
use yew::prelude::*;

#[split_point("tools")]
pub(crate) fn view(model: &Model, on_command: &Callback<Command>) -> Html {
    html! {
        <LoadTestCard model={model.clone()} {on_command} />
    }
}
