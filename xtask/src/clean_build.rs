//! Builds what will be published without the user's environment. RustPython writes all environment
//! variables of its build into the binary, including any secrets.
//!
//! Such a build has its own target folder, because Cargo does not rebuild RustPython when the
//! variables change.

use crate::process::{cargo, run};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;

/// No other build may use this folder, because cargo does not rebuild RustPython when the
/// environment changes.
pub(crate) const TARGET_FOLDER: &str = "target/clean";
/// The variables that compilers need.
pub(crate) const VARIABLES: &str = "PATH HOME CARGO_HOME RUSTUP_HOME RUSTUP_TOOLCHAIN TMPDIR \
                                    SDKROOT DEVELOPER_DIR USERPROFILE SystemRoot SystemDrive TEMP \
                                    TMP PATHEXT ProgramData ProgramFiles ProgramFiles(x86) LIB \
                                    INCLUDE";

/// A cargo command with these arguments and flags for rustc.
pub(crate) fn clean_cargo(root: &Path, args: &[&str], flags: &[&str]) -> Result<Command, String> {
    // Downloads may need proxies and tokens from the environment.
    run(&mut cargo(root, &["fetch", "--quiet"]))?;
    let mut all_flags = OsString::from(
        flags
            .iter()
            .flat_map(|flag| [flag, "\u{1f}"])
            .collect::<String>(),
    );
    all_flags.push(path_flags());
    let mut build = cargo(root, args);
    build
        .args(["--offline", "--target-dir", TARGET_FOLDER])
        .env_clear();
    build.envs(
        VARIABLES
            .split_whitespace()
            .filter_map(|name| Some((name, std::env::var_os(name)?))),
    );
    build.env("CARGO_ENCODED_RUSTFLAGS", all_flags);
    Ok(build)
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
