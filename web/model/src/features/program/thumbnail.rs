//! A small picture of a program's first scenario, for the gallery.

use super::opening_scenario;
use crate::session::Session;
use lightcone_diagram::scene::geometry::distance_to_segment;
use lightcone_diagram::scene::{ArrowHitbox, Point, Rect, Scene, Shape, ShapeOwner};
use lightcone_diagram::{DiagramView, lay_out};
use lightcone_figures::system::{PaintOptions, Painter, System};
use lightcone_scenario::Labs;
use lightcone_trace::frame::InFlightFrame;

/// With more lanes or arrows, a diagram of this size is not understood at a glance. The System view
/// then shows the program instead.
const LANES_MAX: usize = 3;
const ARROWS_MAX: usize = 6;
/// More messages would crowd a small System view.
const IN_FLIGHT_MAX: usize = 4;
/// The run is spaced for this width, so that it is not crowded, and the picture shows a part of it.
const SPACING_WIDTH_MIN_PX: f64 = 460.0;
/// Room before the first step in the picture, as a fraction of its width.
const STEP_MARGIN_FRACTION: f64 = 0.12;
/// Room before the first mark.
const SENDER_MARGIN_PX: f32 = 6.0;
/// The times above the lanes are cropped too.
const RULER_PX: f32 = 22.0;

/// Lays out a program's first scenario, and counts its messages.
pub fn lay_out_first_scenario(
    labs: Labs,
    lab: &str,
    width: i32,
    height: i32,
) -> Option<(Scene, u32)> {
    let spec = labs.find(lab)?.spec();
    let builtin = opening_scenario(spec);
    let mut session = Session::new(labs, labs.parse(&builtin.json()).ok()?);
    session
        .viewer()
        .set_diagram_length(SPACING_WIDTH_MIN_PX.max(width.into()));
    session.viewer().seek_end();
    let full_view = session.diagram_view(width as f32, height as f32 + RULER_PX);
    let (from, to) = part_with_most_steps(&session, &full_view, f64::from(width))
        .unwrap_or(session.view.viewport.window());
    let mut view = DiagramView {
        from,
        to,
        ..full_view
    };
    view.cursor.now_us = None;
    // Its steps may be all that shows its routine messages.
    view.selection.excerpt.numbered = false;
    let draft = lay_out(session.run(), session.index(), &view, session.frame());
    let message_count = session.run().trace().message_count();
    if draft.names.len() > LANES_MAX || draft.arrows.len() > ARROWS_MAX {
        let scene = draw_system(&mut session, (width as f32, height as f32));
        return Some((scene, message_count));
    }
    view.from = start_with_senders(&draft, &view).unwrap_or(from);
    let mut scene = lay_out(session.run(), session.index(), &view, session.frame());
    crop(&mut scene, height as f32);
    Some((scene, message_count))
}

/// The processes just after one of the steps: the one with the most messages on their way, as long as
/// they are few and none is bookkeeping.
fn draw_system(session: &mut Session, size: Point) -> Scene {
    let delay_us = session.run().scenario().network.delay.mean_us();
    let steps = session.view.story.steps().iter();
    let moments_us = Vec::from_iter(steps.map(|step| (step.at_us + delay_us / 2) as f64));
    let mut best = (0, session.end_us());
    for us in moments_us {
        session.viewer().seek_time(us);
        let flights = &session.frame().in_flight;
        let is_minor = |flight: &InFlightFrame| {
            session
                .index()
                .is_bookkeeping(session.run().trace(), flight.origin)
        };
        if (best.0.max(1)..=IN_FLIGHT_MAX).contains(&flights.len()) && !flights.iter().any(is_minor)
        {
            best = (flights.len(), us);
        }
    }
    let (_, now_us) = best;
    session.viewer().seek_time(now_us);
    let system = System::new(session.view_source(), session.frame(), &[]);
    Painter::default().paint_within(&system, &PaintOptions::new(size, now_us))
}

/// An earlier start of the axis, which shows where the arrows that enter a picture were sent.
fn start_with_senders(scene: &Scene, view: &DiagramView) -> Option<f64> {
    let scale = view.scale.as_ref()?;
    let (left, width) = scene.plot_span();
    let entering = scene.arrows.iter().filter(|arrow| arrow.to.0 > left);
    let overhangs = entering.map(|arrow| left + SENDER_MARGIN_PX - arrow.from.0);
    // More would squeeze the rest too much.
    let overhang = overhangs.filter(|px| *px < width).fold(0.0, f32::max);
    Some(scale.units(scale.px(view.from) - f64::from(overhang)))
}

/// Removes the ruler, and the arrows and texts that the edges of the picture would cut.
fn crop(scene: &mut Scene, h: f32) {
    let (x, w) = scene.plot_span();
    let picture = Rect {
        x,
        y: RULER_PX,
        w,
        h,
    };
    let is_cut = |arrow: &ArrowHitbox| !picture.contains(arrow.from) || !picture.contains(arrow.to);
    let cut = Vec::from_iter(
        scene
            .arrows
            .iter()
            .filter(|arrow| is_cut(arrow))
            .map(|arrow| (arrow.message, arrow.copy)),
    );
    let labels_cut_arrow = |at: Point| {
        let mut labels = scene.labels.iter().filter(|label| cut.contains(&label.of));
        labels.any(|label| distance_to_segment(at, label.line.0, label.line.1) < label.half)
    };
    scene.items.retain(|item| match (item.part, &item.shape) {
        (Some(ShapeOwner::Arrow(i)), _) => !is_cut(&scene.arrows[i]),
        (_, &Shape::Text { at, size, .. }) => {
            (0.7 * size..h - 0.1 * size).contains(&(at.1 - RULER_PX)) && !labels_cut_arrow(at)
        }
        _ => true,
    });
    for item in &mut scene.items {
        item.shape.shift(0.0, -RULER_PX);
    }
}

/// The range of the axis that fits a picture of `width` pixels and has the most steps. Of equal
/// ones, the later has more to show.
fn part_with_most_steps(session: &Session, view: &DiagramView, width: f64) -> Option<(f64, f64)> {
    let scale = view.scale.as_ref()?;
    let span = (width - SPACING_WIDTH_MIN_PX.max(width)
        + session.view.axis_px(&session.document)?)
    .min(scale.length());
    let steps: Vec<f64> = session
        .view
        .story
        .steps()
        .iter()
        .map(|step| scale.px_at_time(step.at_us as f64))
        .collect();
    let starts = steps.iter().map(|px| {
        (px - span * STEP_MARGIN_FRACTION)
            .min(scale.length() - span)
            .max(0.0)
    });
    let start = starts.max_by_key(|start| {
        steps
            .iter()
            .filter(|px| (*start..start + span).contains(px))
            .count()
    })?;
    Some((scale.units(start), scale.units(start + span)))
}
