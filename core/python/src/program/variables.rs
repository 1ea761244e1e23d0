//! Keeps rules and views from reading a global or class variable that a handler has changed. They
//! run outside all processes, and would see its initial value.

use super::Program;
use super::memory::ProcessObjects;
use crate::limits;
use crate::native::runtime_function;
use lightcone_python_rpc::Pickle;
use rustpython_vm::builtins::{PyDict, PyList};
use rustpython_vm::{AsObject, PyObject, PyObjectRef, PyResult, VirtualMachine};
use std::collections::{BTreeMap, BTreeSet};

/// Reaches a list in a dict in an object. Cycles need some limit.
const SIZE_DEPTH_MAX: u32 = 4;

/// Indices into `Namespace.variables` of `runtime/_namespace.py`.
pub(super) type VariableSet = BTreeSet<usize>;

/// What earlier comparisons have found. An event changes only one process, so the others need not
/// be compared again.
#[derive(Default)]
pub(super) struct Comparisons {
    /// Each variable's initial value, with its pickle.
    initial: Vec<(PyObjectRef, Pickle)>,
    /// By process: the fingerprint of its memory, and the variables that it has changed.
    changed: BTreeMap<usize, (u64, VariableSet)>,
}

/// Finds most changes without pickling a value that grows with every event.
fn has_other_size(value: &PyObject, initial: &PyObject, depth: u32, vm: &VirtualMachine) -> bool {
    if depth == SIZE_DEPTH_MAX || value.is(initial) {
        return false;
    }
    let differs = |a: &PyObject, b: &PyObject| has_other_size(a, b, depth + 1, vm);
    if let Some(list) = value.downcast_ref::<PyList>()
        && let Some(initial) = initial.downcast_ref::<PyList>()
    {
        let items = list.borrow_vec();
        let initial = initial.borrow_vec();
        items.len() != initial.len() || items.iter().zip(&*initial).any(|(a, b)| differs(a, b))
    } else if let Some(dict) = value.downcast_ref::<PyDict>()
        && let Some(initial) = initial.downcast_ref::<PyDict>()
    {
        let mut entries = dict.into_iter().zip(initial);
        dict.__len__() != initial.__len__() || entries.any(|((_, a), (_, b))| differs(&a, &b))
    } else if value.class().is(vm.ctx.types.set_type) && initial.class().is(value.class()) {
        value.length(vm).ok() != initial.length(vm).ok()
    } else if let Some(attributes) = value.dict()
        && let Some(initial) = initial.dict()
    {
        differs(attributes.as_object(), initial.as_object())
    } else {
        false
    }
}

impl Program {
    /// The variables of which this process's copy differs from the initial value.
    pub(super) fn changed_variables(
        &self,
        node: usize,
        fingerprint: u64,
        objects: &ProcessObjects,
        vm: &VirtualMachine,
    ) -> PyResult<VariableSet> {
        let Some(variables) = &objects.variables else {
            return Ok(VariableSet::new());
        };
        let mut comparisons = self.comparisons.borrow_mut();
        if let Some((compared, changed)) = comparisons.changed.get(&node)
            && *compared == fingerprint
        {
            return Ok(changed.clone());
        }
        // Pickling may run the program's code, and how often it happens depends on earlier calls.
        limits::without_counting(|| {
            if comparisons.initial.is_empty() {
                comparisons.initial = self.initial_variables(vm)?;
            }
            let values = vm.extract_elements_with(variables, Ok)?;
            let mut changed = VariableSet::new();
            for (index, (value, (initial, pickle))) in
                values.iter().zip(&comparisons.initial).enumerate()
            {
                if has_other_size(value, initial, 0, vm) || self.pickler.dump(value, vm)? != *pickle
                {
                    changed.insert(index);
                }
            }
            comparisons
                .changed
                .insert(node, (fingerprint, changed.clone()));
            Ok(changed)
        })
    }

    fn initial_variables(&self, vm: &VirtualMachine) -> PyResult<Vec<(PyObjectRef, Pickle)>> {
        let pickle = self
            .variables
            .as_ref()
            .expect("a process has variables only if its program does");
        let values = self.pickler.load(pickle, vm)?;
        vm.extract_elements_with(&values, |value| {
            let pickle = self.pickler.dump(&value, vm)?;
            Ok((value, pickle))
        })
    }

    /// Runs a rule or view, and fails if it reads one of the `changed` variables.
    pub(super) fn without_variables<T>(
        &self,
        changed: &VariableSet,
        evaluate: impl FnOnce() -> PyResult<T>,
        vm: &VirtualMachine,
    ) -> PyResult<T> {
        if changed.is_empty() {
            return evaluate();
        }
        let class = |name| runtime_function("_hidden_variables", name, vm);
        let watched_builtins = class("WatchedBuiltins")?.try_into_value(vm)?;
        let indices = changed.iter().map(|index| vm.new_pyobj(*index)).collect();
        let args = (
            self.object.get_attr("namespace", vm)?,
            self.builtins.clone(),
            vm.ctx.new_list(indices),
        );
        let hidden = class("HiddenVariables")?.call(args, vm)?;

        // Functions keep the dict that they were defined with, and handlers are faster with a plain
        // one. So only its class changes, which Python code could not do.
        let builtins = self.builtins.as_object();
        builtins.set_class(watched_builtins, vm);
        let result = evaluate();
        builtins.set_class(vm.ctx.types.dict_type.to_owned(), vm);

        vm.call_method(&hidden, "reveal", (result.as_ref().err().cloned(),))?;
        result
    }
}
