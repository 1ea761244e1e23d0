//! Assembles the site from the `data-trunk` links in `index.html`, as trunk would. This avoids
//! building trunk, which takes longer than building the page.

mod wasm;

pub(crate) use wasm::release_flags;

use crate::files::{self, fingerprint};
use crate::{finalize_site, manual, python, tools};
use flate2::read::GzDecoder;
use std::collections::BTreeMap;
use std::io::Read;
use std::path::{Path, PathBuf};

const TRUNK_LINK: &str = "<link data-trunk ";
/// The folder of recordings, in the site and in `static/generated`.
pub(crate) const RECORDINGS_FOLDER: &str = "recordings";

/// How the page is built.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BuildKind {
    /// One wasm file, without the interpreter and the manual.
    Dev,
    /// The complete site, but as little optimised as `Dev`, whose crates it mostly shares.
    Test,
    /// Optimised for users.
    Release,
}

/// Builds into a folder of its own, which leaves `dist` and the served site alone.
pub(crate) fn build_for_tests(root: &Path, kind: BuildKind) -> Result<PathBuf, String> {
    let site = root.join(if kind == BuildKind::Dev {
        "target/page"
    } else {
        "target/site"
    });
    build(root, kind, &site).map(|()| site)
}

/// Builds into a temporary folder, then replaces `site` with it.
pub(crate) fn build(root: &Path, kind: BuildKind, site: &Path) -> Result<(), String> {
    tools::wasm_target(root)?;
    let fresh = site.with_extension("new");
    files::remove_folder(&fresh)?;
    copy_guides(root, &fresh)?;
    let bundler = Bundler {
        root,
        kind,
        site: &fresh,
    };
    if kind == BuildKind::Dev {
        files::write(&fresh.join("index.html"), bundler.build_assets()?)?;
    } else {
        // Each of these builds ends with a crate that keeps only one core busy.
        let build_manual = || manual::build(root, &fresh);
        let build_page = || in_parallel(|| bundler.build_assets(), build_manual);
        let ((page, ()), interpreter) = in_parallel(build_page, || python::build(root))?;
        interpreter.copy_to(&fresh)?;
        copy_recordings(root, &fresh)?;
        files::write(&fresh.join("index.html"), interpreter.announce(&page)?)?;
        finalize_site::finalize(&fresh)?;
    }
    files::replace_folder(site, &fresh)
}

fn in_parallel<A, B: Send>(
    first: impl FnOnce() -> Result<A, String>,
    second: impl FnOnce() -> Result<B, String> + Send,
) -> Result<(A, B), String> {
    std::thread::scope(|scope| {
        let second = scope.spawn(second);
        Ok((
            first()?,
            second
                .join()
                .map_err(|_| "a step of the build panicked")??,
        ))
    })
}

/// Some hosts convert .md files to HTML or refuse to serve them, so the guides become .txt files.
/// A blank first line keeps Jekyll from removing their front matter.
pub(crate) fn copy_guides(root: &Path, site: &Path) -> Result<(), String> {
    let names = files::source_names(&root.join("guides"))?;
    let ids = names.iter().filter_map(|name| name.strip_suffix(".md"));
    for id in ids.filter(|id| *id != "glossary") {
        let text = files::read_text(&root.join(format!("guides/{id}.md")))?;
        files::write(&site.join(format!("guides/{id}.txt")), format!("\n{text}"))?;
    }
    Ok(())
}

/// The page looks for them under the interpreter's name, and leaves compression to the host.
fn copy_recordings(root: &Path, site: &Path) -> Result<(), String> {
    let folder = site
        .join(RECORDINGS_FOLDER)
        .join(python::file_name(root)?)
        .with_extension("");
    let recordings = root.join("static/generated").join(RECORDINGS_FOLDER);
    for name in files::source_names(&recordings)? {
        let file = recordings.join(name);
        let mut contents = Vec::new();
        GzDecoder::new(&*files::read(&file)?)
            .read_to_end(&mut contents)
            .map_err(|e| files::error("read", &file, &e))?;
        files::write(&folder.join(file.file_stem().unwrap_or_default()), contents)?;
    }
    Ok(())
}

#[derive(Clone, Copy)]
struct Bundler<'a> {
    root: &'a Path,
    kind: BuildKind,
    site: &'a Path,
}

impl Bundler<'_> {
    /// Returns the page without its `data-trunk` links.
    fn build_assets(self) -> Result<String, String> {
        let page = files::read_text(&self.root.join("index.html"))?;
        replace_links(&page, |link| self.build_asset(link))
    }

    /// Builds one asset and returns the HTML that replaces its link.
    fn build_asset(self, link: &Link<'_>) -> Result<String, String> {
        let source = self.root.join(link.get("href")?);
        match link.get("rel")? {
            "copy-file" => {
                let name = source.file_name().unwrap_or_default();
                files::copy(&source, &self.site.join(name))?;
                Ok(String::new())
            }
            // Only trunk's site needs the style sheets as separate files.
            "copy-dir" if source.ends_with("styles") => Ok(String::new()),
            "copy-dir" => {
                let folder = self.site.join(source.file_name().unwrap_or_default());
                for name in files::source_names(&source)? {
                    files::copy(&source.join(&name), &folder.join(name))?;
                }
                Ok(String::new())
            }
            "css" => {
                let styles = self.finish_text(join_imports(&source)?, "css")?;
                let file = write_with_hash(self.site, &source, styles.as_bytes())?;
                Ok(format!("<link rel=\"stylesheet\" href=\"./{file}\">"))
            }
            "icon" => {
                let file = write_with_hash(self.site, &source, &files::read(&source)?)?;
                Ok(format!(
                    "<link rel=\"icon\" href=\"./{file}\" type=\"{}\">",
                    link.get("type")?
                ))
            }
            "inline" => {
                let text = files::read_text(&source)?;
                Ok(if link.get("href")?.ends_with(".css") {
                    format!("<style>{text}</style>")
                } else if link.get("type") == Ok("module") {
                    // With `async`, it does not wait for the app's script.
                    format!("<script type=\"module\" async>{text}</script>")
                } else {
                    format!("<script>{text}</script>")
                })
            }
            "rust" => self.build_wasm(link),
            other => Err(format!(
                "index.html: xtask does not support rel=\"{other}\""
            )),
        }
    }
}

/// A style sheet with the files that it imports, since a browser may fetch only six at a time.
fn join_imports(sheet: &Path) -> Result<String, String> {
    let mut joined = String::new();
    for line in files::read_text(sheet)?.lines() {
        match line
            .strip_prefix("@import \"")
            .and_then(|rest| rest.strip_suffix("\";"))
        {
            Some(file) => joined += &files::read_text(&sheet.with_file_name(file))?,
            None => joined += line,
        }
        joined.push('\n');
    }
    Ok(joined)
}

/// A link's attributes.
#[derive(Debug)]
struct Link<'a>(BTreeMap<&'a str, &'a str>);

impl<'a> Link<'a> {
    fn get(&self, name: &str) -> Result<&'a str, String> {
        self.0.get(name).copied().ok_or_else(|| {
            format!(
                "index.html: a link with data-trunk lacks `{name}`: {:?}",
                self.0
            )
        })
    }
}

/// Replaces each `data-trunk` link with the result of `part`.
fn replace_links(
    text: &str,
    mut part: impl FnMut(&Link<'_>) -> Result<String, String>,
) -> Result<String, String> {
    let mut page = String::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once(TRUNK_LINK) {
        let (inside, behind) = after
            .split_once('>')
            .ok_or("index.html: a link with data-trunk is not closed")?;
        // `name="value" name="value"`: every second piece between quotes is a value.
        let mut pieces = inside.split('"');
        let mut attributes = BTreeMap::new();
        while let (Some(name), Some(value)) = (pieces.next(), pieces.next()) {
            attributes.insert(name.trim().trim_end_matches('='), value);
        }
        page.push_str(before);
        page.push_str(&part(&Link(attributes))?);
        rest = behind;
    }
    page.push_str(rest);
    Ok(page)
}

/// Writes a file with a content hash in its name, so that browsers can cache it indefinitely.
fn write_with_hash(site: &Path, source: &Path, bytes: &[u8]) -> Result<String, String> {
    let part =
        |part: Option<&std::ffi::OsStr>| part.unwrap_or_default().to_string_lossy().into_owned();
    let name = format!(
        "{}-{}.{}",
        part(source.file_stem()),
        fingerprint(&[bytes]),
        part(source.extension())
    );
    files::write(&site.join(&name), bytes)?;
    Ok(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_for_trunk_are_replaced_and_others_stay() {
        let text = "<a>\n<link data-trunk rel=\"css\" href=\"a b.css\" \
                    data-integrity=\"none\">\n<link rel=\"preload\" href=\"x\">";
        let page = replace_links(text, |link| {
            Ok(format!("[{} {}]", link.get("rel")?, link.get("href")?))
        });
        assert_eq!(
            page.as_deref(),
            Ok("<a>\n[css a b.css]\n<link rel=\"preload\" href=\"x\">")
        );
        let lacking = replace_links("<link data-trunk rel=\"css\">", |link| {
            link.get("href").map(String::from)
        });
        assert!(lacking.is_err_and(|e| e.contains("lacks `href`")));
    }

    #[test]
    fn every_link_of_the_page_is_known() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        let text =
            std::fs::read_to_string(root.join("index.html")).expect("index.html is readable");
        let mut kinds = Vec::new();
        let page = replace_links(&text, |link| {
            kinds.push(link.get("rel")?.to_string());
            Ok(String::new())
        });
        assert!(page.is_ok_and(|page| !page.contains("data-trunk")));
        let known = ["copy-dir", "copy-file", "css", "icon", "inline", "rust"];
        assert!(
            kinds.len() > 10 && kinds.iter().all(|kind| known.contains(&kind.as_str())),
            "{kinds:?}"
        );
    }
}
