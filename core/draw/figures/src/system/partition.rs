//! A partition: one wall between its two sides, or else a tint and a name for each side.

use super::card::Detail;
use super::labels::{Labels, label_size};
use super::layout::Layout;
use super::network::Partition;
use super::path::{Path, gaps, to_the_right};
use super::{NOTE, TEXT};
use crate::drawing::Drawing;
use crate::geometry::{distance, distance_to_segment, lerp};
use lightcone_diagram::scene::geometry::centre;
use lightcone_diagram::scene::marks::rounded_rect;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, Shape};
use lightcone_trace::hints::Hue;

/// The side of the triangles through which a wall is traced.
const STEP: f32 = 0.5;
/// Many times the steps that a wall across any picture takes.
const STEPS_MAX: usize = 2_000;
/// A wall keeps further from a card than from a link, which counts as this much more distant.
const LINK_HANDICAP: f32 = 2.2;
/// The colours of sides, from the largest on. Those who are cut off have the colour of faults.
const SIDE_HUES: [Hue; 4] = [Hue::Grey, Hue::Red, Hue::Teal, Hue::Purple];

/// What belongs to one side.
#[derive(Default)]
struct Territory {
    cards: Vec<Rect>,
    links: Vec<Path>,
}

impl Territory {
    /// Grows towards its cards and links. Summing the cards rounds the wall's corners.
    fn pull(&self, at: Point) -> f32 {
        let strength = |distance: f32| (distance + 0.02).powi(-4);
        let mut pull = 0.0;
        for card in &self.cards {
            let (across, down) = gaps(*card, Rect::around(at, 0.0, 0.0));
            pull += strength(distance((0.0, 0.0), (across.max(0.0), down.max(0.0))));
        }
        let segments = self.links.iter().flat_map(Path::segments);
        let distances = segments.map(|(a, b)| distance_to_segment(at, a, b));
        pull += strength(LINK_HANDICAP * distances.fold(f32::INFINITY, f32::min));
        // A large side would otherwise leave a lone card no room for its messages.
        pull / self.cards.len() as f32
    }
}

/// The wall, if a single one can separate the sides without cutting any of the `links` within them.
pub(super) fn find_wall(
    layout: &Layout,
    sides: &[usize],
    links: &[(usize, usize)],
) -> Option<Path> {
    let mut territories = [Territory::default(), Territory::default()];
    for (process, &side) in sides.iter().enumerate() {
        let cards = &mut territories.get_mut(side)?.cards;
        cards.push(layout.cards[process]);
        cards.push(layout.terminal(process));
        cards.dedup();
    }
    for &(a, b) in links.iter().filter(|&&(a, b)| sides[a] == sides[b]) {
        // A client uses few of its links, so the wall may graze their lanes rather than give up.
        let links = &mut territories[sides[a]].links;
        if layout.seats[a].is_at_side() || layout.seats[b].is_at_side() {
            links.push(layout.link(a, b));
        } else {
            links.extend([layout.lane(a, b), layout.lane(b, a)]);
        }
    }

    let is_first_side = |at: Point| territories[0].pull(at) > territories[1].pull(at);
    let is_true = |wall: &Path| {
        let origin = centre(layout.cards[0]);
        territories.iter().enumerate().all(|(side, territory)| {
            let is_on_its_side = |card: &Rect| {
                let crossings = Path::straight(origin, centre(*card)).crossings(wall);
                crossings.len() % 2 == side && !wall.touches(*card)
            };
            let is_intact = |link: &Path| link.crossings(wall).is_empty();
            territory.cards.iter().all(is_on_its_side) && territory.links.iter().all(is_intact)
        })
    };

    // The smoothest version that still runs between the right cards is the easiest to follow.
    let border = trace_border(layout.area, &is_first_side)?;
    let versions = [120, 25, 3].into_iter();
    versions
        .map(|rounds| smoothed(&border, rounds))
        .find(is_true)
}

/// Follows the border of a region from one edge of an area to another.
fn trace_border((width, height): Point, is_inside: &dyn Fn(Point) -> bool) -> Option<Path> {
    let area = Rect::around((width / 2.0, height / 2.0), width, height);
    let corners = [
        (0.0, 0.0),
        (width, 0.0),
        (width, height),
        (0.0, height),
        (0.0, 0.0),
    ];
    let rim = Path(corners.to_vec());
    let rim_point = |step: usize| rim.at(step as f32 * STEP);
    let first_is_inside = is_inside(rim_point(0));
    let is_like_first = |at: Point| is_inside(at) == first_is_inside;
    let step = (1..(rim.length() / STEP) as usize).find(|&i| !is_like_first(rim_point(i)))?;

    // `near` and `far` lie on either side of the border. The triangle that they form with `next`
    // is flipped over that one of its sides which the border crosses next.
    let mut near = rim_point(step - 1);
    let mut far = rim_point(step);
    let mut points = vec![lerp(near, far, 0.5)];
    let mut next = to_the_right(points[0], (far.0 - near.0, far.1 - near.1), 0.87);
    while points.len() < STEPS_MAX {
        let replaced = if is_like_first(next) {
            &mut near
        } else {
            &mut far
        };
        let behind = std::mem::replace(replaced, next);
        next = (near.0 + far.0 - behind.0, near.1 + far.1 - behind.1);

        let (x, y) = lerp(near, far, 0.5);
        points.push((x.clamp(0.0, width), y.clamp(0.0, height)));
        if !area.contains((x, y)) {
            return Some(Path(points));
        }
    }
    None
}

fn smoothed(path: &Path, rounds: usize) -> Path {
    let mut points = path.0.clone();
    for _ in 0..rounds {
        for i in 1..points.len() - 1 {
            points[i] = lerp(points[i], lerp(points[i - 1], points[i + 1], 0.5), 0.6);
        }
    }
    points.pop();
    let mut thinned = Vec::from_iter(points.into_iter().step_by(2));
    thinned.push(path.end());
    Path(thinned)
}

pub(super) fn draw_wall(
    ground: &mut Drawing,
    labels: &mut Labels,
    wall: &Path,
    partition: &Partition,
) {
    let glow = Shape::Path {
        points: wall.0.clone(),
        width: 1.0,
    };
    ground.add_translucent(glow, ColourRole::Bad, 0.14);
    ground.path(wall.0.clone(), 0.2, ColourRole::Bad);

    // The label prefers the wall's ends, where few messages arrive.
    let [_, word] = &partition.wordings;
    let font = TEXT.bold().in_ink(ColourRole::Paper);
    let length = wall.length();
    let mut places = Vec::new();
    for step in 1..=12 {
        let position = length * step as f32 / 24.0;
        places.extend([wall.at(position), wall.at(length - position)]);
    }
    if !labels.write(word, font, ColourRole::Bad, &places) {
        labels.write_aside(word, font, ColourRole::Bad);
    }
    labels.lines.push(wall.clone());
}

pub(super) fn draw_sides(
    ground: &mut Drawing,
    labels: &mut Labels,
    layout: &Layout,
    partition: &Partition,
) {
    let font = NOTE.bold().in_ink(ColourRole::Paper);
    let size_of = |side: usize| {
        partition
            .sides
            .iter()
            .filter(|&&other| other == side)
            .count()
    };
    let rank_of = |side: usize| {
        let is_before = |&other: &usize| (size_of(other), side) > (size_of(side), other);
        (0..partition.sides.len()).filter(is_before).count()
    };
    let mut are_all_named = true;
    for (process, &side) in partition.sides.iter().enumerate() {
        let card = layout.terminal(process);
        let ink = ColourRole::ink(SIDE_HUES[rank_of(side) % SIDE_HUES.len()]);
        let halo = rounded_rect(card.padded(0.4, 0.4), 0.8);
        ground.add_translucent(halo, ink, if rank_of(side) == 0 { 0.2 } else { 0.6 });

        let number = (side + 1).to_string();
        let name = format!("{} {number}", partition.side_word);
        let mut write = |text: &str| {
            let places = places_around(card, label_size(text, font), layout);
            labels.write(text, font, ink, &places)
        };
        let is_named = layout.details[process] != Detail::Lines(1) && write(&name);
        are_all_named &= is_named || write(&number);
    }

    let [with_members, word] = &partition.wordings;
    if are_all_named || !labels.write_aside(with_members, font, ColourRole::Bad) {
        labels.write_aside(word, font, ColourRole::Bad);
    }
}

/// The places where a label touches a card, and clearly no other.
fn places_around(card: Rect, (width, height): Point, layout: &Layout) -> Vec<Point> {
    let inner = card.padded(-width / 2.0, -height / 2.0);
    let outer = card.padded(width / 2.0 + 0.12, height / 2.0 + 0.12);
    let mut places = Vec::new();
    for end in [0.0, 1.0] {
        for side in [0.0, 1.0] {
            places.push((inner.x + end * inner.w, outer.y + side * outer.h));
            places.push((outer.x + side * outer.w, inner.y + end * inner.h));
        }
    }
    places.retain(|&at| {
        let surroundings = Rect::around(at, width + 2.0, height + 1.8);
        let mut others = layout.cards.iter().filter(|other| **other != card);
        !others.any(|other| other.overlaps(&surroundings))
    });
    places
}
