//! Typst, for testing the Typst export. Its Python package installs in seconds, whereas cargo would take many minutes.
//! Tests print a note if it is missing.

use super::install;
use crate::process::{command, on_path, output};
use std::path::{Path, PathBuf};
use std::process::Command;

/// The package and its version; also the name of its folder in the tool cache.
const PACKAGE: &str = "typst==0.15.2";

fn folder() -> Option<PathBuf> {
    install::cache_folder().ok().map(|cache| cache.join(PACKAGE))
}

/// Installs the package into the tool cache, if Python is on PATH and `typst` is not.
pub(crate) fn fetch(root: &Path) {
    if on_path("typst").is_some() || on_path("python3").is_none() || folder().is_none_or(|folder| folder.is_dir()) {
        return;
    }
    let got = install::install(PACKAGE, |to| {
        let pip = ["-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--target"];
        let mut pip = command(root, "python3", &pip);
        output(pip.arg(to).arg(PACKAGE)).map(drop).ok_or_else(|| "pip could not install it".into())
    });
    if let Err(why) = got {
        println!("Typst is missing: {why}.");
    }
}

/// Prepends the package to a command's `PYTHONPATH`.
pub(crate) fn offer(to: &mut Command) {
    let own = std::env::var_os("PYTHONPATH").unwrap_or_default();
    let all = folder().into_iter().chain(std::env::split_paths(&own).filter(|path| !path.as_os_str().is_empty()));
    if let Ok(all) = std::env::join_paths(all) {
        to.env("PYTHONPATH", all);
    }
}
