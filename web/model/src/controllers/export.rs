//! Executes one-click exports and the commands of the export dialog.

mod download;
mod figures;
mod print;

pub(crate) use download::{clipboard_notice, save_pdf, save_png, save_source};
pub use print::printable_figure_html;

use crate::command::Command;
use crate::embed::embed_html;
use crate::export::{
    EmbedKind, ExportCommand, ExportOptions, ExportPicture, ExportRange, QuickExport, caption_link,
    is_summarised, lay_out_picture, records_text, select_records,
};
use crate::imported::{ImportedFile, ImportedKind};
use crate::jobs::{Job, WorkerMessage};
use crate::page::{NO_WORKERS_MESSAGE, Page, Progress, RunStorage, SAVE_FILE_BUTTON, WorkerRole};
use crate::platform::Worker;
use crate::session::Session;
use download::{copy_png, copy_source};
use lightcone_diagram::time_series;
use lightcone_export::ExportFormat;
use lightcone_split::split_point;

/// An export in progress.
struct RunningExport {
    _worker: Box<dyn Worker>,
    description: &'static str,
    done: u64,
    total: u64,

    file_name: String,
    media_type: &'static str,
}

/// More records than this take over 200 ms to export, so a worker does it.
const MAIN_THREAD_RECORDS_MAX: u32 = 20_000;

/// The export dialog and the export in progress.
#[derive(Default)]
pub struct ExportState {
    /// The initial options of the dialog, while it is open.
    pub dialog_options: Option<ExportOptions>,
    /// The log or history that the dialog exports in the place of the run.
    pub file_kind: Option<ImportedKind>,
    last_options: Option<ExportOptions>,
    running: Option<RunningExport>,
}

impl ExportState {
    /// The command that closes the dialog, if it is open.
    pub(crate) fn close_command(&self) -> Option<Command> {
        self.dialog_options
            .map(|_| Command::ExportDialog(ExportCommand::Close))
    }

    pub fn progress(&self) -> Option<Progress> {
        let RunningExport {
            description,
            done,
            total,
            ..
        } = *self.running.as_ref()?;
        let text = if total > 0 {
            format!("{done} of {total}")
        } else {
            String::new()
        };
        Some(Progress {
            description,
            done,
            total,
            text,
        })
    }

    /// Terminates the worker of the export in progress.
    pub(crate) fn cancel(&mut self) {
        self.running = None;
    }
}

#[split_point("tools")]
pub(crate) fn handle(page: &mut Page, command: ExportCommand) {
    page.export.dialog_options = None;
    match command {
        ExportCommand::Open => return open_dialog(page, page.imported_file()),
        ExportCommand::OpenForHistory => {
            return open_dialog(page, Some(page.file_of_kind(ImportedKind::History)));
        }
        ExportCommand::Close => return,
        ExportCommand::File(options, destination) => {
            return figures::export_file(page, &options, destination);
        }
        ExportCommand::Save(options) => save_export(page, &options),
        ExportCommand::CopyPicture(options) => copy_picture(page, &options),
        ExportCommand::CopyText(options) => copy_export_text(page, &options),
        ExportCommand::View(options, choice, destination) => {
            return figures::export_view(page, &options, &choice, destination);
        }
        ExportCommand::Slides(format, theme, view) => {
            return figures::save_slides(page, format, theme, &view);
        }
        ExportCommand::CopyEmbedCode(snippet) => copy_embed_code(page, snippet),
    }
    let (ExportCommand::Save(options)
    | ExportCommand::CopyPicture(options)
    | ExportCommand::CopyText(options)) = command
    else {
        return;
    };
    page.export.last_options = Some(options);
}

fn open_dialog(page: &mut Page, file: Option<ImportedFile>) {
    page.store.change(|s| s.playback.pause());
    let s = page.store.read();
    let mut options = page
        .export
        .last_options
        .unwrap_or_else(ExportOptions::figure);
    options.range_us = [0.0, 1.0]
        .map(|edge| {
            s.viewport
                .time_at_fraction(s.run(), s.index(), edge)
                .clamp(0.0, s.end_us()) as u64
        })
        .into();
    if options.range == ExportRange::TrimmedHighlights {
        options.range = ExportRange::Highlights;
    }
    page.export.dialog_options = Some(
        file.as_ref()
            .map_or(options, |file| file.export_options(options)),
    );
    page.export.file_kind = file.map(|file| file.kind);
}

#[split_point("tools")]
pub(crate) fn quick_export(page: &mut Page, format: QuickExport) {
    page.export.dialog_options = None;
    let s = &*page.store.read();
    let name = file_stem(s);
    match format {
        QuickExport::Scenario => page.platform.download_text(
            &s.scenario().to_editable_json(),
            &format!("{name}.lightcone.json"),
            "application/json",
        ),
        QuickExport::Metrics => {
            let end_us = s.end_us() as u64;
            let text = time_series::csv(&time_series::charts(s.run(), end_us), end_us);
            page.platform
                .download_text(&text, &format!("{name}.csv"), "text/csv");
        }
        QuickExport::Table => {
            let text = s
                .run()
                .summary_table()
                .map(|sheet| sheet.csv())
                .unwrap_or_default();
            page.platform.download_text(
                &text,
                &format!("{name}-{}.csv", s.lab().spec().sheet),
                "text/csv",
            );
        }
    }
}

fn save_export(page: &mut Page, options: &ExportOptions) {
    let name = export_file_name(page, options);
    if !options.is_picture() {
        save_records(page, options, name);
        return;
    }
    let figure = build_picture(page, options);
    match options.format {
        ExportFormat::Png => save_png(
            page,
            &figure.scene,
            options.theme,
            options.png_scale(&figure.scene),
            name,
        ),
        ExportFormat::Pdf => save_pdf(
            page,
            figure.scene,
            options.theme,
            page.store.read().title(),
            name,
        ),
        _ => {
            let text = figure
                .to_text(&page.store.read(), options)
                .unwrap_or_default();
            save_source(page, &figure.scene, options.format, &text, &name);
        }
    }
}

fn save_records(page: &mut Page, options: &ExportOptions, name: String) {
    let format = options.format;
    let (selection, scenario, record_count) = {
        let s = page.store.read();
        (
            select_records(&s, options),
            s.scenario(),
            s.run().trace().len(),
        )
    };
    if selection.max_len() > MAIN_THREAD_RECORDS_MAX && !is_summarised(&page.store.read(), options)
    {
        start_worker(
            page,
            &Job::ExportRecords {
                scenario,
                record_count: record_count.max(selection.end),
                format,
                selection,
            },
            name,
            format.mime(),
        );
        return;
    }
    page.platform.download_text(
        &records_text(&page.store.read(), options),
        &name,
        format.mime(),
    );
}

/// Starts an export, cancelling any previous one.
fn start_worker(page: &mut Page, job: &Job, file_name: String, media_type: &'static str) {
    match WorkerRole::Export.spawn(page, job) {
        Some(worker) => {
            page.export.running = Some(RunningExport {
                _worker: worker,
                description: job.description(),
                done: 0,
                total: 0,
                file_name,
                media_type,
            })
        }
        None => page.notices.error(NO_WORKERS_MESSAGE.into()),
    }
}

/// Handles a message from the export worker.
pub(crate) fn on_worker_message(page: &mut Page, report: WorkerMessage) {
    let Some(export) = &mut page.export.running else {
        return;
    };
    match report {
        WorkerMessage::Progress(done, total) => (export.done, export.total) = (done, total),
        WorkerMessage::Text(text) => {
            page.platform
                .download_text(&text, &export.file_name, export.media_type);
            page.export.running = None;
        }
        WorkerMessage::Error(message) => {
            page.export.running = None;
            page.notices.error(format!("The task failed. {message}"));
        }
        // Only searches send other messages.
        _ => {}
    }
}

fn build_picture(page: &Page, options: &ExportOptions) -> ExportPicture {
    let s = page.store.read();
    lay_out_picture(
        &s,
        options,
        page.canvases.diagram_size(),
        caption_link(&s, &page.platform.base_url()).as_deref(),
    )
}

fn export_file_name(page: &Page, options: &ExportOptions) -> String {
    let s = page.store.read();
    let name = file_stem(&s);
    let size = options
        .size
        .filter(|_| options.is_picture())
        .map(|p| format!("-{}", p.name()))
        .unwrap_or_default();
    format!("{name}{size}.{}", options.format.extension())
}

fn copy_picture(page: &Page, options: &ExportOptions) {
    let scene = build_picture(page, options).scene;
    copy_png(page, &scene, options.theme, options.png_scale(&scene));
}

fn copy_embed_code(page: &mut Page, snippet: EmbedKind) {
    if page.write_url_and_save() != RunStorage::InLink {
        page.notices
            .info("This run is too long to embed as a link. Save it as a file instead.".into());
        page.notices.add_button(SAVE_FILE_BUTTON);
        return;
    }
    let text = embed_html(&page.store.read(), &page.platform.base_url(), snippet);
    page.copy_text("embed code", &text);
}

fn copy_export_text(page: &Page, options: &ExportOptions) {
    if !options.is_picture() {
        return page.copy_text("text", &records_text(&page.store.read(), options));
    }
    let figure = build_picture(page, options);
    let text = figure
        .to_text(&page.store.read(), options)
        .unwrap_or_default();
    copy_source(page, &figure.scene, options.format, &text);
}

/// The scenario's id. All labs call their introduction the same, so that gets the lab's id.
fn file_stem(s: &Session) -> &'static str {
    s.builtin()
        .filter(|builtin| !builtin.is_introduction())
        .map_or(s.lab().spec().id, |builtin| builtin.id)
}
