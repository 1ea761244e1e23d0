//! The functions that handlers call, such as `send` and `timer`. They collect effects for the
//! simulator.

use crate::history::{History, Selection};
use crate::native::{define_function, runtime_function};
use crate::program::Program;
use crate::{anysystem, compile, json};
use lightcone_python_rpc::{
    Effect, Environment, KeywordArgs, Mark, MarkTarget, Measured, Observations,
};
use rustpython_vm::builtins::{PyBaseExceptionRef, PyDict, PyList, PyStr};
use rustpython_vm::function::FuncArgs;
use rustpython_vm::{AsObject, PyObject, PyObjectRef, PyResult, VirtualMachine};
use std::cell::RefCell;
use std::rc::Rc;

/// Messages, timers and deliveries per handler. Prints and changes of state have a separate limit
/// of the same size.
const EFFECTS_MAX: usize = 10_000;
/// Their total size.
const EFFECT_BYTES_MAX: usize = 16 << 20;
const NAME_CHARS_MAX: usize = 100;
/// Calls of `narrate` that are kept for one handler. More would fill several steps.
const SENTENCES_MAX: usize = 12;

/// The handler that is running.
pub(crate) struct RunningHandler {
    pub(crate) program: Rc<Program>,
    pub(crate) process: PyObjectRef,
    pub(crate) node: u16,
    /// The id of the request, if the handler is an operation.
    pub(crate) request: Option<u32>,
}

/// The state of the current call.
#[derive(Default)]
struct CallState {
    environment: Option<Environment>,
    random_state: u64,
    /// The state of the module `random` after a call of `random.seed`.
    seeded_state: Option<PyObjectRef>,
    handler: Option<Rc<RunningHandler>>,
    /// `self.state` as last reported, in JSON.
    reported_state: String,
    effects: Vec<(u32, Effect)>,
    narration: Vec<(String, String)>,
    measured: Vec<Measured>,
    marks: Vec<Mark>,
    effect_usage: Usage,
    annotation_usage: Usage,
    /// The last change of state beyond the limit, which the band has to show.
    final_state: Option<(u32, Effect)>,
    /// Empty unless [`watch_disk`] was called.
    disk_versions: Vec<u64>,
    /// The objects that `id` has numbered.
    numbered_objects: Vec<PyObjectRef>,
    /// Whether `is` or `id` was applied to a value whose identity a pickle does not keep, such as a
    /// string.
    has_read_identity: bool,
    observations: Rc<Observations>,
    /// Set while a rule that asks for events is evaluated.
    history: Option<Rc<RefCell<History>>>,
    /// The processes' names, while a rule is evaluated.
    names: Vec<String>,
}

impl CallState {
    /// Records a print or a change of state. Too many are no error, because they must not change a
    /// mark.
    fn annotate(&mut self, line: u32, effect: Effect, bytes: usize) {
        let was_within_limits = self.annotation_usage.is_within_limits();
        if self.annotation_usage.add(1, bytes) {
            return self.effects.push((line, effect));
        }
        if was_within_limits {
            self.effects.push((
                line,
                Effect::Print {
                    text: "(Further output of this event is left out.)".into(),
                },
            ));
        }
        if matches!(effect, Effect::State { .. }) {
            self.final_state = Some((line, effect));
        }
    }
}

/// The number and size of a handler's effects.
#[derive(Default)]
struct Usage {
    count: usize,
    bytes: usize,
}

impl Usage {
    /// Returns whether the total is within the limits.
    fn add(&mut self, count: usize, bytes: usize) -> bool {
        self.count = self.count.saturating_add(count);
        self.bytes = self.bytes.saturating_add(bytes);
        self.is_within_limits()
    }

    fn is_within_limits(&self) -> bool {
        self.count <= EFFECTS_MAX && self.bytes <= EFFECT_BYTES_MAX
    }
}

thread_local! {
    static CALL_STATE: RefCell<CallState> = RefCell::default();
}

/// Starts a call.
pub(crate) fn begin_call(environment: Environment, random: u64) {
    CALL_STATE.replace(CallState {
        environment: Some(environment),
        random_state: random,
        ..CallState::default()
    });
}

/// Lets rules see what has happened.
pub(crate) fn set_observations(observations: Observations, program: &Program) {
    CALL_STATE.with_borrow_mut(|current| {
        let has_events = observations.events.is_some();
        current.history = has_events.then(|| Rc::clone(&program.history));
        current.observations = Rc::new(observations);
        current.names = program.names();
    });
}

/// Makes a rule independent of those before it, and of earlier attempts to evaluate it.
pub(crate) fn begin_rule() {
    CALL_STATE.with_borrow_mut(|current| {
        (current.random_state, current.numbered_objects) = (0, Vec::new())
    });
}

/// Lets the program send and set timers. `state` is its last reported state.
pub(crate) fn begin_handler(handler: RunningHandler, state: String) {
    CALL_STATE.with_borrow_mut(|current| {
        (current.handler, current.reported_state) = (Some(Rc::new(handler)), state)
    });
}

/// Ends a call and returns its effects.
pub(crate) fn end_call() -> Vec<(u32, Effect)> {
    let CallState {
        mut effects,
        final_state,
        ..
    } = CALL_STATE.take();
    effects.extend(final_state);
    effects
}

/// The explicit settings as JSON, if there are any.
pub(crate) fn explicit_settings() -> Option<String> {
    CALL_STATE.with_borrow(|current| {
        Some(&current.environment.as_ref()?.settings)
            .filter(|json| *json != "{}")
            .cloned()
    })
}

/// The innermost line of the program that is running, or 0 if none is.
pub(crate) fn current_line(vm: &VirtualMachine) -> u32 {
    let mut frames = std::iter::successors(vm.current_frame(), |frame| frame.f_back(vm));
    frames
        .find(|frame| frame.code.source_path().as_str() == compile::PROGRAM_FILE_NAME)
        .map_or(0, |frame| frame.f_lineno() as u32)
}

pub(crate) fn define_all(module: &PyObject, vm: &VirtualMachine) -> PyResult<()> {
    define_function(module, "send", send, vm)?;
    define_function(module, "send_value", send_value, vm)?;
    define_function(module, "send_plain_message", send_plain_message, vm)?;
    define_function(
        module,
        "timer",
        |args: FuncArgs, vm: &VirtualMachine| set_timer(args, true, vm),
        vm,
    )?;
    define_function(
        module,
        "timer_once",
        |args: FuncArgs, vm: &VirtualMachine| set_timer(args, false, vm),
        vm,
    )?;
    define_function(module, "cancel", cancel_timer, vm)?;
    define_function(module, "deliver", deliver, vm)?;
    define_function(module, "reply", reply, vm)?;
    define_function(
        module,
        "request",
        |vm: &VirtualMachine| running_handler("request", vm).map(|handler| handler.request),
        vm,
    )?;
    define_function(module, "write", record_print, vm)?;
    define_function(module, "narrate", record_sentence, vm)?;
    define_function(module, "measure", record_measure, vm)?;
    define_function(module, "mark", record_mark, vm)?;
    define_function(module, "report_state", report_state, vm)?;
    define_function(module, "line", current_line, vm)?;
    define_function(module, "now", now, vm)?;
    define_function(module, "clock", clock, vm)?;
    define_function(module, "own_time", own_time, vm)?;
    define_function(module, "longest_delay", longest_delay, vm)?;
    define_function(module, "shortest_delay", shortest_delay, vm)?;
    define_function(module, "clock_drift", clock_drift, vm)?;
    define_function(module, "fault_count", fault_count, vm)?;
    define_function(module, "observed", observed_values, vm)?;
    define_function(module, "request_count", request_count, vm)?;
    define_function(module, "message_count", message_count, vm)?;
    define_function(module, "is_broken", is_switch_on, vm)?;
    define_function(module, "random_bits", random_bits, vm)?;
    define_function(
        module,
        "seeded_state",
        || CALL_STATE.with_borrow(|current| current.seeded_state.clone()),
        vm,
    )?;
    define_function(
        module,
        "set_seeded_state",
        |state: PyObjectRef| CALL_STATE.with_borrow_mut(|c| c.seeded_state = Some(state)),
        vm,
    )?;
    define_function(module, "note_identity", note_identity, vm)?;
    define_function(module, "identity", stable_id, vm)
}

fn running_handler(function: &str, vm: &VirtualMachine) -> PyResult<Rc<RunningHandler>> {
    let no_handler_error = || {
        vm.new_runtime_error(format!(
            "{function}() can only be called while a process handles an event"
        ))
    };
    CALL_STATE
        .with_borrow(|current| current.handler.clone())
        .ok_or_else(no_handler_error)
}

/// Starts collecting the hash of the disk at each message, delivery and reply.
pub(crate) fn watch_disk(initial_hash: u64) {
    CALL_STATE.with_borrow_mut(|current| current.disk_versions = vec![initial_hash]);
}

pub(crate) fn take_disk_versions() -> Vec<u64> {
    CALL_STATE.with_borrow_mut(|current| std::mem::take(&mut current.disk_versions))
}

fn note_disk_version(output_count: usize, vm: &VirtualMachine) {
    let watched = CALL_STATE.with_borrow(|current| {
        if current.disk_versions.is_empty() {
            None
        } else {
            current.handler.clone()
        }
    });
    if let Some(handler) = watched {
        let hash = handler.program.disk_hash(&handler.process, vm);
        CALL_STATE.with_borrow_mut(|current| {
            current
                .disk_versions
                .extend(std::iter::repeat_n(hash, output_count))
        });
    }
}

fn emit(effect: Effect, vm: &VirtualMachine) -> PyResult<()> {
    let line = current_line(vm);
    let (count, bytes) = match &effect {
        Effect::Send { to, fields, .. } => (to.len(), fields.pickle.len()),
        Effect::Timer { fields, .. } | Effect::Cancel { fields, .. } => (1, fields.pickle.len()),
        Effect::Deliver { value } | Effect::Reply { value, .. } => (1, value.len()),
        Effect::Print { text } | Effect::State { value: text } => {
            let bytes = text.len();
            CALL_STATE.with_borrow_mut(|current| current.annotate(line, effect, bytes));
            return Ok(());
        }
    };
    if !CALL_STATE.with_borrow_mut(|current| current.effect_usage.add(count, bytes)) {
        return Err(vm.new_runtime_error(
            "one event is limited to 10,000 messages, timers and deliveries, and to 16 MB",
        ));
    }
    if !matches!(effect, Effect::Timer { .. } | Effect::Cancel { .. }) {
        note_disk_version(count, vm);
    }
    CALL_STATE.with_borrow_mut(|current| current.effects.push((line, effect)));
    Ok(())
}

/// Takes the next argument, by position or else by name.
fn take_argument(args: &mut FuncArgs, name: &str) -> Option<PyObjectRef> {
    if args.args.is_empty() {
        args.kwargs.shift_remove(name)
    } else {
        Some(args.args.remove(0))
    }
}

/// The name of a message kind or a timer, if `value` is one. It is part of a method's name, except
/// in anysystem.
fn to_valid_name(value: Option<PyObjectRef>, program: &Program) -> Option<String> {
    let name = value?
        .downcast_ref::<PyStr>()?
        .to_string_lossy()
        .into_owned();
    (usize::from(!program.has_adapter())..=NAME_CHARS_MAX)
        .contains(&name.chars().count())
        .then_some(name)
}

fn collect_fields(args: FuncArgs, program: &Program, vm: &VirtualMachine) -> PyResult<KeywordArgs> {
    let dict = vm.ctx.new_dict();
    let mut json = Vec::new();
    for (name, value) in args.kwargs {
        dict.set_item(name.as_str(), value.clone(), vm)?;
        json.push((name, json::to_json(&value, vm)?));
    }
    Ok(KeywordArgs {
        pickle: program.pickler.dump(dict.as_object(), vm)?,
        json,
    })
}

fn send(mut args: FuncArgs, vm: &VirtualMachine) -> PyResult<()> {
    let program = &running_handler("send", vm)?.program;
    let to = take_argument(&mut args, "to");
    let kind = to_valid_name(take_argument(&mut args, "kind"), program);
    let (Some(to), Some(kind), true) = (to, kind, args.args.is_empty()) else {
        let usage = "send() takes a receiver, a kind and named fields, as in send(\"P2\", \
                     \"vote\", term=3)";
        return Err(vm.new_type_error(usage));
    };
    let is_single_receiver = to.downcastable::<PyStr>() || to.get_iter(vm).is_err();
    let receivers = if is_single_receiver {
        vec![to]
    } else {
        vm.extract_elements_with(&to, Ok)?
    };
    let to = receivers
        .iter()
        .map(|name| program.node_index(name, vm))
        .collect::<PyResult<Vec<_>>>()?;
    if to.is_empty() {
        Ok(())
    } else {
        emit(
            Effect::Send {
                to,
                kind,
                fields: collect_fields(args, program, vm)?,
            },
            vm,
        )
    }
}

/// Sends a message of anysystem, if it needs no conversion or error message from `Context.send`.
/// Returns whether it did.
fn send_plain_message(
    message: PyObjectRef,
    to: PyObjectRef,
    vm: &VirtualMachine,
) -> PyResult<bool> {
    let program = &running_handler("send", vm)?.program;
    if !program.is_plain_message(&message) || !to.downcastable::<PyStr>() {
        return Ok(false);
    }
    let attributes = message.dict();
    let attribute = |name: &'static str| attributes.as_ref()?.get_item_opt(name, vm).ok()?;
    let data = attribute("_data").and_then(|data| anysystem::copy_json(&data, 0, vm));
    let (Some(kind), Some(data)) = (to_valid_name(attribute("_type"), program), data) else {
        return Ok(false);
    };
    send_value(to, kind, data, vm).map(|()| true)
}

/// Sends a message of anysystem. The trace shows data that is not a dict as the field `data`.
fn send_value(
    to: PyObjectRef,
    kind: String,
    data: PyObjectRef,
    vm: &VirtualMachine,
) -> PyResult<()> {
    let program = &running_handler("send", vm)?.program;
    let to = vec![program.node_index(&to, vm)?];
    let field = |(name, value): (PyObjectRef, PyObjectRef)| {
        Ok((name.try_into_value(vm)?, json::to_json(&value, vm)?))
    };
    let json = match data.downcast_ref::<PyDict>() {
        Some(dict) => dict.into_iter().map(field).collect::<PyResult<_>>()?,
        None => vec![("data".into(), json::to_json(&data, vm)?)],
    };
    emit(
        Effect::Send {
            to,
            kind,
            fields: KeywordArgs {
                pickle: program.pickler.dump(&data, vm)?,
                json,
            },
        },
        vm,
    )
}

fn set_timer(mut args: FuncArgs, restart: bool, vm: &VirtualMachine) -> PyResult<()> {
    let handler = running_handler("timer", vm)?;
    let name = to_valid_name(take_argument(&mut args, "name"), &handler.program);
    let min_ms = take_argument(&mut args, "ms").or_else(|| take_argument(&mut args, "least"));
    let max_ms = take_argument(&mut args, "most");
    let (Some(name), Some(min_ms), true) = (name, min_ms, args.args.is_empty()) else {
        return Err(vm.new_type_error(
            "timer() takes a name and a time in milliseconds, as in timer(\"retry\", 100)",
        ));
    };
    let max_ms = max_ms.unwrap_or_else(|| min_ms.clone());
    let min_ms = min_ms.try_float(vm)?.to_f64();
    let max_ms = max_ms.try_float(vm)?.to_f64();
    if !(0.0..=max_ms).contains(&min_ms) {
        return Err(vm.new_value_error(
            "a timer's time cannot be negative, and a range starts with the shorter time",
        ));
    }
    handler.program.require_timer(&handler.process, &name, vm)?;
    let [min_us, max_us] = [min_ms, max_ms].map(|ms| (ms * 1000.0).round().min(1e15) as u64);
    emit(
        Effect::Timer {
            name,
            fields: collect_fields(args, &handler.program, vm)?,
            min_us,
            max_us,
            restart,
        },
        vm,
    )
}

fn cancel_timer(mut args: FuncArgs, vm: &VirtualMachine) -> PyResult<()> {
    let handler = running_handler("cancel", vm)?;
    let name = to_valid_name(take_argument(&mut args, "name"), &handler.program);
    let (Some(name), true) = (name, args.args.is_empty()) else {
        return Err(
            vm.new_type_error("cancel() takes the name of a timer, as in cancel(\"retry\")")
        );
    };
    emit(
        Effect::Cancel {
            name,
            fields: collect_fields(args, &handler.program, vm)?,
        },
        vm,
    )
}

fn deliver(mut args: FuncArgs, vm: &VirtualMachine) -> PyResult<()> {
    running_handler("deliver", vm)?;
    let (Some(payload), true) = (take_argument(&mut args, "what"), args.is_empty()) else {
        return Err(vm.new_type_error("deliver() takes one value, as in deliver(text)"));
    };
    emit(
        Effect::Deliver {
            value: json::to_json(&payload, vm)?,
        },
        vm,
    )
}

fn reply(mut args: FuncArgs, vm: &VirtualMachine) -> PyResult<()> {
    running_handler("reply", vm)?;
    let payload = vm.unwrap_or_none(take_argument(&mut args, "what"));
    let request = vm
        .unwrap_or_none(args.kwargs.shift_remove("to"))
        .try_into_value(vm);
    let is_failure = vm
        .unwrap_or_none(args.kwargs.shift_remove("failed"))
        .is_true(vm)?;
    let (Ok(request), true) = (request, args.is_empty()) else {
        return Err(vm.new_type_error(
            "reply() takes one value, and optionally to= with a result of request()",
        ));
    };
    emit(
        Effect::Reply {
            value: json::to_json(&payload, vm)?,
            request,
            is_failure,
        },
        vm,
    )
}

/// Records the text of a `print`.
pub(crate) fn record_print(text: PyObjectRef, vm: &VirtualMachine) -> PyResult<()> {
    emit(
        Effect::Print {
            text: json::without_addresses(&text.str(vm)?.to_string_lossy()),
        },
        vm,
    )
}

/// Records a call of `narrate`.
fn record_sentence(text: PyObjectRef, heading: PyObjectRef, vm: &VirtualMachine) -> PyResult<()> {
    let text = json::without_addresses(&text.str(vm)?.to_string_lossy());
    let heading = json::without_addresses(&heading.str(vm)?.to_string_lossy());
    CALL_STATE.with_borrow_mut(|current| {
        if current.narration.len() < SENTENCES_MAX {
            current.narration.push((text, heading));
        }
    });
    Ok(())
}

/// Records a call of `measure`.
fn record_measure(
    name: String,
    thousandths: Option<u64>,
    unless_down: PyObjectRef,
    vm: &VirtualMachine,
) -> PyResult<()> {
    let unless_down = match vm.option_if_none(unless_down) {
        Some(process) => {
            let handler = running_handler("measure", vm)?;
            Some(handler.program.node_index(&process, vm)?)
        }
        None => None,
    };
    let measured = Measured {
        name,
        thousandths,
        unless_down,
    };
    CALL_STATE.with_borrow_mut(|current| current.measured.push(measured));
    Ok(())
}

pub(crate) fn take_measured() -> Vec<Measured> {
    CALL_STATE.with_borrow_mut(|current| std::mem::take(&mut current.measured))
}

/// Records a call of `mark_succeeded` or `mark_failed`.
fn record_mark(which: PyObjectRef, is_failure: bool, vm: &VirtualMachine) -> PyResult<()> {
    let function = if is_failure {
        "mark_failed"
    } else {
        "mark_succeeded"
    };
    running_handler(function, vm)?;
    let target = if vm.is_none(&which) {
        // That is what `request()` returns outside an operation.
        return Ok(());
    } else if which.is(&vm.ctx.ellipsis) {
        MarkTarget::Origin
    } else if let Some(operation) = which.downcast_ref::<PyStr>() {
        MarkTarget::Operation(operation.to_string_lossy().into_owned())
    } else {
        MarkTarget::Request(which.try_into_value(vm).map_err(|_| {
            vm.new_type_error(format!(
                "{function}() takes nothing, the name of an operation or a result of request()"
            ))
        })?)
    };
    CALL_STATE.with_borrow_mut(|current| current.marks.push(Mark { target, is_failure }));
    Ok(())
}

pub(crate) fn take_marks() -> Vec<Mark> {
    CALL_STATE.with_borrow_mut(|current| std::mem::take(&mut current.marks))
}

/// The sentences of the current call, with their headings.
pub(crate) fn take_narration() -> Vec<(String, String)> {
    CALL_STATE.with_borrow_mut(|current| std::mem::take(&mut current.narration))
}

/// A process's `state` in JSON; `null` if it has none.
pub(crate) fn state_json(process: &PyObject, vm: &VirtualMachine) -> PyResult<String> {
    // Looking first avoids building an AttributeError for every event of a program without a state.
    let name = vm.ctx.intern_str("state");
    let exists = process
        .dict()
        .is_some_and(|dict| dict.contains_key(name, vm))
        || process.class().has_attr(name);
    let state = if exists {
        vm.get_attribute_opt(process.to_owned(), name)?
    } else {
        None
    };
    state
        .filter(|state| !state.is_callable())
        .map_or(Ok("null".into()), |state| json::to_json(&state, vm))
}

/// Records `self.state` if it has changed.
pub(crate) fn report_state(vm: &VirtualMachine) -> PyResult<()> {
    let Some(handler) = CALL_STATE.with_borrow(|current| current.handler.clone()) else {
        return Ok(());
    };
    let value = state_json(&handler.process, vm)?;
    let before = CALL_STATE
        .with_borrow_mut(|current| std::mem::replace(&mut current.reported_state, value.clone()));
    if before == value {
        Ok(())
    } else {
        emit(Effect::State { value }, vm)
    }
}

/// Whole milliseconds are an `int`, so that they print without a fraction.
fn to_millis(us: i64, vm: &VirtualMachine) -> PyObjectRef {
    if us % 1000 == 0 {
        vm.new_pyobj(us / 1000)
    } else {
        vm.new_pyobj(us as f64 / 1000.0)
    }
}

/// The time on a process's clock, or else the simulator's.
fn read_clock(node: Option<u16>, vm: &VirtualMachine) -> PyObjectRef {
    let read = |environment: &Environment| {
        node.map(|node| environment.clock(node))
            .unwrap_or_default()
            .reading_us(environment.now_us)
    };
    to_millis(
        CALL_STATE.with_borrow(|current| current.environment.as_ref().map_or(0, read)),
        vm,
    )
}

fn now(vm: &VirtualMachine) -> PyObjectRef {
    read_clock(None, vm)
}

/// For the module `time`, which also works outside handlers.
fn own_time(vm: &VirtualMachine) -> PyObjectRef {
    read_clock(
        CALL_STATE.with_borrow(|current| Some(current.handler.as_ref()?.node)),
        vm,
    )
}

fn clock(mut args: FuncArgs, vm: &VirtualMachine) -> PyResult {
    let process: Option<String> = vm
        .unwrap_or_none(take_argument(&mut args, "process"))
        .try_into_value(vm)?;
    let (own, is_rule) =
        CALL_STATE.with_borrow(|c| (c.handler.as_ref().map(|h| h.node), !c.names.is_empty()));
    match (process, own) {
        (None, Some(node)) if args.is_empty() => Ok(read_clock(Some(node), vm)),
        (Some(process), _) if is_rule && args.is_empty() => {
            Ok(read_clock(Some(node_in_rule(&process, vm)?), vm))
        }
        _ => Err(vm.new_type_error(
            "a process reads its own clock with clock(), and a rule any with clock(\"P1\")",
        )),
    }
}

fn longest_delay(vm: &VirtualMachine) -> PyResult {
    let us = CALL_STATE.with_borrow(|current| current.observations.longest_delay_us);
    Ok(to_millis(
        us.ok_or_else(|| only_in_rules_error("longest_delay", vm))? as i64,
        vm,
    ))
}

fn shortest_delay(vm: &VirtualMachine) -> PyResult {
    let us = CALL_STATE.with_borrow(|current| current.observations.shortest_delay_us);
    match us.ok_or_else(|| only_in_rules_error("shortest_delay", vm))? {
        u64::MAX => Ok(vm.new_pyobj(f64::INFINITY)),
        us => Ok(to_millis(us as i64, vm)),
    }
}

/// Only for rules, since a process cannot know how wrong its clock is.
fn clock_drift(process: String, vm: &VirtualMachine) -> PyResult<f64> {
    let environment = CALL_STATE.with_borrow(|current| {
        let is_rule = current.handler.is_none() && !current.names.is_empty();
        if is_rule {
            current.environment.clone()
        } else {
            None
        }
    });
    let environment = environment.ok_or_else(|| only_in_rules_error("clock_drift", vm))?;
    Ok(environment.clock(node_in_rule(&process, vm)?).drift_ppb as f64 / 1e9)
}

fn fault_count(vm: &VirtualMachine) -> PyResult<u64> {
    CALL_STATE
        .with_borrow(|current| current.observations.fault_count)
        .ok_or_else(|| only_in_rules_error("fault_count", vm))
}

fn node_in_rule(process: &str, vm: &VirtualMachine) -> PyResult<u16> {
    let node = CALL_STATE.with_borrow(|CallState { names, .. }| {
        names
            .iter()
            .position(|name| name == process)
            .map(|node| node as u16)
            .ok_or_else(|| names.join(", "))
    });
    node.map_err(|names| {
        vm.new_value_error(format!(
            "there is no process '{process}'; the processes are {names}"
        ))
    })
}

fn only_in_rules_error(function: &str, vm: &VirtualMachine) -> PyBaseExceptionRef {
    vm.new_runtime_error(format!("{function}() can only be called in a rule"))
}

fn history_in_rule(function: &str, vm: &VirtualMachine) -> PyResult<Rc<RefCell<History>>> {
    CALL_STATE
        .with_borrow(|current| current.history.clone())
        .ok_or_else(|| only_in_rules_error(function, vm))
}

/// The values in one of the lists `requests`, `replies`, `deliveries` and `faults`, of one process
/// or of all. `operation` selects the faults of one kind.
fn observed_values(
    list: String,
    process: Option<String>,
    only_new: bool,
    operation: Option<String>,
    vm: &VirtualMachine,
) -> PyResult<Vec<PyObjectRef>> {
    let history = history_in_rule(&list, vm)?;
    let selection = Selection {
        list,
        node: process.map(|name| node_in_rule(&name, vm)).transpose()?,
        operation,
    };
    let mut values = history.borrow().values(&selection, only_new, vm)?;
    // Most values are texts or numbers, for which a call of Python code would be the main cost.
    for value in &mut values {
        if value.downcastable::<PyList>() {
            let with_items = runtime_function("_observations", "with_items", vm)?;
            *value = with_items.call((value.clone(),), vm)?;
        }
    }
    Ok(values)
}

fn request_count(
    process: Option<String>,
    operation: Option<String>,
    vm: &VirtualMachine,
) -> PyResult<usize> {
    let history = history_in_rule("request_count", vm)?;
    let selection = Selection {
        list: "requests".into(),
        node: process.map(|name| node_in_rule(&name, vm)).transpose()?,
        operation,
    };
    Ok(history.borrow().count(&selection))
}

fn message_count(mut args: FuncArgs, vm: &VirtualMachine) -> PyResult<u64> {
    let kind: Option<String> = vm
        .unwrap_or_none(take_argument(&mut args, "kind"))
        .try_into_value(vm)?;
    if !args.is_empty() {
        return Err(vm.new_type_error(
            "message_count() takes at most one kind, as in message_count(\"vote\")",
        ));
    }
    let observations = CALL_STATE.with_borrow(|current| Rc::clone(&current.observations));
    let counts = observations
        .message_counts
        .as_ref()
        .ok_or_else(|| only_in_rules_error("message_count", vm))?;
    // Both spellings reach the same handler.
    let is_selected = |sent: &str| {
        kind.as_ref()
            .is_none_or(|kind| kind.replace('-', "_") == sent.replace('-', "_"))
    };
    Ok(counts
        .iter()
        .filter(|(sent, _)| is_selected(sent))
        .map(|(_, count)| count)
        .sum())
}

/// `None` while the program is being loaded.
fn is_switch_on(switch: String) -> Option<bool> {
    CALL_STATE.with_borrow(|current| Some(current.environment.as_ref()?.broken.contains(&switch)))
}

/// The next 64 bits that follow from the engine's draw for this event.
fn random_bits() -> u64 {
    CALL_STATE.with_borrow_mut(|current| {
        current.random_state = xxhash_rust::xxh64::xxh64(&current.random_state.to_le_bytes(), 0);
        current.random_state
    })
}

/// Whether code has read the identity of an immutable value since this was last asked. Only copies
/// of the processes then give the same result on every replay.
pub(crate) fn take_has_read_identity() -> bool {
    CALL_STATE.with_borrow_mut(|current| std::mem::take(&mut current.has_read_identity))
}

/// Returns the right operand of `is`.
fn note_identity(value: PyObjectRef, vm: &VirtualMachine) -> PyObjectRef {
    let types = &vm.ctx.types;
    let classes = [
        types.list_type,
        types.dict_type,
        types.set_type,
        types.none_type,
        types.bool_type,
        types.object_type,
    ];
    if !(classes.iter().any(|class| value.class().is(*class))
        || value.dict().is_some()
        || value.is_callable())
    {
        CALL_STATE.with_borrow_mut(|current| current.has_read_identity = true);
    }
    value
}

/// Replaces `id`, since addresses differ between runs.
fn stable_id(value: PyObjectRef, vm: &VirtualMachine) -> usize {
    let value = note_identity(value, vm);
    CALL_STATE.with_borrow_mut(|current| {
        1 + current
            .numbered_objects
            .iter()
            .position(|object| object.is(&value))
            .unwrap_or_else(|| {
                current.numbered_objects.push(value.clone());
                current.numbered_objects.len() - 1
            })
    })
}
