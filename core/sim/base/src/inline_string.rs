//! Short inline strings that are `Copy`.

use serde::{Serialize, Serializer};
use std::fmt;

/// Capacity, including the ellipsis.
const BYTES_MAX: usize = 22;
/// Marks a truncated name.
const ELLIPSIS: &str = "…";

/// A short name stored inline, cheap enough to build for every record. Longer names are truncated.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct InlineString {
    len: u8,
    bytes: [u8; BYTES_MAX],
}

impl InlineString {
    pub fn new(name: &str) -> InlineString {
        InlineString::list([name])
    }

    /// Joins names with commas.
    pub fn list<'a>(names: impl IntoIterator<Item = &'a str>) -> InlineString {
        let mut string = InlineString::default();
        for (i, name) in names.into_iter().enumerate() {
            let chars = (if i == 0 { "" } else { ", " }).chars().chain(name.chars());
            for character in chars.map(|c| if c.is_control() { ' ' } else { c }) {
                if !string.try_push(character, ELLIPSIS.len()) {
                    for character in ELLIPSIS.chars() {
                        string.try_push(character, 0);
                    }
                    return string;
                }
            }
        }
        string
    }

    pub fn as_str(&self) -> &str {
        str::from_utf8(&self.bytes[..usize::from(self.len)])
            .expect("an inline string ends on a character boundary")
    }

    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Appends a character if at least `reserved_bytes` bytes remain after it.
    fn try_push(&mut self, character: char, reserved_bytes: usize) -> bool {
        let from = usize::from(self.len);
        let to = from + character.len_utf8();
        if to + reserved_bytes > BYTES_MAX {
            return false;
        }
        character.encode_utf8(&mut self.bytes[from..to]);
        self.len = to as u8;
        true
    }
}

impl fmt::Debug for InlineString {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self.as_str(), f)
    }
}

impl Serialize for InlineString {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}
