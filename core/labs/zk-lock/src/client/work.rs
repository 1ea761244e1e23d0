//! A client's jobs on the file. Each uses a lock that the user requested, or acquires its own.
//!
//! An increment locks, reads the counter, works for a while, writes the counter plus one, and unlocks. An unanswered
//! access is resent with the same number. A rejection means that another client now holds the lock, so the client
//! queues again for a new token and starts over.
//!
//! Two clients that guard the file with different locks could livelock, because each new token invalidates the other's.
//! From the second rejection on, a client therefore uses randomised exponential backoff.

use super::recipe::{self, End};
use super::{CLOSED, Client, Job, LockMode, Path, reply};
use crate::file::{Access, FileOp, Verdict};
use crate::note::Replied;
use crate::setup::LOCK_PATH;
use crate::{Ctx, Effects, Message, Note, Timer, Zxid};
use lightcone_trace::RecordId;
use std::rc::Rc;

/// Maximum number of times the backoff range doubles.
const DOUBLED_MAX: u32 = 5;

/// The progress of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    Lock,
    Read,
    Work,
    Write,
    Unlock,
    /// Releasing the lock after a rejection, to retry with a new token.
    Again,
    /// Backing off before a retry.
    Pause,
}

/// The job in progress.
#[derive(Clone, Debug)]
pub(crate) struct Doing {
    request: RecordId,
    pub(crate) job: Job,
    /// Number of rounds completed.
    done: u32,
    /// Number of rejections since the last completed round.
    rejected: u32,
    /// The id of the job's lock attempt. `own` is true if the job started that attempt itself.
    pub(crate) lock: Option<u32>,
    own: bool,
    pub(crate) step: Step,
    /// The counter value that the job read.
    counter: u64,
    /// True if the user released the lock during the job.
    given_back: bool,
    /// True if the client was closed during the job, which then starts no further access or round.
    closed: bool,
    /// The access that is waiting for a reply.
    pub(crate) access: Option<Access>,
    verdict: Option<Verdict>,
}

fn path_of(job: &Job) -> Option<&Path> {
    match job {
        Job::Increment { path, .. } | Job::Append { path, .. } | Job::Read { path } | Job::Write { path, .. } => {
            path.as_ref()
        }
        _ => None,
    }
}

/// Starts the next job, unless one is in progress. Jobs requested after a close wait for the next session.
pub(super) fn start_next(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    while !client.is_closing()
        && let Some((request, job)) = client.jobs.next(client.doing.as_ref())
    {
        let (lock, own, counter, access, verdict) = (None, true, 0, None, None);
        let (done, rejected, step) = (0, 0, Step::Lock);
        let (given_back, closed) = (false, false);
        client.doing =
            Some(Doing { request, job, done, rejected, lock, own, step, counter, given_back, closed, access, verdict });
        start_round(ctx, client, out);
    }
}

/// Starts a round under the user's lock if there is one, or else requests a lock.
fn start_round(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    let Some(doing) = &mut client.doing else { return };
    if doing.closed {
        return finish(client, CLOSED, out);
    }
    (doing.step, doing.access, doing.verdict) = (Step::Lock, None, None);
    let (wanted, reads) = (path_of(&doing.job).cloned(), matches!(doing.job, Job::Read { .. }));
    let fits = |a: &recipe::Attempt| {
        a.is_asked() && a.is_held() && a.end.is_none() && wanted.as_ref().is_none_or(|path| a.path == *path)
    };
    // During a downgrade, use the write lock for as long as it is held.
    let is_covered = |a: &recipe::Attempt| client.locks.values().any(|write| fits(write) && write.node == a.under);
    let held = client.locks.iter().filter(|(_, a)| fits(a) && !is_covered(a)).max_by_key(|(_, a)| a.granted_us);
    // Also reuse a lock that the user is still waiting for. A second request would queue behind it and deadlock.
    let comes = |a: &recipe::Attempt| {
        let path = wanted.as_deref().unwrap_or(LOCK_PATH);
        a.is_asked() && !a.is_held() && a.end.is_none() && *a.path == *path
    };
    let held = held.or_else(|| client.locks.iter().find(|(_, a)| comes(a)));
    match held.map(|(id, attempt)| (*id, attempt.mode, attempt.is_held())) {
        Some((id, mode, is_held)) if reads || mode == LockMode::Exclusive => {
            (doing.lock, doing.own) = (Some(id), false);
            if is_held {
                begin(ctx, client, out);
            }
        }
        // An exclusive request would wait for the client's own shared lock.
        Some(_) => finish(client, ("held-shared", false), out),
        None => {
            let path = wanted.unwrap_or_else(|| LOCK_PATH.into());
            let mode = if reads { LockMode::Shared } else { LockMode::Exclusive };
            let id = recipe::start_own(client, path, mode, out.now_us());
            if let Some(doing) = &mut client.doing {
                (doing.lock, doing.own) = (Some(id), true);
            }
        }
    }
}

/// Continues the job if it was waiting for this lock.
pub(super) fn on_granted(ctx: &Ctx, client: &mut Client, id: u32, out: &mut Effects) {
    if client.doing.as_ref().is_some_and(|doing| doing.lock == Some(id) && doing.step == Step::Lock) {
        begin(ctx, client, out);
    }
}

fn begin(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    let Some(doing) = &mut client.doing else { return };
    if matches!(doing.job, Job::Increment { .. } | Job::Read { .. }) {
        doing.step = Step::Read;
        access(ctx, client, FileOp::Read, out);
    } else {
        work(ctx, client, out);
    }
}

fn work(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    let Some(doing) = &mut client.doing else { return };
    doing.step = Step::Work;
    out.arm(Timer::Work, ctx.setup.work_us, ctx.setup.work_us);
}

/// Handles the work timer: writes after the work phase, or retries after a backoff.
pub(super) fn on_work_done(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    if client.doing.as_ref().is_some_and(|doing| doing.step == Step::Pause) {
        return start_round(ctx, client, out);
    }
    let Some(doing) = client.doing.as_mut().filter(|doing| doing.step == Step::Work) else { return };
    let file_op = match &doing.job {
        Job::Increment { .. } => FileOp::Count(doing.counter + 1),
        Job::Append { text, .. } => FileOp::Append(Rc::clone(text)),
        Job::Write { text, .. } => FileOp::Replace(Rc::clone(text)),
        _ => return,
    };
    doing.step = Step::Write;
    access(ctx, client, file_op, out);
}

/// Sends a file access with the lock's token.
fn access(ctx: &Ctx, client: &mut Client, file_op: FileOp, out: &mut Effects) {
    let Some(doing) = &mut client.doing else { return };
    let attempt = doing.lock.and_then(|id| client.locks.get_mut(&id));
    // The user may have released the lock or closed the client in the meantime.
    let attempt = attempt.filter(|a| a.end.is_none() && !doing.closed);
    let Some((attempt, node)) = attempt.and_then(|a| a.node.clone().map(|node| (a, node))) else {
        return lose(ctx, client, out);
    };
    attempt.accesses += 1;
    let n = attempt.accesses;
    // Both locks of a downgrade use one token, and the file would take a repeated number for a duplicate.
    for other in client.locks.values_mut() {
        if other
            .under
            .as_ref()
            .or(other.node.as_ref())
            .is_some_and(|shared| ctx.setup.reentrant && shared.token == node.token)
        {
            other.accesses = n;
        }
    }
    doing.access = Some(Access { token: node.token, n, file_op });
    send(ctx, client, out);
}

/// Records that the user released a lock. Its pending access is not resent, since another client may hold the lock.
pub(super) fn on_given_back(client: &mut Client, lock: u32) {
    if let Some(doing) = client.doing.as_mut().filter(|doing| !doing.own && doing.lock == Some(lock)) {
        doing.given_back = true;
    }
}

/// The client is being closed, so its work fails. An access that has already been sent still reports its real result.
pub(super) fn on_close(client: &mut Client, out: &mut Effects) {
    if let Some(doing) = &mut client.doing {
        (doing.closed, doing.given_back) = (true, true);
        if doing.access.is_none() && doing.step != Step::Unlock {
            finish(client, CLOSED, out);
        }
    }
    for (request, job) in client.jobs.drain() {
        reply(request, job, CLOSED, None, out);
    }
}

fn send(ctx: &Ctx, client: &Client, out: &mut Effects) {
    let Some(access) = client.doing.as_ref().and_then(|doing| doing.access.clone()) else { return };
    out.send(ctx.setup.file_node(), Message::Access(access));
    out.arm(Timer::File, ctx.setup.retry_us, ctx.setup.retry_us + ctx.setup.retry_us / 2);
}

/// Resends an unanswered access.
pub(super) fn on_file_timer(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    if client.doing.as_ref().is_some_and(|doing| doing.given_back) {
        // The client cannot tell whether the access took effect.
        return finish(client, ("unknown", false), out);
    }
    send(ctx, client, out);
}

/// Handles the file's reply.
pub(super) fn on_accessed(
    ctx: &Ctx,
    client: &mut Client,
    (token, n): (Zxid, u32),
    verdict: &Verdict,
    out: &mut Effects,
) {
    let Some(doing) = &mut client.doing else { return };
    if doing.access.as_ref().is_none_or(|access| (access.token, access.n) != (token, n)) {
        return;
    }
    doing.access = None;
    doing.verdict = Some(verdict.clone());
    out.disarm(Timer::File);
    match (verdict, doing.step) {
        (Verdict::Rejected { .. }, _) if doing.own => {
            doing.rejected += 1;
            release(ctx, client, Step::Again, out);
        }
        (Verdict::Rejected { .. }, _) => finish(client, ("rejected", false), out),
        // The lock was lost during the read, so the value cannot be used.
        (Verdict::Accepted { .. }, Step::Read) if doing.lock.is_none() => lose(ctx, client, out),
        (Verdict::Accepted { counter, .. }, Step::Read) if matches!(doing.job, Job::Increment { .. }) => {
            doing.counter = *counter;
            work(ctx, client, out);
        }
        (Verdict::Accepted { .. }, _) => {
            (doing.done, doing.rejected) = (doing.done + 1, 0);
            release(ctx, client, Step::Unlock, out);
        }
    }
}

/// Releases the lock if the job acquired it. A user's lock stays held.
fn release(ctx: &Ctx, client: &mut Client, step: Step, out: &mut Effects) {
    let Some(doing) = &mut client.doing else { return };
    doing.step = step;
    let attempt = doing.lock.filter(|_| doing.own).and_then(|id| client.locks.get_mut(&id));
    match attempt {
        Some(attempt) => attempt.end = Some(End::Unlock(None)),
        None => round_done(ctx, client, out),
    }
}

/// Continues the job after its lock attempt has ended.
pub(super) fn on_unlocked(ctx: &Ctx, client: &mut Client, id: u32, out: &mut Effects) {
    let Some(doing) = client.doing.as_mut().filter(|doing| doing.lock == Some(id)) else { return };
    doing.lock = None;
    match doing.step {
        Step::Unlock | Step::Again => round_done(ctx, client, out),
        // The user's attempt ended before the grant, or the lock node could not be created.
        Step::Lock => finish(client, ("refused", false), out),
        Step::Read | Step::Work | Step::Write | Step::Pause => {}
    }
}

fn round_done(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    let Some(doing) = &mut client.doing else { return };
    let times = if let Job::Increment { times, .. } = doing.job { times } else { 1 };
    if doing.step == Step::Again && doing.rejected > 1 {
        doing.step = Step::Pause;
        let most_us = (ctx.setup.work_us + ctx.setup.retry_us) << (doing.rejected - 1).min(DOUBLED_MAX);
        out.arm(Timer::Work, 1, most_us);
    } else if doing.step == Step::Again || doing.done < times {
        start_round(ctx, client, out);
    } else {
        finish(client, ("ok", true), out);
    }
}

/// Handles a lock that was lost with its session.
pub(super) fn on_lost(ctx: &Ctx, client: &mut Client, id: u32, out: &mut Effects) {
    let Some(doing) = client.doing.as_mut().filter(|doing| doing.lock == Some(id)) else { return };
    doing.lock = None;
    // If an access is in flight, wait for the reply: only the file knows whether it took effect.
    if doing.access.is_none() {
        out.disarm(Timer::Work);
        lose(ctx, client, out);
    }
}

/// After losing the lock, retries if the job acquired it, or fails if it was the user's.
fn lose(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    if client.doing.as_ref().is_some_and(|doing| doing.own) {
        start_round(ctx, client, out);
    } else {
        finish(client, ("lost", false), out);
    }
}

/// Ends the job and replies to the user's request.
fn finish(client: &mut Client, (result, ok): (&'static str, bool), out: &mut Effects) {
    let Some(doing) = client.doing.take() else { return };
    out.disarm(Timer::File);
    out.disarm(Timer::Work);
    let replied = Replied { job: doing.job, result, ok, lock: None, verdict: doing.verdict, answer: None };
    out.reply(doing.request, Note::Replied(Box::new(replied)));
}
