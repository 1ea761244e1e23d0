//! Starts load tests and runs them a few milliseconds per frame.

use super::Session;
use crate::load_test::{LoadTest, LoadTestStatus};
use lightcone_base::format::with_thousands;
use lightcone_base::json::InputError;
use lightcone_trace::Action;

/// Records between deadline checks: tens of microseconds.
const RECORDS_PER_DEADLINE_CHECK: u32 = 32;

impl Session {
    /// Starts workloads given as JSON, as one undo step. They run at full speed if `at_full_speed`,
    /// else at playback speed.
    pub(crate) fn start_load_test(
        &mut self,
        texts: &[String],
        at_full_speed: bool,
    ) -> Result<(), InputError> {
        if texts.is_empty() {
            return Ok(());
        }
        let scenario = self.run.scenario();
        let actions = texts
            .iter()
            .map(|text| scenario.read_action(text))
            .collect::<Result<Vec<Action>, _>>()?;
        let workloads = actions.iter().filter_map(|action| {
            if let Action::Workload(w) = action {
                Some(w.clone())
            } else {
                None
            }
        });
        let workloads: Vec<_> = workloads.collect();
        let label = match actions.as_slice() {
            [action] => self.action_label(action),
            _ => format!(
                "load of {} requests",
                with_thousands(workloads.iter().map(|w| w.count).sum())
            ),
        };
        let before = self.run.position();
        let from_us = self.playback.view_us as u64;
        self.apply_actions(actions, &label);
        let is_start = |id: &u32| matches!(self.run.action_of(*id), Some(Action::Workload(w)) if *w == workloads[0]);
        let first = (before..self.run.position())
            .find(is_start)
            .unwrap_or(before);
        let load_test = LoadTest::new(workloads, first, from_us);
        self.run.extend(load_test.planned_end_us());
        self.after_action();
        self.load_test = at_full_speed.then_some(load_test);
        self.playback.playing = !at_full_speed;
        Ok(())
    }

    pub fn is_load_test_running(&self) -> bool {
        self.load_test
            .as_ref()
            .is_some_and(|load_test| load_test.status == LoadTestStatus::Running)
    }

    pub(crate) fn pause_load_test(&mut self) {
        if let Some(load_test) = self
            .load_test
            .as_mut()
            .filter(|load_test| load_test.status == LoadTestStatus::Running)
        {
            load_test.status = LoadTestStatus::Paused;
            self.on_cursor_moved();
        }
    }

    /// Resumes from the end of the trace, or discards the load test if it is not in this run.
    pub(crate) fn resume_load_test(&mut self) {
        self.run.seek(self.run.trace().len());
        match self
            .load_test
            .as_mut()
            .filter(|load_test| load_test.belongs_to_run(&self.run))
        {
            Some(load_test) => load_test.status = LoadTestStatus::Running,
            None => self.load_test = None,
        }
        self.playback.playing = false;
        self.viewport.follows_cursor = true;
        self.playback.view_us = self.run.now_us() as f64;
        self.on_cursor_moved();
    }

    /// Runs the load test until `should_yield` returns true.
    pub(crate) fn continue_load_test(&mut self, mut should_yield: impl FnMut() -> bool) {
        let Some(mut load_test) = self.load_test.take() else {
            return;
        };
        self.playback.playing = false;
        if !load_test.belongs_to_run(&self.run) {
            return;
        }
        while load_test.status == LoadTestStatus::Running && !should_yield() {
            for _ in 0..RECORDS_PER_DEADLINE_CHECK {
                if !self.run.step() || load_test.is_stuck(self.run.now_us()) {
                    load_test.status = LoadTestStatus::Finished;
                    break;
                }
            }
            load_test.update_counts(&self.run);
            if load_test.remaining_requests() == 0 {
                load_test.status = LoadTestStatus::Finished;
            }
            // Stop at a violation, before later events bury it.
            if self
                .run
                .violations()
                .iter()
                .any(|v| self.playback.should_stop_at(v.id))
            {
                load_test.status = LoadTestStatus::Paused;
            }
        }
        self.index.update(&self.run);
        if load_test.status == LoadTestStatus::Finished {
            // The last instant is played to its end.
            self.run.seek_time(self.run.now_us(), u32::MAX);
            self.run.extend(self.run.now_us());
            load_test.update_counts(&self.run);
        }
        self.playback.view_us = self.run.now_us() as f64;
        self.keep_cursor_in_view();
        let running = load_test.status == LoadTestStatus::Running;
        self.load_test = Some(load_test);
        if !running {
            self.tree
                .update_current(self.run.scenario(), self.run.trace().len());
            self.on_cursor_moved();
            self.stop_at_violation();
        }
    }

    /// Updates the view to the load test's progress.
    pub(crate) fn show_load_test_progress(&mut self) {
        self.on_cursor_moved();
        self.keep_cursor_in_view();
    }

    /// Updates the load test's counts up to the cursor.
    pub(crate) fn update_load_test_counts(&mut self) {
        let is_in_run = self
            .load_test
            .as_ref()
            .is_some_and(|load_test| load_test.belongs_to_run(&self.run));
        if let Some(load_test) = self.load_test.as_mut().filter(|_| is_in_run) {
            load_test.update_counts(&self.run);
        }
    }
}
