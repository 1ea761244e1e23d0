//! What becomes of later actions when the user acts in the past. Record and message ids shift, so
//! those actions are anchored to times instead of records, and name messages by their position on a
//! link.
//!
//! Also finds the first event that an action in the past causes or prevents, to tell the user about
//! it.

use super::Session;
use crate::branches::unique_records;
use lightcone_base::json::{InputError, JsonValue, millis_text};
use lightcone_diagram::DiagramIndex;
use lightcone_diagram::tooltips::describe_event;
use lightcone_engine::Run;
use lightcone_scenario::Scenario;
use lightcone_script::action_command;
use lightcone_spec::TIME_US_MAX;
use lightcone_trace::causality::is_event;
use lightcone_trace::{
    Action, ActionTime, MessageChange, MessageId, MessageSelector, NodeId, PlannedAction, RecordId,
    RecordKind,
};

#[derive(Clone, Debug, PartialEq)]
pub struct ActionRow {
    /// `None` if the action waits for a record that does not exist yet.
    pub at_us: Option<u64>,
    pub label: String,

    /// Whether the user added it.
    pub is_user_added: bool,
}

/// Parses milliseconds and returns microseconds.
pub fn parse_millis_as_us(text: &str) -> Result<u64, InputError> {
    let parsed = JsonValue::parse(text.trim()).and_then(|doc| doc.millis(0, TIME_US_MAX));
    parsed.map_err(|_| {
        let max = millis_text(TIME_US_MAX);
        InputError::new(
            "time",
            format!("expected milliseconds from 0 to {max} with at most three decimals"),
        )
    })
}

impl Session {
    /// The branch's actions, sorted by time.
    pub fn action_rows(&self) -> Vec<ActionRow> {
        let actions = &self.run.scenario().acts;
        let user_added = self.tree.user_added_flags(actions);
        let row = |(index, planned): (usize, &PlannedAction)| ActionRow {
            at_us: self.action_time_us(planned.when),
            label: self.action_label(&planned.act),

            is_user_added: user_added[index],
        };
        let mut rows: Vec<ActionRow> = actions.iter().enumerate().map(row).collect();
        rows.sort_by_key(|r| r.at_us.unwrap_or(u64::MAX));
        rows
    }

    pub(super) fn action_time_us(&self, when: ActionTime) -> Option<u64> {
        match when {
            ActionTime::At(us) => Some(us),
            ActionTime::After(id) => {
                (id < self.run.trace().len()).then(|| self.run.trace().record(id).at_us)
            }
        }
    }

    /// Prepares the actions for an edit at `from_us`. Later records and messages will be
    /// renumbered, so their ids are replaced by times and link positions.
    pub(super) fn with_stable_references(&self, from_us: u64) -> Vec<PlannedAction> {
        self.with_stable_references_where(|_, at_us| at_us >= from_us)
    }

    fn with_stable_references_where(
        &self,
        which: impl Fn(ActionTime, u64) -> bool,
    ) -> Vec<PlannedAction> {
        let trace = self.run.trace();
        let stabilise = |planned: &PlannedAction| {
            let mut next = planned.clone();
            let Some(at_us) = self
                .action_time_us(planned.when)
                .filter(|&at| which(planned.when, at))
            else {
                return next;
            };
            next.when = ActionTime::At(at_us);
            if let Action::Message { which, .. } = &mut next.act
                && let MessageSelector::Id(id) = *which
                && (id as usize) < trace.messages.len()
            {
                let m = trace.message(id);
                *which = MessageSelector::OnLink {
                    from: m.from,
                    to: m.to,
                    n: m.n,
                };
            }
            next
        };
        self.run.scenario().acts.iter().map(stabilise).collect()
    }

    /// Removes the user's later actions that the run now refuses, unless it did `before` too.
    pub(super) fn drop_impossible_actions(&mut self, before: &Run) {
        let actions = &self.run.scenario().acts;
        let (user_added, mut later) = (
            self.tree.user_added_flags(actions),
            self.run.planned_action_indices(),
        );
        later.retain(|index| user_added[*index]);
        let Some(last_us) = later
            .last()
            .and_then(|last| self.action_time_us(actions[*last].when))
        else {
            return;
        };
        let [refused_before, refused] =
            [before, &self.run].map(|run| refused_actions(run.fork(), last_us));
        later.retain(|index| {
            refused.contains(&actions[*index]) && !refused_before.contains(&actions[*index])
        });
        self.script.dropped = later
            .iter()
            .map(|index| action_command(self.run.scenario(), &actions[*index].act))
            .collect();
        if !later.is_empty() {
            self.run.remove_planned_actions(&later);
        }
    }

    /// Makes later actions independent of ids. Guides and `window.lightcone` leave the user's in
    /// the old branch instead, as they did when they were released, unless `actions` only change
    /// messages.
    pub(super) fn prepare_later_actions(&mut self, actions: &[Action]) {
        let (position, trace) = (self.run.position(), self.run.trace());
        let Some(last) = trace.len().checked_sub(1).filter(|&last| last >= position) else {
            return;
        };
        let simulated_us = trace.record(last).at_us;
        let is_after_cursor =
            |when: ActionTime| matches!(when, ActionTime::After(id) if id >= position);
        let planned_actions = &self.run.scenario().acts;
        let is_by_user = !self.is_guide_acting && !self.is_script_acting;
        if is_by_user
            || actions
                .iter()
                .all(|action| matches!(action, Action::Message { .. }))
        {
            let now_us = self.playback.view_us as u64;
            let acts = self.with_stable_references_where(|when, at_us| {
                is_after_cursor(when) || (is_by_user && at_us > now_us)
            });
            if acts != *planned_actions {
                self.run = Run::new(Scenario {
                    acts,
                    ..self.run.scenario().clone()
                });
                self.run_generation += 1;
                self.index = DiagramIndex::default();
                self.run.seek(position);
            }
            return;
        }
        let user_added = self.tree.user_added_flags(planned_actions);
        let is_executed_user_action = |index: &usize| {
            user_added[*index]
                && matches!(planned_actions[*index].when, ActionTime::At(us) if us <= simulated_us)
        };
        let later: Vec<usize> = self
            .run
            .planned_action_indices()
            .into_iter()
            .filter(is_executed_user_action)
            .collect();
        self.run.remove_planned_actions(&later);
    }

    pub(super) fn replace_actions(&mut self, actions: Vec<PlannedAction>, description: String) {
        self.push_undo_step(description);
        let mut scenario = self.run.scenario().clone();
        let last_us = actions
            .iter()
            .filter_map(|a| {
                if let ActionTime::At(us) = a.when {
                    Some(us)
                } else {
                    None
                }
            })
            .max();
        scenario.until_us = scenario.until_us.max(last_us.unwrap_or(0));
        scenario.acts = actions;
        self.replay(scenario);
    }
}

/// Records searched after the action.
const LOOKAHEAD_RECORDS_MAX: u32 = 20_000;

fn refused_actions(mut run: Run, until_us: u64) -> Vec<PlannedAction> {
    let first = run.position();
    run.seek_time(until_us, LOOKAHEAD_RECORDS_MAX);
    let refusals =
        (first..run.position()).filter(|id| run.trace().record(*id).kind == RecordKind::Refused);
    refusals
        .filter_map(|id| {
            Some(PlannedAction {
                when: ActionTime::At(run.trace().record(id).at_us),
                act: run.action_of(id)?.clone(),
            })
        })
        .collect()
}

/// The first effect of an action.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct FirstEffect {
    pub at_us: u64,
    /// `None` for a prevented event.
    pub record: Option<RecordId>,
    pub description: String,
    /// Whether playback was started only to reach it.
    pub started_playback: bool,
}

/// Two futures from the same record on: with the action and without it.
pub(super) struct RunPair<'a> {
    pub(super) with_action: &'a Run,
    pub(super) without_action: &'a Run,
    /// The action's records, as a half-open range.
    pub(super) action_records: (RecordId, RecordId),
}

impl RunPair<'_> {
    pub(super) fn first_effect(&self, actions: &[Action]) -> Option<FirstEffect> {
        match actions.last()? {
            Action::Message {
                which: MessageSelector::Id(id) | MessageSelector::Copy(id, _),
                surgery: change,
            } => self.message_change_effect(*id, *change),
            Action::Request(request) => self
                .request_effect(request.node)
                .or_else(|| self.first_unique_record()),
            _ => self.first_unique_record(),
        }
    }

    /// The arrival that a drop prevents, or the new arrival of a delayed or duplicated message.
    fn message_change_effect(&self, id: MessageId, change: MessageChange) -> Option<FirstEffect> {
        let arrival = |run: &Run, from: RecordId| {
            let trace = run.trace();
            (from..trace.len()).find(|&i| {
                trace.record(i).kind == RecordKind::Receive && trace.record(i).message == id
            })
        };
        let old = arrival(self.without_action, self.action_records.0);
        match change {
            MessageChange::Drop => old.map(|id| self.prevented_event(id)),
            MessageChange::DeliverIn(_) => {
                arrival(self.with_action, self.action_records.1).map(|id| self.caused_event(id))
            }
            MessageChange::Duplicate => {
                let first = arrival(self.with_action, self.action_records.1)?;
                Some(self.caused_event(arrival(self.with_action, first + 1).unwrap_or(first)))
            }
        }
    }

    /// The arrival or loss of the request's first message, or its reply.
    fn request_effect(&self, node: NodeId) -> Option<FirstEffect> {
        let trace = self.with_action.trace();
        let requested_us = trace.record(self.action_records.0).at_us;
        let is_from_request = |id: MessageId| {
            let message = trace.message(id);
            message.from == node
                && message.sent_us == requested_us
                && message.send >= self.action_records.0
        };
        let found = (self.action_records.1..trace.len()).find(|&id| {
            let record = trace.record(id);
            match record.kind {
                RecordKind::Receive | RecordKind::Drop => {
                    record.message < trace.message_count() && is_from_request(record.message)
                }
                RecordKind::Reply => record.node == node,
                _ => false,
            }
        });
        found.map(|id| self.caused_event(id))
    }

    /// The first record that only one of the futures has.
    fn first_unique_record(&self) -> Option<FirstEffect> {
        let from = self.action_records.0;
        let is_noticeable = |run: &Run, id: RecordId| {
            !matches!(
                run.trace().record(id).kind,
                RecordKind::Persist | RecordKind::Boot | RecordKind::Link
            )
        };
        let caused = unique_records(self.with_action, self.without_action, from)
            .find(|&id| id >= self.action_records.1 && is_noticeable(self.with_action, id));
        let prevented = unique_records(self.without_action, self.with_action, from)
            .find(|&id| is_noticeable(self.without_action, id));
        match (
            caused.map(|id| self.caused_event(id)),
            prevented.map(|id| self.prevented_event(id)),
        ) {
            (Some(a), Some(b)) => Some(if b.at_us < a.at_us { b } else { a }),
            (a, b) => a.or(b),
        }
    }

    fn caused_event(&self, id: RecordId) -> FirstEffect {
        let event = describe_event(self.with_action, id);
        let at_us = self.with_action.trace().record(id).at_us;
        let description = format!("Result at {} ms: {event}.", millis_text(at_us));
        FirstEffect {
            at_us,
            record: Some(id),
            description,
            started_playback: false,
        }
    }

    fn prevented_event(&self, id: RecordId) -> FirstEffect {
        let record = self.without_action.trace().record(id);
        let event = match record.kind {
            RecordKind::Timeout => {
                format!(
                    "{}'s {}",
                    self.without_action.display_names()[usize::from(record.node)],
                    self.without_action.label(id)
                )
            }
            _ => describe_event(self.without_action, id),
        };
        let at_us = record.at_us;
        let description = format!(
            "No longer happens: {event} at {} ms.",
            millis_text(at_us / 100 * 100)
        );
        FirstEffect {
            at_us,
            record: None,
            description,
            started_playback: false,
        }
    }
}

impl Session {
    /// Plays to the first difference from the run `without_action` the action.
    pub(super) fn play_to_first_effect(
        &mut self,
        without_action: Option<Run>,
        actions: &[Action],
        action_records: (RecordId, RecordId),
    ) {
        self.playback.awaited_effect = without_action.and_then(|mut without_action| {
            // The effect may come after the scenario's end.
            let until_us = self
                .run
                .scenario()
                .until_us
                .max(self.playback.view_us as u64 + self.lab().spec().diagram.span_us);
            let mut with_action = self.run.fork();
            with_action.seek_time(until_us, LOOKAHEAD_RECORDS_MAX);
            without_action.seek_time(until_us, LOOKAHEAD_RECORDS_MAX);
            RunPair {
                with_action: &with_action,
                without_action: &without_action,
                action_records,
            }
            .first_effect(actions)
        });
        if let Some(effect) = &mut self.playback.awaited_effect {
            effect.started_playback = !std::mem::replace(&mut self.playback.playing, true);
        }
    }

    /// Describes the effect that playback has just stopped at. Returns it only once.
    pub(crate) fn take_effect_description(&mut self) -> Option<String> {
        self.playback.take_effect_description()
    }

    pub(super) fn stop_at_first_effect(&mut self) {
        let Some(effect) = self.playback.reached_effect() else {
            return;
        };
        let happened =
            |&id: &RecordId| id < self.run.position() && is_event(self.run.trace().record(id));
        self.selection.selected = [effect.record.filter(happened), None];
        self.playback.playing = false;
    }
}

#[cfg(test)]
mod tests {
    use super::super::default_session;
    use super::*;
    use lightcone_labs as labs;
    use lightcone_labs::BUILT_IN;

    /// Crashes P2 at the end of the first scenario, restarts it, and goes back to before that.
    fn crashed_and_rewound() -> (Session, u32) {
        let mut session = default_session();
        session.playback.playing = false;
        session.seek_time(session.end_us());
        let end = session.run.position();
        session.apply_action(Action::Crash(1));
        session.apply_action(Action::Restart(1));
        assert_eq!(session.tree.branches().len(), 1);
        session.seek_event(end - 1);
        (session, end)
    }

    fn count_crashes(session: &mut Session) -> usize {
        session.seek_time(session.end_us() + 1e6);
        let trace = session.run.trace();
        (0..trace.len())
            .filter(|&id| trace.record(id).kind == lightcone_trace::RecordKind::Crash)
            .count()
    }

    #[test]
    fn the_api_acting_in_the_past_leaves_later_user_actions_in_the_old_branch() {
        let (mut session, _) = crashed_and_rewound();
        let planned = session.run.scenario().acts.len();
        session
            .apply_action_json(r#"{"crash":{"node":"P3"}}"#)
            .expect("the action is valid");
        assert_eq!(
            (
                session.tree.branches().len(),
                session.run.scenario().acts.len()
            ),
            (2, planned - 1)
        );
        assert_eq!(count_crashes(&mut session), 1);
        session.enter_branch(0);
        assert_eq!(count_crashes(&mut session), 1, "the old future has its own");
        assert_eq!(
            session
                .action_rows()
                .iter()
                .filter(|row| row.is_user_added)
                .count(),
            2
        );
    }

    #[test]
    fn dropping_a_past_message_keeps_the_other_actions() {
        let (mut session, end) = crashed_and_rewound();
        // One action that waits for a record, too.
        session.seek_event(end - 2);
        session.apply_action(Action::Pause(0));
        let (planned, message) = (session.run.scenario().acts.len(), 0);
        session.change_sent_message(message, lightcone_trace::MessageChange::Drop);
        let rows = session.action_rows();
        assert_eq!(rows.len(), planned + 1);
        assert_eq!(
            rows.iter().filter(|row| row.is_user_added).count(),
            4,
            "the crash, the restart, the pause and the loss"
        );
        assert!(
            rows.iter()
                .any(|row| row.label == "pause P1" && row.at_us.is_some())
        );
    }

    /// The first scenario, fully simulated, with the cursor at `at_us`.
    fn session_rewound_to(at_us: f64) -> Session {
        let mut s = default_session();
        s.seek_time(1e6);
        s.seek_time(at_us);
        s.pause();
        s
    }

    fn play_to_effect(s: &mut Session) -> Option<String> {
        assert!(s.playback.playing, "it plays on by itself");
        while s.playback.playing {
            s.tick(0.016);
        }
        s.take_effect_description()
    }

    #[test]
    fn an_action_in_the_past_plays_to_its_first_effect() {
        let mut s = session_rewound_to(20_000.0);
        let message = s.frame().in_flight[0]
            .message
            .expect("a message is under way");
        let due_us = s.run().trace().message(message).due_us;
        s.change_sent_message(message, MessageChange::Drop);
        let description = play_to_effect(&mut s).expect("the action has an effect");
        assert_eq!(s.playback.view_us as u64, due_us);
        assert!(
            description.starts_with("No longer happens"),
            "{description}"
        );
        assert!(
            s.tree()
                .current()
                .name
                .contains(&s.run().message_label(message)),
            "{}",
            s.tree().current().name
        );

        let mut s = session_rewound_to(20_000.0);
        s.change_sent_message(message, MessageChange::DeliverIn(90_000));
        play_to_effect(&mut s).expect("the delayed message arrives");
        assert_eq!(
            s.playback.view_us as u64,
            s.run().trace().message(message).sent_us + 90_000
        );
        let selected = s.selected()[0].expect("the arrival is selected");
        assert_eq!(
            (
                s.run().trace().record(selected).kind,
                s.run().trace().record(selected).message
            ),
            (RecordKind::Receive, message)
        );

        let mut s = session_rewound_to(20_000.0);
        s.apply_action_json(
            r#"{"request":{"node":"P3","op":"send","args":{"to":"P1","message":"x"}}}"#,
        )
        .expect("the action is valid");
        let description = play_to_effect(&mut s).expect("the message arrives");
        assert!(description.contains("P1"), "{description}");
    }

    #[test]
    fn no_effect_is_awaited_at_the_latest_event_or_after_stepping() {
        let mut s = default_session();
        s.seek_time(20_000.0);
        s.pause();
        s.apply_action_json(r#"{"crash":{"node":"P2"}}"#)
            .expect("the action is valid");
        assert!(!s.playback.playing && s.playback.awaited_effect.is_none());
        let mut s = session_rewound_to(20_000.0);
        s.apply_action_json(r#"{"crash":{"node":"P2"}}"#)
            .expect("the action is valid");
        assert!(s.playback.playing && s.playback.awaited_effect.is_some());
        s.step(true);
        assert!(!s.playback.playing && s.playback.awaited_effect.is_none());
        // An effect awaited in one branch must not stop another.
        let mut s = session_rewound_to(20_000.0);
        let main = s.tree().current().id;
        s.apply_action_json(r#"{"crash":{"node":"P2"}}"#)
            .expect("the action is valid");
        assert!(s.playback.awaited_effect.is_some());
        s.enter_branch(main);
        assert!(s.playback.awaited_effect.is_none());
    }

    #[test]
    fn a_crash_in_the_middle_has_an_effect_in_every_lab() {
        for lab in labs::LABS {
            let mut s = Session::new(
                BUILT_IN,
                labs::parse(&lab.spec().scenarios[0].json()).expect("built-in scenarios parse"),
            );
            let until = s.run().scenario().until_us as f64;
            s.seek_time(until);
            s.seek_time(until / 4.0);
            s.apply_action(Action::Crash(0));
            if s.refusal().is_some() {
                continue;
            }
            let description = play_to_effect(&mut s);
            assert!(
                description.is_some() || !s.run().violations().is_empty(),
                "{}",
                lab.spec().id
            );
        }
    }
}
