//! Anti-entropy (Demers et al. 1987, §1.3): two nodes compare clocks and exchange the writes that
//! either lacks.
//!
//! Replication messages may be lost, or missed while a node is down. Each node therefore
//! periodically sends its clock to one peer, in round-robin order. The peer replies with the writes
//! that the clock does not cover. If the peer is behind too, it adds its own clock and is repaired
//! in the same way. Comparing clocks is enough, because each node's writes are applied in sequence.
//! If any of these messages is lost, a later round makes up for it.

use super::{CHECKPOINT_INTERVAL, Ctx, Disk, Effects, Message, Node, Timer, Version};
use lightcone_trace::NodeId;
use std::sync::Arc;

/// Maximum number of writes per repair. A node that is far behind catches up in several rounds.
const REPAIR_VERSIONS_MAX: usize = 64;

/// Arms the timer with up to a quarter period of jitter, so that the nodes do not all send at once.
pub(crate) fn arm_timer(ctx: &Ctx, out: &mut Effects) {
    if !ctx.setup.no_anti_entropy && ctx.setup.nodes.count() > 1 {
        let period_us = ctx.setup.anti_entropy_us;
        out.arm(Timer::AntiEntropy, period_us, period_us + period_us / 4);
    }
}

/// Starts a round by sending this node's clock to the next peer.
pub(crate) fn start_round(ctx: &Ctx, me: NodeId, node: &mut Node, out: &mut Effects) {
    let peers: Vec<NodeId> = ctx.setup.nodes.all_except(me).collect();
    // Start with this node's successor.
    let peer_index = (usize::from(me) + node.next_peer) % peers.len();
    node.next_peer = (node.next_peer + 1) % peers.len();
    out.send(
        peers[peer_index],
        Message::Digest {
            clock: node.replica.clock.as_slice().into(),
        },
    );
    arm_timer(ctx, out);
}

/// Replies to a peer's clock with the writes it lacks, and with this node's clock if this node is
/// behind.
pub(crate) fn on_digest(from: NodeId, node: &Node, disk: &Disk, clock: &[u32], out: &mut Effects) {
    if node.replica.clock.as_slice() == clock {
        return;
    }
    let versions = missing_writes(disk, clock);
    let behind = !node.replica.covers(clock);
    if behind || !versions.is_empty() {
        let clock = behind.then(|| node.replica.clock.as_slice().into());
        out.send(from, Message::Repair { versions, clock });
    }
}

/// If a repair included the peer's clock, sends back the writes that the peer lacks.
pub(crate) fn on_repair(from: NodeId, disk: &Disk, clock: Option<&[u32]>, out: &mut Effects) {
    let Some(clock) = clock else { return };
    let versions = missing_writes(disk, clock);
    if !versions.is_empty() {
        out.send(
            from,
            Message::Repair {
                versions,
                clock: None,
            },
        );
    }
}

/// The first logged writes that `clock` does not cover. The log is in causal order, so any prefix
/// can be applied.
fn missing_writes(disk: &Disk, clock: &[u32]) -> Arc<[Arc<Version>]> {
    // Skip the part of the log up to the last checkpoint that `clock` covers.
    let covered = |checkpoint: &Arc<[u32]>| {
        checkpoint
            .iter()
            .zip(clock)
            .all(|(written, known)| written <= known)
    };
    let start = disk.clock_checkpoints.partition_point(covered) * CHECKPOINT_INTERVAL;

    let is_missing = |v: &&Arc<Version>| v.seq > clock[usize::from(v.origin)];
    disk.log
        .iter_from(start)
        .filter(is_missing)
        .take(REPAIR_VERSIONS_MAX)
        .cloned()
        .collect()
}
