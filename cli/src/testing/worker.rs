//! Tests one program in a fresh [child process](crate::child), so that nothing leaks from one
//! program to the next.

use super::{TestsFile, failing_run};
use crate::child::{Child, Limits, Parent, Stop};
use crate::terminal::{Context, Failure};
use lightcone_base::format::capitalised;
use lightcone_diagram::Choices;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_diagram::{DiagramIndex, FigureRequest, FigureSize, fit_figure, lay_out};
use lightcone_grading::{InputError, TestReport, TestResult, TestRunner, TestStatus};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The work on a failure that is not needed for its verdict.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Extras {
    /// Runs to spend on minimising it, or `None` for the runner's default.
    pub shrink_budget: Option<u32>,
    pub draws_figure: bool,
}

impl Extras {
    pub(crate) const NONE: Extras = Extras {
        shrink_budget: Some(0),
        draws_figure: false,
    };
}

#[derive(Serialize, Deserialize)]
struct Request {
    program: String,
    tests: Option<String>,
    extras: Extras,
}

#[derive(Serialize, Deserialize)]
enum Reply {
    /// Without a tests file, a program that does not load has no tests.
    UnusableProgram(String),
    UnusableTests(String),
    /// The test at this index is new or has changed.
    Test(usize, TestResult),
    Figure(usize, String),
    Finished,
}

/// What testing a program gave.
#[derive(Default)]
pub(crate) struct Outcome {
    /// No test is pending.
    pub report: TestReport,
    /// SVG figures of failures, by the test's index.
    pub figures: BTreeMap<usize, String>,
    /// A clause that says why some tests failed without a verdict.
    pub problem: Option<String>,
    /// A mistake in the tests file that shows only with a program.
    pub tests_error: Option<String>,
}

impl Outcome {
    fn new(tests: Option<&TestsFile>) -> Outcome {
        let report = tests.map_or(TestReport::default(), |tests| tests.listing.clone());
        Outcome {
            report,
            ..Outcome::default()
        }
    }

    /// Fails every test, because the program cannot be read.
    pub(crate) fn unreadable(tests: &TestsFile, reason: &str) -> Outcome {
        let mut outcome = Outcome::new(Some(tests));
        let problem = format!("the file cannot be read: {}", reason.trim_end_matches('.'));
        outcome.fail_pending(&problem, &problem);
        outcome
    }

    /// Fails the first pending test with one clause, and the others with another.
    fn fail_pending(&mut self, first: &str, others: &str) {
        for (i, test) in self
            .report
            .tests
            .iter_mut()
            .filter(|test| is_pending(test))
            .enumerate()
        {
            let explain = capitalised(if i == 0 { first } else { others }) + ".";
            test.status = TestStatus::Failed { explain, run: None };
            self.problem = Some(first.into());
        }
    }

    fn record_stop(&mut self, stop: &Stop) {
        match self.report.tests.iter().find(|test| is_pending(test)) {
            Some(test) => {
                let cause = stop.describe(&format!("the test “{}”", test.name));
                self.fail_pending(&cause, &format!("not run: {cause}"));
            }
            None if self.report.tests.is_empty() => {
                self.problem = Some(stop.describe("the program"))
            }
            None => {}
        }
    }
}

fn is_pending(test: &TestResult) -> bool {
    test.status == TestStatus::Pending
}

/// How programs are tested.
pub(crate) struct Tester<'a> {
    pub tests: Option<&'a TestsFile>,
    pub limits: Limits,
    pub extras: Extras,
}

impl Tester<'_> {
    /// Fails only if no child process can be started.
    pub(crate) fn test(
        &self,
        program: &str,
        on_progress: impl Fn(&TestResult),
    ) -> Result<Outcome, Failure> {
        let mut outcome = Outcome::new(self.tests);
        let mut stop = self.attempt(program, self.extras, &mut outcome, &on_progress)?;
        // Minimising and drawing run the program too, and must not cost it any points.
        if stop.is_some()
            && self.extras != Extras::NONE
            && outcome.report.tests.iter().any(is_pending)
        {
            stop = self.attempt(program, Extras::NONE, &mut outcome, &on_progress)?;
        }
        if let Some(stop) = stop {
            outcome.record_stop(&stop);
        }
        Ok(outcome)
    }

    /// Adds the verdicts that `outcome` lacks, and returns what stopped the child.
    fn attempt(
        &self,
        program: &str,
        extras: Extras,
        outcome: &mut Outcome,
        on_progress: &impl Fn(&TestResult),
    ) -> Result<Option<Stop>, Failure> {
        let mut child = Child::start("test", self.limits)
            .context("cannot start the process that runs the tests")?;
        child.send(&Request {
            program: program.into(),
            tests: self.tests.map(|tests| tests.source.clone()),
            extras,
        });
        loop {
            match child.receive() {
                Ok(Reply::Test(index, test)) => {
                    on_progress(&test);
                    match outcome.report.tests.get_mut(index) {
                        Some(known) if is_pending(known) => *known = test,
                        Some(_) => {}
                        None => outcome.report.tests.push(test),
                    }
                }
                Ok(Reply::Figure(index, figure)) => _ = outcome.figures.insert(index, figure),
                Ok(Reply::UnusableProgram(error)) => {
                    outcome.problem = Some(error);
                    return Ok(None);
                }
                Ok(Reply::UnusableTests(error)) => {
                    let problem = format!(
                        "the tests file has an error in {}",
                        error.trim_end_matches('.')
                    );
                    outcome.fail_pending(&problem, &problem);
                    outcome.tests_error = Some(error);
                    return Ok(None);
                }
                Ok(Reply::Finished) => return Ok(None),
                Err(stop) => return Ok(Some(stop)),
            }
        }
    }
}

/// The child's side.
pub(crate) fn serve() -> Result<(), Failure> {
    let parent = Parent::connect()?;
    let Request {
        program,
        tests,
        extras,
    } = parent.receive()?;
    parent.restart_clock();
    let mut runner = match TestRunner::new(&program, None, tests.as_deref()) {
        Ok(runner) => runner,
        Err(InputError::Program(error)) => {
            return parent.send(&Reply::UnusableProgram(error.to_string()));
        }
        Err(InputError::Tests(error)) => {
            return parent.send(&Reply::UnusableTests(error.to_string()));
        }
    };
    if let Some(runs) = extras.shrink_budget {
        runner = runner.with_shrink_budget(runs);
    }
    let mut sent = BTreeMap::new();
    let mut has_more = true;
    loop {
        for (index, test) in runner.report().tests.iter().enumerate() {
            let state = (test.runs, is_pending(test));
            if sent.insert(index, state) == Some(state) {
                continue;
            }
            parent.send(&Reply::Test(index, test.clone()))?;
            let run = if extras.draws_figure {
                failing_run(test)
            } else {
                None
            };
            if let Some(figure) = run.and_then(|run| draw(run.public_scenario.text())) {
                parent.send(&Reply::Figure(index, figure))?;
            }
            if !is_pending(test) {
                parent.restart_clock();
            }
        }
        if !has_more {
            return parent.send(&Reply::Finished);
        }
        has_more = runner.step();
    }
}

/// The summary of a run as SVG.
fn draw(scenario: &str) -> Option<String> {
    let run = lightcone_engine::run(lightcone_labs::parse(scenario).ok()?);
    let index = DiagramIndex::of(&run);
    let choices = Choices {
        shows_steps: false,
        ..Choices::of(&run, &index)
    };
    let request = FigureRequest::story(FigureSize::FixedWidth, None);
    let view = fit_figure(&run, &index, &choices, request);
    let scene = lay_out(&run, &index, &view, &run.frame());
    Some(svg::write(
        &scene,
        &run,
        &index,
        Theme::Light,
        run.scenario().name(),
        "",
    ))
}
