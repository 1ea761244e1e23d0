//! The type-erased interface of a lab.

use super::adapter::ProtocolAdapter;
use super::erased::DynProtocol;
use super::{Context, Presentation, ScriptProfile};
use lightcone_base::json::InputError;
use lightcone_coherence::{AccessList, CacheConfig};
use lightcone_execution::Execution;
use lightcone_spec::{ExampleProgram, LabSpec, LabSummary, ProgramError, Setup, Values};
use std::fmt;
use std::marker::PhantomData;

/// An invalid setting or argument. Converts from a (name, message) pair.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvalidValue {
    /// Name of the setting or the argument.
    pub name: &'static str,
    /// JSON path of the faulty part, such as `.counter` or `[2]`. Empty for the whole value.
    pub path: String,
    /// What is wrong, in a sentence.
    pub what: String,
}

impl From<(&'static str, String)> for InvalidValue {
    fn from((name, message): (&'static str, String)) -> InvalidValue {
        InvalidValue::new(name, message)
    }
}

impl fmt::Display for InvalidValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}: {}", self.name, self.path, self.what)
    }
}

impl InvalidValue {
    /// An error about the whole value.
    pub fn new(name: &'static str, message: impl Into<String>) -> InvalidValue {
        InvalidValue {
            name,
            path: String::new(),
            what: message.into(),
        }
    }

    /// An error inside a JSON-valued setting or argument.
    pub fn from_input_error(name: &'static str, error: InputError) -> InvalidValue {
        let path = error.path.trim_start_matches('$');
        let dot = if path.is_empty() || path.starts_with(['.', '[']) {
            ""
        } else {
            "."
        };
        InvalidValue {
            name,
            path: format!("{dot}{path}"),
            what: error.what,
        }
    }

    /// Converts to an input error. `parent_path` is the JSON path of the enclosing object.
    pub fn into_input_error(self, parent_path: &str) -> InputError {
        InputError::new(
            format!("{parent_path}.{}{}", self.name, self.path),
            self.what,
        )
    }
}

/// A protocol and its presentation, with their types erased.
pub trait Lab: Sync {
    fn spec(&self) -> &'static LabSpec;

    /// Creates the protocol instance for a new run. Fails if the settings conflict.
    fn machine(&self, setup: &Setup) -> Result<Box<dyn DynProtocol>, InvalidValue>;

    fn capabilities(&self) -> &Capabilities;

    /// Use this instead of [`Lab::spec`] to list or find labs.
    fn summary(&self) -> LabSummary {
        self.spec().summary()
    }

    fn script_profile(&self) -> ScriptProfile {
        ScriptProfile::DEFAULT
    }

    /// How users write their own protocols for this lab, if they can.
    fn language(&self) -> Option<&'static Language> {
        None
    }

    /// An id such as `program/paxos@1`, if this lab is built from one of its language's examples.
    fn edition_id(&self) -> Option<String> {
        None
    }
}

/// Turns programs into labs. Each has the same id, and its own specification.
#[derive(Debug)]
pub struct Language {
    /// The extension of program files, without the dot.
    pub extension: &'static str,
    /// The first one is the default.
    pub examples: &'static [ExampleProgram],
    pub load: LoadProgram,
    pub load_with_tests: LoadProgramWithTests,
    /// Whether a loaded program is an unchanged example, in any edition, without a tests file.
    pub is_published: fn(&dyn Lab) -> bool,
    /// The part of a loaded program's tests file that a replay needs, without rules and scenarios.
    pub public_tests: fn(&dyn Lab) -> Option<&'static str>,
}

/// Like [`LoadProgram`]. The last argument is the source of a tests file, if there is one.
pub type LoadProgramWithTests =
    fn(&str, Option<&str>, Option<&str>) -> Result<&'static dyn Lab, ProgramError>;

/// Loads a program from its source and, if the scenario has it, `setup.processes` as JSON.
pub type LoadProgram = fn(&str, Option<&str>) -> Result<&'static dyn Lab, ProgramError>;

impl PartialEq for dyn Lab {
    fn eq(&self, other: &Self) -> bool {
        self.summary().id == other.summary().id && self.spec().program == other.spec().program
    }
}

impl Eq for dyn Lab {}

/// Builds a JSON scenario that performs the first accesses of a memory trace one at a time.
pub type FromMemoryTrace = fn(&AccessList, CacheConfig) -> Result<String, String>;

/// Builds a JSON scenario that replays the first events and messages of a log in order.
pub type FromLog = fn(&Execution) -> Result<String, String>;

/// Optional features of a lab, set with [`LabFor::with`].
#[derive(Clone, Copy, Debug, Default)]
pub struct Capabilities {
    /// Memory traces can be run through its caches.
    pub memory_trace: Option<FromMemoryTrace>,
    /// Its clients' requests and replies form a history that can be checked for consistency.
    pub history: bool,
    /// Logs of other programs can be replayed in it.
    pub log: Option<FromLog>,
    /// Runs can be drawn by hand: it has the operations `local` and `send TO MESSAGE`, and sends
    /// nothing by itself.
    pub drawing: bool,
}

impl Capabilities {
    pub const NONE: Capabilities = Capabilities {
        memory_trace: None,
        history: false,
        log: None,
        drawing: false,
    };
}

/// Implements [`Lab`] for protocol `P`, for the list of labs.
pub struct LabFor<P> {
    capabilities: Capabilities,
    /// A pointer, so that the protocol is compiled in the crate that defines the lab and not in the
    /// one that lists it.
    new_protocol: ProtocolConstructor,
    protocol: PhantomData<fn() -> P>,
}

impl<P: Presentation> LabFor<P> {
    /// A lab without optional capabilities.
    pub const NEW: LabFor<P> = LabFor::with(Capabilities::NONE);

    /// A lab with the given capabilities.
    pub const fn with(capabilities: Capabilities) -> LabFor<P> {
        LabFor {
            capabilities,
            new_protocol: machine::<P>,
            protocol: PhantomData,
        }
    }
}

type ProtocolConstructor = fn(&Setup) -> Result<Box<dyn DynProtocol>, InvalidValue>;

fn machine<P: Presentation>(setup: &Setup) -> Result<Box<dyn DynProtocol>, InvalidValue> {
    Ok(context::<P>(setup)?.into_machine(P::spec()))
}

/// Validates the settings and builds the lab's [`Context`].
pub fn context<P: Presentation>(setup: &Setup) -> Result<Context<P>, InvalidValue> {
    P::setup(Values::new(P::spec().setup, &setup.fields), &setup.broken).map(Context::new)
}

impl<P: Presentation> Context<P> {
    /// The context for settings that are already validated.
    pub fn new(setup: P::Setup) -> Context<P> {
        let (names, roles) = P::processes(&setup)
            .into_iter()
            .map(|p| (p.name, p.role))
            .unzip();
        Context {
            setup,
            names,
            roles,
            is_for_sentence: false,
        }
    }

    /// The protocol instance for a new run. Only a lab whose specification is built at run time
    /// needs to call this.
    pub fn into_machine(self, spec: &'static LabSpec) -> Box<dyn DynProtocol> {
        Box::new(ProtocolAdapter::new(self, spec))
    }
}

impl<P: Presentation> Lab for LabFor<P> {
    fn spec(&self) -> &'static LabSpec {
        P::spec()
    }

    fn machine(&self, setup: &Setup) -> Result<Box<dyn DynProtocol>, InvalidValue> {
        (self.new_protocol)(setup)
    }

    fn capabilities(&self) -> &Capabilities {
        &self.capabilities
    }

    fn script_profile(&self) -> ScriptProfile {
        P::SCRIPT_PROFILE
    }
}
