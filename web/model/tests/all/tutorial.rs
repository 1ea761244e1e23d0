//! What `docs/tutorial.md` says that the reader will see.

use crate::browser::{Browser, Device};
use crate::helpers::{assert_contains, crash, record_id, records, shown_ms};
use crate::reports::pages;
use crate::tab::Tab;
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::ViewId;
use lightcone_model::session::ViewCommand;

const EXAMPLE: &str = "#lab=raft-lock&scenario=intro-election";

#[test]
fn a_click_on_the_dot_with_the_number_2_highlights_step_2() {
    let mut tab = Tab::open(EXAMPLE);
    tab.go_to_end();
    let receives = records(&tab, "receive");
    let first = receives.iter().find(|record| record["node"] == "S3");
    tab.run(ViewCommand::Select(first.map(record_id)).into());
    let session = tab.session();
    assert_eq!(session.view.highlighted_step(session.run()), Some(1));
}

#[test]
fn a_narrow_window_has_the_table_of_votes_in_the_menu_of_its_one_pane() {
    let device = Device {
        window_width: 960.0,
        canvas_size: (620.0, 300.0),
        ..Device::DESKTOP
    };
    let tab = Tab::open_in(Browser::on(device), EXAMPLE);
    assert_eq!(tab.page.shown_views(), [(0, ViewId::System)]);
    let votes = tab.session().document.view_titled("Votes and logs");
    assert!(tab.page.offered_views().contains(&votes));
    assert_eq!(Tab::open(EXAMPLE).page.shown_views()[1], (1, votes));
}

#[test]
fn the_report_ends_at_the_same_time_as_the_page() {
    let mut tab = Tab::open(EXAMPLE);
    tab.go_to_end();
    crash(&mut tab, "S1");
    tab.go_to_end();
    let caption = format!("The run up to {} ms.", shown_ms(&tab));
    tab.run(Command::AddRunToReport);
    assert_contains(&pages(&tab).concat(), &caption);
}
