//! Work that runs a few milliseconds per frame: long seeks, and rebuilding the run after a
//! display-only setup field has changed. A long seek can be cancelled; a rebuilt run is swapped in
//! when it has caught up.

use super::Session;
use lightcone_base::json::InputError;
use lightcone_diagram::DiagramIndex;
use lightcone_engine::Run;
use lightcone_scenario::Scenario;
use lightcone_spec::{Setup, Value};

/// Records simulated synchronously: tens of milliseconds in the busiest lab.
const SYNCHRONOUS_RECORDS_MAX: u32 = 10_000;
/// Records between deadline checks.
const RECORDS_PER_DEADLINE_CHECK: u32 = 64;
/// A seek stops at this many records, which take a few hundred megabytes.
pub const RECORDS_MAX: u32 = 1_000_000;

/// The state of a long seek.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SeekProgress {
    InProgress,
    Arrived,
    /// The run has [`RECORDS_MAX`] records and goes no further.
    RecordLimitReached,
}

impl Session {
    /// Seeks immediately if that is quick. Otherwise [`Session::continue_long_seek`] continues in
    /// each frame.
    pub(crate) fn start_long_seek(&mut self, at_us: f64) {
        if self
            .playback
            .awaited_effect
            .take()
            .is_some_and(|awaited| awaited.started_playback)
        {
            self.playback.playing = false;
        }
        self.playback.long_seek_target_us = None;
        if self
            .run
            .seek_time(at_us.max(0.0) as u64, SYNCHRONOUS_RECORDS_MAX)
        {
            self.seek_time(at_us);
            return;
        }
        self.playback.playing = false;
        self.playback.long_seek_target_us = Some(at_us);
        self.show_long_seek_progress();
    }

    /// Pauses and seeks synchronously. Returns false if it stopped at [`RECORDS_MAX`].
    pub fn run_until(&mut self, at_us: f64) -> bool {
        self.playback.playing = false;
        let remaining = RECORDS_MAX.saturating_sub(self.run.trace().len());
        let has_arrived = self.run.seek_time(at_us.max(0.0) as u64, remaining);
        self.seek_time(if has_arrived {
            at_us
        } else {
            self.run.now_us() as f64
        });
        has_arrived
    }

    /// Target and current time of a long seek, in microseconds.
    pub(crate) fn long_seek_progress(&self) -> Option<(f64, f64)> {
        self.playback
            .long_seek_target_us
            .map(|target_us| (target_us, self.run.now_us() as f64))
    }

    /// Continues the seek until `should_yield` returns true.
    pub(crate) fn continue_long_seek(
        &mut self,
        mut should_yield: impl FnMut() -> bool,
    ) -> SeekProgress {
        let Some(target_us) = self.playback.long_seek_target_us else {
            return SeekProgress::Arrived;
        };
        loop {
            if self
                .run
                .seek_time(target_us as u64, RECORDS_PER_DEADLINE_CHECK)
            {
                self.seek_time(target_us);
                return SeekProgress::Arrived;
            }
            if self.run.trace().len() >= RECORDS_MAX {
                self.cancel_long_seek();
                return SeekProgress::RecordLimitReached;
            }
            if should_yield() {
                return SeekProgress::InProgress;
            }
        }
    }

    /// Updates the view to the seek's progress.
    pub(crate) fn show_long_seek_progress(&mut self) {
        self.playback.view_us = self.run.now_us() as f64;
        self.on_cursor_moved();
        self.keep_cursor_in_view();
    }

    pub(crate) fn cancel_long_seek(&mut self) {
        if self.playback.long_seek_target_us.take().is_some() {
            self.show_long_seek_progress();
        }
    }
}

/// Records between deadline checks.
const REBUILD_RECORDS_PER_CHECK: u32 = 256;

/// A run being rebuilt.
pub(super) struct Rebuild {
    run: Run,
    field: &'static str,
    value: Value,
}

impl Rebuild {
    fn new(scenario: &Scenario, field: &'static str, value: Value) -> Rebuild {
        let mut scenario = scenario.clone();
        scenario
            .setup
            .fields
            .set_unless_default(scenario.lab.spec().setup, field, value.clone());
        Rebuild {
            run: Run::new(scenario),
            field,
            value,
        }
    }
}

impl Session {
    /// Starts the rebuild, keeping all events and actions. Fails if the value is invalid.
    pub(crate) fn set_display_setting(
        &mut self,
        field: &'static str,
        json: &str,
    ) -> Result<(), InputError> {
        let scenario = self.run.scenario();
        let without_actions = Scenario {
            acts: Vec::new(),
            ..scenario.clone()
        };
        let Setup { fields, .. } = without_actions.with_setup_field(field, json)?.setup;
        let value = fields.value(self.lab().spec().setup, field);
        self.rebuild = Some(Rebuild::new(scenario, field, value));
        Ok(())
    }

    /// The lab's display-only field and its value.
    pub(super) fn display_setting(&self) -> Option<(&'static str, Value)> {
        let spec = self.lab().spec();
        let field = spec.shows?;
        Some((
            field,
            self.run.scenario().setup.fields.value(spec.setup, field),
        ))
    }

    pub(crate) fn is_rebuilding(&self) -> bool {
        self.rebuild.is_some()
    }

    /// Continues the rebuild. Returns whether it did any work.
    pub(crate) fn continue_rebuild(&mut self, mut should_yield: impl FnMut() -> bool) -> bool {
        let Some(mut rebuild) = self.rebuild.take() else {
            return false;
        };
        let (current, rebuilt) = (self.run.scenario(), rebuild.run.scenario());
        if rebuilt.lab != current.lab {
            return false;
        }
        if current.acts != rebuilt.acts
            || current.seed != rebuilt.seed
            || current.network != rebuilt.network
        {
            // The scenario changed meanwhile.
            rebuild = Rebuild::new(current, rebuild.field, rebuild.value);
        }
        let target_len = self.run.trace().len();
        while rebuild.run.trace().len() < target_len {
            let before = rebuild.run.trace().len();
            rebuild.run.seek(
                before
                    .saturating_add(REBUILD_RECORDS_PER_CHECK)
                    .min(target_len),
            );
            assert!(
                rebuild.run.trace().len() > before,
                "what is looked at changes nothing that happens"
            );
            if should_yield() {
                self.rebuild = Some(rebuild);
                return true;
            }
        }
        self.finish_rebuild(rebuild);
        true
    }

    fn finish_rebuild(&mut self, rebuild: Rebuild) {
        let Rebuild {
            mut run,
            field,
            value,
        } = rebuild;
        let (position, until_us) = (self.run.position(), self.run.scenario().until_us);
        run.extend(until_us);
        run.seek_time(self.playback.view_us as u64, u32::MAX);
        if run.position() != position {
            run.seek(position);
        }
        self.run = run;
        self.run_generation += 1;
        self.tree.set_display_setting(field, &value);
        self.index = DiagramIndex::default();
        self.on_cursor_moved();
        if let Some(other) = self.comparison.as_ref().map(|c| c.branch) {
            self.compare_with(Some(other));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::SessionCommand;
    use crate::session::Session;
    use lightcone_labs as labs;
    use lightcone_labs::BUILT_IN;
    use lightcone_labs::LABS;

    fn long_session(until_ms: u64) -> Session {
        let text = format!(r#"{{"format":"lightcone/1","lab":"raft-lock","until_ms":{until_ms}}}"#);
        let mut session = Session::new(BUILT_IN, labs::parse(&text).expect("a scenario"));
        session.pause();
        session
    }

    #[test]
    fn a_long_seek_in_slices_equals_a_direct_seek() {
        let mut sliced = long_session(300_000);
        sliced.handle(SessionCommand::SeekEdge { end: true });
        assert!(
            sliced.long_seek_progress().is_some()
                && sliced.run().trace().len() <= SYNCHRONOUS_RECORDS_MAX + 100
        );
        let mut frames = 0;
        while sliced.continue_long_seek(|| true) == SeekProgress::InProgress {
            sliced.show_long_seek_progress();
            frames += 1;
        }
        assert!(frames > 10, "{frames}");
        let mut direct = long_session(300_000);
        direct.seek_time(3e8);
        assert_eq!(sliced.view_us(), direct.view_us());
        assert_eq!(sliced.run().hash(), direct.run().hash());
    }

    #[test]
    fn a_long_seek_stops_when_cancelled_or_at_the_record_limit() {
        let mut session = long_session(3_600_000_000);
        session.handle(SessionCommand::SeekEdge { end: true });
        session.continue_long_seek(|| true);
        session.cancel_long_seek();
        assert_eq!(session.long_seek_progress(), None);
        assert_eq!(session.view_us(), session.run().now_us() as f64);
        // Going somewhere else stops it, too.
        session.handle(SessionCommand::SeekEdge { end: true });
        session.handle(SessionCommand::Seek(1000.0));
        assert_eq!(
            (session.long_seek_progress(), session.view_us()),
            (None, 1000.0)
        );
        session.handle(SessionCommand::SeekEdge { end: true });
        assert_eq!(
            session.continue_long_seek(|| false),
            SeekProgress::RecordLimitReached
        );
        assert!(session.run().trace().len() >= RECORDS_MAX);
    }

    fn session_with_display_setting() -> (Session, &'static str) {
        let lab = LABS
            .iter()
            .find(|lab| lab.spec().shows.is_some())
            .expect("some lab shows one thing");
        let json = lab.spec().scenarios[1].json();
        let mut session = Session::new(BUILT_IN, labs::parse(&json).expect("a scenario"));
        session.playback.playing = false;
        session.seek_time(1e9);
        (
            session,
            lab.spec().shows.expect("the lab has a display setting"),
        )
    }

    fn set_and_rebuild(session: &mut Session, field: &'static str, json: &str) {
        session
            .set_display_setting(field, json)
            .expect("the display setting is valid");
        while session.continue_rebuild(|| true) {}
    }

    #[test]
    fn a_display_setting_changes_only_the_view() {
        let (mut session, field) = session_with_display_setting();
        let scenario = session.scenario();
        session.seek_time(60_000.0);
        session
            .apply_action_json(r#"{"crash":{"node":"C2"}}"#)
            .expect("the action is valid");
        session.settle();
        session.seek_time(70_000.0);
        session.playback.playing = true;
        session.zoom(0.5, 0.5);
        session.set_selection([Some(12), None]);
        let state = |s: &Session| {
            (
                s.run.trace().len(),
                s.run.position(),
                s.run.hash(),
                s.playback.view_us,
                s.viewport.window,
                s.selection.selected,
            )
        };
        let (before, bands, undo) = (
            state(&session),
            session.run.trace().bands.len(),
            session.undo_history.undo_label().map(String::from),
        );
        set_and_rebuild(&mut session, field, "\"a\"");
        assert_eq!(state(&session), before);
        assert_ne!(session.run.trace().bands.len(), bands);
        assert!(session.playback.playing);
        assert_eq!(session.undo_history.undo_label().map(String::from), undo);
        // The value survives undo and branch changes.
        session.enter_branch(0);
        let has_setting = |s: &Session| s.run.scenario().to_json().contains("\"show\":\"a\"");
        assert!(has_setting(&session));
        session.enter_branch(1);
        session.undo();
        assert!(has_setting(&session));
        // The default value is omitted from the scenario.
        while session.undo().is_some() {}
        set_and_rebuild(&mut session, field, "\"\"");
        assert_eq!(session.scenario().setup, scenario.setup);
    }

    #[test]
    fn an_action_during_a_rebuild_is_in_the_rebuilt_run() {
        let (mut session, field) = session_with_display_setting();
        session
            .set_display_setting(field, "\"a\"")
            .expect("the display setting is valid");
        session
            .apply_action_json(r#"{"pause":{"node":"C1"}}"#)
            .expect("the action is valid");
        while session.continue_rebuild(|| true) {}
        assert!(session.run.scenario().to_json().contains("pause"));
        assert!(session.set_display_setting(field, "7").is_err());
    }
}
