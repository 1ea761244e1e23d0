//! The last build step, which depends on all other files: adds the content security policy with the
//! hashes of inline scripts, and the list of files to cache for offline use.

use crate::bundle::RECORDINGS_FOLDER;
use crate::files::{self, fingerprint};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::json;
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;
use std::path::Path;

/// The service worker's list of files to cache, with a hash of their contents.
const LIST: &str = "files.js";
/// The service worker, which must not cache itself because browsers fetch it to check for updates.
const WORKER: &str = "keep.js";
/// Registers the service worker once the page is idle.
const START: &str = "<script src=\"./offline.js\" defer></script>";
/// The policy is inserted before this tag, which precedes all scripts.
const BEFORE: &str = "<meta name=\"viewport\"";

/// Adds the policy and offline support to a built site.
pub(crate) fn finalize(site: &Path) -> Result<(), String> {
    let file = site.join("index.html");
    let page = files::read_text(&file)?;
    if page.contains(START) {
        return Err(format!("{} is already finalized", site.display()));
    }
    let page = page.replacen("</body>", &format!("{START}\n</body>"), 1);
    let policy = format!(
        "<meta http-equiv=\"Content-Security-Policy\" content=\"{}\">\n",
        policy(&page)
    );
    let at = page.find(BEFORE).ok_or("index.html has no viewport tag")?;
    files::write(&file, format!("{}{policy}{}", &page[..at], &page[at..]))?;
    write_list(site)
}

/// Allows no other hosts, and only the site's own scripts. Inline styles are allowed because
/// positions and colours are computed from the run.
fn policy(page: &str) -> String {
    // Browsers hash a script after the HTML parser has normalised its line ends.
    let page = page.replace("\r\n", "\n").replace('\r', "\n");
    let own: Vec<String> = scripts(&page)
        .map(|text| format!("'{}'", integrity(text.as_bytes())))
        .collect();
    format!(
        "default-src 'self'; script-src 'self' 'wasm-unsafe-eval' {}; style-src 'self' \
         'unsafe-inline'; connect-src 'self' data: blob:; img-src 'self' data: blob:; font-src \
         'self' data:; object-src 'none'; base-uri 'none'; form-action 'none'",
        own.join(" ")
    )
}

/// The source of each inline script.
fn scripts(page: &str) -> impl Iterator<Item = &str> {
    page.split("<script").skip(1).filter_map(|piece| {
        let (attributes, rest) = piece.split_once('>')?;
        let text = rest.split_once("</script>")?.0;
        (!attributes.contains("src=") && !attributes.contains("json")).then_some(text)
    })
}

/// Lists the files with their hashes. Pages get the version in their text instead, because hosts
/// add to them.
fn write_list(site: &Path) -> Result<(), String> {
    let mut hashes = BTreeMap::new();
    for name in files::names(site)? {
        // Recordings only bridge the download of the interpreter.
        if name != LIST && name != WORKER && !name.starts_with(RECORDINGS_FOLDER) {
            hashes.insert(
                format!("./{name}"),
                integrity(&files::read(&site.join(&name))?),
            );
        }
    }
    let version = fingerprint(&[json!(hashes).to_string().as_bytes()]);
    for (name, hash) in hashes
        .iter_mut()
        .filter(|(name, _)| name.ends_with(".html"))
    {
        let page = files::read_text(&site.join(name))?;
        files::write(
            &site.join(name),
            format!("{page}<meta itemprop=\"version\" content=\"{version}\">\n"),
        )?;
        hash.clear();
    }
    let list = format!(
        "self.VERSION = '{version}';\nself.HASHES = {:#};\n\
         self.FILES = Object.keys(self.HASHES);\n",
        json!(hashes)
    );
    files::write(&site.join(LIST), list)
}

/// A hash in the form of subresource integrity.
fn integrity(bytes: &[u8]) -> String {
    format!("sha256-{}", STANDARD.encode(Sha256::digest(bytes)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_page_names_its_own_scripts_by_hash() {
        let page = "<script>a</script><script type=\"module\">b</script><script \
                    src=\"c.js\"></script><script type=\"application/json\">{}</script>";
        assert_eq!(scripts(page).collect::<Vec<_>>(), ["a", "b"]);
        // SHA-256 of the letter a, in base64.
        assert!(policy(page).contains("'sha256-ypeBEsobvcr6wjGzmiPcTaeG7/gUfE5yuYB3ha/uSLs='"));
    }

    #[test]
    fn line_ends_do_not_change_the_policy() {
        assert_eq!(
            policy("<script>a\r\nb\rc</script>"),
            policy("<script>a\nb\nc</script>")
        );
    }
}
