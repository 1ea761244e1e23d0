//! The editable list of the run's actions.

use crate::ui::controls::{ControlProps, UndoButtons, input_value};
use lightcone_core::base::json::millis_text;
use lightcone_core::scenario::Scenario;
use lightcone_core::trace::ActionTime;
use lightcone_model::Model;
use lightcone_model::branches::BranchCommand;
use lightcone_model::command::Command;
use lightcone_model::session::{ActionRow, parse_millis_as_us};
use yew::prelude::*;

/// Rows per page; more inputs make the page slow.
const ROWS_PER_PAGE: usize = 60;

#[component]
pub(crate) fn ActionList(props: &ControlProps) -> Html {
    let s = props.model.get();
    let page = use_state(|| 0_usize);
    let rows = s.action_rows();
    let last = rows.len().saturating_sub(1) / ROWS_PER_PAGE;
    let current_page = (*page).min(last);
    let go_to_page = |to: usize| {
        let page = page.clone();
        Callback::from(move |_: MouseEvent| page.set(to))
    };
    let on_page: Vec<&ActionRow> = rows.iter().skip(current_page * ROWS_PER_PAGE).take(ROWS_PER_PAGE).collect();
    // Key by action and occurrence, so that unfinished input moves with its action.
    let row = |(n, row): (usize, &&ActionRow)| {
        let occurrence = on_page[..n].iter().filter(|other| other.json == row.json).count();
        let key = format!("{occurrence} {}", row.json);
        html! { <ActionListRow {key} row={(*row).clone()} model={props.model.clone()} on_command={props.on_command.clone()} /> }
    };
    html! {
        <div class="acts">
            <div class="head">
                <p class="says">{ "All actions in this run. Editing one replays the run up to the current time. Undo reverts it." }</p>
                <UndoButtons model={props.model.clone()} on_command={props.on_command.clone()} />
            </div>
            // Above the list, so that new rows do not move the button.
            <AddActionForm model={props.model.clone()} on_command={props.on_command.clone()} />
            if rows.is_empty() { <p class="empty">{ "No actions yet." }</p> }
            if last > 0 {
                <div class="group" role="group" aria-label="Action list pages">
                    <button onclick={go_to_page(current_page.saturating_sub(1))} disabled={current_page == 0}>{ "Earlier" }</button>
                    <button onclick={go_to_page(current_page + 1)} disabled={current_page >= last}>{ "Later" }</button>
                </div>
            }
            <ol class="list-of-acts">{ for on_page.iter().enumerate().map(row) }</ol>
        </div>
    }
}

fn time_error(text: &str) -> Option<String> {
    parse_millis_as_us(text).err().map(|e| e.to_string())
}

fn action_error(model: &Model, text: &str) -> Option<String> {
    let s = model.get();
    // Errors in JSON have a path instead of a column.
    let read = if text.starts_with('{') { Scenario::read_action } else { Scenario::read_line };
    read(s.run().scenario(), text).err().map(|e| e.to_string())
}

/// An action's JSON as a console line, or the other way round.
fn toggle_json_and_line(model: &Model, text: &str) -> Option<String> {
    let s = model.get();
    let action = s.run().scenario().read_line(text).ok()?;
    Some(if text.starts_with('{') { s.run().scenario().write_line(&action) } else { action.json(s.run().names()) })
}

/// The state of an edited text or an error message.
type TextState = UseStateHandle<Option<String>>;

fn input_handler(state: &TextState) -> Callback<InputEvent> {
    let state = state.clone();
    Callback::from(move |e: InputEvent| state.set(Some(input_value(&e))))
}

fn render_error(error: &Option<String>) -> Html {
    html! { if let Some(error) = error { <p class="trouble" role="alert">{ error }</p> } }
}

#[derive(Properties, PartialEq)]
struct ActionListRowProps {
    row: ActionRow,
    model: Model,
    on_command: Callback<Command>,
}

#[component]
fn ActionListRow(props: &ActionListRowProps) -> Html {
    let time: TextState = use_state(|| None);
    let line: TextState = use_state(|| None);
    let error: TextState = use_state(|| None);
    let row = &props.row;
    let index = row.index;
    let saved_time = row.at_us.map(millis_text);
    let set_time = {
        let (time, error, on_command) = (time.clone(), error.clone(), props.on_command.clone());
        Callback::from(move |_: Event| {
            let Some(text) = (*time).clone() else { return };
            let new_error = time_error(&text);
            if new_error.is_none() {
                time.set(None);
                on_command.emit(Command::Branch(BranchCommand::MoveAction(index, text)));
            }
            error.set(new_error);
        })
    };
    let apply = {
        let (line, error, on_command, model) =
            (line.clone(), error.clone(), props.on_command.clone(), props.model.clone());
        Callback::from(move |()| {
            let Some(text) = (*line).clone() else { return };
            let new_error = action_error(&model, &text);
            if new_error.is_none() {
                line.set(None);
                on_command.emit(Command::Branch(BranchCommand::ChangeAction(index, text)));
            }
            error.set(new_error);
        })
    };
    let edit = {
        let (line, error, model, json) = (line.clone(), error.clone(), props.model.clone(), row.json.clone());
        Callback::from(move |_: MouseEvent| {
            line.set(if line.is_some() { None } else { toggle_json_and_line(&model, &json) });
            error.set(None);
        })
    };
    let command =
        |command: BranchCommand| props.on_command.reform(move |_: MouseEvent| Command::Branch(command.clone()));
    let to_time = saved_time.clone().map(|text| command(BranchCommand::MoveAction(index, text)));
    let description = &row.label;
    html! {
        <li class={classes!(row.is_after_cursor.then_some("ahead"), row.is_user_added.then_some("by-hand"))}>
            if let ActionTime::After(id) = row.when {
                <span class="anchor">
                    { format!("right after event {id}") }
                    if let (Some(text), Some(onclick)) = (&saved_time, to_time) {
                        <button class="link" {onclick} aria-label={format!("Move {description} to {text} ms")}>{ format!("move to {text} ms") }</button>
                    }
                </span>
            } else {
                <label class="time"><input type="text" inputmode="decimal" aria-label={format!("Time of {description}")}
                    value={(*time).clone().or(saved_time).unwrap_or_default()} oninput={input_handler(&time)} onchange={set_time} />{ "ms" }</label>
            }
            <span class="words">{ description }</span>
            <em>{ if row.is_user_added { "yours" } else { "scenario" } }</em>
            <div class="group">
                <button onclick={edit} aria-expanded={line.is_some().to_string()} aria-label={format!("Edit {description}")}>{ "Edit" }</button>
                <button onclick={command(BranchCommand::DuplicateAction(index))} aria-label={format!("Duplicate {description}")}>{ "Duplicate" }</button>
                <button onclick={command(BranchCommand::RemoveAction(index))} aria-label={format!("Delete {description}")}>{ "Delete" }</button>
            </div>
            if let Some(text) = (*line).clone() {
                <ActionEditor name={format!("Command for {description}")} model={props.model.clone()} {text} state={line.clone()} submit_label="Apply" on_submit={apply} />
            }
            { render_error(&error) }
        </li>
    }
}

/// An editor for an action, as a console line or as JSON.
#[derive(Properties, PartialEq)]
struct ActionEditorProps {
    model: Model,
    name: String,
    text: String,
    state: TextState,
    submit_label: &'static str,
    on_submit: Callback<()>,
}

#[component]
fn ActionEditor(props: &ActionEditorProps) -> Html {
    let (state, other_form) = (props.state.clone(), toggle_json_and_line(&props.model, &props.text));
    let disabled = other_form.is_none();
    let on_enter = {
        let on_submit = props.on_submit.clone();
        Callback::from(move |e: KeyboardEvent| {
            if e.key() == "Enter" {
                on_submit.emit(());
            }
        })
    };
    html! {
        <div class="json">
            <input type="text" spellcheck="false" autocomplete="off" aria-label={props.name.clone()} value={props.text.clone()}
                oninput={input_handler(&props.state)} onkeydown={on_enter} />
            <button onclick={props.on_submit.reform(|_: MouseEvent| ())}>{ props.submit_label }</button>
            <button class="toggle" aria-pressed={props.text.starts_with('{').to_string()} {disabled}
                onclick={move |_| state.set(other_form.clone())}>{ "JSON" }</button>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct AddActionFormProps {
    model: Model,
    on_command: Callback<Command>,
}

/// Adds an action, by default at the cursor's time.
#[component]
fn AddActionForm(props: &AddActionFormProps) -> Html {
    let time: TextState = use_state(|| None);
    let line: TextState = use_state(|| None);
    let error: TextState = use_state(|| None);
    let (now, example) = {
        let s = props.model.get();
        let first = s.run().names().first().cloned().unwrap_or_default();
        (millis_text(s.view_us() as u64), format!("crash {first}"))
    };
    let (at, text) = ((*time).clone().unwrap_or(now), (*line).clone().unwrap_or(example));
    let add = {
        let (time, line, error) = (time.clone(), line.clone(), error.clone());
        let (on_command, model, at, text) = (props.on_command.clone(), props.model.clone(), at.clone(), text.clone());
        Callback::from(move |()| {
            let new_error = time_error(&at).or_else(|| action_error(&model, &text));
            if new_error.is_none() {
                time.set(None);
                line.set(None);
                on_command.emit(Command::Branch(BranchCommand::AddAction(at.clone(), text.clone())));
            }
            error.set(new_error);
        })
    };
    html! {
        <div class="adder" role="group" aria-label="Add an action">
            <label class="time"><input type="text" inputmode="decimal" aria-label="Time of the new action" value={at} oninput={input_handler(&time)} />{ "ms" }</label>
            <ActionEditor name="New action" model={props.model.clone()} {text} state={line.clone()} submit_label="Add" on_submit={add} />
            { render_error(&error) }
        </div>
    }
}
