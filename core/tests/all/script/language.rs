use super::*;
use lightcone_labs::LABS;
use lightcone_protocol::DynamicRole;
use lightcone_trace::Action;

#[test]
fn every_lab_has_three_examples_that_break_no_rule() {
    for lab in LABS
        .iter()
        .filter(|lab| !lab.script_profile().message_names.is_empty())
    {
        assert_eq!(lab.script_profile().examples.len(), 3);
        for text in lab
            .script_profile()
            .examples
            .iter()
            .map(|example| example.text)
        {
            assert_eq!(compiled(text).notes, [""; 0], "{text}");
            let run = run(text);
            assert!(run.scenario().lab == *lab && !run.is_violated(), "{text}");
        }
    }
}

#[test]
fn an_access_starts_when_the_previous_one_has_its_reply() {
    let run = run("lab mesi\nset lines=2 memory_ms=90\nC1 writes x, C1 writes y; c1: W z\nC2 R x");
    let requests = times_ms(&run, RecordKind::Request);
    let replies = times_ms(&run, RecordKind::Reply);
    assert_eq!(replies.len(), 4);
    assert!(
        replies
            .iter()
            .zip(&requests[1..])
            .all(|(reply, next)| reply < next),
        "{requests:?} {replies:?}"
    );
}

#[test]
fn times_follow_from_the_order_unless_a_line_gives_one() {
    for (text, times, end) in [
        ("P1 send P2\nP2 local", vec![10, 30], 40),
        ("P1 send P2 & P2 local", vec![10, 10], 30),
        ("delay P2 P1 40\nP1 send P2\nP2 local", vec![10, 60], 70),
        ("P1 send P2\nwait 3\nP2 local\nwait 200", vec![10, 13], 213),
        (
            "at 100: P1 send P2\nP2 local\nat 5: P3 local",
            vec![5, 100, 120],
            130,
        ),
        ("until 900\nP1 local", vec![10], 900),
        ("P1 local\nuntil 900\nP2 local", vec![10, 900], 910),
    ] {
        let run = run(text);
        assert_eq!(
            (
                times_ms(&run, RecordKind::Request),
                run.scenario().until_us / 1_000
            ),
            (times, end),
            "{text}"
        );
    }
}

#[test]
fn a_role_is_looked_up_when_its_line_happens() {
    let run =
        run("lab raft-lock\ncrash leader\ncrash leader\nclient_B acquire a\npause holder\nwait 1");
    let crashed: Vec<_> = records(&run, RecordKind::Crash)
        .map(|id| run.trace().record(id).node)
        .collect();
    let leaders = run.processes_in_role(DynamicRole::Leader);
    assert!(crashed.len() == 2 && leaders.len() == 1 && !crashed.contains(&leaders[0]));
    assert_eq!(run.scenario().acts[3].act, Action::Pause(6));
    assert_error(
        "lab raft-lock\nat 1: crash leader",
        "line 2, column 13: there is no leader at this moment",
    );
}

#[test]
fn spelling_makes_no_difference_except_in_names_and_payloads() {
    let hash = run("hold\nP1 send P2 \"a b\"\nP2 receive from P1\ncrash P3").hash();
    assert_eq!(
        run("```lightcone\r\nLAB Vector-Clocks\r\np1 Sends “a b” to P2\r\nP2 recv P1\r\nP3 crashes\r\n```").hash(),
        hash
    );
    assert_eq!(
        run(
            "names Алиса \"B b\" Lab\nАлиса send \"B b\" \"a b\"\n\"B b\" receives Алиса\nLab crash"
        )
        .hash(),
        hash
    );
    assert_error(
        "names Alice\nalice local",
        "line 2, column 1: \"alice\" is neither a process",
    );
    assert_error(
        "P1 send P2 a\nP2 receive A",
        "line 2, column 12: no A is on its way to P2; there is a from P1",
    );
}

#[test]
fn a_line_of_the_released_console_keeps_its_meaning() {
    for line in [
        "P1 send P2 a,b",
        "P1 send P2 a&b",
        "P1 multicast &",
        "P1 send P2 as",
        "P1 send P2 a->b",
        "partition P1|P2 P3",
        "workload local count=2 every=5 nodes=P1,P2",
        "drop P1->P2#1",
        "{\"crash\": {\"node\": \"P1\"}}",
    ] {
        let scenario = compiled(line).scenario;
        assert_eq!(
            scenario
                .acts
                .iter()
                .map(|planned| &planned.act)
                .collect::<Vec<_>>(),
            [&scenario.read_line(line).unwrap()],
            "{line}"
        );
    }
    assert_eq!(
        run("P1: send P2 hi, P2: l").hash(),
        run("P1 send P2 hi\nP2 local").hash()
    );
}

#[test]
fn the_processes_grow_to_include_those_that_are_named() {
    for (text, count) in [
        ("P1 send P5", 5),
        ("P1 send P2 P7", 3),
        ("names a b c d", 4),
        ("lab raft-lock\nhold\ncrash S7 & crash client_D", 11),
    ] {
        assert_eq!(compiled(text).scenario.names().len(), count, "{text}");
    }
    assert_error(
        "set processes=2\nP1 send P3",
        "line 2, column 9: there is no process \"P3\" (available: P1, P2)",
    );
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn an_error_has_its_line_its_column_and_what_would_work() {
    assert_error(
        "lab boat",
        "line 1, column 5: there is no lab \"boat\" (available: vector-clocks,",
    );
    assert_error(
        "\n  set size=3",
        "line 2, column 7: there is no setting \"size\" (available: processes,",
    );
    assert_error(
        "names Łukasz\nŁukasz local, Łukasz jump",
        "line 2, column 22: this lab has no operation \"jump\"; it has send",
    );
    assert_error(
        "names A A",
        "line 1, column 9: two processes would be called \"A\"",
    );
    assert_error(
        &"#\n".repeat(200_001),
        "line 200001, column 1: a script can have at most 200,000 lines",
    );
    assert_eq!(
        compiled("restart P1").notes,
        ["line 1 is refused: P1 is not down"]
    );
}

#[test]
fn completion_offers_names_operations_and_messages_in_transit() {
    let offered = |text: &str| {
        lightcone_script::complete(BUILT_IN, text, text.len(), None)
            .into_iter()
            .map(|item| item.text)
            .collect::<Vec<_>>()
    };
    assert_eq!(offered("names Alice Bob\nAlice local, B"), ["Bob", "break"]);
    assert_eq!(offered("names Alice Bob\nBob mu"), ["multicast"]);
    assert_eq!(offered("A: send x, send y\nB: b recv "), ["x", "y"]);
    assert_eq!(
        offered("lab raft-lock\ntimeout S2\ntimeout S4\nS1 receive req"),
        ["RequestVote from S2", "RequestVote from S4"]
    );
}

#[test]
fn usual_variants_mean_the_same() {
    for (variant, plain) in [
        (
            "partition P1,P2 | P3, P1 local",
            "partition P1 P2 | P3\nP1 local",
        ),
        (
            "names P0 P1 P2\nP0 multicast x [\"P1\"], drop P0->P1#1",
            "P1 multicast x to P2, drop P1->P2#1",
        ),
        (
            "P3 send P2, P1 send P2 p3, P2 recv p3",
            "P3 send P2, P1 send P2 p3, p2 recv p1",
        ),
        ("A: s1, a\nB: r1", "A: s1 a\nB: r1"),
        ("A->>B: x; B->>A: y", "A->>B: x\nB->>A: y"),
        (
            "lab raft-lock\ntimeout leader heartbeat",
            "lab raft-lock\nwait\ntimeout leader heartbeat",
        ),
        ("A: send(m1)\nB: recv(m1)", "A: send m1\nB: recv m1"),
        (
            "names P0 P1\nset clocks={\"P1\":[0,4,0]}\nP1 local",
            "set clocks={\"P2\":[0,4,0]}\nP2 local",
        ),
        ("lab mesi\nnames A B C D\nD R x", "lab mesi\nC4 R x"),
        (
            "lab mesi\nC1 R x & C2 R y\nbus receive BusRd (y)",
            "lab mesi\nC1 R x & C2 R y\nbus receive C2",
        ),
    ] {
        assert_eq!(run(variant).hash(), run(plain).hash(), "{variant}");
        assert_eq!(
            run(&lightcone_script::print(
                BUILT_IN,
                &compiled(variant).scenario
            ))
            .hash(),
            run(plain).hash(),
            "{variant}"
        );
    }
}

#[test]
fn a_line_that_never_happens_is_noted() {
    assert_eq!(
        compiled("after 9: heal").notes,
        ["line 1 does not happen, because the run has no event 9"]
    );
    assert_eq!(
        compiled("until 5\nP1 local").notes,
        ["line 2 does not happen, because the run ends at 5 ms"]
    );
}
