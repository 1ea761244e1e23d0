//! Answers calls from a [`Recording`] until the interpreter has arrived.

use crate::platform::download::response_bytes;
use crate::platform::window;
use lightcone_model::features::program::recording::{INDEX_FILE, Recording, link_key};
use lightcone_model::persistence::share_link::LinkTarget;
use std::cell::RefCell;

thread_local! {
    static RECORDING: RefCell<Option<Recording>> = const { RefCell::new(None) };
}

/// Returns whether the link's run has a recording.
pub(crate) async fn load_recording(target: &LinkTarget) -> bool {
    RECORDING.set(download(target).await);
    has_recording()
}

async fn download(target: &LinkTarget) -> Option<Recording> {
    let key = link_key(target)?;
    let index = String::from_utf8(fetch(INDEX_FILE).await?).ok()?;
    let file = js_sys::Reflect::get(&js_sys::JSON::parse(&index).ok()?, &key.into())
        .ok()?
        .as_string()?;
    Recording::from_bytes(&fetch(&file).await?)
}

/// The folder is named after the interpreter, because another version could not continue from these
/// answers.
async fn fetch(file: &str) -> Option<Vec<u8>> {
    let folder = env!("LIGHTCONE_PYTHON_FILE").trim_end_matches(".wasm");
    response_bytes(window().fetch_with_str(&format!("recordings/{folder}/{file}"))).await
}

pub(super) fn has_recording() -> bool {
    RECORDING.with_borrow(Option::is_some)
}

pub(super) fn replay(request: &[u8]) -> Option<Vec<u8>> {
    RECORDING.with_borrow_mut(|recording| recording.as_mut()?.replay(request))
}
