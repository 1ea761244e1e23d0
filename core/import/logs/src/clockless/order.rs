//! Orders the events of a log without clocks, and pairs sends with receives.

use super::fields::complete_text;
use super::message_text::{MessageEnd, read_message_end};
use lightcone_execution::text::{HostNames, SECOND, Words, parse_time, tokenize};
use lightcone_execution::{EventOrder, Execution, InferredMessage, LogEvent};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// How many messages to a host are remembered. Older ones count as never received.
const INBOX_MAX: usize = 64;
/// Every broadcast is offered to every host, so more hosts than this get no arrows.
const HOSTS_MAX: usize = 200;
/// With this many lines for each host, the hosts do not follow each other by chance.
const CHANCE_LINES_MAX: usize = 5;

/// Sorts hosts and events, and infers the messages.
pub(crate) fn infer_order(execution: &mut Execution) {
    sort_hosts(execution);
    execution.events.iter_mut().for_each(complete_text);
    let times = comparable_times(&execution.events, execution.hosts.len());
    let mut names = HostNames::new(&execution.hosts);
    // A program that counts its peers from 0 does not mean the files node1 and node2 by 1 and 2.
    let mentions_zero = |event: &LogEvent| {
        event.text.contains(" 0")
            && read_message_end(&event.text, event.host, &names).is_some()
            && tokenize(&event.text, 0)
                .windows(2)
                .any(|pair| Words("to from").contains(pair[0].text) && pair[1].text == "0")
    };
    names.accepts_bare_numbers =
        names.find("0").is_some() || !execution.events.iter().any(mentions_zero);
    let ends = execution.events.iter().map(|event| {
        read_message_end(&event.text, event.host, &names)
            .filter(|_| execution.hosts.len() <= HOSTS_MAX)
    });
    let mut matcher = Matcher::new(&execution.events, ends.collect(), execution.hosts.len());
    let is_by_host = matcher.is_one_host_after_another();
    execution.order = match times {
        Some(_) => EventOrder::Times,
        None if is_by_host => EventOrder::Messages,
        None => EventOrder::Lines,
    };
    let times = times.unwrap_or_else(|| vec![0; execution.events.len()]);
    let mut indices: Vec<usize> = (0..execution.events.len()).collect();
    indices.sort_by_key(|n| times[*n]);
    for simultaneous in indices.chunk_by(|a, b| times[*a] == times[*b]) {
        if is_by_host {
            matcher.interleave(simultaneous);
        } else {
            simultaneous.iter().for_each(|n| matcher.take(*n));
        }
    }
    let (order, messages) = matcher.finish();
    let mut events: Vec<Option<LogEvent>> = std::mem::take(&mut execution.events)
        .into_iter()
        .map(Some)
        .collect();
    execution.events = order.into_iter().filter_map(|n| events[n].take()).collect();
    execution.messages = messages
        .iter()
        .filter_map(|message| message.send.zip(message.receive))
        .collect();
    execution.inferred = messages;
}

/// Sorts "S2" before "S10".
fn sort_hosts(execution: &mut Execution) {
    let key = |name: &str| -> Vec<(usize, String)> {
        let width = |is_number: bool, text: &str| if is_number { text.len() } else { usize::MAX };
        tokenize(name, 0)
            .iter()
            .map(|token| {
                (
                    width(token.is_number, token.text),
                    token.text.to_lowercase(),
                )
            })
            .collect()
    };
    execution.sort_hosts_by(key);
}

/// A time for each event that never falls at a host. `None` if most events have none, or if a clock
/// starts again.
fn comparable_times(events: &[LogEvent], host_count: usize) -> Option<Vec<u128>> {
    let logged: Vec<Option<u128>> = events
        .iter()
        .map(|event| parse_time(event.time()?))
        .collect();
    let (first, last) = (
        logged.iter().flatten().min()?,
        logged.iter().flatten().max()?,
    );
    if 2 * logged.iter().flatten().count() <= events.len() {
        return None;
    }
    // Threads take the time before they get their turn to write.
    let tolerance = ((last - first) / 100).max(SECOND);
    let (mut latest, mut previous) = (vec![0; host_count], 0);
    let mut times = Vec::with_capacity(events.len());
    for (event, time) in events.iter().zip(&logged) {
        let latest = &mut latest[event.host as usize];
        if time.is_some_and(|time| time + tolerance < *latest) {
            return None;
        }
        previous = time.unwrap_or(previous);
        *latest = previous.max(*latest);
        times.push(*latest);
    }
    Some(times)
}

/// Takes the events one by one, and gives each receive the likeliest earlier send.
struct Matcher<'a> {
    events: &'a [LogEvent],
    ends: Vec<Option<MessageEnd>>,
    /// For each event, its canonical kind of message.
    kinds: Vec<String>,
    /// For each event, its place among the messages of its kind and channel, if the log has both
    /// ends of all of them.
    sequence_numbers: Vec<Option<usize>>,
    /// For each host, the sends that it may still receive, oldest first.
    inboxes: Vec<VecDeque<usize>>,
    order: Vec<usize>,
    /// Send and receive.
    pairs: Vec<(usize, usize)>,
}

impl<'a> Matcher<'a> {
    fn new(
        events: &'a [LogEvent],
        mut ends: Vec<Option<MessageEnd>>,
        host_count: usize,
    ) -> Matcher<'a> {
        let kinds = Vec::from_iter(ends.iter().map(|end| {
            end.as_ref()
                .map(MessageEnd::canonical_kind)
                .unwrap_or_default()
        }));
        // "Sending heartbeats" only announces the lines "Sending heartbeat to S2".
        let statement = |n: usize, end: &MessageEnd| (events[n].host, end.is_send, &kinds[n]);
        let explicit = BTreeSet::from_iter(ends.iter().enumerate().filter_map(|(n, end)| {
            end.as_ref()
                .filter(|end| end.is_explicit)
                .map(|end| statement(n, end))
        }));
        for (n, end) in ends.iter_mut().enumerate() {
            end.take_if(|end| {
                !end.is_explicit && end.id.is_none() && explicit.contains(&statement(n, end))
            });
        }
        let mut channels: BTreeMap<_, [Vec<usize>; 2]> = BTreeMap::new();
        for (n, end) in ends.iter().enumerate() {
            let Some(MessageEnd {
                is_send,
                peer: Some(peer),
                ..
            }) = *end
            else {
                continue;
            };
            let route = if is_send {
                (events[n].host, peer)
            } else {
                (peer, events[n].host)
            };
            channels.entry((route, &kinds[n])).or_default()[usize::from(is_send)].push(n);
        }
        let mut sequence_numbers = vec![None; events.len()];
        for side in channels
            .into_values()
            .filter(|[receives, sends]| receives.len() == sends.len())
            .flatten()
        {
            side.into_iter()
                .enumerate()
                .for_each(|(number, n)| sequence_numbers[n] = Some(number));
        }
        let inboxes = vec![VecDeque::new(); host_count];
        Matcher {
            events,
            ends,
            kinds,
            sequence_numbers,
            inboxes,
            order: Vec::new(),
            pairs: Vec::new(),
        }
    }

    /// Whether the log was joined from one file for each host, so that its lines do not order
    /// different hosts.
    fn is_one_host_after_another(&self) -> bool {
        let runs: Vec<usize> = self
            .events
            .chunk_by(|a, b| a.host == b.host)
            .map(<[LogEvent]>::len)
            .collect();
        // A few lines may be sorted by host by chance, unless the first host already hears from
        // another.
        let first_receives = || {
            self.ends[..runs[0]]
                .iter()
                .flatten()
                .any(|end| !end.is_send && end.peer.is_some())
        };
        runs.len() > 1
            && runs.len() == self.inboxes.len()
            && (self.events.len() >= CHANCE_LINES_MAX * runs.len() || first_receives())
    }

    /// Takes events whose order across hosts is unknown, so that receives wait for their sends.
    fn interleave(&mut self, events: &[usize]) {
        let mut queues: Vec<&[usize]> = events
            .chunk_by(|a, b| self.events[*a].host == self.events[*b].host)
            .collect();
        while !queues.is_empty() {
            let count = self.order.len();
            for queue in &mut queues {
                let is_receive = self.ends[queue[0]].as_ref().is_some_and(|end| !end.is_send);
                if !is_receive || self.find_send(queue[0]).is_some() {
                    self.take(queue[0]);
                    *queue = &queue[1..];
                }
            }
            if self.order.len() == count {
                // No send is in the log for any of them. The host with the most left has waited
                // longest.
                let longest = (0..queues.len())
                    .max_by_key(|n| queues[*n].len())
                    .unwrap_or(0);
                self.take(queues[longest][0]);
                queues[longest] = &queues[longest][1..];
            }
            queues.retain(|queue| !queue.is_empty());
        }
    }

    fn take(&mut self, n: usize) {
        self.order.push(n);
        let (host, Some(end)) = (self.events[n].host, &self.ends[n]) else {
            return;
        };
        if end.is_send {
            let receivers = (0..)
                .zip(&mut self.inboxes)
                .filter(|(to, _)| *to != host && end.peer.is_none_or(|peer| peer == *to));
            for (_, inbox) in receivers {
                if inbox.len() == INBOX_MAX {
                    inbox.pop_front();
                }
                inbox.push_back(n);
            }
        } else if let Some(send) = self
            .find_send(n)
            .and_then(|at| self.inboxes[host as usize].remove(at))
        {
            self.pairs.push((send, n));
        }
    }

    /// The position of a receive's send in its inbox. The latest one that fits wins, since older
    /// ones were probably lost. If several processes could have sent it, none does.
    fn find_send(&self, n: usize) -> Option<usize> {
        let receive = self.ends[n].as_ref()?;
        let fits = |event: usize| {
            let Some(send) = &self.ends[event] else {
                return false;
            };
            let is_same_kind = self.kinds[event] == self.kinds[n];
            let is_unnamed = send.kind.is_empty() || receive.kind.is_empty();
            match (&send.id, &receive.id) {
                _ if receive
                    .peer
                    .is_some_and(|peer| peer != self.events[event].host) =>
                {
                    false
                }
                (Some(sent), Some(received)) => sent == received,
                _ if self.sequence_numbers[event] != self.sequence_numbers[n] => false,
                _ if is_unnamed => send.peer.is_some() && receive.peer.is_some(),
                _ => is_same_kind && (send.is_broadcast || send.peer.or(receive.peer).is_some()),
            }
        };
        let inbox = self.inboxes[self.events[n].host as usize]
            .iter()
            .enumerate();
        let mut sends = inbox
            .rev()
            .filter(|(_, event)| fits(**event))
            .map(|(at, event)| (at, self.events[*event].host));
        let (at, sender) = sends.next()?;
        (receive.peer.is_some() || sends.all(|(_, other)| other == sender)).then_some(at)
    }

    /// The order of the events, and the messages in terms of that order.
    fn finish(self) -> (Vec<usize>, Vec<InferredMessage>) {
        let mut positions = vec![0; self.order.len()];
        (0..)
            .zip(&self.order)
            .for_each(|(position, n)| positions[*n] = position);
        let (host, kind) = (
            |n: usize| self.events[n].host,
            |n: usize| self.ends[n].as_ref().map_or("", |end| &end.kind),
        );
        let mut is_paired = vec![false; self.order.len()];
        // Taking the latest send makes two messages in a row overtake each other, so pair equal
        // ones in order.
        let mut channels: BTreeMap<_, (Vec<u32>, Vec<u32>)> = BTreeMap::new();
        for &(send, receive) in &self.pairs {
            (is_paired[send], is_paired[receive]) = (true, true);
            let id = self.ends[send].as_ref().and_then(|end| end.id.as_deref());
            let name = if kind(send).is_empty() {
                kind(receive)
            } else {
                kind(send)
            };
            let (sends, receives) = channels
                .entry((host(send), host(receive), name, id))
                .or_default();
            sends.push(positions[send]);
            receives.push(positions[receive]);
        }
        let mut messages = Vec::new();
        for ((from, to, kind, _), (mut sends, receives)) in channels {
            sends.sort_unstable();
            messages.extend(sends.into_iter().zip(receives).map(|(send, receive)| {
                InferredMessage {
                    from,
                    to,
                    send: Some(send),
                    receive: Some(receive),
                    kind: kind.into(),
                }
            }));
        }
        for (n, end) in self.ends.iter().enumerate().filter(|(n, _)| !is_paired[*n]) {
            let Some(MessageEnd {
                is_send,
                peer: Some(peer),
                kind,
                ..
            }) = end.clone()
            else {
                continue;
            };
            let (from, to) = if is_send {
                (host(n), peer)
            } else {
                (peer, host(n))
            };
            let (send, receive) = (
                is_send.then_some(positions[n]),
                (!is_send).then_some(positions[n]),
            );
            messages.push(InferredMessage {
                from,
                to,
                send,
                receive,
                kind,
            });
        }
        messages.sort_by_key(|message| message.send.or(message.receive));
        (self.order, messages)
    }
}
