//! The list of keys, and what the marks mean.

use super::{definition, send};
use crate::platform;
use crate::ui::controls::{manual_link, scroll_into_view};
use crate::ui::diagram::SymbolIcon;
use crate::ui::glossary::GlossaryContext;
use lightcone_diagram::layout::legend::LegendSymbol;
use lightcone_diagram::scene::theme::Theme;
use lightcone_guides::glossary::GlossaryEntry;
use lightcone_model::page::command::Command;
use yew::prelude::*;

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum HelpTopic {
    Run,
    /// A log or a history.
    File,
    Stage,
}

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    /// Each symbol with its meaning.
    pub symbols: Vec<(LegendSymbol, &'static str)>,
    pub topic: HelpTopic,
    pub theme: Theme,
    pub on_command: Callback<Command>,
}

const SHORTCUTS: [(&str, &str); 31] = [
    ("Space", "play, pause or keep running"),
    (", .", "go one event back or forward"),
    (
        "← →",
        "move in time, or within a group of buttons after Tab; with Shift, scroll a zoomed diagram",
    ),
    ("Home End", "go to the start or the end"),
    ("PgUp PgDn", "go to the previous or next step"),
    (
        "1 to 9",
        "trigger one of the lab's situations, if it has any",
    ),
    ("a", "send a request, from each process in turn"),
    ("< >", "play slower or faster"),
    (
        "n p",
        "select the next or previous event; with Shift, select a second event",
    ),
    ("Esc", "clear the selection, close dialogs"),
    ("+ − 0", "zoom in, zoom out, show everything"),
    ("f", "follow the current time"),
    (
        "/",
        "search; Enter and Shift+Enter go to the next and previous match",
    ),
    ("r", "switch between the summary and every event"),
    ("o", "open or close the nearest gap in the time axis"),
    ("v", "enlarge a pane, or go back to the diagram"),
    ("w", "fill the window with that pane, or go back"),
    (
        "c",
        "draw a cut; drag it, or move the selected lane's handle with the arrow keys; Tab selects \
         the next lane",
    ),
    (
        "b",
        "after acting at an earlier time, compare the new branch with the original run",
    ),
    (
        "Delete",
        "remove the action behind the selected event, arrow or step",
    ),
    ("Ctrl Z", "undo; Ctrl Shift Z or Ctrl Y to redo"),
    ("[ ]", "go to the previous or next branch"),
    (
        "d",
        "show only the diagram, for a screenshot; d or Esc brings back the panels",
    ),
    ("t", "toggle light or dark theme"),
    ("` :", "open the script (Tab or Ctrl+Space completes)"),
    ("wheel", "zoom; with Shift, scroll sideways"),
    (
        "right-click",
        "open the menu of a process, lane or message in transit; on a touch screen, press and hold",
    ),
    (
        "↑ ↓ Enter",
        "in the diagram, move between lanes and messages; Enter opens the menu",
    ),
    ("Alt ↑ ↓", "move the focused lane"),
    (
        "drag",
        "drag an arrowhead to change when the message arrives; drag a lane's name to reorder the \
         lanes; in System, drag a card to move it, or Shift-drag to partition the network",
    ),
    ("?", "show this help"),
];

const FILE_SHORTCUTS: [(&str, &str); 13] = [
    (", .", "select the previous or next event or operation"),
    (
        "n p",
        "select the next or previous event in the same lane of a log",
    ),
    ("← → ↑ ↓", "scroll the diagram; you can also drag it"),
    ("Home End", "go to the start or the end"),
    ("Esc", "clear the selection, close dialogs"),
    ("+ − 0", "zoom a log in or out, or show all of it"),
    (
        "/",
        "search a log; Enter and Shift+Enter go to the next and previous match",
    ),
    ("c", "draw a cut through a log"),
    ("v", "enlarge a pane, or go back to the diagram"),
    ("w", "fill the window with that pane, or go back"),
    (
        "d",
        "show only the diagram, for a screenshot; d or Esc brings back the panels",
    ),
    ("t", "toggle light or dark theme"),
    ("?", "show this help"),
];

const STAGE_SHORTCUTS: [(&str, &str); 13] = [
    ("Space", "go on, or stop what moves"),
    ("→ PgDn", "go to the next step"),
    ("← PgUp", "go to the previous step"),
    (", .", "go one event back or forward"),
    ("Home End", "go to the start or the end"),
    ("a", "send a request, from each process in turn"),
    (
        "1 to 9",
        "trigger one of the lab's situations; in Raft, 3 splits the vote",
    ),
    ("< >", "play slower or faster"),
    ("r", "go back to the talk"),
    ("v", "switch between the diagram and a view"),
    ("s", "open the speaker view"),
    ("t", "toggle light or dark theme"),
    ("Esc", "end the presentation"),
];

const STAGE_TIPS: [&str; 3] = [
    "Act at any step: press a button on a card or at a lane, or click a message. Time stands \
     still until you go on.",
    "After your action, Space stops at each sentence, and while a deciding vote or reply is on \
     its way.",
    "Click an event to see which others are concurrent with it. Shift-click a second event to see \
     how the two are related.",
];

const TIPS: [&str; 3] = [
    "Click a step under “What happens”, or drag the time slider, to see every message, clock and \
     process at that moment.",
    "Click an event to see its light cone: its possible causes and effects. Shift-click a second \
     event, or press and hold it, to see how the two are related.",
    "Break something under “Delays and failures”, or click an arrow to delay or drop its message. \
     The original run is kept as a branch.",
];

const FILE_TIPS: [&str; 3] = [
    "Check the marked words of a log under “Reading”. If one is wrong, click the right word.",
    "Click an event to see its possible causes and effects. Click a second event to see how the \
     two are related.",
    "In a history, each bar runs from an operation's call to its return. Click a bar to see its \
     lines in the file.",
];

#[component]
pub(crate) fn HelpDialog(props: &Props) -> Html {
    let dialog_ref = use_node_ref();
    platform::use_focus(dialog_ref.clone(), ".close");

    let (tips, shortcuts, manual_page) = match props.topic {
        HelpTopic::Run => (TIPS, &SHORTCUTS[..], "using.html"),
        HelpTopic::File => (FILE_TIPS, &FILE_SHORTCUTS[..], "logs.html"),
        HelpTopic::Stage => (STAGE_TIPS, &STAGE_SHORTCUTS[..], "presenting.html"),
    };
    let symbol_row = |(symbol, meaning): (LegendSymbol, &str)| {
        definition(
            html! {
                <SymbolIcon {symbol} theme={props.theme} />
            },
            meaning,
        )
    };
    let glossary = use_context::<GlossaryContext>();

    let mut entries: Vec<&GlossaryEntry> =
        glossary.iter().flat_map(GlossaryContext::entries).collect();
    entries.sort_by_key(|entry| entry.term.to_lowercase());
    let glossary_rows: Vec<Html> = entries
        .into_iter()
        .map(|entry| definition(&entry.term, &entry.text))
        .collect();
    let section_button = |selector: &'static str, name: &'static str| {
        html! {
            <button onclick={move |_: MouseEvent| scroll_into_view::scroll_to_top(selector)}>
                { name }
            </button>
        }
    };
    let close = send(&props.on_command, Command::Help { open: false });

    html! {
        <div class="veil dim" onclick={close.clone()}>
            <div
                class="dialog"
                role="dialog"
                aria-modal="true"
                aria-label="Help and shortcuts"
                tabindex="-1"
                ref={dialog_ref}
                onkeydown={trap_focus}
                onclick={|e: MouseEvent| e.stop_propagation()}
            >
                <button class="plain close" onclick={close} aria-label="Close">{ "×" }</button>
                <h2>{ "Quick start" }</h2>
                <ol class="first">{ for tips.map(|tip| html! { <li>{ tip }</li> }) }</ol>
                <nav class="parts" aria-label="Help sections">
                    if !glossary_rows.is_empty() {
                        { section_button(".dialog .of-words", "Glossary") }
                    }
                    { section_button(".dialog .of-keys", "Shortcuts") }
                    { section_button(".dialog .of-marks", "Symbols") }
                    { manual_link(manual_page) }
                </nav>
                <div class="columns">
                    <div>
                        <h3 class="of-keys">{ "Shortcuts" }</h3>
                        <dl>{ for shortcuts.iter().map(|(key, text)| definition(key, text)) }</dl>
                    </div>
                    <div>
                        <h3 class="of-marks">{ "Symbols" }</h3>
                        <dl class="symbols">
                            { for props.symbols.iter().copied().map(symbol_row) }
                        </dl>
                    </div>
                </div>
                if !glossary_rows.is_empty() {
                    <h3 class="of-words">{ "Glossary for this lab" }</h3>
                    <dl class="glossary">{ for glossary_rows }</dl>
                }
                <p
                    class="licences"
                >
                    { concat!("Lightcone ", env!("CARGO_PKG_VERSION"), " · ") }
                    <a href="licences.txt" target="_blank" rel="noopener">
                        { "Licences and source code" }
                    </a>
                </p>
            </div>
        </div>
    }
}

/// Tab wraps around, so that the focus stays in the dialog.
fn trap_focus(e: KeyboardEvent) {
    let [first, last] = [".veil .dialog .close", ".veil .licences a"];
    let (edge, other_edge) = if e.shift_key() {
        (first, last)
    } else {
        (last, first)
    };
    let is_at_edge = e
        .target_unchecked_into::<web_sys::Element>()
        .matches(&format!("{edge}, .dialog"))
        == Ok(true);
    if e.key() == "Tab" && is_at_edge {
        e.prevent_default();
        platform::focus_selector(other_edge);
    }
}
