//! Exercises from courses get their published answers.

use super::{assert_error, run};
use lightcone_core::script::compile;
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_labs::BUILT_IN;
use lightcone_script::{compile_edition, edit};
use lightcone_trace::frame::Panel;

const GIVEN_LOGS: &str = r#"lab raft-lock
set servers=3 logs={"S1":[1,1],"S2":[1,1],"S3":[1]}
crash S1
timeout S3"#;

const REFUSED_CANDIDATE: &str = r#"lab raft-lock
set servers=3 logs={"S1":[1,1],"S2":[1,1],"S3":[1]}
hold
timeout S3
S1 receive RequestVote
S2 receive RequestVote
S3 receive Vote from S1
S3 receive Vote from S2"#;

const ACCOUNT: &str = r#"lab total-order
P1 multicast "deposit 100" & P2 multicast "add 1%""#;

fn field(run: &Run, node: usize, name: &str) -> String {
    let fields = run.frame().processes.remove(node).fields;
    let found = fields.into_iter().find(|field| field.name == name);
    found.expect(name).value
}

/// Its term, its vote, and who has granted and refused theirs.
fn votes_of_s3(run: &Run) -> Vec<String> {
    let votes = run.views().into_iter().find(|view| view.title() == "Votes");
    let Some(Panel::Table { rows, .. }) = votes else {
        panic!("Raft has a table of votes");
    };
    rows[2].1.iter().map(|cell| cell.text.clone()).collect()
}

#[test]
fn opening_faults_and_timeouts_meet_the_given_logs() {
    for opening in [
        "crash S1\n",
        "crash S1 & ",
        "at 0: crash S1\n",
        "pause S1\n",
        "partition S1 | S2 S3\ndelay S2 S3 5\n",
    ] {
        let mut run = run(&GIVEN_LOGS.replace("crash S1\n", opening));
        run.seek(run.trace().count_until(30_000));
        assert_eq!(votes_of_s3(&run), ["2", "S3", "S3", "S2"], "{opening}");
    }
}

#[test]
fn a_refused_candidate_stays_a_candidate() {
    let refused = run(REFUSED_CANDIDATE);
    assert_eq!(field(&refused, 2, "role"), "candidate");
    assert_eq!(votes_of_s3(&refused), ["2", "S3", "S3", "S1, S2"]);
    let withdrawn = run(&format!("{REFUSED_CANDIDATE}\nset stay_candidate=false"));
    assert_eq!(field(&withdrawn, 2, "role"), "follower");
}

#[test]
fn lamport_clocks_continue_from_the_given_clocks() {
    for (clocks, expected) in [
        (r#"{"A":[4,0],"B":[0,3]}"#, [5, 6, 7]),
        (r#"{"A":4,"B":3}"#, [5, 6, 7]),
        (r#"{"B":8}"#, [1, 9, 10]),
        (r#"{"A":[1,4],"B":4}"#, [6, 7, 8]),
    ] {
        let run = run(&format!("set clocks={clocks}\nA: send m\nB: recv m, e"));
        let records = run.trace().records();
        let events = records.filter(|record| record.kind.ticks());
        assert_eq!(Vec::from_iter(events.map(|event| event.lamport)), expected);
    }
}

#[test]
fn timestamps_decide_which_transaction_is_older() {
    let header = "lab raft-lock\nnames client_A=T1 client_B=T2\nset servers=3";
    let conflict = "T2 acquire X, T1 acquire X";
    let cycle = "T2 acquire X, T1 acquire Y, T2 acquire Y, T1 acquire X";
    for (policy, timestamps, commands, outcome) in [
        ("wait-die", r#"{"T1":1,"T2":2}"#, conflict, "T1 waits"),
        ("wait-die", r#"{"T1":900}"#, conflict, "T1 waits"),
        ("wound-wait", r#"{"T1":1,"T2":2}"#, conflict, "T1 holds"),
        ("wound-wait", r#"{"T1":2,"T2":1}"#, conflict, "T1 waits"),
        ("detect", r#"{"T1":1,"T2":2}"#, cycle, "T1 holds"),
    ] {
        let run = run(&format!(
            "{header} deadlock={policy} timestamps={timestamps}\n{commands}"
        ));
        let told = Story::of(&run).outcome;
        assert!(told.contains(outcome), "{policy} {timestamps}: {told}");
        assert!(run.violations().is_empty());
    }
    assert_error(
        &format!(r#"{header} timestamps={{"T1":1,"T2":1}}"#),
        "line 3",
    );
}

#[test]
fn amounts_in_words_change_the_account() {
    assert_eq!(field(&run(ACCOUNT), 2, "balance"), "1111.00");
    let script = |text| format!("lab total-order\nP1 multicast \"{text}\"");
    for (text, balance) in [
        ("Deposit $100", "1100.00"),
        ("withdraw 2.5", "997.50"),
        ("add 1% interest", "1010.00"),
        ("-10 %", "900.00"),
        ("add 2 apples", "1000.00"),
        ("100", "1000.00"),
    ] {
        assert_eq!(field(&run(&script(text)), 0, "balance"), balance, "{text}");
    }
    for text in ["add 1.5%", "deposit 1,000", "add 99999999999999999999"] {
        assert!(compile(&script(text), None).is_err(), "{text}");
    }
}

#[test]
fn a_write_miss_can_leave_memory_unchanged() {
    for protocol in ["msi", "mesi", "mesif"] {
        for (flushes, last, expected) in [
            (true, "", "10"),
            (false, "", "5"),
            (false, "C1 read X", "20"),
        ] {
            let run = run(&format!(
                r#"lab mesi
                set protocol={protocol} memory={{"X":5}} write_miss_flush={flushes}
                C1 write X 10, C2 write X 20
                {last}"#
            ));
            let memory = run.views().into_iter().find_map(|view| match view {
                Panel::Caches { memory, .. } => Some(memory),
                _ => None,
            });
            assert_eq!(memory.unwrap()[0].value, expected);
            assert!(run.violations().is_empty());
        }
    }
}

#[test]
fn first_edition_scripts_keep_their_released_hashes() {
    let clocks = r#"set clocks={"P1":[9,0,0],"P2":[4,1,0]}
        P3 local, P3 local, P3 multicast a
        pause P2, P1 send P2 b, resume P2
        crash P3, restart P3, P2 send P3 c"#;
    for (text, hash) in [
        (GIVEN_LOGS, 0x237c_1063_360e_5226),
        (REFUSED_CANDIDATE, 0xc4cf_0ae1_2873_b248),
        (ACCOUNT, 0xc006_bee2_9989_905e),
        (clocks, 0xafb5_2074_dddc_630b),
        ("P1 send P2 Hello.", 0xbf64_8a66_e4b7_9e86),
        ("lab mesi\nC1 write to 1\nC2 read it", 0xba0c_cfd1_09d9_7441),
        (
            "lab queue\np1 produce tea\nw1 consume",
            0xf0e9_62aa_dc1c_334e,
        ),
        ("A: send m1.\nB: recv m1.", 0xb340_43de_ff96_eb18),
    ] {
        let scenario = compile_edition(BUILT_IN, text, 1).unwrap().scenario;
        let shown = edit::script_of(BUILT_IN, &scenario).unwrap();
        assert_eq!(run(shown.text()).hash(), hash, "{}", shown.text());
        assert_eq!(lightcone_engine::run(scenario).hash(), hash, "{text}");
    }
}
