//! Reports whether the cut is consistent.

use crate::ui::controls::{ControlProps, Dropdown, send};
use lightcone_diagram::index::tooltips::describe_message;
use lightcone_model::session::ViewCommand;
use yew::prelude::*;

/// Maximum number of messages listed.
const LISTED_MAX: usize = 40;

/// The cut's verdict and the messages that cross it.
#[component]
pub(crate) fn CutBar(props: &ControlProps) -> Html {
    let s = props.model.get();
    let Some(cut) = &s.view.cut else {
        return html! {};
    };
    let consistent = cut.report().is_consistent();
    let in_flight = &cut.report().in_flight;
    let close = send(&props.on_command, ViewCommand::RemoveCut);
    html! {
        <div class={classes!("cut-bar", (!consistent).then_some("torn"))}>
            <p role="status">
                <b>{ if consistent { "✓ " } else { "✕ " } }{ cut.describe(s.run()) }</b>
                if let Some(text) = cut.describe_selected_handle(s.run(), &s.view.detail) {
                    <span>{ text }</span>
                }
            </p>
            if in_flight.is_empty() {
                <span class="flying">{ "Nothing in transit" }</span>
            } else {
                <Dropdown
                    name="Messages in transit across the cut"
                    text={format!("{} in transit", in_flight.len())}
                >
                    <ul>
                        { for in_flight
                            .iter()
                            .take(LISTED_MAX)
                            .map(|id| html! { <li>{ describe_message(s.run(), *id) }</li> }) }
                        if in_flight.len() > LISTED_MAX {
                            <li>{ format!("and {} more", in_flight.len() - LISTED_MAX) }</li>
                        }
                    </ul>
                </Dropdown>
            }
            <button class="plain" onclick={close} aria-label="Remove cut" title="Remove cut (c)">
                { "×" }
            </button>
        </div>
    }
}
