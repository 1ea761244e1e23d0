//! Pairs the sends and receives of rows, and finds an order in which their events can happen.

use super::{EventKind, RowEvent, Rows};
use crate::Result;
use crate::parse::Statement;
use crate::vocabulary::{Vocabulary, literal};
use lightcone_protocol::episodes::join_with_and;
use lightcone_trace::NodeId;
use std::collections::{BTreeMap, BTreeSet};

/// An event's process and its index there.
type Place = (usize, usize);

/// An event of a row, with the name of its message.
#[derive(Clone)]
struct NamedEvent<'a> {
    event: &'a RowEvent,
    message: String,
}

struct Message {
    send: Place,
    receivers: BTreeSet<usize>,
}

struct Graph<'a> {
    vocabulary: &'a Vocabulary,
    sends_to_all: bool,
    /// The events of each process.
    events: Vec<Vec<NamedEvent<'a>>>,
    messages: BTreeMap<String, Message>,
}

impl RowEvent {
    fn is_arrival(&self) -> bool {
        matches!(self.kind, EventKind::Receive | EventKind::Lose)
    }
}

impl Rows {
    /// The events as commands. Each happens as early as it can, so those of different rows may be
    /// simultaneous.
    pub(crate) fn lower(&self, vocabulary: &Vocabulary) -> Result<Vec<Statement>> {
        let events = vec![Vec::new(); vocabulary.names.len()];
        let mut graph = Graph {
            vocabulary,
            sends_to_all: self.sends_to_all,
            events,
            messages: BTreeMap::new(),
        };
        for row in self.by_line.values() {
            let named = row.events.iter().map(|event| NamedEvent {
                event,
                message: event.message.whole_value(),
            });
            graph.events[usize::from(vocabulary.process(&row.label)?)].extend(named);
        }

        graph.name_anonymous_messages();
        graph.find_sends()?;
        graph.find_receivers()?;

        // Each round is one instant, in which every process that is not waiting for a send does
        // its next event. `done` counts the events of each process so far.
        let mut done = vec![0; graph.events.len()];
        let mut statements = Vec::new();
        loop {
            let is_ready = |node: &usize| {
                done[*node] < graph.events[*node].len()
                    && graph.awaited_send(*node, &done).is_none()
            };
            let ready: Vec<usize> = (0..done.len()).filter(is_ready).collect();
            if ready.is_empty() {
                graph.check_for_cycle(&done)?;
                return Ok(statements);
            }
            for (i, node) in ready.into_iter().enumerate() {
                statements.push(Statement {
                    is_simultaneous: i > 0,
                    ..graph.statement((node, done[node]))?
                });
                done[node] += 1;
            }
        }
    }
}

impl<'a> Graph<'a> {
    fn places(&self, is_wanted: fn(&RowEvent) -> bool) -> Vec<(Place, &'a RowEvent, String)> {
        let mut places = Vec::new();
        for (node, events) in self.events.iter().enumerate() {
            for (i, NamedEvent { event, message }) in events.iter().enumerate() {
                if is_wanted(event) {
                    places.push(((node, i), *event, message.clone()));
                }
            }
        }
        places
    }

    fn name(&self, node: usize) -> &str {
        self.vocabulary.name(node as NodeId)
    }

    /// Pairs `send B` in row A with `recv A` in row B, in order.
    fn name_anonymous_messages(&mut self) {
        let places = self.places(|event| event.kind != EventKind::Local);
        let peer = |(node, _): Place, name: &str| {
            self.vocabulary
                .find_exactly(name)
                .map(usize::from)
                .filter(|peer| *peer != node)
        };
        // If only some messages have a process's name, the user has named them after processes.
        let names_only_peers = !self.sends_to_all
            && places
                .iter()
                .all(|(place, _, name)| peer(*place, name).is_some());

        let used: BTreeSet<&String> = places.iter().map(|(_, _, name)| name).collect();
        let mut unused = (1..)
            .map(|n: usize| format!("m{n}"))
            .filter(|name| !used.contains(name));
        let mut counts = BTreeMap::new();
        let mut names = BTreeMap::new();
        for &((node, i), event, ref name) in &places {
            let has_preposition = event
                .peers
                .first()
                .is_some_and(|peer| peer.span == event.message.span);
            let Some(peer) = peer((node, i), name) else {
                continue;
            };
            if !names_only_peers && !has_preposition {
                continue;
            }

            // The nth send on a link and the nth arrival on it get the same name.
            let link = if event.is_arrival() {
                (peer, node)
            } else {
                (node, peer)
            };
            let count = *counts
                .entry((link, node))
                .and_modify(|count| *count += 1)
                .or_insert(1);
            self.events[node][i].message = names
                .entry((link, count))
                .or_insert_with(|| unused.next().unwrap_or_default())
                .clone();
        }
    }

    fn find_sends(&mut self) -> Result<()> {
        for (send, event, name) in self.places(|event| event.kind == EventKind::Send) {
            let addressee = (name != event.message.whole_value()).then_some(&event.message);
            let receivers = event
                .peers
                .iter()
                .chain(addressee)
                .map(|word| self.vocabulary.process(word).map(usize::from));
            let message = Message {
                send,
                receivers: receivers.collect::<Result<_>>()?,
            };
            if let Some(earlier) = self.messages.insert(name.clone(), message) {
                let (sender, _) = earlier.send;
                return event.message.error(format!(
                    "{} sends {name} already; give each message its own name",
                    self.name(sender)
                ));
            }
        }
        Ok(())
    }

    fn find_receivers(&mut self) -> Result<()> {
        let mut arrivals = BTreeSet::new();
        for (place, event, name) in self.places(RowEvent::is_arrival) {
            let (receiver, _) = place;
            let Some(message) = self.messages.get_mut(&name) else {
                let send = if name == event.message.whole_value() {
                    name
                } else {
                    self.name(receiver).into()
                };
                return event.message.error(format!(
                    "{} has no send; add “send {send}” to its sender's row",
                    self.describe(place)
                ));
            };

            let (sender, _) = message.send;
            if !self.sends_to_all {
                message.receivers.insert(receiver);
            } else if sender == receiver && message.receivers.is_empty() {
                return event.first.error(format!(
                    "{} delivers its own multicast at once; leave this receive out",
                    self.name(sender)
                ));
            }

            if let Some(other) = event
                .peers
                .iter()
                .find(|word| self.vocabulary.find(&word.value()) != Some(sender as NodeId))
            {
                return other.error(format!("{name} comes from {}", self.name(sender)));
            }
            let is_first_arrival = arrivals.insert((receiver, name.clone()));
            if !is_first_arrival {
                return event.message.error(format!(
                    "{name} reaches {} twice; give each message its own name",
                    self.name(receiver)
                ));
            }
        }
        Ok(())
    }

    /// Such as "B's receive of m2 (f)".
    fn describe(&self, (node, i): Place) -> String {
        let NamedEvent { event, message } = &self.events[node][i];
        let name = event
            .name
            .as_ref()
            .map(|name| format!(" ({})", name.value()))
            .unwrap_or_default();
        let noun = if event.is_arrival() {
            "receive"
        } else {
            "send"
        };
        format!("{}'s {noun} of {message}{name}", self.name(node))
    }

    /// The send that has to happen before a process's next event can.
    fn awaited_send(&self, node: usize, done: &[usize]) -> Option<Place> {
        let next = self.events[node].get(done[node])?;
        if !next.event.is_arrival() {
            return None;
        }
        let (sender, index) = self.messages[&next.message].send;
        let is_sent = index < done[sender];
        if is_sent { None } else { Some((sender, index)) }
    }

    fn check_for_cycle(&self, done: &[usize]) -> Result<()> {
        let first = (0..done.len()).find_map(|node| self.awaited_send(node, done));
        // After as many hops as there are processes, the chain of waiting is inside its cycle.
        let chain = std::iter::successors(first, |(sender, _)| self.awaited_send(*sender, done));
        let sends: BTreeSet<Place> = chain.skip(done.len()).take(done.len()).collect();
        let Some(&(node, _)) = sends.first() else {
            return Ok(());
        };

        let clause = |&(sender, index): &Place| {
            let receive = self.describe((sender, done[sender]));
            let send = self.describe((sender, index));
            format!("{receive} is before {send}")
        };
        let clauses = join_with_and(sends.iter().map(clause));
        self.events[node][done[node]].event.first.error(format!(
            "these events form a cycle: {clauses}; put one of the sends first"
        ))
    }

    fn statement(&self, (node, i): Place) -> Result<Statement> {
        let NamedEvent {
            event,
            message: name,
        } = &self.events[node][i];
        let process = |node: &usize| literal(self.name(*node));
        let message = literal(name);
        let command = match event.kind {
            EventKind::Local => vec!["local".into()],
            EventKind::Receive | EventKind::Lose => {
                let verb = if event.kind == EventKind::Lose {
                    "lose"
                } else {
                    "receive"
                };
                let (sender, _) = self.messages[name].send;
                vec![verb.into(), message, "from".into(), process(&sender)]
            }
            EventKind::Send => {
                let receivers: Vec<String> =
                    self.messages[name].receivers.iter().map(process).collect();
                match &receivers[..] {
                    [only] => vec!["send".into(), only.clone(), message],
                    [] if self.sends_to_all => vec!["multicast".into(), message],
                    _ if self.sends_to_all => {
                        return event.peers[0]
                            .error("a message goes to one process or to all; name one, or none");
                    }
                    [] => {
                        return event.message.error(format!(
                            "no row receives {name}; add “recv {name}” to one, or write “to” and \
                             the receiver here"
                        ));
                    }
                    _ => [vec!["multicast".into(), message, "to".into()], receivers].concat(),
                }
            }
        };

        let texts = std::iter::once(process(&node)).chain(command);
        let words = texts.map(|text| event.first.with_text(text)).collect();
        let mut statement = Statement::new(words, self.vocabulary);
        statement.command.event_name.clone_from(&event.name);
        Ok(Statement {
            span: event.span.clone(),
            is_in_row: true,
            ..statement
        })
    }
}
