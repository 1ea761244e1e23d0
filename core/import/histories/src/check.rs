//! Checks a history by splitting it into independent parts and searching each.

use super::causal;
use super::model::Model;
use super::operation::{Call, History, Operation};
use super::parse::LineError;
use super::queue;
use super::search::{OrderConstraint, OrderSearch, SearchResult};
use super::verdict::{CheckResult, Consistency, SearchLimits, Verdict};
use super::workloads::check_workload;
use std::collections::BTreeMap;
use std::rc::Rc;

/// Search steps per time slice: a few milliseconds.
const STEPS_PER_SLICE: usize = 20_000;
/// Time slices per part in the first round. Each later round has `ROUND_GROWTH_FACTOR` times as
/// many.
const FIRST_ROUND_SLICES: usize = 1;
const ROUND_GROWTH_FACTOR: usize = 16;

/// Checks a history against a model and a consistency level.
///
/// # Errors
/// If [`Consistency::Causal`] is requested for operations other than reads and writes, or
/// [`Consistency::Linearizable`] for a history without times.
pub fn check_history(
    history: &History,
    model: Model,
    consistency: Consistency,
    limits: SearchLimits,
) -> Result<CheckResult, LineError> {
    let mut check = IncrementalCheck::new(history, model, consistency, limits)?;
    while check.step(history) {}
    Ok(check.into_results(history).swap_remove(0))
}

/// Operations that can be checked independently of all others.
#[derive(Default)]
struct Part {
    /// `None` if the part spans all keys, or its operations have none.
    key: Option<Rc<str>>,
    /// Indices into the history.
    operations: Vec<usize>,
    /// The search so far, if the part is postponed and there is memory to keep it.
    suspended: Option<OrderSearch>,
}

/// An incremental check of a history.
///
/// One failing part decides the verdict, while another might take forever. So parts take turns, in
/// rounds of growing length. A search that uses much memory is restarted in the next round instead
/// of resumed. After a round in which a part fails, the unfinished parts are reported as unknown.
pub struct IncrementalCheck {
    model: Model,
    consistency: Consistency,
    limits: SearchLimits,
    part_count: usize,
    /// Parts still due in this round, next one last.
    pending: Vec<Part>,
    /// Parts postponed to the next round.
    postponed: Vec<Part>,
    /// Time slices per part in this round.
    slices_per_part: usize,
    /// How many of them the current part has used.
    slices_used: usize,
    /// The part whose turn it is, with its search.
    current: Option<(Part, OrderSearch)>,
    results: Vec<CheckResult>,
}

impl IncrementalCheck {
    /// Starts a check. Fails like [`check_history`].
    pub fn new(
        history: &History,
        model: Model,
        consistency: Consistency,
        limits: SearchLimits,
    ) -> Result<IncrementalCheck, LineError> {
        let consistency = if model.is_workload() {
            model.consistencies()[0]
        } else {
            consistency
        };
        if consistency == Consistency::Linearizable && !history.has_real_time() {
            return Err(LineError::new(
                0,
                "linearizability needs the times of calls and returns; check sequential consistency",
            ));
        }
        if consistency == Consistency::Causal {
            causal::require_reads_and_writes(history)?;
        }
        let consistency = if model == Model::TotalQueue {
            Consistency::TotalQueue
        } else {
            consistency
        };
        let pending = split_into_parts(history, consistency);
        Ok(IncrementalCheck {
            model,
            consistency,
            limits,
            part_count: pending.len(),
            pending,
            postponed: Vec::new(),
            slices_per_part: FIRST_ROUND_SLICES,
            slices_used: 0,
            current: None,
            results: Vec::new(),
        })
    }

    /// Runs one time slice and returns false when done. Pass the same history as to `new`.
    pub fn step(&mut self, history: &History) -> bool {
        let (mut part, mut search) = match self.current.take() {
            Some(search) => search,
            None => {
                if self.pending.is_empty() {
                    let has_begun = self.begin_round(history);
                    if !has_begun {
                        return false;
                    }
                }
                let Some(mut part) = self.pending.pop() else {
                    return false;
                };
                self.slices_used = 0;
                if self.consistency == Consistency::Causal {
                    self.results
                        .push(causal::check_causal(history, self.limits));
                    return false;
                }
                if let Some(result) = check_workload(history, self.consistency) {
                    self.results.push(result);
                    return false;
                }
                if let Some(search_result) = self.check_without_search(history, &part) {
                    self.finish_part(history, part, search_result);
                    return true;
                }
                let search = part
                    .suspended
                    .take()
                    .unwrap_or_else(|| self.start_search(history, &part));
                (part, search)
            }
        };
        match search.step(self.limits, STEPS_PER_SLICE) {
            Some(search_result) => self.finish_part(history, part, search_result),
            None => {
                self.slices_used += 1;
                let should_yield =
                    !self.pending.is_empty() || !self.postponed.is_empty() || self.has_violation();
                if should_yield && self.slices_used >= self.slices_per_part {
                    let fits_in_memory =
                        search.memory_bytes() <= self.limits.bytes / (4 * self.part_count);
                    part.suspended = fits_in_memory.then_some(search);
                    self.postponed.push(part);
                } else {
                    self.current = Some((part, search));
                }
            }
        }
        self.current.is_some() || !self.pending.is_empty() || !self.postponed.is_empty()
    }

    fn check_without_search(&self, history: &History, part: &Part) -> Option<SearchResult> {
        let operations = || {
            part.operations
                .iter()
                .map(|n| &history.operations[*n])
                .collect::<Vec<_>>()
        };
        match (self.model, self.consistency) {
            (Model::TotalQueue, _) => Some(queue::check_total(&operations(), history.undrained)),
            (Model::Queue, Consistency::Linearizable) => queue::check_fifo(&operations()),
            _ => None,
        }
    }

    fn start_search(&self, history: &History, part: &Part) -> OrderSearch {
        let operations: Vec<Operation> = part
            .operations
            .iter()
            .map(|n| history.operations[*n].clone())
            .collect();
        let order = if self.consistency == Consistency::Sequential {
            OrderConstraint::Process
        } else {
            OrderConstraint::RealTime
        };
        OrderSearch::new(self.model, operations, order)
    }

    fn has_violation(&self) -> bool {
        self.results
            .iter()
            .any(|result| result.verdict == Verdict::No)
    }

    fn finish_part(&mut self, history: &History, part: Part, found: SearchResult) {
        let to_history_indices =
            |indices: Vec<usize>| indices.iter().map(|&n| part.operations[n]).collect();
        let mut result = CheckResult::new(Verdict::Yes, self.consistency, part.operations.clone());
        result.part = part.key;
        match found {
            SearchResult::Order(order) => result.order = to_history_indices(order),
            SearchResult::LimitReached => result.verdict = Verdict::Unknown,
            SearchResult::NoOrder(prefix) => {
                result.verdict = Verdict::No;
                result.order = to_history_indices(prefix.order);
                result.breaks = to_history_indices(prefix.unplaceable);
                result.instead = prefix.allowed_results;
                result.against = Vec::from_iter(conflicting_change(history, &result));
            }
        }
        self.results.push(result);
    }

    /// Starts a round for the postponed parts. Returns false if there are none or a part has
    /// failed.
    fn begin_round(&mut self, history: &History) -> bool {
        let mut postponed = std::mem::take(&mut self.postponed);
        if self.has_violation() {
            for part in postponed {
                self.finish_part(history, part, SearchResult::LimitReached);
            }
            return false;
        }
        postponed.reverse();
        self.pending = postponed;
        self.slices_per_part *= ROUND_GROWTH_FACTOR;
        !self.pending.is_empty()
    }

    /// Progress towards a verdict or the state limit, per mille.
    pub fn progress(&self) -> u64 {
        let stored_states = self
            .current
            .as_ref()
            .map_or(0, |(_, search)| search.visited_count());
        let current_per_mille = stored_states as u64 * 1_000 / self.limits.states.max(1) as u64;
        (self.results.len() as u64 * 1_000 + current_per_mille) / self.part_count as u64
    }

    /// One result per part (at least one), worst first.
    pub fn into_results(mut self, history: &History) -> Vec<CheckResult> {
        self.results
            .sort_by_key(|result| severity_key(history, result));
        self.results
    }
}

/// Sort key: failures (earliest first), then unknown results, then passes.
fn severity_key(history: &History, result: &CheckResult) -> (u8, usize) {
    match result.verdict {
        Verdict::No => {
            let failing = result
                .breaks
                .first()
                .and_then(|n| history.operations[*n].returned);
            (0, failing.map_or(usize::MAX, |position| position.place))
        }
        Verdict::Unknown => (1, 0),
        Verdict::Yes => (2, 0),
    }
}

/// Splits by key: a history is linearizable if each object's history is (Herlihy and Wing 1990,
/// theorem 1). A read of the whole lock table, or a transaction, ties all keys into one part.
/// The part to check first comes last.
fn split_into_parts(history: &History, consistency: Consistency) -> Vec<Part> {
    if history.operations.is_empty() {
        return vec![Part::default()];
    }
    let spans_all_keys =
        |o: &Operation| o.key.is_none() && matches!(o.call, Call::Table(..) | Call::Txn(_));
    let is_local = matches!(
        consistency,
        Consistency::Linearizable | Consistency::TotalQueue
    ) && !history.operations.iter().any(spans_all_keys);
    let mut parts: BTreeMap<_, Part> = BTreeMap::new();
    for (n, operation) in history.operations.iter().enumerate() {
        let key = if is_local {
            operation.key.clone()
        } else {
            None
        };
        let part = parts.entry(key.clone()).or_default();
        part.key = key;
        part.operations.push(n);
    }
    parts.into_values().rev().collect()
}

/// The operation to blame for a failure: the last change to the failing operation's key.
fn conflicting_change(history: &History, result: &CheckResult) -> Option<usize> {
    let failing = &history.operations[*result.breaks.first()?];
    // Where several answers were possible, no single operation is to blame. The last change
    // explains what a register holds, but not the head of a queue or what a transaction reads.
    if result.instead.len() != 1 || matches!(failing.call, Call::Dequeue(_) | Call::Txn(_)) {
        return None;
    }
    result.order.iter().copied().rfind(|&n| {
        let other = &history.operations[n];
        other.key == failing.key && !other.call.only_reads()
    })
}
