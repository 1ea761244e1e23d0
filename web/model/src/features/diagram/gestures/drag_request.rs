//! Draws an arrow between lanes to make a request. It starts anywhere on a lane, or on a ring at
//! the cursor.

use super::retime::{fraction_to_px, px_to_us};
use crate::page::command::Command;
use crate::session::{DrawnArrow, Session};
use lightcone_diagram::Axis;
use lightcone_diagram::scene::{Point, Scene};
use lightcone_trace::NodeId;

/// Hit distance of a lane, in pixels.
const LANE_HIT_DISTANCE_PX: f32 = 9.0;
/// A start within this many pixels snaps to the cursor.
const CURSOR_SNAP_PX: f32 = 16.0;
/// Maximum diameter of a ring, in pixels.
const RING_DIAMETER_MAX_PX: f32 = 26.0;

/// How far a drag must move before its meaning is clear.
struct Thresholds {
    /// A drag that moves this far across the lanes is a message.
    across_px: f32,
    /// A drag that moves this far along the lanes is a pan.
    along_px: f32,
}

const MOUSE_THRESHOLDS: Thresholds = Thresholds {
    across_px: 4.0,
    along_px: 64.0,
};
/// A finger swipes less straight than a mouse.
const TOUCH_THRESHOLDS: Thresholds = Thresholds {
    across_px: 10.0,
    along_px: 30.0,
};

/// What a drag from a lane means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DragKind {
    Message,
    Pan,
}

/// An arrow being drawn.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ArrowDrag {
    pub from: NodeId,
    /// The start time; `None` at the cursor.
    pub start_us: Option<f64>,
    pub start: Point,
    /// Where the pointer went down along the axis; `start` may have snapped to the cursor.
    pressed_px: f32,
    /// The pointer's position.
    pub pointer: Point,
}

/// The lane on which a press is close enough to begin a line.
pub fn start_lane_at(scene: &Scene, at: Point) -> Option<NodeId> {
    let node = scene.nearest_lane(at)?;
    if !scene.plot.is_some_and(|plot| plot.contains(at)) {
        return None;
    }
    ((scene.lanes[usize::from(node)] - scene.along(at).1).abs() <= LANE_HIT_DISTANCE_PX)
        .then_some(node)
}

/// What a drag from a lane means; `None` while it is too short to tell.
pub fn classify_drag(
    s: &Session,
    scene: &Scene,
    (start, at): (Point, Point),
    pointer_type: &str,
) -> Option<DragKind> {
    let thresholds = if pointer_type == "touch" {
        TOUCH_THRESHOLDS
    } else {
        MOUSE_THRESHOLDS
    };
    let (start_along, start_across) = scene.along(start);
    let (end_along, end_across) = scene.along(at);

    // Measure each direction in multiples of its threshold. The larger one wins once it reaches 1.
    let across = (end_across - start_across).abs() / thresholds.across_px;
    let along = (end_along - start_along).abs() / thresholds.along_px;
    if ring_at(s, scene, start).is_some() || across >= along.max(1.0) {
        Some(DragKind::Message)
    } else {
        (along >= 1.0).then_some(DragKind::Pan)
    }
}

pub fn begin_arrow(s: &Session, scene: &Scene, from: NodeId, start: Point, at: Point) -> ArrowDrag {
    let (pressed_px, _) = scene.along(start);
    let snap_from_px = fraction_to_px(scene.plot_span(), s.cursor_fraction()) - CURSOR_SNAP_PX;

    // A press well before the cursor starts the arrow in the past. Any other snaps to the cursor.
    let (start_px, start_us) = if pressed_px < snap_from_px && !s.shows_rows() {
        let pressed_us = px_to_us(s, scene.plot_span(), pressed_px);
        (
            pressed_px,
            Some(pressed_us.clamp(0.0, s.player.playback.view_us())),
        )
    } else {
        (cursor_px(s, scene).unwrap_or(pressed_px), None)
    };
    ArrowDrag {
        from,
        start_us,
        pressed_px,
        start: scene.along((start_px, scene.lanes[usize::from(from)])),
        pointer: at,
    }
}

/// The cursor's position in pixels, if it is visible. Rows have no single place for a time.
fn cursor_px(s: &Session, scene: &Scene) -> Option<f32> {
    let (first, length) = scene.plot_span();
    let at = fraction_to_px((first, length), s.cursor_fraction());
    ((first..=first + length).contains(&at) && !s.shows_rows()).then_some(at)
}

/// The lane under the arrow's end, unless it is the sender's.
pub fn target_lane(scene: &Scene, drag: &ArrowDrag) -> Option<NodeId> {
    scene.lane_at(drag.pointer).filter(|to| *to != drag.from)
}

/// When a slanted line's message arrives, in microseconds. A line straight across leaves that to
/// the network.
pub fn arrival_us(s: &Session, scene: &Scene, drag: &ArrowDrag) -> Option<u64> {
    let extent = scene.plot_span();
    let end = scene.along(drag.pointer).0;
    let has_times = s.view.viewport.axis() != Axis::Logical && !s.shows_rows();
    if !has_times || end < drag.pressed_px + CURSOR_SNAP_PX {
        return None;
    }

    // After the last event, an unfitted story axis would turn a few pixels into seconds: continue
    // it evenly instead.
    let known_us = s
        .player
        .playback
        .view_us()
        .max(s.run().trace().last_us() as f64);
    let known_fraction = s
        .view
        .viewport
        .fraction_of_time(s.run(), s.index(), known_us);
    let known_px = fraction_to_px(extent, known_fraction.max(s.cursor_fraction()));
    let (window_start, window_end) = s.view.viewport.window();
    let (_, axis_px) = extent;
    let us_per_px = (window_end - window_start) / f64::from(axis_px);
    let us = if end <= known_px || s.view.viewport.has_fitted_axis() {
        px_to_us(s, extent, end)
    } else {
        known_us + f64::from(end - known_px) * us_per_px
    };

    // A message takes at least a microsecond.
    let sent_us = drag.start_us.unwrap_or(s.player.playback.view_us());
    (us >= sent_us + 1.0).then_some(us as u64)
}

/// The command for a released arrow.
pub fn drop_command(
    s: &Session,
    scene: &Scene,
    drag: &ArrowDrag,
    client: (i32, i32),
) -> Option<Command> {
    let arrow = DrawnArrow {
        from: drag.from,
        to: target_lane(scene, drag)?,
        arrives_us: arrival_us(s, scene, drag),
    };
    Some(Command::RequestFromArrow {
        arrow,
        at_us: drag.start_us,
        menu_position: client,
    })
}

/// Centre and size of each lane's ring at the cursor. There are none while playing, drawing or with
/// a cut.
pub fn cursor_rings(s: &Session, scene: &Scene) -> Vec<(Point, f32)> {
    if s.player.playback.is_playing()
        || s.view.is_drawing(&s.document)
        || s.view.cut.is_some()
        || scene.lanes.len() < 2
    {
        return Vec::new();
    }
    let Some(now) = cursor_px(s, scene) else {
        return Vec::new();
    };

    let open = |(node, _): &(usize, &f32)| {
        !s.view
            .lane_settings
            .collapsed()
            .contains(&(*node as NodeId))
    };
    // A ring is no wider than the gap to the nearest other lane.
    let diameter = |lane: f32| {
        scene
            .lanes
            .iter()
            .map(|other| (other - lane).abs())
            .filter(|gap| *gap > 0.5)
            .fold(RING_DIAMETER_MAX_PX, f32::min)
    };
    scene
        .lanes
        .iter()
        .enumerate()
        .filter(open)
        .map(|(_, lane)| (scene.along((now, *lane)), diameter(*lane)))
        .collect()
}

/// The process whose ring is at a point.
pub fn ring_at(s: &Session, scene: &Scene, at: Point) -> Option<NodeId> {
    let is_at = |(ring, size): &(Point, f32)| (ring.0 - at.0).hypot(ring.1 - at.1) <= size / 2.0;
    cursor_rings(s, scene)
        .iter()
        .find(|ring| is_at(ring))
        .and_then(|(ring, _)| scene.nearest_lane(*ring))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::default_session;
    use lightcone_diagram::lay_out;

    #[test]
    fn a_line_begins_at_the_cursor_or_in_the_past_and_never_in_the_future() {
        let mut s = default_session();
        s.player.playback.pause();
        s.viewer().seek_time(60_000.0);
        let scene = lay_out(s.run(), s.index(), &s.diagram_view(800.0, 400.0), s.frame());
        let rings: Vec<Point> = cursor_rings(&s, &scene)
            .into_iter()
            .map(|(at, _)| at)
            .collect();
        assert_eq!(rings.len(), 3);
        assert_eq!(
            rings
                .iter()
                .map(|ring| ring_at(&s, &scene, *ring))
                .collect::<Vec<_>>(),
            [Some(0), Some(1), Some(2)]
        );
        assert_eq!(ring_at(&s, &scene, (rings[0].0 - 30.0, rings[0].1)), None);
        let at_now = begin_arrow(&s, &scene, 0, rings[0], rings[1]);
        assert_eq!((at_now.start_us, at_now.from), (None, 0));
        let behind = (rings[0].0 + 90.0, rings[0].1);
        assert_eq!(begin_arrow(&s, &scene, 0, behind, rings[1]).start_us, None);
        let before = (rings[0].0 - 60.0, rings[0].1);
        let drag = begin_arrow(&s, &scene, 0, before, (before.0, rings[1].1));
        assert!(
            drag.start_us.is_some_and(|us| us > 0.0 && us < 60_000.0),
            "{drag:?}"
        );
        assert!(matches!(
            drop_command(&s, &scene, &drag, (0, 0)),
            Some(Command::RequestFromArrow {
                arrow: DrawnArrow {
                    from: 0,
                    to: 1,
                    arrives_us: None
                },
                at_us: Some(_),
                ..
            })
        ));
        assert_eq!(
            drop_command(
                &s,
                &scene,
                &ArrowDrag {
                    pointer: before,
                    ..drag
                },
                (0, 0)
            ),
            None
        );
        assert_eq!(start_lane_at(&scene, before), Some(0));
        assert_eq!(start_lane_at(&scene, (before.0, before.1 + 14.0)), None);
        let dragged = |start: Point, dx, dy| {
            classify_drag(&s, &scene, (start, (start.0 + dx, start.1 + dy)), "mouse")
        };
        assert_eq!(
            [
                dragged(before, 0.0, 20.0),
                dragged(before, 50.0, -5.0),
                dragged(rings[0], 90.0, 1.0)
            ],
            [Some(DragKind::Message); 3]
        );
        assert_eq!(
            [dragged(before, 20.0, 1.0), dragged(before, -90.0, 3.0)],
            [None, Some(DragKind::Pan)]
        );
    }
}
