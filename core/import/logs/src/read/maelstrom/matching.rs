//! Pairs each `Sent` line with its `Received` line, and merges the nodes' logs into one order.
//!
//! Messages are indices into the list of logged messages.

use crate::format::maelstrom::{LoggedMessage, SECOND_US};
use std::collections::{BTreeMap, BTreeSet};

/// For each logged message, the line at its other end, if there is one.
pub(super) fn find_partners(messages: &[LoggedMessage]) -> Vec<Option<usize>> {
    let mut partners = vec![None; messages.len()];
    pair_by_key(messages, &mut partners, |m| {
        Some((&m.src, &m.dest, &m.body))
    });
    // Maelstrom rewrites some numbers, and Node shortens what it prints, so the two bodies may
    // differ.
    pair_by_key(messages, &mut partners, |m| {
        let is_identified = m.msg_id.is_some() || m.in_reply_to.is_some();
        (is_identified || m.is_abbreviated || !m.is_sent).then_some((
            &m.src,
            &m.dest,
            &m.kind,
            m.msg_id,
            m.in_reply_to,
        ))
    });
    partners
}

/// Pairs messages that have no partner yet and have equal keys, in order.
fn pair_by_key<'a, K: Ord>(
    messages: &'a [LoggedMessage],
    partners: &mut [Option<usize>],
    key: impl Fn(&'a LoggedMessage) -> Option<K>,
) {
    let unpaired = messages
        .iter()
        .enumerate()
        .filter(|(n, _)| partners[*n].is_none());
    let mut keyed: Vec<(K, usize)> = unpaired
        .filter_map(|(n, message)| Some((key(message)?, n)))
        .collect();
    keyed.sort_unstable();

    for equal in keyed
        .chunk_by(|a, b| a.0 == b.0)
        .filter(|equal| equal.len() > 1)
    {
        let (sends, receives): (Vec<usize>, Vec<usize>) = equal
            .iter()
            .map(|(_, n)| *n)
            .partition(|n| messages[*n].is_sent);
        let mut sends = &sends[..];
        for (done, &receive) in receives.iter().enumerate() {
            // If there are more sends than receives, skip those that a retry has replaced.
            while sends.len() > receives.len() - done
                && is_superseded([sends[0], sends[1], receive].map(|n| &messages[n]))
            {
                sends = &sends[1..];
            }
            let Some(&send) = sends.split_off_first() else {
                break;
            };
            partners[send] = Some(receive);
            partners[receive] = Some(send);
        }
    }
}

/// Whether the times show that a retry arrived and not the original. Go logs whole seconds.
fn is_superseded(messages: [&LoggedMessage; 3]) -> bool {
    let [Some(sent), Some(retried), Some(received)] = messages.map(|message| message.at_us) else {
        return false;
    };
    sent + SECOND_US < received && retried <= received
}

/// All messages in an order that respects each node's log and puts sends before their receipts.
/// Times decide the rest.
pub(super) fn merge_logs(messages: &[LoggedMessage], partners: &[Option<usize>]) -> Vec<usize> {
    let mut logs: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (n, message) in messages.iter().enumerate() {
        logs.entry(&message.node).or_default().push(n);
    }

    // Find each message's successor in its log, and a time to sort it by.
    let mut next = vec![None; messages.len()];
    let mut times = vec![(None, 0); messages.len()];
    for log in logs.values() {
        for pair in log.windows(2) {
            next[pair[0]] = Some(pair[1]);
        }
        // Lines with the same time, or without any, are spread evenly.
        for same_time in log.chunk_by(|a, b| messages[*a].at_us == messages[*b].at_us) {
            for (index, &n) in (0..).zip(same_time) {
                times[n] = (
                    messages[n].at_us,
                    index * SECOND_US / same_time.len() as u64,
                );
            }
        }
    }

    // The next line of each log is either ready, or a receipt that waits for its send.
    let mut ready: BTreeSet<_> = logs.values().map(|log| (times[log[0]], log[0])).collect();
    let mut waiting = BTreeSet::new();
    let mut order = Vec::with_capacity(messages.len());
    let mut is_placed = vec![false; messages.len()];
    // If all nodes wait, the logs contradict each other, which the execution reports later.
    while let Some((_, n)) = ready.pop_first().or_else(|| waiting.pop_first()) {
        order.push(n);
        is_placed[n] = true;
        if let Some(receive) = partners[n] {
            let released = waiting.take(&(times[receive], receive));
            ready.extend(released);
        }

        if let Some(next) = next[n] {
            let waits =
                !messages[next].is_sent && partners[next].is_some_and(|send| !is_placed[send]);
            let queue = if waits { &mut waiting } else { &mut ready };
            queue.insert((times[next], next));
        }
    }
    order
}
