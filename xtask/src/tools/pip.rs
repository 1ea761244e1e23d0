//! Python packages in the tool cache.

use super::install;
use crate::process::{command, output};
use std::path::{Path, PathBuf};

/// Installs a package, given with its version, unless it is cached. Returns the folder for
/// `PYTHONPATH`.
pub(crate) fn package(root: &Path, package: &str) -> Result<PathBuf, String> {
    let folder = install::cache_folder()?.join(package);
    if !folder.is_dir() {
        install::install(package, |to| {
            let pip = [
                "-m",
                "pip",
                "install",
                "--quiet",
                "--disable-pip-version-check",
                "--target",
            ];
            let mut pip = command(root, "python3", &pip);
            output(pip.arg(to).arg(package))
                .map(drop)
                .ok_or_else(|| format!("pip could not install {package}"))
        })?;
    }
    Ok(folder)
}
