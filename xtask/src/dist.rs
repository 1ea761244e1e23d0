//! `cargo xtask dist`: the optimised static site.

use crate::bundle::{self, BuildKind};
use crate::process::{
    Failure, command, on_path, output, refuse_arguments, run as run_command, target_folder,
};
use crate::tools::install::Entry;
use crate::tools::node;
use crate::tools::programs::WASM_BINDGEN;
use crate::{compress, download_size, files, wasm_binary};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

/// The version of the npm package with wasm-opt, and the minimum version accepted from PATH.
const BINARYEN: (&str, u32) = ("132.0.0", 132);

const ESBUILD_VERSION: &str = "0.28.2";

/// The features that the page is compiled with, without which wasm-opt rejects the file. `--all-features`
/// would rewrite imports into types that browsers reject.
const FEATURES: [&str; 9] = [
    "--enable-bulk-memory",
    "--enable-bulk-memory-opt",
    "--enable-call-indirect-overlong",
    "--enable-multivalue",
    "--enable-mutable-globals",
    "--enable-nontrapping-float-to-int",
    "--enable-reference-types",
    "--enable-sign-ext",
    "--enable-simd",
];

/// Sorting by name puts the copies of a generic function side by side, where gzip finds them. Inlining
/// and the skipped passes make the code shorter but less repetitive, and so the download larger.
const PASSES: [&str; 6] = [
    "--no-inline=*",
    "-Os",
    "--skip-pass=merge-similar-functions",
    "--skip-pass=local-cse",
    "--skip-pass=code-folding",
    "--reorder-functions-by-name",
];

pub(crate) fn run(root: &Path, args: &[String]) -> Result<ExitCode, Failure> {
    refuse_arguments("dist", args)?;
    build_for_hosting(root, &root.join("dist"))?;
    println!("The site is in dist/. Copy it to any folder on a static web server.");
    Ok(ExitCode::SUCCESS)
}

/// Builds, compresses and checks the site.
pub(crate) fn build_for_hosting(root: &Path, site: &Path) -> Result<(), String> {
    bundle::build(root, BuildKind::Release, site)?;
    compress::compress(root, site)?;
    check_paths(site)?;
    check_survives_jekyll(site)?;
    smoke_test(root, site)?;
    // A newer compiler may make the page larger, which must not stop a fork from publishing it.
    if let Err(why) = check_download_size(root, site) {
        println!("Warning: {why}.");
    }
    Ok(())
}

/// Returns false if there was no wasm-opt, without which the limit cannot be met.
pub(crate) fn check_download_size(root: &Path, site: &Path) -> Result<bool, String> {
    if wasm_opt(root)?.is_none() {
        println!("Skipped the check of the download size: it needs wasm-opt.");
        return Ok(false);
    }
    download_size::check(site, download_size::BYTES_MAX).map(|()| true)
}

/// Loads the site in a browser, since the other browser tests do not run on wasm-opt's output by
/// default.
fn smoke_test(root: &Path, site: &Path) -> Result<(), String> {
    if !root.join("e2e/node_modules").is_dir() {
        println!(
            "Skipped the smoke test: `cargo xtask test` has not installed the browser tests yet."
        );
        return Ok(());
    }
    let mut playwright = node::playwright(root, &["test", "--project=desktop", "smoke.spec.ts"])?;
    run_command(playwright.env("LIGHTCONE_SITE", site))
}

/// Checks that trunk builds the same files. Returns false if trunk is missing, since xtask does not
/// need it.
pub(crate) fn compare_with_trunk(root: &Path, site: &Path) -> Result<bool, String> {
    let Some(trunk) = on_path("trunk") else {
        println!("Skipped the comparison with trunk's build: trunk is not on PATH.");
        return Ok(false);
    };
    let other = root.join("target/site-by-trunk");
    let folders = WASM_BINDGEN
        .find(root)?
        .parent()
        .map(PathBuf::from)
        .into_iter();
    let path = std::env::var_os("PATH").unwrap_or_default();
    let path = std::env::join_paths(folders.chain(std::env::split_paths(&path))).unwrap_or(path);
    let mut build = command(
        root,
        trunk,
        &["build", "--release", "--dist", &other.to_string_lossy()],
    );
    build
        .env("PATH", path)
        .env("TRUNK_SKIP_VERSION_CHECK", "true");
    // The convention is NO_COLOR=1; trunk 0.21 understands only `true` and stops otherwise.
    build.env_remove("NO_COLOR");
    // Use the same flags to avoid recompiling.
    run_command(build.envs(bundle::release_flags()))?;

    let ours = compress::unhashed_names(site)?;
    let trunks = compress::unhashed_names(&other)?;
    // Only xtask joins the style sheets, splits the page and lists the files for offline use.
    let only_trunk = trunks
        .difference(&ours)
        .filter(|name| !name.ends_with(".css"));
    let is_extra = |name: &str| {
        ["files.js", "parts/", "recordings/"]
            .iter()
            .any(|extra| name.contains(extra))
    };
    let missing =
        Vec::from_iter(only_trunk.chain(ours.difference(&trunks).filter(|name| !is_extra(name))));
    if missing.is_empty() {
        Ok(true)
    } else {
        Err(format!(
            "trunk and xtask build different pages: {missing:?}"
        ))
    }
}

/// Shrinks a wasm file if wasm-opt is available.
pub(crate) fn optimise(root: &Path, wasm: &Path) -> Result<(), String> {
    let Some(mut wasm_opt) = wasm_opt(root)? else {
        println!(
            "The site is larger than necessary: wasm-opt is not on PATH, and installing it \
             requires Node."
        );
        return Ok(());
    };
    // The splitter also writes the names of labels, which wasm-opt would warn about.
    let module = wasm_binary::strip_except_function_names(&files::read(wasm)?)
        .map_err(|e| format!("{}: {e}", wasm.display()))?;
    files::write(wasm, module)?;
    let smaller = wasm.with_extension("wasm.tmp");
    wasm_opt
        .args(PASSES)
        .args(FEATURES)
        .arg(wasm)
        .arg("-o")
        .arg(&smaller);
    run_command(&mut wasm_opt)?;
    files::rename(&smaller, wasm)
}

/// The wasm-opt command, from PATH or else from the npm package in the tool cache.
fn wasm_opt(root: &Path) -> Result<Option<Command>, String> {
    if let Some(found) = on_path("wasm-opt") {
        let printed = output(&mut command(root, &found, &["--version"]));
        if printed
            .and_then(|text| binaryen_version(&text))
            .is_some_and(|v| v >= BINARYEN.1)
        {
            return Ok(Some(command(root, &found, &[])));
        }
    }
    npm_program(root, "binaryen", BINARYEN.0, "wasm-opt")
}

/// A style sheet or a script without its comments and indentation. `language` is `css` or `js`. Without
/// Node, the text stays as it is.
pub(crate) fn minify(root: &Path, text: String, language: &str) -> Result<String, String> {
    let Some(mut esbuild) = npm_program(root, "esbuild", ESBUILD_VERSION, "esbuild")? else {
        return Ok(text);
    };
    let file = target_folder(root).join(format!("minified.{language}"));
    files::write(&file, text)?;
    esbuild
        .args([
            "--minify-whitespace",
            "--allow-overwrite",
            "--log-level=warning",
        ])
        .arg(format!("--outfile={}", file.display()))
        .arg(&file);
    run_command(&mut esbuild)?;
    files::read_text(&file)
}

/// A program of an npm package, which is installed in the tool cache. `None` without Node.
fn npm_program(
    root: &Path,
    package: &str,
    version: &str,
    program: &str,
) -> Result<Option<Command>, String> {
    if !node::present(root) {
        return Ok(None);
    }
    let inside = PathBuf::from_iter(["node_modules", package, "bin", program]);
    let script = Entry::new(package, version)?.install_file(inside, |to| {
        println!("{program} is missing: installing the npm package {package} in the cache.");
        let mut npm = node::npm(to, &["install", "--no-audit", "--no-fund", "--no-save"]);
        // esbuild's script would replace the file that Node is to run by a binary.
        npm.args(["--ignore-scripts", &format!("{package}@{version}")]);
        // Without this npm looks for a package.json in the folders above.
        npm.arg("--prefix").arg(to);
        run_command(&mut npm)
    })?;
    let mut node = command(root, "node", &[]);
    node.arg(&script);
    Ok(Some(node))
}

/// Reads `wasm-opt version 132 (version_132)`.
fn binaryen_version(printed: &str) -> Option<u32> {
    printed
        .strip_prefix("wasm-opt version ")?
        .split_whitespace()
        .next()?
        .parse()
        .ok()
}

/// Rejects absolute paths, since the site must work under any sub-path.
fn check_paths(site: &Path) -> Result<(), String> {
    let page = files::read_text(&site.join("index.html"))?;
    match absolute_path(&page) {
        Some(found) => Err(format!(
            "dist/index.html contains an absolute path: {found}"
        )),
        None => Ok(()),
    }
}

/// GitHub Pages runs Jekyll by default, and `.nojekyll` has no effect in a subfolder.
fn check_survives_jekyll(site: &Path) -> Result<(), String> {
    let is_dropped =
        |part: &str| part.starts_with(['.', '_', '#', '~']) || part.ends_with(['.', '~']);
    for name in files::names(site)? {
        let has_front_matter = files::read(&site.join(&name))?.starts_with(b"---");
        if has_front_matter || name.ends_with(".md") || name.split('/').any(is_dropped) {
            return Err(format!("Jekyll would drop or convert {name}"));
        }
    }
    Ok(())
}

/// The first quoted string that starts with a slash.
fn absolute_path(page: &str) -> Option<&str> {
    ['"', '\''].into_iter().find_map(|quote| {
        page.match_indices(quote).find_map(|(at, _)| {
            let rest = &page[at + 1..];
            let path = &rest[..rest.find(quote)?];
            let root =
                path.starts_with('/') && path.len() > 1 && !path.contains([' ', '\n', '<', '>']);
            root.then_some(path)
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn absolute_paths_are_seen() {
        assert_eq!(absolute_path(r#"<link href="./a.css"><a href='b'>"#), None);
        assert_eq!(absolute_path(r#"<link href="/a.css">"#), Some("/a.css"));
        assert_eq!(absolute_path("import x from '/a.js';"), Some("/a.js"));
        assert_eq!(
            absolute_path(r#"<script src="//host/a.js">"#),
            Some("//host/a.js")
        );
    }

    #[test]
    fn the_guides_survive_jekyll_and_files_that_would_not_are_seen() -> Result<(), String> {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        let site = files::temporary_beside(&std::env::temp_dir().join("jekyll-site"));
        for (name, text) in [
            ("guides/a.txt", "---\ntitle: A\n---\n"),
            ("parts/_a/b.js", ""),
            (".hidden", ""),
            ("a.js~", ""),
            ("a.md", ""),
        ] {
            bundle::copy_guides(&root, &site)?;
            check_survives_jekyll(&site)?;
            files::write(&site.join(name), text)?;
            assert!(check_survives_jekyll(&site).is_err(), "{name}");
            files::remove_folder(&site)?;
        }
        Ok(())
    }

    #[test]
    fn wasm_opt_tells_its_version() {
        assert_eq!(
            binaryen_version("wasm-opt version 132 (version_132)\n"),
            Some(132)
        );
        assert_eq!(binaryen_version("wasm-opt"), None);
    }
}
