//! The consistency check and chart of a history, taken from the open run or from a file.
//!
//! Short checks run on the page; longer ones restart in a worker.
//!
//! A *history* lists the calls and returns of client operations. Its *model* is the data type that
//! they act on, such as a register. Each consistency level of the model has a *result*, which
//! consists of *judgements* ([`CheckResult`]) on *parts* of the history, such as keys or locks.

mod handlers;
mod incremental;
#[cfg(test)]
mod tests;
mod view;
mod wire;

pub use handlers::HistoryCheck;
pub(crate) use handlers::{
    HISTORY_STORAGE_KEY, close, handle, lay_out, on_worker_message, paint_tool, restore,
};
pub use incremental::{ConsistencyResult, MultiLevelCheck};

use crate::Store;
use crate::page::jobs::Job;
use crate::persistence::saved_file::SavedFile;
use lightcone_consistency::{
    CheckResult, Consistency, History, LineError, Model, TestVerdict, Verdict, format_summary,
    parse_history, parse_maelstrom_history, parse_with_best_model,
};
use lightcone_diagram::HistoryGeometry;
use lightcone_export::history::ClientHistory;
use lightcone_log_import::MaelstromTest;
use lightcone_trace::RecordId;
use std::borrow::Cow;
use std::rc::Rc;

#[derive(Clone, Debug, PartialEq)]
pub enum HistoryCommand {
    /// Checks the operations of the open run.
    CheckOpenRun,
    /// File name and text.
    Open(String, String),
    /// The files of a Maelstrom test, each with its name and text.
    OpenTest {
        node_logs: Vec<(String, String)>,
        history: Option<(String, String)>,
    },
    /// Switches between a test's diagram and its history.
    ShowDiagram {
        shown: bool,
    },
    SetModel(Model),
    ShowConsistency(Consistency),
    /// Shows one key or lock, by its index among the results.
    ShowPart(usize),
    /// Selects an operation.
    Select(Option<usize>),
    /// Selects an operation and scrolls to it.
    GoToOperation(usize),
    /// Pixels to the right and down.
    Pan(f32, f32),
    Stop,
}

/// With more operations than this, keys are shown one at a time.
const COMBINED_OPERATIONS_MAX: usize = 60;

/// Stored instead of the model's name if the history belongs to the open log.
const TEST_SETTINGS: &str = "maelstrom";

/// The open history and its results.
pub struct HistoryCheckState {
    /// `None` for the open run's history.
    pub file_name: Option<String>,
    /// Whether the log viewer has the messages of the same Maelstrom test.
    pub has_diagram: bool,
    pub history: Rc<History>,
    pub model: Model,
    /// One result per consistency level of the model.
    pub results: Vec<ConsistencyResult>,
    pub shown_consistency: Consistency,
    /// The key shown, if keys are shown one at a time.
    pub shown_part: Option<usize>,
    /// The selected operation.
    pub selected: Option<usize>,
    /// The worker's progress: done and total.
    pub worker_progress: Option<(u64, u64)>,
    pub error: Option<String>,
    pub geometry: HistoryGeometry,
    /// The operations in the diagram, in the order of their calls.
    pub(crate) shown_operations: Vec<usize>,
    /// How far the diagram is scrolled to the right and down, in pixels.
    scroll: (f32, f32),
    /// The canvas's width and height in pixels.
    pub(crate) size: (f32, f32),
    /// The operation to scroll to once the canvas's size is known.
    pub(crate) scroll_target: Option<usize>,
    /// The text that `history` was parsed from.
    pub(crate) text: String,
    /// The record for each line of `text`, if the history is the open run's.
    records: Vec<RecordId>,
    /// The check pending on the page.
    pending_check: Option<MultiLevelCheck>,
}

pub type HistoryCheckStore = Rc<Store<HistoryCheckState>>;

pub type HistoryCheckModel = crate::Model<HistoryCheckState>;

impl Default for HistoryCheckState {
    fn default() -> HistoryCheckState {
        HistoryCheckState {
            file_name: None,
            has_diagram: false,
            history: Rc::default(),
            model: Model::Register,
            results: Vec::new(),
            shown_consistency: Consistency::Linearizable,
            shown_part: None,
            selected: None,
            worker_progress: None,
            error: None,
            geometry: HistoryGeometry::default(),
            shown_operations: Vec::new(),
            scroll: (0.0, 0.0),
            size: (0.0, 0.0),
            scroll_target: None,
            text: String::new(),
            records: Vec::new(),
            pending_check: None,
        }
    }
}

impl HistoryCheckState {
    pub(crate) fn load_run_operations(&mut self, operations: ClientHistory) {
        let is_unchanged =
            self.file_name.is_none() && self.text == operations.text && self.error.is_none();
        if is_unchanged && !self.results.is_empty() {
            return;
        }
        let parsed = if operations.text.is_empty() {
            let model = if self.model.is_workload() {
                Model::Register
            } else {
                self.model
            };
            Ok((model, History::default()))
        } else {
            parse_with_best_model(&operations.text)
        };
        self.load_history(None, operations.text, parsed);
        self.records = operations.records;
        Rc::make_mut(&mut self.history).faults = operations.faults;
        self.update_geometry();
    }

    pub fn open(&mut self, name: String, text: String) {
        let parsed = parse_with_best_model(&text);
        self.load_history(Some(name), text, parsed);
    }

    /// Opens the history of a Maelstrom test, which has none if it crashed.
    pub fn open_test(&mut self, history: Option<(String, String)>, has_diagram: bool) {
        let (name, text) = history.unwrap_or_else(|| ("history.edn".into(), String::new()));
        let parsed = parse_maelstrom_history(&text);
        self.load_history(Some(name.clone()), text, parsed);
        self.error = self.error.take().map(|error| match self.text.as_str() {
            "" => MaelstromTest::NO_HISTORY.into(),
            _ => format!("{name}: {error}"),
        });
        self.has_diagram = has_diagram;
    }

    /// The opened file and its model, to store for a reload.
    pub(crate) fn to_saved_file(&self) -> Option<SavedFile> {
        let name = self.file_name.clone()?;
        let settings = if self.has_diagram {
            TEST_SETTINGS
        } else {
            self.model.name()
        };
        Some(SavedFile {
            name,
            settings: settings.into(),
            text: Some(self.text.clone()),
        })
    }

    pub fn restore(&mut self, name: String, model_name: &str, text: String) {
        if model_name == TEST_SETTINGS {
            return self.open_test(Some((name, text)), true);
        }
        self.open(name, text);
        if let Some(model) = Model::ALL
            .into_iter()
            .find(|model| model.name() == model_name && *model != self.model)
        {
            self.set_model(model);
        }
    }

    fn load_history(
        &mut self,
        file: Option<String>,
        text: String,
        parsed: Result<(Model, History), LineError>,
    ) {
        // A run's history is loaded again after every change, but a new file starts at the
        // strictest level.
        let shown_consistency = if file.is_none() {
            self.shown_consistency
        } else {
            Consistency::Linearizable
        };
        *self = HistoryCheckState {
            file_name: file,
            text,
            shown_consistency,
            ..HistoryCheckState::default()
        };
        match parsed {
            Ok((model, history)) => {
                self.model = model;
                self.history = Rc::new(history);
                self.restart_check();
            }
            // The user never sees the text of a run's history, so leave out the line number.
            Err(e) if self.file_name.is_none() => {
                self.error = Some(format!("This run's history cannot be checked: {}.", e.what))
            }
            Err(e) => self.error = Some(format!("{e}.")),
        }
    }

    pub(crate) fn set_model(&mut self, model: Model) {
        match parse_history(&self.text, model) {
            Ok(mut history) => {
                // A run's faults are not in the text, so carry them over.
                history
                    .faults
                    .append(&mut Rc::make_mut(&mut self.history).faults);
                self.model = model;
                self.history = Rc::new(history);
                self.error = None;
                self.restart_check();
            }
            // Keep the previous history.
            Err(e) => self.error = Some(format!("{e}.")),
        }
    }

    fn restart_check(&mut self) {
        if !self.model.consistencies().contains(&self.shown_consistency) {
            self.shown_consistency = self.model.consistencies()[0];
        }
        if self.shown_consistency == Consistency::Linearizable {
            self.shown_consistency = self.history.strictest_consistency();
        }
        self.results = Vec::new();
        self.shown_part = None;
        self.selected = None;
        self.worker_progress = None;
        self.pending_check = Some(MultiLevelCheck::new(Rc::clone(&self.history), self.model));
        self.update_geometry();
    }

    /// Checks until `should_yield` returns true. Returns a job for a worker if it has not finished.
    pub(crate) fn check_or_delegate(
        &mut self,
        mut should_yield: impl FnMut() -> bool,
    ) -> Option<Job> {
        let check = self.pending_check.as_mut()?;
        while check.step() {
            if should_yield() {
                self.pending_check = None;
                self.worker_progress = Some((0, 1));
                return Some(Job::CheckHistory {
                    text: self.text.clone(),
                    model: self.model,
                });
            }
        }
        let results = self
            .pending_check
            .take()
            .map(MultiLevelCheck::into_results)
            .unwrap_or_default();
        self.set_results(results);
        None
    }

    /// Takes the worker's result.
    pub(crate) fn handle_worker_result(&mut self, text: &str) {
        match serde_json::from_str(text) {
            Ok(results) => self.set_results(results),
            Err(e) => self.fail(e.to_string()),
        }
    }

    fn set_results(&mut self, results: Vec<ConsistencyResult>) {
        self.results = results;
        self.worker_progress = None;
        self.update_geometry();
    }

    pub(crate) fn fail(&mut self, message: String) {
        self.worker_progress = None;
        self.error = Some(message);
    }

    pub fn result_for(&self, consistency: Consistency) -> Option<&ConsistencyResult> {
        let index = self
            .model
            .consistencies()
            .iter()
            .position(|other| *other == consistency)?;
        self.results.get(index)
    }

    /// The results that are shown, the worst of them first.
    pub fn judgements(&self) -> &[CheckResult] {
        let all = match self.result_for(self.shown_consistency) {
            Some(ConsistencyResult::Parts(all)) => all.as_slice(),
            _ => return &[],
        };
        match self.shown_part {
            Some(part) => all.get(part..=part).unwrap_or_default(),
            None if self.history.operations.len() <= COMBINED_OPERATIONS_MAX => all,
            None => all.get(..1).unwrap_or_default(),
        }
    }

    /// The verdict on the whole history at the model's default level, once it is known.
    pub fn worst_result(&self) -> Option<&CheckResult> {
        match self.results.first()? {
            ConsistencyResult::Parts(all) => all.first(),
            ConsistencyResult::Inapplicable(_) => None,
        }
    }

    /// The verdict that the history gets as part of a Maelstrom test.
    pub fn test_verdict(&self) -> Option<TestVerdict> {
        Some(TestVerdict::new(&self.history, self.worst_result()?))
    }

    /// A sentence to add if the history would get another verdict as a Maelstrom test.
    ///
    /// A test without node logs has no bar for its verdict, and looks like any other history of
    /// registers. So every file with such a history may get the note.
    fn failed_test_note(&self) -> Option<String> {
        let may_be_test = self.file_name.is_some()
            && matches!(self.model, Model::Register | Model::CasRegister | Model::Kv);
        let test = self.test_verdict()?;
        if !may_be_test {
            return None;
        }
        if test.verdict == self.worst_result()?.verdict {
            return None;
        }
        Some(format!(
            " {} As a Maelstrom test, it is therefore not valid.",
            test.evidence
        ))
    }

    /// Explains the current verdict.
    pub fn describe_verdict(&self) -> String {
        match (
            self.result_for(self.shown_consistency),
            self.judgements().first(),
        ) {
            (Some(ConsistencyResult::Inapplicable(reason)), _) => format!("{reason}."),
            (_, Some(worst)) if !self.history.has_real_time() => {
                let summary = format_summary(&self.history, worst);
                format!("{summary} Note: {}.", self.history.notes.join("; "))
            }
            (_, Some(worst)) => {
                format_summary(&self.history, worst) + &self.failed_test_note().unwrap_or_default()
            }
            _ => String::new(),
        }
    }

    /// The first violating operation.
    pub fn first_violating_operation(&self) -> Option<usize> {
        self.judgements().first()?.breaks.first().copied()
    }

    pub(crate) fn show_consistency(&mut self, consistency: Consistency) {
        self.shown_consistency = consistency;
        self.shown_part = None;
        self.update_geometry();
    }

    pub(crate) fn show_part(&mut self, part: usize) {
        self.shown_part = Some(part);
        self.update_geometry();
    }

    /// Selects an operation. Returns its call and return records if the history is the open run's.
    pub fn select(&mut self, operation: Option<usize>) -> Option<(RecordId, Option<RecordId>)> {
        self.selected = operation;
        let operation = self.history.operations.get(operation?)?;
        let record = |line: usize| self.records.get(line.checked_sub(1)?).copied();
        Some((
            record(operation.invoked.line)?,
            operation
                .returned
                .and_then(|position| record(position.line)),
        ))
    }

    /// The results to draw. The operations are shown even before there is a verdict.
    pub(crate) fn drawn_judgements(&self) -> Cow<'_, [CheckResult]> {
        if !self.judgements().is_empty() {
            return self.judgements().into();
        }
        Cow::Owned(vec![CheckResult {
            verdict: Verdict::Unknown,
            consistency: Consistency::Causal,
            part: None,
            process: None,
            operations: (0..self.history.operations.len()).collect(),
            order: Vec::new(),
            breaks: Vec::new(),
            instead: Vec::new(),
            against: Vec::new(),
        }])
    }

    fn update_geometry(&mut self) {
        let judgements = self.drawn_judgements();
        let mut shown: Vec<usize> = judgements
            .iter()
            .flat_map(|judgement| &judgement.operations)
            .copied()
            .collect();
        shown.sort_unstable();
        shown.dedup();
        self.geometry = HistoryGeometry::new(&self.history, &judgements);
        self.selected = self.selected.filter(|selected| shown.contains(selected));
        self.shown_operations = shown;
        self.scroll = (0.0, 0.0);
        self.scroll_target = self.first_violating_operation();
    }
}
