//! Names a switch that breaks the protocol, where it changes what happens.

use super::wording::job_of;
use super::{Episodes, Event, Fact};
use crate::protocol::note::LockStatus::{Granted, Waiting};
use crate::protocol::setup::LockMode;
use crate::protocol::tree::Op;
use crate::protocol::{Job, Note};

pub(super) const PERSISTENT_NODES: &str =
    "Ephemeral nodes are switched off, so its node stays in the queue.";

impl Episodes {
    /// A sentence that names the switch that caused a fact, if any did.
    pub(super) fn switch_behind(&self, event: &Event<'_, '_>, fact: &Fact) -> Option<&'static str> {
        let broken = &event.cx.ctx.setup.broken;
        let record = event.record;
        let has_claim = |status| {
            self.clients[usize::from(record.node)]
                .claim(status)
                .is_some()
        };

        let (applies, sentence) = match (fact, event.cx.history.note(record)) {
            (Fact::Accessed { .. }, Some(Note::Accessed(access))) if broken.no_fencing => (
                access.request.token < access.fence,
                "Fencing is switched off.",
            ),
            (Fact::Accessed { is_late: true }, Some(Note::Accessed(access))) => (
                broken.fence_writes_only && access.accepted,
                "Fencing is switched off for reads.",
            ),
            (Fact::Granted(_), Some(Note::Lock(lock))) if broken.sort_by_name => (
                self.queues
                    .predecessor(self.queues.find(&lock.node)?)
                    .is_some(),
                "It jumps the queue, which a switch sorts by name.",
            ),
            (Fact::Granted(_), Some(Note::Lock(lock))) if broken.downgrade_requeues => (
                lock.mode == LockMode::Shared
                    && self
                        .queues
                        .predecessor(self.queues.find(&lock.node)?)
                        .is_some(),
                "A switch has put its read node at the end of the queue.",
            ),
            (Fact::Queued(node, ..), _) if node.seq < 0 => (
                broken.sequence_wraps,
                "A switch has let its sequence number wrap around.",
            ),
            (Fact::Queued(node, ..), _) if broken.no_guid => {
                let own = self
                    .queues
                    .nodes
                    .iter()
                    .filter(|other| other.session == node.session);
                let known_count = self.clients[usize::from(node.client)].claims.len();
                (
                    own.count() > known_count + 1,
                    "Guids are switched off, so it does not recognise its earlier node.",
                )
            }
            (Fact::Queued(..) | Fact::Committed | Fact::Expired(..), _) => (
                broken.commit_without_quorum && !event.reaches_majority(record.node),
                "A switch lets the leader commit this without a majority.",
            ),
            (Fact::Reconnected, _) => (
                broken.watches_forgotten && has_claim(Waiting),
                "Restoring watches is switched off.",
            ),
            (Fact::SessionLost { .. }, _) => (
                broken.deaf_to_expiry && has_claim(Granted),
                "A switch makes it keep using its lock.",
            ),
            (Fact::Requested, _) if broken.close_keeps_waiting => (
                has_claim(Waiting) && matches!(job_of(event.cx, record)?, Job::Tree(Op::Close)),
                "Cancelling its lock requests is switched off.",
            ),
            (Fact::Replied, Some(Note::Nested(_))) => {
                (broken.no_hold_count, "Counting is switched off.")
            }
            (Fact::WatchedInVain, _) => (
                broken.check_then_watch,
                "The check for this is switched off.",
            ),
            _ => return None,
        };
        applies.then_some(sentence)
    }
}
