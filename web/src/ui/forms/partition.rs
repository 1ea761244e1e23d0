//! The form for a partition into any groups.

use crate::ui::controls::{ControlProps, select_option, selected_index, set_state};
use lightcone_model::features::actions::faults::partition_action;
use lightcone_model::page::command::Command;
use yew::prelude::*;

const GROUPS_MAX: usize = 6;

/// A group selector per process: the keyboard alternative to drawing a partition.
#[component]
pub(crate) fn CustomPartitionForm(props: &ControlProps) -> Html {
    let s = props.model.get();
    let names = s.run().display_names();
    let selected = use_state(Vec::<usize>::new);
    // Defaults to the current partition.
    let current_group = |i: usize| {
        s.frame()
            .network
            .groups
            .as_ref()
            .map_or(0, |g| usize::from(g[i]))
    };
    let groups: Vec<usize> = (0..names.len())
        .map(|i| {
            if selected.len() == names.len() {
                selected[i]
            } else {
                current_group(i)
            }
            .min(GROUPS_MAX - 1)
        })
        .collect();
    let row = |(i, name): (usize, &String)| group_row(i, name, &groups, &selected);

    let disabled_reason = groups
        .iter()
        .all(|g| *g == groups[0])
        .then_some("All processes are in the same group.");
    let action = partition_action(&groups);
    let set_selected = selected.setter();
    let onclick = props.on_command.reform(move |_| {
        set_selected.set(Vec::new());
        Command::Action(action.clone())
    });
    html! {
        <details class="fold groups">
            <summary>{ "Custom partition" }</summary>
            { for names.iter().enumerate().map(row) }
            <button
                class="go"
                {onclick}
                disabled={disabled_reason.is_some()}
                title={disabled_reason.unwrap_or("Partition the network into these groups")}
            >
                { "Apply partition" }
            </button>
        </details>
    }
}

/// The selector for the group of process `i`. `groups` has each process's group as it is shown.
fn group_row(
    i: usize,
    name: &String,
    groups: &[usize],
    selected: &UseStateHandle<Vec<usize>>,
) -> Html {
    let onchange = {
        let groups = groups.to_vec();
        set_state(selected, move |e| {
            let mut next = groups.clone();
            next[i] = selected_index(e);
            next
        })
    };
    let option = |g: usize| {
        let letter = char::from(b'A' + g as u8).to_string();
        select_option(g, g == groups[i], letter)
    };
    html! {
        <label class="row">
            <span>{ name }</span>
            <select aria-label={format!("Group of {name}")} {onchange}>
                { for (0..GROUPS_MAX.min(groups.len())).map(option) }
            </select>
        </label>
    }
}
