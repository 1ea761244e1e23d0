//! Executes the commands of the history panel.

use crate::Store;
use crate::controllers::export::{self, PNG_SCALE};
use crate::controllers::log_viewer;
use crate::history_check::{HistoryCheckModel, HistoryCheckState, HistoryCheckStore, HistoryCommand};
use crate::jobs::WorkerMessage;
use crate::log_viewer::LogCommand;
use crate::page::{Page, RestoredFile, WorkerRole};
use crate::platform::Worker;
use crate::screen::Tool;
use crate::session::Session;
use lightcone_core::diagram::{lay_out_history, svg};
use lightcone_core::export::history::ClientHistory;

pub(crate) const HISTORY_STORAGE_KEY: &str = "lightcone.history";

/// A check that takes longer moves to a worker.
const MAIN_THREAD_BUDGET_MS: f64 = 40.0;

/// The history being checked, and the worker of a slow check.
pub struct HistoryCheck {
    pub(crate) state: HistoryCheckStore,
    /// Dropping it terminates the worker.
    worker: Option<Box<dyn Worker>>,
}

/// Ends the link between a test's history and its diagram, because the log is closed or replaced.
pub(crate) fn detach_from_log(page: &Page) {
    if page.history_check.state.read().has_diagram {
        page.history_check.state.change(|checker| checker.has_diagram = false);
        page.save_opened_file(HISTORY_STORAGE_KEY, page.history_check.state.read().to_saved_file());
    }
}

impl HistoryCheck {
    pub(crate) fn new() -> HistoryCheck {
        HistoryCheck { state: Store::new(HistoryCheckState::default(), |_| {}), worker: None }
    }

    pub fn model(&self) -> HistoryCheckModel {
        self.state.model()
    }
}

pub(crate) fn handle(page: &mut Page, command: HistoryCommand) {
    let changes_history = matches!(
        command,
        HistoryCommand::CheckOpenRun
            | HistoryCommand::Open(..)
            | HistoryCommand::OpenTest { .. }
            | HistoryCommand::SetModel(_)
    );
    if matches!(command, HistoryCommand::Open(..) | HistoryCommand::OpenTest { .. }) {
        page.store.change(Session::pause);
    }
    match command {
        HistoryCommand::CheckOpenRun => {
            page.store.change(|s| s.simulate_ahead());
            let operations = {
                let s = page.store.read();
                ClientHistory::of(s.run(), s.run().trace().len())
            };
            page.history_check.state.change(|checker| checker.load_run_operations(operations));
        }
        HistoryCommand::Open(name, text) => {
            log_viewer::close(page);
            page.history_check.state.change(|checker| checker.open(name, text));
            page.open_tool(Some(Tool::History));
        }
        HistoryCommand::OpenTest { node_logs, history } => {
            let has_diagram = !node_logs.is_empty();
            if has_diagram {
                log_viewer::handle(page, LogCommand::Open(node_logs));
            } else {
                log_viewer::close(page);
                page.open_tool(Some(Tool::History));
            }
            page.history_check.state.change(|checker| checker.open_test(history, has_diagram));
        }
        HistoryCommand::ShowDiagram { shown } => {
            log_viewer::set_shown(page, shown);
            return page.open_tool((!shown).then_some(Tool::History));
        }
        HistoryCommand::SetModel(model) => page.history_check.state.change(|checker| checker.set_model(model)),
        HistoryCommand::ShowConsistency(consistency) => {
            page.history_check.state.change(|checker| checker.show_consistency(consistency))
        }
        HistoryCommand::ShowPart(part) => page.history_check.state.change(|checker| checker.show_part(part)),
        HistoryCommand::Select(operation) => return select_operation(page, operation),
        HistoryCommand::SelectNext { forward } => {
            let next = page.history_check.state.read().adjacent_operation(forward);
            if next.is_some() {
                select_operation(page, next);
            }
            return;
        }
        HistoryCommand::Stop => {
            page.history_check.worker = None;
            page.history_check.state.change(|checker| checker.fail("The check was stopped.".into()));
            return;
        }
        HistoryCommand::Save { as_png } => return export_chart(page, as_png),
    }
    if changes_history {
        page.save_opened_file(HISTORY_STORAGE_KEY, page.history_check.state.read().to_saved_file());
    }
    run_check(page);
}

/// Reopens the history that was stored before a reload.
pub(crate) fn restore(page: &mut Page, saved: Option<String>) {
    if let Some(RestoredFile { name, settings, text }) = page.parse_saved_file(saved) {
        page.history_check.state.change(|checker| checker.restore(name, &settings, text));
        page.save_opened_file(HISTORY_STORAGE_KEY, page.history_check.state.read().to_saved_file());
        run_check(page);
    }
}

/// Runs the pending check on the page, or in a worker if it is slow.
fn run_check(page: &mut Page) {
    // The result of an earlier history's worker must not become this one's verdict.
    if page.history_check.state.read().worker_progress.is_none() {
        page.history_check.worker = None;
    }
    let deadline_ms = page.platform.now_ms() + MAIN_THREAD_BUDGET_MS;
    let job =
        page.history_check.state.change(|checker| checker.check_or_delegate(|| page.platform.now_ms() >= deadline_ms));
    if let Some(job) = job {
        page.history_check.worker = WorkerRole::HistoryCheck.spawn(page, &job);
        if page.history_check.worker.is_none() {
            page.history_check.state.change(|checker| {
                checker.fail("Checking a history needs web workers, which this browser lacks.".into())
            });
        }
    }
}

/// Selects an operation, and its event if the history is the open run's.
fn select_operation(page: &mut Page, operation: Option<usize>) {
    let records = page.history_check.state.change(|checker| checker.select(operation));
    if let Some((call, reply)) = records {
        page.store.change(|s| {
            s.seek_event(reply.unwrap_or(call));
            s.set_selection([Some(call), None]);
        });
    }
}

pub(crate) fn on_worker_message(page: &mut Page, report: WorkerMessage) {
    if report.is_final() {
        page.history_check.worker = None;
    }
    page.history_check.state.change(|checker| match report {
        WorkerMessage::Progress(done, total) => checker.worker_progress = Some((done, total)),
        WorkerMessage::Text(text) => checker.handle_worker_result(&text),
        WorkerMessage::Error(error) => checker.fail(format!("The check failed. {error}")),
        _ => {}
    });
}

fn export_chart(page: &mut Page, as_png: bool) {
    let (scene, name, picture) = {
        let checker = page.history_check.state.read();
        let scene = lay_out_history(&checker.history, checker.judgements());
        let name = checker.file_name.clone().unwrap_or_else(|| "history".into());
        let picture =
            (!as_png).then(|| svg::write_history(&scene, &checker.history, page.theme, &checker.describe_verdict()));
        (scene, name, picture)
    };
    match picture {
        Some(text) => page.platform.download_text(&text, &format!("{name}.svg"), "image/svg+xml"),
        None => export::save_png(page, &scene, page.theme, PNG_SCALE, format!("{name}.png")),
    }
}
