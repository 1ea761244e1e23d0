//! The panels in their released form. The page shows the lab's views instead, but scripts read
//! these through `Run::panels` and `frame().panels`, so their titles, order, kinds, columns and
//! rows must not change.

use crate::presentation::panels::{configs, failure_detector_panel, locks, logs, votes_panel};
use crate::protocol::{Ctx, RaftLock};
use lightcone_lab_common::former_names::with_former_headings;
use lightcone_protocol::ProcessView;
use lightcone_trace::frame::Panel;

pub(crate) fn panels(ctx: &Ctx, processes: &[ProcessView<'_, RaftLock>]) -> Vec<Panel> {
    let servers = &processes[..ctx.setup.servers.count()];
    let mut panels = vec![
        logs::panel(ctx, servers),
        locks::wait_for_panel(ctx, servers),
        with_former_headings(
            locks::lock_table_panel(ctx, servers),
            &["held by", "waiting"],
        ),
        with_former_headings(
            votes_panel(ctx, servers),
            &["term", "votedFor", "yes", "no"],
        ),
        failure_detector_panel(ctx, servers),
    ];
    if let Some(panel) = configs::panel(ctx, servers) {
        panels.push(with_former_headings(
            panel,
            &["entry", "old voters", "voters", "learners"],
        ));
    }
    panels
}
