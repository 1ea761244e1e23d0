//! The browser's storage. Preferences and a tab's state use it directly, and the user's work goes
//! through [`WorkStore`](crate::persistence::work::WorkStore).

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum StorageArea {
    /// Belongs to one tab, and survives a reload.
    Session,
    /// Shared by all tabs and visits.
    Local,
}

/// What the user's work needs of the page's surroundings.
pub trait StorageHost {
    fn storage(&self) -> &dyn Storage;
    fn archive(&self) -> &dyn Archive;
    fn unix_time_ms(&self) -> u64;
}

pub type Reply<T> = Box<dyn FnOnce(T)>;
/// A key and its value.
pub type ArchiveEntry = (String, String);

/// The browser's database, which all tabs share. It is far larger than local storage, but answers
/// later, so a closing tab cannot use it. Requests are carried out in their order. `None` and
/// `false` mean that the browser has refused.
pub trait Archive {
    fn keys(&self, on_done: Reply<Option<Vec<String>>>);

    /// Reads the entry with this key, or else all of them.
    fn read(&self, key: Option<String>, on_done: Reply<Option<Vec<ArchiveEntry>>>);

    /// Writes all entries or none.
    fn write(&self, entries: Vec<ArchiveEntry>, on_done: Reply<bool>);

    fn remove(&self, keys: Vec<String>, on_done: Reply<bool>);
}

/// The browser's key-value storage.
pub trait Storage {
    /// `None` also if the browser denies access.
    fn read(&self, area: StorageArea, key: &str) -> Option<String>;

    /// Returns false, and keeps the previous value, if the area is full or blocked.
    fn write(&self, area: StorageArea, key: &str, value: &str) -> bool;

    fn keys(&self, area: StorageArea) -> Vec<String>;

    fn remove(&self, area: StorageArea, key: &str);

    /// Writes or removes a value. Returns false if it does not fit, and then leaves no stale value.
    fn replace(&self, area: StorageArea, key: &str, value: Option<&str>) -> bool {
        let is_written = value.is_some_and(|value| self.write(area, key, value));
        if !is_written {
            self.remove(area, key);
        }
        is_written || value.is_none()
    }

    /// Reads and removes a value, so that it cannot crash the page twice.
    fn take(&self, area: StorageArea, key: &str) -> Option<String> {
        let value = self.read(area, key);
        self.remove(area, key);
        value
    }

    /// Asks the browser not to delete the site's data when it needs room.
    fn request_persistence(&self);
}
