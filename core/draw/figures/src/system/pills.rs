//! Places the name of each message on its arrow.
//!
//! Placing pills anew in each frame would make them jump. Instead each gets a [`Track`] for the
//! rest of its flight, on which it meets no card or earlier pill. Only a pill at rest also avoids
//! the labels of links. A pill that finds no track slides, then shortens, and then becomes a dot.
//! If no other pill has that dot's name, a callout gives it.

use super::TEXT;
use super::flight::{Flight, FlightKey, elapsed_share};
use super::links::{ARROWHEAD_LENGTH, Arrow};
use super::path::{Path, entry_into, is_within, to_the_right};
use super::row::{OUTLINE_WIDTH, abbreviate};
use crate::drawing::{Drawing, Font};
use crate::geometry::distance_to_segment;
use lightcone_base::sort::sort_by_key;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect};
use lightcone_trace::hints::Hue;

const PILL_HEIGHT: f32 = 1.36;
/// The size of a pill whose shortest wording would not fit otherwise.
const SMALL_PILL_SHARE: f32 = 0.82;
pub(super) const DOT_SIZE: f32 = 0.66;
/// A wider text would hide too much.
const TEXT_WIDTH_MAX: f32 = 12.0;
/// Between a pill and anything else.
const CLEARANCE: f32 = 0.1;
/// The distance between the positions at which a pill is tried.
const SAMPLE_STEP: f32 = 0.35;
/// With more messages, and in a still picture, a label is repeated only where it covers no other arrow.
const ALL_NAMED_MAX: usize = 8;
/// How far a pill that has slipped aside still reaches across its arrow.
const SLIP_OVERLAP: f32 = 0.35;
/// No picture has room for more pills, so further messages do not look for any, and each label
/// appears once.
const ATTEMPTS_MAX: usize = 20;
/// Curved tracks are compared over this many intervals, in each of which they count as straight.
const INTERVALS: usize = 24;
/// The farthest that a moving dot may jump to become a pill.
const JUMP_MAX: f32 = 0.5;
/// A moving message is a dot rather than a pill that is further from its true place, as a share of
/// its way.
const DISPLACEMENT_MAX: f32 = 0.35;
/// How far from its dot a callout may be, and in which directions.
const CALLOUT_GAPS: [f32; 3] = [0.7, 1.9, 3.4];
const CALLOUT_DIRECTIONS: [Point; 8] = [
    (0.0, -1.0),
    (0.0, 1.0),
    (1.0, 0.0),
    (-1.0, 0.0),
    (0.7, -1.0),
    (-0.7, -1.0),
    (0.7, 1.0),
    (-0.7, 1.0),
];

// Costs, in the unit of a pill that is a whole arrow away from where its message is.
const SHORTER_WORDING_COST: f32 = 0.6;
/// For pills that together are as wide as the picture.
const CROWDING_COST: f32 = 0.4;
/// How far a pill slips to the right of its arrow, and the cost of that. A moving pill keeps right,
/// or it would bar the way of the next message in the opposite direction.
const STILL_SLIPS: &[(f32, f32)] = &[
    (0.0, 0.0),
    (0.4, 0.12),
    (0.75, 0.22),
    (-0.7, 0.3),
    (1.0, 0.4),
];
const MOVING_SLIPS: &[(f32, f32)] = &[(1.0, 0.0), (0.5, 0.3), (0.0, 0.35), (-1.0, 0.6)];
const COVERED_CONNECTION_COST: f32 = 0.3;
const CALLOUT_COST_PER_EM: f32 = 0.25;
const COVERED_ARROW_COST: f32 = 0.7;
/// A pill that nearly touches a foreign card or a label seems to belong to it.
const NEAR_OBSTACLE_COST: f32 = 0.55;
const COVERED_WALL_COST: f32 = 0.9;
const COVERED_TIP_COST: f32 = 0.6;
const WRONG_ORDER_COST: f32 = 1.5;

/// The steady movement of a pill or a dot along its arrow.
#[derive(Clone, Debug)]
pub(super) struct Track {
    key: FlightKey,
    pub path: Path,
    /// `None` for a dot.
    pub text: Option<String>,
    pub size: Point,
    /// From the arrow to the pill's centre. Only a callout does not touch its arrow.
    slip: Point,
    is_callout: bool,
    /// Its positions on the path at the two times.
    positions: (f32, f32),
    times_us: (f64, f64),
}

impl Track {
    fn position(&self, now_us: f64) -> f32 {
        let (start, end) = self.positions;
        start + (end - start) * elapsed_share(self.times_us.0, self.times_us.1, now_us)
    }

    fn centre_at(&self, position: f32) -> Point {
        let (x, y) = self.path.at(position);
        (x + self.slip.0, y + self.slip.1)
    }

    pub(super) fn centre(&self, now_us: f64) -> Point {
        self.centre_at(self.position(now_us))
    }

    fn rect_at(&self, position: f32) -> Rect {
        Rect::around(self.centre_at(position), self.size.0, self.size.1)
    }

    /// Whether a line passes under the pill, whose ends are round.
    fn covers(&self, position: f32, line: &Path) -> bool {
        if !line.touches(self.rect_at(position).padded(CLEARANCE, CLEARANCE)) {
            return false;
        }
        let (x, y) = self.centre_at(position);
        let (width, height) = self.size;
        let mut spine = (-5..=5).map(|step| (x + (width - height) * step as f32 / 10.0, y));
        spine.any(|at| {
            let mut distances = line.segments().map(|(a, b)| distance_to_segment(at, a, b));
            distances.any(|distance| distance < height / 2.0 + CLEARANCE)
        })
    }

    /// Draws it around the origin.
    pub(super) fn draw(&self, flight: &Flight) -> Drawing {
        let mut drawing = Drawing::default();
        let rect = Rect::around((0.0, 0.0), self.size.0, self.size.1);
        let ink = ColourRole::ink(flight.hue);
        if self.is_callout {
            let dot = (-self.slip.0, -self.slip.1);
            drawing.line(dot, (0.0, 0.0), OUTLINE_WIDTH, ink);
            drawing.fill(Rect::around(dot, DOT_SIZE, DOT_SIZE), DOT_SIZE / 2.0, ink);
        }
        match &self.text {
            None => drawing.fill(rect, rect.h / 2.0, ink),
            Some(text) => {
                drawing.fill(rect, rect.h / 2.0, ColourRole::Paper);
                drawing.outline(rect, rect.h / 2.0, OUTLINE_WIDTH, ink);
                let font = font_of(flight).sized(rect.h / PILL_HEIGHT);
                drawing.text((0.0, -0.02), text, font);
            }
        }
        drawing
    }
}

fn font_of(flight: &Flight) -> Font {
    TEXT.bold_if(flight.hue != Hue::Grey)
        .centred()
        .in_hue(flight.hue)
}

/// The texts and sizes that a pill can have, best first.
fn pills_of(flight: &Flight) -> Vec<(String, Point)> {
    let mut pills = Vec::new();
    for text in wordings_of(flight) {
        let width = (font_of(flight).width(&text) + 0.9).max(1.6);
        pills.push((text, (width, PILL_HEIGHT)));
    }
    if let Some((text, (width, height))) = pills.last().cloned() {
        pills.push((text, (SMALL_PILL_SHARE * width, SMALL_PILL_SHARE * height)));
    }
    pills
}

/// The wordings that a pill can have, longest first.
fn wordings_of(flight: &Flight) -> Vec<String> {
    let font = font_of(flight);
    let mut wordings = flight.wordings.clone();
    if wordings.iter().any(|text| !text.contains('…')) {
        wordings.retain(|text| !text.contains('…'));
    }
    wordings.retain(|text| font.width(text) <= TEXT_WIDTH_MAX);
    if let (None, Some(shortest)) = (wordings.first(), flight.wordings.last()) {
        for width in [TEXT_WIDTH_MAX, TEXT_WIDTH_MAX / 2.0] {
            wordings.push(abbreviate(shortest, font, width));
        }
    }
    wordings
}

pub(super) struct Planner<'a> {
    pub flights: &'a [Flight],
    pub arrows: &'a [Arrow],
    /// What no pill may cover.
    pub obstacles: &'a [Rect],
    pub wall: Option<&'a Path>,
    pub connections: &'a [Path],
    pub area: Point,
    pub now_us: f64,
    /// Whether time passes. Otherwise only this instant must be free of collisions.
    pub is_moving: bool,
}

/// For each flight, its track once it has one.
type Plan = [Option<Track>];

impl Planner<'_> {
    /// A track for each flight. Those of the previous picture stay if they can.
    pub(super) fn plan(&self, previous: &[Track]) -> Vec<Track> {
        let earlier = Vec::from_iter(self.flights.iter().map(|f| self.earlier_track(f, previous)));
        let mut plan = vec![None; self.flights.len()];
        for (index, track) in earlier.iter().enumerate() {
            let pill = track.filter(|track| track.text.is_some() && !self.collides(track, &plan));
            plan[index] = pill.cloned();
        }

        let mut order = Vec::from_iter(0..self.flights.len());
        sort_by_key(&mut order, |&index| self.flights[index].is_minor);
        // Each label gets one pill before any gets a second.
        let mut attempts = 0;
        for may_repeat in [false, true] {
            if may_repeat && self.flights.len() > ATTEMPTS_MAX {
                break;
            }
            for &index in &order {
                let is_wanted = plan[index].is_none() && may_repeat == self.is_named(index, &plan);
                // Several pills would crowd at a wall.
                let is_spare = may_repeat && self.arrow_of(&self.flights[index]).is_barred;
                if is_wanted && !is_spare && attempts < ATTEMPTS_MAX {
                    attempts += 1;
                    let pill = self.best_pill(index, 0, earlier[index], &plan);
                    let is_optional =
                        may_repeat && (self.flights.len() > ALL_NAMED_MAX || !self.is_moving);
                    let is_clear =
                        |pill: &Track| self.coverage(index, pill, pill.positions.0) == 0.0;
                    plan[index] = pill.filter(|pill| !is_optional || is_clear(pill));
                }
            }
        }

        self.unify_wordings(&earlier, &mut plan);

        // A moving callout would sweep its line over other pills.
        if !self.is_moving && self.flights.len() <= ATTEMPTS_MAX {
            for index in order {
                if !self.is_named(index, &plan) {
                    plan[index] = self.best_callout(index, earlier[index], &plan);
                }
            }
        }
        for index in 0..plan.len() {
            if plan[index].is_none() {
                plan[index] = Some(self.best_dot(index, earlier[index], &plan));
            }
        }
        plan.into_iter().flatten().collect()
    }

    fn arrow_of(&self, flight: &Flight) -> &Arrow {
        let mut arrows = self.arrows.iter();
        let arrow = arrows.find(|arrow| arrow.ends == (flight.from, flight.to));
        arrow.expect("each flight has an arrow")
    }

    fn path_of(&self, flight: &Flight) -> &Path {
        &self.arrow_of(flight).path
    }

    fn earlier_track<'t>(&self, flight: &Flight, previous: &'t [Track]) -> Option<&'t Track> {
        let track = previous.iter().find(|track| track.key == flight.key)?;
        let (start_us, end_us) = track.times_us;
        let rect = track.rect_at(track.position(self.now_us));
        let is_current = start_us <= self.now_us
            && (track.text.is_none() || !self.obstacles.iter().any(|other| other.overlaps(&rect)))
            && end_us == flight.arrive_us as f64
            && track.path == *self.path_of(flight)
            && track
                .text
                .iter()
                .all(|text| wordings_of(flight).contains(text));
        is_current.then_some(track)
    }

    /// Whether a message with the same label has a pill.
    fn is_named(&self, index: usize, plan: &Plan) -> bool {
        let wordings = &self.flights[index].wordings;
        let mut planned = self.flights.iter().zip(plan);
        planned.any(|(flight, track)| track.is_some() && flight.wordings == *wordings)
    }

    /// A dot that stands at the start of its arrow.
    fn new_track(&self, flight: &Flight) -> Track {
        Track {
            key: flight.key,
            path: self.path_of(flight).clone(),
            size: (DOT_SIZE, DOT_SIZE),
            text: None,
            slip: (0.0, 0.0),
            is_callout: false,
            positions: (0.0, 0.0),
            times_us: (self.now_us, flight.arrive_us as f64),
        }
    }

    /// Gives the new pills of one kind the same form, so that the kind has one name.
    fn unify_wordings(&self, earlier: &[Option<&Track>], plan: &mut Plan) {
        for (index, flight) in self.flights.iter().enumerate() {
            if plan[index].is_none() || earlier[index].is_some() {
                continue;
            }
            let rank_of = |flight: &Flight, track: &Option<Track>| {
                let text = track.as_ref()?.text.as_ref()?;
                wordings_of(flight)
                    .iter()
                    .position(|wording| wording == text)
            };
            let alike = self.flights.iter().zip(&*plan).filter(|(other, _)| {
                other.kind == flight.kind && other.wordings.len() == flight.wordings.len()
            });
            let shortest = alike
                .filter_map(|(other, track)| rank_of(other, track))
                .max();
            if shortest > rank_of(flight, &plan[index])
                && let Some(rank) = shortest
            {
                let longer = plan[index].take();
                plan[index] = self.best_pill(index, rank, None, plan).or(longer);
            }
        }
    }

    /// `first_rank` is the number of longer wordings to skip.
    fn best_pill(
        &self,
        index: usize,
        first_rank: usize,
        earlier: Option<&Track>,
        plan: &Plan,
    ) -> Option<Track> {
        let flight = &self.flights[index];
        let (dx, dy) = self.path_of(flight).heading();
        let room = self.room_on_arrow(index, plan);
        let slips = if self.is_moving {
            MOVING_SLIPS
        } else {
            STILL_SLIPS
        };
        let mut best = Best::default();
        for (rank, (text, size)) in pills_of(flight).into_iter().enumerate().skip(first_rank) {
            if extent_along(size, (dx, dy)) > room {
                continue;
            }
            let crowding = self.flights.len().min(ALL_NAMED_MAX) as f32 * size.0 / self.area.0;
            let wording_cost = SHORTER_WORDING_COST * rank as f32 + CROWDING_COST * crowding;

            // The pill slides along its straight side, and then moves off at a right angle.
            let slide = (size.0 - size.1) / 2.0 * (-4.0 * dy).clamp(-1.0, 1.0);
            let right = to_the_right((slide, 0.0), (dx, dy), size.1 / 2.0 - SLIP_OVERLAP);
            for &(share, slip_cost) in slips {
                let cost = wording_cost + slip_cost;
                if best.is_beaten_by(cost) {
                    let slip = (share * right.0, share * right.1);
                    let track = Track {
                        text: Some(text.clone()),
                        size,
                        slip,
                        ..self.new_track(flight)
                    };
                    self.try_positions(index, track, cost, earlier, plan, &mut best);
                }
            }
        }
        best.track
    }

    /// The length that a pill can take without hiding the dots of other messages on its arrow.
    fn room_on_arrow(&self, index: usize, plan: &Plan) -> f32 {
        if self
            .neighbours(index)
            .all(|(other, _)| plan[other].is_some())
        {
            return f32::INFINITY;
        }
        let path = self.path_of(&self.flights[index]);
        let mut room = path.length() - ARROWHEAD_LENGTH - SAMPLE_STEP;
        for (other, _) in self.neighbours(index) {
            let size = plan[other]
                .as_ref()
                .map_or((DOT_SIZE, DOT_SIZE), |track| track.size);
            room -= extent_along(size, path.heading());
        }
        room
    }

    /// A dot on an arrow that has no room for a pill, with its name nearby.
    fn best_callout(&self, index: usize, earlier: Option<&Track>, plan: &Plan) -> Option<Track> {
        let flight = &self.flights[index];
        let (text, size) = pills_of(flight).pop()?;
        let path = self.path_of(flight);
        let middle = path.at(path.length() / 3.0);
        let mut best = Best::default();
        for gap in CALLOUT_GAPS {
            for (across, down) in CALLOUT_DIRECTIONS {
                let slip = (across * (size.0 / 2.0 + gap), down * (size.1 / 2.0 + gap));
                let leader = Path::straight(middle, (middle.0 + slip.0, middle.1 + slip.1));
                let cost = CALLOUT_COST_PER_EM * gap;
                // Beyond the wall, a message would seem to have got through.
                let is_barred = self
                    .wall
                    .is_some_and(|wall| !leader.crossings(wall).is_empty())
                    || self.obstacles.iter().any(|rect| leader.touches(*rect));
                if best.is_beaten_by(cost) && !is_barred {
                    let track = Track {
                        text: Some(text.clone()),
                        size,
                        slip,
                        is_callout: true,
                        ..self.new_track(flight)
                    };
                    self.try_positions(index, track, cost, earlier, plan, &mut best);
                }
            }
        }
        best.track
    }

    fn best_dot(&self, index: usize, earlier: Option<&Track>, plan: &Plan) -> Track {
        // A moving dot passes under pills rather than jump.
        if let Some(dot) = earlier.filter(|track| track.text.is_none())
            && (self.is_moving || !self.collides(dot, plan))
        {
            return dot.clone();
        }
        let flight = &self.flights[index];
        let mut dot = self.new_track(flight);
        let mut best = Best::default();
        if self.flights.len() <= 2 * ATTEMPTS_MAX {
            self.try_positions(index, dot.clone(), 0.0, earlier, plan, &mut best);
        }
        best.track.unwrap_or_else(|| {
            let length = dot.path.length();
            let start = (0.15 + 0.7 * flight.progress(self.now_us)) * length;
            dot.positions = (start, 0.85 * length);
            dot
        })
    }

    fn try_positions(
        &self,
        index: usize,
        mut track: Track,
        base_cost: f32,
        earlier: Option<&Track>,
        plan: &Plan,
        best: &mut Best,
    ) {
        let length = track.path.length().max(0.1);
        let stretches = self.free_stretches(&track);
        let (Some(&(earliest, _)), Some(&(_, latest))) = (stretches.first(), stretches.last())
        else {
            return;
        };
        let wish = match earlier {
            Some(earlier) => earlier.position(self.now_us),
            None => self.wished_position(index, &track, (earliest, latest)),
        };
        let tolerance = DISPLACEMENT_MAX * (latest - earliest).max(PILL_HEIGHT);
        let jump_max = match earlier {
            _ if !self.is_moving => f32::INFINITY,
            Some(dot) if dot.text.is_none() => JUMP_MAX,
            _ => tolerance,
        };
        let end_shares: &[f32] = if self.is_moving {
            &[1.0, 0.85, 0.7]
        } else {
            &[1.0]
        };

        for (first, last) in stretches {
            let spread = (0..=8).map(|step| first + (last - first) * step as f32 / 8.0);
            for start in [wish.clamp(first, last)].into_iter().chain(spread) {
                let mut start_cost = base_cost + (start - wish).abs() / length;
                if !best.is_beaten_by(start_cost) || (start - wish).abs() > jump_max {
                    continue;
                }
                start_cost += self.disorder(index, start, plan);

                for share in end_shares {
                    let end = start + (last - start) * share;
                    track.positions = (start, end);
                    if !self.is_moving || latest - end <= tolerance {
                        self.consider(index, &track, start_cost, plan, best);
                    }
                }
            }
        }
    }

    fn consider(&self, index: usize, track: &Track, mut cost: f32, plan: &Plan, best: &mut Best) {
        let (start, end) = track.positions;
        if self.is_moving {
            // A pill that hardly moves does not show how far its message has come.
            cost += 1.0 - (end - start) / track.path.length().max(0.1);
        }
        if !best.is_beaten_by(cost) || self.collides(track, plan) {
            return;
        }

        // A moving pill soon leaves behind an arrow that only crosses its own.
        let shares: &[f32] = if self.is_moving {
            &[0.15, 0.5, 0.85]
        } else {
            &[0.0]
        };
        for share in shares {
            cost +=
                self.coverage(index, track, start + share * (end - start)) / shares.len() as f32;
        }
        if best.is_beaten_by(cost) {
            best.cost = cost;
            best.track = Some(track.clone());
        }
    }

    /// The other flights on the same arrow, each with whether it is ahead of this one.
    fn neighbours(&self, index: usize) -> impl Iterator<Item = (usize, bool)> {
        let flight = &self.flights[index];
        // Of messages that start together, the one that arrives first is ahead.
        let rank = |i: usize| {
            let flight = &self.flights[i];
            (-flight.progress(self.now_us), flight.arrive_us, i)
        };
        let others = self.flights.iter().enumerate();
        others
            .filter(move |&(i, other)| {
                i != index && (other.from, other.to) == (flight.from, flight.to)
            })
            .map(move |(i, _)| (i, rank(i) < rank(index)))
    }

    /// Where the message is, with room for those behind it.
    fn wished_position(&self, index: usize, track: &Track, (first, last): (f32, f32)) -> f32 {
        let extent = extent_along(track.size, track.path.heading());
        let followers = self.neighbours(index).filter(|(_, is_ahead)| !is_ahead);
        // In a still picture, only the arrow on both sides of a pill tells where it is going.
        let (least, most) = if self.is_moving {
            (0.05, 1.0)
        } else {
            (0.18, 0.82)
        };
        let progress = self.flights[index].progress(self.now_us);
        let travelled = (least + progress * (most - least)) * (last - first);
        (first + travelled.max(followers.count() as f32 * extent)).min(last)
    }

    /// The cost of the other lines that a pill covers at a position, and of what it comes close to.
    fn coverage(&self, index: usize, track: &Track, position: f32) -> f32 {
        let flight = &self.flights[index];
        let rect = track.rect_at(position);
        let mut cost = 0.0;
        for arrow in self.arrows.iter().take(2 * ATTEMPTS_MAX) {
            if arrow.ends == (flight.from, flight.to) && !track.is_callout {
                continue;
            }
            if track.covers(position, &arrow.path) {
                cost += COVERED_ARROW_COST;
            }
            // Beside a foreign cross, a message would seem to be lost.
            let reach = if arrow.is_barred { 1.2 } else { 0.4 };
            if rect.padded(reach, reach).contains(arrow.path.end()) {
                cost += COVERED_TIP_COST;
            }
        }
        let ends = [track.path.at(0.0), track.path.end()];
        let is_foreign =
            |other: &Rect| !ends.iter().any(|end| other.padded(1.2, 1.2).contains(*end));
        let surroundings = rect.padded(0.8, 0.5);
        if self
            .obstacles
            .iter()
            .any(|other| other.overlaps(&surroundings) && is_foreign(other))
        {
            cost += NEAR_OBSTACLE_COST;
        }
        if self.wall.is_some_and(|wall| track.covers(position, wall)) {
            cost += COVERED_WALL_COST;
        }
        if self
            .connections
            .iter()
            .any(|line| track.covers(position, line))
        {
            cost += COVERED_CONNECTION_COST;
        }
        cost
    }

    /// The cost of a position that suggests the wrong order.
    fn disorder(&self, index: usize, position: f32, plan: &Plan) -> f32 {
        let mut cost = 0.0;
        for (other, is_ahead) in self.neighbours(index) {
            let looks_ahead = plan[other]
                .as_ref()
                .map(|t| t.position(self.now_us) > position);
            if looks_ahead == Some(!is_ahead) {
                cost += WRONG_ORDER_COST;
            }
        }
        cost
    }

    /// The intervals of its path in which a pill covers neither an obstacle nor its arrowhead.
    fn free_stretches(&self, track: &Track) -> Vec<(f32, f32)> {
        // Obstacles grow by the pill's size, so that only its centre has to be followed.
        let grown = |rect: &Rect| {
            rect.padded(
                track.size.0 / 2.0 + CLEARANCE,
                track.size.1 / 2.0 + CLEARANCE,
            )
        };
        let mut obstacles = Vec::from_iter(self.obstacles.iter().map(grown));
        obstacles.retain(|rect| {
            track
                .path
                .touches(rect.padded(track.slip.0.abs(), track.slip.1.abs()))
        });
        obstacles.push(grown(&tip_of(&track.path)));

        let mut stretches: Vec<(f32, f32)> = Vec::new();
        let mut previous_centre = None;
        let last_position = track.path.length() - ARROWHEAD_LENGTH - DOT_SIZE / 2.0;
        for step in 0..=(last_position / SAMPLE_STEP) as usize {
            let position = step as f32 * SAMPLE_STEP;
            let centre = track.centre_at(position);
            let from = previous_centre.unwrap_or(centre);
            let is_free = is_within(Rect::around(centre, track.size.0, track.size.1), self.area)
                && obstacles
                    .iter()
                    .all(|rect| entry_into(*rect, from, centre).is_none());
            match stretches.last_mut() {
                _ if !is_free => {}
                Some((_, last)) if previous_centre.is_some() => *last = position,
                _ => stretches.push((position, position)),
            }
            previous_centre = is_free.then_some(centre);
        }
        stretches
    }

    fn collides(&self, track: &Track, plan: &Plan) -> bool {
        let crosses = |callout: &Track, pill: &Track| {
            let position = callout.position(self.now_us);
            let leader = Path::straight(callout.path.at(position), callout.centre_at(position));
            let rect = pill.rect_at(pill.position(self.now_us));
            leader.touches(rect.padded(DOT_SIZE / 2.0, DOT_SIZE / 2.0))
        };
        let mut others = plan.iter().flatten();
        others.any(|other| self.meet(track, other) || (track.is_callout && crosses(track, other)))
    }

    fn meet(&self, a: &Track, b: &Track) -> bool {
        // They overlap while the offset between their centres lies in this rectangle.
        let near = Rect::around((0.0, 0.0), a.size.0 + b.size.0, a.size.1 + b.size.1);
        let near = near.padded(CLEARANCE, CLEARANCE);
        let offset = |at_us: f64| {
            let [a, b] = [a.centre(at_us), b.centre(at_us)];
            (a.0 - b.0, a.1 - b.1)
        };
        let mut from = offset(self.now_us);
        if !self.is_moving {
            return near.contains(from);
        }

        let is_straight = a.path.0.len() == 2 && b.path.0.len() == 2;
        let intervals = if is_straight { 1 } else { INTERVALS };
        let duration_us = (a.times_us.1.min(b.times_us.1) - self.now_us).max(0.0);
        (1..=intervals).any(|step| {
            let to = offset(self.now_us + duration_us * step as f64 / intervals as f64);
            entry_into(near, std::mem::replace(&mut from, to), to).is_some()
        })
    }
}

/// How much of an arrow a pill takes, with the gap to the next.
fn extent_along((width, height): Point, (dx, dy): Point) -> f32 {
    (width / dx.abs()).min(height / dy.abs()) + 4.0 * CLEARANCE
}

/// The area of an arrowhead.
fn tip_of(path: &Path) -> Rect {
    let middle = path.at(path.length() - 0.4 * ARROWHEAD_LENGTH);
    Rect::around(middle, ARROWHEAD_LENGTH, ARROWHEAD_LENGTH)
}

#[derive(Default)]
struct Best {
    track: Option<Track>,
    cost: f32,
}

impl Best {
    fn is_beaten_by(&self, cost: f32) -> bool {
        self.track.is_none() || cost < self.cost
    }
}
