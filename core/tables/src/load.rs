//! Loads: named sets of requests, generated from the seed.

/// Selects among the processes that accept an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Share {
    All,
    /// Only the one at this index.
    Only(usize),
    /// All but the first one.
    Others,
}

impl Share {
    /// Whether the process at index `here` is selected.
    pub const fn takes(self, here: usize) -> bool {
        match self {
            Share::All => true,
            Share::Only(place) => here == place,
            Share::Others => here > 0,
        }
    }
}

/// One workload of a load: repeated requests for one operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Group {
    pub operation: &'static str,
    pub at: Share,
    pub count: u64,
    /// Interval between requests.
    pub every_us: u64,
    /// Fixed arguments, as JSON. The others are generated.
    pub args: &'static [(&'static str, &'static str)],
}

/// A named set of workloads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Load {
    pub name: &'static str,
    /// One sentence on what it shows.
    pub says: &'static str,
    /// A set-up field that must differ from its default, and a suggested JSON value.
    pub sets: Option<(&'static str, &'static str)>,
    /// All groups start at the same time.
    pub groups: &'static [Group],
}

/// A lab's settings for load generation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Loads {
    /// Predefined loads.
    pub named: &'static [Load],
    /// Arguments that are always generated per request, never set by the user.
    pub drawn: &'static [&'static str],
    /// The most relevant metrics, in display order.
    pub metrics: &'static [&'static str],
    /// Title of the panel with per-process counts.
    pub panel: Option<&'static str>,
}

impl Loads {
    pub const NONE: Loads = Loads { named: &[], drawn: &[], metrics: &[], panel: None };
}
