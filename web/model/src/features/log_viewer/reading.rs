//! Reads a log without an expression, and applies the user's corrections.

use super::{LogViewerState, describe_empty_log, to_sentence};
use lightcone_base::format::{pluralize, with_thousands};
use lightcone_log_import::{
    Corrections, ImportedLog, LinePart, ParsedLog, ProcessChoice, Reading, describe_unknown_log,
    import_log, suggested_expression,
};

/// More would not fit above the diagram. The Reading view reaches the others.
const OTHER_READINGS_MAX: usize = 3;

impl LogViewerState {
    pub(super) fn detect(&mut self) {
        match import_log(&self.text, &self.files, &Corrections::default()) {
            Some(imported) if imported.log.has_events() => {
                self.set_imported(imported, Corrections::default())
            }
            empty => {
                let problem = empty.map_or_else(
                    || to_sentence(&describe_unknown_log(&self.text)),
                    |empty| describe_empty_log(&empty.log),
                );
                self.set_log(
                    ParsedLog::default(),
                    Some(Reading::of_unknown(&self.text)),
                    Corrections::default(),
                );
                self.regex_form.event_regex = suggested_expression(&self.text).unwrap_or_default();
                self.problem = Some(problem);
            }
        }
    }

    /// Drops the corrections if they find no event.
    pub(super) fn detect_with(&mut self, corrections: Corrections) {
        if corrections == Corrections::default() || !self.try_corrections(corrections) {
            self.detect();
        }
    }

    pub(super) fn correct(&mut self, part: LinePart, rule: &str) {
        let mut corrections = self.corrections.clone();
        corrections.set(part, Some(rule));
        if !self.try_corrections(corrections) {
            let part = part.name().to_lowercase();
            self.correction_error = Some(format!(
                "No event was found with that {part}, so nothing has changed."
            ));
        }
    }

    /// Changes nothing and returns false if they find no event.
    fn try_corrections(&mut self, corrections: Corrections) -> bool {
        let imported = import_log(&self.text, &self.files, &corrections)
            .filter(|imported| imported.log.has_events());
        imported
            .map(|imported| self.set_imported(imported, corrections))
            .is_some()
    }

    fn set_imported(&mut self, imported: ImportedLog, corrections: Corrections) {
        self.regex_form.event_regex = imported.format.expression().unwrap_or_default().to_string();
        self.regex_form.delimiter_regex.clear();
        self.set_log(imported.log, Some(imported.reading), corrections);
    }

    /// Whether the user has changed the reading. A ShiViz file's expression is its own.
    pub fn can_reset_reading(&self) -> bool {
        self.corrections != Corrections::default()
            || (self.reading.is_none() && self.regex_form.first_line <= 1)
    }

    /// Such as "18 of 20 lines used".
    pub fn describe_lines_used(&self) -> Option<String> {
        let reading = self.reading.as_ref()?;
        Some(format!(
            "{} of {} used",
            with_thousands(reading.lines_used as u64),
            pluralize(reading.lines_total as u64, "line", "lines")
        ))
    }

    /// Sentences about what may be wrong with the reading.
    pub fn doubts(&self) -> Vec<String> {
        let doubts = self.reading.iter().flat_map(|reading| &reading.doubts);
        self.problem
            .iter()
            .cloned()
            .chain(doubts.map(|doubt| to_sentence(doubt)))
            .collect()
    }

    /// The doubts that an exported figure carries.
    pub(crate) fn figure_doubts(&self) -> Vec<String> {
        self.reading
            .iter()
            .flat_map(|reading| reading.figure_notes())
            .collect()
    }

    /// The best other rules for the process.
    pub fn other_readings(&self) -> impl Iterator<Item = &ProcessChoice> {
        let is_other = |choice: &&ProcessChoice| {
            choice.is_likely && self.log.process_rule.as_ref() != Some(&choice.rule)
        };
        let lanes = self
            .execution()
            .map(|execution| execution.hosts.join(", "))
            .unwrap_or_default();
        self.log
            .process_choices
            .iter()
            .filter(is_other)
            .filter(move |choice| choice.examples != lanes)
            .take(OTHER_READINGS_MAX)
    }
}
