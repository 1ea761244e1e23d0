//! The ruler along the time axis: the cursor with its time, and ticks at round times.

mod gaps;
pub(super) mod skips;

use super::super::scene::{Anchor, Rect, Shape};
use super::super::theme::Ink;
use super::super::{Axis, Fold, LOGICAL_STEP};
use super::{Face, PLAIN, Sheet, within};
use lightcone_base::json::millis_text;

/// Minimum distance between two ticks, with time to the right and downwards.
const TICK_PX: [f32; 2] = [92.0, 46.0];
/// Finest distance between ticks on the compressed axis, in microseconds.
const TICK_US_MIN: f64 = 100.0;
/// Maximum number of ticks tried for one step size.
const TICKS_MAX: f64 = 2_000.0;
/// Preferred smallest step between ticks, as a share of the time between two gaps.
const TICK_FINE: f64 = 0.08;
/// Minimum distance between two time labels, in pixels.
const TICK_AIR: f32 = 12.0;
/// Distance between the labels and the plot, in pixels.
const OFF_PLOT: f32 = 11.0;
/// Font size of "not to scale".
const SCALE_WORDS: f32 = 9.0;
/// Width of the corner that holds "not to scale" in a figure, or the switch on the page.
const CORNER: f32 = 44.0;

/// The places of the labels that the ruler has so far.
#[derive(Clone, Default)]
struct Taken(Vec<Rect>);

impl Taken {
    /// Whether a label would be at least `air` pixels from all others in its row.
    fn has_room(&self, label: Rect, air: f32) -> bool {
        let padded = Rect { x: label.x - air, y: label.y + 2.0, w: label.w + 2.0 * air, h: label.h - 4.0 };
        !self.0.iter().any(|other| other.overlaps(&padded))
    }
}

impl Sheet<'_> {
    /// Labels get their room in order of importance: the cursor's time, the gaps, the ticks.
    pub(super) fn draw_ruler(&mut self) {
        let mut taken = Taken(self.draw_cursor_time().into_iter().collect());
        if self.view.axis != Axis::Story {
            return self.draw_even_ticks(&mut taken);
        }
        if self.view.now_us.is_none() && !self.down {
            self.draw_not_to_scale();
        }
        let known_us = self.trace.last_us().max(self.shown_us().unwrap_or(0));
        let gaps = self.with_skips(self.index.gaps(self.view.from, self.view.to, known_us));
        self.draw_gaps(&gaps, &mut taken);
        self.draw_ticks_between(&gaps, known_us, &mut taken);
    }

    fn ruler_face(&self) -> Face {
        Face { anchor: if self.down { Anchor::End } else { Anchor::Middle }, ..PLAIN }
    }

    /// The place of a label centred on `x`, moved inwards if it would stick out of the ruler.
    fn ruler_place(&self, x: f32, text: &str, face: Face) -> Rect {
        let (w, h) = self.ground(text, face);
        let has_corner = self.view.now_us.is_some() || self.view.axis == Axis::Story;
        let start = if self.down { self.plot.x - 7.0 } else { self.plot.x - 14.0 };
        let start = if has_corner && !self.down { start.max(CORNER) } else { start };
        let end = self.plot.x + self.plot.w + super::RIGHT;
        Rect { x: within(x - w / 2.0, start, end - w), y: self.plot.y - OFF_PLOT - h, w, h }
    }

    fn grid_line(&mut self, x: f32) {
        let (top, bottom) = (self.plot.y - 6.0, self.plot.y + self.plot.h);
        self.put(Shape::Line { from: (x, top), to: (x, bottom), width: 1.0, dash: None }, Ink::Grid, 1.0);
    }

    /// Labels a tick if there is room exactly above it, and returns whether there was.
    fn label_tick(&mut self, x: f32, text: String, air: f32, taken: &mut Taken) -> bool {
        let place = self.ruler_place(x, &text, self.ruler_face());
        let fits = (place.x + place.w / 2.0 - x).abs() < 0.1 && taken.has_room(place, air);
        if fits {
            taken.0.push(place);
            self.put_fixed(self.words(place, text, self.ruler_face()), Ink::Muted, 1.0);
        }
        fits
    }

    fn draw_even_ticks(&mut self, taken: &mut Taken) {
        let (from, to) = (self.view.from, self.view.to);
        let step = nice((to - from) / f64::from(self.plot.w) * f64::from(TICK_PX[usize::from(self.down)]));
        let mut tick = (from / step).ceil().max(0.0) * step;
        while tick <= to {
            let text = match self.view.axis {
                Axis::Logical => format!("{}", (tick / LOGICAL_STEP).round() as u64),
                _ => time_text(tick.round() as u64),
            };
            self.grid_line(self.x(tick));
            self.label_tick(self.x(tick), text, TICK_AIR / 2.0, taken);
            tick += step;
        }
    }

    /// Ticks on the compressed axis. There are none inside a gap, where a pixel can stand for seconds.
    fn draw_ticks_between(&mut self, gaps: &[Fold], known_us: u64, taken: &mut Taken) {
        let time = |units: f64| self.index.us_at(Axis::Story, self.trace, units).max(0.0);
        let (first, last) = (time(self.view.from), time(self.view.to).min(known_us as f64 + self.index.story_unit()));
        let closed = || gaps.iter().filter(|gap| !gap.open);
        let starts = std::iter::once(first).chain(closed().map(|gap| first.max(gap.to_us as f64)));
        let ends = closed().map(|gap| last.min(gap.from_us as f64)).chain([last]);
        let stretches: Vec<(f64, f64)> = starts.zip(ends).collect();
        let air = TICK_PX[usize::from(self.down)] / 2.0;
        // One time for each stretch comes first, then round times, then any time for the room that is left.
        for pass in [(1, TICK_AIR, 0.0), (usize::MAX, air, TICK_FINE), (usize::MAX, 2.0 * air, 0.0)] {
            for &stretch in &stretches {
                self.draw_ticks_in(stretch, pass, taken);
            }
        }
    }

    /// Draws up to `left` ticks in a time range, roundest first. The step is at least `fine` times the range.
    fn draw_ticks_in(
        &mut self,
        (first, last): (f64, f64),
        (mut left, air, fine): (usize, f32, f64),
        taken: &mut Taken,
    ) {
        let (from, to) = (self.x_of_time(first as u64), self.x_of_time(last as u64));
        // Measuring a text is slow, and most times have no room even for an empty one.
        let row = self.ruler_place(from, "0", self.ruler_face());
        let is_free = |taken: &Taken, x: f32| taken.has_room(Rect { x, w: 0.0, ..row }, air);
        let has_space = |taken: &Taken| {
            let after_labels = taken.0.iter().map(|label| label.x + label.w + air + 1.0);
            after_labels.chain([from]).any(|x| (from..=to).contains(&x) && is_free(taken, x))
        };
        let finest = TICK_US_MIN.max((last - first) * fine.max(1.0 / TICKS_MAX));
        let mut step = nice((last - first).clamp(TICK_US_MIN, 1e15));
        while step >= finest && left > 0 && has_space(taken) {
            let mut at = (first / step).ceil() * step;
            while at <= last && left > 0 {
                let x = self.x_of_time(at as u64);
                if is_free(taken, x) && self.label_tick(x, time_text(at.round() as u64), air, taken) {
                    self.grid_line(x);
                    left -= 1;
                }
                at += step;
            }
            step = nice(step / 2.5);
        }
    }

    /// Two lines in the corner of a figure. The page has a switch there instead.
    fn draw_not_to_scale(&mut self) {
        let face = Face { size: SCALE_WORDS, ..PLAIN };
        for (row, text) in ["not to", "scale"].into_iter().enumerate() {
            let (w, h) = self.ground(text, face);
            let rect = Rect { x: 4.0, y: self.plot.y - 14.0 - (2 - row) as f32 * (SCALE_WORDS + 1.0), w, h };
            self.put_fixed(self.words(rect, text.into(), face), Ink::Muted, 1.0);
        }
    }

    /// The place and the time of the cursor, if it is visible.
    fn cursor(&self) -> Option<(f32, u64)> {
        let visible = self.plot.x - 1.0..=self.plot.x + self.plot.w + 1.0;
        self.x_of_now().filter(|x| visible.contains(x)).zip(self.view.now_us)
    }

    fn draw_cursor_time(&mut self) -> Option<Rect> {
        let (x, now_us) = self.cursor()?;
        let face = Face { bold: true, ..self.ruler_face() };
        // With time downwards, the ruler is too narrow for many digits.
        let texts = [time_text(now_us), time_text(now_us / 1_000 * 1_000), gaps::duration_text(now_us)];
        let (place, text) =
            texts.into_iter().map(|text| (self.ruler_place(x, &text, face), text)).find(|(place, _)| place.y >= 0.0)?;
        self.put_fixed(self.words(place, text, face), Ink::Accent, 1.0);
        Some(place)
    }

    pub(super) fn draw_now(&mut self) {
        let Some((x, _)) = self.cursor() else { return };
        let (top, bottom) = (self.plot.y - 6.0, self.plot.y + self.plot.h);
        self.put(Shape::Line { from: (x, top), to: (x, bottom), width: 1.5, dash: None }, Ink::Accent, 1.0);
        self.put(Shape::Polygon(vec![(x - 5.0, top - 5.0), (x + 5.0, top - 5.0), (x, top + 3.0)]), Ink::Accent, 1.0);
        self.room.take(Rect { x: x - 5.0, y: top - 5.0, w: 10.0, h: 8.0 });
    }
}

fn time_text(us: u64) -> String {
    format!("{} ms", millis_text(us))
}

/// The next larger number of the form 1, 2 or 5 times a power of ten.
fn nice(at_least: f64) -> f64 {
    let power = 10.0_f64.powi(at_least.max(1.0).log10().floor() as i32);
    [1.0, 2.0, 5.0, 10.0].into_iter().map(|f| f * power).find(|&s| s >= at_least * 0.999).unwrap_or(power * 10.0)
}
