//! Entries of the browser's history. Each has an id, because two entries can have the same address.

use super::window::window;
use wasm_bindgen::JsValue;

/// Identifies an entry, also after a reload.
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct EntryId(f64);

/// The id of the current entry; `None` if the user has just followed a link or typed an address.
pub(crate) fn entry_id() -> Option<EntryId> {
    window().history().ok()?.state().ok()?.as_f64().map(EntryId)
}

/// Gives the current entry an id unless it has one.
pub(crate) fn identify_entry() -> EntryId {
    entry_id().unwrap_or_else(|| {
        let id = js_sys::Math::random();
        let _ = window().history().and_then(|history| history.replace_state(&id.into(), ""));
        EntryId(id)
    })
}

/// Adds an entry with the same address as the current one.
pub(crate) fn push_entry() {
    let _ = window().history().and_then(|history| history.push_state(&JsValue::NULL, ""));
}

/// Sets the part of the current entry's address after `#`.
pub(crate) fn set_hash(hash: &str) {
    set_address(&format!("#{hash}"));
}

/// Removes the query string from the current entry's address.
pub(crate) fn forget_query() {
    let location = window().location();
    set_address(&format!("{}{}", location.pathname().unwrap_or_default(), location.hash().unwrap_or_default()));
}

fn set_address(address: &str) {
    let _ = window().history().and_then(|history| history.replace_state_with_url(&history.state()?, "", Some(address)));
}
