//! Completes an edit, so that the other commands keep their meaning.
//!
//! The edited text is compiled and compared with the old run. The first command that now means
//! something else is reworded, or dropped if it cannot happen any more. That is repeated until none
//! is left.

use super::causes::{MessageLine, scope_below, timing};
use super::comparison::{Comparison, Version};
use super::draft::{CommandId, Draft};
use super::{append_line, texts};
use crate::anchor::{Timing, write_pattern};
use crate::placement::{Kind, Outcome};
use crate::print::{action_command, with_time};
use crate::words::Fragment;
use crate::{CompiledScript, Placement, Result, compile_reusing};
use lightcone_base::json::millis_text;
use lightcone_engine::{EventPattern, Run};
use lightcone_scenario::Scenario;
use lightcone_trace::{Action, ActionTime, MessageId};
use std::collections::BTreeSet;
use std::ops::Range;
use std::rc::Rc;

/// Each repair costs a compilation.
const REPAIRS_MAX: usize = 200;

#[non_exhaustive]
pub struct EditedScript {
    pub compiled: CompiledScript,
    /// The script's run, simulated to its end.
    pub run: Rc<Run>,
    /// The labels of the actions that had to go.
    pub dropped: Vec<String>,
    /// The command that was added or changed, unless it has become part of a row.
    pub added: Option<Placement>,
}

/// What becomes of a later command whose moment the edit has changed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Later {
    /// It follows its event, or else the previous command.
    FollowsCause,
    /// It follows its event, or else keeps its time.
    KeepsTimeIfLost,
    /// It keeps its time. A delayed message that it waited for would not be late.
    KeepsTime,
}

/// One edit of a script. [`super::commands`] has the kinds of edit.
#[derive(Clone)]
pub struct Editor {
    pub(super) old: Rc<Version>,
    pub(super) draft: Draft,
    /// Provides what a script cannot say: the user's program and remarks.
    pub(super) previous: Scenario,
    pub(super) later: Later,
    /// The commands that the edit is about. If one cannot happen, the edit fails.
    pub(super) edited: Vec<CommandId>,
    /// The end that the script stated, if the run may now go on beyond it.
    pub(super) earliest_end_us: Option<u64>,
    /// The labels of the actions that have had to go.
    pub dropped: Vec<String>,
    /// The sentences of lines that are gone.
    pub(super) lost_sentences: Vec<String>,
    /// The commands that have been reworded, and are not reworded again.
    pub(super) repaired: BTreeSet<CommandId>,
    /// Whether the commands that name no event stay as they are, even if they are refused. A guide's
    /// task needs the actions that it starts with.
    pub keeps_prepared: bool,
}

enum Repair {
    Drop,
    Rewrite(String),
    /// Replaces the event that the line names.
    Follow(Range<usize>, String),
    FollowPrevious,
    KeepTime(u64),
    Retarget(MessageLine),
}

impl Editor {
    /// `run` is the script's run.
    pub fn new(script: &CompiledScript, run: &Run) -> Editor {
        let spans = script.placements.iter().map(|p| p.span.clone());
        Editor {
            draft: Draft::new(script.text(), spans),
            old: Version::new(script.clone(), run.fork()).into(),
            previous: Scenario {
                title: script.scenario.title.clone(),
                ..run.scenario().clone()
            },
            later: Later::FollowsCause,
            edited: Vec::new(),
            earliest_end_us: None,
            dropped: Vec::new(),
            lost_sentences: Vec::new(),
            repaired: BTreeSet::new(),
            keeps_prepared: false,
        }
    }

    /// The old script's commands that are still there.
    pub(super) fn remaining<'a>(
        &self,
        old: &'a Version,
    ) -> impl DoubleEndedIterator<Item = (CommandId, &'a Placement)> + Clone {
        let all = old.script.placements.iter().enumerate();
        all.filter(|(id, _)| self.draft.span(*id).is_some())
    }

    pub(super) fn compile(&self, text: &str) -> Result<CompiledScript> {
        let old = &self.old.script;
        compile_reusing(old.labs, text, Some(&self.previous), Some(old))
    }

    pub(super) fn remove_command(&mut self, id: CommandId) {
        let sentences = self.draft.remove(id);
        self.lost_sentences.extend(sentences);
    }

    /// Removes a command that the user has not asked to remove.
    pub(super) fn drop_command(&mut self, id: CommandId) {
        let old = &self.old;
        if let Some(placement) = old.script.placements.get(id).filter(|p| !p.is_pause()) {
            self.dropped.push(old.script.label(placement, &old.run));
        }
        self.remove_command(id);
    }

    /// Removes the waits that gave a command its time, but not their sentences.
    pub(super) fn remove_waits_before(&mut self, id: CommandId) {
        let old = Rc::clone(&self.old);
        for (above, placement) in old.script.placements[..id].iter().enumerate().rev() {
            match placement.kind {
                Kind::Wait | Kind::TimedWait => {
                    let sentences = self.draft.remove(above);
                    self.draft.add_sentences(id, &sentences);
                }
                Kind::MessageChange => {}
                _ => break,
            }
        }
    }

    /// Lets the run go on beyond the script's `until`, if the edit needs more time.
    pub(super) fn open_end(&mut self) {
        let all = &self.old.script.placements;
        let mut ends = [all.len().saturating_sub(1), 0].into_iter();
        if let Some(id) = ends.find(|id| all.get(*id).is_some_and(|p| p.kind == Kind::Until)) {
            self.earliest_end_us = Some(self.old.script.scenario.until_us);
            self.remove_command(id);
        }
    }

    pub(super) fn simulate(&mut self) -> Result<Version> {
        self.compile_possible().map(Version::of)
    }

    /// Compiles the draft, without the commands that fail. It compares no runs, so the others may
    /// change their meaning.
    pub fn compile_possible(&mut self) -> Result<CompiledScript> {
        loop {
            let error = match self.compile(self.draft.text()) {
                Ok(script) => return Ok(script),
                Err(error) => error,
            };
            let failed = error
                .command
                .as_ref()
                .and_then(|span| self.draft.command_at(span.start));
            match failed {
                Some(id) if !self.edited.contains(&id) && self.dropped.len() < REPAIRS_MAX => {
                    self.drop_command(id);
                }
                _ => return Err(error),
            }
        }
    }

    /// The script with the changes so far.
    pub fn finish(mut self) -> Result<EditedScript> {
        let old = Rc::clone(&self.old);
        for _ in 0..REPAIRS_MAX {
            let new = self.simulate()?;
            let end_us = new.script.scenario.until_us;
            if let Some(us) = self.earliest_end_us.take().filter(|us| *us > end_us) {
                self.draft
                    .add_line(None, "", &format!("until {}", millis_text(us)));
                continue;
            }
            let comparison = Comparison::new(&old, &new, &self.draft);
            let mut ids = 0..old.script.placements.len();
            match ids.find_map(|id| Some((id, self.find_repair(&comparison, id)?))) {
                Some((id, repair)) => self.repair(id, repair, &new)?,
                None => return self.conclude(&comparison),
            }
        }
        Fragment::of("").error(format!(
            "this would change more than {REPAIRS_MAX} other actions"
        ))
    }

    fn conclude(mut self, comparison: &Comparison<'_>) -> Result<EditedScript> {
        let new = comparison.new;
        let placement = |id: &CommandId| new.placement_at(self.draft.span(*id)?.start);
        let mut edited = self.edited.iter().filter_map(placement);
        if let Some(refusal) = edited.find_map(|placement| placement.refusal(&new.run)) {
            return Fragment::of("").error(new.run.screen_label(refusal));
        }

        let mut compiled = texts::carry(&mut self, comparison)?;
        if compiled.ends_in_retries && !self.edited.is_empty() {
            compiled = compiled.compile_edit(&append_line(compiled.text(), "wait idle"))?;
        }
        let start = self.edited.first().and_then(|id| self.draft.span(*id));
        let mut placements = compiled.placements.iter();
        let added =
            placements.find(|p| Some(p.span.start) == start.as_ref().map(|span| span.start));
        Ok(EditedScript {
            added: added.cloned(),
            compiled,
            run: Rc::clone(&new.run),
            dropped: self.dropped,
        })
    }

    fn find_repair(&self, comparison: &Comparison<'_>, id: CommandId) -> Option<Repair> {
        let Comparison { old, new, .. } = comparison;
        let before = &old.script.placements[id];
        let now = comparison.command(id)?;
        // The user may have typed a command that is refused, to show that.
        if before.refusal(&old.run).is_some() || self.edited.contains(&id) {
            return None;
        }

        if self.keeps_prepared && before.trigger.is_none() {
            return None;
        }

        let is_comparable = old.is_complete && new.is_complete;
        if let Some(message) = before.message(&old.run).filter(|_| is_comparable) {
            return self.find_message_repair(comparison, id, message);
        }
        let rewording = (is_comparable && !self.repaired.contains(&id)).then(|| {
            find_recovery_repair(comparison, id).or_else(|| self.find_timing_repair(comparison, id))
        });
        // The event that a reworded line names may have been the result of its own mistake.
        let misses_event = |placement: &Placement| {
            placement
                .trigger
                .as_ref()
                .is_some_and(|trigger| trigger.is_missed)
        };
        let is_newly_missed = misses_event(now) && !misses_event(before);
        rewording
            .flatten()
            .or(is_newly_missed.then_some(Repair::FollowPrevious))
            .or(now.refusal(&new.run).map(|_| Repair::Drop))
    }

    /// A change to a message stays with that message.
    fn find_message_repair(
        &self,
        comparison: &Comparison<'_>,
        id: CommandId,
        message: MessageId,
    ) -> Option<Repair> {
        let Comparison { old, new, .. } = comparison;
        let before = &old.script.placements[id];
        let Some(meant) = comparison.message(message) else {
            return Some(Repair::Drop);
        };
        if comparison.command(id)?.message(&new.run) == Some(meant) {
            return None;
        }

        // A line that picks a held message has found one with the same words.
        let edit = before.message_edit()?;
        if self.repaired.contains(&id) {
            return Some(Repair::Drop);
        }
        let offset_us = before.at_us(&old.run)? - old.run.trace().message(message).sent_us;
        let line = MessageLine::new(&new.script, &new.run, meant, offset_us, edit);
        Some(Repair::Retarget(line))
    }

    fn find_timing_repair(&self, comparison: &Comparison<'_>, id: CommandId) -> Option<Repair> {
        let Comparison { old, new, .. } = comparison;
        let before = &old.script.placements[id];
        let now = comparison.command(id)?;
        let old_us = before.at_us(&old.run)?;
        let is_immediate = matches!(before.time, ActionTime::After(_));
        let can_wait = before.kind == Kind::Command
            && !before.is_simultaneous
            && !is_immediate
            && !old.script.scenario.setup.is_holding_at(old_us);
        if self.later == Later::KeepsTime && can_wait && now.at_us(&new.run)? > old_us {
            return Some(Repair::KeepTime(old_us));
        }

        let trigger = now.trigger.as_ref()?;
        let event = before.trigger.as_ref()?.event(&old.run)?;
        let scope = trigger.scope(&new.run);
        match comparison
            .event(event)
            .filter(|meant| scope.contains(meant))
        {
            Some(meant) if trigger.event(&new.run) == Some(meant) => None,
            Some(meant) => {
                let pattern = EventPattern::of(&new.run, meant, None, scope);
                Some(Repair::Follow(
                    trigger.span.clone(),
                    write_pattern(&new.run, &pattern),
                ))
            }
            None if trigger.timing == Timing::AsSoonAs && comparison.has_lost_cause(event) => {
                Some(Repair::Drop)
            }
            None if self.later == Later::FollowsCause => Some(Repair::FollowPrevious),
            None => Some(Repair::KeepTime(old_us)),
        }
    }

    fn repair(&mut self, id: CommandId, repair: Repair, new: &Version) -> Result<()> {
        self.repaired.insert(id);
        match repair {
            Repair::Drop => self.drop_command(id),
            Repair::Rewrite(command) => {
                // Its moment is still to be checked.
                self.repaired.remove(&id);
                self.draft.rewrite(id, &command);
            }
            Repair::Follow(span, event) => self.draft.replace(span, &event),
            Repair::FollowPrevious => self.draft.set_timing(id, ""),
            Repair::KeepTime(at_us) => self.keep_time(id, at_us)?,
            Repair::Retarget(line) => {
                let old_span = self.draft.span(id);
                // The old line stays until the new one is written, since it may mark the place.
                let old_line = old_span.map(|span| self.draft.mark(None, span));
                self.add_message_line(Some(id), &line, &new.script);
                let sentences = old_line.map(|old_line| self.draft.remove(old_line));
                self.draft.add_sentences(id, &sentences.unwrap_or_default());
            }
        }
        Ok(())
    }

    /// `script` is compiled from the draft.
    pub(super) fn add_message_line(
        &mut self,
        id: Option<CommandId>,
        line: &MessageLine,
        script: &CompiledScript,
    ) -> CommandId {
        let next = line.next.map(|index| script.placements[index].span.clone());
        let next = next.map(|span| self.draft.mark(None, span));
        let span = self.draft.add_line(next, &line.timing, &line.command);
        self.draft.mark(id, span)
    }

    /// Makes a command follow whatever now happens last before a time.
    fn keep_time(&mut self, id: CommandId, at_us: u64) -> Result<()> {
        let time = ActionTime::At(at_us);
        self.remove_waits_before(id);
        self.draft.set_timing(id, &with_time(time, ""));
        let timed = self.simulate()?;
        let Some(span) = self.draft.span(id) else {
            return Ok(());
        };

        let run = &timed.run;
        let above = timed
            .script
            .placements
            .iter()
            .take_while(|p| p.span.start < span.start);
        let is_overtaken = above
            .clone()
            .any(|p| p.begins_scope() && p.at_us(run) > Some(at_us));
        // The command's own events must not be taken for its cause.
        let own = timed.placement_at(span.start).and_then(|p| p.record(run));
        let end = own.unwrap_or(run.trace().first_at(at_us));
        let words = if is_overtaken {
            String::new()
        } else {
            timing(run, scope_below(run, above).start..end, time)
        };
        self.draft.set_timing(id, &words);
        Ok(())
    }
}

/// A restart or a resume stays with its fault, if that now hits another process.
fn find_recovery_repair(comparison: &Comparison<'_>, id: CommandId) -> Option<Repair> {
    let all = &comparison.old.script.placements;
    let fault = match all[id].outcome {
        Outcome::Action(Action::Restart(node)) => Action::Crash(node),
        Outcome::Action(Action::Resume(node)) => Action::Pause(node),
        _ => return None,
    };
    let fault = all[..id].iter().rposition(|p| p.action() == Some(&fault))?;
    let recovery = match comparison.command(fault)?.action()? {
        Action::Crash(node) => Action::Restart(*node),
        Action::Pause(node) => Action::Resume(*node),
        _ => return None,
    };
    let is_right = comparison.command(id)?.action() == Some(&recovery);
    (!is_right).then(|| Repair::Rewrite(action_command(&comparison.new.script.scenario, &recovery)))
}
