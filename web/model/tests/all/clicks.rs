//! What the user has clicked keeps its meaning when the run is edited or replayed.

use crate::helpers::{assert_contains, fields, record_id, records};
use crate::tab::Tab;
use lightcone_diagram::Caption;
use lightcone_engine::story::Story;
use lightcone_model::features::actions::faults::partition_options;
use lightcone_model::features::actions::situation_requests;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::features::experiment::ExperimentCommand;
use lightcone_model::features::script::{ScriptCommand, empty_script};
use lightcone_model::page::command::Command;
use lightcone_model::session::requests::{AutomaticRequest, common_options};
use lightcone_model::session::{DrawCommand, NameTarget, PlayerCommand, network_change_name};
use lightcone_spec::LinkChange;
use serde_json::json;

fn scripted(text: &str) -> Tab {
    let mut tab = Tab::open("");
    tab.paste(text);
    tab.go_to_end();
    tab
}

fn script_text(tab: &Tab) -> String {
    tab.session().script_text()
}

fn append(tab: &mut Tab, line: &str) {
    let text = format!("{}\n{line}", script_text(tab).trim_end());
    tab.run(ScriptCommand::Edit(text).into());
}

fn set_loss(tab: &mut Tab, percent: u32) {
    let change = LinkChange {
        loss_ppm: Some(percent * 10_000),
        ..LinkChange::default()
    };
    tab.run(Command::SetNetwork(change, network_change_name(change)));
    tab.go_to_end();
}

pub(crate) fn replay_from_the_start(tab: &mut Tab) {
    let (change, name) = tab
        .session()
        .document
        .late_network_change()
        .expect("an offer");
    tab.run(Command::ReplayWithNetwork(change, name));
}

fn partition(tab: &mut Tab, label: &str) {
    let options = partition_options(&tab.session());
    let option = options.into_iter().find(|option| option.label == label);
    tab.run(option.expect(label).command);
    tab.go_to_end();
}

/// The kinds of a process's last two records.
fn last_records_of(tab: &Tab, node: &str) -> Vec<String> {
    let trace = tab.trace();
    let own = trace.iter().filter(|record| record["node"] == node);
    let mut kinds = Vec::from_iter(own.map(|record| record["kind"].as_str().unwrap().to_string()));
    kinds.retain(|kind| kind != "drop");
    kinds.split_off(kinds.len() - 2)
}

#[test]
fn a_crash_stays_after_its_event_when_the_script_grows() {
    let script = "lab queue\np1 produce orders tea\nw1 consume";
    let printed = Tab::with_scenario(&{
        let mut scenario = scripted(script).scenario();
        scenario.as_object_mut().unwrap().remove("script");
        scenario
    });
    for mut tab in [scripted(script), printed] {
        tab.go_to_end();
        let receives = records(&tab, "receive");
        let delivery = receives.iter().find(|record| record["node"] == "w1");
        tab.run(PlayerCommand::SeekEvent(record_id(delivery.unwrap())).into());
        tab.act(&json!({"crash": {"node": "w1"}}));
        tab.go_to_end();
        assert_contains(
            &script_text(&tab),
            "as soon as w1 receive Deliver tea: crash w1",
        );

        let before = fields(&tab, "crash", "id");
        append(&mut tab, "b4 join");
        assert_ne!(fields(&tab, "crash", "id"), before);
        assert_eq!(last_records_of(&tab, "w1"), ["receive", "crash"]);

        let consumer = tab.session().run().names().iter().position(|n| n == "w1");
        for name in ["Ann", "Bea"] {
            let target = NameTarget::Process(consumer.unwrap() as u16);
            tab.run(ScriptCommand::Rename(target, name.into()).into());
        }
        assert_contains(
            &script_text(&tab),
            "as soon as Bea receive Deliver tea: crash Bea",
        );
    }
}

/// Whether the first partition cuts off the process that leads at that moment.
fn isolates_leader(tab: &mut Tab) -> (bool, String) {
    tab.go_to_end();
    let cut = records(tab, "partition").remove(0);
    tab.run(PlayerCommand::SeekEvent(record_id(&cut)).into());
    let session = tab.session();
    let mut processes = session.frame().processes.iter();
    let leader = processes.find(|process| process.band.is_some_and(|band| band.word == "leader"));
    let name = leader.unwrap().name.clone();
    (
        cut["data"]["act"]["partition"]["groups"][0] == json!([name]),
        name,
    )
}

#[test]
fn isolating_the_leader_finds_the_leader_of_another_seed() {
    let plain = json!({"format": "lightcone/1", "lab": "raft-lock", "until_ms": 900});
    for mut tab in [
        scripted("lab raft-lock\nwait 500"),
        Tab::with_scenario(&plain),
    ] {
        tab.go_to_end();
        partition(&mut tab, "Isolate leader");
        tab.reload();
        assert_contains(&script_text(&tab), "isolate leader");
        let (is_isolated, first) = isolates_leader(&mut tab);
        assert!(is_isolated);
        tab.run(BranchCommand::SetSeed("5".into()).into());
        let (is_isolated, second) = isolates_leader(&mut tab);
        assert!(is_isolated && second != first, "{first} {second}");
    }
}

#[test]
fn replaying_with_loss_moves_the_setting_to_the_start() {
    let mut tab = scripted("P1 send P2\nP2 send P3");
    assert_eq!(tab.session().document.late_network_change(), None);
    set_loss(&mut tab, 1);
    tab.wait_ms(20_000.0);
    replay_from_the_start(&mut tab);
    tab.go_to_end();
    assert_eq!(
        script_text(&tab).trim(),
        "set network.loss=0.01\nP1 send P2\nP2 send P3"
    );
    assert_eq!(records(&tab, "network").len(), 0);
    assert_eq!(tab.session().document.late_network_change(), None);

    let settings = |tab: &Tab| Caption::of(tab.session().run(), None).settings;
    assert_contains(&settings(&tab), "1% loss. No message was lost.");
    let lossy = scripted("set network.loss=1\nP1 send P2");
    assert!(!settings(&lossy).contains("No message"));
}

#[test]
fn a_minority_leaves_a_running_majority() {
    let mut tab = scripted("lab raft-lock\nseed 5\ncrash S4");
    partition(&mut tab, "Cut off a minority");
    let groups = fields(&tab, "partition", "data/act/partition/groups").remove(0);
    assert_eq!(groups[0], json!(["S1", "S4", "client_A"]));
}

#[test]
fn the_request_menu_adds_a_broker_and_acknowledges_by_hand() {
    let mut tab = scripted("lab queue\np1 produce orders tea");
    let (name, add) = situation_requests(&tab.session()).remove(0);
    assert_eq!(name, "Add broker");
    tab.run(add);
    tab.go_to_end();
    assert_contains(&script_text(&tab), "b4 join");

    let labels = |tab: &Tab| {
        let session = tab.session();
        let consumer = session.run().names().iter().position(|name| name == "w1");
        let options = common_options(&session, consumer.unwrap() as u16, None);
        Vec::from_iter(options.into_iter().map(|option| option.label))
    };
    assert_eq!(labels(&tab), ["consume from orders"]);
    let setting = AutomaticRequest::of(&tab.session()).unwrap().setting;
    tab.run(Command::SetSetupField(setting, "false".into()));
    assert_eq!(labels(&tab)[1], "acknowledge its last message");
}

#[test]
fn an_experiment_without_requests_says_so_before_it_runs() {
    let text = "lab raft-lock\nvary servers 3 5\nrepeat 300\nmeasure throughput\n";
    let mut tab = Tab::open("");
    tab.paste(text);
    let futility = tab.page.experiment.futility.clone().unwrap();
    assert_contains(&futility, "no line sends any");
    assert!(!tab.page.experiment.is_running());
    tab.run(ExperimentCommand::Type(format!("{text}client_A acquire a")).into());
    assert_eq!(tab.page.experiment.futility, None);
    assert!(tab.page.experiment.is_running());
}

#[test]
fn new_raft_runs_start_with_one_candidate() {
    let lab = lightcone_core::labs::find("raft-lock").unwrap();
    let manual = include_str!("../../../../docs/scripts.md")
        .split("```")
        .nth(1);
    let manual = manual.unwrap().split_once('\n').unwrap().1;
    let example = lab.script_profile().examples[0].text;
    for (text, elections) in [(&*empty_script(lab, None), 1), (example, 2), (manual, 2)] {
        let labels = fields(&scripted(text), "state", "label");
        let is_candidacy = |label: &&serde_json::Value| label.to_string().contains("candidate");
        assert_eq!(
            labels.iter().filter(is_candidacy).count(),
            elections,
            "{text}"
        );
    }
}

/// Clicks one of a process's entries under "Choose a request", and returns its label.
fn click_request(tab: &mut Tab, name: &str, index: usize) -> String {
    let node = tab.session().run().names().iter().position(|id| id == name);
    let option = common_options(&tab.session(), node.unwrap() as u16, None).swap_remove(index);
    tab.run(Command::Action(option.action));
    tab.wait_until_paused();
    option.label
}

#[test]
fn a_consumer_without_automatic_acks_gets_the_time_to_send_one() {
    let mut tab = scripted("lab queue\nset auto_ack=false\np1 produce orders tea");
    click_request(&mut tab, "w1", 0);
    assert_contains(tab.notice(), "w1 can now acknowledge its last message.");
    click_request(&mut tab, "w1", 1);
    assert_contains(&script_text(&tab), "\nas soon as w1 reply: ");

    // The ack still follows the delivery when that comes later.
    let slower = script_text(&tab).replace("auto_ack=false", "auto_ack=false network.delay=25");
    tab.run(ScriptCommand::Edit(slower).into());
    assert_contains(&tab.session().subtitle(), "“tea” is acknowledged");
    for step in tab.session().view.story.steps() {
        assert!(!step.event.step.says.contains("timeout"), "{step:?}");
    }

    let mut empty = scripted("lab queue\nset auto_ack=false");
    click_request(&mut empty, "w1", 0);
    assert!(empty.session().is_at_end());
}

#[test]
fn a_clicked_write_avoids_a_crashed_node() {
    let mut tab = scripted("lab causal-kv\ncrash node1");
    assert_eq!(click_request(&mut tab, "client1", 0), "put x = 1 at node3");
    assert_eq!(fields(&tab, "deliver", "node"), ["node3", "node2"]);
}

#[test]
fn draw_says_what_to_do_in_a_run_with_a_fault() {
    let mut tab = scripted("lab vector-clocks\nP1 send P2\ncrash P2");
    tab.run(Command::Draw(DrawCommand::Toggle));
    assert!(!tab.session().view.is_drawing(&tab.session().document));
    assert_contains(tab.notice(), "the buttons on the lanes");
}

#[test]
fn drawn_arrows_are_not_delayed_and_say_that_loss_spares_them() {
    let mut tab = scripted(
        "lab vector-clocks\nat 7: P1 send P2 a\nat 7: deliver P1->P2#1 in 30\n\
         at 50: P2 send P3 b\nat 50: deliver P2->P3#1 in 25",
    );
    let story = Story::of(tab.session().run());
    assert_eq!(story.title, "Two messages");
    assert!(!format!("{:?}", story.steps).contains("network"));
    assert!(!format!("{:?}", tab.scene().items).contains("delayed"));

    let change = LinkChange {
        loss_ppm: Some(500_000),
        ..LinkChange::default()
    };
    tab.run(Command::SetNetwork(change, "50% loss".into()));
    assert_contains(tab.notice(), "Click an arrow to drop it.");
}
