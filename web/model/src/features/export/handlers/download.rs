//! Downloads or copies a scene, and reports failures and unreadable text.

use crate::features::export::{PNG_SIDE_MAX_PX, text_notice};
use crate::page::platform::{Callback, FigureFile, PngImage};
use crate::page::{Message, Page};
use lightcone_diagram::scene::Scene;
use lightcone_diagram::scene::theme::Theme;
use lightcone_export::ExportFormat;

/// Downloads a PNG, or reports that it is too large.
pub(super) fn save_png(page: &Page, scene: &Scene, theme: Theme, scale: f64, file: FigureFile) {
    let Some(image) = png_image(page, scene, theme, scale) else {
        return;
    };
    warn_about_text(page, &[scene], ExportFormat::Png);
    page.platform
        .download_png(image, file, page.callback(|()| png_too_large_notice()));
}

pub(super) fn copy_png(page: &Page, scene: &Scene, theme: Theme, scale: f64) {
    let Some(image) = png_image(page, scene, theme, scale) else {
        return;
    };
    page.platform
        .copy_png(image, on_copied(page, "image", scene, ExportFormat::Png));
}

/// Downloads a scene's text in SVG, TikZ or Typst.
pub(super) fn save_source(
    page: &Page,
    scene: &Scene,
    format: ExportFormat,
    text: &str,
    name: &str,
) {
    warn_about_text(page, &[scene], format);
    page.platform.download_text(text, name, format.mime());
}

pub(super) fn copy_source(page: &Page, scene: &Scene, format: ExportFormat, text: &str) {
    page.platform
        .copy_to_clipboard(text, on_copied(page, "text", scene, format));
}

fn on_copied(
    page: &Page,
    subject: &'static str,
    scene: &Scene,
    format: ExportFormat,
) -> Callback<bool> {
    let warning = text_notice(&[scene], format, &|c| page.platform.has_glyph(c));
    page.callback(move |succeeded| match warning {
        Some(warning) if succeeded => Message::error(format!("Copied the {subject}. {warning}")),
        _ => clipboard_notice(subject, succeeded),
    })
}

/// The platform does this for a PDF, because reports and sheets do not pass through the model.
pub(super) fn warn_about_text(page: &Page, scenes: &[&Scene], format: ExportFormat) {
    if let Some(text) = text_notice(scenes, format, &|c| page.platform.has_glyph(c)) {
        page.platform.send(Message::error(text));
    }
}

pub(crate) fn save_pdf(
    page: &Page,
    pages: Vec<Scene>,
    theme: Theme,
    title: String,
    file: FigureFile,
) {
    let on_error = page.callback(Message::error);
    page.platform
        .download_pdf(pages, theme, title, file, on_error);
}

/// Tells the user if the image is too large.
fn png_image<'a>(page: &Page, scene: &'a Scene, theme: Theme, scale: f64) -> Option<PngImage<'a>> {
    let [width, height] = [scene.width, scene.height].map(|side| (f64::from(side) * scale).round());
    if width.max(height) > PNG_SIDE_MAX_PX {
        page.platform.send(png_too_large_notice());
        return None;
    }
    Some(PngImage {
        scene,
        theme,
        scale,
        size_px: (width as u32, height as u32),
    })
}

fn png_too_large_notice() -> Message {
    let text = "This image is too large for a PNG. Select a lower resolution or a shorter range.";
    Message::error(text)
}

/// The notice after copying to the clipboard.
pub(crate) fn clipboard_notice(subject: &str, succeeded: bool) -> Message {
    let text = if succeeded {
        format!("Copied the {subject} to the clipboard.")
    } else {
        format!("The browser did not allow the {subject} to be copied. Save a file instead.")
    };
    Message::Notice {
        text,
        is_error: !succeeded,
    }
}
