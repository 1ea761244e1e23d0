//! Checks a history against each consistency level of its model, incrementally.

use crate::page::jobs::to_json;
use lightcone_consistency::{
    CheckResult, Consistency, History, IncrementalCheck, LineError, Model, SearchLimits,
    parse_history,
};
use serde::{Deserialize, Serialize};
use std::rc::Rc;

/// Memory limits in a browser. Beyond them the verdict is "unknown".
const LIMITS: SearchLimits = SearchLimits {
    states: 5_000_000,
    bytes: 512 << 20,
};
/// Progress units per consistency level.
const PROGRESS_PER_LEVEL: u64 = 1_000;

/// The result for one consistency level.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ConsistencyResult {
    /// A result for each part, the worst first.
    Parts(#[serde(with = "super::wire")] Vec<CheckResult>),
    /// Why the level does not apply to this history.
    Inapplicable(String),
}

pub struct MultiLevelCheck {
    history: Rc<History>,
    model: Model,
    current_check: Option<IncrementalCheck>,
    results: Vec<ConsistencyResult>,
}

impl MultiLevelCheck {
    pub(super) fn new(history: Rc<History>, model: Model) -> MultiLevelCheck {
        MultiLevelCheck {
            history,
            model,
            current_check: None,
            results: Vec::new(),
        }
    }

    pub fn parse(text: &str, model: Model) -> Result<MultiLevelCheck, LineError> {
        Ok(MultiLevelCheck::new(
            Rc::new(parse_history(text, model)?),
            model,
        ))
    }

    /// Does a little work. Returns false when finished.
    pub fn step(&mut self) -> bool {
        let Some(consistency) = self.model.consistencies().get(self.results.len()).copied() else {
            return false;
        };
        match self.current_check.take() {
            None if consistency == Consistency::Causal && self.model == Model::Lock => {
                self.results.push(ConsistencyResult::Inapplicable(
                    "Causal consistency applies to reads and writes, not to locks".into(),
                ));
            }
            None => match IncrementalCheck::new(&self.history, self.model, consistency, LIMITS) {
                Ok(check) => self.current_check = Some(check),
                Err(e) => self.results.push(ConsistencyResult::Inapplicable(e.what)),
            },
            Some(mut check) => {
                if check.step(&self.history) {
                    self.current_check = Some(check);
                } else {
                    self.results
                        .push(ConsistencyResult::Parts(check.into_results(&self.history)));
                }
            }
        }
        self.results.len() < self.model.consistencies().len()
    }

    /// Done and total.
    pub fn progress(&self) -> (u64, u64) {
        let current = self
            .current_check
            .as_ref()
            .map_or(0, IncrementalCheck::progress);
        (
            self.results.len() as u64 * PROGRESS_PER_LEVEL + current,
            self.model.consistencies().len() as u64 * PROGRESS_PER_LEVEL,
        )
    }

    pub(super) fn into_results(self) -> Vec<ConsistencyResult> {
        self.results
    }

    /// The results, to send to the page.
    pub(crate) fn results_json(&self) -> String {
        to_json(&self.results)
    }
}
