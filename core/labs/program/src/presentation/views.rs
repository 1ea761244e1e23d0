//! The tables, rings and cuts that a program describes. They are evaluated only for display, so a
//! call that is stopped never interrupts the run.

use crate::description::{View, ViewKind, cut_views, panel_views};
use crate::protocol::note::with_full_stop;
use crate::protocol::{Python, stored_process};
use lightcone_base::json::{JsonObject, millis_text};
use lightcone_protocol::{Context, HintContext, Interrupt, ProcessView, TracePrefix};
use lightcone_python_rpc::{Call, Environment, Failure};
use lightcone_trace::RecordKind;
use lightcone_trace::frame::{
    Chip, ChipRow, ChipStyle, Highlight, Panel, RingDetails, RingKey, RingMember, RingPosition,
};
use lightcone_trace::hints::{CutHint, Hue};
use serde::Deserialize;
use std::collections::BTreeMap;

/// A view gets the latest messages again for every event.
const MESSAGES_MAX: usize = 200;

/// The names that textbooks give to states, by their colour.
const USUAL_STATES: [(Hue, &[&str]); 4] = [
    (
        Hue::Grey,
        &[
            "idle", "follower", "normal", "released", "initial", "passive",
        ],
    ),
    (
        Hue::Amber,
        &[
            "waiting",
            "wait",
            "wanted",
            "candidate",
            "election",
            "voting",
            "holding",
            "blocked",
        ],
    ),
    (
        Hue::Green,
        &[
            "leader",
            "coordinator",
            "primary",
            "held",
            "active",
            "commit",
            "committed",
        ],
    ),
    (
        Hue::Red,
        &["abort", "aborted", "halted", "failed", "faulty", "traitor"],
    ),
];

/// What `runtime/_views.py` makes of a view's result.
#[derive(Default, Deserialize)]
struct Content {
    #[serde(default)]
    table: Table,
    ring: Option<Ring>,
    sentence: String,
}

#[derive(Default, Deserialize)]
struct Table {
    columns: Vec<String>,
    rows: Vec<Vec<String>>,
}

#[derive(Deserialize)]
struct Ring {
    size: Option<u64>,
    nodes: Vec<RingPoint>,
    keys: Vec<RingPoint>,
    /// Positions in `nodes`.
    down: Vec<usize>,
    links: Vec<(u16, u16)>,
    links_label: String,
    path: Vec<u16>,
    path_label: String,
}

#[derive(Deserialize)]
struct RingPoint {
    name: String,
    at: RingPosition,
}

fn describe_failure(view: &View, Failure { line, error }: &Failure) -> String {
    format!("“{}” failed on line {line}: {error}", view.title)
}

/// The latest messages as JSON, oldest first.
fn messages_json(prefix: &TracePrefix<'_, Python>) -> String {
    let mut sent = Vec::new();
    let mut arrivals = BTreeMap::new();
    for (_, record, _) in prefix.recent().rev() {
        if sent.len() >= MESSAGES_MAX {
            break;
        }
        match record.kind {
            RecordKind::Receive => {
                arrivals.insert(record.message, record.at_us);
            }
            RecordKind::Send => {
                let ids = record.sent_messages();
                sent.extend(ids.rev().map(|id| (id, record.at_us)));
            }
            _ => {}
        }
    }

    let describe =
        |&(id, sent_us): &(u32, u64)| message_json(prefix, id, sent_us, arrivals.get(&id).copied());
    format!(
        "[{}]",
        Vec::from_iter(sent.iter().take(MESSAGES_MAX).rev().map(describe)).join(",")
    )
}

fn message_json(
    prefix: &TracePrefix<'_, Python>,
    id: u32,
    sent_us: u64,
    received_us: Option<u64>,
) -> String {
    let processes = prefix.ctx.setup.lab.processes;
    let route = prefix.history.trace.message(id);
    let message = prefix.history.messages.at(id as usize);
    let mut json = JsonObject::new();
    let mut fields = JsonObject::new();
    for (name, value) in &message.fields {
        fields.raw(name, value);
    }
    json.text("sender", &processes[usize::from(route.from)].name);
    json.text("receiver", &processes[usize::from(route.to)].name);
    json.text("kind", message.kind)
        .raw("fields", &fields.end())
        .raw("sent", &millis_text(sent_us));
    let received = received_us.map_or("null".into(), millis_text);
    json.raw("received", &received).end()
}

fn content(
    prefix: &TracePrefix<'_, Python>,
    processes: &[ProcessView<'_, Python>],
    index: u32,
) -> Content {
    let only_sentence = |sentence| Content {
        sentence,
        ..Content::default()
    };
    if processes.iter().any(|process| process.durable.starts == 0) {
        return only_sentence("Not all processes have started yet.".into());
    }
    let settings = &prefix.ctx.setup;
    let stored = Vec::from_iter(processes.iter().map(stored_process));
    let view = &settings.lab.description.views[index as usize];
    let now_us = prefix
        .recent()
        .next_back()
        .map_or(0, |(_, record, _)| record.at_us);
    let call = Call::View {
        environment: Environment {
            now_us,
            ..settings.environment.clone()
        },
        view: index,
        processes: stored.iter().map(|process| process.reference()).collect(),
        messages: if view.reads_messages {
            messages_json(prefix)
        } else {
            "[]".into()
        },
    };
    let memories = Vec::from_iter(stored.iter().map(|process| process.memory));
    match settings
        .lab
        .source
        .call::<String>(&call, &memories, &Interrupt::default())
    {
        Ok(json) => serde_json::from_str(&json)
            .unwrap_or_else(|_| only_sentence("This view is too large.".into())),
        Err(failure) => only_sentence(describe_failure(view, &failure)),
    }
}

/// Replaces a process's id with the name that the user has given it.
pub(super) fn with_display_name(ctx: &Context<Python>, text: String) -> String {
    let node = ctx
        .setup
        .lab
        .processes
        .iter()
        .position(|process| process.name == text);
    node.map_or(text, |node| ctx.names[node].clone())
}

fn table_panel(ctx: &Context<Python>, view: &View, table: Table, conclusion: String) -> Panel {
    let cell = |(column, text): (usize, String)| {
        vec![match usual_hue(&text) {
            _ if column == 0 => Chip::bold(with_display_name(ctx, text)),
            Some(hue) => Chip::new(text, ChipStyle::Soft, hue),
            None => Chip::text(with_display_name(ctx, text)),
        }]
    };
    let rows = table
        .rows
        .into_iter()
        .map(|row| ChipRow::new(row.into_iter().enumerate().map(cell).collect()));
    let columns = table
        .columns
        .into_iter()
        .map(|column| with_display_name(ctx, column))
        .collect();
    Panel::Chips {
        title: view.title.clone(),
        says: view.caption.clone(),
        columns,
        rows: rows.collect(),
        conclusion,
    }
}

fn ring_panel(ctx: &Context<Python>, view: &View, ring: Ring, conclusion: String) -> Panel {
    let Ring {
        nodes, keys, down, ..
    } = ring;
    let mut details = RingDetails::default();
    details.size = ring.size;
    details.conclusion = conclusion;
    details.links = ring.links;
    details.links_label = ring.links_label;
    details.path = ring.path;
    details.path_label = ring.path_label;

    let keys = keys.into_iter().map(|key| ring_key(&nodes, key)).collect();
    let member = |RingPoint { name, at }| RingMember {
        name: with_display_name(ctx, name),
        points: vec![at],
        ..RingMember::default()
    };
    let mut members: Vec<_> = nodes.into_iter().map(member).collect();
    for (index, member) in members.iter_mut().enumerate() {
        if down.contains(&index) {
            member.says = "down".into();
            member.mark = Highlight::Bad;
        }
    }
    Panel::Ring {
        title: view.title.clone(),
        says: view.caption.clone(),
        members,
        keys,
        moves: Vec::new(),
        details,
    }
}

/// A key belongs to the first node at or after its position, clockwise.
fn ring_key(nodes: &[RingPoint], RingPoint { name, at }: RingPoint) -> RingKey {
    let owner = (0..)
        .zip(nodes.iter().map(|node| node.at))
        .min_by_key(|(_, point)| point.wrapping_sub(at));
    RingKey {
        label: name,
        at,
        walk: Vec::from_iter(owner),
        says: String::new(),
        mark: Highlight::Plain,
    }
}

pub(crate) fn panels(
    prefix: &TracePrefix<'_, Python>,
    processes: &[ProcessView<'_, Python>],
) -> Vec<Panel> {
    let panel = |(index, view)| match content(prefix, processes, index) {
        Content {
            ring: Some(ring),
            sentence,
            ..
        } => ring_panel(prefix.ctx, view, ring, sentence),
        Content {
            table, sentence, ..
        } => table_panel(prefix.ctx, view, table, sentence),
    };
    panel_views(prefix.ctx.setup.lab.description)
        .map(panel)
        .collect()
}

pub(crate) fn closing_sentence(
    prefix: &TracePrefix<'_, Python>,
    processes: &[ProcessView<'_, Python>],
) -> Option<String> {
    let views = &prefix.ctx.setup.lab.description.views;
    let index = views
        .iter()
        .rposition(|view| view.kind == ViewKind::Outcome)?;
    Some(content(prefix, processes, index as u32).sentence)
        .filter(|text| !text.is_empty())
        .map(with_full_stop)
}

/// Asks each cut that has not reached the record's lane whether its handler has passed it.
pub(crate) fn extend_cuts(cx: &HintContext<'_, Python>, cuts: &mut [CutHint]) {
    let Some(memory) = cx.note().and_then(|note| note.memory.as_deref()) else {
        return;
    };
    let settings = &cx.ctx.setup;
    let node = cx.record.node;
    for ((index, view), cut) in cut_views(settings.lab.description).zip(cuts) {
        if cut.error.is_some() || cut.first_outside.contains_key(&node) {
            continue;
        }
        let environment = Environment {
            now_us: cx.record.at_us,
            ..settings.environment.clone()
        };
        let call = Call::Cut {
            environment,
            view: index,
            node,
            memory: memory.reference(),
        };
        match settings
            .lab
            .source
            .call::<bool>(&call, &[memory], &Interrupt::default())
        {
            Ok(true) => {
                cut.first_outside.insert(node, cx.id);
            }
            Ok(false) => {}
            Err(failure) => cut.error = Some(describe_failure(view, &failure)),
        }
    }
}

pub(crate) fn usual_hue(state: &str) -> Option<Hue> {
    let is_listed = |names: &[&str]| names.iter().any(|name| name.eq_ignore_ascii_case(state));
    USUAL_STATES
        .iter()
        .find(|(_, names)| is_listed(names))
        .map(|(hue, _)| *hue)
}
