//! What the user types is the item, and only an edit writes it.

use crate::helpers::{assert_contains, link_to, saved};
use crate::reports::editor;
use crate::saved_work::assignment_link;
use crate::tab::Tab;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::features::documents::ExerciseCommand;
use lightcone_model::features::experiment::ExperimentCommand;
use lightcone_model::features::explore::ExploreCommand;
use lightcone_model::features::export::{ExportCommand, QuickExport, printable_figure_html};
use lightcone_model::features::guide::GuideCommand;
use lightcone_model::features::program::{ProgramCommand, current_rejected_edit};
use lightcone_model::features::script::{self, ScriptCommand};
use lightcone_model::features::start::WorkCommand;
use lightcone_model::page::command::{Command, TypingStage};
use lightcone_model::page::platform::Platform;
use lightcone_model::persistence::work::Kind;

const TEA: &str = "title Mine\nP1 send P2 tea";
const FAULTY: &str = "title Mine\nP1 send P2 tea\nP2 sned P3 milk\nP3 send P1 sugar";

fn with_script(text: &str) -> Tab {
    let mut tab = Tab::open("");
    tab.paste(TEA);
    type_script(&mut tab, text);
    tab
}

fn type_script(tab: &mut Tab, text: &str) {
    tab.run(ScriptCommand::Edit(text.into()).into());
    tab.wait_ms(500.0);
}

fn shown(tab: &Tab) -> String {
    script::view(&tab.page).expect("the panel is open").text
}

/// Opens the only item of a kind in a new tab.
#[track_caller]
fn reopen(tab: &mut Tab, kind: Kind) {
    tab.close_and_open("");
    let items = saved(&tab.browser, kind);
    assert_eq!(items.len(), 1);
    tab.run(WorkCommand::Open(items[0].version).into());
}

#[test]
fn back_leads_to_the_item_as_it_is_now() {
    let newest = format!("{TEA}\nP2 send P3 milk\nP1 send P3 lemon");
    for reloads in [false, true] {
        let mut tab = with_script(&format!("{TEA}\nP2 send P3 milk"));
        tab.run(ExperimentCommand::Open(None).into());
        tab.run(ExperimentCommand::Close.into());
        type_script(&mut tab, &newest);
        if reloads {
            tab.reload();
        }
        tab.back();
        tab.back();
        assert_eq!(shown(&tab), newest);
        reopen(&mut tab, Kind::Run);
        assert_eq!(shown(&tab), newest);
    }
}

#[test]
fn a_reload_that_the_address_overtakes_shows_the_last_keystroke() {
    let mut tab = with_script(TEA);
    let former = format!("#{}", tab.browser.url_fragment());
    type_script(&mut tab, FAULTY);
    tab.browser.forget_entry(former);
    tab.reload_at_once();
    assert_eq!(shown(&tab), FAULTY);
}

#[test]
fn each_item_has_its_own_undo_history() {
    let mut tab = with_script(&format!("{TEA}\nP2 local"));
    let first = link_to(&saved(&tab.browser, Kind::Run)[0]);
    tab.paste("title Other\nP3 local");
    tab.run(BranchCommand::Undo.into());
    assert_eq!(tab.session().title(), "Other");

    tab.follow_link(&first);
    tab.run(BranchCommand::Undo.into());
    tab.wait_ms(500.0);
    assert_eq!(shown(&tab), TEA);
    let runs = saved(&tab.browser, Kind::Run);
    assert_eq!(
        Vec::from_iter(runs.iter().map(|run| run.name())),
        ["Mine", "Other"]
    );
}

#[test]
fn an_example_script_gets_a_card_with_its_first_edit() {
    let mut tab = Tab::open("");
    tab.run(ScriptCommand::Start(TEA.into()).into());
    tab.go_to_end();
    tab.reload();
    assert_eq!(tab.page.work.items(None), []);
    type_script(&mut tab, FAULTY);
    reopen(&mut tab, Kind::Run);
    assert_eq!(shown(&tab), FAULTY);
}

#[test]
fn a_script_with_an_error_is_shared_whole_and_gives_no_figure() {
    let mut tab = with_script(FAULTY);
    let linked = Tab::open(&tab.share());
    tab.run(Command::QuickExport(QuickExport::Scenario));
    let (name, file) = tab.take_download();
    let mut opened = Tab::open("");
    opened.open_file(&name, file);

    for mut tab in [tab, linked, opened] {
        assert_eq!(shown(&tab), FAULTY);
        assert_contains(&printable_figure_html(&tab.session(), ""), "Line 3 of");
        for figure in [ExportCommand::Open.into(), Command::AddRunToReport] {
            tab.run(Command::DismissNotice);
            tab.run(figure);
            assert_contains(tab.notice(), "Line 3 of the script has an error.");
            assert!(tab.page.export.dialog_options.is_none() && !tab.page.documents.report_open);
        }
    }
}

#[test]
fn discarding_a_text_can_be_undone() {
    let mut tab = with_script(FAULTY);
    tab.run(ScriptCommand::Discard.into());
    assert_eq!(shown(&tab), TEA);
    tab.press("Control+z");
    assert_eq!(shown(&tab), FAULTY);
    assert_eq!(script::view(&tab.page).unwrap().error.unwrap().line, 3);
}

#[test]
fn mermaid_stays_as_typed_until_the_script_changes() {
    let text = "sequenceDiagram\n  %% checkout\n  B->>S: order\n  Note over S: checks stock\n";
    let mut tab = with_script(text);
    tab.go_to_end();
    assert_eq!(shown(&Tab::open(&tab.share())), text);
    reopen(&mut tab, Kind::Run);
    assert_eq!(shown(&tab), text);
    tab.perform("crash P2");
    assert_contains(&shown(&tab), "crash");
    tab.run(BranchCommand::Undo.into());
    assert_eq!(shown(&tab), text);
}

#[test]
fn each_keystroke_in_a_field_is_saved_and_all_are_one_edit() {
    let mut tab = with_script(&format!("{TEA}\nP3 send P1 sugar"));
    let before = shown(&tab);
    let type_count = |tab: &mut Tab, stage, text: &str| {
        let command = Command::SetSetupField("processes", text.into());
        tab.run(Command::Typed(stage, Box::new(command)));
    };
    type_count(&mut tab, TypingStage::First, "");
    assert!(!tab.page.notices.is_error());
    // One process has no room for these messages.
    type_count(&mut tab, TypingStage::Next, "1");
    type_count(&mut tab, TypingStage::Next, "12");
    let link = tab.share();
    let other = Tab::open(&link);
    assert_eq!(other.session().run().names().len(), 12);
    assert_contains(&shown(&other), "P3 send P1 sugar");

    type_count(&mut tab, TypingStage::Last, "12");
    tab.run(BranchCommand::Undo.into());
    assert_eq!(shown(&tab), before);

    for (stage, is_error) in [(TypingStage::Cancel, false), (TypingStage::Last, true)] {
        type_count(&mut tab, TypingStage::First, "5");
        type_count(&mut tab, stage, "5x");
        assert_eq!(
            (shown(&tab), tab.page.notices.is_error()),
            (before.clone(), is_error)
        );
    }
}

#[test]
fn an_open_run_follows_another_tab() {
    let mut first = with_script(TEA);
    let link = link_to(&saved(&first.browser, Kind::Run)[0]);
    let mut second = first.new_tab(&link);
    type_script(&mut second, FAULTY);
    first.wait_ms(1_000.0);
    assert_eq!(shown(&Tab::open(&first.share())), FAULTY);
    reopen(&mut first, Kind::Run);
}

#[test]
fn a_report_is_written_with_the_sections_of_other_tabs() {
    let mut first = with_script(TEA);
    first.run(Command::AddRunToReport);
    let mut second = first.new_tab("");
    second.paste("title Beta run\nP2 send P3 milk");
    second.run(Command::AddRunToReport);
    assert_contains(
        &format!("{:?}", editor(&first).document().unwrap()),
        "Beta run",
    );
}

#[test]
fn a_half_written_experiment_reopens_in_its_editor() {
    for text in [
        "lab raft-lock\ntitle Mine\nset servers=$n\nvar",
        "lab raft-lock",
    ] {
        let mut tab = Tab::open("#lab=raft-lock");
        tab.run(ExperimentCommand::Open(None).into());
        tab.run(ExperimentCommand::Type(text.into()).into());
        tab.reload();
        assert!(tab.page.experiment.is_open, "{}", tab.notice());
        assert_eq!(tab.page.experiment.text, text);
        reopen(&mut tab, Kind::Experiment);
        assert_eq!(tab.page.experiment.text, text);
    }
}

#[test]
fn the_answers_to_an_exercise_are_an_item() {
    let mut tab = Tab::open("#lab=vector-clocks");
    tab.run(ExerciseCommand::Open.into());
    let first = tab.page.documents.exercise_id.unwrap();
    tab.run(ExerciseCommand::Answer(1, "(2, 1, 0)".into()).into());
    tab.reload();
    assert_eq!(*tab.page.documents.answers, ["", "(2, 1, 0)"]);
    let mut other = first;
    other.seed += 1;
    tab.run(ExerciseCommand::Select(other).into());
    assert!(tab.page.documents.answers.is_empty());
    reopen(&mut tab, Kind::Exercise);
    assert_eq!(tab.page.documents.exercise_id, Some(first));
    assert_eq!(*tab.page.documents.answers, ["", "(2, 1, 0)"]);
}

fn program_text(tab: &Tab) -> &'static str {
    tab.session().document.program().unwrap().source
}

#[test]
fn an_edited_program_is_one_item_wherever_it_is_opened() {
    let mut tab = Tab::open("#lab=program/bully");
    let original = program_text(&tab);
    tab.run(ProgramCommand::OpenGuide.into());
    tab.run(ProgramCommand::Open(original.into()).into());
    tab.wait_ms(500.0);
    assert_eq!(tab.page.work.items(None), []);

    let [older, newer] = ["# one", "# two"].map(|line| format!("{original}{line}\n"));
    tab.run(ProgramCommand::Edit(older.clone()).into());
    reopen(&mut tab, Kind::Program);
    let address = tab.browser.current_url();
    tab.run(ProgramCommand::Open(older).into());
    tab.run(ProgramCommand::Edit(newer.clone()).into());
    tab.back();
    assert_eq!(program_text(&tab), newer);
    assert_eq!(program_text(&tab.new_tab(&address)), newer);
    assert_eq!(tab.page.work.items(None).len(), 1);
}

#[test]
fn a_program_that_has_never_loaded_shows_no_other_run() {
    let mut tab = Tab::open("#lab=program/bully");
    let broken = program_text(&tab).replacen("):\n", ")\n", 1);
    tab.run(ProgramCommand::Edit(broken.clone()).into());
    assert!(
        current_rejected_edit(&tab.page)
            .unwrap()
            .has_working_version()
    );
    reopen(&mut tab, Kind::Program);
    tab.go_to_end();
    let rejected = current_rejected_edit(&tab.page).unwrap();
    assert_eq!(rejected.text, broken);
    assert!(!rejected.has_working_version());
    assert_eq!(tab.session().run().trace().message_count(), 0);

    // Undo leads back to the blank program, which is none of the user's texts.
    let corrected = "class Process:\n    def start(self): pass\n";
    tab.run(ProgramCommand::Edit(corrected.into()).into());
    tab.run(BranchCommand::Undo.into());
    assert_eq!(saved(&tab.browser, Kind::Program)[0].body(), corrected);
}

#[test]
fn a_program_has_one_card_with_its_tests_or_processes() {
    const ECHO: &str = "from anysystem import Process\nclass Echo(Process):\n    \
                        def __init__(self, name): pass\n    \
                        def on_local_message(self, msg, ctx): pass\n";
    const PROCESSES: &str = r#"[{"name":"ada","class":"Echo","args":["x"]}]"#;
    let attached = |tab: &Tab| {
        let program = tab.session().document.program().unwrap();
        (program.tests, tab.session().run().names().len())
    };
    let with_tests = ProgramCommand::OpenFiles(vec![crate::program_tests::TESTS.into()]);
    let with_processes = ProgramCommand::SetProcesses(PROCESSES.into());
    for (source, command) in [
        (crate::program_tests::LOCK, with_tests),
        (ECHO, with_processes),
    ] {
        let mut tab = Tab::open("");
        tab.open_file("mine.py", source);
        let before = attached(&tab);
        tab.run(command.into());
        let expected = attached(&tab);
        assert_ne!(expected, before);

        // They also outlast a text that does not load.
        for text in [source, "class Unfinished"] {
            tab.run(ProgramCommand::Edit(text.into()).into());
            reopen(&mut tab, Kind::Program);
            tab.run(ProgramCommand::Edit(format!("{source}# mine")).into());
            tab.wait_ms(1_000.0);
            assert_eq!(attached(&tab), expected);
            assert_eq!(tab.page.work.items(None).len(), 1);
        }
    }
}

#[test]
fn a_branch_is_the_users_whatever_its_name() {
    let mut tab = Tab::open("");
    tab.open_file("mine.py", crate::program_tests::LOCK);
    tab.run(ProgramCommand::Edit(format!("{}# mine", crate::program_tests::LOCK)).into());
    tab.reload();
    assert_eq!(saved(&tab.browser, Kind::Run), []);
    tab.run(BranchCommand::Rename(1, "edit 7".into()).into());
    tab.wait_ms(1_000.0);
    assert_eq!(saved(&tab.browser, Kind::Run).len(), 1);
}

#[test]
fn a_script_that_is_typed_in_a_guide_outlasts_the_tab() {
    for link in ["#guide=vector-clocks".into(), assignment_link()] {
        // The seed makes it more than an attempt at the task.
        for text in ["P1 sned P2", "seed 7\nP1 send P3 mine"] {
            let mut tab = Tab::open(&link);
            tab.wait_until(|tab| tab.page.guide.player.is_some());
            type_script(&mut tab, "P1 s");
            type_script(&mut tab, text);
            reopen(&mut tab, Kind::Run);
            assert_eq!(tab.session().typed_script(), text);
        }
    }
}

#[test]
fn an_attempt_at_a_task_outlasts_the_tab_among_the_answers() {
    let mut tab = Tab::open(&assignment_link());
    tab.wait_until(|tab| tab.page.guide.player.is_some());
    tab.perform("P1 send P3");
    reopen(&mut tab, Kind::Answers);
    tab.wait_until(|tab| tab.page.guide.player.is_some());
    assert_eq!(tab.session().run().scenario().acts.len(), 1);
    assert_eq!(saved(&tab.browser, Kind::Run), []);
}

#[test]
fn a_script_with_an_error_is_not_searched() {
    let mut tab = with_script(FAULTY);
    tab.run(Command::Explore(ExploreCommand::Start));
    assert_contains(tab.notice(), "Line 3 of the script has an error");
}

#[test]
fn a_reload_keeps_the_speaker_on_the_detour() {
    let mut tab = Tab::open("?present#lab=raft-lock&scenario=intro-election");
    tab.go_to_end();
    let place = |tab: &Tab| (tab.session().stage_title(), tab.session().run().position());
    let in_talk = place(&tab);
    tab.perform("crash S1");
    tab.press(" ");
    let on_detour = place(&tab);
    tab.reload();
    assert_eq!(place(&tab), on_detour);
    tab.run(GuideCommand::ReturnToTalk.into());
    assert_eq!(place(&tab), in_talk);
}

/// The script's editor writes on input too. The code editor is no element of Yew's.
#[test]
fn no_component_has_a_text_field_of_its_own() {
    const ALLOWED: [&str; 4] = [
        "type=\"checkbox\"",
        "type=\"file\"",
        "type=\"range\"",
        "readonly=true",
    ];
    let mut paths = vec![std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../src")];
    let mut with_field = Vec::new();
    while let Some(path) = paths.pop() {
        if path.is_dir() {
            paths.extend(path.read_dir().unwrap().map(|entry| entry.unwrap().path()));
            continue;
        }
        let source = std::fs::read_to_string(&path).unwrap();
        let starts = [
            "<input",
            "<textarea",
            "<@{if",
            "contenteditable",
            ".prompt_with",
        ];
        let mut elements = starts.iter().flat_map(|start| source.split(start).skip(1));
        let is_text = |rest: &str| {
            let attributes = rest.split("/>").next().unwrap();
            !ALLOWED.iter().any(|allowed| attributes.contains(allowed))
        };
        if elements.any(is_text) {
            with_field.push(path.file_name().unwrap().to_str().unwrap().to_string());
        }
    }
    with_field.sort();
    assert_eq!(with_field, ["editor.rs", "text_field.rs"]);
}
