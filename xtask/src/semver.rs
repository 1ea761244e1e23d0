//! Compares the library's public API with that of the last release, using cargo-semver-checks.
//!
//! The tool does not follow re-exports into other crates, so each crate is checked. It would also build each one
//! separately, so it gets rustdoc's JSON from one build of each version.

use crate::process::{cargo, command, output, run, target_folder};
use crate::test_counts::TestCounts;
use crate::tools::{install, version_in};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

const RELEASE: &str = "0a3abb14d72853a6ace8a5dee5990c997bb2a8b0";
const TOOL: &str = "cargo-semver-checks";
/// A new version of Rust may need a newer one, since rustdoc's JSON is unstable.
const TOOL_VERSION: &str = "0.51.0";
/// The only crate below `lightcone-core` from which it re-exports nothing.
const INTERNAL_CRATE: &str = "lightcone-python-rpc";
const RUSTDOC_FLAGS: &str =
    "-Zunstable-options --output-format=json --document-private-items --document-hidden-items --cap-lints=allow";

/// Counts each crate as one test.
pub(crate) fn check(root: &Path, count: &mut TestCounts) -> Result<(), String> {
    if output(&mut command(root, "git", &["cat-file", "-e", RELEASE])).is_none() {
        println!("Skipped the comparison with the released API: it needs `git fetch origin {RELEASE}`.");
        count.skipped += 1;
        return Ok(());
    }
    let folder = root.join(target_folder(root)).join("semver");
    let release = check_out_release(root, &folder)?;
    let crates = public_crates(&release)?;
    // In a shared target folder, Cargo would take one version's crates for the other's.
    let released_docs = document(&release, &crates, &release.join("target"))?;
    let current_docs = document(root, &crates, &folder.join("current"))?;
    let tool = find_or_install_tool(root)?;
    let mut failed = Vec::new();
    for name in &crates {
        let file = format!("{}.json", name.replace('-', "_"));
        let mut compare = command(root, &tool, &["semver-checks", "--release-type=minor"]);
        compare.arg("--baseline-rustdoc").arg(unhide(&released_docs.join(&file))?);
        let result = run(compare.arg("--current-rustdoc").arg(unhide(&current_docs.join(&file))?));
        count.record(&result);
        failed.extend(result.is_err().then_some(name.as_str()));
    }
    if failed.is_empty() { Ok(()) } else { Err(format!("{TOOL} failed for {}", failed.join(", "))) }
}

fn check_out_release(root: &Path, folder: &Path) -> Result<PathBuf, String> {
    let release = folder.join(&RELEASE[..8]);
    if !release.join(".git").exists() {
        run(command(root, "git", &["clone", "--quiet", "--shared", "--no-checkout", "."]).arg(&release))?;
    }
    run(&mut command(&release, "git", &["--git-dir=.git", "checkout", "--quiet", "--detach", RELEASE]))?;
    Ok(release)
}

fn public_crates(workspace: &Path) -> Result<BTreeSet<String>, String> {
    let args = ["tree", "--package=lightcone-core", "--edges=normal", "--prefix=none"];
    let tree = output(&mut cargo(workspace, &args)).ok_or("cannot list the crates of the release")?;
    let names = tree.lines().filter_map(|line| line.split(' ').next());
    Ok(names.filter(|name| name.starts_with("lightcone-") && *name != INTERNAL_CRATE).map(String::from).collect())
}

/// Returns the folder with one JSON file for each crate.
fn document(workspace: &Path, crates: &BTreeSet<String>, target: &Path) -> Result<PathBuf, String> {
    let mut doc = cargo(workspace, &["doc", "--quiet", "--lib", "--no-deps", "--features=lightcone-core/pdf"]);
    doc.args(crates.iter().map(|name| format!("--package={name}"))).arg("--target-dir").arg(target);
    run(doc.env("RUSTC_BOOTSTRAP", "1").env("RUSTDOCFLAGS", RUSTDOC_FLAGS))?;
    Ok(target.join("doc"))
}

/// Copies rustdoc's JSON without `#[doc(hidden)]`. The tool takes such items for private, but former names must stay.
fn unhide(file: &Path) -> Result<PathBuf, String> {
    let copy = file.with_extension("unhidden.json");
    let json = std::fs::read_to_string(file).map_err(|e| format!("cannot read {}: {e}", file.display()))?;
    let json = json.replace("#[doc(hidden)]", "#[doc(inline)]");
    std::fs::write(&copy, json).map_err(|e| format!("cannot write {}: {e}", copy.display()))?;
    Ok(copy)
}

fn find_or_install_tool(root: &Path) -> Result<PathBuf, String> {
    let name = format!("{TOOL}-{TOOL_VERSION}");
    let cached = install::cache_folder()?.join(&name).join(format!("bin/{TOOL}{}", std::env::consts::EXE_SUFFIX));
    let is_recent = |program: &PathBuf| {
        let printed = output(&mut command(root, program, &["--version"]));
        printed.is_some_and(|text| version_in(&text) >= version_in(TOOL_VERSION))
    };
    if let Some(found) = [PathBuf::from(TOOL), cached.clone()].into_iter().find(is_recent) {
        return Ok(found);
    }
    println!("{TOOL} is missing. Building it takes several minutes; later runs use the cached copy.");
    install::install(&name, |to| {
        // Both of the tool's own profiles optimise it, which takes longer than the check.
        let profile = ["opt-level=0", "lto=false", "codegen-units=16"].map(|s| format!("--config=profile.release.{s}"));
        let mut build = cargo(root, &["install", TOOL, "--locked", "--version", TOOL_VERSION]);
        run(build.args(profile).arg("--root").arg(to))
    })?;
    Ok(cached)
}
