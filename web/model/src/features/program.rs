//! The commands of the editor and the gallery.

pub mod gallery_search;
mod handlers;
pub mod recording;
pub mod thumbnail;

pub use handlers::{ProgramState, RejectedEdit, TestRun, current_rejected_edit, shows_editor};
pub(crate) use handlers::{
    apply_program_source, before_opening, follow_item, handle, on_tests_message, opening_session,
    restore_editor, save_change, set_code_choice, show_interrupted_link_program,
};

use crate::persistence::work::Item;
use lightcone_spec::{BuiltinScenario, LabSpec};

/// The scenario that a program opens with, and that its card in the gallery shows.
pub fn opening_scenario(spec: &LabSpec) -> &'static BuiltinScenario {
    spec.scenario("textbook").unwrap_or(&spec.scenarios[0])
}

#[derive(Clone, Debug, PartialEq)]
pub enum ProgramCommand {
    /// Opens a program, or shows its error in the editor.
    Open(String),
    OpenSaved(Box<Item>),
    /// Opens the texts of Python files. A tests file is attached to the program.
    OpenFiles(Vec<String>),
    /// Opens the program that was edited last, or else the first example.
    OpenLatest,
    /// Opens the first step of “Build it yourself”.
    OpenGuide,
    /// Shows or hides the editor.
    ToggleCode,
    /// The editor's text after a keystroke. It is saved, but not run.
    Type(String),
    /// The editor's text after a pause in typing.
    Edit(String),
    /// Sets `setup.processes` to this JSON.
    SetProcesses(String),
    /// Continues a run that was interrupted to keep the page responsive.
    Resume,
    /// Runs a program that did not finish on an earlier visit.
    RunUnfinished,
    /// Highlights the events of a line.
    SelectLine(u32),
    /// Selects the next event that runs a line.
    GoToLine(u32),
    /// Runs the program's tests in the background.
    Test,
    /// Stops the tests and hides their results.
    CloseTests,
    /// Opens the smallest run that fails the test with this index.
    OpenFailure(usize),
    Gallery {
        open: bool,
    },
}
