//! Catch-ups, changes of members, transfers, and the effects of faults.

use super::{Writer, agree, server_names};
use crate::presentation::episodes::cluster::ActionEffect;
use crate::presentation::episodes::{Cx, Fact, note_at};
use crate::protocol::note::ReconfigureResult;
use crate::protocol::server::membership::MembershipEdit;
use crate::protocol::server::noop;
use crate::protocol::{Config, Message, Note, Request, ServerReplyNote};
use lightcone_protocol::episodes::{Clause, EpisodeId, count_in_words};
use lightcone_trace::{Action, Record, RecordId, RecordKind};

fn entries(count: u32) -> String {
    count_in_words(count as usize, "entry", "entries")
}

/// See [`ActionEffect::is_loss_felt`].
fn effect_of_loss(message: &Message, is_felt: bool) -> Option<&'static str> {
    Some(match message {
        Message::Vote { granted: false, .. } => "The candidate loses no vote by that.",
        Message::TimeoutNow { .. } => "It is not sent again.",
        Message::Removed(_) => "The server does not learn of its removal this time.",
        _ if !is_felt => return None,
        Message::RequestVote { .. } | Message::Vote { .. } => {
            "The candidate has to do without this vote."
        }
        Message::AppendEntries { .. }
        | Message::AppendReply { .. }
        | Message::InstallSnapshot { .. } => "A leader tries again with its next heartbeat.",
        Message::Ask { .. } | Message::Answer { serial: 1.., .. } => {
            "A client that gets no answer asks again."
        }
        Message::KeepAlive { .. } | Message::Answer { .. } => {
            "The client has to rely on its next keep-alive."
        }
    })
}

impl Writer<'_, '_> {
    pub(super) fn cluster_clause(
        &self,
        episode: EpisodeId,
        id: RecordId,
        fact: &Fact,
    ) -> Option<Clause> {
        let from_leader = |verb, what: String| {
            self.clause(id, verb, format!("{what} from {}", self.peer(id)))
                .shared()
        };
        Some(match *fact {
            Fact::CatchUp { new, dropped: 0 } => {
                let missing = count_in_words(new as usize, "missing entry", "missing entries");
                from_leader("get", missing).headed("Catch-up")
            }
            Fact::CatchUp { new: 0, dropped } => {
                from_leader("delete", format!("{} after an append", entries(dropped)))
                    .headed("Overwrite")
            }
            Fact::CatchUp { new, dropped } => {
                let change = format!("{} with {}", entries(dropped), entries(new));
                from_leader("overwrite", change).headed("Overwrite")
            }
            Fact::DroppedExpiry(client) => Clause::sentence(
                id,
                format!(
                    "That discards its uncommitted expiry of {}'s lease.",
                    self.name(client)
                ),
            ),
            Fact::Conflict { index, term, count } => {
                let appends = count_in_words(count, "append", "appends");
                let reason = format!("its entry {index} is from term {term}");
                let rest = format!("{appends} from {}, because {reason}", self.peer(id));
                self.clause(id, "reject", rest).headed("Log repair")
            }
            Fact::BackUp(0) => self.clause(id, "back", "up to the start of the log"),
            Fact::BackUp(index) => self.clause(id, "back", format!("up to entry {index}")),
            Fact::Snapshot(index) => {
                from_leader("install", format!("a snapshot up to entry {index}")).headed("Snapshot")
            }
            Fact::MinorityAppend(new) => {
                let new = count_in_words(new as usize, "uncommitted entry", "uncommitted entries");
                from_leader("store", new).headed("Replication")
            }
            Fact::OldTermCommit(index) => {
                self.clause(id, "commit", format!("entry {index} of an earlier term"))
            }
            Fact::Members(config) => self
                .clause(id, "commit", self.describe_config(config))
                .headed("Members"),
            Fact::NoopCommit(index) => self.clause(id, "commit", format!("entry {index}")).shared(),
            Fact::TimeoutNow => self.clause(
                id,
                "tell",
                format!("{} to start an election", self.peer(id)),
            ),
            Fact::ServerRequest => match self.requested_task(episode) {
                Some((heading, task)) => self
                    .clause(id, "be", format!("asked to {task}"))
                    .headed(heading),
                None => self.clause(id, "report", "its metrics").headed("Metrics"),
            },
            Fact::ServerReply => self.describe_server_reply(episode, id)?,
            _ => return None,
        })
    }

    fn describe_config(&self, config: Config) -> String {
        if config.is_joint() {
            return "the joint configuration of old and new voters".into();
        }
        let learners = match config.learners.count_ones() as usize {
            0 => String::new(),
            count => {
                let role = agree(count, "is a learner", "are learners");
                format!("; {} {role}", self.server_names(config.learners))
            }
        };
        format!(
            "a configuration: {}{learners}",
            self.describe_voters(config.voters)
        )
    }

    fn requested_task(&self, episode: EpisodeId) -> Option<(&'static str, String)> {
        server_task(self.cx, &self.request(episode)?)
    }

    /// A success needs no words if a commit or a step-down shows it.
    fn describe_server_reply(&self, episode: EpisodeId, id: RecordId) -> Option<Clause> {
        let Note::Served(reply) = note_at(self.cx, id)? else {
            return None;
        };
        let (verb, reason) = match **reply {
            ServerReplyNote::Members { result, .. } => match result {
                ReconfigureResult::Done if self.log.episode(episode).round.is_some() => {
                    return None;
                }
                ReconfigureResult::Done => {
                    return Some(self.clause(id, "report", "that the change is done"));
                }
                ReconfigureResult::NotLeader => ("refuse", "it is not the leader"),
                ReconfigureResult::Busy => ("refuse", "it is busy with another change"),
                ReconfigureResult::LastVoter => ("refuse", "no voter would be left"),
                ReconfigureResult::TooSlow => ("abandon", "a new server has not caught up in time"),
                ReconfigureResult::Unknown => ("abandon", "its leadership ends"),
            },
            ServerReplyNote::Transfer { result, .. } => match result {
                ServerReplyNote::STEPPED_DOWN => return None,
                "not the leader" => ("refuse", "it is not the leader"),
                ServerReplyNote::LEADS_ALREADY => ("ignore", "it leads already"),
                "not a voter" => ("refuse", "that server is not a voter"),
                "another transfer is under way" => ("refuse", result),
                "timed out" => ("abandon", "the transfer has timed out"),
                _ => ("abandon", "its leadership ends"),
            },
            ServerReplyNote::Metrics(_) => match noop::Reply::of(reply)? {
                noop::Reply::Appended(index) => {
                    return Some(
                        self.clause(id, "append", format!("entry {index}"))
                            .shared()
                            .headed("Append"),
                    );
                }
                noop::Reply::Refused => ("refuse", "it is not acting as the leader"),
            },
        };
        let (_, task) = self.requested_task(episode)?;
        let clause = self.clause(id, verb, format!("the request to {task}, because {reason}"));
        Some(clause.briefly(format!("the request, because {reason}")))
    }

    pub(crate) fn describe_effect(&self, action: EpisodeId, has_sequel: bool) -> Option<String> {
        use RecordKind::{Crash, Drop, Heal, Partition, Pause, Restart, Resume};
        let effect = self.state.effects.get(action)?;
        let record = self.at(self.log.episode(action).first);
        let is_server = self.cx.ctx.setup.servers.has(record.node);
        let holders = &effect.stranded_holders;
        let is_link = match self.cx.history.action(record) {
            Some(Action::Link { change, .. }) => change.blocked.is_some(),
            _ => false,
        };
        match record.kind {
            Drop if record.message_id().is_some() => {
                effect_of_loss(self.cx.history.message(record)?, effect.is_loss_felt)
                    .map(String::from)
            }
            Crash | Pause if !is_server && holders.contains(&record.node) => {
                Some("It keeps its locks for now, but cannot renew its lease.".into())
            }
            Crash | Pause if !is_server => Some("It holds no lock.".into()),
            Restart if !is_server => Some("It asks for a new session.".into()),
            Restart if self.cx.ctx.setup.broken.term_not_persisted => {
                Some("Broken on purpose: it has not saved its term.".into())
            }
            Restart if self.cx.ctx.setup.broken.vote_not_persisted => {
                Some("Broken on purpose: it remembers no vote.".into())
            }
            Resume if !is_server => None,
            Partition if effect.leader_has_majority && !holders.is_empty() => Some(format!(
                "{} cannot renew {}.",
                self.names(holders),
                agree(holders.len(), "its lease", "their leases")
            )),
            Crash | Pause | Partition | Restart | Resume | Heal => {
                self.describe_majority(effect, record, has_sequel)
            }
            _ if is_link => self.describe_majority(effect, record, has_sequel),
            _ => None,
        }
    }

    fn describe_majority(
        &self,
        effect: &ActionEffect,
        action: &Record,
        has_sequel: bool,
    ) -> Option<String> {
        let stops_server = matches!(action.kind, RecordKind::Crash | RecordKind::Pause);
        let Some(size) = effect.majority.map(|size| size as usize) else {
            return Some(
                if effect.had_majority {
                    "No majority is left."
                } else {
                    "There is still no majority."
                }
                .into(),
            );
        };
        Some(match effect.leader.map(|leader| self.name(leader)) {
            _ if !effect.had_majority => "There is a majority again.".into(),
            _ if stops_server && effect.leader != Some(action.node) && size > 1 => {
                let count = count_in_words(size, "", "are still a majority.");
                if size + 1 == self.state.servers.len() {
                    format!("The other {count}")
                } else {
                    format!("The remaining {count}")
                }
            }
            _ if has_sequel => return None,
            Some(leader) if effect.leader_has_majority && action.kind == RecordKind::Restart => {
                format!("It is a follower, and {leader} still leads.")
            }
            Some(leader) if effect.leader_has_majority => {
                format!("{leader} still leads, and reaches a majority.")
            }
            Some(_) if stops_server => "The others are left without a leader.".into(),
            Some(leader) => format!("The leader {leader} cannot reach a majority."),
            None => "A majority is connected, but has no leader yet.".into(),
        })
    }
}

/// The heading and the words for a transfer or a change of members.
pub(in crate::presentation::episodes) fn server_task(
    cx: &Cx<'_>,
    request: &Request,
) -> Option<(&'static str, String)> {
    let edit = match request {
        Request::Transfer(to) => {
            return Some(("Transfer", format!("hand over to {}", cx.ctx.name(*to))));
        }
        Request::Noop => return Some(("Append", "append an entry".into())),
        Request::Members(edit) => edit,
        Request::Metrics | Request::Client(..) => return None,
    };
    let names = |servers| server_names(cx, servers);
    let task = match *edit {
        MembershipEdit::AddVoter(server) => format!("add {}", names(server)),
        MembershipEdit::AddLearner(server) => format!("make {} a learner", names(server)),
        MembershipEdit::Remove(server) => format!("remove {}", names(server)),
        MembershipEdit::SetVoters(voters) => format!("change the voters to {}", names(voters)),
    };
    Some(("Members", task))
}
