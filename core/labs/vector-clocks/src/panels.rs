//! The lab's panels.

use super::VectorClocks;
use lightcone_protocol::{Context, ProcessView};
use lightcone_trace::NodeId;
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{Cell, Highlight, Panel};

pub(super) fn panels(
    ctx: &Context<VectorClocks>,
    processes: &[ProcessView<'_, VectorClocks>],
) -> Vec<Panel> {
    let row = |(me, name): (usize, &String)| {
        let cell = |k: usize| {
            let (known, actual) = (processes[me].durable[k], processes[k].durable[k]);
            let highlight = match known.cmp(&actual) {
                _ if me == k => Highlight::Own,
                std::cmp::Ordering::Less => Highlight::Behind,
                std::cmp::Ordering::Equal => Highlight::Plain,
                std::cmp::Ordering::Greater => Highlight::Ahead,
            };
            let question =
                (highlight == Highlight::Behind).then_some(Topic::Waiting.about(me as NodeId, k));
            Cell::marked(known.to_string(), highlight).with_question(question)
        };
        (name.clone(), (0..ctx.processes()).map(cell).collect())
    };
    vec![Panel::Table {
        title: "Clocks".into(),
        says: "Each row is a process's clock: how many events of each process it knows about. \
               Grey: out of date."
            .into(),
        columns: ctx.names.clone(),
        rows: ctx.names.iter().enumerate().map(row).collect(),
    }]
}
