//! The chart of a picture along an axis, whose nodes have their positions already.

use super::{ArrowEnd, ArrowLine, BandSpan, LABEL_FONT, Painter};
use crate::layout::placement::footprint::Footprint;
use crate::layout::placement::{
    Anchor, Arrow, Chart, Label, Need, Node, Part, Place, Placement, StateWord, Stretch, Subject,
    place_among,
};
use crate::scene::{Point, Rect};
use lightcone_trace::RecordId;
use lightcone_trace::hints::Hue;
use std::collections::BTreeMap;

/// With more arrows than this on a screen, labels would only add to the clutter.
const LABELLED_ARROWS_MAX: usize = 400;
/// The room that the cross of a lost message takes.
const CROSS_RADIUS: f32 = 4.5;
/// The room at both ends of a turned word. Upright texts keep none above or below themselves.
const TURNED_GAP_PX: f32 = 3.0;
/// The price of leaving out the label of an arrow or a band that is partly out of view.
const CUT_OFF: f32 = 150.0;

pub(crate) struct Sketch {
    pub(crate) chart: Chart,
    /// Whether it is one of several rows of a figure.
    pub(crate) is_wrapped: bool,
    pub(crate) has_next_row: bool,
    /// For each node, its position, and the record that gives it that.
    pub(crate) xs: Vec<f32>,
    pub(crate) records: Vec<Option<RecordId>>,
    /// By their record, and the bits of their position across the axis.
    nodes: BTreeMap<(RecordId, u32), usize>,
}

impl Sketch {
    /// `has_bands` takes the position of a lane.
    pub(crate) fn new(painter: &Painter, has_bands: &dyn Fn(f32) -> bool) -> Sketch {
        let reach = |y: f32| {
            if has_bands(y) {
                painter.band_half()
            } else {
                3.0
            }
        };
        let bounds = painter.bounds;
        Sketch {
            chart: Chart {
                orientation: painter.scene.orientation,
                area: Rect {
                    x: painter.plot.x,
                    w: bounds.right() - painter.plot.x,
                    ..bounds
                },
                lanes: painter.lane_ys.iter().map(|&y| (y, reach(y))).collect(),
                may_omit: true,
                ..Chart::default()
            },
            is_wrapped: false,
            has_next_row: false,
            xs: Vec::new(),
            records: Vec::new(),
            nodes: BTreeMap::new(),
        }
    }

    pub(crate) fn add_node(&mut self, node: Node, x: f32, record: Option<RecordId>) -> usize {
        if let Some(record) = record {
            self.nodes
                .entry((record, node.y.to_bits()))
                .or_insert(self.xs.len());
        }
        self.xs.push(x);
        self.records.push(record);
        self.chart.add_node(node)
    }

    /// The node of a record at a point, which is added if it is new.
    pub(crate) fn node_at(&mut self, (x, y): Point, record: Option<RecordId>) -> usize {
        let known = record.and_then(|record| self.nodes.get(&(record, y.to_bits())).copied());
        known.unwrap_or_else(|| self.add_node(Node::point(y), x, record))
    }

    /// Adds something that labels keep off, and that takes no room on the axis.
    pub(crate) fn add_fixture(&mut self, part: Part, shape: Footprint) {
        self.add_node(Node::with(0.0, part, shape), 0.0, None);
    }

    /// Adds a box with a word along the axis.
    pub(crate) fn add_box(&mut self, painter: &Painter, area: Rect) {
        let gap = if painter.is_vertical() {
            TURNED_GAP_PX
        } else {
            0.0
        };
        self.add_fixture(Part::Body, Footprint::of_rect(area).padded(gap, 0.0));
    }

    pub(crate) fn add_line(&mut self, [from, to]: [Point; 2]) {
        self.add_fixture(Part::Line, Footprint::of_segment(from, to, 2.0));
    }

    /// Adds arrows with their labels. They must be the chart's first.
    pub(crate) fn add_arrows(&mut self, painter: &Painter, lines: &[ArrowLine]) {
        for line in lines {
            let tail = self.node_at(line.hitbox.from, Some(line.start));
            let head = self.node_at(line.hitbox.to, line.arrival);
            let tip = match line.end {
                ArrowEnd::Head(distance) => Some(distance),
                ArrowEnd::Lost => {
                    self.chart.nodes[head] = Node::disc(line.hitbox.to.1, CROSS_RADIUS);
                    None
                }
            };
            self.chart.arrows.push(Arrow {
                tail,
                head,
                tip,
                swing: -2.0 * painter.loop_height(),
                ..Arrow::default()
            });
        }
        self.chart.nest_loops();
        if lines.len() <= painter.per_screen(LABELLED_ARROWS_MAX) {
            self.chart.add_messages(&Vec::from_iter(lines), LABEL_FONT);
        }
    }

    /// Adds the words of bands, given the nodes at which each starts and ends. They run along the axis.
    pub(crate) fn add_bands(
        &mut self,
        painter: &Painter,
        bands: &[BandSpan],
        spans: &[[Option<usize>; 2]],
    ) {
        if !painter.has_words_in_bands() {
            return;
        }
        let bands = bands.iter().zip(spans).enumerate();
        let words = bands.filter(|(_, (band, _))| !band.is_solid());
        let words = words.map(|(position, (band, &span))| StateWord {
            band: position,
            text: &band.word,
            is_idle: band.hint.hue == Hue::Grey,
            font: painter.font_of_band(band),
            stretch: Stretch {
                y: band.y,
                span,
                sides: [true; 2],
                follows_axis: true,
            },
        });
        self.chart.add_states(words, |forms| {
            forms.truncate(1);
            if painter.is_vertical() {
                forms[0].size.0 += 2.0 * TURNED_GAP_PX;
            }
        });
    }

    /// Gives the labels their places, and the arrows their paths.
    pub(crate) fn place(&mut self, lines: &mut [ArrowLine]) -> Placement {
        let Sketch {
            chart,
            xs,
            is_wrapped,
            has_next_row,
            ..
        } = self;
        let in_view = chart.area.x - 0.5..=chart.area.right();
        let is_outside = |node: usize| !in_view.contains(&xs[node]);
        for label in &mut chart.labels {
            // A figure that wraps needs the words in one of its rows.
            let is_last_chance = *is_wrapped && !chart.earlier_words.contains(label.text());
            let is_cut = |[start, end]: [Option<usize>; 2]| {
                end.map_or(*has_next_row, is_outside)
                    || (start.is_some_and(is_outside) && !is_last_chance)
            };
            let is_cut_off = match &label.anchor {
                Anchor::Arrows(arrows) => arrows.iter().all(|&arrow| {
                    let Arrow { tail, head, .. } = chart.arrows[arrow];
                    // The next row may have too little of it for a label.
                    let is_mostly_here = in_view.contains(&f32::midpoint(xs[tail], xs[head]));
                    is_cut([Some(tail), Some(head)]) && !(is_last_chance && is_mostly_here)
                }),
                Anchor::Band(band) => is_cut(band.span),
                _ => false,
            };
            if is_cut_off && label.need == Need::Needed {
                label.need = Need::Optional(CUT_OFF);
            }
        }

        chart.limit_crowding();
        let placement = place_among(chart, xs, chart.area.right());
        for (line, path) in lines.iter_mut().zip(&placement.paths) {
            line.set_path(path);
        }
        placement
    }
}

impl Painter {
    /// Writes the label of an arrow, the word of a band or a note.
    pub(crate) fn write_words(
        &mut self,
        sketch: &Sketch,
        label: &Label,
        place: &Place,
        lines: &[&ArrowLine],
    ) {
        match (&label.subject, &label.anchor) {
            (Subject::State(_), Anchor::Band(band)) if place.leader.is_none() => {
                let is_in_band = place.area.centre.1 == band.y;
                let font = if is_in_band {
                    label.font
                } else {
                    label.font.with_halo()
                };
                let word = label.forms[place.form].lines[0].clone();
                self.write_along_axis(place.area.centre, word, font);
            }
            _ => self.write_label(&sketch.chart, label, place, lines),
        }
    }
}
