//! Console commands: `P1 send P2 "hello"`, `crash P1`, `partition P1 P2 | P3`, or an HTTP-style
//! request. [`complete`] provides completions.

mod commands;
mod complete;
mod grammar;
mod sequence;
mod write;

pub use commands::{COMMANDS, CommandSpec};
pub use complete::{Completion, complete};
pub use sequence::parse_sequence;
pub use write::write;
pub use {
    crate::words::delimited_len, commands::Keyword, grammar::parse_words, sequence::expand_request,
    write::format_delay,
};

use crate::words::{Dialect, Fragment};
use crate::{ParseContext, http, read_action};
use lightcone_base::json::InputError;
use lightcone_trace::Action;

/// Parses a console line. Errors give the column.
pub fn parse(line: &str, cx: &ParseContext<'_>) -> Result<Action, InputError> {
    let start = Fragment::of(line).skip(0);
    let (first, _) = start.split_first();
    if http::is_method(first) && cx.find_node(first).is_none() {
        return http::validate(http::parse(line, cx)?, "column 1", cx);
    }
    let action = if first.starts_with('{') {
        start.to_word().read_json(line, |doc| read_action(doc, cx))
    } else {
        start
            .words(Dialect::Console)
            .and_then(|words| parse_words(&words, cx))
    };
    action.map_err(|e| InputError::new(format!("column {}{}", e.column, e.path), e.message))
}
