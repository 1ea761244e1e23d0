//! Stored runs that expose known bugs, so that tests need not search for them again.
//!
//! A file maps the name of each bug to a rule and a short scenario. The scenario leaves out a
//! program's source, so it stays valid until the program behaves differently. `UPDATE_EXPECT=1`
//! records the runs that are missing or no longer fail, and removes those of unknown bugs.

use lightcone_engine::explore::{Limits, run_and_settle};
use lightcone_engine::shrink::Shrinker;
use lightcone_engine::{Run, run};
use lightcone_protocol::Lab;
use lightcone_scenario::{PROGRAM_KEY, Scenario, TESTS_KEY};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::PathBuf;

/// A stored run only has to be short, not minimal, so shrinking stops at this many actions.
const SHORT_RUN_ACTIONS_MAX: usize = 6;
/// In runs.
const SHRINK_BUDGET: u32 = 60;

/// A switch of a lab, or a mistake planted in a program.
pub struct Bug<'a> {
    pub name: &'a str,
    /// The rule that it violates. `None` stands for the first rule that its run violated when it
    /// was recorded.
    pub rule: Option<&'a str>,
    pub broken_lab: &'static dyn Lab,
    /// Must pass the same run with all switches off.
    pub correct_lab: &'static dyn Lab,
}

impl Bug<'_> {
    /// Checks that an entry of the file fails with this bug and passes without it.
    fn replay(&self, entry: &Value) -> Result<Scenario, String> {
        let rule = self
            .rule
            .or(entry["rule"].as_str())
            .ok_or("its stored run names no rule")?;
        let scenario = read_scenario(entry, self.broken_lab)?;
        let violates_rule = |run: &Run| {
            run.violations()
                .iter()
                .any(|violation| violation.rule == rule)
        };
        let mut broken = run(scenario.clone());
        // A broken protocol may never become idle, which makes settling slow.
        if !violates_rule(&broken) {
            broken.settle();
        }
        if !violates_rule(&broken) {
            return Err(format!("its stored run does not violate {rule}"));
        }
        let mut correct = read_scenario(entry, self.correct_lab)?;
        correct.setup.broken.clear();
        match run_and_settle(correct).violations().first() {
            Some(violation) => Err(format!(
                "its stored run violates {} even without the bug",
                violation.rule
            )),
            None => Ok(scenario),
        }
    }

    /// Shrinks a scenario and returns its entry for the file, if it exposes this bug.
    fn record(&self, scenario: Scenario) -> Option<Value> {
        let rules = self.broken_lab.spec().rules.iter().map(|rule| rule.name);
        let watched = rules.filter(|name| self.rule == Some(*name)).collect();
        let mut shrinker = Shrinker::with_limits(
            &scenario,
            Limits {
                watched,
                ..Limits::default()
            },
            SHRINK_BUDGET,
        )?;
        let mut versions = vec![scenario];
        let mut size = shrinker.size();
        while size.acts > SHORT_RUN_ACTIONS_MAX && shrinker.step() {
            if shrinker.size() != size {
                size = shrinker.size();
                versions.push(shrinker.best_so_far().scenario);
            }
        }
        versions.push(shrinker.best_so_far().scenario);
        // The smallest version may break an assumption of the protocol, and then fails without the
        // bug too.
        let entries = versions
            .into_iter()
            .map(|version| write_entry(version, shrinker.rule()));
        entries.rev().find(|entry| self.replay(entry).is_ok())
    }
}

fn write_entry(scenario: Scenario, rule: &str) -> Value {
    let text = Scenario {
        title: String::new(),
        steps: Vec::new(),
        ..scenario
    }
    .to_json_line();
    let mut scenario: Value = serde_json::from_str(&text).expect("a scenario is JSON");
    if let Some(Value::Object(setup)) = scenario.get_mut("setup") {
        setup.remove(PROGRAM_KEY);
        setup.remove(TESTS_KEY);
    }
    json!({"rule": rule, "scenario": scenario})
}

fn read_scenario(entry: &Value, lab: &'static dyn Lab) -> Result<Scenario, String> {
    let mut scenario = entry["scenario"].clone();
    if let Some(program) = lab.spec().program {
        scenario["setup"][PROGRAM_KEY] = program.source.into();
        if let Some(tests) = program.tests {
            scenario["setup"][TESTS_KEY] = tests.into();
        }
    }
    Scenario::parse(&scenario.to_string(), &[lab])
        .map_err(|error| format!("its stored run is invalid ({error})"))
}

/// A file of stored runs. One test replays all of them, and then calls [`FailingRuns::finish`].
pub struct FailingRuns {
    path: PathBuf,
    is_updating: bool,
    pending: BTreeMap<String, Value>,
    replayed: BTreeMap<String, Value>,
}

impl FailingRuns {
    /// A missing file counts as empty.
    pub fn open(path: impl Into<PathBuf>) -> FailingRuns {
        let path = path.into();
        let pending = match std::fs::read_to_string(&path) {
            Ok(text) => serde_json::from_str(&text)
                .unwrap_or_else(|error| panic!("{}: {error}", path.display())),
            Err(error) if error.kind() == ErrorKind::NotFound => BTreeMap::new(),
            Err(error) => panic!("{}: {error}", path.display()),
        };
        let is_updating = std::env::var_os("UPDATE_EXPECT").is_some();
        FailingRuns {
            path,
            is_updating,
            pending,
            replayed: BTreeMap::new(),
        }
    }

    /// Asserts that the bug's stored run violates its rule, and no rule without the bug. Returns
    /// the run's scenario.
    ///
    /// `candidates` should be lazy, because it is only needed to record a run.
    pub fn replay(
        &mut self,
        bug: &Bug<'_>,
        mut candidates: impl Iterator<Item = Scenario>,
    ) -> Scenario {
        let context = format!("{}: {:?}", self.path.display(), bug.name);
        assert!(
            !self.replayed.contains_key(bug.name),
            "{context}: two bugs have this name."
        );
        let stored = self
            .pending
            .remove(bug.name)
            .ok_or_else(|| "it has no stored run".to_string());
        let (scenario, entry) = match stored.and_then(|entry| Ok((bug.replay(&entry)?, entry))) {
            Ok(replayed) => replayed,
            Err(_) if self.is_updating => {
                let entry = candidates.find_map(|candidate| bug.record(candidate));
                let entry = entry.unwrap_or_else(|| {
                    panic!("{context}: found no run that fails only with this bug.")
                });
                (
                    bug.replay(&entry).expect("recording has replayed it"),
                    entry,
                )
            }
            Err(problem) => {
                panic!("{context}: {problem}. To record one, run this test with UPDATE_EXPECT=1.")
            }
        };
        self.replayed.insert(bug.name.into(), entry);
        scenario
    }

    /// Asserts that every stored run was replayed. With `UPDATE_EXPECT=1`, writes the file instead.
    pub fn finish(self) {
        let path = self.path.display();
        if self.is_updating {
            let lines = Vec::from_iter(
                self.replayed
                    .iter()
                    .map(|(name, entry)| format!("  {}: {entry}", json!(name))),
            );
            let text = format!("{{\n{}\n}}\n", lines.join(",\n"));
            std::fs::write(&self.path, text).unwrap_or_else(|error| panic!("{path}: {error}"));
        } else if let Some(name) = self.pending.keys().next() {
            panic!(
                "{path}: {name:?}: there is no such bug. To remove its run, run this test with \
                 UPDATE_EXPECT=1."
            );
        }
    }
}
