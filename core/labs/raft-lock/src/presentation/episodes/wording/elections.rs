//! Who wins a term, or why nobody does.

use super::Writer;
use crate::presentation::episodes::Fact;
use crate::presentation::episodes::elections::{Campaign, MissingVote, Rival, StepDown, Tally};
use crate::protocol::Term;
use lightcone_base::format::format_ms;
use lightcone_protocol::episodes::{
    Clause, EpisodeId, Wording, agree, count_in_words, join_with_and,
};
use lightcone_trace::{RecordId, RecordKind};

pub(super) fn votes(Tally { votes, voters }: Tally) -> String {
    format!("{votes} of {voters} votes")
}

impl Writer<'_, '_> {
    pub(super) fn election_heading(&self, episode: EpisodeId) -> Option<String> {
        let election = self.state.elections.get(episode)?;
        let mut facts = self.state.facts(episode).iter().rev();
        let result = facts.find_map(|(_, fact)| match fact {
            Fact::Win(..) => Some("Election"),
            Fact::SplitVote { .. } => Some("Split vote"),
            Fact::Defeat(..) => Some("No winner"),
            _ => election.is_in_minority.then_some("No majority"),
        });
        Some(result.unwrap_or("Election").into())
    }

    pub(super) fn election_clause(&self, id: RecordId, fact: &Fact) -> Option<Clause> {
        Some(match *fact {
            Fact::FirstTimeout if self.state.first_to_time_out.len() > 1 => {
                let time = format_ms(self.at(id).at_us);
                self.clause(id, "time", format!("out at {time}")).shared()
            }
            Fact::FirstTimeout => self.clause(id, "time", "out first"),
            Fact::TimeoutAfterLoss => {
                self.clause(id, "time", "out after a leader's message to it was lost")
            }
            Fact::Campaign { is_prevote, .. } if is_prevote => self
                .clause(id, "run", "a PreVote")
                .shared()
                .headed("PreVote"),
            Fact::Campaign { term, .. } => {
                let clause = self.clause(id, "start", format!("an election for term {term}"));
                clause.shared().headed("Election")
            }
            Fact::NoMajority => self.clause(id, "cannot", "reach a majority").shared(),
            Fact::Win(term, tally) => {
                let support = match tally.voters {
                    1 => "with the only vote".into(),
                    _ => format!("with {}", votes(tally)),
                };
                let clause = self.clause(id, "win", format!("term {term} {support}"));
                clause.briefly(support).headed("Election")
            }
            // A crash or a change of role explains itself.
            Fact::Defeat(..)
                if matches!(self.at(id).kind, RecordKind::Crash | RecordKind::State) =>
            {
                return None;
            }
            Fact::Defeat(term, ref campaign) => {
                self.describe_defeat(id, term, campaign).headed("No winner")
            }
            Fact::SplitVote { term, candidates } => {
                let names = self.server_names(candidates);
                let text = format!("{names} split the vote, so nobody wins term {term}.");
                Clause::sentence(id, text).headed("Split vote")
            }
            Fact::Withdrawal(term, rival) => {
                let occasion = match rival {
                    Some(Rival::Leader(leader)) => {
                        format!("on hearing from the leader {}", self.name(leader))
                    }
                    Some(Rival::HigherTerm(sender)) => {
                        format!("on seeing {}'s higher term {term}", self.name(sender))
                    }
                    None => format!("in term {term}"),
                };
                let rest = format!("to the follower state {occasion}");
                self.clause(id, "return", rest).shared()
            }
            Fact::StepDown(reason) => {
                let cause = match reason {
                    StepDown::NoMajority => "hears from no majority".into(),
                    StepDown::HigherTerm(sender, term) => {
                        format!("sees {}'s higher term {term}", self.name(sender))
                    }
                    StepDown::Removed => "is no longer a voter".into(),
                };
                self.clause(id, "step", format!("down, because it {cause}"))
                    .headed("Step down")
            }
            _ => return None,
        })
    }

    fn describe_defeat(&self, id: RecordId, term: Term, campaign: &Campaign) -> Clause {
        const REASONS: [(MissingVote, &str, &str); 8] = [
            (
                MissingVote::StaleTerm,
                "has a later term",
                "have later terms",
            ),
            (MissingVote::LogBehind, "has a newer log", "have newer logs"),
            (
                MissingVote::AlreadyVoted,
                "has already voted",
                "have already voted",
            ),
            (
                MissingVote::IsLeader,
                "was still the leader",
                "were still leaders",
            ),
            (
                MissingVote::HasLeader,
                "had recently heard from a leader",
                "had recently heard from a leader",
            ),
            (MissingVote::NotVoter, "refuses to vote", "refuse to vote"),
            (
                MissingVote::Unreachable,
                "was out of reach",
                "were out of reach",
            ),
            (
                MissingVote::Lost,
                "a message was lost to or from",
                "messages were lost to or from",
            ),
        ];
        let name = self.name(campaign.server);
        let contest = if campaign.is_prevote {
            "its PreVote".into()
        } else {
            format!("term {term}")
        };
        if !campaign.is_lost() {
            let rest = format!("only {} for {contest} in time", votes(campaign.tally()));
            return Clause::new(id, name, "get", rest);
        }
        let reasons = REASONS
            .into_iter()
            .filter_map(|(reason, singular, plural)| {
                let voters = campaign.missing_voters(|known| known == reason);
                let names = self.server_names(voters);
                let words = agree(voters.count_ones() as usize, singular, plural);
                (voters != 0).then(|| match reason {
                    MissingVote::Lost => format!("{words} {names}"),
                    _ => format!("{names} {words}"),
                })
            });
        let reasons = join_with_and(reasons);
        Clause::new(id, name, "cannot", format!("win {contest}: {reasons}"))
            .briefly(format!("win: {reasons}"))
    }

    /// `None` unless the episodes are elections in a minority.
    pub(super) fn describe_minority(&self, episodes: &[EpisodeId]) -> Option<Wording> {
        let mut servers = 0u16;
        let mut last_term = None;
        for &episode in episodes {
            let election = self
                .state
                .elections
                .get(episode)
                .filter(|election| election.is_in_minority)?;
            for campaign in &election.campaigns {
                servers |= 1 << campaign.server;
            }
            last_term = last_term.max(election.candidates().next().map(|_| election.term));
        }
        let names = self.server_names(servers);
        let size = servers.count_ones() as usize;
        let start = agree(size, "starts", "start");
        let its = agree(size, "Its", "The");
        let (noun, result) = match last_term {
            Some(term) => ("elections", format!("{its} term rises to {term}")),
            None => ("PreVotes", "A failed PreVote raises no term".into()),
        };
        let attempts = count_in_words(episodes.len(), "", noun);
        Some(Wording::new(
            format!("{} failed {noun}", episodes.len()),
            format!("{names} {start} {attempts}, but cannot reach a majority. {result}."),
        ))
    }
}
