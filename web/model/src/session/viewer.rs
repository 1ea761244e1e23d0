//! The session as a handler gets it that only views.

use super::document::cursor::Cursor;
use super::{Document, Player, Session, View};
use std::ops::Deref;

/// Reads the whole session, and changes the player, the view and the cursor. Only this file can
/// reach the session behind it, so no other can change the document through it. That is why it
/// must not implement `DerefMut`.
pub struct Viewer<'a>(&'a mut Session);

impl Session {
    pub fn viewer(&mut self) -> Viewer<'_> {
        Viewer(self)
    }
}

impl Deref for Viewer<'_> {
    type Target = Session;

    fn deref(&self) -> &Session {
        self.0
    }
}

impl Viewer<'_> {
    pub(super) fn cursor(&mut self) -> Cursor<'_> {
        Cursor::of(&mut self.0.document)
    }

    pub fn player_mut(&mut self) -> &mut Player {
        &mut self.0.player
    }

    pub fn view_mut(&mut self) -> &mut View {
        &mut self.0.view
    }

    /// For a change of the view that depends on the run.
    pub(super) fn view_and_document(&mut self) -> (&mut View, &Document) {
        (&mut self.0.view, &self.0.document)
    }
}
