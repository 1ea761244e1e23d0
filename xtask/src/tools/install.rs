//! The cache: one folder for each tool, interpreter or set of compiled crates, installed
//! atomically.
//!
//! A folder's name is `FAMILY@VERSION`. Each family has a lock, which the system releases when its
//! process ends. So clones can share the cache, and an unfinished folder whose family is not locked
//! has been abandoned.

use crate::files;
use std::fs::{self, File, TryLockError};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// With two, a clone of another branch does not evict this one's interpreter.
const VERSIONS_KEPT: usize = 2;
const LOCKS_FOLDER: &str = "locks";
const UNFINISHED_MARK: &str = ".tmp-";

/// The folder that holds the tools: LIGHTCONE_TOOLS, else `lightcone` in the user's cache folder.
fn cache_folder() -> Result<PathBuf, String> {
    cache_folder_from(std::env::consts::OS, |name| {
        std::env::var_os(name)
            .filter(|v| !v.is_empty())
            .map(PathBuf::from)
    })
    .ok_or_else(|| "cannot find a cache folder for tools: set LIGHTCONE_TOOLS".to_string())
}

fn cache_folder_from(os: &str, var: impl Fn(&str) -> Option<PathBuf>) -> Option<PathBuf> {
    if let Some(named) = var("LIGHTCONE_TOOLS") {
        // Child processes have other working directories, so the path must be absolute.
        return std::path::absolute(named).ok();
    }
    let base = match os {
        "windows" => var("LOCALAPPDATA"),
        "macos" => var("HOME").map(|home| home.join("Library").join("Caches")),
        _ => var("XDG_CACHE_HOME")
            .filter(|folder| folder.is_absolute())
            .or_else(|| var("HOME").map(|home| home.join(".cache"))),
    };
    base.map(|folder| folder.join("lightcone"))
}

/// One version of a tool, an interpreter or a set of compiled crates.
pub(crate) struct Entry {
    cache: PathBuf,
    family: String,
    /// It exists only when it is complete.
    pub(crate) folder: PathBuf,
}

impl Entry {
    /// Also marks the entry as used, if it exists.
    pub(crate) fn new(family: &str, version: &str) -> Result<Entry, String> {
        Ok(Entry::in_cache(cache_folder()?, family, version))
    }

    fn in_cache(cache: PathBuf, family: &str, version: &str) -> Entry {
        let folder = cache.join(format!("{family}@{version}"));
        // Windows cannot open a folder. There, the time of its install counts.
        let _ = File::open(&folder).and_then(|folder| folder.set_modified(SystemTime::now()));
        Entry {
            cache,
            family: family.into(),
            folder,
        }
    }

    /// Unless `is_complete` accepts the folder, runs `fill` on a temporary one, and then renames
    /// that. An interrupted install therefore never looks finished.
    pub(crate) fn install(
        &self,
        is_complete: impl Fn(&Path) -> bool,
        fill: impl FnOnce(&Path) -> Result<(), String>,
    ) -> Result<(), String> {
        if is_complete(&self.folder) {
            return Ok(());
        }
        remove_abandoned(&self.cache);
        let _lock = self.wait_for_lock()?;
        // Another process may have installed it while this one waited.
        if is_complete(&self.folder) {
            return Ok(());
        }
        let partial = files::temporary_beside(&self.folder);
        fs::create_dir_all(&partial).map_err(|e| files::error("make", &partial, &e))?;
        let result = fill(&partial).and_then(|()| files::replace_folder(&self.folder, &partial));
        result.and(files::remove_folder(&partial))?;
        self.remove_old_versions();
        Ok(())
    }

    /// Like [`Entry::install`], for an entry that is known by one file. Returns that file's path.
    pub(crate) fn install_file(
        &self,
        file: impl AsRef<Path>,
        fill: impl FnOnce(&Path) -> Result<(), String>,
    ) -> Result<PathBuf, String> {
        self.install(|folder| folder.join(&file).is_file(), fill)?;
        Ok(self.folder.join(file))
    }

    fn wait_for_lock(&self) -> Result<File, String> {
        let lock = open_lock(&self.cache, &self.family)?;
        let locked = match lock.try_lock() {
            Ok(()) => Ok(()),
            Err(TryLockError::WouldBlock) => {
                println!("Waiting for another build to install {}.", self.family);
                lock.lock()
            }
            Err(TryLockError::Error(error)) => Err(error),
        };
        locked.map_err(|e| files::error("lock", &self.cache, &e))?;
        Ok(lock)
    }

    fn remove_old_versions(&self) {
        let last_use = |folder: &PathBuf| {
            let modified = folder.metadata().and_then(|metadata| metadata.modified());
            modified.unwrap_or(SystemTime::UNIX_EPOCH)
        };
        let mut others = Vec::new();
        for (family, folder) in folders_by_family(&self.cache) {
            if family == self.family && folder != self.folder {
                others.push(folder);
            }
        }
        others.sort_by_cached_key(last_use);
        // A folder that cannot be removed only costs space.
        for folder in others.iter().rev().skip(VERSIONS_KEPT - 1) {
            let _ = fs::remove_dir_all(folder);
        }
    }
}

fn open_lock(cache: &Path, family: &str) -> Result<File, String> {
    let folder = cache.join(LOCKS_FOLDER);
    fs::create_dir_all(&folder).map_err(|e| files::error("make", &folder, &e))?;
    let file = folder.join(family);
    let opened = File::options()
        .create(true)
        .append(true)
        .read(true)
        .open(&file);
    opened.map_err(|e| files::error("open", &file, &e))
}

/// The folders of the cache, finished or not. Other files may be the user's, and are left alone.
fn folders_by_family(cache: &Path) -> Vec<(String, PathBuf)> {
    let mut found = Vec::new();
    for entry in fs::read_dir(cache).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        if let Some((family, _)) = name.split_once('@') {
            found.push((family.into(), entry.path()));
        }
    }
    found
}

fn remove_abandoned(cache: &Path) {
    for (family, folder) in folders_by_family(cache) {
        let name = folder.file_name().unwrap_or_default().to_string_lossy();
        if name.contains(UNFINISHED_MARK)
            && let Ok(lock) = open_lock(cache, &family)
            && lock.try_lock().is_ok()
        {
            let _ = fs::remove_dir_all(&folder);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn folder(os: &str, vars: &[(&str, &str)]) -> Option<PathBuf> {
        cache_folder_from(os, |name| {
            let found = vars.iter().find(|(key, _)| *key == name);
            found.map(|(_, value)| PathBuf::from(value))
        })
    }

    #[test]
    fn each_system_has_its_cache_folder() {
        let home = ("HOME", "/home/me");
        assert_eq!(
            folder("linux", &[home]),
            Some(Path::new("/home/me").join(".cache").join("lightcone"))
        );
        assert_eq!(
            folder("macos", &[home]),
            Some(Path::new("/home/me/Library/Caches/lightcone").to_path_buf())
        );
        assert_eq!(
            folder("windows", &[home, ("LOCALAPPDATA", "local")]),
            Some(Path::new("local").join("lightcone"))
        );
        assert_eq!(folder("linux", &[]), None);
    }

    fn empty_cache() -> PathBuf {
        files::temporary_beside(&std::env::temp_dir().join("lightcone-cache"))
    }

    fn install(cache: &Path, family: &str, version: &str) -> PathBuf {
        let entry = Entry::in_cache(cache.into(), family, version);
        let installed = entry.install_file("file", |to| files::write(&to.join("file"), version));
        installed.unwrap()
    }

    fn installed(cache: &Path) -> Vec<String> {
        let mut names = files::names(cache).unwrap();
        names.retain(|name| !name.starts_with(LOCKS_FOLDER));
        files::remove_folder(cache).unwrap();
        names
    }

    #[cfg(unix)]
    #[test]
    fn the_two_versions_that_were_used_last_are_kept() {
        let cache = empty_cache();
        install(&cache, "other", "1");
        for (version, seconds) in [("1", 1), ("2", 2)] {
            let folder = install(&cache, "python", version).with_file_name("");
            let time = SystemTime::UNIX_EPOCH + std::time::Duration::from_secs(seconds);
            File::open(folder).unwrap().set_modified(time).unwrap();
        }
        install(&cache, "python", "1");
        install(&cache, "python", "3");
        assert_eq!(
            installed(&cache),
            ["other@1/file", "python@1/file", "python@3/file"]
        );
    }

    #[test]
    fn an_unfinished_folder_is_removed_unless_its_install_is_running() {
        let cache = empty_cache();
        for family in ["interrupted", "running"] {
            files::write(&cache.join(format!("{family}@1.tmp-7-0/file")), "").unwrap();
        }
        let lock = Entry::in_cache(cache.clone(), "running", "1").wait_for_lock();
        install(&cache, "tool", "1");
        drop(lock);
        assert_eq!(installed(&cache), ["running@1.tmp-7-0/file", "tool@1/file"]);
    }

    #[test]
    fn clones_that_install_at_once_fill_the_folder_once() {
        let cache = empty_cache();
        let start = std::sync::Barrier::new(8);
        let fills = std::sync::atomic::AtomicU32::new(0);
        std::thread::scope(|scope| {
            for _ in 0..8 {
                scope.spawn(|| {
                    let entry = Entry::in_cache(cache.clone(), "tool", "1");
                    start.wait();
                    let fill = |to: &Path| {
                        fills.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
                        files::write(&to.join("file"), vec![0; 1 << 20])
                    };
                    entry.install_file("file", fill).unwrap();
                });
            }
        });
        assert_eq!(fills.into_inner(), 1);
        assert_eq!(installed(&cache), ["tool@1/file"]);
    }

    #[cfg(unix)]
    #[test]
    fn a_named_folder_wins() {
        let vars = [("HOME", "/home/me"), ("XDG_CACHE_HOME", "/cache")];
        assert_eq!(
            folder("linux", &vars),
            Some(PathBuf::from("/cache/lightcone"))
        );
        let vars = [("HOME", "/home/me"), ("LIGHTCONE_TOOLS", "/tools")];
        assert_eq!(folder("linux", &vars), Some(PathBuf::from("/tools")));
    }
}
