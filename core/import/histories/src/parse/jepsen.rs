//! Pairs Jepsen's calls and returns into operations.

mod workloads;

use self::workloads::{WorkloadTally, unchecked_workload};
use super::LineError;
use super::value::{RawValue, excerpt};
use crate::model::{Model, supports_call};
use crate::operation::{Call, Fault, History, HistoryPosition, LockMode, Operation, Value};
use std::collections::BTreeMap;
use std::rc::Rc;

/// The operations that [`JepsenEvent::parse_call`] accepts.
#[rustfmt::skip]
pub(super) const OPERATION_NAMES: [&str; 27] = [
    "read", "r", "get", "write", "w", "put", "set", "delete", "del", "remove", "cas", "compare-and-set", "append", "txn",
    "enqueue", "enq", "dequeue", "deq", "drain", "acquire", "lock", "release", "unlock", "expire",
    "broadcast", "add", "generate",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum EventType {
    Invoke,
    Ok,
    Fail,
    Info,
}

/// A call or a return.
#[derive(Clone, Debug)]
pub(super) struct JepsenEvent {
    line: usize,
    at_us: Option<u64>,
    process: Rc<str>,
    phase: EventType,
    function: String,
    key: Option<Rc<str>>,
    /// The mode and fencing token of a lock.
    mode: Option<Box<str>>,
    token: Option<u64>,
    value: RawValue,
    /// True for fault injection, false for a client's operation.
    is_nemesis: bool,
    /// Whether Maelstrom marks it as a final read.
    is_final: bool,
}

impl JepsenEvent {
    /// Parses an event from its map.
    pub(super) fn from_map(map: &RawValue, line: usize) -> Result<JepsenEvent, LineError> {
        let error = |message: String| Err(LineError::new(line, message));
        let Some(process) = map.get("process") else {
            return error("the key :process is missing".into());
        };
        let Some(kind) = map.str_at("type") else {
            return error("the key :type is missing or is not a keyword".into());
        };
        let phase = match kind.trim_start_matches(':') {
            "invoke" => EventType::Invoke,
            "ok" => EventType::Ok,
            "fail" => EventType::Fail,
            "info" => EventType::Info,
            other => {
                return error(format!(
                    ":type: expected :invoke, :ok, :fail or :info, found :{}",
                    excerpt(other)
                ));
            }
        };

        // A nemesis may have any keyword as its name, as in `:disk :info :start`. So may a client,
        // but it invokes its operations.
        let acts_like_nemesis = matches!(process, RawValue::Keyword(_)) && phase == EventType::Info;
        let is_nemesis =
            acts_like_nemesis || matches!(process.as_str(), Some("nemesis" | ":nemesis"));
        let Some(process) = process.to_name() else {
            return error(":process: expected a number or a name".into());
        };

        let function = match map.str_at("f") {
            Some(f) => f.trim_start_matches(':'),
            None if is_nemesis => "",
            None => return error("the key :f is missing or is not a keyword".into()),
        };
        if let Some(typo) = map.misspelling_of("value")
            && !is_nemesis
        {
            return error(format!(
                "the key :value is missing; :{} looks like a misspelling of it",
                excerpt(typo)
            ));
        }

        let key = ["key", "resource", "lock"]
            .iter()
            .find_map(|key| map.get(key))
            .and_then(RawValue::to_name);
        Ok(JepsenEvent {
            line,
            // Jepsen's times are in nanoseconds.
            at_us: map.u64_at("time").map(|ns| ns / 1_000),
            process: process.into(),
            phase,
            function: function.into(),
            key: key.map(Into::into),
            value: map.get("value").cloned().unwrap_or(RawValue::Nil),
            mode: ["mode", "lock_type"]
                .iter()
                .find_map(|key| map.get(key))
                .and_then(RawValue::as_str)
                .map(Into::into),
            token: map.u64_at("token"),
            is_nemesis,
            is_final: map
                .get("final?")
                .is_some_and(|mark| mark.canonical_text() == "true"),
        })
    }

    fn error<T>(&self, message: String) -> Result<T, LineError> {
        Err(LineError::new(self.line, message))
    }

    fn unexpected_value(&self, function: &str, expected: &str) -> LineError {
        let found = excerpt(&self.value.canonical_text());
        let message = format!(":value of :{function}: expected {expected}, found {found}");
        LineError::new(self.line, message)
    }

    /// Splits a `[key value]` pair into `key` and `value`.
    fn split_key_and_value(&mut self) {
        if let RawValue::List(items) = &mut self.value
            && items.len() == 2
            && let (Some(value), Some(key)) = (items.pop(), items.pop())
        {
            self.key = key.to_name().map(Into::into);
            self.value = value;
        }
    }

    /// Parses the operation, including its result if this is a return.
    fn parse_call(&self, model: Model) -> Result<Call, LineError> {
        let unsupported = || {
            format!(
                "the {} model has no operation :{}",
                model.name(),
                self.function
            )
        };
        if let Some(call) = self.workload_call(model)? {
            return Ok(call);
        }
        let call = match self.function.as_str() {
            "read" | "r" | "get" => Call::Read(self.value.to_value()),
            "write" | "w" | "put" | "set" => Call::Write(self.value.to_value()),
            "delete" | "del" | "remove" => Call::Write(Value::Nil),
            "cas" | "compare-and-set" => match self.value.as_list() {
                Some([from, to]) => Call::Cas(from.to_value(), to.to_value()),
                _ => return Err(self.unexpected_value("cas", "[expected new]")),
            },
            "append" => match &self.value {
                RawValue::Text(text) => Call::Append(text.as_str().into()),
                _ => return Err(self.unexpected_value("append", "a string")),
            },
            "txn" => self.parse_transaction()?,
            "enqueue" | "enq" if self.value == RawValue::Nil => {
                return self
                    .error("nil cannot be enqueued because it denotes an empty queue".into());
            }
            "enqueue" | "enq" => Call::Enqueue(self.value.to_value()),
            "dequeue" | "deq" | "drain" => {
                Call::Dequeue((self.phase == EventType::Ok).then(|| self.value.to_value()))
            }
            "acquire" | "lock" => Call::Acquire(self.lock_mode()?, self.fencing_token()),
            "release" | "unlock" => Call::Release(self.fencing_token(), 0),
            "expire" => Call::Expire(self.fencing_token()),
            other if OPERATION_NAMES.contains(&other) => return self.error(unsupported()),
            other if let Some(workload) = unchecked_workload(other) => {
                return self.error(format!(
                    "no model supports the operation :{other}, so Maelstrom's {workload} workload \
                     is not checked"
                ));
            }
            other => {
                return self.error(format!(
                    "no model supports the operation :{}",
                    excerpt(other)
                ));
            }
        };
        if !supports_call(model, &call) {
            return self.error(unsupported());
        }
        Ok(call)
    }

    /// Reads `[[:r key value] [:w key value] …]`. What the reads found is known only when they
    /// return.
    fn parse_transaction(&self) -> Result<Call, LineError> {
        let Some(mut steps) = self.value.as_list().and_then(|steps| {
            steps
                .iter()
                .map(parse_transaction_step)
                .collect::<Option<Vec<_>>>()
        }) else {
            let found = excerpt(&self.value.canonical_text());
            return self.error(format!(
                ":txn is supported only with the steps [:r key value] and [:w key value], found \
                 {found}"
            ));
        };
        steps.retain(|(_, call)| self.phase == EventType::Ok || !call.only_reads());
        Ok(Call::Txn(steps))
    }

    fn is_call(&self) -> bool {
        self.phase == EventType::Invoke && !self.is_nemesis
    }

    /// Whether the value is a pair of a key and a value, as Jepsen writes them for independent
    /// keys.
    fn is_keyed(&self) -> bool {
        let (None, Some([key, value])) = (&self.key, self.value.as_list()) else {
            return false;
        };
        match self.function.as_str() {
            // `[x [1 2]]` has a key, and `[1 2]` has none.
            "cas" | "compare-and-set" => value.as_list().is_some_and(|pair| pair.len() == 2),
            // `[[:r x 1] [:w x 2]]` is a list of two steps.
            "txn" => key.as_list().is_none(),
            _ => true,
        }
    }

    fn lock_mode(&self) -> Result<LockMode, LineError> {
        match self.mode.as_deref() {
            None | Some("exclusive") => Ok(LockMode::Exclusive),
            Some("shared") => Ok(LockMode::Shared),
            Some(other) => self.error(format!(
                ":mode: expected exclusive or shared, found {}",
                excerpt(other)
            )),
        }
    }

    fn fencing_token(&self) -> Option<u64> {
        self.token.or_else(|| self.value.as_u64())
    }
}

/// The key and the call of `[:r key value]` or `[:w key value]`.
fn parse_transaction_step(step: &RawValue) -> Option<(Rc<str>, Call)> {
    let [function, key, value] = step.as_list()? else {
        return None;
    };
    let call = match function.as_str()? {
        "r" | "read" => Call::Read(value.to_value()),
        "w" | "write" => Call::Write(value.to_value()),
        _ => return None,
    };
    Some((Rc::from(key.to_name()?), call))
}

/// Puts calls and returns together while they are read, so that a long history is not held twice.
pub(super) fn build_history(
    events: impl Iterator<Item = Result<JepsenEvent, LineError>>,
    model: Model,
) -> Result<History, LineError> {
    let mut events = events.fuse();

    // Treat values as `[key value]` pairs only if every call has one.
    let mut lookahead = Vec::new();
    let mut is_keyed = !model.is_workload();
    while is_keyed && let Some(event) = events.next().transpose()? {
        is_keyed = !event.is_call() || event.is_keyed();
        lookahead.push(event);
    }

    let mut builder = HistoryBuilder::default();
    let mut nemesis_events = Vec::new();
    for (index, event) in lookahead.into_iter().map(Ok).chain(events).enumerate() {
        let mut event = event?;
        if is_keyed {
            event.split_key_and_value();
        }
        let position = HistoryPosition {
            place: index,
            line: event.line,
            at_us: event.at_us,
        };

        // An event that looks like the nemesis's but ends a call is a client's `:info`.
        let has_open_call = builder.open_calls.contains_key(&event.process);
        if event.is_nemesis && !has_open_call {
            nemesis_events.push((index, event));
            continue;
        }

        if event.is_call() || has_open_call {
            builder.tally.add(&event, index);
        }
        if event.is_call() {
            builder.add_call(event, position, model)?;
        } else {
            builder.add_return(&event, position, model)?;
        }
    }
    if let Some(line) = builder.open_drains.values().next() {
        return Err(LineError::new(
            *line,
            "this :drain never returned, so the queue's contents are unknown",
        ));
    }

    // A read that never returned has neither a result nor an effect, so it is left out.
    let keep_if_relevant =
        |slot: Option<Operation>| slot.filter(|o| o.returned.is_some() || !o.call.only_reads());
    let mut operations: Vec<Operation> = builder
        .slots
        .into_iter()
        .filter_map(keep_if_relevant)
        .collect();
    operations.sort_by_key(|operation| operation.invoked.place);
    let mut history = History {
        operations,
        faults: pair_faults(&nemesis_events),
        ..History::default()
    };
    builder.tally.finish(&mut history);
    Ok(history)
}

/// A call that has not returned yet.
struct PendingCall {
    /// Index into [`HistoryBuilder::slots`].
    slot: usize,
    function: String,
}

#[derive(Default)]
struct HistoryBuilder {
    /// The operations; `None` for one that failed.
    slots: Vec<Option<Operation>>,
    /// By process.
    open_calls: BTreeMap<Rc<str>, PendingCall>,
    /// The line of each drain whose result is unknown, by slot.
    open_drains: BTreeMap<usize, usize>,
    tally: WorkloadTally,
}

impl HistoryBuilder {
    fn add_call(
        &mut self,
        event: JepsenEvent,
        invoked: HistoryPosition,
        model: Model,
    ) -> Result<(), LineError> {
        if let Some(pending) = self.open_calls.get(&event.process) {
            let line = self.slots[pending.slot]
                .as_ref()
                .map_or(0, |o| o.invoked.line);
            return event.error(format!(
                "process {} makes a new call before its call on line {line} has returned",
                event.process
            ));
        }
        let call = event.parse_call(model)?;
        if event.function == "drain" {
            self.open_drains.insert(self.slots.len(), event.line);
        }
        self.open_calls.insert(
            Rc::clone(&event.process),
            PendingCall {
                slot: self.slots.len(),
                function: event.function,
            },
        );
        self.slots.push(Some(Operation {
            process: event.process,
            key: event.key,
            call,
            invoked,
            returned: None,
            write: None,
        }));
        Ok(())
    }

    fn add_return(
        &mut self,
        event: &JepsenEvent,
        position: HistoryPosition,
        model: Model,
    ) -> Result<(), LineError> {
        let process = &event.process;
        let PendingCall { slot, function } = match self.open_calls.remove(process) {
            Some(open) => open,
            // Jepsen's own remarks come as :info without a call.
            None if event.phase == EventType::Info => return Ok(()),
            None => {
                return event.error(format!("process {process} returns without a matching call"));
            }
        };
        if function != event.function {
            return event.error(format!(
                "process {process} called :{function} but returns from :{}",
                excerpt(&event.function)
            ));
        }

        match event.phase {
            EventType::Invoke | EventType::Info => return Ok(()),
            // Jepsen's total queue counts a failed enqueue as an attempt.
            EventType::Fail if model == Model::TotalQueue && function.starts_with("enq") => {}
            // So does its check of sets: a value that is read must stay, even if its add failed.
            EventType::Fail if matches!(model, Model::Broadcast | Model::GSet) => {}
            EventType::Fail => self.slots[slot] = None,
            EventType::Ok => complete_operation(&mut self.slots[slot], event, position, model)?,
        }
        if let Some(operation) = &mut self.slots[slot] {
            self.tally.share_values(&mut operation.call);
        }

        // A drain is replaced by one dequeue for each value that it returns.
        let is_drain = self.open_drains.remove(&slot).is_some();
        if is_drain && let Some(drain) = self.slots[slot].take() {
            for value in event.value.as_list().unwrap_or_default() {
                self.slots.push(Some(Operation {
                    call: Call::Dequeue(Some(value.to_value())),
                    ..drain.clone()
                }));
            }
        }
        Ok(())
    }
}

/// Pairs the nemesis's start and stop events into faults. Jepsen logs each step twice, before and
/// after it.
fn pair_faults(steps: &[(usize, JepsenEvent)]) -> Vec<Fault> {
    // If the nemesis kills processes, `start` restarts them. Otherwise it starts a fault.
    let kills = steps.iter().any(|(_, event)| event.function == "kill");
    let mut faults: Vec<Fault> = Vec::new();
    for &(index, ref event) in steps {
        let f = event.function.as_str();
        let (begins, fault_name) = match f {
            "start" if kills => (false, "kill"),
            "start" => (true, "fault"),
            "stop" => (false, "fault"),
            "kill" | "pause" => (true, f),
            "resume" => (false, "pause"),
            _ => match (f.strip_prefix("start-"), f.strip_prefix("stop-")) {
                (Some(fault_name), _) => (true, fault_name),
                (_, Some(fault_name)) => (false, fault_name),
                _ => continue,
            },
        };
        let open = faults
            .iter_mut()
            .find(|fault| fault.to.is_none() && fault.words == fault_name);
        match open {
            Some(fault) if !begins => fault.to = Some(index),
            None if begins => faults.push(Fault {
                words: fault_name.into(),
                from: index,
                to: None,
            }),
            _ => {}
        }
    }
    faults
}

/// Records an operation's return and result.
fn complete_operation(
    slot: &mut Option<Operation>,
    event: &JepsenEvent,
    position: HistoryPosition,
    model: Model,
) -> Result<(), LineError> {
    let Some(operation) = slot else { return Ok(()) };
    operation.returned = Some(position);
    operation.key = event.key.clone().or(operation.key.take());
    operation.call = match operation.call {
        // The return may omit the lock mode or the released token.
        Call::Acquire(mode, _) => {
            event.lock_mode()?;
            Call::Acquire(mode, event.fencing_token())
        }
        Call::Release(called_token, _) => Call::Release(event.fencing_token().or(called_token), 0),
        Call::Read(_)
        | Call::Txn(_)
        | Call::Dequeue(_)
        | Call::ReadSet { .. }
        | Call::ReadSum { .. }
        | Call::Generate(_) => event.parse_call(model)?,
        _ => return Ok(()),
    };
    Ok(())
}
