//! The dialog for making the sheets of a class.

mod form;

use super::{DocumentEditor, PREVIEW_DEBOUNCE_MS, ZIP_MEDIA_TYPE, button, render_preview};
use crate::platform;
use gloo_timers::callback::Timeout;
use lightcone_base::decode::decode;
use lightcone_base::format::file_stem_of;
use lightcone_base::json::strip_comments;
use lightcone_diagram::scene::theme::Theme;
use lightcone_exercises::sheet::{ClassSheets, SheetSpec, decode_class_list};
use lightcone_model::Model;
use lightcone_model::features::documents::ExerciseCommand;
use lightcone_model::features::memory_trace::FileId;
use lightcone_model::page::command::Command;
use lightcone_model::page::platform::FigureFile;
use lightcone_model::persistence::work::{Item, Kind, NOT_SAVED_WARNING, Version, WorkStore};
use std::cell::Cell;
use std::rc::Rc;
use yew::prelude::*;

/// Sheets are generated for this long at a time, so that the page stays responsive.
const SLICE_MS: f64 = 60.0;

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum SheetOutput {
    Sheets,
    AnswerKey,
    AnswerKeyCsv,
    Moodle,
    Qti,
}

const OUTPUTS: [(SheetOutput, &str); 5] = [
    (SheetOutput::Sheets, "Save sheets (PDF)"),
    (SheetOutput::AnswerKey, "Save key (PDF)"),
    (SheetOutput::AnswerKeyCsv, "Key (CSV)"),
    (SheetOutput::Moodle, "Moodle XML"),
    (SheetOutput::Qti, "QTI 2.1"),
];

/// How a kind of file is read, and how it changes the plan.
#[derive(Clone, Copy)]
pub(crate) struct FileKind {
    decode: platform::Decode,
    apply: fn(&mut SheetSpec, String) -> Result<(), String>,
}

const SHEET_FILE: FileKind = FileKind {
    decode,
    apply: parse_spec_into,
};
const CLASS_LIST: FileKind = FileKind {
    decode: decode_class_list,
    apply: form::load_names,
};

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub work: Rc<WorkStore>,
    /// The revision that the next change replaces.
    pub version: Rc<Cell<Option<Version>>>,
    pub model: Model,
    pub on_command: Callback<Command>,
}

pub(crate) enum Msg {
    Edit(Box<dyn FnOnce(&mut SheetSpec)>),
    ReadFiles(Vec<FileId>, FileKind),
    /// What had to be guessed about a file.
    FileNotes(Vec<String>),
    /// A change that discards something, and can therefore be undone.
    Replace(SheetSpec),
    Undo,
    /// Continues with other exercises, and keeps the sheet as it was when the dialog was opened.
    StartAnother,
    UpdatePreview,
    Save(SheetOutput),
    SaveSpec,
    Cancel,
    Failed(String),
}

#[derive(Default)]
pub(crate) struct SheetDialog {
    spec: SheetSpec,
    undo_spec: Option<SheetSpec>,
    /// The stored sheet that the dialog was opened with.
    opened_spec: Option<SheetSpec>,
    /// The sheets generated for the current plan.
    sheets: Option<ClassSheets>,
    is_saving: bool,
    preview: Html,
    timer: Option<Timeout>,
    error: Option<String>,
    /// Shown until the names change.
    file_notes: Vec<String>,
}

impl SheetDialog {
    fn schedule_message(&mut self, ctx: &Context<Self>, ms: u32, msg: Msg) {
        let link = ctx.link().clone();
        self.timer = Some(Timeout::new(ms, move || link.send_message(msg)));
    }

    fn set_spec(
        &mut self,
        ctx: &Context<Self>,
        spec: SheetSpec,
        can_undo: bool,
    ) -> Result<(), String> {
        // Continue with what is read back: an older sheet gets its seeds fixed when it is stored.
        let json = spec.to_json();
        let spec = SheetSpec::parse(&json).map_err(|error| error.to_string())?;

        if spec.names != self.spec.names {
            self.file_notes.clear();
        }

        let Props { work, version, .. } = ctx.props();
        // A file with another seed is another sheet. Without its seed, a key cannot be made again.
        if can_undo && spec.seed != self.spec.seed {
            version.set(None);
        }
        let saved = work.save(Item::document(Kind::Sheet, &json), version.get());
        version.set(Some(saved));

        let previous = std::mem::replace(&mut self.spec, spec);
        self.undo_spec = can_undo.then_some(previous);
        self.sheets = None;
        self.is_saving = false;
        self.error = (!work.is_saved(saved)).then(|| NOT_SAVED_WARNING.into());
        self.schedule_message(ctx, PREVIEW_DEBOUNCE_MS, Msg::UpdatePreview);
        Ok(())
    }

    /// The heading under which the same exercises may have been handed out already.
    fn earlier_heading(&self) -> Option<&str> {
        let opened = self.opened_spec.as_ref()?;
        let is_renamed = opened.seed == self.spec.seed && opened.title != self.spec.title;
        Some(opened.title.as_str()).filter(|title| is_renamed && !title.is_empty())
    }

    /// The sheets so far. After a change, generates and previews the first one.
    fn ensure_sheets(&mut self) -> Result<&mut ClassSheets, String> {
        let sheets = match self.sheets.take() {
            Some(sheets) => sheets,
            None => {
                let mut sheets = ClassSheets::new(
                    self.spec.clone(),
                    &lightcone_labs::all().collect::<Vec<_>>(),
                )?;
                sheets.generate_next()?;
                self.preview = render_preview(&sheets.pages(), Theme::Print);
                sheets
            }
        };
        Ok(self.sheets.insert(sheets))
    }

    fn handle(&mut self, ctx: &Context<Self>, msg: Msg) -> Result<(), String> {
        match msg {
            Msg::Edit(edit) => {
                let mut spec = self.spec.clone();
                edit(&mut spec);
                self.set_spec(ctx, spec, false)?;
            }
            Msg::ReadFiles(files, kind) => apply_picked_file(
                files,
                self.spec.clone(),
                kind,
                ctx.link().callback(|msg: Msg| msg),
            ),
            Msg::FileNotes(notes) => self.file_notes = notes,
            Msg::Replace(spec) => self.set_spec(ctx, spec, true)?,
            Msg::Undo => self
                .undo_spec
                .take()
                .map_or(Ok(()), |spec| self.set_spec(ctx, spec, false))?,
            Msg::StartAnother => {
                let mut next = self.spec.clone();
                form::choose_new_seed(&mut next);
                if let Some(opened) = self.opened_spec.take() {
                    self.set_spec(ctx, opened, false)?;
                }
                self.set_spec(ctx, next, true)?;
                self.undo_spec = None;
            }
            Msg::UpdatePreview => _ = self.ensure_sheets()?,
            Msg::Save(output) => {
                self.is_saving = false;
                self.error = None;
                let sheets = self.ensure_sheets()?;
                let deadline_ms = platform::now_ms() + SLICE_MS;
                while sheets.generate_next()? {
                    if platform::now_ms() > deadline_ms {
                        self.is_saving = true;
                        self.schedule_message(ctx, 0, Msg::Save(output));
                        return Ok(());
                    }
                }
                save_output(sheets, output, ctx.link().callback(Msg::Failed));
            }
            Msg::SaveSpec => platform::download_text(
                &self.spec.to_json(),
                &format!("{}.sheet.json", file_stem_of(&self.spec.title)),
                "application/json",
            ),
            Msg::Cancel => (self.is_saving, self.timer) = (false, None),
            Msg::Failed(error) => self.error = Some(error),
        }
        Ok(())
    }
}

impl Component for SheetDialog {
    type Message = Msg;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let Props { work, version, .. } = ctx.props();
        let item = version
            .get()
            .and_then(|version| work.get(version))
            .or_else(|| work.newest(Kind::Sheet));
        let (seen, saved) = item
            .and_then(|item| Some((item.version, SheetSpec::parse(&item.body()).ok()?)))
            .unzip();
        version.set(seen);
        let mut dialog = SheetDialog {
            opened_spec: saved.clone(),
            ..SheetDialog::default()
        };
        let spec = saved.unwrap_or_else(|| {
            let tasks = vec![form::new_task(&ctx.props().model.get(), 0)];
            SheetSpec {
                tasks,
                seed: form::secret_seed(),
                ..SheetSpec::default()
            }
        });
        // This also stores a new seed, without which the key could not be made again.
        if let Err(error) = dialog.set_spec(ctx, spec, false) {
            dialog.error = Some(format!("Problem in {error}."));
        }
        dialog
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        if let Err(error) = self.handle(ctx, msg) {
            self.error = Some(format!("Problem in {error}."));
        }
        true
    }

    /// Continues with what another tab has made of the sheet.
    fn changed(&mut self, ctx: &Context<Self>, _old: &Props) -> bool {
        let Props { work, version, .. } = ctx.props();
        if let Some(item) = version.get().and_then(|seen| work.successor(seen))
            && let Ok(spec) = SheetSpec::parse(&item.body())
        {
            version.set(Some(item.version));
            self.error = self.set_spec(ctx, spec, false).err();
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let on_message = ctx.link().callback(|msg: Msg| msg);
        let saving = if self.is_saving {
            self.sheets.as_ref()
        } else {
            None
        };
        let buttons = render_buttons(saving, self.undo_spec.is_some(), &on_message);
        let on_close = ctx
            .props()
            .on_command
            .reform(|()| Command::Exercise(ExerciseCommand::ClassSheets { open: false }));
        html! {
            <DocumentEditor
                name="Sheets for a class"
                manual_page="exercises.html#sheets-for-a-class"
                preview={self.preview.clone()}
                error={self.error.clone()}
                {buttons}
                {on_close}
            >
                { form::render_form(
                    &self.spec,
                    self.earlier_heading(),
                    &self.file_notes,
                    &ctx.props().model,
                    &on_message,
                ) }
            </DocumentEditor>
        }
    }
}

/// `saving` has the sheets that are being generated for a file.
fn render_buttons(
    saving: Option<&ClassSheets>,
    can_undo: bool,
    on_message: &Callback<Msg>,
) -> Html {
    let save = |(output, text)| {
        button(
            text,
            output == SheetOutput::Sheets,
            on_message.reform(move |_| Msg::Save(output)),
        )
    };
    html! {
        <>
            { for OUTPUTS.map(save) }
            if let Some((done, total)) = saving.map(ClassSheets::progress) {
                <progress
                    aria-label="Sheets generated"
                    value={done.to_string()}
                    max={total.to_string()}
                />
                { button("Cancel", false, on_message.reform(|_| Msg::Cancel)) }
            }
            if can_undo {
                { button("Undo", false, on_message.reform(|_| Msg::Undo)) }
            }
        </>
    }
}

fn parse_spec_into(spec: &mut SheetSpec, text: String) -> Result<(), String> {
    *spec = SheetSpec::parse(&strip_comments(&text)?).map_err(|error| error.to_string())?;
    Ok(())
}

/// Applies the text of a picked file to the plan.
fn apply_picked_file(
    files: Vec<FileId>,
    mut spec: SheetSpec,
    kind: FileKind,
    on_message: Callback<Msg>,
) {
    platform::read_and_decode(files, kind.decode, move |texts| {
        match texts.map(|mut texts| texts.pop()) {
            Ok(Some((name, file))) => match (kind.apply)(&mut spec, file.text) {
                Ok(()) => {
                    on_message.emit(Msg::Replace(spec));
                    // A guessed encoding may have changed someone's name.
                    on_message.emit(Msg::FileNotes(file.notes));
                }
                Err(error) => on_message.emit(Msg::Failed(format!("{name}: {error}"))),
            },
            Ok(None) => {}
            Err(error) => on_message.emit(Msg::Failed(error)),
        }
    });
}

fn save_output(sheets: &ClassSheets, output: SheetOutput, on_error: Callback<String>) {
    let name = |suffix: &str| file_stem_of(sheets.title()) + suffix;
    let pdf = |pages, suffix| {
        let file = FigureFile {
            name: name(suffix),
            source: None,
        };
        let on_error = move |error| on_error.emit(error);
        platform::download_pdf(pages, Theme::Print, sheets.title().into(), file, on_error)
    };
    match output {
        SheetOutput::Sheets => pdf(sheets.pages(), ".pdf"),
        SheetOutput::AnswerKey => pdf(sheets.key_pages(), "-key.pdf"),
        SheetOutput::AnswerKeyCsv => {
            platform::download_text(&sheets.key().csv(), &name("-key.csv"), "text/csv")
        }
        SheetOutput::Moodle => {
            platform::download_text(&sheets.moodle(), &name("-moodle.xml"), "application/xml")
        }
        SheetOutput::Qti => {
            platform::download_bytes(&sheets.qti(), &name("-qti.zip"), ZIP_MEDIA_TYPE)
        }
    }
}
