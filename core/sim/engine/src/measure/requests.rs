//! Follows each request from when it is issued to its answer.

use crate::Run;
use lightcone_protocol::{Answers, MarkedRequests, ReplyStatus};
use lightcone_trace::{Action, NodeId, Record, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RequestOutcome {
    Succeeded,
    /// Its reply is a timeout, an abort or a refusal.
    Failed,
    /// Its process was down, or it was lost or is still waiting.
    Unanswered,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Request {
    pub operation: &'static str,
    pub outcome: RequestOutcome,
    pub issued_us: u64,
    pub answered_us: Option<u64>,
    /// See [`ReplyStatus::Empty`].
    pub is_empty_poll: bool,
}

impl Request {
    fn is_multicast(&self) -> bool {
        matches!(self.operation, "multicast" | "broadcast")
    }
}

/// What identifies an application message.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum MessageKey {
    Id((NodeId, u64)),
    /// Programs give their messages no ids.
    Payload(String),
}

/// A multicast request that some running process has not delivered yet.
struct Multicast {
    request: RecordId,
    delivered_by: BTreeSet<NodeId>,
    last_delivery_us: u64,
}

pub(super) struct Requests {
    answers: Answers,
    /// When the first request or workload began.
    pub start_us: Option<u64>,
    all: Vec<Request>,
    /// For each process, the requests that wait for it to resume, as indices into `all`.
    paused: Vec<VecDeque<usize>>,
    /// The requests that may still be answered, as indices into `all`, by the id of their record.
    open: BTreeMap<RecordId, usize>,
    multicasts: BTreeMap<MessageKey, Multicast>,
    /// The processes that are not crashed.
    running: BTreeSet<NodeId>,
    /// Only programs mark requests, and other labs' long runs should not pay for that.
    is_program: bool,
    /// For each process of a program, the requests that it can still mark by their operation.
    markable: Vec<BTreeMap<&'static str, Vec<RecordId>>>,
}

impl Requests {
    pub(super) fn new(run: &Run) -> Self {
        Requests {
            answers: run.scenario().lab.script_profile().answers,
            start_us: None,
            all: Vec::new(),
            paused: vec![VecDeque::new(); run.names().len()],
            open: BTreeMap::new(),
            multicasts: BTreeMap::new(),
            running: (0..run.names().len() as NodeId).collect(),
            is_program: run.is_program(),
            markable: vec![BTreeMap::new(); run.names().len()],
        }
    }

    pub(super) fn observe(&mut self, run: &Run, id: RecordId, record: &Record) {
        match record.kind {
            RecordKind::Act | RecordKind::Request | RecordKind::Refused => {
                self.issue(run, id, record)
            }
            RecordKind::Crash => {
                self.running.remove(&record.node);
                // What the process does after a restart is no answer to these.
                self.markable[usize::from(record.node)].clear();
                for key in Vec::from_iter(self.multicasts.keys().cloned()) {
                    self.finish_if_delivered(&key);
                }
            }
            RecordKind::Restart => {
                self.running.insert(record.node);
            }
            RecordKind::Reply => self.answer(record.cause, record.at_us, run.reply_status(record)),
            RecordKind::Send => self.start_multicast(run, id, record),
            RecordKind::Deliver => {
                // Some protocols deliver locally before they send.
                self.start_multicast(run, id, record);
                self.deliver(run, id, record);
            }
            _ => {}
        }
        if self.is_program {
            self.apply_marks(run, record);
        }
    }

    fn apply_marks(&mut self, run: &Run, record: &Record) {
        for (marked, status) in run.request_marks(record) {
            match marked {
                MarkedRequests::One(request) => self.answer(*request, record.at_us, *status),
                MarkedRequests::OfOperation(operation) => {
                    let markable = &mut self.markable[usize::from(record.node)];
                    for request in markable.remove(operation.as_str()).unwrap_or_default() {
                        self.answer(request, record.at_us, *status);
                    }
                }
                _ => {}
            }
        }
    }

    fn issue(&mut self, run: &Run, id: RecordId, record: &Record) {
        let action = run.action_of(id);
        if matches!(action, Some(Action::Request(_) | Action::Workload(_))) {
            self.start_us.get_or_insert(record.at_us);
        }
        let Some(Action::Request(action)) = action else {
            return;
        };
        // Without a result to wait for, a long run need not remember its requests.
        if self.answers == Answers::Never {
            return;
        }
        // A request to a paused process gets a second record when that resumes or crashes.
        let paused = &mut self.paused[usize::from(action.node)];
        let may_have_waited =
            record.kind == RecordKind::Request || !self.running.contains(&action.node);
        let known = if may_have_waited {
            paused.pop_front()
        } else {
            None
        };
        let index = known.unwrap_or(self.all.len());
        if known.is_none() {
            self.all.push(Request {
                operation: action.operation.name,
                outcome: RequestOutcome::Unanswered,
                issued_us: record.at_us,
                answered_us: None,
                is_empty_poll: false,
            });
        }
        // A request that is recorded as an action is waiting at a paused process.
        if record.kind == RecordKind::Act {
            paused.push_back(index);
        } else {
            self.open.insert(id, index);
        }
        if self.is_program && record.kind == RecordKind::Request {
            let markable = &mut self.markable[usize::from(action.node)];
            markable.entry(action.operation.name).or_default().push(id);
        }
    }

    fn message_keys(run: &Run, id: RecordId, record: &Record) -> Vec<MessageKey> {
        let payloads = match run.application_message(id) {
            Some(message) => return vec![MessageKey::Id(message)],
            None if record.kind == RecordKind::Send => run.message_payloads(record.message),
            None => vec![run.label(id)],
        };
        payloads.into_iter().map(MessageKey::Payload).collect()
    }

    fn start_multicast(&mut self, run: &Run, id: RecordId, record: &Record) {
        if self
            .open
            .get(&record.cause)
            .is_some_and(|&index| self.all[index].is_multicast())
        {
            for key in Requests::message_keys(run, id, record) {
                self.multicasts.entry(key).or_insert(Multicast {
                    request: record.cause,
                    delivered_by: BTreeSet::new(),
                    last_delivery_us: record.at_us,
                });
            }
        }
    }

    fn deliver(&mut self, run: &Run, id: RecordId, record: &Record) {
        if self.multicasts.is_empty() {
            return;
        }
        for key in Requests::message_keys(run, id, record) {
            if let Some(multicast) = self.multicasts.get_mut(&key) {
                let is_first_delivery = multicast.delivered_by.insert(record.node);
                if is_first_delivery {
                    multicast.last_delivery_us = record.at_us;
                    self.finish_if_delivered(&key);
                }
            }
        }
    }

    /// Counts a multicast as answered once every running process has delivered it. Crashed
    /// processes are not waited for.
    fn finish_if_delivered(&mut self, key: &MessageKey) {
        let is_delivered =
            !self.running.is_empty() && self.running.is_subset(&self.multicasts[key].delivered_by);
        if is_delivered && let Some(multicast) = self.multicasts.remove(key) {
            self.answer(
                multicast.request,
                multicast.last_delivery_us,
                ReplyStatus::Succeeded,
            );
        }
    }

    fn answer(&mut self, request: RecordId, at_us: u64, status: ReplyStatus) {
        if let Some(index) = self.open.remove(&request) {
            let request = &mut self.all[index];
            request.answered_us = Some(at_us);
            request.is_empty_poll = status == ReplyStatus::Empty;
            request.outcome = match status {
                ReplyStatus::Failed => RequestOutcome::Failed,
                _ => RequestOutcome::Succeeded,
            };
        }
    }

    /// The requests that should get an answer, and the operations for which that is unknown.
    pub(super) fn finish(mut self) -> (Vec<Request>, Vec<&'static str>) {
        let answered = self
            .all
            .iter()
            .filter(|request| request.answered_us.is_some());
        let answered = BTreeSet::from_iter(answered.map(|request| request.operation));
        let mut unknown = BTreeSet::new();
        self.all.retain(|request| match self.answers {
            Answers::Replies => true,
            Answers::Deliveries => request.is_multicast(),
            _ if answered.contains(request.operation) => true,
            _ => {
                unknown.insert(request.operation);
                false
            }
        });
        (self.all, Vec::from_iter(unknown))
    }
}
