//! Leadership transfer (thesis 3.10): the leader stops accepting commands, brings the target up to date, and tells it
//! to start an election immediately.

use super::super::{Effects, Message, Note, Served, Term, Timer};
use super::election;
use super::replication::Leadership;
use super::{At, Server};
use lightcone_trace::{NodeId, RecordId};

/// A transfer in progress.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Transfer {
    pub(crate) to: NodeId,
    request: RecordId,
    /// True once `TimeoutNow` has been sent.
    told: bool,
}

fn reply(out: &mut Effects, request: RecordId, to: NodeId, result: &'static str) {
    out.reply(request, Note::Served(Box::new(Served::Transfer { to, result })));
}

pub(crate) fn on_request(at: At<'_>, server: &mut Server, request: RecordId, to: NodeId, out: &mut Effects) {
    let config = server.config(at.ctx);
    match &mut server.lead {
        None => reply(out, request, to, "not the leader"),
        Some(_) if to == at.me => reply(out, request, to, "it leads already"),
        Some(_) if !config.is_voter(to) => reply(out, request, to, "not a voter"),
        Some(lead) if lead.transfer.is_some() => reply(out, request, to, "another transfer is under way"),
        Some(lead) => {
            lead.transfer = Some(Transfer { to, request, told: false });
            let patience_us = at.ctx.setup.election_us.1;
            out.arm(Timer::Transfer, patience_us, patience_us);
            proceed(at, server, out);
        }
    }
}

/// Sends `TimeoutNow` once the target's log matches the leader's.
pub(crate) fn proceed(at: At<'_>, server: &mut Server, out: &mut Effects) {
    let last = server.log.last_index();
    let Some(lead) = &mut server.lead else { return };
    let Some(transfer) = &mut lead.transfer else { return };
    if transfer.told || lead.matched[usize::from(transfer.to)] < last {
        return;
    }
    transfer.told = true;
    let to = transfer.to;
    server.send(at, to, Message::TimeoutNow { term: server.term }, out);
}

/// Starts an election immediately, skipping PreVote.
pub(crate) fn on_timeout_now(at: At<'_>, server: &mut Server, term: Term, out: &mut Effects) {
    if term == server.term && server.lead.is_none() && server.may_campaign(at.ctx, at.me) {
        election::arm(at, out);
        election::campaign(at, server, true, out);
    }
}

/// Abandons a transfer that has not completed within an election timeout.
pub(crate) fn on_timeout(server: &mut Server, out: &mut Effects) {
    if let Some(transfer) = server.lead.as_mut().and_then(|lead| lead.transfer.take()) {
        reply(out, transfer.request, transfer.to, "timed out");
    }
}

/// Reports the result of a pending transfer when the leader steps down. The target may not have won yet.
pub(crate) fn stepped_down(lead: &Leadership, out: &mut Effects) {
    if let Some(transfer) = &lead.transfer {
        out.disarm(Timer::Transfer);
        let result = if transfer.told { "stepped down" } else { "stepped down too early" };
        reply(out, transfer.request, transfer.to, result);
    }
}
