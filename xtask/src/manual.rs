//! `cargo xtask manual` builds the manual with mdBook, and `cargo xtask pictures` redraws its
//! pictures.
//!
//! The documents are written to be read in the repository, so mdBook gets a copy whose links suit
//! the site.

mod links;

use crate::bundle::{self, BuildKind};
use crate::files;
use crate::process::{Failure, command, refuse_arguments, run as run_command, target_folder};
use crate::tools::node;
use crate::tools::programs::MDBOOK;
use std::collections::BTreeMap;
use std::path::Path;
use std::process::ExitCode;

/// mdBook's colours for code, which `docs/theme/manual.css` replaces.
const UNUSED_STYLES: [&str; 3] = ["highlight.css", "tomorrow-night.css", "ayu-highlight.css"];

/// The contents of files by their relative paths, with `/` on every system.
type Files = BTreeMap<String, Vec<u8>>;

pub(crate) fn run(root: &Path, args: &[String]) -> Result<ExitCode, Failure> {
    match args {
        [site] if !site.starts_with('-') => build(root, Path::new(site))?,
        _ => {
            return Err(Failure::Usage(
                "manual takes one argument: the folder of the site".into(),
            ));
        }
    }
    Ok(ExitCode::SUCCESS)
}

/// Replaces `site/manual`. Fails on a dead link, and then leaves the site as it was.
pub(crate) fn build(root: &Path, site: &Path) -> Result<(), String> {
    let manual = render(root)?;
    links::check(&manual)?;
    let folder = site.join("manual");
    files::remove_folder(&folder)?;
    write_files(&folder, &manual)
}

/// Runs mdBook in a temporary folder, and returns what it wrote.
fn render(root: &Path) -> Result<Files, String> {
    let mdbook = MDBOOK.find(root)?;
    let folder = files::temporary_beside(&target_folder(root).join("manual"));
    write_files(&folder, &sources(root)?)?;
    let built = run_command(command(&folder, mdbook, &["build"]).env("MDBOOK_LOG", "warn"));
    let manual = built.and_then(|()| read_files(&folder.join("book")));
    files::remove_folder(&folder)?;
    manual
}

/// The documents and the theme, arranged as mdBook expects.
fn sources(root: &Path) -> Result<Files, String> {
    let read = |name: &str| files::read(&root.join(name));
    let page = |text: &[u8], folder: &str| {
        links::for_site(&String::from_utf8_lossy(text), folder).into_bytes()
    };
    let mut book = Files::from(UNUSED_STYLES.map(|name| (format!("theme/{name}"), Vec::new())));
    book.insert("theme/favicon.svg".into(), read("static/favicon.svg")?);
    for name in links::ROOT_PAGES {
        book.insert(
            format!("src/{}", name.to_lowercase()),
            page(&read(name)?, ""),
        );
    }
    for (name, content) in read_files(&root.join("docs"))? {
        let content = if name.ends_with(".md") {
            page(&content, "docs/")
        } else {
            content
        };
        let is_setup = name == "book.toml" || name.starts_with("theme/");
        book.insert(
            if is_setup {
                name
            } else {
                format!("src/{name}")
            },
            content,
        );
    }
    Ok(book)
}

/// Leaves out hidden files: hosts may refuse to serve them, and mdBook's `.nojekyll` has no effect
/// in a subfolder.
fn read_files(folder: &Path) -> Result<Files, String> {
    files::source_names(folder)?
        .into_iter()
        .map(|name| Ok((name.clone(), files::read(&folder.join(name))?)))
        .collect()
}

fn write_files(folder: &Path, contents: &Files) -> Result<(), String> {
    contents
        .iter()
        .try_for_each(|(name, content)| files::write(&folder.join(name), content))
}

/// Runs `e2e/pictures`, which writes to `docs/figures`.
pub(crate) fn pictures(root: &Path, args: &[String]) -> Result<ExitCode, Failure> {
    refuse_arguments("pictures", args)?;
    // Playwright has another working directory, so the paths must be absolute.
    let given = |name: &str| std::path::absolute(std::env::var_os(name)?).ok();
    let mut playwright =
        node::playwright(root, &["test", "--config", "playwright.pictures.config.ts"])?;
    playwright.envs(given("LIGHTCONE_CLI").map(|cli| ("LIGHTCONE_CLI", cli)));
    let site = given("LIGHTCONE_SITE")
        .map_or_else(|| bundle::build_for_tests(root, BuildKind::Test), Ok)?;
    run_command(playwright.env("LIGHTCONE_SITE", site))?;
    Ok(ExitCode::SUCCESS)
}
