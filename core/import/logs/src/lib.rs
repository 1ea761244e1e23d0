//! Imports other programs' logs: with clocks (as in ShiViz and GoVector), with message ids, or with
//! neither.
//!
//! An [`LogParser`] describes the format, [`read()`] parses the text into [`Execution`]s, and
//! [`Execution::happened_before`] counts happened-before pairs from the logged clocks (Fidge 1988;
//! Mattern 1989). Inconsistencies are reported with line numbers and do not stop the import. Each
//! [`LogFormat`] has a dedicated parser. A browser can run an expression itself and pass in the
//! matches as [`LogMatches`].
//!
//! [`import_log`] chooses among the formats, and says how it read the lines so that the user can
//! correct it.
//!
//! This crate does no I/O and depends on neither the simulator nor the labs.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod clock;
mod clockless;
mod corrections;
mod field_names;
mod format;
mod import;
mod maelstrom_store;
mod matches;
mod read;
mod regex;
mod shiviz_file;
mod text;
mod validation;
mod version_vectors;

pub use clockless::{ProcessChoice, ProcessRule};
pub use corrections::{Corrections, LinePart};
pub use field_names::{has_json_events, is_json_event};
pub use format::{
    EVENT_FIRST, GOVECTOR, LineTemplate, LogFormat, ONE_LINE, describe_unknown_log, has_spans,
    suggested_expression,
};
pub use import::{ImportedLog, Piece, PreviewLine, Reading, import_log};
pub use lightcone_execution::{
    Band, BandTone, ClockKind, EventOrder, EventPlacement, Execution, InferredMessage, LogEvent,
    PAIRS_EVENTS_MAX, PATTERN_LANES_MAX, PairCounts, Relation, VectorClock, Warning,
};
pub use maelstrom_store::MaelstromTest;
pub use matches::{ExecutionMatches, LogMatches, UNMATCHED};
pub use read::{ClocklessOptions, read_without_clocks};
pub use read::{ParsedLog, read_log, read_matches, read_split_log, read_with_format};
pub use regex::{EXPRESSION_BYTES_MAX, LogParser, Regex, is_log_expression, validated_group_names};
pub use shiviz_file::{ShivizFile, equivalent_format};
