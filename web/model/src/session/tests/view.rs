//! The search, the cut and explanations.

use crate::session::view::search::SEARCH_RECORDS_PER_CHECK;
use crate::session::{SearchState, Session, ViewCommand, default_session};
use lightcone_labs::{self as labs, BUILT_IN, LABS};
use lightcone_trace::RecordKind;

fn finished_session() -> Session {
    let mut session = default_session();
    let end_us = session.end_us();
    session.viewer().seek_time(end_us);
    session
}

#[test]
fn a_search_runs_in_slices_and_visits_each_hit() {
    let mut s = finished_session();
    s.viewer()
        .handle_view_command(ViewCommand::Search("kind:send".into()));
    let mut slices = 0;
    while s.viewer().continue_search(|| true) {
        slices += 1;
    }
    let sends = s
        .run()
        .trace()
        .records
        .iter_from(0)
        .filter(|r| r.kind == RecordKind::Send)
        .count();
    let search_state = s.view.search.as_ref().expect("a search");
    assert_eq!(
        (search_state.results().hits().len(), slices),
        (sends, s.run().trace().len() / SEARCH_RECORDS_PER_CHECK)
    );
    let all = search_state.results().hits().to_vec();
    for (i, id) in all.iter().enumerate() {
        // The search wraps around.
        s.viewer()
            .handle_view_command(ViewCommand::NextHit { forward: true });
        assert_eq!(
            (s.view.selection.selected()[0], s.run().position()),
            (Some(*id), id + 1)
        );
        assert_eq!(
            s.view.search.as_ref().and_then(SearchState::hit_number),
            Some(i + 1)
        );
    }
    s.viewer()
        .handle_view_command(ViewCommand::NextHit { forward: false });
    assert_eq!(
        s.view.selection.selected()[0],
        all.iter().rev().nth(1).copied()
    );
}

#[test]
fn cut_handles_step_between_events_and_the_report_follows() {
    let mut s = finished_session();
    let receive = s.run().trace().ids_of(RecordKind::Receive).next();
    let receive = receive.expect("the run has a receive event");
    let node = s.run().trace().record(receive).node;
    let lanes = s.run().names().len();
    s.viewer()
        .handle_view_command(ViewCommand::PlaceCut(vec![(0.0, 0); lanes]));
    s.viewer()
        .handle_view_command(ViewCommand::SelectCutHandle(node));
    let cut = |s: &Session| s.view.cut.as_ref().expect("a cut").report().clone();
    assert!(cut(&s).is_consistent());
    let events = (0..=receive)
        .filter(|&id| s.run().trace().record(id).node == node)
        .count();
    for _ in 0..events {
        s.viewer()
            .handle_view_command(ViewCommand::StepCutHandle { forward: true });
    }
    assert_eq!(
        cut(&s).backwards,
        [(s.run().trace().record(receive).message, receive)]
    );
    assert!(
        s.view
            .cut
            .as_ref()
            .expect("a cut")
            .describe(s.run())
            .starts_with("Not consistent: ")
    );
    s.viewer()
        .handle_view_command(ViewCommand::StepCutHandle { forward: false });
    assert!(cut(&s).is_consistent());
}

#[test]
fn selecting_an_explained_event_brings_its_arrows_into_view() {
    let mut explained = 0;
    for lab in LABS {
        let mut s = Session::new(
            BUILT_IN,
            labs::parse(&lab.spec().scenarios[0].json()).expect("a scenario"),
        );
        s.viewer().seek_event(80);
        let Some(explanation) = (0..s.run().position()).find_map(|id| s.run().explain(id)) else {
            continue;
        };
        s.view.viewport.set_window((-2_000.0, -1_000.0));
        s.viewer().select_event(Some(explanation.event));
        assert_eq!(
            s.diagram_view(800.0, 300.0).pointer.evidence,
            explanation.arrows
        );
        for id in explanation
            .arrows
            .iter()
            .map(|&arrow| s.run().trace().message(arrow).send)
            .chain([explanation.event])
        {
            assert!(
                s.view.viewport.contains(s.index().units(
                    s.view.viewport.axis(),
                    s.run().trace(),
                    id
                )),
                "{explanation:?}"
            );
        }
        s.viewer().highlight_violation_step(explanation);
        assert!(s.view.pinned_explanation(&s.document).is_some());
        s.viewer().step(false);
        assert!(
            s.diagram_view(800.0, 300.0).pointer.evidence.is_empty(),
            "it lapses when the cursor moves"
        );
        explained += 1;
    }
    assert!(explained >= 5);
}
