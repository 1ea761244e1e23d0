//! The form for a sheet's heading, tasks and names.

use super::{CLASS_LIST, FileKind, Msg, SHEET_FILE};
use crate::ui::controls::{TextField, checkbox, is_checked, picked_files};
use crate::ui::documents::{button, select_field, text_area_field, text_input_field};
use lightcone_base::format::{capitalised, pluralize};
use lightcone_exercises::Level;
use lightcone_exercises::sheet::{
    EarlierSeeds, POINTS_MAX, Roster, RosterColumns, SheetSpec, TASKS_MAX, Task, TaskSource,
};
use lightcone_labs::LABS;
use lightcone_model::Model;
use lightcone_model::persistence::share_link::lab_id_in_json;
use lightcone_model::session::Session;
use lightcone_spec::{ExerciseKind, ExerciseSettings};
use std::rc::Rc;
use yew::prelude::*;

/// A task from the open lab. Successive tasks get different kinds.
pub(super) fn new_task(s: &Session, index: usize) -> Task {
    let source = match s.document.program() {
        Some(_) => TaskSource::Run(s.document.scenario().to_json_line()),
        None => TaskSource::Lab(s.lab().spec().id.into()),
    };
    let kinds = exercise_kinds(&source);
    Task::new(source, kinds[index % kinds.len()], Level::One)
}

fn exercise_kinds(source: &TaskSource) -> Vec<ExerciseKind> {
    let id = match source {
        TaskSource::Lab(id) => Some(id.as_str()),
        TaskSource::Run(json) => lab_id_in_json(json),
    };
    let lab = LABS.iter().find(|lab| Some(lab.spec().id) == id);
    lab.map_or(ExerciseSettings::DEFAULT, |lab| lab.spec().exercises)
        .offered()
        .collect()
}

/// A callback that changes the plan with a field's value.
fn edit_callback<T: 'static>(
    on_message: &Callback<Msg>,
    change: impl Fn(&mut SheetSpec, T) + 'static,
) -> Callback<T> {
    let change = Rc::new(change);
    on_message.reform(move |value| {
        let change = Rc::clone(&change);
        Msg::Edit(Box::new(move |spec| change(spec, value)))
    })
}

pub(super) fn render_form(
    spec: &SheetSpec,
    earlier_heading: Option<&str>,
    file_notes: &[String],
    model: &Model,
    on_message: &Callback<Msg>,
) -> Html {
    let session = model.clone();
    let add = edit_callback(on_message, move |spec, _| {
        spec.add_task(new_task(&session.get(), spec.tasks.len()))
    });

    let roster = spec.roster().ok();
    let count = roster
        .as_ref()
        .map(|roster| pluralize(roster.students.len().max(1) as u64, "sheet.", "sheets."));
    let headers = roster.as_ref().map_or_else(
        || Roster::column_choices(&spec.names),
        |roster| roster.headers.clone(),
    );
    let notes = file_notes.iter().chain(
        roster
            .iter()
            .flat_map(|roster| roster.summary.iter().chain(&roster.warnings)),
    );

    let duplex = edit_callback(on_message, |spec, duplex| spec.duplex = duplex)
        .reform(|e: Event| is_checked(&e));
    html! {
        <>
            { text_input_field(
            "Heading",
            &spec.title,
            "Exercise sheet",
            &edit_callback(on_message, |spec, title| spec.title = title),
        ) }
            if let Some(heading) = earlier_heading {
                <p role="status">
                    { format!("The exercises and answers are still those of “{heading}”. ") }
                    <button class="link" onclick={on_message.reform(|_| Msg::StartAnother)}>
                        { "Make this a new sheet" }
                    </button>
                </p>
            }
            { text_area_field(
            "Introduction",
            &spec.text,
            "Course, due date, instructions",
            &edit_callback(on_message, |spec, text| spec.text = text),
        ) }
            { for (0..spec.tasks.len()).map(|i| render_task(spec, i, model, on_message)) }
            if spec.tasks.len() < TASKS_MAX {
                { button("Add task", false, add) }
            }
            { text_area_field(
            "Names",
            &spec.names,
            "Ada Lovelace\nAlan Turing, 1912",
            &edit_callback(on_message, set_names),
        ) }
            <p>
                { "One student per line, with an optional seed after a comma, or a table from a \
                 CSV or Excel file. " }
                { count.unwrap_or_default() }
            </p>
            <div class="document-notes" aria-live="polite">
                { for notes.map(|note| html! { <p>{ format!("{}.", capitalised(note)) }</p> }) }
            </div>
            { render_column_selects(&spec.columns, &headers, on_message) }
            <div class="document-row">
                { file_picker("Load names…", CLASS_LIST, on_message) }
                { button(
                "Generate other exercises",
                false,
                undoable_edit_callback(spec, on_message, choose_new_seed),
            ) }
            </div>
            { checkbox("Add blank pages for double-sided printing", spec.duplex, duplex) }
            <div class="document-row">
                { file_picker("Open sheet file…", SHEET_FILE, on_message) }
                { button("Save sheet file", false, on_message.reform(|_| Msg::SaveSpec)) }
            </div>
        </>
    }
}

fn set_names(spec: &mut SheetSpec, names: String) {
    spec.names = names;
    // Chosen columns that the list no longer has could not be changed back.
    if spec.columns != RosterColumns::default()
        && spec.roster().is_err()
        && Roster::read(&spec.names, &RosterColumns::default()).is_ok()
    {
        spec.columns = RosterColumns::default();
    }
}

pub(super) fn load_names(spec: &mut SheetSpec, names: String) -> Result<(), String> {
    spec.names = names;
    spec.columns = RosterColumns::default();
    match spec.roster() {
        Ok(roster) if roster.students.is_empty() => Err("this file contains no names".into()),
        // A table is loaded despite an error, so that other columns can be chosen.
        Err(error) if Roster::column_choices(&spec.names).is_empty() => Err(error),
        _ => Ok(()),
    }
}

/// The controls for choosing other columns of the class list.
fn render_column_selects(
    selected: &RosterColumns,
    headers: &[String],
    on_message: &Callback<Msg>,
) -> Html {
    let select = |label,
                  unset: &str,
                  current: Option<&String>,
                  set: fn(&mut RosterColumns, Option<String>)| {
        let on_change = set_column(headers, set, on_message);
        column_select(label, unset, headers, current, &on_change)
    };
    html! {
        if !headers.is_empty() {
            <div class="document-row">
                { select(
                    "Name column",
                    "Automatic",
                    selected.name.first(),
                    |columns, header| set_name_part(columns, 0, header),
                ) }
                if !selected.name.is_empty() {
                    { select(
                        "Followed by",
                        "Nothing",
                        selected.name.get(1),
                        |columns, header| set_name_part(columns, 1, header),
                    ) }
                }
                { select(
                    "Seed column",
                    "Automatic",
                    selected.seed.as_ref(),
                    |columns, header| columns.seed = header,
                ) }
            </div>
        }
    }
}

/// A list of the class list's columns. Its first option, `unset`, stands for no column.
fn column_select(
    label: &'static str,
    unset: &str,
    headers: &[String],
    current: Option<&String>,
    on_change: &Callback<usize>,
) -> Html {
    let options: Vec<String> = std::iter::once(unset.into())
        .chain(headers.iter().cloned())
        .collect();
    let index = current
        .and_then(|current| headers.iter().position(|header| header == current))
        .map_or(0, |i| i + 1);
    select_field(label, &options, index, on_change)
}

/// Passes to `set` the column that was chosen in a [`column_select`].
fn set_column(
    headers: &[String],
    set: fn(&mut RosterColumns, Option<String>),
    on_message: &Callback<Msg>,
) -> Callback<usize> {
    let headers = headers.to_vec();
    let header = move |n: usize| n.checked_sub(1).map(|i| headers[i].clone());
    edit_callback(on_message, move |spec, n| set(&mut spec.columns, header(n)))
}

/// Chooses the column for a part of the name. Without one, the name ends there.
fn set_name_part(columns: &mut RosterColumns, part: usize, header: Option<String>) {
    match header {
        Some(header) if part < columns.name.len() => columns.name[part] = header,
        Some(header) => columns.name.push(header),
        None => columns.name.truncate(part),
    }
    columns.name.dedup();
}

/// Students who could guess the seed could generate the key.
pub(super) fn secret_seed() -> u64 {
    (js_sys::Math::random() * js_sys::Number::MAX_SAFE_INTEGER) as u64
}

/// Gives every student other exercises, so no earlier key is left to keep.
pub(super) fn choose_new_seed(spec: &mut SheetSpec) {
    spec.seed = secret_seed();
    spec.earlier_seeds = EarlierSeeds::default();
}

/// A click handler for a change that can be undone.
fn undoable_edit_callback(
    spec: &SheetSpec,
    on_message: &Callback<Msg>,
    change: impl FnOnce(&mut SheetSpec),
) -> Callback<MouseEvent> {
    let mut spec = spec.clone();
    change(&mut spec);
    on_message.reform(move |_| Msg::Replace(spec.clone()))
}

fn file_picker(text: &'static str, kind: FileKind, on_message: &Callback<Msg>) -> Html {
    let onchange = on_message.reform(move |e: Event| Msg::ReadFiles(picked_files(&e), kind));
    html! {
        <label class="document-file">
            { text }
            <input type="file" {onchange} />
        </label>
    }
}

fn render_task(spec: &SheetSpec, i: usize, model: &Model, on_message: &Callback<Msg>) -> Html {
    let task = &spec.tasks[i];
    let kinds = exercise_kinds(&task.source);
    let names: Vec<String> = kinds.iter().map(|kind| kind.name().into()).collect();
    let kind = kinds
        .iter()
        .position(|kind| *kind == task.kind)
        .unwrap_or(0);
    let levels = Level::ALL.map(|level| u8::from(level).to_string());
    let points = on_message.reform(move |text: String| match text.parse() {
        Ok(points @ 0..=POINTS_MAX) => {
            Msg::Edit(Box::new(move |spec| spec.tasks[i].points = points))
        }
        _ => Msg::Failed(format!(
            "The points for task {} must be a whole number from 0 to {POINTS_MAX}.",
            i + 1
        )),
    });
    html! {
        <fieldset>
            <legend>{ format!("Task {}", i + 1) }</legend>
            { render_source_select(&task.source, i, model.clone(), on_message) }
            if let Some(warning) = task.warning() {
                <p role="status">{ format!("{}.", capitalised(warning)) }</p>
            }
            <div
                class="document-row"
            >
                { select_field(
                    "Question type",
                    &names,
                    kind,
                    &edit_callback(on_message, move |spec, n: usize| {
                        spec.tasks[i].kind = kinds[n]
                    }),
                ) }
                { select_field(
                    "Level",
                    &levels,
                    task.level as usize,
                    &edit_callback(on_message, move |spec, n: usize| {
                        spec.tasks[i].level = Level::ALL[n]
                    }),
                ) }
                <label>
                    { "Points" }
                    <TextField
                        name="Points"
                        input_type="number"
                        value={task.points.to_string()}
                        on_input={points}
                    />
                </label>
            </div>
            { text_input_field(
                "Your text",
                &task.text,
                "",
                &edit_callback(on_message, move |spec, text| spec.tasks[i].text = text),
            ) }
            if spec.tasks.len() > 1 {
                <div class="document-row">
                    if i > 0 {
                        { button(
                            "Move up",
                            false,
                            edit_callback(on_message, move |spec, _| spec.tasks.swap(i - 1, i)),
                        ) }
                    }
                    { button(
                        "Remove task",
                        false,
                        undoable_edit_callback(spec, on_message, |spec| {
                            drop(spec.tasks.remove(i))
                        }),
                    ) }
                </div>
            }
        </fieldset>
    }
}

/// The list of labs, followed by the current run and the run that the task already has.
fn render_source_select(
    current: &TaskSource,
    i: usize,
    model: Model,
    on_message: &Callback<Msg>,
) -> Html {
    let mut options: Vec<String> = LABS
        .iter()
        .map(|lab| format!("Random: {}", lab.spec().title))
        .collect();
    options.push("The current run".into());
    let selected = LABS
        .iter()
        .position(|lab| *current == TaskSource::Lab(lab.spec().id.into()))
        .unwrap_or_else(|| {
            options.push("The run saved with this task".into());
            options.len() - 1
        });
    let change = edit_callback(on_message, move |spec, n: usize| {
        let task = &mut spec.tasks[i];
        task.source = match LABS.get(n) {
            Some(lab) => TaskSource::Lab(lab.spec().id.into()),
            None => TaskSource::Run(model.get().document.scenario().to_json_line()),
        };
        let kinds = exercise_kinds(&task.source);
        if !kinds.contains(&task.kind) {
            task.kind = kinds[0];
        }
    });
    select_field("Run", &options, selected, &change)
}
