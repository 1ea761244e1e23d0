//! Rebuilds the run after a display-only setup field has changed, a few milliseconds per frame. The
//! rebuilt run is swapped in when it has caught up.

use crate::session::BranchTree;
use lightcone_engine::Run;
use lightcone_scenario::Scenario;
use lightcone_spec::Value;

/// Records between deadline checks.
const REBUILD_RECORDS_PER_CHECK: u32 = 256;

/// A run being rebuilt.
pub(super) struct Rebuild {
    run: Run,
    field: &'static str,
    value: Value,
}

impl Rebuild {
    pub(in crate::session) fn new(
        scenario: &Scenario,
        field: &'static str,
        value: Value,
    ) -> Rebuild {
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

    pub(super) fn has_lab_of(&self, run: &Run) -> bool {
        self.run.scenario().lab == run.scenario().lab
    }

    /// Simulates until `should_yield` returns true. Returns whether it has caught up with `run`.
    pub(super) fn catch_up(&mut self, run: &Run, mut should_yield: impl FnMut() -> bool) -> bool {
        let current = run.scenario();
        let rebuilt = self.run.scenario();
        if current.acts != rebuilt.acts
            || current.seed != rebuilt.seed
            || current.network != rebuilt.network
        {
            // The scenario changed meanwhile.
            *self = Rebuild::new(current, self.field, self.value.clone());
        }
        let target_len = run.trace().len();
        while self.run.trace().len() < target_len {
            let before = self.run.trace().len();
            self.run.seek(
                before
                    .saturating_add(REBUILD_RECORDS_PER_CHECK)
                    .min(target_len),
            );
            assert!(
                self.run.trace().len() > before,
                "what is looked at changes nothing that happens"
            );
            if should_yield() {
                return false;
            }
        }
        true
    }

    /// Gives all branches the new value.
    pub(super) fn finish(self, tree: &mut BranchTree) -> Run {
        tree.set_display_setting(self.field, &self.value);
        self.run
    }
}

/// The lab's display-only field and its value.
pub(super) fn display_setting(run: &Run) -> Option<(&'static str, Value)> {
    let spec = run.scenario().lab.spec();
    let field = spec.shows?;
    Some((field, run.scenario().setup.fields.value(spec.setup, field)))
}
