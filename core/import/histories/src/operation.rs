//! Operations and histories.

use crate::verdict::Consistency;
use std::fmt;
use std::rc::Rc;

/// The label of a larger set gives only its size.
const LISTED_VALUES_MAX: usize = 8;

/// A value of a register or of a key, as it was written.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub enum Value {
    /// Nothing was written yet, or it was deleted.
    #[default]
    Nil,
    Text(Rc<str>),
    /// Any other value, such as a number or a list, as source text.
    Plain(Rc<str>),
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::Nil => f.write_str("nil"),
            Value::Text(text) => write!(f, "{text:?}"),
            Value::Plain(source) => f.write_str(source),
        }
    }
}

/// How a lock is held.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum LockMode {
    Shared,
    Exclusive,
}

/// One entry in a snapshot of the lock table.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct HeldLock {
    pub resource: Rc<str>,
    pub process: Rc<str>,
    pub mode: LockMode,
    /// The fencing token, if known.
    pub token: Option<u64>,
}

/// A lock that is taken inside a `work` operation, so the history does not show when it is held.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HiddenLock {
    pub process: Rc<str>,
    /// `None` matches any lock.
    pub resource: Option<Rc<str>>,
}

impl HiddenLock {
    /// Whether this entry covers the given process and lock.
    pub fn covers(&self, process: &str, resource: Option<&str>) -> bool {
        *self.process == *process
            && (resource.is_none()
                || self.resource.is_none()
                || self.resource.as_deref() == resource)
    }
}

/// An operation's arguments, and its result if known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Call {
    /// A read and its result.
    Read(Value),
    /// Writes a value; [`Value::Nil`] deletes.
    Write(Value),
    /// Writes the second value if it finds the first.
    Cas(Value, Value),
    /// Appends text to the value.
    Append(Rc<str>),
    /// Reads and writes of several registers that take effect together, each with its key.
    Txn(Vec<(Rc<str>, Call)>),
    /// Adds a value to a queue.
    Enqueue(Value),
    /// Removes the head of a queue: [`Value::Nil`] if the queue was empty, `None` if no answer
    /// came.
    Dequeue(Option<Value>),
    /// Acquires a lock, with its fencing token if known.
    Acquire(LockMode, Option<u64>),
    /// Releases a lock: the token, and the remaining hold count.
    Release(Option<u64>, u32),
    /// A release that failed because the process did not hold the lock.
    NotHeld,
    /// The service revokes the grant with this token, because a lease, session or transaction
    /// ended.
    Expire(Option<u64>),
    /// Reads the whole lock table. The hidden locks are not compared.
    Table(Vec<HeldLock>, Vec<HiddenLock>),
    /// Increments a counter. Holds the new value, if known.
    Increment(Option<u64>),
    /// Reads a counter.
    Counter(u64),
    /// Marks a counter's value as unknown, because operations on it were left out.
    Lost,
    /// Sends a value to all nodes.
    Broadcast(Value),
    /// Adds a value to a set.
    AddElement(Value),
    /// Reads a set, or the values that were broadcast. A final read follows all other operations
    /// and a quiet period.
    ReadSet { values: Vec<Value>, is_final: bool },
    /// Adds to an eventually consistent counter.
    Add(i64),
    /// Reads that counter.
    ReadSum { sum: i64, is_final: bool },
    /// Generates an id: `None` if no answer came.
    Generate(Option<Value>),
}

impl Call {
    /// Whether it never changes anything.
    pub fn only_reads(&self) -> bool {
        match self {
            Call::Txn(steps) => steps.iter().all(|(_, step)| step.only_reads()),
            Call::ReadSet { .. } | Call::ReadSum { .. } => true,
            call => matches!(
                call,
                Call::Read(_) | Call::Table(..) | Call::NotHeld | Call::Dequeue(Some(Value::Nil))
            ),
        }
    }
}

/// The position of a call or return in a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HistoryPosition {
    /// Index in the sequence of all calls and returns.
    pub place: usize,
    /// The line of the text, counted from 1.
    pub line: usize,
    /// The timestamp, if the input has one.
    pub at_us: Option<u64>,
}

/// An operation that took effect or may have. Failed operations are not represented.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    pub process: Rc<str>,
    /// The key or lock; `None` if there is only one object.
    pub key: Option<Rc<str>>,
    pub call: Call,
    pub invoked: HistoryPosition,
    /// If `None`, the operation may have taken effect at any time after its call, or never.
    pub returned: Option<HistoryPosition>,
    /// The id of this write, or of the write that this read saw, if the input has one.
    pub write: Option<Rc<str>>,
}

impl HistoryPosition {
    pub(crate) fn just_after(self) -> Self {
        let place = self.place + 1;
        Self { place, ..self }
    }
}

impl Operation {
    pub(crate) fn return_place(&self) -> Option<usize> {
        Some(self.returned?.place)
    }

    /// Whether this returned before `other` was called.
    pub(crate) fn precedes(&self, other: &Operation) -> bool {
        self.return_place()
            .is_some_and(|place| place < other.invoked.place)
    }

    /// One step of this transaction as an operation of its own.
    pub(super) fn transaction_step(&self, (key, call): &(Rc<str>, Call)) -> Operation {
        // Jepsen's independent keys give each group of registers its own namespace.
        let key = self
            .key
            .as_ref()
            .map_or_else(|| Rc::clone(key), |group| format!("{group}/{key}").into());
        Operation {
            process: Rc::clone(&self.process),
            key: Some(key),
            call: call.clone(),
            write: None,
            ..*self
        }
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let key_suffix = self
            .key
            .as_deref()
            .map(|key| format!(" {key}"))
            .unwrap_or_default();
        let token =
            |token: &Option<u64>| token.map(|t| format!(" (token {t})")).unwrap_or_default();
        let read = |is_final: bool| if is_final { "final read" } else { "read" };
        match &self.call {
            Call::Read(value) => write!(f, "read{key_suffix} → {value}"),
            Call::Write(Value::Nil) => write!(f, "delete{key_suffix}"),
            Call::Write(value) => write!(f, "write{key_suffix} {value}"),
            Call::Cas(from, to) => write!(f, "cas{key_suffix} {from} → {to}"),
            Call::Append(text) => write!(f, "append{key_suffix} {text:?}"),
            Call::Txn(steps) => {
                let steps: Vec<String> = steps
                    .iter()
                    .map(|step| self.transaction_step(step).to_string())
                    .collect();
                write!(f, "txn{key_suffix} [{}]", steps.join(", "))
            }
            Call::Enqueue(value) => write!(f, "enqueue{key_suffix} {value}"),
            Call::Dequeue(None) => write!(f, "dequeue{key_suffix}"),
            Call::Dequeue(Some(Value::Nil)) => write!(f, "dequeue{key_suffix} → empty"),
            Call::Dequeue(Some(value)) => write!(f, "dequeue{key_suffix} → {value}"),
            Call::Acquire(LockMode::Shared, t) => {
                write!(f, "acquire{key_suffix} shared{}", token(t))
            }
            Call::Acquire(LockMode::Exclusive, t) => write!(f, "acquire{key_suffix}{}", token(t)),
            Call::Release(t, _) => write!(f, "release{key_suffix}{}", token(t)),
            Call::NotHeld => write!(f, "release{key_suffix} → not held"),
            Call::Expire(t) => write!(f, "expire{key_suffix}{}", token(t)),
            Call::Table(held, _) => write!(f, "list locks → {} held", held.len()),
            Call::Increment(Some(value)) => write!(f, "increment{key_suffix} → {value}"),
            Call::Increment(None) => write!(f, "increment{key_suffix}"),
            Call::Counter(value) => write!(f, "read{key_suffix} → {value}"),
            Call::Lost => write!(f, "increment{key_suffix} several times"),
            Call::Broadcast(value) => write!(f, "broadcast {value}"),
            Call::AddElement(value) => write!(f, "add {value}"),
            Call::ReadSet { values, is_final } if values.len() > LISTED_VALUES_MAX => {
                write!(f, "{} → {} values", read(*is_final), values.len())
            }
            Call::ReadSet { values, is_final } => {
                let values: Vec<String> = values.iter().map(Value::to_string).collect();
                write!(f, "{} → [{}]", read(*is_final), values.join(" "))
            }
            Call::Add(delta) => write!(f, "add {delta}"),
            Call::ReadSum { sum, is_final } => write!(f, "{} → {sum}", read(*is_final)),
            Call::Generate(Some(id)) => write!(f, "generate → {id}"),
            Call::Generate(None) => f.write_str("generate"),
        }
    }
}

/// A fault injected into the system under test.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// A short description.
    pub words: String,
    /// Its start, as a [`HistoryPosition::place`].
    pub from: usize,
    /// `None` if it never ended.
    pub to: Option<usize>,
}

/// Operations in the order of their calls.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History {
    pub operations: Vec<Operation>,
    pub faults: Vec<Fault>,
    /// Warnings about input that was left out or is missing, one sentence each.
    pub notes: Vec<String>,
    /// Whether its queues may still hold messages at the end. Jepsen drains them, but a simulated
    /// run can stop at any time.
    pub undrained: bool,
    /// In Jepsen's formats: the kinds of operations that failed or timed out every time.
    pub never_succeeded: Vec<String>,
}

/// Also marks such a history, because a new field would break code that constructs one.
pub(crate) const NO_TIMES_NOTE: &str = "these rows have no times, so they can be checked for sequential or causal consistency, \
     but not for linearizability";

impl History {
    /// Whether it says how the operations of different processes are ordered in real time.
    pub fn has_real_time(&self) -> bool {
        self.notes.iter().all(|note| note != NO_TIMES_NOTE)
    }

    /// The strictest order that it can be checked for.
    pub fn strictest_consistency(&self) -> Consistency {
        if self.has_real_time() {
            Consistency::Linearizable
        } else {
            Consistency::Sequential
        }
    }
}
