//! Hints for the diagram: a column for each access, the state of each cache's copy, and transactions as boxes.

use super::line::Line;
use super::note::{BusNote, ChangeCause, LineChange};
use super::{Ctx, Mesi, Message, Note};
use lightcone_coherence::{LineState, Transaction};
use lightcone_lab_common::labels::short_name;
use lightcone_protocol::{DiagramHints, HintContext};
use lightcone_trace::hints::{BandHint, BandKey, BandShape, Hint, Hue, MessageHint, RunHints, Stroke};
use lightcone_trace::{NodeId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

type Cx<'a> = HintContext<'a, Mesi>;

/// A heading always names so short a key. A longer one is named only once the run has several lines.
const SHORT_KEY_CHARS: usize = 4;

const STATES: [(LineState, &str, Hue); LineState::COUNT] = [
    (LineState::M, "Modified", Hue::Amber),
    (LineState::O, "Owned", Hue::Magenta),
    (LineState::E, "Exclusive", Hue::Green),
    (LineState::S, "Shared", Hue::Blue),
    (LineState::F, "Forward", Hue::Purple),
    (LineState::V, "Valid", Hue::Blue),
    (LineState::I, "Invalid", Hue::Grey),
];

pub(super) fn state_hue(state: LineState) -> Hue {
    STATES.iter().find(|(known, ..)| *known == state).map_or(Hue::Grey, |(.., hue)| *hue)
}

#[derive(Clone, Default)]
pub(super) struct Hints {
    /// The lines that the run has touched so far. With more than one, the diagram must name them.
    lines: BTreeSet<Rc<str>>,
    states: BTreeMap<(NodeId, Rc<str>), LineState>,
    /// The line that each cache's band shows.
    shown: BTreeMap<NodeId, Rc<str>>,
    /// The state and the line that each cache's current band shows.
    drawn: BTreeMap<NodeId, (LineState, Option<Rc<str>>)>,
}

fn message_hint(message: &Message) -> MessageHint {
    let (plain, minor) = (MessageHint::new(Hue::Black).saying(&[]), MessageHint::new(Hue::Grey));
    match message {
        Message::Request { .. } | Message::Grant { .. } => plain,
        Message::Snoop { .. } | Message::Update { .. } => {
            MessageHint { stroke: Stroke::Dashed, ..minor }.saying(&[]).hidden_as("snoops that change nothing")
        }
        Message::Answer { .. } | Message::Done { .. } => minor.faint().hidden_as("replies to the bus"),
    }
}

impl Hints {
    /// ` x` if the run has several lines, and otherwise nothing.
    fn suffix(&self, line: &str) -> String {
        if self.lines.len() > 1 { format!(" {}", short_name(line)) } else { String::new() }
    }

    fn cache_band(&mut self, ctx: &Ctx, cache: NodeId) -> Option<Hint> {
        let line = ctx.setup.shown_line.as_ref().map(|line| &line.name).or(self.shown.get(&cache));
        let state = line.and_then(|line| self.states.get(&(cache, Rc::clone(line)))).copied().unwrap_or_default();
        // An invalid copy looks the same for every line.
        let content = (state, line.filter(|_| state != LineState::I).cloned());
        if self.drawn.insert(cache, content.clone()) == Some(content) {
            return None;
        }
        let hue = state_hue(state);
        let band = match line.filter(|_| self.lines.len() > 1 && state != LineState::I) {
            Some(line) => BandHint::new(hue, &[&format!("{}: {}", short_name(line), state.letter()), state.letter()]),
            None => BandHint::new(hue, &[state.letter()]),
        };
        Some(Hint::Band(cache, Some(band)))
    }

    fn on_change(&mut self, cx: &Cx<'_>, change: &LineChange, hints: &mut Vec<Hint>) {
        let (cache, line) = (cx.record.node, &change.line.name);
        self.lines.insert(Rc::clone(line));
        self.states.insert((cache, Rc::clone(line)), change.to);
        self.shown.insert(cache, Rc::clone(line));
        if let Some((snoop, Message::Snoop { .. } | Message::Update { .. })) = cx.trigger() {
            hints.push(Hint::Reveal(snoop));
        }
        if change.cause == ChangeCause::Crash && change.from == LineState::M && !change.in_doubt {
            hints.push(Hint::Callout("Latest value lost".into()));
        }
    }

    fn transaction_box(&self, transaction: Transaction, line: &Line) -> BandHint {
        let long = format!("{}{}", transaction.name(), self.suffix(&line.name));
        BandHint { shape: BandShape::Solid, ..BandHint::new(Hue::Black, &[&long, transaction.name()]) }
    }

    fn on_request(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        let Some(request) = cx.request() else { return };
        let (operation, args) = (request.operation, &request.args);
        let Some(param) = operation.args.first().filter(|param| param.name == "key") else { return };
        let lightcone_spec::Value::Text(key) = args.value(operation.args, param.name) else { return };
        let Ok((line, key)) = cx.ctx.setup.locate_key(&key) else { return };
        self.lines.insert(Rc::clone(&line.name));
        let is_named = key != line.name || key.chars().count() <= SHORT_KEY_CHARS || cx.ctx.setup.by_address();
        let suffix = if is_named { format!(" {}", short_name(&key)) } else { self.suffix(&key) };
        hints.push(Hint::Column(format!("{} {}s{suffix}", cx.name(), operation.name)));
        self.shown.insert(cx.record.node, line.name);
    }
}

impl DiagramHints<Mesi> for Hints {
    fn for_run(&self, _ctx: &Ctx) -> RunHints {
        let band_keys = STATES.map(|(state, meaning, hue)| BandKey { letter: state.letter(), meaning, hue }).to_vec();
        RunHints { band_keys, dashed_meaning: "Snoop", faint_meaning: "Reply to the bus", ..RunHints::default() }
    }

    fn observe(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        let (node, bus) = (cx.record.node, cx.ctx.setup.bus());
        hints.extend(cx.sent().map(|(id, message)| Hint::Message(id, message_hint(message))));
        match cx.record.kind {
            RecordKind::Request => self.on_request(cx, hints),
            RecordKind::Crash => self.states.retain(|(cache, _), _| *cache != node),
            _ => {}
        }
        match cx.note() {
            Some(Note::Changed(change)) => self.on_change(cx, change, hints),
            Some(Note::Served(access)) if cx.record.kind == RecordKind::Reply => {
                let is_immediate = cx.history.trace.record(cx.record.cause).at_us == cx.record.at_us;
                if access.coherence_miss.as_ref().is_some_and(|miss| miss.is_false_sharing()) {
                    hints.push(Hint::Note("false sharing".into()));
                } else if access.hit && is_immediate {
                    hints.push(Hint::Note("hit".into()));
                }
            }
            Some(Note::Committed(commit)) => {
                if matches!(commit.transaction, Transaction::BusRd | Transaction::BusRdX) {
                    let source = commit.supplier.map_or("memory", |cache| cx.ctx.name(cache));
                    hints.push(Hint::Footnote(bus, format!("data from {source}")));
                }
                hints.push(Hint::Band(bus, None));
            }
            Some(Note::Bus(BusNote { started: Some(start), .. })) => {
                hints.push(Hint::Band(bus, Some(self.transaction_box(start.transaction, &start.line))));
            }
            Some(Note::Bus(BusNote { ended: Some(_), .. })) => hints.push(Hint::Band(bus, None)),
            _ if node == bus && cx.changes_band => hints.push(Hint::Band(bus, None)),
            _ => {}
        }
        if node < bus {
            // The lab's own band also shows transient states, which would only split these.
            hints.retain(|hint| !matches!(hint, Hint::Band(..)));
            hints.extend(self.cache_band(cx.ctx, node));
        }
    }
}
