//! What stands above the lanes of a timeline: the steps, and how many have scrolled away.

use super::steps::NUMBER_RADIUS;
use super::{RIGHT_MARGIN, RunRow};
use crate::layout::painter::{Font, SMALL_FONT};
use crate::layout::scale::StepHeading;
use crate::layout::scale::{HEADING_GAP, HEADING_INDENT};
use crate::scene::theme::ColourRole;
use lightcone_base::format::format_ms;

/// How far a step's heading starts before its first record.
const OVERHANG: f32 = 11.0;
/// The middle of the line of headings.
const LINE_Y: f32 = 13.0;
const NOW: &str = "Now";

impl RunRow<'_> {
    pub(super) fn draw_headings(&mut self) {
        let headings = self.view.mode.headings();
        let mut earlier_count = 0;
        let mut placed: Vec<(&StepHeading, f32)> = Vec::new();
        for heading in headings {
            let x = self.projection.x_of(heading.id);
            if x < self.plot.x {
                earlier_count = heading.number;
            } else if x <= self.plot.right() {
                // The axis has no room for a step that was only recognised later. If its number
                // would overlap the previous one, move it to the right.
                let free_x = placed
                    .last()
                    .map_or(x, |(_, previous)| previous + 2.0 * OVERHANG);
                placed.push((heading, x.max(free_x)));
            }
        }

        let current = headings
            .iter()
            .rfind(|heading| heading.id < self.moment.position);
        let mut written_to = self.plot.x;
        for (i, &(heading, x)) in placed.iter().enumerate() {
            let is_current = self.view.cursor.now_us.is_some() && current == Some(heading);
            let ink = if is_current {
                ColourRole::Accent
            } else {
                ColourRole::Text
            };
            self.painter
                .draw_number((x, LINE_Y), NUMBER_RADIUS, heading.number, ink);
            if !self.painter.is_vertical() {
                let end = placed
                    .get(i + 1)
                    .map_or(self.plot.right() + RIGHT_MARGIN, |(_, next)| {
                        next - OVERHANG
                    });
                written_to = self.write_heading(heading, x, end);
            }
        }
        if !self.painter.is_vertical() {
            self.write_earlier_count(earlier_count);
            self.label_cursor(written_to);
        }
    }

    /// Writes as much of a heading and its time as fits before `end`. Returns where that ends.
    fn write_heading(&mut self, heading: &StepHeading, x: f32, end: f32) -> f32 {
        let mut left = x - OVERHANG + HEADING_INDENT;
        let font = Font::SMALL.bold();
        let wordings = [&heading.text, &heading.short_text].into_iter();
        let mut wordings = wordings
            .filter(|text| !text.is_empty())
            .map(|text| self.drawing.words.label(text));
        if let Some(text) = wordings.find(|text| left + font.width(text) < end) {
            left = self.write_above_lanes(left, text, font);
        }
        let time = format_ms(self.times.us(heading.id));
        if left + Font::MUTED.width(&time) + HEADING_GAP < end {
            left = self.write_above_lanes(left, time, Font::MUTED);
        }
        left
    }

    fn write_earlier_count(&mut self, count: usize) {
        if count == 0 || self.view.footer {
            return;
        }
        let room = self.plot.x - OVERHANG - HEADING_GAP;
        let mut wordings = [format!("‹ {count} earlier"), format!("‹ {count}")].into_iter();
        if let Some(text) = wordings.find(|text| Font::MUTED.width(text) < room) {
            self.write_above_lanes(HEADING_GAP, text, Font::MUTED);
        }
    }

    fn label_cursor(&mut self, free_from: f32) {
        let Some((x, _)) = self.cursor() else { return };
        let font = Font::SMALL.bold().in_ink(ColourRole::Accent);
        let left = x - font.width(NOW) / 2.0;
        if left > free_from {
            self.write_above_lanes(left, NOW.into(), font);
        }
    }

    /// Returns where the next text may start.
    fn write_above_lanes(&mut self, x: f32, text: String, font: Font) -> f32 {
        let end = x + font.width(&text);
        let shape = font.shape((x, LINE_Y + SMALL_FONT * 0.35), text);
        self.painter.add_unclipped(shape, font.ink, 1.0);
        end + HEADING_GAP
    }
}
