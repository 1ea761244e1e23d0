//! Runs the search for a violation in a worker and opens its result.

use super::{ExploreCommand, ExploreEffect, Explorer, ExplorerStore};
use crate::Model;
use crate::features::branches::{self, BranchCommand};
use crate::features::script;
use crate::page::jobs::{FailingRunSummary, Job, WorkerMessage};
use crate::page::platform::Worker;
use crate::page::screen::Tool;
use crate::page::{NO_WORKERS_MESSAGE, Page, WorkerRole};
use crate::session::{CompareTarget, Session};
use lightcone_diagram::Axis;
use lightcone_scenario::Scenario;
use lightcone_split::split_point;
use lightcone_trace::Action;

/// The search and its worker.
#[derive(Default)]
pub struct Exploration {
    state: ExplorerStore,
    /// Dropping it terminates the worker.
    worker: Option<Box<dyn Worker>>,
}

impl Exploration {
    pub fn model(&self) -> Model<Explorer> {
        self.state.model()
    }
}

#[split_point("tools")]
pub(crate) fn handle(page: &mut Page, command: ExploreCommand) {
    // The search would start from the last script without an error.
    if matches!(command, ExploreCommand::Start | ExploreCommand::Shrink)
        && script::refuse_if_faulty(page)
    {
        return;
    }
    let effect = page
        .explore
        .state
        .change(|e| e.handle(command, &page.store.read()));
    if matches!(
        effect,
        ExploreEffect::Open(_) | ExploreEffect::HighlightStep(..) | ExploreEffect::Compare(_)
    ) {
        page.scroll_to_diagram();
    }
    match effect {
        ExploreEffect::None => {}
        ExploreEffect::StartJob(job) => start_search(page, &job),
        ExploreEffect::Pause { paused } => {
            if let Some(worker) = &page.explore.worker {
                worker.set_paused(paused);
            }
        }
        ExploreEffect::StopJob => page.explore.worker = None,
        ExploreEffect::Open(failing_run) => open_failing_run(page, &failing_run),
        ExploreEffect::HighlightStep(failing_run, step) => {
            go_to_failing_run(page, &failing_run);
            page.store
                .view(|s| s.highlight_violation_step(failing_run.steps[step].clone()));
        }
        ExploreEffect::Compare(failing_run) => {
            go_to_failing_run(page, &failing_run);
            branches::handle(
                page,
                BranchCommand::CompareWithNew(CompareTarget::CorrectProtocol),
            );
        }
        ExploreEffect::ShowError(reason) => page.notices.error(reason),
    }
}

fn start_search(page: &mut Page, job: &Job) {
    page.store.view(|s| s.player_mut().playback.pause());
    page.notices.dismiss();
    page.explore.worker = WorkerRole::Search.spawn(page, job);
    if page.explore.worker.is_none() {
        on_worker_message(page, WorkerMessage::Error(NO_WORKERS_MESSAGE.into()));
    }
}

pub(crate) fn on_worker_message(page: &mut Page, report: WorkerMessage) {
    if report.is_final() {
        page.explore.worker = None;
    }
    let message = page
        .explore
        .state
        .change(|e| e.handle_worker_message(report, page.platform.now_ms()));
    if let Some(message) = message {
        page.notices.info(message);
    }
}

/// Goes to a run's violation, and opens the run only if it is not the current one.
fn go_to_failing_run(page: &mut Page, failing_run: &FailingRunSummary) {
    // Playing and settling change a scenario's end.
    let normalize = |mut scenario: Scenario| {
        scenario
            .acts
            .retain(|planned| planned.act != Action::Settle);
        Scenario {
            until_us: 0,
            ..scenario
        }
    };
    let current = normalize(page.store.read().document.scenario());
    if page
        .labs()
        .parse(&failing_run.scenario)
        .is_ok_and(|found| normalize(found) == current)
    {
        page.store.view(|s| s.present_violation(failing_run.record));
    } else {
        open_failing_run(page, failing_run);
    }
    page.notices.dismiss();
}

/// Opens a run at its violation.
pub(crate) fn open_failing_run(page: &mut Page, failing_run: &FailingRunSummary) {
    match page.labs().parse(&failing_run.scenario) {
        Ok(scenario) => {
            let mut session = Session::new(page.labs(), scenario);
            session.go_to_violation(failing_run.settle);
            if !failing_run.steps.is_empty() {
                session.viewer().present_violation(failing_run.record);
            }
            if failing_run.settle {
                // Settling takes seconds, next to which every arrow would be vertical.
                session.viewer().set_axis(Axis::Story);
                session.viewer().fit();
            }
            page.open_in_new_history_entry(session);
            page.open_tool(Some(Tool::Explore));
            page.notices.error(format!(
                "The search found this run. {}",
                failing_run.description()
            ));
        }
        Err(e) => page.notices.error(e.to_string()),
    }
}
