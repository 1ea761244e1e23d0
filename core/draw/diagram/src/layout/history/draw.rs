//! Draws the part of a history that is in a viewport, or in one row of a figure.

use super::{
    BAR_PX, BAR_TOP_PX, FAULT_ROW_PX, HistoryGeometry, HistoryViewport, KEY_ROW_PX, Label,
    LinearizationPoint, OperationBar, POINT_RADIUS_PX, ROW_PX, VIOLATION_ROW_PX, ViolationRole,
};
use crate::layout::legend::LegendSymbol;
use crate::layout::painter::{
    FORBIDDEN, Font, LabelPlacer, NameColumn, Painter, RIGHT_MARGIN, RULER_HEIGHT, Size, TICK_GAP,
};
use crate::scene::geometry::centre;
use crate::scene::marks::cross;
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Rect, Scene, Shape, ShapeOwner};
use lightcone_trace::hints::{BandKey, Hue};

/// How much a small history is stretched along and across the axis to fill its room.
const STRETCH_MAX: Point = (6.0, 2.0);
/// Opacity of operations that the search did not reach.
const UNREACHED_ALPHA: f32 = 0.4;
/// The room between two labels.
const LABEL_GAP_PX: f32 = 5.0;
const CORNER_RADIUS: f32 = 4.0;
/// The letter, the meaning and the colour of each kind of bar.
const BAR_KEYS: [(&str, &str, Hue); 4] = [
    ("", "Update", Hue::Blue),
    ("", "Read", Hue::Grey),
    ("×", "Fails the check", Hue::Red),
    ("", "Conflicts with it (bold)", Hue::Amber),
];

impl OperationBar {
    fn hue(&self) -> Hue {
        match self.role {
            ViolationRole::Unplaceable => Hue::Red,
            ViolationRole::Conflicting => Hue::Amber,
            ViolationRole::Uninvolved if self.is_update => Hue::Blue,
            ViolationRole::Uninvolved => Hue::Grey,
        }
    }
}

/// Maps a history's geometry to a picture.
pub(super) struct Window<'a> {
    geometry: &'a HistoryGeometry,
    viewport: &'a HistoryViewport,
    names: NameColumn,
    pub(super) plot: Rect,
    origin: Point,
    stretch: Point,
}

impl<'a> Window<'a> {
    pub(super) fn new(geometry: &'a HistoryGeometry, viewport: &'a HistoryViewport) -> Window<'a> {
        let (width, height) = viewport.size;
        let top = geometry.header_height();
        let names = geometry.names(width);
        let plot = Rect {
            x: names.width,
            y: top,
            w: (width - names.width - RIGHT_MARGIN).max(0.0),
            h: (height - top).max(0.0),
        };
        let stretch = (
            (plot.w / geometry.width.max(1.0)).clamp(1.0, STRETCH_MAX.0),
            (plot.h / geometry.height.max(1.0)).clamp(1.0, STRETCH_MAX.1),
        );
        let above = ((plot.h - geometry.height * stretch.1) / 2.0).clamp(0.0, 2.0 * ROW_PX);
        let origin = (plot.x - viewport.scroll.0, top + above - viewport.scroll.1);
        Window {
            geometry,
            viewport,
            names,
            plot,
            origin,
            stretch,
        }
    }

    /// Starts the window at a position of the axis.
    pub(super) fn show(&mut self, from: f32, stretch: f32) {
        self.origin.0 = self.plot.x - from * stretch;
        self.stretch.0 = stretch;
    }

    fn x(&self, x: f32) -> f32 {
        self.origin.0 + x * self.stretch.0
    }

    fn y(&self, y: f32) -> f32 {
        self.origin.1 + y * self.stretch.1
    }

    fn lane_y(&self, row_top: f32) -> f32 {
        self.y(row_top + BAR_TOP_PX + BAR_PX / 2.0)
    }

    fn bar_rect(&self, bar: &OperationBar) -> Rect {
        Rect {
            x: self.x(bar.from),
            y: self.lane_y(bar.y) - BAR_PX / 2.0,
            w: (bar.to - bar.from) * self.stretch.0,
            h: BAR_PX,
        }
    }

    /// An operation's bar and label.
    pub(super) fn area(&self, bar: &OperationBar) -> Rect {
        let rect = self.bar_rect(bar);
        Rect {
            y: rect.y - BAR_TOP_PX,
            h: BAR_TOP_PX + BAR_PX,
            ..rect
        }
    }

    pub(super) fn draw(&self) -> Scene {
        let lanes = self.geometry.lanes.iter();
        let lane_ys = lanes.map(|lane| self.lane_y(lane.at)).collect();
        let bounds = self.plot.padded(2.0, 0.0);
        let mut painter = Painter::new(self.viewport.size, self.plot, bounds, lane_ys, ROW_PX);
        // The faults stand between the ruler and the lanes.
        painter.ruler_y = RULER_HEIGHT;
        self.draw_header(&mut painter);
        self.draw_lanes(&mut painter);

        let is_visible = |bar: &&OperationBar| {
            let area = self.area(bar);
            Rect {
                w: self.x(bar.tail.unwrap_or(bar.to)) - area.x,
                ..area
            }
            .overlaps(&self.plot)
        };
        let bars: Vec<&OperationBar> = self.geometry.bars.iter().filter(is_visible).collect();
        for bar in &bars {
            self.draw_bar(&mut painter, bar);
        }
        let mut placer = LabelPlacer::new(bounds);
        self.draw_orders(&mut painter, &mut placer);
        self.draw_violation(&mut painter);

        // The label of a bar that an edge cuts takes what room the others leave.
        let is_cut = |bar: &OperationBar| {
            self.x(bar.from) < self.plot.x || self.x(bar.to) > self.plot.right()
        };
        for cut in [false, true] {
            for bar in bars.iter().filter(|bar| is_cut(bar) == cut) {
                self.label_bar(&mut painter, &mut placer, bar);
            }
        }

        self.describe(&mut painter.scene);
        painter.finish()
    }

    /// Draws the times and the faults.
    fn draw_header(&self, painter: &mut Painter) {
        for time in &self.geometry.time_labels {
            if painter.is_in_row(self.x(time.at)) {
                painter.draw_tick(self.x(time.at), time.text.clone(), TICK_GAP);
            }
        }

        for fault in &self.geometry.faults {
            let x = self.x(fault.from).max(self.plot.x);
            let y = RULER_HEIGHT + fault.line as f32 * FAULT_ROW_PX;
            let w = self.x(fault.to).min(self.plot.right()) - x;
            if w < 2.0 {
                continue;
            }

            // A pale column runs through all rows, and a darker strip holds the label.
            for (h, alpha) in [
                ((self.viewport.size.1 - y - 8.0).max(0.0), 0.08),
                (FAULT_ROW_PX - 2.0, 0.2),
            ] {
                painter.add_unclipped(Shape::Fill(Rect { x, y, w, h }), ColourRole::Hatch, alpha);
            }
            let label = Font::SMALL.truncate(&fault.label, w - 8.0);
            if label.chars().count() > 2 {
                painter
                    .scene
                    .items
                    .push(Font::SMALL.item((x + 4.0, y + 13.0), label));
            }
        }
    }

    fn draw_lanes(&self, painter: &mut Painter) {
        let is_visible = |y: f32| self.plot.contains((self.plot.x, y));
        for (n, lane) in self.geometry.lanes.iter().enumerate() {
            let y = self.lane_y(lane.at);
            if is_visible(y) {
                painter.draw_named_lane(&self.names, n, y, self.plot.right());
            }
        }
        painter.finish_background();
        // A long heading reaches into the plot, and must lie above the grid.
        for heading in &self.geometry.headings {
            let y = self.y(heading.at + KEY_ROW_PX / 2.0);
            if is_visible(y) {
                let text = Font::PLAIN
                    .bold()
                    .truncate(&heading.text, self.plot.right());
                painter.write_name(y, 0.0, text, Font::PLAIN.bold().in_ink(ColourRole::Muted));
            }
        }
    }

    fn draw_bar(&self, painter: &mut Painter, bar: &OperationBar) {
        let rect = self.bar_rect(bar);
        let id = bar.operation as u32;
        let ink = ColourRole::ink(bar.hue());
        let alpha = if bar.reached { 1.0 } else { UNREACHED_ALPHA };

        painter.owner = Some(ShapeOwner::Event(id));
        // Cover the lane, which would show through a pale bar.
        painter.add(
            Shape::Fill(rect.padded(0.0, -CORNER_RADIUS)),
            ColourRole::Paper,
            1.0,
        );
        painter.draw_box(rect, CORNER_RADIUS, bar.hue(), alpha);
        if let Some(tail) = bar.tail {
            for y in [rect.y, rect.bottom()] {
                painter.line(
                    [(rect.right(), y), (self.x(tail), y)],
                    1.1,
                    Some((4.0, 3.0)),
                    ink,
                    alpha,
                );
            }
        }
        if bar.role == ViolationRole::Unplaceable {
            for stroke in cross(centre(rect), 5.0, 2.4) {
                painter.add(stroke, ink, 1.0);
            }
        }
        painter.owner = None;

        if self.viewport.chosen == Some(bar.operation) {
            painter.draw_outline(rect.padded(3.0, 3.0), ColourRole::Accent);
        }
        painter.add_hitbox(id, (rect.x, rect.y), false);
        painter.scene.ballots.push((self.area(bar), id));
    }

    fn label_bar(&self, painter: &mut Painter, placer: &mut LabelPlacer, bar: &OperationBar) {
        let style = match bar.role {
            ViolationRole::Uninvolved if bar.reached => Font::SMALL,
            ViolationRole::Uninvolved => Font::MUTED,
            _ => Font::SMALL.bold().in_hue(bar.hue()),
        };
        let text = style.truncate(&bar.label, self.plot.w);
        let rect = self.bar_rect(bar);
        let Size { w, h } = painter.text_size(&text, style);

        // The label goes above either end of its bar, and below it only as a last resort.
        let [left, right] = [rect.x + 1.0, rect.right() - w - 3.0]
            .map(|x| x.min(self.plot.right() - w).max(self.plot.x));
        let above = rect.y - h - 3.0;
        let below = rect.bottom() + 1.0;
        let places = [(left, above, 0.0), (right, above, 0.1), (left, below, 9.0)];
        let places = places.map(|(x, y, cost)| (Rect { x, y, w, h }, cost));
        if rect.overlaps(&self.plot)
            && let Some((place, _)) = placer.cheapest(&mut places.into_iter(), FORBIDDEN)
        {
            placer.reserve(place.padded(LABEL_GAP_PX, 0.0));
            painter.write(place, text, style.with_halo());
        }
    }

    /// Numbers the linearization points, and joins them in order.
    fn draw_orders(&self, painter: &mut Painter, placer: &mut LabelPlacer) {
        let place = |(x, y): Point| (self.x(x), self.y(y));
        for order in &self.geometry.linearization_points {
            for [from, to] in order
                .windows(2)
                .map(|pair| [place(pair[0].at), place(pair[1].at)])
            {
                if from.0.max(to.0) > self.plot.x && from.0.min(to.0) < self.plot.right() {
                    painter.line([from, to], 1.3, None, ColourRole::Text, 0.55);
                    placer.add_line(from, to);
                }
            }
            for &LinearizationPoint { at, number } in order {
                if self.plot.contains(place(at)) {
                    painter.draw_number(place(at), POINT_RADIUS_PX, number, ColourRole::Text);
                }
            }
        }
    }

    fn draw_violation(&self, painter: &mut Painter) {
        let Some(Label { at, text: label }) = &self.geometry.violation else {
            return;
        };
        let x = self.x(*at);
        let style = Font::ERROR.with_halo();
        if x <= self.plot.x || x > self.plot.right() {
            return;
        }
        let from = (x, self.plot.y - VIOLATION_ROW_PX);
        let to = (x, self.viewport.size.1 - 8.0);
        painter.add_unclipped(
            Shape::Line {
                from,
                to,
                width: 1.6,
                dash: Some((5.0, 4.0)),
            },
            style.ink,
            1.0,
        );
        let fits_before = x > style.width(label) + 6.0;
        let (x, style) = if fits_before {
            (x - 6.0, style.right_aligned())
        } else {
            (x + 6.0, style)
        };
        painter
            .scene
            .items
            .push(style.item((x, self.plot.y - 6.0), label.clone()));
    }

    fn describe(&self, scene: &mut Scene) {
        let HistoryGeometry {
            bars,
            linearization_points,
            ..
        } = self.geometry;
        let used = BAR_KEYS
            .into_iter()
            .map(|(letter, meaning, hue)| BandKey {
                letter,
                meaning,
                hue,
            })
            .filter(|key| bars.iter().any(|bar| bar.hue() == key.hue));
        scene.footer.legend = used
            .map(|key| (LegendSymbol::Band(key), key.meaning))
            .collect();
        let remarks = [
            (true, "Not to scale."),
            (
                linearization_points.iter().any(|order| !order.is_empty()),
                "Numbers: a valid order.",
            ),
            (
                bars.iter().any(|bar| bar.tail.is_some()),
                "Dashed: no reply.",
            ),
            (bars.iter().any(|bar| !bar.reached), "Pale: not placed."),
        ];
        scene.footer.note.remarks = remarks
            .into_iter()
            .filter(|(applies, _)| *applies)
            .map(|(_, text)| text.into())
            .collect();
    }
}
