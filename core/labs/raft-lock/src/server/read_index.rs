//! Requests that need confirmed leadership but no log entry (§8, thesis 6.4): linearizable reads, status queries for
//! applied commands, and lease renewals. A leader that was deposed without noticing must not answer them.

use super::super::locks::{Locks, Outcome};
use super::super::{Answer, Call, Command, Config, Effects, Index, Snapshot, Standing};
use super::replication::{self, Leadership};
use super::requests;
use super::{At, Server};
use lightcone_trace::NodeId;
use std::rc::Rc;

/// The reply to send once leadership is confirmed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Wants {
    /// The lock table.
    Table,
    /// The command's status.
    Standing,
    /// An acknowledgement of the keep-alive.
    Alive,
    /// No reply, only a lease renewal. The command is answered when it is applied.
    Nothing,
}

/// A client's message that is waiting for leadership to be confirmed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Waiting {
    call: Call,
    wants: Wants,
    /// Send time on the client's clock.
    sent_us: u64,
    /// The index to apply first. It covers all entries committed on arrival, and any pending expiry of the session.
    index: Index,
    /// The round that a majority must acknowledge, to prove that no newer leader existed when the message arrived.
    round: u32,
}

impl Waiting {
    pub(crate) fn is_read(&self) -> bool {
        self.wants == Wants::Table
    }
}

/// Holds a client's message until a majority acknowledges the next round.
pub(crate) fn wait(at: At<'_>, server: &mut Server, call: Call, sent_us: u64, wants: Wants) {
    // Without an entry of its own term a leader does not know what is committed: it needs a no-op first.
    if wants != Wants::Nothing && server.log.last_term() != server.term {
        replication::append(at, server, Command::Noop);
    }
    let (commit, last) = (server.commit, server.log.last_index());
    let Some(lead) = &mut server.lead else { return };
    lead.round += 1;
    let ends = lead.ending.contains(&(call.client, call.session));
    let index = if ends { last } else { commit.max(lead.first) };
    // Per client and kind of reply, keep only the oldest message, which is confirmed first, and the newest.
    let same = |known: &Waiting| known.call.client == call.client && known.wants == wants;
    let oldest = lead.waiting.iter().find(|known| same(known)).map(|known| known.round);
    lead.waiting.retain(|known| !same(known) || Some(known.round) == oldest);
    lead.waiting.push(Waiting { call, wants, sent_us, index, round: lead.round });
}

/// Handles a request to read the lock table.
pub(crate) fn on_read(at: At<'_>, server: &mut Server, call: Call, sent_us: u64, out: &mut Effects) {
    if at.ctx.setup.broken.stale_reads {
        return answer_table(at, server, call, out);
    }
    wait(at, server, call, sent_us, Wants::Table);
    replication::broadcast(at, server, out);
}

/// The last round that a majority has answered.
fn confirmed(at: At<'_>, config: Config, lead: &mut Leadership) -> u32 {
    lead.rounds[usize::from(at.me)] = lead.round;
    config.agreed(&lead.rounds)
}

/// Removes and returns the messages whose round is confirmed and whose index is applied. Renews their leases.
pub(crate) fn confirm(at: At<'_>, server: &mut Server) -> Vec<Waiting> {
    let config = server.config(at.ctx);
    let Some(lead) = server.lead.as_mut().filter(|lead| !lead.waiting.is_empty()) else { return Vec::new() };
    if server.role != Standing::Leader {
        return Vec::new();
    }
    let (confirmed, applied) = (confirmed(at, config, lead), server.applied);
    let ready = |waiting: &Waiting| waiting.round <= confirmed && waiting.index <= applied;
    let (ready, open): (Vec<Waiting>, Vec<Waiting>) = lead.waiting.iter().partition(|waiting| ready(waiting));
    lead.waiting = open;
    for Waiting { call, sent_us, .. } in &ready {
        let known = lead.renewed.entry(call.client).or_insert((call.session, *sent_us));
        *known = (*known).max((call.session, *sent_us));
    }
    ready
}

/// Replies to the `ready` messages. Skips `Alive` if the client gets another reply in this step.
pub(crate) fn answer(at: At<'_>, server: &mut Server, ready: &[Waiting], told: &[NodeId], out: &mut Effects) {
    for (i, Waiting { call, wants, .. }) in ready.iter().enumerate() {
        let (client, session) = (call.client, call.session);
        match wants {
            Wants::Nothing => {}
            Wants::Table => answer_table(at, server, *call, out),
            Wants::Standing => {
                if let Some(outcome) = requests::status(server, call) {
                    requests::answer(at, server, client, (session, call.serial), Answer::Outcome(outcome), out);
                }
            }
            Wants::Alive => {
                let other = |(j, w): (usize, &Waiting)| {
                    w.call.client == client
                        && (matches!(w.wants, Wants::Table | Wants::Standing) || j > i && w.wants == *wants)
                };
                if told.contains(&client) || ready.iter().enumerate().any(other) {
                    continue;
                }
                let over = requests::is_over(server, client, session);
                let said = if over { Answer::Outcome(Outcome::Expired) } else { Answer::Alive };
                requests::answer(at, server, client, (session, 0), said, out);
            }
        }
    }
}

fn answer_table(at: At<'_>, server: &mut Server, call: Call, out: &mut Effects) {
    let machine: Locks = server.machine.clone();
    let table = Rc::new(Snapshot { index: server.applied, term: server.term, machine, config: None });
    requests::answer(at, server, call.client, (call.session, call.serial), Answer::Table(table), out);
}
