//! What people call the labs and the gallery programs.

/// Each id with its other names. A lab's profile cannot list them, because the page reads a
/// script's heading before it has downloaded the lab.
pub const OTHER_NAMES: &[(&str, &str)] = &[
    ("vector-clocks", ""),
    (
        "total-order",
        "totally ordered multicast|total order multicast|total order broadcast|total ordering",
    ),
    ("causal-multicast", "causal broadcast"),
    (
        "causal-kv",
        "causal key-value store|key-value store|causal consistency",
    ),
    ("zk-lock", "zookeeper|zookeeper locks"),
    ("raft-lock", "raft|raft lock manager"),
    ("queue", "mq|message queue|message queue on a ring"),
    ("mesi", "mesi caches|cache coherence|msi|moesi|moesi caches"),
    ("program/abd", "abd quorum register"),
    ("program/bully", "bully election"),
    ("program/byzantine-generals", ""),
    ("program/central-lock", ""),
    ("program/chain-replication", ""),
    ("program/chandy-lamport", "chandy-lamport snapshot"),
    ("program/chang-roberts", "chang-roberts election"),
    ("program/chord", ""),
    (
        "program/clock-sync",
        "clock synchronisation|clock synchronization",
    ),
    ("program/commit-wait", ""),
    ("program/crdt", "crdt counter and set"),
    ("program/dijkstra-scholten", "dijkstra-scholten termination"),
    ("program/failure-detector", ""),
    ("program/flood-set", "floodset consensus"),
    ("program/gossip", "gossip with anti-entropy"),
    ("program/isis", "isis broadcast"),
    ("program/lamport-clocks", ""),
    ("program/maekawa", ""),
    ("program/paxos", ""),
    ("program/pbft", ""),
    ("program/primary-backup", ""),
    ("program/quorums", ""),
    ("program/reliable-broadcast", ""),
    ("program/ricart-agrawala", ""),
    ("program/rpc", "remote procedure call"),
    ("program/sequencer", "sequencer broadcast"),
    ("program/three-phase-commit", "3pc|3-phase commit"),
    ("program/token-ring", ""),
    ("program/two-generals", ""),
    ("program/two-phase-commit", "2pc|2-phase commit"),
];

/// The parameters whose value names something that several lines of a script share.
pub const NAMING_PARAMS: [&str; 4] = ["key", "resource_id", QUEUE_PARAM, "path"];
pub const QUEUE_PARAM: &str = "queue";
