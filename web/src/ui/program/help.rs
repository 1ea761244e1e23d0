//! Lists everything that a program can use, with examples to insert.

use super::render_inline_code;
use crate::ui::controls::manual_link;
use lightcone_labs::program::help::{HelpEntry, sections};
use lightcone_labs::program::source_edit::reindent;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub on_insert: Callback<&'static str>,
}

#[component]
pub(super) fn ProgramHelp(props: &Props) -> Html {
    let sections = use_memo((), |()| sections());
    html! {
        <section class="program-help" aria-label="Help for programs">
            <p>
                { "Click an example to insert it, or to go to it if you already have it. Ctrl+Z \
                 undoes, Ctrl+F searches, and Escape followed by Tab leaves the editor. " }
                { manual_link("programs.html") }
            </p>
            for (title, entries) in sections.iter() {
                <h3>{ *title }</h3>
                { for entries.iter().map(|entry| render_entry(entry, props)) }
            }
        </section>
    }
}

fn render_entry(entry: &HelpEntry, props: &Props) -> Html {
    let HelpEntry {
        name,
        says: description,
        example,
    } = *entry;
    html! {
        <>
            <p>
                <b>{ name }{ ": " }</b>
                { render_inline_code(description) }
            </p>
            <button title="Insert this example" onclick={props.on_insert.reform(move |_| example)}>
                <pre>{ reindent(example, 0) }</pre>
            </button>
        </>
    }
}
