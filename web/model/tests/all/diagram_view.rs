//! The diagram's direction, axis, zoom, lanes and search, and how links keep them.

use crate::browser::{Browser, Device};
use crate::helpers::{events, fields, locate, pause_at_ms, textbook};
use crate::tab::Tab;
use lightcone_diagram::Orientation;
use lightcone_model::page::command::Command;
use lightcone_model::page::platform::Platform;
use lightcone_model::session::ViewCommand;
use serde_json::json;

/// The fragment, once the page has written it.
fn address(tab: &mut Tab) -> String {
    tab.wait_ms(500.0);
    percent_encoding::percent_decode_str(&tab.browser.url_fragment())
        .decode_utf8_lossy()
        .into()
}

fn match_count(tab: &mut Tab) -> usize {
    tab.wait_until(|tab| {
        tab.session()
            .view
            .search
            .as_ref()
            .is_some_and(|search| !search.is_searching())
    });
    tab.session()
        .view
        .search
        .as_ref()
        .expect("a search")
        .results()
        .hits()
        .len()
}

#[test]
fn lanes_are_rows_or_columns_and_events_follow_the_direction_of_time() {
    let mut tab = textbook();
    for orientation in [Orientation::Right, Orientation::Down] {
        if tab.scene().orientation != orientation {
            tab.run(ViewCommand::ToggleRows.into());
        }
        assert_eq!(tab.scene().orientation, orientation);
        let (mut along, mut across) = (Vec::new(), Vec::new());
        for id in events(&tab) {
            let (x, y) = locate(&tab, id).expect("every event is in view");
            let (time_px, lane_px) = if orientation == Orientation::Right {
                (x, y)
            } else {
                (y, x)
            };
            along.push(time_px);
            across.push((lane_px, tab.session().run().trace().record(id).node));
        }
        assert!(along.is_sorted(), "{orientation:?}: {along:?}");
        across.sort_by(|a, b| a.0.total_cmp(&b.0));
        assert!(
            across.is_sorted_by_key(|(_, node)| node),
            "{orientation:?}: {across:?}"
        );
    }
}

fn assert_marks_are_to_scale(lab: &str, scenario: &str) {
    let sized = |window_width, canvas_size| Device {
        window_width,
        canvas_size,
        ..Device::DESKTOP
    };
    for device in [
        Device::DESKTOP,
        sized(1024.0, (690.0, 340.0)),
        sized(820.0, (820.0, 480.0)),
        Device::PHONE,
    ] {
        let link = format!("#lab={lab}&scenario={scenario}&a=time");
        let mut tab = Tab::open_in(Browser::on(device.clone()), &link);
        let end_ms = tab.session().end_us() / 1000.0;
        pause_at_ms(&mut tab, end_ms as u32);
        let session = tab.session();
        let trace = session.run().trace();
        let mark = |id| {
            Some((
                trace.record(id).at_us as f64,
                f64::from(locate(&tab, id)?.0),
            ))
        };
        let marks: Vec<(f64, f64)> = trace.ids().filter_map(mark).collect();
        let context = format!("{link} at {} px", device.window_width);
        assert!(marks.len() > 10, "{context}");
        assert!(marks.is_sorted_by(|a, b| a.1 - 0.01 <= b.1), "{context}");
        let (first_us, first_px) = marks[0];
        let (last_us, last_px) = marks[marks.len() - 1];
        let px_per_us = (last_px - first_px) / (last_us - first_us);
        for (us, px) in marks {
            assert!(
                (first_px + (us - first_us) * px_per_us - px).abs() < 0.5,
                "{context}: {us} µs"
            );
        }
    }
}

#[test]
fn the_marks_of_caches_are_drawn_to_scale() {
    assert_marks_are_to_scale("mesi", "false-sharing");
    assert_marks_are_to_scale("mesi", "ping-pong");
}

#[test]
fn the_marks_of_servers_are_drawn_to_scale() {
    assert_marks_are_to_scale("raft-lock", "leader-crash");
    assert_marks_are_to_scale("causal-kv", "session");
}

#[test]
fn keys_zoom_around_the_cursor_without_changing_the_time() {
    let mut tab = textbook();
    pause_at_ms(&mut tab, 60);
    let cursor = tab.session().cursor_fraction();
    let run_width = |tab: &Tab| {
        tab.session().view.viewport.fraction_of_time(
            tab.session().run(),
            tab.session().index(),
            150_000.0,
        ) - tab.session().view.viewport.fraction_of_time(
            tab.session().run(),
            tab.session().index(),
            30_000.0,
        )
    };
    for (key, factor) in [("+", 1.25), ("+", 1.25), ("=", 1.25), ("-", 0.8)] {
        let before = run_width(&tab);
        tab.press(key);
        assert!((run_width(&tab) / before - factor).abs() < 0.001, "{key}");
        assert!(
            (tab.session().cursor_fraction() - cursor).abs() < 0.001,
            "{key}"
        );
        assert_eq!(tab.session().player.playback.view_us(), 60_000.0);
    }
}

#[test]
fn keys_pan_follow_the_cursor_and_fit_the_run() {
    let mut tab = textbook();
    pause_at_ms(&mut tab, 60);
    let whole = tab.session().view.viewport.window();
    tab.press("+");
    for (key, shift) in [("Shift+ArrowRight", -0.1), ("Shift+ArrowLeft", 0.1)] {
        let before = tab.session().cursor_fraction();
        tab.press(key);
        assert!(
            (tab.session().cursor_fraction() - before - shift).abs() < 0.001,
            "{key}"
        );
    }
    assert!(tab.session().view.viewport.is_zoomed());
    tab.press("f");
    assert!(!tab.session().view.viewport.is_zoomed());
    assert_ne!(tab.session().view.viewport.window(), whole);
    tab.press("+");
    tab.press("0");
    assert_eq!(
        (
            tab.session().view.viewport.is_zoomed(),
            tab.session().view.viewport.window()
        ),
        (false, whole)
    );
}

#[test]
fn a_long_run_is_searched_to_its_end() {
    let workload = json!({"op": "send", "nodes": ["P1", "P2"], "count": 1500, "every_ms": 1});
    let mut tab = Tab::with_scenario(&json!({
        "format": "lightcone/1", "lab": "vector-clocks", "network": {"delay_ms": 3},
        "acts": [{"at_ms": 0, "act": {"workload": workload}}], "until_ms": 1600,
    }));
    tab.go_to_end();
    let from_p1 = fields(&tab, "send", "node")
        .iter()
        .filter(|node| *node == "P1")
        .count();
    for (query, expected) in [("kind:send", 1500), ("kind:send node:P1", from_p1)] {
        tab.run(Command::View(ViewCommand::Search(query.into())));
        assert_eq!(match_count(&mut tab), expected, "{query}");
    }
}

#[test]
fn a_collapsed_lane_shows_only_the_events_of_steps() {
    let mut tab = textbook();
    let whole = tab.scene().clone();
    tab.run(Command::View(ViewCommand::ToggleLane(0)));
    for id in events(&tab) {
        let is_collapsed = tab.session().run().trace().record(id).node == 0;
        let is_step = tab
            .session()
            .view
            .story
            .steps()
            .iter()
            .any(|step| step.event.id == id);
        assert_eq!(
            locate(&tab, id).is_some(),
            !is_collapsed || is_step,
            "event {id}"
        );
    }
    tab.run(Command::View(ViewCommand::ToggleLane(0)));
    assert_eq!(*tab.scene(), whole);
}

#[test]
fn twenty_six_processes_have_a_lane_each() {
    let tab = Tab::at_end("vector-clocks", "alphabet");
    let scene = tab.scene();
    assert_eq!(scene.lanes.len(), 26);
    assert!(
        scene.lanes.is_sorted_by(|a, b| b - a > 6.0),
        "{:?}",
        scene.lanes
    );
    assert!(scene.lanes[25] < scene.height);
}

#[test]
fn the_address_has_the_order_of_the_lanes_unless_it_is_the_default() {
    let mut tab = textbook();
    tab.run(Command::View(ViewCommand::MoveLane(0, 2)));
    assert!(address(&mut tab).contains("&o=2,3,1"));
    tab.reload();
    assert_eq!(tab.session().lanes(), [1, 2, 0]);
    tab.run(Command::View(ViewCommand::MoveLane(0, 0)));
    assert!(!address(&mut tab).contains("&o="));
}

#[test]
fn a_link_restores_the_collapsed_lanes_and_the_search() {
    let mut tab = textbook();

    tab.run(Command::View(ViewCommand::ToggleLane(1)));
    tab.run(Command::View(ViewCommand::Search(
        "kind:send \"m1\"".into(),
    )));
    assert!(address(&mut tab).contains("&c=2&q=kind:send \"m1\""));
    let mut recipient = Tab::open(&tab.browser.current_url());
    assert_eq!(recipient.session().view.lane_settings.collapsed(), [1]);
    assert_eq!(match_count(&mut recipient), 1);
}

#[test]
fn invalid_parts_of_a_link_are_reported_and_ignored() {
    let mut tab = textbook();
    let link = tab.share().replace("&a=story", "&a=sideways");
    let (start, _) = link
        .split_once("&k=")
        .expect("the link ends with a checksum");
    tab.follow_link(&format!("{start}&o=3,9&c=x&d=down"));
    assert_eq!(
        tab.notice(),
        "The link is damaged. It is incomplete: the end is missing. \
         Part of the link is invalid and was ignored: “a=sideways”, “o=3,9”, “c=x”."
    );
    assert!(tab.page.notices.is_error());
    assert_eq!(tab.scene().orientation, Orientation::Down);
    assert!(address(&mut tab).contains("&o=3,1,2"));
}

#[test]
fn a_link_with_the_logical_axis_fills_the_width() {
    for link in [
        "#lab=vector-clocks&a=order",
        "#lab=raft-lock&a=order&w=default",
        "#lab=mesi&a=logical&t=0",
    ] {
        let mut tab = Tab::open(link);
        tab.go_to_end();
        let session = tab.session();
        let start = session
            .view
            .viewport
            .fraction_of_time(session.run(), session.index(), 0.0);
        let end = session.cursor_fraction();
        assert!(
            (0.0..0.2).contains(&start) && (0.8..=1.0).contains(&end),
            "{link}: from {start} to {end}"
        );
    }
}

#[test]
fn the_help_has_every_symbol_of_the_legend() {
    for lab in lightcone_labs::native_lab_ids() {
        let tab = Tab::at_end(lab, "intro");
        let help = lightcone_diagram::layout::legend::LegendSymbol::all(tab.session().index());
        assert!(!tab.scene().footer.legend.is_empty());
        assert!(
            tab.scene()
                .footer
                .legend
                .iter()
                .all(|entry| help.contains(entry)),
            "{lab}"
        );
    }
}
