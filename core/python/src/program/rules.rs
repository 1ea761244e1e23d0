//! Evaluates rules. A process that a rule has changed is discarded, so the change has no effect.

use super::handlers::own_disk;
use super::memory::{LiveProcess, ProcessObjects};
use super::variables::VariableSet;
use super::{Program, Rule, catch_failure, first_line};
use crate::write_barrier::Writes;
use crate::{api, json, limits};
use lightcone_python_rpc::{Role, RuleVerdict, SavedProcess};
use rustpython_vm::builtins::{PyDictRef, PyStr};
use rustpython_vm::{AsObject, PyObjectRef, PyResult, VirtualMachine};

/// A process while a rule reads it.
struct BorrowedProcess {
    node: usize,
    live: LiveProcess,
    /// The class variables that it has as attributes meanwhile.
    attached: Vec<PyObjectRef>,
}

impl Program {
    /// `None` if that needs the pickles.
    pub(crate) fn check_rules(
        &self,
        rules: &[u32],
        saved: &[SavedProcess],
        vm: &VirtualMachine,
    ) -> Option<Vec<RuleVerdict>> {
        let rules = rules
            .iter()
            .filter_map(|index| self.rules.get(*index as usize));
        let verdicts = rules.map(|rule| self.check_rule(rule, saved, vm)).collect();
        api::end_call();
        verdicts
    }

    fn check_rule(
        &self,
        rule: &Rule,
        saved: &[SavedProcess],
        vm: &VirtualMachine,
    ) -> Option<RuleVerdict> {
        // Live objects save loading a pickle. Those of a crashed process are out of date.
        let mut live: Vec<Option<LiveProcess>> = Vec::new();
        let mut lacks_pickle = false;
        for (node, saved) in saved.iter().enumerate() {
            let mut process = self.take_live(node, saved.memory.fingerprint);
            if !saved.is_up {
                process = None;
            }
            let is_needed = saved.is_up || rule.takes_disks;
            lacks_pickle |= is_needed && process.is_none() && saved.memory.pickle.is_none();
            live.push(process);
        }
        if lacks_pickle {
            for (node, process) in live.into_iter().enumerate() {
                if let Some(process) = process {
                    self.keep_alive(node, process);
                }
            }
            return None;
        }

        let uses_live = live.iter().any(Option::is_some);
        let mut borrowed = Vec::new();
        limits::reset_usage();
        api::begin_rule();
        self.take_writes();
        let result = self
            .rule_arguments(rule, saved, live, &mut borrowed, vm)
            .and_then(|(args, changed)| {
                self.without_variables(&changed, || self.evaluate(rule, args, vm), vm)
            });
        // Live objects may share values that copies do not. So a rule that compares identities is
        // checked again, which uses copies now that the live objects are taken.
        if api::take_has_read_identity() && uses_live {
            return self.check_rule(rule, saved, vm);
        }

        let line = if result.is_err() {
            first_line(&rule.function, vm)
        } else {
            None
        };
        let verdict =
            catch_failure(result, line.unwrap_or(1), vm).unwrap_or_else(RuleVerdict::Failed);

        // A rule must not affect the run, so only the objects that it left unchanged stay alive.
        let writes = self.take_writes();
        for BorrowedProcess {
            node,
            live,
            attached,
        } in borrowed
        {
            if let Some(attributes) = live.objects.process.dict() {
                for name in &attached {
                    _ = attributes.del_item(&**name, vm);
                }
            }
            if live.is_saved(&writes, &self.pickler, vm) {
                self.keep_alive(node, live);
            }
        }
        Some(verdict)
    }

    /// The dict of processes and, if the rule takes it, that of disks. Also the variables that the
    /// processes have changed.
    fn rule_arguments(
        &self,
        rule: &Rule,
        saved: &[SavedProcess],
        live: Vec<Option<LiveProcess>>,
        borrowed: &mut Vec<BorrowedProcess>,
        vm: &VirtualMachine,
    ) -> PyResult<(Vec<PyDictRef>, VariableSet)> {
        self.reset_globals(None, None, vm)?;
        let processes = vm.ctx.new_dict();
        let disks = rule.takes_disks.then(|| vm.ctx.new_dict());
        let mut changed = VariableSet::new();
        for (node, ((name, saved), live)) in self.names.iter().zip(saved).zip(live).enumerate() {
            let pickle = saved.memory.pickle.as_deref().unwrap_or_default();
            if !saved.is_up {
                if let Some(disks) = &disks {
                    disks.set_item(&**name, self.load_disk(pickle, vm)?, vm)?;
                }
                continue;
            }
            let objects = live.as_ref().map_or_else(
                || self.load_process(pickle, vm),
                |live| Ok(live.objects.clone()),
            )?;
            changed.extend(self.changed_variables(node, saved.memory.fingerprint, &objects, vm)?);
            let live = live.or_else(|| self.track(&objects, vm));
            let attached = self.attach_variables(&objects, vm)?;
            borrowed.extend(live.map(|live| BorrowedProcess {
                node,
                live,
                attached,
            }));
            if let Some(disks) = &disks {
                disks.set_item(&**name, objects.process.get_attr("disk", vm)?, vm)?;
            }
            processes.set_item(&**name, objects.process, vm)?;
        }
        Ok(([processes].into_iter().chain(disks).collect(), changed))
    }

    /// Starts watching a new copy, so that later calls can use it too.
    fn track(&self, objects: &ProcessObjects, vm: &VirtualMachine) -> Option<LiveProcess> {
        let can_keep = self.has_exact_copies && !matches!(self.role, Role::Tests { .. });
        let mut live = can_keep.then(|| LiveProcess::with_objects(None, objects.clone()))?;
        live.save(
            own_disk(&objects.process, vm),
            None,
            &Writes::default(),
            &self.pickler,
            vm,
        )
        .ok()
        .map(|_| live)
    }

    fn evaluate(
        &self,
        rule: &Rule,
        args: Vec<PyDictRef>,
        vm: &VirtualMachine,
    ) -> PyResult<RuleVerdict> {
        let processes = args[0].clone();
        let result = match rule
            .function
            .call(Vec::from_iter(args.into_iter().map(PyObjectRef::from)), vm)
        {
            Ok(result) => result,
            Err(error) => {
                match self
                    .call_method("missing_process", (error.clone(), processes), vm)?
                    .try_into_value(vm)?
                {
                    Some(name) => return Ok(RuleVerdict::Skipped(name)),
                    None => self.call_method("rule_raised", (error,), vm)?,
                }
            }
        };
        // These are true whatever they contain, as in `return False, "why"` or a generator without
        // `all`.
        if [vm.ctx.types.tuple_type, vm.ctx.types.generator_type]
            .iter()
            .any(|class| result.class().is(*class))
        {
            let class = result.class().name();
            return Err(vm.new_type_error(format!(
                "a rule returns True, False or a sentence, not a {class}"
            )));
        }
        Ok(match result.downcast_ref::<PyStr>() {
            Some(sentence) if sentence.is_empty() => RuleVerdict::Holds,
            Some(sentence) => {
                RuleVerdict::Violated(Some(json::one_line(&sentence.to_string_lossy())))
            }
            None if vm.is_none(&result) || result.clone().is_true(vm)? => RuleVerdict::Holds,
            None => RuleVerdict::Violated(None),
        })
    }
}
