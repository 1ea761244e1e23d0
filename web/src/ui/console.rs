//! The console: a command line for actions, with completion and history.

mod input;
mod shown;

pub(crate) use input::Console;
