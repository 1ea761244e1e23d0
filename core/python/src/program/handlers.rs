//! Runs a handler of a process.

use super::memory::{LiveProcess, ProcessObjects, fresh_pickle};
use super::{Program, catch_failure, first_line};
use crate::api::{self, RunningHandler};
use crate::native::runtime_function;
use crate::pickle::Root;
use crate::{json, limits};
use lightcone_python_rpc::{DiskUpdate, Effect, Failure, HandlerResult, Input, MemoryUpdate, Step};
use rustpython_vm::builtins::PyDictRef;
use rustpython_vm::function::{FuncArgs, IntoFuncArgs};
use rustpython_vm::{PyObject, PyObjectRef, PyResult, VirtualMachine};
use std::rc::Rc;
use xxhash_rust::xxh64::xxh64;

/// Effects that are kept of a handler that fails, which may have made thousands in a loop.
const FAILED_EFFECTS_MAX: usize = 100;

/// The call that handles an input.
pub(super) struct BoundHandler {
    pub(super) handler: PyObjectRef,
    pub(super) args: FuncArgs,
    /// The program's own method that `handler` is or calls. Errors without a line are reported at
    /// its first one.
    user_method: PyObjectRef,
}

impl Program {
    /// Runs one handler. `None` if that needs the pickle.
    pub(crate) fn step(self: &Rc<Self>, step: Step, vm: &VirtualMachine) -> Option<HandlerResult> {
        let Step {
            environment,
            node,
            random,
            input,
            memory,
            revision,
        } = step;
        let is_start = matches!(input, Input::Start);
        let mut live = self.take_live(node.into(), memory.fingerprint);
        if memory.pickle.is_some() || is_start {
            live = None;
        }
        let pickle = if live.is_some() {
            None
        } else {
            Some(memory.pickle?)
        };
        api::begin_call(environment, random);
        self.take_writes();
        let objects = match &live {
            Some(live) => Ok(live.objects.clone()),
            None => self.load_for_handler(node, &input, pickle.as_deref().unwrap_or_default(), vm),
        };
        // Until a handler is found, an error belongs to the line that sent the message.
        let mut line = if let Input::Message { line, .. } = input {
            line
        } else {
            1
        };
        let mut process = None;
        let handled = objects
            .and_then(|objects| self.activate_process(node, &input, objects, vm))
            .and_then(|active| {
                let bound = self.bind_handler(process.insert(active), node, &input, vm)?;
                line = first_line(&bound.user_method, vm).unwrap_or(line);
                let result = bound.handler.call(bound.args, vm)?;
                if !vm.is_none(&result) {
                    runtime_function("_errors", "check_result", vm)?.call((result,), vm)?;
                }
                api::report_state(vm)
            });
        if api::take_has_read_identity() && live.is_some() {
            api::end_call();
            return None;
        }
        let saves_disk = limits::exceeded_limit().is_none();
        let saved = handled.and_then(|()| {
            let process = process.as_deref().expect("a handler has run");
            self.save_process(node, process, live, revision, vm)
                .or_else(|error| {
                    let attributes = process
                        .dict()
                        .map(|dict| dict.items_vec())
                        .unwrap_or_default();
                    let culprit = attributes
                        .into_iter()
                        .find(|(_, value)| self.pickler.dump(value, vm).is_err());
                    let args = (culprit.map(|(name, _)| name), error, line);
                    Err(self
                        .call_method("cannot_save", args, vm)?
                        .try_into_value(vm)?)
                })
        });
        let disk = match (&process, &saved) {
            (Some(process), Ok(_)) if own_disk(process, vm).is_some() => DiskUpdate::InMemory,
            (Some(process), _) if saves_disk => self.save_disk(process, vm),
            _ => DiskUpdate::Unchanged,
        };
        let memory = catch_failure(saved, line, vm);
        let narration = api::take_narration();
        let measured = api::take_measured();
        let marks = api::take_marks();
        let mut effects = api::end_call();
        effects
            .iter_mut()
            .filter(|(own_line, _)| *own_line == 0)
            .for_each(|(own_line, _)| *own_line = line);
        if memory.is_err() {
            effects.truncate(FAILED_EFFECTS_MAX);
        }
        if node == 0 && is_start && pickle.is_some_and(|disk| disk.is_empty()) {
            effects.splice(
                ..0,
                self.printed
                    .iter()
                    .cloned()
                    .map(|(line, text)| (line, Effect::Print { text })),
            );
        }
        Some(HandlerResult {
            line,
            effects,
            narration,
            measured,
            marks,
            disk,
            memory,
        })
    }

    /// Repeats a handler on a copy of its process, to find out when it writes to the disk. `None`
    /// without the pickle.
    pub(crate) fn disk_versions(
        self: &Rc<Self>,
        step: Step,
        vm: &VirtualMachine,
    ) -> Option<Result<Vec<u64>, Failure>> {
        let Step {
            environment,
            node,
            random,
            input,
            memory,
            ..
        } = step;
        let pickle = memory.pickle?;
        api::begin_call(environment, random);
        let repeat = || {
            let objects = self.load_for_handler(node, &input, &pickle, vm)?;
            let process = self.activate_process(node, &input, objects, vm)?;
            let bound = self.bind_handler(&process, node, &input, vm)?;
            api::watch_disk(self.disk_hash(&process, vm));
            bound.handler.call(bound.args, vm)?;
            let mut versions = api::take_disk_versions();
            versions.push(self.disk_hash(&process, vm));
            Ok(versions)
        };
        let versions = catch_failure(repeat(), 1, vm);
        api::end_call();
        Some(versions)
    }

    /// 0 if the process has no disk that can be saved.
    pub(crate) fn disk_hash(&self, process: &PyObject, vm: &VirtualMachine) -> u64 {
        self.pickle_disk(process, vm)
            .map_or(0, |pickle| xxh64(&pickle, 0))
    }

    fn pickle_disk(&self, process: &PyObject, vm: &VirtualMachine) -> PyResult<Vec<u8>> {
        process
            .get_attr("disk", vm)
            .and_then(|disk| self.pickler.dump_as(Root::Disk, &disk, vm))
    }

    /// Creates a process from its disk, or copies it from its memory.
    pub(super) fn load_for_handler(
        &self,
        node: u16,
        input: &Input,
        pickle: &[u8],
        vm: &VirtualMachine,
    ) -> PyResult<ProcessObjects> {
        if matches!(input, Input::Start) {
            let process = self.call_method("create", (node, self.load_disk(pickle, vm)?), vm)?;
            return Ok(ProcessObjects {
                process,
                variables: None,
            });
        }
        self.load_process(pickle, vm)
    }

    /// Makes a process the current one.
    pub(super) fn activate_process(
        self: &Rc<Self>,
        node: u16,
        input: &Input,
        ProcessObjects { process, variables }: ProcessObjects,
        vm: &VirtualMachine,
    ) -> PyResult {
        self.reset_globals(Some(node.into()), variables, vm)?;
        let state = if matches!(input, Input::Start) {
            "null".into()
        } else {
            api::state_json(&process, vm)?
        };
        let request = if let Input::Request { id, .. } = input {
            Some(*id)
        } else {
            None
        };
        api::begin_handler(
            RunningHandler {
                program: Rc::clone(self),
                process: process.clone(),
                node,
                request,
            },
            state,
        );
        Ok(process)
    }

    fn save_process(
        &self,
        node: u16,
        process: &PyObject,
        live: Option<LiveProcess>,
        revision: u64,
        vm: &VirtualMachine,
    ) -> PyResult<MemoryUpdate> {
        let variables = self
            .variables
            .as_ref()
            .map(|_| self.call_method("save", (), vm))
            .transpose()?;
        let mut live = LiveProcess::with_objects(
            live,
            ProcessObjects {
                process: process.to_owned(),
                variables,
            },
        );
        let update = live.save(
            own_disk(process, vm),
            Some(revision),
            &self.take_writes(),
            &self.pickler,
            vm,
        )?;
        self.keep_alive(node.into(), live);
        Ok(update)
    }

    /// The disk outlasts a handler that fails.
    fn save_disk(&self, process: &PyObject, vm: &VirtualMachine) -> DiskUpdate {
        let pickle = self.pickle_disk(process, vm);
        pickle.map_or(DiskUpdate::Unchanged, |pickle| {
            DiskUpdate::Separate(fresh_pickle(pickle))
        })
    }

    pub(super) fn bind_handler(
        &self,
        process: &PyObjectRef,
        node: u16,
        input: &Input,
        vm: &VirtualMachine,
    ) -> PyResult<BoundHandler> {
        let (prefix, name, sender, fields) = match input {
            Input::Start => {
                let user_method = self.call_method("start_method", (node,), vm)?;
                let handler = self.object.get_attr("start", vm)?;
                return Ok(BoundHandler {
                    handler,
                    args: (process.clone(), node).into_args(vm),
                    user_method,
                });
            }
            Input::Message {
                from, kind, fields, ..
            } => (
                "on_",
                kind,
                Some(self.names[usize::from(*from)].clone()),
                self.pickler.load(fields, vm)?,
            ),
            Input::Timeout { name, fields } => {
                ("after_", name, None, self.pickler.load(fields, vm)?)
            }
            Input::Request {
                operation, args, ..
            } => ("", operation, None, json::from_json(args, vm)?),
        };
        if let Some(adapter) = &self.adapter {
            let (handler, args) = adapter.bind(process, prefix, name, sender, fields, vm)?;
            return Ok(BoundHandler {
                user_method: handler.clone(),
                handler,
                args: args.into(),
            });
        }
        let mut args = FuncArgs::from(Vec::from_iter(sender.map(PyObjectRef::from)));
        for (name, value) in fields.try_into_value::<PyDictRef>(vm)? {
            args.kwargs.insert(name.try_into_value(vm)?, value);
        }
        let handler = self.find_handler(process, prefix, name, vm)?;
        Ok(BoundHandler {
            user_method: handler.clone(),
            handler,
            args,
        })
    }
}

/// `self.disk`, unless the program has made it a property or deleted it.
pub(super) fn own_disk(process: &PyObject, vm: &VirtualMachine) -> Option<PyObjectRef> {
    let name = vm.ctx.intern_str("disk");
    if process.class().has_attr(name) {
        return None;
    }
    process.dict()?.get_item_opt(name, vm).ok()?
}
