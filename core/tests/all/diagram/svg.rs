//! A run's diagram as SVG.

use crate::common::run_with_index;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg::{extract_scenario, write};
use lightcone_diagram::{DiagramView, lay_out};

#[test]
fn the_embedded_scenario_round_trips() {
    let builtin = &lightcone_labs::LABS[0].spec().scenarios[0];
    let (run, index) = run_with_index(&builtin.json());
    let view = DiagramView::whole(900.0, 3, 0.0, 180_000.0);
    let scene = lay_out(&run, &index, &view, &run.frame());
    let text = run.scenario().to_json();
    let svg = write(
        &scene,
        &run,
        &index,
        Theme::Light,
        "A <title> & \"more\"",
        &text,
    );
    assert_eq!(extract_scenario(&svg), Some(text));
    assert!(svg.contains("A &lt;title&gt; &amp; &quot;more&quot;"));
    assert_eq!(svg.matches("<g ").count(), svg.matches("</g>").count());
}
