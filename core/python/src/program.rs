//! A loaded program, and the global names that its code sees.

mod debugger;
mod export;
mod handlers;
mod memory;
mod rules;
mod variables;
mod views;

use crate::anysystem::Adapter;
use crate::compile::SourceFacts;
use crate::history::History;
use crate::native::runtime_function;
use crate::pickle::Pickler;
use crate::{api, compile, json, limits};
use lightcone_python_rpc::{Effect, Failure, Pickle, Role};
use memory::LiveProcess;
use rustpython_vm::builtins::{PyBaseExceptionRef, PyCode, PyDictRef, PyStr, PyStrRef};
use rustpython_vm::function::IntoFuncArgs;
use rustpython_vm::{AsObject, PyObject, PyObjectRef, PyRef, PyResult, VirtualMachine};
use std::cell::{OnceCell, RefCell};
use std::rc::Rc;
use variables::Comparisons;

/// The parts of `Program` in `runtime/_loader.py` that every event needs.
pub(crate) struct Program {
    object: PyObjectRef,
    pub(crate) pickler: Pickler,
    /// The program's built-in names, which include `me`.
    builtins: PyDictRef,
    names: Vec<PyStrRef>,
    rules: Vec<Rule>,
    /// Handles all inputs of a program that was written for another framework.
    adapter: Option<Adapter>,
    settings: Pickle,
    /// The initial values of global and class variables, if the program has any. Each process has
    /// its own copy.
    variables: Option<Pickle>,
    comparisons: RefCell<Comparisons>,
    /// What the module printed while it was loaded, with lines.
    printed: Vec<(u32, String)>,
    /// The properties and class variables of the processes, if a tests file reads them.
    class_attributes: Vec<PyStrRef>,
    /// False if a class customises how its instances are copied or hashed.
    has_exact_copies: bool,
    /// Whether it can change objects without the write barrier.
    has_unseen_writes: bool,
    /// By process.
    live: RefCell<Vec<Option<LiveProcess>>>,
    /// What its rules have last been able to ask for.
    pub(crate) history: Rc<RefCell<History>>,
    source: String,
    role: Role,
    /// The debugger's copy, which is loaded when it is first needed.
    traced: OnceCell<Rc<Program>>,
}

struct Rule {
    function: PyObjectRef,
    takes_disks: bool,
}

/// Runs Python code, and turns an exception or an exceeded limit into a failure. `line` is the
/// fallback.
fn catch_failure<T>(result: PyResult<T>, line: u32, vm: &VirtualMachine) -> Result<T, Failure> {
    if let Some(failure) = limits::exceeded_limit() {
        return Err(failure);
    }
    let explain = |exception: PyBaseExceptionRef| -> PyResult<Failure> {
        let explained = runtime_function("_errors", "explain", vm)?.call((exception, line), vm)?;
        let error = json::one_line(&explained.get_item(&1, vm)?.str(vm)?.to_string_lossy());
        Ok(Failure {
            line: explained.get_item(&0, vm)?.try_into_value(vm)?,
            error,
        })
    };
    // Explaining fails if the exception's own `__str__` does.
    result.map_err(|e| {
        explain(e.clone()).unwrap_or_else(|_| Failure {
            line,
            error: e.class().name().to_string(),
        })
    })
}

/// The first line of a function, method or class.
fn first_line(function: &PyObject, vm: &VirtualMachine) -> Option<u32> {
    let line = function
        .get_attr("__code__", vm)
        .and_then(|code| code.get_attr("co_firstlineno", vm));
    line.or_else(|_| function.get_attr("__firstlineno__", vm))
        .ok()?
        .try_into_value(vm)
        .ok()
}

fn method_name(prefix: &str, name: &str, vm: &VirtualMachine) -> PyStrRef {
    vm.ctx
        .new_str([prefix, &name.replace(['-', ' '], "_")].concat())
}

impl Program {
    /// Returns the program and its description.
    pub(crate) fn load(
        source: String,
        role: Role,
        vm: &VirtualMachine,
    ) -> Result<(Self, String), Failure> {
        let program = Program::run_module(source, role, false, vm)?;
        let description = program
            .call_method("describe", (), vm)
            .and_then(|value| json::to_json(&value, vm));
        let description = catch_failure(description, 1, vm);
        api::end_call();
        Ok((program, description?))
    }

    fn run_module(
        source: String,
        role: Role,
        is_traced: bool,
        vm: &VirtualMachine,
    ) -> Result<Self, Failure> {
        // A call that broke down has left its state behind.
        api::end_call();
        let (code, facts) = compile::compile_program(&source, is_traced, vm)?;
        let program = Program::instantiate(source, role, code, &facts, is_traced, vm);
        let loaded = catch_failure(program, 1, vm);
        api::end_call();
        loaded
    }

    /// Runs the module's code, inside the runtime's class for this role.
    fn instantiate(
        source: String,
        role: Role,
        code: PyRef<PyCode>,
        facts: &SourceFacts,
        is_traced: bool,
        vm: &VirtualMachine,
    ) -> PyResult<Program> {
        let (module, class, argument) = match &role {
            Role::Standalone { processes } => {
                ("_loader", "Program", processes.as_deref().unwrap_or("null"))
            }
            Role::Resized { processes } => ("_resized", "ResizedProgram", processes.as_str()),
            Role::Tested { overrides } => ("_tests", "TestedProgram", overrides.as_str()),
            Role::Tests { operations } => ("_tests", "Tests", operations.as_str()),
        };
        let class = runtime_function(module, class, vm)?;

        let facts = serde_json::to_string(facts).expect("lists of texts are valid JSON");
        let facts = json::from_json(&facts, vm)?;
        let argument = json::from_json(argument, vm)?;
        let object = class.call((source.as_str(), code, argument, facts, is_traced), vm)?;
        Program::new(object, source, role, vm)
    }

    fn new(
        object: PyObjectRef,
        source: String,
        role: Role,
        vm: &VirtualMachine,
    ) -> PyResult<Program> {
        let get = |name: &'static str| object.get_attr(name, vm);
        let list = |name| vm.extract_elements_with(&*get(name)?, Ok);
        let rule = |function: PyObjectRef| {
            let parameters: u32 = function
                .get_attr("__code__", vm)?
                .get_attr("co_argcount", vm)?
                .try_into_value(vm)?;
            Ok(Rule {
                function,
                takes_disks: parameters == 2,
            })
        };
        let pickler = Pickler::new(list("plain_classes")?, list("constants")?);
        let variables = vm.option_if_none(vm.call_method(&object, "save", ())?);
        let print = |(line, effect)| {
            if let Effect::Print { text } = effect {
                Some((line, text))
            } else {
                None
            }
        };
        let names: Vec<PyStrRef> = get("names")?.try_into_value(vm)?;
        Ok(Program {
            builtins: get("builtins")?.try_into_value(vm)?,
            has_exact_copies: get("has_exact_copies")?.is_true(vm)?,
            has_unseen_writes: get("facts")?
                .get_item("has_unseen_writes", vm)?
                .is_true(vm)?,
            live: RefCell::new(names.iter().map(|_| None).collect()),
            names,
            rules: vm.extract_elements_with(&*get("rule_functions")?, rule)?,
            adapter: vm
                .option_if_none(get("anysystem")?)
                .map(|adapter| Adapter::new(&adapter, vm))
                .transpose()?,
            settings: pickler.dump(&*get("settings")?, vm)?,
            variables: variables
                .map(|values| pickler.dump(&values, vm))
                .transpose()?,
            printed: api::end_call().into_iter().filter_map(print).collect(),
            class_attributes: vm
                .call_method(&object, "class_attributes", ())?
                .try_into_value(vm)?,
            comparisons: RefCell::default(),
            history: Rc::default(),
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
        self.names
            .iter()
            .map(|name| name.to_string_lossy().into_owned())
            .collect()
    }

    /// The index of a process.
    pub(crate) fn node_index(&self, name: &PyObject, vm: &VirtualMachine) -> PyResult<u16> {
        let text = name.downcast_ref::<PyStr>().map(|name| name.as_bytes());
        match self
            .names
            .iter()
            .position(|process_name| Some(process_name.as_bytes()) == text)
        {
            Some(node) => Ok(node as u16),
            None => Err(self
                .call_method("no_such_process", (name.to_owned(),), vm)?
                .try_into_value(vm)?),
        }
    }

    /// Whether it was written for another framework.
    pub(crate) fn has_adapter(&self) -> bool {
        self.adapter.is_some()
    }

    /// Whether an object is a `Message` of anysystem, and not of a subclass.
    pub(crate) fn is_plain_message(&self, object: &PyObject) -> bool {
        self.adapter
            .as_ref()
            .is_some_and(|adapter| object.class().is(&adapter.message_class))
    }

    /// Fails if a process has no handler for a timer.
    pub(crate) fn require_timer(
        &self,
        process: &PyObject,
        name: &str,
        vm: &VirtualMachine,
    ) -> PyResult<()> {
        if self.has_adapter() {
            Ok(())
        } else {
            self.find_handler(process, "after_", name, vm).map(drop)
        }
    }

    fn find_handler(
        &self,
        process: &PyObject,
        prefix: &str,
        name: &str,
        vm: &VirtualMachine,
    ) -> PyResult {
        let method = method_name(prefix, name, vm);
        match vm
            .get_attribute_opt(process.to_owned(), &method)?
            .filter(|handler| handler.is_callable())
        {
            Some(handler) => Ok(handler),
            None => {
                let error = runtime_function("_errors", "no_handler", vm)?
                    .call((process.to_owned(), method, name), vm)?;
                Err(error.try_into_value(vm)?)
            }
        }
    }

    /// Gives the built-in names and the variables new values, so that nothing is left over from
    /// other code.
    fn reset_globals(
        &self,
        node: Option<usize>,
        variables: Option<PyObjectRef>,
        vm: &VirtualMachine,
    ) -> PyResult<()> {
        let settings = self.pickler.load(&self.settings, vm)?;
        if let Some(explicit) = api::explicit_settings() {
            vm.call_method(&settings, "update", (json::from_json(&explicit, vm)?,))?;
        }
        let names = |except: Option<usize>| {
            let names = self
                .names
                .iter()
                .enumerate()
                .filter(|(i, _)| Some(*i) != except);
            vm.ctx
                .new_list(names.map(|(_, name)| name.clone().into()).collect())
                .into()
        };
        let me = vm.new_pyobj(node.map(|node| self.names[node].clone()));
        for (name, value) in [
            ("me", me),
            ("others", names(node)),
            ("everybody", names(None)),
            ("settings", settings),
        ] {
            self.builtins.set_item(name, value, vm)?;
        }
        let Some(initial) = &self.variables else {
            return Ok(());
        };
        self.call_method(
            "restore",
            (variables.map_or_else(|| self.pickler.load(initial, vm), Ok)?,),
            vm,
        )
        .map(drop)
    }
}
