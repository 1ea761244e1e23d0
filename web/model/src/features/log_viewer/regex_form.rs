//! State of the regular expression form and its preview.

use super::MatchJob;
use lightcone_log_import::{EVENT_FIRST, GOVECTOR, ONE_LINE, ParsedLog, validated_group_names};

/// Bytes at the start of the log that the preview parses.
const PREVIEW_BYTES: usize = 20_000;

/// Matches a host and clock after any prefix, such as a time or log level.
const CLOCK_AFTER_PREFIX: &str =
    r"^(?<before>.*?)(?<host>[\w.:-]+)\W{1,3}(?<clock>\{.*?\}) *(?<event>.*)$";

/// Common formats: name, expression and example.
pub const COMMON_FORMATS: [(&str, &str, &str); 6] = [
    ("Clock, then event", GOVECTOR, "P1 {\"P1\":1}\nstarted"),
    ("Event, then clock", EVENT_FIRST, "started\nP1 {\"P1\":1}"),
    ("One line", ONE_LINE, "P1 {\"P1\":1} started"),
    (
        "Clock in the middle",
        CLOCK_AFTER_PREFIX,
        "12:00 INFO [P1] {\"P1\":1} started",
    ),
    (
        "Messages with ids",
        r"^(?<host>\S+) (?<event>(?:sent (?<send>\S+)|got (?<receive>\S+)|).*)$",
        "P1 sent m1 to P2",
    ),
    (
        "No clocks",
        r"^(?<time>\S+) (?<host>\S+) (?<event>.*)$",
        "12:00:01 P1 sends a vote to P2",
    ),
];

#[derive(Default)]
pub struct RegexFormState {
    pub is_open: bool,
    /// The expression that matches events.
    pub event_regex: String,
    /// The expression that separates executions.
    pub delimiter_regex: String,
    /// The preview: the first lines, parsed.
    pub preview: Option<Result<ParsedLog, String>>,
    /// Whether the matcher is running on the whole log.
    pub is_matching: bool,
    pub error: Option<String>,
    /// First line of the log, after any header with expressions.
    pub first_line: usize,
}

impl RegexFormState {
    /// Byte offset of the log's first line.
    pub(super) fn log_start_offset(&mut self, text: &str) -> usize {
        self.first_line = self.first_line.max(1);
        text.split_inclusive('\n')
            .take(self.first_line - 1)
            .map(str::len)
            .sum()
    }

    /// The matcher job for the preview, if the expression is usable.
    pub(super) fn preview_job(&mut self, text: &str) -> Option<MatchJob> {
        let text = &text[self.log_start_offset(text)..];
        let end = text.floor_char_boundary(PREVIEW_BYTES);
        let end = if end < text.len() {
            text[..end].rfind('\n').map_or(end, |at| at + 1)
        } else {
            end
        };
        self.preview = None;
        self.error = None;
        let parser = self.event_regex.trim().to_string();
        if parser.is_empty() {
            return None;
        }
        match validated_group_names(&parser) {
            Ok(groups) => {
                let delimiter = self.delimiter_regex.trim().to_string();
                Some(MatchJob {
                    text: text[..end].to_string(),
                    event_regex: parser,
                    delimiter_regex: delimiter,
                    groups,
                    is_whole_log: false,
                })
            }
            Err(error) => {
                self.preview = Some(Err(error));
                None
            }
        }
    }

    pub(super) fn set_preview(&mut self, log: Result<ParsedLog, String>) {
        self.preview = Some(log);
    }

    /// Ends the work and shows the reason.
    pub(super) fn fail(&mut self, reason: String) {
        self.is_matching = false;
        self.error = Some(reason);
        self.is_open = true;
    }
}
