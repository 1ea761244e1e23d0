//! The options that the forms of the export dialog share.

use super::options::OptionsHandle;
use crate::ui::controls::{choice_row, select_option, select_row, selected_index};
use lightcone_base::format::with_thousands;
use lightcone_diagram::FigurePreset;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::scene::theme::Theme;
use lightcone_export::{ExportFormat, ExportSource};
use lightcone_model::features::export::ExportOptions;
use yew::prelude::*;

const FORMATS: [ExportFormat; 10] = [
    ExportFormat::Png,
    ExportFormat::Pdf,
    ExportFormat::Svg,
    ExportFormat::Tex,
    ExportFormat::Typst,
    ExportFormat::Mermaid,
    ExportFormat::PlantUml,
    ExportFormat::Shiviz,
    ExportFormat::Csv,
    ExportFormat::JsonLines,
];
pub(super) const SIZES: [(Option<FigurePreset>, &str); 4] = [
    (Some(FigurePreset::Page), "Page, 170 mm"),
    (Some(FigurePreset::Column), "Column, 85 mm"),
    (Some(FigurePreset::Slide), "Slide, 16:9"),
    (None, "As on screen"),
];
const THEMES: [(Theme, &str); 3] = [
    (Theme::Light, "Light"),
    (Theme::Dark, "Dark"),
    (Theme::Print, "Print"),
];
const SCALES: [(u8, &str); 4] = [(1, "1×"), (2, "2×"), (3, "3×"), (4, "4×")];

/// A labelled drop-down list of values.
pub(super) fn list_row<T: Copy + PartialEq + 'static>(
    name: &'static str,
    choices: &[(T, impl ToString)],
    current: T,
    on_select: Callback<T>,
) -> Html {
    let values = Vec::from_iter(choices.iter().map(|(value, _)| *value));
    let options = choices
        .iter()
        .enumerate()
        .map(|(i, (value, text))| select_option(i, *value == current, text.to_string()));
    let onchange = on_select.reform(move |e| values[selected_index(e)]);
    select_row(name, options, onchange)
}

/// Only a run's diagram has the formats that list records.
pub(super) fn format_row(
    options: ExportOptions,
    on_change: &OptionsHandle,
    has_records: bool,
) -> Html {
    let mut formats = Vec::from(FORMATS.map(|format| (format, format.title())));
    formats.retain(|(format, _)| has_records || format.source() == ExportSource::Scene);
    let on_select = on_change.edit(|next, format| next.format = format);
    list_row("Format", &formats, options.format, on_select)
}

pub(super) fn size_row(
    sizes: &[(Option<FigurePreset>, &'static str)],
    options: ExportOptions,
    on_change: &OptionsHandle,
) -> Html {
    let on_select = on_change.edit(|next, size| {
        next.size = size;
        next.is_half_page = false;
    });
    list_row("Size", sizes, options.size, on_select)
}

pub(super) fn theme_row(options: ExportOptions, on_change: &OptionsHandle) -> Html {
    let on_select = on_change.edit(|next, theme| next.theme = theme);
    choice_row("Colours", &THEMES, options.theme, on_select)
}

pub(super) fn scale_row(options: ExportOptions, on_change: &OptionsHandle) -> Html {
    let on_select = on_change.edit(|next, scale| next.scale = scale);
    choice_row("Resolution", &SCALES, options.scale, on_select)
}

/// The size on paper if there is one, and in pixels if those matter.
pub(super) fn format_size(scene: &Scene, options: &ExportOptions) -> String {
    let is_png = options.format == ExportFormat::Png;
    let mut sizes = Vec::new();
    if let Some(mm) = scene.millimetres {
        sizes.push(format!(
            "{mm:.0} × {:.0} mm",
            mm * scene.height / scene.width
        ));
    }
    if is_png || sizes.is_empty() {
        let scale = if is_png {
            options.png_scale(scene)
        } else {
            1.0
        };
        let [width, height] = [scene.width, scene.height]
            .map(|length| with_thousands((f64::from(length) * scale).round() as u64));
        sizes.push(format!("{width} × {height} px"));
    }
    sizes.join(", ")
}
