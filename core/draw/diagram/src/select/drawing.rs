//! Lists the marks and arrows of a selection. A summary hides bookkeeping, and gives each step of a
//! process one mark.
//!
//! A *step* here is one input of a process, such as a receive or a timeout, with its effects. A
//! *summary* is a selection with `folded` set. An *overview* also has a plan, which lists the records to
//! draw and replaces whole rounds of messages with *bars*. A *chip* is a mark that contains text.
//! *Pinned* records and messages are drawn even where the selection would hide others of their kind.

mod arrows;
mod clocks;
mod columns;
mod flights;
mod folds;
mod marking;
mod notes;
mod omissions;
mod partitions;
mod records;
mod states;
mod steps;
mod violations;
mod visibility;

pub(crate) use clocks::Clock;
pub use clocks::mark_changes;
pub(crate) use flights::{Flight, Moment};
pub(crate) use notes::explain_vectors;
pub(crate) use omissions::Omission;
pub(crate) use partitions::Side;
pub(crate) use states::State;
pub(crate) use violations::{Violation, verdict_on};

use crate::index::DiagramIndex;
use crate::index::causes::trigger_of;
use crate::index::folding::Unfolded;
use crate::index::{Arrow, RecordHints, SubjectId, changes_status, has_mark};
use crate::select::lanes::Lanes;
use crate::select::overview::OverviewPlan;
use crate::select::pointer::Pointer;
use crate::select::selection::{Background, Selection};
use crate::select::words::Words;
use lightcone_base::format::shorten;
use lightcone_base::sort::{set_of, sort_by_key};
use lightcone_engine::Run;
use lightcone_spec::ClockLabels;
use lightcone_trace::hints::{Hue, MessageHint, Stroke};
use lightcone_trace::{MessageId, RecordId, RecordKind, Trace};
use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::ops::Range;
use std::rc::Rc;

const NOTE_CHARS_MAX: usize = 28;

/// One mark on a lane.
#[derive(Clone, Debug)]
pub(crate) struct Mark {
    pub(crate) id: RecordId,
    pub(crate) kind: RecordKind,
    pub(crate) lane: usize,
    /// The records of the process's step that this mark belongs to.
    pub(crate) step: Range<RecordId>,
    /// Other records that this mark stands for, such as the answer to a receive.
    pub(crate) shared: Vec<RecordId>,
    pub(crate) hue: Hue,
    pub(crate) is_faint: bool,
    /// What a delivery delivers.
    pub(crate) chip: Option<String>,
    /// Whether this is a chip that follows another mark of its step, and has no position of its own
    /// on the axis.
    pub(crate) is_attached: bool,
    pub(crate) clock: Option<Clock>,
    pub(crate) note: Option<String>,
    pub(crate) callout: Option<String>,
    pub(crate) column: Option<String>,
    pub(crate) bar: Option<MarkBar>,
}

impl Mark {
    /// Its own record, and those that share it.
    pub(crate) fn records(&self) -> impl Iterator<Item = RecordId> {
        self.shared.iter().copied().chain([self.id])
    }

    pub(crate) fn stands_for(&self, id: RecordId) -> bool {
        self.id == id || self.shared.contains(&id)
    }

    /// Whether it is a crash or a pause, or the end of one.
    pub(crate) fn is_fault(&self) -> bool {
        changes_status(self.kind)
    }
}

/// A bar across several lanes, which stands for a whole round of messages.
#[derive(Clone, Debug)]
pub(crate) struct MarkBar {
    /// The lanes that took part, ascending.
    pub(crate) lanes: Vec<usize>,
    /// The lane that has started the round.
    pub(crate) initiator: Option<usize>,
    pub(crate) hue: Hue,
    /// What the round is.
    pub(crate) name: String,
}

/// A message, a copy of one, or a link-layer frame that has ended.
#[derive(Clone, Debug)]
pub(crate) struct Transmission {
    pub(crate) arrow: Arrow,
    /// Where the line begins: at the origin, or at a retransmission, so that it does not seem to
    /// cross a partition.
    pub(crate) start: RecordId,
    /// Where the line ends if the message is received only later. A dotted line leads on from there.
    pub(crate) arrival: Option<EarlyArrival>,
    pub(crate) lanes: [usize; 2],
    pub(crate) hint: Rc<MessageHint>,
}

/// The record by which a message has reached its receiver, and why it is not received yet.
#[derive(Clone, Copy, Debug)]
pub(crate) enum EarlyArrival {
    /// A step says that the link layer buffers it here.
    Buffered(RecordId),
    /// The receiver is paused, and a partition begins here. The line must not seem to cross that.
    BeforePartition(RecordId),
}

impl EarlyArrival {
    pub(crate) fn record(self) -> RecordId {
        let (EarlyArrival::Buffered(id) | EarlyArrival::BeforePartition(id)) = self;
        id
    }

    /// The label of the dotted line.
    pub(crate) fn label(self) -> &'static str {
        match self {
            EarlyArrival::Buffered(_) => "buffered",
            EarlyArrival::BeforePartition(_) => "waits",
        }
    }
}

/// A message without an end: it is still in transit, or waits at a paused process.
pub(crate) struct UnreceivedMessage<'a> {
    pub(crate) id: MessageId,
    pub(crate) send: RecordId,
    pub(crate) lanes: [usize; 2],
    pub(crate) hint: &'a MessageHint,
}

/// What a selection draws of a range of records.
pub(crate) struct Drawing<'a> {
    pub(super) run: &'a Run,
    pub(super) trace: &'a Trace,
    pub(super) index: &'a DiagramIndex,
    pub(crate) selection: &'a Selection,
    pub(crate) pointer: &'a Pointer,
    pub(super) plan: Option<&'a OverviewPlan>,
    /// The only records that may be drawn besides the `additions`, sorted. `None` stands for all.
    candidates: Option<&'a [RecordId]>,
    pub(crate) words: Words,
    pub(crate) lanes: Lanes,
    pub(crate) records: Range<RecordId>,
    /// In the order of the trace.
    pub(crate) marks: Vec<Mark>,
    /// In the order of their ends.
    pub(crate) arrows: Vec<Transmission>,
    /// Whether there are too many marks to draw. The lists are then incomplete.
    pub(crate) is_dense: bool,
    pinned: Vec<RecordId>,
    pinned_messages: Vec<MessageId>,
    /// The messages that have led to the pinned and the told records, and are not drawn anyway.
    causes: BTreeSet<MessageId>,
    /// What is drawn besides the candidates: the pinned records, and both ends of the pinned
    /// messages and of the causes. Sorted.
    additions: Vec<RecordId>,
    unfolded: Unfolded,
    /// The chips that stand for folded retries, each by the send of the first.
    retry_counts: BTreeMap<RecordId, String>,
}

impl<'a> Drawing<'a> {
    pub(crate) fn select(
        run: &'a Run,
        index: &'a DiagramIndex,
        selection: &'a Selection,
        pointer: &'a Pointer,
        records: Range<RecordId>,
        marks_max: usize,
    ) -> Self {
        let trace = run.trace();
        let pinned = selection.pinned_records(trace, index, pointer);
        let lanes = Lanes::of(run, index, selection, pointer);
        let plan = selection.plan.as_deref();

        let mut unfolded = folds::unfolded_in(trace, index, selection, pointer, &pinned);
        let mut pinned_messages = messages_to_pin(run, index, selection, pointer, &lanes, &pinned);
        let joins_lanes = |&id: &MessageId| {
            lanes.of_node(trace.message(id).from) != lanes.of_node(trace.message(id).to)
        };
        pinned_messages.extend(unfolded.plumbing(index).into_iter().filter(joins_lanes));
        pinned_messages.sort_unstable();
        if let Some(plan) = plan {
            unfolded.extend(&plan.unfolded);
        }

        let candidates = match plan {
            Some(plan) => Some(&plan.records[..]),
            None if selection.skips_background() => Some(&index.foreground[..]),
            None => None,
        };
        let causes = causes_of_pinned(trace, index, selection, &pinned);
        let mut additions = pinned.clone();
        if candidates.is_some() {
            for &id in pinned_messages.iter().chain(&causes) {
                additions.extend(index.ends_of(trace, id).chain([trace.message(id).send]));
            }
        }

        let mut drawing = Drawing {
            run,
            trace,
            index,
            selection,
            pointer,
            plan,
            candidates,
            words: Words::of(run, selection),
            lanes,
            records,
            marks: Vec::new(),
            arrows: Vec::new(),
            is_dense: false,
            pinned,
            pinned_messages,
            causes,
            additions,
            unfolded,
            retry_counts: BTreeMap::new(),
        };
        drawing.retry_counts = drawing.count_retries();
        drawing.additions.extend(drawing.retry_counts.keys());
        drawing.add_shown_kinds();
        drawing.additions.sort_unstable();
        drawing.additions.dedup();

        drawing.select_marks(marks_max);
        if !drawing.is_dense {
            drawing.select_arrows();
            drawing.add_clocks();
            for mark in &mut drawing.marks {
                let texts = [
                    &mut mark.chip,
                    &mut mark.note,
                    &mut mark.callout,
                    &mut mark.column,
                ];
                drawing.words.reword(texts.into_iter().flatten());
            }
            columns::join_simultaneous(trace, &mut drawing.marks);
        }
        drawing
    }

    /// The position in `marks` of the mark that stands for a record.
    pub(crate) fn mark_of(&self, id: RecordId) -> Option<usize> {
        let first = self.marks.partition_point(|mark| mark.step.end <= id);
        let mut step = self.marks[first..]
            .iter()
            .take_while(|mark| mark.step.start <= id);
        Some(first + step.position(|mark| mark.stands_for(id))?)
    }

    /// The messages of the drawn sends that have no end yet.
    pub(crate) fn unreceived_messages(&self) -> Vec<UnreceivedMessage<'a>> {
        let drawn = set_of(self.arrows.iter().map(|drawn| drawn.arrow.message));
        let mut unreceived = Vec::new();
        for send in self.marks.iter().flat_map(Mark::records) {
            for id in self.trace.record(send).sent_messages() {
                let message = self.trace.message(id);
                if !drawn.contains(&id)
                    && self.shows_message(id)
                    && self.index.ends_of(self.trace, id).next().is_none()
                    && let Some(sender) = self.lanes.of_node(message.from)
                    && let Some(receiver) = self.lanes.of_node(message.to)
                    && let Some(hint) = self.index.hints.message(id)
                {
                    let lanes = [sender, receiver];
                    unreceived.push(UnreceivedMessage {
                        id,
                        send,
                        lanes,
                        hint,
                    });
                }
            }
        }
        unreceived
    }

    /// Whether more than `limit` pairs of arrows cross, with time to scale.
    pub(crate) fn has_more_crossings_than(&self, limit: usize) -> bool {
        let mut crossings = 0;
        for (i, later) in self.arrows.iter().enumerate() {
            let [later_start_us, _] = self.times_of(later);
            for earlier in self.arrows[..i].iter().rev() {
                // The arrows are sorted by their ends, so no earlier one overlaps either.
                let [earlier_start_us, earlier_end_us] = self.times_of(earlier);
                if earlier_end_us <= later_start_us {
                    break;
                }

                // Two arrows cross if they swap sides while both are in transit.
                let gap_at = |us| self.lane_at(earlier, us) - self.lane_at(later, us);
                let overlap_start_us = earlier_start_us.max(later_start_us);
                if gap_at(overlap_start_us) * gap_at(earlier_end_us) < 0.0 {
                    crossings += 1;
                }
                if crossings > limit {
                    return true;
                }
            }
        }
        false
    }

    /// When an arrow starts and ends, in microseconds.
    fn times_of(&self, drawn: &Transmission) -> [u64; 2] {
        [drawn.start, drawn.arrow.end].map(|id| self.trace.record(id).at_us)
    }

    /// Where an arrow is at a given time: 1.5 is halfway between lanes 1 and 2.
    fn lane_at(&self, drawn: &Transmission, us: u64) -> f64 {
        let [from_us, to_us] = self.times_of(drawn);
        let [from, to] = drawn.lanes.map(|lane| lane as f64);
        from + (to - from) * (us - from_us) as f64 / (to_us - from_us) as f64
    }

    /// The time after which a timeline draws bookkeeping too: the start of its *tail*.
    fn tail_start_us(&self) -> Option<u64> {
        match self.selection.background {
            Background::DrawnAfter(us) => Some(us),
            Background::Read | Background::Skipped => None,
        }
    }

    /// Whether a message is one of the latest heartbeats of a timeline. A reply leaves the tail
    /// together with the message that it answers.
    pub(crate) fn is_in_tail(&self, id: MessageId) -> bool {
        let message = self.trace.message(id);
        self.tail_start_us().is_some_and(|start_us| {
            let question = trigger_of(self.trace, message.send)
                .map(|receive| self.trace.record(receive).message)
                .filter(|&question| self.index.hints.is_hidden(question))
                .map(|question| self.trace.message(question))
                .filter(|question| question.from == message.to);
            question.unwrap_or(message).sent_us > start_us
        })
    }
}

/// The messages that are drawn even if they are bookkeeping.
fn messages_to_pin(
    run: &Run,
    index: &DiagramIndex,
    selection: &Selection,
    pointer: &Pointer,
    lanes: &Lanes,
    pinned: &[RecordId],
) -> Vec<MessageId> {
    let trace = run.trace();
    let mut messages = selection.pinned_messages(trace, pointer, pinned);

    // A message that is delayed or starts a step is drawn even if it is bookkeeping, but it does
    // not open a group.
    let receives = pinned
        .iter()
        .map(|&id| trace.record(id))
        .filter(|record| record.kind == RecordKind::Receive);
    let delayed = index.delayed().iter().map(|&(id, _)| id);
    for id in delayed.chain(receives.map(|record| record.message)) {
        let message = trace.message(id);
        let joins_lanes = lanes.of_node(message.from) != lanes.of_node(message.to);
        if joins_lanes && !selection.hidden.contains(&run.message_kind(id)) {
            messages.push(id);
        }
    }

    messages
}

/// The hidden messages that lead to the `pinned` records, or to those that the view tells.
fn causes_of_pinned(
    trace: &Trace,
    index: &DiagramIndex,
    selection: &Selection,
    pinned: &[RecordId],
) -> BTreeSet<MessageId> {
    let mut causes = BTreeSet::new();
    // A plan has selected what is told, and what was pinned when it was made.
    let plan = selection.plan.as_deref();
    let told: &[RecordId] = if plan.is_some() { &[] } else { &selection.told };
    for &id in pinned.iter().chain(told).filter(|&&id| id < trace.len()) {
        let record = trace.record(id);
        let mut effect = id;
        if let (RecordKind::Drop, Some(message)) = (record.kind, record.message_id()) {
            causes.insert(message);
            effect = trace.message(message).send;
        } else if record.kind == RecordKind::Send
            && record.sent_messages().all(|id| index.hints.is_hidden(id))
            && selection.told.binary_search(&id).is_ok()
        {
            causes.extend(record.sent_messages());
        } else if record.kind == RecordKind::Receive && pinned.contains(&id) {
            // It is an arrow even if a bus's box would stand for it, and so needs its own cause.
            effect = trace.message(record.message).send;
        }
        index.hints.trace_back(trace, effect, &mut |receive| {
            let message = trace.record(receive).message;
            let is_missing = match plan {
                Some(plan) => plan.representative(receive).is_none() && !plan.shows(receive),
                None => index.hints.is_hidden(message) && !index.hidden_causes.contains(&message),
            };
            is_missing && causes.insert(message)
        });
    }
    causes
}

fn starts_step(kind: RecordKind) -> bool {
    use RecordKind::{Boot, Receive, Request, Timeout};
    matches!(kind, Boot | Request | Receive | Timeout) || changes_status(kind)
}

impl Drawing<'_> {
    fn select_marks(&mut self, marks_max: usize) {
        let Range { start: mut id, end } = self.records;
        while let Some(first) = self.next_step(id)
            && first < end
            && !self.is_dense
        {
            id = (first + 1..end)
                .find(|&next| !self.continues_step(first, next))
                .unwrap_or(end);
            self.select_step(first..id);
            self.is_dense = self.marks.len() > marks_max;
        }
    }

    /// Whether the record `id` belongs to the same step as the earlier record `first`.
    fn continues_step(&self, first: RecordId, id: RecordId) -> bool {
        // A request that has waited for its turn gets a mark of its own when it is served.
        if let Some(plan) = self.plan
            && plan.starts_section(id)
            && let Some(episode) = plan.story.log.owner(id)
            && plan.story.log.episode(episode).request.is_some()
        {
            return false;
        }

        let first = self.trace.record(first);
        let record = self.trace.record(id);
        let is_own_effect = record.node == first.node && !starts_step(record.kind);
        let is_outside_protocol = record.node_id().is_none() || record.kind == RecordKind::Link;
        first.node_id().is_some()
            && record.at_us == first.at_us
            && (is_own_effect || is_outside_protocol)
    }

    /// The start of the first step of a process from `from` on that may have a mark.
    fn next_step(&self, from: RecordId) -> Option<RecordId> {
        let Some(candidates) = self.candidates else {
            return Some(from);
        };
        let next_in = |ids: &[RecordId]| ids.get(ids.partition_point(|id| *id < from)).copied();
        let next = [candidates, &self.additions]
            .into_iter()
            .filter_map(next_in)
            .min()
            .filter(|id| *id < self.trace.len())?;

        // The candidate may be in the middle of its step, so go back to the step's start.
        (from..=next).rfind(|&id| id == from || !self.continues_step(id - 1, id))
    }

    /// Whether an overview leaves a record out.
    fn is_left_out(&self, id: RecordId) -> bool {
        self.plan
            .is_some_and(|plan| !plan.shows(id) && self.additions.binary_search(&id).is_err())
    }

    fn ends_minor_arrow(&self, id: RecordId) -> bool {
        self.plan.is_some_and(|plan| plan.ends_minor_arrow(id)) && !self.is_pinned(id)
    }

    /// What a record is about, or else what its step is about. This selects the track of a lane.
    fn subject(&self, id: RecordId, step: &Range<RecordId>) -> Option<SubjectId> {
        std::iter::once(id)
            .chain(step.clone())
            .find_map(|id| self.index.hints.tracks.subject_of(id))
    }

    /// The bar at a record, unless all who took part share one lane.
    fn bar(&self, id: RecordId) -> Option<MarkBar> {
        let bar = self.plan?.bars.get(&id)?;
        let track = |&(node, subject)| Some(self.lanes.track_of(self.lanes.open(node)?, subject));
        let mut lanes = Vec::from_iter(bar.members.iter().filter_map(track));
        sort_by_key(&mut lanes, |&lane| lane);
        lanes.dedup();
        let mut wordings = bar.wordings.clone();
        self.words.reword_wordings(&mut wordings);
        (lanes.len() > 1).then_some(MarkBar {
            name: self.selection.wording.of_message(wordings),
            lanes,
            initiator: track(&bar.members[0]),
            hue: bar.hue,
        })
    }

    pub(crate) fn is_pinned(&self, id: RecordId) -> bool {
        self.pinned.binary_search(&id).is_ok()
    }

    /// Adds the marks for one input of a process and its effects.
    fn select_step(&mut self, step: Range<RecordId>) {
        let first_mark = self.marks.len();
        let mut unmarked: Vec<RecordId> = Vec::new();
        for id in step.clone() {
            let record = self.trace.record(id);
            let Some(lane) = self.lanes.open(record.node) else {
                continue;
            };
            if !has_mark(record.kind) || self.index.excludes(id) {
                continue;
            }

            // An event with a name always gets an ordinary mark of its own to carry that name.
            let is_named = self.run.event_name(id).is_some()
                || self.selection.named.binary_search(&id).is_ok();
            if !is_named {
                if let Some(bar) = self.bar(id) {
                    self.marks.push(self.new_bar_mark(id, lane, &step, bar));
                    continue;
                }
                if !self.shows_record(id, record) {
                    unmarked.push(id);
                    continue;
                }
            }

            // A send can share the mark of the receive or send before it, so that a request and
            // its answer meet in one point.
            let may_share =
                self.selection.shares_marks() && !is_named && record.kind == RecordKind::Send;
            let track = self.lanes.track_of(lane, self.subject(id, &step));
            let step_marks = &mut self.marks[first_mark..];
            if may_share
                && let Some(host) = step_marks.iter_mut().rfind(|mark| mark.chip.is_none())
                && host.bar.is_none()
                && host.lane == track
                && matches!(host.kind, RecordKind::Receive | RecordKind::Send)
            {
                host.shared.push(id);
                continue;
            }

            let mut mark = self.new_mark(id, lane, &step);
            mark.is_attached = mark.chip.is_some() && self.marks.len() > first_mark;
            self.marks.push(mark);
        }

        if self.selection.folded {
            self.place_unmarked(&step, first_mark, &unmarked);
        }
    }

    fn hints(&self, id: RecordId) -> Option<&RecordHints> {
        self.index.hints.record(id)
    }

    /// Whether a record decides an election within a group, whose row would otherwise be empty.
    fn decides_hidden_election(&self, id: RecordId) -> bool {
        let Some(hindsight) = &self.selection.hindsight else {
            return false;
        };
        let log = &hindsight.story.log;
        let episode = log.owner(id).map(|episode| log.episode(episode));
        self.lanes.is_grouped(self.trace.record(id).node)
            && !self.selection.excerpt.is_authored(self.run)
            && !self.is_left_out(id)
            && self.hints(id).is_some_and(|hints| hints.callout.is_some())
            && episode.is_some_and(|episode| {
                episode.round.is_some() && episode.request.is_none() && episode.deciding == id
            })
    }

    /// Whether a record that has no mark still needs to be seen.
    fn matters(&self, id: RecordId) -> bool {
        let record = self.trace.record(id);
        if self.decides_hidden_election(id) || self.retry_counts.contains_key(&id) {
            return true;
        }
        if let Some(plan) = self.plan
            && !self.is_pinned(id)
        {
            if !plan.shows(id) {
                return false;
            }
            // A group's lane stands for several processes, so it shows only featured records, and
            // never their timeouts.
            let is_in_group = self.lanes.is_grouped(record.node);
            if is_in_group && (!plan.is_featured(id) || record.kind == RecordKind::Timeout) {
                return false;
            }
            // A band shows a change of state better than a mark.
            if plan.is_featured(id)
                && record.message_id().is_none()
                && record.kind != RecordKind::State
            {
                return true;
            }
        }

        let has_text = self
            .hints(id)
            .is_some_and(|hints| hints.callout.is_some() || hints.note.is_some());
        // A request that is answered at once would otherwise leave no trace.
        let is_answered_at_once = record.kind == RecordKind::Reply
            && self.trace.record(record.cause.min(id)).at_us == record.at_us;
        let is_request = record.kind == RecordKind::Request
            && (!self.index.hints.is_from_lab() || self.hints(id).is_some());
        self.is_pinned(id)
            || has_text
            || is_request
            || is_answered_at_once
            || self.default_note(id).is_some()
    }

    /// Lets the records without a mark share one of their step's marks, and adds a mark if they
    /// need one. The step's marks start at the position `first_mark`.
    fn place_unmarked(&mut self, step: &Range<RecordId>, first_mark: usize, unmarked: &[RecordId]) {
        let Some(&first) = unmarked.first() else {
            return;
        };
        let input = self.trace.record(first);
        let Some(lane) = self.lanes.open(input.node) else {
            return;
        };
        let has_marks = self.marks.len() > first_mark;
        let is_timeout = input.kind == RecordKind::Timeout;

        // A step without marks gets one if any of its records matters. A timeout is the cause of
        // the other records, so it takes precedence.
        let matters = |&id: &RecordId| self.matters(id) && !self.asks_for_hidden_message(id, step);
        let first_that_matters = unmarked.iter().copied().find(matters);
        let extra_mark = if is_timeout && self.timeout_shows_clock(first, has_marks) {
            Some(first)
        } else if has_marks {
            None
        } else if is_timeout
            && (first_that_matters.is_some() || self.timeout_starts_band(first, lane, step))
        {
            Some(first)
        } else {
            first_that_matters
        };
        if let Some(id) = extra_mark {
            let mut mark = self.new_mark(id, lane, step);
            if let Some((_, count)) = self.retry_counts.range(step.clone()).next() {
                mark.chip = Some(count.clone());
                mark.hue = Hue::Grey;
                // The chip explains itself, and this kind has no entry in the legend.
                mark.kind = RecordKind::Link;
            }
            self.marks.insert(first_mark, mark);
        }
        if self.marks.len() == first_mark {
            return;
        }

        for &id in unmarked.iter().filter(|&&id| Some(id) != extra_mark) {
            let has_note = self.hints(id).is_some_and(|hints| hints.note.is_some());
            if has_note && self.is_further_reply(first_mark, id) {
                let mark = self.new_mark(id, lane, step);
                let position = self.marks.partition_point(|other| other.id < id);
                self.marks.insert(position.max(first_mark), mark);
            } else {
                self.merge_into_mark(id, first_mark);
            }
        }
    }

    /// With clocks, a timeout that is drawn at all needs its own mark, because it has its own
    /// clock.
    fn timeout_shows_clock(&self, id: RecordId, step_has_marks: bool) -> bool {
        if self.is_left_out(id) || self.selection.labels == ClockLabels::None {
            return false;
        }
        self.is_pinned(id) || (step_has_marks && !self.index.is_routine(id))
    }

    /// Whether a timeout's step starts a band on its lane. Routine timeouts and bookkeeping do not
    /// count.
    fn timeout_starts_band(&self, id: RecordId, lane: usize, step: &Range<RecordId>) -> bool {
        if self.index.is_routine(id) || self.index.hints.bookkeeping(id).is_some() {
            return false;
        }
        let starts = self.bands_among(lane, step);
        starts
            .last()
            .is_some_and(|start| start.record >= step.start && start.band.is_some())
    }

    /// Gives a record and its texts to the last mark before it in its step, or else to the step's
    /// first mark, which must exist.
    fn merge_into_mark(&mut self, id: RecordId, first_mark: usize) {
        let kind = self.trace.record(id).kind;
        let hints = self.hints(id).cloned().unwrap_or_default();
        let note = self.value_at(id).or(hints.note).or(self.default_note(id));

        let step_marks = &mut self.marks[first_mark..];
        let position = step_marks
            .iter()
            .rposition(|mark| mark.id < id && !mark.is_attached)
            .unwrap_or(0);
        let host = &mut step_marks[position];

        // The mark cannot stand for a message without an arrow, nor for an event with another
        // clock. Such a record contributes only its texts.
        let is_hidden_message = matches!(kind, RecordKind::Send | RecordKind::Receive);
        let has_own_clock = kind.ticks() && self.selection.labels != ClockLabels::None;
        if !is_hidden_message && !has_own_clock {
            host.shared.push(id);
        }

        host.note = note.or(host.note.take());
        // Of several entries that are committed at once, the last says the most.
        host.callout = hints.callout.or(host.callout.take());
        host.column = host.column.take().or(hints.column);
    }

    /// Whether a record answers a request, and the marks from `first_mark` on already stand for
    /// another answer. Its note would then seem to be about that one.
    fn is_further_reply(&self, first_mark: usize, id: RecordId) -> bool {
        let is_reply = |id: RecordId| self.trace.record(id).kind == RecordKind::Reply;
        let mut marks = self.marks[first_mark..].iter();
        is_reply(id) && marks.any(|mark| mark.records().any(is_reply))
    }

    fn short_label(&self, id: RecordId) -> String {
        shorten(&self.run.screen_label(id), NOTE_CHARS_MAX)
    }

    /// The text beside a mark in a lab whose messages do not show what was requested or answered.
    fn default_note(&self, id: RecordId) -> Option<String> {
        let style = self.run.scenario().lab.spec().diagram;
        let record = self.trace.record(id);
        let labels_requests =
            style.label_marks || (style.label_requests && !self.index.hints.is_from_lab());
        let labels_effect = || style.label_marks && self.index.hints.bookkeeping(id).is_none();
        match record.kind {
            RecordKind::Request
                if labels_requests && self.index.hints.bookkeeping(id).is_none() =>
            {
                Some(self.short_label(id))
            }
            RecordKind::Local if labels_effect() => Some(self.short_label(id)),
            RecordKind::Reply if labels_effect() => Some(format!("→ {}", self.short_label(id))),
            RecordKind::Crash if style.label_marks && record.cause_id().is_some() => {
                let label = self.run.screen_label(id);
                label.split(':').next().map(String::from)
            }
            _ => None,
        }
    }

    /// The text beside a record's own mark, if the lab's hints give none.
    fn fallback_note(&self, id: RecordId, lane: usize) -> Option<String> {
        let is_summary = self.selection.folded;
        match self.trace.record(id).kind {
            // A group's lane does not show which member is affected.
            kind if changes_status(kind) && self.lanes.all[lane].is_group => {
                Some(crate::index::tooltips::describe_event(self.run, id))
            }
            RecordKind::Local | RecordKind::State
                if is_summary && !self.index.hints.is_from_lab() =>
            {
                Some(self.short_label(id))
            }
            RecordKind::Reply if is_summary && self.default_note(id).is_none() => {
                Some(self.short_label(id))
            }
            _ => self.default_note(id),
        }
    }

    /// Whether a short chip stands for only one thing in the whole run. A growing run cannot know, and
    /// has no room for a chip that grows later.
    fn is_unambiguous(&self, short_chip: &str) -> bool {
        let ambiguous = match &self.selection.hindsight {
            Some(hindsight) => &hindsight.ambiguous_chips,
            None if self.selection.background != Background::Read => return false,
            None => &self.index.hints.summary.ambiguous_chips,
        };
        !ambiguous.contains(short_chip)
    }

    fn new_mark(&self, id: RecordId, lane: usize, step: &Range<RecordId>) -> Mark {
        let record = self.trace.record(id);
        let hints = self.hints(id).cloned().unwrap_or_default();
        let is_summary = self.selection.folded;

        let message = match record.kind {
            RecordKind::Receive => {
                Some(record.message).filter(|&id| !is_summary || self.shows_message(id))
            }
            _ => record
                .sent_messages()
                .find(|&message| self.shows_message(message)),
        };
        let message_hint = message.and_then(|message| self.index.hints.message(message));
        let is_chip =
            record.kind == RecordKind::Deliver && self.index.hints.bookkeeping(id).is_none();
        let mut chip = if is_chip { hints.chip } else { None };
        if let Some((text, _)) = &mut chip
            && let Some(short) = hints.short_chip
            && self.is_unambiguous(&short)
        {
            *text = short;
        }

        // In a summary, whatever is neither a message nor a fault is a local event.
        let is_minor = match record.kind {
            RecordKind::Request
            | RecordKind::Reply
            | RecordKind::State
            | RecordKind::Persist
            | RecordKind::Boot => true,
            RecordKind::Deliver => !is_chip,
            RecordKind::Send | RecordKind::Receive => message_hint.is_none(),
            _ => false,
        };
        let kind = if (is_minor && is_summary && !self.is_shown_event(id))
            || self.run.is_plain_timer(record)
        {
            RecordKind::Local
        } else {
            record.kind
        };

        let hue = match (&chip, message_hint) {
            (Some((_, hue)), _) => *hue,
            (None, Some(hint)) => hint.hue,
            (None, None) if is_minor && !is_summary => Hue::Grey,
            (None, None) => Hue::Black,
        };
        let is_faint = self.ends_minor_arrow(id)
            || message_hint.is_some_and(|hint| hint.stroke == Stroke::Faint);

        Mark {
            id,
            kind,
            lane: self.lanes.track_of(lane, self.subject(id, step)),
            step: step.clone(),
            shared: Vec::new(),
            hue,
            is_faint,
            chip: chip.map(|(text, _)| text),
            is_attached: false,
            clock: None,
            note: (self.value_at(id).or(hints.note)).or(self.fallback_note(id, lane)),
            callout: hints.callout,
            column: hints.column,
            bar: None,
        }
    }

    fn new_bar_mark(
        &self,
        id: RecordId,
        lane: usize,
        step: &Range<RecordId>,
        bar: MarkBar,
    ) -> Mark {
        let mut mark = self.new_mark(id, lane, step);
        if mark.chip.is_none() {
            mark.kind = RecordKind::Send;
            mark.hue = bar.hue;
        }
        mark.is_faint = false;
        mark.bar = Some(bar);
        mark
    }

    pub(crate) fn time_of(&self, id: RecordId) -> Option<u64> {
        (id < self.trace.len()).then(|| self.trace.record(id).at_us)
    }

    /// The time of the last record before the range.
    pub(crate) fn time_before(&self) -> Option<u64> {
        self.time_of(self.records.start.checked_sub(1)?)
    }
}
