//! Turns a statement into actions, given its time and the run so far.

use super::{GRID_US, Instant, Scheduler, in_command};
use crate::Result;
use crate::command::{Effect, Verb};
use crate::messages::{MessageFate, MessageQuery, selector};
use crate::parse::{Statement, too_many_actions};
use crate::placement::{Outcome, Placement};
use crate::vocabulary::Vocabulary;
use crate::words::Word;
use lightcone_base::format::shorten;
use lightcone_engine::Run;
use lightcone_protocol::episodes::join_with_and;
use lightcone_scenario::{ACTIONS_MAX, Step};
use lightcone_spec::DELAY_US_MIN;
use lightcone_trace::frame::Status;
use lightcone_trace::{Action, ActionTime, MessageChange, NodeId, PlannedAction};

/// Single lines get notes only up to this many, because later ones usually have the same cause.
const NOTES_MAX: usize = 5;
/// Equal commands in one instant are told apart among this many.
const SIMULTANEOUS_MAX: usize = 64;

fn resolve(word: &Word, vocabulary: &Vocabulary, run: Option<&Run>) -> Result<NodeId> {
    let (Some(role), Some(run)) = (vocabulary.role(word), run) else {
        return vocabulary.process(word);
    };
    let role_name = word.text.to_lowercase();
    match &run.processes_in_role(role)[..] {
        [only] => Ok(*only),
        [] => word.error(format!(
            "there is no {role_name} at this moment; name a process ({})",
            vocabulary.names.join(", ")
        )),
        several => {
            let names = join_with_and(several.iter().map(|node| vocabulary.name(*node)));
            word.error(format!(
                "{names} are each a {role_name} at this moment; name one of them"
            ))
        }
    }
}

impl Scheduler<'_> {
    pub(super) fn read(&mut self, statement: &Statement) -> Result<Effect> {
        let vocabulary = &self.script.vocabulary;
        // Simulating the run so far is slow, and only needed to find out who has a role.
        let mut run = None;
        if statement.has_role(vocabulary) {
            run = Some(self.run()?);
            if let Some(ActionTime::After(_)) = statement.time {
                return statement
                    .first_word()
                    .error("name the process itself here, or use at in place of after");
            }
        }
        let effect = statement.command.read(
            vocabulary,
            &|word| resolve(word, vocabulary, run),
            statement.number,
        );
        self.with_sender(statement, effect)
    }

    /// Adds a note about one line, unless there are many already.
    pub(super) fn note(&mut self, note: String) {
        if self.notes.len() < NOTES_MAX {
            self.notes.push(note);
        }
    }

    /// The deadline and the name of a running timer; by default, of the process's next one.
    fn find_timer(
        &mut self,
        node: NodeId,
        wanted: Option<&str>,
        word: &Word,
    ) -> Result<(u64, &'static str)> {
        let name = self.script.vocabulary.name(node);
        let run = self.run()?;
        let timers = run.running_timers(node);
        let names = || join_with_and(timers.iter().map(|(_, timer)| *timer));
        let found = timers
            .iter()
            .find(|(_, timer)| wanted.is_none_or(|wanted| wanted == *timer));
        match (run.status(node), found) {
            (Status::Crashed, _) => word.error(format!("{name} is down; restart it first")),
            (Status::Paused, _) => word.error(format!("{name} is paused; resume it first")),
            (_, Some(found)) => Ok(*found),
            _ if timers.is_empty() => word.error(format!("{name} has no timer running")),
            _ => word.error(format!(
                "{name} has no {} timer running; it has {}",
                wanted.unwrap_or_default(),
                names()
            )),
        }
    }

    /// The deadline of the timer that a `timeout` fires; 0 for other commands.
    pub(super) fn deadline_us(&mut self, statement: &Statement) -> Result<u64> {
        if statement.command.verb == Verb::TIMEOUT
            && let Effect::Timeout(node, timer) = self.read(statement)?
        {
            let (deadline_us, _) = self.find_timer(node, timer, statement.first_word())?;
            return Ok(deadline_us);
        }
        Ok(0)
    }

    pub(super) fn perform_instant(&mut self, instant: Instant<'_>, mut at_us: u64) -> Result<()> {
        // An action can only make a message arrive later, so it has to come before the instant.
        let is_arrival =
            |statement: &&Statement| statement.command.verb == Verb::Message(MessageFate::Receive);
        let (arrivals, others): (Vec<&Statement>, Vec<&Statement>) =
            instant.iter().partition(is_arrival);
        if !arrivals.is_empty() {
            at_us = at_us.max(self.now_us + DELAY_US_MIN);
        }

        let first = self.placements.len();
        self.now_us = self.now_us.max(at_us.saturating_sub(GRID_US));
        for statement in &arrivals {
            self.perform(statement, ActionTime::At(at_us))?;
        }
        self.now_us = at_us;
        for statement in &others {
            self.perform(statement, ActionTime::At(at_us))?;
        }

        for (i, statement) in arrivals.iter().chain(&others).enumerate() {
            self.record_result(statement, first + i)?;
        }
        Ok(())
    }

    /// Names a statement's event and notes its refusal.
    fn record_result(&mut self, statement: &Statement, index: usize) -> Result<()> {
        // A script in which every line has its time needs no simulation.
        if statement.command.event_name.is_none() && statement.time.is_some() {
            return Ok(());
        }

        let placement = self.placements[index].clone();
        let run = self.run()?;
        let refusal = placement
            .refusal(run)
            .map(|id| format!("line {} is {}", placement.line, run.display_label(id)));
        let event = placement
            .event(run)
            .map(|id| *run.trace().record(id))
            .filter(|record| record.kind.ticks());

        if let Some(refusal) = refusal {
            self.note(refusal);
        }
        if let Some(name) = &statement.command.event_name {
            let Some(event) = event else {
                let problem =
                    "this causes no send, receive, timeout or local event that could have a name";
                return name.error(problem).map_err(in_command(statement));
            };
            self.event_names
                .insert((event.node, event.tick), name.name()?);
        }
        Ok(())
    }

    pub(super) fn perform(&mut self, statement: &Statement, time: ActionTime) -> Result<()> {
        let outcome = self
            .add_actions(statement, time)
            .map_err(in_command(statement))?;
        if self.builder.scenario().acts.len() > ACTIONS_MAX {
            return statement.first_word().error(too_many_actions());
        }
        self.place(statement, time, outcome);
        if let ActionTime::At(us) = time {
            self.add_sentence(statement, us);
        } else if statement.time.is_none() && statement.command.event_name.is_none() {
            // The line has waited for its event with `as soon as`.
            self.add_sentence(statement, self.now_us);
        } else if statement.sentence.is_some() || statement.command.event_name.is_some() {
            return statement
                .first_word()
                .error("a line with after cannot have a sentence or a name; use at");
        }
        Ok(())
    }

    pub(super) fn place(
        &mut self,
        statement: &Statement,
        time: ActionTime,
        outcome: Outcome,
    ) -> &mut Placement {
        let simultaneous = self
            .placements
            .iter()
            .rev()
            .take(SIMULTANEOUS_MAX)
            .take_while(|other| other.time == time);
        let repetition = simultaneous
            .filter(|other| other.outcome == outcome)
            .count();
        self.placements.push_mut(Placement {
            line: statement.first_word().line,
            span: statement.span.clone(),
            time,
            outcome,
            repetition,
            waited_for: None,
            kind: statement.kind(),
            trigger: None,
            edit: match statement.command.verb {
                Verb::Edit(edit) => Some(edit),
                _ => None,
            },
            is_simultaneous: statement.is_simultaneous,
            is_timely: statement.is_timely,
        })
    }

    pub(super) fn add_sentence(&mut self, statement: &Statement, at_us: u64) {
        if let Some(sentence) = &statement.sentence {
            let append = |earlier: &mut String| {
                *earlier = shorten(&format!("{earlier} {sentence}"), Step::TEXT_CHARS_MAX - 1)
            };
            self.sentences
                .entry(at_us)
                .and_modify(append)
                .or_insert_with(|| sentence.clone());
        }
    }

    fn add_actions(&mut self, statement: &Statement, time: ActionTime) -> Result<Outcome> {
        let word = statement.first_word();
        let actions = match (self.read(statement)?, time) {
            (Effect::Actions(actions), _) => actions,
            // With a time, this is a scenario's action, which the run may refuse.
            (Effect::Timeout(node, Some(timer)), _)
                if statement.time.is_some() || matches!(time, ActionTime::After(_)) =>
            {
                vec![Action::Timeout { node, timer }]
            }
            (_, ActionTime::After(_)) => {
                return word.error("this command cannot follow after; use at, or no time");
            }
            (Effect::Timeout(node, timer), _) => {
                let (_, timer) = self.find_timer(node, timer, word)?;
                vec![Action::Timeout { node, timer }]
            }
            (Effect::Message(query), ActionTime::At(at_us)) => {
                return self.decide_message(&query, at_us, word);
            }
            (Effect::Hold(false), _) if !self.builder.is_holding() && statement.time.is_none() => {
                return word.error("nothing is held here; continue needs a hold before it");
            }
            (Effect::Hold(starts), _) => {
                self.builder.set_holding(starts, self.now_us);
                Vec::new()
            }
            (Effect::Wait(None), _) => Vec::new(),
            (Effect::Wait(_) | Effect::WaitUntilIdle | Effect::Until(_), _) => {
                return word.error("this command stands alone, without at or &");
            }
        };

        let outcome = actions
            .first()
            .cloned()
            .map_or(Outcome::Nothing, Outcome::Action);
        if matches!(time, ActionTime::After(_)) {
            // An action after an event may change the past, which the payload index describes.
            self.payloads = Default::default();
        }

        for act in actions {
            match &act {
                Action::Settle if matches!(time, ActionTime::At(_)) => {
                    self.builder.set_holding(false, self.now_us)
                }
                Action::Workload(load) if !self.builder.is_holding() => {
                    let scenario = self.builder.scenario();
                    // The gaps between a workload's requests depend on its index among the
                    // workloads.
                    let earlier = scenario
                        .acts
                        .iter()
                        .filter(|planned| matches!(planned.act, Action::Workload(_)));
                    let index = earlier.count() as u32;
                    let gaps =
                        (0..load.count).map(|number| load.gap_us(scenario.seed, index, number));
                    self.load_until_us = self.load_until_us.max(self.now_us + gaps.sum::<u64>());
                }
                _ => {}
            }
            self.builder.push(PlannedAction { when: time, act });
        }
        Ok(outcome)
    }

    fn decide_message(&mut self, query: &MessageQuery, at_us: u64, word: &Word) -> Result<Outcome> {
        if !self.builder.is_holding() {
            return word.error(
                "messages arrive by themselves here; write hold before the line that sends this \
                 one",
            );
        }

        // The run borrows the whole scheduler, so take the index out for the search.
        let mut payloads = std::mem::take(&mut self.payloads);
        let run = self.run()?;
        let message = query.find(run, &mut payloads, query.what.as_ref().unwrap_or(word))?;
        let which = selector(run, message);
        self.payloads = payloads;

        let surgery = match query.fate {
            MessageFate::Receive => MessageChange::DeliverIn(at_us - self.now_us),
            MessageFate::Lose => MessageChange::Drop,
        };
        self.builder.push(PlannedAction {
            when: ActionTime::At(self.now_us),
            act: Action::Message { which, surgery },
        });
        Ok(Outcome::Message(message.id))
    }
}
