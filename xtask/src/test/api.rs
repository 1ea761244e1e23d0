//! Compares the public API of `lightcone-core` with its committed snapshot.
//!
//! The crate lists its exports, but a method, field or variant that is added to one of those types
//! is exported without a change to the lists. The snapshot makes that show in a diff.

mod signature;
mod snapshot;

use super::rustdoc;
use crate::files;
use std::path::Path;

const SNAPSHOT: &str = "core/api.txt";

pub(super) fn check(root: &Path) -> Result<(), String> {
    let current = snapshot::write(&rustdoc::document(root, &rustdoc::target_folder(root))?);
    let file = root.join(SNAPSHOT);
    if std::env::var_os("UPDATE_EXPECT").is_some() {
        return files::write(&file, current);
    }
    match first_difference(&files::read_text(&file)?, &current) {
        None => Ok(()),
        Some(difference) => Err(format!(
            "the API of lightcone-core differs from {SNAPSHOT} {difference}; if that is intended, \
             run `cargo xtask test api` with UPDATE_EXPECT=1, and review the diff"
        )),
    }
}

fn first_difference(committed: &str, current: &str) -> Option<String> {
    let mut old_lines = committed.lines();
    let mut new_lines = current.lines();
    for number in 1.. {
        match (old_lines.next(), new_lines.next()) {
            (None, None) => break,
            (old, new) if old == new => {}
            (old, new) => {
                let [old, new] = [old, new].map(|line| line.unwrap_or_default().trim());
                return Some(format!(
                    "in line {number}: it has `{new}` instead of `{old}`"
                ));
            }
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_added_or_removed_line_is_a_difference() {
        assert_eq!(first_difference("a\nb\n", "a\nb\n"), None);
        assert_eq!(
            first_difference("a\n", "a\n    b\n").unwrap(),
            "in line 2: it has `b` instead of ``"
        );
        assert_eq!(
            first_difference("a\nb\n", "b\n").unwrap(),
            "in line 1: it has `b` instead of `a`"
        );
    }
}
