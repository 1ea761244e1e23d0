//! The lab's rules and whether they hold.

use crate::ui::controls::{ControlProps, send};
use crate::ui::explore::FailureSteps;
use crate::ui::forms::SwitchesPanel;
use crate::ui::glossary::with_glossary_terms;
use crate::ui::screen::SectionProps;
use lightcone_base::format::{capitalised, pluralize};
use lightcone_engine::{RulesVerdict, Run, ViolationReport, eventual_violation};
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::{ScreenCommand, Tool};
use lightcone_model::session::{Session, ViewCommand};
use lightcone_protocol::UncheckedRule;
use lightcone_trace::frame::RuleFrame;
use yew::prelude::*;

/// With more rules, those that hold are collapsed.
const EXPANDED_RULES_MAX: usize = 2;

/// The only rule that is named after its violation.
const STUCK_RULE: &str = "stuck";

#[component]
pub(crate) fn RulesSection(props: &SectionProps) -> Html {
    let s = props.model.get();
    let model = &props.model;
    let on_command = &props.frame.on_command;
    let (sign, summary) = rules_summary(s.run());
    let can_break = !s.run().is_violated() && !s.lab().spec().switches.is_empty();
    let rules = deferred!(<RuleList model={model.clone()} {on_command} />);
    let switches = deferred!(<SwitchesPanel model={model.clone()} {on_command} />);
    let content = html! {
        if props.frame.is_expanded {
            { rules }
            { switches }
        }
    };
    let heading = html! {
        <>
            <span class={sign} aria-hidden="true" />
            <span>{ summary }</span>
        </>
    };
    props.frame.render(
        "Rules",
        heading,
        [if can_break { "Break one…" } else { "Details" }, "Less"],
        content,
    )
}

#[component]
fn RuleList(props: &ControlProps) -> Html {
    let s = props.model.get();
    let spec = s.lab().spec();
    let violations = s.run().violations();
    let unchecked = s.run().unchecked_rules();
    let broken_assumptions = s.run().broken_assumptions();
    let eventual = eventual_violation(s.run());
    let row = |rule: &RuleFrame| {
        let violation = violations.iter().find(|v| Some(v.id) == rule.violated);
        let skipped = unchecked.iter().find(|skipped| skipped.rule == rule.rule);
        render_rule(props, &s, rule, violation, skipped)
    };

    let (shown, others): (Vec<_>, Vec<_>) = s
        .frame()
        .rules
        .iter()
        .partition(|rule| rule.violated.is_some() || spec.rules.len() <= EXPANDED_RULES_MAX);
    html! {
        <div class="rule-list">
            for assumption in broken_assumptions {
                <p class="assumption">{ &assumption.explain }</p>
            }
            if let Some(rule) = eventual {
                <p class="assumption">
                    { format!(
                        "The rule “{}” is violated. Waiting longer would not help. To see that, \
                         clear all faults and run until idle.",
                        spec.plain_name(rule),
                    ) }
                </p>
            }
            <ul>
                { for shown.into_iter().map(row) }
            </ul>
            if !others.is_empty() {
                <details class="fold">
                    <summary>
                        { collapsed_rules_label(
                            others.len(),
                            unchecked.len(),
                            !violations.is_empty(),
                        ) }
                    </summary>
                    <ul>{ for others.into_iter().map(row) }</ul>
                </details>
            }
            <button
                class="link"
                onclick={send(&props.on_command, ScreenCommand::OpenTool(Some(Tool::Explore)))}
            >
                { "Search for a failing run" }
            </button>
        </div>
    }
}

fn render_rule(
    props: &ControlProps,
    s: &Session,
    rule: &RuleFrame,
    violation: Option<&ViolationReport>,
    unchecked: Option<&UncheckedRule>,
) -> Html {
    let spec = s.lab().spec();
    let description = spec.rule(&rule.rule).map_or("", |r| r.says);
    let source = spec.rule(&rule.rule).map_or("", |r| r.source);
    let (class, symbol, verdict) = rule_status(
        violation.is_some(),
        unchecked.is_none(),
        s.run().broken_assumptions().is_empty(),
    );
    html! {
        <li {class}>
            <details open={violation.is_some() || spec.rules.len() <= EXPANDED_RULES_MAX}>
                <summary>
                    <b>
                        <span aria-hidden="true">{ symbol }</span>
                        if violation.is_none() && rule.rule == STUCK_RULE {
                            { "Not stuck" }
                        } else {
                            { capitalised(&spec.plain_name(&rule.rule)) }
                        }
                    </b>
                    { verdict }
                </summary>
                if let Some(v) = violation {
                    <FailureSteps
                        model={props.model.clone()}
                        violation={v.clone()}
                        on_command={&props.on_command}
                    />
                    { show_event_link(
                        v.events.last().copied().unwrap_or(v.id),
                        &props.on_command,
                    ) }
                }
                if let Some(UncheckedRule { reason, .. }) = unchecked {
                    <p>{ format!("Not checked: {reason}.") }</p>
                }
                <p class="rule">
                    { with_glossary_terms(description) }
                    <em>{ format!(" {source}") }</em>
                </p>
            </details>
        </li>
    }
}

/// The CSS class of a sign for the state of all rules, and a heading.
pub(crate) fn rules_summary(run: &Run) -> (Option<&'static str>, &'static str) {
    match RulesVerdict::of(run) {
        RulesVerdict::Violated => (Some("cross"), "A rule is violated"),
        RulesVerdict::ViolatedInTheEnd(_) => (Some("cross"), "A rule will be violated"),
        RulesVerdict::AssumptionBroken => (None, "An assumption is broken"),
        RulesVerdict::Incomplete => (None, "No violation so far"),
        RulesVerdict::AllHold => (Some("tick"), "All rules hold"),
    }
}

fn collapsed_rules_label(collapsed: usize, unchecked: usize, has_violation: bool) -> String {
    let rules = if has_violation {
        pluralize(collapsed as u64, "other rule", "other rules")
    } else {
        format!("{collapsed} rules")
    };
    if unchecked == 0 {
        format!("Show {rules}")
    } else {
        format!("Show {rules} ({unchecked} not checked)")
    }
}

fn show_event_link(event: u32, on_command: &Callback<Command>) -> Html {
    html! {
        <button class="link" onclick={send(on_command, ViewCommand::Select(Some(event)))}>
            { "Go to the event" }
        </button>
    }
}

/// A rule's class, symbol and verdict.
fn rule_status(
    is_violated: bool,
    is_checked: bool,
    assumptions_hold: bool,
) -> (&'static str, &'static str, Html) {
    let spoken = |text: &str| {
        html! {
            <span class="sr">{ text }</span>
        }
    };
    match (is_violated, is_checked, assumptions_hold) {
        (true, ..) => ("violated", "✕ ", spoken(" violated")),
        (_, false, _) => ("unchecked", "– ", " (not checked)".into()),
        (.., false) => ("unchecked", "– ", " (not violated)".into()),
        _ => ("holds", "✓ ", spoken(" holds")),
    }
}
