//! Limits that count a program's work, so that they give the same result on every machine.
//!
//! Work that cannot be counted, such as a regular expression, is left to the
//! [watchdog](crate::watchdog).

use crate::native::runtime_function;
use crate::watchdog;
use lightcone_python_rpc::Failure;
use rustpython_vm::builtins::{
    PyBaseExceptionRef, PyDict, PyFloat, PyInt, PyList, PyRange, PySet, PyTuple,
};
use rustpython_vm::common::hash::PyHash;
use rustpython_vm::{AsObject, PyObject, PyObjectRef, PyResult, VirtualMachine};
use std::cell::Cell;
use std::sync::OnceLock;

/// Loop iterations and function calls per handler.
const STEPS_MAX: u32 = 1_000_000;
/// The page waits for a view at every event, so an endless one has to end sooner.
const VIEW_STEPS_MAX: u32 = 100_000;
/// Items that searches, sorts and sums may visit per handler: a few seconds of work.
const ITEMS_MAX: u64 = 100_000_000;
/// Items of a sequence, or bits of a number, that one operator may create. Also the items of one
/// hashed value.
const RESULT_SIZE_MAX: u64 = 10_000_000;
/// Nested calls. Each uses the host's stack, which is small in browsers.
pub(crate) const CALL_DEPTH_MAX: usize = 200;
/// Levels of a hashed value. It is twice what a process can keep.
const HASH_DEPTH_MAX: u32 = 1_000;

const TOO_MANY_VIEW_STEPS: &str = "this code did not finish within a view's limit of 100,000 steps";
// Trace hashes cover these texts.
const TOO_MANY_STEPS: &str =
    "this code did not finish within the limit of 1,000,000 steps, 5 s and 256 MB";
const TOO_MANY_ITEMS: &str =
    "this code did not finish within the limit of 100,000,000 items searched or sorted";

/// What one handler or rule has used.
#[derive(Clone, Copy)]
struct Usage {
    steps: u32,
    items: u64,
    is_view: bool,
    /// The line at which a limit was reached, and the message.
    exhausted: Option<(u32, &'static str)>,
}

impl Usage {
    const NONE: Usage = Usage {
        steps: 0,
        items: 0,
        is_view: false,
        exhausted: None,
    };
}

/// The progress of hashing nested tuples.
#[derive(Clone, Copy)]
struct TupleHashing {
    depth: u32,
    /// Items visited since the outermost tuple.
    visited: u64,
}

thread_local! {
    static USAGE: Cell<Usage> = const { Cell::new(Usage::NONE) };
    static HASHING: Cell<TupleHashing> = const { Cell::new(TupleHashing { depth: 0, visited: 0 }) };
}

/// Starts counting for the next handler or rule.
pub(crate) fn reset_usage() {
    USAGE.set(Usage::NONE);
    HASHING.set(TupleHashing {
        depth: 0,
        visited: 0,
    });
}

pub(crate) fn reset_usage_for_view() {
    USAGE.set(Usage {
        is_view: true,
        ..Usage::NONE
    });
}

/// Runs work that must not count towards the limits of the current call.
pub(crate) fn without_counting<T>(work: impl FnOnce() -> T) -> T {
    let usage = USAGE.replace(Usage::NONE);
    let result = work();
    USAGE.set(usage);
    result
}

/// The limit that was reached, even if the program caught the exception.
pub(crate) fn exceeded_limit() -> Option<Failure> {
    let (line, message) = USAGE.get().exhausted?;
    Some(Failure {
        line: line.max(1),
        error: format!("TimeoutError: {message}"),
    })
}

/// After a limit is reached every step fails, so `except` cannot keep a loop alive.
fn charge(steps: u32, items: u64, vm: &VirtualMachine) -> PyResult<()> {
    let mut usage = USAGE.get();
    (usage.steps, usage.items) = (usage.steps.saturating_add(steps), usage.items + items);
    let (steps_max, too_many_steps) = if usage.is_view {
        (VIEW_STEPS_MAX, TOO_MANY_VIEW_STEPS)
    } else {
        (STEPS_MAX, TOO_MANY_STEPS)
    };
    if usage.exhausted.is_none() && (usage.steps > steps_max || usage.items > ITEMS_MAX) {
        let message = if usage.steps > steps_max {
            too_many_steps
        } else {
            TOO_MANY_ITEMS
        };
        usage.exhausted = Some((crate::api::current_line(vm), message));
    }
    USAGE.set(usage);
    match usage.exhausted {
        None => Ok(()),
        Some((_, message)) => {
            Err(vm.new_exception_msg(vm.ctx.exceptions.timeout_error.to_owned(), message.into()))
        }
    }
}

/// Counts one step.
pub(crate) fn count_step(vm: &VirtualMachine) -> PyResult<bool> {
    watchdog::record_progress();
    charge(1, 0, vm).map(|()| true)
}

/// The length of a list or tuple, which only a linear search can look through.
fn sequence_length(value: &PyObject) -> Option<usize> {
    let list = value
        .downcast_ref::<PyList>()
        .map(|list| list.borrow_vec().len());
    list.or_else(|| Some(value.downcast_ref::<PyTuple>()?.len()))
}

/// Counts the items of a value that is about to be searched, and returns the value.
pub(crate) fn count_searched_items(value: PyObjectRef, vm: &VirtualMachine) -> PyResult {
    charge(0, sequence_length(&value).unwrap_or(0) as u64, vm).map(|()| value)
}

/// Like [`count_searched_items`], for functions that also visit all items of sets and dicts.
pub(crate) fn count_scanned_items(value: PyObjectRef, vm: &VirtualMachine) -> PyResult {
    let is_set_or_dict = value.downcast_ref_if_exact::<PySet>(vm).is_some()
        || value.downcast_ref_if_exact::<PyDict>(vm).is_some();
    if is_set_or_dict {
        charge(0, value.length(vm)? as u64, vm).map(|()| value)
    } else {
        count_searched_items(value, vm)
    }
}

type HashFunction = fn(&PyObject, &VirtualMachine) -> PyResult<PyHash>;

/// Limits the hashing of tuples. RustPython recurses without a limit, and visits a shared tuple
/// once per reference.
pub(crate) fn limit_hashing(vm: &VirtualMachine) {
    static UNLIMITED: OnceLock<HashFunction> = OnceLock::new();
    let slot = &vm.ctx.types.tuple_type.slots.hash;
    let unlimited = slot.load().expect("tuples are hashable");
    UNLIMITED.get_or_init(|| unlimited);
    slot.store(Some(|tuple, vm| {
        let TupleHashing { depth, visited } = HASHING.get();
        let visited =
            if depth == 0 { 0 } else { visited } + sequence_length(tuple).unwrap_or(0) as u64;
        if depth == HASH_DEPTH_MAX {
            return Err(vm.new_recursion_error(
                "a value that is hashed is limited to 1,000 levels of tuples",
            ));
        } else if visited > RESULT_SIZE_MAX {
            return Err(
                vm.new_memory_error("a value that is hashed is limited to 10,000,000 items")
            );
        }
        HASHING.set(TupleHashing {
            depth: depth + 1,
            visited,
        });
        let hash = UNLIMITED
            .get()
            .expect("the original hash function is saved before its slot is replaced")(
            tuple, vm
        );
        HASHING.set(TupleHashing {
            depth,
            ..HASHING.get()
        });
        hash
    }));
}

type IterFunction = fn(PyObjectRef, &VirtualMachine) -> PyResult;

/// Makes each item of a long range count as a step, even inside `sum` or `list`.
pub(crate) fn limit_ranges(vm: &VirtualMachine) {
    static UNLIMITED: OnceLock<IterFunction> = OnceLock::new();
    let slot = &vm.ctx.types.range_type.slots.iter;
    let unlimited = slot.load().expect("ranges are iterable");
    UNLIMITED.get_or_init(|| unlimited);
    slot.store(Some(|range, vm| {
        let is_long = range
            .length(vm)
            .map_or(true, |length| length > STEPS_MAX as usize);
        if is_long {
            return runtime_function("_builtins", "CountedRange", vm)?.call((range,), vm);
        }
        UNLIMITED
            .get()
            .expect("the original function is saved before its slot is replaced")(range, vm)
    }));
}

/// Replaces `len`, which stops at 2³¹ in the browser. Only a range can be longer.
pub(crate) fn length(value: PyObjectRef, vm: &VirtualMachine) -> PyResult {
    if value.downcastable::<PyRange>() {
        return runtime_function("_builtins", "range_length", vm)?.call((value,), vm);
    }
    value.length(vm).map(|length| vm.new_pyobj(length))
}

/// A non-negative integer, saturating; 0 for anything else.
fn saturating_u64(value: &PyObject) -> u64 {
    let positive = value
        .downcast_ref::<PyInt>()
        .map(|int| int.as_bigint())
        .filter(|int| **int > 0.into());
    positive.map_or(0, |int| u64::try_from(int).unwrap_or(u64::MAX))
}

fn bit_length(value: &PyObject) -> u64 {
    value
        .downcast_ref::<PyInt>()
        .map_or(0, |int| int.as_bigint().bits())
}

fn too_large_error(vm: &VirtualMachine) -> PyBaseExceptionRef {
    vm.new_memory_error("the result would have more than 10,000,000 items or bits")
}

/// `a * b`, unless the result is huge. An operator cannot be interrupted.
pub(crate) fn checked_multiply(a: PyObjectRef, b: PyObjectRef, vm: &VirtualMachine) -> PyResult {
    let types = &vm.ctx.types;
    let sequences = [
        types.list_type,
        types.tuple_type,
        types.str_type,
        types.bytes_type,
    ];
    for (items, times) in [(&a, &b), (&b, &a)] {
        if sequences.iter().any(|class| items.class().is(*class))
            && (items.length(vm)? as u64).saturating_mul(saturating_u64(times)) > RESULT_SIZE_MAX
        {
            return Err(too_large_error(vm));
        }
    }
    if bit_length(&a) + bit_length(&b) > RESULT_SIZE_MAX {
        Err(too_large_error(vm))
    } else {
        vm._mul(&a, &b)
    }
}

/// `a ** b`, unless the result is huge. Floats use `libm`, since the platform's `pow` differs in
/// the last digit.
pub(crate) fn checked_power(a: PyObjectRef, b: PyObjectRef, vm: &VirtualMachine) -> PyResult {
    if bit_length(&a)
        .saturating_sub(1)
        .saturating_mul(saturating_u64(&b))
        > RESULT_SIZE_MAX
    {
        return Err(too_large_error(vm));
    }
    let result = vm._pow(&a, &b, vm.ctx.none.as_object())?;
    let is_number =
        |value: &PyObject| value.downcastable::<PyFloat>() || value.downcastable::<PyInt>();
    if result.downcastable::<PyFloat>() && is_number(&a) && is_number(&b) {
        return Ok(vm.new_pyobj(libm::pow(
            a.try_float(vm)?.to_f64(),
            b.try_float(vm)?.to_f64(),
        )));
    }
    Ok(result)
}

/// `a << b`, unless the result is huge.
pub(crate) fn checked_shift(a: PyObjectRef, b: PyObjectRef, vm: &VirtualMachine) -> PyResult {
    if bit_length(&a) > 0 && saturating_u64(&b) > RESULT_SIZE_MAX {
        Err(too_large_error(vm))
    } else {
        vm._lshift(&a, &b)
    }
}
