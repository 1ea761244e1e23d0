//! A loaded program: restores a process, runs one of its handlers or a rule, and saves the process again.

mod debugger;
mod export;

use crate::api::{self, RunningHandler};
use crate::native::runtime_function;
use crate::pickle::Pickler;
use crate::{compile, json, limits};
use lightcone_python_rpc::{Effect, Failure, HandlerResult, Input, Pickle, Role, RuleVerdict, SavedProcess};
use rustpython_vm::builtins::{PyBaseExceptionRef, PyDictRef, PyStr, PyStrRef};
use rustpython_vm::function::{FuncArgs, IntoFuncArgs};
use rustpython_vm::{AsObject, PyObject, PyObjectRef, PyResult, VirtualMachine};
use std::cell::OnceCell;
use std::rc::Rc;

/// Effects that are kept of a handler that fails, which may have made thousands in a loop.
const FAILED_EFFECTS_MAX: usize = 100;

/// The parts of `Program` in `runtime/_loader.py` that every event needs.
pub(crate) struct Program {
    object: PyObjectRef,
    pub(crate) pickler: Pickler,
    /// The program's built-in names, which include `me`.
    builtins: PyDictRef,
    names: Vec<PyStrRef>,
    rules: Vec<Rule>,
    /// Handles all inputs of a program that was written for another framework.
    adapter: Option<PyObjectRef>,
    settings: Pickle,
    /// The initial values of global and class variables, if the program has any. Each process has its own copy.
    variables: Option<Pickle>,
    /// What the module printed while it was loaded, with lines.
    printed: Vec<(u32, String)>,
    /// The properties and class variables of the processes, if a tests file reads them.
    class_attributes: Vec<PyStrRef>,
    source: String,
    role: Role,
    /// The debugger's copy, which is loaded when it is first needed.
    traced: OnceCell<Rc<Program>>,
}

struct Rule {
    function: PyObjectRef,
    takes_disks: bool,
}

/// The call that handles an input.
struct BoundHandler {
    handler: PyObjectRef,
    args: FuncArgs,
    /// The program's own method that `handler` is or calls. Errors without a line are reported at its first one.
    user_method: PyObjectRef,
}

/// A process's object and its copy of the global and class variables.
struct RestoredProcess {
    object: PyObjectRef,
    variables: Option<PyObjectRef>,
}

/// Runs Python code, and turns an exception or an exceeded limit into a failure. `line` is the fallback.
fn catch_failure<T>(result: PyResult<T>, line: u32, vm: &VirtualMachine) -> Result<T, Failure> {
    if let Some(failure) = limits::exceeded_limit() {
        return Err(failure);
    }
    let explain = |exception: PyBaseExceptionRef| -> PyResult<Failure> {
        let explained = runtime_function("_errors", "explain", vm)?.call((exception, line), vm)?;
        let error = json::one_line(&explained.get_item(&1, vm)?.str(vm)?.to_string_lossy());
        Ok(Failure { line: explained.get_item(&0, vm)?.try_into_value(vm)?, error })
    };
    // Explaining fails if the exception's own `__str__` does.
    result.map_err(|e| explain(e.clone()).unwrap_or_else(|_| Failure { line, error: e.class().name().to_string() }))
}

/// The first line of a function, method or class.
fn first_line(function: &PyObject, vm: &VirtualMachine) -> Option<u32> {
    let line = function.get_attr("__code__", vm).and_then(|code| code.get_attr("co_firstlineno", vm));
    line.or_else(|_| function.get_attr("__firstlineno__", vm)).ok()?.try_into_value(vm).ok()
}

fn method_name(prefix: &str, name: &str, vm: &VirtualMachine) -> PyStrRef {
    vm.ctx.new_str([prefix, &name.replace(['-', ' '], "_")].concat())
}

impl Program {
    /// Returns the program and its description.
    pub(crate) fn load(source: String, role: Role, vm: &VirtualMachine) -> Result<(Self, String), Failure> {
        let program = Program::run_module(source, role, false, vm)?;
        let description = program.call_method("describe", (), vm).and_then(|value| json::to_json(&value, vm));
        let description = catch_failure(description, 1, vm);
        api::end_call();
        Ok((program, description?))
    }

    fn run_module(source: String, role: Role, is_traced: bool, vm: &VirtualMachine) -> Result<Self, Failure> {
        // A call that broke down has left its state behind.
        api::end_call();
        let (code, facts) = compile::compile_program(&source, is_traced, vm)?;
        let load = || {
            let (class, argument) = match &role {
                Role::Standalone { processes } => {
                    (runtime_function("_loader", "Program", vm)?, processes.as_deref().unwrap_or("null"))
                }
                Role::Resized { processes } => {
                    (runtime_function("_resized", "ResizedProgram", vm)?, processes.as_str())
                }
                Role::Tested { overrides } => (runtime_function("_tests", "TestedProgram", vm)?, overrides.as_str()),
                Role::Tests { operations } => (runtime_function("_tests", "Tests", vm)?, operations.as_str()),
            };
            let facts = json::from_json(&serde_json::to_string(&facts).expect("lists of texts are valid JSON"), vm)?;
            let object = class.call((source.as_str(), code, json::from_json(argument, vm)?, facts, is_traced), vm)?;
            Program::new(object, source, role, vm)
        };
        let loaded = catch_failure(load(), 1, vm);
        api::end_call();
        loaded
    }

    fn new(object: PyObjectRef, source: String, role: Role, vm: &VirtualMachine) -> PyResult<Program> {
        let get = |name: &'static str| object.get_attr(name, vm);
        let list = |name| vm.extract_elements_with(&*get(name)?, Ok);
        let rule = |function: PyObjectRef| {
            let parameters: u32 = function.get_attr("__code__", vm)?.get_attr("co_argcount", vm)?.try_into_value(vm)?;
            Ok(Rule { function, takes_disks: parameters == 2 })
        };
        let pickler = Pickler::new(list("plain_classes")?, list("constants")?);
        let variables = vm.option_if_none(vm.call_method(&object, "save", ())?);
        let print = |(line, effect)| if let Effect::Print { text } = effect { Some((line, text)) } else { None };
        Ok(Program {
            builtins: get("builtins")?.try_into_value(vm)?,
            names: get("names")?.try_into_value(vm)?,
            rules: vm.extract_elements_with(&*get("rule_functions")?, rule)?,
            adapter: vm.option_if_none(get("adapter")?),
            settings: pickler.dump(&*get("settings")?, vm)?,
            variables: variables.map(|values| pickler.dump(&values, vm)).transpose()?,
            printed: api::end_call().into_iter().filter_map(print).collect(),
            class_attributes: vm.call_method(&object, "class_attributes", ())?.try_into_value(vm)?,
            traced: OnceCell::new(),
            pickler,
            object,
            source,
            role,
        })
    }

    fn call_method(&self, method: &str, args: impl IntoFuncArgs, vm: &VirtualMachine) -> PyResult {
        vm.call_method(&self.object, method, args)
    }

    pub(crate) fn names(&self) -> Vec<String> {
        self.names.iter().map(|name| name.to_string_lossy().into_owned()).collect()
    }

    /// The index of a process.
    pub(crate) fn node_index(&self, name: &PyObject, vm: &VirtualMachine) -> PyResult<u16> {
        let text = name.downcast_ref::<PyStr>().map(|name| name.as_bytes());
        match self.names.iter().position(|process_name| Some(process_name.as_bytes()) == text) {
            Some(node) => Ok(node as u16),
            None => Err(self.call_method("no_such_process", (name.to_owned(),), vm)?.try_into_value(vm)?),
        }
    }

    /// Whether it was written for another framework.
    pub(crate) fn has_adapter(&self) -> bool {
        self.adapter.is_some()
    }

    /// Fails if a process has no handler for a timer.
    pub(crate) fn require_timer(&self, process: &PyObject, name: &str, vm: &VirtualMachine) -> PyResult<()> {
        if self.has_adapter() { Ok(()) } else { self.find_handler(process, "after_", name, vm).map(drop) }
    }

    fn find_handler(&self, process: &PyObject, prefix: &str, name: &str, vm: &VirtualMachine) -> PyResult {
        let method = method_name(prefix, name, vm);
        match vm.get_attribute_opt(process.to_owned(), &method)?.filter(|handler| handler.is_callable()) {
            Some(handler) => Ok(handler),
            None => {
                let error =
                    runtime_function("_errors", "no_handler", vm)?.call((process.to_owned(), method, name), vm)?;
                Err(error.try_into_value(vm)?)
            }
        }
    }

    /// Gives the built-in names and the variables new values, so that nothing is left over from other code.
    fn reset_globals(&self, node: Option<usize>, variables: Option<PyObjectRef>, vm: &VirtualMachine) -> PyResult<()> {
        let settings = self.pickler.load(&self.settings, vm)?;
        if let Some(explicit) = api::explicit_settings() {
            vm.call_method(&settings, "update", (json::from_json(&explicit, vm)?,))?;
        }
        let names = |except: Option<usize>| {
            let names = self.names.iter().enumerate().filter(|(i, _)| Some(*i) != except);
            vm.ctx.new_list(names.map(|(_, name)| name.clone().into()).collect()).into()
        };
        let me = vm.new_pyobj(node.map(|node| self.names[node].clone()));
        for (name, value) in [("me", me), ("others", names(node)), ("everybody", names(None)), ("settings", settings)] {
            self.builtins.set_item(name, value, vm)?;
        }
        let Some(initial) = &self.variables else { return Ok(()) };
        self.call_method("restore", (variables.map_or_else(|| self.pickler.load(initial, vm), Ok)?,), vm).map(drop)
    }

    fn restore_process(&self, memory: &[u8], vm: &VirtualMachine) -> PyResult<RestoredProcess> {
        let loaded = self.pickler.load(memory, vm)?;
        if self.variables.is_none() {
            return Ok(RestoredProcess { object: loaded, variables: None });
        }
        Ok(RestoredProcess { object: loaded.get_item(&0, vm)?, variables: Some(loaded.get_item(&1, vm)?) })
    }

    fn save_process(&self, process: &PyObject, handler_line: u32, vm: &VirtualMachine) -> PyResult<Pickle> {
        let memory = match self.variables {
            Some(_) => vm.new_pyobj((process.to_owned(), self.call_method("save", (), vm)?)),
            None => process.to_owned(),
        };
        self.pickler.dump(&memory, vm).or_else(|error| {
            let attributes = process.dict().map(|dict| dict.items_vec()).unwrap_or_default();
            let culprit = attributes.into_iter().find(|(_, value)| self.pickler.dump(value, vm).is_err());
            Err(self
                .call_method("cannot_save", (culprit.map(|(name, _)| name), error, handler_line), vm)?
                .try_into_value(vm)?)
        })
    }

    fn load_disk(&self, disk: &[u8], vm: &VirtualMachine) -> PyResult {
        match self.role {
            Role::Tests { .. } => export::import(disk, vm),
            _ if disk.is_empty() => Ok(vm.ctx.new_dict().into()),
            _ => self.pickler.load(disk, vm),
        }
    }

    /// Runs one handler.
    pub(crate) fn step(self: &Rc<Self>, node: u16, input: &Input, memory: &[u8], vm: &VirtualMachine) -> HandlerResult {
        // Until a handler is found, an error belongs to the line that sent the message.
        let mut line = if let Input::Message { line, .. } = input { *line } else { 1 };
        let mut disk = None;
        let result = self.activate_process(node, input, memory, vm).and_then(|process| {
            let handled = self.bind_handler(&process, node, input, vm).and_then(|bound| {
                line = first_line(&bound.user_method, vm).unwrap_or(line);
                let result = bound.handler.call(bound.args, vm)?;
                if !vm.is_none(&result) {
                    runtime_function("_errors", "check_result", vm)?.call((result,), vm)?;
                }
                api::report_state(vm)
            });
            if limits::exceeded_limit().is_none() {
                disk = process.get_attr("disk", vm).and_then(|disk| self.pickler.dump(&disk, vm)).ok();
            }
            handled.and_then(|()| self.save_process(&process, line, vm))
        });
        let memory = catch_failure(result, line, vm);
        let mut effects = api::end_call();
        effects
            .iter_mut()
            .filter(|(effect_line, _)| *effect_line == 0)
            .for_each(|(effect_line, _)| *effect_line = line);
        if memory.is_err() {
            effects.truncate(FAILED_EFFECTS_MAX);
        }
        if node == 0 && matches!(input, Input::Start { disk } if disk.is_empty()) {
            effects.splice(..0, self.printed.iter().cloned().map(|(line, text)| (line, Effect::Print { text })));
        }
        HandlerResult { line, effects, disk, memory }
    }

    /// Creates or restores a process and makes it the current one.
    fn activate_process(self: &Rc<Self>, node: u16, input: &Input, memory: &[u8], vm: &VirtualMachine) -> PyResult {
        let is_start = matches!(input, Input::Start { .. });
        let RestoredProcess { object, variables } = match input {
            Input::Start { disk } => RestoredProcess {
                object: self.call_method("create", (node, self.load_disk(disk, vm)?), vm)?,
                variables: None,
            },
            _ => self.restore_process(memory, vm)?,
        };
        self.reset_globals(Some(node.into()), variables, vm)?;
        let state = if is_start { "null".into() } else { api::state_json(&object, vm)? };
        let request = if let Input::Request { id, .. } = input { Some(*id) } else { None };
        api::begin_handler(RunningHandler { program: Rc::clone(self), process: object.clone(), node, request }, state);
        Ok(object)
    }

    fn bind_handler(
        &self,
        process: &PyObjectRef,
        node: u16,
        input: &Input,
        vm: &VirtualMachine,
    ) -> PyResult<BoundHandler> {
        let (prefix, name, sender, fields) = match input {
            Input::Start { .. } => {
                let user_method = self.call_method("start_method", (node,), vm)?;
                let handler = self.object.get_attr("start", vm)?;
                return Ok(BoundHandler { handler, args: (process.clone(), node).into_args(vm), user_method });
            }
            Input::Message { from, kind, fields, .. } => {
                ("on_", kind, Some(self.names[usize::from(*from)].clone()), self.pickler.load(fields, vm)?)
            }
            Input::Timeout { name, fields } => ("after_", name, None, self.pickler.load(fields, vm)?),
            Input::Request { operation, args, .. } => ("", operation, None, json::from_json(args, vm)?),
        };
        if let Some(adapter) = &self.adapter {
            let bound = adapter.call((process.clone(), prefix, name.as_str(), sender, fields), vm)?;
            let mut args = vm.extract_elements_with(&bound, Ok)?;
            let handler = args.remove(0);
            return Ok(BoundHandler { user_method: handler.clone(), handler, args: args.into() });
        }
        let mut args = FuncArgs::from(Vec::from_iter(sender.map(PyObjectRef::from)));
        for (name, value) in fields.try_into_value::<PyDictRef>(vm)? {
            args.kwargs.insert(name.try_into_value(vm)?, value);
        }
        let handler = self.find_handler(process, prefix, name, vm)?;
        Ok(BoundHandler { user_method: handler.clone(), handler, args })
    }

    /// Evaluates rules. Each gets its own copy of the processes, so it cannot change anything.
    pub(crate) fn check_rules(
        &self,
        rules: &[u32],
        processes: &[SavedProcess],
        vm: &VirtualMachine,
    ) -> Vec<RuleVerdict> {
        let verdict = |rule: &Rule| {
            limits::reset_usage();
            let result = self.evaluate_rule(rule, processes, vm);
            let line = if result.is_err() { first_line(&rule.function, vm) } else { None };
            catch_failure(result, line.unwrap_or(1), vm).unwrap_or_else(RuleVerdict::Failed)
        };
        let verdicts = rules.iter().filter_map(|index| self.rules.get(*index as usize)).map(verdict).collect();
        api::end_call();
        verdicts
    }

    fn evaluate_rule(&self, rule: &Rule, saved: &[SavedProcess], vm: &VirtualMachine) -> PyResult<RuleVerdict> {
        self.reset_globals(None, None, vm)?;
        let (processes, disks) = (vm.ctx.new_dict(), rule.takes_disks.then(|| vm.ctx.new_dict()));
        for (name, saved) in self.names.iter().zip(saved) {
            match saved {
                SavedProcess::Up { memory } => {
                    let process = self.read_only_process(memory, vm)?;
                    if let Some(disks) = &disks {
                        disks.set_item(&**name, process.get_attr("disk", vm)?, vm)?;
                    }
                    processes.set_item(&**name, process, vm)?;
                }
                SavedProcess::Down { disk } if let Some(disks) = &disks => {
                    disks.set_item(&**name, self.load_disk(disk, vm)?, vm)?
                }
                SavedProcess::Down { .. } => {}
            }
        }
        let args: Vec<PyObjectRef> = [processes.clone()].into_iter().chain(disks).map(Into::into).collect();
        let result = match rule.function.call(args, vm) {
            Ok(result) => result,
            Err(error) => {
                match self.call_method("missing_process", (error.clone(), processes), vm)?.try_into_value(vm)? {
                    Some(name) => return Ok(RuleVerdict::Skipped(name)),
                    None => self.call_method("rule_raised", (error,), vm)?,
                }
            }
        };
        // These are true whatever they contain, as in `return False, "why"` or a generator without `all`.
        if [vm.ctx.types.tuple_type, vm.ctx.types.generator_type].iter().any(|class| result.class().is(*class)) {
            let class = result.class().name();
            return Err(vm.new_type_error(format!("a rule returns True, False or a sentence, not a {class}")));
        }
        Ok(match result.downcast_ref::<PyStr>() {
            Some(sentence) if sentence.is_empty() => RuleVerdict::Holds,
            Some(sentence) => RuleVerdict::Violated(Some(json::one_line(&sentence.to_string_lossy()))),
            None if vm.is_none(&result) || result.clone().is_true(vm)? => RuleVerdict::Holds,
            None => RuleVerdict::Violated(None),
        })
    }

    /// A copy of a process for reading, with its own class variables as attributes.
    fn read_only_process(&self, memory: &[u8], vm: &VirtualMachine) -> PyResult {
        if matches!(self.role, Role::Tests { .. }) {
            return export::import(memory, vm);
        }
        let RestoredProcess { object, variables } = self.restore_process(memory, vm)?;
        if let Some(variables) = variables {
            self.call_method("attach", (object.clone(), variables), vm)?;
        }
        Ok(object)
    }

    /// The names and values of a process's attributes.
    pub(crate) fn inspect(&self, saved: &SavedProcess, vm: &VirtualMachine) -> Result<Vec<(String, String)>, Failure> {
        let list = || {
            self.reset_globals(None, None, vm)?;
            let listed = match saved {
                SavedProcess::Up { memory } => {
                    runtime_function("_values", "attributes", vm)?.call((self.read_only_process(memory, vm)?,), vm)?
                }
                SavedProcess::Down { disk } => {
                    runtime_function("_values", "disk_entries", vm)?.call((self.load_disk(disk, vm)?,), vm)?
                }
            };
            let text = |value: PyObjectRef| Ok(json::one_line(&value.str(vm)?.to_string_lossy()));
            let entries = listed.try_into_value::<PyDictRef>(vm)?.into_iter();
            entries.map(|(name, value)| Ok((text(name)?, text(value)?))).collect()
        };
        let listed = catch_failure(list(), 1, vm);
        api::end_call();
        listed
    }
}
