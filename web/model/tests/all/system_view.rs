//! What the page does around the System view.

use crate::helpers::pause_at_ms;
use crate::tab::Tab;
use lightcone_diagram::scene::Shape;
use lightcone_model::features::actions::faults::link_options;
use lightcone_model::page::screen::{ScreenCommand, Tool, ViewId};
use lightcone_model::session::ViewCommand;
use serde_json::json;

/// Paused while a message travels from P1 to P3.
fn message_in_flight() -> Tab {
    let send = json!({"request": {"node": "P1", "op": "send", "args": {"to": "P3"}}});
    let mut tab = Tab::with_scenario(&json!({
        "format": "lightcone/1",
        "lab": "vector-clocks",
        "network": {"delay_ms": 100},
        "acts": [{"at_ms": 1, "act": send}],
        "until_ms": 200,
    }));
    pause_at_ms(&mut tab, 60);
    tab
}

#[test]
fn it_becomes_the_main_picture_and_then_gives_the_panes_back() {
    let mut tab = Tab::at_end("vector-clocks", "textbook");
    let panes = tab.page.shown_views();
    tab.run(ScreenCommand::OpenTool(Some(Tool::Events)).into());
    assert!(!tab.page.offers_card_actions());

    tab.run(ScreenCommand::Enlarge(ViewId::System).into());
    assert_eq!(tab.page.shown_views(), [(0, ViewId::System)]);
    assert!(tab.page.offers_card_actions());
    tab.press("v");
    assert_eq!(tab.page.shown_views(), panes);

    tab.run(ScreenCommand::Enlarge(ViewId::System).into());
    tab.run(ScreenCommand::SetPane(0, ViewId::ClockTable).into());
    assert_eq!(tab.page.shown_views(), [(0, ViewId::ClockTable)]);
}

#[test]
fn pointing_at_a_message_lights_up_its_arrow() {
    let mut tab = message_in_flight();
    let mut glowing_lines = |message| {
        tab.run(ViewCommand::HoverMessage(message).into());
        tab.next_frame(16.0);
        let scene = tab.scene();
        let start = scene.arrows[0].from;
        let shapes = scene.items.iter().map(|item| &item.shape);
        shapes
            .filter(
                |shape| matches!(shape, Shape::Line { from, width: 8.0.., .. } if *from == start),
            )
            .count()
    };
    assert_eq!(glowing_lines(Some((0, 1))), 1);
    assert_eq!(glowing_lines(None), 0);
}

#[test]
fn a_link_is_slowed_cut_and_mended_in_both_directions() {
    let mut tab = message_in_flight();
    let mut choose = |label: &str| {
        let mut options = link_options(&tab.session(), 0, 2).into_iter();
        tab.run(
            options
                .find(|option| option.label == label)
                .expect(label)
                .command,
        );
        tab.go_to_end();
        let network = tab.session().frame().network.clone();
        let delays = network.links.into_iter().filter_map(|link| link.delay);
        (Vec::from_iter(delays).join(" "), network.blocked)
    };
    assert_eq!(choose("Slow to 500 ms"), ("500 500".into(), vec![]));
    assert_eq!(choose("Cut only from P3 to P1").1, [(2, 0)]);
    assert_eq!(choose("Cut").1, [(0, 2), (2, 0)]);
    assert_eq!(choose("Mend"), (String::new(), vec![]));
}
