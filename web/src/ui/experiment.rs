//! The experiment screen: the script and its menus, beside the charts and their tables.

use crate::ui::controls::{
    Dropdown, FittedDrawing, manual_link, menu_item, select_option, selected_index, send,
};
use crate::ui::script::ScriptEditor;
use lightcone_base::format::capitalised;
use lightcone_engine::measure::{Measure, main_measures};
use lightcone_export::ExportFormat;
use lightcone_export::table::{TableFormat, TextTable};
use lightcone_figures::experiment::draw_chart;
use lightcone_figures::{Hotspot, HotspotAction};
use lightcone_model::features::experiment::{ExperimentCommand, ExperimentScreen};
use lightcone_model::features::export::figure_notice;
use lightcone_model::features::script::{ScriptCommand, ScriptView};
use lightcone_model::features::start::WorkCommand;
use lightcone_model::page::Page;
use lightcone_model::page::command::Command;
use lightcone_script::experiment::{ChartKind, Distribution, Edit, Experiment, Results};
use lightcone_script::title;
use lightcone_split::split_point;
use std::rc::Rc;
use yew::prelude::*;

/// The start screen lists the older ones.
const SAVED_LISTED_MAX: usize = 5;
const CHART_FORMATS: [(&str, ExportFormat); 5] = [
    ("PNG", ExportFormat::Png),
    ("PDF", ExportFormat::Pdf),
    ("SVG", ExportFormat::Svg),
    ("TikZ", ExportFormat::Tex),
    ("Typst", ExportFormat::Typst),
];

#[split_point("tools")]
pub(crate) fn view(page: &Page, on_command: &Callback<Command>) -> Html {
    let screen = &page.experiment;
    let results = screen.current.as_ref().map(|(_, results)| results);
    html! {
        <main>
            <header>
                <h1>{ results.map_or("Experiment", |results| &results.title) }</h1>
                { manual_link("experiments.html") }
                <button class="quiet" onclick={send(on_command, Command::CopyLink)}>
                    { "Copy link" }
                </button>
                <button onclick={send(on_command, ExperimentCommand::Close)}>
                    { "Back to the lab" }
                </button>
                <p>{ results.map(|results| results.conditions.clone()) }</p>
            </header>
            <div class="experiment-form">
                { render_script(page, on_command) }
                if let Some((experiment, results)) = &screen.current {
                    <fieldset disabled={screen.error.is_some() && screen.is_typed}>
                        { render_menus(experiment, results, on_command) }
                    </fieldset>
                    if screen.error.is_none() {
                        { render_status(screen, results, on_command) }
                    }
                }
            </div>
            if let Some(results) = results {
                <fieldset class="experiment-results" disabled={screen.error.is_some()}>
                    for measure in 0..results.measures.len() {
                        { render_chart(results, measure, on_command) }
                        { render_table(results, measure, on_command) }
                    }
                    { render_buttons(screen, results, on_command) }
                </fieldset>
            }
        </main>
    }
}

fn render_script(page: &Page, on_command: &Callback<Command>) -> Html {
    let screen = &page.experiment;
    let view = ScriptView {
        text: screen.text.clone(),
        error: screen.error.clone(),
        ..ScriptView::default()
    };
    let on_command_of_editor = on_command.clone();
    let on_edit = move |command| {
        if let ScriptCommand::Edit(text) = command {
            on_command_of_editor.emit(ExperimentCommand::Type(text).into());
        }
    };

    let item = |label: &str, text: &str| {
        menu_item(
            label,
            "",
            ExperimentCommand::Open(Some(text.into())),
            on_command,
        )
    };
    let example = |text: &str| item(title(text).unwrap_or("Example"), text);
    let own_lab = screen
        .current
        .as_ref()
        .map_or(page.store.read().lab(), |(experiment, _)| {
            experiment.base().lab
        });
    let other_labs = page.labs().native.iter().filter(|lab| **lab != own_lab);
    let first_example = other_labs.filter_map(|lab| {
        Some(item(
            lab.spec().title,
            lab.script_profile().experiments.first()?,
        ))
    });

    html! {
        <section class="script" aria-label="Script">
            <header>
                <h2>{ "Script" }</h2>
                <Dropdown class="quiet" text="Examples">
                    { for screen.examples.iter().map(|text| example(text)) }
                    if !screen.saved.is_empty() {
                        <hr />
                        <h3>{ "Your experiments" }</h3>
                        for saved in screen.saved.iter().take(SAVED_LISTED_MAX) {
                            { menu_item(saved.name(), "", WorkCommand::Open(saved.version), on_command) }
                        }
                    }
                    <hr/>
                    <h3>{ "Other labs" }</h3>
                    { for first_example }
                </Dropdown>
            </header>
            <ScriptEditor
                model={page.store.model()}
                view={Rc::new(view)}
                on_help={Callback::noop()}
                on_command={Callback::from(on_edit)}
            >
                <div id="script-status" role="status">
                    if let Some(error) = &screen.error {
                        <p class="script-error">{ capitalised(&error.to_string()) }{ "." }</p>
                    }
                </div>
            </ScriptEditor>
        </section>
    }
}

fn render_menus(
    experiment: &Experiment,
    results: &Results,
    on_command: &Callback<Command>,
) -> Html {
    let factors = experiment
        .available_factors()
        .into_iter()
        .map(|factor| (factor.name, Edit::Vary(factor.key)));
    let main = main_measures(experiment.base());
    let mut measures = experiment.available_measures();
    measures.retain(|measure| !main.contains(measure));
    let entry = |measure: &Measure| (measure.name.into(), Edit::Measure(measure.key.into()));
    let measures = [&main, &measures].map(|list| Vec::from_iter(list.iter().map(entry)));
    let charts = [ChartKind::Median, ChartKind::Distribution]
        .map(|kind| (capitalised(kind.name()), Edit::Chart(kind)));
    let varied = results
        .factors
        .first()
        .map(|factor| Edit::Vary(factor.quantity.key.clone()));

    Html::from_iter([
        edit_menu("Vary", [factors.collect(), Vec::new()], varied, on_command),
        edit_menu(
            "Measure",
            measures,
            Some(Edit::Measure(results.measures[0].key.clone())),
            on_command,
        ),
        edit_menu(
            "Chart",
            [charts.into(), Vec::new()],
            Some(Edit::Chart(results.chart)),
            on_command,
        ),
    ])
}

/// A list of named edits, with some more under their own heading. If `current` is not among them, the list
/// starts with "Nothing".
fn edit_menu(
    label: &'static str,
    [main, more]: [Vec<(String, Edit)>; 2],
    current: Option<Edit>,
    on_command: &Callback<Command>,
) -> Html {
    let edits = Vec::from_iter(main.iter().chain(&more).map(|(_, edit)| edit.clone()));
    let selected = edits.iter().position(|edit| Some(edit) == current.as_ref());
    let option =
        |(i, (name, _)): (usize, &(String, Edit))| select_option(i, selected == Some(i), name);
    let nothing = selected
        .is_none()
        .then(|| select_option(edits.len(), true, "Nothing"));
    let onchange = on_command.reform(move |e: Event| {
        let edit = edits.get(selected_index(e)).cloned();
        edit.map_or(ExperimentCommand::Start, ExperimentCommand::Edit)
            .into()
    });
    html! {
        <label>
            { label }
            <select aria-label={label} {onchange}>
                { nothing }
                { for main.iter().enumerate().map(option) }
                if !more.is_empty() {
                    <optgroup label="More">{ for (main.len()..).zip(&more).map(option) }</optgroup>
                }
            </select>
        </label>
    }
}

fn link(text: &str, command: ExperimentCommand, on_command: &Callback<Command>) -> Html {
    html! {
        <button class="link" onclick={send(on_command, command)}>{ text }</button>
    }
}

fn render_status(
    screen: &ExperimentScreen,
    results: &Results,
    on_command: &Callback<Command>,
) -> Html {
    let problems = results.problems();
    let is_complete = results.outcomes.len() == results.run_count;
    html! {
        <div class="experiment-status" role="status" aria-busy={screen.is_running().to_string()}>
            <p
                class={(is_complete && problems.is_empty() && screen.futility.is_none()).then_some("passed")}
            >
                { results.status() }
                { " " }
                if screen.is_running() {
                    { link("Stop", ExperimentCommand::Stop, on_command) }
                } else if !is_complete {
                    { link("Continue", ExperimentCommand::Start, on_command) }
                }
            </p>
            if let Some(sentence) = &screen.futility {
                <p class="problem">
                    { sentence }
                    { " " }
                    if let Some(line) = screen.current.as_ref().and_then(|(experiment, _)| experiment.offered_requests()) {
                        <button
                            class="link inline"
                            onclick={send(on_command, ExperimentCommand::Edit(Edit::AddRequests))}
                        >
                            { format!("Add “{line}”") }
                        </button>
                    }
                </p>
            }
            for (sentence, run) in problems {
                <p class="problem">
                    { sentence }
                    { " " }
                    { link("Open one", ExperimentCommand::OpenRun(run), on_command) }
                </p>
            }
        </div>
    }
}

fn render_chart(results: &Rc<Results>, measure: usize, on_command: &Callback<Command>) -> Html {
    let drawn = Rc::clone(results);
    let on_command = on_command.clone();
    let button = move |hotspot| run_point(hotspot, &on_command);
    html! {
        <FittedDrawing
            title={format!("Chart: {}", results.measures[measure].name)}
            draw={Callback::from(move |size| draw_chart(&drawn, measure, size))}
            button={Callback::from(button)}
        />
    }
}

/// The link from a point of the chart to its run. The keyboard reaches the runs through the table.
fn run_point(hotspot: Hotspot, on_command: &Callback<Command>) -> Html {
    html! {
        if let Some(HotspotAction::OpenRun(run)) = hotspot.action {
            <a
                class={classes!("run-point", (hotspot.rect.x > 170.0).then_some("opens-left"))}
                onclick={send(on_command, ExperimentCommand::OpenRun(run))}
                title=""
            >
                <span>
                    <b>{ hotspot.label }</b>
                    { "Open this run" }
                </span>
            </a>
        }
    }
}

fn render_table(results: &Results, measure: usize, on_command: &Callback<Command>) -> Html {
    let table = results.table(measure);
    let statistics = results.statistics(measure);
    let row = |(group, cells): (usize, &Vec<String>)| {
        render_row(
            cells,
            &statistics,
            &results.distribution(measure, group),
            on_command,
        )
    };
    html! {
        <table aria-label={table.title.clone()}>
            <thead>
                <tr>{ for table.columns.iter().map(|column| html! { <th>{ column }</th> }) }</tr>
            </thead>
            <tbody>{ for table.rows.iter().enumerate().map(row) }</tbody>
        </table>
    }
}

/// One group of runs: its labels, then its statistics, each with a link to the run that has it.
fn render_row(
    cells: &[String],
    statistics: &[(&str, usize)],
    values: &Distribution,
    on_command: &Callback<Command>,
) -> Html {
    let (labels, amounts) = cells.split_at(cells.len() - statistics.len());
    html! {
        <tr>
            for label in labels {
                <td>{ label }</td>
            }
            for (amount, (_, percent)) in amounts.iter().zip(statistics) {
                <td>
                    if let Some((_, run)) = values.percentile(*percent) {
                        { link(amount, ExperimentCommand::OpenRun(run), on_command) }
                    } else {
                        { amount }
                    }
                </td>
            }
        </tr>
    }
}

fn render_buttons(
    screen: &ExperimentScreen,
    results: &Rc<Results>,
    on_command: &Callback<Command>,
) -> Html {
    let tables = (0..results.measures.len()).map(|measure| TextTable::from(results.table(measure)));
    let tables = Vec::from_iter(tables);
    let copy = |(format, name)| {
        let texts = Vec::from_iter(tables.iter().map(|table| table.write(format)));
        menu_item(
            name,
            "",
            Command::CopyText("table", texts.join("\n")),
            on_command,
        )
    };
    html! {
        <div class="experiment-buttons">
            <Dropdown text="Export chart">
                if let Some(notice) = screen.current.as_ref().and_then(|(it, _)| figure_notice(it.base())) {
                    <p class="contents">{ notice }</p>
                }
                for (name, format) in CHART_FORMATS {
                    { menu_item(name, "", ExperimentCommand::SaveChart(format), on_command) }
                }
                { menu_item("Every run (CSV)", "", ExperimentCommand::SaveRuns, on_command) }
            </Dropdown>
            <Dropdown text="Copy table">{ for TableFormat::ALL.map(copy) }</Dropdown>
            <button
                class="primary"
                disabled={screen.is_running()}
                onclick={send(on_command, ExperimentCommand::AddToReport)}
            >
                { "Add to report" }
            </button>
        </div>
    }
}
