//! The labs' cards must agree with their fields, bands, badges and traces. Those of programs need
//! the interpreter, so their lab tests them.

use crate::common::builtin_scenario;
use lightcone_core::labs;
use lightcone_engine::explore::random_scenario;
use lightcone_engine::{Run, run};
use lightcone_test_support::cards::{card_text, check_frames};
use lightcone_test_support::scaled_cases;
use lightcone_trace::cards::{Card, CardRow, ItemStyle};
use lightcone_trace::frame::{BadgeStatus, ProcessFrame, Status};
use lightcone_trace::{NodeId, RecordKind};
use std::collections::BTreeSet;

/// A card with the other accounts of its process.
struct Shown<'a> {
    run: &'a Run,
    node: NodeId,
    card: &'a Card,
    process: &'a ProcessFrame,
}

impl Shown<'_> {
    fn optional_field(&self, name: &str) -> Option<&str> {
        let names = [name.to_string(), format!("{name} on disk")];
        let field = self
            .process
            .fields
            .iter()
            .find(|field| names.contains(&field.name));
        field.map(|field| field.value.as_str())
    }

    #[track_caller]
    fn field(&self, name: &str) -> &str {
        self.optional_field(name).expect(name)
    }

    #[track_caller]
    fn row(&self, label: &str) -> &CardRow {
        self.card
            .rows
            .iter()
            .find(|row| row.label == label)
            .expect(label)
    }

    fn texts(&self, label: &str) -> Vec<&str> {
        Vec::from_iter(self.row(label).items.iter().map(|item| item.text.as_str()))
    }

    fn vector(&self, label: &str) -> String {
        format!("({})", self.texts(label).join(","))
    }

    fn count(&self, label: &str) -> String {
        self.row(label).count.to_string()
    }

    fn state(&self) -> &str {
        self.card.state.last().map_or("", String::as_str)
    }

    fn band(&self) -> &str {
        self.process.band.map_or("", |band| band.word)
    }

    fn is_running(&self) -> bool {
        self.process.status != Status::Crashed
    }

    fn record_count(&self, kind: RecordKind) -> usize {
        let records = (0..self.run.position()).map(|id| self.run.trace().record(id));
        records
            .filter(|record| record.kind == kind && record.node == self.node)
            .count()
    }
}

/// Plays the lab's scenarios, and random runs with their settings. They must show `states`.
fn check_runs(lab: &str, states: &[&str], check: fn(&Shown<'_>)) {
    let scenarios = labs::find(lab).unwrap().spec().scenarios;
    let mut seen = BTreeSet::new();
    let mut has_crash = false;
    let random = (0..scaled_cases(800))
        .zip(scenarios.iter().cycle())
        .map(|(seed, builtin)| {
            let base = builtin_scenario(lab, builtin.id);
            random_scenario(base.lab, &base.setup, seed)
        });
    let built_in = scenarios
        .iter()
        .map(|builtin| builtin_scenario(lab, builtin.id));
    for scenario in built_in.chain(random) {
        println!("{}", scenario.to_json_line());
        let mut run = run(scenario);
        check_frames(&mut run, 50, |run, frame, cards| {
            for (node, (card, process)) in (0..).zip(cards.cards.iter().zip(&frame.processes)) {
                let shown = Shown {
                    run,
                    node,
                    card,
                    process,
                };
                check(&shown);
                assert!(shown.state().chars().count() <= 9, "{card:?}");
                seen.insert(shown.state().to_string());
                has_crash = has_crash || shown.record_count(RecordKind::Crash) > 0;
            }
        });
    }
    assert!(has_crash);
    assert!(states.iter().all(|state| seen.contains(*state)), "{seen:?}");
}

#[test]
fn vector_clocks_agree_with_the_state() {
    check_runs("vector-clocks", &[], |shown| {
        assert_eq!(shown.vector(""), shown.field("clock"));
        assert_eq!(shown.card.summary[0], shown.field("clock"));
    });
}

#[test]
fn causal_multicast_agrees_with_the_state() {
    check_runs("causal-multicast", &["Waits"], |shown| {
        assert_eq!(
            shown.vector("clock"),
            shown.field("multicasts delivered, V")
        );
        assert_eq!(shown.count("held"), shown.field("held"));
        // A direct message is delivered with a `State` record.
        let deliveries =
            shown.record_count(RecordKind::Deliver) + shown.record_count(RecordKind::State);
        assert_eq!(shown.row("delivered").count, deliveries);
        assert!(shown.state().is_empty() || shown.band() == "holds");
    });
}

#[test]
fn total_order_agrees_with_the_state() {
    check_runs("total-order", &["Waits"], |shown| {
        assert_eq!(shown.texts("clock")[0], shown.field("clock"));
        assert_eq!(shown.count("queue"), shown.field("held"));
        assert_eq!(
            shown.row("delivered").count,
            shown.record_count(RecordKind::Deliver)
        );
        if !shown.is_running() {
            return;
        }

        let awaited = shown
            .optional_field("waits for")
            .filter(|who| *who != "nobody");
        match shown.optional_field("sequencer") {
            Some(sequencer) if sequencer == shown.process.name => assert!(shown.card.is_leader),
            Some(_) => assert_eq!(shown.state() == "Waits", awaited.is_some()),
            None => {
                let state = awaited.map(|who| format!("Waits for {}", who.replace(" and", ",")));
                assert_eq!(shown.card.state.first(), state.as_ref());
            }
        }
    });
}

#[test]
fn the_store_agrees_with_the_state() {
    check_runs("causal-kv", &["Waits"], |shown| {
        if let Some(clock) = shown.optional_field("clock") {
            assert_eq!(shown.vector("clock"), clock);
        }
        if let Some(held) = shown.optional_field("held back") {
            assert_eq!(shown.count("held"), held);
            assert!(shown.state().is_empty() || held != "0");
        }
        if let Some(context) = shown.optional_field("depends on") {
            assert_eq!(shown.vector("seen"), context);
            assert_eq!(shown.state() == "Waits", shown.band() == "waits");
            let request = shown.card.connection.map(|node| {
                format!(
                    "{}: {}",
                    shown.run.names()[usize::from(node)],
                    shown.texts("asks")[0]
                )
            });
            assert_eq!(request.as_deref(), shown.optional_field("request"));
        }
    });
}

fn check_lock_client(shown: &Shown<'_>) {
    let held = Vec::from_iter(shown.field("holds").split(", ").filter(|lock| *lock != "–"));
    let row = shown.row("holds");
    let is_stale = row.items.iter().any(|item| item.style == ItemStyle::Remark);
    if is_stale && held.len() > 1 {
        assert_eq!(row.items[0].text, held.len().to_string());
    } else {
        assert_eq!(row.count - usize::from(is_stale), held.len());
        for (item, lock) in row.items.iter().zip(&held) {
            let text = lock.replace(" exclusive", "").replace("shared", "(shared)");
            assert!(
                text.contains(&format!("{} (", item.text)),
                "{item:?} is not {lock}"
            );
        }
    }

    let wants = matches!(shown.state(), "Waits" | "Asks");
    assert_eq!(
        matches!(shown.state(), "Holds" | "Shares"),
        !held.is_empty() && !wants
    );
    if let Some(server) = shown.card.connection {
        assert_eq!(
            shown.run.names()[usize::from(server)],
            shown.field("server")
        );
    }
}

fn check_raft_server(shown: &Shown<'_>) {
    let term = shown
        .optional_field("currentTerm")
        .or(shown.optional_field("term"));
    assert_eq!(Some(shown.texts("term")[0]), term);
    assert_eq!(shown.card.is_leader, shown.band() == "leader");
    let role = shown
        .state()
        .to_lowercase()
        .replace("pre-vote", "precandidate");
    assert_eq!(role, shown.band());

    let log = shown.row("log");
    assert_eq!(format!("up to {}", log.count), shown.field("log"));
    let commit: usize = shown
        .optional_field("commitIndex")
        .map_or(0, |index| index.parse().unwrap());
    for (index, entry) in (1..=log.count).rev().zip(log.items.iter().rev()) {
        assert_eq!(entry.style == ItemStyle::Filled, index <= commit);
    }

    let details = &shown.row("term").items[1..];
    if role.ends_with("candidate") {
        let votes = Vec::from_iter(
            shown
                .process
                .badges
                .iter()
                .map(|badge| badge.sign == BadgeStatus::Have),
        );
        let discs = Vec::from_iter(details.iter().map(|item| item.style == ItemStyle::Granted));
        let granted = votes.iter().filter(|vote| **vote).count();
        match votes.len() {
            ..=5 => assert_eq!(discs, votes),
            voters => {
                let noun = if shown.band() == "candidate" {
                    "votes"
                } else {
                    "pre-votes"
                };
                assert_eq!(details[0].text, format!("{granted}/{voters} {noun}"));
            }
        }
    } else if role != "leader" {
        let vote = details.first().map_or("voted for –", |item| &item.text);
        assert_eq!(vote, format!("voted for {}", shown.field("votedFor")));
    }
}

#[test]
fn raft_agrees_with_the_state() {
    check_runs(
        "raft-lock",
        &[
            "Leader",
            "Candidate",
            "Learner",
            "Non-voter",
            "Holds",
            "Waits",
        ],
        |shown| {
            if shown.process.role == "server" {
                check_raft_server(shown);
            } else if shown.is_running() {
                check_lock_client(shown);
                assert!(shown.state() != "Waits" || shown.band() == "waits for");
                assert_eq!(shown.state() == "Idle", shown.card.connection.is_none());
            }
        },
    );
}

fn check_zookeeper_server(shown: &Shown<'_>) {
    assert_eq!(
        shown.card.summary,
        [format!("epoch {}", shown.field("current epoch"))]
    );
    if let Some(zxid) = shown.texts("log").last() {
        assert_eq!(format!("up to {zxid}"), shown.field("log"));
    }
    assert_eq!(shown.card.is_leader, shown.state() == "Leading");
    assert!(shown.state() == "Syncing" || shown.state().to_lowercase() == shown.band());
    match shown.state() {
        "Following" | "Syncing" => assert_eq!(shown.texts("leader"), [shown.field("leader")]),
        "Looking" => assert_eq!(
            format!("votes for {}", shown.texts("vote")[0]),
            shown.field("leader")
        ),
        _ => {}
    }
}

#[test]
fn zookeeper_agrees_with_the_state() {
    check_runs(
        "zk-lock",
        &["Leading", "Looking", "Holds", "Waits"],
        |shown| match shown.process.role.as_str() {
            "server" => check_zookeeper_server(shown),
            "file" => {
                assert_eq!(shown.texts("counter"), [shown.field("counter")]);
                assert_eq!(shown.texts("lines"), [shown.field("lines")]);
            }
            _ if shown.is_running() => {
                check_lock_client(shown);
                assert!(shown.band() != "waits for" || shown.row("wants").count > 0);
            }
            _ => assert_eq!(shown.card.rows, []),
        },
    );
}

/// Some frame of a built-in scenario must have all of these cards at once.
#[track_caller]
fn assert_frame(lab: &str, id: &str, expected: &[&str]) {
    let mut run = run(builtin_scenario(lab, id));
    let mut previous = Vec::new();
    for position in 0..=run.trace().len() {
        run.seek(position);
        let cards = run.cards().unwrap().cards;
        let named = run.names().iter().zip(&cards);
        let texts = Vec::from_iter(named.map(|(name, card)| format!("{name} {}", card_text(card))));
        if expected
            .iter()
            .all(|card| texts.iter().any(|text| text == card))
        {
            return;
        }
        for text in texts.iter().filter(|text| !previous.contains(*text)) {
            println!("{position}: {text}");
        }
        previous = texts;
    }
    panic!("no frame has {expected:#?}");
}

#[test]
fn a_candidate_counts_its_votes_and_a_crashed_leader_has_only_its_disk() {
    assert_frame(
        "raft-lock",
        "intro-crash",
        &[
            "S1 term: <1> voted for S1 | log: <1>",
            "S5 Candidate | term: <2> ○ ● ○ ○ ● | log: [1]",
        ],
    );
}

#[test]
fn a_deadlock_shows_what_each_client_holds_and_wants() {
    assert_frame(
        "raft-lock",
        "deadlock-two",
        &[
            "client_A Waits for lock b | holds: [a] | wants: <b>",
            "client_B Asks for lock a | holds: [b] (stale) | wants: <a>",
        ],
    );
}

#[test]
fn a_lock_that_was_lost_unnoticed_has_a_remark() {
    assert_frame(
        "zk-lock",
        "two-believe",
        &[
            "c1 Holds the lock | holds: [lock] (stale) | token: 1:6",
            "c2 Holds the lock | holds: [lock] | token: 1:7",
        ],
    );
}

#[test]
fn the_leader_shows_the_queue_of_the_lock() {
    assert_frame(
        "zk-lock",
        "intro",
        &[
            "zk3 Leading, epoch 1 | queue: [c1] <c2> | log: [1:1] [1:2] [1:3] [1:4] \
             [1:5] [1:6] <1:7>",
            "c2 Waits for the lock | holds: | wants: <lock>",
            "file counter: 0 | lines: 0 | token: 1:5",
        ],
    );
}

#[test]
fn a_node_names_the_write_that_it_waits_for() {
    assert_frame(
        "causal-kv",
        "intro",
        &["node3 Waits for x = question | clock: 0 0 0 | store: | held: <y = answer>"],
    );
}

#[test]
fn a_process_names_the_multicast_that_it_waits_for() {
    assert_frame(
        "causal-multicast",
        "intro",
        &[
            "P2 clock: 1 1 0 | delivered: [question] [reply] | held:",
            "P3 Waits for question | clock: 0 0 0 | delivered: | held: <reply>",
        ],
    );
}

#[test]
fn a_queue_waits_for_an_acknowledgement() {
    assert_frame(
        "total-order",
        "intro",
        &[
            "P1 Waits for P2 | clock: 3 | queue: <A @1> <B @1> | delivered:",
            "P2 clock: 5 | queue: | delivered: [A] [B]",
        ],
    );
}
