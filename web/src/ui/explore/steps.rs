//! A violation in three steps. Clicking a step highlights it in the diagram.

use lightcone_analysis::violation_summary;
use lightcone_engine::ViolationReport;
use lightcone_model::Model;
use lightcone_model::page::command::Command;
use lightcone_model::session::ViewCommand;
use lightcone_trace::explanation::Explanation;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    /// A violation of the current run.
    pub violation: ViolationReport,
    pub on_command: Callback<Command>,
}

/// The steps of any violation of the current run.
#[component]
pub(crate) fn FailureSteps(props: &Props) -> Html {
    let s = props.model.get();
    // The run may be replaced before the properties are.
    let current = s
        .run()
        .violations()
        .into_iter()
        .find(|violation| *violation == props.violation);
    let steps = use_memo(
        (s.document.record_ids_cache_key(), current),
        |(_, current)| {
            current
                .iter()
                .flat_map(|violation| violation_summary::summary_steps(s.run(), violation))
                .collect::<Vec<_>>()
        },
    );
    let all = steps.clone();
    render_list(
        &steps,
        s.view.pinned_explanation(&s.document),
        &props
            .on_command
            .reform(move |i: usize| Command::View(ViewCommand::Highlight(all[i].clone()))),
    )
}

/// Steps as buttons, side by side if there is room. `on_select` gets the index of the clicked one.
pub(super) fn render_list(
    steps: &[Explanation],
    highlighted: Option<&Explanation>,
    on_select: &Callback<usize>,
) -> Html {
    let step = |(i, step): (usize, &Explanation)| {
        render_step(
            step,
            highlighted == Some(step),
            on_select.reform(move |_| i),
        )
    };
    html! {
        <ol class="failure-steps" aria-label="How it happens">
            { for steps.iter().enumerate().map(step) }
        </ol>
    }
}

fn render_step(step: &Explanation, is_current: bool, onclick: Callback<MouseEvent>) -> Html {
    html! {
        <li>
            <button
                aria-current={is_current.then_some("step")}
                title="Show in the diagram"
                {onclick}
            >
                { &step.sentence }
            </button>
        </li>
    }
}
