//! Partitions. A dashed outline encloses each side but the largest, so that the processes of a side
//! look connected.

use super::RowLayout;
use crate::label_placer::Size;
use crate::painter::TextStyle;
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

/// The outline of one side, and what to write at it, longest wording first.
pub(super) struct Enclosure {
    /// The partition, and what ends it.
    records: [Option<RecordId>; 2],
    parts: Vec<Rect>,
    wordings: Vec<String>,
}

impl RowLayout<'_> {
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
            if to <= self.plot.x || from >= self.plot_end() {
                continue;
            }
            // An end beyond the row is clipped, and so stays open.
            let span = from.max(self.plot.x - 20.0)..to.min(self.plot_end() + 20.0);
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
        let landmarks = self.index.landmarks();
        landmarks[landmarks.partition_point(|other| *other <= id)..]
            .iter()
            .copied()
            .find(|&later| match self.trace.record(later).kind {
                RecordKind::Act => self.run.action_of(later) == Some(&Action::Settle),
                kind => matches!(kind, RecordKind::Partition | RecordKind::Heal),
            })
    }

    fn enclose(&mut self, side: &[NodeId], span: &Range<f32>, records: [Option<RecordId>; 2]) {
        let lanes = &self.content.lanes;
        let has_outsider = |lane: usize| {
            let first = lanes.of_node(lanes.all[lane].node);
            (0..self.run.names().len() as NodeId)
                .any(|node| lanes.of_node(node) == first && !side.contains(&node))
        };
        let inside: Vec<usize> = (0..lanes.all.len())
            .filter(|&lane| !has_outsider(lane))
            .collect();
        let padding = (self.painter.lane_spacing * 0.36)
            .min(PADDING_MAX)
            .max(self.painter.band_half() + 2.0);
        let part = |neighbours: &[usize]| {
            let (top, bottom) = (
                self.lane_y(neighbours[0]),
                self.lane_y(neighbours[neighbours.len() - 1]),
            );
            Rect {
                x: span.start,
                y: top,
                w: span.end - span.start,
                h: bottom - top,
            }
            .padded(0.0, padding)
        };
        let parts: Vec<Rect> = inside.chunk_by(|a, b| a + 1 == *b).map(part).collect();
        let spine = (span.start + SPINE_PX).max(self.plot.x).min(span.end);
        let corners = |r: &Rect| {
            [
                (spine, r.y),
                (span.end, r.y),
                (span.end, r.y + r.h),
                (spine, r.y + r.h),
            ]
        };
        let mut outline: Vec<Point> = parts.iter().flat_map(corners).collect();
        if let [first, .., last] = &mut outline[..] {
            (first.0, last.0) = (span.start, span.start);
            self.painter.add(
                Shape::Polygon(outline.clone()),
                ColourRole::tint(Hue::Purple),
                0.45,
            );
        }
        for (&from, &to) in outline.iter().zip(outline.iter().cycle().skip(1)) {
            self.painter
                .line([from, to], 1.2, Some((5.0, 3.5)), ColourRole::Muted, 1.0);
            self.painter.placer.add_line(from, to, 0.3, usize::MAX);
        }
        let names = join_with_and(
            side.iter()
                .map(|&node| &self.run.display_names()[usize::from(node)]),
        );
        let long = if parts.len() > 1 {
            format!("{names}, cut off together")
        } else {
            "Cut off from the others".into()
        };
        self.enclosures.push(Enclosure {
            records,
            parts,
            wordings: vec![long, "Cut off".into()],
        });
    }

    pub(super) fn label_partitions(&mut self) {
        let style = TextStyle::MUTED.with_halo();
        for Enclosure {
            parts, wordings, ..
        } in &self.enclosures
        {
            let _ = wordings
                .iter()
                .flat_map(|text| parts.iter().map(move |rect| (text, rect)))
                .any(|(text, rect)| {
                    let Size { w, h } = self.painter.text_size(text, style);
                    let (centred, reach) = (rect.x + (rect.w - w) / 2.0, (rect.w - w) / 2.0 + 12.0);
                    let shifts = (-10..=10).map(|i| i as f32 / 10.0).filter(|_| reach >= 0.0);
                    let rows = [
                        (rect.y - h - 1.5, 0.0),
                        (rect.y + rect.h + 1.5, 0.1),
                        (rect.y - h / 2.0, 0.2),
                    ];
                    let mut places = shifts.flat_map(|shift| {
                        rows.map(|(y, cost)| {
                            (
                                Rect {
                                    x: centred + shift * reach,
                                    y,
                                    w,
                                    h,
                                },
                                cost + 0.05 * shift.abs(),
                            )
                        })
                    });
                    let place = self.painter.placer.place(&mut places, 1.6);
                    place
                        .inspect(|place| self.painter.write(*place, text.clone(), style))
                        .is_some()
                });
        }
    }
}
