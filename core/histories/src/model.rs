//! What an object would do if all operations happened one after the other.
//!
//! States are numbered as they come up, so that the search compares numbers; a step from a state is worked out once.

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

/// The objects that histories are held against.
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
    /// All of them.
    pub const ALL: [Model; Model::VARIANTS.len()] = *Model::VARIANTS.first_chunk().unwrap();

    /// The questions that can be asked about its histories, the usual one first.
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

/// About how much memory a state takes, and a step between two, in bytes: measured with a few keys or locks.
const STATE_BYTES: usize = 400;
const STEP_BYTES: usize = 24;
/// What each further key or queued value adds to a state.
const ITEM_BYTES: usize = 80;
/// Most steps that are remembered for one state. A long history returns to a state often, each time with other operations.
const STEPS_MAX: usize = 1_024;

/// What an object holds.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum State {
    Store(Store),
    Locks(Locks),
    Queues(Queues),
    /// Of one key: whatever it holds, nobody has seen it, and it will be overwritten.
    Overwritten,
}

impl State {
    /// Whether the object would have answered a read like this.
    fn answers(&self, read: &Operation) -> bool {
        match self {
            State::Store(store) => store.answers(read),
            State::Overwritten => false,
            State::Locks(locks) => locks.after(read).is_some(),
            State::Queues(queues) => queues.after(read).is_some(),
        }
    }

    /// The state after an operation; none where the object would have answered otherwise.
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

/// States by number, with the steps between them.
pub(super) struct States {
    all: Vec<State>,
    /// The number of each state by its hash: states hold long texts, which are compared only where their hashes are equal.
    numbers: BTreeMap<u64, u32>,
    /// For each state the operations that were tried in it and may change it, in the order of their numbers, each with the state behind it.
    steps: Vec<Vec<(u32, Option<u32>)>>,
    /// How many steps there are in all.
    count: usize,
    /// Keys and queued values in all states, beyond the few that `STATE_BYTES` covers.
    items: usize,
}

impl States {
    /// The states of a model; number 0 is the first one.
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

    /// About how much memory all of this takes, in bytes.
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

    /// The number of a state, a fresh one where it has none.
    fn number(&mut self, state: State) -> u32 {
        let fresh = self.all.len() as u32;
        // Of two states with one hash the second gets the next hash.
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

    /// Whether what a read has found may be what is there, or the same with texts behind it.
    pub(super) fn may_grow_into(&self, state: u32, read: &Operation) -> bool {
        match &self.all[state as usize] {
            State::Store(store) => store.may_grow_into(read),
            State::Locks(_) | State::Queues(_) => true,
            State::Overwritten => false,
        }
    }

    /// Whether it may make a difference to an operation what is there, or what becomes of it with texts behind it.
    pub(super) fn may_be_seen_by(&self, state: u32, operation: &Operation) -> bool {
        match operation.call {
            Call::Write(_) => false,
            // Behind a number nothing can be put.
            Call::Append(_) => self.all[state as usize].after(operation).is_none(),
            Call::Read(_) => self.may_grow_into(state, operation),
            _ => true,
        }
    }

    /// The state whose value will be overwritten before anybody reads it.
    pub(super) fn overwritten(&mut self) -> u32 {
        self.number(State::Overwritten)
    }

    /// Whether a read may have found what an operation has written, or the same with texts behind it.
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

    /// Whether an operation leaves a state as it is, whichever it is.
    pub(super) fn only_reads(operation: &Operation) -> bool {
        operation.call.only_reads()
    }
}

/// Whether a model has such an operation at all.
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
