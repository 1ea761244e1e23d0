//! The chart of a vertical figure: the graph's nodes and links, in their order, with all labels.
//!
//! A *tag* is the word of a band, which stands across it.

use super::VerticalLayout;
use super::graph::{self, Band, CHIP_DISTANCE, Link, NodeKind};
use super::placement::CHIP_GAP_AFTER_SEND;
use crate::layout::painter::{ArrowEnd, Font, SMALL_FONT};
use crate::layout::placement::footprint::Footprint;
use crate::layout::placement::{
    Anchor, Arrow, Chart, Form, Label, Need, Node, Part, StateWord, Stretch, Subject, state_font,
};
use crate::scene::Rect;
use crate::scene::geometry::Orientation;
use crate::scene::theme::ColourRole;
use crate::select::drawing::Mark;
use lightcone_trace::hints::Hue;

pub(super) const CLOCK_FONT: f32 = 13.0;
pub(super) const BAND_WIDTH: f32 = 11.0;
const TAG_PADDING: f32 = 3.0;
/// How far a message to the sender's own lane swings out.
const LOOP_PX: f32 = 39.0;
/// The price of each further place that a chip may hang to.
const CHIP_OFFSET_PRICE: f32 = 2.5;
/// The price of a chip that is level with its event, where it could be taken for an arrow's label.
const LEVEL_CHIP_PRICE: f32 = 30.0;
/// For each pixel by which it then reaches beyond the next lane.
const OVERHANG_PRICE: f32 = 12.0;
/// The price of leaving out a callout that the sentence beside it repeats.
const CALLOUT_PRICE: f32 = 14.0;
/// Where in its strip the name of a fold may be, as shares of the width from its middle.
const FOLD_NAME_SHIFTS: [f32; 7] = [0.0, -0.1, 0.1, -0.2, 0.2, -0.3, 0.3];

impl VerticalLayout<'_> {
    pub(super) fn chart(&self) -> Chart {
        let VerticalLayout { graph, columns, .. } = self;
        let mut chart = Chart {
            orientation: Orientation::Down,
            area: Rect {
                x: columns.top,
                y: 0.5,
                w: f32::MAX,
                h: columns.lanes_right + 0.5,
            },
            lanes: Vec::from_iter(columns.xs.iter().map(|&x| (x, BAND_WIDTH / 2.0))),
            nodes: graph.nodes.iter().map(|node| self.node_of(node)).collect(),
            arrows: graph.links.iter().map(Self::arrow_of).collect(),
            may_curve: !self.is_tangled(),
            ..Chart::default()
        };
        for &(_, node) in &self.leaders {
            let x = graph.nodes[node].x;
            let line = Footprint::of_segment((0.0, x), (0.0, columns.lanes_right), 1.0);
            chart.nodes[node].parts.push((Part::Line, line));
        }

        for (position, node) in graph.nodes.iter().enumerate() {
            match node.kind {
                NodeKind::Mark(mark) => self.add_labels_of_mark(&mut chart, position, mark),
                NodeKind::Fold(fold) => self.add_name_of_fold(&mut chart, position, fold),
                _ => {}
            }
        }
        chart.nest_loops();
        self.add_tags(&mut chart);
        chart.add_messages(&self.lines(), SMALL_FONT);
        self.add_sides(&mut chart);
        self.add_cuts(&mut chart);
        chart
    }

    fn node_of(&self, node: &graph::Node) -> Node {
        let Some(shape) = node.shape.map(Footprint::transposed) else {
            return Node::point(node.x);
        };
        let mark = match node.kind {
            NodeKind::Mark(mark) => Some(&self.drawing.marks[mark]),
            _ => None,
        };
        // An arrow may cross a fold, and a bar between its members.
        let parts = match mark {
            _ if matches!(node.kind, NodeKind::Fold(_)) => vec![(Part::Body, shape)],
            Some(Mark { bar: Some(bar), .. }) => {
                let dot =
                    |&lane: &usize| Footprint::disc((0.0, self.columns.xs[lane]), shape.half.0);
                let dots = bar.lanes.iter().map(|lane| (Part::Mark, dot(lane)));
                [(Part::Body, shape)].into_iter().chain(dots).collect()
            }
            Some(Mark { chip: Some(_), .. }) => Vec::new(),
            _ => vec![(Part::Mark, shape)],
        };
        let is_across = node.lanes.len() > 1;
        Node {
            y: node.x,
            parts,
            chip: None,
            half: (
                shape.half.0,
                if is_across {
                    shape.half.0
                } else {
                    shape.half.1
                },
            ),
        }
    }

    fn arrow_of(link: &Link) -> Arrow {
        Arrow {
            tail: link.tail,
            head: link.head,
            tip: match link.line.end {
                ArrowEnd::Head(gap) => Some(gap),
                ArrowEnd::Lost => None,
            },
            swing: LOOP_PX,
            ..Arrow::default()
        }
    }

    /// On the outer side of its lane, where fewer arrows pass.
    fn at_node(&self, node: usize) -> Anchor {
        let side = (self.graph.nodes[node].x - self.columns.lanes_right / 2.0).signum();
        Anchor::Event { node, side }
    }

    fn add_labels_of_mark(&self, chart: &mut Chart, node: usize, position: usize) {
        let drawing = &self.drawing;
        let mark = &drawing.marks[position];
        if let Some(bar) = &mark.bar {
            let font = Font::SMALL.in_hue(bar.hue);
            chart.add_note(Anchor::Bar(node), Need::Needed, &bar.name, font);
            return;
        }
        if mark.chip.is_some() {
            self.add_chip(chart, node, position);
        }
        if let Some(clock) = &mark.clock {
            chart.add_label(Label {
                subject: Subject::Clock(position),
                anchor: self.at_node(node),
                need: Need::Essential,
                font: Font::MUTED,
                forms: clock.forms(),
            });
        }

        // An author's sentences do not tell each request.
        let heading = mark.column.as_ref().filter(|_| drawing.is_authored());
        let parts = Vec::from_iter(heading.into_iter().chain(&mark.note).map(String::as_str));
        if !parts.is_empty() {
            let font = if drawing.has_value(mark) {
                Font::SMALL
            } else {
                Font::MUTED
            };
            chart.add_note(self.at_node(node), Need::Needed, &parts.join(", "), font);
        }
        // Where a sentence stands beside the mark, only one without an arrow needs a callout.
        let need = match &mark.callout {
            Some(_) if drawing.is_groups_own_doing(mark) => Need::Needed,
            Some(_) if drawing.is_lone(mark) || !self.has_sentences() => {
                Need::Optional(CALLOUT_PRICE)
            }
            _ => return,
        };
        let callout = mark.callout.as_deref().unwrap_or_default();
        chart.add_note(self.at_node(node), need, callout, Font::SMALL.bold());
    }

    fn add_chip(&self, chart: &mut Chart, node: usize, mark: usize) {
        let own = &self.graph.nodes[node];
        let offsets = (0_u8..).zip(&own.offsets);
        let offsets = offsets.map(|(rank, &x)| (CHIP_OFFSET_PRICE * f32::from(rank), (0.0, x)));
        let mut offsets = Vec::from_iter(offsets);
        let (half_width, half_height) = own.half();
        // Where arrows leave an event to both sides, only the place beside it is clear of them.
        if let [.., event, _] = &self.graph.nodes[..=node]
            && self.drawing.marks[mark].is_attached
            && !event.outgoing.is_empty()
            && !own.is_in_margin()
        {
            let rise = event.half().1 + CHIP_GAP_AFTER_SEND + half_height;
            let x = CHIP_DISTANCE + half_width;
            let overhang = (x + half_width - self.columns.pitch).max(0.0);
            let price = LEVEL_CHIP_PRICE + OVERHANG_PRICE * overhang;
            offsets.extend([-x, x].map(|x| (price, (-rise, x))));
        }
        let label = chart.add_label(Label {
            subject: Subject::Chips(mark..mark + 1),
            anchor: Anchor::Offsets {
                node,
                offsets,
                until: None,
            },
            need: Need::Essential,
            font: Font::PLAIN,
            forms: vec![Form {
                size: (2.0 * half_width, 2.0 * half_height),
                ..Form::default()
            }],
        });
        chart.nodes[node].chip = Some((label, 0.0));
    }

    fn add_name_of_fold(&self, chart: &mut Chart, node: usize, fold: usize) {
        // The strip starts at its node.
        let middle = graph::FOLD_HEIGHT / 2.0;
        let offset = |share: f32| {
            (
                10.0 * share.abs(),
                (middle, share * self.columns.lanes_right),
            )
        };
        let anchor = Anchor::Offsets {
            node,
            offsets: Vec::from(FOLD_NAME_SHIFTS.map(offset)),
            until: None,
        };
        let font = Font::SMALL.bold().in_ink(ColourRole::Muted);
        chart
            .add_note(anchor, Need::Essential, &self.graph.fold_names[fold], font)
            .forms
            .truncate(1);
    }

    fn add_tags(&self, chart: &mut Chart) {
        let tag = |(position, band): (usize, &'_ Band)| {
            // Beside an inner track, a tag could be read as its neighbour's. The first states are named in
            // a strip above the first row.
            let tracks = self.drawing.lanes.tracks_around(band.lane);
            let is_outer = [band.lane == tracks.start, band.lane + 1 == tracks.end];
            StateWord {
                band: position,
                text: &self.graph.bands[position].tag,
                is_idle: band.hint.hue == Hue::Grey,
                font: state_font(band.hint.hue),
                stretch: Stretch {
                    y: self.columns.xs[band.lane],
                    span: band.span,
                    sides: is_outer.map(|is_outer| is_outer && band.span[0].is_some()),
                    follows_axis: false,
                },
            }
        };
        chart.add_states(self.graph.bands.iter().enumerate().map(tag), |forms| {
            for Form { size, .. } in forms {
                *size = (
                    (size.0 + 2.0 * TAG_PADDING).max(BAND_WIDTH + 3.0),
                    size.1 + 1.0,
                );
            }
        });
        // On screen, a click must not move the event under the pointer.
        for label in &mut chart.labels {
            if matches!(label.subject, Subject::State(band) if self.graph.bands[band].is_cone) {
                label.need = Need::Spare;
            }
        }
    }

    /// Names the sides of partitions that need it.
    fn add_sides(&self, chart: &mut Chart) {
        for (side, span) in &self.graph.sides {
            if let Some(name) = &side.name {
                let anchor = Anchor::Band(Stretch {
                    y: self.columns.xs[side.lanes.start],
                    span: [span[0], None],
                    sides: [false; 2],
                    follows_axis: false,
                });
                chart.add_note(anchor, Need::Needed, name, Font::SMALL.in_hue(Hue::Purple));
            }
        }
    }

    /// Keeps labels off the lines of cuts, and names those.
    fn add_cuts(&self, chart: &mut Chart) {
        for cut in &self.graph.cuts {
            for pair in cut.crossings.array_windows() {
                if let &[Some(a), Some(b)] = pair {
                    chart.arrows.push(Arrow {
                        tail: a.min(b),
                        head: a.max(b),
                        is_guide: true,
                        ..Arrow::default()
                    });
                }
            }
            if let Some(&node) = cut.crossings.iter().flatten().next() {
                let font = Font::SMALL.bold().in_ink(cut.ink);
                chart.add_note(self.at_node(node), Need::Needed, &cut.label, font);
            }
        }
    }
}
