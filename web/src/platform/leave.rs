//! Binary data: downloads, pictures on the clipboard and fetched files.

mod pdf;

pub(crate) use pdf::save_pdf;

use super::window::{clipboard, save_blob, window};
use js_sys::{Array, Object, Promise, Reflect, Uint8Array};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{Blob, BlobPropertyBag, ClipboardItem, HtmlCanvasElement, Response};

pub(crate) fn save_bytes(bytes: &[u8], name: &str, kind: &str) {
    let options = BlobPropertyBag::new();
    options.set_type(kind);
    let parts = Array::of1(&Uint8Array::from(bytes));
    if let Ok(blob) = Blob::new_with_u8_array_sequence_and_options(&parts, &options) {
        save_blob(&blob, name);
    }
}

/// Downloads a canvas as a PNG. `then` gets false on failure, for example if it is too large.
pub(crate) fn save_picture(canvas: &HtmlCanvasElement, name: String, then: impl FnOnce(bool) + 'static) {
    let canvas = canvas.clone();
    spawn_local(async move {
        let blob = JsFuture::from(png(&canvas)).await.ok().and_then(|blob| blob.dyn_into::<Blob>().ok());
        if let Some(blob) = &blob {
            save_blob(blob, &name);
        }
        then(blob.is_some());
    });
}

/// Copies a canvas as a PNG. `then` gets whether that worked.
pub(crate) fn copy_picture(canvas: &HtmlCanvasElement, then: impl FnOnce(bool) + 'static) {
    // Write a promise now: browsers allow clipboard access only right after a click.
    let put = write_picture(png(canvas));
    spawn_local(async move {
        let worked = match put {
            Some(put) => JsFuture::from(put).await.is_ok(),
            None => false,
        };
        then(worked);
    });
}

fn write_picture(png: Promise) -> Option<Promise> {
    let clipboard = clipboard()?;
    // Some browsers support only text.
    if !Reflect::has(&window(), &"ClipboardItem".into()).unwrap_or(false) {
        return None;
    }
    let record = Object::new();
    Reflect::set(&record, &"image/png".into(), &png).ok()?;
    let item = ClipboardItem::new_with_record_from_str_to_blob_promise(&record).ok()?;
    Some(clipboard.write(&Array::of1(&item)))
}

/// Resolves to a PNG blob, or rejects.
fn png(canvas: &HtmlCanvasElement) -> Promise {
    Promise::new(&mut |done, failed| {
        let no = failed.clone();
        let made = Closure::once_into_js(move |blob: Option<Blob>| {
            let _ = match blob {
                Some(blob) => done.call1(&JsValue::NULL, &blob),
                None => no.call0(&JsValue::NULL),
            };
        });
        if canvas.to_blob(made.unchecked_ref()).is_err() {
            let _ = failed.call0(&JsValue::NULL);
        }
    })
}

/// Fetches files of this site; `None` if any fails.
pub(crate) fn fetch_files<const N: usize>(paths: [&str; N], then: impl FnOnce(Option<[Vec<u8>; N]>) + 'static) {
    let asked = paths.map(|path| window().fetch_with_str(path));
    spawn_local(async move {
        let mut files = [const { Vec::new() }; N];
        let mut all = true;
        for (file, response) in files.iter_mut().zip(asked) {
            match bytes(response).await {
                Some(bytes) => *file = bytes,
                None => all = false,
            }
        }
        then(all.then_some(files));
    });
}

async fn bytes(response: Promise) -> Option<Vec<u8>> {
    let response: Response = JsFuture::from(response).await.ok()?.dyn_into().ok()?;
    if !response.ok() {
        return None;
    }
    let buffer = JsFuture::from(response.array_buffer().ok()?).await.ok()?;
    Some(Uint8Array::new(&buffer).to_vec())
}
