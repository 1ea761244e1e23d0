//! Printing replaces the page with a figure, caption and legend.

use crate::features::export::{ExportOptions, ExportRange, caption_link, lay_out_picture};
use crate::session::Session;
use lightcone_export::ExportFormat;
use lightcone_split::split_point;

/// Stands in for the diagram's size on screen. The printed figure takes its size from the preset in
/// [`ExportOptions::figure`], so the real size is not needed.
const PLACEHOLDER_SCREEN_SIZE: (f32, f32) = (1.0, 1.0);

/// An HTML figure of the run's highlights, or of the visible part if the user has scrolled or
/// zoomed to it.
#[split_point("tools")]
pub fn printable_figure_html(s: &Session, base_url: &str) -> String {
    let scenario = s.run().scenario();
    if let Some(Err(error)) = scenario.faulty_script().map(|text| s.compile_edit(text)) {
        return format!(
            "<p>Line {} of the script has an error. Correct it, and print again.</p>",
            error.line
        );
    }
    let range = if s.view.viewport.follows_cursor() {
        ExportRange::Highlights
    } else {
        ExportRange::Visible
    };
    let options = ExportOptions {
        format: ExportFormat::Svg,
        range,
        link: true,
        ..ExportOptions::figure()
    };

    let link = caption_link(s, base_url);
    let figure = lay_out_picture(s, &options, PLACEHOLDER_SCREEN_SIZE, link.as_deref());
    format!(
        "<figure class=\"run\">{}</figure>",
        figure.to_text(s, &options).unwrap_or_default()
    )
}
