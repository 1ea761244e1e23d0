//! The diagram keeps its direction and its lanes while a run is edited, and when it is reopened.

use crate::helpers::{crash, link_to, saved};
use crate::sliders::delay;
use crate::tab::Tab;
use lightcone_core::labs;
use lightcone_model::features::actions::lane_actions::lane_actions;
use lightcone_model::features::script::{ScriptCommand, empty_script};
use lightcone_model::page::command::Command;
use lightcone_model::persistence::work::Kind;
use lightcone_model::session::{LiveCommand, network_change_name};
use lightcone_trace::NodeId;

/// Whether the diagram has rows, and the first process of each lane.
fn arrangement(tab: &mut Tab) -> (bool, Vec<String>) {
    // A new direction takes a frame to arrange the screen, and another to paint it.
    for _ in 0..2 {
        tab.next_frame(0.0);
    }
    let session = tab.session();
    let mut nodes = session.lanes();
    if let Some(rows) = session.rows() {
        nodes = rows.lanes().iter().map(|lane| lane.node).collect();
    } else {
        let positions = tab.page.canvases.lane_positions();
        let position = |node: &NodeId| positions[usize::from(*node)];
        nodes.retain(|node| position(node) > 0.0);
        nodes.dedup_by_key(|node| position(node));
    }
    let name = |node: NodeId| session.document.process_name(node).to_string();
    (session.shows_rows(), nodes.into_iter().map(name).collect())
}

fn new_run(lab: &str) -> Tab {
    let mut tab = Tab::open("");
    let script = empty_script(labs::find(lab).unwrap(), None);
    tab.run(ScriptCommand::Start(script).into());
    tab.run(ScriptCommand::Show { open: false }.into());
    tab
}

/// The requests on the lanes' buttons, each with its description.
fn requests(tab: &Tab) -> Vec<(String, Command)> {
    let session = tab.session();
    let nodes = session.lanes().into_iter();
    let actions = nodes.flat_map(|node| lane_actions(&session, node));
    actions
        .filter(|action| matches!(action.command, Command::LaneRequest(..)))
        .map(|action| (action.description, action.command))
        .collect()
}

fn set_delay(tab: &mut Tab, ms: u64) {
    let change = delay(ms);
    tab.run(Command::SetNetwork(change, network_change_name(change)));
    tab.go_to_end();
}

#[track_caller]
fn assert_reopens_alike(tab: &mut Tab) {
    let left = arrangement(tab);
    let mut linked = Tab::open(&tab.share());
    assert_eq!(linked.notice(), "");
    assert_eq!(arrangement(&mut linked), left, "link");
    tab.reload();
    assert_eq!(arrangement(tab), left, "reload");
    let item = link_to(&saved(&tab.browser, Kind::Run)[0]);
    assert_eq!(arrangement(&mut tab.new_tab(&item)), left, "Your work");
}

#[test]
fn a_new_run_has_a_lane_for_every_client() {
    let mut tab = new_run("zk-lock");
    let (_, lanes) = arrangement(&mut tab);
    assert_eq!(lanes[1..], ["c1", "c2", "c3", "file"]);

    tab.run(Command::SetSetupField("clients", "5".into()));
    assert_eq!(arrangement(&mut tab).1.len(), 7);
    tab.run(Command::Reset);
    assert_eq!(arrangement(&mut tab).1, lanes);
}

#[test]
fn a_run_that_is_built_by_clicks_keeps_its_arrangement() {
    for lab in ["zk-lock", "queue", "raft-lock", "causal-multicast", "mesi"] {
        let mut tab = new_run(lab);
        let start = arrangement(&mut tab);
        for click in 0..4 {
            let offered = requests(&tab);
            let (name, command) = offered[offered.len() - 1 - click % 2].clone();
            tab.run(command);
            tab.go_to_end();
            assert_eq!(arrangement(&mut tab), start, "{lab}: {name}");
        }
        set_delay(&mut tab, 30);
        assert_eq!(arrangement(&mut tab), start, "{lab}: delay");
        tab.press("Control+z");
        assert_eq!(arrangement(&mut tab), start, "{lab}: undo");
        assert_reopens_alike(&mut tab);
    }
}

#[test]
fn the_consumers_stay_after_the_first_produce_and_a_change_of_the_setup() {
    let mut tab = new_run("queue");
    let start = arrangement(&mut tab);
    assert!(start.1.contains(&"w1".into()) && start.1.contains(&"w2".into()));
    tab.perform("p1 produce orders tea");
    assert_eq!(arrangement(&mut tab), start);
    tab.run(Command::SetSetupField("auto_ack", "false".into()));
    assert_eq!(arrangement(&mut tab), start);
}

#[test]
fn an_edited_example_keeps_its_arrangement() {
    for (lab, example) in [
        ("raft-lock", "intro-election"),
        ("raft-lock", "leader-crash"),
        ("zk-lock", "intro"),
        ("queue", "intro"),
    ] {
        let mut tab = Tab::at_end(lab, example);
        let start = arrangement(&mut tab);
        set_delay(&mut tab, 40);
        assert_eq!(arrangement(&mut tab), start, "{lab} {example}");
        assert_reopens_alike(&mut tab);
    }
}

#[test]
fn a_hidden_lane_appears_when_it_is_used_and_the_example_returns_without_it() {
    let mut tab = Tab::at_end("raft-lock", "intro-election");
    let example = arrangement(&mut tab);
    assert_eq!(example.1, ["S1", "S2", "S3", "S4", "S5"]);
    crash(&mut tab, "S1");
    tab.go_to_end();
    assert_eq!(arrangement(&mut tab), example);

    tab.perform("client_A acquire db");
    let with_client = arrangement(&mut tab);
    assert!(with_client.1.contains(&"client_A".into()) && with_client.1.len() == 6);
    tab.press("Control+z");
    assert_eq!(arrangement(&mut tab), with_client);
    tab.press("Control+z");
    assert_eq!(arrangement(&mut tab), example);
    assert!(!tab.share().contains("&dir="));
}

#[test]
fn a_run_that_was_edited_while_live_reopens_with_its_time_axis() {
    let mut tab = Tab::at_end("raft-lock", "leader-crash");
    tab.run(LiveCommand::KeepRunning.into());
    tab.wait_ms(500.0);
    crash(&mut tab, "S2");
    tab.press(" ");
    assert!(!arrangement(&mut tab).0);
    assert_reopens_alike(&mut tab);
}

#[test]
fn a_link_without_an_arrangement_gets_the_automatic_one() {
    let link = "#script=lab%20queue%0Ap1%20produce%20orders%20tea&edition=5";
    let has_consumer = |link: &str| arrangement(&mut Tab::open(link)).1.contains(&"w2".into());
    assert!(!has_consumer(link));
    assert!(has_consumer(&format!("{link}&dir=right")));
    assert_eq!(
        Tab::open(&format!("{link}&dir=up")).notice(),
        "Part of the link is invalid and was ignored: “dir=up”."
    );
}
