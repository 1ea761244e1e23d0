//! Evaluates a program's views. They get copies of the processes, so whatever they change is
//! discarded.

use super::variables::VariableSet;
use super::{Program, catch_failure};
use crate::{api, json, limits};
use lightcone_python_rpc::{Environment, Failure, Memory, Observations, Pickle, SavedProcess};
use rustpython_vm::{PyObject, PyResult, VirtualMachine};

impl Program {
    /// `None` without the pickles, here and below.
    pub(crate) fn view_content(
        &self,
        environment: Environment,
        view: u32,
        saved: &[SavedProcess],
        messages: &str,
        vm: &VirtualMachine,
    ) -> Option<Result<String, Failure>> {
        let pickles = saved
            .iter()
            .map(|saved| saved.memory.pickle.as_ref())
            .collect::<Option<Vec<_>>>()?;
        let content = |view: &PyObject| self.evaluate_content(view, saved, &pickles, messages, vm);
        Some(self.with_view(environment, view, content, vm))
    }

    fn evaluate_content(
        &self,
        view: &PyObject,
        saved: &[SavedProcess],
        pickles: &[&Pickle],
        messages: &str,
        vm: &VirtualMachine,
    ) -> PyResult<String> {
        self.reset_globals(None, None, vm)?;
        let processes = vm.ctx.new_dict();
        let disks = vm.ctx.new_dict();
        let mut changed = VariableSet::new();
        for (node, (saved, pickle)) in saved.iter().zip(pickles).enumerate() {
            let name = &*self.names[node];
            if !saved.is_up {
                // Only the disk is left of a crashed process.
                disks.set_item(name, self.load_disk(pickle, vm)?, vm)?;
                continue;
            }
            let objects = self.load_process(pickle, vm)?;
            changed.extend(self.changed_variables(node, saved.memory.fingerprint, &objects, vm)?);
            self.attach_variables(&objects, vm)?;
            disks.set_item(name, objects.process.get_attr("disk", vm)?, vm)?;
            processes.set_item(name, objects.process, vm)?;
        }

        let messages = json::from_json(messages, vm)?;
        let content = || {
            let content = vm.call_method(view, "content", (processes, disks, messages))?;
            json::to_json(&content, vm)
        };
        self.without_variables(&changed, content, vm)
    }

    pub(crate) fn is_past_cut(
        &self,
        environment: Environment,
        view: u32,
        node: u16,
        memory: &Memory,
        vm: &VirtualMachine,
    ) -> Option<Result<bool, Failure>> {
        let pickle = memory.pickle.as_ref()?;
        let is_past = |view: &PyObject| {
            let process = self.load_for_reading(Some(node.into()), pickle, vm)?;
            vm.call_method(view, "is_past_cut", (process,))?.is_true(vm)
        };
        Some(self.with_view(environment, view, is_past, vm))
    }

    fn with_view<T>(
        &self,
        environment: Environment,
        index: u32,
        evaluate: impl FnOnce(&PyObject) -> PyResult<T>,
        vm: &VirtualMachine,
    ) -> Result<T, Failure> {
        api::begin_call(environment, 0);
        api::set_observations(Observations::default(), self);
        limits::reset_usage_for_view();
        let mut line = 1;
        let result = self.object.get_attr("views", vm).and_then(|views| {
            let view = views.get_item(&(index as usize), vm)?;
            line = view.get_attr("line", vm)?.try_into_value(vm)?;
            evaluate(&view)
        });
        let result = catch_failure(result, line, vm);
        self.take_writes();
        api::end_call();
        result
    }
}
