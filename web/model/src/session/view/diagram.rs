//! Combines the settings, the selection and the framing into what the diagram draws.

use super::forecast::{Forecast, has_content};
use crate::session::{CutTool, Document, Session, View, Viewer};
use lightcone_diagram::{self as diagram, DiagramView, KeyEvent, LINK_LAYER, Mode};
use lightcone_diagram::{Cursor, Pointer};
use lightcone_figures::{ViewId, ViewSource};
use lightcone_trace::{NodeId, RecordId};
use std::ops::Range;

/// What the steps tell after the visible records may have its causes among them. This much of it is
/// looked at.
const LATER_TOLD_MAX: usize = 32;

impl Session {
    pub fn view_source(&self) -> ViewSource<'_> {
        let mut source = ViewSource::new(
            self.run(),
            self.index(),
            self.view.detail.clock_labels(),
            self.view.selection.selected(),
        );
        source.lists_later_events = true;
        source.card_positions = self.view.card_positions();
        source.playback_us = Some((self.run().position(), self.player.playback.now_us()));
        source
    }

    /// Includes the records exactly on the left edge.
    pub fn visible_records(&self) -> Range<RecordId> {
        if let Some(rows) = self.rows() {
            let (first, end) = diagram::visible_records(self.run(), self.index(), rows.view());
            let known = self.run().trace().len();
            return first.min(known)..end.min(known);
        }
        let (from, to) = self.view.viewport.window();
        self.view.record_bound_at(&self.document, from - 1.0)
            ..self.view.record_bound_at(&self.document, to)
    }

    /// The diagram's settings for a canvas of this size.
    pub fn diagram_view(&self, width: f32, height: f32) -> DiagramView {
        let (from, to) = self.view.viewport.window();
        let now_us = self.player.playback.now_us();
        let mut view = DiagramView {
            selection: self.selection_for_frame(),
            pointer: self.pointer(),
            cursor: Cursor {
                now_us: Some(now_us),
                seen_us: Some(now_us),
                is_hidden: self.is_at_end() && !self.player.playback.is_playing(),
                is_playing: false,
            },
            height,
            axis: self.view.viewport.axis(),
            ..DiagramView::whole(width, 0, from, to)
        };
        // What the run has not reached is not given away.
        view.selection.lit = self.run().cited_records();
        if !self.is_at_end() {
            view.selection.excerpt.eventual_violation = None;
        }

        if let Some(framing) = self.view.framing(&self.document) {
            framing.apply(&mut view);
            if self.view.timeline.is_some() {
                view.mode = Mode::Timeline(Vec::new());
            }
        }
        view = self.with_steps(view);
        self.add_explanation(&mut view.pointer);

        if let Some(search) = &self.view.search {
            let (first, end) = diagram::visible_records(self.run(), self.index(), &view);
            view.pointer.hits = search.results().hits_between(first, end).to_vec();
        }
        view
    }

    /// Gives a view the steps in its range.
    pub fn with_steps(&self, mut view: DiagramView) -> DiagramView {
        if self.view.is_story_current(&self.document) && self.document.comparison().is_none() {
            add_steps(self, &mut view);
        }
        view
    }

    fn pointer(&self) -> Pointer {
        let selection = &self.view.selection;
        let violating_events = self.run().cited_records();
        // The light cone of one violating event would fade the event that it contradicts.
        let has_cones =
            |id: &RecordId| selection.hover().is_some() || !violating_events.contains(id);
        let ringed = selection
            .highlighted()
            .iter()
            .chain(selection.command_events());
        Pointer {
            focus: selection.focus().filter(has_cones),
            chosen: selection.selected(),
            ringed: Vec::from_iter(ringed.copied().filter(|id| *id < self.run().trace().len())),
            cut: self.view.cut.as_ref().map(CutTool::line),
            veil: self.view.question.clocks_hidden_from(),
            ..Pointer::default()
        }
    }

    /// All lanes in display order.
    pub fn lanes(&self) -> Vec<NodeId> {
        let planned = self
            .current_plan()
            .map(|selection| &selection.lanes.order[..]);
        let order = planned.unwrap_or(self.view.lane_settings.order());
        self.index().lane_order(self.run().names().len(), order)
    }

    /// The list takes room from the diagram, which must not move during playback or under the
    /// pointer.
    pub fn lists_held_messages(&self) -> bool {
        if self.document.comparison().is_some() || self.view.drawing {
            return false;
        }
        let has_messages = || {
            self.frame()
                .in_flight
                .iter()
                .any(|flight| flight.message.is_some())
        };
        match (
            self.run().scenario().setup.ends_holding(),
            self.lab().script_profile().rows,
        ) {
            (true, None) => true,
            (true, Some(_)) => self.whole_run().map_or_else(has_messages, |(run, _)| {
                self.lanes()
                    .iter()
                    .any(|node| !run.in_transit_to(*node).is_empty())
            }),
            (false, _) => {
                self.is_holding()
                    && !self.player.playback.is_playing()
                    && self.view.selection.selected()[0].is_none()
                    && has_messages()
            }
        }
    }
}

impl View {
    /// The first record after a position on the axis.
    pub(crate) fn record_bound_at(&self, document: &Document, units: f64) -> RecordId {
        document
            .index()
            .first_record_after(self.viewport.axis(), document.run().trace(), units)
    }

    /// Whether a program's view is empty both now and at the end. Looking ahead keeps the panes
    /// still during playback.
    pub(crate) fn is_view_unused(&self, document: &Document, view: &ViewId) -> bool {
        let Some(panel) = document
            .program()
            .and_then(|_| view.panel(document.panels()))
        else {
            return false;
        };
        let is_filled_later = |forecast: &Forecast| forecast.fills_view(view);
        !has_content(panel) && !self.forecast.as_ref().is_some_and(is_filled_later)
    }

    pub(crate) fn known_steps(&self, document: &Document) -> Vec<KeyEvent> {
        self.drawn_steps()
            .filter(|step| step.id < document.run().trace().len())
            .collect()
    }

    /// The steps that the diagram numbers. There are none while the user draws, because the numbers
    /// would be in the way.
    pub(super) fn drawn_steps(&self) -> impl Iterator<Item = KeyEvent> {
        let steps = if self.drawing {
            &[]
        } else {
            self.story.steps()
        };
        steps
            .iter()
            .filter(|step| step.event.number.is_some())
            .map(|step| step.event.clone())
    }

    /// The processes that the diagram leaves out because they do nothing.
    pub fn idle_lanes<'a>(&'a self, document: &'a Document) -> &'a [NodeId] {
        let planned = self.planned(document);
        planned.map_or(&[], |selection| &selection.lanes.left_out)
    }

    /// Whether a tool is in use that works on single events along a time axis.
    pub(super) fn has_tool(&self) -> bool {
        let shows_link_layer = !self.detail.hidden_kinds().contains(&LINK_LAYER);
        shows_link_layer || self.cut.is_some() || self.search.is_some()
    }
}

fn add_steps(s: &Session, view: &mut DiagramView) {
    let mut records = 0..s.run().trace().len();
    if view.is_timeline() {
        let (first, end) = diagram::visible_records(s.run(), s.index(), view);
        records = first..end;
        s.add_steps_to_timeline(view, records.clone());
    } else {
        view.selection.excerpt.events = s.view.known_steps(&s.document);
    }
    view.selection.excerpt.numbered = true;

    if let Some(planned) = s.current_plan() {
        let told = &planned.told[planned.told.partition_point(|id| *id < records.start)..];
        let count = told.partition_point(|id| *id < records.end) + LATER_TOLD_MAX;
        view.selection.told = told[..count.min(told.len())].to_vec();
    }
}

impl Viewer<'_> {
    /// Sets the order of all lanes. The lab's own order is stored as none, so that links need not
    /// mention it.
    pub(crate) fn set_lane_order(&mut self, order: Vec<NodeId>) {
        self.view_mut().lane_settings.set_order(Vec::new());
        // The rows may have an order of their own.
        let is_default = !self.shows_rows() && order == self.index().lane_order(order.len(), &[]);
        if !is_default {
            self.view_mut().lane_settings.set_order(order);
        }
    }
}
