//! Shows a process's variables and the course of a handler.

use super::{Program, catch_failure};
use crate::native::runtime_function;
use crate::{api, json, limits};
use lightcone_python_rpc::{Failure, Input, SavedProcess, Step};
use rustpython_vm::builtins::PyDictRef;
use rustpython_vm::{PyObjectRef, PyResult, VirtualMachine};
use std::rc::Rc;

impl Program {
    /// `None` without the pickle, here and below.
    pub(crate) fn variables(
        &self,
        saved: &SavedProcess,
        vm: &VirtualMachine,
    ) -> Option<Result<String, Failure>> {
        let function = if saved.is_up { "of_process" } else { "of_disk" };
        self.display(
            saved,
            ("_variables", function),
            |listed| json::to_json(&listed, vm),
            vm,
        )
    }

    /// The names and values of a process's attributes.
    pub(crate) fn inspect(
        &self,
        saved: &SavedProcess,
        vm: &VirtualMachine,
    ) -> Option<Result<Vec<(String, String)>, Failure>> {
        let text = |value: PyObjectRef| Ok(json::one_line(&value.str(vm)?.to_string_lossy()));
        let to_texts = |listed: PyObjectRef| {
            let entries = listed.try_into_value::<PyDictRef>(vm)?.into_iter();
            entries
                .map(|(name, value)| Ok((text(name)?, text(value)?)))
                .collect()
        };
        self.display(
            saved,
            (
                "_values",
                if saved.is_up {
                    "attributes"
                } else {
                    "disk_entries"
                },
            ),
            to_texts,
            vm,
        )
    }

    /// Passes a copy of a process to a function of the runtime, and converts the result.
    fn display<T>(
        &self,
        saved: &SavedProcess,
        (module, function): (&'static str, &'static str),
        convert: impl FnOnce(PyObjectRef) -> PyResult<T>,
        vm: &VirtualMachine,
    ) -> Option<Result<T, Failure>> {
        let pickle = saved.memory.pickle.as_ref()?;
        let list = || {
            let value = if saved.is_up {
                self.load_for_reading(None, pickle, vm)?
            } else {
                self.reset_globals(None, None, vm)?;
                self.load_disk(pickle, vm)?
            };
            convert(runtime_function(module, function, vm)?.call((value,), vm)?)
        };
        let listed = catch_failure(list(), 1, vm);
        api::end_call();
        Some(listed)
    }

    /// Repeats a handler in a copy of the program that reports each line.
    pub(crate) fn trace(
        &self,
        mut step: Step,
        vm: &VirtualMachine,
    ) -> Option<Result<String, Failure>> {
        let pickle = step.memory.pickle.take()?;
        Some(self.trace_copy(step, &pickle, vm))
    }

    fn trace_copy(
        &self,
        step: Step,
        pickle: &[u8],
        vm: &VirtualMachine,
    ) -> Result<String, Failure> {
        if self.traced.get().is_none() {
            let copy = Program::run_module(self.source.clone(), self.role.clone(), true, vm)?;
            self.traced.get_or_init(|| Rc::new(copy));
            limits::reset_usage();
        }
        let traced = self.traced.get().expect("the copy has just been loaded");
        let Step {
            environment,
            node,
            random,
            input,
            ..
        } = step;
        api::begin_call(environment, random);
        let course = traced.trace_handler(node, &input, pickle, vm);
        let result = catch_failure(course, 1, vm);
        api::end_call();
        result
    }

    /// Runs a handler of the traced copy, and returns its course as JSON.
    fn trace_handler(
        self: &Rc<Self>,
        node: u16,
        input: &Input,
        pickle: &[u8],
        vm: &VirtualMachine,
    ) -> PyResult<String> {
        let objects = self.load_for_handler(node, input, pickle, vm)?;
        let process = self.activate_process(node, input, objects, vm)?;
        let tracer = self.object.get_attr("tracer", vm)?;
        vm.call_method(&tracer, "begin", ())?;

        // An error in the handler is part of its course, so it goes to the tracer.
        let handled = self
            .bind_handler(&process, node, input, vm)
            .and_then(|bound| bound.handler.call(bound.args, vm));

        // The handler may have used up its steps, and showing a value may need some.
        limits::reset_usage();
        let course = vm.call_method(&tracer, "finish", (process, handled.err()))?;
        json::to_json(&course, vm)
    }
}
