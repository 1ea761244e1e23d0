//! Combines the settings, the selection and the framing into what the diagram draws.

use super::forecast::{Forecast, has_content};
use crate::session::{CutTool, Document, Session, View, Viewer};
use lightcone_diagram::{self as diagram, DetailLevel, DiagramView, KeyEvent, LINK_LAYER, Mode};
use lightcone_figures::{ViewId, ViewSource};
use lightcone_trace::{NodeId, RecordId};
use std::ops::Range;

impl Session {
    pub fn view_source(&self) -> ViewSource<'_> {
        let mut source = ViewSource::new(
            self.run(),
            self.index(),
            self.view.detail.clock_labels(),
            self.view.selection.selected(),
        );
        source.card_positions = self.view.card_positions();
        source.playback_us = Some((self.run().position(), self.player.playback.now_us()));
        source
    }

    /// Includes the records exactly on the left edge.
    pub fn visible_records(&self) -> Range<RecordId> {
        if let Some(rows) = self.rows() {
            let (first, end) =
                diagram::visible_records(self.run().trace(), self.index(), rows.view());
            let known = self.run().trace().len();
            return first.min(known)..end.min(known);
        }
        let (from, to) = self.view.viewport.window();
        self.view.record_bound_at(&self.document, from - 1.0)
            ..self.view.record_bound_at(&self.document, to)
    }

    /// The diagram's settings for a canvas of this size.
    pub fn diagram_view(&self, width: f32, height: f32) -> DiagramView {
        let mut view = self.unframed_view(width, height);
        apply_framing(self, &mut view);
        if self.view.is_story_current(&self.document) && self.document.comparison().is_none() {
            add_steps(self, &mut view);
        }
        self.add_explanation_to_view(&mut view);
        if let Some(search) = &self.view.search {
            let (first, end) = diagram::visible_records(self.run().trace(), self.index(), &view);
            view.hits = search.results().hits_between(first, end).to_vec();
        }
        view
    }

    /// The user's own settings and selection, without what is derived from the whole run.
    pub(crate) fn unframed_view(&self, width: f32, height: f32) -> DiagramView {
        let violating_events = self.run().cited_records();
        // The light cone of one violating event would fade the event that it contradicts.
        let focus =
            self.view.selection.focus().filter(|id| {
                self.view.selection.hover().is_some() || !violating_events.contains(id)
            });
        let (from, to) = self.view.viewport.window();
        DiagramView {
            height,
            collapsed: self.view.lane_settings.collapsed().to_vec(),
            order: self.view.lane_settings.order().to_vec(),
            expanded: self.view.lane_settings.toggled_groups().to_vec(),
            cut: self.view.cut.as_ref().map(CutTool::line),
            axis: self.view.viewport.axis(),
            labels: self.view.detail.clock_labels(),
            focus,
            chosen: self.view.selection.selected(),
            now_us: Some(self.player.playback.now_us()),
            hides_cursor: self.is_at_end() && !self.player.playback.is_playing(),
            seen_us: Some(self.player.playback.now_us()),
            folded: self.view.detail.is_summary(),
            hidden: self.view.detail.hidden_kinds().to_vec(),
            lit: violating_events,
            ringed: self
                .view
                .selection
                .highlighted()
                .iter()
                .chain(self.view.selection.command_events())
                .copied()
                .filter(|id| *id < self.run().trace().len())
                .collect(),
            veil: self.view.question.clocks_hidden_from(),
            ..DiagramView::whole(width, 0, from, to)
        }
    }

    /// All lanes in display order.
    pub fn lanes(&self) -> Vec<NodeId> {
        if let Some(rows) = self.rows() {
            return self
                .index()
                .lane_order(self.run().names().len(), &rows.view().order);
        }
        match self.view.framing(&self.document) {
            Some(framing) if self.view.lane_settings.order().is_empty() => framing.order.clone(),
            _ => self
                .index()
                .lane_order(self.run().names().len(), self.view.lane_settings.order()),
        }
    }

    /// The level of detail of a figure that draws what the screen does.
    pub(crate) fn figure_detail(&self) -> DetailLevel {
        if self.shows_rows() {
            return DetailLevel::Automatic;
        }
        let is_guided = self.player.has_guide() || self.document.is_guide_acting();
        let is_about_events =
            self.view.drawing || self.view.question.is_open() || self.view.has_tool();
        if is_guided || is_about_events || self.view.detail.level() == DetailLevel::Summary {
            DetailLevel::Summary
        } else {
            DetailLevel::Automatic
        }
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
        steps.iter().map(|step| step.event.clone())
    }

    /// The processes that the diagram leaves out because they do nothing.
    pub fn idle_lanes<'a>(&'a self, document: &'a Document) -> &'a [NodeId] {
        match document.comparison() {
            Some(comparison) if self.detail.is_summary() && !self.drawing => &comparison.idle_lanes,
            _ => self
                .framing(document)
                .map_or(&[], |framing| &framing.idle_lanes),
        }
    }

    /// Whether a tool is in use that works on single events along a time axis.
    pub(super) fn has_tool(&self) -> bool {
        let shows_link_layer = !self.detail.hidden_kinds().contains(&LINK_LAYER);
        shows_link_layer || self.cut.is_some() || self.search.is_some()
    }
}

/// Adds the framing to a view.
fn apply_framing(s: &Session, view: &mut DiagramView) {
    view.left_out = s.view.idle_lanes(&s.document).to_vec();
    let Some(framing) = s.view.framing(&s.document) else {
        return;
    };
    view.scale.clone_from(&framing.scale);
    view.mode = match s.view.timeline {
        Some(_) => Mode::Timeline(Vec::new()),
        None => Mode::Plain,
    };
    view.expanded = view.expanded_after_toggling(&framing.expanded);
    view.order = s.lanes();
}

fn add_steps(s: &Session, view: &mut DiagramView) {
    view.excerpt.numbered = true;
    if view.is_timeline() {
        return s.add_steps_to_timeline(view);
    }
    view.excerpt.events = s.view.known_steps(&s.document);
}

impl Viewer<'_> {
    /// Sets the order of all lanes. The lab's own order is stored as none, so that links need not
    /// mention it.
    pub(crate) fn set_lane_order(&mut self, order: Vec<NodeId>) {
        self.view_mut().lane_settings.set_order(Vec::new());
        if order != self.lanes() {
            self.view_mut().lane_settings.set_order(order);
        }
    }
}
