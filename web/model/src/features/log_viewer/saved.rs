//! An open log, as stored for a reload. The format is private to the page.

use super::{LogCommand, LogViewerState, MatchJob};
use crate::persistence::saved_file::{SAVED_TEXT_BYTES_MAX, parse_saved_object};
use lightcone_base::json::{InputError, JsonObject, list};
use lightcone_log_import::{Corrections, LinePart};

const FORMAT: &str = "lightcone-log/1";
const CORRECTION_KEYS: [(LinePart, &str); 3] = [
    (LinePart::Process, "process"),
    (LinePart::Time, "time"),
    (LinePart::Clock, "clock"),
];

#[derive(Debug, PartialEq)]
pub enum SavedLog {
    Log(Box<SavedLogContents>),
    /// Has the name of the first file.
    TooLong(String),
}

/// Everything needed to reopen a log.
#[derive(Clone, Debug, PartialEq)]
pub struct SavedLogContents {
    files: Vec<(String, String)>,
    event_regex: String,
    delimiter_regex: String,
    /// Whether the expression form was open.
    is_form_open: bool,
    execution_index: usize,
    /// Whether the log was read without the expressions, which are then only a draft.
    is_detected: bool,
    corrections: Corrections,
    band_word: Option<String>,
}

impl LogViewerState {
    /// The log and its expressions as JSON; `None` if no log is open. Omits the text unless there
    /// is `include_text`.
    pub(crate) fn to_saved_json(&self, include_text: bool) -> Option<String> {
        if !self.is_open {
            return None;
        }
        let fits = include_text && self.text.len() <= SAVED_TEXT_BYTES_MAX;
        let mut lines = self.text.split_inclusive('\n');
        let files = self.files.iter().enumerate().map(|(n, (name, first))| {
            let mut o = JsonObject::new();
            o.text("name", name);
            if fits {
                let count = self
                    .files
                    .get(n + 1)
                    .map_or(usize::MAX, |(_, next)| next - first);
                o.text("text", &lines.by_ref().take(count).collect::<String>());
            }
            o.end()
        });
        let mut o = JsonObject::new();
        o.text("format", FORMAT).raw("files", &list(files));
        o.text("parser", &self.regex_form.event_regex)
            .text("delimiter", &self.regex_form.delimiter_regex);
        for (part, key) in CORRECTION_KEYS {
            if let Some(rule) = self.corrections.get(part) {
                o.text(key, rule);
            }
        }
        o.bool("detected", self.reading.is_some());
        if let Some(word) = &self.band_word {
            o.text("band", word);
        }
        Some(
            o.bool("asks", self.regex_form.is_open)
                .int("shown", self.execution_index as u32)
                .end(),
        )
    }

    /// Reopens a log. It is parsed a second time only if the user had changed the expressions.
    pub(super) fn restore(&mut self, saved: SavedLogContents) -> Option<MatchJob> {
        let initial_job = self.open_files(saved.files, saved.corrections);
        if let Some(word) = saved.band_word {
            self.handle(LogCommand::SetBandWord(word));
        }
        let detected = (
            &self.regex_form.event_regex,
            &self.regex_form.delimiter_regex,
            self.regex_form.is_open,
        );
        let is_unused = saved.is_detected && !saved.is_form_open;
        let job = if is_unused
            || detected
                == (
                    &saved.event_regex,
                    &saved.delimiter_regex,
                    saved.is_form_open,
                ) {
            initial_job
        } else {
            self.regex_form.event_regex = saved.event_regex;
            self.regex_form.delimiter_regex = saved.delimiter_regex;
            self.regex_form.is_open |= saved.is_form_open;
            if saved.is_form_open {
                self.regex_form.preview_job(&self.text)
            } else {
                self.parse_with_form_regexes()
            }
        };
        self.show_execution(saved.execution_index);
        job
    }
}

impl SavedLog {
    pub fn parse(text: &str) -> Result<SavedLog, InputError> {
        let mut o = parse_saved_object(text, FORMAT)?;
        let mut files = Vec::new();
        for file in o.need("files")?.list()? {
            let mut file = file.object()?;
            let name = file.need("name")?.string()?;
            let Some(text) = file.take("text") else {
                return Ok(SavedLog::TooLong(name));
            };
            files.push((name, text.string()?));
        }
        let parser = o.need("parser")?.string()?;
        let delimiter = o.need("delimiter")?.string()?;
        let is_form_open = o.need("asks")?.bool()?;
        let execution_index = o.need("shown")?.int(0, u64::from(u32::MAX))? as usize;
        let is_detected = o
            .take("detected")
            .map(|value| value.bool())
            .transpose()?
            .unwrap_or(false);
        let mut optional = |key| o.take(key).map(|value| value.string()).transpose();
        let mut corrections = Corrections::default();
        for (part, key) in CORRECTION_KEYS {
            corrections.set(part, optional(key)?.as_deref());
        }
        Ok(SavedLog::Log(Box::new(SavedLogContents {
            is_detected,
            corrections,
            band_word: optional("band")?,
            files,
            event_regex: parser,
            delimiter_regex: delimiter,
            is_form_open,
            execution_index,
        })))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reopened(viewer: &LogViewerState) -> LogViewerState {
        let saved = SavedLog::parse(&viewer.to_saved_json(true).expect("a log is open"))
            .expect("saved text parses");
        let SavedLog::Log(log) = saved else {
            panic!("it is short")
        };
        let mut restored = LogViewerState::default();
        restored.handle(LogCommand::Restore(log));
        restored
    }

    #[test]
    fn a_log_is_restored_with_its_files_regex_and_current_execution() {
        let mut viewer = LogViewerState::default();
        assert_eq!(viewer.to_saved_json(true), None);
        let two = "== one\na {\"a\":1}\nö\n== two\na {\"a\":1}\nother\na {\"a\":2}\nmore\n";
        let files = [("a.log", two), ("b.log", "b {\"b\":1}\n“c”")]
            .map(|(name, text)| (name.into(), text.into()));
        viewer.handle(LogCommand::Open(files.to_vec()));
        let restored = reopened(&viewer);
        let events = |viewer: &LogViewerState| {
            viewer
                .log
                .executions
                .iter()
                .map(|e| format!("{e:?}"))
                .collect::<Vec<_>>()
        };
        assert_eq!(
            (&restored.files, &restored.text, events(&restored)),
            (&viewer.files, &viewer.text, events(&viewer))
        );
        assert!(
            restored.is_open
                && restored.regex_form.is_open == viewer.regex_form.is_open
                && restored.regex_form.event_regex == viewer.regex_form.event_regex
        );
        viewer.handle(LogCommand::ShowExecution(viewer.log.executions.len() - 1));
        assert_eq!(reopened(&viewer).execution_index, viewer.execution_index);
    }

    #[test]
    fn corrections_of_a_log_without_clocks_are_restored() {
        let mut viewer = LogViewerState::default();
        let text = "S1 shard=a view 1\nS2 shard=b view 1\nS1 shard=b view 2\n";
        viewer.handle(LogCommand::Open(vec![("kv.log".into(), text.into())]));
        viewer.handle(LogCommand::SetBandWord("view".into()));
        viewer.handle(LogCommand::Correct(LinePart::Process, "shard".into()));
        let restored = reopened(&viewer);
        let execution = restored.execution().expect("it has events");
        assert_eq!(
            (execution.hosts.join(" "), execution.bands.len()),
            ("shard a shard b".into(), 3)
        );
    }

    #[test]
    fn only_the_name_of_an_oversized_log_is_saved() {
        let mut viewer = LogViewerState::default();
        viewer.handle(LogCommand::Open(vec![(
            "long.log".into(),
            "a {\"a\":1}\nx\n".into(),
        )]));
        // Only the length matters here, and parsing that much would take seconds.
        viewer.text.push_str(&"x".repeat(SAVED_TEXT_BYTES_MAX));
        let saved = viewer.to_saved_json(true).expect("a log is open");
        assert!(saved.len() < 300);
        assert_eq!(
            SavedLog::parse(&saved),
            Ok(SavedLog::TooLong("long.log".into()))
        );
        for end in 0..saved.len() {
            assert!(SavedLog::parse(&saved[..end]).is_err());
        }
    }
}
