//! A history as a figure, wrapped onto rows.

use super::draw::Window;
use super::{HistoryGeometry, HistoryViewport, POINT_RADIUS_PX, trim_judgements};
use crate::layout::painter::RIGHT_MARGIN;
use crate::layout::preset::FigurePreset;
use crate::layout::sheet;
use crate::layout::sheet::{ImportedFigure, Sheet};
use crate::scene::Scene;
use lightcone_consistency::{CheckResult, History};

/// The most operations in a figure, and the fewest that it is cut down to if it is too tall.
const OPERATIONS_MAX: usize = 120;
const OPERATIONS_MIN: usize = 8;
/// A row may end this share of its length early, to cut fewer operations.
const SLACK_SHARE: f32 = 0.3;
/// Cutting a label or a number is as bad as cutting this many bars.
const CUT_TEXT_COST: usize = 4;

/// The options of a figure of a history.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct HistoryFigure {
    pub preset: Option<FigurePreset>,
    /// In pixels, if there is no preset.
    pub width: Option<f32>,
    /// The caption, unless it is empty.
    pub title: String,
}

impl HistoryFigure {
    /// Lays out the figure, with its legend and note. A long history is cut down to its start, or
    /// to its violation.
    pub fn lay_out(&self, history: &History, judgements: &[CheckResult]) -> ImportedFigure {
        sheet::fill(self.preset, self.width, &self.title, &mut |sheet| {
            let mut count = OPERATIONS_MAX;
            loop {
                let (shown, omitted) = trim_judgements(history, judgements, count);
                let geometry = HistoryGeometry::new(history, &shown);
                let (natural_width, natural_height) = geometry.extent(sheet.width);
                let width = if natural_width <= sheet.width_max {
                    natural_width.max(sheet.width)
                } else {
                    sheet.width
                };
                let breaks =
                    geometry.row_breaks(width - geometry.names(width).width - RIGHT_MARGIN);

                let rows = breaks.len() - 1;
                let fits = rows == 1 || rows as f32 * natural_height <= sheet.height_max;
                if fits || count <= OPERATIONS_MIN {
                    let mut scene = geometry.draw_rows(Sheet { width, ..sheet }, &breaks);
                    if omitted > 0 {
                        scene
                            .footer
                            .note
                            .remarks
                            .push(format!("Operations not shown: {omitted}."));
                    }
                    return ImportedFigure {
                        scene,
                        omitted,
                        next_step: None,
                    };
                }
                count = count * 4 / 5;
            }
        })
    }
}

impl HistoryGeometry {
    /// How much a row that ends at `x` would cut, in bars.
    fn break_cost(&self, x: f32) -> usize {
        let mut cost = 0;
        for bar in &self.bars {
            if (bar.from - 2.0..bar.to + 2.0).contains(&x) {
                let cuts_label = x < bar.from + bar.label_width();
                cost += if cuts_label { CUT_TEXT_COST } else { 1 };
            }
        }
        for point in self.linearization_points.iter().flatten() {
            if (point.at.0 - x).abs() < POINT_RADIUS_PX {
                cost += CUT_TEXT_COST;
            }
        }
        cost
    }

    /// The positions on the axis at which rows start or end.
    fn row_breaks(&self, length: f32) -> Vec<f32> {
        let mut breaks = vec![0.0];
        let mut start = 0.0;
        let length = length.max(100.0);
        let end = self
            .bars
            .iter()
            .map(|bar| bar.to + POINT_RADIUS_PX)
            .fold(0.0, f32::max);
        while end - start > length {
            let candidates = (0..(length * SLACK_SHARE) as u32)
                .step_by(3)
                .map(|back| start + length - back as f32);
            start = candidates
                .filter(|x| *x < end - 2.0 * POINT_RADIUS_PX)
                .min_by_key(|&x| self.break_cost(x))
                .unwrap_or(start + length);
            breaks.push(start);
        }
        breaks.push(self.width.min(start + length));
        breaks
    }

    fn draw_rows(&self, sheet: Sheet, breaks: &[f32]) -> Scene {
        let count = breaks.len() - 1;
        let height = self.extent(sheet.width).1.max(if sheet.is_slide {
            sheet.height_max / count as f32
        } else {
            0.0
        });
        let viewport = HistoryViewport {
            scroll: (0.0, 0.0),
            size: (sheet.width, height),
            chosen: None,
        };
        sheet::stack(&mut breaks.windows(2).map(|ends| {
            let mut window = Window::new(self, &viewport);
            if count > 1 {
                window.show(
                    ends[0],
                    (window.plot.w / (ends[1] - ends[0])).min(1.0 / (1.0 - SLACK_SHARE)),
                );
            }
            window.draw()
        }))
    }
}
