//! The dialog that starts a run from one of a lab's example scripts.

use super::FormDialog;
use crate::ui::controls::{ControlProps, select_option, selected_index, set_state};
use lightcone_core::labs::LABS;
use lightcone_core::script;
use lightcone_model::command::Command;
use lightcone_model::script::ScriptCommand;
use yew::prelude::*;

fn select_row(name: &'static str, options: Vec<&str>, selected: &UseStateHandle<usize>) -> Html {
    html! {
        <label class="row">
            <span>{ name }</span>
            <select onchange={set_state(selected, selected_index)}>
                { for options
                    .iter()
                    .enumerate()
                    .map(|(n, text)| select_option(n, n == **selected, text)) }
            </select>
        </label>
    }
}

#[component]
pub(crate) fn NewRunDialog(props: &ControlProps) -> Html {
    let lab_index = use_state(|| {
        LABS.iter()
            .position(|lab| *lab == props.model.get().lab())
            .unwrap_or(0)
    });
    let (lab, example_index) = (LABS[*lab_index], use_state(|| 0));
    let examples = lab.script_profile().examples;
    let text = examples.get(*example_index).map_or_else(
        || format!("lab {}\ntitle My run\n", lab.spec().id),
        |text| text.to_string(),
    );
    let submit =
        Callback::from(move |()| Ok(vec![Command::Script(ScriptCommand::Start(text.clone()))]));
    let titles = examples
        .iter()
        .map(|text| script::title(text).unwrap_or("Example"))
        .chain(["Empty script"]);
    html! {
        <FormDialog
            title="New run"
            manual_page="using.html#your-own-run"
            {lab}
            submit_label="Create run"
            {submit}
            on_command={&props.on_command}
        >
            { select_row("Lab", LABS.iter().map(|lab| lab.spec().title).collect(), &lab_index) }
            { select_row("Start from", titles.collect(), &example_index) }
            <p class="says">
                { "You write the events in order, or click them. The textbook’s protocol fills \
                 in the rest." }
            </p>
        </FormDialog>
    }
}
