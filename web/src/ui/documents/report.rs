//! The report dialog.

use super::{
    DocumentEditor, PREVIEW_DEBOUNCE_MS, ZIP_MEDIA_TYPE, button, file_name_from_title,
    render_preview, select_field, text_area_field, text_input_field,
};
use crate::platform;
use crate::ui::controls::{checkbox, is_checked, send_once};
use gloo_timers::callback::Timeout;
use lightcone_base::format::shorten;
use lightcone_diagram::index::tooltips;
use lightcone_diagram::scene::theme::Theme;
use lightcone_engine::Run;
use lightcone_exercises::report::{
    CausalQuestion, EventNames, ReportFigures, event_name, format_question, question_and_answer,
};
use lightcone_model::Model;
use lightcone_model::features::documents::report::{ReportEdit, ReportEditor, Section};
use lightcone_model::page::command::Command;
use lightcone_model::page::platform::FigureFile;
use lightcone_model::persistence::work::Version;
use lightcone_model::session::Session;
use lightcone_trace::RecordId;
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::*;

const ADDING_HINT: &str = "To add more, close this dialog, and press Add to report under Export… or \
                           beside an experiment’s chart.";

#[derive(Properties)]
pub(crate) struct ReportProps {
    pub editor: Rc<RefCell<ReportEditor>>,
    pub model: Model,
    pub on_command: Callback<Command>,
}

/// A page has only one editor.
impl PartialEq for ReportProps {
    fn eq(&self, other: &Self) -> bool {
        self.model == other.model && self.on_command == other.on_command
    }
}

pub(crate) enum Msg {
    Edit(ReportEdit),
    /// Selects the first (0) or the second (1) event of the next question.
    PickEvent(usize, RecordId),
    Write(Output),
    Failed(String),
}

pub(crate) enum Output {
    Preview,
    Pdf,
    Markdown,
}

pub(crate) struct ReportDialog {
    /// The events that the user has chosen in the lists.
    picked: [Option<RecordId>; 2],
    preview: Html,
    /// The revision that the preview shows, or is about to.
    previewed: Option<Version>,
    /// Whether the next preview scrolls to the selected section, and the last request to do so.
    shows_selected_next: bool,
    scroll_request: (u32, f32),
    preview_timer: Option<Timeout>,
    error: Option<String>,
}

impl ReportDialog {
    fn write(&mut self, ctx: &Context<Self>, output: Output) -> Result<(), String> {
        let report = ctx.props().editor.borrow_mut().document()?;
        match output {
            Output::Preview => {
                self.previewed = ctx.props().editor.borrow().version();
                let (pages, starts) = report.lay_out();
                self.preview = render_preview(&pages, Theme::Light);
                if std::mem::take(&mut self.shows_selected_next)
                    && let Some(start) = starts.get(ctx.props().editor.borrow().selected)
                {
                    let height: f32 = pages.iter().map(|page| page.scene.height).sum();
                    self.scroll_request = (self.scroll_request.0 + 1, start / height);
                }
            }
            Output::Pdf => {
                let name = file_name_from_title(&report.title, ".pdf");
                let file = FigureFile { name, source: None };
                let link = ctx.link().clone();
                let on_error = move |error| link.send_message(Msg::Failed(error));
                platform::download_pdf(report.pages(), Theme::Light, report.title, file, on_error);
            }
            Output::Markdown => platform::download_bytes(
                &report.markdown_archive(),
                &file_name_from_title(&report.title, ".zip"),
                ZIP_MEDIA_TYPE,
            ),
        }
        Ok(())
    }
}

impl Component for ReportDialog {
    type Message = Msg;
    type Properties = ReportProps;

    fn create(ctx: &Context<Self>) -> Self {
        ctx.link().send_message(Msg::Write(Output::Preview));
        ReportDialog {
            picked: [None; 2],
            preview: Html::default(),
            previewed: None,
            shows_selected_next: true,
            scroll_request: (0, 0.0),
            preview_timer: None,
            error: None,
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Edit(edit) => {
                let mut editor = ctx.props().editor.borrow_mut();
                let selected = editor.selected;
                let is_choice = matches!(edit, ReportEdit::Select(_));
                editor.apply(edit);
                self.previewed = editor.version();
                if is_choice || editor.selected != selected {
                    self.shows_selected_next = true;
                    self.picked = [None; 2];
                }
                let link = ctx.link().clone();
                self.preview_timer = Some(Timeout::new(PREVIEW_DEBOUNCE_MS, move || {
                    link.send_message(Msg::Write(Output::Preview))
                }));
            }
            Msg::PickEvent(side, event) => self.picked[side] = Some(event),
            Msg::Write(output) => self.error = self.write(ctx, output).err(),
            Msg::Failed(error) => self.error = Some(error),
        }
        true
    }

    fn changed(&mut self, ctx: &Context<Self>, _old: &ReportProps) -> bool {
        // Another tab has changed the report.
        if self.previewed != ctx.props().editor.borrow().version() {
            ctx.link().send_message(Msg::Write(Output::Preview));
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let editor = ctx.props().editor.borrow();
        let session = ctx.props().model.get();
        let draft = &editor.draft;
        let on_message = ctx.link().callback(|msg: Msg| msg);
        let on_edit = on_message.reform(Msg::Edit);
        let on_write = on_message.reform(Msg::Write);
        let buttons = html! {
            <>
                { button("Save PDF", true, on_write.reform(|_| Output::Pdf)) }
                { button("Save Markdown (ZIP)", false, on_write.reform(|_| Output::Markdown)) }
                if editor.has_removed_section() {
                    { button("Restore section", false, on_edit.reform(|_| ReportEdit::UndoRemove)) }
                }
            </>
        };
        let on_close = ctx
            .props()
            .on_command
            .reform(|()| Command::Report { open: false });
        html! {
            <DocumentEditor
                name="Report"
                manual_page="reports.html"
                preview={self.preview.clone()}
                scroll_request={self.scroll_request}
                error={self.error.clone().or(editor.warning.map(String::from))}
                {buttons}
                {on_close}
            >
                { text_input_field(
                    "Title",
                    &draft.title,
                    "As in the preview",
                    &on_edit.reform(ReportEdit::Title),
                ) }
                { text_input_field("Your name", &draft.name, "", &on_edit.reform(ReportEdit::Name)) }
                { checkbox(
                    "End each section with its link",
                    !draft.omits_links,
                    on_edit.reform(|e: Event| ReportEdit::OmitLinks(!is_checked(&e))),
                ) }
                { render_sections(&editor, &on_edit) }
                if let Some(section) = draft.sections.get(editor.selected) {
                    if draft.sections.len() > 1 {
                        { text_input_field(
                            "Heading",
                            &section.input.title,
                            section.heading(),
                            &on_edit.reform(ReportEdit::Heading),
                        ) }
                    }
                    { text_area_field(
                        "Caption",
                        &section.input.caption,
                        "What the figure shows",
                        &on_edit.reform(ReportEdit::Caption),
                    ) }
                    { render_questions(&editor, &session, self.picked, &on_message) }
                }
            </DocumentEditor>
        }
    }
}

fn render_sections(editor: &ReportEditor, on_edit: &Callback<ReportEdit>) -> Html {
    let sections = &editor.draft.sections;
    let send = |edit: ReportEdit| on_edit.reform(move |_: MouseEvent| edit.clone());
    let item = |(i, section)| render_section_item(editor, i, section, on_edit);
    let replace = format!("Replace section {} with it", editor.selected + 1);
    html! {
        <fieldset class="report-sections">
            <legend>{ "Sections" }</legend>
            <ol>{ for sections.iter().enumerate().map(item) }</ol>
            if editor.lacks_current() {
                <b role="status">{ "The version that you have open is not in the report." }</b>
                { button("Add it as a new section", true, send(ReportEdit::AddCurrent)) }
                if !sections.is_empty() {
                    { button(&replace, false, send(ReportEdit::ReplaceWithCurrent)) }
                }
            }
            <p>
                { ADDING_HINT }
            </p>
            { button("Start another report", false, send(ReportEdit::StartNew)) }
        </fieldset>
    }
}

/// A section in the list, with the buttons that move and remove it.
fn render_section_item(
    editor: &ReportEditor,
    i: usize,
    section: &Section,
    on_edit: &Callback<ReportEdit>,
) -> Html {
    let send = |edit: ReportEdit| on_edit.reform(move |_: MouseEvent| edit.clone());
    let icon = |sign: &str, label: String, edit: Option<ReportEdit>| {
        let disabled = edit.is_none();
        let onclick = edit.map(|edit| send_once(on_edit, edit));
        html! {
            <button class="plain" aria-label={label} {disabled} {onclick}>{ sign }</button>
        }
    };

    let number = i + 1;
    // A section moves up when the one before it moves down.
    let up = i.checked_sub(1).map(ReportEdit::MoveDown);
    let down = (number < editor.draft.sections.len()).then_some(ReportEdit::MoveDown(i));
    html! {
        <li>
            <button
                class="quiet"
                aria-pressed={(i == editor.selected).to_string()}
                onclick={send(ReportEdit::Select(i))}
            >
                { format!("{number}. {}", section.heading()) }
            </button>
            { icon("↑", format!("Move section {number} up"), up) }
            { icon("↓", format!("Move section {number} down"), down) }
            { icon("×", format!("Remove section {number}"), Some(ReportEdit::Remove(i))) }
        </li>
    }
}

/// The lists of events, and the buttons that ask about those chosen in them. They start with the
/// `preferred` events.
fn render_event_choice(
    run: &Run,
    drawing: &ReportFigures,
    preferred: [Option<RecordId>; 2],
    on_message: &Callback<Msg>,
) -> Html {
    let mut events = drawing.events.clone();
    let is_event = |&id: &RecordId| id < run.trace().len() && event_name(run, id).is_some();
    let preferred = preferred.map(|id| id.filter(is_event));
    events.extend(preferred.into_iter().flatten());
    let events = Vec::from_iter(events);
    let first = preferred[0].or(events.first().copied());
    let second = preferred[1].or(events.iter().copied().find(|&id| Some(id) != first));
    let (Some(first), Some(second)) = (first, second) else {
        return html! {
            <p>{ "A question needs two events in the figure." }</p>
        };
    };

    let names = EventNames::as_drawn(run);
    let options = Vec::from_iter(events.iter().map(|&id| {
        let description = shorten(&tooltips::describe_event(run, id), 48);
        format!("{} · {description}", names.name(id))
    }));
    let list = |label: &'static str, side: usize, chosen: RecordId| {
        let position = events.partition_point(|id| *id < chosen);
        let events = events.clone();
        let on_pick = on_message.reform(move |i: usize| Msg::PickEvent(side, events[i]));
        select_field(label, &options, position, &on_pick)
    };
    let add = |text: &str, entry: [String; 2]| {
        let edit = ReportEdit::AddQuestion(entry);
        button(
            text,
            false,
            on_message.reform(move |_| Msg::Edit(edit.clone())),
        )
    };
    let pair = [first, second].map(|id| event_name(run, id).unwrap_or_default());
    let concurrent = |event| CausalQuestion::Concurrent(event).to_entry(run);
    html! {
        <>
            <div class="document-row">
                { list("First event", 0, first) }
                { list("Second event", 1, second) }
            </div>
            { add(&format!("Add question: is {}?", format_question(run, &pair)), pair.clone()) }
            { add(
                &format!("List events concurrent with {}", names.name(first)),
                concurrent(Some(first)),
            ) }
            { add("List all concurrent pairs", concurrent(None)) }
        </>
    }
}

/// The controls for adding a question, and the questions so far with their answers.
fn render_questions(
    editor: &ReportEditor,
    s: &Session,
    picked: [Option<RecordId>; 2],
    on_message: &Callback<Msg>,
) -> Html {
    let Some((run, drawing)) = editor.selected_run() else {
        return Html::default();
    };
    let draft = &editor.draft.sections[editor.selected].input;

    // The diagram's selection and cut mean nothing in other runs.
    let is_open = editor.current_index() == Some(editor.selected);
    let selected = if is_open {
        s.view.selection.selected()
    } else {
        [None; 2]
    };
    let preferred = [0, 1].map(|side| picked[side].or(selected[side]));
    let cut = if is_open { s.view.cut.as_ref() } else { None };
    let cut_question = cut.map(|cut| CausalQuestion::about_cut(s.run(), &cut.bounds()));

    let send = |edit: ReportEdit| on_message.reform(move |_: MouseEvent| Msg::Edit(edit.clone()));
    let add = |text: &str, pair| button(text, false, send(ReportEdit::AddQuestion(pair)));
    let item = |pair: &[String; 2]| {
        render_question(run, pair, send(ReportEdit::RemoveQuestion(pair.clone())))
    };
    html! {
        <fieldset>
            <legend>{ "Questions" }</legend>
            { render_event_choice(run, &drawing, preferred, on_message) }
            if let Some(question) = cut_question {
                { add("Check the diagram's cut", question.to_entry(s.run())) }
            }
            <ul
                aria-live="polite"
            >
                { for draft.questions.iter().map(item) }
            </ul>
        </fieldset>
    }
}

fn render_question(run: &Run, pair: &[String; 2], on_remove: Callback<MouseEvent>) -> Html {
    let (question, answer) = question_and_answer(run, pair);
    let answer = answer.unwrap_or_else(|reason| format!("Left out: {reason}."));
    html! {
        <li>
            <p>
                <b>{ &question }</b>
                { " " }
                { answer }
            </p>
            <button class="plain" aria-label={format!("Remove: {question}")} onclick={on_remove}>
                { "×" }
            </button>
        </li>
    }
}
