//! Executes challenge commands and stores the user's progress.

use super::WorkerRole;
use crate::model::command::{Command, Tab};
use crate::model::work::challenge::{Challenge, ChallengeCommand, ChallengeRef, Effect, Machine};
use crate::model::work::{Job, Report};
use crate::model::{Store, session::Session};
use crate::platform;
use crate::ui::app::App;
use yew::prelude::*;

const STORED_SOLVED: &str = "lightcone.solved";

pub(in crate::ui::app) fn kept_cards() -> ChallengeRef {
    let kept = platform::stored(STORED_SOLVED).map(|text| Challenge::from_text(&text));
    Store::new(kept.unwrap_or_default(), |_| {})
}

impl App {
    pub(in crate::ui::app) fn challenge(&mut self, ctx: &Context<Self>, command: ChallengeCommand) {
        let effect = {
            let session = self.store.read();
            self.cards.change(|c| c.handle(command, &session))
        };
        platform::store(STORED_SOLVED, &self.cards.read().text());
        let waits = self.cards.read().taken.as_ref().is_some_and(|t| t.machine == Machine::Asked);
        if !waits {
            self.workers.challenge_shrinker = None;
        }
        match effect {
            Effect::Nothing => {}
            Effect::Open(scenario) => {
                self.open_text(&scenario.to_json());
                self.carry_out_opening(ctx, Command::Tab(Tab::Explore));
            }
            Effect::Begin(job) => self.begin_shrinker(ctx, &job),
            Effect::Bad(bad) => self.open_bad(ctx, &bad),
            Effect::Say(what) => self.notices.error(what.into()),
        }
    }

    fn begin_shrinker(&mut self, ctx: &Context<Self>, job: &Job) {
        self.workers.challenge_shrinker = WorkerRole::Challenge.spawn(ctx, job);
        if self.workers.challenge_shrinker.is_none() {
            self.hear_shrinker(Report::Error(super::NO_WORKERS.into()));
        }
    }

    pub(in crate::ui::app) fn hear_shrinker(&mut self, report: Report) {
        self.cards.change(|c| c.hear(report));
    }

    /// Pauses and tells the user if the challenge was just solved. Returns whether it was.
    pub(in crate::ui::app) fn watch_card(&mut self) -> bool {
        if !self.cards.read().is_due(&self.store.read()) {
            return false;
        }
        let said = {
            let session = self.store.read();
            self.cards.change(|c| c.solve(&session))
        };
        platform::store(STORED_SOLVED, &self.cards.read().text());
        self.store.change(Session::pause);
        if let Some(said) = said {
            self.notices.info(said);
        }
        true
    }
}
