//! The lab's tables: settings, operations, rules and switches.

use super::Timer;
use super::scenarios::SCENARIOS;
use super::setup::{PERIOD_US_MAX, TEXT_BYTES_MAX};
use lightcone_tables::{
    DiagramStyle, Group, LabSpec, Load, Loads, Operation, Param, Phases, Rule, Share, Switch, Takes, TimerSpec,
};

/// Five servers tolerate two crashes.
const SERVERS_MAX: u64 = 5;
/// Maximum number of clients, as in the assignment.
const CLIENTS_MAX: u64 = 12;
/// Maximum session timeout, work time and lock timeout.
const PATIENCE_US_MAX: u64 = 60_000_000;
/// Maximum length of a path, which is shown as a row heading.
const PATH_BYTES_MAX: usize = 100;

const fn millis(name: &'static str, least_us: u64, max_us: u64, default: &'static str, says: &'static str) -> Param {
    Param::millis(name, least_us..=max_us, default, says)
}

pub(super) static SETUP: [Param; 11] = [
    Param::int("servers", 1..=SERVERS_MAX, "3", "Number of servers: 1, 3 or 5."),
    Param::int("clients", 1..=CLIENTS_MAX, "3", "Number of clients."),
    millis(
        "session_ms",
        30_000,
        PATIENCE_US_MAX,
        "2000",
        "A client that is silent for this long loses its session and its ephemeral nodes. The servers grant 2 to 20 ticks.",
    ),
    Param::new(
        "watch",
        Takes::Choice(&["predecessor", "all"]),
        "\"predecessor\"",
        "Who waits watches the node before its own, or all of them: then every change wakes everybody (the herd effect).",
    ),
    Param::new(
        "file",
        Takes::Json,
        "{\"counter\":0,\"lines\":[]}",
        "What the file begins with: fresh, or kept from an earlier run.",
    ),
    Param::new(
        "local_expiry",
        Takes::Bool,
        "false",
        "A client gives up its session by its own clock too; the common ones wait until a server says so.",
    ),
    millis(
        "tick_ms",
        1_000,
        PERIOD_US_MAX,
        "100",
        "The servers' tick: a leader's ping, and a follower's patience is 4 to 6.",
    ),
    millis("retry_ms", 1_000, PERIOD_US_MAX, "150", "A client asks again after so long, or up to half as long again."),
    millis("work_ms", 1, PATIENCE_US_MAX, "20", "For how long a client works between reading and writing."),
    Param::int("snapshot_every", 0..=100_000, "50", "Take a snapshot after so many transactions; 0 is never."),
    Param::int(
        "first_sequence",
        0..=4_000_000_000,
        "0",
        "The number of a lock's first node: for locks that have been in use for long.",
    ),
];

const PATH: Param = Param::new("path", Takes::Text { max_bytes: PATH_BYTES_MAX }, "\"/lock\"", "The lock's path.");
const NODE: Param = Param::new("path", Takes::Text { max_bytes: PATH_BYTES_MAX }, "\"/node\"", "The node's path.");
const UNDER: Param = Param::new(
    "path",
    Takes::Text { max_bytes: PATH_BYTES_MAX },
    "\"\"",
    "Under which lock; empty: one that the client has, or /lock.",
);
const DATA: Param = Param::new("data", Takes::Text { max_bytes: TEXT_BYTES_MAX }, "\"\"", "The node's data.");
const VERSION: Param =
    Param::new("version", Takes::Text { max_bytes: 12 }, "\"any\"", "Only if the node has this version; or any.");
const TEXT: Param = Param::new("text", Takes::Text { max_bytes: TEXT_BYTES_MAX }, "\"a line\"", "The line.");
const WATCH: Param = Param::new("watch", Takes::Bool, "false", "Be told of the next change.");

pub(super) static LOCK: [Param; 4] = [
    PATH,
    Param::new("mode", Takes::Choice(&["exclusive", "shared"]), "\"exclusive\"", "How."),
    Param::millis("timeout_ms", 0..=PATIENCE_US_MAX, "0", "Wait no longer than this; 0 is for ever."),
    Param::new("blocking", Takes::Bool, "true", "Wait at all."),
];
static ONE_PATH: [Param; 1] = [PATH];
pub(super) static INCREMENT: [Param; 2] = [Param::int("times", 1..=1_000, "1", "How often."), UNDER];
static APPEND: [Param; 2] = [TEXT, UNDER];
static READ: [Param; 1] = [UNDER];
static CREATE: [Param; 4] = [
    NODE,
    DATA,
    Param::new("ephemeral", Takes::Bool, "false", "It ends with the session."),
    Param::new("sequential", Takes::Bool, "false", "Its name gets a number."),
];
static SET: [Param; 3] = [NODE, DATA, VERSION];
static GET: [Param; 1] = [NODE];
static LOOK: [Param; 2] = [NODE, WATCH];
static DELETE: [Param; 2] = [NODE, VERSION];

const fn client(name: &'static str, args: &'static [Param], says: &'static str) -> Operation {
    Operation { name, at: &["client"], args, says }
}

static OPERATIONS: [Operation; 15] = [
    client("lock", &LOCK, "Get a lock and keep it; answered when it is granted, or when it will not be."),
    client("cancel", &ONE_PATH, "Wait for a lock no longer."),
    client("unlock", &ONE_PATH, "Give a lock back."),
    client("increment", &INCREMENT, "Lock, read the counter, work, write one more, unlock; so many times."),
    client("append", &APPEND, "Put a line at the end of the file, under a lock."),
    client("read", &READ, "See the file, under a lock that is shared."),
    client("write", &APPEND, "Put a line in the place of the whole text, under a lock."),
    client("create", &CREATE, "Create a node."),
    client("set", &SET, "Change a node's data."),
    client("get", &GET, "See a node's data."),
    client("ls", &LOOK, "List a node's children."),
    client("stat", &LOOK, "See whether a node is there."),
    client("delete", &DELETE, "Delete a node."),
    client("sync", &[], "See everything that was agreed on before this."),
    client("close", &[], "End the session. Waiting requests fail; a later request opens a new session."),
];

static RULES: [Rule; 9] = [
    Rule::safety(
        "mutual-exclusion",
        "A lock is granted only when every node before it that is in the way has ended: by release, with its session, or \
         because somebody has deleted it by hand.",
        "ZooKeeper recipes, Locks and Shared Locks",
    ),
    Rule::safety("fifo-grants", "Exclusive grants of a lock rise in token.", "ZooKeeper recipes, Locks"),
    Rule::safety(
        "no-stale-access",
        "The file accepts no access under a token that is lower than one that it has seen.",
        "fencing tokens, Kleppmann 2016",
    ),
    Rule::safety(
        "no-lost-increment",
        "The counter is what it began with and one more for each increment that was accepted.",
        "lost update",
    ),
    Rule::safety(
        "committed-agree",
        "All servers apply the same transactions in the same order.",
        "Zab §2.3, total order",
    ),
    Rule::safety(
        "acknowledged-survives",
        "A transaction that a client was told of is in every later history.",
        "Zab §2.3, integrity and agreement; durability",
    ),
    Rule::safety(
        "no-orphan-lock",
        "No client keeps a lock that it was never told about, or gets one that it requested before it was closed.",
        "ZooKeeper recipes, recoverable errors and the guid",
    ),
    Rule::liveness(
        "news",
        "In the end what a client believes about its session and its locks is what the servers say.",
        "learning of one's own end",
    ),
    Rule::liveness(
        "stuck",
        "In the end there is a leader, all servers have applied the same, and nobody waits without a reason.",
        "liveness after faults have ended",
    ),
];

static SWITCHES: [Switch; 11] = [
    Switch::safety(
        "no-fencing",
        "no-stale-access",
        "The file takes every access, whatever its token.",
        "broken-fencing",
    ),
    Switch::safety(
        "fence-writes-only",
        "no-lost-increment",
        "Reads carry no token: an old holder's write slips in between a new holder's read and its write.",
        "broken-fence-writes",
    ),
    Switch::safety(
        "commit-without-quorum",
        "acknowledged-survives",
        "A leader commits what it alone has on disk.",
        "broken-quorum",
    ),
    Switch::safety(
        "sort-by-name",
        "mutual-exclusion",
        "The queue is sorted by whole names, and the names begin with guids.",
        "broken-sort",
    ),
    Switch::safety(
        "sequence-wraps",
        "fifo-grants",
        "The number of sequential nodes is a signed one of 32 bits, as in ZooKeeper: after 2147483647 comes −2147483648.",
        "broken-wrap",
    ),
    Switch::liveness(
        "persistent-nodes",
        "stuck",
        "A lock's node does not end with its session: a dead client holds for ever.",
        "broken-persistent",
    ),
    Switch::liveness(
        "check-then-watch",
        "stuck",
        "Who waits does not look whether the node that it has just begun to watch is still there.",
        "broken-check",
    ),
    Switch::liveness(
        "no-guid",
        "stuck",
        "After a lost connection a client does not know its own node and creates another: the first one is nobody's.",
        "broken-guid",
    ),
    Switch::liveness(
        "watches-forgotten",
        "stuck",
        "After a reconnect nobody sets the watches again.",
        "broken-watches",
    ),
    Switch::liveness(
        "deaf-to-expiry",
        "news",
        "A client that learns that its session is over opens a new one in silence and goes on with its locks.",
        "broken-deaf",
    ),
    Switch::safety(
        "close-keeps-waiting",
        "no-orphan-lock",
        "Closing a client does not end its waiting requests: they queue again in a new session.",
        "broken-close",
    ),
];

static COUNTING: [Group; 1] =
    [Group { operation: "increment", at: Share::All, count: 60, every_us: 40_000, args: &[("times", "1")] }];
static LOCKING: [Group; 2] = [
    Group { operation: "append", at: Share::All, count: 20, every_us: 60_000, args: &[] },
    Group { operation: "read", at: Share::All, count: 60, every_us: 20_000, args: &[] },
];

static LOADS: [Load; 3] = [
    Load {
        name: "One counter",
        says: "Everybody counts: one lock, and all wait for it in turn.",
        sets: None,
        groups: &COUNTING,
    },
    Load {
        name: "Herd",
        says: "The same with everybody watching the whole queue: each change wakes all.",
        sets: Some(("watch", "\"all\"")),
        groups: &COUNTING,
    },
    Load {
        name: "Readers and writers",
        says: "Three reads for each line that is written.",
        sets: None,
        groups: &LOCKING,
    },
];

impl Timer {
    /// The timer's name in `TIMERS`.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Timer::Election => "election",
            Timer::Decide => "decide",
            Timer::Patience => "patience",
            Timer::Tick => "tick",
            Timer::Expiry => "expiry",
            Timer::Retry => "retry",
            Timer::Ping => "ping",
            Timer::Silence => "silence",
            Timer::Session => "session",
            Timer::Timeout => "timeout",
            Timer::File => "file",
            Timer::Work => "work",
        }
    }
}

/// Explanations of each timeout.
static TIMERS: [TimerSpec; 12] = [
    TimerSpec::new(
        "election",
        "The server still looks for a leader, and says its vote again: not everybody may have heard it.",
        "ZooKeeper, FastLeaderElection",
    ),
    TimerSpec::new(
        "decide",
        "A majority votes like this server, and no better vote has come in the meantime. So the election is decided.",
        "ZooKeeper, FastLeaderElection",
    ),
    TimerSpec::new(
        "patience",
        "A follower has heard nothing of its leader for too long, or too few follow who was elected. So the server \
         looks for a leader again.",
        "Zab §4",
    ),
    TimerSpec::new(
        "tick",
        "What is done at every tick: a leader pings its followers, and steps down where no majority answers; a follower \
         says what it has, and whose sessions live.",
        "ZooKeeper, tickTime",
    ),
    TimerSpec::new(
        "expiry",
        "The leader looks whose session is over because nothing was heard of its client. It ends sessions by \
         transactions, so that all servers agree on the moment.",
        "ZooKeeper, sessions",
    ),
    TimerSpec::new(
        "retry",
        "No answer has come. The client asks again, or tries the next server.",
        "ZooKeeper, sessions",
    ),
    TimerSpec::new(
        "ping",
        "The client says that it lives. Without that its session would expire, and with it the nodes that are its \
         places in the queues.",
        "ZooKeeper, sessions",
    ),
    TimerSpec::new(
        "silence",
        "The client has heard nothing of its server for too long. It takes the connection for lost and tries another \
         server; its session may still live.",
        "ZooKeeper, sessions",
    ),
    TimerSpec::new(
        "session",
        "By the client's own clock its session must be over. So it lets go of its locks without being told.",
        "the setting local_expiry",
    ),
    TimerSpec::new(
        "timeout",
        "The client has waited for the lock as long as it wanted to. It takes its node back, so that nobody waits behind it.",
        "ZooKeeper recipes, locks",
    ),
    TimerSpec::new(
        "file",
        "The file has not answered. The client cannot know whether its access was done, and asks again under the same number.",
        "at most once, by number",
    ),
    TimerSpec::new(
        "work",
        "The client has worked on what it read and writes now; or it has let others go first for long enough, after a \
         write that was rejected.",
        "the setting work_ms",
    ),
];

pub(super) static SPEC: LabSpec = LabSpec {
    id: "zk-lock",
    title: "ZooKeeper locks",
    says: "Servers agree on a tree of nodes by Zab; clients queue in it for a lock and use a shared file under it.",
    setup: &SETUP,
    operations: &OPERATIONS,
    rules: &RULES,
    switches: &SWITCHES,
    scenarios: &SCENARIOS,
    timers: &TIMERS,
    buffers_on_disk: false,
    moments: &["vote", "broadcast"],
    phases: Some(Phases { word: "epoch", leads: "leading", stands: &["looking"], follows: &["following"] }),
    series: &super::views::charts::SERIES,
    loads: Loads {
        named: &LOADS,
        drawn: &["mode"],
        metrics: &["grants", "waiting_us_mean", "holding_us_mean", "handover_us_mean", "watch_notifications"],
        panel: None,
    },
    exercises: lightcone_tables::Exercises {
        size: &[("servers", [3, 3, 3]), ("clients", [1, 2, 2])],
        operations: &["lock", "unlock"],
        ..lightcone_tables::Exercises::USUAL
    },
    sorts: &["vote", "synchronisation", "broadcast", "to the leader", "client", "file", "server ping", "client ping"],
    diagram: DiagramStyle {
        span_us: 700_000,
        compress_time: true,
        routine: &["server ping", "client ping"],
        routine_timers: &["tick", "ping"],
        ..DiagramStyle::PLAIN
    },
    ..LabSpec::EMPTY
};
