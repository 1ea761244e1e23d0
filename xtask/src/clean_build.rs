//! Builds what will be published, without this machine's paths.

use crate::process::cargo;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;

/// These builds have their own flags. In a shared folder, they and the ordinary builds would replace
/// each other's crates.
pub(crate) const TARGET_FOLDER: &str = "target/clean";

/// A cargo command with these arguments and flags for rustc.
pub(crate) fn clean_cargo(root: &Path, args: &[&str], flags: &[&str]) -> Command {
    let mut build = cargo(root, args);
    build
        .args(["--target-dir", TARGET_FOLDER])
        .env("CARGO_ENCODED_RUSTFLAGS", encode_flags(flags));
    build
}

/// These flags and the [`path_flags`], as Cargo reads them from its variable.
pub(crate) fn encode_flags(flags: &[&str]) -> OsString {
    let separated = flags.iter().flat_map(|flag| [flag, "\u{1f}"]);
    let mut encoded = OsString::from(separated.collect::<String>());
    encoded.push(path_flags());
    encoded
}

/// Flags that keep local paths out of panic messages. Those of our crates are relative already, and
/// naming the project's folder would keep clones from sharing what they have compiled.
pub(crate) fn path_flags() -> OsString {
    let mut flags = OsString::new();
    let home = std::env::home_dir();
    let cargo_home = std::env::var_os("CARGO_HOME")
        .map(PathBuf::from)
        .or_else(|| Some(home.as_ref()?.join(".cargo")));
    // The last prefix that matches counts.
    for (folder, name) in [(home, "=home"), (cargo_home, "=cargo")] {
        let Some(folder) = folder else { continue };
        flags.push(if flags.is_empty() {
            "--remap-path-prefix="
        } else {
            "\u{1f}--remap-path-prefix="
        });
        flags.push(folder);
        flags.push(name);
    }
    flags
}
