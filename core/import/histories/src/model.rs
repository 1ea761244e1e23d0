//! Sequential specifications of the objects under test.
//!
//! States are interned, so the search compares only numbers. Transitions are cached.

mod locks;
mod queues;
mod store;

pub(super) use store::may_lead_to;

use super::operation::{Call, Operation};
use super::verdict::Consistency;
use locks::LockTable;
use queues::Queues;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::hash::{Hash, Hasher};
use store::Store;
use strum::VariantArray;
use xxhash_rust::xxh64::Xxh64;

/// Where the models deliberately differ from those of Knossos, the checker that Jepsen uses.
pub const KNOSSOS_DIFFERENCES: &str = "Verdicts can differ from Knossos. Here a read of nil means \
                                       that the register was empty, while Knossos accepts it in \
                                       any state. Here only the holder may release a lock, and \
                                       may acquire it again, while Knossos' mutex has no owner.";

/// The sequential object that a history is checked against.
#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray, strum::IntoStaticStr)]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum Model {
    /// Reads and writes; nil at first.
    Register,
    /// Reads, writes and compare-and-set; nil at first.
    CasRegister,
    /// Get, put, append and delete of keys.
    Kv,
    /// Locks, exclusive or shared, with fencing tokens.
    Lock,
    /// A FIFO queue; empty at first.
    Queue,
    /// A queue that may reorder and duplicate values, but must not lose or invent any.
    TotalQueue,
    /// Maelstrom's broadcast workload.
    Broadcast,
    /// Maelstrom's grow-only counter, or its counter that can also decrease.
    Counter,
    /// Maelstrom's grow-only set.
    GSet,
    /// Maelstrom's generator of unique ids.
    UniqueIds,
}

impl Model {
    pub const ALL: [Model; Model::VARIANTS.len()] = *Model::VARIANTS.first_chunk().unwrap();

    /// The consistency levels that apply to this model, default first.
    pub const fn consistencies(self) -> &'static [Consistency] {
        match self {
            Model::TotalQueue => &[Consistency::TotalQueue],
            Model::Queue => &[Consistency::Linearizable, Consistency::Sequential],
            Model::Broadcast | Model::GSet => &[Consistency::SetFull],
            Model::Counter => &[Consistency::Counter],
            Model::UniqueIds => &[Consistency::UniqueIds],
            _ => &Consistency::ALL,
        }
    }

    /// Whether it is one of Maelstrom's workloads, which have checks of their own.
    pub const fn is_workload(self) -> bool {
        self.consistencies()[0].is_workload()
    }

    /// Its name on the command line.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// Approximate sizes of a state and of a cached transition, measured with a few keys or locks.
const STATE_BYTES: usize = 400;
const TRANSITION_BYTES: usize = 24;
/// What each further key or queued value adds to a state.
const ITEM_BYTES: usize = 80;
/// Maximum number of cached transitions per state. A long history keeps revisiting states with new
/// operations.
const TRANSITIONS_MAX: usize = 1_024;

/// The state of a model.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum ModelState {
    Store(Store),
    Locks(LockTable),
    Queues(Queues),
    /// A single key whose value is irrelevant, because it is overwritten before any read.
    Overwritten,
}

impl ModelState {
    /// Whether the read's result is correct in this state.
    fn allows_read(&self, read: &Operation) -> bool {
        match self {
            ModelState::Store(store) => store.allows_read(read),
            ModelState::Overwritten => false,
            ModelState::Locks(locks) => locks.apply(read).is_some(),
            ModelState::Queues(queues) => queues.apply(read).is_some(),
        }
    }

    /// The state after an operation; `None` if its result is impossible in this state.
    fn apply(&self, operation: &Operation) -> Option<ModelState> {
        match self {
            ModelState::Store(store) => store.apply(operation).map(ModelState::Store),
            ModelState::Locks(locks) => locks.apply(operation).map(ModelState::Locks),
            ModelState::Queues(queues) => queues.apply(operation).map(ModelState::Queues),
            ModelState::Overwritten => match operation.call {
                Call::Append(_) => Some(ModelState::Overwritten),
                Call::Write(_) => Store::default().apply(operation).map(ModelState::Store),
                _ => None,
            },
        }
    }
}

/// Interned states and cached transitions.
#[derive(Default)]
pub(super) struct StateTable {
    states: Vec<ModelState>,
    /// State numbers by hash, to avoid comparing long values.
    ids_by_hash: BTreeMap<u64, u32>,
    /// Per state: the mutating operations tried so far, sorted by index, each with its resulting
    /// state.
    transitions: Vec<Vec<(u32, Option<u32>)>>,
    /// Total number of entries in `transitions`.
    transition_count: usize,
    /// Keys and queued values in all states, beyond the few that `STATE_BYTES` covers.
    extra_items: usize,
}

impl StateTable {
    /// Starts with the model's initial state as number 0.
    pub(super) fn new(model: Model) -> StateTable {
        let initial = match model {
            Model::Register | Model::CasRegister | Model::Kv => ModelState::Store(Store::default()),
            Model::Lock => ModelState::Locks(LockTable::default()),
            Model::Queue | Model::TotalQueue => ModelState::Queues(Queues::default()),
            Model::Broadcast | Model::Counter | Model::GSet | Model::UniqueIds => {
                unreachable!("workloads need no search")
            }
        };
        let mut states = StateTable::default();
        states.intern(initial);
        states
    }

    /// Approximate memory use.
    pub(super) fn memory_bytes(&self) -> usize {
        STATE_BYTES * self.states.len()
            + TRANSITION_BYTES * self.transition_count
            + ITEM_BYTES * self.extra_items
    }

    /// The number of the state after the `n`-th operation.
    pub(super) fn next_state(
        &mut self,
        state: u32,
        n: usize,
        operation: &Operation,
    ) -> Option<u32> {
        if operation.call.only_reads() {
            return self.states[state as usize]
                .allows_read(operation)
                .then_some(state);
        }
        if self.transitions[state as usize].len() == TRANSITIONS_MAX {
            self.transitions[state as usize].clear();
            self.transition_count -= TRANSITIONS_MAX;
        }
        let index =
            match self.transitions[state as usize].binary_search_by_key(&(n as u32), |(n, _)| *n) {
                Ok(index) => return self.transitions[state as usize][index].1,
                Err(index) => index,
            };
        let next = self.states[state as usize]
            .apply(operation)
            .map(|next| self.intern(next));
        self.transitions[state as usize].insert(index, (n as u32, next));
        self.transition_count += 1;
        next
    }

    /// Interns a state and returns its number.
    fn intern(&mut self, state: ModelState) -> u32 {
        let new_id = self.states.len() as u32;
        // On a hash collision, rehash with the next seed.
        for seed in 0.. {
            let mut hasher = Xxh64::new(seed);
            state.hash(&mut hasher);
            match self.ids_by_hash.entry(hasher.finish()) {
                Entry::Occupied(existing) if self.states[*existing.get() as usize] == state => {
                    return *existing.get();
                }
                Entry::Occupied(_) => {}
                Entry::Vacant(entry) => {
                    entry.insert(new_id);
                    break;
                }
            }
        }
        self.extra_items += match &state {
            ModelState::Store(store) => store.len().saturating_sub(4),
            ModelState::Queues(queues) => queues.len().saturating_sub(4),
            ModelState::Locks(_) | ModelState::Overwritten => 0,
        };
        self.states.push(state);
        self.transitions.push(Vec::new());
        new_id
    }

    /// Whether zero or more appends could turn the current value into the read's result.
    pub(super) fn may_grow_into(&self, state: u32, read: &Operation) -> bool {
        match &self.states[state as usize] {
            ModelState::Store(store) => store.may_grow_into(read),
            ModelState::Locks(_) | ModelState::Queues(_) => true,
            ModelState::Overwritten => false,
        }
    }

    /// Whether an operation could observe the current value, possibly after appends.
    pub(super) fn may_be_seen_by(&self, state: u32, operation: &Operation) -> bool {
        match operation.call {
            Call::Write(_) => false,
            // An append depends on the value only if it fails, as on a number.
            Call::Append(_) => self.states[state as usize].apply(operation).is_none(),
            Call::Read(_) => self.may_grow_into(state, operation),
            _ => true,
        }
    }

    /// The number of `ModelState::Overwritten`.
    pub(super) fn overwritten_state(&mut self) -> u32 {
        self.intern(ModelState::Overwritten)
    }

    /// What an operation would have found in a state, in words.
    pub(super) fn describe(&self, state: u32, operation: &Operation) -> String {
        match &self.states[state as usize] {
            ModelState::Store(store) => store.describe(operation),
            ModelState::Locks(locks) => locks.describe(operation),
            ModelState::Queues(queues) => queues.describe(operation),
            ModelState::Overwritten => "something else".into(),
        }
    }
}

/// Whether the model supports this operation.
pub(super) fn supports_call(model: Model, call: &Call) -> bool {
    match call {
        Call::Read(_) | Call::Write(_) | Call::Txn(_) => {
            matches!(model, Model::Register | Model::CasRegister | Model::Kv)
        }
        Call::Enqueue(_) | Call::Dequeue(_) => matches!(model, Model::Queue | Model::TotalQueue),
        Call::Cas(..) => model == Model::CasRegister,
        Call::Append(_) => model == Model::Kv,
        _ => model == Model::Lock,
    }
}
