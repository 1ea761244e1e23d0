//! The dialogs for exercises, class sheets and reports, and the parts that they share.

mod exercise;
mod report;
mod sheet;

pub(crate) use exercise::ExerciseDialog;
pub(crate) use report::ReportDialog;
pub(crate) use sheet::SheetDialog;

use crate::ui::controls::{TextField, manual_link, select_option, selected_index, use_modal};
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg::{with_unique_ids, write_plain};
use lightcone_export::picture;
use lightcone_model::features::documents::ExerciseId;
use lightcone_model::page::Page;
use lightcone_model::page::command::Command;
use lightcone_split::split_point;
use web_sys::Element;
use yew::prelude::*;

/// Typing must pause this long before the preview is updated.
const PREVIEW_DEBOUNCE_MS: u32 = 250;
const ZIP_MEDIA_TYPE: &str = "application/zip";

#[derive(Properties, PartialEq)]
struct DocumentEditorProps {
    name: &'static str,
    manual_page: &'static str,
    /// The form.
    children: Html,
    preview: Html,
    /// Where to scroll the preview to, as a share of its height. A new number repeats a request.
    #[prop_or_default]
    scroll_request: (u32, f32),
    buttons: Html,
    error: Option<String>,
    on_close: Callback<()>,
}

/// A dialog with a form beside the preview of a document.
#[component]
fn DocumentEditor(props: &DocumentEditorProps) -> Html {
    let dialog_ref = use_modal();
    let pages_ref = use_node_ref();
    use_effect_with(
        (pages_ref.clone(), props.scroll_request),
        |(pages_ref, (_, share))| {
            if let Some(pages) = pages_ref.cast::<Element>() {
                pages.set_scroll_top((share * pages.scroll_height() as f32) as i32);
            }
        },
    );
    html! {
        <dialog
            class="dialog document"
            aria-label={props.name}
            ref={dialog_ref}
            onclose={props.on_close.reform(drop)}
        >
            <div class="document-head">
                <h2>{ props.name }</h2>
                <button class="plain" onclick={props.on_close.reform(drop)} aria-label="Close">
                    { "×" }
                </button>
            </div>
            <div class="document-body">
                <div class="document-form">{ props.children.clone() }</div>
                <section class="document-pages" aria-label="Preview" tabindex="0" ref={pages_ref}>
                    { props.preview.clone() }
                </section>
            </div>
            <div class="document-foot">
                if let Some(error) = &props.error {
                    <p role="alert">{ error }</p>
                }
                { props.buttons.clone() }
                { manual_link(props.manual_page) }
            </div>
        </dialog>
    }
}

fn render_preview(pages: &[picture::Page], theme: Theme) -> Html {
    // The SVG writer escapes all text.
    let pages = pages.iter().zip(1..).map(|(page, number)| {
        let svg = write_plain(&page.scene, theme, &format!("Page {number}"));
        with_unique_ids(&svg, number)
    });
    Html::from_html_unchecked(pages.collect::<String>().into())
}

fn text_input_field(
    label: &'static str,
    value: &str,
    placeholder: &str,
    on_input: &Callback<String>,
) -> Html {
    html! {
        <label>
            { label }
            <TextField
                name={label}
                value={value.to_string()}
                placeholder={placeholder.to_string()}
                is_prose=true
                {on_input}
            />
        </label>
    }
}

fn text_area_field(
    label: &'static str,
    value: &str,
    placeholder: &'static str,
    on_input: &Callback<String>,
) -> Html {
    html! {
        <label>
            { label }
            <TextField
                name={label}
                rows=3
                value={value.to_string()}
                {placeholder}
                is_prose=true
                {on_input}
            />
        </label>
    }
}

fn button(text: &str, is_primary: bool, onclick: Callback<MouseEvent>) -> Html {
    html! {
        <button class={is_primary.then_some("primary")} {onclick}>{ text }</button>
    }
}

/// A labelled drop-down list. `on_change` gets the index of the selected option.
fn select_field(
    label: &'static str,
    options: &[String],
    selected: usize,
    on_change: &Callback<usize>,
) -> Html {
    let onchange = on_change.reform(selected_index);
    let options = options
        .iter()
        .enumerate()
        .map(|(i, text)| select_option(i, i == selected, text));
    html! {
        <label>
            { label }
            <select aria-label={label} {onchange}>{ for options }</select>
        </label>
    }
}

pub(crate) fn view(page: &Page, on_command: &Callback<Command>) -> Html {
    if page.documents.report_open
        && let Some(editor) = page.documents.report.clone()
    {
        let shows_run =
            !page.on_start_screen && !page.experiment.is_open && page.imported_file().is_none();
        return html! {
            <ReportDialog {editor} {shows_run} model={page.store.model()} {on_command} />
        };
    }
    html! {
        if page.documents.sheets_open {
            <SheetDialog
                work={page.work.clone()}
                version={page.documents.sheet.clone()}
                model={page.store.model()}
                {on_command}
            />
        }
    }
}

#[split_point("teaching")]
pub(crate) fn exercise_view(
    page: &Page,
    exercise_id: ExerciseId,
    on_command: &Callback<Command>,
) -> Html {
    html! {
        <ExerciseDialog
            model={page.store.model()}
            {exercise_id}
            answers={page.documents.answers.clone()}
            opened_from_link={page.documents.opened_from_link}
            theme={page.theme}
            {on_command}
        />
    }
}
