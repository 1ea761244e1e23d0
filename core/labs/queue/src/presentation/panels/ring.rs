//! The ring panel: virtual nodes, queue positions, and the arcs that move when a broker joins or
//! leaves.

use super::{live_count_on_disk, merged_messages, newest_membership};
use crate::protocol::members::Rings;
use crate::protocol::positions::{Positions, QUEUES_MAX};
use crate::protocol::{Ctx, MemberStatus, MembershipTable, MessagePhase, Queue, Ring, as_broker};
use lightcone_base::sort::{map_of, set_of, sort, sort_by_key};
use lightcone_lab_common::display::{mark_if, names_or_dash, table_panel, without_empty_columns};
use lightcone_lab_common::user_text::cell_text;
use lightcone_protocol::ProcessView;
use lightcone_trace::NodeId;
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{
    Cell, Highlight, Panel, RingDetails, RingKey, RingMember, RingMove, RingPosition,
};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// Number of palette colours that brokers cycle through.
const TONE_COUNT: NodeId = 8;

/// Reduces a 64-bit position to the precision needed for drawing.
fn drawing_position(position: u64) -> RingPosition {
    (position >> 32) as RingPosition
}

/// The names of all queues.
pub(super) fn queue_names(ctx: &Ctx, processes: &[ProcessView<'_, Queue>]) -> BTreeSet<Rc<str>> {
    let known = processes
        .iter()
        .filter_map(as_broker)
        .flat_map(|broker| broker.queues.names());
    let logged = processes
        .iter()
        .flat_map(|process| process.durable.log.keys());
    set_of(known.chain(logged).cloned().chain(ctx.setup.given_queues()))
}

/// The brokers that currently serve a queue. During a partition there may be several.
pub(crate) fn serving_brokers(
    ctx: &Ctx,
    processes: &[ProcessView<'_, Queue>],
    queue: &Rc<str>,
) -> Vec<NodeId> {
    let serves = |b: &NodeId| {
        let queue_state =
            as_broker(&processes[usize::from(*b)]).and_then(|broker| broker.queues.get(queue));
        queue_state.is_some_and(|queue_state| queue_state.owner_state.is_some())
    };
    ctx.setup.brokers.all().filter(serves).collect()
}

/// The ring, which calls the first broker of a walk the owner, and keeps showing what
/// has moved.
///
/// A crashed broker is passed over once another one serves its queue.
pub(super) fn view(ctx: &Ctx, processes: &[ProcessView<'_, Queue>]) -> Panel {
    let table = newest_membership(ctx, processes);
    let rings = Rings::from_table(ctx, table);
    let drawn = drawn_brokers(ctx, table);
    let shares = map_of(rings.current.shares_ppm());
    let member = |broker: &NodeId| ring_member(ctx, processes, table, &rings, &shares, *broker);
    let key = |queue: &Rc<str>| queue_marker(ctx, processes, &rings.current, &drawn, queue);

    let moves = moving_arcs(&compared_rings(ctx, table), &drawn);
    let mut says = describe_ring(ctx, processes, &rings);
    if !moves.is_empty() {
        says += " Thick arcs change owner.";
    }
    Panel::Ring {
        title: "Ring".into(),
        says,
        members: drawn.iter().map(member).collect(),
        keys: queue_names(ctx, processes)
            .iter()
            .take(QUEUES_MAX)
            .map(key)
            .collect(),
        moves,
        details: details(ctx, processes),
    }
}

/// How many points the brokers look at to find a queue's owner and replicas.
fn walk_length_max(ctx: &Ctx) -> usize {
    let setup = &ctx.setup;
    if setup.shared_storage || setup.broken.no_replication {
        1
    } else if setup.broken.points_not_brokers {
        setup.replicas
    } else {
        usize::MAX
    }
}

/// The points clockwise from a queue, without those of crashed brokers if another one has taken it
/// over.
fn available_points(
    ctx: &Ctx,
    processes: &[ProcessView<'_, Queue>],
    ring: &Ring,
    queue: &Rc<str>,
) -> impl Iterator<Item = (u64, NodeId)> {
    let is_down = |broker: NodeId| processes[usize::from(broker)].state.is_none();
    let position = ring.position(queue);
    let is_taken_over = ring.owner(position).is_some_and(is_down)
        && !serving_brokers(ctx, processes, queue).is_empty();
    ring.points_from(position)
        .filter(move |(_, broker)| !(is_taken_over && is_down(*broker)))
}

fn is_changing(table: &MembershipTable) -> bool {
    table
        .brokers_where(|status| status.is_on_ring() != status.is_on_next_ring())
        .next()
        .is_some()
}

/// The rings before and after the change that is under way, or else the first ring and the current
/// one.
fn compared_rings(ctx: &Ctx, table: &MembershipTable) -> Rings {
    let rings = Rings::from_table(ctx, table);
    if is_changing(table) {
        rings
    } else {
        Rings {
            current: ctx.setup.initial_ring(),
            ..rings
        }
    }
}

fn details(ctx: &Ctx, processes: &[ProcessView<'_, Queue>]) -> RingDetails {
    let table = newest_membership(ctx, processes);
    let rings = compared_rings(ctx, table);
    let queues = queue_names(ctx, processes);
    let moved = moved_queues(ctx, processes, &rings, &queues);

    let [singular, plural] = if is_changing(table) {
        ["moves", "move"]
    } else {
        ["has moved", "have moved since the start"]
    };
    let mut details = RingDetails::default();
    details.size = ctx.setup.positions.as_ref().map(|positions| positions.size);
    details.conclusion = match moved.as_slice() {
        [] if rings.current.points() == rings.next.points() => String::new(),
        [] => format!("No queue {singular}."),
        [
            MovedQueue {
                name,
                owners: [former, owner],
                ..
            },
        ] => {
            let subject = if queues.len() > 1 {
                "Only"
            } else {
                "The queue"
            };
            format!("{subject} {name} {singular}, from {former} to {owner}.")
        }
        several => format!("{} of {} queues {plural}.", several.len(), queues.len()),
    };
    details.moved_keys = moved
        .into_iter()
        .filter(|queue| queue.index < QUEUES_MAX)
        .map(|queue| (queue.index as u16, queue.owners))
        .collect();
    details
}

/// A queue whose owner differs between two rings.
struct MovedQueue {
    /// Its position among all queues.
    index: usize,
    name: String,
    /// The names of the former and the new owner.
    owners: [String; 2],
}

fn moved_queues(
    ctx: &Ctx,
    processes: &[ProcessView<'_, Queue>],
    rings: &Rings,
    queues: &BTreeSet<Rc<str>>,
) -> Vec<MovedQueue> {
    let mut moved = Vec::new();
    for (index, queue) in queues.iter().enumerate() {
        if let Some(former) = rings.current.owner(rings.current.position(queue))
            && let Some((_, owner)) = available_points(ctx, processes, &rings.next, queue).next()
            && owner != former
        {
            moved.push(MovedQueue {
                index,
                name: cell_text(queue),
                owners: [former, owner].map(|broker| ctx.name(broker).to_string()),
            });
        }
    }
    moved
}

/// A joining broker's points are already drawn, in a pale colour, to show which arcs will move.
fn drawn_brokers(ctx: &Ctx, table: &MembershipTable) -> Vec<NodeId> {
    ctx.setup
        .brokers
        .all()
        .filter(|b| table.status(*b) != MemberStatus::Out)
        .collect()
}

fn ring_member(
    ctx: &Ctx,
    processes: &[ProcessView<'_, Queue>],
    table: &MembershipTable,
    rings: &Rings,
    shares: &BTreeMap<NodeId, u64>,
    broker: NodeId,
) -> RingMember {
    let is_up = processes[usize::from(broker)].state.is_some();
    let status = table.status(broker);
    let mark = match (is_up, status) {
        (false, _) => Highlight::Bad,
        (true, MemberStatus::Member) => Highlight::Plain,
        (true, _) => Highlight::Held,
    };

    // A joining broker has points only on the next ring.
    let ring = if status == MemberStatus::Joining {
        &rings.next
    } else {
        &rings.current
    };
    let points = ring.points().iter().filter(|(_, owner)| *owner == broker);
    RingMember {
        name: ctx.name(broker).into(),
        says: describe_member(ctx, broker, status, is_up),
        tone: (broker % TONE_COUNT) as u8,
        mark,
        points: points.map(|(point, _)| drawing_position(*point)).collect(),
        share_ppm: shares.get(&broker).copied().unwrap_or(0),
    }
}

fn describe_member(ctx: &Ctx, broker: NodeId, status: MemberStatus, is_up: bool) -> String {
    let status_text = if is_up { status.name() } else { "down" };
    let Some(positions) = &ctx.setup.positions else {
        return status_text.into();
    };
    let positions = positions.describe_broker(broker);
    if is_up && status == MemberStatus::Member {
        format!("at {positions}")
    } else {
        format!("{status_text}, at {positions}")
    }
}

/// A share of the ring in percent, with one decimal.
fn format_percent(ppm: u64) -> String {
    let tenths = (ppm + 500) / 1_000;
    format!("{}.{}%", tenths / 10, tenths % 10)
}

fn describe_ring(ctx: &Ctx, processes: &[ProcessView<'_, Queue>], rings: &Rings) -> String {
    let points = match &ctx.setup.positions {
        Some(positions) => format!(
            "Positions run clockwise from 0, at the top, to {}",
            positions.size - 1
        ),
        None => format!("Points per broker: {}", ctx.setup.virtual_nodes),
    };
    let mut description = format!(
        "{points}. Each arc belongs to the broker at its end. Clockwise from a queue's position, \
         the first broker is its owner and the next ones are its replicas ({}). The largest share \
         is {}% of the mean.",
        if ctx.setup.shared_storage {
            "none with a shared store".into()
        } else {
            format!("replication factor {}", ctx.setup.replicas)
        },
        rings.current.balance_percent()
    );

    // The broker with the highest versions in its table knows about the latest change.
    let best_informed = processes.iter().filter_map(as_broker).max_by_key(|b| {
        b.membership
            .entries()
            .iter()
            .map(|s| s.version)
            .sum::<u32>()
    });
    if let Some(movement) = best_informed.and_then(|broker| broker.ring_movement) {
        description += &format!(
            " The latest membership change moves {} of the ring; the ideal is {}.",
            format_percent(movement.actual_ppm),
            format_percent(movement.ideal_ppm)
        );
    }
    description
}

/// The first distinct brokers at these points, one for each replica.
fn walk(
    ctx: &Ctx,
    drawn: &[NodeId],
    points: impl Iterator<Item = (u64, NodeId)>,
) -> Vec<(u16, RingPosition)> {
    let mut walk: Vec<(u16, RingPosition)> = Vec::new();
    for (point, broker) in points {
        let Some(member) = drawn.iter().position(|b| *b == broker).map(|i| i as u16) else {
            continue;
        };
        if walk.len() < ctx.setup.replicas && walk.iter().all(|(listed, _)| *listed != member) {
            walk.push((member, drawing_position(point)));
        }
    }
    walk
}

fn queue_marker(
    ctx: &Ctx,
    processes: &[ProcessView<'_, Queue>],
    ring: &Ring,
    drawn: &[NodeId],
    queue: &Rc<str>,
) -> RingKey {
    let position = ring.position(queue);
    let points = available_points(ctx, processes, ring, queue);
    let walk = walk(ctx, drawn, points.take(walk_length_max(ctx)));
    let servers = serving_brokers(ctx, processes, queue);
    let mark = match servers.as_slice() {
        [] => Highlight::Missing,
        [one] if Some(*one) == ring.owner(position) => Highlight::Plain,
        _ => Highlight::Held,
    };
    let live = live_message_count(processes, queue);
    let description = format!(
        "{live} unacknowledged, served by {}",
        names_or_dash(ctx, servers)
    );
    RingKey {
        label: cell_text(queue) + &ctx.setup.position_suffix(queue),
        at: drawing_position(position),
        walk,
        says: description,
        mark,
    }
}

/// Messages of a queue that are live on some disk and done on none.
fn live_message_count(processes: &[ProcessView<'_, Queue>], queue: &Rc<str>) -> usize {
    merged_messages(processes, queue)
        .values()
        .filter(|item| item.phase == MessagePhase::Live)
        .count()
}

/// The arcs that have a different owner on the next ring.
fn moving_arcs(rings: &Rings, drawn: &[NodeId]) -> Vec<RingMove> {
    let mut positions: Vec<u64> = rings
        .current
        .points()
        .iter()
        .chain(rings.next.points())
        .map(|(point, _)| *point)
        .collect();
    sort(&mut positions);
    positions.dedup();

    // An arc runs from the previous point of either ring. The first arc starts at the last point.
    let previous_points = positions
        .iter()
        .cycle()
        .skip(positions.len().saturating_sub(1));
    let moving_arc = |(to, from): (&u64, &u64)| {
        let next = rings.next.owner(*to)?;
        let member = drawn.iter().position(|b| *b == next)? as u16;
        (rings.current.owner(*to) != Some(next)).then_some(RingMove {
            from: drawing_position(*from),
            to: drawing_position(*to),
            member,
        })
    };
    positions
        .iter()
        .zip(previous_points)
        .filter_map(moving_arc)
        .collect()
}

/// A table of each broker's status and share of the ring.
pub(super) fn brokers_view(ctx: &Ctx, processes: &[ProcessView<'_, Queue>]) -> Panel {
    let table = newest_membership(ctx, processes);
    let rings = Rings::from_table(ctx, table);
    let shares_by_broker = |ring: &Ring| map_of(ring.shares_ppm());
    let now = shares_by_broker(&rings.current);
    let next = shares_by_broker(&rings.next);
    let queues = queue_names(ctx, processes);
    let row = |b| broker_row(ctx, processes, table.status(b), [&now, &next], &queues, b);
    let panel = table_panel(
        "Brokers",
        &format!(
            "Each broker's share of the ring, now and once pending joins and departures are \
             complete. The ideal share is {}.",
            format_percent(1_000_000 / now.len().max(1) as u64)
        ),
        &[
            "Status",
            "Share",
            "Share after changes",
            "Queues served",
            "Live copies",
        ],
        ctx.setup.brokers.all().map(row),
    );
    without_empty_columns(panel)
}

fn broker_row(
    ctx: &Ctx,
    processes: &[ProcessView<'_, Queue>],
    status: MemberStatus,
    [now, next]: [&BTreeMap<NodeId, u64>; 2],
    queues: &BTreeSet<Rc<str>>,
    b: NodeId,
) -> (String, Vec<Cell>) {
    let process = &processes[usize::from(b)];
    let up = process.state.is_some();
    let share = |shares: &BTreeMap<NodeId, u64>| {
        shares
            .get(&b)
            .map_or_else(|| "–".into(), |ppm| format_percent(*ppm))
    };
    let share_now = share(now);
    let share_next = share(next);
    let next_share_cell = if share_next == share_now {
        Cell::plain("")
    } else {
        Cell::marked(share_next, Highlight::Ahead)
    };
    let served_count = queues
        .iter()
        .filter(|queue| serving_brokers(ctx, processes, queue).contains(&b))
        .count();

    let status_text = if up { status.name() } else { "down" };
    let is_changing = up && matches!(status, MemberStatus::Joining | MemberStatus::Leaving);
    let is_settled = up && status == MemberStatus::Member;
    let status_cell = Cell::marked(status_text, mark_if(!is_settled, Highlight::Held))
        .with_question(is_changing.then_some(Topic::Waiting.about(b, 0)));

    let cells = vec![
        status_cell,
        Cell::plain(share_now),
        next_share_cell,
        Cell::plain(served_count.to_string()),
        Cell::plain(live_count_on_disk(process).to_string()),
    ];
    (ctx.name(b).to_string(), cells)
}

/// A table of the queues in ring order, if the ring has a given size.
pub(super) fn positions_panel(ctx: &Ctx, processes: &[ProcessView<'_, Queue>]) -> Option<Panel> {
    let positions = ctx.setup.positions.as_ref()?;
    let initial_ring = ctx.setup.initial_ring();
    let mut queues = Vec::from_iter(queue_names(ctx, processes));
    sort_by_key(&mut queues, |queue| positions.of_queue(queue));
    let row = |queue| position_row(ctx, processes, positions, &initial_ring, queue);
    Some(table_panel(
        "Positions",
        "A queue belongs to the first available broker at or after its position.",
        &["Position", "Initial owner", "Owner", "Other replicas"],
        queues.iter().map(row),
    ))
}

fn position_row(
    ctx: &Ctx,
    processes: &[ProcessView<'_, Queue>],
    positions: &Positions,
    initial_ring: &Ring,
    queue: &Rc<str>,
) -> (String, Vec<Cell>) {
    let initial = initial_ring.owner(initial_ring.position(queue));
    let owners = serving_brokers(ctx, processes, queue);
    let states = owners.iter().filter_map(|owner| {
        as_broker(&processes[usize::from(*owner)])?
            .queues
            .get(queue)
    });
    let is_replica = |broker: &NodeId| !owners.contains(broker) && !ctx.setup.shared_storage;
    let replicas = states
        .flat_map(|state| state.target_replicas.iter().copied())
        .filter(is_replica);
    let mark = mark_if(owners != initial.as_slice(), Highlight::Ahead);
    let cells = vec![
        Cell::plain(positions.of_queue(queue).to_string()),
        Cell::plain(names_or_dash(ctx, initial)),
        Cell::marked(names_or_dash(ctx, owners.iter().copied()), mark),
        Cell::plain(names_or_dash(ctx, replicas)),
    ];
    (cell_text(queue), cells)
}
