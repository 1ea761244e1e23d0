//! Printing replaces the page with a figure, caption and legend.

use crate::export::{ExportOptions, ExportRange, caption_link, lay_out_picture};
use crate::session::Session;
use lightcone_export::ExportFormat;
use lightcone_split::split_point;

/// An HTML figure of the run's highlights, or of the visible part if the user has scrolled or
/// zoomed to it.
#[split_point("tools")]
pub fn printable_figure_html(s: &Session, base_url: &str) -> String {
    let range = if s.viewport.follows_cursor() {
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
    let figure = lay_out_picture(
        s,
        &options,
        (1.0, 1.0),
        caption_link(s, base_url).as_deref(),
    );
    format!(
        "<figure class=\"run\">{}</figure>",
        figure.to_text(s, &options).unwrap_or_default()
    )
}
