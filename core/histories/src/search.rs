//! The backtracking search of Wing and Gong (1993), with the memoisation of Lowe (2017): each combination of placed
//! operations and resulting state is explored only once.
//!
//! Calls and returns are kept in linked lists, and placing an operation unlinks it. Any call before a list's first
//! remaining return may come next. A single list enforces real-time order; one list per process enforces program order.
//!
//! Three optimisations save most of the work without affecting the result:
//! - A read that matches the state is placed at once, since it changes nothing.
//! - An operation that never returned is skipped where it would change nothing.
//! - A state that cannot lead to the next read's result is pruned (see `aim`).

mod aim;
mod cache;
#[cfg(test)]
mod tests;
mod visited;

use super::model::{Model, States};
use super::operation::{Call, Operation};
use super::verdict::Limits;
use aim::Aim;
use visited::Visited;

/// Marks the end of a list.
const END: u32 = u32::MAX;
/// Maximum number of states reported to explain why an operation cannot be placed.
const WHY_MAX: usize = 6;
/// A set of placed operations up to this many words is stored whole, which is quicker than finding its frontier.
const SHORT_SET_WORDS: usize = 16;

/// The result of a search.
pub(super) enum Found {
    /// An order of all operations that have returned, and of some of the others.
    Order(Vec<usize>),
    /// No valid order exists.
    None(Stuck),
    /// The state or memory limit was reached.
    TooMany,
}

/// The longest valid prefix. Empty if finding it exceeded the limits.
#[derive(Clone, Debug, Default)]
pub(super) struct Stuck {
    /// The prefix's operations, in a valid order.
    pub(super) order: Vec<usize>,
    /// The operations that are due next but cannot be placed.
    pub(super) breaks: Vec<usize>,
    /// Descriptions of the results that the first of `breaks` could have had.
    pub(super) states: Vec<String>,
}

/// The order that the search must respect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Order {
    RealTime,
    /// Program order within each process.
    Process,
}

/// An entry of the backtracking stack.
struct Placed {
    operation: usize,
    /// The state before.
    before: u32,
    /// The list that it was taken from.
    group: usize,
    /// True for an eagerly placed read, which needs no alternatives on backtracking.
    forced: bool,
}

/// A resumable search.
pub(super) struct Search {
    operations: Vec<Operation>,
    states: States,
    /// Node 2n is the call of operation n, and 2n + 1 its return. The list heads follow after those.
    next: Vec<u32>,
    previous: Vec<u32>,
    groups: usize,
    bits: Vec<u64>,
    /// Incremental XOR hash of the set of placed operations.
    mix: u64,
    visited: Visited,
    /// A reused buffer for [`Search::find_frontier`].
    frontier: Vec<u64>,
    aim: Aim,
    placed: Vec<Placed>,
    /// Number of completed operations not yet placed.
    left: usize,
    by_time: bool,
    /// True once no order can exist, and the search only looks for the longest valid prefix.
    refuted: bool,
    best: Option<(usize, Stuck, Vec<u32>)>,
    /// The length of the prefix that `placed` shares with the order in `best`.
    shared: usize,
    /// Where to resume: state, list and node.
    at: (u32, usize, u32),
}

/// Why a time slice of the search ended.
enum Reached {
    /// `placed` holds a valid order.
    Order,
    /// The search is exhausted.
    End,
    /// The state or memory limit was reached.
    Limit,
    /// The slice's steps are used up.
    Further,
}

/// Well-mixed bits of a number (the finalizer of SplitMix64, Steele, Lea and Flood 2014).
fn mixed(n: u64) -> u64 {
    let n = n.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let n = (n ^ (n >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let n = (n ^ (n >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    n ^ (n >> 31)
}

impl Search {
    /// Starts a search for an order of `operations` that the model allows.
    pub(super) fn new(model: Model, operations: Vec<Operation>, order: Order) -> Search {
        let n = operations.len();
        let mut names: Vec<&str> = operations.iter().map(|o| &*o.process).collect();
        names.sort_unstable();
        names.dedup();
        let by_time = order == Order::RealTime;
        let groups = if by_time { 1 } else { names.len().max(1) };
        let mut nodes: Vec<(usize, u32)> = Vec::with_capacity(2 * n);
        for (i, operation) in operations.iter().enumerate() {
            let called = operation.invoked.place;
            nodes.push((called, 2 * i as u32));
            // Program order is the order of calls, even if a process does not wait for replies.
            let ended = operation.returned.map(|mark| if by_time { mark.place } else { called });
            nodes.extend(ended.map(|place| (place, 2 * i as u32 + 1)));
        }
        nodes.sort_unstable();
        let (mut next, mut previous) = (vec![END; 2 * n + groups], vec![END; 2 * n + groups]);
        let mut last: Vec<u32> = (0..groups).map(|g| (2 * n + g) as u32).collect();
        for (_, node) in nodes {
            let process = &*operations[node as usize / 2].process;
            let group = if by_time { 0 } else { names.binary_search(&process).unwrap_or(0) };
            next[last[group] as usize] = node;
            previous[node as usize] = last[group];
            last[group] = node;
        }
        let is_one_key = by_time && !operations.iter().any(|o| matches!(o.call, Call::Txn(_)));
        let mut search = Search {
            left: operations.iter().filter(|o| o.returned.is_some()).count(),
            aim: Aim::new(if is_one_key { &operations } else { &[] }),
            operations,
            states: States::new(model),
            next,
            previous,
            groups,
            bits: vec![0; n.div_ceil(64)],
            mix: 0,
            visited: Visited::new(if by_time { n } else { 0 }),
            frontier: Vec::new(),
            shared: 0,
            placed: Vec::new(),
            by_time,
            refuted: false,
            best: None,
            at: (0, 0, END),
        };
        search.start();
        search
    }

    /// Starts from the initial state. No operation may be placed yet.
    fn start(&mut self) {
        self.place_reads(0);
        self.at = (0, 0, self.head(0));
    }

    /// Runs up to `steps` steps. Returns `None` if the search is not finished.
    pub(super) fn go_on(&mut self, limits: Limits, steps: usize) -> Option<Found> {
        match self.run(limits, steps) {
            Reached::Order => Some(Found::Order(self.placed.iter().map(|p| p.operation).collect())),
            // Pruning may have hidden the longest prefix, so search again to find it.
            Reached::End if self.aim.is_to_be_told(self.best.as_ref().map_or(0, |(far, ..)| *far)) => {
                (self.visited, self.best, self.refuted) = (Visited::new(self.operations.len()), None, true);
                self.start();
                None
            }
            Reached::End => Some(Found::None(self.stuck())),
            Reached::Limit if self.refuted => Some(Found::None(Stuck::default())),
            Reached::Limit => Some(Found::TooMany),
            Reached::Further => None,
        }
    }

    /// How many states are kept.
    pub(super) fn kept(&self) -> usize {
        self.visited.len()
    }

    /// Approximate memory use.
    pub(super) fn bytes(&self) -> usize {
        self.visited.bytes() + self.states.bytes()
    }

    fn is_full(&self, limits: Limits) -> bool {
        self.kept() >= limits.states || self.bytes() > limits.bytes
    }

    fn head(&self, group: usize) -> u32 {
        self.next[2 * self.operations.len() + group]
    }

    fn is_call(node: u32) -> bool {
        node != END && node.is_multiple_of(2)
    }

    fn unlink(&mut self, node: u32) {
        let (before, after) = (self.previous[node as usize], self.next[node as usize]);
        self.next[before as usize] = after;
        if after != END {
            self.previous[after as usize] = before;
        }
    }

    fn relink(&mut self, node: u32) {
        let (before, after) = (self.previous[node as usize], self.next[node as usize]);
        self.next[before as usize] = node;
        if after != END {
            self.previous[after as usize] = node;
        }
    }

    /// Marks an operation as placed, or as not placed.
    fn flip(&mut self, operation: usize) {
        self.bits[operation / 64] ^= 1 << (operation % 64);
        self.mix ^= mixed(operation as u64);
        self.aim.flip(operation);
    }

    fn place(&mut self, operation: usize, before: u32, group: usize, forced: bool) {
        self.unlink(2 * operation as u32);
        if self.operations[operation].returned.is_some() {
            self.unlink(2 * operation as u32 + 1);
            self.left -= 1;
        }
        self.placed.push(Placed { operation, before, group, forced });
    }

    fn take_back(&mut self) -> Option<Placed> {
        let placed = self.placed.pop()?;
        self.shared = self.shared.min(self.placed.len());
        if self.operations[placed.operation].returned.is_some() {
            self.relink(2 * placed.operation as u32 + 1);
            self.left += 1;
        }
        self.relink(2 * placed.operation as u32);
        self.flip(placed.operation);
        Some(placed)
    }

    fn run(&mut self, limits: Limits, mut steps: usize) -> Reached {
        let (mut state, mut group, mut node) = self.at;
        while self.left > 0 {
            if steps == 0 {
                self.at = (state, group, node);
                return Reached::Further;
            }
            steps -= 1;
            if !Self::is_call(node) {
                if group + 1 < self.groups {
                    group += 1;
                    node = self.head(group);
                    continue;
                }
                self.note(state);
                if self.refuted && self.is_told() {
                    return Reached::End;
                }
                // Backtrack to the last choice.
                let choice = loop {
                    let Some(placed) = self.take_back() else { return Reached::End };
                    if !placed.forced {
                        break placed;
                    }
                };
                if self.visited.forgets() {
                    // Otherwise the alternatives to this choice would explore its dead end again.
                    self.visit(choice.operation, state);
                    self.flip(choice.operation);
                }
                state = choice.before;
                (group, node) = (choice.group, self.next[2 * choice.operation]);
                continue;
            }
            let n = node as usize / 2;
            let Some(next) = self.try_call(state, n) else {
                node = self.next[node as usize];
                continue;
            };
            if self.is_full(limits) {
                return Reached::Limit;
            }
            self.place(n, state, group, false);
            state = next;
            self.place_reads(state);
            (group, node) = (0, self.head(0));
        }
        Reached::Order
    }

    /// The state after operation `n`, if it is valid here and the configuration is new.
    fn try_call(&mut self, state: u32, n: usize) -> Option<u32> {
        let operation = &self.operations[n];
        let next = self.states.step(state, n, operation)?;
        if operation.returned.is_none() && next == state {
            return None;
        }
        let next = self.outlook(next, n)?;
        if self.visit(n, next) {
            return Some(next);
        }
        self.flip(n);
        None
    }

    /// Marks an operation as placed and records the resulting configuration; false if that was visited before.
    fn visit(&mut self, chosen: usize, state: u32) -> bool {
        self.flip(chosen);
        let is_short = self.bits.len() <= SHORT_SET_WORDS.max(2 * self.groups);
        if !is_short {
            self.find_frontier(chosen);
        }
        let hash = self.mix ^ mixed(u64::from(state) ^ 0x5bd1_e995_0000_0000);
        self.visited.insert(self.placed.len(), hash, if is_short { &self.bits } else { &self.frontier }, state)
    }

    /// Collects the words of `bits`, with their indices, that hold the operations that may follow `chosen`. They
    /// identify the whole set: any other operation is placed exactly if it was called before the first of these
    /// returns.
    fn find_frontier(&mut self, chosen: usize) {
        self.frontier.clear();
        let mut last = None;
        for group in 0..self.groups {
            let mut node = self.head(group);
            while Self::is_call(node) || node as usize == 2 * chosen + 1 {
                let n = node as usize / 2;
                if n != chosen && last.replace(n / 64) != Some(n / 64) {
                    self.frontier.extend([(n / 64) as u64, self.bits[n / 64]]);
                }
                node = self.next[node as usize];
            }
        }
    }

    /// Looks ahead to the next read. If appends cannot turn `state` into its result, a write must come first. Returns
    /// `None` if there is no such write. Returns the shared "overwritten" state if there is one and no operation can
    /// observe the current value.
    fn outlook(&mut self, state: u32, chosen: usize) -> Option<u32> {
        let bits = &self.bits;
        let is_placed = |operation: usize| bits[operation / 64] >> (operation % 64) & 1 == 1;
        let Some(read) = self.aim.next(chosen, is_placed) else { return Some(state) };
        let wanted = &self.operations[read];
        if self.states.may_grow_into(state, wanted) {
            return Some(state);
        }
        let (mut written, mut seen) = (false, false);
        let mut node = self.head(0);
        for _ in 0..aim::NODES_MAX {
            if node == 2 * read as u32 + 1 {
                if !written {
                    self.aim.give_up(read);
                    return None;
                }
                return Some(if seen { state } else { self.states.overwritten() });
            }
            let n = node as usize / 2;
            if Self::is_call(node) && n != chosen {
                written |= States::may_lead_to(&self.operations[n], wanted);
                seen |= self.states.may_be_seen_by(state, &self.operations[n]);
            }
            node = self.next[node as usize];
        }
        Some(state)
    }

    /// Places every read that may come next and fits.
    fn place_reads(&mut self, state: u32) {
        for group in 0..self.groups {
            let mut node = self.head(group);
            while Self::is_call(node) {
                let n = node as usize / 2;
                let operation = &self.operations[n];
                let fits = States::only_reads(operation) && self.states.step(state, n, operation).is_some();
                if fits {
                    self.flip(n);
                    self.place(n, state, group, true);
                    // Removing its return may enable more calls.
                    node = self.head(group);
                } else {
                    node = self.next[node as usize];
                }
            }
        }
    }

    /// At a dead end, updates the longest prefix found so far.
    fn note(&mut self, state: u32) {
        let reached = if self.by_time {
            let Some(first) = self.first_return(0) else { return };
            self.operations[first as usize / 2].returned.map_or(0, |mark| mark.place)
        } else {
            usize::MAX - self.left
        };
        let best = self.best.as_ref().map_or(0, |(far, ..)| *far);
        if self.best.is_none() || reached > best {
            let mut order = self.best.take().map(|(_, stuck, _)| stuck.order).unwrap_or_default();
            order.truncate(self.shared);
            order.extend(self.placed[order.len()..].iter().map(|p| p.operation));
            self.shared = order.len();
            let firsts = (0..self.groups).filter_map(|group| self.first_return(group));
            let breaks = firsts.map(|node| node as usize / 2).collect();
            self.best = Some((reached, Stuck { order, breaks, states: Vec::new() }, vec![state]));
        } else if reached == best
            && let Some((_, _, states)) = &mut self.best
            && states.len() < WHY_MAX
            && !states.contains(&state)
        {
            states.push(state);
        }
    }

    /// Whether the longest possible prefix has been found, with `WHY_MAX` states to report.
    fn is_told(&self) -> bool {
        let furthest = self.aim.furthest();
        self.best.as_ref().is_some_and(|(far, _, states)| Some(*far) == furthest && states.len() == WHY_MAX)
    }

    /// The first return in a list, as a node.
    fn first_return(&self, group: usize) -> Option<u32> {
        let mut node = self.head(group);
        while Self::is_call(node) {
            node = self.next[node as usize];
        }
        (node != END).then_some(node)
    }

    fn stuck(&mut self) -> Stuck {
        let Some((_, mut stuck, states)) = self.best.take() else { return Stuck::default() };
        if let Some(&first) = stuck.breaks.first() {
            stuck.states = states.iter().map(|state| self.states.words(*state, &self.operations[first])).collect();
            stuck.states.sort();
            stuck.states.dedup();
            if states.len() == WHY_MAX {
                stuck.states.push("something else".into());
            }
        }
        stuck
    }
}
