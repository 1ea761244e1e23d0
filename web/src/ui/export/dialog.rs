//! The export dialog, which offers a form for each subject.

use super::diagram::DiagramExport;
use super::figures::{ComparisonExport, FileExport, SlidesExport, ViewExport};
use super::options::use_options;
use crate::ui::controls::{manual_link, segmented_buttons, send, use_modal};
use lightcone_model::Model;
use lightcone_model::features::export::figure_notice;
use lightcone_model::features::export::{ExportCommand, ExportOptions};
use lightcone_model::features::imported::ImportedFile;
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::ViewId;
use yew::prelude::*;

#[derive(Clone, Copy, PartialEq)]
enum Subject {
    Comparison,
    Diagram,
    View,
    Slides,
}

/// The first is offered only while two runs are compared.
const SUBJECTS: [(Subject, &str); 4] = [
    (Subject::Comparison, "Both runs"),
    (Subject::Diagram, "Diagram"),
    (Subject::View, "Views and charts"),
    (Subject::Slides, "Slides"),
];

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    /// A log or history to export in the place of the run.
    pub file: Option<ImportedFile>,
    /// The initial options.
    pub initial_options: ExportOptions,
    /// The diagram's size on screen, in pixels.
    pub screen_size: (f32, f32),
    /// The views in the panes, and the one that is the main picture.
    pub open_views: Vec<ViewId>,
    pub enlarged_view: Option<ViewId>,
    /// The page's notice, which the dialog covers.
    pub notice: Option<String>,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn ExportDialog(props: &Props) -> Html {
    let dialog_ref = use_modal();
    let on_change = use_options(props.initial_options);
    let options = on_change.get();
    let compared_names = props.model.get().document.compared_names();
    let subjects = &SUBJECTS[usize::from(compared_names.is_none())..];
    let subject = use_state(|| match subjects[0].0 {
        Subject::Diagram if props.enlarged_view.is_some() => Subject::View,
        first => first,
    });
    // On a slide, System takes the diagram's place.
    let mut slide_views = props.open_views.clone();
    slide_views.retain(|view| *view != ViewId::System || props.enlarged_view.is_some());

    let contents = match props.file {
        Some(_) => None,
        None => figure_notice(props.model.get().run().scenario()),
    };
    let close = send(&props.on_command, ExportCommand::Close);
    // The browser can also close it, for example with a phone's Back button.
    let onclose = send(&props.on_command, ExportCommand::Close);
    html! {
        <dialog class="dialog leaving export" aria-label="Export" ref={dialog_ref} {onclose}>
            <button class="plain close" onclick={close} aria-label="Close">{ "×" }</button>
            <div class="subjects">
                <h2>{ "Export" }</h2>
                if props.file.is_none() {
                    { segmented_buttons(
                        "What to export",
                        subjects,
                        *subject,
                        subject.setter().into(),
                    ) }
                }
                { manual_link(if props.file.is_some() {
                    "figures.html#logs-and-histories"
                } else {
                    "figures.html"
                }) }
                if let Some([name, _]) = compared_names
                    && props.file.is_none()
                    && *subject != Subject::Comparison {
                    <p class="contents">
                        { format!("This has only “{name}”. For the other run, swap the sides.") }
                    </p>
                }
                if let Some(notice) = contents {
                    <p class="contents">{ notice }</p>
                }
            </div>
            if let Some(file) = props.file.clone() {
                <FileExport {file} {options} {on_change} on_command={&props.on_command} />
            } else if *subject == Subject::Comparison {
                <ComparisonExport
                    open_views={props.open_views.clone()}
                    model={props.model.clone()}
                    {options}
                    {on_change}
                    on_command={&props.on_command}
                />
            } else if *subject == Subject::Diagram {
                <DiagramExport
                    model={props.model.clone()}
                    {options}
                    screen_size={props.screen_size}
                    notice={props.notice.clone()}
                    {on_change}
                    on_command={&props.on_command}
                />
            } else if *subject == Subject::View {
                <ViewExport
                    open_views={props.open_views.clone()}
                    model={props.model.clone()}
                    {options}
                    {on_change}
                    on_command={&props.on_command}
                />
            } else {
                <SlidesExport
                    open_views={slide_views}
                    model={props.model.clone()}
                    {options}
                    {on_change}
                    on_command={&props.on_command}
                />
            }
        </dialog>
    }
}
