//! Writes and downloads slides.

use super::pdf::rgba_pixels;
use super::{download_bytes, download_pdf, png_bytes};
use crate::platform::{offscreen_canvas, paint};
use gloo_timers::callback::Timeout;
use js_sys::Promise;
use lightcone_exercises::zip;
use lightcone_figures::slides::{GifWriter, PNG_SCALE, SlideFormat, png_name};
use lightcone_model::page::platform::{Callback, DeckFile, FigureFile};
use lightcone_split::split_point;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};

#[split_point("tools")]
pub(crate) fn download_slides(deck: DeckFile, on_error: Callback<String>) {
    spawn_local(async move {
        let (bytes, extension, media_type) = match deck.format {
            SlideFormat::Png => (png_archive(&deck).await, "zip", "application/zip"),
            SlideFormat::Gif => (animation(&deck).await, "gif", "image/gif"),
            _ => {
                let pages = deck
                    .slides
                    .into_iter()
                    .map(|slide| slide.scene.into())
                    .collect();
                let file = FigureFile {
                    name: format!("{}.pdf", deck.stem),
                    source: deck.source,
                };
                return download_pdf(pages, deck.theme, deck.title, file, on_error);
            }
        };
        match bytes {
            Some(bytes) => {
                download_bytes(&bytes, &format!("{}.{extension}", deck.stem), media_type)
            }
            None => on_error(
                "The browser could not paint the slides. Save them as a PDF instead.".into(),
            ),
        }
    });
}

async fn png_archive(deck: &DeckFile) -> Option<Vec<u8>> {
    let mut files = Vec::new();
    for (index, slide) in deck.slides.iter().enumerate() {
        let (canvas, context) = offscreen_canvas(
            (slide.scene.width * PNG_SCALE) as u32,
            (slide.scene.height * PNG_SCALE) as u32,
        )?;
        paint(&context, &slide.scene, deck.theme, PNG_SCALE.into());
        files.push((
            png_name(&deck.stem, index, deck.slides.len()),
            png_bytes(&canvas).await?,
        ));
    }
    Some(zip(&files))
}

async fn animation(deck: &DeckFile) -> Option<Vec<u8>> {
    let mut gif = GifWriter::default();
    for slide in &deck.slides {
        // The page responds between two slides.
        let pause = Promise::new(&mut |resolve, _| {
            Timeout::new(0, move || drop(resolve.call0(&JsValue::NULL))).forget();
        });
        JsFuture::from(pause).await.ok()?;
        gif.add(
            slide,
            rgba_pixels(&slide.scene, deck.theme, GifWriter::SCALE)?,
        );
    }
    Some(gif.finish())
}
