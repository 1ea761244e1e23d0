//! The pieces of the layout: footprints, labels, names, marks and clocks.

use crate::common::{framed_view, run_builtin_with_index};
use lightcone_diagram::layout::painter::{Font, LabelPlacer, shorten_names};
use lightcone_diagram::layout::placement::footprint::{Footprint, FootprintIndex};
use lightcone_diagram::scene::marks::{arrowhead, mark_shapes};
use lightcone_diagram::scene::{Rect, Shape};
use lightcone_diagram::{DiagramView, Orientation, lay_out, mark_changes};
use lightcone_trace::RecordKind;
use proptest::prelude::*;
use std::collections::BTreeSet;

#[test]
fn a_slanted_line_overlaps_only_what_it_passes_through() {
    let line = Footprint::of_segment((0.0, 0.0), (100.0, 100.0), 2.0);
    let label = |x: f32| Footprint::of_rect(Rect::around((x, 50.0), 20.0, 10.0));
    assert!(line.overlaps(&label(60.0)) && !line.overlaps(&label(70.0)));
    assert!(line.overlaps(&Footprint::disc((56.0, 50.0), 4.0)));
    assert!(!Footprint::disc((58.0, 50.0), 4.0).overlaps(&line));
}

#[test]
fn an_entry_in_several_buckets_is_found_once() {
    let mut index = FootprintIndex::new(Orientation::Down);
    index.insert(Footprint::of_segment((5.0, 0.0), (5.0, 300.0), 2.0), 'a');
    index.insert(Footprint::disc((90.0, 150.0), 5.0), 'b');
    let mut found = Vec::new();
    let area = Footprint::of_rect(Rect::around((0.0, 150.0), 40.0, 200.0));
    index.visit_overlapping(&area, |_, value| found.push(value));
    assert_eq!(found, ['a']);
}

const BOUNDS: Rect = Rect {
    x: 0.0,
    y: 0.0,
    w: 300.0,
    h: 100.0,
};

#[test]
fn labels_avoid_lines_and_each_other() {
    let mut placer = LabelPlacer::new(BOUNDS);
    placer.add_line((0.0, 0.0), (100.0, 100.0));
    let on_line = Rect {
        x: 40.0,
        y: 40.0,
        w: 20.0,
        h: 10.0,
    };
    let beside = Rect {
        x: 80.0,
        y: 20.0,
        w: 20.0,
        h: 10.0,
    };
    let mut place = |places: &[Rect]| {
        let (rect, _) = placer.cheapest(&mut places.iter().map(|rect| (*rect, 0.0)), 2.0)?;
        placer.reserve(rect);
        Some(rect)
    };
    assert_eq!(place(&[on_line, beside]), Some(beside));
    assert_eq!(
        place(&[beside, on_line]),
        Some(on_line),
        "a crossing is better than no label"
    );
    assert_eq!(place(&[beside, on_line, Rect { x: 290.0, ..beside }]), None);
}

proptest! {
    #[test]
    fn a_line_through_a_rectangle_counts_once(
        from in (-50.0..350.0_f32, 0.0..100.0_f32),
        to in (-50.0..350.0_f32, 0.0..100.0_f32),
        fraction in 0.0..1.0_f32,
        reach in 1.0..150.0_f32,
    ) {
        let mut placer = LabelPlacer::new(BOUNDS.padded(200.0, 10.0));
        placer.add_line(from, to);
        let x = from.0 + (to.0 - from.0) * fraction;
        let y = from.1 + (to.1 - from.1) * fraction;
        let rect = Rect::around((x, y), reach, 4.0);
        prop_assert_eq!(placer.cover(&rect), 1.0);
        prop_assert_eq!(placer.cover(&Rect { y: 101.0, ..rect }), 0.0);
    }
}

#[test]
fn a_shortened_name_keeps_the_word_that_differs() {
    let names = [
        "coursework-lockservice-node1-1",
        "coursework-lockservice-node2-1",
        "db",
    ];
    assert_eq!(
        Vec::from_iter(shorten_names(&names, 120.0).into_values()),
        ["…node1-1", "…node2-1", "db"]
    );
}

proptest! {
    #[test]
    fn shortened_names_fit_and_stay_distinct(
        names in prop::collection::btree_set("(aaaaaaaaaaaa|é|b|-){1,6}", 1..12),
        px in 50.0..200.0_f32,
    ) {
        let short = shorten_names(&Vec::from_iter(names.iter().map(String::as_str)), px);
        prop_assert_eq!(BTreeSet::from_iter(short.values()).len(), names.len());
        prop_assert!(short.values().all(|name| Font::NAME.width(name) <= px));
    }
}

#[test]
fn marks_at_the_ends_of_messages_differ_from_arrowheads_and_from_each_other() {
    let kinds = [
        RecordKind::Local,
        RecordKind::Send,
        RecordKind::Receive,
        RecordKind::Deliver,
        RecordKind::Request,
        RecordKind::Reply,
        RecordKind::Timeout,
    ];
    let marks = kinds.map(|kind| mark_shapes(kind, (0.0, 0.0), 5.0));
    let is_triangle = |shape: &Shape| match shape {
        Shape::Polygon(points) | Shape::Outline { points, .. } => points.len() == 3,
        _ => false,
    };
    assert!(is_triangle(&arrowhead((0.0, 0.0), (9.0, 9.0), 5.0)));
    for (i, shapes) in marks.iter().enumerate() {
        assert!(
            !shapes.iter().any(|(shape, _)| is_triangle(shape)),
            "{:?}",
            kinds[i]
        );
        assert!(!marks[..i].contains(shapes), "{:?}", kinds[i]);
    }
}

#[test]
fn only_changed_entries_are_bold() {
    let runs = mark_changes(&[0, 0, 1], &[2, 0, 2], ",");
    let expected = [
        ("(", false),
        ("2", true),
        (",0,", false),
        ("2", true),
        (")", false),
    ];
    assert_eq!(runs, expected.map(|(text, bold)| (text.to_string(), bold)));
}

#[test]
fn a_few_lanes_use_the_height_of_a_tall_pane() {
    let (run, index) = run_builtin_with_index("vector-clocks", "intro");
    let view = DiagramView {
        height: 700.0,
        ..framed_view(&run, &index, 900.0)
    };
    let lanes = lay_out(&run, &index, &view, &run.frame()).lanes;
    assert!(lanes[2] - lanes[0] > 0.7 * view.height, "{lanes:?}");
}
