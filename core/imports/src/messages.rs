//! Infers messages from clocks, and orders events for drawing.

use super::execution::{Clocks, Event, Execution};

/// An event's position in the diagram, and its incoming messages.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Placed {
    /// Position on the logical axis, counted from 1. Greater than that of every causal predecessor.
    pub step: u32,
    /// Remote events that this host learns of here, without those implied by another. The flag is false if the real
    /// source is missing from the log and the last event before it is used instead.
    pub heard: Vec<(u32, bool)>,
}

impl Execution {
    /// Computes each event's position and incoming messages.
    pub fn placed(&self) -> Vec<Placed> {
        let lists = self.by_host();
        let mut placed: Vec<Placed> = vec![Placed::default(); self.events.len()];
        match self.clocks {
            Clocks::Vector => self.hear_by_clocks(&lists, &mut placed),
            Clocks::Messages => {
                self.messages.iter().for_each(|(from, to)| placed[*to as usize].heard.push((*from, true)))
            }
            Clocks::Lamport => {
                // Order by clock value, since an event may depend on any event with a smaller clock.
                let mut values = self.lamport.clone();
                values.sort_unstable();
                values.dedup();
                let rank = |value: &u64| values.partition_point(|other| other < value) as u32 + 1;
                let mut last = vec![0; lists.len()];
                for (n, event) in self.events.iter().enumerate() {
                    let last = &mut last[event.host as usize];
                    *last = rank(&self.lamport[n]).max(*last + 1);
                    placed[n].step = *last;
                }
                return placed;
            }
        }
        self.put_in_order(&lists, &mut placed);
        placed
    }

    fn hear_by_clocks(&self, lists: &[Vec<u32>], placed: &mut [Placed]) {
        for list in lists {
            let mut before: Option<&Event> = None;
            for &n in list {
                placed[n as usize].heard = self.heard(lists, before, n);
                before = Some(&self.events[n as usize]);
            }
        }
    }

    /// Assigns steps in topological order, dropping messages to break cycles.
    fn put_in_order(&self, lists: &[Vec<u32>], placed: &mut [Placed]) {
        // Place each host's next event once all its sources are placed.
        let mut next = vec![0usize; lists.len()];
        let mut last = vec![0u32; lists.len()];
        let mut left = self.events.len();
        while left > 0 {
            let before = left;
            for (host, list) in lists.iter().enumerate() {
                while let Some(&n) = list.get(next[host]) {
                    if placed[n as usize].heard.iter().any(|(source, _)| placed[*source as usize].step == 0) {
                        break;
                    }
                    put(placed, n, &mut last[host]);
                    next[host] += 1;
                    left -= 1;
                }
            }
            if left == before {
                // The clocks form a cycle. Place the event that is first in the log, and drop its unplaced sources.
                let heads = lists.iter().enumerate().filter_map(|(host, list)| Some((*list.get(next[host])?, host)));
                let Some((n, host)) = heads.min() else { break };
                let known: Vec<(u32, bool)> = placed[n as usize].heard.clone();
                placed[n as usize].heard =
                    known.into_iter().filter(|(source, _)| placed[*source as usize].step > 0).collect();
                put(placed, n, &mut last[host]);
                next[host] += 1;
                left -= 1;
            }
        }
    }

    fn heard(&self, lists: &[Vec<u32>], before: Option<&Event>, n: u32) -> Vec<(u32, bool)> {
        let event = &self.events[n as usize];
        let new = event
            .clock
            .iter()
            .filter(|(host, entry)| *host != event.host && before.is_none_or(|before| before.entry(*host) < *entry));
        let sources: Vec<(u32, u64, u32)> = new
            .filter_map(|(host, entry)| {
                let list = &lists[host as usize];
                let known = list.partition_point(|n| self.events[*n as usize].own() <= entry);
                Some((host, entry, list[known.checked_sub(1)?]))
            })
            .filter(|(host, _, source)| {
                // Skip a source that was already known: the new events are all missing from the log.
                before.is_none_or(|before| before.entry(*host) < self.events[*source as usize].own())
            })
            .collect();
        let told = |host: u32, entry: u64, by: u32| self.events[by as usize].entry(host) >= entry;
        let direct = sources.iter().filter(|(host, entry, source)| {
            // If faulty clocks make two sources imply each other, keep the first.
            !sources.iter().any(|(other, theirs, by)| {
                by != source && told(*host, *entry, *by) && (by < source || !told(*other, *theirs, *source))
            })
        });
        direct.map(|(_, entry, source)| (*source, self.events[*source as usize].own() == *entry)).collect()
    }
}

fn put(placed: &mut [Placed], n: u32, last: &mut u32) {
    let heard = placed[n as usize].heard.iter().map(|(source, _)| placed[*source as usize].step).max().unwrap_or(0);
    *last = (*last).max(heard) + 1;
    placed[n as usize].step = *last;
}
