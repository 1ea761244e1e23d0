//! The panel that searches for a run that breaks a rule.

use super::result::SearchResult;
use crate::ui::challenge::ChallengeCards;
use crate::ui::controls::{TextField, event_value, select_option, send};
use lightcone_base::format::{identifier_to_words, with_thousands};
use lightcone_engine::explore::{Condition, Fault, describe_search_scope};
use lightcone_model::Model;
use lightcone_model::features::challenge::ChallengeState;
use lightcone_model::features::explore::{ExploreCommand, Explorer, SearchMode, SearchStatus};
use lightcone_model::page::command::Command;
use lightcone_model::page::jobs::FAULTS_MAX;
use lightcone_model::session::Session;
use yew::prelude::*;

/// Options for the maximum number of runs.
const MAX_RUNS_OPTIONS: [u64; 5] = [100, 1_000, 10_000, 100_000, 1_000_000];
/// Options for the maximum faults per run.
const MAX_FAULTS_OPTIONS: [u32; 7] = [0, 1, 2, 3, 5, 10, FAULTS_MAX];

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub explorer: Model<Explorer>,
    pub challenge: Model<ChallengeState>,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn ExplorePanel(props: &Props) -> Html {
    let s = props.model.get();
    let explorer = props.explorer.get();
    let command = props.on_command.reform(Command::Explore);
    let is_running = explorer.is_running();
    let faults = explorer.faults(&s);
    let is_violated = s.run().is_violated();
    html! {
        <div class="explore">
            if explorer.status != SearchStatus::Idle {
                <SearchResult
                    explorer={props.explorer.clone()}
                    other_lab_title={explorer.other_lab_title(&s)}
                    is_out_of_date={explorer.is_out_of_date(&s)}
                    highlighted_step={s.view.pinned_explanation(&s.document).cloned()}
                    on_command={command.clone()}
                />
            }
            <div
                class="asked"
            >
                <p class="says">
                    { "Search many runs in the background for a violation. The failing run is \
                     then reduced to a minimal example." }
                </p>
                <div class="start">
                    { render_strategy_controls(&explorer, is_running, &command) }
                    <button
                        class="primary"
                        disabled={is_running}
                        onclick={send(&command, ExploreCommand::Start)}
                    >
                        { "Start" }
                    </button>
                    if is_violated {
                        <button
                            disabled={is_running}
                            title="Remove everything from this run that is not needed for the \
                                   violation"
                            onclick={send(&command, ExploreCommand::Shrink)}
                        >
                            { "Minimise this run" }
                        </button>
                    }
                </div>
                <details class="fold">
                    <summary>{ "Choose rules, switches and faults" }</summary>
                    { render_rule_options(&s, &explorer, is_running, &command) }
                    if !s.lab().spec().switches.is_empty() {
                        { render_switch_options(&s, &explorer, is_running, &command) }
                    }
                    if explorer.mode == SearchMode::Random {
                        { render_fault_options(&explorer, &faults, is_running, &command) }
                        for limit in describe_search_scope(s.lab().spec()) {
                            <p class="says">{ limit }</p>
                        }
                    }
                </details>
            </div>
            <ChallengeCards
                model={props.model.clone()}
                challenge={props.challenge.clone()}
                on_command={&props.on_command}
            />
        </div>
    }
}

/// A check box with the tooltip `description`, disabled if `disabled`.
fn checkbox(
    name: &'static str,
    description: &'static str,
    checked: bool,
    disabled: bool,
    onchange: Callback<Event>,
) -> Html {
    html! {
        <label class="switch" title={description}>
            <input type="checkbox" {checked} {disabled} {onchange} />
            <span>{ identifier_to_words(name) }</span>
        </label>
    }
}

/// Controls for the search strategy and the number of runs.
fn render_strategy_controls(
    e: &Explorer,
    disabled: bool,
    on_command: &Callback<ExploreCommand>,
) -> Html {
    let on_strategy = on_command.reform(|e: Event| {
        let index = event_value(&e).parse().unwrap_or(0_usize);
        ExploreCommand::SetMode(
            SearchMode::ALL
                .get(index)
                .map_or(SearchMode::Random, |(source, _)| *source),
        )
    });
    let source = |(i, (source, name)): (usize, &(SearchMode, &'static str))| {
        select_option(i, *source == e.mode, *name)
    };
    let current = e.max_runs;
    let runs = on_command.reform(move |e: Event| {
        ExploreCommand::SetMaxRuns(event_value(&e).parse().unwrap_or(current))
    });
    let count = |n: &u64| select_option(n, *n == e.max_runs, with_thousands(*n));
    html! {
        <div class="source">
            <label>
                <span>{ "Try" }</span>
                <select {disabled} onchange={on_strategy}>
                    { for SearchMode::ALL.iter().enumerate().map(source) }
                </select>
            </label>
            if e.mode != SearchMode::Systematic {
                <label>
                    <span>{ "Maximum runs" }</span>
                    <select {disabled} onchange={runs}>
                        { for MAX_RUNS_OPTIONS.iter().map(count) }
                    </select>
                </label>
            }
        </div>
    }
}

fn render_rule_options(
    s: &Session,
    e: &Explorer,
    disabled: bool,
    on_command: &Callback<ExploreCommand>,
) -> Html {
    let has_condition = !e.condition.trim().is_empty();
    let row = |rule: &'static lightcone_spec::Rule| {
        let command = send(on_command, ExploreCommand::ToggleRule(rule.name));
        checkbox(
            rule.name,
            rule.says,
            e.checks_rule(s, rule.name),
            disabled || has_condition,
            command,
        )
    };
    let current = e.condition.clone();
    let spec = s.lab().spec();
    let on_preset = on_command.reform(move |e: Event| {
        let and = if current.trim().is_empty() {
            ""
        } else {
            " and "
        };
        ExploreCommand::SetCondition(format!("{}{and}{}", current.trim(), event_value(&e)))
    });
    let preset_option = |(text, description): (String, String)| {
        html! {
            <option value={text}>{ description }</option>
        }
    };
    html! {
        <fieldset class="many">
            <legend>{ "Rules to check" }</legend>
            <div class="boxes calm">{ for spec.rules.iter().map(row) }</div>
            if e.mode != SearchMode::Systematic {
                <div class="own">
                    <label>
                        <span>{ "Or a condition" }</span>
                        <TextField
                            name="Or a condition"
                            value={e.condition.clone()}
                            {disabled}
                            is_transient=true
                            on_input={on_command.reform(ExploreCommand::SetCondition)}
                            title="Combine preset conditions and rule names using “and”, “or”, \
                                   “not” and parentheses. After “and”, you can add “within 300 \
                                   ms”."
                        />
                    </label>
                    <select
                        key={e.condition.clone()}
                        aria-label="Add a preset condition"
                        {disabled}
                        onchange={on_preset}
                    >
                        { select_option("", true, "Add a preset…") }
                        { for Condition::examples(spec).into_iter().map(preset_option) }
                    </select>
                </div>
            }
        </fieldset>
    }
}

fn render_switch_options(
    s: &Session,
    e: &Explorer,
    disabled: bool,
    on_command: &Callback<ExploreCommand>,
) -> Html {
    let enabled = e.switches(s);
    let row = |switch: &'static lightcone_spec::Switch| {
        let command = send(on_command, ExploreCommand::ToggleSwitch(switch.name));
        checkbox(
            switch.name,
            switch.says,
            enabled.contains(&switch.name),
            disabled,
            command,
        )
    };
    html! {
        <fieldset class="many">
            <legend>{ "Switches" }</legend>
            <div class="boxes">{ for s.lab().spec().switches.iter().map(row) }</div>
        </fieldset>
    }
}

fn render_fault_options(
    e: &Explorer,
    allowed: &[Fault],
    disabled: bool,
    on_command: &Callback<ExploreCommand>,
) -> Html {
    let row = |fault: Fault| {
        let command = send(on_command, ExploreCommand::ToggleFault(fault));
        checkbox(
            fault.name(),
            fault.description(),
            allowed.contains(&fault),
            disabled,
            command,
        )
    };
    let on_max_faults =
        on_command.reform(|e: Event| ExploreCommand::SetMaxFaults(event_value(&e).parse().ok()));
    let count = |n: &u32| select_option(n, Some(*n) == e.max_faults, n);
    html! {
        <fieldset class="many">
            <legend>{ "Allowed faults" }</legend>
            <div class="boxes calm">{ for Fault::ALL.into_iter().map(row) }</div>
            <label class="most">
                <span>{ "Maximum per run" }</span>
                <select {disabled} onchange={on_max_faults}>
                    { select_option("any", e.max_faults.is_none(), "Random") }
                    { for MAX_FAULTS_OPTIONS.iter().map(count) }
                </select>
            </label>
        </fieldset>
    }
}
