//! The notes that the protocol attaches to events.

use crate::interpreter::memory::Memory;
use borsh::BorshSerialize;
use lightcone_base::format::shorten;
use lightcone_protocol::{MarkedRequests, Narration, ReplyStatus};
use lightcone_python_rpc::Measured;
use std::rc::Rc;

/// Longer sentences and headings from `narrate` are shortened to fit into a step.
const SENTENCE_CHARS_MAX: usize = 400;

#[derive(Clone, Debug, BorshSerialize)]
pub(crate) struct Note {
    /// The line of the program that the event belongs to.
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
    /// What the handler has passed to `narrate`. Only the step's last record has it, so that it is
    /// not shown if a crash cuts the handler short.
    #[borsh(skip)]
    pub(crate) narration: Option<Box<Narration>>,
    /// The handler's calls of `measure`. Only the step's last record has them, so that they do not
    /// count if a crash cuts the handler short.
    #[borsh(skip)]
    pub(crate) measured: Box<[Measured]>,
    /// Likewise its calls of `mark_succeeded` and `mark_failed`.
    #[borsh(skip)]
    pub(crate) marks: Box<[(MarkedRequests, ReplyStatus)]>,
    /// The record is a reply with `failed=True`.
    #[borsh(skip)]
    pub(crate) is_failure: bool,
}

#[derive(Clone, Debug, BorshSerialize)]
pub(crate) enum NoteContent {
    Nothing,
    Label(String),
    /// A state, a delivered value or a reply, as JSON.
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
        narration: None,
        measured: Box::default(),
        marks: Box::default(),
        is_failure: false,
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Request {
    pub(crate) operation: String,
    /// The arguments, as a JSON object.
    pub(crate) args: String,
}

/// Tidies the sentences and headings that a handler has passed to `narrate`. The last heading wins.
pub(crate) fn new_narration(calls: Vec<(String, String)>) -> Box<Narration> {
    let tidy = |text: String| {
        let words = Vec::from_iter(text.split_whitespace());
        shorten(&words.join(" "), SENTENCE_CHARS_MAX).to_string()
    };
    let mut narration = Narration::default();
    for (sentence, heading) in calls {
        let sentence = tidy(sentence);
        let heading = tidy(heading);
        if sentence.is_empty() {
            continue;
        }
        narration.sentences.push(with_full_stop(sentence));
        if !heading.is_empty() {
            narration.heading = Some(heading);
        }
    }
    Box::new(narration)
}

pub(crate) fn with_full_stop(mut sentence: String) -> String {
    if !sentence.ends_with(['.', '!', '?', '…']) {
        sentence.push('.');
    }
    sentence
}
