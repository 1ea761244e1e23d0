//! The exercise dialog, which asks questions and marks the answers.

use crate::model::Model;
use crate::model::command::Command;
use crate::model::command::exercise::{Choice, ExerciseCommand};
use crate::model::work::exercise::make;
use crate::ui::controls::leaving::{paint_small, use_modal};
use crate::ui::controls::{input_value, is_checked, segmented};
use lightcone_core::tables::ExerciseKind;
use lightcone_core::views::diagram::theme::Theme;
use lightcone_core::views::exercise::{Edition, Exercise, Level, Question, RELATIONS};
use std::rc::Rc;
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

const LEVELS: [(Level, &str); 3] = [(Level::One, "1"), (Level::Two, "2"), (Level::Three, "3")];
const EDITIONS: [(Edition, &str); 2] = [(Edition::Second, "2 (current)"), (Edition::First, "1 (for printed keys)")];

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub choice: Choice,
    /// An exercise opened by a link cannot be changed.
    pub linked: bool,
    pub theme: Theme,
    pub on: Callback<Command>,
}

#[component]
pub(crate) fn Exercises(props: &Props) -> Html {
    let place = use_node_ref();
    use_modal(place.clone());
    let model = props.model.clone();
    let exercise = use_memo(props.choice, move |choice| make(*choice, &model.get()).map(Rc::new));
    let command = |command: ExerciseCommand| props.on.reform(move |_: MouseEvent| Command::Exercise(command));
    let choice = props.choice;
    // The browser can also close it, for example with a phone's Back button.
    let onclose = props.on.reform(|_: Event| Command::Exercise(ExerciseCommand::Close));
    html! {
        <dialog class="dialog leaving exercise" aria-label="Exercise" ref={place} {onclose}>
            <button class="plain close" onclick={command(ExerciseCommand::Close)} aria-label="Close">{ "×" }</button>
            <h2>{ (*exercise).as_ref().map_or("Exercise", |made| made.title()) }</h2>
            <details open={!props.linked}><summary>{ "Options" }</summary>{ chooser(props) }</details>
            { match &*exercise {
                Err(what) => html! { <p class="wrong" role="alert">{ what }</p> },
                Ok(made) => html! { <>
                    <p>{ made.task() }</p>
                    <Sketch exercise={Rc::clone(made)} theme={props.theme} />
                    <Questions key={choice.text()} exercise={Rc::clone(made)} />
                    <div class="group wrap does">
                        <button onclick={command(ExerciseCommand::Print(choice))}>{ "Print sheet" }</button>
                        <button onclick={command(ExerciseCommand::Save { choice, with_answers: false })}>{ "Save sheet" }</button>
                        if !props.linked { <button onclick={command(ExerciseCommand::Save { choice, with_answers: true })}>{ "Save answers" }</button> }
                        <button onclick={command(ExerciseCommand::CopyLink(choice))}>{ "Copy link" }</button>
                    </div>
                </> },
            } }
        </dialog>
    }
}

/// Controls for the kind, level and run.
fn chooser(props: &Props) -> Html {
    let now = props.choice;
    let take = props.on.reform(|choice: Choice| Command::Exercise(ExerciseCommand::Take(choice)));
    let kinds: Vec<(ExerciseKind, &str)> =
        props.model.get().lab().spec().exercises.all().map(|kind| (kind, kind.name())).collect();
    let on_number = {
        let take = take.clone();
        Callback::from(move |e: InputEvent| {
            if let Ok(seed) = input_value(&e).parse() {
                take.emit(Choice { seed, ..now });
            }
        })
    };
    html! { <>
        <div class="row"><span>{ "Question type" }</span>{ segmented("Question type", &kinds, now.kind, take.reform(move |kind| Choice { kind, ..now })) }</div>
        <div class="row"><span>{ "Level" }</span>{ segmented("Level", &LEVELS, now.level, take.reform(move |level| Choice { level, ..now })) }</div>
        <div class="row"><span>{ "Sheet" }</span><div class="ticks">
            <input type="number" min="0" aria-label="Sheet" value={now.seed.to_string()} oninput={on_number} />
            <label class="switch"><input type="checkbox" checked={now.own}
                onchange={take.reform(move |e: Event| Choice { own: is_checked(&e), ..now })} />{ "Use the current run" }</label>
        </div></div>
        <div class="row"><span>{ "Edition" }</span><div class="ticks">
            { segmented("Edition", &EDITIONS, now.edition, take.reform(move |edition| Choice { edition, ..now })) }
            if !props.linked {
                <button onclick={props.on.reform(|_| Command::Exercise(ExerciseCommand::Sheets { open: true }))}>{ "Make sheets for a class…" }</button>
            }
        </div></div>
    </> }
}

#[derive(Properties, PartialEq)]
struct SketchProps {
    exercise: Rc<Exercise>,
    theme: Theme,
}

/// The exercise's diagram.
#[component]
fn Sketch(props: &SketchProps) -> Html {
    let canvas = use_node_ref();
    {
        let (canvas, exercise, theme) = (canvas.clone(), Rc::clone(&props.exercise), props.theme);
        use_effect_with((exercise, theme), move |(exercise, theme)| {
            if let Some(canvas) = canvas.cast::<HtmlCanvasElement>() {
                paint_small(&canvas, &exercise.picture(), *theme);
            }
        });
    }
    html! {
        <div class="scroll sketch" tabindex="0"><canvas ref={canvas} role="img" aria-label={props.exercise.description()}></canvas></div>
    }
}

#[derive(Properties, PartialEq)]
struct QuestionsProps {
    exercise: Rc<Exercise>,
}

/// The user's answers, and whether they were marked or the solutions shown.
#[derive(Clone, Default, PartialEq)]
struct Given {
    answers: Vec<String>,
    marked: bool,
    shown: bool,
}

#[component]
fn Questions(props: &QuestionsProps) -> Html {
    let exercise = &props.exercise;
    let given = use_state(|| Given { answers: vec![String::new(); exercise.questions.len()], ..Given::default() });
    let answer = |i: usize| {
        let given = given.clone();
        Callback::from(move |text: String| {
            let mut next = Given { marked: false, ..(*given).clone() };
            next.answers[i] = text;
            given.set(next);
        })
    };
    let submit = {
        let given = given.clone();
        Callback::from(move |e: SubmitEvent| {
            e.prevent_default();
            given.set(Given { marked: true, ..(*given).clone() });
        })
    };
    let show = {
        let given = given.clone();
        Callback::from(move |_: MouseEvent| given.set(Given { marked: true, shown: true, ..(*given).clone() }))
    };
    let is_right = |(question, text): (&Question, &String)| question.accepts(text, exercise.kind);
    let right = exercise.questions.iter().zip(&given.answers).filter(|pair| is_right(*pair)).count();
    let questions = exercise.questions.iter().zip(&given.answers).enumerate().map(|(i, (question, text))| {
        let fits = is_right((question, text));
        html! {
            <li>
                { field(exercise, question, text, answer(i)) }
                if given.marked { <b class={if fits { "tick" } else { "cross" }}>{ if fits { "correct" } else { "incorrect" } }</b> }
                if given.shown && !fits { { " " }<span>{ format!("The answer is {}.", question.accept.join(" or ")) }</span> }
                if !fits && (given.shown || given.marked && !text.trim().is_empty()) { <p>{ exercise.explain(question, text) }</p> }
            </li>
        }
    });
    html! {
        <form class="ask" onsubmit={submit}>
            <ol>{ for questions }</ol>
            <button class="primary" type="submit">{ "Check" }</button>{ " " }
            <button type="button" onclick={show}>{ "Show answers" }</button>
            <p role="status">if given.marked { { format!("{right} of {} correct.", exercise.questions.len()) } }</p>
        </form>
    }
}

/// A question with its answer field. A relation can also be entered with buttons.
fn field(exercise: &Exercise, question: &Question, text: &str, on: Callback<String>) -> Html {
    let oninput = on.reform(|e: InputEvent| input_value(&e));
    let typed = html! {
        <label><span>{ exercise.prompt(question) }</span><input type="text" autocomplete="off" placeholder={exercise.hint()} value={text.to_string()} {oninput} /></label>
    };
    if exercise.kind != ExerciseKind::Relation {
        return typed;
    }
    let button = |sign: &'static str| {
        let onclick = on.reform(move |_: MouseEvent| sign.to_string());
        html! { <button type="button" aria-pressed={(text == sign).to_string()} {onclick}>{ sign }</button> }
    };
    html! { <div class="relation-answer">{ typed }<span class="choices" role="group" aria-label={question.text.clone()}>{ for RELATIONS.map(button) }</span></div> }
}
