//! Runs a program's tests in a worker.

use crate::features::guide;
use crate::features::log_viewer::to_sentence;
use crate::page::jobs::{Job, TestJob, WorkerMessage};
use crate::page::{NO_WORKERS_MESSAGE, Page, WorkerRole};
use crate::session::{Session, ViewCommand};
use lightcone_grading::{TestReport, TestStatus};
use lightcone_program::test_cases;
use lightcone_protocol::Lab;
use lightcone_scenario::Scenario;
use lightcone_spec::Program;
use std::rc::Rc;

/// The tests of one version of a program.
#[derive(Clone, PartialEq)]
pub struct TestRun {
    pub program: Program,
    pub report: TestReport,
    pub is_running: bool,
    lacks_rules: bool,
    /// Why the tests ended early.
    error: Option<String>,
    /// The test whose failing run was opened last.
    pub opened: Option<usize>,
}

impl TestRun {
    pub fn summary(&self) -> String {
        let report = &self.report;
        let has_points = report.tests.iter().any(|test| test.max_points != 1.0);
        let points = if has_points {
            format!(" ({} of {} points)", report.points(), report.max_points())
        } else {
            String::new()
        };
        match &self.error {
            Some(error) => format!("The tests did not finish. {error}"),
            None if self.is_running => "Testing…".into(),
            None if self.lacks_rules => "The assignment’s rules were not checked, because \
                                              this run does not include them. Open the tests file \
                                              to check them. The results below are only for the \
                                              program’s own scenarios."
                .into(),
            None => format!("{}{points}.", report.summary()),
        }
    }
}

/// A link has a tests file without its rules and scenarios.
pub(super) fn lacks_rules(lab: &dyn Lab) -> bool {
    lab.spec()
        .program
        .is_some_and(|program| program.tests.is_some())
        && test_cases(lab).is_empty()
}

pub(super) fn start(page: &mut Page) {
    let lab = page.store.read().lab();
    let Some(program) = lab.spec().program else {
        return;
    };
    let lacks_rules = lacks_rules(lab);
    let tests = if lacks_rules { None } else { program.tests };
    let [processes, tests] = [program.processes, tests].map(|text| text.map(String::from));
    page.store.view(|s| s.player_mut().playback.pause());
    page.notices.dismiss();
    let report = TestReport::default();
    page.program.tests = Some(Rc::new(TestRun {
        program,
        report,
        is_running: true,
        lacks_rules,
        error: None,
        opened: None,
    }));
    let job = Job::Test(TestJob {
        program: program.source.into(),
        processes,
        tests,
    });
    page.program.tests_worker = WorkerRole::Tests.spawn(page, &job);
    if page.program.tests_worker.is_none() {
        on_tests_message(page, WorkerMessage::Error(NO_WORKERS_MESSAGE.into()));
    }
}

pub(crate) fn on_tests_message(page: &mut Page, message: WorkerMessage) {
    let Some(run) = page.program.tests.as_mut().map(Rc::make_mut) else {
        return;
    };
    run.is_running = !message.is_final();
    match message {
        WorkerMessage::Testing(report) | WorkerMessage::Tested(report) => run.report = report,
        WorkerMessage::Error(error) => run.error = Some(to_sentence(&error)),
        _ => {}
    }
    if !run.is_running {
        let TestRun {
            program, report, ..
        } = run.clone();
        page.program.tests_worker = None;
        guide::on_tests_finished(page, program, &report);
    }
}

/// Opens a failing run with the code that is in the editor now, so that it also shows whether a
/// change has helped.
pub(super) fn open_failure(page: &mut Page, index: usize) {
    let labs = page.labs();
    let Some(run) = page.program.tests.as_mut().map(Rc::make_mut) else {
        return;
    };
    let Some(TestStatus::Failed {
        run: Some(failing), ..
    }) = run.report.tests.get(index).map(|test| &test.status)
    else {
        return;
    };
    let scenario = labs.parse(&failing.scenario);
    run.opened = Some(index);
    let scenario: Scenario = match scenario {
        Ok(scenario) if page.store.read().document.program() == Some(run.program) => scenario,
        Ok(scenario) => scenario.with_lab(page.store.read().lab()),
        Err(error) => return page.notices.error(error.to_string()),
    };
    let mut session = Session::new(labs, scenario);
    session.go_to_violation(false);
    if let Some(violation) = session.run().violations().into_iter().next() {
        session.viewer().present_violation(violation.id);
        session
            .viewer()
            .handle_view_command(ViewCommand::Select(Some(violation.id)));
    }
    page.notices.dismiss();
    // Its program is the one in the editor, whose next edit must not start another item.
    let program = page.store.read().document.tree().work.program.get();
    session.document.tree().work.program.set(program);
    page.open_in_new_history_entry(session);
    page.open_tool(None);
    page.scroll_to_diagram();
}
