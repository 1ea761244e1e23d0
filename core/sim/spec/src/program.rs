//! The program that a lab's specification came from, and the example programs that a lab offers.

use std::fmt;

/// A user's program. Scenarios store it in `setup`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Program {
    pub source: &'static str,
    /// `setup.processes` as JSON, for a program that leaves it to the scenario which of its classes
    /// run.
    pub processes: Option<&'static str>,
    /// The classes to choose from, each with the parameters of its constructor.
    pub classes: &'static [(&'static str, &'static [&'static str])],
    /// The source of a second file, which supplies the processes, rules and scenarios.
    pub tests: Option<&'static str>,
    /// The operations that its scenarios request, if it has scenarios. Others may be helpers, so
    /// searches leave them out.
    pub requested_operations: Option<&'static [&'static str]>,
    /// Whether it assumes that a crashed process stays down. Then neither a search nor settling
    /// restarts one.
    pub is_crash_stop: bool,
    /// Whether a message that arrives exactly when a timer expires is handled first.
    pub has_messages_first: bool,
    /// What it assumes besides its faults, as sentences.
    pub assumptions: &'static [&'static str],
    pub disabled_scenarios: &'static [DisabledScenario],
}

/// A scenario that a program defines, but cannot run with its processes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DisabledScenario {
    pub id: &'static str,
    pub error: ProgramError,
}

impl std::fmt::Display for DisabledScenario {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let DisabledScenario {
            id,
            error: ProgramError { line, message },
        } = self;
        write!(
            f,
            "The scenario {id} is disabled by line {line}: {message}."
        )
    }
}

impl Program {
    /// The operation of a program that [takes any request](Program::takes_any_request), with the
    /// type and the data of a local message as its arguments.
    pub const ANY_REQUEST: &'static str = "local";

    /// Whether its operations are only guesses, as for anysystem. Then a request may have any name
    /// and any arguments.
    pub fn takes_any_request(&self) -> bool {
        self.processes.is_some()
    }

    /// Whether a search may invent requests for an operation.
    pub fn is_searched(&self, operation: &str) -> bool {
        match self.requested_operations {
            Some(requested) => requested.contains(&operation),
            None => !(self.takes_any_request() && operation == Program::ANY_REQUEST),
        }
    }
}

/// Why a program cannot be loaded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProgramError {
    /// Counted from 1.
    pub line: u32,
    pub message: String,
}

impl fmt::Display for ProgramError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.message)
    }
}

/// A program that comes with a lab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExampleProgram {
    pub id: &'static str,
    /// The part of a course that it belongs to.
    pub topic: &'static str,
    pub source: &'static str,
}
