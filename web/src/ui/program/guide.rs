//! The current step of the guide "Build it yourself".

use super::render_inline_code;
use lightcone_labs::program::guide::{self, STEPS};
use lightcone_model::Model;
use lightcone_model::features::program::ProgramCommand;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub step: usize,
    pub text: AttrValue,
    pub model: Model,
    pub has_error: bool,
    pub on_command: Callback<ProgramCommand>,
}

#[component]
pub(super) fn GuideStep(props: &Props) -> Html {
    let session = props.model.get();
    let step = props.step;

    // The step is passed if playback and simulation have both reached the end, and all rules hold.
    let run = session.run();
    let until_us = run.scenario().until_us;
    let violation = run.violations().into_iter().next();
    let has_ended = session.player.playback.view_us() >= until_us as f64;
    let unchecked = run.unchecked_rules().into_iter().next();
    let is_simulated = run.interruption().is_none() || run.now_us() >= until_us;
    let is_complete = has_ended && is_simulated;
    let passed = is_complete && violation.is_none() && unchecked.is_none() && !props.has_error;
    let status = match violation {
        _ if props.has_error => "Fix the error that is marked in the code.".into(),
        Some(violation) => format!("Not yet: {}", violation.explain),
        None if !has_ended => "Play the run to its end to check this step.".into(),
        None if let Some(unchecked) = unchecked => format!("Not checked: {}.", unchecked.reason),
        None if !is_complete => "Checking…".into(),
        None if step == STEPS => "✓ All rules hold. You have built Ricart–Agrawala.".into(),
        None => "✓ All rules hold.".to_string(),
    };

    let go_to_step = |step: usize| {
        let text = props.text.clone();
        props
            .on_command
            .reform(move |_| ProgramCommand::Edit(guide::with_checks_for_step(&text, step)))
    };
    let mut paragraphs = guide::instruction(step).split("\n\n");
    html! {
        <section class="program-step" aria-label="Build it yourself">
            <h3>
                { format!("Step {step} of {STEPS}. ") }
                { paragraphs.next().map(render_inline_code) }
            </h3>
            for paragraph in paragraphs {
                <p>{ render_inline_code(paragraph) }</p>
            }
            <p role="status" class={classes!(passed.then_some("passed"))}>{ status }</p>
            <div class="group wrap">
                <button disabled={step == 1} onclick={go_to_step(step - 1)}>
                    { "Previous step" }
                </button>
                <button
                    onclick={props
                        .on_command
                        .reform(move |_| ProgramCommand::Edit(guide::solution(step)))}
                >
                    { "Show solution" }
                </button>
                if step < STEPS {
                    <button class="primary" disabled={!passed} onclick={go_to_step(step + 1)}>
                        { "Next step" }
                    </button>
                }
            </div>
        </section>
    }
}
