//! Each violation has a row of its own below the lanes, and a line from there to its ring.

use super::RunRow;
use super::guides::Guide;
use crate::layout::painter::Font;
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Rect};
use crate::select::drawing::Violation;
use crate::select::selection::Selection;
use crate::select::source::Source;
use crate::select::words::Words;

pub(super) const LINE_PX: f32 = 16.0;
/// A longer explanation is left to the steps and to "Why?", in every size. It is about two lines on screen.
const EXPLANATION_PX_MAX: f32 = 1_450.0;
/// Between the name of the rule and the explanation.
const GAP_PX: f32 = 8.0;
/// Between the last row and the legend.
const BOTTOM_MARGIN_PX: f32 = 4.0;
/// The room for a step's number before the verdict, and the radius of its disc.
const NUMBER_PX: f32 = 20.0;
const NUMBER_RADIUS: f32 = 7.5;
const EXPLANATION_FONT: Font = Font::SMALL.in_ink(ColourRole::Bad);

/// The words of a violation, wrapped to a width.
pub(super) struct ViolationRow {
    violation: Violation,
    /// That of its step. It tells several violations apart, whose lines may pass each other's rows.
    number: Option<usize>,
    verdict: String,
    explanation: Vec<String>,
    /// Whether the explanation stands beside the verdict, and not below it.
    is_one_line: bool,
}

impl ViolationRow {
    /// The rows of a selection. They have their explanations if they then take at most `height_max`.
    pub(super) fn all(
        source: Source,
        selection: &Selection,
        width: f32,
        height_max: f32,
    ) -> Vec<ViolationRow> {
        let words = source.words(selection);
        let violations = source.stated_violations(selection);
        let is_numbered = violations.len() > 1 && selection.excerpt.numbered;
        let width = width - if is_numbered { NUMBER_PX } else { 0.0 };
        let row = |violation: Violation| {
            let mut steps = selection.excerpt.events.iter();
            let step = steps.find(|step| is_numbered && Some(step.id) == violation.id);
            ViolationRow::new(&words, violation, step.and_then(|step| step.number), width)
        };
        let mut rows = Vec::from_iter(violations.into_iter().map(row));
        if ViolationRow::height_of(&rows) > height_max {
            for row in rows.iter_mut().filter(|row| !row.is_one_line) {
                row.explanation.clear();
            }
        }
        rows
    }

    fn new(words: &Words, violation: Violation, number: Option<usize>, width: f32) -> ViolationRow {
        let name = &violation.rule;
        // A narrow figure has no room for the rule's name.
        let verdict = [
            format!("rule “{name}” violated"),
            format!("“{name}” violated"),
        ]
        .into_iter()
        .map(|text| words.label(&text))
        .find(|text| Font::ERROR.width(text) <= width)
        .unwrap_or_else(|| words.label("rule violated"));

        let text = words.sentences(&violation.explanation);
        let explanation = match EXPLANATION_FONT.width(&text) <= EXPLANATION_PX_MAX {
            true => EXPLANATION_FONT.wrap(&text, width),
            false => Vec::new(),
        };
        ViolationRow {
            is_one_line: Font::ERROR.width(&verdict) + GAP_PX + EXPLANATION_FONT.width(&text)
                <= width,
            violation,
            number,
            verdict,
            explanation,
        }
    }

    fn indent(&self) -> f32 {
        self.number.map_or(0.0, |_| NUMBER_PX)
    }

    /// Of the verdict with its number, and of the explanation.
    fn widths(&self) -> [f32; 2] {
        let lines = self.explanation.iter();
        let explanation = lines.map(|text| EXPLANATION_FONT.width(text));
        [
            self.indent() + Font::ERROR.width(&self.verdict),
            explanation.fold(0.0, f32::max),
        ]
    }

    fn width(&self) -> f32 {
        match self.widths() {
            [verdict, explanation] if self.is_one_line => verdict + GAP_PX + explanation,
            [verdict, explanation] => verdict.max(explanation),
        }
    }

    fn height(&self) -> f32 {
        let below = if self.is_one_line {
            0
        } else {
            self.explanation.len()
        };
        LINE_PX * (1 + below) as f32
    }

    pub(super) fn height_of(rows: &[ViolationRow]) -> f32 {
        let margin = if rows.is_empty() {
            0.0
        } else {
            BOTTOM_MARGIN_PX
        };
        rows.iter().map(ViolationRow::height).sum::<f32>() + margin
    }
}

impl RunRow<'_> {
    /// A row stays empty until its violation has happened.
    pub(super) fn draw_violations(&mut self) {
        let rows = std::mem::take(&mut self.violation_rows);
        let happened = Vec::from_iter(self.drawing.violations().iter().map(|found| found.id));
        let mut top = self.plot.bottom();
        let mut joined = Vec::new();
        for row in &rows {
            if happened.contains(&row.violation.id)
                && let Some(x) = self.join_to_event(&row.violation, top)
            {
                joined.push((row, x, top));
            }
            top += row.height();
        }
        for (position, &(row, x, top)) in joined.iter().enumerate() {
            // The line of the next one must not seem to end at this text.
            let next_x = joined.get(position + 1).map(|(_, x, _)| x - GAP_PX);
            let right = next_x.filter(|right| right - row.width() >= self.plot.x);
            self.write_violation(row, (x, top), right.unwrap_or(self.plot.right()));
        }
    }

    /// Where the event is drawn that completes a violation, if it is in this row.
    fn ring_of(&self, violation: &Violation) -> Option<Point> {
        let spot = self.spot_of(violation.culprit?)?;
        self.is_in_row(spot.x).then_some(spot.at)
    }

    /// Adds the line from a violation's ring to its row, or across all lanes if it has none. Returns
    /// where that is, unless it is out of view.
    fn join_to_event(&mut self, violation: &Violation, row_top: f32) -> Option<f32> {
        let Some(id) = violation.id else {
            return self.is_last_row.then_some(self.plot.right());
        };
        let x = self.projection.x_of(id);
        if !self.drawing.records.contains(&id) || !self.is_in_row(x) {
            return None;
        }
        let (x, y) = self.ring_of(violation).unwrap_or((x, self.plot.y));
        self.guides.push(Guide::violation(x, y..row_top + 1.0));
        if !self.view.selection.excerpt.has(id) {
            self.locate_unmarked(id, (x, y));
        }
        Some(x)
    }

    /// The verdict is centred on the line at `x`, as far as the row has room before `right`.
    fn write_violation(&mut self, row: &ViolationRow, (x, top): Point, right: f32) {
        let start =
            |centred: f32, width: f32| (x - centred / 2.0).min(right - width).max(self.plot.x);
        let [verdict_px, explanation_px] = row.widths();
        let (verdict_x, explanation_x, first_line) = if row.is_one_line {
            let left = start(verdict_px, row.width());
            (left, left + verdict_px + GAP_PX, 0)
        } else {
            (
                start(verdict_px, verdict_px),
                start(explanation_px, explanation_px),
                1,
            )
        };

        // With time downwards, the text is turned, and its first line is the outermost.
        let is_turned = self.painter.is_vertical();
        let y_of = |line: u8| {
            let down = LINE_PX * (f32::from(line) + 0.5);
            top + if is_turned { row.height() - down } else { down }
        };
        let painter = &mut self.painter;
        if let Some(number) = row.number {
            let centre = (verdict_x + NUMBER_RADIUS, y_of(0));
            painter.draw_number(centre, NUMBER_RADIUS, number, ColourRole::Bad);
        }
        let mut write = |left: f32, line: u8, text: &str, font: Font| match is_turned {
            true => painter.write_along_axis(
                (left + font.width(text) / 2.0, y_of(line)),
                text.into(),
                font,
            ),
            // Lines that start at their anchors stay flush in a viewer with another font.
            false => painter.write_indented(
                Rect::around((left, y_of(line)), 0.0, 0.0),
                Some(0.0),
                text.into(),
                font,
            ),
        };
        write(verdict_x + row.indent(), 0, &row.verdict, Font::ERROR);
        for (line, text) in (first_line..).zip(&row.explanation) {
            write(explanation_x, line, text, EXPLANATION_FONT);
        }
    }
}
