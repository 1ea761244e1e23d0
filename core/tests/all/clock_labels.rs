//! While clocks are on, every event that ticks has its own timestamp.

use crate::common::{run_builtin_with_index, run_with_index};
use lightcone_core::engine::Run;
use lightcone_core::spec::ClockLabels;
use lightcone_diagram::Choices;
use lightcone_diagram::DetailLevel;
use lightcone_diagram::scene::{Scene, Shape};
use lightcone_diagram::{
    Axis, DiagramIndex, DiagramView, FigurePreset, FigureRequest, FigureSize, Orientation,
    fit_figure, lay_out,
};

const FOUR_PROCESSES: &str = r#"{"format":"lightcone/1","lab":"total-order","setup":{"processes":4},"until_ms":400,
    "acts":[{"at_ms":5,"act":{"workload":{"op":"multicast","nodes":["P1","P2","P3","P4"],"count":4,"every_ms":3}}}]}"#;

fn figure(
    run: &Run,
    index: &DiagramIndex,
    labels: ClockLabels,
    size: FigureSize,
    folded: bool,
) -> Scene {
    let detail = if folded {
        DetailLevel::Summary
    } else {
        DetailLevel::EveryEvent
    };
    let base = Choices {
        labels,
        detail,
        shows_steps: false,
        ..Choices::of(run, index)
    };
    let end = index.end(Axis::Story, run.scenario().until_us as f64);
    let request = FigureRequest::story(size, Some((0.0, end)));
    lay_out(
        run,
        index,
        &fit_figure(run, index, &base, request),
        &run.frame(),
    )
}

#[test]
fn every_lamport_clock_is_nearest_to_its_own_event() {
    let (run, index) = run_with_index(FOUR_PROCESSES);
    let ticking: Vec<u32> = run
        .trace()
        .ids()
        .filter(|&id| run.trace().record(id).kind.ticks())
        .collect();
    assert!(ticking.len() > 60);
    let sizes = [
        FigureSize::Growing,
        FigureSize::FixedWidth,
        FigureSize::Preset(FigurePreset::Column),
    ];
    for (size, is_summary) in sizes
        .into_iter()
        .flat_map(|size| [(size, true), (size, false)])
    {
        let scene = figure(&run, &index, ClockLabels::Lamport, size, is_summary);
        let mut clocked = Vec::new();
        for item in &scene.items {
            let Shape::Text {
                at,
                text,
                size: font,
                ..
            } = &item.shape
            else {
                continue;
            };
            let Ok(clock) = text.parse::<u64>() else {
                continue;
            };
            let distance = |id: &u32| {
                scene
                    .position_of(*id)
                    .map_or(f32::MAX, |(x, y)| (x - at.0).hypot(y - at.1 + font * 0.35))
            };
            let marks = scene
                .events
                .iter()
                .filter(|event| !event.folded)
                .map(|event| event.id);
            let nearest = marks
                .min_by(|a, b| distance(a).total_cmp(&distance(b)))
                .expect("there are marks");
            assert_eq!(
                u64::from(run.trace().record(nearest).lamport),
                clock,
                "{size:?}: event {nearest}"
            );
            clocked.push(nearest);
        }
        clocked.sort_unstable();
        assert_eq!(clocked, ticking, "{size:?}, summary: {is_summary}");
        assert!(
            size != FigureSize::Preset(FigurePreset::Column)
                || !scene.rows.is_empty()
                || scene.orientation == Orientation::Down,
            "a column has to wrap or to go down the page"
        );
    }
}

#[test]
fn no_figure_drops_a_clock() {
    let mut dropped = Vec::new();
    for lab in lightcone_core::labs::LABS {
        for id in ["intro", lab.spec().scenarios[0].id] {
            let (run, index) = run_builtin_with_index(lab.spec().id, id);
            for labels in [ClockLabels::Lamport, ClockLabels::Vector] {
                for preset in FigurePreset::ALL {
                    let base = Choices {
                        labels,
                        ..Choices::of(&run, &index)
                    };
                    let view = fit_figure(
                        &run,
                        &index,
                        &base,
                        FigureRequest::story(FigureSize::Preset(preset), None),
                    );
                    let count = lay_out(&run, &index, &view, &run.frame()).counts.clockless;
                    if count > 0 {
                        dropped.push(format!(
                            "{}/{id} {labels:?} {preset:?}: {count}",
                            lab.spec().id
                        ));
                    }
                }
            }
        }
    }
    assert_eq!(dropped, Vec::<String>::new());
}

#[test]
fn a_diagram_without_room_for_its_clocks_says_so() {
    let (run, index) = run_with_index(FOUR_PROCESSES);
    let scene = lay_out(
        &run,
        &index,
        &DiagramView::whole(300.0, 4, 0.0, 400_000.0),
        &run.frame(),
    );
    assert!(scene.counts.clockless > 0);
    assert!(
        scene
            .footer
            .note
            .text()
            .contains(&format!("No room for {} clocks.", scene.counts.clockless))
    );
}
