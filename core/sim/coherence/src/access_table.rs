//! A textbook-style table with one row per access.
//!
//! The columns follow Culler & Singh 1999, Figure 5.13, and Solihin 2015, §7: the access, the
//! line's resulting state in each cache, the bus transactions, and the source of the data.

use super::{BusOutcome, LineState, SnoopingBus, Transaction};
use lightcone_base::table::TextTable;

/// One access and its effects.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AccessRow {
    /// The access's time or number.
    pub when: String,
    /// The access, such as `C1 reads x`.
    pub access: String,
    /// The line's resulting state in each cache; `None` if the cache is down.
    pub states: Vec<Option<LineState>>,
    /// The bus transactions, in order.
    pub bus: Vec<&'static str>,
    /// The supplier: a cache or `memory`. Empty if no data was fetched.
    pub from: String,
    /// A remark, such as the line that was evicted.
    pub also: String,
    /// The value read or written, and the value in memory afterwards, if known.
    pub values: Option<(String, String)>,
}

/// Placeholder for no bus transaction or no supplier.
const EMPTY_CELL: &str = "none";

/// Builds the table. `time_header` is the first column's header, and `with_values` adds the value
/// columns.
pub fn access_table(
    time_header: &str,
    caches: &[String],
    with_values: bool,
    rows: &[AccessRow],
) -> TextTable {
    let mut columns = vec![time_header.to_string(), "access".into()];
    columns.extend(caches.iter().cloned());
    columns.extend(["bus", "data from", "also"].map(String::from));
    if with_values {
        columns.extend(["value", "memory"].map(String::from));
    }
    TextTable {
        title: "Accesses".into(),
        says: "For each access: the resulting state of its line in each cache, the bus \
               transaction and the data source."
            .into(),
        columns,
        rows: rows.iter().map(AccessRow::cells).collect(),
    }
}

impl AccessRow {
    /// The row for the access that `snooping_bus` has just served. `number` counts from 1.
    pub fn from_access(
        snooping_bus: &SnoopingBus,
        number: u64,
        access: super::Access,
        outcome: BusOutcome,
    ) -> AccessRow {
        let super::Access {
            processor, address, ..
        } = access;
        let states = (0..snooping_bus.processors())
            .map(|p| Some(snooping_bus.state(p, address)))
            .collect();
        let evicted = outcome
            .evicted
            .map(|(line, state)| (snooping_bus.base(line), state));
        let write_back = evicted
            .filter(|(_, state)| state.is_dirty())
            .map(|_| Transaction::WriteBack);
        let bus = [write_back, outcome.asked, outcome.then]
            .into_iter()
            .flatten();
        let fetched = bus.clone().any(Transaction::needs_data);
        AccessRow {
            when: number.to_string(),
            access: format!("P{processor} {}", access.action()),
            states,
            bus: bus.map(Transaction::name).collect(),
            from: match outcome.from {
                Some(cache) => format!("P{cache}"),
                None if fetched => "memory".into(),
                None => String::new(),
            },
            also: evicted.map_or_else(String::new, |(line, state)| {
                describe_eviction(&format!("{line:#x}"), state)
            }),
            values: None,
        }
    }

    pub fn cells(&self) -> Vec<String> {
        let state = |state: &Option<LineState>| state.map_or("down", LineState::letter).to_string();
        let or_placeholder = |text: String| {
            if text.is_empty() {
                EMPTY_CELL.into()
            } else {
                text
            }
        };
        let mut cells = vec![self.when.clone(), self.access.clone()];
        cells.extend(self.states.iter().map(state));
        cells.extend([
            or_placeholder(self.bus.join(" ")),
            or_placeholder(self.from.clone()),
            self.also.clone(),
        ]);
        if let Some((value, memory)) = &self.values {
            cells.extend([value.clone(), memory.clone()]);
        }
        cells
    }
}

/// Describes an eviction.
pub fn describe_eviction(line: &str, state: LineState) -> String {
    format!("{line} evicted from {}", state.letter())
}
