//! Orders the events of a log without clocks, so that each receive follows its send.

use super::channels::{Channel, pair_up, read_ends};
use super::fields::complete_text;
use super::message_text::MessageEnd;
use super::payload_pairs::pair_by_payload;
use lightcone_execution::text::{SECOND, parse_time, tokenize};
use lightcone_execution::{EventOrder, Execution, InferredMessage, LogEvent, UNJOINED_FIELD};
use std::collections::{BTreeMap, BTreeSet};

/// With this many lines for each host, the hosts do not follow each other by chance.
const CHANCE_LINES_MAX: usize = 5;
/// A program may log a send after the call returns, but not this long after the receive.
const LATE_SEND_MAX_US: u64 = 1_000_000;

/// Sorts hosts and events, and infers the messages.
pub(crate) fn infer_order(execution: &mut Execution) {
    sort_hosts(execution);
    execution.events.iter_mut().for_each(complete_text);
    let ends = read_ends(execution);
    let events = &execution.events;

    let times = comparable_times(events, execution.hosts.len());
    let is_by_host = is_one_host_after_another(execution, &ends);
    let (source, times) = match times {
        Some(times) => (EventOrder::Times, times),
        None if is_by_host => (EventOrder::Messages, vec![0; events.len()]),
        None => (EventOrder::Lines, (0..events.len() as u128).collect()),
    };

    // The order of files means nothing, so their simultaneous events take turns.
    let mut turns = vec![0; events.len()];
    for n in 1..events.len() {
        if is_by_host && events[n].host == events[n - 1].host && times[n] == times[n - 1] {
            turns[n] = turns[n - 1] + 1;
        }
    }
    let mut order = Vec::from_iter(0..events.len());
    order.sort_by_key(|n| (times[*n], turns[*n]));

    let mut channels = find_channels(events, &ends, &times);
    let order = put_sends_first(execution, &order, &mut channels);
    execution.order = source;
    store(execution, &order, &ends, &channels.concat());
}

/// Pairs the ends by id, by payload or by order, as far as the times allow.
fn find_channels(events: &[LogEvent], ends: &[Option<MessageEnd>], times: &[u128]) -> Vec<Channel> {
    let end = |n: usize| ends[n].as_ref().expect("only message ends are paired");
    let verbs =
        |(send, receive): (usize, usize)| [&end(send).unknown_verb, &end(receive).unknown_verb];
    // A pair with an unknown verb counts only if its times and its payloads agree.
    let is_credible = |(send, receive): (usize, usize)| {
        if verbs((send, receive)) == [&None; 2] {
            return true;
        }
        times[send] <= times[receive] && !end(send).payload.contradicts(&end(receive).payload)
    };

    // The send of each receive that its payload identifies.
    let mut sources = BTreeMap::new();
    for (send, receive) in pair_by_payload(events, ends) {
        if is_credible((send, receive)) && fits_times(&[(send, receive)], events, times) {
            sources.insert(receive, send);
        }
    }

    let mut channels = pair_up(events, ends);
    channels.retain(|channel| {
        channel
            .iter()
            .all(|&pair| is_credible(pair) && verbs(pair) == verbs(channel[0]))
    });
    channels.retain(|channel| {
        let (first_send, _) = channel[0];
        if end(first_send).id.is_some() {
            return true;
        }
        let fits_payloads = channel
            .iter()
            .all(|(send, receive)| sources.get(receive).is_none_or(|source| source == send));
        // Messages that do not rely on their order are kept apart, so that a cycle costs only one.
        let needs_order = channel
            .iter()
            .any(|(_, receive)| !sources.contains_key(receive));
        needs_order
            && fits_payloads
            && fits_times(channel, events, times)
            && !may_overtake(channel, times)
    });

    // A message arrives at most once at each host.
    let mut arrivals = BTreeSet::new();
    for &(send, receive) in channels.iter().flatten() {
        sources.remove(&receive);
        arrivals.insert((send, events[receive].host));
    }
    for (receive, send) in sources {
        if !arrivals.contains(&(send, events[receive].host)) {
            channels.push(vec![(send, receive)]);
        }
    }
    channels
}

/// Sorts "S2" before "S10".
fn sort_hosts(execution: &mut Execution) {
    execution.sort_hosts_by(natural_sort_key);
}

/// Each token of a name after its rank. Shorter numbers come first, and words last.
fn natural_sort_key(name: &str) -> Vec<(usize, String)> {
    let tokens = tokenize(name, 0);
    let ranked = tokens.iter().map(|token| {
        let rank = if token.is_number {
            token.text.len()
        } else {
            usize::MAX
        };
        (rank, token.text.to_lowercase())
    });
    ranked.collect()
}

/// A time for each event that never falls at a host. `None` if most events have none, or if a clock
/// starts again.
fn comparable_times(events: &[LogEvent], host_count: usize) -> Option<Vec<u128>> {
    let logged: Vec<Option<u128>> = events
        .iter()
        .map(|event| parse_time(event.time()?))
        .collect();
    let first = logged.iter().flatten().min()?;
    let last = logged.iter().flatten().max()?;
    if 2 * logged.iter().flatten().count() <= events.len() {
        return None;
    }

    // Times may fall a little, because threads read the clock before they get their turn to write.
    let tolerance = ((last - first) / 100).max(SECOND);
    let mut latest = vec![0; host_count];
    let mut times: Vec<u128> = Vec::with_capacity(events.len());
    for (event, time) in events.iter().zip(logged) {
        let latest = &mut latest[event.host as usize];
        if time.is_some_and(|time| time + tolerance < *latest) {
            return None;
        }
        *latest = time.unwrap_or(0).max(*latest);
        times.push(time.or(times.last().copied()).unwrap_or(0).max(*latest));
    }

    // A line without a time follows the line above, which may be the end of another host's file.
    let mut next = vec![u128::MAX; host_count];
    for (event, time) in events.iter().zip(&mut times).rev() {
        *time = next[event.host as usize].min(*time);
        next[event.host as usize] = *time;
    }
    Some(times)
}

/// Whether the log was joined from one file for each host, so that its lines do not order
/// different hosts.
fn is_one_host_after_another(execution: &Execution, ends: &[Option<MessageEnd>]) -> bool {
    let runs = Vec::from_iter(execution.events.chunk_by(|a, b| a.host == b.host));
    if runs.len() < 2 || runs.len() != execution.hosts.len() {
        return false;
    }
    // A few lines may be sorted by host by chance, unless the first already hears from another.
    let mut first_ends = ends[..runs[0].len()].iter().flatten();
    ends.len() >= CHANCE_LINES_MAX * runs.len()
        || first_ends.any(|end| !end.is_send && end.peer.is_some() && end.unknown_verb.is_none())
}

/// Whether no receive is long before its send, or as close to the previous send. An excerpt may
/// lack the first send and the last receive, and still have equal numbers of both.
fn fits_times(channel: &[(usize, usize)], events: &[LogEvent], times: &[u128]) -> bool {
    channel.iter().enumerate().all(|(n, &(send, receive))| {
        let distance = |send: usize| times[send].abs_diff(times[receive]);
        let is_nearest = n == 0 || distance(send) < distance(channel[n - 1].0);
        let logged = events[send].time_us().zip(events[receive].time_us());
        let is_late = logged.is_some_and(|(sent, got)| sent.saturating_sub(got) > LATE_SEND_MAX_US);
        !is_late && (times[send] <= times[receive] || is_nearest)
    })
}

/// Whether two messages travel at once, so that either may arrive first.
fn may_overtake(channel: &Channel, times: &[u128]) -> bool {
    let mut neighbours = channel.iter().zip(&channel[1..]);
    neighbours.any(|(&(_, receive), &(next_send, _))| times[next_send] < times[receive])
}

/// Sorts the events topologically, staying close to `preferred`. Empties the channels that form a
/// cycle, since any of them may be the misread one.
fn put_sends_first(
    execution: &Execution,
    preferred: &[usize],
    channels: &mut [Channel],
) -> Vec<usize> {
    let host = |n: usize| execution.events[n].host as usize;
    let mut sources = vec![None; preferred.len()];
    for (channel, pairs) in channels.iter().enumerate() {
        for &(send, receive) in pairs {
            sources[receive] = Some((send, channel));
        }
    }
    let by_host = execution.by_host();
    let mut placed_counts = vec![0; by_host.len()];
    let mut is_placed = vec![false; preferred.len()];
    let mut order = Vec::new();
    for &event in preferred {
        // Each event waits for the next one, a send on the given channel.
        let mut waiting = vec![(event, None)];
        while let Some(&(target, _)) = waiting.last() {
            if is_placed[target] {
                waiting.pop();
                continue;
            }
            let next = by_host[host(target)][placed_counts[host(target)]] as usize;
            let source = sources[next].filter(|(_, channel)| !channels[*channel].is_empty());
            if let Some((send, channel)) = source.filter(|(send, _)| !is_placed[*send]) {
                let cycle = waiting.iter().position(|(n, _)| host(*n) == host(send));
                waiting.push((send, Some(channel)));
                if let Some(start) = cycle {
                    let cyclic = waiting
                        .drain(start + 1..)
                        .filter_map(|(_, channel)| channel);
                    cyclic.for_each(|channel| channels[channel].clear());
                }
            } else {
                is_placed[next] = true;
                placed_counts[host(next)] += 1;
                order.push(next);
            }
        }
    }
    order
}

/// Reorders the events, records the messages and marks the unjoined lines.
fn store(
    execution: &mut Execution,
    order: &[usize],
    ends: &[Option<MessageEnd>],
    pairs: &[(usize, usize)],
) {
    let mut positions = vec![0; order.len()];
    for (position, n) in (0..).zip(order) {
        positions[*n] = position;
    }

    let mut is_joined = vec![false; order.len()];
    for &(send, receive) in pairs {
        is_joined[send] = true;
        is_joined[receive] = true;
        execution
            .messages
            .push((positions[send], positions[receive]));
        execution.inferred.push(InferredMessage {
            from: execution.events[send].host,
            to: execution.events[receive].host,
            send: Some(positions[send]),
            receive: Some(positions[receive]),
            kind: ends[send].as_ref().map_or("", |end| &end.kind).into(),
        });
    }
    execution.messages.sort_unstable();
    execution.inferred.sort_by_key(|message| message.send);

    let mut events = Vec::from_iter(execution.events.drain(..).enumerate());
    for (n, event) in events.iter_mut().filter(|(n, _)| !is_joined[*n]) {
        let Some(end) = &ends[*n] else { continue };
        if end.unknown_verb.is_some() {
            continue;
        }
        let side = if end.is_send { "send" } else { "receive" };
        let field = (UNJOINED_FIELD.into(), side.into());
        event.fields = event.fields.iter().cloned().chain([field]).collect();
    }

    events.sort_by_key(|(n, _)| positions[*n]);
    execution.events = events.into_iter().map(|(_, event)| event).collect();
}
