//! The input for an operation's argument, in requests and load tests.

use crate::ui::controls::{event_value, select_option};
use lightcone_core::spec::{Param, ParamType};
use std::collections::BTreeMap;
use yew::prelude::*;

/// The user's input by argument name.
pub(crate) type ArgumentValues = BTreeMap<&'static str, String>;

/// Label of the option for a random value.
const RANDOM_LABEL: &str = "Random";

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub param: &'static Param,
    /// The user's input, or the default.
    pub value: String,
    /// Selectable processes.
    pub process_names: Vec<String>,
    /// The user's names for processes, by their ids.
    pub user_names: BTreeMap<String, String>,
    /// Suggested values.
    pub suggestions: Vec<String>,
    /// Whether the value may be random.
    pub allows_random: bool,
    pub on_change: Callback<String>,
}

#[component]
pub(crate) fn ArgumentInput(props: &Props) -> Html {
    let p = props.param;
    let options: Option<Vec<&str>> = match p.takes {
        ParamType::Node(_) => Some(props.process_names.iter().map(String::as_str).collect()),
        ParamType::NodeOr { words: options, .. } => Some(
            options
                .iter()
                .copied()
                .chain(props.process_names.iter().map(String::as_str))
                .collect(),
        ),
        ParamType::Choice(options) => Some(options.to_vec()),
        ParamType::Bool => Some(vec!["true", "false"]),
        _ => None,
    };
    let takes_process = matches!(p.takes, ParamType::Node(_) | ParamType::NodeOr { .. });
    let label = |value: &str| {
        props
            .user_names
            .get(value)
            .filter(|_| takes_process)
            .cloned()
            .unwrap_or_else(|| value.into())
    };
    let field = match options {
        Some(options) => html! {
            <select
                aria-label={p.label()}
                onchange={props.on_change.reform(|e: Event| event_value(&e))}
            >
                if props.allows_random {
                    { select_option("", props.value.is_empty(), RANDOM_LABEL) }
                }
                { for options
                    .iter()
                    .map(|w| select_option(w, props.value == *w, label(w))) }
            </select>
        },
        None => text_field_with_suggestions(props),
    };
    html! {
        <label class="row" title={p.says}>
            <span>{ p.label() }</span>
            { field }
        </label>
    }
}

/// A text field with suggestions.
fn text_field_with_suggestions(props: &Props) -> Html {
    let p = props.param;
    let defaults_to_null = p.default == Some("null");
    let id = format!(
        "names-{}{}",
        if props.allows_random { "many-" } else { "" },
        p.name
    );
    let has_suggestions = props.suggestions.len() > 1;
    html! {
        <>
            <input
                type="text"
                aria-label={p.label()}
                value={props.value.clone()}
                title={p.says}
                list={has_suggestions.then(|| id.clone())}
                autocomplete="off"
                placeholder={if defaults_to_null {
                    "None"
                } else if props.allows_random {
                    RANDOM_LABEL
                } else {
                    ""
                }}
                oninput={props.on_change.reform(|e: InputEvent| event_value(&e))}
            />
            if has_suggestions {
                <datalist {id}>
                    { for props
                        .suggestions
                        .iter()
                        .map(|name| html! { <option value={name.clone()} /> }) }
                </datalist>
            }
        </>
    }
}
