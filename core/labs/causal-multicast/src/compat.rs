//! The panels in their released form. The page shows the lab's views instead, but scripts read
//! these through `Run::panels` and `frame().panels`, so their titles, order, kinds, columns and
//! rows must not change.

use crate::presentation::labels::short_label;
use crate::presentation::panels::vectors_panel;
use crate::protocol::{CausalMulticast, Ctx, Message, missing_dependencies};
use lightcone_lab_common::display::mark_if;
use lightcone_protocol::ProcessView;
use lightcone_trace::NodeId;
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{Cell, Highlight, Panel};

/// A panel lists only this many of the latest items, to stay readable and cheap to rebuild for
/// every frame.
const LIST_ITEMS_MAX: usize = 60;

pub(crate) fn panels(ctx: &Ctx, processes: &[ProcessView<'_, CausalMulticast>]) -> Vec<Panel> {
    vec![
        buffers_panel(ctx, processes),
        deliveries_panel(ctx, processes),
        vectors_panel(ctx, processes),
    ]
}

fn cell_text(ctx: &Ctx, message: &Message) -> String {
    match message.direct_number {
        Some(_) => format!(
            "{} (direct): {}",
            ctx.name(message.origin),
            short_label(message)
        ),
        None => format!(
            "{} #{}: {}",
            ctx.name(message.origin),
            message.seq(),
            short_label(message)
        ),
    }
}

fn buffers_panel(ctx: &Ctx, processes: &[ProcessView<'_, CausalMulticast>]) -> Panel {
    let list = |(me, name): (usize, &String)| (name.clone(), held_cells(ctx, processes, me));
    Panel::Lists {
        title: "Held back".into(),
        says: "Messages received but not yet delivered. Below each one: the components of V that \
               are still too small."
            .into(),
        lists: ctx.names.iter().enumerate().map(list).collect(),
    }
}

fn held_cells(ctx: &Ctx, processes: &[ProcessView<'_, CausalMulticast>], me: usize) -> Vec<Cell> {
    let disk = processes[me].durable;
    let mut cells = Vec::new();
    for (i, message) in disk.buffered().take(LIST_ITEMS_MAX).enumerate() {
        cells.push(
            Cell::marked(cell_text(ctx, message), Highlight::Held)
                .with_question(Topic::Held.about(me as NodeId, i)),
        );
        for m in missing_dependencies(&disk.vector, message) {
            let wait_text = format!(
                "{}: needs {}, has {}",
                ctx.name(m.component),
                m.required,
                m.actual
            );
            let question =
                Topic::Waiting.about(me as NodeId, i * ctx.processes() + usize::from(m.component));
            cells.push(Cell::marked(wait_text, Highlight::Missing).with_question(question));
        }
    }
    cells
}

fn deliveries_panel(ctx: &Ctx, processes: &[ProcessView<'_, CausalMulticast>]) -> Panel {
    let list = |(me, name): (usize, &String)| (name.clone(), delivery_cells(ctx, processes, me));
    Panel::Lists {
        title: "Deliveries".into(),
        says: "If one multicast depends on another, every process delivers them in the same \
               order. Concurrent multicasts may be delivered in any order."
            .into(),
        lists: ctx.names.iter().enumerate().map(list).collect(),
    }
}

fn delivery_cells(
    ctx: &Ctx,
    processes: &[ProcessView<'_, CausalMulticast>],
    me: usize,
) -> Vec<Cell> {
    let delivered = &processes[me].durable.delivered;
    let start = delivered.len().saturating_sub(LIST_ITEMS_MAX);
    let mut cells = Vec::new();
    if start > 0 {
        cells.push(Cell::plain(format!("{start} earlier")));
    }
    for message in delivered.iter_from(start) {
        let highlight = mark_if(usize::from(message.origin) == me, Highlight::Own);
        cells.push(Cell::marked(cell_text(ctx, message), highlight));
    }
    cells
}
