//! The cluster's partitions and links.

use super::Cluster;
use super::layout::voronoi_cells;
use super::symbols::draw_cross;
use crate::drawing::{Drawing, Font};
use crate::geometry::{LabelPlacer, NodeBox, beside_line, lerp, message_path};
use lightcone_base::json::{JsonValue, millis_text};
use lightcone_diagram::marks::arrowhead;
use lightcone_diagram::scene::{Point, Shape};
use lightcone_diagram::svg::format_number;
use lightcone_diagram::theme::ColourRole;
use lightcone_spec::Delay;
use lightcone_trace::frame::{LinkFrame, NetworkFrame};
use lightcone_trace::hints::Hue;
use std::collections::BTreeMap;

/// With more processes, only links with their own settings are drawn.
const WIRED_PROCESSES_MAX: usize = 10;
/// Where a link's label may go, as fractions of the link's length, best first.
const LABEL_POSITIONS: [f32; 5] = [0.5, 0.36, 0.64, 0.24, 0.76];
/// Lengths of a dash and of a gap, in pixels.
const CUSTOM_LINK_DASH: (f32, f32) = (7.0, 4.0);
const BLOCKED_LINK_DASH: (f32, f32) = (2.0, 3.0);
const BORDER_DASH: (f32, f32) = (5.0, 4.0);
/// The colours of the sides of a partition.
const SIDE_HUES: [Hue; 4] = [Hue::Grey, Hue::Amber, Hue::Blue, Hue::Purple];

impl Cluster {
    /// The pairs of processes joined by a line.
    pub fn connected_pairs(&self) -> Vec<(usize, usize)> {
        let processes = &self.processes;
        if processes.len() > WIRED_PROCESSES_MAX {
            return Vec::new();
        }
        let has_first_role = |i: usize| processes[i].frame.role == processes[0].frame.role;
        let pairs =
            (0..processes.len()).flat_map(|i| (i + 1..processes.len()).map(move |j| (i, j)));
        let active =
            pairs.filter(|&(i, j)| !processes[i].is_idle_client && !processes[j].is_idle_client);
        active
            .filter(|&(i, j)| has_first_role(i) || has_first_role(j))
            .collect()
    }

    /// Links with their own settings are thicker, and labelled if there is room.
    pub(super) fn draw_network(
        &self,
        boxes: &[NodeBox],
        size: Point,
        placer: &mut LabelPlacer,
    ) -> Drawing {
        let mut drawing = Drawing::new(size.0, size.1);
        if let Some(groups) = &self.network.groups {
            draw_partition(&mut drawing, boxes, groups, size);
        }

        for (i, j) in self.connected_pairs() {
            let ink = ColourRole::tint(Hue::Black);
            drawing.line(boxes[i].centre, boxes[j].centre, 1.0, ink);
        }

        let path =
            |from: u16, to: u16| message_path(&boxes[usize::from(from)], &boxes[usize::from(to)]);
        for link in &self.network.links {
            let (start, end) = path(link.from, link.to);
            draw_link(
                &mut drawing,
                start,
                end,
                CUSTOM_LINK_DASH,
                ColourRole::Muted,
            );
            label_link(&mut drawing, start, end, &describe_link(link), placer);
        }
        for &(from, to) in &self.network.blocked {
            let (start, end) = path(from, to);
            draw_link(&mut drawing, start, end, BLOCKED_LINK_DASH, ColourRole::Bad);
            draw_cross(&mut drawing, lerp(start, end, 0.5), 5.0);
        }
        drawing
    }
}

/// Tints the area around each process by its group, and draws the borders between groups.
fn draw_partition(drawing: &mut Drawing, boxes: &[NodeBox], groups: &[u16], size: Point) {
    let (cells, borders) = voronoi_cells(boxes, groups, size);
    for (group, cell) in groups.iter().zip(cells) {
        if !cell.is_empty() {
            let hue = SIDE_HUES[usize::from(*group) % SIDE_HUES.len()];
            drawing.add_translucent(Shape::Polygon(cell), ColourRole::tint(hue), 0.35);
        }
    }
    for (from, to) in borders {
        let border = Shape::Line {
            from,
            to,
            width: 1.6,
            dash: Some(BORDER_DASH),
        };
        drawing.add(border, ColourRole::Muted);
    }
}

fn draw_link(drawing: &mut Drawing, from: Point, to: Point, dash: (f32, f32), ink: ColourRole) {
    let line = Shape::Line {
        from,
        to,
        width: 2.2,
        dash: Some(dash),
    };
    drawing.add(line, ink);
    drawing.add(arrowhead(from, to, 9.5), ink);
}

/// Writes a label beside a link, or else on it, or not at all if there is no room.
fn label_link(
    drawing: &mut Drawing,
    from: Point,
    to: Point,
    label: &str,
    placer: &mut LabelPlacer,
) {
    let font = Font::PLAIN.centred().with_halo();
    let size = (font.width(label), font.size);
    let beside = LABEL_POSITIONS.map(|fraction| beside_line(from, to, fraction, size));
    let on_top = LABEL_POSITIONS.map(|fraction| lerp(from, to, fraction));
    if let Some(at) = placer.place_box(size, beside.into_iter().chain(on_top)) {
        drawing.text(at, label, font);
    }
}

pub fn parse_delay(json: &str) -> Option<Delay> {
    Delay::read(&JsonValue::parse(json).ok()?).ok()
}

pub fn format_delay(delay: Delay) -> String {
    match delay {
        Delay::Constant(us) => format!("{} ms", millis_text(us)),
        Delay::Uniform { min_us, max_us } => {
            format!("{}–{} ms", millis_text(min_us), millis_text(max_us))
        }
        Delay::Exponential { mean_us, .. } => format!("~{} ms", millis_text(mean_us)),
    }
}

/// Describes partitions and links for screen readers.
pub fn describe_network(network: &NetworkFrame, names: &[String]) -> String {
    let name = |i: u16| names[usize::from(i)].as_str();
    let mut sentences = Vec::new();
    if let Some(groups) = &network.groups {
        let mut members: BTreeMap<u16, Vec<&str>> = BTreeMap::new();
        for (name, group) in names.iter().zip(groups) {
            members.entry(*group).or_default().push(name);
        }
        let sides = Vec::from_iter(members.values().map(|side| side.join(" ")));
        sentences.push(format!(
            "The network is partitioned: {}.",
            sides.join(" | ")
        ));
    }
    for &(from, to) in &network.blocked {
        sentences.push(format!(
            "The link from {} to {} is blocked.",
            name(from),
            name(to)
        ));
    }
    for link in &network.links {
        let settings = describe_link(link);
        sentences.push(format!(
            "From {} to {}: {settings}.",
            name(link.from),
            name(link.to)
        ));
    }
    sentences.join(" ")
}

/// Describes a link's own settings.
fn describe_link(link: &LinkFrame) -> String {
    let percent = |ppm: u32| format!("{} %", format_number(ppm as f32 / 10_000.0));
    let mut parts = Vec::new();
    if let Some(delay) = link.delay.as_deref().and_then(parse_delay) {
        parts.push(format_delay(delay));
    }
    if let Some(ppm) = link.loss_ppm {
        parts.push(format!("{} loss", percent(ppm)));
    }
    if let Some(ppm) = link.duplicate_ppm {
        parts.push(format!("{} duplicated", percent(ppm)));
    }
    if let Some(is_fifo) = link.fifo {
        let order = if is_fifo { "FIFO" } else { "unordered" };
        parts.push(order.to_string());
    }
    parts.join(", ")
}
