//! The dialog that starts a run from an empty script, or from a lab's first example.

use super::FormDialog;
use crate::ui::controls::{ControlProps, event_value, select_option, selected_index, set_state};
use lightcone_labs::LABS;
use lightcone_model::features::script::{ProcessCount, ScriptCommand, empty_script};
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

fn count_row(
    counts: ProcessCount,
    chosen: Option<u32>,
    state: &UseStateHandle<Option<u32>>,
) -> Html {
    let ProcessCount {
        label,
        usual,
        choices,
    } = counts;
    let options = Vec::from_iter(
        choices
            .iter()
            .map(|&n| select_option(n, n == chosen.unwrap_or(usual), n)),
    );
    let onchange = set_state(state, |e: Event| event_value(&e).parse().ok());
    html! {
        <label class="row">
            <span>{ label }</span>
            <select {onchange}>{ for options }</select>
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
    let start_index = use_state(|| 0);
    let count = use_state(|| None::<u32>);
    let example = lab
        .script_profile()
        .examples
        .first()
        .filter(|_| *start_index == 1);
    let counts = ProcessCount::of(lab).filter(|_| example.is_none());
    let chosen = count.filter(|n| {
        counts
            .as_ref()
            .is_some_and(|counts| counts.choices.contains(n))
    });
    let text = example.map_or_else(|| empty_script(lab, chosen), |example| example.text.into());
    let mut commands = vec![Command::Script(ScriptCommand::Start(text))];
    if example.is_none() {
        // The buttons at the lanes need the room.
        commands.push(Command::Script(ScriptCommand::Show { open: false }));
    }
    let submit = Callback::from(move |()| Ok(commands.clone()));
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
            { select_row("Start", vec!["Build by clicking", "From an example script"], &start_index) }
            if let Some(counts) = counts {
                { count_row(counts, chosen, &count) }
            }
            <p
                class="says"
            >
                { "You click the requests and faults, or write them in order. The textbook’s \
                   protocol fills in the rest." }
            </p>
        </FormDialog>
    }
}
