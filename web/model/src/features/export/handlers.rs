//! Executes one-click exports and the commands of the export dialog.

mod download;
mod figures;
mod print;

pub(crate) use download::{clipboard_notice, save_pdf};
pub(crate) use figures::save_chart;
pub use print::printable_figure_html;

use super::{
    Destination, EmbedKind, ExportCommand, ExportOptions, ExportRange, QuickExport, Recipe,
    ViewChoice, is_summarised, records_text, select_records, short_link,
};
use crate::features::documents::report;
use crate::features::embed::embed_html;
use crate::features::imported::{ImportedFile, ImportedKind};
use crate::features::script;
use crate::page::command::Command;
use crate::page::jobs::{Job, WorkerMessage};
use crate::page::platform::Worker;
use crate::page::{NO_WORKERS_MESSAGE, Page, Progress, SAVE_FILE_BUTTON, WorkerRole};
use crate::persistence::share_link::WRITTEN_CHARS_MAX;
use crate::session::Session;
use lightcone_analysis::time_series;
use lightcone_base::format::file_stem_of;
use lightcone_scenario::Audience;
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
    let keeps_dialog = matches!(
        command,
        ExportCommand::CopySentences(..) | ExportCommand::SetReplacements(_)
    );
    if !keeps_dialog {
        page.export.dialog_options = None;
    }
    let opens_for_run = command == ExportCommand::Open && page.imported_kind().is_none();
    if opens_for_run && script::refuse_if_faulty(page) {
        return;
    }
    match command {
        ExportCommand::Open => open_dialog(page, page.imported_file()),
        ExportCommand::OpenForHistory => {
            open_dialog(page, Some(page.file_of_kind(ImportedKind::History)))
        }
        ExportCommand::Close => {}
        ExportCommand::File(options, destination) => {
            figures::export_file(page, &options, destination)
        }
        ExportCommand::Save(options) => export_run(page, &options, Destination::File),
        ExportCommand::CopyPicture(options) => {
            export_run(page, &options, Destination::ClipboardImage)
        }
        ExportCommand::CopyText(options) => export_run(page, &options, Destination::ClipboardText),
        ExportCommand::AddToReport(options) => add_to_report(page, &options, None),
        ExportCommand::View(options, choice, Destination::Report) => {
            add_to_report(page, &options, Some(&choice))
        }
        ExportCommand::CopySentences(options, format) => {
            figures::copy_sentences(page, &options, format)
        }
        ExportCommand::SetReplacements(replacements) => {
            page.store.change(|s| s.set_replacements(&replacements))
        }
        ExportCommand::View(options, choice, destination) => {
            figures::export_view(page, &options, &choice, destination)
        }
        ExportCommand::Comparison(options, view, destination) => {
            figures::export_comparison(page, &options, view.as_ref(), destination)
        }
        ExportCommand::Slides(format, theme, view) => {
            figures::save_slides(page, format, theme, &view)
        }
        ExportCommand::CopyEmbedCode(snippet) => copy_embed_code(page, snippet),
    }
}

fn open_dialog(page: &mut Page, file: Option<ImportedFile>) {
    page.store.view(|s| s.player_mut().playback.pause());
    let s = page.store.read();
    let mut options = page
        .export
        .last_options
        .unwrap_or_else(ExportOptions::figure);
    options.range_us = [0.0, 1.0]
        .map(|edge| {
            s.view
                .viewport
                .time_at_fraction(s.run(), s.index(), edge)
                .clamp(0.0, s.end_us()) as u64
        })
        .into();
    // The appearance carries over to the next export, but not the choice of a part.
    options.range = ExportRange::Highlights;
    options.steps = (1, u32::MAX);
    options.marks = true;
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
        QuickExport::Scenario => {
            page.platform.download_text(
                &s.document.scenario().to_editable_json(),
                &format!("{name}.lightcone.json"),
                "application/json",
            );
            let scenario = s.document.scenario();
            if scenario.has_hidden_tests() || scenario.has_speaker_notes() {
                let notice = "Saved your own copy, with its speaker notes and tests file. For \
                              students, use Copy link.";
                page.notices.info(notice.into());
            }
        }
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

fn export_run(page: &mut Page, options: &ExportOptions, destination: Destination) {
    if script::refuse_if_faulty(page) {
        return;
    }
    page.export.last_options = Some(*options);
    match destination {
        Destination::File if !options.is_picture() => save_records(page, options),
        Destination::ClipboardText if !options.is_picture() => {
            page.copy_text("text", &records_text(&page.store.read(), options))
        }
        _ => figures::export_diagram(page, options, destination),
    }
}

fn add_to_report(page: &mut Page, options: &ExportOptions, view: Option<&ViewChoice>) {
    if !script::refuse_if_faulty(page) {
        page.export.last_options = Some(*options);
        let recipe = Recipe::new(&page.store.read(), options, view);
        report::add_figure_of_run(page, recipe);
    }
}

fn save_records(page: &mut Page, options: &ExportOptions) {
    let format = options.format;
    let name = format!("{}.{}", file_stem(&page.store.read()), format.extension());
    let (selection, scenario, record_count) = {
        let s = page.store.read();
        (
            select_records(&s, options),
            s.document.scenario(),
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

fn copy_embed_code(page: &mut Page, snippet: EmbedKind) {
    let link = short_link(&page.store.read(), Audience::Reader);
    if link.is_none_or(|link| link.len() > WRITTEN_CHARS_MAX) {
        page.notices
            .info("This run is too long to embed as a link. Save it as a file instead.".into());
        page.notices.add_button(SAVE_FILE_BUTTON);
        return;
    }
    let text = embed_html(&page.store.read(), &page.platform.base_url(), snippet);
    page.copy_run("embed code", &text);
}

fn file_stem(s: &Session) -> String {
    file_stem_of(&s.title())
}
