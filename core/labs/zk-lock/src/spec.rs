//! The lab's tables: settings, operations, rules and switches.

pub(crate) mod script;
pub(crate) mod situations;

use crate::presentation::panels::charts::SERIES;
use crate::protocol::setup::{PERIOD_US_MAX, SESSION_RANGE_US, TEXT_BYTES_MAX};
use crate::scenarios::SCENARIOS;
use lightcone_spec::{
    DiagramStyle, ExerciseSettings, LabSpec, Meaning, NodeSelection, Operation, Param, ParamType,
    Phases, Rule, Switch, TimerSpec, WorkloadPreset, WorkloadSettings, WorkloadSpec,
};

/// Five servers tolerate two crashes.
const SERVERS_MAX: u64 = 5;
/// Maximum number of clients, as in the assignment.
const CLIENTS_MAX: u64 = 12;
/// Maximum work time and lock timeout.
const DURATION_US_MAX: u64 = 60_000_000;
/// Maximum length of a path, which is shown as a row heading.
const PATH_BYTES_MAX: usize = 100;

pub(super) static SETTINGS: [Param; 13] = [
    Param::int(
        "servers",
        1..=SERVERS_MAX,
        "3",
        "Number of servers: 1, 3 or 5.",
    )
    .meaning(Meaning::Size)
    .searched(&["1", "5"]),
    Param::int("clients", 1..=CLIENTS_MAX, "3", "Number of clients.")
        .meaning(Meaning::Size)
        .searched(&["1", "2", "2", "4"]),
    Param::millis(
        "session_ms",
        SESSION_RANGE_US.0..=SESSION_RANGE_US.1,
        "2000",
        "A client that is silent for this long loses its session and its ephemeral nodes. The \
         servers limit the timeout to between 2 and 20 ticks.",
    )
    .stated()
    .searched(&["800", "1200", "6000"]),
    Param::new(
        "watch",
        ParamType::Choice(&["predecessor", "all"]),
        "\"predecessor\"",
        "A waiting client watches either its predecessor or the whole queue. With the whole \
         queue, every change wakes every waiter (the herd effect).",
    ),
    Param::new(
        "file",
        ParamType::Json,
        "{\"counter\":0,\"lines\":[]}",
        "The file's initial counter and lines.",
    ),
    Param::new(
        "local_expiry",
        ParamType::Bool,
        "false",
        "A client also expires its session using its own clock. Typical clients wait until a \
         server tells them. A follower's answer renews the session here, even if the leader never \
         hears of it.",
    ),
    Param::millis(
        "tick_ms",
        1_000..=PERIOD_US_MAX,
        "100",
        "The servers' time unit. The leader pings once per tick, and a follower times out after 4 \
         to 6 ticks.",
    ),
    Param::millis(
        "retry_ms",
        1_000..=PERIOD_US_MAX,
        "150",
        "A client retries after 1 to 1.5 times this interval.",
    )
    .searched(&["80", "500"]),
    Param::millis(
        "work_ms",
        1..=DURATION_US_MAX,
        "20",
        "How long a client works between reading and writing.",
    )
    .searched(&["1", "200"]),
    Param::int(
        "snapshot_every",
        0..=100_000,
        "50",
        "Transactions between snapshots; 0 means no snapshots.",
    )
    .searched(&["2", "5"]),
    Param::int(
        "first_sequence",
        0..=4_000_000_000,
        "0",
        "The sequence number of a lock's first node. A high value simulates a heavily used lock.",
    ),
    Param::new(
        "per_client",
        ParamType::Json,
        "{}",
        "Each client's initial server and session timeout, such as {\"c1\": {\"server\": \"zk2\", \
         \"session_ms\": 500}}.",
    ),
    Param::new(
        "reentrant",
        ParamType::Bool,
        "false",
        "As in Curator, a client can acquire a lock it already holds. To downgrade, a writer \
         locks in shared mode, then unlocks.",
    ),
];

const LOCK_PATH: Param = Param::new(
    "path",
    ParamType::Text {
        max_bytes: PATH_BYTES_MAX,
    },
    "\"/lock\"",
    "The lock's path.",
);
const NODE_PATH: Param = Param::new(
    "path",
    ParamType::Text {
        max_bytes: PATH_BYTES_MAX,
    },
    "\"/node\"",
    "The node's path.",
);
const JOB_LOCK_PATH: Param = Param::new(
    "path",
    ParamType::Text {
        max_bytes: PATH_BYTES_MAX,
    },
    "\"\"",
    "The lock to use. Defaults to a lock that the client holds, or /lock if it holds none.",
);
const DATA: Param = Param::new(
    "data",
    ParamType::Text {
        max_bytes: TEXT_BYTES_MAX,
    },
    "\"\"",
    "The node's data.",
);
const VERSION: Param = Param::new(
    "version",
    ParamType::Text { max_bytes: 12 },
    "\"any\"",
    "The node's expected version; `any` skips the check.",
);
const TEXT: Param = Param::new(
    "text",
    ParamType::Text {
        max_bytes: TEXT_BYTES_MAX,
    },
    "\"a line\"",
    "The line to write.",
);
const WATCH: Param = Param::new(
    "watch",
    ParamType::Bool,
    "false",
    "Notify the client of the next change.",
);

pub(super) static LOCK_ARGS: [Param; 4] = [
    LOCK_PATH,
    Param::new(
        "mode",
        ParamType::Choice(&["exclusive", "shared"]),
        "\"exclusive\"",
        "The lock mode.",
    ),
    Param::millis(
        "timeout_ms",
        0..=DURATION_US_MAX,
        "0",
        "Maximum time to wait; 0 means no limit.",
    ),
    Param::new(
        "blocking",
        ParamType::Bool,
        "true",
        "Wait if the lock is taken.",
    ),
];
static UNLOCK_ARGS: [Param; 2] = [
    LOCK_PATH,
    Param::new(
        "shared",
        ParamType::Bool,
        "false",
        "Release the shared lock, even if an exclusive one is also held.",
    ),
];
pub(super) static INCREMENT_ARGS: [Param; 2] = [
    Param::int("times", 1..=1_000, "1", "Number of increments."),
    JOB_LOCK_PATH,
];
static CREATE_ARGS: [Param; 4] = [
    NODE_PATH,
    DATA,
    Param::new(
        "ephemeral",
        ParamType::Bool,
        "false",
        "Delete the node when the session ends.",
    ),
    Param::new(
        "sequential",
        ParamType::Bool,
        "false",
        "Append a sequence number to the name.",
    ),
];

const fn client_operation(
    name: &'static str,
    args: &'static [Param],
    description: &'static str,
) -> Operation {
    Operation {
        name,
        at: &["client"],
        args,
        says: description,
    }
}

static OPERATIONS: [Operation; 15] = [
    client_operation(
        "lock",
        &LOCK_ARGS,
        "Acquire and hold a lock. The reply arrives when the lock is granted or the request fails.",
    ),
    client_operation("cancel", &[LOCK_PATH], "Stop waiting for a lock."),
    client_operation("unlock", &UNLOCK_ARGS, "Release a lock."),
    client_operation(
        "increment",
        &INCREMENT_ARGS,
        "Lock, read the counter, add one, write it back and unlock, one or more times.",
    ),
    client_operation(
        "append",
        &[TEXT, JOB_LOCK_PATH],
        "Append a line to the file while holding a lock.",
    ),
    client_operation(
        "read",
        &[JOB_LOCK_PATH],
        "Read the file while holding a shared lock.",
    ),
    client_operation(
        "write",
        &[TEXT, JOB_LOCK_PATH],
        "Replace the file's text with one line while holding a lock.",
    ),
    client_operation("create", &CREATE_ARGS, "Create a node."),
    client_operation("set", &[NODE_PATH, DATA, VERSION], "Change a node's data."),
    client_operation("get", &[NODE_PATH, WATCH], "Read a node's data."),
    client_operation("ls", &[NODE_PATH, WATCH], "List a node's children."),
    client_operation("stat", &[NODE_PATH, WATCH], "Check whether a node exists."),
    client_operation("delete", &[NODE_PATH, VERSION], "Delete a node."),
    client_operation("sync", &[], "Catch up with everything committed so far."),
    client_operation(
        "close",
        &[],
        "End the session. Pending requests fail; a later request opens a new session.",
    ),
];

static RULES: [Rule; 12] = [
    Rule::safety(
        "mutual-exclusion",
        "A lock is granted only after every conflicting node ahead in the queue is gone: \
         released, removed with its session or deleted manually.",
        "ZooKeeper recipes, Locks and Shared Locks",
    ),
    Rule::safety(
        "fifo-grants",
        "Exclusive locks are granted in token order.",
        "ZooKeeper recipes, Locks",
    ),
    Rule::safety(
        "no-stale-access",
        "The file never accepts a token lower than one it has already seen.",
        "fencing tokens, Kleppmann 2016",
    ),
    Rule::safety(
        "no-lost-increment",
        "The file has each confirmed increment or line exactly once, and an unconfirmed one at \
         most once.",
        "lost update",
    ),
    Rule::safety(
        "committed-agree",
        "All servers apply the same transactions in the same order.",
        "Zab §2.3, total order",
    ),
    Rule::safety(
        "acknowledged-survives",
        "A transaction that a client has seen is part of every later history.",
        "Zab §2.3, integrity and agreement; durability",
    ),
    Rule::safety(
        "no-orphan-lock",
        "No client keeps a lock that it was never told about, or gets one that it requested \
         before it was closed.",
        "ZooKeeper recipes, recoverable errors and the guid",
    ),
    Rule::liveness(
        "news",
        "Eventually, every client agrees with the servers about its session and its locks.",
        "notification of session expiry",
    ),
    Rule::liveness(
        "stuck",
        "Eventually there is a leader, all servers have applied the same transactions, and no \
         client waits needlessly.",
        lightcone_lab_common::labels::LIVENESS_SOURCE,
    ),
    Rule::safety(
        "balanced-unlock",
        "A client releases a reentrant lock only after unlocking it as many times as it has \
         locked it.",
        "Apache Curator, InterProcessMutex",
    ),
    Rule::safety(
        "sequential-consistency",
        "A session's writes are applied at most once, in the order sent. Each reply shows a \
         committed state of the tree, and never an older one than the reply before.",
        "ZooKeeper programmer's guide, Consistency Guarantees",
    ),
    Rule::safety(
        "watches-fire",
        "A watch fires once for the next change, before the client sees the new data. A client \
         may miss only a node that is created and deleted while it is disconnected.",
        "ZooKeeper programmer's guide, Watches",
    ),
];

static SWITCHES: [Switch; 13] = [
    Switch::safety(
        "no-fencing",
        "no-stale-access",
        "The file accepts every access, regardless of its token.",
        "broken-fencing",
    ),
    Switch::safety(
        "fence-writes-only",
        "no-lost-increment",
        "Reads carry no token, so a former holder's write can slip in between the new holder's \
         read and write.",
        "broken-fence-writes",
    ),
    Switch::safety(
        "commit-without-quorum",
        "acknowledged-survives",
        "The leader commits a transaction without waiting for a quorum.",
        "broken-quorum",
    ),
    Switch::safety(
        "sort-by-name",
        "mutual-exclusion",
        "The queue is sorted by node name, which starts with a guid, instead of by sequence \
         number.",
        "broken-sort",
    ),
    Switch::safety(
        "sequence-wraps",
        "fifo-grants",
        "Sequence numbers are signed 32-bit integers, as in ZooKeeper: 2147483647 wraps around to \
         −2147483648.",
        "broken-wrap",
    ),
    Switch::liveness(
        "persistent-nodes",
        "stuck",
        "Lock nodes outlive their sessions, so a crashed client holds its lock forever.",
        "broken-persistent",
    ),
    Switch::liveness(
        "check-then-watch",
        "stuck",
        "After setting a watch, a client does not check whether the node still exists.",
        "broken-check",
    ),
    Switch::liveness(
        "no-guid",
        "stuck",
        "After losing its connection, a client cannot recognise its node. It creates another and \
         orphans the first.",
        "broken-guid",
    ),
    Switch::liveness(
        "watches-forgotten",
        "stuck",
        "Watches are not restored when a client reconnects.",
        "broken-watches",
    ),
    Switch::liveness(
        "deaf-to-expiry",
        "news",
        "When its session expires, a client silently opens a new one and keeps using its locks.",
        "broken-deaf",
    ),
    Switch::safety(
        "close-keeps-waiting",
        "no-orphan-lock",
        "Closing a client does not cancel its pending requests: they are requeued in a new \
         session.",
        "broken-close",
    ),
    Switch::safety(
        "no-hold-count",
        "balanced-unlock",
        "Locks are reentrant but keep no hold count, so the first unlock releases the lock.",
        "broken-hold-count",
    ),
    Switch::safety(
        "downgrade-requeues",
        "mutual-exclusion",
        "Locks are reentrant, but in a downgrade the read node joins the end of the queue, behind \
         waiting writers.",
        "broken-downgrade",
    ),
];

static COUNTER_WORKLOAD: [WorkloadSpec; 1] = [WorkloadSpec {
    operation: "increment",
    at: NodeSelection::All,
    count: 60,
    every_us: 40_000,
    args: &[("times", "1")],
}];
static READ_WRITE_WORKLOAD: [WorkloadSpec; 2] = [
    WorkloadSpec {
        operation: "append",
        at: NodeSelection::All,
        count: 20,
        every_us: 60_000,
        args: &[],
    },
    WorkloadSpec {
        operation: "read",
        at: NodeSelection::All,
        count: 60,
        every_us: 20_000,
        args: &[],
    },
];

static WORKLOAD_PRESETS: [WorkloadPreset; 3] = [
    WorkloadPreset {
        name: "One counter",
        says: "All clients compete for one lock to increment the counter.",
        sets: None,
        groups: &COUNTER_WORKLOAD,
    },
    WorkloadPreset {
        name: "Herd",
        says: "All clients increment the counter and watch the whole queue, so every change wakes \
               them all.",
        sets: Some(("watch", "\"all\"")),
        groups: &COUNTER_WORKLOAD,
    },
    WorkloadPreset {
        name: "Readers and writers",
        says: "Three reads for every write.",
        sets: None,
        groups: &READ_WRITE_WORKLOAD,
    },
];

/// Explanations of each timeout.
static TIMERS: [TimerSpec; 12] = [
    TimerSpec::new(
        "election",
        "The server is still looking for a leader. It resends its vote in case another server \
         missed it.",
        "ZooKeeper, FastLeaderElection",
    ),
    TimerSpec::new(
        "decide",
        "A majority agrees with this server's vote and no better vote has arrived, so the \
         election is decided.",
        "ZooKeeper, FastLeaderElection",
    )
    .shown_as("election result"),
    TimerSpec::new(
        "patience",
        "A follower has not heard from its leader for too long, or a new leader has too few \
         followers. The server starts a new election.",
        "Zab §4",
    )
    .shown_as("leader contact"),
    TimerSpec::new(
        "tick",
        "On every tick, the leader pings its followers and steps down unless a majority replies. \
         Followers report their last transaction and their active sessions.",
        "ZooKeeper, tickTime",
    )
    .shown_as("heartbeat")
    .not_timeout(),
    TimerSpec::new(
        "expiry",
        "The leader checks for sessions whose clients have been silent for too long. It expires \
         each one through a transaction, so all servers agree on when it ended.",
        "ZooKeeper, sessions",
    )
    .shown_as("session check"),
    TimerSpec::new(
        "retry",
        "No reply has arrived. The client retries or moves on to the next server.",
        "ZooKeeper, sessions",
    ),
    TimerSpec::new(
        "ping",
        "The client pings its server to keep its session alive. Otherwise it would lose its \
         ephemeral nodes and its place in every queue.",
        "ZooKeeper, sessions",
    )
    .not_timeout(),
    TimerSpec::new(
        "silence",
        "The client has not heard from its server for too long. It treats the connection as lost \
         and tries another server. Its session may still be valid.",
        "ZooKeeper, sessions",
    )
    .shown_as("connection"),
    TimerSpec::new(
        "session",
        "According to the client's own clock, its session has expired. It gives up its locks \
         without waiting to be told.",
        "the local_expiry setting",
    ),
    TimerSpec::new(
        "timeout",
        "The lock request has timed out. The client deletes its node so that it does not block \
         others.",
        "ZooKeeper recipes, locks",
    )
    .shown_as("lock request"),
    TimerSpec::new(
        "file",
        "The file has not replied. The client cannot tell whether its access succeeded, so it \
         retries with the same request number.",
        "at-most-once requests",
    )
    .shown_as("file access"),
    TimerSpec::new(
        "work",
        "The client has finished its work and now writes the result, or it has finished backing \
         off after a rejected write.",
        "the work_ms setting",
    )
    .not_timeout(),
];

pub(super) static SPEC: LabSpec = LabSpec {
    id: "zk-lock",
    title: "ZooKeeper locks",
    says: "Servers use Zab to replicate a tree of nodes. Clients queue in the tree for a lock \
           that protects a shared file.",
    setup: &SETTINGS,
    operations: &OPERATIONS,
    rules: &RULES,
    switches: &SWITCHES,
    scenarios: SCENARIOS,
    timers: &TIMERS,
    buffers_on_disk: false,
    phases: Some(Phases {
        word: "epoch",
        leads: "leading",
        stands: &["looking"],
        follows: &["following"],
    }),
    series: &SERIES,
    loads: WorkloadSettings {
        named: &WORKLOAD_PRESETS,
        drawn: &["mode"],
        metrics: &[
            "grants",
            "waiting_us_mean",
            "holding_us_mean",
            "handover_us_mean",
            "watch_notifications",
        ],
        panel: None,
    },
    exercises: ExerciseSettings {
        size: &[("servers", [3, 3, 3]), ("clients", [1, 2, 2])],
        operations: &["lock", "unlock"],
        ..ExerciseSettings::DEFAULT
    },
    sorts: &[
        "vote",
        "synchronisation",
        "broadcast",
        "to the leader",
        "client",
        "file",
        "server ping",
        "client ping",
    ],
    diagram: DiagramStyle {
        span_us: 700_000,
        compress_time: true,
        routine: &["server ping", "client ping"],
        routine_timers: &["tick", "ping"],
        ..DiagramStyle::PLAIN
    },
    former: lightcone_lab_common::migrations::FORMER_NAMES,
    screen: crate::scenarios::SCREEN,
    ..LabSpec::EMPTY
};
