//! Predefined workloads, from heavy bus traffic to almost none, and the keys of random requests.

use crate::protocol::Ctx;
use crate::protocol::setup::SHARED_BASE;
use lightcone_spec::{NodeSelection, Value, WorkloadPreset, WorkloadSettings, WorkloadSpec};

type Args = &'static [(&'static str, &'static str)];

/// Accesses per workload, enough for stable statistics.
const ACCESS_COUNT: u64 = 10_000;
/// Interval between accesses. With three caches, the bus keeps up with most workloads.
const INTERVAL_US: u64 = 20_000;

const fn preset(
    name: &'static str,
    description: &'static str,
    groups: &'static [WorkloadSpec],
) -> WorkloadPreset {
    WorkloadPreset {
        name,
        says: description,
        sets: None,
        groups,
    }
}

const fn random_accesses(
    nodes: NodeSelection,
    count: u64,
    every_us: u64,
    args: Args,
) -> WorkloadSpec {
    WorkloadSpec {
        operation: "access",
        at: nodes,
        count,
        every_us,
        args,
    }
}

/// Repeated writes to one word. Two such groups need different periods: in lockstep, every second
/// write would hit.
const fn word_writes(nodes: NodeSelection, every_us: u64, args: Args) -> WorkloadSpec {
    WorkloadSpec {
        operation: "write",
        at: nodes,
        count: ACCESS_COUNT / 2,
        every_us,
        args,
    }
}

/// Number of keys in random reads and writes: few enough for conflicts, but enough for evictions.
const RANDOM_KEY_COUNT: u64 = 5;

/// Share of random requests directed to the first key, to provoke races for one line.
const HOT_KEY_PERCENT: u64 = 70;

static PRESETS: [WorkloadPreset; 6] = [
    preset(
        "read mostly",
        "All caches read the same few lines and rarely write, so most accesses are hits in S.",
        &[random_accesses(
            NodeSelection::All,
            ACCESS_COUNT,
            INTERVAL_US,
            &[
                ("write_percent", "5"),
                ("shared_percent", "100"),
                ("keys", "4"),
                ("stride", "64"),
            ],
        )],
    ),
    preset(
        "write mostly",
        "All caches write to the same few lines, so nearly every access invalidates another \
         cache's copy.",
        &[random_accesses(
            NodeSelection::All,
            ACCESS_COUNT,
            INTERVAL_US,
            &[
                ("write_percent", "80"),
                ("shared_percent", "100"),
                ("keys", "4"),
                ("stride", "64"),
            ],
        )],
    ),
    preset(
        "one writer",
        "The first cache only writes and the others only read. Each write invalidates the \
         readers' copies.",
        &[
            random_accesses(
                NodeSelection::Only(0),
                ACCESS_COUNT / 4,
                4 * INTERVAL_US,
                &[
                    ("write_percent", "100"),
                    ("shared_percent", "100"),
                    ("keys", "4"),
                    ("stride", "64"),
                ],
            ),
            random_accesses(
                NodeSelection::Others,
                ACCESS_COUNT * 3 / 4,
                4 * INTERVAL_US / 3,
                &[
                    ("write_percent", "0"),
                    ("shared_percent", "100"),
                    ("keys", "4"),
                    ("stride", "64"),
                ],
            ),
        ],
    ),
    preset(
        "migratory",
        "The caches take turns reading and writing one line, which migrates between them in state \
         M.",
        &[random_accesses(
            NodeSelection::All,
            ACCESS_COUNT,
            INTERVAL_US,
            &[
                ("write_percent", "50"),
                ("shared_percent", "100"),
                ("keys", "1"),
                ("stride", "64"),
            ],
        )],
    ),
    WorkloadPreset {
        name: "false sharing",
        says: "Two caches write different words in the same line. They share no data, yet the \
               line ping-pongs.",
        sets: Some(("size", "1024")),
        groups: &[
            word_writes(
                NodeSelection::Only(0),
                2 * INTERVAL_US,
                &[("key", "\"0x1000\"")],
            ),
            word_writes(
                NodeSelection::Only(1),
                2 * INTERVAL_US - 1_000,
                &[("key", "\"0x1008\"")],
            ),
        ],
    },
    preset(
        "private",
        "Each cache uses its own lines. After the cold misses, every access is a hit and the bus \
         is idle.",
        &[random_accesses(
            NodeSelection::All,
            ACCESS_COUNT,
            INTERVAL_US,
            &[
                ("write_percent", "30"),
                ("shared_percent", "0"),
                ("keys", "4"),
                ("stride", "64"),
            ],
        )],
    ),
];

pub(crate) const WORKLOADS: WorkloadSettings = WorkloadSettings {
    named: &PRESETS,
    drawn: &["pick"],
    metrics: &[
        "hit_percent",
        "read_hits",
        "read_misses",
        "write_hits",
        "write_misses",
        "bus_transactions",
        "bus_busy_percent",
        "invalidations",
        "write_backs",
        "cache_to_cache",
    ],
    panel: Some("Counters"),
};

pub(crate) fn random_argument(
    ctx: &Ctx,
    operation: &'static str,
    param: &'static str,
    bits: u64,
) -> Option<Value> {
    match (operation, param) {
        ("access", "pick") => Some(Value::Int(bits >> 12)),
        (_, "key") if ctx.setup.by_address() => {
            // Vary both the word within a line and the line, so that some lines share a set.
            let offset = bits % 2 * 8 + biased_key_index(bits / 2) * 64;
            Some(Value::Text(format!("{:#x}", SHARED_BASE + offset)))
        }
        (_, "key") => Some(Value::Text(format!("k{}", biased_key_index(bits) + 1))),
        _ => None,
    }
}

/// A random key index, biased towards 0.
fn biased_key_index(bits: u64) -> u64 {
    if bits % 100 < HOT_KEY_PERCENT {
        0
    } else {
        bits / 100 % RANDOM_KEY_COUNT
    }
}
