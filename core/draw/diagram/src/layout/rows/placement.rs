//! Puts each node as high as its row, its lane, its arrows and the time allow. If an arrow then
//! touches a foreign mark, a chip gives way to the side, or else the node moves down. Only as a last
//! resort does the arrow curve.
//!
//! A later instant is never above an earlier one. So when a node is placed, all marks that its
//! arrows could pass are known, and one pass is enough.

use super::VerticalLayout;
use super::graph::{Link, Node, NodeKey, NodeKind, Slot};
use super::labels::{Fault, TAG_LINE_PX, tag_lines};
use crate::layout::painter::footprint::{Footprint, FootprintIndex};
use crate::layout::painter::routing::{CLEARANCE, COLLISION_COST, route, route_loop};
use crate::scene::Point;
use crate::scene::geometry::Orientation;
use std::collections::BTreeMap;

/// The least gap between two marks on a lane, and above a chip.
const MARK_GAP: f32 = 5.0;
const CHIP_GAP: f32 = 2.5;
/// The least distance between two instants.
const INSTANT_GAP: f32 = 2.0;
/// The same after a silence of this many message delays, which must not look like no time.
const SILENCE_GAP: f32 = 14.0;
const SILENCE_DELAYS: f64 = 10.0;
/// The least distance between marks on different tracks of one process.
const TRACK_GAP: f32 = 7.0;
/// An arrow falls by at least this much, plus a share of its width, so that it points forwards.
const DROP_PX: f32 = 9.0;
const DROP_SHARE: f32 = 0.05;
/// How far an arrow passes above the middle of a mark, and the most that another falls for that.
const PASSING_PX: f32 = 9.0;
const PASSING_DROP_MAX: f32 = 40.0;
/// How far a node may move down to avoid a collision.
const SHIFTS: [f32; 13] = [
    0.0, 3.0, 6.0, 9.0, 13.0, 17.0, 22.0, 28.0, 35.0, 43.0, 52.0, 62.0, 74.0,
];
/// The height that a straight arrow is worth, at the usual spacing.
const CURVE_PRICE: f32 = 200.0;
/// The factor on the shift of a chip, which would seem to belong to a later event.
const CHIP_SHIFT_PRICE: f32 = 3.0;
/// The room for flat arrows between their tail and a chip below it.
const CHIP_GAP_AFTER_SEND: f32 = 9.0;
/// Events spread by at most this factor over the room that their sentences take anyway.
const STRETCH_MAX: f32 = 2.0;

pub(super) struct Placement {
    /// For each node.
    pub(super) ys: Vec<f32>,
    /// For each node, how far it has moved sideways.
    pub(super) offsets: Vec<f32>,
    /// For each link, from its tail to its head.
    pub(super) paths: Vec<Vec<Point>>,
    /// The upper edge of each row, and then the lower edge of the last.
    pub(super) row_edges: Vec<f32>,
    /// The collisions and the curves that no shift could avoid.
    pub(super) faults: Vec<Fault>,
    /// The height that the events of each row need.
    event_heights: Vec<f32>,
}

impl Placement {
    pub(super) fn bottom(&self) -> f32 {
        self.row_edges[self.row_edges.len() - 1]
    }
}

/// A node, and the position of one of its offsets.
type Pose = (usize, usize);

#[derive(Clone, Copy)]
enum Obstacle {
    /// A node at one of its offsets.
    Node(Pose),
    /// A whole bar or fold. Arrows may cross it, but it would hide their ends.
    Body,
}

impl VerticalLayout<'_> {
    pub(super) fn place(&self, pushes: &BTreeMap<NodeKey, f32>) -> Placement {
        let spacings = self.spacings.get_or_init(|| self.spacings_of_rows());
        Placer::new(self, spacings, pushes).run()
    }

    fn spacings_of_rows(&self) -> Vec<f32> {
        let mut spacings = vec![self.paper.style.spacing; self.rows.len()];
        if self.has_sentences() {
            let tight = Placer::new(self, &spacings, &BTreeMap::new()).estimate();
            for (row, spacing) in spacings.iter_mut().enumerate() {
                let spare = self.rows[row].text_height(self.columns.text)
                    / tight.event_heights[row].max(1.0);
                *spacing = spacing.max((*spacing * spare).min(STRETCH_MAX));
            }
        }
        spacings
    }

    /// The height of the rows and the lanes' names, without repairs.
    pub(crate) fn height(&self) -> f32 {
        self.place(&BTreeMap::new()).bottom()
    }
}

struct Placer<'a> {
    layout: &'a VerticalLayout<'a>,
    /// For each row.
    spacings: &'a [f32],
    pushes: &'a BTreeMap<NodeKey, f32>,
    avoids_collisions: bool,
    placement: Placement,
    obstacles: FootprintIndex<Obstacle>,
    /// For each node so far, a bit for each offset that it can still take.
    free_poses: Vec<u8>,
    /// Their many pieces are kept apart, because the search for a route ignores them.
    arrows: FootprintIndex<()>,
    /// For each lane, the lower edge of its last mark, and of its last tag.
    mark_edges: Vec<f32>,
    tag_edges: Vec<f32>,
    /// For each lane, the middle of the last mark on any track of its process.
    process_ys: Vec<f32>,
    /// The lanes and heights of the tags that follow each node.
    tags: BTreeMap<usize, Vec<(usize, f32)>>,
    /// The time of the last node, the lowest node so far, and the highest place for this instant.
    now_us: Option<u64>,
    latest: f32,
    floor: f32,
}

impl<'a> Placer<'a> {
    fn new(
        layout: &'a VerticalLayout<'a>,
        spacings: &'a [f32],
        pushes: &'a BTreeMap<NodeKey, f32>,
    ) -> Placer<'a> {
        let graph = &layout.graph;
        let mut top = layout.columns.top;
        let mut tags: BTreeMap<usize, Vec<(usize, f32)>> = BTreeMap::new();
        for band in graph.bands.iter().filter(|band| !band.tag.is_empty()) {
            let height = tag_lines(band, &layout.columns) as f32 * TAG_LINE_PX + 3.0;
            match band.span[0] {
                // The first states are named in a strip above the first row.
                None => top = top.max(layout.columns.top + height),
                Some(node) if band.needs_tag() => {
                    tags.entry(node).or_default().push((band.lane, height))
                }
                Some(_) => {}
            }
        }
        let lanes = layout.columns.xs.len();
        Placer {
            layout,
            spacings,
            pushes,
            avoids_collisions: !layout.is_tangled(),
            placement: Placement {
                ys: Vec::new(),
                offsets: Vec::new(),
                paths: vec![Vec::new(); graph.links.len()],
                row_edges: vec![top],
                faults: Vec::new(),
                event_heights: Vec::new(),
            },
            obstacles: FootprintIndex::new(Orientation::Down),
            free_poses: Vec::new(),
            arrows: FootprintIndex::new(Orientation::Down),
            mark_edges: vec![0.0; lanes],
            tag_edges: vec![0.0; lanes],
            process_ys: vec![0.0; lanes],
            tags,
            now_us: None,
            latest: top,
            floor: top,
        }
    }

    /// A placement that ignores collisions, which is much faster.
    fn estimate(mut self) -> Placement {
        self.avoids_collisions = false;
        self.run()
    }

    fn run(mut self) -> Placement {
        let layout = self.layout;
        let mut nodes = layout.graph.nodes.iter().enumerate().peekable();
        for (number, row) in layout.rows.iter().enumerate() {
            let top = self.placement.bottom();
            let mut bottom = top;
            self.floor = top + layout.columns.text.first_line;
            self.latest = self.floor - INSTANT_GAP;
            self.now_us = None;
            while let Some((position, node)) = nodes.next_if(|(_, node)| node.row == number) {
                let y = self.place_node(position, top);
                let padding = 4.0 * layout.paper.style.spacing.min(1.0);
                bottom = bottom.max(y + node.half().1.max(4.0) + padding);
            }
            // On a crowded page, a tag may reach into the next row.
            if layout.paper.style.spacing > 1.0 || number + 1 == layout.rows.len() {
                bottom = self
                    .tag_edges
                    .iter()
                    .fold(bottom, |low, tag| low.max(tag + 2.0));
            }
            self.placement.event_heights.push(bottom - top);
            self.placement
                .row_edges
                .push(bottom.max(top + row.text_height(layout.columns.text)));
        }
        self.placement.offsets = self.choose_offsets();
        self.placement
    }

    /// The best free offset of each node. The chips of one event stay in line if they can.
    fn choose_offsets(&self) -> Vec<f32> {
        let VerticalLayout { graph, drawing, .. } = self.layout;
        let stack_of = |node: &Node| match node.kind {
            NodeKind::Mark(mark) if node.offsets.len() > 1 => {
                Some((drawing.marks[mark].step.start, node.offsets.len()))
            }
            _ => None,
        };
        let nodes = Vec::from_iter(graph.nodes.iter().zip(&self.free_poses));
        let mut offsets = Vec::new();
        for stack in nodes.chunk_by(|(a, _), (b, _)| stack_of(a) == stack_of(b)) {
            let common = stack
                .iter()
                .fold(u8::MAX, |common, &(_, &free)| common & free);
            for &(node, &free) in stack {
                let poses = if common == 0 { free } else { common };
                offsets.push(node.offsets[poses.trailing_zeros() as usize]);
            }
        }
        offsets
    }

    fn place_node(&mut self, position: usize, row_top: f32) -> f32 {
        let node = &self.layout.graph.nodes[position];
        if matches!(node.key.1, Slot::Edge(_)) {
            self.free_poses.push(1);
            self.placement.ys.push(self.layout.columns.top);
            return self.layout.columns.top;
        }
        let spacing = self.spacings[node.row];
        let is_across = matches!(node.kind, NodeKind::Boundary | NodeKind::Fold(_));
        if is_across && self.now_us.is_some() {
            self.floor = self.latest + 2.0 * MARK_GAP + node.half().1;
        } else if self.now_us != Some(node.at_us) {
            let silence_us = SILENCE_DELAYS * self.layout.drawing.times().delay_us();
            let is_late = |now_us: u64| node.at_us.saturating_sub(now_us) as f64 > silence_us;
            let gap = if self.now_us.is_some_and(is_late) {
                SILENCE_GAP * spacing.min(1.0)
            } else {
                INSTANT_GAP
            };
            self.floor = self.floor.max(self.latest + gap);
        }
        self.now_us = Some(node.at_us);

        let highest = self.highest_place(position, spacing);
        let push = self.pushes.get(&node.key).copied().unwrap_or(0.0);
        let mut y = highest.max(row_top + node.half().1 + 3.0) + push;
        self.free_poses.push(1);
        if self.avoids_collisions {
            y = self.avoid_collisions(position, y, spacing);
        } else {
            for &link in &node.incoming {
                let from = self.point_of(self.layout.graph.links[link].tail);
                self.placement.paths[link] = vec![from, (node.x, y)];
            }
        }
        self.placement.ys.push(y);

        if node.has_time() {
            self.latest = self.latest.max(y);
        }
        if is_across {
            self.floor = y + node.half().1 + 2.0 * MARK_GAP;
        }
        if let NodeKind::Mark(mark) = node.kind {
            let drawing = &self.layout.drawing;
            self.process_ys[drawing.lanes.tracks_around(drawing.marks[mark].lane)].fill(y);
            // Others may react to a fault in the same instant, without a message.
            if drawing.marks[mark].is_fault() {
                self.floor = y;
            }
        }
        let edge = y + node.half().1;
        self.mark_edges[node.lanes.clone()].fill(edge);
        for &(lane, height) in self.tags.get(&position).into_iter().flatten() {
            self.tag_edges[lane] = edge + height;
        }
        y
    }

    fn highest_place(&self, position: usize, spacing: f32) -> f32 {
        let VerticalLayout { graph, drawing, .. } = self.layout;
        let node = &graph.nodes[position];
        if node.is_in_margin()
            && let Some(host) = self.host_of(position)
            && self.last_on_lane(position) == Some(host)
        {
            return self.placement.ys[host];
        }
        let gap = match node.kind {
            NodeKind::Mark(mark) if drawing.marks[mark].is_attached => {
                let host = position.saturating_sub(1);
                if graph.nodes[host].outgoing.is_empty() {
                    CHIP_GAP
                } else {
                    CHIP_GAP_AFTER_SEND
                }
            }
            NodeKind::Mark(mark) if drawing.marks[mark].clock.is_some() => {
                (MARK_GAP + 1.0) * spacing
            }
            _ => MARK_GAP * spacing,
        };
        let mut y = self.floor;
        if let NodeKind::Mark(mark) = node.kind {
            y = y.max(self.process_ys[drawing.marks[mark].lane] + TRACK_GAP);
        }
        for lane in node.lanes.clone() {
            let free = (self.mark_edges[lane] + gap).max(self.tag_edges[lane] + 1.5);
            y = y.max(free + node.half().1);
        }
        for &link in &node.incoming {
            let tail = graph.links[link].tail;
            y = y.max(self.placement.ys[tail] + self.least_drop(tail, position, spacing));
        }
        y
    }

    fn last_on_lane(&self, position: usize) -> Option<usize> {
        let nodes = &self.layout.graph.nodes;
        (0..position).rfind(|&node| nodes[node].lanes.contains(&nodes[position].lanes.start))
    }

    /// The mark that an attached chip follows.
    fn host_of(&self, position: usize) -> Option<usize> {
        let VerticalLayout { graph, drawing, .. } = self.layout;
        let is_attached = |node: usize| match graph.nodes[node].kind {
            NodeKind::Mark(mark) => drawing.marks[mark].is_attached,
            _ => false,
        };
        let mut earlier = std::iter::successors(Some(position), |&node| self.last_on_lane(node));
        earlier
            .find(|&node| !is_attached(node))
            .filter(|&host| host != position)
    }

    /// How far an arrow has to fall. A longer one of the same multicast that arrives soon after it
    /// must be able to pass above its head.
    fn least_drop(&self, tail: usize, head: usize, spacing: f32) -> f32 {
        let graph = &self.layout.graph;
        let width_to = |node: usize| graph.nodes[node].x - graph.nodes[tail].x;
        let drop_for = |width: f32| (spacing * (DROP_PX + DROP_SHARE * width.abs())).max(DROP_PX);
        if width_to(head).abs() < 1.0 {
            return (2.0 * spacing).max(1.0) * DROP_PX;
        }

        let mut drop = drop_for(width_to(head));
        for &link in &graph.nodes[tail].outgoing {
            let other = graph.links[link].head;
            let share = width_to(head) / width_to(other);
            let is_soon = graph.nodes[other].at_us <= graph.nodes[head].at_us + self.soon_us();
            if other > head && is_soon && (0.0..0.99).contains(&share) {
                let passing = (PASSING_PX / (1.0 - share)).min(PASSING_DROP_MAX);
                drop = drop.max(drop_for(width_to(other))).max(passing);
            }
        }
        drop
    }

    fn soon_us(&self) -> u64 {
        (self.layout.drawing.times().delay_us() / 4.0) as u64
    }

    /// Takes the cheapest combination of a shift and of curves for the arrows that end here.
    fn avoid_collisions(&mut self, position: usize, highest: f32, spacing: f32) -> f32 {
        let graph = &self.layout.graph;
        let node = &graph.nodes[position];
        let curve_price = CURVE_PRICE * spacing.clamp(0.7, 1.3);
        let is_attached = self.host_of(position).is_some();
        let shift_price = if is_attached { CHIP_SHIFT_PRICE } else { 1.0 };
        let mut best = (f32::MAX, highest, Vec::new());
        // Curves take long to test, so they are tried only once no shift has been enough.
        for curve_price in [None, Some(curve_price)] {
            for shift in SHIFTS {
                if shift + curve_price.unwrap_or(0.0) >= best.0 {
                    break;
                }
                let y = highest + shift;
                let shift = shift * shift_price;
                let is_covered = self.free_poses_at(position, y) == 0;
                let mut cost = shift + COLLISION_COST * f32::from(is_covered);
                let mut paths = Vec::new();
                for &link in &node.incoming {
                    let (path_cost, path) =
                        self.route(&graph.links[link], (node.x, y), curve_price);
                    cost += path_cost;
                    paths.push(path);
                }
                if cost < best.0 {
                    best = (cost, y, paths);
                }
            }
        }

        let (cost, y, paths) = best;
        if cost > y - highest + 1.0 {
            self.report_fault(position, y, cost - (y - highest));
        }
        self.occupy(position, y, paths);
        y
    }

    /// Lists the nodes whose move may let the arrows to a node be straight.
    fn report_fault(&mut self, position: usize, y: f32, cost: f32) {
        let graph = &self.layout.graph;
        let node = &graph.nodes[position];
        let links = node.incoming.iter().map(|&link| &graph.links[link]);
        let mut movers = Vec::new();
        for link in links.clone() {
            let line = [self.point_of(link.tail), (node.x, y)];
            movers.extend(self.blockers(&self.poses_near(link, &line)));
        }
        // A chip moves with its event, unless that is where the arrow starts.
        let tails = Vec::from_iter(links.map(|link| link.tail));
        movers.push(position);
        for mover in &mut movers {
            if let Some(host) = self.host_of(*mover).filter(|host| !tails.contains(host)) {
                *mover = host;
            }
        }
        movers.extend(tails);
        self.placement.faults.push(Fault { cost, movers });
    }

    fn point_of(&self, node: usize) -> Point {
        (self.layout.graph.nodes[node].x, self.placement.ys[node])
    }

    /// Makes a node and its arrows obstacles for later ones, and lets earlier chips give way.
    fn occupy(&mut self, position: usize, y: f32, paths: Vec<Vec<Point>>) {
        let graph = &self.layout.graph;
        let node = &graph.nodes[position];
        let mut free = self.free_poses_at(position, y).max(1);
        // Two chips must not both count on the other to give way.
        if !self
            .poses_under(position, free.trailing_zeros() as usize, y)
            .is_empty()
        {
            free = 1 << free.trailing_zeros();
        }
        let mut taken = Vec::new();
        for pose in (0..node.offsets.len()).filter(|pose| free & (1 << pose) != 0) {
            taken.extend(self.poses_under(position, pose, y));
        }
        for (&link, path) in node.incoming.iter().zip(paths) {
            taken.extend(self.poses_near(&graph.links[link], &path));
            for piece in path.windows(2) {
                let line = Footprint::of_segment(piece[0], piece[1], 1.5);
                self.arrows.insert(line, ());
            }
            self.placement.paths[link] = path;
        }
        for (other, pose) in taken {
            let rest = self.free_poses[other] & !(1 << pose);
            if rest != 0 {
                self.free_poses[other] = rest;
            }
        }

        self.free_poses[position] = free;
        for (pose, &offset) in node.offsets.iter().enumerate() {
            for footprint in self.solid_parts(position, offset, y) {
                self.obstacles
                    .insert(footprint, Obstacle::Node((position, pose)));
            }
        }
        if node.lanes.len() > 1
            && let Some(body) = node.footprint(0.0, y)
        {
            self.obstacles.insert(body, Obstacle::Body);
        }
    }

    /// What an arrow must not touch of a node. It may cross a fold, and a bar between its members.
    fn solid_parts(&self, position: usize, offset: f32, y: f32) -> Vec<Footprint> {
        let VerticalLayout {
            graph,
            drawing,
            columns,
            ..
        } = self.layout;
        let node = &graph.nodes[position];
        match node.kind {
            NodeKind::Fold(_) => Vec::new(),
            NodeKind::Mark(mark) if let Some(bar) = &drawing.marks[mark].bar => {
                let dot = |&lane: &usize| Footprint::disc((columns.xs[lane], y), node.half().1);
                bar.lanes.iter().map(dot).collect()
            }
            _ => node.footprint(offset, y).into_iter().collect(),
        }
    }

    /// A bit for each offset at which a node would lie on no arrow, and on nothing that cannot give
    /// way.
    fn free_poses_at(&self, position: usize, y: f32) -> u8 {
        let node = &self.layout.graph.nodes[position];
        let mut free = 0;
        for (pose, &offset) in node.offsets.iter().enumerate() {
            let is_on_body = node.footprint(offset, y).is_some_and(|footprint| {
                let is_body = |_: &Footprint, obstacle| matches!(obstacle, Obstacle::Body);
                self.obstacles
                    .any_overlapping(&footprint.padded(1.0, 1.0), is_body)
            });
            let is_on_arrow = self.solid_parts(position, offset, y).iter().any(|part| {
                let room = part.padded(CLEARANCE, CLEARANCE - 0.75);
                self.arrows.any_overlapping(&room, |_, ()| true)
            });
            let blockers = || self.blockers(&self.poses_under(position, pose, y));
            if !is_on_body && !is_on_arrow && blockers().is_empty() {
                free |= 1 << pose;
            }
        }
        free
    }

    /// Adds the free poses of earlier nodes that overlap an area.
    fn add_poses_in(&self, area: &Footprint, poses: &mut Vec<Pose>) {
        self.obstacles.visit_overlapping(area, |_, obstacle| {
            if let Obstacle::Node((node, pose)) = obstacle
                && self.free_poses[node] & (1 << pose) != 0
                && !poses.contains(&(node, pose))
            {
                poses.push((node, pose));
            }
        });
    }

    /// The poses of earlier nodes that a node would lie on.
    fn poses_under(&self, position: usize, pose: usize, y: f32) -> Vec<Pose> {
        let node = &self.layout.graph.nodes[position];
        let mut poses = Vec::new();
        if let Some(footprint) = node.footprint(node.offsets[pose], y) {
            self.add_poses_in(&footprint.padded(1.0, 1.0), &mut poses);
        }
        poses
    }

    /// The poses of foreign nodes that a path comes too close to.
    fn poses_near(&self, link: &Link, path: &[Point]) -> Vec<Pose> {
        let mut poses = Vec::new();
        for piece in path.windows(2) {
            let corridor = Footprint::of_segment(piece[0], piece[1], 2.0 * CLEARANCE);
            self.add_poses_in(&corridor, &mut poses);
        }
        poses.retain(|&(node, _)| node != link.tail);
        poses
    }

    /// The nodes that cannot give way, because all their free poses are `taken`.
    fn blockers(&self, taken: &[Pose]) -> Vec<usize> {
        let mut blockers = Vec::new();
        for &(node, _) in taken {
            let count = taken.iter().filter(|(other, _)| *other == node).count();
            if count == self.free_poses[node].count_ones() as usize && !blockers.contains(&node) {
                blockers.push(node);
            }
        }
        blockers
    }

    /// The cheapest path of an arrow to a point, with its cost. Without a price, it does not curve.
    fn route(&self, link: &Link, to: Point, curve_price: Option<f32>) -> (f32, Vec<Point>) {
        let from = self.point_of(link.tail);
        let count_touched = |path: &[Point]| self.blockers(&self.poses_near(link, path)).len();
        if (to.0 - from.0).abs() < 1.0 {
            let links = &self.layout.graph.links;
            let nodes = &self.layout.graph.nodes;
            let is_loop =
                |other: &&Link| [other.tail, other.head].map(|node| nodes[node].x) == [to.0; 2];
            let earlier = nodes[link.tail + 1..link.head]
                .iter()
                .flat_map(|node| &node.incoming);
            let depth = earlier.map(|&other| &links[other]).filter(is_loop).count();
            route_loop(from, to, depth, &count_touched)
        } else {
            route(from, to, curve_price.unwrap_or(f32::MAX), &count_touched)
        }
    }
}
