//! Keeps the answer off the screen while a guide asks a question.
//!
//! The records after the cursor are discarded rather than hidden, so that no pane, tooltip or
//! search can show them.

use super::Session;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::{DiagramView, ring_upcoming_event};
use lightcone_trace::{Record, RecordId};

#[derive(Clone)]
pub(crate) struct OpenQuestion {
    /// The event whose clock is asked for. Its clock and later ones stay hidden even if the user
    /// plays on.
    pub clocks_hidden_from: Option<RecordId>,
    /// Whether "Why?" and the Relation view are hidden.
    pub hides_explanations: bool,
    /// The events that the step circles. Of those after the cursor, only the circle is drawn.
    pub circled: Vec<(RecordId, Record)>,
}

impl Session {
    pub(crate) fn question(&self) -> Option<&OpenQuestion> {
        self.question.as_ref()
    }

    pub(crate) fn set_question(&mut self, question: Option<OpenQuestion>) {
        self.question = question;
        self.on_cursor_moved();
    }

    pub(super) fn hide_future_during_question(&mut self) {
        let position = self.run.position();
        if self.question.is_none() || position == self.run.trace().len() {
            return;
        }
        self.run.discard_future();
        self.selection.hover.take_if(|id| *id >= position);
        if self
            .selection
            .selected
            .iter()
            .flatten()
            .any(|id| *id >= position)
        {
            self.selection.selected = [None; 2];
        }
    }

    /// Lets time pass up to the next event, so that its message is drawn as about to arrive.
    pub(crate) fn approach_during_question(&mut self, next_event_us: u64) {
        if self.question.is_some() {
            self.playback.view_us = next_event_us as f64;
            self.scroll_to_cursor();
        }
    }

    pub fn hides_explanations(&self) -> bool {
        self.question()
            .is_some_and(|question| question.hides_explanations)
    }

    pub(crate) fn clocks_hidden_from(&self) -> Option<RecordId> {
        self.question()?.clocks_hidden_from
    }

    pub fn are_clocks_hidden(&self, id: RecordId) -> bool {
        self.clocks_hidden_from().is_some_and(|from| id >= from)
    }

    pub(crate) fn ring_upcoming_events(&self, scene: &mut Scene, view: &DiagramView) {
        let circled = self.question.iter().flat_map(|question| &question.circled);
        for (id, record) in circled.filter(|(id, _)| *id >= self.run.trace().len()) {
            ring_upcoming_event(scene, &self.run, &self.index, view, *id, record);
        }
    }
}
