//! In many layouts of built-in and random runs, marks, ticks and the cursor are drawn at the right
//! time, no arrow points backwards, and the marks of a lane do not overlap.

use crate::common::{
    is_in_pairwise_sample, parse_scenario, run_builtin_with_index, run_in_parallel, sampled_cases,
    scaled_cases, scaled_minimum,
};
use lightcone_core::engine::Run;
use lightcone_core::engine::explore::{random_scenario, run_and_settle};
use lightcone_core::labs::LABS;
use lightcone_core::spec::{BuiltinScenario, ClockLabels, Setup};
use lightcone_diagram::scene::theme::{ColourRole, Theme};
use lightcone_diagram::scene::{EventHitbox, Scene, Shape, ShapeOwner};
use lightcone_diagram::write::svg;
use lightcone_diagram::{Axis, DiagramIndex, DiagramView, Orientation, is_dense, lay_out};
use lightcone_diagram::{Cursor, Selection};

/// Allowed rounding error, in pixels.
const ROUNDING: f32 = 0.02;

/// The views in which a run is checked.
fn sampled_views(
    run: &Run,
    index: &DiagramIndex,
    end_us: u64,
    now_us: u64,
    time_index: usize,
) -> Vec<DiagramView> {
    let mut views = Vec::new();
    for orientation in [Orientation::Right, Orientation::Down] {
        for (option, (width, height)) in [(870.0, 430.0), (390.0, 300.0), (1_440.0, 320.0)]
            .into_iter()
            .enumerate()
        {
            for axis in [Axis::Time, Axis::Logical, Axis::Story] {
                for zoom in [1.0, 5.0] {
                    if !is_in_pairwise_sample(
                        [time_index, axis as usize, option],
                        [orientation == Orientation::Down, zoom > 1.0],
                    ) {
                        continue;
                    }
                    let span = index.end(axis, end_us as f64);
                    views.push(DiagramView {
                        height,
                        axis,
                        orientation,
                        selection: Selection {
                            labels: ClockLabels::Own,
                            ..Selection::default()
                        },
                        cursor: Cursor {
                            now_us: Some(now_us),
                            seen_us: Some(now_us),
                            ..Cursor::default()
                        },
                        ..DiagramView::whole(
                            width,
                            run.names().len(),
                            -0.02 * span,
                            1.03 * span / zoom,
                        )
                    });
                }
            }
        }
    }
    views
}

/// The pixel position of an instant along the time axis.
fn axis_position_px(view: &DiagramView, scene: &Scene, units: f64) -> f32 {
    let (start, length) = scene.plot_span();
    start + ((units - view.from) / (view.to - view.from) * f64::from(length)) as f32
}

fn find_position_errors(
    run: &Run,
    index: &DiagramIndex,
    view: &DiagramView,
    scene: &Scene,
) -> Vec<String> {
    let mut errors = Vec::new();
    let along = |p| scene.along(p).0;
    let mut events = scene.events.clone();
    events.sort_by_key(|event| event.id);
    for event in &events {
        let record = run.trace().record(event.id);
        let expected = axis_position_px(view, scene, record.at_us as f64);
        if view.axis == Axis::Time && (along(event.at) - expected).abs() > ROUNDING {
            errors.push(format!(
                "event {} of {} us stands at {}, not {expected}",
                event.id,
                record.at_us,
                along(event.at)
            ));
        }
    }
    for pair in events
        .windows(2)
        .filter(|pair| along(pair[1].at) < along(pair[0].at) - ROUNDING)
    {
        errors.push(format!(
            "event {} stands before event {}",
            pair[1].id, pair[0].id
        ));
    }
    for arrow in scene
        .arrows
        .iter()
        .filter(|arrow| along(arrow.to) < along(arrow.from) - ROUNDING)
    {
        errors.push(format!(
            "message {} runs from {} back to {}",
            arrow.message,
            along(arrow.from),
            along(arrow.to)
        ));
    }
    for item in &scene.items {
        match &item.shape {
            Shape::Text { at, text, size, .. }
                if view.axis != Axis::Logical && !item.clipped && item.ink == ColourRole::Muted =>
            {
                // A plus sign marks the length of a silence.
                let time = text
                    .strip_suffix(" ms")
                    .filter(|time| !time.starts_with('+'));
                let Some(ms) = time.and_then(|ms| ms.parse::<f64>().ok()) else {
                    continue;
                };
                // On a vertical axis, the label is centred beside its tick, so its baseline is
                // below the tick.
                let middle = if view.orientation == Orientation::Down {
                    at.1 - size * 0.35
                } else {
                    at.0
                };
                let expected = axis_position_px(
                    view,
                    scene,
                    index.units_at(view.axis, run.trace(), ms * 1e3),
                );
                if (middle - expected).abs() > 0.5 {
                    errors.push(format!(
                        "the tick {text} stands at {middle}, not {expected}"
                    ));
                }
            }
            Shape::Line { from, .. } if item.ink == ColourRole::Accent && item.part.is_none() => {
                let now_us = view.cursor.now_us.unwrap_or(0) as f64;
                let expected = axis_position_px(
                    view,
                    scene,
                    index.cursor_units(view.axis, run.trace(), run.frame().event, now_us),
                );
                if (along(*from) - expected).abs() > ROUNDING {
                    errors.push(format!("now stands at {}, not {expected}", along(*from)));
                }
            }
            _ => {}
        }
    }
    errors
}

/// Number of marks that always fit at one point of a lane, whatever the lane spacing.
const MARKS_PER_POINT_MAX: usize = 4;

/// Reports overlaps among at most `MARKS_PER_POINT_MAX` marks, and marks closer to another lane
/// than to their own.
fn find_mark_overlaps(run: &Run, scene: &Scene) -> Vec<String> {
    // A chip stands beside its event's position.
    let is_off_lane = |id: u32| scene.ballots.iter().any(|(_, delivery)| *delivery == id);
    let mut errors = Vec::new();
    // A mark can only collide with marks in its own row.
    let row = |id: u32| (run.trace().record(id).node, is_off_lane(id));
    let on_lanes = scene
        .events
        .iter()
        .filter(|event| usize::from(row(event.id).0) < scene.lanes.len());
    let positions: Vec<_> = on_lanes
        .map(|event| (row(event.id), scene.along(event.at).0, event))
        .collect();
    for (i, (own, _, a)) in positions.iter().enumerate() {
        let at = scene.along(a.at);
        let lane = scene.lanes[usize::from(own.0)];
        let nearest = scene
            .lanes
            .iter()
            .map(|other| (other - at.1).abs())
            .fold(f32::MAX, f32::min);
        if (lane - at.1).abs() > nearest + ROUNDING && scene.nearest_lane(a.at) != Some(own.0) {
            errors.push(format!(
                "the mark of event {} is nearer to another lane",
                a.id
            ));
        }
        if own.1 {
            continue;
        }
        let near = |(row, along, _): &&((u16, bool), f32, &EventHitbox)| {
            row == own && (along - at.0).abs() < 40.0
        };
        if positions
            .iter()
            .filter(near)
            .nth(MARKS_PER_POINT_MAX)
            .is_some()
        {
            continue;
        }
        for (_, _, b) in positions[i + 1..].iter().filter(near) {
            let (dx, dy) = (a.at.0 - b.at.0, a.at.1 - b.at.1);
            if dx * dx + dy * dy < 6.0 {
                errors.push(format!(
                    "{a:?} and {b:?} lie on one another: {}",
                    run.json_line(b.id)
                ));
            }
        }
    }
    errors
}

/// Checks a run at three moments, in all views. Returns the number of marks checked.
fn check_run(run: &mut Run, context: &str) -> usize {
    let end_us = run.scenario().until_us.max(1);
    let mut index = DiagramIndex::default();
    index.update(run);
    let mut marks = 0;
    for (time_index, quarters) in [1, 2, 4].into_iter().enumerate() {
        run.seek_time(end_us * quarters / 4, u32::MAX);
        let frame = run.frame();
        for view in sampled_views(run, &index, end_us, run.now_us(), time_index) {
            let scene = lay_out(run, &index, &view, &frame);
            marks += scene.events.len();
            let mut errors = find_position_errors(run, &index, &view, &scene);
            // A dense view marks only faults, and does not stack them.
            if !is_dense(run, &index, &view) {
                errors.extend(find_mark_overlaps(run, &scene));
            }
            assert!(
                errors.is_empty(),
                "{context} at {} us, {:?} {:?} {}×{}, {} to {}:\n{}",
                run.now_us(),
                view.axis,
                view.orientation,
                view.width,
                view.height,
                view.from,
                view.to,
                errors.join("\n")
            );
        }
    }
    marks
}

#[test]
fn marks_are_drawn_at_their_times_in_every_scenario() {
    let all: Vec<&BuiltinScenario> = LABS
        .iter()
        .flat_map(|lab| sampled_cases(lab.spec().scenarios))
        .collect();
    let play = |i: u64, marks: &mut usize| {
        let builtin = all[i as usize];
        let scenario = parse_scenario(&builtin.json());
        let until_us = scenario.until_us;
        let mut run = Run::new(scenario);
        run.seek_time(until_us, u32::MAX);
        *marks += check_run(&mut run, builtin.id);
    };
    let marks = run_in_parallel(0..all.len() as u64, play, |total: &mut usize, more| {
        *total += more
    });
    assert!(marks > scaled_minimum(100_000), "{marks} marks");
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn marks_are_drawn_at_their_times_in_random_runs() {
    for lab in LABS {
        for seed in 0..scaled_cases(4) {
            let mut run = run_and_settle(random_scenario(*lab, &Setup::default(), seed));
            check_run(&mut run, &format!("{} {seed}", lab.spec().id));
        }
    }
}

#[test]
fn the_compressed_axis_is_monotonic_invertible_and_stable() {
    for lab in LABS {
        for seed in 0..scaled_cases(6) {
            let run = run_and_settle(random_scenario(*lab, &Setup::default(), seed));
            let mut index = DiagramIndex::default();
            index.update(&run);
            let trace = run.trace();
            let name = lab.spec().id;
            let position = |id: u32| index.units(Axis::Story, trace, id);
            for id in 1..trace.len() {
                assert!(
                    position(id) >= position(id - 1),
                    "{name} {seed}: record {id} stands before the one before it"
                );
                let us = trace.record(id).at_us as f64;
                let at = index.units_at(Axis::Story, trace, us);
                let last = trace.count_until(us as u64) - 1;
                assert!(
                    at <= position(last) + 0.5,
                    "{name} {seed}: the instant of record {id} stands behind its marks"
                );
                assert!(
                    at >= position(trace.first_at(us as u64)) - 0.5,
                    "{name} {seed}: it stands before them"
                );
                let back = index.us_at(Axis::Story, trace, position(id));
                assert!(
                    (back - us).abs() <= us.max(1e6) * 1e-5,
                    "{name} {seed}: record {id} of {us} us reads {back}"
                );
            }
            // The layout must not depend on how far the run has been simulated.
            let mut half = Run::new(run.scenario().clone());
            half.seek(trace.len() / 2);
            let mut known = DiagramIndex::default();
            known.update(&half);
            for id in half.trace().ids() {
                let early = known.units(Axis::Story, half.trace(), id);
                let late = position(id);
                assert!(
                    (early - late).abs() < 0.5,
                    "{name} {seed}: record {id} moves as the run grows"
                );
            }
        }
    }
}

#[test]
fn an_export_draws_every_event_where_the_screen_shows_density() {
    let scenario = r#"{"format":"lightcone/1","lab":"vector-clocks","acts":[{"at_ms":0,"act":{"workload":
        {"op":"send","nodes":["P1","P2","P3"],"count":1700,"every_ms":1}}}],"until_ms":1800}"#;
    let run = lightcone_core::engine::run(parse_scenario(scenario));
    let index = DiagramIndex::of(&run);
    let mut view = DiagramView::whole(1_200.0, 3, 0.0, 1_800_000.0);
    let marks = |view: &DiagramView| {
        (
            is_dense(&run, &index, view),
            lay_out(&run, &index, view, &run.frame()).events.len(),
        )
    };
    let (dense, all) = marks(&view);
    assert!(!dense && all > 5_000, "{all}");
    view.cursor.now_us = Some(1_800_000);
    let (dense, few) = marks(&view);
    assert!(dense && few < 100, "{few}");
}

#[test]
fn svg_marks_and_arrows_have_data_attributes() {
    for lab in LABS {
        let builtin = &lab.spec().scenarios[0];
        let scenario = parse_scenario(&builtin.json());
        let mut run = Run::new(scenario);
        run.seek_time(u64::MAX, 300);
        let mut index = DiagramIndex::default();
        index.update(&run);
        let view = DiagramView::whole(900.0, run.names().len(), 0.0, run.now_us() as f64);
        let scene = lay_out(&run, &index, &view, &run.frame());
        let picture = svg::write(
            &scene,
            &run,
            &index,
            Theme::Light,
            "A run",
            &run.scenario().to_json(),
        );
        for event in &scene.events {
            let at_us = run.trace().record(event.id).at_us;
            let x = svg::format_number(event.at.0);
            let y = svg::format_number(event.at.1);
            let head = format!(
                "<g data-event=\"{}\" data-at-us=\"{at_us}\" transform=\"translate({x} {y})\"><title>",
                event.id
            );
            assert_eq!(
                picture.matches(&head).count(),
                1,
                "{}: {head}",
                lab.spec().id
            );
        }
        let parts = |of: fn(&ShapeOwner) -> bool| {
            scene
                .items
                .iter()
                .filter(|item| item.part.as_ref().is_some_and(of))
                .count()
        };
        assert!(parts(|part| matches!(part, ShapeOwner::Event(_))) >= scene.events.len());
        let arrows = scene.arrows.iter().filter(|arrow| !arrow.link).count();
        assert!(
            arrows > 0 && picture.matches("<g data-message=").count() >= arrows,
            "{}",
            lab.spec().id
        );
        assert!(!picture.contains("4294967295"), "no number stands for none");
        assert_eq!(
            picture.matches("<g ").count(),
            picture.matches("</g>").count()
        );
    }
}

#[test]
fn an_idle_gap_expands_to_its_true_length_and_collapses_again() {
    let (run, mut index) = run_builtin_with_index("raft-lock", "first-election");
    let end = |index: &DiagramIndex| index.end(Axis::Story, run.scenario().until_us as f64);
    let before: Vec<f64> = run
        .trace()
        .ids()
        .map(|id| index.units(Axis::Story, run.trace(), id))
        .collect();
    let longest = index
        .folds(0.0, f64::MAX)
        .iter()
        .copied()
        .max_by_key(|gap| gap.to_us - gap.from_us);
    let gap = longest.expect("nobody leads for a while");
    let closed = end(&index);
    index.toggle_gap(&run, gap.from_us);
    let open = index
        .folds(0.0, f64::MAX)
        .iter()
        .find(|f| f.from_us == gap.from_us)
        .copied()
        .expect("it has its mark");
    assert!(open.open);
    assert!(
        end(&index) - closed > (gap.to_us - gap.from_us) as f64 * 0.5,
        "it has its length again"
    );
    for id in 1..run.trace().len() {
        let position = |id| index.units(Axis::Story, run.trace(), id);
        assert!(
            position(id) >= position(id - 1),
            "record {id} stands before the one before it"
        );
        let back = index.us_at(Axis::Story, run.trace(), position(id));
        assert!(
            (back - run.trace().record(id).at_us as f64).abs() <= 10.0,
            "record {id} reads {back}"
        );
    }
    index.toggle_gap(&run, gap.from_us);
    let after: Vec<f64> = run
        .trace()
        .ids()
        .map(|id| index.units(Axis::Story, run.trace(), id))
        .collect();
    assert_eq!(before, after);
}
