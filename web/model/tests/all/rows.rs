//! A run that does not fit one row is shown as its figure.

use crate::browser::{Browser, Device};
use crate::helpers::{choose_scenario, crash, locate, pause_at_ms};
use crate::story::after_five_actions;
use crate::tab::Tab;
use lightcone_core::trace::RecordKind;
use lightcone_diagram::Orientation;
use lightcone_diagram::scene::Shape;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_model::features::export::{ExportOptions, exportable_views, lay_out_picture};
use lightcone_model::page::PanePlace;
use lightcone_model::page::command::Command;
use lightcone_model::page::parts::Part;
use lightcone_model::page::screen::{Section, ViewId};
use lightcone_model::session::{PlayerCommand, ViewCommand};
use lightcone_trace::frame::Panel;
use std::rc::Rc;

const LONG_EXAMPLE: &str = "#lab=raft-lock&scenario=leader-crash";
const SCRIPT: &str = "lab raft-lock\nservers 3\nclient_A acquire db\ncrash leader\n\
                      client_A release db\nclient_B acquire db\n";

#[track_caller]
fn has_rows(tab: &Tab) -> bool {
    assert_eq!(
        tab.page.shows_rows(),
        tab.scene().orientation == Orientation::Down
    );
    tab.page.shows_rows()
}

/// The upper edge of what is pale.
fn veil_y(tab: &Tab) -> f32 {
    let scene = tab.scene();
    let veil = scene.items.iter().find_map(|item| match item.shape {
        Shape::Fill(area) if item.ink == ColourRole::Paper && area.w == scene.width => Some(area.y),
        _ => None,
    });
    veil.expect("the rows have a veil")
}

#[test]
fn a_long_example_opens_as_rows_which_replace_the_list_of_steps() {
    let tab = Tab::open(LONG_EXAMPLE);
    assert!(has_rows(&tab) && !tab.page.shows_section(Section::Steps));
    assert_eq!(tab.page.pane_place(), PanePlace::Beside);
    assert_eq!(tab.page.shown_views().len(), 2);
    let session = tab.session();
    for (row, step) in session
        .rows()
        .unwrap()
        .steps()
        .iter()
        .zip(session.view.story.steps())
    {
        let lines = Vec::from_iter(row.lines.iter().map(|(_, line)| line.as_str()));
        assert_eq!(lines.join(" "), step.event.step.says);
    }

    let tab = Tab::open("#lab=raft-lock&scenario=intro");
    assert!(!has_rows(&tab) && tab.page.shows_section(Section::Steps));
}

#[test]
fn playing_and_scrolling_keep_the_layout_and_move_the_veil() {
    let mut tab = Tab::open(LONG_EXAMPLE);
    let rows = Rc::clone(tab.session().rows().unwrap());
    let mut veil_ys = Vec::new();
    let mut current_rows = Vec::new();
    while tab.session().player.playback.is_playing() {
        tab.next_frame(100.0);
        veil_ys.push(veil_y(&tab));
        current_rows.extend(tab.session().current_row());
    }
    current_rows.dedup();
    assert_eq!(current_rows, Vec::from_iter(0..rows.steps().len()));
    assert!(veil_ys.is_sorted() && veil_ys[0] < 50.0, "{veil_ys:?}");

    let crash = tab
        .session()
        .run()
        .trace()
        .ids_of(RecordKind::Crash)
        .next()
        .unwrap();
    let (_, before) = locate(&tab, crash).unwrap();
    tab.run(ViewCommand::PaintRows(100.0..400.0).into());
    assert_eq!(
        locate(&tab, crash).unwrap().1.round(),
        (before - 100.0).round()
    );
    assert!(Rc::ptr_eq(&rows, tab.session().rows().unwrap()));
}

#[test]
fn an_example_rests_on_its_last_told_event_and_then_plays_to_its_end() {
    let mut tab = Tab::open(LONG_EXAMPLE);
    tab.wait_until_paused();
    let last = tab.session().view.story.steps().last().unwrap().clone();
    assert_eq!(tab.session().player.playback.now_us(), last.at_us);
    assert_eq!(tab.session().explained_event(), Some(last.explained));
    assert!(!tab.session().is_at_end());
    tab.press(" ");
    tab.wait_until_paused();
    assert!(tab.session().is_at_end());
}

#[test]
fn a_click_on_a_sentence_goes_to_its_last_told_event() {
    let mut tab = Tab::open("");
    tab.paste(SCRIPT);
    let steps = tab.session().view.story.steps().to_vec();
    let election = steps
        .iter()
        .rposition(|step| step.event.step.says.contains("wins"))
        .unwrap();
    tab.run(PlayerCommand::GoToStep(election).into());
    let session = tab.session();
    let explained = session.explained_event().unwrap();
    let won_us = session.run().trace().record(explained).at_us;
    assert!(session.player.playback.now_us() - won_us < 30_000);
    assert!(steps[election + 1].at_us - won_us > 100_000);
    assert_eq!(
        session.current_row().map(|row| row + 1),
        session.step_number(election)
    );
}

#[test]
fn an_action_adds_rows_and_never_changes_the_direction() {
    let mut tab = Tab::at_end("raft-lock", "leader-crash");
    let count = |tab: &Tab| tab.session().rows().unwrap().steps().len();
    let before = count(&tab);
    crash(&mut tab, "S2");
    tab.go_to_end();
    assert!(has_rows(&tab) && count(&tab) > before);

    // This one was built by clicking, and has a timeline until Whole run is pressed.
    let mut tab = after_five_actions();
    assert!(has_rows(&tab) && has_rows(&Tab::open(&tab.share())));
    tab.run(ViewCommand::ToggleRows.into());
    assert!(!has_rows(&tab) && tab.session().view.has_timeline(&tab.session().document));
}

#[test]
fn a_script_has_rows_in_the_room_of_the_panes_once_it_is_long() {
    let mut tab = Tab::open("");
    tab.paste("lab vector-clocks\nP1 -> P2: a\n");
    assert!(!has_rows(&tab));
    tab.paste(SCRIPT);
    assert!(has_rows(&tab) && !tab.page.shows_panes());
}

#[test]
fn the_choice_of_the_time_axis_is_part_of_a_link_and_old_links_get_rows() {
    let mut tab = Tab::open(LONG_EXAMPLE);
    tab.run(ViewCommand::ToggleRows.into());
    assert!(!has_rows(&tab) && !has_rows(&Tab::open(&tab.share())));
    for setting in ["r=overview", "d=down"] {
        let tab = Tab::open(&format!("#lab=vector-clocks&scenario=intro&{setting}"));
        assert!(has_rows(&tab) && tab.notice().is_empty(), "{setting}");
    }
}

#[test]
fn a_tool_or_a_low_window_gets_the_scrolling_row() {
    let mut tab = Tab::at_end("raft-lock", "leader-crash");
    for has_cut in [true, false] {
        tab.run(Command::ToggleCut);
        assert_eq!(has_rows(&tab), !has_cut);
    }
    for (window_height, expected) in [(420.0, false), (700.0, true)] {
        let device = Device {
            window_height,
            ..Device::DESKTOP
        };
        let tab = Tab::open_in(
            Browser::on(device),
            &format!("?embed=diagram{LONG_EXAMPLE}"),
        );
        assert_eq!(has_rows(&tab), expected);
    }
}

#[test]
fn a_phone_has_the_lanes_alone() {
    let tab = Tab::open_in(Browser::on(Device::PHONE), LONG_EXAMPLE);
    assert!(has_rows(&tab) && !tab.page.has_sentences_in_rows() && !tab.page.shows_panes());
}

#[test]
fn playback_waits_for_the_code_of_the_rows_and_goes_on_without_it() {
    for succeeds in [true, false] {
        let mut tab = Tab::open("#lab=raft-lock&scenario=intro");
        assert!(
            !tab.browser
                .network
                .downloaded
                .borrow()
                .contains(&Part::ROWS)
        );
        tab.browser.network.is_slow.set(true);
        choose_scenario(&mut tab, "raft-lock", "leader-crash");
        tab.wait_ms(1_000.0);
        assert_eq!(tab.session().player.playback.now_us(), 0);
        tab.browser.network.finish_downloads(succeeds);
        tab.wait_ms(1_000.0);
        assert_eq!(has_rows(&tab), succeeds);
        assert!(tab.session().player.playback.now_us() > 0);
    }
}

#[test]
fn export_starts_with_what_is_on_the_screen() {
    let tab = Tab::at_end("raft-lock", "leader-crash");
    let session = tab.session();
    let messages = |arrows: &[lightcone_diagram::scene::ArrowHitbox]| {
        let mut ids = Vec::from_iter(arrows.iter().map(|arrow| arrow.message));
        ids.sort_unstable();
        ids
    };
    let visible = ExportOptions::new(tab.page.theme);
    let scene = lay_out_picture(&session, &visible, (1080.0, 440.0), None)
        .figure
        .scene;
    assert_eq!(messages(&scene.arrows), messages(&tab.scene().arrows));

    let open = [session.document.view_titled("Locks"), ViewId::System];
    let listed = exportable_views(&session, &open).into_iter();
    assert!(listed.map(|name| name.view).take(2).eq(open));
}

#[test]
fn a_pane_keeps_its_last_state_that_was_not_empty() {
    let mut tab = Tab::at_end("causal-multicast", "intro");
    let shown = |tab: &Tab| {
        let session = tab.session();
        let (panel, at_us) = session
            .shown_panel(&session.document.view_with_id("held-back"))
            .unwrap();
        (session.document.panels().contains(panel), at_us)
    };
    let (is_current, at_us) = shown(&tab);
    assert!(!is_current);
    // Only the current state can answer a question.
    let asks = |tab: &Tab| {
        let session = tab.session();
        let Some((Panel::Chips { rows, .. }, _)) =
            session.shown_panel(&session.document.view_with_id("held-back"))
        else {
            panic!("the view is a table of chips");
        };
        let mut chips = rows.iter().flat_map(|row| &row.cells).flatten();
        chips.any(|chip| chip.why.is_some())
    };
    assert!(!asks(&tab));
    pause_at_ms(&mut tab, at_us.unwrap() as f64 / 1_000.0);
    assert_eq!(shown(&tab), (true, None));
    assert!(asks(&tab));
}

#[test]
fn another_run_closes_the_details_of_a_violation() {
    let mut tab = Tab::open("#lab=raft-lock&scenario=broken-term");
    tab.wait_until_paused();
    assert!(tab.page.screen.is_expanded(Section::Rules));
    choose_scenario(&mut tab, "raft-lock", "intro");
    assert!(!tab.page.screen.is_expanded(Section::Rules));
}

#[test]
fn the_line_of_a_violation_does_not_turn_a_short_example_into_rows() {
    for example in ["no-merge", "no-tick"] {
        assert!(!has_rows(&Tab::at_start("vector-clocks", example)));
    }
}
