//! Who won a term, or why nobody did.

use super::{Writer, agree};
use crate::presentation::episodes::elections::{Campaign, Election, MissingVote, StepDown};
use crate::presentation::episodes::note_at;
use crate::protocol::{Note, Term};
use lightcone_base::format::capitalised;
use lightcone_protocol::episodes::{EpisodeId, Wording, count_in_words, join_with_and};
use lightcone_trace::RecordKind;

fn servers_of<'a>(campaigns: impl Iterator<Item = &'a Campaign>) -> u16 {
    campaigns.fold(0, |mask, campaign| mask | 1 << campaign.server)
}

fn votes(campaign: &Campaign) -> String {
    format!(
        "{} of {} votes",
        campaign.vote_count(),
        campaign.voters.count_ones()
    )
}

impl Writer<'_, '_> {
    pub(super) fn describe_election(&self, episode: EpisodeId) -> Option<Wording> {
        let election = self.state.elections.get(episode)?;
        let mut wording = self.describe_result(episode, election)?;
        if election.follows_lost_heartbeat {
            let name = self.name(election.campaigns[0].server);
            wording
                .text
                .insert_str(0, &format!("{name} times out after a loss of heartbeats. "));
        }
        Some(wording)
    }

    fn describe_result(&self, episode: EpisodeId, election: &Election) -> Option<Wording> {
        let term = election.term;
        if let Some(winner) = election
            .campaigns
            .iter()
            .find(|campaign| Some(campaign.server) == election.winner)
        {
            return Some(Wording::new(
                "Election",
                self.describe_win(episode, election, winner),
            ));
        }
        if election.is_in_minority {
            return self.describe_elections(&[episode]);
        }
        if !election.has_failed() {
            let names = self.server_names(servers_of(election.campaigns.iter()));
            let verb = agree(election.campaigns.len(), "asks", "ask");
            return Some(Wording::new(
                "Election",
                format!("{names} {verb} for votes for term {term}. There is no winner yet."),
            ));
        }
        if election.is_split() {
            let names = join_with_and(
                election
                    .candidates()
                    .map(|campaign| self.name(campaign.server)),
            );
            let counts: Vec<String> = election
                .candidates()
                .map(|campaign| campaign.vote_count().to_string())
                .collect();
            let is_tie = counts.iter().all(|count| *count == counts[0]);
            let counts = if is_tie {
                format!("each gets {}", counts[0])
            } else {
                format!("they get {}", join_with_and(counts))
            };
            let voters = election.campaigns[0].voters.count_ones();
            let has_loss = election
                .candidates()
                .any(|campaign| campaign.missing.contains(&Some(MissingVote::Lost)));
            let loss = if has_loss {
                ", and not every message arrives"
            } else {
                ""
            };
            let text =
                format!("{names} split the vote in term {term}: {counts} of {voters} votes{loss}.");
            return Some(Wording::new("Split vote", text));
        }
        let best = election
            .campaigns
            .iter()
            .max_by_key(|campaign| (!campaign.is_prevote, campaign.vote_count()))?;
        let (name, reason) = (self.name(best.server), self.failure_reason(best, term));
        let text = if best.is_prevote {
            format!("{name}'s PreVote fails, because {reason}.")
        } else {
            format!("{name} cannot win term {term}, because {reason}.")
        };
        let previous = self
            .log
            .episode(episode)
            .joined_to
            .and_then(|cause| self.state.elections.get(cause));
        let heading = match previous {
            _ if election.precedes_win => "",
            Some(Election {
                winner: Some(_), ..
            }) => self.minor_heading(episode, "No winner"),
            _ => "No winner",
        };
        Some(Wording::new(heading, text))
    }

    fn describe_win(&self, episode: EpisodeId, election: &Election, winner: &Campaign) -> String {
        let (name, term, votes) = (self.name(winner.server), election.term, votes(winner));
        let is_first = self
            .state
            .elections
            .values()
            .next()
            .is_some_and(|first| std::ptr::eq(&first.campaigns[0], winner));
        let has_timed_out = self.at(self.log.episode(episode).first).kind == RecordKind::Timeout;
        if election.candidates().count() > 1 {
            let names = self.server_names(servers_of(election.candidates()));
            format!("{names} become candidates, and {name} wins term {term} with {votes}.")
        } else if winner.voters == 1 << winner.server {
            format!("{name} is the only voter, and wins term {term}.")
        } else if is_first && has_timed_out {
            format!("{name} times out first and wins term {term}.")
        } else {
            format!("{name} wins term {term} with {votes}.")
        }
    }

    fn failure_reason(&self, campaign: &Campaign, term: Term) -> String {
        let voters_with = |reason| campaign.missing_voters(|known| known == reason);
        if voters_with(MissingVote::StaleTerm) & campaign.answered != 0 {
            return "its term is out of date".into();
        }
        let weight = |reason: &MissingVote| {
            (
                *reason != MissingVote::Unreachable,
                voters_with(*reason).count_ones(),
                *reason as u8,
            )
        };
        let Some(reason) = campaign
            .missing
            .into_iter()
            .flatten()
            .max_by_key(weight)
            .filter(|_| campaign.is_lost())
        else {
            return match campaign
                .end
                .map(|end| (self.at(end).kind, note_at(self.cx, end)))
            {
                Some((_, Some(Note::Stands(status)))) if status.term > term => {
                    format!("term {} has begun", status.term)
                }
                Some((_, Some(Note::Stands(status)))) if status.leader.is_some() => {
                    "it hears from a leader first".into()
                }
                Some((RecordKind::Crash, _)) => "it crashes first".into(),
                _ => format!("it gets only {} in time", votes(campaign)),
            };
        };
        let (singular, plural) = match reason {
            MissingVote::StaleTerm => return "its term is out of date".into(),
            MissingVote::LogBehind => return "its log is behind".into(),
            MissingVote::Lost => return format!("lost messages leave it with {}", votes(campaign)),
            MissingVote::HasLeader => return "others have heard from a leader too recently".into(),
            MissingVote::Unreachable => ("is out of reach", "are out of reach"),
            MissingVote::AlreadyVoted => ("has already voted", "have already voted"),
            MissingVote::NotVoter => ("refuses to vote", "refuse to vote"),
        };
        let voters = voters_with(reason);
        format!(
            "{} {}",
            self.server_names(voters),
            agree(voters.count_ones() as usize, singular, plural)
        )
    }

    pub(super) fn describe_elections(&self, episodes: &[EpisodeId]) -> Option<Wording> {
        let elections: Vec<&Election> = episodes
            .iter()
            .map(|&episode| self.state.elections.get(episode))
            .collect::<Option<_>>()?;
        let (count, last) = (elections.len(), elections.last()?);
        let counted = |plural| capitalised(&count_in_words(count, "", plural));
        if !last.has_failed() {
            let win = elections
                .iter()
                .rev()
                .find_map(|election| Some((election.winner?, election.term)));
            let result = win.map(|(winner, term)| {
                format!(" The last winner is {}, in term {term}.", self.name(winner))
            });
            return Some(Wording::new(
                counted("elections"),
                counted("more elections follow.") + &result.unwrap_or_default(),
            ));
        }
        if !last.is_in_minority {
            let ending = self.describe_election(*episodes.last()?)?.text;
            let heading = counted(self.log.episode(episodes[0]).kind.plural);
            return Some(Wording::new(
                heading,
                format!("{} In the last, {ending}", counted("more elections fail.")),
            ));
        }
        let campaigns = || elections.iter().flat_map(|election| &election.campaigns);
        let servers = servers_of(campaigns());
        let (names, size) = (self.server_names(servers), servers.count_ones() as usize);
        let (start, its) = (agree(size, "starts", "start"), agree(size, "Its", "The"));
        let reason = if campaigns().all(|campaign| campaign.heard == 0) {
            agree(size, "nobody hears it", "nobody hears them")
        } else if campaigns().all(|campaign| campaign.answered == 0) {
            "nobody answers"
        } else {
            "cannot reach a majority"
        };
        let terms = elections
            .iter()
            .filter(|election| election.candidates().next().is_some())
            .map(|election| election.term);
        let (article, noun, result) = match terms.max() {
            Some(term) => (
                "an",
                agree(count, "election", "elections"),
                format!("{its} term rises to {term}"),
            ),
            None => (
                "a",
                agree(count, "PreVote", "PreVotes"),
                "A failed PreVote raises no term".into(),
            ),
        };
        let attempts = if count == 1 {
            format!("{article} {noun}")
        } else {
            count_in_words(count, "", noun)
        };
        let heading = if count == 1 {
            format!("Failed {noun}")
        } else {
            format!("{count} failed {noun}")
        };
        Some(Wording::new(
            heading,
            format!("{names} {start} {attempts}, but {reason}. {result}."),
        ))
    }

    pub(super) fn describe_step_down(&self, episode: EpisodeId) -> Option<Wording> {
        let reason = self.state.step_downs.get(episode)?;
        let name = self.name(self.at(self.log.episode(episode).first).node);
        let text = match *reason {
            StepDown::NoMajority => format!("{name} hears from no majority and steps down."),
            StepDown::HigherTerm(sender) => format!(
                "{}'s higher term makes {name} step down.",
                self.name(sender)
            ),
            StepDown::Removed => format!("{name} is no longer a voter, and steps down."),
        };
        Some(Wording::new(self.minor_heading(episode, "Step down"), text))
    }
}
