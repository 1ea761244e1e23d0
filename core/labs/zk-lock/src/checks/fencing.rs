//! Checks for the file: no stale accesses and no lost increments.

use crate::protocol::file::FileOp;
use crate::protocol::note::AccessNote;
use crate::protocol::{Ctx, Note, ZkLock, Zxid};
use lightcone_protocol::{Check, CheckContext, RuleViolation};
use lightcone_trace::{Record, RecordId, RecordKind};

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

/// The counter equals its initial value plus the number of accepted increments.
#[derive(Clone, Debug)]
pub(super) struct NoLostIncrement {
    /// The value that the counter should have.
    expected: u64,
    last_increment: Option<RecordId>,
}

impl NoLostIncrement {
    pub(super) fn new(ctx: &Ctx) -> NoLostIncrement {
        NoLostIncrement {
            expected: ctx.setup.initial_counter,
            last_increment: None,
        }
    }
}

impl Check<ZkLock> for NoLostIncrement {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, ZkLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        let access = access_note(cx, record).filter(|access| access.accepted)?;
        let is_increment = matches!(access.request.op, FileOp::SetCounter(_));
        let previous_increment = self.last_increment;
        if is_increment {
            self.expected += 1;
            self.last_increment = Some(id);
        }
        if access.counter == self.expected {
            return None;
        }
        let explain = format!(
            "The counter is {}, but the accepted increments should have brought it to {}.",
            access.counter, self.expected
        );
        // Resynchronise, so that each lost increment is reported only once.
        self.expected = access.counter;
        Some(RuleViolation {
            explain,
            events: previous_increment.into_iter().chain([id]).collect(),
        })
    }
}
