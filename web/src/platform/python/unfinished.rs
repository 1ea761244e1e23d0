//! Remembers the programs that did not finish, so that the next visit shows their code without
//! running it.

use crate::platform::{WebStorage, query_param};
use lightcone_model::features::embed::embedded_parts;
use lightcone_model::persistence::storage::{Storage, StorageArea};
use lightcone_split::split_point;
use std::cell::{Cell, RefCell};

/// Storage key of the fingerprints, separated by spaces, newest last.
const STORAGE_KEY: &str = "lightcone.unfinished";
/// As many as there are drafts.
const FINGERPRINTS_MAX: usize = 20;

/// Identifies a program's module or its handlers.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Fingerprint(u64);

impl Fingerprint {
    pub(super) fn from_source(source: &str) -> Fingerprint {
        Fingerprint(xxhash_rust::xxh64::xxh64(source.as_bytes(), 0))
    }

    /// A program whose handlers did not finish is still loaded, since a stored run's branches need
    /// their programs.
    pub(super) fn for_call(self, is_load: bool) -> Fingerprint {
        Fingerprint(self.0 ^ u64::from(is_load))
    }
}

thread_local! {
    /// The programs that did not finish in earlier visits.
    static BLOCKED: RefCell<Vec<Fingerprint>> = RefCell::new(load_fingerprints());
    static LAST_BLOCKED: Cell<Option<Fingerprint>> = const { Cell::new(None) };
}

fn load_fingerprints() -> Vec<Fingerprint> {
    let text = WebStorage
        .read(StorageArea::Local, STORAGE_KEY)
        .unwrap_or_default();
    text.split(' ')
        .filter_map(|word| word.parse().ok().map(Fingerprint))
        .collect()
}

/// Returns whether a call has to wait for [`allow_unfinished_program`]. If so, it becomes the call
/// that is allowed next.
pub(super) fn hold_back_if_listed(fingerprint: Fingerprint) -> bool {
    let is_listed = BLOCKED.with_borrow(|blocked| blocked.contains(&fingerprint));
    if is_listed {
        LAST_BLOCKED.set(Some(fingerprint));
    }
    is_listed
}

/// Records for the next visit whether a program is unfinished.
pub(super) fn set_unfinished(fingerprint: Fingerprint, is_unfinished: bool) {
    // An embedded page stores nothing.
    if embedded_parts(query_param).is_some() {
        return;
    }
    // Read the earlier visits' list before changing it.
    BLOCKED.with(|_| {});

    let mut all = load_fingerprints();
    all.retain(|other| *other != fingerprint);
    if is_unfinished {
        all.push(fingerprint);
    }

    let newest: Vec<String> = all
        .iter()
        .skip(all.len().saturating_sub(FINGERPRINTS_MAX))
        .map(|fingerprint| fingerprint.0.to_string())
        .collect();
    WebStorage.write(StorageArea::Local, STORAGE_KEY, &newest.join(" "));
}

/// Allows the program that was held back last to run.
#[split_point("tools")]
pub(crate) fn allow_unfinished_program() {
    if let Some(fingerprint) = LAST_BLOCKED.take() {
        BLOCKED.with_borrow_mut(|blocked| blocked.retain(|other| *other != fingerprint));
        set_unfinished(fingerprint, false);
    }
}
