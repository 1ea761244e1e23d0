//! The search field and its hits.

use crate::platform;
use crate::ui::controls::{TextField, send};
use crate::ui::glossary::GlossaryContext;
use lightcone_model::Model;
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::ScreenCommand;
use lightcone_model::session::{SearchState, ViewCommand};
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
    let s = props.model.get();
    let on_command = &props.on_command;
    let finder = s.view.search.as_ref();
    let text = finder.map(|f| f.text().to_string()).unwrap_or_default();
    let glossary = use_context::<GlossaryContext>();
    let definition = glossary
        .as_ref()
        .and_then(|glossary| glossary.look_up(text.trim()));
    let on_search = on_command.reform(|text| Command::View(ViewCommand::Search(text)));
    let on_next = on_command.reform(|forward| Command::View(ViewCommand::NextHit { forward }));
    let record_count = u64::from(s.run().trace().len());
    let results = finder.map(|finder| {
        html! {
            <>
                <div>
                    { render_hits(
                    describe_progress(finder),
                    finder.results().hits().len(),
                    finder.hit_number(),
                    &on_next,
                ) }
                    if finder.is_searching() && record_count > 0 {
                        <button onclick={send(on_command, ViewCommand::StopSearch)}>
                            { format!(
                            "Stop at {}%",
                            u64::from(finder.results().examined_count()) * 100 / record_count
                        ) }
                        </button>
                    }
                </div>
                if let Some(error) = finder.error() {
                    <p class="trouble" role="status">{ error }</p>
                }
                if let Some(entry) = definition {
                    <p class="meaning">
                        <b>{ &entry.term }</b>
                        { " " }
                        { &entry.text }
                    </p>
                }
            </>
        }
    });
    html! {
        <SearchBox
            {text}
            hint={SEARCH_HINT}
            takes_focus={props.takes_focus}
            {results}
            {on_search}
            {on_next}
            {on_command}
        />
    }
}

/// What stands for the number of hits while there is none to give.
fn describe_progress(finder: &SearchState) -> Option<&'static str> {
    let is_waiting = finder.is_searching() && finder.results().hits().is_empty();
    finder.error().map(|_| "?").or(is_waiting.then_some("…"))
}

#[derive(Properties, PartialEq)]
pub(crate) struct SearchBoxProps {
    pub text: String,
    pub hint: &'static str,
    pub takes_focus: bool,
    pub results: Option<Html>,
    pub on_search: Callback<String>,
    /// Gets whether to go forward.
    pub on_next: Callback<bool>,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn SearchBox(props: &SearchBoxProps) -> Html {
    const CLOSE: Command = Command::Screen(ScreenCommand::Search { open: false });
    use_effect_with(props.takes_focus, |takes_focus| {
        if *takes_focus {
            platform::focus_selector("#search");
        }
    });
    let on_next = props.on_next.clone();
    let on_command = props.on_command.clone();
    let onkeydown = move |e: KeyboardEvent| {
        // Enter must still press the buttons.
        let is_in_field = e.target_dyn_into::<web_sys::HtmlInputElement>().is_some();
        match e.key().as_str() {
            "Enter" if is_in_field => on_next.emit(!e.shift_key()),
            "Escape" => on_command.emit(CLOSE),
            _ => return,
        }
        e.prevent_default();
    };
    html! {
        <div class="search" role="search" {onkeydown}>
            <TextField
                id="search"
                name="Search events"
                value={props.text.clone()}
                placeholder="Search"
                title={props.hint}
                is_transient=true
                on_input={&props.on_search}
            />
            <button
                class="quiet"
                aria-label="Close the search"
                onclick={send(&props.on_command, CLOSE)}
            >
                { "×" }
            </button>
            if let Some(results) = props.results.clone() {
                <div class="found">{ results }</div>
            }
        </div>
    }
}

/// The number of hits, or else `placeholder`, and the buttons that visit them.
pub(crate) fn render_hits(
    placeholder: Option<&str>,
    hits: usize,
    current: Option<usize>,
    on_next: &Callback<bool>,
) -> Html {
    let text = match (placeholder, current, hits) {
        (Some(placeholder), ..) => placeholder.into(),
        (_, Some(position), _) => format!("{position} of {hits}"),
        (.., 0) => "No matches".into(),
        (.., 1) => "1 match".into(),
        _ => format!("{hits} matches"),
    };
    let step_button = |forward: bool, name, symbol| {
        hit_button(name, symbol, hits == 0, on_next.reform(move |_| forward))
    };
    html! {
        <>
            <output class="hits" aria-live="polite">{ text }</output>
            <span class="group">
                { step_button(false, "Previous match (Shift+Enter)", "‹") }
                { step_button(true, "Next match (Enter)", "›") }
            </span>
        </>
    }
}

fn hit_button(
    name: &'static str,
    symbol: &'static str,
    disabled: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <button {onclick} {disabled} aria-label={name} title={name}>{ symbol }</button>
    }
}
