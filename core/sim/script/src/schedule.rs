//! Gives each statement its time.
//!
//! Time only moves forward, which keeps compiling linear. Statements with `at` wait in an agenda,
//! and are performed when time passes them, wherever they stand in the text.
//!
//! - An *instant* is a group of statements that happen at the same time.
//! - A run has *played out* when nothing new will happen without another command. A *lookahead*
//!   simulates the run to find that time, after which the next command normally starts.
//! - The *start-up* is what the processes do before the first command, such as a first election.
//! - While messages are *held*, none arrives and no timer fires unless a command says so.

mod memo;
mod perform;
mod senders;
mod triggers;

pub(crate) use memo::Lookahead;

use crate::anchor::{Anchor, Timing};
use crate::command::{Effect, Verb};
use crate::migrations::Edition;
use crate::parse::{Script, Statement};
use crate::placement::{Outcome, Placement};
use crate::words::{Fragment, Word};
use crate::{CompiledScript, Result, ScriptError};
use lightcone_base::json::millis_text;
use lightcone_base::random::{Purpose, in_range, random_u64};
use lightcone_engine::{Run, ScenarioBuilder, WaitReason};
use lightcone_scenario::console::Keyword;
use lightcone_scenario::{EventKey, Scenario};
use lightcone_spec::{Fields, Meaning, TIME_US_MAX};
use lightcone_trace::{ActionTime, MessageId, NodeId};
use std::collections::{BTreeMap, VecDeque};

/// The time from one line to the next while messages are held.
const TICK_US: u64 = 10_000;
/// Commands start at whole milliseconds.
const GRID_US: u64 = 1_000;
/// The length of a run in which nothing happens, which leaves room to draw.
const EMPTY_RUN_US: u64 = 200_000;
/// How many delays `hold` waits for heartbeats to arrive.
const QUIET_ATTEMPTS: usize = 4;
/// The workload index from which a `wait` draws its duration. No workload has it, so waits get
/// their own random numbers.
const WAIT_RANDOM_INDEX: u32 = u32::MAX;
/// A statement number that comes after every statement of a script.
const AFTER_LAST_STATEMENT: usize = usize::MAX;
const CUT_SHORT_NOTE: &str =
    "some requests take longer than a script waits by itself; give them time with wait or until";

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

/// Why a run ends where it does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Ending {
    PlayedOut,
    /// At `until`, after a final `wait`, or at the latest possible time.
    Stated {
        /// Whether the run ends before a workload's last request.
        cuts_load: bool,
    },
    /// A limit stopped the last lookahead before the run had played out.
    Limit,
}

/// Statements that are joined by `&`.
type Instant<'a> = &'a [Statement];

struct Scheduler<'a> {
    script: &'a Script,
    builder: ScenarioBuilder,
    memo: memo::Memo<'a>,
    now_us: u64,
    next: Next,
    /// Whether the settings give an initial state, and only faults have happened to it.
    is_in_given_state: bool,
    /// The time of the latest `at` line so far. The run cannot have played out before it.
    busy_until_us: u64,
    /// The end of the last workload. The run cannot have played out before it either.
    load_until_us: u64,
    /// The `at` lines that have not been performed yet, each with its time in µs, sorted by time.
    agenda: VecDeque<(u64, Instant<'a>)>,
    /// When the last command above the current line starts. See [`triggers`].
    scope_us: u64,
    /// The changes to messages that have not been sent yet, in the order of their lines.
    pending: Vec<triggers::PendingChange<'a>>,
    /// When the messages that such lines have changed arrive.
    arrivals_us: BTreeMap<MessageId, u64>,
    /// The end of the run, if an `until` line has set it.
    until_us: Option<u64>,
    /// Whether `until` stands below commands. Further commands then continue the run.
    is_end_provisional: bool,
    /// The first word of the current instant. An error of the simulation is reported there.
    current: Word,
    placements: Vec<Placement>,
    event_names: BTreeMap<EventKey, String>,
    /// The script's sentences, by their time in µs.
    sentences: BTreeMap<u64, String>,
    notes: Vec<String>,
    /// The limit for the last lookahead of an experiment, once that has begun.
    records_max: Option<u32>,
    /// Whether a limit ended the latest lookahead.
    is_cut_short: bool,
    /// See [`lightcone_engine::PlayedOut::idle_from_us`]. It is that of the latest lookahead.
    idle_from_us: Option<u64>,
    /// What the lookaheads for the current command waited for.
    wait_reason: Option<WaitReason>,
    payloads: crate::messages::PayloadIndex,
}

fn verbs(statements: &[Statement]) -> impl Iterator<Item = Verb> {
    statements.iter().map(|statement| statement.command.verb)
}

/// Whether messages are held from time 0. They are if the script has rows or picks messages by
/// hand, unless it says with `hold` where holding starts.
fn holds_from_start(script: &Script) -> bool {
    // A `continue` before the first `hold` ends the holding that the script began with.
    let first_switch =
        verbs(&script.statements).find(|verb| matches!(verb, Verb::Hold | Verb::Continue));
    let picks_messages = verbs(&script.statements).any(|verb| matches!(verb, Verb::Message(_)));
    first_switch != Some(Verb::Hold) && (picks_messages || !script.rows.is_empty())
}

/// Whether no message is in transit.
fn is_quiet(run: &Run) -> bool {
    (0..run.names().len() as NodeId).all(|node| run.in_transit_to(node).is_empty())
}

/// Whether a setting gives an initial state other than the default, such as the servers' logs.
fn has_given_state(scenario: &Scenario) -> bool {
    let params = scenario.lab.spec().setup;
    let fields = &scenario.setup.fields;
    let is_given = |name| fields.value(params, name) != Fields::default().value(params, name);
    let mut states = scenario.lab.spec().settings_with(Meaning::InitialState);
    states.any(|param| is_given(param.name))
}

/// Whether a command can be part of the situation in which an exercise starts.
fn describes_situation(verb: Verb) -> bool {
    use Keyword::{Crash, Partition, Pause};
    verb.only_configures() || matches!(verb, Verb::Action(Crash | Pause | Partition))
}

pub(crate) fn schedule(
    script: &Script,
    earlier: Option<&CompiledScript>,
) -> Result<CompiledScript> {
    schedule_from(script, earlier, has_given_state(&script.scenario))
}

pub(crate) fn schedule_from(
    script: &Script,
    earlier: Option<&CompiledScript>,
    is_in_given_state: bool,
) -> Result<CompiledScript> {
    add_statements(script, earlier, is_in_given_state)?.finish()
}

/// Like [`schedule`], but the run lasts until its work is done or it has `records_max` records.
pub(crate) fn schedule_to_completion(script: &Script, records_max: u32) -> Result<CompiledScript> {
    let mut scheduler = add_statements(script, None, has_given_state(&script.scenario))?;
    scheduler.records_max = Some(records_max);
    scheduler.finish()
}

fn add_statements<'a>(
    script: &'a Script,
    earlier: Option<&'a CompiledScript>,
    is_in_given_state: bool,
) -> Result<Scheduler<'a>> {
    let mut agenda = Vec::new();
    for instant in script.instants() {
        if let Some(ActionTime::At(us)) = instant[0].time {
            agenda.push((us, instant));
        }
    }
    agenda.sort_by_key(|(us, _)| *us);

    // Violations are records, so record ids depend on whether rules are checked. Check them if a
    // statement may refer to a record's id or settle the run.
    let needs_checks = |statement: &Statement| {
        matches!(statement.time, Some(ActionTime::After(_)))
            || statement
                .anchor
                .as_ref()
                .is_some_and(|anchor| anchor.timing == Timing::AsSoonAs)
            || matches!(
                statement.command.verb,
                Verb::Action(Keyword::Settle) | Verb::Json
            )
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
        is_in_given_state,
        busy_until_us: 0,
        load_until_us: 0,
        agenda: agenda.into(),
        scope_us: 0,
        pending: Vec::new(),
        arrivals_us: BTreeMap::new(),
        until_us: None,
        is_end_provisional: false,
        current: Fragment::of("").to_word(),
        placements: Vec::new(),
        records_max: None,
        is_cut_short: false,
        idle_from_us: None,
        wait_reason: None,
        payloads: Default::default(),
        event_names: BTreeMap::new(),
        sentences: script
            .opening_sentence
            .iter()
            .map(|sentence| (0, sentence.clone()))
            .collect(),
        notes: script.notes.clone(),
    };
    scheduler.builder.set_holding(holds_from_start(script), 0);

    for instant in script.instants() {
        scheduler.current = instant[0].first_word().clone();
        scheduler.add(instant)?;

        // An `until` in the first line only sets the end of the run.
        let is_end = |verb| verb == Verb::Until && !scheduler.is_end_provisional;
        scheduler.is_in_given_state &=
            verbs(instant).all(|verb| describes_situation(verb) || is_end(verb));
    }
    Ok(scheduler)
}

impl<'a> Scheduler<'a> {
    fn run(&mut self) -> Result<&Run> {
        self.builder
            .run_at(self.now_us)
            .or_else(|problem| self.current.error(problem))
    }

    /// The pause between one command's last consequence and the next command.
    fn gap_us(&self) -> u64 {
        let delay = self.script.scenario.network.delay;
        delay.mean_us().clamp(GRID_US, TICK_US)
    }

    fn add(&mut self, instant: Instant<'a>) -> Result<()> {
        let statement = &instant[0];
        if let (Verb::Edit(edit), Some(anchor)) = (statement.command.verb, &statement.anchor) {
            let trigger = self.trigger(anchor)?;
            self.pending.push(triggers::PendingChange {
                statement,
                trigger,
                edit,
            });
            return Ok(());
        }
        match statement.time {
            // The instant is in the agenda already. It only affects when later lines start.
            Some(ActionTime::At(us)) => {
                self.busy_until_us = self.busy_until_us.max(us);
                self.begin_scope(instant, us);
                if self.is_end_provisional && self.until_us.is_some_and(|until_us| until_us <= us) {
                    self.until_us = None;
                }
                let is_during_wait = matches!(self.next, Next::At(next_us) if us < next_us);
                if !is_during_wait {
                    self.next = Next::AfterPrevious;
                }
                Ok(())
            }
            Some(time) => instant
                .iter()
                .try_for_each(|statement| self.perform(statement, time)),
            None if let Some(anchor) = &statement.anchor => self.add_after_event(instant, anchor),
            None if instant.len() == 1
                && matches!(instant[0].command.verb, Verb::Wait | Verb::Until) =>
            {
                self.wait(&instant[0])
            }
            None => self.add_in_sequence(instant),
        }
    }

    fn begin_scope(&mut self, instant: Instant<'_>, at_us: u64) {
        if instant
            .iter()
            .any(|statement| statement.kind().begins_scope())
        {
            self.scope_us = self.scope_us.max(at_us);
        }
    }

    /// Adds a line with `when` or `as soon as`. Without its event, it is an ordinary line.
    fn add_after_event(&mut self, instant: Instant<'a>, anchor: &Anchor) -> Result<()> {
        let statement = &instant[0];
        let mut trigger = self.trigger(anchor)?;
        if self.is_end_provisional {
            self.until_us = None;
        }
        if let Some((time, at_us)) = self.await_event(&trigger)? {
            self.perform_agenda_before(at_us, statement.number)?;
            if let ActionTime::After(_) = time {
                self.now_us = at_us;
                instant
                    .iter()
                    .try_for_each(|statement| self.perform(statement, time))?;
            } else {
                self.perform_instant(instant, at_us)?;
            }
            self.begin_scope(instant, at_us);
            let is_during_wait = matches!(self.next, Next::At(next_us) if at_us < next_us);
            if !is_during_wait {
                self.next = Next::AfterPrevious;
            }
        } else {
            trigger.is_missed = true;
            self.note(format!(
                "line {} waits until the run has played out, because no event “{}” follows the command above it",
                statement.first_word().line,
                anchor.text
            ));
            self.add_in_sequence(instant)?;
        }
        if let Some(placement) = self
            .placements
            .iter_mut()
            .rfind(|p| p.span == statement.span)
        {
            placement.trigger = Some(trigger);
        }
        Ok(())
    }

    fn add_in_sequence(&mut self, instant: Instant<'a>) -> Result<()> {
        // A command that starts at a provisional end continues the run.
        if self.is_end_provisional
            && let Some(until_us) = self.until_us
            && self.next == Next::At(until_us)
        {
            self.until_us = None;
        }

        let follows_command = self.next == Next::AfterPrevious;
        // No process has a role before the start-up, so a command for `leader` waits for it.
        let has_role = |statement: &Statement| statement.has_role(&self.script.vocabulary);
        if self.next == Next::AfterStartUp && instant.iter().any(has_role) {
            self.next = Next::AfterPrevious;
        }

        // Find the time, and first perform the `at` lines that are due before it.
        let only_configures = verbs(instant).all(Verb::only_configures);
        self.wait_reason = None;
        let mut at_us = self.start_us(instant, only_configures)?;
        self.perform_agenda_before(at_us, instant[0].number)?;
        if self.builder.is_holding() {
            // A held timer fires no earlier than it would have.
            for statement in instant {
                at_us = at_us.max(self.deadline_us(statement).map_err(in_command(statement))?);
            }
            self.perform_agenda_before(at_us, instant[0].number)?;
        }

        let first = self.placements.len();
        self.perform_instant(instant, at_us)?;
        self.begin_scope(instant, at_us);
        // Explain only a wait for an earlier command. Users expect the wait for the start-up.
        if follows_command {
            self.placements[first].waited_for = self.describe_wait(first)?;
        }

        self.next = if only_configures && self.next == Next::AfterStartUp {
            Next::AfterStartUp
        } else if only_configures && !self.builder.is_holding() {
            Next::AtOnce
        } else if let Some(us) = instant.last().and_then(|last| last.next_in_us) {
            Next::At(at_us + us)
        } else {
            Next::AfterPrevious
        };
        Ok(())
    }

    /// Why the command with this placement starts late.
    fn describe_wait(&mut self, placement: usize) -> Result<Option<String>> {
        let vocabulary = &self.script.vocabulary;
        let name = |node| vocabulary.name(node);
        let reason = self.wait_reason;
        Ok(match reason {
            Some(WaitReason::DelayedMessage { from, to }) => Some(format!(
                "a delayed message from {} to {}",
                name(from),
                name(to)
            )),
            Some(WaitReason::Timeout(node)) if self.is_waiting(node, placement)? => Some(format!(
                "the retries of {}, whose request has no answer yet",
                name(node)
            )),
            Some(WaitReason::Timeout(node)) => Some(format!("a timeout at {}", name(node))),
            _ => None,
        })
    }

    /// Whether an instant is meant for the initial state that the settings give, and so must come
    /// before the start-up changes that state.
    fn acts_on_given_state(&self, instant: Instant<'_>) -> bool {
        let needs_no_start_up = |statement: &Statement| {
            let verb = statement.command.verb;
            (describes_situation(verb) || verb == Verb::TIMEOUT || verb == Verb::Hold)
                && !statement.has_role(&self.script.vocabulary)
        };
        self.is_in_given_state
            && !self.builder.is_holding()
            && instant.iter().all(needs_no_start_up)
    }

    /// When commands without a time of their own start.
    fn start_us(&mut self, instant: Instant<'_>, only_configures: bool) -> Result<u64> {
        let at_once_us = self.now_us.max(self.busy_until_us);
        // Skip the start-up: an election would repair the logs that the exercise asks about.
        if at_once_us == 0 && self.acts_on_given_state(instant) {
            return Ok(0);
        }

        let is_hold = |verb| verb == Verb::Hold;
        let at_us = match self.next {
            Next::AfterStartUp if only_configures || verbs(instant).any(is_hold) => at_once_us,
            Next::AfterStartUp if instant[0].command.verb == Verb::TIMEOUT => self.now_us,
            // Change messages at once. If the run played out first, none would be left in transit.
            Next::AfterPrevious if verbs(instant).all(Verb::changes_message) => at_once_us,
            Next::AfterPrevious if instant[0].is_timely && !self.builder.is_holding() => {
                let answered_us = self.answered_us(instant)?;
                // The lookahead may have met a timeout, which this command has not waited for.
                self.wait_reason = None;
                answered_us + self.gap_us()
            }
            _ => self.next_start_us()?,
        };

        let starts_holding = verbs(instant).all(is_hold) && !self.builder.is_holding();
        if starts_holding && self.next == Next::AfterPrevious {
            return self.quiet_moment_from(at_us);
        }
        Ok(at_us)
    }

    fn wait(&mut self, statement: &Statement) -> Result<()> {
        let from_us = match self.next {
            Next::At(us) => us,
            _ => self.now_us.max(self.busy_until_us),
        };
        // The sentence of a wait is about what happens meanwhile. Place it 1 µs later, so that it
        // does not belong to the command before.
        self.add_sentence(statement, from_us + 1);
        self.place(statement, ActionTime::At(from_us), Outcome::Nothing);

        let effect = self.read(statement)?;
        if self.is_end_provisional {
            self.until_us = None;
        }
        self.next = match effect {
            Effect::Until(us) => {
                self.until_us = Some(us);
                self.is_end_provisional = statement.number > 1;
                if self.is_end_provisional && us >= from_us {
                    Next::At(us)
                } else {
                    self.next
                }
            }
            Effect::Wait(Some((min_us, max_us))) => {
                let bits = random_u64(
                    self.script.scenario.seed,
                    Purpose::Workload,
                    WAIT_RANDOM_INDEX,
                    0,
                    statement.number as u64,
                );
                let start_us = if self.next == Next::AfterStartUp {
                    self.played_out_us()?
                } else {
                    from_us
                };
                Next::At(start_us + in_range(bits, min_us, max_us))
            }
            // A `wait` without a duration lets the run play out, starting from `from_us`.
            effect => {
                self.busy_until_us = from_us;
                let played_out_us = self.played_out_us()?;
                match (effect, self.idle_from_us) {
                    (Effect::WaitUntilIdle, Some(idle_us)) => {
                        Next::At((idle_us + self.gap_us()).next_multiple_of(GRID_US))
                    }
                    _ => {
                        self.busy_until_us = played_out_us;
                        Next::AfterPrevious
                    }
                }
            }
        };

        if let Next::At(us) = self.next
            && us > TIME_US_MAX
        {
            return self.current.error(format!(
                "a run lasts at most {} ms",
                millis_text(TIME_US_MAX)
            ));
        }
        Ok(())
    }

    /// Performs the `at` lines that are due before `until_us`, and changes the messages that are sent
    /// by then. Lines at exactly that time are performed if they stand above the statement with this
    /// `number`.
    fn perform_agenda_before(&mut self, until_us: u64, number: usize) -> Result<()> {
        let is_due = |(at_us, instant): &mut (u64, Instant<'_>)| {
            (*at_us, instant[0].number) < (until_us, number)
        };
        loop {
            while self.change_next_message(until_us)? {}
            let Some((at_us, instant)) = self.agenda.pop_front_if(is_due) else {
                return Ok(());
            };
            self.perform_instant(instant, at_us.max(self.now_us))?;
        }
    }

    fn advance_to(&mut self, at_us: u64) -> Result<()> {
        self.perform_agenda_before(at_us, AFTER_LAST_STATEMENT)?;
        self.now_us = self.now_us.max(at_us);
        Ok(())
    }

    /// When all lines so far have played out, together with the timed ones that come due meanwhile.
    fn played_out_us(&mut self) -> Result<u64> {
        self.change_all_messages()?;
        loop {
            self.advance_to(self.busy_until_us.max(self.load_until_us))?;
            if self.builder.is_holding() {
                return Ok(self.now_us);
            }

            // An `at` line that is due before the next command could start has consequences too,
            // so perform it and look ahead again.
            let end_us = self.look_ahead_us()?;
            if let Some(&(due_us, _)) = self.agenda.front()
                && due_us < end_us + self.gap_us()
            {
                self.busy_until_us = self.busy_until_us.max(due_us);
            } else if self.load_until_us <= self.now_us {
                return Ok(end_us.next_multiple_of(GRID_US));
            }
        }
    }

    /// When the latest requests have their replies, and so has the process of `next`. That is no
    /// later than the run has played out.
    fn answered_us(&mut self, next: Instant<'_>) -> Result<u64> {
        let end_us = self.played_out_us()?;
        let latest = self
            .placements
            .iter()
            .rev()
            .filter(|placement| placement.edit.is_none());
        let last_time = latest.clone().next().map(|placement| placement.time);
        let latest = latest.take_while(|placement| Some(placement.time) == last_time);
        let mut nodes = Vec::from_iter(latest.filter_map(senders::request_of).map(|r| r.node));
        nodes.extend(
            self.script
                .vocabulary
                .find(&next[0].first_word().whole_value()),
        );
        for node in nodes {
            while self.now_us < end_us && self.is_waiting(node, self.placements.len())? {
                self.advance_to(end_us.min(self.now_us + self.gap_us()))?;
            }
        }
        Ok(self.now_us)
    }

    /// When the actions so far have played out.
    fn look_ahead_us(&mut self) -> Result<u64> {
        let now_us = self.now_us;
        let end = match self.memo.recall(self.builder.scenario(), now_us) {
            Some(known) => known,
            None => match self.builder.play_out(now_us, self.records_max) {
                Ok(end) => end,
                Err(problem) => return self.current.error(problem),
            },
        };
        self.memo.record(self.builder.scenario(), now_us, end);

        self.is_cut_short = end.is_cut_short;
        self.wait_reason = self.wait_reason.or(end.wait_reason);
        if end.is_cut_short
            && self.records_max.is_none()
            && !self.notes.iter().any(|note| note == CUT_SHORT_NOTE)
        {
            self.notes.push(CUT_SHORT_NOTE.into());
        }

        // The service of a demo answers "queued" at once, so the next call of curl does not wait.
        let vocabulary = &self.script.vocabulary;
        if vocabulary.is_demo
            && vocabulary.edition >= Edition::Fourth
            && let Some(idle_from_us) = end.idle_from_us
        {
            self.wait_reason = None;
            return Ok(idle_from_us);
        }
        self.idle_from_us = end.idle_from_us;
        Ok(end.at_us)
    }

    fn next_start_us(&mut self) -> Result<u64> {
        let start_us = match self.next {
            Next::At(us) => us.max(self.now_us),
            Next::AtOnce => self.now_us,
            _ => {
                let end_us = self.played_out_us()?;
                let is_holding = self.builder.is_holding();
                end_us + if is_holding { TICK_US } else { self.gap_us() }
            }
        };
        Ok(start_us.min(TIME_US_MAX))
    }

    /// Advances to a moment with no message in transit, if one comes soon. Otherwise a stray
    /// heartbeat would be the oldest message, and take the place of the one that a `receive` means.
    fn quiet_moment_from(&mut self, from_us: u64) -> Result<u64> {
        self.advance_to(from_us)?;
        for _ in 0..QUIET_ATTEMPTS {
            if is_quiet(self.run()?) {
                break;
            }
            self.advance_to(self.now_us + self.gap_us())?;
        }
        Ok(self.now_us)
    }

    fn end_us(&mut self) -> Result<u64> {
        self.perform_agenda_before(u64::MAX, AFTER_LAST_STATEMENT)?;
        self.change_all_messages()?;
        if let Some(us) = self.until_us {
            return Ok(us);
        }
        if let Next::At(us) = self.next {
            return Ok(us);
        }

        let played_out_us = self.played_out_us()?;
        if self.builder.is_holding() {
            Ok(played_out_us + TICK_US / 2)
        } else if played_out_us == 0 && self.script.statements.is_empty() {
            Ok(EMPTY_RUN_US)
        } else {
            Ok(played_out_us + self.gap_us())
        }
    }

    /// Notes the first line after the end, and a line that follows an event that never happens.
    fn note_unreached_lines(&mut self, until_us: u64) {
        let mut first_late = None;
        let mut last_anchor = None;
        for &Placement { time, line, .. } in &self.placements {
            match time {
                ActionTime::At(us) if us > until_us => first_late = first_late.or(Some(line)),
                ActionTime::At(_) => {}
                ActionTime::After(id) => last_anchor = last_anchor.max(Some((id, line))),
            }
        }

        if let Some(line) = first_late {
            self.notes.push(format!(
                "line {line} does not happen, because the run ends at {} ms",
                millis_text(until_us)
            ));
        }
        if let Some((id, line)) = last_anchor
            && let Ok(run) = self.builder.run_at(until_us.max(self.now_us))
            && run.trace().len() <= id
        {
            self.notes.push(format!(
                "line {line} does not happen, because the run has no event {id}"
            ));
        }
    }

    /// Adds a note if messages stay in transit although the script never says `hold`. One `receive`
    /// or `lose` line holds all other messages too, which its author may not expect.
    fn note_held_messages(&mut self) -> Result<()> {
        let has_hold = verbs(&self.script.statements).any(|verb| verb == Verb::Hold);
        if has_hold || !self.script.rows.is_empty() || !self.builder.is_holding() {
            return Ok(());
        }
        if !is_quiet(self.run()?) {
            let note = "messages that no line receives stay in transit; end with continue to let them arrive";
            self.notes.push(note.into());
        }
        Ok(())
    }

    fn finish(mut self) -> Result<CompiledScript> {
        let until_us = self.end_us()?.min(TIME_US_MAX);
        self.placements
            .sort_by_key(|placement| placement.span.start);
        self.note_held_messages()?;
        self.note_unreached_lines(until_us);

        let is_end_stated =
            self.until_us.is_some() || matches!(self.next, Next::At(_)) || until_us == TIME_US_MAX;
        let ending = if is_end_stated {
            Ending::Stated {
                cuts_load: self.load_until_us > until_us,
            }
        } else if self.is_cut_short {
            Ending::Limit
        } else {
            Ending::PlayedOut
        };

        let ends_in_retries = !is_end_stated && self.idle_from_us.is_some();
        let mut scenario = self.builder.finish(until_us);
        self.event_names.extend(self.script.event_names.clone());
        scenario.set_event_names(self.event_names);
        scenario.set_sentences(self.sentences);
        let mut compiled = CompiledScript {
            labs: self.script.labs,
            scenario,
            placements: self.placements,
            notes: self.notes,
            suggestions: Vec::new(),
            ending,
            ends_in_retries,
            lookaheads: self.memo.lookaheads,
        };
        for suggestion in &self.script.suggestions {
            suggestion.clone().add_to(&mut compiled);
        }
        Ok(compiled)
    }
}

/// Returns a function that marks an error as belonging to this statement.
fn in_command(statement: &Statement) -> impl Fn(ScriptError) -> ScriptError {
    |error| ScriptError {
        command: Some(statement.span.clone()),
        ..error
    }
}
