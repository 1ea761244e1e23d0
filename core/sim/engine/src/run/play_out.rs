//! Finds when a run has played out: nothing new will happen without another action.
//!
//! The run is simulated ahead until it only repeats itself. What has stopped by then, such as
//! an election or an expiry, is waited for. Of what goes on for ever, three retries are enough.
//!
//! - The *lookahead* is that simulation. Its *budget* is the number of records that it may write.
//! - *Background* records are routine traffic, such as heartbeats. All others are *foreground*.
//! - *News* is a request, a reply, or the first foreground record with its [`Signature`].
//! - The *quiet time* is how long there must be no news before the run counts as repeating itself.
//!   An event that still occurs towards the end of that time is *endless*.

use super::Run;
use lightcone_protocol::InterruptionKind;
use lightcone_scenario::Scenario;
use lightcone_spec::{Fields, LinkChange, Param, ParamType, TIME_US_MAX, Value};
use lightcone_trace::{Action, ActionTime, MessageId, NodeId, PlannedAction, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};

/// How many expiries of an endlessly repeating timer are waited for.
const RETRIES: usize = 3;
/// The shortest time without news after which a run only repeats itself. A protocol may count many
/// ticks of a short timer.
const QUIET_US_MIN: u64 = 3_000_000;
/// How often the lookahead is extended for a run that keeps bringing news. Under loss, it also
/// limits the rounds in which no request is pending.
const ROUNDS_MAX: usize = 12;
/// How often the lookahead is extended on a lossy network while requests remain, if the load has
/// to finish.
const LOSSY_ROUNDS_MAX: usize = 300;
/// How often a lab is asked whether only routine remains.
const ROUTINE_CHECK_US: u64 = 10_000;
/// A shorter timer is part of the work, like a bus phase or a consumer's processing.
const NOTABLE_TIMEOUT_US_MIN: u64 = 100_000;
/// A probability of 1, in parts per million.
const CERTAIN_PPM: u32 = 1_000_000;
/// Records that are simulated in advance, for a lab written in Rust and for a program.
const RECORDS_MAX: u32 = 40_000;
const PROGRAM_RECORDS_MAX: u32 = 3_000;

/// A record's process and kind. Labels are slow to write, so this is compared first.
type Origin = (NodeId, &'static str);

/// What equal events have in common. Their numbers may differ, as the terms of failed elections do.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Signature {
    origin: Origin,
    label: String,
}

/// The settings of a lookahead.
#[derive(Clone, Copy)]
pub(super) struct PlayOut {
    /// The longest duration that a setting or an action so far has named.
    pub(super) longest_wait_us: u64,
    /// Whether a slow program may cut the lookahead short.
    pub(super) may_yield: bool,
    /// If set, the work is to finish, within this many records in the whole run. Otherwise the
    /// lookahead has a budget that keeps the page responsive.
    pub(super) records_max: Option<u32>,
    /// The longest delay, if the lab may end the lookahead once only routine remains.
    pub(super) routine_delay_us: Option<u64>,
}

/// The result of a lookahead.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct PlayedOut {
    /// The time by which the run has played out.
    pub at_us: u64,
    /// Whether a limit ended the lookahead while work remained.
    pub is_cut_short: bool,
    pub wait_reason: Option<WaitReason>,
    /// An earlier time from which nothing happens but that a queued client asks again.
    pub idle_from_us: Option<u64>,
    /// Whether the lookahead found a request or a reply after its start.
    pub(super) has_requests: bool,
}

/// What made a run take unusually long to play out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum WaitReason {
    DelayedMessage { from: NodeId, to: NodeId },
    Timeout(NodeId),
}

/// How [`Lookahead::simulate`] ended.
struct SimulationEnd {
    /// The time from which only endless events happen.
    endless_from_us: u64,
    /// Whether a limit was reached before the run only repeated itself.
    is_limited: bool,
}

struct Lookahead<'a> {
    settings: PlayOut,
    run: &'a mut Run,
    /// The first record after the start.
    first: RecordId,
    from_us: u64,
    /// The timers that have expired with an effect, and so may be retries.
    expired_timers: BTreeSet<&'static str>,
    /// The records since the start that are not in the background.
    foreground: Vec<RecordId>,
    /// The foreground records that are not in `occurrences` yet. Most never need a label if the lab
    /// says when only routine remains.
    unlabelled: Vec<RecordId>,
    /// The foreground records with each signature, oldest first. No list is empty.
    occurrences: BTreeMap<Signature, Vec<RecordId>>,
    /// The time without news that ends the lookahead, which is also how far the recent past goes
    /// back.
    quiet_us: u64,
    last_news_us: u64,
    /// The time of the latest request or reply. These always count as news, even if they repeat.
    last_request_or_reply_us: u64,
}

impl Run {
    /// The time by which everything up to the cursor has played out. It is at least `from_us`, the
    /// time at the cursor.
    pub fn played_out_us(&self, from_us: u64) -> u64 {
        self.played_out(from_us).at_us
    }

    /// Like [`Run::played_out_us`], with what else the lookahead has found.
    pub fn played_out(&self, from_us: u64) -> PlayedOut {
        let longest_wait_us = self
            .scenario
            .acts
            .iter()
            .map(|planned| longest_wait_us(&planned.act))
            .fold(longest_setting_us(&self.scenario), u64::max);
        PlayOut {
            longest_wait_us,
            may_yield: true,
            records_max: None,
            routine_delay_us: None,
        }
        .end(&mut self.fork(), from_us)
    }

    /// Whether the lab lists a message as routine, or the one that it answers.
    fn is_routine_message(&self, id: MessageId) -> bool {
        let trace = self.trace();
        let diagram = &self.scenario().lab.spec().diagram;
        let never_stops = |id| {
            let facts = self.message_facts(id);
            facts.is_background || diagram.routine.contains(&facts.kind)
        };
        let answers_routine = || {
            let cause = trace.record(trace.record(trace.message(id).send).cause);
            cause.message_id().is_some_and(never_stops)
        };
        never_stops(id)
            || (diagram.routine_replies.contains(&self.message_kind(id)) && answers_routine())
    }

    /// Heartbeats, keep-alives and the like, which matter only through what they cause.
    pub fn is_background(&self, id: RecordId) -> bool {
        let trace = self.trace();
        let record = self.trace().record(id);
        let routine_timers = self.scenario().lab.spec().diagram.routine_timers;
        match record.kind {
            RecordKind::Link | RecordKind::Violation => true,
            RecordKind::Drop if self.link_peer(record.cause).is_some() => true,
            RecordKind::Receive | RecordKind::Drop => self.is_routine_message(record.message),
            RecordKind::Send => record.sent_messages().all(|id| self.is_routine_message(id)),
            RecordKind::Timeout
                if self
                    .timer_of(record)
                    .is_some_and(|timer| routine_timers.contains(&timer)) =>
            {
                true
            }
            RecordKind::Timeout => {
                let mut effects = (id + 1..trace.len())
                    .take_while(|next| trace.record(*next).cause == id)
                    .peekable();
                effects.peek().is_some() && effects.all(|effect| self.is_background(effect))
            }
            _ => false,
        }
    }

    /// Returns whether the time was reached with at most `records_max` records in all.
    pub(super) fn seek_without_yielding(&mut self, at_us: u64, records_max: u32) -> bool {
        loop {
            let is_complete = self.seek_time(at_us, records_max.saturating_sub(self.position()));
            if !is_complete
                || self
                    .interruption()
                    .is_none_or(|stop| stop.kind != InterruptionKind::Yielded)
            {
                return is_complete && self.interruption().is_none();
            }
        }
    }
}

impl PlayOut {
    /// Finds when the run has played out after `from_us`. This may move the run's cursor forward.
    pub(super) fn end(self, run: &mut Run, from_us: u64) -> PlayedOut {
        // Bands are only drawn, so skip them. The exception is a lookahead that ends at routine,
        // because its records may become part of the run.
        if self.routine_delay_us.is_none() {
            run.head.has_bands = false;
        }
        let loss_ppm = run.cursor().network.default_settings().loss_ppm;
        let has_random_losses = (1..CERTAIN_PPM).contains(&loss_ppm);
        if !has_random_losses {
            return self.look_ahead(run, from_us);
        }

        // Random losses bring news for ever. So the run has played out once nothing new would
        // happen without another loss. Each round looks ahead in a copy without losses, and then
        // moves the real run to the time that it found.
        let mut end = PlayedOut {
            at_us: from_us,
            ..PlayedOut::default()
        };
        let mut counted_rounds = 0;
        for _ in 0..LOSSY_ROUNDS_MAX {
            let must_go_on = self.records_max.is_some() && end.has_requests;
            if !must_go_on {
                counted_rounds += 1;
            }
            if counted_rounds > ROUNDS_MAX {
                break;
            }
            let mut lossless = run.fork();
            lossless.discard_future();
            let act = Action::Network(LinkChange {
                loss_ppm: Some(0),
                ..LinkChange::default()
            });
            lossless.plan.push(&PlannedAction {
                when: ActionTime::At(end.at_us),
                act,
            });
            let previous_us = end.at_us;
            let earlier = end;
            end = self.look_ahead(&mut lossless, previous_us);
            end.wait_reason = earlier.wait_reason.or(end.wait_reason);
            end.idle_from_us = earlier.idle_from_us.or(end.idle_from_us);
            if end.at_us == previous_us {
                return end;
            }
            let budget = self
                .records_max
                .map_or(RECORDS_MAX, |max| max.saturating_sub(run.position()));
            if !self.seek(run, end.at_us, budget) {
                break;
            }
        }
        end.is_cut_short = self.records_max.is_some() || end.has_requests;
        end
    }

    /// Returns whether `at_us` was reached within `budget` new records and without an interruption.
    fn seek(self, run: &mut Run, at_us: u64, budget: u32) -> bool {
        if self.may_yield {
            run.seek_time(at_us, budget) && run.interruption().is_none()
        } else {
            run.seek_without_yielding(at_us, run.position() + budget)
        }
    }

    fn look_ahead(self, run: &mut Run, from_us: u64) -> PlayedOut {
        let mut lookahead = Lookahead {
            settings: self,
            first: run.position(),
            from_us,
            expired_timers: BTreeSet::new(),
            quiet_us: self.quiet_time_us(run, &BTreeSet::new()),
            run,
            foreground: Vec::new(),
            unlabelled: Vec::new(),
            occurrences: BTreeMap::new(),
            last_news_us: from_us,
            last_request_or_reply_us: from_us,
        };
        let SimulationEnd {
            endless_from_us,
            is_limited,
        } = lookahead.simulate();
        let last_reply_us = lookahead.last_request_or_reply_us;
        let awaited = lookahead.last_awaited(endless_from_us).into_iter();
        // Endless upkeep also uses up a small budget, so only late replies prove that work remains.
        let was_busy = last_reply_us > from_us.midpoint(lookahead.run.now_us());
        let at_us = awaited
            .map(|id| lookahead.at_us(id))
            .fold(last_reply_us, u64::max);
        PlayedOut {
            at_us,
            wait_reason: lookahead.wait_reason(at_us),
            idle_from_us: lookahead
                .idle_from_us(endless_from_us)
                .filter(|&us| us < at_us),
            is_cut_short: is_limited && (was_busy || self.records_max.is_some()),
            has_requests: last_reply_us > from_us,
        }
    }

    /// Long enough for the slowest timer to retry, and for whatever is pending to expire or arrive
    /// in its first half.
    fn quiet_time_us(self, run: &Run, expired_timers: &BTreeSet<&str>) -> u64 {
        let world = run.cursor();
        let timers = world
            .processes
            .iter()
            .flat_map(|process| process.armed_timers());
        let periods_needed = |timer| {
            if expired_timers.contains(run.store.machine.timer_name(timer)) {
                RETRIES as u64 + 1
            } else {
                2
            }
        };
        let retries = timers
            .map(|timer| periods_needed(timer.timer) * timer.due_us.saturating_sub(timer.armed_us));
        let flights = world
            .in_flight()
            .map(|flight| flight.arrive_us.saturating_sub(flight.sent_us));
        let pending = flights.chain([self.longest_wait_us]).map(|us| 2 * us);
        retries.chain(pending).fold(QUIET_US_MIN, u64::max)
    }
}

impl Lookahead<'_> {
    fn budget(&self) -> u32 {
        if self.run.is_program() {
            PROGRAM_RECORDS_MAX
        } else {
            RECORDS_MAX
        }
    }

    /// Simulates until the run only repeats itself, or a limit is reached.
    fn simulate(&mut self) -> SimulationEnd {
        let mut rounds = 0;
        loop {
            let horizon_us = self.last_news_us + self.quiet_us;
            if let Some(routine_from_us) = self.advance_to_routine(horizon_us) {
                self.lengthen_quiet_time();
                self.label_what_may_repeat(routine_from_us);
                return SimulationEnd {
                    endless_from_us: routine_from_us,
                    is_limited: false,
                };
            }

            let is_complete = self.advance(horizon_us);
            for id in std::mem::take(&mut self.unlabelled) {
                self.add_occurrence(id);
            }
            if !is_complete {
                return SimulationEnd {
                    endless_from_us: self.last_news_us.midpoint(self.run.now_us()),
                    is_limited: true,
                };
            }
            self.lengthen_quiet_time();

            rounds += 1;
            let is_quiet = self.last_news_us + self.quiet_us <= horizon_us;
            let is_limited = match self.settings.records_max {
                Some(_) => horizon_us >= TIME_US_MAX,
                None => rounds == ROUNDS_MAX,
            };
            if is_quiet || is_limited {
                return SimulationEnd {
                    endless_from_us: horizon_us.saturating_sub(self.quiet_us / 2),
                    is_limited: !is_quiet,
                };
            }
        }
    }

    fn lengthen_quiet_time(&mut self) {
        let needed_us = self.settings.quiet_time_us(self.run, &self.expired_timers);
        self.quiet_us = self.quiet_us.max(needed_us);
    }

    /// Simulates up to `until_us` and classifies the new records. Returns false if the budget ends
    /// first, or the run is interrupted.
    fn advance(&mut self, until_us: u64) -> bool {
        let next = self.run.position();
        let end = self
            .settings
            .records_max
            .unwrap_or(self.first + self.budget());
        let is_complete = self
            .settings
            .seek(self.run, until_us, end.saturating_sub(next));
        for id in next..self.run.position() {
            self.add(id);
        }
        is_complete
    }

    /// Simulates until the lab says that only routine remains, and then for one of its periods.
    /// Returns the start of that period, or `None` if there is none before the horizon.
    fn advance_to_routine(&mut self, horizon_us: u64) -> Option<u64> {
        let delay_us = self.settings.routine_delay_us?;
        // By then, the messages from before the last action have been answered.
        let earliest_us = (self.from_us + 2 * delay_us).max(self.run.now_us());
        let mut at_us = earliest_us + ROUTINE_CHECK_US;
        while at_us < horizon_us && self.advance(at_us) {
            match self.routine_period_us(at_us, delay_us) {
                Some(0) => return Some(at_us + 1),
                Some(period_us) => {
                    let start_us = at_us + delay_us + 1;
                    let end_us = start_us + period_us + delay_us;
                    return (end_us < horizon_us && self.advance(end_us)).then_some(start_us);
                }
                None => at_us += ROUTINE_CHECK_US,
            }
        }
        None
    }

    fn routine_period_us(&self, now_us: u64, delay_us_max: u64) -> Option<u64> {
        let world = self.run.cursor();
        let mut arriving = world.in_flight().filter(|flight| !world.is_down(flight.to));
        if !arriving.all(|flight| self.run.is_routine_message(flight.message)) {
            return None;
        }
        let timers = world
            .processes
            .iter()
            .flat_map(|process| process.armed_timers());
        let timers = Vec::from_iter(timers.map(|slot| slot.timer));
        self.run.store.machine.routine_period_us(
            &*world.protocol_state,
            &timers,
            now_us,
            delay_us_max,
        )
    }

    fn origin(&self, id: RecordId) -> Origin {
        let record = self.run.trace().record(id);
        (record.node, record.kind.name())
    }

    fn signature(&self, id: RecordId) -> Signature {
        let mut label = self.run.store.label(self.run.trace().record(id));
        label.retain(|c| !c.is_ascii_digit());
        Signature {
            origin: self.origin(id),
            label,
        }
    }

    fn add(&mut self, id: RecordId) {
        if self.run.is_background(id) {
            return;
        }
        let record = self.run.trace().record(id);
        if matches!(record.kind, RecordKind::Request | RecordKind::Reply) {
            self.last_request_or_reply_us = self.last_request_or_reply_us.max(record.at_us);
            self.last_news_us = self.last_news_us.max(record.at_us);
        }
        self.expired_timers.extend(self.run.timer_of(record));
        self.foreground.push(id);
        self.unlabelled.push(id);
    }

    fn add_occurrence(&mut self, id: RecordId) {
        let at_us = self.at_us(id);
        let ids = self.occurrences.entry(self.signature(id)).or_default();
        if ids.is_empty() {
            self.last_news_us = self.last_news_us.max(at_us);
        }
        ids.push(id);
    }

    /// Labels only the records that could equal one from `routine_from_us` on.
    fn label_what_may_repeat(&mut self, routine_from_us: u64) {
        let mut endless_origins = BTreeSet::new();
        for &id in self.foreground.iter().rev() {
            if self.at_us(id) < routine_from_us {
                break;
            }
            endless_origins.insert(self.origin(id));
        }
        for id in std::mem::take(&mut self.unlabelled) {
            if endless_origins.contains(&self.origin(id)) {
                self.add_occurrence(id);
            } else {
                self.unlabelled.push(id);
            }
        }
    }

    /// See [`PlayedOut::idle_from_us`]. A client is queued if it asks again and again, and its server
    /// answers each time without completing the request.
    fn idle_from_us(&self, endless_from_us: u64) -> Option<u64> {
        let is_endless = |ids: &[RecordId]| self.at_us(ids[ids.len() - 1]) >= endless_from_us;
        let endless = || self.occurrences.iter().filter(|(_, ids)| is_endless(ids));
        let is_queued = |node: NodeId| {
            let answer = (node, RecordKind::Receive.name());
            endless().any(|(signature, _)| signature.origin == answer)
                && self.has_open_request(node)
        };
        let retries = endless().filter(|(signature, _)| {
            let (node, kind) = signature.origin;
            kind == RecordKind::Timeout.name() && is_queued(node)
        });
        let first_retry = retries.map(|(_, ids)| ids[0]).min()?;

        // Wait for all that comes to an end, and for the first round of what is repeated. A send
        // does not count, because it looks new whenever an answer shares it with a keep-alive's.
        let awaited = self.occurrences.iter().filter_map(|(signature, ids)| {
            if is_endless(ids) || signature.origin.1 == RecordKind::Send.name() {
                Some(ids[0]).filter(|&first| first < first_retry)
            } else {
                ids.last().copied()
            }
        });
        Some(
            awaited
                .map(|id| self.at_us(id))
                .fold(self.last_request_or_reply_us, u64::max),
        )
    }

    fn has_open_request(&self, node: NodeId) -> bool {
        let trace = self.run.trace();
        let records = (trace.first()..self.run.position())
            .rev()
            .map(|id| trace.record(id));
        let mut kinds = records
            .filter(|record| record.node == node)
            .map(|record| record.kind);
        kinds.find(|kind| matches!(kind, RecordKind::Request | RecordKind::Reply))
            == Some(RecordKind::Request)
    }

    /// Why the run takes until `end_us`. The earliest delayed message is preferred to a timeout,
    /// because it may be the cause of the timeouts.
    fn wait_reason(&self, end_us: u64) -> Option<WaitReason> {
        let trace = self.run.trace();
        let usual_delay = self.run.cursor().network.default_settings().delay;
        let mut latest_timeout = None;
        for id in &self.foreground {
            let record = trace.record(*id);
            if record.at_us > end_us {
                continue;
            }
            if record.kind == RecordKind::Receive {
                let message = trace.message(record.message);
                let awaited_us = record
                    .at_us
                    .saturating_sub(message.sent_us.max(self.from_us));
                if awaited_us > 2 * usual_delay.p95_us() {
                    return Some(WaitReason::DelayedMessage {
                        from: message.from,
                        to: message.to,
                    });
                }
            }
            let cause = record.cause_id().map(|id| trace.record(id).kind);
            if cause == Some(RecordKind::Timeout)
                && record.at_us >= self.from_us + NOTABLE_TIMEOUT_US_MIN
            {
                latest_timeout = latest_timeout.max(Some(record.cause));
            }
        }
        latest_timeout.map(|id| WaitReason::Timeout(trace.record(id).node))
    }

    /// Counts how often endless events were repeating already, until each has had its retries.
    fn count_recent(&self, counts: &mut BTreeMap<&Signature, usize>) {
        let trace = self.run.trace();
        let start = trace.first_at(self.from_us.saturating_sub(self.quiet_us));
        let mut recent = start.max(self.first.saturating_sub(self.budget()))..self.first;
        let mut below_retries = Vec::from_iter(counts.keys().copied());
        while !below_retries.is_empty()
            && let Some(id) = recent.next_back()
        {
            let same_origin =
                below_retries.binary_search_by_key(&self.origin(id), |other| other.origin);
            if same_origin.is_ok()
                && !self.run.is_background(id)
                && let Ok(index) = below_retries.binary_search(&&self.signature(id))
            {
                let count = counts.entry(below_retries[index]).or_default();
                *count += 1;
                if *count == RETRIES {
                    below_retries.remove(index);
                }
            }
        }
    }

    /// Of each set of equal events, the last one that is worth waiting for.
    fn last_awaited(&self, endless_from_us: u64) -> Vec<RecordId> {
        // Every record that could be endless was labelled, so wait for the last unlabelled one.
        let mut awaited = Vec::from_iter(self.unlabelled.last().copied());
        let mut past_counts = BTreeMap::new();
        for (signature, future) in &self.occurrences {
            let last = future[future.len() - 1];
            if self.at_us(last) < endless_from_us {
                awaited.push(last);
            } else {
                past_counts.insert(signature, 0);
            }
        }
        self.count_recent(&mut past_counts);
        for (signature, past_count) in past_counts {
            let future = &self.occurrences[signature];
            // Count retries by the timeouts that start them, because their messages may go to a
            // different process each time.
            let (_, kind) = signature.origin;
            let is_retry = kind == RecordKind::Timeout.name();
            if is_retry && past_count < RETRIES {
                awaited.extend(future.get(RETRIES - 1).or(future.last()));
            } else if past_count == 0 {
                awaited.push(future[0]);
            }
        }
        awaited
    }

    fn at_us(&self, id: RecordId) -> u64 {
        self.run.trace().record(id).at_us
    }
}

/// The longest duration among the scenario's settings. Armed timers do not show every wait: a lease
/// may expire without a timer, when a periodic check finds it too old.
pub(super) fn longest_setting_us(scenario: &Scenario) -> u64 {
    longest_duration_us(&scenario.setup.fields, scenario.lab.spec().setup)
}

/// The longest duration that an action names: a request's argument or a workload's interval.
pub(super) fn longest_wait_us(action: &Action) -> u64 {
    match action {
        Action::Request(request) => longest_duration_us(&request.args, request.operation.args),
        Action::Workload(workload) => workload.every_us,
        _ => 0,
    }
}

fn longest_duration_us(fields: &Fields, params: &'static [Param]) -> u64 {
    let is_duration = |param: &&Param| {
        matches!(
            param.takes,
            ParamType::Millis { .. } | ParamType::MillisRange { .. }
        )
    };
    let durations =
        params
            .iter()
            .filter(is_duration)
            .map(|param| match fields.value(params, param.name) {
                Value::Int(us) | Value::Range(_, us) => us,
                _ => 0,
            });
    durations.max().unwrap_or(0)
}
