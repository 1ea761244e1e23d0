//! Assembles the site from the `data-trunk` links in `index.html`, as trunk would. This avoids building trunk, which
//! takes longer than building the page.

use crate::finalize_site::fingerprint;
use crate::process::{background_cargo, cargo, command, run, target_folder};
use crate::test_build::{TestBuild, suite_program};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

const TRUNK_LINK: &str = "<link data-trunk ";

const GUIDES_FAILED: &str = "the guides could not be written";

/// How the page is built.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BuildKind {
    /// Fast to rebuild.
    Dev,
    /// The complete site, but without link-time optimisation and wasm-opt, which take minutes.
    Test,
    /// Optimised for users.
    Release,
}

/// The settings for building the site.
pub(crate) struct Bundler<'a> {
    pub(crate) root: &'a Path,
    /// Finds the program wasm-bindgen, or builds it.
    pub(crate) bindgen: &'a (dyn Fn() -> Result<PathBuf, String> + Sync),
    pub(crate) kind: BuildKind,
    pub(crate) has_guides: bool,
    /// The value for `CARGO_ENCODED_RUSTFLAGS`.
    pub(crate) flags: Option<std::ffi::OsString>,
    /// Shrinks a wasm file in place, before it is hashed.
    pub(crate) shrink: &'a dyn Fn(&Path) -> Result<(), String>,
}

impl Bundler<'_> {
    /// Builds into a temporary folder, then replaces `site` with it.
    pub(crate) fn build(&self, site: &Path) -> Result<(), String> {
        let fresh = site.with_extension("new");
        remove(&fresh)?;
        std::fs::create_dir_all(&fresh).map_err(|e| io_error("make", &fresh, &e))?;
        let html = self.root.join("index.html");
        let text = std::fs::read_to_string(&html).map_err(|e| io_error("read", &html, &e))?;
        let Bundler { root, kind, has_guides, .. } = *self;
        let page = std::thread::scope(|scope| {
            // The last crates of the page keep only one core busy.
            let guides = scope.spawn(|| if has_guides { write_guides(root, kind, &fresh) } else { Ok(()) });
            // `serve` builds the interpreter once the page is up.
            let python = (self.kind != BuildKind::Dev).then(|| scope.spawn(|| crate::python::build(root)));
            let page = replace_links(&text, |link| self.build_asset(link, &fresh));
            let python = python.map(|python| python.join().map_err(|_| "the interpreter's build panicked")?);
            let page = guides.join().map_err(|_| GUIDES_FAILED)?.and(page)?;
            match python.transpose()? {
                Some(interpreter) => interpreter.copy_to(&fresh).and_then(|()| interpreter.announce(&page)),
                None => Ok(page),
            }
        })?;
        let file = fresh.join("index.html");
        std::fs::write(&file, page).map_err(|e| io_error("write", &file, &e))?;
        if self.kind != BuildKind::Dev {
            crate::finalize_site::finalize(&fresh)?;
        }
        remove(site)?;
        std::fs::rename(&fresh, site).map_err(|e| io_error("make", site, &e))
    }

    /// Builds one asset and returns the HTML that replaces its link.
    fn build_asset(&self, link: &Link<'_>, site: &Path) -> Result<String, String> {
        let href = link.get("href")?;
        let source = self.root.join(href);
        let bytes = || std::fs::read(&source).map_err(|e| io_error("read", &source, &e));
        match link.get("rel")? {
            "copy-file" => {
                let folder = link.0.get("data-target-path").map_or(site.to_path_buf(), |path| site.join(path));
                let name = source.file_name().unwrap_or(source.as_os_str());
                write_file(&folder.join(name), &bytes()?)?;
                Ok(String::new())
            }
            "css" => Ok(format!("<link rel=\"stylesheet\" href=\"./{}\">", write_with_hash(site, &source, &bytes()?)?)),
            "icon" => {
                let kind = link.get("type")?;
                Ok(format!(
                    "<link rel=\"icon\" href=\"./{}\" type=\"{kind}\">",
                    write_with_hash(site, &source, &bytes()?)?
                ))
            }
            "rust" => self.build_wasm(link, site),
            other => Err(format!("index.html: xtask does not support rel=\"{other}\"")),
        }
    }

    /// Builds the wasm file and its JavaScript loader, with a content hash in their names.
    fn build_wasm(&self, link: &Link<'_>, site: &Path) -> Result<String, String> {
        let bin = link.get("data-bin")?;
        let profile = match self.kind {
            BuildKind::Dev => link.get("data-cargo-profile-dev")?,
            BuildKind::Test => "web-test",
            BuildKind::Release => link.get("data-cargo-profile-release")?,
        };
        let target = "wasm32-unknown-unknown";
        let args =
            ["build", "--target", target, "--manifest-path", link.get("href")?, "--bin", bin, "--profile", profile];
        let mut build = cargo(self.root, &args);
        if let Some(flags) = &self.flags {
            build.env("CARGO_ENCODED_RUSTFLAGS", flags);
        }
        // If wasm-bindgen is missing, build it in parallel.
        let bindgen = std::thread::scope(|scope| {
            let bindgen = scope.spawn(self.bindgen);
            run(&mut build)?;
            bindgen.join().map_err(|_| "the wasm-bindgen lookup panicked")?
        })?;
        let built = target_folder(self.root);
        let wasm = built.join(target).join(profile).join(format!("{bin}.wasm"));
        let out = built.join("bindgen-out").join(profile);
        remove(&out)?;
        let (to, name) = (format!("--out-dir={}", out.display()), format!("--out-name={bin}"));
        run(command(self.root, bindgen, &["--target=web", "--no-typescript", &to, &name]).arg(&wasm))?;
        let (wasm, js) = (out.join(format!("{bin}_bg.wasm")), out.join(format!("{bin}.js")));
        if self.kind == BuildKind::Release {
            (self.shrink)(&wasm)?;
        }
        let read = |file: &Path| std::fs::read(file).map_err(|e| io_error("read", file, &e));
        let (wasm, js) = (read(&wasm)?, read(&js)?);
        let print = fingerprint(&[&wasm, &js]);
        let (wasm_name, js_name) = (format!("{bin}-{print}_bg.wasm"), format!("{bin}-{print}.js"));
        write_file(&site.join(&wasm_name), &wasm)?;
        write_file(&site.join(&js_name), &js)?;
        Ok(format!(
            "<link rel=\"modulepreload\" href=\"./{js_name}\" crossorigin=\"anonymous\">\
             <link rel=\"preload\" href=\"./{wasm_name}\" crossorigin=\"anonymous\" as=\"fetch\" type=\"application/wasm\">\n\
             <script type=\"module\">import init from './{js_name}';\n\
             await init({{ module_or_path: './{wasm_name}' }}).catch((error) => {{ lightconeLoadFailed(error); throw error; }});</script>"
        ))
    }
}

pub(crate) fn write_guides(root: &Path, kind: BuildKind, site: &Path) -> Result<(), String> {
    if kind == BuildKind::Test {
        // The guides' tests build the converter too, so using theirs saves one more build of core.
        TestBuild::run(root, &["--test", "guides"])?;
        return run(command(root, suite_program(root, "lightcone-guides"), &[]).arg(site));
    }
    let guides = ["run", "--quiet", "--package", "lightcone-guides", "--profile", "guides"];
    run(background_cargo(root, &guides).args(["--target-dir", "target/guides", "--"]).arg(site))
}

/// A link's attributes.
#[derive(Debug)]
struct Link<'a>(BTreeMap<&'a str, &'a str>);

impl<'a> Link<'a> {
    fn get(&self, name: &str) -> Result<&'a str, String> {
        self.0
            .get(name)
            .copied()
            .ok_or_else(|| format!("index.html: a link with data-trunk lacks `{name}`: {:?}", self.0))
    }
}

/// Replaces each `data-trunk` link with the result of `part`.
fn replace_links(text: &str, mut part: impl FnMut(&Link<'_>) -> Result<String, String>) -> Result<String, String> {
    let (mut page, mut rest) = (String::new(), text);
    while let Some((before, after)) = rest.split_once(TRUNK_LINK) {
        let (inside, behind) = after.split_once('>').ok_or("index.html: a link with data-trunk is not closed")?;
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
    let part = |part: Option<&std::ffi::OsStr>| part.unwrap_or_default().to_string_lossy().into_owned();
    let name = format!("{}-{}.{}", part(source.file_stem()), fingerprint(&[bytes]), part(source.extension()));
    write_file(&site.join(&name), bytes)?;
    Ok(name)
}

fn write_file(file: &Path, bytes: &[u8]) -> Result<(), String> {
    let folder = file.parent().unwrap_or(file);
    std::fs::create_dir_all(folder).map_err(|e| io_error("make", folder, &e))?;
    std::fs::write(file, bytes).map_err(|e| io_error("write", file, &e))
}

fn remove(folder: &Path) -> Result<(), String> {
    match std::fs::remove_dir_all(folder) {
        Err(e) if e.kind() != std::io::ErrorKind::NotFound => Err(io_error("remove", folder, &e)),
        _ => Ok(()),
    }
}

fn io_error(what: &str, path: &Path, error: &std::io::Error) -> String {
    format!("cannot {what} {}: {error}", path.display())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_for_trunk_are_replaced_and_others_stay() {
        let text = "<a>\n<link data-trunk rel=\"css\" href=\"a b.css\" data-integrity=\"none\">\n<link rel=\"preload\" href=\"x\">";
        let page = replace_links(text, |link| Ok(format!("[{} {}]", link.get("rel")?, link.get("href")?)));
        assert_eq!(page.as_deref(), Ok("<a>\n[css a b.css]\n<link rel=\"preload\" href=\"x\">"));
        let lacking = replace_links("<link data-trunk rel=\"css\">", |link| link.get("href").map(String::from));
        assert!(lacking.is_err_and(|e| e.contains("lacks `href`")));
    }

    #[test]
    fn every_link_of_the_page_is_known() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        let text = std::fs::read_to_string(root.join("index.html")).expect("index.html is readable");
        let mut kinds = Vec::new();
        let page = replace_links(&text, |link| {
            kinds.push(link.get("rel")?.to_string());
            Ok(String::new())
        });
        assert!(page.is_ok_and(|page| !page.contains("data-trunk")));
        let known = ["copy-file", "css", "icon", "rust"];
        assert!(kinds.len() > 10 && kinds.iter().all(|kind| known.contains(&kind.as_str())), "{kinds:?}");
    }
}
