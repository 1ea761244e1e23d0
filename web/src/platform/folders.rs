//! Lists dropped folders without reading their files.

use js_sys::{Array, Promise};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{DataTransfer, File, FileSystemDirectoryEntry, FileSystemEntry, FileSystemFileEntry};

/// Everything that was dropped, if there is a folder among it. The browser tells only during the
/// event.
pub(crate) fn dropped_with_folders(data: &DataTransfer) -> Option<Vec<FileSystemEntry>> {
    let items = data.items();
    let entries: Vec<_> = (0..items.length())
        .filter_map(|n| items.get(n)?.webkit_get_as_entry().ok()?)
        .collect();
    entries
        .iter()
        .any(FileSystemEntry::is_directory)
        .then_some(entries)
}

/// The files among `entries` and in their folders, with their paths. Lists only the folders that
/// `should_list` accepts.
pub(crate) async fn list_files(
    mut entries: Vec<FileSystemEntry>,
    should_list: fn(&str) -> bool,
) -> Result<Vec<(String, FileSystemFileEntry)>, JsValue> {
    let mut files = Vec::new();
    while let Some(entry) = entries.pop() {
        let path = entry.full_path().trim_start_matches('/').to_string();
        if entry.is_file() {
            files.push((path, entry.unchecked_into()));
        } else if should_list(&path) {
            let reader = entry
                .unchecked_into::<FileSystemDirectoryEntry>()
                .create_reader();
            // Chromium returns 100 entries at a time.
            loop {
                let batch = Promise::new(&mut |resolve, reject| {
                    if let Err(error) =
                        reader.read_entries_with_callback_and_callback(&resolve, &reject)
                    {
                        let _ = reject.call1(&JsValue::NULL, &error);
                    }
                });
                let batch: Array = JsFuture::from(batch).await?.unchecked_into();
                if batch.length() == 0 {
                    break;
                }
                entries.extend(batch.iter().map(JsCast::unchecked_into));
            }
        }
    }
    Ok(files)
}

pub(crate) async fn file_of(entry: &FileSystemFileEntry) -> Result<File, JsValue> {
    let file = Promise::new(&mut |resolve, reject| {
        entry.file_with_callback_and_callback(&resolve, &reject)
    });
    Ok(JsFuture::from(file).await?.unchecked_into())
}
