//! Lists and reads the project's source files.

use std::path::{Path, PathBuf};

/// The source folders of all workspace members.
pub(crate) const ALL: [&str; 6] = [
    "core",
    "cli/src",
    "web/src",
    "web/model/src",
    "xtask/src",
    "examples/token-ring/src",
];

/// The project's folder.
pub(crate) fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

fn collect(folder: &Path, files: &mut Vec<(String, String)>) {
    // A folder that has moved must not silently escape the checks.
    let entries = std::fs::read_dir(folder)
        .unwrap_or_else(|e| panic!("cannot read {}: {e}", folder.display()));
    for entry in entries {
        let path = entry.expect("a source folder is readable").path();
        if path.is_dir() {
            collect(&path, files);
        } else if path.extension().is_some_and(|e| e == "rs") {
            let name = path
                .strip_prefix(root())
                .unwrap_or(&path)
                .to_string_lossy()
                .replace('\\', "/");
            files.push((
                name,
                std::fs::read_to_string(&path).expect("a source file is text"),
            ));
        }
    }
}

/// Name and text of every source file below some folders of the workspace.
pub(crate) fn sources(folders: &[&str]) -> Vec<(String, String)> {
    let mut files = Vec::new();
    for folder in folders {
        collect(&root().join(folder), &mut files);
    }
    files.retain(|(name, _)| name.contains("/src/"));
    files.sort();
    assert!(!files.is_empty(), "{folders:?} have sources");
    files
}

/// The numbered lines before the test module, with comments removed.
pub(crate) fn code(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let tests = text
        .lines()
        .position(|l| l.trim_start() == "mod tests {")
        .unwrap_or(usize::MAX);
    text.lines()
        .enumerate()
        .take_while(move |(i, _)| *i < tests)
        .map(|(i, line)| {
            let line = line.split("//").next().unwrap_or(line);
            (i + 1, line)
        })
}
