//! The operations of a message queue. A message is identified by its id, since two messages may have the same body.

use super::{Half, Made};
use crate::operation::{Call, Value};
use crate::read::datum::Datum;
use std::collections::{BTreeMap, BTreeSet};

/// The ids of consumed messages whose producer got no reply, by queue and body, in reverse order of consumption.
pub(super) struct Unclaimed(BTreeMap<[Option<String>; 2], Vec<Value>>);

impl Unclaimed {
    pub(super) fn of(halves: &[Half<'_>]) -> Unclaimed {
        let with_id =
            |op: &'static str| halves.iter().filter(move |h| h.op == op).filter_map(|h| Some((h, h.message_id()?)));
        let mut known: BTreeSet<Value> = with_id("produce").map(|(_, id)| id).collect();
        let mut ids: BTreeMap<_, Vec<Value>> = BTreeMap::new();
        for (half, id) in with_id("consume").filter(|(_, id)| known.insert(id.clone())) {
            ids.entry(half.message()).or_default().push(id);
        }
        ids.values_mut().for_each(|ids| ids.reverse());
        Unclaimed(ids)
    }
}

impl Half<'_> {
    fn message_id(&self) -> Option<Value> {
        self.answered("message_id").and_then(Datum::name).map(|id| Value::Plain(id.into()))
    }

    fn message(&self) -> [Option<String>; 2] {
        ["queue", "message"].map(|key| self.field(key).map(Datum::source))
    }

    /// An operation on a queue.
    pub(super) fn queue(&self, unclaimed: &mut Unclaimed) -> Made {
        let is_true = |key| self.answered(key).is_some_and(|value| value.source() == "true");
        let queue = self.field("queue");
        match self.op.as_str() {
            "produce" => {
                let id = self.message_id().or_else(|| unclaimed.0.get_mut(&self.message())?.pop());
                id.map_or(Made::Nothing, |id| self.made(queue, Call::Enqueue(id), is_true("ok")))
            }
            "consume" => {
                let id = self.message_id().or(is_true("empty").then_some(Value::Nil));
                let is_known = id.is_some();
                self.made(queue, Call::Dequeue(id), is_known)
            }
            _ => Made::Foreign,
        }
    }
}
