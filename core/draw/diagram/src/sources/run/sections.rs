//! The steps of an overview: their headings, the frames of open ones, and folded columns.

use super::{RIGHT_MARGIN, RunRow};
use crate::layout::{BAR_WIDTH, Font, SMALL_FONT};
use crate::overview::{HEADING_GAP, OverviewPlan, Section, StepDetail, heading_indent};
use crate::scale::STAGGER_PX;
use crate::scene::{GapHitbox, Rect};
use crate::theme::ColourRole;
use crate::wording::wording_at;
use lightcone_trace::hints::Hue;

/// How far a step's heading and frame start before its first record.
pub(super) const OVERHANG: f32 = 11.0;
/// The middle of the heading, and of the time under it.
const HEADING_Y: f32 = 13.0;
const TIME_Y: f32 = 28.0;
/// The middles of two rows of headings.
const STAGGERED_YS: [f32; 2] = [11.0, 30.0];
/// The name of a bar may cover a line that is no arrow.
const NAME_COST_MAX: f32 = 2.3;
const CLOSE: &str = "Close";

impl RunRow<'_> {
    pub(super) fn draw_sections(&mut self, plan: &OverviewPlan) {
        let mut number_end = f32::MIN;
        let known = plan
            .sections
            .iter()
            .take_while(|section| section.first < self.trace.len());
        for (i, section) in known.enumerate() {
            let x = self.projection.x_of(section.first);
            let next = self.section_edge(plan, i + 1);
            let last = self.projection.x_of_planned(section.last).unwrap_or(next);
            let bottom = self.plot.bottom() - 3.0;

            // A heading may reach up to the next one in its row. That whole area reacts to clicks.
            let rows = plan.heading_rows(self.view);
            let mut later = plan.sections.iter().skip(i + rows);
            let has_text = |later: &Section| plan.has_heading(later);
            let skipped = match plan.has_heading(section) {
                true => later.position(has_text).unwrap_or(plan.sections.len()),
                false => 0,
            };
            let heading_end = self.section_edge(plan, i + rows + skipped);
            let left = (x - OVERHANG).max(0.0);
            let row_height = self.plot.y / rows as f32;
            let click_area = Rect {
                x: left,
                y: row_height * (i % rows) as f32,
                w: heading_end - left,
                h: row_height,
            };

            if section.is_open {
                // Steps may overlap in time, but a frame ends where the next frame starts.
                let closed_count = plan.sections[i + 1..]
                    .iter()
                    .position(|later| later.is_open);
                let limit =
                    closed_count.map_or(f32::MAX, |count| self.section_edge(plan, i + 1 + count));
                let right = (next - 1.0).max(last + OVERHANG).min(limit - 1.0);
                // Staggered headings reach over their neighbours.
                let top = if rows > 1 { self.plot.y } else { 1.0 };
                if let Some(frame) = self.clipped_column(x - OVERHANG - 1.0, right, top, bottom) {
                    self.painter.draw_box(frame, 8.0, Hue::Blue, 0.16);
                }
            } else if section.detail == StepDetail::Folded
                && let Some(column) = self.clipped_column(x, last, self.plot.y, bottom)
            {
                self.painter.draw_fold(column);
                self.painter.scene.folds.push(GapHitbox {
                    from_us: section.step as u64,
                    rect: column,
                });
            }

            if self.is_in_row(x) {
                let staggered_y = (rows > 1).then_some(STAGGERED_YS[i % rows]);
                // Zoomed out, a long run has room for only some of its numbers.
                if x >= number_end || rows > 1 {
                    self.draw_heading(plan, section, [x, heading_end], staggered_y);
                    number_end = x + STAGGER_PX;
                }
                self.locate_section(section, x);
            }
            if click_area.w > 0.0 {
                self.painter.scene.folds.push(GapHitbox {
                    from_us: section.step as u64,
                    rect: click_area,
                });
            }
        }
    }

    /// Where a section's heading starts, or the right margin if it is not in this row.
    fn section_edge(&self, plan: &OverviewPlan, position: usize) -> f32 {
        let section = plan.sections.get(position);
        let x = section.and_then(|section| self.projection.x_of_planned(section.first));
        x.map_or(f32::MAX, |x| x - OVERHANG)
            .min(self.plot.right() + RIGHT_MARGIN - 3.0)
    }

    /// Writes the name of each bar at one of its ends, or else at its side.
    pub(super) fn label_bars(&mut self) {
        let Some(plan) = self.view.mode.plan() else {
            return;
        };
        for (mark, spot) in self.content.marks.iter().zip(&self.spots) {
            if let Some(bar) = &mark.bar
                && self.is_in_row(spot.x)
            {
                let name = self
                    .content
                    .words
                    .label(wording_at(&plan.bars[&mark.id].wordings, 0));
                let font = Font::SMALL.in_hue(bar.hue).with_halo();
                let size = self.painter.text_size(&name, font);
                let gap = self.painter.band_half() + 3.0 + size.h / 2.0;
                let below = self.lane_y(bar.lanes[bar.lanes.len() - 1]) + gap;
                let above = self.lane_y(bar.lanes[0]) - gap;
                let beside = (size.w + BAR_WIDTH) / 2.0 + 2.0;
                let mut places = vec![(spot.x, below), (spot.x, above)];
                for lane in bar.lanes[0]..bar.lanes[bar.lanes.len() - 1] {
                    let between = f32::midpoint(self.lane_y(lane), self.lane_y(lane + 1));
                    places.extend([(spot.x + beside, between), (spot.x - beside, between)]);
                }
                let places = places
                    .into_iter()
                    .map(|at| (Rect::around(at, size.w + 4.0, size.h), 0.0));
                let is_written = self
                    .painter
                    .write_cheapest(places, NAME_COST_MAX, &name, font);
                self.painter.scene.named.0 += u32::from(is_written);
                self.painter.scene.named.1 += 1;
            }
        }
    }

    /// The part of a column that is in or near the plot. `None` if the column is out of view.
    fn clipped_column(&self, left: f32, right: f32, top: f32, bottom: f32) -> Option<Rect> {
        let is_visible = left < self.plot.right() && right > self.plot.x + OVERHANG;
        let left = left.max(self.plot.x - 20.0);
        let right = right.min(self.plot.right() + 20.0);
        is_visible.then_some(Rect {
            x: left,
            y: top,
            w: (right - left).max(2.0),
            h: bottom - top,
        })
    }

    /// Scripts find a closed event without a bar at the start of its step.
    fn locate_section(&mut self, section: &Section, x: f32) {
        if self.content.mark_of(section.first).is_none() {
            let y = self.point_of(section.first).map_or(self.plot.y, |(_, y)| y);
            self.painter.add_hitbox(section.first, (x, y), true);
        }
    }

    /// Draws a step's number, heading and time between `x` and `end`, as far as they fit.
    fn draw_heading(
        &mut self,
        plan: &OverviewPlan,
        section: &Section,
        [x, end]: [f32; 2],
        staggered_y: Option<f32>,
    ) {
        let y = staggered_y.unwrap_or(HEADING_Y);
        let steps = &self.view.excerpt;
        let step = if steps.numbered && !plan.is_authored {
            steps
                .events
                .iter()
                .position(|event| event.id == section.first)
        } else {
            None
        };
        if let Some(step) = step {
            self.draw_number((x, y), step);
        }

        if !plan.has_heading(section) {
            return;
        }

        // With time downwards, only the time stands beside the number.
        if self.painter.is_vertical() {
            let fits =
                Font::SMALL.width(&section.time) < self.plot.y - heading_indent(true) && end > x;
            let rect = Rect {
                x: x - SMALL_FONT / 2.0,
                y: heading_indent(true) + 2.0,
                w: SMALL_FONT,
                h: 0.0,
            };
            if fits {
                self.painter
                    .write_indented(rect, Some(0.0), section.time.clone(), Font::MUTED);
            }
            return;
        }

        // Take the longest wording that fits. The view may replace a step's own wordings.
        let left = x - OVERHANG + heading_indent(step.is_some());
        let mut replaced = self.view.mode.headings().iter();
        let wordings = match replaced.find(|heading| heading.id == section.first) {
            Some(heading) => [&heading.text, &heading.short_text],
            None => [&section.heading, &section.short_heading],
        };
        let heading = wordings
            .into_iter()
            .map(|text| self.content.words.label(text))
            .find(|text| left + Font::SMALL.bold().width(text) + HEADING_GAP < end + 0.5);
        let Some(heading) = &heading else { return };

        let mut write = |x: f32, y: f32, text: &str, style: Font| {
            if x + style.width(text) < end {
                let shape = style.shape((x, y + SMALL_FONT * 0.35), text.into());
                self.painter.add(shape, style.ink, 1.0);
            }
        };
        write(left, y, heading, Font::SMALL.bold());

        // Staggered headings take both lines, which leaves none for the time.
        if staggered_y.is_some() {
            return;
        }
        write(left, TIME_Y, &section.time, Font::MUTED);
        let close_x = end - Font::SMALL.width(CLOSE) - OVERHANG;
        if section.is_open
            && self.view.now_us.is_some()
            && close_x > left + Font::SMALL.bold().width(heading) + OVERHANG
        {
            write(close_x, y, CLOSE, Font::SMALL.in_ink(ColourRole::Accent));
        }
    }
}
