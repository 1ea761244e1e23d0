//! What the screen shows while a guide asks a question, and when a task is done.

use crate::guides::player;
use crate::helpers::{assert_contains, view_table};
use crate::tab::Tab;
use lightcone_analysis::violation_summary::summary_steps;
use lightcone_diagram::scene::Shape;
use lightcone_model::features::guide::GuideCommand;
use lightcone_model::features::inspector::clock_table::related_events;
use lightcone_model::page::command::Command;

pub(crate) fn draws_text(tab: &Tab, wanted: &str) -> bool {
    tab.scene()
        .items
        .iter()
        .any(|item| matches!(&item.shape, Shape::Text { text, .. } if text == wanted))
}

fn solved(link: &str) -> Tab {
    let mut tab = Tab::open(link);
    tab.run(Command::Guide(GuideCommand::ShowSolution));
    assert!(player(&tab).is_solved());
    tab
}

#[test]
fn the_next_state_is_drawn_only_after_the_answer() {
    for (link, state) in [
        ("#guide=mesi.2", "E"),
        ("#guide=mesi.4", "S"),
        ("#guide=mesi.8", "O"),
    ] {
        let drawn = |tab: &Tab| [state, "?"].map(|text| draws_text(tab, text));
        let mut tab = Tab::open(link);
        assert_eq!(drawn(&tab), [false, true], "{link}");
        assert_eq!(
            drawn(&Tab::open(&tab.share())),
            [false, true],
            "{link}, shared"
        );
        tab.reload();
        assert_eq!(drawn(&tab), [false, true], "{link}, reloaded");
        assert_eq!(drawn(&solved(link)), [true, false], "{link}, answered");
    }
}

#[test]
fn going_back_hides_the_future_again() {
    let mut tab = Tab::open("#guide=mesi.2");
    tab.go_to_end();
    assert!(draws_text(&tab, "E"));
    tab.press("Home");
    assert!(!draws_text(&tab, "E"));
}

#[test]
fn a_cache_does_not_yet_wait_for_the_transaction_in_question() {
    let tab = Tab::open("#guide=mesi.6");
    let session = tab.session();
    let caches = format!(
        "{:?}",
        session
            .document
            .panels()
            .iter()
            .find(|panel| panel.title() == "Caches")
    );
    assert!(
        caches.contains("BusUpgr") && !caches.contains("BusRdX"),
        "{caches}"
    );
}

#[test]
fn wrong_clocks_look_concurrent_as_the_tour_says() {
    let tab = solved("#guide=tour.2");
    let (a, b, relation) = related_events(&tab.session()).expect("there are two events");
    let comparison = tab.session().view_source().compare_clocks(a, b, relation);
    assert_eq!(comparison.clocks, [[2, 0, 0], [0, 1, 0]]);
    assert_eq!(
        comparison.reason,
        "But these wrong clocks make them look concurrent."
    );
}

#[test]
fn the_tour_stops_where_its_violations_can_be_seen() {
    for step in [7, 9, 10] {
        let tab = solved(&format!("#guide=tour.{step}"));
        let session = tab.session();
        let violation = session.run().violations()[0].id;
        assert_eq!(
            session.player.playback.view_us() as u64,
            session.run().trace().record(violation).at_us,
            "step {step}"
        );
    }
}

#[test]
fn a_concurrent_write_is_not_called_outdated() {
    assert_contains(
        &view_table(&Tab::open("#guide=causal-kv.6"), "Stores").rows[0].join(" "),
        "will lose",
    );
}

#[test]
fn an_event_during_a_pause_is_not_said_to_follow_it() {
    let tab = solved("#guide=tour.9");
    let session = tab.session();
    let [first, ..] = summary_steps(session.run(), &session.run().violations()[0]);
    assert_contains(
        &first.sentence,
        "resumes at 2,400 ms; meanwhile, c2 writes 1",
    );
}
