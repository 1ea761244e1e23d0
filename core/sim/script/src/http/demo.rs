//! Works out the process behind each address and name of a demo.

use super::{METHODS, client_name, find_route, may_have_request, without_time};
use crate::Result;
use crate::command::Verb;
use crate::curl;
use crate::header::{Header, textbook_scenario};
use crate::migrations::Edition;
use crate::parse::{Statement, read_statements};
use crate::source::{Line, body};
use crate::vocabulary::Vocabulary;
use crate::words::{Word, cite};
use lightcone_base::json::quote;
use lightcone_protocol::Lab;
use lightcone_protocol::episodes::join_with_and;
use lightcone_spec::{HttpRoute, HttpTarget};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;

/// A demo that acknowledges its messages needs the time to do so.
const ACK_SETTINGS: [(&str, &str); 2] = [("auto_ack", "false"), ("visibility_ms", "2000")];

/// Names of the machine on which a demo runs.
const OWN_HOSTS: [&str; 3] = ["localhost", "127.0.0.1", "0.0.0.0"];

/// The HTTP requests of a script, before its processes are known.
#[derive(Default)]
pub(crate) struct Demo {
    /// The well-formed ones.
    pub(super) requests: Vec<Request>,
    /// The text of their lines, and of malformed calls of curl.
    pub(super) text: String,
    pub(super) has_malformed_call: bool,
    /// The lines on which they start.
    pub(super) lines: BTreeSet<usize>,
}

pub(super) struct Request {
    pub(super) method: Word,
    /// For curl, the host with any port. Otherwise a process.
    address: Word,
    /// The path with its query.
    pub(super) target: Word,
    body: Option<Word>,
    is_curl: bool,
    /// Whether it follows `&`.
    is_simultaneous: bool,
}

impl Request {
    fn of(statement: Statement) -> Option<Request> {
        let command = statement.command;
        let mut words = command.words.into_iter();
        let request = Request {
            method: words.next()?,
            address: words.next()?,
            target: words.next()?,
            body: words.next(),
            is_curl: command.is_curl,
            is_simultaneous: statement.is_simultaneous,
        };
        // Any word in capitals passes for a method, even a name that is not known yet.
        let is_plain =
            METHODS.contains(&request.method.text.as_str()) && request.target.text.starts_with('/');
        (command.verb == Verb::Http && (request.is_curl || is_plain)).then_some(request)
    }

    pub(super) fn route(&self, lab: &dyn Lab) -> Option<&'static HttpRoute> {
        find_route(lab.spec(), &self.method.text, &self.target.text)
    }
}

pub(crate) fn split_port(address: &str) -> (&str, &str) {
    address.rsplit_once(':').unwrap_or((address, ""))
}

/// The port and the host of an address. The host is `None` for the demo's own machine.
fn endpoint(address: &str) -> (Option<&str>, &str) {
    let (host, port) = split_port(address);
    (Some(host).filter(|host| !OWN_HOSTS.contains(host)), port)
}

impl Demo {
    /// Which words of a line make a request does not depend on the processes, so the default run of
    /// any `lab` is enough to read them.
    pub(crate) fn find(lines: &[Line<'_>], lab: &'static dyn Lab) -> Demo {
        let provisional = LazyCell::new(|| Vocabulary::of(&textbook_scenario(lab)));
        let mut demo = Demo::default();
        let mut follows_background_call = false;
        for line in body(lines).map(|line| line.whole) {
            if may_have_request(line) {
                let call = curl::command_of(line);
                // The event before a request may mention processes that only the real run has.
                let statements = read_statements(line, &provisional)
                    .or_else(|_| read_statements(without_time(line), &provisional))
                    .unwrap_or_default();
                let mut requests = Vec::from_iter(statements.into_iter().filter_map(Request::of));
                if let Some(first) = requests.first_mut() {
                    first.is_simultaneous = follows_background_call;
                }
                if call.is_some() || !requests.is_empty() {
                    demo.text.extend([call.unwrap_or(line).text, "\n"]);
                    demo.lines.insert(line.line);
                    demo.has_malformed_call |= requests.is_empty();
                    demo.requests.extend(requests);
                }
            }
            follows_background_call = curl::is_in_background(line, Edition::Fourth);
        }
        demo
    }

    /// The calls of curl, which come from a shell and go to addresses. The other requests name their
    /// nodes, and follow the rules of any other command.
    fn calls(&self) -> impl Iterator<Item = &Request> + Clone {
        self.requests.iter().filter(|request| request.is_curl)
    }

    /// For each call, the number at the end of its host, or else the last digit of its port.
    fn numbers(&self) -> Vec<Option<usize>> {
        let addresses = self.calls().map(|call| split_port(&call.address.text));
        let hosts: BTreeSet<&str> = addresses.clone().map(|(host, _)| host).collect();
        let ports: BTreeSet<&str> = addresses.clone().map(|(_, port)| port).collect();
        let is_ip = |host: &str| host.parse::<Ipv4Addr>().is_ok();
        let has_several_ips = hosts.iter().filter(|host| is_ip(host)).count() > 1;
        let only_ports_differ = hosts.len() == 1 && ports.len() > 1;
        let number = |(host, port): (&str, &str)| {
            // The 1 of 127.0.0.1 is about the machine on which all nodes run.
            let is_shared = only_ports_differ || (is_ip(host) && !has_several_ips);
            let stem = host.trim_end_matches(|c: char| c.is_ascii_digit());
            match host[stem.len()..].parse() {
                Ok(number) if !is_shared => Some(number),
                _ => Some(port.chars().last()?.to_digit(10)? as usize),
            }
        };
        addresses.map(number).collect()
    }

    /// Whether each address has a number, and no other address of its kind has the same. A host's
    /// name and a port of the demo's own machine may well lead to one container.
    fn are_told_apart(&self, numbers: &[Option<usize>]) -> bool {
        let mut owners = BTreeMap::new();
        self.calls().zip(numbers).all(|(call, number)| {
            let endpoint @ (host, _) = endpoint(&call.address.text);
            let owner = owners.entry((host.is_some(), *number)).or_insert(endpoint);
            number.is_some() && *owner == endpoint
        })
    }

    /// For each call, the position of its address among all in their natural order, from 1.
    fn ranks(&self) -> Vec<Option<usize>> {
        let keys = self.calls().map(|call| {
            let (host, port) = endpoint(&call.address.text);
            (host.map(str::len), host, port.len(), port)
        });
        let sorted = BTreeSet::from_iter(keys.clone());
        keys.map(|key| Some(sorted.range(..=key).count())).collect()
    }

    /// The id of the node at each address.
    pub(crate) fn assign_nodes(
        &self,
        header: &Header,
        edition: Edition,
    ) -> Result<BTreeMap<String, String>> {
        let mut addresses = BTreeMap::new();
        let Some(first) = self.calls().next() else {
            return Ok(addresses);
        };
        let Some(route) = header.scenario.lab.spec().http.first() else {
            return first.method.error("this lab takes no HTTP requests; remove the lab line, and the paths choose the lab");
        };
        let ids = header.possible_ids_of(route.at);
        let mut numbers = self.numbers();
        let is_by_rank = edition >= Edition::Third && !self.are_told_apart(&numbers);
        if is_by_rank {
            numbers = self.ranks();
        }
        let lowest = if numbers.contains(&Some(0)) { 0 } else { 1 };
        for (call, number) in self.calls().zip(&numbers) {
            let address = &call.address;
            let Some(number) = number else {
                return address.error("expected a host or a port that ends in the node's number, as in: localhost:8001");
            };
            let Some(id) = ids.get(number - lowest) else {
                if is_by_rank {
                    let problem = format!("the run has only {} nodes for all addresses", ids.len());
                    return address.error(problem);
                }
                return address.error(format!(
                    "{} ends in {number}, but the nodes have the numbers {lowest} to {}",
                    cite(&address.text),
                    ids.len() + lowest - 1
                ));
            };
            addresses.insert(address.text.clone(), id.clone());
        }
        Ok(addresses)
    }

    /// Adds clients until each of the calls that are joined by `&` can have its own.
    pub(crate) fn add_concurrent_clients(&self, header: &mut Header) {
        let calls = Vec::from_iter(self.calls());
        for instant in calls.chunk_by(|_, next| next.is_simultaneous) {
            // For each role, the number of its calls, and whether one names no client.
            let mut roles = BTreeMap::<&str, (usize, bool)>::new();
            for call in instant {
                if let Some(route) = call.route(header.scenario.lab)
                    && let HttpTarget::Client { role, key } = route.performer
                {
                    let (count, has_anonymous) = roles.entry(role).or_default();
                    *count += 1;
                    *has_anonymous |= client_name(key, &call.target, call.body.as_ref()).is_none();
                }
            }
            for (role, (count, has_anonymous)) in roles {
                if has_anonymous && count > 1 {
                    let ids = header.possible_ids_of(&[role]);
                    header.grow_to_include(ids.into_iter().take(count).collect());
                }
            }
        }
    }

    /// Gives each new name in a body to a client that is not `in_use`. Returns clauses that say so.
    fn assign_clients(
        &self,
        header: &mut Header,
        in_use: &mut BTreeSet<String>,
        is_curl: bool,
    ) -> Result<Vec<String>> {
        let mut clients = Vec::new();
        for request in self
            .requests
            .iter()
            .filter(|request| request.is_curl == is_curl)
        {
            if let Some(route) = request.route(header.scenario.lab)
                && let HttpTarget::Client { role, key } = route.performer
                && !route.at.contains(&role)
                && let Some(name) = client_name(key, &request.target, request.body.as_ref())
            {
                in_use.insert(name.clone());
                clients.push((name, role, request.body.as_ref().unwrap_or(&request.target)));
            }
        }

        let user_names = header.read_names()?;
        in_use.extend(user_names.keys().cloned());
        let mut known: BTreeSet<String> = user_names.into_values().collect();
        let mut wanted = BTreeSet::new();
        let mut clauses = Vec::new();
        for (name, role, place) in clients {
            let is_new = known.insert(name.clone());
            if !is_new {
                continue;
            }

            // A name that is an id stands for that process. Any other takes the first free client.
            let ids = header.possible_ids_of(&[role]);
            if ids.contains(&name) {
                wanted.insert(name);
                continue;
            }
            let Some(id) = ids.into_iter().find(|id| !in_use.contains(id)) else {
                return place.error(format!("the run has no {role} left for {}", cite(&name)));
            };
            clauses.push(format!("{} is {id}", cite(&name)));
            in_use.insert(id.clone());
            let mut word = place.with_text(quote(&name));
            word.key = Some(id);
            header.names.push(word);
        }
        header.grow_to_include(wanted);
        Ok(clauses)
    }

    /// Adds the clients and settings that the demo needs, and returns notes about all choices.
    pub(crate) fn complete_header(
        &self,
        header: &mut Header,
        addresses: &BTreeMap<String, String>,
        mut in_use: BTreeSet<String>,
        has_lab_line: bool,
    ) -> Result<Vec<String>> {
        if self.requests.is_empty() {
            return Ok(Vec::new());
        }
        let lab = header.scenario.lab;
        let mut clauses = Vec::new();
        if !addresses.is_empty() {
            let nodes = addresses
                .iter()
                .map(|(address, id)| format!("{address} is {id}"));
            clauses.push(format!(
                "curl is simulated in {}, where {}",
                lab.spec().id,
                join_with_and(nodes)
            ));
        } else if !has_lab_line {
            clauses.push(format!("the requests are simulated in {}", lab.spec().id));
        }
        // Released scripts give curl's names their clients without regard to the other requests.
        let mut clients = self.assign_clients(header, &mut in_use, true)?;
        clients.extend(self.assign_clients(header, &mut in_use, false)?);
        if !clients.is_empty() {
            clauses.push(format!(
                "in order of appearance, {}",
                join_with_and(clients)
            ));
        }
        let mut notes = Vec::from_iter((!clauses.is_empty()).then(|| clauses.join("; ")));

        let is_ack = |call: &&Request| {
            call.route(lab)
                .is_some_and(|route| route.operation == "ack")
        };
        let Some(ack) = self.calls().find(is_ack) else {
            return Ok(notes);
        };
        let mut added = Vec::new();
        for (key, value) in ACK_SETTINGS {
            if header.setting(key).is_none() {
                let mut setting = ack.target.with_text(value);
                setting.key = Some(key.into());
                added.push(setting.to_source());
                header.set(setting)?;
            }
        }
        if !added.is_empty() {
            notes.push(format!(
                "line {} acknowledges a message, so the run has {}",
                ack.method.line,
                join_with_and(added)
            ));
        }
        Ok(notes)
    }
}
