//! FIFO queues (Herlihy and Wing 1990).

use crate::operation::{Call, Operation, Value};
use std::rc::Rc;

/// The values of all queues, sorted by queue and then from head to tail.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Default)]
pub(super) struct Queues(Vec<QueuedValue>);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct QueuedValue {
    queue: Option<Rc<str>>,
    value: Value,
}

impl Queues {
    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    fn head_index(&self, operation: &Operation) -> Option<usize> {
        self.0
            .iter()
            .position(|queued| queued.queue == operation.key)
    }

    pub(super) fn apply(&self, operation: &Operation) -> Option<Queues> {
        let mut next = self.0.clone();
        match &operation.call {
            Call::Enqueue(value) => {
                let tail = next.partition_point(|queued| queued.queue <= operation.key);
                next.insert(
                    tail,
                    QueuedValue {
                        queue: operation.key.clone(),
                        value: value.clone(),
                    },
                );
            }
            Call::Dequeue(result) => {
                let head = self
                    .head_index(operation)
                    .map_or(Value::Nil, |index| next.remove(index).value);
                if result.as_ref().is_some_and(|result| *result != head) {
                    return None;
                }
            }
            _ => return None,
        }
        Some(Queues(next))
    }

    pub(super) fn describe(&self, operation: &Operation) -> String {
        self.head_index(operation)
            .map_or("an empty queue".into(), |index| {
                self.0[index].value.to_string()
            })
    }
}
