//! Both runs of a comparison take part in playback, presentations and exports.

use crate::helpers::assert_contains;
use crate::tab::Tab;
use lightcone_diagram::scene::{Scene, Shape};
use lightcone_export::ExportFormat;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::features::branches::compare_tables::TableComparison;
use lightcone_model::features::export::{
    ComparisonFigure, Destination, ExportCommand, ExportOptions, exportable_views,
};
use lightcone_model::features::guide::GuideCommand;
use lightcone_model::session::{CompareTarget, LiveCommand};

fn mesi_beside_msi() -> Tab {
    let mut tab = Tab::at_end("mesi", "intro");
    let msi = CompareTarget::Setting("protocol", "\"msi\"".into());
    tab.run(BranchCommand::CompareWithNew(msi).into());
    tab
}

/// The number of arrows that end within each of the two diagrams.
fn arrow_counts(tab: &Tab) -> [usize; 2] {
    let count = |scene: &Scene| {
        let plot = scene.plot.unwrap();
        let arrows = scene.arrows.iter();
        arrows.filter(|arrow| plot.contains(arrow.to)).count()
    };
    let scenes = tab.page.canvases.scenes();
    scenes.map(|scene| count(&scene.painted.borrow()))
}

#[test]
fn end_shows_the_last_messages_of_both_runs() {
    let mut tab = mesi_beside_msi();
    tab.go_to_end();
    assert!(arrow_counts(&tab).iter().all(|count| *count >= 2));
}

#[test]
fn both_tables_follow_a_live_run() {
    let mut tab = mesi_beside_msi();
    assert!(tab.page.offers_lane_actions());
    tab.run(LiveCommand::KeepRunning.into());
    tab.perform("C3 write x 9");
    tab.wait_until(|tab| tab.session().awaits_action());

    let s = tab.session();
    let compared = s.document.comparison().unwrap().run.views();
    let tables = TableComparison::new(
        &s.document.view_with_id("accesses"),
        [s.document.panels(), &compared],
    );
    let last = tables.rows.len() - 1;
    assert_eq!(tables.rows[last].0, "C3 writes x (2)");
    assert_eq!(tables.current_rows, [Some(last); 2]);
}

#[test]
fn a_presentation_shows_both_runs() {
    let mut tab = mesi_beside_msi();
    tab.run(GuideCommand::Present { enabled: true }.into());
    for key in ["Home", " ", " ", " "] {
        tab.page.canvases.compared_scene.clear();
        tab.press(key);
    }
    assert!(arrow_counts(&tab).iter().all(|count| *count >= 2));
}

#[test]
fn a_figure_has_both_runs_below_their_names() {
    let mut tab = mesi_beside_msi();
    let options = ExportOptions {
        format: ExportFormat::Svg,
        ..ExportOptions::figure()
    };
    let table = exportable_views(&tab.session(), &[]).remove(0);
    for view in [None, Some(table)] {
        tab.run(ExportCommand::Comparison(options, view, Destination::File).into());
        let (name, svg) = tab.take_download();
        assert_eq!(name, "the-four-states-comparison.svg");
        let (_, figures) = svg.split_once(">Protocol: MESI<").unwrap();
        let (mesi, msi) = figures.split_once(">Protocol: MSI<").unwrap();
        assert_contains(mesi, ">E<");
        assert!(!msi.contains(">E<") && msi.contains("BusUpgr"));
    }
}

#[test]
fn the_legend_has_the_states_of_both_runs() {
    let mut tab = Tab::at_end("mesi", "intro");
    let moesi = CompareTarget::Setting("protocol", "\"moesi\"".into());
    tab.run(BranchCommand::CompareWithNew(moesi).into());
    tab.go_to_end();
    let symbols = tab.page.canvases.footer().legend;
    assert!(symbols.iter().any(|(_, meaning)| *meaning == "Owned"));
}

#[test]
fn two_tall_figures_stand_side_by_side_with_a_rule_between_them() {
    let tab = mesi_beside_msi();
    let figure = ComparisonFigure::new(&tab.session(), &ExportOptions::figure(), None);
    let scene = figure.unwrap().scene();
    let shapes = || scene.items.iter().map(|item| &item.shape);

    let names = Vec::from_iter(shapes().filter_map(|shape| match shape {
        Shape::Text { text, at, .. } if text.starts_with("Protocol: ") => Some(*at),
        _ => None,
    }));
    let middle = scene.width / 2.0;
    assert!(names[0].0 < middle && middle < names[1].0, "{names:?}");
    assert_eq!(names[0].1, names[1].1);
    assert!(shapes().any(|shape| {
        matches!(shape, Shape::Line { from, to, .. }
            if from.0 == middle && to.0 == middle && to.1 - from.1 > 0.9 * scene.height)
    }));
}
