//! Holds the files that the user has picked, so that the model needs only ids.

use lightcone_base::decode::{DecodedText, check_size};
use lightcone_export::picture::source::decode_source;
use lightcone_model::features::memory_trace::FileId;
use lightcone_model::page::platform::{Callback, DecodedFiles};
use lightcone_split::split_point;
use std::cell::RefCell;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::File;

thread_local! {
    static FILES: RefCell<Vec<Option<File>>> = const { RefCell::new(Vec::new()) };
}

/// Keeps a file until [`release_file`].
pub(crate) fn register_file(file: File) -> FileId {
    FILES.with_borrow_mut(|files| {
        files.push(Some(file));
        FileId(files.len() as u32 - 1)
    })
}

pub(crate) fn release_file(id: FileId) {
    FILES.with_borrow_mut(|files| files[id.0 as usize] = None);
}

fn file_by_id(id: FileId) -> Option<File> {
    FILES.with_borrow(|files| files[id.0 as usize].clone())
}

/// The name of a file, and its size in bytes.
pub(crate) fn file_name_and_size(id: FileId) -> (String, f64) {
    file_by_id(id).map_or((String::new(), 0.0), |file| (file.name(), file.size()))
}

/// Reads the bytes `from..to`; `None` on failure.
pub(crate) fn read_chunk(
    id: FileId,
    from: f64,
    to: f64,
    on_done: impl FnOnce(Option<Vec<u8>>) + 'static,
) {
    spawn_local(async move { on_done(read_bytes(id, from, to).await) });
}

async fn read_bytes(id: FileId, from: f64, to: f64) -> Option<Vec<u8>> {
    let blob = file_by_id(id)?.slice_with_f64_and_f64(from, to).ok()?;
    let buffer = JsFuture::from(blob.array_buffer()).await.ok()?;
    Some(js_sys::Uint8Array::new(&buffer).to_vec())
}

/// Turns the bytes of a file into text.
pub(crate) type Decode = fn(&[u8]) -> Result<DecodedText, String>;

/// Reads, decodes and releases files. Passes on their names and texts, or the first error.
#[split_point("tools")]
pub(crate) fn read_texts(ids: Vec<FileId>, on_done: Callback<DecodedFiles>) {
    read_and_decode(ids, decode_source, on_done);
}

/// Like [`read_texts`], for files that need not be text.
pub(crate) fn read_and_decode(
    ids: Vec<FileId>,
    decode: Decode,
    on_done: impl FnOnce(Result<Vec<(String, DecodedText)>, String>) + 'static,
) {
    spawn_local(async move {
        let texts = decode_files(&ids, decode).await;
        ids.into_iter().for_each(release_file);
        on_done(texts);
    });
}

async fn decode_files(
    ids: &[FileId],
    decode: Decode,
) -> Result<Vec<(String, DecodedText)>, String> {
    let mut texts = Vec::new();
    let mut total = 0;
    for &id in ids {
        let (name, size) = file_name_and_size(id);
        let with_file_name = |message: String| format!("{name}: {message}");
        check_size(total + size as u64).map_err(with_file_name)?;
        let bytes = read_bytes(id, 0.0, size)
            .await
            .ok_or_else(|| with_file_name("the browser cannot read this file".into()))?;
        let decoded = decode(&bytes).map_err(with_file_name)?;
        total += decoded.text.len() as u64;
        check_size(total).map_err(with_file_name)?;
        texts.push((name, decoded));
    }
    Ok(texts)
}
