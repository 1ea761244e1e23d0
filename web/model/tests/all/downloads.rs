//! The page while its parts are still on their way.

use crate::guides::player;
use crate::tab::Tab;
use lightcone_core::labs::{self, LABS};
use lightcone_core::trace::RecordKind;
use lightcone_model::features::documents::ExerciseCommand;
use lightcone_model::features::guide::GuideCommand;
use lightcone_model::page::command::Command;
use lightcone_model::page::parts::Part;
use lightcone_model::session::{StepEdit, VisibilityEdit};
use serde_json::json;

fn open_slowly(link: &str) -> Tab {
    let tab = Tab::open(link);
    tab.browser.network.is_slow.set(true);
    tab
}

fn finish_downloads(tab: &mut Tab, succeeded: bool) {
    tab.browser.network.finish_downloads(succeeded);
    tab.next_frame(0.0);
}

#[test]
fn every_lab_plays_takes_an_action_and_is_shared_with_only_its_own_part_and_the_scripts() {
    for id in LABS.iter().map(|lab| lab.spec().id) {
        let mut tab = Tab::open(&format!("#lab={id}"));
        tab.wait_ms(500.0);
        let node = tab.session().run().names()[0].clone();
        tab.act(&json!({ "crash": { "node": node } }));
        tab.go_to_end();
        assert!(
            tab.trace().iter().any(|record| record["kind"] == "crash"),
            "{id}"
        );
        for tab in [Tab::open(&tab.share()), tab] {
            let mut expected = vec![Part::Named(id), Part::SCRIPT];
            expected.extend(tab.page.shows_rows().then_some(Part::ROWS));
            let mut downloaded = tab.browser.network.downloaded.borrow().clone();
            downloaded.sort_by_key(|part| *part == Part::ROWS);
            assert_eq!(downloaded, expected);
        }
    }
}

#[test]
fn a_link_waits_for_the_part_that_finds_the_events_of_its_remarks_and_hidden_messages() {
    let changes = [
        Command::EditSteps(StepEdit::SetText(0, "Watch P1.".into())),
        Command::EditVisibility(VisibilityEdit::HideMessage(0)),
    ];
    for change in changes {
        let mut tab = Tab::at_end("vector-clocks", "intro");
        tab.run(change);
        assert_eq!(tab.session().run().scenario().last_script(), None);
        let linked = Tab::open(&tab.share());
        let downloaded = linked.browser.network.downloaded.borrow();
        assert_eq!(
            downloaded[..2],
            [Part::Named("vector-clocks"), Part::SCRIPT]
        );
    }
}

#[test]
fn the_latest_command_waits_while_the_run_can_still_be_viewed() {
    let mut tab = open_slowly("#lab=vector-clocks");
    tab.press("?");
    let spec = labs::find("mesi").unwrap().spec();
    tab.run(Command::OpenBuiltin(spec, spec.scenarios[0].id));
    tab.press("End");
    assert_eq!(
        (
            tab.session().lab().spec().id,
            tab.session().player.playback.view_us()
        ),
        ("vector-clocks", tab.session().end_us())
    );
    assert_eq!(
        Vec::from_iter(tab.page.downloads.awaited()),
        [Part::Named("mesi")]
    );
    finish_downloads(&mut tab, true);
    assert_eq!(
        (tab.session().lab().spec().id, tab.page.dialogs.help_open),
        ("mesi", false)
    );
    assert_eq!(tab.page.downloads.awaited().count(), 0);
}

#[test]
fn an_action_that_waits_for_the_interpreter_keeps_its_time() {
    let mut tab = open_slowly("#lab=program/paxos");
    tab.browser
        .network
        .downloaded
        .replace(vec![Part::PROGRAM, Part::SCRIPT]);
    tab.wait_ms(1_000.0);
    assert!(tab.session().player.playback.is_playing());
    let clicked_us = tab.session().player.playback.view_us() as u64;
    tab.act(&json!({ "crash": { "node": "P1" } }));
    tab.wait_ms(1_000.0);
    let crash_us = |tab: &Tab| {
        let session = tab.session();
        let mut records = session.run().trace().records();
        records
            .find(|record| record.kind == RecordKind::Crash)
            .map(|record| record.at_us)
    };
    assert_eq!(crash_us(&tab), None);
    finish_downloads(&mut tab, true);
    assert_eq!(crash_us(&tab), Some(clicked_us));
}

#[test]
fn later_clicks_do_not_discard_an_action_that_waits_for_its_code() {
    let mut tab = open_slowly("#lab=vector-clocks");
    for node in ["P1", "P2"] {
        tab.act(&json!({ "crash": { "node": node } }));
    }
    tab.run(Command::ToggleCut);
    finish_downloads(&mut tab, true);
    tab.go_to_end();
    let crashes = tab
        .trace()
        .into_iter()
        .filter(|record| record["kind"] == "crash");
    assert_eq!(
        Vec::from_iter(crashes.map(|record| record["node"].clone())),
        ["P1", "P2"]
    );
}

#[test]
fn an_action_that_has_waited_does_not_discard_a_later_click() {
    let mut tab = open_slowly("#lab=vector-clocks");
    tab.act(&json!({ "crash": { "node": "P1" } }));
    tab.press("?");
    assert_eq!(tab.page.downloads.awaited().count(), 2);
    finish_downloads(&mut tab, true);
    assert!(tab.page.dialogs.help_open);
}

#[test]
#[should_panic = "the page used the part `tools` without waiting for it"]
fn the_simulated_browser_notices_code_that_was_not_downloaded() {
    let Tab { mut page, browser } = Tab::open("#lab=vector-clocks");
    browser
        .network
        .checked(|| page.handle_command(Command::OpenText("{}".into())));
}

#[test]
fn a_failed_download_keeps_the_run_and_the_pasted_text_for_another_try() {
    let mut tab = open_slowly("#lab=vector-clocks");
    tab.paste(r#"{"format": "lightcone/1", "lab": "queue"}"#);
    tab.run(Command::ToggleCut);
    for _ in 0..2 {
        finish_downloads(&mut tab, false);
        tab.wait_ms(13_000.0);
        assert_eq!(
            tab.notice(),
            "A part of Lightcone could not be downloaded. Check your connection."
        );
        assert_eq!(tab.session().lab().spec().id, "vector-clocks");
        tab.click_notice_button("Try again");
    }
    finish_downloads(&mut tab, true);
    assert_eq!((tab.session().lab().spec().id, tab.notice()), ("queue", ""));
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_guide_an_exercise_and_a_presentation_need_one_more_part() {
    for id in LABS.iter().map(|lab| lab.spec().id) {
        let mut guided = Tab::open(&format!("#guide={id}"));
        let step_count = player(&guided).guide.steps.len();
        for step in 0..step_count {
            guided.run(Command::Guide(GuideCommand::GoToStep(step)));
        }
        let mut presented = Tab::open(&format!("?present#lab={id}"));
        presented.press("End");
        let mut author = Tab::open(&format!("#lab={id}"));
        author.run(Command::Exercise(ExerciseCommand::Open));
        for tab in [guided, presented, Tab::open(&author.share())] {
            let mut parts = tab.browser.network.downloaded.borrow().clone();
            // Any long run needs these, in teaching too.
            parts.retain(|part| *part != Part::ROWS);
            assert_eq!(parts, [id, "teaching"].map(Part::Named));
        }
    }
}

#[test]
fn only_an_http_request_leaves_the_lab_of_a_script_open() {
    for (script, lab) in [
        ("lab queue\ncurl localhost:5000/produce", Some("queue")),
        ("P1 send P2 curl", Some("vector-clocks")),
        ("curl localhost:5000/produce", None),
        ("POST /produce", None),
        ("A -> B: hi\nB: GET /x", Some("vector-clocks")),
    ] {
        assert_eq!(
            lightcone_script::lab_id_or_default(lightcone_labs::BUILT_IN, script),
            lab
        );
    }
}
