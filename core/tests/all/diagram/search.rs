//! Searching the records of a run.

use crate::common::run_with_index;
use lightcone_diagram::DiagramIndex;
use lightcone_diagram::index::search::{Query, Search};
use lightcone_engine::Run;
use lightcone_trace::{NodeId, RecordKind};

fn run_and_index() -> (Run, DiagramIndex) {
    let lossy = r#"{"format":"lightcone/1","lab":"vector-clocks","network":{"delay_ms":10},"acts":[
        {"at_ms":1,"act":{"request":{"node":"P1","op":"multicast","args":{"message":"Hello there"}}}},
        {"at_ms":5,"act":{"crash":{"node":"P2"}}},
        {"at_ms":30,"act":{"request":{"node":"P3","op":"send","args":{"to":"P1","message":"again"}}}}]}"#;
    run_with_index(lossy)
}

fn search_hits(text: &str) -> Vec<(RecordKind, Option<String>)> {
    let (run, index) = run_and_index();
    let mut search = Search::new(Query::parse(text, &run, &index).expect("a query"));
    while !search.advance(&run, &index, 3) {}
    let place = |node: NodeId| run.names().get(usize::from(node)).cloned();
    search
        .hits()
        .iter()
        .map(|&id| {
            (
                run.trace().record(id).kind,
                place(run.trace().record(id).node),
            )
        })
        .collect()
}

#[test]
fn kinds_nodes_messages_and_words_are_found_and_nothing_else() {
    assert_eq!(
        search_hits("kind:crash"),
        [(RecordKind::Crash, Some("P2".into()))]
    );
    assert_eq!(
        search_hits("kind:cra"),
        search_hits("kind:crash"),
        "a beginning will do"
    );
    assert_eq!(
        search_hits("kind:drop node:p2"),
        [(RecordKind::Drop, None)],
        "it was on its way to P2"
    );
    let hello = search_hits("HELLO kind:receive");
    assert_eq!(
        hello,
        [(RecordKind::Receive, Some("P3".into()))],
        "P2 was down"
    );
    assert_eq!(search_hits("\"hello there\" kind:send").len(), 1);
    assert_eq!(search_hits("\"there hello\""), []);
    // The send and the loss of the multicast's first message.
    assert_eq!(
        search_hits("message:0")
            .iter()
            .map(|f| f.0)
            .collect::<Vec<_>>(),
        [RecordKind::Send, RecordKind::Drop]
    );
}

#[test]
fn errors_name_the_unknown_value() {
    let (run, index) = run_and_index();
    for (text, expected) in [
        ("kind:dorp", "kind: “dorp”"),
        ("node:P9", "node: “P9”"),
        ("message:x", "a number"),
    ] {
        let error = Query::parse(text, &run, &index).expect_err("nothing of this kind");
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn stepping_through_hits_wraps_around() {
    let (run, index) = run_and_index();
    let mut search = Search::new(Query::parse("kind:boot", &run, &index).expect("a query"));
    search.advance(&run, &index, u32::MAX);
    assert_eq!(search.hits(), [0, 1, 2]);
    assert_eq!(
        (
            search.next(None, true),
            search.next(Some(1), true),
            search.next(Some(2), true)
        ),
        (Some(0), Some(2), Some(0))
    );
    assert_eq!(
        (search.next(Some(0), false), search.next(Some(9), false)),
        (Some(2), Some(2))
    );
    assert_eq!(search.hits_between(1, 2), [1]);
}

#[test]
fn a_search_restarts_when_the_trace_changes() {
    let (mut run, mut index) = run_and_index();
    let mut search = Search::new(Query::parse("kind:crash", &run, &index).expect("a query"));
    search.advance(&run, &index, u32::MAX);
    assert_eq!(search.hits().len(), 1);
    run.seek_time(2_000, u32::MAX);
    let act = run
        .scenario()
        .read_action(r#"{"crash":{"node":"P3"}}"#)
        .expect("an act");
    run.apply_action(act, 2_000);
    run.seek_time(100_000, u32::MAX);
    index.update(&run);
    search.advance(&run, &index, u32::MAX);
    let names: Vec<NodeId> = search
        .hits()
        .iter()
        .map(|&id| run.trace().record(id).node)
        .collect();
    assert_eq!(names, [2, 1]);
}
