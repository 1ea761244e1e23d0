use super::*;
use lightcone_script::edit;
use lightcone_script::edit::Insertion;
use lightcone_trace::{Action, ActionTime};

fn inserted(text: &str, command: &str, insertion: Insertion) -> (String, Vec<String>) {
    let edited = edit::insert(&compiled(text), &run(text), command, insertion).unwrap();
    (edited.compiled.text().into(), edited.dropped)
}

#[test]
fn a_delayed_message_is_late_for_the_later_commands() {
    let text = "lab causal-kv\nclient1 put node1 x 1\nclient2 get node2 x, client2 put node2 y 2\nwait 5\nclient1 get node3 y";
    let before = run(text);
    let mut messages = before.trace().messages.iter_from(0).zip(0..);
    let (x, id) = messages
        .find(|(message, _)| (message.from, message.to) == (0, 2))
        .unwrap();
    let time = Insertion::Between(ActionTime::After(x.send));
    let after = run(&inserted(text, &format!("deliver {id} in 200"), time).0);
    assert_eq!(
        times_ms(&after, RecordKind::Request),
        times_ms(&before, RecordKind::Request)
    );
    let story = lightcone_test_support::stories::story_text(&after);
    assert!(story.contains("node3 holds y = 2 back"), "{story}");
}

#[test]
fn a_command_in_the_past_drops_only_what_cannot_happen() {
    let at_15 = Insertion::Between(ActionTime::At(15_000));
    let (text, dropped) = inserted(
        "# a\nP1 local, P2 local\n> Gone.\nP2 send P1 & P3 local\n",
        "crash P2",
        at_15,
    );
    assert_eq!(text, "# a\nP1 local\nat 15: crash P2\nP3 local\n");
    assert_eq!(dropped, ["P2 local", "P2 send P1"]);
    let (text, dropped) = inserted("A: a send m\nB: b recv m, c", "B lose m", at_15);
    assert_eq!(text, "A: a send m\nB: lose m, c\n");
    assert_eq!(
        inserted("A: a, b\nB: c", "crash B", at_15).0,
        "names A B\nset processes=2\nhold\nA local as a & B local as c\ncrash B\nA local as b\n"
    );
    assert_eq!(dropped, ["B receive m from A as b"]);
}

#[test]
fn another_setting_keeps_the_order_and_the_text() {
    let slower = compiled("lab mesi\n# mine\nset caches=2 memory_ms=10\nC1 R x, C2 R x")
        .scenario
        .with_setup_field("memory_ms", "80")
        .unwrap();
    assert_eq!(slower.script(), None);
    assert_eq!(
        edit::recompile(BUILT_IN, slower).unwrap(),
        compiled("lab mesi\n# mine\nset caches=2 memory_ms=80\nC1 R x, C2 R x").scenario
    );
}

#[test]
fn an_action_on_the_run_is_added_to_its_script() {
    let mut run = run("# mine\nP1 local");
    run.apply_action(Action::Crash(1), 70_000);
    assert_eq!(
        edit::script_of(BUILT_IN, run.scenario()).unwrap().text(),
        "# mine\nP1 local\nat 70: crash P2\nuntil 70\n"
    );
}

#[test]
fn renaming_changes_names_but_not_payloads() {
    let renamed = |text: &str| {
        edit::rename_process(&compiled(text), 1, "Bo b")
            .unwrap()
            .text()
            .to_string()
    };
    assert_eq!(
        renamed("P1 send P2 P2, partition P1|P2"),
        "names P2=\"Bo b\"\nP1 send \"Bo b\" P2, partition P1| \"Bo b\""
    );
    assert_eq!(
        renamed("A: send m to B\nB: b"),
        "A: send m to \"Bo b\"\n\"Bo b\": b"
    );
    for (text, name, expected) in [
        ("A: send m\nB: recv m", "x", "A: send m\nB: x recv m"),
        ("A: send m\nB: y recv m", "", "A: send m\nB: recv m"),
        ("P1 send P2, P2 recv", "x", "P1 send P2, P2 recv as x"),
        ("P1 send P2", "x", "event P2 1 x\nP1 send P2"),
    ] {
        let run = run(text);
        let receive = records(&run, RecordKind::Receive).next().unwrap();
        assert_eq!(
            edit::rename_event(&compiled(text), &run, receive, name)
                .unwrap()
                .text(),
            expected
        );
    }
}

#[test]
fn an_edit_gives_the_same_run_as_compiling_from_scratch() {
    let text = "lab mesi\nset memory_ms=10\nC1 R x\nhold\nC2 W x\ncontinue\nC1 R x\nC2 R y";
    for (old, new) in [
        ("=10", "=30"),
        ("R y", "R x"),
        ("C2 W", "C1 W"),
        ("hold\nC2 W x\ncontinue", "C2 W x"),
        ("C2 R y", "at 3: C3 R x"),
    ] {
        let edited = text.replace(old, new);
        assert_eq!(
            compiled(text).compile_edit(&edited).unwrap().scenario,
            compiled(&edited).scenario
        );
    }
}

#[test]
fn after_describes_its_event() {
    let text = "P1 send P2 a\nP1 send P2 b\nP1 send P2 b\nafter P2 receive b #2: crash P2";
    for text in [text, &format!("P3 local\n{text}")] {
        let run = run(text);
        let received = times_ms(&run, RecordKind::Receive);
        assert_eq!(times_ms(&run, RecordKind::Crash), received[2..]);
    }
    assert_eq!(
        compiled("P1 send P2\nafter P3 receive: crash P3").notes,
        ["line 2 does not happen, because the run has no event “P3 receive”"]
    );
}

#[test]
fn a_click_after_any_record_is_written_as_that_record() {
    let text = "lab raft-lock\nset servers=3\nclient_A acquire \"a: b\"\nisolate S2 & pause S3";
    let before = run(text);
    for id in before.trace().ids().step_by(7) {
        let insertion = Insertion::Between(ActionTime::After(id));
        let (text, _) = inserted(text, "crash client_B", insertion);
        let actions = compiled(&text).scenario.acts;
        let is_anchored = |planned: &_| matches!(planned, ActionTime::After(at) if *at == id);
        assert!(
            actions
                .iter()
                .map(|planned| planned.when)
                .any(|when| is_anchored(&when)),
            "{id}: {text}"
        );
    }
}
