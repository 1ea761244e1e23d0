//! The moments that links name.

use crate::session::Session;
use lightcone_labs::{self as labs, BUILT_IN};

#[test]
fn an_election_has_moments_for_its_timer_its_leader_and_the_first_reply() {
    let lab = labs::find("raft-lock").expect("the lab and scenario are built in");
    let builtin = lab
        .spec()
        .scenario("leader-crash")
        .expect("the lab and scenario are built in");
    let mut s = Session::new(
        BUILT_IN,
        labs::parse(&builtin.json()).expect("built-in scenarios parse"),
    );
    s.viewer().find_moments();
    let words: Vec<String> = s
        .document
        .moments()
        .key_moments()
        .into_iter()
        .map(|moment| moment.words)
        .collect();
    let joined = words.join("; ");
    for part in ["first timer", "leads", "crash", "first reply"] {
        assert!(joined.contains(part), "{joined}");
    }
}

#[test]
fn a_moment_is_found_by_its_number_or_label() {
    let lab = labs::find("raft-lock").expect("the lab and scenario are built in");
    let builtin = lab
        .spec()
        .scenario("leader-crash")
        .expect("the lab and scenario are built in");
    let mut s = Session::new(
        BUILT_IN,
        labs::parse(&builtin.json()).expect("built-in scenarios parse"),
    );
    s.viewer()
        .seek_named_moment("first answer")
        .expect("the former wording still works");
    s.viewer()
        .seek_named_moment("Crash")
        .expect("there is a crash");
    let crash = s.player.playback.view_us();
    let index = s
        .document
        .moments()
        .key_moments()
        .iter()
        .position(|m| m.at_us == crash as u64)
        .expect("the crash is a key moment");
    s.viewer()
        .seek_named_moment("1")
        .expect("the run has a first moment");
    assert!(s.player.playback.view_us() < crash);
    s.viewer()
        .seek_named_moment(&(index + 1).to_string())
        .expect("a moment is found by its number");
    assert_eq!(s.player.playback.view_us(), crash);
    for invalid in [
        "0",
        "1000",
        "",
        "nothing of the kind",
        "-1",
        "99999999999999999999",
    ] {
        let e = s.viewer().seek_named_moment(invalid).expect_err(invalid);
        assert!(
            e.contains("There is no moment") && e.contains("starting with"),
            "{e}"
        );
        assert_eq!(s.player.playback.view_us(), crash, "nothing is lost");
    }
}

#[test]
fn a_new_leader_is_shown_at_the_vote_that_completes_its_majority() {
    let lab = labs::find("raft-lock").expect("the lab and scenario are built in");
    for (id, vote) in [
        ("split-vote", "S4 receives vote yes term 2 from S1"),
        ("first-election", "S2 receives vote yes term 1 from S3"),
    ] {
        let builtin = lab
            .spec()
            .scenario(id)
            .expect("the lab and scenario are built in");
        let mut s = Session::new(
            BUILT_IN,
            labs::parse(&builtin.json()).expect("built-in scenarios parse"),
        );
        s.view.selection.select(Some(0));
        s.viewer()
            .seek_named_moment("leads")
            .expect("a leader is elected");
        assert_eq!(
            s.view
                .inspected_event(&s.document)
                .map(|id| crate::session::descriptions::event_description(&s, id))
                .as_deref(),
            Some(vote)
        );
    }
}

#[test]
fn a_link_may_use_the_former_wording_of_a_lab() {
    for (lab, former, current) in [
        ("raft-lock", "S1 leads again", "(c) S5 is down"),
        ("raft-lock", "lease over: lets go", "lease expired"),
        (
            "queue",
            "visibility timeout over",
            "visibility timeout expired",
        ),
        ("queue", "w1: works", "w1: processing"),
        ("raft-lock", "S2: candidate 2", "S2: candidate (term 2)"),
        ("total-order", "P2: deliver P1#1", "P2 delivers P1#1"),
    ] {
        let time = |builtin: &lightcone_spec::BuiltinScenario, words| {
            let mut s = Session::new(
                BUILT_IN,
                labs::parse(&builtin.json()).expect("built-in scenarios parse"),
            );
            s.viewer()
                .seek_named_moment(words)
                .ok()
                .map(|()| s.player.playback.view_us())
        };
        let mut all = labs::find(lab)
            .expect("the lab and scenario are built in")
            .spec()
            .scenarios
            .iter();
        let (builtin, at) = all
            .find_map(|builtin| Some((builtin, time(builtin, current)?)))
            .expect(current);
        assert_eq!(time(builtin, former), Some(at), "{former}");
    }
}

#[test]
fn a_link_may_name_an_event_by_its_id() {
    let builtin = labs::find("raft-lock")
        .and_then(|lab| lab.spec().scenario("leader-crash"))
        .expect("a scenario");
    let time = |query| {
        let mut s = Session::new(BUILT_IN, labs::parse(&builtin.json()).expect("a scenario"));
        s.viewer()
            .seek_named_moment(query)
            .ok()
            .map(|()| s.player.playback.view_us())
    };
    assert_eq!(["crash.S1.1", "crash.1"].map(time), [Some(400_000.0); 2]);
    assert_eq!(
        ["crash.S2.1", "crash.S1.2", "crash.S1.0", "fall.S1.1"].map(time),
        [None; 4]
    );
    assert!(time("S2: candidate 2").is_some_and(|us| us > 400_000.0));
}

#[test]
fn a_link_may_name_a_message_without_quotes() {
    let mut s = crate::session::default_session();
    s.viewer()
        .seek_named_moment("P2 receives m1 from P1")
        .expect("the first arrival is a key moment");
    assert_eq!(
        s.frame().event.map(|id| s.run().label(id)).as_deref(),
        Some("m1")
    );
}

#[test]
fn key_moments_include_the_subject_of_the_scenario() {
    for (lab, scenario, expected) in [
        ("zk-lock", "sleeper", "file: rejected: write 1 by c1"),
        ("zk-lock", "holder-crash", "expired"),
        ("raft-lock", "deadlock-two", "deadlock"),
        ("queue", "consumer-crash", "visibility timeout expired"),
        ("queue", "poison", "dead letter"),
    ] {
        let builtin = labs::find(lab)
            .and_then(|lab| lab.spec().scenario(scenario))
            .expect("a scenario");
        let mut s = Session::new(BUILT_IN, labs::parse(&builtin.json()).expect("a scenario"));
        s.viewer().find_moments();
        let moments = s.document.moments().key_moments();
        assert!(
            moments.iter().any(|moment| moment.words.contains(expected)),
            "{lab}/{scenario}: {moments:#?}"
        );
    }
}
