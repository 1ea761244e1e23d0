//! How each message, band and mark of a run is drawn: the lab's hints, and defaults for whatever it
//! leaves unsaid.

use super::tracks::TrackTable;
use crate::lanes::Lane;
use crate::tooltips::band_label;
use lightcone_base::format::{capitalised, shorten};
use lightcone_engine::{HintSource, HintedRecord, Run};
use lightcone_protocol::TrackOwner;
use lightcone_trace::frame::{Band, Status};
use lightcone_trace::hints::{
    BandHint, BandShape, CutHint, Hint, Hue, MessageHint, RunHints, Stroke,
};
use lightcone_trace::{MessageId, NONE, NodeId, Record, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;

/// The kind of all messages in a lab that does not tell them apart.
const UNNAMED_KIND: &str = "message";
const CHIP_CHARS_MAX: usize = 14;
/// The hue for each tone of a [`Band`].
const TONE_HUES: [Hue; 7] = [
    Hue::Blue,
    Hue::Amber,
    Hue::Green,
    Hue::Magenta,
    Hue::Purple,
    Hue::Teal,
    Hue::Grey,
];

/// What a lab has said about one record.
#[derive(Clone, Debug, Default)]
pub(crate) struct RecordHints {
    pub(crate) chip: Option<(String, Hue)>,
    pub(crate) note: Option<String>,
    pub(crate) callout: Option<String>,
    pub(crate) name: Option<String>,
    pub(crate) column: Option<String>,
}

/// The band of a lane from a record on.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct BandStart {
    pub(crate) record: RecordId,
    pub(crate) band: Option<Arc<BandHint>>,
}

#[derive(Clone, Debug)]
struct ProcessHints {
    /// The band that the lab's `BAND` gives, and the one to draw while the process runs.
    state: Option<Band>,
    running_band: Option<BandHint>,
    status: Status,
    role: &'static str,
    /// The message that started the process's current step, or [`NONE`].
    input: MessageId,
    /// The process's last bookkeeping multicast on a timer, unless it has sent something else
    /// since.
    last_heartbeat: Range<MessageId>,
    /// The first bookkeeping message to it that was lost since its last input, or [`NONE`].
    first_loss: MessageId,
}

/// The hints of a run, extended record by record.
#[derive(Clone, Debug, Default)]
pub(crate) struct HintTable {
    source: Option<HintSource>,
    pub(crate) run: RunHints,
    /// Whether the groups share their lanes only in an overview.
    pub(crate) groups_need_overview: bool,
    pub(crate) tracks: TrackTable,
    /// The events that the user has named.
    pub(crate) named: Vec<RecordId>,
    /// The messages that the latest record has shown to be more than bookkeeping.
    pub(super) revealed: Vec<MessageId>,
    processes: Vec<ProcessHints>,
    messages: Vec<Rc<MessageHint>>,
    /// Each distinct hint once, since a long run has a million messages but few kinds.
    distinct_messages: BTreeSet<Rc<MessageHint>>,
    /// The bands of each process, then of each group.
    bands: Vec<Vec<BandStart>>,
    records: BTreeMap<RecordId, RecordHints>,
    bookkeeping: Vec<Option<&'static str>>,
    kinds: Vec<&'static str>,
    items: BTreeMap<(NodeId, u64), Hue>,
    chip_hues: BTreeMap<String, Hue>,
}

impl HintTable {
    /// Adds the next record. `band_change` has the process's new band, if the record changes it.
    pub(super) fn add_record(
        &mut self,
        run: &Run,
        id: RecordId,
        band_change: Option<&Option<Band>>,
        is_routine: &dyn Fn(MessageId) -> bool,
    ) {
        if self.processes.is_empty() {
            self.start(run);
        }
        let record = run.trace().record(id);
        self.bookkeeping.push(None);

        // Collect the default hints, and then the lab's.
        let mut hints = Vec::new();
        let mut track_hints = Vec::new();
        if let Some(&band) = band_change {
            self.processes[usize::from(record.node)].state = band;
            hints.push(Hint::Band(
                record.node,
                band.map(|band| default_band(run, band)),
            ));
        }
        self.add_defaults(run, id, is_routine, &mut hints);
        if let Some(source) = &mut self.source
            && let Some(node) = record.node_id()
        {
            let band = self.processes[usize::from(node)].state;
            let hinted = HintedRecord {
                id,
                band,
                changes_band: band_change.is_some(),
            };
            run.collect_hints(source, hinted, &mut hints);
            run.collect_track_hints(source, hinted, &mut track_hints);
        }

        // Once the user has named any event, the lab's names give way.
        if run.has_event_names() {
            hints.retain(|hint| !matches!(hint, Hint::Name(_)));
        }
        if let Some(name) = run.event_name(id) {
            hints.push(Hint::Name(name.into()));
            self.named.push(id);
        }

        // A hint may set the band of another process. The record's own band is updated below.
        for hint in hints {
            let other_process = match hint {
                Hint::Band(node, _) if node != record.node => Some(node),
                _ => None,
            };
            self.apply(id, hint);
            if let Some(node) = other_process {
                self.update_band(id, node, &|_| false);
            }
        }
        if run.is_chosen_by_hand(record) {
            self.reveal(record.message);
        }
        if record.kind == RecordKind::Deliver && self.bookkeeping(id).is_none() {
            self.add_default_chip(run, id);
        }

        if let Some(node) = record.node_id() {
            self.track_process(run, record, is_routine);
            self.update_band(id, node, is_routine);
            if super::changes_status(record.kind) {
                self.tracks.set_status(
                    id,
                    TrackOwner::Process(node),
                    self.processes[usize::from(node)].status,
                );
            }
            for hint in track_hints {
                self.tracks.apply(id, hint);
            }
        } else if record.kind == RecordKind::Drop
            && let Some(message) = record.message_id()
            && is_routine(message)
        {
            // Remember the loss, since it may explain a later timeout of the receiver.
            let receiver = &mut self.processes[usize::from(run.trace().message(message).to)];
            receiver.first_loss = receiver.first_loss.min(message);
        }
    }

    fn start(&mut self, run: &Run) {
        if let Some((hints, source)) = run.start_hints() {
            self.run = hints;
            self.source = Some(source);
        }
        if let Some(group) = run.overview_group()
            && self.run.groups.is_empty()
        {
            self.run.groups = vec![group];
            self.groups_need_overview = true;
        }
        let process = ProcessHints {
            state: None,
            running_band: None,
            status: Status::Up,
            role: "",
            input: NONE,
            last_heartbeat: 0..0,
            first_loss: NONE,
        };
        self.processes = vec![process; run.names().len()];
        self.bands = vec![Vec::new(); run.names().len() + self.run.groups.len()];
    }

    fn add_defaults(
        &mut self,
        run: &Run,
        id: RecordId,
        is_routine: &dyn Fn(MessageId) -> bool,
        hints: &mut Vec<Hint>,
    ) {
        let record = run.trace().record(id);
        // A lab with hints has its own names and colours for items.
        let next_hue = Hue::of_item(self.items.len());
        let item = self
            .source
            .is_none()
            .then(|| run.application_message(id))
            .flatten();
        let item_hue = item.map(|item| *self.items.entry(item).or_insert(next_hue));
        if let (RecordKind::Deliver, Some(hue), Some((origin, number))) =
            (record.kind, item_hue, item)
        {
            hints.push(Hint::Chip(
                format!("{}#{number}", run.display_names()[usize::from(origin)]),
                hue,
            ));
        }
        for message in sent_messages(record) {
            let kind = run.message_kind(message);
            let hint = if is_routine(message) {
                MessageHint::new(Hue::Grey)
                    .faint()
                    .hidden_as("routine messages")
            } else {
                MessageHint::new(item_hue.unwrap_or_else(|| self.kind_hue(kind)))
            };
            let hint = self.intern(hint);
            self.messages.push(hint);
        }
    }

    /// Deliveries with the same label are taken to deliver the same thing.
    fn add_default_chip(&mut self, run: &Run, id: RecordId) {
        self.records
            .entry(id)
            .or_default()
            .chip
            .get_or_insert_with(|| {
                let text = shorten(&run.screen_label(id), CHIP_CHARS_MAX);
                let next_hue = Hue::of_item(self.chip_hues.len());
                (
                    text.clone(),
                    *self.chip_hues.entry(text).or_insert(next_hue),
                )
            });
    }

    fn kind_hue(&mut self, kind: &'static str) -> Hue {
        if kind == UNNAMED_KIND {
            return Hue::Black;
        }
        let known = self.kinds.iter().position(|known| *known == kind);
        Hue::of_kind(known.unwrap_or_else(|| {
            self.kinds.push(kind);
            self.kinds.len() - 1
        }))
    }

    fn intern(&mut self, hint: MessageHint) -> Rc<MessageHint> {
        self.distinct_messages
            .get(&hint)
            .cloned()
            .unwrap_or_else(|| {
                let hint = Rc::new(hint);
                self.distinct_messages.insert(Rc::clone(&hint));
                hint
            })
    }

    fn change_message(&mut self, message: MessageId, change: &dyn Fn(&mut MessageHint)) {
        if let Some(hint) = self.message(message) {
            let mut hint = MessageHint::clone(hint);
            let was_hidden = hint.bookkeeping.is_some();
            change(&mut hint);
            if was_hidden && hint.bookkeeping.is_none() {
                self.revealed.push(message);
            }
            self.messages[message as usize] = self.intern(hint);
        }
    }

    fn reveal(&mut self, message: MessageId) {
        self.change_message(message, &|hint| hint.bookkeeping = None);
    }

    fn apply(&mut self, id: RecordId, hint: Hint) {
        match hint {
            Hint::Message(message, hint) => self.messages[message as usize] = self.intern(hint),
            Hint::Fade(message) => {
                self.change_message(message, &|hint| hint.stroke = Stroke::Faint)
            }
            Hint::Reveal(message) => self.reveal(message),
            Hint::Band(node, band) => self.processes[usize::from(node)].running_band = band,
            Hint::GroupBand(group, band) => drop(push_band(
                &mut self.bands[self.processes.len() + group],
                id,
                band,
            )),
            Hint::Footnote(node, text) => {
                if let Some(BandStart {
                    band: Some(band), ..
                }) = self.bands[usize::from(node)].last_mut()
                {
                    Arc::make_mut(band).footnote = Some(text.clone());
                }
                if let Some(band) = &mut self.processes[usize::from(node)].running_band {
                    band.footnote = Some(text);
                }
            }
            Hint::Chip(text, hue) => self.records.entry(id).or_default().chip = Some((text, hue)),
            Hint::Note(text) => self.records.entry(id).or_default().note = Some(text),
            Hint::Callout(text) => self.records.entry(id).or_default().callout = Some(text),
            Hint::Name(text) => self.records.entry(id).or_default().name = Some(text),
            Hint::Column(text) => self.records.entry(id).or_default().column = Some(text),
            Hint::Bookkeeping(record, plural) => self.bookkeeping[record as usize] = Some(plural),
            Hint::Role(node, role) => self.processes[usize::from(node)].role = role,
            Hint::Order(order) => self.run.order = order,
        }
    }

    /// Follows a process's status, and reveals the routine messages that explain a timeout.
    fn track_process(
        &mut self,
        run: &Run,
        record: &Record,
        is_routine: &dyn Fn(MessageId) -> bool,
    ) {
        let node = usize::from(record.node);
        let process = &mut self.processes[node];
        match record.kind {
            RecordKind::Receive => {
                process.input = record.message;
                process.first_loss = NONE;
            }
            RecordKind::Timeout | RecordKind::Request => process.input = NONE,
            // A broadcast that answers no message may be a heartbeat.
            RecordKind::Send if process.input == NONE && record.count > 1 => {
                let is_heartbeat = is_routine(record.message)
                    || self.messages[record.message as usize].bookkeeping.is_some();
                process.last_heartbeat = if is_heartbeat {
                    sent_messages(record)
                } else {
                    0..0
                };
            }
            RecordKind::Crash => {
                process.status = Status::Crashed;
                process.input = NONE;
                process.first_loss = NONE;
            }
            RecordKind::Pause => process.status = Status::Paused,
            RecordKind::Restart | RecordKind::Resume => process.status = Status::Up,
            _ => {}
        }

        // A crashed process's last heartbeat explains the timeouts that follow, and so does the
        // first routine message that a process has missed.
        let routine_timers = || run.scenario().lab.spec().diagram.routine_timers;
        if record.kind == RecordKind::Crash {
            for message in std::mem::replace(&mut process.last_heartbeat, 0..0) {
                self.change_message(message, &|hint| reveal_as_last(run, message, hint));
            }
        } else if record.kind == RecordKind::Timeout
            && let Some(timer) = run.timer_of(record)
            && !routine_timers().contains(&timer)
        {
            let missed = std::mem::replace(&mut process.first_loss, NONE);
            self.reveal(missed);
        }
    }

    fn update_band(&mut self, id: RecordId, node: NodeId, is_routine: &dyn Fn(MessageId) -> bool) {
        let lane = usize::from(node);
        let ProcessHints {
            running_band,
            status,
            input,
            ..
        } = &self.processes[lane];
        let current = self.bands[lane]
            .last()
            .and_then(|start| start.band.as_deref());
        if *status == Status::Up && current == running_band.as_ref() {
            return;
        }
        let band = band_with_status(running_band.as_ref(), *status);
        let input = *input;
        // A change of state needs its cause, even if that is only a heartbeat.
        if push_band(&mut self.bands[lane], id, band)
            && input != NONE
            && is_routine(input)
            && self.has_new_hue(lane)
        {
            self.reveal(input);
        }
    }

    fn has_new_hue(&self, lane: usize) -> bool {
        let hue = |start: &BandStart| start.band.as_ref().map(|band| band.hue);
        matches!(&self.bands[lane][..], [.., before, after] if before.band.is_some() && hue(before) != hue(after))
    }

    pub(crate) fn message(&self, id: MessageId) -> Option<&Rc<MessageHint>> {
        self.messages.get(id as usize)
    }

    pub(crate) fn record(&self, id: RecordId) -> Option<&RecordHints> {
        self.records.get(&id)
    }

    pub(crate) fn bookkeeping(&self, id: RecordId) -> Option<&'static str> {
        self.bookkeeping.get(id as usize).copied().flatten()
    }

    pub(crate) fn role(&self, node: NodeId) -> &'static str {
        self.processes
            .get(usize::from(node))
            .map_or("", |process| process.role)
    }

    pub(crate) fn cuts(&self) -> &[CutHint] {
        self.source.as_ref().map_or(&[], HintSource::cuts)
    }

    /// Whether the lab gives hints of its own.
    pub(crate) fn is_from_lab(&self) -> bool {
        self.source.is_some()
    }

    /// The bands of a process, or of group `n` at `processes + n`, that start in `records`, after
    /// the one before them.
    pub(crate) fn bands(&self, lane: usize, records: &Range<RecordId>) -> &[BandStart] {
        self.bands
            .get(lane)
            .map_or(&[], |all| starts_among(all, records))
    }

    /// Like [`HintTable::bands`], for a lane that may be a track.
    pub(crate) fn lane_bands<'a>(
        &'a self,
        lane: &'a Lane,
        records: &Range<RecordId>,
    ) -> &'a [BandStart] {
        match &lane.track {
            Some(row) => starts_among(self.tracks.band_starts(row), records),
            None => self.bands(lane.band_slot, records),
        }
    }
}

/// Makes a hidden heartbeat visible, with a label such as "Last heartbeat".
fn reveal_as_last(run: &Run, message: MessageId, hint: &mut MessageHint) {
    if hint.bookkeeping.is_none() {
        return;
    }
    hint.bookkeeping = None;

    let label = hint.wordings.iter().flatten().next().cloned();
    let label = label.unwrap_or_else(|| run.display_message_label(message));
    // A name such as AppendEntries keeps its capitals.
    let is_plain_word = label.chars().skip(1).all(char::is_lowercase);
    let noun = if is_plain_word {
        label.to_lowercase()
    } else {
        label.clone()
    };
    hint.wordings = Some(vec![format!("Last {noun}"), label]);
}

fn starts_among<'a>(all: &'a [BandStart], records: &Range<RecordId>) -> &'a [BandStart] {
    let from = all
        .partition_point(|start| start.record < records.start)
        .saturating_sub(1);
    &all[from..all
        .partition_point(|start| start.record < records.end)
        .max(from)]
}

/// Returns whether the band is new.
pub(super) fn push_band(
    starts: &mut Vec<BandStart>,
    record: RecordId,
    band: Option<BandHint>,
) -> bool {
    let is_new = starts.last().and_then(|start| start.band.as_deref()) != band.as_ref();
    if is_new {
        starts.push(BandStart {
            record,
            band: band.map(Arc::new),
        });
    }
    is_new
}

pub(super) fn band_with_status(running: Option<&BandHint>, status: Status) -> Option<BandHint> {
    match status {
        Status::Up => running.cloned(),
        Status::Crashed => Some(BandHint {
            shape: BandShape::Dashed,
            ..BandHint::new(Hue::Red, &["Crashed"])
        }),
        Status::Paused => Some(paused_band(running)),
    }
}

/// The messages of a send. Those of a multicast have consecutive ids.
pub(crate) fn sent_messages(record: &Record) -> Range<MessageId> {
    if record.kind == RecordKind::Send {
        record.message..record.message + u32::from(record.count)
    } else {
        0..0
    }
}

fn default_band(run: &Run, band: Band) -> BandHint {
    let long = capitalised(&band_label(run, band));
    let short = capitalised(band.word);
    let hue = TONE_HUES[usize::from(band.tone) % TONE_HUES.len()];
    if long == short {
        BandHint::new(hue, &[&long])
    } else {
        BandHint::new(hue, &[&long, &short])
    }
}

/// A paused process keeps its state, and that is often the point: it still holds the lock.
fn paused_band(running: Option<&BandHint>) -> BandHint {
    let state = running.filter(|band| band.hue != Hue::Grey);
    let long = state
        .and_then(|band| band.wordings.get(band.wordings.len() / 2))
        .map(|word| format!("{word}, paused"));
    BandHint {
        wordings: long.into_iter().chain(["Paused".into()]).collect(),
        // Red dashes would look like a crash.
        hue: state.map_or(Hue::Grey, |band| {
            if band.hue == Hue::Red {
                Hue::Magenta
            } else {
                band.hue
            }
        }),
        shape: BandShape::Dashed,
        footnote: None,
    }
}
