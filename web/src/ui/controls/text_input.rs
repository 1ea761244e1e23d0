//! An input that keeps the user's text across renders and reports it when editing ends.

use super::{event_value, set_state};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    /// The accessible name.
    pub name: AttrValue,
    /// Shown unless the user is typing.
    pub value: String,
    /// `text` or `number`.
    #[prop_or("text".into())]
    pub input_type: AttrValue,
    #[prop_or_default]
    pub min: Option<String>,
    #[prop_or_default]
    pub max: Option<String>,
    #[prop_or_default]
    pub inputmode: Option<AttrValue>,
    #[prop_or_default]
    pub maxlength: Option<String>,
    #[prop_or_default]
    pub class: Option<AttrValue>,
    #[prop_or_default]
    pub title: Option<AttrValue>,
    pub on_commit: Callback<String>,
}

#[component]
pub(crate) fn TextInput(props: &Props) -> Html {
    let draft = use_state(|| None::<String>);
    let value = (*draft).clone().unwrap_or_else(|| props.value.clone());
    let oninput = set_state(&draft, |e: InputEvent| Some(event_value(&e)));
    let onchange = props.on_commit.reform(move |e: Event| {
        draft.set(None);
        event_value(&e)
    });
    let step = (props.input_type == "number").then_some("any");
    html! {
        <input
            type={props.input_type.clone()}
            {step}
            min={props.min.clone()}
            max={props.max.clone()}
            inputmode={props.inputmode.clone()}
            maxlength={props.maxlength.clone()}
            class={props.class.clone()}
            title={props.title.clone()}
            {value}
            aria-label={props.name.clone()}
            {oninput}
            {onchange}
        />
    }
}
