//! Builds what will be published without the user's environment. RustPython writes all environment variables of its
//! build into the binary, including any secrets.

use crate::dist::path_flags;
use crate::process::{cargo, run};
use std::ffi::OsString;
use std::path::Path;
use std::process::Command;

/// The variables that compilers need.
const VARIABLES: &str = "PATH HOME CARGO_HOME RUSTUP_HOME RUSTUP_TOOLCHAIN TMPDIR SDKROOT DEVELOPER_DIR USERPROFILE \
    SystemRoot SystemDrive TEMP TMP PATHEXT ProgramData ProgramFiles ProgramFiles(x86) LIB INCLUDE";

/// A cargo command with these arguments and flags for rustc. No other build may use its `target_dir`, because cargo does
/// not rebuild RustPython when the environment changes.
pub(crate) fn clean_cargo(root: &Path, args: &[&str], target_dir: &str, flags: &[&str]) -> Result<Command, String> {
    // Downloads may need proxies and tokens from the environment.
    run(&mut cargo(root, &["fetch", "--quiet"]))?;
    let mut all_flags = OsString::from(flags.iter().flat_map(|flag| [flag, "\u{1f}"]).collect::<String>());
    all_flags.push(path_flags(root));
    let mut build = cargo(root, args);
    build.args(["--offline", "--target-dir", target_dir]).env_clear();
    build.envs(VARIABLES.split_whitespace().filter_map(|name| Some((name, std::env::var_os(name)?))));
    build.env("CARGO_ENCODED_RUSTFLAGS", all_flags);
    Ok(build)
}
