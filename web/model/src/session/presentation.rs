//! Where a presentation stops: at the run's steps.

use super::Session;
use super::moments::LOOKAHEAD_RECORDS_MAX;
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
        let run = s.completed_run();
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

impl Session {
    /// A run that would play by itself waits at its start instead. One opened at a given time stays
    /// there.
    pub(crate) fn wait_at_start(&mut self) {
        if self.playback.playing {
            self.pause_at(0.0);
        }
    }

    /// A copy of the run with the cursor after the last record simulated so far.
    pub(crate) fn run_at_latest_record(&self) -> Run {
        let mut run = self.run.fork();
        run.seek(run.trace().len());
        run
    }

    /// A copy of the run that is simulated to its end, or for another [`LOOKAHEAD_RECORDS_MAX`]
    /// records.
    pub(crate) fn completed_run(&self) -> Run {
        let mut run = self.run_at_latest_record();
        run.seek_time(
            run.scenario().until_us.max(run.now_us()),
            LOOKAHEAD_RECORDS_MAX,
        );
        run
    }

    /// Lets playback pass violations, because the presentation decides where to stop.
    pub(crate) fn ignore_stops(&mut self) {
        self.playback.last_violation_stop = Some(RecordId::MAX);
    }

    /// Makes the violations after the cursor stop playback again.
    pub(crate) fn restore_stops(&mut self) {
        self.playback.last_violation_stop = self.frame.event;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::guide::PlaybackTarget;
    use lightcone_labs as labs;
    use lightcone_labs::BUILT_IN;

    #[test]
    fn a_presentation_without_steps_goes_back_from_a_violation() {
        let builtin = labs::LABS[0]
            .spec()
            .scenario("broken-no-merge")
            .expect("the lab and scenario are built in");
        let mut scenario = labs::parse(&builtin.json()).expect("built-in scenarios parse");
        scenario.title.clear();
        let mut s = Session::new(BUILT_IN, scenario);
        let plan = PresentationPlan::from_session(&s);
        s.go_to_violation(false);
        assert_eq!(plan.current_stop(&s), Some(plan.run.violations()[0].id));
        PlaybackTarget::after_event(
            &plan.run,
            plan.previous_stop(&s).expect("a message was sent"),
        )
        .jump(&mut s);
        assert!(!s.run().is_violated());
    }

    #[test]
    fn a_presentation_plays_from_step_to_step_past_other_violations() {
        let builtin = labs::find("raft-lock")
            .and_then(|lab| lab.spec().scenario("broken-joint"))
            .expect("the lab and scenario are built in");
        let mut s = Session::new(
            BUILT_IN,
            labs::parse(&builtin.json()).expect("built-in scenarios parse"),
        );
        let (plan, mut stops) = (PresentationPlan::from_session(&s), Vec::new());
        while let Some(id) = plan.next_stop(&s) {
            s.ignore_stops();
            let target = PlaybackTarget::after_event(&plan.run, id)
                .play_or_jump(&mut s, true)
                .expect("the step is ahead");
            while s.view_us() < target.at_us as f64 {
                assert!(s.tick(0.1), "playback stopped before event {id}");
            }
            target.jump(&mut s);
            assert!(plan.is_up_to_date(&s) && plan.current_stop(&s) == Some(id));
            assert_eq!(plan.previous_stop(&s), stops.last().copied());
            stops.push(id);
        }
        assert_eq!(stops.len(), 3);
        s.apply_action_json(r#"{"crash":{"node":"S2"}}"#)
            .expect("the action is valid");
        assert!(
            !plan.is_up_to_date(&s)
                && PresentationPlan::from_session(&s)
                    .steps
                    .events
                    .iter()
                    .all(|event| event.is_automatic())
        );
    }
}
