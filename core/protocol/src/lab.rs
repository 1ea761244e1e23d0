//! A lab: a protocol with its story, whatever their types.

use super::machine::Machine;
use super::typed::Typed;
use super::{Context, Story};
use lightcone_base::json::InputError;
use lightcone_coherence::{Accesses, Shape};
use lightcone_imports::Execution;
use lightcone_tables::{LabSpec, Setup, Values};
use std::fmt;
use std::marker::PhantomData;

/// A setting or an argument that does not fit. A name with a sentence becomes one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Misfit {
    /// Name of the setting or the argument.
    pub name: &'static str,
    /// The way to what is wrong inside of it, such as `.counter` or `[2]`; empty where it is wrong as a whole.
    pub path: String,
    /// What is wrong, in a sentence.
    pub what: String,
}

impl From<(&'static str, String)> for Misfit {
    fn from((name, what): (&'static str, String)) -> Misfit {
        Misfit::new(name, what)
    }
}

impl fmt::Display for Misfit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}: {}", self.name, self.path, self.what)
    }
}

impl Misfit {
    /// One that is wrong as a whole.
    pub fn new(name: &'static str, what: impl Into<String>) -> Misfit {
        Misfit { name, path: String::new(), what: what.into() }
    }

    /// What is wrong inside a setting or an argument that is JSON of its own.
    pub fn inside(name: &'static str, error: InputError) -> Misfit {
        let path = error.path.trim_start_matches('$');
        let dot = if path.is_empty() || path.starts_with(['.', '[']) { "" } else { "." };
        Misfit { name, path: format!("{dot}{path}"), what: error.what }
    }

    /// The same as an error of the document in which the setting or the argument stands.
    pub fn at(self, place: &str) -> InputError {
        InputError::new(format!("{place}.{}{}", self.name, self.path), self.what)
    }
}

/// A lab, as everything above the protocols sees it.
pub trait Lab: Sync {
    /// Its tables.
    fn spec(&self) -> &'static LabSpec;

    /// The protocol under some settings, before anything has happened.
    ///
    /// # Errors
    /// The setting that does not fit to the others.
    fn machine(&self, setup: &Setup) -> Result<Box<dyn Machine>, Misfit>;

    /// What it can do besides running.
    fn capabilities(&self) -> &Capabilities;
}

impl PartialEq for dyn Lab {
    fn eq(&self, other: &Self) -> bool {
        self.spec().id == other.spec().id
    }
}

impl Eq for dyn Lab {}

/// Makes a scenario, as JSON, in which the first accesses of a memory trace happen one after the other, or says why there
/// can be none.
pub type FromMemoryTrace = fn(&Accesses, Shape) -> Result<String, String>;

/// Makes a scenario, as JSON, in which the first events and messages of a log happen in the same order, or says why there can
/// be none.
pub type FromLog = fn(&Execution) -> Result<String, String>;

/// What some labs can do and others cannot. A lab registers it where it is put into the list of labs.
#[derive(Clone, Copy, Debug, Default)]
pub struct Capabilities {
    /// Memory traces can be run through its caches.
    pub memory_trace: Option<FromMemoryTrace>,
    /// What its clients ask for and hear makes a history that can be judged.
    pub history: bool,
    /// Logs of other programs can be replayed in it.
    pub log: Option<FromLog>,
}

impl Capabilities {
    /// Nothing besides.
    pub const NONE: Capabilities = Capabilities { memory_trace: None, history: false, log: None };
}

/// The lab of a protocol: put one into the list of labs.
pub struct LabFor<P> {
    capabilities: Capabilities,
    /// A pointer, so that the protocol is compiled in the crate that defines the lab and not in the one that lists it.
    machine: NewMachine,
    protocol: PhantomData<fn() -> P>,
}

impl<P: Story> LabFor<P> {
    /// The lab, with nothing besides its protocol.
    pub const NEW: LabFor<P> = LabFor::with(Capabilities::NONE);

    /// The lab, with something that it can do besides.
    pub const fn with(capabilities: Capabilities) -> LabFor<P> {
        LabFor { capabilities, machine: machine::<P>, protocol: PhantomData }
    }
}

type NewMachine = fn(&Setup) -> Result<Box<dyn Machine>, Misfit>;

fn machine<P: Story>(setup: &Setup) -> Result<Box<dyn Machine>, Misfit> {
    Ok(Box::new(Typed::<P>::new(context(setup)?)))
}

/// What all parts of a lab look at under some settings.
pub fn context<P: Story>(setup: &Setup) -> Result<Context<P>, Misfit> {
    let setup = P::setup(Values::of(P::spec().setup, &setup.fields), &setup.broken)?;
    let processes = P::processes(&setup);
    let roles = processes.iter().map(|p| p.role).collect();
    Ok(Context { setup, names: processes.into_iter().map(|p| p.name).collect(), roles })
}

impl<P: Story> Lab for LabFor<P> {
    fn spec(&self) -> &'static LabSpec {
        P::spec()
    }

    fn machine(&self, setup: &Setup) -> Result<Box<dyn Machine>, Misfit> {
        (self.machine)(setup)
    }

    fn capabilities(&self) -> &Capabilities {
        &self.capabilities
    }
}
