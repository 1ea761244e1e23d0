//! Changing a run changes only what the user meant.

use crate::helpers::{
    assert_contains, current_branch, events, fields, locate, pause_at_ms, record_id, record_ms,
    records, shown_ms, vector_of,
};
use crate::reports::editor;
use crate::tab::Tab;
use lightcone_core::labs;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::features::documents::report::ReportEdit;
use lightcone_model::features::script::{self, ScriptCommand, empty_script};
use lightcone_model::page::command::{Command, MenuTarget};
use lightcone_model::session::requests::{options_by_node, with_distinct_payloads};
use lightcone_model::session::{
    CommandEdit, DrawCommand, LanePoint, NameTarget, PlayerCommand, StepEdit, ViewCommand,
    actions_at, lost_texts,
};
use lightcone_spec::{Delay, LinkChange};
use lightcone_trace::{MessageChange, MessageId, RecordId};

pub(crate) fn new_run(lab: &str, count: Option<u32>) -> Tab {
    written(&empty_script(labs::find(lab).unwrap(), count))
}

pub(crate) fn written(text: &str) -> Tab {
    let mut tab = Tab::open("#lab=vector-clocks");
    tab.run(ScriptCommand::Start(text.into()).into());
    tab.go_to_end();
    tab
}

/// Performs each command when the previous one has played out.
fn click(tab: &mut Tab, commands: &[&str]) {
    for command in commands {
        tab.perform(command);
        tab.go_to_end();
    }
}

/// The script without its header lines.
fn commands(tab: &Tab) -> Vec<String> {
    let text = tab.session().script_text();
    let is_header = |line: &&str| {
        ["lab ", "set ", "seed "]
            .iter()
            .any(|start| line.starts_with(start))
    };
    text.lines()
        .filter(|line| !line.is_empty() && !is_header(line))
        .map(String::from)
        .collect()
}

pub(crate) fn sentences(tab: &Tab) -> Vec<String> {
    let session = tab.session();
    session
        .view
        .story
        .steps()
        .iter()
        .map(|step| step.event.step.says.clone())
        .collect()
}

#[track_caller]
fn action(tab: &Tab, words: &str) -> RecordId {
    let session = tab.session();
    let mut all = session
        .run()
        .trace()
        .ids()
        .flat_map(|id| actions_at(&session, id));
    all.find(|action| action.label.contains(words))
        .expect(words)
        .record
}

#[track_caller]
fn edit(tab: &mut Tab, words: &str, change: CommandEdit) {
    tab.run(ScriptCommand::EditCommand(action(tab, words), change).into());
    assert!(!tab.page.notices.is_error(), "{}", tab.notice());
}

#[track_caller]
pub(crate) fn message(tab: &Tab, payload: &str, to: u16) -> MessageId {
    let session = tab.session();
    let run = session.run();
    let is_meant = |id: &MessageId| {
        run.trace().message(*id).to == to && run.message_payloads(*id).contains(&payload.into())
    };
    (0..run.trace().message_count())
        .find(is_meant)
        .expect(payload)
}

pub(crate) fn replay_with_delay(tab: &mut Tab, ms: u64) {
    let change = LinkChange {
        delay: Some(Delay::Constant(ms * 1000)),
        ..LinkChange::default()
    };
    tab.run(Command::ReplayWithNetwork(change, format!("delay {ms} ms")));
    tab.go_to_end();
}

fn times_ms(tab: &Tab, kind: &str) -> Vec<f64> {
    records(tab, kind).iter().map(record_ms).collect()
}

fn point(node: u16, ms: u64) -> LanePoint {
    LanePoint {
        node,
        at_us: ms * 1000,
    }
}

fn drawn(messages: &[(u16, u64, u16, u64)]) -> Tab {
    let mut tab = new_run("vector-clocks", None);
    for (number, &(from, sent_ms, to, received_ms)) in (1..).zip(messages) {
        let (from, to) = (point(from, sent_ms), point(to, received_ms));
        tab.run(
            DrawCommand::AddMessage {
                from,
                to,
                text: format!("m{number}"),
            }
            .into(),
        );
    }
    tab
}

fn three_multicasts_with_a_drop() -> Tab {
    let mut tab = new_run("causal-multicast", None);
    click(
        &mut tab,
        &[
            "P1 multicast hello",
            "P1 multicast hello2",
            "P1 multicast hello3",
        ],
    );
    tab.run(Command::ChangeSentMessage(
        message(&tab, "hello2", 2),
        MessageChange::Drop,
    ));
    tab.go_to_end();
    tab
}

fn holds_back(tab: &Tab, payload: &str) -> bool {
    sentences(tab)
        .iter()
        .any(|text| text.contains(&format!("holds “{payload}” back")))
}

#[test]
fn removing_a_drawn_message_leaves_the_other_arrows() {
    let mut tab = drawn(&[(0, 11, 1, 33), (0, 51, 1, 171), (1, 99, 2, 127)]);
    edit(&mut tab, "m1", CommandEdit::Remove);
    assert_eq!(times_ms(&tab, "receive"), [127.0, 171.0]);
    assert_eq!(vector_of(&records(&tab, "receive")[0]), [0, 1, 1]);
    assert!(records(&tab, "refused").is_empty());
}

#[test]
fn a_drawn_message_keeps_its_length_when_it_starts_with_the_previous() {
    let mut tab = drawn(&[(0, 11, 1, 33), (2, 51, 1, 171)]);
    edit(&mut tab, "m2", CommandEdit::StartWithPrevious);
    assert_eq!(times_ms(&tab, "send"), [11.0, 11.0]);
    assert_eq!(times_ms(&tab, "receive"), [33.0, 131.0]);
}

#[test]
fn a_drop_stays_with_its_message_when_an_earlier_one_is_removed() {
    let mut tab = three_multicasts_with_a_drop();
    assert!(holds_back(&tab, "hello3"), "{:?}", sentences(&tab));
    edit(&mut tab, "multicast", CommandEdit::Remove);
    assert_eq!(
        commands(&tab)[..2],
        ["P1 multicast hello2", "when P1 send hello2 to P3: drop it"]
    );
    assert!(holds_back(&tab, "hello3"), "{:?}", sentences(&tab));
}

#[test]
fn removing_an_action_takes_its_drop_along_and_one_undo_brings_both_back() {
    let mut tab = three_multicasts_with_a_drop();
    let before = commands(&tab);
    tab.run(Command::open_menu(
        MenuTarget::Message(message(&tab, "hello2", 1), 1),
        (0, 0),
    ));
    tab.press("Delete");
    assert_eq!(
        commands(&tab),
        ["P1 multicast hello", "P1 multicast hello3"]
    );
    assert_contains(tab.notice(), "drop hello2 to P3");
    tab.click_notice_button("Undo");
    assert_eq!(commands(&tab), before);
}

#[test]
fn removing_a_fault_removes_its_repair() {
    for (fault, repair) in [
        ("crash S1", "restart S1"),
        ("pause S2", "resume S2"),
        ("partition S1", "heal"),
    ] {
        let mut tab = new_run("raft-lock", Some(3));
        click(&mut tab, &[fault, repair]);
        let kind = fault.split(' ').next().unwrap();
        tab.run(ViewCommand::Select(Some(action(&tab, kind))).into());
        tab.press("Delete");
        assert_eq!(commands(&tab), [""; 0], "{fault}");
        assert_contains(tab.notice(), repair);
    }
}

#[test]
fn an_action_that_would_be_refused_is_not_written() {
    let mut tab = new_run("vector-clocks", None);
    click(&mut tab, &["P1 local"]);
    tab.perform("restart P2");
    assert_contains(tab.notice(), "P2 is not down");
    assert_eq!(commands(&tab), ["P1 local"]);
}

#[test]
fn a_changed_action_keeps_its_drop_and_its_sentence() {
    let mut tab = three_multicasts_with_a_drop();
    tab.run(Command::EditSteps(StepEdit::SetText(1, "Mine.".into())));
    let other = tab
        .session()
        .run()
        .scenario()
        .read_line("P2 multicast tea")
        .unwrap();
    edit(&mut tab, "hello2", CommandEdit::Change(other));
    assert_eq!(
        commands(&tab)[1..3],
        ["P2 multicast tea", "when P2 send tea to P3: drop it"]
    );
    assert_eq!(sentences(&tab)[1], "Mine.");
}

#[test]
fn a_drop_does_not_move_to_another_receiver() {
    let mut tab = three_multicasts_with_a_drop();
    let line = "P3 multicast hello2";
    let other = tab.session().run().scenario().read_line(line).unwrap();
    edit(&mut tab, "hello2", CommandEdit::Change(other));
    assert!(!commands(&tab).concat().contains("drop"));
    assert_contains(tab.notice(), "drop hello2 to P3");
}

#[test]
fn an_action_moves_before_the_previous_with_its_drop() {
    let mut tab = three_multicasts_with_a_drop();
    edit(&mut tab, "hello2", CommandEdit::MoveBeforePrevious);
    let expected = [
        "P1 multicast hello2",
        "when P1 send hello2 to P3: drop it",
        "P1 multicast hello",
        "P1 multicast hello3",
    ];
    assert_eq!(commands(&tab), expected);
}

#[test]
fn a_delay_adds_to_the_networks_and_is_told_with_its_own_number() {
    let mut tab = new_run("causal-multicast", None);
    click(&mut tab, &["P1 multicast hello"]);
    tab.run(Command::ChangeSentMessage(
        message(&tab, "hello", 2),
        MessageChange::DeliverIn(60_000),
    ));
    tab.go_to_end();
    assert_eq!(current_branch(&tab), "delay hello to P3 by 50 ms at 10 ms");
    assert_contains(&sentences(&tab).join(" "), "to P3 by 50 ms.");
    replay_with_delay(&mut tab, 200);
    assert_eq!(times_ms(&tab, "receive"), [210.0, 260.0]);
}

#[test]
fn a_crash_still_follows_the_delivery_on_a_slower_network() {
    let mut tab = new_run("queue", None);
    click(&mut tab, &["p1 produce orders tea", "w1 consume"]);
    let received_ms = |tab: &Tab| {
        record_ms(
            records(tab, "receive")
                .iter()
                .find(|r| r["node"] == "w1")
                .unwrap(),
        )
    };
    let crash_ms = received_ms(&tab) + 8.356;
    pause_at_ms(&mut tab, crash_ms);
    tab.perform("crash w1");
    assert_eq!(
        commands(&tab)[2],
        "when w1 receive Deliver tea + 8.356: crash w1"
    );
    replay_with_delay(&mut tab, 40);
    assert_eq!(times_ms(&tab, "crash"), [received_ms(&tab) + 8.356]);
}

#[test]
fn a_crash_still_follows_a_queued_request_on_a_slower_network() {
    let mut tab = new_run("raft-lock", Some(3));
    click(
        &mut tab,
        &["client_A acquire a", "client_B acquire a", "crash S1"],
    );
    replay_with_delay(&mut tab, 20);
    let is_queued = |record: &&serde_json::Value| {
        record["node"] == "client_B" && record["label"].to_string().contains("queued")
    };
    let queued_ms = record_ms(records(&tab, "receive").iter().find(is_queued).unwrap());
    assert!(times_ms(&tab, "crash")[0] > queued_ms);
    let has_time = |line: &String| {
        line.starts_with("at ") || (line.starts_with("wait ") && line != "wait idle")
    };
    assert!(!commands(&tab).iter().any(has_time), "{:?}", commands(&tab));
}

#[test]
fn untouched_sentences_follow_the_run_after_a_note_or_a_removed_sentence() {
    for change in [StepEdit::SetNotes(2, "Ask.".into()), StepEdit::Delete(2)] {
        let mut tab = new_run("mesi", None);
        click(
            &mut tab,
            &["C1 write k1 w1", "C2 read k1", "C2 write k1 w2"],
        );
        tab.run(Command::EditSteps(change));
        edit(&mut tab, "C1", CommandEdit::Remove);
        assert_eq!(
            sentences(&tab)[0],
            sentences(&written("lab mesi\nC2 read k1"))[0]
        );
    }
}

#[test]
fn a_note_stays_with_its_action_while_the_script_is_typed() {
    let mut tab = written("P1 send P2 tea\nP2 send P3 milk");
    let index = sentences(&tab)
        .iter()
        .position(|text| text.contains("sends “milk”"))
        .unwrap();
    tab.run(Command::EditSteps(StepEdit::SetNotes(index, "Ask.".into())));
    let text = "P3 send P2 coffee\nP2 send P3 milk";
    tab.run(ScriptCommand::Edit(text.into()).into());
    assert_eq!(sentences(&tab), sentences(&written(text)));
    let session = tab.session();
    let mut steps = session
        .view
        .story
        .steps()
        .iter()
        .map(|step| &step.event.step);
    assert_contains(
        &steps.find(|step| step.notes == "Ask.").unwrap().says,
        "sends “milk”",
    );
    drop(session);

    // Readers do not get it.
    let reader = Tab::open(&tab.share());
    assert!(!reader.scenario().to_string().contains("Ask."));
}

#[test]
fn notes_from_before_the_first_step_join_its_own_and_are_edited_with_them() {
    let mut tab = written("P1 send P2 tea\nP2 send P3 milk");
    let note = |tab: &mut Tab, index, text: &str| {
        tab.run(Command::EditSteps(StepEdit::SetNotes(index, text.into())));
    };
    let first_notes = |tab: &Tab| tab.session().view.story.steps()[0].event.step.notes.clone();
    note(&mut tab, 1, "Second.");
    note(&mut tab, 0, "First.");

    // Only an edit of the run, or of its file, leaves notes on an event that no step covers.
    let mut file = tab.scenario();
    let remarks = file["remarks"].as_array_mut().unwrap();
    let mut hidden = remarks[1].clone();
    hidden.as_object_mut().unwrap().remove("notes");
    hidden["hidden"] = true.into();
    remarks.push(hidden);
    tab.run(Command::OpenText(file.to_string()));
    assert_eq!(first_notes(&tab), "First.\nSecond.");

    note(&mut tab, 0, "Both.");
    assert_eq!(first_notes(&tab), "Both.");
}

#[test]
fn a_rewritten_sentence_survives_another_action_and_another_delay() {
    let mut tab = Tab::at_end("raft-lock", "intro");
    click(&mut tab, &["crash S1"]);
    let last = sentences(&tab).len() - 1;
    tab.run(Command::EditSteps(StepEdit::SetText(last, "Mine.".into())));
    let crashed = fields(&tab, "crash", "node").remove(0);
    click(
        &mut tab,
        &[&format!("restart {}", crashed.as_str().unwrap())],
    );
    replay_with_delay(&mut tab, 5);
    assert!(
        sentences(&tab).contains(&"Mine.".into()),
        "{:?}",
        sentences(&tab)
    );
    assert_eq!(
        fields(&tab, "restart", "node"),
        fields(&tab, "crash", "node")
    );
    tab.reload();
    assert!(sentences(&tab).contains(&"Mine.".into()));
}

#[test]
fn two_sentences_on_one_event_are_both_shown() {
    let mut tab = written("P1 send P2 tea");
    let mut file = tab.scenario();
    let remark = |says| serde_json::json!({"event": "\"P1\" boot", "says": says});
    file["remarks"] = serde_json::json!([remark("One."), remark("Two.")]);
    tab.run(Command::OpenText(file.to_string()));
    assert_eq!(sentences(&tab)[0], "One. Two.", "{}", tab.notice());
}

#[test]
fn notes_in_a_run_without_steps_are_listed_as_lost() {
    let lost_notes = |script| {
        let mut tab = written(script);
        let mut file = tab.scenario();
        file["remarks"] = serde_json::json!([{"event": "\"P1\" boot", "notes": "Ask."}]);
        tab.run(Command::OpenText(file.to_string()));
        Vec::from_iter(
            lost_texts(&tab.session())
                .into_iter()
                .map(|lost| lost.notes),
        )
    };
    assert_eq!(lost_notes("lab vector-clocks"), ["Ask."]);
    assert_eq!(lost_notes("P1 send P2 tea"), [""; 0]);
}

#[test]
fn a_change_to_a_message_does_not_move_to_another_of_the_same_queue() {
    let mut tab = written(
        "lab queue
        b3 leave
        w2 consume orders any
        w1 consume orders any
        when b2 send Empty to w1: delay it by 60
        when b2 receive Consume orders + 20: p1 produce orders hello any
        when b1 send Produce hello to b2: duplicate it
        when b2 timeout disk + 4.807: w2 consume orders any
        when b1 send Stored orders to b2: drop it
        when b2 send Copy orders to b1: duplicate it
        b3 leave",
    );
    let sends = records(&tab, "send");
    let mut messages = sends
        .iter()
        .filter(|send| send["node"] == "w2")
        .map(|send| &send["messages"][0]);
    let request = messages.rfind(|message| message["to"] == "b3").unwrap();
    tab.run(Command::ChangeSentMessage(
        record_id(request),
        MessageChange::Drop,
    ));
    assert_contains(tab.notice(), "drops 1 action: “duplicate Copy (orders)");
}

#[test]
fn a_text_without_its_event_is_kept_until_the_user_moves_it() {
    let mut tab = written("P1 local\n> First.\nP1 local\nP1 send P2 tea");
    edit(&mut tab, "local", CommandEdit::Remove);
    let [lost] = &lost_texts(&tab.session())[..] else {
        panic!("one text has lost its event");
    };
    assert_eq!(lost.says, "First.");
    assert_contains(tab.notice(), "1 text of yours has lost its event.");
    assert!(!sentences(&tab).contains(&lost.says));
    let lost = lost.clone();
    tab.run(ViewCommand::Select(events(&tab).last().copied()).into());
    tab.run(Command::EditSteps(StepEdit::PlaceLost(lost)));
    assert_eq!(sentences(&tab).last().unwrap(), "First.");
    assert_eq!(lost_texts(&tab.session()), []);
}

#[test]
fn a_sentence_of_the_script_is_changed_there() {
    let mut tab = written("P1 local\n> First.\nP2 local\n> Second.");
    tab.run(Command::EditSteps(StepEdit::SetText(1, "Other.".into())));
    assert_eq!(
        commands(&tab),
        ["P1 local", "> First.", "P2 local", "> Other."]
    );
    assert_eq!(sentences(&tab), ["First.", "Other."]);
}

#[test]
fn the_name_of_an_event_stays_with_it() {
    let mut tab = new_run("vector-clocks", None);
    click(&mut tab, &["P1 send P2 tea", "P1 send P2 milk"]);
    let last = |tab: &Tab| *events(tab).last().unwrap();
    tab.run(ScriptCommand::Rename(NameTarget::Event(last(&tab)), "x".into()).into());
    edit(&mut tab, "tea", CommandEdit::Remove);
    assert_eq!(tab.session().run().event_name(last(&tab)), Some("x"));
}

#[test]
fn an_examples_title_goes_with_the_first_change() {
    let mut tab = Tab::at_end("zk-lock", "holder-crash");
    let title = tab.session().title();
    tab.run(ScriptCommand::Rename(NameTarget::Process(0), "Ann".into()).into());
    assert_eq!(tab.session().title(), title);
    edit(&mut tab, "crash", CommandEdit::Remove);
    assert_eq!(tab.scenario()["title"], serde_json::Value::Null);
    assert!(!tab.session().title().contains("crash"));
    tab.run(BranchCommand::Undo.into());
    assert_eq!(tab.session().title(), title);
}

#[test]
fn delay_and_loss_do_not_end_drawing() {
    let mut tab = drawn(&[(0, 11, 1, 33)]);
    tab.run(DrawCommand::Toggle.into());
    let change = LinkChange {
        loss_ppm: Some(900_000),
        ..LinkChange::default()
    };
    tab.run(Command::SetNetwork(change, "90% loss".into()));
    assert!(tab.session().view.is_drawing(&tab.session().document));
    tab.run(
        DrawCommand::AddMessage {
            from: point(1, 300),
            to: point(2, 350),
            text: "m2".into(),
        }
        .into(),
    );
    assert_eq!(times_ms(&tab, "receive"), [33.0, 350.0]);
    assert_eq!(records(&tab, "network").len(), 1);
}

#[test]
fn clicks_in_a_pause_share_their_instant() {
    let mut tab = new_run("total-order", None);
    tab.perform("P1 multicast a");
    tab.run(PlayerCommand::TogglePlay.into());
    let paused_ms = shown_ms(&tab);
    tab.perform("P2 multicast b");
    tab.perform("P3 multicast c");
    tab.wait_ms(500.0);
    assert!((shown_ms(&tab) - paused_ms).abs() < 0.001);
    assert!(
        commands(&tab)
            .last()
            .unwrap()
            .ends_with("P2 multicast b & P3 multicast c"),
        "{:?}",
        commands(&tab)
    );
}

#[test]
fn several_processes_act_at_once_with_payloads_of_their_own() {
    let mut tab = new_run("causal-multicast", None);
    let first_options = options_by_node(&tab.session(), None)
        .into_iter()
        .map(|(_, mut options)| options.remove(0).action);
    let actions = with_distinct_payloads(tab.session().run().scenario(), first_options.collect());
    tab.run(Command::Actions(actions, "send requests at once".into()));
    assert_eq!(
        commands(&tab),
        ["P1 multicast hello & P2 multicast hello2 & P3 multicast hello3"]
    );
}

#[test]
fn a_run_reopens_with_its_script_as_it_was_left() {
    let mut tab = Tab::at_end("vector-clocks", "textbook");
    click(&mut tab, &["P1 local"]);
    for is_open in [false, true, false] {
        tab.run(ScriptCommand::Show { open: is_open }.into());
        tab.reload();
        assert_eq!(script::is_shown(&tab.page), is_open);
        assert_eq!(script::is_shown(&Tab::open(&tab.share()).page), is_open);
    }
}

#[test]
fn a_reports_questions_stay_with_their_events() {
    let mut tab = written("title Mine\nP1 send P2 tea\nP1 send P3 milk");
    tab.run(Command::AddRunToReport);
    let figure = editor(&tab).latest.unwrap();
    for pair in [["P1.2", "P3.1"], ["P1.1", "P3.1"]] {
        editor(&tab).apply(ReportEdit::AddQuestion(figure, pair.map(String::from)));
    }
    tab.run(Command::Report { open: false });
    edit(&mut tab, "tea", CommandEdit::Remove);
    tab.run(Command::Report { open: true });
    tab.run(Command::UpdateFigure(figure));
    let questions = editor(&tab)
        .draft
        .figures()
        .next()
        .unwrap()
        .1
        .questions
        .clone();
    assert_eq!(questions, [["P1.1", "P3.1"], ["a1 (removed)", "P3.1"]]);
}

#[test]
fn a_stored_drop_by_number_stays_with_its_message() {
    let mut tab = written(
        "lab causal-multicast\nP1 multicast hello\nP1 multicast hello2\nat 30: drop P1->P3#2\nat 50: P1 multicast hello3",
    );
    edit(&mut tab, "multicast", CommandEdit::Remove);
    assert_eq!(commands(&tab)[1], "when P1 send hello2 to P3: drop it");
    assert!(holds_back(&tab, "hello3"), "{:?}", sentences(&tab));
}

#[test]
fn accesses_at_once_are_drawn_at_one_place_on_the_axis() {
    let tab = written("lab mesi\nC1 write x 1 & C2 write x 2");
    let sends = records(&tab, "send");
    let [first, second] = [0, 1].map(|i| locate(&tab, record_id(&sends[i])).unwrap());
    assert_eq!(first.0, second.0);
}
