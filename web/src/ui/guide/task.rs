//! A step's task and whether it is done.

use super::html_paragraph;
use super::programming::render_programming_task;
use crate::ui::controls::send;
use lightcone_base::format::pluralize;
use lightcone_guides::task::{TaskCheck, TaskVerdict};
use lightcone_model::features::guide::{GuideCommand, GuidePlayer};
use lightcone_model::session::Session;
use yew::prelude::*;

pub(super) fn render_task(
    s: &Session,
    player: &GuidePlayer,
    check: &TaskCheck,
    on_command: &Callback<GuideCommand>,
) -> Html {
    if let Some((program, task)) = player.task_program(player.current_step) {
        return render_programming_task(player.current_step, check, program, task, on_command);
    }
    let step = player.current_step;
    let is_graded = player.guide.is_assignment;
    let done = player.progress[step].is_task_done;
    // Restoring a task of an assignment would reopen the student's attempt.
    let restart = if is_graded {
        GuideCommand::Retry(step)
    } else {
        GuideCommand::RestoreStep
    };
    html! {
        <div class={classes!("task", done.then_some("done"))} role="status">
            if done {
                <b class="tick">{ "Done" }</b>
                { html_paragraph(&check.done_feedback) }
                if is_graded {
                    if player.is_saved {
                        <p>{ "Your solution is recorded. Hand it in after the last step." }</p>
                    } else {
                        <p class="cross">
                            { "This browser cannot store your solution. Save the answer file \
                             after the last step, before you close this tab." }
                        </p>
                    }
                    <div class="group">
                        <button onclick={send(on_command, GuideCommand::Retry(step))}>
                            { "Discard solution" }
                        </button>
                    </div>
                }
            } else {
                <b>{ if is_graded { "Not solved yet" } else { "Your turn" } }</b>
                if is_graded {
                    <small>
                        { format!(" (worth {})", pluralize(check.points, "point", "points")) }
                    </small>
                }
                if let TaskVerdict::Rejected(reason) = player.check_task(s) {
                    <p class="cross">{ reason }</p>
                }
                { html_paragraph(&check.hint) }
                if let Some(limit) = check.actions_max.filter(|limit| *limit > 0) {
                    <p>{ format!("Actions used: {} of {limit}", player.actions_used(s)) }</p>
                }
                if !check.allowed_actions.is_empty() {
                    <p>{ format!("Allowed actions: {}", check.allowed_actions.join(", ")) }</p>
                }
                if player.actions_used(s) > 0 && !s.player.playback.is_playing() && !s.is_at_end() {
                    <p>{ "Press Play to see what your actions lead to." }</p>
                }
                <div
                    class="group wrap"
                >
                    if !check.solution_commands.is_empty() {
                        <button onclick={send(on_command, GuideCommand::ShowSolution)}>
                            { "Show me" }
                        </button>
                    }
                    <button
                        onclick={send(on_command, restart)}
                    >
                        { "Restart this step" }
                    </button>
                </div>
            }
        </div>
    }
}
