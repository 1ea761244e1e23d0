//! Gives each step a row, and wraps its sentences.

use super::columns::Columns;
use crate::layout::painter::{Font, phrases};
use crate::select::drawing::Drawing;
use crate::select::steps::KeyEvent;
use lightcone_base::format::with_thousands;
use lightcone_base::json::millis_text;
use lightcone_engine::story::Story;
use lightcone_trace::causality::step_input;
use lightcone_trace::{RecordId, RecordKind, Trace};

const TIME_GAP: f32 = 6.0;

/// How the sentences are set.
#[derive(Clone, Copy)]
pub(super) struct TextStyle {
    pub(super) font: Font,
    /// The distance between two lines.
    pub(super) leading: f32,
    /// From a row's upper edge to the middle of its first line.
    pub(super) first_line: f32,
}

impl TextStyle {
    pub(super) const PLAIN: TextStyle = TextStyle {
        font: Font::SMALL.sized(12.5),
        leading: 15.5,
        first_line: 11.25,
    };
    /// A row of one line is just as tall as its number.
    pub(super) const DENSE: TextStyle = TextStyle {
        font: Font::SMALL,
        leading: 13.3,
        first_line: 9.0,
    };

    /// The height of a row with this many lines.
    pub(super) fn height_of(self, lines: usize) -> f32 {
        (lines as f32 - 1.0) * self.leading + 2.0 * self.first_line
    }

    /// Wraps a text whose first line is shorter by `indent`.
    fn wrap(self, text: &str, width: f32, indent: f32) -> Vec<String> {
        let fits = |line: &str| self.font.width(line) <= width - indent;
        let mut words = phrases(text, &fits).into_iter().peekable();
        let mut first = String::new();
        while let Some(word) = words.peek() {
            let longer = format!("{first} {word}").trim_start().to_string();
            if !fits(&longer) {
                break;
            }
            first = longer;
            words.next();
        }
        let mut lines = vec![first];
        lines.extend(self.font.wrap(&Vec::from_iter(words).join(" "), width));
        lines
    }
}

/// Some lines of a row's text, and the record that they stand beside if there is room.
#[derive(Clone)]
pub(super) struct Paragraph {
    pub(super) record: RecordId,
    pub(super) lines: Vec<String>,
}

pub(super) struct Row {
    /// The first record that is drawn in it.
    pub(super) first: RecordId,
    /// The step's event. `None` in a figure without steps.
    pub(super) event: Option<RecordId>,
    pub(super) number: usize,
    pub(super) is_authored: bool,
    pub(super) time: String,
    /// Where the first line starts, after the time.
    pub(super) indent: f32,
    /// The text as one paragraph, which takes the least room.
    pub(super) compact: Paragraph,
    /// The text with a paragraph for each sentence.
    pub(super) spread: Vec<Paragraph>,
}

impl Row {
    /// The least height that the text needs.
    pub(super) fn text_height(&self, style: TextStyle) -> f32 {
        style.height_of(self.compact.lines.len().max(1))
    }
}

/// Divides a view into one row for each step, or a single row if it has no steps. The first row
/// begins with the view's first record.
pub(super) fn divide(drawing: &Drawing, story: &Story, columns: &Columns) -> Vec<Row> {
    let mut rows: Vec<Row> = Vec::new();
    for event in &drawing.selection.excerpt.events {
        let first = match rows.last().and_then(|row| row.event) {
            Some(previous) => after_simultaneous_requests(drawing.trace, event.id, previous)
                .unwrap_or_else(|| first_record(drawing, story, event, previous)),
            None => 0,
        };
        let first = rows.last().map_or(first, |row| first.max(row.first));
        rows.push(step_row(drawing, story, columns, event, first));
    }
    if rows.is_empty() {
        rows.push(Row {
            first: 0,
            event: None,
            number: 0,
            is_authored: false,
            time: String::new(),
            indent: 0.0,
            compact: Paragraph {
                record: 0,
                lines: Vec::new(),
            },
            spread: Vec::new(),
        });
    }
    rows
}

/// If a step's `event` is a request in the same instant as the `previous` step's, the first record
/// after all such requests. They then share the upper row, and so one height.
fn after_simultaneous_requests(
    trace: &Trace,
    event: RecordId,
    previous: RecordId,
) -> Option<RecordId> {
    let at_us = trace.record(event).at_us;
    let is_of_request = |id: RecordId| {
        let input = trace.record(step_input(trace, id).unwrap_or(id));
        (input.kind, input.at_us) == (RecordKind::Request, at_us)
    };
    let is_simultaneous = (previous..=event).all(is_of_request);
    is_simultaneous.then(|| {
        (event..trace.len())
            .find(|&id| !is_of_request(id))
            .unwrap_or(trace.len())
    })
}

/// The first record in the row of a step's `event`.
///
/// An automatic step begins with its event, or with the send of a message that it receives or
/// misses. The event of an author's step is the outcome, so its row also covers what led to that
/// outcome since the `previous` step's event.
fn first_record(
    drawing: &Drawing,
    story: &Story,
    event: &KeyEvent,
    previous: RecordId,
) -> RecordId {
    let mark = drawing.mark_of(event.id).map(|mark| drawing.marks[mark].id);
    let mut starts = vec![event.id];
    starts.extend(mark);
    let cause = drawing.trace.record(mark.unwrap_or(event.id)).cause_id();
    if event.is_automatic() {
        let told_until = story
            .step_at(previous)
            .map(|step| story.steps[step].told_until);
        let plan = drawing.plan;
        let section = plan.and_then(|plan| plan.section_at(event.id));
        let causes = [cause, section.and_then(|section| section.first_cause)];
        starts.extend(
            causes
                .into_iter()
                .flatten()
                .filter(|cause| Some(*cause) > told_until),
        );
    } else {
        let episode = story.log.owner(event.id).map(|id| story.log.episode(id));
        starts.extend(episode.map(|episode| episode.first));
        starts.extend(cause);
        starts.extend(last_message_before(drawing, event.id));
    }
    // A mark that stands for the previous event has to stay in that row.
    let previous_mark = drawing.mark_of(previous).map(|mark| drawing.marks[mark].id);
    starts.retain(|start| *start > previous && Some(*start) > previous_mark);
    starts.into_iter().min().unwrap_or(event.id)
}

/// The marks at both ends of the message whose handler has made a record. For a violation, that is
/// the handler of the event that completes it.
fn last_message_before(drawing: &Drawing, id: RecordId) -> Vec<RecordId> {
    let trace = drawing.trace;
    let violations = drawing.run.violations();
    let violation = violations.iter().find(|violation| violation.id == id);
    let culprit = violation.and_then(|violation| violation.events.last().copied());
    let Some(input) = step_input(trace, culprit.unwrap_or(id)) else {
        return Vec::new();
    };
    let record = trace.record(input);
    let send = (record.kind == RecordKind::Receive).then(|| trace.message(record.message).send);
    let drawn_at = |id: RecordId| {
        drawing
            .mark_of(id)
            .map_or(id, |mark| drawing.marks[mark].id)
    };
    Vec::from_iter(send.into_iter().chain([input]).map(drawn_at))
}

fn step_row(
    drawing: &Drawing,
    story: &Story,
    columns: &Columns,
    event: &KeyEvent,
    first: RecordId,
) -> Row {
    let mut time = String::new();
    let mut indent = 0.0;
    if columns.shows_times {
        time = format_time(drawing.trace.record(event.id).at_us);
        indent = Font::MUTED.width(&time) + TIME_GAP;
    }
    let paragraph = |record: RecordId, text: &str, indent: f32| Paragraph {
        record,
        lines: match columns.text_width {
            Some(width) => columns.text.wrap(text, width, indent),
            None => Vec::new(),
        },
    };
    let compact = paragraph(event.id, &event.step.says, indent);

    // An author, a script or the user may have replaced the story's sentences. Give each sentence
    // its own paragraph only if the text is still the story's.
    let step = story.step_at(event.id).map(|step| &story.steps[step]);
    let sentences = step.map_or(&[][..], |step| &step.sentences);
    let texts = Vec::from_iter(
        sentences
            .iter()
            .map(|sentence| drawing.words.apply(&sentence.text)),
    );
    let mut spread = Vec::new();
    if texts.join(" ") == event.step.says {
        for (sentence, text) in sentences.iter().zip(&texts) {
            let indent = if spread.is_empty() { indent } else { 0.0 };
            spread.push(paragraph(sentence.record, text, indent));
        }
    }
    if spread.is_empty() {
        spread.push(compact.clone());
    }
    Row {
        first,
        event: Some(event.id),
        number: event.number.unwrap_or_default(),
        is_authored: !event.is_automatic(),
        time,
        indent,
        compact,
        spread,
    }
}

/// Formats a time in milliseconds, with a decimal only below 100 ms.
fn format_time(us: u64) -> String {
    match us {
        ..100_000 => format!("{} ms", millis_text((us + 50) / 100 * 100)),
        _ => format!("{} ms", with_thousands((us + 500) / 1_000)),
    }
}
