//! Remembers the runs of the entries of the browser's history, each with its own undo steps.
//!
//! An entry is only a place. If its item has been changed since, it leads to the item as it is now,
//! so Back and Forward never bring an older state to be saved over a newer one.

use super::platform::HistoryEntryId;
use crate::session::{SavedSession, Session, UndoHistory, WorkLink};
use lightcone_scenario::Labs;
use std::rc::Rc;

/// Browsers keep about as many entries.
const ENTRIES_MAX: usize = 50;

struct Entry {
    id: HistoryEntryId,
    session: SavedSession,
    /// The session's link as it was then. The link itself goes on with the next entry's run.
    link: WorkLink,
    undo_history: UndoHistory,
}

/// The entries that were left most recently, oldest first.
#[derive(Default)]
pub(super) struct LeftEntries(Vec<Entry>);

impl LeftEntries {
    pub(super) fn add(&mut self, id: HistoryEntryId, session: &mut Session) {
        self.0.push(Entry {
            id,
            session: session.snapshot_for_storage(String::new()),
            link: WorkLink::clone(&session.document.tree().work),
            undo_history: session.document.undo_history.clone(),
        });
        if self.0.len() > ENTRIES_MAX {
            self.0.remove(0);
        }
    }

    pub(super) fn contains(&self, id: HistoryEntryId) -> bool {
        self.0.iter().any(|entry| entry.id == id)
    }

    /// The session as it was when the entry was left.
    pub(super) fn take(&mut self, labs: Labs, id: HistoryEntryId) -> Option<Session> {
        let entry = self.0.extract_if(.., |entry| entry.id == id).last()?;
        entry.session.tree.work.assign(&entry.link);
        let mut session = Session::from_saved(labs, entry.session);
        session.document.undo_history = entry.undo_history;
        Some(session)
    }

    /// Gives a session the undo steps that have led to its revision, if an entry has them.
    pub(super) fn continue_undo_history(&self, session: &mut Session) {
        let link = Rc::clone(&session.document.tree().work);
        let version = link.version.get();
        let has_revision =
            |entry: &&Entry| version.is_some() && entry.link.version.get() == version;
        if let Some(entry) = self.0.iter().rfind(has_revision) {
            // The steps share that entry's link.
            let shared = Rc::clone(&entry.session.tree.work);
            shared.assign(&link);
            session.document.set_work_link(shared);
            session.document.undo_history = entry.undo_history.clone();
        }
    }
}
