//! Request forms, generated from the lab's tables.

use super::argument::{ArgumentInput, ArgumentValues};
use super::faults::process_label;
use super::run_switches::RunSwitches;
use crate::ui::controls::{
    ControlProps, Dropdown, close_and_send, close_dropdown, edit_state, menu_item, menu_position,
    select_option, select_row, selected_index, send, set_state,
};
use crate::ui::screen::{OPEN_NEW_RUN_DIALOG, SectionProps};
use lightcone_base::format::{capitalised, identifier_to_words};
use lightcone_model::features::actions::situation_requests;
use lightcone_model::page::command::{Command, MenuTarget, disabled_reason};
use lightcone_model::session::requests::{
    RequestOption, Subjects, args_json, argument_suggestions, argument_value, options_by_node,
    request_json, situation_for,
};
use lightcone_model::session::{ScenarioCacheKey, Session};
use lightcone_scenario::Scenario;
use lightcone_spec::{LabSpec, Operation, Param, ParamType};
use lightcone_trace::NodeId;
use yew::prelude::*;

#[component]
pub(crate) fn RequestSection(props: &SectionProps) -> Html {
    let spec = props.model.get().lab().spec();
    let model = props.model.clone();
    let on_command = &props.frame.on_command;
    let (heading, toggle) = match spec.screen.request_heading {
        // Only the switch that holds messages is left.
        _ if spec.operations.is_empty() => ("Messages", ["", ""]),
        "" => ("Send a request", ["More…", "Less"]),
        heading => (heading, ["More…", "Less"]),
    };

    let content = html! {
        <>
            if spec.operations.is_empty() {
                if !props.model.get().document.is_gallery_algorithm() {
                    <p class="note">
                        { "No operations yet. Add a method to the class, and it appears here." }
                    </p>
                }
            } else if props.frame.is_expanded {
                { deferred!(<RequestForm {model} {on_command} />) }
                if !spec.loads.named.is_empty() {
                    <Dropdown class="request-picker" text="Generate load">
                        for (index, load) in spec.loads.named.iter().enumerate() {
                            { menu_item(
                                &capitalised(load.name),
                                "",
                                Command::GenerateLoad(index),
                                on_command,
                            ) }
                        }
                    </Dropdown>
                }
                <button
                    class="link"
                    onclick={send(on_command, OPEN_NEW_RUN_DIALOG)}
                >
                    { "Type a whole sequence…" }
                </button>
            } else {
                <RequestPicker {model} {on_command} />
            }
            <RunSwitches model={props.model.clone()} {on_command} />
        </>
    };
    props
        .frame
        .render("Requests", heading.into(), toggle, content)
}

/// Buttons that choose what requests are about: one of the run's locks or keys, or a new one.
fn subject_row(subjects: &Subjects, current: &str, on_choose: &Callback<String>) -> Html {
    let button = |subject: &String| {
        let onclick = send(on_choose, subject.clone());
        html! {
            <button aria-pressed={(subject == current).to_string()} {onclick}>
                { subject }
                if *subject == subjects.unused {
                    { " (new)" }
                }
            </button>
        }
    };
    html! {
        <div class="row subjects">
            <span>{ subjects.label }</span>
            <div class="segmented" role="group" aria-label={subjects.label}>
                { for subjects.known.iter().chain([&subjects.unused]).map(button) }
            </div>
        </div>
    }
}

/// The common requests, with default arguments.
#[component]
fn RequestPicker(ControlProps { model, on_command }: &ControlProps) -> Html {
    let s = model.get();
    let key = s.document.scenario_cache_key();
    let subjects = use_memo(key, |_| Subjects::of(s.run().scenario()));

    // The user's choice of subject lasts until the next action changes the scenario's key. The
    // latest request then sets the subject.
    let choice = use_state(|| None::<(ScenarioCacheKey, String)>);
    let chosen = match &*choice {
        Some((chosen_at, subject)) if *chosen_at == key => Some(subject.clone()),
        _ => None,
    };
    let on_choose = Callback::from(move |subject: String| choice.set(Some((key, subject))));

    let options = use_memo((key, chosen.clone()), |_| {
        options_by_node(&s, chosen.as_deref())
    });

    let open_at_once = on_command.reform(|e: MouseEvent| {
        let position = menu_position(&e);
        close_dropdown(&e);
        Command::open_menu(MenuTarget::AtOnce, position)
    });

    html! {
        <Dropdown class="request-picker" text="Choose a request">
            if let Some(subjects) = &*subjects {
                { subject_row(subjects, chosen.as_ref().unwrap_or(&subjects.current), &on_choose) }
            }
            for (node, requests) in options.iter() {
                { for requests.iter().map(|option| request_item(&s, *node, option, on_command)) }
            }
            if options.len() > 1 {
                <button onclick={open_at_once}>{ "Several at once…" }</button>
            }
            for (name, command) in situation_requests(&s) {
                { menu_item(name, "", command, on_command) }
            }
            if options.is_empty() {
                <p class="says">{ "Single requests need arguments. Enter them under More…" }</p>
            }
        </Dropdown>
    }
}

/// A menu item that sends a request to `node`. It is disabled if the process cannot take one.
fn request_item(
    s: &Session,
    node: NodeId,
    option: &RequestOption,
    on_command: &Callback<Command>,
) -> Html {
    let status = s.document.process_status(node.into());
    let refusal = disabled_reason(status, "request");
    let onclick = close_and_send(on_command, Command::Action(option.action.clone()));
    html! {
        <button disabled={refusal.is_some()} title={refusal} {onclick}>
            { format!("{}: {}", process_label(s.document.process_name(node), status), option.label) }
        </button>
    }
}

/// Selects an operation, a process and arguments.
#[component]
fn RequestForm(props: &ControlProps) -> Html {
    let s = props.model.get();
    let spec = s.lab().spec();
    let names: Vec<String> = s.run().display_names().to_vec();

    let operation_index = use_state(|| 0usize);
    let chosen_node = use_state(|| 0usize);
    let values = use_state(ArgumentValues::new);

    // Reset the form when the lab or the number of processes changes.
    {
        let operation_index = operation_index.clone();
        let chosen_node = chosen_node.clone();
        let values = values.clone();
        let lab = (spec.id, spec.title);
        use_effect_with((lab, names.len()), move |_| {
            operation_index.set(0);
            chosen_node.set(0);
            values.set(ArgumentValues::new());
        });
    }

    let operations = spec.operations;
    let Some(operation) = operations.get(*operation_index).or(operations.last()) else {
        return html! {};
    };

    // If the chosen process does not take this operation, use the first one that does.
    let processes = s.run().scenario().processes();
    let accepts = |i: &usize| operation.is_taken_by(processes[*i].role);
    let eligible_nodes: Vec<usize> = (0..names.len()).filter(accepts).collect();
    let target = if eligible_nodes.contains(&*chosen_node) {
        *chosen_node
    } else {
        eligible_nodes.first().copied().unwrap_or(0)
    };

    let refusal = disabled_reason(s.document.process_status(target), "request");
    let (fields, json) = argument_fields_and_json(operation, s.run().scenario(), target, &values);
    let onclick = send(&props.on_command, Command::ActionJson(json));
    let process_option = |&i: &usize| {
        select_option(
            i,
            i == target,
            process_label(&names[i], s.document.process_status(i)),
        )
    };
    let on_node = set_state(&chosen_node, selected_index);

    html! {
        <>
            { operation_row(spec, operation, set_state(&operation_index, selected_index)) }
            <p class="note">{ operation.says }</p>
            if let Some(index) = situation_for(&s, operation) {
                <button class="wide" onclick={send(&props.on_command, Command::Situation(index))}>
                    { s.run().situations()[index].says }
                </button>
            }
            { select_row("Process", eligible_nodes.iter().map(process_option), on_node) }
            { fields }
            <button
                class="primary go"
                {onclick}
                disabled={refusal.is_some()}
            >
                { "Send" }
            </button>
            if let Some(reason) = refusal {
                <p class="note">{ format!("{}: {reason}", names[target]) }</p>
            }
        </>
    }
}

/// The argument fields and the resulting request.
pub(super) fn argument_fields_and_json(
    operation: &'static Operation,
    scenario: &Scenario,
    target: usize,
    values: &UseStateHandle<ArgumentValues>,
) -> (Html, String) {
    let processes = scenario.processes();
    let names: Vec<String> = processes.iter().map(|p| p.name.clone()).collect();
    let value = |param: &'static Param| {
        let suggestions = argument_suggestions(scenario, operation, param);
        argument_value(param, values.get(param.name), target, &names, &suggestions)
    };
    let json = request_json(&names[target], operation, &args_json(operation, value));

    let fields = html! {
        { for operation.args.iter().map(|param| html! {
            <ArgumentInput
                key={param.name}
                {param}
                value={value(param)}
                process_names={eligible_names(scenario, param, target)}
                user_names={scenario.user_names()}
                suggestions={argument_suggestions(scenario, operation, param)}
                on_change={set_argument(values, param)}
            />
        }) }
    };
    (fields, json)
}

fn set_argument(
    values: &UseStateHandle<ArgumentValues>,
    param: &'static Param,
) -> Callback<String> {
    edit_state(values, |values, value| {
        values.insert(param.name, value);
    })
}

/// The processes that an argument may name in a request to the process `target`.
fn eligible_names(scenario: &Scenario, param: &Param, target: usize) -> Vec<String> {
    let mut names = Vec::new();
    for (index, process) in scenario.processes().iter().enumerate() {
        let is_eligible = match param.takes {
            ParamType::NodeOr { roles, .. } => roles.is_empty() || roles.contains(&process.role),
            _ => index != target,
        };
        if is_eligible {
            names.push(process.name.clone());
        }
    }
    names
}

fn operation_row(spec: &LabSpec, current: &Operation, onchange: Callback<Event>) -> Html {
    let options = spec.operations.iter().enumerate().map(|(i, operation)| {
        let label = capitalised(&identifier_to_words(operation.name));
        select_option(i, operation.name == current.name, label)
    });
    select_row("Operation", options, onchange)
}
