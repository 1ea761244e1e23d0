//! What users have from release 834d38b9.

use super::{assert_same_run, expected, finish_loading, open, open_same_run, player};
use crate::helpers::{action_count, assert_contains, saved};
use crate::reports::{editor, pages};
use crate::tab::Tab;
use lightcone_exercises::report::Appendix;
use lightcone_exercises::sheet::SheetSpec;
use lightcone_model::features::guide::GuideCommand;
use lightcone_model::features::start::WorkCommand;
use lightcone_model::persistence::work::Kind;
use serde_json::json;

const STORAGE: &str = "834d38b9/work.storage.json";

/// The same work, in the browser that made it and restored from a backup.
fn tabs_with_work() -> [Tab; 2] {
    [STORAGE, "834d38b9/lightcone-work.json"].map(open)
}

/// Opens an item from the start screen.
fn open_item(tab: &mut Tab, kind: Kind, title: &str) {
    tab.close_and_open("");
    let items = saved(&tab.browser, kind);
    let item = items.iter().find(|item| item.title == title).expect(title);
    tab.run(WorkCommand::Open(item.version).into());
    finish_loading(tab);
    assert!(!tab.page.notices.is_error(), "{title}: {}", tab.notice());
}

#[test]
fn every_item_is_read_whole() {
    for mut tab in tabs_with_work() {
        let mut items = json!({});
        for item in tab.page.work.items(None) {
            items[item.version.to_string()] =
                json!({"title": item.title, "bytes": item.body().len()});
        }
        assert_eq!(items, expected(STORAGE)["items"]);

        let sheet = saved(&tab.browser, Kind::Sheet)[0].body();
        let spec = SheetSpec::parse(&sheet).unwrap();
        assert_eq!(SheetSpec::parse(&spec.to_json()), Ok(spec));
        tab.reload();
        let challenges = tab.page.challenge.model();
        assert!(
            challenges
                .get()
                .is_solved("vector-clocks", "no-tick-on-receive")
        );
    }
}

#[test]
fn a_run_a_program_and_an_experiment_open() {
    for mut tab in tabs_with_work() {
        open_item(&mut tab, Kind::Run, "Zoë’s election");
        assert_same_run(&mut tab, STORAGE);

        open_item(&mut tab, Kind::Program, "Untitled");
        assert_contains(
            tab.session().document.program().unwrap().source,
            "self.count = 2",
        );

        open_item(&mut tab, Kind::Experiment, "Zoë’s messages & processes");
        tab.wait_until(|tab| !tab.page.experiment.is_running());
        let (_, results) = tab.page.experiment.current.as_ref().unwrap();
        assert_contains(&results.text, "vary processes 2 3");
        assert_eq!(results.outcomes.len(), 4);
    }
}

#[test]
fn answers_open_with_their_stored_guide() {
    for mut tab in tabs_with_work() {
        open_item(&mut tab, Kind::Answers, "Homework 2");
        let submission = player(&tab).results.submission.clone().unwrap();
        assert_eq!(submission.name, "Zoë King");
        assert!(submission.solutions[0].is_some());
    }
}

#[test]
fn a_report_has_all_its_parts_and_no_picture_of_the_system() {
    for mut tab in tabs_with_work() {
        open_item(&mut tab, Kind::Report, "Lab 4");
        let text = pages(&tab).concat();
        for part in [
            "Zoë King",
            "Zoë’s election",
            "Pemimpin",
            "Two terms",
            "Happened-before questions",
            "Clocks",
        ] {
            assert_contains(&text, part);
        }
        let draft = &editor(&tab).draft;
        assert_eq!(draft.appendix, Appendix::None);
        let choices = draft.figures().map(|(_, figure)| figure.visible_only);
        assert_eq!(Vec::from_iter(choices), [false, true]);
    }
}

#[test]
fn replaced_words_come_back() {
    for file in ["words.link", "words.lightcone.json", "words.svg"] {
        let name = format!("834d38b9/{file}");
        let tab = open_same_run(&name);
        let session = tab.session();
        let replacements = session.run().scenario().replacements();
        assert_eq!(json!(replacements.pairs()), expected(&name)["labels"]);
        let first_step = &session.view.story.steps()[0].event.step;
        assert_eq!(first_step.says, "S2 menang – “pertama”.", "{name}");
    }
}

#[test]
fn live_links_keep_running_and_a_paused_one_gives_the_same_run() {
    for name in ["834d38b9/live.link", "834d38b9/live-requests.link"] {
        let mut tab = open(name);
        let before = action_count(&tab);
        tab.wait_until(|tab| tab.session().player.playback.is_live());
        tab.wait_ms(6_000.0);
        assert_eq!(
            action_count(&tab) > before,
            expected(name)["adds_requests"],
            "{name}"
        );
    }
    open_same_run("834d38b9/live-paused.link");
}

#[test]
fn a_guide_that_names_the_cluster_shows_the_system() {
    let released = expected("834d38b9/cluster.md")["views"].to_string();
    for name in ["834d38b9/cluster.md", "834d38b9/cluster.link"] {
        let mut tab = open(name);
        let shown = [0, 1, 2].map(|step| {
            tab.run(GuideCommand::GoToStep(step).into());
            Vec::from_iter(tab.page.shown_views().iter().map(|(_, view)| view.title()))
        });
        assert_eq!(
            json!(shown).to_string(),
            released.replace("Cluster", "System")
        );
    }
}
