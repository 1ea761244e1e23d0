//! A guide's question, answer fields and feedback.

use super::html_paragraph;
use crate::ui::controls::{TextField, edit_state, send};
use lightcone_guides::language::Answer;
use lightcone_model::Model;
use lightcone_model::features::guide::{
    AnswerStatus, GuideCommand, SharedGuidePlayer, StepProgress,
};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub player: SharedGuidePlayer,
    pub on_command: Callback<GuideCommand>,
}

#[component]
pub(crate) fn QuestionForm(props: &Props) -> Html {
    let player = props.player.0.borrow();
    let step = player.step();
    let progress = &player.progress[player.current_step];
    let draft = use_state(|| progress.answer.clone());
    let (Some(question), Some(answer)) = (&step.question, &player.correct_answer) else {
        return html! {};
    };

    let is_finished = progress.status.is_resolved();
    let submit = {
        let draft = draft.clone();
        props.on_command.reform(move |e: SubmitEvent| {
            e.prevent_default();
            GuideCommand::Answer((*draft).clone())
        })
    };

    let values = (*draft).clone();
    let is_complete =
        values.len() == answer.correct_input().len() && values.iter().all(|v| !v.trim().is_empty());
    html! {
        <form
            class={classes!("ask", is_finished.then_some("over"))}
            onsubmit={submit}
            aria-label="Question"
        >
            { html_paragraph(&question.html) }
            if !is_finished {
                { render_answer_fields(answer, &values, &draft, &props.on_command) }
            }
            if !is_finished && !matches!(answer, Answer::Choice(..)) {
                <button class="primary" type="submit" disabled={!is_complete}>{ "Check" }</button>
            }
            <div role="status">
                { render_verdict(progress, answer) }
                if progress.status == AnswerStatus::Wrong {
                    { html_paragraph(question.feedback_for(&progress.answer)) }
                    <button
                        type="button"
                        onclick={send(&props.on_command, GuideCommand::ShowSolution)}
                    >
                        { "Show me" }
                    </button>
                }
                if is_finished {
                    { html_paragraph(&question.correct_feedback) }
                    if let Some((text, source)) = &player.explanation {
                        <p class="why">
                            { text }
                            <em>{ format!(" {source}") }</em>
                        </p>
                    }
                }
            </div>
        </form>
    }
}

fn render_verdict(progress: &StepProgress, answer: &Answer) -> Html {
    match progress.status {
        AnswerStatus::Unanswered => html! {},
        AnswerStatus::Wrong => {
            html! {
                <b class="cross">
                    { format!("“{}” is not correct.", progress.answer.join(", ")) }
                </b>
            }
        }
        AnswerStatus::Right => {
            html! {
                <b class="tick">{ format!("Correct: {}", answer_with_full_stop(answer)) }</b>
            }
        }
        AnswerStatus::Revealed => {
            html! {
                <b>{ format!("The answer is {}", answer_with_full_stop(answer)) }</b>
            }
        }
    }
}

/// The answer as the end of a sentence. A message's text may have its own punctuation.
fn answer_with_full_stop(answer: &Answer) -> String {
    let text = answer.text();
    if text.ends_with(['.', '?', '!']) {
        text
    } else {
        text + "."
    }
}

fn render_answer_fields(
    answer: &Answer,
    values: &[String],
    draft: &UseStateHandle<Vec<String>>,
    on_command: &Callback<GuideCommand>,
) -> Html {
    let field = |i: usize, name: &str, count: usize, is_number: bool| {
        let on_input = edit_state(draft, move |values, text| {
            values.resize(count, String::new());
            values[i] = text;
        });
        let value = values.get(i).cloned().unwrap_or_default();
        answer_field(name, value, is_number, on_input)
    };
    match answer {
        Answer::Clock(names, _) => html! {
            <div class="numbers">
                { for names.iter().enumerate().map(|(i, name)| field(i, name, names.len(), true)) }
            </div>
        },
        Answer::Number(_) => html! {
            <div class="numbers">{ field(0, "Number", 1, true) }</div>
        },
        Answer::Text(_) => {
            html! {
                <div class="numbers wide">{ field(0, "Answer", 1, false) }</div>
            }
        }
        Answer::Choice(options, _) => {
            let option = |text: &String| {
                let onclick = send(on_command, GuideCommand::Answer(vec![text.clone()]));
                html! {
                    <button type="button" {onclick}>{ text }</button>
                }
            };
            html! {
                <div class="choices" role="group" aria-label="Choices">
                    { for options.iter().map(option) }
                </div>
            }
        }
        Answer::Order(correct_order) => render_order_question(correct_order, values, draft),
    }
}

fn answer_field(name: &str, value: String, is_number: bool, on_input: Callback<String>) -> Html {
    html! {
        <label>
            <span>{ name.to_string() }</span>
            <TextField
                name={name.to_string()}
                inputmode={if is_number { "numeric" } else { "text" }}
                {value}
                is_transient=true
                {on_input}
            />
        </label>
    }
}

/// An ordering question, answered by clicking the options in sequence.
fn render_order_question(
    correct_order: &[String],
    values: &[String],
    draft: &UseStateHandle<Vec<String>>,
) -> Html {
    let mut options = correct_order.to_vec();
    options.sort();
    html! {
        <div class="choices" role="group" aria-label="Select in order, first to last">
            { for options.iter().map(|text| order_option(text, values, draft)) }
        </div>
    }
}

/// A click appends the option to the order. If it is in the order already, the click removes it
/// and all later ones.
fn order_option(text: &String, values: &[String], draft: &UseStateHandle<Vec<String>>) -> Html {
    let position = values.iter().position(|v| v == text);
    let clicked = text.clone();
    let onclick = edit_state(draft, move |order, _| {
        match order.iter().position(|other| *other == clicked) {
            Some(i) => order.truncate(i),
            None => order.push(clicked.clone()),
        }
    });
    let number = position.map(|i| format!("{}. ", i + 1)).unwrap_or_default();
    html! {
        <button type="button" aria-pressed={position.is_some().to_string()} {onclick}>
            { number }
            { text }
        </button>
    }
}
