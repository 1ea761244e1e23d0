//! Adds the interpreter to a site that trunk has built. `trunk build` waits for it, and `trunk serve` does not.

use crate::process::command;
use crate::serve::{SERVED_FLAG, report_python_build};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Followed by trunk's `dist` folder.
pub(super) const BACKGROUND_OPTION: &str = "--after-trunk";
/// Trunk does not tell a hook which command is running. But only `trunk serve` adds the script with this placeholder.
const RELOAD_SCRIPT_MARKER: &str = "__TRUNK_ADDRESS__";
/// The folder in `dist` that trunk builds into. At the end it empties `dist` and moves the files there.
const STAGING_FOLDER: &str = ".stage";

fn trunk_folder(variable: &str) -> Result<PathBuf, String> {
    std::env::var_os(variable).map(PathBuf::from).ok_or_else(|| "python needs the folder of a site".into())
}

pub(super) fn run(root: &Path) -> Result<(), String> {
    let staging = trunk_folder("TRUNK_STAGING_DIR")?;
    let file = staging.join("index.html");
    let page = std::fs::read_to_string(&file).map_err(|e| format!("cannot read {}: {e}", file.display()))?;
    let page = if page.contains(RELOAD_SCRIPT_MARKER) {
        let xtask = std::env::current_exe().map_err(|e| format!("cannot find xtask's own file: {e}"))?;
        let mut background = command(root, xtask, &["python", BACKGROUND_OPTION]);
        background.arg(trunk_folder("TRUNK_DIST_DIR")?).spawn().map_err(|e| format!("cannot start xtask: {e}"))?;
        page.replacen("<script", &format!("<script>{SERVED_FLAG}</script><script"), 1)
    } else {
        let interpreter = super::build(root)?;
        interpreter.copy_to(&staging)?;
        interpreter.announce(&page)?
    };
    std::fs::write(&file, page).map_err(|e| format!("cannot write {}: {e}", file.display()))
}

pub(super) fn add_in_background(root: &Path, dist: &Path) -> Result<(), String> {
    report_python_build(|| {
        let interpreter = super::build(root)?;
        // A build that has failed leaves the folder behind, and the previous site is still served.
        for _ in (0..50).take_while(|_| dist.join(STAGING_FOLDER).exists()) {
            std::thread::sleep(Duration::from_millis(100));
        }
        interpreter.copy_to(dist)
    });
    Ok(())
}
