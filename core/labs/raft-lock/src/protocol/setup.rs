//! Builds settings, processes and requests from validated fields.

pub(crate) mod initial_state;

use super::locks::{DeadlockPolicy, LockSettings};
use super::log::SkippedChecks;
use super::server::membership::MembershipEdit;
use super::server::noop;
use super::{Command, Config, Ctx, Disk, Entry, Job, Mode, Request};
use initial_state::InitialState;
use lightcone_base::json::{InputError, JsonValue, Payload};
use lightcone_lab_common::process_names::{self, Servers};
use lightcone_protocol::{InvalidValue, ProcessInfo};
use lightcone_spec::Values;
use lightcone_trace::{NodeId, RequestAction};
use std::collections::BTreeMap;
use std::rc::Rc;

/// Maximum number of locks in one `Work` job.
const WORK_LOCKS_MAX: usize = 8;

/// Settings. Times are in microseconds.
#[derive(Clone, Debug)]
pub struct Setup {
    pub(crate) servers: Servers,
    pub(crate) clients: usize,
    /// The configuration before the first change.
    pub(crate) config: Config,
    /// True if `voters` is set, so that configurations are shown from the start.
    pub(crate) explicit_voters: bool,
    /// True if voters change by joint consensus, not one at a time.
    pub(crate) joint_consensus: bool,
    pub(crate) heartbeat_us: u64,
    pub(crate) election_min_us: u64,
    pub(crate) election_max_us: u64,
    pub(crate) prevote: bool,
    pub(crate) check_quorum: bool,
    pub(crate) stay_candidate: bool,
    pub(crate) noop: bool,
    pub(crate) max_append_entries: usize,
    pub(crate) snapshot_every: u32,
    pub(crate) lease_us: u64,
    pub(crate) lock_wait_timeout_us: u64,
    pub(crate) retry_us: u64,
    pub(crate) locks: LockSettings,
    pub(crate) skipped_checks: SkippedChecks,
    pub(crate) broken: Switches,
    /// Whether any switch is on, including those of the locks and the log.
    pub(crate) has_switch: bool,
    /// Initial state of each server.
    pub(crate) initial_states: Vec<InitialState>,
}

/// Rules of Raft that are switched off on purpose.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Switches {
    pub(crate) vote_not_persisted: bool,
    pub(crate) term_not_persisted: bool,
    pub(crate) commit_previous_term: bool,
    pub(crate) no_election_restriction: bool,
    pub(crate) commit_min_last_index: bool,
    pub(crate) stale_reads: bool,
    pub(crate) term_confusion: bool,
    pub(crate) no_local_expiry: bool,
    pub(crate) told_once: bool,
    pub(crate) no_joint_consensus: bool,
    pub(crate) overlapping_changes: bool,
    pub(crate) change_before_commit: bool,
    pub(crate) no_catch_up: bool,
    pub(crate) removed_leader_counts: bool,
    pub(crate) retire_before_commit: bool,
    pub(crate) learners_never_vote: bool,
}

pub(crate) fn parse(values: Values<'_>, broken: &[&'static str]) -> Result<Setup, InvalidValue> {
    let is_on = |name| broken.contains(&name);
    let policy = match values.text("deadlock").as_str() {
        "wait-die" => DeadlockPolicy::WaitDie,
        "wound-wait" => DeadlockPolicy::WoundWait,
        "timeout" => DeadlockPolicy::Timeout,
        _ => DeadlockPolicy::Detect,
    };
    let servers = values.count("servers");
    let voters = match values.count("voters") {
        0 => servers,
        voters => voters.min(servers),
    };
    let (election_min_us, election_max_us) = values.range_us("election_ms");

    let locks = LockSettings {
        policy,
        timestamps: parse_timestamps(values)
            .map_err(|e| InvalidValue::from_input_error("timestamps", e))?,
        no_dedupe: is_on("no-dedupe"),
        holders_only_graph: is_on("holders-only-graph"),
        counted_release: values.text("release") == "one",
        victim_outside_cycle: is_on("victim-outside-cycle"),
    };
    let skipped_checks = SkippedChecks {
        no_log_check: is_on("no-log-check"),
        truncate_on_stale: is_on("truncate-on-stale-append"),
    };
    let switches = Switches {
        vote_not_persisted: is_on("vote-not-persisted"),
        term_not_persisted: is_on("term-not-persisted"),
        commit_previous_term: is_on("commit-previous-term"),
        no_election_restriction: is_on("no-election-restriction"),
        commit_min_last_index: is_on("commit-min-last-index"),
        stale_reads: is_on("stale-reads"),
        term_confusion: is_on("term-confusion"),
        no_local_expiry: is_on("no-local-expiry"),
        told_once: is_on("told-once"),
        no_joint_consensus: is_on("no-joint-consensus"),
        overlapping_changes: is_on("overlapping-changes"),
        change_before_commit: is_on("change-before-commit"),
        no_catch_up: is_on("no-catch-up"),
        removed_leader_counts: is_on("removed-leader-counts"),
        retire_before_commit: is_on("retire-before-commit"),
        learners_never_vote: is_on("learners-never-vote"),
    };

    let setup = Setup {
        has_switch: !broken.is_empty(),
        servers: Servers(servers),
        config: Config::with_first_voters(voters),
        explicit_voters: values.count("voters") > 0,
        joint_consensus: values.text("membership") == "joint",
        clients: values.count("clients"),
        heartbeat_us: values.int("heartbeat_ms"),
        election_min_us,
        election_max_us,
        prevote: values.flag("prevote"),
        check_quorum: values.flag("check_quorum"),
        stay_candidate: values.flag("stay_candidate"),
        noop: values.flag("noop"),
        max_append_entries: values.count("max_append_entries"),
        snapshot_every: values.int("snapshot_every") as u32,
        lease_us: values.int("lease_ms"),
        lock_wait_timeout_us: values.int("wait_ms"),
        retry_us: values.int("retry_ms"),
        locks,
        skipped_checks,
        broken: switches,
        initial_states: initial_state::parse(values, voters)?,
    };

    // A follower must not time out between two heartbeats of a working leader.
    if setup.heartbeat_us >= setup.election_min_us {
        let message = "the election timeout must be longer than the heartbeat interval";
        return Err(InvalidValue::new(
            values.first_given(["election_ms", "heartbeat_ms"]),
            message,
        ));
    }
    Ok(setup)
}

fn parse_timestamps(values: Values<'_>) -> Result<BTreeMap<NodeId, u32>, InputError> {
    let payload = values.json("timestamps");
    let mut object = JsonValue::parse(payload.json())?.object()?;
    let mut timestamps = BTreeMap::new();
    let first_client = values.count("servers") as NodeId;
    for (node, client) in (first_client..).zip(clients(values.count("clients"))) {
        let Some(given) = object.take(&client.name) else {
            continue;
        };
        let timestamp = given.int(0, u32::MAX.into())? as u32;
        // Two transactions of the same age could wait for each other forever.
        if timestamps.values().any(|other| *other == timestamp) {
            return given.error(format!("two clients have the timestamp {timestamp}"));
        }
        timestamps.insert(node, timestamp);
    }
    object.finish()?;
    Ok(timestamps)
}

fn clients(count: usize) -> impl Iterator<Item = ProcessInfo> {
    process_names::lettered("client_", "client", count)
}

pub(crate) fn processes(setup: &Setup) -> Vec<ProcessInfo> {
    let servers = process_names::numbered("S", "server", setup.servers.count());
    servers.chain(clients(setup.clients)).collect()
}

pub(crate) fn initial_disk(ctx: &Ctx, me: NodeId) -> Disk {
    let Some(initial) = ctx.setup.initial_states.get(usize::from(me)) else {
        return Disk::default();
    };
    let mut disk = Disk {
        term: initial.term,
        voted_for: initial.voted_for,
        ..Disk::default()
    };
    for &term in &initial.log {
        disk.log.push(Entry {
            term,
            command: Rc::new(Command::Noop),
        });
    }
    disk
}

pub(crate) fn parse_mode(text: &str) -> Mode {
    if text == "shared" {
        Mode::Shared
    } else {
        Mode::Exclusive
    }
}

pub(crate) fn parse_request(
    ctx: &Ctx,
    me: NodeId,
    operation: &str,
    args: Values<'_>,
) -> Result<Request, InvalidValue> {
    let via = args.node_or_none("via");
    let job = match operation {
        "acquire" => Job::Acquire(
            args.text("resource_id").into(),
            parse_mode(&args.text("lock_type")),
        ),
        "release" => Job::Release(args.text("resource_id").into()),
        "locks" => Job::Locks,
        "work" => {
            let resources = parse_lock_names(&args.json("resource_ids"))
                .map_err(|e| ("resource_ids", e.what))?;
            Job::Work {
                resources,
                mode: parse_mode(&args.text("lock_type")),
                hold_us: args.int("for_ms"),
            }
        }
        "transfer" => {
            let to = args.node("to");
            return if ctx.setup.servers.has(to) {
                Ok(Request::Transfer(to))
            } else {
                Err(InvalidValue::new("to", "only a server can become leader"))
            };
        }
        "metrics" => return Ok(Request::Metrics),
        noop::OPERATION => return Ok(Request::Noop),
        "add_server" | "remove_server" | "reconfigure" => {
            return parse_membership_edit(ctx, me, operation, args).map(Request::Members);
        }
        other => unreachable!("{other} is not in the table of operations"),
    };
    Ok(Request::Client(job, via))
}

/// The request that a recorded action makes.
pub(crate) fn parse_action(ctx: &Ctx, action: &RequestAction) -> Option<Request> {
    let args = Values::new(action.operation.args, &action.args);
    parse_request(ctx, action.node, action.operation.name, args).ok()
}

fn parse_membership_edit(
    ctx: &Ctx,
    me: NodeId,
    operation: &str,
    args: Values<'_>,
) -> Result<MembershipEdit, InvalidValue> {
    if operation == "reconfigure" {
        return parse_voters(ctx, &args.json("voters"))
            .map(MembershipEdit::SetVoters)
            .map_err(|e| InvalidValue::from_input_error("voters", e));
    }
    let server = 1 << args.node_or_none("server").unwrap_or(me);
    Ok(match operation {
        "remove_server" => MembershipEdit::Remove(server),
        _ if args.text("as") == "learner" => MembershipEdit::AddLearner(server),
        _ => MembershipEdit::AddVoter(server),
    })
}

/// Parses a list of server names into a bit mask.
fn parse_voters(ctx: &Ctx, payload: &Payload) -> Result<u16, InputError> {
    let doc = JsonValue::parse(payload.json())?;
    let mut mask = 0;
    for item in doc.list()? {
        let name = item.string()?;
        // Hints parse requests too, and their context has the user's names.
        let mut servers = ctx.setup.servers.all();
        match servers.find(|server| format!("S{}", server + 1) == name) {
            Some(server) => mask |= 1 << server,
            None => return item.error(format!("there is no server {name}")),
        }
    }
    if mask == 0 {
        doc.error("expected at least one server")
    } else {
        Ok(mask)
    }
}

/// Parses a list of lock names.
fn parse_lock_names(payload: &Payload) -> Result<Rc<[Rc<str>]>, InputError> {
    let doc = JsonValue::parse(payload.json())?;
    let mut names: Vec<Rc<str>> = Vec::new();
    for item in doc.list()? {
        let name: Rc<str> = item.string()?.into();
        // Ignore duplicates.
        if !names.contains(&name) {
            names.push(name);
        }
    }
    if names.is_empty() || names.len() > WORK_LOCKS_MAX {
        return doc.error(format!("expected 1 to {WORK_LOCKS_MAX} resource names"));
    }
    Ok(names.into())
}
