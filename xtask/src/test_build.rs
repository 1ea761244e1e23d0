//! The native build for `cargo xtask test`, which also lints.
//!
//! Clippy compiles the workspace's crates in the place of rustc. A separate `cargo clippy` would pass every crate and
//! dependency through the compiler once more. Clippy does not promise the same code as rustc, so nothing from this build
//! is published.

use crate::process::{cargo, command, command_line, output, target_folder};
use crate::tools;
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

const PROFILE: &str = "suite";

/// `cargo test` with the suite's profile. Selecting single crates would enable different features of shared
/// dependencies, and rebuild core each time.
pub(crate) fn cargo_test(root: &Path, args: &[&str]) -> Result<Command, String> {
    tools::component(root, "clippy", "clippy")?;
    let mut test = cargo(root, &["test", "--no-fail-fast", "--profile", PROFILE, "--workspace"]);
    test.args(args).env("RUSTC_WORKSPACE_WRAPPER", "clippy-driver");
    Ok(test)
}

/// The path of a program that [`cargo_test`] builds.
pub(crate) fn suite_program(root: &Path, name: &str) -> PathBuf {
    target_folder(root).join(PROFILE).join(format!("{name}{}", std::env::consts::EXE_SUFFIX))
}

/// A compiled set of unit tests or integration tests.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct TestProgram {
    pub(crate) package_folder: PathBuf,
    executable: PathBuf,
    is_integration_test: bool,
}

impl TestProgram {
    /// Whether these are the unit tests of a crate without uncommitted changes. Without Git, every crate counts as changed.
    pub(crate) fn tests_only_unchanged_crate(&self) -> bool {
        let mut status = command(&self.package_folder, "git", &["status", "--porcelain", "--", "."]);
        !self.is_integration_test && output(&mut status).is_some_and(|changes| changes.is_empty())
    }

    /// Runs the tests as cargo would, but with the time of each.
    pub(crate) fn command(&self) -> Command {
        let mut test = command(&self.package_folder, &self.executable, &["-Zunstable-options", "--report-time"]);
        // This unlocks `--report-time`. Passing it through cargo would rebuild the dependencies that watch it.
        test.env("RUSTC_BOOTSTRAP", "1");
        test.env("CARGO_MANIFEST_DIR", &self.package_folder);
        test
    }
}

#[derive(Default)]
pub(crate) struct TestBuild {
    pub(crate) programs: BTreeSet<TestProgram>,
    /// Errors and warnings. Cargo repeats the warnings of crates that are up to date.
    diagnostics: BTreeSet<String>,
}

impl TestBuild {
    /// Builds the targets that `args` select, or else all tests.
    pub(crate) fn run(root: &Path, args: &[&str]) -> Result<TestBuild, String> {
        let mut cargo = cargo_test(root, &["--no-run", "--message-format=json"])?;
        println!("$ {}", command_line(cargo.args(args)));
        let output = cargo.stderr(Stdio::inherit()).output().map_err(|e| format!("cannot start cargo: {e}"))?;
        let build = TestBuild::parse(&String::from_utf8_lossy(&output.stdout));
        if !output.status.success() {
            build.print_diagnostics();
            return Err("the tests do not compile".into());
        }
        if build.programs.is_empty() {
            return Err("cargo reported no test programs".into());
        }
        Ok(build)
    }

    fn parse(messages: &str) -> TestBuild {
        let mut build = TestBuild::default();
        for message in messages.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok()) {
            build.diagnostics.extend(message["message"]["rendered"].as_str().map(String::from));
            if message["profile"]["test"] == true
                && let Some(executable) = message["executable"].as_str()
                && let Some(folder) = message["manifest_path"].as_str().and_then(|path| Path::new(path).parent())
            {
                build.programs.insert(TestProgram {
                    package_folder: folder.into(),
                    executable: executable.into(),
                    is_integration_test: message["target"]["kind"][0] == "test",
                });
            }
        }
        build
    }

    pub(crate) fn deny_warnings(&self) -> Result<(), String> {
        self.print_diagnostics();
        if self.diagnostics.is_empty() { Ok(()) } else { Err("Clippy or the compiler gave warnings".into()) }
    }

    fn print_diagnostics(&self) {
        self.diagnostics.iter().for_each(|diagnostic| print!("{diagnostic}"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ARTIFACTS: &str = r#"
        {"manifest_path":"/a/Cargo.toml","profile":{"test":false},"executable":"/target/tool"}
        {"manifest_path":"/a/Cargo.toml","profile":{"test":false},"executable":null}
        {"manifest_path":"/a/Cargo.toml","profile":{"test":true},"executable":"/target/all-1","target":{"kind":["test"]}}
    "#;

    #[test]
    fn only_test_programs_are_run() {
        let expected =
            TestProgram { package_folder: "/a".into(), executable: "/target/all-1".into(), is_integration_test: true };
        assert_eq!(Vec::from_iter(TestBuild::parse(ARTIFACTS).programs), [expected]);
    }

    #[test]
    fn unit_tests_count_as_unchanged_only_while_git_sees_no_change() {
        let folder = std::env::temp_dir().join(format!("lightcone-unchanged-{}", std::process::id()));
        std::fs::create_dir_all(&folder).expect("the temporary folder is writable");
        let has_git = output(&mut command(&folder, "git", &["init"])).is_some();
        let program = |is_integration_test| TestProgram {
            package_folder: folder.clone(),
            executable: PathBuf::new(),
            is_integration_test,
        };
        assert_eq!(program(false).tests_only_unchanged_crate(), has_git);
        assert!(!program(true).tests_only_unchanged_crate());
        std::fs::write(folder.join("lib.rs"), "").expect("the folder is writable");
        assert!(!program(false).tests_only_unchanged_crate());
        std::fs::remove_dir_all(&folder).expect("the folder is ours");
    }

    #[test]
    fn a_warning_fails_the_lint() {
        let warning = r#"{"message":{"level":"warning","rendered":"warning: unused"}}"#;
        assert!(TestBuild::parse(ARTIFACTS).deny_warnings().is_ok());
        assert!(TestBuild::parse(&format!("{ARTIFACTS}{warning}")).deny_warnings().is_err());
    }
}
