//! The functions of `file_kind` that now take the list of labs.

use lightcone_labs::BUILT_IN;

/// [`lightcone_file_kind::may_be_script`] with the built-in labs.
pub fn may_be_script(text: &str) -> bool {
    lightcone_file_kind::may_be_script(BUILT_IN, text)
}

/// [`lightcone_file_kind::is_script_file`] with the built-in labs.
pub fn is_script_file(name: &str, text: &str) -> bool {
    lightcone_file_kind::is_script_file(BUILT_IN, name, text)
}
