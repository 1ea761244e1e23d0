//! The Script panel: its commands, and what it shows.

mod handlers;

pub use handlers::{ScriptPanel, is_shown, view};
pub(crate) use handlers::{
    after_change, handle, refuse_if_faulty, restore, show, show_faulty_text,
};

use crate::page::command::MenuTarget;
use crate::session::{CommandEdit, NameTarget};
use lightcone_protocol::Lab;
use lightcone_scenario::Scenario;
use lightcone_script::{Correction, ScriptError};
use lightcone_trace::RecordId;
use std::rc::Rc;

/// More processes are rarely wanted, and can be set afterwards.
const PROCESS_COUNT_MAX: u32 = 9;

/// The setting that counts a lab's main processes, and the values that a new run offers for it.
pub struct ProcessCount {
    pub label: String,
    pub usual: u32,
    pub choices: Vec<u32>,
}

impl ProcessCount {
    pub fn of(lab: &'static dyn Lab) -> Option<ProcessCount> {
        let name = lab.spec().main_size()?.name;
        let empty = Scenario::empty(lab);
        let with = |count: &u32| empty.with_setup_field(name, &count.to_string()).ok();
        let choices = Vec::from_iter((1..=PROCESS_COUNT_MAX).filter(|count| with(count).is_some()));
        let is_usual =
            |count: &&u32| with(count).is_some_and(|other| other.names() == empty.names());
        Some(ProcessCount {
            label: lab
                .spec()
                .setup
                .iter()
                .find(|param| param.name == name)?
                .label(),
            usual: *choices.iter().find(is_usual)?,
            choices,
        })
    }
}

/// A script without commands, for a [`ProcessCount`]. It has the seed of the lab's first example,
/// with which the start-up is simple.
pub fn empty_script(lab: &dyn Lab, count: Option<u32>) -> String {
    let profile = lab.script_profile();
    let mut text = format!("lab {}\n", lab.spec().id);
    if let Some((size, count)) = lab.spec().main_size().zip(count) {
        text += &format!("set {}={count}\n", size.name);
    }
    let example = profile.examples.first().map_or("", |example| example.text);
    if let Some(seed) = example.lines().find(|line| line.starts_with("seed ")) {
        text += &format!("{seed}\n");
    }
    text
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
    /// Shows the run's script again, in place of a text that has an error or is Mermaid.
    Discard,
    /// The caret has moved to this byte.
    Select(usize),
    Hold(bool),
    Rename(NameTarget, String),
    /// Edits the action with this first record.
    EditCommand(RecordId, CommandEdit),
    /// Removes the first of the actions behind an event, an arrow or a step.
    RemoveAt(MenuTarget),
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
