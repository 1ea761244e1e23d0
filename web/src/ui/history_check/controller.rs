//! Executes the commands of the history panel.

use crate::model::history_check::{HistoryCheckModel, HistoryCheckStore, HistoryCommand};
use crate::model::jobs::WorkerMessage;
use crate::model::log_viewer::LogCommand;
use crate::model::screen::Tool;
use crate::model::session::Session;
use crate::platform::{self, WorkerHandle};
use crate::ui::context::{AppContext, RestoredFile};
use crate::ui::export::{self, PNG_SCALE};
use crate::ui::log_viewer;
use crate::ui::workers::WorkerRole;
use lightcone_core::diagram::{lay_out_history, svg};
use lightcone_core::export::history::ClientHistory;

pub(crate) const HISTORY_STORAGE_KEY: &str = "lightcone.history";

/// A check that takes longer moves to a worker.
const MAIN_THREAD_BUDGET_MS: f64 = 40.0;

/// The history being checked, and the worker of a slow check.
pub(crate) struct HistoryCheckController {
    state: HistoryCheckStore,
    /// Dropping it terminates the worker.
    worker: Option<WorkerHandle>,
}

/// Ends the link between a test's history and its diagram, because the log is closed or replaced.
pub(crate) fn detach_from_log(cx: &AppContext) {
    if cx.history_checker.read().has_diagram {
        cx.history_checker.change(|checker| checker.has_diagram = false);
        cx.save_opened_file(HISTORY_STORAGE_KEY, cx.history_checker.read().to_saved_file());
    }
}

impl HistoryCheckController {
    pub(crate) fn new(state: HistoryCheckStore) -> HistoryCheckController {
        HistoryCheckController { state, worker: None }
    }

    pub(crate) fn model(&self) -> HistoryCheckModel {
        self.state.model()
    }

    pub(crate) fn handle(&mut self, cx: &mut AppContext, command: HistoryCommand) {
        let changes_history = matches!(
            command,
            HistoryCommand::CheckOpenRun
                | HistoryCommand::Open(..)
                | HistoryCommand::OpenTest { .. }
                | HistoryCommand::SetModel(_)
        );
        if matches!(command, HistoryCommand::Open(..) | HistoryCommand::OpenTest { .. }) {
            cx.store.change(Session::pause);
        }
        match command {
            HistoryCommand::CheckOpenRun => {
                cx.store.change(|s| s.simulate_ahead());
                let operations = {
                    let s = cx.store.read();
                    ClientHistory::of(s.run(), s.run().trace().len())
                };
                self.state.change(|checker| checker.load_run_operations(operations));
            }
            HistoryCommand::Open(name, text) => {
                log_viewer::close(cx);
                self.state.change(|checker| checker.open(name, text));
                cx.open_tool(Some(Tool::History));
            }
            HistoryCommand::OpenTest { node_logs, history } => {
                let has_diagram = !node_logs.is_empty();
                if has_diagram {
                    log_viewer::handle(cx, LogCommand::Open(node_logs));
                } else {
                    log_viewer::close(cx);
                    cx.open_tool(Some(Tool::History));
                }
                self.state.change(|checker| checker.open_test(history, has_diagram));
            }
            HistoryCommand::ShowDiagram { shown } => {
                log_viewer::set_shown(cx, shown);
                return cx.open_tool((!shown).then_some(Tool::History));
            }
            HistoryCommand::SetModel(model) => self.state.change(|checker| checker.set_model(model)),
            HistoryCommand::ShowConsistency(consistency) => {
                self.state.change(|checker| checker.show_consistency(consistency))
            }
            HistoryCommand::ShowPart(part) => self.state.change(|checker| checker.show_part(part)),
            HistoryCommand::Select(operation) => return self.select_operation(cx, operation),
            HistoryCommand::SelectNext { forward } => {
                let next = self.state.read().adjacent_operation(forward);
                if next.is_some() {
                    self.select_operation(cx, next);
                }
                return;
            }
            HistoryCommand::Stop => {
                self.worker = None;
                self.state.change(|checker| checker.fail("The check was stopped.".into()));
                return;
            }
            HistoryCommand::Save { as_png } => return self.export_chart(cx, as_png),
        }
        if changes_history {
            cx.save_opened_file(HISTORY_STORAGE_KEY, self.state.read().to_saved_file());
        }
        self.run_check(cx);
    }

    /// Reopens the history that was stored before a reload.
    pub(crate) fn restore(&mut self, cx: &mut AppContext, saved: Option<String>) {
        if let Some(RestoredFile { name, settings, text }) = cx.parse_saved_file(saved) {
            self.state.change(|checker| checker.restore(name, &settings, text));
            cx.save_opened_file(HISTORY_STORAGE_KEY, self.state.read().to_saved_file());
            self.run_check(cx);
        }
    }

    /// Runs the pending check on the page, or in a worker if it is slow.
    fn run_check(&mut self, cx: &mut AppContext) {
        // The result of an earlier history's worker must not become this one's verdict.
        if self.state.read().worker_progress.is_none() {
            self.worker = None;
        }
        let deadline_ms = platform::now_ms() + MAIN_THREAD_BUDGET_MS;
        let job = self.state.change(|checker| checker.check_or_delegate(|| platform::now_ms() >= deadline_ms));
        if let Some(job) = job {
            self.worker = WorkerRole::HistoryCheck.spawn(cx, &job);
            if self.worker.is_none() {
                self.state.change(|checker| {
                    checker.fail("Checking a history needs web workers, which this browser lacks.".into())
                });
            }
        }
    }

    /// Selects an operation, and its event if the history is the open run's.
    fn select_operation(&mut self, cx: &mut AppContext, operation: Option<usize>) {
        let records = self.state.change(|checker| checker.select(operation));
        if let Some((call, reply)) = records {
            cx.store.change(|s| {
                s.seek_event(reply.unwrap_or(call));
                s.set_selection([Some(call), None]);
            });
        }
    }

    pub(crate) fn on_worker_message(&mut self, report: WorkerMessage) {
        if report.is_final() {
            self.worker = None;
        }
        self.state.change(|checker| match report {
            WorkerMessage::Progress(done, total) => checker.worker_progress = Some((done, total)),
            WorkerMessage::Text(text) => checker.handle_worker_result(&text),
            WorkerMessage::Error(error) => checker.fail(format!("The check failed. {error}")),
            _ => {}
        });
    }

    fn export_chart(&mut self, cx: &mut AppContext, as_png: bool) {
        let (scene, name, picture) = {
            let checker = self.state.read();
            let scene = lay_out_history(&checker.history, checker.judgements());
            let name = checker.file_name.clone().unwrap_or_else(|| "history".into());
            let picture =
                (!as_png).then(|| svg::write_history(&scene, &checker.history, cx.theme, &checker.describe_verdict()));
            (scene, name, picture)
        };
        match picture {
            Some(text) => platform::download_text(&text, &format!("{name}.svg"), "image/svg+xml"),
            None => export::save_png(cx, &scene, cx.theme, PNG_SCALE, format!("{name}.png")),
        }
    }
}
