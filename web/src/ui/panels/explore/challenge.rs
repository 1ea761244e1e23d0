//! The cards “Make it go wrong yourself”.

use crate::model::Model;
use crate::model::command::Command;
use crate::model::work::challenge::{Challenge, ChallengeCommand, HINTS_MAX, Machine, Taken, cards};
use crate::ui::words::explained;
use lightcone_core::labs;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub model: Model,
    pub challenge: Model<Challenge>,
    pub on: Callback<Command>,
}

#[component]
pub(super) fn Cards(props: &Props) -> Html {
    let (s, c) = (props.model.get(), props.challenge.get());
    let (lab, on) = (s.lab(), props.on.reform(Command::Challenge));
    let all: Vec<_> = cards(lab).collect();
    let done = all.iter().filter(|card| c.is_solved(lab.spec().id, card.name)).count();
    let taken = c.taken.as_ref().filter(|t| t.lab == lab.spec().id);
    let card = |switch: &&'static lightcone_core::tables::Switch| {
        let name = switch.name;
        let solved = c.is_solved(lab.spec().id, name);
        let needed = c.is_needed(lab.spec().id, name);
        let taken = taken.filter(|t| t.switch.name == name);
        html! {
            <li key={name} class={classes!("task-card", solved.then_some("solved"))}>
                <p><b>{ if solved { "✓ " } else { "" } }{ name }</b>
                    if solved { <span class="sr">{ " solved" }</span> }
                    if needed { <span class="needed">{ " ✓ needed" }</span> }
                </p>
                <p>{ explained(switch.says) }</p>
                { taken.map(about).unwrap_or_default() }
                <div class="group wrap">
                    <button onclick={on.reform(move |_: MouseEvent| ChallengeCommand::Try(name))}>{ if taken.is_some_and(|t| !t.holds) { "Begin anew" } else { "Try it" } }</button>
                    <button title="The rule holds. Find a run that goes well with it and wrong without it."
                        onclick={on.reform(move |_: MouseEvent| ChallengeCommand::Need(name))}>{ if taken.is_some_and(|t| t.holds) { "Begin anew" } else { "Show the rule is needed" } }</button>
                    if let Some(t) = taken { { buttons(t, &on) } }
                </div>
            </li>
        }
    };
    html! {
        <section class="cards" aria-label="Make it go wrong yourself">
            <h3>{ "Make it go wrong yourself" }</h3>
            <p class="says">{ format!("Each card breaks one rule of the protocol. Send requests, crash, delay, cut: bring the damage about, and the checks will say so. Or leave the rule in force and show that it is needed. {done} of {} done.", all.len()) }</p>
            <ul>{ for all.iter().map(card) }</ul>
        </section>
    }
}

fn buttons(t: &Taken, on: &Callback<ChallengeCommand>) -> Html {
    html! {
        <>
            if t.holds {
                <button class="primary" onclick={on.reform(|_: MouseEvent| ChallengeCommand::Without)}>{ "The same run without the rule" }</button>
            }
            if t.hints < HINTS_MAX {
                <button onclick={on.reform(|_: MouseEvent| ChallengeCommand::Hint)}>{ if t.hints == 0 { "A hint" } else { "Another hint" } }</button>
            }
            if matches!(t.machine, Machine::Small(..)) {
                <button onclick={on.reform(|_: MouseEvent| ChallengeCommand::Compare)}>{ "Open the machine’s run" }</button>
            }
            <button onclick={on.reform(|_: MouseEvent| ChallengeCommand::Leave)}>{ "Lay it aside" }</button>
        </>
    }
}

/// The challenge's status and the hints so far.
fn about(t: &Taken) -> Html {
    let rule = labs::find(t.lab).and_then(|lab| lab.spec().rule(t.switch.rule));
    html! {
        <>
            if let Some((rule, acts)) = &t.broke {
                <p class="done" role="status">{ if t.holds {
                    format!("Your run goes well; without the rule the same run breaks {rule}. So it is needed.")
                } else {
                    format!("{rule} broke by what you did, with {acts} {}.", if *acts == 1 { "act" } else { "acts" })
                } }</p>
            } else if t.holds {
                <p class="open">{ "The rule holds in the open run. Do something that would go wrong without it." }</p>
            } else {
                <p class="open">{ "Open now: do something to it." }</p>
            }
            if t.hints > 0 {
                if let Some(rule) = rule { <p class="clue"><b>{ format!("The rule to break is {}. ", rule.name) }</b>{ explained(rule.says) }</p> }
            }
            if t.hints > 1 {
                if let Some((watch, kinds)) = t.way() {
                    <p class="clue"><b>{ format!("It can be done with {}. ", kinds.join(", ")) }</b>{ explained(watch) }</p>
                }
            }
            if t.hints >= HINTS_MAX { { machine(&t.machine) } }
        </>
    }
}

fn machine(machine: &Machine) -> Html {
    match machine {
        Machine::Unasked => html! {},
        Machine::Asked => html! { <p class="clue">{ "The machine makes its own run as small as it can …" }</p> },
        Machine::Failed(what) => html! { <p class="clue">{ format!("The machine has no run of its own. {what}") }</p> },
        Machine::Small(bad, acts) => html! {
            <div class="clue">
                <b>{ format!("The machine’s smallest run breaks {} so:", bad.rule) }</b>
                <ol>{ for acts.iter().map(|act| html! { <li>{ act.clone() }</li> }) }</ol>
            </div>
        },
    }
}
