//! No edit, deletion or other course overwrites the user's work.

use crate::browser::Browser;
use crate::helpers::{assert_contains, earlier_versions, saved};
use crate::reports::{editor, latest, texts};
use crate::saved_work::{assignment, solve, solved};
use crate::tab::Tab;
use lightcone_model::features::documents::report::ReportEdit;
use lightcone_model::features::experiment::ExperimentCommand;
use lightcone_model::features::program::ProgramCommand;
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::features::start::WorkCommand;
use lightcone_model::page::command::Command;
use lightcone_model::persistence::storage::{Storage, StorageArea};
use lightcone_model::persistence::work::{EarlierVersion, Item, Kind, Replacement};
use lightcone_model::session::LiveCommand;
use lightcone_script::experiment::Edit;

const FIRST: &str = "A: a, b send m1, c send m2, d recv m4\nB: e, f recv m2, g send m3\n\
                     C: h recv m3, i recv m1, j send m4";

/// The newest earlier version with this text.
#[track_caller]
fn earlier_with(tab: &Tab, text: &str) -> EarlierVersion {
    let mut all = earlier_versions(tab).into_iter();
    all.find(|(_, item)| item.body().contains(text))
        .expect(text)
        .0
}

fn type_script(tab: &mut Tab, text: &str) {
    tab.run(ScriptCommand::Edit(text.into()).into());
    tab.wait_ms(400.0);
}

#[test]
fn a_script_that_was_pasted_over_or_emptied_outlasts_much_typing() {
    for replacement in ["P1 send P2\nP2 send P1", ""] {
        let mut tab = Tab::open("");
        tab.paste("A: a");
        type_script(&mut tab, FIRST);
        type_script(&mut tab, replacement);
        for count in 1..40 {
            type_script(&mut tab, &format!("{replacement}\n# {}", "x".repeat(count)));
        }
        tab.close_and_open("");
        let first = earlier_with(&tab, "j send m4");
        assert_eq!(first.replacement, Replacement::LargeEdit);
        tab.run(WorkCommand::OpenEarlier(first).into());
        assert_eq!(tab.session().script_text(), FIRST);
        assert_eq!(saved(&tab.browser, Kind::Run).len(), 1);
        earlier_with(&tab, &"x".repeat(39));
    }
}

#[test]
fn an_experiment_and_a_sheet_keep_what_their_menus_replace() {
    let mut tab = Tab::open("");
    let text = "lab total-order\nvary processes 2 3\nmeasure messages\nP1 multicast a\n";
    tab.paste(text);
    let mine = format!("{text}# Mine\n");
    tab.run(ExperimentCommand::Type(mine.clone()).into());
    tab.wait_ms(2_000.0);
    tab.run(ExperimentCommand::Edit(Edit::Measure("send".into())).into());
    tab.run(WorkCommand::OpenEarlier(earlier_with(&tab, "measure messages")).into());
    assert_eq!(tab.page.experiment.text, mine);

    let sheet = |week| Item::document(Kind::Sheet, &format!(r#"{{"title":"Week {week}"}}"#));
    let third = tab.page.work.save(sheet(3), None);
    tab.wait_ms(2_000.0);
    tab.page.work.save(sheet(4), Some(third));
    tab.run(WorkCommand::OpenEarlier(earlier_with(&tab, "Week 3")).into());
    let sheets = saved(&tab.browser, Kind::Sheet);
    assert_eq!(Vec::from_iter(sheets.iter().map(Item::name)), ["Week 3"]);
    assert_eq!(earlier_with(&tab, "Week 4").name, "Week 4");
}

fn course(browser: &Browser, site: &'static str, files: &[(&str, &str)]) -> Browser {
    let mut tab = browser.new_tab();
    tab.site = Some(site);
    let files = files.iter().map(|&(path, text)| (path.into(), text.into()));
    tab.site_files.replace(files.collect());
    tab
}

#[test]
fn answers_to_files_of_one_name_stay_apart() {
    const LINK: &str = "#guide=../homework.md";
    let first = assignment();
    let other_tasks = first.replace("receive P2", "receive P3");
    let next_week = other_tasks.replace("Homework", "Week 2");
    for (site, text) in [
        ("https://example.org/b/lab/", &other_tasks),
        ("https://example.org/a/lab/", &next_week),
    ] {
        let browser = Browser::default();
        let own = [("../homework.md", first.as_str())];
        let mut tab = Tab::open_in(course(&browser, "https://example.org/a/lab/", &own), LINK);
        solve(&mut tab, 0);
        let answers = saved(&browser, Kind::Answers).remove(0);

        let served = if text == &next_week { text } else { &first };
        let files = [
            ("../homework.md", text.as_str()),
            ("/a/homework.md", served),
        ];
        let mut other = Tab::open_in(course(&browser, site, &files), LINK);
        other.perform("P1 send P3");
        other.go_to_end();
        assert_eq!(solved(&other), [0]);
        assert_eq!(saved(&browser, Kind::Answers)[1], answers);

        other.run(Command::StartScreen);
        other.run(WorkCommand::Open(answers.version).into());
        assert_eq!(solved(&other), [0]);
        let player = other.page.guide.player.as_ref().unwrap().0.borrow();
        assert_contains(&player.guide.handout, "receive P2");
    }
}

#[test]
fn every_deleted_item_can_be_restored_until_it_is_erased() {
    let mut tab = Tab::open("");
    tab.paste("title One\nP1 local");
    tab.paste("title Two\nP2 local");
    tab.close_and_open("");
    for run in saved(&tab.browser, Kind::Run) {
        tab.run(WorkCommand::Delete(run.version).into());
    }
    tab.run(WorkCommand::EraseEarlier(earlier_with(&tab, "One").version).into());
    tab.run(WorkCommand::OpenEarlier(earlier_with(&tab, "Two")).into());
    assert_eq!(tab.session().title(), "Two");
    let names = earlier_versions(&tab)
        .into_iter()
        .map(|(version, _)| version.name);
    assert_eq!(Vec::from_iter(names), ["Two"]);
}

#[test]
fn a_removed_figure_comes_back_with_its_caption() {
    let mut tab = Tab::at_end("vector-clocks", "textbook");
    tab.run(Command::AddRunToReport);
    let figure = latest(&tab);
    editor(&tab).apply(ReportEdit::Text(figure, "In my words".into()));
    tab.wait_ms(2_000.0);
    editor(&tab).apply(ReportEdit::Remove(figure));
    earlier_with(&tab, "In my words");
    editor(&tab).apply(ReportEdit::UndoRemove);
    assert_eq!(texts(&tab), ["In my words"]);
}

#[test]
fn python_is_saved_with_each_keystroke() {
    let mut tab = Tab::open("#lab=program/paxos");
    let source = tab.session().document.program().unwrap().source;
    for typed in ["#", "# mine"] {
        tab.run(ProgramCommand::Type(format!("{source}{typed}")).into());
    }
    tab.reload_at_once();
    assert!(
        tab.session()
            .document
            .program()
            .unwrap()
            .source
            .ends_with("# mine")
    );
    let programs = saved(&tab.browser, Kind::Program);
    assert_eq!(programs.len(), 1);
    assert!(programs[0].body().ends_with("# mine"));
}

#[test]
fn changes_that_never_pause_are_saved_within_two_seconds() {
    let mut tab = Tab::open("");
    tab.paste("P1 local");
    tab.wait_ms(500.0);
    for count in 0..20 {
        tab.run(ScriptCommand::Edit(format!("P1 local\n# typed {count}")).into());
        tab.wait_ms(100.0);
    }
    assert_contains(&saved(&tab.browser, Kind::Run)[0].body(), "# typed");
}

#[test]
fn a_link_is_work_only_once_it_is_changed() {
    for query in ["", "?present"] {
        let mut tab = Tab::open(&format!("{query}#script=P1%20send%20P2&edition=2"));
        tab.go_to_end();
        tab.reload();
        tab.run(LiveCommand::SendRequests(true).into());
        tab.wait_ms(5_000.0);
        assert_eq!(saved(&tab.browser, Kind::Run), []);
        assert_eq!(tab.browser.output.borrow().persistence_requests, 0);

        tab.perform("crash P2");
        tab.wait_ms(2_000.0);
        assert_eq!(saved(&tab.browser, Kind::Run).len(), 1);
        let requests = tab.browser.output.borrow().persistence_requests;
        assert_eq!(requests > 0, query.is_empty());
    }
}

#[test]
fn two_hundred_items_keep_sixteen_versions_each() {
    let mut tab = Tab::open("");
    // Room for the current items, but not for their versions.
    tab.browser.device.borrow_mut().storage_bytes_max = 200_000;
    let mut seen = vec![None; 200];
    for version in 0..17 {
        for (number, seen) in seen.iter_mut().enumerate() {
            let item = Item::new(Kind::Experiment, "Mine", &format!("{number} {version}"));
            *seen = Some(tab.page.work.save(item, *seen));
        }
        tab.next_frame(2_000.0);
    }
    tab.close_and_open("");
    assert_eq!(saved(&tab.browser, Kind::Experiment).len(), 200);
    assert_eq!(tab.page.earlier_versions.len(), 200 * 16);
}

#[test]
fn full_storage_costs_no_version_and_is_reported_until_it_has_room() {
    let mut tab = Tab::open("");
    tab.paste("title Week 1\nP1 send P2 tea");
    tab.wait_ms(2_000.0);
    type_script(&mut tab, "title Week 2\nP2 send P1 north");
    tab.browser.device.borrow_mut().storage_bytes_max = 0;
    for text in [
        "title Week 2\nP2 send P1 e",
        "title Week 2\nP2 send P1 east",
    ] {
        type_script(&mut tab, text);
        assert_contains(tab.notice(), "your work is not saved");
    }
    assert_eq!(earlier_with(&tab, "tea").name, "Week 1");
}

#[test]
fn versions_wait_in_local_storage_until_the_archive_takes_them() {
    let mut tab = Tab::open("");
    tab.browser.device.borrow_mut().has_archive = false;
    tab.paste("title Week 1\nP1 local");
    tab.wait_ms(2_000.0);
    type_script(&mut tab, "title Week 2\nP1 local");
    let is_waiting = |tab: &Tab| {
        let keys = Storage::keys(&*tab.browser, StorageArea::Local);
        keys.iter().any(|key| key.ends_with("Week 1"))
    };
    for has_archive in [false, true] {
        tab.browser.device.borrow_mut().has_archive = has_archive;
        tab.close_and_open("");
        assert_eq!(is_waiting(&tab), !has_archive);
        assert_eq!(earlier_with(&tab, "Week 1").name, "Week 1");
    }
}

#[test]
fn a_backup_has_earlier_versions_and_deleted_items() {
    let mut tab = Tab::open("");
    tab.paste("title Gone\nP3 local");
    tab.paste("title Sheet 1\nP1 send P2 tea");
    tab.wait_ms(2_000.0);
    type_script(&mut tab, "title Sheet 2\nP3 send P2 north");
    tab.run(Command::StartScreen);
    tab.run(WorkCommand::Delete(saved(&tab.browser, Kind::Run)[1].version).into());
    tab.run(WorkCommand::SaveBackup.into());
    let (name, file) = tab.take_download();

    let mut other = Tab::open("");
    other.open_file(&name, &file);
    assert_eq!(earlier_versions(&other), earlier_versions(&tab));
    for title in ["Gone", "Sheet 1"] {
        other.run(WorkCommand::OpenEarlier(earlier_with(&other, title)).into());
        assert_eq!(other.session().title(), title);
    }
    // The file's revision is now the older one.
    other.open_file(&name, &file);
    let runs = saved(&other.browser, Kind::Run);
    assert_eq!(
        Vec::from_iter(runs.iter().map(Item::name)),
        ["Sheet 1", "Gone"]
    );
}
