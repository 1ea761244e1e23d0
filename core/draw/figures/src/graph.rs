//! Small directed graphs: a state diagram on a grid, or a wait-for graph on a circle.

mod machine;

use crate::drawing::{Drawing, Font, join_parts, largest, state_hue};
use crate::geometry::{
    LabelPlacer, NodeBox, beside_line, direction, lerp, message_path, points_on_ellipse,
};
use lightcone_base::sort::sort_by_key;
use lightcone_diagram::scene::Point;
use lightcone_diagram::scene::geometry::distance;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_trace::frame::{GraphEdge, GraphNode, Highlight, StateMachine};
use lightcone_trace::hints::Hue;

const NODE_RADIUS: f32 = 16.0;
/// Room above and below the nodes, for their captions.
const MARGIN_Y: f32 = NODE_RADIUS + 18.0;
/// Room beside a grid, for the labels of its outer arrows.
const GRID_MARGIN_X: f32 = 62.0;
const WIDTH_MAX: f32 = 480.0;
const WIDTH_MIN: f32 = 290.0;
/// An arrow is diagonal if both components of its direction exceed this.
const SLANT_MIN: f32 = 0.1;
/// Where an arrow's label may go, as fractions of the arrow's length, best first.
const LABEL_POSITIONS: [f32; 5] = [0.5, 0.35, 0.65, 0.22, 0.78];
/// Diagonals cross in the middle, so their labels prefer the upper end.
const DIAGONAL_LABEL_POSITIONS: [f32; 7] = [0.24, 0.32, 0.4, 0.5, 0.6, 0.7, 0.8];

/// Draws the state machine if there is one and it has room, and otherwise the nodes and edges.
pub(crate) fn draw_graph(
    nodes: &[GraphNode],
    edges: &[GraphEdge],
    machine: Option<&StateMachine>,
    room: Point,
) -> Drawing {
    let whole = machine.and_then(|machine| machine::draw_machine(machine, room));
    whole.unwrap_or_else(|| {
        let subject = machine.and_then(|machine| machine.subject.split(": ").next());
        let top = subject.map_or(0.0, |_| Font::MUTED.size);
        let mut drawing = Drawing::default();
        drawing.text(
            (0.0, top / 2.0 + 1.0),
            subject.unwrap_or_default(),
            Font::MUTED,
        );
        let graph = draw_small_graph(nodes, edges, (room.0, room.1 - top));
        drawing.place(graph, (0.0, top));
        drawing
    })
}

fn draw_small_graph(nodes: &[GraphNode], edges: &[GraphEdge], room: Point) -> Drawing {
    // The nodes lie on a grid only if every one has a position.
    let grid: Option<Vec<(u8, u8)>> = nodes.iter().map(|node| node.at).collect();
    let height = match nodes.len() {
        ..=2 if grid.is_none() => 2.0 * MARGIN_Y + 10.0,
        ..=4 => room.1.clamp(140.0, 270.0),
        // The diagonals of a larger state diagram need room for their labels.
        _ if grid.is_some() => room.1.clamp(224.0, 360.0),
        count => room.1.min(360.0).max(count as f32 * 34.0),
    };
    let size = (room.0.clamp(WIDTH_MIN, WIDTH_MAX), height);

    let centres = match &grid {
        Some(grid) => grid_centres(grid, size),
        None => circle_centres(nodes, size),
    };
    let boxes = Vec::from_iter(nodes.iter().zip(centres).map(|(node, centre)| NodeBox {
        centre,
        half_size: (half_width(node), NODE_RADIUS),
    }));
    let mut graph = GraphLayout {
        drawing: Drawing::new(size.0, size.1),
        placer: LabelPlacer::new(&boxes, size),
        boxes,
        is_grid: grid.is_some(),
    };

    let mut merged = merge_parallel_edges(edges);
    for edge in &merged {
        graph.draw_edge(edge);
    }
    for (index, node) in nodes.iter().enumerate() {
        graph.draw_node(index, node);
    }

    // Label highlighted edges first, and then the short ones, which have few places for a label.
    sort_by_key(&mut merged, |edge| {
        let (from, to) = graph.ends(edge);
        (edge.mark == Highlight::Plain, distance(from, to) as u32)
    });
    for edge in &merged {
        graph.label_edge(edge, &merged);
    }

    // The text alternative lists parallel edges separately.
    for edge in edges {
        let ends = format!(
            "{} → {}",
            nodes[usize::from(edge.from)].label,
            nodes[usize::from(edge.to)].label
        );
        graph.drawing.alternative.push(join_parts(&[
            &ends,
            &edge.label,
            highlight_word(edge.mark),
        ]));
    }
    graph.drawing
}

fn highlight_word(highlight: Highlight) -> &'static str {
    match highlight {
        Highlight::Own => "latest",
        Highlight::Held => "waiting",
        Highlight::Bad => "wrong",
        _ => "",
    }
}

fn highlight_ink(highlight: Highlight) -> Option<ColourRole> {
    match highlight {
        Highlight::Own => Some(ColourRole::Accent),
        Highlight::Bad => Some(ColourRole::Bad),
        _ => None,
    }
}

fn half_width(node: &GraphNode) -> f32 {
    (Font::NAME.width(&node.label) / 2.0 + 9.0).max(NODE_RADIUS)
}

fn circle_centres(nodes: &[GraphNode], (width, height): Point) -> Vec<Point> {
    let widest = largest(
        nodes
            .iter()
            .map(|node| half_width(node).max(Font::MUTED.bold().width(&node.says) / 2.0)),
    );
    let middle = width / 2.0;
    let radius_x = (width / 2.0 - widest - 2.0).min(40.0 * nodes.len().max(3) as f32);
    match nodes.len() {
        // Three nodes on an ellipse would leave the room below them unused, so stretch the triangle
        // over the whole height instead.
        3 => vec![
            (middle, MARGIN_Y),
            (middle + radius_x, height - MARGIN_Y),
            (middle - radius_x, height - MARGIN_Y),
        ],
        count => points_on_ellipse(
            count,
            (middle, height / 2.0),
            (radius_x, height / 2.0 - MARGIN_Y),
        ),
    }
}

fn grid_centres(grid: &[(u8, u8)], (width, height): Point) -> Vec<Point> {
    let spread = |index: u8, last: Option<u8>, length: f32, margin: f32| match last {
        Some(last @ 1..) => margin + (length - 2.0 * margin) * f32::from(index) / f32::from(last),
        _ => length / 2.0,
    };
    let last_column = grid.iter().map(|&(column, _)| column).max();
    let last_row = grid.iter().map(|&(_, row)| row).max();
    let margin_y = if height < 180.0 {
        NODE_RADIUS + 8.0
    } else {
        MARGIN_Y
    };
    grid.iter()
        .map(|&(column, row)| {
            (
                spread(column, last_column, width, GRID_MARGIN_X),
                spread(row, last_row, height, margin_y),
            )
        })
        .collect()
}

/// Joins edges with the same start and end into one, which has all their labels.
fn merge_parallel_edges(edges: &[GraphEdge]) -> Vec<GraphEdge> {
    let mut merged: Vec<GraphEdge> = Vec::new();
    for edge in edges {
        match merged
            .iter_mut()
            .find(|other| (other.from, other.to) == (edge.from, edge.to))
        {
            Some(other) => other.label = join_parts(&[&other.label, &edge.label]),
            None => merged.push(edge.clone()),
        }
    }
    merged
}

struct GraphLayout {
    drawing: Drawing,
    placer: LabelPlacer,
    boxes: Vec<NodeBox>,
    is_grid: bool,
}

impl GraphLayout {
    /// The start and the tip of an arrow. A loop lies on the outer side of its node.
    fn ends(&self, edge: &GraphEdge) -> (Point, Point) {
        let from = &self.boxes[usize::from(edge.from)];
        let to = &self.boxes[usize::from(edge.to)];
        if edge.from != edge.to {
            return message_path(from, to);
        }

        let (x, y) = from.centre;
        let side = (x - self.drawing.width / 2.0).signum();
        (
            (x + side * (from.half_size.0 + 22.0), y + 11.0),
            (x + side * from.half_size.0, y + 6.0),
        )
    }

    fn draw_edge(&mut self, edge: &GraphEdge) {
        let (from, to) = self.ends(edge);
        let (ink, width) = match highlight_ink(edge.mark) {
            Some(ink) => (ink, 2.6),
            None => (ColourRole::Lane, 1.3),
        };
        if edge.from == edge.to {
            // The arrow is only the last side of a loop. These are the other two.
            let sides = vec![(to.0, to.1 - 12.0), (from.0, from.1 - 22.0), from];
            self.drawing.path(sides, width, ink);
        }
        self.drawing.arrow(from, to, width, ink);
        self.placer.avoid_line(from, to);
    }

    fn draw_node(&mut self, index: usize, node: &GraphNode) {
        let node_box = self.boxes[index];
        let rect = node_box.rect();
        let hue = match (node.mark, node.tone) {
            (Highlight::Bad, _) => Hue::Red,
            (Highlight::Held, _) => Hue::Amber,
            (_, Some(tone)) if self.is_grid => state_hue(tone),
            _ => Hue::Black,
        };

        self.drawing.fill(rect, NODE_RADIUS, ColourRole::tint(hue));
        if node.mark != Highlight::Plain {
            self.drawing
                .outline(rect, NODE_RADIUS, 2.2, ColourRole::ink(hue));
        }
        let name_font = Font::NAME.centred().in_hue(hue);
        self.drawing.text(node_box.centre, &node.label, name_font);
        self.write_caption(node, &node_box, hue);

        if node.why.is_some() {
            self.drawing.hotspot(
                rect.padded(-8.0, -7.0),
                &format!("{} waits", node.label),
                node.why,
            );
        }
        self.drawing.alternative.push(join_parts(&[
            &node.label,
            &node.says,
            highlight_word(node.mark),
        ]));
    }

    fn write_caption(&mut self, node: &GraphNode, node_box: &NodeBox, hue: Hue) {
        let font = if self.is_grid || node.mark == Highlight::Bad {
            Font::MUTED.bold().in_hue(hue)
        } else {
            Font::MUTED
        };

        // Prefer the sides that face away from the middle, where no arrows end.
        let (x, y) = node_box.centre;
        let dy = (NODE_RADIUS + 10.0).copysign(y + 1.0 - self.drawing.height / 2.0);
        let dx = (node_box.half_size.0 + 5.0 + font.width(&node.says) / 2.0)
            .copysign(x - self.drawing.width / 2.0);
        let places = [
            (x, y + dy),
            (x + dx, y),
            (x + dx * 0.5, y - dy),
            (x, y - dy),
        ];
        self.write(&node.says, font, &places);
    }

    fn label_edge(&mut self, edge: &GraphEdge, all: &[GraphEdge]) {
        let (from, to) = self.ends(edge);
        let plain = if self.is_grid {
            Font::MUTED
        } else {
            Font::PLAIN
        };
        let font = highlight_ink(edge.mark).map_or(plain, |ink| plain.bold().in_ink(ink));

        let (dx, dy) = direction(from, to);
        let is_diagonal = dx.abs() > SLANT_MIN && dy.abs() > SLANT_MIN;
        if edge.from == edge.to {
            let below = (from.0, from.1 + 15.0);
            let above = (from.0, from.1 - 37.0);
            self.write(&edge.label, font, &[below, above]);
        } else if self.is_grid && is_diagonal {
            let has_opposite = all
                .iter()
                .any(|other| (other.to, other.from) == (edge.from, edge.to));
            self.write_along(&edge.label, font, from, to, has_opposite);
        } else {
            self.write_beside(&edge.label, font, from, to);
        }
    }

    /// Writes a label parallel to a diagonal arrow.
    fn write_along(&mut self, label: &str, font: Font, from: Point, to: Point, has_opposite: bool) {
        let (dx, dy) = direction(from, to);
        let (top, bottom) = if dy > 0.0 { (from, to) } else { (to, from) };
        // A label is above its arrow, unless the opposite arrow is there.
        let offset = if dx < 0.0 || has_opposite { 8.0 } else { -8.0 };
        let places = DIAGONAL_LABEL_POSITIONS
            .map(|fraction| lerp(top, bottom, fraction))
            .map(|(x, y)| (x - offset * dy, y + offset * dx));

        // The text runs from left to right, whichever way the arrow points.
        let along = if dx < 0.0 { (-dx, -dy) } else { (dx, dy) };
        let size = (font.width(label), font.size);
        if let Some(at) = self.placer.place_along(size, along, &places) {
            let font = font.centred().with_halo();
            self.drawing.text_along(at, Some(along), label, font);
        }
    }

    /// Writes a horizontal label beside an arrow.
    fn write_beside(&mut self, label: &str, font: Font, from: Point, to: Point) {
        // The label of a vertical arrow is wrapped to fit into the margin beside the grid.
        let (dx, _) = direction(from, to);
        let width_max = if self.is_grid && dx.abs() < SLANT_MIN {
            GRID_MARGIN_X - 6.0
        } else {
            WIDTH_MAX
        };
        let lines = font.wrap(label, width_max);

        for (n, line) in lines.iter().enumerate() {
            let lines_from_middle = n as f32 - (lines.len() - 1) as f32 / 2.0;
            let shift = lines_from_middle * (font.size + 2.5);
            let places = LABEL_POSITIONS
                .map(|fraction| beside_line(from, to, fraction, (font.width(line), font.size)));
            self.write(line, font, &places.map(|(x, y)| (x, y + shift)));
        }
    }

    /// Writes a text at the first free place, moved to lie inside the picture. If no place is free,
    /// the text appears only in the text alternative.
    fn write(&mut self, text: &str, font: Font, places: &[Point]) {
        let size = (font.width(text), font.size);
        let margin_x = size.0 / 2.0 + 1.1;
        let margin_y = size.1 / 2.0 + 1.1;
        let inside = places.iter().map(|(x, y)| {
            (
                x.min(self.drawing.width - margin_x).max(margin_x),
                y.clamp(margin_y, self.drawing.height - margin_y),
            )
        });
        if let Some(at) = self.placer.place_box(size, inside) {
            self.drawing.text(at, text, font.centred().with_halo());
        }
    }
}
