//! One execution of a log: hosts, events, and what about their clocks cannot be.

use super::clock::VectorClock;

/// An event of a log. There may be hundreds of thousands, so none has room to spare.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// The line of the log in which its clock stands, counted from 1.
    pub line: usize,
    /// Number of its host in [`Execution::hosts`].
    pub host: u32,
    /// What happened.
    pub text: Box<str>,
    /// Other groups of the expression with what they matched.
    pub fields: Box<[(String, String)]>,
    /// How many events of which host it knows of.
    pub clock: VectorClock,
}

impl Event {
    /// An entry of its clock.
    pub fn entry(&self, host: u32) -> u64 {
        self.clock.entry(host)
    }

    /// The entry of its own host.
    pub fn own(&self) -> u64 {
        self.entry(self.host)
    }
}

/// Something that a person should know of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// The line, counted from 1.
    pub line: usize,
    /// One sentence.
    pub what: String,
}

impl Remark {
    /// A sentence about a line. Names out of a log may hold anything, and a sentence stands on one line.
    pub(super) fn new(line: usize, what: &str) -> Remark {
        Remark { line, what: what.chars().map(|c| if c.is_control() { ' ' } else { c }).collect() }
    }
}

/// What the order of an execution's events rests on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Clocks {
    /// Vector clocks: they say of any two events which came first, or that neither did.
    #[default]
    Vector,
    /// Messages whose sending and receipt were told; vector clocks are worked out from them.
    Messages,
    /// Lamport clocks alone: of two events at different hosts they only say which one did not come first.
    Lamport,
}

/// One execution.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Execution {
    /// What the delimiter calls it, if it has a group `trace`.
    pub label: String,
    /// Hosts that have events, in the order in which they come up.
    pub hosts: Vec<String>,
    /// Events, in the order of the log.
    pub events: Vec<Event>,
    /// What their order rests on.
    pub clocks: Clocks,
    /// The Lamport clock of each event, 0 where it has none; nothing where no event has one.
    pub lamport: Vec<u64>,
    /// Messages by their ids, as pairs of events, in the order of the receipts; only where the order rests on them.
    pub messages: Vec<(u32, u32)>,
    /// Events that the log must have had and lacks.
    pub gaps: Vec<Remark>,
    /// Clocks that no run can have made.
    pub impossible: Vec<Remark>,
}

impl Execution {
    /// The events of each host, as numbers, in the order of the log.
    pub fn by_host(&self) -> Vec<Vec<u32>> {
        let mut lists = vec![Vec::new(); self.hosts.len()];
        for (n, event) in self.events.iter().enumerate() {
            lists[event.host as usize].push(n as u32);
        }
        lists
    }

    /// Looks for events that are missing, and for clocks that cannot be.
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
                    wrong(format!("the clock has no entry of {name}, whose event it is"));
                } else if own <= last {
                    wrong(format!("the entry of {name} is {own}, and was {last} before: it must grow with each event"));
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
                    wrong(format!("{name} knew of {entry} events of {of}, and knows of fewer now"));
                }
                let top = &mut highest[event.host as usize];
                *top = own.max(*top);
                before = Some(event);
            }
        }
        self.look_at_others(&lists, &highest, rising);
    }

    /// Entries of other hosts: nobody knows of what has not happened, and who knows of an event knows what that knew.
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
                    let what = format!("the entry of {of} is {entry}, and {of} never had more than {most}");
                    found.push(Remark::new(event.line, &what));
                } else if rising {
                    let list = &lists[host as usize];
                    let last = list.partition_point(|n| self.events[*n as usize].own() <= entry);
                    let source = last.checked_sub(1).map(|at| &self.events[list[at] as usize]);
                    if source.is_some_and(|source| source.own() == entry && source.entry(event.host) >= event.own()) {
                        let what = format!("it knows of event {entry} of {of}, and that event knows of it");
                        found.push(Remark::new(event.line, &what));
                        continue;
                    }
                    if let Some((third, least)) = source.and_then(|source| beyond(source, event)) {
                        let third = &self.hosts[third as usize];
                        let what = format!(
                            "it knows of event {entry} of {of}, which knew of {least} events of {third}, and does not know those"
                        );
                        found.push(Remark::new(event.line, &what));
                    }
                }
            }
        }
        self.impossible.extend(found);
    }
}

/// An entry of a host's earlier clock that is smaller in a later one, other than its own.
fn shrunk(before: &Event, after: &Event) -> Option<(u32, u64)> {
    before.clock.iter().find(|(host, entry)| *host != after.host && after.entry(*host) < *entry)
}

/// An entry of one clock that is larger than in another.
fn beyond(one: &Event, other: &Event) -> Option<(u32, u64)> {
    one.clock.iter().find(|(host, entry)| other.entry(*host) < *entry)
}

#[cfg(test)]
mod tests;
