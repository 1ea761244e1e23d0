//! The exercise dialog, which asks questions and marks the answers.

use crate::ui::controls::{
    TextField, checkbox, choice_row, edit_state, is_checked, manual_link, send, use_modal,
};
use crate::ui::export::paint_preview;
use lightcone_diagram::scene::theme::Theme;
use lightcone_exercises::{Edition, Exercise, Level, Question, RELATIONS};
use lightcone_model::Model;
use lightcone_model::features::documents::{ExerciseCommand, ExerciseId, build};
use lightcone_model::page::command::Command;
use lightcone_spec::ExerciseKind;
use std::rc::Rc;
use yew::prelude::*;

const LEVELS: [(Level, &str); 3] = [(Level::One, "1"), (Level::Two, "2"), (Level::Three, "3")];
const EDITIONS: [(Edition, &str); 2] = [
    (Edition::Second, "2 (current)"),
    (Edition::First, "1 (for printed keys)"),
];

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub exercise_id: ExerciseId,
    pub answers: Rc<Vec<String>>,
    /// An exercise opened by a link cannot be changed.
    pub opened_from_link: bool,
    pub theme: Theme,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn ExerciseDialog(props: &Props) -> Html {
    let dialog_ref = use_modal();
    let model = props.model.clone();
    let exercise = use_memo(props.exercise_id, move |exercise_id| {
        build(*exercise_id, &model.get()).map(Rc::new)
    });

    // The browser can also close it, for example with a phone's Back button.
    let onclose = send(&props.on_command, ExerciseCommand::Close);
    html! {
        <dialog class="dialog leaving exercise" aria-label="Exercise" ref={dialog_ref} {onclose}>
            <button
                class="plain close"
                onclick={send(&props.on_command, ExerciseCommand::Close)}
                aria-label="Close"
            >
                { "×" }
            </button>
            <h2>{ (*exercise).as_ref().map_or("Exercise", |generated| generated.title()) }</h2>
            <details class="fold" open={!props.opened_from_link}>
                <summary>{ "Options" }</summary>
                <div class="exercise-options">{ render_options(props) }</div>
            </details>
            { match &*exercise {
                Err(error) => html! { <p class="wrong" role="alert">{ error }</p> },
                Ok(generated) => render_exercise(props, generated),
            } }
        </dialog>
    }
}

fn kind_title(kind: ExerciseKind) -> &'static str {
    match kind {
        ExerciseKind::Clocks => "Clocks",
        ExerciseKind::Order => "Order",
        ExerciseKind::Relation => "Relation",
        ExerciseKind::Cut => "Cut",
        ExerciseKind::HoldBack => "Hold-back queue",
        ExerciseKind::States => "States",
    }
}

/// Controls for the kind, level and run.
fn render_options(props: &Props) -> Html {
    let current = props.exercise_id;
    let on_select = props
        .on_command
        .reform(|exercise_id: ExerciseId| Command::Exercise(ExerciseCommand::Select(exercise_id)));
    let kinds: Vec<(ExerciseKind, &str)> = props
        .model
        .get()
        .lab()
        .spec()
        .exercises
        .offered()
        .map(|kind| (kind, kind_title(kind)))
        .collect();

    let on_run_choice = on_select.reform(move |e: Event| ExerciseId {
        uses_open_run: is_checked(&e),
        ..current
    });
    let on_number = {
        let on_select = on_select.clone();
        Callback::from(move |text: String| {
            if let Ok(seed) = text.parse() {
                on_select.emit(ExerciseId { seed, ..current });
            }
        })
    };
    let on_class_sheets = send(
        &props.on_command,
        ExerciseCommand::ClassSheets { open: true },
    );
    let on_kind = on_select.reform(move |kind| ExerciseId { kind, ..current });
    let on_level = on_select.reform(move |level| ExerciseId { level, ..current });
    let on_edition = on_select.reform(move |edition| ExerciseId { edition, ..current });

    html! {
        <>
            { choice_row("Question type", &kinds, current.kind, on_kind) }
            { choice_row("Level", &LEVELS, current.level, on_level) }
            <div class="row">
                <span>{ "Sheet" }</span>
                <div class="ticks">
                    <TextField
                        name="Sheet"
                        input_type="number"
                        min="0"
                        value={current.seed.to_string()}
                        is_transient=true
                        on_input={on_number}
                    />
                    { checkbox("Use the current run", current.uses_open_run, on_run_choice) }
                </div>
            </div>
            if current.edition == Edition::First {
                { choice_row("Edition", &EDITIONS, current.edition, on_edition) }
            }
            if !props.opened_from_link {
                <p>
                    <button onclick={on_class_sheets}>{ "Make sheets for a class…" }</button>
                </p>
            }
        </>
    }
}

#[derive(Properties, PartialEq)]
struct ExerciseDiagramProps {
    exercise: Rc<Exercise>,
    theme: Theme,
}

/// The exercise's diagram.
#[component]
fn ExerciseDiagram(props: &ExerciseDiagramProps) -> Html {
    let canvas = use_node_ref();
    use_effect_with(
        (canvas.clone(), props.exercise.clone(), props.theme),
        |(canvas, exercise, theme)| {
            if let Some(canvas) = canvas.cast() {
                paint_preview(&canvas, &exercise.picture(), *theme);
            }
        },
    );
    html! {
        <div class="scroll sketch" tabindex="0">
            <canvas ref={canvas} role="img" aria-label={props.exercise.description()} />
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct QuestionFormProps {
    exercise: Rc<Exercise>,
    answers: Rc<Vec<String>>,
    on_command: Callback<Command>,
}

/// Whether the answers were marked, or the solutions shown.
#[derive(Clone, Default, PartialEq)]
struct AnswerState {
    is_marked: bool,
    solutions_shown: bool,
}

#[component]
fn QuestionForm(props: &QuestionFormProps) -> Html {
    let exercise = &props.exercise;
    let state = use_state(AnswerState::default);

    let answer = |i: usize| {
        let unmark = edit_state(&state, |state, ()| state.is_marked = false);
        props.on_command.reform(move |text| {
            unmark.emit(());
            ExerciseCommand::Answer(i, text).into()
        })
    };
    let submit = edit_state(&state, |state, e: SubmitEvent| {
        e.prevent_default();
        state.is_marked = true;
    });
    let show = edit_state(&state, |state, _| {
        state.is_marked = true;
        state.solutions_shown = true;
    });

    let is_right = |(question, text): (&Question, &String)| question.accepts(text, exercise.kind);
    let correct_count = exercise
        .questions
        .iter()
        .zip(props.answers.iter())
        .filter(|pair| is_right(*pair))
        .count();
    let item = |(i, question): (usize, &Question)| {
        let text = props.answers.get(i).map_or("", String::as_str);
        render_question(exercise, question, text, &state, answer(i))
    };

    html! {
        <form onsubmit={submit}>
            <ol>{ for exercise.questions.iter().enumerate().map(item) }</ol>
            <div class="group wrap">
                <button class="primary" type="submit">{ "Check" }</button>
                <button type="button" onclick={show}>{ "Show answers" }</button>
                <p role="status">
                    if state.is_marked {
                        { format!("{correct_count} of {} correct.", exercise.questions.len()) }
                    }
                </p>
            </div>
        </form>
    }
}

/// A question with the user's answer `text`, and with feedback once the answers are marked.
fn render_question(
    exercise: &Exercise,
    question: &Question,
    text: &str,
    state: &AnswerState,
    on_answer: Callback<String>,
) -> Html {
    let is_attempted = state.is_marked && !text.trim().is_empty();
    let is_correct = question.accepts(text, exercise.kind);
    html! {
        <li>
            { render_answer_field(exercise, question, text, on_answer) }
            if state.is_marked {
                <b class={if is_correct { "tick" } else { "cross" }}>
                    { if is_correct { "correct" } else { "incorrect" } }
                </b>
            }
            if state.solutions_shown && !is_correct {
                { " " }
                <span>{ format!("The answer is {}.", question.accept.join(" or ")) }</span>
            }
            if !is_correct && (state.solutions_shown || is_attempted) {
                <p>{ exercise.explain(question, text) }</p>
            }
        </li>
    }
}

/// A question with its answer field. A relation can also be entered with buttons.
fn render_answer_field(
    exercise: &Exercise,
    question: &Question,
    text: &str,
    on_answer: Callback<String>,
) -> Html {
    let input = html! {
        <label>
            <span>{ exercise.prompt(question) }</span>
            <TextField
                name={exercise.prompt(question)}
                placeholder={exercise.hint()}
                value={text.to_string()}
                on_input={&on_answer}
            />
        </label>
    };
    if exercise.kind != ExerciseKind::Relation {
        return input;
    }
    let button = |symbol: &'static str| {
        let onclick = on_answer.reform(move |_: MouseEvent| symbol.to_string());
        html! {
            <button type="button" aria-pressed={(text == symbol).to_string()} {onclick}>
                { symbol }
            </button>
        }
    };
    html! {
        <div class="relation-answer">
            { input }
            <span class="segmented" role="group" aria-label={question.text.clone()}>
                { for RELATIONS.map(button) }
            </span>
        </div>
    }
}

fn render_exercise(props: &Props, generated: &Rc<Exercise>) -> Html {
    let exercise = props.exercise_id;
    let button = |text, command: ExerciseCommand| {
        super::button(text, false, send(&props.on_command, command))
    };
    let save = |with_answers| ExerciseCommand::Save {
        exercise,
        with_answers,
    };
    html! {
        <>
            <div class="exercise-body">
                <div class="exercise-task" tabindex="0" role="group" aria-label="Task">
                    <p>{ generated.task() }</p>
                    <ExerciseDiagram exercise={generated} theme={props.theme} />
                </div>
                <QuestionForm
                    key={exercise.to_link_value()}
                    exercise={generated}
                    answers={&props.answers}
                    on_command={&props.on_command}
                />
            </div>
            <div class="group wrap does">
                { button("Print sheet", ExerciseCommand::Print(exercise)) }
                { button("Save sheet", save(false)) }
                if !props.opened_from_link {
                    { button("Save key", save(true)) }
                }
                { button("Copy link", ExerciseCommand::CopyLink(exercise)) }
                { manual_link("exercises.html") }
            </div>
        </>
    }
}
