//! Places cards of given sizes: they line the edges, so that messages can cross the middle.

use super::path::{entry_into, gaps, is_within};
use crate::geometry::distance;
use lightcone_diagram::scene::geometry::centre;
use lightcone_diagram::scene::{Point, Rect};
use lightcone_trace::NodeId;
use lightcone_trace::cards::Arrangement;

/// Around all cards, for the plate and the tint of a side.
pub(super) const MARGIN: f32 = 0.7;
/// The least gap between any two cards.
pub(super) const GAP_MIN: f32 = 0.45;
const CLIENT_GAP: f32 = 2.4;
/// With a single server, no other stands in the way of distant clients.
const LONE_SERVER_CLIENT_GAP: f32 = 7.0;
/// The links of four or more peers all cross the middle, which needs this many gaps' room.
const MIDDLE_GAPS: f32 = 1.8;
/// The gap that the neighbours of a card in a corner should leave for its links.
const CORNER_OPENING: f32 = 5.0;
/// A larger ring leaves no room for pills between neighbours.
const SMALL_RING_MAX: usize = 10;
const BAR_HEIGHT: f32 = 1.9;
/// A wider gap between neighbours would only make the picture harder to take in.
const GAP_MAX: f32 = 22.0;
/// How far the top and bottom rows of a ring may stay from its ends, as shares of its width.
const INSETS: [f32; 9] = [0.0, 0.06, 0.12, 0.18, 0.24, 0.3, 0.38, 0.46, 0.55];
/// What it costs if a card stands between its two neighbours, as a share of a seating's
/// quality: if their link has to bend, and if it can run between their corners.
const BLOCKED_COST: f32 = 0.13;
const GRAZED_COST: f32 = 0.03;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Seat {
    Ring,
    Left,
    Right,
    Bus,
}

impl Seat {
    pub(super) fn of(process: usize, arrangement: &Arrangement) -> Seat {
        let id = process as NodeId;
        match arrangement {
            Arrangement::Sides { left, .. } if left.contains(&id) => Seat::Left,
            Arrangement::Sides { right, .. } if right.contains(&id) => Seat::Right,
            Arrangement::Bus { node, .. } if *node == id => Seat::Bus,
            _ => Seat::Ring,
        }
    }

    pub(super) fn is_at_side(self) -> bool {
        matches!(self, Seat::Left | Seat::Right)
    }
}

#[derive(Clone)]
pub(super) struct Seating {
    pub cards: Vec<Rect>,
    pub bar: Option<Rect>,
    /// The tightest gap that messages must cross. From 1 on, a pill has enough room.
    pub spacing: f32,
    /// Up to 1, for enough spacing and straight links.
    pub quality: f32,
}

/// The search for the best seating.
struct Search<'a> {
    seats: &'a [Seat],
    /// The processes at a side that do not talk to the ring, and so may stand close to it.
    bystanders: &'a [usize],
    ring: Vec<usize>,
    area: Point,
    /// The gaps across and down at which a pill has enough room.
    wanted_gap: Point,
    /// The seating that is being tried.
    cards: Vec<Rect>,
    best: Option<Seating>,
}

/// Seats cards of `sizes` in an area, unless they would overlap. If `is_portrait`, the sides are
/// above and below the ring.
pub(super) fn seat(
    seats: &[Seat],
    bystanders: &[usize],
    sizes: &[Point],
    area: Point,
    is_portrait: bool,
) -> Option<Seating> {
    // A portrait is a landscape with its axes swapped.
    let turn = |(x, y): Point| if is_portrait { (y, x) } else { (x, y) };
    let turned_rect = |at: Point, size: Point| Rect::around(turn(at), turn(size).0, turn(size).1);
    let ring = members(seats, Seat::Ring);
    let wanted_gap = match ring.len() {
        ..=6 => (7.5, 3.8),
        7..=SMALL_RING_MAX => (6.0, 3.2),
        _ => (2.0, 1.4),
    };
    let mut search = Search {
        seats,
        bystanders,
        ring,
        area: turn(area),
        wanted_gap: turn(wanted_gap),
        cards: Vec::from_iter(sizes.iter().map(|size| turned_rect((0.0, 0.0), *size))),
        best: None,
    };

    match members(seats, Seat::Bus).first() {
        Some(&bus) => search.try_buses(bus),
        None => search.try_rings(),
    }
    let mut best = search.best?;
    for card in &mut best.cards {
        *card = turned_rect(centre(*card), (card.w, card.h));
    }
    Some(best)
}

fn members(seats: &[Seat], seat: Seat) -> Vec<usize> {
    (0..seats.len()).filter(|&i| seats[i] == seat).collect()
}

/// The `index`th of `count` evenly spaced numbers. A single one is in the middle.
fn spread(index: usize, count: usize, (first, last): (f32, f32)) -> f32 {
    if count == 1 {
        return (first + last) / 2.0;
    }
    first + (last - first) * index as f32 / (count - 1) as f32
}

/// The centres of the first and the last of `count` cards in a line, at most `gap` apart.
fn centred_span(count: usize, card_length: f32, gap: f32, room: f32) -> (f32, f32) {
    let wanted = count.saturating_sub(1) as f32 * (card_length + gap);
    let span = wanted.min(room - 2.0 * MARGIN - card_length);
    ((room - span) / 2.0, (room + span) / 2.0)
}

impl Search<'_> {
    fn put(&mut self, process: usize, at: Point) {
        let Rect { w, h, .. } = self.cards[process];
        self.cards[process] = Rect::around(at, w, h);
    }

    /// Seats a side's clients in a column, and returns the width that they take.
    fn put_column(&mut self, side: Seat) -> f32 {
        let clients = members(self.seats, side);
        let Some(&Rect { w, h, .. }) = clients.first().map(|&first| &self.cards[first]) else {
            return 0.0;
        };
        let x = match side {
            Seat::Left => MARGIN + w / 2.0,
            _ => self.area.0 - MARGIN - w / 2.0,
        };
        let gap = if self.ring.len() == 1 {
            LONE_SERVER_CLIENT_GAP
        } else {
            CLIENT_GAP
        };
        let span = centred_span(clients.len(), h, gap, self.area.1);
        for (index, &client) in clients.iter().enumerate() {
            self.put(client, (x, spread(index, clients.len(), span)));
        }
        w + 1.2
    }

    fn try_rings(&mut self) {
        let left_width = self.put_column(Seat::Left);
        let right_width = self.put_column(Seat::Right);
        let count = self.ring.len();
        let Some(&Rect { w, h, .. }) = self.ring.first().map(|&first| &self.cards[first]) else {
            return self.judge_ring();
        };
        let has_sides = count < self.seats.len();
        let widest_gap = if has_sides || count > 4 {
            self.area.0
        } else {
            GAP_MAX
        };
        let (west, east) = centred_span(2, w, widest_gap, self.area.0);
        let west = west + left_width;
        let east = east - right_width;
        let heights = centred_span(count.max(2), h, GAP_MAX, self.area.1);

        // A few processes can stand in a line: across if they are alone, or else beside clients.
        if count <= 2 || (count == 3 && has_sides) {
            let column_x = match (left_width > 0.0, right_width > 0.0) {
                (true, false) => east,
                (false, true) => west,
                _ => (west + east) / 2.0,
            };
            for index in 0..count {
                let at = if has_sides {
                    (column_x, spread(index, count, heights))
                } else {
                    (spread(index, count, (west, east)), self.area.1 / 2.0)
                };
                self.put(self.ring[index], at);
            }
            self.judge_ring();
        }
        if count <= 2 {
            return;
        }

        let insets = if count > SMALL_RING_MAX {
            &INSETS[..3]
        } else {
            &INSETS
        };
        for at_end in 0..=count - 2 {
            // The ring stays open towards clients. Between two sides, it closes only if it must.
            let is_last_resort = left_width > 0.0 && count > 5 && self.best.is_none();
            let at_left = if left_width > 0.0 { 0 } else { at_end };
            let is_right_open = right_width > 0.0 && !is_last_resort;
            let at_right = if is_right_open { 0 } else { at_end };
            if at_left + at_right > count - 2 || at_left + at_right < at_end {
                break;
            }
            for &a in insets {
                for &b in insets.iter().filter(|&&b| has_sides || a == b) {
                    let rows = (west + a * (east - west), east - b * (east - west));
                    if rows.0 <= rows.1 {
                        self.put_ring([at_left, at_right], rows, (west, east), heights);
                        self.judge_ring();
                    }
                }
            }
        }
    }

    /// Seats the ring clockwise from the top left. `rows` is the span of its top and bottom rows.
    fn put_ring(
        &mut self,
        [at_left, at_right]: [usize; 2],
        rows: (f32, f32),
        (west, east): (f32, f32),
        (north, south): (f32, f32),
    ) {
        let in_rows = self.ring.len() - at_left - at_right;
        let at_top = in_rows / 2;
        let at_bottom = in_rows - at_top;
        // A shorter top row stands above the gaps of the bottom row.
        let stagger = (at_bottom - at_top) as f32 * (rows.1 - rows.0) / (3 * at_top) as f32;

        let mut places = Vec::with_capacity(self.ring.len());
        for i in 0..at_top {
            let span = (rows.0 + stagger, rows.1 - stagger);
            places.push((spread(i, at_top, span), north));
        }
        // Below a single card, the ends of the ring rise, as those of a pentagon do.
        let is_pentagon = at_top == 1 && at_bottom == 2 && at_left == at_right;
        let lift = if is_pentagon {
            0.1 * (south - north)
        } else {
            0.0
        };
        for i in 1..=at_right {
            places.push((east, spread(i, at_right + 2, (north, south)) - lift));
        }
        for i in 0..at_bottom {
            places.push((spread(i, at_bottom, (rows.1, rows.0)), south));
        }
        for i in 1..=at_left {
            places.push((west, spread(i, at_left + 2, (south, north)) - lift));
        }
        for (index, at) in places.into_iter().enumerate() {
            self.put(self.ring[index], at);
        }
    }

    fn judge_ring(&mut self) {
        let mut spacing: f32 = 1.0;
        let mut crowding = 0.0;
        for (i, &card) in self.cards.iter().enumerate() {
            for j in (0..i).rev() {
                let (across, down) = gaps(card, self.cards[j]);
                if across < GAP_MIN && down < GAP_MIN {
                    return;
                }
                let talks =
                    |a: usize, b| self.seats[a] == Seat::Ring && !self.bystanders.contains(&b);
                if talks(i, j) || talks(j, i) {
                    let across = across.max(0.0) / self.wanted_gap.0;
                    let down = down.max(0.0) / self.wanted_gap.1;
                    let room = distance((0.0, 0.0), (across, down));
                    spacing = spacing.min(room);
                    crowding += 1.0 / (room * room);
                }
            }
        }

        if let [first, _, _, _, ..] = self.ring[..] {
            let middle = self.area.1 - 2.0 * (MARGIN + self.cards[first].h);
            spacing = spacing.min(middle.max(0.0) / (MIDDLE_GAPS * self.wanted_gap.1));
        }
        spacing = spacing.min(self.narrowest_corner() / CORNER_OPENING);
        // Crowding only breaks ties, in favour of even gaps.
        let crowding_cost = 0.01 * (crowding / self.cards.len() as f32).min(10.0);
        let quality = spacing.sqrt() * (1.0 - self.detour_cost() - crowding_cost);
        self.keep_if_best(spacing, quality, None);
    }

    /// On a large ring, the least gap between two cards that box in the one between them.
    fn narrowest_corner(&self) -> f32 {
        let count = self.ring.len();
        let card = |index: usize| self.cards[self.ring[index % count]];
        let mut narrowest = f32::INFINITY;
        if count <= SMALL_RING_MAX {
            return narrowest;
        }
        for i in 0..count {
            let (across, down) = gaps(card(i), card(i + 2));
            if across > 0.0 && down > 0.0 {
                narrowest = narrowest.min(distance((0.0, 0.0), (across, down)));
            }
        }
        narrowest
    }

    fn detour_cost(&self) -> f32 {
        let count = self.ring.len();
        if count <= 2 {
            return 0.0;
        }
        let card = |index: usize| self.cards[self.ring[index % count]];
        let mut cost = 0.0;
        for i in 0..count {
            let [before, after] = [card(i), card(i + 2)].map(centre);
            let between = card(i + 1);
            let core = between.padded(-0.22 * between.w, -0.1 * between.h);
            if entry_into(core, before, after).is_some() {
                cost += BLOCKED_COST;
            } else if entry_into(between.padded(1.0, 1.0), before, after).is_some() {
                cost += GRAZED_COST;
            }
        }
        // Three in a line also bar the way between the two sides.
        if count == 3 {
            cost *= 2.0;
        }
        // On a large ring, most cards stand in a line anyway.
        cost.min(4.0 * BLOCKED_COST)
    }

    /// Seats all caches above the bar, or else half of them below it, beside the store.
    fn try_buses(&mut self, bus: usize) {
        let caches = self.ring.clone();
        let store = self.cards[bus];
        let Rect { w, h, .. } = caches.first().map_or(store, |&first| self.cards[first]);
        for above_count in [caches.len(), caches.len() / 2 + 1] {
            let (above, below) = caches.split_at(above_count.min(caches.len()));
            let lower_height = if below.is_empty() {
                store.h
            } else {
                h.max(store.h)
            };
            let free = self.area.1 - 2.0 * MARGIN - h - BAR_HEIGHT - lower_height;
            // No message travels to the store, so its wire is short.
            let lower_wire = if below.is_empty() {
                (0.15 * free).min(1.5)
            } else {
                free / 2.0
            };
            let upper_wire = free - lower_wire;
            let bar = Rect {
                x: MARGIN,
                y: MARGIN + h + upper_wire,
                w: self.area.0 - 2.0 * MARGIN,
                h: BAR_HEIGHT,
            };

            let mut lower_row = below.to_vec();
            lower_row.push(bus);
            let fits_above = self.put_row(above, w, MARGIN);
            let fits_below = self.put_row(&lower_row, w.max(store.w), bar.y + bar.h + lower_wire);
            if fits_above && fits_below && free > 0.0 {
                let spacing = (upper_wire / 5.0).min(1.0);
                self.keep_if_best(spacing, spacing.sqrt(), Some(bar));
            }
        }
    }

    /// Returns whether the cards, which are at most `width` wide, fit side by side.
    fn put_row(&mut self, row: &[usize], width: f32, top: f32) -> bool {
        let span = centred_span(row.len(), width, self.wanted_gap.0, self.area.0);
        for (index, &process) in row.iter().enumerate() {
            let y = top + self.cards[process].h / 2.0;
            self.put(process, (spread(index, row.len(), span), y));
        }
        span.1 - span.0 >= row.len().saturating_sub(1) as f32 * (width + GAP_MIN)
    }

    fn keep_if_best(&mut self, spacing: f32, quality: f32, bar: Option<Rect>) {
        let is_best = self.best.as_ref().is_none_or(|best| quality > best.quality);
        if is_best && self.cards.iter().all(|card| is_within(*card, self.area)) {
            self.best = Some(Seating {
                cards: self.cards.clone(),
                bar,
                spacing,
                quality,
            });
        }
    }
}
