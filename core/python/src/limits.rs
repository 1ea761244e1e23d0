//! Stops code that does not finish or that needs too much memory.
//!
//! The step limit is deterministic. The limits on time and memory only catch loops whose steps are huge.

use rustpython_vm::builtins::{PyBaseExceptionRef, PyFloat, PyInt};
use rustpython_vm::{AsObject, PyObject, PyObjectRef, PyResult, VirtualMachine};
use std::cell::Cell;

/// Loop iterations and function calls per handler.
const STEPS_MAX: u32 = 1_000_000;
const MILLIS_MAX: u64 = 5_000;
/// Growth of memory per handler.
const BYTES_MAX: usize = 256 << 20;
/// Measuring memory is slow, so it happens at most this often.
const MEMORY_CHECK_MILLIS: u64 = 20;
/// Items of a sequence, or bits of a number, that one operator may create.
const RESULT_MAX: u64 = 10_000_000;
/// Nested calls. Each uses the host's stack, which is small in browsers.
pub(crate) const DEPTH_MAX: usize = 200;

/// The measurements that the limits need. Programs never see them.
#[derive(Clone, Copy, Debug)]
pub struct Host {
    /// A monotonic clock.
    pub millis: fn() -> u64,
    /// The memory in use.
    pub bytes: fn() -> usize,
}

#[cfg(not(target_arch = "wasm32"))]
impl Host {
    /// Asks the operating system.
    #[expect(clippy::disallowed_types, reason = "the time limit is in real time")]
    pub const NATIVE: Host = Host {
        millis: || {
            static START: std::sync::LazyLock<std::time::Instant> = std::sync::LazyLock::new(std::time::Instant::now);
            START.elapsed().as_millis() as u64
        },
        bytes: || memory_stats::memory_stats().map_or(0, |stats| stats.physical_mem),
    };
}

#[derive(Clone, Copy)]
struct Budget {
    host: Host,
    steps: u32,
    started_ms: u64,
    measured_ms: u64,
    first_bytes: Option<usize>,
    /// The line at which a limit was reached.
    exhausted: Option<u32>,
}

thread_local! {
    static BUDGET: Cell<Option<Budget>> = const { Cell::new(None) };
}

/// Starts a new budget.
pub(crate) fn start(host: Host) {
    let now = (host.millis)();
    BUDGET.set(Some(Budget { host, steps: 0, started_ms: now, measured_ms: now, first_bytes: None, exhausted: None }));
}

/// Starts a new budget within a call.
pub(crate) fn restart() {
    if let Some(budget) = BUDGET.get() {
        start(budget.host);
    }
}

/// Forgets the time spent so far. Only the first import of a module takes time, so it must not count.
pub(crate) fn reset_clock() {
    BUDGET.set(BUDGET.get().map(|budget| Budget { started_ms: (budget.host.millis)(), ..budget }));
}

/// The line at which a limit was reached, even if the program caught the exception.
pub(crate) fn exhausted() -> Option<u32> {
    BUDGET.get()?.exhausted
}

/// The same for all three limits, since which one is reached first can depend on the machine.
pub(crate) const EXHAUSTED: &str = "this code did not finish within the limit of 1,000,000 steps, 5 s and 256 MB";

/// Counts one step. After a limit is reached every step fails, so `except` cannot keep a loop alive.
pub(crate) fn step(vm: &VirtualMachine) -> PyResult<bool> {
    let Some(mut budget) = BUDGET.get() else { return Ok(true) };
    if budget.exhausted.is_none() && !budget.spend() {
        budget.exhausted = Some(crate::api::line(vm));
    }
    BUDGET.set(Some(budget));
    match budget.exhausted {
        None => Ok(true),
        Some(_) => Err(vm.new_exception_msg(vm.ctx.exceptions.timeout_error.to_owned(), EXHAUSTED.into())),
    }
}

impl Budget {
    fn spend(&mut self) -> bool {
        self.steps += 1;
        // Values that double are caught in the first steps. Later ones read the clock less often.
        if self.steps < 16 || self.steps > 1_000 && !self.steps.is_multiple_of(4) {
            return true;
        }
        let now = (self.host.millis)();
        if now >= self.measured_ms + MEMORY_CHECK_MILLIS {
            self.measured_ms = now;
            let bytes = (self.host.bytes)();
            if bytes > *self.first_bytes.get_or_insert(bytes) + BYTES_MAX {
                return false;
            }
        }
        self.steps <= STEPS_MAX && now <= self.started_ms + MILLIS_MAX
    }
}

/// A non-negative integer, saturating; 0 for anything else.
fn count(value: &PyObject) -> u64 {
    let positive = value.downcast_ref::<PyInt>().map(|int| int.as_bigint()).filter(|int| **int > 0.into());
    positive.map_or(0, |int| u64::try_from(int).unwrap_or(u64::MAX))
}

fn bits(value: &PyObject) -> u64 {
    value.downcast_ref::<PyInt>().map_or(0, |int| int.as_bigint().bits())
}

fn too_large(vm: &VirtualMachine) -> PyBaseExceptionRef {
    vm.new_memory_error("the result would have more than 10,000,000 items or bits")
}

/// `a * b`, unless the result is huge. An operator cannot be interrupted.
pub(crate) fn multiply(a: PyObjectRef, b: PyObjectRef, vm: &VirtualMachine) -> PyResult {
    let types = &vm.ctx.types;
    let sequences = [types.list_type, types.tuple_type, types.str_type, types.bytes_type];
    for (items, times) in [(&a, &b), (&b, &a)] {
        if sequences.iter().any(|class| items.class().is(*class))
            && (items.length(vm)? as u64).saturating_mul(count(times)) > RESULT_MAX
        {
            return Err(too_large(vm));
        }
    }
    if bits(&a) + bits(&b) > RESULT_MAX { Err(too_large(vm)) } else { vm._mul(&a, &b) }
}

/// `a ** b`, unless the result is huge. Floats use `libm`, since the platform's `pow` differs in the last digit.
pub(crate) fn power(a: PyObjectRef, b: PyObjectRef, vm: &VirtualMachine) -> PyResult {
    if bits(&a).saturating_sub(1).saturating_mul(count(&b)) > RESULT_MAX {
        return Err(too_large(vm));
    }
    let result = vm._pow(&a, &b, vm.ctx.none.as_object())?;
    let is_number = |value: &PyObject| value.downcastable::<PyFloat>() || value.downcastable::<PyInt>();
    if result.downcastable::<PyFloat>() && is_number(&a) && is_number(&b) {
        return Ok(vm.new_pyobj(libm::pow(a.try_float(vm)?.to_f64(), b.try_float(vm)?.to_f64())));
    }
    Ok(result)
}

/// `a << b`, unless the result is huge.
pub(crate) fn shift(a: PyObjectRef, b: PyObjectRef, vm: &VirtualMachine) -> PyResult {
    if bits(&a) > 0 && count(&b) > RESULT_MAX { Err(too_large(vm)) } else { vm._lshift(&a, &b) }
}
