//! The card of a programming task.

use super::html_paragraph;
use crate::ui::controls::send;
use lightcone_base::format::pluralize;
use lightcone_guides::ProgrammingTask;
use lightcone_guides::task::TaskCheck;
use lightcone_model::features::guide::{GuideCommand, TaskProgram};
use yew::prelude::*;

pub(super) fn render_programming_task(
    step: usize,
    check: &TaskCheck,
    program: &TaskProgram,
    task: ProgrammingTask,
    on_command: &Callback<GuideCommand>,
) -> Html {
    let done = program.has_passed(task);
    html! {
        <div class={classes!("task", done.then_some("done"))} role="status">
            if done {
                <b class="tick">{ "Done" }</b>
                { html_paragraph(&check.done_feedback) }
                <p>{ "Your program passes all tests. Hand it in after the last step." }</p>
            } else {
                <b>{ "Not solved yet" }</b>
                <small>
                    { format!(" (worth {})", pluralize(check.points, "point", "points")) }
                </small>
                { html_paragraph(&check.hint) }
                if program.passed_version.is_some() {
                    <p>{ "The code has changed since it passed the tests. Press Test again." }</p>
                } else {
                    <p>{ "Edit the program, then press Test. It must pass all tests." }</p>
                }
                if program.source.is_some() {
                    <div class="group">
                        <button onclick={send(on_command, GuideCommand::Retry(step))}>
                            { "Restore starter code" }
                        </button>
                    </div>
                }
            }
        </div>
    }
}
