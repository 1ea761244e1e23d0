//! Charts of a run's time series, with axes, units and a legend.

use crate::drawing::{Drawing, Font, join_parts, largest};
use lightcone_analysis::time_series::{BUCKETS, Chart, ChartLine, charts};
use lightcone_base::format::{capitalised, format_amount, format_ms, with_thousands};
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, Shape};
use lightcone_engine::Run;
use lightcone_spec::Aggregation;
use lightcone_trace::hints::Hue;

/// The colour and dash pattern of each line in a chart. Dashes tell the lines apart without colour.
const LINE_STYLES: [(Hue, Option<(f32, f32)>); 8] = [
    (Hue::Blue, None),
    (Hue::Amber, Some((7.0, 4.0))),
    (Hue::Green, Some((2.0, 3.0))),
    (Hue::Magenta, Some((14.0, 4.0))),
    (Hue::Teal, Some((4.0, 8.0))),
    (Hue::Purple, Some((1.5, 7.0))),
    (Hue::Grey, Some((11.0, 10.0))),
    (Hue::Blue, Some((24.0, 4.0))),
];
/// The least size of a chart among several, and the gap between two.
const CELL_SIZE: Point = (290.0, 210.0);
const CELL_GAP: f32 = 22.0;
/// Room for the numbers and the title of the horizontal axis.
const AXIS_PX: f32 = 36.0;
const BAR_ROW_PX: f32 = 20.0;
/// The room that one interval needs on the horizontal and on the vertical axis.
const INTERVAL_WIDTH_PX: f32 = 48.0;
const INTERVAL_HEIGHT_PX: f32 = 26.0;

/// Labels for charts, lines and metrics whose names cannot be reworded, because they are CSV
/// headers or JSON keys.
const LABELS: &[(&str, &str)] = &[
    ("From sending to delivery", "Time from send to delivery"),
    ("Held back", "Time held back"),
    ("Waiting at one process", "Hold-back queue length"),
    ("Without a leader until elected", "Time without a leader"),
    ("From append to commit", "Time from append to commit"),
    (
        "From asking for a lock to the grant",
        "Time to acquire a lock",
    ),
    (
        "Requests of the leader for each command so far",
        "Leader requests per command so far",
    ),
    (
        "Followed by a majority",
        "Time with a majority following the leader",
    ),
    ("Waiting for a lock", "Lock wait time"),
    ("Holding a lock", "Lock hold time"),
    ("From making way to the next grant", "Lock handover time"),
    (
        "From a message's birth to its delivery",
        "Time from production to delivery",
    ),
    (
        "Depth: ready messages when one was delivered",
        "Depth: ready messages at each delivery",
    ),
    (
        "Lag: messages not acknowledged when one was delivered",
        "Lag: ready and in-flight messages at each delivery",
    ),
    ("Once more", "Duplicates"),
    (
        "Balance of the ring: largest share of the mean share",
        "Ring balance: largest share relative to the mean",
    ),
    ("Misses so far by their cause", "Misses so far, by cause"),
    (
        "Given up or written back so far",
        "Lines given up or written back so far",
    ),
    ("Changes of state so far", "State transitions so far"),
    (
        "Changes of O, F and V so far",
        "Transitions involving O, F and V so far",
    ),
    ("95 %", "95th percentile"),
    ("answered", "confirmed"),
    ("each", "count"),
    ("in all", "total"),
    ("most", "maximum"),
    ("of reads", "reads"),
    ("of writes", "writes"),
    ("write-backs", "WriteBacks and flushes"),
];

fn display_label(name: &str) -> &str {
    LABELS
        .iter()
        .find(|(legend_entry, _)| *legend_entry == name)
        .map_or(name, |(_, label)| label)
}

fn value_axis_title(run: &Run, chart: &Chart, end_us: u64) -> String {
    let spec = run.scenario().lab.spec();
    let series = spec
        .series
        .iter()
        .find(|series| series.title == chart.title);
    let is_per_bucket =
        series.is_some_and(|series| matches!(series.fold, Aggregation::Sum | Aggregation::Once));
    match chart.unit {
        "µs" => "Duration (ms)".into(),
        "/s" => "Per second".into(),
        "%" => "Per cent".into(),
        "" if is_per_bucket => format!("Count per {}", format_ms(end_us / BUCKETS as u64)),
        "" => "Count".into(),
        unit => capitalised(unit),
    }
}

/// Charts over the same time.
#[derive(Clone, Debug, PartialEq)]
pub struct Charts {
    /// Each chart with the title of its value axis.
    charts: Vec<(Chart, String)>,
    end_us: u64,
}

impl Charts {
    /// The charts up to the cursor, on an axis that ends at `end_us`.
    pub fn of(run: &Run, end_us: u64) -> Charts {
        let with_axis_title = |chart: Chart| {
            let title = value_axis_title(run, &chart, end_us);
            (chart, title)
        };
        Charts {
            charts: charts(run, end_us)
                .into_iter()
                .map(with_axis_title)
                .collect(),
            end_us,
        }
    }

    pub(crate) fn titles(&self) -> impl Iterator<Item = &'static str> {
        self.charts
            .iter()
            .map(|(chart, _)| display_label(chart.title))
    }

    pub(crate) fn only(mut self, title: &str) -> Charts {
        self.charts
            .retain(|(chart, _)| display_label(chart.title) == title);
        self
    }

    /// Draws the charts. A single one fills the room; several form a grid as tall as they need.
    pub fn draw(&self, (width, height): Point) -> Drawing {
        let columns = (((width + CELL_GAP) / (CELL_SIZE.0 + CELL_GAP)) as usize)
            .min(self.charts.len())
            .max(1);
        let pitch = ((width + CELL_GAP) / columns as f32).floor();
        let chart_width = pitch - CELL_GAP;
        let chart_height = if self.charts.len() == 1 {
            height.min((width * 0.5).clamp(CELL_SIZE.1, 340.0))
        } else {
            CELL_SIZE.1
        };

        let mut grid = Drawing::default();
        let mut top = 0.0;
        for row in self.charts.chunks(columns) {
            for (column, (chart, unit)) in row.iter().enumerate() {
                let mut drawing = Drawing::new(chart_width, 0.0);
                drawing.append_paragraph(display_label(chart.title), Font::NAME);
                if chart.bars {
                    draw_bars(&mut drawing, chart, unit)
                } else {
                    self.draw_lines(&mut drawing, chart, unit, chart_height)
                }
                drawing.alternative.push(describe(chart));
                grid.place(drawing, (column as f32 * pitch, top));
            }
            top = grid.height + CELL_GAP / 2.0;
        }
        grid
    }

    fn draw_lines(&self, drawing: &mut Drawing, chart: &Chart, unit: &str, height: f32) {
        let entry = |(index, line): (usize, &ChartLine)| {
            let mut symbol = Drawing::new(26.0, 0.0);
            draw_line(&mut symbol, vec![(0.0, 0.0), (26.0, 0.0)], index);
            (symbol, describe_line(line, chart.unit))
        };
        let entries = chart.lines.iter().enumerate().map(entry).collect();
        drawing.append(Drawing::legend(entries, drawing.width), 0.0);

        // The vertical axis reaches at least 100 %, 1 ms or 1.
        let y = drawing.height + 10.0;
        let h = (height - drawing.height - 10.0 - AXIS_PX).max(80.0);
        let least_top = match chart.unit {
            "%" => 100,
            "µs" => 1_000,
            _ => 1,
        };
        let (step, top) = value_scale(maximum(chart).max(least_top), h / INTERVAL_HEIGHT_PX);

        // The plot starts to the right of that axis's title and numbers.
        let number_widths =
            ticks(step, top).map(|value| Font::MUTED.width(&format_number(value, chart.unit)));
        let x = 26.0 + largest(number_widths);
        let plot = Rect {
            x,
            y,
            w: drawing.width - x - 20.0,
            h,
        };
        let y_of = |value: u64| y + h - h * value as f32 / top as f32;
        for value in ticks(step, top) {
            let tick_y = y_of(value);
            drawing.line((x, tick_y), (x + plot.w, tick_y), 1.0, ColourRole::Grid);
            let number = format_number(value, chart.unit);
            drawing.text((x - 6.0, tick_y), &number, Font::MUTED.right_aligned());
        }
        let upwards = Some((0.0, -1.0));
        drawing.text_along((8.0, y + h / 2.0), upwards, unit, Font::MUTED.centred());

        let (time_step, _) = value_scale(self.end_us, plot.w / INTERVAL_WIDTH_PX);
        let time_scale = (time_step, self.end_us.max(1));
        draw_axes(drawing, plot, time_scale, "µs", "Simulated time (ms)");

        for (index, line) in chart.lines.iter().enumerate() {
            let mut points = Vec::new();
            for (bucket, value) in line.values.iter().enumerate() {
                if let Some(value) = *value {
                    let bucket_x = x + plot.w * (bucket as f32 + 0.5) / BUCKETS as f32;
                    points.push((bucket_x, y_of(value)));
                }
            }

            // Mark the samples if there are only a few, since the line between them is a guess.
            let has_gaps = points.len() == 1 || line.values[..points.len()].contains(&None);
            if has_gaps && points.len() < BUCKETS / 3 {
                for &at in &points {
                    drawing.add(sample_marker(at, index), line_ink(index));
                }
            }
            draw_line(drawing, points, index);
        }
    }
}

/// A dot for the first line, and a larger ring for the others, through which a dot still shows.
fn sample_marker(at: Point, line_index: usize) -> Shape {
    if line_index == 0 {
        Shape::Disc { at, r: 2.5 }
    } else {
        Shape::Ring {
            at,
            r: 4.0,
            width: 1.2,
            filled: false,
        }
    }
}

pub(crate) fn line_ink(index: usize) -> ColourRole {
    let (hue, _) = LINE_STYLES[index % LINE_STYLES.len()];
    ColourRole::ink(hue)
}

fn maximum(chart: &Chart) -> u64 {
    chart
        .lines
        .iter()
        .flat_map(|line| line.values.iter().flatten().chain(&line.now))
        .copied()
        .max()
        .unwrap_or(0)
}

/// The step and the end of an axis. The step is 1, 2 or 5 times a power of ten, and gives at most
/// `intervals` intervals. The end is the first multiple of the step that is at least `max`.
pub(crate) fn value_scale(max: u64, intervals: f32) -> (u64, u64) {
    let mut steps = (0..19).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u64.pow(power)));
    let step = steps
        .find(|step| max.div_ceil(*step) as f32 <= intervals.clamp(2.0, 8.0))
        .unwrap_or(max);
    (step, max.max(1).next_multiple_of(step))
}

pub(crate) fn ticks(step: u64, end: u64) -> impl Iterator<Item = u64> {
    (0..=end / step).map(move |n| n * step)
}

fn format_number(value: u64, unit: &str) -> String {
    if unit == "µs" {
        format_amount(value, "")
    } else {
        with_thousands(value)
    }
}

/// A value with its unit. Microseconds become milliseconds.
fn format_value(value: u64, unit: &str) -> String {
    let shown_unit = if unit == "µs" { "ms" } else { unit };
    let text = format!("{} {shown_unit}", format_number(value, unit));
    text.trim_end().into()
}

fn describe_line(line: &ChartLine, unit: &str) -> String {
    let name = display_label(line.name);
    line.now.map_or_else(
        || name.into(),
        |now| format!("{name}: {}", format_value(now, unit)),
    )
}

fn describe(chart: &Chart) -> String {
    let lines = Vec::from_iter(
        chart
            .lines
            .iter()
            .map(|line| describe_line(line, chart.unit)),
    );
    let maximum = format_value(maximum(chart), chart.unit);
    let values = format!("maximum {maximum}; {}", lines.join("; "));
    join_parts(&[display_label(chart.title), &values])
}

pub(crate) fn draw_line(drawing: &mut Drawing, points: Vec<Point>, index: usize) {
    if points.len() < 2 {
        return;
    }
    match LINE_STYLES[index % LINE_STYLES.len()] {
        (hue, None) => drawing.path(points, 2.0, ColourRole::ink(hue)),
        (hue, Some(dash)) => drawing.dashed_path(&points, 1.8, dash, ColourRole::ink(hue)),
    }
}

/// Draws both axes, and the numbers and title of the horizontal one. The drawing ends below them.
fn draw_axes(drawing: &mut Drawing, plot: Rect, (step, end): (u64, u64), unit: &str, title: &str) {
    let bottom = plot.y + plot.h;
    drawing.path(
        vec![
            (plot.x, plot.y),
            (plot.x, bottom),
            (plot.x + plot.w, bottom),
        ],
        1.0,
        ColourRole::Lane,
    );

    for value in ticks(step, end) {
        let x = plot.x + plot.w * value as f32 / end as f32;
        drawing.line((x, bottom), (x, bottom + 4.0), 1.0, ColourRole::Lane);
        drawing.text(
            (x, bottom + 12.0),
            &format_number(value, unit),
            Font::MUTED.centred(),
        );
    }

    drawing.text(
        (plot.x + plot.w / 2.0, bottom + 28.0),
        title,
        Font::MUTED.centred(),
    );
    drawing.height = bottom + AXIS_PX;
}

fn draw_bars(drawing: &mut Drawing, chart: &Chart, unit: &str) {
    // The bars lie between the names on the left and room for the largest number on the right.
    let name_widths = chart
        .lines
        .iter()
        .map(|line| Font::PLAIN.width(display_label(line.name)));
    let x = 8.0 + largest(name_widths);
    let right = 10.0 + Font::PLAIN.width(&format_number(maximum(chart), chart.unit));
    let plot = Rect {
        x,
        y: drawing.height + 4.0,
        w: drawing.width - x - right,
        h: chart.lines.len() as f32 * BAR_ROW_PX,
    };
    let (step, end) = value_scale(maximum(chart), plot.w / INTERVAL_WIDTH_PX);

    for (row, line) in chart.lines.iter().enumerate() {
        let value = line.now.unwrap_or(0);
        let y = plot.y + (row as f32 + 0.5) * BAR_ROW_PX;
        let w = plot.w * value as f32 / end as f32;
        let name = display_label(line.name);
        drawing.text((x - 7.0, y), name, Font::PLAIN.right_aligned());
        if value > 0 {
            let bar = Rect {
                x,
                y: y - 6.0,
                w,
                h: 12.0,
            };
            drawing.add(Shape::Fill(bar), ColourRole::ink(Hue::Blue));
        }
        let number = format_number(value, chart.unit);
        drawing.text((x + w + 5.0, y), &number, Font::PLAIN);
    }

    draw_axes(drawing, plot, (step, end), chart.unit, unit);
}
