//! The label of a log's event: its clock and its text, on the side of the lane that its arrows
//! leave free.
//!
//! A label's place follows from its neighbours alone. So it needs no search, and does not jump when
//! the view scrolls.

use super::{LogGeometry, LogRow};
use crate::layout::painter::clock::Clock;
use crate::layout::painter::{Font, Painter, Sketch};
use crate::layout::placement::Part;
use crate::layout::placement::footprint::Footprint;
use crate::scene::Rect;
use lightcone_execution::Execution;
use lightcone_trace::RecordKind;

const LINE_PX: f32 = 14.5;
/// The distance of a label from its lane, which clears a band or a ring.
const OFFSET_PX: f32 = 12.0;
/// The least distance between two labels.
pub(super) const LABEL_GAP_PX: f32 = 12.0;
/// A text that is wider than this is broken into several lines.
const ONE_LINE_PX: f32 = 140.0;
/// A line that is wider than this is shortened.
pub(super) const TEXT_MAX_PX: f32 = 190.0;
const TEXT_LINES_MAX: usize = 3;
/// A line breaks at punctuation only if the nearest space is this many bytes further from the ideal
/// place.
const PUNCTUATION_PENALTY: usize = 8;
/// A text is left out rather than shortened to less than this.
const TEXT_MIN_PX: f32 = 52.0;

/// Where an event's label goes.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct LabelSlot {
    pub(super) is_below: bool,
    /// The host's previous event.
    pub(super) previous: Option<u32>,
    /// The events before and after it whose labels are on the same side.
    neighbours: [Option<u32>; 2],
}

pub(super) struct EventLabel {
    clock: Option<Clock>,
    lines: Vec<(String, Font)>,
}

impl EventLabel {
    pub(super) fn width(&self) -> f32 {
        let lines = self.lines.iter().map(|(text, style)| style.width(text));
        lines
            .chain(self.clock.as_ref().map(Clock::width))
            .fold(0.0, f32::max)
    }

    /// How far it reaches from its lane.
    pub(super) fn reach(&self) -> f32 {
        OFFSET_PX + LINE_PX * (self.lines.len() + usize::from(self.clock.is_some())) as f32
    }
}

/// Breaks a text into lines of similar length.
fn break_text(text: &str, width: f32, lines_max: usize) -> Vec<String> {
    let text = text.replace(char::is_control, " ");
    let mut rest =
        Font::SMALL.fitting_prefix(text.trim(), (TEXT_LINES_MAX + 1) as f32 * TEXT_MAX_PX);
    let mut lines = Vec::new();
    if width < Font::SMALL.width(rest).min(TEXT_MIN_PX) {
        return lines;
    }
    while !rest.is_empty() && lines.len() < lines_max {
        let line_px = if lines.is_empty() {
            width.min(ONE_LINE_PX)
        } else {
            width
        };
        let count =
            ((Font::SMALL.width(rest) / line_px).ceil() as usize).min(lines_max - lines.len());
        let longest = Font::SMALL.fitting_prefix(rest, width).len();
        let breaks = rest
            .match_indices([' ', '(', ',', '/', '=', '{'])
            .take_while(|(at, _)| *at < longest);
        let cost = |(at, sign): &(usize, &str)| {
            at.abs_diff(rest.len() / count) + usize::from(*sign != " ") * PUNCTUATION_PENALTY
        };
        let end = if count <= 1 {
            rest.len()
        } else {
            breaks.min_by_key(cost).map_or(longest, |(at, _)| at + 1)
        };
        lines.push(Font::SMALL.truncate(rest[..end].trim_end(), width));
        rest = rest[end..].trim_start();
    }
    lines
}

impl LogGeometry {
    pub(super) fn label_slots(&self, execution: &Execution) -> Vec<LabelSlot> {
        // For each event, how many more of its arrows are above the lane than below.
        let mut above = vec![0_i32; self.placed.len()];
        for arrow in &self.drawn_arrows {
            for (own, other) in [(0, 1), (1, 0)] {
                if let Some(event) = arrow.events[own] {
                    above[event as usize] += if arrow.hosts[other] <= arrow.hosts[own] {
                        1
                    } else {
                        -1
                    };
                }
            }
        }
        let mut slots = vec![LabelSlot::default(); above.len()];
        for events in execution.by_host() {
            let mut previous = None::<u32>;
            let mut last_on_side = [None; 2];
            for n in events {
                let is_below = match above[n as usize] {
                    // If the arrows favour neither side, labels alternate. After a send, stay on
                    // its label's side, since its arrow would run through a label on the other.
                    0 => previous.is_some_and(|previous| {
                        let was_below = slots[previous as usize].is_below;
                        let was_send = self.kinds[previous as usize] == RecordKind::Send;
                        if was_send { was_below } else { !was_below }
                    }),
                    balance => balance > 0,
                };
                let before = last_on_side[usize::from(is_below)].replace(n);
                slots[n as usize] = LabelSlot {
                    is_below,
                    previous,
                    neighbours: [before, None],
                };
                previous = Some(n);
                if let Some(before) = before {
                    slots[before as usize].neighbours[1] = Some(n);
                }
            }
        }
        slots
    }

    /// As much of an event's label as fits into a width, and within `reach` of its lane.
    pub(super) fn label(
        &self,
        execution: &Execution,
        n: u32,
        width: f32,
        reach: f32,
    ) -> EventLabel {
        let event = &execution.events[n as usize];
        let text_px = width.min(TEXT_MAX_PX);
        let clock = self
            .clock(execution, n)
            .filter(|clock| clock.width() <= width);
        let line_count =
            (((reach - OFFSET_PX) / LINE_PX) as usize).max(1) - usize::from(clock.is_some());
        let mut lines = Vec::new();
        if self.wrong.contains_key(&n) && width >= TEXT_MIN_PX {
            let place = Font::SMALL
                .bold()
                .truncate(&self.locate(event.line), text_px);
            lines.push((place, Font::ERROR));
        }
        let texts = break_text(
            &event.text,
            text_px,
            line_count.saturating_sub(lines.len()).min(TEXT_LINES_MAX),
        );
        lines.extend(texts.into_iter().map(|text| (text, Font::SMALL)));
        lines.truncate(line_count);
        EventLabel { clock, lines }
    }

    /// The width that an event's neighbours and the ends of the axis leave for its label, in steps.
    pub(super) fn label_room(&self, n: u32) -> f32 {
        let place = self.place_of(self.step(n));
        let neighbours = self.slots[n as usize].neighbours.into_iter().flatten();
        let to_ends = 2.0 * (place - 0.5).min(self.length() + 0.5 - place);
        neighbours
            .map(|other| (self.place_of(self.step(other)) - place).abs())
            .fold(to_ends, f32::min)
    }
}

impl LogRow<'_> {
    /// Draws an event's label, and returns whether its text had room.
    pub(super) fn draw_label(&self, painter: &mut Painter, sketch: &mut Sketch, n: u32) -> bool {
        let (width, reach) = if self.is_figure {
            (self.plot.w - LABEL_GAP_PX, f32::MAX)
        } else {
            let room_px = self.log.label_room(n) * self.viewport.step_px;
            (room_px - LABEL_GAP_PX, self.viewport.lane_px / 2.0)
        };
        let label = self.log.label(self.execution, n, width, reach);
        let (x, y) = self.event_position(n);
        let is_below = self.log.slots[n as usize].is_below;
        let alpha = self.event_style(n).1.max(0.5);
        let has_text = !label.lines.is_empty();
        // Lines are counted from the lane.
        let line_rect = |line: usize, w: f32| {
            let distance = OFFSET_PX + LINE_PX * (line as f32 + 0.5);
            Rect::around(
                (x, if is_below { y + distance } else { y - distance }),
                w,
                LINE_PX,
            )
        };
        if let Some(clock) = &label.clock {
            let rect = line_rect(0, clock.width());
            sketch.add_fixture(Part::Body, Footprint::of_rect(rect));
            painter.clear_behind(rect);
            painter.write_clock(rect, clock, alpha);
        } else {
            painter.scene.counts.clockless +=
                u32::from(self.log.clock(self.execution, n).is_some());
        }
        let first = usize::from(label.clock.is_some());
        let count = label.lines.len();
        for (i, (text, style)) in label.lines.into_iter().enumerate() {
            let rect = line_rect(
                first + if is_below { i } else { count - 1 - i },
                style.width(&text),
            );
            sketch.add_fixture(Part::Body, Footprint::of_rect(rect));
            painter.write(
                rect,
                text,
                Font {
                    alpha,
                    ..style.with_halo()
                },
            );
        }
        has_text
    }
}
