//! Opens, parses and lays out a log of the user's own program.

use super::{LogCommand, LogViewerState, LogViewerStore, SavedLog};
use crate::Model;
use crate::features::{history_check, imported};
use crate::page::command::Command;
use crate::page::platform::{CanvasId, Guard};
use crate::page::screen::Sheet;
use crate::page::{Message, Page};
use lightcone_diagram::scene::Scene;
use lightcone_split::split_point;
use std::rc::Rc;

pub(crate) const LOG_STORAGE_KEY: &str = "lightcone.log";

/// The open log and its worker.
#[derive(Default)]
pub struct LogViewer {
    state: LogViewerStore,
    /// Runs a regular expression over the log.
    regex_worker: Option<Guard>,
}

impl LogViewer {
    pub fn model(&self) -> Model<LogViewerState> {
        self.state.model()
    }

    pub fn is_open(&self) -> bool {
        self.state.read().is_open
    }
}

#[split_point("tools")]
pub(crate) fn handle(page: &mut Page, command: LogCommand) {
    match &command {
        LogCommand::Replay => return replay_log(page),
        LogCommand::RegexForm { .. } => page.screen.sheet = Sheet::Pane,
        LogCommand::Open(_) => {
            history_check::close(page);
            page.notices.dismiss();
            page.log_viewer.regex_worker = None;
        }
        LogCommand::Close
        | LogCommand::Stop
        | LogCommand::Correct(..)
        | LogCommand::ResetReading
        | LogCommand::MatchResult(..)
        | LogCommand::SetEventRegex(_)
        | LogCommand::SetDelimiterRegex(_) => page.log_viewer.regex_worker = None,
        _ => {}
    }
    let opens = matches!(command, LogCommand::Open(_));
    let selects = matches!(command, LogCommand::Select(_));
    let should_save = command.changes_saved_state();
    let match_job = page
        .log_viewer
        .state
        .change(|viewer| viewer.handle(command));
    if should_save {
        save_log_for_reload(page);
    }
    if opens {
        imported::show(page);
    } else if selects {
        page.follow_selection_on_phone();
    }
    let Some(match_job) = match_job else { return };
    let platform = Rc::clone(&page.platform);
    let job = match_job.clone();
    let on_done = move |reply| {
        platform.send(Message::Command(Command::Log(LogCommand::MatchResult(
            Box::new(job.clone()),
            reply,
        ))));
    };
    page.log_viewer.regex_worker = page
        .platform
        .start_regex_worker(&match_job, Rc::new(on_done));
    if page.log_viewer.regex_worker.is_none() {
        page.notices.error(
            "Matching a regular expression needs web workers, which this browser lacks.".into(),
        );
    }
}

pub(crate) fn close(page: &mut Page) {
    if !page.log_viewer.state.read().files.is_empty() {
        handle(page, LogCommand::Close);
    }
}

/// Hides the log without closing it, or shows it again.
pub(crate) fn set_shown(page: &Page, shown: bool) {
    page.log_viewer
        .state
        .change(|viewer| viewer.is_open = shown);
}

/// Stores the log for a reload, or removes it if none is open.
fn save_log_for_reload(page: &Page) {
    page.save_with_fallback(LOG_STORAGE_KEY, |include_text| {
        page.log_viewer.state.read().to_saved_json(include_text)
    });
}

/// Restores the log after a reload.
#[split_point("tools")]
pub(crate) fn restore(page: &mut Page, saved: Option<String>) {
    match saved.and_then(|text| SavedLog::parse(&text).ok()) {
        Some(SavedLog::Log(log)) => handle(page, LogCommand::Restore(log)),
        Some(SavedLog::TooLong(name)) => page.report_file_too_large(&name),
        None => {}
    }
}

/// Fits an execution to its canvas. `None` if either is missing.
pub(crate) fn lay_out(page: &Page, canvas: CanvasId) -> Option<Scene> {
    let state = &page.log_viewer.state;
    let below = canvas == CanvasId::Compared;
    let previous_size = state.read().execution_and_view(below)?.1.size;
    let size = page
        .canvases
        .visible_size(canvas)
        .map(|(w, h)| (w as f32, h as f32))?;
    if previous_size != size {
        state.change(|viewer| viewer.resize(below, size));
    }
    state
        .read()
        .execution_and_view(below)
        .map(|(execution, view)| view.scene(execution))
}

/// Converts the log to a scenario and opens it.
fn replay_log(page: &mut Page) {
    let Some(to_scenario) = page
        .labs()
        .native
        .iter()
        .find_map(|lab| lab.capabilities().log)
    else {
        return;
    };
    let result = page.log_viewer.state.read().execution().map(to_scenario);
    match result {
        Some(Ok(scenario)) => page.open_scenario_json(&scenario),
        Some(Err(error)) => page
            .notices
            .error(format!("This log cannot be replayed: {error}.")),
        None => {}
    }
}
