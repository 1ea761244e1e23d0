//! Finds receives that did not merge the message's clock. Such clocks agree with each other, but
//! not with the text.

use crate::clockless::{Action, read_message_end};
use lightcone_execution::text::HostNames;
use lightcone_execution::{ClockKind, Execution, LogEvent, Warning};
use std::collections::{BTreeMap, VecDeque};

pub(super) fn check_merges(execution: &mut Execution) {
    let Execution {
        clocks: ClockKind::Vector,
        events,
        hosts,
        impossible,
        ..
    } = execution
    else {
        return;
    };
    let actions = Vec::from_iter(events.iter().map(|event| Action::of(&event.text)));

    // Under causal delivery, a receive merges nothing.
    if actions.contains(&Some(Action::Deliver)) {
        return;
    }

    let names = HostNames::new(hosts);
    let events_with = |wanted: Action| {
        let all = events.iter().zip(&actions);
        all.filter_map(move |(event, action)| (*action == Some(wanted)).then_some(event))
    };
    let peer_of = |event: &LogEvent| read_message_end(&event.text, event.host, &names)?.peer;

    // For each sender and receiver, the sender's own entry at each send.
    let mut channels: BTreeMap<(u32, Option<u32>), VecDeque<u64>> = BTreeMap::new();
    for event in events_with(Action::Send) {
        channels
            .entry((event.host, peer_of(event)))
            .or_default()
            .push_back(event.own_entry());
    }

    for event in events_with(Action::Receive) {
        let Some(peer) = peer_of(event) else {
            // Only "received" and "received message" count. A longer text may be about input from
            // outside.
            let is_plain = !event.text.trim_end_matches(" message").contains(' ');
            if is_plain && hosts.len() > 1 && event.clock.len() == 1 {
                let error =
                    "this event receives a message, but its clock has no entry for a sender";
                impossible.push(Warning::new(event.line, error));
            }
            continue;
        };

        // In whatever order they arrive, k messages include one that is at least as late as the kth
        // send.
        let has_broadcasts = channels.contains_key(&(peer, None));
        let sent = channels
            .get_mut(&(peer, Some(event.host)))
            .and_then(VecDeque::pop_front);
        let minimum = if has_broadcasts { 1 } else { sent.unwrap_or(1) };
        if event.entry(peer) < minimum {
            let name = &hosts[peer as usize];
            let error = format!(
                "this event receives from {name}, so its entry for {name} must be at least \
                 {minimum}"
            );
            impossible.push(Warning::new(event.line, &error));
        }
    }
    impossible.sort_by_key(|warning| warning.line);
}
