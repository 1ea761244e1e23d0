//! The panel that shows each node's values.

use crate::protocol::CausalKv;
use crate::protocol::replica::KeyVersions;
use lightcone_base::clock::format_vector;
use lightcone_lab_common::chips::{ROWS_MAX, process_header};
use lightcone_lab_common::held_back::ItemHues;
use lightcone_lab_common::labels::join_names;
use lightcone_lab_common::user_text::cell_text;
use lightcone_protocol::{ProcessView, TracePrefix};
use lightcone_trace::NodeId;
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{Chip, ChipRow, ChipStyle, Panel};
use std::collections::BTreeSet;
use std::sync::Arc;

/// More keys than this do not fit side by side, so they become the rows.
const KEY_COLUMNS_MAX: usize = 4;

/// `latest` is the node that has applied the latest write.
pub(super) fn panel(
    prefix: &TracePrefix<'_, CausalKv>,
    nodes: &[ProcessView<'_, CausalKv>],
    hues: &ItemHues,
    latest: Option<NodeId>,
) -> Panel {
    let ctx = prefix.ctx;
    let limit = prefix.row_limit(ROWS_MAX);
    // `extend` instead of `collect`, whose sort would compile to more code than this whole
    // function.
    let mut keys: BTreeSet<&Arc<str>> = BTreeSet::new();
    keys.extend(
        nodes
            .iter()
            .flat_map(|node| node.durable.replica.store.keys()),
    );
    let all: Vec<NodeId> = (0..nodes.len() as NodeId).collect();
    let cell = |me: NodeId, key: &Arc<str>| value_cell(nodes, hues, me, key);
    let clock = |me: NodeId| {
        vec![Chip::text(format_vector(
            &nodes[usize::from(me)].durable.replica.clock,
        ))]
    };
    let mut columns = Vec::new();
    let mut rows = Vec::new();
    if keys.len() <= KEY_COLUMNS_MAX {
        columns.extend(
            ["Node".into()]
                .into_iter()
                .chain(keys.iter().map(|key| cell_text(key)))
                .chain(["Clock".into()]),
        );
        for &me in &all {
            let values = keys.iter().map(|key| cell(me, key));
            let cells = [process_header(ctx, nodes, me)]
                .into_iter()
                .chain(values)
                .chain([clock(me)])
                .collect();
            rows.push(ChipRow {
                cells,
                is_current: latest == Some(me),
                event: None,
            });
        }
    } else {
        columns.extend(
            ["Key".into()]
                .into_iter()
                .chain(ctx.names[..nodes.len()].iter().cloned()),
        );
        let row = |header: Chip, cell: &dyn Fn(NodeId) -> Vec<Chip>| {
            ChipRow::new(
                [vec![header]]
                    .into_iter()
                    .chain(all.iter().map(|&me| cell(me)))
                    .collect(),
            )
        };
        rows.push(row(Chip::muted("Clock"), &clock));
        rows.extend(
            keys.iter()
                .take(limit)
                .map(|key| row(Chip::bold(cell_text(key)), &|me| cell(me, key))),
        );
    }
    let mut conclusion = format!(
        "A clock counts the writes applied from {}.",
        join_names(ctx, &all, "and")
    );
    if keys.len() > limit {
        conclusion += &format!(" Only the first {limit} keys are shown.");
    }
    let caption = "The value at each node, in the colour of the write that it came from.".into();
    Panel::Chips {
        title: "Stores".into(),
        says: caption,
        columns,
        rows,
        conclusion,
    }
}

fn value_cell(
    nodes: &[ProcessView<'_, CausalKv>],
    hues: &ItemHues,
    me: NodeId,
    key: &Arc<str>,
) -> Vec<Chip> {
    let store = &nodes[usize::from(me)].durable.replica.store;
    let Some(KeyVersions { winner, losers, .. }) = store.get(key) else {
        return vec![Chip::muted("No value")];
    };
    let mut chips = vec![Chip::new(
        winner.value_label(),
        ChipStyle::Soft,
        hues.of(winner.id()),
    )];
    for loser in losers {
        let question = store
            .keys()
            .position(|other| other == key)
            .map(|item| Topic::Lost.about(me, item));
        let text = format!("{} loses", loser.value_label());
        chips.push(Chip::new(text, ChipStyle::Dashed, hues.of(loser.id())).with_question(question));
    }
    let elsewhere = nodes
        .iter()
        .filter_map(|node| Some(&node.durable.replica.store.get(key)?.winner));
    if let Some(best) = elsewhere
        .filter(|other| other.rank() > winner.rank())
        .max_by_key(|other| other.rank())
    {
        // Of two concurrent writes, neither is older.
        let is_overwritten = best.deps[usize::from(winner.origin)] >= winner.seq;
        chips.push(Chip::muted(if is_overwritten {
            "outdated"
        } else {
            "will lose"
        }));
    }
    chips
}
