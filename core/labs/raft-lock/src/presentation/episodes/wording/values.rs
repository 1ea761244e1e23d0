//! The values that decide votes, appends and changes of voters, for the diagram.

use super::Writer;
use crate::presentation::episodes::elections::Campaign;
use crate::presentation::episodes::{Fact, note_at};
use crate::protocol::log::LogEnd;
use crate::protocol::{Command, Message, Note, VoteReason};
use lightcone_protocol::episodes::{EpisodeId, NamedValue};
use lightcone_trace::RecordId;
use lightcone_trace::causality::step_input;

fn log_end(end: LogEnd) -> String {
    match end.index {
        0 => "empty log".into(),
        index => format!("last entry {index}, term {}", end.term),
    }
}

impl Writer<'_, '_> {
    pub(super) fn values(&self, episode: EpisodeId, id: RecordId, fact: &Fact) -> Vec<NamedValue> {
        let election = self.state.elections.get(episode);
        let node = self.at(id).node;
        match (fact, election) {
            (Fact::Campaign { .. }, Some(election)) if election.campaigns[0].server == node => {
                Vec::from_iter(election.last_heartbeat.map(NamedValue::Arrow))
            }
            (Fact::Win(..), Some(election)) => {
                let mut campaigns = election.campaigns.iter();
                let won = campaigns.find(|campaign| campaign.server == node);
                won.map_or(Vec::new(), |campaign| self.compared_logs(campaign, id))
            }
            (Fact::Defeat(_, campaign), _) => self.compared_logs(campaign, id),
            (Fact::ServerRequest, _) => Vec::from_iter(self.appended_voters(id)),
            (&Fact::Conflict { index, term, .. }, _) => {
                let reply = self.at(id);
                let append = self.at(reply.cause);
                let Some(Message::AppendEntries { prev_term, .. }) =
                    self.cx.history.message(append)
                else {
                    return Vec::new();
                };
                vec![
                    NamedValue::OnArrow(append.message, format!("after {index}, term {prev_term}")),
                    NamedValue::AtEvent(reply.cause, format!("entry {index}: term {term}")),
                ]
            }
            _ => Vec::new(),
        }
    }

    /// The configuration that a leader appends at once when it gets a request.
    fn appended_voters(&self, request: RecordId) -> Option<NamedValue> {
        let trace = self.cx.history.trace;
        let effects =
            (request + 1..trace.len()).take_while(|&id| step_input(trace, id) == Some(request));
        let saved = effects.filter_map(|id| match note_at(self.cx, id)? {
            Note::Saved(saved) => Some(saved),
            _ => None,
        });
        let mut entries = saved.flat_map(|saved| saved.entries.iter());
        entries.find_map(|entry| match &*entry.command {
            // Learners decide nothing.
            Command::Configure(config) if config.learners == 0 => {
                Some(NamedValue::AtEvent(request, config.describe(self.cx.ctx)))
            }
            _ => None,
        })
    }

    /// The ends of the candidate's log, and of each newer one that has cost it a vote by a record.
    fn compared_logs(&self, campaign: &Campaign, until: RecordId) -> Vec<NamedValue> {
        let mut values = Vec::new();
        for &receipt in campaign.outdated_at.iter().filter(|&&id| id <= until) {
            if let Some(Note::Voted(vote)) = note_at(self.cx, receipt)
                && let VoteReason::LogOutdated { current, proposed } = vote.reason
            {
                values.push(NamedValue::AtEvent(
                    self.at(receipt).cause,
                    log_end(proposed),
                ));
                values.push(NamedValue::AtEvent(receipt, log_end(current)));
            }
        }
        values
    }
}
