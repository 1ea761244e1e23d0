//! An input that keeps the user's text across renders and reports it when editing ends.

use super::{input_value, value_of};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    /// The accessible name.
    pub name: AttrValue,
    /// Shown unless the user is typing.
    pub value: String,
    /// `text` or `number`.
    #[prop_or("text".into())]
    pub kind: AttrValue,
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
    pub on: Callback<String>,
}

#[component]
pub(crate) fn Typed(props: &Props) -> Html {
    let typed = use_state(|| None::<String>);
    let value = (*typed).clone().unwrap_or_else(|| props.value.clone());
    let oninput = {
        let typed = typed.clone();
        Callback::from(move |e: InputEvent| typed.set(Some(input_value(&e))))
    };
    let onchange = {
        let on = props.on.clone();
        Callback::from(move |e: Event| {
            typed.set(None);
            on.emit(value_of(&e));
        })
    };
    let step = (props.kind == "number").then_some("any");
    html! {
        <input type={props.kind.clone()} {step} min={props.min.clone()} max={props.max.clone()} inputmode={props.inputmode.clone()}
            maxlength={props.maxlength.clone()} class={props.class.clone()} title={props.title.clone()} {value}
            aria-label={props.name.clone()} {oninput} {onchange} />
    }
}
