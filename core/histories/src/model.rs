//! Sequential specifications of the objects under test.
//!
//! States are interned, so the search compares only numbers. Transitions are cached.

mod locks;
mod queues;
mod store;

use super::operation::{Call, Operation};
use super::verdict::Consistency;
use locks::Locks;
use queues::Queues;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::hash::{Hash, Hasher};
use store::Store;
use strum::VariantArray;
use xxhash_rust::xxh64::Xxh64;

/// Where the models deliberately differ from those of Knossos, the checker that Jepsen uses.
pub const KNOSSOS_DIFFERENCES: &str = "Verdicts can differ from Knossos. Here a read of nil means that the register was empty, \
    while Knossos accepts it in any state. Here only the holder may release a lock, and may acquire it again, while Knossos' \
    mutex has no owner.";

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
}

impl Model {
    pub const ALL: [Model; Model::VARIANTS.len()] = *Model::VARIANTS.first_chunk().unwrap();

    /// The consistency levels that apply to this model, default first.
    pub const fn consistencies(self) -> &'static [Consistency] {
        match self {
            Model::TotalQueue => &[Consistency::TotalQueue],
            Model::Queue => &[Consistency::Linearizable, Consistency::Sequential],
            _ => &Consistency::ALL,
        }
    }

    /// Its name on the command line.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// Approximate sizes of a state and of a cached transition, measured with a few keys or locks.
const STATE_BYTES: usize = 400;
const STEP_BYTES: usize = 24;
/// What each further key or queued value adds to a state.
const ITEM_BYTES: usize = 80;
/// Maximum number of cached transitions per state. A long history keeps revisiting states with new operations.
const STEPS_MAX: usize = 1_024;

/// The state of a model.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum State {
    Store(Store),
    Locks(Locks),
    Queues(Queues),
    /// A single key whose value is irrelevant, because it is overwritten before any read.
    Overwritten,
}

impl State {
    /// Whether the read's result is correct in this state.
    fn answers(&self, read: &Operation) -> bool {
        match self {
            State::Store(store) => store.answers(read),
            State::Overwritten => false,
            State::Locks(locks) => locks.after(read).is_some(),
            State::Queues(queues) => queues.after(read).is_some(),
        }
    }

    /// The state after an operation; `None` if its result is impossible in this state.
    fn after(&self, operation: &Operation) -> Option<State> {
        match self {
            State::Store(store) => store.after(operation).map(State::Store),
            State::Locks(locks) => locks.after(operation).map(State::Locks),
            State::Queues(queues) => queues.after(operation).map(State::Queues),
            State::Overwritten => match operation.call {
                Call::Append(_) => Some(State::Overwritten),
                Call::Write(_) => Store::default().after(operation).map(State::Store),
                _ => None,
            },
        }
    }
}

/// Interned states and cached transitions.
pub(super) struct States {
    all: Vec<State>,
    /// State numbers by hash, to avoid comparing long values.
    numbers: BTreeMap<u64, u32>,
    /// Per state: the mutating operations tried so far, sorted by index, each with its resulting state.
    steps: Vec<Vec<(u32, Option<u32>)>>,
    /// Total number of entries in `steps`.
    count: usize,
    /// Keys and queued values in all states, beyond the few that `STATE_BYTES` covers.
    items: usize,
}

impl States {
    /// Starts with the model's initial state as number 0.
    pub(super) fn new(model: Model) -> States {
        let first = match model {
            Model::Register | Model::CasRegister | Model::Kv => State::Store(Store::default()),
            Model::Lock => State::Locks(Locks::default()),
            Model::Queue | Model::TotalQueue => State::Queues(Queues::default()),
        };
        let mut states = States { all: Vec::new(), numbers: BTreeMap::new(), steps: Vec::new(), count: 0, items: 0 };
        states.number(first);
        states
    }

    /// Approximate memory use.
    pub(super) fn bytes(&self) -> usize {
        STATE_BYTES * self.all.len() + STEP_BYTES * self.count + ITEM_BYTES * self.items
    }

    /// The number of the state after the `n`-th operation.
    pub(super) fn step(&mut self, state: u32, n: usize, operation: &Operation) -> Option<u32> {
        if Self::only_reads(operation) {
            return self.all[state as usize].answers(operation).then_some(state);
        }
        if self.steps[state as usize].len() == STEPS_MAX {
            self.steps[state as usize].clear();
            self.count -= STEPS_MAX;
        }
        let place = match self.steps[state as usize].binary_search_by_key(&(n as u32), |(n, _)| *n) {
            Ok(place) => return self.steps[state as usize][place].1,
            Err(place) => place,
        };
        let next = self.all[state as usize].after(operation).map(|next| self.number(next));
        self.steps[state as usize].insert(place, (n as u32, next));
        self.count += 1;
        next
    }

    /// Interns a state and returns its number.
    fn number(&mut self, state: State) -> u32 {
        let fresh = self.all.len() as u32;
        // On a hash collision, rehash with the next seed.
        for seed in 0.. {
            let mut hasher = Xxh64::new(seed);
            state.hash(&mut hasher);
            match self.numbers.entry(hasher.finish()) {
                Entry::Occupied(known) if self.all[*known.get() as usize] == state => return *known.get(),
                Entry::Occupied(_) => {}
                Entry::Vacant(place) => {
                    place.insert(fresh);
                    break;
                }
            }
        }
        self.items += match &state {
            State::Store(store) => store.len().saturating_sub(4),
            State::Queues(queues) => queues.len().saturating_sub(4),
            State::Locks(_) | State::Overwritten => 0,
        };
        self.all.push(state);
        self.steps.push(Vec::new());
        fresh
    }

    /// Whether zero or more appends could turn the current value into the read's result.
    pub(super) fn may_grow_into(&self, state: u32, read: &Operation) -> bool {
        match &self.all[state as usize] {
            State::Store(store) => store.may_grow_into(read),
            State::Locks(_) | State::Queues(_) => true,
            State::Overwritten => false,
        }
    }

    /// Whether an operation could observe the current value, possibly after appends.
    pub(super) fn may_be_seen_by(&self, state: u32, operation: &Operation) -> bool {
        match operation.call {
            Call::Write(_) => false,
            // An append depends on the value only if it fails, as on a number.
            Call::Append(_) => self.all[state as usize].after(operation).is_none(),
            Call::Read(_) => self.may_grow_into(state, operation),
            _ => true,
        }
    }

    /// The number of `State::Overwritten`.
    pub(super) fn overwritten(&mut self) -> u32 {
        self.number(State::Overwritten)
    }

    /// Whether the read could have seen the operation's value, possibly after appends.
    pub(super) fn may_lead_to(operation: &Operation, read: &Operation) -> bool {
        store::may_lead_to(operation, read)
    }

    /// What an operation would have found in a state, in words.
    pub(super) fn words(&self, state: u32, operation: &Operation) -> String {
        match &self.all[state as usize] {
            State::Store(store) => store.words(operation),
            State::Locks(locks) => locks.words(operation),
            State::Queues(queues) => queues.words(operation),
            State::Overwritten => "something else".into(),
        }
    }

    /// Whether an operation never changes the state.
    pub(super) fn only_reads(operation: &Operation) -> bool {
        operation.call.only_reads()
    }
}

/// Whether the model supports this operation.
pub(super) fn knows(model: Model, call: &Call) -> bool {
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
