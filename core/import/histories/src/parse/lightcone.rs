//! Reads the output of `lightcone run --history`: numbered calls and returns, and lock expiries.
//! Operations are recognised by their names and fields, independent of the lab.

mod queue;

use super::LineError;
use super::value::{RawValue, excerpt, is_misspelling};
use crate::model::{Model, supports_call};
use crate::operation::{
    Call, HeldLock, HiddenLock, History, HistoryPosition, LockMode, Operation, Value,
};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// The key of the lock-guarded counter, which is checked separately from the locks.
const COUNTER_KEY: &str = "the counter";

/// The pseudo-process that writes the initial values.
const START_PROCESS: &str = "start";

/// A call, and its return once that has been read.
struct OpenCall<'a> {
    process: Rc<str>,
    op: String,
    args: &'a RawValue,
    /// The call says that it is a register's, so it needs no key.
    is_register: bool,
    invoked: HistoryPosition,
    reply: Option<(HistoryPosition, &'a RawValue)>,
}

/// A parsed line with its `data` field.
struct RecordLine<'a> {
    number: usize,
    record: &'a RawValue,
    data: &'a RawValue,
}

impl<'a> RecordLine<'a> {
    fn error<T>(&self, message: impl Into<String>) -> Result<T, LineError> {
        Err(LineError::new(self.number, message))
    }

    fn string_field(&self, key: &str) -> Result<&'a str, LineError> {
        match self.record.str_at(key) {
            Some(word) => Ok(word),
            None => self.error(format!("the key \"{key}\" is missing or is not a string")),
        }
    }

    fn operation_id(&self) -> Result<u64, LineError> {
        match self.record.u64_at("operation") {
            Some(number) => Ok(number),
            None => self.error("the key \"operation\" is missing or is not a whole number"),
        }
    }

    /// Refuses a misspelt key, without which the operation would be left out or misread.
    fn check_spelling(&self, map: &RawValue, keys: &[&str]) -> Result<(), LineError> {
        match keys
            .iter()
            .find_map(|key| Some((key, excerpt(map.misspelling_of(key)?))))
        {
            Some((key, typo)) => self.error(format!(
                "the key \"{key}\" is missing; \"{typo}\" looks like a misspelling of it"
            )),
            None => Ok(()),
        }
    }

    fn position(&self, index: usize) -> HistoryPosition {
        HistoryPosition {
            place: index,
            line: self.number,
            at_us: self.record.u64_at("at_us"),
        }
    }
}

/// Builds a history from parsed records and their line numbers.
pub(super) fn parse(lines: &[(usize, RawValue)], model: Model) -> Result<History, LineError> {
    let mut calls: Vec<OpenCall<'_>> = Vec::new();
    let mut call_indices: BTreeMap<u64, usize> = BTreeMap::new();
    let mut operations: Vec<Operation> = Vec::new();
    for (n, (line, record)) in lines.iter().enumerate() {
        let line = RecordLine {
            number: *line,
            record,
            data: record.get("data").unwrap_or(&RawValue::Nil),
        };
        let position = line.position(2 * n);
        line.check_spelling(record, &["data"])?;
        match line.string_field("type")? {
            "invoke" => {
                let Some(op) = line.data.str_at("op") else {
                    return line.error("data: the key \"op\" is missing or is not a string");
                };
                if call_indices
                    .insert(line.operation_id()?, calls.len())
                    .is_some()
                {
                    return line.error("this operation has already been called");
                }
                let args = line.data.get("args").unwrap_or(&RawValue::Nil);
                line.check_spelling(line.data, &["args"])?;
                if matches!(op, "get" | "read" | "put" | "write" | "delete") {
                    line.check_spelling(args, &["key", "value"])?;
                }
                let process = match line.record.get("session") {
                    // Key-value guarantees hold per session, whereas a lock belongs to its client
                    // across sessions.
                    Some(session) if model != Model::Lock => {
                        let Some(session) = session.as_u64() else {
                            return line.error("\"session\" must be a whole number");
                        };
                        format!("{} (session {session})", line.string_field("process")?).into()
                    }
                    _ => line.string_field("process")?.into(),
                };
                let is_register = line.data.str_at("model") == Some("register");
                calls.push(OpenCall {
                    process,
                    op: op.into(),
                    args,
                    is_register,
                    invoked: position,
                    reply: None,
                });
            }
            "return" => {
                let Some(open_call) = call_indices
                    .get(&line.operation_id()?)
                    .map(|n| &mut calls[*n])
                else {
                    return line.error("this operation returns without a matching call");
                };
                if open_call.reply.is_some() {
                    return line.error("this operation has already returned");
                }
                // An unknown operation is left out, so a misspelt one must not pass for it.
                if let Some(op) = line
                    .data
                    .str_at("op")
                    .filter(|op| is_misspelling(op, &open_call.op))
                {
                    let call = excerpt(&open_call.op);
                    let op = excerpt(op);
                    let call_line = open_call.invoked.line;
                    return line.error(format!(
                        "this returns from {op}, but line {call_line} calls {call}"
                    ));
                }
                open_call.reply = Some((position, line.data));
            }
            "start" => {
                let reply = Some((position.just_after(), line.data));
                calls.push(OpenCall {
                    process: START_PROCESS.into(),
                    op: "write".into(),
                    args: line.data,
                    is_register: false,
                    invoked: position,
                    reply,
                });
            }
            "expire" if model == Model::Lock => operations.push(expiry_operation(&line, position)?),
            "expire" => {}
            other => {
                return line.error(format!(
                    "type: expected start, invoke, return or expire, found {}",
                    excerpt(other)
                ));
            }
        }
    }
    build_history(&calls, operations, model)
}

/// A lock expiry, modelled as an instantaneous release.
fn expiry_operation(
    line: &RecordLine<'_>,
    position: HistoryPosition,
) -> Result<Operation, LineError> {
    let Some(resource) = line.data.get("resource").and_then(RawValue::to_name) else {
        return line.error("data: the key \"resource\" is missing");
    };
    Ok(Operation {
        process: line.string_field("process")?.into(),
        key: Some(resource.into()),
        call: Call::Expire(line.data.u64_at("token")),
        invoked: position,
        returned: Some(position.just_after()),
        write: None,
    })
}

fn build_history(
    calls: &[OpenCall<'_>],
    mut operations: Vec<Operation>,
    model: Model,
) -> Result<History, LineError> {
    let mut unsupported: BTreeSet<&str> = BTreeSet::new();
    let hidden: Vec<HiddenLock> = calls
        .iter()
        .filter(|h| h.op == "work")
        .flat_map(OpenCall::hidden_locks)
        .collect();
    let mut batches = Vec::new();
    let mut unclaimed = queue::UnclaimedIds::from_calls(calls);

    // Convert each call, or note why the model cannot check it.
    for open_call in calls {
        if model == Model::Lock && open_call.op == "increment" && open_call.repeat_count() != 1 {
            batches.push(open_call);
            continue;
        }
        if model != Model::Lock && open_call.op == "access" {
            let message = "this history cannot be checked because \"access\" does not record the \
                           values it writes";
            return Err(LineError::new(open_call.invoked.line, message));
        }
        let conversion = match model {
            Model::Lock => open_call.lock_operation(&hidden),
            Model::Queue | Model::TotalQueue => open_call.queue_operation(&mut unclaimed),
            _ => open_call.key_operation(),
        };
        match conversion {
            Conversion::Converted(operation) if supports_call(model, &operation.call) => {
                operations.push(*operation)
            }
            Conversion::Converted(_) | Conversion::Unsupported => {
                unsupported.insert(&open_call.op);
            }
            Conversion::Skipped => {}
        }
    }
    remove_overlapping_counter_ops(&mut operations, &batches);

    // It is an error if that leaves nothing to check.
    if !batches.is_empty() && operations.iter().all(|o| o.call == Call::Lost) {
        let message = "a repeated increment cannot be checked as one operation; request each \
                       increment separately";
        return Err(LineError::new(
            calls.first().map_or(0, |open_call| open_call.invoked.line),
            message,
        ));
    }
    if operations.is_empty() && !unsupported.is_empty() {
        let names: Vec<&str> = unsupported.into_iter().collect();
        let message = format!(
            "the {} model supports none of the operations in this history: {}",
            model.name(),
            names.join(", ")
        );
        return Err(LineError::new(0, message));
    }

    operations.sort_by_key(|o| o.invoked.place);
    let skip_warning = |op: &&str| {
        format!(
            "{op} was skipped because the {} model does not support it",
            model.name()
        )
    };
    let mut notes: Vec<String> = unsupported.iter().map(skip_warning).collect();
    if !batches.is_empty() {
        notes.push("counter operations that overlap a repeated increment were not checked".into());
    }
    Ok(History {
        operations,
        notes,
        undrained: true,
        ..History::default()
    })
}

/// Removes the counter operations that overlap a batch: one request for several increments, whose
/// individual times are unknown. Earlier and later operations are still checked.
fn remove_overlapping_counter_ops(operations: &mut Vec<Operation>, batches: &[&OpenCall<'_>]) {
    let name: Rc<str> = COUNTER_KEY.into();
    for batch in batches {
        let mut from = batch.invoked;
        let mut to = batch.reply.map(|(position, _)| position);
        let overlaps = |o: &Operation, from: HistoryPosition, to: Option<HistoryPosition>| {
            let ends_after_start = o
                .returned
                .is_some_and(|returned| returned.place > from.place);
            o.key.as_ref() == Some(&name)
                && ends_after_start
                && to.is_none_or(|to| o.invoked.place < to.place)
        };
        // Widen the interval: an operation that overlaps a removed one may have taken effect before
        // or after it.
        while let Some(index) = operations.iter().position(|o| overlaps(o, from, to)) {
            let removed = operations.remove(index);
            from = if removed.invoked.place < from.place {
                removed.invoked
            } else {
                from
            };
            to = to
                .zip(removed.returned)
                .map(|(to, end)| if end.place > to.place { end } else { to });
        }
        operations.extend(to.map(|to| Operation {
            process: Rc::clone(&name),
            key: Some(Rc::clone(&name)),
            call: Call::Lost,
            invoked: to,
            returned: Some(to.just_after()),
            write: None,
        }));
    }
}

/// The result of converting an operation.
enum Conversion {
    Converted(Box<Operation>),
    /// It failed or gives no information.
    Skipped,
    /// The model has no such operation.
    Unsupported,
}

impl OpenCall<'_> {
    fn reply_or_argument(&self, key: &str) -> Option<&RawValue> {
        self.reply_field(key).or_else(|| self.args.get(key))
    }

    fn reply_field(&self, key: &str) -> Option<&RawValue> {
        self.reply.and_then(|(_, data)| data.get(key))
    }

    /// The locks that a `work` operation takes at unknown times.
    fn hidden_locks(&self) -> Vec<HiddenLock> {
        let hidden = |resource| HiddenLock {
            process: Rc::clone(&self.process),
            resource,
        };
        match self.args.get("resource_ids").and_then(RawValue::as_list) {
            Some(ids) => ids
                .iter()
                .filter_map(RawValue::to_name)
                .map(|name| hidden(Some(name.into())))
                .collect(),
            None => vec![hidden(None)],
        }
    }

    fn repeat_count(&self) -> u64 {
        self.args.u64_at("times").unwrap_or(1)
    }

    /// Builds the operation. Unless its outcome is `outcome_known`, it counts as never having
    /// returned.
    fn build_operation(
        &self,
        key: Option<&RawValue>,
        call: Call,
        outcome_known: bool,
    ) -> Conversion {
        Conversion::Converted(Box::new(Operation {
            process: Rc::clone(&self.process),
            key: key.and_then(RawValue::to_name).map(Into::into),
            call,
            invoked: self.invoked,
            returned: if outcome_known {
                self.reply.map(|(position, _)| position)
            } else {
                None
            },
            write: self
                .reply_field("write")
                .filter(|w| **w != RawValue::Nil)
                .map(|w| w.canonical_text().into()),
        }))
    }

    /// An operation on a key. Without one, `read` and `write` mean the counter that a lock guards.
    fn key_operation(&self) -> Conversion {
        if self.args.get("key").is_none() && !self.is_register {
            return Conversion::Unsupported;
        }
        let key = self.reply_or_argument("key");
        let ok = match self.reply_field("ok") {
            None => self.reply.is_some(),
            Some(RawValue::Literal(word)) if word == "true" => true,
            Some(RawValue::Literal(word)) if word == "false" => return Conversion::Skipped,
            Some(_) => false,
        };
        let value = self
            .reply_or_argument("value")
            .map(RawValue::to_value)
            .unwrap_or_default();
        match self.op.as_str() {
            "get" | "read" if !ok => Conversion::Skipped,
            "get" | "read" => self.build_operation(key, Call::Read(value), true),
            "put" | "write" => {
                let written = self
                    .args
                    .get("value")
                    .map(RawValue::to_value)
                    .unwrap_or_default();
                self.build_operation(key, Call::Write(written), ok)
            }
            "delete" => self.build_operation(key, Call::Write(Value::Nil), ok),
            _ => Conversion::Unsupported,
        }
    }

    /// An operation on a lock, on all of them, or on the counter that one guards.
    fn lock_operation(&self, hidden: &[HiddenLock]) -> Conversion {
        let resource = self
            .args
            .get("resource_id")
            .or_else(|| self.args.get("path"));
        let name = resource.and_then(RawValue::to_name);
        let is_hidden = hidden
            .iter()
            .any(|hidden| hidden.covers(&self.process, name.as_deref()));
        let result = self
            .reply_field("result")
            .and_then(RawValue::as_str)
            .unwrap_or("unknown");
        let token = self.reply_field("token").and_then(RawValue::as_u64);
        let hold_count = self
            .reply_field("left")
            .and_then(RawValue::as_u64)
            .unwrap_or(0);
        match self.op.as_str() {
            "acquire" | "lock" => {
                let mode = ["lock_type", "mode"]
                    .iter()
                    .find_map(|key| self.reply_or_argument(key))
                    .and_then(RawValue::as_str);
                self.build_operation(
                    resource,
                    Call::Acquire(lock_mode(mode), token),
                    result == "granted",
                )
            }
            // A client may answer this locally, while the service still holds its lock.
            "release" | "unlock" if result == "not-held" && self.reply_field("ok").is_some() => {
                Conversion::Skipped
            }
            "release" | "unlock" if result == "not-held" => {
                self.build_operation(resource, Call::NotHeld, true)
            }
            // A `work` operation may have changed the token, so a final release ends whichever
            // grant the process has. A nested release gives no information.
            "release" | "unlock" if is_hidden && hold_count > 0 => Conversion::Skipped,
            "release" | "unlock" if is_hidden => {
                self.build_operation(resource, Call::Expire(None), true)
            }
            "release" | "unlock" => {
                let hold_count = u32::try_from(hold_count).unwrap_or(u32::MAX);
                self.build_operation(
                    resource,
                    Call::Release(token, hold_count),
                    result == "released",
                )
            }
            "locks" => match self.reply_field("locks").and_then(RawValue::as_list) {
                Some(locks) => self.build_operation(
                    None,
                    Call::Table(parse_lock_table(locks), hidden.to_vec()),
                    true,
                ),
                None => Conversion::Skipped,
            },
            "increment" | "append" | "write" | "read"
                if self.args.get("key").is_none() && !self.is_register =>
            {
                self.counter_operation()
            }
            _ => Conversion::Unsupported,
        }
    }

    /// An access to the counter that a lock guards.
    fn counter_operation(&self) -> Conversion {
        let is_ok = self
            .reply_field("ok")
            .is_some_and(|ok| *ok == RawValue::Literal("true".into()));
        let value = if is_ok {
            self.reply_field("value").and_then(RawValue::as_u64)
        } else {
            None
        };
        let name = RawValue::Text(COUNTER_KEY.into());
        match (self.op.as_str(), value) {
            ("increment", value) => {
                self.build_operation(Some(&name), Call::Increment(value), value.is_some())
            }
            (_, Some(value)) => self.build_operation(Some(&name), Call::Counter(value), true),
            (_, None) => Conversion::Skipped,
        }
    }
}

fn parse_lock_table(locks: &[RawValue]) -> Vec<HeldLock> {
    let mut held = Vec::new();
    for lock in locks {
        let Some(resource) = lock.get("resource_id").and_then(RawValue::to_name) else {
            continue;
        };
        let resource: Rc<str> = resource.into();
        for holder in lock
            .get("holders")
            .and_then(RawValue::as_list)
            .unwrap_or_default()
        {
            let Some(process) = holder.get("client_id").and_then(RawValue::to_name) else {
                continue;
            };
            held.push(HeldLock {
                resource: Rc::clone(&resource),
                process: process.into(),
                mode: lock_mode(holder.str_at("lock_type")),
                token: holder.u64_at("token"),
            });
        }
    }
    held
}

fn lock_mode(name: Option<&str>) -> LockMode {
    match name {
        Some("shared") => LockMode::Shared,
        _ => LockMode::Exclusive,
    }
}
