//! The run's title, which is also the menu of the lab's scenarios and example scripts.

use super::view_menu::fold_with_state;
use crate::ui::controls::{Dropdown, close_and_send, menu_choice, menu_item};
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::page::command::Command;
use lightcone_protocol::Lab;
use lightcone_spec::BuiltinScenario;
use yew::prelude::*;

/// The first topics start expanded, as long as they total at most this many scenarios.
const SHOWN_MAX: usize = 11;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub lab: &'static dyn Lab,
    pub builtin_id: Option<&'static str>,
    pub title: String,
    pub on_command: Callback<Command>,
}

/// The topics, each with its scenarios.
fn topics(lab: &dyn Lab) -> Vec<(&'static str, Vec<&'static BuiltinScenario>)> {
    let spec = lab.spec();
    if spec.screen.topics.is_empty() {
        return vec![("Scenarios", spec.scenarios_for_menu().collect())];
    }
    let find = |ids: &[&str]| ids.iter().filter_map(|id| spec.scenario(id)).collect();
    let topics = spec.screen.topics.iter();
    topics
        .map(|topic| (topic.title, find(topic.scenarios)))
        .collect()
}

fn render_topics(props: &Props) -> Html {
    let on_command = &props.on_command;
    let is_current = |builtin: &BuiltinScenario| props.builtin_id == Some(builtin.id);
    let row = |builtin| scenario_row(props, builtin, is_current(builtin));

    let mut folds = Vec::new();
    let mut count = 0;
    for (title, scenarios) in topics(props.lab) {
        count += scenarios.len();
        let has_current = scenarios.iter().copied().any(is_current);
        let open = folds.is_empty() || count <= SHOWN_MAX || has_current;
        let rows = scenarios.into_iter().map(row).collect();
        folds.push(fold_with_state(title, open, rows));
    }

    if scripts(props.lab, None).next().is_some() {
        let entries = scripts(props.lab, None).map(|text| {
            let title = lightcone_script::title(text).unwrap_or("Example");
            menu_item(title, "", ScriptCommand::Start(text.into()), on_command)
        });
        folds.push(fold_with_state("More scripts", false, entries.collect()));
    }
    folds.into_iter().collect()
}

fn scenario_row(props: &Props, builtin: &BuiltinScenario, is_current: bool) -> Html {
    let on_command = &props.on_command;
    let title =
        lightcone_labs::parse(&builtin.json()).map_or(builtin.id.into(), |parsed| parsed.title);
    let open = Command::OpenBuiltin(props.lab.spec(), builtin.id);
    html! {
        <div class="scenario">
            { menu_choice(&title, is_current, open, on_command) }
            for text in scripts(props.lab, Some(builtin.id)) {
                <button
                    aria-label={format!("{title}, as a script")}
                    onclick={close_and_send(on_command, ScriptCommand::Start(text.into()))}
                >
                    { "as a script" }
                </button>
            }
        </div>
    }
}

/// The lab's example scripts that match the scenario `twin`, or with `None` those that match none.
fn scripts(
    lab: &'static dyn Lab,
    twin: Option<&'static str>,
) -> impl Iterator<Item = &'static str> {
    let all = lab.script_profile().examples.iter();
    all.filter(move |example| example.twin == twin)
        .map(|example| example.text)
}

#[component]
pub(super) fn ScenarioPicker(props: &Props) -> Html {
    // Finding the titles means parsing every scenario.
    let topics = use_memo((props.lab, props.builtin_id), |_| render_topics(props));
    let title = &props.title;
    html! {
        <Dropdown class="quiet picker" label={format!("Scenario: {title}")} text={title.clone()}>
            { menu_item("Reset", "Without your changes", Command::Reset, &props.on_command) }
            <hr />
            <div key={props.lab.spec().id}>{ (*topics).clone() }</div>
        </Dropdown>
    }
}
