//! Runs the tests of a Python program.

pub use lightcone_grading::{
    FailingRun, InputError, SEARCH_TEST, TestReport, TestResult, TestRunner, TestStatus, list_tests,
};
