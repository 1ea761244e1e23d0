//! Who gets a lock, who waits, and who loses one.

use super::{LISTED_MAX, Writer, agree, join_clauses, lock_names};
use crate::presentation::episodes::requests::{Delay, Operation, Topic};
use crate::presentation::labels;
use crate::protocol::locks::{LockEffect, LockEffectKind};
use crate::protocol::{
    AppliedEntry, ClientReply, ClientRequest, Command, Job, Message, Mode, Outcome, Request,
};
use lightcone_base::format::capitalised;
use lightcone_lab_common::labels::short_name;
use lightcone_protocol::episodes::{EpisodeId, Wording, count_in_words, join_with_and};
use lightcone_trace::{DropReason, NodeId, RecordId, drop_reason};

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
    effects_of(applied, kind)
        .filter(|effect| (effect.token > 0) == were_held)
        .map(|effect| &*effect.resource)
        .collect()
}

/// Empty, or such as " and loses lock a".
fn aborted_locks(applied: &AppliedEntry) -> String {
    match &lost_locks(applied, LockEffectKind::Aborted, true)[..] {
        locks @ [_, ..] if aborted_clients(applied).len() == 1 => {
            format!(" and loses {}", lock_names(locks))
        }
        _ => String::new(),
    }
}

impl Writer<'_, '_> {
    pub(super) fn describe_operation(&self, episode: EpisodeId) -> Option<Wording> {
        let operation = self.state.operations.get(episode)?;
        let (name, applied) = (self.name(operation.client), self.applied(operation.commit));
        let (heading, mut text) = match operation.topic {
            Topic::Request | Topic::NextCommand | Topic::Retry | Topic::Duplicate => {
                self.describe_command(episode, operation)?
            }
            Topic::Expiry => ("Lease expires", self.describe_session_end(operation)),
            Topic::SessionEnd => (
                self.minor_heading(episode, "Session ends"),
                self.describe_session_end(operation),
            ),
            Topic::WaitTimeout => {
                let awaited = lock_names(&lost_locks(applied?, LockEffectKind::Aborted, false));
                (
                    "Wait timeout",
                    format!(
                        "{name} has waited too long for {awaited}, so it is aborted{}.",
                        aborted_locks(applied?)
                    ),
                )
            }
            Topic::LateAnswer => {
                let answer = match self.answer(operation.answer)? {
                    ClientReply::Outcome(outcome) => {
                        labels::outcome_name(*outcome).replace('-', " ")
                    }
                    ClientReply::Table(table) => {
                        join_clauses(&self.describe_table(&table.machine, |_, _| true))
                    }
                    _ => "aborted".into(),
                };
                (
                    self.minor_heading(episode, "Answer"),
                    format!("{name} finally gets its answer: {answer}."),
                )
            }
        };
        text.extend(applied.and_then(|applied| self.describe_grants(operation.client, applied)));
        text.extend(
            operation
                .paused_holder
                .map(|client| format!(" {} is paused and does not know yet.", self.name(client))),
        );
        if let Some(loss) = operation
            .lost_answer
            .filter(|&loss| drop_reason(self.at(loss)) != DropReason::Act)
        {
            let client = self.name(self.cx.history.trace.message(self.at(loss).message).to);
            let answer = if operation.answer > Some(loss) {
                "first answer"
            } else {
                "answer"
            };
            text += &format!(
                " The {answer} to {client} is lost {}.",
                self.loss_reason(loss)
            );
        }
        Some(Wording::new(heading, text))
    }

    fn answer(&self, receipt: Option<RecordId>) -> Option<&ClientReply> {
        if let Message::Answer { answer, .. } = self.cx.history.message(self.at(receipt?))? {
            Some(answer)
        } else {
            None
        }
    }

    /// A sentence about the other clients that get a lock.
    fn describe_grants(&self, client: NodeId, applied: &AppliedEntry) -> Option<String> {
        let grants: Vec<&LockEffect> = effects_of(applied, LockEffectKind::Granted)
            .filter(|grant| grant.client != client)
            .collect();
        let describe = |grants: &[&LockEffect]| {
            let clients: Vec<NodeId> = grants.iter().map(|grant| grant.client).collect();
            format!(
                "{} {} lock {}",
                self.names(&clients),
                agree(clients.len(), "gets", "share"),
                short_name(&grants[0].resource)
            )
        };
        let clauses: Vec<String> = grants
            .chunk_by(|a, b| a.resource == b.resource)
            .map(describe)
            .collect();
        match clauses.len() {
            0 => None,
            1..=LISTED_MAX => Some(format!(" {}.", join_clauses(&clauses))),
            count => Some(format!(" Waiting clients get {count} locks.")),
        }
    }

    /// Empty, or a sentence after a space.
    fn describe_delay(&self, operation: &Operation) -> String {
        let at_first = if operation.commit.is_some() {
            " at first"
        } else {
            ""
        };
        match operation.delay {
            None => String::new(),
            Some(Delay::EarlierRequest) => " It must finish an earlier request first.".into(),
            Some(Delay::Lost(loss)) => {
                let (reason, route) = (
                    self.loss_reason(loss),
                    self.cx.history.trace.message(self.at(loss).message),
                );
                let retry = if operation.commit.is_some() {
                    ", so it retries"
                } else {
                    ""
                };
                match operation.losses as usize {
                    count @ 2.. => {
                        let losses = format!(
                            "At first, {}",
                            count_in_words(count, "", "requests or replies are lost")
                        );
                        match self.loss_reason(operation.last_loss.unwrap_or(loss)) {
                            last if last != reason => {
                                format!(" {losses}: one {reason}, and another {last}.")
                            }
                            _ if count == 2 => format!(" {losses} {reason}."),
                            _ => format!(" {losses}, at least two of them {reason}."),
                        }
                    }
                    _ if self.answer(Some(loss)).is_some() => {
                        format!(
                            " A redirect from {} is lost {reason}{retry}.",
                            self.name(route.from)
                        )
                    }
                    _ if drop_reason(self.at(loss)) == DropReason::Crashed => {
                        format!(" Its message is lost {reason}{retry}.")
                    }
                    _ => format!(
                        " Its message to {} is lost {reason}{retry}.",
                        self.name(route.to)
                    ),
                }
            }
            Some(Delay::Unavailable(server, state)) => {
                format!(" It tries {}, which is {state}.", self.name(server))
            }
            Some(Delay::NoLeader) => format!(" It finds no leader{at_first}."),
            Some(Delay::NoMajority(leader)) => {
                format!(" It tries {}, which has no majority.", self.name(leader))
            }
            Some(Delay::Replication) => " Message loss between the servers delays it.".into(),
        }
    }

    /// A heading, and what follows "asks".
    fn describe_task(
        &self,
        episode: EpisodeId,
        operation: &Operation,
    ) -> Option<(&'static str, String)> {
        let acquire = |locks: &[&str], mode| {
            (
                "Lock",
                format!(
                    "for {}{}",
                    if mode == Mode::Shared { "shared " } else { "" },
                    lock_names(locks)
                ),
            )
        };
        let job = match (operation.ask.clone(), self.request(episode)) {
            (Some(ClientRequest::Acquire(lock, mode)), _) => Job::Acquire(lock, mode),
            (Some(ClientRequest::Release(lock)), _) => Job::Release(lock),
            (Some(_), _) => Job::Locks,
            (None, Some(Request::Client(job, _))) => job,
            (None, _) => return None,
        };
        Some(match job {
            Job::Acquire(lock, mode) => acquire(&[&lock], mode),
            Job::Work {
                resources, mode, ..
            } => acquire(
                &resources.iter().map(|lock| &**lock).collect::<Vec<_>>(),
                mode,
            ),
            Job::Release(lock) => ("Release", format!("to release {}", lock_names(&[&lock]))),
            Job::Locks => ("Read", "for the lock table".into()),
        })
    }

    fn describe_command(
        &self,
        episode: EpisodeId,
        operation: &Operation,
    ) -> Option<(&'static str, String)> {
        let (name, delay) = (self.name(operation.client), self.describe_delay(operation));
        let (heading, task) = self.describe_task(episode, operation)?;
        let asks = match operation.topic {
            Topic::Duplicate => format!("{name}'s request {task} takes effect again"),
            Topic::Retry => format!("{name}'s request {task} gets through"),
            _ => format!("{name} asks {task}"),
        };
        let Some(commit) = operation.commit else {
            return Some((
                "Request",
                match operation.leader {
                    _ if !delay.is_empty() => format!("{asks}.{delay}"),
                    Some(leader) => {
                        format!(
                            "{asks}. {} has the request, but no majority has confirmed it yet.",
                            self.name(leader)
                        )
                    }
                    None => format!("{asks}, and has no answer yet."),
                },
            ));
        };
        let leader = self.name(self.at(commit).node);
        let Some(applied) = self.applied(operation.commit) else {
            let result = match self.answer(operation.answer) {
                Some(ClientReply::Table(table)) => {
                    let sender = self.name(
                        self.cx
                            .history
                            .trace
                            .message(self.at(operation.answer?).message)
                            .from,
                    );
                    format!(
                        "{sender} answers that {}",
                        join_clauses(&self.describe_table(&table.machine, |_, _| true))
                    )
                }
                _ => format!("{leader} sends it"),
            };
            return Some((heading, format!("{asks}.{delay} {result}.")));
        };
        if !aborted_clients(applied).is_empty() {
            return Some(self.describe_abort(operation, applied, &asks, &delay));
        }
        let is_plain = delay.is_empty()
            && operation.topic != Topic::Retry
            && operation.topic != Topic::Duplicate;
        let text = match applied.reply.map(|reply| reply.outcome) {
            Some(Outcome::Granted(_)) if applied.effects.is_empty() => {
                format!("{asks}.{delay} It already holds it, so {leader} grants it again.")
            }
            Some(Outcome::Granted(_)) if is_plain && operation.topic == Topic::NextCommand => {
                format!("{asks}, and gets it.")
            }
            Some(Outcome::Granted(_)) if !is_plain => {
                format!("{asks}.{delay} {leader} grants the lock.")
            }
            Some(Outcome::Granted(_)) => {
                format!("{asks}. {leader} commits the request and grants it.")
            }
            Some(Outcome::Queued) if is_plain => {
                return Some((
                    "Wait",
                    format!("{asks}, and {}.", self.describe_wait(operation)),
                ));
            }
            Some(Outcome::Queued) => {
                return Some((
                    "Wait",
                    format!(
                        "{asks}.{delay} {name} then {}.",
                        self.describe_wait(operation)
                    ),
                ));
            }
            Some(Outcome::Released) if is_plain && !applied.effects.is_empty() => {
                format!(
                    "{name} releases {}.",
                    lock_names(&[&applied.effects[0].resource])
                )
            }
            Some(Outcome::Released) => format!("{asks}.{delay} {leader} commits the release."),
            Some(Outcome::Kept(count)) => {
                format!(
                    "{asks}.{delay} It keeps the lock until {}.",
                    count_in_words(count as usize, "more release", "more releases")
                )
            }
            Some(Outcome::NotHeld) => {
                format!("{asks}.{delay} It does not hold the lock, so nothing changes.")
            }
            _ => format!("{asks}.{delay} Its session has ended, so nothing changes."),
        };
        Some((heading, text))
    }

    fn describe_wait(&self, operation: &Operation) -> String {
        if operation.blockers.is_empty() {
            "is queued".into()
        } else {
            format!("waits for {}", self.names(&operation.blockers))
        }
    }

    fn describe_abort(
        &self,
        operation: &Operation,
        applied: &AppliedEntry,
        asks: &str,
        delay: &str,
    ) -> (&'static str, String) {
        let (name, victims, loses) = (
            self.name(operation.client),
            aborted_clients(applied),
            aborted_locks(applied),
        );
        let names = self.names(&victims);
        let result = match applied.reply.map(|reply| reply.outcome) {
            Some(Outcome::Granted(_)) => format!(" {name}'s request is granted."),
            Some(Outcome::Queued) => format!(" {name} {}.", self.describe_wait(operation)),
            _ => String::new(),
        };
        let abort = match &applied.cycles[..] {
            [] if victims == [operation.client] => {
                format!("{name} may not wait for an older client, so it is aborted")
            }
            [] => format!(
                "{name} is older, so {names} {} aborted",
                agree(victims.len(), "is", "are")
            ),
            [cycle] if !self.cx.ctx.setup.locks.victim_outside_cycle => {
                format!(
                    "{names} is {}, so it is aborted",
                    if cycle.len() == 2 {
                        "younger"
                    } else {
                        "the youngest"
                    }
                )
            }
            _ => format!("{names} {} aborted", agree(victims.len(), "is", "are")),
        };
        let (heading, cycle) = if applied.cycles.is_empty() {
            ("Abort", "")
        } else {
            ("Deadlock", ", which closes a cycle")
        };
        (
            heading,
            format!("{asks}{cycle}.{delay} {abort}{loses}.{result}"),
        )
    }

    fn describe_session_end(&self, operation: &Operation) -> String {
        let name = self.name(operation.client);
        let mut sentences = Vec::new();
        if operation.topic == Topic::Expiry {
            let reason = match operation.delay {
                Some(Delay::Unavailable(_, state)) => format!(" while it is {state}"),
                Some(Delay::NoLeader) => " while there is no leader".into(),
                Some(Delay::NoMajority(leader)) => {
                    format!(" while {} has no majority", self.name(leader))
                }
                Some(Delay::Lost(loss)) => {
                    format!(" after a renewal is lost {}", self.loss_reason(loss))
                }
                _ => String::new(),
            };
            sentences.push(format!("{name}'s lease expires{reason}."));
        }
        let given_up = self.believed_locks(operation.given_up);
        let locks = (!given_up.is_empty()).then(|| lock_names(&given_up));
        let lost = join_with_and(
            locks
                .as_deref()
                .into_iter()
                .chain(operation.fails_request.then_some("its request")),
        );
        if !lost.is_empty() && operation.topic == Topic::Expiry {
            sentences.push(format!("It gives up {lost}."));
        } else if !lost.is_empty() {
            sentences.push(format!(
                "{name} notices that its lease has expired, and gives up {lost}."
            ));
        }
        if let (Some(commit), Some(applied)) = (operation.commit, self.applied(operation.commit)) {
            let result = match &lost_locks(applied, LockEffectKind::Expired, true)[..] {
                [] => {
                    format!(
                        "cancels its wait for {}",
                        lock_names(&lost_locks(applied, LockEffectKind::Expired, false))
                    )
                }
                locks => format!("takes back {}", lock_names(locks)),
            };
            let leader = self.name(self.at(commit).node);
            sentences.push(match *applied.entry.command {
                Command::Register { .. } => {
                    format!("{name} opens a new session, so {leader} {result}.")
                }
                _ if sentences.is_empty() => {
                    format!("{leader} commits the expiry of {name}'s lease and {result}.")
                }
                _ => format!("{leader} commits the expiry and {result}."),
            });
        }
        sentences.join(" ")
    }

    pub(super) fn describe_operations(&self, episodes: &[EpisodeId]) -> Option<Wording> {
        const NOUNS: [[&str; 2]; 7] = [
            ["grant", "grants"],
            ["wait", "waits"],
            ["release", "releases"],
            ["read", "reads"],
            ["abort", "aborts"],
            ["lost message", "lost messages"],
            ["request still open", "requests still open"],
        ];
        let (mut totals, mut clients, mut unsent) = ([0; NOUNS.len()], Vec::new(), 0);
        let is_request = matches!(
            self.state.operations.get(episodes[0])?.topic,
            Topic::Request | Topic::NextCommand | Topic::Retry | Topic::Duplicate
        );
        for &episode in episodes {
            let operation = self.state.operations.get(episode)?;
            let applied = self.applied(operation.commit);
            let count = |kind| applied.map_or(0, |applied| effects_of(applied, kind).count());
            let counts = [
                count(LockEffectKind::Granted),
                usize::from(!operation.blockers.is_empty()),
                count(LockEffectKind::Released),
                usize::from(operation.commit.is_some() && applied.is_none()),
                applied.map_or(0, |applied| aborted_clients(applied).len()),
                operation.losses as usize + usize::from(operation.lost_answer.is_some()),
                usize::from(operation.ask.is_some() && operation.commit.is_none()),
            ];
            totals
                .iter_mut()
                .zip(counts)
                .for_each(|(total, count)| *total += count);
            if is_request && operation.ask.is_none() {
                unsent += 1;
            } else if let Err(position) = clients.binary_search(&operation.client) {
                clients.insert(position, operation.client);
            }
        }
        let (kind, names) = (self.log.episode(episodes[0]).kind, self.names(&clients));
        if unsent == episodes.len() {
            let count = capitalised(&count_in_words(unsent, "", "requests"));
            return Some(Wording::new(&count, format!("{count} wait to be sent.")));
        }
        // A request that had to wait is counted where it is sent.
        let count = episodes.len() - unsent;
        let heading = capitalised(&count_in_words(count, kind.singular, kind.plural));
        let results = totals
            .into_iter()
            .zip(NOUNS)
            .filter(|(total, _)| *total > 0);
        let results = join_with_and(
            results.map(|(total, [singular, plural])| count_in_words(total, singular, plural)),
        );
        let clients = match (is_request, kind.is_headline) {
            (true, true) => String::new(),
            (true, false) => format!(" from {names}"),
            (false, _) => format!(" of {names}"),
        };
        let with = if results.is_empty() { "" } else { ", with " };
        Some(Wording::new(
            &heading,
            format!(
                "{heading}{clients} {}{with}{results}.",
                agree(count, "follows", "follow")
            ),
        ))
    }
}
