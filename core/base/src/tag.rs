//! Short inline strings that are `Copy`.

use serde::{Serialize, Serializer};
use std::fmt;

/// Capacity, including the ellipsis.
const BYTES_MAX: usize = 22;
/// Marks a truncated name.
const CUT: &str = "…";

/// A short name stored inline, cheap enough to build for every record. Longer names are truncated.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct Tag {
    len: u8,
    bytes: [u8; BYTES_MAX],
}

impl Tag {
    pub fn new(name: &str) -> Tag {
        Tag::list([name])
    }

    /// Joins names with commas.
    pub fn list<'a>(names: impl IntoIterator<Item = &'a str>) -> Tag {
        let mut tag = Tag::default();
        for (i, name) in names.into_iter().enumerate() {
            let letters = (if i == 0 { "" } else { ", " }).chars().chain(name.chars());
            for letter in letters.map(|c| if c.is_control() { ' ' } else { c }) {
                if !tag.push(letter, CUT.len()) {
                    for letter in CUT.chars() {
                        tag.push(letter, 0);
                    }
                    return tag;
                }
            }
        }
        tag
    }

    pub fn as_str(&self) -> &str {
        str::from_utf8(&self.bytes[..usize::from(self.len)]).expect("a tag ends on a character boundary")
    }

    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Appends a character if at least `free` bytes remain after it.
    fn push(&mut self, letter: char, free: usize) -> bool {
        let (from, to) = (usize::from(self.len), usize::from(self.len) + letter.len_utf8());
        if to + free > BYTES_MAX {
            return false;
        }
        letter.encode_utf8(&mut self.bytes[from..to]);
        self.len = to as u8;
        true
    }
}

impl fmt::Debug for Tag {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self.as_str(), f)
    }
}

impl Serialize for Tag {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(self.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::Tag;

    #[test]
    fn a_name_stays_whole_or_says_that_it_goes_on() {
        assert!(Tag::new("").is_empty() && Tag::default().as_str().is_empty());
        assert_eq!(Tag::new("printer").as_str(), "printer");
        assert_eq!(Tag::list(["a", "b\n", "ä"]).as_str(), "a, b , ä");
        assert_eq!(Tag::new("a lock with a rather long name").as_str(), "a lock with a rathe…");
        // Truncation never splits a multi-byte character.
        assert_eq!(Tag::new("ääääääääääääää").as_str(), "äääääääää…");
        assert_ne!(Tag::new("a"), Tag::new("ab"));
    }
}
