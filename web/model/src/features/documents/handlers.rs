//! Opens, saves, prints and shares exercises, and opens the sheet dialog.

use super::report::ReportEditor;
use super::{ExerciseCommand, ExerciseId, answers, build, default_id};
use crate::features::export;
use crate::page::Page;
use crate::page::command::Command;
use crate::page::platform::FigureFile;
use crate::persistence::share_link::{self, Link};
use crate::persistence::work::Version;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_scenario::{Audience, Shared};
use lightcone_split::split_point;
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// The state of the exercise, sheet and report dialogs.
#[derive(Default)]
pub struct DocumentDialogs {
    pub exercise_id: Option<ExerciseId>,
    /// The user's answers to it, by question. Those at the end may be missing.
    pub answers: Rc<Vec<String>>,
    /// The exercise that `answers` belong to.
    pub(super) answered: Option<ExerciseId>,
    /// Whether a link opened it.
    pub opened_from_link: bool,
    pub sheets_open: bool,
    pub report_open: bool,
    /// The sheet that this tab edits.
    pub sheet: Rc<Cell<Option<Version>>>,
    /// It outlives its dialog, so that the next run goes into the same report.
    pub report: Option<Rc<RefCell<ReportEditor>>>,
    /// The sheet to print instead of the figure.
    pub html_to_print: Rc<RefCell<Option<String>>>,
}

impl DocumentDialogs {
    /// The command that closes the open dialog.
    pub(crate) fn close_command(&self) -> Option<Command> {
        let sheets = self
            .sheets_open
            .then_some(ExerciseCommand::ClassSheets { open: false });
        let exercise = sheets
            .or(self.exercise_id.map(|_| ExerciseCommand::Close))
            .map(Command::Exercise);
        exercise.or(self.report_open.then_some(Command::Report { open: false }))
    }
}

#[split_point("teaching")]
pub(crate) fn handle(page: &mut Page, command: ExerciseCommand) {
    match command {
        ExerciseCommand::Open => {
            page.documents.exercise_id = Some(default_id(&page.store.read()));
            page.documents.opened_from_link = false;
        }
        ExerciseCommand::Select(exercise_id) => page.documents.exercise_id = Some(exercise_id),
        ExerciseCommand::Answer(question, text) => answers::save(page, question, text),
        ExerciseCommand::Close => page.documents.exercise_id = None,
        ExerciseCommand::ClassSheets { open } => {
            page.store.view(|s| s.player_mut().playback.pause());
            page.documents.sheets_open = open;
            page.documents.exercise_id = None;
        }
        ExerciseCommand::Save {
            exercise: exercise_id,
            with_answers,
        } => {
            let Ok(exercise) = build(exercise_id, &page.store.read()) else {
                return;
            };
            let answers = if with_answers { "-answers" } else { "" };
            let name = format!(
                "{}-{}{answers}.pdf",
                exercise.scenario.lab.spec().id,
                exercise_id.to_link_value().replace('.', "-")
            );
            let title = page.store.read().title();
            // The run would give away the answers.
            let file = FigureFile { name, source: None };
            let sheet = exercise.sheet(with_answers);
            export::save_pdf(page, vec![sheet], Theme::Print, title, file);
        }
        ExerciseCommand::Print(exercise_id) => {
            let Ok(exercise) = build(exercise_id, &page.store.read()) else {
                return;
            };
            let sheet = svg::write_plain(&exercise.sheet(false), Theme::Print, exercise.title());
            *page.documents.html_to_print.borrow_mut() = Some(format!("<figure>{sheet}</figure>"));
            page.platform.print();
        }
        ExerciseCommand::CopyLink(exercise_id) => match exercise_fragment(page, exercise_id) {
            Some(fragment) => {
                let link = format!("{}#{fragment}", page.platform.base_url());
                page.copy_run("link", &link)
            }
            None => page
                .notices
                .error("This run cannot be shared without its tests.".into()),
        },
    }
    answers::load(page);
}

/// Shows the report and the answers as other tabs have left them.
#[split_point("tools")]
pub(crate) fn follow_items(page: &mut Page) {
    if let Some(editor) = &page.documents.report {
        editor.borrow_mut().follow_item();
    }
    answers::load(page);
}

pub(crate) fn open_linked_exercise(page: &mut Page) {
    page.documents.exercise_id = Link::parse(page.labs(), &page.platform.url_fragment())
        .value("x")
        .and_then(|text| ExerciseId::parse(&text));
    page.documents.opened_from_link = page.documents.exercise_id.is_some();
    if page.documents.opened_from_link {
        answers::load(page);
    }
}

/// The end of a link to an exercise. It contains the run unless that is random.
pub(super) fn exercise_fragment(page: &Page, exercise_id: ExerciseId) -> Option<String> {
    let scenario = page.store.read().document.scenario();
    let lab = scenario.lab.spec().id;
    if !exercise_id.uses_open_run && scenario.lab.spec().program.is_none() {
        return Some(format!("lab={lab}&x={}", exercise_id.to_link_value()));
    }
    let shared = Shared::new(&scenario, Audience::Reader)?;
    let params = [("t", "0".to_string()), ("x", exercise_id.to_link_value())];
    Some(share_link::write_fragment(lab, &shared, &params))
}
