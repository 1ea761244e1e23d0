//! The measures that a program records with `measure`.

use crate::description::Description;
use crate::protocol::Python;
use crate::spec::intern;
use lightcone_base::shared_vec::SharedVec;
use lightcone_protocol::{CheckContext, Meter, Reading};
use lightcone_spec::Sample;
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone)]
pub(super) struct ProgramMeter {
    description: &'static Description,
    /// For each measure, the value of every call in thousandths. `None` for a call without a usable
    /// number.
    values: BTreeMap<&'static str, SharedVec<Option<u64>>>,
    down: BTreeSet<NodeId>,
}

impl ProgramMeter {
    pub(super) fn new(description: &'static Description) -> ProgramMeter {
        let names = description.measures.keys();
        let values = names
            .map(|name| (name.as_str(), SharedVec::default()))
            .collect();
        ProgramMeter {
            description,
            values,
            down: BTreeSet::new(),
        }
    }
}

impl Meter<Python> for ProgramMeter {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, Python>,
        _id: RecordId,
        record: &Record,
        _samples: &mut Vec<Sample>,
    ) {
        if record.kind == RecordKind::Crash {
            self.down.insert(record.node);
        } else if record.kind == RecordKind::Restart {
            self.down.remove(&record.node);
        }
        let Some(note) = cx.history.note(record) else {
            return;
        };
        for measured in &note.measured {
            let is_excluded = measured
                .unless_down
                .is_some_and(|node| self.down.contains(&node));
            if !is_excluded && let Some(values) = self.values.get_mut(measured.name.as_str()) {
                values.push(measured.thousandths);
            }
        }
    }

    fn readings(&self, _now_us: u64) -> Vec<Reading> {
        let mut readings = Vec::new();
        for (&name, values) in &self.values {
            let has_values = self.description.measures[name];
            if !has_values {
                readings.push(Reading::count(name, values.len() as u64));
                continue;
            }
            let keys = Reading::STATISTICS.map(|(suffix, _)| intern(&format!("{name}{suffix}")));
            // If any call had no usable number, pass no values at all. Statistics of the remaining
            // values would be misleading.
            let numbers: Option<Vec<u64>> = (0..values.len()).map(|i| *values.at(i)).collect();
            readings.extend(Reading::statistics(keys, numbers.unwrap_or_default()));
        }
        readings
    }
}
