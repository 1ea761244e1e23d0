//! The root component. It owns the features' state and routes messages to them.
//!
//! A large component: it connects all parts of the page.

mod animation_frame;
mod commands;
mod keys;
mod workspace;

use crate::model::branches::BranchCommand;
use crate::model::command::Command;
use crate::model::jobs::WorkerMessage;
use crate::model::program::ProgramCommand;
use crate::model::session::Session;
use crate::platform::{self, NonBlockingGuard};
use crate::ui::challenge::ChallengeController;
use crate::ui::console::{Console, ConsoleController};
use crate::ui::context::{
    AppContext, Canvases, DiagramSizeKey, PageMode, TOOL_STORAGE_KEY, initial_session, last_run_hash_and_title,
};
use crate::ui::controls::{HelpDialog, PlaybackBar};
use crate::ui::embed::{self, ParentPage};
use crate::ui::explore::ExploreController;
use crate::ui::export::{self, ExportController, ExportDialog};
use crate::ui::glossary::GlossaryContext;
use crate::ui::history_check::{HISTORY_STORAGE_KEY, HistoryCheckController};
use crate::ui::memory_trace::{MEMORY_TRACE_STORAGE_KEY, MemoryTraceController};
use crate::ui::open_files::{self, install_paste_listener};
use crate::ui::panels::ScreenReaderStatus;
use crate::ui::screen::Header;
use crate::ui::start::StartScreen;
use crate::ui::workers::WorkerRole;
use crate::ui::{documents, guide, load_test, log_viewer, presentation, program};
use lightcone_guides::glossary::Glossary;
use std::rc::Rc;
use web_sys::{DragEvent, KeyboardEvent};
use yew::prelude::*;

/// The time for which a Python program may keep the page busy after a command, and in a frame.
pub(super) const PROGRAM_COMMAND_BUDGET_MS: f64 = 1_000.0;
const PROGRAM_FRAME_BUDGET_MS: f64 = 100.0;

pub(crate) struct App {
    cx: AppContext,
    explore: ExploreController,
    challenge: ChallengeController,
    history_check: HistoryCheckController,
    memory_trace: MemoryTraceController,
    export: ExportController,
    console: ConsoleController,
    parent_page: Option<ParentPage>,
    /// `None` until it is fetched.
    glossary: Option<Rc<Glossary>>,
}

pub(crate) enum Msg {
    /// An animation frame, with its time in milliseconds.
    Frame(f64),
    /// A tick that replaces frames in a hidden tab.
    HiddenTabTick,
    /// A script changed the session.
    ChangedByScript,
    /// A size changed.
    Resized,
    Command(Command),
    Key(KeyboardEvent),
    Notice {
        text: String,
        is_error: bool,
    },
    NoticeExpired,
    /// A message from a worker.
    WorkerReport(WorkerRole, WorkerMessage),
    /// The URL is due to be written.
    WriteUrl,
    /// The user has gone back or forward, or changed the address.
    Navigated,
    /// A throttled render of the panels is due.
    RenderPanels,
    GlossaryLoaded(Glossary),
}

impl Component for App {
    type Message = Msg;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let _non_blocking = NonBlockingGuard::new(PROGRAM_COMMAND_BUDGET_MS);
        let (session, error) = initial_session();
        let link = ctx.link().clone();
        let resume = link.callback(|()| Msg::Command(Command::Program(ProgramCommand::Resume)));
        platform::on_python_resume(move || resume.emit(()));
        let cx = AppContext::new(link.clone(), session, Canvases::new(install_window_listeners(&link)));
        let mut app = App {
            explore: ExploreController::new(),
            challenge: ChallengeController::new(),
            history_check: HistoryCheckController::new(Rc::clone(&cx.history_checker)),
            memory_trace: MemoryTraceController::new(),
            export: ExportController::default(),
            console: ConsoleController::new(),
            parent_page: None,
            glossary: None,
            cx,
        };
        let is_explained = app.finish_startup();
        if let Some(error) = error.filter(|_| !is_explained) {
            link.send_message(Msg::Notice { text: error, is_error: true });
        }
        app
    }

    fn update(&mut self, _ctx: &Context<Self>, msg: Msg) -> bool {
        let _non_blocking = program_budget_ms(&msg).map(NonBlockingGuard::new);
        match msg {
            Msg::Frame(ms) => return self.on_animation_frame(ms) | self.cx.canvases.take_resized(),
            Msg::HiddenTabTick => {
                let session = self.cx.store.read();
                let is_running = session.is_playing() || session.is_load_test_running();
                drop(session);
                if platform::is_tab_hidden() && is_running {
                    return self.on_animation_frame(platform::now_ms());
                }
                return false;
            }
            Msg::Resized | Msg::ChangedByScript => {
                self.cx.canvases.invalidate_diagram();
                self.cx.on_start_screen &= matches!(msg, Msg::Resized);
                self.cx.url.awaits_program &= matches!(msg, Msg::Resized);
                let width = self.cx.diagram_length();
                // The panes measure themselves when the store changes.
                self.cx.store.change(|s| s.has_length_changed(width).then(|| s.set_diagram_length(width)));
            }
            Msg::Command(command) if command.is_frequent_view_change() => {
                // The diagram updates immediately; the panels are throttled.
                self.handle_command(command);
                self.cx.guide.check_progress(&self.cx.store);
                self.cx.frames.request_frame();
                self.cx.schedule_url_write();
                return self.cx.throttle.try_render_panels();
            }
            Msg::Command(command) => self.handle_command(command),
            Msg::Key(e) => match self.command_for_key(&e) {
                Some(command) => self.handle_command(command),
                None => return false,
            },
            Msg::Notice { text, is_error } => self.cx.notices.show(text, is_error),
            Msg::NoticeExpired => self.cx.notices.dismiss(),
            Msg::GlossaryLoaded(glossary) => self.glossary = Some(Rc::new(glossary)),
            Msg::WorkerReport(from, report) => return self.route_worker_report(from, report),
            Msg::WriteUrl => {
                return self.cx.save_run_or_warn();
            }
            Msg::RenderPanels => return self.cx.throttle.on_timer_expired(),
            Msg::Navigated => self.cx.on_navigation(),
        }
        self.cx.guide.check_progress(&self.cx.store);
        // The list of steps is rendered before the diagram is painted.
        if self.cx.store.read().needs_framing() {
            self.cx.store.change(Session::update_framing);
        }
        self.cx.frames.request_frame();
        self.cx.schedule_url_write();
        true
    }

    fn rendered(&mut self, _ctx: &Context<Self>, _first: bool) {
        presentation::fit_text(&mut self.cx);
        self.cx.focus_new_step_after_render();
        self.cx.scrolls.after_render();
        let arrangement = DiagramSizeKey {
            is_comparing: self.cx.store.read().comparison().is_some(),
            diagram_only: self.cx.diagram_only,
            is_log_open: self.cx.log_viewer.is_open(),
            presentation_height: presentation::diagram_height(&self.cx),
        };
        if self.cx.canvases.after_render(arrangement) {
            // The diagrams were resized.
            let width = self.cx.diagram_length();
            self.cx.store.change(|s| s.set_diagram_length(width));
            self.cx.frames.request_frame();
        }
    }

    fn view(&self, _ctx: &Context<Self>) -> Html {
        if let Some(log) = log_viewer::view(&self.cx) {
            return log;
        }
        let model = self.cx.store.model();
        let on_command = self.cx.link.callback(Msg::Command);
        if self.cx.on_start_screen {
            return html! {
                <div class="page start" ondragover={|e: DragEvent| e.prevent_default()} ondrop={open_files::drop_handler(&self.cx)}>
                    <StartScreen last_run={last_run_hash_and_title()} theme={self.cx.theme} on_command={on_command.clone()} />
                    { program::view(&self.cx, &model, &on_command) }{ self.run_dialog_view(&on_command) }{ self.cx.notices.view(&on_command) }
                    if self.cx.dialogs.help_open { <HelpDialog on_command={on_command.clone()} /> }
                </div>
            };
        }
        let lanes = self.cx.store.read().run().names().len();
        let glossary_context =
            GlossaryContext { glossary: self.glossary.clone(), lab: self.cx.store.read().lab().spec().id };
        html! {
            <ContextProvider<GlossaryContext> context={glossary_context}>
            <div class={self.page_class()} data-point={guide::highlighted_parts(&self.cx)} style={self.cx.layout.css_style(lanes)} onclick={presentation::click_handler(&self.cx)} ondragover={|e: DragEvent| e.prevent_default()} ondrop={open_files::drop_handler(&self.cx)}>
                <button class="skip sr" onclick={|_: MouseEvent| platform::focus_selector("#diagram")}>{ "Skip to the diagram" }</button>
                <ScreenReaderStatus model={model.clone()} on_command={on_command.clone()} />
                <Header model={model.clone()} theme={self.cx.theme} guide_open={self.cx.guide.player.is_some()} on_command={on_command.clone()} />
                { program::view(&self.cx, &model, &on_command) }
                { self.main_view(&model, &on_command) }
                { self.column_view(&model, &on_command) }
                <Console model={model.clone()} log={self.console.log.clone()} open={self.console.is_open} on_command={on_command.clone()} />
                { load_test::view(&self.cx, &model, &on_command) }
                { self.phone_bar_view(&on_command) }
                <PlaybackBar {model} shows_steps={self.cx.guide.player.is_none()} on_command={on_command.clone()} />
                { self.exit_control_view(&on_command) }{ self.run_dialog_view(&on_command) }
                if self.cx.dialogs.help_open { <HelpDialog on_command={on_command.clone()} /> }
                if let Some(options) = self.export.dialog_options { <ExportDialog model={self.cx.store.model()} initial_options={options} screen_size={self.cx.canvases.diagram_size()} on_command={on_command.clone()} /> }
                { documents::view(&self.cx, &on_command) }{ self.progress_view(&on_command) }{ self.cx.notices.view(&on_command) }
            </div>
            </ContextProvider<GlossaryContext>>
        }
    }
}

/// The time after which a program's run yields, or `None` if the result would be wrong without the whole run.
fn program_budget_ms(msg: &Msg) -> Option<f64> {
    use Command::{Branch, Challenge, Exercise, Explore, ExportDialog, Guide, History, Program, QuickExport, Report};
    match msg {
        Msg::Frame(_) | Msg::HiddenTabTick | Msg::Command(Program(ProgramCommand::Resume)) => {
            Some(PROGRAM_FRAME_BUDGET_MS)
        }
        Msg::Command(Program(ProgramCommand::GoToLine(_) | ProgramCommand::OpenFailure(_))) => None,
        Msg::Command(QuickExport(_) | ExportDialog(_) | Exercise(_) | Report { .. }) => None,
        Msg::Command(Branch(
            BranchCommand::CompareWithNew(_) | BranchCommand::Compare(_) | BranchCommand::ToggleCompareWithOriginal,
        )) => None,
        Msg::Command(Guide(_) | Challenge(_) | Explore(_) | History(_)) => None,
        _ => Some(PROGRAM_COMMAND_BUDGET_MS),
    }
}

/// Installs the window's listeners. Returns the callback for size changes.
fn install_window_listeners(link: &html::Scope<App>) -> Callback<()> {
    let changed = link.callback(|()| Msg::Resized);
    let c = changed.clone();
    platform::add_window_listener("resize", move |_: web_sys::Event| c.emit(()));
    let l = link.clone();
    platform::add_window_listener("popstate", move |_: web_sys::Event| l.send_message(Msg::Navigated));
    keys::install_key_listener(link.clone());
    install_paste_listener(link.clone());
    let c = changed.clone();
    platform::when_fonts_are_ready(move || c.emit(()));
    changed
}

impl App {
    /// Finishes start-up: installs hooks and applies the URL and the stored state. Returns whether the editor explains
    /// why the link did not open.
    fn finish_startup(&mut self) -> bool {
        self.cx.apply_theme();
        platform::install_focus_recovery();
        self.install_api();
        export::install_print_handlers(&self.cx.store, &self.cx.documents.html_to_print);
        if platform::query_param("present").is_some() {
            self.cx.mode = PageMode::Presentation;
            self.cx.store.change(Session::wait_at_start);
        } else {
            self.parent_page = embed::apply_query(&mut self.cx);
        }
        let width = self.cx.diagram_length();
        self.cx.store.change(|s| s.set_diagram_length(width));
        self.restore_files_and_tool();
        guide::open_linked_guide(&mut self.cx);
        documents::open_linked_exercise(&mut self.cx);
        log_viewer::restore(&mut self.cx);
        let is_explained = program::show_interrupted_link_program(&mut self.cx);
        program::restore_editor(&mut self.cx);
        self.cx.frames.request_frame();
        is_explained
    }

    fn install_api(&self) {
        let link = self.cx.link.clone();
        platform::install_api(
            &self.cx.store,
            move || link.send_message(Msg::ChangedByScript),
            self.cx.canvases.event_locator(),
        );
    }

    /// Restores the history, the memory trace and the open tool.
    fn restore_files_and_tool(&mut self) {
        let [history, trace, tool] =
            [HISTORY_STORAGE_KEY, MEMORY_TRACE_STORAGE_KEY, TOOL_STORAGE_KEY].map(platform::take_session_storage);
        if !platform::is_reload_or_history_navigation() || self.cx.mode.is_embedded() {
            return;
        }
        self.history_check.restore(&mut self.cx, history);
        self.memory_trace.restore(&mut self.cx, trace);
        self.cx.restore_tool(tool);
    }
}
