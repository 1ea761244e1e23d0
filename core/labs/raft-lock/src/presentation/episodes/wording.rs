//! The sentences for episodes, and the closing sentence.

mod cluster;
mod elections;
mod requests;

use super::{Cx, RaftNarrator, note_at};
use crate::protocol::locks::{Resource, deadlock};
use crate::protocol::log::config::servers_in;
use crate::protocol::{AppliedEntry, LockTable, Message, Mode, Note, Request, setup};
use lightcone_base::format::capitalised;
use lightcone_lab_common::labels::short_name;
use lightcone_protocol::episodes::{
    EpisodeId, EpisodeLog, Wording, count_in_words, join_with_and, loss_reason,
};
use lightcone_spec::Values;
use lightcone_trace::{NodeId, Record, RecordId};

/// Longer lists of locks or clients end with a count.
const LISTED_MAX: usize = 3;

pub(super) struct Writer<'a, 'b> {
    pub(super) state: &'a RaftNarrator,
    pub(super) cx: &'a Cx<'b>,
    pub(super) log: &'a EpisodeLog,
}

/// "a, b, c and 4 more".
fn short_list(mut items: Vec<String>) -> String {
    if items.len() > LISTED_MAX + 1 {
        let rest = format!("{} more", items.len() - LISTED_MAX);
        items.truncate(LISTED_MAX);
        items.push(rest);
    }
    join_with_and(items)
}

/// "lock a", "locks a and b".
fn lock_names(locks: &[&str]) -> String {
    let names = locks.iter().map(|lock| short_name(lock)).collect();
    format!(
        "{} {}",
        agree(locks.len(), "lock", "locks"),
        short_list(names)
    )
}

fn agree<'a>(count: usize, singular: &'a str, plural: &'a str) -> &'a str {
    if count == 1 { singular } else { plural }
}

/// "x, y, and z".
fn join_clauses(clauses: &[String]) -> String {
    match clauses {
        [others @ .., last] if !others.is_empty() => format!("{}, and {last}", others.join(", ")),
        _ => clauses.concat(),
    }
}

pub(super) fn name_message(message: &Message) -> Option<&'static str> {
    Some(match message {
        Message::RequestVote { pre: false, .. } => "the vote request",
        Message::Vote {
            granted: true,
            pre: false,
            ..
        } => "the vote",
        Message::Vote { granted: false, .. } | Message::AppendReply { result: Err(_), .. } => {
            "the refusal"
        }
        Message::RequestVote { .. } => "the PreVote request",
        Message::Vote { .. } => "the PreVote answer",
        Message::AppendEntries { entries, .. } if entries.is_empty() => "a heartbeat",
        Message::AppendEntries { entries, .. } => agree(entries.len(), "the entry", "the entries"),
        Message::AppendReply { .. } => "the acknowledgement",
        Message::InstallSnapshot { .. } => "the snapshot",
        Message::KeepAlive { .. } => "a keep-alive",
        _ => return None,
    })
}

impl<'b> Writer<'_, 'b> {
    fn at(&self, id: RecordId) -> &'b Record {
        self.cx.history.trace.record(id)
    }

    fn name(&self, node: NodeId) -> &str {
        self.cx.ctx.name(node)
    }

    fn names(&self, nodes: &[NodeId]) -> String {
        short_list(nodes.iter().map(|&node| self.name(node).into()).collect())
    }

    fn server_names(&self, mask: u16) -> String {
        join_with_and(servers_in(mask).map(|server| self.name(server)))
    }

    fn loss_reason(&self, loss: RecordId) -> String {
        loss_reason(self.cx.history.trace, &self.cx.ctx.names, self.at(loss))
    }

    fn applied(&self, commit: Option<RecordId>) -> Option<&'b AppliedEntry> {
        if let Note::Applied(applied) = note_at(self.cx, commit?)? {
            Some(applied)
        } else {
            None
        }
    }

    fn believed_locks(&self, belief: Option<RecordId>) -> Vec<&'b str> {
        match belief.and_then(|id| note_at(self.cx, id)) {
            Some(Note::Believes(locks)) => locks.held.iter().map(|(lock, _)| &**lock).collect(),
            _ => Vec::new(),
        }
    }

    fn request(&self, episode: EpisodeId) -> Option<Request> {
        let request = self
            .cx
            .history
            .request(self.at(self.log.episode(episode).request?))?;
        let args = Values::new(request.operation.args, &request.args);
        setup::parse_request(self.cx.ctx, request.node, request.operation.name, args).ok()
    }

    /// A heading for an episode that needs none in the step of its cause.
    fn minor_heading(&self, episode: EpisodeId, heading: &'static str) -> &'static str {
        let is_sequel = self.log.episode(episode).joined_to.is_some_and(|cause| {
            let mut between = (cause + 1..episode).map(|other| self.log.episode(other));
            between.all(|other| {
                other.is_trivial || other.joined_to >= Some(cause) && other.kind.told_singly > 0
            })
        });
        if is_sequel { "" } else { heading }
    }

    pub(super) fn describe(&self, episode: EpisodeId) -> Option<Wording> {
        self.describe_operation(episode)
            .or_else(|| self.describe_election(episode))
            .or_else(|| self.describe_step_down(episode))
            .or_else(|| self.describe_catch_up(episode))
            .or_else(|| self.describe_server_request(episode))
    }

    pub(super) fn describe_repetition(&self, episodes: &[EpisodeId]) -> Option<Wording> {
        self.describe_operations(episodes)
            .or_else(|| self.describe_elections(episodes))
            .or_else(|| {
                let count = capitalised(&count_in_words(
                    episodes.len(),
                    "",
                    self.log.episode(episodes[0]).kind.plural,
                ));
                let text = self
                    .describe_catch_ups(episodes)
                    .or_else(|| self.describe_server_requests(episodes));
                let step_downs = || {
                    format!(
                        "A leader steps down {}.",
                        count_in_words(episodes.len(), "", "times")
                    )
                };
                Some(Wording::new(count, text.unwrap_or_else(step_downs)))
            })
    }

    /// Clauses that say who holds and who waits. A lock that none of its holders believes it holds
    /// is only "assigned".
    fn describe_table(
        &self,
        table: &LockTable,
        believes: impl Fn(NodeId, &str) -> bool,
    ) -> Vec<String> {
        if table.resources.is_empty() {
            return vec!["no lock is held".into()];
        }
        let owners = |lock: &Resource| {
            lock.holders
                .iter()
                .map(|holder| (holder.client, holder.mode))
                .collect::<Vec<_>>()
        };
        let mut locks: Vec<_> = table.resources.iter().collect();
        locks.sort_by_key(|(_, lock)| lock.holders.first().map(|holder| holder.client));
        let groups: Vec<_> = locks
            .chunk_by(|(_, a), (_, b)| {
                a.queue.is_empty() && b.queue.is_empty() && owners(a) == owners(b)
            })
            .collect();
        if groups.len() > LISTED_MAX + 1 {
            let waiters = table.resources.values().map(|lock| lock.queue.len()).sum();
            let held = count_in_words(table.resources.len(), "", "locks are held");
            let waits =
                (waiters > 0).then(|| count_in_words(waiters, "client waits", "clients wait"));
            return [held].into_iter().chain(waits).collect();
        }
        let mut clauses = Vec::new();
        for group in groups {
            let (lock, names): (_, Vec<&str>) =
                (group[0].1, group.iter().map(|(name, _)| &***name).collect());
            let holders: Vec<NodeId> = lock.holders.iter().map(|holder| holder.client).collect();
            let waiters: Vec<NodeId> = lock.queue.iter().map(|waiter| waiter.client).collect();
            let is_shared = lock
                .holders
                .iter()
                .all(|holder| holder.mode == Mode::Shared);
            let verb = agree(
                holders.len(),
                if is_shared { "holds shared" } else { "holds" },
                "share",
            );
            let is_believed = holders
                .iter()
                .any(|&holder| names.iter().any(|lock| believes(holder, lock)));
            let (holders, locks) = (self.names(&holders), lock_names(&names));
            clauses.push(if is_believed {
                format!("{holders} {verb} {locks}")
            } else {
                format!(
                    "{locks} {} assigned to {holders}",
                    agree(names.len(), "is", "are")
                )
            });
            if !waiters.is_empty() {
                clauses.push(format!(
                    "{} {} for it",
                    self.names(&waiters),
                    agree(waiters.len(), "waits", "wait")
                ));
            }
        }
        clauses
    }

    pub(super) fn outcome(&self) -> String {
        let (state, leader) = (self.state, self.state.leader());
        let mut clauses = vec![leader.map_or("There is no leader".into(), |leader| {
            let limit = if state.reaches_majority(self.log, leader) {
                ""
            } else {
                " without a majority"
            };
            format!(
                "{} leads in term {}{limit}",
                self.name(leader),
                state.server(leader).term
            )
        })];
        let deposed = state.leaders().filter(|&other| Some(other) != leader);
        clauses.extend(deposed.map(|other| format!("{} also believes it leads", self.name(other))));
        if state.operations.values().next().is_some() {
            let believes = |client: NodeId, lock: &str| {
                self.believed_locks(state.clients[usize::from(client)].belief)
                    .contains(&lock)
            };
            clauses.extend(self.describe_table(&state.locks.table, believes));
        }
        let graph = deadlock::wait_for_graph(&state.locks.table, false);
        if graph
            .keys()
            .next()
            .and_then(|first| deadlock::find_cycle(&graph, *first))
            .is_some()
        {
            clauses.push("a deadlock remains".into());
        }
        let mut unanswered = Vec::new();
        for (node, client) in (0..).zip(&state.clients) {
            let mut lost = self.believed_locks(client.belief);
            lost.retain(|lock| !state.locks.holds(node, lock));
            if !lost.is_empty() {
                clauses.push(format!(
                    "{} still believes it holds {}",
                    self.name(node),
                    lock_names(&lost)
                ));
            }
            let command = client
                .current_command()
                .and_then(|episode| state.operations.get(episode));
            if command.is_some_and(|command| {
                command.commit.is_none() || command.lost_answer > command.answer
            }) {
                unanswered.push(node);
            }
        }
        if !unanswered.is_empty() {
            clauses.push(format!(
                "{} {} no answer yet",
                self.names(&unanswered),
                agree(unanswered.len(), "has", "have")
            ));
        }
        let voters = leader.map(|leader| state.server(leader).config.all_voters());
        let size = match voters.filter(|voters| voters.count_ones() as usize != state.servers.len())
        {
            Some(voters) => self.describe_voters(voters),
            None => count_in_words(state.servers.len(), "server", "servers"),
        };
        format!("{}. {}.", capitalised(&size), join_clauses(&clauses))
    }

    fn describe_voters(&self, voters: u16) -> String {
        format!(
            "the {} {}",
            agree(voters.count_ones() as usize, "only voter is", "voters are"),
            self.server_names(voters)
        )
    }
}
