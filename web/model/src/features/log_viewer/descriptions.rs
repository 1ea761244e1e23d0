//! A log in words: its verdict, its notes and the list of its events.

use super::{LogViewerState, to_sentence};
use lightcone_base::format::pluralize;
use lightcone_consistency::Verdict;
use lightcone_log_import::ClockKind;
use std::ops::Range;

impl LogViewerState {
    /// The verdict on the clocks, with its words.
    pub fn headline(&self) -> (Verdict, String) {
        let Some(execution) = self.execution() else {
            return (Verdict::Unknown, "Not checked".into());
        };
        let has_vectors = execution.clocks == ClockKind::Vector || execution.has_version_vectors();
        match execution.impossible.len() as u64 {
            0 if !has_vectors => (Verdict::Unknown, "No vector clocks to check".into()),
            0 if !self.doubts().is_empty() => {
                (Verdict::Unknown, "No clock error in this reading".into())
            }
            0 if execution.gaps.is_empty() => (Verdict::Yes, "The clocks are consistent".into()),
            0 => (Verdict::Unknown, "Some events are missing".into()),
            count if has_vectors => (Verdict::No, pluralize(count, "clock error", "clock errors")),
            count => (
                Verdict::No,
                pluralize(count, "error in the log", "errors in the log"),
            ),
        }
    }

    /// Sentences about the source of the order, and about text that was skipped.
    pub(crate) fn notes(&self) -> Vec<String> {
        let Some(execution) = self.execution() else {
            return Vec::new();
        };
        let ordering_note = match execution.clocks {
            ClockKind::Vector => None,
            ClockKind::Messages if execution.has_version_vectors() => Some(
                "These clocks count only writes. An arrow leads from each write to where it is \
                 applied.",
            ),
            ClockKind::Messages => Some(
                "This log has no vector clocks, so only its messages order the events of \
                 different processes. Events shown as concurrent may be linked by messages that \
                 it does not identify.",
            ),
            ClockKind::Lamport => Some(
                "This log has only Lamport clocks, so there are no arrows. Across processes, \
                 these clocks show only that an event did not happen before one with a smaller \
                 clock. Log vector clocks or message ids to see more.",
            ),
            ClockKind::Inferred => Some(
                "This log has no clocks, so the order across lanes is not causal. Arrows are \
                 inferred from words such as “sends … to” and “received … from”, if sends and \
                 receives pair up exactly.",
            ),
        };
        let unused = self.log.left_over.map(|(line, count)| {
            let lines = pluralize(count as u64, "line is", "lines are");
            format!(
                "{lines} not part of any event, starting at {}",
                self.describe_line(line)
            )
        });
        let colours = self
            .had_colours
            .then(|| "skipped terminal colour codes".into());
        let notes = [
            ordering_note.map(String::from),
            execution.missing_arrows_warning(),
            self.log.prefix_warning(),
            self.log.ignored_clocks_warning(),
            colours,
            unused,
        ];
        notes
            .iter()
            .flatten()
            .map(|note| to_sentence(note))
            .collect()
    }

    /// The headings and rows of the events at these positions.
    pub(crate) fn event_rows(
        &self,
        positions: Range<usize>,
    ) -> (&'static [&'static str], Vec<Vec<String>>) {
        let Some(execution) = self.execution() else {
            return (&[], Vec::new());
        };
        let row = |n: &u32| {
            let event = &execution.events[*n as usize];
            vec![
                execution.hosts[event.host as usize].clone(),
                event.text.to_string(),
                self.locate_line(event.line).1.to_string(),
            ]
        };
        (
            &["Process", "Event", "Line"],
            self.view.order[positions].iter().map(row).collect(),
        )
    }
}
