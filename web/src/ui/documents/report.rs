//! The report dialog: a form with the paragraphs and the figures, beside the pages.

mod blocks;
mod questions;

use super::{
    DocumentEditor, PREVIEW_DEBOUNCE_MS, ZIP_MEDIA_TYPE, button, render_preview, select_field,
    text_input_field,
};
use crate::platform;
use crate::ui::controls::{send, send_once};
use blocks::{BlockList, FocusRequest};
use gloo_timers::callback::Timeout;
use lightcone_base::format::file_stem_of;
use lightcone_diagram::scene::theme::Theme;
use lightcone_exercises::report::Appendix;
use lightcone_model::Model;
use lightcone_model::features::documents::report::{ReportEdit, ReportEditor};
use lightcone_model::features::export::ExportCommand;
use lightcone_model::page::command::Command;
use lightcone_model::page::platform::FigureFile;
use lightcone_model::persistence::work::Version;
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::*;

const ADDING_HINT: &str = "To add a figure, press Add to report under a run’s Export…, or below a chart of \
                           Tools → Experiment.";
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
    Write(Output),
    Failed(String),
}

pub(crate) enum Output {
    Preview,
    Pdf,
    Markdown,
}

pub(crate) struct ReportDialog {
    /// The last request to focus something in the latest block.
    focus: FocusRequest,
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
}

impl Component for ReportDialog {
    type Message = Msg;
    type Properties = ReportProps;

    fn create(ctx: &Context<Self>) -> Self {
        ctx.link().send_message(Msg::Write(Output::Preview));
        ReportDialog {
            focus: FocusRequest::default(),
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
                self.focus = self.focus.after(&edit);
                let mut editor = ctx.props().editor.borrow_mut();
                editor.apply(edit);
                self.previewed = editor.version();
                let link = ctx.link().clone();
                self.preview_timer = Some(Timeout::new(PREVIEW_DEBOUNCE_MS, move || {
                    link.send_message(Msg::Write(Output::Preview))
                }));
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
                <BlockList
                    editor={ctx.props().editor.clone()}
                    model={ctx.props().model.clone()}
                    focus={self.focus}
                    on_edit={&on_edit}
                    {on_command}
                />
                <div class="document-row">
                    { button("Add paragraph", false, send_once(&on_edit, ReportEdit::AddParagraph(None))) }
                    if ctx.props().shows_run {
                        { button("Add figure…", false, add_figure) }
                    }
                </div>
                if ctx.props().shows_run {
                    { button("Add the open run with its table", false, send(on_command, Command::AddRunToReport)) }
                }
                <p>
                    { ADDING_HINT }
                </p>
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
