//! Executes challenge commands and stores the user's progress.

use super::{ChallengeCommand, ChallengeEffect, ChallengeState, ChallengeStore, ReferenceSolution};
use crate::features::explore;
use crate::page::jobs::{Job, WorkerMessage};
use crate::page::platform::Worker;
use crate::page::screen::Tool;
use crate::page::{NO_WORKERS_MESSAGE, Page, WorkerRole};
use crate::persistence::work::{Item, Kind, WorkStore};
use crate::{Model, Store};
use lightcone_scenario::Labs;
use lightcone_split::split_point;

/// The active challenge and the user's progress.
pub struct Challenges {
    state: ChallengeStore,
    /// Shrinks the computer's solution.
    shrinker: Option<Box<dyn Worker>>,
}

impl Challenges {
    /// Loads the progress of earlier visits.
    pub(crate) fn new(labs: Labs, work: &WorkStore) -> Challenges {
        let texts = Vec::from_iter(work.items(Some(Kind::Challenges)).iter().map(Item::body));
        Challenges {
            state: Store::new(ChallengeState::from_text(labs, &texts.join(" ")), |_| {}),
            shrinker: None,
        }
    }

    pub fn model(&self) -> Model<ChallengeState> {
        self.state.model()
    }
}

#[split_point("tools")]
pub(crate) fn handle(page: &mut Page, command: ChallengeCommand) {
    let effect = page
        .challenge
        .state
        .change(|c| c.handle(command, &page.store.read()));
    save(page);
    let awaits_shrinker = page
        .challenge
        .state
        .read()
        .active
        .as_ref()
        .is_some_and(|t| t.reference_solution == ReferenceSolution::Shrinking);
    if !awaits_shrinker {
        page.challenge.shrinker = None;
    }
    match effect {
        ChallengeEffect::None => {}
        ChallengeEffect::Open(scenario) => {
            page.open_scenario_json(&scenario.to_json());
            page.open_tool(Some(Tool::Explore));
        }
        ChallengeEffect::StartJob(job) => start_shrinker(page, &job),
        ChallengeEffect::OpenFailingRun(failing_run) => {
            explore::open_failing_run(page, &failing_run)
        }
        ChallengeEffect::ShowError(message) => page.notices.error(message.into()),
    }
}

fn start_shrinker(page: &mut Page, job: &Job) {
    page.challenge.shrinker = WorkerRole::Challenge.spawn(page, job);
    if page.challenge.shrinker.is_none() {
        on_worker_message(page, WorkerMessage::Error(NO_WORKERS_MESSAGE.into()));
    }
}

pub(crate) fn on_worker_message(page: &mut Page, report: WorkerMessage) {
    if report.is_final() {
        page.challenge.shrinker = None;
    }
    page.challenge
        .state
        .change(|c| c.handle_worker_message(page.labs(), report));
}

/// Pauses and tells the user if the challenge was just solved. Returns whether it was.
pub(crate) fn check_solved(page: &mut Page) -> bool {
    if !page
        .challenge
        .state
        .read()
        .is_solved_by_run(&page.store.read())
    {
        return false;
    }
    let message = page
        .challenge
        .state
        .change(|c| c.record_solution(&page.store.read()));
    save(page);
    page.store.view(|s| s.player_mut().playback.pause());
    if let Some(message) = message {
        page.notices.info(message);
    }
    true
}

/// Includes the cards that other tabs have solved.
fn save(page: &Page) {
    let mut seen = Vec::new();
    for item in page.work.items(Some(Kind::Challenges)) {
        page.challenge
            .state
            .change(|state| state.add_solved(&item.body()));
        seen.push(item.version);
    }
    let text = page.challenge.state.read().to_text();
    page.work
        .save_as(0, Item::new(Kind::Challenges, "", &text), &seen);
}
