//! Searches for failing runs.

use crate::helpers::records;
use crate::tab::Tab;
use lightcone_model::features::explore::{ExploreCommand, RunVersion};
use lightcone_model::page::command::Command;
use serde_json::json;

fn open_minimal_example(link: &str, switch: &'static str) -> Tab {
    let mut tab = Tab::open(link);
    tab.run(Command::Explore(ExploreCommand::ToggleSwitch(switch)));
    tab.run(Command::Explore(ExploreCommand::Start));
    tab.wait_until(|tab| !tab.page.explore.model().get().is_running());
    tab.run(Command::Explore(ExploreCommand::Open(RunVersion::Shrunk)));
    assert_eq!(tab.scenario()["setup"]["broken"], json!([switch]));
    tab
}

#[test]
fn a_reload_reproduces_the_violation_that_a_search_found() {
    let mut tab = open_minimal_example("#lab=total-order&scenario=concurrent", "no-acks");
    let violation = records(&tab, "violation").remove(0);
    tab.reload();
    tab.go_to_end();
    assert_eq!(records(&tab, "violation")[0], violation);
}

#[test]
fn a_search_finds_a_switch_of_a_program() {
    let tab = open_minimal_example("#lab=program/ricart-agrawala", "no-defer");
    assert!(tab.session().run().is_violated());
}
