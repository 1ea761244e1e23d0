//! Registers and keys. One register is a store with one key that has no name.

use crate::operation::{Call, Operation, Value};
use std::rc::Rc;

/// Values sorted by key. Absent keys hold nil.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Default)]
pub(super) struct Store(Vec<(Option<Rc<str>>, Value)>);

impl Store {
    fn place(&self, key: &Option<Rc<str>>) -> Result<usize, usize> {
        self.0.binary_search_by(|(other, _)| other.cmp(key))
    }

    fn get(&self, key: &Option<Rc<str>>) -> &Value {
        self.place(key).map_or(&Value::Nil, |place| &self.0[place].1)
    }

    fn with(&self, key: &Option<Rc<str>>, value: Value) -> Store {
        let mut next = self.clone();
        match (self.place(key), value) {
            (Ok(place), Value::Nil) => drop(next.0.remove(place)),
            (Err(_), Value::Nil) => {}
            (Ok(place), value) => next.0[place].1 = value,
            (Err(place), value) => next.0.insert(place, (key.clone(), value)),
        }
        next
    }

    pub(super) fn answers(&self, read: &Operation) -> bool {
        match &read.call {
            Call::Txn(steps) => steps.iter().all(|step| self.answers(&read.step(step))),
            call => matches!(call, Call::Read(value) if agrees(self.get(&read.key), value)),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    pub(super) fn after(&self, operation: &Operation) -> Option<Store> {
        let key = &operation.key;
        match &operation.call {
            Call::Read(_) => self.answers(operation).then(|| self.clone()),
            Call::Write(value) => Some(self.with(key, value.clone())),
            Call::Cas(from, to) => (self.get(key) == from).then(|| self.with(key, to.clone())),
            Call::Txn(steps) => steps.iter().try_fold(self.clone(), |store, step| store.after(&operation.step(step))),
            Call::Append(text) => {
                let whole: Rc<str> = match self.get(key) {
                    Value::Nil => Rc::clone(text),
                    Value::Text(before) => format!("{before}{text}").into(),
                    Value::Plain(_) => return None,
                };
                Some(self.with(key, Value::Text(whole)))
            }
            _ => None,
        }
    }

    pub(super) fn may_grow_into(&self, read: &Operation) -> bool {
        matches!(&read.call, Call::Read(value) if grows_into(self.get(&read.key), value))
    }

    pub(super) fn words(&self, operation: &Operation) -> String {
        let Call::Txn(steps) = &operation.call else { return self.get(&operation.key).to_string() };
        let values = steps.iter().map(|step| format!("{} = {}", step.0, self.get(&operation.step(step).key)));
        values.collect::<Vec<_>>().join(" and ")
    }
}

/// Whether reading `held` can return `seen`. Some services return an empty string for a missing key.
fn agrees(held: &Value, seen: &Value) -> bool {
    held == seen || *held == Value::Nil && matches!(seen, Value::Text(text) if text.is_empty())
}

/// Whether zero or more appends can turn `held` into `seen`.
fn grows_into(held: &Value, seen: &Value) -> bool {
    match (held, seen) {
        (Value::Nil, Value::Text(_)) => true,
        (Value::Text(held), Value::Text(seen)) => seen.starts_with(&**held),
        _ => held == seen,
    }
}

pub(super) fn may_lead_to(operation: &Operation, read: &Operation) -> bool {
    match (&operation.call, &read.call) {
        (Call::Write(value) | Call::Cas(_, value), Call::Read(seen)) => {
            operation.key == read.key && grows_into(value, seen)
        }
        _ => false,
    }
}
