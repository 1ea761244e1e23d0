//! Finds the commands and events of a script's run in the run of an edited version.

use super::draft::{CommandId, Draft};
use crate::{CompiledScript, Placement};
use lightcone_engine::{Attribution, EventPattern, Run};
use lightcone_trace::{MessageId, RecordId};
use std::collections::BTreeMap;

/// Records that are simulated for an edit. In a longer run, later commands are not checked.
const RECORDS_MAX: u32 = 200_000;

/// A script with its whole run.
#[derive(Clone)]
pub(super) struct Version {
    pub(super) script: CompiledScript,
    pub(super) run: std::rc::Rc<Run>,
    /// False if the run is too long to simulate.
    pub(super) is_complete: bool,
}

impl Version {
    /// `run` is the script's, and may have been simulated in part.
    pub(super) fn new(script: CompiledScript, mut run: Run) -> Version {
        let times_us = script.placements.iter().filter_map(|p| p.at_us(&run));
        let end_us = times_us.fold(script.scenario.until_us, u64::max);
        run.seek(run.trace().len());
        let is_complete = run.seek_time(end_us, RECORDS_MAX) && run.interruption().is_none();
        run.seek(run.trace().len());
        Version {
            script,
            run: run.into(),
            is_complete,
        }
    }

    pub(super) fn of(script: CompiledScript) -> Version {
        let run = Run::new(script.scenario.clone());
        Version::new(script, run)
    }

    /// The command that begins at a byte.
    pub(super) fn placement_at(&self, offset: usize) -> Option<&Placement> {
        let all = &self.script.placements;
        let index = all.partition_point(|placement| placement.span.start < offset);
        all.get(index)
            .filter(|placement| placement.span.start == offset)
    }
}

pub(super) struct Comparison<'a> {
    pub(super) old: &'a Version,
    pub(super) new: &'a Version,
    pub(super) old_events: Attribution<'a>,
    pub(super) new_events: Attribution<'a>,
    /// What has become of each of the old script's commands.
    commands: Vec<Option<&'a Placement>>,
    /// The same for their records.
    actions: BTreeMap<RecordId, Option<RecordId>>,
}

impl<'a> Comparison<'a> {
    /// `new` is compiled from `draft`.
    pub(super) fn new(old: &'a Version, new: &'a Version, draft: &Draft) -> Comparison<'a> {
        let mut commands = Vec::new();
        let mut actions = BTreeMap::new();
        let all = &old.script.placements;
        for (id, placement) in all.iter().enumerate() {
            // A phrase such as `pause S1 for 2 s` stands for several commands that begin together.
            let start = placement.span.start;
            let rank = all[..id]
                .iter()
                .rev()
                .take_while(|p| p.span.start == start)
                .count();
            let counterpart = draft.span(id).and_then(|span| {
                let all = &new.script.placements;
                let first = all.partition_point(|other| other.span.start < span.start);
                all.get(first + rank)
                    .filter(|other| other.span.start == span.start)
            });
            commands.push(counterpart);
            if let Some(record) = placement.record(&old.run) {
                actions.insert(record, counterpart.and_then(|other| other.record(&new.run)));
            }
        }
        Comparison {
            old,
            new,
            old_events: Attribution::of(&old.run),
            new_events: Attribution::of(&new.run),
            commands,
            actions,
        }
    }

    pub(super) fn command(&self, id: CommandId) -> Option<&'a Placement> {
        self.commands[id]
    }

    /// Whether an event of the old run was caused by a command that is gone.
    pub(super) fn has_lost_cause(&self, id: RecordId) -> bool {
        let action = self.old_events.causing_action(id);
        action.is_some_and(|action| self.actions.get(&action) == Some(&None))
    }

    /// The new run's record for one of the old run's.
    pub(super) fn event(&self, id: RecordId) -> Option<RecordId> {
        match self.actions.get(&id) {
            Some(counterpart) => *counterpart,
            None => Some(self.find(id, None)?.0),
        }
    }

    /// The new run's message for one of the old run's.
    pub(super) fn message(&self, id: MessageId) -> Option<MessageId> {
        let (send, pattern) = self.find(self.old.run.trace().message(id).send, Some(id))?;
        // A message that is known by the name of its queue is not one that carries something to it.
        let run = &self.new.run;
        pattern
            .messages(run, send)
            .find(|&id| pattern.names(run, id))
    }

    fn find(&self, id: RecordId, message: Option<MessageId>) -> Option<(RecordId, EventPattern)> {
        let mut pattern = self.old_events.describe(id, message);
        let Some(old) = self.old_events.action(id) else {
            return Some((self.new_events.find(None, &pattern)?, pattern));
        };
        let new = match self.actions.get(&old) {
            Some(counterpart) => (*counterpart)?,
            // The requests of a workload have no commands.
            None => self
                .new_events
                .find_action(&self.old_events.describe_action(old))?,
        };
        let alone = |version: &Version, id| EventPattern::of(&version.run, id, None, 0..0);
        pattern = pattern.adapted(&alone(self.old, old), &alone(self.new, new));
        Some((self.new_events.find(Some(new), &pattern)?, pattern))
    }
}
