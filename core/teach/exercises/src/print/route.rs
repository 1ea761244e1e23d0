//! Keeps arrows away from unrelated events: first by moving events a little, then by bending
//! arrows.

use lightcone_diagram::scene::Point;
use lightcone_diagram::scene::geometry::distance_to_segment;

/// Minimum distance from the centre of an event to an unrelated arrow. It leaves 6 px of paper
/// between them.
pub(super) const CLEARANCE_MIN: f32 = 11.0;
/// Minimum distance between two events on a lane. Any closer, and an arrow to one cannot avoid the
/// other.
const EVENT_SPACING_MIN: f32 = CLEARANCE_MIN + 3.0;
/// Shifts to try, in steps between events. All are below half a step, so events keep their order.
const SHIFTS: [f32; 7] = [0.0, 0.1, -0.1, 0.2, -0.2, 0.3, -0.3];
/// Positions of a Bézier handle relative to its end, as fractions of the arrow's width and height.
/// The first makes a straight line, and later ones bend it more.
const BEZIER_HANDLES: [Point; 10] = [
    (0.33, 0.33),
    (0.26, 0.4),
    (0.4, 0.26),
    (0.16, 0.45),
    (0.52, 0.22),
    (0.08, 0.3),
    (0.06, 0.6),
    (0.7, 0.25),
    (0.0, 0.25),
    (0.0, 0.85),
];
/// How far the handles of a message to the sender itself lie above its lane.
const LOOP_HANDLE_HEIGHT: f32 = 38.0;
/// Line segments per curve.
const SEGMENTS: u8 = 20;
/// Length of an arrow that does not arrive, and the angles to its lane to try, in degrees.
const STUB_LENGTH: f32 = 33.0;
const STUB_ANGLES: [f32; 7] = [55.0, 65.0, 45.0, 75.0, 35.0, 85.0, 27.0];

/// Moves events along their lanes, so that as many `arrows` as possible can be straight.
pub(super) fn shift_events(events: &mut [Point], arrows: &[(usize, usize)], step: f32) {
    let original_xs: Vec<f32> = events.iter().map(|event| event.0).collect();
    // Moving one event changes the best place for others, so each is considered twice.
    for moved in (0..events.len()).cycle().take(2 * events.len()) {
        let (x, lane_y) = events[moved];
        if count_conflicts(events, arrows, moved, x) == 0 {
            continue;
        }

        let has_room = |x: &f32| {
            let mut neighbours = events
                .iter()
                .enumerate()
                .filter(|(i, event)| *i != moved && event.1 == lane_y);
            neighbours.all(|(_, event)| (event.0 - x).abs() >= EVENT_SPACING_MIN)
        };
        let best = SHIFTS
            .iter()
            .map(|shift| original_xs[moved] + shift * step)
            .filter(has_room)
            .min_by_key(|&x| count_conflicts(events, arrows, moved, x));
        events[moved].0 = best.unwrap_or(original_xs[moved]);
    }
}

/// How often a straight arrow would pass too close to an unrelated event, if event `moved` were at
/// `x`. Only the conflicts that depend on that event are counted.
fn count_conflicts(events: &[Point], arrows: &[(usize, usize)], moved: usize, x: f32) -> usize {
    let at = |i: usize| {
        if i == moved {
            (x, events[i].1)
        } else {
            events[i]
        }
    };
    let mut conflicts = 0;
    for &(from, to) in arrows {
        // An arrow that moves with the event may hit any event. Other arrows may hit only this one.
        let affected = if from == moved || to == moved {
            0..events.len()
        } else {
            moved..moved + 1
        };
        conflicts += affected
            .filter(|&i| i != from && i != to)
            .filter(|&i| distance_to_segment(at(i), at(from), at(to)) < CLEARANCE_MIN)
            .count();
    }
    conflicts
}

pub(super) fn distance_to_path(point: Point, path: &[Point]) -> f32 {
    path.array_windows()
        .map(|&[from, to]| distance_to_segment(point, from, to))
        .fold(f32::MAX, f32::min)
}

/// The distance from a path to the nearest event other than its ends.
pub(super) fn clearance(path: &[Point], events: &[Point]) -> f32 {
    let unrelated = events
        .iter()
        .filter(|event| ![path.first(), path.last()].contains(&Some(event)));
    unrelated
        .map(|event| distance_to_path(*event, path))
        .fold(f32::MAX, f32::min)
}

/// The straightest path between two events that stays clear of the others.
pub(super) fn path_between(from: Point, to: Point, events: &[Point]) -> Vec<Point> {
    let w = to.0 - from.0;
    let h = to.1 - from.1;
    if h == 0.0 {
        // A message to the sender itself is an arc above the lane.
        let above = |(x, y): Point| (x, y - LOOP_HANDLE_HEIGHT);
        return bezier_polyline([from, above(from), above(to), to]);
    }

    // Try a straight line, then all pairs of handles, ordered by the handle that bends more.
    let pairs = (1..BEZIER_HANDLES.len()).flat_map(|i| (0..=i).flat_map(move |j| [(i, j), (j, i)]));
    let curves = pairs.map(|(i, j)| {
        let start_handle = BEZIER_HANDLES[i];
        let end_handle = BEZIER_HANDLES[j];
        bezier_polyline([
            from,
            (from.0 + start_handle.0 * w, from.1 + start_handle.1 * h),
            (to.0 - end_handle.0 * w, to.1 - end_handle.1 * h),
            to,
        ])
    });
    let paths = std::iter::once(vec![from, to]).chain(curves);
    clearest_path(paths, &|path| clearance(path, events))
}

/// A short arrow upwards (`side` −1) or downwards (1) that stays clear of events and, if it can, of
/// `others`.
pub(super) fn stub_path(
    from: Point,
    side: f32,
    events: &[Point],
    others: &[&[Point]],
) -> Vec<Point> {
    let stubs = STUB_ANGLES.iter().map(|angle| {
        let (sin, cos) = angle.to_radians().sin_cos();
        let tip = (
            from.0 + STUB_LENGTH * cos,
            from.1 + STUB_LENGTH * sin * side,
        );
        vec![from, tip]
    });
    clearest_path(stubs, &|stub| room_for_stub(stub, events, others))
}

/// Rates a stub by the distance from its tip to other arrows. A stub that is too close to an event
/// gets a negative rating, so that avoiding events comes first.
fn room_for_stub(stub: &[Point], events: &[Point], others: &[&[Point]]) -> f32 {
    let to_nearest_event = clearance(stub, events);
    if to_nearest_event < CLEARANCE_MIN {
        return to_nearest_event - CLEARANCE_MIN;
    }
    // The factor makes the tip keep farther from arrows than `CLEARANCE_MIN`.
    let tip = stub[1];
    others
        .iter()
        .map(|other| distance_to_path(tip, other) * 0.7)
        .fold(f32::MAX, f32::min)
}

/// The first path with enough room, or else the one with the most.
fn clearest_path(
    paths: impl Iterator<Item = Vec<Point>>,
    room_for: &dyn Fn(&[Point]) -> f32,
) -> Vec<Point> {
    let mut best_path = Vec::new();
    let mut best_room = f32::MIN;
    for path in paths {
        let room = room_for(&path);
        if room >= CLEARANCE_MIN {
            return path;
        }
        if room > best_room {
            best_room = room;
            best_path = path;
        }
    }
    best_path
}

/// A cubic Bézier curve as a polyline.
fn bezier_polyline(points: [Point; 4]) -> Vec<Point> {
    let at = |i: u8| {
        let t = f32::from(i) / f32::from(SEGMENTS);
        let s = 1.0 - t;
        let weights = [s * s * s, 3.0 * s * s * t, 3.0 * s * t * t, t * t * t];
        points
            .iter()
            .zip(weights)
            .fold((0.0, 0.0), |sum, (p, weight)| {
                (sum.0 + p.0 * weight, sum.1 + p.1 * weight)
            })
    };
    (0..=SEGMENTS).map(at).collect()
}
