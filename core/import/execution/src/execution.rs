//! The events of one execution in a log.

use super::bands::Band;
use super::clock::VectorClock;

/// The field for an event's clock as the log has it.
pub const CLOCK_FIELD: &str = "clock";
/// The field for what stands between a line's timestamp and its message.
pub const PREFIX_FIELD: &str = "prefix";
/// The field that marks a send or receive without an arrow.
pub const UNJOINED_FIELD: &str = "unjoined";
/// Every broadcast is offered to every host, so more hosts than this get no inferred arrows.
pub const INFERRED_HOSTS_MAX: usize = 200;

/// An event of a log. Kept compact, since there can be hundreds of thousands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogEvent {
    /// The line that contains its clock, counted from 1.
    pub line: usize,
    /// Index into [`Execution::hosts`].
    pub host: u32,
    pub text: Box<str>,
    /// Names and values of the other capture groups or JSON fields.
    pub fields: Box<[(String, String)]>,
    pub clock: VectorClock,
}

impl LogEvent {
    pub fn entry(&self, host: u32) -> u64 {
        self.clock.entry(host)
    }

    /// The clock entry of the event's own host.
    pub fn own_entry(&self) -> u64 {
        self.entry(self.host)
    }
}

/// A one-sentence warning about a line of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Warning {
    /// The line, counted from 1.
    pub line: usize,
    /// The warning message.
    pub what: String,
}

impl Warning {
    /// Replaces control characters, so that names quoted from the log cannot break the line.
    pub fn new(line: usize, message: &str) -> Warning {
        Warning {
            line,
            what: message
                .chars()
                .map(|c| if c.is_control() { ' ' } else { c })
                .collect(),
        }
    }
}

/// The source of an execution's causal order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ClockKind {
    /// Vector clocks, which determine the relation of any two events.
    #[default]
    Vector,
    /// Message ids, or clocks that count only writes, from which vector clocks are computed.
    Messages,
    /// Only Lamport clocks. Across hosts, they can rule out happened-before but never prove it.
    Lamport,
    /// No clocks. Messages are guessed from the wording, and events that they do not link have no
    /// known relation.
    Inferred,
}

/// What orders the events of different hosts in a log without clocks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum EventOrder {
    #[default]
    Lines,
    Times,
    /// The log has all lines of one host after another and no times, so only messages relate them.
    Messages,
}

impl EventOrder {
    /// What the order follows, for a sentence.
    pub fn source(self) -> &'static str {
        match self {
            EventOrder::Lines => "the lines",
            EventOrder::Times => "the times",
            EventOrder::Messages => "only the arrows",
        }
    }
}

/// A message that the text of one or two events describes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InferredMessage {
    pub from: u32,
    pub to: u32,
    /// The events. At least one is in the log.
    pub send: Option<u32>,
    pub receive: Option<u32>,
    /// Such as "RequestVote". May be empty.
    pub kind: String,
}

/// One run of the logged program.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Execution {
    /// The delimiter's `trace` group, if it has one.
    pub label: String,
    /// In the order of their first events or of the entries of list clocks, or by name for
    /// [`ClockKind::Inferred`]. Later executions follow the log's first one.
    pub hosts: Vec<String>,
    /// In log order, or in the order of drawing for [`ClockKind::Inferred`].
    pub events: Vec<LogEvent>,
    pub clocks: ClockKind,
    /// Each event's Lamport clock, or 0 if it has none. Empty if no event has one.
    pub lamport: Vec<u64>,
    /// Pairs of send and receive events, for [`ClockKind::Messages`] and [`ClockKind::Inferred`].
    pub messages: Vec<(u32, u32)>,
    /// Messages that never arrived: the send event and the destination host.
    pub lost: Vec<(u32, u32)>,
    /// Events that are missing from the log.
    pub gaps: Vec<Warning>,
    /// Invalid lines, and clocks that no correct run could produce.
    pub impossible: Vec<Warning>,
    /// What orders the events of a log without clocks, or of a trace.
    pub order: EventOrder,
    /// For [`ClockKind::Inferred`]: the messages whose send and receive were joined.
    pub inferred: Vec<InferredMessage>,
    /// The word whose values the bands show, and the bands in the order of their events.
    pub band_word: String,
    pub bands: Vec<Band>,
}

impl Execution {
    /// The indices of each host's events, in log order.
    pub fn by_host(&self) -> Vec<Vec<u32>> {
        let mut host_events = vec![Vec::new(); self.hosts.len()];
        for (n, event) in self.events.iter().enumerate() {
            host_events[event.host as usize].push(n as u32);
        }
        host_events
    }

    /// The kind of the message that an event sends, if the log has message ids and the event has a
    /// field `type`.
    pub fn message_kind(&self, send: u32) -> &str {
        let fields = &self.events[send as usize].fields;
        if self.clocks != ClockKind::Messages {
            return "";
        }
        let kind = fields.iter().find(|(name, _)| name == "type");
        kind.map_or("", |(_, value)| value.as_str())
    }

    /// Whether the logged clocks count only writes. Each event then has its clock in the field
    /// `clock`, and [`LogEvent::clock`] is computed from the arrows.
    pub fn has_version_vectors(&self) -> bool {
        let is_vector =
            |(name, value): &(String, String)| name == CLOCK_FIELD && value.starts_with('(');
        self.clocks == ClockKind::Messages
            && self
                .events
                .first()
                .is_some_and(|event| event.fields.iter().any(is_vector))
    }

    /// Why arrows are missing from a log without clocks. The sentence has no full stop.
    pub fn missing_arrows_warning(&self) -> Option<String> {
        if self.clocks != ClockKind::Inferred {
            return None;
        }
        if self.hosts.len() > INFERRED_HOSTS_MAX {
            let count = self.hosts.len();
            return Some(format!(
                "{count} processes exceed the limit of {INFERRED_HOSTS_MAX}, so there are no arrows"
            ));
        }

        let fields = self.events.iter().flat_map(|event| &event.fields);
        let subject = match fields.filter(|(name, _)| name == UNJOINED_FIELD).count() {
            0 => return None,
            1 => "1 line about a message is".into(),
            count => format!("{count} lines about messages are"),
        };
        Some(format!("{subject} left unjoined: no certain match"))
    }

    /// Puts the lanes in another order.
    pub fn sort_hosts_by<K: Ord>(&mut self, key: impl Fn(&str) -> K) {
        let mut hosts = Vec::from_iter(std::mem::take(&mut self.hosts).into_iter().enumerate());
        hosts.sort_by_cached_key(|(_, name)| key(name));
        let mut new_ids = vec![0; hosts.len()];
        for (new_id, (old_id, name)) in (0..).zip(hosts) {
            new_ids[old_id] = new_id;
            self.hosts.push(name);
        }
        if new_ids.is_sorted() {
            return;
        }
        for event in &mut self.events {
            let mut clock = Vec::from_iter(
                event
                    .clock
                    .iter()
                    .map(|(host, entry)| (new_ids[host as usize], entry)),
            );
            clock.sort_unstable();
            event.host = new_ids[event.host as usize];
            event.clock = VectorClock::new(&clock);
        }
        let ends = self
            .inferred
            .iter_mut()
            .flat_map(|message| [&mut message.from, &mut message.to]);
        ends.chain(self.lost.iter_mut().map(|(_, host)| host))
            .for_each(|host| *host = new_ids[*host as usize]);
    }
}
