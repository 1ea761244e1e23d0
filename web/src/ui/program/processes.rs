//! Asks which classes of a program to run, under which names and with which arguments.

use crate::ui::controls::{edit_state, event_value, select_option};
use lightcone_base::json::{InputError, JsonObject, JsonValue, Payload, list};
use lightcone_model::features::program::ProgramCommand;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    /// `setup.processes`.
    pub json: &'static str,
    pub classes: &'static [(&'static str, &'static [&'static str])],
    pub on_command: Callback<ProgramCommand>,
}

#[derive(Clone, PartialEq)]
struct ProcessRow {
    name: String,
    class: String,
    /// JSON values, separated by commas.
    args: String,
}

fn parse_rows(json: &str) -> Result<Vec<ProcessRow>, InputError> {
    JsonValue::parse(json)?
        .list()?
        .iter()
        .map(parse_row)
        .collect()
}

fn parse_row(doc: &JsonValue<'_>) -> Result<ProcessRow, InputError> {
    let mut object = doc.object()?;
    let args = object.take("args").map(|args| args.payload()).transpose()?;
    // The form shows the list of arguments without its brackets.
    let args = args
        .as_ref()
        .and_then(|args| args.json().strip_prefix('[')?.strip_suffix(']'))
        .unwrap_or_default();
    Ok(ProcessRow {
        name: object.need("name")?.string()?,
        class: object.need("class")?.string()?,
        args: args.into(),
    })
}

fn rows_to_json(rows: &[ProcessRow]) -> Result<String, String> {
    rows.iter()
        .map(row_to_json)
        .collect::<Result<Vec<_>, _>>()
        .map(list)
}

fn row_to_json(ProcessRow { name, class, args }: &ProcessRow) -> Result<String, String> {
    let to_error = |_| {
        format!("The arguments of {name} must be JSON values, such as \"a\", 3, [\"a\", \"b\"].")
    };
    let args = Payload::from_json(&format!("[{args}]")).map_err(to_error)?;
    Ok(JsonObject::new()
        .text("name", name)
        .text("class", class)
        .raw("args", args.json())
        .end())
}

#[component]
pub(super) fn ProcessesForm(props: &Props) -> Html {
    let rows = use_state(|| parse_rows(props.json).unwrap_or_default());
    let add = edit_state(&rows, |rows, _| {
        rows.extend(rows.last().map(|last| ProcessRow {
            name: rows.len().to_string(),
            ..last.clone()
        }))
    });

    let json = rows_to_json(&rows);
    let error = json.clone().err();
    let on_command = props.on_command.clone();
    let submit = move |_| {
        if let Ok(json) = &json {
            on_command.emit(ProgramCommand::SetProcesses(json.clone()));
        }
    };
    html! {
        <details class="program-processes" open=true>
            <summary>{ "Processes: name, class and arguments" }</summary>
            <ul>
                { for rows.iter().enumerate().map(|(i, row)| render_row(props, &rows, i, row)) }
            </ul>
            if let Some(error) = &error {
                <p class="code-error" role="alert">{ error.as_str() }</p>
            }
            <div
                class="group wrap"
            >
                <button onclick={add}>{ "Add process" }</button>
                <button class="primary" disabled={error.is_some()} onclick={submit}>
                    { "Run these processes" }
                </button>
            </div>
        </details>
    }
}

/// The fields of `row`, which is at index `i` of `rows`.
fn render_row(
    props: &Props,
    rows: &UseStateHandle<Vec<ProcessRow>>,
    i: usize,
    row: &ProcessRow,
) -> Html {
    let parameters = props
        .classes
        .iter()
        .find(|(class, _)| *class == row.class)
        .map(|(_, names)| names.join(", "));
    html! {
        <li>
            <input
                type="text"
                aria-label="Name"
                value={row.name.clone()}
                oninput={edit_state(rows, move |rows, e: InputEvent| {
                    rows[i].name = event_value(&e)
                })}
            />
            <select
                aria-label="Class"
                onchange={edit_state(rows, move |rows, e| rows[i].class = event_value(&e))}
            >
                { for props
                    .classes
                    .iter()
                    .map(|(class, _)| select_option(class, *class == row.class, class)) }
            </select>
            <input
                type="text"
                aria-label="Arguments"
                value={row.args.clone()}
                oninput={edit_state(rows, move |rows, e: InputEvent| {
                    rows[i].args = event_value(&e)
                })}
            />
            <button
                aria-label={format!("Remove {}", row.name)}
                disabled={rows.len() == 1}
                onclick={edit_state(rows, move |rows, _| drop(rows.remove(i)))}
            >
                { "×" }
            </button>
            <small>{ parameters }</small>
        </li>
    }
}
