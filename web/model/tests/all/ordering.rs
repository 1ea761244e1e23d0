//! The labs about clocks and the order of messages.

use crate::helpers::{pause_at_ms, records};
use crate::lab_views::{chart, open_at, view};
use crate::tab::Tab;
use lightcone_core::trace::frame::{Chip, Panel};
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::scene::{Point, Shape};
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::all_views;
use lightcone_model::session::requests::{args_json, default_text, request_json};
use lightcone_model::session::{LiveCommand, PlayerCommand};
use serde_json::{Value, json};

fn empty(lab: &str) -> Tab {
    Tab::with_scenario(
        &json!({"format": "lightcone/1", "lab": lab, "network": {"delay_ms": 20}, "until_ms": 1000}),
    )
}

/// Submits an operation's form with the texts typed into its fields.
fn request(tab: &mut Tab, node: &str, operation: &str, fields: &[(&str, &str)]) {
    let operation = tab
        .session()
        .lab()
        .spec()
        .operation(operation)
        .expect("the lab has this operation");
    let args = args_json(operation, |param| {
        let typed = fields.iter().find(|(name, _)| *name == param.name);
        typed.map_or_else(|| default_text(param), |(_, text)| text.to_string())
    });
    tab.run(Command::ActionJson(request_json(node, operation, &args)));
}

fn data(tab: &Tab, kind: &str, key: &str) -> Value {
    records(tab, kind)
        .iter()
        .map(|record| record["data"][key].clone())
        .collect()
}

/// The rows of a view, with `|` between cells.
fn rows(tab: &Tab, title: &str) -> Vec<String> {
    let Panel::Chips { rows, .. } = view(tab, title) else {
        panic!("{title} is a table of chips")
    };
    let cell = |chips: &Vec<Chip>| {
        chips
            .iter()
            .map(|chip| chip.text.as_str())
            .collect::<Vec<_>>()
            .join(" ")
    };
    rows.iter()
        .map(|row| row.cells.iter().map(cell).collect::<Vec<_>>().join(" | "))
        .collect()
}

#[test]
fn a_link_without_a_scenario_plays_a_run_whose_rules_hold() {
    for (lab, title) in [
        ("total-order", "Totally ordered multicast"),
        ("causal-multicast", "Causal multicast"),
        ("causal-kv", "Causal key-value store"),
    ] {
        let mut tab = Tab::open(&format!("#lab={lab}"));
        assert_eq!(
            (tab.session().lab().spec().title, tab.notice()),
            (title, "")
        );
        tab.wait_until(|tab| tab.session().frame().position > 8);
        tab.go_to_end();
        assert!(!tab.session().run().is_violated(), "{lab}");
        assert_eq!(tab.page.shown_views().len(), 2);
        assert!(
            all_views(&tab.session()).count() > 4,
            "three views are the page's own"
        );
    }
}

#[test]
fn a_band_connects_receipt_and_delivery() {
    let tab = Tab::at_end("total-order", "overtaking");
    let position = |kind, is_wanted: fn(&Value) -> bool| {
        let record = records(&tab, kind)
            .into_iter()
            .find(|record| record["node"] == "P3" && is_wanted(record))?;
        tab.scene().position_of(record["id"].as_u64()? as u32)
    };
    let receipt = position("receive", |record| {
        record["label"]
            .as_str()
            .is_some_and(|label| label.starts_with("P2#1"))
    });
    let delivery = position("deliver", |record| record["data"]["origin"] == "P2");
    let ((left, y), (right, _)) = receipt.zip(delivery).expect("both events are drawn");
    assert!(right - left > 30.0);
    let scene = tab.scene();
    for x in [left + 10.0, left.midpoint(right)] {
        let surrounds = |corners: &[Point]| {
            corners.iter().any(|corner| corner.0 < x && corner.1 < y)
                && corners.iter().any(|corner| corner.0 > x && corner.1 > y)
        };
        let mut waiting = scene
            .items
            .iter()
            .filter(|item| Theme::Light.hex(item.ink) == "#fde2c6");
        assert!(
            waiting
                .any(|item| matches!(&item.shape, Shape::Polygon(corners) if surrounds(corners))),
            "{x}"
        );
    }
}

#[test]
fn a_deposit_updates_every_replica() {
    let mut tab = empty("total-order");
    request(
        &mut tab,
        "P1",
        "multicast",
        &[("payload", r#"{"add":2550}"#)],
    );
    tab.go_to_end();
    assert_eq!(
        data(&tab, "deliver", "balance"),
        json!([102_550, 102_550, 102_550])
    );
    let Panel::Table { rows, .. } = view(&tab, "Accounts") else {
        panic!("the accounts are a table")
    };
    assert_eq!(
        rows.iter()
            .filter(|(_, cells)| cells.iter().any(|cell| cell.text == "1025.50"))
            .count(),
        3
    );
}

#[test]
fn a_held_back_message_shows_the_missing_component() {
    let mut tab = open_at("causal-multicast", "question", 80);
    assert_eq!(
        rows(&tab, "Held back")[2],
        "P3 | (0,0,0) | Yes, P2 is. (1,1,0) | P1: needs 1, has 0"
    );
    tab.go_to_end();
    assert_eq!(
        rows(&tab, "Held back")[2],
        "P3 | (1,1,1) | Empty (Yes, P2 is. waited 45 ms) | –"
    );
}

#[test]
fn a_get_at_another_node_returns_the_value_and_its_write() {
    let mut tab = empty("causal-kv");
    request(
        &mut tab,
        "client1",
        "put",
        &[("node", "node1"), ("key", "city"), ("value", "\"Mainz\"")],
    );
    pause_at_ms(&mut tab, 200);
    request(
        &mut tab,
        "client1",
        "get",
        &[("node", "node3"), ("key", "city")],
    );
    pause_at_ms(&mut tab, 400);
    assert_eq!(data(&tab, "reply", "op"), json!(["put", "get"]));
    assert_eq!(data(&tab, "reply", "ok"), json!([true, true]));
    assert_eq!(data(&tab, "reply", "value"), json!(["Mainz", "Mainz"]));
    assert_eq!(
        data(&tab, "reply", "write")[1],
        json!({"origin": "node1", "seq": 1})
    );
    assert_eq!(rows(&tab, "Stores").concat().matches("Mainz").count(), 3);
}

#[test]
fn a_write_with_an_explicit_clock_is_buffered() {
    let mut tab = open_at("causal-kv", "by-hand", 60);
    assert_eq!(
        rows(&tab, "Buffers")[1],
        "node2 | client1: put y = effect | (1,0,0) | (0,0,0)"
    );
    tab.go_to_end();
    assert!(!tab.session().run().is_violated());
}

#[test]
fn stepping_skips_hidden_events() {
    let mut tab = open_at("total-order", "overtaking", 5);
    let mut kinds = Vec::new();
    for _ in 0..12 {
        tab.press(".");
        let event = tab
            .session()
            .frame()
            .event
            .expect("the cursor is after an event");
        kinds.push(tab.session().run().trace().record(event).kind.name());
    }
    assert!(
        kinds.contains(&"receive") && !kinds.contains(&"link"),
        "{kinds:?}"
    );
}

#[test]
fn clearing_all_faults_delivers_held_back_messages() {
    let mut tab = Tab::with_scenario(&json!({
        "format": "lightcone/1", "lab": "total-order", "network": {"delay_ms": 20, "loss": 0.5}, "until_ms": 1000,
    }));
    request(&mut tab, "P1", "multicast", &[("payload", "one")]);
    tab.act(&json!({"crash": {"node": "P3"}}));
    pause_at_ms(&mut tab, 150);
    assert_eq!(records(&tab, "deliver").len(), 0);
    tab.run(Command::Live(LiveCommand::Settle));
    tab.wait_ms(500.0);
    assert_eq!(records(&tab, "deliver").len(), 3);
    assert!(tab.session().player.playback.view_us() > 150_000.0);
}

#[test]
fn the_latency_and_hold_back_charts_have_data() {
    let tab = Tab::at_end("total-order", "many");
    for title in [
        "From sending to delivery",
        "Held back",
        "Waiting at one process",
    ] {
        let line = chart(&tab, title).lines.remove(0);
        assert!(
            line.values
                .iter()
                .flatten()
                .filter(|value| **value > 0)
                .count()
                > 5,
            "{title}"
        );
    }
}

#[test]
fn unusual_payloads_arrive_as_they_were_meant() {
    let long = "x".repeat(10_240);
    let literal = ["", "שלום עולם", r#"<b onclick="x">&amp;</b>"#, &long].map(|text| (text, text));
    for (typed, meant) in literal
        .into_iter()
        .chain([(r#""a \"b\" \\ c""#, r#"a "b" \ c"#)])
    {
        for lab in ["total-order", "causal-multicast"] {
            let mut tab = empty(lab);
            request(&mut tab, "P1", "multicast", &[("payload", typed)]);
            tab.go_to_end();
            assert_eq!(
                data(&tab, "deliver", "payload"),
                json!([meant, meant, meant]),
                "{lab}"
            );
            assert!(
                records(&tab, "deliver")
                    .iter()
                    .all(|record| record["label"].to_string().len() < 200)
            );
        }
        let mut tab = empty("causal-kv");
        request(
            &mut tab,
            "client1",
            "put",
            &[("node", "node1"), ("key", "k"), ("value", typed)],
        );
        tab.go_to_end();
        assert_eq!(data(&tab, "reply", "ok"), json!([true]));
        assert_eq!(data(&tab, "reply", "value"), json!([meant]));
    }
}

#[test]
fn an_invalid_request_is_refused_with_its_json_path() {
    let put = |node: &str, key: Value| json!({"node": node, "key": key, "value": 1});
    for (lab, node, operation, args, error) in [
        (
            "causal-kv",
            "client1",
            "increment",
            json!({}),
            r#"op: this lab has no operation "increment""#,
        ),
        (
            "causal-kv",
            "node1",
            "put",
            put("node1", json!("x")),
            "node",
        ),
        (
            "causal-kv",
            "client1",
            "put",
            put("node1", json!(7)),
            "args.key",
        ),
        (
            "causal-kv",
            "client1",
            "put",
            put("nobody", json!("x")),
            "nobody",
        ),
        (
            "vector-clocks",
            "P1",
            "send",
            json!({"to": "P9", "message": "me"}),
            r#"there is no process "P9""#,
        ),
    ] {
        let action = json!({"request": {"node": node, "op": operation, "args": args}}).to_string();
        let result = empty(lab)
            .page
            .store
            .change(|session| session.apply_action_json(&action));
        let message = result.expect_err("the request is invalid").to_string();
        assert!(
            message.starts_with("$.request.") && message.contains(error),
            "{message}"
        );
    }
}

#[test]
fn a_broken_scenario_stops_at_the_first_violation_and_names_the_rule() {
    for (lab, scenario, rule) in [
        ("total-order", "broken-no-acks", "total order"),
        ("causal-multicast", "broken-no-buffer", "causal order"),
        ("causal-kv", "broken-no-buffer", "causal order"),
    ] {
        let mut tab = Tab::open(&format!("#lab={lab}&scenario={scenario}"));
        tab.run(Command::Player(PlayerCommand::SetPace(8.0)));
        tab.wait_until_paused();
        assert!(
            tab.notice()
                .starts_with(&format!("Stopped: the rule “{rule}” is violated.")),
            "{}",
            tab.notice()
        );
        assert!(tab.page.notices.is_error());
    }
}

#[test]
fn a_message_to_self_is_sent_and_received_on_the_same_lane() {
    let mut tab = empty("vector-clocks");
    request(&mut tab, "P2", "send", &[("to", "P2"), ("message", "note")]);
    tab.go_to_end();
    let lane = tab
        .trace()
        .into_iter()
        .filter(|record| record["node"] == "P2");
    assert_eq!(
        lane.map(|record| record["kind"].clone())
            .collect::<Vec<_>>(),
        ["boot", "request", "send", "receive"]
    );
}
