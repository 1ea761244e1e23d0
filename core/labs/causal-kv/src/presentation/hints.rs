//! Hints for the diagram: a colour for each write, chips for applied writes, and the clients as the
//! outer lanes.

use super::labels;
use crate::protocol::{CausalKv, ClientRequest, Ctx, Message, Note, Outcome, Version};
use lightcone_base::clock::format_vector;
use lightcone_lab_common::held_back::{HeldBack, Item};
use lightcone_lab_common::held_back::{ItemId, take_letters};
use lightcone_lab_common::labels::{Quoting, quote_name};
use lightcone_lab_common::user_text::{diagram_name, diagram_text};
use lightcone_protocol::SummaryHint;
use lightcone_protocol::{DiagramHints, HintContext, Protocol};
use lightcone_spec::Values;
use lightcone_trace::hints::{BandHint, Hint, Hue, MessageHint, RunHints};
use lightcone_trace::{MessageId, NodeId, RecordKind};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

#[derive(Clone, Default)]
pub(crate) struct Hints {
    held: HeldBack,
    /// The first write of each key, and whether it is still the only one.
    keys: BTreeMap<Arc<str>, (ItemId, bool)>,
    /// The key and the dependencies of each write.
    writes: BTreeMap<ItemId, (Arc<str>, Vec<u32>)>,
    /// Whether the user has typed a vector into each unanswered request of a client, oldest first.
    unanswered: BTreeMap<NodeId, VecDeque<bool>>,
    /// The messages of the requests with such a vector.
    typed: BTreeSet<MessageId>,
    /// The first `put` of each key with its full label, until a second one makes its value matter.
    first_puts: BTreeMap<Arc<str>, Option<Hint>>,
    /// Those of the current record.
    summary_hints: Vec<SummaryHint>,
}

type Cx<'a> = HintContext<'a, CausalKv>;

/// The write that some entries of a clock stand for, if there is exactly one entry.
fn only_write<'a>(mut entries: impl Iterator<Item = (NodeId, &'a u32)>) -> Option<ItemId> {
    let (node, &number) = entries.next()?;
    entries.next().is_none().then_some((node, number))
}

/// The "x" of "x=2".
fn key_in(name: &str) -> &str {
    name.split_once('=').map_or(name, |(key, _)| key)
}

fn write_label(version: &Version) -> String {
    labels::format_write_with(version, Quoting::Off, diagram_text)
}

impl Hints {
    fn introduce(&mut self, version: &Version) -> Item {
        let id = version.id();
        let (first, is_only) = self
            .keys
            .entry(Arc::clone(&version.key))
            .or_insert((id, true));
        *is_only &= *first == id;
        let write = || (Arc::clone(&version.key), version.deps.to_vec());
        self.writes.entry(id).or_insert_with(write);

        self.held.introduce(version.id(), || {
            let key = quote_name(&version.key);
            match &version.value {
                Some(value) => format!("{key}={}", value.display_text()),
                None => format!("{key} deleted"),
            }
        })
    }

    /// The name of the last write that `version` needs from another node, if there is exactly one.
    /// What its node's previous write has needed already does not count, since that write may have
    /// replaced it.
    fn dependency(&self, version: &Version) -> Option<&str> {
        let (origin, number) = version.id();
        let previous = self.writes.get(&(origin, number.saturating_sub(1)));
        let known = |node: NodeId| previous.and_then(|(_, deps)| deps.get(usize::from(node)));
        let needed = (0..).zip(version.deps.iter());
        let needed =
            needed.filter(|&(node, count)| node != origin && count > known(node).unwrap_or(&0));
        let id = only_write(needed)?;

        // The key says enough while it has only one value.
        let name = self.held.item(id)?.name.as_str();
        let (key, _) = self.writes.get(&id)?;
        Some(if self.keys[key].1 { key_in(name) } else { name })
    }

    fn write_hint(&mut self, version: &Version, prefix: &str) -> MessageHint {
        let Item { hue, .. } = self.introduce(version);
        let write = format!("{prefix}{}", write_label(version));
        match self.dependency(version) {
            Some(earlier) => {
                let earlier = earlier.replacen('=', " = ", 1);
                MessageHint::new(hue).saying(&[&format!("{write}, after {earlier}"), &write])
            }
            None => MessageHint::new(hue).saying(&[&write]),
        }
    }

    /// A client sends its requests one at a time.
    fn track_typed_vectors(&mut self, cx: &Cx<'_>) {
        let unanswered = self.unanswered.entry(cx.record.node).or_default();
        if let Some(request) = cx.request() {
            let args = Values::new(request.operation.args, &request.args);
            let parsed = CausalKv::request(cx.ctx, request.node, request.operation.name, args);
            unanswered.push_back(parsed.is_ok_and(|parsed| parsed.vector.is_some()));
        }
        match cx.record.kind {
            RecordKind::Reply => {
                unanswered.pop_front();
            }
            RecordKind::Crash => unanswered.clear(),
            _ if unanswered.front() == Some(&true) => {
                self.typed.extend(cx.sent().map(|(id, _)| id))
            }
            _ => {}
        }
    }

    /// A request shows its vector only if the user has typed it.
    fn request_hint(
        &self,
        id: MessageId,
        request: &ClientRequest,
        deps: &[u32],
        hue: Hue,
    ) -> MessageHint {
        let mut text = match request {
            ClientRequest::Put { key, .. } => format!("put {}", diagram_name(key)),
            ClientRequest::Get { key } => format!("get {}", diagram_name(key)),
            ClientRequest::Delete { key } => format!("delete {}", diagram_name(key)),
            _ => labels::format_request(request),
        };
        if self.typed.contains(&id) {
            text = format!("{text} {}", format_vector(deps));
        }
        MessageHint::new(hue).saying(&[&text])
    }

    /// Labels the request that has become a write. The key says enough while it has only one value.
    fn describe_write_request(&mut self, cx: &Cx<'_>, version: &Version, hints: &mut Vec<Hint>) {
        let Some((id, Message::Ask { question, deps, .. })) = cx.trigger() else {
            return;
        };
        let hue = self.introduce(version).hue;
        let short = Hint::Message(id, self.request_hint(id, question, deps, hue));
        if version.value.is_none() || self.typed.contains(&id) {
            return hints.push(short);
        }
        let label = format!("put {}", write_label(version));
        let full = Hint::Message(id, MessageHint::new(hue).saying(&[&label]));
        match self.first_puts.get_mut(&version.key) {
            Some(first) => hints.extend(first.take().into_iter().chain([full])),
            None => {
                self.first_puts.insert(Arc::clone(&version.key), Some(full));
                hints.push(short);
            }
        }
    }

    fn message(&mut self, id: MessageId, message: &Message) -> MessageHint {
        match message {
            Message::Ask { question, deps, .. } => {
                self.request_hint(id, question, deps, Hue::Black)
            }
            Message::Replicate(version) => self.write_hint(version, ""),
            Message::Answer {
                outcome: Outcome::Written(version),
                ..
            } => MessageHint::new(self.introduce(version).hue)
                .saying(&["OK"])
                .faint(),
            Message::Answer {
                outcome: Outcome::Found(Some(versions)),
                ..
            } => {
                let value = versions[0]
                    .value
                    .as_ref()
                    .map_or("deleted".into(), |value| {
                        diagram_name(&value.display_text())
                    });
                MessageHint::new(self.introduce(&versions[0]).hue).saying(&[&value])
            }
            Message::Answer {
                outcome: Outcome::Missing(_),
                ..
            } => MessageHint::new(Hue::Red).saying(&["refused"]),
            Message::Answer { .. } => MessageHint::new(Hue::Grey),
            Message::Repair { versions, .. } => match &versions[..] {
                [] => MessageHint::new(Hue::Grey)
                    .faint()
                    .hidden_as("clock exchanges"),
                [version] => self.write_hint(version, "repair: "),
                _ => MessageHint::new(Hue::Teal),
            },
            Message::Digest { .. } => MessageHint::new(Hue::Grey)
                .faint()
                .hidden_as("clock exchanges"),
        }
    }

    /// Follows a node's buffer. Returns the name of the write that it waits for, if that is news.
    fn track_buffer(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) -> Option<String> {
        let node = cx.record.node;
        match cx.note() {
            _ if cx.record.kind == RecordKind::Crash => self.held.clear(node),
            Some(Note::Arrived { fate: arrival, .. }) => {
                arrival
                    .held
                    .iter()
                    .for_each(|(id, _)| self.held.hold(node, *id));
                let (_, missing) = arrival.held.first()?;
                let id = only_write((0..).zip(missing).filter(|(_, count)| **count > 0))?;
                return Some(self.held.item(id)?.name.clone());
            }
            Some(Note::Applied {
                version, stored, ..
            }) if cx.record.kind == RecordKind::Deliver => {
                let Item { name, .. } = self.introduce(version);
                let short = match version.value {
                    Some(_) => key_in(&name).into(),
                    None => quote_name(&version.key),
                };
                self.summary_hints.push(SummaryHint::ShortChip(short));
                let chip = self.held.deliver(node, version.id());
                // The usual chip would say that the node now stores this value.
                hints.push(match *stored == version.id() {
                    true => chip,
                    false => Hint::Chip(format!("{name} loses"), Hue::Grey),
                });
                // Only now is it known which write a client's request has become.
                self.describe_write_request(cx, version, hints);
            }
            _ => {}
        }
        None
    }
}

impl DiagramHints<CausalKv> for Hints {
    fn for_run(&self, ctx: &Ctx) -> RunHints {
        let nodes = ctx.setup.nodes.count() as NodeId;
        let all = ctx.processes() as NodeId;
        // The first half of the clients goes above the nodes, and the rest below.
        let above = nodes..nodes + (all - nodes).div_ceil(2);
        let order = above.chain(0..nodes).collect();
        RunHints {
            order,
            chip_meaning: "Apply",
            faint_meaning: "Routine message",
            ..RunHints::default()
        }
    }

    fn summary_hints(&self) -> &[SummaryHint] {
        &self.summary_hints
    }

    fn observe(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        self.summary_hints.clear();
        self.track_typed_vectors(cx);
        for (id, message) in cx.sent() {
            hints.push(Hint::Message(id, self.message(id, message)));
            if let Message::Ask { n, .. } = *message {
                self.summary_hints.push(SummaryHint::Attempt {
                    message: id,
                    stream: 0,
                    request: [n, 0, 0],
                });
            }
        }

        let cause = self.track_buffer(cx, hints);
        self.summary_hints.extend(take_letters(&mut self.held));
        if cx.changes_band || cx.record.kind == RecordKind::Deliver {
            let blocked = cx
                .band
                .filter(|band| band.word == "clients")
                .map(|_| BandHint::new(Hue::Amber, &["A request waits", "Waits"]));
            hints.push(Hint::Band(
                cx.record.node,
                self.held.band(cx.record.node, cause.as_deref()).or(blocked),
            ));
        }
    }
}
