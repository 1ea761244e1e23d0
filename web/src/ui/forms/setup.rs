//! The lab's settings. Changing one starts the scenario again.

use super::field::Field;
use super::seed::Seed;
use crate::model::command::{Command, Tab};
use crate::ui::controls::Props;
use yew::prelude::*;

#[component]
pub(crate) fn SetupPanel(props: &Props) -> Html {
    let s = props.model.get();
    let spec = s.lab().spec();
    let setup = &s.run().scenario().setup;
    let field = |p: &'static lightcone_core::tables::Param| {
        let value = setup.fields.value(spec.setup, p.name);
        let on = props.on.reform(move |value: String| Command::Setup(p.name, value));
        html! { <Field param={p} {value} {on} /> }
    };
    // What the lanes show comes first: it is the one setting that users change in the middle of a run.
    let (shows, others): (Vec<_>, Vec<_>) = spec.setup.iter().partition(|p| spec.shows == Some(p.name));
    html! {
        <section class="card setup">
            <h2>{ "Settings" }</h2>
            { for shows.into_iter().chain(others).map(field) }
            <Seed model={props.model.clone()} on={props.on.clone()} />
            if !spec.switches.is_empty() {
                <p class="to-switches">{ "To turn off a part of the protocol, " }
                    <button class="link inline" onclick={props.on.reform(|_| Command::Tab(Tab::Rules))}>{ "break a rule" }</button>{ "." }
                </p>
            }
        </section>
    }
}
