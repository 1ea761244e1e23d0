//! Evaluates a program's rules, and reports its errors as violations.
//!
//! A *step* is one run of a handler, which may produce several records, and its *actor* is the
//! process that runs it. *Safety* rules are evaluated after each step or crash, and *liveness*
//! rules once the run has settled.

mod assumptions;
mod linearizability;
mod observations;

use crate::description::Description;
use crate::interpreter::memory::StoredProcess;
use crate::protocol::note::NoteContent;
use crate::protocol::setup::{ProgramLab, Settings};
use crate::protocol::{Python, stored_process};
use crate::recorded_verdict::{RecordedVerdict, extend_fingerprint, initial_fingerprint};
use crate::spec::{LINEARIZABLE, NO_ERRORS};
use assumptions::{FaultCheck, broken_assumption};
use lightcone_protocol::{
    BrokenAssumption, CheckContext, Context, ProcessView, RuleViolation, RuleViolations,
    StateCheck, UncheckedRule,
};
use lightcone_python_rpc::{Call, Environment, Failure, RuleVerdict, SavedProcess};
use lightcone_spec::{ProgramError, Rule, RuleKind};
use lightcone_trace::{NodeId, RecordId, RecordKind};
use linearizability::LinearizabilityCheck;
use observations::Observer;
use std::collections::BTreeMap;

/// Checks all rules of a program.
#[derive(Clone, Default)]
pub(crate) struct ProgramRuleCheck {
    /// The rules that were violated or have failed. Evaluating them again could take seconds for
    /// each event.
    finished_rules: Vec<&'static str>,
    latest_record: RecordId,
    /// The time of the latest record.
    now_us: u64,
    /// For each process, its latest change of state, delivery or reply after the start.
    last_changes: BTreeMap<NodeId, RecordId>,
    /// The rules that were skipped or have failed, each with the first reason.
    skipped: BTreeMap<&'static str, String>,
    /// Whether the safety rules have been evaluated, which needs all processes to have started.
    has_evaluated: bool,
    /// Whether a process has done anything but start.
    has_events: bool,
    linearizability: LinearizabilityCheck,
    /// A violation of linearizability that is not reported until its step ends. The program's own
    /// rules say more about the cause, so they are reported first.
    not_linearizable: Option<RuleViolation>,
    observer: Observer,
    faults: FaultCheck,
    /// At most one fault, and one of the program's `assuming_` functions.
    broken_assumptions: Vec<BrokenAssumption>,
    /// Set once an `assuming_` function is false or has failed.
    are_assumptions_finished: bool,
    /// The fingerprint of the run so far, if the tests file has a recorded verdict.
    fingerprint: Option<u64>,
    /// The first exception outside a tests file.
    raised_error: Option<ProgramError>,
}

impl StateCheck<Python> for ProgramRuleCheck {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, Python>,
        processes: &[ProcessView<'_, Python>],
        id: RecordId,
    ) -> RuleViolations {
        let record = cx.history.trace.record(id);
        let note = cx.history.note(record);
        self.latest_record = id;
        self.now_us = record.at_us;
        self.observer.observe(cx, processes, record);

        // Report only the first fault that the program does not expect. In a tests file, `FAULTS`
        // lists the faults to add to its scenarios, which may contain others, so skip the check.
        if cx.ctx.setup.lab.tests.is_none()
            && self
                .broken_assumptions
                .iter()
                .all(|assumption| !assumption.is_fault)
        {
            self.broken_assumptions
                .extend(self.faults.observe(cx, processes, id));
        }
        let Settings {
            lab, environment, ..
        } = &cx.ctx.setup;
        if lab.recorded_verdict.is_some() {
            let initial = || {
                initial_fingerprint(&lab.source.text, &environment.settings, &environment.broken)
            };
            self.fingerprint = Some(extend_fingerprint(
                self.fingerprint.unwrap_or_else(initial),
                record,
            ));
        }
        if matches!(
            record.kind,
            RecordKind::State | RecordKind::Deliver | RecordKind::Reply
        ) && record.at_us > 0
        {
            self.last_changes.insert(record.node, id);
        }
        self.has_events |=
            note.is_some() && !matches!(record.kind, RecordKind::Boot | RecordKind::Restart);

        // Report an exception in a handler, followed by any violation that was waiting.
        if let Some(note) = note
            && let NoteContent::Error(error) = &note.content
        {
            let line = note.line;
            self.note_error(line, error);
            let explain = format!(
                "{} failed on line {line}: {error}",
                cx.ctx.name(record.node)
            );
            let mut findings = vec![(
                NO_ERRORS,
                RuleViolation {
                    explain,
                    events: vec![id],
                },
            )];
            if let Some(violation) = self.not_linearizable.take() {
                findings.push((LINEARIZABLE, violation));
            }
            return findings;
        }

        let has_step_ended =
            record.kind == RecordKind::Crash || note.is_some_and(|note| note.is_last);
        let all_started = processes.iter().all(|process| process.durable.starts > 0);
        let mut findings = Vec::new();
        if has_step_ended && all_started {
            self.has_evaluated = true;
            findings = self.evaluate(cx.ctx, processes, Some(record.node));
            findings.extend(self.evaluate_assumptions(cx.ctx, processes));
            self.observer.mark_checked();
        }

        if let Some(violation) = self.linearizability.observe(cx, id) {
            self.not_linearizable = Some(violation);
        }
        if has_step_ended && let Some(violation) = self.not_linearizable.take() {
            findings.push((LINEARIZABLE, violation));
        }
        findings
    }

    fn settled(
        &mut self,
        cx: &CheckContext<'_, Python>,
        processes: &[ProcessView<'_, Python>],
    ) -> RuleViolations {
        let mut findings = self.evaluate(cx.ctx, processes, None);
        findings.extend(
            self.linearizability
                .check_all(cx.ctx)
                .map(|violation| (LINEARIZABLE, violation)),
        );
        findings
    }

    fn unchecked(&self, ctx: &Context<Python>) -> Vec<UncheckedRule> {
        let mut unchecked = Vec::new();
        for rule in ctx.setup.lab.spec.rules {
            if let Some(reason) = self.unchecked_reason(ctx, rule) {
                unchecked.push(UncheckedRule {
                    rule: rule.name,
                    reason,
                });
            }
        }
        unchecked
    }

    fn broken_assumptions(&self) -> &[BrokenAssumption] {
        &self.broken_assumptions
    }

    fn raised_error(&self) -> Option<&ProgramError> {
        self.raised_error.as_ref()
    }
}

impl ProgramRuleCheck {
    fn note_error(&mut self, line: u32, message: &str) {
        self.raised_error.get_or_insert_with(|| ProgramError {
            line,
            message: message.into(),
        });
    }

    /// Evaluates the safety rules after a step of `actor` or, without one, the liveness rules.
    fn evaluate(
        &mut self,
        ctx: &Context<Python>,
        processes: &[ProcessView<'_, Python>],
        actor: Option<NodeId>,
    ) -> RuleViolations {
        let lab = &ctx.setup.lab;
        let kind = if actor.is_some() {
            RuleKind::Safety
        } else {
            RuleKind::Liveness
        };
        if let Some(verdict) = lab.recorded_verdict {
            return self.repeat_verdict(lab, verdict, kind);
        }
        let program_rules =
            &lab.spec.rules[..lab.description.safety.len() + lab.description.liveness.len()];
        let is_due = |rule: &Rule| rule.sort == kind && !self.finished_rules.contains(&rule.name);
        let (indices, mut rules): (Vec<u32>, Vec<&Rule>) =
            (0..).zip(program_rules).filter(|(_, r)| is_due(r)).unzip();
        if rules.is_empty() {
            return Vec::new();
        }
        let saved = match self.processes_for_rules(ctx, processes) {
            Ok(saved) => saved,
            Err(explain) => {
                self.finished_rules
                    .extend(rules.iter().map(|rule| rule.name));
                self.skipped.extend(
                    rules
                        .iter()
                        .map(|rule| (rule.name, "the variables could not be read".into())),
                );
                return vec![(
                    NO_ERRORS,
                    RuleViolation {
                        explain,
                        events: vec![self.latest_record],
                    },
                )];
            }
        };
        let verdicts = self
            .call_rules(ctx, indices, processes, saved)
            .unwrap_or_else(|failure| {
                // The interpreter broke down, so no rule has a verdict.
                self.skipped.extend(
                    rules
                        .iter()
                        .map(|rule| (rule.name, "the interpreter broke down".into())),
                );
                rules = vec![rule_at_line(lab.description, &rules, failure.line)];
                vec![RuleVerdict::Failed(failure)]
            });
        let mut findings = Vec::new();
        for (rule, verdict) in rules.into_iter().zip(verdicts) {
            let (name, explain) = match verdict {
                RuleVerdict::Holds => continue,
                RuleVerdict::Skipped(id) => {
                    let process = lab
                        .processes
                        .iter()
                        .position(|process| process.name == id)
                        .map_or(&id, |i| &ctx.names[i]);
                    self.skipped
                        .entry(rule.name)
                        .or_insert_with(|| format!("it was skipped while {process} was down"));
                    continue;
                }
                RuleVerdict::Violated(Some(sentence)) => (rule.name, sentence),
                RuleVerdict::Violated(None) => {
                    let when = actor.map_or("at the end".into(), |node| {
                        format!("after this event at {}", ctx.name(node))
                    });
                    (
                        rule.name,
                        format!("“{}” is false {when}.", rule.says.trim_end_matches('.')),
                    )
                }
                RuleVerdict::Failed(Failure { line, error }) => {
                    let line = if lab.tests.is_some() {
                        format!("{line} of the tests")
                    } else {
                        self.note_error(line, &error);
                        line.to_string()
                    };
                    self.skipped
                        .insert(rule.name, format!("it failed on line {line}"));
                    (
                        NO_ERRORS,
                        format!("The rule {} failed on line {line}: {error}", rule.name),
                    )
                }
            };
            self.finished_rules.push(rule.name);
            findings.push((
                name,
                RuleViolation {
                    events: self.blamed_records(ctx, processes, actor, &explain),
                    explain,
                },
            ));
        }
        findings
    }

    /// Why a rule has not been checked, or `None` if it has.
    fn unchecked_reason(&self, ctx: &Context<Python>, rule: &Rule) -> Option<String> {
        let ProgramLab {
            description,
            recorded_verdict,
            ..
        } = ctx.setup.lab;
        let is_recorded = recorded_verdict.is_some_and(|verdict| verdict.rule == rule.name);
        if is_recorded && rule.name != NO_ERRORS {
            return Some("the tests are hidden, and only the graded run has a verdict".into());
        }
        let has_handler_run = self.has_events || description.has_start;
        if !self.has_evaluated || !has_handler_run {
            return Some("no handler has run".into());
        }
        if rule.name == LINEARIZABLE && description.history.is_some() {
            if self.not_linearizable.is_some() {
                return Some("the current step has not ended".into());
            }
            return self.linearizability.unchecked_reason(ctx);
        }
        self.skipped.get(rule.name).cloned()
    }

    /// The recorded violation, once the run has reached the point at which it was found.
    fn repeat_verdict(
        &self,
        lab: &ProgramLab,
        verdict: &RecordedVerdict,
        kind: RuleKind,
    ) -> RuleViolations {
        let is_due = Some(verdict.fingerprint) == self.fingerprint
            && verdict.is_liveness == (kind == RuleKind::Liveness);
        if !is_due {
            return Vec::new();
        }

        let events = verdict
            .events
            .iter()
            .copied()
            .filter(|id| *id <= self.latest_record)
            .collect();
        let violation = RuleViolation {
            explain: verdict.explain.clone(),
            events,
        };
        let rule = lab.spec.rule(&verdict.rule);
        Vec::from_iter(rule.map(|rule| (rule.name, violation)))
    }

    /// Notes the first `assuming_` function that is false. An exception in one is a violation.
    fn evaluate_assumptions(
        &mut self,
        ctx: &Context<Python>,
        processes: &[ProcessView<'_, Python>],
    ) -> Option<(&'static str, RuleViolation)> {
        let description = ctx.setup.lab.description;
        if description.assumptions.is_empty() || self.are_assumptions_finished {
            return None;
        }
        // The assumptions are numbered after the safety and liveness rules.
        let first = (description.safety.len() + description.liveness.len()) as u32;
        let indices = (first..).take(description.assumptions.len()).collect();
        let saved = self.processes_for_rules(ctx, processes).ok()?;
        let verdicts = self.call_rules(ctx, indices, processes, saved);
        let verdicts = verdicts.unwrap_or_else(|failure| vec![RuleVerdict::Failed(failure)]);
        let help = ctx.setup.lab.spec.program?.assumptions;
        for ((assumption, help), verdict) in description.assumptions.iter().zip(help).zip(verdicts)
        {
            self.are_assumptions_finished =
                matches!(verdict, RuleVerdict::Violated(_) | RuleVerdict::Failed(_));
            match verdict {
                RuleVerdict::Holds | RuleVerdict::Skipped(_) => {}
                RuleVerdict::Violated(cause) => {
                    let cause = cause.unwrap_or_default();
                    self.broken_assumptions.push(broken_assumption(
                        self.latest_record,
                        help,
                        &cause,
                        false,
                    ));
                    break;
                }
                RuleVerdict::Failed(Failure { line, error }) => {
                    if ctx.setup.lab.tests.is_none() {
                        self.note_error(line, &error);
                    }
                    let explain = format!(
                        "The assumption {} failed on line {line}: {error}",
                        assumption.name
                    );
                    return Some((
                        NO_ERRORS,
                        RuleViolation {
                            explain,
                            events: vec![self.latest_record],
                        },
                    ));
                }
            }
        }
        None
    }

    /// The environment of a call. Unless the call reads the time, the time is set to 0, so that the
    /// cache can answer after events that change nothing.
    fn environment(&self, ctx: &Context<Python>, reads_time: bool) -> Environment {
        Environment {
            now_us: if reads_time { self.now_us } else { 0 },
            ..ctx.setup.environment.clone()
        }
    }

    /// The processes as the rules see them. The rules of a tests file get copies without code. If
    /// copying fails, the error is the sentence to report.
    fn processes_for_rules(
        &mut self,
        ctx: &Context<Python>,
        processes: &[ProcessView<'_, Python>],
    ) -> Result<Vec<SavedProcess>, String> {
        let lab = &ctx.setup.lab;
        let saved = processes.iter().map(stored_process);
        if lab.tests.is_none() {
            return Ok(saved.map(StoredProcess::reference).collect());
        }

        // Copying evaluates properties, which may read the time.
        let reads_time = lab.source.text.contains("property");
        let environment = self.environment(ctx, reads_time);
        let mut copies = Vec::new();
        for (node, process) in (0..).zip(saved) {
            let call = Call::Export {
                environment: environment.clone(),
                node,
                process: process.reference(),
            };
            match ctx.setup.call(&call, process.memory) {
                Ok(copy) => copies.push(copy),
                Err(Failure { line, error }) => {
                    self.note_error(line, &error);
                    let name = ctx.name(node);
                    return Err(format!(
                        "Copying {name}'s variables failed on line {line}: {error}"
                    ));
                }
            }
        }
        Ok(copies)
    }

    fn call_rules(
        &self,
        ctx: &Context<Python>,
        rules: Vec<u32>,
        views: &[ProcessView<'_, Python>],
        processes: Vec<SavedProcess>,
    ) -> Result<Vec<RuleVerdict>, Failure> {
        let ProgramLab {
            source,
            tests,
            description,
            ..
        } = ctx.setup.lab;
        let imports_time = |text: &str| {
            text.lines()
                .any(|line| line.contains("import ") && line.contains("time"))
        };
        let reads_clock = ["now", "clock", "faults"]
            .iter()
            .any(|name| description.observes(name));
        let reads_time = tests.is_none_or(|tests| reads_clock || imports_time(&tests.text));
        let environment = self.environment(ctx, reads_time);
        let observations = self.observer.observations(description);

        // The rules of a tests file get copies of the processes, so they need no memories.
        let mut memories = Vec::new();
        if tests.is_none() {
            memories.extend(views.iter().map(|view| stored_process(view).memory));
        }
        tests.unwrap_or(source).call_with_history(
            &Call::Check {
                environment,
                rules,
                processes,
                observations,
            },
            &memories,
            &|| self.observer.earlier_events(),
            &ctx.setup.interrupt,
        )
    }

    /// The records to highlight for a violation.
    ///
    /// These are the latest changes of the other processes that the report names or, if it names
    /// none, of those that have the same band as the actor. The latest record is added for a safety
    /// rule, or if there is nothing else to highlight.
    fn blamed_records(
        &self,
        ctx: &Context<Python>,
        processes: &[ProcessView<'_, Python>],
        actor: Option<NodeId>,
        report: &str,
    ) -> Vec<RecordId> {
        let band = |node: NodeId| processes[usize::from(node)].state?.band;
        let is_named = |node| {
            report
                .split(|c: char| !c.is_alphanumeric() && !"#_-".contains(c))
                .any(|word| word == ctx.name(node))
        };
        let others = || {
            self.last_changes
                .iter()
                .filter(|(node, _)| Some(**node) != actor)
        };
        let mut events: Vec<RecordId> = others()
            .filter(|(node, _)| is_named(**node))
            .map(|(_, id)| *id)
            .collect();
        if let Some(actor_band) = actor.and_then(band)
            && events.is_empty()
        {
            events.extend(
                others()
                    .filter(|(node, _)| band(**node) == Some(actor_band))
                    .map(|(_, id)| *id),
            );
        }
        if actor.is_some() || events.is_empty() {
            events.push(self.latest_record);
        }
        events.sort_unstable();
        events.dedup();
        events
    }
}

/// The last of `rules` that starts before a line, or else the first.
fn rule_at_line<'a>(description: &Description, rules: &[&'a Rule], line: u32) -> &'a Rule {
    let declared = description.safety.iter().chain(&description.liveness);
    declared
        .filter(|declared| declared.line <= line)
        .filter_map(|declared| {
            Some((
                declared.line,
                *rules.iter().find(|rule| rule.name == declared.name)?,
            ))
        })
        .max_by_key(|(line, rule)| (*line, rule.name))
        .map_or(rules[0], |(_, rule)| rule)
}
