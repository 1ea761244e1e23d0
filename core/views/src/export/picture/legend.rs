//! The legend of a figure, listing only the marks that appear in it.

use crate::diagram::font::text_width;
use crate::diagram::marks::mark;
use crate::diagram::scene::{Anchor, Item, Point, Rect, Scene, Shape};
use crate::diagram::tear;
use crate::diagram::theme::Ink;
use lightcone_engine::Run;
use lightcone_trace::frame::Ballot;
use lightcone_trace::{Kind, RecordId};

/// Font size, mark radius and row height, in pixels.
const SIZE: f32 = 11.0;
const R: f32 = 4.6;
const ROW: f32 = 17.0;
/// Side margin, gap between a mark and its label, and gap after the label.
const MARGIN: f32 = 10.0;
const APART: f32 = 11.0;
const BEHIND: f32 = 16.0;

/// Entries that follow those in `KINDS`.
const ROUTINE: &str = "routine messages";
const TORN: &str = "events left out";
const VOTE: &str = "vote granted";
const REFUSED: &str = "vote refused";
const BROKEN: &str = "violates the rule";

/// Event kinds in legend order.
const KINDS: [(Kind, &str); 12] = [
    (Kind::Request, "request"),
    (Kind::Reply, "reply"),
    (Kind::Local, "local event"),
    (Kind::Send, "send"),
    (Kind::Receive, "receive"),
    (Kind::Deliver, "delivery"),
    (Kind::Timeout, "timer expires"),
    (Kind::State, "state change"),
    (Kind::Persist, "written to disk"),
    (Kind::Crash, "crash"),
    (Kind::Restart, "restart"),
    (Kind::Drop, "lost"),
];

/// A symbol centred on (`R`, 0).
type Sign = Vec<(Shape, Option<Ink>)>;

/// Adds a legend below a picture, increasing its height.
pub fn add(scene: &mut Scene, run: &Run) {
    let is = |id: RecordId, kind: Kind| run.trace().record(id).kind == kind;
    let seen = |kind: Kind| match kind {
        // A loss is a cross on an arrow, not a mark on a lane.
        Kind::Drop => scene.arrows.iter().filter_map(|arrow| arrow.end).any(|end| is(end, kind)),
        _ => scene.events.iter().any(|event| !event.folded && is(event.id, kind)),
    };
    // Requests and replies are normally drawn above the lane.
    let drop = |kind| if matches!(kind, Kind::Request | Kind::Reply) { R * 2.0 } else { 0.0 };
    let sign = |kind| if kind == Kind::Drop { lost((R, 0.0)) } else { mark(kind, (R, drop(kind)), R) };
    let kinds = KINDS.into_iter().filter(|(kind, _)| seen(*kind)).map(|(kind, words)| (sign(kind), words));
    let votes = |yes: bool| {
        scene.ballots.iter().any(|(_, id)| (run.ballot(run.trace().record(*id).message) != Some(Ballot::No)) == yes)
    };
    let others = [
        (scene.events.iter().any(|event| event.folded), stroke(), ROUTINE),
        (scene.is_torn, tear(R, -5.0, 5.0).map(|edge| (edge, Some(Ink::Muted))).to_vec(), TORN),
        (votes(true), vote(true), VOTE),
        (votes(false), vote(false), REFUSED),
        (
            has_rings(scene),
            vec![(Shape::Ring { at: (R, 0.0), r: R, width: 2.0, filled: false }, Some(Ink::Bad))],
            BROKEN,
        ),
    ];
    let others = others.into_iter().filter(|(is_there, ..)| *is_there).map(|(_, sign, words)| (sign, words));
    let shown: Vec<(Sign, &str)> = kinds.chain(others).collect();
    let (mut x, mut y) = (MARGIN, scene.height + ROW * 0.5);
    let mut items = Vec::new();
    for (sign, words) in shown {
        let wide = APART + text_width(words, SIZE, false);
        if x > MARGIN && x + wide > scene.width - MARGIN {
            (x, y) = (MARGIN, y + ROW);
        }
        for (mut shape, ink) in sign {
            shape.shift(x, y);
            items.push((shape, ink.unwrap_or(Ink::Text)));
        }
        let at = (x + R + APART, y + SIZE * 0.35);
        let text = words.to_string();
        let words = Shape::Text { at, size: SIZE, bold: false, anchor: Anchor::Start, text, halo: false, along: None };
        items.push((words, Ink::Text));
        x += R + wide + BEHIND;
    }
    if items.is_empty() {
        return;
    }
    let item = |(shape, ink)| Item { shape, ink, alpha: 1.0, clipped: false, part: None };
    scene.items.extend(items.into_iter().map(item));
    scene.height = y + ROW * 0.7;
}

/// The symbol for a lost message.
fn lost((x, y): Point) -> Sign {
    let d = R * 0.7;
    let line = |from, to, width, dash| Shape::Line { from, to, width, dash };
    vec![
        (line((x - 2.2 * R, y), (x, y), 1.4, Some((4.0, 3.0))), None),
        (line((x - d, y - d), (x + d, y + d), 2.0, None), Some(Ink::Bad)),
        (line((x - d, y + d), (x + d, y - d), 2.0, None), Some(Ink::Bad)),
    ]
}

/// The symbol for a routine event.
fn stroke() -> Sign {
    vec![(Shape::Line { from: (R, -R), to: (R, R), width: 1.4, dash: None }, Some(Ink::Muted))]
}

/// A vote tag without a name.
fn vote(yes: bool) -> Sign {
    let path = |points: &[Point]| Shape::Path { points: points.iter().map(|(x, y)| (x + R, *y)).collect(), width: 1.5 };
    if yes {
        let ground = Shape::Fill(Rect { x: 0.0, y: -R, w: 2.0 * R, h: 2.0 * R });
        return vec![(ground, None), (path(&[(-3.0, 0.0), (-0.8, 2.4), (3.0, -2.6)]), Some(Ink::Paper))];
    }
    let ground = Shape::Outline { points: vec![(0.0, -R), (2.0 * R, -R), (2.0 * R, R), (0.0, R)], width: 1.0 };
    let cross = [[(-2.6, -2.6), (2.6, 2.6)], [(-2.6, 2.6), (2.6, -2.6)]];
    std::iter::once((ground, None)).chain(cross.map(|line| (path(&line), Some(Ink::Bad)))).collect()
}

/// Whether events are ringed because they break a rule.
fn has_rings(scene: &Scene) -> bool {
    let is_ring = |item: &Item| item.ink == Ink::Bad && matches!(item.shape, Shape::Ring { filled: false, .. });
    scene.items.iter().any(is_ring)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagram::{Axis, Index, Preset, figure, lay_out};
    use lightcone_engine::run;
    use lightcone_labs as labs;

    #[test]
    fn it_has_each_mark_of_the_picture_once_and_stays_inside() {
        for lab in labs::LABS {
            let run = run(labs::parse(&lab.spec().scenarios[0].json()).expect("a scenario"));
            let index = Index::of(&run);
            for preset in Preset::ALL {
                let view = figure(&run, &index, Axis::Story, preset, None);
                let mut scene = lay_out(&run, &index, &view, &run.frame());
                let (height, before) = (scene.height, scene.items.len());
                add(&mut scene, &run);
                let texts = scene.items[before..].iter().filter_map(|item| match &item.shape {
                    Shape::Text { text, at, size, .. } => Some((text, at.0 + text_width(text, *size, false), at.1)),
                    _ => None,
                });
                let texts: Vec<_> = texts.collect();
                assert!(texts.len() > 1 && texts.iter().any(|(text, ..)| *text == "send"), "{}", lab.spec().id);
                for (text, right, y) in &texts {
                    assert!(*right <= scene.width && *y > height && *y < scene.height, "{text}");
                    assert_eq!(texts.iter().filter(|(other, ..)| other == text).count(), 1);
                }
            }
        }
    }
}
