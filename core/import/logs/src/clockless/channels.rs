//! Joins sends to receives where the log allows only one reading.

use super::addresses::Addresses;
use super::message_text::{MessageEnd, Sentence, is_in_capitals, read_message_end};
use lightcone_execution::text::{HostNames, NEGATIONS};
use lightcone_execution::{Execution, INFERRED_HOSTS_MAX, LogEvent};
use std::collections::{BTreeMap, BTreeSet};

/// With more kinds between two hosts, the words are content. The limit keeps the search linear.
const KINDS_PER_LINK_MAX: usize = 32;

/// The send and receive of each message of one kind and id from one host to another.
pub(super) type Channel = Vec<(usize, usize)>;

/// What each event says about a message.
pub(super) fn read_ends(execution: &Execution) -> Vec<Option<MessageEnd>> {
    let events = &execution.events;
    if execution.hosts.len() > INFERRED_HOSTS_MAX {
        return vec![None; events.len()];
    }

    let mut names = HostNames::new(&execution.hosts);
    // A program that counts its peers from 0 does not mean the files node1 and node2 by 1 and 2.
    let mentions_zero = |event: &LogEvent| {
        (event.text.contains("to 0") || event.text.contains("from 0"))
            && read_message_end(&event.text, event.host, &names).is_some()
    };
    names.accepts_bare_numbers = names.find("0").is_some() || !events.iter().any(mentions_zero);

    let addresses = Addresses::new(events, &names);
    let sentence = |n: usize| Sentence::new(&events[n].text, events[n].host, &names, &addresses);
    let mut ends = Vec::from_iter((0..events.len()).map(|n| sentence(n).stated_end()));

    // Drop a line such as "Sending heartbeats", which only announces the lines "Sending heartbeat
    // to S2".
    let topic = |n: usize, end: &MessageEnd| (events[n].host, end.is_send, end.canonical_kind());
    let explicit = numbered(&ends).filter(|(_, end)| end.is_explicit);
    let explicit = BTreeSet::from_iter(explicit.map(|(n, end)| topic(n, end)));
    for (n, end) in ends.iter_mut().enumerate() {
        end.take_if(|end| {
            !end.is_explicit && end.id.is_none() && explicit.contains(&topic(n, end))
        });
    }

    reconcile_kinds(events, &mut ends);

    // An unknown verb needs a known one at the other end. A host that says "received ping"
    // elsewhere means something else by "handles ping".
    let stated = BTreeSet::from_iter(numbered(&ends).map(|(n, end)| topic(n, end)));
    if stated.is_empty() {
        return ends;
    }
    for (n, slot) in ends.iter_mut().enumerate().filter(|(_, end)| end.is_none()) {
        *slot = sentence(n).possible_ends().into_iter().find(|end| {
            let is_confirmed = end
                .peer
                .is_none_or(|peer| stated.contains(&(peer, !end.is_send, end.canonical_kind())));
            is_confirmed && !stated.contains(&topic(n, end))
        });
    }
    ends
}

/// The ends of messages with the numbers of their events, by canonical kind.
type ByKind<'a> = BTreeMap<String, Vec<(usize, &'a MessageEnd)>>;

/// What two hosts say about the messages from one to the other.
#[derive(Default)]
struct Link<'a> {
    sends: ByKind<'a>,
    receives: ByKind<'a>,
}

/// The kinds among `others` that have the same object as `end`.
fn counterparts(end: &MessageEnd, others: &ByKind<'_>) -> Vec<String> {
    let alike = others
        .iter()
        .filter(|(_, lines)| lines.iter().any(|(_, other)| has_same_object(end, other)));
    Vec::from_iter(alike.map(|(kind, _)| kind.clone()))
}

/// Gives "sent signed order to B" and "got order from A" one kind, if neither wording has another
/// counterpart between these hosts.
fn reconcile_kinds(events: &[LogEvent], ends: &mut [Option<MessageEnd>]) {
    let mut links: BTreeMap<(u32, u32), Link<'_>> = BTreeMap::new();
    let mut unaddressed = BTreeSet::new();
    for (n, end) in numbered(ends) {
        let host = events[n].host;
        let Some(peer) = end.peer else {
            unaddressed.insert((host, end.is_send, end.canonical_kind()));
            continue;
        };
        let by_kind = if end.is_send {
            &mut links.entry((host, peer)).or_default().sends
        } else {
            &mut links.entry((peer, host)).or_default().receives
        };
        by_kind
            .entry(end.canonical_kind())
            .or_default()
            .push((n, end));
    }

    let mut renamings = Vec::new();
    for (&(from, to), Link { sends, receives }) in &links {
        if sends.len().max(receives.len()) > KINDS_PER_LINK_MAX {
            continue;
        }
        for (sent_kind, sent) in sends {
            let (_, first_send) = sent[0];
            let [received_kind] = &counterparts(first_send, receives)[..] else {
                continue;
            };
            let received = &receives[received_kind];
            let (_, first_receive) = received[0];

            let has_rival = receives.contains_key(sent_kind)
                || sends.contains_key(received_kind)
                || unaddressed.contains(&(to, false, sent_kind.clone()))
                || unaddressed.contains(&(from, true, received_kind.clone()))
                || counterparts(first_receive, sends).len() > 1;
            let all_agree = sent.len() == received.len()
                && sent
                    .iter()
                    .zip(received)
                    .all(|((_, send), (_, receive))| has_same_object(send, receive));
            if all_agree && !has_rival {
                renamings.extend(received.iter().map(|(n, _)| (*n, first_send.kind.clone())));
            }
        }
    }

    for (n, kind) in renamings {
        if let Some(end) = &mut ends[n] {
            end.kind = kind;
        }
    }
}

/// Whether one object is the end of the other, whatever the tense of its words.
fn has_same_object(one: &MessageEnd, other: &MessageEnd) -> bool {
    let is_form = |word: &str, stem: &str| matches!(word.strip_prefix(stem), Some("" | "d" | "ed"));
    let mut words = one.object.iter().rev().zip(other.object.iter().rev());
    let is_negative = |end: &MessageEnd| end.object.iter().any(|word| NEGATIONS.contains(word));
    // On their own, "accept" and "accepted" are two messages.
    !one.object.is_empty()
        && one.object.last() == other.object.last()
        && is_negative(one) == is_negative(other)
        && words.all(|(a, b)| is_form(a, b) || is_form(b, a))
}

pub(super) fn numbered(ends: &[Option<MessageEnd>]) -> impl Iterator<Item = (usize, &MessageEnd)> {
    (0..)
        .zip(ends)
        .filter_map(|(n, end)| Some((n, end.as_ref()?)))
}

/// The channels that have as many receives as sends, each paired in order.
pub(super) fn pair_up(events: &[LogEvent], ends: &[Option<MessageEnd>]) -> Vec<Channel> {
    // An id is enough, unless several kinds share it, as a request and its reply may.
    let mut kinds: BTreeMap<_, BTreeSet<String>> = BTreeMap::new();
    for (_, end) in
        numbered(ends).filter(|(_, end)| !end.kind.is_empty() && end.unknown_verb.is_none())
    {
        kinds
            .entry(&end.id)
            .or_default()
            .insert(end.canonical_kind());
    }
    let key = |end: &MessageEnd| {
        let needs_kind = end.id.is_none() || kinds.get(&end.id).is_some_and(|all| all.len() > 1);
        (end.id.clone(), needs_kind.then(|| end.canonical_kind()))
    };

    let mut sends: BTreeMap<_, Vec<_>> = BTreeMap::new();
    let mut inboxes: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (n, end) in numbered(ends).filter(|(_, end)| end.can_pair_by_order()) {
        let list = if end.is_send {
            sends.entry(key(end)).or_default()
        } else {
            inboxes.entry((key(end), events[n].host)).or_default()
        };
        list.push((n, end));
    }

    let has_two_hosts = events.iter().all(|event| event.host < 2);
    let mut channels = Vec::new();
    for ((key, to), inbox) in inboxes {
        let mut by_sender: BTreeMap<u32, Vec<usize>> = BTreeMap::new();
        let mut is_addressed = true;
        for &(n, end) in sends.get(&key).into_iter().flatten() {
            if events[n].host != to && end.peer.is_none_or(|peer| peer == to) {
                by_sender.entry(events[n].host).or_default().push(n);
                // Capitals mark a message of the protocol, which can only be for the other host.
                let is_implied = has_two_hosts && is_in_capitals(&end.kind);
                is_addressed &=
                    is_implied || end.peer.is_some() || end.is_broadcast || end.id.is_some();
            }
        }

        // A receive that names no sender can be joined only if a single host surely sent to it.
        let has_certain_sender = by_sender.len() == 1 && is_addressed;
        if !has_certain_sender && inbox.iter().any(|(_, end)| end.peer.is_none()) {
            continue;
        }

        for (from, sent) in by_sender {
            let is_from_sender = |end: &MessageEnd| end.peer.is_none_or(|peer| peer == from);
            let received = inbox.iter().filter(|(_, end)| is_from_sender(end));
            if received.clone().count() == sent.len() {
                channels.push(sent.into_iter().zip(received.map(|(n, _)| *n)).collect());
            }
        }
    }
    channels
}
