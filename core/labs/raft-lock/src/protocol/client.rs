//! The client. It sends one command at a time, each with a session and a serial number (§8, thesis
//! 6.3).
//!
//! The client contacts the presumed leader, follows redirects, and tries the next server after a
//! timeout. Retries keep their serial number. While it waits for a lock, the client polls the
//! command's status, so a lost reply is harmless. After a restart or an expired lease, it first
//! opens a new session.
//!
//! The client is conservative about which locks it holds. It drops a lock as soon as it *sends* the
//! release. It drops all locks when its lease expires on its own clock, measured from when it sent
//! the last acknowledged message. Every reply from a leader also corrects its view. If the lease is
//! shorter than a round trip, the client can never be sure of a lock and gives up.

use super::note::{HeldLocksNote, LockChange};
use super::{
    ClientReply, ClientReplyNote, ClientRequest, Ctx, Disk, DiskChange, Effects, Index, Message,
    Metrics, Mode, Note, Outcome, RaftLock, Request, SessionStatus, Snapshot, Timer, Write,
};
use borsh::BorshSerialize;
use lightcone_lab_common::client::{JobQueue, ServerPicker};
use lightcone_lab_common::digest_map::DigestMap;
use lightcone_protocol::Input;
use lightcone_trace::{NodeId, RecordId};
use std::rc::Rc;

/// Maximum number of consecutive grants that arrive after the lease may have expired. Beyond this,
/// the client assumes that the lease is shorter than a round trip and gives up.
const LATE_GRANTS_MAX: u32 = 3;

/// What a client is asked to do.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Job {
    Acquire(Rc<str>, Mode),
    Release(Rc<str>),
    /// Reads the lock table.
    Locks,
    /// Acquires locks one by one, holds them for `hold_us`, then releases them.
    Work {
        /// In order of acquisition.
        resources: Rc<[Rc<str>]>,
        mode: Mode,
        hold_us: u64,
    },
}

/// The job in progress.
#[derive(Clone, Debug)]
pub(crate) struct ActiveJob {
    pub(crate) request: RecordId,
    pub(crate) job: Job,
    /// Number of acquires and releases completed in a `Work` job.
    completed_commands: usize,
    /// When the current command was first sent.
    command_started_us: u64,
    /// True while the request waits in the lock's queue.
    pub(crate) queued: bool,
    /// True during the hold phase of a `Work` job.
    holding: bool,
    /// True if any of the job's locks was revoked.
    lock_revoked: bool,
    token: u32,
    /// Serial number of the last release counted, so that a retry is not counted again.
    released_serial: Option<u32>,
}

impl ActiveJob {
    /// The lock that the job is currently about, if any.
    pub(crate) fn current_lock(&self) -> Option<&str> {
        match &self.job {
            Job::Acquire(resource, _) | Job::Release(resource) => Some(resource),
            Job::Work { resources, .. } => resources
                .get(self.completed_commands)
                .map(|resource| &**resource),
            Job::Locks => None,
        }
    }
}

/// A client's view of a lock it holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) struct HeldLock {
    pub(crate) mode: Mode,
    /// The fencing token.
    pub(crate) token: u32,
    /// How many acquisitions have not been released yet.
    pub(crate) count: u32,
}

/// The locks that a client thinks it holds, by name.
pub(crate) type HeldLocks = DigestMap<Rc<str>, HeldLock, true>;

/// A client's volatile state.
#[derive(Clone, Debug)]
pub(crate) struct Client {
    me: NodeId,
    session: u32,
    /// True once the session is open. The first session needs no registration.
    registered: bool,
    /// The presumed leader.
    pub(crate) leader: ServerPicker,
    pub(crate) active_job: Option<ActiveJob>,
    /// Waiting jobs, each with an optional server to try first.
    pub(crate) jobs: JobQueue<(Job, Option<NodeId>)>,
    /// The locks that the client thinks it holds.
    pub(crate) held: HeldLocks,
    /// The server to which the current request was last sent.
    asked_server: NodeId,
    keep_alive_armed: bool,
    /// True if no reply has arrived since the last keep-alive.
    pub(super) keep_alive_unanswered: bool,
    /// Send time of the last message that renewed the lease.
    pub(super) renewed_us: Option<u64>,
    /// The deadline of the lease timer, if armed.
    lease_deadline_us: Option<u64>,
    /// Number of consecutive grants that arrived after the lease may have expired.
    late_grants: u32,
    /// The log index that `held` reflects. Replies with a lower index are stale.
    pub(crate) known_index: Index,
    /// How `held` changed in this step.
    lock_change: Option<LockChange>,
    /// The time from request to grant, if this step got one.
    acquisition_us: Option<u64>,
}

/// Starts a client. The first boot sends nothing; a restart registers a new session.
pub(crate) fn boot(ctx: &Ctx, me: NodeId, disk: &Disk, out: &mut Effects) -> Client {
    let mut client = Client {
        me,
        session: disk.session + 1,
        registered: disk.session == 0,
        leader: ServerPicker::new(ctx.setup.servers.for_attempt(me, 0)),
        active_job: None,
        jobs: JobQueue::new(disk.serial),
        held: HeldLocks::default(),
        asked_server: 0,
        keep_alive_armed: false,
        keep_alive_unanswered: false,
        renewed_us: None,
        lease_deadline_us: None,
        late_grants: 0,
        known_index: 0,
        lock_change: None,
        acquisition_us: None,
    };
    out.annotate_input(None, Some(client.disk_write()));
    if !client.registered {
        send_request(ctx, &mut client, out);
    }
    client
}

/// Handles one input.
pub(crate) fn step(
    ctx: &Ctx,
    me: NodeId,
    client: &mut Client,
    input: Input<'_, RaftLock>,
    out: &mut Effects,
) {
    if let Input::Message {
        message:
            Message::Answer {
                session,
                told: Some(session_status),
                ..
            },
        ..
    } = &input
        && *session == client.session
    {
        apply_session_status(client, session_status);
    }

    // Check the lease first: it may have expired while the client was paused.
    if is_lease_expired(ctx, client, out.now_us()) && !client.held.is_empty() {
        expire_lease(ctx, client, out);
    }

    match input {
        Input::Request {
            id,
            request: Request::Client(job, via),
        } => {
            client.jobs.push(id, (job.clone(), *via));
            start_next_job(ctx, client, out);
        }
        Input::Message {
            message:
                Message::Answer {
                    session,
                    serial,
                    told: session_status,
                    answer: reply,
                },
            ..
        } => {
            on_reply(
                ctx,
                client,
                *session,
                *serial,
                reply,
                session_status.as_ref(),
                out,
            );
        }
        Input::Timeout(Timer::Retry) => on_retry(ctx, client, out),
        Input::Timeout(Timer::KeepAlive) => on_keep_alive(ctx, client, out),
        // The check above has ended the lease, unless the user has fired the timer early. It must
        // then be armed again.
        Input::Timeout(Timer::Lease) => client.lease_deadline_us = None,
        Input::Timeout(Timer::Hold) => {
            if let Some(active_job) = &mut client.active_job {
                active_job.holding = false;
            }
            send_next_command(ctx, client, out);
        }
        Input::Message { .. } | Input::Timeout(_) | Input::Request { .. } => {
            unreachable!(
                "client {} gets only jobs, answers and its own timers",
                ctx.name(me)
            )
        }
    }

    // Any input can change the held locks, so update the timers and the record once, at the end.
    arm_keep_alive(ctx, client, out);
    update_lease_timer(ctx, client, out);
    if let Some(change) = client.lock_change.take() {
        let note = HeldLocksNote {
            held: client.held.clone(),
            change,
            acquisition_us: client.acquisition_us.take(),
        };
        out.annotate_input(
            Some(Note::Believes(Box::new(note))),
            Some(client.disk_write()),
        );
    }
}

impl Client {
    pub(crate) fn is_registered(&self) -> bool {
        self.registered
    }

    pub(crate) fn session(&self) -> u32 {
        self.session
    }

    fn disk_write(&self) -> Write {
        Write {
            change: DiskChange::Client {
                session: self.session,
                serial: self.jobs.serial,
            },
            metrics: Metrics::default(),
        }
    }

    /// The request to send for the current command, if any.
    pub(crate) fn current_request(&self) -> Option<ClientRequest> {
        if !self.registered {
            return Some(ClientRequest::Register);
        }
        let active_job = self.active_job.as_ref()?;
        if active_job.holding {
            return None;
        }
        Some(match &active_job.job {
            Job::Acquire(resource, mode) => ClientRequest::Acquire(Rc::clone(resource), *mode),
            Job::Release(resource) => ClientRequest::Release(Rc::clone(resource)),
            Job::Locks => ClientRequest::Locks,
            Job::Work {
                resources, mode, ..
            } => match resources.get(active_job.completed_commands) {
                Some(resource) => ClientRequest::Acquire(Rc::clone(resource), *mode),
                // All locks are acquired, so release them in the same order.
                None => {
                    let released = active_job.completed_commands - resources.len();
                    ClientRequest::Release(Rc::clone(&resources[released]))
                }
            },
        })
    }

    /// The serial number of the current request. A registration has the number 0.
    fn current_serial(&self) -> u32 {
        if self.registered { self.jobs.serial } else { 0 }
    }

    fn request_message(&self, now_us: u64) -> Option<Message> {
        Some(Message::Ask {
            session: self.session,
            serial: self.current_serial(),
            sent_us: now_us,
            ask: self.current_request()?,
        })
    }
}

/// Starts the next job, unless one is in progress.
fn start_next_job(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    let Some((request, (job, via))) = client.jobs.next(client.active_job.as_ref()) else {
        return;
    };
    client.leader.server = via.unwrap_or(client.leader.server);
    let command_started_us = out.now_us();
    client.active_job = Some(ActiveJob {
        request,
        job,
        completed_commands: 0,
        command_started_us,
        queued: false,
        holding: false,
        lock_revoked: false,
        token: 0,
        released_serial: None,
    });
    send_next_command(ctx, client, out);
}

/// Sends the current job's next command with a new serial number.
fn send_next_command(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    client.jobs.next_serial();
    if let Some(active_job) = &mut client.active_job {
        active_job.queued = false;
    }
    client.leader.reset_redirects();
    send_request(ctx, client, out);
}

/// Sends or resends the current request. Its serial number is persisted with the send, so it is
/// never reused.
fn send_request(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    let Some(message) = client.request_message(out.now_us()) else {
        return;
    };
    if let Message::Ask {
        ask: ClientRequest::Release(resource),
        ..
    } = &message
    {
        drop_lock(ctx, client, resource);
    }

    client.leader.on_sent();
    client.asked_server = client.leader.server;
    out.send_with_note(
        client.leader.server,
        message,
        Note::Nothing,
        Some(client.disk_write()),
    );
    let retry_us = ctx.setup.retry_us;
    out.arm(Timer::Retry, retry_us, retry_us + retry_us / 2);
}

/// Drops a lock when its release is sent, because the next holder may get its grant before this
/// client gets a reply. With `counted_release`, only the last release drops the lock. Retries are
/// not counted.
fn drop_lock(ctx: &Ctx, client: &mut Client, resource: &Rc<str>) {
    let (Some(active_job), Some(&held)) = (&mut client.active_job, client.held.get(resource))
    else {
        return;
    };
    if active_job.released_serial == Some(client.jobs.serial) {
        return;
    }
    active_job.released_serial = Some(client.jobs.serial);
    active_job.token = held.token;
    let count = held.count - 1;
    if count > 0 && ctx.setup.locks.counted_release {
        client.held.set(resource, Some(HeldLock { count, ..held }));
    } else {
        client.held.set(resource, None);
        client.lock_change = Some(LockChange::Released);
    }
}

/// Resends the request, to the next server if this one has not replied.
fn on_retry(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    client.leader.prepare_retry(ctx.setup.servers);
    send_request(ctx, client, out);
}

/// Updates the lease and the held locks from a leader's reply.
fn apply_session_status(client: &mut Client, session_status: &SessionStatus) {
    client.renewed_us = client.renewed_us.max(session_status.renewed_us);
    if session_status.index < client.known_index {
        return;
    }
    client.known_index = session_status.index;
    let Some(holds) = &session_status.held_locks else {
        return;
    };
    // Both are in the order of the locks' names, so one pass shows that nothing is lost.
    let mut listed = holds.values();
    if (client.held.values()).all(|held| listed.any(|(token, _)| *token == held.token)) {
        return;
    }
    let before = client.held.len();
    let mut tokens = Vec::from_iter(holds.values().map(|(token, _)| *token));
    tokens.sort_unstable();
    client
        .held
        .retain(|held| tokens.binary_search(&held.token).is_ok());
    if client.held.len() < before {
        client.lock_change = Some(LockChange::Revoked {
            index: session_status.index,
        });
    }
}

/// Whether the lease has expired on the client's clock. It expires later on the leader, which
/// counts from receipt.
fn is_lease_expired(ctx: &Ctx, client: &Client, now_us: u64) -> bool {
    let deadline_us = client.renewed_us.map(|us| us + ctx.setup.lease_us);
    !ctx.setup.broken.no_local_expiry && deadline_us.is_none_or(|deadline_us| now_us >= deadline_us)
}

/// Keeps the lease timer armed while the client holds a lock.
fn update_lease_timer(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    let renewed_us = if !client.held.is_empty() && !ctx.setup.broken.no_local_expiry {
        client.renewed_us
    } else {
        None
    };
    let deadline_us = renewed_us.map(|us| us + ctx.setup.lease_us);
    if deadline_us == client.lease_deadline_us {
        return;
    }
    match deadline_us {
        Some(deadline_us) => {
            let remaining_us = deadline_us - out.now_us();
            out.arm(Timer::Lease, remaining_us, remaining_us);
        }
        None => out.disarm(Timer::Lease),
    }
    client.lease_deadline_us = deadline_us;
}

/// Handles a server's reply, which may belong to an earlier request.
fn on_reply(
    ctx: &Ctx,
    client: &mut Client,
    session: u32,
    serial: u32,
    reply: &ClientReply,
    session_status: Option<&SessionStatus>,
    out: &mut Effects,
) {
    if session != client.session {
        return;
    }
    client.keep_alive_unanswered = false;

    // Replies can be reordered, so an older one may report a grant that has since ended.
    let is_stale =
        session_status.is_some_and(|session_status| session_status.index < client.known_index);
    let is_current = serial == client.current_serial();
    match reply {
        ClientReply::NotLeader(_) | ClientReply::NotVoter(_) => {
            if serial > 0 && !is_current {
                return;
            }
            if is_current {
                client.leader.on_reply();
            }
            let leader_hint = match *reply {
                ClientReply::NotVoter(next) | ClientReply::NotLeader(Some(next)) => Some(next),
                _ => None,
            };
            // A keep-alive may have followed this redirect already.
            let is_followed = leader_hint == Some(client.leader.server)
                && client.asked_server != client.leader.server;
            let redirected = client.leader.redirect(leader_hint, ctx.setup.servers);
            if (redirected || is_followed) && is_current {
                send_request(ctx, client, out);
            } else if redirected && needs_lease(client) {
                send_keep_alive(client, out);
            }
        }
        ClientReply::Alive => {}
        ClientReply::Gone(tokens) => {
            let before = client.held.len();
            client.held.retain(|held| !tokens.contains(&held.token));
            if client.held.len() < before {
                client.lock_change = Some(LockChange::Revoked {
                    index: client.known_index,
                });
            }
        }
        ClientReply::Outcome(Outcome::Expired) => {
            restart_session(ctx, client, LockChange::SessionEnded, out)
        }
        ClientReply::Outcome(Outcome::Registered) if !client.registered => {
            client.registered = true;
            out.disarm(Timer::Retry);
            send_request(ctx, client, out);
        }
        ClientReply::Outcome(Outcome::Registered) => {}
        // Ignore a grant that is stale or arrives after the lease may have expired. The retry asks
        // again.
        ClientReply::Outcome(Outcome::Granted(_))
            if is_stale || is_lease_expired(ctx, client, out.now_us()) =>
        {
            client.leader.on_reply();
            if is_current && !is_stale {
                client.late_grants += 1;
            }
            if client.late_grants > LATE_GRANTS_MAX {
                // Opening a new session frees the old session's locks.
                expire_lease(ctx, client, out);
            }
        }
        ClientReply::Outcome(outcome) if is_current && client.registered => {
            on_outcome(ctx, client, *outcome, session_status, out)
        }
        ClientReply::Table(table) if is_current && client.registered => {
            finish_job(ctx, client, None, Some(table), out)
        }
        ClientReply::Outcome(_) | ClientReply::Table(_) => {}
    }
}

/// Handles the outcome of the current command.
fn on_outcome(
    ctx: &Ctx,
    client: &mut Client,
    outcome: Outcome,
    session_status: Option<&SessionStatus>,
    out: &mut Effects,
) {
    client.leader.on_reply();
    let request = client.current_request();
    let (Some(request), Some(active_job)) = (request, &mut client.active_job) else {
        return;
    };

    match (outcome, request) {
        (Outcome::Queued, _) => {
            active_job.queued = true;
            return;
        }
        (Outcome::Granted(token), ClientRequest::Acquire(resource, mode)) => {
            client.late_grants = 0;
            let before = client.held.get(&resource).copied().unwrap_or(HeldLock {
                mode,
                token,
                count: 0,
            });
            // Prefer the leader's count: an upgrade has a new token, so `apply_session_status` may
            // already have dropped the old grant and its count.
            let count = session_status
                .and_then(|session_status| session_status.held_locks.as_ref()?.get(&resource))
                .filter(|(held, _)| *held == token)
                .map_or(before.count + 1, |(_, count)| *count);
            let mode = mode.max(before.mode);
            client
                .held
                .set(&resource, Some(HeldLock { mode, token, count }));

            active_job.token = token;
            let us = out.now_us() - active_job.command_started_us;
            client.acquisition_us = Some(us);
            client.lock_change = Some(LockChange::Granted { us });
        }
        (Outcome::NotHeld, ClientRequest::Release(_)) => active_job.token = 0,
        (Outcome::Aborted, _) if !client.held.is_empty() => {
            client.held.clear();
            client.lock_change = Some(LockChange::Revoked {
                index: client.known_index,
            });
        }
        // A mismatched outcome occurs only if a command took effect twice.
        _ => {}
    }

    out.disarm(Timer::Retry);
    advance_job(ctx, client, outcome, out);
}

/// After a command completes, continues or finishes the job.
fn advance_job(ctx: &Ctx, client: &mut Client, outcome: Outcome, out: &mut Effects) {
    let active_job = client
        .active_job
        .as_mut()
        .expect("a command completes only while its job is active");
    let Job::Work {
        resources, hold_us, ..
    } = &active_job.job
    else {
        return finish_job(ctx, client, Some(outcome), None, out);
    };

    active_job.completed_commands += 1;
    active_job.command_started_us = out.now_us();
    // `NotHeld` means that the lock was revoked. The job still releases its remaining locks.
    active_job.lock_revoked |= outcome == Outcome::NotHeld;

    // Each lock takes two commands: an acquire and a release.
    let has_released_all = active_job.completed_commands == 2 * resources.len();
    if outcome == Outcome::Aborted || has_released_all {
        let outcome = if active_job.lock_revoked {
            Outcome::Aborted
        } else {
            outcome
        };
        return finish_job(ctx, client, Some(outcome), None, out);
    }

    let has_acquired_all = active_job.completed_commands == resources.len();
    if has_acquired_all {
        active_job.holding = true;
        out.arm(Timer::Hold, *hold_us, *hold_us);
    } else {
        send_next_command(ctx, client, out);
    }
}

/// Restarts the session because its lease may have expired.
fn expire_lease(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    let sent_us = client.renewed_us;
    restart_session(ctx, client, LockChange::LeaseExpired { sent_us }, out);
}

/// Drops all locks and opens a new session, because the current one has expired or may have.
fn restart_session(ctx: &Ctx, client: &mut Client, change: LockChange, out: &mut Effects) {
    client.session += 1;
    client.registered = false;
    client.renewed_us = None;
    client.late_grants = 0;
    if !client.held.is_empty() {
        client.held.clear();
        client.lock_change = Some(change);
    }
    out.disarm(Timer::Retry);
    out.disarm(Timer::Hold);

    // A pending command fails with its session, but a read can continue in the new one.
    let is_read = client
        .active_job
        .as_ref()
        .is_some_and(|active_job| matches!(active_job.job, Job::Locks));
    if !is_read {
        finish_job(ctx, client, Some(Outcome::Expired), None, out);
    }
    // Send the registration, unless `finish_job` has started another job, which sent it.
    if is_read || client.active_job.is_none() {
        client.leader.reset_redirects();
        send_request(ctx, client, out);
    }
}

/// Replies to the user's request and starts the next job.
fn finish_job(
    ctx: &Ctx,
    client: &mut Client,
    outcome: Option<Outcome>,
    table: Option<&Rc<Snapshot>>,
    out: &mut Effects,
) {
    let Some(active_job) = client.active_job.take() else {
        return;
    };
    out.disarm(Timer::Retry);
    let token = active_job.token;
    let table = table.map(Rc::clone);
    let note = ClientReplyNote {
        client: client.me,
        job: active_job.job,
        session: client.session,
        serial: client.jobs.serial,
        outcome,
        token,
        table,
    };
    out.reply(active_job.request, Note::Replied(Box::new(note)));
    start_next_job(ctx, client, out);
}

/// Arms the keep-alive timer while the client holds or waits for a lock.
fn arm_keep_alive(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    if needs_lease(client) && !client.keep_alive_armed {
        client.keep_alive_armed = true;
        let interval_us = ctx.setup.lease_us / 4;
        out.arm(Timer::KeepAlive, interval_us, interval_us);
    }
}

fn needs_lease(client: &Client) -> bool {
    !client.held.is_empty()
        || client
            .active_job
            .as_ref()
            .is_some_and(|active_job| active_job.queued)
}

/// Sends a keep-alive, to the next server if the previous keep-alive got no reply.
fn on_keep_alive(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    client.keep_alive_armed = false;
    if !needs_lease(client) {
        return;
    }
    if client.keep_alive_unanswered {
        client.leader.try_next_server(ctx.setup.servers);
    }
    client.leader.reset_redirects();
    send_keep_alive(client, out);
}

fn send_keep_alive(client: &mut Client, out: &mut Effects) {
    client.keep_alive_unanswered = true;
    out.send(
        client.leader.server,
        Message::KeepAlive {
            session: client.session,
            sent_us: out.now_us(),
        },
    );
}
