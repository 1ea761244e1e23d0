//! Messages for people: failures, warnings and progress on standard error, and text that is safe to
//! show.

use anstyle::{AnsiColor, Style};
use lightcone_base::format::shorten;
use std::fmt::Display;
use std::io::{IsTerminal, Write};
use std::path::Path;
use std::process::ExitCode;

pub(crate) const BOLD: Style = Style::new().bold();
pub(crate) const FAINT: Style = Style::new().dimmed();
pub(crate) const SUCCESS_STYLE: Style = AnsiColor::Green.on_default();
pub(crate) const ERROR_STYLE: Style = AnsiColor::Red.on_default().bold();

/// A word counts as a misspelling of another if more than this share of its letters needs no edit.
const SIMILARITY_MIN: f64 = 0.6;

/// Why a command did not succeed.
#[derive(Debug)]
pub(crate) enum Failure {
    /// A rule was violated, and the command has already reported it: status 1.
    Violated,
    /// The input is unusable: status 2.
    Input(String),
    /// An argument is missing, or the input unusable: status 2. The second text lists the choices.
    WithChoices(String, String),
    /// A signal stopped the command: status 128 plus its number, as in shells.
    Interrupted(u8),
}

impl Failure {
    /// Prints the message, if there is one, and returns the exit status.
    pub(crate) fn report(self) -> ExitCode {
        match self {
            Failure::Violated => return ExitCode::from(1),
            Failure::Interrupted(signal) => return ExitCode::from(128 + signal),
            Failure::Input(problem) => warn(problem),
            Failure::WithChoices(problem, choices) => {
                warn(problem);
                write_stderr(&format!("\n{choices}"));
            }
        }
        ExitCode::from(2)
    }
}

/// An unusable input.
pub(crate) fn input_error(message: impl Into<String>) -> Failure {
    Failure::Input(message.into())
}

/// A problem with a file.
pub(crate) fn file_error(path: &Path, message: impl Display) -> Failure {
    input_error(format!("{}: {message}", path.display()))
}

/// Returns an input error with a formatted message.
macro_rules! bail {
    ($($message:tt)+) => {
        return Err($crate::terminal::Failure::Input(format!($($message)+)))
    };
}
pub(crate) use bail;

/// Turns an error into an input error that starts with the file or option at fault.
pub(crate) trait Context<T>: Sized {
    fn context(self, subject: impl Display) -> Result<T, Failure>;

    fn in_file(self, path: &Path) -> Result<T, Failure> {
        self.context(path.display())
    }
}

impl<T, E: Display> Context<T> for Result<T, E> {
    fn context(self, subject: impl Display) -> Result<T, Failure> {
        self.map_err(|error| input_error(format!("{subject}: {error}")))
    }
}

/// "; did you mean …?" if one of `known` is close to `word`, otherwise empty.
pub(crate) fn did_you_mean<'a>(word: &str, known: impl IntoIterator<Item = &'a str>) -> String {
    let scored = known.into_iter().map(|candidate| {
        (
            strsim::normalized_damerau_levenshtein(&word.to_lowercase(), candidate),
            candidate,
        )
    });
    let best = scored
        .filter(|(score, _)| *score > SIMILARITY_MIN)
        .max_by(|a, b| a.0.total_cmp(&b.0));
    best.map_or(String::new(), |(_, candidate)| {
        format!("; did you mean {candidate}?")
    })
}

pub(crate) fn unknown_name(noun: &str, name: &str, known: &[&str]) -> String {
    let hint = did_you_mean(name, known.iter().copied());
    format!(
        "there is no {noun} {name:?}; expected one of {}{hint}",
        known.join(", ")
    )
}

/// Spells out control characters and bidirectional overrides, so that text from a file cannot
/// control the terminal.
pub(crate) fn escape_controls(text: &str) -> String {
    let mut safe = String::with_capacity(text.len());
    for c in text.chars() {
        if c.is_control() || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}') {
            safe.extend(c.escape_default());
        } else {
            safe.push(c);
        }
    }
    safe
}

/// Quotes a word so that it can be pasted into a shell.
pub(crate) fn shell_quote(word: &str) -> String {
    let is_plain = word
        .chars()
        .all(|c| c.is_alphanumeric() || "/._-+:".contains(c));
    if is_plain {
        word.into()
    } else {
        format!("'{}'", escape_controls(word).replace('\'', r"'\''"))
    }
}

/// The number of columns at which text is wrapped.
pub(crate) fn width() -> usize {
    terminal_size::terminal_size().map_or(120, |(columns, _)| usize::from(columns.0))
}

/// Writes to standard error. Unlike `eprint!`, it does not panic on a closed pipe.
pub(crate) fn write_stderr(text: &str) {
    let _ = anstream::stderr().write_all(text.as_bytes());
}

/// Prints one line on standard error.
pub(crate) fn print_message(line: impl Display) {
    write_stderr(&(escape_controls(&line.to_string()) + "\n"));
}

/// Prints one line on standard error, after the program's name.
pub(crate) fn warn(line: impl Display) {
    print_message(format_args!("lightcone: {line}"));
}

/// Replaces the progress line, if standard error is a terminal. An empty text erases it.
pub(crate) fn show_progress(text: &str) {
    if std::io::stderr().is_terminal() {
        write_stderr(&format!("\r{text:50}\r"));
    }
}

/// Shows how much of a task is done, as a bar with a label.
pub(crate) fn show_progress_bar(done: usize, total: usize, label: &str) {
    const BAR_COLUMNS: usize = 20;
    const LABEL_CHARS_MAX: usize = 26;
    let filled = "#".repeat(BAR_COLUMNS * done.min(total) / total.max(1));
    show_progress(&format!(
        "[{filled:BAR_COLUMNS$}] {}",
        shorten(&escape_controls(label), LABEL_CHARS_MAX)
    ));
}
