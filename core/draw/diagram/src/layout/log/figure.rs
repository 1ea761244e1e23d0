//! A log as a figure. Steps are as far apart as their labels need, and wrap onto further rows.

use super::arrows::PASSING_ARROWS;
use super::labels::LABEL_GAP_PX;
use super::screen::{HostLanes, LogRow};
use super::{LOG_LANE_PX, LOG_STEP_PX, LogGeometry, LogViewport};
use crate::layout::painter::{LANE_SPACING_MAX, RIGHT_MARGIN, RULER_HEIGHT};
use crate::layout::preset::FigurePreset;
use crate::layout::sheet;
use crate::layout::sheet::{ImportedFigure, Sheet};
use lightcone_base::format::with_thousands;
use lightcone_execution::Execution;
use lightcone_spec::ClockLabels;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

/// With more hosts than this, a row has only the lanes that it uses.
const CONSTANT_LANES_MAX: usize = 8;
/// The height that the lanes of a figure with one row share, so that arrows are not flat.
const LANES_HEIGHT_PX: f32 = 230.0;
/// The room for a fold's label.
const FOLD_PX: f32 = 76.0;
/// The distance between the labels of two lanes, and below a row.
const CLEARANCE_PX: f32 = 10.0;

/// The options of a figure of a log.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct LogFigure {
    pub preset: Option<FigurePreset>,
    /// In pixels, if there is no preset.
    pub width: Option<f32>,
    /// See [`LogGeometry::set_labels`].
    pub labels: Option<ClockLabels>,
    /// The first and last step, counted from 1.
    pub range: Option<(u32, u32)>,
    /// The caption, unless it is empty.
    pub title: String,
    /// Fold steps without messages.
    pub folds_gaps: bool,
    /// Allow any height, as only SVG does. A slide keeps its size.
    pub is_unbounded: bool,
    /// See [`LogGeometry::set_files`].
    pub files: Vec<(String, usize)>,
    /// Sentences for the note about what may be misread.
    pub doubts: Vec<String>,
}

/// A step, or the steps of a fold.
struct Column {
    steps: RangeInclusive<u32>,
    /// From the start of its row.
    x: f32,
    /// How far its labels reach to each side, and from their lanes.
    half_width: f32,
    reach: f32,
}

struct Row {
    columns: Vec<Column>,
    steps: RangeInclusive<u32>,
    hosts: Vec<u32>,
    /// The room above the first lane and below the last.
    margin_px: f32,
    lane_px: f32,
}

impl Row {
    fn lane_gaps(&self) -> f32 {
        self.hosts.len().saturating_sub(1) as f32
    }

    fn height(&self) -> f32 {
        RULER_HEIGHT + 2.0 * self.margin_px + self.lane_gaps() * self.lane_px + CLEARANCE_PX
    }

    fn length(&self) -> f32 {
        self.columns
            .iter()
            .map(|column| column.x + column.half_width)
            .fold(0.0, f32::max)
    }

    /// The factor that makes it fill a length.
    fn stretch(&self, length: f32) -> f32 {
        let first_x = self.columns.first().map_or(0.0, |column| column.x);
        let limit = |column: &Column| {
            ((length - column.half_width) / column.x).min(length / (column.x + first_x))
        };
        self.columns
            .iter()
            .map(limit)
            .fold(f32::MAX, f32::min)
            .max(1.0)
    }
}

impl LogFigure {
    /// Lays out the figure, with its legend and note.
    pub fn lay_out(&self, execution: &Execution) -> ImportedFigure {
        let mut geometry = LogGeometry::new(execution);
        geometry.set_labels(execution, self.labels);
        geometry.set_files(&self.files);
        geometry.set_compression(self.folds_gaps.then_some(&[]));
        let (first, last) = self.range.unwrap_or((1, u32::MAX));
        let first = first.clamp(1, geometry.steps() + 1);
        let last = last.min(geometry.steps());
        let mut planner = Planner {
            in_transit: geometry.arrows_in_transit(),
            geometry,
            execution,
            first,
            last,
        };
        sheet::fill(self.preset, self.width, &self.title, &mut |sheet| {
            let height_max = if self.is_unbounded && !sheet.is_slide {
                f32::MAX
            } else {
                sheet.height_max
            };
            let mut figure = planner.draw(Sheet {
                height_max,
                ..sheet
            });
            figure
                .scene
                .footer
                .note
                .remarks
                .extend_from_slice(&self.doubts);
            figure
        })
    }
}

struct Planner<'a> {
    geometry: LogGeometry,
    execution: &'a Execution,
    /// The number of arrows that a break after each step would cut.
    in_transit: Vec<i32>,
    first: u32,
    last: u32,
}

impl Planner<'_> {
    /// As many columns from step `first` on as fit into a length, and at least one.
    fn columns(&self, first: u32, length: f32) -> Vec<Column> {
        let geometry = &self.geometry;
        let mut columns = Vec::<Column>::new();
        let mut step = first;
        // The middle and half the width of the last label on each side of each lane.
        let mut latest: BTreeMap<(u32, bool), (f32, f32)> = BTreeMap::new();
        let mut edge = 0.0;
        while step <= self.last {
            let fold = geometry.axis.collapsed_gap_at(step);
            let own_half = if fold.is_some() { FOLD_PX } else { LOG_STEP_PX } / 2.0;
            let steps = step..=fold.map_or(step, |fold| fold.to.min(self.last));
            let mut column = Column {
                steps,
                x: edge + own_half,
                half_width: own_half,
                reach: 0.0,
            };
            let mut halves = Vec::new();
            if fold.is_none() {
                for &n in geometry.events_in(&(step..=step)).iter() {
                    let label = geometry.label(self.execution, n, length - LABEL_GAP_PX, f32::MAX);
                    let side = (
                        self.execution.events[n as usize].host,
                        geometry.slots[n as usize].is_below,
                    );
                    let half = f32::midpoint(label.width(), LABEL_GAP_PX);
                    let [same, opposite] = [side, (side.0, !side.1)]
                        .map(|side| latest.get(&side).copied().unwrap_or_default());
                    // A label must not reach over the next mark, or it could be read as that one's.
                    column.x = column
                        .x
                        .max(same.0 + same.1 + half)
                        .max(opposite.0 + opposite.1.max(half));
                    column.half_width = column.half_width.max(half);
                    column.reach = column.reach.max(label.reach());
                    halves.push((side, half));
                }
            }
            if column.x + column.half_width > length && !columns.is_empty() {
                // Give up as much as a fifth of the row to cut fewer arrows.
                let counts = ((4 * columns.len()).div_ceil(5)..=columns.len()).rev();
                let best = counts.min_by_key(|count| {
                    self.in_transit[*columns[count - 1].steps.end() as usize].min(3)
                });
                columns.truncate(best.unwrap_or(1));
                break;
            }
            latest.extend(
                halves
                    .into_iter()
                    .map(|(side, half)| (side, (column.x, half))),
            );
            edge = column.x + own_half;
            step = column.steps.end() + 1;
            columns.push(column);
        }
        columns
    }

    fn row(&self, first: u32, length: f32) -> Row {
        let geometry = &self.geometry;
        let columns = self.columns(first, length);
        let steps = first
            ..=columns
                .last()
                .map_or(self.last, |column| *column.steps.end());
        let mut hosts = BTreeSet::new();
        if self.execution.hosts.len() <= CONSTANT_LANES_MAX || steps == (1..=geometry.steps()) {
            hosts.extend(0..self.execution.hosts.len() as u32);
        } else {
            hosts.extend(
                geometry
                    .events_in(&steps)
                    .iter()
                    .map(|n| self.execution.events[*n as usize].host),
            );
            hosts.extend(
                geometry
                    .arrows_ending_in(&steps)
                    .into_iter()
                    .flat_map(|n| geometry.drawn_arrows[n as usize].hosts),
            );
        }
        let margin_px = columns
            .iter()
            .map(|column| column.reach)
            .fold(2.0 * CLEARANCE_PX, f32::max);
        let lane_px = (2.0 * margin_px + CLEARANCE_PX).max(LOG_LANE_PX);
        Row {
            columns,
            steps,
            hosts: hosts.into_iter().collect(),
            margin_px,
            lane_px,
        }
    }

    /// The rows that have room, and their length. `frame_px` is the width that the axis cannot use.
    fn rows(&self, sheet: Sheet, frame_px: f32) -> (Vec<Row>, f32) {
        let length = sheet.width - frame_px;
        let mut only = self.row(self.first, sheet.width_max - frame_px);
        if *only.steps.end() >= self.last {
            if !sheet.is_slide {
                let lanes_px = LANES_HEIGHT_PX.min(sheet.width / 4.0);
                only.lane_px = only.lane_px.max(lanes_px / only.lane_gaps().max(2.0));
            }
            let length = length.max(only.length());
            return (vec![only], length);
        }
        let mut rows = Vec::new();
        let mut next = self.first;
        let mut height = 0.0;
        while next <= self.last {
            let row = self.row(next, length);
            next = row.steps.end() + 1;
            height += row.height();
            if height > sheet.height_max && !rows.is_empty() {
                break;
            }
            rows.push(row);
        }
        (rows, length)
    }

    /// Moves the steps to their columns, on an axis that runs through all rows.
    fn set_axis(&mut self, rows: &[Row], length: f32) {
        let place = |px: f32| px / LOG_STEP_PX + 0.5;
        let mut positions = vec![place(-FOLD_PX); self.first as usize];
        let mut stretch = f32::MAX;
        for (n, row) in rows.iter().enumerate() {
            // Like the last line of a paragraph, the last row need not be full.
            stretch = row.stretch(length).min(if n + 1 == rows.len() {
                1.5 * stretch
            } else {
                f32::MAX
            });
            for column in &row.columns {
                positions.resize(
                    *column.steps.end() as usize + 1,
                    place(n as f32 * length + column.x * stretch),
                );
            }
        }
        let total = rows.len() as f32 * length;
        positions.resize(self.geometry.steps() as usize + 1, place(total + FOLD_PX));
        self.geometry.axis.positions = positions;
        self.geometry.axis.length = total / LOG_STEP_PX;
    }

    fn draw(&mut self, sheet: Sheet) -> ImportedFigure {
        let lanes = HostLanes::new(self.execution, sheet.width);
        let frame_px = lanes.names.width + RIGHT_MARGIN;
        let (rows, length) = self.rows(sheet, frame_px);
        self.set_axis(&rows, length);
        let geometry = &self.geometry;
        let execution = self.execution;

        // On a slide, the rows share the height that is left, and spread their lanes to use it.
        let total_spare_px = if sheet.is_slide {
            sheet.height_max - rows.iter().map(Row::height).sum::<f32>()
        } else {
            0.0
        };
        let spare_px = total_spare_px.max(0.0) / rows.len() as f32;
        let mut scene = sheet::stack(&mut rows.iter().enumerate().map(|(n, row)| {
            let lane_px = (row.lane_px + spare_px / row.lane_gaps().max(1.0))
                .min(LANE_SPACING_MAX[0])
                .max(row.lane_px);
            let viewport = LogViewport {
                scroll: (n as f32 * length, 0.0),
                ..LogViewport::plain(
                    LOG_STEP_PX,
                    lane_px,
                    (frame_px + length, row.height() + spare_px),
                )
            };
            let screen = LogRow::of_row(
                geometry,
                &lanes,
                &viewport,
                row.hosts.clone(),
                row.margin_px,
            );
            screen.draw(&row.steps)
        }));

        // The note says what the figure leaves out.
        let end = rows.last().map_or(self.last, |row| *row.steps.end());
        geometry.describe(execution, &mut scene);
        let remarks = &mut scene.footer.note.remarks;
        remarks.extend(
            geometry.explain_wrong_clocks(execution, geometry.events_in(&(self.first..=end))),
        );
        if self.first > 1 || end < geometry.steps() {
            let [first, end, all] =
                [self.first, end, geometry.steps()].map(|step| with_thousands(step.into()));
            remarks.push(format!("Steps {first} to {end} of {all}."));
        }
        let omits_lanes = rows
            .iter()
            .any(|row| row.hosts.len() < execution.hosts.len());
        if omits_lanes {
            scene
                .footer
                .note
                .hidden
                .push("lanes that a row does not use".into());
        }
        let row_of =
            |event: u32| rows.partition_point(|row| *row.steps.end() < geometry.step(event));
        let mut arrows = geometry.arrows.iter();
        let skips_a_row = arrows.any(|&(from, to, _)| row_of(to) > row_of(from) + 1);
        if skips_a_row {
            scene.footer.note.hidden.push(PASSING_ARROWS.into());
        }

        let omitted = geometry.events_in(&(end + 1..=self.last)).len();
        ImportedFigure {
            scene,
            omitted,
            next_step: (omitted > 0).then_some(end + 1),
        }
    }
}
