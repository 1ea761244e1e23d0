//! Says what a text seems to be, so that a file in the wrong place gets one sentence and not a
//! parser's complaint.

use lightcone_labs::BUILT_IN;

pub use lightcone_file_kind::*;

/// [`lightcone_file_kind::may_be_script`] with the built-in labs.
pub fn may_be_script(text: &str) -> bool {
    lightcone_file_kind::may_be_script(BUILT_IN, text)
}

/// [`lightcone_file_kind::is_script_file`] with the built-in labs.
pub fn is_script_file(name: &str, text: &str) -> bool {
    lightcone_file_kind::is_script_file(BUILT_IN, name, text)
}
