//! Hints for the diagram, derived from a program: `self.state` is the band, and repeated messages
//! are bookkeeping.

use super::views::{extend_cuts, usual_hue};
use crate::description::cut_views;
use crate::protocol::note::NoteContent;
use crate::protocol::values::{format_call, state_band, visible_name};
use crate::protocol::{Message, Python};
use lightcone_base::json::millis_text;
use lightcone_protocol::{Context, DiagramHints, HintContext, TracePrefix};
use lightcone_python_rpc::Clock;
use lightcone_trace::causality::step_input;
use lightcone_trace::frame::Band;
use lightcone_trace::hints::{BandHint, CutHint, Hint, Hue, MessageHint, RunHints};
use lightcone_trace::{MessageId, NodeId, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};

type Cx<'a> = HintContext<'a, Python>;

const REPEATED: &str = "repeated messages";
/// States that say no more than a lane without a band.
const EMPTY_STATES: [&str; 2] = ["idle", "up"];

/// The messages of one kind on one link.
type Channel = (NodeId, NodeId, &'static str);

#[derive(Clone, Default)]
pub(crate) struct Hints {
    /// Message kinds in order of first appearance.
    kinds: Vec<&'static str>,
    /// The label of the last message that arrived on each channel since its sender last changed its
    /// state.
    arrived: BTreeMap<Channel, String>,
    /// The messages in transit that only repeat such a message.
    repeated: BTreeSet<MessageId>,
    /// Whether the process that is taking a step was woken by a timer or by a repeated message.
    is_repeating: bool,
    /// The prints of the current step that are still drawn, and whether the step has sent anything.
    prints: Vec<RecordId>,
    has_sent: bool,
    /// The state that the current step has set, and the labels of the messages that it has sent.
    new_state: Option<&'static str>,
    sent_labels: Vec<String>,
    /// The first words of the states that the program computes, such as `promised 3`, in order of
    /// first appearance.
    computed_states: Vec<&'static str>,
    cuts: Vec<CutHint>,
}

const COMPUTED_HUES: [Hue; 3] = [Hue::Blue, Hue::Purple, Hue::Teal];
/// To bound a frame's cost, cards look for the first computed states only in this many records.
const SEARCHED_RECORDS_MAX: usize = 2_000;

/// States with other names get the colours that are left, in the order in which the program
/// mentions them. That is usually the idle state first, then the one that waits, then the one that
/// leads or works.
fn band_hint(
    ctx: &Context<Python>,
    band: Band,
    computed_states: &mut Vec<&'static str>,
) -> BandHint {
    if ctx.setup.band_variable.is_some() {
        // Equal values get equal colours, so that agreement between processes is visible.
        return BandHint::new(
            usual_hue(band.word).unwrap_or(Hue::of_kind(band.tone.into())),
            &[band.word],
        );
    }
    let states = &ctx.setup.lab.description.states;
    let hue = usual_hue(band.word)
        .or_else(|| hue_by_position(states, band.word))
        .unwrap_or_else(|| hue_by_first_word(band.word, computed_states));
    BandHint::new(hue, &[band.word])
}

/// The colour that the diagram gives to a band at the cursor.
pub(super) fn band_hue(prefix: &TracePrefix<'_, Python>, band: Band) -> Hue {
    let ctx = prefix.ctx;
    let mut own_word = Vec::new();
    let hue = band_hint(ctx, band, &mut own_word).hue;
    let Some(own_word) = own_word.pop() else {
        return hue;
    };

    // The colour of a computed state depends on those that appeared before it.
    let mut computed_states = Vec::new();
    for (_, record, note) in prefix.records().take(SEARCHED_RECORDS_MAX) {
        if record.kind == RecordKind::State
            && let Some(NoteContent::Value(json)) = note.map(|note| &note.content)
            && let Some(earlier) = state_band(ctx.setup.lab.description, json)
        {
            band_hint(ctx, earlier, &mut computed_states);
            if computed_states.contains(&own_word) {
                break;
            }
        }
    }
    band_hint(ctx, band, &mut computed_states).hue
}

/// `None` if the program does not mention the state, or if no free colour is left.
fn hue_by_position(states: &[String], word: &str) -> Option<Hue> {
    let position = states
        .iter()
        .filter(|state| usual_hue(state).is_none())
        .position(|state| state == word)?;
    let is_free = |hue: &Hue| states.iter().all(|state| usual_hue(state) != Some(*hue));
    let hues: &[Hue] = match states.len() {
        2 => &[Hue::Green, Hue::Blue],
        _ => &[Hue::Amber, Hue::Green, Hue::Blue, Hue::Purple, Hue::Teal],
    };
    let idle = usual_hue(&states[0]).is_none().then_some(Hue::Grey);
    idle.into_iter()
        .chain(hues.iter().copied())
        .filter(is_free)
        .nth(position)
}

/// Colours a computed state by its first word. Numbers have none, so they all share a colour.
fn hue_by_first_word(state: &'static str, computed_states: &mut Vec<&'static str>) -> Hue {
    let word = state
        .split(|c: char| !c.is_alphabetic())
        .next()
        .unwrap_or_default();
    if !computed_states.contains(&word) && computed_states.len() < COMPUTED_HUES.len() {
        computed_states.push(word);
    }
    COMPUTED_HUES[computed_states
        .iter()
        .position(|known| *known == word)
        .unwrap_or(0)]
}

/// Whether a state has a message's name, in any tense, and the message has all of its numbers.
fn repeats(state: &str, label: &str) -> bool {
    let words = |text| {
        let parts = str::split(text, |c: char| !c.is_alphanumeric());
        Vec::from_iter(parts.filter(|word| !word.is_empty()))
    };
    let [state, label] = [state, label].map(words);
    let ([state_name, state_values @ ..], [name, values @ ..]) = (&state[..], &label[..]) else {
        return false;
    };
    let mut numbers = state_values
        .iter()
        .filter(|word| word.parse::<u64>().is_ok())
        .peekable();
    state_name.starts_with(name)
        && numbers.peek().is_some()
        && numbers.all(|number| values.contains(number))
}

/// If all of a program's messages are routine, they are its subject.
fn is_background(ctx: &Context<Python>, kind: &str) -> bool {
    let description = ctx.setup.lab.description;
    let is_routine = |kind: &str| description.routine.iter().any(|routine| routine == kind);
    is_routine(kind)
        && (description.anysystem.is_some()
            || !description.kinds.iter().all(|kind| is_routine(kind)))
}

impl Hints {
    pub(crate) fn new(ctx: &Context<Python>) -> Hints {
        let cuts = cut_views(ctx.setup.lab.description)
            .map(|(_, view)| CutHint::new(&view.title))
            .collect();
        Hints {
            cuts,
            ..Hints::default()
        }
    }

    /// Where clocks differ, the axis does not tell what a process reads at a request or at either
    /// end of a message.
    fn clock_reading(&self, cx: &Cx<'_>) -> Option<Hint> {
        let environment = &cx.ctx.setup.environment;
        let record = cx.record;
        environment
            .clocks
            .iter()
            .find(|clock| **clock != Clock::default())?;
        let us = environment.clock(record.node).reading_us(record.at_us);
        let reading = format!(
            "clock {}{}",
            if us < 0 { "−" } else { "" },
            millis_text(us.unsigned_abs())
        );
        let is_drawn = || {
            let kind = cx
                .history
                .message(record)
                .map_or("", |message| message.kind);
            !is_background(cx.ctx, kind) && !self.repeated.contains(&record.message)
        };
        let is_on_timer = || {
            let input = step_input(cx.history.trace, cx.id);
            input.is_some_and(|input| cx.history.trace.record(input).kind == RecordKind::Timeout)
        };
        match (record.kind, &cx.note()?.content) {
            (RecordKind::Request, NoteContent::Label(label)) => {
                Some(Hint::Note(format!("{label}, {reading}")))
            }
            (RecordKind::Receive, _) if is_drawn() && !self.is_repeating => {
                Some(Hint::Note(reading))
            }
            (RecordKind::Send, _) if is_drawn() && is_on_timer() => Some(Hint::Note(reading)),
            _ => None,
        }
    }

    /// A print beside a send usually describes that send, which the arrow does already.
    fn hide_prints(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        match cx.record.kind {
            RecordKind::Local => self.prints.push(cx.id),
            RecordKind::Send => self.has_sent = true,
            RecordKind::Boot
            | RecordKind::Restart
            | RecordKind::Request
            | RecordKind::Receive
            | RecordKind::Timeout => {
                self.prints = Vec::new();
                self.has_sent = false;
                self.sent_labels.clear();
            }
            _ => {}
        }
        // So does a request, if the message has its name.
        if let Some(input) = step_input(cx.history.trace, cx.id)
            && let Some(request) = cx.history.request(cx.history.trace.record(input))
            && cx
                .sent()
                .any(|(_, message)| message.kind == request.operation.name)
        {
            hints.push(Hint::Bookkeeping(input, ""));
        }
        if self.has_sent {
            hints.extend(
                self.prints
                    .drain(..)
                    .map(|print| Hint::Bookkeeping(print, "prints")),
            );
        }
    }

    /// A computed state such as "promised 3" gets no band if the step also sends `promise(3)`.
    fn hide_repeated_state(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        let sent = cx.sent().take(1);
        self.sent_labels
            .extend(sent.map(|(_, message)| format_call(message.kind, &message.fields)));
        if let Some(state) = self.new_state
            && self.sent_labels.iter().any(|label| repeats(state, label))
        {
            self.new_state = None;
            hints.push(Hint::Band(cx.record.node, None));
        }
    }

    fn message(&mut self, cx: &Cx<'_>, id: MessageId, message: &Message) -> MessageHint {
        if !self.kinds.contains(&message.kind) {
            self.kinds.push(message.kind);
        }
        let hue = Hue::of_kind(
            self.kinds
                .iter()
                .position(|kind| *kind == message.kind)
                .unwrap_or_default(),
        );
        let label = format_call(message.kind, &message.fields);

        let hint = MessageHint::new(hue).saying(&[&label, visible_name(message.kind)]);
        let channel = (
            cx.record.node,
            cx.history.trace.message(id).to,
            message.kind,
        );
        if cx
            .ctx
            .setup
            .lab
            .description
            .routine
            .iter()
            .any(|kind| kind == message.kind)
        {
            if is_background(cx.ctx, message.kind) {
                hint.faint().hidden_as("routine messages")
            } else {
                hint
            }
        } else if self.is_repeating && self.arrived.get(&channel) == Some(&label) {
            self.repeated.insert(id);
            hint.faint().hidden_as(REPEATED)
        } else {
            hint
        }
    }
}

impl DiagramHints<Python> for Hints {
    fn for_run(&self, _ctx: &Context<Python>) -> RunHints {
        RunHints {
            faint_meaning: "Routine message",
            ..RunHints::default()
        }
    }

    fn observe(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        let record = cx.record;
        if matches!(
            record.kind,
            RecordKind::Timeout | RecordKind::Receive | RecordKind::Request
        ) {
            self.new_state = None;
        }
        match record.kind {
            RecordKind::Timeout => self.is_repeating = true,
            RecordKind::Receive => self.is_repeating = self.repeated.remove(&record.message),
            RecordKind::Request | RecordKind::Restart => self.is_repeating = false,
            RecordKind::Drop => {
                self.repeated.remove(&record.message);
            }
            _ => {}
        }
        if let Some(message) = cx.received() {
            let from = cx.history.trace.message(record.message).from;
            self.arrived.insert(
                (from, record.node, message.kind),
                format_call(message.kind, &message.fields),
            );
        }
        if cx.changes_band {
            self.arrived
                .retain(|(from, to, _), _| *from != record.node && *to != record.node);
            let band = cx.band.filter(|band| !EMPTY_STATES.contains(&band.word));
            let hint = band.map(|band| band_hint(cx.ctx, band, &mut self.computed_states));
            hints.push(Hint::Band(record.node, hint));
            self.new_state = band.map(|band| band.word);
        }
        hints.extend(
            cx.sent()
                .map(|(id, message)| Hint::Message(id, self.message(cx, id, message))),
        );
        self.hide_prints(cx, hints);
        self.hide_repeated_state(cx, hints);
        hints.extend(self.clock_reading(cx));
        extend_cuts(cx, &mut self.cuts);
    }

    fn cuts(&self) -> &[CutHint] {
        &self.cuts
    }
}
