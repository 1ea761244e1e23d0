//! Loads: named sets of requests, generated from the seed.

/// Selects among the processes that accept an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeSelection {
    All,
    /// Only the one at this index.
    Only(usize),
    /// All but the first one.
    Others,
}

impl NodeSelection {
    /// Whether the process at index `index` is selected.
    pub const fn includes(self, index: usize) -> bool {
        match self {
            NodeSelection::All => true,
            NodeSelection::Only(selected) => index == selected,
            NodeSelection::Others => index > 0,
        }
    }
}

/// One workload of a load: repeated requests for one operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WorkloadSpec {
    pub operation: &'static str,
    pub at: NodeSelection,
    pub count: u64,
    /// Interval between requests.
    pub every_us: u64,
    /// Fixed arguments, as JSON. The others are generated.
    pub args: &'static [(&'static str, &'static str)],
}

/// A named set of workloads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WorkloadPreset {
    pub name: &'static str,
    /// One sentence on what it shows.
    pub says: &'static str,
    /// A set-up field that must differ from its default, and a suggested JSON value.
    pub sets: Option<(&'static str, &'static str)>,
    /// All groups start at the same time.
    pub groups: &'static [WorkloadSpec],
}

/// A lab's settings for load generation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WorkloadSettings {
    /// Predefined loads.
    pub named: &'static [WorkloadPreset],
    /// Arguments that are always generated per request, never set by the user.
    pub drawn: &'static [&'static str],
    /// The most relevant metrics, in display order.
    pub metrics: &'static [&'static str],
    /// Title of the panel with per-process counts.
    pub panel: Option<&'static str>,
}

impl WorkloadSettings {
    pub const NONE: WorkloadSettings = WorkloadSettings {
        named: &[],
        drawn: &[],
        metrics: &[],
        panel: None,
    };
}
