//! Migrations 1 to 3 of the work that had keys of its own. It is read as items.
//!
//! An entry is removed when a save replaces it. If an old page has changed it meanwhile, it has
//! another revision, and stays.

use crate::persistence::share_link::{holds_run, lab_id_in_json};
use crate::persistence::storage::Storage;
use crate::persistence::storage::StorageArea::{Local, Session};
use crate::persistence::work::{Attachments, Item, Kind, Version, hash, text_field};
use lightcone_base::json::{InputError, JsonValue, list};
use serde_json::value::RawValue;

/// The only run of the releases that had no list.
pub(super) const LAST_RUN_KEY: &str = "lightcone.run";
const RUN_LIST_KEY: &str = "lightcone.recent";
/// The run's checksum follows, which is now its id.
const RUN_PREFIX: &str = "lightcone.recent.";
const PROGRAM_LIST_KEY: &str = "lightcone.programs";
const ANSWERS_PREFIX: &str = "lightcone.results.";

/// A key that ends in a dot is a prefix.
const KEYS: [(&str, Kind); 13] = [
    (LAST_RUN_KEY, Kind::Run),
    (RUN_LIST_KEY, Kind::Run),
    (RUN_PREFIX, Kind::Run),
    (PROGRAM_LIST_KEY, Kind::Program),
    (ANSWERS_PREFIX, Kind::Answers),
    ("lightcone.experiment", Kind::Experiment),
    ("lightcone.report", Kind::Report),
    ("lightcone.sheet", Kind::Sheet),
    ("lightcone.custom-guide", Kind::Guide),
    ("lightcone.solved", Kind::Challenges),
    ("lightcone.assignment.", Kind::Note),
    ("lightcone.report.", Kind::Note),
    ("lightcone.report-name", Kind::Note),
];

fn kind_of(key: &str) -> Option<Kind> {
    let matches = |known: &str| key == known || (known.ends_with('.') && key.starts_with(known));
    KEYS.iter()
        .find(|(known, _)| matches(known))
        .map(|(_, kind)| *kind)
}

/// The texts of the items under a key.
fn entries<'a>(key: &str, value: &'a str) -> Vec<&'a str> {
    if ![RUN_LIST_KEY, PROGRAM_LIST_KEY].contains(&key) {
        return vec![value];
    }
    let entries: Vec<&RawValue> = serde_json::from_str(value).unwrap_or_default();
    entries.into_iter().map(RawValue::get).collect()
}

/// In the order of the storage, with repetitions.
pub(in crate::persistence) fn items(storage: &dyn Storage, wanted: Option<Kind>) -> Vec<Item> {
    let has_run_list = storage.read(Local, RUN_LIST_KEY).is_some();
    let mut items: Vec<Item> = Vec::new();
    for area in [Session, Local] {
        for key in storage.keys(area) {
            let is_copy = key == LAST_RUN_KEY && (has_run_list || area == Session);
            let kind = kind_of(&key);
            if is_copy || kind.is_none() || (wanted.is_some() && wanted != kind) {
                continue;
            }
            let value = storage.read(area, &key).unwrap_or_default();
            let entries = entries(&key, &value).into_iter();
            items.extend(entries.filter_map(|entry| read(&key, entry)));
        }
    }
    items
}

fn read(key: &str, entry: &str) -> Option<Item> {
    let kind = kind_of(key)?;
    let mut item = match kind {
        Kind::Run if key == LAST_RUN_KEY => return read_last_run(entry),
        Kind::Run => return Item::parse(entry).or_else(|| read_listed_run(entry).ok()),
        Kind::Answers => return Some(read_answers(&key[ANSWERS_PREFIX.len()..], entry)),
        Kind::Program => {
            let source = JsonValue::parse(entry).ok()?.string().ok()?;
            Item::program(&source, Attachments::default())
        }
        Kind::Experiment => Item::new(kind, "Your last experiment", entry),
        Kind::Report | Kind::Sheet => Item::document(kind, entry),
        Kind::Exercise | Kind::Guide | Kind::Challenges | Kind::Note => Item::new(kind, "", entry),
    };
    item.edition = None;
    item.version.id = hash(if kind == Kind::Program { entry } else { key });
    // Parsing a report would make the first download larger.
    item.has_program = kind == Kind::Report && entry.contains("\"is_program\":true");
    Some(item)
}

/// `stored` is a session, or a link if that did not fit.
fn run(title: &str, address: &str, stored: &str) -> Item {
    let mut item = Item::new(Kind::Run, title, stored);
    item.alias = hash(address);
    item.has_program = match text_field(stored, "origin") {
        Some(scenario) => lab_id_in_json(&scenario) == Some("program"),
        None => stored.contains("&lab=program&"),
    };
    item
}

fn read_last_run(stored: &str) -> Option<Item> {
    const TITLE: &str = "Your last run";
    if holds_run(stored) {
        return Some(run(TITLE, stored, stored));
    }
    let title = text_field(&text_field(stored, "origin")?, "title");
    let address = text_field(stored, "hash")?;
    Some(run(title.as_deref().unwrap_or(TITLE), &address, stored))
}

fn read_listed_run(json: &str) -> Result<Item, InputError> {
    let mut object = JsonValue::parse(json)?.object()?;
    let title = object.need("title")?.string()?;
    let address = object.need("fragment")?.string()?;
    let mut item = run(&title, &address, &object.need("stored")?.string()?);
    item.version.id = object.need("checksum")?.int(0, u64::MAX)?;
    item.lab = object.need("lab")?.string()?;
    item.name = object
        .take("name")
        .and_then(|name| name.string().ok())
        .unwrap_or_default();
    item.saved_at_ms = object
        .take("saved_at_ms")
        .and_then(|ms| ms.int(0, u64::MAX).ok());
    Ok(item)
}

fn read_answers(guide: &str, text: &str) -> Item {
    let mut item = Item::new(Kind::Answers, "", text);
    let handout = item.assignment().unwrap_or_default();
    let title = handout.lines().find_map(|line| line.strip_prefix("title:"));
    item.title = title.unwrap_or_default().trim().into();
    item.version.id = hash(guide);
    item.guide = guide.into();
    item
}

pub(in crate::persistence) fn remove(storage: &dyn Storage, version: Version) {
    for area in [Session, Local] {
        for key in storage.keys(area) {
            let is_other_run = key
                .strip_prefix(RUN_PREFIX)
                .is_some_and(|id| id.parse() != Ok(version.id));
            let is_copy = key == LAST_RUN_KEY && (area == Session || version.id != 0);
            if kind_of(&key) != Some(version.kind) || is_other_run || is_copy {
                continue;
            }
            let value = storage.read(area, &key).unwrap_or_default();
            let mut kept = entries(&key, &value);
            let count = kept.len();
            kept.retain(|entry| read(&key, entry).is_none_or(|item| item.version != version));
            if kept.len() == count {
                continue;
            }
            // Even an empty list of runs says that the last run is only a copy.
            if kept.is_empty() && key != RUN_LIST_KEY {
                storage.remove(area, &key);
            } else {
                storage.write(area, &key, &list(kept.into_iter().map(String::from)));
            }
        }
    }
}

/// Makes room, and returns whether it could. The run stays under its key, so that this is a single
/// write, and needs no free space.
pub(in crate::persistence) fn compress_one_run(storage: &dyn Storage) -> bool {
    for key in storage.keys(Local) {
        if key.starts_with(RUN_PREFIX)
            && let Some(value) = storage.read(Local, &key)
            && let Ok(item) = read_listed_run(&value)
        {
            let compressed = item.to_value();
            if compressed.len() < value.len() {
                return storage.write(Local, &key, &compressed);
            }
        }
    }
    false
}
