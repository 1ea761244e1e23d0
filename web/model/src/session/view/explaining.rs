//! Selects events, and chooses what "Why?" explains.

use super::explanations::RecordKey;
use super::viewport::window_covering;
use crate::session::{Document, Session, View, Viewer};
use lightcone_diagram::{Pointer, is_dense};
use lightcone_engine::Run;
use lightcone_program as program;
use lightcone_spec::Program;
use lightcone_trace::causality::{is_event, receive_or_drop_record};
use lightcone_trace::debugger::Handler;
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::{MessageId, RecordId, RecordKind};
use std::rc::Rc;

/// Diagram height for judging whether a window is too crowded to draw arrows.
const HEIGHT_PX: f32 = 300.0;

impl Session {
    /// The handler that the editor marks. At the end of a run without violations, it marks one
    /// only if the user inspects an event.
    pub fn debugged_handler(&self) -> Option<Rc<Handler>> {
        let is_asked = self.view.selection.inspected().is_some()
            || !self.is_at_end()
            || self.run().is_violated();
        if !is_asked || self.player.playback.is_playing() {
            return None;
        }
        let is_outcome = self.view.selection.inspected().is_none() && self.is_at_end();
        let faulty = if is_outcome {
            self.debugger().faulty_handler()
        } else {
            None
        };
        faulty.or_else(|| self.debugger().handler(self.explained_event()?))
    }

    /// The event that "Why?" explains. Unless the user has pointed at one or gone to one, it is the
    /// current step's.
    pub fn explained_event(&self) -> Option<RecordId> {
        let Some(index) = self.view.story.current_step(self.run()) else {
            return self.view.inspected_event(&self.document);
        };
        let step = &self.view.story.steps()[index];
        let is_end_of_instant = self.run().trace().count_until(step.at_us) == self.run().position();
        let is_at_step = step.at_us == self.player.playback.now_us() && is_end_of_instant;
        let follows_steps = self.view.selection.inspected().is_none()
            && (is_at_step || self.player.playback.is_playing() || self.is_at_end());
        if !follows_steps {
            return self.view.inspected_event(&self.document);
        }

        // Explain the step's first event until the cursor has passed the one that it names.
        if step.explained < self.run().position() {
            Some(step.explained)
        } else {
            Some(step.event.id)
        }
    }

    /// Explains an event, unless that would give away the answer to a guide's question.
    pub fn explanation(&self, id: RecordId) -> Option<Explanation> {
        if id >= self.run().trace().len()
            || self.view.question.are_clocks_hidden(id)
            || self.view.question.hides_explanations()
        {
            return None;
        }
        // Searching the past for every passing event would slow down playback.
        if self.player.playback.is_playing()
            && self
                .view
                .story
                .steps()
                .iter()
                .all(|step| step.explained != id)
            && self.view.selection.selected()[0] != Some(id)
        {
            return None;
        }
        match self.view.pinned_explanation(&self.document) {
            Some(pinned) if self.view.selection.selected() == [Some(id), None] => {
                Some(pinned.clone())
            }
            _ => self
                .view
                .explanations
                .explain(self.run(), self.document.record_key(id)),
        }
    }

    pub(super) fn highlighted_arrows(&self) -> Vec<MessageId> {
        let explanation = highlighted_explanation(self);
        explanation
            .map(|explanation| explanation.arrows)
            .unwrap_or_default()
    }

    pub(super) fn add_explanation(&self, pointer: &mut Pointer) {
        pointer.evidence = self.highlighted_arrows();
        if let Some(explanation) = self.view.pinned_explanation(&self.document) {
            // Light cones would fade what the event is waiting for.
            pointer.focus = self.view.selection.hover();
            pointer.ringed.push(explanation.event);
        }
    }
}

impl View {
    /// The step that the list highlights. A receive shares its place in the diagram with its effects,
    /// so selecting it highlights the step whose number is drawn there.
    pub fn highlighted_step(&self, run: &Run) -> Option<usize> {
        let current = self.story.current_step(run);
        let Some(selected) = self.selection.selected()[0] else {
            return current;
        };
        let event_of = |index: usize| Some(self.story.steps().get(index)?.event.id);
        let next = current.map_or(0, |index| index + 1);
        let is_effect = |id: RecordId| {
            let record = (id < run.trace().len()).then(|| run.trace().record(id));
            record.is_some_and(|record| record.cause == selected && record.at_us == run.now_us())
        };
        let has_own_step = current.and_then(event_of) == Some(selected);
        let is_receive = selected < run.trace().len()
            && run.trace().record(selected).kind == RecordKind::Receive;
        if is_receive && !has_own_step && event_of(next).is_some_and(is_effect) {
            Some(next)
        } else {
            current
        }
    }

    /// The last visible event before the cursor.
    fn last_event(&self, document: &Document) -> Option<RecordId> {
        let newest = document.frame().event?;
        (0..=newest)
            .rev()
            .find(|&id| !self.detail.hides(document.run(), id))
    }

    /// The event whose details are shown.
    pub fn inspected_event(&self, document: &Document) -> Option<RecordId> {
        let len = document.run().trace().len();
        self.selection
            .inspected()
            .or_else(|| self.last_event(document))
            .filter(|&id| id < len)
    }

    /// The answer or the step that the user has clicked on.
    pub fn pinned_explanation(&self, document: &Document) -> Option<&Explanation> {
        let cursor = document.record_key(document.run().position());
        self.explanations.pinned(cursor, &self.selection)
    }
}

impl Document {
    fn record_key(&self, id: RecordId) -> RecordKey {
        RecordKey {
            ids: self.record_ids_cache_key(),
            id,
        }
    }
}

fn highlighted_explanation(s: &Session) -> Option<Explanation> {
    match s.view.selection.selected() {
        [Some(id), None] => s.explanation(id),
        _ => s.view.pinned_explanation(&s.document).cloned(),
    }
}

/// The ranges of the axis that show the explained event with none, one, two… of its arrows.
fn ranges_of_newest_arrows(s: &Session, explanation: &Explanation) -> Vec<(f64, f64)> {
    let trace = s.run().trace();
    let position = |id| s.view.viewport.position_of(s.run(), s.index(), id);
    let event = position(explanation.event);
    let record_limit = s.run().position().max(explanation.event + 1);
    let tip_in_transit = s.cursor_units().max(event);
    let mut from = event;
    let mut to = event;
    let mut ranges = vec![(from, to)];
    for &arrow in explanation.arrows.iter().rev() {
        let tail = position(trace.message(arrow).send);
        let arrival = receive_or_drop_record(trace, arrow, record_limit);
        let tip = arrival.map_or(tip_in_transit, position);
        from = from.min(tail).min(tip);
        to = to.max(tail).max(tip);
        ranges.push((from, to));
    }
    ranges
}

impl Viewer<'_> {
    /// Highlights the events of a line or, if it has none, those of its handler.
    pub(crate) fn select_source_line(&mut self, line: u32) {
        let Some(Program { source, .. }) = self.document.program() else {
            return;
        };
        let mut events = self.document.latest_events_on_lines(line, line);
        if events.is_empty() {
            let (first, last) = program::source_edit::function_around(source, line);
            events = self.document.latest_events_on_lines(first, last);
        }
        self.view_mut().selection.set_highlighted(events);
    }

    /// Selects an event, moves time to it and reveals the arrows behind it.
    pub(in crate::session) fn select_event(&mut self, event: Option<RecordId>) {
        self.view_mut().explanations.unpin();
        let event = event.filter(|id| *id < self.run().trace().len());

        // The cursor stays during drawing, which edits the run as a whole, during a question, which
        // is about the current moment, and in a talk, which would hide all later events.
        if let Some(id) = event
            && !self.view.is_drawing(&self.document)
            && !self.playback_rules().hides_future
            && !self.view.question.is_open()
        {
            let window = self.view.viewport.window();
            let position = self.view.viewport.position_of(self.run(), self.index(), id);
            let is_visible = self.view.viewport.contains(position);
            self.seek_event(id);
            if is_visible {
                // The picture must not move under the pointer.
                self.view_mut().viewport.set_window(window);
            }
        }
        self.view_mut().selection.select(event);
        self.reveal_explanation();
    }

    /// Compares an event with the selected one, or else with the explained one, without moving
    /// time.
    pub(super) fn select_second_event(&mut self, id: RecordId) {
        self.view_mut().selection.set_hover(None);
        let first = self.view.selection.selected()[0].or_else(|| {
            self.explained_event()
                .filter(|first| is_event(self.run().trace().record(*first)))
        });
        self.view_mut().explanations.unpin();
        let selected = match first {
            Some(first) if first != id => [Some(first), Some(id)],
            _ => [Some(id), None],
        };
        self.view_mut().selection.set_selected(selected);
        self.player_mut().playback.pause();
    }

    pub(super) fn explain_panel_item(&mut self, question: Question) {
        if let Some(explanation) = self.run().explain_panel_item(question) {
            self.pin_explanation(Some(explanation.event), explanation);
        }
    }

    /// Highlights a step of a violation.
    pub(crate) fn highlight_violation_step(&mut self, step: Explanation) {
        if step.event < self.run().trace().len() {
            self.pin_explanation(None, step);
        }
    }

    fn pin_explanation(&mut self, selected: Option<RecordId>, explanation: Explanation) {
        self.player_mut().playback.pause();
        self.view_mut().selection.select(selected);
        self.view_mut().selection.set_hover(None);
        let cursor = self.document.record_key(self.run().position());
        let view = self.view_mut();
        view.explanations.pin(cursor, &view.selection, explanation);
        self.reveal_explanation();
    }

    /// Scrolls and zooms out until the highlighted arrows are visible, or as many of the newest as
    /// can be drawn.
    fn reveal_explanation(&mut self) {
        if self.player.playback.is_playing() || self.shows_rows() {
            return;
        }
        let Some(explanation) = highlighted_explanation(self) else {
            return;
        };

        let (view, document) = self.view_and_document();
        for &arrow in &explanation.arrows {
            let message = document.run().trace().message(arrow);
            view.lane_settings.expand(message.from);
            view.lane_settings.expand(message.to);
        }

        // Start with all arrows, and leave out the oldest until the diagram is not too dense.
        let before = self.view.viewport.window();
        for range in ranges_of_newest_arrows(self, &explanation)
            .into_iter()
            .rev()
        {
            self.view_mut()
                .viewport
                .set_window(window_covering(before, range));
            let view = self.diagram_view(self.view.viewport.width_px() as f32, HEIGHT_PX);
            if !is_dense(self.run(), self.index(), &view) {
                break;
            }
        }
    }

    pub(super) fn select_next(&mut self, forward: bool, extend: bool) {
        match self
            .view
            .selection
            .neighbour(self.run(), self.frame(), forward, extend)
        {
            Some(id) if extend => self.select_second_event(id),
            Some(id) => self.select_event(Some(id)),
            None => {}
        }
    }
}
