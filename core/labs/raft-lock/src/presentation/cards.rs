//! Cards: each server's role, term, vote and log, and the locks that each client holds and wants.

use super::panels::logs::{compact_log, term_hue};
use crate::protocol::client::Client;
use crate::protocol::log::config::servers_in;
use crate::protocol::{
    ClientRequest, Ctx, Index, Log, Mode, RaftLock, Role, Server, Term, Timer, as_client,
    as_server, most_applied_server,
};
use lightcone_lab_common::cards::{Lock, LockClient, log_entry};
use lightcone_lab_common::user_text::cell_name;
use lightcone_protocol::ProcessView;
use lightcone_trace::NodeId;
use lightcone_trace::cards::{Arrangement, Card, CardItem, CardRow, Cards, ItemStyle};
use lightcone_trace::hints::Hue;

const SERVER_WIDTH_EM: u8 = 11;
/// More discs might not all fit, so the votes of a larger cluster are counted.
const VOTE_DISCS_MAX: u32 = 5;

pub(super) fn cards(ctx: &Ctx, processes: &[ProcessView<'_, RaftLock>]) -> Cards {
    let servers = &processes[..ctx.setup.servers.count()];
    let most_applied = most_applied_server(servers);
    let leaders = servers.iter().filter_map(as_server);
    let leading_term = leaders
        .filter(|server| server.role == Role::Leader)
        .map(|server| server.term)
        .max();
    let cards = (0..)
        .zip(processes)
        .map(|(me, process)| match as_client(process) {
            Some(client) => client_card(me, client, most_applied),
            None if ctx.setup.servers.has(me) => server_card(ctx, me, process, leading_term),
            None => LockClient::empty_card(),
        });

    let arrangement = Arrangement::Sides {
        left: (servers.len() as NodeId..processes.len() as NodeId).collect(),
        right: Vec::new(),
    };
    let entry = |is_committed| log_entry("1", term_hue(1), is_committed);
    let mut cards = Cards::new(arrangement, cards.collect());
    cards.has_replicated_log = true;
    cards
        .with_legend(entry(true), "committed, term 1")
        .with_legend(entry(false), "not known committed")
        .with_legend(CardItem::new("", ItemStyle::Granted, Hue::Amber), "vote")
        .with_legend(
            CardItem::new("", ItemStyle::Granted, Hue::Purple),
            "pre-vote",
        )
        .with_legend(
            CardItem::new("", ItemStyle::Refused, Hue::Red),
            "vote refused",
        )
}

/// `leading_term` is the latest term that has a leader.
fn server_card(
    ctx: &Ctx,
    me: NodeId,
    process: &ProcessView<'_, RaftLock>,
    leading_term: Option<Term>,
) -> Card {
    let Some(server) = as_server(process) else {
        // The commit index is not on disk.
        let disk = process.durable;
        return term_card(disk.term, own_vote(ctx, disk.voted_for)).with_row(log_row(&disk.log, 0));
    };

    let (hue, state) = server_state(ctx, me, server);
    let votes = match server.role {
        Role::Follower => own_vote(ctx, server.voted_for),
        Role::PreCandidate | Role::Candidate => received_votes(ctx, server, hue),
        Role::Leader if Some(server.term) < leading_term => {
            vec![CardItem::new("stale leader", ItemStyle::Remark, Hue::Red).or_shorter("stale")]
        }
        Role::Leader => Vec::new(),
    };
    let mut card = term_card(server.term, votes)
        .with_state(hue, state)
        .with_row(log_row(&server.log, server.commit));
    card.is_leader = server.role == Role::Leader;
    card.timer = (!card.is_leader).then(|| Timer::Election.into());
    card
}

fn term_card(term: Term, mut details: Vec<CardItem>) -> Card {
    // It has the colour of the term's entries, so that a server that is behind stands out.
    let hue = if term == 0 { Hue::Grey } else { term_hue(term) };
    details.insert(0, CardItem::new(&term.to_string(), ItemStyle::Soft, hue));
    Card::new(SERVER_WIDTH_EM, 2)
        .with_summary(&[&format!("term {term}")])
        .with_row(CardRow::values("term", details))
}

fn server_state(ctx: &Ctx, me: NodeId, server: &Server) -> (Hue, &'static [&'static str]) {
    let config = server.config(ctx);
    match server.role {
        Role::Leader => (Hue::Green, &["Leader"]),
        Role::Candidate => (Hue::Amber, &["Candidate"]),
        Role::PreCandidate => (Hue::Purple, &["Pre-candidate", "Pre-vote"]),
        Role::Follower if config.is_voter(me) && !server.is_retired(me) => {
            (Hue::Grey, &["Follower"])
        }
        Role::Follower if config.learners & (1 << me) != 0 => (Hue::Blue, &["Learner"]),
        Role::Follower => (Hue::Grey, &["Non-voter"]),
    }
}

fn own_vote(ctx: &Ctx, voted_for: Option<NodeId>) -> Vec<CardItem> {
    let item =
        |name| CardItem::muted(&format!("voted for {name}")).or_shorter(&format!("voted {name}"));
    Vec::from_iter(voted_for.map(|candidate| item(ctx.name(candidate))))
}

fn received_votes(ctx: &Ctx, server: &Server, hue: Hue) -> Vec<CardItem> {
    let voters = server.config(ctx).all_voters();
    let voter_count = voters.count_ones();
    if voter_count > VOTE_DISCS_MAX {
        let granted = (server.votes.granted & voters).count_ones();
        let tally = format!("{granted}/{voter_count}");
        let noun = if server.role == Role::PreCandidate {
            "pre-votes"
        } else {
            "votes"
        };
        return vec![
            CardItem::new(&format!("{tally} {noun}"), ItemStyle::Soft, hue)
                .or_shorter(&format!("{tally} yes")),
        ];
    }

    let disc = |voter: NodeId| {
        let (meaning, style, hue) = if server.votes.granted & (1 << voter) != 0 {
            ("vote from", ItemStyle::Granted, hue)
        } else if server.votes.denied & (1 << voter) != 0 {
            ("refused by", ItemStyle::Refused, Hue::Red)
        } else {
            ("no reply from", ItemStyle::Pending, hue)
        };
        CardItem::new(&format!("{meaning} {}", ctx.name(voter)), style, hue)
    };
    servers_in(voters).map(disc).collect()
}

/// The entries in a snapshot are only counted.
fn log_row(log: &Log, commit: Index) -> CardRow {
    let whole = compact_log(log, |index, term| (term, index <= commit))
        .map(|&(term, is_committed)| log_entry(&term.to_string(), term_hue(term), is_committed));
    let indices = (1..=whole.last_index()).rev();
    let entries = indices.map_while(|index| whole.get(index).cloned());
    let mut row = CardRow::log("log", whole.last_index(), entries);
    row.whole_log = Some(whole);
    row
}

fn lock(name: &str, mode: Mode) -> Lock {
    let name = cell_name(name);
    Lock {
        phrase: format!("lock {name}"),
        name,
        is_shared: mode == Mode::Shared,
    }
}

fn client_card(me: NodeId, client: &Client, most_applied: Option<&Server>) -> Card {
    let mut shown = LockClient::default();
    // A server that is behind the client cannot tell whether a lock is lost.
    let witness = most_applied.filter(|server| server.applied >= client.known_index);
    for (name, held) in client.held.iter() {
        let is_stale = witness.is_some_and(|server| {
            let resource = server.machine.resources.get(name);
            resource.is_none_or(|resource| resource.holder(me).is_none())
        });
        shown.held.push(lock(name, held.mode));
        shown.tokens.push(held.token.to_string());
        shown.stale_count += usize::from(is_stale);
    }

    let request = client.current_request();
    match &request {
        Some(ClientRequest::Acquire(name, mode)) => {
            // Re-entering a lock is no wait, but upgrading it is.
            if client.held.get(name).is_none_or(|held| held.mode < *mode) {
                shown.wanted.push(lock(name, *mode));
            }
            shown.is_queued = client.active_job.as_ref().is_some_and(|job| job.queued);
        }
        Some(ClientRequest::Release(name)) => shown.releasing.push(lock(name, Mode::Exclusive)),
        Some(ClientRequest::Locks) => shown.other_state = &["Reads the locks", "Reads"],
        Some(ClientRequest::Register) => shown.other_state = &["Registers"],
        None => shown.other_state = &["Idle"],
    }

    let mut card = shown.card();
    let needs_server = request.is_some() || !client.held.is_empty();
    card.connection = needs_server.then_some(client.leader.server);
    card
}
