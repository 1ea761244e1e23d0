//! The operations of Maelstrom's workloads.

use super::{EventType, JepsenEvent};
use crate::model::Model;
use crate::operation::{Call, History, Value};
use crate::parse::LineError;
use crate::parse::value::RawValue;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// The Maelstrom workload that an operation belongs to, if no model checks it.
pub(super) fn unchecked_workload(function: &str) -> Option<&'static str> {
    match function {
        "echo" => Some("echo"),
        "send" | "poll" | "assign" | "subscribe" | "crash" => Some("kafka"),
        _ => None,
    }
}

impl JepsenEvent {
    /// Parses the operation for the model of a workload. `None` if the model lacks it.
    pub(super) fn workload_call(&self, model: Model) -> Result<Option<Call>, LineError> {
        let is_ok = self.phase == EventType::Ok;
        let is_final = self.is_final;
        let unexpected = |expected| self.unexpected_value(&self.function, expected);
        let integer = || {
            self.value
                .canonical_text()
                .parse()
                .map_err(|_| unexpected("an integer"))
        };
        Ok(Some(match (model, self.function.as_str()) {
            (Model::Broadcast, "broadcast") => Call::Broadcast(self.value.to_value()),
            (Model::GSet, "add") => Call::AddElement(self.value.to_value()),
            (Model::Broadcast | Model::GSet, "read") => {
                let values = match &self.value {
                    RawValue::List(items) => items.iter().map(RawValue::to_value).collect(),
                    RawValue::Nil => Vec::new(),
                    _ => return Err(unexpected("a list")),
                };
                Call::ReadSet { values, is_final }
            }
            (Model::Counter, "add") => Call::Add(integer()?),
            (Model::Counter, "read") => Call::ReadSum {
                sum: if is_ok { integer()? } else { 0 },
                is_final,
            },
            (Model::UniqueIds, "generate") => Call::Generate(is_ok.then(|| self.value.to_value())),
            _ => return Ok(None),
        }))
    }
}

/// What Maelstrom's verdict depends on but the operations do not show, since failed ones are left
/// out.
#[derive(Default)]
pub(super) struct WorkloadTally {
    /// For each kind of operation that has completed, whether it has ever succeeded.
    has_succeeded: BTreeMap<String, bool>,
    has_final_marks: bool,
    /// The place of each process's latest read.
    latest_reads: BTreeMap<Rc<str>, usize>,
    /// After this place there are only reads, and at most one for each process.
    final_phase: Option<usize>,
    /// Each read repeats most values of the previous one, so they share the text.
    values: BTreeSet<Value>,
}

impl WorkloadTally {
    pub(super) fn add(&mut self, event: &JepsenEvent, place: usize) {
        self.has_final_marks |= event.is_final;
        if !event.is_call() {
            *self
                .has_succeeded
                .entry(event.function.clone())
                .or_default() |= event.phase == EventType::Ok;
        }
        if event.function != "read" {
            self.final_phase = Some(place);
        } else if event.is_call() {
            self.final_phase = self
                .final_phase
                .max(self.latest_reads.insert(Rc::clone(&event.process), place));
        }
    }

    pub(super) fn share_values(&mut self, call: &mut Call) {
        let Call::ReadSet { values, .. } = call else {
            return;
        };
        for value in values {
            match self.values.get(value) {
                Some(shared) => value.clone_from(shared),
                None => {
                    self.values.insert(value.clone());
                }
            }
        }
    }

    /// `history.txt` lacks the mark `:final?`. But a test ends with one read by each client, after
    /// all other operations.
    pub(super) fn finish(self, history: &mut History) {
        history.never_succeeded = self
            .has_succeeded
            .into_iter()
            .filter(|(_, ok)| !ok)
            .map(|(name, _)| name)
            .collect();
        if !self.has_final_marks {
            for operation in history.operations.iter_mut() {
                if let Call::ReadSet { is_final, .. } | Call::ReadSum { is_final, .. } =
                    &mut operation.call
                {
                    *is_final = Some(operation.invoked.place) > self.final_phase;
                }
            }
        }
    }
}
