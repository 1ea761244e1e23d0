//! What follows the last step: a guide's results, or the form for handing in an assignment.

use crate::ui::controls::{TextField, send};
use lightcone_base::format::pluralize;
use lightcone_guides::GuideTask;
use lightcone_guides::submission::Submission;
use lightcone_labs::BUILT_IN;
use lightcone_model::features::guide::{GuideCommand, GuidePlayer, StepOutcome, next_lab};
use lightcone_model::persistence::work::EVICTION_WARNING;
use yew::prelude::*;

pub(super) fn render_results(player: &GuidePlayer, on_command: &Callback<GuideCommand>) -> Html {
    let steps = &player.guide.steps;
    let outcomes = &player.results.outcomes;
    let graded_steps =
        (0..steps.len()).filter(|&i| steps[i].question.is_some() || steps[i].check.is_some());
    let (correct, to_review): (Vec<usize>, Vec<usize>) =
        graded_steps.partition(|&i| outcomes[i] == StepOutcome::Right);
    let retry = |&i: &usize| retry_item(player, i, on_command);
    let total = correct.len() + to_review.len();
    html! {
        <div class="ending">
            <p>
                { if total == 0 {
                    "You have finished this guide.".into()
                } else {
                    format!("You got {} of {total} right.", correct.len())
                } }
            </p>
            if !correct.is_empty() {
                <ul aria-label="What you got right">
                    { for correct
                        .iter()
                        .map(|&i| html! { <li class="tick">{ &steps[i].title }</li> }) }
                </ul>
            }
            if !to_review.is_empty() {
                <h3>{ "Read again" }</h3>
                <ul aria-label="Read again">{ for to_review.iter().map(retry) }</ul>
            }
            if let Some(lab) = next_lab(BUILT_IN, player) {
                <button class="primary" onclick={send(on_command, GuideCommand::Start(lab.id))}>
                    { format!("Next lab: {}", lab.title) }
                </button>
            } else {
                <button class="primary" onclick={send(on_command, GuideCommand::Tour)}>
                    { "Review all labs in the tour" }
                </button>
            }
        </div>
    }
}

/// A link back to step `i`, which was missed or skipped.
fn retry_item(player: &GuidePlayer, i: usize, on_command: &Callback<GuideCommand>) -> Html {
    html! {
        <li>
            <button class="link" onclick={send(on_command, GuideCommand::Retry(i))}>
                { &player.guide.steps[i].title }
            </button>
            if player.results.outcomes[i] != StepOutcome::Missed {
                <small>{ " (skipped)" }</small>
            }
        </li>
    }
}

pub(super) fn render_submission_form(
    player: &GuidePlayer,
    answer: &Submission,
    on_command: &Callback<GuideCommand>,
) -> Html {
    let tasks = player
        .guide
        .tasks()
        .zip(&answer.solutions)
        .map(|(task, solution)| render_task(player, task, solution.is_some(), on_command));
    let disabled = answer.name.trim().is_empty();
    html! {
        <div class="ending">
            <ul aria-label="Tasks">{ for tasks }</ul>
            <p>
                { "Enter your name, then give the file or the link to your lecturer. This page \
                 does not send anything." }
            </p>
            <p>{ EVICTION_WARNING }</p>
            <label>
                { "Your name" }
                <TextField
                    name="Your name"
                    autocomplete="name"
                    maxlength="100"
                    value={answer.name.clone()}
                    is_prose=true
                    on_input={on_command.reform(GuideCommand::SetStudentName)}
                />
            </label>
            <div class="group wrap">
                <button
                    class={(!disabled).then_some("primary")}
                    {disabled}
                    onclick={send(on_command, GuideCommand::SaveAnswer)}
                >
                    { "Save answer file" }
                </button>
                <button {disabled} onclick={send(on_command, GuideCommand::CopyAnswer)}>
                    { "Copy answer link" }
                </button>
            </div>
        </div>
    }
}

fn render_task(
    player: &GuidePlayer,
    task: GuideTask<'_>,
    has_solution: bool,
    on_command: &Callback<GuideCommand>,
) -> Html {
    let GuideTask {
        step_index: i,
        step,
        check,
    } = task;
    let (class, state) = match player.task_program(i) {
        Some((program, task)) if program.has_passed(task) => ("tick", "solved"),
        Some((program, _)) if program.source.is_some() => {
            ("cross", "included, but has not passed the tests")
        }
        _ if has_solution => ("tick", "solved"),
        _ => ("cross", "not solved"),
    };
    html! {
        <li {class}>
            <button class="link" onclick={send(on_command, GuideCommand::GoToStep(i))}>
                { &step.title }
            </button>
            <small>
                { format!(" ({state}, worth {})", pluralize(check.points, "point", "points")) }
            </small>
        </li>
    }
}
