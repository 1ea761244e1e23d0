//! One execution in a log, and the validation of its clocks.

use super::clock::VectorClock;

/// An event of a log. Kept compact, since there can be hundreds of thousands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// The line that contains its clock, counted from 1.
    pub line: usize,
    /// Index into [`Execution::hosts`].
    pub host: u32,
    pub text: Box<str>,
    /// Names and values of the other capture groups or JSON fields.
    pub fields: Box<[(String, String)]>,
    pub clock: VectorClock,
}

impl Event {
    pub fn entry(&self, host: u32) -> u64 {
        self.clock.entry(host)
    }

    /// The clock entry of the event's own host.
    pub fn own(&self) -> u64 {
        self.entry(self.host)
    }
}

/// A one-sentence warning about a line of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// The line, counted from 1.
    pub line: usize,
    pub what: String,
}

impl Remark {
    /// Replaces control characters, so that names quoted from the log cannot break the line.
    pub(super) fn new(line: usize, what: &str) -> Remark {
        Remark { line, what: what.chars().map(|c| if c.is_control() { ' ' } else { c }).collect() }
    }
}

/// The source of an execution's causal order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Clocks {
    /// Vector clocks, which determine the relation of any two events.
    #[default]
    Vector,
    /// Message ids in sends and receives, from which vector clocks are computed.
    Messages,
    /// Only Lamport clocks. Across hosts, they can rule out happened-before but never prove it.
    Lamport,
}

/// One run of the logged program.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Execution {
    /// The delimiter's `trace` group, if it has one.
    pub label: String,
    /// In order of their first events.
    pub hosts: Vec<String>,
    /// In log order.
    pub events: Vec<Event>,
    pub clocks: Clocks,
    /// Each event's Lamport clock, or 0 if it has none. Empty if no event has one.
    pub lamport: Vec<u64>,
    /// Pairs of send and receive events, in order of receipt. Only for [`Clocks::Messages`].
    pub messages: Vec<(u32, u32)>,
    /// Events that are missing from the log.
    pub gaps: Vec<Remark>,
    /// Invalid lines, and clocks that no correct run could produce.
    pub impossible: Vec<Remark>,
}

impl Execution {
    /// The indices of each host's events, in log order.
    pub fn by_host(&self) -> Vec<Vec<u32>> {
        let mut lists = vec![Vec::new(); self.hosts.len()];
        for (n, event) in self.events.iter().enumerate() {
            lists[event.host as usize].push(n as u32);
        }
        lists
    }

    /// Finds missing events and impossible clocks.
    pub(super) fn look_at_clocks(&mut self) {
        let lists = self.by_host();
        let mut highest: Vec<u64> = vec![0; self.hosts.len()];
        let mut rising = true;
        for list in &lists {
            let mut before: Option<&Event> = None;
            for event in list.iter().map(|n| &self.events[*n as usize]) {
                let (own, last) = (event.own(), before.map_or(0, Event::own));
                let name = &self.hosts[event.host as usize];
                let mut wrong = |what: String| self.impossible.push(Remark::new(event.line, &what));
                if own == 0 {
                    wrong(format!("the clock has no entry for its own host, {name}"));
                } else if own <= last {
                    wrong(format!("{name}'s own entry goes from {last} to {own}, but must increase with each event"));
                } else if own > last + 1 {
                    let what = match own - last - 1 {
                        1 => format!("event {} of {name} is missing", last + 1),
                        _ => format!("events {} to {} of {name} are missing", last + 1, own - 1),
                    };
                    self.gaps.push(Remark::new(event.line, &what));
                }
                rising &= own > last;
                if let Some((host, entry)) = before.and_then(|before| shrunk(before, event)) {
                    let of = &self.hosts[host as usize];
                    wrong(format!("{name}'s entry for {of} falls below its previous value of {entry}"));
                }
                let top = &mut highest[event.host as usize];
                *top = own.max(*top);
                before = Some(event);
            }
        }
        self.look_at_others(&lists, &highest, rising);
    }

    /// Checks the entries for other hosts: they must refer to existing events, and knowledge must be transitive.
    fn look_at_others(&mut self, lists: &[Vec<u32>], highest: &[u64], rising: bool) {
        let mut last: Vec<Option<&Event>> = vec![None; lists.len()];
        let mut found = Vec::new();
        for event in &self.events {
            let before = last[event.host as usize].replace(event);
            for (host, entry) in event.clock.iter().filter(|(host, _)| *host != event.host) {
                if before.is_some_and(|before| before.entry(host) >= entry) {
                    continue;
                }
                let of = &self.hosts[host as usize];
                if entry > highest[host as usize] {
                    let most = highest[host as usize];
                    let what = format!("the entry for {of} is {entry}, but {of}'s own entry never exceeds {most}");
                    found.push(Remark::new(event.line, &what));
                } else if rising {
                    let list = &lists[host as usize];
                    let last = list.partition_point(|n| self.events[*n as usize].own() <= entry);
                    let source = last.checked_sub(1).map(|at| &self.events[list[at] as usize]);
                    if source.is_some_and(|source| source.own() == entry && source.entry(event.host) >= event.own()) {
                        let what = format!("this event and event {entry} of {of} each claim to follow the other");
                        found.push(Remark::new(event.line, &what));
                        continue;
                    }
                    if let Some((third, least)) = source.and_then(|source| beyond(source, event)) {
                        let third = &self.hosts[third as usize];
                        let what = format!(
                            "this event follows event {entry} of {of}; its entry for {third} must be at least {least}"
                        );
                        found.push(Remark::new(event.line, &what));
                    }
                }
            }
        }
        self.impossible.extend(found);
    }
}

/// An entry for another host that decreases from `before` to `after`.
fn shrunk(before: &Event, after: &Event) -> Option<(u32, u64)> {
    before.clock.iter().find(|(host, entry)| *host != after.host && after.entry(*host) < *entry)
}

/// An entry that is larger in `one` than in `other`.
fn beyond(one: &Event, other: &Event) -> Option<(u32, u64)> {
    one.clock.iter().find(|(host, entry)| other.entry(*host) < *entry)
}

#[cfg(test)]
mod tests;
