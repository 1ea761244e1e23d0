//! The form for a run's diagram: which steps, which size, and where it goes.

use super::more::MoreOptions;
use super::options::OptionsHandle;
use super::preview::{Preview, render_records};
use super::rows::{SIZES, format_row, list_row};
use super::words::EditablePreview;
use crate::platform;
use crate::ui::controls::{choice_row, labelled_row, send};
use lightcone_base::format::shorten;
use lightcone_diagram::FigurePreset;
use lightcone_model::Model;
use lightcone_model::features::export::{
    ExportCommand, ExportOptions, ExportPicture, ExportRange, caption_link, current_step,
    figure_steps, is_summarised, lay_out_picture, select_records,
};
use lightcone_model::page::command::Command;
use lightcone_model::session::{Session, ViewCommand};
use std::rc::Rc;
use yew::prelude::*;

/// Longer texts can be saved, but not previewed or copied.
pub(super) const TEXT_RECORDS_MAX: u32 = 20_000;
/// Enough of a step's text to recognise it in a list.
const STEP_CHARS_MAX: usize = 72;

const STEP_CHOICES: [(ExportRange, &str); 3] = [
    (ExportRange::Highlights, "All"),
    (ExportRange::CurrentStep, "This step"),
    (ExportRange::Steps, "From … to"),
];

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub model: Model,
    pub options: ExportOptions,
    pub screen_size: (f32, f32),
    pub notice: Option<String>,
    pub on_change: OptionsHandle,
    pub on_command: Callback<Command>,
}

#[component]
pub(super) fn DiagramExport(props: &Props) -> Html {
    let Props {
        model,
        on_change,
        on_command,
        ..
    } = props;
    let options = props.options;
    let inputs = (model.clone(), options.for_layout(), props.screen_size);
    let picture = use_memo(inputs.clone(), |(model, options, screen_size)| {
        lay_out_preview(&model.get(), options, *screen_size)
    });
    let preview = use_memo((inputs, options.format), |(_, format)| {
        let picture = (*picture).as_ref()?;
        Some(Rc::new(Preview {
            warning: picture.overflow_notice(*format),
            scene: Rc::new(picture.figure.scene.clone()),
            phrases: picture.phrases.clone(),
        }))
    });
    let s = model.get();
    html! {
        <>
            <div class="export-form">
                { step_rows(&s, options, on_change) }
                if options.is_picture() {
                    { size_row(options, on_change) }
                }
                if let Some(picture) = (*picture).as_ref().filter(|picture| !picture.figure.fits_page()) {
                    { shortening_row(&s, picture, on_change, on_command) }
                }
                { format_row(options, on_change, true) }
                { action_buttons(&s, on_change, on_command) }
                <MoreOptions
                    model={model.clone()}
                    {options}
                    preview={(*preview).clone()}
                    notice={props.notice.clone()}
                    {on_change}
                    {on_command}
                />
            </div>
            if let Some(preview) = (*preview).clone() {
                <EditablePreview model={model.clone()} {preview} {options} {on_command} />
            } else if !options.is_range_reversed() {
                { render_records(&s, &options) }
            }
        </>
    }
}

/// `None` if the options give no picture.
fn lay_out_preview(
    s: &Session,
    options: &ExportOptions,
    screen_size: (f32, f32),
) -> Option<ExportPicture> {
    if !options.is_picture() || options.is_range_reversed() {
        return None;
    }
    let link = caption_link(s, &platform::base_url());
    Some(lay_out_picture(s, options, screen_size, link.as_deref()))
}

fn step_rows(s: &Session, options: ExportOptions, on_change: &OptionsHandle) -> Html {
    let Some(current) = current_step(s) else {
        return Html::default();
    };
    let steps = Vec::from_iter((1_u32..).zip(figure_steps(s)).map(|(number, step)| {
        let text = shorten(&step.event.step.says, STEP_CHARS_MAX);
        (number, format!("{number}. {text}"))
    }));
    // Moving one end past the other takes that along.
    let (first, last) = options.known_steps(s);
    let on_first = on_change.edit(|next, first| next.steps = (first, next.steps.1.max(first)));
    let on_last = on_change.edit(|next, last| next.steps = (next.steps.0.min(last), last));
    let on_range = on_change.edit(|next, range| next.range = range);
    html! {
        <>
            { choice_row("Steps", &STEP_CHOICES, options.range, on_range) }
            if options.range == ExportRange::Steps {
                { list_row("From step", &steps, first, on_first) }
                { list_row("To step", &steps, last, on_last) }
            } else if options.range == ExportRange::CurrentStep {
                <p class="says">{ &steps[current as usize - 1].1 }</p>
            }
        </>
    }
}

/// What would make a figure fit its page. A size never leaves anything out by itself.
fn shortening_row(
    s: &Session,
    picture: &ExportPicture,
    on_change: &OptionsHandle,
    on_command: &Callback<Command>,
) -> Html {
    let fewer = picture.figure.fitting_steps().map(|(first, last)| {
        let onclick = on_change.edit(move |next, _| {
            next.range = ExportRange::Steps;
            next.steps = (first as u32, last as u32);
        });
        html! {
            <button {onclick}>{ "Fewer steps" }</button>
        }
    });
    let less = s.less_detail().map(|level| {
        let onclick = send(on_command, ViewCommand::SetDetail(level));
        html! {
            <button {onclick} title="Changes the diagram on screen too">{ "Less detail" }</button>
        }
    });
    if fewer.is_none() && less.is_none() {
        return Html::default();
    }
    labelled_row(
        "Too tall",
        html! {
            <div class="group">{ fewer }{ less }</div>
        },
    )
}

fn size_row(options: ExportOptions, on_change: &OptionsHandle) -> Html {
    let [page, column, slide, screen] = SIZES.map(|(size, text)| ((size, false), text));
    let half = ((Some(FigurePreset::Page), true), "Half page");
    let on_select = on_change.edit(|next, (size, is_half_page)| {
        next.size = size;
        next.is_half_page = is_half_page;
    });
    let selected = (options.size, options.is_half_page);
    list_row(
        "Size",
        &[page, half, column, slide, screen],
        selected,
        on_select,
    )
}

fn action_buttons(s: &Session, handle: &OptionsHandle, on_command: &Callback<Command>) -> Html {
    let options = handle.get();
    let export = |command: fn(ExportOptions) -> ExportCommand| {
        let handle = handle.clone();
        on_command.reform(move |_| command(handle.get()).into())
    };

    let backwards = options.is_range_reversed();
    let disabled_reason = backwards.then_some("The range must end after it starts.");
    let is_too_long = !options.is_picture()
        && !is_summarised(s, &options)
        && select_records(s, &options).max_len() > TEXT_RECORDS_MAX;
    let copy_text_disabled = disabled_reason.or_else(|| {
        is_too_long.then_some("This text is too long for the clipboard. Save it as a file.")
    });

    html! {
        <div class="group wrap does">
            { action_button("primary", "Save file", export(ExportCommand::Save), disabled_reason) }
            if options.is_picture() {
                { action_button("", "Add to report", export(ExportCommand::AddToReport), disabled_reason) }
                { action_button("", "Copy as image", export(ExportCommand::CopyPicture), disabled_reason) }
            }
            if options.is_text() {
                { action_button("", "Copy as text", export(ExportCommand::CopyText), copy_text_disabled) }
            }
            if backwards {
                <span class="wrong" role="alert">{ disabled_reason }</span>
            }
        </div>
    }
}

fn action_button(
    class: &'static str,
    text: &'static str,
    onclick: Callback<MouseEvent>,
    disabled_reason: Option<&'static str>,
) -> Html {
    html! {
        <button {class} {onclick} disabled={disabled_reason.is_some()} title={disabled_reason}>
            { text }
        </button>
    }
}
