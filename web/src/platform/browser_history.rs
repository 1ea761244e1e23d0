//! Entries of the browser's history. Each has an id, because two entries can have the same address.

use super::window::window;
use lightcone_model::page::platform::HistoryEntryId;
use wasm_bindgen::JsValue;

/// The id of the current entry; `None` if the user has just followed a link or typed an address.
pub(crate) fn history_entry_id() -> Option<HistoryEntryId> {
    window()
        .history()
        .ok()?
        .state()
        .ok()?
        .as_f64()
        .map(HistoryEntryId)
}

/// Gives the current entry an id unless it has one.
pub(crate) fn ensure_history_entry_id() -> HistoryEntryId {
    history_entry_id().unwrap_or_else(|| {
        let id = HistoryEntryId(js_sys::Math::random());
        set_history_entry_id(id);
        id
    })
}

pub(crate) fn set_history_entry_id(id: HistoryEntryId) {
    let _ = window()
        .history()
        .and_then(|history| history.replace_state(&id.0.into(), ""));
}

/// Adds an entry with the same address as the current one.
pub(crate) fn push_history_entry() {
    let _ = window()
        .history()
        .and_then(|history| history.push_state(&JsValue::NULL, ""));
}

pub(crate) fn go_back() {
    let _ = window().history().and_then(|history| history.back());
}

/// Sets the part of the current entry's address after `#`.
pub(crate) fn replace_fragment(fragment: &str) {
    replace_url(&format!("#{fragment}"));
}

/// Removes the query string from the current entry's address.
pub(crate) fn remove_query_string() {
    replace_url(&url_without_query());
}

pub(super) fn url_without_query() -> String {
    let location = window().location();
    location.pathname().unwrap_or_default() + &location.hash().unwrap_or_default()
}

fn replace_url(url: &str) {
    let _ = window()
        .history()
        .and_then(|history| history.replace_state_with_url(&history.state()?, "", Some(url)));
}
