//! Checkers for the lab's rules, each with its own state.
//!
//! The checkers do not trust a write's own dependencies. They derive its causal past from the
//! writes its node had applied and from what its client had written and read.
//!
//! A write's *origin* is the node that accepted it. Its *causal past* is a clock that covers every
//! write that happened before it. Of two versions of a key, the one with the higher *rank* wins. A
//! client's *session* lasts until the client crashes.

use crate::presentation::labels::{format_id, format_ids, format_missing};
use crate::protocol::node::missing_dependencies;
use crate::protocol::{
    CausalKv, ClientRequest, Ctx, Message, Note, Outcome, Process, Reply, Version, VersionId,
};
use lightcone_base::clock;
use lightcone_base::shared_map::SharedMap;
use lightcone_base::shared_vec::SharedVec;
use lightcone_lab_common::labels::quote_name;
use lightcone_protocol::{Check, CheckContext, ProcessView, RuleCheck, RuleViolation, table_as};
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::any::Any;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;
use xxhash_rust::xxh64::xxh64;

pub(super) fn all(ctx: &Ctx) -> Vec<RuleCheck<CausalKv>> {
    let nodes = ctx.setup.nodes.count();
    vec![
        RuleCheck::new("causal-order", CausalOrder::new(nodes)),
        RuleCheck::new(
            "read-your-writes",
            SessionGuarantee::new(Guarantee::ReadYourWrites),
        ),
        RuleCheck::new(
            "monotonic-reads",
            SessionGuarantee::new(Guarantee::MonotonicReads),
        ),
        RuleCheck::new("fitting-reads", ConsistentReads::default()),
        RuleCheck::new("equal-clocks-equal-stores", EqualStores::new(nodes)),
        RuleCheck::new("convergence", Convergence),
        RuleCheck::new("stuck", NothingPending),
    ]
}

fn reply_of<'a>(cx: &'a CheckContext<'_, CausalKv>, record: &Record) -> Option<&'a Reply> {
    match cx.history.note(record) {
        Some(Note::Replied { said: reply, .. }) => Some(reply),
        _ => None,
    }
}

/// A key and the version reported to a client for it.
#[derive(Clone, Copy)]
struct KeyVersion<'a> {
    key: &'a Arc<str>,
    version: Option<&'a Arc<Version>>,
}

/// A reply to a read.
#[derive(Clone, Copy)]
struct ReadEvent {
    id: RecordId,
    client: NodeId,
    /// The node that served the read.
    node: NodeId,
}

/// The versions that a reply reports as written or read, by key.
fn reported_versions(reply: &Reply) -> Vec<KeyVersion<'_>> {
    match (&reply.operation, &reply.outcome) {
        (_, Some(Outcome::Written(version))) => vec![KeyVersion {
            key: &version.key,
            version: Some(version),
        }],
        (ClientRequest::Get { key }, Some(Outcome::Found(versions))) => {
            vec![KeyVersion {
                key,
                version: versions.as_ref().and_then(|all| all.first()),
            }]
        }
        (_, Some(Outcome::FoundAll(all))) => all
            .iter()
            .map(|(key, versions)| KeyVersion {
                key,
                version: versions.as_ref().and_then(|all| all.first()),
            })
            .collect(),
        _ => Vec::new(),
    }
}

/// A node applies a write once, and after every write that happened before it. The other checks
/// share its tables.
#[derive(Clone, Debug, Default)]
struct CausalOrder {
    /// Writes of each origin that each node has applied.
    applied: Vec<Vec<u32>>,
    /// Each write's causal past and the record that created it.
    causal_pasts: SharedMap<VersionId, (Rc<[u32]>, RecordId)>,
    /// The record in which each write was first applied.
    first_applied: SharedMap<VersionId, RecordId>,
    /// What each client has written and read, in its session.
    client_pasts: BTreeMap<NodeId, Vec<u32>>,
    /// Each client's causal past when it first sent its `n`th request.
    request_pasts: SharedMap<(NodeId, u32), Rc<[u32]>>,
    /// By node and client: the request number and id of the client's latest write applied at that
    /// node.
    latest_client_writes: BTreeMap<(NodeId, NodeId), (u32, VersionId)>,
}

impl CausalOrder {
    fn new(nodes: usize) -> CausalOrder {
        CausalOrder {
            applied: vec![vec![0; nodes]; nodes],
            ..CausalOrder::default()
        }
    }

    fn client_past_mut(&mut self, client: NodeId) -> &mut Vec<u32> {
        let nodes = self.applied.len();
        self.client_pasts
            .entry(client)
            .or_insert_with(|| vec![0; nodes])
    }

    /// The records in which these writes were first applied, in order.
    fn records_of(&self, ids: impl IntoIterator<Item = VersionId>) -> Vec<RecordId> {
        let mut events: Vec<RecordId> = ids
            .into_iter()
            .filter_map(|id| self.first_applied.get(&id).copied())
            .collect();
        events.sort();
        events
    }

    /// Records that `node` applies `version`. Reports a duplicate, a client's writes in the wrong
    /// order, or a missing dependency, in that order of priority.
    fn check_apply(
        &mut self,
        ctx: &Ctx,
        id: RecordId,
        node: NodeId,
        version: &Version,
    ) -> Option<RuleViolation> {
        let replica = usize::from(node);
        let origin = usize::from(version.origin);
        self.first_applied.get_or_insert_with(version.id(), || id);
        if version.is_injected() {
            // The user supplied this write and its dependencies, so take those as its causal past.
            self.causal_pasts
                .get_or_insert_with(version.id(), || (Rc::from(&*version.deps), id));
        } else if node == version.origin {
            let mut past = self.applied[replica].clone();
            if let Some(known) = self
                .request_pasts
                .get(&(version.client, version.request_number))
            {
                clock::merge(&mut past, known);
            }
            self.causal_pasts.insert(version.id(), (past.into(), id));
        }

        // Has this node already applied a write that the same client requested later?
        let later = self
            .latest_client_writes
            .get(&(node, version.client))
            .copied()
            .filter(|(n, _)| *n > version.request_number);
        if later.is_none() {
            self.latest_client_writes.insert(
                (node, version.client),
                (version.request_number, version.id()),
            );
        }

        // A write depends on its causal past and on its origin's previous write.
        let &(ref past, origin_record) = self.causal_pasts.get(&version.id())?;
        let mut required = past.to_vec();
        required[origin] = required[origin].max(version.seq - 1);
        let applied_clock = &self.applied[replica];
        let missing: Vec<u32> = required
            .iter()
            .zip(applied_clock)
            .map(|(&needed, &applied)| if needed > applied { needed } else { 0 })
            .collect();
        let is_duplicate = applied_clock[origin] >= version.seq;
        self.applied[replica][origin] = self.applied[replica][origin].max(version.seq);

        let name = ctx.name(node);
        let write = format_id(ctx, version.id());
        let mut events = vec![origin_record, id];
        events.dedup();
        if is_duplicate {
            let explain = format!(
                "{name} applies write {write}, although it has already applied it or a later one."
            );
            return Some(RuleViolation { explain, events });
        }
        if let Some((_, later)) = later
            && node == version.origin
        {
            let client = ctx.name(version.client);
            let later_id = format_id(ctx, later);
            let explain = format!(
                "{name} accepts write {write} after {later_id}, but {client} requested them in \
                 the opposite order."
            );
            events.extend(
                self.causal_pasts
                    .get(&later)
                    .map(|(_, origin_record)| *origin_record),
            );
            events.sort();
            return Some(RuleViolation { explain, events });
        }

        let missing_origin = missing.iter().position(|&seq| seq > 0)?;
        let cause = (missing_origin as NodeId, missing[missing_origin]);
        if let Some((_, earlier)) = self.causal_pasts.get(&cause) {
            events.insert(0, *earlier);
            events.sort();
        }
        let explain = format!(
            "{name} applies write {write} without first applying {}, which it depends on.",
            format_missing(ctx, &missing)
        );
        Some(RuleViolation { explain, events })
    }
}

impl Check<CausalKv> for CausalOrder {
    fn shared_table(&self) -> Option<&dyn Any> {
        Some(self)
    }

    fn observe(
        &mut self,
        cx: &CheckContext<'_, CausalKv>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        match record.kind {
            RecordKind::Crash => {
                self.client_pasts.remove(&record.node);
            }
            RecordKind::Send => {
                if let Message::Ask { n, .. } = cx.history.messages.at(record.message as usize) {
                    let known = Rc::from(self.client_past_mut(record.node).as_slice());
                    self.request_pasts
                        .get_or_insert_with((record.node, *n), || known);
                }
            }
            RecordKind::Reply => {
                for KeyVersion { version, .. } in reported_versions(reply_of(cx, record)?) {
                    let Some(write) = version.map(|version| version.id()) else {
                        continue;
                    };
                    if let Some((past, _)) = self.causal_pasts.get(&write) {
                        let mut observed = past.to_vec();
                        let (origin, seq) = write;
                        observed[usize::from(origin)] = observed[usize::from(origin)].max(seq);
                        clock::merge(self.client_past_mut(record.node), &observed);
                    }
                }
            }
            RecordKind::Deliver => {
                if let Some(Note::Applied { version, .. }) = cx.history.note(record) {
                    return self.check_apply(cx.ctx, id, record.node, version);
                }
            }
            _ => {}
        }
        None
    }
}

/// Read-your-writes or monotonic reads: a read returns the version the session knows, or a
/// higher-ranked one.
#[derive(Clone, Debug)]
struct SessionGuarantee {
    guarantee: Guarantee,
    /// The highest-ranked version that each client has written (or read) for each key, with its
    /// record.
    highest_seen: SharedMap<(NodeId, Arc<str>), (Arc<Version>, RecordId)>,
}

#[derive(Clone, Copy, Debug)]
enum Guarantee {
    ReadYourWrites,
    MonotonicReads,
}

impl SessionGuarantee {
    fn new(guarantee: Guarantee) -> SessionGuarantee {
        SessionGuarantee {
            guarantee,
            highest_seen: SharedMap::default(),
        }
    }

    fn check_read(
        &self,
        ctx: &Ctx,
        read: ReadEvent,
        key: &Arc<str>,
        actual: Option<&Arc<Version>>,
    ) -> Option<RuleViolation> {
        let ReadEvent { id, client, node } = read;
        let (known, known_record) = self.highest_seen.get(&(client, Arc::clone(key)))?;
        if actual.is_some_and(|version| version.rank() >= known.rank()) {
            return None;
        }
        let name = ctx.name(client);
        let verb = match self.guarantee {
            Guarantee::ReadYourWrites => "written",
            Guarantee::MonotonicReads => "read",
        };
        let actual = actual.map_or_else(
            || "nothing".into(),
            |version| format!("the older write {}", format_id(ctx, version.id())),
        );
        let explain = format!(
            "{name} has {verb} {} for key {key}, but now reads {actual} from {}.",
            format_id(ctx, known.id()),
            ctx.name(node),
            key = quote_name(key)
        );
        Some(RuleViolation {
            explain,
            events: vec![*known_record, id],
        })
    }
}

impl Check<CausalKv> for SessionGuarantee {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, CausalKv>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        if record.kind == RecordKind::Crash {
            self.highest_seen
                .retain(|(client, _), _| *client != record.node);
        }
        if record.kind != RecordKind::Reply {
            return None;
        }
        let reply = reply_of(cx, record)?;
        let is_read = reply.operation.as_write().is_none();
        let is_remembered = match self.guarantee {
            Guarantee::ReadYourWrites => !is_read,
            Guarantee::MonotonicReads => is_read,
        };
        let mut violation = None;
        for KeyVersion { key, version } in reported_versions(reply) {
            if is_read && violation.is_none() {
                violation = self.check_read(
                    cx.ctx,
                    ReadEvent {
                        id,
                        client: record.node,
                        node: reply.node,
                    },
                    key,
                    version,
                );
            }
            if let Some(version) = version
                && is_remembered
            {
                let highest = self
                    .highest_seen
                    .get_or_insert_with((record.node, Arc::clone(key)), || {
                        (Arc::clone(version), id)
                    });
                if version.rank() > highest.0.rank() {
                    *highest = (Arc::clone(version), id);
                }
            }
        }
        violation
    }
}

/// All writes to one key, grouped by origin, in sequence order.
type WritesByOrigin = Vec<SharedVec<Arc<Version>>>;

/// No value read is older than a dependency of another value in the same read, or of anything that
/// the client wrote or read earlier.
#[derive(Clone, Debug, Default)]
struct ConsistentReads {
    writes: SharedMap<Arc<str>, Rc<WritesByOrigin>>,
    /// The highest rank that each client has written or read for each key. `SessionGuarantee`
    /// reports reads below it.
    highest_ranks: SharedMap<(NodeId, Arc<str>), (u64, NodeId)>,
}

impl ConsistentReads {
    /// The highest-ranked write to `key` that `clock` covers, if it outranks `actual`.
    fn missed_write(
        &self,
        key: &Arc<str>,
        actual: Option<&Arc<Version>>,
        clock: &[u32],
    ) -> Option<Arc<Version>> {
        // An origin's later writes outrank its earlier ones, so only its last one matters.
        let newest = |(origin, writes): (usize, &SharedVec<Arc<Version>>)| {
            writes
                .partition_point(|w| w.seq <= clock[origin])
                .checked_sub(1)
                .map(|last| Arc::clone(writes.at(last)))
        };
        let known = self.writes.get(key)?.iter().enumerate().filter_map(newest);
        known
            .filter(|w| actual.is_none_or(|actual| w.rank() > actual.rank()))
            .max_by_key(|w| w.rank())
    }

    /// Reports a value older than a dependency of another value in the same read.
    fn check_within_read(
        &self,
        order: &CausalOrder,
        ctx: &Ctx,
        id: RecordId,
        client: NodeId,
        found: &[KeyVersion<'_>],
    ) -> Option<RuleViolation> {
        for newer in found.iter().filter_map(|entry| entry.version) {
            let Some((past, _)) = order.causal_pasts.get(&newer.id()) else {
                continue;
            };
            for &KeyVersion { key, version } in found {
                let Some(missed) = self.missed_write(key, version, past) else {
                    continue;
                };
                if missed.id() == newer.id() {
                    continue;
                }

                let actual =
                    version.map_or_else(|| "nothing".into(), |actual| format_id(ctx, actual.id()));
                let newer = format_id(ctx, newer.id());
                let missed = format_id(ctx, missed.id());
                let name = ctx.name(client);
                let explain = format!(
                    "{name} reads {newer} but gets {actual} for key {key}, although {newer} \
                     depends on the newer write {missed} to that key.",
                    key = quote_name(key)
                );
                return Some(RuleViolation {
                    explain,
                    events: vec![id],
                });
            }
        }
        None
    }

    /// Reports a value older than a write in the client's causal past.
    fn check_against_session(
        &self,
        order: &CausalOrder,
        ctx: &Ctx,
        read: ReadEvent,
        found: &[KeyVersion<'_>],
    ) -> Option<RuleViolation> {
        let ReadEvent { id, client, node } = read;
        let known = order.client_pasts.get(&client)?;
        found.iter().find_map(
            |KeyVersion {
                 key,
                 version: actual,
             }| {
                // If the client has itself written or read a higher-ranked version of this key,
                // leave the report to `SessionGuarantee`.
                let rank = actual.map(|actual| actual.rank());
                if self
                    .highest_ranks
                    .get(&(client, Arc::clone(key)))
                    .is_some_and(|own| Some(*own) > rank)
                {
                    return None;
                }
                let missed = self.missed_write(key, *actual, known)?;
                let (_, origin_record) = order.causal_pasts.get(&missed.id())?;
                let actual = actual.map_or_else(
                    || "nothing".into(),
                    |actual| format!("the older write {}", format_id(ctx, actual.id())),
                );
                let explain = format!(
                    "{} reads {actual} for key {key} from {}, although its earlier reads or \
                     writes depend on {}.",
                    ctx.name(client),
                    ctx.name(node),
                    format_id(ctx, missed.id()),
                    key = quote_name(key)
                );
                Some(RuleViolation {
                    explain,
                    events: vec![*origin_record, id],
                })
            },
        )
    }
}

impl Check<CausalKv> for ConsistentReads {
    fn observe_with_table(
        &mut self,
        table: &dyn Any,
        cx: &CheckContext<'_, CausalKv>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        let order: &CausalOrder = table_as(table);
        if let Some(Note::Applied { version, .. }) = cx.history.note(record)
            && version.origin == record.node
        {
            let empty = || Rc::new(vec![SharedVec::default(); cx.ctx.setup.nodes.count()]);
            let writes = self
                .writes
                .get_or_insert_with(Arc::clone(&version.key), empty);
            Rc::make_mut(writes)[usize::from(version.origin)].push(Arc::clone(version));
        }
        if record.kind == RecordKind::Crash {
            self.highest_ranks
                .retain(|(client, _), _| *client != record.node);
        }
        let reply = reply_of(cx, record)?;
        if record.kind != RecordKind::Reply {
            return None;
        }
        let client = record.node;
        let found = reported_versions(reply);
        let is_read = reply.operation.as_write().is_none();
        let violation = if is_read {
            let read = ReadEvent {
                id,
                client,
                node: reply.node,
            };
            self.check_within_read(order, cx.ctx, id, client, &found)
                .or_else(|| self.check_against_session(order, cx.ctx, read, &found))
        } else {
            None
        };

        for KeyVersion { key, version } in found {
            if let Some(version) = version {
                let own = self
                    .highest_ranks
                    .get_or_insert_with((client, Arc::clone(key)), Default::default);
                *own = version.rank().max(*own);
            }
        }
        violation
    }
}

/// Nodes with the same clock have the same store.
#[derive(Clone, Debug)]
struct EqualStores {
    /// Each node's clock.
    clocks: Vec<Vec<u32>>,
    /// The winning version of each key at each node.
    stores: Vec<SharedMap<Arc<str>, VersionId>>,
    /// The XOR of the hashes of each store's entries, which compares stores without reading them.
    fingerprints: Vec<u64>,
    /// The record of the last write that each node has applied.
    last_apply_records: Vec<RecordId>,
}

impl EqualStores {
    fn new(nodes: usize) -> EqualStores {
        EqualStores {
            clocks: vec![vec![0; nodes]; nodes],
            stores: vec![SharedMap::default(); nodes],
            fingerprints: vec![0; nodes],
            last_apply_records: vec![0; nodes],
        }
    }
}

impl Check<CausalKv> for EqualStores {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, CausalKv>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        if record.kind != RecordKind::Deliver {
            return None;
        }
        let Some(Note::Applied {
            version,
            clock,
            stored,
            ..
        }) = cx.history.note(record)
        else {
            return None;
        };
        let replica = usize::from(record.node);
        self.clocks[replica] = clock.to_vec();
        let replaced = self.stores[replica].insert(Arc::clone(&version.key), *stored);
        for (origin, seq) in replaced.into_iter().chain([*stored]) {
            let seed = u64::from(origin) << 32 | u64::from(seq);
            self.fingerprints[replica] ^= xxh64(version.key.as_bytes(), seed);
        }
        self.last_apply_records[replica] = id;

        let has_same_clock =
            |&peer: &usize| peer != replica && self.clocks[peer] == self.clocks[replica];
        let has_other_store = |peer: &usize| self.fingerprints[*peer] != self.fingerprints[replica];
        let peer = (0..self.clocks.len())
            .filter(has_same_clock)
            .find(has_other_store)?;
        let own_store = &self.stores[replica];
        let peer_store = &self.stores[peer];
        let key = own_store
            .keys()
            .chain(peer_store.keys())
            .find(|key| own_store.get(*key) != peer_store.get(*key))?;
        let ctx = cx.ctx;
        let text =
            |id: Option<&VersionId>| id.map_or_else(|| "nothing".into(), |id| format_id(ctx, *id));
        let explain = format!(
            "{} and {} both have clock {}, but disagree on key {key}: {} has {} and {} has {}.",
            ctx.name(record.node),
            ctx.name(peer as NodeId),
            clock::format_vector(clock),
            ctx.name(record.node),
            text(own_store.get(key)),
            ctx.name(peer as NodeId),
            text(peer_store.get(key)),
            key = quote_name(key)
        );
        Some(RuleViolation {
            explain,
            events: vec![self.last_apply_records[peer], id],
        })
    }
}

/// After settling, all clocks are equal.
#[derive(Clone, Debug)]
struct Convergence;

impl Check<CausalKv> for Convergence {
    fn settled_with_table(
        &mut self,
        table: &dyn Any,
        cx: &CheckContext<'_, CausalKv>,
        processes: &[ProcessView<'_, CausalKv>],
    ) -> Option<RuleViolation> {
        let order: &CausalOrder = table_as(table);
        let ctx = cx.ctx;
        let clocks: Vec<&Vec<u32>> = processes[..ctx.setup.nodes.count()]
            .iter()
            .map(|s| &s.durable.replica.clock)
            .collect();
        let mut merged = clocks[0].clone();
        for other in &clocks {
            clock::merge(&mut merged, other);
        }

        // Report the first node that is behind, with the next write that it needs from each origin.
        let behind = clocks.iter().position(|other| **other != merged)?;
        let mut missing: Vec<VersionId> = Vec::new();
        for (origin, &applied) in clocks[behind].iter().enumerate() {
            if applied < merged[origin] {
                missing.push((origin as NodeId, applied + 1));
            }
        }
        let explain = format!(
            "{} ends with clock {} instead of {}: it is missing {}.",
            ctx.name(behind as NodeId),
            clock::format_vector(clocks[behind]),
            clock::format_vector(&merged),
            format_ids(ctx, &missing)
        );
        Some(RuleViolation {
            explain,
            events: order.records_of(missing),
        })
    }
}

/// After settling, no write is held back and no request is pending.
#[derive(Clone, Debug)]
struct NothingPending;

impl Check<CausalKv> for NothingPending {
    fn settled_with_table(
        &mut self,
        table: &dyn Any,
        cx: &CheckContext<'_, CausalKv>,
        processes: &[ProcessView<'_, CausalKv>],
    ) -> Option<RuleViolation> {
        let order: &CausalOrder = table_as(table);
        let ctx = cx.ctx;
        for (me, process) in processes.iter().enumerate() {
            let name = ctx.name(me as NodeId);
            let explain = match process.state.map(|state| &state.0) {
                Some(Process::Node(node)) => {
                    if let Some(held) = node.buffer.first() {
                        let missing = format_missing(
                            ctx,
                            &missing_dependencies(&node.replica, &held.version),
                        );
                        let id = held.version.id();
                        let explain = format!(
                            "{name} is still holding back write {}, waiting for {missing}.",
                            format_id(ctx, id)
                        );
                        return Some(RuleViolation {
                            explain,
                            events: order.records_of([id]),
                        });
                    }
                    let waiter = node.waiting.first();
                    waiter.map(|w| {
                        format!(
                            "{name} still has not replied to {}'s request {}.",
                            ctx.name(w.client),
                            w.n
                        )
                    })
                }
                Some(Process::Client(client)) => {
                    let pending = client.pending.as_ref();
                    pending.map(|a| {
                        format!(
                            "{name} is still waiting for {}'s reply to request {}.",
                            ctx.name(a.node),
                            a.n
                        )
                    })
                }
                None => None,
            };
            if let Some(explain) = explain {
                return Some(RuleViolation {
                    explain,
                    events: Vec::new(),
                });
            }
        }
        None
    }
}
