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
    fn unix_time_ms(&self) -> u64;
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
