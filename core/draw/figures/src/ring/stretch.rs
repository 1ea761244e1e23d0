//! The stretch of a crowded ring from a key to its last replica, straightened and magnified.

use super::{BAND_PX, NODE_FONT, Ring};
use crate::drawing::{Drawing, Font};
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Rect, Shape};
use lightcone_trace::frame::{Highlight, RingKey, RingPosition};

pub(super) const HEIGHT: f32 = 43.0;
const BAND_Y: f32 = 14.0;
const CAPTION_Y: f32 = 33.0;
const BOX_HEIGHT: f32 = 20.0;
const PADDING: f32 = 8.0;
/// The room for a point without a name.
const TICK_PX: f32 = 4.0;
const KEY_FONT: Font = Font::SMALL.bold().centred();
const DIRECTION: &str = "clockwise";

/// A member's point that the walk from a key reaches.
struct Stop<'a> {
    member: u16,
    /// The distance from the key.
    offset: RingPosition,
    is_chosen: bool,
    caption: &'a str,
    /// `None` if there is no room to name it.
    width: Option<f32>,
}

/// The distance from a key to its last replica.
pub(super) fn length(key: &RingKey) -> RingPosition {
    key.walk
        .last()
        .map_or(0, |(_, point)| point.wrapping_sub(key.at))
}

impl Ring {
    fn stops(&self, key: &RingKey) -> Vec<Stop<'_>> {
        let mut points = self.points();
        let first = points.partition_point(|(point, _)| *point < key.at);
        points.rotate_left(first);

        let mut stops = Vec::new();
        for (point, index) in points {
            let offset = point.wrapping_sub(key.at);
            if offset > length(key) {
                break;
            }
            let member = &self.members[usize::from(index)];
            let rank = key.walk.iter().position(|stop| *stop == (index, point));
            let is_repeat = |stop: &Stop| stop.member == index && stop.is_chosen;
            let caption = match rank {
                Some(0) => "owner",
                Some(_) => "replica",
                None if member.mark == Highlight::Plain || stops.iter().any(is_repeat) => "skipped",
                None => &member.says,
            };
            stops.push(Stop {
                member: index,
                offset,
                is_chosen: rank.is_some(),
                caption,
                width: Some(self.box_width(index).max(KEY_FONT.width(caption)) + PADDING),
            });
        }
        stops
    }

    fn box_width(&self, member: u16) -> f32 {
        NODE_FONT.width(self.name(member)) + 12.0
    }

    /// The drawing is wider than `width` only if the key's replicas need that.
    pub(super) fn draw_stretch(&self, key: &RingKey, width: f32) -> Drawing {
        let key_width = KEY_FONT.width(&key.label) + 2.0 * PADDING;
        let direction_width = Font::MUTED.width(DIRECTION) + 2.0 * PADDING;
        let needed = |stops: &[Stop]| {
            let widths = stops.iter().map(|stop| stop.width.unwrap_or(TICK_PX));
            key_width + widths.sum::<f32>() + direction_width
        };
        let mut stops = self.stops(key);
        for index in (0..stops.len()).rev() {
            if needed(&stops) > width && !stops[index].is_chosen {
                stops[index].width = None;
            }
        }
        let width = width.max(needed(&stops));
        let spare = width - needed(&stops);

        let mut drawing = Drawing::new(width, HEIGHT);
        let frame = Rect::around((width / 2.0, HEIGHT / 2.0), width - 1.0, HEIGHT - 1.0);
        drawing.outline(frame, 6.0, 1.0, ColourRole::Lane);

        // Each stop has the room for its words. The rest is shared as on the ring.
        let mut marks = Drawing::default();
        let mut used = key_width;
        let mut arc_start = PADDING;
        for stop in &stops {
            let room = stop.width.unwrap_or(TICK_PX);
            let x = used + room / 2.0 + spare * stop.offset as f32 / length(key).max(1) as f32;
            used += room;
            self.draw_stop(&mut marks, stop, x);
            // A joining member has points but no arc yet.
            if self.members[usize::from(stop.member)].share_ppm > 0 {
                let arc = Rect::around(((arc_start + x) / 2.0, BAND_Y), x - arc_start, BAND_PX);
                let ink = ColourRole::ink(self.hue(stop.member));
                drawing.add_translucent(
                    Shape::Fill(arc),
                    ink,
                    self.arc_opacity(stop.member, false),
                );
                arc_start = x;
            }
        }
        let end_x = width - PADDING;
        drawing.arrow((arc_start, BAND_Y), (end_x, BAND_Y), 1.2, ColourRole::Muted);
        drawing.text((end_x, CAPTION_Y), DIRECTION, Font::MUTED.right_aligned());
        drawing.place(marks, (0.0, 0.0));

        let at = (key_width / 2.0, BAND_Y);
        drawing.add(
            Shape::Ring {
                at,
                r: 5.5,
                width: 2.0,
                filled: true,
            },
            ColourRole::Text,
        );
        drawing.text((at.0, CAPTION_Y), &key.label, KEY_FONT);
        drawing
    }

    fn draw_stop(&self, drawing: &mut Drawing, stop: &Stop, x: f32) {
        let hue = self.hue(stop.member);
        let ink = ColourRole::ink(hue);
        let rect = Rect::around((x, BAND_Y), self.box_width(stop.member), BOX_HEIGHT);
        if stop.width.is_none() {
            return drawing.line((x, rect.y), (x, rect.y + rect.h), 1.5, ink);
        }

        let radius = BOX_HEIGHT / 2.0;
        drawing.fill(rect.padded(1.5, 0.0), radius, ColourRole::Paper);
        let is_down = self.members[usize::from(stop.member)].mark == Highlight::Bad;
        let (name_ink, caption_font) = if stop.is_chosen && !is_down {
            drawing.fill(rect, radius, ink);
            (ColourRole::Paper, KEY_FONT.in_hue(hue))
        } else {
            drawing.dashed_outline(rect, radius, ink);
            (ink, Font::MUTED.centred())
        };
        drawing.text(
            (x, BAND_Y),
            self.name(stop.member),
            NODE_FONT.in_ink(name_ink),
        );
        drawing.text((x, CAPTION_Y), stop.caption, caption_font);
    }
}
