//! The released forms that `lightcone-core` keeps give the same results as the current ones.

use lightcone_core::diagram::{self, Axis, DetailLevel, DetailRequest, DiagramIndex};
use lightcone_core::diagram::{DiagramView, FigurePreset, FigureRequest, FigureSize, Framing};
use lightcone_core::engine::{Run, story::Story};
use lightcone_core::export::ExportFormat;
use lightcone_diagram as current;
use std::sync::Arc;

fn raft_run() -> Run {
    let text = "lab raft-lock\nclient_A acquire a\ncrash leader\nclient_B acquire a";
    let script = lightcone_core::script::compile(text, None).unwrap();
    lightcone_core::engine::run(script.scenario)
}

#[test]
fn an_overview_travels_in_the_released_scale() {
    let run = raft_run();
    let index = DiagramIndex::of(&run);
    let size = FigureSize::Preset(FigurePreset::Page);
    let detail = DetailRequest::new(DetailLevel::Overview, Vec::new());
    for axis in [Axis::Story, Axis::Time] {
        let base = DiagramView::summary(&run, &index, axis);
        let request = FigureRequest::story(size, None);
        let view = diagram::fit_story_figure(&run, &index, base, request, &detail);
        assert!(view.scale.as_ref().unwrap().is_overview());

        let base = current::DiagramView::summary(&run, &index, axis);
        let request = current::FigureRequest {
            orientation: Some(current::Orientation::Right),
            ..current::FigureRequest::story(size, None)
        };
        let expected = current::fit_story_figure(&run, &index, base, request, &detail);
        assert_eq!(
            diagram::lay_out(&run, &index, &view, &run.frame()),
            current::lay_out(&run, &index, &expected, &run.frame())
        );
        assert_eq!(
            ExportFormat::Mermaid.write_view(&run, &index, &view),
            lightcone_export::ExportFormat::Mermaid.write_view(&run, &index, &expected)
        );
    }
}

#[test]
fn a_framings_scale_makes_a_view_an_overview() {
    let run = raft_run();
    let index = DiagramIndex::of(&run);
    let mut view = DiagramView::summary(&run, &index, Axis::Story);
    let detail = DetailRequest::new(DetailLevel::Overview, Vec::new());
    let story = Arc::new(Story::of(&run));
    let framing = Framing::with_detail(&run, &index, view.clone(), &story, &detail);
    assert!(!view.is_overview());
    view.scale = framing.scale;
    assert!(view.is_overview());
    let scale = view.scale.unwrap();
    assert!(
        run.trace()
            .ids()
            .any(|id| scale.representative(id).is_some())
    );
}

#[test]
fn every_released_format_is_the_current_one_of_its_name() {
    for format in ExportFormat::ALL {
        let current = lightcone_export::ExportFormat::from_extension(format.extension());
        assert_eq!(format!("{:?}", current.unwrap()), format!("{format:?}"));
        assert_eq!(ExportFormat::of_ending(format.ending()), Some(format));
    }
}
