//! Puts each node as high as its row, its lane, its arrows and the time allow, and then further
//! down until no arrow touches a foreign mark.
//!
//! A later instant is never above an earlier one. So when a node is placed, all marks that its
//! arrows could pass are known, and one pass is enough.

use super::VerticalLayout;
use super::graph::{Link, NodeKey, NodeKind, Slot};
use super::labels::{TAG_LINE_PX, tag_lines};
use crate::Orientation;
use crate::layout::footprint::{Footprint, FootprintIndex};
use crate::layout::routing::{CLEARANCE, COLLISION_COST, Router};
use crate::scene::Point;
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
/// How far a node may move down to avoid a collision.
const SHIFTS: [f32; 10] = [0.0, 3.0, 6.0, 10.0, 15.0, 21.0, 28.0, 38.0, 50.0, 66.0];
/// The room for flat arrows between their tail and a chip below it.
const CHIP_GAP_AFTER_SEND: f32 = 9.0;
/// Events spread by at most this factor over the room that their sentences take anyway.
const STRETCH_MAX: f32 = 2.0;

pub(super) struct Placement {
    /// For each node.
    pub(super) ys: Vec<f32>,
    /// For each link, from its tail to its head.
    pub(super) paths: Vec<Vec<Point>>,
    /// The upper edge of each row, and then the lower edge of the last.
    pub(super) row_edges: Vec<f32>,
    /// The nodes that no shift could free from a collision.
    pub(super) collisions: Vec<usize>,
    /// The height that the events of each row need.
    event_heights: Vec<f32>,
}

impl Placement {
    pub(super) fn bottom(&self) -> f32 {
        self.row_edges[self.row_edges.len() - 1]
    }
}

#[derive(Clone, Copy)]
enum Obstacle {
    Node(usize),
    /// A whole bar or fold. Arrows may cross it, but it would hide their ends.
    Body,
}

impl VerticalLayout<'_> {
    pub(super) fn place(&self, pushes: &BTreeMap<NodeKey, f32>) -> Placement {
        let mut spacings = vec![self.paper.style.spacing; self.rows.len()];
        if self.has_sentences() {
            let tight = Placer::new(self, &spacings, &BTreeMap::new()).estimate();
            for (row, spacing) in spacings.iter_mut().enumerate() {
                let spare = self.rows[row].text_height(self.columns.text)
                    / tight.event_heights[row].max(1.0);
                *spacing = spacing.max((*spacing * spare).min(STRETCH_MAX));
            }
        }
        Placer::new(self, &spacings, pushes).run()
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
        for band in graph
            .bands
            .iter()
            .filter(|band| !band.hint.wordings.is_empty())
        {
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
            avoids_collisions: true,
            placement: Placement {
                ys: Vec::new(),
                paths: vec![Vec::new(); graph.links.len()],
                row_edges: vec![top],
                collisions: Vec::new(),
                event_heights: Vec::new(),
            },
            obstacles: FootprintIndex::new(Orientation::Down),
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
        self.placement
    }

    fn place_node(&mut self, position: usize, row_top: f32) -> f32 {
        let node = &self.layout.graph.nodes[position];
        let spacing = self.spacings[node.row];
        let is_across = matches!(node.kind, NodeKind::Boundary | NodeKind::Fold(_));
        if is_across && self.now_us.is_some() {
            self.floor = self.latest + 2.0 * MARK_GAP + node.half().1;
        } else if self.now_us != Some(node.at_us) {
            let silence_us = SILENCE_DELAYS * self.layout.content.index.story_unit();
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
        if self.avoids_collisions {
            y = self.avoid_collisions(position, y, spacing);
        }
        self.placement.ys.push(y);

        // An arrow that has not arrived ends at no particular time.
        if !matches!(node.key.1, Slot::Unreceived(_)) {
            self.latest = self.latest.max(y);
        }
        if is_across {
            self.floor = y + node.half().1 + 2.0 * MARK_GAP;
        }
        if let NodeKind::Mark(mark) = node.kind {
            let content = &self.layout.content;
            self.process_ys[content.lanes.tracks_around(content.marks[mark].lane)].fill(y);
        }
        let edge = y + node.half().1;
        self.mark_edges[node.lanes.clone()].fill(edge);
        for &(lane, height) in self.tags.get(&position).into_iter().flatten() {
            self.tag_edges[lane] = edge + height;
        }
        y
    }

    fn highest_place(&self, position: usize, spacing: f32) -> f32 {
        let VerticalLayout { graph, content, .. } = self.layout;
        let node = &graph.nodes[position];
        let gap = match node.kind {
            NodeKind::Mark(mark) if content.marks[mark].is_attached => {
                let host = position.saturating_sub(1);
                if graph.nodes[host].has_outgoing {
                    CHIP_GAP_AFTER_SEND
                } else {
                    CHIP_GAP
                }
            }
            NodeKind::Mark(mark) if content.marks[mark].clock.is_some() => {
                (MARK_GAP + 1.0) * spacing
            }
            _ => MARK_GAP * spacing,
        };
        let mut y = self.floor;
        if let NodeKind::Mark(mark) = node.kind {
            y = y.max(self.process_ys[content.marks[mark].lane] + TRACK_GAP);
        }
        for lane in node.lanes.clone() {
            let free = (self.mark_edges[lane] + gap).max(self.tag_edges[lane] + 1.5);
            y = y.max(free + node.half().1);
        }
        for &link in &node.incoming {
            let tail = graph.links[link].tail;
            let width = (node.x - graph.nodes[tail].x).abs();
            let drop = if width < 1.0 {
                2.0 * DROP_PX
            } else {
                DROP_PX + DROP_SHARE * width
            };
            y = y.max(self.placement.ys[tail] + (spacing * drop).max(DROP_PX));
        }
        y
    }

    /// Takes the cheapest combination of a shift and of curves for the arrows that end here.
    fn avoid_collisions(&mut self, position: usize, highest: f32, spacing: f32) -> f32 {
        let graph = &self.layout.graph;
        let node = &graph.nodes[position];
        let mut best = (f32::MAX, highest, Vec::new());
        for shift in SHIFTS {
            if shift >= best.0 {
                break;
            }
            let y = highest + shift;
            let mut cost = shift + COLLISION_COST * self.count_under(position, y) as f32;
            let mut paths = Vec::new();
            for &link in &node.incoming {
                let (path_cost, path) = self.route(&graph.links[link], (node.x, y), spacing);
                cost += path_cost;
                paths.push(path);
            }
            if cost < best.0 {
                best = (cost, y, paths);
            }
        }

        let (cost, y, paths) = best;
        if cost >= COLLISION_COST {
            self.placement.collisions.push(position);
        }
        for footprint in self.solid_parts(position, y) {
            self.obstacles.insert(footprint, Obstacle::Node(position));
        }
        if node.lanes.len() > 1
            && let Some(body) = node.footprint(y)
        {
            self.obstacles.insert(body, Obstacle::Body);
        }
        for (&link, path) in node.incoming.iter().zip(paths) {
            for piece in path.windows(2) {
                let line = Footprint::of_segment(piece[0], piece[1], 1.5);
                self.arrows.insert(line, ());
            }
            self.placement.paths[link] = path;
        }
        y
    }

    /// What an arrow must not touch of a node. It may cross a fold, and a bar between its members.
    fn solid_parts(&self, position: usize, y: f32) -> Vec<Footprint> {
        let VerticalLayout {
            graph,
            content,
            columns,
            ..
        } = self.layout;
        let node = &graph.nodes[position];
        match node.kind {
            NodeKind::Fold(_) => Vec::new(),
            NodeKind::Mark(mark) if let Some(bar) = &content.marks[mark].bar => {
                let dot = |&lane: &usize| Footprint::disc((columns.xs[lane], y), node.half().1);
                bar.lanes.iter().map(dot).collect()
            }
            _ => node.footprint(y).into_iter().collect(),
        }
    }

    /// The number of marks and arrows that a node would lie on.
    fn count_under(&self, position: usize, y: f32) -> usize {
        let node = &self.layout.graph.nodes[position];
        let mut count = 0;
        if let Some(footprint) = node.footprint(y) {
            self.obstacles
                .visit_overlapping(&footprint.padded(1.0, 1.0), |_, _| count += 1);
        }
        for part in self.solid_parts(position, y) {
            let room = part.padded(CLEARANCE, CLEARANCE - 0.75);
            count += usize::from(self.arrows.any_overlapping(&room, |_, ()| true));
        }
        count
    }

    /// The cheapest path of an arrow to a point, with its cost.
    fn route(&self, link: &Link, to: Point, spacing: f32) -> (f32, Vec<Point>) {
        let from = (
            self.layout.graph.nodes[link.tail].x,
            self.placement.ys[link.tail],
        );
        let router = Router {
            lane_spacing: self.layout.columns.pitch,
            height_price: spacing,
            count_touched: &|path| self.count_touched(link, path),
        };
        router.route(from, to)
    }

    /// The number of foreign marks that a path comes too close to.
    fn count_touched(&self, link: &Link, path: &[Point]) -> usize {
        let mut touched = Vec::new();
        for piece in path.windows(2) {
            let corridor = Footprint::of_segment(piece[0], piece[1], 2.0 * CLEARANCE);
            self.obstacles.visit_overlapping(&corridor, |_, obstacle| {
                if let Obstacle::Node(node) = obstacle
                    && node != link.tail
                    && !touched.contains(&node)
                {
                    touched.push(node);
                }
            });
        }
        touched.len()
    }
}
