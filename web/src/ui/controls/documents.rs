//! The dialogs for exercises, class sheets and reports, and the parts that they share.

mod exercise;
mod report;
mod sheet;

pub(crate) use exercise::Exercises;
pub(crate) use report::ReportDialog;
pub(crate) use sheet::SheetDialog;

use super::{input_value, use_modal};
use lightcone_core::views::diagram::svg::write_plain;
use lightcone_core::views::diagram::theme::Theme;
use lightcone_core::views::document::Page;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

/// Typing must pause this long before the preview is updated.
const PREVIEW_AFTER_MS: u32 = 250;
const NOT_KEPT: &str = "This browser cannot store what you type, so save your work before you close this dialog.";
const ZIP: &str = "application/zip";

#[derive(Properties, PartialEq)]
struct EditorProps {
    name: &'static str,
    /// The form.
    children: Html,
    preview: Html,
    buttons: Html,
    error: Option<String>,
    close: Callback<()>,
}

/// A dialog with a form beside the preview of a document.
#[component]
fn Editor(props: &EditorProps) -> Html {
    let place = use_node_ref();
    use_modal(place.clone());
    html! {
        <dialog class="dialog document" aria-label={props.name} ref={place} onclose={props.close.reform(drop)}>
            <div class="document-head">
                <h2>{ props.name }</h2>
                <button class="plain" onclick={props.close.reform(drop)} aria-label="Close">{ "×" }</button>
            </div>
            <div class="document-body">
                <div class="document-form">{ props.children.clone() }</div>
                <section class="document-pages" aria-label="Preview" tabindex="0">{ props.preview.clone() }</section>
            </div>
            <div class="document-foot">
                if let Some(error) = &props.error { <p role="alert">{ error }</p> }
                { props.buttons.clone() }
            </div>
        </dialog>
    }
}

fn preview(pages: &[Page], theme: Theme) -> Html {
    // The SVG writer escapes all text.
    let pages = pages.iter().zip(1..).map(|(page, number)| write_plain(&page.scene, theme, &format!("Page {number}")));
    Html::from_html_unchecked(pages.collect::<String>().into())
}

fn line_field(label: &'static str, value: &str, placeholder: &str, on: &Callback<String>) -> Html {
    let oninput = on.reform(|e: InputEvent| input_value(&e));
    html! { <label>{ label }<input type="text" dir="auto" value={value.to_string()} placeholder={placeholder.to_string()} {oninput} /></label> }
}

fn text_field(label: &'static str, value: &str, placeholder: &'static str, on: &Callback<String>) -> Html {
    let oninput = on.reform(|e: InputEvent| e.target_unchecked_into::<HtmlTextAreaElement>().value());
    html! { <label>{ label }<textarea rows="3" value={value.to_string()} {placeholder} {oninput} /></label> }
}

fn button(text: &str, is_primary: bool, onclick: Callback<MouseEvent>) -> Html {
    html! { <button class={is_primary.then_some("primary")} {onclick}>{ text }</button> }
}

/// A labelled drop-down list. `on` gets the index of the selected option.
fn select(label: &'static str, options: &[String], selected: usize, on: &Callback<usize>) -> Html {
    let onchange = on.reform(|e: Event| super::value_of(&e).parse().unwrap_or(0));
    let options = options.iter().enumerate().map(|(i, text)| super::choice(i, i == selected, text));
    html! { <label>{ label }<select aria-label={label} {onchange}>{ for options }</select></label> }
}

/// A file name made of a title's words and an ending.
fn file_name(title: &str, ending: &str) -> String {
    let words = title.split(|c: char| c.is_ascii() && !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    let stem: String = words.collect::<Vec<_>>().join("-").to_lowercase().chars().take(60).collect();
    format!("{}{ending}", if stem.is_empty() { "lightcone" } else { &stem })
}
