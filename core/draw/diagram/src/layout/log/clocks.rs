//! The clocks beside a log's events, and the events whose clocks are wrong.

use super::LogGeometry;
use crate::layout::painter::clock::Clock;
use crate::select::drawing::explain_vectors;
use crate::select::drawing::mark_changes;
use lightcone_base::format::{capitalised, pluralize};
use lightcone_execution::{ClockKind, Execution};
use lightcone_spec::ClockLabels;
use std::collections::BTreeMap;

const CLOCK_FONT: f32 = 14.0;
/// Longer vectors are shown only on request, and the note does not name all their entries.
const ENTRIES_MAX: usize = 8;
/// The note explains this many wrong clocks. Later ones often follow from them.
const EXPLAINED_MAX: usize = 2;

/// The clocks that are shown.
#[derive(Clone, Debug, Default)]
pub(super) struct ShownClocks {
    /// Each event's Lamport clock. Empty if they are not shown.
    lamport: Vec<u64>,
    has_vectors: bool,
    /// Whether the vectors count only writes, so that they are in the events' fields.
    are_versions: bool,
}

fn has_logged_vectors(execution: &Execution) -> bool {
    execution.clocks == ClockKind::Vector || execution.has_version_vectors()
}

/// The events with an impossible clock, each with its position in [`Execution::impossible`].
pub(super) fn wrong_clocks(execution: &Execution) -> BTreeMap<u32, usize> {
    if execution.impossible.is_empty() || !LogGeometry::can_show(execution, ClockLabels::Own) {
        return BTreeMap::new();
    }
    // A JSON array may have all events on one line, which then identifies none.
    let mut by_line: BTreeMap<usize, Option<u32>> = BTreeMap::new();
    for (n, event) in (0..).zip(&execution.events) {
        by_line
            .entry(event.line)
            .and_modify(|only| *only = None)
            .or_insert(Some(n));
    }
    let mut wrong = BTreeMap::new();
    for (position, warning) in execution.impossible.iter().enumerate() {
        if let Some(&Some(event)) = by_line.get(&warning.line) {
            wrong.entry(event).or_insert(position);
        }
    }
    wrong
}

impl LogGeometry {
    /// Whether a log has these clocks, or messages from which they can be computed.
    pub fn can_show(execution: &Execution, labels: ClockLabels) -> bool {
        match labels {
            ClockLabels::None => true,
            ClockLabels::Own => has_logged_vectors(execution) || !execution.lamport.is_empty(),
            ClockLabels::Lamport => {
                execution.clocks != ClockKind::Inferred || !execution.lamport.is_empty()
            }
            ClockLabels::Vector | ClockLabels::Both => {
                matches!(execution.clocks, ClockKind::Vector | ClockKind::Messages)
            }
        }
    }

    /// Chooses the clocks beside the events. The default is the logged clocks, unless they are
    /// long.
    pub fn set_labels(&mut self, execution: &Execution, labels: Option<ClockLabels>) {
        let has_lamport = !execution.lamport.is_empty();
        let has_vectors = has_logged_vectors(execution);
        let (shows_lamport, shows_vectors) =
            match labels.filter(|labels| Self::can_show(execution, *labels)) {
                None => (
                    has_lamport && !has_vectors,
                    has_vectors && execution.hosts.len() <= ENTRIES_MAX,
                ),
                Some(ClockLabels::Own) => (has_lamport, has_vectors),
                Some(ClockLabels::None) => (false, false),
                Some(ClockLabels::Lamport) => (true, false),
                Some(ClockLabels::Vector) => (false, true),
                Some(ClockLabels::Both) => (true, true),
            };
        let lamport = if shows_lamport {
            self.lamport_clocks(execution)
        } else {
            Vec::new()
        };
        self.clocks = ShownClocks {
            lamport,
            has_vectors: shows_vectors && !execution.hosts.is_empty(),
            are_versions: execution.has_version_vectors(),
        };
    }

    /// Sets the name and first line of each file of the log, so that a wrong clock names the line
    /// in its own file.
    pub fn set_files(&mut self, files: &[(String, usize)]) {
        self.files = files.to_vec();
    }

    fn lamport_clocks(&self, execution: &Execution) -> Vec<u64> {
        if !execution.lamport.is_empty() {
            return execution.lamport.clone();
        }
        let mut clocks = vec![0; self.placed.len()];
        for &n in &self.by_step {
            let causes = self
                .message_sources(n)
                .iter()
                .map(|(send, _)| *send)
                .chain(self.slots[n as usize].previous);
            clocks[n as usize] = causes
                .map(|cause| clocks[cause as usize])
                .max()
                .unwrap_or(0)
                + 1;
        }
        clocks
    }

    pub(super) fn clock(&self, execution: &Execution, n: u32) -> Option<Clock> {
        let mut runs = Vec::new();
        if let Some(after) = self.vector(execution, n) {
            let before = match self.slots[n as usize].previous {
                Some(previous) => self
                    .vector(execution, previous)
                    .unwrap_or_else(|| after.clone()),
                None => vec![0; after.len()],
            };
            runs = mark_changes(&before, &after, ",");
        }
        if let Some(lamport) = self
            .clocks
            .lamport
            .get(n as usize)
            .filter(|clock| **clock > 0)
        {
            match runs.first_mut() {
                Some((text, _)) => *text = format!("{lamport} {text}"),
                None => runs.push((lamport.to_string(), true)),
            }
        }
        let is_wrong = self.wrong.contains_key(&n);
        (!runs.is_empty()).then(|| Clock {
            runs,
            size: CLOCK_FONT,
            is_wrong,
            ..Clock::default()
        })
    }

    fn vector(&self, execution: &Execution, n: u32) -> Option<Vec<u64>> {
        if !self.clocks.has_vectors {
            return None;
        }
        // The lanes have the order of a logged list, so a vector reads as it does in the log.
        let hosts = 0..execution.hosts.len() as u32;
        let event = &execution.events[n as usize];
        if !self.clocks.are_versions {
            return Some(hosts.map(|host| event.entry(host)).collect());
        }
        let (_, text) = event.fields.iter().find(|(name, _)| name == "clock")?;
        let mut entries = text.trim_matches(['(', ')']).split(',');
        hosts.map(|_| entries.next()?.trim().parse().ok()).collect()
    }

    /// Such as "line 7", or "line 7 of b.log" if there are several files.
    pub(super) fn locate(&self, line: usize) -> String {
        if self.files.len() > 1
            && let Some((path, first)) = self.files.iter().rfind(|(_, first)| *first <= line)
        {
            let name = path.rsplit(['/', '\\']).next().unwrap_or(path);
            return format!("line {} of {name}", line + 1 - first);
        }
        format!("line {line}")
    }

    /// Says how to read the clocks, and which of them the log does not have.
    pub(super) fn explain_clocks(&self, execution: &Execution) -> Vec<String> {
        let mut remarks = Vec::new();
        if !self.clocks.lamport.is_empty() {
            let source = if execution.lamport.is_empty() {
                "computed from the arrows"
            } else {
                "as logged"
            };
            remarks.push(format!("Lamport clocks {source}."));
        }
        if !self.clocks.has_vectors {
            return remarks;
        }
        if execution.clocks != ClockKind::Vector && !self.clocks.are_versions {
            remarks.push("Vector clocks computed from the arrows.".into());
        }
        remarks.push(explain_vectors(&execution.hosts, ENTRIES_MAX));
        remarks
    }

    /// Says what is wrong with the clocks of some events.
    pub(super) fn explain_wrong_clocks(
        &self,
        execution: &Execution,
        events: &[u32],
    ) -> Vec<String> {
        let mut warnings = events
            .iter()
            .filter_map(|n| Some(&execution.impossible[*self.wrong.get(n)?]));
        let explained = warnings.by_ref().take(EXPLAINED_MAX);
        let mut remarks = Vec::from_iter(explained.map(|warning| {
            format!(
                "{}: {}.",
                capitalised(&self.locate(warning.line)),
                warning.what
            )
        }));
        let more = warnings.count() as u64;
        if more > 0 {
            remarks.push(format!(
                "{} wrong.",
                pluralize(more, "more clock is", "more clocks are")
            ));
        }
        remarks
    }
}
