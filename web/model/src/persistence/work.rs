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
mod replacement;

pub(crate) use backup::{Restored, is_backup};
pub use earlier::{EarlierVersion, EarlierVersions};
pub(crate) use item::{Attachments, SCRIPT_EDITION, hash, text_field};
pub use item::{Item, Kind, Version};
pub use replacement::Replacement;

use super::migrations::items as released;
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

/// The page saves a run at most this long after a change, and all other work at once.
pub(crate) const RUN_SAVE_DELAY_MS_MAX: u32 = 800;
/// A text that has rested so long stays as an earlier version. This is a little under the two
/// seconds that the manual promises, because timers are late.
const REST_MS_MIN: u64 = 1_800;

/// A save that storage has refused so far.
struct PendingSave {
    item: Item,
    /// The revisions to remove once the item has been written.
    replaces: Vec<Version>,
}

pub struct WorkStore {
    host: Rc<dyn StorageHost>,
    pub earlier: Rc<EarlierVersions>,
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
            earlier: EarlierVersions::new(Rc::clone(&host)),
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
        self.items_where(kind, None)
    }

    fn items_where(&self, kind: Option<Kind>, id: Option<u64>) -> Vec<Item> {
        let mut items = read_items(&*self.host, kind, id);
        for PendingSave { item, replaces } in self.pending.borrow().iter() {
            items.retain(|old| old.version != item.version && !replaces.contains(&old.version));
            if kind.is_none_or(|kind| kind == item.version.kind)
                && id.is_none_or(|id| id == item.version.id)
            {
                items.insert(0, item.clone());
            }
        }
        items
    }

    /// The revisions of an item, newest first. There are several after concurrent edits.
    pub fn revisions(&self, kind: Kind, id: u64) -> Vec<Item> {
        self.items_where(Some(kind), Some(id))
    }

    pub fn newest(&self, kind: Kind) -> Option<Item> {
        self.items(Some(kind)).into_iter().next()
    }

    /// The newest revision of an item.
    pub fn current(&self, kind: Kind, id: u64) -> Option<Item> {
        self.revisions(kind, id).into_iter().next()
    }

    /// What has become of a revision in another tab or another entry of the browser's history.
    pub fn successor(&self, seen: Version) -> Option<Item> {
        let current = self.current(seen.kind, seen.id)?;
        (current.version != seen).then_some(current)
    }

    pub fn get(&self, version: Version) -> Option<Item> {
        if !self.is_pending(version)
            && let Some(value) = self.host.storage().read(Local, &version.key())
        {
            return Item::parse(&value);
        }
        let items = self.revisions(version.kind, version.id);
        items.into_iter().find(|item| item.version == version)
    }

    /// An item with this content, whatever its id.
    pub(crate) fn find_revision(&self, kind: Kind, revision: u64) -> Option<Version> {
        let mut versions = self.items(Some(kind)).into_iter().map(|item| item.version);
        versions.find(|version| version.revision == revision)
    }

    /// The newest item with this text.
    pub(crate) fn find_text(&self, kind: Kind, text: &str) -> Option<Item> {
        self.items(Some(kind))
            .into_iter()
            .find(|item| item.body() == text)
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
        !self.pending.borrow().is_empty() || self.earlier.has_unsaved()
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
        if !self.is_read_only.get() {
            self.earlier.move_to_archive();
        }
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
        // If storage is full, make room. Compressing the runs of released versions loses nothing.
        while !storage.write(Local, &key, &value) {
            if !released::compress_one_run(storage) {
                return false;
            }
        }
        for version in &save.replaces {
            if let Some(mut old) = self.get_stored(*version) {
                // Answers may have come from another id.
                old.version.id = save.item.version.id;
                let replacement = Replacement::between(&old, &save.item);
                if replacement == Replacement::LargeEdit || self.has_rested(&old) {
                    self.keep_earlier(&old, replacement);
                }
            }
            self.remove_stored(*version);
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

    /// Whether an item is more than a moment in the user's typing.
    fn has_rested(&self, item: &Item) -> bool {
        let delay_ms = match item.version.kind {
            Kind::Run => RUN_SAVE_DELAY_MS_MAX.into(),
            _ => 0,
        };
        // The clock may have been set back.
        let age_ms = |saved_at_ms: u64| self.host.unix_time_ms().abs_diff(saved_at_ms);
        item.saved_at_ms
            .is_none_or(|saved_at_ms| age_ms(saved_at_ms) + delay_ms >= REST_MS_MIN)
    }

    pub(crate) fn delete(&self, version: Version) {
        let mut versions = vec![version];
        let is_deleted = |save: &mut PendingSave| save.item.version == version;
        let unsaved = Vec::from_iter(self.pending.borrow_mut().extract_if(.., is_deleted));
        versions.extend(unsaved.iter().flat_map(|save| &save.replaces));
        for version in versions {
            self.retire(version, Replacement::Deletion);
        }
        for save in unsaved {
            self.keep_earlier(&save.item, Replacement::Deletion);
        }
        // The pending saves may now take the room of what was deleted.
        self.retry();
    }

    /// Leaves each item only its newest revision. The others, which come from concurrent edits or a
    /// backup, become earlier versions. Answers are left to their guide, which merges them.
    pub(crate) fn resolve_conflicts(&self) {
        let mut seen = BTreeSet::new();
        for item in self.items(None) {
            let version = item.version;
            if item.is_listed() && version.kind != Kind::Answers && !seen.insert(version.item()) {
                self.retire(version, Replacement::Edit);
            }
        }
    }

    /// Makes an earlier version the current one, which in turn becomes an earlier version.
    pub(crate) fn restore(&self, mut item: Item) -> Option<Item> {
        let Version { kind, id, .. } = item.version;
        let revisions = self.revisions(kind, id);
        let version = if kind == Kind::Answers && !revisions.is_empty() {
            // Their guide would merge the two again, so they become an item of their own.
            item.alias = 0;
            if item.assignment().is_some() {
                item.guide.clear();
            }
            self.save(item, None)
        } else {
            let version = self.save_as(id, item, &[]);
            self.resolve_conflicts();
            version
        };
        self.get(version)
    }

    /// Turns a stored revision into an earlier version.
    fn retire(&self, version: Version, replacement: Replacement) {
        if let Some(old) = self.get_stored(version) {
            self.keep_earlier(&old, replacement);
        }
        self.remove_stored(version);
    }

    /// What the start screen does not list only grows, such as the progress in a guide.
    fn keep_earlier(&self, item: &Item, replacement: Replacement) {
        if item.is_listed() {
            self.earlier.add(item, replacement);
        }
    }

    fn get_stored(&self, version: Version) -> Option<Item> {
        let storage = self.host.storage();
        match storage.read(Local, &version.key()) {
            Some(value) => Item::parse(&value),
            None => released::items(storage, Some(version.kind))
                .into_iter()
                .find(|item| item.version == version),
        }
    }

    fn remove_stored(&self, version: Version) {
        let storage = self.host.storage();
        released::remove(storage, version);
        storage.remove(Local, &version.key());
    }
}

/// What is in the browser's storage, newest first. This never loads a program.
pub(crate) fn stored_items(host: &dyn StorageHost, kind: Option<Kind>) -> Vec<Item> {
    read_items(host, kind, None)
}

/// An `id` needs a `kind`. Only the items that are asked for are read and parsed.
fn read_items(host: &dyn StorageHost, kind: Option<Kind>, id: Option<u64>) -> Vec<Item> {
    let storage = host.storage();
    let id_part = id.map_or(String::new(), |id| format!(".{id:x}."));
    let prefix = format!("{KEY_PREFIX}{}{id_part}", kind.map_or("", Kind::id));
    let mut items = Vec::new();
    for key in storage.keys(Local) {
        if key.starts_with(&prefix) {
            items.extend(storage.read(Local, &key).as_deref().and_then(Item::parse));
        }
    }
    // A renamed item of a release is in both places, and a release may have kept two copies.
    let released = released::items(storage, kind).into_iter();
    items.extend(released.filter(|item| id.is_none_or(|id| id == item.version.id)));
    let mut seen = BTreeSet::new();
    items.retain(|item| seen.insert(item.version.to_string()));
    sort_by_key(&mut items, |item| Reverse(item.saved_at_ms));
    items
}
