//! Small directed graphs, laid out on a circle or a grid.

use super::text_alternatives::render_graph_alternative;
use super::{highlight_class, text_with_why_link, why_callback};
use crate::ui::cluster::{Point, points_on_ellipse};
use crate::ui::controls::svg_text;
use lightcone_core::diagram::font::text_width;
use lightcone_core::diagram::svg::format_number;
use lightcone_core::trace::frame::{GraphEdge, GraphNode};
use lightcone_model::command::Command;
use yew::prelude::*;

/// In SVG units, which are pixels in the left pane of a large window.
const WIDTH: f32 = 380.0;
const HEIGHT: f32 = 220.0;
/// Two nodes stand side by side. Empty room above and below would only make them smaller.
const ROW_HEIGHT: f32 = 120.0;
/// Half the height of a node on a circle and on a grid.
const NODE_HALF_HEIGHT: f32 = 15.0;
const GRID_NODE_RADIUS: f32 = 20.0;
/// Font sizes of names and labels.
const NAME_FONT_SIZE: f32 = 15.0;
const LABEL_FONT_SIZE: f32 = 13.0;
/// The room around a grid, for the labels of its outer arrows and nodes.
const GRID_MARGIN: Point = (84.0, 41.0);
/// Positions of labels along arrows, from the upper end. Diagonals cross in the middle, and have theirs above that.
const DIAGONAL_LABEL_POSITION: f32 = 0.2;
const VERTICAL_LABEL_POSITION: f32 = 0.6;
/// Arrows on a circle bend to the right, so that opposite ones do not overlap. On a grid they run side by side.
const EDGE_BEND: f32 = 16.0;
const EDGE_OFFSET: f32 = 6.0;

#[derive(Clone, Copy)]
struct NodeBox {
    centre: Point,
    half_size: Point,
    is_on_grid: bool,
    is_in_lower_half: bool,
}

/// The graph and its text alternative.
pub(super) fn render_graph(
    title: &str,
    nodes: &[GraphNode],
    edges: &[GraphEdge],
    on_command: &Callback<Command>,
) -> Html {
    if nodes.is_empty() {
        return html! {};
    }
    let is_one_row = nodes.len() <= 2 && nodes.iter().all(|node| node.at.is_none());
    let height = if is_one_row { ROW_HEIGHT } else { HEIGHT };
    let boxes = lay_out_nodes(nodes, height);
    let arrow = |(i, e): (usize, &GraphEdge)| {
        let nth = edges[..i].iter().filter(|o| (o.from, o.to) == (e.from, e.to)).count();
        draw_edge(e, boxes[usize::from(e.from)], boxes[usize::from(e.to)], nth)
    };
    let arrows: Vec<(Html, Html)> = edges.iter().enumerate().map(arrow).collect();
    let (lines, labels): (Vec<Html>, Vec<Html>) = arrows.into_iter().unzip();
    // The keyboard and screen readers cannot reach the nodes of a picture.
    let why_link = |node: &GraphNode| {
        node.why.map(|_| text_with_why_link(&format!("Why does {} wait?", node.label), node.why, on_command))
    };
    html! {
        <>
            <svg class="graph" viewBox={format!("0 0 {} {}", format_number(WIDTH), format_number(height))} role="img" aria-label={title.to_string()}>
                <g>{ for lines }</g>
                <g>{ for nodes.iter().zip(&boxes).map(|(node, node_box)| draw_node(node, *node_box, height / 2.0, on_command)) }</g>
                <g>{ for labels }</g>
            </svg>
            <p class="why-links">{ for nodes.iter().filter_map(why_link) }</p>
            { render_graph_alternative(nodes, edges) }
        </>
    }
}

fn lay_out_nodes(nodes: &[GraphNode], height: f32) -> Vec<NodeBox> {
    let grid: Vec<(u8, u8)> = nodes.iter().filter_map(|node| node.at).collect();
    let is_on_grid = grid.len() == nodes.len();
    let radius = if is_on_grid { GRID_NODE_RADIUS } else { NODE_HALF_HEIGHT };
    let half = |node: &GraphNode| ((text_width(&node.label, NAME_FONT_SIZE, true) / 2.0 + 9.0).max(radius), radius);
    let centres = if is_on_grid {
        let spread = |index: u8, last: Option<u8>, length: f32, margin: f32| match last {
            Some(last @ 1..) => margin + (length - 2.0 * margin) * f32::from(index) / f32::from(last),
            _ => length / 2.0,
        };
        let (last_column, last_row) = (grid.iter().map(|at| at.0).max(), grid.iter().map(|at| at.1).max());
        let centre = |&(column, row): &(u8, u8)| {
            (spread(column, last_column, WIDTH, GRID_MARGIN.0), spread(row, last_row, height, GRID_MARGIN.1))
        };
        grid.iter().map(centre).collect()
    } else {
        let widest = nodes.iter().map(|node| half(node).0).fold(radius, f32::max);
        let radii = ((WIDTH / 2.0 - widest - 4.0).min(130.0), height / 2.0 - radius - LABEL_FONT_SIZE - 6.0);
        points_on_ellipse(nodes.len(), (WIDTH / 2.0, height / 2.0), radii)
    };
    let node_box = |(node, centre): (&GraphNode, Point)| NodeBox {
        centre,
        half_size: half(node),
        is_on_grid,
        is_in_lower_half: is_on_grid && centre.1 > height / 2.0,
    };
    nodes.iter().zip(centres).map(node_box).collect()
}

fn draw_node(node: &GraphNode, node_box: NodeBox, middle: f32, on_command: &Callback<Command>) -> Html {
    // Outwards, where no arrows end.
    let (above, reach) = (node_box.centre.1 < middle - NODE_HALF_HEIGHT, node_box.half_size.1 + 5.0);
    let label_y = node_box.centre.1 + if above { -reach } else { reach + LABEL_FONT_SIZE * 0.8 };
    let (NodeBox { centre: (x, y), half_size: (hw, hh), .. }, tone) =
        (node_box, node.tone.map(|tone| format!("tone{tone}")));
    html! {
        <g class={classes!("vertex", highlight_class(node.mark), tone, node.at.map(|_| format!("state-{}", node.label)), node.why.map(|_| "linked"))} onclick={node.why.map(|question| why_callback(question, on_command))}>
            <rect x={format_number(x - hw)} y={format_number(y - hh)} width={format_number(2.0 * hw)} height={format_number(2.0 * hh)} rx={format_number(hh)} />
            { svg_text("name", (x, y + NAME_FONT_SIZE * 0.35), NAME_FONT_SIZE, &node.label) }
            { svg_text("small", (x, label_y), LABEL_FONT_SIZE, &node.says) }
        </g>
    }
}

/// The point on a node's border in the direction of `towards`.
fn border_point(node_box: NodeBox, towards: Point, gap: f32) -> Point {
    let (dx, dy) = (towards.0 - node_box.centre.0, towards.1 - node_box.centre.1);
    let length = (dx * dx + dy * dy).sqrt().max(0.001);
    let (ux, uy) = (dx / length, dy / length);
    let reach = (node_box.half_size.0 / ux.abs().max(0.001)).min(node_box.half_size.1 / uy.abs().max(0.001)) + gap;
    (node_box.centre.0 + ux * reach, node_box.centre.1 + uy * reach)
}

/// An arrow and its label.
fn draw_edge(edge: &GraphEdge, from: NodeBox, to: NodeBox, nth: usize) -> (Html, Html) {
    let class = classes!("edge", highlight_class(edge.mark));
    if edge.from == edge.to {
        return draw_loop(edge, from, class);
    }
    let (dx, dy) = (to.centre.0 - from.centre.0, to.centre.1 - from.centre.1);
    let length = (dx * dx + dy * dy).sqrt().max(0.001);
    let (rx, ry) = (-dy / length, dx / length);
    if from.is_on_grid {
        return draw_straight_edge(edge, [from, to], (rx, ry), nth, class);
    }
    let bend = EDGE_BEND * (1.0 + 1.6 * nth as f32);
    let middle = ((from.centre.0 + to.centre.0) / 2.0, (from.centre.1 + to.centre.1) / 2.0);
    let control = (middle.0 + rx * 2.0 * bend, middle.1 + ry * 2.0 * bend);
    let (a, b) = (border_point(from, control, 2.0), border_point(to, control, 3.0));
    let (tx, ty) = (b.0 - control.0, b.1 - control.1);
    let along = (tx * tx + ty * ty).sqrt().max(0.001);
    let head = arrowhead_points(b, (tx / along, ty / along));
    let d = format!(
        "M{} {}Q{} {} {} {}",
        format_number(a.0),
        format_number(a.1),
        format_number(control.0),
        format_number(control.1),
        format_number(b.0),
        format_number(b.1)
    );
    let anchor = (middle.0 + rx * bend, middle.1 + ry * bend);
    let at = (anchor.0 + rx * 11.0, anchor.1 + ry * 11.0 + LABEL_FONT_SIZE * 0.35);
    let line = html! { <g class={class.clone()}><path {d} /><polygon points={head} /></g> };
    (line, html! { <g {class}>{ svg_text("small", at, LABEL_FONT_SIZE, &edge.label) }</g> })
}

/// An arrow between round nodes. It and its label are moved to the `right`, which leaves room for the opposite arrow.
fn draw_straight_edge(edge: &GraphEdge, ends: [NodeBox; 2], right: Point, nth: usize, class: Classes) -> (Html, Html) {
    let (forward, offset) = ((right.1, -right.0), EDGE_OFFSET * (1.0 + 3.0 * nth as f32));
    let end = |node: NodeBox, sign: f32| {
        let reach = sign * (node.half_size.0 + 3.0);
        (node.centre.0 + forward.0 * reach + right.0 * offset, node.centre.1 + forward.1 * reach + right.1 * offset)
    };
    let (a, b) = (end(ends[0], 1.0), end(ends[1], -1.0));
    let is_diagonal = right.0.abs() > 0.1 && right.1.abs() > 0.1;
    let from_top = if is_diagonal {
        DIAGONAL_LABEL_POSITION
    } else if right.1.abs() > 0.1 {
        0.5
    } else {
        VERTICAL_LABEL_POSITION
    };
    let t = if a.1 <= b.1 { from_top } else { 1.0 - from_top };
    let half_width = text_width(&edge.label, LABEL_FONT_SIZE, false) / 2.0;
    let (dx, dy) = match is_diagonal {
        true => (right.0.signum() * half_width * 0.3, right.1.signum() * LABEL_FONT_SIZE),
        false => (right.0 * (half_width + 6.0), right.1 * (LABEL_FONT_SIZE / 2.0 + 4.0)),
    };
    let at = (a.0 + (b.0 - a.0) * t + dx, a.1 + (b.1 - a.1) * t + dy);
    let [x1, y1, x2, y2] = [a.0, a.1, b.0 - forward.0 * 6.0, b.1 - forward.1 * 6.0].map(format_number);
    let line = html! { <g class={class.clone()}><path d={format!("M{x1} {y1}L{x2} {y2}")} /><polygon points={arrowhead_points(b, forward)} /></g> };
    (
        line,
        html! { <g {class}>{ svg_text("small", (at.0, at.1 + LABEL_FONT_SIZE * 0.35), LABEL_FONT_SIZE, &edge.label) }</g> },
    )
}

/// A self-loop above the node, or below it in a grid's lower half.
fn draw_loop(edge: &GraphEdge, node_box: NodeBox, class: Classes) -> (Html, Html) {
    let ((x, y), up) = (node_box.centre, if node_box.is_in_lower_half { -1.0 } else { 1.0 });
    let (near, far) = (y - up * node_box.half_size.1, y - up * (node_box.half_size.1 + 24.0));
    let end = (x + 8.0, near - up);
    let (left, right) = (format_number(x - 20.0), format_number(x + 20.0));
    let d = format!(
        "M{} {}C{left} {far} {right} {far} {} {}",
        format_number(x - 8.0),
        format_number(near),
        format_number(end.0),
        format_number(end.1)
    );
    let line = html! { <g class={class.clone()}><path {d} /><polygon points={arrowhead_points(end, (-0.45, up * 0.9))} /></g> };
    let label_y = if node_box.is_in_lower_half { far + 6.0 } else { far + 2.0 };
    (line, html! { <g {class}>{ svg_text("small", (x, label_y), LABEL_FONT_SIZE, &edge.label) }</g> })
}

fn arrowhead_points(tip: Point, (ux, uy): (f32, f32)) -> String {
    let corner = |side: f32| (tip.0 - ux * 9.0 - uy * side, tip.1 - uy * 9.0 + ux * side);
    [tip, corner(4.2), corner(-4.2)].map(|p| format!("{},{}", format_number(p.0), format_number(p.1))).join(" ")
}
