//! Logs without clocks: one line for each event, with a process name and perhaps a time. Everything here is a guess from
//! the wording, so the front ends mark it as inferred and let the user correct it.

mod bands;
mod fields;
mod message_text;
mod order;
mod process;
#[cfg(test)]
mod tests;
mod timestamp;
mod tokens;
mod vocabulary;

pub use bands::{Band, BandTone};
pub(crate) use fields::TableColumns;
pub use order::{EventOrder, InferredMessage};
pub use process::{ProcessChoice, ProcessRule};
pub(crate) use process::{ProcessFinder, guess_processes};
pub(crate) use tokens::{is_logger_word, message_range};
pub(crate) use vocabulary::{is_process_noun, is_role};

/// The field for a line's timestamp.
pub(crate) const TIME_FIELD: &str = "time";
/// The field for what stands between a line's timestamp and its message.
pub(crate) const PREFIX_FIELD: &str = "prefix";
