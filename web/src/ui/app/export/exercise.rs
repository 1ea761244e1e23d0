//! Opens, saves, prints and shares exercises, and opens the sheet and report dialogs.

use super::App;
use super::leave::copied;
use crate::model::command::Command;
use crate::model::command::exercise::{Choice, ExerciseCommand};
use crate::model::link::{self, Link};
use crate::model::session::Session;
use crate::model::work::exercise::{first, make};
use crate::platform;
use crate::ui::controls::{Exercises, ReportDialog, SheetDialog};
use lightcone_core::views::diagram::svg;
use lightcone_core::views::diagram::theme::Theme;
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::*;

/// The state of the exercise, sheet and report dialogs.
#[derive(Default)]
pub(in crate::ui::app) struct Asked {
    pub(in crate::ui::app) choice: Option<Choice>,
    /// Whether a link opened it.
    linked: bool,
    sheets_open: bool,
    report_open: bool,
    /// The sheet to print instead of the figure.
    pub(in crate::ui::app) paper: Rc<RefCell<Option<String>>>,
}

impl Asked {
    /// The command that closes the open dialog.
    pub(in crate::ui::app) fn close(&self) -> Option<Command> {
        let sheets = self.sheets_open.then_some(ExerciseCommand::Sheets { open: false });
        let exercise = sheets.or(self.choice.map(|_| ExerciseCommand::Close)).map(Command::Exercise);
        exercise.or(self.report_open.then_some(Command::Report { open: false }))
    }
}

impl App {
    pub(in crate::ui::app) fn show_report(&mut self, open: bool) {
        self.store.change(Session::pause);
        self.dialogs.exercise.report_open = open;
    }

    pub(in crate::ui::app) fn exercise_view(&self, on: &Callback<Command>) -> Html {
        if self.dialogs.exercise.report_open {
            // The key starts a new report if a link or a dropped file replaces the run.
            let key = self.store.read().scenario_mark().0;
            return html! { <ReportDialog {key} model={self.store.model()} on={on.clone()} /> };
        }
        if self.dialogs.exercise.sheets_open {
            return html! { <SheetDialog model={self.store.model()} on={on.clone()} /> };
        }
        let Some(choice) = self.dialogs.exercise.choice else { return html! {} };
        let (model, theme, linked) = (self.store.model(), self.theme, self.dialogs.exercise.linked);
        html! { <Exercises {model} {choice} {linked} {theme} on={on.clone()} /> }
    }

    pub(in crate::ui::app) fn open_linked_exercise(&mut self) {
        self.dialogs.exercise.choice = Link::read(&platform::hash()).value("x").and_then(|text| Choice::read(&text));
        self.dialogs.exercise.linked = self.dialogs.exercise.choice.is_some();
    }

    pub(in crate::ui::app) fn ask_exercise(&mut self, ctx: &Context<Self>, command: ExerciseCommand) {
        match command {
            ExerciseCommand::Open => {
                self.dialogs.exercise.choice = Some(first(&self.store.read()));
                self.dialogs.exercise.linked = false;
            }
            ExerciseCommand::Take(choice) => self.dialogs.exercise.choice = Some(choice),
            ExerciseCommand::Close => self.dialogs.exercise.choice = None,
            ExerciseCommand::Sheets { open } => {
                self.store.change(Session::pause);
                (self.dialogs.exercise.sheets_open, self.dialogs.exercise.choice) = (open, None);
            }
            ExerciseCommand::Save { choice, with_answers } => {
                let Ok(exercise) = make(choice, &self.store.read()) else { return };
                let answers = if with_answers { "-answers" } else { "" };
                let name =
                    format!("{}-{}{answers}.pdf", exercise.scenario.lab.spec().id, choice.text().replace('.', "-"));
                let title = self.store.read().title();
                self.save_pdf(ctx, exercise.sheet(with_answers), (Theme::Print, title), name);
            }
            ExerciseCommand::Print(choice) => {
                let Ok(exercise) = make(choice, &self.store.read()) else { return };
                let sheet = svg::write_plain(&exercise.sheet(false), Theme::Print, exercise.title());
                *self.dialogs.exercise.paper.borrow_mut() = Some(format!("<figure>{sheet}</figure>"));
                platform::print();
            }
            ExerciseCommand::CopyLink(choice) => {
                let text = self.exercise_link(choice);
                let link = ctx.link().clone();
                platform::copy(&text, move |worked| link.send_message(copied("link", worked)));
            }
        }
    }

    /// A link to an exercise. It contains the run unless that is random.
    fn exercise_link(&self, choice: Choice) -> String {
        let (scenario, base) = (self.store.read().scenario(), platform::base());
        let lab = scenario.lab.spec().id;
        if !choice.own && scenario.lab.spec().program.is_none() {
            return format!("{base}#lab={lab}&x={}", choice.text());
        }
        let rest = [("t", "0".to_string()), ("x", choice.text())];
        format!("{base}#{}", link::write(lab, &scenario.to_json_line(), &rest))
    }
}
