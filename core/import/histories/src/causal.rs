//! Checks causal consistency (causal memory) by searching for a contradiction.
//!
//! Causal order is program order plus the reads-from relation. A history is causal if, for each
//! process, all writes and its own reads have an order that respects causality and explains those
//! reads. Such an order exists exactly when saturation finds no contradiction (Bouajjani, Enea,
//! Guerraoui and Hamza 2017, section 5). The saturation rule is: if a read sees write w, every
//! other write to that key that precedes the read must also precede w.
//!
//! If several writes have the value that a read returned, all choices are tried.

mod relation;

use super::operation::{Call, History, Operation, Value};
use super::parse::LineError;
use super::verdict::{CheckResult, Consistency, SearchLimits, Verdict};
use relation::TransitiveRelation;
use std::collections::BTreeMap;
use std::rc::Rc;

/// A violation of causality, as seen by one process.
struct Contradiction {
    process: Rc<str>,
    description: String,
    /// The operations involved, by the positions of their calls.
    call_positions: Vec<usize>,
}

enum CausalResult {
    Consistent,
    Violated(Contradiction),
    LimitExceeded,
}

/// Fails unless the history has only reads and writes, since causal memory defines no other
/// operations.
pub(super) fn require_reads_and_writes(history: &History) -> Result<(), LineError> {
    let other = history
        .operations
        .iter()
        .find(|o| !matches!(o.call, Call::Read(_) | Call::Write(_)));
    if let Some(other) = other {
        let message = format!("causal consistency applies only to reads and writes, found {other}");
        return Err(LineError::new(other.invoked.line, message));
    }
    Ok(())
}

/// Judges a history of reads and writes.
pub(super) fn check_causal(history: &History, limits: SearchLimits) -> CheckResult {
    // Completed operations in order of return. The others may take effect at any time after their
    // call.
    let mut returns: Vec<usize> = (0..history.operations.len())
        .filter(|n| history.operations[*n].returned.is_some())
        .collect();
    returns.sort_by_key(|n| history.operations[*n].return_place());
    let operations = (0..history.operations.len()).collect();
    let mut result = CheckResult::new(Verdict::Yes, Consistency::Causal, operations);
    result.order = returns.clone();
    match check_prefix(history, &returns, usize::MAX, limits) {
        CausalResult::Consistent => {}
        CausalResult::LimitExceeded => result.verdict = Verdict::Unknown,
        CausalResult::Violated(contradiction) => {
            result.verdict = Verdict::No;
            let (length, contradiction) =
                shortest_failing_prefix(history, &returns, limits, contradiction);
            result.order.truncate(length - 1);
            result.breaks = returns[length - 1..length].to_vec();
            result.process = Some(contradiction.process);
            result.instead = vec![contradiction.description];
            let is_involved = |n: &usize| {
                contradiction
                    .call_positions
                    .contains(&history.operations[*n].invoked.place)
            };
            let others = result
                .operations
                .iter()
                .filter(|n| !result.breaks.contains(n));
            result.against = others.copied().filter(is_involved).collect();
        }
    }
    result
}

/// Length of the shortest prefix that is not causal, and what contradicts it.
fn shortest_failing_prefix(
    history: &History,
    returns: &[usize],
    limits: SearchLimits,
    initial: Contradiction,
) -> (usize, Contradiction) {
    let mut passing_len = 0;
    let mut failing_len = returns.len();
    let mut contradiction_found = initial;
    while passing_len + 1 < failing_len {
        let middle = passing_len.midpoint(failing_len);
        let end_position = history.operations[returns[middle - 1]]
            .return_place()
            .unwrap_or(0);
        match check_prefix(history, &returns[..middle], end_position, limits) {
            CausalResult::Violated(contradiction) => {
                failing_len = middle;
                contradiction_found = contradiction;
            }
            CausalResult::Consistent | CausalResult::LimitExceeded => passing_len = middle,
        }
    }
    (failing_len, contradiction_found)
}

/// The operations of a prefix, and which write each read may have seen.
struct HistoryPrefix<'a> {
    operations: Vec<&'a Operation>,
    /// Each process's operations in program order, as indices into `operations`.
    processes: BTreeMap<&'a str, Vec<usize>>,
    /// Each read with the writes it may have seen. `None` is the initial value.
    candidate_writes: Vec<(usize, Vec<Option<usize>>)>,
}

/// Checks the operations called before position `end_position`. `returns` lists those that have
/// completed.
fn check_prefix(
    history: &History,
    returns: &[usize],
    end_position: usize,
    limits: SearchLimits,
) -> CausalResult {
    // The relation needs one bit per pair, and saturation clones it. Give up if one copy would take
    // more than a quarter of the memory limit.
    if (history.operations.len() / 8).saturating_mul(history.operations.len()) > limits.bytes / 4 {
        return CausalResult::LimitExceeded;
    }
    let prefix = match HistoryPrefix::new(history, returns, end_position) {
        Ok(prefix) => prefix,
        Err(contradiction) => return CausalResult::Violated(contradiction),
    };

    // For each read, the index of its chosen write. The prefix is causal if any selection has no
    // contradiction.
    let mut selection = vec![0; prefix.candidate_writes.len()];
    let mut first_contradiction = None;
    let mut states_used = 0;
    loop {
        match prefix.find_contradiction(&selection) {
            None => return CausalResult::Consistent,
            Some(contradiction) => {
                first_contradiction = first_contradiction.or(Some(contradiction))
            }
        }
        // Each attempt costs one state per operation.
        states_used += prefix.operations.len().max(1);
        if states_used >= limits.states {
            return CausalResult::LimitExceeded;
        }
        // Advance to the next combination, like an odometer.
        let digit = selection
            .iter()
            .zip(&prefix.candidate_writes)
            .position(|(choice, (_, writes))| choice + 1 < writes.len());
        let Some(digit) = digit else { break };
        selection[digit] += 1;
        selection[..digit].fill(0);
    }
    first_contradiction.map_or(CausalResult::Consistent, CausalResult::Violated)
}

impl<'a> HistoryPrefix<'a> {
    fn new(
        history: &'a History,
        returns: &[usize],
        end_position: usize,
    ) -> Result<HistoryPrefix<'a>, Contradiction> {
        let last = returns
            .last()
            .and_then(|n| history.operations[*n].return_place())
            .unwrap_or(0);
        // Without times, a read may have seen a write that is listed after it. For such a
        // history, keep the calls after `end_position` too.
        let is_timed = history.has_real_time();
        let called = history
            .operations
            .iter()
            .filter(|o| !is_timed || o.invoked.place < end_position);
        // Pending reads constrain nothing, but pending writes may have been seen.
        let operations: Vec<&Operation> = called
            .filter(|o| {
                matches!(o.call, Call::Write(_))
                    || o.returned.is_some_and(|position| position.place <= last)
            })
            .collect();
        let mut processes: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        let mut reads = Vec::new();
        for (n, operation) in operations.iter().enumerate() {
            processes.entry(&operation.process).or_default().push(n);
            if let Call::Read(value) = &operation.call {
                let writes = candidate_writes(&operations, operation, value);
                if writes.is_empty() {
                    let description =
                        format!("“{operation}” returned a value that was never written");
                    return Err(Contradiction {
                        process: Rc::clone(&operation.process),
                        description,
                        call_positions: Vec::new(),
                    });
                }
                reads.push((n, writes));
            }
        }
        Ok(HistoryPrefix {
            operations,
            processes,
            candidate_writes: reads,
        })
    }

    /// Finds a contradiction, assuming that each read saw its chosen write.
    fn find_contradiction(&self, selection: &[usize]) -> Option<Contradiction> {
        let reads_from: BTreeMap<usize, Option<usize>> = self
            .candidate_writes
            .iter()
            .zip(selection)
            .map(|((read, writes), choice)| (*read, writes[*choice]))
            .collect();
        let mut causality = TransitiveRelation::new(self.operations.len());
        for process_operations in self.processes.values() {
            for (index, &n) in process_operations.iter().enumerate() {
                // An operation that never returned may take effect after later ones of its process.
                // Add the latest predecessor first, since it implies the earlier ones.
                let returned = |before: &&usize| self.operations[**before].returned.is_some();
                for &before in process_operations[..index].iter().rev().filter(returned) {
                    causality.add(before, n);
                }
            }
        }
        for (read, write) in &reads_from {
            if let Some(write) = write {
                causality.add(*write, *read);
            }
        }

        if let Some(n) = (0..self.operations.len()).find(|n| causality.precedes(*n, *n)) {
            let operation = self.operations[n];
            let description = format!("“{operation}” is part of a causal cycle");
            return Some(Contradiction {
                process: Rc::clone(&operation.process),
                description,
                call_positions: Vec::new(),
            });
        }
        self.processes
            .iter()
            .find_map(|(process, process_operations)| {
                let (read, newer) = self.saturate(&causality, process_operations, &reads_from)?;
                let call_positions = vec![
                    self.operations[read].invoked.place,
                    self.operations[newer].invoked.place,
                ];
                Some(Contradiction {
                    process: (*process).into(),
                    description: self.describe_stale_read(read, newer),
                    call_positions,
                })
            })
    }

    /// Saturates the order for one process. Returns a stale read, if any, and the newer write that
    /// it missed.
    fn saturate(
        &self,
        causality: &TransitiveRelation,
        process_operations: &[usize],
        reads_from: &BTreeMap<usize, Option<usize>>,
    ) -> Option<(usize, usize)> {
        let mut order = causality.clone();
        let reads: Vec<(usize, Option<usize>)> = process_operations
            .iter()
            .filter_map(|n| Some((*n, *reads_from.get(n)?)))
            .collect();
        loop {
            let mut changed = false;
            for (read, write) in &reads {
                let is_other_write = |n: &usize| {
                    let operation = self.operations[*n];
                    Some(*n) != *write
                        && matches!(operation.call, Call::Write(_))
                        && operation.key == self.operations[*read].key
                };
                for n in order.predecessors(*read).into_iter().filter(is_other_write) {
                    let is_stale = write.is_none_or(|write| order.precedes(write, n));
                    if is_stale {
                        return Some((*read, n));
                    }
                    if let Some(write) = write.filter(|write| !order.precedes(n, *write)) {
                        order.add(n, write);
                        changed = true;
                    }
                }
            }
            if !changed {
                return None;
            }
        }
    }

    fn describe_stale_read(&self, read: usize, newer: usize) -> String {
        let read = self.operations[read];
        let newer = self.operations[newer];
        format!(
            "“{read}” by {} on line {} must have come after “{newer}” by {} on line {}",
            read.process, read.invoked.line, newer.process, newer.invoked.line
        )
    }
}

/// The writes that a read may have seen. `None` is the initial value.
fn candidate_writes(
    operations: &[&Operation],
    read: &Operation,
    value: &Value,
) -> Vec<Option<usize>> {
    let is_candidate = |write: &Operation| {
        let Call::Write(written) = &write.call else {
            return false;
        };
        // The history may identify the write.
        let ids_match = match (&read.write, &write.write) {
            (Some(read_id), Some(write_id)) => read_id == write_id,
            _ => true,
        };
        write.key == read.key && written == value && ids_match
    };
    let writes = (0..operations.len()).filter(|&n| is_candidate(operations[n]));
    let mut found = Vec::from_iter(writes.map(Some));
    let is_initial_value =
        *value == Value::Nil || matches!(value, Value::Text(text) if text.is_empty());
    if is_initial_value && read.write.is_none() {
        found.insert(0, None);
    }
    found
}
