//! Tells the page which guides it can fetch.

use std::path::Path;

fn main() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../guides");
    println!("cargo::rerun-if-changed={}", folder.display());
    let entries = std::fs::read_dir(&folder)
        .unwrap_or_else(|e| panic!("cannot read {}: {e}", folder.display()));
    let files = entries
        .flatten()
        .map(|entry| entry.file_name().to_string_lossy().into_owned());
    let named = files.filter_map(|name| name.strip_suffix(".md").map(String::from));
    // The glossary is in the same folder but is not a guide.
    let mut labs: Vec<String> = named.filter(|name| name != "glossary").collect();
    labs.sort();
    println!("cargo::rustc-env=LIGHTCONE_GUIDES={}", labs.join(","));
}
