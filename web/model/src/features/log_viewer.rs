//! Reads and browses a log of the user's own program.

mod descriptions;
mod handlers;
mod matches;
mod reading;
pub mod regex_form;
mod saved;
#[cfg(test)]
mod tests;
mod view;

pub use handlers::LogViewer;
pub(crate) use handlers::{LOG_STORAGE_KEY, close, handle, lay_out, restore, set_shown};
pub use matches::{MatchJob, Utf16Matches};
pub use regex_form::RegexFormState;
pub use saved::{SavedLog, SavedLogContents};
pub use view::ExecutionView;

use crate::{Model, Store};
use lightcone_base::decode::{normalize_lines, strip_ansi_escapes, truncate_to_bytes};
use lightcone_diagram::LogCutReport;
use lightcone_diagram::scene::Scene;
use lightcone_file_kind::is_scenario;
use lightcone_log_import::{
    ClockKind, Corrections, Execution, LinePart, LogFormat, LogMatches, ParsedLog, Reading,
    ShivizFile, equivalent_format, has_json_events, is_json_event, read_matches, read_split_log,
    read_with_format, validated_group_names,
};
use lightcone_spec::ClockLabels;
use std::rc::Rc;

#[derive(Clone, Debug, PartialEq)]
pub enum LogCommand {
    /// Opens files (name and text) as one log.
    Open(Vec<(String, String)>),
    /// Restores a log after a reload.
    Restore(Box<SavedLogContents>),
    Close,
    ShowExecution(usize),
    /// Selects an event. A second one is compared with the first.
    Select(Option<u32>),
    /// Scrolls to an event and makes it the only selection.
    GoToEvent(u32),
    Step {
        forward: bool,
    },
    Hover(Option<u32>),
    /// Factor, and centre in pixels from the left; `None` is the middle.
    Zoom(f32, Option<f32>),
    /// Pixels to the right and down.
    Pan(f32, f32),
    Fit,
    /// Collapses or expands a lane.
    Collapse(u32),
    /// Folds stretches without messages.
    FoldGaps {
        folded: bool,
    },
    /// `None` returns to the default.
    SetClockLabels(Option<ClockLabels>),
    /// Toggles the fold that starts at this step.
    ToggleGap(u32),
    /// Toggles the cut.
    ToggleCut,
    /// Moves the cut on a lane, in pixels from the left.
    MoveCut(u32, f32),
    /// Moves the cut to just after the selected event.
    MoveCutToSelection,
    Search(String),
    /// Searches for a pattern of messages, each from one lane to another.
    SearchPattern(Vec<(usize, usize)>),
    NextHit {
        forward: bool,
    },
    /// Sets the execution to compare with.
    CompareWith(Option<usize>),
    /// Goes to the first difference.
    GoToFirstDifference,
    /// Applies a command to the compared execution.
    OnCompared(Box<LogCommand>),
    /// Replays the log in the simulator.
    Replay,
    /// Reads the log again with a rule for one part of its lines, as in `--process`, `--time` and
    /// `--clock`.
    Correct(LinePart, String),
    /// Reads the log again without corrections and expressions.
    ResetReading,
    /// Chooses the word whose values the bands show; empty for no bands.
    SetBandWord(String),
    /// Opens or closes the regular expression form.
    RegexForm {
        open: bool,
    },
    /// Edits the expression that matches events.
    SetEventRegex(String),
    /// Edits the expression that separates executions.
    SetDelimiterRegex(String),
    /// Parses the log with the form's expressions.
    Parse,
    /// The matcher's result.
    MatchResult(Box<MatchJob>, Result<Utf16Matches, String>),
    /// Cancels the matcher.
    Stop,
}

impl LogCommand {
    pub const ZOOM_IN: LogCommand = LogCommand::Zoom(1.25, None);
    pub const ZOOM_OUT: LogCommand = LogCommand::Zoom(0.8, None);

    /// Whether it changes what is stored for a reload.
    pub(crate) fn changes_saved_state(&self) -> bool {
        match self {
            LogCommand::MatchResult(job, _) => job.is_whole_log,
            LogCommand::Open(_)
            | LogCommand::Restore(_)
            | LogCommand::Close
            | LogCommand::ShowExecution(_)
            | LogCommand::Correct(..)
            | LogCommand::ResetReading
            | LogCommand::SetBandWord(_)
            | LogCommand::RegexForm { .. }
            | LogCommand::Parse => true,
            _ => false,
        }
    }
}

/// The open log and its view.
#[derive(Default)]
pub struct LogViewerState {
    /// Whether the log replaces the simulator on screen.
    pub is_open: bool,
    /// Each file's name and first line in `text`.
    pub files: Vec<(String, usize)>,
    /// All files, concatenated.
    pub(crate) text: String,
    pub(crate) line_count: usize,
    /// Whether terminal colour codes were removed from them.
    had_colours: bool,
    pub log: ParsedLog,
    /// Index of the current execution.
    pub execution_index: usize,
    pub view: ExecutionView,
    pub compared: Option<ComparedExecution>,
    pub regex_form: RegexFormState,
    /// How the lines were understood; `None` if an expression has read them.
    pub reading: Option<Reading>,
    pub corrections: Corrections,
    /// Why the last correction was not applied.
    pub correction_error: Option<String>,
    /// Why there are no events.
    pub problem: Option<String>,
    band_word: Option<String>,
}

/// The compared execution, shown below the current one.
pub struct ComparedExecution {
    /// Its index in the log.
    pub execution_index: usize,
    pub view: ExecutionView,
    /// The first differing event in the upper and the lower execution.
    pub first_difference: Option<[Option<u32>; 2]>,
}

pub type LogViewerStore = Rc<Store<LogViewerState>>;

pub type LogViewerModel = Model<LogViewerState>;

/// Bytes at the start of a text that show what kind of text it is.
const SNIFF_BYTES: usize = 4_000;

/// Whether a text is a log in a known form, or starts with its expression.
pub(crate) fn is_log(text: &str) -> bool {
    // Coordinates in a figure and ranges in a scenario can look like clocks.
    if is_scenario(text) || truncate_to_bytes(text, SNIFF_BYTES).contains("<svg") {
        return false;
    }
    let text = normalize_lines(text);
    let text = strip_ansi_escapes(&text).map_or(text, Into::into);
    match LogFormat::detect(&text) {
        Some(LogFormat::JsonLines) => {
            has_json_events(truncate_to_bytes(&text, 25 * SNIFF_BYTES))
                || text.trim_start().lines().next().is_some_and(is_json_event)
        }
        known => known.is_some() || ShivizFile::parse(&text).is_some(),
    }
}

/// Whether a text could be a log in a custom format: several lines of plain text.
pub(crate) fn may_be_log(text: &str) -> bool {
    let is_plain = |c: char| !c.is_control() || c.is_whitespace() || c == '\x1b';
    let lines = text
        .lines()
        .filter(|line| !line.trim().is_empty())
        .take(2)
        .count();
    lines == 2
        && !text.trim_start().starts_with(['<', '{'])
        && truncate_to_bytes(text, SNIFF_BYTES).chars().all(is_plain)
        && !is_scenario(text)
}

impl LogViewerState {
    /// Applies a command. Returns a job for the matcher if one is needed.
    pub fn handle(&mut self, command: LogCommand) -> Option<MatchJob> {
        match command {
            LogCommand::Open(files) => return self.open_files(files, Corrections::default()),
            LogCommand::Restore(saved) => return self.restore(*saved),
            LogCommand::Close => *self = LogViewerState::default(),
            LogCommand::ShowExecution(n) => self.show_execution(n),
            LogCommand::Correct(part, rule) => self.correct(part, &rule),
            LogCommand::ResetReading => self.detect(),
            LogCommand::SetBandWord(word) => {
                self.band_word = Some(word);
                self.apply_band_word();
            }
            LogCommand::RegexForm { open } => {
                self.regex_form.is_open = open;
                if !open {
                    return None;
                }
                return self.regex_form.preview_job(&self.text);
            }
            LogCommand::SetEventRegex(text) => {
                self.regex_form.event_regex = text;
                return self.regex_form.preview_job(&self.text);
            }
            LogCommand::SetDelimiterRegex(text) => {
                self.regex_form.delimiter_regex = text;
                return self.regex_form.preview_job(&self.text);
            }
            LogCommand::Parse => return self.parse_with_form_regexes(),
            LogCommand::MatchResult(job, matches) => self.handle_matches(&job, matches),
            LogCommand::Stop => self.regex_form.fail("Parsing was stopped.".into()),
            LogCommand::CompareWith(other) => self.compare_with(other),
            LogCommand::GoToFirstDifference => self.select_first_difference(),
            LogCommand::Replay => {}
            LogCommand::OnCompared(command) => self.handle_view_command(*command, true),
            command => self.handle_view_command(command, false),
        }
        None
    }

    pub fn execution(&self) -> Option<&Execution> {
        self.log.executions.get(self.execution_index)
    }

    /// The upper or lower execution with its view.
    pub fn execution_and_view(&self, on_compared: bool) -> Option<(&Execution, &ExecutionView)> {
        let (execution_index, view) = if on_compared {
            let compared = self.compared.as_ref()?;
            (compared.execution_index, &compared.view)
        } else {
            (self.execution_index, &self.view)
        };
        Some((self.log.executions.get(execution_index)?, view))
    }

    /// Applies a view command. Both executions scroll together, but only one has a selection.
    fn handle_view_command(&mut self, command: LogCommand, on_compared: bool) {
        let applies_to_both = matches!(
            command,
            LogCommand::Zoom(..)
                | LogCommand::Pan(..)
                | LogCommand::Fit
                | LogCommand::SetClockLabels(_)
                | LogCommand::FoldGaps { .. }
                | LogCommand::Search(_)
                | LogCommand::SearchPattern(_)
        );
        let clears_other_selection = matches!(
            command,
            LogCommand::Select(_)
                | LogCommand::GoToEvent(_)
                | LogCommand::Step { .. }
                | LogCommand::NextHit { .. }
        );
        let views = [
            Some((self.execution_index, &mut self.view)),
            self.compared
                .as_mut()
                .map(|o| (o.execution_index, &mut o.view)),
        ];
        for (n, (execution_index, view)) in views.into_iter().flatten().enumerate() {
            let Some(execution) = self.log.executions.get(execution_index) else {
                continue;
            };
            if applies_to_both || (n == 1) == on_compared {
                view.handle(execution, command.clone());
            } else if clears_other_selection {
                view.handle(execution, LogCommand::Select(None));
            }
        }
    }

    fn compare_with(&mut self, other: Option<usize>) {
        self.compared = other.and_then(|execution_index| {
            let above = self.log.executions.get(self.execution_index)?;
            let below = self.log.executions.get(execution_index)?;
            let mut view = ExecutionView::new(below, &self.files, self.view.size);
            view.handle(
                below,
                LogCommand::FoldGaps {
                    folded: self.view.folds_gaps,
                },
            );
            view.handle(below, LogCommand::SetClockLabels(self.view.clock_labels));
            view.align_with(&mut self.view);
            Some(ComparedExecution {
                execution_index,
                view,
                first_difference: above.first_difference(below),
            })
        });
        self.select_first_difference();
    }

    /// Selects the first differing events.
    fn select_first_difference(&mut self) {
        let Some(ComparedExecution {
            execution_index,
            view,
            first_difference: Some([above, below]),
        }) = &mut self.compared
        else {
            return;
        };
        for (execution_index, view, event) in [
            (self.execution_index, &mut self.view, above),
            (*execution_index, view, below),
        ] {
            if let (Some(execution), Some(event)) =
                (self.log.executions.get(execution_index), event)
            {
                view.handle(execution, LogCommand::GoToEvent(*event));
            }
        }
    }

    pub fn resize(&mut self, on_compared: bool, size: (f32, f32)) {
        let (execution_index, view) = match &mut self.compared {
            Some(other) if on_compared => (other.execution_index, &mut other.view),
            _ => (self.execution_index, &mut self.view),
        };
        match self.log.executions.get(execution_index) {
            Some(execution) => view.resize(execution, size),
            None => view.size = size,
        }
    }

    pub fn scene(&self) -> Scene {
        self.execution_and_view(false)
            .map(|(execution, view)| view.scene(execution))
            .unwrap_or_default()
    }

    /// Whether only the lower execution can have a selection.
    pub fn inspects_compared(&self) -> bool {
        self.compared.is_some() && self.view.selected[0].is_none()
    }

    fn show_execution(&mut self, n: usize) {
        if let Some(execution) = self.log.executions.get(n) {
            self.execution_index = n;
            self.compared = None;
            self.view = ExecutionView::new(execution, &self.files, self.view.size);
        }
    }

    /// Concatenates files and opens them.
    fn open_files(
        &mut self,
        files: Vec<(String, String)>,
        corrections: Corrections,
    ) -> Option<MatchJob> {
        *self = LogViewerState {
            is_open: true,
            ..LogViewerState::default()
        };
        for (name, text) in files {
            let text = normalize_lines(&text);
            // Keep the colours if a ShiViz file's expression may match them. Their escape sequences
            // begin with the character 0x1b.
            let mut plain = strip_ansi_escapes(&text);
            if plain.is_some()
                && let Some(shiviz_file) = ShivizFile::parse(&text)
                && shiviz_file.parser.to_lowercase().contains("1b")
            {
                plain = None;
            }
            self.had_colours |= plain.is_some();
            let text = plain.map_or(text, Into::into);
            self.files.push((name, self.line_count + 1));
            self.text += &text;
            if !text.is_empty() && !text.ends_with('\n') {
                self.text.push('\n');
            }
            self.line_count += text.lines().count();
        }
        if let Some(shiviz_file) = ShivizFile::parse(&self.text) {
            self.regex_form.event_regex = shiviz_file.parser.to_string();
            self.regex_form.delimiter_regex = shiviz_file.delimiter.unwrap_or_default();
            self.regex_form.first_line = ShivizFile::LINE;
            return self.parse_with_form_regexes();
        }
        self.detect_with(corrections);
        None
    }

    fn apply_band_word(&mut self) {
        if let Some(word) = &self.band_word {
            self.log
                .executions
                .iter_mut()
                .for_each(|execution| execution.set_bands(word));
        }
    }

    fn set_log(&mut self, log: ParsedLog, reading: Option<Reading>, corrections: Corrections) {
        self.log = log;
        self.reading = reading;
        self.corrections = corrections;
        self.problem = None;
        self.correction_error = None;
        self.compared = None;
        self.regex_form.is_open = false;
        self.regex_form.is_matching = false;
        self.apply_band_word();
        self.view = ExecutionView::default();
        self.show_execution(if self.execution_index < self.log.executions.len() {
            self.execution_index
        } else {
            0
        });
    }

    /// Shows what the form's expressions have found. Without events, the previous reading stays.
    fn set_matched_log(&mut self, log: ParsedLog) {
        if log.has_events() {
            self.set_log(log, None, Corrections::default());
        } else {
            self.regex_form.fail(describe_empty_log(&log));
        }
    }

    /// Parses with the form's expressions, using a built-in parser if one is equivalent.
    fn parse_with_form_regexes(&mut self) -> Option<MatchJob> {
        let from = self.regex_form.log_start_offset(&self.text);
        let line = self.regex_form.first_line;
        self.regex_form.error = None;
        let parser = self.regex_form.event_regex.trim();
        let delimiter = self.regex_form.delimiter_regex.trim();
        if parser.is_empty() && delimiter.is_empty() && from == 0 {
            self.detect_with(self.corrections.clone());
            return None;
        }
        if delimiter.is_empty() {
            let detect = || LogFormat::detect_in_files(&self.text[from..], self.files.len());
            if let Some(format) = if parser.is_empty() {
                detect()
            } else {
                equivalent_format(parser)
            } {
                let log = read_with_format(&self.text[from..], line, format);
                if log.left_over.is_none() || parser.is_empty() {
                    self.set_matched_log(log);
                    return None;
                }
            }
        }
        let groups = if parser.is_empty() {
            Ok(Vec::new())
        } else {
            validated_group_names(parser)
        };
        match groups {
            Ok(groups) => {
                self.regex_form.is_matching = true;
                let text = self.text[from..].to_string();
                let parser = parser.to_string();
                Some(MatchJob {
                    text,
                    event_regex: parser,
                    delimiter_regex: delimiter.to_string(),
                    groups,
                    is_whole_log: true,
                })
            }
            Err(message) => {
                self.regex_form.is_open = true;
                self.regex_form.error = Some(to_sentence(&message));
                None
            }
        }
    }

    /// Handles the matches for the whole log or for the preview.
    fn handle_matches(&mut self, job: &MatchJob, matches: Result<Utf16Matches, String>) {
        let parse = |found: LogMatches| match LogFormat::detect(&job.text) {
            Some(format) if job.event_regex.is_empty() => {
                read_split_log(&job.text, self.regex_form.first_line, format, found.parts)
            }
            _ => read_matches(&job.text, self.regex_form.first_line, &found),
        };
        let log = matches.map(|matches| parse(matches.into_byte_matches(job)));
        if !job.is_whole_log {
            return self
                .regex_form
                .set_preview(log.map_err(|message| to_sentence(&message)));
        }
        self.regex_form.is_matching = false;
        match log {
            Ok(log) => self.set_matched_log(log),
            Err(message) => {
                self.regex_form.fail(to_sentence(&message));
                self.regex_form.is_open = true;
            }
        }
    }

    /// A line's file, if there are several, and its number in that file.
    pub fn locate_line(&self, line: usize) -> (Option<&str>, usize) {
        let file = self
            .files
            .partition_point(|(_, first)| *first <= line)
            .saturating_sub(1);
        match self.files.get(file) {
            Some((name, first)) if self.files.len() > 1 => (Some(name), line + 1 - first),
            _ => (None, line),
        }
    }

    pub fn describe_line(&self, line: usize) -> String {
        match self.locate_line(line) {
            (Some(name), number) => format!("{name}, line {number}"),
            (None, number) => format!("line {number}"),
        }
    }

    pub(crate) fn event_at_line(&self, line: usize) -> Option<u32> {
        self.execution()?
            .events
            .iter()
            .position(|event| event.line == line)
            .map(|n| n as u32)
    }
}

fn describe_empty_log(log: &ParsedLog) -> String {
    match log
        .executions
        .iter()
        .find_map(|execution| execution.impossible.first())
    {
        Some(warning) => format!("No events found. Line {}: {}.", warning.line, warning.what),
        None => "No events found.".into(),
    }
}

/// Whether a cut is inconsistent, and an explanation.
pub fn describe_cut(execution: &Execution, report: &LogCutReport) -> (bool, String) {
    if execution.clocks == ClockKind::Lamport {
        return (
            false,
            "Lamport clocks alone cannot show which messages cross the cut.".into(),
        );
    }
    let Some(&(from, to)) = report.backwards.first() else {
        if execution.clocks == ClockKind::Inferred {
            return (
                false,
                "No inferred message crosses the cut backwards, but one that is not logged may."
                    .into(),
            );
        }
        return (
            false,
            "✓ Consistent: no event inside the cut depends on one outside it.".into(),
        );
    };
    let describe_event = |n: u32| {
        let event = &execution.events[n as usize];
        format!(
            "“{}” at {}",
            event.text, execution.hosts[event.host as usize]
        )
    };
    let more = match report.backwards.len() - 1 {
        0 => String::new(),
        1 => " 1 more message crosses the cut backwards.".into(),
        n => format!(" {n} more messages cross the cut backwards."),
    };
    (
        true,
        format!(
            "✕ Not consistent: {} is inside the cut but depends on {}, which is outside.{more}",
            describe_event(to),
            describe_event(from)
        ),
    )
}

/// A message with a capital letter and a full stop.
pub fn to_sentence(message: &str) -> String {
    let mut chars = message.chars();
    let first = chars
        .next()
        .map(|c| c.to_uppercase().to_string())
        .unwrap_or_default();
    first + chars.as_str().trim_end_matches('.') + "."
}
