//! Hints for the diagram: a column for each access, a track for each line of a cache, and
//! transactions as boxes.

use crate::protocol::note::{BusNote, ChangeCause, LineChange};
use crate::protocol::{Ctx, Line, Mesi, Message, Note, setup};
use lightcone_coherence::{CacheEvent, LineState, Transaction};
use lightcone_lab_common::user_text::diagram_name;
use lightcone_protocol::{DiagramHints, HintContext, TrackHint, TrackOwner};
use lightcone_trace::hints::{
    BandHint, BandKey, BandShape, Hint, Hue, MessageHint, RunHints, Stroke,
};
use lightcone_trace::{MessageId, NodeId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

type Cx<'a> = HintContext<'a, Mesi>;

/// A heading always names so short a key. A longer one is named only once the run has several
/// lines.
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

pub(crate) fn state_hue(state: LineState) -> Hue {
    STATES
        .iter()
        .find(|(known, ..)| *known == state)
        .map_or(Hue::Grey, |(.., hue)| *hue)
}

#[derive(Clone, Default)]
pub(crate) struct Hints {
    /// The lines that the run has touched so far. With more than one, the diagram must name them.
    lines: BTreeSet<Rc<str>>,
    states: BTreeMap<(NodeId, Rc<str>), LineState>,
    /// The line that each cache's own band shows. It has room for only one.
    shown: BTreeMap<NodeId, Rc<str>>,
    /// The latest snoop that each cache has received.
    snoops: BTreeMap<NodeId, MessageId>,
    /// The state and the line that each cache's current band shows.
    drawn: BTreeMap<NodeId, (LineState, Option<Rc<str>>)>,
    /// The lines that each cache has a track for.
    tracks: BTreeSet<(NodeId, Rc<str>)>,
    /// The line of the message that the current step handles. Responses do not name it.
    received_line: Option<Rc<str>>,
}

pub(super) fn line_of(message: &Message) -> Option<&Rc<str>> {
    match message {
        Message::Request { line, .. }
        | Message::Snoop { line, .. }
        | Message::Update { line, .. }
        | Message::Grant { line, .. } => Some(&line.name),
        Message::Answer { .. } | Message::Done { .. } => None,
    }
}

fn track_band(change: &LineChange) -> BandHint {
    let wordings: &[&str] = match change.cause {
        _ if change.to.is_valid() => &[change.to.letter()],
        ChangeCause::Event(CacheEvent::Evict) if change.transaction.is_some() => {
            &["I: evicted and written back", "I: evicted", "I"]
        }
        ChangeCause::Event(CacheEvent::Evict) => &["I: evicted", "I"],
        _ => &["I"],
    };
    BandHint::new(state_hue(change.to), wordings)
}

fn message_hint(message: &Message) -> MessageHint {
    let plain = MessageHint::new(Hue::Black).saying(&[]);
    let minor = MessageHint::new(Hue::Grey);
    match message {
        Message::Request { .. } | Message::Grant { .. } => plain,
        Message::Snoop { .. } | Message::Update { .. } => MessageHint {
            stroke: Stroke::Dashed,
            ..minor
        }
        .saying(&[])
        .hidden_as("snoops that change nothing"),
        Message::Answer { answer, .. } if answer.content.is_some() => minor
            .saying(&["data"])
            .faint()
            .hidden_as("replies to the bus"),
        Message::Answer { .. } | Message::Done { .. } => {
            minor.faint().hidden_as("replies to the bus")
        }
    }
}

impl Hints {
    /// ` x` if the run has several lines, and otherwise nothing.
    fn suffix(&self, line: &str) -> String {
        if self.lines.len() > 1 {
            format!(" {}", diagram_name(line))
        } else {
            String::new()
        }
    }

    fn cache_band(&mut self, ctx: &Ctx, cache: NodeId) -> Option<Hint> {
        let line = ctx
            .setup
            .shown_line
            .as_ref()
            .map(|line| &line.name)
            .or(self.shown.get(&cache));
        let state = line
            .and_then(|line| self.states.get(&(cache, Rc::clone(line))))
            .copied()
            .unwrap_or_default();

        // An invalid copy looks the same for every line.
        let valid_line = if state == LineState::I { None } else { line };
        let content = (state, valid_line.cloned());
        let previous = self.drawn.insert(cache, content.clone());
        if previous == Some(content) {
            return None;
        }

        let hue = state_hue(state);
        let band = match valid_line {
            Some(line) if self.lines.len() > 1 => BandHint::new(
                hue,
                &[
                    &format!("{}: {}", diagram_name(line), state.letter()),
                    state.letter(),
                ],
            ),
            _ => BandHint::new(hue, &[state.letter()]),
        };
        Some(Hint::Band(cache, Some(band)))
    }

    fn on_change(&mut self, cx: &Cx<'_>, change: &LineChange, hints: &mut Vec<Hint>) {
        let cache = cx.record.node;
        let line = &change.line.name;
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

    fn transaction_box(transaction: Transaction, line: &Line) -> BandHint {
        let long = format!("{} {}", transaction.name(), diagram_name(&line.name));
        let short = match transaction {
            Transaction::WriteBack => "WB",
            _ => transaction.name().trim_start_matches("Bus"),
        };
        BandHint {
            shape: BandShape::Solid,
            ..BandHint::new(Hue::Black, &[&long, transaction.name(), short])
        }
    }

    fn on_request(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        let Some(request) = cx.request() else { return };
        let operation = request.operation;
        let args = &request.args;
        let Some(param) = operation.args.first().filter(|param| param.name == "key") else {
            return;
        };
        let lightcone_spec::Value::Text(key) = args.value(operation.args, param.name) else {
            return;
        };
        let Ok((line, key)) = cx.ctx.setup.locate_key(&key) else {
            return;
        };
        self.lines.insert(Rc::clone(&line.name));
        let is_named =
            key != line.name || key.chars().count() <= SHORT_KEY_CHARS || cx.ctx.setup.by_address();
        let suffix = if is_named {
            format!(" {}", diagram_name(&key))
        } else {
            self.suffix(&key)
        };
        hints.push(Hint::Column(format!(
            "{} {}s{suffix}",
            cx.name(),
            operation.name
        )));
        self.shown.insert(cx.record.node, line.name);
    }
}

impl DiagramHints<Mesi> for Hints {
    fn for_run(&self, _ctx: &Ctx) -> RunHints {
        let band_keys = STATES
            .map(|(state, meaning, hue)| BandKey {
                letter: state.letter(),
                meaning,
                hue,
            })
            .to_vec();
        RunHints {
            band_keys,
            dashed_meaning: "Snoop",
            faint_meaning: "Reply to the bus",
            ..RunHints::default()
        }
    }

    fn observe(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        let node = cx.record.node;
        let bus = cx.ctx.setup.bus();
        hints.extend(
            cx.sent()
                .map(|(id, message)| Hint::Message(id, message_hint(message))),
        );
        match cx.record.kind {
            RecordKind::Request => self.on_request(cx, hints),
            RecordKind::Receive if matches!(cx.received(), Some(Message::Snoop { .. })) => {
                self.snoops.insert(node, cx.record.message);
            }
            RecordKind::Crash => self.states.retain(|(cache, _), _| *cache != node),
            // The bus learns of a crash without a message, so its mark has to say what it is.
            RecordKind::Local if node == bus => {
                let cause = cx.record.cause_id().map(|id| cx.history.trace.record(id));
                if let Some(crash) = cause.filter(|cause| cause.kind == RecordKind::Crash) {
                    hints.push(Hint::Note(format!("{} is down", cx.ctx.name(crash.node))));
                }
            }
            _ => {}
        }
        match cx.note() {
            Some(Note::Changed(change)) => self.on_change(cx, change, hints),
            Some(Note::Served(access)) if cx.record.kind == RecordKind::Reply => {
                // A hit that has waited behind another access is served right after that one's
                // reply.
                let trace = cx.history.trace;
                let mut instant = (0..cx.id)
                    .rev()
                    .map(|id| trace.record(id))
                    .take_while(|other| other.at_us == cx.record.at_us);
                let is_immediate = instant.any(|other| {
                    other.node == node
                        && matches!(other.kind, RecordKind::Request | RecordKind::Reply)
                });
                if access
                    .coherence_miss
                    .as_ref()
                    .is_some_and(|miss| miss.is_false_sharing())
                {
                    hints.push(Hint::Note("false sharing".into()));
                } else if access.hit && is_immediate {
                    hints.push(Hint::Note("hit".into()));
                }
            }
            Some(Note::Committed(commit)) => {
                if matches!(commit.transaction, Transaction::BusRd | Transaction::BusRdX) {
                    let source = commit.supplier.map_or("memory", |cache| cx.ctx.name(cache));
                    let is_flush =
                        commit.flushed_by.is_some() && commit.flushed_by == commit.supplier;
                    let noun = if is_flush { "flush" } else { "data" };
                    hints.push(Hint::Footnote(bus, format!("{noun} from {source}")));
                    // A cache in O or S supplies the line without changing its state.
                    let snoop = commit.supplier.and_then(|cache| self.snoops.get(&cache));
                    hints.extend(snoop.copied().map(Hint::Reveal));
                }
                hints.push(Hint::Band(bus, None));
            }
            Some(Note::Bus(BusNote {
                started: Some(start),
                ..
            })) => {
                hints.push(Hint::Band(
                    bus,
                    Some(Hints::transaction_box(start.transaction, &start.line)),
                ));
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

    fn observe_tracks(&mut self, cx: &Cx<'_>, hints: &mut Vec<TrackHint>) {
        let cache = cx.record.node;
        let owner = TrackOwner::Process(cx.record.node);
        if cache >= cx.ctx.setup.bus() {
            return;
        }
        let message_line = cx.history.message(cx.record).and_then(line_of).cloned();
        if cx.record.kind == RecordKind::Receive {
            self.received_line.clone_from(&message_line);
        }
        let line = match (cx.request(), cx.note()) {
            (Some(request), _) => {
                setup::requested_access(cx.ctx, request).map(|access| Rc::clone(&access.line.name))
            }
            (_, Some(Note::Changed(change))) => Some(Rc::clone(&change.line.name)),
            (_, Some(Note::Served(access))) => Some(Rc::clone(&access.line.name)),
            _ if cx.record.kind == RecordKind::Send => {
                message_line.or_else(|| self.received_line.clone())
            }
            _ => message_line,
        };
        let is_shown = |line: &Rc<str>| {
            cx.ctx
                .setup
                .shown_line
                .as_ref()
                .is_none_or(|shown| shown.name == *line)
        };
        let Some(line) = line.filter(is_shown) else {
            return;
        };
        let track = (cache, Rc::clone(&line));
        if !self.tracks.contains(&track) {
            // Snooping a line that the cache has never used does not earn it a track.
            if !matches!(cx.record.kind, RecordKind::Request | RecordKind::State) {
                return;
            }
            self.tracks.insert(track);
            hints.push(TrackHint::Declare(
                owner,
                Rc::clone(&line),
                Some(BandHint::new(Hue::Grey, &["I"])),
            ));
        }
        if let Some(Note::Changed(change)) = cx.note()
            && change.from != change.to
        {
            hints.push(TrackHint::Band(
                owner,
                Rc::clone(&line),
                Some(track_band(change)),
            ));
        }
        hints.push(TrackHint::Subject(line));
    }
}
