//! The site's files, the query string and the parent page.

use super::browser_history::url_without_query;
use super::window::window;
use wasm_bindgen::prelude::*;

/// The value of a query parameter.
pub(crate) fn query_param(name: &str) -> Option<String> {
    let search = window().location().search().ok()?;
    let parts = search.trim_start_matches('?').split('&');
    let mut found = parts.filter_map(|part| {
        let (key, value) = part.split_once('=').unwrap_or((part, ""));
        (key == name).then(|| super::window::decode_uri_component(value).unwrap_or_default())
    });
    found.next()
}

/// Posts JSON to the parent page, if there is one and it has this origin.
pub(crate) fn post_to_parent(json: &str, origin: &str) {
    let this_window = window();
    if let Ok(Some(parent)) = this_window.parent()
        && !js_sys::Object::is(&parent, &this_window)
        && let Ok(message) = js_sys::JSON::parse(json)
    {
        // The browser rejects an invalid origin.
        let _ = parent.post_message(&message, origin);
    }
}

/// Click handler that points a link at this page without the query string.
pub(crate) fn point_link_at_full_page(event: &web_sys::MouseEvent) {
    let link = event
        .target()
        .and_then(|t| t.dyn_into::<web_sys::HtmlAnchorElement>().ok());
    if let Some(link) = link {
        link.set_href(&url_without_query());
    }
}
