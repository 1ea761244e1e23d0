//! A cut across the lanes, and whether it is consistent.

use crate::session::DetailSettings;
use lightcone_diagram::index::tooltips;
use lightcone_diagram::{Axis, CutLine, DiagramIndex};
use lightcone_engine::Run;
use lightcone_trace::causality::{self, Cut};
use lightcone_trace::{NodeId, RecordId, RecordKind};

pub struct CutTool {
    /// For each lane: the position on the axis, and the first record outside the cut.
    handles: Vec<(f64, RecordId)>,
    /// The lane whose handle the keyboard moves.
    selected_lane: NodeId,
    report: Cut,
    /// Length and revision of the trace that `report` refers to; `None` after a handle has moved.
    trace_version: Option<(u32, u32)>,
}

impl CutTool {
    pub(in crate::session) fn new(handles: Vec<(f64, RecordId)>, selected_lane: NodeId) -> CutTool {
        CutTool {
            handles,
            selected_lane,
            report: Cut::default(),
            trace_version: None,
        }
    }

    pub fn report(&self) -> &Cut {
        &self.report
    }

    /// For each lane, the first record outside the cut.
    pub fn bounds(&self) -> Vec<RecordId> {
        self.handles.iter().map(|(_, bound)| *bound).collect()
    }

    pub fn selected_lane(&self) -> NodeId {
        self.selected_lane
    }

    pub(super) fn set_selected_lane(&mut self, selected_lane: NodeId) {
        self.selected_lane = selected_lane;
    }

    pub(super) fn lane_count(&self) -> usize {
        self.handles.len()
    }

    pub(crate) fn line(&self) -> CutLine {
        let backwards = self.report.backwards.iter();
        CutLine {
            handles: self.handles.clone(),
            chosen: Some(self.selected_lane),
            backwards: backwards.map(|(message, _)| *message).collect(),
        }
    }

    pub(super) fn move_handle(&mut self, node: NodeId, position: f64, bound: RecordId) {
        if let Some(handle) = self.handles.get_mut(usize::from(node)) {
            *handle = (position, bound);
            self.selected_lane = node;
            self.trace_version = None;
        }
    }

    /// The visible event after or before the selected handle.
    pub(super) fn adjacent_event(
        &self,
        run: &Run,
        detail: &DetailSettings,
        forward: bool,
    ) -> Option<RecordId> {
        let (_, bound) = *self.handles.get(usize::from(self.selected_lane))?;
        let trace = run.trace();
        let is_lane_event = |id: &RecordId| {
            let record = trace.record(*id);
            record.node == self.selected_lane
                && record.kind != RecordKind::Link
                && !detail.hides(run, *id)
        };
        if forward {
            (bound..trace.len()).find(is_lane_event)
        } else {
            (0..bound.min(trace.len())).rfind(is_lane_event)
        }
    }

    /// Updates the report if the cut or the trace has changed.
    pub(super) fn refresh(&mut self, run: &Run, index: &DiagramIndex, axis: Axis) {
        let trace = run.trace();
        let version = (trace.len(), trace.revision());
        let previous = self.trace_version.replace(version);
        if previous == Some(version) {
            return;
        }
        if previous.is_some_and(|(len, revision)| revision != trace.revision() || len > trace.len())
        {
            // The events changed, but the cut keeps its position.
            for (position, bound) in &mut self.handles {
                *bound = index.first_record_after(axis, trace, *position);
            }
        }
        self.report = causality::cut(trace, &self.bounds());
    }

    /// Keeps the cut at the same times on another axis.
    pub(super) fn change_axis(&mut self, run: &Run, index: &DiagramIndex, old: Axis, new: Axis) {
        for (position, _) in &mut self.handles {
            let at_us = index.us_at(old, run.trace(), *position).max(0.0);
            *position = index.units_at(new, run.trace(), at_us);
        }
    }

    /// Says whether the cut is consistent.
    pub fn describe(&self, run: &Run) -> String {
        let Some(&(first, _)) = self.report.backwards.first() else {
            return "Consistent: every message received inside the cut was also sent inside it."
                .into();
        };
        let more = match self.report.backwards.len() - 1 {
            0 => String::new(),
            1 => " So is 1 other message.".into(),
            n => format!(" So are {n} other messages."),
        };
        format!(
            "Not consistent: {} is received inside the cut but sent outside it.{more}",
            tooltips::describe_message(run, first)
        )
    }

    /// Describes the selected lane's last event inside the cut.
    pub fn describe_selected_handle(&self, run: &Run, detail: &DetailSettings) -> Option<String> {
        let (_, bound) = *self.handles.get(usize::from(self.selected_lane))?;
        let name = run.display_names().get(usize::from(self.selected_lane))?;
        let trace = run.trace();
        let last = (0..bound.min(trace.len()))
            .rev()
            .find(|&id| trace.record(id).node == self.selected_lane && !detail.hides(run, id));
        Some(match last {
            Some(id) => format!("{name} up to event {id}: {}", run.quoted_label(id)),
            None => format!("{name}: no events inside the cut"),
        })
    }
}
