//! Finds the process behind an address, from lines such as "listening on 127.0.0.1:7001", or
//! behind the name with which it signs its lines.

use super::vocabulary::{Action, is_participle};
use lightcone_execution::LogEvent;
use lightcone_execution::text::{
    HostNames, NEGATIONS, STARTUP_STEMS, Token, Words, is_role, tokenize,
};
use std::collections::{BTreeMap, BTreeSet};

/// A smaller number is more often a process or a count.
const PORT_MIN: u16 = 1_000;
/// The most tokens in a machine's name, such as `kv-node-1.example.org`.
const MACHINE_TOKENS_MAX: usize = 6;
/// A signature is a name, and perhaps a number.
const SIGNATURE_TOKENS_MAX: usize = 2;
/// These do not tell one machine from another.
const LOCAL_MACHINES: Words = Words("localhost 127.0.0.1 0.0.0.0");
/// With one of these, a line is about the address of another process.
const REMOTE_WORDS: Words = Words("to from remote connection connected connecting");

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Address {
    /// `None` if it is local or not given.
    machine: Option<String>,
    port: u16,
}

impl Address {
    fn new(machine: &str, port: &str) -> Option<Address> {
        let is_local = machine.is_empty() || LOCAL_MACHINES.contains(machine);
        Some(Address {
            machine: (!is_local).then(|| machine.to_lowercase()),
            port: port.parse().ok().filter(|port| *port >= PORT_MIN)?,
        })
    }

    /// The address that the first tokens spell, and how many they are.
    fn at_start(tokens: &[Token<'_>]) -> Option<(Address, usize)> {
        let first = tokens.first()?;

        // `127.0.0.1:7001` is a single token.
        if let Some((machine, port)) = first.text.split_once(':') {
            return Some((Address::new(machine, port)?, 1));
        }

        // A port alone: `7001`.
        if let Some(address) = Address::new("", first.text) {
            return Some((address, 1));
        }

        // As in `tcp://anna:7001` and "port 7001".
        let second = tokens.get(1)?;
        if second.gap == "://" || Words("port address addr").contains(first.text) {
            let (address, length) = Address::at_start(&tokens[1..])?;
            return Some((address, length + 1));
        }

        // A name of several tokens, as in `kv-node-1:7001`.
        let mut machine = first.text.to_string();
        for (length, token) in (2..).zip(&tokens[1..]).take(MACHINE_TOKENS_MAX) {
            match token.gap {
                // Python prints `('127.0.0.1', 7001)`.
                ":" | "', " => return Some((Address::new(&machine, token.text)?, length)),
                "" | "." | "-" | "_" => machine.extend([token.gap, token.text]),
                _ => break,
            }
        }
        None
    }
}

/// How many of the first tokens spell an address, whoever it belongs to.
pub(super) fn address_length(tokens: &[Token<'_>]) -> Option<usize> {
    Address::at_start(tokens).map(|(_, length)| length)
}

/// The addresses that belong to exactly one host.
#[derive(Default)]
pub(super) struct Addresses {
    hosts: BTreeMap<Address, u32>,
    signatures: BTreeMap<Vec<String>, u32>,
}

impl Addresses {
    pub(super) fn new(events: &[LogEvent], names: &HostNames) -> Addresses {
        let mut listeners: BTreeMap<Address, BTreeSet<u32>> = BTreeMap::new();
        let mut mentions: BTreeMap<u16, BTreeSet<Address>> = BTreeMap::new();
        let mut started_hosts = BTreeSet::new();
        for event in events {
            let is_first_line = started_hosts.insert(event.host);
            let tokens = tokenize(&event.text, 0);
            for at in 1..tokens.len() {
                let introduces_address = Words("on at port to from").contains(tokens[at - 1].text);
                if introduces_address && let Some((address, _)) = Address::at_start(&tokens[at..]) {
                    if announces_own_address(event, &tokens[..at], names, is_first_line) {
                        listeners
                            .entry(address.clone())
                            .or_default()
                            .insert(event.host);
                    }
                    mentions.entry(address.port).or_default().insert(address);
                }
            }
        }

        let mut hosts = BTreeMap::new();
        for spellings in mentions.values() {
            // A port alone identifies a process, unless several machines use it.
            let machines = spellings.iter().filter(|address| address.machine.is_some());
            let is_one_machine = machines.count() <= 1;
            for address in spellings {
                let mut owners = listeners.get(address).cloned().unwrap_or_default();
                if is_one_machine {
                    owners.extend(
                        spellings
                            .iter()
                            .filter_map(|other| listeners.get(other))
                            .flatten(),
                    );
                }
                if let [owner] = Vec::from_iter(owners)[..] {
                    hosts.insert(address.clone(), owner);
                }
            }
        }
        Addresses {
            hosts,
            signatures: signatures(events).unwrap_or_default(),
        }
    }

    /// The host whose address or signature the first tokens spell, and how many they are.
    pub(super) fn at_start(&self, tokens: &[Token<'_>]) -> Option<(u32, usize)> {
        if !self.signatures.is_empty() {
            for length in (1..=tokens.len().min(SIGNATURE_TOKENS_MAX)).rev() {
                if let Some(host) = self.signatures.get(&spelling(&tokens[..length])) {
                    return Some((*host, length));
                }
            }
        }
        if self.hosts.is_empty() {
            return None;
        }
        let (address, length) = Address::at_start(tokens)?;
        Some((*self.hosts.get(&address)?, length))
    }
}

fn spelling(tokens: &[Token<'_>]) -> Vec<String> {
    Vec::from_iter(tokens.iter().map(|token| token.text.to_lowercase()))
}

/// The hosts by names such as the "Till 2" of "Till 2: opens", if each starts all its lines with
/// a name of its own.
fn signatures(events: &[LogEvent]) -> Option<BTreeMap<Vec<String>, u32>> {
    let mut by_host = BTreeMap::new();
    for event in events {
        let (name, _) = event.text.split_once(": ")?;
        if *by_host.entry(event.host).or_insert(name) != name {
            return None;
        }
    }
    let mut hosts = BTreeMap::new();
    for (host, name) in by_host {
        let tokens = tokenize(name, 0);
        let is_name = !tokens.first()?.is_number && Action::of(name).is_none();
        if !is_name || hosts.insert(spelling(&tokens), host).is_some() {
            return None;
        }
    }
    Some(hosts)
}

/// Whether the words before an address say that the event's own host listens there.
fn announces_own_address(
    event: &LogEvent,
    words: &[Token<'_>],
    names: &HostNames,
    is_first_line: bool,
) -> bool {
    let is_start = |word: &Token<'_>| {
        STARTUP_STEMS.starts(word.text) || Words("running serving bound").contains(word.text)
    };
    let verb = words.iter().position(is_start);
    // A banner needs no verb: "Ledger service on port 7001".
    let is_banner = is_first_line
        && matches!(words, [.., on, port] if on.is("on") && port.is("port"))
        && !words.iter().any(|word| is_participle(word.text));
    if verb.is_none() && !is_banner {
        return false;
    }

    // The line must not be about another process, as "starting a connection to 7002" is.
    for (at, word) in words.iter().enumerate() {
        let is_other = match names.at_start(&words[at..]) {
            Some((host, _)) => host != event.host,
            None => is_role(word.text),
        };
        // The "to" of "bound to" names no peer.
        let belongs_to_verb = word.is("to") && verb.is_some_and(|verb| at == verb + 1);
        let is_remote = REMOTE_WORDS.contains(word.text) && !belongs_to_verb;
        if is_other || is_remote || NEGATIONS.contains(word.text) {
            return false;
        }
    }
    Action::of(&event.text).is_none()
}
