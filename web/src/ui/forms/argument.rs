//! The input for an operation's argument.

use crate::ui::controls::{TextField, event_value, select_option};
use lightcone_spec::{Param, ParamType};
use std::collections::BTreeMap;
use yew::prelude::*;

/// The user's input by argument name.
pub(crate) type ArgumentValues = BTreeMap<&'static str, String>;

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
    let label = |value: &str| match props.user_names.get(value) {
        Some(user_name) if takes_process => user_name.clone(),
        _ => value.into(),
    };
    let field = match options {
        Some(options) => html! {
            <select
                aria-label={p.label()}
                onchange={props.on_change.reform(|e: Event| event_value(&e))}
            >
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
    let id = format!("names-{}", p.name);
    let has_suggestions = props.suggestions.len() > 1;
    html! {
        <>
            <TextField
                name={p.label()}
                value={props.value.clone()}
                title={p.says}
                list={has_suggestions.then(|| id.clone())}
                placeholder={defaults_to_null.then_some("None")}
                is_transient=true
                on_input={&props.on_change}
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
