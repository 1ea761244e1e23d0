//! The processes with their links, partitions, timers and messages in flight.
//!
//! The cluster is drawn in parts, so that the page can move messages in every frame and give each
//! process the focus.

mod layout;
mod network;
mod symbols;

pub use layout::{height_in_pane, lay_out_nodes, nearest_free_position, voronoi_cells};
pub use network::{describe_network, format_delay, parse_delay};
pub use symbols::{MessageMarker, TimerArc, badge_symbol, message_symbol};

use crate::drawing::{Drawing, Font, join_parts, largest};
use crate::geometry::{LabelPlacer, NodeBox, lerp, message_path};
use layout::{NodeSizes, badge_candidates, label_candidates};
use lightcone_base::format::{capitalised, format_ms};
use lightcone_diagram::DiagramIndex;
use lightcone_diagram::scene::{Point, Rect, Shape};
use lightcone_diagram::theme::ColourRole;
use lightcone_engine::Run;
use lightcone_trace::NodeId;
use lightcone_trace::frame::{Frame, NetworkFrame, ProcessFrame, Status};
use lightcone_trace::hints::Hue;

/// More messages would only hide each other.
pub const MESSAGES_SHOWN_MAX: usize = 150;
const STILL_SIZE_MAX: Point = (560.0, 280.0);
const ORIGIN: Point = (0.0, 0.0);
const BADGE_FONT: Font = Font::PLAIN.sized(10.0).centred();

#[derive(Clone, Debug, PartialEq)]
struct Process {
    frame: ProcessFrame,
    name: String,
    hue: Hue,
    /// Alternative labels for its state, longest first. The first that fits is drawn.
    wordings: Vec<String>,
    is_idle_client: bool,
}

/// The cluster at one moment.
#[derive(Clone, Debug, PartialEq)]
pub struct Cluster {
    processes: Vec<Process>,
    network: NetworkFrame,
    now_us: u64,
}

/// Removes the phase from a band's label, because the Cluster view has no room for a term or an
/// epoch. For example, "Leader, term 3" becomes "Leader".
pub fn cluster_label<'a>(run: &Run, words: &'a str) -> &'a str {
    let Some(phases) = run.scenario().lab.spec().phases else {
        return words;
    };
    match words.rsplit_once(&format!(", {} ", phases.word)) {
        Some((role, number)) if number.parse::<u32>().is_ok() => role,
        _ => words,
    }
}

impl Cluster {
    /// Clients among the `idle` processes are left out, as in the diagram.
    pub fn new(run: &Run, index: &DiagramIndex, frame: &Frame, idle: &[NodeId]) -> Cluster {
        let processes = (0..).zip(&frame.processes).map(|(node, process)| {
            let is_client = process.role != frame.processes[0].role;
            Process::new(run, index, node, process, is_client && idle.contains(&node))
        });
        Cluster {
            processes: processes.collect(),
            network: frame.network.clone(),
            now_us: frame.at_us,
        }
    }

    fn roles(&self) -> Vec<String> {
        self.processes
            .iter()
            .map(|process| process.frame.role.clone())
            .collect()
    }

    /// The size of the picture in a pane. It is taller than the pane if processes would otherwise
    /// overlap.
    pub fn size_in(&self, (width, height): Point) -> Point {
        (width, height_in_pane(width, &self.roles(), height))
    }

    /// `user_positions` are fractions of `size`.
    pub fn node_boxes(&self, size: Point, user_positions: &[Option<Point>]) -> Vec<NodeBox> {
        let names = Vec::from_iter(self.processes.iter().map(|process| process.name.clone()));
        lay_out_nodes(&names, &self.roles(), size, user_positions)
    }

    /// Whether a process is drawn. An idle client is hidden while it is up and the network has no
    /// faults.
    pub fn is_drawn(&self, process: usize) -> bool {
        let network = &self.network;
        let process = &self.processes[process];
        let has_faults =
            network.groups.is_some() || !network.links.is_empty() || !network.blocked.is_empty();
        has_faults || !process.is_idle_client || process.frame.status != Status::Up
    }

    /// Draws the network, and separately each visible process, which is paired with its index.
    pub fn draw_parts(&self, boxes: &[NodeBox], size: Point) -> (Drawing, Vec<(usize, Drawing)>) {
        let mut placer = LabelPlacer::new(boxes, size);
        for link in &self.network.links {
            let (from, to) =
                message_path(&boxes[usize::from(link.from)], &boxes[usize::from(link.to)]);
            placer.avoid_line(from, to);
        }

        let mean_y = boxes.iter().map(|node| node.centre.1).sum::<f32>() / boxes.len() as f32;
        let middle = (size.0 / 2.0, mean_y);
        let sizes = NodeSizes::for_process_count(boxes.len());
        let mut processes = Vec::new();
        for (i, node) in boxes.iter().enumerate() {
            if self.is_drawn(i) {
                let drawing = self.processes[i].draw(node, sizes, middle, &mut placer);
                processes.push((i, drawing));
            }
        }

        // The links come last, so their labels get only the room that the processes leave.
        let network = self.draw_network(boxes, size, &mut placer);
        (network, processes)
    }

    /// All parts in one picture, with a legend.
    pub(crate) fn draw_still(&self, messages: &[MessageMarker], room: Point) -> Drawing {
        let timers = TimerArc::all(self.processes.iter().map(|process| &process.frame));
        let width = room.0.min(STILL_SIZE_MAX.0);
        let legend = symbols::legend(messages, !timers.is_empty(), width);
        let height = (room.1 - legend.height).min(STILL_SIZE_MAX.1);
        let size = self.size_in((width, height));
        let boxes = self.node_boxes(size, &[]);
        let now_us = self.now_us as f64;

        // From back to front: the network, timers, processes and messages.
        let (mut drawing, processes) = self.draw_parts(&boxes, size);
        for timer in timers {
            drawing.place(timer.draw(&boxes[timer.process], now_us), ORIGIN);
        }
        for (_, process) in processes {
            drawing.place(process, ORIGIN);
        }
        for message in messages {
            let (from, to) = message.path(&boxes);
            // Each message gets an arrow, since a still picture cannot show direction by moving.
            drawing.arrow(from, to, 0.8, ColourRole::ink(message.hue));
            // The symbol stays between 10 % and 80 % of the way, clear of the arrow's ends.
            let fraction = 0.1 + 0.7 * message.progress(now_us);
            drawing.place(message.symbol(), lerp(from, to, fraction));
        }

        drawing.append(legend, 0.0);
        drawing
    }
}

impl Process {
    fn new(
        run: &Run,
        index: &DiagramIndex,
        node: NodeId,
        frame: &ProcessFrame,
        is_idle_client: bool,
    ) -> Process {
        let coloured_band = index
            .band_hint(node, run.position())
            .filter(|band| !matches!(band.hue, Hue::Grey | Hue::Black));
        let (hue, wordings) = match (frame.status, coloured_band) {
            (Status::Up, Some(band)) => {
                let wordings = band.wordings.iter();
                let labels = wordings.map(|words| cluster_label(run, words).into());
                (band.hue, labels.collect())
            }
            (Status::Up, None) => (Hue::Black, Vec::new()),
            (status, _) => {
                let is_crashed = status == Status::Crashed;
                let hue = if is_crashed { Hue::Red } else { Hue::Amber };
                (hue, vec![capitalised(status.name())])
            }
        };

        let mut frame = frame.clone();
        for timer in &mut frame.timers {
            timer.name = run.timer_name(&timer.name).into();
        }

        Process {
            frame,
            name: run.display_names()[usize::from(node)].clone(),
            hue,
            wordings,
            is_idle_client,
        }
    }

    /// Draws the process, whose status shows in its outline, fill and label. `middle` is the centre
    /// of the cluster, from which labels point away.
    fn draw(
        &self,
        node: &NodeBox,
        sizes: NodeSizes,
        middle: Point,
        placer: &mut LabelPlacer,
    ) -> Drawing {
        let rect = node.rect();
        let ink = ColourRole::ink(self.hue);
        let label_font = Font::NAME
            .sized(sizes.label_font_px)
            .centred()
            .with_halo()
            .in_ink(ink);

        // Place the label before the badges, which have more positions to choose from.
        let label = self.wordings.iter().find_map(|words| {
            let size = (label_font.width(words), label_font.size);
            let at = placer.place_box(size, label_candidates(node, size, middle))?;
            Some((at, words))
        });
        let mut drawing = self.draw_badges(node, middle, placer);

        let is_solid = self.hue == Hue::Green;
        let (fill, name_ink) = if is_solid {
            (ink, ColourRole::Paper)
        } else {
            (ColourRole::tint(self.hue), ink)
        };
        drawing.fill(rect, sizes.radius, fill);
        if self.frame.status != Status::Up {
            drawing.dashed_outline(rect, sizes.radius, ink);
        }

        let name = layout::name_in_box(&self.name, node, sizes);
        let name_font = Font::NAME.sized(sizes.name_font_px).centred();
        drawing.text(node.centre, &name, name_font.in_ink(name_ink));
        if let Some((at, words)) = label {
            drawing.text(at, words, label_font);
        }

        if self.frame.waiting > 0 {
            // A counter in the top right corner.
            let at = (rect.x + rect.w - 2.0, rect.y + 1.0);
            drawing.add(Shape::Disc { at, r: 8.0 }, ColourRole::ink(Hue::Amber));
            drawing.text(
                at,
                &self.frame.waiting.to_string(),
                BADGE_FONT.bold().in_ink(ColourRole::Paper),
            );
        }

        drawing.alternative.push(self.describe());
        drawing
    }

    /// Draws the badges in a box that a line joins to the process, or nothing if there is no room.
    fn draw_badges(&self, node: &NodeBox, middle: Point, placer: &mut LabelPlacer) -> Drawing {
        let mut drawing = Drawing::default();
        let badges = &self.frame.badges;
        if badges.is_empty() {
            return drawing;
        }

        let widths = badges
            .iter()
            .map(|badge| BADGE_FONT.width(&badge.name) + 4.0);
        let step = largest(widths).max(13.0);
        let size = (badges.len() as f32 * step + 4.0, 27.0);
        let Some(centre) = placer.place_box(size, badge_candidates(node, size.0, middle)) else {
            return drawing;
        };

        let rect = Rect::around(centre, size.0, size.1);
        drawing.line(node.centre, centre, 1.5, ColourRole::Lane);
        drawing.fill(rect, 5.0, ColourRole::Paper);
        drawing.outline(rect, 5.0, 0.8, ColourRole::Lane);
        for (n, badge) in badges.iter().enumerate() {
            let x = rect.x + 2.0 + (n as f32 + 0.5) * step;
            drawing.place(badge_symbol(badge.sign), (x, rect.y + 8.5));
            drawing.text((x, rect.y + 20.0), &badge.name, BADGE_FONT);
        }
        drawing
    }

    fn describe(&self) -> String {
        let frame = &self.frame;
        let band = frame.band.map(|band| band.text()).unwrap_or_default();
        let mut parts = vec![join_parts(&[&self.name, frame.status.name(), &band])];
        if frame.waiting > 0 {
            parts.push(format!("{} waiting", frame.waiting));
        }
        if let Some(timer) = symbols::next_timer(frame) {
            let due = format_ms(timer.due_us);
            parts.push(format!("{} timer expires at {due}", timer.name));
        }
        for badge in &frame.badges {
            parts.push(format!("{}: {}", badge.says, badge.sign.name()));
        }
        parts.join(", ")
    }
}
