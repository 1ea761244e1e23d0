//! A log's entries in the title bar: its executions, the search, View and Tools.

use super::pattern::render_pattern_editor;
use crate::ui::controls::{
    Dropdown, checkbox, choice_row, event_value, menu_choice, menu_item, select_option, send,
};
use crate::ui::diagram::{SearchBox, render_hits};
use crate::ui::screen::{fold, zoom_row};
use lightcone_base::format::pluralize;
use lightcone_diagram::LogGeometry;
use lightcone_log_import::Execution;
use lightcone_model::features::imported::ImportedFile;
use lightcone_model::features::log_viewer::{ExecutionView, LogCommand, LogViewerState};
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::ScreenCommand;
use lightcone_spec::ClockLabels;
use yew::prelude::*;

const SEARCH_HINT: &str =
    "Finds events that contain every word. Fields such as host=P1 must match exactly (/)";

fn execution_name(viewer: &LogViewerState, n: usize) -> String {
    let execution = &viewer.log.executions[n];
    let name = if execution.label.is_empty() {
        "Execution"
    } else {
        &execution.label
    };
    format!(
        "{}. {name}: {}",
        n + 1,
        pluralize(execution.events.len() as u64, "event", "events")
    )
}

/// The title as a menu, like that of a lab's scenarios.
pub(crate) fn execution_picker(
    viewer: &LogViewerState,
    title: &str,
    on_command: &Callback<Command>,
) -> Html {
    let current = viewer.execution_index;
    let count = viewer.log.executions.len();
    let choice = |n| {
        menu_choice(
            &execution_name(viewer, n),
            n == current,
            LogCommand::ShowExecution(n),
            on_command,
        )
    };
    html! {
        <Dropdown
            class="quiet picker"
            text={format!("{title}, execution {} of {count}", current + 1)}
        >
            { for (0..count).map(choice) }
        </Dropdown>
    }
}

pub(crate) fn render_search(
    view: &ExecutionView,
    takes_focus: bool,
    on_command: &Callback<Command>,
) -> Html {
    let on_search = on_command.reform(|text| Command::Log(LogCommand::Search(text)));
    let on_next = on_command.reform(|forward| Command::Log(LogCommand::NextHit { forward }));
    let results = view.has_search().then(|| {
        html! {
            <div>{ render_hits(None, view.hits.len(), view.hit_number(), &on_next) }</div>
        }
    });
    html! {
        <SearchBox
            text={view.query.clone()}
            hint={SEARCH_HINT}
            {takes_focus}
            {results}
            {on_search}
            {on_next}
            {on_command}
        />
    }
}

pub(crate) fn view_items(viewer: &LogViewerState, on_command: &Callback<Command>) -> Html {
    let Some((execution, view)) = viewer.execution_and_view(false) else {
        return html! {};
    };
    let on_log = on_command.reform(Command::Log);
    let lane = |(host, name): (u32, &String)| {
        checkbox(
            name,
            !view.collapsed.contains(&host),
            send(&on_log, LogCommand::Collapse(host)),
        )
    };
    let clocks = clock_choices(execution);
    let band_option = |word: &String| select_option(word, *word == execution.band_word, word);
    html! {
        <>
            { menu_item("Search…", "/", ScreenCommand::Search { open: true }, on_command) }
            if clocks.len() > 2 {
                { choice_row(
                    "Clocks",
                    &clocks,
                    view.clock_labels,
                    on_log.reform(LogCommand::SetClockLabels),
                ) }
            }
            { choice_row(
            "Axis",
            &[(true, "Story"), (false, "Every step")],
            view.folds_gaps,
            on_log.reform(|folded| LogCommand::FoldGaps { folded }),
        ) }
            { zoom_row(
            [LogCommand::ZOOM_OUT, LogCommand::ZOOM_IN, LogCommand::Fit].map(Command::Log),
            "Whole log",
            on_command,
        ) }
            if !view.band_words.is_empty() {
                <label class="row">
                    <span>{ "Bands" }</span>
                    <select
                        onchange={on_log
                            .reform(|e: Event| LogCommand::SetBandWord(event_value(&e)))}
                    >
                        { for view.band_words.iter().map(band_option) }
                        { select_option(
                            "",
                            !view.band_words.contains(&execution.band_word),
                            "none",
                        ) }
                    </select>
                </label>
            }
            <hr />
            { fold("Lanes", (0..).zip(&execution.hosts).map(lane).collect()) }
        </>
    }
}

/// "Auto", and the clock labels that the execution can show.
fn clock_choices(execution: &Execution) -> Vec<(Option<ClockLabels>, &'static str)> {
    let mut choices = vec![(None, "Auto")];
    for (labels, name) in [
        (ClockLabels::None, "None"),
        (ClockLabels::Lamport, "Lamport"),
        (ClockLabels::Vector, "Vector"),
        (ClockLabels::Both, "Both"),
    ] {
        if LogGeometry::can_show(execution, labels) {
            choices.push((Some(labels), name));
        }
    }
    choices
}

pub(crate) fn tool_items(file: &ImportedFile, on_command: &Callback<Command>) -> Html {
    let viewer = file.log.get();
    let item =
        |text: &str, key: &str, command: LogCommand| menu_item(text, key, command, on_command);
    let others = (0..viewer.log.executions.len()).filter(|n| *n != viewer.execution_index);
    let comparisons = others.map(|n| {
        item(
            &execution_name(&viewer, n),
            "",
            LogCommand::CompareWith(Some(n)),
        )
    });
    html! {
        <>
            if file.has_diagram() {
                { item(
                if viewer.view.cut.is_some() {
                    "Remove the cut"
                } else {
                    "Draw a cut"
                },
                "c",
                LogCommand::ToggleCut,
            ) }
                { fold(
                "Find a pattern",
                render_pattern_editor(&viewer.view, &on_command.reform(Command::Log)),
            ) }
                <hr />
                <h3>{ "Try other runs" }</h3>
                if viewer.log.executions.len() > 1 {
                    { fold("Compare with", comparisons.collect()) }
                }
                { item("Replay in the simulator", "", LogCommand::Replay) }
            }
            <hr/>
            { item("Log format…", "Regular expression", LogCommand::RegexForm { open: true }) }
        </>
    }
}
