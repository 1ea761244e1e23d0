//! Pins what scripts find in `Run::panels` and in the page's `frame()`.
//!
//! Do not change the expectations: give the lab `Presentation::views` instead.

use crate::common::builtin_scenario;
use lightcone_core::engine::{Run, run};
use lightcone_core::labs::LABS;
use lightcone_core::trace::frame::Panel;

/// Each panel's title and tag, and a table's columns, at the end of each lab's introduction.
const RELEASED: &str = "\
vector-clocks: Clocks (table) P1, P2, P3
total-order: Hold-back queues (lists)
total-order: Deliveries (lists)
total-order: Accounts (table) balance, delivered, held, clock
causal-multicast: Held back (lists)
causal-multicast: Deliveries (lists)
causal-multicast: Vectors (table) P1, P2, P3
causal-kv: Stores (table) node1, node2, node3
causal-kv: Buffers (lists)
causal-kv: Clocks (table) node1, node2, node3
zk-lock: Queue (graph)
zk-lock: Tree (table) session, created, version, next number, watched by
zk-lock: File access log (table) result, client, token, access, ms
zk-lock: File (lists)
zk-lock: Sessions (matrix)
zk-lock: Transaction logs (matrix)
zk-lock: Epochs (table) accepted, current, round, vote, leader, clients
raft-lock: Logs (matrix)
raft-lock: Who waits for whom (graph)
raft-lock: Locks (table)
raft-lock: Votes (table) term, votedFor, yes, no
raft-lock: Failure detector (table) S1, S2, S3, S4, S5
queue: Ring (ring)
queue: Queue drinks (matrix)
queue: Queues and lag (table) served by, lag, ready, in flight, acked, dead, consumers
queue: Brokers (table) status, share, share after changes, queues served, live copies
mesi: Caches (caches)
mesi: Transitions (graph)
mesi: States (things)
mesi: Counters (table) reads, rm, writes, wm, wb, c2c, mem, interv, inv, flush, rdx, upgr
mesi: Accesses (table) access, C1, C2, C3, bus, data from, also, value, memory";

fn describe(panel: &Panel) -> String {
    let json = serde_json::to_value(panel).expect("a panel is JSON");
    let columns = if let Panel::Table { columns, .. } = panel {
        columns.join(", ")
    } else {
        String::new()
    };
    format!(
        "{} ({}) {columns}",
        panel.title(),
        json["panel"].as_str().expect("a tag")
    )
    .trim_end()
    .into()
}

fn intro(lab: &str) -> Run {
    run(builtin_scenario(lab, "intro"))
}

#[test]
fn panels_keep_their_titles_tags_and_columns() {
    let mut lines = Vec::new();
    for lab in LABS.iter().map(|lab| lab.spec().id) {
        let run = intro(lab);
        let views = run.views();
        for panel in run.panels() {
            lines.push(format!("{lab}: {}", describe(&panel)));
            // Guides name views by their titles.
            assert!(
                views.iter().any(|view| view.title() == panel.title()),
                "{lab} has no view {}",
                panel.title()
            );
        }
    }
    assert_eq!(lines, RELEASED.lines().collect::<Vec<_>>());
}

#[test]
fn a_lab_without_views_shows_its_panels() {
    let run = intro("vector-clocks");
    assert!(!run.views().is_empty());
    assert_eq!(run.views(), run.panels());
}
