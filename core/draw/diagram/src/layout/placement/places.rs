//! The place of each kind of label, and those to which it may give way.

use super::board::{Board, CROSSED, MISSING, Place, Search};
use super::chart::{Anchor, Form, Label, Stretch, Subject};
use super::footprint::Footprint;
use crate::layout::painter::SMALL_FONT;
use crate::scene::Point;
use crate::scene::geometry::{Orientation, direction, distance, lerp};

/// The prices of giving way, with time to the right and downwards. A text takes less time when that
/// runs down, so there it is worth less.
///
/// A message's label on the other side of its arrow, and that of an event on the other side of its lane.
const OTHER_SIDE_OF_ARROW: [f32; 2] = [34.0, 12.0];
const OTHER_SIDE_OF_LANE: [f32; 2] = [30.0, 14.0];
/// The word of a state beside its band, and for each pixel between it and the band's start.
const BESIDE_BAND: [f32; 2] = [125.0, 9.0];
const LATE_IN_BAND: [f32; 2] = [0.22, 0.6];
/// For each pixel of a foreign lane that an upright text covers. A lane that runs along a text strikes it
/// through.
const OVER_LANE: [f32; 2] = [9.0, 0.9];
/// The same for a text that follows an arrow.
const SLANTED_OVER_LANE: [f32; 2] = [1.2, 0.3];
/// For each pixel by which a message's label is further from the sender: upright, and along the arrow.
const FAR_FROM_SENDER: f32 = 0.2;
const FAR_ALONG_ARROW: f32 = 0.07;
/// An upright label within this distance of its arrow's head, and its price. It rather changes sides, but that
/// is no reason to move an event.
const AT_HEAD: (f32, f32) = (20.0, 18.0);
/// For each pixel between an upright label and the middle between two lanes. Labels then line up.
const OFF_MIDDLE: f32 = 0.35;
/// For each pixel by which a label is longer than its arrow.
const OVERHANG: f32 = 0.8;
/// A label whose middle lies beyond an end of its arrow reads as a note on that lane.
const BEYOND_ARROW: f32 = 20.0;
/// For the sine by which an arrow is too steep for a label along it, or too flat for an upright one.
const WRONG_SLOPE: f32 = 70.0;

/// The sines of the slopes at which a label follows its arrow, gladly and at most. An upright label needs
/// at least the first, and is glad from the second on.
const FLAT_SINES: (f32, f32) = (0.36, 0.6);
/// The room between an arrow and its label: above it, and beside it.
const ARROW_GAPS: (f32, f32) = (2.4, 4.5);
/// The room that each end of an arrow takes from its label.
const ARROW_END_PX: f32 = 8.0;
/// The least distance between the places that a label tries along its arrow, and their greatest
/// number on an arrow.
const STEP_PX: f32 = 4.0;
const STEPS_MAX: f32 = 24.0;
/// The same along a band, and its growth with the distance from the start.
const BAND_STEPS: (f32, f32) = (2.0, 0.015);
/// The room between a state's word and an end of its band: beside the letters, and above or below them.
const BAND_PADDING: (f32, f32) = (4.0, 0.5);
/// Where an upright label may stand: as shares of its arrow, or of the room in each of some gaps between lanes.
const ARROW_SHARES: [f32; 9] = [0.4, 0.5, 0.3, 0.6, 0.2, 0.7, 0.12, 0.8, 0.88];
const GAP_SHARES: [f32; 5] = [0.0, -0.5, 0.5, -1.0, 1.0];
const GAPS_TRIED: usize = 8;
/// The number of a multicast's arrows that its label tries.
const ARROWS_TRIED: usize = 5;
/// The room between a label and the mark or the band that it stands beside.
const BESIDE_PX: f32 = 2.5;
/// How far the tip of a mark stands out of a thin band.
const MARK_REACH_PX: f32 = 6.0;
/// How far a label of an event may move in time, as a share of its length and in pixels, with the price.
const SHIFTS: [(f32, f32, f32); 5] = [
    (0.0, 0.0, 0.0),
    (0.25, 0.0, 2.0),
    (0.5, -3.0, 4.0),
    (0.5, 3.0, 6.0),
    (0.5, 9.0, 12.0),
];
/// How far it may step back from its lane, with the price.
const SETBACKS: [(f32, f32); 3] = [(0.0, 0.0), (9.0, 24.0), (20.0, 50.0)];
/// How far a label goes with a line to its owner, the distance between the places that it tries, and the
/// price for each pixel.
const LEADER_REACH_PX: i16 = 96;
const LEADER_STEP_PX: usize = 12;
const LEADER: f32 = 3.0;
/// The further price of that for a word, which rather lies on an arrow.
const STRANDED: f32 = CROSSED + LAST_RESORT_MIN;
/// How far a note may move back along its lane.
const BACK_STEPS: u8 = 12;
const BACK_STEP_PX: f32 = 12.0;
/// Both go so far only if they have no place up to this price.
const LAST_RESORT_MIN: f32 = 1_000.0;

/// A place before its position is known.
#[derive(Clone, Copy)]
struct Candidate<'a> {
    form: &'a Form,
    position: usize,
    arrow: usize,
}

impl Board<'_> {
    /// Offers the places of a label, roughly from the cheapest on.
    pub(super) fn offer_places(&self, search: &mut Search) {
        let label = &self.chart.labels[search.label];
        for (position, form) in label.forms.iter().enumerate() {
            let candidate = Candidate {
                form,
                position,
                arrow: 0,
            };
            match label.anchor {
                Anchor::Arrows(ref arrows) => {
                    let arrows_max = if self.keeps_first_gap {
                        1
                    } else {
                        ARROWS_TRIED
                    };
                    for &arrow in arrows.iter().take(arrows_max) {
                        let path = &self.placement.paths[arrow];
                        self.offer_at_line(search, Candidate { arrow, ..candidate }, path);
                    }
                }
                Anchor::Band(band) => self.offer_on_band(search, candidate, band),
                Anchor::Event { node, side } => self.offer_at_event(search, candidate, node, side),
                Anchor::Bar(node) => self.offer_at_bar(search, candidate, node),
                Anchor::Offsets {
                    node,
                    ref offsets,
                    until,
                } => {
                    let (x, y) = (self.placement.xs[node], self.chart.nodes[node].y);
                    let end = self.edge_before(until) + STEP_PX + 1.0
                        - self.chart.turned(form.size).0 / 2.0;
                    // A chip is drawn in any case.
                    if label.is_chip() && search.best.is_none() {
                        let (dx, dy) = offsets[0].1;
                        search.best = Some(self.upright(candidate, (x + dx, y + dy), MISSING));
                    }
                    for &(price, (dx, dy)) in offsets.iter().filter(|(_, (dx, _))| x + dx <= end) {
                        self.offer(search, self.upright(candidate, (x + dx, y + dy), price));
                    }
                }
            }
            self.offer_with_leader(search, candidate, label);
        }
    }

    fn by_direction(&self, prices: [f32; 2]) -> f32 {
        prices[usize::from(self.chart.orientation == Orientation::Down)]
    }

    /// Where a node begins. Infinite if there is none, or it has no position yet.
    fn edge_before(&self, node: Option<usize>) -> f32 {
        let edge = node.map(|node| self.placement.xs[node] - self.chart.nodes[node].half.0);
        edge.filter(|x| !x.is_nan()).unwrap_or(f32::INFINITY)
    }

    fn upright(&self, candidate: Candidate, centre: Point, price: f32) -> Place {
        self.place(candidate, centre, self.chart.turned((1.0, 0.0)), price)
    }

    fn place(&self, candidate: Candidate, centre: Point, along: Point, price: f32) -> Place {
        let (width, height) = candidate.form.size;
        Place {
            area: Footprint::rotated(centre, along, width, height),
            form: candidate.position,
            arrow: candidate.arrow,
            leader: None,
            price: candidate.form.price + price,
            surcharge: 0.0,
        }
    }

    /// Offers a place, with a price for each pixel of the lanes that it covers besides the one at `own_y`.
    fn offer_over_lanes(&self, search: &mut Search, mut place: Place, price: f32, own_y: f32) {
        if place.price >= search.limit {
            return;
        }
        let bounds = place.area.bounds();
        for &(y, half) in &self.chart.lanes {
            let covered = bounds.bottom().min(y + half) - bounds.y.max(y - half);
            if covered > 0.0 && y != own_y {
                place.price += price * covered;
            }
        }
        self.offer(search, place);
    }

    /// The places at an arrow or a bar, from its start on: along a flat one, and upright beside a steep
    /// one. One of medium slope gets both.
    fn offer_at_line(&self, search: &mut Search, candidate: Candidate, path: &[Point]) {
        let &[from, .., to] = path else { return };
        let length = distance(from, to).max(1.0);
        let step = STEP_PX.max(length / STEPS_MAX);
        let is_loop = from.1 == to.1;
        let sine = self.chart.turned(direction(from, to)).1.abs();

        if sine < FLAT_SINES.1 {
            let nearest = (candidate.form.size.0 / 2.0 + ARROW_END_PX).min(length / 2.0);
            let home = if is_loop {
                length / 2.0
            } else {
                (nearest + 2.0 * ARROW_END_PX).min(length / 2.0)
            };
            let overhang = (candidate.form.size.0 + 2.0 * ARROW_END_PX - length).max(0.0);
            let base = OVERHANG * overhang + WRONG_SLOPE * (sine - FLAT_SINES.0).max(0.0);
            let later = (0..).map(|i| home + i as f32 * step);
            let earlier = (1..).map(|i| home - i as f32 * step);
            let stations = later.take_while(|at| *at <= length - nearest);
            for at in stations.chain(earlier.take_while(|at| *at >= nearest)) {
                let price = base + FAR_ALONG_ARROW * (at - home).abs();
                if price < search.limit {
                    self.offer_along(search, candidate, station(path, at / length), price);
                }
            }
        }

        if sine > FLAT_SINES.0 {
            let base = WRONG_SLOPE * (FLAT_SINES.1 - sine).max(0.0);
            let ends = [from.1, to.1];
            self.visit_stations(ends, &mut |share, off_middle| {
                let from_sender = if is_loop { share - 0.5 } else { share };
                let is_at_head = self.is_final && share > 0.5 && (1.0 - share) * length < AT_HEAD.0;
                let price = base
                    + off_middle
                    + FAR_FROM_SENDER * from_sender.abs() * length * sine
                    + AT_HEAD.1 * f32::from(is_at_head);
                if price < search.limit {
                    self.offer_beside(search, candidate, station(path, share), ends, price);
                }
            });
        }
    }

    /// Passes on the shares of an arrow at which an upright label may stand, each with a price. `ends` are
    /// where the arrow starts and ends across the time axis.
    fn visit_stations(&self, [from, to]: [f32; 2], visit: &mut dyn FnMut(f32, f32)) {
        if self.chart.orientation == Orientation::Down || from == to {
            return ARROW_SHARES.into_iter().for_each(|share| visit(share, 0.0));
        }
        // Between lanes that run across the page, labels line up in the middle.
        let (low, high) = (from.min(to), from.max(to));
        let lanes = &self.chart.lanes;
        let first = lanes.partition_point(|&(y, _)| y <= low + STEP_PX).max(1);
        let end = lanes
            .partition_point(|&(y, _)| y < high - STEP_PX)
            .min(lanes.len() - 1);
        let gaps_max = if self.keeps_first_gap { 1 } else { GAPS_TRIED };
        for crossed in 0..(end + 1).saturating_sub(first).min(gaps_max) {
            let below = if from < to {
                first + crossed
            } else {
                end - crossed
            };
            let [(above, half_above), (below, half_below)] = [lanes[below - 1], lanes[below]];
            let (top, bottom) = (above + half_above, below - half_below);
            // The arrow of a lost message may end in the gap.
            let middle = f32::midpoint(top, bottom).clamp(low, high);
            let reach = ((bottom - top) / 2.0 - SMALL_FONT * 0.6).max(0.0);
            for shift in GAP_SHARES.map(|share| share * reach) {
                if (low..=high).contains(&(middle + shift)) {
                    visit(
                        (middle + shift - from) / (to - from),
                        OFF_MIDDLE * shift.abs(),
                    );
                }
            }
        }
    }

    fn offer_along(&self, search: &mut Search, candidate: Candidate, at: [Point; 2], price: f32) {
        // The text runs from left to right.
        let [(x, y), way] = at;
        let (dx, dy) = self.chart.turned(way);
        let (dx, dy) = if dx < 0.0 { (-dx, -dy) } else { (dx, dy) };
        let along = self.chart.turned((dx, dy));
        let up = self.chart.turned((dy, -dx));
        let other_side = self.by_direction(OTHER_SIDE_OF_ARROW);
        for (side, side_price) in [(1.0, 0.0), (-1.0, other_side)] {
            if price + side_price >= search.limit {
                break;
            }
            // A label at a curve or an arrowhead has to step back.
            for setback in [0.0, 3.0] {
                let offset = side * (candidate.form.size.1 / 2.0 + ARROW_GAPS.0 + setback);
                let centre = (x + offset * up.0, y + offset * up.1);
                let place =
                    self.place(candidate, centre, along, price + side_price + 2.0 * setback);
                self.offer_over_lanes(
                    search,
                    place,
                    self.by_direction(SLANTED_OVER_LANE),
                    f32::NAN,
                );
            }
        }
    }

    /// `ends` are where the arrow starts and ends across the time axis.
    fn offer_beside(
        &self,
        search: &mut Search,
        candidate: Candidate,
        [(x, y), way]: [Point; 2],
        ends: [f32; 2],
        price: f32,
    ) {
        // A slanted arrow needs more distance, or it would touch a corner of the label.
        let (width, height) = candidate.form.size;
        let (dx, dy) = self.chart.turned(way);
        let offset = width / 2.0 + ARROW_GAPS.1 + height / 2.0 * dx.abs() / dy.abs().max(0.2);
        for (side, side_price) in [(-1.0, 0.0), (1.0, self.by_direction(OTHER_SIDE_OF_ARROW))] {
            let (dx, dy) = self.chart.turned((side * offset, 0.0));
            let is_beyond = ends[0] != ends[1] && (y + dy < ends[0]) == (y + dy < ends[1]);
            let price = price + side_price + BEYOND_ARROW * f32::from(is_beyond);
            let place = self.upright(candidate, (x + dx, y + dy), price);
            self.offer_over_lanes(search, place, self.by_direction(OVER_LANE), f32::NAN);
        }
    }

    /// The places in a band from its start on, and those beside its start.
    fn offer_on_band(&self, search: &mut Search, candidate: Candidate, band: Stretch) {
        let Stretch {
            y,
            span: [start, end],
            sides,
            follows_axis,
        } = band;
        let area = self.area;
        let (along, (length, breadth), padding) =
            if follows_axis || self.chart.orientation == Orientation::Right {
                ((1.0, 0.0), candidate.form.size, BAND_PADDING.0)
            } else {
                (
                    (0.0, 1.0),
                    self.chart.turned(candidate.form.size),
                    BAND_PADDING.1,
                )
            };
        let start_x = start.map_or(area.x, |node| self.placement.xs[node]);
        let after_mark = start_x + start.map_or(0.0, |node| self.chart.nodes[node].half.0);
        let first = after_mark.max(area.x) + padding;
        let end_x = self.edge_before(end).min(area.right());
        let over_lane = 2.0 * self.by_direction(OVER_LANE);
        // The first states line up.
        let late = self.by_direction(LATE_IN_BAND) * if start.is_none() { 3.0 } else { 1.0 };

        // At the edge of the picture, the word hangs over to the inner side.
        let inside = (y.min(area.bottom() - breadth / 2.0 - 0.1)).max(area.y + breadth / 2.0 + 0.1);
        let mut x = first;
        while x + length + padding <= end_x && late * (x - first) < search.limit {
            let place = self.place(
                candidate,
                (x + length / 2.0, inside),
                along,
                late * (x - first),
            );
            self.offer_over_lanes(search, place, over_lane, y);
            x += BAND_STEPS.0 + BAND_STEPS.1 * (x - first);
        }

        // Level with the mark, the word is clear of the arrows that leave from there.
        let reach = self.reach_of(start, y).max(MARK_REACH_PX) + BESIDE_PX + breadth / 2.0;
        let first = start_x.max(area.x + length / 2.0);
        for (side, _) in [-1.0, 1.0]
            .into_iter()
            .zip(sides)
            .filter(|(_, is_free)| *is_free)
        {
            let price = |x: f32| self.by_direction(BESIDE_BAND) + late * (x - first) + side;
            let mut x = first;
            while x <= end_x.min(first + length).max(first) && price(x) < search.limit {
                let place = self.place(candidate, (x, y + side * reach), along, price(x));
                self.offer_over_lanes(search, place, 2.0 * over_lane, y);
                x += STEP_PX;
            }
        }
    }

    /// How far a node, or else the band under it, reaches from `y`.
    fn reach_of(&self, node: Option<usize>, y: f32) -> f32 {
        let lanes = &self.chart.lanes;
        let next = lanes.partition_point(|&(lane, _)| lane < y);
        let near = &lanes[next.max(1) - 1..(next + 1).min(lanes.len())];
        let bands = near.iter().map(|&(lane, half)| half - (lane - y).abs());
        bands.fold(
            node.map_or(0.0, |node| self.chart.nodes[node].half.1),
            f32::max,
        )
    }

    fn offer_at_event(&self, search: &mut Search, candidate: Candidate, node: usize, home: f32) {
        let (x, y) = self.point_of(node);
        let (length, breadth) = self.chart.turned(candidate.form.size);
        let reach = self.reach_of(Some(node), y) + BESIDE_PX + breadth / 2.0;
        // Only the number of a step is centred on its event, and not the words beside it.
        let pivot = self.chart.turned((candidate.form.pivot, 0.0)).0;
        let own_length = length - 2.0 * pivot.abs();
        let over_lane = self.by_direction(OVER_LANE);
        for (side, side_price) in [(home, 0.0), (-home, self.by_direction(OTHER_SIDE_OF_LANE))] {
            for (setback, setback_price) in SETBACKS {
                let price = side_price + setback_price;
                for (share, px, shift_price) in SHIFTS {
                    if price + shift_price + candidate.form.price >= search.limit {
                        break;
                    }
                    let shift = share * own_length + px;
                    for shift in [shift, -shift]
                        .into_iter()
                        .take(1 + usize::from(share > 0.0))
                    {
                        let centre = (x + shift - pivot, y + side * (reach + setback));
                        let place = self.upright(candidate, centre, price + shift_price);
                        self.offer_over_lanes(search, place, over_lane, f32::NAN);
                    }
                }
            }
        }

        // Where arrows or tracks are on both sides, the lane itself still has room.
        let reach = self.chart.nodes[node].half.0 + BESIDE_PX + 2.0 + length / 2.0;
        let on_lane = 2.0 * self.by_direction(OTHER_SIDE_OF_LANE);
        for (side, price) in [(1.0, on_lane), (-1.0, on_lane + 10.0)] {
            let place = self.upright(candidate, (x + side * reach, y), price);
            self.offer_over_lanes(search, place, over_lane, y);
        }
        // A value must be readable, so inside a fan of arrows it moves back along its lane.
        if self.chart.labels[search.label].subject == Subject::Note
            && search.limit > LAST_RESORT_MIN
        {
            for back in (1..=BACK_STEPS).map(|step| f32::from(step) * BACK_STEP_PX) {
                let place = self.upright(candidate, (x - reach - back, y), on_lane + back);
                self.offer_over_lanes(search, place, over_lane, y);
            }
        }
    }

    /// Without room at its owner, a label takes the nearest free place. A caption refers to a step's number,
    /// and every size has the same words.
    fn offer_with_leader(&self, search: &mut Search, candidate: Candidate, label: &Label) {
        let base = match label.subject {
            Subject::Number(_) if candidate.form.pivot == 0.0 => 0.0,
            Subject::Message | Subject::State(_) if !self.chart.may_omit => STRANDED,
            _ => return,
        };
        if search.limit <= base.max(LAST_RESORT_MIN) {
            return;
        }
        let Some((x, y)) = self.owner_of(label) else {
            return;
        };
        let arrow = match &label.anchor {
            Anchor::Arrows(arrows) => arrows[0],
            _ => 0,
        };
        let grid = (-LEADER_REACH_PX..=LEADER_REACH_PX)
            .step_by(LEADER_STEP_PX)
            .map(f32::from);
        // A long text has to go further.
        let stretch =
            (self.chart.turned(candidate.form.size).0 / LEADER_STEP_PX as f32 / 3.0).max(1.0);
        for dx in grid.clone().map(|dx| dx * stretch) {
            for dy in grid.clone() {
                let price = base + LEADER * (dx.abs() / stretch + dy.abs());
                let place = Place {
                    leader: Some((x, y)),
                    arrow,
                    ..self.upright(candidate, (x + dx, y + dy), price)
                };
                self.offer_over_lanes(search, place, 1.0, f32::NAN);
            }
        }
    }

    /// A point in view on what a label belongs to.
    fn owner_of(&self, label: &Label) -> Option<Point> {
        match label.anchor {
            Anchor::Event { node, .. } => Some(self.point_of(node)),
            Anchor::Band(Stretch { y, span, .. }) => {
                let start = span[0].map_or(self.area.x, |node| self.placement.xs[node]);
                Some((start.max(self.area.x) + STEP_PX, y))
            }
            Anchor::Arrows(ref arrows) => {
                let path = &self.placement.paths[arrows[0]];
                let shares = ARROW_SHARES.into_iter().chain([0.03, 0.97]);
                let mut points = shares.map(|share| station(path, share)[0]);
                (path.len() > 1).then(|| points.find(|&point| self.area.contains(point)))?
            }
            Anchor::Bar(_) | Anchor::Offsets { .. } => None,
        }
    }

    /// The places at the ends of a bar, which take no time, and those of an arrow along it.
    fn offer_at_bar(&self, search: &mut Search, candidate: Candidate, node: usize) {
        let (_, body) = self.chart.nodes[node].parts[0];
        let (x, y) = (self.placement.xs[node], body.centre.1);
        let reach = body.half.1 + BESIDE_PX + self.chart.turned(candidate.form.size).1 / 2.0;
        for (side, price) in [(1.0, 0.0), (-1.0, 1.0)] {
            let place = self.upright(candidate, (x, y + side * reach), price);
            self.offer_over_lanes(search, place, self.by_direction(OVER_LANE), f32::NAN);
        }
        for x in [x - body.half.0, x + body.half.0] {
            self.offer_at_line(
                search,
                candidate,
                &[(x, y - body.half.1), (x, y + body.half.1)],
            );
        }
    }
}

/// The point at a share of a path, and the path's direction there.
fn station(path: &[Point], share: f32) -> [Point; 2] {
    let position = share.clamp(0.0, 0.999) * (path.len() - 1) as f32;
    let [from, to] = [path[position as usize], path[position as usize + 1]];
    [lerp(from, to, position.fract()), direction(from, to)]
}
