//! The names that methods had in released versions, for code outside this repository.

use crate::json::{JsonValue, Payload};
use crate::shared_vec::SharedVec;

#[doc(hidden)]
impl Payload {
    pub fn shown(&self) -> String {
        self.display_text()
    }
}

#[doc(hidden)]
impl<'a> JsonValue<'a> {
    pub fn at(self, path: String) -> JsonValue<'a> {
        self.with_path(path)
    }
}

#[doc(hidden)]
impl<T: Clone, const BLOCK: usize> SharedVec<T, BLOCK> {
    pub fn first(&self) -> usize {
        self.first_position()
    }
    pub fn run(&self, start: usize, len: usize) -> &[T] {
        self.slice_in_block(start, len)
    }
}
