//! The chart of an experiment: medians against the varied value, or each group's distribution.

use crate::chart::{draw_line, line_ink, ticks, value_scale};
use crate::drawing::{Drawing, Font, Hotspot, HotspotAction, largest};
use crate::figure::{MARGIN, TITLE_FONT, WIDTH_DEFAULT, frame};
use lightcone_base::format::{format_amount, shorten};
use lightcone_diagram::FigurePreset;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, Scene, Shape};
use lightcone_protocol::episodes::join_with_and;
use lightcone_script::experiment::{ChartKind, Distribution, Factor, Results};
use std::collections::BTreeSet;

/// Room for the numbers and the title of the horizontal axis.
const AXIS_PX: f32 = 44.0;
/// Runs that are closer than this share a hotspot.
const HOTSPOT_PX: f32 = 10.0;
/// The height of a further row of labels on the horizontal axis.
const LABEL_ROW_PX: f32 = 16.0;
/// More footnotes would leave too little room for the chart.
const FOOTNOTES_MAX: usize = 8;
const FOOTNOTE_CHARS_MAX: usize = 80;
/// The width of the words at a point.
const SHORTFALL_WIDTH: f32 = 76.0;
const LABEL_CHARS_MAX: usize = 24;
/// 100 %, in thousandths.
const ALL_RUNS: u64 = 100_000;
/// A point cannot be compared with the others if it has less than this share of its runs, or of the requests that
/// the best one counts.
const COMPARABLE_PERCENT_MIN: u64 = 90;
const SPREAD_PERCENTILES: [usize; 2] = [5, 95];

/// A title, and labels at fractions of the axis's length.
struct Axis {
    title: String,
    ticks: Vec<(f32, String)>,
    /// A reader can infer a missing number, but not a missing name.
    needs_all_labels: bool,
}

/// Places a measured value on its axis.
#[derive(Clone, Copy)]
enum Scale {
    Linear {
        end: f32,
    },
    /// Between two powers of ten.
    Logarithmic {
        first: u32,
        last: u32,
    },
}

impl Scale {
    fn fraction(self, value: u64) -> f32 {
        match self {
            Scale::Linear { end } => value as f32 / end,
            Scale::Logarithmic { first, last } => {
                ((value as f32).log10() - first as f32) / (last - first) as f32
            }
        }
    }
}

impl Axis {
    /// From zero to at least `max`.
    fn linear(title: String, max: u64, intervals: f32) -> (Axis, Scale) {
        let (step, end) = value_scale(if max == 0 { 1_000 } else { max }, intervals);
        let tick = |value| (value as f32 / end as f32, format_amount(value, ""));
        (
            Axis {
                title,
                ticks: ticks(step, end).map(tick).collect(),
                needs_all_labels: false,
            },
            Scale::Linear { end: end as f32 },
        )
    }

    /// `min` is above zero.
    fn logarithmic(title: String, min: u64, max: u64) -> (Axis, Scale) {
        let first = min.ilog10();
        let last = (max - 1).max(min).ilog10() + 1;
        let scale = Scale::Logarithmic { first, last };
        let powers = (first..=last).map(|power| 10_u64.saturating_pow(power));
        let ticks = powers.map(|value| (scale.fraction(value), format_amount(value, "")));
        let axis = Axis {
            title: title + ", logarithmic scale",
            ticks: ticks.collect(),
            needs_all_labels: false,
        };
        (axis, scale)
    }

    /// With a tick for each level. Numbers that keep doubling get a logarithmic scale.
    fn of_factor(factor: &Factor, is_logarithmic: bool) -> Axis {
        let mut title = factor.quantity.axis_title();
        let count = factor.levels.len();
        let amounts: Option<Vec<f32>> = factor
            .levels
            .iter()
            .map(|level| Some(level.amount? as f32))
            .collect();
        let needs_all_labels = amounts.is_none();

        // Named levels are spaced evenly, and numbers according to their values.
        let mut places = Vec::from_iter((0..count).map(|i| (i as f32 + 0.5) / count as f32));
        if let Some(mut amounts) = amounts
            && count > 1
        {
            let keeps_doubling = amounts
                .windows(2)
                .all(|pair| pair[0] > 0.0 && pair[1] >= 2.0 * pair[0]);
            let is_wide = count > 2 && amounts[count - 1] >= 16.0 * amounts[0];
            if is_logarithmic || (keeps_doubling && is_wide) {
                amounts = amounts.into_iter().map(f32::ln).collect();
                title += ", logarithmic scale";
            }

            // Leave 3 % of the axis free at each end.
            let min = amounts.iter().copied().fold(f32::MAX, f32::min);
            let span = (largest(amounts.iter().copied()) - min).max(f32::EPSILON);
            places = amounts
                .iter()
                .map(|amount| 0.03 + 0.94 * (amount - min) / span)
                .collect();
        }

        let labels = factor
            .levels
            .iter()
            .map(|level| shorten(&level.label, LABEL_CHARS_MAX));
        Axis {
            title,
            ticks: places.into_iter().zip(labels).collect(),
            needs_all_labels,
        }
    }
}

struct Plot<'a> {
    results: &'a Results,
    measure: usize,
    drawing: Drawing,
    area: Rect,
    /// The squares of [`HOTSPOT_PX`] that already have a hotspot.
    occupied_cells: BTreeSet<(i32, i32)>,
}

impl Plot<'_> {
    /// Converts fractions of the axes to a point in the drawing.
    fn point(&self, x: f32, y: f32) -> Point {
        (
            self.area.x + x * self.area.w,
            self.area.y + (1.0 - y) * self.area.h,
        )
    }

    /// Draws the axes and the legend, and leaves the rest of `height` to the curves.
    fn draw_frame(&mut self, [x, y]: [&Axis; 2], mut legend: Drawing, height: f32) {
        let footnote = self.footnote();
        if footnote.height > 0.0 {
            legend.append(footnote, 2.0);
        }

        self.drawing.append_paragraph(&y.title, Font::PLAIN);
        let left = 10.0 + largest(y.ticks.iter().map(|(_, label)| Font::MUTED.width(label)));
        let top = self.drawing.height + 12.0;
        self.area = Rect {
            x: left,
            y: top,
            w: self.drawing.width - left - 22.0,
            h: (height - top - AXIS_PX - legend.height).max(110.0),
        };

        for (place, label) in &y.ticks {
            let from = self.point(0.0, *place);
            let to = self.point(1.0, *place);
            let is_axis = *place == 0.0;
            let ink = if is_axis {
                ColourRole::Muted
            } else {
                ColourRole::Grid
            };
            self.drawing.line(from, to, 1.0, ink);
            self.drawing
                .text((left - 8.0, from.1), label, Font::MUTED.right_aligned());
        }

        let rows = self.draw_ticks(x);
        let (centre, bottom) = self.point(0.5, 0.0);
        let bottom = bottom + rows.saturating_sub(1) as f32 * LABEL_ROW_PX;
        self.drawing
            .text((centre, bottom + 33.0), &x.title, Font::PLAIN.centred());
        self.drawing.place(legend, (0.0, bottom + AXIS_PX));
    }

    /// Draws the ticks of the horizontal axis, and returns how many rows their labels take.
    fn draw_ticks(&mut self, axis: &Axis) -> usize {
        // The centre and half the width of each label.
        let mut rows: Vec<Vec<(f32, f32)>> = vec![Vec::new()];
        for (place, label) in &axis.ticks {
            let (x, y) = self.point(*place, 0.0);
            self.drawing
                .line((x, y), (x, y + 4.0), 1.0, ColourRole::Muted);

            // A label goes in the first row with room. If there is none, a name starts a new row,
            // while a number is left out.
            let half = Font::MUTED.width(label) / 2.0 + 3.0;
            let has_room = |row: &Vec<(f32, f32)>| {
                row.iter()
                    .all(|(centre, other)| (centre - x).abs() > half + other)
            };
            if axis.needs_all_labels && !rows.iter().any(has_room) {
                rows.push(Vec::new());
            }
            if let Some(row) = rows.iter().position(has_room) {
                rows[row].push((x, half));
                self.drawing.text(
                    (x, y + 14.0 + row as f32 * LABEL_ROW_PX),
                    label,
                    Font::MUTED.centred(),
                );
            }
        }
        rows.len()
    }

    /// Lists the groups that lack runs or requests, or have bounds, whose points have an asterisk.
    fn footnote(&self) -> Drawing {
        let results = self.results;
        let mut kinds: Vec<(String, Vec<String>)> = Vec::new();
        for group in 0..results.group_count() {
            let Some(caveat) = caveat(&results.distribution(self.measure, group)) else {
                continue;
            };
            let label = results.labels(group).join(" with ");
            match kinds.iter_mut().find(|(known, _)| *known == caveat) {
                Some((_, labels)) => labels.push(label),
                None => kinds.push((caveat, vec![label])),
            }
        }
        let note = |(caveat, labels): (String, Vec<String>)| match results.factors.first() {
            Some(factor) if labels.len() < results.group_count() => {
                let labels = shorten(&join_with_and(labels), FOOTNOTE_CHARS_MAX);
                format!("{} {labels}: {caveat}.", factor.quantity.name)
            }
            _ => format!("Each point: {caveat}."),
        };
        let mut notes = Vec::from_iter(kinds.into_iter().map(note));
        if notes.len() > FOOTNOTES_MAX {
            let rest = notes.split_off(FOOTNOTES_MAX).len();
            notes.push(format!("The table has {rest} more."));
        }
        let mut drawing = Drawing::new(self.drawing.width, 0.0);
        if !notes.is_empty() {
            drawing.append_paragraph(&format!("* {}", notes.join(" ")), Font::PLAIN);
        }
        drawing
    }

    /// Names the curves, which stand for the factors from `first_factor` on.
    fn legend(&self, first_factor: usize, curve_count: usize) -> Drawing {
        let names = Vec::from_iter(
            self.results
                .factors
                .iter()
                .skip(first_factor)
                .map(|factor| factor.quantity.name.as_str()),
        );
        if names.is_empty() {
            return Drawing::default();
        }
        let mut entries = vec![(Drawing::default(), names.join(", ") + ":")];
        for curve in 0..curve_count {
            let mut symbol = Drawing::new(38.0, 0.0);
            draw_line(&mut symbol, vec![(0.0, 0.0), (38.0, 0.0)], curve);
            if first_factor > 0 {
                symbol.add(marker((19.0, 0.0), curve), line_ink(curve));
            }
            let label = self.results.labels(curve)[first_factor..].join(", ");
            entries.push((symbol, shorten(&label, 2 * LABEL_CHARS_MAX)));
        }
        Drawing::legend(entries, self.drawing.width)
    }

    /// Lets the user open a run from its point, unless a nearby point already has a hotspot.
    fn add_hotspot(&mut self, (x, y): Point, (value, run): (u64, usize)) {
        let cell = ((x / HOTSPOT_PX) as i32, (y / HOTSPOT_PX) as i32);
        let was_free = self.occupied_cells.insert(cell);
        if !was_free {
            return;
        }

        let amount = format_amount(value, &self.results.measures[self.measure].unit);
        let label = format!("{}: {amount}", self.results.labels(run).join(", "));
        let side = 1.4 * HOTSPOT_PX;
        self.drawing.hotspots.push(Hotspot {
            rect: Rect {
                x: x - side / 2.0,
                y: y - side / 2.0,
                w: side,
                h: side,
            },
            label: label.trim_start_matches(": ").into(),
            action: Some(HotspotAction::OpenRun(run)),
        });
    }

    /// The axis of the measure, for each group's values between two percentiles.
    fn value_axis(
        &self,
        percents: [usize; 2],
        intervals: f32,
        is_logarithmic: bool,
    ) -> (Axis, Scale) {
        let mut ends = BTreeSet::new();
        for group in 0..self.results.group_count() {
            let values = self.results.distribution(self.measure, group);
            ends.extend(
                percents
                    .iter()
                    .filter_map(|&percent| Some(values.percentile(percent)?.0)),
            );
        }

        let mut title = self.results.measures[self.measure].axis_title();
        let max = ends.last().copied().unwrap_or(0);
        match ends.first() {
            Some(0) if is_logarithmic => title += ", linear scale because a value is 0",
            Some(&min) if is_logarithmic => return Axis::logarithmic(title, min, max),
            _ => {}
        }
        Axis::linear(title, max, intervals)
    }

    fn draw_distributions(&mut self, height: f32) {
        let (x, scale) =
            self.value_axis([0, 100], self.drawing.width / 60.0, self.results.log_axes.x);
        let (y, _) = Axis::linear("Runs with at most this value (%)".into(), ALL_RUNS, 5.0);
        self.draw_frame([&x, &y], self.legend(0, self.results.group_count()), height);

        for group in 0..self.results.group_count() {
            let values = self.results.distribution(self.measure, group);
            let mut points = Vec::new();
            // Each run is a step up. Start from the top, so that extreme runs get hotspots first.
            for (rank, &(value, run)) in values.samples.iter().enumerate().rev() {
                let x = scale.fraction(value);
                let top = self.point(x, (rank + 1) as f32 / values.run_count as f32);
                let bottom = self.point(x, rank as f32 / values.run_count as f32);
                points.extend([top, bottom]);
                self.add_hotspot(top, (value, run));
            }
            // Drop points that are less than half a pixel apart.
            points.dedup_by(|a, b| (a.0 - b.0).abs() + (a.1 - b.1).abs() < 0.5);
            draw_line(&mut self.drawing, points, group);
        }
    }

    fn draw_medians(&mut self, height: f32) {
        let results = self.results;
        let factor = self.results.factors.first();
        let x = match factor {
            Some(factor) => Axis::of_factor(factor, results.log_axes.x),
            None => Axis {
                title: String::new(),
                ticks: vec![(0.5, "All runs".into())],
                needs_all_labels: true,
            },
        };
        let (mut y, scale) = self.value_axis(SPREAD_PERCENTILES, height / 50.0, results.log_axes.y);
        if results.run_count > results.group_count() {
            y.title += ": median of the runs, with 5th to 95th percentile";
        }
        let curve_count = results.group_count() / x.ticks.len();
        self.draw_frame([&x, &y], self.legend(1, curve_count), height);

        // Only numeric levels are joined by a line, which suggests values between them. Other
        // levels show their groups side by side.
        let is_numeric =
            factor.is_some_and(|factor| factor.levels.iter().all(|level| level.amount.is_some()));
        let spacing_px = if is_numeric { 0.0 } else { 14.0 };
        let groups =
            (0..results.group_count()).map(|group| results.distribution(self.measure, group));
        let with_values = groups.filter(|values| !values.samples.is_empty());
        let best_percent = with_values
            .map(|values| values.counted_percent())
            .max()
            .unwrap_or(100);
        for curve in 0..curve_count {
            let ink = line_ink(curve);
            let curves_from_middle = curve as f32 - (curve_count - 1) as f32 / 2.0;
            let shift = curves_from_middle * spacing_px / self.area.w;
            // The point of each level, if it is comparable.
            let mut medians = Vec::new();
            for (level, (place, _)) in x.ticks.iter().enumerate() {
                let values = results.distribution(self.measure, level * curve_count + curve);
                let median = self.draw_spread(&values, place + shift, scale, ink);
                let shortfall = shortfall(&values, best_percent);
                if let Some(words) = &shortfall {
                    // Words at the points of several curves would cover each other, so the footnote has them.
                    let words = if curve_count == 1 { words } else { "" };
                    let foot = self.point(place + shift, 0.0);
                    self.draw_shortfall(median, foot, words, ink);
                }
                medians.push((*place, median.filter(|_| shortfall.is_none())));
            }

            medians.sort_by(|a, b| a.0.total_cmp(&b.0));
            for stretch in medians.split(|(_, median)| median.is_none()) {
                let points = Vec::from_iter(stretch.iter().filter_map(|(_, median)| *median));
                if is_numeric && points.len() > 1 {
                    draw_line(&mut self.drawing, points.clone(), curve);
                }
                for at in points {
                    self.drawing.add(marker(at, curve), ink);
                }
            }
        }
    }

    /// Draws a cross at a median that is not comparable, or else at the `foot` of its level.
    fn draw_shortfall(&mut self, median: Option<Point>, foot: Point, words: &str, ink: ColourRole) {
        let (x, y) = median.unwrap_or((foot.0, foot.1 - 8.0));
        for side in [-4.0, 4.0] {
            self.drawing
                .line((x - 4.0, y - side), (x + 4.0, y + side), 1.6, ink);
        }
        if median.is_none() {
            self.drawing.text((x + 5.0, y - 2.0), "*", TITLE_FONT);
        }
        // The words stay inside the chart, and clear of the asterisk.
        let font = Font::SMALL.in_ink(ColourRole::Bad).centred().with_halo();
        let lines = font.wrap(words, SHORTFALL_WIDTH);
        let half = largest(lines.iter().map(|line| font.width(line))) / 2.0;
        let x = x.max(self.area.x + half).min(self.drawing.width - half);
        let above = y - 6.0 - LABEL_ROW_PX * lines.len() as f32;
        let top = if above < self.area.y {
            y + LABEL_ROW_PX
        } else {
            above
        };
        for (row, line) in lines.iter().enumerate() {
            self.drawing
                .text((x, top + LABEL_ROW_PX * row as f32), line, font);
        }
    }

    /// Draws a group's whiskers at the fraction `place` of the horizontal axis. Returns the point
    /// of its median, or `None` if it has no values.
    fn draw_spread(
        &mut self,
        values: &Distribution,
        place: f32,
        scale: Scale,
        ink: ColourRole,
    ) -> Option<Point> {
        let (median, median_run) = values.percentile(50)?;
        let centre = self.point(place, scale.fraction(median));
        self.add_hotspot(centre, (median, median_run));
        if caveat(values).is_some() {
            self.drawing
                .text((centre.0 + 5.0, centre.1 - 6.0), "*", TITLE_FONT);
        }

        for percent in SPREAD_PERCENTILES {
            if let Some((value, run)) = values.percentile(percent)
                && value != median
            {
                let (x, y) = self.point(place, scale.fraction(value));
                self.drawing.line(centre, (x, y), 1.0, ink);
                self.drawing.line((x - 4.0, y), (x + 4.0, y), 1.0, ink);
                self.add_hotspot((x, y), (value, run));
            }
        }
        Some(centre)
    }
}

/// What a group's point lacks, if that is too much to compare it with the others. `best_percent` is the
/// largest share of its requests that any point counts.
fn shortfall(values: &Distribution, best_percent: u64) -> Option<String> {
    if values.samples.is_empty() {
        return (values.run_count > 0).then(|| "no value".into());
    }
    let of_runs = (100 * values.samples.len() / values.run_count) as u64;
    let shares = [
        (of_runs, 100, "runs"),
        (values.counted_percent(), best_percent, "requests"),
    ];
    let mut short = shares
        .into_iter()
        .filter(|(own, best, _)| 100 * own < COMPARABLE_PERCENT_MIN * best);
    short
        .next()
        .map(|(own, _, noun)| format!("only {own} % of the {noun}"))
}

/// A warning if some of a group's runs have no value, only a bound on it, or leave out requests.
fn caveat(values: &Distribution) -> Option<String> {
    let runs = values.run_count;
    let mut parts = Vec::new();
    for (count, problem) in [
        (runs - values.samples.len(), "no value"),
        (values.bound_count, "only a bound"),
    ] {
        match count {
            0 => {}
            _ if count == runs => parts.push(problem.to_string()),
            _ => parts.push(format!("{problem} in {count} of {runs} runs")),
        }
    }
    if let Some((counted, all)) = values
        .counted_requests
        .filter(|_| !values.samples.is_empty())
    {
        parts.push(format!(
            "counts only the {counted} of {all} requests that succeed"
        ));
    }
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// A disc, triangle, square or diamond, which is hollow from the fifth curve on.
fn marker((x, y): Point, curve: usize) -> Shape {
    // Each is a regular polygon. `turn` rotates it by that fraction of the angle between corners.
    let (corners, radius, turn) =
        [(16, 3.8, 0.0), (3, 5.5, 0.0), (4, 4.8, 0.5), (4, 5.0, 0.0)][curve % 4];
    let corner = |i: u8| {
        let angle = std::f32::consts::TAU * (f32::from(i) + turn) / f32::from(corners);
        (x + radius * angle.sin(), y - radius * angle.cos())
    };
    let points = (0..=corners).map(corner).collect();
    if curve < 4 {
        Shape::Polygon(points)
    } else {
        Shape::Path { points, width: 1.4 }
    }
}

pub fn draw_chart(results: &Results, measure: usize, (width, height): Point) -> Drawing {
    let mut plot = Plot {
        results,
        measure,
        drawing: Drawing::new(width, 0.0),
        area: Rect::default(),
        occupied_cells: BTreeSet::new(),
    };
    match results.chart {
        ChartKind::Distribution => plot.draw_distributions(height),
        _ => plot.draw_medians(height),
    }
    // Where hotspots overlap, the last one gets the pointer, so put the earliest last.
    plot.drawing.hotspots.reverse();
    plot.drawing
}

/// One chart, without a title or caption.
pub fn chart_scene(results: &Results, measure: usize, width: f32) -> Scene {
    draw_chart(results, measure, (width, 0.45 * width)).into_scene(None)
}

/// The title, a chart for each measure, and the caption.
pub fn lay_out_figure(
    results: &Results,
    preset: Option<FigurePreset>,
    width: Option<f32>,
) -> Scene {
    let width = preset
        .map(FigurePreset::width)
        .or(width)
        .unwrap_or(WIDTH_DEFAULT)
        - 2.0 * MARGIN;
    let mut content = Drawing::new(width, 0.0);
    content.append_paragraph(&results.title, TITLE_FONT);
    for measure in 0..results.measures.len() {
        content.append(
            draw_chart(results, measure, (width, (0.45 * width).max(240.0))),
            14.0,
        );
    }
    content.height += 6.0;
    content.append_paragraph(&results.caption(), Font::MUTED);
    frame(content, preset)
}
