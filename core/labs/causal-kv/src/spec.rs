//! The lab's specification: settings, operations, rules and switches.

pub(crate) mod script;

use crate::scenarios::SCENARIOS;
use lightcone_spec::{
    DiagramStyle, ExerciseSettings, HttpKey, HttpRoute, HttpTarget, LabSpec, Meaning, Operation,
    Param, ParamType, Rule, Switch, TimerSpec,
};

/// A clock with seven components is still readable in a label.
const NODES_MAX: u64 = 7;
/// Limits the clients so that all lanes fit on a screen.
const CLIENTS_MAX: u64 = 9;
/// Maximum time for a node to run anti-entropy with all its peers. Settling waits longer than this.
pub(super) const ROUND_US_MAX: u64 = 2_000_000;
/// Upper limit of the time settings.
const TIMEOUT_US_MAX: u64 = 60_000_000;
/// Largest component of a user-supplied clock, to keep vector sums small.
pub(super) const CLOCK_COMPONENT_MAX: u32 = 1_000_000;
/// Maximum number of keys per read, so that the answer can be displayed.
pub(super) const KEYS_MAX: usize = 16;
/// Keys must fit into a row header.
const KEY_BYTES_MAX: usize = 100;

const fn millis_param(
    name: &'static str,
    min_us: u64,
    default: &'static str,
    description: &'static str,
) -> Param {
    Param::millis(name, min_us..=TIMEOUT_US_MAX, default, description)
}

pub(super) static SETUP: [Param; 7] = [
    Param::int("nodes", 1..=NODES_MAX, "3", "Number of nodes.")
        .meaning(Meaning::Size)
        .searched(&["2", "4"]),
    Param::int("clients", 1..=CLIENTS_MAX, "2", "Number of clients.")
        .meaning(Meaning::Size)
        .searched(&["1", "3"]),
    millis_param(
        "wait_ms",
        0,
        "200",
        "How long a node waits for a request's dependencies before rejecting it.",
    )
    .searched(&["0", "40"]),
    millis_param(
        "check_ms",
        1_000,
        "50",
        "How often a node rechecks its buffer. It also checks whenever a write arrives.",
    ),
    Param::millis(
        "anti_entropy_ms",
        1_000..=ROUND_US_MAX,
        "120",
        "How often a node compares clocks with a peer. It contacts its peers in turn.",
    )
    .searched(&["30", "600"]),
    millis_param(
        "retry_ms",
        1_000,
        "90",
        "How long a client waits before resending a request to the same node.",
    ),
    millis_param(
        "answer_ms",
        1_000,
        "200",
        "How long a client waits for a reply before giving up, in addition to the node's maximum \
         wait.",
    )
    .searched(&["60", "600"]),
];

const NODE: Param = Param::new(
    "node",
    ParamType::NodeOr {
        roles: &["node"],
        words: &["any"],
    },
    "\"any\"",
    "The node to send the request to; “any” uses each node in turn.",
)
.meaning(Meaning::Server);
const KEY: Param = Param::new(
    "key",
    ParamType::Text {
        max_bytes: KEY_BYTES_MAX,
    },
    "\"x\"",
    "The key.",
);
const VALUE: Param = Param::new("value", ParamType::Json, "1", "The new value (any JSON).");

pub(super) static PUT: [Param; 4] = [
    NODE,
    KEY,
    VALUE,
    Param::new(
        "vector",
        ParamType::Json,
        "null",
        "Extra dependencies, such as {\"node1\": 2}. The node must first apply these writes, as \
         well as those the client has seen.",
    ),
];
static GET_ALL: [Param; 2] = [
    NODE,
    Param::new(
        "keys",
        ParamType::Json,
        "[\"x\", \"y\"]",
        "The keys to read together.",
    ),
];
static REPLICATE: [Param; 4] = [
    Param {
        says: "The node that receives the write; “any” is the next one.",
        ..NODE
    },
    KEY,
    VALUE,
    Param::new(
        "vector",
        ParamType::Json,
        "null",
        "The write's vector clock, which counts the write itself. By default, it is the next \
         write.",
    ),
];

static OPERATIONS: [Operation; 7] = [
    Operation {
        name: "put",
        at: &["client"],
        args: &PUT,
        says: "Writes a value at a node.",
    },
    Operation {
        name: "get",
        at: &["client"],
        args: &[NODE, KEY],
        says: "Reads a key's value from a node.",
    },
    Operation {
        name: "delete",
        at: &["client"],
        args: &[NODE, KEY],
        says: "Deletes a key by writing a tombstone.",
    },
    Operation {
        name: "get_all",
        at: &["client"],
        args: &GET_ALL,
        says: "Reads a consistent snapshot of several keys from a node.",
    },
    Operation {
        name: "keys",
        at: &["client"],
        args: &[NODE],
        says: "Asks a node which keys have a value.",
    },
    Operation {
        name: "status",
        at: &["client"],
        args: &[NODE],
        says: "Asks a node for its clock.",
    },
    Operation {
        name: "replicate",
        at: &["node"],
        args: &REPLICATE,
        says: "Sends one node a write with a vector clock of your choice.",
    },
];

/// An HTTP request that a client sends to the addressed node.
const fn http_route(
    method: &'static str,
    path: &'static str,
    operation: &'static str,
) -> HttpRoute {
    let performer = HttpTarget::Client {
        role: "client",
        key: "client_id",
    };
    HttpRoute {
        method,
        path,
        at: &["node"],
        operation,
        asked: Some("node"),
        performer,
        query: &[],
        body: &[],
    }
}

const PUT_ROUTE: HttpRoute = HttpRoute {
    body: &[
        HttpKey::required("key"),
        HttpKey::required("value"),
        HttpKey::optional("vector"),
    ],
    ..http_route("POST", "/put", "put")
};
const GET_ROUTE: HttpRoute = HttpRoute {
    query: &[HttpKey::required("key")],
    ..http_route("GET", "/get", "get")
};

static HTTP: [HttpRoute; 13] = [
    PUT_ROUTE,
    GET_ROUTE,
    HttpRoute {
        body: &[HttpKey::required("key")],
        ..http_route("POST", "/delete", "delete")
    },
    HttpRoute {
        body: &[HttpKey::required("keys")],
        ..http_route("POST", "/get_all", "get_all")
    },
    http_route("GET", "/keys", "keys"),
    http_route("GET", "/", "status"),
    HttpRoute {
        method: "PUT",
        ..PUT_ROUTE
    },
    HttpRoute {
        path: "/read",
        ..GET_ROUTE
    },
    http_route("GET", "/get/{key}", "get"),
    http_route("GET", "/read/{key}", "get"),
    http_route("GET", "/status", "status"),
    http_route("GET", "/metrics", "status"),
    HttpRoute {
        performer: HttpTarget::Client {
            role: "node",
            key: "sender",
        },
        body: &[
            HttpKey::required("key"),
            HttpKey::required("value"),
            HttpKey::required("vector"),
        ],
        ..http_route("POST", "/replicate", "replicate")
    },
];

const SESSIONS_SOURCE: &str = "Terry et al. 1994, §2";

static RULES: [Rule; 7] = [
    Rule::safety(
        "causal-order",
        "A node applies each write once, and only after its dependencies: everything its origin \
         had applied and its client had written or read. It never accepts a client's abandoned \
         write once it has a later one. Each write has its own id, and the key and value of its \
         request.",
        "Ahamad et al. 1995, §2; Lloyd et al. 2011, §3.1",
    ),
    Rule::safety(
        "read-your-writes",
        "After writing a key, a client sees that write or a superseding one, whichever node it \
         reads from.",
        SESSIONS_SOURCE,
    ),
    Rule::safety(
        "monotonic-reads",
        "Once a client has seen a write, its later reads from any node return that write or one \
         that supersedes it.",
        SESSIONS_SOURCE,
    ),
    Rule::safety(
        "fitting-reads",
        "A read returns only values that were written. If a client has seen a write, earlier or in \
         the same request, it never reads a value older than that write's dependencies.",
        "Lloyd et al. 2011, §5",
    ),
    Rule::safety(
        "equal-clocks-equal-stores",
        "Nodes with the same clock have the same value for every key, regardless of the order in \
         which the writes arrived.",
        "Lloyd et al. 2011, §3.2",
    ),
    Rule::liveness(
        "convergence",
        "Once all faults are over and the system is idle, all nodes have the same clock and the \
         same values.",
        "Demers et al. 1987, §1",
    ),
    Rule::liveness(
        "stuck",
        "Once all faults are over and the system is idle, no write is held back and no request is \
         pending.",
        "Ahamad et al. 1995, §3.3",
    ),
];

static SWITCHES: [Switch; 5] = [
    Switch::safety(
        "no-buffer",
        "causal-order",
        "A node applies writes from its peers immediately, ignoring their dependencies.",
        "broken-no-buffer",
    ),
    Switch::safety(
        "no-client-context",
        "read-your-writes",
        "Requests do not carry the client's dependencies, so a node that is behind replies with \
         stale data.",
        "broken-no-context",
    ),
    Switch::safety(
        "origin-tiebreak",
        "equal-clocks-equal-stores",
        "A node always stores its own writes, and ranks its peers' writes by origin alone, \
         ignoring their vectors. A write can then lose to the one it replaced.",
        "broken-tiebreak",
    ),
    Switch::safety(
        "one-by-one",
        "fitting-reads",
        "A client reads multiple keys one at a time instead of in a single request.",
        "broken-one-by-one",
    ),
    Switch::liveness(
        "no-anti-entropy",
        "convergence",
        "Nodes never compare clocks, so a write lost during replication is never resent.",
        "broken-no-anti-entropy",
    ),
];

static TIMERS: [TimerSpec; 5] = [
    TimerSpec::new(
        "anti-entropy",
        "The node compares clocks with a peer, and they exchange any missing writes. This way, \
         even lost writes eventually arrive.",
        "Demers et al. 1987, §1.3",
    )
    .not_timeout(),
    TimerSpec::new(
        "check",
        "The node checks whether any of the writes it is holding back can now be applied.",
        "Lloyd et al. 2011, COPS",
    )
    .shown_as("buffer check")
    .not_timeout(),
    TimerSpec::new(
        "wait",
        "A request's dependencies did not arrive in time. The node rejects the request and \
         reports which writes are missing.",
        SESSIONS_SOURCE,
    )
    .shown_as("dependency wait"),
    TimerSpec::new(
        "resend",
        "No reply has arrived. The client retries with the same request number, so a write is \
         never applied twice.",
        "at most once, using request numbers",
    ),
    TimerSpec::new(
        "give-up",
        "No reply arrived in time, so the client gives up.",
        "the answer_ms setting",
    ),
];

pub(super) static SPEC: LabSpec = LabSpec {
    id: "causal-kv",
    title: "Causal key-value store",
    says: "Every node serves reads and writes locally, and clients move between nodes. Vector \
           clocks ensure that no effect is visible before its cause.",
    setup: &SETUP,
    operations: &OPERATIONS,
    rules: &RULES,
    switches: &SWITCHES,
    scenarios: SCENARIOS,
    timers: &TIMERS,
    http: &HTTP,
    own_clock: Some("clock"),
    buffers_on_disk: false,
    exercises: ExerciseSettings {
        size: &[("nodes", [2, 3, 3]), ("clients", [1, 1, 2])],
        operations: &["put", "get"],
        ..ExerciseSettings::DEFAULT
    },
    sorts: &["request", "answer", "replication", "anti-entropy"],
    diagram: DiagramStyle {
        compress_time: true,
        ..DiagramStyle::PLAIN
    },
    former: lightcone_lab_common::migrations::FORMER_NAMES,
    screen: crate::scenarios::SCREEN,
    ..LabSpec::EMPTY
};
