//! The report dialog: the paragraphs and the figures in a list, beside the pages.

mod questions;

use super::{
    DocumentEditor, PREVIEW_DEBOUNCE_MS, ZIP_MEDIA_TYPE, button, render_preview, select_field,
    text_input_field,
};
use crate::platform;
use crate::ui::controls::{TextField, send, send_once};
use gloo_timers::callback::Timeout;
use lightcone_base::format::file_stem_of;
use lightcone_diagram::scene::theme::Theme;
use lightcone_exercises::report::Appendix;
use lightcone_model::Model;
use lightcone_model::features::documents::report::{
    Block, BlockId, Figure, ReportEdit, ReportEditor,
};
use lightcone_model::features::export::ExportCommand;
use lightcone_model::page::command::Command;
use lightcone_model::page::platform::FigureFile;
use lightcone_model::persistence::work::Version;
use lightcone_trace::RecordId;
use questions::Questions;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

const ADDING_HINT: &str = "To add a figure, press Add to report under a run’s Export…, or below a chart of \
                           Tools → Experiment.";
const PARAGRAPH_HINT: &str = "Your text, in Markdown. “Figure 1” stays with its figure.";
const APPENDICES: [(Appendix, &str); 3] = [
    (Appendix::None, "None"),
    (Appendix::Scripts, "The figures’ scripts"),
    (Appendix::ScriptsAndLinks, "The figures’ scripts and links"),
];

#[derive(Properties)]
pub(crate) struct ReportProps {
    pub editor: Rc<RefCell<ReportEditor>>,
    /// Whether the open run is behind the dialog.
    pub shows_run: bool,
    pub model: Model,
    pub on_command: Callback<Command>,
}

/// The editor changes behind its pointer, for example when a figure is updated.
impl PartialEq for ReportProps {
    fn eq(&self, _: &Self) -> bool {
        false
    }
}

pub(crate) enum Msg {
    Edit(ReportEdit),
    /// Selects the first (0) or the second (1) event of a figure's next question.
    PickEvent(BlockId, (usize, RecordId)),
    Write(Output),
    Failed(String),
}

pub(crate) enum Output {
    Preview,
    Pdf,
    Markdown,
}

pub(crate) struct ReportDialog {
    list: NodeRef,
    /// The events that the user has chosen in the lists.
    picked: BTreeMap<BlockId, [Option<RecordId>; 2]>,
    /// What gets the focus in the latest block after the next render, as a selector.
    next_focus: Option<&'static str>,
    /// The block that the list has scrolled to.
    listed: Option<BlockId>,
    preview: Html,
    /// The revision that the preview shows, or is about to.
    previewed: Option<Version>,
    /// The position of the block that the preview has scrolled to, and the last request to do so.
    shown_position: Option<usize>,
    scroll_request: (u32, f32),
    preview_timer: Option<Timeout>,
    error: Option<String>,
}

impl ReportDialog {
    fn write(&mut self, ctx: &Context<Self>, output: Output) -> Result<(), String> {
        let mut editor = ctx.props().editor.borrow_mut();
        let report = editor.document();
        self.previewed = editor.version();
        let report = report?;
        let stem = file_stem_of(&report.title);
        match output {
            Output::Preview => {
                let (pages, starts) = report.lay_out();
                self.preview = render_preview(&pages, Theme::Light);
                let position = editor
                    .draft
                    .blocks
                    .iter()
                    .position(|block| Some(block.id) == editor.latest);
                if std::mem::replace(&mut self.shown_position, position) != position
                    && let Some(position) = position
                {
                    // The first block is shown with the title.
                    let start = if position == 0 { 0.0 } else { starts[position] };
                    let height: f32 = pages.iter().map(|page| page.scene.height).sum();
                    self.scroll_request = (self.scroll_request.0 + 1, start / height);
                }
            }
            Output::Pdf => {
                let file = FigureFile {
                    name: stem + ".pdf",
                    source: None,
                };
                let link = ctx.link().clone();
                let on_error = move |error| link.send_message(Msg::Failed(error));
                platform::download_pdf(report.pages(), Theme::Light, report.title, file, on_error);
            }
            Output::Markdown => platform::download_bytes(
                &report.markdown_archive(),
                &(stem + ".zip"),
                ZIP_MEDIA_TYPE,
            ),
        }
        Ok(())
    }

    fn find(&self, block: BlockId, selector: &str) -> Option<HtmlElement> {
        let selector = format!("[data-block='{block}'] {selector}");
        self.list
            .cast::<Element>()?
            .query_selector(&selector)
            .ok()??
            .dyn_into()
            .ok()
    }

    fn render_blocks(&self, ctx: &Context<Self>, editor: &ReportEditor) -> Html {
        let (mut paragraphs, mut figures) = (0, 0);
        let items = editor.draft.blocks.iter().map(|block| {
            let (noun, count) = match block.figure {
                Some(_) => ("Figure", &mut figures),
                None => ("Paragraph", &mut paragraphs),
            };
            *count += 1;
            self.render_block(ctx, editor, block, &format!("{noun} {count}"))
        });
        html! {
            <ol class="report-blocks" aria-label="Paragraphs and figures" ref={&self.list}>{ for items }</ol>
        }
    }

    /// A paragraph or a figure, with the buttons that move and remove it.
    fn render_block(
        &self,
        ctx: &Context<Self>,
        editor: &ReportEditor,
        block: &Block,
        name: &str,
    ) -> Html {
        let id = block.id;
        let on_edit = ctx.link().callback(Msg::Edit);
        let blocks = &editor.draft.blocks;
        let is_at = |end: Option<&Block>| end.is_some_and(|end| end.id == id);
        let icon = |sign: &str,
                    class: &'static str,
                    label: String,
                    edit: ReportEdit,
                    disabled: bool| {
            let onclick = send_once(&on_edit, edit);
            html! {
                <button class={classes!("plain", class)} aria-label={label} {disabled} {onclick}>{ sign }</button>
            }
        };
        let (field, placeholder) = match block.figure {
            Some(_) => (format!("Caption of {name}"), "What the figure shows"),
            None => (name.into(), PARAGRAPH_HINT),
        };
        html! {
            <li key={id} data-block={id.to_string()}>
                <button
                    class="link"
                    aria-label={format!("Add a paragraph before {name}")}
                    onclick={send_once(&on_edit, ReportEdit::AddParagraph(Some(id)))}
                >
                    { "+ Paragraph" }
                </button>
                <div class="report-block">
                    <header>
                        <b>{ name }</b>
                        if editor.outdated.contains(&id) {
                            <button
                                title="Its run has changed. This draws the figure again."
                                aria-label={format!("Update {name}")}
                                onclick={send(&ctx.props().on_command, Command::UpdateFigure(id))}
                            >
                                { "Update" }
                            </button>
                        }
                        { icon("↑", "up", format!("Move {name} up"), ReportEdit::MoveUp(id), is_at(blocks.first())) }
                        { icon("↓", "down", format!("Move {name} down"), ReportEdit::MoveDown(id), is_at(blocks.last())) }
                        { icon("×", "", format!("Remove {name}"), ReportEdit::Remove(id), false) }
                    </header>
                    <TextField
                        name={field}
                        rows=4
                        value={editor.text_of(block)}
                        {placeholder}
                        is_prose=true
                        on_input={on_edit.reform(move |text| ReportEdit::Text(id, text))}
                    />
                    { block.figure.as_ref().and_then(|figure| self.render_questions(ctx, editor, id, figure)) }
                </div>
            </li>
        }
    }

    fn render_questions(
        &self,
        ctx: &Context<Self>,
        editor: &ReportEditor,
        block: BlockId,
        figure: &Figure,
    ) -> Option<Html> {
        let (run, drawn) = editor.drawn_run(figure)?;
        let session = ctx.props().model.get();
        let questions = Questions {
            block,
            run,
            drawn: &drawn,
            asked: &figure.questions,
            session: figure.shows_run_of(&session).then_some(&session),
            picked: self.picked.get(&block).copied().unwrap_or_default(),
            on_pick: ctx.link().callback(move |pick| Msg::PickEvent(block, pick)),
            on_edit: &ctx.link().callback(Msg::Edit),
        };
        Some(questions.render())
    }
}

impl Component for ReportDialog {
    type Message = Msg;
    type Properties = ReportProps;

    fn create(ctx: &Context<Self>) -> Self {
        ctx.link().send_message(Msg::Write(Output::Preview));
        ReportDialog {
            list: NodeRef::default(),
            picked: BTreeMap::new(),
            next_focus: None,
            listed: None,
            preview: Html::default(),
            previewed: None,
            shown_position: None,
            scroll_request: (0, 0.0),
            preview_timer: None,
            error: None,
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Edit(edit) => {
                // An element loses the focus when it is moved.
                self.next_focus = match edit {
                    ReportEdit::AddParagraph(_) => Some("textarea"),
                    ReportEdit::MoveUp(_) => Some(".up"),
                    ReportEdit::MoveDown(_) => Some(".down"),
                    _ => None,
                };
                let mut editor = ctx.props().editor.borrow_mut();
                editor.apply(edit);
                (self.previewed, self.listed) = (editor.version(), editor.latest);
                let link = ctx.link().clone();
                self.preview_timer = Some(Timeout::new(PREVIEW_DEBOUNCE_MS, move || {
                    link.send_message(Msg::Write(Output::Preview))
                }));
            }
            Msg::PickEvent(block, (side, event)) => {
                self.picked.entry(block).or_default()[side] = Some(event)
            }
            Msg::Write(output) => self.error = self.write(ctx, output).err(),
            Msg::Failed(error) => self.error = Some(error),
        }
        true
    }

    fn changed(&mut self, ctx: &Context<Self>, _old: &ReportProps) -> bool {
        // The page or another tab has changed the report.
        if self.previewed != ctx.props().editor.borrow().version() {
            ctx.link().send_message(Msg::Write(Output::Preview));
        }
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, _is_first: bool) {
        let Some(latest) = ctx.props().editor.borrow().latest else {
            return;
        };
        if let Some(element) = self
            .next_focus
            .take()
            .and_then(|selector| self.find(latest, selector))
        {
            let _ = element.focus();
        }
        // A new figure is at the end of the list. Nothing scrolls before the dialog is shown.
        if self.listed != Some(latest)
            && let Some(block) = self
                .find(latest, ".report-block")
                .filter(|block| block.offset_height() > 0)
        {
            self.listed = Some(latest);
            block.scroll_into_view_with_bool(false);
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let editor = ctx.props().editor.borrow();
        let draft = &editor.draft;
        let on_command = &ctx.props().on_command;
        let on_edit = ctx.link().callback(Msg::Edit);
        let on_write = ctx.link().callback(Msg::Write);
        let buttons = html! {
            <>
                { button("Save PDF", true, on_write.reform(|_| Output::Pdf)) }
                { button("Save Markdown (ZIP)", false, on_write.reform(|_| Output::Markdown)) }
                if editor.has_removed_block() {
                    { button("Undo remove", false, send(&on_edit, ReportEdit::UndoRemove)) }
                }
            </>
        };
        let open_export = on_command.clone();
        let add_figure = Callback::from(move |_| {
            open_export.emit(Command::Report { open: false });
            open_export.emit(ExportCommand::Open.into());
        });
        let appendix = APPENDICES
            .iter()
            .position(|(choice, _)| *choice == draft.appendix);
        html! {
            <DocumentEditor
                name="Report"
                manual_page="reports.html"
                preview={self.preview.clone()}
                scroll_request={self.scroll_request}
                error={self.error.clone().or_else(|| editor.warning.clone())}
                {buttons}
                on_close={on_command.reform(|()| Command::Report { open: false })}
            >
                { text_input_field("Title", &draft.title, editor.title(), &on_edit.reform(ReportEdit::Title)) }
                { text_input_field("Your name", &draft.name, "", &on_edit.reform(ReportEdit::Name)) }
                { self.render_blocks(ctx, &editor) }
                <div class="document-row">
                    { button("Add paragraph", false, send_once(&on_edit, ReportEdit::AddParagraph(None))) }
                    if ctx.props().shows_run {
                        { button("Add figure…", false, add_figure) }
                    }
                </div>
                if ctx.props().shows_run {
                    { button("Add the open run with its table", false, send(on_command, Command::AddRunToReport)) }
                }
                <p>{ ADDING_HINT }</p>
                { select_field(
                    "Appendix",
                    &APPENDICES.map(|(_, name)| name.into()),
                    appendix.unwrap_or(0),
                    &on_edit.reform(|i: usize| ReportEdit::Appendix(APPENDICES[i].0)),
                ) }
                if !draft.blocks.is_empty() {
                    { button("Start another report", false, send(&on_edit, ReportEdit::StartNew)) }
                }
            </DocumentEditor>
        }
    }
}
