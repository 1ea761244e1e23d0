//! Checks causal consistency (causal memory) by searching for a contradiction.
//!
//! Causal order is program order plus the reads-from relation. A history is causal if, for each
//! process, all writes and its own reads have an order that respects causality and explains those
//! reads. Such an order exists exactly when saturation finds no contradiction (Bouajjani, Enea,
//! Guerraoui and Hamza 2017, section 5). The saturation rule is: if a read sees write w, every
//! other write to that key that precedes the read must also precede w.
//!
//! If several writes have the value that a read returned, all choices are tried.

mod order;

use super::operation::{Call, History, Operation, Value};
use super::parse::LineError;
use super::verdict::{CheckResult, Consistency, SearchLimits, Verdict};
use order::{ChainPlace, Order};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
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

type Key<'a> = Option<&'a str>;

/// A read, with the write that it has seen. `None` is the initial value.
type ReadsFrom = (usize, Option<usize>);

/// The operations of a prefix, and which write each read may have seen.
struct HistoryPrefix<'a> {
    operations: Vec<&'a Operation>,
    /// Each process's operations in program order, as indices into `operations`.
    processes: BTreeMap<&'a str, Vec<usize>>,
    /// For each write. Those that a process has completed are one chain, and each other write is its own.
    places: Vec<Option<ChainPlace>>,
    chain_count: usize,
    /// The writes to each key, by their chains.
    writes: BTreeMap<Key<'a>, BTreeMap<usize, Vec<usize>>>,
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
    let prefix = match HistoryPrefix::new(history, returns, end_position) {
        Ok(prefix) => prefix,
        Err(contradiction) => return CausalResult::Violated(contradiction),
    };

    // Saturation keeps up to three orders at once.
    let order_bytes = prefix
        .operations
        .len()
        .saturating_mul(prefix.chain_count * size_of::<u32>());
    if order_bytes > limits.bytes / 4 {
        return CausalResult::LimitExceeded;
    }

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
        let mut prefix = HistoryPrefix {
            processes: BTreeMap::new(),
            places: vec![None; operations.len()],
            chain_count: 0,
            writes: BTreeMap::new(),
            candidate_writes: Vec::new(),
            operations,
        };
        for (n, operation) in prefix.operations.iter().enumerate() {
            prefix
                .processes
                .entry(&operation.process)
                .or_default()
                .push(n);
        }
        prefix.find_candidates()?;
        prefix.form_chains();
        Ok(prefix)
    }

    /// Finds the writes that each read may have seen.
    fn find_candidates(&mut self) -> Result<(), Contradiction> {
        let mut by_value: BTreeMap<(Key<'_>, &Value), Vec<usize>> = BTreeMap::new();
        for (n, operation) in self.operations.iter().enumerate() {
            if let Call::Write(value) = &operation.call {
                by_value
                    .entry((operation.key.as_deref(), value))
                    .or_default()
                    .push(n);
            }
        }
        for (n, read) in self.operations.iter().enumerate() {
            let Call::Read(value) = &read.call else {
                continue;
            };
            // The history may identify the write.
            let has_same_id = |write: &&usize| {
                let ids = read
                    .write
                    .as_ref()
                    .zip(self.operations[**write].write.as_ref());
                ids.is_none_or(|(read_id, write_id)| read_id == write_id)
            };
            let is_initial_value =
                *value == Value::Nil || matches!(value, Value::Text(text) if text.is_empty());
            let mut writes =
                Vec::from_iter((is_initial_value && read.write.is_none()).then_some(None));
            let alike = by_value
                .get(&(read.key.as_deref(), value))
                .into_iter()
                .flatten();
            writes.extend(alike.filter(has_same_id).map(|&write| Some(write)));
            if writes.is_empty() {
                return Err(Contradiction {
                    process: Rc::clone(&read.process),
                    description: format!("“{read}” returned a value that was never written"),
                    call_positions: Vec::new(),
                });
            }
            self.candidate_writes.push((n, writes));
        }
        Ok(())
    }

    fn form_chains(&mut self) {
        let mut may_be_seen = vec![false; self.operations.len()];
        for &write in self
            .candidate_writes
            .iter()
            .flat_map(|(_, writes)| writes)
            .flatten()
        {
            may_be_seen[write] = true;
        }
        for own in self.processes.values() {
            let mut latest_completed: Option<ChainPlace> = None;
            for &n in own {
                let operation = self.operations[n];
                let is_completed = operation.returned.is_some();
                // A write that has neither returned nor been seen precedes nothing.
                if !matches!(operation.call, Call::Write(_)) || !(is_completed || may_be_seen[n]) {
                    continue;
                }
                let mut place = latest_completed
                    .filter(|_| is_completed)
                    .unwrap_or(ChainPlace {
                        chain: self.chain_count,
                        number: 0,
                    });
                place.number += 1;
                self.chain_count = self.chain_count.max(place.chain + 1);
                if is_completed {
                    latest_completed = Some(place);
                }
                self.places[n] = Some(place);
                let chains = self.writes.entry(operation.key.as_deref()).or_default();
                chains.entry(place.chain).or_default().push(n);
            }
        }
    }

    fn order(&self, predecessors: &[Vec<usize>]) -> Result<Order, Vec<usize>> {
        Order::new(predecessors, &self.places, self.chain_count)
    }

    /// Finds a contradiction, assuming that each read saw its chosen write.
    fn find_contradiction(&self, selection: &[usize]) -> Option<Contradiction> {
        let mut predecessors = vec![Vec::new(); self.operations.len()];
        for own in self.processes.values() {
            // An operation that never returned may take effect after later ones of its process.
            let mut latest_completed = None;
            for &n in own {
                predecessors[n].extend(latest_completed);
                latest_completed = self.operations[n].returned.map(|_| n).or(latest_completed);
            }
        }
        let mut reads: BTreeMap<&str, Vec<ReadsFrom>> = BTreeMap::new();
        for ((read, writes), &choice) in self.candidate_writes.iter().zip(selection) {
            predecessors[*read].extend(writes[choice]);
            let process = &self.operations[*read].process;
            reads
                .entry(process)
                .or_default()
                .push((*read, writes[choice]));
        }

        let causality = match self.order(&predecessors) {
            Ok(order) => order,
            Err(cycle) => {
                let operation = self.operations[cycle.into_iter().min()?];
                return Some(Contradiction {
                    process: Rc::clone(&operation.process),
                    description: format!("“{operation}” is part of a causal cycle"),
                    call_positions: Vec::new(),
                });
            }
        };
        reads.iter().find_map(|(process, reads)| {
            let (read, newer) = self.saturate(&causality, &predecessors, reads).err()?;
            Some(Contradiction {
                process: (*process).into(),
                description: self.describe_stale_read(read, newer),
                call_positions: [read, newer]
                    .map(|n| self.operations[n].invoked.place)
                    .into(),
            })
        })
    }

    /// Saturates the order for the reads of one process. Each round applies the rule to all of them, and then
    /// computes the order again.
    ///
    /// # Errors
    /// With a stale read, and the newer write that it missed.
    fn saturate(
        &self,
        causality: &Order,
        predecessors: &[Vec<usize>],
        reads: &[ReadsFrom],
    ) -> Result<(), (usize, usize)> {
        let mut predecessors = Cow::Borrowed(predecessors);
        let mut order = None;
        // For each pair of writes that the rule has ordered, the read that demands it.
        let mut reasons: BTreeMap<(usize, usize), usize> = BTreeMap::new();
        loop {
            let known = reasons.len();
            for &(read, seen) in reads {
                for pair in self.demands(order.as_ref().unwrap_or(causality), read, seen)? {
                    if let Entry::Vacant(reason) = reasons.entry(pair) {
                        reason.insert(read);
                        predecessors.to_mut()[pair.1].push(pair.0);
                    }
                }
            }
            if reasons.len() == known {
                return Ok(());
            }
            // On a cycle, the latest read contradicts what the others demand.
            let blame = |cycle: Vec<usize>| {
                let earlier = cycle.iter().cycle().skip(1);
                let pairs = earlier
                    .zip(&cycle)
                    .map(|(&earlier, &later)| (earlier, later));
                let demanded = pairs.filter_map(|pair| Some((*reasons.get(&pair)?, pair.0)));
                demanded.max().expect("causality alone has no cycle")
            };
            order = Some(self.order(&predecessors).map_err(blame)?);
        }
    }

    /// The pairs of writes that a read adds to an order, each with the earlier one first.
    ///
    /// # Errors
    /// With the read, and the first newer write that it has missed.
    fn demands(
        &self,
        order: &Order,
        read: usize,
        seen: Option<usize>,
    ) -> Result<Vec<(usize, usize)>, (usize, usize)> {
        let reaches = |write: usize, operation: usize| {
            self.places[write].is_some_and(|place| order.reaches(place, operation))
        };
        let chains = self.writes.get(&self.operations[read].key.as_deref());
        let mut pairs = Vec::new();
        let mut missed: Vec<usize> = Vec::new();
        for chain in chains.into_iter().flat_map(BTreeMap::values) {
            let before_read = &chain[..chain.partition_point(|&write| reaches(write, read))];
            let is_no_newer =
                |&write: &usize| seen.is_some_and(|seen| write == seen || !reaches(seen, write));
            missed.extend(before_read.get(before_read.partition_point(is_no_newer)));
            // The chain's earlier writes precede its last.
            let pair = before_read.last().copied().zip(seen);
            pairs.extend(pair.filter(|&(write, seen)| !reaches(write, seen)));
        }
        missed
            .into_iter()
            .min()
            .map_or(Ok(pairs), |newer| Err((read, newer)))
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
