//! Editing a run as a drawing.

use crate::session::{
    DrawCommand, LanePoint, Session, can_draw, default_scenario, first_free_point,
};
use lightcone_labs::BUILT_IN;
use lightcone_scenario::Scenario;
use lightcone_trace::{NodeId, RecordKind};

fn point_at_ms(node: NodeId, ms: u64) -> LanePoint {
    LanePoint {
        node,
        at_us: ms * 1_000,
    }
}

/// Each received message's text, and when it was sent and received in µs.
fn arrows(s: &Session) -> Vec<(String, u64, u64)> {
    let trace = s.run().trace();
    let receives = trace
        .records()
        .filter(|record| record.kind == RecordKind::Receive);
    receives
        .map(|r| {
            (
                s.run().message_label(r.message),
                trace.message(r.message).sent_us,
                r.at_us,
            )
        })
        .collect()
}

#[test]
fn an_edit_changes_only_its_own_arrow() {
    let mut s = Session::new(BUILT_IN, Scenario::empty(default_scenario(BUILT_IN).lab));
    let message = |from, to, text: &str| DrawCommand::AddMessage {
        from: point_at_ms(0, from),
        to: point_at_ms(1, to),
        text: text.into(),
    };
    for command in [
        message(50, 60, "late"),
        // An earlier message on the same link, which the first one overtakes.
        message(10, 90, "early"),
        DrawCommand::Rename(point_at_ms(0, 10), "slow".into()),
        DrawCommand::Move(point_at_ms(1, 60), 70_000),
    ] {
        s.handle_draw_command(command).expect("a valid edit");
    }
    assert_eq!(
        arrows(&s),
        [
            ("late".into(), 50_000, 70_000),
            ("slow".into(), 10_000, 90_000)
        ]
    );
    s.handle_draw_command(DrawCommand::Delete(point_at_ms(1, 90)))
        .expect("a valid edit");
    s.handle_draw_command(DrawCommand::Move(point_at_ms(0, 50), 80_000))
        .expect("a valid edit");
    assert_eq!(arrows(&s), [("late".into(), 80_000, 81_000)]);
    assert_eq!(s.undo().as_deref(), Some("move an event"));
    assert_eq!(s.document.tree().branches().len(), 1);
}

#[test]
fn drawing_in_a_scenario_keeps_its_arrows() {
    for builtin in default_scenario(BUILT_IN).lab.spec().scenarios {
        let mut s = Session::new(
            BUILT_IN,
            lightcone_labs::parse(&builtin.json()).expect("a scenario"),
        );
        s.viewer().seek_end();
        let before = arrows(&s);
        let point = first_free_point(s.run(), 0, 0.0);
        let result = s.handle_draw_command(DrawCommand::AddLocalEvent(point));
        assert_eq!(result.is_ok(), can_draw(s.run()), "{}", builtin.id);
        assert_eq!(arrows(&s), before, "{}", builtin.id);
    }
}
