//! The faults that a search may use, and what it looks for.

use super::{Condition, random_final_crash_count};
use crate::{Run, ViolationReport};
use lightcone_base::random::Rng;
use lightcone_scenario::Scenario;
use lightcone_spec::{LabSpec, LinkChange, LinkSettings};
use lightcone_trace::{Action, MessageChange};
use strum::VariantArray;

/// A kind of fault that a search may use.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, VariantArray, strum::IntoStaticStr,
)]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum Fault {
    Crash,
    Pause,
    /// Groups of processes, or single links, are cut off from one another.
    Partition,
    Loss,
    Duplication,
    Delay,
    /// A message overtakes an earlier one on the same link.
    #[strum(serialize = "reordering")]
    Overtaking,
}

impl Fault {
    pub const ALL: [Fault; Fault::VARIANTS.len()] = *Fault::VARIANTS.first_chunk().unwrap();

    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    /// What it does, in one sentence.
    pub const fn description(self) -> &'static str {
        match self {
            Fault::Crash => "Processes crash and restart.",
            Fault::Pause => "Processes pause and resume.",
            Fault::Partition => "The network is partitioned for a while.",
            Fault::Loss => "Messages are lost.",
            Fault::Duplication => "Messages arrive twice.",
            Fault::Delay => "Messages take longer than usual.",
            Fault::Overtaking => "A message overtakes an earlier one on the same link.",
        }
    }

    pub fn from_name(name: &str) -> Option<Fault> {
        Fault::ALL.into_iter().find(|f| f.name() == name)
    }
}

/// Constraints on a search. The default allows all faults and watches all rules.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The allowed kinds of faults.
    pub faults: Vec<Fault>,
    /// Maximum number of faults per run, not counting repairs. `None` sets no limit.
    pub most: Option<u32>,
    /// Names of the rules whose violation makes a run fail. Empty means all rules.
    pub watched: Vec<&'static str>,
    /// If set, the search looks for this condition instead of rule violations.
    pub condition: Option<Condition>,
}

impl Default for Limits {
    fn default() -> Self {
        Limits {
            faults: Fault::ALL.to_vec(),
            most: None,
            watched: Vec::new(),
            condition: None,
        }
    }
}

impl Limits {
    /// Allows the faults that a lab tolerates, and watches all its rules.
    pub fn from_spec(spec: &LabSpec) -> Limits {
        let tolerated = |fault: &Fault| {
            spec.faults
                .is_none_or(|names| names.contains(&fault.name()))
        };
        Limits {
            faults: Fault::ALL.into_iter().filter(tolerated).collect(),
            ..Limits::default()
        }
    }

    /// Whether a scenario has only allowed faults.
    pub(crate) fn allows_scenario(&self, scenario: &Scenario) -> bool {
        let mut restricted = scenario.network;
        self.restrict_network(&mut restricted);
        // The scenario's own delay does not count as a fault.
        restricted.delay = scenario.network.delay;
        restricted == scenario.network
            && scenario
                .acts
                .iter()
                .all(|planned| self.allows(&planned.act))
    }

    /// The first violation of a watched rule.
    pub fn first_violation(&self, run: &Run) -> Option<ViolationReport> {
        if !run.is_violated() {
            return None;
        }
        run.violations()
            .into_iter()
            .find(|v| self.watches_rule(v.rule))
    }

    /// Whether this rule is watched.
    pub fn watches_rule(&self, rule: &str) -> bool {
        self.watched.is_empty() || self.watched.contains(&rule)
    }

    pub(super) fn allows_fault(&self, fault: Fault) -> bool {
        self.faults.contains(&fault)
    }

    /// Whether a run may have this action.
    pub fn allows(&self, action: &Action) -> bool {
        match action {
            Action::Crash(_) => self.allows_fault(Fault::Crash),
            Action::Pause(_) => self.allows_fault(Fault::Pause),
            Action::Partition(_) => self.allows_fault(Fault::Partition),
            Action::Link { change, .. } | Action::Network(change) => {
                self.allows_link_change(change)
            }
            Action::Message {
                surgery: MessageChange::Drop,
                ..
            } => self.allows_fault(Fault::Loss),
            Action::Message {
                surgery: MessageChange::Duplicate,
                ..
            } => self.allows_fault(Fault::Duplication),
            // A delayed message can be overtaken even on a FIFO link.
            Action::Message { .. } => {
                self.allows_fault(Fault::Delay) && self.allows_fault(Fault::Overtaking)
            }
            _ => true,
        }
    }

    fn allows_link_change(&self, change: &LinkChange) -> bool {
        let faults = [
            (Fault::Delay, change.delay.is_some()),
            (Fault::Partition, change.blocked.is_some()),
            (Fault::Loss, change.loss_ppm.is_some_and(|ppm| ppm > 0)),
            (
                Fault::Duplication,
                change.duplicate_ppm.is_some_and(|ppm| ppm > 0),
            ),
            (Fault::Overtaking, change.fifo == Some(false)),
        ];
        faults
            .iter()
            .all(|&(fault, is_used)| !is_used || self.allows_fault(fault))
    }

    /// Removes disallowed faults from a random scenario. Expects each fault to be followed by the
    /// action that ends it.
    pub(super) fn remove_disallowed_faults(&self, scenario: &mut Scenario) {
        self.restrict_network(&mut scenario.network);
        let max_faults = self.most.map_or(usize::MAX, |n| n as usize);
        let (workloads, faults): (Vec<_>, Vec<_>) = scenario
            .acts
            .drain(..)
            .partition(|a| matches!(a.act, Action::Workload(_)));
        let pairs = faults
            .chunks(2)
            .filter(|pair| self.allows(&pair[0].act))
            .take(max_faults);
        let allowed: Vec<_> = pairs.flatten().cloned().collect();
        scenario.acts = workloads;
        scenario.acts.extend(allowed);

        // In a crash-stop lab, no process restarts, so keep only a limited number of crashes.
        if scenario.lab.spec().is_crash_stop() {
            let mut crashes =
                0..random_final_crash_count(&mut Rng::new(scenario.seed), scenario.names().len());
            scenario.acts.retain(|planned| match planned.act {
                Action::Crash(_) => crashes.next().is_some(),
                Action::Restart(_) => false,
                _ => true,
            });
        }
    }

    /// Removes disallowed faults from a scenario's network. Returns false if its actions exceed the
    /// limits.
    pub(super) fn try_restrict_scenario(&self, scenario: &mut Scenario) -> bool {
        self.restrict_network(&mut scenario.network);
        let fault_count = scenario
            .acts
            .iter()
            .filter(|a| begins_fault(&a.act))
            .count();
        let has_restart = scenario
            .acts
            .iter()
            .any(|a| matches!(a.act, Action::Restart(_)));
        scenario.acts.iter().all(|a| self.allows(&a.act))
            && !(has_restart && scenario.lab.spec().is_crash_stop())
            && self
                .most
                .is_none_or(|max_faults| fault_count <= max_faults as usize)
    }

    fn restrict_network(&self, network: &mut LinkSettings) {
        let default = LinkSettings::default();
        if !self.allows_fault(Fault::Loss) {
            network.loss_ppm = 0;
        }
        if !self.allows_fault(Fault::Duplication) {
            network.duplicate_ppm = 0;
        }
        if !self.allows_fault(Fault::Delay) {
            network.delay = default.delay;
        }
        if !self.allows_fault(Fault::Overtaking) {
            network.fifo = true;
        }
    }

    /// The fault budget left after a scenario's actions.
    pub(super) fn remaining_fault_budget(&self, scenario: &Scenario) -> u32 {
        let Some(max_faults) = self.most else {
            return u32::MAX;
        };
        let fault_count = scenario
            .acts
            .iter()
            .filter(|a| begins_fault(&a.act))
            .count();
        max_faults.saturating_sub(u32::try_from(fault_count).unwrap_or(u32::MAX))
    }
}

/// Whether an action is a fault, and not the end of one or a request.
pub fn begins_fault(action: &Action) -> bool {
    matches!(
        action,
        Action::Crash(_)
            | Action::Pause(_)
            | Action::Partition(_)
            | Action::Link { .. }
            | Action::Message { .. }
    )
}
