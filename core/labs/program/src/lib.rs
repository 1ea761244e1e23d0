//! Protocols that users write in Python.
//!
//! Each program becomes a lab of its own (`load`), with a specification built from its description
//! (`spec`). Its handlers (`protocol`) and rules (`checks`) run in an interpreter that the
//! application provides with [`install`], so that nothing else has to compile or download one.
//! `presentation` shows a run, `grading` lists a program's tests, and `examples` is the gallery.

mod checks;
mod description;
pub mod examples;
mod grading;
pub mod guide;
pub mod help;
mod interpreter;
mod load;
mod migrations;
mod presentation;
mod protocol;
mod recorded_verdict;
pub mod source_edit;
mod spec;
#[cfg(test)]
mod tests;

pub use description::TestOptions;
pub use grading::{FoundViolation, TestCase, outline_tests, public_tests, test_cases};
pub use interpreter::{Interpreter, install, install_yield_check};
use lightcone_protocol::erased::DynProtocol;
use lightcone_protocol::{Capabilities, InvalidValue, Lab, Language};
use lightcone_spec::{LabSpec, Setup};
use lightcone_split::split_point;
pub use load::PYTHON;
pub use load::tests_file::error_in_tests;
pub use migrations::Edition;
pub use presentation::cards::gallery::main_variables;
pub use presentation::cards::is_variable_named;
pub use presentation::panels::variable_rank;
use protocol::setup;
pub use spec::{NO_ERRORS, VARIABLES_VIEW};

/// The lab before it has a program.
pub static LAB: Programs = Programs;

/// The type of [`LAB`].
#[derive(Debug)]
pub struct Programs;

impl Lab for Programs {
    fn spec(&self) -> &'static LabSpec {
        &spec::SPEC
    }

    fn machine(&self, _setup: &Setup) -> Result<Box<dyn DynProtocol>, InvalidValue> {
        Err(setup::no_program_error())
    }

    fn capabilities(&self) -> &Capabilities {
        &Capabilities::NONE
    }

    fn language(&self) -> Option<&'static Language> {
        Some(python())
    }
}

#[split_point("program")]
fn python() -> &'static Language {
    &PYTHON
}
