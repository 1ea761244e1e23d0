//! Finds when a run has played out: nothing new will happen without another action.
//!
//! A copy of the run is simulated until it only repeats itself. What has stopped by then, such as an election or an expiry,
//! is waited for. Of what goes on for ever, three retries are enough.

use crate::DiagramIndex;
use lightcone_engine::Run;
use lightcone_spec::{Fields, LinkChange, Param, ParamType, Value};
use lightcone_trace::{Action, NodeId, RecordId, RecordKind};
use std::collections::BTreeMap;

const RETRIES: usize = 3;
/// The shortest time without news after which a run only repeats itself. A protocol may count many ticks of a short timer.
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

struct Lookahead {
    run: Run,
    index: DiagramIndex,
    /// The first record after the start.
    first: RecordId,
    /// Includes the recent past, which shows what was repeating already.
    occurrences: BTreeMap<Signature, Vec<RecordId>>,
    last_news_us: u64,
    /// A request and its reply are never repetition.
    last_request_or_reply_us: u64,
}

/// The time by which everything up to the run's cursor has played out. It is at least `from_us`, the time at the cursor.
pub fn played_out_us(run: &Run, index: &DiagramIndex, from_us: u64) -> u64 {
    if !(1..CERTAIN_PPM).contains(&run.frame().network.loss_ppm) {
        return last_awaited_us(run.fork(), index, from_us);
    }
    // Random losses bring news for ever. So the run has played out once nothing new would happen without another one.
    let (mut run, mut end_us) = (run.fork(), from_us);
    for _ in 0..ROUNDS_MAX {
        let mut lossless = run.fork();
        lossless.apply_action(Action::Network(LinkChange { loss_ppm: Some(0), ..LinkChange::default() }), end_us);
        let previous_us = end_us;
        end_us = last_awaited_us(lossless, index, previous_us);
        if end_us == previous_us || !run.seek_time(end_us, RECORDS_MAX) {
            break;
        }
    }
    end_us
}

fn last_awaited_us(run: Run, index: &DiagramIndex, from_us: u64) -> u64 {
    let mut lookahead = Lookahead {
        index: index.clone(),
        first: run.position(),
        run,
        occurrences: BTreeMap::new(),
        last_news_us: from_us,
        last_request_or_reply_us: from_us,
    };
    let endless_from_us = lookahead.simulate();
    let awaited = lookahead.occurrences.values().filter_map(|ids| lookahead.last_awaited(ids, endless_from_us));
    awaited.map(|id| lookahead.at_us(id)).fold(lookahead.last_request_or_reply_us, u64::max)
}

impl Lookahead {
    fn at_us(&self, id: RecordId) -> u64 {
        self.run.trace().record(id).at_us
    }

    /// Simulates until the run only repeats itself. Returns a time after which only endless events happen.
    fn simulate(&mut self) -> u64 {
        let is_program = self.run.scenario().lab.spec().program.is_some();
        let budget = if is_program { PROGRAM_RECORDS_MAX } else { RECORDS_MAX };
        let (mut quiet_us, mut horizon_us) = (quiet_time_us(&self.run), self.last_news_us);
        let recent = self.run.trace().first_at(horizon_us.saturating_sub(quiet_us));
        let mut next = recent.max(self.first.saturating_sub(budget));
        for _ in 0..ROUNDS_MAX {
            horizon_us = self.last_news_us + quiet_us;
            let remaining = (self.first + budget).saturating_sub(self.run.position());
            let is_complete = self.run.seek_time(horizon_us, remaining) && self.run.interruption().is_none();
            self.index.update(&self.run);
            (next..self.run.position()).for_each(|id| self.add(id));
            next = self.run.position();
            if !is_complete {
                return self.last_news_us.midpoint(self.run.now_us());
            }
            quiet_us = quiet_us.max(quiet_time_us(&self.run));
            if self.last_news_us + quiet_us <= horizon_us {
                break;
            }
        }
        horizon_us.saturating_sub(quiet_us / 2)
    }

    /// Heartbeats, keep-alives and the like, which matter only through what they cause.
    fn is_background(&self, id: RecordId) -> bool {
        let (trace, record) = (self.run.trace(), self.run.trace().record(id));
        match record.kind {
            _ if self.index.is_routine(id) => true,
            RecordKind::Drop if self.run.link_peer(record.cause).is_some() => true,
            RecordKind::Send | RecordKind::Receive | RecordKind::Drop => self.index.is_bookkeeping(trace, id),
            RecordKind::Timeout => {
                let mut effects = (id + 1..trace.len()).take_while(|next| trace.record(*next).cause == id).peekable();
                effects.peek().is_some() && effects.all(|effect| self.is_background(effect))
            }
            _ => false,
        }
    }

    fn add(&mut self, id: RecordId) {
        let record = self.run.trace().record(id);
        if self.is_background(id) {
            return;
        }
        if matches!(record.kind, RecordKind::Request | RecordKind::Reply) {
            self.last_request_or_reply_us = self.last_request_or_reply_us.max(record.at_us);
            self.last_news_us = self.last_news_us.max(record.at_us);
        }
        let label = self.run.label(id).replace(|c: char| c.is_ascii_digit(), "");
        let ids = self.occurrences.entry(Signature { node: record.node, kind: record.kind.name(), label }).or_default();
        if ids.last().is_none_or(|last| *last < self.first) {
            self.last_news_us = self.last_news_us.max(record.at_us);
        }
        ids.push(id);
    }

    /// The last of some equal events that is worth waiting for.
    fn last_awaited(&self, ids: &[RecordId], endless_from_us: u64) -> Option<RecordId> {
        let (past, future) = ids.split_at(ids.partition_point(|id| *id < self.first));
        let (first, last) = (*future.first()?, *future.last()?);
        if self.at_us(last) < endless_from_us {
            return Some(last);
        }
        if past.len() >= RETRIES {
            return None;
        }
        // Each retry starts with a timeout. Its messages may go to a different process each time.
        let is_retry = self.run.trace().record(last).kind == RecordKind::Timeout;
        if is_retry { future.get(RETRIES - 1).copied().or(Some(last)) } else { past.is_empty().then_some(first) }
    }
}

/// Long enough for the slowest timer to retry, and for whatever is pending to expire or arrive in its first half.
fn quiet_time_us(run: &Run) -> u64 {
    let (scenario, frame) = (run.scenario(), run.frame());
    let timers = frame.processes.iter().flat_map(|process| &process.timers);
    let retries = timers.map(|timer| (RETRIES as u64 + 1) * timer.due_us.saturating_sub(timer.armed_us));
    let flights = frame.in_flight.iter().map(|flight| flight.arrive_us.saturating_sub(flight.sent_us));
    // A lease may expire without a timer of its own, when a periodic check finds it too old.
    let settings = longest_duration_us(&scenario.setup.fields, scenario.lab.spec().setup);
    let arguments = scenario.acts.iter().map(|planned| match &planned.act {
        Action::Request(request) => longest_duration_us(&request.args, request.operation.args),
        Action::Workload(workload) => workload.every_us,
        _ => 0,
    });
    let pending = flights.chain([settings]).chain(arguments).map(|us| 2 * us);
    retries.chain(pending).fold(QUIET_US_MIN, u64::max)
}

fn longest_duration_us(fields: &Fields, params: &'static [Param]) -> u64 {
    let is_duration = |param: &&Param| matches!(param.takes, ParamType::Millis { .. } | ParamType::MillisRange { .. });
    let durations = params.iter().filter(is_duration).map(|param| match fields.value(params, param.name) {
        Value::Int(us) | Value::Range(_, us) => us,
        _ => 0,
    });
    durations.max().unwrap_or(0)
}
