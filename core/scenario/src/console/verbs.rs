//! The verbs of the console, as data: the parser, the completion and help texts all read this table.

/// A console command that works in every lab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Verb {
    pub name: &'static str,
    pub usage: &'static str,
    /// One-sentence help text.
    pub says: &'static str,
    /// The kind of act it produces.
    pub(super) act: &'static str,
    /// Positional arguments.
    pub(super) slots: &'static [Slot],
    /// A fixed key and JSON value to add to the act.
    pub(super) always: Option<(&'static str, &'static str)>,
    /// Named arguments.
    pub(super) keys: &'static [Key],
}

/// A positional argument of a verb.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Slot {
    /// Its key in the act's JSON, or the keyword for `SlotTakes::Word`.
    pub(super) key: &'static str,
    pub(super) takes: SlotTakes,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SlotTakes {
    Node,
    Timer,
    Operation,
    Number,
    /// A keyword that only makes the line readable, such as `in`.
    Word,
}

/// A `name=value` argument of a verb.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Key {
    pub(super) name: &'static str,
    /// Its key in the act's JSON. Also accepted in place of `name`.
    pub(super) json: &'static str,
    pub(super) takes: KeyTakes,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum KeyTakes {
    Number,
    Truth,
    /// A number of milliseconds or `5..20`.
    Delay,
    /// Comma-separated process names.
    Nodes,
}

const fn slot(key: &'static str, takes: SlotTakes) -> Slot {
    Slot { key, takes }
}

const fn key(name: &'static str, json: &'static str, takes: KeyTakes) -> Key {
    Key { name, json, takes }
}

const NODE: [Slot; 1] = [slot("node", SlotTakes::Node)];
const MESSAGE: [Slot; 1] = [slot("id", SlotTakes::Number)];
const LINK: [Key; 5] = [
    key("delay", "delay_ms", KeyTakes::Delay),
    key("loss", "loss", KeyTakes::Number),
    key("duplicate", "duplicate", KeyTakes::Number),
    key("fifo", "fifo", KeyTakes::Truth),
    key("blocked", "blocked", KeyTakes::Truth),
];
const NETWORK: [Key; 4] = [LINK[0], LINK[1], LINK[2], LINK[3]];
const WORKLOAD: [Key; 4] = [
    key("count", "count", KeyTakes::Number),
    key("every", "every_ms", KeyTakes::Number),
    key("rate", "rate", KeyTakes::Number),
    key("nodes", "nodes", KeyTakes::Nodes),
];

const fn verb(name: &'static str, usage: &'static str, says: &'static str) -> Verb {
    Verb { name, usage, says, act: name, slots: &[], always: None, keys: &[] }
}

/// All verbs, in the order in which they are shown.
pub static VERBS: [Verb; 15] = [
    Verb { slots: &NODE, ..verb("crash", "crash P1", "Crashes a process, which loses its memory.") },
    Verb { slots: &NODE, ..verb("restart", "restart P1", "Restarts a crashed process from its disk.") },
    Verb { slots: &NODE, ..verb("pause", "pause P1", "Pauses a process, which keeps its state.") },
    Verb { slots: &NODE, ..verb("resume", "resume P1", "Resumes a paused process.") },
    verb("partition", "partition P1 P2 | P3", "Partitions the network. Unlisted processes form one more group."),
    verb("heal", "heal", "Heals the partition and unblocks all links."),
    Verb {
        slots: &[slot("from", SlotTakes::Node), slot("to", SlotTakes::Node)],
        keys: &LINK,
        ..verb("link", "link P1 P2 loss=0.1 delay=5..20 duplicate=0 fifo=true blocked=false", "Changes one link.")
    },
    Verb {
        keys: &NETWORK,
        ..verb(
            "network",
            "network loss=0.1 delay=5..20 duplicate=0 fifo=true",
            "Changes all links that do not have their own settings.",
        )
    },
    Verb {
        act: "message",
        slots: &MESSAGE,
        always: Some(("drop", "true")),
        ..verb("drop", "drop 17", "Drops a message in transit.")
    },
    Verb {
        act: "message",
        slots: &MESSAGE,
        always: Some(("duplicate", "true")),
        ..verb("duplicate", "duplicate 17", "Duplicates a message in transit.")
    },
    Verb {
        act: "message",
        slots: &[MESSAGE[0], slot("in", SlotTakes::Word), slot("deliver_in_ms", SlotTakes::Number)],
        ..verb("deliver", "deliver 17 in 30", "Makes a message arrive after the given number of milliseconds.")
    },
    Verb {
        slots: &[NODE[0], slot("timer", SlotTakes::Timer)],
        ..verb("timeout", "timeout S1 election", "Makes a timer expire now.")
    },
    Verb {
        slots: &[
            NODE[0],
            slot("timer", SlotTakes::Timer),
            slot("in", SlotTakes::Word),
            slot("due_in_ms", SlotTakes::Number),
        ],
        ..verb("timer", "timer S1 election in 30", "Makes a timer expire after the given number of milliseconds.")
    },
    Verb {
        slots: &[slot("op", SlotTakes::Operation)],
        keys: &WORKLOAD,
        ..verb(
            "workload",
            "workload multicast count=20 every=10 nodes=P1,P2",
            "Generates load: every= sets the interval in milliseconds, or rate= the requests per second.",
        )
    },
    verb("settle", "settle", "Clears all faults, runs until idle, then checks liveness."),
];
