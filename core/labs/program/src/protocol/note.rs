//! The notes that the protocol attaches to events.

use crate::interpreter::memory::Memory;
use borsh::BorshSerialize;
use std::rc::Rc;

#[derive(Clone, Debug, BorshSerialize)]
pub(crate) struct Note {
    pub(crate) line: u32,
    pub(crate) content: NoteContent,
    /// This is the step's last record, after which the rules are checked.
    #[borsh(skip)]
    pub(crate) is_last: bool,
    /// The input changed the process's memory and is not routine.
    #[borsh(skip)]
    pub(crate) is_progress: bool,
    /// The input, if it is a request and a rule looks at requests.
    #[borsh(skip)]
    pub(crate) request: Option<Rc<Request>>,
    /// On an input, the memory after its handler, if the program has a cut. The diagram looks for
    /// the cut in it.
    #[borsh(skip)]
    pub(crate) memory: Option<Box<Memory>>,
}

#[derive(Clone, Debug, BorshSerialize)]
pub(crate) enum NoteContent {
    Nothing,
    Label(String),
    /// As JSON.
    Value(String),
    Error(String),
}

pub(crate) fn new_note(line: u32, content: NoteContent) -> Note {
    Note {
        line,
        content,
        is_last: false,
        is_progress: false,
        request: None,
        memory: None,
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Request {
    pub(crate) operation: String,
    /// A JSON object.
    pub(crate) args: String,
}
