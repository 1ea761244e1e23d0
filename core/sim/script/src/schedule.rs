//! Gives each statement its time.
//!
//! Time only moves forward, which keeps compiling linear. Statements with `at` wait in an agenda,
//! and are performed when time passes them, wherever they stand in the text.

mod memo;
mod perform;

pub(crate) use memo::Lookahead;

use crate::command::{Effect, Verb};
use crate::parse::{Script, Statement};
use crate::placement::Placement;
use crate::words::{Fragment, Word};
use crate::{CompiledScript, Result, ScriptError};
use lightcone_base::json::millis_text;
use lightcone_engine::{Run, ScenarioBuilder};
use lightcone_scenario::EventKey;
use lightcone_spec::TIME_US_MAX;
use lightcone_trace::{ActionTime, NodeId};
use std::collections::{BTreeMap, VecDeque};

/// The time from one line to the next while messages are held.
const TICK_US: u64 = 10_000;
/// Commands start at whole milliseconds.
const GRID_US: u64 = 1_000;
/// The length of a run in which nothing happens, which leaves room to draw.
const EMPTY_RUN_US: u64 = 200_000;
/// How many delays `hold` waits for heartbeats to arrive.
const QUIET_ATTEMPTS: usize = 4;

/// When the next command starts.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Next {
    /// No command has taken time yet.
    AfterStartUp,
    /// When the run has played out, or after a tick while messages are held.
    AfterPrevious,
    /// After a command that only configures.
    AtOnce,
    /// After `wait` or `until`.
    At(u64),
}

/// Statements that are joined by `&`.
type Instant<'a> = &'a [Statement];

struct Scheduler<'a> {
    script: &'a Script,
    builder: ScenarioBuilder,
    memo: memo::Memo<'a>,
    now_us: u64,
    next: Next,
    /// The time of the latest `at` line so far, and the end of the last workload. Nothing has
    /// played out before either.
    busy_until_us: u64,
    load_until_us: u64,
    agenda: VecDeque<(u64, Instant<'a>)>,
    until_us: Option<u64>,
    /// Whether `until` stands below commands. Further commands then continue the run.
    is_end_provisional: bool,
    /// Where to report that the run cannot go on.
    current: Word,
    placements: Vec<Placement>,
    event_names: BTreeMap<EventKey, String>,
    sentences: BTreeMap<u64, String>,
    notes: Vec<String>,
}

fn has_keyword(statement: &Statement, keywords: &[&str]) -> bool {
    matches!(statement.command.verb, Verb::Keyword(keyword) if keywords.contains(&keyword))
}

fn holds_from_start(script: &Script) -> bool {
    let mut statements = script.statements.iter();
    // A `continue` before the first `hold` ends the holding that the script began with.
    let first_switch = statements
        .clone()
        .find(|statement| has_keyword(statement, &["hold", "continue"]));
    first_switch.is_none_or(|statement| has_keyword(statement, &["continue"]))
        && (!script.rows.is_empty()
            || statements.any(|statement| matches!(statement.command.verb, Verb::Message(_))))
}

pub(crate) fn schedule(
    script: &Script,
    earlier: Option<&CompiledScript>,
) -> Result<CompiledScript> {
    let instants: Vec<Instant<'_>> = script
        .statements
        .chunk_by(|_, next| next.is_simultaneous)
        .collect();
    let mut agenda: Vec<(u64, Instant<'_>)> = instants
        .iter()
        .filter_map(|instant| {
            if let Some(ActionTime::At(us)) = instant[0].time {
                Some((us, *instant))
            } else {
                None
            }
        })
        .collect();
    agenda.sort_by_key(|(us, _)| *us);
    let needs_checks = |statement: &Statement| {
        matches!(statement.time, Some(ActionTime::After(_)))
            || matches!(statement.command.verb, Verb::Keyword("settle") | Verb::Json)
    };
    let mut scheduler = Scheduler {
        script,
        builder: ScenarioBuilder::new(
            script.scenario.clone(),
            script.statements.iter().any(needs_checks),
        ),
        memo: memo::Memo::new(&script.scenario, earlier),
        now_us: 0,
        next: Next::AfterStartUp,
        busy_until_us: 0,
        load_until_us: 0,
        agenda: agenda.into(),
        until_us: None,
        is_end_provisional: false,
        current: Fragment::of("").to_word(),
        placements: Vec::new(),
        event_names: BTreeMap::new(),
        sentences: script
            .opening_sentence
            .iter()
            .map(|sentence| (0, sentence.clone()))
            .collect(),
        notes: Vec::new(),
    };
    scheduler.builder.set_holding(holds_from_start(script), 0);
    for instant in instants {
        scheduler.current = instant[0].first_word().clone();
        scheduler.add(instant)?;
    }
    scheduler.finish()
}

impl<'a> Scheduler<'a> {
    fn run(&mut self) -> Result<&Run> {
        self.builder
            .run_at(self.now_us)
            .or_else(|problem| self.current.error(problem))
    }

    /// The pause between one command's last consequence and the next command.
    fn gap_us(&self) -> u64 {
        self.script
            .scenario
            .network
            .delay
            .mean_us()
            .clamp(GRID_US, TICK_US)
    }

    fn add(&mut self, instant: Instant<'a>) -> Result<()> {
        match instant[0].time {
            Some(ActionTime::At(us)) => {
                self.busy_until_us = self.busy_until_us.max(us);
                self.until_us
                    .take_if(|until_us| self.is_end_provisional && *until_us <= us);
                if !matches!(self.next, Next::At(next_us) if us < next_us) {
                    self.next = Next::AfterPrevious;
                }
                Ok(())
            }
            Some(time) => instant
                .iter()
                .try_for_each(|statement| self.perform(statement, time)),
            None if instant.len() == 1 && has_keyword(&instant[0], &["wait", "until"]) => {
                self.wait(&instant[0])
            }
            None => self.add_in_sequence(instant),
        }
    }

    fn add_in_sequence(&mut self, instant: Instant<'a>) -> Result<()> {
        self.until_us
            .take_if(|until_us| self.is_end_provisional && self.next == Next::At(*until_us));
        let all_are = |keywords: &[&str]| {
            instant
                .iter()
                .all(|statement| has_keyword(statement, keywords))
        };
        let configures = all_are(&["network", "link", "delay", "timer"]);
        // Nobody has a role before the start-up.
        if self.next == Next::AfterStartUp
            && instant
                .iter()
                .any(|statement| statement.has_role(&self.script.vocabulary))
        {
            self.next = Next::AfterPrevious;
        }
        let starts_at_once = match self.next {
            Next::AfterStartUp => {
                configures
                    || instant
                        .iter()
                        .any(|statement| has_keyword(statement, &["hold"]))
            }
            // Once the run has played out, no message would be left to change.
            Next::AfterPrevious => all_are(&["drop", "duplicate", "deliver"]),
            Next::AtOnce | Next::At(_) => false,
        };
        let mut at_us = match self.next {
            _ if starts_at_once => self.now_us.max(self.busy_until_us),
            Next::AfterStartUp if has_keyword(&instant[0], &["timeout"]) => self.now_us,
            _ => self.next_start_us()?,
        };
        if all_are(&["hold"]) && self.next == Next::AfterPrevious && !self.builder.is_holding() {
            at_us = self.quiet_moment_from(at_us)?;
        }
        self.perform_agenda_before(at_us, instant[0].number)?;
        if self.builder.is_holding() {
            for statement in instant
                .iter()
                .filter(|statement| has_keyword(statement, &["timeout"]))
            {
                at_us = at_us.max(
                    self.deadline_us(statement)
                        .map_err(|error| in_command(error, statement))?,
                );
            }
            self.perform_agenda_before(at_us, instant[0].number)?;
        }
        self.perform_instant(instant, at_us)?;
        self.next = match self.next {
            Next::AfterStartUp if configures => Next::AfterStartUp,
            _ if configures && !self.builder.is_holding() => Next::AtOnce,
            _ => Next::AfterPrevious,
        };
        Ok(())
    }

    fn wait(&mut self, statement: &Statement) -> Result<()> {
        let from_us = if let Next::At(us) = self.next {
            us
        } else {
            self.now_us.max(self.busy_until_us)
        };
        // A sentence is about what happens meanwhile, not about the command before.
        self.place_without_action(statement, from_us, from_us + 1);
        let effect = self.read(statement)?;
        self.until_us.take_if(|_| self.is_end_provisional);
        self.next = match effect {
            Effect::Until(us) => {
                (self.until_us, self.is_end_provisional) = (Some(us), statement.number > 1);
                if self.is_end_provisional && us >= from_us {
                    Next::At(us)
                } else {
                    self.next
                }
            }
            Effect::Wait(Some(us)) if self.next == Next::AfterStartUp => {
                Next::At(self.played_out_us()? + us)
            }
            Effect::Wait(Some(us)) => Next::At(from_us + us),
            _ => {
                self.busy_until_us = from_us;
                self.busy_until_us = self.played_out_us()?;
                Next::AfterPrevious
            }
        };
        match self.next {
            Next::At(us) if us > TIME_US_MAX => self.current.error(format!(
                "a run lasts at most {} ms",
                millis_text(TIME_US_MAX)
            )),
            _ => Ok(()),
        }
    }

    fn perform_agenda(&mut self, until_us: u64) -> Result<()> {
        self.perform_agenda_before(until_us, usize::MAX)
    }

    /// Statements of one time happen in the order of their numbers.
    fn perform_agenda_before(&mut self, until_us: u64, number: usize) -> Result<()> {
        while let Some((at_us, instant)) = self
            .agenda
            .pop_front_if(|(at_us, instant)| (*at_us, instant[0].number) < (until_us, number))
        {
            self.perform_instant(instant, at_us.max(self.now_us))?;
        }
        Ok(())
    }

    fn advance_to(&mut self, at_us: u64) -> Result<()> {
        self.perform_agenda(at_us)?;
        self.now_us = self.now_us.max(at_us);
        Ok(())
    }

    /// When all lines so far have played out, together with the timed ones that come due meanwhile.
    fn played_out_us(&mut self) -> Result<u64> {
        loop {
            self.advance_to(self.busy_until_us.max(self.load_until_us))?;
            if self.builder.is_holding() {
                return Ok(self.now_us);
            }
            let end_us = match self.memo.recall(self.builder.scenario(), self.now_us) {
                Some(known_us) => known_us,
                None => self
                    .builder
                    .played_out_us(self.now_us)
                    .or_else(|problem| self.current.error(problem))?,
            };
            self.memo
                .record(self.builder.scenario(), self.now_us, end_us);
            match self
                .agenda
                .front()
                .filter(|(at_us, _)| *at_us < end_us + self.gap_us())
            {
                Some((at_us, _)) => self.busy_until_us = self.busy_until_us.max(*at_us),
                None if self.load_until_us <= self.now_us => {
                    return Ok(end_us.next_multiple_of(GRID_US));
                }
                None => {}
            }
        }
    }

    fn next_start_us(&mut self) -> Result<u64> {
        let start_us = match self.next {
            Next::At(us) => us.max(self.now_us),
            Next::AtOnce => self.now_us,
            _ => {
                self.played_out_us()?
                    + if self.builder.is_holding() {
                        TICK_US
                    } else {
                        self.gap_us()
                    }
            }
        };
        Ok(start_us.min(TIME_US_MAX))
    }

    /// A stray heartbeat would be the oldest message, and take the place of the one that a
    /// `receive` means.
    fn quiet_moment_from(&mut self, from_us: u64) -> Result<u64> {
        self.advance_to(from_us)?;
        for _ in 0..QUIET_ATTEMPTS {
            let run = self.run()?;
            if (0..run.names().len() as NodeId).all(|node| run.in_transit_to(node).is_empty()) {
                break;
            }
            self.advance_to(self.now_us + self.gap_us())?;
        }
        Ok(self.now_us)
    }

    fn end_us(&mut self) -> Result<u64> {
        self.perform_agenda(u64::MAX)?;
        Ok(match (self.until_us, self.next) {
            (Some(us), _) | (None, Next::At(us)) => us,
            (None, _) => match self.played_out_us()? {
                end_us if self.builder.is_holding() => end_us + TICK_US / 2,
                0 if self.script.statements.is_empty() => EMPTY_RUN_US,
                end_us => end_us + self.gap_us(),
            },
        })
    }

    fn finish(mut self) -> Result<CompiledScript> {
        let until_us = self.end_us()?.min(TIME_US_MAX);
        self.placements
            .sort_by_key(|placement| placement.span.start);
        if let Some(late) = self
            .placements
            .iter()
            .find(|placement| matches!(placement.time, ActionTime::At(us) if us > until_us))
        {
            self.notes.push(format!(
                "line {} does not happen, because the run ends at {} ms",
                late.line,
                millis_text(until_us)
            ));
        }
        let anchor = |placement: &Placement| {
            if let ActionTime::After(id) = placement.time {
                Some((id, placement.line))
            } else {
                None
            }
        };
        if let Some((id, line)) = self.placements.iter().filter_map(anchor).max()
            && self
                .builder
                .run_at(until_us.max(self.now_us))
                .is_ok_and(|run| run.trace().len() <= id)
        {
            self.notes.push(format!(
                "line {line} does not happen, because the run has no event {id}"
            ));
        }
        let mut scenario = self.builder.finish(until_us);
        self.event_names.extend(self.script.event_names.clone());
        scenario.set_event_names(self.event_names);
        scenario.set_sentences(self.sentences);
        Ok(CompiledScript {
            labs: self.script.labs,
            scenario,
            placements: self.placements,
            notes: self.notes,
            lookaheads: self.memo.lookaheads,
        })
    }
}

fn in_command(error: ScriptError, statement: &Statement) -> ScriptError {
    ScriptError {
        command: Some(statement.span.clone()),
        ..error
    }
}
