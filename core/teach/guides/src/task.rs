//! Tasks, and whether a run solves them. The page, the dry run and the grader all use
//! [`TaskCheck::evaluate`].
//!
//! A task's *start* is the scenario that it begins with. The start's actions are *given*, and the
//! reader's are *added*.

use crate::guide::check_known_name;
use crate::language::EventRef;
use crate::migrations::start_for;
use crate::{LocatedCommand, RECORDS_MAX};
use lightcone_base::clock::Relation;
use lightcone_base::format::{pluralize, with_thousands};
use lightcone_diagram::index::tooltips::explain_comparison;
use lightcone_engine::{Run, explore};
use lightcone_scenario::Scenario;
use lightcone_trace::{Action, RecordId, causality};

/// The values of [`Action::kind`].
pub(crate) const ACTION_KINDS: [&str; 14] = [
    "request",
    "workload",
    "crash",
    "restart",
    "pause",
    "resume",
    "partition",
    "heal",
    "network",
    "link",
    "message",
    "timeout",
    "timer",
    "settle",
];

/// A task for the reader.
#[derive(Clone, Debug)]
pub struct TaskCheck {
    /// The line of the condition.
    pub line: usize,
    pub condition: TaskCondition,
    /// Whether the reader may only add actions to the step's scenario.
    pub is_start_fixed: bool,
    /// Limit on the added actions.
    pub actions_max: Option<u32>,
    /// The kinds of action that may be added. If empty, all may.
    pub allowed_actions: Vec<String>,
    pub points: u32,
    /// What to do, as HTML.
    pub hint: String,
    /// Feedback once the task is done, as HTML.
    pub done_feedback: String,
    /// Commands that do the task for the reader, each with its line.
    pub solution_commands: Vec<LocatedCommand>,
}

/// What the reader has marked in the diagram.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DiagramSelection {
    /// The two events to compare; `None` for one that is not selected yet.
    pub selected: [Option<RecordId>; 2],
    /// For each process, the first record outside the cut. Empty without a cut.
    pub cut: Vec<RecordId>,
}

/// The cut that ends with these events, in the form of [`DiagramSelection::cut`].
pub fn cut_after(events: &[EventRef], run: &Run) -> Result<Vec<RecordId>, String> {
    let mut cut = vec![0; run.names().len()];
    for event in events {
        let id = event.require(run)?;
        let Some(first_outside) = cut.get_mut(usize::from(run.trace().record(id).node)) else {
            return Err(format!("“{event}” does not belong to a process"));
        };
        *first_outside = id + 1;
    }
    Ok(cut)
}

/// Whether a run solves a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TaskVerdict {
    Solved,
    /// The condition does not hold yet.
    Unsolved,
    /// Playing on will not help, for the reason in this sentence.
    Rejected(String),
}

impl TaskCheck {
    /// Judges a run at its cursor. `start` is the scenario that the task begins with.
    pub fn evaluate(
        &self,
        start: &Scenario,
        run: &Run,
        selection: &DiagramSelection,
    ) -> TaskVerdict {
        match self.rejection_reason(start, run.scenario()) {
            Some(reason) => TaskVerdict::Rejected(reason),
            None if self.is_start_fixed && self.condition.records_needed(run) > RECORDS_MAX => {
                TaskVerdict::Rejected(format!(
                    "The run has more than {} events.",
                    with_thousands(RECORDS_MAX.into())
                ))
            }
            None => self.condition.evaluate(run, selection),
        }
    }

    /// Why a scenario cannot count, whatever happens in it.
    pub(crate) fn rejection_reason(&self, start: &Scenario, scenario: &Scenario) -> Option<String> {
        let start = &*start_for(start, scenario);
        if self.is_start_fixed
            && self.condition != TaskCondition::Tests
            && let Some(part) = first_changed_part(start, scenario)
        {
            return Some(format!("{part} was changed."));
        }

        let is_allowed = |kind: &str| {
            self.allowed_actions.is_empty()
                || self.allowed_actions.iter().any(|allowed| allowed == kind)
        };
        if let Some(action) =
            added_actions(start, scenario).find(|action| !is_allowed(action.kind()))
        {
            return Some(format!("The action “{}” is not allowed.", action.kind()));
        }

        let limit = self.actions_max?;
        let used = actions_used(start, scenario);
        (used > limit.into()).then(|| {
            format!(
                "The run adds {}, but the limit is {limit}.",
                pluralize(used, "action", "actions")
            )
        })
    }
}

/// The actions that the reader added: those of `scenario` that remain after matching the given ones
/// in order.
fn added_actions<'a>(
    start: &'a Scenario,
    scenario: &'a Scenario,
) -> impl Iterator<Item = &'a Action> {
    let mut given = start.acts.iter().peekable();
    scenario
        .acts
        .iter()
        .filter(move |planned| given.next_if_eq(planned).is_none())
        .map(|planned| &planned.act)
}

/// The number of actions added to `start`. Each request of a workload counts.
pub fn actions_used(start: &Scenario, scenario: &Scenario) -> u64 {
    added_actions(&start_for(start, scenario), scenario)
        .map(|action| {
            if let Action::Workload(workload) = action {
                workload.count
            } else {
                1
            }
        })
        .sum()
}

/// Whether `scenario` only adds actions to `start`.
pub fn only_adds_actions(start: &Scenario, scenario: &Scenario) -> bool {
    first_changed_part(&start_for(start, scenario), scenario).is_none()
}

/// The first part of `start` that `scenario` does not keep. Titles, end times and display settings
/// do not matter.
fn first_changed_part(start: &Scenario, scenario: &Scenario) -> Option<String> {
    if start.lab != scenario.lab {
        return Some("The lab or program".into());
    }
    let spec = start.lab.spec();
    let old = &start.setup;
    let new = &scenario.setup;
    let mut switches = old.broken.iter().chain(&new.broken);
    if let Some(name) = switches.find(|name| old.broken.contains(name) != new.broken.contains(name))
    {
        return Some(format!("The switch “{name}”"));
    }

    // The setting named by `shows` only selects what the lab displays, so it may change.
    let mut settings = old
        .fields
        .names()
        .chain(new.fields.names())
        .filter(|name| spec.shows != Some(*name));
    if let Some(name) = settings
        .find(|name| old.fields.value(spec.setup, name) != new.fields.value(spec.setup, name))
    {
        return Some(format!("The setting “{name}”"));
    }

    let kept = scenario.acts.len() - added_actions(start, scenario).count();
    let parts = [
        (start.seed != scenario.seed, "The seed"),
        (start.network != scenario.network, "The initial network"),
        (kept != start.acts.len(), "One of the given actions"),
    ];
    parts
        .into_iter()
        .find(|(is_changed, _)| *is_changed)
        .map(|(_, part)| part.into())
}

/// The condition that completes a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TaskCondition {
    /// The event has happened.
    Event(EventRef),
    /// This rule is violated; `None` for any rule.
    Violated(Option<String>),
    /// A switch of `setup.broken` is on.
    SwitchOn(String),
    /// Two events with this relation are selected.
    Selected(Relation),
    /// A cut is drawn. A consistent one needs a message in transit, or the empty cut would do.
    Cut { consistent: bool },
    /// The text of an [`explore::Condition`].
    Where(String),
    /// The program passes all tests of a [`ProgrammingTask`](crate::ProgrammingTask). No single run
    /// shows that.
    Tests,
}

impl TaskCondition {
    pub(crate) fn parse(line: &str) -> Result<TaskCondition, String> {
        Ok(
            match line.split_whitespace().collect::<Vec<_>>().as_slice() {
                ["violated"] => TaskCondition::Violated(None),
                ["violated", rule] => TaskCondition::Violated(Some(rule.to_string())),
                ["broken", switch] => TaskCondition::SwitchOn(switch.to_string()),
                ["chosen", "concurrent"] => TaskCondition::Selected(Relation::Concurrent),
                ["chosen", "before"] => TaskCondition::Selected(Relation::Before),
                ["cut", "consistent"] => TaskCondition::Cut { consistent: true },
                ["cut", "inconsistent"] => TaskCondition::Cut { consistent: false },
                ["tests"] => TaskCondition::Tests,
                ["where", words @ ..] => TaskCondition::Where(words.join(" ")),
                [] | ["violated" | "broken" | "chosen" | "cut" | "tests", ..] => {
                    return Err(
                        "until takes an event, violated RULE, broken SWITCH, chosen concurrent, \
                         chosen before, cut consistent, cut inconsistent, where CONDITION or tests"
                            .into(),
                    );
                }
                _ => TaskCondition::Event(EventRef::parse(line)?),
            },
        )
    }

    /// Checks the names in the condition, since a misspelt one would make the task unsolvable.
    pub(crate) fn validate(&self, run: &Run) -> Result<(), String> {
        let spec = run.scenario().lab.spec();
        match self {
            TaskCondition::Event(event) => check_process_names(event, run),
            TaskCondition::Violated(Some(rule)) => {
                check_known_name("rule", rule, spec.rules.iter().map(|rule| rule.name))
            }
            TaskCondition::SwitchOn(switch) => check_known_name(
                "switch",
                switch,
                spec.switches.iter().map(|switch| switch.name),
            ),
            TaskCondition::Where(text) => explore::Condition::parse(text, spec)
                .map(drop)
                .map_err(|e| e.what),
            TaskCondition::Violated(None)
            | TaskCondition::Selected(_)
            | TaskCondition::Cut { .. }
            | TaskCondition::Tests => Ok(()),
        }
    }

    /// The number of records that a replay needs to reach the same verdict. A selected event or a
    /// cut may lie after the cursor, so those conditions need the whole trace.
    pub(crate) fn records_needed(&self, run: &Run) -> u32 {
        if matches!(self, TaskCondition::Selected(_) | TaskCondition::Cut { .. }) {
            run.trace().len()
        } else {
            run.position()
        }
    }

    fn evaluate(&self, run: &Run, selection: &DiagramSelection) -> TaskVerdict {
        let holds = match self {
            TaskCondition::Event(event) => event.find(run).is_some_and(|id| id < run.position()),
            TaskCondition::Violated(rule) => run
                .violations()
                .iter()
                .any(|v| rule.as_ref().is_none_or(|rule| rule == v.rule)),
            TaskCondition::SwitchOn(switch) => {
                run.scenario().setup.broken.iter().any(|b| b == switch)
            }
            TaskCondition::Where(text) => {
                explore::Condition::parse(text, run.scenario().lab.spec())
                    .is_ok_and(|c| c.find(run).is_some())
            }
            TaskCondition::Tests => false,
            TaskCondition::Selected(wanted) => {
                return check_selected_pair(*wanted, run, selection.selected)
                    .unwrap_or(TaskVerdict::Unsolved);
            }
            TaskCondition::Cut { .. } if selection.cut.len() != run.names().len() => false,
            TaskCondition::Cut { consistent } => {
                let cut = causality::cut(run.trace(), &selection.cut);
                let reason = match (consistent, cut.is_consistent()) {
                    (false, true) => "This cut is consistent.",
                    (true, false) => "This cut is not consistent.",
                    (true, true) if cut.in_flight.is_empty() => {
                        "No message is in transit across this cut."
                    }
                    _ => return TaskVerdict::Solved,
                };
                return TaskVerdict::Rejected(reason.into());
            }
        };
        if holds {
            TaskVerdict::Solved
        } else {
            TaskVerdict::Unsolved
        }
    }
}

/// Checks the process names of an event that need not happen.
pub(crate) fn check_process_names(event: &EventRef, run: &Run) -> Result<(), String> {
    event.processes().try_for_each(|name| {
        check_known_name("process", name, run.names().iter().map(String::as_str))
    })
}

/// Judges the two selected events. `None` if fewer than two events of this run are selected, or if
/// they cannot be compared.
fn check_selected_pair(
    wanted: Relation,
    run: &Run,
    selected: [Option<RecordId>; 2],
) -> Option<TaskVerdict> {
    let [a, b] = selected.map(|id| id.filter(|id| *id < run.trace().len()));
    let a = a?;
    let b = b?;
    // The reader may select them in either order.
    if causality::relation(run.trace(), a.min(b), a.max(b))? == wanted {
        return Some(TaskVerdict::Solved);
    }
    Some(TaskVerdict::Rejected(format!(
        "Not this pair. {} Select two other events.",
        explain_comparison(run, a, b)?
    )))
}
