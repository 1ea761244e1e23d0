//! A log or history on the lab screen. The screen treats both as a list of items: events or
//! operations.

mod figure;
mod handlers;

pub(crate) use handlers::{close, command_for_key, handle, paint, restore, show};

use crate::features::history_check::{HistoryCheckModel, HistoryCommand};
use crate::features::log_viewer::{LogCommand, LogViewerModel};
use crate::page::command::Command;
use crate::page::screen::Section;
use lightcone_base::decode::truncate_to_bytes;
use lightcone_base::format::{capitalised, pluralize};
use lightcone_consistency::Verdict;
use lightcone_export::table::TextTable;
use lightcone_split::split_point;
use std::ops::Range;

/// A minified trace is one line of megabytes, so only the start of a line is shown.
const SHOWN_LINE_BYTES: usize = 2_000;

pub(crate) const MORE_LANES: &str = "Drag up or down for more lanes.";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ImportedKind {
    Log,
    History,
}

/// What a pane shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
pub enum FileView {
    Reading,
    Events,
    Operations,
    File,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum ImportedCommand {
    /// Returns to the run.
    Close,
    /// Shows a view in the left (0) or right (1) pane.
    SetPane(usize, FileView),
    /// Shows a view unless it is visible.
    ShowView(FileView),
    /// Shows a line of the file, and selects its event if it has one.
    GoToLine(usize),
}

#[derive(Default)]
pub struct ImportedScreen {
    pub(crate) chosen_views: Option<[FileView; 2]>,
    /// The pane that was set last, which is the one that a phone shows.
    pub(crate) last_pane: usize,
    /// The line that the user went to, and the position of the selection at that time.
    pub(crate) visited_line: Option<(usize, Option<usize>)>,
}

impl ImportedScreen {
    pub(crate) fn views(&self, file: &ImportedFile) -> [FileView; 2] {
        let offered = file.views();
        let chosen = self
            .chosen_views
            .filter(|views| views.iter().all(|view| offered.contains(view)));
        chosen.unwrap_or([offered[0], *offered.get(1).unwrap_or(&offered[0])])
    }

    /// The line that the File view marks.
    pub fn marked_line(&self, file: &ImportedFile) -> Option<usize> {
        let visited = self
            .visited_line
            .filter(|(_, selected)| *selected == file.selected_position());
        visited
            .map(|(line, _)| line)
            .or_else(|| file.selected_line())
    }
}

/// The file on screen. A Maelstrom test has both a log and a history.
#[derive(Clone, PartialEq)]
pub struct ImportedFile {
    pub kind: ImportedKind,
    pub log: LogViewerModel,
    pub history: HistoryCheckModel,
}

impl ImportedFile {
    pub fn is_log(&self) -> bool {
        self.kind == ImportedKind::Log
    }

    pub fn title(&self) -> String {
        match (self.kind, self.log.get().files.as_slice()) {
            (ImportedKind::History, _) => self
                .history
                .get()
                .file_name
                .clone()
                .unwrap_or_else(|| "history".into()),
            (_, []) => String::new(),
            (_, [(name, _)]) => name.clone(),
            (_, [(first, _), (second, _)]) => format!("{first} and {second}"),
            (_, [(first, _), others @ ..]) => format!("{first} and {} more files", others.len()),
        }
    }

    /// Such as "6 events on 2 processes".
    pub fn describe_size(&self) -> String {
        if !self.is_log() {
            return pluralize(
                self.history.get().history.operations.len() as u64,
                "operation",
                "operations",
            );
        }
        let lanes = self
            .log
            .get()
            .execution()
            .map_or(0, |execution| execution.hosts.len());
        let events = pluralize(self.item_count() as u64, "event", "events");
        format!(
            "{events} on {}",
            pluralize(lanes as u64, "process", "processes")
        )
    }

    pub fn item_noun(&self) -> &'static str {
        if self.is_log() { "event" } else { "operation" }
    }

    pub fn has_diagram(&self) -> bool {
        self.item_count() > 0
    }

    pub fn is_format_form_open(&self) -> bool {
        self.is_log() && self.log.get().regex_form.is_open
    }

    /// The views that the panes offer, the best first.
    pub fn views(&self) -> &'static [FileView] {
        use FileView::{Events, File, Operations, Reading};
        // Traces and Maelstrom's logs leave nothing to guess.
        let is_certain = self
            .log
            .get()
            .reading
            .as_ref()
            .is_some_and(|reading| reading.preview.is_empty());
        match (self.kind, self.has_diagram()) {
            (ImportedKind::Log, true) if is_certain => &[Events, File],
            (ImportedKind::Log, true) => &[Reading, Events, File],
            (ImportedKind::Log, false) => &[Reading, File],
            (ImportedKind::History, true) => &[Operations, File],
            (ImportedKind::History, false) => &[File],
        }
    }

    /// The sections of the column, with their names.
    #[split_point("tools", ImportedFile)]
    pub fn sections(&self) -> Vec<(Section, &'static str)> {
        let mut sections = Vec::new();
        if self.is_format_form_open() {
            return sections;
        }

        let has_verdict = !self.is_log() || self.log.get().execution().is_some();
        if has_verdict {
            sections.push((Section::Rules, "Verdict"));
        }
        if self.has_diagram() {
            let title = if self.is_log() {
                "Selected event"
            } else {
                "Selected operation"
            };
            sections.push((Section::Why, title));
        }
        if has_verdict && !self.notes().is_empty() {
            sections.push((Section::Steps, "Notes"));
        }
        sections
    }

    /// The verdict with its words. For the messages of a Maelstrom test, it is the test's.
    pub fn headline(&self) -> (Verdict, String) {
        let checker = self.history.get();
        match self.kind {
            ImportedKind::Log if !checker.has_diagram => self.log.get().headline(),
            ImportedKind::Log if let Some(test) = checker.test_verdict() => {
                (test.verdict, capitalised(&test.words))
            }
            _ => checker.headline(checker.shown_consistency),
        }
    }

    /// Sentences about how the file was understood.
    pub fn notes(&self) -> Vec<String> {
        if self.is_log() {
            self.log.get().notes()
        } else {
            self.history.get().notes()
        }
    }

    pub fn item_count(&self) -> usize {
        if self.is_log() {
            self.log.get().view.order.len()
        } else {
            self.history.get().shown_operations.len()
        }
    }

    /// The selected item's position, counted from 0 in the order of the diagram.
    pub fn selected_position(&self) -> Option<usize> {
        if self.is_log() {
            return self.log.get().view.selected_position();
        }
        let checker = self.history.get();
        checker
            .shown_operations
            .binary_search(&checker.selected?)
            .ok()
    }

    fn selected_line(&self) -> Option<usize> {
        if self.is_log() {
            let viewer = self.log.get();
            let (execution, view) = viewer.execution_and_view(viewer.inspects_compared())?;
            return Some(execution.events[view.selected[0]? as usize].line);
        }
        let checker = self.history.get();
        Some(checker.history.operations[checker.selected?].invoked.line)
    }

    /// The command that selects the item at a position, if there is one.
    pub fn select_command(&self, position: usize) -> Option<Command> {
        Some(match self.kind {
            ImportedKind::Log => Command::Log(LogCommand::GoToEvent(
                *self.log.get().view.order.get(position)?,
            )),
            ImportedKind::History => Command::History(HistoryCommand::GoToOperation(
                *self.history.get().shown_operations.get(position)?,
            )),
        })
    }

    /// The command that selects the next or previous item. A history starts at its violation.
    pub fn step_command(&self, forward: bool) -> Option<Command> {
        match (
            self.selected_position(),
            self.history.get().first_violating_operation(),
        ) {
            (Some(position), _) => self.select_command(if forward {
                position + 1
            } else {
                position.checked_sub(1)?
            }),
            (None, Some(operation)) if !self.is_log() => {
                Some(Command::History(HistoryCommand::GoToOperation(operation)))
            }
            (None, _) => self.select_command(0),
        }
    }

    /// The items at these positions.
    pub fn table(&self, positions: Range<usize>) -> TextTable {
        let (columns, rows) = match self.kind {
            ImportedKind::Log => self.log.get().event_rows(positions),
            ImportedKind::History => self.history.get().operation_rows(positions),
        };
        TextTable {
            columns: columns.iter().map(ToString::to_string).collect(),
            rows,
            ..TextTable::default()
        }
    }

    pub fn line_count(&self) -> usize {
        if self.is_log() {
            self.log.get().line_count
        } else {
            self.history.get().text.lines().count()
        }
    }

    /// The lines with these numbers, which run from 1 through all files.
    pub fn lines(&self, numbers: Range<usize>) -> Vec<(usize, String)> {
        let viewer = self.log.get();
        let checker = self.history.get();
        let text = if self.is_log() {
            &viewer.text
        } else {
            &checker.text
        };
        let lines = text
            .lines()
            .skip(numbers.start - 1)
            .map(|line| truncate_to_bytes(line, SHOWN_LINE_BYTES).into());
        numbers.zip(lines).collect()
    }
}
