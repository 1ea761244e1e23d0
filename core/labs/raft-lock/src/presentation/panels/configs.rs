//! The panel that shows which configuration each server uses.

use crate::protocol::log::config::format_servers;
use crate::protocol::{Ctx, Index, RaftLock, as_server};
use lightcone_lab_common::display::{table_panel, without_empty_columns};
use lightcone_protocol::ProcessView;
use lightcone_trace::NodeId;
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{Cell, Highlight, Panel};

/// `None` if the run neither sets nor changes its voters.
pub(super) fn view(ctx: &Ctx, servers: &[ProcessView<'_, RaftLock>]) -> Option<Panel> {
    let has_changed = |process: &ProcessView<'_, RaftLock>| process.durable.log.config_index() > 0;
    if !ctx.setup.explicit_voters && !servers.iter().any(has_changed) {
        return None;
    }

    let latest_committed = servers
        .iter()
        .filter_map(as_server)
        .map(|s| s.log.config_entry(s.commit).map_or(0, |(index, _)| index))
        .max();
    let row = |(me, process)| {
        (
            ctx.name(me).to_string(),
            row_cells(ctx, me, process, latest_committed),
        )
    };
    let table = table_panel(
        "Configurations",
        "Each server uses the latest configuration in its log (marked “c”), even if it is \
               pending (not yet known to be committed). Joint consensus needs both majorities.",
        &["Entry", "Old voters", "Voters", "Learners"],
        (0..).zip(servers).map(row),
    );
    Some(without_empty_columns(table))
}

/// `latest_committed` is the index of the latest configuration that a running server has committed.
fn row_cells(
    ctx: &Ctx,
    me: NodeId,
    process: &ProcessView<'_, RaftLock>,
    latest_committed: Option<Index>,
) -> Vec<Cell> {
    let server = as_server(process);
    let log = server.map_or(&process.durable.log, |server| &server.log);
    let index = log.config_index();
    let config = log.config_at(ctx, index);

    let entry = if index == 0 {
        "initial".into()
    } else {
        index.to_string()
    };
    let (status, mark) = match server {
        None => (", down", Highlight::Plain),
        Some(_) if Some(index) < latest_committed => (", outdated", Highlight::Behind),
        Some(server) if index > server.commit => (", pending", Highlight::Held),
        Some(_) => ("", Highlight::Plain),
    };
    let why = (mark == Highlight::Held).then_some(Topic::Held.about(me, 0));
    vec![
        Cell::marked(entry + status, mark).with_question(why),
        majority_cell(ctx, config.old_voters),
        majority_cell(ctx, config.voters),
        Cell::plain(format_servers(ctx, config.learners & !config.old_voters)),
    ]
}

fn majority_cell(ctx: &Ctx, voters: u16) -> Cell {
    let names = format_servers(ctx, voters);
    Cell::plain(match voters.count_ones() {
        0 => String::new(),
        1 => format!("{names} alone"),
        count => format!("{} of {names}", count / 2 + 1),
    })
}
