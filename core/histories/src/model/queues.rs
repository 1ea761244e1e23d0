//! FIFO queues (Herlihy and Wing 1990).

use crate::operation::{Call, Operation, Value};
use std::rc::Rc;

/// The values of all queues, sorted by queue and then from head to tail.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Default)]
pub(super) struct Queues(Vec<(Option<Rc<str>>, Value)>);

impl Queues {
    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    fn head(&self, operation: &Operation) -> Option<usize> {
        self.0.iter().position(|(queue, _)| *queue == operation.key)
    }

    pub(super) fn after(&self, operation: &Operation) -> Option<Queues> {
        let mut next = self.0.clone();
        match &operation.call {
            Call::Enqueue(value) => {
                let tail = next.partition_point(|(queue, _)| *queue <= operation.key);
                next.insert(tail, (operation.key.clone(), value.clone()));
            }
            Call::Dequeue(answer) => {
                let head = self.head(operation).map_or(Value::Nil, |at| next.remove(at).1);
                answer.as_ref().is_none_or(|answer| *answer == head).then_some(())?;
            }
            _ => return None,
        }
        Some(Queues(next))
    }

    pub(super) fn words(&self, operation: &Operation) -> String {
        self.head(operation).map_or("an empty queue".into(), |at| self.0[at].1.to_string())
    }
}
