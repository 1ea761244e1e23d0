//! Asks which classes of a program to run, under which names and with which arguments.

use crate::ui::controls::{FieldEdit, TextField, event_value, select_option};
use lightcone_base::json::{InputError, JsonObject, JsonValue, Payload, list};
use lightcone_model::features::program::ProgramCommand;
use lightcone_model::page::command::Command;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    /// `setup.processes`.
    pub json: &'static str,
    pub classes: &'static [(&'static str, &'static [&'static str])],
    pub on_command: Callback<Command>,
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

/// The rows as they are shown. They differ from the run's only while they are refused.
#[derive(Clone)]
struct Form {
    rows: UseStateHandle<Vec<ProcessRow>>,
    on_command: Callback<Command>,
}

impl Form {
    /// An event handler that changes the rows, and runs them if they are valid.
    fn edit(&self, change: impl Fn(&mut Vec<ProcessRow>, String) + 'static) -> Callback<FieldEdit> {
        let form = self.clone();
        Callback::from(move |edit: FieldEdit| {
            let mut rows = (*form.rows).clone();
            change(&mut rows, edit.text.clone());
            let command = match rows_to_json(&rows) {
                Ok(json) => edit.command(|_| ProgramCommand::SetProcesses(json)),
                // The page still has to know that an edit has begun.
                Err(_) => edit.command(|_| Command::DismissNotice),
            };
            form.on_command.emit(command);
            form.rows.set(rows);
        })
    }

    fn on_click(&self, change: impl Fn(&mut Vec<ProcessRow>) + 'static) -> Callback<MouseEvent> {
        let on_edit = self.edit(move |rows, _| change(rows));
        on_edit.reform(|_| FieldEdit::whole(String::new()))
    }
}

#[component]
pub(super) fn ProcessesForm(props: &Props) -> Html {
    let form = Form {
        rows: use_state(|| parse_rows(props.json).unwrap_or_default()),
        on_command: props.on_command.clone(),
    };
    let set_rows = form.rows.setter();
    use_effect_with(props.json, move |json| {
        set_rows.set(parse_rows(json).unwrap_or_default())
    });
    let add = form.on_click(|rows| {
        rows.extend(rows.last().map(|last| ProcessRow {
            name: rows.len().to_string(),
            ..last.clone()
        }))
    });
    html! {
        <details class="program-processes" open=true>
            <summary>{ "Processes: name, class and arguments" }</summary>
            <ul>{ for (0..form.rows.len()).map(|i| render_row(props, &form, i)) }</ul>
            if let Err(error) = rows_to_json(&form.rows) {
                <p class="code-error" role="alert">{ error }</p>
            }
            <div
                class="group wrap"
            >
                <button onclick={add}>{ "Add process" }</button>
            </div>
        </details>
    }
}

fn render_row(props: &Props, form: &Form, i: usize) -> Html {
    let row = &form.rows[i];
    let parameters = props
        .classes
        .iter()
        .find(|(class, _)| *class == row.class)
        .map(|(_, names)| names.join(", "));
    let on_class = form.edit(move |rows, class| rows[i].class = class);
    html! {
        <li>
            <TextField
                name="Name"
                value={row.name.clone()}
                on_edit={form.edit(move |rows, name| rows[i].name = name)}
            />
            <select
                aria-label="Class"
                onchange={on_class.reform(|e: Event| FieldEdit::whole(event_value(&e)))}
            >
                { for props
                    .classes
                    .iter()
                    .map(|(class, _)| select_option(class, *class == row.class, class)) }
            </select>
            <TextField
                name="Arguments"
                value={row.args.clone()}
                on_edit={form.edit(move |rows, args| rows[i].args = args)}
            />
            <button
                aria-label={format!("Remove {}", row.name)}
                disabled={form.rows.len() == 1}
                onclick={form.on_click(move |rows| drop(rows.remove(i)))}
            >
                { "×" }
            </button>
            <small>{ parameters }</small>
        </li>
    }
}
