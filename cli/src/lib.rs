//! The part of the command line that the tests cannot observe by running it.

pub mod text_runs;
