//! Work survives other tabs, closing and failed writes.

use crate::helpers::{assert_contains, link_to, saved};
use crate::tab::Tab;
use lightcone_guides::link_packing::link_with_content;
use lightcone_model::features::experiment::ExperimentCommand;
use lightcone_model::features::guide::{GuideCommand, GuidePlayer};
use lightcone_model::features::script::{self, ScriptCommand};
use lightcone_model::features::start::WorkCommand;
use lightcone_model::page::command::Command;
use lightcone_model::persistence::work::Kind;
use std::cell::Ref;

pub(crate) const EXPERIMENT: &str =
    "lab total-order\nvary processes 2 3\nmeasure messages\nP1 multicast a\n";
pub(crate) const TASKS: usize = 4;

/// Each task is solved by sending a message to P2.
pub(crate) fn assignment() -> String {
    let mut text = "---\ntitle: Homework\nkind: assignment\n---\n".to_string();
    for task in 0..TASKS {
        let scenario = r#"{"format": "lightcone/1", "lab": "vector-clocks"}"#;
        text += &format!("## Task {task}\n```scenario\n{scenario}\n```\n");
        text += "```check\nuntil: receive P2\n```\n";
    }
    text
}

pub(crate) fn assignment_link() -> String {
    link_with_content("", &assignment()).unwrap()
}

fn player(tab: &Tab) -> Ref<'_, GuidePlayer> {
    tab.page.guide.player.as_ref().unwrap().0.borrow()
}

pub(crate) fn solved(tab: &Tab) -> Vec<usize> {
    let solutions = player(tab).results.submission.clone().unwrap().solutions;
    (0..TASKS)
        .filter(|&task| solutions[task].is_some())
        .collect()
}

pub(crate) fn solve(tab: &mut Tab, task: usize) {
    tab.run(GuideCommand::GoToStep(task).into());
    tab.perform("P1 send P2");
    tab.go_to_end();
    assert!(solved(tab).contains(&task));
}

pub(crate) fn set_storage_full(tab: &Tab, is_full: bool) {
    tab.browser.device.borrow_mut().storage_bytes_max = if is_full { 0 } else { usize::MAX };
}

fn script_text(tab: &Tab) -> String {
    script::view(&tab.page).unwrap().text
}

#[test]
fn answers_of_two_tabs_merge_by_task() {
    let mut first = Tab::open(&assignment_link());
    let mut second = first.new_tab(&assignment_link());
    solve(&mut first, 0);
    solve(&mut second, 1);
    first.run(GuideCommand::Finish.into());
    assert_eq!(solved(&first), [0, 1]);
    first.run(GuideCommand::Retry(0).into());
    first.close_and_open(&assignment_link());
    assert_eq!(solved(&first), [1]);
    assert_eq!(saved(&first.browser, Kind::Answers).len(), 1);
}

#[test]
fn a_solution_is_recorded_only_once_storage_has_taken_it() {
    let mut tab = Tab::open(&assignment_link());
    set_storage_full(&tab, true);
    solve(&mut tab, 0);
    assert!(!player(&tab).is_saved);
    set_storage_full(&tab, false);
    tab.wait_until(|tab| player(tab).is_saved);
    assert_eq!(solved(&tab.new_tab(&assignment_link())), [0]);
}

#[test]
fn editing_an_example_keeps_the_users_experiment() {
    let mut tab = Tab::open("");
    tab.paste(EXPERIMENT);
    let mine = format!("{EXPERIMENT}# Mine");
    tab.run(ExperimentCommand::Type(format!("{EXPERIMENT}# M")).into());
    tab.run(ExperimentCommand::Type(mine.clone()).into());
    tab.reload_at_once();
    assert_eq!(tab.page.experiment.text, mine);
    let example = tab.page.experiment.examples[0].clone();
    tab.run(ExperimentCommand::Open(Some(example.clone())).into());
    tab.run(ExperimentCommand::Type(format!("{example}#")).into());
    let items = saved(&tab.browser, Kind::Experiment);
    assert_eq!(items.len(), 2);
    assert_eq!(items[1].body(), mine);
}

#[test]
fn the_last_lines_of_a_script_survive_with_or_without_a_mistake() {
    for text in ["P1 local\nP2 local", "P1 local\nP1 sned\nP2 local"] {
        for leave in [Tab::reload_at_once, Tab::back, |_: &mut Tab| ()] {
            let mut tab = Tab::open("");
            tab.paste("P1 local");
            tab.run(ScriptCommand::Edit(text.into()).into());
            leave(&mut tab);
            tab.close_and_open("");
            let runs = saved(&tab.browser, Kind::Run);
            assert_eq!(runs.len(), 1);
            tab.follow_link(&link_to(&runs[0]));
            assert_eq!(script_text(&tab), text);
        }
    }
}

#[test]
fn persistence_is_requested_once_there_is_work() {
    let mut tab = Tab::at_end("vector-clocks", "textbook");
    tab.wait_ms(500.0);
    assert_eq!(tab.browser.output.borrow().persistence_requests, 0);
    tab.paste("P1 local");
    tab.paste("P2 local");
    tab.wait_ms(500.0);
    assert_eq!(tab.browser.output.borrow().persistence_requests, 1);
}

#[test]
fn a_backup_adds_what_is_missing_and_names_damage() {
    let mut tab = Tab::open("");
    tab.paste("P1 local");
    tab.run(Command::AddRunToReport);
    tab.run(WorkCommand::SaveBackup.into());
    let (name, file) = tab.take_download();
    let mut other = Tab::open("");
    other.open_file(&name, file.replacen("\\neN", "\\nxx", 1));
    assert_contains(other.notice(), "1 damaged item, starting at number 1");
    for notice in ["Restored 1 item", "already has every item"] {
        other.open_file(&name, &file);
        assert_contains(other.notice(), notice);
    }
    assert!(other.page.on_start_screen);
    assert_eq!(other.page.work.items(None), tab.page.work.items(None));
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn five_hundred_paxos_runs_with_a_branch_fit() {
    let mut tab = Tab::open("#lab=program/paxos");
    tab.go_to_end();
    tab.press("Home");
    tab.perform("crash P2");
    tab.close_and_open("");
    let run = saved(&tab.browser, Kind::Run).remove(0);
    assert_eq!(
        tab.new_tab(&link_to(&run))
            .session()
            .document
            .tree()
            .branches()
            .len(),
        2
    );
    for _ in 0..500 {
        tab.page.work.save(run.clone(), None);
    }
    assert_eq!(saved(&tab.browser, Kind::Run).len(), 501);
}
