//! A check that all processes produce the same sequence of values.

use lightcone_base::shared_vec::SharedVec;
use lightcone_protocol::{Check, CheckContext, Protocol, RuleViolation};
use lightcone_trace::{NodeId, Record, RecordId};
use std::collections::BTreeMap;

/// A position in a sequence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SequencePosition {
    /// The process's next position, as counted by the check.
    Next,
    /// An explicit position, from 0.
    At(usize),
}

/// Extracts a position and its value from a record; `None` for unrelated records.
pub type Extractor<P, T> = fn(&CheckContext<'_, P>, &Record) -> Option<(SequencePosition, T)>;
/// Describes a mismatch, given the position, the first process with its value, and the process that
/// disagrees.
pub type MismatchText<P, T> = fn(&CheckContext<'_, P>, usize, (NodeId, &T), (NodeId, &T)) -> String;

/// The first value seen at a position.
#[derive(Clone, Debug)]
struct FirstValue<T> {
    record: RecordId,
    node: NodeId,
    value: T,
}

/// Checks that no two processes have different values at the same position.
#[derive(Clone, Debug)]
pub struct SamePrefix<P: Protocol, T> {
    first_values: SharedVec<FirstValue<T>>,
    /// Next implicit position of each process.
    next_positions: BTreeMap<NodeId, usize>,
    extract: Extractor<P, T>,
    describe_mismatch: MismatchText<P, T>,
}

impl<P: Protocol, T> SamePrefix<P, T> {
    pub fn new(
        extract: Extractor<P, T>,
        describe_mismatch: MismatchText<P, T>,
    ) -> SamePrefix<P, T> {
        SamePrefix {
            first_values: SharedVec::default(),
            next_positions: BTreeMap::new(),
            extract,
            describe_mismatch,
        }
    }
}

impl<P: Protocol, T: PartialEq + Clone> Check<P> for SamePrefix<P, T> {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, P>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        let (position, value) = (self.extract)(cx, record)?;
        let position = match position {
            SequencePosition::At(position) => position,
            SequencePosition::Next => {
                let next_position = self.next_positions.entry(record.node).or_default();
                *next_position += 1;
                *next_position - 1
            }
        };

        // The first process to reach a position sets the value that all others must have there.
        if position == self.first_values.len() {
            self.first_values.push(FirstValue {
                record: id,
                node: record.node,
                value,
            });
            return None;
        }

        let first = self
            .first_values
            .get(position)
            .filter(|first| first.value != value)?;
        let explain = (self.describe_mismatch)(
            cx,
            position,
            (first.node, &first.value),
            (record.node, &value),
        );
        Some(RuleViolation {
            explain,
            events: vec![first.record, id],
        })
    }
}
