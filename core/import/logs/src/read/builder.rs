//! Builds an execution incrementally, before all its hosts are known.

use crate::clock::ParsedClock;
use crate::clock::columns::{ListClockEvent, assign_columns};
use crate::clockless::infer_order;
use crate::validation::check_vector_clocks;
use crate::version_vectors::{counts_only_writes, match_writes};
use lightcone_base::format::shorten;
use lightcone_execution::{ClockKind, EventPlacement, Execution, LogEvent, VectorClock, Warning};
use std::collections::BTreeMap;

/// Limit on the total entries of clocks computed from messages. Bounds memory for logs with
/// thousands of hosts.
const ENTRIES_MAX: usize = 20_000_000;

/// The unparsed parts of an event.
#[derive(Default)]
pub(super) struct RawEvent<'a> {
    pub(super) line: usize,
    pub(super) host: &'a str,
    pub(super) clock: Option<&'a str>,
    /// The id of the message that the event sends.
    pub(super) send: Option<&'a str>,
    /// The id of the message that the event receives.
    pub(super) receive: Option<&'a str>,
    pub(super) text: String,
    pub(super) fields: Vec<(String, String)>,
}

/// An execution being read. Hosts are numbered by first mention, including mentions in clocks.
#[derive(Default)]
pub(super) struct ExecutionBuilder {
    host_names: Vec<String>,
    host_ids: BTreeMap<String, u32>,
    pub(super) events: Vec<LogEvent>,
    pub(super) errors: Vec<Warning>,
    /// Lamport clocks up to the last event that has one; 0 for events without.
    lamport: Vec<u64>,
    /// Lamport clocks in a log whose messages are inferred from its text.
    pub(super) lamport_by_line: BTreeMap<usize, u64>,
    has_vectors: bool,
    /// The position of each host in list clocks, which is also the order of the lanes.
    pub(super) columns: BTreeMap<String, usize>,
    /// Whether only writes advance a host's own entry. `None` leaves that to the clocks.
    pub(super) counts_only_writes: Option<bool>,
    /// Clocks without host names, by event. They can be resolved only when all hosts are known.
    list_clocks: Vec<(usize, Vec<u64>)>,
    /// The index of the event that sends each message, by message id.
    sent: BTreeMap<String, u32>,
    /// The id of each received message, with the index of the event that receives it.
    received: Vec<(String, u32)>,
}

impl ExecutionBuilder {
    fn intern_host(&mut self, host: &str) -> u32 {
        if let Some(number) = self.host_ids.get(host) {
            return *number;
        }
        let number = self.host_names.len() as u32;
        self.host_names.push(host.to_string());
        self.host_ids.insert(host.to_string(), number);
        number
    }

    /// Adds an event. If its clock is invalid, reports and skips it instead.
    pub(super) fn add_event(&mut self, raw: RawEvent<'_>) {
        let n = self.events.len() as u32;
        let source = raw.clock.map(str::trim).filter(|clock| !clock.is_empty());
        let clock = match source.map(|source| self.parse_clock(source)).transpose() {
            Ok(clock) => clock.unwrap_or_default(),
            Err(message) => {
                self.errors.push(Warning::new(raw.line, &message));
                return;
            }
        };
        if let Some(id) = raw.send {
            let earlier_send = self.sent.insert(id.to_string(), n);
            if earlier_send.is_some() {
                self.errors.push(Warning::new(
                    raw.line,
                    &format!("message {id} is sent twice, but message ids must be unique"),
                ));
            }
        }
        if let Some(id) = raw.receive {
            self.received.push((id.to_string(), n));
        }
        self.push_event(raw, &clock);
    }

    fn push_event(&mut self, raw: RawEvent<'_>, clock: &[(u32, u64)]) {
        let host = self.intern_host(raw.host);
        self.events.push(LogEvent {
            line: raw.line,
            host,
            text: raw.text.into(),
            fields: raw.fields.into(),
            // The entries stay unsorted until `finish`.
            clock: VectorClock::new(clock),
        });
    }

    /// Adds an event whose clock is parsed already.
    pub(super) fn add_event_with_clock(
        &mut self,
        raw: RawEvent<'_>,
        names: &[String],
        counters: &[u64],
    ) {
        let clock = Vec::from_iter(
            names
                .iter()
                .zip(counters)
                .map(|(name, counter)| (self.intern_host(name), *counter)),
        );
        self.has_vectors = true;
        self.push_event(raw, &clock);
    }

    /// Reads the clock of the next event, and returns the entries that name their hosts.
    fn parse_clock(&mut self, source: &str) -> Result<Vec<(u32, u64)>, String> {
        let error = |message: &str| format!("the clock is {message}: {}", shorten(source, 60));
        if source.bytes().all(|b| b.is_ascii_digit()) {
            let value = source.parse().map_err(|_| error("too large"))?;
            self.lamport.resize(self.events.len(), 0);
            self.lamport.push(value);
            return Ok(Vec::new());
        }
        let parsed_clock = ParsedClock::parse(source).ok_or_else(|| {
            error("not a map or list of whole numbers, such as {\"P1\":1} or [1,0]")
        })?;
        self.has_vectors = true;
        if parsed_clock.is_list() {
            self.list_clocks
                .push((self.events.len(), parsed_clock.counters));
            return Ok(Vec::new());
        }
        Ok(parsed_clock
            .names
            .iter()
            .map(|name| self.intern_host(name))
            .zip(parsed_clock.counters)
            .collect())
    }

    /// Gives the entries of list clocks their hosts, and leaves out lines whose host has no
    /// position in the list.
    fn resolve_list_clocks(&mut self) {
        let lists = std::mem::take(&mut self.list_clocks);
        let names = self.host_names.clone();
        let events: Vec<ListClockEvent<'_>> = lists
            .iter()
            .map(|(n, counters)| ListClockEvent {
                host: &names[self.events[*n].host as usize],
                counters,
            })
            .collect();
        let (columns, _) = assign_columns(&events);
        self.columns.extend(
            columns
                .iter()
                .map(|(host, column)| (host.to_string(), *column)),
        );
        let mut owners: BTreeMap<usize, u32> = columns
            .iter()
            .map(|(host, column)| (*column, self.intern_host(host)))
            .collect();
        let mut keep = vec![true; self.events.len()];
        for ((n, _), ListClockEvent { host, counters }) in lists.iter().zip(events) {
            let mut owner = |column| {
                *owners
                    .entry(column)
                    .or_insert_with(|| self.intern_host(&format!("position {}", column + 1)))
            };
            let clock: Vec<(u32, u64)> = (0..)
                .zip(counters)
                .map(|(column, counter)| (owner(column), *counter))
                .collect();
            self.events[*n].clock = VectorClock::new(&clock);
            keep[*n] = columns.contains_key(host);
            if !keep[*n] {
                let message =
                    format!("no position in the clock belongs to {host}, so this line is skipped");
                self.errors
                    .push(Warning::new(self.events[*n].line, &message));
            }
        }
        let mut keep = keep.into_iter();
        self.events.retain(|_| keep.next() == Some(true));
    }

    /// Renumbers the hosts by their first events, and validates the execution.
    pub(super) fn finish(mut self, label: String) -> Execution {
        self.resolve_list_clocks();

        // A host that is only mentioned in clocks has no events, and so gets no new id.
        let mut new_host_ids = vec![None; self.host_names.len()];
        let mut hosts = Vec::new();
        for event in &self.events {
            let old_id = event.host as usize;
            if new_host_ids[old_id].is_none() {
                new_host_ids[old_id] = Some(hosts.len() as u32);
                hosts.push(self.host_names[old_id].clone());
            }
        }

        // Rewrite the clocks. For each host without events, note the first line that mentions it.
        let mut unknown_hosts: BTreeMap<u32, usize> = BTreeMap::new();
        for event in &mut self.events {
            event.host = new_host_ids[event.host as usize].unwrap_or_default();
            let mut clock: Vec<(u32, u64)> = Vec::with_capacity(event.clock.len());
            // If a host appears twice, the last entry wins, as is usual for JSON.
            for (host, entry) in event.clock.iter().rev() {
                match new_host_ids[host as usize] {
                    Some(new_id) => clock.push((new_id, entry)),
                    None if entry > 0 => {
                        unknown_hosts.entry(host).or_insert(event.line);
                    }
                    None => {}
                }
            }
            clock.sort_by_key(|(host, _)| *host);
            clock.dedup_by_key(|(host, _)| *host);
            clock.retain(|(_, entry)| *entry > 0);
            event.clock = VectorClock::new(&clock);
        }
        for (host, line) in unknown_hosts {
            let name = &self.host_names[host as usize];
            self.errors.push(Warning::new(
                line,
                &format!("the clock mentions {name}, which has no events"),
            ));
        }
        let mut lamport = self.lamport;
        if !lamport.is_empty() {
            lamport.resize(self.events.len(), 0);
        }
        let mut execution = Execution {
            label,
            hosts,
            events: self.events,
            lamport,
            impossible: self.errors,
            ..Execution::default()
        };

        // Order the events by the best evidence in the log: vector clocks, message ids, Lamport
        // clocks, or else the text.
        if self.has_vectors || execution.events.is_empty() {
            execution.lamport = Vec::new();
            execution.sort_hosts_by(|host| self.columns.get(host));
            if self
                .counts_only_writes
                .unwrap_or_else(|| counts_only_writes(&execution))
            {
                match_writes(&mut execution);
                order_by_messages(&mut execution);
            } else {
                check_vector_clocks(&mut execution);
            }
        } else if !self.sent.is_empty() || !self.received.is_empty() {
            match_messages(&mut execution, &self.sent, self.received);
        } else if !execution.lamport.is_empty() {
            execution.clocks = ClockKind::Lamport;
            assign_sequence_clocks(&mut execution);
        } else {
            execution.clocks = ClockKind::Inferred;
            infer_order(&mut execution);
            let placements = execution.placements();
            compute_clocks(&mut execution, &placements);
            execution.set_default_bands();
            if !self.lamport_by_line.is_empty() {
                execution.lamport = execution
                    .events
                    .iter()
                    .map(|event| *self.lamport_by_line.get(&event.line).unwrap_or(&0))
                    .collect();
            }
        }
        check_lamport_clocks(&mut execution);
        execution.impossible.sort_by_key(|warning| warning.line);
        execution.gaps.sort_by_key(|warning| warning.line);
        execution
    }
}

/// Gives each event a clock with one entry: its sequence number at its host.
fn assign_sequence_clocks(execution: &mut Execution) {
    let mut counts = vec![0; execution.hosts.len()];
    for event in &mut execution.events {
        let count = &mut counts[event.host as usize];
        *count += 1;
        event.clock = VectorClock::new(&[(event.host, *count)]);
    }
}

/// Matches sends with receives, and computes vector clocks from them.
fn match_messages(
    execution: &mut Execution,
    sent: &BTreeMap<String, u32>,
    received: Vec<(String, u32)>,
) {
    for (id, to) in received {
        let line = execution.events[to as usize].line;
        match sent.get(&id) {
            Some(from) if *from != to => execution.messages.push((*from, to)),
            Some(_) => execution.impossible.push(Warning::new(
                line,
                &format!("message {id} is sent and received by the same event"),
            )),
            None => execution.gaps.push(Warning::new(
                line,
                &format!("message {id} is received, but its send is not in the log"),
            )),
        }
    }
    order_by_messages(execution);
}

/// Drops the messages that would form a cycle, and computes vector clocks from the others.
fn order_by_messages(execution: &mut Execution) {
    execution.clocks = ClockKind::Messages;
    let placements = execution.placements();
    let (valid, early): (Vec<_>, Vec<_>) = std::mem::take(&mut execution.messages)
        .into_iter()
        .partition(|(from, to)| {
            placements[*to as usize]
                .heard
                .iter()
                .any(|(source, _)| source == from)
        });
    execution.messages = valid;
    for (from, to) in early {
        let message = format!(
            "a message is received before it is sent on line {}",
            execution.events[from as usize].line
        );
        execution
            .impossible
            .push(Warning::new(execution.events[to as usize].line, &message));
    }
    compute_clocks(execution, &placements);
}

/// Computes vector clocks from the messages.
fn compute_clocks(execution: &mut Execution, placements: &[EventPlacement]) {
    let mut order: Vec<u32> = (0..placements.len() as u32).collect();
    order.sort_by_key(|n| placements[*n as usize].step);
    let mut last: Vec<Vec<(u32, u64)>> = vec![Vec::new(); execution.hosts.len()];
    let mut entries = 0;
    for n in order {
        let host = execution.events[n as usize].host;
        let mut clock = std::mem::take(&mut last[host as usize]);
        if entries < ENTRIES_MAX {
            for (source, _) in &placements[n as usize].heard {
                clock = merge_clocks(&clock, &execution.events[*source as usize].clock);
            }
        }
        match clock.binary_search_by_key(&host, |(host, _)| *host) {
            Ok(index) => clock[index].1 += 1,
            Err(index) => clock.insert(index, (host, 1)),
        }
        entries += clock.len();
        execution.events[n as usize].clock = VectorClock::new(&clock);
        last[host as usize] = clock;
    }
    if entries >= ENTRIES_MAX {
        let message =
            "the vector clocks are incomplete because too many hosts communicate with each other";
        execution.impossible.push(Warning::new(
            execution.events.last().map_or(1, |event| event.line),
            message,
        ));
    }
}

/// Checks that Lamport clocks increase at each host and along each message.
fn check_lamport_clocks(execution: &mut Execution) {
    if execution.lamport.is_empty() {
        return;
    }
    let mut last = vec![0; execution.hosts.len()];
    for (event, &value) in execution
        .events
        .iter()
        .zip(&execution.lamport)
        .filter(|(_, value)| **value > 0)
    {
        let before = std::mem::replace(&mut last[event.host as usize], value);
        if value <= before {
            let host = &execution.hosts[event.host as usize];
            let message = format!(
                "{host}'s clock goes from {before} to {value}, but must increase with each event"
            );
            execution
                .impossible
                .push(Warning::new(event.line, &message));
        }
    }
    for &(from, to) in &execution.messages {
        let sent = execution.lamport[from as usize];
        let received = execution.lamport[to as usize];
        if received > 0 && received <= sent {
            let message = format!(
                "the clock is {received} on receipt, but must be greater than the send's clock, \
                 {sent}"
            );
            execution
                .impossible
                .push(Warning::new(execution.events[to as usize].line, &message));
        }
    }
}

/// The component-wise maximum of two clocks.
fn merge_clocks(one: &[(u32, u64)], other: &VectorClock) -> Vec<(u32, u64)> {
    let mut merged: Vec<(u32, u64)> = Vec::with_capacity(one.len().max(other.len()) + 1);
    let mut one = one.iter().copied().peekable();
    for (host, entry) in other.iter() {
        while let Some(earlier) = one.next_if(|(own_host, _)| *own_host < host) {
            merged.push(earlier);
        }
        let own = one.next_if(|(own_host, _)| *own_host == host);
        merged.push((host, own.map_or(entry, |(_, own)| own.max(entry))));
    }
    merged.extend(one);
    merged
}
