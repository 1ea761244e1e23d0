//! The lab's tables: settings, operations, rules and switches.

pub(crate) mod script;
pub(crate) mod situations;

use crate::presentation::panels::charts::SERIES;
use crate::scenarios::SCENARIOS;
use lightcone_spec::{
    DiagramStyle, ExerciseSettings, HttpKey, HttpRoute, HttpTarget, LabSpec, Meaning,
    NodeSelection, Operation, Param, ParamType, Rule, Switch, TimerSpec, WorkloadPreset,
    WorkloadSettings, WorkloadSpec,
};

/// More brokers would be hard to tell apart on the ring.
pub(super) const BROKERS_MAX: u64 = 8;
/// Limit for producers and for consumers, so that all lanes fit on a screen.
const CLIENTS_MAX: u64 = 9;
/// Limit per broker, so that the points of eight brokers do not blur into a line.
const VIRTUAL_NODES_MAX: u64 = 1_024;
/// Periods must be well below the 3 s of quiet after which liveness is checked.
const PERIOD_US_MAX: u64 = 400_000;
/// Several suspicion timeouts in a row must fit into those 3 s.
const SUSPECT_US_MAX: u64 = 500_000;
/// Limit for the visibility timeout and the processing time.
const TIMEOUT_US_MAX: u64 = 60_000_000;
/// Queue names must fit into a row header.
pub(super) const NAME_BYTES_MAX: usize = 100;
/// The drawing tells this many positions apart.
const RING_SIZE_MAX: u64 = 1 << 32;

pub(super) static SETUP: [Param; 20] = [
    Param::int("brokers", 1..=BROKERS_MAX, "3", "Number of brokers.")
        .meaning(Meaning::Size)
        .searched(&["2", "4"]),
    Param::int("producers", 1..=CLIENTS_MAX, "1", "Number of producers.")
        .meaning(Meaning::Size)
        .searched(&["1"]),
    Param::int("consumers", 1..=CLIENTS_MAX, "2", "Number of consumers.")
        .meaning(Meaning::Size)
        .searched(&["1", "3"]),
    Param::int(
        "members",
        0..=BROKERS_MAX,
        "0",
        "Number of brokers initially on the ring; 0 means all.",
    )
    .searched(&["2"]),
    Param::int(
        "virtual_nodes",
        1..=VIRTUAL_NODES_MAX,
        "64",
        "Number of points per broker on the ring.",
    ),
    Param::int(
        "replicas",
        1..=BROKERS_MAX,
        "2",
        "Copies of each message, at most one per broker.",
    )
    .stated()
    .searched(&["1", "3"]),
    Param::new(
        "acks",
        ParamType::Choice(&["all", "leader"]),
        "\"all\"",
        "When the producer gets its reply: once all replicas have the message on disk, or once \
         the owner (leader) has it.",
    ),
    Param::new(
        "storage",
        ParamType::Choice(&["replicated", "shared"]),
        "\"replicated\"",
        "Whether each broker has its own disk or all brokers share one durable store.",
    ),
    Param::millis(
        "visibility_ms",
        1_000..=TIMEOUT_US_MAX,
        "300",
        "How long a delivered message is invisible to others.",
    )
    .stated()
    .searched(&["20", "100", "1000"]),
    Param::int(
        "max_receives",
        0..=1_000,
        "3",
        "Number of deliveries before a message moves to the dead-letter queue; 0 means no limit.",
    )
    .stated()
    .searched(&["0", "1", "2"]),
    Param::millis(
        "process_ms",
        0..=TIMEOUT_US_MAX,
        "40",
        "How long a consumer takes to process a message.",
    )
    .searched(&["0", "200"]),
    Param::new(
        "auto_ack",
        ParamType::Bool,
        "true",
        "Consumers automatically acknowledge processed messages.",
    )
    .meaning(Meaning::Automates {
        operation: "ack",
        label: "Acknowledge automatically",
    }),
    Param::new(
        "late_ack",
        ParamType::Choice(&["accept", "refuse"]),
        "\"accept\"",
        "How to handle an acknowledgement that has the latest receipt but arrives after the \
         visibility timeout. Standard SQS queues accept it; FIFO queues refuse it. It is always \
         refused once the message is a dead letter.",
    ),
    Param::millis(
        "disk_ms",
        1..=PERIOD_US_MAX,
        "5",
        "How long a write to disk takes.",
    )
    .meaning(Meaning::DiskTime)
    .searched(&["1", "40", "200"]),
    Param::millis(
        "heartbeat_ms",
        1_000..=PERIOD_US_MAX,
        "100",
        "Interval between a broker's heartbeats.",
    )
    .searched(&["30"]),
    Param::millis(
        "suspect_ms",
        2_000..=SUSPECT_US_MAX,
        "350",
        "How long a broker can be silent before it is suspected.",
    )
    .searched(&["150"]),
    Param::millis(
        "retry_ms",
        1_000..=PERIOD_US_MAX,
        "150",
        "How long to wait for a reply before retrying. Clients add random jitter of up to 50%.",
    ),
    Param::int(
        "min_replicas",
        0..=BROKERS_MAX,
        "0",
        "Kafka's min.insync.replicas: with fewer unsuspected replicas, new messages are not \
         delivered, and with acks set to “all” they are refused. With 0, only the confirmation \
         waits, for all replicas.",
    )
    .stated()
    .searched(&["1", "2"]),
    Param::int(
        "ring_size",
        0..=RING_SIZE_MAX,
        "0",
        "Number of positions on the ring of an exercise, such as 360; 0 means a full-size ring. \
         With a size, a broker has one point unless it is given several, and a queue named 77 is \
         at position 77.",
    ),
    Param::new(
        "positions",
        ParamType::Json,
        "{}",
        "Positions of brokers and queues, such as {\"b1\": [10, 200], \"b2\": 120, \"orders\": \
         77}. Set the ring size first.",
    ),
];

const QUEUE: Param = Param::new(
    "queue",
    ParamType::Text {
        max_bytes: NAME_BYTES_MAX,
    },
    "\"orders\"",
    "The queue.",
);

const VIA: Param = Param::new(
    "via",
    ParamType::NodeOr {
        roles: &["broker"],
        words: &["any"],
    },
    "\"any\"",
    "The broker to contact first; “any” means the one the client last used.",
);

const DELAY: Param = Param::millis(
    "delay_ms",
    0..=TIMEOUT_US_MAX,
    "0",
    "How long until the message can be delivered.",
);

const MESSAGE_ID: Param = Param::new(
    "message_id",
    ParamType::Text {
        max_bytes: NAME_BYTES_MAX,
    },
    "\"\"",
    "The message id, such as \"p1-3\". Not needed with a receipt.",
);

const RECEIPT: Param = Param::new(
    "receipt",
    ParamType::Json,
    "null",
    "The receipt, such as \"b1-7\". Defaults to this consumer's latest.",
);

pub(super) static PRODUCE: [Param; 5] = [
    QUEUE,
    Param::new(
        "message",
        ParamType::Json,
        "\"hello\"",
        "The message body: any JSON value. Consumers cannot process an object with \"poison\": \
         true.",
    ),
    VIA,
    DELAY,
    Param::int(
        "priority",
        0..=9,
        "0",
        "Ready messages with a higher priority are delivered first.",
    ),
];
static EXTEND: [Param; 4] = [
    MESSAGE_ID,
    RECEIPT,
    Param::millis(
        "visibility_ms",
        1_000..=TIMEOUT_US_MAX,
        "600",
        "The new visibility timeout, measured from now.",
    ),
    VIA,
];

static OPERATIONS: [Operation; 11] = [
    Operation {
        name: "produce",
        at: &["producer"],
        args: &PRODUCE,
        says: "Adds a message to a queue, retrying until it is confirmed.",
    },
    Operation {
        name: "consume",
        at: &["consumer"],
        args: &[QUEUE, VIA],
        says: "Receives a message, processes it and acknowledges it.",
    },
    Operation {
        name: "drain",
        at: &["consumer"],
        args: &[QUEUE, VIA],
        says: "Consumes messages until no more are ready. If max_receives is 0, it gives up when a \
               message stays unacknowledged after ten deliveries.",
    },
    Operation {
        name: "ack",
        at: &["consumer"],
        args: &[MESSAGE_ID, RECEIPT, VIA],
        says: "Acknowledges a processed message, by default the last one received.",
    },
    Operation {
        name: "status",
        at: &["broker"],
        args: &[],
        says: "Shows the state of the broker and its queues.",
    },
    Operation {
        name: "join",
        at: &["broker"],
        args: &[],
        says: "Copies its share of the data, then joins the ring.",
    },
    Operation {
        name: "leave",
        at: &["broker"],
        args: &[],
        says: "Hands over its data, then leaves the ring.",
    },
    Operation {
        name: "nack",
        at: &["consumer"],
        args: &[MESSAGE_ID, RECEIPT, DELAY, VIA],
        says: "Returns a message to its queue, by default the last one received.",
    },
    Operation {
        name: "extend",
        at: &["consumer"],
        args: &EXTEND,
        says: "Restarts the visibility timeout of a message, by default the last one received.",
    },
    Operation {
        name: "dead_letters",
        at: &["consumer"],
        args: &[QUEUE, VIA],
        says: "Lists a queue's dead letters.",
    },
    Operation {
        name: "redrive",
        at: &["consumer"],
        args: &[QUEUE, VIA],
        says: "Moves all dead letters back to their queue.",
    },
];

/// An HTTP request that a client performs, trying the addressed broker first.
const fn client_route(
    path: &'static str,
    operation: &'static str,
    role: &'static str,
    key: &'static str,
) -> HttpRoute {
    let performer = HttpTarget::Client { role, key };
    HttpRoute {
        method: "POST",
        path,
        at: &["broker"],
        operation,
        asked: Some("via"),
        performer,
        query: &[],
        body: &[],
    }
}

/// An HTTP request that the broker answers itself.
const fn status_route(path: &'static str) -> HttpRoute {
    let performer = HttpTarget::Asked;
    HttpRoute {
        method: "GET",
        path,
        at: &["broker"],
        operation: "status",
        asked: None,
        performer,
        query: &[],
        body: &[],
    }
}

static HTTP: [HttpRoute; 12] = [
    HttpRoute {
        body: &[
            HttpKey::required("queue"),
            HttpKey::required("message"),
            HttpKey::optional("delay_ms"),
            HttpKey::optional("priority"),
        ],
        ..client_route("/produce", "produce", "producer", "producer_id")
    },
    HttpRoute {
        body: &[HttpKey::required("queue")],
        ..client_route("/consume", "consume", "consumer", "consumer_id")
    },
    HttpRoute {
        body: &[
            HttpKey::optional("message_id"),
            HttpKey::optional("receipt"),
        ],
        ..client_route("/ack", "ack", "consumer", "consumer_id")
    },
    HttpRoute {
        method: "POST",
        operation: "join",
        ..status_route("/join")
    },
    HttpRoute {
        method: "POST",
        operation: "leave",
        ..status_route("/leave")
    },
    status_route("/status"),
    status_route("/"),
    HttpRoute {
        body: &[
            HttpKey::optional("message_id"),
            HttpKey::optional("receipt"),
            HttpKey::optional("delay_ms"),
        ],
        ..client_route("/nack", "nack", "consumer", "consumer_id")
    },
    HttpRoute {
        body: &[
            HttpKey::optional("message_id"),
            HttpKey::optional("receipt"),
            HttpKey::optional("visibility_ms"),
        ],
        ..client_route("/extend", "extend", "consumer", "consumer_id")
    },
    HttpRoute {
        method: "GET",
        query: &[HttpKey::required("queue")],
        ..client_route("/dead_letters", "dead_letters", "consumer", "consumer_id")
    },
    HttpRoute {
        body: &[HttpKey::required("queue")],
        ..client_route("/redrive", "redrive", "consumer", "consumer_id")
    },
    status_route("/metrics"),
];

const TOTAL_QUEUE_SOURCE: &str = "Kingsbury 2014, Jepsen: total-queue";

static RULES: [Rule; 6] = [
    Rule::safety(
        "nothing-lost",
        "A message confirmed to its producer stays on disk until it is processed. With acks `all` \
         and a minimum of R replicas, it also stays available while at most R−1 brokers are down. \
         It becomes a dead letter only after the allowed number of deliveries.",
        TOTAL_QUEUE_SOURCE,
    ),
    Rule::safety(
        "nothing-unexpected",
        "Every processed message was sent by a producer and is unaltered. An acknowledgement is \
         never forgotten: only a broker that it has not yet reached may deliver the message again.",
        TOTAL_QUEUE_SOURCE,
    ),
    Rule::safety(
        "ack-own-delivery",
        "A broker accepts an acknowledgement only for the latest delivery that it has made or \
         been told of, and only from the consumer that received it.",
        "Amazon SQS, receipt handles",
    ),
    Rule::safety(
        "replicas-distinct",
        "With acks `all` and a minimum of R replicas, a message confirmed to its producer is on \
         the disks of R different brokers, unless it has already been processed.",
        "DeCandia et al. 2007, §4.3",
    ),
    Rule::liveness(
        "stuck",
        "Once all faults are over and the system is idle, every message is ready at its queue's \
         owner, acknowledged or dead-lettered. It is stored on all its replicas and nowhere else, \
         and no client is waiting for a reply.",
        "DeCandia et al. 2007, §4.7",
    ),
    Rule::safety(
        "stays-invisible",
        "A queue's owner keeps a message invisible for the promised time. The latest receipt is \
         needed to change that time.",
        "Amazon SQS, visibility timeout",
    ),
];

static SWITCHES: [Switch; 10] = [
    Switch::safety(
        "ack-on-delivery",
        "nothing-lost",
        "A message is deleted on delivery, before the consumer has processed it.",
        "broken-ack-on-delivery",
    ),
    Switch::safety(
        "ack-before-disk",
        "nothing-lost",
        "The broker confirms a message as soon as it arrives, before it is on any disk.",
        "broken-ack-before-disk",
    ),
    Switch::safety(
        "no-replication",
        "nothing-lost",
        "The owner confirms messages without replicating them.",
        "broken-no-replication",
    ),
    Switch::safety(
        "stale-ack-accepted",
        "ack-own-delivery",
        "An acknowledgement deletes the message even if its receipt is from an earlier delivery.",
        "broken-stale-ack",
    ),
    Switch::safety(
        "points-not-brokers",
        "replicas-distinct",
        "Replicas are placed at the next R points on the ring, even if several belong to the same \
         broker.",
        "broken-points",
    ),
    Switch::safety(
        "no-checksum",
        "nothing-unexpected",
        "After a restart, a broker treats a partially written record as complete.",
        "broken-no-checksum",
    ),
    Switch::liveness(
        "no-redelivery",
        "stuck",
        "The visibility timeout never expires, so unacknowledged messages stay invisible.",
        "broken-no-redelivery",
    ),
    Switch::safety(
        "stale-nack-accepted",
        "stays-invisible",
        "A nack requeues the message even if its receipt is from an earlier delivery.",
        "broken-stale-nack",
    ),
    Switch::safety(
        "extend-ignored",
        "stays-invisible",
        "The broker confirms a new visibility timeout but leaves the old timer running.",
        "broken-extend",
    ),
    Switch::safety(
        "no-min-replicas",
        "replicas-distinct",
        "The owner waits only for the replicas that it can reach, even if there are none.",
        "broken-min-replicas",
    ),
];

static TIMERS: [TimerSpec; 7] = [
    TimerSpec::new(
        "heartbeat",
        "The broker sends heartbeats, checks which brokers have been silent for too long, and \
         retries unanswered requests.",
        "failure detection by heartbeats",
    )
    .not_timeout(),
    TimerSpec::new(
        "disk",
        "The disk write has finished. Only now is it safe to confirm that the data is stored.",
        "write-ahead logging",
    )
    .shown_as("disk write")
    .not_timeout(),
    TimerSpec::new(
        "visibility",
        "No acknowledgement arrived within the visibility timeout. The message may or may not \
         have been processed, so it becomes ready again, unless it has reached the delivery limit.",
        "at-least-once delivery",
    ),
    TimerSpec::new(
        "retry",
        "No reply has arrived. The client cannot tell whether the request or the reply was lost, \
         so it retries.",
        "at-least-once delivery",
    ),
    TimerSpec::new(
        "work",
        "The consumer has finished processing and can now acknowledge the message. If it had \
         crashed earlier, the message would have been redelivered.",
        "at-least-once delivery",
    )
    .shown_as("processing")
    .not_timeout(),
    TimerSpec::new(
        "delay",
        "A message's delay has ended, so it can now be delivered.",
        "Amazon SQS, message timers",
    )
    .shown_as("delivery delay")
    .not_timeout(),
    TimerSpec::new(
        "resend",
        "No reply has arrived, so the consumer sends its request again.",
        "at-least-once delivery",
    ),
];

const LOAD: WorkloadPreset = WorkloadPreset {
    name: "One queue",
    says: "The consumers process messages while the producers send them.",
    sets: None,
    groups: &[
        WorkloadSpec {
            operation: "produce",
            at: NodeSelection::All,
            count: 20,
            every_us: 50_000,
            args: &[("queue", r#""orders""#)],
        },
        WorkloadSpec {
            operation: "consume",
            at: NodeSelection::All,
            count: 20,
            every_us: 50_000,
            args: &[("queue", r#""orders""#)],
        },
    ],
};

pub(super) static SPEC: LabSpec = LabSpec {
    id: "queue",
    title: "Message queue on a ring",
    says: "Brokers on a consistent-hash ring store message queues, deliver each message at least \
           once, and hand over data when they join or leave.",
    setup: &SETUP,
    operations: &OPERATIONS,
    rules: &RULES,
    switches: &SWITCHES,
    scenarios: SCENARIOS,
    timers: &TIMERS,
    loads: WorkloadSettings {
        named: &[LOAD],
        ..WorkloadSettings::NONE
    },
    http: &HTTP,
    buffers_on_disk: false,
    series: &SERIES,
    exercises: ExerciseSettings {
        size: &[("brokers", [2, 3, 3]), ("consumers", [1, 1, 2])],
        operations: &["produce", "consume"],
        ..ExerciseSettings::DEFAULT
    },
    sorts: &[
        "request",
        "routed",
        "answer",
        "copy",
        "stored",
        "mark",
        "fetch",
        "offer",
        "heartbeat",
    ],
    diagram: DiagramStyle {
        compress_time: true,
        routine: &["heartbeat"],
        routine_timers: &["heartbeat"],
        span_us: 400_000,
        ..DiagramStyle::PLAIN
    },
    former: lightcone_lab_common::migrations::FORMER_NAMES,
    screen: crate::scenarios::SCREEN,
    ..LabSpec::EMPTY
};
