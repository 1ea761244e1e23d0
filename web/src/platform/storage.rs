//! Local and session storage.

use super::window::window;
use lightcone_model::persistence::storage::{Storage, StorageArea};

pub(crate) struct WebStorage;

/// `None` if the browser denies access.
fn open(area: StorageArea) -> Option<web_sys::Storage> {
    match area {
        StorageArea::Session => window().session_storage().ok()?,
        StorageArea::Local => window().local_storage().ok()?,
    }
}

impl Storage for WebStorage {
    fn read(&self, area: StorageArea, key: &str) -> Option<String> {
        open(area)?.get_item(key).ok()?
    }

    fn write(&self, area: StorageArea, key: &str, value: &str) -> bool {
        open(area).is_some_and(|storage| storage.set_item(key, value).is_ok())
    }

    fn request_persistence(&self) {
        let manager = window().navigator().storage();
        // A site without HTTPS has no manager.
        if !manager.is_undefined()
            && let Ok(answer) = manager.persist()
        {
            // A refusal changes nothing, but must not be reported as an unhandled error.
            wasm_bindgen_futures::spawn_local(async {
                let _ = wasm_bindgen_futures::JsFuture::from(answer).await;
            });
        }
    }

    fn keys(&self, area: StorageArea) -> Vec<String> {
        let Some(storage) = open(area) else {
            return Vec::new();
        };
        let keys = js_sys::Object::keys(&storage);
        keys.iter().filter_map(|key| key.as_string()).collect()
    }

    fn remove(&self, area: StorageArea, key: &str) {
        if let Some(storage) = open(area) {
            let _ = storage.remove_item(key);
        }
    }
}
