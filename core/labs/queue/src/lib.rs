//! A message queue on a consistent-hash ring, with at-least-once delivery.
//!
//! **The ring** ([`protocol::ring`]; Karger et al. 1997, DeCandia et al. 2007 §4.2). Each broker
//! has many points on a circle, and a queue's name is hashed to a position on it. Walking from
//! there, the first serving broker owns the queue and the first R distinct live brokers store its
//! messages. Any broker accepts a request and routes it to the owner.
//!
//! **Produce.** The owner logs the message, copies it to the replicas, and answers the producer
//! once it is on R disks (`acks: all`) or on the owner's (`acks: leader`). A write takes time, and
//! a crash before its `persist` loses it. A producer that gets no answer retries at another broker
//! with the same id, by which brokers detect duplicates.
//!
//! **Commit.** A `min_replicas` above 0 acts as Kafka's `min.insync.replicas`. A message is
//! committed once every unsuspected replica has it, and at least that many; consumers see only
//! committed messages. With fewer unsuspected replicas and `acks: all`, the owner refuses new
//! messages.
//!
//! **Consume.** The owner delivers the oldest ready message with a receipt and hides it for
//! `visibility_ms`. An acknowledgement with the latest receipt turns the message into a tombstone
//! on all replicas (after the timeout, see `late_ack`). An unacknowledged message becomes visible
//! again, and after `max_receives` deliveries it goes to the dead-letter queue. This is
//! *at-least-once* delivery as in AMQP 0-9-1 and SQS: a message may arrive twice, so consumers must
//! be idempotent.
//!
//! A repeated request gets the same delivery, with its first deadline. Only the owner's memory
//! holds deadlines, so a new owner gives every unacknowledged delivery a whole timeout, however old
//! it is.
//!
//! **Scheduling.** A message may have a delay and a priority. Its consumer may return it (`nack`)
//! or restart its visibility timeout (`extend`); a new owner knows of neither. `redrive` makes dead
//! letters ready again, with the same id and `max_receives` more attempts. Only the owner that has
//! executed one of these calls recognises its duplicates, until it restarts or loses the queue.
//! While two brokers serve a queue, each orders only the messages that it knows. With shared
//! storage and a link that fails in one direction, that can last until the owner finds none ready.
//!
//! **Failures.** Brokers send heartbeats and suspect a peer that is silent for `suspect_ms`. The
//! next broker on the ring takes over with the messages it has and replicates them to its
//! successor. A restarted broker does not serve until its peers confirm that it has caught up. Both
//! sides of a partition keep serving, so duplicates are possible but nothing is lost. A side with
//! fewer than `min_replicas` brokers (by default R) cannot answer a producer.
//!
//! **Membership.** A table has one entry per broker, which only that broker changes
//! ([`protocol::members`]). A joining broker receives its copies before it becomes a member, so
//! it waits while it suspects R members. A leaving one serves until it has handed everything over.
//! A broker deletes a copy only if it is not a replica of the queue and the owner, using the same
//! table, confirms that all R replicas have the message on disk, in the same or a later stage and
//! with its latest delivery. This is safe: in the newest table under which a copy was deleted, all
//! R replicas still have the message or its tombstone.
//!
//! **Storage** is `replicated`, as above, or `shared`: all brokers use one durable store, as in
//! services backed by Redis. There is then no handover, and everything depends on the store. The
//! store records a delivery before the consumer gets the message, and rejects a delivery or an
//! acknowledgement that another owner has overtaken. Before any other answer to a consumer, the
//! owner fetches the queue. The visibility timeout starts when the message is sent.
//!
//! **Guarantees.** `checks/model.rs` checks these against what consumers request and are told.
//!
//! - An acknowledgement is confirmed only to the consumer that got its receipt, and only once its
//!   tombstone is on a disk. From then on, some disk always has the tombstone.
//! - A broker with the tombstone never delivers the message. With replicated storage, a broker
//!   without it may, if it serves the queue before the tombstone arrives. That takes a change of
//!   owner: a crash, a partition, a false suspicion, a join or a leave. Standard SQS queues make
//!   the same exception (`DeleteMessage`). With shared storage, only a delivery that began before
//!   the tombstone was stored can still arrive.
//! - A receipt is refused after a later delivery that the broker has made or been told of. A broker
//!   forgets a delivery only when it deletes its copy, after all replicas have the delivery. With
//!   shared storage, every broker's deliveries count.
//! - A dead letter was sent to consumers `max_receives` times. A delivery counts even if the
//!   network loses it. It also counts if its broker records it, but crashes, loses the queue or is
//!   overtaken by a second owner before sending it.
//!
//! Differences from production systems: queues are not split into partitions, tombstones (a few
//! bytes each) are kept forever, and delivery counts are replicated asynchronously, so a new owner
//! may miss a delivery. A message becomes a dead letter as soon as its last delivery expires.
//!
//! **The code.** `protocol.rs` has the messages, and `protocol/broker/owner.rs` serves a queue.
//! `checks` tests the rules, `presentation` shows a run, and `spec` lists the settings and
//! operations.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod checks;
mod migrations;
mod presentation;
mod protocol;
mod scenarios;
mod spec;

use lightcone_protocol::{Capabilities, LabFor};
pub use protocol::{
    BrokerReply, ClientRequest, Delivery, Disk, FetchId, Id, MemberStatus, MembershipTable,
    Message, MessagePhase, MessageStage, Note, Queue, Receipt, RefusalReason, Request, Ring,
    SafeCopy, Schedule, Setup, State, StoredMessage, Timer, Version, Write,
};

pub const SUMMARY: lightcone_spec::LabSummary = spec::SPEC.summary();

/// This lab's entry in the list of labs.
pub static LAB: LabFor<Queue> = LabFor::with(Capabilities {
    history: true,
    ..Capabilities::NONE
});
