//! Marks what a summary folds: redirects, retries and pre-votes.

use super::{Cx, append_content};
use crate::protocol::{ClientReply, Message};

use lightcone_protocol::SummaryHint;
use lightcone_trace::MessageId;

/// A client's only stream. A server has two for each peer, of appends and of pre-votes.
const COMMANDS: u16 = 0;

/// Adds the hints for a message that the record sends.
pub(super) fn mark(cx: &Cx<'_>, id: MessageId, message: &Message, hints: &mut Vec<SummaryHint>) {
    let peer = cx.history.trace.message(id).to;
    let attempt = |stream: u16, request: [u32; 3]| SummaryHint::Attempt {
        message: id,
        stream,
        request,
    };
    let preliminary = SummaryHint::Preliminary {
        message: id,
        name: "pre-vote",
    };

    match *message {
        Message::Ask {
            session, serial, ..
        } => {
            hints.push(attempt(COMMANDS, [session, serial, 0]));
            if let Some((
                redirect,
                Message::Answer {
                    answer: ClientReply::NotLeader(_) | ClientReply::NotVoter(_),
                    ..
                },
            )) = cx.trigger()
            {
                hints.push(SummaryHint::Redirect {
                    redirect,
                    request: id,
                });
            }
        }
        Message::RequestVote {
            pre: true, term, ..
        } => hints.extend([attempt(2 * peer + 1, [term, 0, 0]), preliminary]),
        Message::Vote { pre: true, .. } => hints.push(preliminary),
        _ => {
            if let Some(content) = append_content(message) {
                let entries = [content.term, content.prev_index, content.entry_count as u32];
                hints.push(attempt(2 * peer, entries));
            }
        }
    }
}
