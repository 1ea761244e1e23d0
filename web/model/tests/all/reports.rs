//! A report of several runs and experiments.

use crate::helpers::saved;
use crate::tab::Tab;
use lightcone_core::labs::LABS;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_model::features::documents::report::{ReportEdit, ReportEditor};
use lightcone_model::features::start::WorkCommand;
use lightcone_model::page::command::Command;
use lightcone_model::page::parts::Part;
use lightcone_model::persistence::work::{Item, Kind};
use serde_json::json;
use std::cell::RefMut;

pub(crate) fn editor(tab: &Tab) -> RefMut<'_, ReportEditor> {
    assert!(tab.page.documents.report_open);
    tab.page.documents.report.as_ref().unwrap().borrow_mut()
}

fn add_run(tab: &mut Tab, heading: &str) {
    tab.run(Command::AddRunToReport);
    editor(tab).apply(ReportEdit::Heading(heading.into()));
}

fn headings(tab: &Tab) -> Vec<String> {
    let sections = &editor(tab).draft.sections;
    sections.iter().map(|s| s.heading().into()).collect()
}

pub(crate) fn pages(tab: &Tab) -> Vec<String> {
    let pages = editor(tab).document().unwrap().pages();
    let scenes = pages.iter().map(|page| &page.scene);
    Vec::from_iter(scenes.map(|scene| svg::write_plain(scene, Theme::Light, "")))
}

#[test]
fn the_runs_of_all_labs_look_the_same_in_another_tab() {
    let mut tab = Tab::open("");
    let ids = Vec::from_iter(LABS.iter().map(|lab| lab.spec().id));
    for id in &ids {
        tab.follow_link(&format!("#lab={id}&l=lamport"));
        add_run(&mut tab, id);
    }
    let mut other = tab.new_tab(&format!("#lab={}&l=lamport", ids[0]));
    other.run(Command::AddRunToReport);
    assert_eq!(headings(&other), ids);
    assert_eq!(pages(&other), pages(&tab));
}

#[test]
fn the_user_decides_where_an_edited_run_goes() {
    let mut tab = Tab::open("#lab=raft-lock");
    add_run(&mut tab, "Before");
    tab.go_to_end();
    tab.reload();
    tab.run(Command::AddRunToReport);
    assert_eq!(editor(&tab).current_index(), Some(0));
    let choices = [
        ("S1", ReportEdit::ReplaceWithCurrent, 0),
        ("S2", ReportEdit::AddCurrent, 1),
    ];
    for (node, choice, index) in choices {
        tab.act(&json!({ "crash": { "node": node } }));
        tab.run(Command::AddRunToReport);
        assert_eq!(headings(&tab), ["Before"]);
        assert_eq!(editor(&tab).current_index(), None);
        editor(&tab).apply(choice);
        assert_eq!(editor(&tab).current_index(), Some(index));
    }
    editor(&tab).apply(ReportEdit::MoveDown(0));
    editor(&tab).apply(ReportEdit::Heading("After".into()));
    assert_eq!(headings(&tab), ["After", "Before"]);
    assert!(pages(&tab)[0].contains("1. After"));
    editor(&tab).apply(ReportEdit::Remove(0));
    assert_eq!(editor(&tab).document().unwrap().title, "Before");
    editor(&tab).apply(ReportEdit::StartNew);
    assert_eq!(headings(&tab), [tab.session().title()]);
}

#[test]
fn a_program_from_another_tab_is_kept_and_waits_for_the_interpreter() {
    let mut tab = Tab::open("#lab=vector-clocks");
    add_run(&mut tab, "Clocks");
    add_run(&mut tab.new_tab("#lab=program/first"), "Program");
    editor(&tab).apply(ReportEdit::Caption("T".into()));
    assert_eq!(headings(&tab), ["Clocks", "Program"]);
    assert_eq!(editor(&tab).draft.sections[0].input.caption, "T");
    tab.run(Command::Report { open: false });
    tab.browser.network.is_slow.set(true);
    tab.run(Command::AddRunToReport);
    assert!(tab.page.downloads.awaited().eq([Part::Interpreter]));
    assert!(!tab.page.documents.report_open);
    tab.browser.network.finish_downloads(true);
    tab.next_frame(0.0);
    assert!(pages(&tab).concat().contains("2. Program"));
}

#[test]
fn full_storage_is_reported_and_loses_no_section() {
    let mut tab = Tab::open("#lab=vector-clocks");
    add_run(&mut tab, "Stored");
    assert_eq!(editor(&tab).warning, None);
    tab.browser.device.borrow_mut().storage_bytes_max = 0;
    for lab in ["raft-lock", "mesi"] {
        tab.follow_link(&format!("#lab={lab}"));
        add_run(&mut tab, lab);
        assert!(editor(&tab).warning.unwrap().contains("storage is full"));
    }
    assert_eq!(headings(&tab), ["Stored", "raft-lock", "mesi"]);
}

#[test]
fn two_texts_for_one_heading_both_stay() {
    let mut tab = Tab::open("#lab=vector-clocks");
    add_run(&mut tab, "Clock");
    add_run(&mut tab.new_tab("#lab=vector-clocks"), "Time");
    editor(&tab).apply(ReportEdit::Heading("Clocks".into()));
    assert!(editor(&tab).warning.unwrap().contains("Earlier versions"));
    tab.close_and_open("");
    let mut found = Vec::new();
    let [report] = &saved(&tab.browser, Kind::Report)[..] else {
        panic!("a report has one card");
    };
    let earlier = tab.page.earlier_versions[0].clone();
    for command in [
        WorkCommand::Open(report.version),
        WorkCommand::OpenEarlier(earlier),
    ] {
        tab.run(command.into());
        found.extend(headings(&tab));
    }
    assert_eq!(found, ["Clocks", "Time"]);
}

#[test]
fn a_released_section_still_begins_with_the_system_at_its_start_or_end() {
    let mut tab = Tab::open("");
    tab.paste("lab vector-clocks\nlabel \"The system\" \"Sistem\"\nP1 send P2\ncrash P2");
    add_run(&mut tab, "Crash");
    assert!(!pages(&tab)[0].contains("Sistem at"));

    let stored = saved(&tab.browser, Kind::Report).remove(0).body();
    let choices = [
        ("Start", "Sistem at the start"),
        ("End", "Sistem at the end"),
    ];
    let [start, end] = choices.map(|(moment, heading)| {
        let choice = format!(r#""system":"{moment}","visible_only":"#);
        let body = stored.replace(r#""visible_only":"#, &choice);
        let version = tab
            .page
            .work
            .save(Item::document(Kind::Report, &body), None);
        let mut other = tab.new_tab("");
        other.run(WorkCommand::Open(version).into());
        let first_page = pages(&other).remove(0);
        first_page.split_once(heading).expect(heading).1.to_string()
    });
    assert_ne!(start, end);
}
