//! Notes on a log: the source of its order, missing events and contradictions.

use crate::model::log::{Desk, LogCommand};
use lightcone_core::base::words::grouped;
use lightcone_core::imports::{Clocks, Execution, Remark};
use yew::prelude::*;

/// Limit per kind. Many similar remarks usually share one cause.
const SHOWN: usize = 12;

pub(super) fn remarks(desk: &Desk, execution: &Execution, on: &Callback<LogCommand>) -> Html {
    let rests = match execution.clocks {
        Clocks::Vector => None,
        Clocks::Messages => Some(
            "This log has no vector clocks. Its order follows from the messages whose ids stand at their sending and their receipt; of \
             what passed between hosts without an id nothing is known. So “before” is certain, and “concurrent” holds for these messages.",
        ),
        Clocks::Lamport => Some(
            "This log has Lamport clocks alone. Of two events at different hosts they only say that the one with the larger clock did not \
             come first, so there are no arrows. Vector clocks, or ids of messages, would say more.",
        ),
    };
    let left = desk.log.left_over.map(|(line, count)| {
        let lines =
            if count == 1 { "1 line belongs".into() } else { format!("{} lines belong", grouped(count as u64)) };
        format!("{lines} to no event; the first is {}.", desk.place(line))
    });
    let skipped = desk.skipped().join(" ");
    if rests.is_none()
        && skipped.is_empty()
        && left.is_none()
        && execution.gaps.is_empty()
        && execution.impossible.is_empty()
    {
        return html! {};
    }
    html! {
        <section class="card log-remarks" aria-label="What to know of this log">
            if let Some(rests) = rests { <p class="says">{ rests }</p> }
            if !skipped.is_empty() { <p class="says">{ skipped }</p> }
            { list("These clocks cannot be", "bad", &execution.impossible, desk, execution, on) }
            { list("Missing in this log", "", &execution.gaps, desk, execution, on) }
            if let Some(left) = left {
                <p class="says">{ left }{ " " }<button class="link" onclick={on.reform(|_: MouseEvent| LogCommand::Ask { open: true })}>{ "How it is read…" }</button></p>
            }
        </section>
    }
}

fn list(
    title: &'static str,
    class: &'static str,
    remarks: &[Remark],
    desk: &Desk,
    execution: &Execution,
    on: &Callback<LogCommand>,
) -> Html {
    if remarks.is_empty() {
        return html! {};
    }
    let item = |remark: &Remark| {
        let event = execution.events.iter().position(|event| event.line == remark.line);
        let place = desk.place(remark.line);
        let place = match event {
            Some(n) => {
                html! { <button class="link" onclick={on.reform(move |_: MouseEvent| LogCommand::Visit(n as u32))}>{ place }</button> }
            }
            None => html! { <b>{ place }</b> },
        };
        html! { <li>{ place }{ ": " }{ &remark.what }</li> }
    };
    let more = remarks.len().saturating_sub(SHOWN);
    html! {
        <>
            <h3 {class}>{ format!("{title} ({})", grouped(remarks.len() as u64)) }</h3>
            <ul>
                { for remarks.iter().take(SHOWN).map(item) }
                if more > 0 { <li>{ format!("and {} more like these", grouped(more as u64)) }</li> }
            </ul>
        </>
    }
}
