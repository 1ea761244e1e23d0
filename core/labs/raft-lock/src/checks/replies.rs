//! Compares what clients are told with the sequential model.
//!
//! The order of the log is the order of the linearization, and an entry takes effect when the first
//! server applies it. So no search for an order is needed.

use super::model::{Deviations, LockModel, TableRows};
use super::{AppliedCursor, applied_entry};
use crate::protocol::locks::Grants;
use crate::protocol::{
    ClientReply, ClientReplyNote, Command, Ctx, Index, Job, LockTable, Message, Note, Outcome,
    RaftLock,
};
use lightcone_base::shared_vec::SharedVec;
use lightcone_lab_common::labels::quote_name;
use lightcone_protocol::{Check, CheckContext, RuleViolation, table_as};
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::any::Any;
use std::collections::BTreeMap;

/// A client's session as its own messages show it.
#[derive(Clone, Copy, Debug, Default)]
struct ClientLease {
    session: u32,
    /// The send time of the last message that the client knows to have renewed its lease.
    renewed_us: Option<u64>,
}

/// Every reply agrees with the model. This check keeps the model for all other checks.
#[derive(Clone, Debug, Default)]
pub(super) struct Service {
    pub(super) model: LockModel,
    pub(super) cursor: AppliedCursor,
    /// Set if the current record has made the model execute an entry.
    pub(super) executed: Option<Deviations>,
    /// Set if the current record reports a count of acquisitions that a duplicate has changed.
    pub(super) miscounted_client: Option<NodeId>,
    leases: BTreeMap<NodeId, ClientLease>,
}

impl Service {
    /// Whether a client must assume that its session has expired, whatever the servers know.
    pub(super) fn has_lease_run_out(&self, ctx: &Ctx, client: NodeId, now_us: u64) -> bool {
        let renewed_us = self.leases.get(&client).and_then(|lease| lease.renewed_us);
        renewed_us.is_none_or(|us| now_us >= us + ctx.setup.lease_us)
    }

    /// Follows a message that is being sent. Describes the violation if it is a wrong answer.
    fn on_send(&mut self, ctx: &Ctx, from: NodeId, to: NodeId, sent: &Message) -> Option<String> {
        match *sent {
            Message::Ask { session, .. } => {
                let lease = self.leases.entry(from).or_default();
                if lease.session != session {
                    *lease = ClientLease {
                        session,
                        renewed_us: None,
                    };
                }
                None
            }
            Message::Answer { .. } => {
                let claim = self.false_claim(to, sent)?;
                Some(format!(
                    "{} tells {} {claim}.",
                    ctx.name(from),
                    ctx.name(to)
                ))
            }
            _ => None,
        }
    }

    /// The first thing that an answer says about a session and that the model denies.
    fn false_claim(&mut self, client: NodeId, message: &Message) -> Option<String> {
        let Message::Answer {
            session,
            told,
            answer,
            ..
        } = message
        else {
            return None;
        };
        let has_ended = self.model.has_ended(client, *session);
        if matches!(answer, ClientReply::Outcome(Outcome::Expired)) && !has_ended {
            return Some(format!("that session {session} has ended, but it is open"));
        }

        // A server that is behind reports an earlier state. That is judged once the client acts on
        // it.
        let status = told
            .as_ref()
            .filter(|told| told.index == self.cursor.index)?;
        let known = self.model.clients.get(&client);
        let is_open = !has_ended && known.is_some_and(|known| known.session == *session);
        let none = Grants::default();
        let grants = known
            .filter(|_| is_open)
            .map_or(&none, |known| &known.grants);
        if let ClientReply::Outcome(Outcome::Granted(token)) = answer
            && grants.values().all(|(held, _)| held != token)
        {
            return Some(format!(
                "that it holds a lock with token {token}, but it does not"
            ));
        }

        let listed = status.held_locks.as_ref()?;
        if grants.digest() == listed.digest() {
            return None;
        }
        let has_right_tokens = grants
            .values()
            .map(|g| g.0)
            .eq(listed.values().map(|l| l.0));
        if has_right_tokens && known.is_some_and(|known| known.last_duplicate.is_some()) {
            self.miscounted_client = Some(client);
            return None;
        }
        Some("which locks it holds, but the list is wrong".into())
    }

    /// Whether the model did what a client reports for a job, after the record of the request.
    fn is_true(&self, ctx: &Ctx, record: &Record, reply: &ClientReplyNote, told: Outcome) -> bool {
        let client = record.node;
        let request = record.cause;
        if told == Outcome::Expired {
            let session = self.leases.get(&client).map_or(0, |lease| lease.session);
            return self.model.has_ended(client, session)
                || self.has_lease_run_out(ctx, client, record.at_us);
        }

        let Some(known) = self.model.clients.get(&client) else {
            return false;
        };
        let Some(last) = (known.last_command.as_ref()).filter(|last| last.record > request) else {
            return false;
        };
        match (&reply.job, &*last.command, told) {
            (Job::Acquire(name, wanted), Command::Acquire { resource, mode, .. }, _) => {
                let is_right = match told {
                    Outcome::Aborted => known.last_abort >= Some(last.record),
                    _ => told == last.outcome && told == Outcome::Granted(reply.token),
                };
                (name, wanted) == (resource, mode) && is_right
            }
            (Job::Release(name), Command::Release { resource, .. }, _) => {
                name == resource && told == last.outcome
            }
            (Job::Work { .. }, _, Outcome::Aborted) => known.last_abort > Some(request),
            (Job::Work { resources, .. }, Command::Release { resource, .. }, _) => {
                resources.last() == Some(resource) && told == last.outcome
            }
            _ => false,
        }
    }

    fn on_reply(&self, ctx: &Ctx, record: &Record, reply: &ClientReplyNote) -> Option<String> {
        let told = reply.outcome?;
        if self.is_true(ctx, record, reply, told) {
            return None;
        }
        let job = match &reply.job {
            Job::Acquire(name, _) => format!("its request for {}", quote_name(name)),
            Job::Release(name) => format!("its release of {}", quote_name(name)),
            Job::Work { .. } | Job::Locks => "its job".into(),
        };
        let result = match told {
            Outcome::Granted(token) => format!("was granted with token {token}"),
            Outcome::Released => "freed the lock".into(),
            Outcome::Kept(_) => "left the lock held".into(),
            Outcome::NotHeld => "found the lock not held".into(),
            Outcome::Aborted => "was aborted".into(),
            Outcome::Expired => "ended with its session".into(),
            Outcome::Queued | Outcome::Registered => "is unfinished".into(),
        };
        Some(format!(
            "{} reports that {job} {result}, but the committed commands give another result.",
            ctx.name(record.node)
        ))
    }
}

impl Check<RaftLock> for Service {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        let rules = &cx.ctx.setup.locks;
        let applied = self.cursor.advance(cx, record);
        self.executed = applied.map(|entry| self.model.execute(rules, entry, id, record.at_us));
        self.miscounted_client = None;

        let (explain, events) = match record.kind {
            RecordKind::Send => {
                let explain = record.sent_messages().find_map(|message| {
                    let to = cx.history.trace.message(message).to;
                    let sent = cx.history.messages.at(message as usize);
                    self.on_send(cx.ctx, record.node, to, sent)
                });
                (explain?, vec![id])
            }
            RecordKind::Receive => {
                if let Message::Answer {
                    session,
                    told: Some(status),
                    ..
                } = cx.history.message(record)?
                    && let Some(lease) = self.leases.get_mut(&record.node)
                    && lease.session == *session
                {
                    lease.renewed_us = lease.renewed_us.max(status.renewed_us);
                }
                return None;
            }
            RecordKind::Reply if let Some(Note::Replied(reply)) = cx.history.note(record) => {
                let explain = self.on_reply(cx.ctx, record, reply)?;
                (explain, vec![record.cause, id])
            }
            _ => return None,
        };
        Some(RuleViolation { explain, events })
    }

    fn shared_table(&self) -> Option<&dyn Any> {
        Some(self)
    }
}

/// A read returns the model's table as of an entry no older than the last commit before the read.
#[derive(Clone, Debug, Default)]
pub(super) struct ReadLinearizable {
    /// Each increase of the highest commit index on any server, with its record.
    commits: SharedVec<(RecordId, Index)>,
    /// The digest of the model's table after each entry, so that earlier tables need not be kept.
    digests: SharedVec<u64>,
}

fn table_digest(table: &LockTable) -> u64 {
    let mut rows = TableRows::default();
    for (name, lock) in table.resources.iter() {
        let holders = (lock.holders.iter()).map(|h| (h.client, h.mode, h.token, h.count));
        let waiters = lock.queue.iter().map(|w| (w.client, w.mode, 0, 0));
        rows.set(name, Some(holders.chain(waiters).collect()));
    }
    rows.digest()
}

impl Check<RaftLock> for ReadLinearizable {
    fn observe_with_table(
        &mut self,
        table: &dyn Any,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        if let Some(applied) = applied_entry(cx, record) {
            let service = table_as::<Service>(table);
            if service.executed.is_some() {
                self.digests.push(service.model.rows.digest());
            }
            let last = self.commits.len().checked_sub(1);
            if applied.commit > last.map_or(0, |last| self.commits.at(last).1) {
                self.commits.push((id, applied.commit));
            }
        }
        if record.kind != RecordKind::Reply {
            return None;
        }
        let Some(Note::Replied(reply)) = cx.history.note(record) else {
            return None;
        };
        let read = reply.table.as_ref()?;
        let name = cx.ctx.name(record.node);

        // The read must reflect the last commit before its request, `record.cause`.
        let earlier_commits = self.commits.partition_point(|(at, _)| *at < record.cause);
        if let Some(last) = earlier_commits.checked_sub(1)
            && let (committed_at, commit) = *self.commits.at(last)
            && read.index < commit
        {
            let explain = format!(
                "Entry {commit} was committed before {name}'s read began, but the reply shows the \
                 locks as of entry {}.",
                read.index
            );
            let events = vec![committed_at, record.cause, id];
            return Some(RuleViolation { explain, events });
        }

        let expected = match (read.index as usize).checked_sub(1) {
            Some(position) => self.digests.get(position).copied(),
            None => Some(TableRows::default().digest()),
        };
        (expected != Some(table_digest(&read.machine))).then(|| RuleViolation {
            explain: format!(
                "{name} reads a lock table that differs from the result of the commands up to \
                 entry {}.",
                read.index
            ),
            events: vec![record.cause, id],
        })
    }
}
