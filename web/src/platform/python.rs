//! The Python interpreter, which `static/python.js` downloads when it is first needed.
//!
//! It runs on the page's thread, because the simulator and `window.lightcone` are synchronous. To
//! keep the page usable, a call that takes too long is abandoned and repeated in a worker, and the
//! run is interrupted until the answer is there.

mod recorded;
mod unfinished;

pub(crate) use recorded::load_recording;
pub(crate) use unfinished::allow_unfinished_program;

use super::window::now_ms;
use super::worker::report_failure_if_worker;
use gloo_timers::callback::Timeout;
use js_sys::{Array, Promise, Uint8Array};
use lightcone_labs::program;
use lightcone_labs::program::Interpreter;
use lightcone_model::page::platform::StoppedLoad;
use lightcone_python_rpc::{
    Call, Failure, Request, RequestHeader, Response, StopReason, decode, encode,
};
use lightcone_split::split_point;
use serde::Deserialize;
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use unfinished::Fingerprint;
use wasm_bindgen::prelude::*;

/// The time that one call may take on the page's thread.
const SLICE_MS: f64 = 400.0;
/// The time that tracing a handler may take. A slower trace is abandoned, and is not repeated in
/// the worker.
const TRACE_SLICE_MS: f64 = 2_000.0;
/// The pause in which the browser handles input and paints, before a run that has yielded
/// continues.
const YIELD_MS: u32 = 30;
/// How many answers of slow calls are kept. The lab's own cache has most of them too.
const SLOW_ANSWERS_MAX: usize = 200;

#[wasm_bindgen(js_namespace = lightconePython)]
extern "C" {
    #[wasm_bindgen(js_name = setFile)]
    fn set_file(name: &str);
    #[wasm_bindgen(js_name = isLoaded)]
    pub(super) fn is_loaded() -> bool;
    pub(super) fn load() -> Promise;
    #[wasm_bindgen(js_name = loadNow)]
    fn load_now() -> bool;
    #[wasm_bindgen(js_name = call)]
    fn call_with_time_limit(request: &[u8], slice_ms: f64) -> JsValue;
    #[wasm_bindgen(js_name = callInBackground)]
    fn call_in_background(requests: Array, on_done: JsValue);
}

/// What `static/python.js` returns after a trap.
#[derive(Deserialize)]
struct Trap {
    reason: i32,
    line: u32,
}

/// A program whose module has been run, or is being run.
struct LoadedProgram {
    source: String,
    load_request: Vec<u8>,
    fingerprint: Fingerprint,
}

/// The call that the worker is making.
struct PendingCall {
    key: Vec<u8>,
    /// The line that the program had reached when the call was abandoned on this thread.
    line: u32,
}

/// What is known about a call that was too slow, or was stopped.
#[derive(Clone)]
enum SlowAnswer {
    /// The encoded answer.
    Known(Vec<u8>),
    /// The call has to be made on this thread, however long it takes.
    NeedsThisThread,
}

/// The time after which runs yield to the browser.
#[derive(Clone, Copy)]
struct Deadline {
    at_ms: f64,
    budget_ms: f64,
}

impl Deadline {
    fn after(budget_ms: f64) -> Deadline {
        Deadline {
            at_ms: now_ms() + budget_ms,
            budget_ms,
        }
    }
}

#[derive(Default)]
struct InterpreterState {
    programs: BTreeMap<u32, Rc<LoadedProgram>>,
    pending: Option<PendingCall>,
    /// Indexed by [`slow_call_key`].
    slow_answers: BTreeMap<Vec<u8>, SlowAnswer>,

    stopped_load: Option<StoppedLoad>,
    on_resume: Option<Rc<dyn Fn()>>,
    resume_timer: Option<Timeout>,
}

thread_local! {
    static INTERPRETER_STATE: RefCell<InterpreterState> = RefCell::default();
    /// Without a deadline, calls block.
    static DEADLINE: Cell<Option<Deadline>> = const { Cell::new(None) };
}

/// Lets programs run. Without the interpreter, a call that was not recorded blocks until it has
/// been downloaded.
pub(crate) fn install_python() {
    set_file(env!("LIGHTCONE_PYTHON_FILE"));
    program::install(Interpreter {
        is_available: || recorded::has_recording() || load_now(),
        call: |request| Some(call_interpreter(request, Request::header(request)?)),
    });
    program::install_yield_check(yield_if_late);
}

/// Sets what happens when an interrupted run can continue.
pub(crate) fn on_python_resume(resume: impl Fn() + 'static) {
    INTERPRETER_STATE.with_borrow_mut(|state| state.on_resume = Some(Rc::new(resume)));
}

/// A program that could not be loaded because it was stopped, if that happened since the last call.
pub(crate) fn take_stopped_load() -> Option<StoppedLoad> {
    INTERPRETER_STATE.with_borrow_mut(|state| state.stopped_load.take())
}

/// While it exists, programs interrupt their runs instead of blocking the page.
pub(crate) struct NonBlockingGuard(Option<Deadline>);

impl NonBlockingGuard {
    /// Runs yield after `budget_ms`.
    pub(crate) fn new(budget_ms: f64) -> NonBlockingGuard {
        NonBlockingGuard(DEADLINE.replace(Some(Deadline::after(budget_ms))))
    }
}

impl Drop for NonBlockingGuard {
    fn drop(&mut self) {
        DEADLINE.set(self.0);
    }
}

/// Returns whether the run must yield because the deadline has passed. If so, it also starts the
/// timer that resumes the run.
fn yield_if_late() -> bool {
    let is_late = DEADLINE
        .get()
        .is_some_and(|deadline| now_ms() >= deadline.at_ms);
    if is_late {
        INTERPRETER_STATE.with_borrow_mut(|state| {
            state.resume_timer = Some(Timeout::new(YIELD_MS, notify_resume))
        });
    }
    is_late
}

fn notify_resume() {
    if let Some(resume) = INTERPRETER_STATE.with_borrow(|state| state.on_resume.clone()) {
        resume();
    }
}

fn encode_stop(stop: StopReason, line: u32) -> Vec<u8> {
    encode(&Response::<()>::Stopped(stop, line))
}

/// The reason and the line, if an answer is [`Response::Stopped`].
fn decode_stop(answer: &[u8]) -> Option<(StopReason, u32)> {
    if let Response::<()>::Stopped(stop, line) = decode(answer)? {
        Some((stop, line))
    } else {
        None
    }
}

/// The encoded answer for what `static/python.js` returns.
fn to_answer(result: JsValue) -> Option<Vec<u8>> {
    if let Some(bytes) = result.dyn_ref::<Uint8Array>() {
        return Some(bytes.to_vec());
    }
    let Trap { reason, line } = serde_wasm_bindgen::from_value(result).ok()?;
    let stop = u8::try_from(reason)
        .ok()
        .and_then(|reason| decode(&[reason]));
    Some(match stop {
        Some(stop) => encode_stop(stop, line),
        None => encode(&Response::<()>::Failed(Failure::interpreter_crash(line))),
    })
}

/// Makes a call on the page's thread, and stops it after `limit_ms`.
fn call_on_this_thread(request: &[u8], limit_ms: f64) -> Vec<u8> {
    to_answer(call_with_time_limit(request, limit_ms)).expect("a call returns bytes or a trap")
}

#[split_point("program")]
fn call_interpreter(request: &[u8], header: RequestHeader) -> Vec<u8> {
    if header.is_load {
        remember_program(request, header.program);
    }
    let program =
        INTERPRETER_STATE.with_borrow(|state| Rc::clone(&state.programs[&header.program]));

    let answer = answer_request(request, header, &program);

    if header.is_load {
        if let Some((reason, _)) = decode_stop(&answer)
            && !header.is_tests
        {
            let source = program.source.clone();
            INTERPRETER_STATE
                .with_borrow_mut(|state| state.stopped_load = Some(StoppedLoad { source, reason }));
        }
        // Restart the deadline: starting the interpreter and importing modules do not count
        // towards the run's time.
        if let Some(deadline) = DEADLINE.get() {
            DEADLINE.set(Some(Deadline::after(deadline.budget_ms)));
        }
    }
    answer
}

/// Keeps the request that loads a program, because the worker needs it before any other call.
fn remember_program(load_request: &[u8], number: u32) {
    let Some(Request {
        call: Call::Load { source, .. },
        ..
    }) = decode(load_request)
    else {
        return;
    };
    let program = LoadedProgram {
        fingerprint: Fingerprint::from_source(&source),
        source,
        load_request: load_request.into(),
    };
    INTERPRETER_STATE.with_borrow_mut(|state| state.programs.insert(number, Rc::new(program)));
}

/// Answers from the recording while the interpreter is missing, and from the interpreter otherwise.
fn answer_request(request: &[u8], header: RequestHeader, program: &LoadedProgram) -> Vec<u8> {
    if !is_loaded() {
        if let Some(answer) = recorded::replay(request) {
            return answer;
        }
        if !load_now() {
            // Any other answer would be cached, and become part of the run.
            return encode_stop(StopReason::Pending, 0);
        }
    }

    if header.is_trace {
        trace_handler(request)
    } else {
        run_call(request, header, program)
    }
}

fn trace_handler(request: &[u8]) -> Vec<u8> {
    let answer = call_on_this_thread(request, TRACE_SLICE_MS);
    match decode_stop(&answer) {
        // Report a final reason, which the lab caches, so that the time is spent only once.
        Some((_, line)) => encode_stop(StopReason::CallTime, line),
        None => answer,
    }
}

/// Makes a call on this thread, and hands it to the worker if it is too slow and the run can wait.
fn run_call(request: &[u8], header: RequestHeader, program: &LoadedProgram) -> Vec<u8> {
    let key = slow_call_key(request, header);
    let fingerprint = program.fingerprint.for_call(header.is_load);

    // An interrupted run repeats its call when it resumes, and finds the worker's answer here.
    let can_wait = match cached_slow_answer(key) {
        Some(SlowAnswer::Known(answer)) => return answer,
        Some(SlowAnswer::NeedsThisThread) => false,
        None => header.can_wait && DEADLINE.get().is_some(),
    };
    if can_wait {
        if unfinished::hold_back_if_listed(fingerprint) {
            return encode_stop(StopReason::NotStarted, 0);
        }
        if let Some(line) = line_of_pending_call(key) {
            return encode_stop(StopReason::Pending, line);
        }
    }

    let limit_ms = if can_wait { SLICE_MS } else { f64::INFINITY };
    let answer = call_on_this_thread(request, limit_ms);
    let Some((stop, line)) = decode_stop(&answer) else {
        return answer;
    };

    // A job in a worker, such as a search, must not go on with a run that is cut short.
    if report_failure_if_worker(&stop.describe(line)) {
        return answer;
    }

    unfinished::set_unfinished(fingerprint, true);
    if stop == StopReason::Pending {
        start_background_call(request, header, program, line);
    } else {
        cache_slow_answer(key.to_vec(), SlowAnswer::Known(answer.clone()));
    }
    answer
}

/// The part of a request that identifies the call when it is repeated.
fn slow_call_key(request: &[u8], header: RequestHeader) -> &[u8] {
    let key = Request::cache_key(request);
    if header.is_load {
        // Skip the program's number, because each attempt to load a program has a new one.
        &key[size_of::<u32>()..]
    } else {
        key
    }
}

/// If the worker is making this call, the line at which it was abandoned on this thread.
fn line_of_pending_call(key: &[u8]) -> Option<u32> {
    INTERPRETER_STATE.with_borrow(|state| {
        let call = state.pending.as_ref()?;
        (call.key == key).then_some(call.line)
    })
}

/// Repeats in the worker a call that was abandoned at `line`.
fn start_background_call(
    request: &[u8],
    header: RequestHeader,
    program: &LoadedProgram,
    line: u32,
) {
    let key = slow_call_key(request, header).to_vec();
    let fingerprint = program.fingerprint.for_call(header.is_load);
    let call = PendingCall {
        key: key.clone(),
        line,
    };
    INTERPRETER_STATE.with_borrow_mut(|state| state.pending = Some(call));

    let on_done = Closure::once_into_js(move |result| {
        finish_background_call(key, header, fingerprint, to_answer(result))
    });

    // The worker has its own interpreter, which must load the program first.
    let requests = Array::new();
    if !header.is_load {
        requests.push(&Uint8Array::from(&*program.load_request));
    }
    requests.push(&Uint8Array::from(request));
    call_in_background(requests, on_done);
}

/// Stores the worker's answer and resumes the run. `answer` is `None` if the worker could not
/// start.
fn finish_background_call(
    key: Vec<u8>,
    header: RequestHeader,
    fingerprint: Fingerprint,
    answer: Option<Vec<u8>>,
) {
    let was_stopped = answer.as_deref().and_then(decode_stop).is_some();
    unfinished::set_unfinished(fingerprint, was_stopped);

    let slow_answer = match answer {
        None => SlowAnswer::NeedsThisThread,
        // The program has loaded in the worker, but this thread's interpreter needs it too.
        Some(answer) if header.is_load && has_loaded(&answer) => SlowAnswer::NeedsThisThread,
        Some(answer) => SlowAnswer::Known(answer),
    };
    cache_slow_answer(key, slow_answer);

    INTERPRETER_STATE.with_borrow_mut(|state| state.pending = None);
    notify_resume();
}

/// Whether the answer to a [`Call::Load`] reports success.
fn has_loaded(answer: &[u8]) -> bool {
    matches!(decode(answer), Some(Response::<String>::Done(_)))
}

fn cached_slow_answer(key: &[u8]) -> Option<SlowAnswer> {
    INTERPRETER_STATE.with_borrow(|state| state.slow_answers.get(key).cloned())
}

fn cache_slow_answer(key: Vec<u8>, answer: SlowAnswer) {
    INTERPRETER_STATE.with_borrow_mut(|state| {
        if state.slow_answers.len() == SLOW_ANSWERS_MAX {
            state.slow_answers.clear();
        }
        state.slow_answers.insert(key, answer);
    });
}
