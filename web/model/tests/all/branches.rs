//! Creating, switching and comparing branches.

use crate::helpers::{
    CRASH_BRANCH, action_count, assert_contains, branch_names, branched, crash, current_branch,
    pause_at_ms, record_id, records, saved, shown_ms, textbook,
};
use crate::tab::Tab;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::features::branches::compare_tables::TableComparison;
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::page::command::Command;
use lightcone_model::page::{KeyTarget, run_link};
use lightcone_model::persistence::work::Kind;
use lightcone_model::session::{CompareTarget, DrawnArrow, PlayerCommand, ViewCommand};
use serde_json::json;

#[test]
fn acting_at_an_earlier_time_creates_a_branch_and_keeps_the_original_run() {
    let mut tab = branched();
    assert_contains(tab.notice(), "This change drops 1 action: “P2: local”.");
    assert_contains(tab.notice(), "The original run is kept as “main”.");
    assert_eq!(branch_names(&tab), ["main", CRASH_BRANCH]);
    assert_eq!(tab.session().document.tree().current().forked_at_us, 60_000);
    assert_eq!(records(&tab, "crash").len(), 1);

    pause_at_ms(&mut tab, 104.0);
    tab.run(Command::Branch(BranchCommand::Enter(0)));
    assert_eq!(shown_ms(&tab), 104.0);
    assert_eq!(tab.trace(), textbook().trace());
}

#[test]
fn acting_at_the_latest_time_extends_the_branch_and_keeps_scheduled_actions() {
    let mut tab = Tab::at_start("vector-clocks", "textbook");
    pause_at_ms(&mut tab, 60.0);
    tab.perform("P3 local");
    assert_eq!(branch_names(&tab), ["main"]);
    assert_eq!(action_count(&tab), 10);
}

#[test]
fn brackets_switch_branches_except_in_a_text_field() {
    let mut tab = branched();
    for (key, branch) in [
        ("[", "main"),
        ("[", "main"),
        ("]", CRASH_BRANCH),
        ("]", CRASH_BRANCH),
    ] {
        tab.press(key);
        assert_eq!(current_branch(&tab), branch);
    }
    tab.press_in(
        KeyTarget {
            is_text_input: true,
            ..KeyTarget::default()
        },
        "[",
    );
    assert_eq!(current_branch(&tab), CRASH_BRANCH);
}

#[test]
fn escape_clears_the_selection_before_it_closes_a_comparison() {
    let mut tab = branched();
    tab.press("b");
    tab.press("Home");
    tab.run(Command::Branch(BranchCommand::GoToFirstDifference));
    assert_eq!(shown_ms(&tab), 60.0);
    let crash = record_id(&records(&tab, "crash")[0]);
    tab.run(ViewCommand::Select(Some(crash)).into());
    tab.press("Escape");
    assert_eq!(tab.session().view.selection.selected(), [None; 2]);
    assert_eq!(
        tab.session().document.compared_names().unwrap(),
        [CRASH_BRANCH, "main"]
    );
    tab.press("Escape");
    assert_eq!(tab.session().document.compared_names(), None);
}

#[test]
fn a_new_branch_is_identical_to_its_parent_until_an_action_is_added() {
    let mut tab = textbook();
    tab.run(Command::Branch(BranchCommand::ForkAtCursor));
    assert_eq!(branch_names(&tab), ["main", "branch 2"]);
    tab.run(Command::Branch(BranchCommand::Compare(Some(0))));
    assert_eq!(
        tab.session()
            .document
            .comparison()
            .unwrap()
            .first_difference,
        None
    );
    crash(&mut tab, "P1");
    assert_eq!(
        summary(&tab),
        "First difference at 175 ms, only in “branch 2”: P1 crashes."
    );
}

#[test]
fn each_compared_scenario_is_a_branch_that_undo_removes() {
    let mut tab = Tab::at_end("mesi", "broken-no-invalidate");
    for target in [
        CompareTarget::CorrectProtocol,
        CompareTarget::Builtin("false-sharing"),
    ] {
        tab.run(Command::Branch(BranchCommand::CompareWithNew(target)));
    }
    assert_eq!(
        branch_names(&tab),
        ["main", "correct protocol", "False sharing"]
    );
    tab.press("Control+z");
    assert_eq!(branch_names(&tab), ["main", "correct protocol"]);
}

#[test]
fn the_start_screen_leads_back_to_a_comparison_whose_runs_both_get_new_actions() {
    let mut tab = Tab::with_scenario(&json!({"format": "lightcone/1", "lab": "mesi"}));
    tab.run(Command::Script(ScriptCommand::Start(
        "lab mesi\nC1 W A, C2 R A".into(),
    )));
    let moesi = CompareTarget::Setting("protocol", r#""moesi""#.into());
    tab.run(Command::Branch(BranchCommand::CompareWithNew(moesi)));
    tab.go_to_end();
    tab.run(Command::StartScreen);
    assert!(tab.page.on_start_screen);

    let fragment = run_link(&saved(&tab.browser, Kind::Run)[0]);
    tab.follow_link(&format!("#{fragment}"));
    tab.act(&json!({"request": {"node": "C3", "op": "read", "args": {"key": "A"}}}));
    tab.go_to_end();
    let session = tab.session();
    let caches = TableComparison::new(
        &tab.session().document.view_with_id("caches"),
        [
            session.document.panels(),
            &session.document.comparison().unwrap().run.views(),
        ],
    );
    assert_eq!(caches.cell_texts(0, 0), ["S · 1", "O · 1"]);
    assert_eq!(caches.cell_texts(2, 0), ["S · 1", "S · 1"]);
}

#[test]
fn an_arrow_from_a_crashed_process_sends_nothing_and_creates_no_branch() {
    let mut tab = branched();
    tab.go_to_end();
    let before = (tab.trace(), shown_ms(&tab), branch_names(&tab));
    let arrow = DrawnArrow {
        from: 1,
        to: 2,
        arrives_us: None,
    };
    tab.run(Command::RequestFromArrow {
        arrow,
        at_us: Some(65_000.0),
        menu_position: (0, 0),
    });
    assert_eq!(
        tab.notice(),
        "P2 cannot take a request at that time. This process is down. Restart it first."
    );
    assert_eq!((tab.trace(), shown_ms(&tab), branch_names(&tab)), before);
}

fn summary(tab: &Tab) -> String {
    let s = tab.session();
    s.document
        .comparison()
        .unwrap()
        .summary(&s.document.compared_names().unwrap())
}

fn compare_with_setting(tab: &mut Tab, name: &'static str, json: &str) {
    let target = CompareTarget::Setting(name, json.into());
    tab.run(Command::Branch(BranchCommand::CompareWithNew(target)));
}

fn assert_first_cache(tab: &Tab, line: &str) {
    let s = tab.session();
    let compared = s.document.comparison().unwrap().run.views();
    let caches = TableComparison::new(
        &s.document.view_with_id("caches"),
        [s.document.panels(), &compared],
    );
    assert_eq!(caches.cell_texts(0, 0), [line; 2]);
}

#[test]
fn the_slower_of_two_compared_runs_finishes_its_last_access() {
    let mut scripted = Tab::open("#lab=mesi");
    let script = "lab mesi\nC1 R A, C1 W A, C2 R A, C1 W A";
    scripted.run(Command::Script(ScriptCommand::Start(script.into())));
    let read = json!({"node": "C1", "op": "read", "args": {"key": "A"}});
    let write = json!({"node": "C1", "op": "write", "args": {"key": "A", "value": 4}});
    let timed = Tab::with_scenario(&json!({
        "format": "lightcone/1", "lab": "mesi", "until_ms": 201,
        "acts": [{"at_ms": 0, "act": {"request": read}}, {"at_ms": 200, "act": {"request": write}}],
    }));
    for mut tab in [scripted, timed] {
        compare_with_setting(&mut tab, "protocol", r#""msi""#);
        assert_first_cache(&tab, "M · 4");
        assert_contains(&summary(&tab), "C1 goes I→E");
        tab.press("Home");
        tab.run(PlayerCommand::TogglePlay.into());
        tab.wait_until_paused();
        assert_first_cache(&tab, "M · 4");
    }
}

#[test]
fn a_comparison_opens_with_the_differing_election_spread_over_the_window() {
    let mut tab = Tab::at_start("raft-lock", "first-election");
    compare_with_setting(&mut tab, "prevote", "false");
    let (from, to) = tab.session().view.viewport.window();
    // From the first timeout to the last vote.
    let election_us = 175_000.0..215_000.0;
    assert!(from < election_us.start && election_us.end < to);
    assert!(election_us.end - election_us.start > (to - from) / 2.0);
    assert!(tab.session().is_at_end());
    assert_eq!(
        summary(&tab),
        "First difference at 175 ms: S2 runs a PreVote (PreVote: on), whereas S2 starts an \
         election for term 1 (PreVote: off)."
    );
    tab.run(Command::Branch(BranchCommand::Enter(1)));
    assert_eq!(tab.session().view.viewport.window(), (from, to));
}
