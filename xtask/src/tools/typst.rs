//! Typst, for testing the Typst export. Its Python package installs in seconds, whereas cargo would
//! take many minutes. Its test is skipped if it is missing.

use super::install::Entry;
use super::pip;
use crate::process::on_path;
use std::path::{Path, PathBuf};
use std::process::Command;

const PACKAGE: &str = "typst";
const VERSION: &str = "0.15.2";

fn folder() -> Option<PathBuf> {
    Some(Entry::new(PACKAGE, VERSION).ok()?.folder)
}

/// Installs the package into the tool cache, unless `typst` is on PATH.
pub(crate) fn fetch(root: &Path) {
    if on_path("typst").is_none()
        && let Err(why) = pip::package(root, PACKAGE, VERSION)
    {
        println!("Typst is missing: {why}.");
    }
}

/// Prepends the package to a command's `PYTHONPATH`.
pub(crate) fn add_to_python_path(to: &mut Command) {
    let own = std::env::var_os("PYTHONPATH").unwrap_or_default();
    let all = folder()
        .into_iter()
        .chain(std::env::split_paths(&own).filter(|path| !path.as_os_str().is_empty()));
    if let Ok(all) = std::env::join_paths(all) {
        to.env("PYTHONPATH", all);
    }
}
