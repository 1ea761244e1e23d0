//! What users have from release 5c618027.

use super::{assert_same_run, expected, finish_loading, fixture, open};
use crate::helpers::{earlier_versions, saved};
use crate::tab::Tab;
use lightcone_model::features::start::WorkCommand;
use lightcone_model::page::panel_layout::{PanelSlot, SplitterEdge};
use lightcone_model::persistence::work::{EarlierVersion, Kind};
use serde_json::{Value, json};

const VERSIONS: &str = "5c618027/versions.storage.json";
const LAYOUTS: &str = "5c618027/layouts.storage.json";

#[test]
fn links_of_the_third_edition_give_the_same_runs() {
    for file in ["curl.link", "names.link", "words.link"] {
        // The curl demo opens with a note on its names, which `open` would take for an error.
        let name = format!("5c618027/{file}");
        assert_same_run(&mut Tab::open(fixture(&name).trim()), &name);
    }
}

#[test]
fn a_link_of_the_third_edition_opens_its_experiment() {
    let name = "5c618027/experiment.link";
    let mut tab = open(name);
    tab.wait_until(|tab| !tab.page.experiment.is_running());
    let (_, results) = tab.page.experiment.current.as_ref().unwrap();
    assert_eq!(
        json!({"text": results.text, "runs": results.outcomes.len()}),
        expected(name)
    );
}

/// Restores each earlier version in a browser of its own.
fn restored_versions() -> Value {
    let versions = earlier_versions(&open(VERSIONS));
    let restore = |(version, _): (EarlierVersion, _)| {
        let mut tab = open(VERSIONS);
        tab.run(WorkCommand::OpenEarlier(version.clone()).into());
        finish_loading(&mut tab);
        let script = tab.session().script_text();
        json!({"replacement": <&str>::from(version.replacement), "script": script})
    };
    versions.into_iter().map(restore).collect()
}

#[test]
fn earlier_versions_and_deleted_work_can_be_restored() {
    assert_eq!(restored_versions(), expected(VERSIONS)["earlier"]);

    let mut tab = open(VERSIONS);
    let current = saved(&tab.browser, Kind::Run).remove(0);
    tab.run(WorkCommand::Open(current.version).into());
    finish_loading(&mut tab);
    assert_same_run(&mut tab, VERSIONS);
}

fn layout_of(lab: &str) -> Value {
    let mut tab = open(LAYOUTS);
    tab.close_and_open(&format!("#lab={lab}&scenario=intro"));
    let layout = &tab.page.layout;
    let closed = PanelSlot::ALL
        .iter()
        .filter(|(slot, ..)| !layout.is_open(*slot));
    json!({
        "sizes": ([SplitterEdge::Right, SplitterEdge::Below].map(|edge| layout.size_px(edge))),
        "closed": Vec::from_iter(closed.map(|(_, id, _)| id)),
        "main_area": layout.main_area.to_string(),
        "views": Vec::from_iter(tab.page.shown_views().iter().map(|(_, view)| view.title())),
    })
}

#[test]
fn each_lab_keeps_its_stored_layout() {
    for lab in ["mesi", "queue", "raft-lock", "vector-clocks"] {
        assert_eq!(layout_of(lab), expected(LAYOUTS)[lab], "{lab}");
    }
}
