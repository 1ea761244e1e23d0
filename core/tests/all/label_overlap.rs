//! In many layouts of every scenario, no text overlaps another text, an arrowhead or a mark.

use crate::common::{
    is_in_pairwise_sample, run_in_parallel, run_with_index, sampled_cases, scaled_minimum,
};
use crate::overlaps::find_overlaps;
use lightcone_core::engine::Run;
use lightcone_core::labs::{self, LABS};
use lightcone_core::spec::{BuiltinScenario, ClockLabels};
use lightcone_diagram::scene::Shape;
use lightcone_diagram::{Axis, DiagramIndex, DiagramView, LOGICAL_STEP, Orientation, lay_out};
use lightcone_diagram::{Cursor, LaneSelection, Selection};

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
                            orientation,
                            selection: Selection {
                                labels,
                                folded: axis == Axis::Story,
                                // Zoomed views also reorder the lanes.
                                lanes: LaneSelection {
                                    order: if zoom > 1.0 { vec![2, 0] } else { Vec::new() },
                                    ..LaneSelection::default()
                                },
                                ..Selection::default()
                            },
                            cursor: Cursor {
                                now_us: Some(now_us),
                                ..Cursor::default()
                            },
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
            .filter(|&id| lightcone_trace::causality::is_event(run.trace().record(id)))
            .collect();
        for (i, mut view) in sampled_views(&run, &index, until_us, run.now_us(), time_index)
            .into_iter()
            .enumerate()
        {
            // Select two events in some views.
            if i % 3 == 0 && events.len() > 4 {
                view.pointer.chosen = [
                    Some(events[events.len() / 3]),
                    Some(events[events.len() / 2]),
                ];
            }
            if i % 5 == 0 {
                view.selection.lanes.collapsed = vec![1];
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
                view.selection.labels,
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
            let span = run.scenario().until_us as f64;
            let frame = run.frame();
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
#[ignore = "long: cargo xtask test runs it"]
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
