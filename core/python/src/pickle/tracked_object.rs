//! One mutable object with its record, and the references that show whether it has changed since.

use super::{BYTES_MAX, DEPTH_MAX, ObjectKind, Patch, Pickler, ValueHeader, append_borsh};
use crate::native::runtime_function;
use rustpython_vm::builtins::{
    PyBaseExceptionRef, PyDict, PyFloat, PyInt, PyList, PySet, PyStr, PyTuple, PyTypeRef,
};
use rustpython_vm::object::Traverse;
use rustpython_vm::{AsObject, PyObject, PyObjectRef, PyResult, VirtualMachine};
use xxhash_rust::xxh64::xxh64;

/// The levels of containers that `reduce` builds around an object's contents.
const REDUCTION_DEPTH_MAX: usize = 4;

pub(super) struct TrackedObject {
    pub(super) object: PyObjectRef,
    /// `None` until the record is written.
    class: Option<PyTypeRef>,
    kind: ObjectKind,
    items: Vec<Item>,
    bytes: Vec<u8>,
    pub(super) children: Vec<Child>,
    /// Of `bytes`.
    pub(super) hash: u64,
    /// The levels of nesting below the object, without those in its children.
    pub(super) height: u32,
}

/// An element, a key or a value, with the state of the record after it.
struct Item {
    /// Keeps the object alive, so that no other gets its address.
    value: PyObjectRef,
    bytes: u32,
    children: u32,
    height: u32,
}

/// A reference to another tracked object.
#[derive(Clone, Copy)]
pub(super) struct Child {
    pub(super) record: u32,
    /// 1, plus the tuples around it.
    pub(super) depth: u32,
}

/// How an object differs from its record.
pub(super) struct Change {
    kind: ObjectKind,
    kept: usize,
    added: Vec<PyObjectRef>,
}

/// What writing a record needs from the heap.
pub(super) trait RecordContext {
    /// The number of an object's record, which may be new.
    fn record_of(&mut self, object: &PyObject) -> u32;
    /// Notes a value that behaves differently from its copy.
    fn note_inexact_copy(&mut self);
}

pub(super) fn too_deep_error(vm: &VirtualMachine) -> PyBaseExceptionRef {
    vm.new_recursion_error(format!(
        "the value is nested more than {DEPTH_MAX} levels deep"
    ))
}

pub(super) fn too_large_error(vm: &VirtualMachine) -> PyBaseExceptionRef {
    vm.new_memory_error("the value is larger than 4 MB")
}

fn kind_of(object: &PyObject, pickler: &Pickler, vm: &VirtualMachine) -> ObjectKind {
    let class = object.class();
    let types = &vm.ctx.types;
    if class.is(types.list_type) {
        ObjectKind::List
    } else if class.is(types.set_type) {
        ObjectKind::Set
    } else if class.is(types.dict_type) {
        ObjectKind::Dict
    } else {
        let index = pickler.indices.get(&class.get_id());
        let plain_index =
            index.filter(|index| **index < pickler.plain_class_count && object.dict().is_some());
        plain_index.map_or(ObjectKind::Reduced, |index| ObjectKind::Instance(*index))
    }
}

/// Whether an object of the kind [`ObjectKind::Reduced`] cannot change.
fn is_immutable(object: &PyObject, vm: &VirtualMachine) -> bool {
    let types = &vm.ctx.types;
    [types.int_type, types.bytes_type, types.frozenset_type]
        .iter()
        .any(|class| object.class().is(*class))
        || (object.downcastable::<PyTuple>() && object.dict().is_none())
}

/// Whether two results of `reduce` describe the same state. It builds new containers each time.
fn is_same_reduction(old: &PyObject, new: &PyObject, depth: usize, vm: &VirtualMachine) -> bool {
    let types = &vm.ctx.types;
    let is_class = |class| old.class().is(class) && new.class().is(class);
    // Only its container and this function refer to it, so the program cannot change it.
    let is_temporary =
        || [types.list_type, types.dict_type].into_iter().any(is_class) && new.strong_count() <= 2;
    if old.is(new) {
        true
    } else if [types.int_type, types.str_type].into_iter().any(is_class) {
        vm.bool_eq(old, new).unwrap_or(false)
    } else if depth < REDUCTION_DEPTH_MAX && (is_class(types.tuple_type) || is_temporary()) {
        let old = old.gc_get_referents();
        let new = new.gc_get_referents();
        old.len() == new.len()
            && old
                .iter()
                .zip(&new)
                .all(|(old, new)| is_same_reduction(old, new, depth + 1, vm))
    } else {
        false
    }
}

impl TrackedObject {
    pub(super) fn new(object: PyObjectRef) -> TrackedObject {
        let (items, bytes, children) = Default::default();
        TrackedObject {
            object,
            class: None,
            kind: ObjectKind::Reduced,
            items,
            bytes,
            children,
            hash: 0,
            height: 0,
        }
    }

    /// What counts towards the limit of a value's size. Trace hashes cover the event at which that
    /// is exceeded.
    pub(super) fn size(&self) -> usize {
        self.bytes.len() - self.children.len()
            + if self.kind == ObjectKind::Reduced {
                0
            } else {
                size_of::<u32>()
            }
    }

    pub(super) fn is_new(&self) -> bool {
        self.class.is_none()
    }

    /// Whether it belongs to a library, whose code may change it and its contents at any time.
    pub(super) fn is_opaque(&self, vm: &VirtualMachine) -> bool {
        self.kind == ObjectKind::Reduced && !is_immutable(&self.object, vm)
    }

    /// How many of the first children are needed to create the object.
    pub(super) fn argument_count(&self) -> usize {
        if self.kind == ObjectKind::Reduced {
            self.items[1].children as usize
        } else {
            0
        }
    }

    /// `None` if the record is up to date.
    pub(super) fn find_change(
        &self,
        pickler: &Pickler,
        vm: &VirtualMachine,
    ) -> PyResult<Option<Change>> {
        let object = &*self.object;
        let is_same_class = self
            .class
            .as_ref()
            .is_some_and(|class| object.class().is(class));
        let (kind, known) = if is_same_class {
            (self.kind, &*self.items)
        } else {
            (kind_of(object, pickler, vm), &[][..])
        };

        // A change is the number of leading items that stay, and all items after them. So appending
        // to a long log makes a small patch.
        let mut kept = 0;
        let mut added = Vec::new();
        let mut compare = |value: &PyObject| {
            if added.is_empty() && known.get(kept).is_some_and(|item| item.value.is(value)) {
                kept += 1;
            } else {
                added.push(value.to_owned());
            }
        };
        match kind {
            ObjectKind::List => object
                .downcast_ref::<PyList>()
                .iter()
                .for_each(|list| list.borrow_vec().iter().for_each(|v| compare(v))),
            ObjectKind::Set => object
                .downcast_ref::<PySet>()
                .iter()
                .for_each(|set| PySet::traverse(set, &mut compare)),
            ObjectKind::Dict => object
                .downcast_ref::<PyDict>()
                .iter()
                .for_each(|dict| PyDict::traverse(dict, &mut compare)),
            ObjectKind::Instance(_) => object
                .dict()
                .iter()
                .for_each(|dict| PyDict::traverse(dict, &mut compare)),
            ObjectKind::Reduced if is_same_class && is_immutable(object, vm) => return Ok(None),
            ObjectKind::Reduced => {
                let reduced =
                    runtime_function("_values", "reduce", vm)?.call((object.to_owned(),), vm)?;
                added = vm.extract_elements_with(&reduced, Ok)?;
                if is_same_class
                    && known
                        .iter()
                        .zip(&added)
                        .all(|(old, new)| is_same_reduction(&old.value, new, 0, vm))
                {
                    return Ok(None);
                }
            }
        }

        if is_same_class && kept == known.len() && added.is_empty() {
            return Ok(None);
        }
        Ok(Some(Change { kind, kept, added }))
    }

    /// Brings the record up to date, and appends the patch for that to `patches`.
    pub(super) fn apply_change(
        &mut self,
        Change { kind, kept, added }: Change,
        record: u32,
        mut writer: ValueWriter<'_, impl RecordContext>,
        patches: &mut Vec<u8>,
    ) -> PyResult<()> {
        self.items.truncate(kept);
        let (kept_bytes, kept_children) = self
            .items
            .last()
            .map_or((0, 0), |item| (item.bytes, item.children));
        self.bytes.truncate(kept_bytes as usize);
        self.children.truncate(kept_children as usize);
        self.class = Some(self.object.class().to_owned());
        self.kind = kind;
        self.bytes.reserve(16 * added.len());
        self.items.reserve(added.len());
        if kept == 0 {
            append_borsh(kind, &mut self.bytes);
        }
        let mut height = self.items.last().map_or(0, |item| item.height);
        for value in added {
            height = height.max(writer.write_value(&value, 1, self)?);
            self.items.push(Item {
                value,
                bytes: self.bytes.len() as u32,
                children: self.children.len() as u32,
                height,
            });
        }
        if self.has_inexact_copy(writer.vm) {
            writer.context.note_inexact_copy();
        }
        self.hash = xxh64(&self.bytes, 0);
        self.height = height;
        self.write_patch(record, kept_bytes, kept_children, patches);
        Ok(())
    }

    /// The copy of an iterator is detached from its dict or set, that of an exception has no
    /// traceback, and that of an instance has a `__dict__` of its own.
    fn has_inexact_copy(&self, vm: &VirtualMachine) -> bool {
        let object = &self.object;
        match self.kind {
            ObjectKind::Instance(_) => object
                .dict()
                .is_some_and(|dict| dict.as_object().strong_count() > 2),
            ObjectKind::Reduced => {
                object.class().slots.iternext.load().is_some()
                    || object.fast_isinstance(vm.ctx.exceptions.base_exception_type)
            }
            ObjectKind::List | ObjectKind::Set | ObjectKind::Dict => false,
        }
    }

    pub(super) fn write_patch(
        &self,
        record: u32,
        kept_bytes: u32,
        kept_children: u32,
        patches: &mut Vec<u8>,
    ) {
        let bytes = &self.bytes[kept_bytes as usize..];
        let children = Vec::from_iter(
            self.children[kept_children as usize..]
                .iter()
                .map(|child| child.record),
        );
        append_borsh(
            Patch {
                record,
                kept_bytes,
                kept_children,
                bytes,
                children,
            },
            patches,
        );
    }
}

pub(super) struct ValueWriter<'a, C> {
    pub(super) context: &'a mut C,
    pub(super) pickler: &'a Pickler,
    pub(super) vm: &'a VirtualMachine,
}

impl<C: RecordContext> ValueWriter<'_, C> {
    /// Appends a value to a record, and returns the depth of its deepest part.
    fn write_value(
        &mut self,
        value: &PyObject,
        depth: u32,
        to: &mut TrackedObject,
    ) -> PyResult<u32> {
        let vm = self.vm;
        let mut deepest = depth;
        if depth as usize > DEPTH_MAX + 1 {
            return Err(too_deep_error(vm));
        }
        if let Some(text) = value.downcast_ref_if_exact::<PyStr>(vm) {
            if text.to_str().is_none() {
                self.context.note_inexact_copy();
            }
            let text = text.to_string_lossy();
            append_borsh(ValueHeader::Text(text.len() as u32), &mut to.bytes);
            to.bytes.extend(text.as_bytes());
        } else if let Some(int) = value
            .downcast_ref_if_exact::<PyInt>(vm)
            .and_then(|n| n.as_bigint().try_into().ok())
        {
            append_borsh(ValueHeader::Int(int), &mut to.bytes);
        } else if let Some(float) = value.downcast_ref_if_exact::<PyFloat>(vm) {
            // A list contains a NaN only if it is the same object.
            if float.to_f64().is_nan() {
                self.context.note_inexact_copy();
            }
            append_borsh(ValueHeader::Float(float.to_f64().to_bits()), &mut to.bytes);
        } else if let Some(tuple) = value.downcast_ref_if_exact::<PyTuple>(vm) {
            append_borsh(ValueHeader::Tuple(tuple.len() as u32), &mut to.bytes);
            for item in tuple.as_slice() {
                deepest = deepest.max(self.write_value(item, depth + 1, to)?);
            }
        } else if let Some(index) = self.pickler.indices.get(&value.get_id()) {
            append_borsh(ValueHeader::Constant(*index), &mut to.bytes);
        } else {
            append_borsh(ValueHeader::Child, &mut to.bytes);
            to.children.push(Child {
                record: self.context.record_of(value),
                depth,
            });
        }
        if to.bytes.len() > BYTES_MAX {
            Err(too_large_error(vm))
        } else {
            Ok(deepest)
        }
    }
}
