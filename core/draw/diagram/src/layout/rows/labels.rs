//! Finds a free place for each word among the lanes. Those that can move least choose first:
//! clocks, then the tags of states, and then the labels of arrows.
//!
//! A word never covers anything. If it has no place, it is reported, so that the repair can make
//! room.
//!
//! A *tag* is the word on a band. A *form* is one way to write a text: on one line or
//! two. A *place* is a form at a position, and its *price* adds up its drawbacks. A word is either
//! *needed* by the figure, or *minor*.

use super::VerticalLayout;
use super::columns::{Columns, NUMBER_RADIUS};
use super::graph::{Band, Link, Node, NodeKind, Span};
use super::placement::Placement;
use crate::layout::painter::footprint::{Footprint, FootprintIndex};
use crate::layout::painter::{ArrowEnd, Font, SMALL_FONT, is_unbreakable};
use crate::scene::Point;
use crate::scene::geometry::Orientation;
use crate::scene::geometry::{direction, distance, distance_to_segment, lerp};
use crate::scene::theme::ColourRole;
use lightcone_trace::hints::{Hue, Stroke};
use std::collections::BTreeSet;

pub(super) const CLOCK_FONT: f32 = 13.0;
pub(super) const TAG_LINE_PX: f32 = 12.5;
pub(super) const BAND_WIDTH: f32 = 11.0;
const TAG_PADDING: f32 = 3.5;
/// How far a tag on its band may hang over, as a share of the way to the band's side.
const OVERHANG: f32 = 0.45;
/// A tag beside its band stays this far from the next band.
const SIDE_TAG_CLEARANCE: f32 = 8.0;

/// How far a tag may be from the start of its band: one that the figure needs, and a minor one.
const NEEDED_TAG_DELAY_MAX: f32 = 240.0;
const MINOR_TAG_DELAY_MAX: f32 = 18.0;
/// A narrower text is never split into two lines.
const SPLIT_WIDTH_MIN: f32 = 52.0;
/// A label follows an arrow that is flatter than 30°.
const FLAT_SINE_MAX: f32 = 0.5;
/// Where along its arrow a label may be, best first.
const ARROW_SHARES: [f32; 9] = [0.5, 0.42, 0.58, 0.33, 0.67, 0.25, 0.75, 0.17, 0.83];
/// Where a needed label looks next: between those places, and nearer to the ends.
const CROWDED_ARROW_SHARES: [f32; 14] = [
    0.46, 0.54, 0.375, 0.625, 0.29, 0.71, 0.21, 0.79, 0.13, 0.87, 0.09, 0.91, 0.05, 0.95,
];
/// The number of a group's arrows that its label tries.
const ARROWS_TRIED: usize = 4;
/// How many of the following nodes are searched for the next one on a lane.
const NODES_AHEAD_MAX: usize = 12;
/// How many of the latest groups an arrow may join.
const RECENT_GROUPS_MAX: usize = 12;
/// The direction of a text that is not rotated.
const HORIZONTAL: Point = (1.0, 0.0);

// The prices of a place's drawbacks. Each is roughly the height in pixels that the figure may grow
// to avoid it.

/// For each pixel between a tag and the start of its band, and for passing the lane's next mark.
const LATE_TAG: f32 = 0.6;
const TAG_AFTER_MARK: f32 = 26.0;
const SECOND_LINE: f32 = 5.0;
const OVERHANGING_TAG: f32 = 40.0;
const TAG_OVER_LANE: f32 = 22.0;
const TEXT_OVER_LANE: f32 = 3.0;
/// A label whose middle lies beyond an end of its arrow reads as a note on that lane.
const LABEL_BEYOND_ARROW: f32 = 20.0;
/// A label on the lost copy of a multicast leaves the copy that arrives unexplained.
const LABEL_ON_LOSS: f32 = 10.0;
/// The prices of leaving a word out: a clock, another that the figure needs, and a minor one.
const MISSING_CLOCK: f32 = 200.0;
const MISSING_WORD: f32 = 70.0;
const MISSING_MINOR_WORD: f32 = 14.0;
/// The same for a minor word that nothing before it explains.
const MISSING_EXPLANATION: f32 = 50.0;

/// What a label belongs to, by its position in the graph.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Subject {
    /// The clock of the node at this position.
    Clock(usize),
    /// A note or callout of the node at this position.
    Note(usize),
    /// The tag of the band at this position.
    Tag(usize),
    /// The label of the link at this position.
    Arrow(usize),
    Other,
}

#[derive(Clone)]
pub(super) struct Label {
    pub(super) subject: Subject,
    pub(super) area: Footprint,
    pub(super) lines: Vec<String>,
    pub(super) font: Font,
}

/// A word that has no place, or a poor one.
pub(super) struct Fault {
    pub(super) cost: f32,
    /// The nodes that may make room if they move down. The first one gives the row.
    pub(super) movers: Vec<usize>,
}

#[derive(Default)]
pub(super) struct Labels {
    pub(super) placed: Vec<Label>,
    pub(super) faults: Vec<Fault>,
    /// The dotted lines from violations to their steps.
    pub(super) leaders: Vec<[Point; 3]>,
    pub(super) missing_clocks: u32,
    /// The words that the figure needs: (written, all).
    pub(super) needed: (u32, u32),
}

/// One way to write a text.
struct Form {
    price: f32,
    lines: Vec<String>,
    width: f32,
    height: f32,
}

/// A possible place for one of a label's forms.
struct Place {
    price: f32,
    /// The position of its form among the label's forms.
    form: usize,
    area: Footprint,
    subject: Subject,
}

#[derive(Clone, Copy, PartialEq)]
enum Obstacle {
    Node(usize),
    Link(usize),
    Other,
}

/// A text on one line and, if it is long, on two.
fn forms_of(text: &str, font: Font) -> Vec<Form> {
    let text = text.replace(char::is_control, " ");
    let form = |price: f32, lines: Vec<String>| Form {
        price,
        width: lines
            .iter()
            .fold(0.0, |widest, line| font.width(line).max(widest)),
        height: TAG_LINE_PX * lines.len() as f32 - 0.5,
        lines,
    };
    let split = if font.width(&text) > SPLIT_WIDTH_MIN {
        halves(&text)
    } else {
        None
    };
    let split = split.map(|halves| form(SECOND_LINE, halves));
    Vec::from_iter(split.into_iter().chain([form(0.0, vec![text])]))
}

/// The least width in which a text can be written.
pub(super) fn narrowest_width(text: &str, font: Font) -> f32 {
    let forms = forms_of(text, font);
    forms.iter().map(|form| form.width).fold(f32::MAX, f32::min)
}

/// Splits a text at the space that is nearest to its middle, between phrases if possible.
fn halves(text: &str) -> Option<Vec<String>> {
    let spaces = text.match_indices(' ').map(|(at, _)| at);
    let space = spaces.min_by_key(|&at| {
        let next_word = text[at + 1..].split(' ').next().unwrap_or_default();
        (
            is_unbreakable(&text[..at], next_word),
            !next_word.starts_with('('),
            (2 * at).abs_diff(text.len()),
        )
    })?;
    Some(vec![text[..space].into(), text[space + 1..].into()])
}

pub(super) fn tag_font(band: &Band) -> Font {
    match band.hint.hue {
        Hue::Grey => Font::MUTED,
        hue => Font::SMALL.bold().in_hue(hue),
    }
}

/// The lines that a band's tag needs at least, if it is to stay off the neighbouring lanes.
pub(super) fn tag_lines(band: &Band, columns: &Columns) -> usize {
    let is_wide = tag_font(band).width(&band.tag) > 2.0 * (columns.pitch - BAND_WIDTH);
    1 + usize::from(is_wide && band.tag.contains(' '))
}

impl VerticalLayout<'_> {
    pub(super) fn label(&self, placement: &Placement) -> Labels {
        let mut labeller = Labeller {
            layout: self,
            placement,
            obstacles: FootprintIndex::new(Orientation::Down),
            labels: Labels::default(),
        };
        labeller.add_obstacles();
        labeller.place_names_of_folds();
        labeller.add_leaders();

        // The words that the figure needs choose first, and minor ones take what is left.
        labeller.place_clocks();
        labeller.place_tags(|band| band.span[0].is_none() || band.needs_tag());
        let groups = labeller.arrow_groups();
        labeller.place_arrow_labels(&groups, true);
        labeller.place_notes();
        labeller.place_names_of_areas();
        labeller.place_arrow_labels(&groups, false);
        labeller.place_tags(|band| band.span[0].is_some() && !band.needs_tag());
        labeller.labels
    }

    /// The heights at which a span starts and ends.
    pub(super) fn span_ys(&self, placement: &Placement, span: Span) -> [f32; 2] {
        let top = span[0].map_or(self.columns.top, |node| placement.ys[node]);
        let bottom = span[1].map_or(placement.bottom(), |node| placement.ys[node]);
        [top, bottom.max(top)]
    }

    /// The line of a cut, which is broken at the lanes that have not reached it.
    pub(super) fn cut_lines(&self, placement: &Placement, cut: usize) -> Vec<[Point; 2]> {
        let reach = (0.25 * self.columns.pitch).min(16.0);
        let mut lines = Vec::new();
        for part in self.graph.cuts[cut].crossings.split(Option::is_none) {
            let mut points = Vec::new();
            for &node in part.iter().flatten() {
                let x = self.graph.nodes[node].x;
                points.extend([x - reach, x + reach].map(|x| (x, placement.ys[node])));
            }
            lines.extend(points.windows(2).map(|pair| [pair[0], pair[1]]));
        }
        lines
    }
}

struct Labeller<'a> {
    layout: &'a VerticalLayout<'a>,
    placement: &'a Placement,
    obstacles: FootprintIndex<Obstacle>,
    labels: Labels,
}

impl Labeller<'_> {
    fn point_of(&self, node: usize) -> Point {
        let x = self.layout.graph.nodes[node].x + self.placement.offsets[node];
        (x, self.placement.ys[node])
    }

    fn add_obstacles(&mut self) {
        let graph = &self.layout.graph;
        for (position, node) in graph.nodes.iter().enumerate() {
            let footprint = node.footprint(
                self.placement.offsets[position],
                self.placement.ys[position],
            );
            // The strip of a fold has its name inside.
            if let Some(footprint) = footprint
                && !matches!(node.kind, NodeKind::Fold(_))
            {
                self.obstacles.insert(footprint, Obstacle::Node(position));
            }
        }

        for (position, path) in self.placement.paths.iter().enumerate() {
            let line = &graph.links[position].line;
            let width = if line.is_heavy { 4.0 } else { 2.4 };
            for piece in path.windows(2) {
                let footprint = Footprint::of_segment(piece[0], piece[1], width);
                self.obstacles.insert(footprint, Obstacle::Link(position));
            }
            // An arrowhead is wider than its line.
            if let ArrowEnd::Head(gap) = line.end
                && let [.., before, end] = path.as_slice()
            {
                let (dx, dy) = direction(*before, *end);
                let middle = (end.0 - dx * (gap + 5.0), end.1 - dy * (gap + 5.0));
                self.obstacles
                    .insert(Footprint::disc(middle, 6.0), Obstacle::Link(position));
            }
        }

        for cut in 0..graph.cuts.len() {
            for [from, to] in self.layout.cut_lines(self.placement, cut) {
                self.obstacles
                    .insert(Footprint::of_segment(from, to, 3.0), Obstacle::Other);
            }
        }
    }

    /// Joins the event that completes each violation to the number of the step that tells it.
    fn add_leaders(&mut self) {
        let VerticalLayout {
            drawing,
            graph,
            columns,
            rows,
            ..
        } = self.layout;
        for violation in drawing.violations() {
            let Some(id) = violation.id else { continue };
            let row = rows.partition_point(|row| row.first <= id) - 1;
            let node = match violation.culprit {
                Some(id) if drawing.mark_of(id).is_some() => graph.node_near(drawing, id),
                _ => None,
            };
            let Some(node) = node else { continue };
            if !self.layout.tells_violation(row, id) {
                continue;
            }

            let (x, y) = self.point_of(node);
            let number = (
                columns.lanes_right + 2.0,
                self.placement.row_edges[row] + columns.text.first_line,
            );
            let start = (x + graph.nodes[node].half().1 + 1.0, y);
            let bend = ((columns.lanes_right - 2.0 * NUMBER_RADIUS).max(start.0), y);
            if !self.labels.leaders.contains(&[start, bend, number]) {
                self.labels.leaders.push([start, bend, number]);
                self.obstacles
                    .insert(Footprint::of_segment(start, bend, 1.0), Obstacle::Other);
            }
        }
    }

    /// Whether an area lies within the lanes' part of the figure and covers no obstacle.
    fn is_free(&self, area: &Footprint) -> bool {
        let bounds = area.bounds();
        bounds.x >= 0.5
            && bounds.right() <= self.layout.columns.lanes_right + 1.0
            && bounds.y >= self.layout.columns.top
            && bounds.bottom() <= self.placement.bottom()
            && !self.obstacles.any_overlapping(area, |_, _| true)
    }

    /// Whether the reader can tell which mark or arrow a text belongs to.
    fn is_unambiguous(&self, place: &Place) -> bool {
        match place.subject {
            Subject::Clock(node) | Subject::Note(node) => self.is_nearest_mark(&place.area, node),
            Subject::Arrow(link) => self.is_nearest_arrow(&place.area, link),
            Subject::Tag(_) | Subject::Other => true,
        }
    }

    /// Whether a node is the nearest one to a text, measured from both its edge and its middle.
    fn is_nearest_mark(&self, area: &Footprint, node: usize) -> bool {
        let own = self.point_of(node);
        let from_edge = area.distance_to(own);
        let from_middle = distance(area.centre, own);
        let surroundings = area.padded(from_middle, from_middle);
        !self
            .obstacles
            .any_overlapping(&surroundings, |other, obstacle| {
                matches!(obstacle, Obstacle::Node(other) if other != node)
                    && (area.distance_to(other.centre) < from_edge + 1.0
                        || distance(area.centre, other.centre) < from_middle)
            })
    }

    /// Whether an arrow is the nearest one to a text. Arrows with the same label do not count.
    fn is_nearest_arrow(&self, area: &Footprint, link: usize) -> bool {
        let links = &self.layout.graph.links;
        let distance_to = |link: usize| {
            let pieces = self.placement.paths[link].windows(2);
            let distances =
                pieces.map(|piece| distance_to_segment(area.centre, piece[0], piece[1]));
            distances.fold(f32::MAX, f32::min)
        };
        let own = distance_to(link);
        let surroundings = Footprint::disc(area.centre, own);
        !self
            .obstacles
            .any_overlapping(&surroundings, |_, obstacle| match obstacle {
                Obstacle::Link(other) => {
                    links[other].line.wordings != links[link].line.wordings
                        && distance_to(other) < own
                }
                Obstacle::Node(_) | Obstacle::Other => false,
            })
    }

    fn is_usable(&self, place: &Place) -> bool {
        self.is_free(&place.area) && self.is_unambiguous(place)
    }

    /// Takes the cheapest free place, and returns whether there was one. Reports `fault` if there
    /// was none, and a smaller one if the cheapest place was not available.
    fn choose(
        &mut self,
        mut places: Vec<Place>,
        forms: &[Form],
        font: Font,
        mut fault: Fault,
    ) -> bool {
        places.sort_by(|a, b| a.price.total_cmp(&b.price));
        let cheapest = places.first().map_or(0.0, |place| place.price);
        let mut places = places.into_iter();
        let found = places.find(|place| self.is_usable(place));

        if let Some(place) = &found {
            // A poor place is still a fault, but costs at most half as much as having no place.
            fault.cost = (place.price - cheapest).min(0.5 * fault.cost);
            // A tag's area already includes padding, so it needs a smaller gap than other words.
            let gap = if matches!(place.subject, Subject::Tag(_)) {
                1.0
            } else {
                2.5
            };
            self.obstacles
                .insert(place.area.padded(gap, 0.0), Obstacle::Other);
            self.labels.placed.push(Label {
                subject: place.subject,
                area: place.area,
                lines: forms[place.form].lines.clone(),
                font,
            });
        }

        if fault.cost > 0.0 && !fault.movers.is_empty() {
            self.labels.faults.push(fault);
        }
        found.is_some()
    }

    /// Counts a word that the figure needs.
    fn count_needed(&mut self, is_written: bool) {
        self.labels.needed.0 += u32::from(is_written);
        self.labels.needed.1 += 1;
    }

    /// The node after another on a lane, if it is near.
    fn next_on_lane(&self, node: usize, lane: usize) -> Option<usize> {
        let nodes = &self.layout.graph.nodes;
        let mut later = (node + 1..nodes.len()).take(NODES_AHEAD_MAX);
        later.find(|next| nodes[*next].lanes.contains(&lane))
    }

    /// The nodes whose move may make room at a node: itself, the next one on its lane, and the next
    /// one on any lane.
    fn movers_around(&self, node: usize) -> Vec<usize> {
        let nodes = &self.layout.graph.nodes;
        let mut movers = vec![node];
        movers.extend(self.next_on_lane(node, nodes[node].lanes.start));
        if node + 1 < nodes.len() {
            movers.push(node + 1);
        }
        movers.dedup();
        movers
    }

    fn lanes_under(&self, area: &Footprint) -> f32 {
        let bounds = area.bounds().padded(BAND_WIDTH / 2.0, 0.0);
        self.layout.columns.lanes_under(bounds.x, bounds.right()) as f32
    }

    /// The places to the left and right of a node. The outer side is better, as no arrow is there.
    fn places_beside(&self, node: usize, forms: &[Form], subject: Subject) -> Vec<Place> {
        let (x, y) = self.point_of(node);
        let reach = self.layout.graph.nodes[node].half().0.max(BAND_WIDTH / 2.0) + 2.5;
        let outwards = (x - self.layout.columns.lanes_right / 2.0).signum();
        let mut places = Vec::new();
        for (form_index, form) in forms.iter().enumerate() {
            let sides = [0.0, 11.0, 24.0]
                .into_iter()
                .flat_map(|gap| [(outwards, gap), (-outwards, gap)]);
            for (side, gap) in sides {
                for dy in [0.0, -4.0, 4.0, -8.0, 8.0, -11.0, 11.0, -14.0, 14.0_f32] {
                    let centre = (x + side * (reach + gap + form.width / 2.0), y + dy);
                    let area = Footprint::rotated(centre, HORIZONTAL, form.width, form.height);
                    let price = 0.5 * dy.abs() + gap + f32::from(side != outwards);
                    places.push(Place {
                        price: form.price + price + 3.0 * TEXT_OVER_LANE * self.lanes_under(&area),
                        form: form_index,
                        area,
                        subject,
                    });
                }
            }
        }
        places
    }

    fn place_clocks(&mut self) {
        let VerticalLayout { graph, drawing, .. } = self.layout;
        for (position, node) in graph.nodes.iter().enumerate() {
            let NodeKind::Mark(mark) = node.kind else {
                continue;
            };
            let Some(clock) = &drawing.marks[mark].clock else {
                continue;
            };
            let forms = [Form {
                price: 0.0,
                lines: Vec::new(),
                width: clock.width(),
                height: clock.size + 0.5,
            }];
            let places = self.places_beside(position, &forms, Subject::Clock(position));
            let fault = Fault {
                cost: MISSING_CLOCK,
                movers: self.movers_around(position),
            };
            if !self.choose(places, &forms, Font::MUTED, fault) {
                self.labels.missing_clocks += 1;
            }
        }
    }

    /// Places the tags of the bands that `is_due` selects.
    fn place_tags(&mut self, is_due: fn(&Band) -> bool) {
        for (position, band) in self.layout.graph.bands.iter().enumerate() {
            if !is_due(band) || band.tag.is_empty() {
                continue;
            }
            let font = tag_font(band);
            let forms = forms_of(&band.tag, font);
            let mut places = Vec::new();
            for (form_index, form) in forms.iter().enumerate() {
                self.add_tag_places(position, form, form_index, &mut places);
            }
            let mut movers = band.span[0].map_or(Vec::new(), |node| self.movers_around(node));
            if let Some(end) = band.span[1]
                && !movers.contains(&end)
            {
                movers.push(end);
            }
            let cost = if band.needs_tag() {
                MISSING_WORD
            } else if self.layout.graph.looks_like_previous(position) {
                MISSING_EXPLANATION
            } else {
                MISSING_MINOR_WORD
            };
            let is_written = self.choose(places, &forms, font, Fault { cost, movers });
            if band.needs_tag() {
                self.count_needed(is_written);
            }
        }
    }

    /// Adds the places for a tag on its band and at its sides. Those near its start are cheapest.
    fn add_tag_places(
        &self,
        position: usize,
        form: &Form,
        form_index: usize,
        places: &mut Vec<Place>,
    ) {
        let VerticalLayout {
            graph,
            columns,
            drawing,
            ..
        } = self.layout;
        let band = &graph.bands[position];
        let [top, bottom] = self.layout.span_ys(self.placement, band.span);
        let x = columns.xs[band.lane];
        let below_mark = band.span[0].map_or(0.0, |node| graph.nodes[node].half().1) + 0.5;

        // The tags of the first states stand side by side, so they get less padding.
        let padding = if band.span[0].is_some() {
            TAG_PADDING
        } else {
            0.5
        };
        let width = (form.width + 2.0 * padding).max(BAND_WIDTH + 3.0);
        let height = form.height + 1.0;

        let delay_max = if band.needs_tag() {
            NEEDED_TAG_DELAY_MAX
        } else {
            MINOR_TAG_DELAY_MAX
        };
        let next_mark_y = band.span[0]
            .and_then(|node| self.next_on_lane(node, band.lane))
            .map_or(f32::MAX, |next| self.placement.ys[next]);

        // Beside an inner track, a tag could be read as its neighbour's. So only the outermost
        // tracks of a lane may have a tag at their side.
        let tracks = drawing.lanes.tracks_around(band.lane);
        let starts_at_node = band.span[0].is_some();
        // A side is 0 on the band, 1 to its right, and -1 to its left. Between those, a tag that the
        // figure needs hangs over to one side.
        let sides = [
            (0.0, true),
            (1.0, band.lane + 1 == tracks.end && starts_at_node),
            (-1.0, band.lane == tracks.start && starts_at_node),
            (OVERHANG, band.needs_tag()),
            (-OVERHANG, band.needs_tag()),
        ];

        for (side, _) in sides.into_iter().filter(|(_, is_allowed)| *is_allowed) {
            let is_on_band = side.abs() < 1.0;
            let mut centre_x = x + side * (width / 2.0 + BAND_WIDTH / 2.0 + 2.0);
            let mut y = top;
            if is_on_band {
                centre_x = centre_x
                    .min(columns.lanes_right - width / 2.0)
                    .max(width / 2.0 + 0.6);
                y += below_mark;
            } else {
                // Level with the mark, it is clear of the arrows that leave downwards.
                y -= height / 2.0;
            }

            // Always try the first place, and then lower ones while the tag stays on its band.
            let first_y = y;
            let may_move_to = |y: f32| y + height / 2.0 <= bottom && y <= first_y + delay_max;
            while y == first_y || may_move_to(y) {
                let area =
                    Footprint::rotated((centre_x, y + height / 2.0), HORIZONTAL, width, height);
                let own_lanes = f32::from(is_on_band);
                let reach = if is_on_band { -2.0 } else { 0.0 };
                let mut surroundings = area.padded(reach, 0.0);
                surroundings.centre.0 += side.trunc() * SIDE_TAG_CLEARANCE;
                let covered = (self.lanes_under(&surroundings) - own_lanes).max(0.0);

                // Only a tag on its own band may cover other lanes. From the side, it would touch
                // two lanes and belong to neither.
                let is_within_band = is_on_band && y + height <= bottom + 2.0;
                // A tag must stand where its state holds.
                if y < bottom && (covered == 0.0 || is_within_band) {
                    let price = 3.0 * side.trunc().abs()
                        + OVERHANGING_TAG * side.fract().abs()
                        + LATE_TAG * (y - first_y)
                        + TAG_AFTER_MARK * f32::from(y + height > next_mark_y)
                        + TAG_OVER_LANE * covered;
                    places.push(Place {
                        price: form.price + price,
                        form: form_index,
                        area,
                        subject: Subject::Tag(position),
                    });
                }
                y += 3.0;
            }
        }
    }

    /// The arrows that share a label: those of a multicast, equal replies to it, and lost retries.
    fn arrow_groups(&self) -> Vec<Vec<usize>> {
        let graph = &self.layout.graph;
        let mut order = Vec::from_iter(0..graph.links.len());
        order.retain(|&link| !graph.links[link].line.wordings.is_empty());
        order.sort_by_key(|&link| graph.links[link].tail);

        let reaches_nobody = |tail: &Node| {
            let mut sent = tail.outgoing.iter();
            sent.all(|&link| graph.links[link].line.end == ArrowEnd::Lost)
        };
        let mut groups: Vec<Vec<usize>> = Vec::new();
        for link in order {
            let new = &graph.links[link];
            let is_same = |old: &Link| {
                let [old_tail, new_tail] = [old.tail, new.tail].map(|node| &graph.nodes[node]);
                let is_multicast = old_tail.x == new_tail.x && old_tail.at_us == new_tail.at_us;
                // Requests that race each have their own label.
                let is_reply = old_tail.x != new_tail.x
                    && self.layout.drawing.is_reaction(new.line.hitbox.origin)
                    && old_tail.row == new_tail.row
                    && graph.nodes[old.head].x == graph.nodes[new.head].x
                    && (new.tail < old.head || new.line.stroke == Stroke::Faint);
                let is_retry = old_tail.x == new_tail.x
                    && old_tail.row == new_tail.row
                    && reaches_nobody(old_tail)
                    && reaches_nobody(new_tail);
                let shares_end = is_multicast || is_reply || is_retry;
                shares_end && old.line.ink == new.line.ink && old.line.wordings == new.line.wordings
            };
            let mut recent = groups.iter_mut().rev().take(RECENT_GROUPS_MAX);
            match recent.find(|group| group.iter().any(|&old| is_same(&graph.links[old]))) {
                Some(group) => group.push(link),
                None => groups.push(vec![link]),
            }
        }

        // Small groups choose first, because they have the fewest places.
        groups.sort_by_key(Vec::len);
        groups
    }

    /// Labels either the groups whose labels are needed, because they have an arrow that is not
    /// faint, or the other groups.
    fn place_arrow_labels(&mut self, groups: &[Vec<usize>], are_needed: bool) {
        let links = &self.layout.graph.links;
        let mut seen = BTreeSet::new();
        for group in groups {
            let is_strong = group
                .iter()
                .any(|&link| links[link].line.stroke != Stroke::Faint);
            if is_strong != are_needed {
                continue;
            }
            let first = &links[group[0]];
            let ink = match first.line.ink {
                ink if ink == ColourRole::ink(Hue::Grey) => ColourRole::Muted,
                ink => ink,
            };
            let font = Font::SMALL.bold_if(is_strong).in_ink(ink).with_halo();
            let forms = forms_of(&first.line.wordings[0], font);
            let places_at = |shares: &[f32]| {
                let mut places = Vec::new();
                for &link in group.iter().take(ARROWS_TRIED) {
                    for form in forms.iter().enumerate() {
                        self.add_arrow_places(link, form, shares, &mut places);
                    }
                }
                places
            };
            let mut places = places_at(&ARROW_SHARES);
            if is_strong && !places.iter().any(|place| self.is_usable(place)) {
                places.extend(places_at(&CROWDED_ARROW_SHARES));
            }

            let mut movers = vec![first.tail, first.head];
            movers.extend(self.movers_around(first.tail).into_iter().skip(1));
            let cost = if is_strong {
                MISSING_WORD
            } else if seen.insert(first.line.wordings.last()) {
                MISSING_EXPLANATION
            } else {
                MISSING_MINOR_WORD
            };
            let is_written = self.choose(places, &forms, font, Fault { cost, movers });
            if is_strong {
                self.count_needed(is_written);
            }
        }
    }

    /// Adds the places for a label: along a flat arrow, above or below it, and upright beside a
    /// steep one.
    fn add_arrow_places(
        &self,
        link: usize,
        (form_index, form): (usize, &Form),
        shares: &[f32],
        places: &mut Vec<Place>,
    ) {
        let path = &self.placement.paths[link];
        let line = &self.layout.graph.links[link].line;
        let length = distance(path[0], path[path.len() - 1]);
        let gap = if line.is_heavy { 2.6 } else { 1.8 };
        let arrow_price = match line.end {
            ArrowEnd::Lost => LABEL_ON_LOSS,
            _ => 2.0 * f32::from(line.stroke == Stroke::Faint),
        };
        // An arrow along a lane has no room between its ends.
        let [tail_x, head_x] = [path[0].0, path[path.len() - 1].0];
        let is_between_ends = |x: f32| tail_x == head_x || (x < tail_x) != (x < head_x);
        for &share in shares {
            let position = share * (path.len() - 1) as f32;
            let [from, to] = [path[position as usize], path[position as usize + 1]];
            let at = lerp(from, to, position.fract());
            let (dx, dy) = direction(from, to);
            let price = form.price + 5.0 * (share - 0.45).abs() + arrow_price;
            let mut add = |price: f32, centre: Point, along: Point| {
                let area = Footprint::rotated(centre, along, form.width, form.height);
                places.push(Place {
                    price: price + TEXT_OVER_LANE * self.lanes_under(&area),
                    form: form_index,
                    area,
                    subject: Subject::Arrow(link),
                });
            };

            if dy.abs() < FLAT_SINE_MAX {
                // The text always runs from left to right.
                let along = if dx < 0.0 { (-dx, -dy) } else { (dx, dy) };
                let overhang = (form.width / 2.0 + 6.0 - share.min(1.0 - share) * length).max(0.0);
                // A label that overhangs, or follows a curve, may have to step back.
                for (side, lift) in [(1.0, 0.0), (-1.0, 0.0), (1.0, 3.5), (-1.0, 3.5_f32)] {
                    let offset = side * (form.height / 2.0 + gap + lift);
                    let centre = (at.0 + offset * along.1, at.1 - offset * along.0);
                    let below = 4.0 * f32::from(side < 0.0);
                    add(price + below + lift + 0.4 * overhang, centre, along);
                }
            }

            // An arrow of medium slope gets both kinds of place.
            if dy.abs() > 0.6 * FLAT_SINE_MAX {
                let offset =
                    form.width / 2.0 + (form.height / 2.0 * dx.abs() + gap + 1.0) / dy.abs();
                for side in [1.0, -1.0] {
                    let centre = (at.0 + side * offset, at.1);
                    if is_between_ends(centre.0) {
                        add(price + 3.0, centre, HORIZONTAL);
                    } else if line.stroke != Stroke::Faint || form.width > (head_x - tail_x).abs() {
                        add(price + LABEL_BEYOND_ARROW, centre, HORIZONTAL);
                    }
                }
            }
        }
    }

    /// Writes the name of each fold in its strip, and keeps other words out of that.
    fn place_names_of_folds(&mut self) {
        let VerticalLayout { graph, columns, .. } = self.layout;
        for (position, node) in graph.nodes.iter().enumerate() {
            let y = self.placement.ys[position];
            if let (NodeKind::Fold(fold), Some(strip)) = (node.kind, node.footprint(0.0, y)) {
                let name = graph.fold_names[fold].clone();
                let xs = ARROW_SHARES.map(|share| (share * columns.lanes_right, y));
                self.place_near(
                    &xs,
                    name,
                    Font::SMALL.bold().in_ink(ColourRole::Muted),
                    Some(position),
                );
                self.obstacles.insert(strip, Obstacle::Other);
            }
        }
    }

    /// Writes the names of bars, and what the lab says about single events.
    fn place_notes(&mut self) {
        let VerticalLayout { graph, drawing, .. } = self.layout;
        let is_authored = drawing.is_authored();
        for (position, node) in graph.nodes.iter().enumerate() {
            let NodeKind::Mark(mark) = node.kind else {
                continue;
            };
            let mark = &drawing.marks[mark];
            if let Some(bar) = &mark.bar {
                self.place_name_of_bar(position, &graph.bar_names[&mark.id], bar.hue);
                continue;
            }

            // Where a sentence stands beside the mark, only one without an arrow needs a callout.
            let has_hidden_cause = drawing.is_groups_own_doing(mark);
            let needs_callout =
                drawing.is_lone(mark) || has_hidden_cause || !self.layout.has_sentences();
            let callout_cost = if has_hidden_cause {
                MISSING_EXPLANATION
            } else {
                MISSING_MINOR_WORD
            };
            let callout = if needs_callout {
                mark.callout.as_ref()
            } else {
                None
            };
            // An author's sentences do not tell each request.
            let heading = if is_authored {
                mark.column.as_ref()
            } else {
                None
            };
            let (note_font, note_cost) = match drawing.has_value(mark) {
                true => (Font::SMALL, MISSING_CLOCK),
                false => (Font::MUTED, MISSING_EXPLANATION),
            };
            let texts = [
                (mark.note.as_ref().or(heading), note_font, note_cost),
                (callout, Font::SMALL.bold(), callout_cost),
            ];
            for (text, font, cost) in texts {
                let Some(text) = text else { continue };
                let forms = forms_of(text, font);
                let places = self.places_beside(position, &forms, Subject::Note(position));
                let movers = self.movers_around(position);
                self.choose(places, &forms, font.with_halo(), Fault { cost, movers });
            }
        }
    }

    fn place_name_of_bar(&mut self, node: usize, name: &str, hue: Hue) {
        let y = self.placement.ys[node];
        let Some(bar) = self.layout.graph.nodes[node]
            .footprint(0.0, y)
            .map(|bar| bar.bounds())
        else {
            return;
        };
        let font = Font::SMALL.in_hue(hue).with_halo();
        let forms = forms_of(name, font);
        let mut places = Vec::new();
        for (form_index, form) in forms.iter().enumerate() {
            // Prefer the ends of the bar, and then the places above and below it.
            let beside = form.width / 2.0 + 3.0;
            let mut centres = vec![(0.0, (bar.right() + beside, y)), (1.0, (bar.x - beside, y))];
            let across = (bar.h + form.height) / 2.0 + 0.5;
            for x in (0..)
                .map(|step| bar.x + 8.0 * step as f32)
                .take_while(|x| *x <= bar.right())
            {
                let overhang = (form.width / 2.0 - (x - bar.x).min(bar.right() - x)).max(0.0);
                let price = 2.0 + 0.3 * overhang;
                centres.extend([(price, (x, y - across)), (price + 2.0, (x, y + across))]);
            }
            for (price, centre) in centres {
                let area = Footprint::rotated(centre, HORIZONTAL, form.width, form.height);
                places.push(Place {
                    price: form.price + price + TEXT_OVER_LANE * self.lanes_under(&area),
                    form: form_index,
                    area,
                    subject: Subject::Other,
                });
            }
        }
        let fault = Fault {
            cost: MISSING_WORD,
            movers: self.movers_around(node),
        };
        let is_written = self.choose(places, &forms, font, fault);
        self.count_needed(is_written);
    }

    /// Names the cuts, and the sides of partitions that need it.
    fn place_names_of_areas(&mut self) {
        let graph = &self.layout.graph;
        for (side, span) in &graph.sides {
            let Some(name) = &side.name else { continue };
            let [top, bottom] = self.layout.span_ys(self.placement, *span);
            let x = self.layout.columns.xs[side.lanes.start];
            let ys = (0..20).map(|step| top + SMALL_FONT / 2.0 + 1.0 + 6.0 * step as f32);
            let anchors = Vec::from_iter(ys.take_while(|y| *y < bottom).map(|y| (x, y)));
            let font = Font::SMALL.in_hue(Hue::Purple);
            self.place_near(&anchors, name.clone(), font, span[0]);
        }

        for cut in &graph.cuts {
            let mut anchors = Vec::new();
            for &node in cut.crossings.iter().flatten() {
                let (x, y) = self.point_of(node);
                anchors.extend([(x, y - 8.5), (x, y + 8.5)]);
            }
            let mover = cut.crossings.iter().flatten().next().copied();
            let font = Font::SMALL.bold().in_ink(cut.ink);
            self.place_near(&anchors, cut.label.clone(), font, mover);
        }
    }

    /// Writes a text at or beside the first of some points that has room.
    fn place_near(&mut self, anchors: &[Point], text: String, font: Font, mover: Option<usize>) {
        let forms = forms_of(&text, font);
        let mut places = Vec::new();
        for (form_index, form) in forms.iter().enumerate() {
            for (rank, &(x, y)) in anchors.iter().enumerate() {
                for side in [0.0, 1.0, -1.0_f32] {
                    let centre = (x + side * (form.width / 2.0 + 7.0), y);
                    places.push(Place {
                        price: form.price + rank as f32 + 4.0 * side.abs(),
                        form: form_index,
                        area: Footprint::rotated(centre, HORIZONTAL, form.width, form.height),
                        subject: Subject::Other,
                    });
                }
            }
        }
        let movers = mover.map_or(Vec::new(), |node| self.movers_around(node));
        let cost = MISSING_WORD;
        self.choose(places, &forms, font.with_halo(), Fault { cost, movers });
    }
}
