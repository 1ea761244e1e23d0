//! Compares the public API of `lightcone-core` with that of the last release, using
//! cargo-semver-checks.
//!
//! The tool does not follow re-exports into other crates, so it gets their merged documentation.
//! Items may then move between crates, and what `lightcone-core` does not export may change.

use super::counts::TestCounts;
use super::rustdoc;
use crate::files;
use crate::process::{command, output, run, target_folder};
use crate::tools::programs::SEMVER_CHECKS;
use std::path::{Path, PathBuf};

const RELEASE: &str = "5c61802727b1f4e73a30e3139c76257a57ae7ad5";

pub(super) fn check(root: &Path, count: &mut TestCounts) -> Result<(), String> {
    if output(&mut command(root, "git", &["cat-file", "-e", RELEASE])).is_none() {
        count.skip(
            1,
            &format!(
                "Skipped the comparison with the released API: it needs `git fetch origin \
                 {RELEASE}`."
            ),
        );
        return Ok(());
    }
    let folder = target_folder(root).join("semver");
    let release = folder.join(&RELEASE[..8]);
    if !release.join(".git").exists() {
        run(command(
            root,
            "git",
            &["clone", "--quiet", "--shared", "--no-checkout", "."],
        )
        .arg(&release))?;
    }
    run(&mut command(
        &release,
        "git",
        &["--git-dir=.git", "checkout", "--quiet", "--detach", RELEASE],
    ))?;
    let mut compare = command(
        root,
        SEMVER_CHECKS.find(root)?,
        &["semver-checks", "--release-type=minor"],
    );
    // In a shared target folder, Cargo would take one version's crates for the other's.
    compare
        .arg("--baseline-rustdoc")
        .arg(document(&release, &release.join("target"))?);
    count.check(
        compare
            .arg("--current-rustdoc")
            .arg(document(root, &rustdoc::target_folder(root))?),
    )
}

/// Returns the file with the merged JSON.
fn document(workspace: &Path, target: &Path) -> Result<PathBuf, String> {
    let file = target.join("doc/merged.json");
    files::write(&file, rustdoc::document(workspace, target)?.to_string())?;
    Ok(file)
}
