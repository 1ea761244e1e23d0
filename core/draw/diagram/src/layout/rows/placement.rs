//! Puts each node as high as its row, its lane, its arrows and the time allow. The [`Sweep`] moves it
//! further down if its arrows or labels need that.

use super::VerticalLayout;
use super::graph::{Node, NodeKind, Slot, Span};
use crate::layout::placement::{Chart, Faults, Placement, Room, Sweep};
use crate::scene::Point;
use std::ops::Range;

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
/// How far a node may move down, and how far in a tangled figure, where no move would clear its arrows.
const PUSH_MAX: f32 = 110.0;
const TANGLED_PUSH_MAX: f32 = 20.0;
/// The room for flat arrows between their tail and a chip below it.
pub(super) const CHIP_GAP_AFTER_SEND: f32 = 9.0;
/// Events spread by at most this factor over the room that their sentences take anyway.
const STRETCH_MAX: f32 = 2.0;
/// Only so many nodes of an instant are searched for requests.
const LEVEL_NODES_MAX: usize = 24;
/// The most passes that know where the arrows have ended before.
const INFORMED_PASSES_MAX: usize = 3;
/// With more faults, those passes are slow and mend hardly any.
const MENDABLE_FAULTS_MAX: usize = 24;

/// The heights of everything in a figure.
pub(super) struct Heights {
    pub(super) chart: Chart,
    /// Its x is the height.
    pub(super) placement: Placement,
    /// The upper edge of each row, and then the lower edge of the last.
    pub(super) row_edges: Vec<f32>,
}

impl Heights {
    pub(super) fn bottom(&self) -> f32 {
        self.row_edges[self.row_edges.len() - 1]
    }

    pub(super) fn y_of(&self, node: usize) -> f32 {
        self.placement.xs[node]
    }

    /// Where a node is drawn. A chip may hang to a side.
    pub(super) fn point_of(&self, node: usize) -> Point {
        self.chart
            .turned(self.placement.point_of(&self.chart, node))
    }

    pub(super) fn path_of(&self, link: usize) -> Vec<Point> {
        Vec::from_iter(
            self.placement.paths[link]
                .iter()
                .map(|&at| self.chart.turned(at)),
        )
    }

    /// The heights at which a span starts and ends.
    pub(super) fn ys_of(&self, [start, end]: Span) -> [f32; 2] {
        let top = start.map_or(self.chart.area.x, |node| self.y_of(node));
        let bottom = end.map_or(self.bottom(), |node| self.y_of(node));
        [top, bottom.max(top)]
    }
}

impl VerticalLayout<'_> {
    pub(super) fn place(&self) -> Heights {
        let chart = self.chart();
        let mut spacings = vec![self.paper.style.spacing; self.rows.len()];
        let mut pass = Pass::run(self, &chart, &spacings, None);

        // A row whose sentences are taller than its events can spread those.
        let mut has_spare_room = false;
        let rows = self.rows.iter().zip(&pass.event_heights);
        for (spacing, (row, events_px)) in spacings.iter_mut().zip(rows) {
            let spare = row.text_height(self.columns.text) / events_px.max(1.0);
            let spread = spacing.max((*spacing * spare).min(STRETCH_MAX));
            has_spare_room |= self.has_sentences() && spread > 1.1 * *spacing;
            *spacing = spread;
        }
        if has_spare_room {
            let spread = Pass::run(self, &chart, &spacings, None);
            if spread.sweep.faults().total() <= pass.sweep.faults().total() {
                pass = spread;
            } else {
                spacings.fill(self.paper.style.spacing);
            }
        }

        // How far a slow arrow falls is known only after a pass. The next one can keep its way clear.
        let mut extents = pass.sweep.extents();
        for _ in 0..INFORMED_PASSES_MAX {
            let Faults {
                collisions,
                labels,
                curves,
                ..
            } = pass.sweep.faults();
            let is_hopeless = collisions + labels > MENDABLE_FAULTS_MAX || !chart.may_curve;
            if collisions + labels + curves == 0 || is_hopeless {
                break;
            }
            let informed = Pass::run(self, &chart, &spacings, Some(extents));
            extents = informed.sweep.extents();
            if informed.sweep.faults().total() < pass.sweep.faults().total() {
                pass = informed;
            }
        }

        let Pass {
            sweep, row_edges, ..
        } = pass;
        Heights {
            placement: sweep.finish(row_edges[row_edges.len() - 1]),
            row_edges,
            chart,
        }
    }

    /// How far an arrow has to fall. A longer one of the same multicast that arrives soon after it
    /// must be able to pass above its head.
    fn least_drop(&self, link: usize, spacings: &[f32]) -> f32 {
        let graph = &self.graph;
        let [tail, head] = [graph.links[link].tail, graph.links[link].head];
        let spacing = spacings[graph.nodes[head].row];
        let width_to = |node: usize| graph.nodes[node].x - graph.nodes[tail].x;
        let drop_for = |width: f32| (spacing * (DROP_PX + DROP_SHARE * width.abs())).max(DROP_PX);
        if width_to(head).abs() < 1.0 {
            return (2.0 * spacing).max(1.0) * DROP_PX;
        }

        let soon_us = (self.drawing.times().delay_us() / 4.0) as u64;
        let mut drop = drop_for(width_to(head));
        for &link in &graph.nodes[tail].outgoing {
            let other = graph.links[link].head;
            let share = width_to(head) / width_to(other);
            let is_soon = graph.nodes[other].at_us <= graph.nodes[head].at_us + soon_us;
            if other > head && is_soon && (0.0..0.99).contains(&share) {
                let passing = (PASSING_PX / (1.0 - share)).min(PASSING_DROP_MAX);
                drop = drop.max(drop_for(width_to(other))).max(passing);
            }
        }
        drop
    }
}

/// One pass from the top to the bottom.
struct Pass<'a> {
    layout: &'a VerticalLayout<'a>,
    sweep: Sweep<'a>,
    /// For each link, how far it has to fall.
    drops: Vec<f32>,
    row_edges: Vec<f32>,
    /// The height that the events of each row need.
    event_heights: Vec<f32>,
    /// For each lane, the lower edge of its last mark.
    mark_edges: Vec<f32>,
    /// For each lane, the middle of the last mark on any track of its process.
    process_ys: Vec<f32>,
    /// The time of the last node, the lowest node so far, and the highest place for this instant.
    now_us: Option<u64>,
    latest: f32,
    floor: f32,
    /// See [`Pass::level_from`].
    level: (Range<usize>, f32),
}

impl<'a> Pass<'a> {
    /// `spacings` has a factor for each row.
    fn run(
        layout: &'a VerticalLayout<'a>,
        chart: &'a Chart,
        spacings: &[f32],
        forecasts: Option<Vec<f32>>,
    ) -> Pass<'a> {
        let links = 0..layout.graph.links.len();
        let drops = Vec::from_iter(links.map(|link| layout.least_drop(link, spacings)));
        let mut forecasts = forecasts.unwrap_or_else(|| drops.clone());
        forecasts.resize(chart.arrows.len(), 0.0);
        let room = Room {
            push_price: layout.paper.style.push_price(),
            push_max: if chart.may_curve {
                PUSH_MAX
            } else {
                TANGLED_PUSH_MAX
            },
            straightening_max: PUSH_MAX,
        };
        let sweep = Sweep::new(chart, room, forecasts);
        // The first states are named in a strip above the first row.
        let top = layout.columns.top.max(sweep.reach() + 1.0);
        let lanes = layout.columns.xs.len();
        let mut pass = Pass {
            layout,
            sweep,
            drops,
            row_edges: vec![top],
            event_heights: Vec::new(),
            mark_edges: vec![0.0; lanes],
            process_ys: vec![0.0; lanes],
            now_us: None,
            latest: top,
            floor: top,
            level: (0..0, 0.0),
        };
        pass.place_rows(spacings);
        pass
    }

    fn place_rows(&mut self, spacings: &[f32]) {
        let layout = self.layout;
        let mut nodes = layout.graph.nodes.iter().enumerate().peekable();
        for (number, row) in layout.rows.iter().enumerate() {
            let top = self.row_edges[number];
            let mut bottom = top;
            self.floor = top + layout.columns.text.first_line;
            self.latest = self.floor - INSTANT_GAP;
            self.now_us = None;
            while let Some((position, node)) = nodes.next_if(|(_, node)| node.row == number) {
                let y = self.place_node(position, top, spacings[number]);
                let padding = 4.0 * layout.paper.style.spacing.min(1.0);
                bottom = bottom.max(y + node.half().1.max(4.0) + padding);
            }
            // On a crowded page, a label may reach into the next row.
            if layout.paper.style.spacing > 1.0 || number + 1 == layout.rows.len() {
                bottom = bottom.max(self.sweep.reach() + 2.0);
            }
            self.event_heights.push(bottom - top);
            self.row_edges
                .push(bottom.max(top + row.text_height(layout.columns.text)));
        }
    }

    fn place_node(&mut self, position: usize, row_top: f32, spacing: f32) -> f32 {
        let VerticalLayout { graph, drawing, .. } = self.layout;
        let node = &graph.nodes[position];
        if matches!(node.key.1, Slot::Edge(_)) {
            return self.sweep.pin(position, self.layout.columns.top);
        }
        let is_across = matches!(node.kind, NodeKind::Boundary | NodeKind::Fold(_));
        if is_across && self.now_us.is_some() {
            self.floor = self.latest + 2.0 * MARK_GAP + node.half().1;
        } else if self.now_us != Some(node.at_us) {
            let silence_us = SILENCE_DELAYS * drawing.times().delay_us();
            let is_late = |now_us: u64| node.at_us.saturating_sub(now_us) as f64 > silence_us;
            let gap = if self.now_us.is_some_and(is_late) {
                SILENCE_GAP * spacing.min(1.0)
            } else {
                INSTANT_GAP
            };
            self.floor = self.floor.max(self.latest + gap);
        }
        self.now_us = Some(node.at_us);

        if position >= self.level.0.end {
            self.level = self.level_from(position, row_top, spacing);
        }
        let y = match &self.level {
            (nodes, y) if nodes.contains(&position) && self.is_leading(position) => {
                self.sweep.pin(position, *y)
            }
            _ => self
                .sweep
                .place(position, self.highest_place(position, row_top, spacing)),
        };

        if node.has_time() {
            self.latest = self.latest.max(y);
        }
        if is_across {
            self.floor = y + node.half().1 + 2.0 * MARK_GAP;
        }
        if let NodeKind::Mark(mark) = node.kind {
            self.process_ys[drawing.lanes.tracks_around(drawing.marks[mark].lane)].fill(y);
            // Others may react to a fault in the same instant, without a message.
            if drawing.marks[mark].is_fault() {
                self.floor = y;
            }
        }
        self.mark_edges[node.lanes.clone()].fill(y + node.half().1);
        y
    }

    /// Whether a node is a send that nothing has caused.
    fn is_leading(&self, position: usize) -> bool {
        let nodes = &self.layout.graph.nodes;
        let node = &nodes[position];
        let mut earlier = nodes[..position]
            .iter()
            .rev()
            .take_while(|other| other.at_us == node.at_us);
        node.incoming.is_empty()
            && !node.outgoing.is_empty()
            && earlier.all(|other| {
                other.x != node.x && (other.incoming.is_empty() && other.lanes.len() == 1)
            })
    }

    /// Simultaneous requests are level, or they would seem to follow each other. Returns the nodes of the
    /// instant from a position on, with the height of those. They are none unless there are several.
    fn level_from(&mut self, first: usize, row_top: f32, spacing: f32) -> (Range<usize>, f32) {
        let nodes = &self.layout.graph.nodes;
        let is_simultaneous =
            |node: &&Node| (node.at_us, node.row) == (nodes[first].at_us, nodes[first].row);
        let instant = first
            ..first
                + nodes[first..]
                    .iter()
                    .take(LEVEL_NODES_MAX)
                    .take_while(is_simultaneous)
                    .count();
        let leading = Vec::from_iter(instant.clone().filter(|&node| self.is_leading(node)));
        if leading.len() < 2 || leading[0] != first {
            return (0..0, 0.0);
        }
        let highest = leading
            .iter()
            .map(|&node| self.highest_place(node, row_top, spacing));
        let highest = highest.fold(0.0, f32::max);
        let demands = leading
            .into_iter()
            .map(|node| self.sweep.demand(node, highest));
        (instant, demands.fold(highest, f32::max))
    }

    fn highest_place(&self, position: usize, row_top: f32, spacing: f32) -> f32 {
        let VerticalLayout { graph, drawing, .. } = self.layout;
        let node = &graph.nodes[position];
        let mark_at = |node: usize| match graph.nodes[node].kind {
            NodeKind::Mark(mark) => Some(&drawing.marks[mark]),
            _ => None,
        };
        let mark = mark_at(position);
        // The first chip of an event stands beside it, if it is outside the lanes.
        if node.is_in_margin()
            && mark.is_some_and(|mark| mark.is_attached)
            && let Some(host) =
                (0..position).rfind(|&other| graph.nodes[other].lanes.contains(&node.lanes.start))
            && mark_at(host).is_none_or(|mark| !mark.is_attached)
        {
            return self.sweep.x_of(host);
        }

        let gap = match mark {
            Some(mark) if mark.is_attached => match graph.nodes[position - 1].outgoing.is_empty() {
                true => CHIP_GAP,
                false => CHIP_GAP_AFTER_SEND,
            },
            Some(mark) if mark.clock.is_some() => (MARK_GAP + 1.0) * spacing,
            _ => MARK_GAP * spacing,
        };
        let mut y = self.floor.max(row_top + node.half().1 + 3.0);
        if let Some(mark) = mark {
            y = y.max(self.process_ys[mark.lane] + TRACK_GAP);
        }
        for lane in node.lanes.clone() {
            y = y.max(self.mark_edges[lane] + gap + node.half().1);
        }
        for &link in &node.incoming {
            y = y.max(self.sweep.x_of(graph.links[link].tail) + self.drops[link]);
        }
        y
    }
}
