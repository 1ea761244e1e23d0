//! The exercise dialog, which asks questions and marks the answers.

use super::leaving::{paint_small, use_modal};
use super::{input_value, is_checked, segmented};
use crate::model::Model;
use crate::model::command::Command;
use crate::model::command::exercise::{Choice, ExerciseCommand};
use crate::model::work::exercise::make;
use lightcone_core::tables::ExerciseKind;
use lightcone_core::views::diagram::theme::Theme;
use lightcone_core::views::exercise::{Exercise, Level, Question};
use std::rc::Rc;
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

const LEVELS: [(Level, &str); 3] = [(Level::One, "1"), (Level::Two, "2"), (Level::Three, "3")];
/// Question numbers as drawn in the picture.
const CIRCLED: &str = "①②③④⑤⑥⑦⑧⑨⑩⑪⑫⑬⑭⑮⑯⑰⑱⑲⑳";
const RELATIONS: [&str; 3] = ["→", "←", "∥"];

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
    // The text alternative for screen readers.
    let says = props.exercise.lanes.iter().flat_map(|lane| &lane.events).map(|event| {
        let says = event.says.as_deref().unwrap_or_default();
        format!("{} {} {} {says}. ", event.id, event.does, event.messages.join(", "))
    });
    html! {
        <div class="scroll sketch" tabindex="0"><canvas ref={canvas} role="img" aria-label={says.collect::<String>()}></canvas></div>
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
                { field(exercise, question, &asked(question, i), text, answer(i)) }
                if given.marked { <b class={if fits { "tick" } else { "cross" }}>{ if fits { "correct" } else { "incorrect" } }</b> }
                if given.shown && !fits { { " " }<span>{ format!("The answer is {}.", question.accept.join(" or ")) }</span> }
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

/// A question's text. A single event is named by the number that marks it in the figure.
fn asked(question: &Question, place: usize) -> String {
    match (question.about.as_slice(), CIRCLED.chars().nth(place)) {
        ([event], Some(sign)) => question.text.replacen(event, &sign.to_string(), 1),
        _ => question.text.clone(),
    }
}

/// A question with its answer field.
fn field(exercise: &Exercise, question: &Question, asked: &str, text: &str, on: Callback<String>) -> Html {
    if exercise.kind == ExerciseKind::Relation {
        let button = |sign: &'static str| {
            let onclick = on.reform(move |_: MouseEvent| sign.to_string());
            html! { <button type="button" aria-pressed={(text == sign).to_string()} {onclick}>{ sign }</button> }
        };
        let name = question.text.clone();
        return html! { <><span>{ &question.text }</span><span class="choices" role="group" aria-label={name}>{ for RELATIONS.map(button) }</span></> };
    }
    let oninput = on.reform(|e: InputEvent| input_value(&e));
    html! { <label><span>{ asked }</span><input type="text" autocomplete="off" placeholder={exercise.hint()} value={text.to_string()} {oninput} /></label> }
}
