//! Executes the commands for a history, from a file or from the open run.

use super::{HistoryCheckModel, HistoryCheckState, HistoryCheckStore, HistoryCommand};
use crate::features::imported;
use crate::features::log_viewer::{self, LogCommand};
use crate::page::jobs::WorkerMessage;
use crate::page::platform::{CanvasId, Worker};
use crate::page::screen::Tool;
use crate::page::{Page, WorkerRole};
use lightcone_diagram::scene::Scene;
use lightcone_export::history::ClientHistory;
use lightcone_split::split_point;

pub(crate) const HISTORY_STORAGE_KEY: &str = "lightcone.history";

/// A check that takes longer moves to a worker.
const MAIN_THREAD_BUDGET_MS: f64 = 40.0;

/// The history being checked, and the worker of a slow check.
#[derive(Default)]
pub struct HistoryCheck {
    pub(crate) state: HistoryCheckStore,
    /// Dropping it terminates the worker.
    worker: Option<Box<dyn Worker>>,
}

pub(crate) fn close(page: &mut Page) {
    page.history_check.worker = None;
    change(page, |checker| *checker = HistoryCheckState::default());
    page.save_opened_file(HISTORY_STORAGE_KEY, None);
}

impl HistoryCheck {
    pub fn model(&self) -> HistoryCheckModel {
        self.state.model()
    }
}

#[split_point("tools")]
pub(crate) fn handle(page: &mut Page, command: HistoryCommand) {
    let changes_history = matches!(
        command,
        HistoryCommand::CheckOpenRun
            | HistoryCommand::Open(..)
            | HistoryCommand::OpenTest { .. }
            | HistoryCommand::SetModel(_)
    );

    // Commands that need no new check return early.
    match command {
        HistoryCommand::CheckOpenRun => {
            page.store.view(|s| s.simulate_ahead());
            let operations = {
                let s = page.store.read();
                ClientHistory::of(s.run(), s.run().trace().len())
            };
            change(page, |checker| checker.load_run_operations(operations));
        }
        HistoryCommand::Open(name, text) => {
            log_viewer::close(page);
            change(page, |checker| checker.open(name, text));
            imported::show(page);
        }
        HistoryCommand::OpenTest { node_logs, history } => {
            let has_diagram = !node_logs.is_empty();
            if has_diagram {
                log_viewer::handle(page, LogCommand::Open(node_logs));
            } else {
                log_viewer::close(page);
            }
            change(page, |checker| checker.open_test(history, has_diagram));
            imported::show(page);
        }
        HistoryCommand::ShowDiagram { shown } => {
            log_viewer::set_shown(page, shown);
            return imported::show(page);
        }
        HistoryCommand::SetModel(model) => change(page, |checker| checker.set_model(model)),
        HistoryCommand::ShowConsistency(consistency) => {
            change(page, |checker| checker.show_consistency(consistency))
        }
        HistoryCommand::ShowPart(part) => change(page, |checker| checker.show_part(part)),
        HistoryCommand::Select(operation) => {
            select_operation(page, operation);
            return page.follow_selection_on_phone();
        }
        HistoryCommand::GoToOperation(operation) => {
            change(page, |checker| checker.scroll_target = Some(operation));
            return select_operation(page, Some(operation));
        }
        HistoryCommand::Pan(right, down) => {
            return change(page, |checker| checker.pan(right, down));
        }
        HistoryCommand::Stop => {
            page.history_check.worker = None;
            change(page, |checker| {
                checker.fail("The check was stopped.".into())
            });
            return;
        }
    }

    if changes_history {
        page.save_opened_file(
            HISTORY_STORAGE_KEY,
            page.history_check.state.read().to_saved_file(),
        );
    }
    run_check(page);
}

/// Reopens the history that was stored before a reload.
#[split_point("tools")]
pub(crate) fn restore(page: &mut Page, saved: Option<String>) {
    if let Some(file) = page.parse_saved_file(saved) {
        let has_log = page.log_viewer.is_open();
        change(page, |checker| {
            checker.restore(file.name, &file.settings, file.text);
            checker.has_diagram &= has_log;
        });
        page.save_opened_file(
            HISTORY_STORAGE_KEY,
            page.history_check.state.read().to_saved_file(),
        );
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
    let job = change(page, |checker| {
        checker.check_or_delegate(|| page.platform.now_ms() >= deadline_ms)
    });
    if let Some(job) = job {
        page.history_check.worker = WorkerRole::HistoryCheck.spawn(page, &job);
        if page.history_check.worker.is_none() {
            change(page, |checker| {
                checker
                    .fail("Checking a history needs web workers, which this browser lacks.".into())
            });
        }
    }
}

/// Selects an operation, and its event if the history is the open run's.
fn select_operation(page: &mut Page, operation: Option<usize>) {
    let records = change(page, |checker| checker.select(operation));
    if let Some((call, reply)) = records {
        page.store.change(|s| {
            s.viewer().seek_event(reply.unwrap_or(call));
            s.view.selection.set_selected([Some(call), None]);
        });
    }
}

pub(crate) fn on_worker_message(page: &mut Page, report: WorkerMessage) {
    page.platform.request_frame();
    if report.is_final() {
        page.history_check.worker = None;
    }
    change(page, |checker| match report {
        WorkerMessage::Progress(done, total) => checker.worker_progress = Some((done, total)),
        WorkerMessage::Text(text) => checker.handle_worker_result(&text),
        WorkerMessage::Error(error) => checker.fail(format!("The check failed. {error}")),
        _ => {}
    });
}

/// Fits the history to a canvas, if that is visible.
#[split_point("tools")]
pub(crate) fn lay_out(page: &Page, canvas: CanvasId) -> Option<Scene> {
    let state = &page.history_check.state;
    let size = page
        .canvases
        .visible_size(canvas)
        .map(|(w, h)| (w as f32, h as f32))?;
    if state.read().size != size || state.read().scroll_target.is_some() {
        state.change(|checker| checker.fit(size));
    }
    Some(state.read().scene())
}

/// Paints the run's own history, if its tool is open.
pub(crate) fn paint_tool(page: &Page) {
    if page.shown_tool() == Some(Tool::History)
        && let Some(scene) = lay_out(page, CanvasId::History)
    {
        page.canvases.paint(CanvasId::History, scene, page.theme);
    }
}

fn change<T>(page: &Page, change: impl FnOnce(&mut HistoryCheckState) -> T) -> T {
    page.history_check.state.change(change)
}
