//! The backtracking search of Wing and Gong (1993), with the memoisation of Lowe (2017): each
//! combination of placed operations and resulting state is explored only once.
//!
//! Calls and returns are kept in linked lists, and placing an operation unlinks it. Any call before
//! a list's first remaining return may come next. A single list enforces real-time order; one list
//! per process enforces program order.
//!
//! To *place* an operation is to append it to the order being built. A *configuration* is a set of
//! placed operations with the resulting state. A *node* is a call or a return in a list.
//!
//! Three optimisations save most of the work without affecting the result:
//! - A read that matches the state is placed at once, since it changes nothing.
//! - An operation that never returned is skipped where it would change nothing.
//! - A state that cannot lead to the next read's result is pruned (see [`prune`]).

mod config_set;
mod prune;
#[cfg(test)]
mod tests;
mod visited;

use super::model::{Model, StateTable, may_lead_to};
use super::operation::{Call, Operation};
use super::verdict::SearchLimits;
use lightcone_base::random::mix_in;
use prune::Pruner;
use visited::VisitedConfigs;

/// Marks the end of a list.
const LIST_END: u32 = u32::MAX;
/// Maximum number of states reported to explain why an operation cannot be placed.
const REPORTED_STATES_MAX: usize = 6;
/// A set of placed operations up to this many words is stored whole, which is quicker than finding
/// its frontier.
const SHORT_SET_WORDS: usize = 16;

/// The result of a search.
pub(super) enum SearchResult {
    /// An order of all operations that have returned, and of some of the others.
    Order(Vec<usize>),
    /// No valid order exists.
    NoOrder(LongestPrefix),
    /// The state or memory limit was reached.
    LimitReached,
}

/// The longest valid prefix. Empty if finding it exceeded the limits.
#[derive(Clone, Debug, Default)]
pub(super) struct LongestPrefix {
    /// The prefix's operations, in a valid order.
    pub(super) order: Vec<usize>,
    /// The operations that are due next but cannot be placed.
    pub(super) unplaceable: Vec<usize>,
    /// Descriptions of the results that the first of `unplaceable` could have had.
    pub(super) allowed_results: Vec<String>,
}

/// The order that the search must respect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OrderConstraint {
    RealTime,
    /// Program order within each process.
    Process,
}

/// An entry of the backtracking stack.
struct StackEntry {
    operation: usize,
    /// The state before the operation.
    previous_state: u32,
    /// The list that it was taken from.
    list: usize,
    /// True for an eagerly placed read, which needs no alternatives on backtracking.
    forced: bool,
}

/// The furthest point at which the search had to backtrack.
struct DeadEnd {
    /// How far the search got. Larger is further.
    progress: usize,
    prefix: LongestPrefix,
    /// The states in which it got this far, up to [`REPORTED_STATES_MAX`].
    states: Vec<u32>,
}

/// Where the next time slice continues.
#[derive(Clone, Copy)]
struct ResumePoint {
    state: u32,
    list: usize,
    node: u32,
}

/// A resumable search.
pub(super) struct OrderSearch {
    operations: Vec<Operation>,
    states: StateTable,
    /// Each node's successor in its list. Node 2n is the call of operation n, and 2n + 1 its
    /// return. The list heads follow after those.
    next: Vec<u32>,
    /// Each node's predecessor in its list.
    previous: Vec<u32>,
    list_count: usize,
    /// One bit for each operation, which is set while it is placed.
    placed_bits: Vec<u64>,
    /// Incremental XOR hash of the set of placed operations.
    placed_hash: u64,
    visited: VisitedConfigs,
    /// A reused buffer for [`OrderSearch::find_frontier`].
    frontier: Vec<u64>,
    pruner: Pruner,
    placed: Vec<StackEntry>,
    /// Number of completed operations not yet placed.
    unplaced_count: usize,
    is_real_time: bool,
    /// True once no order can exist, and the search only looks for the longest valid prefix.
    refuted: bool,
    best_dead_end: Option<DeadEnd>,
    /// The length of the prefix that `placed` shares with the order in `best_dead_end`.
    common_prefix_len: usize,
    resume_point: ResumePoint,
}

/// Why a time slice of the search ended.
enum SliceResult {
    /// `placed` holds a valid order.
    OrderFound,
    /// The search is exhausted.
    Exhausted,
    /// The state or memory limit was reached.
    LimitReached,
    /// The slice's steps are used up.
    Paused,
}

fn call_node(operation: usize) -> u32 {
    2 * operation as u32
}

fn return_node(operation: usize) -> u32 {
    call_node(operation) + 1
}

/// The operation whose call or return a node is.
fn operation_of(node: u32) -> usize {
    node as usize / 2
}

impl OrderSearch {
    /// Starts a search for an order of `operations` that the model allows.
    pub(super) fn new(
        model: Model,
        operations: Vec<Operation>,
        order: OrderConstraint,
    ) -> OrderSearch {
        let n = operations.len();
        let mut names: Vec<&str> = operations.iter().map(|o| &*o.process).collect();
        names.sort_unstable();
        names.dedup();
        let is_real_time = order == OrderConstraint::RealTime;
        let list_count = if is_real_time { 1 } else { names.len().max(1) };

        // Sort the calls and returns by their positions in the history.
        let mut nodes: Vec<(usize, u32)> = Vec::with_capacity(2 * n);
        for (i, operation) in operations.iter().enumerate() {
            let called = operation.invoked.place;
            nodes.push((called, call_node(i)));
            // Program order is the order of calls, even if a process does not wait for replies. For
            // that order, put each return right after its call.
            let ended = operation
                .returned
                .map(|position| if is_real_time { position.place } else { called });
            if let Some(ended) = ended {
                nodes.push((ended, return_node(i)));
            }
        }
        nodes.sort_unstable();

        // Append each node to its list. `last` has the end of each list, at first its head.
        let mut next = vec![LIST_END; 2 * n + list_count];
        let mut previous = vec![LIST_END; 2 * n + list_count];
        let mut last: Vec<u32> = (0..list_count).map(|g| (2 * n + g) as u32).collect();
        for (_, node) in nodes {
            let process = &*operations[operation_of(node)].process;
            let list = if is_real_time {
                0
            } else {
                names.binary_search(&process).unwrap_or(0)
            };
            next[last[list] as usize] = node;
            previous[node as usize] = last[list];
            last[list] = node;
        }

        let is_one_key = is_real_time && !operations.iter().any(|o| matches!(o.call, Call::Txn(_)));
        let mut search = OrderSearch {
            unplaced_count: operations.iter().filter(|o| o.returned.is_some()).count(),
            pruner: Pruner::new(if is_one_key { &operations } else { &[] }),
            operations,
            states: StateTable::new(model),
            next,
            previous,
            list_count,
            placed_bits: vec![0; n.div_ceil(64)],
            placed_hash: 0,
            visited: VisitedConfigs::new(if is_real_time { n } else { 0 }),
            frontier: Vec::new(),
            common_prefix_len: 0,
            placed: Vec::new(),
            is_real_time,
            refuted: false,
            best_dead_end: None,
            resume_point: ResumePoint {
                state: 0,
                list: 0,
                node: LIST_END,
            },
        };
        search.start();
        search
    }

    /// Starts from the initial state. No operation may be placed yet.
    fn start(&mut self) {
        self.place_reads(0);
        self.resume_point = ResumePoint {
            state: 0,
            list: 0,
            node: self.head(0),
        };
    }

    /// Runs up to `steps` steps. Returns `None` if the search is not finished.
    pub(super) fn step(&mut self, limits: SearchLimits, steps: usize) -> Option<SearchResult> {
        match self.run_slice(limits, steps) {
            SliceResult::OrderFound => Some(SearchResult::Order(
                self.placed.iter().map(|p| p.operation).collect(),
            )),
            SliceResult::Exhausted => {
                let needs_rerun = self.pruner.prepare_rerun(self.best_progress());
                if !needs_rerun {
                    return Some(SearchResult::NoOrder(self.take_longest_prefix()));
                }

                // Pruning may have hidden the longest prefix, so search again to find it.
                self.visited = VisitedConfigs::new(self.operations.len());
                self.best_dead_end = None;
                self.refuted = true;
                self.start();
                None
            }
            SliceResult::LimitReached if self.refuted => {
                Some(SearchResult::NoOrder(LongestPrefix::default()))
            }
            SliceResult::LimitReached => Some(SearchResult::LimitReached),
            SliceResult::Paused => None,
        }
    }

    /// How many states are kept.
    pub(super) fn visited_count(&self) -> usize {
        self.visited.len()
    }

    /// Approximate memory use.
    pub(super) fn memory_bytes(&self) -> usize {
        self.visited.memory_bytes() + self.states.memory_bytes()
    }

    fn best_progress(&self) -> usize {
        self.best_dead_end
            .as_ref()
            .map_or(0, |dead_end| dead_end.progress)
    }

    fn exceeds_limits(&self, limits: SearchLimits) -> bool {
        self.visited_count() >= limits.states || self.memory_bytes() > limits.bytes
    }

    fn head(&self, list: usize) -> u32 {
        self.next[2 * self.operations.len() + list]
    }

    fn is_call(node: u32) -> bool {
        node != LIST_END && node.is_multiple_of(2)
    }

    fn unlink(&mut self, node: u32) {
        let before = self.previous[node as usize];
        let after = self.next[node as usize];
        self.next[before as usize] = after;
        if after != LIST_END {
            self.previous[after as usize] = before;
        }
    }

    fn relink(&mut self, node: u32) {
        let before = self.previous[node as usize];
        let after = self.next[node as usize];
        self.next[before as usize] = node;
        if after != LIST_END {
            self.previous[after as usize] = node;
        }
    }

    /// Marks an operation as placed, or as not placed.
    fn toggle_placed(&mut self, operation: usize) {
        self.placed_bits[operation / 64] ^= 1 << (operation % 64);
        self.placed_hash ^= mix_in(0, operation as u64);
        self.pruner.on_toggle(operation);
    }

    fn place(&mut self, operation: usize, previous_state: u32, list: usize, forced: bool) {
        self.unlink(call_node(operation));
        if self.operations[operation].returned.is_some() {
            self.unlink(return_node(operation));
            self.unplaced_count -= 1;
        }
        self.placed.push(StackEntry {
            operation,
            previous_state,
            list,
            forced,
        });
    }

    fn unplace_last(&mut self) -> Option<StackEntry> {
        let placed = self.placed.pop()?;
        self.common_prefix_len = self.common_prefix_len.min(self.placed.len());
        if self.operations[placed.operation].returned.is_some() {
            self.relink(return_node(placed.operation));
            self.unplaced_count += 1;
        }
        self.relink(call_node(placed.operation));
        self.toggle_placed(placed.operation);
        Some(placed)
    }

    fn run_slice(&mut self, limits: SearchLimits, mut steps: usize) -> SliceResult {
        let ResumePoint {
            mut state,
            mut list,
            mut node,
        } = self.resume_point;
        while self.unplaced_count > 0 {
            if steps == 0 {
                self.resume_point = ResumePoint { state, list, node };
                return SliceResult::Paused;
            }
            steps -= 1;

            // At a return or the end of a list, that list has no more candidates. Try the next
            // list. If there is none, this is a dead end.
            if !Self::is_call(node) {
                if list + 1 < self.list_count {
                    list += 1;
                    node = self.head(list);
                    continue;
                }
                self.record_dead_end(state);
                if self.refuted && self.is_report_complete() {
                    return SliceResult::Exhausted;
                }
                // Backtrack to the last choice.
                let choice = loop {
                    let Some(placed) = self.unplace_last() else {
                        return SliceResult::Exhausted;
                    };
                    if !placed.forced {
                        break placed;
                    }
                };
                if self.visited.may_have_forgotten() {
                    // Record this configuration again. If it has been forgotten, the alternatives
                    // to this choice would otherwise explore its dead end once more.
                    self.visit(choice.operation, state);
                    self.toggle_placed(choice.operation);
                }
                state = choice.previous_state;
                list = choice.list;
                node = self.next[2 * choice.operation];
                continue;
            }

            // Place this call if possible, and then start again from the first list.
            let n = operation_of(node);
            let Some(next) = self.try_call(state, n) else {
                node = self.next[node as usize];
                continue;
            };
            if self.exceeds_limits(limits) {
                return SliceResult::LimitReached;
            }
            self.place(n, state, list, false);
            state = next;
            self.place_reads(state);
            list = 0;
            node = self.head(0);
        }
        SliceResult::OrderFound
    }

    /// The state after operation `n`, if it is valid here and the configuration is new.
    fn try_call(&mut self, state: u32, n: usize) -> Option<u32> {
        let operation = &self.operations[n];
        let next = self.states.next_state(state, n, operation)?;
        if operation.returned.is_none() && next == state {
            return None;
        }
        let next = self.look_ahead(next, n)?;
        if self.visit(n, next) {
            return Some(next);
        }
        self.toggle_placed(n);
        None
    }

    /// Marks an operation as placed and records the resulting configuration; false if that was
    /// visited before.
    fn visit(&mut self, candidate: usize, state: u32) -> bool {
        self.toggle_placed(candidate);
        let is_short = self.placed_bits.len() <= SHORT_SET_WORDS.max(2 * self.list_count);
        if !is_short {
            self.find_frontier(candidate);
        }
        let hash = self.placed_hash ^ mix_in(0, u64::from(state) ^ 0x5bd1_e995_0000_0000);
        let placed_set = if is_short {
            &self.placed_bits
        } else {
            &self.frontier
        };
        self.visited
            .insert(self.placed.len(), hash, placed_set, state)
    }

    /// Collects the words of `placed_bits`, with their indices, that hold the operations that may
    /// follow `candidate`. They identify the whole set: any other operation is placed exactly if it
    /// was called before the first of these returns.
    fn find_frontier(&mut self, candidate: usize) {
        self.frontier.clear();
        let mut last_word = None;
        for list in 0..self.list_count {
            let mut node = self.head(list);
            while Self::is_call(node) || node as usize == 2 * candidate + 1 {
                let n = operation_of(node);
                let word = n / 64;
                if n != candidate && last_word != Some(word) {
                    last_word = Some(word);
                    self.frontier.extend([word as u64, self.placed_bits[word]]);
                }
                node = self.next[node as usize];
            }
        }
    }

    /// Looks ahead to the next read. If appends cannot turn `state` into its result, a write must
    /// come first. Returns `None` if there is no such write. Returns the shared "overwritten" state
    /// if there is one and no operation can observe the current value.
    fn look_ahead(&mut self, state: u32, candidate: usize) -> Option<u32> {
        let bits = &self.placed_bits;
        let is_placed = |operation: usize| bits[operation / 64] >> (operation % 64) & 1 == 1;
        let Some(read) = self.pruner.next_unplaced_read(candidate, is_placed) else {
            return Some(state);
        };
        let next_read = &self.operations[read];
        if self.states.may_grow_into(state, next_read) {
            return Some(state);
        }
        let mut has_matching_write = false;
        let mut is_observed = false;
        let mut node = self.head(0);
        for _ in 0..prune::LOOKAHEAD_NODES_MAX {
            if node == return_node(read) {
                if !has_matching_write {
                    self.pruner.record_pruning(read);
                    return None;
                }
                return Some(if is_observed {
                    state
                } else {
                    self.states.overwritten_state()
                });
            }
            let n = operation_of(node);
            if Self::is_call(node) && n != candidate {
                has_matching_write |= may_lead_to(&self.operations[n], next_read);
                is_observed |= self.states.may_be_seen_by(state, &self.operations[n]);
            }
            node = self.next[node as usize];
        }
        Some(state)
    }

    /// Places every read that may come next and fits.
    fn place_reads(&mut self, state: u32) {
        for list in 0..self.list_count {
            let mut node = self.head(list);
            while Self::is_call(node) {
                let n = operation_of(node);
                let operation = &self.operations[n];
                let is_valid_read = operation.call.only_reads()
                    && self.states.next_state(state, n, operation).is_some();
                if is_valid_read {
                    self.toggle_placed(n);
                    self.place(n, state, list, true);
                    // Removing its return may enable more calls.
                    node = self.head(list);
                } else {
                    node = self.next[node as usize];
                }
            }
        }
    }

    /// At a dead end, updates the longest prefix found so far.
    fn record_dead_end(&mut self, state: u32) {
        // In real time, progress is the position of the first return that is not placed. In program
        // order, it grows as fewer operations remain.
        let reached = if self.is_real_time {
            let Some(first) = self.first_return(0) else {
                return;
            };
            self.operations[operation_of(first)]
                .returned
                .map_or(0, |position| position.place)
        } else {
            usize::MAX - self.unplaced_count
        };
        let best = self.best_progress();
        if self.best_dead_end.is_none() || reached > best {
            let mut order = self
                .best_dead_end
                .take()
                .map(|dead_end| dead_end.prefix.order)
                .unwrap_or_default();
            order.truncate(self.common_prefix_len);
            order.extend(self.placed[order.len()..].iter().map(|p| p.operation));
            self.common_prefix_len = order.len();
            let first_returns = (0..self.list_count).filter_map(|list| self.first_return(list));
            let unplaceable = first_returns.map(operation_of).collect();
            let prefix = LongestPrefix {
                order,
                unplaceable,
                allowed_results: Vec::new(),
            };
            self.best_dead_end = Some(DeadEnd {
                progress: reached,
                prefix,
                states: vec![state],
            });
        } else if reached == best
            // In program order, another prefix of this length is stuck at other operations.
            && self.is_real_time
            && let Some(DeadEnd { states, .. }) = &mut self.best_dead_end
            && states.len() < REPORTED_STATES_MAX
            && !states.contains(&state)
        {
            states.push(state);
        }
    }

    /// Whether the longest possible prefix has been found, with `REPORTED_STATES_MAX` states to
    /// report.
    fn is_report_complete(&self) -> bool {
        let furthest = self.pruner.unsatisfiable_read_position();
        self.best_dead_end.as_ref().is_some_and(|best| {
            Some(best.progress) == furthest && best.states.len() == REPORTED_STATES_MAX
        })
    }

    /// The first return in a list, as a node.
    fn first_return(&self, list: usize) -> Option<u32> {
        let mut node = self.head(list);
        while Self::is_call(node) {
            node = self.next[node as usize];
        }
        (node != LIST_END).then_some(node)
    }

    fn take_longest_prefix(&mut self) -> LongestPrefix {
        let Some(DeadEnd {
            mut prefix, states, ..
        }) = self.best_dead_end.take()
        else {
            return LongestPrefix::default();
        };
        if let Some(&first) = prefix.unplaceable.first() {
            prefix.allowed_results = states
                .iter()
                .map(|state| self.states.describe(*state, &self.operations[first]))
                .collect();
            prefix.allowed_results.sort();
            prefix.allowed_results.dedup();
            if states.len() == REPORTED_STATES_MAX {
                prefix.allowed_results.push("something else".into());
            }
        }
        prefix
    }
}
