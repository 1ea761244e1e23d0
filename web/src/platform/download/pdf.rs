//! Writes and downloads PDFs.

use super::{download_figure, fetch_files};
use crate::platform::{offscreen_canvas, paint};
use js_sys::{Array, Function, Reflect, Uint8Array};
use lightcone_diagram::scene::theme::{ColourRole, Theme};
use lightcone_diagram::scene::{Scene, SceneItem, Shape, TextAnchor};
use lightcone_export::ExportFormat;
use lightcone_export::picture::Page;
use lightcone_export::picture::pdf::{FontFiles, write_pages};
use lightcone_model::features::export::text_notice;
use lightcone_model::page::platform::FigureFile;
use lightcone_split::split_point;
use wasm_bindgen::JsCast;

const FONTS: [&str; 2] = [
    "fonts/lightcone-sans-400.ttf",
    "fonts/lightcone-sans-600.ttf",
];

/// Fetches the fonts, then downloads a PDF. `on_error` gets a message for the user, also if some
/// text is unreadable.
pub(crate) fn download_pdf(
    pages: Vec<Page>,
    theme: Theme,
    title: String,
    file: FigureFile,
    on_error: impl FnOnce(String) + 'static,
) {
    fetch_files(FONTS, move |files| match files {
        Some([regular, semibold]) => {
            let faces = FontFiles {
                regular: &regular,
                semibold: &semibold,
                rasterise,
            };
            let pdf = write_pages(&pages, theme, &title, faces);
            download_figure(pdf, &file, ExportFormat::Pdf.mime());
            let scenes = Vec::from_iter(pages.iter().map(|page| &page.scene));
            if let Some(notice) = text_notice(&scenes, ExportFormat::Pdf, &has_glyph) {
                on_error(notice);
            }
        }
        None => on_error("The PDF could not be created: its fonts failed to load.".into()),
    });
}

/// Browsers do not say which characters their fonts have, so this compares one with the box of a
/// noncharacter.
#[split_point("tools")]
pub(crate) fn has_glyph(character: char) -> bool {
    character.is_whitespace()
        || glyph_pixels(character).is_none_or(|drawn| Some(drawn) != glyph_pixels(char::MAX))
}

/// One character, drawn on a small canvas.
fn glyph_pixels(character: char) -> Option<Vec<u8>> {
    let shape = Shape::Text {
        at: (2.0, 18.0),
        size: 16.0,
        bold: false,
        anchor: TextAnchor::Start,
        text: character.into(),
        halo: false,
        along: None,
    };
    let items = vec![SceneItem {
        shape,
        ink: ColourRole::Text,
        alpha: 1.0,
        clipped: false,
        part: None,
    }];
    let scene = Scene {
        width: 24.0,
        height: 24.0,
        items,
        ..Scene::default()
    };
    rasterise(&scene, 1.0)
}

/// Paints a line of a PDF with the browser's fonts.
fn rasterise(scene: &Scene, scale: f32) -> Option<Vec<u8>> {
    rgba_pixels(scene, Theme::Print, scale)
}

pub(super) fn rgba_pixels(scene: &Scene, theme: Theme, scale: f32) -> Option<Vec<u8>> {
    let (width, height) = ((scene.width * scale) as u32, (scene.height * scale) as u32);
    let (_canvas, context) = offscreen_canvas(width, height)?;
    paint(&context, scene, theme, scale.into());
    let get_image_data: Function = Reflect::get(&context, &"getImageData".into())
        .ok()?
        .dyn_into()
        .ok()?;
    let image = get_image_data
        .apply(
            &context,
            &Array::of4(&0.into(), &0.into(), &width.into(), &height.into()),
        )
        .ok()?;
    Some(Uint8Array::new(&Reflect::get(&image, &"data".into()).ok()?).to_vec())
}
