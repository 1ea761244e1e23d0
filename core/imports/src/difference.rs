//! Finds where two executions diverge.

use super::execution::{Event, Execution};
use std::collections::BTreeMap;

impl Execution {
    /// The indices of the first differing event in both executions, with `None` for a side that lacks it.
    ///
    /// Each host's events are compared in order, by text and clock. The difference with the lowest logical step wins.
    pub fn first_difference(&self, other: &Execution) -> Option<[Option<u32>; 2]> {
        let both = [self, other];
        let lists = both.map(Execution::by_host);
        let placed = both.map(Execution::placed);
        let names: BTreeMap<&str, [Option<usize>; 2]> =
            both.iter().enumerate().fold(BTreeMap::new(), |mut names, (side, execution)| {
                for (place, host) in execution.hosts.iter().enumerate() {
                    names.entry(host.as_str()).or_default()[side] = Some(place);
                }
                names
            });
        let event = |side: usize, n: u32| &both[side].events[n as usize];
        let parts = names.values().filter_map(|places| {
            let list = |side: usize| places[side].map_or(&[][..], |place| lists[side][place].as_slice());
            let (one, two) = (list(0), list(1));
            let same = one.iter().zip(two).take_while(|(a, b)| {
                let (a, b) = (event(0, **a), event(1, **b));
                a.text == b.text && known(self, a) == known(other, b)
            });
            let at = same.count();
            let found = [one.get(at).copied(), two.get(at).copied()];
            let step = (0..2).filter_map(|side| Some(placed[side][found[side]? as usize].step)).min()?;
            Some((step, found))
        });
        parts.min_by_key(|(step, _)| *step).map(|(_, found)| found)
    }
}

/// An event's clock, keyed by host name.
fn known<'a>(execution: &'a Execution, event: &Event) -> BTreeMap<&'a str, u64> {
    event.clock.iter().map(|(host, entry)| (execution.hosts[host as usize].as_str(), entry)).collect()
}

#[cfg(test)]
mod tests {
    use crate::{Form, read_known};

    #[test]
    fn executions_part_at_the_event_with_the_fewest_before_it() {
        let runs = [
            "a send 1\nb receive 1\nb send 2\na receive 2\na ends\n",
            // A different order of hosts is not a difference.
            "b receive 1\na send 1\nb send 2\na receive 2\na ends\n",
            "a send 1\nb receive 1\nb forgets\na waits\n",
            "a send 1\nb receive 1\nb send 2\na receive 2\n",
        ];
        let log = read_known(&runs.join("=== next ===\n"), 1, Form::Plain);
        let difference = |n: usize| log.executions[0].first_difference(&log.executions[n]);
        assert_eq!((difference(0), difference(1)), (None, None));
        assert_eq!(difference(2), Some([Some(3), Some(3)]), "a waits, and has heard of nothing yet");
        assert_eq!(difference(3), Some([Some(4), None]));
    }
}
