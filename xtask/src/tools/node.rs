//! Node and the npm packages of the browser tests and linters. Only tests and `dist` use them.

use super::{browser, version_in};
use crate::files;
use crate::process::{command, output, run};
use std::path::{Path, PathBuf};
use std::process::Command;

/// The version that `e2e/package.json` asks for.
const OLDEST: u32 = 26;

/// Whether a recent enough Node is installed.
pub(crate) fn present(root: &Path) -> bool {
    let version = output(&mut command(root, "node", &["--version"]));
    version
        .and_then(|text| version_in(&text))
        .is_some_and(|v| v.0 >= OLDEST)
}

/// An npm command that does not download a browser, since tests use an installed one.
pub(crate) fn npm(folder: &Path, args: &[&str]) -> Command {
    // On Windows, npm is a batch file and needs its extension.
    let name = if cfg!(windows) { "npm.cmd" } else { "npm" };
    let mut npm = command(folder, name, args);
    npm.env("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1");
    npm
}

/// Installs the locked npm packages if needed, and returns the folder of the browser tests.
pub(crate) fn packages(root: &Path) -> Result<PathBuf, String> {
    if !present(root) {
        return Err(format!(
            "the browser tests need Node {OLDEST} or newer: install it, or test with \
             --without-browser"
        ));
    }
    let folder = root.join("e2e");
    let lock = files::read(&folder.join("package-lock.json"))?;
    // A copy of the lock file, written last, marks a complete install.
    let stamp = folder.join("node_modules").join(".lightcone-lock.json");
    if std::fs::read(&stamp).is_ok_and(|done| done == lock) {
        return Ok(folder);
    }
    run(&mut npm(&folder, &["ci", "--no-audit", "--no-fund"]))?;
    files::write(&stamp, lock)?;
    Ok(folder)
}

/// Playwright with these arguments, its packages and a browser. Its script runs in Node directly:
/// npx would be a batch file on Windows and may try to download.
pub(crate) fn playwright(root: &Path, args: &[&str]) -> Result<Command, String> {
    let mut node = command(
        &packages(root)?,
        "node",
        &["node_modules/@playwright/test/cli.js"],
    );
    node.args(args)
        .envs(browser::find(root)?.map(|browser| ("LIGHTCONE_CHROMIUM_PATH", browser)));
    Ok(node)
}

/// The commands that run ESLint, and type-check the site's JavaScript and the tests. The first two
/// skip the files in `e2e/lint/exempt.js`.
pub(crate) fn linters(root: &Path) -> [Command; 3] {
    let eslint = [
        "e2e/node_modules/eslint/bin/eslint.js",
        "--config=e2e/lint/eslint.config.js",
        "--max-warnings=0",
    ];
    let tests = [
        "e2e/node_modules/typescript/bin/tsc",
        "--noEmit",
        "--project",
        "e2e",
    ];
    [&eslint[..], &["e2e/lint/check-types.js"], &tests].map(|args| command(root, "node", args))
}
