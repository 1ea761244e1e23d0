//! The dialogs and menus that are open.

use crate::model::command::export::{Choice, ExportCommand};
use crate::model::command::program::ProgramCommand;
use crate::model::command::{Command, Menu, RunDialog};
use crate::ui::app::export::Asked;
use std::rc::Rc;

#[derive(Default)]
pub(in crate::ui::app) struct Dialogs {
    pub menu: Option<Menu>,
    pub help: bool,
    pub run: Option<RunDialog>,
    pub console: bool,
    /// The initial options of the export dialog, while it is open.
    pub export_dialog: Option<Choice>,
    pub last_export: Option<Choice>,
    pub exercise: Asked,
    /// The user's own programs, while the gallery is open.
    pub gallery: Option<Rc<Vec<String>>>,
}

impl Dialogs {
    /// The command that closes the gallery or the export or exercise dialog, if one is open.
    pub(crate) fn close_form(&self) -> Option<Command> {
        let export = self.export_dialog.map(|_| Command::Leave(ExportCommand::Close));
        let gallery = self.gallery.as_ref().map(|_| Command::Program(ProgramCommand::Gallery { open: false }));
        export.or(gallery).or(self.exercise.close())
    }

    /// The command that closes the help or the context menu, if one is open.
    pub(crate) fn close_popup(&self) -> Option<Command> {
        if self.help { Some(Command::Help { open: false }) } else { self.menu.map(|_| Command::Menu(None)) }
    }
}
