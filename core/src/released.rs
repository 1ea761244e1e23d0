//! The released forms of types and functions that the inner crates have since changed. Each
//! converts to the current form. Released code that nothing else uses is here too.

pub(crate) mod export;
pub(crate) mod file_kind;
pub(crate) mod overview;
pub(crate) mod program;
pub(crate) mod script;
pub(crate) mod view;
