//! What has a place so far, and what a further place would cost.

use super::chart::{Anchor, Chart, Label, Need, Part, Subject};
use super::footprint::{Footprint, FootprintIndex};
use super::routing::{CLEARANCE, route, route_loop};
use crate::scene::geometry::{Orientation, direction, distance, distance_to_segment};
use crate::scene::{Point, Rect};
use lightcone_base::sort::sort_by_key;

/// The prices of the faults that no push is too long to avoid: a label that lies on an arrow, an
/// arrow through a foreign mark, and a needed label that is left out.
pub(super) const CROSSED: f32 = 3_000.0;
pub(super) const COLLISION: f32 = 5_000.0;
pub(super) const MISSING: f32 = 8_000.0;
/// A chip that hides the head of an arrow, and not only a piece of its line.
const ON_HEAD: f32 = 1_000.0;
/// A label or a mark on the forecast of an arrow, which may yet take another way.
pub(super) const IN_THE_WAY: f32 = 400.0;
/// From this price on, a reader has to look for a label's owner.
pub(super) const STRAY: f32 = 55.0;
/// A label that the picture can do without takes no place from this price on.
const SPARE: f32 = 80.0;
/// A label that is nearer to another arrow or mark than to its own.
const AMBIGUOUS: f32 = 45.0;
const AMBIGUOUS_NOTE: f32 = 130.0;
/// A message's label that nearly touches another arrow.
const CROWDED: f32 = 8.0;
/// An upright label just above or below another, which would read as its second line.
const STACKED: f32 = 60.0;
const ON_LINE: f32 = 40.0;
/// A step's number with a foreign arrow between it and its event.
const CUT_OFF_NUMBER: f32 = 36.0;
/// The free room at both ends of a text: before another text, a mark and an arrow.
const TEXT_GAP: f32 = 7.0;
const MARK_GAP: f32 = 2.0;
const ARROW_GAP: f32 = 1.0;
/// Within this distance, an arrow crowds a label.
const CROWDING_PX: f32 = 5.0;
const WALL_PX: f32 = 8.0;
/// A label looks at the places up to each of these prices in turn, until it has one.
const PRICE_TIERS: [f32; 2] = [24.0, MISSING];
/// The most that is taken off a label's price because its own arrow offers nothing better.
const DISCOUNT_MAX: f32 = 45.0;
/// The number of other labels' places that a label without one tries. Further ones hardly ever help.
const DISPLACEMENTS_TRIED: usize = 6;
const LINE_WIDTH: f32 = 2.4;
/// The disc around an arrowhead, and its distance from the tip.
const HEAD_RADIUS: f32 = 5.0;
const HEAD_OFFSET: f32 = 5.0;

/// A label in one of its forms, at a position.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Place {
    /// Its direction is that of the writing.
    pub(crate) area: Footprint,
    pub(crate) form: usize,
    /// The arrow that it stands at, if it belongs to several.
    pub(crate) arrow: usize,
    /// The point that a line joins it to, if it has no room there.
    pub(crate) leader: Option<Point>,
    pub(super) price: f32,
    /// The part of its price that comes from what is near it.
    pub(super) surcharge: f32,
}

impl Place {
    /// Whether it lies on an arrow.
    pub(crate) fn is_crossed(&self) -> bool {
        self.price >= CROSSED
    }

    /// Whether a chip here hides the head of an arrow, or worse.
    pub(crate) fn hides_head(&self) -> bool {
        self.price >= COLLISION + ON_HEAD
    }
}

/// Where everything in a chart is.
#[derive(Clone, Debug, Default)]
pub(crate) struct Placement {
    /// For each node. Not a number until it is placed.
    pub(crate) xs: Vec<f32>,
    /// For each arrow, from its tail to its head.
    pub(crate) paths: Vec<Vec<Point>>,
    /// For each label. `None` if it is left out.
    pub(crate) places: Vec<Option<Place>>,
}

impl Placement {
    /// Where a node is drawn.
    pub(crate) fn point_of(&self, chart: &Chart, node: usize) -> Point {
        let chip = chart.nodes[node].chip.and_then(|(label, offset)| {
            let (x, y) = self.places[label]?.area.centre;
            Some((x + offset, y))
        });
        chip.unwrap_or((self.xs[node], chart.nodes[node].y))
    }

    /// The labels that have a place.
    pub(crate) fn placed<'a>(
        &'a self,
        chart: &'a Chart,
    ) -> impl Iterator<Item = (&'a Label, &'a Place)> {
        let labels = chart.labels.iter().zip(&self.places);
        labels.filter_map(|(label, place)| Some((label, place.as_ref()?)))
    }

    /// The number of needed labels that lie on an arrow, or are left out.
    pub(crate) fn faulty_labels(&self, chart: &Chart) -> usize {
        let labels = chart.labels.iter().zip(&self.places);
        labels
            .filter(|(label, place)| {
                label.is_needed() && place.is_none_or(|place| place.is_crossed())
            })
            .count()
    }

    /// The number of needed labels whose owner a reader has to look for.
    pub(crate) fn stray_labels(&self, chart: &Chart) -> usize {
        let placed = self.placed(chart);
        placed
            .filter(|(label, place)| label.is_needed() && (STRAY..CROSSED).contains(&place.price))
            .count()
    }

    /// The clocks that are left out, or of which only the name is written.
    pub(crate) fn missing_clocks(&self, chart: &Chart) -> u32 {
        let labels = chart.labels.iter().zip(&self.places);
        let clocks = labels.filter(|(label, _)| matches!(label.subject, Subject::Clock(_)));
        clocks
            .filter(|(_, place)| place.is_none_or(|place| place.form > 0))
            .count() as u32
    }

    /// How many of the needed labels of some kinds are written at their owners, and how many there are.
    pub(crate) fn count(&self, chart: &Chart, is_counted: fn(&Subject) -> bool) -> (u32, u32) {
        let labels = chart.labels.iter().zip(&self.places);
        let needed = labels.filter(|(label, _)| label.is_needed() && is_counted(&label.subject));
        needed.fold((0, 0), |(written, all), (_, place)| {
            let is_at_owner = place.is_some_and(|place| place.leader.is_none());
            (written + u32::from(is_at_owner), all + 1)
        })
    }
}

/// What covers an area.
#[derive(Clone, Copy)]
enum Ink {
    Node(Part, usize),
    Arrow(usize),
    /// Where an arrow is expected. It is stale once that has landed.
    Forecast(usize),
    /// The surroundings of a label. It is stale once the label has a later version.
    Label(usize, u32),
}

/// The cheapest place of a label so far.
pub(super) struct Search {
    pub(super) label: usize,
    /// Only the places whose own price is in this range are looked at.
    pub(super) floor: f32,
    pub(super) limit: f32,
    /// The whole price that a place has to beat.
    to_beat: f32,
    /// What has ruled out the last place. It often rules out the next one too.
    last_obstacle: Option<Footprint>,
    pub(super) best: Option<Place>,
    /// The least price of a place if nothing were in its way.
    ideal: f32,
    /// If this is set, it collects the places that only one other label is in the way of.
    blocked: Option<Vec<(Place, usize)>>,
}

/// A state to which a board can return.
#[derive(Clone, Copy)]
pub(super) struct Checkpoint {
    inks: usize,
    changes: usize,
}

pub(super) struct Board<'a> {
    pub(super) chart: &'a Chart,
    /// Labels stay within this.
    pub(super) area: Rect,
    pub(super) placement: Placement,
    /// Whether all nodes have their positions.
    pub(super) is_final: bool,
    /// See [`Chart::keeps_first_gap`].
    pub(super) keeps_first_gap: bool,
    /// For each arrow, whether it is on the board. Until then its path is empty, or a forecast.
    pub(super) has_landed: Vec<bool>,
    inks: FootprintIndex<Ink>,
    /// Where the picture wraps, ascending.
    walls: Vec<f32>,
    versions: Vec<u32>,
    /// What each change of a label has replaced.
    changes: Vec<(usize, Option<Place>, u32)>,
}

/// Places all arrows at once, and then each label. The nodes stand at `xs`, and the chart ends at `end`.
pub(super) fn place_by_kind(chart: &Chart, xs: Vec<f32>, end: f32) -> Placement {
    let mut board = Board::new(chart);
    board.area.w = end - board.area.x;
    board.placement.xs = xs;
    board.is_final = true;
    for node in 0..chart.nodes.len() {
        board.add_node(node);
    }

    // A chip gives way first, and only then does an arrow curve.
    let labels = 0..chart.labels.len();
    let (chips, mut words): (Vec<_>, Vec<_>) = labels.partition(|&i| chart.labels[i].is_chip());
    for &chip in &chips {
        board.settle(chip, f32::MAX);
    }
    if !chips.is_empty() {
        let without_arrows = board.checkpoint();
        board.add_arrows(false);
        let settle = |&chip: &usize| {
            board.settle(chip, f32::MAX);
            board.placement.places[chip]
        };
        let places = Vec::from_iter(chips.iter().map(settle));
        board.return_to(without_arrows);
        for (&chip, place) in chips.iter().zip(places) {
            board.put(chip, place);
        }
    }
    board.add_arrows(chart.may_curve);

    // Those that can move least choose first.
    sort_by_key(&mut words, |&label| match &chart.labels[label] {
        Label {
            need: Need::Spare, ..
        } => 5,
        Label {
            need: Need::Optional(_),
            ..
        } => 4,
        Label { subject, .. } => match subject {
            Subject::Chips(_) | Subject::Clock(_) => 0,
            Subject::State(_) => 1,
            Subject::Message => 2,
            Subject::Number(_) | Subject::Note => 3,
        },
    });
    for &label in &words {
        board.settle(label, STRAY);
    }

    // Once a run stands still, a label that has no room in its first gap may take another.
    if chart.keeps_first_gap && !chart.is_playing {
        board.keeps_first_gap = false;
        for label in words {
            if chart.labels[label].is_needed() && board.placement.places[label].is_none() {
                board.settle(label, STRAY);
            }
        }
    }
    board.placement
}

impl<'a> Board<'a> {
    pub(super) fn new(chart: &'a Chart) -> Board<'a> {
        Board {
            chart,
            area: chart.area,
            placement: Placement {
                xs: vec![f32::NAN; chart.nodes.len()],
                paths: vec![Vec::new(); chart.arrows.len()],
                places: vec![None; chart.labels.len()],
            },
            is_final: false,
            keeps_first_gap: chart.keeps_first_gap,
            has_landed: vec![false; chart.arrows.len()],
            inks: FootprintIndex::new(Orientation::Right).ending_at(chart.area.right()),
            walls: Vec::new(),
            versions: vec![0; chart.labels.len()],
            changes: Vec::new(),
        }
    }

    pub(super) fn checkpoint(&self) -> Checkpoint {
        Checkpoint {
            inks: self.inks.len(),
            changes: self.changes.len(),
        }
    }

    /// Takes back the shapes and the labels' moves since a checkpoint.
    pub(super) fn return_to(&mut self, checkpoint: Checkpoint) {
        self.inks.truncate(checkpoint.inks);
        for (label, place, version) in self.changes.drain(checkpoint.changes..).rev() {
            self.placement.places[label] = place;
            self.versions[label] = version;
        }
    }

    /// How much the prices of the labels have risen since a checkpoint.
    pub(super) fn price_since(&self, checkpoint: Checkpoint) -> f32 {
        let changes = &self.changes[checkpoint.changes..];
        let mut rise = 0.0;
        for (i, &(label, before, version)) in changes.iter().enumerate() {
            if changes[..i].iter().all(|&(other, ..)| other != label) {
                rise += self.price_of(label);
                // A label has no price before it is due.
                if version > 0 {
                    rise -= before.map_or(self.missing_price(label), |place| place.price);
                }
            }
        }
        rise
    }

    pub(super) fn price_of(&self, label: usize) -> f32 {
        self.placement.places[label].map_or(self.missing_price(label), |place| place.price)
    }

    /// How far in time a label reaches, if it is needed.
    pub(super) fn reach_of_label(&self, label: usize) -> f32 {
        let place = self.placement.places[label].filter(|_| self.chart.labels[label].is_needed());
        place.map_or(0.0, |place| place.area.bounds().right())
    }

    /// Whether a label has looked for a place yet.
    pub(super) fn is_due(&self, label: usize) -> bool {
        self.versions[label] > 0
    }

    fn missing_price(&self, label: usize) -> f32 {
        match self.chart.labels[label].need {
            Need::Optional(price) => price,
            Need::Spare => SPARE,
            Need::Needed if self.chart.may_omit => CROSSED,
            Need::Needed | Need::Essential => MISSING,
        }
    }

    pub(super) fn point_of(&self, node: usize) -> Point {
        self.placement.point_of(self.chart, node)
    }

    fn parts_of(&self, node: usize) -> impl Iterator<Item = (Part, Footprint)> + use<'a> {
        let x = self.placement.xs[node];
        let parts = self.chart.nodes[node].parts.iter();
        parts.map(move |&(part, shape)| (part, shape.moved(x, 0.0)))
    }

    pub(super) fn add_node(&mut self, node: usize) {
        for (part, shape) in self.parts_of(node) {
            self.inks.insert(shape, Ink::Node(part, node));
        }
    }

    pub(super) fn add_wall(&mut self, x: f32) {
        self.walls.push(x);
        let wall = Footprint::of_rect(Rect {
            x: x - WALL_PX / 2.0,
            w: WALL_PX,
            ..self.area
        });
        self.inks.insert(wall, Ink::Node(Part::Body, usize::MAX));
    }

    /// The price of what a node lies on. Also lists the labels that it disturbs.
    pub(super) fn inspect_node(&self, node: usize, disturbed: &mut Vec<usize>) -> f32 {
        let (mut collides, mut is_in_the_way) = (false, false);
        for (part, shape) in self.parts_of(node) {
            let room = shape.padded(CLEARANCE, CLEARANCE - 0.75);
            self.inks.visit_overlapping(&room, |other, ink| match ink {
                Ink::Label(..) => disturbed.extend(self.label_of(ink)),
                Ink::Arrow(arrow) => {
                    collides |= part == Part::Mark && !self.chart.arrows[arrow].is_guide;
                }
                Ink::Forecast(arrow) => {
                    is_in_the_way |= part == Part::Mark
                        && !self.has_landed[arrow]
                        && self.chart.arrows[arrow].head != node;
                }
                Ink::Node(Part::Line, _) => {}
                Ink::Node(..) => collides |= part != Part::Line && other.overlaps(&shape),
            });
        }
        COLLISION * f32::from(collides) + IN_THE_WAY * f32::from(is_in_the_way)
    }

    fn add_arrows(&mut self, may_curve: bool) {
        for arrow in 0..self.chart.arrows.len() {
            self.route(arrow, may_curve);
            self.add_arrow(arrow);
        }
    }

    /// Sets the path of an arrow whose ends are placed.
    pub(super) fn route(&mut self, arrow: usize, may_curve: bool) {
        let own = self.chart.arrows[arrow];
        let [from, to] = [own.tail, own.head].map(|node| self.point_of(node));
        let count_touched = |path: &[Point]| self.count_touched(arrow, path, true);
        self.placement.paths[arrow] = if own.is_guide {
            vec![from, to]
        } else if (from.1 - to.1).abs() < 1.0 {
            route_loop(from, to, own.swing, &count_touched)
        } else if may_curve {
            route(from, to, &count_touched)
        } else {
            vec![from, to]
        };
    }

    /// The number of foreign marks that a path comes too close to, with or without the chips.
    pub(super) fn count_touched(&self, arrow: usize, path: &[Point], has_chips: bool) -> usize {
        let own = self.chart.arrows[arrow];
        let mut events = Vec::new();
        let mut chips = Vec::new();
        for &[from, to] in path.array_windows() {
            let corridor = Footprint::of_segment(from, to, 2.0 * CLEARANCE);
            self.inks.visit_overlapping(&corridor, |_, ink| match ink {
                Ink::Node(Part::Mark, node)
                    if node != own.tail && node != own.head && !events.contains(&node) =>
                {
                    events.push(node);
                }
                Ink::Label(label, _)
                    if has_chips
                        && self.chart.labels[label].is_chip()
                        && !chips.contains(&label)
                        && self
                            .area_of(ink)
                            .is_some_and(|area| area.overlaps(&corridor)) =>
                {
                    chips.push(label);
                }
                _ => {}
            });
        }
        // An event counts twice, because it would seem to relay the message.
        2 * events.len() + chips.len()
    }

    fn shapes_of_arrow(&self, arrow: usize) -> impl Iterator<Item = Footprint> {
        let path = &self.placement.paths[arrow];
        let head = self.chart.arrows[arrow].tip.zip(path.last_chunk());
        let head = head.map(|(tip, &[before, end])| {
            let (dx, dy) = direction(before, end);
            let back = tip + HEAD_OFFSET;
            Footprint::disc((end.0 - dx * back, end.1 - dy * back), HEAD_RADIUS)
        });
        let pieces = path.array_windows();
        let pieces = pieces.map(|&[from, to]| Footprint::of_segment(from, to, LINE_WIDTH));
        pieces.chain(head)
    }

    pub(super) fn add_arrow(&mut self, arrow: usize) {
        self.has_landed[arrow] = true;
        for shape in Vec::from_iter(self.shapes_of_arrow(arrow)) {
            self.inks.insert(shape, Ink::Arrow(arrow));
        }
    }

    pub(super) fn add_forecast(&mut self, arrow: usize) {
        if let [from, to] = self.placement.paths[arrow][..] {
            self.inks.insert(
                Footprint::of_segment(from, to, LINE_WIDTH),
                Ink::Forecast(arrow),
            );
        }
    }

    /// Lists the labels that an arrow passes through, or comes close to.
    pub(super) fn inspect_arrow(&self, arrow: usize, disturbed: &mut Vec<usize>) {
        for shape in self.shapes_of_arrow(arrow) {
            self.inks.visit_overlapping(&shape, |_, ink| {
                let is_near =
                    |area: Footprint| area.padded(CROWDING_PX, CROWDING_PX).overlaps(&shape);
                if self.area_of(ink).is_some_and(is_near) {
                    disturbed.extend(self.label_of(ink));
                }
            });
        }
    }

    /// Lists the labels around a chip, which may now seem to be its own.
    pub(super) fn inspect_chip(&self, chip: usize, disturbed: &mut Vec<usize>) {
        if let Some(place) = self.placement.places[chip] {
            self.inks.visit_overlapping(&place.area, |_, ink| {
                let label = self.label_of(ink);
                disturbed.extend(label.filter(|&label| !self.chart.labels[label].is_chip()));
            });
        }
    }

    fn label_of(&self, ink: Ink) -> Option<usize> {
        match ink {
            Ink::Label(label, version) if version == self.versions[label] => Some(label),
            _ => None,
        }
    }

    fn area_of(&self, ink: Ink) -> Option<Footprint> {
        Some(self.placement.places[self.label_of(ink)?]?.area)
    }

    fn put(&mut self, label: usize, place: Option<Place>) {
        let before = std::mem::replace(&mut self.placement.places[label], place);
        self.changes.push((label, before, self.versions[label]));
        self.versions[label] = self.changes.len() as u32;
        if let Some(Place { area, .. }) = place {
            // A later mark within this distance of a clock may be nearer to it than its own.
            let reach = match self.chart.labels[label].anchor {
                Anchor::Event { node, .. } => distance(area.centre, self.point_of(node)),
                _ => 0.0,
            };
            let (along, across) = (reach - area.half.0, reach - area.half.1);
            let surroundings = area.padded(along.max(CROWDING_PX), across.max(CROWDING_PX));
            self.inks
                .insert(surroundings, Ink::Label(label, self.versions[label]));
        }
    }

    /// A search for a place below a price.
    fn new_search(&self, label: usize, limit: f32) -> Search {
        let limit = limit.min(self.missing_price(label));
        Search {
            label,
            floor: f32::MIN,
            limit,
            to_beat: limit,
            last_obstacle: None,
            best: None,
            ideal: f32::MAX,
            blocked: None,
        }
    }

    /// The cheapest place below a price. Most labels have a good one, so the poor ones are looked at last.
    fn cheapest_place(&self, label: usize, limit: f32) -> Option<Place> {
        let mut search = self.new_search(label, limit);
        for tier in PRICE_TIERS {
            search.limit = search.to_beat.min(tier);
            self.offer_places(&mut search);
            if search.to_beat <= tier {
                break;
            }
            search.floor = tier;
        }
        // What a label's own arrow costs it is no reason to move an event.
        let is_message = self.chart.labels[label].subject == Subject::Message;
        let discount = if is_message {
            search.ideal.min(DISCOUNT_MAX)
        } else {
            0.0
        };
        search.best.map(|place| Place {
            price: place.price - discount.min(place.price % CROSSED),
            ..place
        })
    }

    /// Whether a label's place is as good as before, now that something has been added near it.
    pub(super) fn is_undisturbed(&self, label: usize) -> bool {
        self.placement.places[label].is_some_and(|before| {
            let mut search = self.new_search(label, before.price + 0.1);
            let place = Place {
                price: before.price - before.surcharge,
                ..before
            };
            self.offer(&mut search, place);
            search.best.is_some() && before.surcharge < IN_THE_WAY
        })
    }

    /// Moves a label to its cheapest place below a price, and returns whether it has one. It takes that of no
    /// other.
    pub(super) fn settle_below(&mut self, label: usize, limit: f32) -> bool {
        let best = self
            .cheapest_place(label, limit)
            .filter(|place| place.price < limit);
        let has_settled = best.is_some() || self.missing_price(label) < limit;
        self.put(label, best);
        has_settled
    }

    /// Moves a label to its cheapest place. From `poor_price` on, one other label may have to give way.
    pub(super) fn settle(&mut self, label: usize, poor_price: f32) {
        let best = self.cheapest_place(label, MISSING);
        let price = best.map_or(self.missing_price(label), |place| place.price);
        if price >= poor_price && self.chart.labels[label].is_needed() {
            let mut search = self.new_search(label, price.min(CROSSED));
            search.blocked = Some(Vec::new());
            self.offer_places(&mut search);
            let mut blocked = search.blocked.unwrap_or_default();
            sort_by_key(&mut blocked, |(place, _)| place.price as u32);
            for &(place, other) in blocked.iter().take(DISPLACEMENTS_TRIED) {
                let before = self.checkpoint();
                let limit = self.price_of(other) + price - place.price;
                self.put(label, Some(place));
                let moved = self.cheapest_place(other, limit);
                if moved.is_some() || self.missing_price(other) < limit {
                    return self.put(other, moved);
                }
                self.return_to(before);
            }
        }
        self.put(label, best);
    }

    /// Adds the price of what a place covers, and keeps it if it is the cheapest so far.
    pub(super) fn offer(&self, search: &mut Search, mut place: Place) {
        search.ideal = search.ideal.min(place.price);
        if !(search.floor..search.limit).contains(&place.price)
            || search
                .last_obstacle
                .is_some_and(|obstacle| obstacle.overlaps(&place.area))
        {
            return;
        }
        let bounds = place.area.bounds();
        let corners = [(bounds.x, bounds.y), (bounds.right(), bounds.bottom())];
        if !corners.into_iter().all(|corner| self.area.contains(corner)) {
            return;
        }
        let own_price = place.price;
        let Some(blocker) = self.add_covers(search, &mut place) else {
            return;
        };
        if place.price < search.to_beat {
            place.price += self.ambiguity(search.label, &place);
        }
        place.surcharge = place.price - own_price;
        match (blocker, &mut search.blocked) {
            (None, _) if place.price < search.to_beat => {
                search.to_beat = place.price;
                search.limit = search.limit.min(place.price);
                search.best = Some(place);
            }
            (Some(other), Some(blocked)) if place.price < search.to_beat => {
                blocked.push((place, other))
            }
            _ => {}
        }
    }

    /// `None` if the place is taken. Otherwise the one label that is in its way, if the search lists those.
    fn add_covers(&self, search: &mut Search, place: &mut Place) -> Option<Option<usize>> {
        let own = &self.chart.labels[search.label];
        let area = place.area;
        let (text_gap, arrow_gap) = match own.is_chip() {
            true => (0.0, CLEARANCE - LINE_WIDTH / 2.0),
            false => (TEXT_GAP, ARROW_GAP),
        };
        let off_texts = area.padded(text_gap, 0.0);
        let off_marks = area.padded(MARK_GAP, 0.0);
        let off_arrows = area.padded(arrow_gap, if own.is_chip() { arrow_gap } else { 0.0 });
        let near_arrows = area.padded(CROWDING_PX, CROWDING_PX);
        let next_lines = area.padded(0.0, CROWDING_PX);
        let [
            mut is_crossed,
            mut is_crowded,
            mut is_on_head,
            mut is_on_line,
            mut is_in_the_way,
            mut is_stacked,
        ] = [false; 6];
        let mut blocker = None;

        let surroundings = area.padded(TEXT_GAP, CROWDING_PX);
        let mut obstacle = None;
        let is_taken = self.inks.any_overlapping(&surroundings, |shape, ink| {
            obstacle = Some(self.area_of(ink).unwrap_or(*shape));
            match ink {
                Ink::Node(Part::Line, _) => is_on_line |= shape.overlaps(&area),
                // The name of a fold is inside its strip.
                Ink::Node(Part::Body, node) if is_inside(own, node) => {}
                Ink::Node(..) => return shape.overlaps(&off_marks),
                Ink::Arrow(arrow) if self.chart.arrows[arrow].is_guide => {
                    is_on_line |= shape.overlaps(&area);
                }
                // A text may cross a line if it must, but would hide which way the arrow points.
                Ink::Arrow(_)
                    if shape.is_disc
                        && !own.is_chip()
                        && shape.padded(0.6, 0.6).overlaps(&area) =>
                {
                    return true;
                }
                Ink::Arrow(arrow) => {
                    is_crossed |= shape.overlaps(&off_arrows);
                    is_on_head |= shape.is_disc && shape.overlaps(&area);
                    is_crowded |= own.subject == Subject::Message
                        && self.chart.arrows[arrow].label != Some(search.label)
                        && shape.overlaps(&near_arrows);
                }
                Ink::Forecast(arrow) if !self.has_landed[arrow] => {
                    is_in_the_way |= shape.overlaps(&off_arrows)
                }
                Ink::Label(other, _) if other != search.label => {
                    let is_chip = self.chart.labels[other].is_chip();
                    let room = if is_chip { &off_marks } else { &off_texts };
                    if self.area_of(ink).is_some_and(|area| area.overlaps(room)) {
                        let may_give_way = search.blocked.is_some() && !is_chip;
                        return !may_give_way || blocker.replace(other).is_some();
                    }
                    is_stacked |= self.reads_as_line(search.label, &area)
                        && self.area_of(ink).is_some_and(|area| {
                            self.reads_as_line(other, &area) && area.overlaps(&next_lines)
                        });
                }
                Ink::Label(..) | Ink::Forecast(_) => {}
            }
            (is_crossed && place.price + CROSSED >= search.to_beat)
                || (is_in_the_way && place.price + IN_THE_WAY >= search.to_beat)
        });
        if is_taken {
            search.last_obstacle = obstacle.filter(|_| search.blocked.is_none());
            return None;
        }

        let crossed = if own.is_chip() { COLLISION } else { CROSSED };
        place.price += crossed * f32::from(is_crossed)
            + ON_HEAD * f32::from(is_on_head)
            + IN_THE_WAY * f32::from(is_in_the_way)
            + CROWDED * f32::from(is_crowded)
            + STACKED * f32::from(is_stacked)
            + ON_LINE * f32::from(is_on_line);
        Some(blocker)
    }

    /// Whether a label is plain text between two lanes. In rows, an arrow runs between any two of those.
    fn reads_as_line(&self, label: usize, area: &Footprint) -> bool {
        let is_loose = match self.chart.labels[label].anchor {
            Anchor::Arrows(_) => true,
            Anchor::Band(band) => area.centre.1 != band.y,
            _ => false,
        };
        is_loose && self.chart.orientation == Orientation::Right && area.along == (1.0, 0.0)
    }

    /// The price of a place at which a label could be taken for that of another arrow or mark.
    fn ambiguity(&self, label: usize, place: &Place) -> f32 {
        let own = &self.chart.labels[label];
        let row_of = |x: f32| self.walls.partition_point(|&wall| wall < x);
        match own.anchor {
            Anchor::Event { node, .. }
                if row_of(self.placement.xs[node]) != row_of(place.area.centre.0) =>
            {
                MISSING
            }
            Anchor::Arrows(_) if !self.is_nearest_arrow(label, place) => AMBIGUOUS,
            Anchor::Event { node, .. } if !self.is_nearest_mark(own, place, node) => {
                // For a clock, anything else is a false answer.
                match own.subject {
                    Subject::Clock(_) => MISSING,
                    Subject::Number(_) => AMBIGUOUS + self.leader_price(label, place, node),
                    _ => AMBIGUOUS_NOTE,
                }
            }
            Anchor::Event { node, .. } if matches!(own.subject, Subject::Number(_)) => {
                self.leader_price(label, place, node)
            }
            _ => 0.0,
        }
    }

    /// The line from a number to its event must not strike through another label, and should cross no arrow.
    fn leader_price(&self, label: usize, place: &Place, node: usize) -> f32 {
        let number = self.chart.pivot_of(&self.chart.labels[label], place);
        let line = Footprint::of_segment(number, self.point_of(node), 1.0);
        let mut is_cut_off = false;
        let is_struck = self.inks.any_overlapping(&line, |_, ink| {
            if let Ink::Arrow(arrow) = ink {
                let arrow = self.chart.arrows[arrow];
                is_cut_off |= !arrow.is_guide && arrow.tail != node && arrow.head != node;
            }
            self.label_of(ink) != Some(label)
                && self.area_of(ink).is_some_and(|area| area.overlaps(&line))
        });
        AMBIGUOUS_NOTE * f32::from(is_struck) + CUT_OFF_NUMBER * f32::from(is_cut_off)
    }

    fn is_nearest_arrow(&self, label: usize, place: &Place) -> bool {
        let distance_to = |arrow: usize| {
            let pieces = self.placement.paths[arrow].array_windows();
            let distances = pieces.map(|&[a, b]| distance_to_segment(place.area.centre, a, b));
            distances.fold(f32::MAX, f32::min)
        };
        let own = distance_to(place.arrow);
        let surroundings = Footprint::disc(place.area.centre, own);
        !self.inks.any_overlapping(&surroundings, |_, ink| {
            matches!(ink, Ink::Arrow(other) if !self.chart.arrows[other].is_guide
                && self.chart.arrows[other].label != Some(label)
                && distance_to(other) < own)
        })
    }

    /// Measures from both the edge and the middle of the label. Of a step's, only the number counts.
    fn is_nearest_mark(&self, label: &Label, place: &Place, node: usize) -> bool {
        let own = self.point_of(node);
        let area = match label.subject {
            Subject::Number(_) => Footprint::disc(self.chart.pivot_of(label, place), 1.0),
            _ => place.area,
        };
        let from_edge = area.distance_to(own);
        let from_middle = distance(area.centre, own);
        let own_chip = self.chart.nodes[node].chip.map(|(label, _)| label);
        let surroundings = area.padded(from_middle + 0.5, from_middle + 0.5);
        !self.inks.any_overlapping(&surroundings, |shape, ink| {
            let other = match ink {
                Ink::Node(Part::Mark, other) if other != node => shape.centre,
                Ink::Label(other, _) if self.chart.labels[other].is_chip() => {
                    match self.area_of(ink) {
                        Some(chip) if own_chip != Some(other) => chip.centre,
                        _ => return false,
                    }
                }
                _ => return false,
            };
            area.distance_to(other) < from_edge - 0.5
                || distance(area.centre, other) < from_middle + 0.2
        })
    }
}

fn is_inside(label: &Label, body: usize) -> bool {
    matches!(label.anchor, Anchor::Offsets { node, .. } if node == body) && !label.is_chip()
}

impl Chart {
    /// Where the part of a label is that should be nearest to its event.
    pub(crate) fn pivot_of(&self, label: &Label, place: &Place) -> Point {
        let (dx, dy) = self.turned((label.forms[place.form].pivot, 0.0));
        (place.area.centre.0 + dx, place.area.centre.1 + dy)
    }
}
