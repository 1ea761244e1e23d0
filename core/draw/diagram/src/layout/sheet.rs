//! Stacks rows into a picture, and gives a figure of a log or a history its size and caption.

use crate::layout::legend::{LegendSymbol, add_footer, wrap_text};
use crate::layout::painter::{Font, SMALL_FONT};
use crate::layout::preset::{FigurePreset, SLIDE_ZOOMS};
use crate::scene::footer::extend_with_new;
use crate::scene::{Scene, ShapeOwner, WrappedRow};
use lightcone_base::sort::sort_by_key;

const WIDTH_DEFAULT: f32 = 1_200.0;
/// Without a given width, a figure grows to this rather than wrap.
const ONE_ROW_WIDTH_MAX: f32 = 1_800.0;
/// The rows of a figure stay within what PNG viewers, PDF and TeX allow.
const HEIGHT_MAX: f32 = 15_500.0;
const SLIDE_RATIO: f32 = 16.0 / 9.0;
const CAPTION_LINE_PX: f32 = 16.0;
const MARGIN: f32 = 6.0;

/// The room for the rows of a figure.
#[derive(Clone, Copy)]
pub(crate) struct Sheet {
    pub(crate) width: f32,
    /// The width that a figure with only one row may take.
    pub(crate) width_max: f32,
    pub(crate) height_max: f32,
    /// Whether the rows should fill the height.
    pub(crate) is_slide: bool,
}

/// A figure of a log or a history.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct ImportedFigure {
    pub scene: Scene,
    /// The number of events or operations that had no room. The figure's note says so too.
    pub omitted: usize,
    /// The first step of a log that had no room.
    pub next_step: Option<u32>,
}

/// Lets `draw` fill a sheet with rows, and adds the footer and the caption.
pub(crate) fn fill(
    preset: Option<FigurePreset>,
    width: Option<f32>,
    caption: &str,
    draw: &mut dyn FnMut(Sheet) -> ImportedFigure,
) -> ImportedFigure {
    let fixed = preset.map(FigurePreset::width).or(width);
    let width = fixed.unwrap_or(WIDTH_DEFAULT);
    let width_max = fixed.unwrap_or(ONE_ROW_WIDTH_MAX);
    let mut figure;
    if preset == Some(FigurePreset::Slide) {
        figure = fill_slide(width, caption, draw);
    } else {
        figure = draw(Sheet {
            width,
            width_max,
            height_max: HEIGHT_MAX,
            is_slide: false,
        });
        add_text(&mut figure.scene, caption);
    }
    figure.scene.millimetres = preset.map(FigurePreset::width_mm);
    figure
}

/// Takes the largest type at which everything fits, or else the smallest.
fn fill_slide(
    width: f32,
    caption: &str,
    draw: &mut dyn FnMut(Sheet) -> ImportedFigure,
) -> ImportedFigure {
    let is_too_tall = |scene: &Scene| scene.height > scene.width / SLIDE_RATIO + 0.5;
    let mut figure = ImportedFigure::default();
    for zoom in SLIDE_ZOOMS {
        figure = draw_slide(width * zoom, caption, draw);
        if figure.omitted == 0 && !is_too_tall(&figure.scene) {
            break;
        }
    }

    // A single row with many lanes needs still smaller type.
    if is_too_tall(&figure.scene) {
        let wider = draw_slide(figure.scene.height * SLIDE_RATIO, caption, draw);
        figure.scene.width = wider.scene.width;
        if !is_too_tall(&wider.scene) {
            figure = wider;
        }
    }

    figure.scene.height = figure.scene.width / SLIDE_RATIO;
    figure
}

/// Draws a slide of the given width, with its footer and caption.
fn draw_slide(
    width: f32,
    caption: &str,
    draw: &mut dyn FnMut(Sheet) -> ImportedFigure,
) -> ImportedFigure {
    let mut text_px = 0.0;
    // The height of the footer is known only after drawing, so repeat until it has enough room.
    loop {
        let mut figure = draw(Sheet {
            width,
            width_max: width,
            height_max: width / SLIDE_RATIO - text_px,
            is_slide: true,
        });
        let needed_px = add_text(&mut figure.scene, caption);
        if needed_px <= text_px + 0.1 {
            return figure;
        }
        text_px = needed_px;
    }
}

/// Adds the footer and the caption, and returns their height.
fn add_text(scene: &mut Scene, caption: &str) -> f32 {
    let top = scene.height;
    add_footer(scene);
    if !caption.is_empty() {
        for line in wrap_text(caption, SMALL_FONT, scene.width - 2.0 * MARGIN) {
            scene.height += CAPTION_LINE_PX;
            scene
                .items
                .push(Font::SMALL.item((MARGIN, scene.height), line));
        }
        scene.height += 2.0 * MARGIN;
    }
    scene.height - top
}

/// Puts rows below each other.
pub(crate) fn stack(rows: &mut dyn Iterator<Item = Scene>) -> Scene {
    let mut scene = rows.next().unwrap_or_default();
    for (n, row) in rows.enumerate() {
        let offset = (n + 1) as f32 * scene.plot_span().1;
        append_row(&mut scene, row, offset);
    }
    scene
}

/// Puts a further row of the axis below a scene.
fn append_row(scene: &mut Scene, row: Scene, offset: f32) {
    let dy = scene.height;
    scene.breaks.preferred.push(dy);
    let first_item = scene.items.len();
    let first_arrow = scene.arrows.len();
    for mut item in row.items {
        item.shape.shift(0.0, dy);
        if let Some(ShapeOwner::Arrow(arrow)) = &mut item.part {
            *arrow += first_arrow;
        }
        scene.items.push(item);
    }
    scene.rows.push(WrappedRow {
        items: first_item..scene.items.len(),
        offset,
    });
    for mut event in row.events {
        event.at.1 += dy;
        scene.events.push(event);
    }
    for mut arrow in row.arrows {
        arrow.from.1 += dy;
        arrow.to.1 += dy;
        scene.arrows.push(arrow);
    }
    for mut label in row.labels {
        label.line.0.1 += dy;
        label.line.1.1 += dy;
        scene.labels.push(label);
    }
    for (mut chip, id) in row.ballots {
        chip.y += dy;
        scene.ballots.push((chip, id));
    }
    extend_with_new(&mut scene.footer.legend, row.footer.legend);
    sort_by_key(&mut scene.footer.legend, |(symbol, _)| {
        !matches!(symbol, LegendSymbol::Band(_))
    });
    scene.footer.note.merge(row.footer.note);
    scene.counts.named = (
        scene.counts.named.0 + row.counts.named.0,
        scene.counts.named.1 + row.counts.named.1,
    );
    scene.counts.clockless += row.counts.clockless;
    scene.height += row.height;
    for area in [&mut scene.clip, &mut scene.plot].into_iter().flatten() {
        area.h += row.height;
    }
}
