//! Replaces version 1 of `unicode_names2`. RustPython depends on two versions, whose tables for
//! `"\N{BULLET}"` would each be a sixth of the interpreter's download.

pub use current::character;
