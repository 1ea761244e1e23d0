//! Keeps the revisions that a save or Delete has replaced. Only the user erases them.
//!
//! They go into the [archive](crate::persistence::storage::Archive), which has room for all, but answers late. Until it has taken one,
//! that version *waits* in local storage, where it outlasts a tab that closes.

use super::{Item, Replacement, Version};
use crate::persistence::migrations;
use crate::persistence::storage::StorageArea::Local;
use crate::persistence::storage::{ArchiveEntry, Reply, StorageHost};
use lightcone_base::sort::{set_of, sort_by_key};
use std::cell::{Cell, RefCell};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::rc::Rc;

const WAITING_PREFIX: &str = "lightcone.replaced.";

/// What a list shows of a version. It is the version's key, so that listing reads no values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EarlierVersion {
    pub version: Version,
    pub replacement: Replacement,
    /// Both are Unix times.
    pub saved_at_ms: u64,
    pub replaced_at_ms: u64,
    pub name: String,
}

impl EarlierVersion {
    pub(crate) fn new(item: &Item, replacement: Replacement, now_ms: u64) -> EarlierVersion {
        EarlierVersion {
            version: item.version,
            replacement,
            saved_at_ms: item.saved_at_ms.unwrap_or(now_ms),
            replaced_at_ms: now_ms,
            name: item.name().into(),
        }
    }

    pub(super) fn parse(key: &str) -> Option<EarlierVersion> {
        let mut fields = key.splitn(5, ' ');
        Some(EarlierVersion {
            version: Version::parse(fields.next()?)?,
            replacement: fields.next()?.parse().ok()?,
            saved_at_ms: fields.next()?.parse().ok()?,
            replaced_at_ms: fields.next()?.parse().ok()?,
            name: fields.next()?.into(),
        })
    }

    fn key(&self) -> String {
        let replacement: &str = self.replacement.into();
        format!(
            "{} {replacement} {} {} {}",
            self.version, self.saved_at_ms, self.replaced_at_ms, self.name
        )
    }
}

pub struct EarlierVersions {
    host: Rc<dyn StorageHost>,
    /// The waiting versions for which local storage had no room.
    in_memory: RefCell<Vec<ArchiveEntry>>,
    is_moving: Cell<bool>,
    has_move_failed: Cell<bool>,
}

impl EarlierVersions {
    pub(super) fn new(host: Rc<dyn StorageHost>) -> Rc<EarlierVersions> {
        Rc::new(EarlierVersions {
            host,
            in_memory: RefCell::default(),
            is_moving: Cell::new(false),
            has_move_failed: Cell::new(false),
        })
    }

    pub(super) fn add(self: &Rc<Self>, item: &Item, replacement: Replacement) {
        let key = EarlierVersion::new(item, replacement, self.host.unix_time_ms()).key();
        let value = item.to_value();
        let waiting_key = format!("{WAITING_PREFIX}{key}");
        if !self.host.storage().write(Local, &waiting_key, &value) {
            self.in_memory.borrow_mut().push((key, value));
        }
        self.move_to_archive();
    }

    /// Whether closing the tab would lose a version.
    pub(super) fn has_unsaved(&self) -> bool {
        self.has_move_failed.get() && !self.in_memory.borrow().is_empty()
    }

    /// The versions that wait in local storage, each with its key there.
    fn in_local_storage(&self) -> Vec<(String, ArchiveEntry)> {
        let storage = self.host.storage();
        let read = |key: String| {
            let entry = match key.strip_prefix(WAITING_PREFIX) {
                Some(rest) => (rest.into(), storage.read(Local, &key)?),
                None => migrations::earlier_version(storage, &key)
                    .map(|(earlier, value)| (earlier.key(), value))?,
            };
            Some((key, entry))
        };
        storage.keys(Local).into_iter().filter_map(read).collect()
    }

    /// Read this before the archive. A version that moves meanwhile is then in one of the two.
    fn waiting(&self) -> Vec<ArchiveEntry> {
        let stored = self.in_local_storage().into_iter().map(|(_, entry)| entry);
        stored.chain(self.in_memory.borrow().clone()).collect()
    }

    fn stop_waiting(&self, keys: &BTreeSet<String>) {
        for (local_key, (key, _)) in self.in_local_storage() {
            if keys.contains(&key) {
                self.host.storage().remove(Local, &local_key);
            }
        }
        let mut in_memory = self.in_memory.borrow_mut();
        in_memory.retain(|(key, _)| !keys.contains(key));
    }

    pub(super) fn move_to_archive(self: &Rc<Self>) {
        if self.is_moving.get() {
            return;
        }
        let entries = self.waiting();
        if entries.is_empty() {
            return;
        }
        self.is_moving.set(true);
        let keys = set_of(entries.iter().map(|(key, _)| key.clone()));
        let this = Rc::clone(self);
        let on_done = move |is_written: bool| {
            this.is_moving.set(false);
            this.has_move_failed.set(!is_written);
            if is_written {
                this.stop_waiting(&keys);
                this.move_to_archive();
            }
        };
        self.host.archive().write(entries, Box::new(on_done));
    }

    fn all_keys(&self, on_done: impl FnOnce(BTreeSet<String>) + 'static) {
        let mut keys = set_of(self.waiting().into_iter().map(|(key, _)| key));
        self.host.archive().keys(Box::new(move |archived| {
            keys.extend(archived.unwrap_or_default());
            on_done(keys);
        }));
    }

    /// The versions of all items, newest first.
    pub fn list(&self, on_done: Reply<Vec<EarlierVersion>>) {
        self.all_keys(|keys| {
            let mut versions = Vec::from_iter(keys.iter().filter_map(|k| EarlierVersion::parse(k)));
            sort_by_key(&mut versions, |earlier| Reverse(earlier.replaced_at_ms));
            // After an undo, the same text is replaced again.
            let mut seen = BTreeSet::new();
            versions.retain(|earlier| seen.insert(earlier.version.to_string()));
            on_done(versions);
        });
    }

    /// `None` if it has been erased.
    pub fn read(&self, earlier: &EarlierVersion, on_done: Reply<Option<Item>>) {
        let wanted = earlier.key();
        if let Some((_, value)) = self.waiting().iter().find(|(key, _)| *key == wanted) {
            return on_done(Item::parse(value));
        }
        let parse = |entries: Option<Vec<ArchiveEntry>>| Item::parse(&entries?.first()?.1);
        let on_read = Box::new(move |entries| on_done(parse(entries)));
        self.host.archive().read(Some(wanted), on_read);
    }

    /// Also says whether the archive could be read.
    pub(super) fn read_all(&self, on_done: impl FnOnce(Vec<ArchiveEntry>, bool) + 'static) {
        let waiting = self.waiting();
        let on_read = move |archived: Option<Vec<ArchiveEntry>>| {
            let is_complete = archived.is_some();
            on_done(
                [archived.unwrap_or_default(), waiting].concat(),
                is_complete,
            );
        };
        self.host.archive().read(None, Box::new(on_read));
    }

    /// Removes all earlier versions of the item that has this version.
    pub(crate) fn erase(self: &Rc<Self>, version: Version, on_done: Reply<bool>) {
        let this = Rc::clone(self);
        self.all_keys(move |mut keys| {
            keys.retain(|key| {
                EarlierVersion::parse(key).is_some_and(|old| old.version.item() == version.item())
            });
            this.stop_waiting(&keys);
            this.host.archive().remove(Vec::from_iter(keys), on_done);
        });
    }
}
