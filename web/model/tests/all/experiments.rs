//! The experiment screen.

use crate::helpers::assert_contains;
use crate::tab::Tab;
use lightcone_core::labs::LABS;
use lightcone_diagram::scene::Shape;
use lightcone_engine::measure::main_measures;
use lightcone_figures::experiment::chart_scene;
use lightcone_model::features::experiment::ExperimentCommand;
use lightcone_model::features::script::{ScriptCommand, empty_script};
use lightcone_script::experiment::{ChartKind, Edit, Results};

const TEXT: &str = "lab total-order\nset processes=3\nvary count 1 2\nrepeat 2\nmeasure messages\n\
                    workload multicast count=$count every=50";

pub(crate) fn results(tab: &mut Tab) -> Results {
    tab.wait_until(|tab| !tab.page.experiment.is_running());
    assert!(tab.page.experiment.is_open);
    assert_eq!(tab.page.experiment.error, None);
    Results::clone(&tab.page.experiment.current.as_ref().unwrap().1)
}

fn opened() -> Tab {
    let mut tab = Tab::open("#lab=mesi");
    tab.open_file("messages.lightcone", TEXT);
    tab
}

#[test]
fn a_point_opens_its_run_and_back_returns() {
    let mut tab = opened();
    let before = results(&mut tab);
    tab.run(ExperimentCommand::OpenRun(3).into());
    assert!(!tab.page.experiment.is_open);
    assert_eq!(tab.scenario()["seed"], 2);
    let messages = u64::from(tab.session().run().trace().message_count());
    assert_eq!(before.outcomes[3].values, [Some(1_000 * messages)]);
    tab.back();
    assert_eq!(results(&mut tab), before);
    tab.back();
    assert!(!tab.page.experiment.is_open);
    assert_eq!(tab.scenario()["lab"], "mesi");
}

#[test]
fn the_menus_edit_the_script_and_a_link_holds_it() {
    let mut tab = opened();
    for edit in [
        Edit::Vary("processes".into()),
        Edit::Measure("latency".into()),
        Edit::Chart(ChartKind::Distribution),
    ] {
        tab.run(ExperimentCommand::Edit(edit).into());
    }
    let edited = results(&mut tab);
    assert_contains(
        &edited.text,
        "3 4 5 7\nrepeat 2\nmeasure latency\nchart distribution\nworkload multicast count=2 ",
    );
    assert_eq!(results(&mut Tab::open(&tab.share())), edited);
}

#[test]
fn a_stopped_experiment_can_continue() {
    let mut tab = opened();
    let complete = results(&mut tab);
    tab.run(ExperimentCommand::Type(format!("{TEXT}\n")).into());
    tab.run(ExperimentCommand::Stop.into());
    assert_eq!(results(&mut tab).status(), "Finished 0 of 4 runs.");
    tab.run(ExperimentCommand::Start.into());
    assert_eq!(results(&mut tab).outcomes, complete.outcomes);
}

#[test]
fn a_program_has_an_example() {
    let mut tab = Tab::open("#lab=program/ricart-agrawala");
    tab.run(ExperimentCommand::Open(None).into());
    let text = tab.page.experiment.examples[0].replace("repeat 20", "");
    tab.run(ExperimentCommand::Type(text).into());
    let outcomes = results(&mut tab).outcomes;
    assert_eq!(outcomes.len(), 4);
    assert!(outcomes.iter().all(|outcome| outcome.values[0] > Some(0)));
}

fn started_from(script: &str) -> Tab {
    let mut tab = Tab::open("");
    tab.paste(script);
    tab.run(ExperimentCommand::Open(None).into());
    tab
}

fn medians(results: &Results) -> Vec<Option<u64>> {
    let median = |group| Some(results.distribution(0, group).percentile(50)?.0);
    (0..results.group_count()).map(median).collect()
}

#[test]
fn an_experiment_has_the_requests_and_settings_of_the_open_run_and_no_other_fault() {
    let mut tab =
        started_from("lab raft-lock\ntitle Mine\nset network.delay=5\nclient_A acquire a");
    let text = tab.page.experiment.text.clone();
    assert_contains(&text, "set network.delay=5\nclient_A acquire a\n");
    assert!(!text.contains("crash") && !text.contains("Mine"), "{text}");

    let results = results(&mut tab);
    assert_eq!(results.title, "Mean time to grant a lock by servers");
    // A single server needs no round trip for a redirect or a commit.
    let times_ms = [10, 30, 30, 30, 30, 30];
    assert_eq!(medians(&results), times_ms.map(|ms| Some(1_000 * ms)));
}

#[test]
fn an_experiment_is_resumed_until_the_run_changes() {
    let mut tab = started_from("P1 send P2 tea");
    tab.run(ExperimentCommand::Edit(Edit::Measure("receive".into())).into());
    let edited = tab.page.experiment.text.clone();
    for leave in [ExperimentCommand::Close, ExperimentCommand::OpenRun(0)] {
        tab.run(leave.into());
        tab.run(ExperimentCommand::Open(None).into());
        assert_eq!(tab.page.experiment.text, edited);
    }
    tab.run(ExperimentCommand::Close.into());
    tab.run(ScriptCommand::Edit("P2 send P1 milk".into()).into());
    tab.run(ExperimentCommand::Open(None).into());
    assert_contains(&tab.page.experiment.text, "P2 send P1 milk");
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn the_first_chart_of_an_example_or_an_empty_run_has_values() {
    let mut empty = Vec::new();
    for lab in LABS {
        let spec = lab.spec();
        let listed = spec.screen.topics.iter().flat_map(|topic| topic.scenarios);
        let links = listed.map(|id| format!("#lab={}&scenario={id}", spec.id));
        let mut tabs = Vec::from_iter(links.map(|link| Tab::open(&link)));
        tabs.push(Tab::open(""));
        tabs.last_mut().unwrap().paste(&empty_script(*lab, None));
        for mut tab in tabs {
            tab.run(ExperimentCommand::Open(None).into());
            let text = tab.page.experiment.text.replace("repeat 20", "");
            tab.run(ExperimentCommand::Type(text.clone()).into());
            let values = medians(&results(&mut tab));
            if values.iter().all(|value| *value <= Some(0)) || values.len() < 3 {
                empty.push(text);
            }
        }
    }
    assert_eq!(empty, [""; 0]);
}

#[test]
fn each_lab_offers_its_own_measures_first() {
    for lab in LABS {
        let tab = Tab::open(&format!("#lab={}", lab.spec().id));
        let main = main_measures(tab.session().run().scenario());
        let keys = Vec::from_iter(main.iter().map(|measure| measure.key));
        assert_eq!(keys, lab.script_profile().main_measures);
        assert!((4..=6).contains(&keys.len()));
    }
}

#[test]
fn a_point_without_a_value_or_with_few_requests_is_marked_and_not_joined() {
    let chart = |script: &str| {
        let mut tab = Tab::open("");
        tab.open_file("x.lightcone", script);
        let scene = chart_scene(&results(&mut tab), 0, 600.0);
        let (mut words, mut joined) = (Vec::new(), 0);
        for item in scene.items {
            match item.shape {
                Shape::Text { text, .. } => words.push(text),
                Shape::Path { points, .. } => joined += points.len(),
                _ => {}
            }
        }
        (words.join(" "), joined)
    };
    let (words, joined) = chart(
        "lab raft-lock\nvary servers 1 2 3 5\nmeasure latency\ncrash leader\nclient_A acquire a",
    );
    assert_eq!(
        (words.matches("no value").count(), joined),
        (3, 2),
        "{words}"
    );
    assert_contains(&words, "* Servers 1 and 2: no value.");

    // The second client waits in every run, so the points can be compared.
    let (words, joined) = chart(
        "lab raft-lock\nvary servers 1 3 5\nmeasure latency\nclient_A acquire a\nclient_B acquire a",
    );
    assert_contains(
        &words,
        "* Each point: counts only the 1 of 2 requests that succeed.",
    );
    assert_eq!(joined, 3);

    // The requests at the crashed process get no answer.
    let (words, joined) = chart(
        "lab causal-kv\nvary t 25 500 600\nmeasure latency\nat 0: client1 put a 1\nat 100: client1 put b 1\n\
         at 200: client1 put c 1\nat 300: client1 put d 1\nat $t: crash client1",
    );
    assert_contains(&words, "only 25 % of the requests");
    assert_contains(&words, "counts only the 1 of 4 requests that succeed");
    assert_eq!(joined, 2);
}
