//! The model shared by the Mermaid and PlantUML exports: a list of notes, sends and message ends.
//!
//! A *flight* is one copy of a message on its way, and a *lane* is a process in the diagram.
//!
//! Neither language can draw an arrow that spans other rows. A flight records its first and last
//! row, so that each writer can preserve as much of the order as possible.

mod summary;

use lightcone_base::json::millis_text;
use lightcone_diagram::layout::legend::wrap_text;
use lightcone_diagram::{KeyEvent, record_note};
use lightcone_engine::Run;
use lightcone_trace::{LAYER_LINK, MessageId, NodeId, Record, RecordId, RecordKind, drop_reason};
use std::collections::BTreeMap;

/// The room for text between two lanes in Mermaid, in ems. Neither language wraps notes by default.
const LANE_GAP_EM: f32 = 13.0;
/// A step's sentence is wrapped to at most this many gaps between lanes, since longer lines are
/// hard to read.
const STEP_GAPS_MAX: usize = 3;
/// The copy number of a message as it is sent. Duplicates have higher numbers.
const FIRST_COPY: u16 = 1;

/// How a flight ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum FlightOutcome {
    Received,
    /// The copy is dropped, for this reason.
    Lost(&'static str),
    /// It has not ended among the selected records.
    InTransit,
}

/// One copy of a message on its way.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct MessageFlight {
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    /// The message label, plus the copy number for a duplicate.
    pub(super) label: String,
    pub(super) outcome: FlightOutcome,
    pub(super) sent_us: u64,
    /// When it was received or lost; `None` while it is in transit.
    pub(super) ended_us: Option<u64>,
    /// The row of the send, if it is among the selected records.
    pub(super) send_row: Option<usize>,
    /// The row of the receipt or loss, if it is among the selected records.
    end_row: Option<usize>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum SequenceRow {
    /// Consecutive notes of one process; `None` for the network.
    Note(Option<NodeId>, Vec<String>),
    /// A step's numbered sentence.
    Step(String),
    /// A closed round of messages, from its first lane to its last.
    Bar([NodeId; 2], String),
    /// The flight with this index begins.
    Sent(usize),
    /// The flight with this index ends.
    Ended(usize),
}

/// The rows and flights of some records.
#[derive(Clone, Debug, Default)]
pub(super) struct SequenceDiagram {
    pub(super) rows: Vec<SequenceRow>,
    pub(super) flights: Vec<MessageFlight>,
    /// The processes involved, with their names.
    pub(super) lanes: Vec<(NodeId, String)>,
    /// Whether it is a summary or an overview.
    pub(super) is_summary: bool,
}

impl SequenceDiagram {
    pub(super) fn from_records(run: &Run, ids: &[RecordId], steps: &[KeyEvent]) -> SequenceDiagram {
        let mut sequence = SequenceDiagram::default();
        // The indices of the flights that have not ended yet, by message and copy number.
        let mut in_transit: BTreeMap<(MessageId, u16), usize> = BTreeMap::new();
        let mut steps = steps.iter().peekable();
        for &id in ids {
            while let Some(step) = steps.next_if(|step| step.id <= id) {
                sequence.add_step(step);
            }
            let record = run.trace().record(id);
            match record.kind {
                RecordKind::Boot | RecordKind::Link => {}
                RecordKind::Send => {
                    sequence.add_event_name(run, id);
                    for message in record.sent_messages() {
                        let flight = sequence.begin_flight(run, message, FIRST_COPY);
                        in_transit.insert((message, FIRST_COPY), flight);
                        sequence.send_flight(flight);
                    }
                }
                RecordKind::Drop if record.code & LAYER_LINK != 0 => {}
                RecordKind::Receive | RecordKind::Drop
                    if let Some(message) = record.message_id() =>
                {
                    // A duplicate has no flight yet, nor has a message whose send is not selected.
                    // If so, add one without a row for the send.
                    let key = (message, record.count);
                    let flight = in_transit
                        .remove(&key)
                        .unwrap_or_else(|| sequence.begin_flight(run, message, record.count));
                    sequence.end_flight(flight, record);
                    sequence.add_event_name(run, id);
                }
                _ => sequence.add_note(run, id, record),
            }
        }

        // Show only the processes with a note or a message. If there are none, show them all.
        let is_involved = |node: &NodeId| {
            sequence
                .rows
                .iter()
                .any(|row| matches!(row, SequenceRow::Note(Some(at), _) if at == node))
                || sequence
                    .flights
                    .iter()
                    .any(|flight| flight.from == *node || flight.to == *node)
        };
        let lanes: Vec<NodeId> = (0..run.names().len() as NodeId).collect();
        let involved: Vec<NodeId> = lanes.iter().copied().filter(is_involved).collect();
        let shown = if involved.is_empty() { lanes } else { involved };
        sequence.lanes = shown
            .into_iter()
            .map(|node| (node, run.display_names()[usize::from(node)].clone()))
            .collect();
        sequence
    }

    fn begin_flight(&mut self, run: &Run, id: MessageId, copy: u16) -> usize {
        let message = run.trace().message(id);
        self.add_flight(
            run,
            id,
            copy,
            [message.from, message.to],
            run.display_message_label(id),
        )
    }

    /// Adds a flight without any rows, and returns its index.
    fn add_flight(
        &mut self,
        run: &Run,
        id: MessageId,
        copy: u16,
        [from, to]: [NodeId; 2],
        label: String,
    ) -> usize {
        let label = if copy > FIRST_COPY {
            format!("{label}, copy {copy}")
        } else {
            label
        };
        self.flights.push(MessageFlight {
            from,
            to,
            label,
            outcome: FlightOutcome::InTransit,
            sent_us: run.trace().message(id).sent_us,
            ended_us: None,
            send_row: None,
            end_row: None,
        });
        self.flights.len() - 1
    }

    fn send_flight(&mut self, flight: usize) {
        self.flights[flight].send_row = Some(self.rows.len());
        self.rows.push(SequenceRow::Sent(flight));
    }

    fn end_flight(&mut self, flight: usize, record: &Record) {
        let ended = &mut self.flights[flight];
        ended.outcome = if record.kind == RecordKind::Receive {
            FlightOutcome::Received
        } else {
            FlightOutcome::Lost(drop_reason(record).name())
        };
        ended.ended_us = Some(record.at_us);
        ended.end_row = Some(self.rows.len());
        self.rows.push(SequenceRow::Ended(flight));
    }

    fn add_event_name(&mut self, run: &Run, id: RecordId) {
        let node = run.trace().record(id).node;
        if let Some(name) = run.event_name(id) {
            self.rows
                .push(SequenceRow::Note(Some(node), vec![name.into()]));
        }
    }

    fn add_step(&mut self, event: &KeyEvent) {
        if let Some(number) = event.number {
            let text = format!("Step {number}: {}", event.step.says);
            self.rows.push(SequenceRow::Step(text));
        }
    }

    fn add_note(&mut self, run: &Run, id: RecordId, record: &Record) {
        let node = record.node_id();
        let text = record_note(run, id);
        let text = match run.event_name(id) {
            Some(name) if name != text => format!("{name}: {text}"),
            _ => text,
        };
        self.add_line(node, text);
    }

    /// Adds a note, merging it with the previous row if that is a note of the same process.
    fn add_line(&mut self, node: Option<NodeId>, text: String) {
        match self.rows.last_mut() {
            Some(SequenceRow::Note(last, lines)) if *last == node => lines.push(text),
            _ => self.rows.push(SequenceRow::Note(node, vec![text])),
        }
    }

    /// Whether the sender acted during the flight, so that an arrow at its end would misplace the
    /// send.
    pub(super) fn sender_acts_in_flight(&self, flight: &MessageFlight) -> bool {
        // Consecutive sends count as one action.
        self.rows_between(flight)
            .iter()
            .skip_while(|row| self.is_sent_by(row, flight.from))
            .any(|row| self.concerns(row, flight.from))
    }

    /// Whether the receiver acted during the flight, so that an arrow at its start would misplace
    /// the receipt.
    pub(super) fn receiver_acts_in_flight(&self, flight: &MessageFlight) -> bool {
        self.rows_between(flight)
            .iter()
            .any(|row| self.concerns(row, flight.to))
    }

    /// Wraps a step's sentence, so that it stays inside its note.
    pub(super) fn step_lines(&self, text: &str) -> Vec<String> {
        let gaps = self.lanes.len().saturating_sub(1).clamp(1, STEP_GAPS_MAX);
        wrap_text(text, 1.0, LANE_GAP_EM * gaps as f32)
    }

    /// What the file leaves out, as a plural.
    pub(super) fn omitted(&self) -> &'static str {
        if self.is_summary {
            "Minor events"
        } else {
            "Clocks"
        }
    }

    /// The rows between a message's send and its end. Empty unless both are shown.
    pub(super) fn rows_between(&self, flight: &MessageFlight) -> &[SequenceRow] {
        match (flight.send_row, flight.end_row) {
            (Some(sent), Some(ended)) => &self.rows[sent + 1..ended],
            _ => &[],
        }
    }

    fn is_sent_by(&self, row: &SequenceRow, node: NodeId) -> bool {
        matches!(row, SequenceRow::Sent(flight) if self.flights[*flight].from == node)
    }

    /// Whether a row shows something that happens at `node`. A lost message never reaches its
    /// receiver, so it does not count there.
    fn concerns(&self, row: &SequenceRow, node: NodeId) -> bool {
        match row {
            SequenceRow::Step(_) => false,
            SequenceRow::Bar(ends, _) => {
                let position = |node: NodeId| self.lanes.iter().position(|(lane, _)| *lane == node);
                (position(ends[0])..=position(ends[1])).contains(&position(node))
            }
            SequenceRow::Note(at, _) => *at == Some(node),
            SequenceRow::Sent(flight) => self.flights[*flight].from == node,
            SequenceRow::Ended(flight) => {
                self.flights[*flight].to == node
                    && self.flights[*flight].outcome == FlightOutcome::Received
            }
        }
    }
}

impl MessageFlight {
    /// The time in transit: `12–17.5 ms`.
    pub(super) fn format_times(&self) -> String {
        let sent = millis_text(self.sent_us);
        self.ended_us.map_or(format!("sent at {sent} ms"), |ended| {
            format!("{sent}–{} ms", millis_text(ended))
        })
    }
}

/// An alphanumeric identifier for a process.
pub(super) fn participant_id(node: NodeId) -> String {
    format!("p{}", node + 1)
}
