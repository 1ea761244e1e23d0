//! One file with all of the user's work: the current items, their earlier versions, and the deleted
//! items.

use super::{EarlierVersion, Item, WorkStore};
use crate::persistence::saved_file::parse_saved_object;
use crate::persistence::storage::{ArchiveEntry, Reply};
use lightcone_base::decode::truncate_to_bytes;
use lightcone_base::json::{InputError, JsonObject, JsonValue, list, quote};

const FORMAT: &str = "lightcone-work/1";

/// Whether a text is meant to be such a file.
pub(crate) fn is_backup(text: &str) -> bool {
    text.trim_start().starts_with('{') && truncate_to_bytes(text, 100).contains("\"lightcone-work/")
}

/// What has come of a backup.
pub(crate) struct Restored {
    /// The current items that this browser lacked.
    pub added: Vec<Item>,
    /// The numbers of the entries that cannot be read. Earlier versions count after the items.
    pub damaged: Vec<usize>,
    pub is_saved: bool,
}

impl WorkStore {
    /// Gives the file's text, and whether the browser has let it have all earlier versions.
    pub(crate) fn write_backup(&self, on_done: impl FnOnce(String, bool) + 'static) {
        let items = self.items(None);
        self.earlier.read_all(move |earlier, is_complete| {
            let pair = |(key, value): &ArchiveEntry| list([quote(key), quote(value)]);
            let text = JsonObject::new()
                .text("format", FORMAT)
                .list("items", items.iter().map(|item| quote(&item.to_value())))
                .list("earlier", earlier.iter().map(pair))
                .end();
            on_done(text, is_complete);
        });
    }

    /// Adds what this browser lacks. Of two revisions of an item, the older one becomes an earlier
    /// version.
    pub(crate) fn restore_backup(
        &self,
        text: &str,
        on_done: Reply<Restored>,
    ) -> Result<(), InputError> {
        let mut file = parse_saved_object(text, FORMAT)?;
        let items = file.need("items")?.list()?;
        let earlier = file.take("earlier").map(|doc| doc.list()).transpose()?;

        let known = self.items(None);
        let mut added = Vec::new();
        let mut damaged = Vec::new();
        for (number, value) in (1..).zip(&items) {
            let Some(item) = value.string().ok().as_deref().and_then(read_item) else {
                damaged.push(number);
                continue;
            };
            let is_known = |other: &Item| other.version == item.version && !other.is_damaged();
            if !known.iter().any(is_known) {
                self.put(item.clone(), Vec::new());
                added.push(item);
            }
        }
        self.resolve_conflicts();
        added.retain(|item| self.get(item.version).is_some());

        let mut entries = Vec::new();
        for (number, value) in (items.len() + 1..).zip(earlier.unwrap_or_default()) {
            match read_earlier(&value) {
                Some(entry) => entries.push(entry),
                None => damaged.push(number),
            }
        }
        let has_earlier = !entries.is_empty();
        let are_items_saved = !self.has_unsaved_work();
        let on_written = move |is_written: bool| {
            on_done(Restored {
                added,
                damaged,
                is_saved: are_items_saved && (is_written || !has_earlier),
            })
        };
        self.host.archive().write(entries, Box::new(on_written));
        Ok(())
    }
}

fn read_item(value: &str) -> Option<Item> {
    Item::parse(value).filter(|item| !item.is_damaged())
}

fn read_earlier(pair: &JsonValue<'_>) -> Option<ArchiveEntry> {
    let [key, value] = &pair.list().ok()?[..] else {
        return None;
    };
    let entry = (key.string().ok()?, value.string().ok()?);
    EarlierVersion::parse(&entry.0)?;
    read_item(&entry.1)?;
    Some(entry)
}
