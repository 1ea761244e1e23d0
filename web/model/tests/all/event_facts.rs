//! A selected event's clocks and related events.

use crate::helpers::{event_named, events, pause_at_ms};
use crate::questions::draws_text;
use crate::tab::Tab;
use lightcone_core::spec::ClockLabels;
use lightcone_core::trace::RecordId;
use lightcone_model::features::inspector::clock_table::clock_table;
use lightcone_model::features::inspector::event_facts::event_facts;
use lightcone_model::page::command::Command;
use lightcone_model::session::ViewCommand;
use serde_json::json;

fn rows(tab: &Tab, id: RecordId) -> Vec<String> {
    let facts = event_facts(&tab.session(), id).expect("an event");
    facts
        .rows
        .iter()
        .map(|(label, value)| format!("{label}: {value}"))
        .collect()
}

/// P1 sends to P2, and then P2 and P3 send to P1.
fn named_run() -> Tab {
    let send = |ms: u32, from, to| json!({"at_ms": ms, "act": {"request": {"node": from, "op": "send", "args": {"to": to}}}});
    let name = |node, n: u32, name| json!({"node": node, "n": n, "name": name});
    Tab::with_scenario(&json!({
        "format": "lightcone/1", "lab": "vector-clocks", "until_ms": 900, "names": {"P1": "Al"},
        "acts": [send(1, "P1", "P2"), send(300, "P2", "P1"), send(600, "P3", "P1")],
        "event_names": [name("P1", 1, "e"), name("P2", 1, "f"), name("P2", 2, "g"), name("P3", 1, "h")],
    }))
}

#[test]
fn the_lists_have_the_users_names_and_cover_the_future() {
    let mut tab = named_run();
    pause_at_ms(&mut tab, 200);
    let f = event_named(&tab, "f");
    tab.run(Command::View(ViewCommand::Select(Some(f))));
    let expected = [
        "Vector clock: (1, 1, 0)",
        "Lamport clock: 2",
        "Before f: e",
        "After f: Al.2, Al.3, g",
        "Concurrent with f: h",
    ];
    assert_eq!(rows(&tab, f), expected);
    assert!(draws_text(&tab, "f") && draws_text(&tab, "Al") && !draws_text(&tab, "a"));
}

#[test]
fn long_lists_count_what_they_leave_out() {
    let tab = Tab::at_end("raft-lock", "leader-crash");
    let last = *events(&tab).last().expect("an event");
    let earlier = tab
        .session()
        .run()
        .observer_clock(last)
        .expect("a clock")
        .iter()
        .sum::<u32>()
        - 1;
    let before = &rows(&tab, last)[2];
    assert!(
        before.ends_with(&format!(" and {} more", earlier - 20))
            && before.split(", ").count() == 20,
        "{before}"
    );
}

#[test]
fn a_question_about_a_relation_hides_the_lists() {
    let tab = Tab::open("#guide=vector-clocks.5");
    assert!(
        tab.session().view.question.hides_explanations()
            && event_facts(&tab.session(), events(&tab)[0]).is_none()
    );
}

#[test]
fn the_clock_table_has_a_lamport_column_with_both_clocks() {
    let mut tab = named_run();
    tab.go_to_end();
    tab.run(Command::View(ViewCommand::SetClockLabels(
        ClockLabels::Both,
    )));
    let table = clock_table(&tab.session());
    let lamport = Vec::from_iter(
        table
            .rows
            .iter()
            .map(|row| format!("{} {}", row[0], row[4])),
    );
    assert_eq!(
        (&*table.columns[4], &*lamport.join(", ")),
        ("Lamport", "e 1, f 2, g 3, Al.2 4, h 1, Al.3 5")
    );
}
