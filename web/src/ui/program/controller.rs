//! Opens and edits programs.

use super::testing::{self, TestRun};
use super::{Gallery, ProgramPanel, RejectedEdit};
use crate::model::Model;
use crate::model::command::Command;
use crate::model::program::{ProgramCommand, ProgramDrafts};
use crate::model::screen::Sheet;
use crate::model::session::Session;
use crate::platform::{self, WorkerHandle};
use crate::ui::app::Msg;
use crate::ui::context::{AppContext, PageMode};
use lightcone_core::base::format::with_thousands;
use lightcone_core::engine::Run;
use lightcone_core::labs::program::{PYTHON, examples, guide};
use lightcone_core::protocol::{Interruption, InterruptionKind, Lab};
use std::rc::Rc;
use yew::prelude::*;

const DRAFTS_STORAGE_KEY: &str = "lightcone.programs";
/// The text in this tab's editor while it does not load. The URL has the last version that did.
const REJECTED_EDIT_STORAGE_KEY: &str = "lightcone.editor";

fn load_drafts() -> ProgramDrafts {
    ProgramDrafts::parse(&platform::read_local_storage(DRAFTS_STORAGE_KEY).unwrap_or_default())
}

/// The editor and the gallery.
#[derive(Default)]
pub(crate) struct ProgramState {
    rejected_edit: Option<Rc<RejectedEdit>>,
    /// The user's own programs, while the gallery is open.
    gallery: Option<Rc<Vec<String>>>,
    pub(super) tests: Option<Rc<TestRun>>,
    /// Dropping it stops the tests.
    pub(super) tests_worker: Option<WorkerHandle>,
}

impl ProgramState {
    /// The command that closes the gallery, if it is open.
    pub(crate) fn close_command(&self) -> Option<Command> {
        self.gallery.as_ref().map(|_| Command::Program(ProgramCommand::Gallery { open: false }))
    }
}

pub(crate) fn handle(cx: &mut AppContext, command: ProgramCommand) {
    match command {
        ProgramCommand::Gallery { open } => cx.program.gallery = open.then(|| Rc::new(load_drafts().0)),
        _ if !platform::is_python_loaded() => load_python_then_retry(cx, command),
        ProgramCommand::Open(text) => open_program(cx, text),
        ProgramCommand::OpenLatest => {
            let latest = load_drafts().0.into_iter().next();
            open_program(cx, latest.unwrap_or_else(|| examples::ALL[0].source.into()));
        }
        ProgramCommand::Edit(text) => edit_program(cx, text),
        ProgramCommand::Resume => resume_program(cx),
        ProgramCommand::RunUnfinished => {
            platform::allow_unfinished_program();
            cx.notices.dismiss();
            resume_program(cx);
        }
        ProgramCommand::Test | ProgramCommand::GoToLine(_) if let Some(rejected) = current_rejected_edit(cx) => {
            let message = match rejected.stop {
                Some(stop) if !stop.is_final() => "The program has not been loaded yet.".into(),
                _ => format!("Fix the error on line {} first.", rejected.error.line),
            };
            cx.notices.error(message);
        }
        ProgramCommand::Test => testing::start(cx),
        ProgramCommand::CloseTests => close_tests(cx),
        ProgramCommand::OpenFailure(index) => testing::open_failure(cx, index),
        ProgramCommand::GoToLine(line) => {
            cx.notices.dismiss();
            if !cx.store.change(|s| s.go_to_line(line)) {
                let limit = with_thousands(Run::DEBUGGER_RECORDS_MAX.into());
                let is_long = cx.store.read().run().trace().len() > Run::DEBUGGER_RECORDS_MAX;
                let scope = if is_long { format!("the next or the first {limit} events") } else { "this run".into() };
                cx.notices.info(format!("No handler runs line {line} in {scope}."));
            }
        }
        ProgramCommand::SelectLine(_) if current_rejected_edit(cx).is_some() => {}
        ProgramCommand::SelectLine(line) => cx.store.change(|s| s.select_source_line(line)),
        ProgramCommand::SetProcesses(json) => {
            let Some(program) = cx.store.read().program() else { return };
            match (PYTHON.load_with_tests)(program.source, Some(&json), program.tests) {
                Ok(lab) => rebuild_with_program(cx, lab),
                Err(error) => cx.notices.error(error.message),
            }
        }
    }
}

/// Closes the gallery. A rejected edit and test results are forgotten unless the run to open has the same program.
pub(crate) fn before_opening(cx: &mut AppContext, lab: &'static dyn Lab) {
    cx.program.gallery = None;
    if lab != cx.store.read().lab() {
        set_rejected_edit(cx, None);
        close_tests(cx);
    }
}

fn close_tests(cx: &mut AppContext) {
    (cx.program.tests, cx.program.tests_worker) = (None, None);
}

fn resume_program(cx: &mut AppContext) {
    if cx.url.awaits_program {
        cx.reopen_url();
    } else if let Some(rejected) = current_rejected_edit(cx).filter(|rejected| rejected.stop.is_some()) {
        apply_program_source(cx, rejected.text.clone());
    }
    cx.store.change(Session::resume_interrupted);
    announce_interruption(cx);
}

/// Says why the run has stopped, if there is no editor to say it.
fn announce_interruption(cx: &mut AppContext) {
    let interruption = cx.store.read().run().interruption().filter(|_| !shows_editor(cx)).cloned();
    let Some(Interruption { kind, message, .. }) = interruption else { return };
    if kind >= InterruptionKind::NotStarted {
        cx.notices.error(message + ".");
    }
    if kind == InterruptionKind::NotStarted {
        cx.notices.add_button(("Run program", Command::Program(ProgramCommand::RunUnfinished)));
    }
}

/// If a link could not be opened because its program was stopped while loading, keeps the link and shows the code.
/// Returns whether the editor says what has happened.
pub(crate) fn show_interrupted_link_program(cx: &mut AppContext) -> bool {
    let Some(stopped) = platform::take_stopped_load() else { return false };
    apply_program_source(cx, stopped.source);
    cx.screen.sheet = Sheet::Code;
    cx.url.awaits_program = true;
    shows_editor(cx)
}

fn load_python_then_retry(cx: &mut AppContext, command: ProgramCommand) {
    let link = cx.link.clone();
    platform::load_python(move |succeeded| {
        let text = "The Python interpreter could not be downloaded. Check your connection and try again.".into();
        link.send_message(if succeeded {
            Msg::Command(Command::Program(command))
        } else {
            Msg::Notice { text, is_error: true }
        });
    });
}

/// A program with an error is opened as an edit of the smallest program.
fn open_program(cx: &mut AppContext, text: String) {
    match (PYTHON.load)(&text, None).or_else(|_| (PYTHON.load)(examples::STARTER_PROGRAM, None)) {
        Ok(lab) => {
            cx.open_scenario_json(&lab.spec().scenarios[0].json());
            if guide::step_of(&text).is_some() {
                // A step is judged at the end of its run.
                cx.store.change(|s| s.handle(Command::SeekEdge { end: true }));
            }
            apply_program_source(cx, text);
            cx.screen.sheet = Sheet::Code;
        }
        Err(error) => cx.notices.error(format!("The program cannot be opened: {}.", error.message)),
    }
}

fn edit_program(cx: &mut AppContext, text: String) {
    let Some(program) = cx.store.read().program() else { return };
    cx.url.awaits_program = false;
    if !cx.mode.is_embedded() && examples::ALL.iter().all(|example| example.source != text) {
        let mut drafts = load_drafts();
        drafts.record_edit(current_rejected_edit(cx).map_or(program.source, |rejected| &rejected.text), &text);
        platform::write_local_storage(DRAFTS_STORAGE_KEY, &drafts.to_json());
    }
    apply_program_source(cx, text);
}

/// Runs the text in place of the current program, or keeps it in the editor with its error.
pub(crate) fn apply_program_source(cx: &mut AppContext, text: String) {
    let Some(program) = cx.store.read().program() else { return };
    platform::take_stopped_load();
    let mut loaded = (PYTHON.load_with_tests)(&text, program.processes, program.tests);
    let mut stopped = platform::take_stopped_load();
    // The chosen processes may name a class that no longer exists.
    if loaded.is_err() && program.processes.is_some() && stopped.is_none() {
        loaded = (PYTHON.load_with_tests)(&text, None, program.tests);
        stopped = platform::take_stopped_load();
    }
    match loaded {
        Ok(lab) => {
            set_rejected_edit(cx, None);
            rebuild_with_program(cx, lab);
        }
        Err(error) => {
            let stop = stopped.map(|stopped| stopped.reason);
            set_rejected_edit(cx, Some(RejectedEdit { running_source: program.source, text, error, stop }));
        }
    }
}

fn set_rejected_edit(cx: &mut AppContext, rejected: Option<RejectedEdit>) {
    if !cx.mode.is_embedded() {
        platform::write_session_storage(
            REJECTED_EDIT_STORAGE_KEY,
            rejected.as_ref().map(|rejected| rejected.text.as_str()),
        );
    }
    cx.program.rejected_edit = rejected.map(Rc::new);
}

fn current_rejected_edit(cx: &AppContext) -> Option<&Rc<RejectedEdit>> {
    let running = cx.store.read().program()?.source;
    cx.program.rejected_edit.as_ref().filter(|rejected| rejected.running_source == running)
}

fn rebuild_with_program(cx: &mut AppContext, lab: &'static dyn Lab) {
    if lab != cx.store.read().lab() {
        let next = cx.store.read().with_program(lab);
        cx.notices.dismiss();
        cx.replace_session(next, "edit the program".into());
    }
}

/// After a reload, restores a text that did not load. On a phone, shows that a link contains a program.
pub(crate) fn restore_editor(cx: &mut AppContext) {
    announce_interruption(cx);
    if !shows_editor(cx) || cx.mode.is_embedded() || cx.url.awaits_program {
        return;
    }
    if !platform::is_reload_or_history_navigation() {
        cx.screen.sheet = Sheet::Code;
    } else if let Some(text) = platform::read_session_storage(REJECTED_EDIT_STORAGE_KEY) {
        apply_program_source(cx, text);
    }
}

pub(crate) fn shows_editor(cx: &AppContext) -> bool {
    let mode_has_editor = match &cx.mode {
        PageMode::Normal => true,
        PageMode::Presentation => false,
        PageMode::Embed(parts) => parts.contains(&"code"),
    };
    mode_has_editor && cx.store.read().program().is_some()
}

pub(crate) fn view(cx: &AppContext, model: &Model, on_command: &Callback<Command>) -> Html {
    html! { <>
        if shows_editor(cx) {
            <ProgramPanel model={model.clone()} rejected={current_rejected_edit(cx).cloned()} tests={cx.program.tests.clone()}
                on_command={on_command.reform(Command::Program)} />
        }
        if let Some(drafts) = &cx.program.gallery { <Gallery {drafts} theme={cx.theme} on_command={on_command.clone()} /> }
    </> }
}
