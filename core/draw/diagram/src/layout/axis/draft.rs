//! A row before its axis is spaced. The spacing reads from it what needs room, so it measures the same
//! marks, arrows and labels that are drawn later.

use super::RunRow;
use super::projection::Projection;
use crate::layout::painter::{BandSpan, Sketch};
use crate::layout::scale::AxisScale;
use crate::layout::view::DiagramView;
use crate::select::drawing::{Drawing, Moment};
use crate::select::source::Source;
use std::collections::BTreeSet;

pub(crate) struct Draft<'a> {
    pub(crate) drawing: Drawing<'a>,
    /// Only the order of its positions has a meaning.
    pub(crate) sketch: Sketch,
    /// For each mark that is a chip, its extent along the axis.
    pub(crate) chip_widths: Vec<Option<f32>>,
    pub(crate) boxes: Vec<BandSpan>,
}

impl<'a> Draft<'a> {
    /// The lanes are as far apart as in a row of this height.
    pub(crate) fn new(
        source: Source<'a>,
        view: &'a DiagramView,
        drawing: Drawing<'a>,
        height: f32,
    ) -> Draft<'a> {
        let scale = AxisScale::drafted(&drawing);
        let moment = Moment::default();
        let mut plot = super::plot_of(view, &drawing.lanes, height);
        plot.w = scale.length() as f32;
        let projection = Projection::of_draft(source.times(), view, &scale, plot.x);
        let mut row = RunRow::new(source, view, &moment, projection, &drawing, plot, height);
        row.is_draft = true;

        row.collect_sides();
        row.collect_all_bands();
        row.place_marks();
        let mut lines = row.arrow_lines();
        // An arrow from before the picture takes no room in it.
        lines
            .retain(|line| line.start >= drawing.records.start && line.arrival != Some(line.start));
        let mut sketch = row.sketch(&lines, BTreeSet::new());
        sketch.chart.area.x = 0.0;
        sketch.chart.area.w = f32::MAX;

        let width = |spot| row.painter.spot_rect(spot).w;
        let chip_widths = row
            .spots
            .iter()
            .map(|spot| spot.chip.as_ref().map(|_| width(spot)));
        let chip_widths = chip_widths.collect();
        let boxes = row.bands.into_iter().filter(BandSpan::is_solid).collect();
        Draft {
            drawing,
            sketch,
            chip_widths,
            boxes,
        }
    }
}
