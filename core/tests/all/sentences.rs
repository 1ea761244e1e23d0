//! What automatic steps say, and where one ends and the next begins.

use lightcone_engine::Run;
use lightcone_engine::story::StoryStep;
use lightcone_test_support::stories::checked_story;

pub(crate) fn run_script(script: &str) -> Run {
    let compiled = lightcone_core::script::compile(script, None).expect("the script is valid");
    lightcone_engine::run(compiled.scenario)
}

/// The time in milliseconds and the text of each step.
pub(crate) fn steps(script: &str) -> Vec<(u64, String)> {
    let run = run_script(script);
    let timed = |step: StoryStep| (run.trace().record(step.first).at_us / 1000, step.text);
    checked_story(&run).steps.into_iter().map(timed).collect()
}

/// The first step that contains some words.
#[track_caller]
pub(crate) fn step_with(script: &str, words: &str) -> (u64, String) {
    let steps = steps(script);
    let found = steps.iter().find(|(_, text)| text.contains(words));
    found
        .unwrap_or_else(|| panic!("no step has {words:?}: {steps:#?}"))
        .clone()
}

#[test]
fn a_session_expires_in_a_step_with_its_own_time() {
    let script = "lab zk-lock\nbreak persistent-nodes\nset session_ms=600 clients=2\n\
                  c1 lock\nc2 lock\ncrash c1";
    let (crash_ms, _) = step_with(script, "c1 crashes");
    let (expiry_ms, text) = step_with(script, "expires");
    assert!(text.starts_with("c1's session expires"), "{text}");
    assert!(expiry_ms > crash_ms + 500, "{crash_ms}, {expiry_ms}");
}

#[test]
fn a_slow_link_begins_a_step_but_a_slow_network_does_not() {
    let slow_link = "lab causal-multicast\ndelay P1->P3 200\nat 0: P1 multicast A";
    assert_eq!(
        step_with(slow_link, "P3 delivers"),
        (200, "P3 delivers A.".into())
    );

    let slow_network = "lab causal-multicast\nwait 5\nnetwork delay=200\nP1 multicast A";
    let (_, text) = step_with(slow_network, "P1 multicasts");
    assert!(text.ends_with("P1, P2 and P3 deliver A."), "{text}");
}

#[test]
fn only_long_work_begins_a_step() {
    let delivery = |process_ms| {
        let script = format!(
            "lab queue\nset process_ms={process_ms} visibility_ms=2000\n\
             p1 produce orders tea\nw1 consume orders"
        );
        step_with(&script, "w1 polls").1
    };
    assert!(delivery(100).contains("w1 processes"));
    assert!(!delivery(600).contains("w1 processes"));
}

#[test]
fn further_retries_stay_in_the_step_of_the_first() {
    let script = "lab queue\nset replicas=3\npartition b2\np1 produce orders lamp\nheal";
    let (_, text) = step_with(script, "p1 resends");
    assert!(text.contains("p1 keeps retrying"), "{text}");
    assert!(!text.contains("store"), "{text}");
}

#[test]
fn a_later_delivery_is_not_listed_with_those_that_were_held_back() {
    // The first wait is too short to begin a step.
    for thanks_ms in [35, 40, 65] {
        let script = format!(
            "lab causal-multicast\ndelay P1->P3 70\nat 0: P1 multicast question\n\
             at 20: P2 multicast answer\nat {thanks_ms}: P1 multicast thanks"
        );
        let (_, text) = step_with(&script, "now receives");
        let release = "P3 now receives “question” and delivers “question” and “answer”.";
        assert!(text.starts_with(release), "{text}");
        step_with(&script, "P3 delivers “thanks”.");
    }
}

#[test]
fn only_a_process_that_the_partition_has_hurt_has_to_catch_up() {
    let script = |partition_ms| {
        format!(
            "lab total-order\ndelay P3->P2 60\nat 2: P3 multicast a\n\
             at {partition_ms}: partition P1\nat 28: heal"
        )
    };
    let heal = |partition_ms| step_with(&script(partition_ms), "The partition heals").1;
    assert_eq!(heal(25), "The partition heals. Messages get across again.");
    assert!(heal(3).starts_with("The partition heals. P1 has yet to catch up."));
}

#[test]
fn a_producer_retries_for_a_reason() {
    let script = "lab queue\nset replicas=3\npartition b2\np1 produce orders lamp\nheal";
    let (_, text) = step_with(script, "p1 resends");
    let reason = "The owner cannot confirm “lamp” with only two of three copies.";
    assert!(text.starts_with(reason), "{text}");
}

#[test]
fn a_follower_stores_two_entries_instead_of_one_and_one() {
    let script = "lab raft-lock\nset servers=5\ntimeout S1\ncrash S4 & crash S5\n\
                  client_A acquire a\ncrash S3\nclient_B acquire b";
    let (_, text) = step_with(script, "S2 stores");
    assert!(
        text.ends_with("S2 stores two uncommitted entries from S1."),
        "{text}"
    );
}

#[test]
fn a_violation_names_writes_as_the_other_steps_do() {
    let violation = |second_write: &str| {
        let script = format!(
            "lab causal-kv\nbreak no-buffer\ndelay node1->node3 100\n\
             at 0: client1 put node1 acl private\nat 25: client1 {second_write}"
        );
        step_with(&script, "is violated").1
    };
    let cause = r#"without first applying acl = "private", which it depends on."#;
    let text = violation("put node2 photo beach");
    assert!(
        text.ends_with(&format!(r#"photo = "beach" {cause}"#)),
        "{text}"
    );
    let text = violation("delete node2 photo");
    assert!(
        text.ends_with(&format!("deletion of photo {cause}")),
        "{text}"
    );
}

#[test]
fn a_cache_access_is_one_step_even_with_an_eviction() {
    // The last write of each evicts a dirty line, and takes another from C2.
    let by_name = [
        "C2 write b 5",
        "C1 write a 1",
        "C1 read b",
        "C2 write c 4",
        "C1 write d 2",
        "C1 write c \"from C1\"",
    ];
    let by_address = [
        "C1 read 0x0",
        "C2 write 0x8 1",
        "C1 write 0x100 2",
        "C1 write 0x0 3",
    ];
    for (settings, accesses) in [
        ("lines=1", &by_name[..]),
        ("size=64 ways=1", &by_address[..]),
    ] {
        let script = format!("lab mesi\nset {settings}\n{}", accesses.join("\n"));
        let steps = steps(&script);
        assert_eq!(steps.len(), accesses.len(), "{steps:#?}");
        let (_, last) = &steps[steps.len() - 1];
        assert!(last.contains(" back") && last.contains("(M→I)"), "{last}");
    }
}

#[test]
fn servers_that_time_out_together_are_told_together() {
    let tie = steps("lab raft-lock\nset servers=3 election_ms=[180,180]\nuntil 250");
    let opening = "S1, S2 and S3 time out at 180 ms and start an election for term 1.";
    assert!(tie[0].1.starts_with(opening), "{tie:?}");

    // Servers that cannot reach each other have separate elections.
    let apart =
        steps("lab raft-lock\nset servers=3 election_ms=[180,180]\nat 0: partition S1\nuntil 250");
    assert!(
        apart.iter().all(|(_, text)| !text.contains("first")),
        "{apart:?}"
    );

    step_with("lab raft-lock\nset servers=3\nuntil 400", "times out first");
}

#[test]
fn each_of_sixty_sends_has_its_step() {
    let sends = (1..=60).map(|number| format!("P1 send P2 m{number}\n"));
    let steps = steps(&String::from_iter(sends));
    assert_eq!(steps.len(), 60);
    for (number, (_, text)) in (1..).zip(steps) {
        assert!(
            text.contains(&format!("P1 sends m{number} to P2")),
            "{text}"
        );
    }
}
