//! The operations of a message queue. A message is identified by its id, since two messages may
//! have the same body.

use super::{Conversion, OpenCall};
use crate::operation::{Call, Value};
use crate::parse::value::RawValue;
use std::collections::{BTreeMap, BTreeSet};

/// The ids of consumed messages whose producer got no reply, by queue and body, in reverse order of
/// consumption.
pub(super) struct UnclaimedIds(BTreeMap<[Option<String>; 2], Vec<Value>>);

impl UnclaimedIds {
    pub(super) fn from_calls(calls: &[OpenCall<'_>]) -> UnclaimedIds {
        let with_id = |op: &'static str| {
            calls
                .iter()
                .filter(move |h| h.op == op)
                .filter_map(|h| Some((h, h.message_id()?)))
        };
        let mut claimed: BTreeSet<Value> = with_id("produce").map(|(_, id)| id).collect();
        let mut ids: BTreeMap<_, Vec<Value>> = BTreeMap::new();
        for (call, id) in with_id("consume").filter(|(_, id)| claimed.insert(id.clone())) {
            ids.entry(call.queue_and_body()).or_default().push(id);
        }
        ids.values_mut().for_each(|ids| ids.reverse());
        UnclaimedIds(ids)
    }
}

impl OpenCall<'_> {
    fn message_id(&self) -> Option<Value> {
        self.reply_field("message_id")
            .and_then(RawValue::to_name)
            .map(|id| Value::Plain(id.into()))
    }

    fn queue_and_body(&self) -> [Option<String>; 2] {
        ["queue", "message"].map(|key| self.reply_or_argument(key).map(RawValue::canonical_text))
    }

    /// An operation on a queue.
    pub(super) fn queue_operation(&self, unclaimed: &mut UnclaimedIds) -> Conversion {
        let is_true = |key| {
            self.reply_field(key)
                .is_some_and(|value| value.canonical_text() == "true")
        };
        let queue = self.reply_or_argument("queue");
        match self.op.as_str() {
            "produce" => {
                let id = self
                    .message_id()
                    .or_else(|| unclaimed.0.get_mut(&self.queue_and_body())?.pop());
                id.map_or(Conversion::Skipped, |id| {
                    self.build_operation(queue, Call::Enqueue(id), is_true("ok"))
                })
            }
            "consume" => {
                let id = self.message_id().or(is_true("empty").then_some(Value::Nil));
                let is_known = id.is_some();
                self.build_operation(queue, Call::Dequeue(id), is_known)
            }
            _ => Conversion::Unsupported,
        }
    }
}
