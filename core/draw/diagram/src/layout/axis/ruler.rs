//! What stands above the lanes: the cursor's time, the lengths of silences, and round times or the
//! headings of columns.

use super::guides::Guide;
use super::{RIGHT_MARGIN, RunRow};
use crate::layout::painter::{Font, SMALL_FONT, TICK_GAP};
use crate::layout::scale::Silence;
use crate::scene::marks::rounded_rect;
use crate::scene::theme::ColourRole;
use crate::scene::{GapHitbox, Rect};
use crate::select::times::{Axis, LOGICAL_STEP};
use lightcone_base::format::{format_amount, format_ms};
use lightcone_base::json::millis_text;
use lightcone_trace::hints::Hue;

/// The usual distance between two ticks, with time to the right and downwards.
const TICK_SPACING_PX: [f32; 2] = [84.0, 46.0];
/// The room for a step's number before the heading of a column.
const NUMBER_PX: f32 = 23.0;
/// A timeline scrolls up to this far behind the cursor, which then stays at its edge.
const SCROLL_LAG_PX: f32 = 60.0;
/// The most ticks that are tried between two silences.
const TICKS_MAX: i32 = 200;

impl RunRow<'_> {
    /// Labels get their room in order of importance: the cursor's time, the silences, the ticks.
    pub(super) fn draw_ruler(&mut self) {
        if self.view.is_timeline() {
            return self.draw_headings();
        }
        if self.has_columns() {
            // The headings take the whole ruler.
            self.painter.ruler_labels.push(self.plot);
            self.draw_silences(u64::MAX);
            return self.draw_column_headings();
        }
        if self.shows_only_order() {
            return;
        }

        self.painter.ruler_labels = Vec::from_iter(self.draw_cursor_time());
        let known_us = self.times.last_us().max(
            self.view
                .cursor
                .now_us
                .or(self.view.cursor.seen_us)
                .unwrap_or(0),
        );
        let silences = self.draw_silences(known_us);
        if self.view.axis == Axis::Story {
            self.label_expanded_gaps(known_us);
            self.draw_ticks_between(&silences, known_us);
        } else {
            self.draw_even_ticks();
        }
    }

    pub(super) fn shows_only_order(&self) -> bool {
        self.view.axis == Axis::Story && self.times.is_only_order()
    }

    pub(super) fn has_columns(&self) -> bool {
        let is_spaced = self.view.has_columns() && self.projection.scale.is_some();
        is_spaced
            && !self.painter.is_vertical()
            && self.drawing.marks.iter().any(|mark| mark.column.is_some())
    }

    fn visible_units(&self) -> (f64, f64) {
        (
            self.projection.units(self.plot.x),
            self.projection.units(self.plot.right()),
        )
    }

    fn tick_spacing(&self) -> f64 {
        TICK_SPACING_PX[usize::from(self.painter.is_vertical())].into()
    }

    fn draw_even_ticks(&mut self) {
        let (from, to) = self.visible_units();
        let step = nice_step((to - from) / f64::from(self.plot.w) * self.tick_spacing());
        let step = if self.view.axis == Axis::Logical {
            step.max(LOGICAL_STEP)
        } else {
            step
        };
        let mut tick = (from / step).ceil().max(0.0) * step;
        while tick <= to {
            let text = match self.view.axis {
                Axis::Logical => format!("{}", (tick / LOGICAL_STEP).round() as u64),
                _ => format_tick(tick.round() as u64),
            };
            self.painter
                .draw_tick(self.projection.x(tick), text, TICK_GAP);
            tick += step;
        }
    }

    /// Ticks on the story axis. There are none inside a grey column, where a pixel can stand for
    /// seconds.
    fn draw_ticks_between(&mut self, silences: &[Silence], known_us: u64) {
        let [first, last] = self.projection.range_us();
        let last = if self.projection.scale.is_some() {
            last
        } else {
            last.min(known_us as f64 + self.times.delay_us())
        };

        // Ticks go into the stretches between the silences.
        let starts = std::iter::once(first).chain(
            silences
                .iter()
                .map(|silence| first.max(silence.to_us as f64)),
        );
        let ends = silences
            .iter()
            .map(|silence| last.min(silence.from_us as f64))
            .chain([last]);
        let stretches: Vec<(f64, f64)> = starts.zip(ends).filter(|(from, to)| from <= to).collect();

        // All stretches share one step, chosen for their average scale.
        let px = |us: f64| f64::from(self.projection.x_of_time(us));
        let total_us: f64 = stretches.iter().map(|(from, to)| to - from).sum();
        let total_px: f64 = stretches.iter().map(|&(from, to)| px(to) - px(from)).sum();
        let step = nice_step((total_us / total_px.max(1.0) * self.tick_spacing()).max(100.0));

        for (from, to) in stretches {
            // A short stretch may contain no round time, and then gets finer ones. The last resort
            // is a whole millisecond near its middle.
            let mut has_tick = self.draw_multiples(from, to, step, TICK_GAP);
            if !has_tick {
                has_tick = self.draw_multiples(from, to, nice_step(step / 2.5), 30.0);
            }
            let has_whole_ms = (to / 1e3).floor() * 1e3 >= from;
            if !has_tick && has_whole_ms {
                self.draw_tick_at((f64::midpoint(from, to) / 1e3).round() * 1e3, TICK_GAP);
            }
        }
    }

    /// Draws a tick at each multiple of `step_us` in a stretch. Returns whether any had room.
    fn draw_multiples(&mut self, from_us: f64, to_us: f64, step_us: f64, gap: f32) -> bool {
        let first = (from_us / step_us).ceil();
        let multiples = (0..TICKS_MAX).map(|i| (first + f64::from(i)) * step_us);
        let mut has_tick = false;
        for us in multiples.take_while(|us| *us <= to_us) {
            has_tick |= self.draw_tick_at(us, gap);
        }
        has_tick
    }

    fn draw_tick_at(&mut self, us: f64, gap: f32) -> bool {
        let x = self.projection.x_of_time(us);
        self.painter.draw_tick(x, format_tick(us as u64), gap)
    }

    /// Draws the grey columns with their lengths, and returns them.
    fn draw_silences(&mut self, known_us: u64) -> Vec<Silence> {
        let silences = self.projection.silences(known_us);
        for silence in &silences {
            let left = silence.from_px.max(self.plot.x);
            let right = silence.to_px.min(self.plot.right());
            let column = Rect {
                x: left,
                y: self.plot.y,
                w: (right - left).max(2.0),
                h: self.plot.h - 6.0,
            };
            self.painter.draw_fold(column);

            let length = format_duration(silence.to_us - silence.from_us);
            let middle = f32::midpoint(left, right);
            let words = self.drawing.words.label(&format!("{length} pass"));
            if !self.painter.write_in_ruler(middle, words) {
                self.painter.write_in_ruler(middle, format!("+{length}"));
            }

            // The column's label reacts to clicks for the longest gap in the column.
            let gaps = self.times.gaps(
                self.projection.units(left),
                self.projection.units(right),
                known_us,
            );
            if let Some(gap) = gaps.into_iter().max_by_key(|gap| gap.to_us - gap.from_us) {
                let rect = Rect {
                    x: middle - column.w.max(48.0) / 2.0,
                    y: 0.0,
                    w: column.w.max(48.0),
                    h: self.plot.y,
                };
                self.painter.scene.folds.push(GapHitbox {
                    from_us: gap.from_us,
                    rect,
                });
            }
        }
        silences
    }

    /// Labels the silences that the user has expanded, so that they can be collapsed again.
    fn label_expanded_gaps(&mut self, known_us: u64) {
        let (from, to) = self.visible_units();
        let gaps = self.times.gaps(from, to, known_us);
        for gap in gaps.into_iter().filter(|gap| gap.open) {
            let text = format!("› {} ‹", format_duration(gap.to_us - gap.from_us));
            let x = self.projection.x(gap.from).max(self.plot.x);
            let rect = self.painter.ruler_rect(x, &text, Font::MUTED);
            self.painter.write_in_ruler(x, text);
            self.painter.scene.folds.push(GapHitbox {
                from_us: gap.from_us,
                rect: Rect {
                    y: 0.0,
                    h: self.plot.y,
                    ..rect
                },
            });
        }
    }

    /// The step that belongs in the heading of a mark's column: that of its request, or of the
    /// reply to it.
    pub(super) fn step_in_heading(&self, mark: usize) -> Option<usize> {
        let mark = self.drawing.marks.get(mark)?;
        let step = self.drawing.step_of_column(mark)?;
        self.view.selection.excerpt.numbered.then_some(step)
    }

    fn draw_column_headings(&mut self) {
        let starts = self
            .drawing
            .marks
            .iter()
            .enumerate()
            .filter(|(_, mark)| mark.column.is_some());
        let starts: Vec<(usize, f32)> = starts
            .map(|(i, mark)| (i, self.projection.x_of(mark.id) - 10.0))
            .collect();
        for (n, &(mark, x)) in starts.iter().enumerate() {
            if !self.is_in_row(x + 10.0) {
                continue;
            }
            let end = starts
                .get(n + 1)
                .map_or(f32::MAX, |(_, next)| *next)
                .min(self.plot.right() + RIGHT_MARGIN);
            self.painter.draw_grid_line(x, 2.0);

            let step = self.step_in_heading(mark);
            let y = self.plot.y / 2.0 + 1.0;
            if let Some(step) = step {
                self.draw_number((x + 12.0, y), step);
            }

            let style = if step.is_some() {
                Font::SMALL.bold()
            } else {
                Font::MUTED
            };
            let left = x + 4.0 + if step.is_some() { NUMBER_PX } else { 0.0 };
            let heading = self.drawing.marks[mark]
                .column
                .as_deref()
                .unwrap_or_default();
            // Without room, "C1 reads x" loses whole words.
            let lines = style.wrap(heading, end - left - 2.0);
            if let Some(text) = lines.into_iter().next()
                && end - left > 2.0 * SMALL_FONT
            {
                self.painter
                    .scene
                    .items
                    .push(style.item((left, y + SMALL_FONT * 0.35), text));
            }
        }
    }

    /// The place and the time of the cursor, if it is visible.
    pub(super) fn cursor(&self) -> Option<(f32, u64)> {
        let mut x = self.x_of_now()?;
        let edge = self.plot.right();
        if self.view.is_timeline() && (edge..edge + SCROLL_LAG_PX).contains(&x) {
            x = edge;
        }
        if !self.is_in_row(x) || self.view.cursor.is_hidden {
            return None;
        }
        Some((x, self.view.cursor.now_us?))
    }

    /// Writes the cursor's time into the ruler, and returns the place that it takes.
    fn draw_cursor_time(&mut self) -> Option<Rect> {
        let (x, now_us) = self.cursor()?;
        let style = Font::SMALL.bold().in_ink(ColourRole::Accent);

        // With time downwards, the ruler may be too narrow for all digits, so the time is rounded.
        let label_x = x.min(self.plot.right() - 4.0);
        let (rect, text) = [format_ms(now_us), format_duration(now_us)]
            .into_iter()
            .map(|text| (self.painter.ruler_rect(label_x, &text, style), text))
            .find(|(rect, _)| rect.y >= 2.0)?;
        let rect = Rect {
            x: rect.x.min(self.plot.right() + RIGHT_MARGIN - rect.w - 7.0),
            ..rect
        };

        let (dx, dy) = if self.painter.is_vertical() {
            (3.0, 2.0)
        } else {
            (7.0, 3.0)
        };
        self.painter.add_unclipped(
            rounded_rect(rect.padded(dx, dy), 9.0),
            ColourRole::tint(Hue::Blue),
            1.0,
        );
        self.painter.write_unclipped(rect, text, style);
        Some(rect.padded(dx, 0.0))
    }

    pub(super) fn add_cursor_line(&mut self) {
        if let Some((x, _)) = self.cursor() {
            self.guides
                .push(Guide::cursor(x, self.plot.y..self.plot.bottom() - 4.0));
        }
    }
}

/// Ticks are round already. Close ones need all their decimals to differ.
fn format_tick(us: u64) -> String {
    match us % 1_000 {
        0 => format_ms(us),
        _ => format!("{} ms", millis_text(us)),
    }
}

/// A length of time, in seconds if it is long.
fn format_duration(us: u64) -> String {
    match us {
        ..1_000_000 => format_ms((us + 500) / 1_000 * 1_000),
        _ => format_amount(us / 1_000, "s"),
    }
}

/// The next larger number of the form 1, 2 or 5 times a power of ten.
fn nice_step(at_least: f64) -> f64 {
    let power = 10.0_f64.powi(at_least.max(1.0).log10().floor() as i32);
    [1.0, 2.0, 5.0, 10.0]
        .into_iter()
        .map(|f| f * power)
        .find(|&s| s >= at_least * 0.999)
        .unwrap_or(power * 10.0)
}
