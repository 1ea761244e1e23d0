//! How far a run goes on after an action.

use crate::helpers::{record_ms, records, shown_ms};
use crate::tab::Tab;
use lightcone_model::features::program::ProgramCommand;
use lightcone_model::page::command::Command;
use lightcone_model::session::LiveCommand;
use serde_json::{Value, json};

fn started(lab: &str, setup: &Value) -> Tab {
    let mut tab = Tab::with_scenario(
        &json!({"format": "lightcone/1", "lab": lab, "setup": setup, "until_ms": 600}),
    );
    tab.go_to_end();
    tab
}

fn play(tab: &mut Tab, line: &str) {
    tab.perform(line);
    tab.go_to_end();
}

/// The times of a process's records whose label contains `text`.
fn times_ms(tab: &Tab, kind: &str, node: &str, text: &str) -> Vec<f64> {
    let matches =
        |record: &&Value| record["node"] == node && record["label"].to_string().contains(text);
    records(tab, kind)
        .iter()
        .filter(matches)
        .map(record_ms)
        .collect()
}

#[track_caller]
fn assert_ends_soon_after(tab: &Tab, times_ms: &[f64]) {
    let end_ms = shown_ms(tab);
    assert!(
        matches!(times_ms, [ms] if end_ms - ms < 250.0),
        "{times_ms:?}, but the run ends at {end_ms} ms"
    );
}

#[test]
fn a_paused_holders_session_expires() {
    for setup in [json!({}), json!({"session_ms": 6000})] {
        let mut tab = started("zk-lock", &setup);
        for line in ["c1 lock /lock", "c2 lock /lock", "pause c1"] {
            play(&mut tab, line);
        }
        assert_ends_soon_after(&tab, &times_ms(&tab, "reply", "c2", "granted"));
    }
}

#[test]
fn a_crashed_holders_lease_expires() {
    let mut tab = started("raft-lock", &json!({"servers": 3, "lease_ms": 8000}));
    for line in ["client_A acquire a", "client_B acquire a", "crash client_A"] {
        play(&mut tab, line);
    }
    assert_ends_soon_after(&tab, &times_ms(&tab, "reply", "client_B", "granted"));
}

#[test]
fn an_isolated_server_tries_three_times_and_can_keep_running() {
    let mut tab = Tab::at_end("raft-lock", "intro");
    let elections = |tab: &Tab| times_ms(tab, "timeout", "S4", "election").len();
    let before = elections(&tab);
    play(&mut tab, "partition S4");
    assert_eq!(elections(&tab), before + 3);
    assert!(
        tab.session().can_keep_running(),
        "even with messages in transit"
    );

    play(&mut tab, "client_A acquire a");
    assert_ends_soon_after(&tab, &times_ms(&tab, "reply", "client_A", "granted"));

    let before = (elections(&tab), shown_ms(&tab));
    assert!(tab.session().can_keep_running());
    tab.run(Command::Live(LiveCommand::KeepRunning));
    tab.wait_until(|tab| elections(tab) > before.0);
    tab.press(" ");
    tab.press("Control+z");
    assert_eq!((elections(&tab), shown_ms(&tab)), before);
}

#[test]
fn a_programs_scenario_lasts_until_it_has_settled_unless_it_sets_an_end() {
    let program = "
PROCESSES = 2
class Process:
    def start(self):
        timer('slow', 2500)
    def after_slow(self):
        deliver('done')
def finally_fine(processes):
    return True
def scenario_waits():
    settle(200)
";
    for (ending, deliveries, unchecked) in [("", 2, 0), ("    until(1000)\n", 0, 1)] {
        let mut tab = Tab::open("");
        tab.run(Command::Program(ProgramCommand::Open(format!(
            "{program}{ending}"
        ))));
        tab.go_to_end();
        assert_eq!(records(&tab, "deliver").len(), deliveries);
        assert_eq!(tab.session().run().unchecked_rules().len(), unchecked);

        let mut saved = tab.session().document.scenario();
        saved.until_us = 1_000_000;
        tab.open_file("saved.lightcone.json", saved.to_json());
        tab.go_to_end();
        assert_eq!(
            records(&tab, "deliver").len(),
            0,
            "a saved run keeps its end"
        );
    }
}

#[test]
fn later_random_losses_are_not_waited_for() {
    let scenario = json!({"format": "lightcone/1", "lab": "raft-lock", "setup": {"servers": 3}, "network": {"loss": 0.2}});
    let mut tab = Tab::with_scenario(&scenario);
    tab.go_to_end();
    play(&mut tab, "client_A acquire a");
    assert_ends_soon_after(&tab, &times_ms(&tab, "reply", "client_A", "granted"));
}
