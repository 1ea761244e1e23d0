//! Running and undoing a load test.

use crate::helpers::{action_count, record_ms, records};
use crate::tab::Tab;
use lightcone_model::command::Command;
use lightcone_model::load_test::{LoadTestCommand, LoadTestStatus};
use serde_json::json;

fn start_load(count: u64) -> Tab {
    let scenario = json!({"format": "lightcone/1", "lab": "mesi", "network": {"delay_ms": 2}, "until_ms": 100});
    let mut tab = Tab::with_scenario(&scenario);
    let workload = json!({"workload": {"op": "access", "nodes": ["C1", "C2", "C3"], "count": count, "every_ms": 5}});
    tab.run(Command::LoadTest(LoadTestCommand::Start {
        actions: vec![workload.to_string()],
        at_full_speed: true,
    }));
    tab
}

fn status_and_replies(tab: &Tab) -> (LoadTestStatus, u64) {
    let session = tab.session();
    let load = session.load_test().expect("a load test has started");
    (load.status, load.counts.answered)
}

#[test]
fn a_load_extends_the_scenario_to_its_last_reply_and_is_one_undo_step() {
    let mut tab = start_load(300);
    tab.wait_until(|tab| !tab.session().is_load_test_running());
    assert_eq!(status_and_replies(&tab), (LoadTestStatus::Finished, 300));
    assert_eq!(action_count(&tab), 1);
    assert_eq!(tab.scenario()["acts"][0]["act"]["workload"]["count"], 300);
    let last_reply_ms = record_ms(&records(&tab, "reply")[299]);
    assert!(tab.scenario()["until_ms"].as_f64().unwrap() >= last_reply_ms);

    tab.press("Control+z");
    assert_eq!((action_count(&tab), records(&tab, "request").len()), (0, 0));
}

#[test]
fn a_load_takes_several_frames_and_can_be_stopped_and_continued() {
    let mut tab = start_load(600);
    tab.run(Command::LoadTest(LoadTestCommand::Stop));
    let (_, replies) = status_and_replies(&tab);
    assert!((1..600).contains(&replies), "{replies}");
    tab.wait_ms(500.0);
    assert_eq!(status_and_replies(&tab), (LoadTestStatus::Paused, replies));

    tab.run(Command::LoadTest(LoadTestCommand::Resume));
    tab.wait_until(|tab| !tab.session().is_load_test_running());
    assert_eq!(status_and_replies(&tab), (LoadTestStatus::Finished, 600));
}
