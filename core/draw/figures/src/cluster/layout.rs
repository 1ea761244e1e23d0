//! The geometry of the cluster view. Lengths are in pixels.
//!
//! The processes with the same role as the first one form the *ring*. The others go in a *column*
//! beside it or in *rows* below it. A ring is *small* if the cluster is within both
//! [`RING_IN_PANE_MAX`] and [`COLUMN_MAX`]. A *node* is the box of a process.

use crate::geometry::{NodeBox, lerp, points_on_ellipse};
use lightcone_diagram::font::text_width;
use lightcone_diagram::scene::Point;

/// More processes than this are drawn smaller.
const FULL_SIZE_PROCESSES_MAX: usize = 12;
/// A ring and a column with at most this many processes fit into a pane of [`HEIGHT_MIN_PX`].
const RING_IN_PANE_MAX: usize = 7;
const COLUMN_MAX: usize = 4;
const HEIGHT_MIN_PX: f32 = 150.0;
/// Room for a label on either side of a small ring.
const SIDE_LABEL_PX: f32 = 52.0;
/// Below this width, many processes need extra height.
const NARROW_WIDTH_PX: f32 = 380.0;
/// Room around a process for its timer.
pub(super) const TIMER_RIM_PX: f32 = 5.0;
/// Minimum gap around a dragged process.
const NODE_GAP_PX: f32 = 2.0 * TIMER_RIM_PX + 2.0;
/// Limits on half the width of a process. Each is tried in turn until no processes touch.
const HALF_WIDTH_LIMITS_PX: [f32; 6] = [110.0, 70.0, 52.0, 42.0, 34.0, 26.0];
/// The least horizontal radius of a small ring, in half widths of its widest process. It keeps the
/// neighbours at the bottom of the ring apart.
const RING_RADIUS_PER_NAME: f32 = 2.5;
/// Step size when searching for a free position.
const SEARCH_STEP_PX: f32 = 4.0;
/// How many directions that search tries at each distance.
const SEARCH_DIRECTIONS: usize = 16;
/// Minimum gap between a process and the edge of the picture.
const EDGE_GAP_PX: f32 = 2.0;
/// Limits on the horizontal radius of a ring. The lower one applies only to a small ring.
const RING_RADIUS_X_MIN_PX: f32 = 76.0;
const RING_RADIUS_X_MAX_PX: f32 = 230.0;
/// The greatest ratio of width to height for a small ring, unless its names need more.
const RING_ASPECT_MAX: f32 = 1.4;
/// Limits on the gap between the processes in a row.
const ROW_GAP_MIN_PX: f32 = 14.0;
const ROW_GAP_MAX_PX: f32 = 70.0;

/// Sizes that depend on the number of processes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct NodeSizes {
    /// Half the height of a process.
    pub(super) radius: f32,
    /// Font size of names.
    pub(super) name_font_px: f32,
    /// Font size of labels.
    pub(super) label_font_px: f32,
    /// Horizontal padding of a name.
    padding: f32,
}

impl NodeSizes {
    pub(super) fn for_process_count(count: usize) -> NodeSizes {
        if count > FULL_SIZE_PROCESSES_MAX {
            NodeSizes {
                radius: 10.5,
                name_font_px: 12.0,
                label_font_px: 12.0,
                padding: 5.0,
            }
        } else {
            NodeSizes {
                radius: 17.0,
                name_font_px: 14.0,
                label_font_px: 13.0,
                padding: 7.0,
            }
        }
    }

    /// Height of a process with its label.
    fn row_height(self) -> f32 {
        2.0 * self.radius + self.label_font_px + 10.0 + TIMER_RIM_PX
    }
}

/// The picture's preferred height.
pub(super) fn preferred_height(width: f32, roles: &[String]) -> f32 {
    let ring_height = if roles.len() <= FULL_SIZE_PROCESSES_MAX {
        260.0
    } else if width < NARROW_WIDTH_PX {
        400.0 + 2.0 * TIMER_RIM_PX
    } else {
        320.0 + 2.0 * TIMER_RIM_PX
    };

    // Add some height for each row of processes below the ring.
    let sizes = NodeSizes::for_process_count(roles.len());
    let others = roles.iter().filter(|role| **role != roles[0]).count();
    let estimated_width = 4.5 * sizes.radius;
    let rows = (others as f32 * estimated_width / width.max(1.0)).ceil();
    ring_height + rows * 12.0
}

/// The height of the picture: that of the pane, or more if processes would otherwise overlap.
pub fn height_in_pane(width: f32, roles: &[String], pane_height: f32) -> f32 {
    let peers = roles.iter().filter(|role| **role == roles[0]).count();
    let is_small = peers <= RING_IN_PANE_MAX && roles.len() - peers <= COLUMN_MAX;
    let height_min = if is_small {
        HEIGHT_MIN_PX
    } else {
        preferred_height(width, roles)
    };
    pane_height.max(height_min)
}

/// Places the first role on a ring, and the others in a column beside it or in rows below it.
/// `user_positions` has the centre of each process that the user has dragged, as fractions of
/// `size`, and `None` for the others.
pub fn lay_out_nodes(
    names: &[String],
    roles: &[String],
    size: Point,
    user_positions: &[Option<Point>],
) -> Vec<NodeBox> {
    // A name is shortened only if it would touch another process.
    for limit in HALF_WIDTH_LIMITS_PX {
        let boxes = place_nodes(names, roles, size, limit);
        if !has_touching_nodes(&boxes) {
            return with_user_positions(boxes, user_positions, size);
        }
    }

    // Shortening does not help, so keep the names long.
    let boxes = place_nodes(names, roles, size, HALF_WIDTH_LIMITS_PX[0]);
    with_user_positions(boxes, user_positions, size)
}

fn with_user_positions(
    mut boxes: Vec<NodeBox>,
    positions: &[Option<Point>],
    size: Point,
) -> Vec<NodeBox> {
    for (node, position) in boxes.iter_mut().zip(positions) {
        if let Some((x, y)) = position {
            *node = box_within(size, (x * size.0, y * size.1), node.half_size);
        }
    }
    boxes
}

/// A box at the given centre, moved if necessary to lie inside the picture.
fn box_within(size: Point, (x, y): Point, half_size: Point) -> NodeBox {
    let clamp = |at: f32, half: f32, length: f32| {
        at.min(length - half - EDGE_GAP_PX).max(half + EDGE_GAP_PX)
    };
    NodeBox {
        centre: (clamp(x, half_size.0, size.0), clamp(y, half_size.1, size.1)),
        half_size,
    }
}

fn has_touching_nodes(boxes: &[NodeBox]) -> bool {
    let touch = |a: &NodeBox, b: &NodeBox| {
        (a.centre.0 - b.centre.0).abs() < a.half_size.0 + b.half_size.0 + TIMER_RIM_PX
            && (a.centre.1 - b.centre.1).abs() < a.half_size.1 + b.half_size.1
    };
    (0..boxes.len()).any(|i| boxes[..i].iter().any(|earlier| touch(earlier, &boxes[i])))
}

/// Shortens a name to fit its box. The last letter stays, because names often differ only there.
pub(super) fn name_in_box(name: &str, node: &NodeBox, sizes: NodeSizes) -> String {
    let room = 2.0 * (node.half_size.0 - sizes.padding) + 0.5;
    let letters = Vec::from_iter(name.chars());
    let mut text = name.to_string();
    for kept in (1..letters.len().saturating_sub(2)).rev() {
        if text_width(&text, sizes.name_font_px, true) <= room {
            break;
        }
        text = letters[..kept]
            .iter()
            .chain(&['…'])
            .chain(letters.last())
            .collect();
    }
    text
}

/// Places the processes, none of which is wider than twice `half_width_max`.
fn place_nodes(
    names: &[String],
    roles: &[String],
    size: Point,
    half_width_max: f32,
) -> Vec<NodeBox> {
    let (width, height) = size;
    let sizes = NodeSizes::for_process_count(names.len());
    let half_widths = Vec::from_iter(names.iter().map(|name| {
        let needed = text_width(name, sizes.name_font_px, true) / 2.0 + sizes.padding;
        needed.clamp(sizes.radius, half_width_max)
    }));
    let half_of_widest =
        |nodes: &[usize]| nodes.iter().map(|&i| half_widths[i]).fold(0.0, f32::max);

    // Processes with other roles go beside or below the ring, whichever leaves it more room.
    let (ring, others): (Vec<usize>, Vec<usize>) =
        (0..names.len()).partition(|&i| roles[i] == roles[0]);
    let is_small = ring.len() <= RING_IN_PANE_MAX && others.len() <= COLUMN_MAX;
    let width_beside_column = width - 2.0 * half_of_widest(&others) - SIDE_LABEL_PX;
    let height_above_row = height - sizes.row_height();
    let (column, below) = if is_small && width_beside_column > height_above_row {
        (&others[..], &[][..])
    } else {
        (&[][..], &others[..])
    };
    let rows = split_into_rows(below, &half_widths, width);
    let column_width = 2.0 * half_of_widest(column);
    let rows_top = height - rows.len() as f32 * sizes.row_height();

    // The ring takes the area to the right of the column and above the rows.
    let mut centres = vec![(0.0, 0.0); names.len()];
    let ring_centre = ((column_width + width) / 2.0, rows_top / 2.0);
    let half_area = ((width - column_width) / 2.0, ring_centre.1);
    let radii = ring_radii(half_area, half_of_widest(&ring), sizes, is_small);
    for (&i, centre) in ring
        .iter()
        .zip(points_on_ellipse(ring.len(), ring_centre, radii))
    {
        centres[i] = centre;
    }

    // The column is spread evenly over the whole height.
    let column_x = column_width / 2.0 + TIMER_RIM_PX + EDGE_GAP_PX;
    for (k, &i) in column.iter().enumerate() {
        centres[i] = (column_x, height * (k as f32 + 0.5) / column.len() as f32);
    }

    // Each row is centred, with equal gaps.
    for (k, row) in rows.iter().enumerate() {
        let used: f32 = row.iter().map(|&i| 2.0 * half_widths[i]).sum();
        let gap = ((width - used) / (row.len() as f32 + 1.0)).min(ROW_GAP_MAX_PX);
        let y = rows_top + k as f32 * sizes.row_height() + sizes.radius + 2.0;
        let mut x = (width - used - gap * (row.len() as f32 - 1.0)) / 2.0;
        for &i in row {
            centres[i] = (x + half_widths[i], y);
            x += 2.0 * half_widths[i] + gap;
        }
    }

    (0..names.len())
        .map(|i| box_within(size, centres[i], (half_widths[i], sizes.radius)))
        .collect()
}

/// The horizontal and vertical radius of a ring that has `half_area` on each side of its centre.
fn ring_radii(half_area: Point, half_of_widest: f32, sizes: NodeSizes, is_small: bool) -> Point {
    // A small ring has its labels beside it, so it can use the whole height.
    let label_height = if is_small {
        2.0
    } else {
        sizes.label_font_px + 7.0
    };
    let margin_y = sizes.radius + TIMER_RIM_PX + label_height;
    let radius_y = (half_area.1 - margin_y).max(1.0);

    let room_x = half_area.0 - half_of_widest - 8.0;
    let radius_x = if is_small {
        // Keeping the processes apart matters more than leaving room for their labels.
        let preferred = (room_x - SIDE_LABEL_PX).min(RING_ASPECT_MAX * radius_y);
        let needed = RING_RADIUS_X_MIN_PX.max(RING_RADIUS_PER_NAME * half_of_widest);
        preferred.max(room_x.min(needed))
    } else {
        room_x
    };
    (radius_x.clamp(1.0, RING_RADIUS_X_MAX_PX), radius_y)
}

/// The nearest position without overlap, or the current one if there is none.
pub fn nearest_free_position(boxes: &[NodeBox], node: usize, size: Point) -> Point {
    let here = boxes[node].centre;
    let (half_width, half_height) = boxes[node].half_size;
    let overlaps = |(x, y): Point| {
        boxes.iter().enumerate().any(|(i, other)| {
            i != node
                && (other.centre.0 - x).abs() < other.half_size.0 + half_width + NODE_GAP_PX
                && (other.centre.1 - y).abs() < other.half_size.1 + half_height + NODE_GAP_PX
        })
    };
    if !overlaps(here) {
        return here;
    }

    // Search on ever larger circles around the current position.
    let allowed_x = half_width + EDGE_GAP_PX..=size.0 - half_width - EDGE_GAP_PX;
    let allowed_y = half_height + EDGE_GAP_PX..=size.1 - half_height - EDGE_GAP_PX;
    let inside = |(x, y): Point| allowed_x.contains(&x) && allowed_y.contains(&y);
    let steps = (size.0.max(size.1) / SEARCH_STEP_PX) as usize;
    (1..steps)
        .map(|i| i as f32 * SEARCH_STEP_PX)
        .flat_map(|radius| points_on_ellipse(SEARCH_DIRECTIONS, here, (radius, radius)))
        .find(|at| inside(*at) && !overlaps(*at))
        .unwrap_or(here)
}

/// Distributes processes evenly over as few rows as possible.
fn split_into_rows(others: &[usize], half_widths: &[f32], width: f32) -> Vec<Vec<usize>> {
    if others.is_empty() {
        return Vec::new();
    }
    let needed: f32 = others
        .iter()
        .map(|&i| 2.0 * half_widths[i] + ROW_GAP_MIN_PX)
        .sum();
    let count = (needed / width.max(1.0)).ceil().max(1.0) as usize;
    others
        .chunks(others.len().div_ceil(count))
        .map(<[usize]>::to_vec)
        .collect()
}

/// A corner of a Voronoi cell.
#[derive(Clone, Copy)]
struct Vertex {
    at: Point,
    /// The process across the edge that starts here, or `None` at the edge of the picture.
    neighbour: Option<usize>,
}

/// Each process's Voronoi cell, and the borders between groups.
pub fn voronoi_cells(
    boxes: &[NodeBox],
    groups: &[u16],
    size: Point,
) -> (Vec<Vec<Point>>, Vec<(Point, Point)>) {
    let mut borders = Vec::new();
    let mut cells = Vec::new();
    for (i, here) in boxes.iter().enumerate() {
        // Start with the whole picture, and cut off what is nearer to each other process.
        let corners = [(0.0, 0.0), (size.0, 0.0), size, (0.0, size.1)];
        let mut cell = corners
            .map(|at| Vertex {
                at,
                neighbour: None,
            })
            .to_vec();
        for (j, other) in boxes.iter().enumerate().filter(|(j, _)| *j != i) {
            cell = clip_to_bisector(&cell, here.centre, other.centre, j);
        }

        // Two cells share each border, so only the one with the lower index adds it.
        for (k, vertex) in cell.iter().enumerate() {
            if vertex
                .neighbour
                .is_some_and(|j| j > i && groups[i] != groups[j])
            {
                borders.push((vertex.at, cell[(k + 1) % cell.len()].at));
            }
        }
        cells.push(cell.into_iter().map(|vertex| vertex.at).collect());
    }
    (cells, borders)
}

/// Clips a convex polygon to the points nearer to `here` than to `other`.
fn clip_to_bisector(cell: &[Vertex], here: Point, other: Point, other_index: usize) -> Vec<Vertex> {
    let normal = (other.0 - here.0, other.1 - here.1);
    let middle = lerp(here, other, 0.5);
    // Proportional to the distance from the bisector, and positive on the side of `other`.
    let side = |p: Point| (p.0 - middle.0) * normal.0 + (p.1 - middle.1) * normal.1;

    let mut clipped = Vec::new();
    for (k, &start) in cell.iter().enumerate() {
        let end = cell[(k + 1) % cell.len()];
        let start_side = side(start.at);
        let end_side = side(end.at);
        let starts_inside = start_side <= 0.0;
        let ends_inside = end_side <= 0.0;
        if starts_inside {
            clipped.push(start);
        }
        if starts_inside != ends_inside {
            let at = lerp(start.at, end.at, start_side / (start_side - end_side));
            // Where an edge leaves the cell, the outline continues along the bisector.
            let neighbour = if starts_inside {
                Some(other_index)
            } else {
                start.neighbour
            };
            clipped.push(Vertex { at, neighbour });
        }
    }
    clipped
}

/// Candidates for a process's label. Outside the ring comes first, since no messages pass there.
pub(super) fn label_candidates(
    node: &NodeBox,
    (width, height): Point,
    middle: Point,
) -> [Point; 4] {
    let (x, y) = node.centre;
    let dx = (node.half_size.0 + width / 2.0 + TIMER_RIM_PX + 4.0).copysign(x + 1.0 - middle.0);
    let dy = (node.half_size.1 + height / 2.0 + TIMER_RIM_PX + 2.0).copysign(y - middle.1);
    [(x + dx, y), (x, y + dy), (x, y - dy), (x - dx, y)]
}

/// Candidates for a row of badges: outwards, inwards, below and above the process, diagonally, and
/// then farther below and above.
pub(super) fn badge_candidates(node_box: &NodeBox, width: f32, middle: Point) -> [Point; 10] {
    let (x, y) = node_box.centre;
    let aside = node_box.half_size.0 + width / 2.0 + 9.0;
    let outwards = if x < middle.0 { -aside } else { aside };
    let vertical = node_box.half_size.1 + 26.0;
    let diagonal = outwards * 0.7;
    [
        (x + outwards, y),
        (x - outwards, y),
        (x, y + vertical),
        (x, y - vertical),
        (x + diagonal, y + vertical),
        (x + diagonal, y - vertical),
        (x - diagonal, y + vertical),
        (x - diagonal, y - vertical),
        (x, y + 1.5 * vertical),
        (x, y - 1.5 * vertical),
    ]
}
