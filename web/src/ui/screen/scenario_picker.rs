//! The run's title, which is also the menu of the lab's scenarios.

use crate::ui::controls::{Dropdown, menu_choice, menu_item};
use lightcone_core::labs;
use lightcone_core::protocol::Lab;
use lightcone_core::spec::{BuiltinScenario, LabSpec};
use lightcone_model::command::Command;
use yew::prelude::*;

/// More scenarios than this are listed in several columns.
const ONE_COLUMN_MAX: usize = 14;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub lab: &'static dyn Lab,
    pub builtin_id: Option<&'static str>,
    pub title: String,
    pub on_command: Callback<Command>,
}

struct TopicEntries {
    title: &'static str,
    /// Id and title of each scenario.
    scenarios: Vec<(&'static str, String)>,
}

fn topics(spec: &'static LabSpec) -> Vec<TopicEntries> {
    let entry = |builtin: &BuiltinScenario| {
        (
            builtin.id,
            labs::parse(&builtin.json())
                .map_or_else(|_| builtin.id.into(), |scenario| scenario.title),
        )
    };
    let listed = spec.screen.topics.iter().map(|topic| TopicEntries {
        title: topic.title,
        scenarios: topic
            .scenarios
            .iter()
            .filter_map(|id| spec.scenario(id))
            .map(entry)
            .collect(),
    });
    let has_topic = |builtin: &&BuiltinScenario| {
        spec.screen
            .topics
            .iter()
            .any(|t| t.scenarios.contains(&builtin.id))
    };
    let others = TopicEntries {
        title: if spec.screen.topics.is_empty() {
            "Scenarios"
        } else {
            "Others"
        },
        scenarios: spec
            .scenarios_for_menu()
            .filter(|builtin| !has_topic(builtin))
            .map(entry)
            .collect(),
    };
    listed
        .chain([others])
        .filter(|topic| !topic.scenarios.is_empty())
        .collect()
}

#[component]
pub(super) fn ScenarioPicker(
    Props {
        lab,
        builtin_id,
        title,
        on_command,
    }: &Props,
) -> Html {
    let spec = lab.spec();
    let topics = use_memo(*lab, |_| topics(spec));
    let choice = |(id, title): &(&'static str, String)| {
        menu_choice(
            title,
            *builtin_id == Some(id),
            Command::OpenBuiltin(spec, id),
            on_command,
        )
    };
    html! {
        <Dropdown
            class={classes!(
                "quiet",
                "picker",
                (spec.scenarios.len() > ONE_COLUMN_MAX).then_some("wide-menu")
            )}
            label={format!("Scenario: {title}")}
            text={title.clone()}
        >
            { menu_item("Reset", "Without your changes", Command::Reset, on_command) }
            <hr />
            <div class="topics">
                for topic in topics.iter() {
                    <div role="group" aria-label={topic.title}>
                        <h3>{ topic.title }</h3>
                        { for topic.scenarios.iter().map(choice) }
                    </div>
                }
            </div>
        </Dropdown>
    }
}
