//! The input for a setup field, chosen by the field's type.

use crate::ui::controls::{FieldEdit, TextField, event_value, is_checked, select_option};
use lightcone_base::json::{JsonValue, millis_text, quote};

use lightcone_model::session::compare_settings;
use lightcone_spec::{LabSpec, Param, ParamType, Value};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub lab: &'static LabSpec,
    pub param: &'static Param,
    pub value: Value,
    /// Shown instead of the setting's name.
    #[prop_or_default]
    pub label: Option<&'static str>,
    /// Receives the new value as JSON.
    pub on_change: Callback<FieldEdit>,
    #[prop_or_default]
    pub is_transient: bool,
}

#[component]
pub(crate) fn SettingInput(props: &Props) -> Html {
    let p = props.param;
    let on_change = &props.on_change;
    let is_transient = props.is_transient;
    let text_input = |value: &str, on_edit: &Callback<FieldEdit>| {
        html! {
            <TextField name={p.label()} value={value.to_string()} {is_transient} {on_edit} />
        }
    };
    let number_input = |[value, min, max]: [String; 3], on_edit: &Callback<FieldEdit>| {
        html! {
            <TextField
                name={p.label()}
                input_type="number"
                {value}
                {min}
                {max}
                {is_transient}
                {on_edit}
            />
        }
    };
    let on_text = on_change.reform(|edit: FieldEdit| edit.map(quote));
    let field = match (p.takes, &props.value) {
        (ParamType::Int { min, max }, &Value::Int(n)) => {
            number_input([n, min, max].map(|n| n.to_string()), on_change)
        }
        (ParamType::Millis { min_us, max_us }, &Value::Int(us)) => {
            number_input([us, min_us, max_us].map(millis_text), on_change)
        }
        (ParamType::MillisRange { min_us, max_us }, &Value::Range(low, high)) => {
            let on_low = on_change.reform(move |edit: FieldEdit| {
                edit.map(|low| format!("[{low},{}]", millis_text(high)))
            });
            let on_high = on_change.reform(move |edit: FieldEdit| {
                edit.map(|high| format!("[{},{high}]", millis_text(low)))
            });
            html! {
                <span class="pair">
                    { number_input([low, min_us, max_us].map(millis_text), &on_low) }
                    { number_input([high, min_us, max_us].map(millis_text), &on_high) }
                </span>
            }
        }
        (ParamType::Bool, Value::Bool(checked)) => {
            let onchange =
                on_change.reform(|e: Event| FieldEdit::whole(is_checked(&e).to_string()));
            html! {
                <input type="checkbox" aria-label={p.label()} checked={*checked} {onchange} />
            }
        }
        (ParamType::Choice(options), Value::Text(word)) => {
            let onchange = on_change.reform(|e: Event| FieldEdit::whole(quote(&event_value(&e))));
            html! {
                <select aria-label={p.label()} {onchange}>
                    { for options.iter().map(|w| {
                        select_option(
                            *w,
                            w == word,
                            compare_settings::value_name(props.lab, w),
                        )
                    }) }
                </select>
            }
        }
        (_, Value::Text(text)) => text_input(text, &on_text),
        // A program's settings have no types. A number may be replaced with any JSON, such as a
        // list of processes.
        (_, Value::Json(payload)) if payload.json().parse::<f64>().is_ok() => {
            text_input(payload.json(), on_change)
        }
        (_, Value::Json(payload))
            if let Ok(value) = JsonValue::parse(payload.json()).and_then(|doc| doc.string()) =>
        {
            text_input(&value, &on_text)
        }
        (_, Value::Json(payload)) => {
            return html! {
                <div class="row" title={p.says}>
                    <span>{ p.label() }</span>
                    <details class="as-json">
                        <summary>
                            { compare_settings::format_value(props.lab, p, &props.value) }
                            { " " }
                            <span class="link">{ "Edit as JSON" }</span>
                        </summary>
                        { text_input(payload.json(), on_change) }
                        <p class="says">{ p.says }</p>
                    </details>
                </div>
            };
        }
        _ => html! {},
    };
    let has_unit = matches!(
        p.takes,
        ParamType::Millis { .. } | ParamType::MillisRange { .. }
    );
    html! {
        <label class={classes!("row", has_unit.then_some("with-unit"))} title={p.says}>
            <span>{ props.label.map_or_else(|| p.label(), String::from) }</span>
            { field }
            if has_unit {
                <span>{ "ms" }</span>
            }
        </label>
    }
}
