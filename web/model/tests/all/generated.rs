//! Computes the files in `static/generated`, and fails if they are stale. `cargo xtask generate`
//! rewrites them.
//!
//! They are committed so that building the page needs no native build of the labs and the
//! interpreter.

mod cards;
mod recordings;

use flate2::Compression;
use flate2::read::{GzDecoder, GzEncoder};
use lightcone_core::base::json::JsonObject;
use lightcone_guides::{build_glossary, check_guide};
use lightcone_labs::BUILT_IN;
use lightcone_test_support::guide_texts;
use std::collections::BTreeMap;
use std::fs;
use std::io::Read;
use std::path::{Path, PathBuf};

/// Contents by file name. Those of a `.gz` file are not compressed here.
type Files = BTreeMap<String, Vec<u8>>;

fn folder_path(folder: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../../static/generated")
        .join(folder)
}

fn read_all(mut reader: impl Read) -> Vec<u8> {
    let mut bytes = Vec::new();
    reader.read_to_end(&mut bytes).expect("the data is valid");
    bytes
}

fn committed(folder: &str) -> Files {
    let read = |entry: fs::DirEntry| {
        let name = entry.file_name().to_string_lossy().into_owned();
        let bytes = fs::read(entry.path()).expect("the file is readable");
        let contents = if name.ends_with(".gz") {
            read_all(GzDecoder::new(&*bytes))
        } else {
            bytes
        };
        (name, contents)
    };
    fs::read_dir(folder_path(folder))
        .into_iter()
        .flatten()
        .flatten()
        .map(read)
        .collect()
}

fn assert_current(folder: &str, current: &Files) {
    let committed = committed(folder);
    let mut stale = Vec::from_iter(
        current
            .keys()
            .filter(|name| committed.get(*name) != current.get(*name)),
    );
    stale.extend(committed.keys().filter(|name| !current.contains_key(*name)));
    if std::env::var_os("UPDATE_EXPECT").is_none() {
        assert!(
            stale.is_empty(),
            "run `cargo xtask generate` for {stale:?} in static/generated/{folder}"
        );
        return;
    }
    fs::create_dir_all(folder_path(folder)).expect("the project is writable");
    for name in stale {
        let path = folder_path(folder).join(name);
        let written = match current.get(name) {
            Some(bytes) if name.ends_with(".gz") => fs::write(
                path,
                read_all(GzEncoder::new(&**bytes, Compression::best())),
            ),
            Some(bytes) => fs::write(path, bytes),
            None => fs::remove_file(path),
        };
        written.expect("the project is writable");
    }
}

#[test]
fn the_index_of_guides_and_the_glossary_are_current() {
    let mut index = JsonObject::new();
    for (id, text) in guide_texts() {
        let guide = check_guide(BUILT_IN, &text).expect(&id);
        // The site gets the file as it is, so it must have nothing to hide.
        assert!(guide.handout == text, "{id} differs from its handout");
        let steps = guide.steps.iter();
        let asks = steps.map(|step| step.question.is_some() || step.check.is_some());
        index.list(&id, asks.map(|asks| asks.to_string()));
    }
    let glossary = build_glossary(BUILT_IN).unwrap_or_else(|error| panic!("{error}"));
    let files = [
        ("index.json".into(), index.end().into()),
        ("glossary.json".into(), glossary.into()),
    ];
    assert_current("guides", &Files::from(files));
}

#[test]
fn the_cards_are_current() {
    assert_current(
        "start",
        &Files::from([("cards.json".into(), cards::to_json().into())]),
    );
}
