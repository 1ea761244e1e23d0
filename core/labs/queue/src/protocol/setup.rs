//! Builds settings, processes and requests from validated fields.

use super::clients::control::ControlTarget;
use super::positions::Positions;
use super::{ControlKind, ControlRequest, Ctx, Id, Receipt, Request, Ring, Schedule};
use lightcone_base::json::Payload;
use lightcone_lab_common::process_names::{self, Servers};
use lightcone_protocol::{InvalidValue, ProcessInfo};
use lightcone_spec::Values;
use lightcone_trace::NodeId;
use std::rc::Rc;
use std::sync::Arc;

/// Settings. Times are in microseconds.
#[derive(Clone, Debug)]
pub struct Setup {
    pub(crate) brokers: Servers,
    pub(crate) producers: usize,
    pub(crate) consumers: usize,
    /// Brokers that are on the ring at first.
    pub(crate) initial_members: usize,
    pub(crate) virtual_nodes: usize,
    /// Replaces the virtual nodes if the ring has a given size.
    pub(crate) positions: Option<Arc<Positions>>,
    /// The replication factor R, capped at the number of brokers.
    pub(crate) replicas: usize,
    /// The fewest copies with which a message is confirmed while other replicas are suspected.
    pub(crate) min_replicas: usize,
    /// Messages stay invisible until they are committed, as with Kafka's `min.insync.replicas`.
    pub(crate) needs_commit: bool,
    /// Answer a producer only once R disks have the message.
    pub(crate) acks_all: bool,
    /// All brokers use one durable store.
    pub(crate) shared_storage: bool,
    /// How long a delivered message is invisible to other consumers.
    pub(crate) visibility_us: u64,
    /// Deliveries before a message moves to the dead-letter queue; 0 means no limit.
    pub(crate) max_receives: u32,
    /// How long a consumer takes to process a message.
    pub(crate) process_us: u64,
    pub(crate) auto_ack: bool,
    /// The newest receipt stays valid after the visibility timeout, until the next delivery.
    pub(crate) accept_late_ack: bool,
    /// How long a write to disk takes.
    pub(crate) disk_us: u64,
    pub(crate) heartbeat_us: u64,
    /// How long a broker can be silent before it is suspected.
    pub(crate) suspect_us: u64,
    /// How long to wait for a reply before retrying.
    pub(crate) retry_us: u64,
    pub(crate) broken: Switches,
}

/// Rules that are switched off on purpose.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Switches {
    /// A message is deleted on delivery, before it is processed.
    pub(crate) ack_on_delivery: bool,
    /// A message is confirmed before it is on any disk.
    pub(crate) ack_before_disk: bool,
    /// The owner confirms messages without replicating them.
    pub(crate) no_replication: bool,
    /// An acknowledgement may use the receipt of an earlier delivery.
    pub(crate) stale_ack_accepted: bool,
    /// The visibility timeout never expires.
    pub(crate) no_redelivery: bool,
    /// Replicas go to the next R points on the ring, even if several belong to one broker.
    pub(crate) points_not_brokers: bool,
    /// After a restart, a partially written record counts as complete.
    pub(crate) no_checksum: bool,
    /// A nack may use the receipt of an earlier delivery.
    pub(crate) stale_nack_accepted: bool,
    /// `extend` is confirmed, but the old timer keeps running.
    pub(crate) extend_ignored: bool,
    /// The owner waits only for the replicas that it can reach, even if there are none.
    pub(crate) no_min_replicas: bool,
}

pub(crate) fn broker_name(broker: NodeId) -> String {
    format!("b{}", broker + 1)
}

impl Setup {
    pub(crate) fn ring(&self, brokers: impl Iterator<Item = NodeId>) -> Ring {
        if let Some(positions) = &self.positions {
            return Ring::with_positions(positions, brokers);
        }
        let names: Vec<_> = brokers
            .map(|broker| (broker, broker_name(broker)))
            .collect();
        Ring::new(
            0,
            self.virtual_nodes,
            names.iter().map(|(broker, name)| (*broker, name.as_str())),
        )
    }

    pub(crate) fn initial_ring(&self) -> Ring {
        self.ring(0..self.initial_members as NodeId)
    }

    /// The queues with a given position. They exist from the start, so that they have owners
    /// without any message.
    pub(crate) fn given_queues(&self) -> impl Iterator<Item = Rc<str>> {
        self.positions
            .iter()
            .flat_map(|positions| positions.given_queues())
            .map(Rc::from)
    }

    /// What follows a queue's name on a ring of a given size, such as ` (77)`. Empty if the name
    /// is the position itself.
    pub(crate) fn position_suffix(&self, queue: &str) -> String {
        let position = self
            .positions
            .as_ref()
            .map(|positions| positions.of_queue(queue).to_string());
        position
            .filter(|position| position != queue)
            .map(|position| format!(" ({position})"))
            .unwrap_or_default()
    }

    /// The shared store's number: the last process.
    pub(crate) fn store(&self) -> Option<NodeId> {
        self.shared_storage
            .then(|| (self.brokers.count() + self.producers + self.consumers) as NodeId)
    }

    /// Whether the shared store must record a delivery before the consumer gets it. Not needed with
    /// `ack-on-delivery`, which never redelivers.
    pub(crate) fn records_delivery_first(&self) -> bool {
        self.shared_storage && !self.broken.ack_on_delivery
    }
}

pub(crate) fn parse_setup(
    values: Values<'_>,
    broken: &[&'static str],
) -> Result<Setup, InvalidValue> {
    let is_on = |name| broken.contains(&name);
    let brokers = values.count("brokers");
    // For `members` and `min_replicas`, 0 means "all".
    let members = match values.count("members") {
        0 => brokers,
        members => members,
    };
    let replicas = values.count("replicas").min(brokers);
    let shared = values.text("storage") == "shared";

    let setup = Setup {
        brokers: Servers(brokers),
        producers: values.count("producers"),
        consumers: values.count("consumers"),
        initial_members: members,
        virtual_nodes: values.count("virtual_nodes"),
        positions: Positions::parse(values, brokers as NodeId)?.map(Arc::new),
        replicas,
        min_replicas: match values.count("min_replicas") {
            0 => replicas,
            min => min,
        },
        needs_commit: values.count("min_replicas") > 0
            && !shared
            && !is_on("no-replication")
            && !is_on("no-min-replicas"),
        acks_all: values.text("acks") == "all",
        shared_storage: shared,
        visibility_us: values.int("visibility_ms"),
        max_receives: values.int("max_receives") as u32,
        process_us: values.int("process_ms"),
        auto_ack: values.flag("auto_ack"),
        accept_late_ack: values.text("late_ack") == "accept",
        disk_us: values.int("disk_ms"),
        heartbeat_us: values.int("heartbeat_ms"),
        suspect_us: values.int("suspect_ms"),
        retry_us: values.int("retry_ms"),
        broken: Switches {
            ack_on_delivery: is_on("ack-on-delivery"),
            ack_before_disk: is_on("ack-before-disk"),
            no_replication: is_on("no-replication"),
            stale_ack_accepted: is_on("stale-ack-accepted"),
            no_redelivery: is_on("no-redelivery"),
            points_not_brokers: is_on("points-not-brokers"),
            no_checksum: is_on("no-checksum"),
            stale_nack_accepted: is_on("stale-nack-accepted"),
            extend_ignored: is_on("extend-ignored"),
            no_min_replicas: is_on("no-min-replicas"),
        },
    };

    // Refuse settings that contradict each other.
    if members > brokers {
        return Err(InvalidValue::new(
            "members",
            format!("members must not exceed the number of brokers ({brokers})"),
        ));
    }
    if members < setup.replicas {
        let message = format!(
            "{} replicas need at least as many members, or producers would never get a reply",
            setup.replicas
        );
        return Err(InvalidValue::new(
            values.first_given(["members", "replicas"]),
            message,
        ));
    }
    if setup.min_replicas > replicas {
        let message = format!("min_replicas must not exceed the number of replicas ({replicas})");
        return Err(InvalidValue::new("min_replicas", message));
    }
    if setup.suspect_us <= setup.heartbeat_us {
        let message = "suspect_ms must be longer than heartbeat_ms, or brokers would be suspected \
                       between heartbeats";
        return Err(InvalidValue::new(
            values.first_given(["suspect_ms", "heartbeat_ms"]),
            message,
        ));
    }
    Ok(setup)
}

pub(crate) fn processes(setup: &Setup) -> Vec<ProcessInfo> {
    let brokers = process_names::numbered("b", "broker", setup.brokers.count());
    let producers = process_names::numbered("p", "producer", setup.producers);
    let consumers = process_names::numbered("w", "consumer", setup.consumers);
    let store = setup.shared_storage.then(|| ProcessInfo {
        name: "store".into(),
        role: "store",
    });
    brokers
        .chain(producers)
        .chain(consumers)
        .chain(store)
        .collect()
}

pub(crate) fn parse_request(
    ctx: &Ctx,
    operation: &str,
    args: Values<'_>,
) -> Result<Request, InvalidValue> {
    let queue = || Rc::from(args.text("queue"));
    let via = args.node_or_none("via");
    let schedule = || Schedule {
        delay_us: args.int("delay_ms"),
        priority: args.int("priority") as u8,
    };
    let subject =
        || parse_delivery(ctx, args).map(|(id, receipt)| ControlTarget::Delivery(id, receipt));
    let call = |verb, subject, hide_us| {
        Request::Call(ControlRequest {
            verb,
            subject,
            hide_us,
            via,
        })
    };

    Ok(match operation {
        "produce" => Request::Produce(queue(), args.json("message"), schedule(), via),
        "consume" => Request::Consume(queue(), via),
        "drain" => Request::Drain(queue(), via),
        "ack" => parse_delivery(ctx, args).map(|(id, receipt)| Request::Ack(id, receipt, via))?,
        "nack" => call(ControlKind::Nack, subject()?, args.int("delay_ms")),
        "extend" => call(ControlKind::Extend, subject()?, args.int("visibility_ms")),
        "dead_letters" => call(ControlKind::DeadLetters, ControlTarget::Queue(queue()), 0),
        "redrive" => call(ControlKind::Redrive, ControlTarget::Queue(queue()), 0),
        "status" => Request::Status,
        "join" => Request::Join,
        "leave" => Request::Leave,
        other => unreachable!("{other} is not in the table of operations"),
    })
}

fn parse_delivery(
    ctx: &Ctx,
    args: Values<'_>,
) -> Result<(Option<Id>, Option<Receipt>), InvalidValue> {
    let text = args.text("message_id");
    let id = if text.is_empty() {
        None
    } else {
        Some(parse_message_id(ctx, &text).map_err(|message| ("message_id", message))?)
    };
    let receipt =
        parse_receipt(ctx, &args.json("receipt")).map_err(|message| ("receipt", message))?;
    Ok((id, receipt))
}

/// Parses a name such as `p1-3`: a process with the given role and a positive number.
fn parse_numbered_name(ctx: &Ctx, text: &str, role: &str) -> Option<(NodeId, u32)> {
    let (name, n) = text.rsplit_once('-')?;
    let node = ctx
        .names
        .iter()
        .position(|candidate| candidate == name)
        .filter(|&i| ctx.roles[i] == role)?;
    let n: u32 = n.parse().ok().filter(|n| *n > 0)?;
    Some((node as NodeId, n))
}

fn parse_message_id(ctx: &Ctx, text: &str) -> Result<Id, String> {
    let found = parse_numbered_name(ctx, text, "producer").map(|(producer, n)| Id { producer, n });
    found.ok_or_else(|| {
        "expected a message id (producer and sequence number) such as \"p1-3\"".into()
    })
}

fn parse_receipt(ctx: &Ctx, payload: &Payload) -> Result<Option<Receipt>, String> {
    if payload.json() == "null" {
        return Ok(None);
    }
    let found = parse_numbered_name(ctx, &payload.display_text(), "broker")
        .map(|(broker, n)| Some(Receipt { broker, n }));
    found.ok_or_else(|| "expected a receipt (broker and delivery number) such as \"b1-7\"".into())
}
