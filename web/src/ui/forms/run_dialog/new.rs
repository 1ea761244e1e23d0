//! The dialog that starts a run from a lab's first example script, or from an empty one.

use super::FormDialog;
use crate::ui::controls::{ControlProps, select_option, selected_index, set_state};
use lightcone_labs::LABS;
use lightcone_model::features::script::{ScriptCommand, empty_script};
use lightcone_model::page::command::Command;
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
    let lab = LABS[*lab_index];
    let example_index = use_state(|| 0);
    let example = lab.script_profile().examples.first();
    let text = match example {
        Some(example) if *example_index == 0 => example.to_string(),
        _ => empty_script(lab),
    };
    let submit =
        Callback::from(move |()| Ok(vec![Command::Script(ScriptCommand::Start(text.clone()))]));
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
            { select_row("Start from", vec!["An example", "Empty script"], &example_index) }
            <p class="says">
                { "You write the events in order, or click them. The textbook’s protocol fills \
                 in the rest." }
            </p>
        </FormDialog>
    }
}
