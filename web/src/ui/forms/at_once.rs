//! The form with which several processes get a request at the same instant.

use crate::ui::controls::{ControlProps, edit_state, select_option, selected_index, send};
use lightcone_model::page::command::{Command, disabled_reason};
use lightcone_model::session::requests::{RequestOption, options_by_node, with_distinct_payloads};
use lightcone_trace::NodeId;
use yew::prelude::*;

/// Two are enough for a race.
const PRESELECTED_COUNT: usize = 2;

#[component]
pub(crate) fn AtOnceForm(ControlProps { model, on_command }: &ControlProps) -> Html {
    let s = model.get();
    let processes = use_memo(s.document.scenario_cache_key(), |_| {
        let mut all = options_by_node(&s, None);
        all.retain(|(node, _)| {
            disabled_reason(s.document.process_status((*node).into()), "request").is_none()
        });
        all
    });
    // For each process, the number of its request from 1, or 0 for none.
    let choices = use_state(|| vec![1; PRESELECTED_COUNT]);
    let choice = |row: usize| choices.get(row).copied().unwrap_or(0);

    let row = |(row, (node, options)): (usize, &(NodeId, Vec<RequestOption>))| {
        let onchange = edit_state(&choices, move |choices: &mut Vec<usize>, e: Event| {
            choices.resize(choices.len().max(row + 1), 0);
            choices[row] = selected_index(e);
        });
        let labels = std::iter::once("nothing").chain(options.iter().map(|option| &*option.label));
        let name = s.document.process_name(*node).to_string();
        html! {
            <label class="row">
                <span>{ &name }</span>
                <select aria-label={format!("Request of {name}")} {onchange}>
                    { for labels.enumerate().map(|(i, label)| select_option(i, i == choice(row), label.to_string())) }
                </select>
            </label>
        }
    };

    let chosen = processes
        .iter()
        .enumerate()
        .filter_map(|(row, (_, options))| {
            Some(options.get(choice(row).checked_sub(1)?)?.action.clone())
        });
    let actions = with_distinct_payloads(s.run().scenario(), chosen.collect());
    let disabled = actions.is_empty();
    let onclick = send(
        on_command,
        Command::Actions(actions, "send requests at once".into()),
    );
    html! {
        <>
            { for processes.iter().enumerate().map(row) }
            <button class="primary submit" {disabled} {onclick}>{ "Send at once" }</button>
        </>
    }
}
