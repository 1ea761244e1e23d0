//! Challenges: a rule is switched off, and the user must cause a violation.
//!
//! Each safety switch has a card, which opens the switch's demo scenario without its actions. The
//! hints describe the rule, then the scenario, then list its shrunk actions.
//!
//! In the reverse challenge the rule holds, and the user builds a run that would fail without it.

mod handlers;
#[cfg(test)]
mod tests;

pub use handlers::Challenges;
pub(crate) use handlers::{check_solved, handle, on_worker_message};

use crate::Store;
use crate::page::jobs::{FailingRunSummary, Job, WorkerMessage};
use crate::session::Session;
use lightcone_base::format::{format_ms, identifier_to_words};
use lightcone_protocol::Lab;
use lightcone_scenario::{Labs, Scenario};
use lightcone_spec::{RuleKind, Switch};
use std::collections::BTreeSet;
use std::rc::Rc;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChallengeCommand {
    /// Starts or restarts the challenge for a switch.
    Start(&'static str),
    /// Starts the reverse challenge: the rule holds, and the user shows that it is needed.
    StartReverse(&'static str),
    /// Replays the open run without the rule.
    ReplayWithoutRule,
    Hint,
    /// Opens the computer's solution.
    OpenReferenceSolution,
    Leave,
}

pub const HINTS_MAX: u8 = 3;
/// Prefix of the active card in storage.
const ACTIVE_PREFIX: &str = "now:";
/// Limit on stored challenges.
const SOLVED_MAX: usize = 1_000;

/// An effect for the page to perform.
#[derive(Clone, Debug, PartialEq)]
pub enum ChallengeEffect {
    None,
    Open(Box<Scenario>),
    /// Starts a worker that shrinks a run.
    StartJob(Box<Job>),
    /// Opens a run at its violation.
    OpenFailingRun(Box<FailingRunSummary>),
    /// Shows an error.
    ShowError(&'static str),
}

/// The computer's solution.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum ReferenceSolution {
    #[default]
    NotRequested,
    /// Being shrunk.
    Shrinking,
    /// The shrunk run and the labels of its actions.
    Ready(FailingRunSummary, Vec<String>),
    Failed(String),
}

/// The active challenge.
#[derive(Clone, Debug, PartialEq)]
pub struct ActiveChallenge {
    pub lab: &'static str,
    pub switch: &'static Switch,
    /// Number of hints given.
    pub hints_given: u8,
    pub reference_solution: ReferenceSolution,
    /// True for the reverse challenge.
    pub is_reverse: bool,
    /// The rule that the user broke, and the number of actions used.
    pub violation: Option<(String, usize)>,
    start_scenario: Scenario,
}

/// The active and the solved challenges.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ChallengeState {
    pub active: Option<ActiveChallenge>,
    /// The [`storage_key`] of each solved challenge.
    solved: BTreeSet<String>,
}

pub type ChallengeStore = Rc<Store<ChallengeState>>;

/// The switches of a lab that have a card. Programs have none, since progress is stored by the
/// lab's id.
pub fn challenge_switches(lab: &'static dyn Lab) -> impl Iterator<Item = &'static Switch> {
    lab.spec()
        .switches
        .iter()
        .filter(move |s| s.sort == RuleKind::Safety && lab.spec().program.is_none())
}

/// The switch's demo scenario.
fn demo_scenario(lab: &'static dyn Lab, switch: &Switch) -> Option<Scenario> {
    Scenario::parse(&lab.spec().scenario(switch.scenario)?.json(), &[lab]).ok()
}

/// The demo scenario without its actions.
fn start_scenario(lab: &'static dyn Lab, switch: &Switch, is_reverse: bool) -> Option<Scenario> {
    let mut scenario = demo_scenario(lab, switch)?;
    scenario.acts.clear();
    if is_reverse {
        scenario
            .setup
            .broken
            .retain(|broken| *broken != switch.name);
    }
    let title = if is_reverse {
        "Show the rule is needed"
    } else {
        "Cause a violation"
    };
    scenario.title = format!("{title}: {}", identifier_to_words(switch.name));
    scenario.until_us = scenario.until_us.max(Scenario::empty(lab).until_us);
    Some(scenario)
}

impl ActiveChallenge {
    fn new(lab: &'static dyn Lab, name: &str, is_reverse: bool) -> Option<ActiveChallenge> {
        let switch = challenge_switches(lab).find(|s| s.name == name)?;
        let start = start_scenario(lab, switch, is_reverse)?;
        Some(ActiveChallenge {
            lab: lab.spec().id,
            switch,
            hints_given: 0,
            reference_solution: ReferenceSolution::NotRequested,
            is_reverse,
            violation: None,
            start_scenario: start,
        })
    }

    /// Parses a key made by [`storage_key`].
    fn from_storage_key(labs: Labs, key: &str) -> Option<ActiveChallenge> {
        let mut parts = key.split('/');
        let lab = labs.find(parts.next()?)?;
        let name = parts.next()?;
        let is_reverse = parts.next().is_some();
        ActiveChallenge::new(lab, name, is_reverse)
    }

    /// The demo scenario's description and its kinds of action.
    pub fn demo_hint(&self) -> Option<(&'static str, Vec<&'static str>)> {
        let lab = self.start_scenario.lab;
        let builtin = lab.spec().scenario(self.switch.scenario)?;
        let mut kinds = Vec::new();
        for planned in demo_scenario(lab, self.switch)?.acts {
            let kind = planned.act.kind();
            if !kinds.contains(&kind) {
                kinds.push(kind);
            }
        }
        Some((builtin.watch, kinds))
    }
}

impl ChallengeState {
    pub(crate) fn from_text(labs: Labs, text: &str) -> ChallengeState {
        let active = text
            .split_whitespace()
            .find_map(|entry| entry.strip_prefix(ACTIVE_PREFIX));
        let mut state = ChallengeState {
            active: active.and_then(|key| ActiveChallenge::from_storage_key(labs, key)),
            ..ChallengeState::default()
        };
        state.add_solved(text);
        state
    }

    /// Adds the solved cards of a stored text.
    pub(crate) fn add_solved(&mut self, text: &str) {
        let entries = text.split_whitespace().take(SOLVED_MAX);
        let solved = entries.filter(|entry| !entry.starts_with(ACTIVE_PREFIX));
        self.solved.extend(solved.map(String::from));
    }

    /// The stored form: the keys of the solved cards, separated by spaces. The active card comes
    /// first, with [`ACTIVE_PREFIX`], unless it has been solved.
    pub(crate) fn to_text(&self) -> String {
        let unsolved = self
            .active
            .as_ref()
            .filter(|active| active.violation.is_none());
        let active = unsolved.map(|active| {
            format!(
                "{ACTIVE_PREFIX}{}",
                storage_key(active.lab, active.switch.name, active.is_reverse)
            )
        });
        active
            .into_iter()
            .chain(self.solved.iter().cloned())
            .collect::<Vec<_>>()
            .join(" ")
    }

    /// Whether a card was solved, now or at an earlier visit.
    pub fn is_solved(&self, lab: &str, switch: &str) -> bool {
        self.solved.contains(&storage_key(lab, switch, false))
    }

    /// Whether the rule of a card was shown to be needed.
    pub fn is_reverse_solved(&self, lab: &str, switch: &str) -> bool {
        self.solved.contains(&storage_key(lab, switch, true))
    }

    pub fn handle(&mut self, command: ChallengeCommand, session: &Session) -> ChallengeEffect {
        match command {
            ChallengeCommand::Start(name) => self.start(name, session.lab(), false),
            ChallengeCommand::StartReverse(name) => self.start(name, session.lab(), true),
            ChallengeCommand::ReplayWithoutRule => self.replay_without_rule(session),
            ChallengeCommand::Hint => self.give_hint(),
            ChallengeCommand::OpenReferenceSolution => match &self.active {
                Some(ActiveChallenge {
                    reference_solution: ReferenceSolution::Ready(failing_run, _),
                    ..
                }) => ChallengeEffect::OpenFailingRun(Box::new(failing_run.clone())),
                _ => ChallengeEffect::None,
            },
            ChallengeCommand::Leave => {
                self.active = None;
                ChallengeEffect::None
            }
        }
    }

    fn start(&mut self, name: &str, lab: &'static dyn Lab, is_reverse: bool) -> ChallengeEffect {
        let Some(mut active) = ActiveChallenge::new(lab, name, is_reverse) else {
            return ChallengeEffect::None;
        };
        // Restarting the same card keeps its hints and the computer's solution.
        if let Some(previous) = self.active.take()
            && previous.lab == active.lab
            && previous.switch.name == name
        {
            active.hints_given = previous.hints_given;
            active.reference_solution = previous.reference_solution;
        }
        let start = active.start_scenario.clone();
        self.active = Some(active);
        ChallengeEffect::Open(Box::new(start))
    }

    /// Replays the user's actions without the rule.
    fn replay_without_rule(&mut self, session: &Session) -> ChallengeEffect {
        let Some(active) = self.active.as_mut().filter(|active| {
            active.is_reverse
                && session
                    .document
                    .tree()
                    .original_scenario
                    .equals_ignoring_title(&active.start_scenario)
        }) else {
            return ChallengeEffect::ShowError("A different run is open. Restart the challenge.");
        };
        let mut scenario = session.run().scenario().clone();
        if scenario.acts.is_empty() {
            return ChallengeEffect::ShowError(
                "Add an action first. Nothing can go wrong in this run yet.",
            );
        }
        if session.run().is_violated() {
            return ChallengeEffect::ShowError("This run already violates a rule.");
        }
        scenario.setup.broken.push(active.switch.name);
        scenario.title = format!(
            "Same run with the switch on: {}",
            identifier_to_words(active.switch.name)
        );
        let Some(failing_run) = FailingRunSummary::from_scenario(scenario) else {
            return ChallengeEffect::ShowError(
                "This run passes even with the switch on. Try an action that exposes the mistake.",
            );
        };
        active.violation = Some((failing_run.rule.clone(), failing_run.acts as usize));
        let key = storage_key(active.lab, active.switch.name, true);
        self.mark_solved(key);
        ChallengeEffect::OpenFailingRun(Box::new(failing_run))
    }

    fn mark_solved(&mut self, key: String) {
        if self.solved.len() < SOLVED_MAX {
            self.solved.insert(key);
        }
    }

    fn give_hint(&mut self) -> ChallengeEffect {
        let Some(active) = &mut self.active else {
            return ChallengeEffect::None;
        };
        active.hints_given = (active.hints_given + 1).min(HINTS_MAX);

        // The last hint lists the demo's shrunk actions. Start shrinking when it is first given.
        if active.hints_given < HINTS_MAX
            || active.reference_solution != ReferenceSolution::NotRequested
        {
            return ChallengeEffect::None;
        }
        let Some(scenario) = demo_scenario(active.start_scenario.lab, active.switch) else {
            return ChallengeEffect::None;
        };
        active.reference_solution = ReferenceSolution::Shrinking;
        ChallengeEffect::StartJob(Box::new(Job::Shrink { scenario }))
    }

    /// Handles a message from the worker.
    pub(crate) fn handle_worker_message(&mut self, labs: Labs, message: WorkerMessage) {
        let Some(active) = self
            .active
            .as_mut()
            .filter(|active| active.reference_solution == ReferenceSolution::Shrinking)
        else {
            return;
        };
        match message {
            WorkerMessage::Shrunk(failing_run, _) => {
                active.reference_solution = match labs.parse(&failing_run.scenario) {
                    Ok(scenario) => {
                        ReferenceSolution::Ready(failing_run, action_labels(labs, scenario))
                    }
                    Err(e) => ReferenceSolution::Failed(e.to_string()),
                }
            }
            WorkerMessage::Error(error) => {
                active.reference_solution = ReferenceSolution::Failed(error)
            }
            _ => {}
        }
    }

    /// Whether the open run has just solved the active challenge.
    pub(crate) fn is_solved_by_run(&self, session: &Session) -> bool {
        let Some(active) = &self.active else {
            return false;
        };
        active.violation.is_none()
            && !active.is_reverse
            && session.run().is_violated()
            && !session.run().scenario().acts.is_empty()
            && session.document.tree().original_scenario.equals_ignoring_title(&active.start_scenario)
            // The user must not have changed any switch.
            && session.run().scenario().setup.broken == active.start_scenario.setup.broken
    }

    /// Records a solution, if there is one, and returns the notice to show.
    pub(crate) fn record_solution(&mut self, session: &Session) -> Option<String> {
        if !self.is_solved_by_run(session) {
            return None;
        }
        let rule = session.run().violations().first()?.rule;
        let action_count = session.run().scenario().acts.len();
        let active = self.active.as_mut()?;
        active.violation = Some((rule.to_string(), action_count));
        let name = active.switch.name;
        let key = storage_key(active.lab, name, false);
        self.mark_solved(key);
        Some(format!(
            "Solved! Your actions exposed the mistake: the rule “{}” is violated.",
            identifier_to_words(rule)
        ))
    }
}

/// A card's storage key.
fn storage_key(lab: &str, switch: &str, is_reverse: bool) -> String {
    format!("{lab}/{switch}{}", if is_reverse { "/needed" } else { "" })
}

/// The actions of a scenario in words, with their times.
fn action_labels(labs: Labs, scenario: Scenario) -> Vec<String> {
    let mut session = Session::new(labs, scenario);
    session.go_to_violation(false);
    let row = |row: crate::session::ActionRow| match row.at_us {
        Some(us) => format!("{}: {}", format_ms(us), row.label),
        None => row.label,
    };
    session
        .document
        .action_rows()
        .into_iter()
        .map(row)
        .collect()
}
