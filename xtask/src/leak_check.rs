//! Checks that the build's environment variables are not in what is published. RustPython would
//! embed them without `core/python/empty-environment`.
//!
//! The alias in `.cargo/config.toml` sets the marker for every `cargo xtask` command, not only for
//! the tests. Cargo does not rebuild RustPython when the environment changes, so the interpreter
//! under test may come from an earlier command or another clone.

use crate::files;
use std::path::Path;

const VARIABLE: &str = "LIGHTCONE_LEAK_MARKER";

/// The marker in this process's environment; `None` if xtask was started without the alias.
pub(crate) fn marker() -> Option<String> {
    std::env::var(VARIABLE)
        .ok()
        .filter(|value| !value.is_empty())
}

/// Fails if any file in a folder contains the marker.
pub(crate) fn check(site: &Path, marker: &str) -> Result<(), String> {
    for file in files::below(site)? {
        let bytes = files::read(&file)?;
        if String::from_utf8_lossy(&bytes).contains(marker) {
            return Err(format!(
                "{} contains the value of {VARIABLE}, so the build leaks its environment. After \
                 fixing that, delete target/clean and the cache folder, which keep the leak",
                file.display()
            ));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_alias_sets_the_marker() {
        assert!(include_str!("../../.cargo/config.toml").contains(&format!("env.{VARIABLE}=")));
    }

    #[test]
    fn a_marker_is_found_in_a_binary_file_in_a_subfolder() {
        let site =
            std::env::temp_dir().join(format!("lightcone-leak-check-{}", std::process::id()));
        std::fs::create_dir_all(site.join("python")).expect("the temporary folder is writable");
        std::fs::write(site.join("python/a.wasm"), b"\0asm\xff\xe2marker-1\x80")
            .expect("the folder is writable");
        let results = ["marker-1", "marker-2"].map(|marker| check(&site, marker));
        let _ = std::fs::remove_dir_all(site);
        assert!(
            matches!(&results, [Err(error), Ok(())] if error.contains("a.wasm")),
            "{results:?}"
        );
    }
}
