//! Runs the handlers and rules of Python programs, without access to the host.
//!
//! This is the only crate that knows RustPython. Its interface is [`call`], with the bytes of
//! [`lightcone_python_rpc`]. What runs for every event is written in Rust. What runs once per
//! program or per error is Python, in `runtime/`. `modules/` replaces the standard modules that
//! need a host.

mod anysystem;
mod api;
mod compile;
mod history;
#[cfg(not(target_arch = "wasm32"))]
mod isolation;
mod json;
mod library;
mod limits;
mod native;
mod pickle;
mod plain;
mod program;
mod syntax_errors;
mod trace_markers;
mod variable_uses;
pub mod watchdog;
mod write_barrier;

use borsh::BorshSerialize;
use lightcone_python_rpc::{Call, Failure, Request, Response, decode, encode};
use program::Program;
use rustpython_vm::{Interpreter, VirtualMachine};
use std::cell::RefCell;
use std::collections::VecDeque;
use std::mem::ManuallyDrop;
use std::rc::Rc;

/// Programs that stay loaded. An older one is loaded again when it is needed.
const LOADED_PROGRAMS_MAX: usize = 8;

/// Programs with their numbers, newest first.
type LoadedPrograms = VecDeque<(u32, Rc<Program>)>;

thread_local! {
    // Never dropped: Python objects depend on RustPython's thread-locals, which may be destroyed
    // first.
    static INTERPRETER: ManuallyDrop<Interpreter> = ManuallyDrop::new(native::new_interpreter());
    static LOADED: ManuallyDrop<RefCell<LoadedPrograms>> = ManuallyDrop::default();
}

/// Answers an encoded [`Request`]. Each thread starts its own interpreter and never frees it, so
/// reuse threads.
///
/// # Panics
/// If the bytes are not a request.
pub fn call(request: &[u8]) -> Vec<u8> {
    let request = decode(request).expect("the simulator sends only encoded requests");
    INTERPRETER.with(|interpreter| {
        let _watch = watchdog::watch_call();
        limits::reset_usage();
        interpreter.enter(|vm| handle_request(request, vm))
    })
}

#[cfg(not(target_arch = "wasm32"))]
pub use isolation::call_natively;

fn handle_request(
    Request {
        program: program_id,
        call,
        ..
    }: Request,
    vm: &VirtualMachine,
) -> Vec<u8> {
    let program = LOADED.with(|programs| {
        programs
            .borrow()
            .iter()
            .find(|(n, _)| *n == program_id)
            .map(|(_, p)| Rc::clone(p))
    });
    match (call, program) {
        (Call::Load { source, role }, _) => {
            let loaded = Program::load(source, role, vm).map(|(program, description)| {
                LOADED.with(|programs| {
                    let mut programs = programs.borrow_mut();
                    programs.push_front((program_id, Rc::new(program)));
                    programs.truncate(LOADED_PROGRAMS_MAX);
                });
                description
            });
            encode(&Response::from(loaded))
        }
        (_, None) => encode(&Response::<()>::NotLoaded),
        (Call::Step(step), Some(program)) => encode_answer(program.step(step, vm).map(Ok)),
        (Call::Trace(step), Some(program)) => encode_answer(program.trace(step, vm)),
        (Call::DiskVersions(step), Some(program)) => encode_answer(program.disk_versions(step, vm)),
        (
            Call::Check {
                environment,
                rules,
                processes,
                mut observations,
            },
            Some(program),
        ) => {
            if let Some(events) = &mut observations.events
                && !program.history.borrow_mut().update(events)
            {
                return encode(&Response::<()>::HistoryNeeded);
            }
            api::begin_call(environment, 0);
            api::set_observations(observations, &program);
            encode_answer(program.check_rules(&rules, &processes, vm).map(Ok))
        }
        (
            Call::Export {
                environment,
                node,
                process,
            },
            Some(program),
        ) => encode_answer(program.export(environment, node, &process, vm)),
        (
            Call::View {
                environment,
                view,
                processes,
                messages,
            },
            Some(program),
        ) => encode_answer(program.view_content(environment, view, &processes, &messages, vm)),
        (
            Call::Cut {
                environment,
                view,
                node,
                memory,
            },
            Some(program),
        ) => encode_answer(program.is_past_cut(environment, view, node, &memory, vm)),
        (Call::Variables(saved), Some(program)) => encode_answer(program.variables(&saved, vm)),
        (Call::Inspect(saved), Some(program)) => encode_answer(program.inspect(&saved, vm)),
    }
}

/// `None` means that a pickle is missing.
fn encode_answer<T: BorshSerialize>(answer: Option<Result<T, Failure>>) -> Vec<u8> {
    encode(&answer.map_or(Response::MemoryNeeded, Response::from))
}
