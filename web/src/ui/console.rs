//! The console: a command line for actions, with completion and history.

mod input;
mod output;

pub(crate) use input::Console;
