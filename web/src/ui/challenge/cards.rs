//! The challenge cards.

use crate::ui::controls::send;
use crate::ui::glossary::with_glossary_terms;
use lightcone_base::format::{identifier_to_words, pluralize};
use lightcone_model::Model;
use lightcone_model::features::challenge::{
    ActiveChallenge, ChallengeCommand, ChallengeState, HINTS_MAX, ReferenceSolution,
    challenge_switches,
};
use lightcone_model::page::command::Command;
use lightcone_spec::Switch;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub challenge: Model<ChallengeState>,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn ChallengeCards(props: &Props) -> Html {
    let s = props.model.get();
    let c = props.challenge.get();
    let lab = s.lab();
    let on_command = props.on_command.reform(Command::Challenge);
    let all: Vec<_> = challenge_switches(lab).collect();
    let done = all
        .iter()
        .filter(|card| c.is_solved(lab.spec().id, card.name))
        .count();
    let active = c.active.as_ref().filter(|t| t.lab == lab.spec().id);
    let card =
        |switch: &&'static Switch| render_card(switch, lab.spec().id, &c, active, &on_command);

    html! {
        <section class="cards" hidden={all.is_empty()} aria-label="Challenges">
            <h3>{ "Challenges" }</h3>
            <p class="says">
                { format!(
                    "Each card turns off one rule of the protocol. Use requests, crashes, \
                     delays and partitions to cause a failure, and the checks will report it. \
                     Or leave the rule in force and show that it is needed. {done} of {} done.",
                    all.len()
                ) }
            </p>
            <ul>{ for all.iter().map(card) }</ul>
        </section>
    }
}

/// The challenge for one switch. `active` is the lab's running challenge, whichever card has it.
fn render_card(
    switch: &'static Switch,
    lab_id: &'static str,
    state: &ChallengeState,
    active: Option<&ActiveChallenge>,
    on_command: &Callback<ChallengeCommand>,
) -> Html {
    let name = switch.name;
    let solved = state.is_solved(lab_id, name);
    let needed = state.is_reverse_solved(lab_id, name);
    let active = active.filter(|t| t.switch.name == name);
    html! {
        <li key={name} class={classes!("task-card", solved.then_some("solved"))}>
            <p>
                <b>{ if solved { "✓ " } else { "" } }{ identifier_to_words(name) }</b>
                if solved {
                    <span class="sr">{ " solved" }</span>
                }
                if needed {
                    <span class="needed">{ " ✓ needed" }</span>
                }
            </p>
            <p>{ with_glossary_terms(switch.says) }</p>
            { active.map(render_status_and_hints).unwrap_or_default() }
            <div class="group wrap">
                <button onclick={send(on_command, ChallengeCommand::Start(name))}>
                    { if active.is_some_and(|t| !t.is_reverse) { "Restart" } else { "Try it" } }
                </button>
                <button
                    title="Keep the rule in force, and find a run that passes with it but \
                           fails without it."
                    onclick={send(on_command, ChallengeCommand::StartReverse(name))}
                >
                    { if active.is_some_and(|t| t.is_reverse) {
                        "Restart"
                    } else {
                        "Show the rule is needed"
                    } }
                </button>
                if let Some(t) = active {
                    { render_challenge_buttons(t, on_command) }
                }
            </div>
        </li>
    }
}

fn render_challenge_buttons(
    active: &ActiveChallenge,
    on_command: &Callback<ChallengeCommand>,
) -> Html {
    html! {
        <>
            if active.is_reverse {
                <button
                    class="primary"
                    onclick={send(on_command, ChallengeCommand::ReplayWithoutRule)}
                >
                    { "Replay without the rule" }
                </button>
            }
            if active.hints_given < HINTS_MAX {
                <button onclick={send(on_command, ChallengeCommand::Hint)}>
                    { if active.hints_given == 0 { "Show hint" } else { "Next hint" } }
                </button>
            }
            if matches!(active.reference_solution, ReferenceSolution::Ready(..)) {
                <button onclick={send(on_command, ChallengeCommand::OpenReferenceSolution)}>
                    { "Open the computer’s solution" }
                </button>
            }
            <button
                onclick={send(on_command, ChallengeCommand::Leave)}
            >
                { "Close" }
            </button>
        </>
    }
}

/// The challenge's status and the hints so far.
fn render_status_and_hints(active: &ActiveChallenge) -> Html {
    let rule = lightcone_labs::find(active.lab).and_then(|lab| lab.spec().rule(active.switch.rule));
    html! {
        <>
            if let Some((rule, actions)) = &active.violation {
                <p class="done" role="status">{ describe_success(active, rule, *actions) }</p>
            } else if active.is_reverse {
                <p class="open">
                    { "The rule is in force in this run. Add actions that would cause a \
                     violation without it." }
                </p>
            } else {
                <p class="open">{ "In progress" }</p>
            }
            if active.hints_given > 0 {
                if let Some(rule) = rule {
                    <p class="clue">
                        <b>
                            { format!(
                                "The rule to violate is “{}”. ",
                                identifier_to_words(rule.name)
                            ) }
                        </b>
                        { with_glossary_terms(rule.says) }
                    </p>
                }
            }
            if active.hints_given > 1 {
                if let Some((hint, kinds)) = active.demo_hint() {
                    <p class="clue">
                        <b>{ format!("Actions to try: {}. ", kinds.join(", ")) }</b>
                        { with_glossary_terms(hint) }
                    </p>
                }
            }
            if active.hints_given >= HINTS_MAX {
                { render_reference_solution(&active.reference_solution) }
            }
        </>
    }
}

fn render_reference_solution(solution: &ReferenceSolution) -> Html {
    match solution {
        ReferenceSolution::NotRequested => html! {},
        ReferenceSolution::Shrinking => {
            html! {
                <p class="clue">{ "The computer is minimising its solution…" }</p>
            }
        }
        ReferenceSolution::Failed(error) => {
            html! {
                <p class="clue">{ format!("The computer found no solution. {error}") }</p>
            }
        }
        ReferenceSolution::Ready(failing_run, actions) => html! {
            <div class="clue">
                <b>
                    { format!(
                        "The computer’s minimal example violates “{}” like this:",
                        identifier_to_words(&failing_run.rule)
                    ) }
                </b>
                <ol>{ for actions.iter().map(|action| html! { <li>{ action.clone() }</li> }) }</ol>
            </div>
        },
    }
}

fn describe_success(active: &ActiveChallenge, rule: &str, actions: usize) -> String {
    let rule = identifier_to_words(rule);
    if active.is_reverse {
        format!(
            "Your run passes with the rule but violates “{rule}” without it, so the rule is needed."
        )
    } else {
        let actions = pluralize(actions as u64, "action", "actions");
        format!("You violated “{rule}” with {actions}.")
    }
}
