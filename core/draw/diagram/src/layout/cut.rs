//! A cut, drawn as a line across the lanes. Events before the line are inside the cut.

use super::RowLayout;
use crate::label_placer::Size;
use crate::painter::{LABEL_FONT, SMALL_FONT, TextStyle, truncate_to_width};
use crate::scene::{Point, Rect, Shape};
use crate::theme::ColourRole;
use lightcone_trace::hints::CutHint;
use lightcone_trace::{NodeId, RecordId};

const HANDLE_RADIUS: f32 = 6.5;
/// From a lab's cut to the first event outside it.
const CUT_GAP: f32 = 22.0;
/// How far a lab's cut runs straight beyond a band.
const CUT_OVERHANG: f32 = 7.0;
/// Its label may cross a few arrows.
const LABEL_COST_MAX: f32 = 10.0;

impl RowLayout<'_> {
    /// Draws the lab's own cuts, unless the user is drawing one.
    pub(super) fn draw_hinted_cuts(&mut self) {
        let cuts = if self.view.cut.is_none() {
            self.index.hints.cuts()
        } else {
            &[]
        };
        if let Some(error) = cuts.iter().find_map(|cut| cut.error.as_ref()) {
            self.write_cut_error(error);
        }
        cuts.iter()
            .filter(|cut| cut.error.is_none())
            .for_each(|cut| self.draw_hinted_cut(cut));
    }

    fn write_cut_error(&mut self, error: &str) {
        let style = TextStyle::bold(SMALL_FONT, ColourRole::Bad).with_halo();
        let room = if self.painter.is_vertical() {
            self.plot.h
        } else {
            self.plot.w
        };
        let text = truncate_to_width(error, style.size, style.bold, room);
        let Size { w, h } = self.painter.text_size(&text, style);
        let rect = Rect { w, h, ..self.plot };
        self.painter.placer.reserve(rect);
        self.painter.write(rect, text, style);
    }

    /// The line is broken at the lanes that have not reached it.
    fn draw_hinted_cut(&mut self, cut: &CutHint) {
        let reach = self.painter.band_half() + CUT_OVERHANG;
        let crossing = |lane: usize| {
            let id = *cut
                .first_outside
                .get(&self.content.lanes.all[lane].node)
                .filter(|id| **id < self.trace.len())?;
            Some((self.x_before(id, lane), self.lane_y(lane)))
        };
        let crossings = Vec::from_iter((0..self.content.lanes.all.len()).map(crossing));
        let mut lines = Vec::new();
        for part in crossings.split(Option::is_none) {
            let (Some(&Some(first)), Some(&Some(last))) = (part.first(), part.last()) else {
                continue;
            };
            let mut points = vec![(first.0, first.1 - reach)];
            for (&upper, &lower) in part.iter().flatten().zip(part.iter().flatten().skip(1)) {
                // It clears the earlier lane before it turns, or marks piled there would end up on
                // its wrong side.
                let bend = if upper.0 < lower.0 {
                    (upper.0, upper.1 + reach)
                } else {
                    (lower.0, lower.1 - reach)
                };
                points.extend([upper, bend, lower]);
            }
            points.push((last.0, last.1 + reach));
            points.dedup();
            lines.extend(points.windows(2).map(|pair| [pair[0], pair[1]]));
        }
        lines.retain(|[from, to]| {
            from.0.max(to.0) >= self.plot.x && from.0.min(to.0) <= self.plot_end()
        });
        for [from, to] in lines {
            self.painter
                .line([from, to], 2.2, Some((6.0, 4.0)), ColourRole::Text, 0.9);
            self.painter.placer.add_line(from, to, 1.0, usize::MAX);
        }
        let style = TextStyle::bold(LABEL_FONT, ColourRole::Text).with_halo();
        let Size { w, h } = self.painter.text_size(&cut.label, style);
        let in_row = Vec::from_iter(
            crossings
                .into_iter()
                .flatten()
                .filter(|at| self.is_in_row(at.0)),
        );
        let rows = in_row
            .into_iter()
            .rev()
            .flat_map(|(x, y)| [(x, y + reach), (x, y - reach - h)]);
        let mut places = rows.flat_map(|(x, y)| {
            [(x - w - 3.0, 0.0), (x - w / 2.0, 0.1), (x + 3.0, 0.2)]
                .map(|(x, cost)| (Rect { x, y, w, h }, cost))
        });
        if let Some(rect) = self.painter.placer.place(&mut places, LABEL_COST_MAX) {
            self.painter.write(rect, cut.label.clone(), style);
        }
    }

    /// A position between a record and the earlier marks of its lane.
    fn x_before(&self, id: RecordId, lane: usize) -> f32 {
        let x = self
            .point_of(id)
            .map_or_else(|| self.projection.x_of(id), |at| at.0);
        let earlier = self
            .content
            .marks
            .iter()
            .zip(&self.spots)
            .filter(|(mark, _)| mark.lane == lane && mark.id < id);
        let row_start = if self.is_in_row(x) {
            self.plot.x
        } else {
            f32::MIN
        };
        earlier
            .map(|(_, spot)| f32::midpoint(spot.at.0, x))
            .fold((x - CUT_GAP).max(row_start), f32::max)
    }

    pub(super) fn draw_cut(&mut self) {
        let Some(cut) = &self.view.cut else { return };
        let place = |(node, (&(units, bound), &y)): (usize, (&(f64, RecordId), &f32))| {
            (self.cut_x(node as NodeId, units, bound), y)
        };
        let handles: Vec<Point> = cut
            .handles
            .iter()
            .zip(&self.painter.scene.lanes)
            .enumerate()
            .map(place)
            .collect();
        let in_order: Vec<Point> = self
            .content
            .lanes
            .all
            .iter()
            .filter_map(|lane| handles.get(usize::from(lane.node)).copied())
            .collect();
        let ([first, ..], [.., last]) = (&in_order[..], &in_order[..]) else {
            return;
        };
        let consistent = cut.backwards.is_empty();
        let ink = if consistent {
            ColourRole::Accent
        } else {
            ColourRole::Bad
        };
        let mut polyline = vec![(first.0, self.plot.y)];
        polyline.extend(&in_order);
        polyline.push((last.0, self.plot.y + self.plot.h));
        if consistent {
            self.painter.add(
                Shape::Path {
                    points: polyline,
                    width: 2.4,
                },
                ink,
                0.9,
            );
        } else {
            polyline.windows(2).for_each(|pair| {
                self.painter
                    .line([pair[0], pair[1]], 2.4, Some((7.0, 4.0)), ink, 0.9)
            });
        }
        for (node, &at) in handles.iter().enumerate().filter(|(_, at)| at.1 > 0.0) {
            self.painter.add(
                Shape::Ring {
                    at,
                    r: HANDLE_RADIUS,
                    width: 2.4,
                    filled: true,
                },
                ink,
                1.0,
            );
            if cut.chosen == Some(node as NodeId) {
                self.painter.add(
                    Shape::Disc {
                        at,
                        r: HANDLE_RADIUS - 3.0,
                    },
                    ink,
                    1.0,
                );
            }
        }
        self.painter.scene.handles = handles;
    }

    /// Where the cut crosses a lane: the requested position, clamped between the events that it
    /// separates.
    fn cut_x(&self, node: NodeId, units: f64, bound: RecordId) -> f32 {
        let (mut inside, mut outside) = (f32::MIN, f32::MAX);
        for (mark, spot) in self
            .content
            .marks
            .iter()
            .zip(&self.spots)
            .filter(|(mark, _)| self.trace.record(mark.id).node == node)
        {
            if mark.id < bound {
                inside = inside.max(spot.at.0);
            } else {
                outside = outside.min(spot.at.0);
            }
        }
        let r = self
            .painter
            .mark_radius()
            .min((outside - inside) / 2.0)
            .max(0.0);
        self.projection.x(units).max(inside + r).min(outside - r)
    }
}
