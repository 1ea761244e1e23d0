//! The dialog that puts another run beside the current one.

use super::FormDialog;
use crate::ui::controls::{ControlProps, FieldEdit, event_value, select_option};
use crate::ui::forms::field::SettingInput;
use lightcone_base::format::identifier_to_words;
use lightcone_base::json::{InputError, JsonValue, millis_text, quote};

use lightcone_model::features::branches::BranchCommand;
use lightcone_model::page::command::Command;
use lightcone_model::session::{CompareTarget, compare_settings};
use lightcone_scenario::Scenario;
use lightcone_spec::{Param, ParamType, Value};
use yew::prelude::*;

const GROUPS: [&str; 3] = ["A setting", "A broken rule", "Another scenario"];

/// Something that can differ between the two runs.
struct CompareOption {
    group: &'static str,
    name: String,
    description: &'static str,
    target: CompareTarget,
}

#[component]
pub(crate) fn CompareDialog(props: &ControlProps) -> Html {
    let scenario = use_memo((), |()| props.model.get().document.scenario());
    let options = use_memo((), |()| compare_options(&scenario));
    let selected = use_state(|| 0);
    let typed = use_state(|| None::<String>);
    let option = &options[*selected];
    let target = match (&option.target, &*typed) {
        (CompareTarget::Setting(field, _), Some(json)) => {
            CompareTarget::Setting(field, json.clone())
        }
        (target, _) => target.clone(),
    };
    let set_selected = selected.setter();
    let clear_typed = typed.setter();
    let set_typed = typed.setter();
    let onchange = move |e: Event| {
        set_selected.set(event_value(&e).parse().unwrap_or(0));
        clear_typed.set(None);
    };
    let values = render_value_rows(
        &scenario,
        &target,
        Callback::from(move |json| set_typed.set(Some(json))),
    );
    let lab = scenario.lab;
    let submit = Callback::from(move |()| compare_commands(&scenario, &target));
    html! {
        <FormDialog
            title="Compare runs"
            manual_page="using.html#compare-runs"
            {lab}
            submit_label="Compare"
            {submit}
            on_command={&props.on_command}
        >
            <label class="row">
                <span>{ "What differs" }</span>
                <select {onchange}>
                    for label in GROUPS {
                        <optgroup {label}>
                            { for options
                                .iter()
                                .enumerate()
                                .filter(|(_, o)| o.group == label)
                                .map(|(n, o)| select_option(n, n == *selected, &o.name)) }
                        </optgroup>
                    }
                </select>
            </label>
            <p class="says">{ option.description }</p>
            { values }
        </FormDialog>
    }
}

fn compare_options(current: &Scenario) -> Vec<CompareOption> {
    let spec = current.lab.spec();
    let mut params: Vec<&Param> = spec
        .setup
        .iter()
        .filter(|param| spec.shows != Some(param.name))
        .collect();
    // Variants of the protocol come before numbers.
    params.sort_by_key(|param| !matches!(param.takes, ParamType::Choice(_) | ParamType::Bool));
    let settings = params.into_iter().filter_map(|param| {
        let target = CompareTarget::Setting(
            param.name,
            suggest_other_value(param, &compare_settings::setting_value(current, param))?,
        );
        Some(CompareOption {
            group: GROUPS[0],
            name: param.label(),
            description: param.says,
            target,
        })
    });
    let switches = spec.switches.iter().map(|switch| CompareOption {
        group: GROUPS[1],
        name: identifier_to_words(switch.name),
        description: switch.says,
        target: CompareTarget::Switch(switch.name),
    });
    let listed = spec
        .scenarios
        .iter()
        .filter(|builtin| spec.is_listed(builtin.id));
    let scenarios = listed.map(|builtin| {
        let name = lightcone_labs::parse(&builtin.json()).map_or_else(
            |_| identifier_to_words(builtin.id),
            |scenario| scenario.title,
        );
        CompareOption {
            group: GROUPS[2],
            name,
            description: builtin.watch,
            target: CompareTarget::Builtin(builtin.id),
        }
    });
    settings.chain(switches).chain(scenarios).collect()
}

/// A suggestion for the other run, as JSON. There is none for free text.
fn suggest_other_value(param: &Param, value: &Value) -> Option<String> {
    Some(match (param.takes, value) {
        (_, Value::Bool(enabled)) => (!enabled).to_string(),
        (ParamType::Choice(words), Value::Text(word)) => {
            quote(words.iter().find(|other| *other != word)?)
        }
        (ParamType::Int { max, .. }, Value::Int(n)) => {
            if *n < max { n + 1 } else { n.saturating_sub(1) }.to_string()
        }
        (ParamType::Millis { max_us, .. }, Value::Int(us)) => millis_text((us * 2).min(max_us)),
        (_, Value::Range(min, max)) => format!("[{},{}]", millis_text(*min), millis_text(max * 2)),
        _ => return None,
    })
}

fn render_value_rows(
    scenario: &Scenario,
    target: &CompareTarget,
    on_change: Callback<String>,
) -> Html {
    let CompareTarget::Setting(field, json) = target else {
        return Html::default();
    };
    let Some(param) = scenario
        .lab
        .spec()
        .setup
        .iter()
        .find(|param| param.name == *field)
    else {
        return Html::default();
    };
    let current_value = compare_settings::setting_value(scenario, param);
    let value = JsonValue::parse(json)
        .and_then(|doc| param.takes.read(&doc, &[], &[]))
        .unwrap_or_else(|_| current_value.clone());
    html! {
        <>
            <div class="row">
                <span>{ "This run" }</span>
                <b>
                    { compare_settings::format_value(scenario.lab.spec(), param, &current_value) }
                </b>
            </div>
            <SettingInput
                key={*field}
                lab={scenario.lab.spec()}
                {param}
                {value}
                on_change={on_change.reform(|edit: FieldEdit| edit.text)}
                is_transient=true
                label="Other run"
            />
        </>
    }
}

fn compare_commands(
    scenario: &Scenario,
    target: &CompareTarget,
) -> Result<Vec<Command>, InputError> {
    if let CompareTarget::Setting(field, json) = target
        && compare_settings::describe_differences(
            scenario,
            &scenario.with_setup_field(field, json)?,
        )
        .is_empty()
    {
        return Err(InputError::new(
            "other run",
            "choose a value that differs from this run's",
        ));
    }
    Ok(vec![Command::Branch(BranchCommand::CompareWithNew(
        target.clone(),
    ))])
}
