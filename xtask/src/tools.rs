//! Finds or installs the wasm target and rustup's components. The submodules do the same for other
//! tools.

pub(crate) mod browser;
pub(crate) mod debian;
pub(crate) mod install;
pub(crate) mod node;
pub(crate) mod pip;
pub(crate) mod programs;
pub(crate) mod typst;

use crate::process::{cargo, command, on_path, output, run};
use std::path::Path;

pub(crate) const WASM_TARGET: &str = "wasm32-unknown-unknown";
/// Major, minor and patch.
pub(crate) type Version = (u32, u32, u32);

/// Adds the wasm target if it is missing.
pub(crate) fn wasm_target(root: &Path) -> Result<(), String> {
    let libraries = output(&mut command(
        root,
        "rustc",
        &["--print", "target-libdir", "--target", WASM_TARGET],
    ));
    if libraries.is_some_and(|folder| Path::new(folder.trim()).is_dir()) {
        return Ok(());
    }
    if on_path("rustup").is_none() {
        return Err(format!(
            "Rust's target {WASM_TARGET} is missing and there is no rustup to add it: install it \
             with the package manager that Rust came from"
        ));
    }
    run(&mut command(
        root,
        "rustup",
        &["target", "add", WASM_TARGET],
    ))
}

/// Adds a rustup component if its cargo subcommand is missing.
pub(crate) fn component(root: &Path, subcommand: &str, component: &str) -> Result<(), String> {
    if output(&mut cargo(root, &[subcommand, "--version"])).is_some() {
        return Ok(());
    }
    run(&mut command(
        root,
        "rustup",
        &["component", "add", component],
    ))
}

/// The first version of three numbers in a text such as `trunk 0.21.14 (abc)`.
pub(crate) fn version_in(text: &str) -> Option<Version> {
    text.split_whitespace().find_map(|word| {
        let word = word.trim_start_matches('v');
        let word = word.split(['-', '+']).next().unwrap_or(word);
        let mut parts = word.split('.').map(str::parse::<u32>);
        match (parts.next(), parts.next(), parts.next(), parts.next()) {
            (Some(Ok(a)), Some(Ok(b)), Some(Ok(c)), None) => Some((a, b, c)),
            _ => None,
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_read_from_what_programs_print() {
        assert_eq!(version_in("trunk 0.21.14\n"), Some((0, 21, 14)));
        assert_eq!(
            version_in("wasm-bindgen 0.2.130 (abc 1.2.3)"),
            Some((0, 2, 130))
        );
        assert_eq!(version_in("v20.20.2"), Some((20, 20, 2)));
        assert_eq!(version_in("trunk 0.22.0-beta.1"), Some((0, 22, 0)));
        assert_eq!(version_in("no version at all 1.2"), None);
    }
}
