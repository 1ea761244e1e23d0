//! Runs the tests of a Python program.

pub use crate::released::grading::{TestReport, TestResult, TestRunner, TestStatus, list_tests};

pub use lightcone_grading::{FailingRun, InputError, SEARCH_TEST};
