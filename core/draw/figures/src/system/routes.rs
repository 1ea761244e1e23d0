//! The fixed way between each two cards: the straightest that touches no other.

use super::card::Detail;
use super::layout::Layout;
use super::path::{Path, gaps, is_within, to_the_right};
use super::seating::Seat;
use crate::geometry::{direction, distance, is_left_of_line, lerp};
use lightcone_base::sort::sort_by_key;
use lightcone_diagram::scene::geometry::centre;
use lightcone_diagram::scene::{Point, Rect};
use std::ops::RangeInclusive;

/// Between a card and the end of a line.
const END_GAP: f32 = 0.12;
/// How far a curve's control points lie beside the straight line.
const BENDS: [f32; 6] = [1.5, 3.0, 4.5, 7.0, 10.0, 14.0];
/// How far along the line they lie. At 0, a curve leaves at a right angle, past close neighbours.
const SHOULDERS: [f32; 2] = [0.3, 0.0];
/// Curves take long to check, so further pairs of anchors get any only if these have failed.
const CURVED_ENDS_MAX: usize = 20;
/// The room that a pill needs beside its arrow.
const PILL_CLEARANCE: f32 = 0.85;
/// For comparison, a gentle curve costs about 3.
const NEAR_CARD_COST: f32 = 4.0;
const UNDER_CARD_COST: f32 = 100.0;

/// On rings of these sizes, many links would meet at a card's corner, so each gets its own port.
const PORTED_RING_SIZES: RangeInclusive<usize> = 6..=10;

/// A place on the side of a card that faces the middle.
#[derive(Clone, Copy)]
struct Port {
    at: Point,
    /// The unit vector that points away from the card.
    normal: Point,
}

/// The search for one route.
struct Search {
    foreign_cards: Vec<Rect>,
    area: Point,
    lane_offset: f32,
    best: Path,
    best_cost: f32,
}

impl Layout {
    /// How far messages keep to the right, so that opposite ones can pass.
    pub(super) fn lane_offset(&self) -> f32 {
        let offset = |detail: &Detail| match detail {
            _ if self.bar.is_some() => 0.3,
            Detail::Rows(_) if !self.has_ports() => 0.75,
            Detail::Lines(1) => 0.3,
            _ => 0.45,
        };
        self.details
            .iter()
            .map(offset)
            .fold(f32::INFINITY, f32::min)
    }

    /// The middle of a link, from the edge of one card to that of the other.
    pub(super) fn link(&self, from: usize, to: usize) -> Path {
        self.path(from, to, 0.0)
    }

    /// The way of messages in one direction.
    pub(super) fn lane(&self, from: usize, to: usize) -> Path {
        self.path(from, to, if from == to { 0.0 } else { self.lane_offset() })
    }

    fn path(&self, from: usize, to: usize, offset: f32) -> Path {
        let [low, high] = [from.min(to), from.max(to)];
        let cached = &self.routes[low * self.cards.len() + high];
        let route = cached.get_or_init(|| self.find_route(low, high)).clone();
        let route = if from == low { route } else { route.reversed() };

        let [start, end] = [from, to].map(|end| self.terminal(end).padded(END_GAP, END_GAP));
        let backwards = route.shifted(offset).ending_at(end).reversed();
        backwards.ending_at(start).reversed()
    }

    /// The bar that stands for a process, if it is the bus.
    pub(super) fn bar_of(&self, process: usize) -> Option<Rect> {
        match self.seats[process] {
            Seat::Bus => self.bar,
            _ => None,
        }
    }

    /// Where a process's messages start and end.
    pub(super) fn terminal(&self, process: usize) -> Rect {
        self.bar_of(process).unwrap_or(self.cards[process])
    }

    fn ring(&self) -> impl Iterator<Item = usize> {
        (0..self.seats.len()).filter(|&process| self.seats[process] == Seat::Ring)
    }

    fn has_ports(&self) -> bool {
        PORTED_RING_SIZES.contains(&self.ring().count())
    }

    /// A card without the end that has a close neighbour above or below it.
    fn open_part(&self, process: usize) -> Rect {
        let card = self.cards[process];
        let mut part = card;
        for other in self.ring().map(|member| self.cards[member]) {
            let (across, down) = gaps(card, other);
            let is_right = other.x > card.x;
            let is_outward = is_right == (centre(card).0 > self.area.0 / 2.0);
            if across < 1.0 && (0.0..card.h).contains(&down) && is_outward {
                part.w = (card.w + across - 1.0).max(card.w / 2.0);
                part.x = if is_right {
                    card.x
                } else {
                    card.x + card.w - part.w
                };
            }
        }
        part
    }

    /// The ports of a card lie in the order of the ring, so that its links do not cross each other.
    /// Neighbours and clients have none.
    fn port(&self, process: usize, other: usize) -> Option<Port> {
        let count = self.ring().count();
        let place = |member: usize| self.ring().position(|seated| seated == member);
        let ahead = (place(other)? + count - place(process)?) % count;
        if !self.has_ports() || ahead == 1 || ahead == count - 1 {
            return None;
        }

        let card = self.open_part(process);
        let (x, y) = centre(card);
        let is_beyond = |sign: f32| {
            self.ring()
                .any(|i| sign * (centre(self.cards[i]).1 - y) > 1.0)
        };
        let normal = match [is_beyond(-1.0), is_beyond(1.0)] {
            [false, _] => (0.0, 1.0),
            [_, false] => (0.0, -1.0),
            _ => ((self.area.0 / 2.0 - x).signum(), 0.0),
        };
        let side = (
            x + normal.0 * (card.w / 2.0 - 0.4),
            y + normal.1 * (card.h / 2.0 - 0.4),
        );
        let side_length = if normal.0 == 0.0 { card.w } else { card.h };

        // A portrait's ring runs anticlockwise.
        let member = |steps: usize| self.ring().nth(steps).map(|i| centre(self.cards[i]));
        let is_clockwise = !is_left_of_line(member(2 * count / 3)?, member(0)?, member(count / 3)?);
        let share = (ahead - 2) as f32 / (count - 4) as f32 - 0.5;
        let offset = share * (side_length - 1.6) * if is_clockwise { 1.0 } else { -1.0 };
        Some(Port {
            at: to_the_right(side, normal, offset),
            normal,
        })
    }

    fn find_route(&self, from: usize, to: usize) -> Path {
        let [a, b] = [from, to].map(|process| self.terminal(process));
        let [start, end] = [a, b].map(centre);
        match [from, to].map(|process| self.seats[process] == Seat::Bus) {
            [true, false] => return Path::straight((end.0, start.1), end),
            [false, true] => return Path::straight(start, (start.0, end.1)),
            _ => {}
        }

        let mut search = Search {
            foreign_cards: self.cards.clone(),
            area: self.area,
            lane_offset: self.lane_offset(),
            best: Path::straight(start, end),
            best_cost: f32::INFINITY,
        };
        search.foreign_cards.retain(|card| ![a, b].contains(card));
        if from == to {
            search.try_loops(a);
        } else {
            if let (Some(exit), Some(entry)) = (self.port(from, to), self.port(to, from)) {
                search.try_ports(exit, entry);
            }
            search.try_lines(a, b);
            search.try_ways_through_middle(a, b);
        }
        search.best
    }
}

/// The middle of a card, and points near its sides and corners, each with its cost for a line
/// towards another card.
fn anchors(card: Rect, other: Rect) -> Vec<(Point, f32)> {
    let (x, y) = centre(card);
    let reach_x = (card.w / 2.0 - 1.4).max(0.0);
    let reach_y = (card.h / 2.0 - 0.85).max(0.0);
    let steps = |reach: f32| -> &[f32] {
        if reach > 0.2 {
            &[0.0, -1.0, 1.0]
        } else {
            &[0.0]
        }
    };

    let middles = Path::straight(centre(other), (x, y));
    let natural_exit = middles.ending_at(card).end();
    let mut anchors = Vec::new();
    for across in steps(reach_x) {
        for down in steps(reach_y) {
            let at = (x + across * reach_x, y + down * reach_y);
            // A line that leaves far from its natural place would cross the card's other lines.
            let cost = if at == (x, y) {
                0.0
            } else {
                0.3 + 0.1 * distance(at, natural_exit).powi(2)
            };
            anchors.push((at, cost));
        }
    }
    anchors
}

fn bent(from: Point, to: Point, shoulder: f32, bend: f32) -> Path {
    let control = |share| to_the_right(lerp(from, to, share), direction(from, to), bend);
    Path::curve([from, control(shoulder), control(1.0 - shoulder), to])
}

impl Search {
    /// A link bends only as much as it must to leave its ports at a clear angle.
    fn try_ports(&mut self, exit: Port, entry: Port) {
        for lift in [4.0, 6.0, 9.0] {
            let control = |own: Port, other: Port| {
                let (x, y) = lerp(own.at, other.at, 0.25);
                let height = (x - own.at.0) * own.normal.0 + (y - own.at.1) * own.normal.1;
                let missing = (lift - 1.6 * height).max(0.0);
                (x + missing * own.normal.0, y + missing * own.normal.1)
            };
            let points = [
                exit.at,
                control(exit, entry),
                control(entry, exit),
                entry.at,
            ];
            self.consider(0.5 * lift - 3.0 * NEAR_CARD_COST, &|| Path::curve(points));
        }
    }

    fn try_lines(&mut self, a: Rect, b: Rect) {
        let mut ends = Vec::new();
        let goals = anchors(b, a);
        for (from, from_cost) in anchors(a, b) {
            for &(to, to_cost) in &goals {
                ends.push((from, to, from_cost + to_cost));
            }
        }
        for &(from, to, cost) in &ends {
            self.consider(cost, &|| Path::straight(from, to));
        }
        sort_by_key(&mut ends, |(.., cost)| (100.0 * cost) as u32);
        for batch in ends.chunks(CURVED_ENDS_MAX) {
            self.try_curves(batch);
            if self.best_cost < UNDER_CARD_COST / 2.0 {
                break;
            }
        }
    }

    fn try_curves(&mut self, ends: &[(Point, Point, f32)]) {
        for bend in BENDS {
            for (rank, shoulder) in SHOULDERS.into_iter().enumerate() {
                for &(from, to, cost) in ends {
                    let cost = cost + 2.0 + 0.6 * bend + 3.0 * rank as f32;
                    self.consider(cost, &|| bent(from, to, shoulder, bend));
                    self.consider(cost, &|| bent(from, to, shoulder, -bend));
                }
            }
        }
    }

    /// A card in a tight corner can only be left diagonally.
    fn try_ways_through_middle(&mut self, a: Rect, b: Rect) {
        let middle = (self.area.0 / 2.0, self.area.1 / 2.0);
        let exits = |card: Rect| {
            let (x, y) = centre(card);
            let inwards = ((middle.0 - x).signum(), (middle.1 - y).signum());
            let corner = (
                x + inwards.0 * (card.w / 2.0 - 0.8),
                y + inwards.1 * (card.h / 2.0 - 0.8),
            );
            let mut exits = Vec::new();
            for (across, down) in [(1.0, 1.0), (1.0, 0.5), (0.5, 1.0), (1.0, 0.0), (0.0, 1.0)] {
                for reach in [4.0, 9.0] {
                    let control = (
                        corner.0 + inwards.0 * across * reach,
                        corner.1 + inwards.1 * down * reach,
                    );
                    exits.push((corner, control, reach));
                }
            }
            exits
        };
        let entries = exits(b);
        for (from, first, first_reach) in exits(a) {
            for &(to, second, second_reach) in &entries {
                let cost = 4.0 * NEAR_CARD_COST + 0.3 * (first_reach + second_reach);
                self.consider(cost, &|| Path::curve([from, first, second, to]));
            }
        }
    }

    /// A message to oneself loops out of the side that is furthest from the traffic in the middle.
    fn try_loops(&mut self, card: Rect) {
        let (x, y) = centre(card);
        let middle = (self.area.0 / 2.0, self.area.1 / 2.0);
        for outwards in [(1.0, 0.0), (-1.0, 0.0), (0.0, 1.0), (0.0, -1.0_f32)] {
            let reach = ((card.w / 2.0 - 0.1), (card.h / 2.0 - 0.1));
            let side = (x + outwards.0 * reach.0, y + outwards.1 * reach.1);
            let is_sideways = outwards.1 == 0.0;
            let half_side = if is_sideways { reach.1 } else { reach.0 };
            let half_gap = (half_side - 0.2).min(1.0);
            // A pill is wider than it is high, so a loop to the side must be longer.
            let depths = if is_sideways { [6.0, 2.0] } else { [3.2, 1.6] };
            for slide in [0.0, -1.0, 1.0] {
                let base = to_the_right(side, outwards, slide * (half_side - half_gap - 0.2));
                let from = to_the_right(base, outwards, half_gap);
                let to = to_the_right(base, outwards, -half_gap);
                for (rank, depth) in depths.into_iter().enumerate() {
                    let cost = 5.0 * rank as f32 - 0.1 * distance(base, middle);
                    self.consider(cost, &|| bent(from, to, 0.0, depth));
                }
            }
        }
    }

    fn consider(&mut self, mut cost: f32, make_path: &dyn Fn() -> Path) {
        if cost >= self.best_cost {
            return;
        }
        let path = make_path();
        let lanes = self.lane_offset + 0.05;
        let is_inside =
            |at: &Point| is_within(Rect::around(*at, 2.0 * lanes, 2.0 * lanes), self.area);
        if !path.0.iter().all(is_inside) {
            cost += 3.0 * UNDER_CARD_COST;
        }
        for card in &self.foreign_cards {
            if cost >= self.best_cost {
                return;
            }
            let beside_lanes = card.padded(lanes, lanes);
            if path.touches(beside_lanes.padded(PILL_CLEARANCE, PILL_CLEARANCE)) {
                let is_under = path.touches(beside_lanes);
                cost += if is_under {
                    UNDER_CARD_COST
                } else {
                    NEAR_CARD_COST
                };
            }
        }
        if cost < self.best_cost {
            self.best = path;
            self.best_cost = cost;
        }
    }
}
