//! The panels in their released form. The page shows the lab's views instead, but scripts read
//! these through `Run::panels` and `frame().panels`, so their titles, order, kinds, columns and
//! rows must not change.

use crate::presentation::labels::{
    format_id, format_ids, format_missing, format_request, format_write,
};
use crate::presentation::panels::clocks_panel;
use crate::protocol::node::missing_dependencies;
use crate::protocol::replica::KeyVersions;
use crate::protocol::{CausalKv, Ctx, VersionId, node_state};
use lightcone_lab_common::display::mark_if;
use lightcone_lab_common::labels::{Quoting, shorten};
use lightcone_protocol::ProcessView;
use lightcone_trace::NodeId;
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{Cell, Highlight, Panel};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Maximum number of rows in the table of stores.
const KEYS_SHOWN_MAX: usize = 60;

pub(crate) fn panels(ctx: &Ctx, processes: &[ProcessView<'_, CausalKv>]) -> Vec<Panel> {
    vec![
        stores_panel(ctx, processes),
        buffers_panel(ctx, processes),
        clocks_panel(ctx, processes),
    ]
}

fn stores_panel(ctx: &Ctx, processes: &[ProcessView<'_, CausalKv>]) -> Panel {
    let nodes = &processes[..ctx.setup.nodes.count()];
    // `extend` instead of `collect`, whose sort would compile to more code than this whole
    // function.
    let mut keys: BTreeSet<&Arc<str>> = BTreeSet::new();
    keys.extend(nodes.iter().flat_map(|s| s.durable.replica.store.keys()));
    let row = |key| store_row(ctx, nodes, key);
    Panel::Table {
        title: "Stores".into(),
        says: "The value at each node, and the write it came from. Losing concurrent writes \
               follow ∥. Grey italics: another node has a newer value."
            .into(),
        columns: ctx.names[..ctx.setup.nodes.count()].to_vec(),
        rows: keys.into_iter().take(KEYS_SHOWN_MAX).map(row).collect(),
    }
}

fn store_row(
    ctx: &Ctx,
    nodes: &[ProcessView<'_, CausalKv>],
    key: &Arc<str>,
) -> (String, Vec<Cell>) {
    let slots: Vec<Option<&KeyVersions>> = nodes
        .iter()
        .map(|s| s.durable.replica.store.get(key))
        .collect();
    let newest = slots
        .iter()
        .flatten()
        .max_by_key(|slot| slot.winner.rank())
        .map(|slot| slot.winner.id());

    let mut cells = Vec::new();
    for (me, slot) in slots.into_iter().enumerate() {
        // A question about a conflict identifies the key by its position in the node's store.
        let has_conflict = slot.is_some_and(|slot| !slot.losers.is_empty());
        let store = &nodes[me].durable.replica.store;
        let item = if has_conflict {
            store.keys().position(|other| other == key)
        } else {
            None
        };
        let question = item.map(|item| Topic::Lost.about(me as NodeId, item));
        cells.push(store_cell(ctx, slot, newest).with_question(question));
    }
    (shorten(key), cells)
}

fn store_cell(ctx: &Ctx, slot: Option<&KeyVersions>, newest: Option<VersionId>) -> Cell {
    let Some(slot) = slot else {
        return Cell::marked("–", Highlight::Behind);
    };
    let winner = &slot.winner;
    let text = format!("{} · {}", winner.value_label(), format_id(ctx, winner.id()));
    if !slot.losers.is_empty() {
        return Cell::marked(
            format!("{text} ∥ {}", format_ids(ctx, &slot.loser_ids())),
            Highlight::Bad,
        );
    }
    Cell::marked(
        text,
        mark_if(newest != Some(winner.id()), Highlight::Behind),
    )
}

fn buffers_panel(ctx: &Ctx, processes: &[ProcessView<'_, CausalKv>]) -> Panel {
    Panel::Lists {
        title: "Buffers".into(),
        says: "Replicated writes and client requests that are held back, each with the writes it \
               is waiting for."
            .into(),
        lists: (0..ctx.setup.nodes.count())
            .map(|i| (ctx.names[i].clone(), held_cells(ctx, processes, i)))
            .collect(),
    }
}

/// The writes and then the requests that a node holds back, each followed by what it waits for.
fn held_cells(ctx: &Ctx, processes: &[ProcessView<'_, CausalKv>], me: usize) -> Vec<Cell> {
    let Some(node) = node_state(&processes[me]) else {
        return Vec::new();
    };
    let mut cells = Vec::new();
    for (i, held) in node.buffer.iter().enumerate() {
        let question = Topic::Held.about(me as NodeId, i);
        let version = &held.version;
        let label = format!(
            "{} {}",
            format_id(ctx, version.id()),
            format_write(version, Quoting::Off)
        );
        cells.push(Cell::marked(label, Highlight::Held).with_question(question));
        let missing = format_missing(ctx, &missing_dependencies(&node.replica, version));
        cells.push(
            Cell::marked(format!("waiting for {missing}"), Highlight::Missing)
                .with_question(question),
        );
    }

    for (i, waiter) in node.waiting.iter().enumerate() {
        let question = Topic::Waiting.about(me as NodeId, i);
        let label = format!(
            "{}: {}",
            ctx.name(waiter.client),
            format_request(&waiter.operation)
        );
        cells.push(Cell::marked(label, Highlight::Held).with_question(question));
        let missing = format_missing(ctx, &node.replica.missing(&waiter.deps));
        cells.push(
            Cell::marked(format!("waiting for {missing}"), Highlight::Missing)
                .with_question(question),
        );
    }
    cells
}
