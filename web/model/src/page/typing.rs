//! Applies each keystroke in a field to the run, so that it is saved before the user leaves the field.
//!
//! On its way to `12`, a field says `1`, which may drop actions. So each keystroke first takes back
//! the one before it, and the whole edit is one undo step.

use super::Page;
use super::command::Command;
use crate::features::program;
use crate::session::{Session, Typing};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TypingStage {
    /// The whole edit at once, as from a list or a check box.
    Only,
    First,
    Next,
    /// The user has pressed Enter or left the field.
    Last,
    /// The user has pressed Escape.
    Cancel,
}

impl TypingStage {
    /// Whether more text may follow.
    pub fn is_unfinished(self) -> bool {
        matches!(self, TypingStage::First | TypingStage::Next)
    }
}

impl Page {
    pub(super) fn handle_typing(&mut self, stage: TypingStage, command: Command) {
        if !matches!(stage, TypingStage::Only | TypingStage::First) {
            self.store.change(Session::take_back_keystroke);
        }
        if stage == TypingStage::Cancel {
            return program::save_change(self);
        }
        let menu = self.dialogs.context_menu;
        let steps_before = self.store.read().document.undo_history.push_count();
        self.handle_command(command);
        self.store.change(|s| {
            let history = &mut s.document.undo_history;
            if stage.is_unfinished() && history.push_count() != steps_before {
                history.set_typing(Typing::Field);
            }
        });
        if stage.is_unfinished() {
            // Half a word is no mistake yet, and its field must stay open.
            if self.notices.is_error() {
                self.notices.dismiss();
            }
            self.dialogs.context_menu = menu;
        }
    }
}
