//! The lab's tables: settings, operations, rules and switches.

pub(crate) mod script;
pub(crate) mod situations;

use crate::presentation::meter::SERIES;
use crate::protocol::SERVERS_MAX;
use crate::scenarios::SCENARIOS;
use lightcone_spec::{
    DiagramStyle, ExerciseKind, ExerciseSettings, HttpKey, HttpRoute, HttpTarget, LabExercise,
    LabSpec, Meaning, NodeSelection, Operation, Param, ParamType, Phases, Rule, Switch, TimerSpec,
    WorkloadPreset, WorkloadSettings, WorkloadSpec,
};

/// Clients are named by letter.
const CLIENTS_MAX: u64 = 26;
/// Maximum period of routine traffic. It must be below 3 s, the time without progress after which
/// liveness is checked.
const PERIOD_US_MAX: u64 = 1_000_000;
/// Maximum election timeout. Two in a row must fit into the 3 s before liveness is checked.
const ELECTION_US_MAX: u64 = 1_400_000;
/// Maximum length of a lease or of a job's hold phase.
const DURATION_US_MAX: u64 = 60_000_000;
/// Maximum wait before a deadlock is assumed. It must be below the 3 s before liveness is checked.
const WAIT_US_MAX: u64 = 2_000_000;
/// Maximum length of a lock name, which is shown as a row heading.
const NAME_BYTES_MAX: usize = 100;

const fn millis_param(
    name: &'static str,
    max_us: u64,
    default: &'static str,
    description: &'static str,
) -> Param {
    Param::millis(name, 1_000..=max_us, default, description)
}

pub(super) static SETTINGS: [Param; 22] = [
    Param::int("servers", 1..=SERVERS_MAX as u64, "5", "Number of servers.")
        .meaning(Meaning::Size)
        .searched(&["2", "3", "3", "3", "4"]),
    Param::int("clients", 1..=CLIENTS_MAX, "3", "Number of clients.")
        .meaning(Meaning::Size)
        .searched(&["1", "2", "4"]),
    millis_param(
        "heartbeat_ms",
        PERIOD_US_MAX,
        "50",
        "Interval between the leader's heartbeats (§5.2).",
    ),
    Param::new(
        "election_ms",
        ParamType::MillisRange {
            min_us: 2_000,
            max_us: ELECTION_US_MAX,
        },
        "[150, 300]",
        "Each election timeout is picked at random from this range (§5.2).",
    )
    .meaning(Meaning::ElectionTimeout),
    Param::new(
        "prevote",
        ParamType::Bool,
        "true",
        "Check for support before starting a new term (thesis 9.6).",
    )
    .textbook("false"),
    Param::new(
        "check_quorum",
        ParamType::Bool,
        "true",
        "A leader steps down unless a majority replies. A server that recently heard from a \
         leader refuses to vote (thesis 6.2, 4.2.3).",
    )
    .textbook("false"),
    Param::new(
        "stay_candidate",
        ParamType::Bool,
        "false",
        "A candidate that a majority refuses stays a candidate, as in the paper (§5.2). Otherwise \
         it becomes a follower at once.",
    )
    .textbook("true"),
    Param::new(
        "noop",
        ParamType::Bool,
        "true",
        "A leader starts its term with a no-op entry (§8). After a membership change, it does so \
         regardless of this setting.",
    ),
    Param::int(
        "max_append_entries",
        0..=1_000,
        "0",
        "Maximum entries per append. With 0, only a repeated append is limited, to 64.",
    )
    // With fewer, a removed server can depose every leader before the removal is replicated,
    // unless CheckQuorum prevents it (thesis 4.2.3).
    .searched(&["8"]),
    Param::int(
        "snapshot_every",
        0..=100_000,
        "0",
        "Applied entries between snapshots (§7); 0 means no snapshots.",
    )
    .searched(&["2", "5"]),
    millis_param(
        "lease_ms",
        DURATION_US_MAX,
        "2000",
        "A client loses its locks if the leader does not hear from it for this long.",
    )
    .stated()
    .searched(&["400", "700", "1000"]),
    Param::new(
        "deadlock",
        ParamType::Choice(&["detect", "wait-die", "wound-wait", "timeout"]),
        "\"detect\"",
        "How to handle deadlocks: cycle detection, wait-die, wound-wait or a timeout. A \
         transaction that restarts after an abort is the youngest, so it may be aborted \
         repeatedly.",
    ),
    Param::new(
        "timestamps",
        ParamType::Json,
        "{}",
        "Fixed ages for the clients' transactions, such as {\"client_A\": 1, \"client_B\": 2}. \
         Lower is older, even after an abort. Other clients are younger than these.",
    ),
    millis_param(
        "wait_ms",
        WAIT_US_MAX,
        "800",
        "With `timeout`: a transaction is aborted after waiting this long.",
    )
    .searched(&["100", "300"]),
    millis_param(
        "retry_ms",
        PERIOD_US_MAX,
        "200",
        "A client retries after 1 to 1.5 times this interval.",
    )
    .searched(&["80"]),
    Param::new(
        "release",
        ParamType::Choice(&["all", "one"]),
        "\"all\"",
        "A client can acquire a lock it already holds. A release undoes either all of these \
         acquisitions or just one.",
    ),
    Param::new(
        "terms",
        ParamType::Json,
        "{}",
        "Each server's initial currentTerm, such as {\"S1\": 4}. The default is the highest term \
         in any log.",
    )
    .meaning(Meaning::InitialState),
    Param::new(
        "votes",
        ParamType::Json,
        "{}",
        "Each server's initial votedFor, such as {\"S1\": \"S3\"}.",
    )
    .meaning(Meaning::InitialState),
    Param::new(
        "commits",
        ParamType::Json,
        "{}",
        "Each server's initial commitIndex, such as {\"S1\": 2}. A majority must have every \
         committed entry. If it got there only in a later term, as in Figure 8, it can still be \
         lost.",
    )
    .meaning(Meaning::InitialState),
    Param::new(
        "logs",
        ParamType::Json,
        "{}",
        "Each server's initial log as a list of terms, such as {\"S1\": [1, 1, 4]}. Use it to \
         recreate examples like Figure 7.",
    )
    .meaning(Meaning::InitialState),
    Param::int(
        "voters",
        0..=SERVERS_MAX as u64,
        "0",
        "At most this many servers, starting with S1, form the initial cluster; 0 means all. The \
         others can be added later.",
    )
    .searched(&["2", "3"]),
    Param::new(
        "membership",
        ParamType::Choice(&["joint", "single"]),
        "\"joint\"",
        "How the voters change: by joint consensus (§6) or a single server at a time \
         (thesis 4.1).",
    ),
];

const RESOURCE: Param = Param::new(
    "resource_id",
    ParamType::Text {
        max_bytes: NAME_BYTES_MAX,
    },
    "\"a\"",
    "The lock's name.",
);

const LOCK_TYPE: Param = Param::new(
    "lock_type",
    ParamType::Choice(&["exclusive", "shared"]),
    "\"exclusive\"",
    "The lock mode.",
);

const VIA: Param = Param::new(
    "via",
    ParamType::NodeOr {
        roles: &["server"],
        words: &["any"],
    },
    "\"any\"",
    "The server to contact first; `any` means the presumed leader.",
);

pub(super) static WORK_ARGS: [Param; 4] = [
    Param::new(
        "resource_ids",
        ParamType::Json,
        "[\"a\", \"b\"]",
        "The locks to acquire, in order.",
    ),
    LOCK_TYPE,
    Param::millis(
        "for_ms",
        1..=DURATION_US_MAX,
        "20",
        "How long to hold the locks.",
    ),
    VIA,
];
static TRANSFER_ARGS: [Param; 1] = [Param::required(
    "to",
    ParamType::Node(&["server"]),
    "The new leader.",
)];

const SERVER: Param = Param::required(
    "server",
    ParamType::NodeOr {
        roles: &["server"],
        words: &["self"],
    },
    "The server to add or remove; `self` means the one that receives the request.",
);
static ADD_SERVER_ARGS: [Param; 2] = [
    SERVER,
    Param::new(
        "as",
        ParamType::Choice(&["voter", "learner"]),
        "\"voter\"",
        "A new voter first catches up as a learner.",
    ),
];
static RECONFIGURE_ARGS: [Param; 1] = [Param::new(
    "voters",
    ParamType::Json,
    "[\"S1\", \"S2\", \"S3\"]",
    "The new set of voters. Unlisted voters are removed; unlisted learners remain.",
)
.meaning(Meaning::ProcessList)];

static OPERATIONS: [Operation; 10] = [
    Operation {
        name: "acquire",
        at: &["client"],
        args: &[RESOURCE, LOCK_TYPE, VIA],
        says: "Acquire a lock. The reply arrives when the lock is granted or the request fails.",
    },
    Operation {
        name: "release",
        at: &["client"],
        args: &[RESOURCE, VIA],
        says: "Release a lock.",
    },
    Operation {
        name: "locks",
        at: &["client"],
        args: &[VIA],
        says: "Read the whole lock table (a linearizable read).",
    },
    Operation {
        name: "work",
        at: &["client"],
        args: &WORK_ARGS,
        says: "Acquire several locks in order, hold them for a while, then release them all.",
    },
    Operation {
        name: "transfer",
        at: &["server"],
        args: &TRANSFER_ARGS,
        says: "Hand leadership over to another server.",
    },
    Operation {
        name: "metrics",
        at: &["server"],
        args: &[],
        says: "Show the server's metrics.",
    },
    Operation {
        name: "add_server",
        at: &["server"],
        args: &ADD_SERVER_ARGS,
        says: "Ask the leader to add a server, promote a learner or demote a voter.",
    },
    Operation {
        name: "remove_server",
        at: &["server"],
        args: &[SERVER],
        says: "Ask the leader to remove a server, which may be the leader itself.",
    },
    Operation {
        name: "reconfigure",
        at: &["server"],
        args: &RECONFIGURE_ARGS,
        says: "Ask the leader to replace the set of voters.",
    },
    Operation {
        name: "noop",
        at: &["server"],
        args: &[],
        says: "Ask a leader to append an empty entry and replicate it.",
    },
];

/// An HTTP request that is handed to a client, which tries the addressed server first.
const fn client_route(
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
        at: &["server"],
        operation,
        asked: Some("via"),
        performer,
        query: &[],
        body: &[],
    }
}

/// An HTTP request that the addressed server handles itself.
const fn server_route(
    method: &'static str,
    path: &'static str,
    operation: &'static str,
) -> HttpRoute {
    HttpRoute {
        asked: None,
        performer: HttpTarget::Asked,
        ..client_route(method, path, operation)
    }
}

static HTTP_ROUTES: [HttpRoute; 8] = [
    HttpRoute {
        body: &[
            HttpKey::required("resource_id"),
            HttpKey::optional("lock_type"),
        ],
        ..client_route("POST", "/acquire", "acquire")
    },
    HttpRoute {
        body: &[HttpKey::required("resource_id")],
        ..client_route("POST", "/release", "release")
    },
    client_route("GET", "/locks", "locks"),
    server_route("GET", "/metrics", "metrics"),
    HttpRoute {
        body: &[HttpKey::required("server"), HttpKey::optional("as")],
        ..server_route("POST", "/members", "add_server")
    },
    server_route("DELETE", "/members/{server}", "remove_server"),
    HttpRoute {
        body: &[HttpKey::required("voters")],
        ..server_route("PUT", "/members", "reconfigure")
    },
    server_route("GET", "/status", "metrics"),
];

static RULES: [Rule; 27] = [
    Rule::safety(
        "election-safety",
        "A term has at most one leader.",
        "Ongaro & Ousterhout 2014, §5.2, Figure 3",
    ),
    Rule::safety(
        "leader-append-only",
        "A leader never overwrites or deletes entries in its log.",
        "§5.3, Figure 3",
    ),
    Rule::safety(
        "log-matching",
        "If two logs have an entry with the same index and term, they are identical up to and \
         including that entry.",
        "§5.3, Figure 3",
    ),
    Rule::safety(
        "leader-completeness",
        "Every later leader has all committed entries and never removes one from any log.",
        "§5.4, Figure 3",
    ),
    Rule::safety(
        "state-machine-safety",
        "No two servers apply different entries at the same index.",
        "§5.4.3, Figure 3",
    ),
    Rule::safety(
        "one-vote",
        "A server votes for at most one candidate per term, even across restarts.",
        "§5.2",
    ),
    Rule::safety(
        "term-monotonic",
        "A server's term never decreases, even across restarts.",
        "§5.1",
    ),
    Rule::safety(
        "commit-current-term",
        "Only entries from the leader's current term are committed by counting replicas.",
        "§5.4.2, Figure 8",
    ),
    Rule::safety(
        "commit-monotonic",
        "Between restarts, a server's commit index never decreases and it applies entries in \
         order.",
        "Figure 2",
    ),
    Rule::safety(
        "lock-exclusion",
        "An exclusive lock has only one holder, and tokens increase with every grant.",
        "mutual exclusion",
    ),
    Rule::safety(
        "exactly-once",
        "A command changes the state only once, even if it is resent.",
        "§8, thesis 6.3",
    ),
    Rule::safety(
        "read-linearizable",
        "A read of the lock table reflects every entry committed before the read began.",
        "§8, thesis 6.4",
    ),
    Rule::liveness(
        "no-deadlock",
        "Every deadlock is eventually resolved.",
        "wait-for graph over holders and queue order",
    ),
    Rule::safety(
        "no-needless-abort",
        "A transaction is aborted only if it is the youngest in a cycle or, under the other \
         policies, conflicts with an older one.",
        "wait-for graph over holders and queue order",
    ),
    Rule::safety(
        "grants-survive",
        "Once a client is told it has a lock, it loses it only through a release, an abort or \
         lease expiry.",
        "durability of acknowledged requests",
    ),
    Rule::safety(
        "belief",
        "Two clients never believe they hold conflicting locks at the same time, unless one is \
         paused or has not yet learned that it was aborted.",
        "leases: Gray & Cheriton 1989",
    ),
    Rule::liveness(
        "news",
        "Eventually, every client agrees with the lock table about which locks it holds.",
        "every reply lists the locks held",
    ),
    Rule::liveness(
        "no-orphan-lock",
        "Eventually, no client holds a lock that it was never told about.",
        "§8, thesis 6.3",
    ),
    Rule::liveness(
        "stuck",
        "Eventually there is a leader, all members have applied the same entries, and no client \
         waits needlessly.",
        lightcone_lab_common::labels::LIVENESS_SOURCE,
    ),
    Rule::safety(
        "majorities-overlap",
        "Every quorum of a configuration shares a server with every quorum of the next one.",
        "§6, Figure 10",
    ),
    Rule::safety(
        "one-change",
        "A leader appends a configuration only after the previous one is committed.",
        "thesis 4.1",
    ),
    Rule::safety(
        "change-current-term",
        "A leader appends a configuration only after it has committed an entry from its own term.",
        "Ongaro's 2015 correction to thesis 4.1",
    ),
    Rule::safety(
        "voter-caught-up",
        "A new server becomes a voter only after it has caught up to the entry that added it as a \
         learner.",
        "thesis 4.2.1",
    ),
    Rule::safety(
        "commit-quorum",
        "Committing a configuration entry or any later entry requires a majority of that \
         configuration's voters. Joint consensus also requires a majority of the old voters.",
        "§6, thesis 4.2.2",
    ),
    Rule::safety(
        "change-committed",
        "A membership change is reported as done only if the requested configuration is committed.",
        "thesis 4.1",
    ),
    Rule::safety(
        "reply-linearizable",
        "Every reply to a client agrees with a single lock table that executes the committed \
         commands in order.",
        "§8, thesis 6.3",
    ),
    Rule::safety(
        "timely-expiry",
        "A stable leader ends a session soon after its lease expires. Under the timeout policy, it \
         also aborts a transaction soon after its wait times out.",
        "leases: Gray & Cheriton 1989",
    ),
];

static SWITCHES: [Switch; 21] = [
    Switch::safety(
        "vote-not-persisted",
        "one-vote",
        "Votes are not saved to disk, so a server can vote again after a restart.",
        "broken-vote",
    ),
    Switch::safety(
        "term-not-persisted",
        "term-monotonic",
        "The term is not saved to disk, so a server forgets it when it restarts.",
        "broken-term",
    ),
    Switch::safety(
        "commit-previous-term",
        "commit-current-term",
        "Entries from earlier terms count as committed once a majority has them (Figure 8).",
        "broken-figure-8",
    ),
    Switch::safety(
        "no-election-restriction",
        "leader-completeness",
        "Servers vote for candidates whose logs are out of date.",
        "broken-restriction",
    ),
    Switch::safety(
        "no-log-check",
        "log-matching",
        "Followers do not check the term of the preceding entry.",
        "broken-log-check",
    ),
    Switch::safety(
        "truncate-on-stale-append",
        "leader-completeness",
        "A follower deletes everything after the entries in an append, even if the append is \
         stale.",
        "broken-truncate",
    ),
    Switch::safety(
        "commit-min-last-index",
        "state-machine-safety",
        "When advancing its commit index, a follower assumes that its whole log matches the \
         leader's.",
        "broken-commit-min",
    ),
    Switch::safety(
        "stale-reads",
        "read-linearizable",
        "A leader answers reads without confirming that it is still the leader.",
        "broken-reads",
    ),
    Switch::safety(
        "no-dedupe",
        "exactly-once",
        "A duplicate command is executed again.",
        "broken-dedupe",
    ),
    Switch::safety(
        "victim-outside-cycle",
        "no-needless-abort",
        "The youngest transaction overall is aborted, even if it is not in the cycle.",
        "broken-victim",
    ),
    Switch::safety(
        "no-local-expiry",
        "belief",
        "A client keeps using its locks until a server tells it that its lease has expired.",
        "broken-belief",
    ),
    Switch::liveness(
        "told-once",
        "news",
        "An abort is reported in a single message, and replies do not list the locks held.",
        "broken-news",
    ),
    Switch::liveness(
        "holders-only-graph",
        "no-deadlock",
        "The wait-for graph ignores clients that are ahead in the queue.",
        "broken-graph",
    ),
    Switch::safety(
        "no-joint-consensus",
        "majorities-overlap",
        "The leader switches directly to the new voters, no matter how many change (Figure 10).",
        "broken-joint",
    ),
    Switch::safety(
        "overlapping-changes",
        "one-change",
        "The leader appends a configuration before the previous one is committed.",
        "broken-overlap",
    ),
    Switch::safety(
        "change-before-commit",
        "change-current-term",
        "A new leader changes the configuration before it has committed an entry from its own \
         term.",
        "broken-early-change",
    ),
    Switch::safety(
        "no-catch-up",
        "voter-caught-up",
        "A new server becomes a voter at once, without catching up as a learner.",
        "broken-catch-up",
    ),
    Switch::safety(
        "removed-leader-counts",
        "commit-quorum",
        "A leader that is removing itself still counts itself as a voter when it commits entries.",
        "broken-self-count",
    ),
    Switch::liveness(
        "retire-before-commit",
        "stuck",
        "A server no longer starts elections once its removal is in its log, even if that entry \
         is not committed.",
        "broken-retire",
    ),
    Switch::liveness(
        "learners-never-vote",
        "stuck",
        "A server ignores vote requests unless its own log says that it is a voter.",
        "broken-learner-vote",
    ),
    Switch::safety(
        "term-confusion",
        "read-linearizable",
        "A leader counts a reply to an append that it sent in an earlier term.",
        "broken-term-confusion",
    ),
];

/// Explanations of each timeout.
static TIMERS: [TimerSpec; 9] = [
    TimerSpec::new(
        "election",
        "The server has neither heard from a leader nor won an election within the election \
         timeout. It starts an election, or first checks whether it could win. Timeouts are \
         random, so two servers rarely start an election together.",
        "§5.2",
    ),
    TimerSpec::new(
        "heartbeat",
        "The leader contacts every follower at least this often, even with no new entries. \
         Otherwise their election timers would expire.",
        "§5.2",
    )
    .not_timeout(),
    TimerSpec::new(
        "quorum",
        "The leader counts the servers that replied within an election timeout. Without a \
         majority it steps down, because the others may have elected a new leader.",
        "Ongaro 2014, §6.2",
    )
    .shown_as("quorum check"),
    TimerSpec::new(
        "transfer",
        "The target of the transfer was not elected within an election timeout, so the leader \
         cancels the transfer.",
        "Ongaro 2014, §3.10",
    )
    .shown_as("leadership transfer"),
    TimerSpec::new(
        "retry",
        "No reply has arrived. The client cannot tell whether the request or the reply was lost. \
         It retries with the same serial number, so the servers execute the command only once.",
        "§8",
    ),
    TimerSpec::new(
        "keepalive",
        "The client renews its lease well before it expires.",
        "Gray & Cheriton 1989, leases",
    )
    .shown_as("lease renewal")
    .not_timeout(),
    TimerSpec::new(
        "lease",
        "According to the client's own clock, its lease may have expired. It must stop using its \
         locks.",
        "Gray & Cheriton 1989, leases",
    ),
    TimerSpec::new(
        "hold",
        "The client has finished the work that required the locks.",
        "the for_ms argument of work",
    )
    .shown_as("lock release")
    .not_timeout(),
    TimerSpec::new(
        "catchup",
        "A learner has not caught up within ten election timeouts, so the leader cancels the \
         change.",
        "Ongaro 2014, §4.2.1",
    )
    .shown_as("catch-up"),
];

const LOAD: WorkloadPreset = WorkloadPreset {
    name: "One lock",
    says: "All clients compete for one lock, hold it briefly and release it.",
    sets: None,
    groups: &[WorkloadSpec {
        operation: "work",
        at: NodeSelection::All,
        count: 20,
        every_us: 100_000,
        args: &[("resource_ids", r#"["a"]"#)],
    }],
};

pub(super) static SPEC: LabSpec = LabSpec {
    id: "raft-lock",
    title: "Raft lock manager",
    says: "Servers use Raft to agree on a log, which determines who holds each lock.",
    setup: &SETTINGS,
    operations: &OPERATIONS,
    rules: &RULES,
    switches: &SWITCHES,
    scenarios: SCENARIOS,
    timers: &TIMERS,
    loads: WorkloadSettings {
        named: &[LOAD],
        ..WorkloadSettings::NONE
    },
    http: &HTTP_ROUTES,
    buffers_on_disk: false,
    phases: Some(Phases {
        word: "term",
        leads: "leader",
        stands: &["precandidate", "candidate"],
        follows: &["follower", "learner", "non-voter"],
    }),
    series: &SERIES,
    exercises: ExerciseSettings {
        own: &[LabExercise {
            kind: ExerciseKind::States,
            rules: "Raft servers start as followers in term 0. When a server's election timer \
                    expires, it becomes a candidate in the next term. A candidate with a majority \
                    of the votes, including its own, becomes leader. A server that sees a later \
                    term becomes a follower in that term. A candidate also becomes a follower if \
                    it hears from a leader in its own term or, as in etcd, if a majority rejects \
                    it.",
            needs: &[
                ("prevote", "false"),
                ("check_quorum", "false"),
                ("stay_candidate", "false"),
                ("voters", "0"),
                ("terms", "{}"),
                ("logs", "{}"),
            ],
            setup: &[],
            turns: &[],
        }],
        size: &[("servers", [3, 3, 5]), ("clients", [1, 2, 1])],
        operations: &["acquire", "release"],
        ..ExerciseSettings::DEFAULT
    },
    sorts: &[
        "vote request",
        "vote",
        "heartbeat",
        "append",
        "append reply",
        "client",
        "keep alive",
    ],
    diagram: DiagramStyle {
        span_us: 450_000,
        compress_time: true,
        routine: &["heartbeat", "keep alive"],
        routine_replies: &["append reply"],
        routine_timers: &["heartbeat", "quorum", "keepalive"],
        ..DiagramStyle::PLAIN
    },
    former: lightcone_lab_common::migrations::FORMER_NAMES,
    screen: crate::scenarios::SCREEN,
    ..LabSpec::EMPTY
};
