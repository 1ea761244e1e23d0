//! One file with all of the user's work.

use super::{Item, WorkStore};
use crate::persistence::saved_file::parse_saved_object;
use lightcone_base::decode::truncate_to_bytes;
use lightcone_base::json::{InputError, JsonObject, quote};

const FORMAT: &str = "lightcone-work/1";

/// Whether a text is meant to be such a file.
pub(crate) fn is_backup(text: &str) -> bool {
    text.trim_start().starts_with('{') && truncate_to_bytes(text, 100).contains("\"lightcone-work/")
}

impl WorkStore {
    pub(crate) fn to_backup(&self) -> String {
        let items = self.items(None);
        let values = items.iter().map(|item| quote(&item.to_value()));
        JsonObject::new()
            .text("format", FORMAT)
            .list("items", values)
            .end()
    }

    /// Adds the revisions that this browser lacks, and replaces nothing. Returns them, with the
    /// numbers of the damaged items.
    pub(crate) fn restore_backup(&self, text: &str) -> Result<(Vec<Item>, Vec<usize>), InputError> {
        let values = parse_saved_object(text, FORMAT)?.need("items")?.list()?;
        let known = self.items(None);
        let mut added = Vec::new();
        let mut damaged = Vec::new();
        for (number, value) in (1..).zip(values) {
            let item = value.string().ok().as_deref().and_then(Item::parse);
            let Some(item) = item.filter(|item| !item.is_damaged()) else {
                damaged.push(number);
                continue;
            };
            if !known
                .iter()
                .any(|other| other.version == item.version && !other.is_damaged())
            {
                self.put(item.clone(), Vec::new());
                added.push(item);
            }
        }
        Ok((added, damaged))
    }
}
