//! Checks for the file: no stale accesses, and no lost or repeated writes.

use crate::protocol::file::FileOp;
use crate::protocol::note::AccessNote;
use crate::protocol::{Ctx, Job, Note, ZkLock, Zxid, setup};
use lightcone_base::shared_vec::SharedVec;
use lightcone_lab_common::labels::{Quoting, shorten};
use lightcone_protocol::{Check, CheckContext, ProcessView, RuleViolation};
use lightcone_spec::Values;
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::collections::BTreeMap;
use std::rc::Rc;

/// The file access that a record describes.
pub(super) fn access_note<'a>(
    cx: &CheckContext<'a, ZkLock>,
    record: &Record,
) -> Option<&'a AccessNote> {
    if record.kind != RecordKind::State {
        return None;
    }
    match cx.history.note(record) {
        Some(Note::Accessed(access)) => Some(access),
        _ => None,
    }
}

/// The tokens of accepted accesses never decrease.
#[derive(Clone, Debug, Default)]
pub(super) struct NoStaleAccess {
    highest_token: Zxid,
    /// The record of the last accepted access with `highest_token`.
    highest_record: RecordId,
}

impl Check<ZkLock> for NoStaleAccess {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, ZkLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        let access = access_note(cx, record).filter(|access| access.accepted)?;
        let token = access.request.token;
        if token >= self.highest_token {
            self.highest_token = token;
            self.highest_record = id;
            return None;
        }
        let explain = format!(
            "The file accepts {}'s access with token {token}, although it has already seen token \
             {}.",
            cx.ctx.name(access.client),
            self.highest_token
        );
        Some(RuleViolation {
            explain,
            events: vec![self.highest_record, id],
        })
    }
}

/// A write as the user asks for it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum UserWrite {
    Increment,
    Append(Rc<str>),
    Replace(Rc<str>),
}

impl UserWrite {
    /// The write that a job makes, and how often.
    fn of_job(job: &Job) -> Option<(UserWrite, u64)> {
        match job {
            Job::Increment { times, .. } => Some((UserWrite::Increment, u64::from(*times))),
            Job::Append { text, .. } => Some((UserWrite::Append(Rc::clone(text)), 1)),
            Job::Write { text, .. } => Some((UserWrite::Replace(Rc::clone(text)), 1)),
            _ => None,
        }
    }

    fn describe(&self) -> String {
        match self {
            UserWrite::Increment => "increment".into(),
            UserWrite::Append(text) => format!("append of {}", Quoting::On.text(shorten(text))),
            UserWrite::Replace(text) => format!("write of {}", Quoting::On.text(shorten(text))),
        }
    }
}

/// How often one client's write has reached each stage: `confirmed <= applied <= requested`.
#[derive(Clone, Copy, Debug, Default)]
struct WriteCounts {
    requested: u64,
    applied: u64,
    confirmed: u64,
}

/// The file is the result of the users' writes: each confirmed one once, any other at most once.
#[derive(Clone, Debug)]
pub(super) struct FileModel {
    counter: u64,
    lines: SharedVec<Rc<str>>,
    last_increment: Option<RecordId>,
    /// An entry is removed when all its requests are confirmed.
    writes: BTreeMap<(NodeId, UserWrite), WriteCounts>,
}

impl FileModel {
    pub(super) fn new(ctx: &Ctx) -> FileModel {
        let mut lines = SharedVec::default();
        lines.extend(&Vec::from_iter(ctx.setup.initial_lines.values().cloned()));
        FileModel {
            counter: ctx.setup.initial_counter,
            lines,
            last_increment: None,
            writes: BTreeMap::new(),
        }
    }

    fn on_access(&mut self, ctx: &Ctx, id: RecordId, access: &AccessNote) -> Option<RuleViolation> {
        let previous_increment = self.last_increment;
        let write = match &access.request.op {
            FileOp::Read => None,
            FileOp::SetCounter(_) => {
                self.counter += 1;
                self.last_increment = Some(id);
                Some(UserWrite::Increment)
            }
            FileOp::Append(text) => {
                self.lines.push(Rc::clone(text));
                Some(UserWrite::Append(Rc::clone(text)))
            }
            FileOp::Replace(text) => {
                self.lines = SharedVec::default();
                self.lines.push(Rc::clone(text));
                Some(UserWrite::Replace(Rc::clone(text)))
            }
        };
        // Resynchronise, so that each lost increment is reported only once.
        let expected = std::mem::replace(&mut self.counter, access.counter);

        if let Some(write) = write {
            match self.writes.get_mut(&(access.client, write.clone())) {
                Some(counts) if counts.applied < counts.requested => counts.applied += 1,
                _ => {
                    let explain = format!(
                        "The file applies {}'s {} more often than it was requested.",
                        ctx.name(access.client),
                        write.describe()
                    );
                    let events = vec![id];
                    return Some(RuleViolation { explain, events });
                }
            }
        }
        (access.counter != expected).then(|| RuleViolation {
            explain: format!(
                "The counter is {}, but the accepted increments should have brought it to \
                 {expected}.",
                access.counter
            ),
            events: previous_increment.into_iter().chain([id]).collect(),
        })
    }

    fn on_confirmed(
        &mut self,
        ctx: &Ctx,
        id: RecordId,
        client: NodeId,
        job: &Job,
    ) -> Option<RuleViolation> {
        let (write, times) = UserWrite::of_job(job)?;
        let key = (client, write);
        let counts = self.writes.entry(key.clone()).or_default();
        counts.confirmed += times;
        let is_missing = counts.applied < counts.confirmed;
        counts.applied = counts.applied.max(counts.confirmed);
        if counts.confirmed >= counts.requested {
            self.writes.remove(&key);
        }
        is_missing.then(|| RuleViolation {
            explain: format!(
                "{} confirms its {}, but the file has not applied it.",
                ctx.name(client),
                key.1.describe()
            ),
            events: vec![id],
        })
    }
}

impl Check<ZkLock> for FileModel {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, ZkLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        if record.kind == RecordKind::Request {
            let request = cx.history.request(record)?;
            let args = Values::new(request.operation.args, &request.args);
            let job = setup::parse_request(request.operation.name, args).ok()?;
            let (write, times) = UserWrite::of_job(&job)?;
            self.writes
                .entry((record.node, write))
                .or_default()
                .requested += times;
            return None;
        }
        match cx.history.note(record)? {
            Note::Accessed(access) if access.accepted => self.on_access(cx.ctx, id, access),
            Note::Replied(reply) if reply.ok => {
                self.on_confirmed(cx.ctx, id, record.node, &reply.job)
            }
            _ => None,
        }
    }

    /// Compares the text on the file's disk, which would cost too much at every access.
    fn settled(
        &mut self,
        cx: &CheckContext<'_, ZkLock>,
        processes: &[ProcessView<'_, ZkLock>],
    ) -> Option<RuleViolation> {
        let disk = processes[usize::from(cx.ctx.setup.file_node())].durable;
        let file = disk.file.as_ref()?;
        let lines = &file.lines;
        let line = (0..lines.len().max(self.lines.len()))
            .find(|&line| lines.get(&(line as u32)) != self.lines.get(line))?;
        let explain = format!(
            "Line {} of the file is not what the accepted writes should have left there.",
            line + 1
        );
        let events = Vec::new();
        Some(RuleViolation { explain, events })
    }
}
