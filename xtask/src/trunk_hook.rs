//! `cargo xtask trunk-hook`: adds the guides, the interpreter and the manual to the site that trunk
//! has built. `trunk build` waits for all of them, and `trunk serve` only for the guides, which are
//! just copied.

use crate::process::{Failure, command};
use crate::serve::{SERVED_FLAG, add_python_and_manual};
use crate::{bundle, files, manual, python};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

/// Followed by trunk's `dist` folder.
const BACKGROUND_OPTION: &str = "--after-trunk";
/// Trunk does not tell a hook which command is running. But only `trunk serve` adds the script with
/// this placeholder.
const RELOAD_SCRIPT_MARKER: &str = "__TRUNK_ADDRESS__";
/// The folder in `dist` that trunk builds into. At the end it empties `dist` and moves the files
/// there.
const STAGING_FOLDER: &str = ".stage";

pub(crate) fn run(root: &Path, args: &[String]) -> Result<ExitCode, Failure> {
    match args {
        [option, dist] if option == BACKGROUND_OPTION => {
            wait_until_published(dist.as_ref());
            add_python_and_manual(root, dist.as_ref());
        }
        _ => add_to_staged_site(root)?,
    }
    Ok(ExitCode::SUCCESS)
}

fn trunk_folder(variable: &str) -> Result<PathBuf, String> {
    std::env::var_os(variable)
        .map(PathBuf::from)
        .ok_or_else(|| "only trunk can run this task".into())
}

fn add_to_staged_site(root: &Path) -> Result<(), String> {
    let site = trunk_folder("TRUNK_STAGING_DIR")?;
    let index = site.join("index.html");
    let page = files::read_text(&index)?;
    bundle::copy_guides(root, &site)?;
    if page.contains(RELOAD_SCRIPT_MARKER) {
        let xtask =
            std::env::current_exe().map_err(|e| format!("cannot find xtask's own file: {e}"))?;
        let mut background = command(root, xtask, &["trunk-hook", BACKGROUND_OPTION]);
        background
            .arg(trunk_folder("TRUNK_DIST_DIR")?)
            .spawn()
            .map_err(|e| format!("cannot start xtask: {e}"))?;
        return files::write(
            &index,
            page.replacen(
                "<script",
                &format!("<script>{SERVED_FLAG}</script><script"),
                1,
            ),
        );
    }
    let interpreter = python::build(root)?;
    interpreter.copy_to(&site)?;
    files::write(&index, interpreter.announce(&page)?)?;
    manual::build(root, &site)
}

fn wait_until_published(dist: &Path) {
    // A build that has failed leaves the folder behind, and the previous site is still served.
    for _ in (0..50).take_while(|_| dist.join(STAGING_FOLDER).exists()) {
        std::thread::sleep(Duration::from_millis(100));
    }
}
