//! The linters and type checkers.

use super::counts::TestCounts;
use crate::process::{cargo, command};
use crate::tools::{self, node, pip};
use crate::{bench, python};
use std::path::Path;

const DENY_WARNINGS: [&str; 3] = ["--", "-D", "warnings"];

pub(super) fn format(root: &Path, count: &mut TestCounts) -> Result<(), String> {
    tools::component(root, "fmt", "rustfmt")?;
    count.check(&mut cargo(root, &["fmt", "--all", "--check"]))
}

/// Lints the native crates and their tests. The build of the split page lints the Yew components.
pub(super) fn native(root: &Path, args: &[String], count: &mut TestCounts) -> Result<(), String> {
    let mut clippy = cargo(root, &["clippy", "--quiet", "--tests"]);
    count.check(clippy.args(args).args(DENY_WARNINGS))
}

/// The splitter is outside the workspace.
pub(super) fn splitter(root: &Path, count: &mut TestCounts) -> Result<(), String> {
    let args = [
        "clippy",
        "--locked",
        "--manifest-path",
        "xtask/split/Cargo.toml",
        "--target-dir",
        "target/xtask",
    ];
    count.check(cargo(root, &args).args(DENY_WARNINGS))
}

/// Lints what no build of the full suite passes through Clippy. Checking the dependencies takes
/// minutes.
pub(super) fn other_targets(root: &Path, count: &mut TestCounts) -> Result<(), String> {
    let page = [
        "clippy",
        "--package=lightcone-web",
        "--profile=web-dev",
        "--target",
        tools::WASM_TARGET,
    ];
    let mut commands = vec![cargo(root, &page), python::cargo_command(root, "clippy")?];
    match bench::anysystem_cargo(root, "clippy") {
        Some(clippy) => commands.push(clippy),
        None => count.skip(
            1,
            "The benchmark of anysystem was not checked: it needs Python.",
        ),
    }
    count.check_all(
        commands
            .iter_mut()
            .map(|clippy| clippy.arg("--no-deps").args(DENY_WARNINGS)),
    )
}

/// Checks JavaScript, TypeScript and Python. A checker that cannot be installed counts as skipped.
pub(super) fn scripts(root: &Path, count: &mut TestCounts) -> Result<(), String> {
    let mut checks = Vec::from(node::linters(root));
    if let Err(why) = node::packages(root) {
        count.skip(
            checks.drain(..).len(),
            &format!("The JavaScript and TypeScript files were not checked: {why}."),
        );
    }
    let types = "check --python-version 3.14 --extra-search-path core/python/runtime core/python";
    for (tool, version, args) in [
        ("ruff", "0.17.9", "check --no-cache"),
        ("ty", "1.6.0", types),
    ] {
        match pip::package(root, tool, version) {
            Ok(folder) => checks.push(command(
                root,
                folder.join("bin").join(tool),
                &Vec::from_iter(args.split(' ')),
            )),
            Err(why) => count.skip(1, &format!("The Python files were not checked: {why}.")),
        }
    }
    count.check_all(&mut checks)
}
