//! What a picture has, before anything has a position in time.

use super::footprint::Footprint;
use crate::layout::painter::Font;
use crate::scene::geometry::Orientation;
use crate::scene::{Point, Rect};
use lightcone_base::sort::sort_by_key;
use std::collections::BTreeSet;
use std::ops::Range;

/// How much further a loop swings out for each loop inside it, with time to the right and downwards. That is
/// room for the inner loop's label.
const NESTING_PX: [f32; 2] = [36.0, 90.0];

/// How many times their room the labels of a chart may need, before none of them looks for a place.
const CROWDING_MAX: f32 = 2.0;

/// What a piece of a node keeps away.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Part {
    /// Arrows and labels. An arrow through it would read as a relay.
    Mark,
    /// Labels and other nodes. Arrows may cross it, as they do a bar between its members.
    Body,
    /// Labels, if they can help it.
    Line,
}

/// Something with a position in time: an event, the end of an arrow or a change of state.
#[derive(Clone, Debug, Default)]
pub(crate) struct Node {
    /// Where its arrows end, across the time axis.
    pub(crate) y: f32,
    /// What it covers if it stands at x = 0. Labels are placed around the first.
    pub(crate) parts: Vec<(Part, Footprint)>,
    /// If it is a chip: the label that it moves with, and its distance from that label's middle.
    pub(crate) chip: Option<(usize, f32)>,
    /// Half its extent, along and across the time axis.
    pub(crate) half: Point,
}

impl Node {
    pub(crate) fn point(y: f32) -> Node {
        Node {
            y,
            ..Node::default()
        }
    }

    pub(crate) fn disc(y: f32, radius: f32) -> Node {
        Node::with(y, Part::Mark, Footprint::disc((0.0, y), radius))
    }

    pub(crate) fn with(y: f32, part: Part, shape: Footprint) -> Node {
        Node {
            y,
            parts: vec![(part, shape)],
            chip: None,
            half: shape.half,
        }
    }
}

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Arrow {
    /// Nodes. The tail is the earlier one.
    pub(crate) tail: usize,
    pub(crate) head: usize,
    /// How far before its node the tip of its head is, if it has one.
    pub(crate) tip: Option<f32>,
    /// How far it swings out if both ends are on one lane. The sign is the side that it prefers.
    pub(crate) swing: f32,
    /// Whether it is no message, but a line that only labels avoid.
    pub(crate) is_guide: bool,
    pub(crate) label: Option<usize>,
}

/// The part of a band that one state takes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Stretch {
    pub(crate) y: f32,
    /// The nodes at its ends. `None` is the start or the end of the picture.
    pub(crate) span: [Option<usize>; 2],
    /// Whether its word may stand beside the band instead: before it, and after it.
    pub(crate) sides: [bool; 2],
    /// Whether its word is written along the time axis, even if that runs down.
    pub(crate) follows_axis: bool,
}

/// What a label stands at.
#[derive(Clone, Debug)]
pub(crate) enum Anchor {
    /// One of the arrows that share it.
    Arrows(Vec<usize>),
    Band(Stretch),
    /// A node, with the side that the label prefers: -1 or 1.
    Event {
        node: usize,
        side: f32,
    },
    /// A node across several lanes.
    Bar(usize),
    /// The first free one of some distances from a node, each with its price. It must end before the
    /// node `until`.
    Offsets {
        node: usize,
        offsets: Vec<(f32, Point)>,
        until: Option<usize>,
    },
}

/// What happens to a label without a free place.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Need {
    /// It lies on an arrow.
    Essential,
    /// The same, unless the chart [may leave labels out](Chart::may_omit).
    Needed,
    /// It is left out, at this price. It repeats what the picture says elsewhere.
    Optional(f32),
    /// It takes only the room that is left in the end, and moves nothing.
    Spare,
}

/// What a label says, for the layout that draws it. Each number is a position in that layout's list.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Subject {
    Message,
    /// The word of a band.
    State(usize),
    /// Some marks in a row.
    Chips(Range<usize>),
    /// The clock of a mark.
    Clock(usize),
    /// The numbers of the steps at one event, with the text of its form beside them.
    Number(Range<usize>),
    Note,
}

/// One way to write a label.
#[derive(Clone, Debug, Default)]
pub(crate) struct Form {
    pub(crate) price: f32,
    pub(crate) lines: Vec<String>,
    /// Its width and height, as the reader sees them.
    pub(crate) size: Point,
    /// How far to the right of its middle the part is that should be nearest to its event.
    pub(crate) pivot: f32,
}

#[derive(Clone, Debug)]
pub(crate) struct Label {
    pub(crate) subject: Subject,
    pub(crate) anchor: Anchor,
    pub(crate) need: Need,
    pub(crate) font: Font,
    pub(crate) forms: Vec<Form>,
}

impl Label {
    /// Empty unless its words are in its forms.
    pub(crate) fn text(&self) -> &str {
        let line = self.forms.first().and_then(|form| form.lines.first());
        line.map_or("", String::as_str)
    }

    pub(super) fn is_needed(&self) -> bool {
        matches!(self.need, Need::Essential | Need::Needed)
    }

    /// A chip is a mark as well, which arrows and other events' clocks keep away from.
    pub(super) fn is_chip(&self) -> bool {
        matches!(self.subject, Subject::Chips(_))
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Chart {
    pub(crate) orientation: Orientation,
    /// Labels stay within this.
    pub(crate) area: Rect,
    /// Each lane's position, ascending, with half the thickness of its bands.
    pub(crate) lanes: Vec<(f32, f32)>,
    pub(crate) nodes: Vec<Node>,
    pub(crate) arrows: Vec<Arrow>,
    pub(crate) labels: Vec<Label>,
    /// The labels in the earlier rows of a figure that wraps.
    pub(crate) earlier_words: BTreeSet<String>,
    /// Whether its axis is to scale or live, and so cannot promise room.
    pub(crate) may_omit: bool,
    /// Whether a label keeps to its first arrow, in the first gap between lanes. Otherwise, while a run
    /// plays, it hops as its neighbours come and go.
    pub(crate) keeps_first_gap: bool,
    /// Whether it is placed again for each frame.
    pub(crate) is_playing: bool,
    /// Whether an arrow may curve around a mark.
    pub(crate) may_curve: bool,
}

impl Chart {
    /// Converts between what the reader sees and the chart's coordinates, either way.
    pub(crate) fn turned(&self, point: Point) -> Point {
        self.orientation.time_first(point)
    }

    pub(crate) fn add_node(&mut self, node: Node) -> usize {
        self.nodes.push(node);
        self.nodes.len() - 1
    }

    /// Lets each loop swing further out than those inside it.
    pub(crate) fn nest_loops(&mut self) {
        let nesting_px = NESTING_PX[usize::from(self.orientation == Orientation::Down)];
        let is_loop = |arrow: &&mut Arrow| self.nodes[arrow.tail].y == self.nodes[arrow.head].y;
        let mut loops = Vec::from_iter(self.arrows.iter_mut().filter(is_loop));
        sort_by_key(&mut loops, |arrow| (arrow.tail, usize::MAX - arrow.head));
        for outer in 0..loops.len() {
            let Arrow {
                tail, head, swing, ..
            } = *loops[outer];
            let later = loops[outer + 1..]
                .iter()
                .take_while(|other| other.tail < head);
            let inner = later.filter(|other| {
                other.head < head && self.nodes[other.tail].y == self.nodes[tail].y
            });
            loops[outer].swing += swing.signum() * nesting_px * inner.count() as f32;
        }
    }

    /// Leaves out all labels but the chips, if they need far more room than there is. Each would search among
    /// all the others in vain, which takes minutes for a long run on a slide.
    pub(crate) fn limit_crowding(&mut self) {
        let forms = self.labels.iter().filter_map(|label| label.forms.first());
        let needed: f32 = forms.map(|form| form.size.0 * form.size.1).sum();
        if needed > CROWDING_MAX * self.area.w * self.area.h {
            self.may_omit = true;
            for label in self.labels.iter_mut().filter(|label| !label.is_chip()) {
                label.forms.clear();
            }
        }
    }

    pub(crate) fn add_label(&mut self, label: Label) -> usize {
        self.labels.push(label);
        self.labels.len() - 1
    }
}
