//! Undo and redo, and the view state that must stay valid when they replace the run.

use crate::helpers::{
    action_count, branch_names, branched, choose_scenario, current_branch, textbook,
};
use crate::tab::Tab;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::page::command::Command;
use lightcone_model::session::{LiveCommand, ViewCommand};

fn search_hits(tab: &Tab) -> usize {
    tab.session()
        .view
        .search
        .as_ref()
        .expect("a search is open")
        .results()
        .hits()
        .len()
}

#[test]
fn undo_and_redo_cover_actions_edits_switches_settings_seeds_branches_and_a_reset() {
    let mut tab = textbook();
    tab.press("Home");
    let spec = tab.session().lab().spec();
    let state = |tab: &Tab| (tab.scenario(), branch_names(tab), current_branch(tab));
    let mut states = vec![state(&tab)];
    for command in [
        Command::ActionJson(r#"{"crash": {"node": "P2"}}"#.into()),
        Command::Script(ScriptCommand::Edit("P1 local".into())),
        Command::ToggleSwitch(spec.switches[0].name),
        Command::SetSetupField("processes", "4".into()),
        Command::Branch(BranchCommand::SetSeed("8".into())),
        Command::Branch(BranchCommand::ForkAtCursor),
        Command::Branch(BranchCommand::Rename(2, "mine".into())),
        Command::Branch(BranchCommand::Delete(0)),
        Command::Reset,
    ] {
        tab.run(command.clone());
        assert_ne!(states.last(), Some(&state(&tab)), "{command:?}");
        states.push(state(&tab));
    }
    for expected in states.iter().rev().skip(1) {
        tab.press("Control+z");
        assert_eq!(&state(&tab), expected);
    }
    let redo_keys = ["Control+Shift+Z", "Control+y"].into_iter().cycle();
    for (expected, keys) in states[1..].iter().zip(redo_keys) {
        tab.press(keys);
        assert_eq!(&state(&tab), expected);
    }
    assert_eq!(tab.session().document.undo_history.redo_label(), None);
}

#[test]
fn the_undo_button_of_a_notice_disappears_after_the_next_action() {
    for action in [
        Command::Live(LiveCommand::Settle),
        Command::Script(ScriptCommand::Edit("crash P1".into())),
    ] {
        let mut tab = textbook();
        tab.run(Command::SetSetupField("processes", "4".into()));
        assert_eq!(
            tab.page.notices.button(),
            Some(("Undo", Command::Branch(BranchCommand::Undo)))
        );
        tab.run(action);
        assert_eq!(tab.page.notices.button(), None);
    }
}

#[test]
fn reset_removes_the_users_actions_and_plays() {
    let mut tab = branched();
    tab.run(Command::Reset);
    assert_eq!(action_count(&tab), 9);
    assert!(tab.session().player.playback.is_playing());
}

#[test]
fn a_cut_is_removed_with_its_run() {
    let mut tab = textbook();
    choose_scenario(&mut tab, "raft-lock", "intro");
    tab.press("c");
    assert!(tab.session().view.cut.is_some());
    tab.back();
    assert_eq!(tab.scenario()["lab"], "vector-clocks");
    assert!(tab.session().view.cut.is_none());
}

#[test]
fn back_restores_the_search_results() {
    let mut tab = textbook();
    tab.press("/");
    assert!(tab.page.screen.is_search_open);
    tab.run(Command::View(ViewCommand::Search("kind:send".into())));
    assert_eq!(search_hits(&tab), 4);
    choose_scenario(&mut tab, "total-order", "intro");
    tab.back();
    assert_eq!(search_hits(&tab), 4);
}

#[test]
fn search_results_follow_the_current_branch() {
    let mut tab = branched();
    tab.go_to_end();
    tab.run(Command::View(ViewCommand::Search("kind:crash".into())));
    assert_eq!(search_hits(&tab), 1);
    tab.press("[");
    assert_eq!(search_hits(&tab), 0);
}
