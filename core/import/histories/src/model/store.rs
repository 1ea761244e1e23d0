//! Registers and keys. One register is a store with one key that has no name.

use crate::operation::{Call, Operation, Value};
use std::rc::Rc;

/// Values sorted by key. Absent keys hold nil.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Default)]
pub(super) struct Store(Vec<(Option<Rc<str>>, Value)>);

impl Store {
    fn find_index(&self, key: &Option<Rc<str>>) -> Result<usize, usize> {
        self.0.binary_search_by(|(other, _)| other.cmp(key))
    }

    fn get(&self, key: &Option<Rc<str>>) -> &Value {
        self.find_index(key)
            .map_or(&Value::Nil, |index| &self.0[index].1)
    }

    fn with_value(&self, key: &Option<Rc<str>>, value: Value) -> Store {
        let mut next = self.clone();
        match (self.find_index(key), value) {
            (Ok(index), Value::Nil) => {
                next.0.remove(index);
            }
            (Err(_), Value::Nil) => {}
            (Ok(index), value) => next.0[index].1 = value,
            (Err(index), value) => next.0.insert(index, (key.clone(), value)),
        }
        next
    }

    pub(super) fn allows_read(&self, read: &Operation) -> bool {
        match &read.call {
            Call::Txn(steps) => steps
                .iter()
                .all(|step| self.allows_read(&read.transaction_step(step))),
            call => matches!(call, Call::Read(value) if read_matches(self.get(&read.key), value)),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    pub(super) fn apply(&self, operation: &Operation) -> Option<Store> {
        let key = &operation.key;
        match &operation.call {
            Call::Read(_) => self.allows_read(operation).then(|| self.clone()),
            Call::Write(value) => Some(self.with_value(key, value.clone())),
            Call::Cas(from, to) => {
                (self.get(key) == from).then(|| self.with_value(key, to.clone()))
            }
            Call::Txn(steps) => steps.iter().try_fold(self.clone(), |store, step| {
                store.apply(&operation.transaction_step(step))
            }),
            Call::Append(text) => {
                let appended: Rc<str> = match self.get(key) {
                    Value::Nil => Rc::clone(text),
                    Value::Text(before) => format!("{before}{text}").into(),
                    Value::Plain(_) => return None,
                };
                Some(self.with_value(key, Value::Text(appended)))
            }
            _ => None,
        }
    }

    pub(super) fn may_grow_into(&self, read: &Operation) -> bool {
        matches!(&read.call, Call::Read(value) if grows_into(self.get(&read.key), value))
    }

    pub(super) fn describe(&self, operation: &Operation) -> String {
        let Call::Txn(steps) = &operation.call else {
            return self.get(&operation.key).to_string();
        };
        let values = steps.iter().map(|step| {
            format!(
                "{} = {}",
                step.0,
                self.get(&operation.transaction_step(step).key)
            )
        });
        values.collect::<Vec<_>>().join(" and ")
    }
}

/// Whether reading `stored` can return `observed`. Some services return an empty string for a
/// missing key.
fn read_matches(stored: &Value, observed: &Value) -> bool {
    match (stored, observed) {
        (Value::Nil, Value::Text(text)) => text.is_empty(),
        _ => stored == observed,
    }
}

/// Whether zero or more appends can turn `stored` into `observed`.
fn grows_into(stored: &Value, observed: &Value) -> bool {
    match (stored, observed) {
        (Value::Nil, Value::Text(_)) => true,
        (Value::Text(stored), Value::Text(observed)) => observed.starts_with(&**stored),
        _ => stored == observed,
    }
}

/// Whether the read could have seen the operation's value, possibly after appends.
pub(crate) fn may_lead_to(operation: &Operation, read: &Operation) -> bool {
    match (&operation.call, &read.call) {
        (Call::Write(value) | Call::Cas(_, value), Call::Read(observed)) => {
            operation.key == read.key && grows_into(value, observed)
        }
        _ => false,
    }
}
