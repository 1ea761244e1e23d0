//! A guide's step beside the diagram.

use super::question::QuestionForm;
use super::results::{render_results, render_submission_form};
use super::task::render_task;
use crate::ui::controls::send;
use lightcone_model::Model;
use lightcone_model::features::guide::{
    GuideCommand, GuidePlayer, GuideSource, SharedGuidePlayer, TOUR,
};
use lightcone_model::page::command::Command;
use lightcone_model::session::Session;
use lightcone_spec::LabSpec;
use web_sys::Element;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub player: SharedGuidePlayer,
    pub is_presentation: bool,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn GuidePanel(props: &Props) -> Html {
    let s = props.model.get();
    let player = props.player.0.borrow();
    let on_guide_command = props.on_command.reform(Command::Guide);
    let index = player.current_step;
    let count = player.guide.steps.len();
    let step = &player.guide.steps[index];
    let heading = use_node_ref();
    {
        // Focus the new step's heading for keyboard and screen reader users.
        let heading = heading.clone();
        use_effect_with(
            (index, player.is_finished, player.guide.title.clone()),
            move |_| {
                if let Some(heading) = heading.cast::<web_sys::HtmlElement>() {
                    if let Some(card) = heading.parent_element() {
                        card.set_scroll_top(0);
                    }
                    let _ = heading.focus();
                }
            },
        );
    }
    if player.is_other_scenario_open(&s) && !player.is_finished {
        return render_other_run_notice(&player, s.lab().spec(), &on_guide_command);
    }
    let (title, body) = match &player.results.submission {
        _ if !player.is_finished => (
            step.title.as_str(),
            render_step_body(props, &player, &s, &on_guide_command),
        ),
        Some(answer) => (
            "Hand in your answer",
            render_submission_form(&player, answer, &on_guide_command),
        ),
        None => ("Your results", render_results(&player, &on_guide_command)),
    };
    html! {
        <section
            class="card guide"
            aria-label="Guide"
            tabindex={props.is_presentation.then_some("0")}
            onclick={reference_click_handler(&on_guide_command)}
        >
            <div class="guide-head">
                <span title={format!("{}\n{}", player.guide.title, player.guide.description)}>
                    { &player.guide.title }
                </span>
                if props.is_presentation {
                    { step_position_text(&player) }
                } else {
                    if !matches!(player.source, GuideSource::Builtin(_)) && !player.is_finished {
                        <button
                            class="link"
                            onclick={send(&on_guide_command, GuideCommand::CopyLink)}
                            title="Copy a link that opens this for others, without your answers"
                        >
                            { "Copy link" }
                        </button>
                    } else if matches!(player.source, GuideSource::Builtin(name) if name != TOUR) {
                        <button
                            class="link"
                            onclick={send(&on_guide_command, GuideCommand::Tour)}
                            title="Take a tour of all the labs"
                        >
                            { "Tour" }
                        </button>
                    }
                    if !player.is_finished {
                        <button
                            class="link"
                            onclick={send(
                                &on_guide_command,
                                GuideCommand::Present { enabled: true },
                            )}
                            title="Present on a projector, with large text and one-key navigation"
                        >
                            { "Present" }
                        </button>
                    }
                    { close_button(&on_guide_command) }
                }
            </div>
            <div
                class="bar"
                role="progressbar"
                aria-label="Progress"
                aria-valuemin="0"
                aria-valuemax={count.to_string()}
                aria-valuenow={(index + 1).to_string()}
            >
                <i style={format!("width:{}%", (index + 1) * 100 / count)} />
            </div>
            <h2 class="step" tabindex="-1" ref={heading}>{ title }</h2>
            { body }
            { render_footer(&player, &on_guide_command) }
        </section>
    }
}

fn step_position_text(player: &GuidePlayer) -> String {
    format!(
        "step {} of {}",
        player.current_step + 1,
        player.guide.steps.len()
    )
}

/// The step's text and its question or task.
fn render_step_body(
    props: &Props,
    player: &GuidePlayer,
    s: &Session,
    on_guide_command: &Callback<GuideCommand>,
) -> Html {
    let step = player.step();
    html! {
        <>
            { Html::from_html_unchecked(format!("<div>{}</div>", step.html).into()) }
            if player.correct_answer.is_some() {
                <QuestionForm
                    key={format!("{} {}", player.source.work_id(), player.current_step)}
                    model={props.model.clone()}
                    player={props.player.clone()}
                    on_command={on_guide_command.clone()}
                />
            }
            if let Some(check) = &step.check {
                { render_task(s, player, check, on_guide_command) }
            }
            if player.has_deviated(s) {
                <div class="alone" role="status">
                    <span>{ "You are exploring on your own." }</span>
                    <button onclick={send(on_guide_command, GuideCommand::RestoreStep)}>
                        { "Back to the guide" }
                    </button>
                </div>
            }
        </>
    }
}

fn render_footer(player: &GuidePlayer, on_guide_command: &Callback<GuideCommand>) -> Html {
    let back = if player.is_finished {
        Some(player.current_step)
    } else {
        player.current_step.checked_sub(1)
    };
    let (label, next) = match player.current_step + 1 {
        _ if player.is_finished => ("Close", GuideCommand::Leave),
        next if next < player.guide.steps.len() => ("Next", GuideCommand::GoToStep(next)),
        _ if player.guide.is_assignment => ("Hand in", GuideCommand::Finish),
        _ => ("Finish", GuideCommand::Finish),
    };
    let step = player.step();
    let highlight_next = !player.is_finished
        && (player.is_solved() || (step.question.is_none() && step.check.is_none()));
    html! {
        <div class="guide-foot">
            <button
                onclick={send(on_guide_command, GuideCommand::GoToStep(back.unwrap_or(0)))}
                disabled={back.is_none()}
            >
                { "Back" }
            </button>
            <span>
                { if player.is_finished { String::new() } else { step_position_text(player) } }
            </span>
            <button
                class={highlight_next.then_some("primary")}
                onclick={send(on_guide_command, next)}
            >
                { label }
            </button>
        </div>
    }
}

/// Replaces the step with navigation while another lab or scenario is open.
fn render_other_run_notice(
    player: &GuidePlayer,
    lab: &LabSpec,
    on_guide_command: &Callback<GuideCommand>,
) -> Html {
    let is_guide_lab = player
        .lab_at_step(player.current_step)
        .is_some_and(|step_lab| step_lab.spec().id == lab.id);
    html! {
        <section class="card guide elsewhere" aria-label="Guide">
            <div class="guide-head">
                <span>{ &player.guide.title }</span>
                { close_button(on_guide_command) }
            </div>
            <div class="alone" role="status">
                <span>{ "You are exploring on your own." }</span>
                <button onclick={send(on_guide_command, GuideCommand::RestoreStep)}>
                    { "Back to the guide" }
                </button>
                if !is_guide_lab {
                    <button onclick={send(on_guide_command, GuideCommand::Open)}>
                        { format!("Guide to {}", lab.title) }
                    </button>
                }
            </div>
        </section>
    }
}

/// Handles clicks on references to events, views and panels.
fn reference_click_handler(on_guide_command: &Callback<GuideCommand>) -> Callback<MouseEvent> {
    let on_guide_command = on_guide_command.clone();
    Callback::from(move |e: MouseEvent| {
        let element = e.target_dyn_into::<Element>();
        let Some(link) = element.and_then(|e| e.closest("button").ok().flatten()) else {
            return;
        };
        if let Some(event_ref) = link.get_attribute("data-event") {
            on_guide_command.emit(GuideCommand::SelectEvent(event_ref));
        } else if let Some(title) = link.get_attribute("data-view") {
            on_guide_command.emit(GuideCommand::ShowLabPanel(title));
        } else if let Some(panel) = link.get_attribute("data-panel") {
            on_guide_command.emit(GuideCommand::HighlightPanel(panel));
        }
    })
}

fn close_button(on_guide_command: &Callback<GuideCommand>) -> Html {
    html! {
        <button
            class="plain"
            onclick={send(on_guide_command, GuideCommand::Leave)}
            aria-label="Close the guide"
            title="Close the guide"
        >
            { "×" }
        </button>
    }
}
