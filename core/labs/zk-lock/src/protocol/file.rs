//! The shared file: a counter and lines of text, guarded by fencing tokens.
//!
//! A lock alone does not protect the file, because a paused holder may resume after another client
//! has taken the lock. Every access therefore carries a token: the zxid that created the lock's
//! node. The file remembers the highest token and rejects lower ones. Reads raise that token too;
//! otherwise an old holder could write between a new holder's read and write.
//!
//! Accesses are idempotent: the file recognises a duplicate by (token, n) and repeats its first
//! reply. It forgets no token, because a client may repeat an access after any delay. If the file
//! rejected that repeat, the client would do the work again. All state is on disk.

use super::note::AccessNote;
use super::{Effects, Message, Note, Setup, Write, ZkLock, Zxid};
use borsh::BorshSerialize;
use lightcone_base::shared_map::SharedMap;
use lightcone_base::shared_vec::SharedVec;
use lightcone_lab_common::digest_map::DigestMap;
use lightcone_protocol::Input;
use lightcone_trace::NodeId;
use std::rc::Rc;

/// The file's text, which every reply carries.
pub(crate) type Lines = DigestMap<u32, Rc<str>>;

/// An operation on the file.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) enum FileOp {
    Read,
    /// Sets the counter.
    SetCounter(u64),
    /// Appends a line.
    Append(Rc<str>),
    /// Replaces all lines with this one.
    Replace(Rc<str>),
}

impl FileOp {
    pub(crate) fn is_read(&self) -> bool {
        *self == FileOp::Read
    }

    pub(crate) const fn name(&self) -> &'static str {
        match self {
            FileOp::Read => "read",
            FileOp::SetCounter(_) => "count",
            FileOp::Append(_) => "append",
            FileOp::Replace(_) => "replace",
        }
    }
}

/// A request to the file.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub struct FileRequest {
    /// The lock's fencing token.
    pub(crate) token: Zxid,
    /// Sequence number among the accesses with this token.
    pub(crate) seq: u32,
    pub(crate) op: FileOp,
}

/// The result of an access.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub enum AccessResult {
    /// Holds the file's contents after the access.
    Accepted { counter: u64, lines: Lines },
    /// The file has already seen a higher token.
    Rejected { highest: Zxid },
}

/// An entry in the file's access log.
#[derive(Clone, Debug)]
pub(crate) struct AccessLogEntry {
    pub(crate) at_us: u64,
    pub(crate) client: NodeId,
    pub(crate) access: FileRequest,
    pub(crate) accepted: bool,
    /// True if the file had already seen a higher token.
    pub(crate) stale: bool,
}

/// The file's contents and fencing state.
#[derive(Clone, Debug)]
pub struct File {
    pub(crate) counter: u64,
    pub(crate) lines: Lines,
    /// The fence: accesses with a lower token are rejected.
    pub(crate) fence: Zxid,
    /// The highest token ever seen, including those that broken fencing ignores.
    highest_token: Zxid,
    /// Sequence number and result of the last access with each token.
    last_results: SharedMap<Zxid, (u32, AccessResult)>,
    /// The access log.
    pub(crate) access_log: SharedVec<AccessLogEntry>,
}

impl File {
    pub(crate) fn new(setup: &Setup) -> File {
        let fence = Zxid::default();
        File {
            counter: setup.initial_counter,
            lines: setup.initial_lines.clone(),
            fence,
            highest_token: fence,
            last_results: SharedMap::default(),
            access_log: SharedVec::default(),
        }
    }

    /// Whether a token is too old for an access.
    fn is_stale(&self, setup: &Setup, access: &FileRequest) -> bool {
        let is_unfenced_read = setup.broken.fence_writes_only && access.op.is_read();
        let is_checked = !setup.broken.no_fencing && !is_unfenced_read;
        is_checked && access.token < self.fence
    }

    fn apply(&mut self, file_op: &FileOp) {
        match file_op {
            FileOp::Read => {}
            FileOp::SetCounter(value) => self.counter = *value,
            FileOp::Append(text) => self.lines.push(Rc::clone(text)),
            FileOp::Replace(text) => self.lines = Lines::from_iter([Rc::clone(text)]),
        }
    }

    /// Applies or rejects a new access.
    fn handle_access(&mut self, setup: &Setup, access: &FileRequest) -> AccessResult {
        if self.is_stale(setup, access) {
            return AccessResult::Rejected {
                highest: self.fence,
            };
        }
        if !(setup.broken.fence_writes_only && access.op.is_read()) {
            self.fence = self.fence.max(access.token);
        }
        self.apply(&access.op);
        AccessResult::Accepted {
            counter: self.counter,
            lines: self.lines.clone(),
        }
    }
}

/// Handles one input.
pub(crate) fn step(
    ctx: &crate::protocol::Ctx,
    file: &mut File,
    input: Input<'_, ZkLock>,
    out: &mut Effects,
) {
    match input {
        Input::Message {
            from,
            message: Message::Access(access),
        } => on_access(&ctx.setup, file, from, access, out),
        Input::Message { .. } | Input::Timeout(_) | Input::Request { .. } => {
            unreachable!("the file process receives only Access messages")
        }
    }
}

fn on_access(
    setup: &Setup,
    file: &mut File,
    client: NodeId,
    access: &FileRequest,
    out: &mut Effects,
) {
    let previous = file.last_results.get(&access.token);
    let verdict = match previous {
        // A duplicate gets the original reply and has no effect.
        Some((n, verdict)) if *n == access.seq => verdict.clone(),
        Some((n, _)) if *n > access.seq => return,
        _ => on_new_access(setup, file, client, access, out),
    };
    let reply = Message::Accessed {
        token: access.token,
        n: access.seq,
        verdict,
    };
    out.send(client, reply);
}

/// Applies or rejects an access that is not a duplicate, then logs it and persists the file.
fn on_new_access(
    setup: &Setup,
    file: &mut File,
    client: NodeId,
    access: &FileRequest,
    out: &mut Effects,
) -> AccessResult {
    let verdict = file.handle_access(setup, access);

    // Keep the result, so that a duplicate can be answered.
    file.last_results
        .insert(access.token, (access.seq, verdict.clone()));

    let accepted = matches!(verdict, AccessResult::Accepted { .. });
    let stale = access.token < file.highest_token;
    file.highest_token = file.highest_token.max(access.token);
    file.access_log.push(AccessLogEntry {
        at_us: out.now_us(),
        client,
        access: access.clone(),
        accepted,
        stale,
    });

    let note = AccessNote {
        client,
        request: access.clone(),
        accepted,
        counter: file.counter,
        line_count: file.lines.len() as u32,
        fence: file.fence,
    };
    let write = Write::File(Rc::new(file.clone()));
    out.state_with_write(Note::Accessed(Box::new(note)), write);
    verdict
}
