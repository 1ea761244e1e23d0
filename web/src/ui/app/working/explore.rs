//! The search for a run that breaks a rule: its helper, and what is opened of it.

use super::From;
use crate::model::command::{Command, Tab};
use crate::model::session::Session;
use crate::model::work::explore::{Deed, ExploreCommand};
use crate::model::work::{Bad, Job, Word};
use crate::platform::{self, Helper};
use crate::ui::app::{App, Msg};
use lightcone_core::engine::explore::CONDITION;
use lightcone_core::labs;
use yew::prelude::*;

impl App {
    /// Carries out a wish about the search.
    pub(in crate::ui::app) fn explore(&mut self, ctx: &Context<Self>, wish: ExploreCommand) {
        let deed = {
            let session = self.store.read();
            self.explorer.change(|e| e.wish(wish, &session))
        };
        match deed {
            Deed::Nothing => {}
            Deed::Begin(job) => self.begin_search(ctx, &job),
            Deed::Pause { paused: still } => {
                if let Some(helper) = &self.searcher {
                    helper.pause(still);
                }
            }
            Deed::End => self.searcher = None,
            Deed::Open(bad) => self.open_bad(ctx, &bad),
            Deed::Refuse(why) => self.say(ctx, why, true),
        }
    }

    fn begin_search(&mut self, ctx: &Context<Self>, job: &Job) {
        self.store.change(Session::pause);
        self.notice = None;
        let link = ctx.link().clone();
        self.searcher = Helper::start(&job.json(), move |word| link.send_message(Msg::Word(From::Search, word)));
        if self.searcher.is_none() {
            let none = "This browser has no workers, in which this work could be done.";
            self.hear_search(ctx, Word::Error(none.into()));
        }
    }

    /// A word of the helper that searches.
    pub(in crate::ui::app) fn hear_search(&mut self, ctx: &Context<Self>, word: Word) {
        let over = word.is_answer();
        let said = self.explorer.change(|e| e.hear(word, platform::now_ms()));
        if over {
            self.searcher = None;
        }
        if let Some(said) = said {
            self.say(ctx, said, false);
        }
    }

    /// Opens a bad run at the record that breaks the rule.
    pub(super) fn open_bad(&mut self, ctx: &Context<Self>, bad: &Bad) {
        match labs::parse(&bad.scenario) {
            Ok(scenario) => {
                let mut session = Session::new(scenario);
                session.go_to_violation(bad.settle);
                self.open_in_new_entry(session, "open a bad run".into());
                self.carry_out_opening(ctx, Command::Tab(Tab::Explore));
                let says =
                    if bad.rule == CONDITION { bad.says() } else { format!("{} is broken. {}", bad.rule, bad.explain) };
                self.say(ctx, format!("A run that the search has found. {says}"), true);
            }
            Err(e) => self.say(ctx, e.to_string(), true),
        }
    }
}
