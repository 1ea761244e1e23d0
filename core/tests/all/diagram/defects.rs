//! Counting the defects of small scenes.

use lightcone_diagram::Defects;
use lightcone_diagram::layout::painter::{ArrowEnd, ArrowLine, Emphasis, Font, MarkSpot, Painter};
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, ShapeOwner};
use lightcone_trace::hints::Stroke;
use lightcone_trace::{RecordId, RecordKind};

/// An arrow from event 1 to event 2, and a third event.
fn painter(third: MarkSpot) -> Painter {
    let area = Rect::around((100.0, 100.0), 200.0, 200.0);
    let mut painter = Painter::new((200.0, 200.0), area, area, vec![20.0, 180.0], 80.0);
    let ends = [(20.0, 20.0), (180.0, 180.0)];
    let mut arrow = ArrowLine::along(&ends, ArrowEnd::Head(5.0), Stroke::Strong);
    arrow.hitbox.origin = 1;
    arrow.hitbox.end = Some(2);
    painter.draw_arrow(&arrow);
    for (id, spot) in [(1, mark(ends[0])), (2, mark(ends[1])), (3, third)] {
        painter.draw_event(id, &spot, Emphasis::default());
    }
    painter
}

fn mark(at: Point) -> MarkSpot {
    MarkSpot::new(RecordKind::Send, 0, at, ColourRole::Text)
}

fn with_text(at: Point, owner: Option<RecordId>) -> Defects {
    let mut painter = painter(mark((160.0, 40.0)));
    painter.write(
        Rect::around((60.0, 150.0), 0.0, 0.0),
        "a".into(),
        Font::SMALL,
    );
    painter.owner = owner.map(ShapeOwner::Event);
    painter.write(Rect::around(at, 0.0, 0.0), "(1,0)".into(), Font::SMALL);
    Defects::of(&painter.finish(), &[1, 2, 3])
}

#[test]
fn an_arrow_through_a_foreign_mark_is_a_defect() {
    let defects = |at| Defects::of(&painter(mark(at)).finish(), &[]);
    assert_eq!(defects((103.0, 100.0)).arrows_through_marks, 1);
    assert_eq!(defects((110.0, 100.0)).total(), 0);
}

#[test]
fn a_head_under_a_chip_is_hidden() {
    let mut chip = mark((188.0, 180.0));
    chip.chip = Some("album".into());
    assert_eq!(Defects::of(&painter(chip).finish(), &[]).hidden_ends, 1);
}

#[test]
fn text_on_a_line_a_mark_or_a_text_is_covered() {
    for (at, count) in [
        ((100.0, 100.0), 1),
        ((160.0, 42.0), 1),
        ((65.0, 152.0), 2),
        ((130.0, 60.0), 0),
    ] {
        let defects = with_text(at, None);
        assert_eq!((defects.covered_texts, defects.total()), (count, count));
    }
}

#[test]
fn a_clock_must_be_nearest_to_its_own_mark() {
    assert_eq!(with_text((130.0, 40.0), Some(3)).total(), 0);
    assert_eq!(with_text((130.0, 40.0), Some(1)).misplaced_labels, 1);
}

#[test]
fn a_told_event_without_a_mark_is_missing() {
    let scene = painter(mark((160.0, 40.0))).finish();
    assert_eq!(Defects::of(&scene, &[2, 3, 4]).missing, 1);
}
