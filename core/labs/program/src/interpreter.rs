//! Calls the Python interpreter and remembers its answers.
//!
//! A call is a pure function of its bytes. Remembering the answers makes seeking and minimising cheap, and lets a replay
//! skip a handler that once ran into a limit.

use borsh::BorshDeserialize;
use lightcone_wire::{Answer, Call, Failure, Request, decode, encode};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::OnceLock;

/// The functions through which the lab reaches an interpreter.
#[derive(Clone, Copy, Debug)]
pub struct Interpreter {
    /// False if it cannot be downloaded.
    pub is_available: fn() -> bool,
    /// Answers an encoded request. Returns `None` if the interpreter broke down.
    pub call: fn(&[u8]) -> Option<Vec<u8>>,
}

static INTERPRETER: OnceLock<Interpreter> = OnceLock::new();

/// Sets the interpreter that runs all programs. Only the first call has an effect.
pub fn install(interpreter: Interpreter) {
    INTERPRETER.get_or_init(|| interpreter);
}

/// The cache is emptied when it reaches this size.
const CACHE_BYTES_MAX: usize = 32 << 20;

#[derive(Default)]
struct Cache {
    answers: BTreeMap<Vec<u8>, Vec<u8>>,
    bytes: usize,
}

thread_local! {
    static CACHE: RefCell<Cache> = RefCell::default();
}

/// A program as the interpreter needs it.
#[derive(Debug)]
pub(crate) struct Source {
    /// Unique among all programs.
    pub(crate) number: u32,
    pub(crate) text: String,
    pub(crate) processes: Option<String>,
}

fn failure(error: &str) -> Failure {
    Failure { line: 1, error: error.into() }
}

fn breakdown() -> Failure {
    failure("RuntimeError: this code needs more memory, time or nesting than the interpreter has")
}

fn send(request: &[u8]) -> Vec<u8> {
    let answer = match INTERPRETER.get().filter(|interpreter| (interpreter.is_available)()) {
        Some(interpreter) => (interpreter.call)(request).ok_or_else(breakdown),
        None => Err(failure("the Python interpreter is not available")),
    };
    answer.unwrap_or_else(|failure| encode(&Answer::<()>::Some(Err(failure))))
}

fn read<T: BorshDeserialize>(answer: &[u8]) -> Answer<T> {
    decode(answer).flatten()
}

impl Source {
    /// Loads the program into this thread's interpreter and returns its description.
    pub(crate) fn load(&self) -> Result<String, Failure> {
        let call = Call::Load { source: self.text.clone(), processes: self.processes.clone() };
        read(&send(&encode(&Request { program: self.number, call }))).ok_or_else(breakdown)?
    }

    pub(crate) fn call<T: BorshDeserialize>(&self, call: Call) -> Result<T, Failure> {
        let request = encode(&Request { program: self.number, call });
        if let Some(known) = CACHE.with_borrow(|cache| read(cache.answers.get(&request)?)) {
            return known;
        }
        let mut answer = send(&request);
        let mut result = read(&answer);
        if result.is_none() {
            self.load()?;
            answer = send(&request);
            result = read(&answer);
        }
        CACHE.with_borrow_mut(|cache| {
            if cache.bytes > CACHE_BYTES_MAX {
                *cache = Cache::default();
            }
            cache.bytes += request.len() + answer.len();
            // The clones have no spare capacity.
            cache.answers.insert(request.clone(), answer.clone());
        });
        result.ok_or_else(breakdown)?
    }
}
