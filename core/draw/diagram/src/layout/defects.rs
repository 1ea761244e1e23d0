//! Counts what would mislead the reader of a finished scene.
//!
//! It looks only at the shapes and their owners, so it judges every layout alike.

use crate::layout::placement::footprint::{Footprint, FootprintIndex};
use crate::scene::geometry::{centre, distance};
use crate::scene::text::text_width;
use crate::scene::theme::ColourRole;
use crate::scene::{ArrowHitbox, Point, Rect, Scene, SceneItem, Shape, ShapeOwner, TextAnchor};
use lightcone_base::sort::set_of;
use lightcone_trace::RecordId;
use std::collections::{BTreeMap, BTreeSet};

/// The share of a font's size that letters cover above the baseline, and below it.
const INK_ABOVE: f32 = 0.72;
const INK_BELOW: f32 = 0.18;
/// Texts may touch, as the pieces of a clock do.
const TEXT_TOLERANCE: f32 = 0.5;
/// A longer line that belongs to an event points at it, and is no part of its mark.
const MARK_STROKE_MAX: f32 = 20.0;
const HEAD_RADIUS: f32 = 2.5;

/// The faults of a scene, by kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Defects {
    /// Pairs of an arrow and a foreign mark that it touches, which reads as a relay.
    pub arrows_through_marks: usize,
    /// Ends of arrows that lie under a foreign mark or bar.
    pub hidden_ends: usize,
    /// Texts that lie on another text, a mark or an arrow.
    pub covered_texts: usize,
    /// Texts of an event, such as its clock, that are nearer to another mark.
    pub misplaced_labels: usize,
    /// Events that a sentence tells but the scene lacks, and labels and clocks without room at their owners.
    pub missing: usize,
}

impl Defects {
    /// `told` has the records that the scene's sentences mention.
    pub fn of(scene: &Scene, told: &[RecordId]) -> Defects {
        let inspector = Inspector::new(scene);
        let mut defects = Defects {
            missing: count_missing(scene, told),
            ..Defects::default()
        };
        inspector.inspect_arrows(&mut defects);
        inspector.inspect_texts(&mut defects);
        defects
    }

    pub fn total(&self) -> usize {
        self.misleading() + self.missing
    }

    /// Those that make the reader see something false.
    pub fn misleading(&self) -> usize {
        self.arrows_through_marks + self.hidden_ends + self.covered_texts + self.misplaced_labels
    }
}

fn count_missing(scene: &Scene, told: &[RecordId]) -> usize {
    let mut drawn = set_of(scene.events.iter().map(|event| event.id));
    for arrow in &scene.arrows {
        drawn.insert(arrow.origin);
        drawn.extend(arrow.end);
    }
    let (labelled, rounds) = scene.counts.named;
    let undrawn = told.iter().filter(|id| !drawn.contains(id)).count();
    undrawn + (rounds - labelled + scene.counts.clockless) as usize
}

/// What covers an area.
#[derive(Clone, Copy, PartialEq)]
enum Ink {
    Mark(RecordId),
    /// The pale body of a bar. An arrow may cross it between its marks.
    Bar(RecordId),
    Arrow,
    /// By its position among the scene's items.
    Text(usize),
}

struct Inspector<'a> {
    scene: &'a Scene,
    inks: FootprintIndex<Ink>,
    positions: BTreeMap<RecordId, Point>,
    /// Chips and bars share the position of a mark without standing for it.
    boxes: BTreeSet<RecordId>,
}

impl<'a> Inspector<'a> {
    fn new(scene: &'a Scene) -> Inspector<'a> {
        let mut inks = FootprintIndex::new(scene.orientation);
        for (position, item) in scene.items.iter().enumerate() {
            if let Some(ink) = ink_of(position, item) {
                inks.insert(footprint_of(&item.shape), ink);
            }
        }
        Inspector {
            scene,
            inks,
            positions: scene.events.iter().map(|e| (e.id, e.at)).collect(),
            boxes: scene.ballots.iter().map(|(_, id)| *id).collect(),
        }
    }

    fn is_own(&self, mark: RecordId, arrow: &ArrowHitbox) -> bool {
        let is_at_end = |at: &Point| distance(*at, arrow.from).min(distance(*at, arrow.to)) < 0.5;
        mark == arrow.origin
            || Some(mark) == arrow.end
            || !self.boxes.contains(&mark) && self.positions.get(&mark).is_some_and(is_at_end)
    }

    /// The position of each arrow with each foreign mark that it touches.
    fn touches(&self) -> BTreeSet<(usize, RecordId)> {
        let mut touched = BTreeSet::new();
        for item in &self.scene.items {
            let Some(ShapeOwner::Arrow(number)) = item.part else {
                continue;
            };
            let line = match &item.shape {
                Shape::Line { .. } => footprint_of(&item.shape),
                // The rectangle around a head would reach far beyond it.
                Shape::Polygon(head) => Footprint::disc(centre(bounds_of(head)), HEAD_RADIUS),
                _ => continue,
            };
            self.inks.visit_overlapping(&line, |_, ink| {
                if let Ink::Mark(mark) = ink
                    && !self.is_own(mark, &self.scene.arrows[number])
                {
                    touched.insert((number, mark));
                }
            });
        }
        touched
    }

    fn inspect_arrows(&self, defects: &mut Defects) {
        defects.arrows_through_marks = self.touches().len();

        for arrow in &self.scene.arrows {
            let hides = |_: &Footprint, ink: Ink| match ink {
                Ink::Mark(mark) | Ink::Bar(mark) => !self.is_own(mark, arrow),
                Ink::Arrow | Ink::Text(_) => false,
            };
            for end in [arrow.from, arrow.to] {
                let is_hidden = self.inks.any_overlapping(&Footprint::disc(end, 1.0), hides);
                defects.hidden_ends += usize::from(is_hidden);
            }
        }
    }

    fn inspect_texts(&self, defects: &mut Defects) {
        // A clock is written in several pieces.
        let mut corners_by_owner: BTreeMap<RecordId, Vec<Point>> = BTreeMap::new();
        for (position, item) in self.scene.items.iter().enumerate() {
            if ink_of(position, item) != Some(Ink::Text(position)) {
                continue;
            }
            let text = footprint_of(&item.shape);
            let owner = match item.part {
                Some(ShapeOwner::Event(id)) => Some(id),
                _ => None,
            };
            let is_covered = self.inks.any_overlapping(&text, |_, ink| match ink {
                Ink::Mark(mark) | Ink::Bar(mark) => Some(mark) != owner,
                Ink::Arrow => true,
                Ink::Text(other) => other != position,
            });
            defects.covered_texts += usize::from(is_covered);
            if let Some(owner) = owner {
                let bounds = text.bounds();
                let corners = [(bounds.x, bounds.y), (bounds.right(), bounds.bottom())];
                corners_by_owner.entry(owner).or_default().extend(corners);
            }
        }
        for (owner, corners) in corners_by_owner {
            let text = Footprint::of_rect(bounds_of(&corners));
            defects.misplaced_labels += usize::from(self.is_nearer_to_other_mark(&text, owner));
        }
    }

    fn is_nearer_to_other_mark(&self, text: &Footprint, owner: RecordId) -> bool {
        let Some(&own) = self.positions.get(&owner) else {
            return false;
        };
        // A chip's text is inside its mark.
        if self
            .inks
            .any_overlapping(text, |_, ink| ink == Ink::Mark(owner))
        {
            return false;
        }
        let own_distance = text.distance_to(own);
        let surroundings = text.padded(own_distance, own_distance);
        self.inks.any_overlapping(&surroundings, |mark, ink| {
            matches!(ink, Ink::Mark(other) if other != owner)
                && text.distance_to(mark.centre) < own_distance - 1.0
        })
    }
}

/// `None` for the background, for rings of emphasis, and for what is invisible.
fn ink_of(position: usize, item: &SceneItem) -> Option<Ink> {
    if item.alpha == 0.0 {
        return None;
    }
    match (&item.shape, item.part) {
        (Shape::Text { text, .. }, _) if text.trim().is_empty() => None,
        (Shape::Text { .. }, _) => Some(Ink::Text(position)),
        (_, None) => None,
        (_, Some(ShapeOwner::Arrow(_))) => Some(Ink::Arrow),
        (Shape::Path { .. } | Shape::Ring { filled: false, .. }, _) => None,
        // Where a text interrupts the line of a violation, the rest is short but still no mark.
        (Shape::Line { dash: Some(_), .. }, _) if item.ink == ColourRole::Bad => None,
        (Shape::Line { from, to, .. }, _) if distance(*from, *to) > MARK_STROKE_MAX => None,
        (_, Some(ShapeOwner::Event(id))) => Some(match item.ink {
            ColourRole::Band(_) => Ink::Bar(id),
            _ => Ink::Mark(id),
        }),
    }
}

/// The area that a shape covers. For a polygon, this is the rectangle around it.
pub(crate) fn footprint_of(shape: &Shape) -> Footprint {
    match shape {
        Shape::Line {
            from, to, width, ..
        } => Footprint::of_segment(*from, *to, *width),
        Shape::Fill(rect) | Shape::Hatched(rect) => Footprint::of_rect(*rect),
        Shape::Disc { at, r } | Shape::Ring { at, r, .. } => Footprint::disc(*at, *r),
        Shape::Polygon(points) | Shape::Outline { points, .. } | Shape::Path { points, .. } => {
            Footprint::of_rect(bounds_of(points))
        }
        Shape::Text {
            at,
            size,
            bold,
            anchor,
            text,
            along,
            ..
        } => {
            let width = text_width(text, *size, *bold);
            let (dx, dy) = along.unwrap_or((1.0, 0.0));
            let forwards = match anchor {
                TextAnchor::Start => width / 2.0,
                TextAnchor::Middle => 0.0,
                TextAnchor::End => -width / 2.0,
            };
            let upwards = size * (INK_ABOVE - INK_BELOW) / 2.0;
            let centre = (
                at.0 + dx * forwards + dy * upwards,
                at.1 + dy * forwards - dx * upwards,
            );
            let height = size * (INK_ABOVE + INK_BELOW);
            Footprint::rotated(centre, (dx, dy), width, height)
                .padded(-TEXT_TOLERANCE, -TEXT_TOLERANCE)
        }
    }
}

fn bounds_of(points: &[Point]) -> Rect {
    let first = points.first().copied().unwrap_or_default();
    let mut low = first;
    let mut high = first;
    for &(x, y) in points {
        low = (low.0.min(x), low.1.min(y));
        high = (high.0.max(x), high.1.max(y));
    }
    Rect {
        x: low.0,
        y: low.1,
        w: high.0 - low.0,
        h: high.1 - low.1,
    }
}
