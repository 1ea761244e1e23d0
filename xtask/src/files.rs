//! File operations whose errors name the file.

use sha2::{Digest, Sha256};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use std::{fs, io};

pub(crate) fn error(verb: &str, path: &Path, error: &io::Error) -> String {
    format!("cannot {verb} {}: {error}", path.display())
}

pub(crate) fn read(file: &Path) -> Result<Vec<u8>, String> {
    fs::read(file).map_err(|e| error("read", file, &e))
}

pub(crate) fn read_text(file: &Path) -> Result<String, String> {
    fs::read_to_string(file).map_err(|e| error("read", file, &e))
}

fn make_parent(path: &Path) -> Result<(), String> {
    let folder = path.parent().unwrap_or(path);
    fs::create_dir_all(folder).map_err(|e| error("make", folder, &e))
}

/// Also makes the file's folder, as do the other functions that write.
pub(crate) fn write(file: &Path, contents: impl AsRef<[u8]>) -> Result<(), String> {
    make_parent(file)?;
    fs::write(file, contents).map_err(|e| error("write", file, &e))
}

pub(crate) fn copy(from: &Path, to: &Path) -> Result<(), String> {
    make_parent(to)?;
    fs::copy(from, to)
        .map(drop)
        .map_err(|e| error("copy", from, &e))
}

pub(crate) fn rename(from: &Path, to: &Path) -> Result<(), String> {
    make_parent(to)?;
    fs::rename(from, to).map_err(|e| error("make", to, &e))
}

/// A path beside this one that no other thread or process uses.
pub(crate) fn temporary_beside(path: &Path) -> PathBuf {
    static COUNT: AtomicU32 = AtomicU32::new(0);
    path.with_added_extension(format!(
        "tmp-{}-{}",
        std::process::id(),
        COUNT.fetch_add(1, Relaxed)
    ))
}

/// Does nothing if the folder is missing.
pub(crate) fn remove_folder(folder: &Path) -> Result<(), String> {
    match fs::remove_dir_all(folder) {
        Err(e) if e.kind() != io::ErrorKind::NotFound => Err(error("remove", folder, &e)),
        _ => Ok(()),
    }
}

pub(crate) fn replace_folder(folder: &Path, replacement: &Path) -> Result<(), String> {
    remove_folder(folder)?;
    rename(replacement, folder)
}

/// Every file below a folder, in order.
pub(crate) fn below(folder: &Path) -> Result<Vec<PathBuf>, String> {
    let mut found = Vec::new();
    let entries = fs::read_dir(folder).map_err(|e| error("read", folder, &e))?;
    for entry in entries.flatten() {
        let path = entry.path();
        if path.is_dir() {
            found.extend(below(&path)?);
        } else {
            found.push(path);
        }
    }
    found.sort();
    Ok(found)
}

/// The same as relative paths, with `/` on every system.
pub(crate) fn names(folder: &Path) -> Result<Vec<String>, String> {
    let name = |file: &PathBuf| {
        file.strip_prefix(folder)
            .unwrap_or(file)
            .to_string_lossy()
            .replace('\\', "/")
    };
    Ok(below(folder)?.iter().map(name).collect())
}

/// The same without hidden files and backups, such as the `.DS_Store` of macOS. Use it for the
/// project's own folders.
pub(crate) fn source_names(folder: &Path) -> Result<Vec<String>, String> {
    let is_clutter = |part: &str| part.starts_with(['.', '#']) || part.ends_with('~');
    let mut names = names(folder)?;
    names.retain(|name| !name.split('/').any(is_clutter));
    Ok(names)
}

pub(crate) fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// A content hash of twelve hex digits.
pub(crate) fn fingerprint(parts: &[&[u8]]) -> String {
    let mut hash = Sha256::new();
    for part in parts {
        hash.update((part.len() as u64).to_le_bytes());
        hash.update(part);
    }
    hex(&hash.finalize()[..6])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_systems_and_editors_leave_behind_is_no_source() {
        let folder = temporary_beside(&std::env::temp_dir().join("sources"));
        for name in ["figures/.DS_Store", "figures/a.png", "._a.md", "a.md~"] {
            write(&folder.join(name), "").unwrap();
        }
        assert_eq!(source_names(&folder).unwrap(), ["figures/a.png"]);
        remove_folder(&folder).unwrap();
    }

    #[test]
    fn a_fingerprint_follows_from_every_part() {
        assert_eq!(fingerprint(&[b"a", b"b"]).len(), 12);
        assert_ne!(fingerprint(&[b"a", b"b"]), fingerprint(&[b"ab", b""]));
    }
}
