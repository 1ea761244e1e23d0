//! The Script panel, held messages, and what clicks do to the text.

use crate::helpers::{assert_contains, empty_run, event_named, pause_at_ms, user_actions};
use crate::tab::Tab;
use lightcone_core::{engine, script};
use lightcone_model::features::actions::faults::timeout_options;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::features::script::{ScriptCommand, ScriptView, view};
use lightcone_model::page::command::Command;
use lightcone_model::session::{
    DrawCommand, LanePoint, NameTarget, StepEdit, ViewCommand, held_messages_to,
};
use lightcone_script::{MessageFate, Start};

fn started(text: &str) -> Tab {
    let mut tab = empty_run();
    tab.run(Command::Script(ScriptCommand::Start(text.into())));
    tab
}

fn type_text(tab: &mut Tab, text: &str) {
    tab.run(Command::Script(ScriptCommand::Edit(text.into())));
}

fn panel(tab: &Tab) -> ScriptView {
    view(&tab.page).expect("the panel is open")
}

#[track_caller]
fn assert_text_gives_the_run(tab: &Tab) {
    let scenario = tab.session().document.scenario();
    let text = tab.session().script_text();
    let compiled = script::compile(&text, Some(&scenario)).unwrap().scenario;
    assert_eq!(
        engine::run(compiled).hash(),
        engine::run(scenario).hash(),
        "{text}"
    );
}

#[test]
fn a_label_that_misses_its_words_gets_a_note() {
    let mut tab = started("P1 local");
    let script =
        "lab raft-lock\nlabel leader chef\nlabel Candidate Kandidat\nlabel Boss Chef\ncrash leader";
    type_text(&mut tab, script);
    let view = panel(&tab);
    assert_eq!(
        view.notes[..2],
        [
            "The label \"leader\" does not match \"Leader\"; to change that, add: label \"Leader\" \"Chef\".",
            "The label \"Boss\" matches no words of the diagram or its steps."
        ]
    );
    type_text(&mut tab, &view.suggestions[0].as_ref().unwrap().text);
    assert_contains(
        &tab.session().script_text(),
        "Boss Chef\nlabel \"Leader\" \"Chef\"\n",
    );
    assert_eq!(panel(&tab).suggestions, [None]);
}

#[test]
fn an_error_comes_with_a_text_that_corrects_it() {
    let mut tab = started("P1 local");
    type_text(&mut tab, "P2 sned P1 hi\nP1 local");
    let correction = panel(&tab).correction.unwrap();
    type_text(&mut tab, &correction.text);
    assert_eq!(tab.session().script_text(), "P2 send P1 hi\nP1 local");
}

#[test]
fn an_error_keeps_the_last_good_run_and_survives_a_click_and_a_reload() {
    let mut tab = started("P1 local");
    type_text(&mut tab, "P1 local\nP2 local");
    let good = tab.trace();
    type_text(&mut tab, "P1 local\nP2 jump");
    tab.perform("crash P1");
    tab.run(Command::SetSetupField("processes", "4".into()));
    assert_contains(tab.notice(), "Line 2 of the script has an error");
    tab.reload();
    assert_eq!(
        (tab.trace(), panel(&tab).text.as_str()),
        (good, "P1 local\nP2 jump")
    );
    assert_eq!(
        panel(&tab).error.map(|error| (error.line, error.column)),
        Some((2, 4))
    );
}

#[test]
fn typing_is_one_undo_step() {
    let mut tab = started("P1 local");
    ["P2 local", "P2 loc", "P3 local"]
        .into_iter()
        .for_each(|text| type_text(&mut tab, text));
    tab.run(Command::Branch(BranchCommand::Undo));
    assert_eq!(panel(&tab).text, "P1 local");
}

#[test]
fn clicks_edit_the_text_and_keep_its_comments() {
    let mut tab = started("lab mesi\n# mine\nC1 read x\n");
    tab.perform("C2 write x 5");
    tab.go_to_end();
    tab.run(Command::SetSetupField("memory_ms", "70".into()));
    tab.run(Command::EditSteps(StepEdit::SetTitle("Sharing".into())));
    tab.run(Command::Script(ScriptCommand::Rename(
        NameTarget::Process(0),
        "Ядро".into(),
    )));
    tab.reload();
    assert_eq!(
        panel(&tab).text,
        "lab mesi\nset memory_ms=70\ntitle Sharing\nnames Ядро\n# mine\nЯдро read x\nC2 write x 5\n"
    );
    assert_text_gives_the_run(&tab);
}

#[test]
fn a_line_and_its_event_select_each_other() {
    let mut tab = started("A: a, b send m\nB: c, d recv m");
    tab.run(Command::Script(ScriptCommand::Select(24)));
    assert_eq!(
        tab.session().view.selection.selected()[0],
        Some(event_named(&tab, "d"))
    );
    tab.run(Command::View(ViewCommand::Select(Some(event_named(
        &tab, "a",
    )))));
    assert_eq!(panel(&tab).current_line, Some(1));
}

#[test]
fn a_sentence_replaces_only_the_step_of_its_line() {
    let says = |text: &str| {
        started(text)
            .session()
            .view
            .story
            .steps()
            .iter()
            .map(|step| step.event.step.says.clone())
            .collect::<Vec<_>>()
    };
    let mut expected = says("lab mesi\nC1 R x\nC2 R x\nC1 W x");
    expected[1] = "Mine.".into();
    assert_eq!(says("lab mesi\nC1 R x\nC2 R x\n> Mine.\nC1 W x"), expected);
    assert_eq!(
        says("hold\nP1 send P2\ncontinue\n> Mine.\ncrash P1")[1..]
            .iter()
            .map(|text| &text[..5])
            .collect::<Vec<_>>(),
        ["Mine.", "P1 cr"]
    );
}

#[test]
fn held_messages_and_timers_move_only_when_chosen() {
    let mut tab = started("lab raft-lock\nset servers=3\n");
    pause_at_ms(&mut tab, 0);
    tab.run(Command::Script(ScriptCommand::Hold(true)));
    let timeout = timeout_options(&tab.session()).remove(1).command;
    tab.run(timeout);
    for (node, fate) in [(0, MessageFate::Receive), (2, MessageFate::Lose)] {
        let action = held_messages_to(tab.session().run(), node)[0].action(fate);
        tab.run(Command::Action(action));
        assert!(!tab.session().player.playback.is_playing() && tab.session().is_at_end());
    }
    assert_eq!(held_messages_to(tab.session().run(), 1)[0].label, "Vote");
    tab.run(Command::Script(ScriptCommand::Hold(false)));
    assert_contains(
        &panel(&tab).text,
        "hold\ntimeout S2 election\nS1 receive RequestVote from S2\nS3 lose RequestVote from S2\ncontinue\n",
    );
    assert_text_gives_the_run(&tab);
}

#[test]
fn holding_at_the_end_of_any_introduction_keeps_its_past() {
    for lab in lightcone_core::labs::LABS {
        let mut tab = Tab::at_end(lab.spec().id, lab.spec().introduction().unwrap().id);
        let before = tab.trace();
        tab.run(Command::Script(ScriptCommand::Hold(true)));
        assert!(
            tab.session().is_holding() && tab.trace().starts_with(&before),
            "{}",
            panel(&tab).text
        );
    }
}

#[test]
fn acting_in_the_past_keeps_later_actions_and_names_the_dropped_ones() {
    for mut tab in [empty_run(), started("P1 local")] {
        for line in ["P2 local", "P3 local"] {
            tab.go_to_end();
            tab.perform(line);
        }
        pause_at_ms(&mut tab, 12);
        tab.perform("crash P2");
        // A run without a script words its actions as its list of actions does.
        let notice = tab.notice().replace("P2:", "P2");
        assert_contains(&notice, "This change drops 1 action: “P2 local”.");
        assert_eq!(user_actions(&tab), ["crash P2", "P3: local"]);
        assert_text_gives_the_run(&tab);
    }
}

#[test]
fn drawing_keeps_rows_and_the_names_of_events() {
    let mut tab = started("A: a, b send m to B\n# B\nB: c, d\n");
    let [from, to] = [(0, 13_000), (1, 17_000)].map(|(node, at_us)| LanePoint { node, at_us });
    tab.run(Command::Draw(DrawCommand::Toggle));
    tab.run(Command::Draw(DrawCommand::AddMessage {
        from,
        to,
        text: "new".into(),
    }));
    assert_eq!(tab.notice(), "");
    tab.run(Command::SetSetupField("processes", "1".into()));
    assert_contains(tab.notice(), "there is no process for \"B\"");
    assert_eq!(
        panel(&tab).text,
        "A: a, send new, b send m to B\n# B\nB: c, recv new, d\n"
    );
}

#[test]
fn a_delivered_message_has_a_step_that_says_why_it_waits() {
    let tab = started(
        "lab causal-kv\nclient1 put node1 x 1, node1 recv\nclient2 put node1 y 2, node1 recv\nnode3 recv y=2",
    );
    let says = tab
        .session()
        .view
        .story
        .steps()
        .last()
        .unwrap()
        .event
        .step
        .says
        .clone();
    assert_eq!(says, "node3 holds y = 2 back, waiting for x = 1.");
}

const SLOW_LINK: &str = "lab causal-kv\ndelay node1 node3 150\nclient1 put node1 x 1\n\
                         client2 get node2 x\nclient2 put node2 y 2\n";

fn choose_start(tab: &mut Tab, line: usize, start: Start) {
    let choices = tab.session().script().unwrap().start_choices(line);
    let choice = choices.iter().find(|choice| choice.start == start).unwrap();
    type_text(tab, &choice.text);
}

fn measure(tab: &Tab, key: &str) -> Option<u64> {
    let run = engine::run(tab.session().document.scenario());
    let values = lightcone_engine::measure::Measurements::of(&run).values;
    values.iter().find(|(measure, _)| measure.key == key)?.1
}

#[test]
fn lines_that_start_after_a_reply_make_a_buffered_write() {
    let mut tab = started(SLOW_LINK);
    assert_eq!(measure(&tab, "hold-back-time"), Some(0));
    assert_contains(
        &panel(&tab).notes[0],
        "Line 4 waited for a delayed message from ",
    );
    choose_start(&mut tab, 4, Start::AfterReply);
    choose_start(&mut tab, 5, Start::AfterReply);
    assert!(measure(&tab, "hold-back-time") > Some(0));
    let starts = panel(&tab).starts;
    assert_eq!(
        Vec::from_iter(starts.iter().map(|start| (start.line, start.at_us))),
        [(2, 0), (3, 10_000), (4, 30_000), (5, 50_000)]
    );
    assert!(starts.iter().all(|start| start.waited_for.is_none()));

    choose_start(&mut tab, 5, Start::PlayedOut);
    choose_start(&mut tab, 4, Start::PlayedOut);
    assert_eq!(panel(&tab).text, SLOW_LINK);
}

#[test]
fn a_write_together_with_the_resume_is_fenced() {
    let mut tab =
        started("lab zk-lock\nc1 lock\npause c1\nc2 lock\nc2 write new\nresume c1\nc1 write old");
    assert_contains(&panel(&tab).notes.join(" "), "Line 4 waited for a timeout");
    assert_eq!(measure(&tab, "accesses_rejected"), Some(0));
    choose_start(&mut tab, 7, Start::Together);
    assert!(measure(&tab, "accesses_rejected") > Some(0));
}

#[test]
fn a_choice_replaces_the_time_of_a_line_and_keeps_comments() {
    for (text, line) in [
        ("P1 local\nat 90: P2 local # é", 2),
        ("P1 local\nmeanwhile P2 local # é", 2),
        ("P1 local, wait 5\nP2 local # é", 2),
        ("P1 local\nwait\nwait 2 s\nP2 local # é", 4),
    ] {
        let mut tab = started(text);
        choose_start(&mut tab, line, Start::Together);
        assert_eq!(panel(&tab).text, "P1 local & P2 local # é\n", "{text}");
    }
}

#[test]
fn overlapping_lines_keep_their_own_events() {
    let mut tab = started("P1 local");
    type_text(&mut tab, "P1 send P2 a\nwait 1\nP3 local");
    tab.run(Command::Script(ScriptCommand::Select(0)));
    let events = tab.session().view.selection.command_events().to_vec();
    let mut nodes = Vec::from_iter(
        events
            .iter()
            .map(|id| tab.session().run().trace().record(*id).node),
    );
    nodes.dedup();
    assert_eq!(nodes, [0, 1]);
    tab.run(ViewCommand::Select(events.last().copied()).into());
    assert_eq!(panel(&tab).current_line, Some(1));
}

#[test]
fn colours_follow_the_grammar_and_survive_an_error() {
    let text = "names Zoë Bob\n# note\nZoë send Bob crash\nBob crashes\nZoë flies away";
    let tokens = lightcone_script::highlight(lightcone_labs::BUILT_IN, text, None);
    let words = tokens
        .iter()
        .map(|token| format!("{:?}({})", token.kind, text[token.span.clone()].trim()));
    assert_eq!(
        Vec::from_iter(words).join(" "),
        "Command(names) Process(Zoë Bob) Comment(# note) Process(Zoë) Command(send) Process(Bob) \
         Value(crash) Process(Bob) Command(crashes) Process(Zoë)"
    );
}
