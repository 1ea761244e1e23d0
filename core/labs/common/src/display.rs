//! Parts of labels, fields and panels that the built-in labs share.

use lightcone_base::json::quote;
use lightcone_protocol::{Context, Protocol};
use lightcone_spec::{Aggregation, Series};
use lightcone_trace::NodeId;
use lightcone_trace::frame::{Cell, Highlight, Panel};
use std::borrow::Borrow;

/// A number or a JSON text, or `null`.
pub fn or_null(json: Option<impl ToString>) -> String {
    json.map_or_else(|| "null".into(), |json| json.to_string())
}

pub fn node_json<P: Protocol>(ctx: &Context<P>, node: Option<NodeId>) -> String {
    or_null(node.map(|node| quote(ctx.name(node))))
}

/// `P1, P2, P3`.
pub fn list_names<P: Protocol>(
    ctx: &Context<P>,
    nodes: impl IntoIterator<Item: Borrow<NodeId>>,
) -> String {
    let names = nodes.into_iter().map(|node| ctx.name(*node.borrow()));
    Vec::from_iter(names).join(", ")
}

pub fn list_or_dash(items: impl IntoIterator<Item: Borrow<str>>) -> String {
    let items = Vec::from_iter(items);
    if items.is_empty() {
        "–".into()
    } else {
        items.join(", ")
    }
}

pub fn names_or_dash<P: Protocol>(
    ctx: &Context<P>,
    nodes: impl IntoIterator<Item = NodeId>,
) -> String {
    list_or_dash(nodes.into_iter().map(|node| ctx.name(node)))
}

pub fn mark_if(condition: bool, mark: Highlight) -> Highlight {
    if condition { mark } else { Highlight::Plain }
}

/// A table with fixed columns.
pub fn table_panel(
    title: &str,
    caption: &str,
    columns: &[&str],
    rows: impl IntoIterator<Item = (String, Vec<Cell>)>,
) -> Panel {
    Panel::Table {
        title: title.into(),
        says: caption.into(),
        columns: columns.iter().map(ToString::to_string).collect(),
        rows: Vec::from_iter(rows),
    }
}

/// A table without the columns that say nothing in any row.
pub fn without_empty_columns(mut panel: Panel) -> Panel {
    if let Panel::Table { columns, rows, .. } = &mut panel {
        for column in (0..columns.len()).rev() {
            if rows.iter().all(|(_, cells)| cells[column].text.is_empty()) && !rows.is_empty() {
                columns.remove(column);
                for (_, cells) in rows.iter_mut() {
                    cells.remove(column);
                }
            }
        }
    }
    panel
}

/// A chart with one line.
pub const fn series(title: &'static str, unit: &'static str, fold: Aggregation) -> Series {
    Series {
        title,
        line: "",
        unit,
        fold,
    }
}

/// One line of a chart that counts events.
pub const fn running_total(title: &'static str, line: &'static str) -> Series {
    Series {
        line,
        ..series(title, "", Aggregation::Total)
    }
}
