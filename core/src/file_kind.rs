//! Says what a text seems to be.

pub use crate::released::file_kind::{is_script_file, may_be_script};

pub use lightcone_file_kind::{FileKind, is_scenario};
