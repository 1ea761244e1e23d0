//! What a drawing shows, as a list without positions, for formats that do their own layout.

use crate::index::DiagramIndex;
use crate::index::bands::merge_idle_bands;
use crate::index::{BandStart, changes_status};
use crate::select::drawing::{Drawing, Mark};
use crate::select::lanes::Lane;
use crate::select::pointer::Pointer;
use crate::select::selection::Selection;
use lightcone_engine::Run;
use lightcone_trace::hints::{BandShape, Hue};
use lightcone_trace::{MessageId, NodeId, RecordId, RecordKind};
use std::ops::Range;

/// The lanes and the contents of a drawing. A lane is identified by its process, or by the first one
/// of its group.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Transcript {
    /// With their names, in display order.
    pub lanes: Vec<(NodeId, String)>,
    pub arrows: Vec<TranscriptArrow>,
    /// Marks, bars, changes of band, partitions and violations, in the order of the trace.
    pub notes: Vec<TranscriptNote>,
}

/// One copy of a message.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct TranscriptArrow {
    pub message: MessageId,
    pub copy: u16,
    /// The sender's and the receiver's.
    pub lanes: [NodeId; 2],
    pub label: String,
    /// `None` if it is sent before the drawing starts.
    pub send: Option<RecordId>,
    /// Its receive or loss; `None` if it is in transit when the drawing ends.
    pub end: Option<RecordId>,
}

#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct TranscriptNote {
    pub id: RecordId,
    /// In display order: one for a mark or a band, several for a bar, and none for the network.
    pub lanes: Vec<NodeId>,
    pub text: String,
}

impl Transcript {
    pub fn of(
        run: &Run,
        index: &DiagramIndex,
        selection: &Selection,
        records: Range<RecordId>,
    ) -> Transcript {
        let drawing = Drawing::select(run, index, selection, Pointer::NONE, records, usize::MAX);
        let lanes = drawing
            .lanes
            .all
            .iter()
            .filter(|lane| !lane.is_continuation);
        let lanes = lanes.map(|lane| (lane.node, lane.name.clone())).collect();
        let mut notes = drawing.global_notes();
        notes.extend(
            drawing
                .marks
                .iter()
                .flat_map(|mark| drawing.mark_notes(mark)),
        );
        notes.extend((0..drawing.lanes.all.len()).flat_map(|lane| drawing.band_notes(lane)));
        notes.sort_by_key(|note| note.id);
        Transcript {
            lanes,
            arrows: drawing.transcript_arrows(),
            notes,
        }
    }
}

/// Words for a record that a picture shows only as a shape.
pub fn record_note(run: &Run, id: RecordId) -> String {
    let kind = run.trace().record(id).kind;
    let label = run.screen_label(id);
    match kind {
        _ if changes_status(kind) || kind == RecordKind::Heal => kind.name().into(),
        RecordKind::Local | RecordKind::State | RecordKind::Act => label,
        _ if label.is_empty() => kind.name().into(),
        _ if label.starts_with(kind.name()) => label,
        _ => format!("{}: {label}", kind.name()),
    }
}

impl Drawing<'_> {
    fn transcript_arrows(&self) -> Vec<TranscriptArrow> {
        let ended = self
            .arrows
            .iter()
            .map(|drawn| drawn.arrow)
            .filter(|arrow| !arrow.link);
        let mut arrows = Vec::from_iter(
            ended.filter_map(|arrow| self.arrow(arrow.message, arrow.copy, Some(arrow.end))),
        );
        for flight in self
            .run
            .frame()
            .in_flight
            .iter()
            .filter(|flight| !flight.link)
        {
            if let Some(message) = flight.message
                && self.shows_message(message)
                && !self.index.excludes(flight.origin)
                && !arrows
                    .iter()
                    .any(|arrow| (arrow.message, arrow.copy) == (message, flight.copy))
            {
                arrows.extend(self.arrow(message, flight.copy, None));
            }
        }
        arrows
    }

    /// `None` if neither end is in the drawing.
    fn arrow(&self, id: MessageId, copy: u16, end: Option<RecordId>) -> Option<TranscriptArrow> {
        let message = self.trace.message(id);
        let lanes = &self.lanes;
        let [send, end] =
            [Some(message.send), end].map(|id| id.filter(|id| self.records.contains(id)));
        send.or(end)?;
        // Without its colour, even an arrow that the picture leaves unlabelled needs a label.
        let wording = self
            .index
            .hints
            .message(id)
            .and_then(|hint| hint.wordings.as_ref()?.first().cloned());
        let label = wording
            .filter(|text| !text.is_empty())
            .unwrap_or_else(|| self.run.display_message_label(id));
        let lanes = [lanes.of_node(message.from)?, lanes.of_node(message.to)?]
            .map(|lane| lanes.all[lane].node);
        Some(TranscriptArrow {
            message: id,
            copy,
            lanes,
            label: self.words.apply(&label),
            send,
            end,
        })
    }

    fn global_notes(&self) -> Vec<TranscriptNote> {
        let changes = self
            .index
            .changes()
            .iter()
            .filter(|&&id| self.trace.record(id).node_id().is_none());
        let spec = self.run.scenario().lab.spec();
        let violations = self.run.violations().into_iter();
        changes
            .map(|&id| (id, record_note(self.run, id)))
            .chain(violations.map(|found| {
                (
                    found.id,
                    format!("rule “{}” violated", spec.plain_name(found.rule)),
                )
            }))
            .filter(|(id, _)| self.records.contains(id))
            .map(|(id, text)| TranscriptNote {
                id,
                lanes: Vec::new(),
                text: self.words.apply(&text),
            })
            .collect()
    }

    fn mark_notes(&self, mark: &Mark) -> Vec<TranscriptNote> {
        let clock = mark.clock.as_ref().map(|clock| {
            let timestamp: String = clock.runs.iter().map(|(text, _)| text.as_str()).collect();
            format!("{} {timestamp}", clock.name).trim().to_string()
        });
        let chip_meaning = self.words.apply(self.index.hints.run.chip_meaning);
        let chip = mark
            .chip
            .as_ref()
            .map(|chip| format!("{chip_meaning}: {chip}"));
        let mut texts = Vec::from_iter(
            [&mark.column, &chip, &mark.note, &mark.callout]
                .into_iter()
                .flatten()
                .cloned(),
        );
        let is_named = mark
            .clock
            .as_ref()
            .is_some_and(|clock| !clock.name.is_empty());
        if texts.is_empty()
            && !is_named
            && !matches!(mark.kind, RecordKind::Send | RecordKind::Receive)
        {
            texts.push(self.words.apply(&record_note(self.run, mark.id)));
        }
        let lane = self.lanes.all[mark.lane].node;
        let notes = texts.into_iter().chain(clock).map(|text| TranscriptNote {
            id: mark.id,
            lanes: vec![lane],
            text,
        });
        self.bar_note(mark).into_iter().chain(notes).collect()
    }

    /// A note also covers the lanes between those that took part, so it names them.
    fn bar_note(&self, mark: &Mark) -> Option<TranscriptNote> {
        let members = mark
            .bar
            .as_ref()?
            .lanes
            .iter()
            .map(|&lane| &self.lanes.all[lane]);
        let names = Vec::from_iter(members.clone().map(|lane| lane.name.as_str()));
        let name = &self.plan?.bars[&mark.id].wordings[0];
        let text = format!("{}: {}", self.words.apply(name), names.join(", "));
        // The round comes before the change of state that its last message causes.
        let follows_message = self.trace.record(mark.step.start).kind == RecordKind::Receive;
        let id = if follows_message {
            mark.step.start
        } else {
            mark.id
        };
        Some(TranscriptNote {
            id,
            lanes: members.map(|lane| lane.node).collect(),
            text,
        })
    }

    fn band_notes(&self, lane: usize) -> Vec<TranscriptNote> {
        let lane = &self.lanes.all[lane];
        let all = lane.bands(self.index, &self.records);
        let merged = self.plan.is_some().then(|| merge_idle_bands(all));
        let starts = merged.as_deref().unwrap_or(all);
        let time = |start: &BandStart| self.trace.record(start.record).at_us;
        let fold = |start: &BandStart| Some(self.plan?.fold_at(start.record)?.first);
        // Of the bands in one instant or one fold, only the last has room for a word.
        let crowds =
            starts.chunk_by(|a, b| time(a) == time(b) || (fold(a).is_some() && fold(a) == fold(b)));
        crowds
            .filter_map(|crowd| self.band_note(lane, crowd.last()?))
            .collect()
    }

    fn band_note(&self, lane: &Lane, start: &BandStart) -> Option<TranscriptNote> {
        let band = start.band.as_ref()?;
        // A crash or a pause has a mark too.
        if band.shape == BandShape::Dashed {
            return None;
        }
        let is_initial =
            self.trace.record(start.record).at_us == 0 || start.record < self.records.start;
        let starts_idle = band.hue == Hue::Grey && is_initial;
        if starts_idle || lane.is_thin || start.record >= self.records.end {
            return None;
        }

        let state = self.words.apply(band.wordings.first()?);
        let text = match &lane.track {
            Some(track) if !track.label.is_empty() => format!("{}: {state}", track.label),
            _ => state,
        };
        Some(TranscriptNote {
            id: start.record,
            lanes: vec![lane.node],
            text,
        })
    }
}
