//! Replaces `glob`, in order to run RustPython's build script without the user's environment.
//!
//! The build script of `rustpython-vm` 0.5 writes all its environment variables into the
//! interpreter, including any secrets. It has no option against that, but it first calls [`glob`].
//! Cargo applies a `[patch]` to every build, so this also protects a plain `cargo install`.

use std::convert::Infallible;
use std::env;
use std::iter::{Empty, empty};
use std::path::PathBuf;
use std::process::{Command, exit};

/// Set only in the restarted build script.
const RESTARTED: &str = "LIGHTCONE_EMPTY_ENVIRONMENT";

/// Finds no files. RustPython only asks which of its own files Cargo should watch, and those of a
/// published package never change.
///
/// # Panics
/// If another package calls it, since that would need the real `glob`.
pub fn glob(_pattern: &str) -> Result<Empty<Result<PathBuf, Infallible>>, Infallible> {
    if env::var_os(RESTARTED).is_none() {
        match env::var("CARGO_PKG_NAME").as_deref() {
            Ok("rustpython-vm") => restart_build_script(),
            Ok("rustpython-pylib") => {}
            _ => panic!("core/python/empty-environment replaces glob, and only suits RustPython"),
        }
    }
    Ok(empty())
}

fn restart_build_script() -> ! {
    let variable = |name| env::var_os(name).expect("Cargo sets this for every build script");
    let status = Command::new(env::current_exe().expect("the build script is a file"))
        .env_clear()
        .env(RESTARTED, "1")
        .env("TARGET", variable("TARGET"))
        .env("OUT_DIR", variable("OUT_DIR"))
        // If the script found git, it would embed the branch and commit of the enclosing repository.
        .env("PATH", "")
        .status()
        .expect("the build script can start itself");
    // The script has listed even these variables, and code for them would embed this file's path.
    let list = PathBuf::from(variable("OUT_DIR")).join("env_vars.rs");
    std::fs::write(list, "sysvars! {}").expect("a build script may write to OUT_DIR");
    exit(status.code().unwrap_or(1))
}
