//! The released forms of types and functions that the inner crates have since changed. Each
//! converts to the current form.

pub(crate) mod export;
pub(crate) mod file_kind;
pub(crate) mod grading;
pub(crate) mod script;
pub(crate) mod view;
