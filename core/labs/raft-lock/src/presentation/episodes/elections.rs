//! Elections, won or failed, and leaders that step down.
//!
//! A *campaign* is one server's attempt to win a term, including its PreVote. An *election* is the
//! episode that holds the campaigns which compete for a term. It has *failed* when it has no winner
//! and each campaign has ended or can no longer get a majority.

use super::{Fact, Observer};
use crate::protocol::{Config, Message, Note, Role, SERVERS_MAX, StatusNote, Term, VoteReason};
use lightcone_protocol::episodes::{EpisodeId, EpisodeKind};
use lightcone_trace::hints::Hue;
use lightcone_trace::{DropReason, MessageId, NodeId, RecordId, RecordKind, drop_reason};

/// At most this many failed elections share the step of the election that follows them.
const FAILURES_TOLD_SINGLY: usize = 3;

static FIRST_ELECTION: EpisodeKind = EpisodeKind::new("election", "elections");
static ELECTION: EpisodeKind = EpisodeKind::new("re-election", "re-elections").expanding_group();
static FAILED: EpisodeKind = EpisodeKind::new("failed election", "failed elections")
    .folded_after(FAILURES_TOLD_SINGLY)
    .failing();
static IN_MINORITY: EpisodeKind =
    EpisodeKind::new("election in a minority", "elections in a minority")
        .folded_after(0)
        .expanding_group();
/// Two show that votes can split again. Further ones would only repeat that.
static SPLIT_VOTE: EpisodeKind = EpisodeKind::new("split vote", "split votes")
    .folded_after(2)
    .failing()
    .headline()
    .expanding_group();
static WITHDRAWAL: EpisodeKind = EpisodeKind::new("ended campaign", "ended campaigns");
static STEP_DOWN: EpisodeKind =
    EpisodeKind::new("deposed leader", "deposed leaders").expanding_group();

/// Why a candidate lacks a vote.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MissingVote {
    Unreachable,
    Lost,
    AlreadyVoted,
    NotVoter,
    IsLeader,
    HasLeader,
    LogBehind,
    StaleTerm,
}

/// How many votes a candidate has, out of how many voters.
#[derive(Clone, Copy)]
pub(super) struct Tally {
    pub(super) votes: u32,
    pub(super) voters: u32,
}

/// One server's attempt to win a term.
#[derive(Clone, Default)]
pub(super) struct Campaign {
    pub(super) server: NodeId,
    /// The record in which the campaign sent its vote requests.
    send: RecordId,
    config: Option<Config>,
    pub(super) is_prevote: bool,
    /// A bit for each server that may vote.
    voters: u16,
    /// A bit for each server that has received the vote request.
    heard: u16,
    /// A bit for each server whose vote was counted, including the candidate.
    votes: u16,
    /// For each server, why its vote is missing; `None` if it has voted or still may.
    pub(super) missing: [Option<MissingVote>; SERVERS_MAX],
    /// The receipts of its request at the servers whose logs are newer.
    pub(super) outdated_at: Vec<RecordId>,
    has_ended: bool,
}

impl Campaign {
    /// The servers whose vote is missing for a reason that satisfies `is_reason`, as a bit mask.
    pub(super) fn missing_voters(&self, is_reason: impl Fn(MissingVote) -> bool) -> u16 {
        self.missing.iter().rev().fold(0, |mask, reason| {
            mask << 1 | u16::from(reason.is_some_and(&is_reason))
        })
    }

    /// Whether too few votes remain for a majority.
    pub(super) fn is_lost(&self) -> bool {
        self.config.is_some_and(|config| {
            let possible_votes = self.votes | !self.missing_voters(|_| true);
            !config.is_quorum(possible_votes)
        })
    }

    pub(super) fn tally(&self) -> Tally {
        Tally {
            votes: (self.votes & self.voters).count_ones(),
            voters: self.voters.count_ones(),
        }
    }
}

/// The campaigns that compete for a term.
#[derive(Clone, Default)]
pub(super) struct Election {
    pub(super) term: Term,
    /// Never empty.
    pub(super) campaigns: Vec<Campaign>,
    is_won: bool,
    /// The heartbeat after which its first candidate has heard nothing from a leader.
    pub(super) last_heartbeat: Option<MessageId>,
    /// Whether no candidate could reach a majority when it started.
    pub(super) is_in_minority: bool,
}

impl Election {
    /// The campaigns that got past PreVote.
    pub(super) fn candidates(&self) -> impl Iterator<Item = &Campaign> {
        self.campaigns
            .iter()
            .filter(|campaign| !campaign.is_prevote)
    }

    fn has_failed(&self) -> bool {
        let is_over = |campaign: &Campaign| campaign.has_ended || campaign.is_lost();
        !self.is_won && self.campaigns.iter().all(is_over)
    }

    /// Why nobody wins.
    fn failure(&self) -> Option<Fact> {
        let term = self.term;
        if self.is_split() {
            let candidates = self.candidates().map(|campaign| 1 << campaign.server).sum();
            return Some(Fact::SplitVote { term, candidates });
        }
        // Report the campaign that got furthest: past PreVote if any did, then with the most votes.
        let progress = |campaign: &&Campaign| (!campaign.is_prevote, campaign.tally().votes);
        let best = self.campaigns.iter().max_by_key(progress)?;
        Some(Fact::Defeat(term, Box::new(best.clone())))
    }

    /// Whether the election fails because several candidates took votes from each other.
    fn is_split(&self) -> bool {
        let has_rival =
            |campaign: &Campaign| campaign.missing.contains(&Some(MissingVote::AlreadyVoted));
        // The vote is not split if a candidate could have won with the lost or withheld votes.
        let has_other_cause = |campaign: &Campaign| {
            let absent = campaign.missing_voters(|reason| {
                matches!(
                    reason,
                    MissingVote::Lost | MissingVote::HasLeader | MissingVote::IsLeader
                )
            });
            // A campaign can be lost while some of its votes are still on their way.
            let awaited = if campaign.is_lost() {
                !campaign.missing_voters(|_| true)
            } else {
                0
            };
            campaign
                .config
                .is_some_and(|config| config.is_quorum(campaign.votes | absent | awaited))
        };
        self.candidates().count() > 1
            && self.candidates().all(has_rival)
            && !self.candidates().any(has_other_cause)
    }
}

/// Why a leader steps down.
#[derive(Clone, Copy)]
pub(super) enum StepDown {
    NoMajority,
    /// A message from this server revealed this higher term.
    HigherTerm(NodeId, u32),
    Removed,
}

/// The server whose message makes a candidate give up.
#[derive(Clone, Copy)]
pub(super) enum Rival {
    Leader(NodeId),
    HigherTerm(NodeId),
}

impl Observer<'_, '_> {
    /// A server's campaign, unless it has ended.
    fn campaign(&mut self, server: NodeId) -> Option<(EpisodeId, Term, &mut Campaign)> {
        let episode = self.server(server).election?;
        let election = self.state.elections.get_mut(episode)?;
        let campaign = election
            .campaigns
            .iter_mut()
            .find(|campaign| campaign.server == server && !campaign.has_ended)?;
        Some((episode, election.term, campaign))
    }

    /// Starts a campaign of the current record's server, in a new or an existing election.
    pub(super) fn on_campaign(&mut self, term: Term, is_prevote: bool, is_transfer: bool) {
        let server = self.record.node;
        let input = self.state.input;
        let is_provoked = is_transfer || self.begins_episode(input);
        let config = self.server(server).config;
        let new_campaign = Campaign {
            server,
            send: self.id,
            config: Some(config),
            is_prevote,
            voters: config.all_voters(),
            votes: 1 << server,
            ..Campaign::default()
        };

        // A campaign that follows its own PreVote continues that episode.
        let is_in_minority = !self.state.reaches_majority(self.log, server);
        let episode = match self.campaign(server) {
            Some((episode, _, campaign)) if campaign.is_prevote && !is_prevote && !is_transfer => {
                episode
            }
            _ => {
                self.end_campaign(server);
                self.join_rival(term)
                    .unwrap_or_else(|| self.begin_election(term, is_provoked, is_in_minority))
            }
        };
        if let Some(election) = self.state.elections.get_mut(episode) {
            election.is_in_minority &= is_in_minority;
            match election
                .campaigns
                .iter_mut()
                .find(|campaign| campaign.server == server)
            {
                Some(prevote) => *prevote = new_campaign,
                None => election.campaigns.push(new_campaign),
            }
        }
        self.server(server).election = Some(episode);

        // Move this step's records to the election, except the receipt of a `TimeoutNow`.
        let first = if is_transfer { input + 1 } else { input };
        for id in first..self.id {
            self.assign(id, Some(episode));
        }
        self.take_effects(episode);
        let now_us = self.record.at_us;
        let is_first = *self.state.first_campaign_us.get_or_insert(now_us) == now_us;
        let has_timed_out = self.at(input).kind == RecordKind::Timeout && !is_provoked;
        if is_first && has_timed_out && self.state.first_to_time_out.insert(server) {
            self.tell(episode, Fact::FirstTimeout);
        }
        self.tell(episode, Fact::Campaign { term, is_prevote });
        if is_in_minority {
            self.tell(episode, Fact::NoMajority);
        }
        self.classify(episode);
    }

    /// Joins the election that another server has just started for the same term, if there is one.
    fn join_rival(&mut self, term: Term) -> Option<EpisodeId> {
        let server = self.record.node;
        let now_us = self.record.at_us;
        let is_rival = |campaign: &Campaign| {
            campaign.server != server
                && self
                    .log
                    .faults()
                    .obstacle(campaign.server, server)
                    .is_none()
        };
        // An election can be joined if it began after the latest fault and less than the longest
        // election timeout ago, has not failed, and has only candidates that can reach this server.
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
                        election.term == term
                            && !election.has_failed()
                            && election.campaigns.iter().all(is_rival)
                    })
            })?;

        // If the user fires several timers at once, start the election here, after those actions.
        if self.begins_episode(self.state.input) && self.at(self.first_of(episode)).at_us == now_us
        {
            let action = self.log.current_action();
            let moved = self.log.episode_mut(episode);
            moved.first = self.id;
            moved.joined_to = action;
            self.log.decide(episode, self.id);
        }
        Some(episode)
    }

    fn begin_election(&mut self, term: Term, is_provoked: bool, is_in_minority: bool) -> EpisodeId {
        let state = &*self.state;
        let node = self.record.node;
        let is_working = |leader| self.log.faults().obstacle(leader, node).is_none();
        let has_leader = state.leader().is_some_and(is_working);
        let cause = if is_provoked {
            self.log.owner(state.input)
        } else {
            self.cause_of_election()
        };

        let episode = self.begin_at_input(self.election_kind());
        self.log.episode_mut(episode).joined_to = cause;
        let has_lost_heartbeat = std::mem::take(&mut self.server(node).has_lost_heartbeat);
        if !is_provoked && has_leader && has_lost_heartbeat {
            self.tell(episode, Fact::TimeoutAfterLoss);
        }

        let follows_silence = !(is_in_minority || is_provoked && has_leader);
        let last_heartbeat = self.server(node).last_heartbeat.take();
        let election = Election {
            term,
            last_heartbeat: last_heartbeat.filter(|_| follows_silence),
            is_in_minority,
            ..Election::default()
        };
        self.state.elections.insert(episode, election);
        if !is_in_minority {
            self.state.last_election = Some(episode);
        }
        episode
    }

    /// The episode that explains a new election: an earlier one without a winner, or an action that
    /// ended a leadership or this server's isolation.
    fn cause_of_election(&self) -> Option<EpisodeId> {
        let state = &*self.state;
        let latest = self.log.current_action().max(state.last_election)?;
        let own_election = state
            .server(self.record.node)
            .election
            .and_then(|own| state.elections.get(own));
        let is_cause = match state.effects.get(latest) {
            Some(effect) => {
                let ends_leadership = effect.leader.is_some() && !effect.leader_has_majority;
                ends_leadership
                    || !effect.had_majority
                    || own_election.is_some_and(|own| own.is_in_minority)
            }
            None => !state.elections.get(latest)?.is_won,
        };
        is_cause.then_some(latest)
    }

    /// Updates the kind of an election without a winner, and tells when it has failed.
    fn classify(&mut self, episode: EpisodeId) {
        let election = self.state.elections.get(episode);
        let Some(election) = election.filter(|election| !election.is_won) else {
            return;
        };

        let is_failure = |kind| [&FAILED, &SPLIT_VOTE].contains(&kind);
        let kind = if election.is_in_minority {
            &IN_MINORITY
        } else if !election.has_failed() {
            self.election_kind()
        } else if is_failure(self.log.episode(episode).kind) {
            // The failure has been reported already.
            return;
        } else if election.is_split() {
            &SPLIT_VOTE
        } else {
            &FAILED
        };
        let is_heard = election
            .campaigns
            .iter()
            .any(|campaign| campaign.heard != 0);
        let entry = self.log.episode_mut(episode);
        entry.kind = kind;
        entry.round = (is_heard && !election.is_in_minority).then_some(Hue::Grey);

        if is_failure(kind)
            && let Some(mut failure) = election.failure()
        {
            // Add the rivals that started before the latest fault, which have separate episodes.
            if let Fact::SplitVote { term, candidates } = &mut failure {
                for (id, server) in self.state.servers.iter().enumerate() {
                    if server.role == Role::Candidate && server.term == *term {
                        *candidates |= 1 << id;
                    }
                }
            }
            self.tell(episode, failure);
        }
    }

    /// Classifies the election of a candidate's campaign again, unless the campaign has ended.
    pub(super) fn review_campaign(&mut self, candidate: NodeId) {
        if let Some((episode, ..)) = self.campaign(candidate) {
            self.classify(episode);
        }
    }

    fn election_kind(&self) -> &'static EpisodeKind {
        if self.state.last_win.is_none() {
            &FIRST_ELECTION
        } else {
            &ELECTION
        }
    }

    pub(super) fn end_campaign(&mut self, server: NodeId) {
        if let Some((episode, _, campaign)) = self.campaign(server) {
            campaign.has_ended = true;
            self.classify(episode);
        }
    }

    /// If the current record drops a message, the reason why the vote is missing as a result.
    fn drop_cause(&self) -> Option<MissingVote> {
        if self.record.kind != RecordKind::Drop {
            return None;
        }
        Some(match drop_reason(self.record) {
            DropReason::Loss | DropReason::Act => MissingVote::Lost,
            DropReason::Partition | DropReason::Crashed => MissingVote::Unreachable,
        })
    }

    /// Handles the arrival or loss of a vote request that was sent in record `send`.
    pub(super) fn on_vote_request(
        &mut self,
        candidate: NodeId,
        voter: NodeId,
        send: RecordId,
        note: Option<&Note>,
    ) {
        let (loss, receipt) = (self.drop_cause(), self.id);
        let Some((episode, _, campaign)) = self
            .campaign(candidate)
            .filter(|(.., campaign)| campaign.send == send)
        else {
            return;
        };
        let missing = &mut campaign.missing[usize::from(voter)];
        let Some(Note::Voted(vote)) = note else {
            // The voter made no decision in this record. A drop counts against the campaign only if
            // no other copy of the request has arrived.
            let was_heard = campaign.heard & 1 << voter != 0;
            if !was_heard {
                *missing = missing.or(loss);
            }
            return self.classify(episode);
        };
        *missing = match vote.reason {
            VoteReason::Granted => None,
            VoteReason::StaleTerm { .. } => Some(MissingVote::StaleTerm),
            VoteReason::AlreadyVoted(_) => Some(MissingVote::AlreadyVoted),
            VoteReason::LogOutdated { .. } => Some(MissingVote::LogBehind),
            VoteReason::HasLeader(leader) if leader == voter => Some(MissingVote::IsLeader),
            VoteReason::HasLeader(_) => Some(MissingVote::HasLeader),
            VoteReason::NotVoter => Some(MissingVote::NotVoter),
        };
        campaign.heard |= 1 << voter;
        if matches!(vote.reason, VoteReason::LogOutdated { .. }) {
            campaign.outdated_at.push(receipt);
        }

        // A server that has a leader or is not a voter may send no reply, so classify the election
        // now. After any other refusal, it is classified when the reply is handled.
        if matches!(vote.reason, VoteReason::HasLeader(_) | VoteReason::NotVoter) {
            self.classify(episode);
        }
    }

    /// Handles the arrival or loss of a reply to a vote request. If the vote is granted, `grant`
    /// holds its term and whether it is a PreVote.
    pub(super) fn on_vote(
        &mut self,
        voter: NodeId,
        candidate: NodeId,
        grant: Option<(Term, bool)>,
    ) {
        let loss = self.drop_cause();
        let send = self.answered_send(self.record);
        let Some((episode, term, campaign)) = self.campaign(candidate) else {
            return;
        };
        let is_current = grant == Some((term, campaign.is_prevote));
        let is_new_vote = is_current && campaign.votes & 1 << voter == 0;
        if is_new_vote {
            campaign.missing[usize::from(voter)] = loss;
        }
        let is_outdated = !is_current && campaign.send != send;
        if loss.is_some() || is_outdated {
            return self.classify(episode);
        }

        if is_current {
            campaign.votes |= 1 << voter;
            let tally = is_new_vote.then(|| campaign.tally());
            self.state.votes.push((self.id, tally));
            self.log.cite(self.id);
        }
        self.assign(self.id, Some(episode));
        if self
            .state
            .elections
            .get(episode)
            .is_some_and(|election| !election.is_won)
        {
            self.log.decide(episode, self.id);
        }
    }

    pub(super) fn on_status(&mut self, status: &StatusNote) {
        let node = self.record.node;
        let server = self.server(node);
        let was_leader = server.role == Role::Leader;
        let is_new_term = status.term > server.term;
        server.role = status.role;
        server.term = status.term;
        server.config = status.config;
        match status.role {
            Role::Leader if !was_leader => self.on_win(status.term),
            Role::Follower if was_leader => self.on_step_down(status.term, is_new_term),
            Role::Follower => self.withdraw(status.term, is_new_term),
            _ => {}
        }
    }

    /// Ends a campaign. If another election caused the withdrawal, its episode reports it.
    fn withdraw(&mut self, term: Term, is_new_term: bool) {
        let Some((own, ..)) = self.campaign(self.record.node) else {
            return;
        };
        self.end_campaign(self.record.node);
        let cause = self.log.owner(self.state.input);
        let rival = cause.filter(|&cause| self.state.elections.get(cause).is_some());
        let mut episode = rival.unwrap_or(own);
        // If the election began before the latest fault, its step is already finished. Report the
        // withdrawal in a new episode instead.
        if self.first_of(episode) < self.state.last_fault {
            episode = self.log.begin(&WITHDRAWAL, self.id);
            self.join_latest_cause(episode);
        }
        self.tell(episode, Fact::Withdrawal(term, self.rival(is_new_term)));
        self.assign(self.state.input, cause.or(Some(episode)));
        self.log.cite(self.state.input);
    }

    /// `None` if the current input is no message, or only refuses a vote.
    fn rival(&self, is_new_term: bool) -> Option<Rival> {
        let input = self.at(self.state.input);
        if input.kind != RecordKind::Receive {
            return None;
        }
        let sender = self.cx.history.trace.message(input.message).from;
        match self.cx.history.message(input)? {
            Message::AppendEntries { .. } | Message::InstallSnapshot { .. } => {
                Some(Rival::Leader(sender))
            }
            _ => is_new_term.then_some(Rival::HigherTerm(sender)),
        }
    }

    fn on_win(&mut self, term: Term) {
        let node = self.record.node;
        // A sole voter wins without sending a request, so its campaign has to be added here.
        let has_campaign = self
            .campaign(node)
            .is_some_and(|(_, own_term, campaign)| own_term == term && !campaign.is_prevote);
        if !has_campaign {
            let is_transfer = self.at(self.state.input).kind == RecordKind::Receive;
            self.on_campaign(term, false, is_transfer);
        }

        let Some((mut episode, _, campaign)) = self.campaign(node) else {
            return;
        };
        campaign.has_ended = true;
        let tally = campaign.tally();
        let kind = self.election_kind();
        if let Some(election) = self.state.elections.get_mut(episode) {
            election.is_in_minority = false;
            // A second winner, which only a broken protocol allows, gets its own bar.
            if election.is_won {
                episode = self.log.begin(kind, self.id);
            }
            election.is_won = true;
        }

        self.tell(episode, Fact::Win(term, tally));
        let won = self.log.episode_mut(episode);
        won.kind = kind;
        won.round = Some(Hue::Amber);
        self.take_effects(episode);
        self.log.decide(episode, self.id);

        for server in &mut self.state.servers {
            server.missed_from &= !(1 << node);
        }
        let server = self.server(node);
        server.election = Some(episode);
        server.missed_from = 0;
        self.state.last_win = Some(episode);
        self.state.last_election = Some(episode);
    }

    fn on_step_down(&mut self, term: u32, is_new_term: bool) {
        let input = self.state.input;
        let record = self.at(self.state.input);
        let owner = self.log.owner(input);
        let (reason, episode) = match record.kind {
            RecordKind::Receive if is_new_term => (
                StepDown::HigherTerm(self.cx.history.trace.message(record.message).from, term),
                self.log.begin(&STEP_DOWN, input),
            ),
            RecordKind::Timeout => (StepDown::NoMajority, self.begin_at_input(&STEP_DOWN)),
            _ => (StepDown::Removed, self.log.begin(&STEP_DOWN, self.id)),
        };

        self.tell(episode, Fact::StepDown(reason));
        self.feature_uncommitted_appends();
        self.join_latest_cause(episode);
        self.take_effects(episode);
        self.log.decide(episode, self.id);
        match reason {
            StepDown::HigherTerm(..) => {
                self.log.feature(input);
                self.state.effects_owner = owner;
            }
            StepDown::Removed => self.log.episode_mut(episode).joined_to = owner,
            StepDown::NoMajority => {}
        }
    }
}
