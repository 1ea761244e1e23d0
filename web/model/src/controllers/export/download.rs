//! Downloads or copies a scene as a PNG or PDF, and reports failures.

use crate::page::{Message, Page};
use crate::platform::PngImage;
use lightcone_core::diagram::scene::Scene;
use lightcone_core::diagram::theme::Theme;

/// Pixel ratio of an exported PNG.
pub(crate) const PNG_SCALE: f64 = 2.0;

/// The longest PNG side that common browsers and viewers support.
const PNG_SIDE_MAX_PX: f64 = 16_384.0;

/// Downloads a PNG, or reports that it is too large.
pub(crate) fn save_png(page: &Page, scene: &Scene, theme: Theme, scale: f64, name: String) {
    let Some(image) = png_image(page, scene, theme, scale) else { return };
    page.platform.download_png(image, name, page.callback(|()| png_too_large_notice()));
}

pub(super) fn copy_png(page: &Page, scene: &Scene, theme: Theme, scale: f64) {
    let Some(image) = png_image(page, scene, theme, scale) else { return };
    page.platform.copy_png(image, page.callback(|succeeded| clipboard_notice("image", succeeded)));
}

pub(crate) fn save_pdf(page: &Page, scene: Scene, theme: Theme, title: String, name: String) {
    let on_error = page.callback(|text| Message::Notice { text, is_error: true });
    page.platform.download_pdf(scene, theme, title, name, on_error);
}

/// Tells the user if the image is too large.
fn png_image<'a>(page: &Page, scene: &'a Scene, theme: Theme, scale: f64) -> Option<PngImage<'a>> {
    let [width, height] = [scene.width, scene.height].map(|side| (f64::from(side) * scale).round());
    if width.max(height) > PNG_SIDE_MAX_PX {
        page.platform.send(png_too_large_notice());
        return None;
    }
    Some(PngImage { scene, theme, scale, size_px: (width as u32, height as u32) })
}

fn png_too_large_notice() -> Message {
    let text = "This image is too large for a PNG. Select a lower resolution or a shorter range.".into();
    Message::Notice { text, is_error: true }
}

/// The notice after copying to the clipboard.
pub(crate) fn clipboard_notice(subject: &str, succeeded: bool) -> Message {
    let text = if succeeded {
        format!("Copied the {subject} to the clipboard.")
    } else {
        format!("The browser did not allow the {subject} to be copied. Save a file instead.")
    };
    Message::Notice { text, is_error: !succeeded }
}
