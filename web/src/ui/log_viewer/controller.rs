//! Opens, parses, paints and exports a log of the user's own program.

use super::LogPage;
use crate::model::Store;
use crate::model::command::Command;
use crate::model::log_viewer::{LogCommand, LogViewerState, LogViewerStore, SavedLog};
use crate::model::screen::ScreenCommand;
use crate::model::session::Session;
use crate::platform::{self, RegexWorker, Surface, paint};
use crate::ui::app::Msg;
use crate::ui::context::AppContext;
use crate::ui::diagram::SceneRef;
use crate::ui::export::{self, PNG_SCALE};
use crate::ui::history_check::{VerdictBar, detach_from_log};
use crate::ui::open_files;
use lightcone_core::diagram::svg;
use lightcone_core::export::ExportFormat;
use lightcone_core::export::picture::{tex, typst};
use lightcone_core::labs::LABS;
use web_sys::{DragEvent, HtmlCanvasElement, KeyboardEvent};
use yew::prelude::*;

/// Scroll distance of an arrow key.
const ARROW_KEY_SCROLL_PX: f32 = 80.0;

const LOG_STORAGE_KEY: &str = "lightcone.log";

/// The open log and its worker.
pub(crate) struct LogViewer {
    state: LogViewerStore,
    /// Runs a regular expression over the log.
    regex_worker: Option<RegexWorker>,
}

impl LogViewer {
    pub(crate) fn new() -> LogViewer {
        LogViewer { state: Store::new(LogViewerState::default(), |_| {}), regex_worker: None }
    }

    pub(crate) fn is_open(&self) -> bool {
        self.state.read().is_open
    }
}

pub(crate) fn handle(cx: &mut AppContext, command: LogCommand) {
    match &command {
        LogCommand::Save(format) => return export_log(cx, *format),
        LogCommand::Replay => return replay_log(cx),
        LogCommand::Open(_) | LogCommand::Restore(_) => {
            cx.store.change(Session::pause);
            cx.notices.dismiss();
            cx.log_viewer.regex_worker = None;
        }
        LogCommand::Close
        | LogCommand::Stop
        | LogCommand::MatchResult(..)
        | LogCommand::SetEventRegex(_)
        | LogCommand::SetDelimiterRegex(_) => cx.log_viewer.regex_worker = None,
        _ => {}
    }
    if matches!(command, LogCommand::Open(_) | LogCommand::Close) {
        detach_from_log(cx);
    }
    let should_save = command.changes_saved_state();
    let match_job = cx.log_viewer.state.change(|viewer| viewer.handle(command));
    if should_save {
        save_log_for_reload(cx);
    }
    let Some(match_job) = match_job else { return };
    let (link, job) = (cx.link.clone(), match_job.clone());
    cx.log_viewer.regex_worker = RegexWorker::start(&match_job, move |reply| {
        link.send_message(Msg::Command(Command::Log(LogCommand::MatchResult(Box::new(job.clone()), reply))));
    });
    if cx.log_viewer.regex_worker.is_none() {
        cx.notices.error("Matching a regular expression needs web workers, which this browser lacks.".into());
    }
}

pub(crate) fn close(cx: &mut AppContext) {
    if !cx.log_viewer.state.read().files.is_empty() {
        handle(cx, LogCommand::Close);
    }
}

/// Hides the log without closing it, or shows it again.
pub(crate) fn set_shown(cx: &AppContext, shown: bool) {
    cx.log_viewer.state.change(|viewer| viewer.is_open = shown);
}

/// Stores the log for a reload, or removes it if none is open.
fn save_log_for_reload(cx: &AppContext) {
    cx.save_with_fallback(LOG_STORAGE_KEY, |include_text| cx.log_viewer.state.read().to_saved_json(include_text));
}

/// Restores the log after a reload.
pub(crate) fn restore(cx: &mut AppContext) {
    let saved = platform::take_session_storage(LOG_STORAGE_KEY)
        .filter(|_| platform::is_reload_or_history_navigation() && !cx.mode.is_embedded());
    match saved.and_then(|text| SavedLog::parse(&text).ok()) {
        Some(SavedLog::Log(log)) => handle(cx, LogCommand::Restore(log)),
        Some(SavedLog::TooLong(name)) => cx.report_file_too_large(&name),
        None => {}
    }
    if !cx.log_viewer.is_open() {
        detach_from_log(cx);
    }
}

/// The log page, which replaces the simulator while a log is open.
pub(crate) fn view(cx: &AppContext) -> Option<Html> {
    let on_command = cx.link.callback(Msg::Command);
    cx.log_viewer.state.read().is_open.then(|| {
        html! {
            <div class="page logs" ondragover={|e: DragEvent| e.prevent_default()} ondrop={open_files::drop_handler(cx)}>
                <LogPage viewer={cx.log_viewer.state.model()} canvases={[cx.canvases.diagram.clone(), cx.canvases.compared.clone()]} scenes={cx.canvases.scenes()} on_command={on_command.clone()}>
                    <VerdictBar checker={cx.history_checker.model()} on_command={on_command.clone()} />
                </LogPage>
                { cx.notices.view(&on_command) }
            </div>
        }
    })
}

/// Paints the log and returns whether to render again; `None` if no log is open.
pub(crate) fn paint_log(cx: &AppContext) -> Option<bool> {
    if !cx.log_viewer.state.read().is_open {
        return None;
    }
    let above = paint_execution(cx, false, &cx.canvases.diagram, &cx.canvases.scene);
    Some(paint_execution(cx, true, &cx.canvases.compared, &cx.canvases.compared_scene) | above)
}

/// Paints one execution. Returns whether its size changed.
fn paint_execution(cx: &AppContext, below: bool, canvas: &NodeRef, scene_ref: &SceneRef) -> bool {
    let canvas = canvas.cast::<HtmlCanvasElement>();
    let previous_size = cx.log_viewer.state.read().execution_and_view(below).map(|(_, view)| view.size);
    let Some((previous_size, Surface { context, width: w, height: h, scale })) =
        previous_size.zip(canvas.and_then(|c| platform::fit_canvas(&c)))
    else {
        return false;
    };
    let size = (w as f32, h as f32);
    if previous_size != size {
        cx.log_viewer.state.change(|viewer| viewer.resize(below, size));
    }
    let scene = cx
        .log_viewer
        .state
        .read()
        .execution_and_view(below)
        .map(|(execution, view)| view.scene(execution, false))
        .unwrap_or_default();
    paint(&context, &scene, cx.theme, scale);
    *scene_ref.painted.borrow_mut() = scene;
    previous_size != size
}

/// Converts the log to a scenario and opens it.
fn replay_log(cx: &mut AppContext) {
    let Some(to_scenario) = LABS.iter().find_map(|lab| lab.capabilities().log) else { return };
    let result = cx.log_viewer.state.read().execution().map(to_scenario);
    match result {
        Some(Ok(scenario)) => cx.open_scenario_json(&scenario),
        Some(Err(error)) => cx.notices.error(format!("This log cannot be replayed: {error}.")),
        None => {}
    }
}

pub(crate) fn command_for_key(cx: &AppContext, e: &KeyboardEvent) -> Option<Command> {
    let key = e.key();
    let viewer = cx.log_viewer.state.read();
    if key == "Escape" && viewer.regex_form.is_open && viewer.execution().is_some() {
        return Some(Command::Log(LogCommand::RegexForm { open: false }));
    }
    let is_for_other_handler = e.ctrl_key() || e.meta_key() || e.alt_key() || platform::is_form_field(e.target());
    if is_for_other_handler || viewer.regex_form.is_open {
        return None;
    }
    Some(Command::Log(match key.as_str() {
        "Escape" => LogCommand::Select(None),
        "ArrowLeft" => LogCommand::Pan(-ARROW_KEY_SCROLL_PX, 0.0),
        "ArrowRight" => LogCommand::Pan(ARROW_KEY_SCROLL_PX, 0.0),
        "ArrowUp" => LogCommand::Pan(0.0, -ARROW_KEY_SCROLL_PX),
        "ArrowDown" => LogCommand::Pan(0.0, ARROW_KEY_SCROLL_PX),
        "Home" => LogCommand::ScrollToStep(0.0),
        "End" => LogCommand::ScrollToStep(viewer.view.folded_length()),
        "+" | "=" => LogCommand::Zoom(1.25, None),
        "-" => LogCommand::Zoom(0.8, None),
        "0" => LogCommand::Fit,
        "n" => LogCommand::Step { forward: true },
        "p" => LogCommand::Step { forward: false },
        "c" => LogCommand::ToggleCut,
        "/" => return Some(Command::Screen(ScreenCommand::Search { open: true })),
        "t" => return Some(Command::ToggleTheme),
        _ => return None,
    }))
}

fn export_log(cx: &mut AppContext, format: ExportFormat) {
    let viewer = cx.log_viewer.state.read();
    let Some(execution) = viewer.execution() else { return };
    let (scene, theme, title) = (viewer.scene(viewer.export_whole), cx.theme, log_title(&viewer));
    let name = format!("{}.{}", title.split('.').next().unwrap_or("log"), format.extension());
    let text = match format {
        ExportFormat::Png => return export::save_png(cx, &scene, theme, PNG_SCALE, name),
        ExportFormat::Pdf => return export::save_pdf(cx, scene, theme, title, name),
        ExportFormat::Tex => tex::write(&scene, theme, &title),
        ExportFormat::Typst => typst::write(&scene, theme, &title),
        _ => svg::write_log(&scene, execution, theme, &title),
    };
    platform::download_text(&text, &name, format.mime());
}

fn log_title(viewer: &LogViewerState) -> String {
    let label = viewer.execution().map(|execution| execution.label.clone()).filter(|label| !label.is_empty());
    label.or_else(|| viewer.files.first().map(|(name, _)| name.clone())).unwrap_or_default()
}
