//! Scripts: runs that are described by the order of their events. `docs/scripts.md` defines the
//! language.
//!
//! A text becomes lines (`source`), then settings and statements (`parse`). `schedule` gives each
//! statement its time by simulating the run so far. The result is an ordinary [`Scenario`], which
//! carries the text.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod anchor;
mod cleanup;
mod command;
mod complete;
mod correction;
mod curl;
mod detect;
pub mod edit;
pub mod experiment;
mod header;
mod highlight;
mod http;
mod messages;
mod migrations;
mod names;
mod notation;
mod parse;
mod phrases;
mod placement;
mod print;
mod reference;
mod rows;
mod schedule;
mod source;
mod suggestion;
mod timing;
mod vocabulary;
mod words;

pub use complete::{common_commands, complete};
pub use correction::{Correction, correct};
pub use detect::{is_program_file, is_script, lab_id, lab_id_or_default, title};
pub use highlight::{Token, TokenKind, highlight};
pub use messages::{
    MessageEdit, MessageFate, describe_message, describe_obstacle, message_command,
};
pub use migrations::{compile_edition, upgrade_experiment};
pub use placement::Placement;
pub use print::{action_command, leader_command, print};
pub use reference::reference;
pub use suggestion::{add_note, follow_note};
pub use timing::{Start, StartChoice};

use lightcone_scenario::words::TextError;
use lightcone_scenario::{Labs, Scenario};
use lightcone_split::split_point;
use std::fmt;
use std::ops::Range;
use suggestion::Suggestion;

/// The extension of script files, without the dot.
pub const EXTENSION: &str = "lightcone";

/// What is wrong with a script, and where.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ScriptError {
    /// Counted from 1, like `column`, which counts characters.
    pub line: usize,
    pub column: usize,
    pub message: String,
    /// Lines that run, for an error about an HTTP request.
    pub examples: Vec<String>,
    /// The bytes of the command that cannot happen, if the script would make sense without it.
    command: Option<Range<usize>>,
}

impl fmt::Display for ScriptError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "line {}, column {}: {}",
            self.line, self.column, self.message
        )
    }
}

impl std::error::Error for ScriptError {}

impl From<TextError> for ScriptError {
    fn from(error: TextError) -> Self {
        let message = match error.path.trim_start_matches('.') {
            "" => error.message,
            path => format!("{path}: {}", error.message),
        };
        ScriptError {
            line: error.line,
            column: error.column,
            message,
            examples: Vec::new(),
            command: None,
        }
    }
}

type Result<T> = std::result::Result<T, ScriptError>;

#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct CompiledScript {
    pub scenario: Scenario,
    /// Where each command ended up in the run, in the order of the text.
    pub placements: Vec<Placement>,
    /// Clauses about what was ignored or refused, and about readings that were chosen.
    pub notes: Vec<String>,
    suggestions: Vec<Suggestion>,
    labs: Labs,
    ending: schedule::Ending,
    /// Whether the run goes on after its last command only because a queued client asks again.
    ends_in_retries: bool,
    lookaheads: Vec<schedule::Lookahead>,
}

impl CompiledScript {
    /// Like [`compile`], for another version of this script. It is faster, the later the first
    /// change is.
    pub fn compile_edit(&self, text: &str) -> Result<CompiledScript> {
        let labs = self.labs;
        let previous = Some(&self.scenario);
        notation::compile(labs, text, previous)
            .unwrap_or_else(|| compile_reusing(labs, text, previous, Some(self)))
    }

    /// The script. For a text in another notation, this is the equivalent one.
    pub fn text(&self) -> &str {
        self.scenario.last_script().unwrap_or_default()
    }
}

/// Compiles a script, or a text in one of the other notations.
///
/// `previous` is the run that the text was written for. It provides what a script cannot say: a
/// user's program, steps and remarks.
#[split_point("script")]
pub fn compile(labs: Labs, text: &str, previous: Option<&Scenario>) -> Result<CompiledScript> {
    notation::compile(labs, text, previous).unwrap_or_else(|| compile_script(labs, text, previous))
}

fn compile_script(labs: Labs, text: &str, previous: Option<&Scenario>) -> Result<CompiledScript> {
    compile_reusing(labs, text, previous, None)
}

fn compile_reusing(
    labs: Labs,
    text: &str,
    previous: Option<&Scenario>,
    earlier: Option<&CompiledScript>,
) -> Result<CompiledScript> {
    let mut compiled = parse::Script::parse(labs, text, previous)
        .and_then(|script| schedule::schedule(&script, earlier))
        .map_err(|error| http::routes::with_examples(error, labs, text))?;
    if let Some(previous) = previous.filter(|previous| previous.lab == compiled.scenario.lab) {
        compiled.scenario.set_own_steps(previous.own_steps());
        compiled.scenario.set_remarks(previous.remarks());
        compiled.scenario.set_visibility(&previous.visibility());
        compiled
            .scenario
            .set_automatic_steps_from_us(previous.automatic_steps_from_us());
    }
    compiled.scenario.set_script(Some(text.into()));
    Ok(compiled)
}
