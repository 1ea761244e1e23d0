//! The edits that the page makes: it adds, removes, moves and changes commands, and changes settings.

use super::causes::{MessageLine, scope_below, timing};
use super::draft::CommandId;
use super::editor::{EditedScript, Editor, Later};
use super::rows::without_rows;
use super::{with_current_settings, with_rows_of};
use crate::messages::MessageEdit;
use crate::placement::Kind;
use crate::print::{action_command, with_time};
use crate::vocabulary::literal;
use crate::words::Fragment;
use crate::{Placement, Result, Start};
use lightcone_scenario::Scenario;
use lightcone_spec::LinkChange;
use lightcone_trace::{Action, ActionTime, MessageId};
use std::rc::Rc;

/// Where a command goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Insertion {
    AtEnd,
    /// Among the others, which stay where they are still possible.
    Between(ActionTime),
}

fn fail<T>(problem: &str) -> Result<T> {
    Fragment::of("").error(problem)
}

impl Editor {
    /// `command` is one of the old script's.
    fn id_of(&self, command: &Placement) -> Result<CommandId> {
        let mut all = self.old.script.placements.iter();
        all.position(|other| other == command)
            .map_or_else(|| fail("that action no longer exists"), Ok)
    }

    /// Drops the commands after a time in µs that `is_unwanted` picks.
    pub fn drop_later(&mut self, after_us: u64, is_unwanted: impl Fn(&Placement) -> bool) {
        self.open_end();
        let old = Rc::clone(&self.old);
        let is_later =
            |placement: &Placement| placement.at_us(&old.run).is_none_or(|us| us > after_us);
        let unwanted = self
            .remaining(&old)
            .filter(|(_, p)| is_later(p) && is_unwanted(p));
        for (id, _) in Vec::from_iter(unwanted) {
            self.drop_command(id);
        }
    }

    /// Adds a command, or several that are joined by `&`.
    pub fn insert(mut self, command: &str, insertion: Insertion) -> Result<EditedScript> {
        let old = Rc::clone(&self.old);
        let run = &*old.run;
        let time = match insertion {
            Insertion::AtEnd => ActionTime::At(old.script.scenario.until_us),
            Insertion::Between(time) => time,
        };
        let at_us = match time {
            ActionTime::At(us) => us,
            ActionTime::After(id) => run.trace().record(id).at_us,
        };
        self.open_end();
        self.later = Later::KeepsTimeIfLost;

        let next = self.command_after(at_us, insertion);
        if next.is_some_and(|id| old.script.placements[id].kind == Kind::Row) {
            return self.insert_into_rows(command, insertion);
        }
        let above = self.remaining(&old).take_while(|(id, _)| Some(*id) != next);
        let above = Vec::from_iter(above);

        // Write the simplest words that give the command its moment.
        let is_last = insertion == Insertion::AtEnd && self.earliest_end_us.is_none();
        if is_last && old.script.ends_in_retries {
            self.draft.add_line(next, "", "wait idle");
        }
        if is_last || old.script.scenario.setup.is_holding_at(at_us) {
            return self.with_line(next, "", command).finish();
        }
        let previous = above
            .iter()
            .rfind(|(_, placement)| placement.begins_scope());
        let partner = previous.filter(|(_, p)| p.time == time && p.has_action());
        let scope = scope_below(run, above.iter().map(|(_, placement)| *placement));
        let candidates = [
            partner.and_then(|(id, _)| self.with_partner(*id, command)),
            Some(self.with_line(next, "", command)),
            Some(self.with_line(next, &timing(run, scope, time), command)),
        ];
        let fitting = candidates
            .into_iter()
            .flatten()
            .find(|editor| editor.adds_at(time));
        let mut editor =
            fitting.unwrap_or_else(|| self.with_line(next, &with_time(time, ""), command));

        // A script that ends with a fixed wait would cut the consequences off.
        if next.is_none()
            && above
                .last()
                .is_some_and(|(_, last)| last.kind == Kind::TimedWait)
        {
            editor.draft.add_line(None, "", "wait");
        }
        editor.finish()
    }

    /// The command that a new one at this time precedes.
    fn command_after(&self, at_us: u64, insertion: Insertion) -> Option<CommandId> {
        let run = &self.old.run;
        let mut next = None;
        // A wait for the run to play out has to cover the new command too.
        let mut first_wait = None;
        for (id, placement) in self.remaining(&self.old) {
            match placement.kind {
                Kind::MessageChange => {}
                _ if placement.at_us(run).is_none_or(|us| us > at_us) => {
                    next = Some(id);
                    break;
                }
                Kind::Wait if insertion != Insertion::AtEnd => first_wait = first_wait.or(Some(id)),
                _ => first_wait = None,
            }
        }
        first_wait.or(next)
    }

    fn with_line(&self, next: Option<CommandId>, timing: &str, command: &str) -> Editor {
        let mut editor = self.clone();
        let span = editor.draft.add_line(next, timing, command);
        editor.edited = vec![editor.draft.mark(None, span)];
        editor
    }

    fn with_partner(&self, partner: CommandId, command: &str) -> Option<Editor> {
        let mut editor = self.clone();
        let end = editor.draft.span(partner)?.end;
        let added = format!(" & {command}");
        editor.draft.replace(end..end, &added);
        let end = end + added.len();
        editor.edited = vec![editor.draft.mark(None, end - command.len()..end)];
        Some(editor)
    }

    /// Whether the added command happens at a time. The lines below it make no difference to that.
    fn adds_at(&self, time: ActionTime) -> bool {
        let Some(span) = self.draft.span(self.edited[0]) else {
            return false;
        };
        let mut draft = self.draft.clone();
        let below = self.remaining(&self.old).map(|(id, _)| id);
        for id in below.rev().filter(|id| {
            self.draft
                .span(*id)
                .is_some_and(|other| other.start > span.end)
        }) {
            draft.remove(id);
        }
        self.compile(draft.text()).is_ok_and(|script| {
            let mut placements = script.placements.iter();
            placements.any(|placement| placement.span.start == span.start && placement.time == time)
        })
    }

    /// Rows are written as commands for this, and as rows again if they can say the result.
    fn insert_into_rows(self, command: &str, insertion: Insertion) -> Result<EditedScript> {
        let script = &self.old.script;
        let edited =
            Editor::new(&without_rows(script)?, &self.old.run).insert(command, insertion)?;
        Ok(self.in_rows(edited))
    }

    pub(super) fn in_rows(&self, edited: EditedScript) -> EditedScript {
        let script = &self.old.script;
        match with_rows_of(script.labs, script.text(), &edited.compiled.scenario) {
            Some(compiled) => EditedScript {
                compiled,
                added: None,
                ..edited
            },
            None => edited,
        }
    }

    /// Drops, duplicates or delays a message of the run, at a time in µs.
    pub fn change_message(
        mut self,
        message: MessageId,
        at_us: u64,
        edit: MessageEdit,
    ) -> Result<EditedScript> {
        let old = Rc::clone(&self.old);
        let offset_us = at_us.saturating_sub(old.run.trace().message(message).sent_us);
        let mut line = MessageLine::new(&old.script, &old.run, message, offset_us, edit);
        // Later commands may have been dropped already.
        line.next = line.next.and_then(|next| {
            self.remaining(&old)
                .map(|(id, _)| id)
                .find(|id| *id >= next)
        });
        let span = self.draft.add_line(line.next, &line.timing, &line.command);
        self.edited = vec![self.draft.mark(None, span)];
        self.open_end();
        self.later = Later::KeepsTime;
        self.finish()
    }

    /// Removes a command, the `wait` that belongs to it, and the later commands that depend on it.
    pub fn remove(mut self, command: &Placement) -> Result<EditedScript> {
        let id = self.id_of(command)?;
        let old = Rc::clone(&self.old);
        let all = &old.script.placements;
        let is_alone =
            !command.is_simultaneous && all.get(id + 1).is_none_or(|next| !next.is_simultaneous);
        if command.kind == Kind::Command && is_alone {
            // `wait 0` gives the command its start. Any other wait gives it the time to play out.
            let is_start = |id: &CommandId| &old.script.text()[all[*id].span.clone()] == "wait 0";
            let is_wait = |id: &CommandId| matches!(all[*id].kind, Kind::Wait | Kind::TimedWait);
            let after = (id + 1..all.len()).find(|id| all[*id].kind != Kind::MessageChange);
            if let Some(wait) = id.checked_sub(1).filter(is_start).or(after.filter(is_wait)) {
                self.remove_command(wait);
            }
        }
        self.remove_command(id);
        if let Some(heal) = heal_of(all, id) {
            self.drop_command(heal);
        }
        self.finish()
    }

    /// Puts another action in a command's place.
    pub fn replace(mut self, command: &Placement, action: &Action) -> Result<EditedScript> {
        let id = self.id_of(command)?;
        self.draft
            .rewrite(id, &action_command(&self.previous, action));
        self.edited = vec![id];
        self.open_end();
        self.finish()
    }

    /// Makes a command, with those that `&` joins to it, start at another moment of the previous one.
    pub fn set_start(mut self, command: &Placement, start: Start) -> Result<EditedScript> {
        let id = self.id_of(command)?;
        let old = Rc::clone(&self.old);
        let Some(previous) = old.script.previous_command(command) else {
            return fail("this action has none before it");
        };
        self.remove_waits_before(id);
        self.edited = vec![id];
        self.open_end();

        match (start, previous.action()) {
            (Start::PlayedOut, _) => {
                self.draft.set_timing(id, "");
                // Such a line lets the run play out only if it is told to.
                if command.is_timely {
                    self.draft.add_line(Some(id), "", "wait");
                }
            }
            (Start::AfterReply, Some(Action::Request(request))) => {
                let name = literal(&old.run.display_names()[usize::from(request.node)]);
                self.draft.set_timing(id, &format!("when {name} reply: "));
            }
            (Start::AfterReply, _) => return fail("the previous action has no reply"),
            (Start::Together, _) => self.join(self.id_of(previous)?, id),
        }
        self.finish()
    }

    /// Moves a command, with the rest of its instant, to the end of another one's.
    fn join(&mut self, previous: CommandId, id: CommandId) {
        let all = &self.old.script.placements;
        let is_partner = |next: &&Placement| next.is_simultaneous && next.line == all[id].line;
        let last = id + all[id + 1..].iter().take_while(is_partner).count();
        let (Some(first), Some(last)) = (self.draft.span(id), self.draft.span(last)) else {
            return;
        };
        let clip = self.draft.copy(first.start..last.end);
        let comment = self.draft.comment_after(&last).to_string();
        let sentences = self.draft.remove_span(first.start..last.end);
        if let Some(span) = self.draft.span(previous) {
            self.draft.replace(span.end..span.end, " & ");
            self.draft.paste(span.end + " & ".len(), clip);
            self.draft.add_comment(id, &comment);
            self.draft.add_sentences(id, &sentences);
        }
    }

    /// Exchanges a command's instant with the previous one. Each takes along the lines about its
    /// messages and events.
    pub fn move_up(mut self, command: &Placement) -> Result<EditedScript> {
        let old = Rc::clone(&self.old);
        let all = &old.script.placements;
        let id = self.id_of(command)?;
        let leads = |id: &CommandId| {
            let placement = &all[*id];
            placement.kind == Kind::Command
                && !placement.is_simultaneous
                && matches!(placement.time, ActionTime::At(_))
        };
        let Some(previous) = (0..id).rfind(leads).filter(|_| leads(&id)) else {
            return fail("this action cannot come earlier");
        };
        self.open_end();
        let next = (id + 1..all.len()).find(leads);

        // The times stay in their places. An event that the later command followed now comes after it.
        let first_timing = self.draft.timing(previous).to_string();
        let second_timing = match command.trigger {
            Some(_) => String::new(),
            None => self.draft.timing(id).to_string(),
        };
        self.draft.set_timing(id, &first_timing);
        self.draft.set_timing(previous, &second_timing);

        let [start, middle, end] =
            [Some(previous), Some(id), next].map(|id| self.draft.line_start_before(id));
        let clip = self.draft.copy(middle..end);
        self.draft.replace(middle..end, "");
        self.draft.paste(start, clip);
        self.edited = vec![id, previous];
        self.finish()
    }

    /// Takes the title, seed, settings, switches and labels of a variant of the run.
    pub fn set_settings(&mut self, mut variant: Scenario) -> Result<()> {
        variant.set_script(Some(self.draft.text().into()));
        self.draft
            .set_header(with_current_settings(self.old.script.labs, &variant)?);
        self.previous = variant;
        Ok(())
    }

    /// Makes a change of the network hold from the start.
    pub fn set_network(mut self, change: LinkChange) -> Result<EditedScript> {
        // Later changes of the same settings would undo the new values.
        let old = Rc::clone(&self.old);
        for (id, placement) in old.script.placements.iter().enumerate() {
            if let Some(Action::Network(own)) = placement.action() {
                match without_settings(*own, change) {
                    rest if rest == *own => {}
                    rest if rest == LinkChange::default() => self.remove_command(id),
                    rest => self
                        .draft
                        .rewrite(id, &action_command(&self.previous, &Action::Network(rest))),
                }
            }
        }
        self.open_end();

        let mut variant = self.previous.clone();
        variant.network = change.apply(variant.network);
        self.set_settings(variant)?;
        self.finish()
    }
}

/// The `heal` that ends a command's partition or blocked link, and nothing else.
fn heal_of(all: &[Placement], id: CommandId) -> Option<CommandId> {
    let is_heal = |placement: &Placement| placement.action() == Some(&Action::Heal);
    let cuts = |placement: &Placement| match placement.action() {
        Some(Action::Link { change, .. }) => change.blocked == Some(true),
        action => matches!(action, Some(Action::Partition(_))),
    };
    let from = all[..id].iter().rposition(is_heal).unwrap_or(0);
    let heal = id + all[id..].iter().position(is_heal)?;
    let cut_count = all[from..heal]
        .iter()
        .filter(|placement| cuts(placement))
        .count();
    (cuts(&all[id]) && cut_count == 1).then_some(heal)
}

/// `own` without the settings that `change` has.
fn without_settings(own: LinkChange, change: LinkChange) -> LinkChange {
    LinkChange {
        delay: own.delay.filter(|_| change.delay.is_none()),
        loss_ppm: own.loss_ppm.filter(|_| change.loss_ppm.is_none()),
        duplicate_ppm: own.duplicate_ppm.filter(|_| change.duplicate_ppm.is_none()),
        fifo: own.fifo.filter(|_| change.fifo.is_none()),
        ..own
    }
}
