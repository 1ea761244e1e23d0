//! Settings, progress and result of the search for a run that breaks a rule.
//!
//! There is no clock or worker here: messages come in with a timestamp, and effects go out as a
//! [`ExploreEffect`].
//!
//! A *switch* breaks a part of the protocol on purpose. *Shrinking* minimises a failing run.

mod handlers;
#[cfg(test)]
mod tests;

pub use handlers::Exploration;
pub(crate) use handlers::{handle, on_worker_message, open_failing_run};

use crate::Store;
use crate::lists::toggle;
use crate::page::jobs::{FailingRunSummary, Job, RUNS_MAX, ShrinkProgress, WorkerMessage};
use crate::session::Session;
use lightcone_engine::explore::{Condition, Fault, Limits};
use lightcone_scenario::Scenario;
use lightcone_spec::LabSpec;
use std::rc::Rc;

/// What a search tries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchMode {
    Random,
    Seeds,
    Systematic,
}

impl SearchMode {
    pub const ALL: [(SearchMode, &'static str); 3] = [
        (SearchMode::Random, "random requests and faults"),
        (SearchMode::Seeds, "the current run with other seeds"),
        (
            SearchMode::Systematic,
            "all message orders of the current run",
        ),
    ];
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ExploreCommand {
    /// Toggles checking a rule.
    ToggleRule(&'static str),
    /// Toggles breaking a rule on purpose.
    ToggleSwitch(&'static str),
    /// Toggles a kind of fault.
    ToggleFault(Fault),
    /// Maximum faults per run; `None` leaves it to chance.
    SetMaxFaults(Option<u32>),
    /// Maximum number of runs.
    SetMaxRuns(u64),
    SetMode(SearchMode),
    /// A custom condition that replaces the rules, unless it is empty.
    SetCondition(String),
    Start,
    /// Shrinks the open run.
    Shrink,
    Pause,
    Resume,
    Stop,
    Open(RunVersion),
    /// Highlights a step of the minimised run, which is opened if necessary.
    HighlightStep(usize),
    /// Shows the minimised run beside the same run with all rules in force.
    Compare,
}

/// The two versions of a run that the search has found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunVersion {
    Shrunk,
    Original,
}

const ALREADY_RUNNING: &str = "A search is already running.";

/// An effect for the page to perform.
#[derive(Clone, Debug, PartialEq)]
pub enum ExploreEffect {
    None,
    StartJob(Box<Job>),
    Pause {
        paused: bool,
    },
    StopJob,
    /// Opens a run at its violation.
    Open(Box<FailingRunSummary>),
    /// Highlights a step of a run.
    HighlightStep(Box<FailingRunSummary>, usize),
    /// Compares a run with the correct protocol.
    Compare(Box<FailingRunSummary>),
    /// Shows an error.
    ShowError(String),
}

/// A search in progress.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RunningSearch {
    pub runs_tried: u64,
    /// Maximum number of runs; 0 when only shrinking or trying all orders.
    pub max_runs: u64,
    /// Whether all orders are tried. Then `runs_tried` counts states.
    pub is_systematic: bool,
    /// Describes the run to find.
    pub goal_description: &'static str,
    pub coverage: u64,
    pub paused: bool,
    /// The run being shrunk.
    pub failing_run: Option<FailingRunSummary>,
    pub shrink_progress: Option<ShrinkProgress>,
    /// Working time between the worker's first and latest message.
    elapsed_ms: f64,
    /// When the latest message arrived. Pausing resets it, so that the pause is not counted.
    last_message_ms: Option<f64>,
    /// Runs tried at the first message.
    initial_runs_tried: Option<u64>,
}

impl RunningSearch {
    /// Runs per second, once measurable.
    pub fn runs_per_second(&self) -> Option<f64> {
        let runs = self.runs_tried - self.initial_runs_tried?;
        (self.elapsed_ms > 0.0 && runs > 0).then(|| runs as f64 * 1000.0 / self.elapsed_ms)
    }

    fn record_progress(&mut self, tried: u64, coverage: u64, now_ms: f64) {
        if let Some(last_message_ms) = self.last_message_ms {
            self.elapsed_ms += (now_ms - last_message_ms).max(0.0);
        }
        self.runs_tried = tried;
        self.coverage = coverage;
        self.last_message_ms = Some(now_ms);
        self.initial_runs_tried.get_or_insert(tried);
    }
}

/// The result of a search.
#[derive(Clone, Debug, PartialEq)]
pub struct SearchOutcome {
    /// How far the search got.
    pub search: RunningSearch,
    /// The shrunk run and the result of each pass.
    pub shrunk: Option<(FailingRunSummary, Vec<ShrinkProgress>)>,
    /// Describes which orders were covered.
    pub coverage_description: Option<String>,
    /// Whether the user cancelled.
    pub was_cancelled: bool,
    pub error: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub enum SearchStatus {
    #[default]
    Idle,
    Running(Box<RunningSearch>),
    Finished(Box<SearchOutcome>),
}

/// Lab and switches of the run that was open when the settings were chosen.
#[derive(Clone, Debug, PartialEq)]
struct LabAndSwitches {
    lab: &'static LabSpec,
    switches: Vec<&'static str>,
}

/// The search's settings and state.
#[derive(Clone, Debug, PartialEq)]
pub struct Explorer {
    pub status: SearchStatus,
    /// The lab in which the search started.
    pub lab: Option<&'static LabSpec>,
    pub mode: SearchMode,
    /// A custom condition; may be empty.
    pub condition: String,
    /// Maximum number of runs.
    pub max_runs: u64,
    /// The faults that the lab tolerated when the user last chose, and the chosen ones. The choice
    /// applies only while the open lab tolerates the same faults.
    faults: Option<(Vec<Fault>, Vec<Fault>)>,
    /// Maximum faults per run.
    pub max_faults: Option<u32>,
    /// The open run's lab and switches when the user last chose, and the chosen switches. The
    /// choice applies only while the open run still has the former.
    switches: Option<(LabAndSwitches, Vec<&'static str>)>,
    /// A lab's id, and the rules of that lab that the search does not check.
    ignored_rules: Option<(&'static str, Vec<&'static str>)>,
}

pub type ExplorerStore = Rc<Store<Explorer>>;

impl Default for Explorer {
    fn default() -> Self {
        Explorer {
            status: SearchStatus::Idle,
            lab: None,
            mode: SearchMode::Random,
            condition: String::new(),
            max_runs: 1_000,
            faults: None,
            max_faults: None,
            switches: None,
            ignored_rules: None,
        }
    }
}

fn lab_and_switches(session: &Session) -> LabAndSwitches {
    LabAndSwitches {
        lab: session.lab().spec(),
        switches: session.run().scenario().setup.broken.clone(),
    }
}

impl Explorer {
    /// The switches for the search. They default to the open run's.
    pub fn switches(&self, session: &Session) -> Vec<&'static str> {
        let current = lab_and_switches(session);
        match &self.switches {
            Some((origin, selected)) if *origin == current => selected.clone(),
            _ => current.switches,
        }
    }

    /// The faults for the search. They default to those that the lab tolerates.
    pub fn faults(&self, session: &Session) -> Vec<Fault> {
        let tolerated = Limits::from_spec(session.lab().spec()).faults;
        self.faults
            .clone()
            .filter(|(tolerated_before, _)| *tolerated_before == tolerated)
            .map_or(tolerated, |(_, selected)| selected)
    }

    fn ignored_rules(&self, session: &Session) -> &[&'static str] {
        match &self.ignored_rules {
            Some((lab, rules)) if *lab == session.lab().spec().id => rules,
            _ => &[],
        }
    }

    pub fn checks_rule(&self, session: &Session, rule: &str) -> bool {
        !self.ignored_rules(session).contains(&rule)
    }

    /// The title of the search's lab, if another lab is open now.
    pub fn other_lab_title(&self, session: &Session) -> Option<&'static str> {
        self.lab
            .filter(|lab| lab.id != session.lab().spec().id)
            .map(|lab| lab.title)
    }

    /// Whether the program has changed since the search started.
    pub fn is_out_of_date(&self, session: &Session) -> bool {
        self.lab
            .and_then(|lab| lab.program)
            .zip(session.document.program())
            .is_some_and(|(old, new)| old != new)
    }

    /// Whether a search is in progress, even if it is paused.
    pub fn is_running(&self) -> bool {
        matches!(self.status, SearchStatus::Running(_))
    }

    pub fn handle(&mut self, command: ExploreCommand, session: &Session) -> ExploreEffect {
        match command {
            ExploreCommand::ToggleRule(rule) => {
                let mut rules = self.ignored_rules(session).to_vec();
                toggle(&mut rules, rule);
                self.ignored_rules = Some((session.lab().spec().id, rules));
            }
            ExploreCommand::ToggleSwitch(switch) => {
                let mut switches = self.switches(session);
                toggle(&mut switches, switch);
                self.switches = Some((lab_and_switches(session), switches));
            }
            ExploreCommand::ToggleFault(fault) => {
                let mut faults = self.faults(session);
                toggle(&mut faults, fault);
                self.faults = Some((Limits::from_spec(session.lab().spec()).faults, faults));
            }
            ExploreCommand::SetMaxFaults(max_faults) => self.max_faults = max_faults,
            ExploreCommand::SetMaxRuns(runs) => self.max_runs = runs.clamp(1, RUNS_MAX),
            ExploreCommand::SetMode(mode) => self.mode = mode,
            ExploreCommand::SetCondition(text) => self.condition = text,
            ExploreCommand::Start => return self.start(session),
            ExploreCommand::Shrink => return self.shrink(session),
            ExploreCommand::Pause | ExploreCommand::Resume => {
                let SearchStatus::Running(running) = &mut self.status else {
                    return ExploreEffect::None;
                };
                running.paused = command == ExploreCommand::Pause;
                running.last_message_ms = None;
                return ExploreEffect::Pause {
                    paused: running.paused,
                };
            }
            ExploreCommand::Stop => {
                let running = self.is_running();
                self.finish(true, None, None);
                return if running {
                    ExploreEffect::StopJob
                } else {
                    ExploreEffect::None
                };
            }
            ExploreCommand::Open(version) => {
                return self
                    .failing_run(version)
                    .map_or(ExploreEffect::None, ExploreEffect::Open);
            }
            ExploreCommand::HighlightStep(step) => {
                return self
                    .failing_run(RunVersion::Shrunk)
                    .map_or(ExploreEffect::None, |failing_run| {
                        ExploreEffect::HighlightStep(failing_run, step)
                    });
            }
            ExploreCommand::Compare => {
                return self
                    .failing_run(RunVersion::Shrunk)
                    .map_or(ExploreEffect::None, ExploreEffect::Compare);
            }
        }
        ExploreEffect::None
    }

    fn start(&mut self, session: &Session) -> ExploreEffect {
        if self.is_running() {
            return ExploreEffect::ShowError(ALREADY_RUNNING.into());
        }
        let open_scenario = session.run().scenario();
        let limits = match self.limits(session) {
            Ok(limits) => limits,
            Err(reason) => return ExploreEffect::ShowError(reason),
        };

        // A random search keeps only the open run's setup and seed. The other modes replay its
        // actions, so it must have some.
        let mut scenario = open_scenario.clone();
        if self.mode == SearchMode::Random {
            let setup = open_scenario.setup.clone();
            let seed = open_scenario.seed;
            scenario = Scenario {
                setup,
                seed,
                ..Scenario::empty(open_scenario.lab)
            };
        } else if open_scenario.acts.is_empty() {
            let reason = "The current run has no actions to replay. Select “random requests and \
                          faults” instead.";
            return ExploreEffect::ShowError(reason.into());
        }
        scenario.setup.broken = self.switches(session);
        let is_systematic = self.mode == SearchMode::Systematic;
        let runs = if is_systematic { 0 } else { self.max_runs };
        let goal_description = if limits.condition.is_some() {
            "meets the condition"
        } else {
            "violates a selected rule"
        };
        self.status = SearchStatus::Running(Box::new(RunningSearch {
            max_runs: runs,
            is_systematic,
            goal_description,
            ..RunningSearch::default()
        }));
        self.lab = Some(session.lab().spec());
        ExploreEffect::StartJob(Box::new(Job::Explore {
            scenario,
            runs,
            limits,
        }))
    }

    /// The search's limits, or why it cannot start.
    fn limits(&self, session: &Session) -> Result<Limits, String> {
        let spec = session.lab().spec();
        let faults = self.faults(session);
        let max_faults = self.max_faults;
        if !self.condition.trim().is_empty() {
            if self.mode == SearchMode::Systematic {
                return Err(
                    "A search of all message orders can only check rules. Leave the condition \
                     empty."
                        .into(),
                );
            }
            let condition =
                Some(Condition::parse(&self.condition, spec).map_err(|e| e.to_string())?);
            return Ok(Limits {
                faults,
                most: max_faults,
                watched: Vec::new(),
                condition,
            });
        }
        let mut watched: Vec<&'static str> = spec.rules.iter().map(|r| r.name).collect();
        watched.retain(|rule| self.checks_rule(session, rule));
        if watched.is_empty() {
            return Err("Select at least one rule to check.".into());
        }
        // In `Limits`, an empty list stands for all rules.
        if watched.len() == spec.rules.len() {
            watched.clear();
        }
        Ok(Limits {
            faults,
            most: max_faults,
            watched,
            condition: None,
        })
    }

    fn shrink(&mut self, session: &Session) -> ExploreEffect {
        if self.is_running() {
            return ExploreEffect::ShowError(ALREADY_RUNNING.into());
        }
        self.status = SearchStatus::Running(Box::default());
        self.lab = Some(session.lab().spec());
        ExploreEffect::StartJob(Box::new(Job::Shrink {
            scenario: session.run().scenario().clone(),
        }))
    }

    fn failing_run(&self, version: RunVersion) -> Option<Box<FailingRunSummary>> {
        let SearchStatus::Finished(outcome) = &self.status else {
            return None;
        };
        let failing_run = match version {
            RunVersion::Shrunk => outcome.shrunk.as_ref().map(|(failing_run, _)| failing_run),
            RunVersion::Original => outcome.search.failing_run.as_ref(),
        };
        failing_run.cloned().map(Box::new)
    }

    /// Handles a message from the worker. Returns the notice to show, if any.
    pub(crate) fn handle_worker_message(
        &mut self,
        message: WorkerMessage,
        now_ms: f64,
    ) -> Option<String> {
        let SearchStatus::Running(running) = &mut self.status else {
            return None;
        };
        match message {
            WorkerMessage::SearchProgress(tried, coverage) => {
                running.record_progress(tried, coverage, now_ms)
            }
            WorkerMessage::ViolationFound(tried, coverage, failing_run) => {
                running.record_progress(tried, coverage, now_ms);
                running.last_message_ms = None;
                running.failing_run = Some(failing_run);
            }
            WorkerMessage::Shrinking(step) => running.shrink_progress = Some(step),
            WorkerMessage::Shrunk(failing_run, steps) => {
                let notice = format!("The search found a run. {}", failing_run.description());
                self.finish(false, Some((failing_run, steps)), None);
                return Some(notice);
            }
            WorkerMessage::NoViolationFound(runs, coverage) => {
                running.record_progress(runs, coverage, now_ms);
                let notice = format!("No run {} ({runs} tried).", running.goal_description);
                self.finish(false, None, None);
                return Some(notice);
            }
            WorkerMessage::AllOrdersChecked(states, revisits, description) => {
                running.record_progress(states, revisits, now_ms);
                self.finish(false, None, None);
                if let SearchStatus::Finished(outcome) = &mut self.status {
                    outcome.coverage_description = Some(description.clone());
                }
                return Some(format!("No selected rule is violated. {description}"));
            }
            WorkerMessage::Error(error) => {
                self.finish(false, None, Some(error.clone()));
                return Some(format!("The search failed. {error}"));
            }
            WorkerMessage::Progress(..)
            | WorkerMessage::Text(_)
            | WorkerMessage::Testing(_)
            | WorkerMessage::Tested(_)
            | WorkerMessage::Measured(..)
            | WorkerMessage::Finished => {}
        }
        None
    }

    fn finish(
        &mut self,
        was_cancelled: bool,
        shrunk: Option<(FailingRunSummary, Vec<ShrinkProgress>)>,
        error: Option<String>,
    ) {
        let SearchStatus::Running(running) = &self.status else {
            return;
        };
        let outcome = SearchOutcome {
            search: (**running).clone(),
            shrunk,
            coverage_description: None,
            was_cancelled,
            error,
        };
        self.status = SearchStatus::Finished(Box::new(outcome));
    }
}
