//! Protocols that users write in Python.
//!
//! Each program becomes a lab of its own (`load`), with a specification built from its description
//! (`spec`). Its handlers (`protocol`) and rules (`checks`) run in an interpreter that the
//! application provides with [`install`], so that nothing else has to compile or download one.

mod assumptions;
mod checks;
mod clocks;
mod crash_points;
mod debugger;
mod description;
mod editions;
pub mod examples;
pub mod guide;
pub mod help;
mod hints;
mod interpreter;
mod labels;
mod linearizability;
mod load;
mod memory;
mod note;
mod observations;
mod panels;
mod presentation;
mod protocol;
mod reasons;
mod recorded_verdict;
mod resize;
mod script;
mod setup;
pub mod source_edit;
mod spec;
#[cfg(test)]
mod tests;
mod tests_file;
mod views;

pub use checks::parse_error_report;
pub use description::TestOptions;
pub use editions::Edition;
pub use interpreter::{Interpreter, install, install_yield_check};
pub use load::PYTHON;
pub use panels::{VARIABLES_VIEW, variable_rank};
pub use recorded_verdict::{FoundViolation, public_tests};
pub use spec::NO_ERRORS;
pub use tests_file::{TestCase, error_in_tests, outline_tests, test_cases};

use lightcone_protocol::erased::DynProtocol;
use lightcone_protocol::{Capabilities, InvalidValue, Lab, Language};
use lightcone_spec::{LabSpec, Setup};
use lightcone_split::split_point;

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
