//! Actions: the user's interventions in a run, as data.

use lightcone_base::ids::{MessageId, NodeId, RecordId};
use lightcone_base::json::{JsonObject, humanize, list, millis_text, quote};
use lightcone_base::random::{Purpose, exponential, random_u64};
use lightcone_spec::{Fields, LinkChange, Operation};

/// Values in a request's label are truncated to this length. `data` keeps the full value.
const VALUE_CHARS_MAX: usize = 40;

/// When an action takes place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ActionTime {
    /// After every event at or before this time, in microseconds.
    At(u64),
    /// Right after this record, even in the middle of a step.
    After(RecordId),
}

/// An action and its time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlannedAction {
    pub when: ActionTime,
    /// The action to perform.
    pub act: Action,
}

/// Identifies the message that an action applies to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageSelector {
    /// By its number in the trace.
    Id(MessageId),
    /// One copy of a duplicated message.
    Copy(MessageId, u16),
    /// The n-th message on a link. More stable than an id when the scenario is edited.
    OnLink {
        from: NodeId,
        to: NodeId,
        /// Counted from 1.
        n: u32,
    },
}

/// A change to a message in transit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageChange {
    Drop,
    /// Deliver it this many µs from now, even if the link would have lost it.
    DeliverIn(u64),
    /// Send an extra copy.
    Duplicate,
}

/// A request to a process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestAction {
    pub node: NodeId,
    pub operation: &'static Operation,
    pub args: Fields,
}

/// Requests that are generated from the seed during the run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Workload {
    pub operation: &'static Operation,
    /// Each request goes to one of these, chosen at random.
    pub nodes: Vec<NodeId>,
    pub count: u64,
    /// Interval between requests.
    pub every_us: u64,
    /// Fixed arguments. The others are generated.
    pub args: Fields,
}

impl Workload {
    /// The time before a request. `index` counts the run's workloads, and `number` this one's
    /// requests.
    pub fn gap_us(&self, seed: u64, index: u32, number: u64) -> u64 {
        if !self.args.has_poisson_arrivals() {
            return self.every_us;
        }
        // The lower keys choose the process and the arguments.
        let bits = random_u64(seed, Purpose::Workload, index, u32::MAX, number);
        exponential(bits, self.every_us)
    }

    /// Such as "every 10 ms".
    pub fn pace(&self) -> String {
        let suffix = if self.args.has_poisson_arrivals() {
            " on average"
        } else {
            ""
        };
        format!("every {} ms{suffix}", millis_text(self.every_us))
    }
}

/// An intervention in a run: a fault, a repair or a request.
#[derive(Clone, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum Action {
    /// A process loses its memory and stops.
    Crash(NodeId),
    /// A crashed process starts from its disk.
    Restart(NodeId),
    /// A process stops but keeps its memory.
    Pause(NodeId),
    /// A paused process continues.
    Resume(NodeId),
    /// Splits the network into groups. Processes not listed form one more group.
    Partition(Vec<Vec<NodeId>>),
    /// Ends the partition and unblocks all links.
    Heal,
    /// Changes one direction of a link.
    Link {
        from: NodeId,
        to: NodeId,
        change: LinkChange,
    },
    /// Changes the default settings of all links.
    Network(LinkChange),
    /// Drops, reschedules or duplicates a message in transit.
    Message {
        which: MessageSelector,
        surgery: MessageChange,
    },
    /// Fires a timer now.
    Timeout {
        node: NodeId,
        timer: &'static str,
    },
    /// Reschedules a running timer.
    Timer {
        node: NodeId,
        timer: &'static str,
        due_in_us: u64,
    },
    Request(RequestAction),
    Workload(Workload),
    /// Ends all faults: heals links, stops message loss and workloads, and restarts or resumes all
    /// processes. Liveness rules are checked once only periodic traffic remains.
    Settle,
}

impl Action {
    /// The JSON form used in scenarios.
    pub fn json(&self, names: &[String]) -> String {
        let name = |node: &NodeId| quote(&names[usize::from(*node)]);
        let mut o = JsonObject::new();
        match self {
            Action::Crash(node)
            | Action::Restart(node)
            | Action::Pause(node)
            | Action::Resume(node) => {
                o.raw("node", &name(node));
            }
            Action::Partition(groups) => {
                o.list("groups", groups.iter().map(|g| list(g.iter().map(name))));
            }
            Action::Heal | Action::Settle => {}
            Action::Link { from, to, change } => {
                change.write(o.raw("from", &name(from)).raw("to", &name(to)));
            }
            Action::Network(change) => {
                change.write(&mut o);
            }
            Action::Message { which, surgery } => {
                match which {
                    MessageSelector::Id(id) => o.int("id", *id),
                    MessageSelector::Copy(id, copy) => {
                        o.int("id", *id).int("copy", u32::from(*copy))
                    }
                    MessageSelector::OnLink { from, to, n } => {
                        o.raw("from", &name(from)).raw("to", &name(to)).int("n", *n)
                    }
                };
                match surgery {
                    MessageChange::Drop => o.bool("drop", true),
                    MessageChange::DeliverIn(us) => o.raw("deliver_in_ms", &millis_text(*us)),
                    MessageChange::Duplicate => o.bool("duplicate", true),
                };
            }
            Action::Timeout { node, timer } => {
                o.raw("node", &name(node)).text("timer", timer);
            }
            Action::Timer {
                node,
                timer,
                due_in_us,
            } => {
                o.raw("node", &name(node))
                    .text("timer", timer)
                    .raw("due_in_ms", &millis_text(*due_in_us));
            }
            Action::Request(request) => {
                o.raw("node", &name(&request.node));
                request.write_data(names, &mut o);
            }
            Action::Workload(workload) => {
                o.text("op", workload.operation.name)
                    .list("nodes", workload.nodes.iter().map(name));
                o.int("count", workload.count)
                    .raw("every_ms", &millis_text(workload.every_us));
                if workload.args.has_poisson_arrivals() {
                    o.text("arrivals", "poisson");
                }
                write_args(&workload.args, workload.operation, names, &mut o);
            }
        }
        JsonObject::new().raw(self.kind(), &o.end()).end()
    }

    /// Maps process ids through `map_node`; `None` if the action needs a removed process. Partition
    /// groups and workloads just omit removed processes.
    pub fn renumbered(&self, map_node: &dyn Fn(NodeId) -> Option<NodeId>) -> Option<Action> {
        let map_nodes = |nodes: &[NodeId]| nodes.iter().copied().filter_map(map_node).collect();
        let mut action = self.clone();
        match &mut action {
            Action::Crash(node)
            | Action::Restart(node)
            | Action::Pause(node)
            | Action::Resume(node)
            | Action::Timeout { node, .. }
            | Action::Timer { node, .. } => *node = map_node(*node)?,
            Action::Partition(groups) => {
                *groups = groups.iter().map(|group| map_nodes(group)).collect();
                groups.retain(|group| !group.is_empty());
            }
            Action::Link { from, to, .. }
            | Action::Message {
                which: MessageSelector::OnLink { from, to, .. },
                ..
            } => (*from, *to) = (map_node(*from)?, map_node(*to)?),
            Action::Request(RequestAction { node, args, .. }) => {
                *node = map_node(*node)?;
                *args = args.renumbered(map_node)?;
            }
            Action::Workload(Workload { nodes, args, .. }) => {
                *nodes = map_nodes(nodes);
                *args = args.renumbered(map_node)?;
                if nodes.is_empty() {
                    return None;
                }
            }
            Action::Heal | Action::Settle | Action::Network(_) | Action::Message { .. } => {}
        }
        Some(action)
    }

    /// The key of the JSON form.
    pub const fn kind(&self) -> &'static str {
        self.into_str()
    }

    /// The action in words, for labels and lists.
    pub fn label(&self, names: &[String]) -> String {
        self.label_with(names, &|id| id.to_string())
    }

    /// Like [`Action::label_with`], but with all details and no JSON. Traces keep the released
    /// wording.
    pub fn plain_label(
        &self,
        names: &[String],
        message_name: &dyn Fn(MessageId) -> String,
    ) -> String {
        match self {
            Action::Request(request) => format!(
                "{}: {}",
                names[usize::from(request.node)],
                request.plain_label(names)
            ),
            Action::Link { change, .. } | Action::Network(change) => {
                let mut settings = JsonObject::new();
                change.write(&mut settings);
                format!("{}: {}", self.label(names), humanize(&settings.end()))
            }
            _ => self.label_with(names, message_name),
        }
    }

    /// Like [`Action::label`], with custom names for messages.
    pub fn label_with(
        &self,
        names: &[String],
        message_name: &dyn Fn(MessageId) -> String,
    ) -> String {
        let name = |node: &NodeId| names[usize::from(*node)].as_str();
        match self {
            Action::Crash(node)
            | Action::Restart(node)
            | Action::Pause(node)
            | Action::Resume(node) => format!("{} {}", self.kind(), name(node)),
            Action::Partition(groups) => {
                let sides: Vec<String> = groups
                    .iter()
                    .map(|g| g.iter().map(name).collect::<Vec<_>>().join(" "))
                    .collect();
                format!("partition {}", sides.join(" | "))
            }
            Action::Heal => "heal".into(),
            Action::Settle => "clear all faults".into(),
            Action::Link { from, to, .. } => {
                format!("change link from {} to {}", name(from), name(to))
            }
            Action::Network(_) => "change network settings".into(),
            Action::Message { which, surgery } => {
                let message_label = match which {
                    MessageSelector::Id(id) => format!("message {}", message_name(*id)),
                    MessageSelector::Copy(id, copy) => {
                        format!("copy {copy} of message {}", message_name(*id))
                    }
                    MessageSelector::OnLink { from, to, n } => {
                        format!("message {n} from {} to {}", name(from), name(to))
                    }
                };
                match surgery {
                    MessageChange::Drop => format!("drop {message_label}"),
                    MessageChange::DeliverIn(us) => {
                        format!("deliver {message_label} in {} ms", millis_text(*us))
                    }
                    MessageChange::Duplicate => format!("duplicate {message_label}"),
                }
            }
            Action::Timeout { node, timer } => format!("expire {}'s {timer} timer", name(node)),
            Action::Timer {
                node,
                timer,
                due_in_us,
            } => {
                format!(
                    "expire {}'s {timer} timer in {} ms",
                    name(node),
                    millis_text(*due_in_us)
                )
            }
            Action::Request(request) => {
                format!("{}: {}", name(&request.node), request.label(names))
            }
            Action::Workload(workload) => {
                format!(
                    "{} × {}, one {}",
                    workload.count,
                    workload.operation.name,
                    workload.pace()
                )
            }
        }
    }
}

impl RequestAction {
    /// Writes `op` and `args`.
    pub fn write_data(&self, names: &[String], data: &mut JsonObject) {
        data.text("op", self.operation.name);
        write_args(&self.args, self.operation, names, data);
    }

    /// The operation and its arguments, without JSON.
    pub fn plain_label(&self, names: &[String]) -> String {
        let mut args = JsonObject::new();
        self.args.write_plain(self.operation.args, names, &mut args);
        format!("{} {}", self.operation.name, humanize(&args.end()))
            .trim_end()
            .into()
    }

    /// The request's label, with long values truncated.
    pub fn label(&self, names: &[String]) -> String {
        let mut args = JsonObject::new();
        self.args
            .write_short(self.operation.args, names, VALUE_CHARS_MAX, &mut args);
        if args.is_empty() {
            self.operation.name.into()
        } else {
            format!("{} {}", self.operation.name, args.end())
        }
    }
}

fn write_args(args: &Fields, operation: &'static Operation, names: &[String], o: &mut JsonObject) {
    let mut inner = JsonObject::new();
    args.write(operation.args, names, &mut inner);
    o.raw("args", &inner.end());
}
