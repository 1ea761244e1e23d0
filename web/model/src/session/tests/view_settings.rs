//! View settings in links.

use crate::session::{Session, ViewCommand, ViewSettings, default_session};
use lightcone_diagram::{Axis, LINK_LAYER};
use lightcone_labs::{self as labs, BUILT_IN};
use lightcone_spec::ClockLabels;

#[test]
fn the_logical_axis_is_read_by_both_names_and_written_as_order() {
    for name in ["order", "logical"] {
        let mut session = default_session();
        session.viewer().set_axis(Axis::Time);
        assert_eq!(
            session
                .viewer()
                .apply_view_settings(&to_settings(&[("a", name)])),
            None
        );
        assert_eq!(session.view.viewport.axis(), Axis::Logical);
        assert!(
            session
                .view_settings()
                .contains(&to_settings(&[("a", "order")])[0])
        );
    }
}

#[test]
fn view_settings_round_trip_and_invalid_ones_change_nothing() {
    let mut session = default_session();
    session.viewer().set_axis(Axis::Logical);
    session.view.detail.set_clock_labels(ClockLabels::Both);
    session.viewer().zoom(0.5, 0.0);
    session.view.detail.toggle_hidden(LINK_LAYER);
    session.player.playback.change_pace(true);
    for command in [
        ViewCommand::MoveLane(2, 0),
        ViewCommand::ToggleLane(1),
        ViewCommand::Search("kind:send \"a & b\"".into()),
    ] {
        session.viewer().handle_view_command(command);
    }
    // Only past events can be selected.
    session.viewer().seek_event(2);
    session.view.selection.set_selected([Some(1), Some(2)]);
    let settings = session.view_settings();
    let mut other = default_session();
    other.viewer().seek_event(2);
    assert_ne!(other.view_settings(), settings);
    assert_eq!(other.viewer().apply_view_settings(&settings), None);
    assert_eq!(other.view_settings(), settings);
    assert_eq!(
        other.diagram_view(100.0, 100.0).selection.lanes.order,
        [2, 0, 1]
    );
    let nonsense = [
        ("l", "x"),
        ("a", "y"),
        ("w", "5,1"),
        ("p", "99"),
        ("h", ""),
        ("f", "0"),
    ];
    let rest = settings[6..].to_vec();
    let warning = other
        .viewer()
        .apply_view_settings(&[to_settings(&nonsense), rest].concat())
        .expect("a sentence");
    assert_eq!(
        warning,
        "Part of the link is invalid and was ignored: “l=x”, “a=y”, “p=99”, “w=5,1”."
    );
    assert_eq!(other.view_settings(), settings);
    for window in [
        "9223372036854775807,1",
        "-9223372036854775808,9223372036854775807",
        "1",
        "a,b",
    ] {
        other
            .viewer()
            .apply_view_settings(&to_settings(&[("w", window)]));
        assert_eq!(other.view_settings()[2], settings[2]);
    }
}

fn to_settings(list: &[(&str, &str)]) -> ViewSettings {
    list.iter()
        .map(|(k, v)| (k.to_string(), v.to_string()))
        .collect()
}

#[test]
fn invalid_lanes_are_reported_and_valid_ones_are_applied() {
    let mut session = default_session();
    let warning = session.viewer().apply_view_settings(&to_settings(&[
        ("o", "3,9,x,3"),
        ("c", "0,2,70000"),
        ("d", "up"),
        ("q", "node:P9"),
    ]));
    let warning = warning.expect("a sentence");
    for bad in ["“d=up”", "“o=3,9,x,3”", "“c=0,2,70000”"] {
        assert!(warning.contains(bad), "{warning}");
    }
    assert!(
        !warning.contains("q="),
        "a search says itself what is wrong with it"
    );
    assert!(
        session
            .view
            .search
            .as_ref()
            .is_some_and(|f| f.error().is_some())
    );
    assert_eq!(
        (
            session.lanes(),
            session.view.lane_settings.collapsed().to_vec()
        ),
        (vec![2, 0, 1], vec![1])
    );
    // Links omit the default order.
    assert_eq!(
        session
            .viewer()
            .apply_view_settings(&to_settings(&[("o", "1,2,3")])),
        None
    );
    assert!(session.view.lane_settings.order().is_empty() && session.view.search.is_none());
}

#[test]
fn a_message_kind_can_be_hidden_before_it_is_first_sent() {
    let kinds = |session: &mut Session| {
        session.viewer().seek_time(1e9);
        session.index().kinds().to_vec()
    };
    let lab = lightcone_labs::LABS.iter().find(|lab| {
        let mut session = first_session_of_lab(lab.spec());
        kinds(&mut session).len() > 2
    });
    let spec = lab.expect("some lab has several sorts of messages").spec();
    let kind = kinds(&mut first_session_of_lab(spec))[1];
    let mut session = first_session_of_lab(spec);
    session
        .viewer()
        .apply_view_settings(&vec![("h".into(), format!("{kind},nonsense"))]);
    assert_eq!(session.view.detail.hidden_kinds(), [kind]);
}

fn first_session_of_lab(spec: &'static lightcone_spec::LabSpec) -> Session {
    let json = spec.scenarios[0].json();
    Session::new(BUILT_IN, labs::parse(&json).expect("a scenario"))
}
