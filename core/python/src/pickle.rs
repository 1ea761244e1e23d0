//! Serialises Python values, keeping shared references and cycles.
//!
//! A pickle has one record for each mutable object, and is a sequence of [`Patch`]es to these
//! records. So a [`Heap`] can extend the pickle of a process by just what an event has changed.
//! Common types are handled here; all others go through `reduce` and `build` in
//! `runtime/_values.py`.

mod heap;
mod reader;
mod tracked_object;

pub(crate) use heap::Heap;

use crate::write_barrier::Writes;
use borsh::{BorshDeserialize, BorshSerialize};
use lightcone_python_rpc::Pickle;
use rustpython_vm::{AsObject, PyObject, PyObjectRef, PyResult, VirtualMachine};
use std::collections::BTreeMap;

const BYTES_MAX: usize = 4 << 20;
const DEPTH_MAX: usize = 500;

/// The two values in a pickle. Their numbers are those of their records.
#[derive(Clone, Copy)]
pub(crate) enum Root {
    Value,
    /// A process's disk, which may share objects with its memory.
    Disk,
}

/// Shortens a record, and then extends it.
#[derive(BorshSerialize, BorshDeserialize)]
struct Patch<Bytes, Children> {
    record: u32,
    kept_bytes: u32,
    kept_children: u32,
    /// An [`ObjectKind`] and then values.
    bytes: Bytes,
    /// The record of each [`ValueHeader::Child`]. Without these numbers, equal objects have equal
    /// bytes.
    children: Children,
}

/// The start of a record.
#[derive(Clone, Copy, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
enum ObjectKind {
    List,
    Set,
    /// Followed by alternating keys and values.
    Dict,
    /// An instance of a plain class, followed by the entries of its `__dict__`.
    Instance(u32),
    /// Followed by a function, its arguments and the state of its result.
    Reduced,
}

/// The start of a value. Numbers are lengths or indices.
#[derive(BorshSerialize, BorshDeserialize)]
enum ValueHeader {
    Int(i64),
    Float(u64),
    Text(u32),
    Tuple(u32),
    Constant(u32),
    /// An object with a record of its own.
    Child,
}

/// The objects that a program defines once, such as its classes. They are written as an index.
pub(crate) struct Pickler {
    constants: Vec<PyObjectRef>,
    indices: BTreeMap<usize, u32>,
    /// The first constants are the classes whose instances consist only of their `__dict__`.
    plain_class_count: u32,
}

impl Pickler {
    pub(crate) fn new(plain_classes: Vec<PyObjectRef>, others: Vec<PyObjectRef>) -> Pickler {
        let count = plain_classes.len() as u32;
        let constants = [plain_classes, others].concat();
        let indices = constants
            .iter()
            .enumerate()
            .rev()
            .map(|(i, constant)| (constant.get_id(), i as u32))
            .collect();
        Pickler {
            constants,
            indices,
            plain_class_count: count,
        }
    }

    pub(crate) fn dump(&self, value: &PyObject, vm: &VirtualMachine) -> PyResult<Pickle> {
        self.dump_as(Root::Value, value, vm)
    }

    pub(crate) fn dump_as(
        &self,
        root: Root,
        value: &PyObject,
        vm: &VirtualMachine,
    ) -> PyResult<Pickle> {
        let mut heap = Heap::default();
        heap.set_root(root, Some(value.to_owned()), vm);
        Ok(heap.save(&Writes::default(), self, vm)?.patches)
    }

    pub(crate) fn load(&self, pickle: &[u8], vm: &VirtualMachine) -> PyResult {
        self.load_root(Root::Value, pickle, vm)
    }

    pub(crate) fn load_root(&self, root: Root, pickle: &[u8], vm: &VirtualMachine) -> PyResult {
        reader::read_root(root, pickle, &self.constants, vm)
    }
}

fn append_borsh(item: impl BorshSerialize, out: &mut Vec<u8>) {
    item.serialize(out)
        .expect("writing to a vector cannot fail");
}
