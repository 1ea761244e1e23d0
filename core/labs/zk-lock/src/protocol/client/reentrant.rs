//! Reentrant locks, modelled on Curator's `InterProcessReadWriteLock`. Each client acts as one
//! thread.
//!
//! 1. Locking again in the same mode only raises a local hold count. The last matching unlock
//!    deletes the node.
//! 2. A writer may also take the read lock, and *downgrades* by then releasing the write lock. The
//!    read node reuses the write node's sequence number, so it stays ahead of waiting writers
//!    (github.com/apache/curator/pull/445). It also keeps the fencing token, since a newer one
//!    would make the file reject those writers.
//! 3. There is no upgrade: a reader that requests the write lock waits for itself.

use super::recipe::{AttemptPhase, EndReason, LockAttempt};
use super::{Client, file_jobs};
use crate::protocol::note::HoldCountNote;
use crate::protocol::setup::LockMode;
use crate::protocol::{Ctx, Effects, Note};
use lightcone_trace::RecordId;
use std::rc::Rc;

/// Decides how each deferred request proceeds, once the client's earlier requests for that lock
/// have been answered.
pub(super) fn resolve_deferred(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    // Requests made after a close belong to the next session.
    if !ctx.setup.reentrant || client.is_closing() {
        return;
    }

    let deferred: Vec<u32> = client
        .locks
        .iter()
        .filter(|(_, a)| a.phase == AttemptPhase::Deferred && a.end.is_none())
        .map(|(id, _)| *id)
        .collect();
    for id in deferred {
        let Some(mut attempt) = client.locks.remove(&id) else {
            continue;
        };
        let same_lock =
            |a: &LockAttempt| a.path == attempt.path && a.is_user_requested() && a.end.is_none();

        // Locking again in the same mode needs no node, so the attempt ends here.
        let held = client
            .locks
            .values_mut()
            .find(|a| same_lock(a) && a.is_held() && a.mode == attempt.mode);
        if let (Some(held), Some((request, _))) = (held, &attempt.user_request) {
            if !ctx.setup.broken.no_hold_count {
                held.hold_count += 1;
            }
            reply_with_hold_count(held, *request, true, out);
            file_jobs::on_unlocked(ctx, client, id, out);
            continue;
        }

        let mut earlier = client.locks.range(..id);
        let is_earlier_waiting = earlier.any(|(_, a)| same_lock(a) && !a.is_held());
        if !is_earlier_waiting {
            // If the client holds the write lock, this is the read lock of a downgrade.
            if let Some(write) = client
                .locks
                .values()
                .find(|a| same_lock(a) && a.is_held() && a.mode == LockMode::Exclusive)
            {
                attempt.write_node = write.node.clone();
                attempt.accesses = write.accesses;
            }
            attempt.phase = AttemptPhase::Create;
        } else if !attempt.blocking {
            attempt.end = Some(EndReason::Refused);
        }
        client.locks.insert(id, attempt);
    }
}

/// Answers a request that changed only the hold count.
pub(super) fn reply_with_hold_count(
    held: &LockAttempt,
    request: RecordId,
    acquired: bool,
    out: &mut Effects,
) {
    let Some(node) = &held.node else { return };
    let nested = HoldCountNote {
        path: Rc::clone(&held.path),
        mode: held.mode,
        token: node.token,
        hold_count: held.hold_count,
        acquired,
        result: held.result_name(acquired),
    };
    out.reply(request, Note::Nested(Box::new(nested)));
}

/// Whether a write node must stay until the read node of a downgrade is in place.
pub(super) fn is_downgrading(client: &Client, write: &LockAttempt) -> bool {
    write.node.is_some()
        && client
            .locks
            .values()
            .any(|read| read.write_node == write.node && read.phase != AttemptPhase::Held)
}
