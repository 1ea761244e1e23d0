//! Calls the Python interpreter and remembers its answers.
//!
//! A call's bytes determine its result. Remembering the answers makes seeking and minimising cheap,
//! and lets a replay skip a handler that once ran into a limit.

pub(crate) mod memory;

use borsh::BorshDeserialize;
use lightcone_protocol::{Interrupt, Interruption, InterruptionKind};
use lightcone_python_rpc::{
    Call, Failure, ObservedEvent, Request, Response, Role, StopReason, decode, encode,
};
use memory::Memory;
use std::borrow::Cow;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, Ordering};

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

static SHOULD_YIELD: OnceLock<fn() -> bool> = OnceLock::new();

/// Sets a function that is asked after each call of the interpreter. While it returns true, runs
/// end their seeks early with [`InterruptionKind::Yielded`], so that an application with one thread
/// stays responsive.
pub fn install_yield_check(should_yield: fn() -> bool) {
    SHOULD_YIELD.get_or_init(|| should_yield);
}

/// The cache is emptied when it reaches this size.
const CACHE_BYTES_MAX: usize = 32 << 20;
/// Loading a pickle of this size takes about as long as a typical handler.
const LARGE_MEMORY_BYTES: usize = 2 << 10;

#[derive(Default)]
struct AnswerCache {
    answers: BTreeMap<Vec<u8>, Vec<u8>>,
    bytes: usize,
    /// Whether rules have needed pickles since a cached handler was last repeated.
    have_rules_missed_memory: bool,
}

thread_local! {
    static CACHE: RefCell<AnswerCache> = RefCell::default();
}

/// A program as the interpreter needs it.
#[derive(Debug)]
pub(crate) struct ProgramSource {
    /// Unique among all programs.
    id: u32,
    pub(crate) text: String,
    role: Role,
}

impl AnswerCache {
    /// A script is first played without rules. If its handlers then came from the cache, the
    /// interpreter would lack their objects, and the rules would load a whole memory at every
    /// event. So a handler with a large memory is repeated once that happens.
    fn find<T: BorshDeserialize>(
        &mut self,
        key: &[u8],
        call: &Call,
        memories: &[&Memory],
    ) -> Option<Response<T>> {
        let answer = decode_answer(self.answers.get(key)?);
        let is_large = |memory: &&Memory| memory.pickle_bytes() >= LARGE_MEMORY_BYTES;
        if self.have_rules_missed_memory
            && matches!((call, &answer), (Call::Step(_), Response::Done(_)))
            && memories.iter().any(is_large)
        {
            self.have_rules_missed_memory = false;
            return None;
        }
        Some(answer)
    }

    fn insert(&mut self, key: &[u8], answer: &[u8]) {
        if self.bytes > CACHE_BYTES_MAX {
            *self = AnswerCache::default();
        }
        self.bytes += key.len() + answer.len();
        self.answers.insert(key.into(), answer.into());
    }
}

fn call_interpreter(request: &[u8]) -> Vec<u8> {
    let answer = match INTERPRETER
        .get()
        .filter(|interpreter| (interpreter.is_available)())
    {
        Some(interpreter) => {
            (interpreter.call)(request).ok_or_else(|| Failure::interpreter_crash(1))
        }
        None => Err(Failure {
            line: 1,
            error: "the Python interpreter is not available".into(),
        }),
    };
    answer.unwrap_or_else(|failure| encode(&Response::<()>::Failed(failure)))
}

fn decode_answer<T: BorshDeserialize>(answer: &[u8]) -> Response<T> {
    decode(answer).unwrap_or(Response::NotLoaded)
}

/// A call that was stopped interrupts the run. Where that is impossible, it counts as an error.
fn into_result<T>(answer: Response<T>, interrupt: &Interrupt) -> Result<T, Failure> {
    match answer {
        Response::Done(value) => Ok(value),
        Response::Failed(failure) => Err(failure),
        Response::NotLoaded | Response::MemoryNeeded | Response::HistoryNeeded => {
            Err(Failure::interpreter_crash(1))
        }
        Response::Stopped(stop, line) => {
            let kind = match stop {
                StopReason::Pending => InterruptionKind::Pending,
                StopReason::NotStarted => InterruptionKind::NotStarted,
                StopReason::OperationTime | StopReason::CallTime | StopReason::Memory => {
                    InterruptionKind::Stopped
                }
            };
            interrupt.raise(Interruption {
                kind,
                line,
                message: stop.describe(line),
            });
            Err(Failure {
                line: line.max(1),
                error: stop.describe(line),
            })
        }
    }
}

impl ProgramSource {
    pub(crate) fn new(text: &str, role: Role) -> ProgramSource {
        static NEXT_ID: AtomicU32 = AtomicU32::new(0);
        ProgramSource {
            id: NEXT_ID.fetch_add(1, Ordering::Relaxed),
            text: text.into(),
            role,
        }
    }

    /// Loads the program into this thread's interpreter and returns its description.
    pub(crate) fn load(&self, can_wait: bool) -> Result<String, Failure> {
        into_result(
            decode_answer(&self.send_load(can_wait)),
            &Interrupt::default(),
        )
    }

    pub(crate) fn is_tests(&self) -> bool {
        matches!(self.role, Role::Tests { .. })
    }

    fn encode_request(&self, call: &Call, can_wait: bool) -> Vec<u8> {
        encode(&Request {
            program: self.id,
            call,
            is_tests: self.is_tests(),
            can_wait,
        })
    }

    fn send_load(&self, can_wait: bool) -> Vec<u8> {
        call_interpreter(&self.encode_request(
            &Call::Load {
                source: self.text.clone(),
                role: self.role.clone(),
            },
            can_wait,
        ))
    }

    fn send<T: BorshDeserialize>(
        &self,
        request: &[u8],
        interrupt: &Interrupt,
    ) -> Result<(Vec<u8>, Response<T>), Failure> {
        let mut bytes = call_interpreter(request);
        let mut answer = decode_answer(&bytes);
        if matches!(answer, Response::NotLoaded) {
            into_result::<String>(decode_answer(&self.send_load(false)), interrupt)?;
            bytes = call_interpreter(request);
            answer = decode_answer(&bytes);
        }
        Ok((bytes, answer))
    }

    /// `memories` are those that the call refers to. They are only sent if the interpreter asks for
    /// them.
    pub(crate) fn call<T: BorshDeserialize>(
        &self,
        call: &Call,
        memories: &[&Memory],
        interrupt: &Interrupt,
    ) -> Result<T, Failure> {
        self.call_with_history(call, memories, &Vec::new, interrupt)
    }

    /// Like [`ProgramSource::call`], for rules. Their earlier events are only sent on demand too.
    pub(crate) fn call_with_history<T: BorshDeserialize>(
        &self,
        call: &Call,
        memories: &[&Memory],
        earlier_events: &dyn Fn() -> Vec<ObservedEvent>,
        interrupt: &Interrupt,
    ) -> Result<T, Failure> {
        let request = self.encode_request(call, interrupt.is_enabled());
        let key = Request::cache_key(&request);
        if let Some(cached) = CACHE.with_borrow_mut(|cache| cache.find(key, call, memories)) {
            return into_result(cached, interrupt);
        }
        let (mut bytes, mut answer) = self.send(&request, interrupt)?;
        let mut complete = Cow::Borrowed(call);
        // The interpreter may lack both, and asks for one at a time.
        for _ in 0..2 {
            match answer {
                Response::MemoryNeeded => {
                    if matches!(call, Call::Check { .. }) {
                        CACHE.with_borrow_mut(|cache| cache.have_rules_missed_memory = true);
                    }
                    for (sent, own) in complete.to_mut().memories_mut().into_iter().zip(memories) {
                        sent.pickle = Some(own.pickle());
                    }
                }
                Response::HistoryNeeded => {
                    if let Some(history) = complete.to_mut().history_mut() {
                        history.earlier = Some(earlier_events());
                    }
                }
                _ => break,
            }
            (bytes, answer) = self.send(
                &self.encode_request(&complete, interrupt.is_enabled()),
                interrupt,
            )?;
        }
        if !matches!(answer, Response::Stopped(stop, _) if !stop.is_final()) {
            CACHE.with_borrow_mut(|cache| cache.insert(key, &bytes));
        }
        if SHOULD_YIELD
            .get()
            .is_some_and(|should_yield| should_yield())
        {
            interrupt.raise(Interruption {
                kind: InterruptionKind::Yielded,
                line: 0,
                message: "Still running".into(),
            });
        }
        into_result(answer, interrupt)
    }
}
