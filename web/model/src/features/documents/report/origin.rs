//! Which run a figure shows, and whether that has changed since.

use crate::page::Page;
use crate::page::parts::Part;
use crate::persistence::work::Kind;
use crate::session::{BranchId, SavedSession, Session, fingerprint};
use serde::{Deserialize, Serialize};

/// These names are stored.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Origin {
    /// The id of the run's item, and its branch. An example or a link has none until the user changes it.
    work: Option<(u64, BranchId)>,
    /// Of the run as the figure shows it.
    pub(super) fingerprint: u64,
}

impl Origin {
    pub(super) fn of(s: &Session) -> Origin {
        let tree = s.document.tree();
        Origin {
            work: tree
                .work
                .version
                .get()
                .map(|version| (version.id, tree.current().id)),
            fingerprint: fingerprint(&s.document.scenario()),
        }
    }

    pub(super) fn of_unsaved(fingerprint: u64) -> Origin {
        Origin {
            work: None,
            fingerprint,
        }
    }

    /// Whether the open run is this one, or has been made of it.
    pub(super) fn is_open(self, s: &Session) -> bool {
        match self.work {
            Some(_) => self.work == Origin::of(s).work,
            None => self.fingerprint == fingerprint(&s.document.tree().original_scenario),
        }
    }

    /// The run as it is stored now, with the figure's branch. `None` if it is deleted, or cannot be read yet.
    fn stored(self, page: &Page) -> Option<(SavedSession, BranchId)> {
        let (id, branch) = self.work?;
        let item = page.work.current(Kind::Run, id)?;
        if item.has_program && !page.platform.has_part(Part::Interpreter) {
            return None;
        }
        let saved = SavedSession::parse(page.labs(), &item.body()).ok()?;
        saved.tree.work.version.set(Some(item.version));
        saved.tree.find(branch).is_some().then_some((saved, branch))
    }

    pub(super) fn has_changed(self, page: &Page) -> bool {
        let open = page.store.read();
        let now = if self.is_open(&open) {
            Some(fingerprint(&open.document.scenario()))
        } else {
            self.stored(page)
                .and_then(|(saved, branch)| Some(fingerprint(&saved.tree.find(branch)?.scenario)))
        };
        now.is_some_and(|now| now != self.fingerprint)
    }

    /// Opens the stored run without showing it.
    pub(super) fn load(self, page: &Page) -> Option<Session> {
        let (saved, branch) = self.stored(page)?;
        let mut session = Session::from_saved(page.labs(), saved);
        session.enter_branch(branch);
        session.viewer().update_framing();
        Some(session)
    }
}
