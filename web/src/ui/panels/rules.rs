//! The lab's rules and whether they hold.

use super::about::with_view_links;
use super::explore::FailureSteps;
use crate::model::Model;
use crate::model::command::{Command, Tab};
use crate::ui::words::explained;
use lightcone_core::base::words::{counted, spaced};
use yew::prelude::*;

/// With more rules, those that hold are collapsed.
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
                            if violation.is_none() && rule.rule == STUCK { { "not " } }{ spaced(&rule.rule) }</b>
                        <span class="sr">{ if violation.is_some() { " violated" } else { " holds" } }</span>
                    </summary>
                    if let Some(v) = violation {
                        <FailureSteps model={props.model.clone()} violation={v.clone()} on={props.on.clone()} />
                        { show(v.events.last().copied().unwrap_or(v.id), &props.on) }
                    }
                    <p class="rule">{ with_view_links(&s, says, explained, &props.on) }<em>{ format!(" {source}") }</em></p>
                </details>
            </li>
        }
    };
    let (shown, others): (Vec<_>, Vec<_>) =
        s.frame().rules.iter().partition(|rule| rule.violated.is_some() || spec.rules.len() <= RULES_OPEN);
    html! {
        <section class="card rules">
            <h2>{ if violations.is_empty() { "All rules hold" } else { "A rule is violated" } }</h2>
            <ul>{ for shown.into_iter().map(row) }</ul>
            if !others.is_empty() {
                <details class="fold">
                    <summary>{ format!("Show {}", counted(others.len() as u64, "rule that holds", "rules that hold")) }</summary>
                    <ul>{ for others.into_iter().map(row) }</ul>
                </details>
            }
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
