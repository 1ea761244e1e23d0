//! Checks a history by splitting it into independent parts and searching each.

use super::causal;
use super::model::Model;
use super::operation::{Call, History, Operation};
use super::parse::LineError;
use super::queue;
use super::search::{LongestPrefix, OrderConstraint, OrderSearch, SearchResult};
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
/// If [`Consistency::Causal`] is requested for operations other than reads and writes.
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
struct Part {
    /// `None` if the part spans all keys, or its operations have none.
    key: Option<Rc<str>>,
    /// Indices into the history.
    operations: Vec<usize>,
}

/// A part that waits for its turn.
struct WaitingPart {
    part: Part,
    /// Its search from the previous round, unless that used too much memory.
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
    pending: Vec<WaitingPart>,
    /// Parts postponed to the next round.
    postponed: Vec<WaitingPart>,
    /// Time slices per part in this round.
    slices_per_part: usize,
    /// How many of them the current part has used.
    slices_used: usize,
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
        if consistency == Consistency::Causal {
            causal::require_reads_and_writes(history)?;
        }
        let consistency = if model == Model::TotalQueue {
            Consistency::TotalQueue
        } else {
            consistency
        };
        let mut pending: Vec<Part> = match consistency {
            Consistency::Linearizable | Consistency::TotalQueue => split_by_key(history)
                .into_iter()
                .rev()
                .map(|(key, operations)| Part { key, operations })
                .collect(),
            _ => vec![Part {
                key: None,
                operations: (0..history.operations.len()).collect(),
            }],
        };
        if pending.is_empty() {
            pending.push(Part {
                key: None,
                operations: Vec::new(),
            });
        }
        let pending: Vec<_> = pending
            .into_iter()
            .map(|part| WaitingPart {
                part,
                suspended: None,
            })
            .collect();
        let (part_count, postponed, results) = (pending.len(), Vec::new(), Vec::new());
        Ok(IncrementalCheck {
            model,
            consistency,
            limits,
            part_count,
            pending,
            postponed,
            slices_per_part: FIRST_ROUND_SLICES,
            slices_used: 0,
            current: None,
            results,
        })
    }

    /// Runs one time slice and returns false when done. Pass the same history as to `new`.
    pub fn step(&mut self, history: &History) -> bool {
        let (part, mut search) = match self.current.take() {
            Some(search) => search,
            None => {
                if self.pending.is_empty() && !self.begin_round(history) {
                    return false;
                }
                let Some(WaitingPart { part, suspended }) = self.pending.pop() else {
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
                    self.results
                        .push(build_result(history, self.consistency, part, search_result));
                    return true;
                }
                let search = suspended.unwrap_or_else(|| self.start_search(history, &part));
                (part, search)
            }
        };
        match search.step(self.limits, STEPS_PER_SLICE) {
            Some(search_result) => {
                self.results
                    .push(build_result(history, self.consistency, part, search_result))
            }
            None => {
                self.slices_used += 1;
                let should_yield =
                    !self.pending.is_empty() || !self.postponed.is_empty() || self.has_violation();
                if should_yield && self.slices_used >= self.slices_per_part {
                    let fits_in_memory =
                        search.memory_bytes() <= self.limits.bytes / (4 * self.part_count);
                    self.postponed.push(WaitingPart {
                        part,
                        suspended: fits_in_memory.then_some(search),
                    });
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

    /// Starts a round for the postponed parts. Returns false if there are none or a part has
    /// failed.
    fn begin_round(&mut self, history: &History) -> bool {
        let mut postponed = std::mem::take(&mut self.postponed);
        if self.has_violation() {
            let unknown = |waiting: WaitingPart| {
                build_result(
                    history,
                    self.consistency,
                    waiting.part,
                    SearchResult::LimitReached,
                )
            };
            self.results.extend(postponed.into_iter().map(unknown));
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
fn split_by_key(history: &History) -> BTreeMap<Option<Rc<str>>, Vec<usize>> {
    let spans_all_keys = history
        .operations
        .iter()
        .any(|o| o.key.is_none() && matches!(o.call, Call::Table(..) | Call::Txn(_)));
    let mut parts: BTreeMap<Option<Rc<str>>, Vec<usize>> = BTreeMap::new();
    for (n, operation) in history.operations.iter().enumerate() {
        let key = if spans_all_keys {
            None
        } else {
            operation.key.clone()
        };
        parts.entry(key).or_default().push(n);
    }
    parts
}

fn build_result(
    history: &History,
    consistency: Consistency,
    part: Part,
    search_result: SearchResult,
) -> CheckResult {
    let Part { key, operations } = part;
    let to_history_indices = |indices: Vec<usize>| -> Vec<usize> {
        indices.into_iter().map(|n| operations[n]).collect()
    };
    let (verdict, dead_end) = match search_result {
        SearchResult::Order(order) => (
            Verdict::Yes,
            LongestPrefix {
                order,
                ..LongestPrefix::default()
            },
        ),
        SearchResult::NoOrder(dead_end) => (Verdict::No, dead_end),
        SearchResult::LimitReached => (Verdict::Unknown, LongestPrefix::default()),
    };
    let (order, unplaceable) = (
        to_history_indices(dead_end.order),
        to_history_indices(dead_end.unplaceable),
    );
    // Where several answers were possible, no single operation is to blame.
    let failing = unplaceable
        .first()
        .filter(|_| dead_end.allowed_results.len() == 1)
        .map(|n| &history.operations[*n]);
    // The last change explains what a register holds, but not the head of a queue or what a
    // transaction reads.
    let failing =
        failing.filter(|failing| !matches!(failing.call, Call::Dequeue(_) | Call::Txn(_)));
    let changes_key = |n: &&usize| {
        let other = &history.operations[**n];
        failing.is_some_and(|failing| failing.key == other.key) && !other.call.only_reads()
    };
    let conflicting = order
        .iter()
        .rev()
        .find(changes_key)
        .copied()
        .into_iter()
        .collect();
    CheckResult {
        verdict,
        consistency,
        part: key,
        process: None,
        order,
        breaks: unplaceable,
        instead: dead_end.allowed_results,
        against: conflicting,
        operations,
    }
}
