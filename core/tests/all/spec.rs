//! A lab's specification as data.

mod builtin_scenario;
mod scenario_file;
