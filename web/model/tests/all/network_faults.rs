//! "Delays and failures": every action shows its consequences.

use crate::helpers::{empty_run, fields, pause_at_ms, request, textbook};
use crate::tab::Tab;
use lightcone_core::spec::Delay;
use lightcone_core::trace::RecordKind;
use lightcone_model::features::actions::faults::{FaultOption, partition_options, pause_options};
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::page::command::Command;
use lightcone_model::session::descriptions::event_table;
use lightcone_model::session::{PlayerCommand, Session};
use lightcone_spec::LinkChange;
use serde_json::json;

#[track_caller]
fn choose(tab: &mut Tab, menu: fn(&Session) -> Vec<FaultOption>, label: &str) {
    let option = menu(&tab.session())
        .into_iter()
        .find(|option| option.label == label)
        .expect(label);
    tab.run(option.command);
}

fn leaders(tab: &Tab) -> Vec<String> {
    let session = tab.session();
    let leaders = session
        .frame()
        .processes
        .iter()
        .filter(|p| p.band.is_some_and(|band| band.word == "leader"));
    leaders.map(|process| process.name.clone()).collect()
}

/// Raft's first election, shortly before its end at 900 ms.
fn after_election() -> Tab {
    let mut tab = Tab::at_start("raft-lock", "first-election");
    pause_at_ms(&mut tab, 840);
    assert_eq!(leaders(&tab), ["S2"]);
    tab
}

/// When each message that has arrived was sent, and how long it took.
fn transits_us(tab: &Tab) -> Vec<(u64, u64)> {
    let session = tab.session();
    let trace = session.run().trace();
    let receives = trace
        .records()
        .filter(|record| record.kind == RecordKind::Receive);
    let times = receives.map(|receive| (trace.record(receive.cause).at_us, receive.at_us));
    times
        .map(|(sent_us, arrived_us)| (sent_us, arrived_us - sent_us))
        .collect()
}

fn longer_delay() -> LinkChange {
    LinkChange {
        delay: Some(Delay::Uniform {
            min_us: 23_000,
            max_us: 50_000,
        }),
        ..LinkChange::default()
    }
}

fn total_loss() -> LinkChange {
    LinkChange {
        loss_ppm: Some(1_000_000),
        ..LinkChange::default()
    }
}

#[test]
fn at_the_end_a_network_setting_replays_the_run_as_a_branch() {
    for (change, name, arrivals) in [
        (longer_delay(), "delay 23–50 ms", 5),
        (total_loss(), "100% loss", 0),
    ] {
        let mut tab = textbook();
        let original = tab.hash();
        tab.run(Command::SetNetwork(change, name.into()));
        assert_eq!(
            (
                tab.session().player.playback.view_us(),
                tab.session().player.playback.is_playing()
            ),
            (0.0, true)
        );
        let effect = format!("The run plays again with {name}.");
        assert_eq!(
            tab.notice(),
            format!("{effect} The original run is kept as “main”.")
        );
        assert_eq!(tab.session().document.tree().current().name, name);
        tab.go_to_end();
        let transits = transits_us(&tab);
        assert_eq!(transits.len(), arrivals);
        assert!(
            transits.iter().all(|(_, took_us)| *took_us >= 23_000),
            "{transits:?}"
        );

        tab.run(Command::Branch(BranchCommand::Enter(0)));
        pause_at_ms(&mut tab, 175);
        assert_eq!(tab.hash(), original);
    }
}

#[test]
fn in_the_middle_a_network_setting_applies_from_then_on() {
    for (change, arrivals) in [(longer_delay(), 5), (total_loss(), 2)] {
        let mut tab = Tab::at_start("vector-clocks", "textbook");
        pause_at_ms(&mut tab, 60);
        let before = tab.trace();
        tab.run(Command::SetNetwork(change, "a worse network".into()));
        assert_eq!(tab.session().player.playback.view_us(), 60_000.0);
        tab.go_to_end();
        assert_eq!(tab.trace()[..before.len()], before);
        assert_eq!(fields(&tab, "network", "at_us"), [60_000]);
        assert_eq!(transits_us(&tab).len(), arrivals);
        for (sent_us, took_us) in transits_us(&tab) {
            let range_us = if sent_us < 60_000 {
                12_000..=26_000
            } else {
                23_000..=50_000
            };
            assert!(
                range_us.contains(&took_us),
                "sent at {sent_us} µs, took {took_us} µs"
            );
        }
    }
}

#[test]
fn a_lost_message_appears_in_the_legend_and_the_event_table() {
    let mut tab = empty_run();
    let legend_has_loss = |tab: &Tab| {
        tab.page
            .canvases
            .footer()
            .legend
            .iter()
            .any(|(_, name)| name.eq_ignore_ascii_case("lost"))
    };
    tab.run(Command::SetNetwork(total_loss(), "100% loss".into()));
    assert!(!legend_has_loss(&tab));
    request(&mut tab, "P1", "send", &json!({"to": "P2"}));
    tab.go_to_end();
    assert_eq!(fields(&tab, "drop", "data/reason"), ["loss"]);
    assert_eq!(transits_us(&tab), []);
    assert!(legend_has_loss(&tab));
    let rows = event_table(&tab.session()).rows;
    let kinds: Vec<&String> = rows
        .iter()
        .filter(|row| row[2] == "network")
        .map(|row| &row[3])
        .collect();
    assert_eq!(kinds, ["network", "drop"]);
}

#[test]
fn messages_to_a_paused_process_wait_until_it_resumes() {
    let mut tab = empty_run();
    tab.act(&json!({"pause": {"node": "P3"}}));
    request(&mut tab, "P1", "send", &json!({"to": "P3"}));
    pause_at_ms(&mut tab, 500);
    assert_eq!(tab.session().frame().processes[2].waiting, 1);
    choose(&mut tab, pause_options, "Resume P3");
    tab.go_to_end();
    assert_eq!(fields(&tab, "receive", "at_us"), [500_000]);
}

#[test]
fn only_the_isolated_process_is_cut_off_until_the_partition_heals() {
    let mut tab = empty_run();
    choose(&mut tab, partition_options, "Isolate P1");
    request(&mut tab, "P3", "multicast", &json!({}));
    tab.go_to_end();
    assert_eq!(fields(&tab, "drop", "data/reason"), ["partition"]);
    assert_eq!(fields(&tab, "receive", "node"), ["P2"]);
    tab.act(&json!({"heal": {}}));
    request(&mut tab, "P3", "send", &json!({"to": "P1"}));
    tab.wait_until_paused();
    assert_eq!(fields(&tab, "receive", "node"), ["P2", "P1"]);
}

#[test]
fn isolating_the_leader_plays_beyond_the_scenarios_end_to_a_new_leader() {
    let mut tab = after_election();
    tab.run(Command::Player(PlayerCommand::SetPace(f64::INFINITY)));
    choose(&mut tab, partition_options, "Isolate leader");
    tab.wait_until_paused();
    assert!(tab.session().is_at_end() && tab.session().player.playback.view_us() > 900_000.0);
    assert_eq!(leaders(&tab).iter().filter(|name| *name != "S2").count(), 1);
}

#[test]
fn cutting_off_a_minority_leaves_the_leader_with_a_client() {
    let mut tab = after_election();
    choose(&mut tab, partition_options, "Cut off a minority");
    let scenario = tab.scenario();
    let last = scenario["acts"]
        .as_array()
        .and_then(|actions| actions.last())
        .expect("an action");
    let groups = last["act"]["partition"]["groups"]
        .as_array()
        .expect("a partition");
    assert_eq!(
        (groups.len(), &groups[0]),
        (2, &json!(["S1", "S2", "client_A"]))
    );
}
