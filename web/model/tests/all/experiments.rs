//! The experiment screen.

use crate::helpers::assert_contains;
use crate::tab::Tab;
use lightcone_model::features::experiment::ExperimentCommand;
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
    let text = tab.page.experiment.text.replace("repeat 20", "");
    tab.run(ExperimentCommand::Type(text).into());
    let outcomes = results(&mut tab).outcomes;
    assert_eq!(outcomes.len(), 4);
    assert!(outcomes.iter().all(|outcome| outcome.values[0] > Some(0)));
}
