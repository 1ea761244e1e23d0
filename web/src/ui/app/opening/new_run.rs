//! Runs that the user makes: empty, typed as a sequence, or drawn.

use crate::model::command::draw::DrawCommand;
use crate::model::command::{Command, RunDialog, Tab};
use crate::model::session::Session;
use crate::ui::app::App;
use crate::ui::forms::{CompareDialog, NewRunDialog};
use lightcone_core::scenario::Scenario;
use yew::prelude::*;

impl App {
    pub(super) fn open_new_run(&mut self, scenario: Scenario) {
        let mut session = Session::new(scenario);
        session.pause();
        self.dialogs.run = None;
        self.notices.dismiss();
        self.leave_guide();
        self.open_in_new_entry(session, "start a new run".into());
        if self.store.read().can_draw() {
            self.draw(DrawCommand::Toggle);
        } else if self.store.read().run().scenario().acts.is_empty() {
            self.show_tab(Tab::Act);
        } else {
            self.store.change(|s| s.carry_out(Command::Edge { end: true }));
        }
    }

    pub(super) fn draw(&mut self, command: DrawCommand) {
        if let Err(error) = self.store.change(|s| s.draw(command)) {
            self.notices.error(error.what);
        }
    }

    pub(in crate::ui::app) fn run_dialog_view(&self, on: &Callback<Command>) -> Html {
        match self.dialogs.run {
            Some(RunDialog::New) => html! { <NewRunDialog model={self.store.model()} {on} /> },
            Some(RunDialog::Compare) => html! { <CompareDialog model={self.store.model()} {on} /> },
            None => Html::default(),
        }
    }
}
