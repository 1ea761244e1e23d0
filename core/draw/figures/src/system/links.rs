//! What lies behind the cards: links, their faults, and the arrows of messages.

use super::labels::{Labels, label_size};
use super::layout::Layout;
use super::network::{FaultKind, LinkFault, Network};
use super::partition::{draw_sides, draw_wall, find_wall};
use super::path::{Path, to_the_right};
use super::seating::Seat;
use super::{NOTE, System};
use crate::drawing::Drawing;
use crate::geometry::distance;
use lightcone_diagram::scene::geometry::centre;
use lightcone_diagram::scene::marks::{arrowhead, rounded_rect};
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, Shape};
use lightcone_trace::NodeId;
use lightcone_trace::frame::Status;
use lightcone_trace::hints::Hue;

/// Links between more peers would form a thicket.
const LINKED_PEERS_MAX: usize = 5;
/// With more processes, finding every route would take too long, so labels and walls ignore them.
const ROUTED_PROCESSES_MAX: usize = 12;
/// With more faulty links, their labels leave out the names.
const NAMED_FAULTS_MAX: usize = 2;
/// More arrows are pale, so that the pills stand out.
const STRONG_ARROWS_MAX: usize = 16;
pub(super) const ARROWHEAD_LENGTH: f32 = 0.7;
/// A message that is lost, but at no wall, ends this far before its receiver. That is also the edge
/// of a side's tint.
const BARRED_GAP: f32 = 0.9;

/// The part of a picture that only a change to the network alters.
pub(super) struct Ground {
    pub network: Network,
    pub drawing: Drawing,
    pub labels: Labels,
    pub wall: Option<Path>,
}

/// The arrow of all messages from one process to another.
pub(super) struct Arrow {
    pub ends: (usize, usize),
    pub path: Path,
    /// Whether it ends early. It is then dashed and has a cross, like a lost message in the diagram.
    pub is_barred: bool,
    hue: Hue,
}

/// The pairs of processes that can talk to each other.
pub(super) fn real_links(system: &System, layout: &Layout) -> Vec<(usize, usize)> {
    let reaches = |from: usize, to: usize| {
        let peers = &system.processes[from].card.peers;
        match layout.seats[from] {
            _ if !peers.is_empty() => peers.contains(&(to as NodeId)),
            Seat::Ring if layout.bar.is_some() => false,
            _ => layout.seats[to] == Seat::Ring,
        }
    };
    let mut links = Vec::new();
    for b in 0..layout.seats.len() {
        for a in (0..b).filter(|&a| reaches(a, b) || reaches(b, a)) {
            links.push((a, b));
        }
    }
    links
}

fn draw_cross(drawing: &mut Drawing, (x, y): Point, reach: f32) {
    for rise in [reach, -reach] {
        let from = (x - reach, y - rise);
        let to = (x + reach, y + rise);
        drawing.line(from, to, 0.5 * reach, ColourRole::Bad);
    }
}

fn translucent_path(drawing: &mut Drawing, path: &Path, width: f32, ink: ColourRole, alpha: f32) {
    let points = path.0.clone();
    drawing.add_translucent(Shape::Path { points, width }, ink, alpha);
}

/// Each segment gets a whole number of dashes, so that they continue evenly around a curve.
fn dashed_segments(
    path: &Path,
    width: f32,
    (dash, gap): (f32, f32),
) -> impl Iterator<Item = Shape> {
    path.segments().map(move |(from, to)| {
        let count = distance(from, to).max(0.01) / (dash + gap);
        let stretch = count / count.round().max(1.0);
        let dash = Some((dash * stretch, gap * stretch));
        Shape::Line {
            from,
            to,
            width,
            dash,
        }
    })
}

/// A connection is dotted and has its client's colour, so that it looks like no grey message.
pub(super) fn draw_connection(drawing: &mut Drawing, path: &Path, hue: Hue) {
    for segment in dashed_segments(path, 0.13, (0.14, 0.22)) {
        drawing.add_translucent(segment, ColourRole::ink(hue), 0.65);
    }
}

impl Ground {
    pub(super) fn new(system: &System, layout: &Layout) -> Ground {
        let network = &system.network;
        let mut ground = Ground {
            network: network.clone(),
            drawing: Drawing::default(),
            labels: Labels::new(layout),
            wall: None,
        };
        ground.draw_structure(layout);

        let has_faults = network.partition.is_some() || !network.faults.is_empty();
        let mut links = Vec::new();
        if has_faults && layout.cards.len() <= ROUTED_PROCESSES_MAX {
            links = real_links(system, layout);
        }
        for &(a, b) in &links {
            ground
                .labels
                .lines
                .extend([layout.lane(a, b), layout.lane(b, a)]);
        }

        if let Some(partition) = &network.partition {
            let Ground {
                drawing, labels, ..
            } = &mut ground;
            let wall = find_wall(layout, &partition.sides, &links);
            match &wall {
                Some(wall) => draw_wall(drawing, labels, wall, partition),
                None => draw_sides(drawing, labels, layout, partition),
            }
            ground.wall = wall;
        }

        // A link across the partition carries nothing, whatever its settings.
        let faults = network.faults.iter();
        let faults = faults.filter(|fault| !network.separates(fault.from, fault.to));
        for fault in faults.clone() {
            ground.draw_fault(fault, &fault_path(fault, layout));
        }
        for fault in faults {
            ground.label_fault(system, fault, layout);
        }
        ground
    }

    /// A pale plate shows that the servers belong together, and wires lead to a bus.
    fn draw_structure(&mut self, layout: &Layout) {
        if let Some(plate) = layout.plate() {
            let ink = ColourRole::tint(Hue::Grey);
            self.drawing
                .add_translucent(rounded_rect(plate, 0.8), ink, 0.45);
        }
        if let Some(bar) = layout.bar {
            for card in &layout.cards {
                let (x, y) = centre(*card);
                let ink = ColourRole::tint(Hue::Grey);
                self.drawing.line((x, y), (x, centre(bar).1), 1.3, ink);
            }
        }
    }

    /// A faulty link is a broad band without an arrowhead, so that it looks like no message.
    fn draw_fault(&mut self, fault: &LinkFault, path: &Path) {
        let ink = ColourRole::ink(fault_hue(fault));
        if fault.kind != FaultKind::Cut {
            return translucent_path(&mut self.drawing, path, 0.7, ink, 0.2);
        }
        let half = path.length() / 2.0;
        translucent_path(&mut self.drawing, path, 0.07, ink, 0.5);
        // A stump leads from each sender to the cross.
        let opposite = fault.is_two_way.then(|| path.clone().reversed());
        for stump in [path].into_iter().chain(&opposite) {
            translucent_path(&mut self.drawing, &stump.until(half - 0.5), 0.45, ink, 0.3);
        }
        draw_cross(&mut self.drawing, path.at(half), 0.4);
        self.labels
            .taken
            .push(Rect::around(path.at(half), 0.9, 0.9));
    }

    fn label_fault(&mut self, system: &System, fault: &LinkFault, layout: &Layout) {
        let [from, to] = [fault.from, fault.to].map(|process| &system.processes[process].name);
        let joint = if fault.is_two_way { "–" } else { "→" };
        let named = format!("{from}{joint}{to}: {}", fault.value);
        let font = NOTE.bold().in_hue(fault_hue(fault));
        let fill = ColourRole::tint(fault_hue(fault));

        let path = fault_path(fault, layout);
        let heading = path.heading();
        // Pills sweep past a label beside a steep link, but they stop before the arrowhead.
        let is_swept = heading.1.abs() > 0.4 && !fault.is_two_way && fault.kind != FaultKind::Cut;
        let shares = if is_swept {
            [0.8, 0.7, 0.6, 0.4, 0.2]
        } else {
            [0.5, 0.35, 0.65, 0.2, 0.8]
        };
        let places_beside = |text: &str| {
            let (width, height) = label_size(text, font);
            let touching = (heading.1.abs() * width + heading.0.abs() * height) / 2.0 + 0.3;
            let mut places = Vec::new();
            // The first offset lets pills pass. The others still touch the band.
            for offset in [touching + 0.8 * heading.0.powi(4), touching, -touching, 0.0] {
                for share in shares {
                    places.push(to_the_right(
                        path.at(share * path.length()),
                        heading,
                        offset,
                    ));
                }
            }
            places
        };

        // Only the names tell the direction of a one-way fault.
        let is_roomy =
            layout.details[fault.from].has_rows() && self.network.faults.len() <= NAMED_FAULTS_MAX;
        let is_named = !fault.is_two_way
            && is_roomy
            && self
                .labels
                .has_clear_place(&named, font, &places_beside(&named));
        let text = if is_named { &named } else { &fault.value };
        if !self.labels.write(text, font, fill, &places_beside(text)) {
            self.labels.write_aside(&named, font, fill);
        }
    }

    /// The position on a path between two processes at which their messages end early.
    fn barrier(&self, from: usize, to: usize, path: &Path) -> Option<f32> {
        if self.network.separates(from, to) {
            let crossings = self.wall.as_ref().map(|wall| path.crossings(wall));
            let at_wall = crossings.and_then(|all| all.into_iter().reduce(f32::min));
            return Some(at_wall.unwrap_or(path.length() - BARRED_GAP));
        }
        let is_cut = self.network.fault(from, to)?.kind == FaultKind::Cut;
        is_cut.then(|| path.length() / 2.0)
    }

    pub(super) fn arrows(&self, system: &System, layout: &Layout) -> Vec<Arrow> {
        let mut arrows: Vec<Arrow> = Vec::new();
        for flight in &system.flights {
            let ends = (flight.from, flight.to);
            if let Some(arrow) = arrows.iter_mut().find(|arrow| arrow.ends == ends) {
                if arrow.hue == Hue::Grey {
                    arrow.hue = flight.hue;
                }
                continue;
            }
            let lane = layout.lane(flight.from, flight.to);
            let is_doomed =
                flight.is_dropped || system.processes[flight.to].status == Status::Crashed;
            let barrier = self.barrier(flight.from, flight.to, &lane);
            let barrier = barrier.or(is_doomed.then(|| lane.length() - BARRED_GAP));
            arrows.push(Arrow {
                ends,
                path: barrier.map(|position| lane.until(position)).unwrap_or(lane),
                is_barred: barrier.is_some(),
                hue: flight.hue,
            });
        }
        arrows
    }
}

fn fault_hue(fault: &LinkFault) -> Hue {
    match fault.kind {
        FaultKind::Slow => Hue::Amber,
        FaultKind::Other => Hue::Grey,
        FaultKind::Cut | FaultKind::Lossy => Hue::Red,
    }
}

fn fault_path(fault: &LinkFault, layout: &Layout) -> Path {
    if fault.is_two_way {
        layout.link(fault.from, fault.to)
    } else {
        layout.lane(fault.from, fault.to)
    }
}

/// The lines of one instant.
#[derive(Default)]
pub(super) struct Lines {
    pub drawing: Drawing,
    /// The pairs of processes that any line, band or arrow joins.
    pub joined: Vec<(usize, usize)>,
    pub connections: Vec<Path>,
}

impl Lines {
    /// `pointed` is a process whose links all show.
    pub(super) fn draw(
        system: &System,
        layout: &Layout,
        arrows: &[Arrow],
        pointed: Option<usize>,
    ) -> Lines {
        let mut lines = Lines::default();
        for arrow in arrows {
            lines.join(arrow.ends);
        }
        for fault in &system.network.faults {
            lines.join((fault.from, fault.to));
        }
        for (client, process) in system.processes.iter().enumerate() {
            if let Some(server) = process.card.connection.map(usize::from)
                && !system.network.separates(client, server)
                && lines.join((client, server))
            {
                let link = layout.link(client, server);
                draw_connection(&mut lines.drawing, &link, process.card.hue);
                lines.connections.push(link);
            }
        }
        lines.draw_idle_links(system, layout, pointed);

        let alpha = if arrows.len() > STRONG_ARROWS_MAX {
            0.4
        } else {
            1.0
        };
        for arrow in arrows {
            arrow.draw(&mut lines.drawing, alpha);
        }
        lines
    }

    /// Returns whether the pair had no line yet.
    fn join(&mut self, (a, b): (usize, usize)) -> bool {
        let is_new = a != b && !self.joined.contains(&(a, b)) && !self.joined.contains(&(b, a));
        if is_new {
            self.joined.push((a, b));
        }
        is_new
    }

    fn draw_idle_links(&mut self, system: &System, layout: &Layout, pointed: Option<usize>) {
        let is_on_ring = |process: usize| layout.seats[process] == Seat::Ring;
        let peer_count = (0..layout.seats.len()).filter(|&i| is_on_ring(i)).count();
        let is_architecture = system.is_architecture;
        let plate = if is_architecture {
            layout.plate()
        } else {
            None
        };
        if let Some(plate) = plate {
            self.draw_links_to_plate(system, layout, plate);
        }

        for (a, b) in real_links(system, layout) {
            if layout.bar.is_some() {
                // The wires are part of the ground.
                self.join((a, b));
                continue;
            }
            let is_pointed = pointed == Some(a) || pointed == Some(b);
            let is_shown = match [a, b].map(is_on_ring) {
                [true, true] => peer_count <= LINKED_PEERS_MAX,
                // Such a link between the two sides would run through the servers.
                [false, false] => is_architecture && layout.seats[a] == layout.seats[b],
                _ => peer_count == 1 || (is_architecture && plate.is_none()),
            };
            if (is_shown || is_pointed) && !system.network.separates(a, b) && self.join((a, b)) {
                let alpha = if is_pointed || is_architecture {
                    0.9
                } else {
                    0.3
                };
                translucent_path(
                    &mut self.drawing,
                    &layout.link(a, b),
                    0.07,
                    ColourRole::Lane,
                    alpha,
                );
            }
        }
    }

    /// One line stands for a client's links to all servers.
    fn draw_links_to_plate(&mut self, system: &System, layout: &Layout, plate: Rect) {
        self.drawing.outline(plate, 0.8, 0.07, ColourRole::Lane);
        for (client, process) in system.processes.iter().enumerate() {
            let has_line = self.joined.iter().any(|&(a, b)| a == client || b == client);
            if layout.seats[client].is_at_side() && process.card.peers.is_empty() && !has_line {
                // It starts above the card's middle, where any other link starts.
                let card = layout.cards[client];
                let x = centre(card).0;
                let y = card.y + 0.9;
                let nearest = (
                    x.clamp(plate.x, plate.x + plate.w),
                    y.clamp(plate.y, plate.y + plate.h),
                );
                self.drawing.line((x, y), nearest, 0.07, ColourRole::Lane);
            }
        }
    }
}

impl Arrow {
    fn draw(&self, drawing: &mut Drawing, alpha: f32) {
        let ink = match self.hue {
            Hue::Grey => ColourRole::Lane,
            hue => ColourRole::ink(hue),
        };
        let tip = self.path.end();
        if self.is_barred {
            for segment in dashed_segments(&self.path, 0.1, (0.6, 0.25)) {
                drawing.add_translucent(segment, ink, alpha);
            }
            drawing.add(Shape::Disc { at: tip, r: 0.5 }, ColourRole::Paper);
            return draw_cross(drawing, tip, 0.36);
        }
        let shaft = self.path.until(self.path.length() - 0.8 * ARROWHEAD_LENGTH);
        translucent_path(drawing, &shaft, 0.1, ink, alpha);
        drawing.add_translucent(arrowhead(shaft.end(), tip, ARROWHEAD_LENGTH), ink, alpha);
    }
}
