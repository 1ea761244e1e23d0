//! Lifts RustPython's limit of 32,767 references to one object in WebAssembly.
//!
//! Every object refers to its class, so that is also the limit for all strings together. Version
//! 0.5 reserves half of the counter for weak references, which it never counts there:
//! <https://github.com/RustPython/RustPython/issues/8469>.
//!
//! Version 0.6 has the fix, but changes the trace hashes of released programs: it orders `a & b` like
//! the smaller set instead of like `b`, and rewords dozens of error messages.

use crate::process::cargo_packages;
use std::path::{Path, PathBuf};
use std::{fs, io};

const PACKAGE: &str = "rustpython-common";
/// Relative to the project's root.
const PATCHED_FOLDER: &str = "target/clean/rustpython-common";
const FILE: &str = "src/refcount.rs";
const OLD_LINE: &str = "const WEAK_WIDTH: u32 = TOTAL_COUNT_WIDTH / 2;";
pub(crate) const NEW_LINE: &str = "const WEAK_WIDTH: u32 = 1;";

/// Makes a patched copy of the package, and returns the option that makes cargo use it. Unlike
/// `[patch]`, a path override leaves `Cargo.lock` alone.
pub(super) fn prepare(root: &Path) -> Result<String, String> {
    let original =
        package_folder(root).ok_or(format!("`cargo metadata` does not list {PACKAGE}"))?;
    copy_patched(&original, &root.join(PATCHED_FOLDER))
        .map_err(|e| format!("cannot patch {PACKAGE}: {e}"))?;
    Ok(format!("--config=paths=['{PATCHED_FOLDER}']"))
}

fn package_folder(root: &Path) -> Option<PathBuf> {
    let package = cargo_packages(root, &[])?
        .into_iter()
        .find(|package| package["name"] == PACKAGE)?;
    Some(
        Path::new(package["manifest_path"].as_str()?)
            .parent()?
            .into(),
    )
}

fn copy_patched(from: &Path, to: &Path) -> io::Result<()> {
    if from.is_dir() {
        fs::create_dir_all(to)?;
        return fs::read_dir(from)?.try_for_each(|entry| {
            let name = entry?.file_name();
            copy_patched(&from.join(&name), &to.join(name))
        });
    }
    let bytes = if from.ends_with(FILE) {
        patch(&fs::read_to_string(from)?)?.into()
    } else if from.ends_with("src/lib.rs") {
        // Cargo hides the warnings of a published package, but not those of a copy.
        format!("#![allow(warnings)] {}", fs::read_to_string(from)?).into()
    } else {
        fs::read(from)?
    };
    // A new modification time would rebuild the whole interpreter.
    if fs::read(to).is_ok_and(|old| old == bytes) {
        Ok(())
    } else {
        fs::write(to, bytes)
    }
}

fn patch(source: &str) -> io::Result<String> {
    if !source.contains(OLD_LINE) {
        return Err(io::Error::other(format!("{FILE} has no line `{OLD_LINE}`")));
    }
    Ok(source.replace(OLD_LINE, NEW_LINE))
}
