//! Hints for the diagram: a colour for each write, chips for applied writes, and the clients as the
//! outer lanes.

use super::labels;
use crate::protocol::{CausalKv, ClientRequest, Ctx, Message, Note, Outcome, Version};
use lightcone_lab_common::held_back::{HeldBack, Item};
use lightcone_lab_common::labels::{Quoting, quote_name};
use lightcone_lab_common::user_text::{diagram_name, diagram_text};
use lightcone_protocol::{DiagramHints, HintContext};
use lightcone_trace::hints::{BandHint, Hint, Hue, MessageHint, RunHints};
use lightcone_trace::{NodeId, RecordKind};

#[derive(Clone, Default)]
pub(crate) struct Hints {
    held: HeldBack,
}

type Cx<'a> = HintContext<'a, CausalKv>;

fn request_hint(request: &ClientRequest, hue: Hue) -> MessageHint {
    let text = match request {
        ClientRequest::Put { key, .. } => format!("put {}", diagram_name(key)),
        ClientRequest::Get { key } => format!("get {}", diagram_name(key)),
        ClientRequest::Delete { key } => format!("delete {}", diagram_name(key)),
        _ => labels::format_request(request),
    };
    MessageHint::new(hue).saying(&[&text])
}

fn write_label(version: &Version) -> String {
    labels::format_write_with(version, Quoting::Off, diagram_text)
}

impl Hints {
    fn introduce(&mut self, version: &Version) -> Item {
        self.held.introduce(version.id(), || {
            let key = quote_name(&version.key);
            match &version.value {
                Some(value) => format!("{key}={}", value.display_text()),
                None => format!("{key} deleted"),
            }
        })
    }

    /// The name of the last write that `version` needs from another node, if there is exactly one.
    fn dependency(&self, version: &Version) -> Option<&str> {
        let needed = (0..)
            .zip(version.deps.iter())
            .filter(|&(node, &count)| node != version.origin && count > 0);
        self.only_name(needed)
    }

    fn only_name<'a>(&self, mut needed: impl Iterator<Item = (NodeId, &'a u32)>) -> Option<&str> {
        let (node, &seq) = needed.next()?;
        if needed.next().is_some() {
            return None;
        }
        Some(&self.held.item((node, seq))?.name)
    }

    fn write_hint(&mut self, version: &Version, prefix: &str) -> MessageHint {
        let Item { name, hue } = self.introduce(version);
        let write = format!("{prefix}{}", write_label(version));
        match self.dependency(version) {
            Some(earlier) => {
                MessageHint::new(hue).saying(&[&format!("{write}, after {earlier}"), &write, &name])
            }
            None => MessageHint::new(hue).saying(&[&write, &name]),
        }
    }

    fn message(&mut self, message: &Message) -> MessageHint {
        match message {
            Message::Ask { question, .. } => request_hint(question, Hue::Black),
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
                let text = write_label(&versions[0]);
                let value = versions[0]
                    .value
                    .as_ref()
                    .map_or("deleted".into(), |value| {
                        diagram_name(&value.display_text())
                    });
                MessageHint::new(self.introduce(&versions[0]).hue).saying(&[&text, &value])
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
                return self
                    .only_name((0..).zip(missing).filter(|(_, count)| **count > 0))
                    .map(String::from);
            }
            Some(Note::Applied {
                version, stored, ..
            }) if cx.record.kind == RecordKind::Deliver => {
                let Item { name, hue } = self.introduce(version);
                hints.extend(self.held.release_callout(node, version.id()));
                let chip = self.held.deliver(node, version.id());
                // The usual chip would say that the node now stores this value.
                hints.push(match *stored == version.id() {
                    true => chip,
                    false => Hint::Chip(format!("{name} loses"), Hue::Grey),
                });
                // Only now is it known which write a client's request has become.
                if let Some((id, Message::Ask { question, .. })) = cx.trigger() {
                    hints.push(Hint::Message(id, request_hint(question, hue)));
                }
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
            faint_meaning: "Reply or clock",
            ..RunHints::default()
        }
    }

    fn observe(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        for (id, message) in cx.sent() {
            hints.push(Hint::Message(id, self.message(message)));
        }
        let cause = self.track_buffer(cx, hints);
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
