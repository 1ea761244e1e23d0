//! Catch-ups, changes of members, transfers, and the effects of faults.

use super::{Writer, agree};
use crate::presentation::episodes::cluster::{ActionEffect, CatchUp, ServerRequest};
use crate::presentation::episodes::note_at;
use crate::protocol::note::ReconfigureResult;
use crate::protocol::server::membership::MembershipEdit;
use crate::protocol::{Command, Message, Note, Request, ServerReplyNote};
use lightcone_base::format::capitalised;
use lightcone_protocol::episodes::{EpisodeId, Wording, count_in_words};
use lightcone_trace::{Action, NONE, Record, RecordKind};

fn entries(count: u32) -> String {
    count_in_words(count as usize, "entry", "entries")
}

fn effect_of_loss(message: &Message) -> &'static str {
    match message {
        Message::Vote { granted: false, .. } => "The candidate loses no vote by that.",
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
        Message::TimeoutNow { .. } => "It is not sent again.",
        Message::Removed(_) => "The server does not learn of its removal this time.",
    }
}

impl Writer<'_, '_> {
    pub(super) fn describe_catch_up(&self, episode: EpisodeId) -> Option<Wording> {
        let CatchUp {
            servers,
            overwritten,
            leader,
            new,
            dropped,
            snapshot,
            ..
        } = *self.state.catch_ups.get(episode)?;
        let (server, leader) = (self.server_names(servers), self.name(leader));
        let text = match (dropped, snapshot, new) {
            (1.., ..) if !servers.is_power_of_two() => {
                let others = servers & !overwritten;
                let rest = if others == 0 {
                    String::new()
                } else {
                    format!(", and sends {} missing ones", self.server_names(others))
                };
                format!(
                    "{leader} overwrites entries on {}{rest}.",
                    self.server_names(overwritten)
                )
            }
            (_, Some(_), _) if !servers.is_power_of_two() => {
                format!("{leader} sends {server} a snapshot or missing entries.")
            }
            _ if !servers.is_power_of_two() => {
                format!("{leader} sends {server} entries that they lack.")
            }
            (1.., _, 0) => format!(
                "An append from {leader} makes {server} delete {}.",
                entries(dropped)
            ),
            (1.., ..) => format!(
                "{leader} overwrites {} in {server}'s log.",
                entries(dropped)
            ),
            (_, Some(index), 0) => {
                format!("{leader} sends {server} a snapshot up to entry {index}.")
            }
            (_, Some(index), _) => {
                format!(
                    "{leader} sends {server} a snapshot up to entry {index}, and {}.",
                    entries(new)
                )
            }
            (.., 1) => format!("{server} gets a missing entry from {leader}."),
            _ => format!(
                "{server} gets {} from {leader}.",
                count_in_words(new as usize, "", "missing entries")
            ),
        };
        let heading = match snapshot {
            _ if dropped > 0 => "Overwrite",
            Some(_) => "Snapshot",
            None => self.minor_heading(episode, "Catch-up"),
        };
        Some(Wording::new(heading, text))
    }

    pub(super) fn describe_catch_ups(&self, episodes: &[EpisodeId]) -> Option<String> {
        let (mut servers, mut dropped) = (0u16, 0);
        for &episode in episodes {
            let catch_up = self.state.catch_ups.get(episode)?;
            servers |= if catch_up.dropped > 0 {
                catch_up.overwritten
            } else {
                catch_up.servers
            };
            dropped += catch_up.dropped;
        }
        let (names, count) = (self.server_names(servers), servers.count_ones() as usize);
        Some(match dropped {
            0 => format!("{names} {} up.", agree(count, "catches", "catch")),
            _ => format!(
                "{} of {names} are overwritten.",
                capitalised(&entries(dropped))
            ),
        })
    }

    fn describe_committed_members(&self, request: &ServerRequest) -> Option<String> {
        let Command::Configure(config) = *self.applied(request.commit)?.entry.command else {
            return None;
        };
        if config.is_joint() {
            return Some("Old and new voters now decide jointly.".into());
        }
        let start = if request.joint_commit.is_some() {
            "After joint consensus,"
        } else {
            "Now"
        };
        let learners = match config.learners.count_ones() as usize {
            0 => String::new(),
            count => {
                format!(
                    "; {} {}",
                    self.server_names(config.learners),
                    agree(count, "is a learner", "are learners")
                )
            }
        };
        Some(format!(
            "{start} {}{learners}.",
            self.describe_voters(config.voters)
        ))
    }

    pub(super) fn describe_server_request(&self, episode: EpisodeId) -> Option<Wording> {
        let request = self.state.server_requests.get(episode)?;
        let name = self.name(self.at(self.log.episode(episode).first).node);
        let members = self.describe_committed_members(request);
        let (heading, task) = match self.request(episode) {
            Some(Request::Metrics) => {
                return Some(Wording::new(
                    "Metrics",
                    format!("{name} reports its metrics."),
                ));
            }
            Some(Request::Transfer(to)) => ("Transfer", format!("hand over to {}", self.name(to))),
            Some(Request::Members(edit)) => (
                "Members",
                match edit {
                    MembershipEdit::AddVoter(server) => {
                        format!("add {}", self.server_names(server))
                    }
                    MembershipEdit::AddLearner(server) => {
                        format!("make {} a learner", self.server_names(server))
                    }
                    MembershipEdit::Remove(server) => {
                        format!("remove {}", self.server_names(server))
                    }
                    MembershipEdit::SetVoters(voters) => {
                        format!("change the voters to {}", self.server_names(voters))
                    }
                },
            ),
            _ => {
                return Some(Wording::new(
                    "Members",
                    format!("{name} commits a change of members. {}", members?),
                ));
            }
        };
        let result = match request.reply.and_then(|reply| note_at(self.cx, reply)) {
            Some(Note::Served(reply)) => match **reply {
                ServerReplyNote::Members { result, .. } => match result {
                    ReconfigureResult::Done if members.is_some() => "",
                    ReconfigureResult::Done => ", and reports that this is done",
                    ReconfigureResult::NotLeader => ", but it is not the leader",
                    ReconfigureResult::Busy => ", but it is busy with another change",
                    ReconfigureResult::LastVoter => ", but that would leave no voter",
                    ReconfigureResult::TooSlow => ", but a new server does not catch up in time",
                    ReconfigureResult::Unknown => ", but steps down before it is done",
                },
                ServerReplyNote::Transfer { result, .. } => match result {
                    "not the leader" => ", but it is not the leader",
                    "it leads already" => ", which changes nothing",
                    "not a voter" => ", which is not a voter",
                    "another transfer is under way" => ", but it is busy with another transfer",
                    "timed out" => ", but the transfer times out",
                    "stepped down" => ", and tells it to start an election",
                    _ => ", but steps down before it is done",
                },
                ServerReplyNote::Metrics(_) => "",
            },
            _ => ", and has not finished yet",
        };
        let loss = request
            .loss
            .map(|loss| format!("TimeoutNow is lost {}.", self.loss_reason(loss)));
        let text = format!(
            "{name} is asked to {task}{result}. {}",
            members.or(loss).unwrap_or_default()
        );
        Some(Wording::new(heading, text.trim_end()))
    }

    pub(super) fn describe_server_requests(&self, episodes: &[EpisodeId]) -> Option<String> {
        self.state.server_requests.get(episodes[0])?;
        let count = capitalised(&count_in_words(
            episodes.len(),
            "",
            self.log.episode(episodes[0]).kind.plural,
        ));
        let mut requests = episodes
            .iter()
            .rev()
            .filter_map(|&episode| self.state.server_requests.get(episode));
        let members = requests
            .find_map(|request| self.describe_committed_members(request))
            .unwrap_or_default();
        Some(
            format!("{count} are attempted. {members}")
                .trim_end()
                .into(),
        )
    }

    pub(crate) fn describe_effect(&self, action: EpisodeId, has_sequel: bool) -> Option<String> {
        use RecordKind::{Crash, Drop, Heal, Partition, Pause, Restart, Resume};
        let (effect, record) = (
            self.state.effects.get(action)?,
            self.at(self.log.episode(action).first),
        );
        let is_server = self.cx.ctx.setup.servers.has(record.node);
        let holders = &effect.stranded_holders;
        let is_link = matches!(self.cx.history.action(record), Some(Action::Link { change, .. }) if change.blocked.is_some());
        match record.kind {
            Drop if record.message != NONE => {
                Some(effect_of_loss(self.cx.history.message(record)?).into())
            }
            Crash | Pause if !is_server && holders.contains(&record.node) => {
                Some("It keeps its locks for now, but cannot renew its lease.".into())
            }
            Crash | Pause if !is_server => Some("It holds no lock.".into()),
            Restart if !is_server => (!has_sequel).then(|| "It asks for a new session.".into()),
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
