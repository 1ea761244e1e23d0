//! The logs of Maelstrom's nodes, one after another or interleaved.
//!
//! Only nodes write logs. The events of clients and services are inferred from the messages that
//! the nodes exchange with them.

mod matching;
#[cfg(test)]
mod tests;

use self::matching::{find_partners, merge_logs};
use super::builder::{ExecutionBuilder, RawEvent};
use super::parsed_log::ParsedLog;
use crate::format::maelstrom::{LoggedMessage, is_client, is_node, read_messages};
use crate::matches::ExecutionMatches;
use crate::text::LineCounter;
use lightcone_execution::{Execution, Warning};
use std::collections::{BTreeMap, BTreeSet};

/// With more clients, those of each node share a lane. Maelstrom opens up to three for each node,
/// and another after each timeout. A single lane for all of them would make the events of different
/// nodes seem ordered.
const CLIENT_LANES_MAX: usize = 10;

pub(super) fn read(text: &str, first_line: usize, parts: Vec<ExecutionMatches>) -> ParsedLog {
    let mut lines = LineCounter {
        text,
        offset: 0,
        line: first_line,
    };
    let mut log = ParsedLog::default();
    for part in parts {
        let (messages, other_lines) =
            read_messages(&text[part.range.clone()], lines.line_at(part.range.start));
        if let Some(first) = other_lines.first() {
            log.left_over.get_or_insert((*first, 0)).1 += other_lines.len();
        }
        if !messages.is_empty() {
            log.executions
                .push(Traffic::new(&messages).into_execution(part.label));
        }
    }
    log
}

/// The order of the kinds is that of the diagram.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum ProcessKind {
    Node,
    Service,
    Client,
}

/// The order of the fields is that of the diagram.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Lane<'a> {
    kind: ProcessKind,
    /// Puts `n2` before `n10`.
    name_length: usize,
    name: &'a str,
    /// Whether it is for the clients of this node. Next to the node, their arrows cross no other
    /// lane.
    is_for_clients: bool,
}

impl<'a> Lane<'a> {
    fn of(name: &'a str) -> Lane<'a> {
        let kind = if is_node(name) {
            ProcessKind::Node
        } else if is_client(name) {
            ProcessKind::Client
        } else {
            ProcessKind::Service
        };
        Lane {
            kind,
            name_length: name.len(),
            name,
            is_for_clients: false,
        }
    }

    fn title(self) -> String {
        if self.is_for_clients {
            format!("{}'s clients", self.name)
        } else {
            self.name.into()
        }
    }
}

/// One end of a logged message, which is given by its index.
#[derive(Clone, Copy)]
enum End {
    Logged(usize),
    /// The other end, at a process without a log.
    Inferred(usize),
}

/// The messages of one test.
struct Traffic<'a> {
    messages: &'a [LoggedMessage],
    partners: Vec<Option<usize>>,
    /// The nodes that log their sends (`true`) and their receipts (`false`).
    logged: BTreeSet<(&'a str, bool)>,
}

impl<'a> Traffic<'a> {
    fn new(messages: &'a [LoggedMessage]) -> Traffic<'a> {
        let logged = messages
            .iter()
            .map(|message| (message.node.as_str(), message.is_sent))
            .collect();
        Traffic {
            messages,
            partners: find_partners(messages),
            logged,
        }
    }

    fn has_log(&self, name: &str) -> bool {
        [true, false]
            .iter()
            .any(|is_sent| self.logged.contains(&(name, *is_sent)))
    }

    /// Whether the other end of a message should be in a log, but is not.
    fn lacks_partner(&self, n: usize) -> bool {
        let message = &self.messages[n];
        self.partners[n].is_none() && self.logged.contains(&(message.peer(), !message.is_sent))
    }

    /// The events of each lane. One order of all messages decides theirs, so no arrow points
    /// backwards.
    fn lanes(&self) -> BTreeMap<Lane<'a>, Vec<End>> {
        let clients: BTreeSet<&str> = self
            .messages
            .iter()
            .map(LoggedMessage::peer)
            .filter(|p| is_client(p))
            .collect();
        let mut replies = BTreeMap::new();
        for (n, message) in self
            .messages
            .iter()
            .enumerate()
            .rev()
            .filter(|(_, m)| !m.is_sent && !self.has_log(&m.src))
        {
            replies.extend(
                message
                    .in_reply_to
                    .map(|id| ((&message.src, &message.dest, id), n)),
            );
        }
        let mut lanes = BTreeMap::<Lane<'a>, Vec<End>>::new();
        let mut peer_lanes = BTreeMap::new();
        let mut is_inferred = vec![false; self.messages.len()];
        for n in merge_logs(self.messages, &self.partners) {
            let message = &self.messages[n];
            let node = Lane::of(&message.node);
            let peer = message.peer();
            lanes.entry(node).or_default().push(End::Logged(n));
            if self.has_log(peer) || self.partners[n].is_some() {
                continue;
            }
            let request = if message.is_sent {
                message.msg_id
            } else {
                None
            };
            let reply = request.and_then(|id| replies.remove(&(&message.dest, &message.src, id)));
            // Partitions separate only nodes. Without a log, only a reply shows that a node
            // received a message.
            if message.is_sent && reply.is_none() && is_node(peer) {
                continue;
            }
            let is_shared = is_client(peer) && clients.len() > CLIENT_LANES_MAX;
            let lane = *peer_lanes.entry(peer).or_insert(if is_shared {
                Lane {
                    is_for_clients: true,
                    ..node
                }
            } else {
                Lane::of(peer)
            });
            let new = [Some(n), reply]
                .into_iter()
                .flatten()
                .filter(|n| !std::mem::replace(&mut is_inferred[*n], true));
            lanes
                .entry(lane)
                .or_default()
                .extend(new.map(End::Inferred));
        }
        lanes
    }

    fn into_execution(self, label: String) -> Execution {
        let lanes = self.lanes();
        let mut has_arrow: Vec<bool> = self.partners.iter().map(Option::is_some).collect();
        for end in lanes.values().flatten() {
            if let End::Inferred(n) = end {
                has_arrow[*n] = true;
            }
        }
        let mut builder = ExecutionBuilder::default();
        let mut lost = Vec::new();
        for (lane, ends) in &lanes {
            let title = lane.title();
            for &end in ends {
                if let End::Logged(n) = end
                    && self.messages[n].is_sent
                    && self.lacks_partner(n)
                {
                    lost.push((builder.events.len() as u32, &self.messages[n].dest));
                }
                self.add_event(&mut builder, &title, end, &has_arrow);
            }
        }
        let mut execution = builder.finish(label);
        let hosts: BTreeMap<&String, u32> = execution.hosts.iter().zip(0..).collect();
        execution.lost = lost
            .into_iter()
            .map(|(send, dest)| (send, hosts[dest]))
            .collect();
        execution.gaps.extend(self.gaps());
        execution
    }

    fn add_event(&self, builder: &mut ExecutionBuilder, host: &str, end: End, has_arrow: &[bool]) {
        let (End::Logged(n) | End::Inferred(n)) = end;
        let message = &self.messages[n];
        let is_logged = matches!(end, End::Logged(_));
        let is_send = message.is_sent == is_logged;
        let peer = if is_logged {
            message.peer()
        } else {
            &message.node
        };
        let id = self.partners[n]
            .map_or(n, |partner| partner.min(n))
            .to_string();
        let mut fields = vec![
            ("type".into(), message.kind.clone()),
            ("body".into(), message.body.clone()),
        ];
        if !is_logged {
            if host != message.peer() {
                fields.push(("client".into(), message.peer().into()));
            }
            fields.push(("inferred".into(), format!("from {}'s log", message.node)));
        }
        let (verb, preposition) = if is_send {
            ("send", "to")
        } else {
            ("receive", "from")
        };
        builder.add_event(RawEvent {
            line: message.line,
            host,
            send: is_send.then_some(&id),
            receive: (!is_send && has_arrow[n]).then_some(&id),
            text: format!("{verb} {} {preposition} {peer}", message.label),
            fields,
            ..RawEvent::default()
        });
    }

    /// What the logs do not show, in the order of lines.
    fn gaps(&self) -> Vec<Warning> {
        let mut gaps = Vec::new();
        let mut reported = BTreeSet::new();
        let mut first_callers = BTreeMap::new();
        for (n, message) in self
            .messages
            .iter()
            .enumerate()
            .filter(|(n, _)| self.partners[*n].is_none())
        {
            let peer = message.peer();
            let text = if self.lacks_partner(n) {
                (!message.is_sent).then(|| {
                    format!(
                        "{} is received, but {peer}'s log lacks its send",
                        message.label
                    )
                })
            } else if self.has_log(peer) {
                let verb = if message.is_sent { "receives" } else { "sends" };
                reported
                    .insert(peer)
                    .then(|| format!("{peer} does not log what it {verb}, so arrows are missing"))
            } else if is_node(peer) {
                let text = || {
                    format!(
                        "{peer}'s log is missing, so its events are inferred and its losses are \
                         unknown"
                    )
                };
                reported.insert(peer).then(text)
            } else {
                let is_shared =
                    *first_callers.entry(peer).or_insert(&message.node) != &message.node;
                let text = || {
                    format!(
                        "{peer} writes no log, so the order in which it serves different nodes is \
                         a guess"
                    )
                };
                (is_shared && !is_client(peer) && reported.insert(peer)).then(text)
            };
            gaps.extend(text.map(|text| Warning::new(message.line, &text)));
        }
        gaps
    }
}
