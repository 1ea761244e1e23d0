//! In many layouts of every scenario, no text overlaps another text, an arrowhead or a mark.

use crate::common::{
    is_in_pairwise_sample, run_in_parallel, run_with_index, sampled_cases, scaled_minimum,
};
use lightcone_core::diagram::scene::{
    Point, Rect, Scene, SceneItem, Shape, ShapeOwner, TextAnchor,
};
use lightcone_core::diagram::{
    Axis, DiagramIndex, DiagramView, LOGICAL_STEP, Orientation, font, lay_out,
};
use lightcone_core::engine::Run;
use lightcone_core::labs::{self, LABS};
use lightcone_core::spec::{BuiltinScenario, ClockLabels};

/// Overlap allowed for rounding, in pixels.
const TOLERANCE: f32 = 0.6;

/// The bounding boxes of a text's letters.
fn text_boxes(item: &SceneItem) -> Vec<(Rect, &str)> {
    let Shape::Text {
        at,
        size,
        bold,
        anchor,
        text,
        along,
        ..
    } = &item.shape
    else {
        return Vec::new();
    };
    let w = font::text_width(text, *size, *bold);
    let x = match anchor {
        TextAnchor::Start => at.0,
        TextAnchor::Middle => at.0 - w / 2.0,
        TextAnchor::End => at.0 - w,
    };
    // From the height of a capital down to the tail of a comma.
    let (up, down) = (size * 0.72, size * 0.16);
    let Some((dx, dy)) = *along else {
        return vec![(
            inset_by_tolerance(Rect {
                x,
                y: at.1 - up,
                w,
                h: up + down,
            }),
            text,
        )];
    };
    // Approximate rotated text by small squares inside its letters, which avoids false overlaps.
    let count = (w / 4.0).ceil();
    let letter = |i: usize| {
        let (off, height) = ((i as f32 + 0.5) * w / count - w / 2.0, (up + down) * 0.6);
        let middle = (
            at.0 + dx * off + dy * size * 0.28,
            at.1 + dy * off - dx * size * 0.28,
        );
        Rect {
            x: middle.0 - height / 2.0,
            y: middle.1 - height / 2.0,
            w: height,
            h: height,
        }
    };
    (0..count as usize)
        .map(|i| (letter(i), text.as_str()))
        .collect()
}

fn inset_by_tolerance(r: Rect) -> Rect {
    Rect {
        x: r.x + TOLERANCE,
        y: r.y + TOLERANCE,
        w: r.w - 2.0 * TOLERANCE,
        h: r.h - 2.0 * TOLERANCE,
    }
}

/// Points one pixel apart on the outline of a mark or arrowhead. Empty for shapes that text may
/// cover.
fn outline_points(item: &SceneItem) -> Vec<Point> {
    if !item.clipped {
        return Vec::new();
    }
    let circle = |at: Point, r: f32| {
        let turn = |i: usize| (i as f32 / 24.0 * std::f32::consts::TAU).sin_cos();
        (0..24)
            .map(|i| (at.0 + r * turn(i).0, at.1 + r * turn(i).1))
            .chain([at])
            .collect()
    };
    match &item.shape {
        // Bands, partitions, chips and numbered discs have their text inside, and an invisible mark
        // covers nothing.
        _ if item.alpha == 0.0 => Vec::new(),
        Shape::Polygon(points) if points.len() > 4 || item.part.is_none() => Vec::new(),
        Shape::Polygon(points) | Shape::Outline { points, .. } => {
            let next = points.iter().cycle().skip(1);
            points
                .iter()
                .zip(next)
                .flat_map(|(a, b)| points_on_segment(*a, *b))
                .collect()
        }
        // Labels would jump about if they avoided the dots of messages in transit.
        Shape::Disc { .. } if matches!(item.part, Some(ShapeOwner::Arrow(_))) => Vec::new(),
        Shape::Disc { at, r } => circle(*at, *r),
        Shape::Ring {
            at,
            r,
            filled: true,
            ..
        } => circle(*at, *r),
        _ => Vec::new(),
    }
}

/// The corners of the points' bounding box.
fn bounding_box(points: &[Point]) -> (Point, Point) {
    let none = ((f32::MAX, f32::MAX), (f32::MIN, f32::MIN));
    points.iter().fold(none, |(min, max), p| {
        (
            (min.0.min(p.0), min.1.min(p.1)),
            (max.0.max(p.0), max.1.max(p.1)),
        )
    })
}

/// Whether a bounding box intersects `rect`. A cheap filter, since most marks are far from most
/// texts.
fn intersects(rect: &Rect, (min, max): (Point, Point)) -> bool {
    min.0 <= rect.x + rect.w && max.0 >= rect.x && min.1 <= rect.y + rect.h && max.1 >= rect.y
}

fn points_on_segment(a: Point, b: Point) -> Vec<Point> {
    let steps = ((a.0 - b.0).hypot(a.1 - b.1)).ceil().max(1.0);
    let at = |i: f32| (a.0 + (b.0 - a.0) * i / steps, a.1 + (b.1 - a.1) * i / steps);
    (0..=steps as usize).map(|i| at(i as f32)).collect()
}

/// Describes all overlaps in a scene.
fn find_overlaps(scene: &Scene) -> Vec<String> {
    let texts: Vec<(Rect, &str)> = scene.items.iter().flat_map(text_boxes).collect();
    let mut found = Vec::new();
    for (i, (a, text)) in texts.iter().enumerate() {
        for (b, other) in &texts[i + 1..] {
            // The boxes of one rotated text may overlap each other.
            if a.overlaps(b) && !std::ptr::eq(*text, *other) {
                found.push(format!("“{text}” {a:?} lies on “{other}” {b:?}"));
            }
        }
        let outside = a.x < -1.0
            || a.y < -1.0
            || a.x + a.w > scene.width + 1.0
            || a.y + a.h > scene.height + 1.0;
        if outside {
            found.push(format!("“{text}” {a:?} is cut off"));
        }
    }
    for item in &scene.items {
        let outline = outline_points(item);
        let bounds = bounding_box(&outline);
        for (rect, text) in texts.iter().filter(|(rect, _)| intersects(rect, bounds)) {
            if let Some(point) = outline.iter().find(|point| rect.contains(**point)) {
                found.push(format!(
                    "“{text}” {rect:?} lies on {:?} at {point:?}",
                    item.shape
                ));
            }
        }
    }
    found
}

fn sampled_views(
    run: &Run,
    index: &DiagramIndex,
    end_us: u64,
    now_us: u64,
    time_index: usize,
) -> Vec<DiagramView> {
    let steps = f64::from(index.step_count() + 1) * LOGICAL_STEP;
    let mut views = Vec::new();
    for orientation in [Orientation::Right, Orientation::Down] {
        for (width, height) in [(870.0, 430.0), (390.0, 300.0)] {
            for (option, labels) in [ClockLabels::Vector, ClockLabels::Both, ClockLabels::Own]
                .into_iter()
                .enumerate()
            {
                for axis in [Axis::Time, Axis::Logical, Axis::Story] {
                    for zoom in [1.0, 4.0] {
                        if !is_in_pairwise_sample(
                            [time_index, axis as usize, option],
                            [orientation == Orientation::Down, zoom > 1.0],
                        ) {
                            continue;
                        }
                        let span = match axis {
                            Axis::Time => end_us as f64,
                            Axis::Logical => steps,
                            Axis::Story => index.end(axis, end_us as f64),
                        };
                        let view = DiagramView {
                            height,
                            axis,
                            labels,
                            folded: axis == Axis::Story,
                            orientation,
                            // Zoomed views also reorder the lanes.
                            order: if zoom > 1.0 { vec![2, 0] } else { Vec::new() },
                            now_us: Some(now_us),
                            ..DiagramView::whole(
                                width,
                                run.names().len(),
                                -0.02 * span,
                                1.03 * span / zoom,
                            )
                        };
                        views.push(view);
                    }
                }
            }
        }
    }
    views
}

/// How much was checked, and the failures.
#[derive(Default)]
struct OverlapReport {
    texts: usize,
    scenes: usize,
    errors: Vec<String>,
}

/// Checks a scenario at three moments, in all views.
fn check_scenario(lab: &str, builtin: &BuiltinScenario, report: &mut OverlapReport) {
    let scenario = labs::parse(&builtin.json()).expect("a built-in scenario");
    let until_us = scenario.until_us;
    let mut run = Run::new(scenario);
    run.seek_time(until_us, u32::MAX);
    let mut index = DiagramIndex::default();
    index.update(&run);
    for (time_index, quarters) in [1, 2, 4].into_iter().enumerate() {
        run.seek_time(until_us * quarters / 4, u32::MAX);
        let frame = run.frame();
        let events: Vec<u32> = (0..frame.position)
            .filter(|&id| lightcone_core::trace::causality::is_event(run.trace().record(id)))
            .collect();
        for (i, mut view) in sampled_views(&run, &index, until_us, run.now_us(), time_index)
            .into_iter()
            .enumerate()
        {
            // Select two events in some views.
            if i % 3 == 0 && events.len() > 4 {
                view.chosen = [
                    Some(events[events.len() / 3]),
                    Some(events[events.len() / 2]),
                ];
            }
            if i % 5 == 0 {
                view.collapsed = vec![1];
            }
            let scene = lay_out(&run, &index, &view, &frame);
            report.texts += scene
                .items
                .iter()
                .filter(|item| matches!(item.shape, Shape::Text { .. }))
                .count();
            report.scenes += 1;
            let context = format!(
                "{lab}/{} at {quarters}/4, {:?} {:?} {:?} {}×{} to {}",
                builtin.id,
                view.orientation,
                view.axis,
                view.labels,
                view.width,
                view.height,
                view.to
            );
            report.errors.extend(
                find_overlaps(&scene)
                    .into_iter()
                    .map(|what| format!("{context}: {what}")),
            );
        }
    }
}

/// From a wide window's diagram down to a phone's at 130% zoom, in pixels.
const DIAGRAM_WIDTHS: [f32; 6] = [1_100.0, 870.0, 768.0, 620.0, 390.0, 300.0];

#[test]
fn no_text_overlaps_or_is_cut_off_at_any_width() {
    let mut errors = Vec::new();
    for spec in LABS.iter().map(|lab| lab.spec()) {
        for builtin in sampled_cases(spec.scenarios) {
            let (run, index) = run_with_index(&builtin.json());
            let (span, frame) = (run.scenario().until_us as f64, run.frame());
            for width in DIAGRAM_WIDTHS {
                let view = DiagramView::whole(width, run.names().len(), -0.02 * span, 1.03 * span);
                let overlaps = find_overlaps(&lay_out(&run, &index, &view, &frame));
                errors.extend(
                    overlaps
                        .iter()
                        .map(|what| format!("{}/{} at {width}: {what}", spec.id, builtin.id)),
                );
            }
        }
    }
    assert!(
        errors.is_empty(),
        "{} places, such as\n{}",
        errors.len(),
        errors[..errors.len().min(40)].join("\n")
    );
}

#[test]
fn no_text_overlaps_another_text_an_arrowhead_or_a_mark() {
    let all = LABS.iter().map(|lab| lab.spec());
    let all: Vec<(&str, &BuiltinScenario)> = all
        .flat_map(|spec| {
            sampled_cases(spec.scenarios)
                .into_iter()
                .map(|b| (spec.id, b))
        })
        .collect();
    let play = |i: u64, report: &mut OverlapReport| {
        check_scenario(all[i as usize].0, all[i as usize].1, report)
    };
    let OverlapReport {
        texts,
        scenes,
        errors,
    } = run_in_parallel(
        0..all.len() as u64,
        play,
        |total: &mut OverlapReport, more| {
            total.texts += more.texts;
            total.scenes += more.scenes;
            total.errors.extend(more.errors);
        },
    );
    println!("{texts} texts in {scenes} scenes");
    assert!(texts > scaled_minimum(10_000), "there is something to read");
    assert!(
        errors.is_empty(),
        "{} places, such as\n{}",
        errors.len(),
        errors[..errors.len().min(40)].join("\n")
    );
}
