//! The views and charts of the Raft and MESI labs, and helpers that read any lab's.

use crate::helpers::{assert_contains, pause_at_ms, view_table};
use crate::tab::Tab;
use lightcone_analysis::time_series::{self, Chart};
use lightcone_core::trace::frame::{Highlight, Panel};
use lightcone_model::features::export::QuickExport;
use lightcone_model::page::command::Command;
use lightcone_trace::frame::MachineTransition;

pub(crate) fn open_at(lab: &str, scenario: &str, ms: u32) -> Tab {
    let mut tab = Tab::at_start(lab, scenario);
    pause_at_ms(&mut tab, ms);
    tab
}

pub(crate) fn view(tab: &Tab, title: &str) -> Panel {
    tab.session()
        .document
        .panels()
        .iter()
        .find(|panel| panel.title() == title)
        .expect("the lab has this view")
        .clone()
}

/// The only chart with these words in its title.
#[track_caller]
pub(crate) fn chart(tab: &Tab, words: &str) -> Chart {
    let session = tab.session();
    let mut charts = time_series::charts(session.run(), session.end_us() as u64);
    charts.retain(|chart| chart.title.contains(words));
    assert_eq!(charts.len(), 1, "{words}");
    charts.remove(0)
}

/// The edges of the state diagram, such as `EM`, with their labels and highlights.
fn transitions(tab: &Tab) -> Vec<(String, String, Highlight)> {
    let Panel::Graph { nodes, edges, .. } = view(tab, "Transitions") else {
        panic!("the lab has a graph")
    };
    let letter = |node: u16| &nodes[usize::from(node)].label[..1];
    edges
        .into_iter()
        .map(|edge| {
            (
                [edge.from, edge.to].map(letter).concat(),
                edge.label,
                edge.mark,
            )
        })
        .collect()
}

fn latest_transitions(tab: &Tab) -> Vec<String> {
    let latest = transitions(tab)
        .into_iter()
        .filter(|(.., mark)| *mark == Highlight::Own);
    latest
        .map(|(states, label, _)| format!("{states} {label}"))
        .collect()
}

#[test]
fn the_state_diagram_has_every_change_of_state_and_highlights_the_latest() {
    let mut tab = open_at("mesi", "all-states", 45);
    assert_eq!(latest_transitions(&tab), ["EM C1: PrWr"]);
    pause_at_ms(&mut tab, 135);
    assert_eq!(latest_transitions(&tab), ["MI C2: BusRdX"]);
    let Panel::Graph {
        machine: Some(machine),
        ..
    } = view(&tab, "Transitions")
    else {
        panic!("the graph has a full form")
    };
    let letters = |edge: &MachineTransition| {
        [edge.from, edge.to]
            .map(|state| machine.states[state].letter)
            .concat()
    };
    let full = Vec::from_iter(
        machine
            .transitions
            .iter()
            .map(|edge| format!("{} {}", letters(edge), edge.label)),
    );
    for edge in [
        "MI BusRdX / Flush",
        "MM PrWr / –",
        "EE PrRd / –",
        "SS PrRd / –",
    ] {
        assert!(full.iter().any(|other| other == edge), "{full:?}");
    }
    let mut all: Vec<_> = transitions(&tab)
        .into_iter()
        .map(|(states, ..)| states)
        .collect();
    all.sort();
    assert_eq!(
        all,
        ["EI", "EM", "ES", "IE", "IM", "IS", "MI", "MS", "SI", "SM"]
    );
}

#[test]
fn the_msi_state_diagram_has_three_states() {
    let tab = open_at("mesi", "without-e", 30);
    assert!(matches!(view(&tab, "Transitions"), Panel::Graph { nodes, .. } if nodes.len() == 3));
    assert_eq!(latest_transitions(&tab), ["IS C1: PrRd"]);
}

#[test]
fn an_illegal_transition_is_marked() {
    let tab = open_at("mesi", "broken-no-invalidate", 75);
    let illegal = transitions(&tab)
        .into_iter()
        .filter(|(.., mark)| *mark == Highlight::Bad);
    assert_eq!(
        illegal.map(|(states, ..)| states).collect::<Vec<_>>(),
        ["SS"]
    );
}

#[test]
fn padding_cures_false_sharing() {
    let has_false_sharing = |scenario| {
        let tab = open_at("mesi", scenario, 260);
        let Panel::Caches { caches, .. } = view(&tab, "Caches") else {
            panic!("the view has caches")
        };
        caches
            .iter()
            .flat_map(|cache| &cache.sets)
            .flat_map(|set| &set.places)
            .any(|way| way.shared_falsely.is_some())
    };
    assert_eq!(
        ["false-sharing", "false-sharing-cured"].map(has_false_sharing),
        [true, false]
    );
}

#[test]
fn charts_follow_the_cursor_and_the_csv_has_a_column_per_series() {
    let mut tab = Tab::at_start("mesi", "false-sharing");
    for (ms, misses) in [(260, 6), (90, 1)] {
        pause_at_ms(&mut tab, ms);
        let lines = chart(&tab, "Misses so far by their cause").lines;
        let legend: Vec<_> = lines.iter().map(|line| (line.name, line.now)).collect();
        assert_eq!(
            legend,
            [
                ("no sharing", Some(2)),
                ("true sharing", Some(0)),
                ("false sharing", Some(misses))
            ]
        );
    }

    tab.run(Command::QuickExport(QuickExport::Metrics));
    let (_, csv) = tab.take_download();
    let rows: Vec<Vec<_>> = csv.lines().map(|line| line.split(',').collect()).collect();
    assert!(rows.iter().all(|row| row.len() == rows[0].len()));
    for name in [
        "Bus transactions so far BusUpgr",
        "Changes of state so far I→M",
        "Lines held in memory",
    ] {
        assert!(rows[0].contains(&name), "{name}");
    }
    let column = rows[0]
        .iter()
        .position(|name| *name == "Misses so far by their cause false sharing");
    let column = column.expect("false sharing has a column");
    assert_eq!(
        rows.iter()
            .map(|row| row[column])
            .rfind(|value| !value.is_empty()),
        Some("1")
    );
}

#[test]
fn raft_has_charts_for_elections_commits_locks_and_leadership() {
    let tab = open_at("raft-lock", "load", 2500);
    let points = |title| chart(&tab, title).lines[0].values.iter().flatten().count();
    for title in [
        "Without a leader",
        "From asking for a lock",
        "Deadlocks found",
        "for each command",
        "Followed by a majority",
    ] {
        assert!(points(title) > 0, "{title}");
    }
    assert!(points("From append to commit") > 1);
}

#[test]
fn impossible_raft_logs_open_with_a_warning() {
    let scenario = r#"{"format": "lightcone/1", "lab": "raft-lock",
        "setup": {"servers": 3, "logs": {"S1": [1, 1], "S2": [1, 1], "S3": [1, 2]}}}"#;
    let mut tab = Tab::at_start("raft-lock", "intro");
    tab.open_file("logs.json", scenario);
    assert_contains(
        tab.notice(),
        "no majority could have elected a leader of term 2",
    );
    assert_eq!(tab.scenario()["setup"]["logs"]["S3"][1], 2);
    assert_contains(
        Tab::open(&tab.share()).notice(),
        "no majority could have elected a leader of term 2",
    );
}

#[test]
fn votes_and_logs_share_one_entry_of_the_menu() {
    let views = Tab::at_start("raft-lock", "intro").page.offered_views();
    let mut offered = Vec::from_iter(views.iter().map(|view| view.title()));
    offered.retain(|title| title.contains("Votes") || title.contains("Logs"));
    assert_eq!(offered, ["Votes and logs"]);
}

#[test]
fn deliveries_say_that_orders_differ_only_if_two_multicasts_are_swapped() {
    let conclusion = |network: &str| {
        let mut tab = Tab::open("");
        tab.paste(&format!(
            "lab causal-multicast\n{network}\nat 10: P1 multicast a\nat 10: P2 multicast b\nuntil 100"
        ));
        tab.go_to_end();
        view_table(&tab, "Deliveries").conclusion
    };
    assert_eq!(
        conclusion("network loss=1"),
        "The processes have delivered different multicasts so far."
    );
    assert_eq!(
        conclusion("network delay=20"),
        "The orders differ. This is allowed only for concurrent multicasts."
    );
}
