//! Opens the links, files and stored work that users have from the releases. See the fixtures'
//! READMEs.

mod drafts_and_pictures;
mod versions_and_layouts;
mod work_and_words;

use crate::browser::Browser;
use crate::helpers::{link_to, saved};
use crate::tab::Tab;
use lightcone_core::consistency::{Consistency, Verdict};
use lightcone_diagram::scene::theme::Theme;
use lightcone_labs::program::Edition;
use lightcone_model::features::documents;
use lightcone_model::features::experiment::ExperimentCommand;
use lightcone_model::features::guide::{GuidePlayer, StepOutcome};
use lightcone_model::features::imported::{ImportedCommand, ImportedKind};
use lightcone_model::features::program::{ProgramCommand, current_rejected_edit};
use lightcone_model::features::start::WorkCommand;
use lightcone_model::page::PageMode;
use lightcone_model::page::command::Command;
use lightcone_model::page::panel_layout::{MainArea, PanelSlot, SplitterEdge};
use lightcone_model::page::screen::{Section, Tool};
use lightcone_model::persistence::storage::{Storage, StorageArea};
use lightcone_model::persistence::work::Kind;
use lightcone_model::session::CompareTarget;
use serde_json::{Value, json};
use std::cell::Ref;
use std::collections::BTreeMap;
use std::iter::successors;

const FIXTURES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures");

/// The release of a fixture, and its file. A name without a folder is from 0a3abb14.
fn locate(name: &str) -> (&str, &str) {
    name.split_once('/').unwrap_or(("0a3abb14", name))
}

fn fixture_bytes(name: &str) -> Vec<u8> {
    let (release, file) = locate(name);
    std::fs::read(format!("{FIXTURES}/{release}/{file}"))
        .unwrap_or_else(|error| panic!("{name}: {error}"))
}

fn fixture(name: &str) -> String {
    String::from_utf8(fixture_bytes(name)).expect("the fixture is text")
}

fn parse(json: &str) -> Value {
    serde_json::from_str(json).expect("the text is JSON")
}

fn text(value: &Value) -> &str {
    value.as_str().expect("the value is a string")
}

/// What the released page showed for a fixture.
fn expected(name: &str) -> Value {
    let (release, file) = locate(name);
    parse(&fixture(&format!("{release}/expected.json")))[file].take()
}

fn fill_storage(browser: &Browser, area: StorageArea, stored: &Value) {
    let area_name = if area == StorageArea::Local {
        "local"
    } else {
        "session"
    };
    for group in ["both", area_name] {
        for (key, value) in stored[group].as_object().expect("a group is an object") {
            assert!(browser.write(area, key, text(value)));
        }
    }
}

/// A browser that has been restarted, and so has only its local storage.
fn restarted_browser(name: &str) -> Browser {
    let browser = Browser::default();
    fill_storage(&browser, StorageArea::Local, &parse(&fixture(name)));
    browser
}

/// Opens a fixture as its owner would.
fn open(name: &str) -> Tab {
    let mut tab = match name.split_once('.').expect("the name has an extension").1 {
        "link" => Tab::open(fixture(name).trim()),
        "embed.html" => {
            let contents = fixture(name);
            let source = contents
                .split('"')
                .nth(1)
                .expect("the first attribute is src");
            Tab::open(&source.replace("&amp;", "&"))
        }
        "storage.json" => {
            let stored = parse(&fixture(name));
            let browser = restarted_browser(name);
            fill_storage(&browser, StorageArea::Session, &stored);
            // Opened files are restored only by a reload.
            browser.unload();
            Tab::open_in(browser, text(&stored["address"]))
        }
        _ => {
            let mut tab = Tab::open("");
            tab.open_file(name, fixture_bytes(name));
            tab
        }
    };
    finish_loading(&mut tab);
    assert!(!tab.page.notices.is_error(), "{name}: {}", tab.notice());
    tab
}

fn finish_loading(tab: &mut Tab) {
    tab.next_frame(0.0);
    tab.wait_until(|tab| !tab.page.guide.is_loading && tab.page.progress().is_none());
}

fn hash_at_end(tab: &mut Tab) -> String {
    tab.go_to_end();
    format!("{:016x}", tab.hash())
}

/// A program's name opens its latest edition, whose records may differ only in their line numbers.
fn hash_of_released_edition(tab: &mut Tab, expected: &Value) -> String {
    tab.go_to_end();
    let latest = tab.session().run().fork();
    let released = successors(Edition::of(latest.scenario()), |edition| edition.previous())
        .filter_map(|edition| edition.counterpart(latest.scenario()))
        .map(lightcone_core::engine::run)
        .find(|run| format!("{:016x}", run.hash()) == *expected)
        .expect("an edition has the released hash");
    let [old, new] = [&released, &latest].map(|run| {
        let mut records = Vec::from_iter((0..run.position()).map(|id| parse(&run.json_line(id))));
        records
            .iter_mut()
            .for_each(|record| record["data"]["line"] = Value::Null);
        records
    });
    assert_eq!(old, new);
    format!("{:016x}", released.hash())
}

/// Compares the cursor and the view with the release, and then the whole run of every branch.
fn assert_same_run(tab: &mut Tab, name: &str) {
    let expected = expected(name);
    if let Some(position) = expected.get("position") {
        assert_eq!(tab.session().run().position(), *position, "{name}");
    }
    if let Some(builtin) = expected.get("builtin") {
        assert_eq!(
            tab.session().document.tree().builtin_id,
            builtin.as_str(),
            "{name}"
        );
    }
    if let Some(script) = expected.get("script") {
        let mut shown = tab.session().script_text();
        // A majority refuses a candidate in this run, so the page adds the former setting.
        if name == "ecc4414b/lock.lightcone.json" {
            shown = shown.replace("set stay_candidate=false\n", "");
        }
        assert_eq!(shown, text(script), "{name}");
    }
    let view = BTreeMap::from_iter(tab.session().view_settings());
    // The time axis no longer turns, so the direction is not kept.
    let settings = expected["view"].as_object().into_iter().flatten();
    for (key, value) in settings.filter(|(key, _)| *key != "d") {
        assert_eq!(
            view.get(key).map(String::as_str),
            value.as_str(),
            "{name}: view setting {key}"
        );
    }
    let names_its_program = ["gallery-by-name.link", "assignment.link"].contains(&name);
    let hash = if names_its_program {
        hash_of_released_edition(tab, &expected["hash"])
    } else {
        hash_at_end(tab)
    };
    assert_eq!(hash, expected["hash"], "{name}");
    assert_eq!(tab.session().view.story.problems(), [""; 0], "{name}");
    let violations = tab
        .trace()
        .into_iter()
        .filter(|record| record["kind"] == "violation");
    let rules: Value = violations
        .map(|record| record["data"]["rule"].clone())
        .collect();
    assert_eq!(rules, expected["violations"], "{name}");
    if let Some(branches) = expected.get("branches") {
        assert_eq!(visit_branches(tab), *branches, "{name}");
    }
}

fn visit_branches(tab: &mut Tab) -> Value {
    let branches = tab.session().document.tree().branches().to_vec();
    let visits = branches.iter().map(|branch| {
        tab.page.store.change(|session| session.enter_branch(branch.id));
        let hash = hash_at_end(tab);
        json!({"name": branch.name, "parent": branch.parent, "forked_at_us": branch.forked_at_us, "hash": hash})
    });
    visits.collect()
}

fn open_same_run(name: &str) -> Tab {
    let mut tab = open(name);
    assert_same_run(&mut tab, name);
    tab
}

fn player(tab: &Tab) -> Ref<'_, GuidePlayer> {
    tab.page
        .guide
        .player
        .as_ref()
        .expect("a guide is open")
        .0
        .borrow()
}

fn assert_has_edited_step(tab: &Tab) {
    let step = tab.session().view.story.steps()[0].event.step.clone();
    assert_eq!([step.says, step.notes], ["It begins.", "Ask Zoë."]);
}

/// The fifth task is a program, which is kept apart from the runs. The sixth was not solved.
fn assert_has_answer(tab: &Tab) {
    let results = &player(tab).results;
    let submission = results
        .submission
        .as_ref()
        .expect("the guide is an assignment");
    assert_eq!(submission.name, "Zoë King");
    let has_run: Vec<bool> = submission.solutions.iter().map(Option::is_some).collect();
    assert_eq!(has_run, [true, true, true, true, false, false]);
    let program = "class Process:\n    def write(self):\n        deliver(\"letter\")\n";
    assert_eq!(results.programs[4].source.as_deref(), Some(program));
}

#[test]
fn an_own_run_keeps_its_actions_steps_and_view() {
    for name in ["own-run.link", "own-run.lightcone.json"] {
        let tab = open_same_run(name);
        let session = tab.session();
        assert_eq!(session.title(), "Zoë’s lecture & lab");
        let steps = session
            .view
            .story
            .steps()
            .iter()
            .map(|step| &step.event.step);
        let steps: Vec<_> = steps
            .map(|step| (step.says.as_str(), step.notes.as_str(), step.figure))
            .collect();
        assert_eq!(
            steps,
            [
                ("S1 wins.", "Count the votes.", true),
                ("S1 fails.", "", false),
                ("S2 is alone.", "", true)
            ]
        );
    }
}

#[test]
fn a_link_to_a_branch_keeps_its_name_and_edited_step() {
    let tab = open_same_run("branch.link");
    assert_eq!(tab.session().document.tree().current().name, "P2 returns");
    assert_has_edited_step(&tab);
}

#[test]
fn links_to_built_in_scenarios_and_gallery_programs_open_the_same_runs() {
    for name in ["built-in.link", "gallery.link", "gallery-by-name.link"] {
        assert_same_run(&mut open(name), name);
    }
}

#[test]
fn feedback_links_replay_their_failures() {
    for name in ["feedback.link", "gallery-feedback.link"] {
        assert_same_run(&mut open(name), name);
    }
}

#[test]
fn exported_figures_open_their_runs() {
    for name in ["built-in-cli.svg", "gallery-page.svg"] {
        assert_same_run(&mut open(name), name);
    }
}

#[test]
fn embeds_show_the_same_parts_and_moment() {
    for name in [
        "own-run.embed.html",
        "built-in.embed.html",
        "gallery.embed.html",
    ] {
        assert_eq!(
            open_same_run(name).page.mode,
            PageMode::Embed(vec!["transport"]),
            "{name}"
        );
    }
}

#[test]
fn exercise_links_have_the_same_answers() {
    for name in [
        "exercise.link",
        "first-edition-exercise.link",
        "gallery-exercise.link",
    ] {
        let tab = open(name);
        let id = tab
            .page
            .documents
            .exercise_id
            .expect("the exercise is open");
        let exercise = documents::build(id, &tab.session()).expect("the exercise can be generated");
        let answers: Value = exercise
            .questions
            .iter()
            .map(|question| question.accept[0].as_str())
            .collect();
        assert_eq!(answers, expected(name)["answers"], "{name}");
    }
}

#[test]
fn a_guide_resumes_at_its_step() {
    for (name, step) in [
        ("guide.link", 3),
        ("guide.storage.json", 3),
        ("long-guide.storage.json", 1),
    ] {
        let mut tab = open(name);
        assert_eq!(player(&tab).current_step, step, "{name}");
        assert!(!player(&tab).has_deviated(&tab.session()), "{name}");
        assert_same_run(&mut tab, name);
    }
}

#[test]
fn a_guide_keeps_its_results() {
    use StepOutcome::{Missed, Read, Right, Unseen};
    let mut tab = Tab::open_in(
        restarted_browser("guide.storage.json"),
        "#guide=vector-clocks",
    );
    finish_loading(&mut tab);
    assert_eq!(
        player(&tab).results.outcomes[..5],
        [Read, Read, Right, Missed, Unseen]
    );
}

#[test]
fn an_assignment_keeps_its_tasks_and_an_answer_its_solutions() {
    let tab = open_same_run("assignment.link");
    let points: Vec<_> = player(&tab)
        .guide
        .tasks()
        .map(|task| task.check.points)
        .collect();
    assert_eq!(points, [1, 2, 4, 8, 16, 32]);
    for name in ["answer.json", "answer.link"] {
        assert_has_answer(&open_same_run(name));
    }
}

#[test]
fn an_assignment_keeps_its_solutions_passed_tests_and_attempts() {
    let tab = open_same_run("assignment.storage.json");
    assert_has_answer(&tab);
    let player = player(&tab);
    let (program, task) = player.task_program(4).expect("the fifth task is a program");
    assert!(program.has_passed(task));
    let attempt = player.results.attempts[5]
        .as_ref()
        .expect("the last task was attempted");
    assert_eq!(
        parse(&attempt.scenario.to_json())["acts"][0]["act"],
        json!({"crash": {"node": "P2"}})
    );

    // A corrected text finds the solutions by its title.
    let answer = parse(&fixture("answer.json"));
    let mut tab = Tab::open_in(restarted_browser("assignment.storage.json"), "");
    tab.open_file(
        "corrected.md",
        text(&answer["assignment"]).replace("Crash P3.", "Make P3 crash."),
    );
    assert_has_answer(&tab);
}

#[test]
fn a_reload_keeps_branches_steps_and_the_comparison() {
    let mut tab = open("branches.storage.json");
    assert_eq!(
        tab.session()
            .document
            .compared_names()
            .expect("two branches are compared"),
        ["P2 returns", "original"]
    );
    assert_has_edited_step(&tab);
    assert_same_run(&mut tab, "branches.storage.json");
}

#[test]
fn a_later_visit_continues_with_all_branches() {
    for name in ["branches.storage.json", "gallery.storage.json"] {
        let browser = restarted_browser(name);
        let stored = parse(&fixture(name));
        assert_same_run(&mut Tab::open_in(browser, text(&stored["address"])), name);
        let browser = restarted_browser(name);
        let link = link_to(&saved(&browser, Kind::Run)[0]);
        assert_eq!(
            hash_at_end(&mut Tab::open_in(browser, &link)),
            expected(name)["hash"]
        );
    }
}

#[test]
fn the_layout_theme_tool_and_console_history_are_kept() {
    let mut page = open("branches.storage.json").page;
    assert_eq!(
        [SplitterEdge::Right, SplitterEdge::Below].map(|edge| page.layout.size_px(edge)),
        [356, 307]
    );
    assert!(!page.layout.is_open(PanelSlot::Section(Section::Rules)));
    assert_eq!(page.layout.main_area, MainArea::Views);
    assert_eq!(page.theme, Theme::Dark);
    assert_eq!(page.screen.tool, Some(Tool::Branches));
    page.handle_command(lightcone_model::page::command::Command::Script(
        lightcone_model::features::script::ScriptCommand::Show { open: true },
    ));
    assert_eq!(
        *lightcone_model::features::script::view(&page)
            .unwrap()
            .history,
        ["pause P3", "resume P3"]
    );
}

#[test]
fn a_solved_challenge_and_the_previous_run_are_kept() {
    let mut tab = open_same_run("challenge.storage.json");
    assert!(
        tab.page
            .challenge
            .model()
            .get()
            .is_solved("vector-clocks", "no-tick-on-receive")
    );

    let stored = parse(&fixture("challenge.storage.json"));
    let previous_run = parse(text(&stored["session"]["lightcone.left"]));
    tab.follow_link(&format!("#{}", text(&previous_run["hash"])));
    let variant = tab
        .session()
        .document
        .comparison()
        .expect("two runs are compared")
        .variant
        .clone();
    assert_eq!(variant, Some(CompareTarget::CorrectProtocol));
}

#[test]
fn program_drafts_are_kept_even_if_they_do_not_load() {
    let mut tab = open_same_run("drafts.storage.json");
    let edit = current_rejected_edit(&tab.page)
        .expect("the editor has a text that does not load")
        .clone();
    assert_eq!(edit.text, "class Unfinished");
    tab.run(Command::Program(ProgramCommand::Gallery { open: true }));
    let drafts = tab
        .page
        .program
        .gallery
        .as_deref()
        .expect("the gallery is open");
    assert_eq!(*drafts, ["class Unfinished", edit.running_source]);
}

#[test]
fn an_opened_history_gets_the_same_verdict() {
    let tab = open("history-and-trace.storage.json");
    assert_eq!(tab.page.imported_kind(), Some(ImportedKind::History));
    let model = tab.page.history_check.model();
    let state = model.get();
    assert_eq!(state.file_name.as_deref(), Some("mine.txt"));
    let result = state.worst_result().expect("the history was checked");
    assert_eq!(
        (result.consistency, result.verdict),
        (Consistency::Linearizable, Verdict::No)
    );
    assert_eq!(result.operations.len(), 2);
}

#[test]
fn an_opened_memory_trace_gets_the_same_counters() {
    let name = "history-and-trace.storage.json";
    let mut tab = open(name);
    // The stored history is in front of the run, and would take the keys.
    tab.run(Command::Imported(ImportedCommand::Close));
    assert_same_run(&mut tab, name);
    let model = tab.page.memory_trace.model();
    tab.wait_until(|_| !model.get().is_busy());
    assert_eq!(model.get().name, "mine.trace");
    let caches = parse(&model.get().counters_json());
    for (cache, counters) in expected(name)["counters"]
        .as_array()
        .expect("a list of caches")
        .iter()
        .enumerate()
    {
        for (counter, value) in counters.as_object().expect("a cache has named counters") {
            assert_eq!(caches[cache][counter], *value, "{counter} of cache {cache}");
        }
    }
}

#[test]
fn an_opened_log_keeps_all_its_files() {
    let tab = open("log.storage.json");
    assert!(tab.page.log_viewer.is_open());
    let model = tab.page.log_viewer.model();
    let state = model.get();
    assert_eq!(
        state.files.iter().map(|(name, _)| name).collect::<Vec<_>>(),
        ["anna.log", "ben.log"]
    );
    let execution = state.execution().expect("the log was parsed");
    assert_eq!(execution.hosts, ["anna", "ben"]);
    assert_eq!(execution.events.len(), 4);
}

#[test]
fn a_log_without_clocks_keeps_the_chosen_processes_and_bands() {
    let model = open("log-without-clocks.storage.json")
        .page
        .log_viewer
        .model();
    let state = model.get();
    let execution = state.execution().expect("the log was parsed");
    assert_eq!(execution.hosts, ["shard 7", "shard 8"]);
    assert_eq!(execution.band_word, "term");
    assert_eq!(execution.events.len(), 4);
}

#[test]
fn the_reports_on_single_runs_join_one_report() {
    let browser = restarted_browser("documents.storage.json");
    let mut tab = Tab::open_in(browser, "#lab=vector-clocks&scenario=textbook");
    tab.run(Command::AddRunToReport);
    tab.follow_link("#lab=program/first");
    tab.run(Command::AddRunToReport);
    assert_eq!(
        crate::reports::texts(&tab)[1..3],
        ["Three clocks", "## Lab 2"]
    );
    let draft = &crate::reports::editor(&tab).draft;
    assert_eq!([&draft.title, &draft.name], ["Lab 1", "Zoë King"]);
    assert_eq!(
        draft.figures().next().unwrap().1.questions,
        [["P1.1", "P1.2"]]
    );
}

#[test]
fn an_answer_on_an_earlier_edition_of_a_gallery_program_opens_as_solved() {
    let mut tab = Tab::open("#lab=program/paxos@1");
    finish_loading(&mut tab);
    let mut scenario = parse(&tab.session().run().scenario().to_json_line());
    let actions = scenario["acts"]
        .as_array_mut()
        .expect("the scenario has actions");
    actions.push(json!({"at_ms": 80, "act": {"crash": {"node": "P2"}}}));
    let run = json!({"scenario": scenario.to_string(), "events": 100, "chosen": [], "cut": []});
    let load = "```do\nload program/paxos/one-proposer\n```";
    let task = format!(
        "---\ntitle: T\nkind: assignment\n---\n## A\n{load}\n```check\nuntil: crash P2\n```\n"
    );
    // Only the first edition has this field.
    let question =
        "```ask\nquestion: Q\nanswer: field P2 n after send last\nright: R\nwrong: W\n```";
    for (assignment, is_old) in [
        (format!("{task}## B\n{load}\n{question}\n"), true),
        (task, false),
    ] {
        let rest = json!({"name": "A", "solutions": [run], "assignment": assignment}).to_string();
        let mut tab = Tab::open("");
        tab.open_file(
            "answer.json",
            format!(r#"{{"format":"lightcone-answer/1",{}"#, &rest[1..]),
        );
        finish_loading(&mut tab);
        let player = player(&tab);
        let solutions = &player
            .results
            .submission
            .as_ref()
            .expect("the guide is an assignment")
            .solutions;
        let solution = solutions[0].as_ref().expect("the answer counts");
        assert_eq!(player.lab_at_step(0) == Some(solution.scenario.lab), is_old);
    }
}

#[test]
fn scripts_and_their_links_give_the_same_runs() {
    let scripts = ["arrows", "caches", "compact", "held", "rows", "timed"]
        .map(|name| format!("{name}.lightcone"));
    let others = [
        "held.link",
        "lock.link",
        "typed.link",
        "lock.lightcone.json",
        "rows.embed.html",
    ]
    .map(String::from);
    for name in scripts.into_iter().chain(others) {
        open_same_run(&format!("ecc4414b/{name}"));
    }
}

#[test]
fn a_script_with_a_refused_candidate_gives_the_same_run_after_the_upgrade_step() {
    let expected = expected("ecc4414b/lock.lightcone");
    let script = text(&expected["script"]);
    let mut tab = Tab::open("");
    tab.paste(&format!("{script}set stay_candidate=false"));
    finish_loading(&mut tab);
    assert_eq!(hash_at_end(&mut tab), expected["hash"]);
}

#[test]
fn a_script_with_an_error_is_kept_beside_its_run() {
    let name = "ecc4414b/draft.storage.json";
    let view = lightcone_model::features::script::view(&open_same_run(name).page)
        .expect("the panel is open");
    assert_eq!(view.text, expected(name)["draft"]);
    assert_eq!(view.error.map(|error| error.line), Some(3));
}

#[test]
fn all_recent_runs_open() {
    let name = "ecc4414b/recent.storage.json";
    let visits = saved(&restarted_browser(name), Kind::Run)
        .into_iter()
        .map(|run| {
            let mut tab = Tab::open_in(restarted_browser(name), &link_to(&run));
            finish_loading(&mut tab);
            json!({"title": run.title, "hash": hash_at_end(&mut tab)})
        });
    assert_eq!(visits.collect::<Value>(), expected(name));
}

#[test]
fn an_undated_recent_run_gets_a_date_and_keeps_one_entry() {
    let browser = restarted_browser("ecc4414b/recent.storage.json");
    let mut before = saved(&browser, Kind::Run);
    assert!(before.iter().all(|run| run.saved_at_ms.is_none()));
    let mut tab = Tab::open_in(browser, &link_to(&before.remove(1)));
    tab.go_to_end();
    tab.wait_ms(500.0);
    let after = saved(&tab.browser, Kind::Run);
    assert!(after[0].saved_at_ms.is_some());
    assert_eq!(after[1..], before);
}

#[test]
fn runs_inside_png_and_pdf_files_and_links_with_an_edition_open() {
    for name in ["built-in.png", "script.png", "script.pdf", "edition-2.link"] {
        open_same_run(&format!("e02deab2/{name}"));
    }
}

#[test]
fn experiments_give_the_same_values() {
    for file in [
        "messages.lightcone",
        "chart.png",
        "experiment.link",
        "experiment.storage.json",
    ] {
        let name = format!("e02deab2/{file}");
        let mut tab = open(&name);
        tab.wait_until(|tab| !tab.page.experiment.is_running());
        let (_, results) = tab.page.experiment.current.as_ref().expect(file);
        let values = Vec::from_iter(results.outcomes.iter().map(|outcome| &outcome.values));
        assert_eq!(
            json!({"text": results.text, "values": values}),
            expected(&name),
            "{name}"
        );
    }
}

#[test]
fn a_later_visit_offers_the_edited_experiment() {
    let name = "e02deab2/experiment.storage.json";
    let mut tab = Tab::open_in(restarted_browser(name), "#lab=mesi");
    tab.run(ExperimentCommand::Open(None).into());
    assert_eq!(
        json!(tab.page.experiment.saved[0].body()),
        expected(name)["text"]
    );
}

#[test]
fn a_report_keeps_its_runs_and_its_experiment() {
    let name = "e02deab2/report.storage.json";
    let browser = restarted_browser(name);
    let mut tab = Tab::open_in(browser, "#lab=vector-clocks&scenario=textbook");
    tab.run(Command::Report { open: true });
    let texts = crate::reports::texts(&tab);
    // Each heading is one still, or else starts its figure's caption.
    let mut remaining = texts.iter().map(|text| text.trim_start_matches("## "));
    for heading in expected(name)["headings"].as_array().unwrap() {
        let heading = heading.as_str().unwrap();
        assert!(
            remaining.any(|text| text.starts_with(heading)),
            "{heading}: {texts:?}"
        );
    }
    assert_eq!(texts[2], "Three clocks");
    let mut editor = crate::reports::editor(&tab);
    let draft = &editor.draft;
    assert_eq!([&draft.title, &draft.name], ["Lab 3", "Zoë King"]);
    let figures = Vec::from_iter(draft.figures().map(|(_, figure)| figure));
    assert_eq!(figures[0].questions, [["P1.1", "P2.1"]]);
    assert!(figures[1].visible_only);
    let document = editor.document().expect("every figure can be drawn");
    assert!(document.pages().len() >= 3);
}

#[test]
fn a_backup_takes_released_answers_to_another_browser() {
    let mut old = Tab::open_in(restarted_browser("assignment.storage.json"), "");
    old.run(WorkCommand::SaveBackup.into());
    let mut tab = Tab::open("");
    tab.open_file("work.json", old.take_download().1);
    let answers = saved(&tab.browser, Kind::Answers).remove(0);
    assert_eq!(answers.title, "Homework 1");
    tab.run(WorkCommand::Open(answers.version).into());
    finish_loading(&mut tab);
    assert_has_answer(&tab);
}

#[test]
fn what_an_old_page_writes_meanwhile_stays() {
    let mut tab = open("e02deab2/experiment.storage.json");
    let [theirs, ours] =
        ["# old page", "# new page"].map(|line| format!("{}\n{line}", tab.page.experiment.text));
    tab.browser
        .write(StorageArea::Local, "lightcone.experiment", &theirs);
    tab.run(ExperimentCommand::Type(ours.clone()).into());
    let items = saved(&tab.browser, Kind::Experiment);
    assert_eq!(
        Vec::from_iter(items.iter().map(|item| item.body())),
        [ours, theirs]
    );
}

#[test]
fn released_runs_that_fill_the_storage_make_room_and_keep_their_links() {
    let stored = parse(&fixture("e02deab2/report.storage.json"));
    let mut run = parse(text(
        &stored["local"]["lightcone.recent.16368260948257669390"],
    ));
    let browser = Browser::default();
    browser.device.borrow_mut().storage_bytes_max = 30_000;
    let count = (0..)
        .take_while(|id| {
            run["checksum"] = json!(id);
            browser.write(
                StorageArea::Local,
                &format!("lightcone.recent.{id}"),
                &run.to_string(),
            )
        })
        .count();
    let mut tab = Tab::open_in(browser, "");
    for title in 0..8 {
        tab.paste(&format!("title {title}\nP1 local"));
    }
    assert_eq!(saved(&tab.browser, Kind::Run).len(), count + 8);
    tab.follow_link("#s=stored&recent=0");
    assert_eq!(tab.session().title(), run["title"]);
}
