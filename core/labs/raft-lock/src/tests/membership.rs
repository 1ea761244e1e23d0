//! Exact cases of membership changes, including some from the issue trackers of other
//! implementations.

use super::{parse, play, trace_lines};
use crate::spec::SPEC;
use lightcone_engine::Run;
use lightcone_engine::explore::run_and_settle;
use lightcone_scenario::Scenario;
use lightcone_test_support::{scaled_cases, valid_scenario};
use lightcone_trace::frame::Panel;
use lightcone_trace::{ActionTime, PlannedAction, RecordKind};

fn builtin_scenario(id: &str) -> Scenario {
    parse(&SPEC.scenario(id).expect(id).json()).expect(id)
}

fn run_without_violations(scenario: Scenario) -> Run {
    let run = run_and_settle(scenario);
    assert!(run.violations().is_empty(), "{:?}", run.violations());
    run
}

/// Elects S1, then plays console lines at the given milliseconds. Every rule must hold.
fn run_script(setup: &str, actions: &[(u64, &str)]) -> Run {
    let text = format!(
        r#"{{"format":"lightcone/1","lab":"raft-lock","setup":{{{setup}}},"network":{{"delay_ms":10}},"until_ms":4000,
        "acts":[{{"at_ms":10,"act":{{"timeout":{{"node":"S1","timer":"election"}}}}}}]}}"#
    );
    let mut scenario = valid_scenario(parse, &text);
    for (ms, line) in actions {
        let act = scenario.read_line(line).expect(line);
        scenario.acts.push(PlannedAction {
            when: ActionTime::At(ms * 1_000),
            act,
        });
    }
    run_without_violations(scenario)
}

/// The labels of one kind of record at a process that contain `part`, up to 4 s.
fn labels_containing(run: &Run, node: &str, kind: RecordKind, part: &str) -> Vec<String> {
    let is_match = |id: &u32| {
        let record = run.trace().record(*id);
        record.kind == kind
            && record.at_us < 4_000_000
            && run.names()[usize::from(record.node)] == node
    };
    run.trace()
        .ids()
        .filter(is_match)
        .map(|id| run.label(id))
        .filter(|label| label.contains(part))
        .collect()
}

fn applied_configs(run: &Run, node: &str) -> Vec<String> {
    labels_containing(run, node, RecordKind::Deliver, "voters")
}

fn replies(run: &Run, node: &str) -> Vec<String> {
    labels_containing(run, node, RecordKind::Reply, "")
}

fn was_leader(run: &Run, node: &str) -> bool {
    !labels_containing(run, node, RecordKind::State, "leader").is_empty()
}

#[test]
fn joint_consensus_can_replace_every_server_and_keeps_the_locks() {
    let actions = [
        (70, "client_A acquire a"),
        (200, r#"PUT S1 /members {"voters":["S4","S5"]}"#),
        (900, "client_B acquire a"),
    ];
    let run = run_script(r#""voters":3"#, &actions);
    let steps = [
        "3: voters S1, S2, S3; learners S4, S5",
        "4: old voters S1, S2, S3; new voters S4, S5",
        "5: voters S4, S5",
    ];
    assert_eq!(applied_configs(&run, "S4"), steps);
    assert_eq!(replies(&run, "S1"), ["change: done"]);
    assert_eq!(replies(&run, "client_A"), ["a granted"]);
    assert_eq!(
        labels_containing(&run, "S4", RecordKind::Deliver, "client_B acquires").len(),
        1
    );
    assert_eq!(replies(&run, "client_B"), [""; 0]);
}

#[test]
fn single_changes_add_first_and_remove_the_leader_last() {
    let run = run_script(
        r#""voters":2,"membership":"single""#,
        &[(100, r#"S1 reconfigure voters=["S3"]"#)],
    );
    assert_eq!(
        applied_configs(&run, "S3"),
        [
            "2: voters S1, S2; learner S3",
            "3: voters S1, S2, S3",
            "4: voters S1, S3",
            "5: voters S3"
        ]
    );
    assert!(was_leader(&run, "S3"));
}

#[test]
fn impossible_changes_are_refused() {
    let actions = [
        (100, "DELETE S1 /members/S1"),
        (110, "S2 add_server self"),
        (120, "crash S2"),
        (130, r#"POST S1 /members {"server":"S2"}"#),
        (140, "S1 add_server S3"),
        (150, "S1 transfer S2"),
    ];
    let run = run_script(r#""voters":1"#, &actions);
    assert_eq!(
        replies(&run, "S1"),
        [
            "change: last voter",
            "change: busy",
            "transfer to S2: not a voter",
            "change: timed out"
        ]
    );
    assert_eq!(replies(&run, "S2"), ["change: not the leader"]);
    assert_eq!(applied_configs(&run, "S1"), ["2: voters S1; learner S2"]);
    for line in [
        "reconfigure voters=[]",
        r#"reconfigure voters=["client_A"]"#,
        "reconfigure voters=3",
        "add_server client_A",
    ] {
        assert!(
            run.scenario().read_line(&format!("S1 {line}")).is_err(),
            "{line}"
        );
    }
}

#[test]
fn a_snapshot_carries_the_configuration_across_a_restart() {
    let actions = [
        (100, "S1 add_server S2"),
        (300, "S1 add_server S3 learner"),
        (600, "crash S3"),
        (610, "restart S3"),
        (611, "S3 metrics"),
    ];
    let run = run_script(r#""voters":1,"snapshot_every":1"#, &actions);
    assert!(!labels_containing(&run, "S3", RecordKind::Persist, "installed").is_empty());
    let metrics = trace_lines(&run)
        .into_iter()
        .rfind(|line| line["kind"] == "reply")
        .expect("a reply");
    assert_eq!(
        metrics["data"]["configuration"],
        serde_json::json!({"voters":["S1","S2"],"old_voters":[],"learners":["S3"]})
    );
}

#[test]
fn the_panel_shows_both_majorities_until_the_entry_is_overwritten() {
    let mut run = run_without_violations(builtin_scenario("joint-partition"));
    let mut row = |at_us| {
        run.seek_time(at_us, u32::MAX);
        let view = run
            .views()
            .into_iter()
            .find(|view| view.title() == "Configurations");
        let Some(Panel::Table { columns, rows, .. }) = view else {
            panic!("a table")
        };
        // The view leaves out empty columns.
        ["Entry", "Old voters", "Voters", "Learners"].map(|heading| {
            let column = columns.iter().position(|column| column == heading);
            column.map_or(String::new(), |column| rows[2].1[column].text.clone())
        })
    };
    assert_eq!(
        row(250_000),
        [
            "3, pending",
            "2 of S1, S2, S3",
            "3 of S1, S2, S3, S4, S5",
            ""
        ]
    );
    assert_eq!(row(600_000), ["2", "", "2 of S1, S2, S3", "S4, S5"]);
}

#[test]
fn majorities_that_do_not_overlap_grant_a_lock_twice() {
    for (id, grants) in [
        ("joint-partition", 0),
        ("broken-joint", 1),
        ("broken-overlap", 1),
    ] {
        let run = play(&builtin_scenario(id).to_json());
        assert_eq!(replies(&run, "client_A"), ["a granted"], "{id}");
        assert_eq!(
            labels_containing(&run, "client_B", RecordKind::Reply, "granted").len(),
            grants,
            "{id}"
        );
    }
}

#[test]
fn catching_up_first_keeps_the_cluster_available() {
    let granted_us = |id| {
        let all = trace_lines(&play(&builtin_scenario(id).to_json()));
        all.iter()
            .find(|line| line["kind"] == "reply" && line["node"] == "client_A")
            .and_then(|line| line["at_us"].as_u64())
    };
    assert_eq!(granted_us("add-server"), Some(165_000));
    assert!(granted_us("broken-catch-up") > Some(250_000));
}

/// atomix/copycat issue 23, databendlabs/openraft pull request 2051.
#[test]
fn a_change_before_the_first_commit_of_a_term_loses_a_committed_entry() {
    let run = play(&builtin_scenario("broken-early-change").to_json());
    assert_eq!(replies(&run, "S2"), ["change: done"]);
    assert!(
        run.violations()
            .iter()
            .any(|violation| violation.rule == "leader-completeness")
    );
    assert_eq!(
        replies(
            &run_without_violations(builtin_scenario("early-change")),
            "S2"
        ),
        ["change: unknown"]
    );
}

/// etcd-io/etcd pull request 10998.
#[test]
fn a_learner_that_missed_its_promotion_still_votes() {
    let actions = [
        (100, "S1 add_server S3"),
        (125, "crash S3"),
        (200, "crash S1"),
        (220, "restart S3"),
    ];
    let run = run_script(r#""voters":2,"membership":"single""#, &actions);
    assert_eq!(replies(&run, "S1"), ["change: done"]);
    assert!(was_leader(&run, "S2"));
}

/// redpanda-data/redpanda pull request 8495.
#[test]
fn a_learner_never_requests_votes() {
    let run = run_script(
        r#""voters":2"#,
        &[(100, "S1 add_server S2 learner"), (400, "crash S1")],
    );
    assert_eq!(
        applied_configs(&run, "S2"),
        [
            "2: old voters S1, S2; new voters S1",
            "3: voters S1; learner S2"
        ]
    );
    assert_eq!(
        labels_containing(&run, "S2", RecordKind::State, "candidate"),
        [""; 0]
    );
}

/// eBay/NuRaft pull request 67.
#[test]
fn a_new_leader_builds_on_an_uncommitted_configuration() {
    let run = run_script(
        r#""voters":3,"noop":false"#,
        &[(100, "S1 remove_server S1"), (135, "crash S1")],
    );
    assert_eq!(applied_configs(&run, "S1"), [""; 0]);
    assert_eq!(
        applied_configs(&run, "S2"),
        [
            "2: old voters S1, S2, S3; new voters S2, S3",
            "4: voters S2, S3"
        ]
    );
}

/// cowsql/raft issue 150.
#[test]
fn a_server_starts_elections_until_its_removal_is_committed() {
    let mut scenario = builtin_scenario("broken-retire");
    scenario.setup.broken.clear();
    let run = run_without_violations(scenario);
    assert_eq!(
        labels_containing(&run, "S1", RecordKind::State, "leader").len(),
        2
    );
    assert!(was_leader(&run, "S2"));
}

/// RedisLabs/raft pull request 13.
#[test]
fn a_demoted_leader_cannot_commit_without_the_only_voter() {
    let run = run_script(
        r#""voters":2,"membership":"single""#,
        &[(90, "crash S2"), (100, "S1 add_server self learner")],
    );
    assert_eq!(applied_configs(&run, "S1"), [""; 0]);
}

/// hashicorp/raft issue 524: a running server is removed without knowing it.
#[test]
fn a_removed_server_deposes_the_leader_only_without_check_quorum() {
    for (id, deposed) in [("removed-disrupts", 1), ("removed-ignored", 0)] {
        let run = run_without_violations(builtin_scenario(id));
        assert_eq!(
            labels_containing(&run, "S1", RecordKind::State, "follower in term 2").len(),
            deposed,
            "{id}"
        );
        assert_eq!(
            labels_containing(&run, "S4", RecordKind::Send, "RequestVote").len(),
            1,
            "{id}"
        );
    }
}

#[test]
fn each_broken_scenario_passes_without_its_switch_and_can_be_minimised() {
    for switch in SPEC
        .switches
        .iter()
        .skip_while(|switch| switch.name != "no-joint-consensus")
    {
        let mut scenario = builtin_scenario(switch.scenario);
        let minimised =
            lightcone_engine::shrink::shrink(&scenario, scaled_cases(120).max(10) as u32)
                .expect(switch.name);
        assert_eq!(parse(&minimised.scenario.to_json()), Ok(minimised.scenario));
        scenario.setup.broken.clear();
        run_without_violations(scenario);
    }
}
