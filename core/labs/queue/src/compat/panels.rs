//! The panels in their released form. The page shows the lab's views instead, but scripts read
//! these through `Run::panels` and `frame().panels`, so their titles, order, kinds, columns and
//! rows must not change.

use crate::presentation::panels::{queues, ring};
use crate::protocol::{Ctx, Queue};
use lightcone_lab_common::former_names::with_former_headings;
use lightcone_protocol::ProcessView;
use lightcone_trace::frame::Panel;

pub(crate) fn panels(ctx: &Ctx, processes: &[ProcessView<'_, Queue>]) -> Vec<Panel> {
    let mut panels = vec![ring::panel(ctx, processes)];
    panels.extend(queues::queue_panels(ctx, processes));
    panels.push(with_former_headings(
        queues::lag_panel(ctx, processes),
        &[
            "served by",
            "lag",
            "ready",
            "in flight",
            "acked",
            "dead",
            "consumers",
        ],
    ));
    panels.push(with_former_headings(
        ring::brokers_panel(ctx, processes),
        &[
            "status",
            "share",
            "share after changes",
            "queues served",
            "live copies",
        ],
    ));
    panels
}
