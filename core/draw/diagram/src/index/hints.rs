//! How each message, band and mark of a run is drawn: the lab's hints, and defaults for whatever it
//! leaves unsaid.
//!
//! - A *routine* message is a heartbeat or the like, as [`super::routine`] classifies it. By
//!   default, it is both bookkeeping and faint.
//! - *Bookkeeping* is what a summary hides. A lab can mark any message as bookkeeping, and also
//!   deliveries, local events and timeouts.
//! - To *reveal* a message is to make it no longer bookkeeping, because a later record shows that
//!   it matters. It remains routine if it was.
//! - A *faint* arrow is thin and pale. That is independent of whether a summary hides it.

mod summary;

use crate::index::TrackRow;
use crate::index::tooltips::band_label;
use crate::index::tracks::TrackTable;
use lightcone_base::format::{capitalised, shorten};
use lightcone_base::sort::set_of;
use lightcone_engine::{HintSource, HintedRecord, Run};
use lightcone_protocol::{TrackHint, TrackOwner};
use lightcone_spec::Meaning;
use lightcone_trace::frame::{Band, Status};
use lightcone_trace::hints::{
    BandHint, BandShape, CutHint, Hint, Hue, MessageHint, RunHints, Stroke,
};
use lightcone_trace::{MessageId, NodeId, Record, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;
use summary::SummaryTable;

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

/// The texts of one record. Each field is set by the [`Hint`] of the same name.
#[derive(Clone, Debug, Default)]
pub(crate) struct RecordHints {
    pub(crate) chip: Option<(String, Hue)>,
    pub(crate) short_chip: Option<String>,
    pub(crate) note: Option<String>,
    pub(crate) callout: Option<String>,
    pub(crate) name: Option<String>,
    pub(crate) column: Option<String>,
}

/// The band of a lane from a record on. If `band` is `None`, the lane has no band from there.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct BandStart {
    pub(crate) record: RecordId,
    pub(crate) band: Option<Arc<BandHint>>,
}

/// What is known about a process after the latest record.
#[derive(Clone, Debug)]
struct ProcessHints {
    /// The band that the lab's `BAND` gives.
    state_band: Option<Band>,
    /// The band to draw while the process is neither crashed nor paused.
    running_band: Option<BandHint>,
    status: Status,
    /// The word under the lane's name. Empty if there is none.
    role: &'static str,
    /// The message that started the process's current step, if a message did.
    input: Option<MessageId>,
    /// The receives that may have begun a disk write which has not ended yet, oldest first.
    recent_receives: VecDeque<RecordId>,
    /// The messages of the process's last multicast that answered no message. Empty unless that
    /// multicast was routine or bookkeeping.
    last_heartbeat: Range<MessageId>,
    /// The earliest routine message to the process that was lost since its last receive, crash or
    /// non-routine timeout.
    first_loss: Option<MessageId>,
}

/// The hints of a run, extended record by record.
#[derive(Clone, Debug, Default)]
pub(crate) struct HintTable {
    /// Produces the lab's hints. `None` if the lab gives none.
    source: Option<HintSource>,
    pub(crate) run: RunHints,
    /// Whether the groups' members are what the lab is about, so that they usually have own lanes.
    pub(crate) groups_are_subject: bool,
    pub(crate) tracks: TrackTable,
    pub(crate) summary: SummaryTable,
    /// The events that the user has named.
    pub(crate) named: Vec<RecordId>,
    /// The messages that the latest record has shown to be more than bookkeeping.
    pub(super) revealed: Vec<MessageId>,
    /// For each timer that is neither routine nor a timeout, the latest receive at its process that
    /// is not routine either, and came early enough to have begun a disk write.
    pub(crate) receives_before_timers: BTreeMap<RecordId, RecordId>,
    /// The duration of a disk write.
    disk_us: u64,
    processes: Vec<ProcessHints>,
    /// The current hint of each message, by message id.
    messages: Vec<Rc<MessageHint>>,
    /// The kinds under which the revealed messages were hidden.
    former_kinds: BTreeMap<MessageId, &'static str>,
    /// Each distinct hint once, since a long run has a million messages but few kinds.
    distinct_messages: BTreeSet<Rc<MessageHint>>,
    /// The bands of each process, then of each group.
    bands: Vec<Vec<BandStart>>,
    /// Only the records that have a text.
    records: BTreeMap<RecordId, RecordHints>,
    /// By record id: if the lab has marked the record as bookkeeping, the plural by which a summary
    /// calls such records. A message has this in its [`MessageHint`] instead.
    bookkeeping: Vec<Option<&'static str>>,
    /// Message kinds in order of first appearance. A kind's position gives its default hue.
    message_kinds: Vec<&'static str>,
    /// The default hue of each *item*: a message of the application, by origin and sequence number.
    item_hues: BTreeMap<(NodeId, u64), Hue>,
    /// The hue of each default chip, by its text.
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

        let (hints, track_hints) = self.collect_hints(run, id, band_change, is_routine);
        for hint in hints {
            // A hint may set the band of another process. The record's own band is updated below.
            let other_process = match hint {
                Hint::Band(node, _) if node != record.node => Some(node),
                _ => None,
            };
            self.apply(id, hint);
            if let Some(node) = other_process {
                self.update_band(id, node);
            }
        }

        let summary_hints = match &self.source {
            Some(source) if record.node_id().is_some() => source.summary_hints().to_vec(),
            _ => Vec::new(),
        };
        self.add_summary_hints(run, id, summary_hints);

        // If the user has delivered or dropped a held message, show it even if it is bookkeeping.
        if run.is_chosen_by_hand(record)
            && let Some(message) = record.message_id()
        {
            self.reveal(message);
        }
        if record.kind == RecordKind::Deliver && self.bookkeeping(id).is_none() {
            self.add_default_chip(run, id);
        }

        // The rest concerns the record's process, and a record of the network has none.
        let Some(node) = record.node_id() else {
            self.remember_routine_loss(run, record, is_routine);
            return;
        };
        self.update_process(record, is_routine);
        self.note_receive_before_timer(run, id, is_routine);
        self.reveal_causes_of_timeouts(run, record);
        self.update_band(id, node);

        if super::changes_status(record.kind) {
            let status = self.processes[usize::from(node)].status;
            self.tracks
                .set_status(id, TrackOwner::Process(node), status);
        }
        for hint in track_hints {
            self.tracks.apply(id, hint);
        }
    }

    /// The hints for a record. The defaults come first, then the lab's, then the user's name for
    /// the event, so that each overrides those before it.
    fn collect_hints(
        &mut self,
        run: &Run,
        id: RecordId,
        band_change: Option<&Option<Band>>,
        is_routine: &dyn Fn(MessageId) -> bool,
    ) -> (Vec<Hint>, Vec<TrackHint>) {
        let record = run.trace().record(id);
        let mut hints = Vec::new();
        let mut track_hints = Vec::new();
        if let Some(&band) = band_change {
            self.processes[usize::from(record.node)].state_band = band;
            hints.push(Hint::Band(
                record.node,
                band.map(|band| default_band(run, band)),
            ));
        }
        self.add_defaults(run, id, is_routine, &mut hints);
        if let Some(source) = &mut self.source
            && let Some(node) = record.node_id()
        {
            let band = self.processes[usize::from(node)].state_band;
            let hinted = HintedRecord {
                id,
                band,
                changes_band: band_change.is_some(),
            };
            run.collect_hints(source, hinted, &mut hints);
            run.collect_track_hints(source, hinted, &mut track_hints);
        }

        let is_replaced = |name: &str| run.event_name(id).is_some() || !run.keeps_event_name(name);
        hints.retain(|hint| !matches!(hint, Hint::Name(name) if is_replaced(name)));
        if let Some(name) = run.event_name(id) {
            hints.push(Hint::Name(name.into()));
            self.named.push(id);
        }
        (hints, track_hints)
    }

    /// Remembers the loss of a routine message, since it may explain a timeout of the receiver.
    fn remember_routine_loss(
        &mut self,
        run: &Run,
        record: &Record,
        is_routine: &dyn Fn(MessageId) -> bool,
    ) {
        if record.kind == RecordKind::Drop
            && let Some(message) = record.message_id()
            && is_routine(message)
        {
            let receiver = &mut self.processes[usize::from(run.trace().message(message).to)];
            let earliest = receiver
                .first_loss
                .map_or(message, |first| first.min(message));
            receiver.first_loss = Some(earliest);
        }
    }

    /// Reads the hints for the whole run, and sizes the tables. Called before the first record.
    fn start(&mut self, run: &Run) {
        if let Some((hints, source)) = run.start_hints() {
            self.run = hints;
            self.source = Some(source);
        }
        if let Some(group) = run.overview_group()
            && self.run.groups.is_empty()
        {
            self.run.groups = vec![group];
            self.groups_are_subject = true;
        }
        let scenario = run.scenario();
        if let Some(param) = scenario.lab.spec().settings_with(Meaning::DiskTime).next() {
            self.disk_us = scenario
                .setup
                .fields
                .int(scenario.lab.spec().setup, param.name);
        }

        let process = ProcessHints {
            state_band: None,
            running_band: None,
            status: Status::Up,
            role: "",
            input: None,
            recent_receives: VecDeque::new(),
            last_heartbeat: 0..0,
            first_loss: None,
        };
        self.processes = vec![process; run.names().len()];
        self.bands = vec![Vec::new(); run.names().len() + self.run.groups.len()];
    }

    /// Stores a default hint for each message that the record sends. If it delivers an item, also
    /// appends a chip to `hints`.
    fn add_defaults(
        &mut self,
        run: &Run,
        id: RecordId,
        is_routine: &dyn Fn(MessageId) -> bool,
        hints: &mut Vec<Hint>,
    ) {
        let record = run.trace().record(id);
        let next_hue = Hue::of_item(self.item_hues.len());
        // A lab with hints has its own names and colours for items, so it needs no defaults.
        let item = if self.is_from_lab() {
            None
        } else {
            run.application_message(id)
        };
        let item_hue = item.map(|item| *self.item_hues.entry(item).or_insert(next_hue));
        if let (RecordKind::Deliver, Some(hue), Some((origin, number))) =
            (record.kind, item_hue, item)
        {
            hints.push(Hint::Chip(
                format!("{}#{number}", run.display_names()[usize::from(origin)]),
                hue,
            ));
        }
        for message in record.sent_messages() {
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

    /// Gives a delivery its label as a chip, unless it has a chip already. Deliveries with the same
    /// label are taken to deliver the same thing, and get the same hue.
    fn add_default_chip(&mut self, run: &Run, id: RecordId) {
        let hints = self.records.entry(id).or_default();
        if hints.chip.is_some() {
            return;
        }
        let text = shorten(&run.screen_label(id), CHIP_CHARS_MAX);
        let next_hue = Hue::named(&text).unwrap_or(Hue::of_item(self.chip_hues.len()));
        let hue = *self.chip_hues.entry(text.clone()).or_insert(next_hue);
        hints.chip = Some((text, hue));
    }

    /// The default hue for a kind of message. A new kind is assigned the next hue.
    fn kind_hue(&mut self, kind: &'static str) -> Hue {
        if kind == UNNAMED_KIND {
            return Hue::Black;
        }
        if let Some(hue) = Hue::named(kind) {
            return hue;
        }
        if let Some(position) = self.message_kinds.iter().position(|known| *known == kind) {
            return Hue::of_kind(position);
        }
        self.message_kinds.push(kind);
        Hue::of_kind(self.message_kinds.len() - 1)
    }

    /// The shared copy of a hint.
    fn intern(&mut self, hint: MessageHint) -> Rc<MessageHint> {
        if let Some(shared) = self.distinct_messages.get(&hint) {
            return Rc::clone(shared);
        }
        let shared = Rc::new(hint);
        self.distinct_messages.insert(Rc::clone(&shared));
        shared
    }

    /// Changes a copy of a message's hint, since other messages share the original. If the change
    /// reveals the message, lists it in `revealed`.
    fn change_message(&mut self, message: MessageId, change: &dyn Fn(&mut MessageHint)) {
        if let Some(hint) = self.message(message) {
            let mut hint = MessageHint::clone(hint);
            let former_kind = hint.bookkeeping;
            change(&mut hint);
            if let (Some(kind), None) = (former_kind, hint.bookkeeping) {
                self.former_kinds.insert(message, kind);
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
            Hint::Reveal(message) => {
                self.reveal(message);
                self.summary.retries.keep(message);
            }
            Hint::Band(node, band) => self.processes[usize::from(node)].running_band = band,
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

    /// Updates the status, the input and the last heartbeat of a record's process.
    fn update_process(&mut self, record: &Record, is_routine: &dyn Fn(MessageId) -> bool) {
        let process = &mut self.processes[usize::from(record.node)];
        match record.kind {
            RecordKind::Receive => {
                process.input = record.message_id();
                process.first_loss = None;
            }
            RecordKind::Timeout | RecordKind::Request => process.input = None,
            // A broadcast that answers no message may be a heartbeat.
            RecordKind::Send if process.input.is_none() && record.count > 1 => {
                let is_heartbeat = is_routine(record.message)
                    || self.messages[record.message as usize].bookkeeping.is_some();
                process.last_heartbeat = if is_heartbeat {
                    record.sent_messages()
                } else {
                    0..0
                };
            }
            RecordKind::Crash => {
                process.status = Status::Crashed;
                process.input = None;
                process.first_loss = None;
            }
            RecordKind::Pause => process.status = Status::Paused,
            RecordKind::Restart | RecordKind::Resume => process.status = Status::Up,
            _ => {}
        }
    }

    fn note_receive_before_timer(
        &mut self,
        run: &Run,
        id: RecordId,
        is_routine: &dyn Fn(MessageId) -> bool,
    ) {
        let record = run.trace().record(id);
        let is_early = |id: RecordId| run.trace().record(id).at_us + self.disk_us <= record.at_us;
        let receives = &mut self.processes[usize::from(record.node)].recent_receives;
        while receives.get(1).is_some_and(|&next| is_early(next)) {
            receives.pop_front();
        }

        let routine_timers = run.scenario().lab.spec().diagram.routine_timers;
        if record.kind == RecordKind::Receive && !is_routine(record.message) {
            receives.push_back(id);
        } else if record.kind == RecordKind::Timeout
            && run.is_plain_timer(record)
            && run
                .timer_of(record)
                .is_some_and(|timer| !routine_timers.contains(&timer))
            && let Some(receive) = receives.pop_front_if(|id| is_early(*id))
        {
            self.receives_before_timers.insert(id, receive);
        }
    }

    /// Reveals the messages that explain timeouts: at a crash, the process's last heartbeat, and at
    /// a non-routine timeout, the first routine message that the process has missed.
    fn reveal_causes_of_timeouts(&mut self, run: &Run, record: &Record) {
        let process = &mut self.processes[usize::from(record.node)];
        let routine_timers = || run.scenario().lab.spec().diagram.routine_timers;
        if record.kind == RecordKind::Crash {
            let last_heartbeat = std::mem::replace(&mut process.last_heartbeat, 0..0);
            for message in last_heartbeat {
                self.change_message(message, &|hint| reveal_as_last(run, message, hint));
            }
        } else if record.kind == RecordKind::Timeout
            && let Some(timer) = run.timer_of(record)
            && !routine_timers().contains(&timer)
        {
            let first_loss = process.first_loss.take();
            if let Some(message) = first_loss {
                self.reveal(message);
            }
        }
    }

    /// Starts a band at record `id` if the process's running band or status calls for a different
    /// one.
    fn update_band(&mut self, id: RecordId, node: NodeId) {
        let process = &self.processes[usize::from(node)];
        let starts = &mut self.bands[usize::from(node)];
        let running = process.running_band.as_ref();

        // Most records change nothing. Detect that without cloning the band.
        let current = starts.last().and_then(|start| start.band.as_deref());
        if process.status != Status::Up || current != running {
            push_band(starts, id, band_with_status(running, process.status));
        }
    }

    pub(crate) fn message(&self, id: MessageId) -> Option<&Rc<MessageHint>> {
        self.messages.get(id as usize)
    }

    pub(crate) fn record(&self, id: RecordId) -> Option<&RecordHints> {
        self.records.get(&id)
    }

    /// The kind under which a message is bookkeeping, or was before it turned out to matter.
    pub(crate) fn bookkeeping_kind(&self, id: MessageId) -> Option<&'static str> {
        let kind = self.message(id).and_then(|hint| hint.bookkeeping);
        kind.or_else(|| self.former_kinds.get(&id).copied())
    }

    /// The kinds of bookkeeping among the messages so far.
    pub(crate) fn hidden_kinds(&self) -> impl Iterator<Item = &'static str> {
        let hints = self.distinct_messages.iter();
        let kinds = set_of(hints.filter_map(|hint| hint.bookkeeping));
        let is_listed = |kind: &&str| self.summary.names().any(|name| name == *kind);
        kinds
            .into_iter()
            .filter(move |kind| !kind.is_empty() && !is_listed(kind))
    }

    /// Like [`HintTable::bands`], for one track of a lane.
    pub(crate) fn track_bands<'a>(
        &'a self,
        row: &'a TrackRow,
        records: &Range<RecordId>,
    ) -> &'a [BandStart] {
        starts_among(self.tracks.band_starts(row), records)
    }

    /// If the lab has marked a record as bookkeeping, the plural for such records.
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

    /// A lane's bands that start in `records`, preceded by the last one that starts earlier. `lane`
    /// is a process's id, or the number of processes plus a group's position.
    pub(crate) fn bands(&self, lane: usize, records: &Range<RecordId>) -> &[BandStart] {
        self.bands
            .get(lane)
            .map_or(&[], |all| starts_among(all, records))
    }
}

/// Reveals a heartbeat that is bookkeeping, and gives it a label such as "Last heartbeat".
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

/// The bands that start in `records`, preceded by the last one that starts earlier.
fn starts_among<'a>(all: &'a [BandStart], records: &Range<RecordId>) -> &'a [BandStart] {
    let from = all
        .partition_point(|start| start.record < records.start)
        .saturating_sub(1);
    let end = all.partition_point(|start| start.record < records.end);
    &all[from..end.max(from)]
}

/// Starts `band` at `record`, unless it is the current band already. Returns whether it did.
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

/// The band to draw for a process with this status, whose band would be `running` if it were up.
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

/// The band of a paused process. It still names the state, because that is often the point: the
/// process still holds the lock.
fn paused_band(running: Option<&BandHint>) -> BandHint {
    let state = running.filter(|band| band.hue != Hue::Grey);
    let long = state
        .and_then(|band| band.wordings.get(band.wordings.len() / 2))
        .map(|word| format!("{word}, paused"));
    BandHint {
        wordings: long.into_iter().chain(["Paused".into()]).collect(),
        // Red dashes would look like a crash, so a red band turns magenta.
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
