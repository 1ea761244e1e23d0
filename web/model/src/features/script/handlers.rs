//! Handles the Script panel. Its text is part of the run's scenario, also while it has an error.

use super::{LineStart, ScriptCommand, ScriptView};
use crate::features::log_viewer::to_sentence;
use crate::features::{actions, program};
use crate::page::command::MenuTarget;
use crate::page::open_run::UNDO_BUTTON;
use crate::page::parts::Part;
use crate::page::platform::Region;
use crate::page::screen::Sheet;
use crate::page::{Page, PageMode};
use crate::persistence::migrations;
use crate::persistence::storage::Storage;
use crate::session::{self, CommandEdit, Session};
use lightcone_base::format::{pluralize, shorten};
use lightcone_diagram::unmatched_labels;
use lightcone_protocol::episodes::join_with_and;
use lightcone_scenario::Scenario;
use lightcone_script::{self as script, CompiledScript, Correction, ScriptError};
use lightcone_split::split_point;
use lightcone_trace::RecordId;
use std::rc::Rc;

/// A notice names this many dropped actions, and counts the rest.
const DROPPED_NAMED_MAX: usize = 4;
const LABEL_CHARS_MAX: usize = 50;

/// What is wrong with a text. It is computed, and kept only because that is slow.
struct Diagnosis {
    text: String,
    error: ScriptError,
    correction: Option<Correction>,
}

pub struct ScriptPanel {
    /// A phone has a sheet for it instead.
    is_open: bool,
    /// Of the open run's faulty script.
    diagnosis: Option<Diagnosis>,
    /// The last run with a program that typing has replaced. Its `lab` line may only be gone for a
    /// moment.
    detached: Option<Scenario>,
    history: Rc<[String]>,
    focus_requests: u32,
}

impl ScriptPanel {
    pub(crate) fn new(storage: &dyn Storage) -> ScriptPanel {
        ScriptPanel {
            is_open: false,
            diagnosis: None,
            detached: None,
            history: migrations::typed_commands(storage).into(),
            focus_requests: 0,
        }
    }
}

pub fn is_shown(page: &Page) -> bool {
    page.mode == PageMode::Normal
        && if page.is_phone() {
            page.screen.sheet == Sheet::Script
        } else {
            page.script.is_open
        }
}

pub(crate) fn show(page: &mut Page, open: bool) {
    page.script.is_open = open;
    page.script.focus_requests = 0;
    if open || page.screen.sheet == Sheet::Script {
        page.screen.sheet = if open { Sheet::Script } else { Sheet::Pane };
    }
}

/// Whether the panel shows the run's own script, and not a faulty text or Mermaid.
fn shows_own_script(s: &Session) -> bool {
    let scenario = s.run().scenario();
    scenario.faulty_script().is_none() && scenario.mermaid().is_none()
}

/// `None` if the panel is closed.
pub fn view(page: &Page) -> Option<ScriptView> {
    is_shown(page).then(|| shown_view(page))
}

#[split_point("script")]
fn shown_view(page: &Page) -> ScriptView {
    let s = page.store.read();
    let diagnosis = page.script.diagnosis.as_ref();
    let error = diagnosis.map(|diagnosis| diagnosis.error.clone());
    let command = if shows_own_script(&s) {
        s.current_command()
    } else {
        None
    };

    let mut notes = Vec::new();
    let mut suggestions = Vec::new();
    if let Ok(script) = s.script()
        && error.is_none()
    {
        notes.extend(script.notes.iter().map(|note| to_sentence(note)));
        suggestions.extend(
            script
                .notes
                .iter()
                .map(|note| script::follow_note(&script, note)),
        );
    }
    if shows_own_script(&s)
        && let Some(wait) = s.script().ok().and_then(|script| script.waits().next())
    {
        notes.push(format!(
            "{} Click its time to start it earlier.",
            to_sentence(&wait)
        ));
    }
    notes.extend(command.as_ref().and_then(|command| s.result_of(command)));

    let text = s.typed_script();
    let translation = (error.is_none() && !shows_own_script(&s)).then(|| s.script_text());
    ScriptView {
        starts: line_starts(&s, &text).into(),
        text,
        translation,
        error,
        correction: diagnosis.and_then(|diagnosis| diagnosis.correction.clone()),
        notes,
        suggestions,
        current_line: command.map(|command| command.line),
        history: Rc::clone(&page.script.history),
        focus_requests: page.script.focus_requests,
    }
}

/// The times of the lines that a text has in common with the run's script.
fn line_starts(s: &Session, text: &str) -> Vec<LineStart> {
    let Ok(script) = s.script() else {
        return Vec::new();
    };
    let pairs = text.lines().zip(script.text().lines());
    let common_count = pairs
        .take_while(|(typed, compiled)| typed == compiled)
        .count();
    let mut starts: Vec<LineStart> = Vec::new();
    for placement in &script.placements {
        let line = placement.line;
        let is_first_in_line = starts.last().is_none_or(|last| last.line < line);
        if line <= common_count
            && is_first_in_line
            && placement.has_action()
            && let Some(at_us) = placement.at_us(s.run())
        {
            let waited_for = placement.waited_for.clone();
            starts.push(LineStart {
                line,
                at_us,
                waited_for,
            });
        }
    }
    starts
}

#[split_point("tools")]
pub(crate) fn handle(page: &mut Page, command: ScriptCommand) {
    match command {
        ScriptCommand::Show { open: true } => {
            let requests = page.script.focus_requests + 1;
            show(page, true);
            page.script.focus_requests = requests;
        }
        ScriptCommand::Show { open: false } => {
            show(page, false);
            page.platform.focus(Region::Diagram);
        }
        ScriptCommand::Edit(text) => edit(page, text),
        ScriptCommand::Start(text) => {
            let compiled =
                script::compile(page.labs(), &text, Some(page.store.read().run().scenario()));
            match compiled {
                Ok(compiled) => page.open_new_run(compiled.scenario),
                Err(_) => show_faulty_text(page, text),
            }
        }
        ScriptCommand::Discard => page.store.change(Session::discard_typed_script),
        ScriptCommand::Select(offset) if shows_own_script(&page.store.read()) => {
            page.store.view(|s| s.select_command_at(offset))
        }
        ScriptCommand::Select(_) => {}
        ScriptCommand::Hold(holds) => {
            actions::perform(page, |s| s.set_holding(holds));
            // The panel would take the place of a program's code, or of a live run's buttons.
            let s = page.store.read();
            page.script.is_open |= holds && s.document.program().is_none() && !s.stays_live();
        }
        ScriptCommand::EditCommand(record, change) => edit_command(page, record, change),
        ScriptCommand::RemoveAt(target) => remove_at(page, target),
        ScriptCommand::Rename(target, name) => match page.store.change(|s| s.rename(target, &name))
        {
            Ok(()) => page.dialogs.context_menu = None,
            Err(error) => page.notices.error(to_sentence(&error.message)),
        },
    }
}

fn edit_command(page: &mut Page, record: RecordId, change: CommandEdit) {
    let removes = change == CommandEdit::Remove;
    page.notices.dismiss();
    match page
        .store
        .change(|s| session::edit_command(s, record, change))
    {
        Ok(label) if removes => {
            page.notices
                .info(format!("Removed “{}”.", shorten(&label, LABEL_CHARS_MAX)));
            page.notices.add_button(UNDO_BUTTON);
        }
        Ok(_) => {}
        // The form stays open, so that its values can be corrected.
        Err(problem) => return page.notices.error(to_sentence(&problem)),
    }
    page.dialogs.context_menu = None;
}

fn remove_at(page: &mut Page, target: MenuTarget) {
    let Some(actions) = target.actions(&page.store.read()) else {
        return;
    };
    let action = actions.first();
    match action {
        Some(action) => edit_command(page, action.record, CommandEdit::Remove),
        None => page
            .notices
            .info("Only actions can be removed, and the protocol has done this by itself.".into()),
    }
}

/// Puts a text into the panel, where its error can be corrected.
pub(crate) fn show_faulty_text(page: &mut Page, text: String) {
    if page.mode == PageMode::Normal {
        // It is an item of its own, and must not be saved over the run that is open now.
        let mut scenario = page.store.read().document.scenario();
        scenario.set_faulty_script(Some(text));
        page.open_in_new_history_entry(Session::new(page.labs(), scenario));
    }
}

fn compile(page: &Page, text: &str) -> Result<CompiledScript, ScriptError> {
    let returns_to = |detached: &&Scenario| {
        page.store.read().document.program().is_none()
            && script::lab_id(text) == Some(detached.lab.spec().id)
    };
    match page.script.detached.as_ref().filter(returns_to) {
        Some(detached) => script::compile(page.labs(), text, Some(detached)),
        None => page.store.read().compile_edit(text),
    }
}

fn diagnose(page: &mut Page, text: String, error: ScriptError) {
    let s = page.store.read();
    page.script.diagnosis = Some(Diagnosis {
        correction: script::correct(page.labs(), &text, Some(s.run().scenario()), &error),
        text,
        error,
    });
}

#[split_point("tools")]
fn edit(page: &mut Page, text: String) {
    let mut compiled = match compile(page, &text) {
        Ok(compiled) => compiled,
        Err(error) => {
            page.store.change(|s| s.set_faulty_script(text.clone()));
            return diagnose(page, text, error);
        }
    };
    page.script.diagnosis = None;
    // The notice's undo button would now undo the wrong step.
    page.notices.dismiss();
    compiled.notes.extend(compiled.scenario.warnings());
    for unmatched in unmatched_labels(&compiled.scenario) {
        script::add_note(&mut compiled, unmatched.note, unmatched.line);
    }
    let lab = compiled.scenario.lab;
    if lab != page.store.read().lab() {
        if page.store.read().document.program().is_some() {
            page.script.detached = Some(page.store.read().document.scenario());
        }
        program::before_opening(page, lab);
        let mut session = Session::new(page.labs(), compiled.scenario.clone());
        // The new session lacks the other branches, so those keep their item.
        if page.store.read().document.tree().branches().len() == 1 {
            session
                .document
                .set_work_link(Rc::clone(&page.store.read().document.tree().work));
        }
        page.replace_session(session, "change the lab".into());
    }
    page.store.change(|s| s.set_typed_script(text, compiled));
}

/// If the script has an error, shows it and returns true. The caller must then leave the run alone:
/// a change would replace the user's text, and a figure would lack its last lines.
pub(crate) fn refuse_if_faulty(page: &mut Page) -> bool {
    let Some(line) = page.script.diagnosis.as_ref().map(|d| d.error.line) else {
        return false;
    };
    show(page, true);
    page.dialogs.context_menu = None;
    page.notices.error(format!(
        "Line {line} of the script has an error. Correct it first, or discard that edit."
    ));
    true
}

/// Opens the panel at the start, for a run with a script, unless the user has left it closed.
pub(crate) fn restore(page: &mut Page) {
    if page.on_start_screen {
        return;
    }
    if let Some(text) = migrations::take_script_draft(page.platform.storage())
        && page.platform.is_reload_or_history_navigation()
    {
        edit(page, text);
        show(page, true);
    }
    follow_faulty_script(page);
    // Someone who has only held messages in a program expects its code.
    let is_about_code = page.store.read().document.program().is_some()
        && page.store.read().document.tree().builtin_id.is_some();
    let was_open = page.store.read().document.has_script() && !page.store.read().view.hides_script;
    if page.mode == PageMode::Normal && was_open && !is_about_code {
        show(page, true);
    }
}

/// Shows the error of a faulty script that has not been typed just now, but opened or undone to.
fn follow_faulty_script(page: &mut Page) {
    let s = page.store.read();
    let faulty = s.run().scenario().faulty_script().map(String::from);
    drop(s);
    let diagnosis = &mut page.script.diagnosis;
    diagnosis.take_if(|diagnosis| Some(&diagnosis.text) != faulty.as_ref());
    if let (Some(text), None) = (faulty, diagnosis)
        && page.platform.has_part(Part::All)
    {
        show_faulty_script(page, text);
    }
}

#[split_point("tools")]
fn show_faulty_script(page: &mut Page, text: String) {
    match compile(page, &text) {
        // It was saved before the compiler had been downloaded, or by an earlier compiler.
        Ok(_) => edit(page, text),
        Err(error) => {
            if page.mode != PageMode::Normal {
                let problem = format!("The script has an error at {error}");
                page.notices.error(to_sentence(&problem));
            }
            diagnose(page, text, error);
        }
    }
    show(page, true);
}

/// Brings the text up to date after any change, and says which actions that change has dropped.
pub(crate) fn after_change(page: &mut Page) {
    if page.store.read().needs_script_update() {
        page.store.change(Session::update_script);
    }
    follow_faulty_script(page);
    let hides_script = page.store.read().document.has_script() && !page.script.is_open;
    if page.mode == PageMode::Normal && hides_script != page.store.read().view.hides_script {
        page.store
            .view(|s| s.view_mut().hides_script = hides_script);
    }
    if !page.store.read().document.script.has_losses() {
        return;
    }
    let (dropped, text_count) = page.store.change(|s| s.document.script.take_losses());
    let mut warnings = Vec::from_iter((!dropped.is_empty()).then(|| describe_dropped(&dropped)));
    match text_count {
        0 => {}
        1 => warnings.push("1 text of yours has lost its event. Edit the steps to move it.".into()),
        count => warnings.push(format!(
            "{count} texts of yours have lost their events. Edit the steps to move them."
        )),
    }
    page.notices.add_consequences(warnings);
}

fn describe_dropped(dropped: &[String]) -> String {
    let named = dropped
        .iter()
        .take(DROPPED_NAMED_MAX)
        .map(|command| format!("“{}”", shorten(command, LABEL_CHARS_MAX)));
    let rest = (dropped.len() > DROPPED_NAMED_MAX)
        .then(|| format!("{} more", dropped.len() - DROPPED_NAMED_MAX));
    let count = pluralize(dropped.len() as u64, "action", "actions");
    format!(
        "This change drops {count}: {}.",
        join_with_and(named.chain(rest))
    )
}
