//! What a vertical figure draws, in the order of the trace and without heights: nodes, and the
//! arrows, bands and areas between them.

use super::columns::Columns;
use super::steps::Row;
use crate::layout::painter::{ArrowEnd, ArrowLine, MARK_RADIUS, WAITING_DASH, chip_width};
use crate::layout::painter::{BAR_OVERHANG, BAR_THICKNESS};
use crate::layout::placement::footprint::Footprint;
use crate::layout::view::DiagramView;
use crate::scene::theme::ColourRole;
use crate::scene::{ArrowHitbox, Point, Rect};
use crate::select::drawing::{Drawing, EarlyArrival, Mark, Side, State, Transmission};
use crate::select::pointer::CutLine;
use crate::select::wording::Wording;
use lightcone_trace::hints::{BandHint, BandShape};
use lightcone_trace::{DropReason, MessageId, RecordId, RecordKind};
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

pub(super) const CHIP_HEIGHT: f32 = 17.0;
pub(super) const FOLD_HEIGHT: f32 = 20.0;
/// The radius of a mark with a ring, and that of the cross of a loss.
const RINGED_RADIUS: f32 = 10.5;
const CROSS_RADIUS: f32 = 5.0;
pub(super) const DOT_RADIUS: f32 = 2.4;
/// How far a chip that gives way still reaches over its lane, and stays from the next.
const CHIP_OVERLAP: f32 = 5.0;
const CHIP_CLEARANCE: f32 = 12.0;
/// From an outer lane to a chip beside it.
pub(super) const CHIP_DISTANCE: f32 = 9.0;
/// How far the ring around a chip or a bar reaches.
const RING_PADDING: f32 = 5.0;

/// The room that a chip needs outside an outer lane, with any ring.
pub(super) fn room_for_chip(drawing: &Drawing, text: &str) -> f32 {
    let ring = if drawing.selection.lit.is_empty() {
        0.0
    } else {
        RING_PADDING
    };
    CHIP_DISTANCE + chip_width(text) + ring
}

/// Orders the nodes of one record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Slot {
    /// Where an arrow from before the figure comes in.
    Edge(usize),
    /// The line of a cut, just before the record.
    Cut(usize),
    /// The end of an arrow that arrives just before a partition begins.
    Early(usize),
    Network,
    /// The end of an arrow whose receive decides a bar.
    Arrival(usize),
    Mark,
    Lane(usize),
    Loss,
    /// The end of an arrow that gets no further, at no particular time.
    Unreceived(MessageId),
}

pub(super) type NodeKey = (RecordId, Slot);

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum NodeKind {
    /// By its position among the drawing's marks.
    Mark(usize),
    /// The strip of a folded stretch, by its position among the graph's `fold_names`.
    Fold(usize),
    Cross,
    /// The end of an arrow at a record without a mark, such as a retransmission.
    Dot,
    /// The end of an arrow between lanes, or a change of band or a cut on one lane.
    Point,
    /// The start or the end of a partition.
    Boundary,
}

pub(super) struct Node {
    pub(super) key: NodeKey,
    pub(super) kind: NodeKind,
    pub(super) at_us: u64,
    pub(super) row: usize,
    /// Where its arrows end.
    pub(super) x: f32,
    /// What it covers at a height of 0; `None` if it is invisible.
    pub(super) shape: Option<Footprint>,
    /// How far it may move sideways to give way to an arrow, best first. Only a chip can.
    pub(super) offsets: Vec<f32>,
    /// The lanes on which it takes room.
    pub(super) lanes: Range<usize>,
    /// The arrows that end here, and those that start here.
    pub(super) incoming: Vec<usize>,
    pub(super) outgoing: Vec<usize>,
}

impl Node {
    /// An arrow that gets no further ends at no particular time.
    pub(super) fn has_time(&self) -> bool {
        !matches!(self.key.1, Slot::Unreceived(_))
    }

    /// Whether it is a chip outside an outer lane.
    pub(super) fn is_in_margin(&self) -> bool {
        self.offsets[0] != 0.0
    }

    /// Half the width and the height.
    pub(super) fn half(&self) -> Point {
        self.shape.map_or((0.0, 0.0), |shape| shape.half)
    }
}

pub(super) struct Link {
    pub(super) tail: usize,
    pub(super) head: usize,
    /// Its style and its label. Its points are set when it is drawn.
    pub(super) line: ArrowLine,
}

/// The stretch between two nodes. `None` is the top or the bottom of the figure.
pub(super) type Span = [Option<usize>; 2];

pub(super) struct Band {
    pub(super) lane: usize,
    pub(super) span: Span,
    pub(super) hint: Arc<BandHint>,
    /// Empty if it needs none.
    pub(super) tag: String,
    /// Whether it is the past or the future of the event in focus, and no state.
    pub(super) is_cone: bool,
}

/// The user's cut, or one of the lab's, such as a snapshot.
pub(super) struct Cut {
    pub(super) label: String,
    pub(super) ink: ColourRole,
    /// For each lane, the node at which the line crosses it, if the lane has reached the cut.
    pub(super) crossings: Vec<Option<usize>>,
}

#[derive(Default)]
pub(super) struct Graph {
    pub(super) nodes: Vec<Node>,
    pub(super) links: Vec<Link>,
    pub(super) bands: Vec<Band>,
    pub(super) sides: Vec<(Side, Span)>,
    pub(super) cuts: Vec<Cut>,
    pub(super) fold_names: Vec<String>,
}

impl Graph {
    pub(super) fn new(
        drawing: &Drawing,
        columns: &Columns,
        rows: &[Row],
        view: &DiagramView,
    ) -> Graph {
        let mut builder = GraphBuilder {
            is_printed: view.millimetres.is_some(),
            crosses: BTreeMap::new(),
            drawing,
            columns,
            rows,
            offending: drawing.offending_records(),
            graph: Graph::default(),
            by_key: BTreeMap::new(),
        };
        for position in 0..drawing.marks.len() {
            builder.add_mark(position);
        }
        builder.add_folds();
        for transmission in &drawing.arrows {
            builder.add_transmission(transmission);
        }
        builder.add_unreceived_messages();
        for lane in 0..drawing.lanes.all.len() {
            builder.add_bands(lane);
            builder.add_cones(lane);
        }
        builder.add_partitions();
        match &drawing.pointer.cut {
            Some(cut) => builder.add_users_cut(cut),
            None => builder.add_hinted_cuts(),
        }
        let mut graph = builder.graph.sorted();
        graph.remove_repeated_bands();
        graph
    }

    /// Puts the nodes into the order of their keys.
    fn sorted(mut self) -> Graph {
        let keys = Vec::from_iter(self.nodes.iter().map(|node| node.key));
        self.nodes.sort_by_key(|node| node.key);
        let renumber = |node: &mut usize| {
            *node = self.nodes.partition_point(|other| other.key < keys[*node]);
        };
        for link in &mut self.links {
            renumber(&mut link.tail);
            renumber(&mut link.head);
        }
        let bands = self.bands.iter_mut().flat_map(|band| &mut band.span);
        let sides = self.sides.iter_mut().flat_map(|(_, span)| span);
        let cuts = self.cuts.iter_mut().flat_map(|cut| &mut cut.crossings);
        bands.chain(sides).chain(cuts).flatten().for_each(renumber);
        self
    }

    /// The box of a transaction goes if it only repeats the label of the arrow at whose head it begins.
    fn remove_repeated_bands(&mut self) {
        self.bands.retain(|band| {
            let incoming = band.span[0].map_or(&[][..], |node| &self.nodes[node].incoming);
            let mut labels = incoming.iter().map(|&link| &self.links[link].line.label);
            band.hint.shape != BandShape::Solid
                || !labels.any(|label| band.hint.wordings.contains(label))
        });
    }

    /// The node that stands for a record: its mark or its cross, or else the last node before it.
    pub(super) fn node_near(&self, drawing: &Drawing, id: RecordId) -> Option<usize> {
        let key = match drawing.mark_of(id) {
            Some(mark) => (drawing.marks[mark].id, Slot::Mark),
            None => (id, Slot::Loss),
        };
        let after = self.nodes.partition_point(|node| node.key <= key);
        self.nodes[..after].iter().rposition(Node::has_time)
    }
}

struct GraphBuilder<'a> {
    drawing: &'a Drawing<'a>,
    columns: &'a Columns,
    rows: &'a [Row],
    offending: Vec<RecordId>,
    is_printed: bool,
    /// The crosses so far, by the tail and the label of their arrow, and the bits of their position.
    crosses: BTreeMap<(usize, String, u32), usize>,
    graph: Graph,
    by_key: BTreeMap<NodeKey, usize>,
}

impl GraphBuilder<'_> {
    /// Returns the node with this key, which is added if it is new.
    fn add_node(
        &mut self,
        key: NodeKey,
        kind: NodeKind,
        x: f32,
        lanes: Range<usize>,
        shape: Option<Footprint>,
    ) -> usize {
        let row = self.row_of(key.0);
        *self.by_key.entry(key).or_insert_with(|| {
            self.graph.nodes.push(Node {
                key,
                kind,
                at_us: self.drawing.times().us(key.0),
                row,
                x,
                shape,
                offsets: vec![0.0],
                lanes,
                incoming: Vec::new(),
                outgoing: Vec::new(),
            });
            self.graph.nodes.len() - 1
        })
    }

    fn row_of(&self, id: RecordId) -> usize {
        self.rows.partition_point(|row| row.first <= id) - 1
    }

    fn add_point(&mut self, key: NodeKey, lane: usize) -> usize {
        let x = self.columns.xs[lane];
        self.add_node(key, NodeKind::Point, x, lane..lane + 1, None)
    }

    /// The rectangle across some lanes.
    fn across(&self, lanes: &Range<usize>, overhang: f32, height: f32) -> Footprint {
        let left = self.columns.xs[lanes.start];
        let right = self.columns.xs[lanes.end - 1];
        let middle = (f32::midpoint(left, right), 0.0);
        Footprint::of_rect(Rect::around(middle, right - left + 2.0 * overhang, height))
    }

    fn add_mark(&mut self, position: usize) {
        let mark = &self.drawing.marks[position];
        let x = self.columns.xs[mark.lane];
        let mut emphasis = self
            .drawing
            .emphasis(&self.offending, &|id| mark.stands_for(id));
        // On screen, a click must not move the event under the pointer.
        emphasis.is_selected &= self.is_printed;
        let ring = if emphasis.has_ring() {
            RING_PADDING
        } else {
            0.0
        };
        let mut lanes = mark.lane..mark.lane + 1;
        let shape = if let Some(bar) = &mark.bar {
            lanes = bar.lanes[0]..bar.lanes[bar.lanes.len() - 1] + 1;
            self.across(&lanes, BAR_OVERHANG, BAR_THICKNESS)
                .padded(0.0, ring)
        } else if let Some(text) = &mark.chip {
            let chip = Rect::around((x, 0.0), chip_width(text), CHIP_HEIGHT);
            Footprint::of_rect(chip.padded(ring, ring))
        } else if emphasis.has_ring() {
            Footprint::disc((x, 0.0), RINGED_RADIUS)
        } else {
            Footprint::disc((x, 0.0), mark_radius(mark))
        };
        let kind = NodeKind::Mark(position);
        let node = self.add_node((mark.id, Slot::Mark), kind, x, lanes, Some(shape));
        if let (Some(text), None) = (&mark.chip, &mark.bar) {
            self.graph.nodes[node].offsets = match self.offset_in_margin(mark) {
                Some(offset) => vec![offset],
                None => self.offsets_of_chip(mark.lane, chip_width(text)),
            };
        }
    }

    /// Outside an outer lane no arrow passes, so a chip stands there, beside its event. `None` if any
    /// chip of that event has no room there.
    fn offset_in_margin(&self, mark: &Mark) -> Option<f32> {
        let marks = &self.drawing.marks;
        let first = marks.partition_point(|other| other.step.start < mark.step.start);
        let event = marks[first..]
            .iter()
            .take_while(|other| other.step == mark.step);
        let xs = &self.columns.xs;
        let (side, room) = match mark.lane {
            _ if marks[first].chip.is_some() || marks[first].bar.is_some() => return None,
            // The clocks need that room.
            _ if mark.clock.is_some() => return None,
            0 => (-1.0, xs[0]),
            lane if lane + 1 == xs.len() => (1.0, self.columns.lanes_right - xs[lane]),
            _ => return None,
        };
        let mut chips = event.flat_map(|mark| &mark.chip);
        let fits = chips.all(|text| room_for_chip(self.drawing, text) <= room);
        fits.then_some(side * (CHIP_DISTANCE + chip_width(mark.chip.as_ref()?) / 2.0))
    }

    /// A chip stands on its lane, or hangs to a side without reaching another lane.
    fn offsets_of_chip(&self, lane: usize, width: f32) -> Vec<f32> {
        let xs = &self.columns.xs;
        let left = lane
            .checked_sub(1)
            .map_or(0.0, |lane| xs[lane] + CHIP_CLEARANCE);
        let right = xs
            .get(lane + 1)
            .map_or(self.columns.lanes_right, |x| x - CHIP_CLEARANCE);
        let reach = width / 2.0 - CHIP_OVERLAP;
        let mut offsets = vec![
            (-reach).max(left + width / 2.0 - xs[lane]),
            reach.min(right - width / 2.0 - xs[lane]),
        ];
        if 2 * lane >= xs.len() {
            offsets.reverse();
        }
        let fits = |x: f32| x - width / 2.0 >= left - 0.1 && x + width / 2.0 <= right + 0.1;
        offsets.retain(|offset| offset.abs() <= reach && fits(xs[lane] + offset));
        offsets.insert(0, 0.0);
        // As a last resort, it stands beside its lane.
        let beside = [-1.0, 1.0].map(|side| side * (width / 2.0 + CHIP_DISTANCE));
        offsets.extend(beside.into_iter().filter(|offset| fits(xs[lane] + offset)));
        offsets
    }

    fn add_folds(&mut self) {
        for (records, name) in self.drawing.folds() {
            // One that has begun before the figure has no strip.
            if self.drawing.start_of_fold(records.start) != Some(records.start) {
                continue;
            }
            let lanes = 0..self.drawing.lanes.all.len();
            let strip = Footprint::of_rect(Rect {
                x: 0.0,
                y: 0.0,
                w: self.columns.lanes_right,
                h: FOLD_HEIGHT,
            });
            let key = (records.start, Slot::Network);
            let kind = NodeKind::Fold(self.graph.fold_names.len());
            self.add_node(key, kind, strip.centre.0, lanes, Some(strip));
            self.graph.fold_names.push(name);
        }
    }

    /// The mark of a record, or else a dot on a lane. A record before the figure is at its edge.
    ///
    /// An arrow that left a bar would seem to come from any of its members. So it gets a dot too,
    /// in the slot `beside_bar`.
    fn end_of_arrow(&mut self, id: RecordId, lane: usize, beside_bar: Slot) -> usize {
        let drawing = self.drawing;
        let key = match drawing.mark_of(id).map(|mark| &drawing.marks[mark]) {
            Some(mark) if mark.bar.is_some() => (mark.id, beside_bar),
            Some(mark) => return self.by_key[&(mark.id, Slot::Mark)],
            None if id < drawing.records.start => {
                return self.add_point((drawing.records.start - 1, Slot::Edge(lane)), lane);
            }
            None => (id, Slot::Lane(lane)),
        };
        self.add_dot(key, lane)
    }

    fn add_dot(&mut self, key: NodeKey, lane: usize) -> usize {
        let x = self.columns.xs[lane];
        let dot = Some(Footprint::disc((x, 0.0), DOT_RADIUS));
        self.add_node(key, NodeKind::Dot, x, lane..lane + 1, dot)
    }

    fn tail_of_arrow(&mut self, id: RecordId, lane: usize) -> usize {
        self.end_of_arrow(id, lane, Slot::Lane(lane))
    }

    fn head_of_arrow(&mut self, id: RecordId, lane: usize) -> usize {
        self.end_of_arrow(id, lane, Slot::Arrival(lane))
    }

    /// Where an arrow stops that does not reach its receiver.
    fn short_of(&self, sender: usize, receiver: usize) -> f32 {
        let gap = self.columns.side_padding();
        let tracks = self.drawing.lanes.tracks_around(receiver);
        if sender < tracks.start {
            self.columns.xs[tracks.start] - gap
        } else {
            self.columns.xs[tracks.end - 1] + gap
        }
    }

    fn add_transmission(&mut self, drawn: &Transmission) {
        let arrow = drawn.arrow;
        let [sender, receiver] = drawn.lanes;
        let records = &self.drawing.records;
        if drawn.start >= records.end || arrow.end < records.start {
            return;
        }
        let mut tail = self.tail_of_arrow(drawn.start, sender);
        let hitbox = ArrowHitbox {
            message: arrow.message,
            copy: arrow.copy,
            origin: arrow.origin,
            link: arrow.link,
            ..ArrowHitbox::default()
        };
        let mut line = self.drawing.styled_line(hitbox, &drawn.hint);
        line.start = drawn.start;
        line.arrival = Some(arrow.end);
        line.label = self.drawing.label_of(drawn);
        // Along an axis, the box at one of its ends would say what the arrow carries.
        if line.label.is_empty()
            && !arrow.link
            && drawn.lanes.iter().any(|&lane| self.drawing.has_boxes(lane))
        {
            line.label = self.drawing.label_without_box(drawn);
        }
        if arrow.end >= records.end {
            return self.add_unreceived(tail, drawn.lanes, line);
        }
        line.hitbox.end = Some(arrow.end);
        if let Some(reason) = self.drawing.loss_of(drawn) {
            return self.add_loss(drawn, reason, tail, line);
        }

        line.alpha = line.alpha.min(self.drawing.alpha_of(arrow.end));
        // The arrow ends where the message arrives, and a dotted line leads on to its receive.
        if let Some(arrival) = drawn.arrival
            && arrival.record() >= records.start
        {
            let (id, slot) = match arrival {
                EarlyArrival::Buffered(id) => (id, Slot::Lane(receiver)),
                EarlyArrival::BeforePartition(id) => (id, Slot::Early(receiver)),
            };
            let head = self.add_dot((id, slot), receiver);
            let wait = line
                .clone()
                .into_wait(self.drawing.words.label(arrival.label()));
            line.hitbox.end = Some(id);
            line.end = ArrowEnd::Head(DOT_RADIUS + 0.8);
            self.add_link(Link { tail, head, line });
            (tail, line) = (head, wait);
        }
        let head = self.head_of_arrow(arrow.end, receiver);
        let radius = self.graph.nodes[head].half().1.min(MARK_RADIUS);
        line.end = ArrowEnd::Head(radius + 0.8);
        self.add_link(Link { tail, head, line });
    }

    fn add_loss(
        &mut self,
        drawn: &Transmission,
        reason: DropReason,
        tail: usize,
        mut line: ArrowLine,
    ) {
        let loss = drawn.arrow.end;
        let [sender, receiver] = drawn.lanes;
        let mut key = (loss, Slot::Loss);
        let mut lanes = 0..0;
        let mut x = self.short_of(sender, receiver);
        match reason {
            DropReason::Crashed => (x, lanes) = (self.columns.xs[receiver], receiver..receiver + 1),
            DropReason::Partition
                if let Some(side) = self.drawing.side_that_stops(loss, drawn.lanes) =>
            {
                let starts_inside = side.lanes.contains(&sender);
                x = self.columns.edges_of(&side)[usize::from(starts_inside == (sender < receiver))];
                // It ends just beside its sender, so any later it would run along the lane. That is
                // still better than a cross far from the sentence that tells the loss.
                let is_told_later =
                    self.drawing.is_cited(loss) && self.row_of(loss) > self.graph.nodes[tail].row;
                if starts_inside && side.start < drawn.start && !is_told_later {
                    let send = self.graph.nodes[tail].key.0;
                    key = (send, Slot::Unreceived(drawn.arrow.message));
                }
            }
            _ => {}
        }

        // The copies of a multicast that end at one edge of a partition share a line and a cross.
        let place = (tail, line.label.clone(), x.to_bits());
        let head = match self.crosses.get(&place) {
            Some(&shared) if !self.drawing.is_cited(loss) => {
                line.label.clear();
                shared
            }
            _ => {
                let cross = Some(Footprint::disc((x, 0.0), CROSS_RADIUS));
                self.add_node(key, NodeKind::Cross, x, lanes, cross)
            }
        };
        self.crosses.entry(place).or_insert(head);
        line.end = ArrowEnd::Lost;
        self.add_link(Link { tail, head, line });
    }

    fn add_unreceived_messages(&mut self) {
        for message in self.drawing.unreceived_messages() {
            let tail = self.tail_of_arrow(message.send, message.lanes[0]);
            let hitbox = ArrowHitbox {
                message: message.id,
                copy: 1,
                origin: message.send,
                ..ArrowHitbox::default()
            };
            let mut line = self.drawing.styled_line(hitbox, message.hint);
            line.label = self.drawing.message_label(message.id, 1, message.hint);
            self.add_unreceived(tail, message.lanes, line);
        }
    }

    fn add_unreceived(&mut self, tail: usize, lanes: [usize; 2], mut line: ArrowLine) {
        line.hitbox.in_flight = true;
        line.dash = Some(WAITING_DASH);
        let key = (
            self.graph.nodes[tail].key.0,
            Slot::Unreceived(line.hitbox.message),
        );
        let x = self.short_of(lanes[0], lanes[1]);
        let head = self.add_node(key, NodeKind::Point, x, 0..0, None);
        self.add_link(Link { tail, head, line });
    }

    fn add_link(&mut self, link: Link) {
        // A process's message to itself may end at the mark from which it starts.
        if self.graph.nodes[link.tail].key < self.graph.nodes[link.head].key {
            self.graph.nodes[link.head]
                .incoming
                .push(self.graph.links.len());
            self.graph.nodes[link.tail]
                .outgoing
                .push(self.graph.links.len());
            self.graph.links.push(link);
        }
    }

    fn add_bands(&mut self, lane: usize) {
        let mut changes: Vec<(Option<usize>, State)> = Vec::new();
        for state in self.drawing.states(lane) {
            let node = self.start_of_band(&state, lane);
            // Of the states with which the figure begins, only the last can be seen.
            changes.pop_if(|(previous, _)| *previous == node);
            changes.push((node, state));
        }
        for (position, (from, state)) in changes.iter().enumerate() {
            let to = changes.get(position + 1).and_then(|(node, _)| *node);
            let to = to.map(|node| self.first_chip_up_to(node, *from));
            if let Some(hint) = &state.band {
                self.graph.bands.push(Band {
                    lane,
                    span: [*from, to],
                    hint: Arc::clone(hint),
                    tag: state.word.clone(),
                    is_cone: false,
                });
            }
        }
    }

    /// A state that ends with some deliveries, such as a wait for them, ends at the first of them,
    /// unless it only began `after` that.
    fn first_chip_up_to(&self, node: usize, after: Option<usize>) -> usize {
        // The marks are the first nodes, in their order.
        let marks = &self.drawing.marks;
        let is_earlier_chip = |&earlier: &usize| {
            marks[earlier].chip.is_some()
                && marks[earlier].step == marks[node].step
                && Some(earlier) > after.filter(|&after| after < marks.len())
        };
        match self.graph.nodes[node].kind {
            NodeKind::Mark(_) => (0..node).rev().take_while(is_earlier_chip).last(),
            _ => None,
        }
        .unwrap_or(node)
    }

    fn add_cones(&mut self, lane: usize) {
        for cone in self.drawing.cones(lane) {
            self.graph.bands.push(Band {
                lane,
                span: cone.span.map(|id| Some(self.by_key[&(id?, Slot::Mark)])),
                tag: Wording::Full.of_state(&cone.hint).into(),
                hint: cone.hint,
                is_cone: true,
            });
        }
    }

    /// `None` for the state with which the figure begins.
    fn start_of_band(&mut self, state: &State, lane: usize) -> Option<usize> {
        let drawing = self.drawing;
        let id = state.record;
        if let Some(mark) = state.mark {
            return Some(self.by_key[&(drawing.marks[mark].id, Slot::Mark)]);
        }
        // The strip of a fold.
        if let Some(&strip) = self.by_key.get(&(id, Slot::Network)) {
            return Some(strip);
        }
        if id < drawing.records.start || drawing.is_in_start_up(id) {
            return None;
        }
        Some(self.add_point((id, Slot::Lane(lane)), lane))
    }

    fn add_partitions(&mut self) {
        let drawing = self.drawing;
        for side in drawing.sides() {
            let span = [Some(side.start), side.end].map(|id| {
                let id = id.filter(|id| drawing.records.contains(id))?;
                Some(self.add_node((id, Slot::Network), NodeKind::Boundary, 0.0, 0..0, None))
            });
            self.graph.sides.push((side, span));
        }
    }

    fn add_users_cut(&mut self, cut: &CutLine) {
        let drawing = self.drawing;
        let Some(last) = drawing.records.clone().next_back() else {
            return;
        };
        let mut crossings = Vec::new();
        for (position, lane) in drawing.lanes.all.iter().enumerate() {
            let handle = cut.handles.get(usize::from(lane.node));
            crossings.push(handle.map(|&(_, outside)| {
                let key = if outside > last {
                    (last, Slot::Lane(position))
                } else {
                    (outside.max(drawing.records.start), Slot::Cut(position))
                };
                self.add_point(key, position)
            }));
        }
        self.graph.cuts.push(Cut {
            label: drawing.words.label("Cut"),
            ink: if cut.backwards.is_empty() {
                ColourRole::Accent
            } else {
                ColourRole::Bad
            },
            crossings,
        });
    }

    fn add_hinted_cuts(&mut self) {
        let drawing = self.drawing;
        for cut in drawing.cuts().iter().filter(|cut| cut.error.is_none()) {
            let mut crossings = Vec::new();
            for (position, lane) in drawing.lanes.all.iter().enumerate() {
                let outside = cut.first_outside.get(&lane.node).copied();
                let outside = outside.filter(|id| drawing.records.contains(id));
                crossings.push(outside.map(|id| {
                    let id = drawing.marked_record(id);
                    self.add_point((id, Slot::Cut(position)), position)
                }));
            }
            self.graph.cuts.push(Cut {
                label: drawing.words.label(&cut.label),
                ink: ColourRole::Text,
                crossings,
            });
        }
    }
}

fn mark_radius(mark: &Mark) -> f32 {
    match mark.kind {
        RecordKind::Send | RecordKind::Receive => MARK_RADIUS + 0.3,
        // The corners of a diamond or a cross reach further.
        _ => MARK_RADIUS * 1.55,
    }
}
