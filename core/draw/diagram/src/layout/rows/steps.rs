//! Gives each step a row, and wraps its sentences.

use super::columns::Columns;
use crate::layout::painter::{Font, phrases};
use crate::select::drawing::Drawing;
use crate::select::steps::KeyEvent;
use lightcone_base::format::with_thousands;
use lightcone_base::json::millis_text;
use lightcone_trace::RecordId;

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
pub(super) fn divide(drawing: &Drawing, columns: &Columns) -> Vec<Row> {
    let mut rows: Vec<Row> = Vec::new();
    for event in &drawing.selection.excerpt.events {
        let previous = rows.last().and_then(|row| row.event);
        let first = previous.map_or(0, |previous| drawing.start_of_step(event, previous));
        let first = rows.last().map_or(first, |row| first.max(row.first));
        rows.push(step_row(drawing, columns, event, first));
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

fn step_row(drawing: &Drawing, columns: &Columns, event: &KeyEvent, first: RecordId) -> Row {
    let mut time = String::new();
    let mut indent = 0.0;
    if columns.shows_times {
        time = format_time(drawing.times().us(event.id));
        indent = Font::MUTED.width(&time) + TIME_GAP;
    }
    let paragraph = |record: RecordId, text: &str, indent: f32| Paragraph {
        record,
        lines: match columns.text_width {
            Some(width) => columns.text.wrap(text, width, indent),
            None => Vec::new(),
        },
    };
    let mut compact = paragraph(event.id, &event.step.says, indent);
    if let Some(verdict) = drawing.verdict_at(event) {
        compact
            .lines
            .extend(paragraph(event.id, &verdict, 0.0).lines);
    }

    let mut spread = Vec::new();
    for (record, text) in drawing.sentences_of(event) {
        let indent = if spread.is_empty() { indent } else { 0.0 };
        spread.push(paragraph(record, &text, indent));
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
