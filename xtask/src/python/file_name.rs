//! Names the interpreter's wasm file after its sources, so that a page never loads another
//! version's interpreter.
//!
//! `web/build.rs` includes this file. The page is built before the interpreter, so it cannot use a
//! hash of the result.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;

/// What the interpreter is built from, relative to the project's root.
pub(crate) const SOURCES: [&str; 4] = [
    "core/python",
    "web/python",
    "xtask/src/python",
    "Cargo.lock",
];

/// A name such as `python-0123456789abcdef.wasm`.
pub(crate) fn file_name(root: &Path) -> std::io::Result<String> {
    let mut hasher = DefaultHasher::new();
    SOURCES
        .iter()
        .try_for_each(|source| hash_contents(&root.join(source), &mut hasher))?;
    Ok(format!("python-{:016x}.wasm", hasher.finish()))
}

fn hash_contents(path: &Path, hasher: &mut DefaultHasher) -> std::io::Result<()> {
    if path.is_dir() {
        let mut entries = std::fs::read_dir(path)?
            .map(|entry| Ok(entry?.path()))
            .collect::<std::io::Result<Vec<_>>>()?;
        entries.sort();
        return entries
            .iter()
            .try_for_each(|entry| hash_contents(entry, hasher));
    }
    // Editors' temporary files could appear between the two builds.
    if path.extension().is_some_and(|extension| {
        ["rs", "py", "toml", "lock"]
            .iter()
            .any(|known| extension == *known)
    }) {
        std::fs::read(path)?.hash(hasher);
    }
    Ok(())
}
