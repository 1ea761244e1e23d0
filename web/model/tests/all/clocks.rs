//! Which clocks the screen shows, and what it calls them.

use crate::helpers::{assert_contains, view_table};
use crate::questions::draws_text;
use crate::tab::Tab;
use lightcone_core::spec::ClockLabels;
use lightcone_model::features::inspector::clock_table::clock_table;
use lightcone_model::page::command::Command;
use lightcone_model::session::ViewCommand;

#[test]
fn the_causal_stores_diagram_and_tables_have_the_same_clocks() {
    let mut tab = Tab::at_end("causal-kv", "session");
    assert_contains(&view_table(&tab, "Stores").rows[0].join(" "), "(1,1,0)");
    let changes_of = |process: &str| -> Vec<String> {
        let rows = clock_table(&tab.session()).rows.into_iter();
        rows.filter(|row| row[1].starts_with(process) && row[2] != row[3])
            .map(|row| row[2..].join(" "))
            .collect()
    };
    for process in ["node3", "client1"] {
        assert_eq!(
            changes_of(process),
            ["(0, 0, 0) (1, 0, 0)", "(1, 0, 0) (1, 1, 0)"],
            "{process}"
        );
    }
    tab.run(Command::View(ViewCommand::SetClockLabels(ClockLabels::Own)));
    assert!(draws_text(&tab, "(1,1,0)"));
}

#[test]
fn the_note_says_whose_clocks_are_drawn() {
    for (lab, own) in [
        ("causal-kv", "The protocol's vector clocks."),
        ("causal-multicast", "The protocol's vector clocks."),
        ("total-order", "The protocol's Lamport clocks."),
    ] {
        let mut tab = Tab::at_end(lab, "intro");
        for (labels, title) in [
            (ClockLabels::Own, own),
            (ClockLabels::Vector, "The simulator's vector clocks."),
            (ClockLabels::Lamport, "The simulator's Lamport clocks."),
        ] {
            tab.run(Command::View(ViewCommand::SetClockLabels(labels)));
            assert_contains(&tab.scene().footer.note.text(), title);
        }
    }
}

#[test]
fn the_steps_give_the_kind_of_clock_that_the_diagram_shows() {
    let mut tab = Tab::open("");
    tab.open_file("a.lightcone", "A: a, b send m1\nB: c recv m1");
    for (labels, clock) in [
        (ClockLabels::Lamport, "clock is now 3."),
        (ClockLabels::Vector, "clock is now (2,1)."),
    ] {
        tab.run(Command::View(ViewCommand::SetClockLabels(labels)));
        let session = tab.session();
        let steps = session.view.story.steps().iter();
        assert_contains(
            &String::from_iter(steps.map(|step| &*step.event.step.says)),
            clock,
        );
    }
}
