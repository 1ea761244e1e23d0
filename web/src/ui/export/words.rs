//! Lets the user change the words of a figure by clicking them.

use super::preview::{Preview, Sheet};
use super::rows::format_size;
use crate::ui::controls::{FieldEdit, TextField, pointer_position, send, set_state};
use lightcone_base::format::capitalised;
use lightcone_diagram::Phrase;
use lightcone_diagram::scene::{Rect, Scene};
use lightcone_model::Model;
use lightcone_model::features::export::{ExportCommand, ExportOptions};
use lightcone_model::page::command::{Command, TypingStage};
use lightcone_scenario::Replacements;
use std::rc::Rc;
use web_sys::HtmlElement;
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
    let hovered = use_state_eq(|| None::<Phrase>);
    let edited = use_state_eq(|| None::<Phrase>);
    // A change lays the figure out anew.
    let find = |earlier: &Option<Phrase>| {
        let original = &earlier.as_ref()?.original;
        preview
            .phrases
            .iter()
            .find(|phrase| phrase.original == *original)
    };
    let point_at = |state: &UseStateHandle<Option<Phrase>>| {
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
                // The field stays, even if its new words no longer fit into the figure.
                if let Some(phrase) = find(&edited).or(edited.as_ref()) {
                    <div class="phrase-editor">
                        <PhraseField
                            key={phrase.original.clone()}
                            model={props.model.clone()}
                            phrase={phrase.clone()}
                            on_done={set_state(&edited, |()| None)}
                            on_command={&props.on_command}
                        />
                        <p>
                            { "Your words stay with this run. An empty field brings back the original." }
                        </p>
                    </div>
                }
            </figcaption>
        </figure>
    }
}

/// The phrase under the pointer.
fn phrase_at(preview: &Preview, e: &MouseEvent) -> Option<Phrase> {
    let scale = preview.scene.width / e.target_dyn_into::<HtmlElement>()?.client_width() as f32;
    let (x, y) = pointer_position(e);
    let within = |reach: f32| {
        let is_hit = |area: &Rect| area.padded(reach, reach).contains((scale * x, scale * y));
        let mut phrases = preview.phrases.iter();
        phrases.find(|phrase| phrase.areas.iter().any(is_hit))
    };
    within(0.0).or_else(|| within(REACH)).cloned()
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
    #[prop_or_default]
    pub on_enter: Callback<FocusEvent>,
    pub on_command: Callback<Command>,
}

/// A refused text stays in the field, with the reason.
#[component]
fn PhraseField(props: &PhraseFieldProps) -> Html {
    let phrase = &props.phrase;
    let problem = use_state_eq(|| None::<String>);
    // Each keystroke changes the words as they were before the first.
    let before = use_mut_ref(Replacements::default);
    let on_edit = {
        let model = props.model.clone();
        let phrase = phrase.clone();
        let on_command = props.on_command.clone();
        let problem = problem.setter();
        Callback::from(move |edit: FieldEdit| {
            if edit.stage == TypingStage::First {
                before.replace(model.get().run().scenario().replacements());
            }
            let reworded = match edit.stage {
                TypingStage::Cancel => Ok(before.borrow().clone()),
                _ => phrase.reworded(&before.borrow(), &edit.text),
            };
            problem.set(
                reworded
                    .as_ref()
                    .err()
                    .map(|reason| format!("{}.", capitalised(reason))),
            );
            let replacements = reworded.unwrap_or_else(|_| before.borrow().clone());
            on_command.emit(edit.command(|_| ExportCommand::SetReplacements(replacements)));
        })
    };
    html! {
        <label class="phrase" onfocusin={&props.on_enter}>
            <span>{ &phrase.original }</span>
            <TextField
                name={phrase.original.clone()}
                value={phrase.shown.clone()}
                rows={phrase.shown.chars().count().div_ceil(LINE_CHARS).clamp(1, ROWS_MAX)}
                is_prose=true
                is_invalid={problem.is_some()}
                {on_edit}
                on_done={props.on_done.clone()}
            />
            if let Some(problem) = &*problem {
                <span class="wrong" role="alert">{ problem }</span>
            }
        </label>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct PhraseListProps {
    pub model: Model,
    pub phrases: Vec<Phrase>,
    pub on_command: Callback<Command>,
}

/// All words of the picture, which a keyboard cannot click.
#[component]
pub(super) fn PhraseList(
    PhraseListProps {
        model,
        phrases,
        on_command,
    }: &PhraseListProps,
) -> Html {
    // The field that was entered last stays, even if its new words no longer fit into the figure.
    let entered = use_state(|| None::<(usize, Phrase)>);
    let mut phrases = phrases.clone();
    if let Some((index, mut phrase)) = (*entered).clone()
        && phrases
            .iter()
            .all(|other| other.original != phrase.original)
    {
        phrase.shown = model
            .get()
            .run()
            .scenario()
            .replacements()
            .apply(&phrase.original);
        phrases.insert(index.min(phrases.len()), phrase);
    }
    let field = |(index, phrase): (usize, &Phrase)| {
        let entry = Some((index, phrase.clone()));
        html! {
            <PhraseField
                key={phrase.original.clone()}
                model={model.clone()}
                phrase={phrase.clone()}
                on_enter={set_state(&entered, move |_| entry.clone())}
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
            <div>{ for phrases.iter().enumerate().map(field) }</div>
        </details>
    }
}
