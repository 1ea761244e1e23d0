//! Lets the user change the words of a figure by clicking them.

use super::preview::{Preview, Sheet};
use super::rows::format_size;
use crate::ui::controls::{event_value, pointer_position, send, set_state};
use lightcone_base::format::capitalised;
use lightcone_diagram::Phrase;
use lightcone_diagram::scene::{Rect, Scene};
use lightcone_model::Model;
use lightcone_model::features::export::{ExportCommand, ExportOptions};
use lightcone_model::page::command::Command;
use lightcone_scenario::Replacements;
use std::rc::Rc;
use web_sys::{HtmlElement, HtmlTextAreaElement};
use yew::prelude::*;

/// How far a click may miss a text, in the scene's units.
const REACH: f32 = 5.0;
/// About this many characters fit on a line of the field.
const LINE_CHARS: usize = 44;
const ROWS_MAX: usize = 5;

#[derive(Properties, PartialEq)]
pub(super) struct EditablePreviewProps {
    pub model: Model,
    pub preview: Rc<Preview>,
    pub options: ExportOptions,
    /// Whether the labels inside the picture cannot be changed.
    #[prop_or_default]
    pub has_fixed_labels: bool,
    pub on_command: Callback<Command>,
}

#[component]
pub(super) fn EditablePreview(props: &EditablePreviewProps) -> Html {
    let preview = &props.preview;
    let is_enlarged = use_state(|| false);
    // Both are originals, because a change lays the figure out anew.
    let hovered = use_state_eq(|| None::<String>);
    let edited = use_state_eq(|| None::<String>);
    let find = |original: &Option<String>| {
        let mut phrases = preview.phrases.iter();
        phrases.find(|phrase| Some(&phrase.original) == original.as_ref())
    };
    let point_at = |state: &UseStateHandle<Option<String>>| {
        let preview = Rc::clone(preview);
        set_state(state, move |e: MouseEvent| phrase_at(&preview, &e))
    };

    let outlined = [find(&hovered), find(&edited)].into_iter().flatten();
    let outlines = outlined.flat_map(|phrase| &phrase.areas);
    let hint = if props.has_fixed_labels {
        "Click a title or a sentence to change it."
    } else {
        "Click any words to change them."
    };
    let toggle_size = {
        let is_enlarged_now = *is_enlarged;
        set_state(&is_enlarged, move |_| !is_enlarged_now)
    };
    html! {
        <figure class="preview">
            <Sheet
                scene={Rc::clone(&preview.scene)}
                theme={props.options.theme}
                is_enlarged={*is_enlarged}
            >
                <div
                    class={classes!("words", hovered.is_some().then_some("pointing"))}
                    onmousemove={point_at(&hovered)}
                    onmouseleave={set_state(&hovered, |_| None)}
                    onclick={point_at(&edited)}
                >
                    { for outlines.map(|area| outline(&preview.scene, area)) }
                </div>
            </Sheet>
            <figcaption>
                <b>{ format_size(&preview.scene, &props.options) }</b>
                <span>{ hint }</span>
                <button aria-pressed={is_enlarged.to_string()} onclick={toggle_size}>
                    { "Enlarge" }
                </button>
                if let Some(warning) = &preview.warning {
                    <p class="wrong" role="status">{ warning }</p>
                }
                if let Some(phrase) = find(&edited) {
                    <div class="phrase-editor">
                        <PhraseField
                            key={phrase.original.clone()}
                            model={props.model.clone()}
                            phrase={phrase.clone()}
                            on_done={set_state(&edited, |()| None)}
                            on_command={&props.on_command}
                        />
                        <p>
                            { "Enter keeps your words with this run. An empty field brings back the original." }
                        </p>
                    </div>
                }
            </figcaption>
        </figure>
    }
}

/// The original of the phrase under the pointer.
fn phrase_at(preview: &Preview, e: &MouseEvent) -> Option<String> {
    let scale = preview.scene.width / e.target_dyn_into::<HtmlElement>()?.client_width() as f32;
    let (x, y) = pointer_position(e);
    let within = |reach: f32| {
        let is_hit = |area: &Rect| area.padded(reach, reach).contains((scale * x, scale * y));
        let mut phrases = preview.phrases.iter();
        phrases.find(|phrase| phrase.areas.iter().any(is_hit))
    };
    let phrase = within(0.0).or_else(|| within(REACH))?;
    Some(phrase.original.clone())
}

fn outline(scene: &Scene, area: &Rect) -> Html {
    let area = area.padded(2.0, 2.0);
    let [left, width] = [area.x, area.w].map(|x| 100.0 * x / scene.width);
    let [top, height] = [area.y, area.h].map(|y| 100.0 * y / scene.height);
    let style = format!("left:{left}%;top:{top}%;width:{width}%;height:{height}%");
    html! {
        <i {style} />
    }
}

#[derive(Properties, PartialEq)]
struct PhraseFieldProps {
    pub model: Model,
    pub phrase: Phrase,
    /// Given if the field was opened for one change. It then takes the focus.
    #[prop_or_default]
    pub on_done: Option<Callback<()>>,
    pub on_command: Callback<Command>,
}

/// Stores its text when the user presses Enter or leaves it. A refused text stays in the field.
#[component]
fn PhraseField(props: &PhraseFieldProps) -> Html {
    let phrase = &props.phrase;
    let field = use_node_ref();
    let draft = use_state_eq(|| None::<String>);
    let problem = use_state_eq(|| None::<String>);
    let takes_focus = props.on_done.is_some();
    use_effect_with(field.clone(), move |field| {
        if takes_focus && let Some(field) = field.cast::<HtmlTextAreaElement>() {
            let _ = field.focus();
            field.select();
        }
    });

    let on_commit = {
        let model = props.model.clone();
        let phrase = phrase.clone();
        let on_command = props.on_command.clone();
        let on_done = props.on_done.clone().unwrap_or_default();
        let draft = draft.setter();
        let problem = problem.setter();
        Callback::from(
            move |text: String| match store(&model, &phrase, &text, &on_command) {
                Ok(()) => {
                    draft.set(None);
                    problem.set(None);
                    on_done.emit(());
                }
                Err(reason) => problem.set(Some(format!("{}.", capitalised(&reason)))),
            },
        )
    };
    let onkeydown = {
        let on_commit = on_commit.clone();
        let shown = phrase.shown.clone();
        Callback::from(move |e: KeyboardEvent| {
            let field: HtmlTextAreaElement = e.target_unchecked_into();
            match e.key().as_str() {
                // Enter also confirms a character of an input method.
                "Enter" if !e.is_composing() => {}
                "Escape" if takes_focus => field.set_value(&shown),
                _ => return,
            }
            e.prevent_default();
            e.stop_propagation();
            on_commit.emit(field.value());
        })
    };
    let rows = phrase.shown.chars().count().div_ceil(LINE_CHARS);
    html! {
        <label class="phrase">
            <span>{ &phrase.original }</span>
            <textarea
                ref={field}
                dir="auto"
                aria-label={phrase.original.clone()}
                rows={rows.clamp(1, ROWS_MAX).to_string()}
                value={(*draft).clone().unwrap_or_else(|| phrase.shown.clone())}
                oninput={set_state(&draft, |e: InputEvent| Some(event_value(&e)))}
                onblur={on_commit.reform(|e: FocusEvent| event_value(&e))}
                {onkeydown}
            />
            if let Some(problem) = &*problem {
                <span class="wrong" role="alert">{ problem }</span>
            }
        </label>
    }
}

fn store(
    model: &Model,
    phrase: &Phrase,
    text: &str,
    on_command: &Callback<Command>,
) -> Result<(), String> {
    if text == phrase.shown {
        return Ok(());
    }
    let current = model.get().run().scenario().replacements();
    let changed = phrase.reworded(&current, text)?;
    if changed != current {
        on_command.emit(ExportCommand::SetReplacements(changed).into());
    }
    Ok(())
}

/// All words of the picture, which a keyboard cannot click.
pub(super) fn phrase_list(
    model: &Model,
    phrases: &[Phrase],
    on_command: &Callback<Command>,
) -> Html {
    let field = |phrase: &Phrase| {
        html! {
            <PhraseField
                key={phrase.original.clone()}
                model={model.clone()}
                phrase={phrase.clone()}
                {on_command}
            />
        }
    };
    let has_changes = !model
        .get()
        .run()
        .scenario()
        .replacements()
        .pairs()
        .is_empty();
    let restore = ExportCommand::SetReplacements(Replacements::default());
    html! {
        <details class="fold">
            <summary>{ "All words" }</summary>
            <p class="says">
                { "Your words stay with this run, also in its steps and in a report." }
            </p>
            <button disabled={!has_changes} onclick={send(on_command, restore)}>
                { "Restore all words" }
            </button>
            <div>{ for phrases.iter().map(field) }</div>
        </details>
    }
}
