//! Python packages in the tool cache.

use super::install::Entry;
use crate::process::{command, output};
use std::path::{Path, PathBuf};

/// Installs a package unless it is cached. Returns the folder for `PYTHONPATH`.
pub(crate) fn package(root: &Path, name: &str, version: &str) -> Result<PathBuf, String> {
    let entry = Entry::new(name, version)?;
    entry.install(Path::is_dir, |to| {
        let pip = [
            "-m",
            "pip",
            "install",
            "--quiet",
            "--disable-pip-version-check",
            "--target",
        ];
        let package = format!("{name}=={version}");
        let mut pip = command(root, "python3", &pip);
        output(pip.arg(to).arg(&package))
            .map(drop)
            .ok_or_else(|| format!("pip could not install {package}"))
    })?;
    Ok(entry.folder)
}
