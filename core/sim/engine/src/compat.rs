//! The names that methods had in released versions, for code outside this repository.

use crate::event_ref::EventRef;
use crate::explore::systematic::{SearchStats, SystematicSearch};
use crate::explore::{Condition, Coverage, FailingRun, Fault, Limits, RunResult, Search};
use crate::shrink::{MinimisedRun, Pass, PassResult, Shrinker};
use crate::{Run, ViolationReport};
use lightcone_base::ids::RecordId;
use lightcone_base::table::TextTable;
use lightcone_protocol::TimingAdvice;
use lightcone_scenario::Scenario;
use lightcone_spec::LabSpec;
use lightcone_trace::Action;
use lightcone_trace::explanation::{Explanation, Question};
use std::rc::Rc;

#[doc(hidden)]
impl Condition {
    pub fn ready(spec: &LabSpec) -> Vec<(String, String)> {
        Self::examples(spec)
    }
}

#[doc(hidden)]
impl Fault {
    pub const fn says(self) -> &'static str {
        self.description()
    }
    pub fn named(name: &str) -> Option<Fault> {
        Self::from_name(name)
    }
}

#[doc(hidden)]
impl Limits {
    pub fn counts(&self, rule: &str) -> bool {
        self.watches_rule(rule)
    }
    pub fn first(&self, run: &Run) -> Option<ViolationReport> {
        self.first_violation(run)
    }
    pub fn of(spec: &LabSpec) -> Limits {
        Self::from_spec(spec)
    }
}

#[doc(hidden)]
impl Pass {
    pub const fn says(self) -> &'static str {
        self.description()
    }
}

#[doc(hidden)]
impl Run {
    pub fn act(&mut self, action: Action, at_us: u64) {
        self.apply_action(action, at_us)
    }
    pub fn act_of(&self, id: RecordId) -> Option<&Action> {
        self.action_of(id)
    }
    pub fn acts_made(&self) -> u32 {
        self.applied_action_count()
    }
    pub fn answer(&self, question: Question) -> Option<Explanation> {
        self.explain_panel_item(question)
    }
    pub fn blamed(&self) -> Vec<RecordId> {
        self.cited_records()
    }
    pub fn contents(&self) -> Vec<(Rc<str>, String)> {
        self.initial_contents()
    }
    pub fn first(&self) -> u32 {
        self.first_position()
    }
    pub fn item(&self, id: RecordId) -> Option<(u16, u64)> {
        self.application_message(id)
    }
    pub fn line(&self, id: RecordId) -> String {
        self.json_line(id)
    }
    pub fn observed(&self, id: RecordId) -> Option<Vec<u32>> {
        self.observer_clock(id)
    }
    pub fn outlook(&self) -> Option<TimingAdvice> {
        self.timing_advice()
    }
    pub fn planned(&self) -> Vec<usize> {
        self.planned_action_indices()
    }
    pub fn sheet(&self) -> Option<TextTable> {
        self.summary_table()
    }
    pub fn unplan(&mut self, indices: &[usize]) {
        self.remove_planned_actions(indices)
    }
    pub fn why(&self, id: RecordId) -> Option<(String, &'static str)> {
        self.rule_for_event(id)
    }
}

#[doc(hidden)]
impl Search {
    pub fn at(base: Scenario, next: u64, coverage: Coverage, corpus: Vec<Scenario>) -> Search {
        Self::resume(base, next, coverage, corpus)
    }
    pub fn kept(&self) -> &[Scenario] {
        self.corpus()
    }
    pub fn next(&self) -> u64 {
        self.next_run_number()
    }
    pub fn plain(self) -> Search {
        self.unguided()
    }
    pub fn take(&mut self, batch: Vec<RunResult>) -> Option<FailingRun> {
        self.merge_batch(batch)
    }
    pub fn within(self, limits: Limits) -> Search {
        self.with_limits(limits)
    }
}

#[doc(hidden)]
impl SearchStats {
    pub fn covers(&self, is_complete: bool, depth: usize) -> String {
        self.summary(is_complete, depth)
    }
}

#[doc(hidden)]
impl Shrinker {
    pub fn keeping(scenario: &Scenario, limits: Limits, budget: u32) -> Option<Shrinker> {
        Self::with_limits(scenario, limits, budget)
    }
    pub fn small(&self) -> MinimisedRun {
        self.best_so_far()
    }
    pub fn stages(&self) -> &[PassResult] {
        self.pass_results()
    }
}

#[doc(hidden)]
impl SystematicSearch {
    pub fn is_over(&self) -> bool {
        self.is_finished()
    }
    pub fn seen(&self) -> SearchStats {
        self.stats()
    }
}

#[doc(hidden)]
impl EventRef {
    pub fn need(&self, run: &Run) -> Result<RecordId, String> {
        self.require(run)
    }
}
