//! Applies each keystroke in a field to the run, so that it is saved before the user leaves the field.
//!
//! On its way to `12`, a field says `1`, which may drop actions. So each keystroke first takes back
//! the one before it, and the whole edit is one undo step. So is a series of arrow keys on a slider.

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
    /// The user has pressed Escape, or has moved a slider back to where it was.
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
        if matches!(stage, TypingStage::Only | TypingStage::First) {
            // A slider's series has no last keystroke, and this edit must not take that back.
            self.store
                .change(|s| s.document.undo_history.end_field_edit());
        } else {
            self.store.change(Session::take_back_keystroke);
            // The command must see the run as the first keystroke did, such as an unchanged example.
            self.store.view(|s| s.update_framing());
        }
        if stage == TypingStage::Cancel {
            // The notice is about the change that has been taken back.
            self.notices.dismiss();
            return program::save_change(self);
        }
        // Each position of a slider is a whole value, so a warning about it stays.
        let may_be_half_a_word =
            stage.is_unfinished() && !matches!(command, Command::SetNetwork(..));
        let menu = self.dialogs.context_menu;
        let steps_before = self.store.read().document.undo_history.push_count();
        self.handle_command(command);
        self.store.change(|s| {
            let history = &mut s.document.undo_history;
            if stage.is_unfinished() && history.push_count() != steps_before {
                history.set_typing(Typing::Field);
            }
        });
        if may_be_half_a_word {
            // Half a word is no mistake yet, and its field must stay open.
            if self.notices.is_error() {
                self.notices.dismiss();
            }
            self.dialogs.context_menu = menu;
        }
    }
}
