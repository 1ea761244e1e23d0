//! The operation `noop`: a leader appends an empty entry and replicates it. It needs no client, so
//! a lecturer can make the logs of two leaders diverge.
//!
//! The trace hash covers a reply's note, so this one stays a list of values, as that of `metrics`.

use super::{Server, replication};
use crate::protocol::{Command, Effects, Index, Note, RaftLock, ServerReplyNote};
use lightcone_lab_common::step::StepContext;
use lightcone_trace::RecordId;

pub(crate) const OPERATION: &str = "noop";
const INDEX_KEY: &str = "appended";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Reply {
    Appended(Index),
    /// The server is not the leader, or is handing over (thesis 3.10).
    Refused,
}

impl Reply {
    /// `None` for the reply to another operation.
    pub(crate) fn of(note: &ServerReplyNote) -> Option<Reply> {
        let ServerReplyNote::Metrics(values) = note else {
            return None;
        };
        let [(INDEX_KEY, index)] = &values[..] else {
            return None;
        };
        Some(index.parse().map_or(Reply::Refused, Reply::Appended))
    }

    fn into_note(self) -> ServerReplyNote {
        let json = match self {
            Reply::Appended(index) => index.to_string(),
            Reply::Refused => "null".into(),
        };
        ServerReplyNote::Metrics(vec![(INDEX_KEY, json)])
    }
}

pub(crate) fn on_request(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    request: RecordId,
    out: &mut Effects,
) {
    let leader_state = server.leader_state.as_ref();
    let reply = if leader_state.is_some_and(|state| state.transfer.is_none()) {
        replication::propose(cx, server, Command::Noop, out);
        Reply::Appended(server.log.last_index())
    } else {
        Reply::Refused
    };
    out.reply(request, Note::Served(Box::new(reply.into_note())));
}
