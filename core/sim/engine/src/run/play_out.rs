//! Finds when a run has played out: nothing new will happen without another action.
//!
//! A copy of the run is simulated until it only repeats itself. What has stopped by then, such as
//! an election or an expiry, is waited for. Of what goes on for ever, three retries are enough.

use super::Run;
use lightcone_protocol::InterruptionKind;
use lightcone_spec::{Fields, LinkChange, Param, ParamType, Value};
use lightcone_trace::{
    Action, ActionTime, MessageId, NONE, NodeId, PlannedAction, RecordId, RecordKind,
};
use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

const RETRIES: usize = 3;
/// The shortest time without news after which a run only repeats itself. A protocol may count many
/// ticks of a short timer.
const QUIET_US_MIN: u64 = 3_000_000;
/// How often the lookahead is extended for a run that keeps bringing news.
const ROUNDS_MAX: usize = 12;
const CERTAIN_PPM: u32 = 1_000_000;
/// Records that are simulated in advance, for a lab written in Rust and for a program.
const RECORDS_MAX: u32 = 40_000;
const PROGRAM_RECORDS_MAX: u32 = 3_000;

/// What equal events have in common. Their numbers may differ, as the terms of failed elections do.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Signature {
    node: NodeId,
    kind: &'static str,
    label: String,
}

#[derive(Clone, Copy)]
pub(super) struct PlayOut {
    /// The longest duration that an action so far has named.
    pub(super) longest_wait_us: u64,
    /// Whether a slow program may cut the lookahead short.
    pub(super) may_yield: bool,
}

struct Lookahead {
    settings: PlayOut,
    run: Run,
    /// The first record after the start.
    first: RecordId,
    from_us: u64,
    routine_kinds: Vec<&'static str>,
    /// The timers that have expired with an effect, and so may be retries.
    expired_timers: BTreeSet<&'static str>,
    occurrences: BTreeMap<Signature, Vec<RecordId>>,
    /// Shows what was repeating already. Only runs with endless events need it.
    recent_counts: OnceCell<BTreeMap<Signature, usize>>,
    /// The time without news that ends the lookahead, which is also how far the recent past goes
    /// back.
    quiet_us: u64,
    last_news_us: u64,
    /// A request and its reply are never repetition.
    last_request_or_reply_us: u64,
}

impl Run {
    /// The time by which everything up to the cursor has played out. It is at least `from_us`, the
    /// time at the cursor.
    pub fn played_out_us(&self, from_us: u64) -> u64 {
        let longest_wait_us = self
            .scenario
            .acts
            .iter()
            .map(|planned| longest_wait_us(&planned.act))
            .max()
            .unwrap_or(0);
        PlayOut {
            longest_wait_us,
            may_yield: true,
        }
        .end_us(self, from_us)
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
    pub(super) fn end_us(self, run: &Run, from_us: u64) -> u64 {
        if !(1..CERTAIN_PPM).contains(&run.cursor().network.default_settings().loss_ppm) {
            return self.last_awaited_us(run.fork(), from_us);
        }
        // Random losses bring news for ever. So the run has played out once nothing new would
        // happen without another one.
        let (mut run, mut end_us) = (run.fork(), from_us);
        for _ in 0..ROUNDS_MAX {
            let mut lossless = run.fork();
            lossless.discard_future();
            let act = Action::Network(LinkChange {
                loss_ppm: Some(0),
                ..LinkChange::default()
            });
            lossless.plan.push(&PlannedAction {
                when: ActionTime::At(end_us),
                act,
            });
            let previous_us = end_us;
            end_us = self.last_awaited_us(lossless, previous_us);
            if end_us == previous_us || !self.seek(&mut run, end_us, RECORDS_MAX) {
                break;
            }
        }
        end_us
    }

    fn seek(self, run: &mut Run, at_us: u64, budget: u32) -> bool {
        if self.may_yield {
            run.seek_time(at_us, budget) && run.interruption().is_none()
        } else {
            run.seek_without_yielding(at_us, run.position() + budget)
        }
    }

    fn last_awaited_us(self, run: Run, from_us: u64) -> u64 {
        let mut lookahead = Lookahead {
            settings: self,
            first: run.position(),
            from_us,
            routine_kinds: [
                run.scenario.lab.spec().diagram.routine,
                run.scenario.lab.script_profile().background_kinds,
            ]
            .concat(),
            expired_timers: BTreeSet::new(),
            quiet_us: self.quiet_time_us(&run, &BTreeSet::new()),
            run,
            occurrences: BTreeMap::new(),
            recent_counts: OnceCell::new(),
            last_news_us: from_us,
            last_request_or_reply_us: from_us,
        };
        let endless_from_us = lookahead.simulate();
        let awaited = lookahead
            .occurrences
            .keys()
            .filter_map(|signature| lookahead.last_awaited(signature, endless_from_us));
        awaited
            .map(|id| lookahead.at_us(id))
            .fold(lookahead.last_request_or_reply_us, u64::max)
    }

    /// Long enough for the slowest timer to retry, and for whatever is pending to expire or arrive
    /// in its first half.
    fn quiet_time_us(self, run: &Run, expired_timers: &BTreeSet<&str>) -> u64 {
        let (scenario, world) = (run.scenario(), run.cursor());
        let timers = world
            .processes
            .iter()
            .flat_map(|process| process.armed_timers());
        let count = |timer| {
            if expired_timers.contains(run.store.machine.timer_name(timer)) {
                RETRIES as u64 + 1
            } else {
                2
            }
        };
        let retries =
            timers.map(|timer| count(timer.timer) * timer.due_us.saturating_sub(timer.armed_us));
        let flights = world
            .in_flight()
            .map(|flight| flight.arrive_us.saturating_sub(flight.sent_us));
        // A lease may expire without a timer of its own, when a periodic check finds it too old.
        let settings = longest_duration_us(&scenario.setup.fields, scenario.lab.spec().setup);
        let pending = flights
            .chain([settings, self.longest_wait_us])
            .map(|us| 2 * us);
        retries.chain(pending).fold(QUIET_US_MIN, u64::max)
    }
}

impl Lookahead {
    fn budget(&self) -> u32 {
        if self.run.is_program() {
            PROGRAM_RECORDS_MAX
        } else {
            RECORDS_MAX
        }
    }

    /// Simulates until the run only repeats itself. Returns a time after which only endless events
    /// happen.
    fn simulate(&mut self) -> u64 {
        let mut horizon_us = self.last_news_us;
        for _ in 0..ROUNDS_MAX {
            horizon_us = self.last_news_us + self.quiet_us;
            let next = self.run.position();
            let remaining = (self.first + self.budget()).saturating_sub(next);
            let is_complete = self.settings.seek(&mut self.run, horizon_us, remaining);
            (next..self.run.position()).for_each(|id| self.add(id));
            if !is_complete {
                return self.last_news_us.midpoint(self.run.now_us());
            }
            self.quiet_us = self
                .quiet_us
                .max(self.settings.quiet_time_us(&self.run, &self.expired_timers));
            if self.last_news_us + self.quiet_us <= horizon_us {
                break;
            }
        }
        horizon_us.saturating_sub(self.quiet_us / 2)
    }

    /// Whether the lab lists a message as routine, or the one that it answers.
    fn is_routine_message(&self, id: MessageId) -> bool {
        let (trace, diagram) = (self.run.trace(), &self.run.scenario().lab.spec().diagram);
        let is_listed = |id| id != NONE && self.routine_kinds.contains(&self.run.message_kind(id));
        let answered = || {
            trace
                .record(trace.record(trace.message(id).send).cause)
                .message
        };
        is_listed(id)
            || (diagram.routine_replies.contains(&self.run.message_kind(id))
                && is_listed(answered()))
    }

    /// Heartbeats, keep-alives and the like, which matter only through what they cause.
    fn is_background(&self, id: RecordId) -> bool {
        let (trace, record) = (self.run.trace(), self.run.trace().record(id));
        let routine_timers = self.run.scenario().lab.spec().diagram.routine_timers;
        match record.kind {
            RecordKind::Link | RecordKind::Violation => true,
            RecordKind::Drop if self.run.link_peer(record.cause).is_some() => true,
            RecordKind::Receive | RecordKind::Drop => self.is_routine_message(record.message),
            RecordKind::Send => {
                (0..u32::from(record.count)).all(|i| self.is_routine_message(record.message + i))
            }
            RecordKind::Timeout
                if self
                    .run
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

    /// `None` for a record in the background.
    fn signature(&self, id: RecordId) -> Option<Signature> {
        let record = self.run.trace().record(id);
        let label = || {
            self.run
                .store
                .describe(record)
                .label
                .replace(|c: char| c.is_ascii_digit(), "")
        };
        (!self.is_background(id)).then(|| Signature {
            node: record.node,
            kind: record.kind.name(),
            label: label(),
        })
    }

    fn add(&mut self, id: RecordId) {
        let Some(signature) = self.signature(id) else {
            return;
        };
        let record = self.run.trace().record(id);
        let is_request_or_reply = matches!(record.kind, RecordKind::Request | RecordKind::Reply);
        if is_request_or_reply {
            self.last_request_or_reply_us = self.last_request_or_reply_us.max(record.at_us);
        }
        self.expired_timers.extend(self.run.timer_of(record));
        let ids = self.occurrences.entry(signature).or_default();
        if ids.is_empty() || is_request_or_reply {
            self.last_news_us = self.last_news_us.max(record.at_us);
        }
        ids.push(id);
    }

    fn count_recent(&self) -> BTreeMap<Signature, usize> {
        let start = self
            .run
            .trace()
            .first_at(self.from_us.saturating_sub(self.quiet_us));
        let mut counts = BTreeMap::new();
        for signature in (start.max(self.first.saturating_sub(self.budget()))..self.first)
            .filter_map(|id| self.signature(id))
        {
            *counts.entry(signature).or_default() += 1;
        }
        counts
    }

    /// The last of some equal events that is worth waiting for.
    fn last_awaited(&self, signature: &Signature, endless_from_us: u64) -> Option<RecordId> {
        let future = &self.occurrences[signature];
        let (first, last) = (*future.first()?, *future.last()?);
        if self.at_us(last) < endless_from_us {
            return Some(last);
        }
        let past_count = self
            .recent_counts
            .get_or_init(|| self.count_recent())
            .get(signature)
            .copied()
            .unwrap_or(0);
        if past_count >= RETRIES {
            return None;
        }
        // Each retry starts with a timeout. Its messages may go to a different process each time.
        let is_retry = self.run.trace().record(last).kind == RecordKind::Timeout;
        if is_retry {
            future.get(RETRIES - 1).copied().or(Some(last))
        } else {
            (past_count == 0).then_some(first)
        }
    }

    fn at_us(&self, id: RecordId) -> u64 {
        self.run.trace().record(id).at_us
    }
}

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
