//! The arrangement of the lab screen, and how it is stored.

use crate::helpers::textbook;
use crate::tab::Tab;
use lightcone_core::labs;
use lightcone_model::page::SECTIONS;
use lightcone_model::page::command::{Command, LayoutCommand};
use lightcone_model::page::panel_layout::{MainArea, PanelSlot, SplitterEdge};
use lightcone_model::page::screen::{ScreenCommand, Section, Tool, ViewId};
use lightcone_model::persistence::storage::{Storage, StorageArea};

const SECTIONS_WITHOUT_WHY: [Section; 4] = [
    Section::Steps,
    Section::Network,
    Section::Request,
    Section::Rules,
];

fn shown_sections(tab: &Tab) -> Vec<Section> {
    SECTIONS
        .into_iter()
        .filter(|section| tab.page.shows_section(*section))
        .collect()
}

fn choose_lab(tab: &mut Tab, lab: &str) {
    tab.run(Command::OpenBuiltin(
        labs::find(lab).expect("a lab").spec(),
        "intro",
    ));
}

#[test]
fn each_lab_remembers_its_main_area() {
    let mut tab = textbook();
    for expected in [MainArea::Views, MainArea::Diagram] {
        tab.press("v");
        assert_eq!(tab.page.layout.main_area, expected);
    }
    choose_lab(&mut tab, "mesi");
    tab.press("w");
    tab.reload();
    assert_eq!(tab.page.layout.main_area, MainArea::Whole);
    for (lab, expected) in [
        ("vector-clocks", MainArea::Diagram),
        ("mesi", MainArea::Whole),
    ] {
        choose_lab(&mut tab, lab);
        assert_eq!(tab.page.layout.main_area, expected, "{lab}");
    }
}

#[test]
fn enlarge_and_the_keys_change_one_layout() {
    let mut tab = textbook();
    let panes = tab.page.shown_views();
    tab.run(ScreenCommand::Enlarge(ViewId::ClockTable).into());
    for (key, area) in [("w", MainArea::Whole), ("v", MainArea::Views)] {
        tab.press(key);
        tab.reload();
        assert_eq!(tab.page.main_area(), area);
        assert_eq!(tab.page.shown_views(), [(0, ViewId::ClockTable)]);
    }
    tab.press("v");
    assert_eq!(tab.page.main_area(), MainArea::Diagram);
    assert_eq!(tab.page.shown_views(), panes);
}

#[test]
fn a_closed_section_stays_closed_after_a_reload() {
    let mut tab = textbook();
    tab.run(Command::Layout(LayoutCommand::TogglePanel(
        PanelSlot::Section(Section::Why),
    )));
    tab.reload();
    assert_eq!(shown_sections(&tab), SECTIONS_WITHOUT_WHY);
}

#[test]
fn a_layout_that_an_older_version_has_stored_opens_without_an_error() {
    let mut tab = textbook();
    tab.browser.write(
        StorageArea::Local,
        "lightcone.layout.vector-clocks",
        "- 400 260 faults,setup,inspect diagram",
    );
    tab.browser.write(
        StorageArea::Session,
        "lightcone.panels",
        "network metrics lab",
    );
    tab.reload();
    assert_eq!(tab.notice(), "");
    assert_eq!(tab.page.shown_tool(), Some(Tool::Metrics));
    assert_eq!(tab.page.layout.size_px(SplitterEdge::Right), 400);
    assert_eq!(tab.page.layout.main_area, MainArea::Diagram);
    assert_eq!(shown_sections(&tab), SECTIONS_WITHOUT_WHY);
}

#[test]
fn each_scenario_picker_starts_with_the_basics_and_the_introduction() {
    for spec in labs::LABS.iter().map(|lab| lab.spec()) {
        let first = &spec.screen.topics[0];
        assert_eq!(
            (first.title, first.scenarios[0]),
            ("Basics", spec.introduction().unwrap().id),
            "{}",
            spec.id
        );
    }
}
