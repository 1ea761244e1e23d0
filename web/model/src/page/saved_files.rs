//! Stores the files that the user has opened across a reload.

use super::Page;
use crate::persistence::saved_file::SavedFile;
use crate::persistence::storage::StorageArea;

impl Page {
    /// Stores an opened file; `None` removes it.
    pub(crate) fn save_opened_file(&self, key: &str, file: Option<SavedFile>) {
        self.save_with_fallback(key, |include_text| {
            file.as_ref().map(|file| file.to_json(include_text))
        });
    }

    /// Stores `serialize(true)`, or `serialize(false)` (without the text) if that does not fit.
    pub(crate) fn save_with_fallback(&self, key: &str, serialize: impl Fn(bool) -> Option<String>) {
        let try_save = |include_text: bool| {
            self.platform.storage().replace(
                StorageArea::Session,
                key,
                serialize(include_text).as_deref(),
            )
        };
        if !self.mode.is_embedded() && !try_save(true) {
            try_save(false);
        }
    }

    /// Shows an error if the text was too long to store.
    pub(crate) fn parse_saved_file(&mut self, saved: Option<String>) -> Option<RestoredFile> {
        let SavedFile {
            name,
            settings,
            text,
        } = SavedFile::parse(&saved?).ok()?;
        if text.is_none() {
            self.report_file_too_large(&name);
        }
        Some(RestoredFile {
            name,
            settings,
            text: text?,
        })
    }

    pub(crate) fn report_file_too_large(&mut self, name: &str) {
        let message = format!("“{name}” was too large to keep across a reload. Open it again.");
        self.notices.error(message);
    }
}

/// A file that was stored with its text.
pub(crate) struct RestoredFile {
    pub name: String,
    pub settings: String,
    pub text: String,
}
