//! A history on screen: the visible part, the list of operations and the verdict in short.

use super::{ConsistencyResult, HistoryCheckState};
use crate::features::imported::MORE_LANES;
use crate::features::log_viewer::to_sentence;
use lightcone_base::format::capitalised;
use lightcone_consistency::{
    Consistency, KNOSSOS_DIFFERENCES, Model, Verdict, format_verdict, operation_label,
};
use lightcone_diagram::HistoryViewport;
use lightcone_diagram::scene::{Point, Scene};
use std::ops::Range;

/// Where an operation is scrolled to, as a fraction of the canvas. What precedes it matters more
/// than what follows.
const SCROLL_TARGET_FRACTION: f32 = 0.6;
/// The part of the canvas, from the left and from the top, that names and times may cover.
const COVERED_FRACTION: f32 = 0.2;

impl HistoryCheckState {
    fn viewport(&self) -> HistoryViewport {
        HistoryViewport {
            scroll: self.scroll,
            size: self.size,
            chosen: self.selected,
        }
    }

    pub(crate) fn scene(&self) -> Scene {
        let mut scene = self.geometry.lay_out(&self.viewport());
        if self.has_hidden_lanes() {
            scene.footer.note.remarks.push(MORE_LANES.into());
        }
        scene
    }

    pub fn operation_at(&self, at: Point) -> Option<usize> {
        self.geometry.operation_at(&self.viewport(), at)
    }

    pub fn has_hidden_lanes(&self) -> bool {
        self.geometry.extent(self.size.0).1 > self.size.1 + 1.0
    }

    pub(crate) fn pan(&mut self, right: f32, down: f32) {
        let (width, height) = self.geometry.extent(self.size.0);
        self.scroll.0 = (self.scroll.0 + right).min(width - self.size.0).max(0.0);
        self.scroll.1 = (self.scroll.1 + down).min(height - self.size.1).max(0.0);
    }

    /// Takes the canvas's size, and scrolls to the target unless it is visible.
    pub(crate) fn fit(&mut self, size: (f32, f32)) {
        self.size = size;
        let (width, height) = size;
        let target = self.scroll_target.take();
        match target.and_then(|operation| self.geometry.place(&self.viewport(), operation)) {
            Some(bar) => self.pan(
                scroll_distance(bar.x, bar.w, width),
                scroll_distance(bar.y, bar.h, height),
            ),
            // Panning by nothing still keeps the scroll position within the new size.
            None => self.pan(0.0, 0.0),
        }
    }

    /// The verdict on the whole history at one level, with its words.
    pub fn headline(&self, consistency: Consistency) -> (Verdict, String) {
        let has_subject = !self.history.operations.is_empty() || self.model.is_workload();
        let result = if has_subject {
            self.result_for(consistency)
        } else {
            None
        };
        match result {
            Some(ConsistencyResult::Parts(parts)) if let Some(worst) = parts.first() => {
                (worst.verdict, capitalised(&format_verdict(worst)))
            }
            None if self.worker_progress.is_some() => (Verdict::Unknown, "Checking…".into()),
            _ => (Verdict::Unknown, "Not checked".into()),
        }
    }

    pub(crate) fn notes(&self) -> Vec<String> {
        let is_like_knossos =
            !self.model.is_workload() && !matches!(self.model, Model::Queue | Model::TotalQueue);
        let mut notes: Vec<String> = self
            .history
            .notes
            .iter()
            .map(|note| to_sentence(note))
            .collect();
        if is_like_knossos && !self.history.operations.is_empty() {
            notes.push(KNOSSOS_DIFFERENCES.into());
        }
        notes
    }

    /// The headings and rows of the operations at these positions.
    pub(crate) fn operation_rows(
        &self,
        positions: Range<usize>,
    ) -> (&'static [&'static str], Vec<Vec<String>>) {
        let mut rows = Vec::new();
        for &index in &self.shown_operations[positions] {
            let operation = &self.history.operations[index];
            let returned = operation
                .returned
                .map_or_else(|| "never".into(), |end| format!("line {}", end.line));
            rows.push(vec![
                operation.process.to_string(),
                operation_label(operation),
                format!("line {}", operation.invoked.line),
                returned,
            ]);
        }
        (&["Client", "Operation", "Called", "Returned"], rows)
    }
}

/// How far to scroll along one axis to show a bar, in a canvas of length `room`.
fn scroll_distance(from: f32, length: f32, room: f32) -> f32 {
    let is_visible = from > room * COVERED_FRACTION && from + length < room;
    if is_visible {
        0.0
    } else {
        from + length / 2.0 - room * SCROLL_TARGET_FRACTION
    }
}
