//! Drags a message's arrowhead to change when it arrives.

use crate::page::command::{Command, MenuTarget};
use crate::session::Session;
use lightcone_diagram::Axis;
use lightcone_diagram::scene::{ArrowHitbox, Point, Scene};
use lightcone_figures::geometry::{distance, distance_to_segment};
use lightcone_trace::{Action, MessageChange, MessageSelector};

/// Hit radius of an arrowhead, in pixels.
const HIT_RADIUS_PX: f32 = 13.0;
const TOUCH_HIT_RADIUS_PX: f32 = 24.0;
/// Minimum time until arrival.
const MIN_ARRIVAL_DELAY_US: f64 = 1.0;

/// The arrow of a message in flight.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct InFlightArrow {
    pub message: u32,
    pub copy: u16,
    /// The arrow runs from `from` to `tip`, and will arrive at `destination`.
    pub from: Point,
    pub tip: Point,
    pub destination: Point,
    pub arrive_us: u64,
}

/// Start and length of the time axis, in pixels.
pub type AxisExtent = (f32, f32);

/// Converts a position in the window, from 0 to 1, to pixels.
pub fn fraction_to_px(extent: AxisExtent, fraction: f64) -> f32 {
    extent.0 + (fraction * f64::from(extent.1)) as f32
}

/// Converts a time to pixels; `None` on the logical axis and in rows, where messages cannot be
/// dragged.
pub fn time_to_px(s: &Session, extent: AxisExtent, us: f64) -> Option<f32> {
    (s.view.viewport.axis() != Axis::Logical && !s.shows_rows()).then(|| {
        fraction_to_px(
            extent,
            s.view.viewport.fraction_of_time(s.run(), s.index(), us),
        )
    })
}

/// Converts pixels to microseconds.
pub fn px_to_us(s: &Session, extent: AxisExtent, along: f32) -> f64 {
    s.view.viewport.time_at_fraction(
        s.run(),
        s.index(),
        f64::from((along - extent.0) / extent.1.max(1.0)),
    )
}

/// The arrival time for a position, always after the cursor.
pub fn arrival_time_at(s: &Session, extent: AxisExtent, along: f32) -> f64 {
    px_to_us(s, extent, along).max(s.player.playback.view_us() + MIN_ARRIVAL_DELAY_US)
}

/// The draggable messages.
pub fn in_flight_arrows(s: &Session, scene: &Scene) -> Vec<InFlightArrow> {
    scene
        .arrows
        .iter()
        .filter(|hitbox| hitbox.in_flight && !hitbox.link)
        .filter_map(|hitbox| in_flight_arrow(s, scene, hitbox))
        .collect()
}

fn in_flight_arrow(s: &Session, scene: &Scene, hitbox: &ArrowHitbox) -> Option<InFlightArrow> {
    let flight = s
        .frame()
        .in_flight
        .iter()
        .find(|flight| flight.carries(hitbox.message) && flight.copy == hitbox.copy)?;

    // The destination is on the receiver's lane, and never behind the tip.
    let arrival_px = time_to_px(s, scene.plot_span(), flight.arrive_us as f64)?;
    let (tip_px, _) = scene.along(hitbox.to);
    let lane_px = scene.lanes[usize::from(flight.to)];
    Some(InFlightArrow {
        message: hitbox.message,
        copy: hitbox.copy,
        from: hitbox.from,
        tip: hitbox.to,
        destination: scene.along((arrival_px.max(tip_px), lane_px)),
        arrive_us: flight.arrive_us,
    })
}

impl InFlightArrow {
    /// Whether a point is near the remaining path.
    pub fn is_near(&self, at: Point) -> bool {
        distance_to_segment(at, self.tip, self.destination) <= HIT_RADIUS_PX
    }
}

/// The visible messages that are no longer in flight, in send order.
pub fn visible_past_messages(scene: &Scene) -> Vec<MenuTarget> {
    let is_visible = |a: &&ArrowHitbox| {
        scene
            .plot
            .is_some_and(|plot| plot.contains(a.to) || plot.contains(a.from))
    };
    let done = scene
        .arrows
        .iter()
        .filter(|a| !a.link && !a.in_flight)
        .filter(is_visible);
    let mut all: Vec<(u32, u16)> = done.map(|a| (a.message, a.copy)).collect();
    all.sort_unstable();
    all.dedup();
    all.into_iter()
        .map(|(message, copy)| MenuTarget::Message(message, copy))
        .collect()
}

/// The position of a lane or message.
pub fn target_position(
    scene: &Scene,
    arrows: &[InFlightArrow],
    target: MenuTarget,
) -> Option<Point> {
    match target {
        MenuTarget::Node(node) => {
            Some(scene.along((scene.plot_span().0, *scene.lanes.get(usize::from(node))?)))
        }
        MenuTarget::Message(id, copy) => {
            let in_flight = arrows
                .iter()
                .find(|arrow| (arrow.message, arrow.copy) == (id, copy));
            if let Some(arrow) = in_flight {
                return Some(arrow.tip);
            }

            // Any other message is at the middle of its arrow.
            let ArrowHitbox { from, to, .. } = scene
                .arrows
                .iter()
                .find(|hitbox| !hitbox.link && (hitbox.message, hitbox.copy) == (id, copy))?;
            Some(((from.0 + to.0) / 2.0, (from.1 + to.1) / 2.0))
        }
        MenuTarget::Event(_)
        | MenuTarget::Step(_)
        | MenuTarget::ChangeAction(_)
        | MenuTarget::AtOnce
        | MenuTarget::Link(..)
        | MenuTarget::LinkFaults(..)
        | MenuTarget::Name(_)
        | MenuTarget::RequestOptions(..) => None,
    }
}

/// The message whose arrowhead is at a point. For the `hovered` message, its handle also counts.
pub fn arrowhead_at(
    arrows: &[InFlightArrow],
    hovered: Option<(u32, u16)>,
    at: Point,
    touch: bool,
) -> Option<InFlightArrow> {
    let reach = if touch {
        TOUCH_HIT_RADIUS_PX
    } else {
        HIT_RADIUS_PX
    };
    let distance_to = |arrow: &InFlightArrow| {
        let to_handle = if hovered == Some((arrow.message, arrow.copy)) {
            distance(arrow.destination, at)
        } else {
            f32::MAX
        };
        distance(arrow.tip, at).min(to_handle)
    };
    arrows
        .iter()
        .map(|arrow| (distance_to(arrow), *arrow))
        .filter(|(distance, _)| *distance <= reach)
        .min_by(|(a, _), (b, _)| a.total_cmp(b))
        .map(|(_, arrow)| arrow)
}

/// The action that sets a message's arrival time.
pub fn retime_command(s: &Session, arrow: &InFlightArrow, arrive_us: f64) -> Command {
    let delay_us = (arrive_us - s.player.playback.view_us())
        .max(MIN_ARRIVAL_DELAY_US)
        .round() as u64;
    let copies = s
        .frame()
        .in_flight
        .iter()
        .filter(|flight| flight.carries(arrow.message));
    let selector = if copies.count() > 1 {
        MessageSelector::Copy(arrow.message, arrow.copy)
    } else {
        MessageSelector::Id(arrow.message)
    };
    Command::Action(Action::Message {
        which: selector,
        surgery: MessageChange::DeliverIn(delay_us),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::default_session;

    #[test]
    fn an_arrow_is_grabbed_at_its_tip_or_at_its_handle_if_that_is_shown() {
        let arrow = InFlightArrow {
            message: 3,
            copy: 1,
            from: (0.0, 0.0),
            tip: (50.0, 50.0),
            destination: (100.0, 100.0),
            arrive_us: 9,
        };
        assert_eq!(
            arrowhead_at(&[arrow], None, (55.0, 52.0), false),
            Some(arrow)
        );
        assert_eq!(arrowhead_at(&[arrow], None, (99.0, 99.0), false), None);
        assert_eq!(
            arrowhead_at(&[arrow], Some((3, 1)), (99.0, 99.0), false),
            Some(arrow)
        );
        assert_eq!(
            arrowhead_at(&[arrow], Some((3, 2)), (99.0, 99.0), false),
            None
        );
        assert_eq!(
            arrowhead_at(&[arrow], Some((3, 1)), (75.0, 90.0), false),
            None
        );
    }

    #[test]
    fn an_arrowhead_dragged_into_the_past_arrives_as_soon_as_possible() {
        let mut s = default_session();
        s.viewer().seek_time(20_000.0);
        let plot = (100.0, 500.0);
        s.viewer().apply_view_settings(&vec![
            ("a".into(), "time".into()),
            ("w".into(), "0,50000".into()),
        ]);
        assert!((arrival_time_at(&s, plot, 400.0) - 30_000.0).abs() < 0.1);
        assert_eq!(arrival_time_at(&s, plot, 120.0), 20_001.0);
        let arrow = InFlightArrow {
            message: 0,
            copy: 1,
            from: (0.0, 0.0),
            tip: (0.0, 0.0),
            destination: (0.0, 0.0),
            arrive_us: 1,
        };
        let expected = Action::Message {
            which: MessageSelector::Id(0),
            surgery: MessageChange::DeliverIn(10_000),
        };
        assert_eq!(
            retime_command(&s, &arrow, arrival_time_at(&s, plot, 400.0)),
            Command::Action(expected)
        );
    }
}
