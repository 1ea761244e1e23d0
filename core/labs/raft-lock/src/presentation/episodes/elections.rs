//! Elections, won or failed, and leaders that step down.

use super::Observer;
use crate::protocol::{Config, Note, Role, SERVERS_MAX, StatusNote, Term, VoteReason};
use lightcone_protocol::episodes::{EpisodeId, EpisodeKind};
use lightcone_trace::hints::Hue;
use lightcone_trace::{DropReason, NodeId, RecordId, RecordKind, drop_reason};

/// So many failed elections may share the step of the election that follows them.
const FAILURES_TOLD_SINGLY: usize = 3;

static FIRST_ELECTION: EpisodeKind = EpisodeKind::new("election", "elections");
static ELECTION: EpisodeKind = EpisodeKind::new("re-election", "re-elections").expanding_group();
static FAILED: EpisodeKind =
    EpisodeKind::new("failed election", "failed elections").folded_after(FAILURES_TOLD_SINGLY);
static IN_MINORITY: EpisodeKind =
    EpisodeKind::new("election in a minority", "elections in a minority")
        .folded_after(0)
        .expanding_group();
static SPLIT_VOTE: EpisodeKind = EpisodeKind::new("split vote", "split votes")
    .folded_after(FAILURES_TOLD_SINGLY)
    .headline()
    .expanding_group();
static STEP_DOWN: EpisodeKind =
    EpisodeKind::new("deposed leader", "deposed leaders").expanding_group();

/// Why a candidate lacks a vote.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MissingVote {
    Unreachable,
    Lost,
    AlreadyVoted,
    NotVoter,
    HasLeader,
    LogBehind,
    StaleTerm,
}

/// One server's attempt to win a term.
#[derive(Clone, Default)]
pub(super) struct Campaign {
    pub(super) server: NodeId,
    send: RecordId,
    config: Option<Config>,
    pub(super) is_prevote: bool,
    /// Bit masks of the servers that may vote, that got the request, whose answer arrived, and
    /// whose vote was counted.
    pub(super) voters: u16,
    pub(super) heard: u16,
    pub(super) answered: u16,
    votes: u16,
    pub(super) missing: [Option<MissingVote>; SERVERS_MAX],
    /// The record at which it stopped campaigning.
    pub(super) end: Option<RecordId>,
}

impl Campaign {
    /// The servers whose vote is missing for one of these reasons.
    pub(super) fn missing_voters(&self, is_reason: impl Fn(MissingVote) -> bool) -> u16 {
        self.missing.iter().rev().fold(0, |mask, reason| {
            mask << 1 | u16::from(reason.is_some_and(&is_reason))
        })
    }

    /// Whether too few votes remain for a majority.
    pub(super) fn is_lost(&self) -> bool {
        self.config
            .is_some_and(|config| !config.is_quorum(self.votes | !self.missing_voters(|_| true)))
    }

    pub(super) fn vote_count(&self) -> u32 {
        (self.votes & self.voters).count_ones()
    }
}

/// The campaigns that compete for a term.
#[derive(Clone, Default)]
pub(super) struct Election {
    pub(super) term: Term,
    /// Never empty.
    pub(super) campaigns: Vec<Campaign>,
    pub(super) winner: Option<NodeId>,

    /// Whether no candidate could reach a majority when it started.
    pub(super) is_in_minority: bool,
    /// The number of failed elections just before it.
    failures_before: usize,
    /// Whether the first candidate timed out on a working leader, after the network lost a
    /// heartbeat.
    pub(super) follows_lost_heartbeat: bool,
    /// Whether it failed, and is told together with one that was won.
    pub(super) precedes_win: bool,
}

impl Election {
    /// The campaigns that got past PreVote.
    pub(super) fn candidates(&self) -> impl Iterator<Item = &Campaign> {
        self.campaigns
            .iter()
            .filter(|campaign| !campaign.is_prevote)
    }

    pub(super) fn has_failed(&self) -> bool {
        self.winner.is_none()
            && (self.is_in_minority
                || self
                    .campaigns
                    .iter()
                    .all(|campaign| campaign.end.is_some() || campaign.is_lost()))
    }

    pub(super) fn is_split(&self) -> bool {
        let has = |reason| {
            self.candidates()
                .any(|campaign| campaign.missing.contains(&Some(reason)))
        };
        self.candidates().count() > 1
            && has(MissingVote::AlreadyVoted)
            && !has(MissingVote::StaleTerm)
    }
}

#[derive(Clone, Copy)]
pub(super) enum StepDown {
    NoMajority,
    HigherTerm(NodeId),
    Removed,
}

impl Observer<'_, '_> {
    /// A server's campaign, unless it has ended.
    fn campaign(&mut self, server: NodeId) -> Option<(EpisodeId, Term, &mut Campaign)> {
        let episode = self.server(server).election?;
        let election = self.state.elections.get_mut(episode)?;
        let campaign = election
            .campaigns
            .iter_mut()
            .find(|campaign| campaign.server == server && campaign.end.is_none())?;
        Some((episode, election.term, campaign))
    }

    pub(super) fn on_campaign(&mut self, term: Term, is_prevote: bool, is_transfer: bool) {
        let (server, input) = (self.record.node, self.state.input);
        let config = self.server(server).config;
        let (config, voters) = (Some(config), config.all_voters());
        let fresh = Campaign {
            server,
            send: self.id,
            config,
            is_prevote,
            voters,
            votes: 1 << server,
            ..Campaign::default()
        };
        let is_in_minority = !self.state.reaches_majority(self.log, server);
        let episode = match self.campaign(server) {
            Some((episode, _, campaign)) if campaign.is_prevote && !is_prevote && !is_transfer => {
                episode
            }
            _ => {
                self.end_campaign(server);
                self.join_rival(term)
                    .unwrap_or_else(|| self.begin_election(term, is_transfer, is_in_minority))
            }
        };
        if let Some(election) = self.state.elections.get_mut(episode) {
            election.is_in_minority &= is_in_minority;
            match election
                .campaigns
                .iter_mut()
                .find(|campaign| campaign.server == server)
            {
                Some(prevote) => *prevote = fresh,
                None => election.campaigns.push(fresh),
            }
        }
        self.server(server).election = Some(episode);
        (input + RecordId::from(is_transfer)..self.id)
            .for_each(|id| self.assign(id, Some(episode)));
        self.take_effects(episode);
        self.classify(episode);
    }

    /// The election that another server has just started for the same term.
    fn join_rival(&mut self, term: Term) -> Option<EpisodeId> {
        let (server, now_us) = (self.record.node, self.record.at_us);
        let is_rival = |campaign: &Campaign| {
            campaign.server != server
                && self
                    .log
                    .faults()
                    .obstacle(campaign.server, server)
                    .is_none()
        };
        let episode = self
            .state
            .servers
            .iter()
            .filter_map(|other| other.election)
            .find(|&episode| {
                let first = self.first_of(episode);
                let is_recent = first > self.state.last_fault
                    && now_us < self.at(first).at_us + self.cx.ctx.setup.election_max_us;
                is_recent
                    && self.state.elections.get(episode).is_some_and(|election| {
                        election.term == term && election.campaigns.iter().all(is_rival)
                    })
            })?;
        // Timers that the user fires together are told before the election.
        if self.begins_episode(self.state.input) && self.at(self.first_of(episode)).at_us == now_us
        {
            let action = self.log.current_action();
            let moved = self.log.episode_mut(episode);
            (moved.first, moved.joined_to) = (self.id, action);
            self.log.decide(episode, self.id);
        }
        Some(episode)
    }

    fn begin_election(&mut self, term: Term, is_transfer: bool, is_in_minority: bool) -> EpisodeId {
        let state = &*self.state;
        let facts = |episode: Option<EpisodeId>| {
            state
                .elections
                .get(episode?)
                .filter(|election| election.winner.is_none())
        };
        let was_in_minority =
            facts(state.server(self.record.node).election).is_some_and(|own| own.is_in_minority);
        let action = self
            .log
            .current_action()
            .filter(|&action| Some(action) > state.last_election);
        let failure = facts(state.last_election).filter(|_| action.is_none());
        let failures_before = failure.map_or(0, |previous| previous.failures_before + 1);
        let cause = if is_transfer || self.begins_episode(state.input) {
            self.log.owner(state.input)
        } else if failure.is_some() {
            state.last_election
        } else {
            let has_no_leader = |action| {
                state
                    .effects
                    .get(action)
                    .is_some_and(|effect| !effect.leader_has_majority)
            };
            action.filter(|&action| {
                has_no_leader(action) || was_in_minority && state.leader().is_some()
            })
        };
        let is_working = |leader| {
            self.log
                .faults()
                .obstacle(leader, self.record.node)
                .is_none()
        };
        let is_unprovoked = !is_transfer
            && !was_in_minority
            && !self.begins_episode(state.input)
            && state.leader().is_some_and(is_working);
        let follows_lost_heartbeat =
            std::mem::take(&mut self.server(self.record.node).has_lost_heartbeat) && is_unprovoked;
        let episode = self.begin_at_input(&ELECTION);
        self.log.episode_mut(episode).joined_to = cause;
        let election = Election {
            term,
            is_in_minority,
            failures_before,
            follows_lost_heartbeat,
            ..Election::default()
        };
        self.state.elections.insert(episode, election);
        if !is_in_minority {
            self.state.last_election = Some(episode);
        }
        episode
    }

    fn classify(&mut self, episode: EpisodeId) {
        let Some(election) = self
            .state
            .elections
            .get(episode)
            .filter(|election| election.winner.is_none())
        else {
            return;
        };
        let kind = match election.has_failed() {
            false => self.election_kind(),
            true if election.is_in_minority => &IN_MINORITY,
            true if election.is_split() => &SPLIT_VOTE,
            true => &FAILED,
        };
        let has_round = !election.is_in_minority
            && election
                .campaigns
                .iter()
                .any(|campaign| campaign.heard != 0);
        let episode = self.log.episode_mut(episode);
        (episode.kind, episode.round) = (kind, has_round.then_some(Hue::Grey));
    }

    fn election_kind(&self) -> &'static EpisodeKind {
        if self.state.last_win.is_none() {
            &FIRST_ELECTION
        } else {
            &ELECTION
        }
    }

    pub(super) fn end_campaign(&mut self, server: NodeId) {
        let id = self.id;
        if let Some((episode, _, campaign)) = self.campaign(server) {
            campaign.end = Some(id);
            self.classify(episode);
        }
    }

    fn loss(&self) -> Option<MissingVote> {
        (self.record.kind == RecordKind::Drop).then(|| match drop_reason(self.record) {
            DropReason::Loss | DropReason::Act => MissingVote::Lost,
            DropReason::Partition | DropReason::Crashed => MissingVote::Unreachable,
        })
    }

    pub(super) fn on_vote_request(
        &mut self,
        candidate: NodeId,
        voter: NodeId,
        send: RecordId,
        note: Option<&Note>,
    ) {
        let loss = self.loss();
        let Some((episode, _, campaign)) = self
            .campaign(candidate)
            .filter(|(.., campaign)| campaign.send == send)
        else {
            return;
        };
        let missing = &mut campaign.missing[usize::from(voter)];
        let Some(Note::Voted(vote)) = note else {
            *missing = missing.or(loss.filter(|_| campaign.heard & 1 << voter == 0));
            return self.classify(episode);
        };
        *missing = match vote.reason {
            VoteReason::Granted => None,
            VoteReason::StaleTerm { .. } => Some(MissingVote::StaleTerm),
            VoteReason::AlreadyVoted(_) => Some(MissingVote::AlreadyVoted),
            VoteReason::LogOutdated { .. } => Some(MissingVote::LogBehind),
            VoteReason::HasLeader(_) => Some(MissingVote::HasLeader),
            VoteReason::NotVoter => Some(MissingVote::NotVoter),
        };
        campaign.heard |= 1 << voter;
        self.classify(episode);
    }

    /// `grant` has the term of a granted vote, and whether it is a PreVote.
    pub(super) fn on_vote(
        &mut self,
        voter: NodeId,
        candidate: NodeId,
        grant: Option<(Term, bool)>,
    ) {
        let (loss, send) = (self.loss(), self.answered_send(self.record));
        let Some((episode, term, campaign)) = self.campaign(candidate) else {
            return;
        };
        let counts = grant == Some((term, campaign.is_prevote)) && campaign.votes & 1 << voter == 0;
        if counts {
            campaign.missing[usize::from(voter)] = loss;
        }
        if loss.is_some() || !counts && campaign.send != send {
            return self.classify(episode);
        }
        campaign.answered |= 1 << voter;
        if counts {
            campaign.votes |= 1 << voter;
            self.log.cite(self.id);
        }
        self.assign(self.id, Some(episode));
        if self
            .state
            .elections
            .get(episode)
            .is_some_and(|election| election.winner.is_none())
        {
            self.log.decide(episode, self.id);
        }
    }

    pub(super) fn on_status(&mut self, status: &StatusNote) {
        let node = self.record.node;
        let server = self.server(node);
        let (was_leader, is_new_term) = (server.role == Role::Leader, status.term > server.term);
        (server.role, server.term, server.config) = (status.role, status.term, status.config);
        match status.role {
            Role::Leader if !was_leader => self.on_win(status.term),
            Role::Follower if was_leader => self.on_step_down(is_new_term),
            Role::Follower => self.end_campaign(node),
            _ => {}
        }
    }

    fn on_win(&mut self, term: Term) {
        let node = self.record.node;
        // The only voter asks nobody.
        if self
            .campaign(node)
            .is_none_or(|(_, own_term, campaign)| own_term != term || campaign.is_prevote)
        {
            self.on_campaign(
                term,
                false,
                self.at(self.state.input).kind == RecordKind::Receive,
            );
        }
        let Some(mut episode) = self.server(node).election else {
            return;
        };
        self.end_campaign(node);
        let (kind, is_after_fault) = (
            self.election_kind(),
            self.first_of(episode) < self.state.last_fault,
        );
        let Some(mut election) = self.state.elections.get_mut(episode) else {
            return;
        };
        // A second winner, which only a broken protocol allows, and a win that a repair made
        // possible are told separately.
        if election.winner.is_some() || election.is_in_minority && is_after_fault {
            let campaigns = election
                .campaigns
                .iter()
                .filter(|campaign| campaign.server == node)
                .cloned()
                .collect();
            episode = self.log.begin(kind, self.id);
            election = self.state.elections.insert(
                episode,
                Election {
                    term,
                    campaigns,
                    ..Election::default()
                },
            );
        }
        election.winner = Some(node);
        let failures = if election.failures_before <= FAILURES_TOLD_SINGLY {
            election.failures_before
        } else {
            0
        };
        for failure in
            std::iter::successors(Some(episode), |&later| self.log.episode(later).joined_to)
                .skip(1)
                .take(failures)
        {
            if let Some(failure) = self.state.elections.get_mut(failure) {
                failure.precedes_win = true;
            }
        }
        let won = self.log.episode_mut(episode);
        (won.kind, won.round) = (kind, Some(Hue::Amber));
        self.take_effects(episode);
        self.log.decide(episode, self.id);
        self.state
            .servers
            .iter_mut()
            .for_each(|server| server.missed_from &= !(1 << node));
        let server = self.server(node);
        (server.election, server.missed_from) = (Some(episode), 0);
        (self.state.last_win, self.state.last_election) = (Some(episode), Some(episode));
    }

    fn on_step_down(&mut self, is_new_term: bool) {
        let (input, record) = (self.state.input, self.at(self.state.input));
        let owner = self.log.owner(input);
        let (reason, episode) = match record.kind {
            RecordKind::Receive if is_new_term => (
                StepDown::HigherTerm(self.cx.history.trace.message(record.message).from),
                self.log.begin(&STEP_DOWN, input),
            ),
            RecordKind::Timeout => (StepDown::NoMajority, self.begin_at_input(&STEP_DOWN)),
            _ => (StepDown::Removed, self.log.begin(&STEP_DOWN, self.id)),
        };
        self.state.step_downs.insert(episode, reason);
        self.join_latest_cause(episode);
        self.take_effects(episode);
        self.log.decide(episode, self.id);
        match reason {
            StepDown::HigherTerm(_) => {
                self.log.feature(input);
                self.state.effects_owner = owner;
                // The same message may begin a catch-up, which is told second.
                if let Some(catch_up) = owner.filter(|&owner| self.first_of(owner) == input) {
                    self.log.episode_mut(catch_up).first = self.id;
                    self.log.assign(self.id, owner);
                    self.log.decide(catch_up, self.id);
                    self.log.join(catch_up, episode);
                }
            }
            StepDown::Removed => self.log.episode_mut(episode).joined_to = owner,
            StepDown::NoMajority => {}
        }
    }
}
