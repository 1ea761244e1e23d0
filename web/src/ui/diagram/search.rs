//! The search field and its hits.

use crate::platform;
use crate::ui::controls::input_value;
use crate::ui::glossary::GlossaryContext;
use lightcone_model::Model;
use lightcone_model::command::Command;
use lightcone_model::screen::ScreenCommand;
use lightcone_model::view_state::{SearchState, ViewCommand};
use yew::prelude::*;

const SEARCH_HINT: &str = "Search by label text, kind:drop, node:P2 or message:7 (/)";

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    /// Whether the user has asked for the field. A link with a search shows it too.
    pub takes_focus: bool,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn SearchField(props: &Props) -> Html {
    use_effect_with(props.takes_focus, |takes_focus| {
        if *takes_focus {
            platform::focus_selector("#search");
        }
    });
    let close = Command::Screen(ScreenCommand::Search { open: false });
    let s = props.model.get();
    let on_command = &props.on_command;
    let finder = s.view_state().search_state.as_ref();
    let text = finder.map(|f| f.text.clone()).unwrap_or_default();
    let glossary = use_context::<GlossaryContext>();
    let definition = glossary.as_ref().and_then(|glossary| glossary.look_up(text.trim()));
    let oninput = on_command.reform(|e: InputEvent| Command::View(ViewCommand::Search(input_value(&e))));
    let onkeydown = {
        let (on_command, close) = (on_command.clone(), close.clone());
        Callback::from(move |e: KeyboardEvent| {
            let command = match e.key().as_str() {
                "Enter" => Command::View(ViewCommand::NextHit { forward: !e.shift_key() }),
                "Escape" => close.clone(),
                _ => return,
            };
            e.prevent_default();
            on_command.emit(command);
        })
    };
    html! {
        <div class="search" role="search">
            <input id="search" type="text" value={text} placeholder="Search" autocomplete="off" spellcheck="false"
                aria-label="Search events" title={SEARCH_HINT} {oninput} {onkeydown} />
            <button class="quiet" aria-label="Close the search" onclick={on_command.reform(move |_| close.clone())}>{ "×" }</button>
            if let Some(finder) = finder {
                <div class="found">
                    <div>{ render_results(finder, s.run().trace().len(), on_command) }</div>
                    if let Some(error) = &finder.error { <p class="trouble" role="status">{ error }</p> }
                    if let Some(entry) = definition { <p class="meaning"><b>{ &entry.term }</b>{ " " }{ &entry.text }</p> }
                </div>
            }
        </div>
    }
}

fn render_results(finder: &SearchState, record_count: u32, on_command: &Callback<Command>) -> Html {
    let hits = finder.search.hits().len();
    let text = match (&finder.error, finder.hit_number()) {
        (Some(_), _) => "?".into(),
        (None, Some(position)) => format!("{position} of {hits}"),
        (None, None) if finder.is_searching() && hits == 0 => "…".into(),
        (None, None) => match hits {
            0 => "No matches".into(),
            1 => "1 match".into(),
            n => format!("{n} matches"),
        },
    };
    let step_button = |forward: bool, name: &'static str, symbol: &'static str| {
        let onclick = on_command.reform(move |_: MouseEvent| Command::View(ViewCommand::NextHit { forward }));
        html! { <button {onclick} disabled={hits == 0} aria-label={name} title={name}>{ symbol }</button> }
    };
    html! {
        <>
            <output class={classes!("hits", finder.error.is_some().then_some("bad"))} aria-live="polite">{ text }</output>
            if finder.is_searching() && record_count > 0 {
                <button onclick={on_command.reform(|_: MouseEvent| Command::View(ViewCommand::StopSearch))}>
                    { format!("Stop at {}%", u64::from(finder.search.examined_count()) * 100 / u64::from(record_count)) }
                </button>
            }
            <span class="group">{ step_button(false, "Previous match (Shift+Enter)", "‹") }{ step_button(true, "Next match (Enter)", "›") }</span>
        </>
    }
}
