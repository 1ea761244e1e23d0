//! A ring of members and keys, for consistent hashing and for lookups.

mod stretch;

use crate::drawing::{Drawing, Font, join_parts, largest};
use crate::geometry::{
    LabelPlacer, NodeBox, beside_line, distance, distance_to_segment, lerp, message_path,
};
use lightcone_base::sort::sort_by_key;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, Shape};
use lightcone_trace::frame::{Highlight, RingDetails, RingKey, RingMember, RingMove, RingPosition};
use lightcone_trace::hints::Hue;
use std::collections::BTreeMap;
use std::f32::consts::{PI, TAU};

const NODE_RADIUS: f32 = 13.5;
const NODE_FONT: Font = Font::PLAIN.sized(12.5).bold().centred();
/// With more points than this, members that own arcs are named in a legend and not on the ring.
const NAMED_POINTS_MAX: usize = 12;
/// With more keys than this, each key's label has only one line.
const DETAILED_KEYS_MAX: usize = 6;
/// The thickness of an arc, and of one that has moved.
const BAND_PX: f32 = 11.0;
const MOVED_BAND_PX: f32 = 23.0;
/// Below this radius, arcs get proportionally thinner.
const FULL_BAND_RADIUS: f32 = 100.0;
const RADIUS_MIN: f32 = 48.0;
/// The picture is taller than this only if its labels or members need the room.
const HEIGHT_PREFERRED_MAX: f32 = 340.0;
/// An arc is a polygon with a corner at least this often.
const ARC_STEP_RADIANS: f32 = 0.06;
/// The number of values that a [`RingPosition`] can have: 2³².
const POSITION_COUNT: f32 = 4_294_967_296.0;
const LABEL_LINE_PX: f32 = 15.0;
/// The height reserved for each line of a label, which includes a gap between labels.
const LABEL_ROOM_PX: f32 = LABEL_LINE_PX + 1.0;
/// The distance from the ring to the keys' labels.
const LABEL_GAP: f32 = NODE_RADIUS + 8.0;
/// The room along the ring for a member and for a key.
const NODE_ARC_PX: f32 = 2.0 * NODE_RADIUS + 7.0;
const KEY_ARC_PX: f32 = 11.0;
/// A few magnified stretches explain the rule. More would only repeat the keys' labels.
const STRETCHES_MAX: usize = 3;
const STRETCH_WIDTH_MAX: f32 = 460.0;
const STRETCH_GAP: f32 = 3.0;
/// The least height of a ring, and the least at which it gives up room for a second stretch.
const HEIGHT_MIN: f32 = 2.0 * (RADIUS_MIN + NODE_RADIUS + 2.0);
const HEIGHT_PREFERRED_MIN: f32 = 220.0;
/// The frame around a magnified stretch extends this far beyond it.
const LENS_MARGIN_PX: f32 = 7.0;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Ring {
    pub(crate) members: Vec<RingMember>,
    pub(crate) keys: Vec<RingKey>,
    pub(crate) moves: Vec<RingMove>,
    pub(crate) details: RingDetails,
}

/// One line of a key's label.
struct LabelLine {
    text: String,
    font: Font,
}

/// The angle of a position, clockwise from the top, before crowded points are pushed apart.
fn true_angle(position: RingPosition) -> f32 {
    position as f32 / POSITION_COUNT * TAU
}

fn is_on_right_half(key: &RingKey) -> bool {
    true_angle(key.at) < PI
}

/// Converts a position to the nearest one on a ring with only `size` positions.
fn position_number(position: RingPosition, size: u64) -> u128 {
    (u128::from(position) * u128::from(size) + (1 << 31)) >> 32
}

/// Such as "12.5 %", or nothing if the member owns no part of the ring.
fn format_share(member: &RingMember) -> String {
    if member.share_ppm == 0 {
        return String::new();
    }
    let tenths = (member.share_ppm + 500) / 1_000;
    format!("{}.{} %", tenths / 10, tenths % 10)
}

impl Ring {
    fn has_arcs(&self) -> bool {
        self.members.iter().any(|member| member.share_ppm > 0)
    }

    /// The room along the ring for one member. Members without arcs get more, since there may be
    /// arrows between them.
    fn node_arc_px(&self) -> f32 {
        if self.has_arcs() {
            NODE_ARC_PX
        } else {
            NODE_ARC_PX + NODE_RADIUS
        }
    }

    /// Each point with the index of its member, clockwise.
    fn points(&self) -> Vec<(RingPosition, u16)> {
        let mut points =
            Vec::from_iter((0..).zip(&self.members).flat_map(|(index, member)| {
                member.points.iter().map(move |point| (*point, index))
            }));
        points.sort_unstable();
        points
    }

    fn name(&self, member: u16) -> &str {
        self.members
            .get(usize::from(member))
            .map_or("", |member| &member.name)
    }

    fn hue(&self, member: u16) -> Hue {
        const HUES: [Hue; 8] = [
            Hue::Blue,
            Hue::Magenta,
            Hue::Purple,
            Hue::Green,
            Hue::Amber,
            Hue::Teal,
            Hue::Grey,
            Hue::Black,
        ];
        if self.has_arcs()
            && let Some(member) = self.members.get(usize::from(member))
        {
            return HUES[usize::from(member.tone) % HUES.len()];
        }

        // Without arcs, colours show who owns a key and where the request started.
        let is_owner = |key: &RingKey| key.walk.first().is_some_and(|(owner, _)| *owner == member);
        if self.keys.iter().any(is_owner) {
            Hue::Green
        } else if self.details.path.first() == Some(&member) {
            Hue::Blue
        } else {
            Hue::Grey
        }
    }

    /// If members are not named on the ring, their arcs differ in lightness as well as in hue, so
    /// that they can be told apart in greyscale.
    fn arc_opacity(&self, member: u16, shows_members: bool) -> f32 {
        const OPACITIES: [f32; 4] = [0.2, 0.75, 0.45, 0.9];
        if shows_members {
            0.22
        } else {
            OPACITIES[usize::from(self.members[usize::from(member)].tone) % OPACITIES.len()]
        }
    }

    /// A key's name, its owner and its replicas, each on a line if there is room for `lines_max` of
    /// them.
    fn key_label(&self, index: usize, lines_max: usize) -> Vec<LabelLine> {
        let line = |text, font| LabelLine { text, font };
        let key = &self.keys[index];
        if key.walk.is_empty() || !self.has_arcs() {
            return vec![line(key.label.clone(), Font::PLAIN.bold())];
        }
        let (owner, _) = key.walk[0];
        let replicas = &key.walk[1..];

        // A key that moves is bold, and names both its former owner and its new one.
        let moved = self
            .details
            .moved_keys
            .iter()
            .find(|(moved, _)| usize::from(*moved) == index);
        let mut font = Font::PLAIN.in_hue(self.hue(owner));
        font.bold = moved.is_some();
        let owners = match moved {
            Some((_, names)) => names.join(" → "),
            None => self.name(owner).into(),
        };
        if lines_max < 2 {
            return vec![line(format!("{}: {owners}", key.label), font)];
        }

        let ownership = if moved.is_some() {
            owners
        } else {
            format!("owner {owners}")
        };
        let mut lines = vec![line(key.label.clone(), font.bold()), line(ownership, font)];
        if lines_max > 2 && !replicas.is_empty() {
            let names = Vec::from_iter(replicas.iter().map(|(member, _)| self.name(*member)));
            lines.push(line(format!("copy on {}", names.join(", ")), Font::MUTED));
        }
        lines
    }

    /// Names the members that are not named on the ring, or that have a status to explain.
    fn legend(&self, shows_members: bool, width: f32) -> Drawing {
        let mut entries = Vec::new();
        for (index, member) in (0..).zip(&self.members) {
            let status = if member.mark == Highlight::Plain {
                ""
            } else {
                &member.says
            };
            if shows_members && status.is_empty() {
                continue;
            }

            let mut symbol = Drawing::new(10.0, 0.0);
            let swatch = Shape::Fill(Rect::around((5.0, 0.0), 10.0, 10.0));
            let ink = ColourRole::ink(self.hue(index));
            symbol.add_translucent(swatch, ink, self.arc_opacity(index, shows_members));

            let details = join_parts(&[&format_share(member), status]);
            entries.push((symbol, format!("{} {details}", member.name)));
        }
        Drawing::legend(entries, width)
    }

    /// The keys whose stretches are magnified: as many as fit, starting with those that move.
    fn magnified_keys(&self, height: f32, labels_height: f32) -> Vec<&RingKey> {
        let count_beside = |ring_height: f32| {
            let spare = height - ring_height.max(labels_height);
            (spare / (stretch::HEIGHT + STRETCH_GAP)) as usize
        };
        let count_min = count_beside(HEIGHT_MIN).min(1);
        let count = count_beside(HEIGHT_PREFERRED_MIN).clamp(count_min, STRETCHES_MAX);

        let moved = self.details.moved_keys.iter();
        let moved = moved.filter_map(|(index, _)| self.keys.get(usize::from(*index)));
        let mut keys = Vec::new();
        for key in moved.chain(&self.keys) {
            if keys.len() < count && !key.walk.is_empty() && !keys.contains(&key) {
                keys.push(key);
            }
        }
        keys
    }

    pub(crate) fn draw(&self, (width, height): Point) -> Drawing {
        let point_count = self.points().len();
        let shows_members = point_count <= NAMED_POINTS_MAX || !self.has_arcs();
        let legend = self.legend(shows_members, width);

        // Each key needs at least one line beside its half of the ring. Spare height allows more.
        let keys_on_right = self.keys.iter().filter(|key| is_on_right_half(key)).count();
        let keys_on_left = self.keys.len() - keys_on_right;
        let one_line_each_px = keys_on_right.max(keys_on_left) as f32 * LABEL_ROOM_PX;
        let magnified = if shows_members {
            Vec::new()
        } else {
            self.magnified_keys(height - legend.height, one_line_each_px)
        };
        let mut stretches = Drawing::default();
        for key in &magnified {
            stretches.append(
                self.draw_stretch(key, width.min(STRETCH_WIDTH_MAX)),
                STRETCH_GAP,
            );
        }
        let ring_height = (height - legend.height - stretches.height)
            .min(HEIGHT_PREFERRED_MAX)
            .max(one_line_each_px);
        let lines_max = if self.keys.len() > DETAILED_KEYS_MAX {
            1
        } else {
            (ring_height / one_line_each_px) as usize
        };
        let labels = Vec::from_iter((0..self.keys.len()).map(|key| self.key_label(key, lines_max)));

        // The ring fills the room between the labels, but outgrows it if its members need more.
        let label_widths = labels
            .iter()
            .flatten()
            .map(|line| line.font.width(&line.text));
        let margin_x = LABEL_GAP + 4.0 + largest(label_widths);
        let circumference_min = if shows_members {
            point_count as f32 * self.node_arc_px() + self.keys.len() as f32 * KEY_ARC_PX
        } else {
            0.0
        };
        let radius = (ring_height / 2.0 - NODE_RADIUS - 2.0)
            .min(width / 2.0 - margin_x)
            .max(circumference_min / TAU)
            .max(RADIUS_MIN);
        let size = (
            largest([legend.width, stretches.width, 2.0 * (radius + margin_x)]),
            ring_height.max(2.0 * (radius + NODE_RADIUS + 2.0)),
        );

        let angles = if shows_members {
            self.spread_angles(radius)
        } else {
            Vec::new()
        };
        let mut layout = RingLayout {
            ring: self,
            drawing: Drawing::new(size.0, size.1),
            radius,
            angles,
        };
        if let [key] = magnified[..] {
            layout.draw_beam(key, stretches.width);
        }
        layout.draw_arcs(shows_members);
        for key in magnified {
            layout.draw_lens(key);
        }
        if shows_members {
            layout.draw_members();
        }
        layout.draw_keys(&labels, Half::Right);
        layout.draw_keys(&labels, Half::Left);

        let mut drawing = layout.drawing;
        for part in [stretches, legend] {
            let x = (size.0 - part.width) / 2.0;
            drawing.place(part, (x, drawing.height));
        }
        Drawing {
            alternative: self.alternative(),
            ..drawing
        }
    }

    /// Pushes members and keys apart until none covers another. They keep their order, because it
    /// decides who owns each key.
    fn spread_angles(&self, radius: f32) -> Vec<(RingPosition, f32)> {
        const ROUNDS: usize = 300;
        // Members come last, so that a member's room counts where a key has the same position.
        let keys = self.keys.iter().map(|key| (key.at, KEY_ARC_PX));
        let nodes = self
            .points()
            .into_iter()
            .map(|(point, _)| (point, self.node_arc_px()));
        let room_px = BTreeMap::from_iter(keys.chain(nodes));
        let half_angles = Vec::from_iter(room_px.values().map(|px| px / 2.0 / radius));

        // Two neighbours that overlap each give way by half. That may crowd the next pair, so the
        // process repeats.
        let mut angles = Vec::from_iter(room_px.keys().copied().map(true_angle));
        for _ in 0..ROUNDS {
            for i in 0..angles.len() {
                let next = (i + 1) % angles.len();
                let wrap_around = if next == 0 { TAU } else { 0.0 };
                let gap = angles[next] - angles[i] + wrap_around;
                let push = (half_angles[i] + half_angles[next] - gap).max(0.0) / 2.0;
                angles[i] -= push;
                angles[next] += push;
            }
        }
        room_px.into_keys().zip(angles).collect()
    }

    /// The ring in words, for screen readers.
    fn alternative(&self) -> Vec<String> {
        let mut lines = Vec::from_iter(
            self.members
                .iter()
                .map(|member| join_parts(&[&member.name, &member.says, &format_share(member)])),
        );
        for (index, key) in self.keys.iter().enumerate() {
            let label = Vec::from_iter(
                self.key_label(index, usize::MAX)
                    .into_iter()
                    .map(|line| line.text),
            );
            lines.push(join_parts(&[&label.join(", "), &key.says]));
        }

        let RingDetails {
            links,
            links_label,
            path,
            path_label,
            ..
        } = &self.details;
        let arrow = |label: &str, from: u16, to: u16| {
            join_parts(&[label, &format!("{} → {}", self.name(from), self.name(to))])
        };
        lines.extend(links.iter().map(|&(from, to)| arrow(links_label, from, to)));
        lines.extend(path.windows(2).map(|hop| arrow(path_label, hop[0], hop[1])));
        lines
    }
}

#[derive(Clone, Copy)]
enum Half {
    Left,
    Right,
}

/// Arrows that share a style and a label.
struct ArrowGroup<'a> {
    paths: Vec<Vec<Point>>,
    label: &'a str,
    font: Font,
    stroke_width: f32,
}

struct RingLayout<'a> {
    ring: &'a Ring,
    drawing: Drawing,
    radius: f32,
    /// Where positions are drawn, ascending. Empty if all are at their true angle.
    angles: Vec<(RingPosition, f32)>,
}

impl RingLayout<'_> {
    /// The angle at which a position is drawn.
    fn angle(&self, position: RingPosition) -> f32 {
        let next = self.angles.partition_point(|(known, _)| *known < position);
        if let Some(&(known, angle)) = self.angles.get(next)
            && known == position
        {
            return angle;
        }

        // Any other position must stay between its neighbours, which may have been pushed past it.
        let lower = self.angles[..next]
            .last()
            .map_or(f32::MIN, |(_, angle)| *angle);
        let upper = self.angles.get(next).map_or(f32::MAX, |(_, angle)| *angle);
        true_angle(position).max(lower).min(upper)
    }

    fn centre(&self) -> Point {
        self.point(0.0, -self.radius)
    }

    /// The point that lies `outset` pixels outside the ring, clockwise from its top.
    fn point(&self, angle: f32, outset: f32) -> Point {
        let radius = self.radius + outset;
        (
            self.drawing.width / 2.0 + radius * angle.sin(),
            self.drawing.height / 2.0 - radius * angle.cos(),
        )
    }

    /// A band along the ring, clockwise. It is a full circle if both ends are equal.
    fn arc(&self, from: RingPosition, to: RingPosition, width: f32) -> Shape {
        let start = self.angle(from);
        let width = width * (self.radius / FULL_BAND_RADIUS).min(1.0);
        let wrap_around = if to <= from { TAU } else { 0.0 };
        let sweep = self.angle(to) - start + wrap_around;
        Shape::Polygon(self.band(start, sweep, width))
    }

    /// The corners of a band along the ring, between two angles.
    fn band(&self, start: f32, sweep: f32, width: f32) -> Vec<Point> {
        let steps = (sweep / ARC_STEP_RADIANS).ceil().max(1.0);
        let edge = |outset| {
            (0..=steps as usize)
                .map(move |step| self.point(start + sweep * step as f32 / steps, outset))
        };
        edge(width / 2.0).chain(edge(-width / 2.0).rev()).collect()
    }

    /// Frames the part of the ring that is magnified for a key.
    fn draw_lens(&mut self, key: &RingKey) {
        let margin = LENS_MARGIN_PX / self.radius;
        let sweep = true_angle(stretch::length(key)) + 2.0 * margin;
        let mut corners = self.band(true_angle(key.at) - margin, sweep, BAND_PX + LENS_MARGIN_PX);
        corners.push(corners[0]);
        self.drawing.path(corners, 1.4, ColourRole::Text);
    }

    /// A pale wedge from a key to its magnified stretch below the ring.
    fn draw_beam(&mut self, key: &RingKey, width: f32) {
        let (middle, _) = self.centre();
        let y = self.drawing.height + STRETCH_GAP;
        let corners = vec![
            self.point(true_angle(key.at), 0.0),
            (middle + width / 2.0, y),
            (middle - width / 2.0, y),
        ];
        self.drawing
            .add_translucent(Shape::Polygon(corners), ColourRole::Lane, 0.13);
    }

    fn draw_arcs(&mut self, shows_members: bool) {
        let ring = self.ring;
        // A joining member has points but no arc yet.
        let mut points = ring.points();
        points.retain(|(_, member)| ring.members[usize::from(*member)].share_ppm > 0);
        let Some(&(mut from, _)) = points.last() else {
            let circle = Shape::Ring {
                at: self.centre(),
                r: self.radius,
                width: 3.0,
                filled: false,
            };
            return self.drawing.add(circle, ColourRole::tint(Hue::Black));
        };

        // Consecutive points of one member make a single arc, which ends at the last of them.
        let runs = points.chunk_by(|(_, a), (_, b)| a == b);
        for &(to, member) in runs.filter_map(<[_]>::last) {
            self.drawing.add_translucent(
                self.arc(from, to, BAND_PX),
                ColourRole::ink(ring.hue(member)),
                ring.arc_opacity(member, shows_members),
            );
            from = to;
        }

        // A moving arc is translucent too, so first blank out the arc beneath it.
        for moved in &ring.moves {
            let arc = self.arc(moved.from, moved.to, MOVED_BAND_PX);
            self.drawing.add(arc.clone(), ColourRole::Paper);
            self.drawing.add_translucent(
                arc,
                ColourRole::ink(ring.hue(moved.member)),
                ring.arc_opacity(moved.member, shows_members),
            );
        }
    }

    fn node_box(&self, position: RingPosition, member: u16) -> NodeBox {
        let half_width = (NODE_FONT.width(self.ring.name(member)) / 2.0 + 3.0).max(NODE_RADIUS);
        NodeBox {
            centre: self.point(self.angle(position), 0.0),
            half_size: (half_width, NODE_RADIUS),
        }
    }

    /// Draws a named box at each point of each member, and the arrows between them.
    fn draw_members(&mut self) {
        let points = self.ring.points();
        let boxes = Vec::from_iter(
            points
                .iter()
                .map(|&(position, member)| self.node_box(position, member)),
        );
        let mut placer = LabelPlacer::new(&boxes, (self.drawing.width, self.drawing.height));
        for (&(position, member), node) in points.iter().zip(&boxes) {
            self.draw_member(member, node);
            self.label_position(position, member, &mut placer);
        }
        self.draw_arrows(&boxes, &mut placer);
    }

    fn draw_member(&mut self, index: u16, node: &NodeBox) {
        let member = &self.ring.members[usize::from(index)];
        let hue = if member.mark == Highlight::Bad {
            Hue::Red
        } else {
            self.ring.hue(index)
        };
        let rect = node.rect();
        let ink = ColourRole::ink(hue);
        let text_ink = if matches!(member.mark, Highlight::Bad | Highlight::Held) {
            self.drawing.fill(rect, NODE_RADIUS, ColourRole::tint(hue));
            self.drawing.dashed_outline(rect, NODE_RADIUS, ink);
            ink
        } else {
            self.drawing.fill(rect, NODE_RADIUS, ink);
            ColourRole::Paper
        };
        self.drawing
            .text(node.centre, &member.name, NODE_FONT.in_ink(text_ink));
    }

    /// Writes a member's position inside the ring, if the ring's positions are numbered.
    fn label_position(&mut self, position: RingPosition, member: u16, placer: &mut LabelPlacer) {
        let ring = self.ring;
        let Some(ring_size) = ring.details.size else {
            return;
        };
        let number = position_number(position, ring_size).to_string();
        // A name such as "N14" already gives the position.
        let is_in_name = ring.name(member).trim_start_matches(char::is_alphabetic) == number;
        if is_in_name && !ring.has_arcs() {
            return;
        }

        // Move inwards until the number is clear of the boxes and of other numbers.
        let size = (Font::MUTED.width(&number), Font::MUTED.size);
        let places =
            (2..9).map(|step| self.point(self.angle(position), -NODE_RADIUS - 5.0 * step as f32));
        if let Some(at) = placer.place_box(size, places) {
            self.drawing.text(at, &number, Font::MUTED.centred());
        }
    }

    /// A straight line, or a curve inside the ring if that would be too short or cross a member.
    fn arrow_path(&self, from: &NodeBox, to: &NodeBox, boxes: &[NodeBox]) -> Vec<Point> {
        let (start, end) = message_path(from, to);
        let is_long_enough = distance(start, end) > 0.5 * NODE_RADIUS;
        let avoids =
            |node: &NodeBox| distance_to_segment(node.centre, start, end) > 0.7 * node.half_size.0;
        let mut others = boxes.iter().filter(|node| ![from, to].contains(node));
        if is_long_enough && others.all(avoids) {
            vec![start, end]
        } else {
            self.curved_path(from, to)
        }
    }

    /// A quadratic Bézier curve that bends towards the centre of the ring.
    fn curved_path(&self, from: &NodeBox, to: &NodeBox) -> Vec<Point> {
        const BEND_PX: f32 = 3.5 * NODE_RADIUS;
        let centre = self.centre();
        let midpoint = lerp(from.centre, to.centre, 0.5);
        let bend = (BEND_PX / distance(midpoint, centre).max(1.0)).min(1.0);
        let control = lerp(midpoint, centre, bend);

        // The curve starts and ends just outside the boxes.
        let [start, end] = [from, to].map(|node| {
            let fraction = (node.half_size.0 + 2.0) / distance(node.centre, control);
            lerp(node.centre, control, fraction)
        });
        let point = |step: u8| {
            let t = f32::from(step) / 8.0;
            lerp(lerp(start, control, t), lerp(control, end, t), t)
        };
        // Step 7 is left out to make the last piece longer, for the arrowhead.
        [0, 1, 2, 3, 4, 5, 6, 8].map(point).into()
    }

    /// The path between the first points of two different members.
    fn path_between(&self, from: u16, to: u16, boxes: &[NodeBox]) -> Option<Vec<Point>> {
        if from == to {
            return None;
        }
        let first_box = |member: u16| {
            let position = self.ring.members.get(usize::from(member))?.points.first()?;
            Some(self.node_box(*position, member))
        };
        Some(self.arrow_path(&first_box(from)?, &first_box(to)?, boxes))
    }

    /// Draws the hops of a request, and the links that the request has not taken.
    fn draw_arrows(&mut self, boxes: &[NodeBox], placer: &mut LabelPlacer) {
        let details = &self.ring.details;
        let hops = Vec::from_iter(details.path.windows(2).map(|hop| (hop[0], hop[1])));
        let other_links = details.links.iter().filter(|link| !hops.contains(link));
        let path = |&(from, to): &(u16, u16)| self.path_between(from, to, boxes);
        let groups = [
            ArrowGroup {
                paths: hops.iter().filter_map(path).collect(),
                label: &details.path_label,
                font: Font::PLAIN.bold().in_hue(Hue::Amber),
                stroke_width: 2.0,
            },
            ArrowGroup {
                paths: other_links.filter_map(path).collect(),
                label: &details.links_label,
                font: Font::MUTED,
                stroke_width: 0.9,
            },
        ];

        // Draw all arrows before any label, so that the labels can avoid them.
        for group in &groups {
            group.draw(&mut self.drawing, placer);
        }
        for group in &groups {
            group.label_longest(&mut self.drawing, placer);
        }
    }

    /// Draws the keys of one half, with their labels in the same order beside it.
    fn draw_keys(&mut self, labels: &[Vec<LabelLine>], half: Half) {
        let is_right = matches!(half, Half::Right);
        let all = self.ring.keys.iter().zip(labels);
        let mut keys = Vec::from_iter(all.filter(|(key, _)| is_on_right_half(key) == is_right));
        // Sort from top to bottom. On the left, positions descend, so their bits are inverted.
        sort_by_key(
            &mut keys,
            |(key, _)| if is_right { key.at } else { !key.at },
        );

        // Each label is level with its key, unless it would overlap another label.
        let heights = Vec::from_iter(
            keys.iter()
                .map(|(_, lines)| lines.len() as f32 * LABEL_ROOM_PX),
        );
        let preferred_tops = keys
            .iter()
            .zip(&heights)
            .map(|((key, _), height)| self.point(self.angle(key.at), LABEL_GAP).1 - height / 2.0);
        let tops = stack(preferred_tops.collect(), &heights, self.drawing.height);

        for (i, (key, lines)) in keys.into_iter().enumerate() {
            self.draw_key(key, lines, tops[i], heights[i], half);
        }
    }

    /// Draws a key's dot, its label at the given height, and a line between them.
    fn draw_key(&mut self, key: &RingKey, lines: &[LabelLine], top: f32, height: f32, half: Half) {
        let outwards = match half {
            Half::Left => -1.0,
            Half::Right => 1.0,
        };

        // The label's nearest point lies on a circle around the ring, but at least 10 px from the
        // middle.
        let centre = self.centre();
        let nearest_dy = centre.1.clamp(top, top + height) - centre.1;
        let dx_squared = (self.radius + LABEL_GAP).powi(2) - nearest_dy.powi(2);
        let label_x = centre.0 + outwards * dx_squared.max(100.0).sqrt();

        // A key at a member's position moves to the rim of its box, so as not to cover the name.
        let mut members = self.ring.members.iter();
        let is_on_member =
            !self.angles.is_empty() && members.any(|member| member.points.contains(&key.at));
        let outset = if is_on_member { NODE_RADIUS } else { 0.0 };
        let angle = self.angle(key.at);
        let at = self.point(angle, outset);

        let bend = self.point(angle, NODE_RADIUS + 1.0);
        let first_line_y = top + LABEL_LINE_PX / 2.0;
        let last_line_y = top + height - LABEL_LINE_PX / 2.0;
        let end = (
            label_x - outwards * 3.0,
            bend.1.clamp(first_line_y, last_line_y),
        );
        self.drawing
            .path(vec![at, bend, end], 0.8, ColourRole::Lane);
        let dot = Shape::Ring {
            at,
            r: 4.0,
            width: 1.8,
            filled: true,
        };
        self.drawing.add(dot, lines[0].font.ink);

        for (n, line) in lines.iter().enumerate() {
            let font = match half {
                Half::Left => line.font.right_aligned(),
                Half::Right => line.font,
            };
            let y = top + (n as f32 + 0.5) * LABEL_LINE_PX;
            self.drawing.text((label_x, y), &line.text, font);
        }

        let tooltip = join_parts(&[&key.label, &key.says]);
        self.drawing
            .hotspot(Rect::around(at, 14.0, 14.0), &tooltip, None);
    }
}

impl ArrowGroup<'_> {
    fn draw(&self, drawing: &mut Drawing, placer: &mut LabelPlacer) {
        let ink = self.font.ink;
        for points in &self.paths {
            let last = points.len() - 1;
            for pair in points[..last].windows(2) {
                drawing.line(pair[0], pair[1], self.stroke_width, ink);
            }
            drawing.arrow(points[last - 1], points[last], self.stroke_width, ink);
            for pair in points.windows(2) {
                placer.avoid_line(pair[0], pair[1]);
            }
        }
    }

    /// Writes the label once, on either side of the longest arrow, if there is room.
    fn label_longest(&self, drawing: &mut Drawing, placer: &mut LabelPlacer) {
        let ends = self
            .paths
            .iter()
            .map(|points| (points[0], points[points.len() - 1]));
        let length = |&(from, to): &(Point, Point)| distance(from, to);
        let Some((from, to)) = ends.max_by(|a, b| length(a).total_cmp(&length(b))) else {
            return;
        };

        let size = (self.font.width(self.label), self.font.size);
        let places = [0.5, 0.7, 0.3, 0.85].into_iter().flat_map(|fraction| {
            [
                beside_line(from, to, fraction, size),
                beside_line(to, from, fraction, size),
            ]
        });
        if let Some(at) = placer.place_box(size, places) {
            drawing.text(at, self.label, self.font.centred().with_halo());
        }
    }
}

/// Moves boxes vertically until they neither overlap nor leave `0..room`.
fn stack(mut tops: Vec<f32>, heights: &[f32], room: f32) -> Vec<f32> {
    // Push each box down below the previous one.
    let mut edge = 0.0;
    for (top, height) in tops.iter_mut().zip(heights) {
        *top = top.max(edge);
        edge = *top + height;
    }

    // That may push the last boxes out at the bottom, so push them back up.
    edge = room;
    for (top, height) in tops.iter_mut().zip(heights).rev() {
        *top = top.min(edge - height);
        edge = *top;
    }
    tops
}
