//! Writes the URL fragment that holds a whole run.
//!
//! Version 2 is `v=2&lab=…&z=…&t=…&…&k=…`. `z` is the scenario's JSON, as [`pack`] writes it.
//! Readable fields follow. `k` is the xxHash32 of everything before it, as eight hex digits.

use super::pack;
use lightcone_scenario::Shared;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use xxhash_rust::xxh32::xxh32;

/// The version that is written.
pub const VERSION: u32 = 2;
/// Escapes the same characters as `encodeURIComponent`.
const URI_COMPONENT_ESCAPES: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'_')
    .remove(b'.')
    .remove(b'!')
    .remove(b'~')
    .remove(b'*')
    .remove(b'\'')
    .remove(b'(')
    .remove(b')');

/// Encodes the value of a field.
pub fn percent_encode(text: &str) -> String {
    utf8_percent_encode(text, URI_COMPONENT_ESCAPES).to_string()
}

/// The value of `k` for the text before it.
pub fn checksum(text: &str) -> String {
    format!("{:08x}", xxh32(text.as_bytes(), VERSION))
}

/// Writes a link to a run. `extra_fields` has further fields, such as the cursor and view settings.
pub fn write_fragment(lab: &str, scenario: &Shared, extra_fields: &[(&str, String)]) -> String {
    let packed = pack(&scenario.json_line());
    let mut link = format!("v={VERSION}&lab={}&z={packed}", percent_encode(lab));
    for (key, value) in extra_fields {
        link += &format!("&{key}={}", percent_encode(value));
    }
    let digest = checksum(&link);
    link + "&k=" + &digest
}
