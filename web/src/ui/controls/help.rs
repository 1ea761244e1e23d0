//! The list of keys, and what the marks mean.

use super::scrubber::key;
use crate::model::command::Command;
use crate::platform;
use crate::ui::sight;
use crate::ui::words::Glossed;
use lightcone_core::trace::Kind;
use lightcone_core::views::glossary::Entry;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub on: Callback<Command>,
}

const KEYS: [(&str, &str); 29] = [
    ("space", "play or pause"),
    (", .", "one event back or forward"),
    ("← →", "back or forward in time"),
    ("Home End", "to the beginning or the end"),
    (
        "Page keys",
        "to the moment before or after: a fault, a leader, the first timer, delivery and answer, a step of what is told",
    ),
    ("1 to 9", "one of the lab's situations, where it has any"),
    ("< >", "slower or faster"),
    ("n p", "choose the next or previous event; with shift, a second one besides it"),
    ("Esc", "let go of what was chosen, close what is open"),
    ("+ − 0", "zoom in, zoom out, show everything"),
    ("f", "follow now again"),
    ("/", "search; Enter and Shift+Enter go from hit to hit"),
    ("r", "told as a story: heartbeats and other routine, or only their rhythm"),
    ("o", "opens the break of the axis nearest to now, or closes it"),
    ("v", "the views and the diagram change places"),
    ("w", "the views take the whole window"),
    ("c", "a cut: drag it, or move the chosen lane's handle with the arrows; Tab goes to the next lane"),
    ("b", "after an act in the past: the future that was left, below the one that is shown"),
    ("Ctrl Z", "undo; with shift, or Ctrl Y: redo"),
    ("[ ]", "the branch above or below in the tree"),
    ("d", "the diagram alone, for a screenshot; d or Esc brings the rest back"),
    ("t", "light or dark"),
    ("` :", "the console: type what to do"),
    ("wheel", "zoom; with shift, move sideways"),
    (
        "right click",
        "on a process, a lane or a message under way: what can be done to it; on a screen to touch, press long",
    ),
    ("↑ ↓ Enter", "in the diagram: from lane to lane and message to message, and what can be done to it"),
    ("Alt ↑ ↓", "move the lane that the arrows are at"),
    (
        "drag",
        "a message's head: it arrives then; a lane's name: it stands there; a process of the cluster: it stands there; with shift: cut",
    ),
    ("?", "this list"),
];

/// The legend: symbol, meaning and record kinds.
pub(crate) const MARKS: [(&str, &str, &[Kind]); 13] = [
    ("◉", "local event", &[Kind::Local]),
    ("●", "send", &[Kind::Send]),
    ("○", "receive", &[Kind::Receive]),
    ("⚐", "request from outside", &[Kind::Request]),
    ("◆", "delivery", &[Kind::Deliver]),
    ("⚑", "answer to a request", &[Kind::Reply]),
    ("◷", "a timer runs out", &[Kind::Timeout]),
    ("□", "the state changes", &[Kind::State]),
    ("■", "something is written to disk", &[Kind::Persist]),
    ("✕", "crash, or where a message was lost", &[Kind::Crash, Kind::Drop]),
    ("↻", "restart", &[Kind::Restart]),
    ("▬", "hatched: paused, or cut off by a partition", &[Kind::Pause, Kind::Partition]),
    ("- -", "dashed: lost, or a second copy", &[Kind::Drop]),
];

#[component]
pub(crate) fn Help(props: &Props) -> Html {
    let place = use_node_ref();
    platform::use_focus(place.clone(), ".close");
    let row = |(key, text): &(&str, &str)| html! { <><dt>{ *key }</dt><dd>{ *text }</dd></> };
    let glossed = use_context::<Glossed>();
    let word = |entry: &Entry| html! { <><dt>{ &entry.term }</dt><dd>{ &entry.text }</dd></> };
    let mut entries: Vec<&Entry> = glossed.iter().flat_map(Glossed::entries).collect();
    entries.sort_by_key(|entry| entry.term.to_lowercase());
    let words: Vec<Html> = entries.into_iter().map(word).collect();
    let to = |part: &'static str, name: &'static str| {
        html! { <button onclick={move |_: MouseEvent| sight::bring(part)}>{ name }</button> }
    };
    let close = props.on.reform(|_: MouseEvent| Command::Help { open: false });
    html! {
        <div class="veil dim" onclick={close.clone()}>
            <div class="dialog" role="dialog" aria-modal="true" aria-label="Keys and help" tabindex="-1" ref={place}
                onkeydown={|e: KeyboardEvent| if e.key() == "Tab" { e.prevent_default() }}
                onclick={|e: MouseEvent| e.stop_propagation()}>
                <button class="plain close" onclick={close} aria-label="Close">{ "×" }</button>
                <h2>{ "Three sentences" }</h2>
                <ol class="first">
                    <li>{ "Play, or drag the time at the foot: every message, every clock and every process is shown as it was then." }</li>
                    <li>{ "Click an event to see its light cone, what may have caused it and what it may affect; click a second one, and the page says \
                           how the two stand." }</li>
                    <li>{ "Break something: click a message or the name of a process to open its menu, then drop the message or crash the \
                           process. The original run is kept as a branch." }</li>
                </ol>
                <nav class="parts" aria-label="Parts of the help">
                    if !words.is_empty() { { to(".dialog .of-words", "Words") } }{ to(".dialog .of-keys", "Keys") }{ to(".dialog .of-marks", "Marks") }
                </nav>
                <div class="columns">
                    <div><h3 class="of-keys">{ "Keys" }</h3><dl>{ for KEYS.iter().map(row) }</dl></div>
                    <div><h3 class="of-marks">{ "Marks" }</h3><dl>{ for MARKS.iter().map(|(mark, text, _)| row(&(*mark, *text))) }</dl>
                        <h3>{ "On the time line" }</h3>{ key() }</div>
                </div>
                if !words.is_empty() {
                    <h3 class="of-words">{ "Words of this lab" }</h3>
                    <dl class="glossary">{ for words }</dl>
                }
            </div>
        </div>
    }
}
