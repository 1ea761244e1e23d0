//! Marks, chips and the clocks beside them.

use super::clock::Clock;
use super::{CHIP_GAP, FAINT_ALPHA, Font, MARK_SPACING, Painter, Size};
use crate::scene::marks::{mark_shapes, outline_points, rounded_rect};
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Rect, Shape, ShapeOwner};
use lightcone_trace::RecordKind;

/// The height and the least width of a chip.
const CHIP_PX: f32 = 21.0;
/// The largest height of a pile of marks, as a share of the distance between lanes.
const PILE_SHARE_MAX: f32 = 0.6;
/// The number of later marks among which a chip looks for the next plain one.
const LOOKAHEAD_MARKS: usize = 64;

pub(crate) fn chip_width(text: &str) -> f32 {
    (Font::PLAIN.bold().width(text) + 11.0).max(CHIP_PX)
}

/// A mark and its place.
#[derive(Clone, Debug)]
pub struct MarkSpot {
    pub(crate) kind: RecordKind,
    pub(crate) lane: usize,
    /// Its position on the axis.
    pub(crate) x: f32,
    /// Where it is drawn: a chip is to the right of its position, and a mark in a pile is off its
    /// lane.
    pub(crate) at: Point,
    pub(crate) ink: ColourRole,
    pub(crate) alpha: f32,
    pub(crate) is_faint: bool,
    pub chip: Option<String>,
    pub(crate) chip_height: f32,
    /// Where a chip has a plain mark as well, because the axis promises that positions are times.
    pub(crate) pin: Option<Point>,
    /// The extent of its clock along the axis.
    pub(crate) clock_px: f32,
}

impl MarkSpot {
    /// A plain mark on its lane.
    pub fn new(kind: RecordKind, lane: usize, at: Point, ink: ColourRole) -> MarkSpot {
        MarkSpot {
            kind,
            lane,
            x: at.0,
            at,
            ink,
            alpha: 1.0,
            is_faint: false,
            chip: None,
            chip_height: CHIP_PX,
            pin: None,
            clock_px: 0.0,
        }
    }
}

/// The reasons for rings around a mark.
#[derive(Clone, Copy, Debug, Default)]
pub struct Emphasis {
    pub(crate) is_selected: bool,
    pub(crate) is_wrong: bool,
    /// Whether it leads up to a violation at another event.
    pub(crate) is_involved: bool,
    pub(crate) is_found: bool,
}

impl Emphasis {
    pub(crate) fn has_ring(self) -> bool {
        self.is_selected || self.is_wrong || self.is_involved || self.is_found
    }
}

impl Painter {
    /// The area that a mark covers.
    pub(crate) fn spot_rect(&self, spot: &MarkSpot) -> Rect {
        let scale = if spot.kind == RecordKind::Crash {
            1.5
        } else {
            1.25
        };
        let radius = self.mark_radius() * scale;
        let chip = spot.chip.as_deref().map(|text| {
            self.upright(
                chip_width(text),
                spot.chip_height.min(self.lane_spacing - 2.0).max(15.0),
            )
        });
        let Size { w, h } = chip.unwrap_or(Size {
            w: 2.0 * radius,
            h: 2.0 * radius,
        });
        Rect::around(spot.at, w, h)
    }

    /// Moves chips to the right of the mark before them, and piles up marks that would overlap.
    /// `spots` are in the order of their events.
    pub(crate) fn arrange_marks(&mut self, spots: &mut [MarkSpot]) {
        let mut by_lane = vec![Vec::new(); self.lane_ys.len()];
        for (i, spot) in spots.iter().enumerate() {
            by_lane[spot.lane].push(i);
        }

        for lane in &by_lane {
            let had_chips: Vec<usize> = lane
                .iter()
                .copied()
                .filter(|&i| spots[i].chip.is_some())
                .collect();
            self.arrange_chips(spots, lane);

            // A chip that has moved past the plain mark of a later delivery would seem to follow
            // it, so it becomes a plain mark too.
            for &[earlier, later] in had_chips.array_windows().rev() {
                if spots[later].chip.is_none() && spots[later].x < spots[earlier].at.0 {
                    spots[earlier].chip = None;
                    spots[earlier].at.0 = spots[earlier].x;
                }
            }

            if self.piles_marks {
                self.pile_up(spots, lane);
            }
        }

        for spot in spots.iter_mut().filter(|spot| spot.chip.is_none()) {
            spot.pin = None;
        }
    }

    /// A chip without room before the next mark loses its text, and becomes an ordinary mark.
    fn arrange_chips(&self, spots: &mut [MarkSpot], lane: &[usize]) {
        // The right edges of the marks so far, and of the last two clocks. Two clocks in a row may
        // overlap along the axis, because one can go above the lane and one below.
        let mut edge = f32::MIN;
        let mut last_clock_edge = f32::MIN;
        let mut second_last_clock_edge = f32::MIN;
        for (n, &i) in lane.iter().enumerate() {
            let mut half_width = MARK_SPACING / 2.0;
            if let Some((pin_x, _)) = spots[i].pin {
                edge = edge.max(pin_x + half_width);
            }

            if spots[i].chip.is_some() {
                let spot = &spots[i];
                let rect = self.spot_rect(spot);
                let reach = (rect.w + CHIP_GAP) / 2.0;
                let breadth = if self.is_vertical() {
                    rect.h + CHIP_GAP
                } else {
                    0.0
                };
                let centre = spot
                    .x
                    .max(edge + reach)
                    .max(second_last_clock_edge + spot.clock_px / 2.0);
                let fits_along = centre + reach <= self.chip_limit(spot.x, spots, &lane[n + 1..]);
                let fits_across = self.lane_spacing >= 17.0_f32.max(breadth);
                if fits_along && fits_across {
                    spots[i].at.0 = centre;
                    half_width = reach;
                } else {
                    spots[i].chip = None;
                }
            }

            let spot = &spots[i];
            edge = edge.max(spot.at.0 + half_width);
            if spot.clock_px > 0.0 {
                second_last_clock_edge = last_clock_edge;
                last_clock_edge = spot.at.0 + spot.clock_px / 2.0;
            }
        }
    }

    /// Where the chip of an event at `x` must end: before the next plain mark among the `later`
    /// ones of its lane, and within the picture if the event is.
    fn chip_limit(&self, x: f32, spots: &[MarkSpot], later: &[usize]) -> f32 {
        // With time downwards, a chip lies across its lane, in the way of the next arrowhead.
        let clearance = MARK_SPACING / 2.0 - 0.6 + if self.is_vertical() { 5.0 } else { 0.0 };
        let next = later
            .iter()
            .take(LOOKAHEAD_MARKS)
            .map(|&next| &spots[next])
            .find(|next| next.chip.is_none() && next.x > x);
        let mark_limit = next.map_or(f32::MAX, |next| next.x - clearance);

        let end = self.bounds.right();
        let picture_limit = if x < end { end + 4.0 } else { f32::MAX };
        mark_limit.min(picture_limit)
    }

    /// Spreads marks that would overlap across their lane. Of a chip, only the pin moves.
    fn pile_up(&self, spots: &mut [MarkSpot], lane: &[usize]) {
        let distance = self.mark_radius() * 2.2;
        let marks: Vec<usize> = lane
            .iter()
            .copied()
            .filter(|&i| spots[i].chip.is_none() || spots[i].pin.is_some())
            .collect();
        let xs: Vec<f32> = marks.iter().map(|&i| spots[i].x).collect();

        let mut first = 0;
        for pile_xs in xs.chunk_by(|a, b| b - a < distance) {
            let pile = &marks[first..][..pile_xs.len()];
            first += pile.len();

            // A mark takes the first level on which it touches no other.
            let mut last_x_by_level: Vec<f32> = Vec::new();
            let mut levels = Vec::new();
            for &x in pile_xs {
                let free = last_x_by_level.iter().position(|last| x - last >= distance);
                let level = free.unwrap_or(last_x_by_level.len());
                match free {
                    Some(level) => last_x_by_level[level] = x,
                    None => last_x_by_level.push(x),
                }
                levels.push(level as f32);
            }
            let depth = (last_x_by_level.len() - 1) as f32;

            // A clock at the side of its mark must be nearer to it than to the next level.
            let clock_px = pile.iter().map(|&i| spots[i].clock_px).fold(0.0, f32::max);
            let step_for_clocks = if depth > 1.0 {
                clock_px / 2.0 + distance
            } else {
                clock_px.min(distance + 4.0)
            };
            let step = (distance + 2.0)
                .max(step_for_clocks)
                .min(self.lane_spacing * PILE_SHARE_MAX / depth.max(1.0));

            // Centre the pile on the lane.
            for (&i, level) in pile.iter().zip(levels) {
                let spot = &mut spots[i];
                let (_, y) = match &mut spot.pin {
                    Some(pin) if spot.chip.is_some() => pin,
                    _ => &mut spot.at,
                };
                *y += (level - depth / 2.0) * step;
            }
        }
    }

    /// Draws a mark that stands for one event and needs no arranging.
    pub fn draw_event(&mut self, id: u32, spot: &MarkSpot, emphasis: Emphasis) {
        self.owner = Some(ShapeOwner::Event(id));
        self.draw_mark(spot);
        self.draw_rings(spot, emphasis);
        self.owner = None;
        self.add_hitbox(id, spot.at, false);
    }

    pub fn draw_mark(&mut self, spot: &MarkSpot) {
        if let Some(text) = &spot.chip {
            if let Some(at) = spot.pin {
                self.draw_mark(&MarkSpot {
                    at,
                    chip: None,
                    ..spot.clone()
                });
            }
            let rect = self.spot_rect(spot);
            self.add(rounded_rect(rect, 4.0), spot.ink, spot.alpha);
            return self.write(
                rect,
                text.clone(),
                Font::PLAIN.bold().in_ink(ColourRole::Paper),
            );
        }

        let r = self.mark_radius();
        let fading = if spot.is_faint {
            FAINT_ALPHA + 0.1
        } else {
            1.0
        };
        let alpha = spot.alpha * fading;
        if alpha < 1.0 && matches!(spot.kind, RecordKind::Send | RecordKind::Receive) {
            // Cover the lane, which would show through a translucent mark.
            self.add(Shape::Disc { at: spot.at, r }, ColourRole::Paper, 1.0);
        }
        for (shape, ink) in mark_shapes(spot.kind, spot.at, r) {
            self.add(shape, ink.unwrap_or(spot.ink), alpha);
        }
    }

    /// An invisible mark, which gives an event inside a box its place and its tooltip in an SVG
    /// file.
    pub(crate) fn draw_anchor(&mut self, at: Point) {
        self.add(
            Shape::Disc {
                at,
                r: self.mark_radius(),
            },
            ColourRole::Text,
            0.0,
        );
    }

    pub(crate) fn draw_rings(&mut self, spot: &MarkSpot, emphasis: Emphasis) {
        let rings = [
            emphasis.is_selected.then_some((ColourRole::Accent, 2.0)),
            emphasis.is_wrong.then_some((ColourRole::Bad, 2.0)),
            emphasis.is_involved.then_some((ColourRole::Muted, 0.9)),
            emphasis.is_found.then_some((ColourRole::Future, 2.0)),
        ];
        for (n, (ink, width)) in rings.into_iter().flatten().enumerate() {
            // A chip's first ring has to fit into the gap before the next chip.
            let first = if spot.chip.is_some() { 2.5 } else { 4.0 };
            let distance = first + 3.5 * n as f32;
            let rect = self.spot_rect(spot).padded(distance, distance);
            if spot.chip.is_some() {
                let points = outline_points(rect, 6.0);
                self.add(Shape::Path { points, width }, ink, 1.0);
            } else {
                self.add(
                    Shape::Ring {
                        at: spot.at,
                        r: rect.w / 2.0,
                        width,
                        filled: false,
                    },
                    ink,
                    1.0,
                );
            }
        }
    }

    pub(crate) fn draw_outline(&mut self, rect: Rect, ink: ColourRole) {
        let points = outline_points(rect, 6.0);
        self.add(Shape::Path { points, width: 2.0 }, ink, 1.0);
    }

    /// Draws a number in a disc, which gets wider from three digits on.
    pub(crate) fn draw_number(&mut self, at: Point, r: f32, number: usize, ink: ColourRole) {
        let text = number.to_string();
        let pill = Rect::around(at, Font::SMALL.bold().width(&text) + 5.0, 2.0 * r);
        let background = if text.len() > 2 {
            rounded_rect(pill, r)
        } else {
            Shape::Disc { at, r }
        };
        self.add(background, ink, 1.0);
        self.write(
            Rect::around(at, 1.0, 1.0),
            text,
            Font::SMALL.bold().in_ink(ColourRole::Paper),
        );
    }

    /// Hides the lines that would strike through a clock.
    pub(crate) fn clear_behind(&mut self, rect: Rect) {
        self.add(Shape::Fill(rect), ColourRole::Paper, 0.85);
    }

    pub(crate) fn write_clock(&mut self, rect: Rect, clock: &Clock, alpha: f32) {
        let muted = Font {
            alpha,
            ..Font::MUTED
        };

        if !clock.name.is_empty() {
            let is_alone = clock.runs.is_empty();
            let mut style = muted.sized(clock.name_size()).bold_if(is_alone);
            if is_alone || clock.is_named_by_user {
                style.ink = ColourRole::Text;
            }
            // Lower the name to the baseline of the timestamp.
            let lowered = (clock.size - style.size) * 0.35;
            let mut rect = rect;
            if self.is_vertical() {
                rect.x += lowered;
            } else {
                rect.y += lowered;
            }
            self.write_indented(rect, Some(0.0), clock.name.clone(), style);
        }

        let mut indent = clock.indent();
        for (text, bold) in &clock.runs {
            let mut style = muted.sized(clock.size).bold_if(*bold);
            if clock.is_wrong {
                style.ink = ColourRole::Bad;
            } else if *bold || clock.runs.len() == 1 {
                style.ink = ColourRole::Text;
            }
            let start = (clock.runs.len() > 1 || indent > 0.0).then_some(indent);
            self.write_indented(rect, start, text.clone(), style);
            indent += style.width(text);
        }
    }
}
