//! Varying, correcting and collecting one's own runs, without losing any.

use crate::helpers::{
    assert_contains, branch_names, event_named, fields, record_ms, records, saved,
};
use crate::reports::{editor, pages};
use crate::tab::Tab;
use lightcone_core::labs::find;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::features::experiment::ExperimentCommand;
use lightcone_model::features::export::{
    Destination, ExportCommand, ExportOptions, ViewChoice, ViewMoment, exportable_views,
};
use lightcone_model::features::guide::GuideCommand;
use lightcone_model::features::inspector::clock_table::clock_table;
use lightcone_model::features::script::{ProcessCount, ScriptCommand, empty_script};
use lightcone_model::features::start::WorkCommand;
use lightcone_model::page::command::Command;
use lightcone_model::persistence::work::Kind;
use lightcone_model::session::{CommandEdit, NameTarget, PlayerCommand, StepEdit, actions_of_step};
use lightcone_protocol::DynamicRole;
use lightcone_script::experiment::Edit;
use lightcone_spec::{Delay, LinkChange};
use lightcone_trace::Action;

const QUEUED: [&str; 2] = ["client_A acquire a", "client_B acquire a"];

fn clicked(lab: &str, count: Option<u32>, lines: &[&str]) -> Tab {
    let mut tab = Tab::open("");
    tab.run(ScriptCommand::Start(empty_script(find(lab).unwrap(), count)).into());
    for line in lines {
        tab.perform(line);
        tab.wait_until_paused();
    }
    tab
}

fn request_times_ms(tab: &Tab) -> Vec<f64> {
    Vec::from_iter(records(tab, "request").iter().map(record_ms))
}

fn edit_action(tab: &mut Tab, text: &str, change: CommandEdit) {
    let session = tab.session();
    let script = session.script().unwrap();
    let offset = script.text().find(text).unwrap();
    let command = script
        .placements
        .iter()
        .find(|command| command.span.start == offset);
    let record = command.unwrap().record(session.run()).unwrap();
    let steps = 0..session.view.story.steps().len();
    let offered = steps.flat_map(|step| actions_of_step(&session, step));
    assert_eq!(offered.filter(|action| action.record == record).count(), 1);
    drop(session);
    tab.run(ScriptCommand::EditCommand(record, change).into());
}

fn replay_with(tab: &mut Tab, change: LinkChange) {
    tab.run(Command::SetNetwork(change, "a change".into()));
    tab.wait_until_paused();
    tab.run(Command::ReplayWithNetwork(change, "a change".into()));
}

#[test]
fn a_short_problem_outlasts_a_paste_and_much_typing_with_mistakes() {
    let first = "P1 send P2 hello\nP2 send P3 world\nP3 local done";
    let mut tab = Tab::open("");
    tab.paste(first);
    let mut text = "lab raft-lock\n".to_string();
    for line in ["client_A acquire a\n", "client_A release a\n"].repeat(6) {
        for piece in line.split_inclusive(['_', ' ', 'e']) {
            text += piece;
            tab.run(ScriptCommand::Edit(text.clone()).into());
            tab.wait_ms(1_600.0);
        }
    }
    let earlier = crate::helpers::earlier_versions(&tab);
    let mut bodies = earlier.iter().map(|(_, item)| item.body());
    assert!(bodies.any(|body| body.contains("P3 local done") && !body.contains("client")));
}

#[test]
fn improvising_leaves_the_saved_lecture_as_it_was() {
    for leaves_stage in [false, true] {
        let mut tab = Tab::at_start("raft-lock", "intro-clients");
        tab.run(Command::EditSteps(StepEdit::SetTitle("Week 5".into())));
        let prepared = tab.scenario()["acts"].clone();
        tab.run(GuideCommand::Present { enabled: true }.into());
        tab.press("a");
        assert_ne!(tab.scenario()["acts"], prepared);
        if leaves_stage {
            tab.press("Escape");
        }
        tab.wait_ms(2_000.0);
        tab.close_and_open("");

        let lecture = saved(&tab.browser, Kind::Run).pop().unwrap();
        tab.run(WorkCommand::Open(lecture.version).into());
        assert_eq!(tab.session().title(), "Week 5");
        assert_eq!(tab.scenario()["acts"], prepared);
    }
}

#[test]
fn a_note_is_saved_while_it_is_typed_and_undone_at_once() {
    let mut tab = Tab::at_end("raft-lock", "intro-clients");
    let note = |tab: &Tab| tab.session().view.story.steps()[0].event.step.notes.clone();
    for typed in ["A", "As", "Ask"] {
        tab.run(Command::EditSteps(StepEdit::SetNotes(0, typed.into())));
    }
    tab.run(BranchCommand::Undo.into());
    assert_eq!(note(&tab), "");
    tab.run(BranchCommand::Redo.into());
    tab.reload_at_once();
    assert_eq!(note(&tab), "Ask");
}

#[test]
fn a_variant_leaves_the_original_as_it_was() {
    let mut tab = clicked("raft-lock", Some(3), &QUEUED);
    let original = (tab.session().script_text(), tab.hash());
    let loss = LinkChange {
        loss_ppm: Some(200_000),
        ..LinkChange::default()
    };
    replay_with(&mut tab, loss);
    assert_eq!(tab.scenario()["network"]["loss"], 0.2);
    assert_eq!(branch_names(&tab), ["main", "a change"]);

    tab.run(BranchCommand::Enter(0).into());
    tab.go_to_end();
    assert_eq!((tab.session().script_text(), tab.hash()), original);
}

#[test]
fn closing_a_guide_returns_to_the_run_that_opened_it() {
    let mut tab = clicked("raft-lock", Some(3), &QUEUED);
    let script = tab.session().script_text();
    tab.run(GuideCommand::Open.into());
    tab.wait_until(|tab| tab.page.guide.player.is_some());
    tab.run(GuideCommand::GoToStep(1).into());
    assert_ne!(tab.session().script_text(), script);
    tab.run(GuideCommand::Leave.into());
    assert_eq!(tab.session().script_text(), script);
    tab.wait_ms(2_000.0);
    assert_eq!(saved(&tab.browser, Kind::Run).len(), 1);
}

#[test]
fn an_action_is_removed_or_started_earlier_from_its_step() {
    let lines = [QUEUED[0], QUEUED[1], "client_C acquire b"];
    let mut tab = clicked("raft-lock", Some(3), &lines);
    edit_action(&mut tab, lines[1], CommandEdit::Remove);
    assert_eq!(fields(&tab, "request", "node"), ["client_A", "client_C"]);
    assert_eq!(fields(&tab, "reply", "node"), ["client_A", "client_C"]);

    edit_action(&mut tab, lines[2], CommandEdit::StartWithPrevious);
    let times_ms = request_times_ms(&tab);
    assert_eq!(times_ms[0], times_ms[1]);
}

#[test]
fn clicks_after_pause_are_simultaneous() {
    let mut tab = clicked("total-order", None, &[]);
    tab.perform("P1 multicast a");
    tab.wait_ms(100.0);
    tab.run(PlayerCommand::TogglePlay.into());
    for line in ["P1 multicast b", "P2 multicast c", "P3 multicast d"] {
        tab.perform(line);
        tab.wait_ms(500.0);
        assert!(!tab.session().player.playback.is_playing());
    }
    tab.run(PlayerCommand::TogglePlay.into());
    tab.wait_until_paused();
    let times_ms = request_times_ms(&tab);
    assert_eq!(times_ms[1..], [times_ms[1]; 3]);
    assert_eq!(records(&tab, "deliver").len(), 12);
}

#[test]
fn a_click_does_not_wait_for_the_retries_of_a_queued_client() {
    let lines = [QUEUED[0], QUEUED[1], "client_A release a"];
    let scripted = clicked("raft-lock", Some(3), &lines);
    assert_contains(
        &scripted.session().script_text(),
        "client_B acquire a\nwait ",
    );
    let mut example = Tab::at_end("raft-lock", "intro-election");
    for line in lines {
        example.perform(line);
        example.wait_until_paused();
    }
    for tab in [scripted, example] {
        let times_ms = request_times_ms(&tab);
        assert!(times_ms[2] - times_ms[1] < 500.0, "{times_ms:?}");
        assert!(fields(&tab, "reply", "node").contains(&"client_B".into()));
    }
}

#[test]
fn crashing_the_leader_records_its_role() {
    let mut tab = clicked("raft-lock", Some(3), &QUEUED[..1]);
    let leader = tab.session().run().processes_in_role(DynamicRole::Leader)[0];
    tab.run(Command::Action(Action::Crash(leader)));
    assert_contains(&tab.session().script_text(), "\ncrash leader\n");
}

#[test]
fn a_delay_beyond_the_election_timeout_offers_a_longer_one() {
    let mut tab = clicked("raft-lock", Some(3), &QUEUED[..1]);
    let delay = Some(Delay::Constant(200_000));
    replay_with(
        &mut tab,
        LinkChange {
            delay,
            ..LinkChange::default()
        },
    );
    assert_contains(tab.notice(), "A round trip takes 400 ms");
    tab.click_notice_button("Lengthen the timeout");
    tab.go_to_end();
    assert_eq!(tab.scenario()["setup"]["election_ms"][0], 700);
    assert_eq!(fields(&tab, "reply", "node"), ["client_A"]);
}

#[test]
fn a_new_run_has_the_chosen_size_and_an_automatic_title() {
    for lab in lightcone_core::labs::LABS {
        let counts = ProcessCount::of(*lab).unwrap();
        let size = |count| {
            clicked(lab.spec().id, count, &[])
                .session()
                .run()
                .names()
                .len()
        };
        assert_eq!(size(Some(counts.usual)), size(None));
        assert_eq!(size(Some(counts.usual + 2)), size(None) + 2);
    }
    let mut tab = clicked("vector-clocks", None, &["P1 send P2"]);
    tab.wait_ms(2_000.0);
    let title = tab.session().title();
    assert_eq!(title, "A message");
    assert_eq!(saved(&tab.browser, Kind::Run)[0].name(), title);
    tab.run(Command::AddRunToReport);
    assert_eq!(editor(&tab).document().unwrap().title, title);
}

#[test]
fn naming_one_event_keeps_the_names_of_the_others() {
    let mut tab = clicked("vector-clocks", None, &["P1 send P2", "P2 local"]);
    let names = |tab: &Tab| {
        let rows = clock_table(&tab.session()).rows;
        Vec::from_iter(rows.into_iter().map(|mut row| row.remove(0)))
    };
    assert_eq!(names(&tab), ["a1", "b1", "b2"]);
    let send = NameTarget::Event(event_named(&tab, "a1"));
    tab.run(ScriptCommand::Rename(send, "x".into()).into());
    assert_eq!(names(&tab), ["x", "b1", "b2"]);
}

#[test]
fn an_experiment_with_nothing_to_measure_offers_requests() {
    let mut tab = Tab::at_end("raft-lock", "intro-election");
    tab.run(ExperimentCommand::Open(None).into());
    for edit in [
        Edit::Vary("servers".into()),
        Edit::Measure("acquisition_us_mean".into()),
    ] {
        tab.run(ExperimentCommand::Edit(edit).into());
    }
    assert!(tab.page.experiment.futility.is_some() && !tab.page.experiment.is_running());

    tab.run(ExperimentCommand::Edit(Edit::AddRequests).into());
    assert_eq!(
        (&tab.page.experiment.futility, &tab.page.experiment.error),
        (&None, &None)
    );
    assert_contains(&tab.page.experiment.text, "\nworkload work");
}

#[test]
fn a_report_keeps_exactly_the_pictures_that_were_added() {
    let mut tab = Tab::at_end("mesi", "intro");
    let options = ExportOptions::figure();
    let mut views = exportable_views(&tab.session(), &[]).into_iter();
    let name = views.find(|view| view.title == "Transitions").unwrap();
    let choice = ViewChoice {
        name,
        moment: ViewMoment::End,
    };
    tab.run(ExportCommand::View(options, choice, Destination::Report).into());
    tab.run(ExportCommand::AddToReport(options).into());
    tab.run(ExportCommand::AddToReport(options).into());
    assert_eq!(editor(&tab).draft.blocks.len(), 2);
    let added = pages(&tab);
    assert_contains(&added[0], "PrWr");

    let mut other = tab.new_tab("");
    let stored = saved(&other.browser, Kind::Report)[0].version;
    other.run(WorkCommand::Open(stored).into());
    assert_eq!(pages(&other), added);
}

#[test]
fn small_figures_share_a_page_of_a_report() {
    let mut tab = Tab::open("");
    for script in ["P1 send P2", "P2 send P1"] {
        tab.paste(script);
        tab.run(ExportCommand::AddToReport(ExportOptions::figure()).into());
    }
    assert_eq!(editor(&tab).draft.blocks.len(), 2);
    assert_eq!(pages(&tab).len(), 1);
}
