//! The Script panel: its commands, and what it shows.

mod handlers;

pub use handlers::{ScriptPanel, is_shown, view};
pub(crate) use handlers::{
    after_change, handle, refuse_if_draft_has_error, restore, show, show_faulty_text,
};

use crate::session::NameTarget;
use lightcone_protocol::Lab;
use lightcone_script::{Correction, ScriptError};
use std::rc::Rc;

/// A script without commands. It has the seed of the lab's first example, with which the start-up
/// is simple.
pub fn empty_script(lab: &dyn Lab) -> String {
    let example = lab.script_profile().examples.first().unwrap_or(&"");
    let seed = example.lines().find(|line| line.starts_with("seed "));
    let seed = seed.map(|line| format!("{line}\n")).unwrap_or_default();
    format!("lab {}\ntitle My run\n{seed}", lab.spec().id)
}

#[derive(Clone, Debug, PartialEq)]
pub enum ScriptCommand {
    Show {
        open: bool,
    },
    /// The whole text after a keystroke.
    Edit(String),
    /// Opens a text as a new run.
    Start(String),
    /// Shows the run's script again, in place of a text that has an error or is in another
    /// notation.
    DiscardDraft,
    /// The caret has moved to this byte.
    Select(usize),
    Hold(bool),
    Rename(NameTarget, String),
}

/// When a line of the script starts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LineStart {
    /// Counted from 1.
    pub line: usize,
    pub at_us: u64,
    /// What made it start late.
    pub waited_for: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct ScriptView {
    pub text: String,
    pub error: Option<ScriptError>,
    pub correction: Option<Correction>,
    /// The equivalent script, if the text is in another notation.
    pub translation: Option<String>,
    /// Sentences about the script, and the result of the current line.
    pub notes: Vec<String>,
    /// The changes that notes name, by the notes' positions.
    pub suggestions: Vec<Option<Correction>>,
    /// Counted from 1.
    pub current_line: Option<usize>,
    pub starts: Rc<[LineStart]>,
    /// Commands that the user typed in earlier versions, newest last.
    pub history: Rc<[String]>,
    /// Grows whenever the text should get the focus.
    pub focus_requests: u32,
}
