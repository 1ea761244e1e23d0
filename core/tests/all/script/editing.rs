use super::*;
use lightcone_script::edit::{Editor, Insertion};
use lightcone_script::{MessageEdit, edit};
use lightcone_trace::{Action, ActionTime};

fn inserted(text: &str, command: &str, insertion: Insertion) -> (String, Vec<String>) {
    let edited = Editor::new(&compiled(text), &run(text))
        .insert(command, insertion)
        .unwrap();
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
    let editor = Editor::new(&compiled(text), &before);
    let edited = editor
        .change_message(id, x.sent_us, MessageEdit::DelayBy(190_000))
        .unwrap();
    assert!(
        !edited.compiled.text().contains("at "),
        "{}",
        edited.compiled.text()
    );
    let after = run(edited.compiled.text());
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
    assert_eq!(
        text,
        "# a\nP1 local\nwhen P1 local + 5: crash P2\nP3 local\n"
    );
    assert_eq!(dropped, ["P2: local", "P2: send to P1"]);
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
    let booted = before.trace().count_until(0) - 1;
    for id in (booted..before.trace().len()).step_by(7) {
        let insertion = Insertion::Between(ActionTime::After(id));
        let (text, _) = inserted(text, "crash client_B", insertion);
        assert!(text.contains("\nas soon as "), "{id}: {text}");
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

#[test]
fn when_counts_its_event_from_the_command_above() {
    let text = "P1 send P2 m\nP1 send P2 m\nwhen P2 receive m + 3: crash P2\nP3 local";
    assert_eq!(times_ms(&run(text), RecordKind::Receive), [20, 40]);
    assert_eq!(times_ms(&run(text), RecordKind::Crash), [43]);
    assert_eq!(times_ms(&run(text), RecordKind::Local), [53]);
}

#[test]
fn as_soon_as_comes_before_the_reaction_and_when_after_it() {
    for (words, deliveries) in [("as soon as", 2), ("when", 3)] {
        let text = format!("lab causal-multicast\nP1 multicast m\n{words} P2 receive m: crash P2");
        assert_eq!(
            times_ms(&run(&text), RecordKind::Deliver).len(),
            deliveries,
            "{words}"
        );
    }
}

#[test]
fn a_line_about_a_message_holds_up_no_other() {
    let text = "P1 send P2 a\nwhen P1 send b: delay it by 50\nwhen P1 send a + 4: P1 send P3 b";
    assert_eq!(times_ms(&run(text), RecordKind::Send), [10, 14]);
    assert_eq!(times_ms(&run(text), RecordKind::Receive), [20, 74]);
}

#[test]
fn a_message_is_changed_before_it_arrives_on_a_faster_network() {
    let run = run("set network.delay=2\nP1 send P2 a\nwhen P1 send a to P2 + 7: drop it");
    assert_eq!(times_ms(&run, RecordKind::Drop).len(), 1);
    assert!(times_ms(&run, RecordKind::Receive).is_empty());
}

#[test]
fn a_line_whose_event_does_not_happen_says_so() {
    let script = compiled("P1 send P2 a\nwhen P1 send b: drop it\nwhen P3 receive: crash P3");
    assert_eq!(
        script.notes,
        [
            "line 3 waits until the run has played out, because no event “P3 receive” follows the command above it",
            "line 2 does not happen, because no such message is sent"
        ]
    );
    assert_eq!(script.scenario.acts.len(), 2);
}

#[test]
fn mistakes_in_a_line_with_when_get_one_sentence() {
    for (line, problem) in [
        (
            "when P2 receives a crash P2",
            "expected an event, a colon and a command",
        ),
        ("when P2 receive a: drop it", "“it” needs a message"),
        (
            "when P1 send a: delay it",
            "expected drop it, duplicate it, delay it by 50",
        ),
        ("when Bob receive a: crash P2", "Bob"),
    ] {
        let error = lightcone_script::compile(BUILT_IN, &format!("P1 send P2 a\n{line}"), None)
            .unwrap_err();
        assert!(
            error.line == 2 && error.message.contains(problem),
            "{error}"
        );
    }
}
