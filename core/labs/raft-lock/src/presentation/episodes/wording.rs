//! The clauses for facts, and the closing sentence.

mod cluster;
mod elections;
mod messages;
mod requests;
mod values;

pub(super) use cluster::server_task;
pub(super) use messages::name_message;
pub(super) use requests::whole_job_purpose;

use super::{Cx, Fact, RaftNarrator, note_at};
use crate::protocol::locks::{Resource, deadlock};
use crate::protocol::log::config::servers_in;
use crate::protocol::{AppliedEntry, Command, LockTable, Mode, Note, Request, setup};
use lightcone_base::format::capitalised;
use lightcone_base::sort::sort_by_key;
use lightcone_lab_common::user_text::whole_name;
use lightcone_protocol::episodes::{
    Clause, EpisodeId, EpisodeLog, Wording, agree, count_in_words, join_with_and, short_list,
};
use lightcone_trace::{NodeId, Record, RecordId};

/// More locks than this are only counted.
const LISTED_MAX: usize = 3;

pub(super) struct Writer<'a, 'b> {
    pub(super) state: &'a RaftNarrator,
    pub(super) cx: &'a Cx<'b>,
    pub(super) log: &'a EpisodeLog,
}

/// "lock a", "locks a and b".
fn lock_names(locks: &[&str]) -> String {
    let mut names = locks.iter().map(|lock| whole_name(lock));
    format!(
        "{} {}",
        agree(locks.len(), "lock", "locks"),
        short_list(&mut names)
    )
}

/// "x, y, and z".
fn join_clauses(clauses: &[String]) -> String {
    match clauses {
        [others @ .., last] if !others.is_empty() => format!("{}, and {last}", others.join(", ")),
        _ => clauses.concat(),
    }
}

impl<'b> Writer<'_, 'b> {
    fn at(&self, id: RecordId) -> &'b Record {
        self.cx.history.trace.record(id)
    }

    fn name(&self, node: NodeId) -> &str {
        self.cx.ctx.name(node)
    }

    /// The process at the other end of a record's message.
    fn peer(&self, id: RecordId) -> &str {
        let record = self.at(id);
        let route = self.cx.history.trace.message(record.message);
        self.name(if route.from == record.node {
            route.to
        } else {
            route.from
        })
    }

    /// A clause whose subject is the record's process.
    fn clause(&self, id: RecordId, verb: &'static str, rest: impl Into<String>) -> Clause {
        Clause::new(id, self.name(self.at(id).node), verb, rest)
    }

    fn names(&self, nodes: &[NodeId]) -> String {
        short_list(&mut nodes.iter().map(|&node| self.name(node).into()))
    }

    fn server_names(&self, mask: u16) -> String {
        server_names(self.cx, mask)
    }

    fn applied(&self, commit: RecordId) -> Option<&'b AppliedEntry> {
        if let Note::Applied(applied) = note_at(self.cx, commit)? {
            Some(applied)
        } else {
            None
        }
    }

    fn believed_locks(&self, belief: Option<RecordId>) -> Vec<&'b str> {
        match belief.and_then(|id| note_at(self.cx, id)) {
            Some(Note::Believes(locks)) => locks.held.keys().map(|lock| &**lock).collect(),
            _ => Vec::new(),
        }
    }

    fn request(&self, episode: EpisodeId) -> Option<Request> {
        let record = self.at(self.log.episode(episode).request?);
        setup::parse_action(self.cx.ctx, self.cx.history.request(record)?)
    }

    pub(super) fn clauses(&self, episode: EpisodeId) -> Vec<Clause> {
        let mut clauses = Vec::new();
        for &(id, ref fact) in self.state.facts(episode) {
            if let Fact::Commit { blockers } = fact {
                clauses.extend(self.describe_commit(id, blockers).unwrap_or_default());
            } else {
                let clause = self
                    .election_clause(id, fact)
                    .or_else(|| self.cluster_clause(episode, id, fact))
                    .or_else(|| self.request_clause(episode, id, fact));
                clauses.extend(clause.map(|clause| clause.naming(self.values(episode, id, fact))));
            }
            if let Some(flaw) = self.flaw(id, fact) {
                clauses.push(Clause::sentence(id, format!("Broken on purpose: {flaw}.")));
            }
        }
        clauses
    }

    /// What a switch changes about a fact.
    fn flaw(&self, id: RecordId, fact: &Fact) -> Option<&'static str> {
        let setup = &self.cx.ctx.setup;
        let broken = &setup.broken;
        let skipped = &setup.skipped_checks;
        let locks = &setup.locks;
        Some(match fact {
            Fact::Win(2.., _) if broken.no_election_restriction => "voters do not compare logs",
            Fact::CatchUp { dropped: 1.., .. } if skipped.truncate_on_stale => {
                "every append truncates the log"
            }
            Fact::CatchUp { .. } if skipped.no_log_check => "the preceding entry is not checked",
            Fact::OldTermCommit(_) => "no entry of its own term is needed",
            Fact::Members(_) if broken.no_joint_consensus => "there is no joint consensus",
            Fact::Members(_) if broken.no_catch_up => "new voters need not catch up first",
            Fact::Members(_) if broken.overlapping_changes => "changes may overlap",
            Fact::Duplicate if locks.no_dedupe => "duplicates are not detected",
            Fact::Read { .. } if broken.stale_reads => "no majority confirms a read",
            Fact::Read { .. } if broken.term_confusion => "replies to an earlier term count",
            Fact::Commit { .. } => match *self.applied(id)?.entry.command {
                Command::Expire { .. } if broken.no_local_expiry => {
                    "clients do not time their leases"
                }
                _ if locks.victim_outside_cycle && !self.applied(id)?.cycles.is_empty() => {
                    "the victim need not be in the cycle"
                }
                _ => return None,
            },
            _ => return None,
        })
    }

    /// An episode is named after its result.
    pub(super) fn describe(&self, episode: EpisodeId) -> Wording {
        let clauses = self.clauses(episode);
        let entry = self.log.episode(episode);
        let decided = clauses
            .iter()
            .filter(|clause| clause.record <= entry.deciding);
        let heading = match decided.rev().find_map(|clause| clause.heading.clone()) {
            Some(heading) if self.state.elections.get(episode).is_none() => heading,
            _ => self
                .election_heading(episode)
                .unwrap_or_else(|| capitalised(entry.kind.singular)),
        };
        Wording::of(heading, clauses)
    }

    pub(super) fn describe_repetition(&self, episodes: &[EpisodeId]) -> Option<Wording> {
        if let Some(wording) = self
            .describe_operations(episodes)
            .or_else(|| self.describe_minority(episodes))
        {
            return Some(wording);
        }
        let plural = self.log.episode(episodes[0]).kind.plural;
        let count = capitalised(&count_in_words(episodes.len(), "", plural));
        let mut facts: Vec<_> = episodes
            .iter()
            .flat_map(|&id| self.state.facts(id))
            .collect();
        sort_by_key(&mut facts, |(id, _)| *id);
        let last = facts
            .into_iter()
            .rev()
            .find_map(|&(id, ref fact)| match fact {
                Fact::Win(..) | Fact::Defeat(..) | Fact::SplitVote { .. } | Fact::StepDown(_) => {
                    self.election_clause(id, fact)
                }
                Fact::Members(_) | Fact::CatchUp { .. } | Fact::Snapshot(_) => {
                    self.cluster_clause(episodes[0], id, fact)
                }
                _ => None,
            })?;
        Some(Wording::new(
            &count,
            format!("{count} follow. Most recently, {}", last.text()),
        ))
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

        // Locks with the same holders and no waiters share a clause.
        let owners = |lock: &Resource| {
            lock.holders
                .iter()
                .map(|holder| (holder.client, holder.mode))
                .collect::<Vec<_>>()
        };
        let mut locks: Vec<_> = table.resources.iter().collect();
        sort_by_key(&mut locks, |(_, lock)| {
            lock.holders.first().map(|holder| holder.client)
        });
        let groups: Vec<_> = locks
            .chunk_by(|(_, a), (_, b)| {
                a.queue.is_empty() && b.queue.is_empty() && owners(a) == owners(b)
            })
            .collect();

        if groups.len() > LISTED_MAX {
            let waiters = table.resources.values().map(|lock| lock.queue.len()).sum();
            let mut totals = vec![count_in_words(table.resources.len(), "", "locks are held")];
            if waiters > 0 {
                totals.push(count_in_words(waiters, "client waits", "clients wait"));
            }
            return totals;
        }

        let mut clauses = Vec::new();
        for group in groups {
            let (_, lock) = group[0];
            let names: Vec<&str> = group.iter().map(|(name, _)| &***name).collect();
            let holders: Vec<NodeId> = lock.holders.iter().map(|holder| holder.client).collect();
            let waiters: Vec<NodeId> = lock.queue.iter().map(|waiter| waiter.client).collect();
            let is_shared = lock
                .holders
                .iter()
                .all(|holder| holder.mode == Mode::Shared);
            let singular = if is_shared { "holds shared" } else { "holds" };
            let verb = agree(holders.len(), singular, "share");
            let is_believed = holders
                .iter()
                .any(|&holder| names.iter().any(|lock| believes(holder, lock)));

            let holder_names = self.names(&holders);
            let locks = lock_names(&names);
            if is_believed {
                clauses.push(format!("{holder_names} {verb} {locks}"));
            } else {
                let are = agree(names.len(), "is", "are");
                clauses.push(format!("{locks} {are} assigned to {holder_names}"));
            }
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
        let state = self.state;
        let leader = state.leader();
        let leadership = match leader {
            None => "There is no leader".into(),
            Some(leader) => {
                let limit = if state.reaches_majority(self.log, leader) {
                    ""
                } else {
                    " without a majority"
                };
                let term = state.server(leader).term;
                format!("{} leads in term {term}{limit}", self.name(leader))
            }
        };
        let mut clauses = vec![leadership];
        let deposed = state.leaders().filter(|&other| Some(other) != leader);
        clauses.extend(deposed.map(|other| format!("{} also believes it leads", self.name(other))));

        // Describe the locks, unless no client has asked for anything.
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

        // Describe the clients' false beliefs and their unfinished requests.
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
            if command.is_some_and(|command| command.commit.is_none() || client.has_missed_answer) {
                unanswered.push(node);
            }
        }
        let unsent: usize = state
            .clients
            .iter()
            .map(|client| client.jobs.len().saturating_sub(1))
            .sum();
        if unsent > 0 {
            clauses.push(count_in_words(
                unsent,
                "later request is unsent",
                "later requests are unsent",
            ));
        }
        if !unanswered.is_empty() {
            clauses.push(format!(
                "{} {} no answer yet",
                self.names(&unanswered),
                agree(unanswered.len(), "has", "have")
            ));
        }

        // Begin with the size of the cluster, or with its voters if not all servers vote.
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

fn server_names(cx: &Cx<'_>, mask: u16) -> String {
    join_with_and(servers_in(mask).map(|server| cx.ctx.name(server)))
}
