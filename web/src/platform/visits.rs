//! What the page remembers of earlier visits.

use super::{store, stored};

const STORED_TAKEN: &str = "lightcone.guided";

pub(crate) fn no_guide_taken() -> bool {
    stored(STORED_TAKEN).is_none()
}

pub(crate) fn guide_taken() {
    store(STORED_TAKEN, "yes");
}

const STORED_HINTS: &str = "lightcone.hints";

/// A bit mask of the hints that the user has followed.
pub(crate) fn hints_followed() -> u8 {
    stored(STORED_HINTS).and_then(|text| text.parse().ok()).unwrap_or_default()
}

pub(crate) fn keep_hints(followed: u8) {
    store(STORED_HINTS, &followed.to_string());
}
