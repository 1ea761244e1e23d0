//! Opens and edits programs.

mod saving;
mod testing;
mod tests_file;

pub(crate) use saving::{follow_item, save_change};
pub use testing::TestRun;
pub(crate) use testing::on_tests_message;

use super::{ProgramCommand, opening_scenario};
use crate::page::command::Command;
use crate::page::platform::Worker;
use crate::page::screen::Sheet;
use crate::page::{Page, PageMode, mark_as_viewed};
use crate::persistence::migrations;
use crate::persistence::storage::StorageArea;
use crate::persistence::work::{Attachments, Item, Kind};
use crate::session::{PlayerCommand, Session};
use lightcone_base::format::with_thousands;
use lightcone_engine::Run;
use lightcone_program::{PYTHON, examples, guide};
use lightcone_protocol::{Interruption, InterruptionKind, Lab};
use lightcone_python_rpc::StopReason;
use lightcone_scenario::Labs;
use lightcone_spec::ProgramError;
use lightcone_split::split_point;
use saving::keep_typed_text;
use std::rc::Rc;

/// Runs in the place of a program that has not loaded even once. It does nothing.
const BLANK_PROGRAM: &str = "\"\"\"No run yet\"\"\"\n\n\nclass Process:\n    pass\n";
const CODE_CHOICE_STORAGE_KEY: &str = "lightcone.code";

/// A text in the editor that does not load.
#[derive(PartialEq)]
pub struct RejectedEdit {
    /// The last version that did.
    pub running_source: &'static str,
    pub text: String,
    pub error: ProgramError,
    /// Set if its module was stopped before it could succeed or fail.
    pub stop: Option<StopReason>,
}

impl RejectedEdit {
    /// Whether the diagram shows an earlier version of this text.
    pub fn has_working_version(&self) -> bool {
        self.running_source != BLANK_PROGRAM
    }
}

/// The editor and the gallery.
#[derive(Default)]
pub struct ProgramState {
    rejected_edit: Option<Rc<RejectedEdit>>,
    /// The editor's text, if it has not been run yet.
    typed: Option<String>,
    /// Whether the user has opened or closed the editor for this program.
    code_choice: Option<bool>,
    /// The user's own programs, while the gallery is open.
    pub gallery: Option<Rc<Vec<String>>>,
    pub tests: Option<Rc<TestRun>>,
    /// Dropping it stops the tests.
    tests_worker: Option<Box<dyn Worker>>,
}

impl ProgramState {
    /// The command that closes the gallery, if it is open.
    pub(crate) fn close_command(&self) -> Option<Command> {
        self.gallery
            .as_ref()
            .map(|_| Command::Program(ProgramCommand::Gallery { open: false }))
    }
}

#[split_point("tools")]
pub(crate) fn handle(page: &mut Page, command: ProgramCommand) {
    match command {
        ProgramCommand::Gallery { open } => {
            let programs = page.work.items(Some(Kind::Program));
            page.program.gallery = open.then(|| Rc::new(programs.iter().map(Item::body).collect()));
        }

        ProgramCommand::Open(text) => open_program(page, text),
        ProgramCommand::OpenSaved(item) => open_as(page, item.body(), Some(*item)),
        ProgramCommand::OpenFiles(texts) => tests_file::open_files(page, texts),
        ProgramCommand::OpenLatest => {
            let latest = page.work.newest(Kind::Program).map(|item| item.body());
            open_program(
                page,
                latest.unwrap_or_else(|| examples::ALL[0].source.into()),
            );
        }
        ProgramCommand::OpenGuide => open_program(page, guide::initial_program()),
        ProgramCommand::ToggleCode => toggle_code(page),
        ProgramCommand::Type(text) => keep_typed_text(page, text),
        ProgramCommand::Edit(text) => edit_program(page, text),
        ProgramCommand::Resume => resume_program(page),
        ProgramCommand::RunUnfinished => {
            page.platform.allow_unfinished_program();
            page.notices.dismiss();
            resume_program(page);
        }
        ProgramCommand::Test | ProgramCommand::GoToLine(_)
            if let Some(rejected) = current_rejected_edit(page) =>
        {
            let message = match rejected.stop {
                Some(stop) if !stop.is_final() => "The program has not been loaded yet.".into(),
                _ => format!("Fix the error on line {} first.", rejected.error.line),
            };
            page.notices.error(message);
        }
        ProgramCommand::Test => testing::start(page),
        ProgramCommand::CloseTests => close_tests(page),
        ProgramCommand::OpenFailure(index) => testing::open_failure(page, index),
        ProgramCommand::GoToLine(line) => {
            page.notices.dismiss();
            if !page.store.view(|s| s.go_to_line(line)) {
                let limit = with_thousands(Run::DEBUGGER_RECORDS_MAX.into());
                let is_long = page.store.read().run().trace().len() > Run::DEBUGGER_RECORDS_MAX;
                let scope = if is_long {
                    format!("the next or the first {limit} events")
                } else {
                    "this run".into()
                };
                page.notices
                    .info(format!("No handler runs line {line} in {scope}."));
            }
        }
        ProgramCommand::SelectLine(_) if current_rejected_edit(page).is_some() => {}
        ProgramCommand::SelectLine(line) => page.store.view(|s| s.select_source_line(line)),
        ProgramCommand::SetProcesses(json) => {
            let Some(program) = page.store.read().document.program() else {
                return;
            };
            match (PYTHON.load_with_tests)(program.source, Some(&json), program.tests) {
                Ok(lab) => {
                    rebuild_with_program(page, lab);
                    save_change(page);
                }
                Err(error) => page.notices.error(error.message),
            }
        }
    }
}

/// Closes the gallery. A rejected edit and test results are forgotten unless the run to open has
/// the same program.
pub(crate) fn before_opening(page: &mut Page, lab: &'static dyn Lab) {
    page.program.gallery = None;
    if lab != page.store.read().lab() {
        set_rejected_edit(page, None);
        close_tests(page);
    }
}

fn close_tests(page: &mut Page) {
    page.program.tests = None;
    page.program.tests_worker = None;
}

fn resume_program(page: &mut Page) {
    if page.url.awaits_program {
        page.reopen_url();
    } else if let Some(rejected) =
        current_rejected_edit(page).filter(|rejected| rejected.stop.is_some())
    {
        apply_program_source(page, rejected.text.clone());
    }
    page.store.change(Session::resume_interrupted);
    announce_interruption(page);
}

/// Says why the run has stopped, if there is no editor to say it.
fn announce_interruption(page: &mut Page) {
    let interruption = page.store.read().run().interruption().cloned();
    let Some(Interruption { kind, message, .. }) = interruption else {
        return;
    };
    if shows_editor(page) {
        return;
    }

    if kind >= InterruptionKind::NotStarted {
        page.notices.error(message + ".");
    }
    if kind == InterruptionKind::NotStarted {
        page.notices.add_button((
            "Run program",
            Command::Program(ProgramCommand::RunUnfinished),
        ));
    }
}

/// If a link could not be opened because its program was stopped while loading, keeps the link and
/// shows the code. Returns whether the editor says what has happened.
pub(crate) fn show_interrupted_link_program(page: &mut Page) -> bool {
    let Some(stopped) = page.platform.take_stopped_load() else {
        return false;
    };
    apply_program_source(page, stopped.source);
    set_code_choice(page, Some(true));
    page.screen.sheet = Sheet::Code;
    page.url.awaits_program = true;
    shows_editor(page)
}

/// The first scenario of a program, or of the blank one if it does not load.
#[split_point("tools")]
pub(crate) fn opening_session(
    labs: Labs,
    text: &str,
    attachments: &Attachments,
) -> Result<Session, String> {
    let loaded = load(text, attachments).or_else(|_| (PYTHON.load)(BLANK_PROGRAM, None));
    let lab = loaded.map_err(|error| error.message)?;
    let scenario = labs.parse(&opening_scenario(lab.spec()).json());
    Ok(Session::open_ended(
        labs,
        scenario.map_err(|error| error.to_string())?,
    ))
}

fn load(text: &str, attachments: &Attachments) -> Result<&'static dyn Lab, ProgramError> {
    let Attachments { processes, tests } = attachments;
    (PYTHON.load_with_tests)(text, processes.as_deref(), tests.as_deref())
}

/// Opening the same text twice makes one item.
fn open_program(page: &mut Page, text: String) {
    let known = page.work.find_text(Kind::Program, &text);
    open_as(page, text, known);
}

/// `item` has this text. Without one, a text of the user's own becomes a new item.
fn open_as(page: &mut Page, text: String, item: Option<Item>) {
    let (version, attachments) = item.map(|item| (item.version, item.attachments)).unzip();
    let mut session = match opening_session(page.labs(), &text, &attachments.unwrap_or_default()) {
        Ok(session) => session,
        Err(problem) => {
            let sentence = format!("The program cannot be opened: {problem}.");
            return page.notices.error(sentence);
        }
    };
    if text == guide::initial_program() {
        mark_as_viewed(&mut session);
    } else if !is_example(&text) {
        let save = || {
            page.work
                .save(Item::program(&text, Attachments::default()), None)
        };
        let link = &session.document.tree().work;
        link.program.set(Some(version.unwrap_or_else(save)));
    }
    page.open_session(session);
    set_code_choice(page, None);
    if guide::step_of(&text).is_some() {
        // A step is judged at the end of its run.
        page.store
            .view(|s| s.handle_player_command(PlayerCommand::SeekEdge { end: true }));
    }
    apply_program_source(page, text);
    page.screen.sheet = if is_code_open(page) {
        Sheet::Code
    } else {
        Sheet::Pane
    };
}

fn is_example(text: &str) -> bool {
    examples::ALL.iter().any(|example| example.source == text)
}

fn edit_program(page: &mut Page, text: String) {
    if page.store.read().document.program().is_none() {
        return;
    }
    page.url.awaits_program = false;
    if page.program.typed.as_ref() != Some(&text) {
        keep_typed_text(page, text.clone());
    }
    apply_program_source(page, text);
    // An edit may restore an algorithm's original text.
    set_code_choice(page, Some(true));
}

/// Runs the text in place of the current program, or keeps it in the editor with its error.
pub(crate) fn apply_program_source(page: &mut Page, text: String) {
    apply_with(page, text, saving::attachments(page));
}

#[split_point("tools")]
fn apply_with(page: &mut Page, text: String, mut attachments: Attachments) {
    let Some(program) = page.store.read().document.program() else {
        return;
    };
    page.platform.take_stopped_load();
    let mut loaded = load(&text, &attachments);
    let mut stopped = page.platform.take_stopped_load();
    // The chosen processes may name a class that no longer exists.
    if loaded.is_err() && stopped.is_none() && attachments.processes.take().is_some() {
        loaded = load(&text, &attachments);
        stopped = page.platform.take_stopped_load();
    }
    match loaded {
        Ok(lab) => {
            set_rejected_edit(page, None);
            rebuild_with_program(page, lab);
        }
        Err(error) => {
            let stop = stopped.map(|stopped| stopped.reason);
            set_rejected_edit(
                page,
                Some(RejectedEdit {
                    running_source: program.source,
                    text,
                    error,
                    stop,
                }),
            );
        }
    }
}

fn set_rejected_edit(page: &mut Page, rejected: Option<RejectedEdit>) {
    page.program.typed = None;
    page.program.rejected_edit = rejected.map(Rc::new);
}

pub fn current_rejected_edit(page: &Page) -> Option<&Rc<RejectedEdit>> {
    let running = page.store.read().document.program()?.source;
    page.program
        .rejected_edit
        .as_ref()
        .filter(|rejected| rejected.running_source == running)
}

fn rebuild_with_program(page: &mut Page, lab: &'static dyn Lab) {
    if lab != page.store.read().lab() {
        let next = page.store.read().with_program(lab);
        page.notices.dismiss();
        page.replace_session(next, "edit the program".into());
    }
}

/// After a reload, restores the editor. On a phone, shows that a link contains a program.
pub(crate) fn restore_editor(page: &mut Page) {
    if page.mode == PageMode::Normal
        && page.store.read().document.program().is_some()
        && !page.url.awaits_program
    {
        if page.platform.is_reload_or_history_navigation() {
            let storage = page.platform.storage();
            let choice = storage.read(StorageArea::Session, CODE_CHOICE_STORAGE_KEY);
            if let Some(text) = migrations::take_program_draft(storage) {
                apply_program_source(page, text);
            }
            set_code_choice(page, choice.and_then(|choice| choice.parse().ok()));
        } else {
            set_code_choice(page, None);
            if is_code_open(page) {
                page.screen.sheet = Sheet::Code;
            }
        }
    }
    announce_interruption(page);
}

fn toggle_code(page: &mut Page) {
    let open = !shows_editor(page);
    set_code_choice(page, Some(open));
    crate::features::script::show(page, false);
    announce_interruption(page);
}

/// With `None`, the kind of program decides.
pub(crate) fn set_code_choice(page: &mut Page, choice: Option<bool>) {
    page.program.code_choice = choice;
    if !page.mode.is_embedded() {
        let text = choice.map(|open| open.to_string());
        page.platform.storage().replace(
            StorageArea::Session,
            CODE_CHOICE_STORAGE_KEY,
            text.as_deref(),
        );
    }
}

fn is_code_open(page: &Page) -> bool {
    // A guide may refer to the code.
    let is_needed = page.guide.player.is_some() || current_rejected_edit(page).is_some();
    page.program
        .code_choice
        .unwrap_or_else(|| is_needed || !page.store.read().document.is_gallery_algorithm())
}

pub fn shows_editor(page: &Page) -> bool {
    let mode_has_editor = match &page.mode {
        PageMode::Normal if page.is_phone() => {
            page.screen.sheet == Sheet::Code || is_code_open(page)
        }
        // The script takes its place.
        PageMode::Normal => !crate::features::script::is_shown(page) && is_code_open(page),
        PageMode::Presentation => false,
        PageMode::Embed(parts) => parts.contains(&"code"),
    };
    mode_has_editor && page.store.read().document.program().is_some()
}
