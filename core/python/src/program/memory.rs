//! Keeps the objects of each process alive between calls, so that an event costs only what it
//! changes.
//!
//! The simulator may go back to any earlier memory, and the objects are then copied from its
//! pickle. A run must not depend on when that happens, so objects are kept only while no code can
//! tell them from a copy.

use super::{Program, export};
use crate::pickle::{Heap, Pickler, Root};
use crate::write_barrier::{self, Writes};
use lightcone_python_rpc::{MemoryUpdate, Pickle, Role};
use rustpython_vm::{PyObjectRef, PyResult, VirtualMachine};
use xxhash_rust::xxh64::xxh64;

/// A process's object and its copy of the global and class variables.
#[derive(Clone)]
pub(super) struct ProcessObjects {
    pub(super) process: PyObjectRef,
    pub(super) variables: Option<PyObjectRef>,
}

pub(super) struct LiveProcess {
    pub(super) objects: ProcessObjects,
    heap: Heap,
    fingerprint: u64,
    /// The pickle that the heap's patches extend, if the simulator has it.
    pickle: Option<PickleRevision>,
}

#[derive(Clone, Copy)]
struct PickleRevision {
    revision: u64,
    length: usize,
}

/// A pickle that no heap belongs to.
pub(super) fn fresh_pickle(bytes: Pickle) -> MemoryUpdate {
    let hash = xxh64(&bytes, 0);
    MemoryUpdate {
        fingerprint: hash,
        revision: hash,
        is_patch: false,
        bytes,
    }
}

impl LiveProcess {
    /// `earlier` is the same process before a handler.
    pub(super) fn with_objects(
        earlier: Option<LiveProcess>,
        objects: ProcessObjects,
    ) -> LiveProcess {
        match earlier {
            Some(earlier) => LiveProcess { objects, ..earlier },
            None => LiveProcess {
                objects,
                heap: Heap::default(),
                fingerprint: 0,
                pickle: None,
            },
        }
    }

    /// Records the changes. `revision` is the pickle that the simulator has; without it, the result
    /// is not passed on.
    pub(super) fn save(
        &mut self,
        disk: Option<PyObjectRef>,
        revision: Option<u64>,
        writes: &Writes,
        pickler: &Pickler,
        vm: &VirtualMachine,
    ) -> PyResult<MemoryUpdate> {
        let ProcessObjects { process, variables } = self.objects.clone();
        let value = variables.map_or(process.clone(), |variables| {
            vm.new_pyobj((process, variables))
        });
        let is_new = self.heap.is_empty();
        self.heap.set_root(Root::Value, Some(value), vm);
        self.heap.set_root(Root::Disk, disk, vm);
        let saved = self.heap.save(writes, pickler, vm)?;
        // Replacing a pickle when it has doubled keeps the cost for each event constant.
        let is_short =
            |base: &PickleRevision| base.length + saved.patches.len() <= 2 * saved.complete_bytes();
        let base = self
            .pickle
            .filter(|base| Some(base.revision) == revision)
            .filter(is_short);
        let bytes = if base.is_some() || is_new {
            saved.patches
        } else {
            self.heap.pickle()
        };
        let extended = match base {
            Some(base) if bytes.is_empty() => base,
            Some(base) => PickleRevision {
                revision: xxh64(&bytes, base.revision),
                length: base.length + bytes.len(),
            },
            None => PickleRevision {
                revision: xxh64(&bytes, 0),
                length: bytes.len(),
            },
        };
        self.fingerprint = saved.fingerprint;
        self.pickle = revision.map(|_| extended);
        Ok(MemoryUpdate {
            fingerprint: saved.fingerprint,
            revision: extended.revision,
            is_patch: base.is_some(),
            bytes,
        })
    }

    pub(super) fn is_saved(&self, writes: &Writes, pickler: &Pickler, vm: &VirtualMachine) -> bool {
        self.heap.is_saved(writes, pickler, vm)
    }

    pub(super) fn has_exact_copy(&self) -> bool {
        self.heap.has_exact_copy()
    }
}

impl Program {
    /// What the program may have changed since this was last asked.
    pub(super) fn take_writes(&self) -> Writes {
        let mut writes = write_barrier::take_writes();
        writes.is_everything |= self.has_unseen_writes;
        writes
    }

    /// While code uses a process, it is not in the table. So a panic leaves no half-changed one
    /// behind.
    pub(super) fn take_live(&self, node: usize, fingerprint: u64) -> Option<LiveProcess> {
        self.live
            .borrow_mut()
            .get_mut(node)?
            .take()
            .filter(|live| live.fingerprint == fingerprint)
    }

    pub(super) fn keep_alive(&self, node: usize, live: LiveProcess) {
        if self.has_exact_copies && live.has_exact_copy() {
            self.live.borrow_mut()[node] = Some(live);
        }
    }

    pub(super) fn load_process(
        &self,
        pickle: &[u8],
        vm: &VirtualMachine,
    ) -> PyResult<ProcessObjects> {
        if matches!(self.role, Role::Tests { .. }) {
            return Ok(ProcessObjects {
                process: export::import(pickle, vm)?,
                variables: None,
            });
        }
        let loaded = self.pickler.load(pickle, vm)?;
        if self.variables.is_none() {
            return Ok(ProcessObjects {
                process: loaded,
                variables: None,
            });
        }
        Ok(ProcessObjects {
            process: loaded.get_item(&0, vm)?,
            variables: Some(loaded.get_item(&1, vm)?),
        })
    }

    pub(super) fn load_disk(&self, pickle: &[u8], vm: &VirtualMachine) -> PyResult {
        match self.role {
            Role::Tests { .. } => export::import(pickle, vm),
            _ if pickle.is_empty() => Ok(vm.ctx.new_dict().into()),
            _ => self.pickler.load_root(Root::Disk, pickle, vm),
        }
    }

    /// Gives a process its class variables as attributes, and returns the names that it did not
    /// have.
    pub(super) fn attach_variables(
        &self,
        objects: &ProcessObjects,
        vm: &VirtualMachine,
    ) -> PyResult<Vec<PyObjectRef>> {
        let Some(variables) = &objects.variables else {
            return Ok(Vec::new());
        };
        self.call_method("attach", (objects.process.clone(), variables.clone()), vm)?
            .try_into_value(vm)
    }

    /// A copy of a process, for code that reads only this one. That code sees the process's own
    /// variables, and `node` as `me`.
    pub(super) fn load_for_reading(
        &self,
        node: Option<usize>,
        pickle: &[u8],
        vm: &VirtualMachine,
    ) -> PyResult {
        // Loading may run the program's code, which must not see what another call has left.
        self.reset_globals(node, None, vm)?;
        let objects = self.load_process(pickle, vm)?;
        self.attach_variables(&objects, vm)?;
        if let Some(variables) = objects.variables {
            self.call_method("restore", (variables,), vm)?;
        }
        Ok(objects.process)
    }
}
