//! The values that decide votes and appends, for the diagram.

use super::Writer;
use crate::presentation::episodes::elections::Campaign;
use crate::presentation::episodes::{Fact, note_at};
use crate::protocol::log::LogEnd;
use crate::protocol::{Message, Note, VoteReason};
use lightcone_protocol::episodes::{EpisodeId, NamedValue};
use lightcone_trace::RecordId;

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
