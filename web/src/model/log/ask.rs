//! The form for expressions: what was typed, and what that finds in the first lines.

use super::Asked;
use lightcone_core::imports::{EVENT_FIRST, GOVECTOR, Log, ONE_LINE, groups_of};

/// So many bytes at the beginning of a log are tried at once.
const TRIAL_BYTES: usize = 20_000;

/// A host and its clock somewhere in a line, behind a time, a level or whatever else.
const IN_THE_MIDST: &str = r"^(?<before>.*?)(?<host>[\w.:-]+)\W{1,3}(?<clock>\{.*?\}) *(?<event>.*)$";

/// Expressions that fit many logs, with what such a log looks like.
pub(crate) const USUAL: [(&str, &str, &str); 5] = [
    ("Clock, then event", GOVECTOR, "P1 {\"P1\":1}\nstarted"),
    ("Event, then clock", EVENT_FIRST, "started\nP1 {\"P1\":1}"),
    ("One line", ONE_LINE, "P1 {\"P1\":1} started"),
    ("Clock in the midst", IN_THE_MIDST, "12:00 INFO [P1] {\"P1\":1} started"),
    ("Messages with ids", r"^(?<host>\S+) (?<event>(?:sent (?<send>\S+)|got (?<receive>\S+)|).*)$", "P1 sent m1 to P2"),
];

/// The form.
#[derive(Default)]
pub(crate) struct Ask {
    /// Whether it is open.
    pub open: bool,
    /// The expression.
    pub parser: String,
    /// What parts executions.
    pub delimiter: String,
    /// What the first lines are with it.
    pub trial: Option<Result<Log, String>>,
    /// Whether an expression goes through the whole log.
    pub working: bool,
    /// What is wrong.
    pub trouble: Option<String>,
    /// The line in which the log begins, where an expression stands before it.
    pub line: usize,
}

impl Ask {
    /// Where the log begins, in bytes.
    pub(super) fn start(&mut self, text: &str) -> usize {
        self.line = self.line.max(1);
        text.split_inclusive('\n').take(self.line - 1).map(str::len).sum()
    }

    /// What is to be found in the first lines, where what was typed is an expression for logs.
    pub(super) fn trial(&mut self, text: &str) -> Option<Asked> {
        let text = &text[self.start(text)..];
        let end = (0..=TRIAL_BYTES.min(text.len())).rev().find(|at| text.is_char_boundary(*at)).unwrap_or(0);
        let end = if end < text.len() { text[..end].rfind('\n').map_or(end, |at| at + 1) } else { end };
        (self.trial, self.trouble) = (None, None);
        let parser = self.parser.trim().to_string();
        if parser.is_empty() {
            return None;
        }
        match groups_of(&parser) {
            Ok(groups) => {
                let delimiter = self.delimiter.trim().to_string();
                Some(Asked { text: text[..end].to_string(), parser, delimiter, groups, whole: false })
            }
            Err(what) => {
                self.trial = Some(Err(what));
                None
            }
        }
    }

    /// Takes in what came of that.
    pub(super) fn tried(&mut self, log: Result<Log, String>) {
        self.trial = Some(log);
    }

    /// Nothing goes on any more, and why.
    pub(super) fn stop(&mut self, why: String) {
        (self.working, self.trouble, self.open) = (false, Some(why), true);
    }
}
