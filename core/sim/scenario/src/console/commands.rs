//! The verbs of the console, as data: the parser, the completion and help texts all read this
//! table.

/// A console command that works in every lab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CommandSpec {
    pub name: &'static str,
    pub usage: &'static str,
    /// One-sentence help text.
    pub says: &'static str,
    /// The kind of action it produces.
    pub action_kind: &'static str,
    /// Positional arguments.
    pub(super) positional_args: &'static [PositionalArg],
    /// A fixed key and JSON value to add to the action.
    pub(super) fixed_field: Option<(&'static str, &'static str)>,
    /// Named arguments.
    pub(super) named_args: &'static [NamedArg],
}

/// A positional argument of a verb.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct PositionalArg {
    /// Its key in the action's JSON, or the keyword for `PositionalArgType::Keyword`.
    pub(super) key: &'static str,
    pub(super) arg_type: PositionalArgType,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PositionalArgType {
    Node,
    Timer,
    Operation,
    Number,
    /// A keyword that only makes the line readable, such as `in`.
    Keyword,
}

/// A `name=value` argument of a verb.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct NamedArg {
    pub(super) name: &'static str,
    /// Its key in the action's JSON. Also accepted in place of `name`.
    pub(super) json_key: &'static str,
    pub(super) arg_type: NamedArgType,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NamedArgType {
    Number,
    Bool,
    /// A number of milliseconds or `5..20`.
    Delay,
    /// Comma-separated process names.
    Nodes,
}

const fn positional_arg(key: &'static str, arg_type: PositionalArgType) -> PositionalArg {
    PositionalArg { key, arg_type }
}

const fn named_arg(name: &'static str, json_key: &'static str, arg_type: NamedArgType) -> NamedArg {
    NamedArg {
        name,
        json_key,
        arg_type,
    }
}

const NODE_ARG: [PositionalArg; 1] = [positional_arg("node", PositionalArgType::Node)];
const MESSAGE_ARG: [PositionalArg; 1] = [positional_arg("id", PositionalArgType::Number)];
const LINK_ARGS: [NamedArg; 5] = [
    named_arg("delay", "delay_ms", NamedArgType::Delay),
    named_arg("loss", "loss", NamedArgType::Number),
    named_arg("duplicate", "duplicate", NamedArgType::Number),
    named_arg("fifo", "fifo", NamedArgType::Bool),
    named_arg("blocked", "blocked", NamedArgType::Bool),
];
const NETWORK_ARGS: [NamedArg; 4] = [LINK_ARGS[0], LINK_ARGS[1], LINK_ARGS[2], LINK_ARGS[3]];
const WORKLOAD_ARGS: [NamedArg; 4] = [
    named_arg("count", "count", NamedArgType::Number),
    named_arg("every", "every_ms", NamedArgType::Number),
    named_arg("rate", "rate", NamedArgType::Number),
    named_arg("nodes", "nodes", NamedArgType::Nodes),
];

const fn command_spec(
    name: &'static str,
    usage: &'static str,
    description: &'static str,
) -> CommandSpec {
    CommandSpec {
        name,
        usage,
        says: description,
        action_kind: name,
        positional_args: &[],
        fixed_field: None,
        named_args: &[],
    }
}

/// All verbs, in the order in which they are shown.
pub static COMMANDS: [CommandSpec; 15] = [
    CommandSpec {
        positional_args: &NODE_ARG,
        ..command_spec(
            "crash",
            "crash P1",
            "Crashes a process, which loses its memory.",
        )
    },
    CommandSpec {
        positional_args: &NODE_ARG,
        ..command_spec(
            "restart",
            "restart P1",
            "Restarts a crashed process from its disk.",
        )
    },
    CommandSpec {
        positional_args: &NODE_ARG,
        ..command_spec(
            "pause",
            "pause P1",
            "Pauses a process, which keeps its state.",
        )
    },
    CommandSpec {
        positional_args: &NODE_ARG,
        ..command_spec("resume", "resume P1", "Resumes a paused process.")
    },
    command_spec(
        "partition",
        "partition P1 P2 | P3",
        "Partitions the network. Unlisted processes form one more group.",
    ),
    command_spec(
        "heal",
        "heal",
        "Heals the partition and unblocks all links.",
    ),
    CommandSpec {
        positional_args: &[
            positional_arg("from", PositionalArgType::Node),
            positional_arg("to", PositionalArgType::Node),
        ],
        named_args: &LINK_ARGS,
        ..command_spec(
            "link",
            "link P1 P2 loss=0.1 delay=5..20 duplicate=0 fifo=true blocked=false",
            "Changes one link.",
        )
    },
    CommandSpec {
        named_args: &NETWORK_ARGS,
        ..command_spec(
            "network",
            "network loss=0.1 delay=5..20 duplicate=0 fifo=true",
            "Changes all links that do not have their own settings.",
        )
    },
    CommandSpec {
        action_kind: "message",
        positional_args: &MESSAGE_ARG,
        fixed_field: Some(("drop", "true")),
        ..command_spec("drop", "drop 17", "Drops a message in transit.")
    },
    CommandSpec {
        action_kind: "message",
        positional_args: &MESSAGE_ARG,
        fixed_field: Some(("duplicate", "true")),
        ..command_spec(
            "duplicate",
            "duplicate 17",
            "Duplicates a message in transit.",
        )
    },
    CommandSpec {
        action_kind: "message",
        positional_args: &[
            MESSAGE_ARG[0],
            positional_arg("in", PositionalArgType::Keyword),
            positional_arg("deliver_in_ms", PositionalArgType::Number),
        ],
        ..command_spec(
            "deliver",
            "deliver 17 in 30",
            "Makes a message arrive after the given number of milliseconds.",
        )
    },
    CommandSpec {
        positional_args: &[
            NODE_ARG[0],
            positional_arg("timer", PositionalArgType::Timer),
        ],
        ..command_spec(
            "timeout",
            "timeout S1 election",
            "Makes a timer expire now.",
        )
    },
    CommandSpec {
        positional_args: &[
            NODE_ARG[0],
            positional_arg("timer", PositionalArgType::Timer),
            positional_arg("in", PositionalArgType::Keyword),
            positional_arg("due_in_ms", PositionalArgType::Number),
        ],
        ..command_spec(
            "timer",
            "timer S1 election in 30",
            "Makes a timer expire after the given number of milliseconds.",
        )
    },
    CommandSpec {
        positional_args: &[positional_arg("op", PositionalArgType::Operation)],
        named_args: &WORKLOAD_ARGS,
        ..command_spec(
            "workload",
            "workload multicast count=20 every=10 nodes=P1,P2",
            "Generates load: every= sets the interval in milliseconds, or rate= the requests per \
             second.",
        )
    },
    command_spec(
        "settle",
        "settle",
        "Clears all faults, runs until idle, then checks liveness.",
    ),
];
