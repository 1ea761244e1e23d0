//! What users have from release 0113c974.

use super::{
    assert_same_run, expected, finish_loading, fixture, open, parse, restarted_browser, text,
};
use crate::experiments::results;
use crate::helpers::{earlier_versions, saved};
use crate::reports::editor;
use crate::tab::Tab;
use lightcone_model::features::experiment::ExperimentCommand;
use lightcone_model::features::script;
use lightcone_model::features::start::WorkCommand;
use lightcone_model::persistence::storage::{Storage, StorageArea};
use lightcone_model::persistence::work::Kind;

const STORAGE: &str = "0113c974/work.storage.json";

#[test]
fn links_of_the_fourth_edition_give_the_same_runs() {
    for file in ["ack.link", "addresses.link", "interest.link"] {
        let name = format!("0113c974/{file}");
        assert_same_run(&mut open(&name), &name);
    }
}

#[test]
fn an_experiment_keeps_its_hexadecimal_addresses() {
    let hit_ratios = |tab: &mut Tab| {
        let outcomes = results(tab).outcomes.into_iter();
        let percent = |thousandths: u64| (thousandths / 100) as f64 / 10.0;
        serde_json::Value::from_iter(
            outcomes.map(|run| format!("{} %", percent(run.values[0].unwrap()))),
        )
    };
    let expected = &expected("0113c974/experiment.link")["hit_ratios"];
    let mut linked = open("0113c974/experiment.link");
    assert_eq!(hit_ratios(&mut linked), *expected);
    assert_eq!(hit_ratios(&mut Tab::open(&linked.share())), *expected);

    let mut tab = open("0113c974/experiment.storage.json");
    for _ in 0..2 {
        tab.close_and_open("");
        let [item] = &saved(&tab.browser, Kind::Experiment)[..] else {
            panic!("the experiment has one card");
        };
        tab.run(WorkCommand::Open(item.version).into());
        assert_eq!(hit_ratios(&mut tab), *expected);
        let text = &tab.page.experiment.text;
        assert_eq!(text.matches("decimal_addresses").count(), 1);
        tab.run(ExperimentCommand::Type(format!("{text}# mine\n")).into());
    }
}

#[test]
fn a_script_with_an_error_and_a_report_with_a_picture_open_whole() {
    let expected = expected(STORAGE);
    for name in [STORAGE, "0113c974/lightcone-work.json"] {
        let mut tab = open(name);
        let [run, report] =
            [Kind::Run, Kind::Report].map(|kind| saved(&tab.browser, kind).remove(0));
        tab.run(WorkCommand::Open(run.version).into());
        finish_loading(&mut tab);
        let view = script::view(&tab.page).unwrap();
        assert_eq!(
            (view.text.as_str(), view.error.unwrap().line),
            (text(&expected["script"]), 3)
        );

        tab.run(WorkCommand::Open(report.version).into());
        assert_eq!(crate::reports::texts(&tab)[1], expected["caption"]);
        let pages = editor(&tab).document().unwrap().pages();
        assert!(
            format!("{pages:?}").contains("milk"),
            "the picture has its labels"
        );
    }
}

#[test]
fn no_version_is_lost_if_the_tab_closes_or_an_old_tab_writes_meanwhile() {
    let stored = parse(&fixture(STORAGE));
    let entries = stored["local"].as_object().unwrap().iter();
    let earlier = Vec::from_iter(entries.filter(|(key, _)| key.starts_with("lightcone.earlier.")));
    let (late_key, late_value) = earlier[0];

    let browser = restarted_browser(STORAGE);
    Storage::remove(&browser, StorageArea::Local, late_key);
    browser.device.borrow_mut().has_archive = false;
    let mut tab = Tab::open_in(browser, "");
    tab.browser.device.borrow_mut().has_archive = true;
    // This asks the archive to take the versions, and closes before it has answered.
    tab.close_and_open("");
    assert!(Storage::write(
        &*tab.browser,
        StorageArea::Local,
        late_key,
        text(late_value)
    ));
    tab.close_and_open("");

    assert_eq!(earlier_versions(&tab).len(), earlier.len());
    let keys = Storage::keys(&*tab.browser, StorageArea::Local);
    assert!(
        keys.iter()
            .all(|key| !key.starts_with("lightcone.earlier."))
    );
}

#[test]
fn a_guide_whose_scenario_has_curly_quotes_opens() {
    let tab = open("0113c974/curly-quotes.md");
    assert!(tab.page.guide.player.is_some());
    let scenario = tab.session().document.scenario();
    assert_eq!(
        (&*scenario.title, scenario.acts.len()),
        ("The “tea” run", 1)
    );
}
