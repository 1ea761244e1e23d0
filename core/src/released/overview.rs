//! The overview strip: event density, faults and the visible range of a whole run.

mod histogram;

use histogram::Histogram;
use lightcone_diagram::marks::cross;
use lightcone_diagram::scene::{Rect, Scene, SceneItem, Shape};
use lightcone_diagram::search::Search;
use lightcone_diagram::theme::ColourRole;
use lightcone_diagram::{Axis, DiagramIndex, LOGICAL_STEP, has_mark};
use lightcone_engine::Run;
use lightcone_trace::{RecordId, RecordKind};

/// Width of a column, in pixels.
const COLUMN_PX: f32 = 3.0;
/// Room at both ends, in pixels.
const MARGIN: f32 = 10.0;
/// Room above the columns for marks, in pixels.
const MARKS_HEIGHT: f32 = 8.0;
/// Width of the handles at the ends of the visible range, in pixels.
const HANDLE_WIDTH: f32 = 5.0;

/// What the strip shows, and at which size in pixels.
#[derive(Clone, Copy, Debug)]
pub struct Overview<'a> {
    pub width: f32,
    pub height: f32,
    pub axis: Axis,
    /// End of the run, in units of the axis; it begins at 0.
    pub end: f64,
    /// The visible range, in units of the axis.
    pub window: (f64, f64),
    /// The cursor, in units of the axis.
    pub now: f64,
    /// A search whose hits are marked.
    pub search: Option<&'a Search>,
}

impl Overview<'_> {
    /// Converts axis units to pixels.
    pub fn x(&self, units: f64) -> f32 {
        MARGIN + (units / self.end.max(1e-9)) as f32 * self.plot_width()
    }

    /// Converts pixels to axis units.
    pub fn units(&self, x: f32) -> f64 {
        f64::from((x - MARGIN) / self.plot_width()) * self.end
    }

    fn plot_width(&self) -> f32 {
        (self.width - 2.0 * MARGIN).max(1.0)
    }

    /// The frame around the visible range.
    pub fn frame(&self) -> Rect {
        let from = self
            .x(self.window.0)
            .max(1.0)
            .min(self.width - 2.0 * HANDLE_WIDTH);
        let to = self
            .x(self.window.1)
            .min(self.width - 1.0)
            .max(from + 2.0 * HANDLE_WIDTH);
        Rect {
            x: from,
            y: 1.0,
            w: to - from,
            h: self.height - 2.0,
        }
    }
}

/// Lays out the overview strip, in time linear in the length of the run.
pub fn lay_out_overview(run: &Run, index: &DiagramIndex, view: &Overview<'_>) -> Scene {
    let mut strip = OverviewLayout {
        run,
        index,
        view,
        items: Vec::new(),
    };
    strip.draw_columns();
    strip.draw_faults();
    strip.draw_marks();
    strip.draw_hits();
    strip.draw_window();
    Scene {
        width: view.width,
        height: view.height,
        items: strip.items,
        ..Scene::default()
    }
}

struct OverviewLayout<'a> {
    run: &'a Run,
    index: &'a DiagramIndex,
    view: &'a Overview<'a>,
    items: Vec<SceneItem>,
}

impl OverviewLayout<'_> {
    fn add_shape(&mut self, shape: Shape, ink: ColourRole, alpha: f32) {
        self.items.push(SceneItem {
            shape,
            ink,
            alpha,
            clipped: false,
            part: None,
        });
    }

    fn fill(&mut self, x: f32, y: f32, w: f32, h: f32, ink: ColourRole, alpha: f32) {
        self.add_shape(Shape::Fill(Rect { x, y, w, h }), ink, alpha);
    }

    fn x_of(&self, id: RecordId) -> f32 {
        self.view
            .x(self.index.units(self.view.axis, self.run.trace(), id))
    }

    /// End of the axis in the units of the buckets.
    fn histogram_end(&self) -> f64 {
        if self.view.axis == Axis::Logical {
            self.view.end / LOGICAL_STEP
        } else {
            self.view.end
        }
    }

    fn column_count(&self) -> usize {
        (self.view.plot_width() / COLUMN_PX).ceil() as usize
    }

    /// The run may have lost records at either end since the index and the search last saw it.
    fn is_in_trace(&self, id: RecordId) -> bool {
        let trace = self.run.trace();
        (trace.first()..trace.len()).contains(&id)
    }

    fn count_per_column(&self, records: impl Iterator<Item = RecordId>) -> Vec<f32> {
        let mut histogram = Histogram::default();
        for id in records {
            histogram.add(match self.view.axis {
                Axis::Time => self.run.trace().record(id).at_us,
                Axis::Logical => u64::from(self.index.step(id)),
                Axis::Story => self.index.units(Axis::Story, self.run.trace(), id) as u64,
            });
        }
        histogram.resample(self.column_count(), self.histogram_end())
    }

    /// Draws the density histogram as one shape, however long the run is.
    fn draw_columns(&mut self) {
        let trace = self.run.trace();
        let (_, indexed_records) = self.index.progress();
        let is_marked = |&id: &RecordId| {
            let record = trace.record(id);
            record.node_id().is_some() && has_mark(record.kind)
        };
        let columns = self.count_per_column(
            (0..indexed_records)
                .filter(|&id| self.is_in_trace(id))
                .filter(is_marked),
        );
        let max_count = columns.iter().copied().fold(1.0, f32::max);
        let floor = self.view.height - 2.0;
        let available_px = self.view.height - MARKS_HEIGHT - 4.0;
        let mut points = vec![(MARGIN, floor)];
        for (i, count) in columns.into_iter().enumerate() {
            let x = MARGIN + i as f32 * COLUMN_PX;
            let y = if count > 0.0 {
                floor - available_px * (0.12 + 0.88 * (count / max_count).sqrt())
            } else {
                floor
            };
            points.extend([(x, y), (x + COLUMN_PX, y)]);
        }
        points.push((points[points.len() - 1].0, floor));
        self.add_shape(Shape::Polygon(points), ColourRole::Lane, 0.62);
        self.fill(
            MARGIN,
            floor,
            self.view.plot_width(),
            1.0,
            ColourRole::Lane,
            0.8,
        );
    }

    /// Hatches partitions and underlines downtime.
    fn draw_faults(&mut self) {
        let index = self.index;
        let trace = self.run.trace();
        let end = self.view.x(self.view.end);
        let mut since: Option<f32> = None;
        let mut down = vec![None; trace.width()];
        for &id in index.changes() {
            let x = self.x_of(id);
            let record = trace.record(id);
            match record.kind {
                RecordKind::Partition => since = since.or(Some(x)),
                RecordKind::Heal => self.draw_partition(since.take(), x),
                RecordKind::Crash => down[usize::from(record.node)] = Some(x),
                RecordKind::Restart => self.draw_downtime(down[usize::from(record.node)].take(), x),
                _ => {}
            }
        }
        self.draw_partition(since, end);
        for from in down {
            self.draw_downtime(from, end);
        }
    }

    fn draw_partition(&mut self, from: Option<f32>, to: f32) {
        let Some(from) = from else { return };
        let rect = Rect {
            x: from,
            y: MARKS_HEIGHT,
            w: (to - from).max(1.0),
            h: self.view.height - MARKS_HEIGHT - 2.0,
        };
        self.add_shape(Shape::Hatched(rect), ColourRole::Hatch, 0.8);
    }

    fn draw_downtime(&mut self, from: Option<f32>, to: f32) {
        let Some(from) = from else { return };
        self.fill(
            from,
            self.view.height - 4.0,
            (to - from).max(1.0),
            3.0,
            ColourRole::Bad,
            0.7,
        );
    }

    /// Draws a cross for each crash (at most one per column) and a wedge for each violation.
    fn draw_marks(&mut self) {
        let crashes = self
            .index
            .changes()
            .iter()
            .filter(|&&id| self.run.trace().record(id).kind == RecordKind::Crash);
        let mut last = f32::MIN;
        for x in crashes.map(|&id| self.x_of(id)).collect::<Vec<_>>() {
            if x - last < COLUMN_PX {
                continue;
            }
            last = x;
            for stroke in cross((x, 5.0), 3.0, 1.8) {
                self.add_shape(stroke, ColourRole::Bad, 1.0);
            }
        }
        for &id in self.index.violations() {
            let x = self.x_of(id);
            self.fill(
                x - 1.0,
                1.0,
                2.0,
                self.view.height - 2.0,
                ColourRole::Bad,
                1.0,
            );
            self.add_shape(
                Shape::Polygon(vec![(x - 6.0, 1.0), (x + 6.0, 1.0), (x, 10.0)]),
                ColourRole::Bad,
                1.0,
            );
        }
    }

    fn draw_hits(&mut self) {
        let Some(search) = self.view.search else {
            return;
        };
        let hits = search
            .hits()
            .iter()
            .copied()
            .filter(|&id| self.is_in_trace(id));
        let columns = self.count_per_column(hits);
        for (i, _) in columns
            .iter()
            .enumerate()
            .filter(|(_, count)| **count > 0.0)
        {
            let x = MARGIN + i as f32 * COLUMN_PX;
            self.fill(
                x,
                1.0,
                COLUMN_PX - 1.0,
                self.view.height - 3.0,
                ColourRole::Future,
                0.85,
            );
        }
    }

    fn draw_window(&mut self) {
        let view = self.view;
        let frame = self.view.frame();
        let now = view.x(view.now);
        self.fill(now - 0.75, 0.0, 1.5, view.height, ColourRole::Accent, 0.9);
        self.fill(0.0, 0.0, frame.x, view.height, ColourRole::Paper, 0.55);
        self.fill(
            frame.x + frame.w,
            0.0,
            view.width - frame.x - frame.w,
            view.height,
            ColourRole::Paper,
            0.55,
        );
        let Rect { x, y, w, h } = frame;
        let corners = vec![(x, y), (x + w, y), (x + w, y + h), (x, y + h), (x, y)];
        self.add_shape(
            Shape::Path {
                points: corners,
                width: 1.5,
            },
            ColourRole::Accent,
            1.0,
        );
        for x in [x, x + w - HANDLE_WIDTH] {
            self.fill(
                x,
                y + h * 0.22,
                HANDLE_WIDTH,
                h * 0.56,
                ColourRole::Accent,
                1.0,
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lightcone_diagram::search::Query;
    use lightcone_engine::run;

    #[test]
    fn pixels_and_units_round_trip_and_the_frame_stays_inside() {
        let mut view = Overview {
            width: 800.0,
            height: 30.0,
            axis: Axis::Time,
            end: 250_000.0,
            window: (50_000.0, 100_000.0),
            now: 0.0,
            search: None,
        };
        for units in [0.0, 1_234.0, 250_000.0] {
            assert!((view.units(view.x(units)) - units).abs() < 5.0);
        }
        assert!((view.units(view.frame().x) - 50_000.0).abs() < 500.0);
        for window in [(-1e9, 1e9), (-10.0, -5.0), (1e9, 2e9), (100.0, 100.1)] {
            view.window = window;
            let frame = view.frame();
            assert!(
                frame.x >= 0.0 && frame.x + frame.w <= 800.0 && frame.w >= 2.0 * HANDLE_WIDTH,
                "{window:?}: {frame:?}"
            );
        }
    }

    #[test]
    fn a_long_run_takes_no_more_shapes_than_a_short_one() {
        let shapes = |count: u32| {
            let text = format!(
                r#"{{"format":"lightcone/1","lab":"vector-clocks","network":{{"delay_ms":3}},"until_ms":{count},
                "acts":[{{"at_ms":0,"act":{{"workload":{{"op":"send","nodes":["P1","P2"],"count":{count},"every_ms":1}}}}}}]}}"#
            );
            let run = run(lightcone_labs::parse(&text).expect("a scenario"));
            let index = DiagramIndex::of(&run);
            let end = f64::from(count) * 1000.0;
            let view = Overview {
                width: 900.0,
                height: 30.0,
                axis: Axis::Time,
                end,
                window: (0.0, end),
                now: 0.0,
                search: None,
            };
            lay_out_overview(&run, &index, &view).items.len()
        };
        assert_eq!(shapes(100), shapes(3_000));
    }

    const THREE_BURSTS: &str = r#"{"format":"lightcone/1","lab":"vector-clocks","network":{"delay_ms":10},"until_ms":1000,"acts":[
        {"at_ms":10,"act":{"workload":{"op":"send","nodes":["P1"],"count":12,"every_ms":9}}},
        {"at_ms":400,"act":{"workload":{"op":"send","nodes":["P2"],"count":3,"every_ms":40}}},
        {"at_ms":800,"act":{"crash":{"node":"P3"}}},
        {"at_ms":850,"act":{"workload":{"op":"send","nodes":["P1"],"count":6,"every_ms":2}}}]}"#;

    /// The height of each of ten columns in pixels, and the columns in which P1 sends.
    fn heights_and_hits(run: &Run, index: &DiagramIndex, axis: Axis) -> (Vec<u32>, Vec<u32>) {
        let mut search =
            Search::new(Query::parse("kind:send node:P1", run, index).expect("a query"));
        while !search.advance(run, index, 7) {}
        let end = index.end(axis, 1_000_000.0);
        let view = Overview {
            width: 50.0,
            height: 1000.0,
            axis,
            end,
            window: (0.0, end),
            now: 0.0,
            search: Some(&search),
        };
        let mut heights = Vec::new();
        let mut hits = Vec::new();
        for item in lay_out_overview(run, index, &view).items {
            match (item.shape, item.ink) {
                (Shape::Polygon(points), ColourRole::Lane) => {
                    let floor = points[0].1;
                    heights.extend(
                        points[1..]
                            .chunks_exact(2)
                            .map(|top| (floor - top[0].1).round() as u32),
                    );
                }
                (Shape::Fill(rect), ColourRole::Future) => {
                    hits.push(((rect.x - MARGIN) / COLUMN_PX) as u32)
                }
                _ => {}
            }
        }
        (heights, hits)
    }

    #[test]
    fn columns_and_hits_are_as_released_on_every_axis() {
        let run = run(lightcone_labs::parse(THREE_BURSTS).expect("a scenario"));
        let index = DiagramIndex::of(&run);
        let mut expanded = index.clone();
        expanded.toggle_gap(&run, index.folds(0.0, f64::MAX)[0].from_us);
        assert_eq!(
            heights_and_hits(&run, &index, Axis::Time),
            (
                vec![988, 595, 0, 0, 507, 394, 0, 231, 763, 0],
                vec![0, 1, 8]
            )
        );
        assert_eq!(
            heights_and_hits(&run, &index, Axis::Logical),
            (
                vec![988, 810, 891, 810, 891, 780, 865, 916, 838, 464],
                vec![0, 1, 2, 3, 4, 5, 7, 8]
            )
        );
        assert_eq!(
            heights_and_hits(&run, &index, Axis::Story),
            (
                vec![828, 928, 896, 568, 436, 568, 507, 343, 988, 343],
                vec![0, 1, 2, 3, 8]
            )
        );
        assert_eq!(
            heights_and_hits(&run, &expanded, Axis::Story),
            (
                vec![901, 988, 308, 0, 0, 0, 387, 583, 543, 803],
                vec![0, 1, 8, 9]
            )
        );
    }
}
