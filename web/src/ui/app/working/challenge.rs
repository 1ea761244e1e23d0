//! The cards “Make it go wrong yourself”: what they open, and what is kept of them.

use super::From;
use crate::model::command::{Command, Tab};
use crate::model::work::challenge::{Challenge, ChallengeCommand, ChallengeRef, Deed, Machine};
use crate::model::work::{Job, Word};
use crate::model::{Store, session::Session};
use crate::platform::{self, Helper};
use crate::ui::app::{App, Msg};
use yew::prelude::*;

/// Where the page keeps which cards were solved.
const STORED_SOLVED: &str = "lightcone.solved";

/// The cards, as they were left at the last visit.
pub(in crate::ui::app) fn kept_cards() -> ChallengeRef {
    let kept = platform::stored(STORED_SOLVED).map(|text| Challenge::from_text(&text));
    Store::new(kept.unwrap_or_default(), |_| {})
}

impl App {
    /// Carries out a wish about the cards.
    pub(in crate::ui::app) fn challenge(&mut self, ctx: &Context<Self>, wish: ChallengeCommand) {
        let deed = {
            let session = self.store.read();
            self.cards.change(|c| c.wish(wish, &session))
        };
        platform::store(STORED_SOLVED, &self.cards.read().text());
        let waits = self.cards.read().taken.as_ref().is_some_and(|t| t.machine == Machine::Asked);
        if !waits {
            self.rival = None;
        }
        match deed {
            Deed::Nothing => {}
            Deed::Open(scenario) => {
                self.open_text(ctx, &scenario.to_json());
                self.carry_out_opening(ctx, Command::Tab(Tab::Explore));
            }
            Deed::Begin(job) => self.begin_rival(ctx, &job),
            Deed::Bad(bad) => self.open_bad(ctx, &bad),
            Deed::Say(what) => self.say(ctx, what.into(), true),
        }
    }

    fn begin_rival(&mut self, ctx: &Context<Self>, job: &Job) {
        let link = ctx.link().clone();
        self.rival = Helper::start(&job.json(), move |word| link.send_message(Msg::Word(From::Rival, word)));
        if self.rival.is_none() {
            self.hear_rival(Word::Error("This browser has no workers, in which this work could be done.".into()));
        }
    }

    /// A word of the helper that makes the machine's run small.
    pub(in crate::ui::app) fn hear_rival(&mut self, word: Word) {
        if word.is_answer() {
            self.rival = None;
        }
        self.cards.change(|c| c.hear(word));
    }

    /// Whether the card that was taken is solved by now.
    pub(in crate::ui::app) fn watch_card(&mut self, ctx: &Context<Self>) -> bool {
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
            self.say(ctx, said, false);
        }
        true
    }
}
