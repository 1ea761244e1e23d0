//! The lab's rules and whether they hold.

use super::explore::FailureSteps;
use crate::model::Model;
use crate::model::command::{Command, Tab};
use crate::ui::words::explained;
use yew::prelude::*;

/// With more rules, the descriptions start collapsed.
const RULES_OPEN: usize = 2;

/// The only rule that is named after its violation.
const STUCK: &str = "stuck";

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub on: Callback<Command>,
}

#[component]
pub(crate) fn Rules(props: &Props) -> Html {
    let s = props.model.get();
    let spec = s.lab().spec();
    let violations = s.run().violations();
    let row = |rule: &lightcone_core::trace::frame::RuleFrame| {
        let says = spec.rule(&rule.rule).map_or("", |r| r.says);
        let source = spec.rule(&rule.rule).map_or("", |r| r.source);
        let violation = violations.iter().find(|v| Some(v.id) == rule.violated).cloned();
        let class = if violation.is_some() { "violated" } else { "holds" };
        html! {
            <li {class}>
                <details open={violation.is_some() || spec.rules.len() <= RULES_OPEN}>
                    <summary>
                        <b><span aria-hidden="true">{ if violation.is_some() { "✕ " } else { "✓ " } }</span>
                            if violation.is_none() && rule.rule == STUCK { { "not " } }{ &rule.rule }</b>
                        <span class="sr">{ if violation.is_some() { " violated" } else { " holds" } }</span>
                    </summary>
                    if let Some(v) = violation {
                        <FailureSteps model={props.model.clone()} violation={v.clone()} on={props.on.clone()} />
                        { show(v.events.last().copied().unwrap_or(v.id), &props.on) }
                    }
                    <p class="rule">{ explained(says) }<em>{ format!(" {source}") }</em></p>
                </details>
            </li>
        }
    };
    html! {
        <section class="card rules">
            <h2>{ if violations.is_empty() { "All rules hold" } else { "A rule is violated" } }</h2>
            <ul>{ for s.frame().rules.iter().map(row) }</ul>
            <button class="link" onclick={props.on.reform(|_: MouseEvent| Command::Tab(Tab::Rules))}>{ "break a rule on purpose" }</button>
            <button class="link" onclick={props.on.reform(|_: MouseEvent| Command::Tab(Tab::Explore))}>{ "search for a failing run" }</button>
        </section>
    }
}

fn show(event: u32, on: &Callback<Command>) -> Html {
    let on = on.clone();
    let onclick = Callback::from(move |_: MouseEvent| {
        on.emit(Command::SeekEvent(event));
        on.emit(Command::Choose(None));
        on.emit(Command::Choose(Some(event)));
    });
    html! { <button class="link" {onclick}>{ format!("show event {event}") }</button> }
}
