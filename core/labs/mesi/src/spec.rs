//! The lab's specification: settings, operations, rules and switches.

pub(crate) mod from_memory_trace;
pub(crate) mod script;
pub(crate) mod workloads;

use crate::presentation::panels::charts::SERIES;
use crate::protocol::setup::{CACHES_MAX, CACHES_MIN};
use crate::scenarios::SCENARIOS;
use lightcone_coherence::{SIZE_BYTES_MAX, SUPPLIERS, WRITE_POLICIES};
use lightcone_spec::{
    DiagramStyle, ExerciseKind, ExerciseSettings, HttpKey, HttpRoute, HttpTarget, LabExercise,
    LabSpec, Meaning, Operation, Param, ParamType, Rule, Switch, TimerSpec,
};
use workloads::WORKLOADS;

/// Bus and memory latencies must be below the 3 s of quiet after which liveness is checked.
const LATENCY_US_MAX: u64 = 1_000_000;
/// Keys must fit into a row header.
const KEY_BYTES_MAX: usize = 100;

const fn latency_param(
    name: &'static str,
    min_us: u64,
    default: &'static str,
    description: &'static str,
) -> Param {
    Param::millis(name, min_us..=LATENCY_US_MAX, default, description)
}

pub(super) static SETUP: [Param; 18] = [
    Param::int("caches", CACHES_MIN..=CACHES_MAX, "3", "Number of caches.")
        .meaning(Meaning::Size)
        .searched(&["2", "4"]),
    Param::new(
        "protocol",
        ParamType::Choice(&[
            "mesi", "msi", "moesi", "mesif", "mosi", "msi-rdx", "firefly",
        ]),
        "\"mesi\"",
        "The coherence protocol. MSI has no E state. MOESI adds an owner (O) for dirty shared \
         lines. MESIF adds a forwarder (F) that supplies clean shared lines. MOSI is MOESI \
         without E. MSI-RdX is MSI without BusUpgr. Firefly updates other copies instead of \
         invalidating them.",
    ),
    Param::new(
        "write",
        ParamType::Choice(&WRITE_POLICIES),
        "\"back\"",
        "The write policy. Write-back updates memory only when necessary. Write-through updates \
         it on every write and uses the states V and I; with allocation, a write miss also loads \
         the line.",
    ),
    Param::new(
        "supplier",
        ParamType::Choice(&SUPPLIERS),
        "\"auto\"",
        "Where a clean line comes from: another cache that has it (as in the Illinois protocol) \
         or memory. With auto, MSI and write-through use memory, and the others a cache. A dirty \
         line always comes from a cache.",
    ),
    Param::new(
        "write_miss_flush",
        ParamType::Bool,
        "true",
        "A write miss on another cache's modified line also updates memory. Otherwise only the \
         writer gets the line, as always in MOSI and MOESI.",
    ),
    Param::int(
        "lines",
        1..=64,
        "4",
        "Lines per cache in key mode (fully associative).",
    )
    .stated()
    .searched(&["1", "2"]),
    Param::int(
        "size",
        0..=SIZE_BYTES_MAX,
        "0",
        "Cache size in bytes for address mode; 0 selects key mode.",
    )
    .stated()
    .unit("bytes")
    .searched(&["128", "256"]),
    Param::int("ways", 1..=64, "2", "Lines per set in address mode.").stated(),
    Param::int(
        "line",
        1..=4_096,
        "64",
        "Line size in bytes in address mode.",
    )
    .stated()
    .unit("bytes"),
    Param::new(
        "decimal_addresses",
        ParamType::Bool,
        "false",
        "An address without 0x is decimal, as in a script that sets a size. Otherwise it is \
         hexadecimal.",
    )
    .meaning(Meaning::ImpliedBy("size")),
    latency_param(
        "bus_ms",
        0,
        "1",
        "How long the bus takes to select a request and broadcast its address.",
    )
    .searched(&["0", "10"]),
    latency_param(
        "memory_ms",
        0,
        "10",
        "How long memory takes to read or write a line.",
    )
    .searched(&["0", "50"]),
    latency_param(
        "transfer_ms",
        0,
        "2",
        "How long a cache-to-cache transfer takes.",
    )
    .searched(&["0", "20"]),
    latency_param(
        "retry_ms",
        1_000,
        "200",
        "How long to wait for a reply before retrying. Up to 50% jitter is added.",
    )
    .searched(&["30"]),
    Param::new(
        "arbitration",
        ParamType::Choice(&["fifo", "round-robin", "fixed"]),
        "\"fifo\"",
        "The order in which the bus serves caches: by arrival, round robin, or lowest number \
         first.",
    ),
    Param::new(
        "show",
        ParamType::Text {
            max_bytes: KEY_BYTES_MAX,
        },
        "\"\"",
        "The key shown in the lanes. If empty, each lane shows the key that its cache accessed \
         last.",
    ),
    Param::new(
        "memory",
        ParamType::Json,
        "{}",
        "Initial contents of memory, by key: {\"user_1\": \"Ada\"}.",
    ),
    Param::new(
        "contents",
        ParamType::Json,
        "{}",
        "Initial contents of the caches: {\"C1\": {\"x\": {\"state\": \"M\", \"value\": 7}, \
         \"y\": \"S\"}}. An omitted value is taken from memory or the line's owner. In the list \
         form, [{\"key\": \"x\", \"state\": \"S\"}], the most recently used line comes last.",
    ),
];

const KEY: Param = Param::required(
    "key",
    ParamType::Text {
        max_bytes: KEY_BYTES_MAX,
    },
    "The key, or an address such as 0x1040.",
);

pub(super) static WRITE: [Param; 2] = [
    KEY,
    Param::required("value", ParamType::Json, "Any JSON value."),
];
pub(super) static ACCESS: [Param; 5] = [
    Param::required(
        "pick",
        ParamType::Int {
            min: 0,
            max: (1 << 53) - 1,
        },
        "A number that determines the kind of access and its key. The load generator picks one at \
         random for each access.",
    ),
    Param::int(
        "write_percent",
        0..=100,
        "30",
        "Percentage of accesses that are writes.",
    ),
    Param::int(
        "shared_percent",
        0..=100,
        "50",
        "Percentage of accesses that go to shared keys. The rest go to the cache's private keys.",
    ),
    Param::int(
        "keys",
        1..=10_000,
        "4",
        "Number of shared keys, and of private keys per cache.",
    ),
    Param::int(
        "stride",
        1..=65_536,
        "64",
        "Bytes between addresses in address mode. A stride smaller than a line causes false \
         sharing.",
    ),
];

static OPERATIONS: [Operation; 5] = [
    Operation {
        name: "read",
        at: &["cache"],
        args: &[KEY],
        says: "Reads the value of a key.",
    },
    Operation {
        name: "write",
        at: &["cache"],
        args: &WRITE,
        says: "Writes a value to a key.",
    },
    Operation {
        name: "access",
        at: &["cache"],
        args: &ACCESS,
        says: "Makes a random access, for workloads that mix reads and writes to shared and \
               private keys.",
    },
    Operation {
        name: "status",
        at: &["cache"],
        args: &[],
        says: "Lists the cache's lines.",
    },
    Operation {
        name: "metrics",
        at: &["cache"],
        args: &[],
        says: "Shows the cache's counters.",
    },
];

const fn route(method: &'static str, path: &'static str, operation: &'static str) -> HttpRoute {
    let performer = HttpTarget::Asked;
    HttpRoute {
        method,
        path,
        at: &["cache"],
        operation,
        asked: None,
        performer,
        query: &[],
        body: &[],
    }
}

static HTTP: [HttpRoute; 5] = [
    route("GET", "/read/{key}", "read"),
    HttpRoute {
        body: &[HttpKey::required("value")],
        ..route("POST", "/write/{key}", "write")
    },
    route("GET", "/status", "status"),
    route("GET", "/metrics", "metrics"),
    route("GET", "/", "status"),
];

static RULES: [Rule; 4] = [
    Rule::safety(
        "single-writer",
        "While a cache holds a line in M or E, no other cache has a copy. At most one cache holds \
         it in O, and at most one in F.",
        "Sorin, Hill & Wood 2011, §2.4 (single-writer, multiple-reader)",
    ),
    Rule::safety(
        "clean-equals-memory",
        "Between transactions on a line, copies in S, E, F or V match memory. If a cache holds \
         the line in O, copies in S match that cache's copy instead.",
        "Papamarcos & Patel 1984, §3; Culler & Singh 1999, §5.3.2; Sweazey & Smith 1986, §3",
    ),
    Rule::safety(
        "read-last-write",
        "A read returns the last value written, in bus order, unless that value was lost when a \
         cache crashed.",
        "Sorin, Hill & Wood 2011, §2.4 (data-value invariant)",
    ),
    Rule::liveness(
        "stuck",
        "Eventually every access completes and the bus is idle. The bus never waits for a cache \
         that it knows to be down.",
        lightcone_lab_common::labels::LIVENESS_SOURCE,
    ),
];

static SWITCHES: [Switch; 5] = [
    Switch::safety(
        "no-invalidate",
        "single-writer",
        "A cache that snoops another cache's write keeps its old copy instead of invalidating or \
         updating it.",
        "broken-no-invalidate",
    ),
    Switch::safety(
        "no-flush",
        "clean-equals-memory",
        "A cache that snoops a request for its modified line changes state without flushing the \
         line.",
        "broken-no-flush",
    ),
    Switch::safety(
        "exclusive-without-snoop",
        "single-writer",
        "A read miss always loads the line in E, even if other caches have a copy.",
        "broken-exclusive",
    ),
    Switch::safety(
        "stale-upgrade",
        "read-last-write",
        "A pending BusUpgr is not changed to a BusRdX when its line is invalidated.",
        "broken-upgrade",
    ),
    Switch::liveness(
        "no-retry",
        "stuck",
        "Lost messages are never resent.",
        "broken-no-retry",
    ),
];

static TIMERS: [TimerSpec; 2] = [
    TimerSpec::new(
        "retry",
        "No reply has arrived in time. A message may have been lost, so the request is sent again.",
        "this bus can lose messages",
    ),
    TimerSpec::new(
        "turn",
        "The bus has finished its current phase: arbitration or data transfer.",
        "the bus settings",
    )
    .shown_as("bus phase")
    .not_timeout(),
];

pub(super) static SPEC: LabSpec = LabSpec {
    id: "mesi",
    title: "MESI caches",
    says: "Caches on a snooping bus stay coherent by marking each line as modified, exclusive, \
           shared or invalid. Also covers MSI, MOSI, MOESI, MESIF, Firefly and write-through.",
    setup: &SETUP,
    operations: &OPERATIONS,
    rules: &RULES,
    switches: &SWITCHES,
    scenarios: SCENARIOS,
    timers: &TIMERS,
    http: &HTTP,
    buffers_on_disk: false,
    sheet: "accesses",
    shows: Some("show"),
    loads: WORKLOADS,
    series: &SERIES,
    exercises: ExerciseSettings {
        own: &[LabExercise {
            kind: ExerciseKind::States,
            rules: "Caches on a shared bus use MESI to keep a line coherent. Each copy is \
                    modified (M), exclusive (E), shared (S) or invalid (I). Initially no cache \
                    has the line. Each access completes before the next one starts.",
            needs: &[
                ("protocol", "\"mesi\""),
                ("write", "\"back\""),
                ("contents", "{}"),
            ],
            setup: &[],
            turns: &[
                ("read", r#"{"key":"x"}"#),
                ("read", r#"{"key":"x"}"#),
                ("read", r#"{"key":"x"}"#),
                ("write", r#"{"key":"x","value":1}"#),
            ],
        }],
        size: &[("caches", [2, 3, 4])],
        operations: &["read", "write"],
        ..ExerciseSettings::DEFAULT
    },
    sorts: &["request", "snoop", "answer", "grant", "done"],
    diagram: DiagramStyle {
        label_requests: true,
        compress_time: true,
        routine: &["done"],
        // Fits five to ten transactions of a typical scenario, with room for labels.
        span_us: 110_000,
        ..DiagramStyle::PLAIN
    },
    former: lightcone_lab_common::migrations::FORMER_NAMES,
    screen: crate::scenarios::SCREEN,
    ..LabSpec::EMPTY
};
