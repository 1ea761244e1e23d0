//! The sentences and the heading of one episode.

use super::clauses::Clauses;
use super::{BATCH, Cx, EXPIRY, Fact, Obstacle, REQUEST, SEQUEL, is_turn};
use crate::protocol::file::FileOp;
use crate::protocol::note::{AccessNote, ClientReplyNote, LockStatus};
use crate::protocol::setup::{self, DEFAULT_LOCK_PATH, LockMode};
use crate::protocol::tree::{Op, WatchEvent};
use crate::protocol::{Job, Message, Note, OpResult, Push, ToClient, ToServer, Zab};
use lightcone_base::format::{capitalised, quoted};
use lightcone_lab_common::labels::{short_name, shorten, shorten_message};
use lightcone_protocol::episodes::{
    EpisodeKind, Wording, count_in_words, join_with_and, loss_reason,
};
use lightcone_spec::Values;
use lightcone_trace::{NodeId, Record, RecordId};

pub(super) type Facts = [(RecordId, Fact)];

/// Longer lists are only counted.
pub(super) const LISTED_MAX: usize = 4;

pub(super) fn lock_name(path: &str) -> String {
    if path == DEFAULT_LOCK_PATH {
        "the lock".into()
    } else {
        format!("lock {}", short_name(path))
    }
}

pub(super) fn note_at<'a>(cx: &Cx<'a>, id: RecordId) -> Option<&'a Note> {
    cx.history.note(cx.history.trace.record(id))
}

pub(super) fn name_at<'a>(cx: &Cx<'a>, id: RecordId) -> &'a str {
    cx.ctx.name(cx.history.trace.record(id).node)
}

/// The value that a record writes to the counter.
pub(super) fn counter_at(cx: &Cx<'_>, id: RecordId) -> Option<u64> {
    let Note::Accessed(access) = note_at(cx, id)? else {
        return None;
    };
    (access.accepted && matches!(access.request.op, FileOp::SetCounter(_)))
        .then_some(access.counter)
}

/// "1 and 2", "4 to 29".
pub(super) fn list_values(values: &[u64]) -> String {
    match values {
        [first, _, .., last] if values.is_sorted_by(|a, b| a + 1 == *b) => {
            format!("{first} to {last}")
        }
        [.., last] if values.len() > LISTED_MAX => {
            format!("{} values (the last is {last})", values.len())
        }
        _ => join_with_and(values.iter().map(u64::to_string)),
    }
}

fn with_obstacle(name: &str, obstacle: Obstacle) -> String {
    obstacle.map_or_else(
        || name.into(),
        |obstacle| format!("{name}, which is {obstacle}"),
    )
}

fn quote(text: &str) -> String {
    quoted(&shorten(text))
}

pub(super) fn message_noun(message: &Message) -> Option<&'static str> {
    Some(match message {
        Message::ToServer {
            says: ToServer::Request { op, .. },
            ..
        }
        | Message::Zab(Zab::Forward { op, .. }) => match op {
            Op::Create { .. } => "create request",
            Op::Delete { .. } => "delete request",
            _ => "request",
        },
        Message::ToClient {
            says:
                ToClient::Push {
                    what: Push::Event { .. },
                    ..
                },
            ..
        } => "watch notification",
        Message::ToClient {
            says: ToClient::Push { .. },
            ..
        }
        | Message::Accessed { .. } => "reply",
        Message::Access(request) if request.op.is_read() => "read",
        Message::Access(_) => "write",
        Message::Notification { .. } => "vote",
        Message::ToServer {
            says: ToServer::Connect { .. },
            ..
        } => "connection request",
        _ => return None,
    })
}

fn job_of(cx: &Cx<'_>, record: &Record) -> Option<Job> {
    let request = cx.history.request(record)?;
    setup::parse_request(
        request.operation.name,
        Values::new(request.operation.args, &request.args),
    )
    .ok()
}

/// What follows "asks".
fn describe_job(job: &Job) -> String {
    let watching = |watch: bool| if watch { " with a watch" } else { "" };
    match job {
        Job::Lock {
            path,
            mode: LockMode::Shared,
            ..
        } => format!("to share {}", lock_name(path)),
        Job::Lock { path, .. } => format!("for {}", lock_name(path)),
        Job::Cancel(path) => format!("to stop waiting for {}", lock_name(path)),
        Job::Unlock(path, _) => format!("to release {}", lock_name(path)),
        Job::Increment { times, .. } => format!(
            "for {}",
            count_in_words(*times as usize, "increment", "increments")
        ),
        Job::Append { text, .. } => format!("to append {}", quote(text)),
        Job::Write { text, .. } => format!("to write {}", quote(text)),
        Job::Read { .. } => "to read the file".into(),
        Job::Tree(Op::Create { path, .. }) => format!("to create {}", short_name(path)),
        Job::Tree(Op::Delete { path, .. }) => format!("to delete {}", short_name(path)),
        Job::Tree(Op::Set { path, data, .. }) => {
            format!("to set {} to {}", short_name(path), quote(data))
        }
        Job::Tree(Op::List { path, watch }) => {
            format!("to list {}{}", short_name(path), watching(*watch))
        }
        Job::Tree(Op::Exists { path, watch }) => {
            format!("to check {}{}", short_name(path), watching(*watch))
        }
        Job::Tree(Op::Get { path }) => format!("to read {}", short_name(path)),
        Job::Tree(Op::GetAndWatch { path }) => {
            format!("to read {}{}", short_name(path), watching(true))
        }
        Job::Tree(Op::Sync) => "to sync with the leader".into(),
        Job::Tree(Op::Close) => "to close its session".into(),
    }
}

fn describe_reply(reply: &ClientReplyNote) -> String {
    let job = describe_job(&reply.job);
    if !reply.ok {
        let job = if matches!(reply.job, Job::Increment { .. }) {
            "to finish counting".into()
        } else {
            job
        };
        let job = job
            .strip_prefix("for ")
            .map_or_else(|| job.clone(), |lock| format!("to get {lock}"));
        return match reply.result {
            "unknown" | "ConnectionLoss" => {
                format!("cannot tell whether the request {job} took effect")
            }
            "lost" => format!("fails {job} (lock lost)"),
            result => format!("fails {job} ({})", result.replace('-', " ")),
        };
    }
    // "to set /a" becomes "sets /a".
    let done = job.trim_start_matches("to ").replacen(' ', "s ", 1);
    match &reply.tree_result {
        Some(OpResult::Created(path, _)) => format!("creates {}", shorten_message(path)),
        Some(OpResult::Children(names)) => {
            format!(
                "{done}, and finds {}",
                count_in_words(names.len(), "child", "children")
            )
        }
        Some(OpResult::Stat(node)) => {
            format!(
                "{done}, and finds {} node",
                if node.is_some() { "the" } else { "no such" }
            )
        }
        Some(OpResult::Data(data, _)) => format!("{done}, and gets {}", quote(data)),
        _ => done,
    }
}

struct Writer<'a, 'b> {
    cx: &'b Cx<'a>,
    facts: &'b Facts,
    clauses: Clauses<'a>,
}

impl Writer<'_, '_> {
    /// Whether a later fact about the same process passes a test.
    fn is_followed_by(&self, id: RecordId, test: impl Fn(Fact) -> bool) -> bool {
        self.facts.iter().any(|&(later, fact)| {
            later > id && test(fact) && name_at(self.cx, later) == name_at(self.cx, id)
        })
    }

    /// What a fact says about the process of its record, unless a later one implies it.
    fn predicate(&self, id: RecordId, fact: Fact) -> Option<String> {
        let (cx, record) = (self.cx, self.cx.history.trace.record(id));
        let name = |node: NodeId| cx.ctx.name(node);
        Some(match (fact, cx.history.note(record)) {
            (Fact::Requested, _) => {
                let job = job_of(cx, record)?;
                let is_answered = self.facts.iter().any(|&(reply, fact)| {
                    fact == Fact::Replied && cx.history.trace.record(reply).cause == id
                });
                let is_done = match job {
                    // The close comes before the deletions that it causes.
                    Job::Tree(Op::Close) if is_answered => {
                        return Some("closes its session".into());
                    }
                    Job::Unlock(..) => self.is_followed_by(id, |fact| fact == Fact::Left),
                    Job::Append { .. } | Job::Write { .. } | Job::Read { .. } => {
                        matches!(self.facts, [_, (_, Fact::Accessed { .. })])
                    }
                    _ => false,
                };
                (!is_answered && !is_done).then(|| format!("asks {}", describe_job(&job)))?
            }
            (Fact::Busy, _) => "has to finish its earlier work first".into(),
            (Fact::Disconnected, _) => "waits for a connection".into(),
            (Fact::Replied, Some(Note::Replied(reply)))
                if matches!(reply.job, Job::Tree(Op::Close)) && self.facts[0].0 == record.cause =>
            {
                return None;
            }
            (Fact::Replied, Some(Note::Replied(reply))) => describe_reply(reply),
            (Fact::Replied, Some(Note::Nested(nested))) => {
                let verb = if nested.acquired {
                    "re-enters"
                } else {
                    "unlocks but keeps"
                };
                format!(
                    "{verb} {}, with a hold count of {}",
                    lock_name(&nested.path),
                    nested.hold_count
                )
            }
            (Fact::Notified { is_waiter: true }, _) => "is woken by its watch".into(),
            (Fact::Notified { .. }, _) => describe_watch_event(cx.history.message(record)?)?,
            (
                Fact::Granted {
                    rival,
                    is_node_gone,
                    ..
                },
                Some(Note::Lock(lock)),
            ) => {
                let (verb, lock) = (
                    if lock.mode == LockMode::Shared {
                        "shares"
                    } else {
                        "gets"
                    },
                    lock_name(&lock.path),
                );
                match rival {
                    _ if is_node_gone => format!("takes {lock}, although its node is gone"),
                    Some(rival) => format!(
                        "{verb} {lock}, which {} still believes it holds",
                        name(rival)
                    ),
                    None => format!("{verb} {lock}"),
                }
            }
            (Fact::Left, Some(Note::Lock(lock))) => {
                match (lock.status == LockStatus::Lost, lock.was_granted) {
                    (false, true)
                        if self.is_followed_by(id, |fact| matches!(fact, Fact::Stalled(_))) =>
                    {
                        format!("asks to release {}", lock_name(&lock.path))
                    }
                    (false, true) if lock.mode == LockMode::Shared => {
                        format!("releases its share of {}", lock_name(&lock.path))
                    }
                    (false, true) => format!("releases {}", lock_name(&lock.path)),
                    (false, false) => "leaves the queue".into(),
                    (true, true) => format!("gives up {}", lock_name(&lock.path)),
                    (true, false) => "loses its place in the queue".into(),
                }
            }
            _ => return self.ensemble_predicate(fact, cx.history.note(record)),
        })
    }

    /// Like [`Writer::predicate`], for connections and elections.
    fn ensemble_predicate(&self, fact: Fact, note: Option<&Note>) -> Option<String> {
        let name = |node: NodeId| self.cx.ctx.name(node);
        let is_one_of_many = || {
            self.facts
                .iter()
                .filter(|(_, fact)| matches!(fact, Fact::Suspended { .. }))
                .count()
                > 2
        };
        Some(match (fact, note) {
            (Fact::Connected { .. }, _) if is_one_of_many() => "reconnects".into(),
            (Fact::Suspended { .. }, _) if is_one_of_many() => "is disconnected".into(),
            (Fact::Stalled(node), _) => {
                format!("waits for {}", with_obstacle(name(node), Some("paused")))
            }
            (
                Fact::Connected {
                    is_new_session: true,
                    ..
                },
                _,
            ) => "opens a new session".into(),
            (Fact::Connected { previous, .. }, Some(Note::Connection(connection))) => {
                match previous {
                    Some(previous) if previous != connection.server => {
                        format!("moves its session to {}", name(connection.server))
                    }
                    _ => format!("reconnects to {}", name(connection.server)),
                }
            }
            (
                Fact::Suspended {
                    obstacle,
                    has_lost_heartbeat,
                },
                Some(Note::Connection(connection)),
            ) => {
                // Either of the two may be the one that is cut off.
                let server = with_obstacle(
                    name(connection.server),
                    obstacle.filter(|obstacle| *obstacle != "cut off"),
                );
                let reason = if has_lost_heartbeat && obstacle.is_none() {
                    " after a loss of heartbeats"
                } else {
                    ""
                };
                format!("loses its connection to {server}{reason}")
            }
            (Fact::SessionLost { is_told: true }, _) => {
                "learns that its session has expired".into()
            }
            (Fact::SessionLost { .. }, _) => "sees its session time out on its own clock".into(),
            (
                Fact::Looking {
                    was_leader: true,
                    has_majority: false,
                },
                _,
            ) => "steps down for lack of a majority".into(),
            (
                Fact::Looking {
                    was_leader: true, ..
                },
                _,
            ) => "steps down".into(),
            (
                Fact::Looking {
                    has_majority: false,
                    ..
                },
                _,
            ) => "looks for a leader, but cannot reach a majority".into(),
            (Fact::Looking { .. }, _)
                if self.facts.iter().all(|(_, fact)| *fact != Fact::Leading) =>
            {
                "looks for a leader".into()
            }
            (Fact::Leading, Some(Note::Stands(status))) => {
                format!("is elected leader for epoch {}", status.epoch)
            }
            (Fact::Following, Some(Note::Stands(status))) => {
                format!("follows {} in epoch {}", name(status.leader?), status.epoch)
            }
            _ => return None,
        })
    }

    fn add_fact(&mut self, id: RecordId, fact: Fact) {
        let (cx, clauses) = (self.cx, &mut self.clauses);
        let name = |node: NodeId| cx.ctx.name(node);
        match fact {
            Fact::Queued {
                client,
                ahead,
                obstacle,
                is_first,
                is_overtaken,
            } => clauses.add(
                name(client),
                match ahead {
                    Some(ahead) if ahead == client => "queues behind its own node".into(),
                    Some(ahead) if is_overtaken => {
                        format!(
                            "queues behind {}, whose later request overtakes it",
                            name(ahead)
                        )
                    }
                    Some(ahead) => {
                        format!("queues behind {}", with_obstacle(name(ahead), obstacle))
                    }
                    None => if is_first {
                        "is first in the queue"
                    } else {
                        "joins the queue"
                    }
                    .to_string(),
                },
            ),
            Fact::Expired {
                client,
                obstacle,
                is_old,
            } => clauses.add_sentence(match obstacle {
                _ if is_old => format!("An abandoned session of {} expires", name(client)),
                Some(obstacle) => {
                    format!("{}'s session expires while it is {obstacle}", name(client))
                }
                None => format!(
                    "{}'s session expires, as the leader has not heard from it in time",
                    name(client)
                ),
            }),
            Fact::NodeDeleted { client, seq, next } => {
                let next = next
                    .map(|next| format!(", so {} is first in the queue", name(next)))
                    .unwrap_or_default();
                clauses.add_sentence(format!("{}'s node #{seq} is deleted{next}", name(client)));
            }
            Fact::NodeStays(seq) => clauses.add_sentence(format!(
                "Node #{seq} is not ephemeral, so it stays in the queue"
            )),
            Fact::Accessed {
                is_late,
                loses_increment,
            } => {
                if let Some(Note::Accessed(access)) = note_at(cx, id) {
                    self.add_access(access, is_late, loses_increment);
                }
            }
            _ => {
                if let Some(predicate) = self.predicate(id, fact) {
                    self.clauses.add(name_at(cx, id), predicate);
                }
            }
        }
    }

    fn add_access(&mut self, access: &AccessNote, is_late: bool, loses_increment: bool) {
        let (client, token) = (self.cx.ctx.name(access.client), access.request.token);
        let (verb, object) = match &access.request.op {
            FileOp::Read => ("read", "the file".into()),
            FileOp::SetCounter(value) => ("write", value.to_string()),
            FileOp::Append(text) => ("append", quote(text)),
            FileOp::Replace(text) => ("write", quote(text)),
        };
        if !access.accepted {
            let fence = access.fence;
            return self.clauses.add_sentence(format!(
                "{client} tries to {verb} {object}, but the file refuses: token {token} is older \
                 than {fence}"
            ));
        }
        let lateness = if is_late {
            " without holding the lock, and the file accepts it"
        } else {
            ""
        };
        self.clauses
            .add(client, format!("{verb}s {object}{lateness}"));
        if loses_increment {
            self.clauses.add_sentence(
                "The counter had reached that value already, so an increment is lost",
            );
        }
    }

    fn add_waiters(&mut self) {
        let ctx = self.cx.ctx;
        let woken = self.facts.iter().filter_map(|&(id, fact)| {
            if let Fact::StillBehind(ahead) = fact {
                Some((id, ahead))
            } else {
                None
            }
        });
        let woken: Vec<_> = woken
            .filter(|(id, _)| {
                !self.is_followed_by(*id, |fact| matches!(fact, Fact::Granted { .. }))
            })
            .collect();
        for &(id, ahead) in &woken {
            let predicate = if ctx.setup.watch_all {
                "wakes up for nothing: the herd effect".into()
            } else {
                format!("has to wait for {}", ctx.name(ahead))
            };
            self.clauses.add(name_at(self.cx, id), predicate);
        }
        if let Some((_, Fact::Granted { waiters, .. })) = self
            .facts
            .iter()
            .rfind(|(_, fact)| matches!(fact, Fact::Granted { .. }))
            && woken.is_empty()
        {
            let waiters = ctx
                .names
                .iter()
                .enumerate()
                .filter(|(node, _)| waiters >> node & 1 == 1);
            waiters.for_each(|(_, name)| self.clauses.add(name, "waits meanwhile"));
        }
    }
}

/// A sentence for each reason why messages are lost.
pub(super) fn add_losses(cx: &Cx<'_>, facts: &Facts, clauses: &mut Clauses<'_>) {
    let mut reasons: Vec<(String, Vec<&Record>)> = Vec::new();
    for (id, _) in facts.iter().filter(|(_, fact)| *fact == Fact::MessageLost) {
        let loss = cx.history.trace.record(*id);
        let reason = loss_reason(cx.history.trace, &cx.ctx.names, loss);
        match reasons.iter_mut().find(|(known, _)| *known == reason) {
            Some((_, losses)) => losses.push(loss),
            None => reasons.push((reason, vec![loss])),
        }
    }
    let identify = |loss: &Record| {
        let message = cx.history.trace.message(loss.message);
        (
            cx.history
                .message(loss)
                .and_then(message_noun)
                .unwrap_or("message"),
            message.from,
            message.to,
        )
    };
    for (reason, losses) in reasons {
        let first @ (noun, from, to) = identify(losses[0]);
        let name = |node| {
            if node == cx.ctx.setup.file_node() {
                "the file"
            } else {
                cx.ctx.name(node)
            }
        };
        let message = format!("{noun} from {} to {}", name(from), name(to));
        let sentence = match losses.len() {
            1 => format!("a {message} is lost {reason}"),
            count if losses.iter().all(|loss| identify(loss) == first) => {
                format!(
                    "{} of a {message} are lost {reason}",
                    count_in_words(count, "", "copies")
                )
            }
            count => format!(
                "{} are lost {reason}",
                count_in_words(count, "", "requests or replies")
            ),
        };
        // Losses are told last, even if the outcome follows them.
        let is_overcome = facts
            .last()
            .is_some_and(|(_, fact)| *fact != Fact::MessageLost);
        clauses.add_sentence(if is_overcome {
            format!("Along the way, {sentence}")
        } else {
            capitalised(&sentence)
        });
    }
}

fn heading(cx: &Cx<'_>, kind: &EpisodeKind, facts: &Facts) -> Option<String> {
    if is_turn(kind) {
        let mut grants = facts
            .iter()
            .filter(|(_, fact)| matches!(fact, Fact::Granted { .. }));
        let holder = name_at(cx, grants.next()?.0);
        return Some(if grants.next().is_some() {
            "Shared turn".into()
        } else {
            format!("{holder}'s turn")
        });
    }
    if *kind == REQUEST || *kind == BATCH {
        return Some(
            match facts
                .iter()
                .filter(|(_, fact)| *fact == Fact::Requested)
                .count()
            {
                1 => match job_of(cx, cx.history.trace.record(facts[0].0))? {
                    Job::Tree(Op::List { .. }) => "List".into(),
                    job @ (Job::Unlock(..) | Job::Cancel(_) | Job::Tree(_)) => {
                        capitalised(job.name())
                    }
                    _ => "Request".into(),
                },
                count => capitalised(&count_in_words(count, "", "requests")),
            },
        );
    }
    let heading = match facts
        .iter()
        .rfind(|(_, fact)| *fact != Fact::MessageLost)
        .or(facts.last())?
        .1
    {
        Fact::Following => "Rejoining",
        Fact::Looking { .. } => "Leader search",
        Fact::Leading => "Election",
        Fact::Suspended { .. } => "Disconnection",
        _ if *kind == EXPIRY => "Expiry",
        _ if *kind != SEQUEL => return None,
        Fact::Connected { .. } => "New session",
        Fact::MessageLost | Fact::Stalled(_) => "Delay",
        Fact::Queued { .. } => "Queueing",
        _ => "Progress",
    };
    Some(heading.into())
}

pub(super) fn describe(cx: &Cx<'_>, kind: &EpisodeKind, facts: &Facts) -> Wording {
    let mut writer = Writer {
        cx,
        facts,
        clauses: Clauses::default(),
    };
    let is_herd = |id: RecordId| {
        cx.ctx.setup.watch_all
            && facts
                .iter()
                .any(|&(same, fact)| same == id && matches!(fact, Fact::StillBehind(_)))
    };
    let told = facts.iter().filter(|&&(id, fact)| match fact {
        Fact::Notified { .. } => !is_herd(id),
        _ => fact != Fact::MessageLost,
    });
    let told: Vec<_> = told.collect();
    let increment = |&(id, fact): &(RecordId, Fact)| {
        counter_at(cx, id).filter(|_| {
            fact == Fact::Accessed {
                is_late: false,
                loses_increment: false,
            }
        })
    };
    for run in told.chunk_by(|a, b| increment(a).is_some() && increment(b).is_some()) {
        match note_at(cx, run[0].0) {
            Some(Note::Accessed(access)) if run.len() > 1 => {
                let values: Vec<u64> = run.iter().filter_map(|fact| increment(fact)).collect();
                writer.clauses.add(
                    cx.ctx.name(access.client),
                    format!("writes {}", list_values(&values)),
                );
            }
            _ => writer.add_fact(run[0].0, run[0].1),
        }
    }
    writer.add_waiters();
    add_losses(cx, facts, &mut writer.clauses);
    Wording::new(
        heading(cx, kind, facts).unwrap_or_else(|| capitalised(kind.singular)),
        writer.clauses.finish(),
    )
}

fn describe_watch_event(message: &Message) -> Option<String> {
    let Message::ToClient {
        says:
            ToClient::Push {
                what: Push::Event {
                    watch, happened, ..
                },
                ..
            },
        ..
    } = message
    else {
        return None;
    };
    let change = match happened {
        WatchEvent::Created => "was created",
        WatchEvent::Deleted => "was deleted",
        WatchEvent::Changed => "has changed",
        WatchEvent::Children => "has different children",
    };
    Some(format!(
        "learns from its watch that {} {change}",
        short_name(&watch.path)
    ))
}
