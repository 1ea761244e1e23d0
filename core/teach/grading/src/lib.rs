//! Runs the tests of a Python program: its own scenarios and a search, or the scenarios of a tests
//! file.
//!
//! A [`TestRunner`] makes one run per step, so that callers can show progress and stop it. Its
//! results depend only on the two files.
//!
//! A test first runs its scenario, and then random *variations* of it. To *settle* a run is to end
//! all faults, let it become quiet and check liveness. To *shrink* a failing run is to minimise it.

mod failure;
mod report;

pub use report::{FailingRun, TestReport, TestResult, TestStatus, format_points};

use lightcone_base::format::identifier_to_words;
use lightcone_engine::Run;
use lightcone_engine::explore::{self, BATCH_SIZE, Limits, RunResult, Search};
use lightcone_engine::shrink::Shrinker;
use lightcone_program::{
    NO_ERRORS, PYTHON, TestCase, TestOptions, error_in_tests, outline_tests, test_cases,
};
use lightcone_protocol::{Lab, UncheckedRule};
use lightcone_scenario::Scenario;
use lightcone_spec::{LabSpec, ProgramError};
use std::collections::VecDeque;

/// The name of the test that searches, which a program without a tests file has.
pub const SEARCH_TEST: &str = "search";
const SEARCH_RUNS: u32 = 200;
const DEFAULT_SHRINK_BUDGET: u32 = 300;
const NO_RULE_NOTE: &str = "There is no rule, so this only shows that no handler raised an \
                            exception. Add one named always_… or finally_…, or use a tests file.";

/// Why there are no tests to run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum InputError {
    /// The program does not load, and there is no tests file. With one, such a program fails every
    /// test instead.
    Program(ProgramError),
    /// The tests file has an error.
    Tests(ProgramError),
}

/// How much the runs of a test have checked so far.
#[derive(Default)]
struct Coverage {
    /// Why the test cannot pass: a sentence for each rule that was left out.
    gaps: Vec<String>,
    /// Sentences about the scope of the runs.
    notes: Vec<String>,
}

impl Coverage {
    fn new(spec: &LabSpec) -> Coverage {
        let mut coverage = Coverage::default();
        // Every program has `NO_ERRORS`, which says nothing about the protocol.
        if spec.rules.iter().all(|rule| rule.name == NO_ERRORS) {
            coverage.gaps.push(NO_RULE_NOTE.into());
        }
        coverage
    }

    /// Keeps the gaps of the first run that has any.
    fn add_run(&mut self, run: &Run) {
        let describe = |unchecked: &UncheckedRule| {
            let rule = identifier_to_words(unchecked.rule);
            format!("The rule “{rule}” was not checked: {}.", unchecked.reason)
        };
        if self.gaps.is_empty() {
            self.gaps.extend(run.unchecked_rules().iter().map(describe));
        }
    }

    /// The status if no run fails.
    fn into_status(self) -> TestStatus {
        if self.gaps.is_empty() {
            TestStatus::Passed { notes: self.notes }
        } else {
            TestStatus::Unchecked {
                notes: [self.gaps, self.notes].concat(),
            }
        }
    }
}

/// What is left to do for a test.
enum Task {
    /// Runs the scenario itself, and then its variations.
    Scenario {
        scenario: Scenario,
        options: TestOptions,
        coverage: Coverage,
    },
    /// Tries runs with random requests and faults. `batch` has the results that `search` has not
    /// merged yet.
    Search {
        search: Box<Search>,
        batch: Vec<RunResult>,
        coverage: Coverage,
    },
    /// Minimises `original`, which violates a rule.
    Shrink {
        original: Scenario,
        shrinker: Box<Shrinker>,
    },
    Finish(TestStatus),
}

/// Runs all tests of one program.
pub struct TestRunner {
    report: TestReport,
    /// One task for each pending test. The pending tests are the last ones in `report`.
    tasks: VecDeque<Task>,
    shrink_budget: u32,
}

/// Lists the tests of a tests file, all pending. Refuses tests that cannot judge a program.
pub fn list_tests(tests: &str) -> Result<TestReport, ProgramError> {
    Ok(TestReport {
        tests: outline_tests(tests, "")?
            .iter()
            .map(pending_result)
            .collect(),
    })
}

fn load_failure(error: &ProgramError) -> String {
    let full_stop = if error.message.ends_with(['.', '?']) {
        ""
    } else {
        "."
    };
    format!("The program does not load: {error}{full_stop}")
}

fn pending_result(case: &TestCase) -> TestResult {
    let TestOptions {
        points,
        search_runs,
        violated_rules,
    } = &case.options;
    TestResult {
        name: case.name.clone(),
        description: case.description.clone(),
        max_points: *points,
        runs: 0,
        max_runs: if violated_rules.is_empty() {
            1 + search_runs
        } else {
            1
        },
        status: TestStatus::Pending,
    }
}

/// The work for one test. It fails at once if its scenario or the program could not be loaded.
fn task_for(case: &TestCase, lab: Option<&'static dyn Lab>) -> Task {
    match (&case.scenario, lab) {
        (Ok(builtin), Some(lab)) => Task::Scenario {
            scenario: Scenario::parse(&builtin.json(), &[lab])
                .expect("loading has checked the scenario"),
            options: case.options.clone(),
            coverage: Coverage::new(lab.spec()),
        },
        (scenario, _) => Task::Finish(TestStatus::Failed {
            explain: scenario.clone().err().unwrap_or_default(),
            run: None,
        }),
    }
}

impl TestRunner {
    /// `processes` is `setup.processes` of an anysystem program without a tests file.
    pub fn new(
        program: &str,
        processes: Option<&str>,
        tests: Option<&str>,
    ) -> Result<TestRunner, InputError> {
        let loaded = (PYTHON.load_with_tests)(program, processes, tests);
        let cases = match (&loaded, tests) {
            (Err(error), None) => return Err(InputError::Program(error.clone())),
            (Err(error), Some(_)) if let Some(error) = error_in_tests(error) => {
                return Err(InputError::Tests(error));
            }
            (Err(error), Some(tests)) => {
                outline_tests(tests, &load_failure(error)).map_err(InputError::Tests)?
            }
            (Ok(lab), Some(tests)) => {
                list_tests(tests).map_err(InputError::Tests)?;
                test_cases(*lab)
            }
            (Ok(lab), None) => test_cases(*lab),
        };

        let task = |case: &TestCase| task_for(case, loaded.as_ref().ok().copied());
        let mut runner = TestRunner {
            report: TestReport {
                tests: cases.iter().map(pending_result).collect(),
            },
            tasks: cases.iter().map(task).collect(),
            shrink_budget: DEFAULT_SHRINK_BUDGET,
        };
        if let (Ok(lab), None) = (loaded, tests) {
            runner.add_search(lab);
        }
        Ok(runner)
    }

    fn add_search(&mut self, lab: &'static dyn Lab) {
        let search = Box::new(Search::new(Scenario::empty(lab)));
        let coverage = Coverage {
            notes: explore::describe_search_scope(lab.spec()),
            ..Coverage::new(lab.spec())
        };
        self.tasks.push_back(Task::Search {
            search,
            batch: Vec::new(),
            coverage,
        });
        self.report.tests.push(TestResult {
            name: SEARCH_TEST.into(),
            description: format!("Tries {SEARCH_RUNS} runs with random requests and faults."),
            max_points: 1.0,
            runs: 0,
            max_runs: SEARCH_RUNS,
            status: TestStatus::Pending,
        });
    }

    /// Sets the number of runs that minimising a failing run may take.
    pub fn with_shrink_budget(self, runs: u32) -> TestRunner {
        TestRunner {
            shrink_budget: runs,
            ..self
        }
    }

    /// Shortens each search to this many runs, for a quicker but weaker verdict.
    pub fn with_run_limit(mut self, runs: u32) -> TestRunner {
        for test in &mut self.report.tests {
            test.max_runs = test.max_runs.min(runs);
        }
        self
    }

    /// The results so far.
    pub fn report(&self) -> &TestReport {
        &self.report
    }

    /// Runs the remaining tests.
    pub fn finish(mut self) -> TestReport {
        while self.step() {}
        self.report
    }

    /// Makes one run. Returns false when all tests are done.
    pub fn step(&mut self) -> bool {
        let index = self.report.tests.len() - self.tasks.len();
        let Some(task) = self.tasks.pop_front() else {
            return false;
        };
        let mut test = CurrentTest {
            result: &mut self.report.tests[index],
            shrink_budget: self.shrink_budget,
        };
        match test.advance(task) {
            Task::Finish(status) => test.result.status = status,
            next => self.tasks.push_front(next),
        }
        !self.tasks.is_empty()
    }
}

struct CurrentTest<'a> {
    result: &'a mut TestResult,
    shrink_budget: u32,
}

impl CurrentTest<'_> {
    /// Does one step of `task`, and returns what is left to do.
    fn advance(&mut self, task: Task) -> Task {
        match task {
            Task::Scenario {
                scenario,
                options,
                coverage,
            } => self.run_scenario(scenario, options, coverage),
            Task::Search {
                search,
                batch,
                coverage,
            } => self.search(search, batch, coverage),
            Task::Shrink {
                original,
                mut shrinker,
            } => {
                let is_unfinished = shrinker.step();
                if is_unfinished {
                    Task::Shrink { original, shrinker }
                } else {
                    self.fail(failure::smaller_of(original, &shrinker.best_so_far()))
                }
            }
            Task::Finish(_) => task,
        }
    }

    fn run_scenario(
        &mut self,
        scenario: Scenario,
        options: TestOptions,
        mut coverage: Coverage,
    ) -> Task {
        let mut run = match self.result.runs {
            0 => lightcone_engine::run(scenario.clone()),
            number => explore::run_variation(
                &scenario,
                number.into(),
                &Limits::from_spec(scenario.lab.spec()),
            ),
        };
        self.result.runs += 1;
        let is_variation = self.result.runs > 1;

        // Liveness is checked only when a run settles. So settle it, unless it already has a
        // violation and all those that the test expects.
        let unsettled = run.scenario().clone();
        let is_missing = |run: &Run, rule: &String| {
            run.violations()
                .iter()
                .all(|violation| violation.rule != rule)
        };
        if !run.is_violated()
            || options
                .violated_rules
                .iter()
                .any(|rule| is_missing(&run, rule))
        {
            run.settle();
        }

        if let Some(interruption) = run.interruption() {
            return Task::Finish(TestStatus::Failed {
                explain: format!("{}.", interruption.message),
                run: None,
            });
        }
        if let Some(rule) = options
            .violated_rules
            .iter()
            .find(|rule| is_missing(&run, rule))
        {
            let explain = format!(
                "This scenario should violate the rule “{}”, but it does not.",
                identifier_to_words(rule)
            );
            return Task::Finish(TestStatus::Failed { explain, run: None });
        }

        // A variation may break the protocol's assumptions, and then its violations do not count.
        // The scenario itself must keep the rules, whatever it does.
        let is_ignored = is_variation && explore::is_outside_assumptions(&run);
        if options.violated_rules.is_empty() && run.is_violated() && !is_ignored {
            return self.shrink(&unsettled, run);
        }

        // The expected violation is all that such a test asks for.
        if !options.violated_rules.is_empty() {
            return Task::Finish(TestStatus::Passed { notes: Vec::new() });
        }
        if !is_ignored {
            coverage.add_run(&run);
        }
        if !is_variation && let Some(assumption) = run.broken_assumptions().first() {
            coverage.notes.push(assumption.explain.clone());
        }

        if self.result.runs >= self.result.max_runs {
            return Task::Finish(coverage.into_status());
        }
        Task::Scenario {
            scenario,
            options,
            coverage,
        }
    }

    fn search(
        &mut self,
        mut search: Box<Search>,
        mut batch: Vec<RunResult>,
        coverage: Coverage,
    ) -> Task {
        let attempt = search.attempt(self.result.runs.into());
        self.result.runs += 1;
        if let Some(found) = &attempt.found {
            return self.shrink(
                &found.scenario,
                explore::run_and_settle(found.scenario.clone()),
            );
        }
        if self.result.runs == self.result.max_runs {
            return Task::Finish(coverage.into_status());
        }
        batch.push(attempt);
        if batch.len() as u64 == BATCH_SIZE {
            search.merge_batch(std::mem::take(&mut batch));
        }
        Task::Search {
            search,
            batch,
            coverage,
        }
    }

    /// Starts to minimise a failing run, or fails the test at once if that is not possible.
    /// `failed` is the run of `unsettled`, and has been settled if it needs that to fail.
    fn shrink(&self, unsettled: &Scenario, failed: Run) -> Task {
        if let Some(status) = failure::status_if_too_long(&failed) {
            return Task::Finish(status);
        }
        let original = failure::up_to_violation(&failed);
        // The run may be long after its violation, and minimising begins by repeating all of it.
        drop(failed);
        if self.shrink_budget == 0 {
            return self.fail(original);
        }
        match Shrinker::new(unsettled, self.shrink_budget) {
            Some(shrinker) => Task::Shrink {
                original,
                shrinker: Box::new(shrinker),
            },
            None => self.fail(original),
        }
    }

    fn fail(&self, scenario: Scenario) -> Task {
        Task::Finish(failure::failed_status(&self.result.name, scenario))
    }
}
