//! Copies values as data without code, so that the rules of a tests file never run any of the
//! program's.

use crate::native::runtime_function;
use borsh::{BorshDeserialize, BorshSerialize};
use rustpython_vm::builtins::{PyDict, PyFloat, PyInt, PyList, PyStr, PyTuple};
use rustpython_vm::{AsObject, PyObject, PyObjectRef, PyResult, VirtualMachine};

/// Deeper values become an ellipsis, as do those that contain themselves.
const DEPTH_MAX: usize = 40;
/// Shared objects are copied once for each reference, which can take exponential time.
const VALUES_MAX: usize = 2_000_000;

#[derive(Clone, BorshSerialize, BorshDeserialize)]
pub(crate) enum PlainValue {
    None,
    Bool(bool),
    Int(i64),
    Float(u64),
    Text(String),
    Tuple(Vec<PlainValue>),
    List(Vec<PlainValue>),
    Dict(Vec<(PlainValue, PlainValue)>),
    /// Anything else, as `take_apart` in `runtime/_plain.py` describes it.
    Other(Box<PlainValue>),
}

/// Turns Python values into [`PlainValue`]s.
pub(crate) struct Exporter<'a> {
    vm: &'a VirtualMachine,
    /// The addresses of the containers around the current value.
    path: Vec<usize>,
    count: usize,
}

impl Exporter<'_> {
    /// `owner` counts as a container around the value.
    pub(crate) fn export(
        value: &PyObject,
        owner: Option<&PyObject>,
        vm: &VirtualMachine,
    ) -> PyResult<PlainValue> {
        Exporter {
            vm,
            path: Vec::from_iter(owner.map(AsObject::get_id)),
            count: 0,
        }
        .value(value)
    }

    fn value(&mut self, value: &PyObject) -> PyResult<PlainValue> {
        let vm = self.vm;
        self.count += 1;
        Ok(if self.count > VALUES_MAX {
            return Err(
                vm.new_memory_error("the tests can read at most 2,000,000 values of a process")
            );
        } else if vm.is_none(value) {
            PlainValue::None
        } else if value.class().is(vm.ctx.types.bool_type) {
            PlainValue::Bool(value.is(&vm.ctx.true_value))
        } else if let Some(text) = value.downcast_ref_if_exact::<PyStr>(vm) {
            PlainValue::Text(text.to_string_lossy().into_owned())
        } else if let Some(int) = value
            .downcast_ref_if_exact::<PyInt>(vm)
            .and_then(|n| n.as_bigint().try_into().ok())
        {
            PlainValue::Int(int)
        } else if let Some(float) = value.downcast_ref_if_exact::<PyFloat>(vm) {
            PlainValue::Float(float.to_f64().to_bits())
        } else if self.path.len() > DEPTH_MAX || self.path.contains(&value.get_id()) {
            PlainValue::Text("…".into())
        } else {
            self.path.push(value.get_id());
            let container = self.container(value)?;
            self.path.pop();
            container
        })
    }

    fn items(&mut self, items: &[PyObjectRef]) -> PyResult<Vec<PlainValue>> {
        items.iter().map(|item| self.value(item)).collect()
    }

    fn container(&mut self, value: &PyObject) -> PyResult<PlainValue> {
        let vm = self.vm;
        Ok(
            if let Some(tuple) = value.downcast_ref_if_exact::<PyTuple>(vm) {
                PlainValue::Tuple(self.items(tuple.as_slice())?)
            } else if let Some(list) = value.downcast_ref_if_exact::<PyList>(vm) {
                let items = list.borrow_vec().to_vec();
                PlainValue::List(self.items(&items)?)
            } else if let Some(dict) = value.downcast_ref_if_exact::<PyDict>(vm) {
                let entries = dict
                    .items_vec()
                    .into_iter()
                    .map(|(key, item)| Ok((self.value(&key)?, self.value(&item)?)));
                PlainValue::Dict(entries.collect::<PyResult<_>>()?)
            } else {
                let parts =
                    runtime_function("_plain", "take_apart", vm)?.call((value.to_owned(),), vm)?;
                PlainValue::Other(Box::new(self.value(&parts)?))
            },
        )
    }
}

impl PlainValue {
    pub(crate) fn to_python(&self, vm: &VirtualMachine) -> PyResult {
        let items = |items: &[PlainValue]| {
            items
                .iter()
                .map(|item| item.to_python(vm))
                .collect::<PyResult<Vec<_>>>()
        };
        Ok(match self {
            PlainValue::None => vm.ctx.none(),
            PlainValue::Bool(flag) => vm.new_pyobj(*flag),
            PlainValue::Int(int) => vm.new_pyobj(*int),
            PlainValue::Float(bits) => vm.new_pyobj(f64::from_bits(*bits)),
            PlainValue::Text(text) => vm.new_pyobj(text.as_str()),
            PlainValue::Tuple(values) => vm.ctx.new_tuple(items(values)?).into(),
            PlainValue::List(values) => vm.ctx.new_list(items(values)?).into(),
            PlainValue::Dict(entries) => {
                let dict = vm.ctx.new_dict();
                for (key, item) in entries {
                    dict.set_item(&*key.to_python(vm)?, item.to_python(vm)?, vm)?;
                }
                dict.into()
            }
            PlainValue::Other(parts) => {
                runtime_function("_plain", "assemble", vm)?.call((parts.to_python(vm)?,), vm)?
            }
        })
    }
}
