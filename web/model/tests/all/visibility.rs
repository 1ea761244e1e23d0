//! What covers the diagram, and display choices that leave the run alone.

use crate::helpers::{pause_at_ms, record_id, record_ms, records, shown_ms, textbook};
use crate::tab::Tab;
use lightcone_model::features::guide::GuideCommand;
use lightcone_model::page::KeyPress;
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::{ScreenCommand, Tool};
use lightcone_model::session::{PlayerCommand, ViewCommand};
use serde_json::{Value, json};

fn locate(tab: &Tab, record: &Value) -> (f32, f32) {
    tab.page
        .canvases
        .scene
        .locate(record_id(record))
        .expect("the event is on the screen")
}

#[test]
fn back_after_opening_a_memory_trace_uncovers_the_diagram() {
    let mut tab = textbook();
    tab.open_file("mine.trace", "0 r 10\n1 w 10\n0 r 20\n");
    assert!(tab.page.is_diagram_covered());
    tab.back();
    assert_eq!(tab.scenario()["lab"], "vector-clocks");
    assert!(!tab.page.is_diagram_covered());
}

#[test]
fn starting_a_guide_uncovers_the_diagram() {
    let mut tab = Tab::open("#lab=mesi");
    tab.run(Command::Screen(ScreenCommand::OpenTool(Some(
        Tool::MemoryTrace,
    ))));
    assert!(tab.page.is_diagram_covered());
    tab.run(Command::Guide(GuideCommand::Open));
    assert_eq!(tab.page.guide.url_value().unwrap(), "mesi.1");
    assert!(!tab.page.is_diagram_covered());
}

#[test]
fn opening_a_scenario_closes_the_log() {
    let mut tab = textbook();
    tab.open_file(
        "two.log",
        "anna {\"anna\":1}\nasks\nben {\"ben\":1,\"anna\":1}\nis asked\n",
    );
    assert!(tab.page.log_viewer.is_open());
    tab.open_file("run.json", tab.scenario().to_string());
    assert!(!tab.page.log_viewer.is_open());
}

#[test]
fn d_shows_only_the_diagram_with_a_brief_notice_until_d_or_escape() {
    let mut tab = textbook();
    for key in ["d", "Escape"] {
        tab.press("d");
        assert_eq!(
            tab.notice(),
            "Showing only the diagram. Press d or Esc to bring back the panels."
        );
        tab.wait_ms(2_000.0);
        assert_eq!(tab.notice(), "");
        assert!(tab.page.diagram_only);
        tab.press(key);
        assert!(!tab.page.diagram_only, "{key}");
    }
}

#[test]
fn a_presentation_disables_the_shortcuts_for_what_it_hides() {
    let [normal, presented] = ["#guide=raft-lock.2", "?present#guide=raft-lock.2"].map(Tab::open);
    for key in ["w", "d", "/", "`", ":"] {
        let press = KeyPress {
            key: key.into(),
            ..KeyPress::default()
        };
        assert_ne!(normal.page.command_for_key(&press), None, "{key}");
        let command = presented.page.command_for_key(&press);
        assert!(matches!(command, Some(Command::Refuse(_))), "{key}");
    }
}

#[test]
fn showing_a_cache_line_on_the_lanes_leaves_the_run_alone() {
    let mut tab = Tab::at_start("mesi", "what-e-saves");
    pause_at_ms(&mut tab, 180.0);
    pause_at_ms(&mut tab, 130.0);
    let state = |tab: &Tab| {
        (
            tab.session().frame().position,
            tab.trace().len(),
            tab.hash(),
            shown_ms(tab),
        )
    };
    let before = state(&tab);
    for (line, expected) in [
        ("b", ["I", "M", "I"]),
        ("c", ["I", "I", "M"]),
        ("", ["M", "M", "M"]),
    ] {
        tab.run(Command::SetSetupField("show", json!(line).to_string()));
        let session = tab.session();
        let bands = [0, 1, 2].map(|cache| {
            session.frame().processes[cache]
                .band
                .as_ref()
                .unwrap()
                .word
                .to_owned()
        });
        assert_eq!(bands, expected);
        assert_eq!(state(&tab), before);
        assert_eq!(session.document.undo_history.undo_label(), None);
    }
}

#[test]
fn a_send_that_shares_the_mark_of_its_receive_can_be_located() {
    let tab = Tab::at_end("raft-lock", "intro");
    let first_at_s3 = |kind| {
        records(&tab, kind)
            .into_iter()
            .find(|record| record["node"] == "S3")
            .unwrap()
    };
    assert_eq!(
        locate(&tab, &first_at_s3("send")),
        locate(&tab, &first_at_s3("receive"))
    );
}

#[test]
fn simultaneous_events_are_drawn_apart() {
    let mut tab = textbook();
    for action in ["crash", "restart", "crash"] {
        tab.act(&json!({action: {"node": "P1"}}));
    }
    let crashes = records(&tab, "crash");
    assert_eq!(record_ms(&crashes[0]), record_ms(&crashes[1]));
    let [first, second] = [0, 1].map(|index| locate(&tab, &crashes[index]));
    assert!(
        (first.0 - second.0).hypot(first.1 - second.1) > 15.0,
        "{first:?} {second:?}"
    );
}

#[test]
fn o_expands_and_collapses_a_gap_in_the_time_axis() {
    let mut tab = Tab::open("#lab=raft-lock&scenario=first-election&r=0");
    tab.run(Command::Player(PlayerCommand::SeekEvent(206)));
    tab.run(ViewCommand::FollowCursor.into());
    let scale = |tab: &Tab| tab.session().diagram_view(800.0, 400.0).scale.unwrap();
    let collapsed = (scale(&tab), tab.scene().clone());
    tab.press("o");
    assert!(scale(&tab) != collapsed.0 && *tab.scene() != collapsed.1);
    tab.press("o");
    assert!(scale(&tab) == collapsed.0);
}
