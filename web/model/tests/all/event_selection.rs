//! Selecting an event moves time to it. A second event is compared with it.

use crate::helpers::{event_named, events, textbook, vector_of, view_table};
use crate::tab::Tab;
use lightcone_base::clock::Relation;
use lightcone_core::trace::RecordId;
use lightcone_guides::task::TaskVerdict;
use lightcone_model::page::command::Command;
use lightcone_model::session::ViewCommand;

fn select(tab: &mut Tab, id: RecordId) {
    tab.run(Command::View(ViewCommand::Select(Some(id))));
}

fn compare(tab: &mut Tab, a: RecordId, b: RecordId) {
    select(tab, a);
    tab.run(Command::View(ViewCommand::CompareWith(b)));
}

#[test]
fn selecting_moves_time_backwards_and_forwards_and_pauses() {
    let mut tab = Tab::at_end("vector-clocks", "intro");
    for id in ["b1", "c2", "a3"].map(|name| event_named(&tab, name)) {
        tab.press("k");
        select(&mut tab, id);
        let session = tab.session();
        assert_eq!(
            (session.frame().event, session.player.playback.is_playing()),
            (Some(id), false)
        );
        assert_eq!(
            session.player.playback.view_us(),
            session.run().trace().record(id).at_us as f64
        );
    }
}

#[test]
fn an_event_stays_selected_until_escape() {
    let mut tab = textbook();
    let plain = tab.scene().clone();
    let first = events(&tab)[0];
    select(&mut tab, first);
    select(&mut tab, first);
    tab.go_to_end();
    assert_eq!(tab.session().view.selection.selected(), [Some(first), None]);
    assert_ne!(*tab.scene(), plain);
    tab.press("Escape");
    assert_eq!(tab.session().view.selection.selected(), [None, None]);
    assert_eq!(*tab.scene(), plain);
}

#[test]
fn n_and_p_go_from_event_to_event_and_shift_selects_a_second() {
    let mut tab = textbook();
    let all = events(&tab);
    select(&mut tab, all[2]);
    for (key, index) in [("n", 3), ("n", 4), ("p", 3)] {
        tab.press(key);
        assert_eq!(
            tab.session().view.selection.selected(),
            [Some(all[index]), None],
            "{key}"
        );
    }
    for (key, index) in [("Shift+N", 4), ("Shift+P", 2)] {
        tab.press(key);
        assert_eq!(
            tab.session().view.selection.selected(),
            [Some(all[3]), Some(all[index])],
            "{key}"
        );
    }
}

#[test]
fn the_relation_of_each_pair_matches_the_timestamps() {
    let mut tab = textbook();
    let trace = tab.trace();
    let all = events(&tab);
    let vector = |id: RecordId| vector_of(&trace[id as usize]);
    let precedes = |a, b| vector(a).into_iter().zip(vector(b)).all(|(a, b)| a <= b);
    for &a in &all[..10] {
        for &b in all[..10].iter().filter(|b| **b != a) {
            compare(&mut tab, a, b);
            let expected = match (precedes(a, b), precedes(b, a)) {
                (true, _) => Relation::Before,
                (_, true) => Relation::After,
                _ => Relation::Concurrent,
            };
            assert_eq!(
                tab.session().view.selection.relation(tab.session().run()),
                Some((a, b, expected))
            );
            assert_eq!(tab.session().frame().event, Some(a));
        }
    }
}

#[test]
fn selecting_the_arrival_of_a_write_shows_it_held_back_in_the_buffer() {
    let mut tab = Tab::at_end("causal-kv", "intro");
    assert_eq!(view_table(&tab, "Buffers").rows[2][..2], ["node3", "Empty"]);
    let arrival = tab
        .trace()
        .iter()
        .position(|r| r["kind"] == "receive" && r["node"] == "node3" && r["peer"] == "node2");
    let arrival = arrival.expect("node3 receives a write from node2") as RecordId;
    select(&mut tab, arrival);
    let why = tab
        .session()
        .explanation(arrival)
        .expect("an explanation")
        .sentence;
    assert!(why.starts_with("node3 holds back"), "{why}");
    let buffers = view_table(&tab, "Buffers");
    assert!(buffers.rows[2][1].contains("y = "), "{buffers:?}");
    assert_eq!(buffers.rows[2][2..], ["(1,0,0)", "(0,0,0)"]);
    assert!(
        buffers
            .conclusion
            .contains("node3 is missing node1's write 1"),
        "{buffers:?}"
    );
}

#[test]
fn a_guide_responds_to_a_selected_pair() {
    let mut tab = Tab::open("#guide=vector-clocks.6");
    let player = tab.page.guide.player.clone().expect("the guide is open");
    let on_lane = |node| {
        let is_on_lane = |id: &RecordId| tab.session().run().trace().record(*id).node == node;
        events(&tab)
            .into_iter()
            .filter(is_on_lane)
            .collect::<Vec<_>>()
    };
    let p1 = on_lane(0);
    let p3 = on_lane(2);
    compare(&mut tab, p1[0], p1[1]);
    let verdict = player.0.borrow().check_task(&tab.session());
    assert!(
        matches!(&verdict, TaskVerdict::Rejected(why) if why.contains("a happened before b")),
        "{verdict:?}"
    );
    compare(&mut tab, p1[0], p3[0]);
    assert!(player.0.borrow().progress[5].is_task_done);
}
