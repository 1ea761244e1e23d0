//! Keeps the answer off the screen while a guide asks a question.
//!
//! The records after the cursor are discarded rather than hidden, so that no pane, tooltip or
//! search can show them.

use lightcone_diagram::scene::Scene;
use lightcone_diagram::{DiagramIndex, DiagramView, lay_out, ring_upcoming_event};
use lightcone_engine::Run;
use lightcone_trace::frame::Frame;
use lightcone_trace::{MessageId, Record, RecordId};

#[derive(Clone)]
pub(crate) struct OpenQuestion {
    /// The event whose clock is asked for. Its clock and later ones stay hidden even if the user
    /// plays on.
    pub clocks_hidden_from: Option<RecordId>,
    /// Whether "Why?" and the Relation view are hidden.
    pub hides_explanations: bool,
    /// The events that the step circles. Of those after the cursor, only the circle is drawn.
    pub circled: Vec<(RecordId, Record)>,
    /// The messages whose arrival is or causes one of those events.
    pub awaited: Vec<MessageId>,
}

#[derive(Default)]
pub struct QuestionState {
    open: Option<OpenQuestion>,
}

impl QuestionState {
    pub(crate) fn open(&self) -> Option<&OpenQuestion> {
        self.open.as_ref()
    }

    pub(in crate::session) fn is_open(&self) -> bool {
        self.open.is_some()
    }

    pub(in crate::session) fn set_open(&mut self, open: Option<OpenQuestion>) {
        self.open = open;
    }

    pub fn hides_explanations(&self) -> bool {
        self.open()
            .is_some_and(|question| question.hides_explanations)
    }

    pub(crate) fn clocks_hidden_from(&self) -> Option<RecordId> {
        self.open()?.clocks_hidden_from
    }

    pub fn are_clocks_hidden(&self, id: RecordId) -> bool {
        self.clocks_hidden_from().is_some_and(|from| id >= from)
    }

    /// Lays out the diagram with what an open question is about: its circles, and the messages on
    /// their way to them.
    pub(crate) fn lay_out(
        &self,
        run: &Run,
        index: &DiagramIndex,
        view: &DiagramView,
        frame: &Frame,
    ) -> Scene {
        let Some(question) = &self.open else {
            return lay_out(run, index, view, frame);
        };

        // The summary draws some messages only once they have changed something.
        let mut view = view.clone();
        let sent = question
            .awaited
            .iter()
            .filter(|&&id| id < run.trace().message_count());
        view.selection.told = sent.map(|&id| run.trace().message(id).send).collect();
        view.selection.told.sort_unstable();
        let mut scene = lay_out(run, index, &view, frame);

        for (id, record) in &question.circled {
            if *id >= run.trace().len() {
                ring_upcoming_event(&mut scene, run, index, &view, *id, record);
            }
        }
        scene
    }
}
