//! Where a presentation stops: at the run's steps.

use super::{Session, completed_run};
use lightcone_diagram::{DiagramIndex, ResolvedSteps};
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_trace::{NodeId, RecordId, RecordKind};

/// What a presentation knows about its run in advance.
pub struct PresentationPlan {
    pub run: Run,
    stops: Vec<RecordId>,
    pub steps: ResolvedSteps,
    /// The processes that take no part in the run.
    pub idle_lanes: Vec<NodeId>,
}

impl PresentationPlan {
    pub fn from_session(s: &Session) -> PresentationPlan {
        let run = completed_run(&s.run);
        let (index, story, trace) = (DiagramIndex::of(&run), Story::of(&run), run.trace());
        let steps = ResolvedSteps::with_story(&run, &story);
        let mut idle = index.idle_lanes(trace, 0..trace.len());
        idle.retain(|&node| steps.events.iter().all(|event| !event.concerns(&run, node)));
        PresentationPlan {
            run,
            stops: steps.stops(&story),
            steps,
            idle_lanes: idle,
        }
    }

    /// Whether this still describes the session's run.
    pub(crate) fn is_up_to_date(&self, s: &Session) -> bool {
        self.run.scenario() == s.run.scenario() && s.run.position() <= self.run.position()
    }

    /// The first stop after the cursor.
    pub(crate) fn next_stop(&self, s: &Session) -> Option<RecordId> {
        self.stops
            .iter()
            .copied()
            .find(|&id| id >= s.run.position())
    }

    pub(crate) fn last_stop(&self) -> Option<RecordId> {
        self.stops.last().copied()
    }

    /// The stop that the cursor has reached last.
    pub fn current_stop(&self, s: &Session) -> Option<RecordId> {
        self.last_stop_before(s.run.position())
    }

    /// The stop before the current one. The cursor cannot rest between an event and the violations
    /// that it causes.
    pub(crate) fn previous_stop(&self, s: &Session) -> Option<RecordId> {
        let event = (0..=self.current_stop(s)?)
            .rfind(|&id| self.run.trace().record(id).kind != RecordKind::Violation)?;
        self.last_stop_before(event)
    }

    /// What happens at time 0 belongs to the start.
    fn last_stop_before(&self, end: RecordId) -> Option<RecordId> {
        self.stops
            .iter()
            .copied()
            .rfind(|id| (self.run.trace().count_until(0)..end).contains(id))
    }
}
