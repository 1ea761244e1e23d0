//! "Keep sending requests": what its requests show, and when it stops.

use crate::helpers::{action_count, crash, record_id, records};
use crate::tab::Tab;
use lightcone_base::clock::Relation;
use lightcone_core::labs::LABS;
use lightcone_engine::story::Story;
use lightcone_engine::traffic_pattern;
use lightcone_labs::BUILT_IN;
use lightcone_model::page::command::Command;
use lightcone_model::session::descriptions::event_description;
use lightcone_model::session::{LiveCommand, PlayerCommand, TrafficHalt};
use lightcone_program::examples;
use lightcone_spec::LinkChange;
use lightcone_trace::causality::relation;
use lightcone_trace::{Action, ActionTime, PlannedAction, RecordId};
use serde_json::{Value, json};
use std::collections::BTreeSet;

const REQUEST_COUNT: usize = 20;
/// Faster playback would start a pattern before the last one has played out.
const PACE: f64 = 4.0;

/// A lab's empty run with a fixed delay.
fn empty(lab: &str, setup: &Value) -> Tab {
    Tab::with_scenario(&json!({
        "format": "lightcone/1", "lab": lab, "setup": setup,
        "network": {"delay_ms": 10}, "until_ms": 1,
    }))
}

fn gallery(id: &str) -> Tab {
    let mut tab = Tab::open(&format!("#lab=program/{id}"));
    tab.go_to_end();
    tab
}

fn switch_on(tab: &mut Tab) {
    tab.run(PlayerCommand::SetPace(PACE).into());
    tab.run(LiveCommand::SendRequests(true).into());
}

fn actions(tab: &Tab) -> Vec<PlannedAction> {
    tab.session().run().scenario().acts.clone()
}

fn request_count(tab: &Tab) -> usize {
    let is_request = |planned: &&PlannedAction| matches!(planned.act, Action::Request(_));
    actions(tab).iter().filter(is_request).count()
}

fn halt(tab: &Tab) -> Option<TrafficHalt> {
    tab.session().player.traffic_halt(&tab.session().document)
}

/// Plays until there are `count` more requests, or until a violation or a halt prevents that.
fn send(tab: &mut Tab, count: usize) {
    let goal = request_count(tab) + count;
    switch_on(tab);
    tab.wait_until(|tab| {
        let is_stopped = !tab.session().player.playback.is_playing() || halt(tab).is_some();
        is_stopped || request_count(tab) >= goal
    });
}

/// The first twenty generated requests of a run, and what follows from them.
struct Traffic {
    tab: Tab,
    first_record: RecordId,
}

impl Traffic {
    /// Also checks what must hold in every lab.
    #[track_caller]
    fn of(mut tab: Tab) -> Traffic {
        let first_record = tab.session().run().position();
        let earlier_actions = action_count(&tab);
        let earlier_requests = request_count(&tab);
        send(&mut tab, REQUEST_COUNT);
        assert!(request_count(&tab) >= earlier_requests + REQUEST_COUNT);
        assert_eq!(records(&tab, "refused"), [Value::Null; 0]);
        assert_eq!(records(&tab, "violation"), [Value::Null; 0]);
        for planned in &actions(&tab)[earlier_actions..] {
            let action = &planned.act;
            assert!(
                matches!(action, Action::Request(_) | Action::Message { .. }),
                "{action:?}"
            );
        }

        tab.press(" ");
        let link = tab.share();
        assert_eq!(Tab::open(&link).hash(), tab.hash());
        Traffic { tab, first_record }
    }

    fn after_introduction(lab: &str) -> Traffic {
        Traffic::of(Tab::at_end(lab, "intro"))
    }

    fn ids(&self, kind: &str) -> Vec<RecordId> {
        let all = records(&self.tab, kind);
        let ids = all.iter().map(record_id);
        ids.filter(|&id| id >= self.first_record).collect()
    }

    /// How often the steps say something about the generated requests.
    fn count_told(&self, phrase: &str) -> usize {
        let s = self.tab.session();
        let story = Story::of(s.run());
        let sentences = story.steps.iter().flat_map(|step| &step.sentences);
        sentences
            .filter(|sentence| sentence.record >= self.first_record)
            .filter(|sentence| sentence.text.contains(phrase))
            .count()
    }

    fn count_events(&self, kind: &str, phrase: &str) -> usize {
        let s = self.tab.session();
        let has_phrase = |id: &RecordId| event_description(&s, *id).contains(phrase);
        self.ids(kind).into_iter().filter(has_phrase).count()
    }
}

#[test]
fn vector_clocks_get_crossing_messages_and_concurrent_local_events() {
    let traffic = Traffic::after_introduction("vector-clocks");
    let s = traffic.tab.session();
    let trace = s.run().trace();
    let are_concurrent = |a, b| relation(trace, a, b) == Some(Relation::Concurrent);
    let route = |send| {
        let message = trace.message(trace.record(send).message);
        (message.from, message.to)
    };
    let crossings = traffic
        .ids("send")
        .windows(2)
        .filter(|pair| {
            let (from, to) = route(pair[0]);
            route(pair[1]) == (to, from) && are_concurrent(pair[0], pair[1])
        })
        .count();
    assert!(crossings >= 2, "{crossings}");
    let locals = traffic.ids("local");
    assert!(are_concurrent(locals[0], locals[1]));

    // Payloads such as "hello6" and "hello7" would count as one.
    let sends = traffic.ids("send");
    let payload = |&send: &RecordId| {
        s.run()
            .message_payloads(trace.record(send).message)
            .remove(0)
    };
    let stems = BTreeSet::from_iter(
        sends
            .iter()
            .map(|send| payload(send).replace(char::is_numeric, "")),
    );
    assert_eq!(stems.len(), sends.len());
}

#[test]
fn total_order_gets_multicasts_that_tie_and_wait() {
    let traffic = Traffic::after_introduction("total-order");
    assert!(traffic.count_told("ties with") >= 3);
    assert!(traffic.count_told("waiting for") >= 3);
}

#[test]
fn every_reply_of_causal_multicast_is_held_back() {
    for tab in [
        Tab::at_end("causal-multicast", "intro"),
        empty("causal-multicast", &json!({})),
    ] {
        let traffic = Traffic::of(tab);
        assert_eq!(traffic.count_events("request", "?"), 5);
        assert_eq!(traffic.count_events("receive", "holds it back"), 5);
        assert!(traffic.count_told("concurrently") >= 3);
    }
}

#[test]
fn the_store_buffers_dependent_writes_and_holds_back_reads() {
    let traffic = Traffic::after_introduction("causal-kv");
    assert!(traffic.count_told("back, waiting for x") >= 2);
    assert!(traffic.count_told("holds back the request") >= 2);
    assert!(traffic.count_told("concurrent") >= 2);
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn zookeepers_clients_queue_to_increment_the_file() {
    let traffic = Traffic::after_introduction("zk-lock");
    assert!(traffic.count_events("reply", "increment ok") >= 10);
    assert!(traffic.count_told("is notified by a watch") >= 5);
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn rafts_clients_wait_for_each_other() {
    let traffic = Traffic::of(Tab::at_end("raft-lock", "intro-clients"));
    assert!(traffic.count_events("receive", "queued") >= 4);
    assert!(traffic.count_events("reply", "released") >= 8);
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn the_queue_delivers_again_and_is_never_polled_in_vain() {
    for (tab, consumer_count) in [
        (Tab::at_end("queue", "intro"), 1),
        (empty("queue", &json!({})), 2),
        (empty("queue", &json!({"auto_ack": false})), 2),
    ] {
        let traffic = Traffic::of(tab);
        assert!(traffic.count_told("redelivers") >= 2);
        assert_eq!(traffic.count_events("reply", "is empty"), 0);
        assert!(traffic.count_events("state", "acked") >= 4);
        let polls = |name: &&str| traffic.count_events("request", &format!("{name} gets")) > 0;
        assert_eq!(
            ["w1", "w2"].into_iter().filter(polls).count(),
            consumer_count
        );
    }
}

#[test]
fn mesi_reaches_every_state_and_evicts_a_dirty_line() {
    let by_address = json!({"size": 256, "ways": 2, "caches": 2});
    for tab in [Tab::at_end("mesi", "intro"), empty("mesi", &by_address)] {
        let traffic = Traffic::of(tab);
        for transition in ["I→E", "E→M", "M→S", "S→M", "S→I", "M→I"] {
            assert!(
                traffic.count_events("state", transition) >= 2,
                "{transition}"
            );
        }
        assert!(traffic.count_told("back to make room") >= 1);
    }
}

/// Raft is missing, because its basic switches need a crash or a lost message.
#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_basic_switch_leads_to_its_violation() {
    for (lab, switch) in [
        ("vector-clocks", "no-merge"),
        ("vector-clocks", "no-tick-on-receive"),
        ("total-order", "deliver-on-receive"),
        ("total-order", "no-acks"),
        ("total-order", "no-tiebreak"),
        ("causal-multicast", "no-buffer"),
        ("causal-kv", "no-buffer"),
        ("causal-kv", "no-client-context"),
        ("zk-lock", "sort-by-name"),
        ("queue", "ack-on-delivery"),
        ("mesi", "no-invalidate"),
        ("mesi", "exclusive-without-snoop"),
    ] {
        let mut tab = empty(lab, &json!({"broken": [switch]}));
        send(&mut tab, REQUEST_COUNT);
        let violated = Vec::from_iter(tab.session().run().violations().iter().map(|v| v.rule));
        let switches = BUILT_IN.find(lab).unwrap().spec().switches;
        let rule = switches
            .iter()
            .find(|known| known.name == switch)
            .unwrap()
            .rule;
        assert!(violated.contains(&rule), "{lab} {switch}: {violated:?}");
    }
}

#[test]
fn a_pattern_has_the_same_timing_at_any_pace() {
    let [slow, fast] = [1.0, 50.0].map(|pace| {
        let mut tab = empty("causal-multicast", &json!({}));
        switch_on(&mut tab);
        tab.run(PlayerCommand::SetPace(pace).into());
        tab.wait_until(|tab| action_count(tab) >= 3);
        let at_us = |planned: &PlannedAction| match planned.when {
            ActionTime::At(us) => us,
            ActionTime::After(_) => panic!("a generated action has a time"),
        };
        let all = actions(&tab);
        let relative =
            |planned: &PlannedAction| (at_us(planned) - at_us(&all[0]), planned.act.clone());
        Vec::from_iter(all[..3].iter().map(relative))
    });
    assert_eq!(slow, fast);
    assert!(
        slow[2].0 > 10_000,
        "the reply follows the question's arrival"
    );
}

#[test]
fn a_crash_in_the_middle_of_a_pattern_ends_it() {
    let mut tab = empty("causal-multicast", &json!({}));
    tab.run(LiveCommand::SendRequests(true).into());
    tab.wait_until(|tab| request_count(tab) == 1);
    crash(&mut tab, "P2");
    tab.wait_until(|tab| request_count(tab) >= 4);
    assert_eq!(records(&tab, "refused"), [Value::Null; 0]);
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn every_lab_copes_with_other_sizes() {
    let processes = [
        json!({"processes": 1}),
        json!({"processes": 2}),
        json!({"processes": 6}),
    ];
    let groups = ["vector-clocks", "total-order", "causal-multicast"].into_iter();
    let groups = groups.flat_map(|lab| processes.clone().map(|setup| (lab, setup)));
    let others = [
        ("causal-kv", json!({"nodes": 1, "clients": 1})),
        ("causal-kv", json!({"nodes": 5, "clients": 4})),
        ("zk-lock", json!({"servers": 1, "clients": 1})),
        ("zk-lock", json!({"clients": 5})),
        ("raft-lock", json!({"servers": 1, "clients": 1})),
        ("raft-lock", json!({"servers": 3, "clients": 5})),
        (
            "queue",
            json!({"brokers": 1, "producers": 3, "consumers": 1}),
        ),
        ("queue", json!({"storage": "shared", "consumers": 4})),
        ("mesi", json!({"caches": 8, "lines": 1})),
        ("mesi", json!({"lines": 64, "protocol": "firefly"})),
    ];
    for (lab, setup) in groups.chain(others) {
        println!("{lab} {setup}");
        Traffic::of(empty(lab, &setup));
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn crashed_and_paused_processes_get_no_requests() {
    for lab in LABS.iter().map(|lab| lab.spec().id) {
        for fault in ["crash", "pause"] {
            let mut tab = empty(lab, &json!({}));
            let operation = &tab.session().lab().spec().operations[0];
            let processes = tab.session().run().scenario().processes();
            // The queue's only producer has to stay.
            let is_victim = |role| {
                if lab == "queue" {
                    role == "consumer"
                } else {
                    operation.is_taken_by(role)
                }
            };
            let victim = processes
                .iter()
                .position(|process| is_victim(process.role))
                .unwrap();
            tab.act(&json!({fault: {"node": processes[victim].name}}));
            // The bus waits for a paused cache, so each of the other two gets stuck in one access.
            let count = if (lab, fault) == ("mesi", "pause") {
                2
            } else {
                8
            };
            send(&mut tab, count);
            assert!(request_count(&tab) >= count, "{lab} {fault}");
            for planned in actions(&tab) {
                if let Action::Request(request) = planned.act {
                    assert_ne!(usize::from(request.node), victim, "{lab} {fault}");
                }
            }
        }
    }
}

#[test]
fn a_blocked_run_says_so_and_goes_on_after_the_repair() {
    let mut tab = empty("mesi", &json!({}));
    crash(&mut tab, "bus");
    send(&mut tab, 1);
    assert_eq!(halt(&tab), Some(TrafficHalt::Blocked));
    assert_eq!(request_count(&tab), 0);
    tab.act(&json!({"restart": {"node": "bus"}}));
    assert_eq!(halt(&tab), None);
    tab.wait_until(|tab| request_count(tab) > 0);
}

fn requests_as_text(tab: &Tab) -> Vec<String> {
    let names = tab.session().run().names().to_vec();
    let requests = actions(tab)
        .into_iter()
        .filter(|planned| matches!(planned.act, Action::Request(_)));
    requests
        .map(|planned| planned.act.plain_label(&names, &|id| id.to_string()))
        .collect()
}

fn start_fresh_and_finish(tab: &mut Tab) {
    tab.run(LiveCommand::RestartTraffic.into());
    assert!(tab.session().player.sends_requests() && halt(tab).is_none());
    tab.wait_until(|tab| halt(tab) == Some(TrafficHalt::Finished));
}

#[test]
fn two_phase_commit_gets_no_request_after_its_decision_but_a_fresh_start() {
    let mut tab = gallery("two-phase-commit");
    let change = LinkChange {
        fifo: Some(true),
        duplicate_ppm: Some(1),
        ..LinkChange::default()
    };
    tab.run(Command::SetNetwork(change, "a few duplicates".into()));
    let decided = actions(&tab);
    send(&mut tab, 1);
    assert_eq!(halt(&tab), Some(TrafficHalt::Finished));
    assert!(!tab.session().player.sends_requests());
    assert_eq!(actions(&tab), decided);

    start_fresh_and_finish(&mut tab);
    assert_eq!(requests_as_text(&tab), ["coordinator: commit"]);
    assert_eq!(tab.session().document.scenario().network.duplicate_ppm, 1);
    start_fresh_and_finish(&mut tab);
    assert_eq!(
        requests_as_text(&tab),
        ["site2: abort", "coordinator: commit"]
    );
    tab.press(" ");
    let link = tab.share();
    assert_eq!(Tab::open(&link).hash(), tab.hash());

    tab.press("Control+z");
    tab.press("Control+z");
    assert_eq!(actions(&tab), decided);
}

#[test]
fn a_protocol_that_is_stuck_has_not_finished() {
    let mut tab = gallery("ricart-agrawala");
    tab.act(&json!({"network": {"loss": 1}}));
    send(&mut tab, REQUEST_COUNT);
    assert_eq!(request_count(&tab), 5);
    assert_eq!(halt(&tab), Some(TrafficHalt::Blocked));
}

#[test]
fn paxos_gets_rival_proposals() {
    let mut tab = gallery("paxos");
    start_fresh_and_finish(&mut tab);
    let proposals = requests_as_text(&tab);
    assert_eq!(
        proposals[..2],
        ["P1: propose value apple", "P2: propose value bread"]
    );
    assert_eq!(actions(&tab)[0].when, actions(&tab)[1].when);
}

#[test]
fn a_users_program_gets_every_operation_that_has_an_effect() {
    let source = "PROCESSES = 2\n\
        class Process:\n\
        \x20   def start(self):\n\
        \x20       self.phase = 0\n\
        \x20   def close(self):\n\
        \x20       if self.phase == 1:\n\
        \x20           self.phase = 2\n\
        \x20   def open(self):\n\
        \x20       print('asked')\n\
        \x20       self.phase = max(self.phase, 1)\n";
    let mut tab = Tab::open("");
    tab.open_file("door.py", source);
    tab.go_to_end();
    send(&mut tab, REQUEST_COUNT);
    assert_eq!(halt(&tab), Some(TrafficHalt::Finished));
    let mut requests = requests_as_text(&tab);
    requests.sort();
    assert_eq!(requests, ["P1: close", "P1: open", "P2: close", "P2: open"]);
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn every_gallery_program_gets_requests_that_keep_its_rules() {
    let mut finishing = Vec::new();
    for example in examples::ALL {
        let mut tab = gallery(example.id);
        if tab.session().lab().spec().operations.is_empty() {
            continue;
        }
        let has_patterns = traffic_pattern(tab.session().run(), &[0], 0).is_some();
        assert!(
            has_patterns,
            "{} needs a row with its operations",
            example.id
        );
        tab.run(LiveCommand::RestartTraffic.into());
        send(&mut tab, 8);
        assert!(request_count(&tab) > 0, "{}", example.id);
        assert_eq!(
            records(&tab, "violation"),
            [Value::Null; 0],
            "{}",
            example.id
        );
        match halt(&tab) {
            Some(TrafficHalt::Finished) => finishing.push(example.id),
            other => assert_eq!(other, None, "{}", example.id),
        }
    }
    assert_eq!(
        finishing,
        [
            "chandy-lamport",
            "chang-roberts",
            "two-generals",
            "two-phase-commit",
            "three-phase-commit",
            "paxos",
            "byzantine-generals",
            "pbft"
        ]
    );
}
