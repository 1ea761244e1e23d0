use super::*;
use lightcone_protocol::DynamicRole;

const CANDIDATES: &str = "lab raft-lock\nset servers=4\nhold\ntimeout S2\ntimeout S4\n";

#[test]
fn nothing_moves_while_messages_are_held() {
    let mut run = run(&format!("{CANDIDATES}S1 receive from S4\nwait 5000"));
    assert_eq!(
        [RecordKind::Timeout, RecordKind::Receive].map(|kind| records(&run, kind).count()),
        [2, 1]
    );
    assert!(!run.has_pending_events() && !run.step());
}

#[test]
fn a_timeout_advances_time_to_its_deadline() {
    let deadline_us = run("lab raft-lock\nhold").running_timers(1)[0].0;
    assert_eq!(
        times_ms(&run(CANDIDATES), RecordKind::Timeout)[0],
        deadline_us / 1_000
    );
}

#[test]
fn a_split_vote_has_no_leader_until_another_timeout() {
    let split = format!(
        "{CANDIDATES}S1 receive RequestVote from S2\nS3 receive RequestVote from S4\ncontinue"
    );
    assert_eq!(
        run(&format!("{split}\nwait 100")).processes_in_role(DynamicRole::Leader),
        [0; 0]
    );
    assert_eq!(run(&split).processes_in_role(DynamicRole::Leader).len(), 1);
}

#[test]
fn continue_resumes_the_remaining_delays() {
    let run =
        run("delay P1 P2 50\nat 0: P1 send P2\nat 20: hold\nat 30: P1 send P3\nat 500: continue");
    assert_eq!(times_ms(&run, RecordKind::Receive), [510, 530]);
}

#[test]
fn the_link_layer_retransmits_only_after_continue() {
    let lost = "lab causal-multicast\nset processes=2\nP1 multicast a\nP2 lose\nwait 5000";
    assert_eq!(records(&run(lost), RecordKind::Link).count(), 0);
    assert_eq!(
        records(&run(&format!("{lost}\ncontinue")), RecordKind::Receive).count(),
        1
    );
}

#[test]
fn an_impossible_line_lists_what_can_happen() {
    let absent = "line 6, column 12: no RequestVote from S3 is on its way to S1; there is one from S2 and one from S4";
    assert_error(
        &format!("{CANDIDATES}S1 receive RequestVote from S3"),
        absent,
    );
    assert_error(
        &format!("{CANDIDATES}crash S1, S1 receive"),
        "line 6, column 11: S1 is down",
    );
    assert_error(
        &format!("{CANDIDATES}timeout S1 heartbeat"),
        "line 6, column 1: S1 has no heartbeat timer running; it has election",
    );
    for header in ["lab total-order", "set network.fifo=true"] {
        assert_error(
            &format!("{header}\nP1 multicast a, P1 multicast b\nP2 receive b"),
            "line 3, column 12: the link from P1 to P2 keeps its order",
        );
    }
}

#[test]
fn settling_ends_the_holding_in_a_way_that_replays() {
    let mut run = run(CANDIDATES);
    assert!(run.settle() && !run.is_violated());
    assert_eq!(run.processes_in_role(DynamicRole::Leader).len(), 1);
    assert_eq!(
        lightcone_engine::run(run.scenario().clone()).hash(),
        run.hash()
    );
}
