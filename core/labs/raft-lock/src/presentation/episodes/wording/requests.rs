//! Who gets a lock, who waits, and who loses one.

use super::{LISTED_MAX, Writer, join_clauses, lock_names, name_message};
use crate::presentation::episodes::{Fact, note_at};
use crate::protocol::locks::{LockEffect, LockEffectKind};
use crate::protocol::{
    AppliedEntry, ClientRequest, Command, Job, Message, Mode, Note, Outcome, Request,
};
use lightcone_base::format::capitalised;
use lightcone_base::sort::set_of;
use lightcone_protocol::episodes::{
    Clause, EpisodeId, Wording, count_in_words, has_own_lanes, join_with_and, loss_reason,
};
use lightcone_trace::{NodeId, RecordId};

fn lock_in_mode(lock: &str, mode: Mode) -> String {
    locks_in_mode(&[lock], mode)
}

fn locks_in_mode(locks: &[&str], mode: Mode) -> String {
    let prefix = if mode == Mode::Shared { "shared " } else { "" };
    format!("{prefix}{}", lock_names(locks))
}

/// What follows "asks" or "the request".
pub(super) fn purpose(ask: &ClientRequest) -> String {
    match ask {
        ClientRequest::Acquire(lock, mode) => format!("for {}", lock_in_mode(lock, *mode)),
        ClientRequest::Release(lock) => format!("to release {}", lock_names(&[lock])),
        ClientRequest::Locks => "for the lock table".into(),
        ClientRequest::Register => "for a new session".into(),
    }
}

/// Like [`purpose`], for all of a job's commands.
pub(in crate::presentation::episodes) fn whole_job_purpose(job: Job) -> Option<String> {
    let Job::Work {
        resources, mode, ..
    } = &job
    else {
        return job_purpose(job);
    };
    let locks = Vec::from_iter(resources.iter().map(|lock| &**lock));
    Some(format!("for {}", locks_in_mode(&locks, *mode)))
}

/// The [`purpose`] of a job's first command.
fn job_purpose(job: Job) -> Option<String> {
    Some(purpose(&match job {
        Job::Acquire(lock, mode) => ClientRequest::Acquire(lock, mode),
        Job::Work {
            resources, mode, ..
        } => ClientRequest::Acquire(resources.first()?.clone(), mode),
        Job::Release(lock) => ClientRequest::Release(lock),
        Job::Locks => ClientRequest::Locks,
    }))
}

fn effects_of(applied: &AppliedEntry, kind: LockEffectKind) -> impl Iterator<Item = &LockEffect> {
    applied
        .effects
        .iter()
        .filter(move |effect| effect.kind == kind)
}

fn aborted_clients(applied: &AppliedEntry) -> Vec<NodeId> {
    let mut clients: Vec<NodeId> = effects_of(applied, LockEffectKind::Aborted)
        .map(|effect| effect.client)
        .collect();
    clients.dedup();
    clients
}

/// The locks that an abort or expiry takes from their holders, or else those whose queues it
/// leaves.
fn lost_locks(applied: &AppliedEntry, kind: LockEffectKind, were_held: bool) -> Vec<&str> {
    let effects = effects_of(applied, kind).filter(|effect| (effect.token > 0) == were_held);
    let locks = set_of(effects.map(|effect| &*effect.resource));
    locks.into_iter().collect()
}

impl Writer<'_, '_> {
    /// The [`purpose`] of an episode's command, which may not have been sent yet.
    fn task(&self, episode: EpisodeId) -> Option<String> {
        let Some(Request::Client(job, _)) = self.request(episode) else {
            return self
                .state
                .operations
                .get(episode)?
                .ask
                .as_ref()
                .map(purpose);
        };
        job_purpose(job)
    }

    pub(super) fn request_clause(
        &self,
        episode: EpisodeId,
        id: RecordId,
        fact: &Fact,
    ) -> Option<Clause> {
        let task = self.task(episode);
        let (heading, verb, rest) = match *fact {
            Fact::Request => ("Request", "ask", task?),
            Fact::Postponed(duty) => ("Request", "must", format!("first {duty}")),
            Fact::SentLate => ("Request", "now send", format!("its request {}", task?)),
            Fact::PausedServer => (
                "Request",
                "try",
                format!("{}, which is paused", self.peer(id)),
            ),
            Fact::NoLeader => (
                "No leader",
                "hear",
                format!("that {} knows no leader", self.peer(id)),
            ),
            Fact::ReachesMinorityLeader => {
                let rest = format!("{}'s request, but cannot reach a majority", self.peer(id));
                ("No majority", "receive", rest)
            }
            Fact::Retry => {
                let name = self.name(self.at(id).node);
                let clause = Clause::new(
                    id,
                    self.peer(id),
                    "reach",
                    format!("{name} with a retry of its request {}", task?),
                );
                return Some(
                    clause
                        .briefly(format!("{name} with a retry"))
                        .headed("Retry"),
                );
            }
            Fact::SlowReplication => ("Replication", "have", "had to resend an entry".into()),
            Fact::Loss => return Some(self.describe_loss(id)?.headed("Loss")),
            Fact::Duplicate => ("Duplicate", "apply", format!("the request {} again", task?)),
            Fact::PausedHolder(client) => {
                return Some(Clause::new(
                    id,
                    self.name(client),
                    "be",
                    "paused and does not know yet",
                ));
            }
            Fact::OldSession(client) => {
                let name = self.name(client);
                let text =
                    format!("The grant is for the old session, so {name} never holds the lock.");
                return Some(Clause::sentence(id, text));
            }
            Fact::LateAnswer => {
                let answer = name_message(self.cx.history.message(self.at(id))?);
                (
                    "Answer",
                    "finally get",
                    format!("{answer} from {}", self.peer(id)),
                )
            }
            Fact::Read { server } => {
                let Note::Replied(reply) = note_at(self.cx, id)? else {
                    return None;
                };
                let table = self.describe_table(&reply.table.as_ref()?.machine, |_, _| true);
                (
                    "Read",
                    "get",
                    format!("{}'s answer: {}", self.name(server), join_clauses(&table)),
                )
            }
            Fact::LeaseEnd { belief } => {
                let locks = lock_names(&self.believed_locks(belief));
                (
                    "Lease expires",
                    "give",
                    format!("up {locks}, because its lease has expired"),
                )
            }
            Fact::RequestExpired => (
                "Lease expires",
                "abandon",
                "its request along with its expired session".into(),
            ),
            _ => return None,
        };
        Some(self.clause(id, verb, rest).headed(heading))
    }

    fn describe_loss(&self, id: RecordId) -> Option<Clause> {
        let history = &self.cx.history;
        let record = self.at(id);
        let route = history.trace.message(record.message);
        let from = self.name(route.from);
        let to = self.name(route.to);
        let reason = loss_reason(history.trace, &self.cx.ctx.names, record);
        let message = match history.message(record)? {
            Message::Ask { .. } => format!("{from}'s message to {to}"),
            other => format!("{} from {from} to {to}", capitalised(&name_message(other))),
        };
        Some(Clause::new(id, message, "be", format!("lost {reason}")))
    }

    /// What the leader does at a commit. If a figure may have one lane for all servers, the
    /// sentence names that lane.
    fn commit_clause(&self, id: RecordId, verb: &'static str, rest: impl Into<String>) -> Clause {
        let is_first_term = self
            .applied(id)
            .is_some_and(|applied| applied.entry.term == 1);

        if is_first_term && !has_own_lanes(self.log) {
            Clause::new(id, "The lock manager", verb, rest)
        } else {
            self.clause(id, verb, rest)
        }
    }

    /// The command's own result, and what follows for other clients.
    pub(super) fn describe_commit(&self, id: RecordId, blockers: &[NodeId]) -> Option<Vec<Clause>> {
        let applied = self.applied(id)?;
        let (client, mut clauses) = match *applied.entry.command {
            Command::Acquire {
                call,
                ref resource,
                mode,
            } => {
                let lock = lock_in_mode(resource, mode);
                let mut clauses = self
                    .describe_aborts(id, call.client, &lock)
                    .unwrap_or_default();
                if let Some(mut result) = self.describe_result(id, call.client, &lock, blockers) {
                    // If there is an abort, its heading names the step.
                    if !clauses.is_empty() {
                        result.heading = None;
                    }
                    clauses.push(result);
                }
                if effects_of(applied, LockEffectKind::Granted)
                    .any(|grant| grant.client == call.client)
                {
                    let grant = format!("{lock} to {}", self.name(call.client));
                    let grant = self.commit_clause(id, "grant", grant);
                    let follows_abort = !aborted_clients(applied).is_empty();
                    clauses.push(if follows_abort {
                        grant
                    } else {
                        grant.briefly("it")
                    });
                }
                (call.client, clauses)
            }
            Command::Release { call, ref resource } => {
                let lock = lock_names(&[resource]);
                (
                    call.client,
                    vec![self.describe_result(id, call.client, &lock, blockers)?],
                )
            }
            Command::Withdraw { call } => {
                let lock = lock_names(&lost_locks(applied, LockEffectKind::Aborted, false));
                (call.client, self.describe_aborts(id, call.client, &lock)?)
            }
            Command::Expire { client, .. } | Command::Register { client, .. } => {
                (client, self.describe_session_end(id, client, applied))
            }
            Command::Noop | Command::Configure(_) => return None,
        };
        let grants = effects_of(applied, LockEffectKind::Granted);
        let grants: Vec<_> = grants.filter(|grant| grant.client != client).collect();
        let by_lock = grants.chunk_by(|a, b| a.resource == b.resource);
        match by_lock.clone().count() {
            ..=LISTED_MAX => clauses.extend(by_lock.map(|grants| {
                let clients: Vec<NodeId> = grants.iter().map(|grant| grant.client).collect();
                let lock = lock_in_mode(&grants[0].resource, grants[0].mode);
                self.commit_clause(id, "grant", format!("{lock} to {}", self.names(&clients)))
                    .shared()
            })),
            count => clauses.push(self.commit_clause(
                id,
                "grant",
                format!("{count} locks to waiting clients"),
            )),
        }
        Some(clauses)
    }

    fn describe_result(
        &self,
        id: RecordId,
        client: NodeId,
        lock: &str,
        blockers: &[NodeId],
    ) -> Option<Clause> {
        let name = self.name(client);
        let applied = self.applied(id)?;
        let (heading, verb, rest) = match applied.reply.map(|reply| reply.outcome) {
            Some(Outcome::Aborted) => return None,
            Some(Outcome::Granted(_)) if applied.effects.is_empty() => (
                "Lock",
                "grant",
                format!("{lock} again to {name}, which already holds it"),
            ),
            Some(Outcome::Granted(_)) if !aborted_clients(applied).is_empty() => return None,
            Some(Outcome::Granted(_)) => {
                let clause =
                    self.commit_clause(id, "commit", format!("{name}'s request for {lock}"));
                return Some(clause.briefly(format!("{name}'s request")).headed("Lock"));
            }
            Some(Outcome::Queued) if blockers.is_empty() => {
                ("Wait", "queue", format!("{name} for {lock}"))
            }
            Some(Outcome::Queued) => {
                let others = self.names(blockers);
                let clause = Clause::new(id, name, "wait", format!("for {lock} behind {others}"));
                return Some(clause.briefly(format!("for {others}")).headed("Wait"));
            }
            Some(Outcome::Released) => {
                let clause =
                    self.commit_clause(id, "commit", format!("{name}'s release of {lock}"));
                return Some(
                    clause
                        .briefly(format!("{name}'s release"))
                        .headed("Release"),
                );
            }
            Some(Outcome::Kept(count)) => {
                let rest = count_in_words(count as usize, "more release", "more releases");
                (
                    "Release",
                    "leave",
                    format!("{lock} with {name} until {rest}"),
                )
            }
            Some(Outcome::NotHeld) => (
                "Not held",
                "find",
                format!("that {name} does not hold {lock}, so nothing is released"),
            ),
            _ => (
                "Refused",
                "refuse",
                format!("{name}'s request about {lock}, because its session has ended"),
            ),
        };
        Some(self.commit_clause(id, verb, rest).headed(heading))
    }

    /// Why a client's request for a lock causes aborts, and who loses what.
    fn describe_aborts(&self, id: RecordId, client: NodeId, lock: &str) -> Option<Vec<Clause>> {
        let name = self.name(client);
        let applied = self.applied(id)?;
        let victims = Some(aborted_clients(applied)).filter(|victims| !victims.is_empty())?;
        let names = self.names(&victims);
        let cause = |verb, rest: String| Clause::new(id, name, verb, rest).headed("Abort");
        let cause = match *applied.entry.command {
            Command::Withdraw { .. } => {
                cause("have", format!("waited too long for {lock}")).headed("Wait timeout")
            }
            _ if !applied.cycles.is_empty() => {
                cause("close", format!("a cycle by waiting for {lock}"))
                    .briefly("a cycle")
                    .headed("Deadlock")
            }
            _ if victims == [client] => {
                cause("be", format!("too young to wait for {lock} under wait-die"))
                    .briefly("too young to wait under wait-die")
            }
            _ => cause("be", format!("older than {names} and wants {lock}"))
                .briefly(format!("older than {names}")),
        };
        let rank = match &applied.cycles[..] {
            _ if self.cx.ctx.setup.locks.victim_outside_cycle => "",
            [cycle] if cycle.len() == 2 => " as the younger one",
            [_] => " as the youngest",
            _ => "",
        };
        let mut clauses = vec![cause, self.commit_clause(id, "abort", names + rank)];
        if let locks @ [_, ..] = &lost_locks(applied, LockEffectKind::Aborted, true)[..] {
            clauses.push(self.commit_clause(id, "take", format!("back {}", lock_names(locks))));
        }
        Some(clauses)
    }

    fn describe_session_end(
        &self,
        id: RecordId,
        client: NodeId,
        applied: &AppliedEntry,
    ) -> Vec<Clause> {
        let name = self.name(client);
        let (heading, entry) = match *applied.entry.command {
            Command::Register { .. } => ("Session ends", format!("{name}'s new session")),
            _ => ("Lease expires", format!("the expiry of {name}'s lease")),
        };
        let mut clauses = vec![self.commit_clause(id, "commit", entry).headed(heading)];
        for (were_held, verb, words) in [(true, "take", "back"), (false, "cancel", "the wait for")]
        {
            if let locks @ [_, ..] = &lost_locks(applied, LockEffectKind::Expired, were_held)[..] {
                clauses.push(self.commit_clause(
                    id,
                    verb,
                    format!("{words} {}", lock_names(locks)),
                ));
            }
        }
        clauses
    }

    pub(super) fn describe_operations(&self, episodes: &[EpisodeId]) -> Option<Wording> {
        let mut clients = Vec::new();
        let mut open = 0;
        let mut grants = 0;
        let mut waits = 0;
        let mut releases = 0;
        let mut reads = 0;
        let mut aborts = 0;
        for &episode in episodes {
            let operation = self.state.operations.get(episode)?;
            open += usize::from(operation.commit.is_none());
            if let Err(position) = clients.binary_search(&operation.client) {
                clients.insert(position, operation.client);
            }
            for (id, fact) in self.state.facts(episode) {
                reads += usize::from(matches!(fact, Fact::Read { .. }));
                if let Fact::Commit { blockers } = fact {
                    let applied = self.applied(*id)?;
                    grants += effects_of(applied, LockEffectKind::Granted).count();
                    waits += usize::from(!blockers.is_empty());
                    releases += effects_of(applied, LockEffectKind::Released).count();
                    aborts += aborted_clients(applied).len();
                }
            }
        }
        let totals = [
            (grants, "grant", "grants"),
            (waits, "wait", "waits"),
            (releases, "release", "releases"),
            (reads, "read", "reads"),
            (aborts, "abort", "aborts"),
            (open, "not committed", "not committed"),
        ];
        let totals = totals.into_iter().filter(|(total, ..)| *total > 0);
        let results =
            join_with_and(totals.map(|(total, one, many)| count_in_words(total, one, many)));
        let kind = self.log.episode(episodes[0]).kind;
        let count = capitalised(&count_in_words(episodes.len(), kind.singular, kind.plural));
        let with = if results.is_empty() { "" } else { ", with " };
        let text = format!("{count} of {} follow{with}{results}.", self.names(&clients));
        Some(Wording::new(count, text))
    }
}
