//! Downloads, the clipboard and fetched files.

mod pdf;
mod slides;

pub(crate) use pdf::{download_pdf, has_glyph};
pub(crate) use slides::download_slides;

use super::window::{document, window};
use js_sys::{Array, Object, Promise, Reflect, Uint8Array};
use lightcone_export::picture::png::with_printed_width;
use lightcone_export::picture::source::attach;
use lightcone_model::page::platform::{Callback, FigureFile};
use lightcone_split::split_point;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{
    Blob, BlobPropertyBag, ClipboardEvent, ClipboardItem, HtmlAnchorElement, HtmlCanvasElement,
    HtmlDocument, Response,
};

fn blob_of(bytes: &[u8], mime_type: &str) -> Option<Blob> {
    let options = BlobPropertyBag::new();
    options.set_type(mime_type);
    let parts = Array::of1(&Uint8Array::from(bytes));
    Blob::new_with_u8_array_sequence_and_options(&parts, &options).ok()
}

pub(crate) fn download_bytes(bytes: &[u8], name: &str, mime_type: &str) {
    if let Some(blob) = blob_of(bytes, mime_type) {
        download_blob(&blob, name);
    }
}

fn download_figure(bytes: Vec<u8>, file: &FigureFile, mime_type: &str) {
    let bytes = attach(bytes, file.source.as_ref());
    download_bytes(&bytes, &file.name, mime_type);
}

/// Downloads a canvas as a PNG. That fails, for example, if it is too large.
#[split_point("tools")]
pub(crate) fn download_png(
    canvas: HtmlCanvasElement,
    millimetres: Option<f32>,
    file: FigureFile,
    on_error: Callback<()>,
) {
    spawn_local(async move {
        match png_bytes(&canvas).await {
            Some(png) => download_figure(with_printed_width(png, millimetres), &file, "image/png"),
            None => on_error(()),
        }
    });
}

async fn png_bytes(canvas: &HtmlCanvasElement) -> Option<Vec<u8>> {
    let blob = JsFuture::from(png_blob_promise(canvas)).await.ok()?;
    let blob: Blob = blob.dyn_into().ok()?;
    let buffer = JsFuture::from(blob.array_buffer()).await.ok()?;
    Some(Uint8Array::new(&buffer).to_vec())
}

/// Copies a canvas as a PNG. `on_done` gets whether that worked.
pub(crate) fn copy_png(canvas: &HtmlCanvasElement, on_done: impl FnOnce(bool) + 'static) {
    // Write a promise now: browsers allow clipboard access only right after a click.
    let pending_write = write_to_clipboard(&[("image/png", png_blob_promise(canvas))]);
    report_write(pending_write, on_done);
}

/// Copies HTML, with `text` for programs that take none.
pub(crate) fn copy_html(html: &str, text: &str, on_done: impl FnOnce(bool) + 'static) {
    let entries = [("text/html", html), ("text/plain", text)];
    if clipboard().is_none() {
        return on_done(copy_by_command(&entries));
    }
    let entries = entries.map(|(media_type, content)| {
        let promise = match blob_of(content.as_bytes(), media_type) {
            Some(blob) => Promise::resolve(&JsValue::from(blob)),
            None => Promise::reject(&JsValue::NULL),
        };
        (media_type, promise)
    });
    report_write(write_to_clipboard(&entries), on_done);
}

fn report_write(pending_write: Option<Promise>, on_done: impl FnOnce(bool) + 'static) {
    spawn_local(async move {
        let succeeded = match pending_write {
            Some(pending_write) => JsFuture::from(pending_write).await.is_ok(),
            None => false,
        };
        on_done(succeeded);
    });
}

/// Each entry is a media type and the promise of a blob.
fn write_to_clipboard(entries: &[(&str, Promise)]) -> Option<Promise> {
    let clipboard = clipboard()?;
    // Some browsers support only text.
    if !Reflect::has(&window(), &"ClipboardItem".into()).unwrap_or(false) {
        return None;
    }
    let record = Object::new();
    for (media_type, blob) in entries {
        Reflect::set(&record, &(*media_type).into(), blob).ok()?;
    }
    let item = ClipboardItem::new_with_record_from_str_to_blob_promise(&record).ok()?;
    Some(clipboard.write(&Array::of1(&item)))
}

/// Resolves to a PNG blob, or rejects.
fn png_blob_promise(canvas: &HtmlCanvasElement) -> Promise {
    Promise::new(&mut |resolve, reject| {
        let reject_later = reject.clone();
        let on_blob = Closure::once_into_js(move |blob: Option<Blob>| {
            let _ = match blob {
                Some(blob) => resolve.call1(&JsValue::NULL, &blob),
                None => reject_later.call0(&JsValue::NULL),
            };
        });
        if canvas.to_blob(on_blob.unchecked_ref()).is_err() {
            let _ = reject.call0(&JsValue::NULL);
        }
    })
}

/// Fetches files of this site; `None` if any fails.
pub(crate) fn fetch_files<const N: usize>(
    paths: [&str; N],
    on_done: impl FnOnce(Option<[Vec<u8>; N]>) + 'static,
) {
    let responses = paths.map(|path| window().fetch_with_str(path));
    spawn_local(async move {
        let mut files = [const { Vec::new() }; N];
        let mut all_succeeded = true;
        for (file, response) in files.iter_mut().zip(responses) {
            match response_bytes(response).await {
                Some(bytes) => *file = bytes,
                None => all_succeeded = false,
            }
        }
        on_done(all_succeeded.then_some(files));
    });
}

pub(super) async fn response_bytes(response: Promise) -> Option<Vec<u8>> {
    let response: Response = JsFuture::from(response).await.ok()?.dyn_into().ok()?;
    if !response.ok() {
        return None;
    }
    let buffer = JsFuture::from(response.array_buffer().ok()?).await.ok()?;
    Some(Uint8Array::new(&buffer).to_vec())
}

/// Downloads a text with the media type `mime_type`.
pub(crate) fn download_text(text: &str, name: &str, mime_type: &str) {
    download_bytes(text.as_bytes(), name, mime_type);
}

pub(super) fn download_blob(blob: &Blob, name: &str) {
    let Ok(url) = web_sys::Url::create_object_url_with_blob(blob) else {
        return;
    };
    if let Some(link) = document()
        .create_element("a")
        .ok()
        .and_then(|e| e.dyn_into::<HtmlAnchorElement>().ok())
    {
        link.set_href(&url);
        link.set_download(name);
        link.click();
    }
    gloo_timers::callback::Timeout::new(10_000, move || {
        drop(web_sys::Url::revoke_object_url(&url))
    })
    .forget();
}

/// `None` in an insecure context.
pub(super) fn clipboard() -> Option<web_sys::Clipboard> {
    let found = Reflect::get(&window().navigator(), &"clipboard".into()).ok()?;
    (!found.is_undefined()).then(|| found.unchecked_into())
}

/// The only way to copy on a site without HTTPS. Each entry is a media type and its text.
fn copy_by_command(entries: &[(&'static str, &str)]) -> bool {
    let entries = Vec::from_iter(entries.iter().map(|&(kind, text)| (kind, text.to_string())));
    let fill = Closure::<dyn Fn(ClipboardEvent)>::new(move |e: ClipboardEvent| {
        if let Some(data) = e.clipboard_data() {
            for (media_type, text) in &entries {
                let _ = data.set_data(media_type, text);
            }
            e.prevent_default();
        }
    });
    let document: HtmlDocument = document().unchecked_into();
    let _ = document.add_event_listener_with_callback("copy", fill.as_ref().unchecked_ref());
    let is_copied = document.exec_command("copy") == Ok(true);
    let _ = document.remove_event_listener_with_callback("copy", fill.as_ref().unchecked_ref());
    is_copied
}

/// Copies text to the clipboard. `on_done` gets whether that worked.
pub(crate) fn copy_to_clipboard(text: &str, on_done: impl FnOnce(bool) + 'static) {
    let Some(clipboard) = clipboard() else {
        return on_done(copy_by_command(&[("text/plain", text)]));
    };
    let promise = clipboard.write_text(text);
    wasm_bindgen_futures::spawn_local(
        async move { on_done(JsFuture::from(promise).await.is_ok()) },
    );
}
