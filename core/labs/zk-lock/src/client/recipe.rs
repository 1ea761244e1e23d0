//! The lock recipe, a state machine for each lock that a client has or wants.

use super::{CLOSED, Client, Job, LockMode, Op, Path, note_watch, reentrant, work};
use crate::note::{DOWNGRADE, LockState, LockWord, Replied};
use crate::tree::{self, Kind, LOCK, READ, Watch};
use crate::{Answer, Ctx, Effects, Fault, Note, Timer, Zxid};
use lightcone_trace::RecordId;
use std::rc::Rc;

/// The progress of a lock attempt. Step numbers refer to the recipe in the parent module.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Phase {
    /// A reentrant request waits for the outcome of the client's earlier requests.
    Deferred,
    /// Step 1: creating the node.
    Create,
    /// Creating the missing ancestor at this depth.
    MakePath(usize),
    /// The connection was lost in step 1: bringing the server up to date.
    Sync,
    /// After `Sync`: looking for the guid among the children.
    Find,
    /// After `Find`: reading the zxid of the node that was found.
    Stat(Path),
    /// Step 2: listing the children.
    List,
    /// Step 4: setting a watch on this node.
    Watch(Path),
    /// Step 5: waiting for the watch on this node to fire.
    Wait(Path),
    /// Step 3: the lock is held.
    Held,
}

/// Why an attempt is ending.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum End {
    /// Holds the user's `unlock` request, or `None` if a file job releases its own lock.
    Unlock(Option<RecordId>),
    /// Holds the user's `cancel` request.
    Cancel(RecordId),
    Timeout,
    /// A non-blocking request found the lock taken, or the node could not be created.
    Refused,
    Closed,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Node {
    pub(crate) path: Path,
    /// The transaction that created the node. Also its token, except after a downgrade.
    pub(crate) czxid: Zxid,
    pub(crate) token: Zxid,
    pub(crate) seq: i64,
}

/// A lock that a client has or wants.
#[derive(Clone, Debug)]
pub(crate) struct Attempt {
    /// The user's request; `None` if the client takes the lock for a file job.
    pub(super) asked: Option<(RecordId, Job)>,
    answered: bool,
    pub(crate) path: Path,
    pub(crate) mode: LockMode,
    pub(super) blocking: bool,
    due_us: Option<u64>,
    guid: Rc<str>,
    pub(crate) node: Option<Node>,
    pub(crate) phase: Phase,
    pub(crate) end: Option<End>,
    /// The delete was sent.
    released: bool,
    asked_us: u64,
    pub(crate) granted_us: Option<u64>,
    /// When the transaction that triggered this attempt's watch was proposed.
    woken_us: Option<u64>,
    /// Number of file accesses under this lock.
    pub(super) accesses: u32,
    /// Number of unlocks needed to release the lock.
    pub(crate) holds: u32,
    /// The client's own write node, if this is the read lock of a downgrade.
    pub(super) under: Option<Node>,
}

impl Attempt {
    /// The result of a successful lock or unlock. The lock model for histories has no downgrade, so that read lock gets
    /// results of its own, which the model does not count as a grant or a release.
    pub(super) fn result(&self, acquired: bool) -> &'static str {
        match (acquired, &self.under) {
            (true, None) => "granted",
            (true, Some(_)) => "granted-shared",
            (false, None) => "released",
            (false, Some(_)) => "released-shared",
        }
    }

    /// Whether the client thinks it holds the lock.
    pub(crate) fn is_held(&self) -> bool {
        self.phase == Phase::Held && !self.released
    }

    /// Whether the user requested this lock explicitly.
    pub(super) fn is_asked(&self) -> bool {
        self.asked.is_some()
    }
}

/// Starts an attempt for a user's request. `asked` must hold a `Job::Lock`.
pub(super) fn start(ctx: &Ctx, client: &mut Client, asked: Option<(RecordId, Job)>, now_us: u64) {
    let Some((_, Job::Lock { path, mode, timeout_us, blocking })) = &asked else {
        unreachable!("only a lock request starts an attempt")
    };
    let (path, mode, blocking) = (Rc::clone(path), *mode, *blocking);
    let due_us = timeout_us.map(|us| now_us + us);
    let id = add(client, asked, (path, mode), (blocking, due_us), now_us);
    if ctx.setup.reentrant
        && let Some(attempt) = client.locks.get_mut(&id)
    {
        attempt.phase = Phase::Deferred;
    }
}

/// Starts an attempt for a file job and returns its id.
pub(super) fn start_own(client: &mut Client, path: Path, mode: LockMode, now_us: u64) -> u32 {
    add(client, None, (path, mode), (true, None), now_us)
}

fn add(
    client: &mut Client,
    asked: Option<(RecordId, Job)>,
    (path, mode): (Path, LockMode),
    (blocking, due_us): (bool, Option<u64>),
    now_us: u64,
) -> u32 {
    client.attempts += 1;
    let attempt = Attempt {
        asked,
        answered: false,
        path,
        mode,
        blocking,
        due_us,
        guid: "".into(),
        node: None,
        phase: Phase::Create,
        end: None,
        released: false,
        asked_us: now_us,
        granted_us: None,
        woken_us: None,
        accesses: 0,
        holds: 1,
        under: None,
    };
    client.locks.insert(client.attempts, attempt);
    client.attempts
}

/// Cancels the user's latest waiting request for a lock.
pub(super) fn cancel(client: &mut Client, path: &Path, id: RecordId, job: &Job, out: &mut Effects) {
    let waits = |a: &Attempt| a.path == *path && a.is_asked() && !a.answered && a.end.is_none();
    match client.locks.values_mut().rev().find(|attempt| waits(attempt)) {
        Some(attempt) => attempt.end = Some(End::Cancel(id)),
        None => tell(id, job.clone(), ("not-waiting", false), None, out),
    }
}

/// Starts releasing a lock that the user holds: the oldest, which in a downgrade is the write lock, unless `shared`.
pub(super) fn unlock(client: &mut Client, (path, shared): (&Path, bool), id: RecordId, job: &Job, out: &mut Effects) {
    let holds = |a: &Attempt| a.path == *path && a.is_asked() && a.is_held() && a.end.is_none();
    match client.locks.iter_mut().find(|(_, a)| holds(a) && (!shared || a.mode == LockMode::Shared)) {
        Some((_, attempt)) if attempt.holds > 1 => {
            attempt.holds -= 1;
            reentrant::reply(attempt, id, false, out);
        }
        Some((&number, attempt)) => {
            attempt.end = Some(End::Unlock(Some(id)));
            work::on_given_back(client, number);
        }
        None => tell(id, job.clone(), ("not-held", false), None, out),
    }
}

/// The client is being closed: waiting requests fail at once. Their nodes are deleted with the session.
pub(super) fn on_close(ctx: &Ctx, client: &mut Client, out: &mut Effects) {
    for attempt in client.locks.values_mut().filter(|attempt| attempt.end.is_none() && !attempt.is_held()) {
        if let Some((request, job)) = attempt.asked.clone() {
            if ctx.setup.broken.close_keeps_waiting {
                continue;
            }
            tell(request, job, CLOSED, attempt.node.as_ref(), out);
        }
        (attempt.end, attempt.answered) = (Some(End::Closed), true);
    }
}

fn tell(id: RecordId, job: Job, (result, ok): (&'static str, bool), node: Option<&Node>, out: &mut Effects) {
    let lock = node.map(|node| (node.token, node.seq));
    let replied = Replied { job, result, ok, lock, verdict: None, answer: None };
    out.reply(id, Note::Replied(Box::new(replied)));
}

/// The id and next operation of the first attempt that has one to send.
pub(super) fn next_question(ctx: &Ctx, client: &mut Client, out: &mut Effects) -> Option<(u32, Op)> {
    let ids: Vec<u32> = client.locks.keys().copied().collect();
    for id in ids {
        let attempt = &client.locks[&id];
        // An attempt that ends before creating its node has nothing to delete.
        if attempt.end.is_some()
            && attempt.node.is_none()
            && matches!(attempt.phase, Phase::Deferred | Phase::Create | Phase::MakePath(_))
        {
            let was_downgrade = attempt.under.is_some();
            finish(ctx, client, id, out);
            if was_downgrade {
                // The write lock, skipped above, may now be released.
                return next_question(ctx, client, out);
            }
            continue;
        }
        if reentrant::is_downgrading(client, attempt) {
            continue;
        }
        if let Some(op) = question(ctx, client, id, out) {
            return Some((id, op));
        }
    }
    None
}

fn question(ctx: &Ctx, client: &mut Client, id: u32, out: &mut Effects) -> Option<Op> {
    let (me, broken) = (client.me, ctx.setup.broken);
    if client.locks[&id].phase == Phase::Create && client.locks[&id].guid.is_empty() {
        let serial = client.number();
        if let Some(attempt) = client.locks.get_mut(&id) {
            attempt.guid = format!("{}.{serial}", ctx.name(me)).into();
        }
    }
    let session = client.session;
    let attempt = client.locks.get_mut(&id)?;
    if let (Some(_), Some(node)) = (attempt.end, &attempt.node) {
        let op = Op::Delete { path: Rc::clone(&node.path), version: None };
        if !attempt.released {
            show(attempt, session, LockWord::Released, "its delete is sent", out);
            attempt.released = true;
        }
        return Some(op);
    }
    let path = Rc::clone(&attempt.path);
    let watch_all = ctx.setup.watch_all;
    Some(match &attempt.phase {
        Phase::Create => {
            let word = if attempt.mode == LockMode::Shared { READ } else { LOCK };
            let name = if broken.no_guid { word.to_string() } else { format!("{}-{word}", attempt.guid) };
            let reused = attempt.under.as_ref().filter(|_| !broken.downgrade_requeues);
            let name = match reused {
                Some(write) => format!("{name}{:010}", write.seq),
                None => name,
            };
            let kind = Kind { ephemeral: !broken.persistent_nodes, sequential: reused.is_none() };
            Op::Create { path: tree::child(&path, &name), data: ctx.name(me).into(), kind }
        }
        Phase::MakePath(parts) => {
            let end = path.match_indices('/').nth(*parts).map_or(path.len(), |(at, _)| at);
            Op::Create { path: path[..end].into(), data: "".into(), kind: Kind::default() }
        }
        Phase::Sync => Op::Sync,
        Phase::Find => Op::List { path, watch: false },
        Phase::Stat(node) => Op::Exists { path: Rc::clone(node), watch: false },
        Phase::List => Op::List { path, watch: watch_all && !broken.check_then_watch },
        Phase::Watch(_) if watch_all => Op::List { path, watch: true },
        Phase::Watch(other) => Op::Exists { path: Rc::clone(other), watch: true },
        Phase::Deferred | Phase::Wait(_) | Phase::Held => return None,
    })
}

/// Advances an attempt with the ensemble's reply.
pub(super) fn on_answer(ctx: &Ctx, client: &mut Client, id: u32, op: &Op, answer: &Answer, out: &mut Effects) {
    note_watch(client, op, answer);
    let session = client.session;
    let Some(attempt) = client.locks.get_mut(&id) else { return };
    if matches!(op, Op::Delete { .. }) {
        return finish(ctx, client, id, out);
    }
    let parts = attempt.path.matches('/').count();
    let next = match (attempt.phase.clone(), answer) {
        (Phase::Create, Answer::Created(path, zxid)) => return has_node(attempt, session, path, *zxid, out),
        (Phase::Create, Answer::Failed(Fault::NoNode)) => Phase::MakePath(1),
        (Phase::MakePath(made), Answer::Created(..) | Answer::Failed(Fault::NodeExists)) if made < parts => {
            Phase::MakePath(made + 1)
        }
        (Phase::MakePath(_), Answer::Created(..) | Answer::Failed(Fault::NodeExists)) => Phase::Create,
        (Phase::Create | Phase::MakePath(_), _) => return give_up(ctx, client, id, out),
        (Phase::Sync, _) => Phase::Find,
        (Phase::Find, Answer::Children(names)) => {
            let ours = |name: &&Path| name.strip_prefix(&*attempt.guid).is_some_and(|rest| rest.starts_with('-'));
            let found = names.iter().find(ours).filter(|_| !ctx.setup.broken.no_guid);
            found.map_or(Phase::Create, |name| Phase::Stat(tree::child(&attempt.path, name)))
        }
        (Phase::Find, _) => Phase::Create,
        (Phase::Stat(path), Answer::Stat(Some(zxid))) => return has_node(attempt, session, &path, *zxid, out),
        (Phase::Stat(_), _) => Phase::Create,
        (Phase::List, Answer::Children(names)) => return judge(ctx, client, id, names, out),
        // The predecessor is already gone, so list again. Ignoring this reply is a classic bug.
        (Phase::Watch(_), Answer::Stat(None)) if !ctx.setup.broken.check_then_watch => Phase::List,
        (Phase::Watch(other), Answer::Stat(_) | Answer::Children(_)) => Phase::Wait(other),
        (Phase::List | Phase::Watch(_), _) => return start_again(attempt, session, out),
        (phase @ (Phase::Deferred | Phase::Wait(_) | Phase::Held), _) => phase,
    };
    attempt.phase = next;
}

/// Records the attempt's node and moves on to step 2.
fn has_node(attempt: &mut Attempt, session: u32, path: &Path, czxid: Zxid, out: &mut Effects) {
    let seq = tree::place(tree::name(path)).map_or(0, |place| place.seq);
    let token = attempt.under.as_ref().map_or(czxid, |write| write.token);
    attempt.node = Some(Node { path: Rc::clone(path), czxid, token, seq });
    attempt.phase = Phase::List;
    show(attempt, session, LockWord::Waiting, "its node is in the queue", out);
}

/// Steps 3 and 4: takes the lock or chooses the predecessor to watch.
fn judge(ctx: &Ctx, client: &mut Client, id: u32, names: &[Path], out: &mut Effects) {
    let session = client.session;
    let Some(attempt) = client.locks.get_mut(&id) else { return };
    let Some(node) = &attempt.node else { return };
    let own = tree::name(&node.path);
    if !names.iter().any(|name| **name == *own) {
        return start_again(attempt, session, out);
    }
    if let Some(write) = &attempt.under {
        if names.iter().any(|name| **name == *tree::name(&write.path)) {
            return granted(ctx, client, id, out);
        }
        // The write node was deleted by hand, so another client may hold the lock by now.
        attempt.end = attempt.end.or(Some(End::Refused));
        return;
    }
    let by_name = ctx.setup.broken.sort_by_name;
    let rank = |name: &str, seq: i64| if by_name { (name.to_string(), 0) } else { (String::new(), seq) };
    let mine = rank(own, node.seq);
    let before = names.iter().filter_map(|name| Some((name, tree::place(name)?))).filter(|(name, place)| {
        let in_the_way = attempt.mode == LockMode::Exclusive || !place.shared;
        in_the_way && rank(name, place.seq) < mine
    });
    let nearest = before.max_by_key(|(name, place)| rank(name, place.seq)).map(|(name, _)| Rc::clone(name));
    match nearest {
        None => granted(ctx, client, id, out),
        Some(_) if !attempt.blocking => attempt.end = attempt.end.or(Some(End::Refused)),
        // With `watch_all`, the listing has already set the watch. `check_then_watch` sets it in a separate step.
        Some(_) if ctx.setup.watch_all && !ctx.setup.broken.check_then_watch => {
            attempt.phase = Phase::Wait(Rc::clone(&attempt.path));
        }
        Some(_) if ctx.setup.watch_all => attempt.phase = Phase::Watch(Rc::clone(&attempt.path)),
        Some(name) => attempt.phase = Phase::Watch(tree::child(&attempt.path, &name)),
    }
}

fn granted(ctx: &Ctx, client: &mut Client, id: u32, out: &mut Effects) {
    let (session, now_us) = (client.session, out.now_us());
    let Some(attempt) = client.locks.get_mut(&id) else { return };
    // A request that has just ended does not get the lock.
    if attempt.end.is_some() {
        return;
    }
    attempt.phase = Phase::Held;
    attempt.granted_us = Some(now_us);
    show(attempt, session, LockWord::Granted, "nobody is before it", out);
    if let Some((request, job)) = attempt.asked.clone() {
        attempt.answered = true;
        tell(request, job, (attempt.result(true), true), attempt.node.as_ref(), out);
    }
    work::on_granted(ctx, client, id, out);
}

/// Restarts the recipe because the attempt's node is gone.
fn start_again(attempt: &mut Attempt, session: u32, out: &mut Effects) {
    if attempt.node.is_some() {
        show(attempt, session, LockWord::Lost, "its node is gone", out);
    }
    attempt.node = None;
    attempt.guid = "".into();
    attempt.phase = Phase::Create;
    attempt.released = false;
}

/// Fails an attempt whose node cannot be created.
fn give_up(ctx: &Ctx, client: &mut Client, id: u32, out: &mut Effects) {
    if let Some(attempt) = client.locks.get_mut(&id) {
        attempt.end = attempt.end.or(Some(End::Refused));
    }
    finish(ctx, client, id, out);
}

/// Removes an attempt whose node is gone, and answers its pending requests.
fn finish(ctx: &Ctx, client: &mut Client, id: u32, out: &mut Effects) {
    let Some(attempt) = client.locks.remove(&id) else { return };
    let node = attempt.node.as_ref();
    let result = match attempt.end {
        Some(End::Cancel(_)) => "cancelled",
        Some(End::Refused) => "refused",
        _ => "released",
    };
    if let Some((request, job)) = attempt.asked.clone().filter(|_| !attempt.answered) {
        tell(request, job, (result, false), node, out);
    }
    match attempt.end {
        Some(End::Unlock(Some(request))) => {
            tell(request, Job::Unlock(attempt.path.clone(), false), (attempt.result(false), true), node, out);
        }
        Some(End::Cancel(request)) => tell(request, Job::Cancel(attempt.path.clone()), ("ok", true), node, out),
        _ => {}
    }
    work::on_unlocked(ctx, client, id, out);
}

/// Handles a watch event: attempts waiting on that path list the children again.
pub(super) fn on_event(client: &mut Client, watch: &Watch, since_us: Option<u64>) {
    for attempt in client.locks.values_mut() {
        if matches!(&attempt.phase, Phase::Wait(path) if *path == watch.path) {
            attempt.phase = Phase::List;
            attempt.woken_us = since_us;
        }
    }
}

/// Handles a connection loss while `op` is pending. Only a create needs recovery; other operations are resent.
pub(super) fn on_loss(ctx: &Ctx, client: &mut Client, id: u32, op: &Op) {
    let Some(attempt) = client.locks.get_mut(&id) else { return };
    if attempt.phase == Phase::Create && matches!(op, Op::Create { .. }) {
        attempt.phase = if ctx.setup.broken.no_guid { Phase::Create } else { Phase::Sync };
    }
}

/// Handles the end of the session: held locks are lost, waiting attempts restart, and ending attempts finish.
pub(super) fn session_over(ctx: &Ctx, client: &mut Client, closed: bool, out: &mut Effects) {
    let session = client.session;
    let ids: Vec<u32> = client.locks.keys().copied().collect();
    for id in ids {
        let Some(attempt) = client.locks.get_mut(&id) else { continue };
        if attempt.end.is_some() {
            if attempt.node.is_some() && !attempt.released {
                show(attempt, session, LockWord::Lost, "its session is over", out);
            }
            finish(ctx, client, id, out);
        } else if attempt.phase == Phase::Held {
            // `deaf_to_expiry` models a library that silently opens a new session without reporting the lost lock.
            if closed || !ctx.setup.broken.deaf_to_expiry {
                show(attempt, session, LockWord::Lost, "its session is over", out);
                client.locks.remove(&id);
                work::on_lost(ctx, client, id, out);
            }
        } else {
            if attempt.node.is_some() {
                show(attempt, session, LockWord::Lost, "its session is over", out);
            }
            attempt.node = None;
            attempt.guid = "".into();
            attempt.under = None;
            attempt.phase = if ctx.setup.reentrant && attempt.is_asked() { Phase::Deferred } else { Phase::Create };
        }
    }
}

/// The earliest deadline of any waiting attempt.
fn earliest(client: &Client) -> Option<u64> {
    let waits = |a: &&Attempt| a.end.is_none() && !a.answered;
    client.locks.values().filter(waits).filter_map(|attempt| attempt.due_us).min()
}

/// Keeps the timeout timer set to the earliest deadline.
pub(super) fn arm_timeout(client: &mut Client, out: &mut Effects) {
    let due_us = earliest(client);
    if client.timeout_us == due_us {
        return;
    }
    client.timeout_us = due_us;
    match due_us {
        Some(due_us) => {
            let left_us = due_us.saturating_sub(out.now_us()).max(1);
            out.arm(Timer::Timeout, left_us, left_us);
        }
        None => out.disarm(Timer::Timeout),
    }
}

/// Fails timed-out requests immediately. Their nodes are deleted as soon as a server is reachable.
pub(super) fn on_timeout(client: &mut Client, out: &mut Effects) {
    let due_us = earliest(client);
    client.timeout_us = None;
    for attempt in client.locks.values_mut() {
        if attempt.due_us.is_some() && attempt.due_us == due_us && attempt.end.is_none() && !attempt.answered {
            attempt.end = Some(End::Timeout);
            attempt.answered = true;
            if let Some((request, job)) = attempt.asked.clone() {
                tell(request, job, ("timeout", false), attempt.node.as_ref(), out);
            }
        }
    }
}

fn show(attempt: &Attempt, session: u32, word: LockWord, because: &'static str, out: &mut Effects) {
    let Some(node) = &attempt.node else { return };
    let now_us = out.now_us();
    let (is_grant, held) = (word == LockWord::Granted, attempt.granted_us.is_some());
    let ends = matches!(word, LockWord::Released | LockWord::Lost);
    let state = LockState {
        word,
        path: Rc::clone(&attempt.path),
        mode: attempt.mode,
        node: Rc::clone(&node.path),
        token: node.token,
        seq: node.seq,
        session,
        held,
        waited_us: is_grant.then(|| now_us - attempt.asked_us),
        held_us: attempt.granted_us.filter(|_| ends).map(|us| now_us - us),
        handover_us: attempt.woken_us.filter(|_| is_grant).map(|us| now_us.saturating_sub(us)),
        because: if attempt.under.is_some() && !ends { DOWNGRADE } else { because },
    };
    out.state(Note::Lock(Box::new(state)));
}
