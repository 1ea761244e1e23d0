//! Partitions. A dashed outline encloses each side but the largest, so that the processes of a side
//! look connected.

use super::RunRow;
use crate::layout::{Font, Painter, Size};
use crate::scene::{Point, Rect, Shape};
use crate::theme::ColourRole;
use lightcone_protocol::episodes::{FaultState, join_with_and};
use lightcone_trace::hints::Hue;
use lightcone_trace::{Action, NodeId, RecordId, RecordKind};
use std::ops::Range;

/// The width of the strip that joins the parts of a side whose lanes are not neighbours.
const SPINE_PX: f32 = 7.0;
/// The largest distance between an outline and the lanes in it.
const PADDING_MAX: f32 = 24.0;

/// The outline of one side, and what to write at it.
pub(super) struct Enclosure {
    /// The partition, and what ends it.
    records: [Option<RecordId>; 2],
    parts: Vec<Rect>,
    label: String,
}

impl RunRow<'_> {
    /// The side of a partition that a lane is on, if `id` is a partition.
    pub(super) fn side_of(&self, id: RecordId, lane: usize) -> Option<usize> {
        let Some(Action::Partition(groups)) = self.run.action_of(id) else {
            return None;
        };
        groups
            .iter()
            .position(|group| group.contains(&self.content.lanes.all[lane].node))
    }

    pub(super) fn draw_partitions(&mut self) {
        for &id in self.index.changes() {
            let Some(Action::Partition(groups)) = self.run.action_of(id) else {
                continue;
            };
            let from = self.projection.x_of(id);
            let end = self.end_of_partition(id);
            let to = end.map_or(f32::MAX, |end| self.projection.x_of(end));
            if to <= self.plot.x || from >= self.plot.right() {
                continue;
            }
            // An end beyond the row is clipped, and so stays open.
            let span = from.max(self.plot.x - 20.0)..to.min(self.plot.right() + 20.0);
            let sides = FaultState::sides_of(groups, self.run.names().len());
            for side in &sides[..sides.len() - 1] {
                self.enclose(side, &span, [Some(id), end]);
            }
        }
    }

    /// The top of the edge at which an outline begins or ends with a record.
    pub(super) fn enclosure_corner(&self, id: RecordId) -> Option<Point> {
        let enclosure = self
            .enclosures
            .iter()
            .rfind(|enclosure| enclosure.records.contains(&Some(id)))?;
        Some((
            self.projection.x_of(id),
            enclosure.parts.first()?.y + self.painter.band_half(),
        ))
    }

    fn end_of_partition(&self, id: RecordId) -> Option<RecordId> {
        let ends_partition = |&later: &RecordId| match self.trace.record(later).kind {
            RecordKind::Act => self.run.action_of(later) == Some(&Action::Settle),
            kind => matches!(kind, RecordKind::Partition | RecordKind::Heal),
        };
        let landmarks = self.index.landmarks();
        let next = landmarks.partition_point(|other| *other <= id);
        landmarks[next..].iter().copied().find(ends_partition)
    }

    fn enclose(&mut self, side: &[NodeId], span: &Range<f32>, records: [Option<RecordId>; 2]) {
        let lanes = self.lanes_within(side);
        let neighbours = lanes.chunk_by(|a, b| a + 1 == *b);
        let parts: Vec<Rect> = neighbours.map(|lanes| self.area_of(lanes, span)).collect();
        self.draw_enclosure(&parts, span);
        let label = if parts.len() > 1 {
            let name = |&node: &NodeId| &self.run.display_names()[usize::from(node)];
            format!("{}, cut off together", join_with_and(side.iter().map(name)))
        } else {
            "Cut off from the others".into()
        };
        self.enclosures.push(Enclosure {
            records,
            parts,
            label,
        });
    }

    /// A group's lane counts only if all its members are on the side.
    fn lanes_within(&self, side: &[NodeId]) -> Vec<usize> {
        let lanes = &self.content.lanes;
        let is_within = |&lane: &usize| {
            let first_track = lanes.of_node(lanes.all[lane].node);
            let nodes = 0..self.run.names().len() as NodeId;
            let mut members = nodes.filter(|&node| lanes.of_node(node) == first_track);
            members.all(|node| side.contains(&node))
        };
        (0..lanes.all.len()).filter(is_within).collect()
    }

    fn area_of(&self, lanes: &[usize], span: &Range<f32>) -> Rect {
        let padding = (self.painter.lane_spacing * 0.36)
            .min(PADDING_MAX)
            .max(self.painter.band_half() + 2.0);
        let top = self.lane_y(lanes[0]);
        let bottom = self.lane_y(lanes[lanes.len() - 1]);
        let area = Rect {
            x: span.start,
            y: top,
            w: span.end - span.start,
            h: bottom - top,
        };
        area.padded(0.0, padding)
    }

    /// The outline is a comb: a spine at the left, with a tooth for each part.
    fn draw_enclosure(&mut self, parts: &[Rect], span: &Range<f32>) {
        let spine = (span.start + SPINE_PX).max(self.plot.x).min(span.end);
        let mut outline = Vec::new();
        for &Rect { y, h, .. } in parts {
            outline.extend([(spine, y), (span.end, y), (span.end, y + h), (spine, y + h)]);
        }
        let [first, .., last] = &mut outline[..] else {
            return;
        };
        (first.0, last.0) = (span.start, span.start);
        let area = Shape::Polygon(outline.clone());
        self.painter.add(area, ColourRole::tint(Hue::Purple), 0.45);
        outline.push(outline[0]);
        for &[from, to] in outline.array_windows() {
            self.painter
                .line([from, to], 1.2, Some((5.0, 3.5)), ColourRole::Muted, 1.0);
            self.painter.placer.add_line(from, to, 0.3, usize::MAX);
        }
    }

    pub(super) fn label_partitions(&mut self) {
        for enclosure in &self.enclosures {
            enclosure.write_label(&mut self.painter);
        }
    }
}

impl Enclosure {
    /// Writes the longest wording that has room at one of the parts.
    fn write_label(&self, painter: &mut Painter) {
        let style = Font::MUTED.with_halo();
        for text in [&self.label, "Cut off"] {
            for &part in &self.parts {
                let places = places_along(part, painter.text_size(text, style));
                if painter.write_cheapest(places, 1.6, text, style) {
                    return;
                }
            }
        }
    }
}

/// Places for a label at the upper and lower edge of a part. They cost least in the middle.
fn places_along(part: Rect, Size { w, h }: Size) -> Vec<(Rect, f32)> {
    let slack = (part.w - w) / 2.0;
    let reach = slack + 12.0;
    let rows = [
        (part.y - h - 1.5, 0.0),
        (part.bottom() + 1.5, 0.1),
        (part.y - h / 2.0, 0.2),
    ];
    let mut places = Vec::new();
    if reach >= 0.0 {
        for shift in (-10..=10).map(|tenths| tenths as f32 / 10.0) {
            let x = part.x + slack + shift * reach;
            places.extend(rows.map(|(y, cost)| (Rect { x, y, w, h }, cost + 0.05 * shift.abs())));
        }
    }
    places
}
