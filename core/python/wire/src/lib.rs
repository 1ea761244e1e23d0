//! The calls between the simulator and the Python interpreter, encoded with Borsh.
//!
//! Every call is a pure function of its bytes: a process's memory goes in and comes out as a value. So the simulator can
//! copy it for snapshots and branches, and the interpreter can live in another WebAssembly instance and be replaced at
//! any time.

use borsh::{BorshDeserialize, BorshSerialize};

/// A serialised Python value. Only the program that wrote it can read it.
pub type Pickle = Vec<u8>;

/// A call for the program that was loaded under the number `program`.
#[derive(Debug, BorshSerialize, BorshDeserialize)]
pub struct Request {
    pub program: u32,
    pub call: Call,
}

/// What the interpreter is asked to do.
#[derive(Debug, BorshSerialize, BorshDeserialize)]
pub enum Call {
    /// Runs the module and its scenario functions. Returns the program's description as a JSON `String`.
    Load { source: String, processes: Option<String> },
    /// Runs one handler. Returns [`Stepped`].
    Step { environment: Environment, node: u16, random: u64, input: Input, memory: Pickle },
    /// Evaluates the rules with these indices, counting the safety rules first. Returns a `Vec<Verdict>`.
    Check { environment: Environment, rules: Vec<u32>, processes: Vec<Saved> },
    /// Lists a process's attributes. Returns their names and values as a `Vec<(String, String)>`.
    Inspect(Saved),
}

/// The answer to a [`Call`]; `None` if the program has to be loaded first.
pub type Answer<T> = Option<Result<T, Failure>>;

/// What all processes and rules can read.
#[derive(Clone, Debug, BorshSerialize, BorshDeserialize)]
pub struct Environment {
    /// The settings that were set explicitly, as a JSON object.
    pub settings: String,
    pub broken: Vec<String>,
    pub now_us: u64,
}

/// A process between two handlers.
#[derive(Debug, BorshSerialize, BorshDeserialize)]
pub enum Saved {
    Up { memory: Pickle },
    Down { disk: Pickle },
}

/// What a handler reacts to.
#[derive(Debug, BorshSerialize, BorshDeserialize)]
pub enum Input {
    /// `disk` is empty at the first start.
    Start {
        disk: Pickle,
    },
    /// `line` is where the message was sent.
    Message {
        from: u16,
        kind: String,
        fields: Pickle,
        line: u32,
    },
    Timeout {
        name: String,
        fields: Pickle,
    },
    /// `args` is a JSON object.
    Request {
        id: u32,
        operation: String,
        args: String,
    },
}

/// The result of a handler.
#[derive(Debug, BorshSerialize, BorshDeserialize)]
pub struct Stepped {
    /// The handler's first line.
    pub line: u32,
    /// Each effect with its line. A handler that fails keeps those before the error.
    pub effects: Vec<(u32, Effect)>,
    /// `None` if the disk could not be saved.
    pub disk: Option<Pickle>,
    pub memory: Result<Pickle, Failure>,
}

/// The keyword arguments of a message or timer.
#[derive(Clone, Debug, Default, BorshSerialize, BorshDeserialize)]
pub struct Fields {
    pub pickle: Pickle,
    /// Names and JSON values, for the trace.
    pub json: Vec<(String, String)>,
}

/// Something that a handler does. Values are JSON.
#[derive(Debug, BorshSerialize, BorshDeserialize)]
pub enum Effect {
    Send {
        to: Vec<u16>,
        kind: String,
        fields: Fields,
    },
    /// Unless `restart` is set, a timer that is already running keeps its time.
    Timer {
        name: String,
        fields: Fields,
        min_us: u64,
        max_us: u64,
        restart: bool,
    },
    Cancel {
        name: String,
        fields: Fields,
    },
    Deliver {
        value: String,
    },
    Reply {
        value: String,
        request: Option<u32>,
    },
    Print {
        text: String,
    },
    State {
        value: String,
    },
}

/// The result of evaluating a rule.
#[derive(Debug, BorshSerialize, BorshDeserialize)]
pub enum Verdict {
    Holds,
    /// With the rule's own sentence, if it returned one.
    Violated(Option<String>),
    Failed(Failure),
}

/// An error in a program.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Failure {
    /// Counted from 1.
    pub line: u32,
    /// The last line of Python's error message.
    pub error: String,
}

/// Encodes a request or an answer.
pub fn encode(value: &impl BorshSerialize) -> Vec<u8> {
    borsh::to_vec(value).expect("writing to a vector cannot fail")
}

/// Decodes a request or an answer; `None` if the bytes are not one.
pub fn decode<T: BorshDeserialize>(bytes: &[u8]) -> Option<T> {
    borsh::from_slice(bytes).ok()
}
