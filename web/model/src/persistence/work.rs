//! The one store for everything that the user makes.
//!
//! Each revision of an item has its own key in local storage. Saving writes the new revision, and
//! only then removes those that the tab has seen. So tabs need no lock: concurrent edits both stay,
//! and an interrupted save loses nothing. Local storage is used because it answers at once, even
//! while the tab is closing.
//!
//! What a save or Delete replaces becomes an [`EarlierVersion`], so no edit has to be judged for
//! whether it starts new work.
//!
//! An *item* is one piece of work, such as a run. Its id stays the same through all edits, and its
//! *revision* is a hash of its content. A [`Version`] names one revision of one item.

mod backup;
mod earlier;
mod item;
mod released;

pub(crate) use backup::is_backup;
pub use earlier::{EarlierVersion, Replacement};
pub use item::{Item, Kind, Version};
pub(crate) use item::{hash, text_field};

use super::storage::StorageArea::Local;
use super::storage::StorageHost;
use item::KEY_PREFIX;
use lightcone_base::sort::sort_by_key;
use std::cell::{Cell, RefCell};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::rc::Rc;

pub const NOT_SAVED_WARNING: &str =
    "Browser storage is full or blocked, so your work is not saved. Save it as a file.";
pub const EVICTION_WARNING: &str = "Your work is kept only in this browser. Safari may delete it \
                                    after a week without a visit.";

/// A save that storage has refused so far.
struct PendingSave {
    item: Item,
    /// The revisions to remove once the item has been written.
    replaces: Vec<Version>,
}

pub struct WorkStore {
    host: Rc<dyn StorageHost>,
    /// The saves that have failed. Their items can be listed, opened and backed up until the tab
    /// closes.
    pending: RefCell<Vec<PendingSave>>,
    /// An embedded page stores nothing.
    is_read_only: Cell<bool>,
    has_saved_work: Cell<bool>,
    has_requested_persistence: Cell<bool>,
}

/// Compares by identity, so that components can take the store as a property.
impl PartialEq for WorkStore {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

impl WorkStore {
    pub fn new(host: Rc<dyn StorageHost>) -> WorkStore {
        WorkStore {
            host,
            pending: RefCell::default(),
            is_read_only: Cell::new(false),
            has_saved_work: Cell::new(false),
            has_requested_persistence: Cell::new(false),
        }
    }

    pub(crate) fn set_read_only(&self, is_read_only: bool) {
        self.is_read_only.set(is_read_only);
    }

    /// The items of one kind or of all kinds, newest first.
    pub fn items(&self, kind: Option<Kind>) -> Vec<Item> {
        let mut items = stored_items(&*self.host, kind);
        for PendingSave { item, replaces } in self.pending.borrow().iter() {
            items.retain(|old| old.version != item.version && !replaces.contains(&old.version));
            if kind.is_none_or(|kind| kind == item.version.kind) {
                items.insert(0, item.clone());
            }
        }
        items
    }

    /// The revisions of an item, newest first. There are several after concurrent edits.
    pub fn revisions(&self, kind: Kind, id: u64) -> Vec<Item> {
        let mut items = self.items(Some(kind));
        items.retain(|item| item.version.id == id);
        items
    }

    pub fn newest(&self, kind: Kind) -> Option<Item> {
        self.items(Some(kind)).into_iter().next()
    }

    pub(crate) fn released_note(&self, key: &str) -> Option<Item> {
        self.revisions(Kind::Note, hash(key)).into_iter().next()
    }

    pub fn get(&self, version: Version) -> Option<Item> {
        if !self.is_pending(version)
            && let Some(value) = self.host.storage().read(Local, &version.key())
        {
            return Item::parse(&value);
        }
        let items = self.items(Some(version.kind));
        items.into_iter().find(|item| item.version == version)
    }

    /// An item with this content, whatever its id.
    pub(crate) fn find_revision(&self, kind: Kind, revision: u64) -> Option<Version> {
        let mut versions = self.items(Some(kind)).into_iter().map(|item| item.version);
        versions.find(|version| version.revision == revision)
    }

    fn is_pending(&self, version: Version) -> bool {
        let pending = self.pending.borrow();
        pending.iter().any(|save| save.item.version == version)
    }

    /// Whether the save that returned this version has succeeded.
    pub fn is_saved(&self, version: Version) -> bool {
        !self.is_read_only.get() && !self.is_pending(version)
    }

    pub fn has_unsaved_work(&self) -> bool {
        !self.pending.borrow().is_empty()
    }

    /// Saves the next revision of `seen`, or else a new item.
    pub fn save(&self, item: Item, seen: Option<Version>) -> Version {
        // Should two ids ever be equal, their revisions still keep the items apart.
        let new_id = item.version.revision ^ self.host.unix_time_ms();
        let id = seen.map_or(new_id, |seen| seen.id);
        self.save_as(id, item, seen.as_slice())
    }

    /// Saves an item that includes the work of the revisions in `seen`.
    pub(crate) fn save_as(&self, id: u64, mut item: Item, seen: &[Version]) -> Version {
        item.version.id = id;
        let version = item.version;
        let previous = seen.first().and_then(|seen| self.get(*seen));
        let is_edit = seen != [version];
        if previous.is_none() && !is_edit {
            // Looking at an item does not bring it back after another tab has replaced it.
            return version;
        }
        if let Some(previous) = previous {
            item.name = previous.name;
            item.saved_at_ms = previous.saved_at_ms;
        }
        if is_edit {
            item.saved_at_ms = Some(self.host.unix_time_ms());
        }
        self.put(item, seen.to_vec());
        version
    }

    /// Saves a text that was `before` until now. `last` is what the previous call returned.
    pub(crate) fn save_text_edit(
        &self,
        item: Item,
        before: &str,
        last: Option<Version>,
    ) -> Version {
        let seen = match last {
            Some(last) if last.revision == hash(before) => Some(last),
            _ => self.find_revision(item.version.kind, hash(before)),
        };
        self.save(item, seen)
    }

    /// Writes an item as it is.
    pub(crate) fn put(&self, item: Item, mut replaces: Vec<Version>) {
        if self.is_read_only.get() {
            return;
        }
        let mut pending = self.pending.take();
        // If this save replaces a pending one, drop that, and take over the revisions that it would
        // have removed.
        pending.retain(|earlier| {
            let version = earlier.item.version;
            let is_replaced = version == item.version || replaces.contains(&version);
            if is_replaced {
                replaces.extend(&earlier.replaces);
            }
            !is_replaced
        });
        replaces.retain(|version| *version != item.version);
        let save = PendingSave { item, replaces };
        if !self.write(&save) {
            pending.push(save);
        }
        self.pending.replace(pending);
    }

    /// Repeats the saves that have failed.
    pub(crate) fn retry(&self) {
        let mut pending = self.pending.take();
        pending.retain(|save| {
            let is_written = self.write(save);
            !is_written
        });
        self.pending.replace(pending);
    }

    /// Writes an item and removes the revisions that it replaces. Returns whether that succeeded.
    fn write(&self, save: &PendingSave) -> bool {
        let storage = self.host.storage();
        let key = save.item.version.key();
        let value = save.item.to_value();
        let now_ms = self.host.unix_time_ms();
        // If storage is full, make room. Compressing the runs of released versions loses nothing.
        while !storage.write(Local, &key, &value) {
            if !released::compress_one_run(storage) && !earlier::drop_one(storage, now_ms) {
                return false;
            }
        }
        for version in &save.replaces {
            if let Some(mut old) = self.take_stored(*version) {
                // Answers may have come from another id.
                old.version.id = save.item.version.id;
                self.keep_earlier(&old, Replacement::between(&old, &save.item));
            }
        }
        // After an undo, an earlier version is the current one again.
        for earlier in earlier::list(storage) {
            if earlier.version == save.item.version {
                earlier.remove(storage);
            }
        }
        if save.item.is_listed() {
            self.has_saved_work.set(true);
        }
        true
    }

    /// Asks the browser to keep the site's data, once this tab has saved some work.
    pub(crate) fn request_persistence(&self) {
        if self.has_saved_work.get() && !self.has_requested_persistence.replace(true) {
            self.host.storage().request_persistence();
        }
    }

    pub(crate) fn delete(&self, version: Version) {
        let mut versions = vec![version];
        self.pending.borrow_mut().retain(|save| {
            if save.item.version == version {
                versions.extend(&save.replaces);
            }
            save.item.version != version
        });
        for version in versions {
            if let Some(old) = self.take_stored(version) {
                self.keep_earlier(&old, Replacement::Deletion);
            }
        }
        // The pending saves may now take the room of what was deleted.
        self.retry();
    }

    /// The earlier versions of all items, newest first.
    pub fn earlier_versions(&self) -> Vec<(EarlierVersion, Item)> {
        let storage = self.host.storage();
        let read = |earlier: EarlierVersion| Some((earlier, earlier.read(storage)?));
        earlier::list(storage)
            .into_iter()
            .filter_map(read)
            .collect()
    }

    /// Makes an earlier version current work again. Unless its item has been deleted, it becomes a
    /// new item, so that both stay. `None` if it has been dropped meanwhile.
    pub(crate) fn restore(&self, earlier: EarlierVersion) -> Option<Item> {
        let storage = self.host.storage();
        let mut item = earlier.read(storage)?;
        let Version { kind, id, .. } = item.version;
        let version = if self.revisions(kind, id).is_empty() {
            self.save_as(id, item, &[])
        } else {
            // Its address and its assignment lead to the current version.
            item.alias = 0;
            if item.assignment().is_some() {
                item.guide.clear();
            }
            self.save(item, None)
        };
        if self.is_saved(version) {
            earlier.remove(storage);
        }
        self.get(version)
    }

    pub(crate) fn erase_earlier(&self, version: Version) {
        let storage = self.host.storage();
        for earlier in earlier::list(storage) {
            if earlier.belongs_to(version) {
                earlier.remove(storage);
            }
        }
    }

    /// What the start screen does not list only grows, such as the progress in a guide.
    fn keep_earlier(&self, item: &Item, replacement: Replacement) {
        if item.is_listed() {
            let now_ms = self.host.unix_time_ms();
            earlier::keep(self.host.storage(), item, replacement, now_ms);
        }
    }

    /// Removes a revision from storage, and returns it if it was there.
    fn take_stored(&self, version: Version) -> Option<Item> {
        let storage = self.host.storage();
        let released = released::take(storage, version);
        let value = storage.take(Local, &version.key());
        value.as_deref().and_then(Item::parse).or(released)
    }
}

/// What is in the browser's storage, newest first. This never loads a program.
pub(crate) fn stored_items(host: &dyn StorageHost, kind: Option<Kind>) -> Vec<Item> {
    let storage = host.storage();
    let prefix = format!("{KEY_PREFIX}{}", kind.map_or("", Kind::id));
    let mut items = Vec::new();
    for key in storage.keys(Local) {
        if key.starts_with(&prefix) {
            items.extend(storage.read(Local, &key).as_deref().and_then(Item::parse));
        }
    }
    // A renamed item of a release is in both places, and a release may have kept two copies.
    items.extend(released::items(storage, kind));
    let mut seen = BTreeSet::new();
    items.retain(|item| seen.insert(item.version.to_string()));
    sort_by_key(&mut items, |item| Reverse(item.saved_at_ms));
    items
}
