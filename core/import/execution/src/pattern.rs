//! Finding a pattern of messages in a log, such as a request and its answer.

use crate::Execution;

/// Number of candidate messages tried per arrow. Later ones are rarely related.
const CANDIDATES_MAX: usize = 24;
/// Maximum number of lanes in a pattern.
pub const PATTERN_LANES_MAX: usize = 4;

/// The indices of a send event and its receive event.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct MessageEvents {
    send: u32,
    receive: u32,
}

struct PatternSearch<'a> {
    execution: &'a Execution,
    arrows: &'a [(usize, usize)],
    /// The messages that each host sends, and those that it receives, in the order of its events.
    sent: Vec<Vec<MessageEvents>>,
    received: Vec<Vec<MessageEvents>>,
}

/// The host that a lane of the pattern stands for, and its last matched event.
#[derive(Clone, Copy)]
struct MatchedLane {
    host: u32,
    last_event: u32,
}

type PartialMatch = [Option<MatchedLane>; PATTERN_LANES_MAX];

impl Execution {
    /// Finds a pattern of messages, given as arrows (from lane, to lane) in the order they occur on
    /// each lane. Lanes match any distinct hosts. Each later arrow must share a lane with an
    /// earlier one, or nothing matches.
    ///
    /// A match lists the send and receive of each arrow. There is at most one match per starting
    /// message.
    pub fn find_pattern(&self, arrows: &[(usize, usize)]) -> Vec<Vec<u32>> {
        let is_valid_arrow =
            |(from, to): &(usize, usize)| from != to && *from.max(to) < PATTERN_LANES_MAX;
        let Some((first, rest)) = arrows.split_first() else {
            return Vec::new();
        };
        if !arrows.iter().all(is_valid_arrow) {
            return Vec::new();
        }
        let mut sent = vec![Vec::new(); self.hosts.len()];
        let mut received = vec![Vec::new(); self.hosts.len()];
        let mut messages: Vec<MessageEvents> = Vec::new();
        for (to, placement) in self.placements().into_iter().enumerate() {
            messages.extend(placement.heard.iter().map(|(from, _)| MessageEvents {
                send: *from,
                receive: to as u32,
            }));
        }
        messages.sort_unstable();
        for &message in &messages {
            sent[self.host_index(message.send)].push(message);
            received[self.host_index(message.receive)].push(message);
        }
        for list in &mut received {
            list.sort_by_key(|message| message.receive);
        }
        let search = PatternSearch {
            execution: self,
            arrows: rest,
            sent,
            received,
        };
        let match_from = |message: &MessageEvents| {
            let lanes = search.try_extend([None; PATTERN_LANES_MAX], *first, *message)?;
            let mut events = vec![message.send, message.receive];
            search
                .match_remaining(0, lanes, &mut events)
                .then_some(events)
        };
        messages.iter().filter_map(match_from).collect()
    }

    fn host_index(&self, event: u32) -> usize {
        self.events[event as usize].host as usize
    }
}

impl PatternSearch<'_> {
    /// Extends a partial match with a message, if it fits the arrow.
    fn try_extend(
        &self,
        mut lanes: PartialMatch,
        arrow: (usize, usize),
        message: MessageEvents,
    ) -> Option<PartialMatch> {
        let (from, to) = arrow;
        for (lane, event) in [(from, message.send), (to, message.receive)] {
            let host = self.execution.host_index(event) as u32;
            let fits = match lanes[lane] {
                Some(matched) => matched.host == host && matched.last_event <= event,
                None => lanes.iter().flatten().all(|other| other.host != host),
            };
            if !fits {
                return None;
            }
            lanes[lane] = Some(MatchedLane {
                host,
                last_event: event,
            });
        }
        Some(lanes)
    }

    fn match_remaining(
        &self,
        arrow_index: usize,
        lanes: PartialMatch,
        events: &mut Vec<u32>,
    ) -> bool {
        let Some(&arrow) = self.arrows.get(arrow_index) else {
            return true;
        };
        let (from, to) = arrow;
        let candidates = match (lanes[from], lanes[to]) {
            (Some(MatchedLane { host, last_event }), _) => {
                let list = &self.sent[host as usize];
                &list[list.partition_point(|message| message.send < last_event)..]
            }
            (None, Some(MatchedLane { host, last_event })) => {
                let list = &self.received[host as usize];
                &list[list.partition_point(|message| message.receive < last_event)..]
            }
            (None, None) => return false,
        };
        for message in candidates.iter().take(CANDIDATES_MAX) {
            let used = events
                .as_chunks()
                .0
                .contains(&[message.send, message.receive]);
            let Some(next) = self.try_extend(lanes, arrow, *message) else {
                continue;
            };
            if used {
                continue;
            }
            events.extend([message.send, message.receive]);
            if self.match_remaining(arrow_index + 1, next, events) {
                return true;
            }
            events.truncate(events.len() - 2);
        }
        false
    }
}
