//! The dialog that starts an empty run.

use super::{FormDialog, sequence_row, text_row};
use crate::ui::controls::{ControlProps, event_value, input_value, select_option};
use lightcone_core::base::json::InputError;
use lightcone_core::labs::LABS;
use lightcone_core::scenario::{Scenario, TITLE_BYTES_MAX};
use lightcone_core::spec::ParamType;
use lightcone_model::command::Command;
use yew::prelude::*;

const UNTITLED: &str = "My run";
/// Length of an empty drawing.
const EMPTY_DRAWING_US: u64 = 200_000;

#[component]
pub(crate) fn NewRunDialog(props: &ControlProps) -> Html {
    let lab_index = use_state(|| LABS.iter().position(|lab| *lab == props.model.get().lab()).unwrap_or(0));
    let (title, sequence, count) = (use_state(String::new), use_state(String::new), use_state(|| None::<String>));
    let lab = LABS[*lab_index];
    // Labs list the number of their main processes first.
    let count_param = lab.spec().setup.first().filter(|param| matches!(param.takes, ParamType::Int { .. }));
    let number = (*count).clone().or_else(|| count_param?.default.map(String::from)).unwrap_or_default();
    let submit = {
        let (title, sequence, number) = (title.trim().to_string(), sequence.clone(), number.clone());
        move |()| {
            if title.len() > TITLE_BYTES_MAX {
                return Err(InputError::new("title", format!("it can be at most {TITLE_BYTES_MAX} bytes long")));
            }
            let empty = Scenario::empty(lab);
            let sized = count_param.map(|param| empty.with_setup_field(param.name, &number)).transpose()?;
            let mut scenario = sized.unwrap_or(empty).with_sequence(&sequence)?;
            scenario.title = if title.is_empty() { UNTITLED } else { &title }.into();
            if lab.capabilities().drawing && scenario.acts.is_empty() {
                scenario.until_us = EMPTY_DRAWING_US;
            }
            Ok(vec![Command::NewRun(Box::new(scenario))])
        }
    };
    let (set_lab_index, set_count) = (lab_index.setter(), count.setter());
    let onchange = move |e: Event| set_lab_index.set(event_value(&e).parse().unwrap_or(0));
    let option = |n: usize| {
        let note = if LABS[n].capabilities().drawing { " (draw your own diagram)" } else { "" };
        select_option(n, n == *lab_index, format!("{}{note}", LABS[n].spec().title))
    };
    html! {
        <FormDialog title="New run" {lab} submit_label="Create run" submit={Callback::from(submit)} on_command={&props.on_command}>
            { text_row("Title", &title, UNTITLED) }
            <label class="row"><span>{ "Lab" }</span><select {onchange}>{ for (0..LABS.len()).map(option) }</select></label>
            if let Some(param) = count_param {
                <label class="row"><span>{ param.label() }</span>
                    <input type="number" value={number} oninput={move |e| set_count.set(Some(input_value(&e)))} />
                </label>
            }
            { sequence_row(lab, &sequence, "optional") }
        </FormDialog>
    }
}
